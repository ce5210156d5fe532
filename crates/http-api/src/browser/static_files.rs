//! Serves the web app's static files, which are embedded in the binary.

use std::env;
use std::hash::{DefaultHasher, Hasher};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use hyper::header::{
    ACCEPT_ENCODING, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_SECURITY_POLICY, ETAG, HeaderMap,
    HeaderName, HeaderValue, IF_NONE_MATCH, REFERRER_POLICY, STRICT_TRANSPORT_SECURITY, VARY,
};
use hyper::{Response, StatusCode};

use super::assets::{self, Asset, Assets, content_type};
use super::origin::WebAppConfig;
use crate::protocol::responses::{Body, build_response, whole};

/// The URL path of the agent workspace page. This page has relaxed security headers, because it
/// opens CRM screen pops in an iframe or a separate window.
const WORKSPACE_PATH: &str = "/";
/// The name of the `Cross-Origin-Opener-Policy` (COOP) header, which isolates a page from
/// cross-origin windows.
const OPENER_POLICY: &str = "cross-origin-opener-policy";
/// In debug builds, names a directory to serve instead of the embedded files.
const WEB_DIR_VARIABLE: &str = "QUORUMCALL_WEB_DIR";
const RELOAD_SCRIPT: &str = "setTimeout(() => location.reload(), 5000)\n";
/// The files that pages of earlier releases load, with their replacements. An open wallboard of
/// such a release notices an upgrade only if all of its files still exist.
const RETIRED_FILES: [(&str, &str); 11] = [
    ("/pages/agent.js", RELOAD_SCRIPT),
    ("/pages/floor.js", RELOAD_SCRIPT),
    ("/pages/wall.js", RELOAD_SCRIPT),
    ("/pages/begun.js", "\n"),
    ("/pages/keep.js", "\n"),
    ("/pages/agent.css", "\n"),
    ("/pages/floor.css", "\n"),
    ("/pages/look.css", "\n"),
    ("/pages/wall.css", "\n"),
    ("/texts/ru.ftl", "\n"),
    ("/texts/uk.ftl", "\n"),
];

/// Returns whether the client accepts gzip (RFC 9110, section 12.5.3).
fn accepts_gzip(headers: &HeaderMap) -> bool {
    let taken = headers.get(ACCEPT_ENCODING).and_then(|taken| taken.to_str().ok());
    taken.unwrap_or_default().split(',').any(|one| {
        let (name, weight) = one.split_once(';').unwrap_or((one, ""));
        let weight = weight.trim().strip_prefix("q=").map_or(1.0, |q| q.parse().unwrap_or(0.0));
        name.trim() == "gzip" && weight > 0.0
    })
}

/// Serves the web app's documents, assets and service worker.
pub(crate) struct StaticFiles {
    /// The web app's content security policy. It ends with `frame-src`, which allows the originals
    /// of e-mails, so that CRM origins can be appended.
    csp: String,
    /// The response headers of unversioned files, apart from the content security policy.
    headers: HeaderMap,
    /// The directory that replaces the embedded files during development.
    web_dir: Option<PathBuf>,
    /// The current version, which is prepared on the first request.
    assets: Mutex<Option<Arc<Assets>>>,
}

