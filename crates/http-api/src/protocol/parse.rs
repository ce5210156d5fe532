//! Parsing of request headers and bodies.

use std::time::Duration;

use axum::body::{Body, Bytes};
use client::ApiKey;
use http_body_util::{BodyExt, LengthLimitError, Limited};
use hyper::StatusCode;
use hyper::header::{AUTHORIZATION, HeaderMap};
use i18n::error_text;
use jiff::Timestamp;
use serde::de::DeserializeOwned;
use tokio::time::timeout;

use super::limits;
use super::problem::Problem;

/// A byte-order mark, which some clients write before JSON. Parsers may ignore it (RFC 8259,
/// section 8.1).
const BOM: &[u8] = "\u{feff}".as_bytes();

/// Returns the value of the header `name`, if present. Fails if the value is not ASCII.
pub(crate) fn text<'a>(headers: &'a HeaderMap, name: &str) -> Result<Option<&'a str>, Problem> {
    let text = headers.get(name).map(|value| value.to_str()).transpose();
    text.map_err(|_| Problem::bad_request(format!("header {name} contains non-ASCII characters")))
}

/// Returns a request's bearer API key (RFC 6750).
pub(crate) fn api_key(headers: &HeaderMap) -> Result<ApiKey, Problem> {
    let refused = |code, why| Problem::from_text(StatusCode::UNAUTHORIZED, code, why);
    let Some(header) = headers.get(AUTHORIZATION) else {
        return Err(refused("key-missing", error_text!("http-key-missing")));
    };
    let bearer = header.to_str().ok().and_then(|header| header.split_once(' '));
    let secret = bearer.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"));
    let key = secret.and_then(|(_, secret)| ApiKey::parse(secret.trim()));
    key.ok_or_else(|| refused("key-not-good", error_text!("http-key-malformed")))
}

/// Returns a request's `Idempotency-Key` header (draft-ietf-httpapi-idempotency-key-header) without
/// any surrounding quotes. Requests with the same key are executed only once.
pub(crate) fn idempotency_key(headers: &HeaderMap) -> Result<Option<&str>, Problem> {
    let key = text(headers, "idempotency-key")?.map(|key| key.trim().trim_matches('"'));
    Ok(key.filter(|key| !key.is_empty()))
}

/// Parses an RFC 3339 timestamp into log time (milliseconds since the Unix epoch).
pub(crate) fn parse_time(text: &str) -> Result<u64, Problem> {
    let at = text.parse::<Timestamp>().map_err(|_| {
        Problem::bad_request(format!(
            "{text:?} is not a valid timestamp: use the format 2026-12-21T18:30:00Z"
        ))
    })?;
    // Log time cannot represent times before 1970.
    Ok(u64::try_from(at.as_millisecond()).unwrap_or(0))
}

/// Parses a JSON request body. The problem for an invalid value names its field.
pub(crate) fn parse_json<T: DeserializeOwned>(body: &[u8]) -> Result<T, Problem> {
    let mut json = serde_json::Deserializer::from_slice(body);
    let value = serde_path_to_error::deserialize(&mut json)
        .map_err(|error| Problem::bad_request(error.to_string()))?;
    json.end().map_err(|error| Problem::bad_request(error.to_string()))?;
    Ok(value)
}

/// Reads a request body within the size and time limits, and strips any byte-order mark.
pub(crate) async fn read_body(body: Body) -> Result<Bytes, Problem> {
    read_body_within(body, limits::BODY_BYTES_MAX).await
}

/// Like [`read_body`], with another size limit.
pub(crate) async fn read_body_within(body: Body, bytes_max: usize) -> Result<Bytes, Problem> {
    let body = read_raw_body(body, bytes_max, limits::BODY_TIMEOUT).await?;
    Ok(if body.starts_with(BOM) { body.slice(BOM.len()..) } else { body })
}

/// Reads a binary request body within the given size and time limits.
pub(crate) async fn read_raw_body(
    body: Body,
    bytes_max: usize,
    time_max: Duration,
) -> Result<Bytes, Problem> {
    match timeout(time_max, Limited::new(body, bytes_max).collect()).await {
        Ok(Ok(body)) => Ok(body.to_bytes()),
        Ok(Err(error)) if error.is::<LengthLimitError>() => {
            let why = format!("the request body must not exceed {bytes_max} bytes");
            Err(Problem::new(StatusCode::PAYLOAD_TOO_LARGE, "body-too-large", why))
        }
        Ok(Err(_)) => Err(Problem::bad_request("the request body is incomplete")),
        Err(_) => Err(Problem::new(
            StatusCode::REQUEST_TIMEOUT,
            "bad-request",
            "timed out reading the request body",
        )),
    }
}
