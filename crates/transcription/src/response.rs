//! Parses the `verbose_json` and `json` response formats into timed words. The untimed text of
//! `json` is spread evenly over the audio.

use serde::Deserialize;

/// Longer words, as in scripts without spaces, are split. This bounds the size of a segment.
const WORD_CHARS_MAX: usize = 40;
/// The most characters accepted for a window. Fast speech has about 700.
const WINDOW_CHARS_MAX: usize = 4_000;

/// A recognised word with its punctuation. Times are relative to the request's audio, and never
/// decrease.
pub(crate) struct TimedWord {
    pub text: String,
    pub start_ms: usize,
    pub end_ms: usize,
}

impl TimedWord {
    pub fn is_sentence_end(&self) -> bool {
        self.text.ends_with(['.', '?', '!', '…'])
    }
}

#[derive(Deserialize)]
struct VerboseJson {
    text: String,
    segments: Option<Vec<TimedText>>,
}

/// A segment, or a word or token of a segment. Times are in seconds.
#[derive(Deserialize)]
struct TimedText {
    #[serde(alias = "word")]
    text: String,
    start: Option<f64>,
    end: Option<f64>,
    words: Option<Vec<TimedText>>,
}

impl TimedText {
    /// Returns the segment's tokens if they are timed and spell its text, or else the segment.
    /// Tokens that split a UTF-8 sequence do not spell the text.
    fn finest_spans(&self) -> &[Self] {
        let tokens = self.words.as_deref().unwrap_or_default();
        let is_usable = tokens.iter().all(|token| token.start.is_some() && token.end.is_some())
            && tokens.iter().flat_map(|token| token.text.chars()).eq(self.text.chars());
        if is_usable { tokens } else { std::slice::from_ref(self) }
    }
}

/// Parses the response for `duration_ms` of audio. Returns `None` if it is malformed: the parser's
/// error could quote unmasked text.
pub(crate) fn parse_words(body: &[u8], duration_ms: usize) -> Option<Vec<TimedWord>> {
    let VerboseJson { text, segments } =
        serde_json::from_str(&String::from_utf8_lossy(body)).ok()?;
    let segments = segments
        .filter(|segments| !segments.is_empty())
        .unwrap_or_else(|| vec![TimedText { text, start: None, end: None, words: None }]);
    let mut characters = time_characters(&segments, duration_ms);
    characters.truncate(WINDOW_CHARS_MAX);
    blank_annotations(&mut characters);
    let words = characters
        .split(|(character, _)| character.is_whitespace() || character.is_control())
        .flat_map(|word| word.chunks(WORD_CHARS_MAX))
        .map(|word| TimedWord {
            text: word.iter().map(|(character, _)| character).collect(),
            start_ms: word[0].1,
            end_ms: word[word.len() - 1].1,
        });
    Some(words.collect())
}

/// Joins the segments, and interpolates each character's time in milliseconds.
fn time_characters(segments: &[TimedText], duration_ms: usize) -> Vec<(char, usize)> {
    // whisper.cpp may end a segment within a word, so only a leading space begins a new word. Some
    // servers trim every segment instead.
    let is_trimmed = !segments.iter().any(|segment| segment.text.starts_with(' '));
    let to_ms = |seconds: f64| (seconds * 1_000.0) as usize;
    let (mut characters, mut end) = (Vec::new(), 0);
    for segment in segments {
        if is_trimmed {
            characters.push((' ', end));
        }
        for span in segment.finest_spans() {
            let start = span.start.map_or(end, to_ms).clamp(end, duration_ms);
            end = span.end.map_or(duration_ms, to_ms).clamp(start, duration_ms);
            let steps = span.text.chars().count().max(2) - 1;
            let times = (0..=steps).map(|step| start + (end - start) * step / steps);
            characters.extend(span.text.chars().zip(times));
        }
    }
    characters
}

/// Replaces annotations such as `[BLANK_AUDIO]` with spaces.
fn blank_annotations(characters: &mut [(char, usize)]) {
    for piece in characters.split_inclusive_mut(|(character, _)| *character == ']') {
        if matches!(piece.last(), Some((']', _)))
            && let Some(start) = piece.iter().rposition(|(character, _)| *character == '[')
        {
            piece[start..].iter_mut().for_each(|(character, _)| *character = ' ');
        }
    }
}
