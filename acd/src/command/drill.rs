//! Commands for failure drills.

use alloc::vec::Vec;

use crate::drill::{DrillPlan, LogCheck};
use crate::ids::{DrillId, Revision};
use crate::text::Label;

/// A drill command, sent by an operator or the leader.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DrillCommand {
    /// Starts a drill in which a site counts as lost, including to its own nodes. The reply
    /// contains the drill's id.
    Start {
        /// The failure to rehearse, its duration and its stop conditions.
        plan: DrillPlan,
        /// Expected revision of the site, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Starts a drill in which a site is partitioned. Its ingresses reach only its own nodes, so it
    /// runs in island mode.
    Isolate {
        /// The failure to rehearse, its duration and its stop conditions.
        plan: DrillPlan,
        /// Expected revision of the site, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Ends the failure phase early. Sent by an operator, or by the leader if the drill must not
    /// continue.
    Abort {
        /// The drill to abort.
        drill: DrillId,
        /// The reason for aborting the drill, for its report.
        why: Label,
    },
    /// Finalises the report of a drill whose failure phase has ended. Sent by the leader.
    End {
        /// The drill to finalise.
        drill: DrillId,
        /// Comparisons of the drilled nodes' Raft logs, as of the failure, with the cluster's log.
        /// Sorted by node; at most [`DRILL_LOGS_MAX`](crate::limits::DRILL_LOGS_MAX).
        logs: Vec<LogCheck>,
    },
}