impl StaticFiles {
    pub fn new(pages: &WebAppConfig) -> Self {
        let mut headers = HeaderMap::new();
        let others: String = pages.peer_sources().iter().map(|other| format!(" {other}")).collect();
        let csp = format!(
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; media-src 'self' blob:{others}; \
             connect-src 'self'{others}; manifest-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; \
             frame-src 'self'{others}"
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
        Self { csp, headers, web_dir: development_dir(), assets: Mutex::default() }
    }

    /// Lets the web app, but no embedded CRM page, request the microphone.
    pub fn allow_microphone(&mut self) {
        let policy = HeaderValue::from_static("camera=(), geolocation=(), microphone=(self)");
        self.headers.insert("permissions-policy", policy);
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
        if let Some(versioned) = path.strip_prefix("/assets/") {
            return self.respond_immutable(versioned, headers);
        }
        let assets = self.current(true);
        let retired = RETIRED_FILES.iter().find(|(retired, _)| *retired == path);
        let retired = retired.map(|(_, text)| Asset::new(*text));
        let (asset, kind) = match (&retired, path) {
            (Some(asset), _) => (asset, content_type(path)),
            // A service worker's scope is the directory that it is served from.
            (None, "/sw.js") => (&assets.service_worker, content_type(path)),
            (None, "/pages/ticks.js" | "/pages/icon.svg") => {
                (assets.file(path.strip_prefix("/pages/")?)?, content_type(path))
            }
            (None, _) => (assets.document(path)?, "text/html; charset=utf-8"),
        };
        let frame_origins = if path == WORKSPACE_PATH { frame_origins() } else { String::new() };
        let mut policy = self.csp.clone();
        if !frame_origins.is_empty() {
            policy += &format!(" {frame_origins}");
        }
        let etag = etag(&assets.version, &policy);
        let is_cached = headers.get(IF_NONE_MATCH).is_some_and(|cached| {
            let mut cached = cached.as_bytes().split(|b| *b == b',').map(<[u8]>::trim_ascii);
            cached.any(|cached| cached == etag.as_bytes())
        });
        let mut response = if is_cached {
            build_response(StatusCode::NOT_MODIFIED, kind, whole(""))
        } else {
            encode(asset, kind, headers)
        };
        let headers = response.headers_mut();
        // Cannot fail: both values are ASCII.
        headers.insert(ETAG, HeaderValue::try_from(etag).ok()?);
        headers.insert(CONTENT_SECURITY_POLICY, HeaderValue::try_from(policy).ok()?);
        headers.extend(self.headers.clone());
        if path == WORKSPACE_PATH {
            // The workspace keeps using the window that it opened for the CRM.
            headers.insert(OPENER_POLICY, HeaderValue::from_static("same-origin-allow-popups"));
        }
        Some(response)
    }

    /// Serves `VERSION/NAME`. Other versions do not exist, so a page never mixes two releases.
    fn respond_immutable(&self, versioned: &str, headers: &HeaderMap) -> Option<Response<Body>> {
        let (version, name) = versioned.split_once('/')?;
        let assets = self.current(false);
        let asset = assets.file(name).filter(|_| version == assets.version)?;
        let mut response = encode(asset, content_type(name), headers);
        let headers = response.headers_mut();
        headers.insert(CACHE_CONTROL, HeaderValue::from_static("max-age=31536000, immutable"));
        headers.insert(VARY, HeaderValue::from_static("accept-encoding"));
        Some(response)
    }

    /// Returns the current version. `rereads` is whether to look for edits in the development
    /// directory, if there is one.
    fn current(&self, rereads: bool) -> Arc<Assets> {
        // Poisoning is harmless: the value is replaced as a whole.
        let mut current = self.assets.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(directory) = self.web_dir.as_ref().filter(|_| rereads || current.is_none()) {
            match assets::read_sources(directory) {
                Ok(sources) => {
                    let version = assets::version_of(&sources);
                    if current.as_ref().is_none_or(|assets| assets.version != version) {
                        *current = Some(Arc::new(Assets::new(sources)));
                    }
                }
                Err(error) => tracing::warn!(%error, "failed to read {WEB_DIR_VARIABLE}"),
            }
        }
        current.get_or_insert_with(|| Arc::new(Assets::new(assets::embedded_sources()))).clone()
    }
}

/// Returns the directory that replaces the embedded `web/` in a debug build, if one is set.
pub fn development_dir() -> Option<PathBuf> {
    env::var_os(WEB_DIR_VARIABLE).filter(|_| cfg!(debug_assertions)).map(PathBuf::from)
}

/// Responds with `asset`, compressed if the request's `headers` allow it.
pub fn encode(asset: &Asset, content_type: &'static str, headers: &HeaderMap) -> Response<Body> {
    if !accepts_gzip(headers) {
        return build_response(StatusCode::OK, content_type, whole(asset.plain()));
    }
    let mut response = build_response(StatusCode::OK, content_type, whole(asset.gzip()));
    response.headers_mut().insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    response
}

/// Returns the ETag of an unversioned file. It covers the content security policy, or a cached page
/// would keep an outdated one. It is weak, because the compressed and uncompressed responses share
/// it (RFC 9110, section 8.8.3).
fn etag(version: &str, policy: &str) -> String {
    let mut hasher = DefaultHasher::new();
    hasher.write(policy.as_bytes());
    format!("W/\"{version}-{:016x}\"", hasher.finish())
}

#[cfg(test)]
mod tests {
    use http_body_util::BodyExt;
    use hyper::body::Bytes;

