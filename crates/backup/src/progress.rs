//! Reports to, and control by, the caller of a long operation.

use crate::Error;

/// Observes an operation, and can stop it. `()` ignores everything.
pub trait Progress {
    /// Receives a localised line about a step or its result.
    fn on_message(&mut self, _text: &str) {}

    /// Receives a localised line about a problem that does not stop the operation.
    fn on_warning(&mut self, text: &str) {
        self.on_message(text);
    }

    /// Receives the number of objects that have been read.
    fn on_step(&mut self, _done: usize, _total: usize) {}

    /// Permits a write of `bytes`, or with 0 the next step. May sleep to throttle the operation.
    ///
    /// # Errors
    ///
    /// An error stops the operation, and leaves the existing backups intact.
    fn admit(&mut self, _bytes: u64) -> Result<(), Error> {
        Ok(())
    }
}

impl Progress for () {}
