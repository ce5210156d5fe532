//! Leader tasks: time, terms, failure detection, membership, leader placement, alarms, drills and
//! upgrades.

mod alarms;
mod bootstrap;
mod campaign;
mod clock_check;
mod drill;
mod drill_schedule;
mod failure_detector;
mod holders;
mod leadership;
mod membership;
mod pulse;
mod quorum;
mod sites;
mod tasks;
mod term;
mod timetable_extension;
mod upgrade;

pub(crate) use holders::HolderReports;
pub(crate) use leadership::LINK_TRANSFER_DELAY;
pub use leadership::{Leadership, TransferOutcome};
pub use pulse::Pulse;
pub use quorum::last_quorum_response;
pub use tasks::LeaderTasks;
pub use term::{TermProgress, TermStarter};
pub(crate) use timetable_extension::time_zone;
pub use upgrade::MemberRelease;
