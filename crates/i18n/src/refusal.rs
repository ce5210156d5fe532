//! Translates rejections. The code selects the template, which is filled with the rejection's
//! values.

use std::borrow::Cow;
use std::collections::BTreeMap;

use acd::rejection::Rejection;
use acd::time::Millis;

use crate::compat::{TEXT_BYTES_MAX, format_with_values, localise_received, match_template};
use crate::{Message, durations, tr};

/// Translates a rejection, given as its code and English message, into the current language.
///
/// `values` holds the values of the message's placeholders. If it is empty, they are parsed from
/// `english`, as by [`rejection_values`].
pub fn refusal<'a>(
    code: &str,
    english: &'a str,
    values: &BTreeMap<String, String>,
) -> Cow<'a, str> {
    if let Some(with_units) = format_duration_range_error(code, english) {
        return Cow::Owned(with_units);
    }
    if english.len() > TEXT_BYTES_MAX {
        return Cow::Borrowed(english);
    }
    let translated = Rejection::sentence(code).and_then(|sentence| {
        let named = || {
            let names =
                sentence.split('{').skip(1).filter_map(|part| part.split([':', '}']).next());
            names.map(|name| Some((name, values.get(name)?.as_str()))).collect::<Option<Vec<_>>>()
        };
        let found = if values.is_empty() { match_template(sentence, english) } else { named() };
        Some(format_with_values(rejection_message(code)?, &found?))
    });
    translated.map_or_else(|| localise_received(english), Cow::Owned)
}

/// Returns the user-facing message for a rejection code, or `None` if that rejection's text is
/// free-form.
///
/// Users see this message instead of the wording in [`Rejection`], which is part of the replicated
/// state and can never change.
pub fn rejection_message(code: &str) -> Option<Message> {
    Message::with_id(&format!("rejection-{code}"))
}

/// Rewrites an `out-of-range` rejection of a duration with readable units, because the state
/// machine's replicated message uses milliseconds. Returns `None` for any other rejection.
fn format_duration_range_error(code: &str, english: &str) -> Option<String> {
    let values = (code == "out-of-range").then(|| rejection_values(code, english))?;
    let [(_, subject), (_, value), (_, min), (_, max)] = values[..] else { return None };
    let with_unit = |ms: &str| ms.parse().ok().map(|ms| durations::format(Millis(ms)));
    let (value, min, max) = (with_unit(value)?, with_unit(min)?, with_unit(max)?);
    match subject {
        "duration in ms" | "deadline in ms" => {
            Some(tr!("rejection-duration-out-of-range", value, min, max))
        }
        "time of a callback from now, ms" => Some(tr!("rejection-callback-too-far", max)),
        // A field of `centre.toml`, whose name is not translated.
        _ => {
            let what = subject.strip_prefix('`')?.strip_suffix("` in ms")?;
            Some(tr!("rejection-out-of-range", what, value, min, max))
        }
    }
}

/// Formats a locally created `Rejection` in the current language.
pub fn format_rejection(error: &Rejection) -> String {
    let values = error.values().into_iter().map(|(name, value)| (name.to_owned(), value));
    refusal(error.code(), &error.to_string(), &values.collect()).into_owned()
}

/// Extracts the placeholder names and values from a rejection's English message.
///
/// This is needed because cached replies, audit entries and nodes of the previous release provide
/// only the code and message. Returns an empty list if the template has no placeholders or does not
/// match.
pub fn rejection_values<'a>(code: &str, english: &'a str) -> Vec<(&'static str, &'a str)> {
    let found = Rejection::sentence(code).and_then(|sentence| match_template(sentence, english));
    found.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Language;

    fn told(code: &str, words: &str, values: &[(&str, &str)]) -> String {
        let values = values.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
        refusal(code, words, &values.collect()).into_owned()
    }

    #[test]
    fn rejection_is_translated_from_code_and_values() {
        // The message alone would parse with a different name: `c1 is named twice`.
        let (code, words) = ("named-twice", "attribute c1 is named twice is named twice");
        let values = [("kind", "attribute"), ("text", "c1 is named twice")];
        let ukrainian = Language::Ukrainian.scope(|| told(code, words, &values));
        assert!(ukrainian.contains("c1 is named twice"), "{ukrainian}");
        assert!(!ukrainian.contains("attribute"), "{ukrainian}");
        assert_eq!(
            Language::English.scope(|| told(code, words, &values)),
            "attribute c1 is named twice is listed more than once"
        );
        let why = Rejection::Unknown { kind: "queue", id: "here".into() };
        assert_eq!(Language::Russian.scope(|| format_rejection(&why)), "очередь here не найдена");
    }

    #[test]
    fn stored_rejection_is_parsed_using_its_code() {
        // Without the code, this would match `there is no {path} here`.
        let (code, words) = ("unknown", "there is no queue here");
        assert_eq!(rejection_values(code, words), [("kind", "queue"), ("id", "here")]);
        assert_eq!(Language::Russian.scope(|| told(code, words, &[])), "очередь here не найдена");
        let (code, words) = ("named-twice", "attribute account number is named twice");
        assert_eq!(
            rejection_values(code, words),
            [("kind", "attribute"), ("text", "account number")]
        );
        assert_eq!(
            rejection_values("invalid-address", "\"a b\" is not host:port"),
            [("text", "a b")]
        );
        let nested = "the leader stays: node 3 is 21 entries behind";
        assert_eq!(
            Language::Ukrainian.scope(|| told("leader-stays", nested, &[])),
            "лідерство не передано: вузол 3 відстає на 21 запис"
        );
        let other = "no answer in time";
        assert!(rejection_values(code, other).is_empty());
        assert_eq!(
            Language::Ukrainian.scope(|| told(code, other, &[])),
            "немає відповіді: час очікування минув"
        );
    }

    #[test]
    fn durations_out_of_range_have_units() {
        let (value, max) = (Millis::days(401).0, Millis::days(400).0);
        let why = Rejection::OutOfRange { what: "duration in ms", value, min: 0, max };
        assert_eq!(format_rejection(&why), "a duration of 401d is outside the range 0s to 400d");
    }

    #[test]
    fn every_rejection_message_yields_its_values() {
        for (code, sentence) in Rejection::sentences() {
            let parts: Vec<_> = sentence.split(['{', '}']).collect();
            let names = parts.iter().skip(1).step_by(2).map(|name| name.trim_end_matches(":?"));
            let expected: Vec<_> = names.map(|name| (name, "x7")).collect();
            let words: Vec<_> = parts.iter().step_by(2).copied().collect();
            assert_eq!(rejection_values(code, &words.join("x7")), expected, "{code}");
            assert!(rejection_message(code).is_some(), "{code}");
        }
    }
}
