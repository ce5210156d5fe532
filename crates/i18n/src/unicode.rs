//! The normalisation and collation with which text is compared, searched and sorted.
//!
//! Results follow the Unicode version of ICU4X, so they must not be stored or replicated. Customer
//! names, which are, use [`acd::customer_id::canonical`].

use std::sync::LazyLock;

use icu_casemap::CaseMapper;
use icu_collator::options::CollatorOptions;
use icu_collator::preferences::CollationNumericOrdering;
use icu_collator::{Collator, CollatorBorrowed, CollatorPreferences};
use icu_normalizer::ComposingNormalizerBorrowed;

/// The collator that defines alphabetical order. It is the same for all users, because nodes sort
/// paginated lists.
///
/// It uses the Ukrainian tailoring, which also suits Russian and does not affect other scripts. The
/// root collation would mix Ґ with Г, and Ї with І.
static COLLATOR: LazyLock<CollatorBorrowed<'static>> = LazyLock::new(|| {
    let locale = "uk".parse().expect("a valid language tag");
    let (Ok(mut preferences) | Err(mut preferences)) =
        CollatorPreferences::from_locale_strict(&locale);
    preferences.numeric_ordering = Some(CollationNumericOrdering::True);
    Collator::try_new(preferences, CollatorOptions::default())
        .expect("collation data is compiled in")
});

/// Normalises `text` so that strings that look alike compare equal. Applies NFKC and case folding,
/// removes invisible characters, and unifies apostrophes and dashes.
pub fn fold(text: &str) -> String {
    if text.is_ascii() && !text.contains('`') {
        return text.to_ascii_lowercase();
    }
    // Before NFKC, which would turn the acute accent into a space and a combining mark.
    let unified: String = text.chars().filter_map(unify).collect();
    let nfkc = ComposingNormalizerBorrowed::new_nfkc();
    let normalised = nfkc.normalize(&unified);
    // The Turkish İ folds to an i with a second dot.
    let folded = CaseMapper::new().fold_string(&normalised).replace("i\u{307}", "i");
    nfkc.normalize(&folded).into_owned()
}

fn unify(c: char) -> Option<char> {
    match c {
        '`' | '\u{b4}' | '\u{2b9}' | '\u{2bc}' | '\u{2018}' | '\u{2019}' | '\u{2032}' => Some('\''),
        '\u{2010}'..='\u{2015}' | '\u{2212}' => Some('-'),
        // The soft hyphen, zero-width characters, direction marks and variation selectors.
        '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' => {
            None
        }
        '\u{fe00}'..='\u{fe0f}' | '\u{feff}' => None,
        c => Some(c),
    }
}

/// A sort key that orders strings alphabetically, and embedded numbers by value. Letter case only
/// breaks ties.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct CollationKey(Vec<u8>);

impl CollationKey {
    /// Computes the sort key of `text`.
    pub fn new(text: &str) -> Self {
        let unified: String = text.chars().filter_map(unify).collect();
        let mut key = Vec::new();
        let Ok(()) = COLLATOR.write_sort_key_to(&unified, &mut key);
        Self(key)
    }
}

#[cfg(test)]
mod tests {
    use acd::customer_id::canonical;
    use icu_normalizer::DecomposingNormalizerBorrowed;

    use super::*;

    #[test]
    fn texts_that_look_the_same_fold_alike() {
        for same in [
            &["Мар'яна", "МАР’ЯНА", "Марʼяна", "мар`яна", "Мар´яна"][..],
            &["Андрій", "Андріи\u{306}", "\u{200e}Анд\u{ad}рій"],
            &["Strauß", "STRAUSS", "Ｓｔｒａｕｓｓ"],
            &["ΟΔΟΣ", "οδος"],
            &["İpek Jo-Ann", "ipek\u{a0}jo–ann"],
        ] {
            assert!(same.iter().all(|text| fold(text) == fold(same[0])), "{same:?}");
        }
        assert_ne!(fold("Müller"), fold("Muller"));
        assert_ne!(fold("мій"), fold("міи"));
    }

    #[test]
    fn names_sort_alphabetically() {
        for expected in [
            &["Анна", "Гуцул", "Ґава", "де Віт", "Ева", "Євген", "Ирина", "Ірма", "Їжак", "Ярема"]
                [..],
            &["Елена", "Ёлка", "Жанна", "Эдуард", "Юлия"],
            &["Agent 2", "agent 10", "Émile", "Eva", "Özil", "Zoe"],
            &["Мар’яна А", "Мар'яна Б", "Марʼяна В"],
        ] {
            let mut sorted: Vec<_> = expected.iter().rev().copied().collect();
            sorted.sort_by_cached_key(|name| CollationKey::new(name));
            assert_eq!(sorted, expected);
        }
    }

    /// Checks the Unicode tables built into `acd` against ICU. Unicode never changes the
    /// normalisation or case folding of an assigned character, so ICU remains a valid reference.
    #[test]
    fn acd_unicode_tables_match_icu() {
        let (nfc, nfd) =
            (ComposingNormalizerBorrowed::new_nfc(), DecomposingNormalizerBorrowed::new_nfd());
        let scripts = ['\u{c0}'..='\u{2af}', '\u{370}'..='\u{58f}', '\u{900}'..='\u{bff}'];
        let more = ['\u{1e00}'..='\u{1fbc}', '\u{3041}'..='\u{30ff}', '\u{ac00}'..='\u{acff}'];
        for c in scripts.into_iter().chain(more).flatten().filter(|c| *c != '\u{374}') {
            // The marks are not in canonical order.
            for address in [format!("{c}@x"), format!("{c}\u{301}\u{323}@x")] {
                let decomposed = nfd.normalize(&address);
                let folded: String =
                    decomposed.chars().map(|c| CaseMapper::new().simple_fold(c)).collect();
                let expected = nfc.normalize(&folded);
                assert_eq!(canonical(&address), expected, "{c:?}");
                assert_eq!(canonical(&decomposed), expected, "{c:?}");
            }
        }
    }
}
