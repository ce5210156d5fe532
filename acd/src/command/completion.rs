//! Telephone numbers that the receiving node completed before it proposed a command.

use core::fmt;

use crate::config::PhoneNumber;
use crate::text::Label;

/// The E.164 form of a customer's number, where libphonenumber's data gives another result than
/// [`NumberPlan::in_full`](crate::config::NumberPlan::in_full).
///
/// That data changes between releases, so one node applies it and the log carries the result. The command itself is not
/// rewritten: a retry stays identical whichever node receives it.
#[derive(Clone, PartialEq, Eq)]
pub struct CompletedNumber {
    /// The number as the command has it.
    pub written: Label,
    /// The number to use instead. `None` keeps it as written.
    pub full: Option<PhoneNumber>,
}

impl fmt::Debug for CompletedNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Personal data must not reach log lines.
        f.debug_struct("CompletedNumber").finish_non_exhaustive()
    }
}
