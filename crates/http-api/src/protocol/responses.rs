//! HTTP responses and their bodies.

use std::convert::Infallible;

use futures::{Stream, StreamExt};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt, Full, StreamBody};
use hyper::body::{Bytes, Frame};
use hyper::header::{
    CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, HeaderName, HeaderValue,
    X_CONTENT_TYPE_OPTIONS, X_FRAME_OPTIONS,
};
use hyper::{Response, StatusCode};
use schemars::JsonSchema;
use serde::Serialize;

/// A response body, either buffered or streamed.
pub(super) type Body = UnsyncBoxBody<Bytes, Infallible>;

/// Result of an action.
#[derive(Serialize, JsonSchema)]
#[schemars(inline, description = "")]
pub(super) struct Done {
    done: bool,
}

pub(super) const DONE: Done = Done { done: true };

/// Builds a response with a content type and the default security headers.
pub(super) fn build_response(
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
pub(super) fn event_stream(events: impl Stream<Item = Bytes> + Send + 'static) -> Response<Body> {
    let frames = events.map(|event| Ok::<_, Infallible>(Frame::data(event)));
    let body = StreamBody::new(frames).boxed_unsync();
    let mut response = build_response(StatusCode::OK, "text/event-stream", body);
    // nginx buffers responses unless they opt out (`proxy_buffering`).
    let buffering = HeaderName::from_static("x-accel-buffering");
    response.headers_mut().insert(buffering, HeaderValue::from_static("no"));
    response
}

/// Builds a 204 No Content response.
pub(super) fn no_content() -> Response<Body> {
    let mut response = Response::new(whole(""));
    *response.status_mut() = StatusCode::NO_CONTENT;
    response
}

pub(super) fn whole(text: impl Into<Bytes>) -> Body {
    Full::new(text.into()).boxed_unsync()
}

pub(super) fn json_with_status(status: StatusCode, value: &impl Serialize) -> Response<Body> {
    // Cannot fail: all keys are strings.
    let mut text = serde_json::to_string(value).unwrap_or_default();
    text.push('\n');
    build_response(status, "application/json", whole(text))
}

pub(super) fn ok(value: &impl Serialize) -> Response<Body> {
    json_with_status(StatusCode::OK, value)
}
