//! Logging to standard error.
//!
//! A dedicated thread writes the lines, so that the node keeps running when the reader blocks, as
//! the journal does on its disk or a terminal on its user. Lines that overflow the buffer are
//! dropped, and their number is logged.

use std::io::{self, IsTerminal, Write};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::thread;
use std::time::Duration;

use i18n::tr;
use serde_json::json;
use storage::panics::contain_panic;
use tracing_appender::non_blocking::{ErrorCounter, NonBlocking, NonBlockingBuilder, WorkerGuard};
use tracing_subscriber::fmt::format::Writer;
use tracing_subscriber::fmt::time::{FormatTime, SystemTime};
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;

use super::arguments::{LogFormat, RunOptions};
use super::failure::Failure;
use super::json_output;
use super::log_filter::parse_log_filter;
use super::log_throttle::RaftLogThrottle;
use crate::explain::Explanation;

/// Capacity of the log buffer, in lines. An incident produces a few hundred lines per second.
const BUFFER_LINES_MAX: usize = 8_192;
/// The warning logged when log lines were dropped because the buffer was full.
const DROPPED_LINES_MESSAGE: &str = "log lines dropped: the log reader was too slow";
/// Maximum time to wait for the final flush of log output. On a busy disk, writing a line can take
/// seconds.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(5);

/// The log writer thread, until logging ends.
static WRITER_THREAD: Mutex<Option<LogWriterThread>> = Mutex::new(None);

struct LogWriterThread {
    /// Stops the log writer thread when dropped.
    guard: WorkerGuard,
    /// A channel that disconnects once the log writer thread has written all lines.
    written: Receiver<()>,
}

/// Initialises logging. The process must call [`flush_log`] before exiting.
pub(super) fn start_logging(options: &RunOptions) -> Result<(), Failure> {
    json_output::set_output_format(options.log_format);
    let filter = parse_log_filter(&options.log).map_err(|error| {
        Explanation::new(
            "E-LOG-FILTER",
            tr!("log-filter-invalid", text = options.log),
            error.to_string(),
            "use a comma-separated list of levels (error, warn, info, debug, trace) or \
             module=level pairs",
        )
    })?;
    let (writer, thread) = spawn_log_writer(io::stderr(), options.log_format, BUFFER_LINES_MAX);
    *WRITER_THREAD.lock().unwrap_or_else(PoisonError::into_inner) = Some(thread);
    let throttle = RaftLogThrottle::new(&filter);
    let log = tracing_subscriber::registry().with(filter).with(throttle);
    let lines = tracing_subscriber::fmt::layer().with_writer(writer);
    let is_dumb = std::env::var_os("TERM").is_some_and(|term| term == "dumb");
    match options.log_format {
        LogFormat::Text => {
            log.with(lines.with_ansi(io::stderr().is_terminal() && !is_dumb)).init();
        }
        LogFormat::Json => log.with(lines.json()).init(),
    }
    if options.log.contains('[') {
        tracing::warn!("span filters (in brackets) are not supported and have no effect");
    }
    Ok(())
}

/// Flushes the log, giving up after a timeout if the reader is blocked. Later lines are lost.
pub(super) fn flush_log() {
    // Hold the lock throughout, since another thread may also be about to exit the process.
    let mut running = WRITER_THREAD.lock().unwrap_or_else(PoisonError::into_inner);
    let Some(LogWriterThread { guard, written }) = running.take() else { return };
    // If the reader is blocked, dropping the guard may print to standard output, which may itself
    // be blocked or closed.
    let notify = move || {
        let _ = contain_panic(|| drop(guard));
    };
    // If the spawn fails, the closure and its guard are dropped on this thread instead.
    let _ = thread::Builder::new().name("log end".to_owned()).spawn(notify);
    // Nothing is ever sent: this waits for the disconnect.
    let _ = written.recv_timeout(FLUSH_TIMEOUT);
}

/// Spawns the log writer thread, with a buffer of `capacity` lines.
fn spawn_log_writer(
    output: impl Write + Send + 'static,
    format: LogFormat,
    capacity: usize,
) -> (NonBlocking, LogWriterThread) {
    let left_out = Arc::<OnceLock<ErrorCounter>>::default();
    let (running, written) = channel();
    let lines =
        LogOutput { to: output, format, dropped: left_out.clone(), reported: 0, _running: running };
    let thread = NonBlockingBuilder::default().buffered_lines_limit(capacity).thread_name("log");
    let (writer, guard) = thread.finish(lines);
    // Cannot fail: this is the only place that sets it.
    let _ = left_out.set(writer.error_counter());
    (writer, LogWriterThread { guard, written })
}

/// The writer thread's unbuffered output, which also reports dropped lines.
struct LogOutput<W> {
    to: W,
    format: LogFormat,
    /// Total number of log lines dropped because the buffer was full.
    dropped: Arc<OnceLock<ErrorCounter>>,
    /// Number of dropped log lines for which a warning has already been written.
    reported: usize,
    /// Dropped when the log writer thread exits, which signals that all lines have been written.
    _running: Sender<()>,
}

impl<W: Write> Write for LogOutput<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.to.write(bytes)
    }

    /// Reports any newly dropped log lines. Called when the buffer is empty and at shutdown. Errors
    /// are ignored, as there is nowhere to report them.
    fn flush(&mut self) -> io::Result<()> {
        let left_out = self.dropped.get().map_or(0, ErrorCounter::dropped_lines);
        if left_out > self.reported {
            let line = format_dropped(self.format, left_out - self.reported);
            if self.to.write_all(line.as_bytes()).is_ok() {
                self.reported = left_out;
            }
        }
        Ok(())
    }
}

/// Formats the dropped-lines warning like a regular log line. It bypasses the buffer, which may be
/// full again or closed.
fn format_dropped(format: LogFormat, lines: usize) -> String {
    let (mut time, target) = (String::new(), module_path!());
    // Writing to a string cannot fail.
    let _ = SystemTime.format_time(&mut Writer::new(&mut time));
    match format {
        LogFormat::Text => {
            format!("{time}  WARN {target}: {DROPPED_LINES_MESSAGE} lines={lines}\n")
        }
        LogFormat::Json => {
            let fields = json!({ "message": DROPPED_LINES_MESSAGE, "lines": lines });
            let line =
                json!({ "timestamp": time, "level": "WARN", "fields": fields, "target": target });
            format!("{line}\n")
        }
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader};

    use serde_json::Value;

    use super::*;

    #[test]
    fn log_reports_number_of_dropped_lines() {
        for format in [LogFormat::Text, LogFormat::Json] {
            let (reader, to) = io::pipe().unwrap();
            let (mut log, _thread) = spawn_log_writer(to, format, 2);
            // Exceeds the pipe capacity, so the writer thread blocks mid-line.
            let long = "x".repeat(2 << 20) + "\n";
            log.write_all(long.as_bytes()).unwrap();
            for _ in 0..9 {
                log.write_all(b"short\n").unwrap();
            }

            let mut lines = BufReader::new(reader).lines().map(Result::unwrap);
            let (mut written, mut report) = (0, String::new());
            while !report.contains(DROPPED_LINES_MESSAGE) {
                written += usize::from(!report.is_empty());
                report = lines.next().unwrap();
            }
            assert!((2..=3).contains(&written), "{written}");
            let missing = 10 - written;
            match format {
                LogFormat::Text => {
                    assert!(report.ends_with(&format!(" lines={missing}")), "{report}")
                }
                LogFormat::Json => {
                    let report: Value = serde_json::from_str(&report).unwrap();
                    assert_eq!(report["fields"]["lines"], missing);
                }
            }
        }
    }
}
