//! Shows an archive's progress on the terminal.

use backup::Progress;

use crate::terminal::Terminal;
use crate::text::sanitise;

pub(super) struct TerminalProgress<'a>(pub &'a mut dyn Terminal);

impl Progress for TerminalProgress<'_> {
    fn on_message(&mut self, text: &str) {
        // A message may quote the storage's response.
        self.0.say(&sanitise(text));
    }

    fn on_step(&mut self, done: usize, total: usize) {
        self.0.progress(done, total);
    }
}
