//! Leader tasks: time, terms, failure detection, membership, leader placement, alarms, drills and
//! upgrades.

mod alarms;
mod clock_check;
mod drill;
mod duties;
mod failure_detector;
mod founding;
mod hours;
mod leadership;
mod membership;
mod pulse;
mod quorum;
mod sites;
mod term;
mod upgrade;

pub use duties::LeaderTasks;
pub(crate) use hours::time_zone;
pub use leadership::{Leadership, Transferred};
pub use pulse::Pulse;
pub use quorum::last_answer;
pub use term::{Progress, Terms};
pub use upgrade::MemberRelease;
