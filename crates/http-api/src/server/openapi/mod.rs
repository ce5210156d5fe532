//! The OpenAPI document, generated from the routes and their request and response types.

mod probes;

use std::sync::LazyLock;

use hyper::{Response, StatusCode};
use schemars::generate::SchemaSettings;
use schemars::{Schema, SchemaGenerator};
use serde_json::{Map, Value, json};

use crate::api;
use crate::api::events::add_event_schemas;
use crate::protocol::problem::ProblemDetails;
use crate::protocol::responses::{Body, build_response, whole};
use crate::routing::{Access, Header, Route};

/// The OpenAPI document as JSON. Line breaks that its descriptions inherit from doc comments are
/// replaced by spaces.
static DOCUMENT: LazyLock<String> = LazyLock::new(|| document().to_string().replace(r"\n", " "));

const API_DESCRIPTION: &str = "HTTP API of a multi-site contact centre. If a request gets no response, or status 503 or \
     504, retry it unchanged: retries are idempotent for as long as the contact's record \
     exists. With a renewed API key, a retried `POST` enqueues the contact again.";
const SESSION_DESCRIPTION: &str = "Session cookie of a user signed in to the gateway's web app. It allows reads and changes to \
     agent states. The cookie is named `qc_session` without HTTPS, and `__Secure-qc_session` with \
     gateways at several sites below feature level 7.";
const ERROR_STATUSES: &str = "400 malformed request · 401 missing or invalid API key · 403 the key's principal lacks the \
     role · 404 not found · 408 timed out reading the body · 409 or 422 rejected, see the code · \
     410 the events are no longer retained · 429 too many requests, see `Retry-After` · 502 a \
     node failed, safe to retry · 503 cluster unavailable, nothing was changed, see \
     `Retry-After` · 504 outcome unknown, retry the request.";
const REQUEST_ID_DESCRIPTION: &str = "Identifies the request in the gateway's log. Repeats the \
     request's `X-Request-Id` if that has 1 to 128 letters, digits or `._:=+/-`.";

/// Returns the route of the OpenAPI document, followed by those of the API's resources.
pub(crate) fn routes() -> Vec<Route> {
    let document = Route::get("/v1/openapi.json", Access::Public, get_document)
        .with_docs("describe", "Get this OpenAPI document", "")
        .with_response::<Map<String, Value>>(&[(200, "OpenAPI 3.1.")]);
    [document].into_iter().chain(api::routes()).collect()
}

async fn get_document() -> Response<Body> {
    build_response(StatusCode::OK, "application/json", whole(openapi()))
}

/// Returns the routes of the public API, which the OpenAPI document describes.
pub fn api_routes() -> Vec<Route> {
    routes().into_iter().filter(|route| route.policy.access.is_api()).collect()
}

/// Returns the OpenAPI document as JSON.
pub fn openapi() -> &'static str {
    &DOCUMENT
}

fn document() -> Value {
    let settings = || {
        SchemaSettings::draft2020_12()
            .with(|settings| settings.definitions_path = "/components/schemas".into())
    };
    let mut taken = settings().into_generator();
    let mut answered = settings().for_serialize().into_generator();
    let mut paths = probes::paths();
    for route in api_routes() {
        let operation = operation(&route, &mut taken, &mut answered);
        paths[route.path][route.method.to_ascii_lowercase()] = operation;
    }
    let problem = answered.subschema_for::<ProblemDetails>();
    let event = add_event_schemas(&mut answered);
    let mut schemas = taken.take_definitions(false);
    schemas.append(&mut answered.take_definitions(false));
    json!({
        "openapi": "3.1.0",
        "info": { "title": "Quorumcall", "version": "1", "description": API_DESCRIPTION },
        "servers": [{ "url": "/" }],
        "security": [{ "key": [] }, { "session": [] }],
        "paths": paths,
        "webhooks": {
            "event": {
                "post": {
                    "operationId": "takeEvent",
                    "summary": "One event, delivered to a registered webhook",
                    "security": [],
                    "requestBody": {
                        "required": true,
                        "content": { "application/cloudevents+json": { "schema": event } },
                    },
                    "responses": {
                        "2XX": { "description": "The event was received. Most other responses cause a redelivery." },
                        "410": { "description": "The receiver wants no further events." },
                    },
                },
            },
        },
        "components": {
            "securitySchemes": {
                "key": {
                    "type": "http",
                    "scheme": "bearer",
                    "description": "An API key created with `quorumcall identity key add`.",
                },
                "session": {
                    "type": "apiKey",
                    "in": "cookie",
                    "name": "__Host-qc_session",
                    "description": SESSION_DESCRIPTION,
                },
            },
            "headers": {
                "RequestId": {
                    "description": REQUEST_ID_DESCRIPTION,
                    "required": true,
                    "schema": { "type": "string" },
                },
            },
            "responses": {
                "Problem": {
                    "headers": response_headers(),
                    "description": ERROR_STATUSES,
                    "content": { "application/problem+json": { "schema": problem } },
                },
            },
            "schemas": schemas,
        },
    })
}

