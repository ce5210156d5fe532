//! Silences passages of finished recordings.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::ops::Range;
use std::path::Path;
use std::time::UNIX_EPOCH;

use acd::features::prompts::wav;

/// The size of Asterisk's recordings: 16-bit samples at 8 kHz.
const PCM_BYTES_PER_MS: usize = 16;

/// A passage of a recording, in milliseconds from its start. It may extend beyond the end.
pub type Passage = Range<u64>;

/// Returns the bytes of `passage` within audio of `length` bytes.
pub fn byte_range(passage: &Passage, bytes_per_ms: usize, length: usize) -> Range<usize> {
    let offset = |ms: u64| ms.saturating_mul(bytes_per_ms as u64).min(length as u64) as usize;
    offset(passage.start)..offset(passage.end)
}

/// Returns how much shorter the finished recording `name` is than the time between `started_ms` and
/// its last write, or `None` if the file cannot be read. An overloaded Asterisk drops audio.
pub fn dropped_audio_ms(dir: &Path, name: &str, started_ms: u64) -> Option<u64> {
    let metadata = dir.join(format!("{name}.wav")).metadata().ok()?;
    let ended_ms = metadata.modified().ok()?.duration_since(UNIX_EPOCH).ok()?.as_millis() as u64;
    let bytes = metadata.len().saturating_sub(wav::HEADER_BYTES as u64);
    Some(ended_ms.saturating_sub(started_ms + bytes / PCM_BYTES_PER_MS as u64))
}

/// Overwrites `passages` of the recording `name` in `dir` with silence. Idempotent.
pub fn silence_file(dir: &Path, name: &str, passages: &[Passage]) -> io::Result<()> {
    let mut file = File::options().write(true).open(dir.join(format!("{name}.wav")))?;
    let metadata = file.metadata()?;
    let length = (metadata.len() as usize).saturating_sub(wav::HEADER_BYTES);
    for passage in passages {
        let bytes = byte_range(passage, PCM_BYTES_PER_MS, length);
        file.seek(SeekFrom::Start((wav::HEADER_BYTES + bytes.start) as u64))?;
        io::copy(&mut io::repeat(0).take(bytes.len() as u64), &mut file)?;
    }
    // Retention counts from this time. Only the file's owner may set it; otherwise the file is kept
    // a little longer.
    let _ = metadata.modified().and_then(|at| file.set_modified(at));
    file.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dropped_audio_is_the_files_shortfall() {
        let dir = tempfile::tempdir().expect("a directory");
        let file = File::create(dir.path().join("a.wav")).expect("writable");
        file.set_len((wav::HEADER_BYTES + 7_000 * PCM_BYTES_PER_MS) as u64).expect("writable");
        file.set_modified(UNIX_EPOCH + std::time::Duration::from_secs(60)).expect("writable");
        assert_eq!(dropped_audio_ms(dir.path(), "a", 50_000), Some(3_000));
        assert_eq!(dropped_audio_ms(dir.path(), "a", 54_000), Some(0));
    }

    #[test]
    fn only_the_passages_are_silenced() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join("a.wav");
        std::fs::write(&path, wav::encode(&[7; 32])).expect("writable");
        silence_file(dir.path(), "a", &[1..2, 3..u64::MAX, 50..60]).expect("writable");
        let expected = wav::encode(&[[7; 8], [0; 8], [7; 8], [0; 8]].concat());
        assert_eq!(std::fs::read(&path).expect("readable"), expected);
    }
}
