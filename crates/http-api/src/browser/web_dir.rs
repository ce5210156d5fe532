//! Selects the files of `web/` that make up the web app. The build script shares this module.

use std::path::Path;
use std::{fs, io};

const EXTENSIONS: [&str; 6] = ["css", "ftl", "html", "js", "json", "svg"];
/// The chat widget, and the directories and files that only development tools read.
const EXCLUDED: [&str; 5] =
    ["widget", "tests", "biome.json", "tsconfig.json", "tsconfig.worker.json"];

/// Returns the sorted paths of the web app's files, relative to `root`.
pub(crate) fn list(root: &Path) -> io::Result<Vec<String>> {
    let (mut names, mut directories) = (Vec::new(), vec![String::new()]);
    while let Some(directory) = directories.pop() {
        for entry in fs::read_dir(root.join(&directory))? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if name.starts_with('.') || EXCLUDED.contains(&name.as_str()) {
                continue;
            }
            if entry.file_type()?.is_dir() {
                directories.push(format!("{directory}{name}/"));
            } else if name.rsplit_once('.').is_some_and(|(_, end)| EXTENSIONS.contains(&end)) {
                names.push(format!("{directory}{name}"));
            }
        }
    }
    names.sort();
    Ok(names)
}
