//! Builds the compressed assets of the web app. Each page's script is bundled with its imports,
//! which would otherwise cost a round trip each.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::{env, fs};

use flate2::Compression;
use flate2::write::GzEncoder;

const PAGES: &str = "../../web";
/// File extensions of the web app's assets. Other files, such as editor backups, are left out of
/// the build.
const ASSET_EXTENSIONS: [&str; 4] = ["css", "html", "js", "svg"];
/// The entry scripts of the web pages, each of which is bundled with the modules that it imports.
/// The modules are also served separately, because cached pages from earlier releases still request
/// them.
const ENTRY_SCRIPTS: [&str; 3] = ["agent.js", "floor.js", "wall.js"];
/// The keywords that may follow `export` in a JavaScript module that is to be bundled.
const EXPORTED: [&str; 4] = ["const ", "function ", "async function ", "class "];

/// The contents of the web app's asset files, by file name. Sorted so that the build is
/// reproducible.
type Files = BTreeMap<String, String>;

fn main() {
    println!("cargo::rerun-if-changed={PAGES}");
    let mut files = Files::new();
    for file in fs::read_dir(PAGES).expect("a folder") {
        let path = file.expect("a file").path();
        if path.extension().is_some_and(|end| ASSET_EXTENSIONS.iter().any(|kind| end == *kind)) {
            let name = path
                .file_name()
                .expect("a directory entry has a file name")
                .to_str()
                .expect("ASCII");
            files.insert(name.to_owned(), read(&path));
        }
    }
    for language in ["uk", "ru"] {
        let texts = format!("../i18n/texts/{language}/pages.ftl");
        files.insert(format!("{language}.ftl"), read(Path::new(&texts)));
    }
    let into = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo sets OUT_DIR"));
    let mut list = String::new();
    for (name, text) in &files {
        let whole = ENTRY_SCRIPTS.contains(&name.as_str()).then(|| bundle_script(name, &files));
        let mut compressed = GzEncoder::new(Vec::new(), Compression::best());
        compressed
            .write_all(whole.as_ref().unwrap_or(text).as_bytes())
            .expect("writing to memory cannot fail");
        let path = into.join(name);
        fs::write(&path, compressed.finish().expect("writing to memory cannot fail"))
            .expect("OUT_DIR is writable");
        list += &format!("({:?}, include_bytes!({path:?})),\n", url_path(name));
    }
    // Included by `src/browser/static_files.rs`.
    fs::write(into.join("files.rs"), format!("&[{list}]")).expect("OUT_DIR is writable");
}

fn read(path: &Path) -> String {
    println!("cargo::rerun-if-changed={}", path.display());
    fs::read_to_string(path).expect("a text")
}

/// Returns the URL path at which the web asset file `name` is served.
fn url_path(name: &str) -> String {
    match name.rsplit_once('.') {
        Some(("index", "html")) => "/".to_owned(),
        Some((page, "html")) => format!("/{page}"),
        Some((_, "ftl")) => format!("/texts/{name}"),
        // A service worker's scope is the directory that it is served from.
        Some(("sw", _)) => format!("/{name}"),
        _ => format!("/pages/{name}"),
    }
}

/// Bundles the JavaScript file `name` and its imports into one script. The imported modules come
/// first.
fn bundle_script(name: &str, files: &Files) -> String {
    let mut whole = "const SCRIPTS = {}\n".to_owned();
    append_script(name, files, &mut BTreeSet::new(), &mut whole);
    whole
}

/// Appends the JavaScript file `name` to `bundle`, unless it is already in `added`. Each script is
/// wrapped in a function to avoid name clashes.
fn append_script<'a>(
    name: &'a str,
    files: &'a Files,
    added: &mut BTreeSet<&'a str>,
    bundle: &mut String,
) {
    if !added.insert(name) {
        return;
    }
    let (mut body, mut exports) = (String::new(), Vec::new());
    for line in strip_comments(&files[name]) {
        match line.split_once(' ') {
            Some(("import", import)) => {
                let (names, from) = import
                    .split_once(" from './")
                    .expect("an import names a file in the same directory");
                let from = from.trim_end_matches('\'');
                append_script(from, files, added, bundle);
                body += &format!("const {names} = SCRIPTS['{from}'];\n");
            }
            Some(("export", what)) => {
                let declared = EXPORTED.iter().find_map(|kind| what.strip_prefix(kind));
                let declared = declared
                    .unwrap_or_else(|| panic!("{name}: only {EXPORTED:?} can be exported: {line}"));
                exports.extend(declared.split(|c: char| !c.is_alphanumeric() && c != '_').next());
                body += &format!("{what}\n");
            }
            _ => body += &format!("{line}\n"),
        }
    }
    let exports = exports.join(", ");
    *bundle +=
        &format!("SCRIPTS['{name}'] = await (async () => {{\n{body}return {{{exports}}}\n}})();\n");
}

/// Returns the lines of a JavaScript file, omitting comment lines. Comments make up a third of the
/// scripts' size.
fn strip_comments(script: &str) -> Vec<&str> {
    let (mut code, mut lines) = (Vec::new(), script.lines());
    while let Some(line) = lines.next() {
        let mut text = line.trim_start();
        let has_code = text.split_once("*/").is_some_and(|(_, rest)| !rest.is_empty());
        if text.starts_with("/*") && !has_code {
            while !text.ends_with("*/") {
                text = lines.next().expect("every comment is terminated");
            }
        } else if !text.starts_with("//") {
            code.push(line);
        }
    }
    code
}
