//! HTTP responses and their bodies.

use std::convert::Infallible;

pub(crate) use axum::body::Body;
use futures::{Stream, StreamExt};
use hyper::body::Bytes;
use hyper::header::{
    CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, HeaderName, HeaderValue,
    X_CONTENT_TYPE_OPTIONS, X_FRAME_OPTIONS,
};
use hyper::{Response, StatusCode};
use schemars::JsonSchema;
use serde::Serialize;

/// Result of an action.
#[derive(Serialize, JsonSchema)]
#[schemars(inline, description = "")]
pub(crate) struct Done {
    done: bool,
}

pub(crate) const DONE: Done = Done { done: true };

/// Builds a response with a content type and the default security headers.
pub(crate) fn build_response(
    status: StatusCode,
    content_type: &'static str,
    body: Body,
) -> Response<Body> {
    let mut response = Response::new(body);
    *response.status_mut() = status;
    let headers: [(HeaderName, &'static str); 6] = [
        (CONTENT_TYPE, content_type),
        // Caches must not keep customers' names and numbers.
        (CACHE_CONTROL, "no-store"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
        // The web app sets its own policy.
        (CONTENT_SECURITY_POLICY, "default-src 'none'; frame-ancestors 'none'"),
        (X_FRAME_OPTIONS, "DENY"),
        // Also prevent other sites from loading the response as an image or script.
        (HeaderName::from_static("cross-origin-resource-policy"), "same-site"),
    ];
    for (name, value) in headers {
        response.headers_mut().insert(name, HeaderValue::from_static(value));
    }
    response
}

/// Builds an unbuffered response of server-sent events.
pub(crate) fn event_stream(events: impl Stream<Item = Bytes> + Send + 'static) -> Response<Body> {
    let body = Body::from_stream(events.map(Ok::<_, Infallible>));
    let mut response = build_response(StatusCode::OK, "text/event-stream", body);
    // nginx buffers responses unless they opt out (`proxy_buffering`).
    let buffering = HeaderName::from_static("x-accel-buffering");
    response.headers_mut().insert(buffering, HeaderValue::from_static("no"));
    response
}

/// Builds a 204 No Content response.
pub(crate) fn no_content() -> Response<Body> {
    let mut response = Response::new(whole(""));
    *response.status_mut() = StatusCode::NO_CONTENT;
    response
}

pub(crate) fn whole(text: impl Into<Bytes>) -> Body {
    Body::from(text.into())
}

/// Serialises a JSON response body, which ends with a line break.
pub(crate) fn json_text(value: &impl Serialize) -> Bytes {
    // Cannot fail: all keys are strings.
    let mut text = serde_json::to_string(value).unwrap_or_default();
    text.push('\n');
    text.into()
}

pub(crate) fn json_with_status(status: StatusCode, value: &impl Serialize) -> Response<Body> {
    build_response(status, "application/json", whole(json_text(value)))
}

pub(crate) fn ok(value: &impl Serialize) -> Response<Body> {
    json_with_status(StatusCode::OK, value)
}
