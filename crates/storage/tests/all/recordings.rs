//! The recording store on a real directory.

use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use proto::stored::v1::Speaker::{self, Agent, Customer, Unspecified};
use proto::stored::v1::{
    RecordingAttribution, RecordingPart, RecordingTranscript, TranscriptSegment,
};
use storage::recordings::{PartEntry, PartKey, PartName, Phrase, RecordingStore, TranscriptQuery};

/// Opens a store, and waits for its index.
pub fn open(dir: &Path) -> RecordingStore {
    let store = RecordingStore::open(dir).unwrap();
    while store.index_step() {}
    store
}

pub fn all_parts(store: &RecordingStore) -> Vec<PartEntry> {
    let entries = store.hours().into_iter().flat_map(|hour| store.entries(hour));
    entries.map(|entry| PartEntry::clone(&entry)).collect()
}

pub fn usage(store: &RecordingStore) -> (u64, u64) {
    (store.totals().parts, store.totals().bytes)
}

fn audio() -> Vec<u8> {
    (0..150_000_u32).map(|at| (at % 251) as u8).collect()
}

pub fn transcript(lines: &[(Speaker, &str)]) -> RecordingTranscript {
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

/// Returns the sorted paths of the files in the subdirectories of `root`, except the index.
fn files(root: &Path) -> Vec<PathBuf> {
    let list = |dir: PathBuf| fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path());
    let mut paths: Vec<_> =
        list(root.into()).filter(|dir| !dir.ends_with("index")).flat_map(list).collect();
    paths.sort();
    paths
}

pub fn flip_last_bit(path: &Path) {
    let mut content = fs::read(path).unwrap();
    *content.last_mut().unwrap() ^= 1;
    fs::write(path, content).unwrap();
}

pub fn query(text: &str, speaker: Speaker) -> TranscriptQuery {
    let phrase = Phrase::new(text).unwrap();
    TranscriptQuery { phrase, speaker, period_ms: 0..u64::MAX, before: None, limit: 200 }
}

#[test]
fn first_audio_and_transcript_survive_reopening_until_removed() {
    let (dir, audio) = (tempfile::tempdir().unwrap(), audio());
    let store = open(dir.path());
    let key = insert(&store, 1, &audio, None);
    insert(&store, 1, b"other", None);
    let text = transcript(&[(Agent, "Hello")]);
    store.put_transcript(&key, text.clone()).unwrap();
    store.put_transcript(&key, transcript(&[])).unwrap();

    drop(store);
    let store = open(dir.path());
    assert_eq!(usage(&store), (1, 150_000));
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
    assert_eq!((usage(&store), files(dir.path())), ((0, 0), Vec::new()));
}

#[test]
fn corrupt_audio_is_withheld_until_replaced() {
    let (dir, audio) = (tempfile::tempdir().unwrap(), audio());
    let store = open(dir.path());
    let key = insert(&store, 1, &audio, None);
    flip_last_bit(&files(dir.path())[1]);
    assert_eq!(store.read_audio(&key, 140_000, 1).unwrap_err().kind(), ErrorKind::InvalidData);
    assert!(store.get(&key).unwrap().is_damaged);
    assert_eq!(store.read_audio(&key, 0, 9).unwrap().1, audio[..9], "other blocks stay readable");
    insert(&store, 1, &audio, None);
    assert_eq!(store.read_audio(&key, 0, u64::MAX).unwrap().1, audio);
}

#[test]
fn opening_quarantines_damaged_parts_until_repaired_or_removed() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(dir.path());
    let keys = [1, 2, 3, 4, 5, 6].map(|started_ms| insert(&store, started_ms, b"audio", None));
    let foreign = dir.path().join("day-0/greeting.wav");
    fs::write(&foreign, "").unwrap();
    // Each part's metadata sorts before its audio.
    let paths = files(dir.path());
    fs::remove_file(&paths[0]).unwrap();
    fs::remove_file(&paths[3]).unwrap();
    flip_last_bit(&paths[4]);
    fs::copy(&paths[10], &paths[6]).unwrap();
    fs::write(&paths[9], "au").unwrap();
    let damaged = files(dir.path());
    let _interrupted = store.create_audio().unwrap();

    drop(store);
    let store = open(dir.path());
    store.recheck();
    assert_eq!((store.quarantined_count(), files(dir.path())), (5, damaged));
    assert_eq!(store.orphans(), [keys[0].name(), keys[3].name()]);
    assert_eq!(store.reference(&keys[2]).unwrap().as_str(), "kyiv:1");

    for key in &keys[..3] {
        insert(&store, key.started_ms, b"audio", None);
        store.remove_orphan(key.name()).unwrap();
        assert_eq!(store.read_audio(key, 0, 5).unwrap().1, b"audio"[..]);
    }
    store.remove_orphan(keys[3].name()).unwrap();
    keys.iter().for_each(|key| store.remove(key).unwrap());
    assert_eq!((store.quarantined_count(), files(dir.path())), (0, vec![foreign]));
}

