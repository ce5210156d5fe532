//! Generates the catalogue in `docs/integrate/events.md` from the OpenAPI document.

use std::fs;
use std::path::Path;

use serde_json::Value;

/// The line of `docs/integrate/events.md` after which the text is generated.
const MARKER: &str =
    "<!-- Generated: UPDATE_DOCS=1 cargo test -p quorumcall-http-api --test event_catalogue -->\n";

/// Follows a `$ref`, including one that is nullable.
fn resolve<'a>(document: &'a Value, schema: &'a Value) -> &'a Value {
    match schema["$ref"].as_str().or(schema["anyOf"][0]["$ref"].as_str()) {
        Some(path) => document.pointer(&path[1..]).expect("the reference has a target"),
        None => schema,
    }
}

fn type_name(schema: &Value) -> String {
    let name = schema["type"].as_str().or(schema["type"][0].as_str()).unwrap_or("object");
    let name = if schema["format"] == "date-time" { "timestamp" } else { name };
    let is_nullable = schema["type"][1] == "null" || schema["anyOf"][1]["type"] == "null";
    format!("{name}{}", if is_nullable { " or null" } else { "" })
}

/// Returns a table row for each field of `schema` that `example` has, including nested fields.
fn field_rows(document: &Value, schema: &Value, example: &Value, prefix: &str) -> String {
    let mut rows = String::new();
    for (name, field) in resolve(document, schema)["properties"].as_object().into_iter().flatten() {
        let Some(example) = example.get(name) else { continue };
        let description = field["description"].as_str().expect("every field is documented");
        rows += &format!("| `{prefix}{name}` | {} | {description} |\n", type_name(field));
        rows += &field_rows(document, field, example, &format!("{prefix}{name}."));
    }
    rows
}

fn section(document: &Value, event: &Value) -> String {
    let kind = event["properties"]["type"]["const"].as_str().expect("a type");
    let description = event["description"].as_str().expect("every event type is documented");
    let example = &event["examples"][0]["data"];
    assert!(example.is_object(), "{kind} has no example");
    let heading = format!("\n### `{}`\n\n{description}", kind.trim_start_matches("quorumcall."));
    let rows = field_rows(document, &event["properties"]["data"], example, "");
    if rows.is_empty() {
        return format!("{heading} The data is `{example}`.\n");
    }
    let is_short = example.to_string().len() <= 100;
    let example = if is_short { example.to_string() } else { format!("{example:#}") };
    format!(
        "{heading}\n\n| field | type | meaning |\n|---|---|---|\n{rows}\n```json\n{example}\n```\n"
    )
}

#[test]
fn manual_matches_event_types() {
    let document: Value = serde_json::from_str(http_api::openapi()).expect("JSON");
    let events = document["components"]["schemas"]["Event"]["oneOf"].as_array().expect("a union");
    let expected: String =
        events.iter().map(|event| section(&document, resolve(&document, event))).collect();
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/integrate/events.md");
    let page = fs::read_to_string(&path).expect("readable");
    let (guide, catalogue) = page.split_once(MARKER).expect("the page has the marker");
    if std::env::var_os("UPDATE_DOCS").is_some() {
        fs::write(&path, [guide, MARKER, &expected].concat()).expect("writable");
    } else {
        assert!(catalogue == expected, "docs/integrate/events.md is out of date: {MARKER}");
    }
}
