//! Gating, packing and alignment.

use audio::g711::BYTES_PER_MS;
use proto::stored::v1::Speaker;
use serde_json::{Value, json};

use super::{NOISE, SPEECH, channel};
use crate::gate::find_utterances;
use crate::response::parse_words;
use crate::window::{SpeechWindow, WINDOW_MS_MAX};

#[test]
fn silence_noise_and_clicks_are_not_speech() {
    for levels in [
        &[][..],
        &[(0, 5_000)],
        &[(0, 5_000), (NOISE, 5_000)],
        &[(NOISE, 2_000), (SPEECH, 40), (NOISE, 2_000)],
    ] {
        assert!(find_utterances(&channel(levels)).is_empty(), "{levels:?}");
    }
}

#[test]
fn only_long_pauses_end_an_utterance() {
    let levels = [(SPEECH, 400), (NOISE, 400), (SPEECH, 200), (NOISE, 4_000), (SPEECH, 200)];
    assert_eq!(find_utterances(&channel(&levels)), [0..1_160, 4_840..5_200]);
}

#[test]
fn monologue_is_split_at_pauses_without_losing_audio() {
    let audio = channel(&[(SPEECH, 25_000), (NOISE, 100), (SPEECH, 64_900)]);
    let windows = SpeechWindow::pack(find_utterances(&audio));
    let lengths: Vec<_> =
        windows.iter().map(|it| it.samples(&audio).len() / BYTES_PER_MS).collect();
    assert_eq!((lengths[0], lengths.iter().sum()), (25_000, 90_000));
    assert!(lengths.iter().all(|ms| *ms <= WINDOW_MS_MAX), "{lengths:?}");
}

/// Aligns a response with two utterances a minute apart. Returns each segment's second and text.
fn align(text: &str, segments: Value) -> Vec<String> {
    let body = json!({ "text": text, "segments": segments }).to_string();
    let words = parse_words(body.as_bytes(), 6_500).expect("a valid response");
    let windows = SpeechWindow::pack(vec![10_000..13_000, 70_000..73_000]);
    let segments = windows[0].align(&words, Speaker::Agent);
    assert!(segments.iter().all(|it| it.start_ms <= it.end_ms && it.text.len() <= 4_096));
    segments.iter().map(|it| format!("{} {}", it.start_ms / 1_000, it.text)).collect()
}

#[test]
fn sentences_return_to_their_utterances() {
    let expected = ["10 Good morning.", "70 I want a refund now."];
    let split_word = json!([
        { "start": 0, "end": 5, "text": " Good morning. I want a ref" },
        { "start": 5, "end": 6.5, "text": "und now. [door closes]" },
    ]);
    assert_eq!(align("", split_word), expected);
    let trimmed = json!([
        { "start": 0, "end": 3, "text": "Good morning.", "words": null },
        { "start": 3, "end": 6.5, "text": "I want a refund now." },
    ]);
    assert_eq!(align("", trimmed), expected);
    assert_eq!(align("Good morning. I want a refund now.", Value::Null), expected);
}

#[test]
fn token_times_are_used_if_the_tokens_are_intact() {
    let response = |token: &str| {
        json!([{ "start": 0, "end": 3, "text": " Дякую.", "words": [
            { "start": 5, "end": 5.5, "word": " Дя" }, { "start": 5.5, "end": 6, "word": token },
        ]}])
    };
    assert_eq!(align("", response("кую.")), ["71 Дякую."]);
    assert_eq!(align("", response("\u{fffd}ую.")), ["10 Дякую."]);
}

#[test]
fn impossible_times_and_endless_words_are_bounded() {
    let segments = json!([
        { "start": -4, "end": -9, "text": " Early." },
        { "start": 1e300, "end": 2, "text": " Late." },
    ]);
    assert_eq!(align("", segments), ["10 Early.", "73 Late."]);
    assert!(align(&"𐐀".repeat(100_000), Value::Null).concat().len() < 20_000);
}
