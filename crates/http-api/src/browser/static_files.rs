//! Serves the web app's static files, which are embedded in the binary.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hasher};
use std::io::Read;

use flate2::read::GzDecoder;
use hyper::header::{
    ACCEPT_ENCODING, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_SECURITY_POLICY, ETAG, HeaderMap,
    HeaderName, HeaderValue, IF_NONE_MATCH, REFERRER_POLICY, STRICT_TRANSPORT_SECURITY, VARY,
};
use hyper::{Response, StatusCode};

use super::origin::WebAppConfig;
use crate::protocol::responses::{Body, build_response, whole};

/// The web app's static files by path, gzip-compressed by `build.rs`. None of them is confidential.
pub(crate) const FILES: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/files.rs"));

/// Returns the `Content-Type` of a static file, based on the extension of `path`.
fn content_type(path: &str) -> &'static str {
    match path.rsplit_once('.') {
        Some((_, "css")) => "text/css; charset=utf-8",
        Some((_, "ftl")) => "text/plain; charset=utf-8",
        Some((_, "js")) => "text/javascript; charset=utf-8",
        Some((_, "svg")) => "image/svg+xml",
        _ => "text/html; charset=utf-8",
    }
}

/// Decompresses an embedded, gzip-compressed static file of the web app.
fn text(compressed: &[u8]) -> Vec<u8> {
    let mut text = Vec::new();
    // Cannot fail: the build script compressed the file.
    let _ = GzDecoder::new(compressed).read_to_end(&mut text);
    text
}

/// Returns whether the client accepts gzip (RFC 9110, section 12.5.3).
fn accepts_gzip(headers: &HeaderMap) -> bool {
    let taken = headers.get(ACCEPT_ENCODING).and_then(|taken| taken.to_str().ok());
    taken.unwrap_or_default().split(',').any(|one| {
        let (name, weight) = one.split_once(';').unwrap_or((one, ""));
        let weight = weight.trim().strip_prefix("q=").map_or(1.0, |q| q.parse().unwrap_or(0.0));
        name.trim() == "gzip" && weight > 0.0
    })
}

/// The URL path of the agent workspace page. This page has relaxed security headers, because it
/// opens CRM screen pops in an iframe or a separate window.
const WORKSPACE_PATH: &str = "/";
/// The name of the `Cross-Origin-Opener-Policy` (COOP) header, which isolates a page from
/// cross-origin windows.
const OPENER_POLICY: &str = "cross-origin-opener-policy";

/// Serves the web app's static files, which are embedded in the binary.
pub(crate) struct StaticFiles {
    /// The web app's content security policy.
    csp: String,
    /// The HTTP response headers for every static file, apart from the content security policy.
    headers: HeaderMap,
    /// The gzip-compressed contents and the ETag of each static file, by URL path.
    files: HashMap<&'static str, (&'static [u8], HeaderValue)>,
}

impl StaticFiles {
    pub fn new(pages: &WebAppConfig) -> Self {
        let mut headers = HeaderMap::new();
        let others: String =
            pages.gateways().iter().skip(1).map(|other| format!(" {other}")).collect();
        let csp = format!(
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; media-src 'self'; \
             connect-src 'self'{others}; manifest-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"
        );
        // Make browsers revalidate on every use.
        headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-cache"));
        headers.insert(VARY, HeaderValue::from_static("accept-encoding"));
        headers.insert(REFERRER_POLICY, HeaderValue::from_static("no-referrer"));
        headers.insert(OPENER_POLICY, HeaderValue::from_static("same-origin"));
        let devices = HeaderName::from_static("permissions-policy");
        let none = HeaderValue::from_static("camera=(), geolocation=(), microphone=()");
        headers.insert(devices, none);
        if pages.is_https() {
            let a_year = HeaderValue::from_static("max-age=31536000");
            headers.insert(STRICT_TRANSPORT_SECURITY, a_year);
        }
        let files = FILES.iter().map(|(path, file)| (*path, (*file, etag(file, "")))).collect();
        Self { csp, headers, files }
    }