    use super::*;

    fn static_files() -> StaticFiles {
        StaticFiles::new(&WebAppConfig::of("https://kyiv.desk.example", &[]).expect("valid"))
    }

    async fn get(files: &StaticFiles, path: &str, encodings: &'static str) -> (HeaderMap, Bytes) {
        let headers =
            HeaderMap::from_iter([(ACCEPT_ENCODING, HeaderValue::from_static(encodings))]);
        let response = files.respond(path, &headers, String::new);
        let (head, body) = response.unwrap_or_else(|| panic!("{path} is missing")).into_parts();
        (head.headers, body.collect().await.expect("a body").to_bytes())
    }

    /// Returns the asset URLs in the document at `path`.
    async fn linked_assets(files: &StaticFiles, path: &str) -> Vec<String> {
        let html = String::from_utf8(get(files, path, "").await.1.to_vec()).expect("UTF-8");
        html.split('"').filter(|part| part.starts_with("/assets/")).map(str::to_owned).collect()
    }

    #[tokio::test]
    async fn documents_preload_their_screen_from_immutable_urls() {
        let files = static_files();
        for (path, screen) in
            [("/", "agent"), ("/admin/people/ann.lee", "admin"), ("/wall", "wall")]
        {
            assert!(
                get(&files, path, "").await.0["content-type"].as_bytes().starts_with(b"text/html")
            );
            let links = linked_assets(&files, path).await;
            for module in [&format!("/screens/{screen}/index.js"), "/core/dom.js", "/link.js"] {
                assert!(links.iter().any(|link| link.ends_with(module)), "{path}: {module}");
            }
            assert!(!links.iter().any(|link| link.ends_with("/screens/reports/index.js")));
            for link in links {
                let (headers, _) = get(&files, &link, "").await;
                assert_eq!(headers[CACHE_CONTROL], "max-age=31536000, immutable");
            }
        }
        let other_version = "/assets/000000000000/app/main.js";
        assert!(files.respond(other_version, &HeaderMap::new(), String::new).is_none());
    }

    #[tokio::test]
    async fn bundle_holds_the_assets_as_they_are_served() {
        let files = static_files();
        let directory = format!("/assets/{}/", files.current(false).version);
        let (_, bundle) = get(&files, &format!("{directory}bundle.json"), "").await;
        let bundle: serde_json::Value = serde_json::from_slice(&bundle).expect("JSON");
        for link in linked_assets(&files, "/").await {
            let (headers, body) = get(&files, &link, "").await;
            let entry = &bundle[&link[directory.len()..]];
            assert_eq!(entry["type"], headers["content-type"].to_str().expect("ASCII"), "{link}");
            assert_eq!(entry["text"], str::from_utf8(&body).expect("UTF-8"), "{link}");
        }
    }

    #[test]
    fn any_edit_changes_the_version() {
        let mut sources = assets::embedded_sources();
        let before = assets::version_of(&sources);
        sources.entry("styles/base.css".to_owned()).or_default().push(' ');
        assert_ne!(assets::version_of(&sources), before);
    }

    #[tokio::test]
    async fn files_are_compressed_if_client_accepts_gzip() {
        let files = static_files();
        let size = get(&files, "/", "").await.1.len();
        for (encodings, is_compressed) in [
            ("gzip, deflate, br, zstd", true),
            ("br;q=1.0, gzip;q=0.8", true),
            ("br, gzip;q=0", false),
            ("identity", false),
        ] {
            let (headers, body) = get(&files, "/", encodings).await;
            assert_eq!(headers[VARY], "accept-encoding");
            assert_eq!(headers.contains_key(CONTENT_ENCODING), is_compressed, "{encodings}");
            assert_eq!(body.len() < size, is_compressed, "{encodings}");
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
        for missing in ["/pages", "/pages/", "/pages/../Cargo.toml", "/floors", "/wall/v1/x"] {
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
        assert!(none.0.ends_with("frame-src 'self'") && none.0.starts_with("default-src 'none'"));
        assert!(policy.ends_with("; frame-src 'self' https://crm.example"), "{policy}");
        assert_ne!(version, none.1, "the version changes, so browsers reload the page");
        assert_eq!(answer("/wall", "https://crm.example"), answer("/wall", ""));
    }
}
