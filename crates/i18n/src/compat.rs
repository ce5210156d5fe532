//! Translates text that arrives only as formatted English. The matching rules are frozen: new
//! errors use [`error_text!`](crate::error_text).
//!
//! Such text includes:
//!
//! - Stored text: alarms, records and the audit log.
//! - Error statuses from nodes up to 0.1.5, which have no id.
//! - The reasons why a command was not started, or has an unknown outcome.
//! - A node's storage errors, which appear in statuses, in logs and in reports.
//! - Client errors, most of which embed such a status, and errors from libraries and the OS.
//!
//! Command rejections carry their values instead ([`refusal`](crate::refusal())), and locally
//! generated text uses [`tr!`](crate::tr).
//!
//! A text without values is looked up directly. Other texts are matched against the current and
//! released templates to recover their values: `node 3 is 21 entries behind` yields `node` = `3`
//! and `count` = `21`. A value may itself be such a text, and texts may be chained with colons and
//! semicolons.

use std::borrow::Cow;
use std::fmt::Display;

use crate::{Language, Message, text_key};

/// Maximum length in bytes of a text that is translated by template matching. Longer texts stay in
/// English: no node produces them, and matching would be slow.
pub(super) const TEXT_BYTES_MAX: usize = 4_096;
/// Maximum recursion depth when translating messages nested in placeholder values: the outer
/// message plus three levels.
pub(super) const NESTING_DEPTH_MAX: usize = 4;
/// Maximum number of semicolon-separated clauses that are matched together as one message.
const CLAUSES_MAX: usize = 3;
/// Placeholders whose values are themselves translatable texts.
const NESTED_PLACEHOLDERS: [&str; 6] = ["error", "own", "roles", "state", "what", "why"];
/// Placeholders whose values may contain spaces but are not nested messages. Any placeholder that
/// is neither listed here nor in `NESTED_PLACEHOLDERS` matches a single word.
const MULTI_WORD_PLACEHOLDERS: [&str; 3] = ["file", "kind", "text"];

/// Translates English text received from a node, such as an error or alarm, into the current
/// language.
///
/// Wordings from earlier releases are updated, even in English. Unrecognised fragments are left
/// unchanged.
pub fn localise_received(text: &str) -> Cow<'_, str> {
    if text.len() > TEXT_BYTES_MAX {
        return Cow::Borrowed(text);
    }
    Cow::Owned(translate_list(text, NESTING_DEPTH_MAX))
}

/// Translates an error message that may come from a third-party library such as a parser,
/// optionally prefixed as in `line 3: missing field …`.
///
/// If the current language is not English, unrecognised English text is put in quotation marks.
pub fn localise_or_quote(text: &str) -> Cow<'_, str> {
    if Language::current() == Language::English {
        return localise_received(text);
    }
    let about =
        text.split_once(": ").filter(|(line, _)| match_template("line {line}", line).is_some());
    let words = about.map_or(text, |(_, words)| words);
    let said = match localise_received(words) {
        same if same == words && is_english(words) => Cow::Owned(format!("«{words}»")),
        translated => translated,
    };
    match about {
        Some((line, _)) => Cow::Owned(format!("{}: {said}", localise_received(line))),
        None => said,
    }
}

/// Returns whether `text` is an English sentence, ignoring its quoted parts.
fn is_english(text: &str) -> bool {
    let mut own = text.split(['`', '"']).step_by(2).flat_map(str::chars);
    text.contains(' ') && own.all(|c| c.is_ascii() || !c.is_alphabetic())
}

/// Translates a semicolon-separated list of English messages, recursing at most `max_depth` levels
/// into nested messages.
fn translate_list(text: &str, max_depth: usize) -> String {
    let mut translated = String::new();
    let mut rest = text;
    loop {
        // A message may itself contain a semicolon, so prefer the longest match.
        let ends = rest.match_indices("; ").map(|(at, _)| at).chain([rest.len()]);
        let ends: Vec<usize> = ends.take(CLAUSES_MAX).collect();
        let known = ends
            .iter()
            .rev()
            .find_map(|end| Some((*end, try_translate(&rest[..*end], max_depth)?)));
        let (end, part) =
            known.unwrap_or_else(|| (ends[0], translate_segments(&rest[..ends[0]], max_depth)));
        translated.push_str(&part);
        let Some(after) = rest.get(end + 2..) else { return translated };
        translated.push_str("; ");
        rest = after;
    }
}