    /// Serves the static file at `path`, or returns `None` if there is no such file. Responds with
    /// 304 if the browser's copy is current. `frame_origins` supplies the CRM origins that the
    /// agent workspace may embed in an iframe.
    pub fn respond(
        &self,
        path: &str,
        headers: &HeaderMap,
        frame_origins: impl FnOnce() -> String,
    ) -> Option<Response<Body>> {
        let (file, version_alone) = self.files.get(path)?;
        let (mut content, mut version) = (self.csp.clone(), version_alone.clone());
        let frame_origins = if path == WORKSPACE_PATH { frame_origins() } else { String::new() };
        if !frame_origins.is_empty() {
            content += &format!("; frame-src {frame_origins}");
            // Include the origins in the ETag, or a cached page would keep the old policy.
            version = self::etag(file, &frame_origins);
        }
        let is_known = headers.get(IF_NONE_MATCH).is_some_and(|cached| {
            let mut cached = cached.as_bytes().split(|b| *b == b',').map(<[u8]>::trim_ascii);
            cached.any(|cached| cached == version.as_bytes())
        });
        let is_compressed = !is_known && accepts_gzip(headers);
        let mut response = match (is_known, is_compressed) {
            (true, _) => build_response(StatusCode::NOT_MODIFIED, content_type(path), whole("")),
            (false, true) => build_response(StatusCode::OK, content_type(path), whole(*file)),
            (false, false) => build_response(StatusCode::OK, content_type(path), whole(text(file))),
        };
        let headers = response.headers_mut();
        if is_compressed {
            headers.insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
        }
        headers.insert(ETAG, version);
        // Cannot fail: origins are ASCII.
        if let Ok(content) = HeaderValue::try_from(content) {
            headers.insert(CONTENT_SECURITY_POLICY, content);
        }
        for (name, value) in &self.headers {
            headers.insert(name.clone(), value.clone());
        }
        if path == WORKSPACE_PATH {
            // The workspace keeps using the window that it opened for the CRM.
            headers.insert(OPENER_POLICY, HeaderValue::from_static("same-origin-allow-popups"));
        }
        Some(response)
    }
}

/// Computes a static file's ETag from its contents and the allowed iframe origins. The ETag is
/// weak, because the compressed and uncompressed responses share it (RFC 9110, section 8.8.3).
fn etag(file: &[u8], frame_origins: &str) -> HeaderValue {
    let mut hasher = DefaultHasher::new();
    hasher.write(file);
    hasher.write(frame_origins.as_bytes());
    let version = format!("W/\"{:016x}\"", hasher.finish());
    // Cannot fail: quotes and hex digits.
    HeaderValue::try_from(version).unwrap_or(HeaderValue::from_static("\"\""))
}

#[cfg(test)]
mod tests {
    use http_body_util::BodyExt;

    use super::*;

    /// Returns the decompressed text of the embedded static file at `path`, and its compressed size
    /// in bytes.
    fn text_and_compressed_size(path: &str) -> (String, usize) {
        let found = FILES.iter().find(|(cached, _)| *cached == path);
        let (_, file) = found.unwrap_or_else(|| panic!("there is no {path}"));
        (String::from_utf8(text(file)).expect("UTF-8"), file.len())
    }

    #[test]
    fn pages_load_within_request_and_size_budget() {
        for page in ["/", "/floor", "/wall"] {
            let (html, mut bytes) = text_and_compressed_size(page);
            let files: Vec<_> =
                html.split('"').filter(|part| part.starts_with("/pages/")).collect();
            assert!(files.len() <= 6, "{page} has {files:?}");
            for path in files {
                let (text, size) = text_and_compressed_size(path);
                assert!(!text.contains("\nimport "), "{path} imports other modules");
                bytes += size;
            }
            // One second at 400 kbit/s.
            assert!(bytes <= 50_000, "{page} has {bytes} bytes");
        }
    }

    #[tokio::test]
    async fn files_are_compressed_if_client_accepts_gzip() {
        let files =
            StaticFiles::new(&WebAppConfig::of("https://kyiv.desk.example", &[]).expect("good"));
        let (text, size) = text_and_compressed_size("/pages/agent.js");
        for (taken, is_compressed) in [
            ("gzip, deflate, br, zstd", true),
            ("br;q=1.0, gzip;q=0.8", true),
            ("br, gzip;q=0", false),
            ("identity", false),
            ("", false),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert(ACCEPT_ENCODING, HeaderValue::from_static(taken));
            let answer = files.respond("/pages/agent.js", &headers, String::new).expect("a file");
            assert_eq!(answer.headers()[VARY], "accept-encoding");
            assert_eq!(answer.headers().contains_key(CONTENT_ENCODING), is_compressed, "{taken}");
            let body = answer.into_body().collect().await.expect("a body");
            let expected = if is_compressed { size } else { text.len() };
            assert_eq!(body.to_bytes().len(), expected, "{taken}");
        }
    }

