//! Matches phrases against transcripts.

use std::ops::Range;

use proto::stored::v1::{RecordingTranscript, Speaker};

pub(super) const SPEAKERS: [Speaker; 3] = [Speaker::Unspecified, Speaker::Customer, Speaker::Agent];

/// Words in the form in which they are compared: lower case, without apostrophes, and with е for ё.
#[derive(Clone, Debug, Default)]
pub(super) struct NormalisedWords {
    letters: String,
    /// Each word's range in `letters`, and the index of its segment.
    spans: Vec<(Range<usize>, usize)>,
}

impl NormalisedWords {
    /// Collects the words of one side, so that an interjection does not split a phrase.
    pub fn of_speaker(transcript: &RecordingTranscript, speaker: Speaker) -> Self {
        let mut words = Self::default();
        for (index, segment) in transcript.segments.iter().enumerate() {
            if segment.speaker() == speaker {
                words.append(&segment.text, index);
            }
        }
        words
    }

    fn append(&mut self, text: &str, segment: usize) {
        let mut start = self.letters.len();
        for character in text.chars().chain([' ']) {
            match character {
                // Apostrophes, and the stress mark.
                '\'' | '`' | '\u{2bc}' | '\u{2019}' | '\u{301}' => {}
                'ё' | 'Ё' => self.letters.push('е'),
                // Most letters need no lookup in the Unicode tables.
                'a'..='z' | 'а'..='џ' => self.letters.push(character),
                _ if character.is_alphanumeric() => self.letters.extend(character.to_lowercase()),
                _ if start < self.letters.len() => {
                    self.spans.push((start..self.letters.len(), segment));
                    start = self.letters.len();
                }
                _ => {}
            }
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = &str> {
        self.spans.iter().map(|(range, _)| &self.letters[range.clone()])
    }
}

/// The beginnings of consecutive words: `cancel contract` matches "Cancelled contracts".
#[derive(Clone, Debug)]
pub struct Phrase(pub(super) NormalisedWords);

impl Phrase {
    /// Parses a phrase, ignoring case and punctuation. Returns `None` if `text` has no words.
    pub fn new(text: &str) -> Option<Self> {
        let mut words = NormalisedWords::default();
        words.append(text, 0);
        (!words.spans.is_empty()).then_some(Self(words))
    }

    pub fn word_count(&self) -> usize {
        self.0.spans.len()
    }

    /// Returns the indexes of the segments in which `speaker` begins the phrase, in order.
    /// [`Speaker::Unspecified`] stands for either side, both here and in a mono transcript.
    pub fn find(&self, transcript: &RecordingTranscript, speaker: Speaker) -> Vec<usize> {
        let is_wanted =
            |side: &Speaker| *side == speaker || [*side, speaker].contains(&Speaker::Unspecified);
        let mut segments = Vec::new();
        for side in SPEAKERS.into_iter().filter(is_wanted) {
            let NormalisedWords { letters, spans } = NormalisedWords::of_speaker(transcript, side);
            let matches = spans.windows(self.word_count()).filter(|window| {
                let words = window.iter().map(|(range, _)| &letters[range.clone()]);
                words.zip(self.0.iter()).all(|(word, beginning)| word.starts_with(beginning))
            });
            segments.extend(matches.map(|window| window[0].1));
        }
        segments.sort_unstable();
        segments.dedup();
        segments
    }
}
