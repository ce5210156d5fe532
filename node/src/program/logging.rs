//! The log on standard error.
//!
//! A thread of its own writes the lines, so that a node goes on while nobody reads them: the journal waits for its disk,
//! and a terminal for its user. Lines without room are left out, and the log says how many.

use std::io::{self, IsTerminal, Write};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::thread;
use std::time::Duration;

use language::tr;
use serde_json::json;
use tracing_appender::non_blocking::{ErrorCounter, NonBlocking, NonBlockingBuilder, WorkerGuard};
use tracing_subscriber::fmt::format::Writer;
use tracing_subscriber::fmt::time::{FormatTime, SystemTime};
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;

use crate::explain::Explanation;
use crate::panics::contain;

use super::failure::Failure;
use super::json_output;
use super::log_filter::log_filter;
use super::log_throttle::RaftLogThrottle;
use super::{LogFormat, RunOptions};

/// Lines that wait for their reader: an incident makes some hundred a second.
const WAITING_MAX: usize = 8_192;
/// The message about lines that were left out.
const MISSING: &str = "lines are missing here: nobody read the log in time";
/// The longest wait at the end. A file on a busy disk may take a line only after seconds.
const END_WITHIN: Duration = Duration::from_secs(5);

/// The thread that writes the log of this process, until the log ends.
static THREAD: Mutex<Option<Thread>> = Mutex::new(None);

struct Thread {
    /// Tells the thread to end when it is dropped.
    guard: WorkerGuard,
    /// Closed when the thread has written all lines.
    written: Receiver<()>,
}

/// Starts the log of this process. The process must call [`end_log`] before it ends.
pub(super) fn start_logging(options: &RunOptions) -> Result<(), Failure> {
    json_output::select(options.log_format);
    let filter = log_filter(&options.log).map_err(|error| {
        Explanation::new(
            "E-LOG-FILTER",
            tr!("`{text}` is no filter for the log", text = options.log),
            error.to_string(),
            "use a level (error, warn, info, debug, trace), or module=level, with commas between \
             them",
        )
    })?;
    let (writer, thread) = write_elsewhere(io::stderr(), options.log_format, WAITING_MAX);
    *THREAD.lock().unwrap_or_else(PoisonError::into_inner) = Some(thread);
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
        tracing::warn!("filters by spans, in brackets, have no effect");
    }
    Ok(())
}

/// Waits until all lines are written, or for a moment if nobody reads them. Later ones are lost.
pub(super) fn end_log() {
    // Locked until the end, as another thread may be about to end the process, too.
    let mut running = THREAD.lock().unwrap_or_else(PoisonError::into_inner);
    let Some(Thread { guard, written }) = running.take() else { return };
    // If nobody reads, the library may say so on standard output, which may stand still as well, or be closed.
    let tell = move || {
        let _ = contain(|| drop(guard));
    };
    // If the system refuses another thread, this one has done it by now.
    let _ = thread::Builder::new().name("log end".to_owned()).spawn(tell);
    // Nothing is sent.
    let _ = written.recv_timeout(END_WITHIN);
}

/// Starts a thread that writes lines. Up to `waiting_max` lines wait for it.
fn write_elsewhere(
    to: impl Write + Send + 'static,
    format: LogFormat,
    waiting_max: usize,
) -> (NonBlocking, Thread) {
    let left_out = Arc::<OnceLock<ErrorCounter>>::default();
    let (running, written) = channel();
    let lines = Lines { to, format, left_out: left_out.clone(), told: 0, _running: running };
    let thread = NonBlockingBuilder::default().buffered_lines_limit(waiting_max).thread_name("log");
    let (writer, guard) = thread.finish(lines);
    // Nothing else sets it.
    let _ = left_out.set(writer.error_counter());
    (writer, Thread { guard, written })
}

/// Where the thread writes lines, and how many are missing. Nothing is buffered.
struct Lines<W> {
    to: W,
    format: LogFormat,
    /// The number of lines that were left out.
    left_out: Arc<OnceLock<ErrorCounter>>,
    /// The part of them that the log has told of.
    told: usize,
    /// Dropped when the thread ends.
    _running: Sender<()>,
}

impl<W: Write> Write for Lines<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.to.write(bytes)
    }

    /// Called when no line waits, and at the end. The thread would have nobody to tell of an error.
    fn flush(&mut self) -> io::Result<()> {
        let left_out = self.left_out.get().map_or(0, ErrorCounter::dropped_lines);
        if left_out > self.told {
            let line = missing(self.format, left_out - self.told);
            if self.to.write_all(line.as_bytes()).is_ok() {
                self.told = left_out;
            }
        }
        Ok(())
    }
}

/// A line that looks like the others. It cannot go their way, which may be full again, or closed.
fn missing(format: LogFormat, lines: usize) -> String {
    let (mut time, target) = (String::new(), module_path!());
    // Writing to a string cannot fail.
    let _ = SystemTime.format_time(&mut Writer::new(&mut time));
    match format {
        LogFormat::Text => format!("{time}  WARN {target}: {MISSING} lines={lines}\n"),
        LogFormat::Json => {
            let fields = json!({ "message": MISSING, "lines": lines });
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
    fn the_log_says_how_many_lines_nobody_read_in_time() {
        for format in [LogFormat::Text, LogFormat::Json] {
            let (reader, to) = io::pipe().unwrap();
            let (mut log, _thread) = write_elsewhere(to, format, 2);
            // More than a pipe takes: the thread waits for a reader in the middle of it.
            let long = "x".repeat(2 << 20) + "\n";
            log.write_all(long.as_bytes()).unwrap();
            for _ in 0..9 {
                log.write_all(b"short\n").unwrap();
            }

            let mut lines = BufReader::new(reader).lines().map(Result::unwrap);
            let (mut written, mut told) = (0, String::new());
            while !told.contains(MISSING) {
                written += usize::from(!told.is_empty());
                told = lines.next().unwrap();
            }
            assert!((2..=3).contains(&written), "{written}");
            let missing = 10 - written;
            match format {
                LogFormat::Text => assert!(told.ends_with(&format!(" lines={missing}")), "{told}"),
                LogFormat::Json => {
                    let told: Value = serde_json::from_str(&told).unwrap();
                    assert_eq!(told["fields"]["lines"], missing);
                }
            }
        }
    }
}
