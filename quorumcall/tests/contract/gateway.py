"""Clients for the gateway that tests/all/api_contract.rs starts and describes in the environment."""

import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import Any

import httpx

from conformance import validate

URL = os.environ["GATEWAY_URL"]
TIMEOUT_S = 120
DOCUMENT = httpx.get(f"{URL}/v1/openapi.json", timeout=TIMEOUT_S).json()
OPERATIONS = [
    {"path": path, "method": method, **operation}
    for path, methods in DOCUMENT["paths"].items()
    for method, operation in methods.items()
]
STREAMS = {"watch", "watchDashboard"}


class Caller:
    """An integration or a signed-in user."""

    def __init__(self, headers: dict[str, str]) -> None:
        self.headers = headers
        self.http = httpx.Client(base_url=URL, headers=headers, timeout=TIMEOUT_S)

    def send(self, method: str, path: str, body: Any = None, **query: Any) -> Any:
        """Sends a request that must succeed, honouring `Retry-After`, and returns its JSON response."""
        content: dict[str, Any] = {"content": body} if isinstance(body, bytes) else {"json": body}
        for _ in range(TIMEOUT_S):
            response = self.http.request(method, path, params=query, **content)
            if "Retry-After" not in response.headers:
                break
            time.sleep(int(response.headers["Retry-After"]))
        assert response.is_success, f"{method} {path}: {response.text}"
        return response.json() if response.content else None

    def pages(self, path: str, **query: Any) -> Iterator[Any]:
        while True:
            page = self.send("GET", path, **query)
            yield page
            if page["next_cursor"] is None:
                return
            query["cursor"] = page["next_cursor"]

    @contextmanager
    def stream(self, path: str, **query: str) -> Iterator[Iterator[Any]]:
        """Opens a stream of server-sent events, and yields an iterator over their data."""
        deadline = time.monotonic() + TIMEOUT_S

        def messages(response: httpx.Response) -> Iterator[Any]:
            for line in response.iter_lines():
                assert time.monotonic() < deadline, f"the expected event did not arrive on {path}"
                if line.startswith("data:"):
                    yield json.loads(line.removeprefix("data:"))

        while True:
            with self.http.stream("GET", path, params=query) as response:
                # A closed stream counts towards the limit until the gateway's next keep-alive fails.
                if response.status_code != 429 or time.monotonic() > deadline:
                    assert response.is_success, response.read()
                    yield messages(response)
                    return
            time.sleep(int(response.headers["Retry-After"]))

    def events_until(self, kind: str, subject: str, **query: str) -> list[Any]:
        """Returns the events up to the given one, without stream events, and checks each against its schema."""
        events = []
        with self.stream("/v1/events", **query) as stream:
            for event in stream:
                validate_event(event)
                if event["subject"] != "stream":
                    events.append(event)
                if (event["type"], event["subject"]) == (f"quorumcall.{kind}", subject):
                    return events
        raise AssertionError("the stream ended")


@cache
def integration(principal: str) -> Caller:
    return Caller({"Authorization": f"Bearer {os.environ[f'KEY_{principal}']}"})


@cache
def user(name: str) -> Caller:
    """Accepts the user's invitation, and returns the resulting session."""
    browser = Caller({"Origin": URL})
    invitation = os.environ[f"INVITATION_{name}"].rsplit("=", 1)[1]
    browser.send("POST", "/seat/welcome", {"invitation": invitation, "password": "three green trams at noon"})
    browser.http.close()
    return Caller({"Origin": URL, "Cookie": f"qc_session={browser.http.cookies['qc_session']}"})


def caller_of(operation: dict[str, Any]) -> Caller:
    """Returns a caller that is permitted to perform the operation."""
    if operation.get("security") == [{"session": []}] or "listener role" in operation.get("description", ""):
        return user("olena")
    # Only the integration that enqueued a contact may withdraw it.
    return integration("crm" if operation["path"].startswith("/v1/contacts") else "setup")


def validate_event(event: Any) -> None:
    variants = DOCUMENT["components"]["schemas"]["Event"]["discriminator"]["mapping"]
    validate(DOCUMENT, event, {"$ref": variants[event["type"]]})


def run(directory: Path, *command: str | Path) -> str:
    """Runs a program, which may be in this Python's virtual environment, and returns its output."""
    environment = {**os.environ, "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}
    result = subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True, timeout=900)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout
