//! `quorumcall explain`: describes an error code or alarm offline.

use clap::Args;
use cli::{CommandOutput, Output};
use i18n::{Advice, tr};
use serde_json::json;

use crate::errors::{self, ErrorEntry};

/// Minimum string similarity for suggesting a known code in place of a mistyped one, where 1 means
/// identical.
const SIMILARITY_MIN: f64 = 0.75;
/// Maximum number of similar codes suggested for an unknown error code.
const SUGGESTIONS_MAX: usize = 3;

/// Arguments of `quorumcall explain`.
#[derive(Debug, Args)]
pub struct ExplainArgs {
    /// Error code, such as `E-DISK` or `stale-revision`, or alarm, such as `site-lost`. If omitted,
    /// all codes are explained.
    #[arg(value_name = "CODE", value_parser = parse_topic)]
    pub code: Option<Topic>,
}

/// An error code or alarm that `quorumcall explain` can describe.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Topic {
    /// An error code, with its documentation.
    Code(ErrorEntry),
    /// An alarm or alarm kind, with advice on how to handle it.
    Alarm(String, Advice),
}

impl ExplainArgs {
    /// Renders the explanation of the requested error code or alarm, or of all error codes if none
    /// was requested.
    pub fn render(&self, output: Output) -> CommandOutput {
        let text = match (&self.code, output) {
            (Some(Topic::Code(entry)), Output::Json) => format!("{:#}\n", entry_json(entry)),
            (Some(Topic::Alarm(alarm, advice)), Output::Json) => {
                let text = advice.text();
                format!("{:#}\n", json!({ "alarm": alarm, "text": text.trim_end() }))
            }
            (None, Output::Json) => {
                let codes: Vec<_> = errors::all_entries().map(|entry| entry_json(&entry)).collect();
                format!("{:#}\n", json!({ "codes": codes }))
            }
            (Some(topic), _) => topic.render_text(),
            (None, _) => errors::reference_page(),
        };
        text.into()
    }
}

impl Topic {
    fn render_text(&self) -> String {
        match self {
            Self::Code(entry) => render_entry(entry),
            Self::Alarm(alarm, advice) => format!("{alarm}\n\n{}", advice.text()),
        }
    }
}

/// Returns the explanation of an error code or alarm, or a message saying that `code` is unknown.
pub fn explanation(code: &str) -> String {
    parse_topic(code).map_or_else(|why| why, |topic| topic.render_text())
}

/// Returns all known error codes.
pub fn error_codes() -> Vec<&'static str> {
    errors::all_entries().map(|entry| entry.code).collect()
}

fn entry_json(ErrorEntry { code, exit_code, text }: &ErrorEntry) -> serde_json::Value {
    json!({ "code": code, "exit_code": exit_code, "text": text.trim_end() })
}

fn render_entry(entry: &ErrorEntry) -> String {
    let ErrorEntry { code, exit_code, .. } = entry;
    let exit_code = exit_code.map(|code| format!(" ({})", tr!("explain-exit-code", code)));
    let text = entry.quoted_message() + &flatten_links(entry.localised_text());
    format!("{code}{}\n\n{text}", exit_code.unwrap_or_default())
}

/// Rewrites Markdown links for a terminal, as the link text followed by the path in parentheses.
fn flatten_links(text: &str) -> String {
    let mut plain = String::new();
    let mut rest = text;
    while let Some((before, link_text, target, after)) = split_at_link(rest) {
        plain += before;
        // Targets are relative to `docs/`; those starting with `#` refer to codes on the same page.
        match target.strip_prefix("../") {
            _ if target.starts_with('#') => plain += link_text,
            Some(path) => plain += &format!("{link_text} ({path})"),
            None if target == link_text => plain += &format!("docs/{target}"),
            None => plain += &format!("{link_text} (docs/{target})"),
        }
        rest = after;
    }
    plain + rest
}

