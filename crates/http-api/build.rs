//! Collects the files of the web app, which `src/browser/assets.rs` embeds in the binary.

use std::path::{Path, PathBuf};
use std::{env, fs};

#[path = "src/browser/web_dir.rs"]
mod web_dir;

const WEB_DIR: &str = "../../web";

fn main() {
    // A debug build that serves the files from disk needs no rebuild when they change.
    println!("cargo::rerun-if-env-changed=QUORUMCALL_WEB_DIR");
    let is_set = |name| env::var_os(name).is_some();
    if !(is_set("QUORUMCALL_WEB_DIR") && is_set("CARGO_CFG_DEBUG_ASSERTIONS")) {
        println!("cargo::rerun-if-changed={WEB_DIR}");
    }
    let root = Path::new(WEB_DIR);
    let read = |name: String| {
        let text = fs::read_to_string(root.join(&name));
        let text = text.unwrap_or_else(|error| panic!("failed to read web/{name}: {error}"));
        (name, text)
    };
    let names = web_dir::list(root).expect("web/ is readable");
    let files: Vec<_> = names.into_iter().map(read).collect();
    let out_dir = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo sets OUT_DIR"));
    fs::write(out_dir.join("files.rs"), format!("&{files:?}")).expect("OUT_DIR is writable");
}
