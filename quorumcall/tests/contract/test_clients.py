"""Clients that third-party generators build from the OpenAPI document, with their default settings."""

import io
import json
import os
import re
import shutil
import sys
from importlib import import_module
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from unittest import TestCase

from conformance import validate
from fixtures import IDS, offer, populate, tone, webhook
from gateway import DOCUMENT, OPERATIONS, STREAMS, URL, caller_of, integration, run

# These reads have their own tests: they need a PBX, an outage, a particular audit entry, a mailbox or an agent's file.
WITHOUT_FIXTURE = {"getVoicemailAudio", "getIncident", "previewUndo", "getOriginal", "getOutboxAttachment"}
WITHOUT_FIXTURE |= {"getRecordingAudio", "getRecordingTranscript"}
REQUIRED_QUERIES = {"searchMessages": {"text": "hello"}, "searchTranscripts": {"text": "hello"}}
READS = [it for it in OPERATIONS if it["method"] == "get" and it["operationId"] not in STREAMS | WITHOUT_FIXTURE]


def call(operation_id: str, **arguments: Any) -> Any:
    """Calls an operation, which must succeed, through the generated Python client."""
    caller = caller_of(next(it for it in OPERATIONS if it["operationId"] == operation_id))
    name = re.sub("(?=[A-Z])", "_", operation_id).lower()
    with import_module("generated").Client(base_url=URL, headers=caller.headers) as client:
        response = import_module(f"generated.api.default.{name}").sync_detailed(client=client, **arguments)
    assert response.status_code < 300, response.content
    return response


class ClientTests(TestCase):
    directory: Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.directory = Path(cls.enterClassContext(TemporaryDirectory()))
        (cls.directory / "openapi.json").write_text(json.dumps(DOCUMENT))
        options = ["--path=openapi.json", "--meta=none", "--output-path=generated", "--fail-on-warning"]
        run(cls.directory, "openapi-python-client", "generate", *options)
        sys.path.append(str(cls.directory))
        populate()
        cls.enterClassContext(webhook())

    def test_python_client_decodes_every_read(self) -> None:
        self.enterContext(offer("offered"))
        for operation in READS:
            with self.subTest(operation["operationId"]):
                arguments = {name: IDS[name] for name in re.findall("{(.+)}", operation["path"])}
                arguments |= REQUIRED_QUERIES.get(operation["operationId"], {})
                response = call(operation["operationId"], **arguments)
                self.assertIsNotNone(response.parsed)
                if content := operation["responses"]["200"]["content"].get("application/json"):
                    validate(DOCUMENT, json.loads(response.content), content["schema"])
                    for fraction in re.findall(rb'T\d\d:\d\d:\d\d([.\d]*)Z"', response.content):
                        self.assertEqual(len(fraction), len(".000"))

    def test_python_client_follows_a_contact(self) -> None:
        models = import_module("generated.models")
        since = call("getQueue", queue="sales").parsed.last_event_id
        new = models.NewContact(queue="sales", channel=models.NewContactChannel.EMAIL)
        contact = call("addContact", body=new, idempotency_key="python").parsed.contact
        call("withdrawContact", contact=contact)
        event = integration("crm").events_until("contact.closed", contact, since=since)[-1]
        record = models.ContactClosedEvent.from_dict(event).data
        self.assertEqual(call("getContact", contact=contact).parsed.closed_at, record.closed_at)

    def test_python_client_posts_a_message(self) -> None:
        new = import_module("generated.models").NewMessage(thread="python", id="1", text="Hello", queue="sales")
        contact = call("addMessage", inbox="viber", body=new).parsed.contact
        self.assertEqual([it.text for it in call("listMessages", contact=contact).parsed.messages], ["Hello"])

    def test_python_client_transfers_audio(self) -> None:
        call("uploadPromptAudio", prompt="python", body=import_module("generated.types").File(io.BytesIO(tone())))
        self.assertEqual(call("getPromptAudio", prompt="python").parsed.payload.read(4), b"RIFF")

    def test_typescript_client_follows_a_contact(self) -> None:
        (self.directory / "node_modules").symlink_to(os.environ["NODE_MODULES"])
        shutil.copy("client.mts", self.directory)
        run(self.directory, "node_modules/.bin/openapi-typescript", "openapi.json", "-o", "schema.mts")
        run(self.directory, "node_modules/.bin/tsc", "--strict", "--skipLibCheck", "--module", "nodenext", "client.mts")
        result = json.loads(run(self.directory, "node", "client.mjs", URL))
        self.assertEqual(result, {"state": "queued", "outcome": "abandoned", "customer": "4711", "error": "not-found"})

    def test_every_list_is_paged_alike(self) -> None:
        unpaged = {"listRecords", "listRecordings", "listErasures"}
        for operation in READS:
            name = operation["operationId"]
            if (name.startswith("list") or name == "reportContacts") and name not in unpaged:
                with self.subTest(name):
                    caller, path = caller_of(operation), operation["path"].format(**IDS)
                    # Other audit entries, such as those of these reads, are still being added.
                    query = {"subject": "sales"} if name == "listAudit" else {}
                    whole = caller.send("GET", path, **query)
                    field = {"listAudit": "entries"}.get(name, re.split("[/-]", path)[-1])
                    pages = [page[field] for page in caller.pages(path, limit=1, **query)]
                    self.assertEqual(sum(map(len, pages)), len(whole[field]))
                    if len(whole[field]) > 2:
                        self.assertGreater(len(pages), 1)
