//! Masks digit sequences, whether written as digits or as words.
//!
//! Models group digits unpredictably, as in `4-539-1488-0343-6467-721` for a card and its security
//! code, and misrecognise some. Patterns and checksums would miss such numbers, so every sequence
//! as long as a security code is masked.

use std::ops::Range;

use proto::stored::v1::TranscriptSegment;

use crate::number_words::{Numeral, is_word_mark};

const MASK: &str = "***";
const MASKED_DIGITS_MIN: usize = 3;
/// How many other words may interrupt a sequence, such as "and then" or a misrecognised digit.
const FILLER_WORDS_MAX: usize = 2;

/// A numeral and its position in a channel's text.
struct NumeralSpan {
    numeral: Numeral,
    /// The index among all words of the channel.
    word: usize,
    segment: usize,
    bytes: Range<usize>,
}

/// Masks the digit sequences in one channel's segments. A sequence may span segments.
pub(crate) fn mask_numbers(segments: &mut [TranscriptSegment]) {
    let numerals = find_numerals(segments);
    let sequences = numerals
        .chunk_by(|previous, next| next.word - previous.word <= FILLER_WORDS_MAX + 1)
        .filter(|sequence| count_digits(sequence) >= MASKED_DIGITS_MIN);
    let is_adjacent = |previous: &NumeralSpan, next: &NumeralSpan| {
        next.segment == previous.segment && next.word == previous.word + 1
    };
    // Replacing from the end keeps the earlier offsets valid.
    for group in sequences.flat_map(|sequence| sequence.chunk_by(is_adjacent)).rev() {
        let (first, last) = (&group[0], &group[group.len() - 1]);
        segments[first.segment].text.replace_range(first.bytes.start..last.bytes.end, MASK);
    }
}

fn find_numerals(segments: &[TranscriptSegment]) -> Vec<NumeralSpan> {
    let is_separator = |character: char| !character.is_alphanumeric() && !is_word_mark(character);
    let (mut numerals, mut word) = (Vec::new(), 0);
    for (segment, TranscriptSegment { text, .. }) in segments.iter().enumerate() {
        let mut start = 0;
        for piece in text.split_inclusive(is_separator) {
            let letters = piece.trim_end_matches(is_separator);
            if let Some(numeral) = Numeral::parse(letters) {
                let bytes = start..start + letters.len();
                numerals.push(NumeralSpan { numeral, word, segment, bytes });
            }
            word += usize::from(!letters.is_empty());
            start += piece.len();
        }
    }
    numerals
}

fn count_digits(sequence: &[NumeralSpan]) -> usize {
    let digits = sequence.iter().map(|span| match span.numeral {
        Numeral::Unit => 1,
        Numeral::Tens => 2,
        Numeral::Digits(digits) => digits,
    });
    // "Twenty-five" has two digits, whereas "twenty, five" has three.
    let compounds = sequence.iter().zip(&sequence[1..]).filter(|(tens, unit)| {
        (tens.numeral, unit.numeral) == (Numeral::Tens, Numeral::Unit)
            && (tens.segment, tens.bytes.end + 1) == (unit.segment, unit.bytes.start)
    });
    digits.sum::<usize>() - compounds.count()
}
