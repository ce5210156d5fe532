"""Sends generated requests, valid and invalid, and checks each response against the OpenAPI document.

`CONTRACT_SEED` and `CONTRACT_EXAMPLES` select another or a longer run.
"""

import json
import os
import re
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from unittest import TestCase

from fixtures import IDS, populate
from gateway import DOCUMENT, OPERATIONS, STREAMS, URL, caller_of, integration, run, user

# These operations can store a URL, which the gateway would then call. Their own tests use conformance.py.
WITH_URLS = {"putWebhook", "saveWebhook", "planConfiguration", "applyConfiguration", "undoAction"}
# Valid values of request fields, without which few changes would succeed.
BODY_VALUES = {"queue": "sales", "site": "kyiv", "number": "+380440000003", "reason": "test", "thread": "1"}
CHECKS = [
    "not_a_server_error",
    "status_code_conformance",
    "content_type_conformance",
    "response_headers_conformance",
    "response_schema_conformance",
]


def has_url_field(schema: Any) -> bool:
    """Returns whether part of the document, or a schema that it refers to, has a field for an address."""
    text = json.dumps(schema)
    references = re.findall(r'"#/components/schemas/(\w+)"', text)
    return bool(re.search(r'"(\w+_)?(url|uri|host|address|addresses|issuer|entry)"', text)) or any(
        has_url_field(DOCUMENT["components"]["schemas"][name]) for name in references
    )


def configuration(operations: list[Any]) -> str:
    """Returns a schemathesis.toml that gives each operation its credentials and, mostly, existing ids."""
    # An overloaded machine may cause the documented statuses 503 and 504.
    lines = ['checks.not_a_server_error.expected-statuses = ["2xx", "4xx", "503", "504"]']
    # A long poll would only add waiting time.
    lines.append('parameters."query.wait_ms" = 1')
    for name, value in IDS.items():
        lines.append(f'dictionaries.{name}.values = ["{value}"]')
        # Changing any other account could revoke this test's credentials.
        binding = f'"{value}"' if name == "principal" else f'{{ dictionary = "{name}", probability = 0.7 }}'
        lines.append(f'parameters."path.{name}" = {binding}')
    for name, value in BODY_VALUES.items():
        lines.append(f'dictionaries.body_{name}.values = ["{value}"]')
        lines.append(f'parameters."body.{name}" = {{ dictionary = "body_{name}", probability = 0.7 }}')
    for operation in operations:
        lines += ["[[operations]]", f'include-operation-id = "{operation["operationId"]}"']
        lines += [f'headers.{name} = "{value}"' for name, value in caller_of(operation).headers.items()]
    return "\n".join(lines)


class SchemathesisTests(TestCase):
    def test_responses_match_the_document(self) -> None:
        operations = [it for it in OPERATIONS if it["operationId"] not in STREAMS | WITH_URLS]
        for operation in operations:
            inputs = [operation.get("parameters"), operation.get("requestBody")]
            self.assertFalse(has_url_field(inputs), f"add {operation['operationId']} to WITH_URLS")
        populate()
        directory = Path(self.enterContext(TemporaryDirectory()))
        (directory / "schemathesis.toml").write_text(configuration(operations))
        options = [
            f"--seed={os.environ.get('CONTRACT_SEED', '1')}",
            f"--max-examples={os.environ.get('CONTRACT_EXAMPLES', '8')}",
            f"--checks={','.join(CHECKS)}",
            "--phases=fuzzing",
            "--workers=1",
            "--max-redirects=0",
            "--request-timeout=120",
            "--generation-database=none",
            "--generation-with-security-parameters=false",
            "--suppress-health-check=all",
            "--no-shrink",
            *(f"--include-operation-id={operation['operationId']}" for operation in operations),
        ]
        report = run(directory, "schemathesis", "run", f"{URL}/v1/openapi.json", *options)
        print(report)
        self.assertIn(f"Tested: {len(operations)}\n", report)
        # Revoked credentials would have made every response a documented 401.
        user("olena").send("GET", "/v1/admin/accounts")
        self.assertEqual(integration("setup").send("GET", "/v1/webhooks")["webhooks"], [])
