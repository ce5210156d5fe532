"""A messenger adapter whose "messenger" is the terminal.

Usage: python3 adapter.py INBOX QUEUE

Type a customer's message as "CHAT TEXT", such as "maria Where is my parcel?".
To connect a real messenger, replace `incoming` and `deliver`.
"""

import sys
from collections.abc import Iterator
from threading import Thread
from uuid import uuid4

from api import ApiError, Json, call, path


def incoming() -> Iterator[Json]:
    """Yield customers' messages. With a real messenger, use its own message ids."""
    for line in sys.stdin:
        chat, _, text = line.strip().partition(" ")
        yield {"thread": chat, "id": uuid4().hex, "text": text}


def deliver(reply: Json) -> str | None:
    """Send an agent's reply. Return the reason if it can never be delivered."""
    if reply["attachments"]:
        return "This messenger cannot send files"
    print(f"to {reply['thread']}: {reply['text']}", flush=True)
    return None


def forward_messages(inbox: str, queue: str) -> None:
    target = path("inboxes", inbox, "messages")
    for message in incoming():
        try:
            call("POST", target, message | {"queue": queue})
        except (ApiError, ConnectionError) as error:
            print("not stored:", error, file=sys.stderr)


def forward_replies(inbox: str) -> None:
    while True:
        outbox = call("GET", path("inboxes", inbox, "outbox", wait_ms="25000"))
        for reply in outbox["replies"]:
            report = {"contact": reply["contact"], "seq": reply["seq"]}
            report["failure"] = deliver(reply)
            call("POST", path("inboxes", inbox, "deliveries"), report)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    Thread(target=forward_messages, args=sys.argv[1:], daemon=True).start()
    try:
        forward_replies(sys.argv[1])
    except (ApiError, ConnectionError) as error:
        sys.exit(str(error))
