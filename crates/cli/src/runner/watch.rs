//! `--watch`: repeats a read until Ctrl-C.
//!
//! ```text
//! read (on a thread, since a node may hang) → show → pause → read …
//!        Ctrl-C is safe at any point, because reads change nothing
//! ```
//!
//! On a terminal, each result replaces the previous one. Otherwise results are appended, with one
//! line per JSON result.

use std::io::{self, ErrorKind, Write};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use i18n::tr;
use rustix::termios::tcgetwinsize;
use tokio::runtime::Builder;
use tokio::time::sleep;

use super::dispatch::dispatch;
use crate::commands::Cli;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::output::format::Output;
use crate::output::time;
use crate::process::StopSignals;
use crate::terminal::StandardTerminal;

/// Assumed height of a terminal that does not report its size.
const DEFAULT_ROWS: u16 = 24;

/// How `--watch` displays successive results.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DisplayMode {
    /// On a terminal, each result replaces the previous one.
    Redrawn,
    /// In a file or pipe, results are appended.
    Appended,
}

/// Repeats a read until Ctrl-C or until the output is closed.
///
/// # Errors
///
/// Fails if the first run ends in a usage error, which would recur every time.
pub(crate) fn watch(
    cli: Cli,
    interval: Duration,
    mode: DisplayMode,
    out: &mut impl Write,
    err: &mut impl Write,
) -> Result<(), Failure> {
    let system = |error: io::Error| {
        Failure::new(
            ErrorCode::System,
            tr!("watch-start-failed"),
            tr!("watch-start-failed-cause", error),
            tr!("thread-spawn-failed-remedy"),
        )
    };
    let runtime =
        Builder::new_multi_thread().worker_threads(1).enable_all().build().map_err(system)?;
    let mut view = WatchView::new(mode, cli.options.output);
    let cli = std::sync::Arc::new(cli);
    let watched = runtime.block_on(async {
        let stop = StopSignals::listen().map_err(system)?;
        loop {
            let command = cli.clone();
            let read = tokio::task::spawn_blocking(move || {
                // Reads print nothing before their result.
                dispatch(&command, &mut StandardTerminal, &mut io::sink())
            });
            let answer = tokio::select! {
                biased;
                () = stop.requested() => break,
                answer = read => answer,
            };
            let answer = answer.map_err(|error| system(io::Error::other(error)))?;
            match answer {
                Err(failure) if view.is_empty() && failure.code.exit_code() == 2 => {
                    return Err(failure);
                }
                answer => view.record(answer, now_ms()),
            }
            match view.show(rows(), out, err) {
                Err(error) if error.kind() == ErrorKind::BrokenPipe => break,
                shown => shown.map_err(|error| Failure::output_failed(&error))?,
            }
            tokio::select! {
                biased;
                () = stop.requested() => break,
                () = sleep(interval) => {}
            }
        }
        Ok(())
    });
    // Do not wait for a hung read; it has no side effects.
    runtime.shutdown_background();
    watched
}

fn now_ms() -> u64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH);
    // Clamp a pre-1970 clock to the epoch.
    now.map_or(0, |now| now.as_millis() as u64)
}

fn rows() -> u16 {
    tcgetwinsize(io::stdout())
        .map(|size| size.ws_row)
        .ok()
        .filter(|rows| *rows > 0)
        .unwrap_or(DEFAULT_ROWS)
}

/// The latest result of a `--watch` command, and any error since.
struct WatchView {
    mode: DisplayMode,
    output: Output,
    /// The latest result.
    text: Option<String>,
    /// The timestamped error since the latest result.
    last_error: Option<String>,
    /// Whether anything has been shown.
    drawn: bool,
}

impl WatchView {
    fn new(mode: DisplayMode, output: Output) -> Self {
        // JSON results are never overwritten, since every one matters.
        let mode = if output == Output::Json { DisplayMode::Appended } else { mode };
        Self { mode, output, text: None, last_error: None, drawn: false }
    }

    fn is_empty(&self) -> bool {
        self.text.is_none()
    }

    /// Records a result. After a failure, the previous result stays on screen with the error.
    fn record(&mut self, result: Result<CommandOutput, Failure>, now_ms: u64) {
        let failure = match result {
            Ok(CommandOutput { text, failure }) => {
                self.text = Some(text);
                failure
            }
            Err(failure) => {
                if self.mode == DisplayMode::Appended {
                    // The previous result was already printed.
                    self.text = None;
                }
                Some(failure)
            }
        };
        self.last_error = failure.map(|failure| format!("{}: {failure}", time(now_ms)));
    }

    fn show(&mut self, rows: u16, out: &mut impl Write, err: &mut impl Write) -> io::Result<()> {
        match self.mode {
            DisplayMode::Redrawn => self.redraw(rows, out),
            DisplayMode::Appended => self.append(out, err),
        }
    }

    fn append(&mut self, out: &mut impl Write, err: &mut impl Write) -> io::Result<()> {
        if let Some(text) = &self.text {
            match self.output {
                // Newlines in strings are escaped, so leading whitespace is never part of a string.
                Output::Json => {
                    let line: String = text.lines().map(str::trim_start).collect();
                    writeln!(out, "{line}")?;
                }
                Output::Table | Output::Markdown => {
                    let gap = if self.drawn { "\n" } else { "" };
                    write!(out, "{gap}{text}")?;
                }
            }
            out.flush()?;
            self.drawn = true;
        }
        if let Some(error) = &self.last_error {
            // Fails only if stderr is closed.
            let _ = writeln!(err, "{error}");
        }
        Ok(())
    }

