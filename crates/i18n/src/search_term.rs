//! Search terms that match regardless of case and accents, and across Cyrillic and Latin script.

use std::borrow::Cow;

use icu_normalizer::DecomposingNormalizerBorrowed;

/// A word or word fragment to search for, matched regardless of case, accents and script.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchTerm {
    /// The search term, normalised and case-folded by [`fold`](crate::fold), without accents.
    folded: String,
    /// The search term's phonetic key in Latin letters, for matching across scripts.
    phonetic_key: String,
}

impl SearchTerm {
    /// Creates a search term from user input.
    pub fn new(word: &str) -> Self {
        let folded = without_accents(&crate::fold(word)).into_owned();
        Self { phonetic_key: phonetic_key(&folded), folded }
    }

    /// Returns the term's [`search_key`].
    pub fn search_key(&self) -> &str {
        &self.phonetic_key
    }

    /// Returns whether the term occurs in `text`, which must already be [case-folded](crate::fold).
    ///
    /// If the term or the text is in Cyrillic, the two are also compared phonetically, because
    /// Сергій may be spelled Serhii, Sergiy or Serhij.
    pub fn occurs_in(&self, text: &str) -> bool {
        let text = &*without_accents(text);
        text.contains(&self.folded)
            || !self.phonetic_key.is_empty()
                && (is_cyrillic(text) || is_cyrillic(&self.folded))
                && phonetic_key(text).contains(&self.phonetic_key)
    }
}

/// Returns the search key of a [case-folded](crate::fold) text. If a term
/// [occurs in](SearchTerm::occurs_in) the text, the term's key is a substring of the text's.
///
/// Column files store these keys, so a change needs a new version of their format.
pub fn search_key(text: &str) -> String {
    phonetic_key(&without_accents(text))
}

/// Removes the accents of Latin and Greek letters, and spells letters such as `ł` and `æ` in ASCII.
fn without_accents(text: &str) -> Cow<'_, str> {
    let may_have_accent = |c: char| matches!(c, '\u{c0}'..='\u{3ff}' | '\u{1e00}'..='\u{1fff}');
    if text.is_ascii() || !text.contains(may_have_accent) {
        return text.into();
    }
    let mut plain = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            '\u{300}'..='\u{36f}' => {}
            '\u{370}'..='\u{3ff}' | '\u{1f00}'..='\u{1fff}' => {
                let nfd = DecomposingNormalizerBorrowed::new_nfd();
                plain.extend(nfd.normalize_iter(std::iter::once(letter)).next());
            }
            'ə' => plain.push('e'), // `deunicode` gives the phonetic notation `@`.
            _ if may_have_accent(letter) => plain.extend(deunicode::deunicode_char(letter)),
            _ => plain.push(letter),
        }
    }
    plain.make_ascii_lowercase();
    plain.into()
}

fn is_cyrillic(text: &str) -> bool {
    text.contains(|c: char| ('\u{400}'..='\u{4ff}').contains(&c))
}

/// Returns the phonetic key of `text` in Latin letters.
///
/// Transliterates letter by letter, so that substrings map to substrings. Letters that alternate in
/// spellings of Ukrainian and Russian names, such as `g` and `h`, are merged.
fn phonetic_key(text: &str) -> String {
    let mut all = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            'а' => all.push('a'),
            'б' => all.push('b'),
            'в' => all.push('v'),
            'г' | 'ґ' | 'g' => all.push('h'),
            'д' => all.push('d'),
            'е' | 'ё' | 'э' => all.push('e'),
            'є' => all.push_str("ie"),
            'ж' => all.push_str("zh"),
            'з' => all.push('z'),
            'и' | 'і' | 'ї' | 'й' | 'ы' | 'y' | 'j' => all.push('i'),
            'к' => all.push('k'),
            'л' => all.push('l'),
            'м' => all.push('m'),
            'н' => all.push('n'),
            'о' => all.push('o'),
            'п' => all.push('p'),
            'р' => all.push('r'),
            'с' => all.push('s'),
            'т' => all.push('t'),
            'у' => all.push('u'),
            'ф' => all.push('f'),
            'х' => all.push_str("kh"),
            'ц' => all.push_str("ts"),
            'ч' => all.push_str("ch"),
            'ш' => all.push_str("sh"),
            'щ' => all.push_str("shch"),
            'ю' => all.push_str("iu"),
            'я' => all.push_str("ia"),
            'ь' | 'ъ' | '\'' => {}
            other => all.push(other),
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn name_is_found_in_either_script_and_without_accents() {
        for (name, words) in [
            ("Тарас Шевченко", &["шевч", "Shevchenko", "TARAS", "taras"][..]),
            ("Сергій Гнатюк", &["Serhii", "sergiy", "hnatiuk", "hnatyuk"]),
            ("Мар'яна Юрченко", &["maryana", "мар’яна", "Mariana", "yurchenko"]),
            ("D’Arcy Mu\u{308}ller", &["d'arcy", "MÜLLER"]),
            ("André Müller", &["andre", "MULLER", "андре"]),
            ("Andre Muller", &["André", "müller"]),
            ("Łucja Wałęsa Țurcan", &["lucja", "walesa", "turcan", "ţurcan"]),
            ("Søren Yılmaz Nguyễn Đức", &["soren", "yilmaz", "nguyen", "duc"]),
            ("Γιώργος", &["ΓΙΩΡΓΟΣ"]),
            ("Київ", &["kyiv", "КИЇ"]),
            ("Olena Kovalchuk", &["олена", "ковальчук", "Koval"]),
            ("Yevhen", &["Євген"]),
            ("Oksana (VIP)", &["vip)", "оксана"]),
        ] {
            for word in words {
                let (term, text) = (SearchTerm::new(word), crate::fold(name));
                assert!(term.occurs_in(&text), "{word} in {name}");
                assert!(search_key(&text).contains(term.search_key()), "key of {word} in {name}");
            }
        }
    }

    #[test]
    fn latin_terms_match_latin_text_literally() {
        assert!(!SearchTerm::new("gold").occurs_in("on hold"));
        assert!(!SearchTerm::new("yes").occurs_in("ies"));
        assert!(!SearchTerm::new("ь").occurs_in("anna"));
        assert!(SearchTerm::new("").occurs_in("anna"));
        assert!(SearchTerm::new("0138").occurs_in("+380441230138"));
    }
}
