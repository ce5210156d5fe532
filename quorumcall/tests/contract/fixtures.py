"""Creates data in the cluster under test."""

import io
import json
import wave
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from queue import Queue
from threading import Thread
from typing import Any

from conformance import check_response
from gateway import DOCUMENT, integration, user

# Values of path parameters that exist after `populate`.
IDS = {
    "agent": "anna",
    "announcement": "welcome",
    "campaign": "renewals",
    "card": "mail",
    "code": "not-found",
    "contact": "handled",
    "customer": "4711",
    "inbox": "viber",
    "list": "national",
    "principal": "vera",
    "prompt": "greeting",
    "queue": "sales",
    "review": "1",
    "site": "kyiv",
    "webhook": "crm",
}


def enqueue(contact: str, queue: str, **attributes: str) -> None:
    body = {"queue": queue, "channel": "email", "attributes": attributes}
    integration("crm").send("PUT", f"/v1/contacts/{contact}", body)


def withdraw(contact: str) -> None:
    integration("crm").send("DELETE", f"/v1/contacts/{contact}")


@contextmanager
def offer(contact: str, **attributes: str) -> Iterator[None]:
    """Has a new contact offered to an agent, who handles it when the block ends."""
    anna = user("anna")
    with anna.stream("/seat/events") as states:
        next(state for state in states if "presence" in state)
        anna.send("POST", "/seat/acts", {"do": "ready"})
        enqueue(contact, "billing", **attributes)
        offers = (work for state in states if "contacts" in state for work in state["contacts"])
        work = {"contact": contact, "token": next(it["token"] for it in offers if it["contact"] == contact)}
        yield
        anna.send("POST", "/seat/acts", {"do": "accept", **work})
        anna.send("POST", "/seat/acts", {"do": "notes", "notes": "wants a refund", **work})
        anna.send("POST", "/seat/acts", {"do": "end", **work})
        anna.send("POST", "/seat/acts", {"do": "complete", "disposition": "refund", "resolved": True, **work})


@contextmanager
def webhook(status: int = 204) -> Iterator[Queue[Any]]:
    """Registers a loopback receiver of offers, which responds with `status`, and yields the delivery attempts."""
    attempts: Queue[Any] = Queue()

    class Receiver(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            is_offer = event["type"] == "quorumcall.contact.offered"
            self.send_response_only(status if is_offer else 204)
            self.end_headers()
            if is_offer:
                attempts.put(event)

    with HTTPServer(("127.0.0.1", 0), Receiver) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{server.server_port}/"
        settings = {"url": url, "addresses": ["127.0.0.1"], "events": ["contact.offered"]}
        created = integration("setup").send("PUT", "/v1/webhooks/crm", settings)
        check_response(DOCUMENT, "PUT /v1/webhooks/crm", 201, "application/json", created)
        try:
            yield attempts
        finally:
            integration("setup").http.delete("/v1/webhooks/crm")
            server.shutdown()


def tone() -> bytes:
    """Returns a WAV file with one second of a square wave."""
    file = io.BytesIO()
    with wave.open(file, "wb") as audio:
        audio.setparams((1, 2, 8000, 0, "NONE", ""))
        audio.writeframes((b"\x00\x20" * 10 + b"\x00\xe0" * 10) * 400)
    return file.getvalue()


def populate() -> None:
    """Creates an object of most kinds, so that responses are not empty."""
    send = integration("setup").send
    with offer("handled", customer="4711"):
        enqueue("waiting", "sales", customer="4711")
    enqueue("abandoned", "sales", customer="4711")
    withdraw("abandoned")
    send("POST", "/v1/announcements", {"id": "welcome", "audience": {"queue": "sales"}, "text": "Welcome"})
    send("POST", "/v1/inboxes/viber/messages", {"thread": "1", "id": "1", "text": "Hello", "queue": "sales"})
    items = [{"id": "solved", "name": "Solved", "weight": 1}]
    send("POST", "/v1/score-cards", {"id": "mail", "name": "Mail", "items": items})
    send("POST", "/v1/quality-policies", {"queue": "billing", "card": "mail"})
    review = send("POST", "/v1/reviews", {"contact": "handled"})["id"]
    evaluation = {"answers": [{"item": "solved", "points": 1}], "comments": [{"text": "Clear"}]}
    send("POST", f"/v1/reviews/{review}/score", evaluation)
    send("POST", "/v1/prompts/greeting/audio", tone())
    send("POST", "/v1/do-not-call/lists/national", b"number\n+380440000001\n")
    parts = send("POST", "/v1/call-lists", b"number\n+380440000002\n")["list"]
    ends_at = (datetime.now(UTC) + timedelta(days=7)).isoformat()
    settings = {"queue": "sales", "caller_id": "+380440000000", "time_zone": "UTC", "ends_at": ends_at}
    send("POST", "/v1/campaigns", {"id": "renewals", "list": parts, "settings": settings, "paused": True})
