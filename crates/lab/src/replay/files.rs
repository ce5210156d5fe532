//! Reads files into one log, detecting their format by content rather than by name.
//!
//! An Asterisk queue log may span many files: rotated, compressed, or one per site. They are read
//! in order of their first timestamps, and lines are numbered as if they were one file.

use std::io::{self, BufRead, BufReader, Cursor, Read};
use std::path::{Path, PathBuf};

use cli::{ErrorCode, Failure};
use encoding_rs::Encoding;
use flate2::bufread::MultiGzDecoder;
use i18n::tr;

use super::calls::queue_log::{LogFormat, QueueLog};
use super::calls::{CallLog, CallLogError};

/// Maximum files per log, enough for a year of daily files. All are open at once, within the usual
/// limit of 1,024 descriptors.
const FILES_MAX: usize = 500;
/// Number of leading bytes used to detect a file's format.
const HEAD_BYTES: u64 = 1 << 16;
/// The gzip magic number.
const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

struct LogFile<'a> {
    path: &'a Path,
    head: Vec<u8>,
    rest: Box<dyn Read>,
    /// The format, if the file is a queue log.
    format: Option<LogFormat>,
}

/// Joins file paths into a list for use in messages.
pub(super) fn list_names(paths: &[PathBuf]) -> String {
    paths.iter().map(|path| path.display().to_string()).collect::<Vec<_>>().join(", ")
}

/// Reads the files at `paths` as one call log, failing if it contains no calls.
pub(super) fn read_log(
    paths: &[PathBuf],
    encoding: Option<&'static Encoding>,
) -> Result<CallLog, Failure> {
    if paths.len() > FILES_MAX {
        return Err(Failure::new(
            ErrorCode::NotACallLog,
            tr!("replay-too-many-files", files = paths.len()),
            tr!("replay-too-many-files-cause", max = FILES_MAX),
            tr!("replay-too-many-files-remedy"),
        ));
    }
    let files: Result<Vec<_>, _> = paths.iter().map(|path| LogFile::open(path, encoding)).collect();
    let log = read(files?, encoding)?;
    if log.calls.is_empty() { Err(no_calls(&list_names(paths), &log)) } else { Ok(log) }
}

impl<'a> LogFile<'a> {
    fn open(path: &'a Path, encoding: Option<&'static Encoding>) -> Result<Self, Failure> {
        let begin = || -> io::Result<(Vec<u8>, Box<dyn Read>)> {
            let mut file = BufReader::new(proto::files::open(path)?);
            let mut rest: Box<dyn Read> = match file.fill_buf()?.starts_with(&GZIP_MAGIC) {
                true => Box::new(MultiGzDecoder::new(file)),
                false => Box::new(file),
            };
            let mut head = Vec::new();
            rest.by_ref().take(HEAD_BYTES).read_to_end(&mut head)?;
            Ok((head, rest))
        };
        let (head, rest) = begin().map_err(|error| unreadable(path, &error))?;
        let format = LogFormat::detect(&head, encoding).map_err(|error| not_a_log(path, &error))?;
        Ok(Self { path, head, rest, format })
    }
}

fn read(
    mut files: Vec<LogFile<'_>>,
    encoding: Option<&'static Encoding>,
) -> Result<CallLog, Failure> {
    // A freshly rotated file is empty.
    if files.iter().any(|file| file.format.is_some()) {
        files.retain(|file| !file.head.is_empty());
    }
    files.sort_by_key(|file| file.format.as_ref().map(LogFormat::first_time));
    let count = files.len();
    let mut queue_log = QueueLog::default();
    for LogFile { path, head, rest, format } in files {
        let input = Cursor::new(head).chain(rest);
        let failed = |error: CallLogError| not_a_log(path, &error);
        match format {
            Some(format) => queue_log.read(input, format, encoding).map_err(failed)?,
            None if count == 1 => return CallLog::read_encoded(input, encoding).map_err(failed),
            None => {
                return Err(Failure::new(
                    ErrorCode::NotACallLog,
                    tr!("replay-file-not-combinable", file = path.display()),
                    tr!("replay-file-not-combinable-cause"),
                    tr!("replay-file-not-combinable-remedy"),
                ));
            }
        }
    }
    Ok(queue_log.finish())
}

