"""Checks responses that other tests recorded against the OpenAPI document. Both come as JSON on standard input."""

import json
import re
import sys
from typing import Any

from jsonschema import Draft202012Validator


def validate(document: Any, value: Any, schema: dict[str, Any]) -> None:
    """Checks a value against a schema of the document, which must also name all of its top-level fields."""
    schema = {**schema, "unevaluatedProperties": False, "components": document["components"]}
    Draft202012Validator(schema).validate(value)


def check_response(document: Any, request: str, status: int, content_type: str, body: Any) -> None:
    method, path = request.split("?")[0].split()
    # A literal segment sorts before a parameter, and takes precedence.
    template = min(it for it in document["paths"] if re.fullmatch(re.sub("{.+?}", "[^/]+", it), path))
    responses = document["paths"][template][method.lower()]["responses"]
    response = responses.get(str(status), responses["default"])
    if reference := response.get("$ref"):
        response = document["components"]["responses"][reference.rsplit("/", 1)[1]]
    content = response["content"][content_type]
    if content_type.endswith("json"):
        validate(document, body, content["schema"])


def main() -> None:
    document, responses = json.load(sys.stdin)
    for response in responses:
        print(response["request"], response["status"], file=sys.stderr)
        check_response(document, **response)


if __name__ == "__main__":
    main()