#[test]
fn no_flipped_bit_or_truncation_of_metadata_loses_the_audio() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(dir.path());
    let name = insert(&store, 1, b"audio", Some(transcript(&[(Agent, "Hello")]))).name();
    assert_eq!(PartName::parse(&name.to_string()), Some(name));
    assert_eq!(PartName::parse(&format!("+{name}")), None);
    let paths = files(dir.path());
    let intact = fs::read(&paths[0]).unwrap();
    store.checkpoint().unwrap();
    let flipped = (0..8 * intact.len()).map(|bit| {
        let mut content = intact.clone();
        content[bit / 8] ^= 1 << (bit % 8);
        content
    });
    let truncated = (0..intact.len()).map(|length| intact[..length].to_vec());
    for (content, number) in flipped.chain(truncated).zip(1..) {
        fs::write(&paths[0], content).unwrap();
        // The day is indexed again, as after a restore.
        let time = SystemTime::UNIX_EPOCH + Duration::from_secs(number);
        File::open(dir.path().join("day-0")).unwrap().set_modified(time).unwrap();
        store.recheck();
        assert!(store.index_step() && store.is_complete());
        assert_eq!(store.quarantined_count(), 1);
        assert_eq!(files(dir.path()), paths);
    }
}

#[test]
fn io_error_affects_only_its_parts_and_only_while_it_lasts() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(dir.path());
    let keys = [1, 2, 86_400_000].map(|started_ms| insert(&store, started_ms, b"audio", None));
    let unreadable = [files(dir.path()).remove(0), dir.path().join("day-1")];
    for path in &unreadable {
        fs::rename(path, path.with_extension("aside")).unwrap();
        std::os::unix::fs::symlink(path, path).unwrap();
    }
    drop(store);
    let store = open(dir.path());
    let status = || (usage(&store).0, store.quarantined_count(), store.is_unreadable());
    assert_eq!(status(), (1, 1, true));

    for path in &unreadable {
        fs::remove_file(path).unwrap();
        fs::rename(path.with_extension("aside"), path).unwrap();
    }
    store.recheck();
    while store.index_step() {}
    assert_eq!(status(), (3, 0, false));
    assert!(keys.iter().all(|key| store.read_audio(key, 0, 5).is_ok()));
}

#[test]
fn quarantine_survives_reopening_and_repair_keeps_transcript_and_attribution() {
    let (dir, text) = (tempfile::tempdir().unwrap(), transcript(&[(Agent, "Hello")]));
    let store = open(dir.path());
    let key = insert(&store, 1, b"audio", Some(text.clone()));
    flip_last_bit(&files(dir.path())[1]);
    store.read_audio(&key, 0, 5).unwrap_err();
    let attribution = RecordingAttribution { expires_ms: Some(9), customer: None };
    store.put_attribution(&key, attribution.clone()).unwrap();

    drop(store);
    let store = open(dir.path());
    assert_eq!(store.quarantined_count(), 1);
    insert(&store, 1, b"audio", None);
    let repaired = store.metadata(&key).unwrap();
    assert_eq!((repaired.transcript, repaired.attribution), (Some(text), Some(attribution)));
    drop(store);
    assert_eq!(open(dir.path()).quarantined_count(), 0);
}

#[test]
fn search_matches_beginnings_of_one_sides_consecutive_words() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(dir.path());
    let lines = [
        (Customer, "I'm cancelling"),
        (Agent, "Yes?"),
        (Customer, "my contract, today."),
        (Agent, "Зв’язок ПОГАНИЙ. Счёт оплачен"),
    ];
    insert(&store, 1, b"", Some(transcript(&lines)));
    insert(&store, 2, b"", Some(transcript(&[])));
    store.allow_personal_data(true);
    store.checkpoint().unwrap();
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
    let store = open(dir.path());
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
