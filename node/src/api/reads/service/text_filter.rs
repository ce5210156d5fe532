//! Free-text filters for list rows.

use acd::limits::LABEL_BYTES_MAX;
use i18n::error_text;
use i18n::{SearchTerm, fold};
use proto::api::v1::follow_request::Word;
use tonic::Status;

use crate::errors;

/// Maximum number of words in a text filter, and of the states and kinds that each word can denote.
const WORDS_MAX: usize = 32;

/// A free-text filter for list rows: its words, each with the names of the states and kinds that it
/// can denote. A row must match every word.
#[derive(Default)]
pub(in crate::api) struct TextFilter(Vec<(SearchTerm, Vec<String>)>);

impl TextFilter {
    pub(in crate::api) fn parse(words: Vec<Word>) -> Result<Self, Status> {
        let fits =
            |word: &Word| word.text.len() <= LABEL_BYTES_MAX && word.means.len() <= WORDS_MAX;
        if words.len() > WORDS_MAX || !words.iter().all(fits) {
            return Err(errors::invalid_argument(error_text!(
                "read-filter-too-large",
                words = WORDS_MAX,
                bytes = LABEL_BYTES_MAX
            )));
        }
        Ok(Self(words.into_iter().map(|word| (SearchTerm::new(&word.text), word.means)).collect()))
    }

    pub(in crate::api) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether every word occurs in `texts` or denotes one of `kinds`.
    pub(in crate::api) fn matches_row(&self, texts: &[&str], kinds: &[&str]) -> bool {
        // Words contain no line breaks, so matches cannot span fields.
        let text = fold(&texts.join("\n"));
        let is_kind = |means: &[String]| means.iter().any(|word| kinds.contains(&word.as_str()));
        self.0.iter().all(|(word, means)| is_kind(means) || word.occurs_in(&text))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn word(text: &str, means: &[&str]) -> Word {
        Word { text: text.into(), means: means.iter().map(|word| (*word).to_owned()).collect() }
    }

    #[test]
    fn each_word_must_match_text_or_kind() {
        let (texts, kinds) = (["anna", "Анна Шевченко", "lviv"], ["talking"]);
        let matches =
            |words: &[Word]| TextFilter::parse(words.to_vec()).unwrap().matches_row(&texts, &kinds);
        assert!(matches(&[]));
        assert!(matches(&[word("Lviv", &[]), word("shev", &[])]));
        assert!(matches(&[word("розм", &["talking", "ringing"]), word("anna", &[])]));
        assert!(!matches(&[word("розм", &["ringing"])]));
        assert!(!matches(&[word("lviv", &[]), word("kyiv", &[])]));
    }

    #[test]
    fn filter_size_is_bounded() {
        let long = "a".repeat(LABEL_BYTES_MAX + 1);
        let many = vec!["talking"; WORDS_MAX + 1];
        for invalid in
            [vec![word("a", &[]); WORDS_MAX + 1], vec![word(&long, &[])], vec![word("a", &many)]]
        {
            assert!(TextFilter::parse(invalid).is_err());
        }
    }
}