/// Translates `text` if it is a known message, a known message after colon-separated prefixes, or a
/// comma-separated list of known messages. Otherwise returns `None`.
fn try_translate(text: &str, max_depth: usize) -> Option<String> {
    let behind = |(at, _): (usize, &str)| {
        let end = translate_message(&text[at + 2..], max_depth)?;
        Some(format!("{}: {end}", translate_segments(&text[..at], max_depth)))
    };
    let words = || {
        let words: Option<Vec<_>> =
            text.split(", ").map(|word| translate_message(word, max_depth)).collect();
        Some(words?.join(", "))
    };
    // A colon after a semicolon belongs to the next part.
    let first = text.split_once("; ").map_or(text, |(first, _)| first);
    translate_message(text, max_depth)
        .or_else(|| first.match_indices(": ").find_map(behind))
        .or_else(words)
}

/// Splits `text` at colons and translates each segment that is a known message, leaving the other
/// segments unchanged.
fn translate_segments(text: &str, max_depth: usize) -> String {
    let piece =
        |piece: &str| translate_message(piece, max_depth).unwrap_or_else(|| piece.to_owned());
    text.split(": ").map(piece).collect::<Vec<_>>().join(": ")
}

/// Translates a single English message that matches a known text or template. Returns `None` if
/// nothing matches or `max_depth` is zero.
fn translate_message(text: &str, max_depth: usize) -> Option<String> {
    let max_depth = max_depth.checked_sub(1)?;
    // A single word may be a name.
    if text.contains(' ') && Message::with_text(text).is_some() {
        return Some(crate::text(text).into_owned());
    }
    let (message, values) = Message::templates()
        .find_map(|(template, message)| Some((message, match_template(template, text)?)))?;
    Some(format_nested(message, &values, max_depth))
}