fn no_calls(from: &str, log: &CallLog) -> Failure {
    let reasons: Vec<_> = log
        .skipped
        .iter()
        .zip(log.first_skipped.values())
        .map(|((reason, count), line)| {
            tr!("replay-skip-reason", count, reason = reason.slug(), line)
        })
        .collect();
    let lines = log.data_lines;
    let why = match reasons.as_slice() {
        _ if log.queue_log.is_some() => {
            tr!("replay-no-complete-calls", lines)
        }
        [] => tr!("replay-header-only").into(),
        some => {
            let reasons = some.join("; ");
            tr!("replay-no-valid-calls", lines, reasons)
        }
    };
    Failure::new(
        ErrorCode::NoCalls,
        tr!("replay-no-calls", from),
        why,
        tr!("replay-no-calls-remedy"),
    )
}

fn not_a_log(path: &Path, error: &CallLogError) -> Failure {
    if let CallLogError::Io { source, .. } = error {
        return unreadable(path, source);
    }
    Failure::new(
        ErrorCode::NotACallLog,
        tr!("replay-log-unreadable", file = path.display()),
        error.to_string(),
        error.remedy(),
    )
}

fn unreadable(path: &Path, error: &io::Error) -> Failure {
    use io::ErrorKind as Kind;
    let failure = Failure::read_failed(path, error);
    match error.kind() {
        // These errors come from the gzip decoder.
        Kind::InvalidInput | Kind::InvalidData | Kind::UnexpectedEof => Failure {
            why: tr!("replay-gzip-corrupt-cause", error),
            remedy: tr!("replay-gzip-corrupt-remedy").into(),
            ..failure
        },
        _ => failure,
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::io::Write;

    use flate2::Compression;
    use flate2::write::GzEncoder;
    use tempfile::TempDir;
    use test_support::CALL_LOG;

    use super::*;

    const LOG: &str = include_str!("calls/queue_log/examples/queue_log");

    fn gzip(text: &str) -> Vec<u8> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(text.as_bytes()).expect("an in-memory write succeeds");
        encoder.finish().expect("an in-memory write succeeds")
    }

    /// Writes these files to a temporary directory and reads them as one log.
    fn read(files: &[&[u8]]) -> Result<CallLog, Failure> {
        let dir = TempDir::new().expect("a folder");
        let paths: Vec<_> = (0..files.len()).map(|n| dir.path().join(n.to_string())).collect();
        for (path, content) in paths.iter().zip(files) {
            fs::write(path, content).expect("written");
        }
        read_log(&paths, None)
    }

    #[test]
    fn rotated_and_compressed_files_form_one_log() {
        let whole = read(&[LOG.as_bytes()]).expect("a queue log");
        let third = LOG.len() / 3;
        let at = |from: usize| from + LOG[from..].find('\n').expect("a line") + 1;
        let (first, rest) = LOG.split_at(at(third));
        let (second, last) = rest.split_at(at(2 * third) - first.len());
        let parts = [last.as_bytes(), b"", &gzip(second), &gzip(first)];
        assert_eq!(read(&parts).expect("a queue log"), whole);
        // Several gzip members in one file, as produced by `cat`.
        let joined = [gzip(first), gzip(second), gzip(last)].concat();
        assert_eq!(read(&[&joined]).expect("a queue log"), whole);
    }

    #[test]
    fn call_log_may_be_compressed_but_not_combined() {
        let whole = read(&[CALL_LOG.as_bytes()]).expect("a call log");
        assert_eq!(read(&[&gzip(CALL_LOG)]).expect("a call log"), whole);
        for other in [LOG, CALL_LOG] {
            let failure = read(&[CALL_LOG.as_bytes(), other.as_bytes()])
                .expect_err("two different logs are rejected");
            assert_eq!(failure.code, ErrorCode::NotACallLog);
            assert!(failure.why.contains("this is not one"), "{}", failure.why);
        }
    }

    #[test]
    fn unreadable_files_are_described() {
        let whole = gzip(LOG);
        let failure = read(&[&whole[..whole.len() / 2]]).expect_err("truncated input is rejected");
        assert_eq!(failure.code, ErrorCode::FileUnreadable);
        assert!(failure.why.contains("corrupt or truncated"), "{}", failure.why);
        let failure = read(&[b"BZh91AY&SY"]).expect_err("unsupported compression is rejected");
        assert_eq!(failure.why, "it is compressed with bzip2, not a text table");
        let failure = read(&[b"1797752060|NONE|NONE|NONE|QUEUESTART|\n"])
            .expect_err("a log without calls is rejected");
        assert_eq!(failure.code, ErrorCode::NoCalls);
        let paths = vec![PathBuf::from("queue_log"); FILES_MAX + 1];
        assert_eq!(
            read_log(&paths, None).expect_err("the limit is exceeded").code,
            ErrorCode::NotACallLog
        );
    }
}
