//! Refusals in the language of the reader: their code names the sentence, and their values come with them.

use std::borrow::Cow;
use std::collections::BTreeMap;

use acd::rejection::Rejection;
use acd::time::Millis;

use crate::received::{BYTES_MAX, filled, received, values_in};
use crate::{Language, durations, tr};

/// A refusal in the current language. `words`: the same in English. `values`: what it names. If there are none, they are read
/// from the words, as those of [`refusal_values`].
pub fn refusal<'a>(code: &str, words: &'a str, values: &BTreeMap<String, String>) -> Cow<'a, str> {
    if let Some(with_units) = duration_out_of_range(code, words) {
        return Cow::Owned(with_units);
    }
    if Language::current() == Language::English || words.len() > BYTES_MAX {
        return Cow::Borrowed(words);
    }
    let translated = Rejection::sentence(code).and_then(|sentence| {
        let named = || {
            let names =
                sentence.split('{').skip(1).filter_map(|part| part.split([':', '}']).next());
            names.map(|name| Some((name, values.get(name)?.as_str()))).collect::<Option<Vec<_>>>()
        };
        let found = if values.is_empty() { values_in(sentence, words) } else { named() };
        filled(sentence, found?)
    });
    translated.map_or_else(|| received(words), Cow::Owned)
}

/// Words a duration's range error with units. The state machine counts milliseconds, and its words are replicated.
fn duration_out_of_range(code: &str, words: &str) -> Option<String> {
    let values = (code == "out-of-range").then(|| refusal_values(code, words))?;
    let [(_, subject), (_, value), (_, min), (_, max)] = values[..] else { return None };
    let with_unit = |ms: &str| ms.parse().ok().map(|ms| durations::format(Millis(ms)));
    let (value, min, max) = (with_unit(value)?, with_unit(min)?, with_unit(max)?);
    match subject {
        "duration in ms" | "deadline in ms" => {
            Some(tr!("a duration of {value} is outside the range {min} to {max}", value, min, max))
        }
        "time of a callback from now, ms" => {
            Some(tr!("a callback can be scheduled at most {max} ahead", max))
        }
        _ => None,
    }
}

/// A refusal of the contact centre in this process, in the current language.
pub fn rejection(why: &Rejection) -> String {
    let values = why.values().into_iter().map(|(name, value)| (name.to_owned(), value));
    refusal(why.code(), &why.to_string(), &values.collect()).into_owned()
}

/// What a refusal names, for those that have only their code and their words: the first answers to requests and the acts in
/// the audit trail are stored like that, and nodes of the release before tell all of them so. None are found if its code has no
/// values, or its words are others.
pub fn refusal_values<'a>(code: &str, words: &'a str) -> Vec<(&'static str, &'a str)> {
    let found = Rejection::sentence(code).and_then(|sentence| values_in(sentence, words));
    found.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(code: &str, words: &str, values: &[(&str, &str)]) -> String {
        let values = values.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
        refusal(code, words, &values.collect()).into_owned()
    }

    #[test]
    fn a_refusal_is_told_by_its_code_and_what_it_names() {
        // Its words could be read as another name: `c1 is named twice`.
        let (code, words) = ("named-twice", "attribute c1 is named twice is named twice");
        let values = [("kind", "attribute"), ("text", "c1 is named twice")];
        let ukrainian = Language::Ukrainian.within(|| told(code, words, &values));
        assert!(ukrainian.contains("c1 is named twice"), "{ukrainian}");
        assert!(!ukrainian.contains("attribute"), "{ukrainian}");
        assert_eq!(Language::English.within(|| told(code, words, &values)), words);
        let why = Rejection::Unknown { kind: "queue", id: "here".into() };
        assert_eq!(Language::Russian.within(|| rejection(&why)), "очереди here нет");
    }

    #[test]
    fn what_is_stored_as_words_is_understood_by_its_code_whatever_it_names() {
        // Without the code, this would be `there is no {path} here`.
        let (code, words) = ("unknown", "there is no queue here");
        assert_eq!(refusal_values(code, words), [("kind", "queue"), ("id", "here")]);
        assert_eq!(Language::Russian.within(|| told(code, words, &[])), "очереди here нет");
        let (code, words) = ("named-twice", "attribute account number is named twice");
        assert_eq!(
            refusal_values(code, words),
            [("kind", "attribute"), ("text", "account number")]
        );
        assert_eq!(
            refusal_values("invalid-address", "\"a b\" is not host:port"),
            [("text", "a b")]
        );
        let nested = "the leader stays: node 3 is 21 entries behind";
        assert_eq!(
            Language::Ukrainian.within(|| told("leader-stays", nested, &[])),
            "лідер лишається: вузол 3 відстає на 21 запис"
        );
        let other = "no answer in time";
        assert!(refusal_values(code, other).is_empty());
        assert_eq!(Language::Ukrainian.within(|| told(code, other, &[])), "немає відповіді вчасно");
    }

    #[test]
    fn durations_out_of_range_have_units() {
        let (value, max) = (Millis::days(401).0, Millis::days(400).0);
        let why = Rejection::OutOfRange { what: "duration in ms", value, min: 0, max };
        assert_eq!(rejection(&why), "a duration of 401d is outside the range 0s to 400d");
    }

    #[test]
    fn the_values_of_every_refusal_are_found_in_its_words() {
        for (code, sentence) in Rejection::sentences() {
            let parts: Vec<_> = sentence.split(['{', '}']).collect();
            let names = parts.iter().skip(1).step_by(2).map(|name| name.trim_end_matches(":?"));
            let expected: Vec<_> = names.map(|name| (name, "x7")).collect();
            let words: Vec<_> = parts.iter().step_by(2).copied().collect();
            assert_eq!(refusal_values(code, &words.join("x7")), expected, "{code}");
        }
    }
}
