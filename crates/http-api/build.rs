//! Lists the files of the web app, which `src/browser/assets.rs` embeds in the binary.

use std::path::{Path, PathBuf};
use std::{env, fs};

#[path = "src/browser/web_dir.rs"]
mod web_dir;

const WEB_DIR: &str = "../../web";

fn main() {
    println!("cargo::rerun-if-changed={WEB_DIR}");
    let names = web_dir::list(Path::new(WEB_DIR)).expect("web/ is readable");
    let entries = names.iter().map(|name| {
        let path = format!("/{WEB_DIR}/{name}");
        format!("({name:?}, include_str!(concat!(env!(\"CARGO_MANIFEST_DIR\"), {path:?}))),\n")
    });
    let list = format!("&[{}]", entries.collect::<Vec<_>>().concat());
    let out_dir = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo sets OUT_DIR"));
    fs::write(out_dir.join("files.rs"), list).expect("OUT_DIR is writable");
}
