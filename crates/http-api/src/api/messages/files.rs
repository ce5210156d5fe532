//! The transfer of untrusted files, which a browser must never run with the gateway's origin.

use std::convert::Infallible;
use std::time::Duration;

use acd::asset::{Asset, AssetId};
use acd::ssh_key::PublicKey;
use futures::stream;
use hyper::body::Bytes;
use hyper::header::{
    CONTENT_DISPOSITION, CONTENT_LENGTH, CONTENT_SECURITY_POLICY, HeaderValue, REFERRER_POLICY,
    X_DNS_PREFETCH_CONTROL, X_FRAME_OPTIONS,
};
use hyper::{Response, StatusCode};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use proto::stored::v1 as stored;

use crate::cluster::request_context::RequestContext;
use crate::protocol::permits::Permit;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, build_response};
use crate::routing::AppState;

pub(super) const BINARY: &str = "application/octet-stream";
/// Gives a document an opaque origin, and forbids scripts, forms and all requests for resources.
/// Links can still open in a new tab.
const SANDBOX_POLICY: &str = "sandbox allow-popups allow-popups-to-escape-sandbox; \
    default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'";
/// The characters that are percent-encoded in a file name (RFC 8187).
const NAME_ESCAPES: &AsciiSet = &NON_ALPHANUMERIC.remove(b'.').remove(b'-').remove(b'_');
/// Keeps `Content-Disposition` within the header buffers of reverse proxies.
const NAME_CHARS_MAX: usize = 200;
const CHUNK_BYTES: usize = 64 << 10;

/// The permission to hold one file in memory.
pub(super) struct Transfer {
    _permit: Permit<PublicKey>,
}

impl Transfer {
    /// Fails with 429 if the caller or the gateway has too many transfers in progress.
    pub fn begin(state: &AppState, context: &RequestContext) -> Result<Self, Problem> {
        let permit = state.file_transfers.acquire(&context.key.public()).map_err(|_| {
            let why = "too many attachments are being transferred: retry shortly";
            Problem::too_many_requests(why, Duration::ZERO)
        })?;
        Ok(Self { _permit: permit })
    }

    /// Responds with HTML that browsers display in a sandbox, and that only `gateways` may frame.
    pub fn sandboxed_html(self, html: Bytes, gateways: &[String]) -> Response<Body> {
        let mut response = self.respond("text/html; charset=utf-8", html);
        let policy = format!("{SANDBOX_POLICY}; frame-ancestors 'self' {}", gateways.join(" "));
        let policy = HeaderValue::try_from(policy.trim_end()).expect("origins are ASCII");
        let headers = response.headers_mut();
        headers.insert(CONTENT_SECURITY_POLICY, policy);
        headers.insert(REFERRER_POLICY, HeaderValue::from_static("no-referrer"));
        headers.insert(X_DNS_PREFETCH_CONTROL, HeaderValue::from_static("off"));
        headers.remove(X_FRAME_OPTIONS);
        response
    }

    pub fn plain_text(self, text: Bytes) -> Response<Body> {
        self.respond("text/plain; charset=utf-8", text)
    }

    fn respond(self, content_type: &'static str, content: Bytes) -> Response<Body> {
        let length = content.len();
        // With chunks, a slow client keeps the permit for as long as it keeps the memory.
        let chunks = (0..length).step_by(CHUNK_BYTES).map(move |start| {
            let _transfer = &self;
            Ok::<_, Infallible>(content.slice(start..length.min(start + CHUNK_BYTES)))
        });
        let body = Body::from_stream(stream::iter(chunks));
        let mut response = build_response(StatusCode::OK, content_type, body);
        response.headers_mut().insert(CONTENT_LENGTH, length.into());
        response
    }

    /// Responds with a file that browsers save, whatever type its sender declared.
    pub fn download(self, name: &str, content: Bytes) -> Response<Body> {
        let mut response = self.respond(BINARY, content);
        response.headers_mut().insert(CONTENT_DISPOSITION, disposition(name));
        response
    }
}

/// Returns the `Content-Disposition` of a download. Replaces the characters with which a name could
/// leave a directory or disguise its extension.
fn disposition(name: &str) -> HeaderValue {
    let is_unsafe = |c: char| {
        c.is_control()
            || matches!(c, '/' | '\\' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    };
    let excess = name.chars().count().saturating_sub(NAME_CHARS_MAX);
    let name: String = name.replace(is_unsafe, "_").chars().skip(excess).collect();
    if name.is_empty() {
        return HeaderValue::from_static("attachment");
    }
    let value =
        format!("attachment; filename*=UTF-8''{}", utf8_percent_encode(&name, NAME_ESCAPES));
    HeaderValue::try_from(value).expect("percent-encoded text is ASCII")
}

/// Parses a reference to an agent's uploaded file.
pub(super) fn parse_asset(sha256: &str, bytes: u64) -> Result<stored::Asset, Problem> {
    let id = AssetId::from_hex(sha256)
        .ok_or_else(|| Problem::bad_request("`asset` must have 64 hexadecimal digits"))?;
    Ok(Asset { id, bytes }.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_names_are_neutralised() {
        for (name, expected) in [
            ("чек 1.pdf", "%D1%87%D0%B5%D0%BA%201.pdf"),
            ("../a\\b", ".._a_b"),
            ("a\";\r\nb", "a%22%3B__b"),
            ("photo\u{202e}gpj.exe", "photo_gpj.exe"),
            (&format!("{}.pdf", "x".repeat(999)), &format!("{}.pdf", "x".repeat(196))),
        ] {
            assert_eq!(disposition(name), format!("attachment; filename*=UTF-8''{expected}"));
        }
        assert_eq!(disposition(""), "attachment");
    }
}