    #[test]
    fn files_are_cacheable_and_csp_blocks_other_origins() {
        let pages = WebAppConfig::of("https://kyiv.desk.example", &["https://lviv.desk.example"]);
        let files = StaticFiles::new(&pages.expect("good"));
        let answer = |path, headers: &HeaderMap| files.respond(path, headers, String::new);
        let first = answer("/", &HeaderMap::new()).expect("a page");
        assert_eq!(first.status(), StatusCode::OK);
        let policy = first.headers()[CONTENT_SECURITY_POLICY].to_str().expect("ASCII");
        assert!(policy.contains("connect-src 'self' https://lviv.desk.example; "), "{policy}");
        assert!(
            policy.starts_with("default-src 'none'; ") && !policy.contains("unsafe"),
            "{policy}"
        );
        let version = first.headers()[ETAG].clone();
        let cached = version.to_str().expect("ASCII");
        for cached in [cached, &format!("\"x\", {cached}")] {
            let mut headers = HeaderMap::new();
            headers.insert(IF_NONE_MATCH, HeaderValue::try_from(cached).expect("a header"));
            let again = answer("/", &headers).expect("a page");
            assert_eq!(again.status(), StatusCode::NOT_MODIFIED);
            assert_eq!(again.headers()[ETAG], version);
        }
        for missing in ["/pages", "/pages/", "/pages/../Cargo.toml", "/index.html"] {
            assert!(answer(missing, &HeaderMap::new()).is_none(), "{missing}");
        }
    }

    #[test]
    fn pages_have_cross_site_protection_headers() {
        let files =
            StaticFiles::new(&WebAppConfig::of("https://kyiv.desk.example", &[]).expect("good"));
        let page = files.respond("/floor", &HeaderMap::new(), String::new).expect("a page");
        for (name, value) in [
            ("cross-origin-opener-policy", "same-origin"),
            ("cross-origin-resource-policy", "same-site"),
            ("permissions-policy", "camera=(), geolocation=(), microphone=()"),
            ("referrer-policy", "no-referrer"),
            ("strict-transport-security", "max-age=31536000"),
            ("x-content-type-options", "nosniff"),
            ("x-frame-options", "DENY"),
        ] {
            assert_eq!(page.headers()[name], value, "{name}");
        }
        let agents = files.respond("/", &HeaderMap::new(), String::new).expect("a page");
        assert_eq!(agents.headers()["cross-origin-opener-policy"], "same-origin-allow-popups");
        let policy = page.headers()[CONTENT_SECURITY_POLICY].to_str().expect("ASCII");
        for rule in ["base-uri 'none'", "form-action 'self'", "frame-ancestors 'none'"] {
            assert!(policy.contains(rule), "{policy}");
        }
    }

    #[test]
    fn workspace_may_frame_only_configured_origins() {
        let files =
            StaticFiles::new(&WebAppConfig::of("https://kyiv.desk.example", &[]).expect("good"));
        let answer = |path, framed: &str| {
            let answer = files.respond(path, &HeaderMap::new(), || framed.to_owned());
            let headers = answer.expect("a page").headers().clone();
            let policy = headers[CONTENT_SECURITY_POLICY].to_str().expect("ASCII").to_owned();
            (policy, headers[ETAG].clone())
        };
        let (none, (policy, version)) = (answer("/", ""), answer("/", "https://crm.example"));
        assert!(!none.0.contains("frame-src") && none.0.starts_with("default-src 'none'"));
        assert!(policy.ends_with("; frame-src https://crm.example"), "{policy}");
        assert_ne!(version, none.1, "the version changes, so browsers reload the page");
        assert_eq!(answer("/wall", "https://crm.example"), answer("/wall", ""));
    }
}