/// Formats a rejection's message in the current language, also translating any messages nested in
/// `values`.
pub(super) fn format_with_values(message: Message, values: &[(&'static str, &str)]) -> String {
    format_nested(message, values, NESTING_DEPTH_MAX - 1)
}

/// Formats a message in the current language, also translating messages nested in `values`, up to
/// `max_depth` levels deep.
fn format_nested(message: Message, values: &[(&'static str, &str)], max_depth: usize) -> String {
    let values: Vec<_> = values
        .iter()
        .map(|(name, value)| (*name, translate_value(name, value, max_depth)))
        .collect();
    let arguments: Vec<_> =
        values.iter().map(|(name, value)| (*name, value as &dyn Display)).collect();
    message.format(&arguments)
}

/// Translates the value of the placeholder `name`, if that placeholder stands for English text.
pub(super) fn translate_value(name: &str, value: &str, max_depth: usize) -> String {
    let is_english = Language::current() == Language::English;
    match name {
        // Translations use this as a selector: `[SSH-key]`.
        "kind" if !is_english => text_key(value),
        "within" if !is_english => localise_duration(value),
        // Single words are translated only where they denote a role, state or limit.
        "own" | "roles" | "state" | "what" if value.split(", ").all(|one| !one.contains(' ')) => {
            value.split(", ").map(crate::text).collect::<Vec<_>>().join(", ")
        }
        _ if NESTED_PLACEHOLDERS.contains(&name) => translate_list(value, max_depth),
        _ => value.to_owned(),
    }
}

/// Matches `text` against a template with `{name}` placeholders. Returns each placeholder's name
/// and value, or `None` if the text does not match.
pub(super) fn match_template<'a>(
    template: &'static str,
    text: &'a str,
) -> Option<Vec<(&'static str, &'a str)>> {
    let (before, after) = template.split_once('{').unwrap_or((template, ""));
    let rest = text.strip_prefix(before)?;
    let Some((name, template)) = after.split_once('}') else {
        return rest.is_empty().then(Vec::new);
    };
    // `{text:?}` is enclosed in quotation marks.
    let (name, mark) = name.strip_suffix(":?").map_or((name, ""), |name| (name, "\""));
    let is_long = NESTED_PLACEHOLDERS.contains(&name) || MULTI_WORD_PLACEHOLDERS.contains(&name);
    let fits = |end: &usize| match name {
        // Otherwise the file name would include the node prefix, as in `kyiv:7400: records/1.seg`.
        "file" => !rest[..*end].contains(": "),
        _ => is_long || !rest[..*end].contains(char::is_whitespace),
    };
    let found = |end: usize| {
        let mut values = match_template(template, &rest[end..])?;
        let value = &rest[..end];
        let inner = value.strip_prefix(mark).and_then(|value| value.strip_suffix(mark));
        values.insert(0, (name, inner.unwrap_or(value)));
        Some(values)
    };
    if template.is_empty() {
        return Some(rest.len()).filter(fits).and_then(found);
    }
    // The literal that follows the value may also occur inside it.
    let next = template.split('{').next()?;
    rest.match_indices(next).map(|(at, _)| at).take_while(fits).find_map(found)
}

/// Localises a duration in Rust's `Debug` format, such as `1.5s`.
fn localise_duration(text: &str) -> String {
    let unit = text.trim_start_matches(|c: char| !c.is_alphabetic());
    let number = text[..text.len() - unit.len()].replace('.', ",");
    format!("{number} {}", crate::text(unit))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_recovered_from_text() {
        let template = "node {node} at {site} does not answer";
        let found = match_template(template, "node 7 at lviv does not answer");
        assert_eq!(found, Some(vec![("node", "7"), ("site", "lviv")]));
        for other in [
            "node 7 at lviv answers",
            "a node 7 at lviv does not answer",
            "node 7 at lviv does not answer.",
            "node 7 at lviv or odesa does not answer",
        ] {
            assert_eq!(match_template(template, other), None, "{other}");
        }
        assert_eq!(
            match_template("{count} of {all}", "1 of 2"),
            Some(vec![("count", "1"), ("all", "2")])
        );
        let what = match_template("{what} is {value}", "ms for which a token is good is 5");
        assert_eq!(what, Some(vec![("what", "ms for which a token is good"), ("value", "5")]));
    }

    #[test]
    fn no_template_shadows_another() {
        for (template, message) in Message::templates() {
            let text = template.split(['{', '}']).step_by(2).collect::<Vec<_>>().join("x7");
            let first =
                Message::templates().find(|(first, _)| match_template(first, &text).is_some());
            assert_eq!(first.map(|(_, first)| first.id()), Some(message.id()), "{text}");
        }
    }

    #[test]
    fn released_alarm_is_shown_like_the_current_one() {
        let released = "lviv is lost: nobody is offered anything there";
        let current = acd::alarm::site_lost("lviv");
        assert_ne!(released, current);
        assert_eq!(Language::English.scope(|| localise_received(released)), current);
        for language in [Language::Ukrainian, Language::Russian] {
            let translated = language.scope(|| localise_received(released));
            assert!(!translated.is_ascii() && translated.contains("lviv"), "{translated}");
            assert_eq!(translated, language.scope(|| localise_received(&current)));
        }
    }

    #[test]
    fn unknown_text_is_unchanged() {
        let text = "something new: a, b; c";
        for language in Language::ALL {
            assert_eq!(language.scope(|| localise_received(text)), text);
        }
    }

    #[test]
    fn single_word_is_translated_only_in_known_positions() {
        let ukrainian = |text| Language::Ukrainian.scope(|| localise_received(text).into_owned());
        assert!(ukrainian("aborted by olena: stop").ends_with("olena: stop"));
        assert_eq!(ukrainian("no more than 40 queues"), "перевищено ліміт (черги): не більше 40");
        assert_eq!(ukrainian("queues"), "queues");
    }

    #[test]
    fn nested_texts_are_translated_and_unknown_parts_kept() {
        let text = "no node answered within 1.5s: kyiv:7400: the way to the leader broke: transport \
                    error: something new; lviv:7400: this node does not lead, or has just begun to; \
                    try again in a moment; odesa:7400: no answer in time";
        assert_eq!(
            Language::Ukrainian.scope(|| localise_received(text)),
            "за 1,5 с не відповів жоден вузол: kyiv:7400: зв’язок із лідером обірвався: помилка \
             зв’язку: something new; lviv:7400: цей вузол не лідер або щойно ним став; спробуйте ще \
             раз за мить; odesa:7400: немає відповіді: час очікування минув"
        );
    }

    #[test]
    fn file_name_excludes_preceding_text() {
        let text = "kyiv:7400: the records of this node cannot be read: records/1.seg is damaged: \
                    it is cut short; ask another node, or this one again in a minute";
        assert_eq!(
            Language::Ukrainian.scope(|| localise_received(text)),
            "kyiv:7400: не вдається прочитати записи цього вузла: records/1.seg пошкоджено: файл \
             обрізано; запитайте інший вузол або цей за хвилину"
        );
    }

    #[test]
    fn third_party_text_is_quoted_in_other_languages() {
        let all = [
            ("unknown field `назва`, expected `name`", "«unknown field `назва`, expected `name`»"),
            ("line 3: invalid type: string \"Львів\"", "рядок 3: «invalid type: string \"Львів\"»"),
            ("no response before the timeout", "немає відповіді: час очікування минув"),
            ("line 3: \"5\" — не тривалість", "рядок 3: \"5\" — не тривалість"),
            ("/srv/node", "/srv/node"),
        ];
        for (text, translated) in all {
            assert_eq!(Language::Ukrainian.scope(|| localise_or_quote(text)), translated);
            assert_eq!(Language::English.scope(|| localise_or_quote(text)), text);
        }
    }

    #[test]
    fn kind_and_count_select_grammatical_form() {
        let russian = |text| Language::Russian.scope(|| localise_received(text).into_owned());
        assert_eq!(russian("there is no queue lost"), "очередь lost не найдена");
        assert_eq!(russian("there is no SSH key 5f2b"), "ключ SSH 5f2b не найден");
        assert_eq!(russian("node 3 is 21 entries behind"), "узел 3 отстаёт на 21 запись");
    }
}
