//! A progress bar on the terminal's status line.

use std::time::{Duration, Instant};

use super::Terminal;

/// The length of the bar, in characters.
const WIDTH: usize = 24;
const REDRAW_INTERVAL: Duration = Duration::from_millis(100);

/// A progress bar that disappears when it is dropped.
pub(crate) struct ProgressBar<'a> {
    terminal: &'a mut dyn Terminal,
    drawn_at: Option<Instant>,
}

impl<'a> ProgressBar<'a> {
    pub(crate) fn new(terminal: &'a mut dyn Terminal) -> Self {
        Self { terminal, drawn_at: None }
    }

    /// Shows `done` of `total` units of work, followed by `label`, unless the bar was just drawn.
    pub(crate) fn update(&mut self, done: u64, total: u64, label: &str) {
        if self.drawn_at.is_none_or(|at| at.elapsed() >= REDRAW_INTERVAL) {
            self.terminal.show_status(&render(done, total, label));
            self.drawn_at = Some(Instant::now());
        }
    }

    /// Replaces the bar with a message, which also reaches a log.
    pub(crate) fn say(&mut self, message: &str) {
        if self.drawn_at.take().is_some() {
            self.terminal.show_status("");
        }
        self.terminal.say(message);
    }
}

impl Drop for ProgressBar<'_> {
    fn drop(&mut self) {
        if self.drawn_at.is_some() {
            self.terminal.show_status("");
        }
    }
}

fn render(done: u64, total: u64, label: &str) -> String {
    let percent = (u128::from(done.min(total)) * 100).checked_div(total.into()).unwrap_or(100);
    let filled = "#".repeat(percent as usize * WIDTH / 100);
    format!("[{filled:-<WIDTH$}] {percent:>3} % {label}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bar_is_proportional_and_never_overflows() {
        assert_eq!(render(1, 4, "reading"), "[######------------------]  25 % reading");
        for (done, total) in [(4, 4), (5, 4), (0, 0), (u64::MAX, u64::MAX)] {
            assert_eq!(render(done, total, "x"), "[########################] 100 % x");
        }
    }
}
