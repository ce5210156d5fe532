//! Resolves `#include` patterns.

use std::fs;
use std::path::{Component, Path, PathBuf};

/// Asterisk's default configuration directory, which absolute includes refer to.
const DEFAULT_DIR: &str = "/etc/asterisk";

/// Returns the files matching an `#include` pattern, sorted by name, or `None` if the pattern is
/// outside `dir`.
pub(super) fn matching_files(dir: &Path, pattern: &str) -> Option<Vec<PathBuf>> {
    let path = Path::new(pattern);
    let path = match path.is_absolute() {
        // `dir` may be a copy of the default directory.
        true => path.strip_prefix(DEFAULT_DIR).or_else(|_| path.strip_prefix(dir)).ok()?,
        false => path,
    };
    let mut found = vec![dir.to_owned()];
    for part in path.components() {
        let name = match part {
            Component::Normal(name) => name.to_str()?,
            Component::CurDir => continue,
            _ => return None,
        };
        found = match name.contains(['*', '?']) {
            true => found.iter().flat_map(|dir| glob_entries(dir, name)).collect(),
            false => found.iter().map(|dir| dir.join(name)).collect(),
        };
    }
    // Reading a pipe could block forever.
    found.retain(|path| path.is_file());
    Some(found)
}

/// Returns the directory entries matching a `*` and `?` glob, sorted.
fn glob_entries(dir: &Path, pattern: &str) -> Vec<PathBuf> {
    // A missing directory has no matches.
    let entries = fs::read_dir(dir).into_iter().flatten().flatten();
    let mut names: Vec<_> = entries
        .filter_map(|entry| entry.file_name().into_string().ok())
        .filter(|name| {
            matches_glob(pattern, name) && name.starts_with('.') == pattern.starts_with('.')
        })
        .collect();
    names.sort();
    names.into_iter().map(|name| dir.join(name)).collect()
}

/// Returns whether `name` matches a glob. Backtracking to the last `*` suffices, because it can
/// absorb anything that earlier ones could.
pub(super) fn matches_glob(pattern: &str, name: &str) -> bool {
    let (pattern, name): (Vec<_>, Vec<_>) = (pattern.chars().collect(), name.chars().collect());
    let (mut at, mut taken, mut star) = (0, 0, None);
    while taken < name.len() {
        match (pattern.get(at), star) {
            (Some('*'), _) => {
                star = Some((at, taken));
                at += 1;
            }
            (Some(c), _) if *c == '?' || *c == name[taken] => {
                at += 1;
                taken += 1;
            }
            (_, Some((last, from))) => {
                star = Some((last, from + 1));
                at = last + 1;
                taken = from + 1;
            }
            (_, None) => return false,
        }
    }
    pattern[at..].iter().all(|c| *c == '*')
}
