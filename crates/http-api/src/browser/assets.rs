//! One version of the web app: its assets, an HTML document for each route, and the service worker.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
use std::path::Path;
use std::sync::OnceLock;

use data_encoding::HEXLOWER;
use flate2::Compression;
use flate2::write::GzEncoder;
use hyper::body::Bytes;
use ring::digest;
use serde::Deserialize;
use serde_json::{Value, json};

use super::source_text::{static_imports, strip_script_comments, strip_style_comments};
use super::web_dir;

/// The files of `web/` by relative path, as listed by `build.rs`. None of them is confidential.
const EMBEDDED: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/files.rs"));
const SHELL: &str = "app/shell.html";
const ROUTES: &str = "app/routes.json";
const ICONS: &str = "icons.svg";
const SERVICE_WORKER: &str = "sw.js";
const ENTRY_MODULE: &str = "app/main.js";
/// All assets as one JSON object, by name. The service worker downloads it instead of each file.
const BUNDLE: &str = "bundle.json";
/// Above this size, the best compression would stall the runtime noticeably.
const BEST_COMPRESSION_BYTES_MAX: usize = 256 << 10;
/// How many bytes of the files' SHA-256 hash form the version.
const VERSION_BYTES: usize = 6;

/// The text of each file of `web/`, by relative path.
pub(super) type Sources = BTreeMap<String, String>;

pub(super) fn embedded_sources() -> Sources {
    EMBEDDED.iter().map(|&(name, text)| (name.to_owned(), text.to_owned())).collect()
}

pub(super) fn read_sources(directory: &Path) -> io::Result<Sources> {
    let read = |name: String| std::fs::read_to_string(directory.join(&name)).map(|s| (name, s));
    web_dir::list(directory)?.into_iter().map(read).collect()
}

/// Returns a hash of all files, which is the same on all gateways of a release.
pub(super) fn version_of(sources: &Sources) -> String {
    let mut hash = digest::Context::new(&digest::SHA256);
    for part in sources.iter().flat_map(|(name, text)| [name, text]) {
        hash.update(part.as_bytes());
        hash.update(&[0]);
    }
    HEXLOWER.encode(&hash.finish().as_ref()[..VERSION_BYTES])
}

/// Returns the `Content-Type` of a file other than an HTML document.
pub(super) fn content_type(path: &str) -> &'static str {
    match path.rsplit_once('.') {
        Some((_, "css")) => "text/css; charset=utf-8",
        Some((_, "js")) => "text/javascript; charset=utf-8",
        Some((_, "json")) => "application/json",
        Some((_, "svg")) => "image/svg+xml",
        _ => "text/plain; charset=utf-8",
    }
}

/// A response body, which is compressed when it is first requested.
pub struct Asset {
    text: Bytes,
    compressed: OnceLock<Bytes>,
}

impl Asset {
    pub fn new(text: impl Into<Bytes>) -> Self {
        Self { text: text.into(), compressed: OnceLock::new() }
    }

    pub fn plain(&self) -> Bytes {
        self.text.clone()
    }

    pub fn gzip(&self) -> Bytes {
        let compress = || {
            let is_small = self.text.len() <= BEST_COMPRESSION_BYTES_MAX;
            let level = if is_small { Compression::best() } else { Compression::default() };
            let mut encoder = GzEncoder::new(Vec::new(), level);
            // Writing to memory cannot fail.
            let _ = encoder.write_all(&self.text);
            encoder.finish().unwrap_or_default().into()
        };
        self.compressed.get_or_init(compress).clone()
    }
}

/// The fields of an entry in `routes.json` that determine the route's document.
#[derive(Deserialize)]
struct RouteEntry {
    path: String,
    screen: String,
    #[serde(default)]
    styles: Vec<String>,
    /// Whether the route has no sub-paths, and is left only by loading another document.
    #[serde(default)]
    standalone: bool,
}

impl RouteEntry {
    fn matches(&self, path: &str) -> bool {
        path.strip_prefix(&self.path)
            .is_some_and(|rest| rest.is_empty() || (!self.standalone && rest.starts_with('/')))
    }
}

pub(super) struct Assets {
    pub version: String,
    pub service_worker: Asset,
    /// The files below `/assets/VERSION/`.
    files: BTreeMap<String, Asset>,
    documents: Vec<(RouteEntry, Asset)>,
}

impl Assets {
    pub fn new(mut sources: Sources) -> Self {
        let version = version_of(&sources);
        for (name, text) in &mut sources {
            if name.ends_with(".js") {
                *text = strip_script_comments(text);
            } else if name.ends_with(".css") {
                *text = strip_style_comments(text);
            }
        }
        let [shell, route_table, icons, worker] = [SHELL, ROUTES, ICONS, SERVICE_WORKER]
            .map(|name| sources.remove(name).unwrap_or_default());
        let routes: Vec<RouteEntry> = serde_json::from_str(&route_table).unwrap_or_else(|error| {
            tracing::error!(%error, "web/{ROUTES} is invalid");
            Vec::new()
        });
        let manifest = json!({
            "version": version,
            "routes": routes.iter().map(|route| &route.path).collect::<Vec<_>>(),
        });
        let service_worker = Asset::new(format!("self.manifest = {manifest};{worker}"));
        let shell =
            shell.replace("<!-- routes -->", &route_table).replace("<!-- icons -->", &icons);
        let documents = routes.into_iter().map(|route| {
            let html = shell.replace("<!-- links -->", &links(&route, &sources));
            (route, Asset::new(html.replace("/assets/VERSION/", &format!("/assets/{version}/"))))
        });
        let documents = documents.collect();
        let bundle: Value = sources
            .iter()
            .map(|(name, text)| (name, json!({ "type": content_type(name), "text": text })))
            .collect();
        sources.insert(BUNDLE.to_owned(), bundle.to_string());
        let files = sources.into_iter().map(|(name, text)| (name, Asset::new(text))).collect();
        Self { version, service_worker, files, documents }
    }

    /// Returns the file at `name`, relative to `web/`.
    pub fn file(&self, name: &str) -> Option<&Asset> {
        self.files.get(name)
    }

    /// Returns the HTML document of the route that the URL path `path` belongs to.
    pub fn document(&self, path: &str) -> Option<&Asset> {
        self.documents.iter().find(|(route, _)| route.matches(path)).map(|(_, html)| html)
    }
}

/// Returns the `<link>` elements for a route's styles and modules. Preloading saves a round trip
/// for each level of imports.
fn links(route: &RouteEntry, sources: &Sources) -> String {
    let mut pending =
        vec![format!("app/screens/{}/index.js", route.screen), ENTRY_MODULE.to_owned()];
    let mut seen = BTreeSet::new();
    let mut links = String::new();
    let mut link = |relation: &str, name: &str| {
        links += &format!("<link rel=\"{relation}\" href=\"/assets/VERSION/{name}\">\n");
    };
    for style in &route.styles {
        link("stylesheet", &format!("styles/{style}.css"));
    }
    while let Some(name) = pending.pop() {
        if let Some(script) = sources.get(&name).filter(|_| seen.insert(name.clone())) {
            link("modulepreload", &name);
            pending.extend(static_imports(&name, script));
        }
    }
    links
}
