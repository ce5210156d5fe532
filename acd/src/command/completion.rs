//! Telephone numbers that the receiving node completed before it proposed a command.

use core::fmt;

use crate::config::PhoneNumber;
use crate::text::Label;

/// The E.164 form of a customer's number, for cases in which libphonenumber's metadata gives a
/// different result from [`NumberPlan::in_full`](crate::config::NumberPlan::in_full).
///
/// That metadata changes between releases, so only the node that receives a command applies it, and
/// the log carries the result next to the command. The command itself is not rewritten, so a retry
/// stays identical whichever node receives it.
#[derive(Clone, PartialEq, Eq)]
pub struct CompletedNumber {
    /// The phone number as it appears in the command.
    pub written: Label,
    /// The E.164 number that replaces `written`, or `None` to keep the number as written.
    pub full: Option<PhoneNumber>,
}

impl fmt::Debug for CompletedNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Personal data must not reach log lines.
        f.debug_struct("CompletedNumber").finish_non_exhaustive()
    }
}
