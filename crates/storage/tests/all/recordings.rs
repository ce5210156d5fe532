//! The recording store on a real directory.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use proto::stored::v1::Speaker::{self, Agent, Customer, Unspecified};
use proto::stored::v1::{RecordingPart, RecordingTranscript, TranscriptSegment};
use storage::recordings::{PartEntry, PartKey, Phrase, RecordingStore, TranscriptQuery};

fn audio() -> Vec<u8> {
    (0..150_000_u32).map(|at| (at % 251) as u8).collect()
}

fn transcript(lines: &[(Speaker, &str)]) -> RecordingTranscript {
    let segment = |&(speaker, text): &(Speaker, &str)| TranscriptSegment {
        speaker: speaker.into(),
        text: text.into(),
        ..Default::default()
    };
    RecordingTranscript { segments: lines.iter().map(segment).collect(), ..Default::default() }
}

fn insert(
    store: &RecordingStore,
    started_ms: u64,
    audio: &[u8],
    transcript: Option<RecordingTranscript>,
) -> PartKey {
    let part = RecordingPart {
        contact: "pbx/1".into(),
        started_ms,
        queue: "billing".into(),
        reference: "kyiv:1".into(),
        bytes: audio.len() as u64,
        ..Default::default()
    };
    let mut writer = store.create_audio().unwrap();
    audio.chunks(40_000).for_each(|chunk| writer.write(chunk).unwrap());
    store.insert(part.clone(), writer, transcript).unwrap();
    PartEntry::new(&part).unwrap().key
}

/// Returns the sorted paths of the files in the subdirectories of `root`.
fn files(root: &Path) -> Vec<PathBuf> {
    let list = |dir: PathBuf| fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path());
    let mut paths: Vec<_> = list(root.into()).flat_map(list).collect();
    paths.sort();
    paths
}

fn flip_last_bit(path: &Path) {
    let mut content = fs::read(path).unwrap();
    *content.last_mut().unwrap() ^= 1;
    fs::write(path, content).unwrap();
}

fn query(text: &str, speaker: Speaker) -> TranscriptQuery {
    let phrase = Phrase::new(text).unwrap();
    TranscriptQuery { phrase, speaker, period_ms: 0..u64::MAX, before: None, limit: 200 }
}

#[test]
fn first_audio_and_transcript_survive_reopening_until_removed() {
    let (dir, audio) = (tempfile::tempdir().unwrap(), audio());
    let store = RecordingStore::open(dir.path()).unwrap();
    let key = insert(&store, 1, &audio, None);
    insert(&store, 1, b"other", None);
    let text = transcript(&[(Agent, "Hello")]);
    store.put_transcript(&key, text.clone()).unwrap();
    store.put_transcript(&key, transcript(&[])).unwrap();

    let store = RecordingStore::open(dir.path()).unwrap();
    assert_eq!(store.usage(), (1, 150_000));
    assert_eq!(store.metadata(&key).unwrap().transcript.as_ref(), Some(&text));
    for (offset, length, expected) in [
        (0, u64::MAX, 0..150_000),
        (65_535, 2, 65_535..65_537),
        (149_999, 10, 149_999..150_000),
        (7, 0, 0..0),
        (u64::MAX, 1, 0..0),
    ] {
        assert_eq!(store.read_audio(&key, offset, length).unwrap().1, audio[expected]);
    }

    store.remove(&key).unwrap();
    assert_eq!(store.put_transcript(&key, text).unwrap_err().kind(), ErrorKind::NotFound);
    assert_eq!((store.usage(), files(dir.path())), ((0, 0), Vec::new()));
}

#[test]
fn corrupt_audio_is_withheld_until_replaced() {
    let (dir, audio) = (tempfile::tempdir().unwrap(), audio());
    let store = RecordingStore::open(dir.path()).unwrap();
    let key = insert(&store, 1, &audio, None);
    flip_last_bit(&files(dir.path())[1]);
    assert_eq!(store.read_audio(&key, 140_000, 1).unwrap_err().kind(), ErrorKind::InvalidData);
    assert!(store.get(&key).unwrap().is_damaged);
    assert_eq!(store.read_audio(&key, 0, 9).unwrap().1, audio[..9], "other blocks stay readable");
    insert(&store, 1, &audio, None);
    assert_eq!(store.read_audio(&key, 0, u64::MAX).unwrap().1, audio);
}

#[test]
fn opening_deletes_incomplete_parts_but_not_foreign_files() {
    let dir = tempfile::tempdir().unwrap();
    let store = RecordingStore::open(dir.path()).unwrap();
    for started_ms in 1..=4 {
        insert(&store, started_ms, b"audio", None);
    }
    let foreign = dir.path().join("day-0/greeting.wav");
    fs::write(&foreign, "").unwrap();
    // Each part's metadata sorts before its audio.
    let paths = files(dir.path());
    fs::remove_file(&paths[0]).unwrap();
    fs::remove_file(&paths[3]).unwrap();
    flip_last_bit(&paths[4]);
    let _interrupted = store.create_audio().unwrap();

    assert_eq!(RecordingStore::open(dir.path()).unwrap().usage(), (1, 5));
    assert_eq!(files(dir.path()), paths[6..]);
    assert!(foreign.exists());
}

#[test]
fn search_matches_beginnings_of_one_sides_consecutive_words() {
    let dir = tempfile::tempdir().unwrap();
    let store = RecordingStore::open(dir.path()).unwrap();
    let lines = [
        (Customer, "I'm cancelling"),
        (Agent, "Yes?"),
        (Customer, "my contract, today."),
        (Agent, "Зв’язок ПОГАНИЙ. Счёт оплачен"),
    ];
    insert(&store, 1, b"", Some(transcript(&lines)));
    insert(&store, 2, b"", Some(transcript(&[])));
    for (text, speaker, line) in [
        ("Cancel my contr", Customer, Some(0)),
        ("contract today", Unspecified, Some(2)),
        ("y", Agent, Some(1)),
        ("звʼязок поган", Agent, Some(3)),
        ("счет", Unspecified, Some(3)),
        ("contract", Agent, None),
        ("cancelling yes", Unspecified, None),
        ("cancelling contract", Unspecified, None),
        ("tract", Unspecified, None),
    ] {
        let hits = store.search(&query(text, speaker), |_| true, || false).unwrap().hits;
        let found = hits.first().map(|hit| hit.segments[0].text.as_str());
        assert_eq!(found, line.map(|line: usize| lines[line].1), "{text}");
    }
    let mono = transcript(&[(Unspecified, "Hello")]);
    assert_eq!(Phrase::new("hello").unwrap().find(&mono, Agent), [0]);
    assert!(Phrase::new("*** ?").is_none());
}

#[test]
fn overdue_search_continues_on_the_next_page() {
    let dir = tempfile::tempdir().unwrap();
    let store = RecordingStore::open(dir.path()).unwrap();
    for started_ms in 0..105 {
        insert(&store, started_ms, b"", Some(transcript(&[(Agent, "refund")])));
    }
    let query = TranscriptQuery { period_ms: 1..104, ..query("refund", Agent) };
    let first = store.search(&query, |_| true, || true).unwrap();
    let query = TranscriptQuery { before: first.next, ..query };
    let second = store.search(&query, |_| true, || true).unwrap();
    assert_eq!((first.hits.len(), second.next), (100, None));
    let hits = first.hits.into_iter().chain(second.hits);
    assert!(hits.map(|hit| hit.part.unwrap().started_ms).eq((1..104).rev()));
}
