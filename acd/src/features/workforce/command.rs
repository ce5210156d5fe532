//! Workforce commands.

use alloc::boxed::Box;

use proto::stored::v1::{AutomaticMove, SchedulePart};

use crate::ids::{QueueId, Revision};
use crate::time::Millis;

/// A command that imports a schedule, changes a queue's routing temporarily, or starts, assesses or
/// reverts an automatic move. Each command about a move carries its whole record, so that each audit
/// entry has the prediction.
#[derive(Clone, Debug, PartialEq)]
pub enum WorkforceCommand {
    /// Uploads a part of a schedule. The last part applies the whole upload atomically.
    ImportSchedule {
        /// The part.
        part: Box<SchedulePart>,
    },
    /// Moves agents within the guard rails.
    StartMove {
        /// The next id, the queue, the agents and the prediction.
        record: Box<AutomaticMove>,
    },
    /// Records the measured outcome of a move.
    AssessMove {
        /// The move, with its measured service levels.
        record: Box<AutomaticMove>,
    },
    /// Returns the agents of a move to their own queues.
    RevertMove {
        /// The move.
        record: Box<AutomaticMove>,
    },
    /// Widens a queue's routing temporarily.
    Reroute {
        /// The queue.
        queue: QueueId,
        /// The queue whose agents also get the waiting contacts. If `None`, the contacts are offered
        /// to all sites immediately instead.
        helper: Option<QueueId>,
        /// How long the change lasts.
        duration: Millis,
        /// The expected revision of the queue, or `None` for any revision.
        expected: Option<Revision>,
    },
    /// Ends a queue's temporary routing change.
    RestoreRouting {
        /// The queue.
        queue: QueueId,
    },
}
