//! Recognises a customer's number, address, id or name in free text, such as an audit reason.

use crate::{fold, search_key};

/// The number of final digits that identify a phone number, whatever its prefixes.
const SUBSCRIBER_DIGITS: usize = 7;
/// Minimum length of an id that matches inside a longer word. Shorter ids match only whole words.
const DISTINCTIVE_CHARS_MIN: usize = 7;
/// The length from which the stem of a name is recognised with another ending.
const STEM_CHARS_MIN: usize = 4;
/// The length of the longest case ending, such as `-ові` or `-ому`.
const ENDING_CHARS_MAX: usize = 3;

/// Returns whether `text` contains `id`: a phone number, e-mail address, customer id or full name.
///
/// Case, accents, script and separators are ignored. The parts of a name may be reordered, inflected
/// or reduced to an initial, but one part alone is no mention.
pub fn mentions(text: &str, id: &str) -> bool {
    let (text, id) = (fold(text), fold(id));
    if contains_number(&text, &id) || contains_word(&text, &id) {
        return true;
    }
    let (text, id) = (search_key(&text), search_key(&id));
    let wanted = without_separators(&id);
    wanted.chars().count() >= DISTINCTIVE_CHARS_MIN
        && wanted.contains(char::is_alphabetic)
        && without_separators(&text).contains(&wanted)
        || id.contains(' ') && contains_name(&text, &id)
}

fn contains_number(text: &str, id: &str) -> bool {
    // A messenger's id, such as `telegram:123456789`, ends with a number too.
    let number = numbers(id).pop().filter(|_| !id.ends_with(char::is_alphabetic));
    let number = number.unwrap_or_default();
    let start = number.len().checked_sub(SUBSCRIBER_DIGITS);
    start.is_some_and(|start| numbers(text).iter().any(|found| found.contains(&number[start..])))
}

/// Returns the digits of each number in `text`. Only a letter ends a number, not a separator.
fn numbers(text: &str) -> Vec<String> {
    let digits = |part: &str| part.chars().filter(char::is_ascii_digit).collect::<String>();
    text.split(char::is_alphabetic).map(digits).filter(|it| !it.is_empty()).collect()
}

fn contains_word(text: &str, id: &str) -> bool {
    let is_distinctive = id.chars().count() >= DISTINCTIVE_CHARS_MIN;
    let stands_alone = |at: usize| {
        !text[..at].ends_with(char::is_alphanumeric)
            && !text[at + id.len()..].starts_with(char::is_alphanumeric)
    };
    !id.is_empty() && text.match_indices(id).any(|(at, _)| is_distinctive || stands_alone(at))
}

/// Returns the letters and digits of `text`, without an address's `+tag`, `%40`, "at" and "dot".
fn without_separators(text: &str) -> String {
    let text = text.replace("%40", "@");
    let untagged = text.split_whitespace().flat_map(|word| {
        let (local, domain) = word.split_once('@').unwrap_or(("", word));
        [local.split_once('+').map_or(local, |(mailbox, _)| mailbox), domain]
    });
    untagged.flat_map(words).filter(|word| !["at", "dot"].contains(word)).collect()
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty())
}

/// Returns whether two parts of `name` are at most one word apart in `text`. Both are search keys.
fn contains_name(text: &str, name: &str) -> bool {
    // German spells `ü` as `ue`, whereas the search key has `u`.
    let [text, name] =
        [text, name].map(|it| it.replace("ae", "a").replace("oe", "o").replace("ue", "u"));
    let is_part = |word: &&str| word.chars().count() > 1 && word.chars().all(char::is_alphabetic);
    let parts: Vec<_> = words(&name).filter(is_part).collect();
    // Each word keeps the character that ends it, which distinguishes an initial.
    let tokens = text.split_inclusive(|c: char| !c.is_alphanumeric());
    let tokens: Vec<_> = tokens.filter(|it| it.starts_with(char::is_alphanumeric)).collect();
    let is_named_by = |token: &str, part: &str| words(token).any(|word| is_form_of(word, part));
    tokens.iter().enumerate().any(|(at, token)| {
        let nearby = &tokens[at.saturating_sub(2)..tokens.len().min(at + 3)];
        parts.iter().filter(|part| is_named_by(token, part)).any(|part| {
            let mut neighbours = nearby.iter().filter(|it| *it != token);
            neighbours.any(|neighbour| {
                let mut others = parts.iter().filter(|other| *other != part);
                others.any(|other| is_named_by(neighbour, other) || is_initial_of(neighbour, other))
            })
        })
    })
}