/// Returns the headers that every response has.
fn response_headers() -> Value {
    json!({ "X-Request-Id": { "$ref": "#/components/headers/RequestId" } })
}

/// Returns the `content` object of a body. The schema of a binary body is replaced, so that
/// generated clients do not treat the body as text.
fn content(media_type: &str, schema: &Schema) -> Value {
    const BINARY: &str = "application/octet-stream";
    let binary = json!({ "schema": { "type": "string", "format": "binary" } });
    match media_type {
        BINARY => json!({ BINARY: binary }),
        // openapi-python-client omits a response unless it knows one of its media types.
        "audio/wav" => json!({ media_type: binary, BINARY: binary }),
        // An original message has several representations.
        "text/html" => json!({ BINARY: binary, media_type: binary, "text/plain": binary }),
        _ => json!({ media_type: { "schema": schema } }),
    }
}

fn operation(route: &Route, taken: &mut SchemaGenerator, answered: &mut SchemaGenerator) -> Value {
    let mut operation = json!({
        "operationId": route.docs.id,
        "summary": route.docs.summary,
        "responses": { "default": { "$ref": "#/components/responses/Problem" } },
    });
    if !route.docs.description.is_empty() {
        operation["description"] = json!(route.docs.description);
    }
    match route.policy.access {
        Access::Public => operation["security"] = json!([]),
        Access::Key => operation["security"] = json!([{ "key": [] }]),
        Access::Session => operation["security"] = json!([{ "session": [] }]),
        _ => {}
    }
    let parameters = parameters(route);
    if !parameters.is_empty() {
        operation["parameters"] = json!(parameters);
    }
    if let Some(body) = route.docs.request_schema {
        let kind = route.docs.request_media_type.unwrap_or("application/json");
        let content = content(kind, &body(taken));
        operation["requestBody"] = json!({ "required": true, "content": content });
    }
    let kind = route.docs.media_type.unwrap_or("application/json");
    for (status, about) in route.docs.statuses {
        let mut answer = json!({ "description": about, "headers": response_headers() });
        if let Some(schema) = route.docs.response_schema {
            answer["content"] = content(kind, &schema(answered));
        }
        operation["responses"][status.to_string()] = answer;
    }
    operation
}

