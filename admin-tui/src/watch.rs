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

use language::tr;
use rustix::termios::tcgetwinsize;
use tokio::runtime::Builder;
use tokio::time::sleep;

use crate::cli::Cli;
use crate::dispatch::dispatch;
use crate::failure::{Answer, ErrorCode, Failure};
use crate::options::Output;
use crate::output::time;
use crate::stop::Stop;
use crate::terminal::StandardTerminal;

/// Assumed height of a terminal that does not report its size.
const DEFAULT_ROWS: u16 = 24;

/// How results are displayed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Screen {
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
    pause: Duration,
    screen: Screen,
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
    let mut view = WatchView::new(screen, cli.options.output);
    let cli = std::sync::Arc::new(cli);
    let watched = runtime.block_on(async {
        let stop = Stop::listen().map_err(system)?;
        loop {
            let asked = cli.clone();
            let read = tokio::task::spawn_blocking(move || {
                // Reads print nothing before their result.
                dispatch(&asked, &mut StandardTerminal, &mut io::sink())
            });
            let answer = tokio::select! {
                biased;
                () = stop.asked() => break,
                answer = read => answer,
            };
            let answer = answer.map_err(|error| system(io::Error::other(error)))?;
            match answer {
                Err(failure) if view.is_empty() && failure.code.exit_code() == 2 => {
                    return Err(failure);
                }
                answer => view.take(answer, now_ms()),
            }
            match view.show(rows(), out, err) {
                Err(error) if error.kind() == ErrorKind::BrokenPipe => break,
                shown => shown.map_err(|error| {
                    Failure::new(
                        ErrorCode::Output,
                        tr!("output-write-failed"),
                        error.to_string(),
                        tr!("output-write-failed-remedy"),
                    )
                })?,
            }
            tokio::select! {
                biased;
                () = stop.asked() => break,
                () = sleep(pause) => {}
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

/// The latest result and any error since.
struct WatchView {
    screen: Screen,
    output: Output,
    /// The latest result.
    text: Option<String>,
    /// The timestamped error since the latest result.
    trouble: Option<String>,
    /// Whether anything has been shown.
    drawn: bool,
}

impl WatchView {
    fn new(screen: Screen, output: Output) -> Self {
        // JSON results are never overwritten, since every one matters.
        let screen = if output == Output::Json { Screen::Appended } else { screen };
        Self { screen, output, text: None, trouble: None, drawn: false }
    }

    fn is_empty(&self) -> bool {
        self.text.is_none()
    }

    /// Records a result. After a failure, the previous result stays on screen with the error.
    fn take(&mut self, answer: Result<Answer, Failure>, now_ms: u64) {
        let failure = match answer {
            Ok(Answer { text, failure }) => {
                self.text = Some(text);
                failure
            }
            Err(failure) => {
                if self.screen == Screen::Appended {
                    // The previous result was already printed.
                    self.text = None;
                }
                Some(failure)
            }
        };
        self.trouble = failure.map(|failure| format!("{}: {failure}", time(now_ms)));
    }

    fn show(&mut self, rows: u16, out: &mut impl Write, err: &mut impl Write) -> io::Result<()> {
        match self.screen {
            Screen::Redrawn => self.redraw(rows, out),
            Screen::Appended => self.append(out, err),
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
        if let Some(trouble) = &self.trouble {
            // Fails only if stderr is closed.
            let _ = writeln!(err, "{trouble}");
        }
        Ok(())
    }

    /// Overwrites the previous output from the top left, erasing the rest of each line and
    /// everything below. Nothing is cleared in advance, to avoid flicker.
    fn redraw(&mut self, rows: u16, out: &mut impl Write) -> io::Result<()> {
        let rows = usize::from(rows.max(2));
        let trouble: Vec<&str> = self.trouble.iter().flat_map(|trouble| trouble.lines()).collect();
        let text: Vec<&str> = self.text.iter().flat_map(|text| text.lines()).collect();
        // Reserve the last row for the cursor, and one for the hidden line count.
        let room = (rows - 1).saturating_sub(trouble.len());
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
        let lines = text.into_iter().take(shown).chain(more.as_deref()).chain(trouble);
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

    fn answer(text: &str) -> Result<Answer, Failure> {
        Ok(Answer::from(text.to_owned()))
    }

    fn trouble() -> Result<Answer, Failure> {
        Err(Failure::new(
            ErrorCode::Unavailable,
            "the cluster does not answer",
            "nobody is there",
            "wait",
        ))
    }

    /// Returns what the view writes to stdout and stderr.
    fn shown(view: &mut WatchView, rows: u16) -> (String, String) {
        let (mut out, mut err) = (Vec::new(), Vec::new());
        view.show(rows, &mut out, &mut err).expect("memory");
        let text = |bytes| String::from_utf8(bytes).expect("UTF-8");
        (text(out), text(err))
    }

    #[test]
    fn redraw_overwrites_without_clearing_first() {
        let mut view = WatchView::new(Screen::Redrawn, Output::Table);
        view.take(answer("a\nb\n"), 0);
        shown(&mut view, 10);
        view.take(answer("c\n"), 0);
        let (out, _) = shown(&mut view, 10);
        assert_eq!(out, "\u{1b}[?7l\u{1b}[Hc\u{1b}[K\r\n\u{1b}[J\u{1b}[?7h");
    }

    #[test]
    fn hidden_lines_are_counted() {
        let mut view = WatchView::new(Screen::Redrawn, Output::Table);
        view.take(answer(&"x\n".repeat(30)), 0);
        shown(&mut view, 10);
        let (out, _) = shown(&mut view, 10);
        assert_eq!((out.matches('x').count(), out.matches("\r\n").count()), (8, 9));
        assert!(out.contains("… 22 more lines"), "{out}");
        assert!(!shown(&mut view, 0).0.is_empty(), "a terminal without rows");
    }

    #[test]
    fn last_result_stays_after_failure() {
        let mut view = WatchView::new(Screen::Redrawn, Output::Table);
        view.take(answer("queues\n"), 0);
        view.take(trouble(), 1_801_476_000_000);
        let (out, _) = shown(&mut view, 24);
        assert!(out.contains("queues"), "{out}");
        assert!(out.contains("2027-02-01 10:00:00Z: error E-UNAVAILABLE"), "{out}");
        view.take(answer("queues again\n"), 0);
        assert!(!shown(&mut view, 24).0.contains("E-UNAVAILABLE"));
    }

    #[test]
    fn piped_results_are_appended_with_one_json_per_line() {
        let mut view = WatchView::new(Screen::Appended, Output::Table);
        view.take(answer("a\n"), 0);
        assert_eq!(shown(&mut view, 0).0, "a\n");
        assert_eq!(shown(&mut view, 0).0, "\na\n");
        view.take(trouble(), 0);
        let (out, err) = shown(&mut view, 0);
        assert!(out.is_empty() && err.starts_with("1970-01-01 00:00:00Z: error"), "{out}{err}");

        let mut view = WatchView::new(Screen::Redrawn, Output::Json);
        let document =
            serde_json::json!({ "name": " two  words\n next", "list": [1, { "a": null }] });
        let pretty = serde_json::to_string_pretty(&document).expect("JSON");
        view.take(answer(&format!("{pretty}\n")), 0);
        let (out, _) = shown(&mut view, 0);
        assert_eq!(out.lines().count(), 1);
        assert_eq!(serde_json::from_str::<serde_json::Value>(&out).expect("JSON"), document);
    }
}