/// Returns whether `word` is `part` of a name, possibly with another case ending.
fn is_form_of(word: &str, part: &str) -> bool {
    let stem = part.trim_end_matches(['a', 'e', 'i', 'o', 'u']);
    let ending = word.strip_prefix(stem).filter(|_| stem.chars().count() >= STEM_CHARS_MIN);
    word == part || ending.is_some_and(|ending| ending.chars().count() <= ENDING_CHARS_MAX)
}

fn is_initial_of(token: &str, part: &str) -> bool {
    // A transliterated initial, such as `sh`, has two letters.
    token.strip_suffix('.').is_some_and(|initial| initial.len() <= 2 && part.starts_with(initial))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn identifier_is_mentioned_in_any_spelling() {
        for (id, text) in [
            ("greta@example.org", "Request from Greta@EXAMPLE.org."),
            ("greta@example.org", "gre\u{200b}ta@example.org"),
            ("greta@example.org", "greta at example dot org"),
            ("greta@example.org", "greta(at)example.org"),
            ("greta@example.org", "mailto:greta%40example.org"),
            ("greta@example.org", "from greta+shop@example.org"),
            ("greta+shop@example.org", "from greta@example.org"),
            ("андрій@приклад.укр", "лист від АНДРІЙ@ПРИКЛАД.УКР"),
            ("+380441234567", "call from (044) 123-45-67"),
            ("+380441234567", "00380.44.123.45.67 asked"),
            ("+380441234567", "tel:１２３４５６７"),
            ("044 123 45 67", "+380441234567"),
            ("telegram:987654321", "user 987654321"),
            ("C-17", "customer c-17, by letter"),
            ("CUST-7723", "cust 7723"),
        ] {
            assert!(mentions(text, id), "{text}");
        }
    }

    #[test]
    fn full_name_is_mentioned_in_any_order_script_and_case() {
        for (name, text) in [
            ("Greta Müller", "asked by Müller, Greta"),
            ("Greta Müller", "greta mueller"),
            ("Greta Müller", "Greta Muller's letter"),
            ("Greta Müller", "G. Müller"),
            ("Олена Шевченко", "ШЕВЧЕНКО Олена"),
            ("Олена Шевченко", "запит від Олени Шевченко"),
            ("Олена Шевченко", "Olena Shevchenko"),
            ("Олена Шевченко", "Олена Петрівна Шевченко"),
            ("Шевченко Тарас Григорович", "відповідь Тарасові Шевченку"),
            ("Taras Shevchenko", "Шевченко Т. Г."),
        ] {
            assert!(mentions(text, name), "{text}");
        }
    }

    #[test]
    fn unrelated_text_mentions_nobody() {
        for (id, text) in [
            ("+380441234567", "ticket 4567 of 2027-01-09"),
            ("+380441234567", "case 123 and case 4567"),
            ("greta@example.org", "reported by dpo@example.org"),
            ("C-17", "ticket abc-170"),
            ("", "request"),
            ("Anna May", "a May request"),
            ("Anna May", "annual request of 3 May"),
            ("Олена Шевченко", "погодила Олена, заявка 17"),
            ("Visitor 17", "ticket 17 from a visitor"),
        ] {
            assert!(!mentions(text, id), "{text}");
        }
    }
}