/// Returns the OpenAPI parameter objects for a route's path, query and header parameters.
fn parameters(route: &Route) -> Vec<Value> {
    let text = || json!({ "type": "string" });
    let in_path = route.path.split(['{', '}']).skip(1).step_by(2).map(|name| {
        let about = match name {
            "code" => "The `code` field of a problem response.",
            "contact" => {
                "The client's own ID for the contact: 1 to 128 printable ASCII characters \
                 without spaces."
            }
            "inbox" => "Inbox ID: lower-case letters, digits, `.`, `_` and `-`.",
            "webhook" => "Webhook ID: lower-case letters, digits, `.`, `_` and `-`.",
            _ => "Resource ID.",
        };
        json!({ "name": name, "in": "path", "required": true, "description": about, "schema": text() })
    });
    let in_query = route.policy.parameters.iter().map(|parameter| {
        let (name, about, schema) = (parameter.name, parameter.description, (parameter.schema)());
        json!({ "name": name, "in": "query", "description": about, "schema": schema })
    });
    let in_head = route.docs.header.map(|Header { name, description: about, required }| {
        json!({ "name": name, "in": "header", "required": required, "description": about, "schema": text() })
    });
    in_path.chain(in_query).chain(in_head).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The OpenAPI document as of commit 5d74c742, without its descriptions: the baseline for
    /// backward compatibility checks.
    const RELEASED: &str = include_str!("released.json");

    /// Returns the elements of a JSON array. Any other value is returned as a one-element list.
    fn as_list(value: Option<&Value>) -> Vec<&Value> {
        match value {
            Some(Value::Array(all)) => all.iter().collect(),
            one => one.into_iter().collect(),
        }
    }

    /// Checks that the OpenAPI fragment `new` is backward compatible with `old`. `is_request` says
    /// whether the fragment describes a request. A request schema may become more permissive, but
    /// must not gain requirements.
    fn check_compatible(old: &Value, new: &Value, is_request: bool) -> Result<(), String> {
        match (old, new) {
            (Value::Object(old), Value::Object(new)) => {
                check_fields_compatible(old, new, is_request)
            }
            (Value::Array(old), Value::Array(new)) => {
                let is_retained = |old: &&Value| {
                    new.iter().any(|new| check_compatible(old, new, is_request).is_ok())
                };
                old.iter()
                    .find(|old| !is_retained(old))
                    .map_or(Ok(()), |gone| Err(format!(": {gone} is gone")))
            }
            _ if old == new => Ok(()),
            _ => Err(format!(": {old} is now {new}")),
        }
    }

    fn check_fields_compatible(
        old: &Map<String, Value>,
        new: &Map<String, Value>,
        is_sent: bool,
    ) -> Result<(), String> {
        let is_sent = is_sent || old.get("additionalProperties") == Some(&json!(false));
        let names = ["type", "required"].map(|key| (as_list(old.get(key)), as_list(new.get(key))));
        let [(old_types, types), (old_needed, needed)] = names;
        let within = |part: &[&Value], whole: &[&Value]| part.iter().all(|one| whole.contains(one));
        if !within(&old_types, &types) || !is_sent && !within(&types, &old_types) {
            return Err(format!(": {old_types:?} is now {types:?}"));
        }
        if is_sent && !within(&needed, &old_needed) || !is_sent && !within(&old_needed, &needed) {
            return Err(format!(": {old_needed:?} were needed, and now {needed:?}"));
        }
        for (key, old) in old.iter().filter(|(key, _)| !matches!(&***key, "type" | "required")) {
            // `oneOf` and `anyOf` are equivalent for clients.
            let now = new.get(key).or_else(|| new.get("anyOf").filter(|_| key == "oneOf"));
            match (old.as_object().filter(|_| key == "properties"), now) {
                // These keys are property names, not schema keywords.
                (Some(fields), Some(now)) => {
                    for (name, old) in fields {
                        let result = check_compatible(old, &now[name], is_sent);
                        result.map_err(|why| format!("/{name}{why}"))?;
                    }
                }
                (None, Some(now)) => {
                    check_compatible(old, now, is_sent).map_err(|why| format!("/{key}{why}"))?;
                }
                (_, None) => return Err(format!("/{key} is gone")),
            }
        }
        Ok(())
    }

    #[test]
    fn document_is_compatible_with_released_version() {
        let released: Value = serde_json::from_str(RELEASED).expect("JSON");
        let differences: Vec<_> = ["paths", "schemas"]
            .into_iter()
            .flat_map(|part| released[part].as_object().expect("an object"))
            .filter_map(|(name, old)| {
                let document = document();
                let now = match name.starts_with('/') {
                    true => &document["paths"][name],
                    false => &document["components"]["schemas"][name],
                };
                check_compatible(old, now, false).err().map(|why| format!("{name}{why}"))
            })
            .collect();
        assert!(differences.is_empty(), "{differences:#?}");
    }
}