    /// Overwrites the previous output from the top left, erasing the rest of each line and
    /// everything below. Nothing is cleared in advance, to avoid flicker.
    fn redraw(&mut self, rows: u16, out: &mut impl Write) -> io::Result<()> {
        let rows = usize::from(rows.max(2));
        let error: Vec<&str> = self.last_error.iter().flat_map(|error| error.lines()).collect();
        let text: Vec<&str> = self.text.iter().flat_map(|text| text.lines()).collect();
        // Reserve the last row for the cursor, and one for the hidden line count.
        let room = (rows - 1).saturating_sub(error.len());
        let more = match text.len() > room {
            true => Some(tr!("watch-more-lines", hidden = text.len() - room.saturating_sub(1))),
            false => None,
        };
        let shown = if more.is_some() { room.saturating_sub(1) } else { text.len() };
        let mut frame = String::new();
        if !self.drawn {
            // Push earlier output into the scrollback.
            frame.push_str(&"\n".repeat(rows));
            self.drawn = true;
        }
        // Disable wrapping, so that long lines are clipped.
        frame.push_str("\u{1b}[?7l\u{1b}[H");
        let lines = text.into_iter().take(shown).chain(more.as_deref()).chain(error);
        for line in lines.take(rows - 1) {
            frame.push_str(line);
            frame.push_str("\u{1b}[K\r\n");
        }
        frame.push_str("\u{1b}[J\u{1b}[?7h");
        out.write_all(frame.as_bytes())?;
        out.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn answer(text: &str) -> Result<CommandOutput, Failure> {
        Ok(CommandOutput::from(text.to_owned()))
    }

    fn failed_read() -> Result<CommandOutput, Failure> {
        Err(Failure::new(
            ErrorCode::Unavailable,
            "the cluster does not answer",
            "nobody is there",
            "wait",
        ))
    }

    /// Returns what the view writes to stdout and stderr.
    fn capture_output(view: &mut WatchView, rows: u16) -> (String, String) {
        let (mut out, mut err) = (Vec::new(), Vec::new());
        view.show(rows, &mut out, &mut err).expect("memory");
        let text = |bytes| String::from_utf8(bytes).expect("UTF-8");
        (text(out), text(err))
    }

    #[test]
    fn redraw_overwrites_without_clearing_first() {
        let mut view = WatchView::new(DisplayMode::Redrawn, Output::Table);
        view.record(answer("a\nb\n"), 0);
        capture_output(&mut view, 10);
        view.record(answer("c\n"), 0);
        let (out, _) = capture_output(&mut view, 10);
        assert_eq!(out, "\u{1b}[?7l\u{1b}[Hc\u{1b}[K\r\n\u{1b}[J\u{1b}[?7h");
    }

    #[test]
    fn hidden_lines_are_counted() {
        let mut view = WatchView::new(DisplayMode::Redrawn, Output::Table);
        view.record(answer(&"x\n".repeat(30)), 0);
        capture_output(&mut view, 10);
        let (out, _) = capture_output(&mut view, 10);
        assert_eq!((out.matches('x').count(), out.matches("\r\n").count()), (8, 9));
        assert!(out.contains("… 22 more lines"), "{out}");
        assert!(!capture_output(&mut view, 0).0.is_empty(), "a terminal without rows");
    }

    #[test]
    fn last_result_stays_after_failure() {
        let mut view = WatchView::new(DisplayMode::Redrawn, Output::Table);
        view.record(answer("queues\n"), 0);
        view.record(failed_read(), 1_801_476_000_000);
        let (out, _) = capture_output(&mut view, 24);
        assert!(out.contains("queues"), "{out}");
        assert!(out.contains("2027-02-01 10:00:00Z: error E-UNAVAILABLE"), "{out}");
        view.record(answer("queues again\n"), 0);
        assert!(!capture_output(&mut view, 24).0.contains("E-UNAVAILABLE"));
    }

    #[test]
    fn piped_results_are_appended_with_one_json_per_line() {
        let mut view = WatchView::new(DisplayMode::Appended, Output::Table);
        view.record(answer("a\n"), 0);
        assert_eq!(capture_output(&mut view, 0).0, "a\n");
        assert_eq!(capture_output(&mut view, 0).0, "\na\n");
        view.record(failed_read(), 0);
        let (out, err) = capture_output(&mut view, 0);
        assert!(out.is_empty() && err.starts_with("1970-01-01 00:00:00Z: error"), "{out}{err}");

        let mut view = WatchView::new(DisplayMode::Redrawn, Output::Json);
        let document =
            serde_json::json!({ "name": " two  words\n next", "list": [1, { "a": null }] });
        let pretty = serde_json::to_string_pretty(&document).expect("JSON");
        view.record(answer(&format!("{pretty}\n")), 0);
        let (out, _) = capture_output(&mut view, 0);
        assert_eq!(out.lines().count(), 1);
        assert_eq!(serde_json::from_str::<serde_json::Value>(&out).expect("JSON"), document);
    }
}
