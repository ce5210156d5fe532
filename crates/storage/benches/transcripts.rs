//! Benchmarks transcript search on one holder, with a warm and a cold page cache.
//!
//! Each transcript has 600 Cyrillic pseudo-words, as in a four-minute call, drawn from 20,000 by
//! Zipf's law. Searches run to their end, without the time limit that a node sets for a page.
//!
//! `cargo bench -p quorumcall-storage --bench transcripts -- [transcripts]`

#![allow(clippy::disallowed_methods, reason = "a benchmark runs on this machine's clocks")]

use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::time::{Duration, Instant};

use proto::stored::v1::{RecordingPart, RecordingTranscript, Speaker, TranscriptSegment};
use rustix::fs::{Advice, fadvise};
use storage::recordings::{Phrase, RecordingStore, TranscriptQuery};
use xxhash_rust::xxh3::xxh3_64_with_seed;

const VOCABULARY: u64 = 20_000;
const SEGMENTS: u64 = 50;
const WORDS_PER_SEGMENT: u64 = 12;
/// The target for a search that can use the index, which needs at least three letters.
const INDEXED_SEARCH_MAX: Duration = Duration::from_secs(2);

fn random(seed: u64, draw: u64) -> u64 {
    xxh3_64_with_seed(&draw.to_le_bytes(), seed)
}

/// Returns the word of a frequency rank. Frequent words are short.
fn word(rank: u64) -> String {
    let alphabets = ["бвгдзклмнпрстч", "аеиіоу"].map(|it| it.chars().collect::<Vec<_>>());
    let letter = |at: u64| {
        let alphabet = &alphabets[at as usize % 2];
        alphabet[random(rank, at) as usize % alphabet.len()]
    };
    (0..2 + u64::from((rank + 1).ilog2()) / 2).map(letter).collect()
}

fn transcript(call: u64, words: &[String]) -> RecordingTranscript {
    let draw = |at: u64| {
        let uniform = (random(call, at) >> 32) as f64 / 2_f64.powi(32);
        words[(VOCABULARY as f64).powf(uniform) as usize - 1].as_str()
    };
    let segments = (0..SEGMENTS).map(|segment| {
        let text = (0..WORDS_PER_SEGMENT).map(|at| draw(segment * WORDS_PER_SEGMENT + at));
        TranscriptSegment {
            speaker: [Speaker::Agent, Speaker::Customer][segment as usize % 2].into(),
            start_ms: segment * 4_800,
            end_ms: (segment + 1) * 4_800,
            text: text.collect::<Vec<_>>().join(" "),
        }
    });
    RecordingTranscript { language: "uk".into(), segments: segments.collect(), failed: false }
}

fn evict_from_page_cache(root: &Path) -> io::Result<()> {
    if root.is_dir() {
        return fs::read_dir(root)?.try_for_each(|entry| evict_from_page_cache(&entry?.path()));
    }
    Ok(fadvise(File::open(root)?, 0, None, Advice::DontNeed)?)
}

fn main() -> io::Result<()> {
    let count = std::env::args().find_map(|argument| argument.parse().ok()).unwrap_or(100_000);
    let (dir, words) = (tempfile::tempdir()?, (0..VOCABULARY).map(word).collect::<Vec<_>>());
    let store = RecordingStore::open(dir.path())?;
    store.allow_personal_data(true);
    for call in 0..count {
        let part = RecordingPart {
            contact: format!("pbx1-1797746878.{call}"),
            started_ms: call * 8_640,
            queue: "billing".into(),
            reference: format!("kyiv:{call}"),
            ..Default::default()
        };
        store.insert(part, store.create_audio()?, Some(transcript(call, &words)))?;
    }
    store.checkpoint()?;
    drop(store);
    evict_from_page_cache(dir.path())?;
    let started = Instant::now();
    let store = RecordingStore::open(dir.path())?;
    println!("{count} transcripts, opened cold in {:.1?}", started.elapsed());

    let phrase = |ranks: &[u64]| ranks.iter().map(|rank| word(*rank) + " ").collect::<String>();
    for (name, text) in [
        ("frequent word", phrase(&[100])),
        ("rare word", phrase(&[19_000])),
        ("absent word", "відшкодування".to_owned()),
        ("absent word of 3 letters", "щоб".to_owned()),
        ("rare phrase of frequent words", phrase(&[20, 30, 40])),
        ("absent word of 2 letters (reads every file)", "щю".to_owned()),
    ] {
        let query = TranscriptQuery {
            phrase: Phrase::new(&text).expect("the text has words"),
            speaker: Speaker::Unspecified,
            period_ms: 0..u64::MAX,
            before: None,
            limit: 50,
        };
        evict_from_page_cache(dir.path())?;
        for cache in ["cold", "warm"] {
            let started = Instant::now();
            let hits = store.search(&query, |_| true, || false)?.hits.len();
            let elapsed = started.elapsed();
            println!("{name}, {cache}: {hits} hits in {elapsed:.1?}");
            assert!(text.chars().count() < 3 || elapsed <= INDEXED_SEARCH_MAX);
        }
    }
    Ok(())
}