/// Splits `text` at its first Markdown link into the preceding text, link text, target and
/// remainder.
fn split_at_link(text: &str) -> Option<(&str, &str, &str, &str)> {
    let (head, tail) = text.split_once("](")?;
    let (before, link_text) = head.rsplit_once('[')?;
    let (target, after) = tail.split_once(')')?;
    Some((before, link_text, target, after))
}

fn parse_topic(text: &str) -> Result<Topic, String> {
    match Advice::for_alarm(text) {
        Some(advice) => Ok(Topic::Alarm(text.to_owned(), advice)),
        None => parse_code(text).map(Topic::Code),
    }
}

fn parse_code(text: &str) -> Result<ErrorEntry, String> {
    if let Some(entry) = errors::all_entries().find(|entry| entry.code.eq_ignore_ascii_case(text)) {
        return Ok(entry);
    }
    let bare = |code: &str| code.to_lowercase().trim_start_matches("e-").to_owned();
    let wanted = bare(text);
    let mut near: Vec<_> = errors::all_entries()
        .map(|entry| (strsim::jaro_winkler(&wanted, &bare(entry.code)), entry.code))
        .filter(|(similarity, _)| *similarity >= SIMILARITY_MIN)
        .collect();
    near.sort_by(|(one, _), (other, _)| other.total_cmp(one));
    let near: Vec<_> = near.iter().take(SUGGESTIONS_MAX).map(|(_, code)| *code).collect();
    Err(match near[..] {
        [] => tr!("explain-unknown-code").into(),
        _ => tr!("explain-unknown-code-similar", codes = near.join(", ")),
    })
}

#[cfg(test)]
mod tests {
    use i18n::Language;

    use super::*;

    #[test]
    fn code_lookup_ignores_case() {
        assert_eq!(parse_code("e-disk").map(|entry| entry.code), Ok("E-DISK"));
        assert_eq!(parse_code("stale-revision").map(|entry| entry.code), Ok("stale-revision"));
    }

    #[test]
    fn alarm_explanation_includes_remedy() {
        let text = explanation("site-returning-by-hand:lviv");
        assert!(
            text.starts_with("site-returning-by-hand:lviv\n\nThe site's nodes are back"),
            "{text}"
        );
        assert!(text.ends_with("  quorumcall site return lviv\n"), "{text}");
        // An alarm kind without an object, as accepted by `:explain`.
        assert!(super::explanation("site-lost").contains("quorumcall site show SITE"));
        assert!(
            errors::all_entries().all(|entry| Advice::for_alarm(entry.code).is_none()),
            "no error code is mistaken for an alarm"
        );
    }

    #[test]
    fn unknown_code_suggests_similar_ones() {
        for (misspelt, near) in
            [("E-DSK", "E-DISK"), ("disk", "E-DISK"), ("stale-revison", "stale-revision")]
        {
            let error = parse_code(misspelt).expect_err("unknown");
            assert!(error.contains(near), "{misspelt}: {error}");
        }
        assert!(parse_code("zzz").expect_err("unknown").contains("to list all codes"));
    }

    #[test]
    fn explanation_is_localised() {
        let entry = parse_code("E-NOT-FOUND").expect("a code");
        let text = |language: Language| language.scope(|| render_entry(&entry));
        assert!(
            text(Language::English)
                .starts_with("E-NOT-FOUND (exit code 1)\n\nThe object does not exist")
        );
        let ukrainian = text(Language::Ukrainian);
        assert!(ukrainian.starts_with("E-NOT-FOUND (код виходу 1)\n\nОб’єкта"), "{ukrainian}");
    }

    #[test]
    fn links_are_shown_as_paths() {
        let text = "See [upgrade.md](upgrade.md), [codes](#e-disk), [deploy](../deploy/README.md) \
                    and [replace it](operations.md#replace-a-node).";
        let plain = "See docs/upgrade.md, codes, deploy (deploy/README.md) and replace it \
                     (docs/operations.md#replace-a-node).";
        assert_eq!(flatten_links(text), plain);
    }
}
