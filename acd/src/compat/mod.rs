//! Shims that keep released public names working. They are re-exported at their released paths, and
//! nothing else in the workspace uses them.

#[macro_use]
mod aliases;
mod methods;
#[doc(hidden)]
pub mod sorting;

#[deprecated(since = "0.1.5", note = "renamed to `assertion`")]
pub use crate::assertion as voucher;
#[deprecated(since = "0.1.5", note = "renamed to `audit_log`")]
pub use crate::audit_log as trail;
#[deprecated(since = "0.1.5", note = "renamed to `customer_id`")]
pub use crate::customer_id as naming;
#[deprecated(since = "0.1.5", note = "renamed to `event_history`")]
pub use crate::event_history as way;

/// Re-exports of [`alarm`](crate::alarm) and [`elevation`](crate::elevation).
pub mod duty {
    pub use crate::alarm::*;
    pub use crate::elevation::*;
}
/// The [`dedup`](crate::dedup) module, which detects retried requests and
/// re-enqueued contacts.
pub use crate::dedup as memory;
