//! Backups of missing and corrupt records.

use super::*;

#[test]
fn accepted_gap_is_restored_and_reported() {
    for (omitted, incomplete_until_ms, gap) in [(21, Some(NOW_MS), "21-30"), (0, None, "0-20")] {
        let world = Fixture::new();
        let inputs = world.inputs(None, at(), |from| from != omitted);
        let file = world.write(BackupInputs { incomplete_until_ms, ..inputs }).unwrap();
        let restored = run(&world.request(&file, None)).unwrap();
        assert_eq!(restored.missing_records.to_string(), gap);
    }
}

#[test]
fn undetected_corruption_fails_the_backup() {
    let world = Fixture::new();
    let inputs = world.inputs(None, at(), |_| true);
    let (records, path) =
        (inputs.records.clone(), world.path("source").join(&inputs.segments[0].1));
    let mut bytes = fs::read(&path).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    fs::write(path, bytes).unwrap();
    assert_eq!(world.write(inputs).unwrap_err().code(), "E-SEGMENT-DAMAGED");
    assert_eq!(records.unavailable(), [0..=20], "the next backup comes from another node");
}
