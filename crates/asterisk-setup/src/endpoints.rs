//! Adds the options that calls depend on to the PBX's existing phones and trunks.
//!
//! The options go into the endpoints' own sections. A separate `[name](+)` section would make Asterisk
//! reject all of `pjsip.conf` once that endpoint is deleted.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::includes;

/// Ends each added line.
const MARKER: &str = " ; added by gateway setup";
/// Releases the other party of a dead phone or trunk.
const PHONE_OPTIONS: &[(&str, &str)] = &[("rtp_timeout", "30")];
/// A carrier must neither transfer agents nor learn who has answered.
const TRUNK_OPTIONS: &[(&str, &str)] =
    &[("rtp_timeout", "30"), ("allow_transfer", "no"), ("send_connected_line", "no")];

/// The options that the endpoints of one file lack.
pub(crate) struct MissingOptions<'a> {
    pub path: &'a Path,
    /// Each as `[endpoint] option = value`.
    pub options: Vec<String>,
    /// The file with the options added.
    pub content: Vec<u8>,
}

struct Section<'a> {
    path: &'a Path,
    /// The index of the header among the file's lines.
    line: usize,
    name: String,
    /// The names in parentheses: templates, `!` in a template, and `+` in an addition.
    bases: Vec<String>,
    options: Vec<(String, String)>,
}

impl Section<'_> {
    fn is_definition(&self) -> bool {
        !self.bases.iter().any(|base| base.starts_with(['!', '+']))
    }
}

/// The sections of `pjsip.conf` and the files that it includes, in no particular order.
struct PjsipConfig<'a>(Vec<Section<'a>>);

impl PjsipConfig<'_> {
    /// Returns the value of `key` in `section` or its templates.
    fn value<'a>(&'a self, section: &'a Section<'a>, key: &str) -> Option<&'a str> {
        let (mut pending, mut seen) = (vec![section], BTreeSet::new());
        while let Some(section) = pending.pop() {
            if let Some((_, value)) = section.options.iter().rfind(|(name, _)| name == key) {
                return Some(value);
            }
            for base in section.bases.iter().filter(|base| seen.insert(base.as_str())) {
                pending.extend(self.0.iter().filter(|template| template.name == *base));
            }
        }
        None
    }

    /// Returns the options that `section` lacks, if it defines an endpoint.
    fn missing(&self, section: &Section<'_>, phones: &str) -> Vec<String> {
        if !section.is_definition() || self.value(section, "type") != Some("endpoint") {
            return Vec::new();
        }
        // Includes additions. The other sections of that name have none of these keys.
        let parts: Vec<_> = self.0.iter().filter(|other| other.name == section.name).collect();
        let value = |key: &str| parts.iter().find_map(|part| self.value(part, key));
        let names_endpoint = |other: &Section<'_>| {
            other.options.iter().any(|(key, value)| key == "endpoint" && *value == section.name)
        };
        // In doubt, assume a phone: with a trunk's options, it could not transfer.
        let is_trunk = value("auth").is_none()
            && value("context") != Some(phones)
            && (value("outbound_auth").is_some()
                || value("callerid").is_none() && self.0.iter().any(names_endpoint));
        let wanted = if is_trunk { TRUNK_OPTIONS } else { PHONE_OPTIONS };
        let missing = wanted.iter().filter(|(key, _)| value(key).is_none());
        missing.map(|(key, value)| format!("{key} = {value}")).collect()
    }
}

fn lines(content: &[u8]) -> impl Iterator<Item = &[u8]> {
    content.split_inclusive(|byte| *byte == b'\n')
}

fn parse<'a>(path: &'a Path, content: &[u8]) -> Vec<Section<'a>> {
    let (mut sections, mut is_in_comment) = (Vec::<Section<'a>>::new(), false);
    for (line, bytes) in lines(content).enumerate() {
        let text = String::from_utf8_lossy(bytes);
        let (code, comment) = text.split_once(';').unwrap_or((&text, ""));
        let was_in_comment = is_in_comment;
        is_in_comment |= comment.starts_with("--") && !comment.starts_with("---");
        is_in_comment &= !text.contains("--;");
        if was_in_comment {
            continue;
        }
        let header = code.trim().strip_prefix('[').and_then(|rest| rest.split_once(']'));
        if let Some((name, bases)) = header {
            let bases = bases.split(['(', ',', ')']).map(str::trim).filter(|it| !it.is_empty());
            let (name, bases) = (name.to_owned(), bases.map(str::to_owned).collect());
            sections.push(Section { path, line, name, bases, options: Vec::new() });
        } else if let (Some(section), Some((key, value))) =
            (sections.last_mut(), code.split_once('='))
        {
            let value = value.trim_start_matches('>').trim();
            section.options.push((key.trim().to_ascii_lowercase(), value.to_owned()));
        }
    }
    sections
}

/// Returns `pjsip.conf` and the `files` that it includes, directly or not.
fn loaded_files(files: &[(PathBuf, Vec<u8>)]) -> Vec<&(PathBuf, Vec<u8>)> {
    let (mut loaded, mut rest): (Vec<_>, Vec<_>) =
        files.iter().partition(|(path, _)| path.ends_with("pjsip.conf"));
    let mut next = 0;
    while let Some((_, content)) = loaded.get(next).copied() {
        loaded.extend(rest.extract_if(.., |(path, _)| {
            includes::contains(content, &path.file_name().unwrap_or_default().to_string_lossy())
        }));
        next += 1;
    }
    loaded
}

/// Finds the missing options among Asterisk's `files`. `phones` is the phones' context. An option
/// that has a value, even through a template, is not missing.
pub(crate) fn find_missing<'a>(
    files: &'a [(PathBuf, Vec<u8>)],
    phones: &str,
) -> Vec<MissingOptions<'a>> {
    let files = loaded_files(files);
    let sections = files.iter().copied().flat_map(|(path, content)| parse(path, content));
    let config = PjsipConfig(sections.collect());
    let mut all = Vec::new();
    for (path, old) in files {
        let mut sections = config.0.iter().filter(|section| section.path == path).peekable();
        let (mut options, mut content) = (Vec::new(), Vec::new());
        for (at, line) in lines(old).enumerate() {
            content.extend_from_slice(line);
            let Some(section) = sections.next_if(|section| section.line == at) else { continue };
            let ending = if line.ends_with(b"\r\n") { "\r\n" } else { "\n" };
            for option in config.missing(section, phones) {
                if !content.ends_with(b"\n") {
                    content.push(b'\n');
                }
                content.extend_from_slice(format!("{option}{MARKER}{ending}").as_bytes());
                options.push(format!("[{}] {option}", section.name));
            }
        }
        if !options.is_empty() {
            all.push(MissingOptions { path, options, content });
        }
    }
    all
}

/// Returns `content` without the lines that [`find_missing`] has added.
pub(crate) fn without_added(content: &[u8]) -> Vec<u8> {
    let kept = lines(content).filter(|line| !line.trim_ascii_end().ends_with(MARKER.as_bytes()));
    kept.flatten().copied().collect()
}
