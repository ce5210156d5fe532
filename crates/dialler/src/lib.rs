//! The campaign dialler and the do-not-call index, without I/O.
//!
//! The leader runs this code outside the state machine, because it reads assets and uses time zone
//! data and floats. It only proposes commands: `acd` enforces the retry rules, the do-not-call list
//! and the abandonment limit.
//!
//! | module | purpose |
//! |---|---|
//! | `list` | the format of list assets; removal of erased customers |
//! | `consent` | whether a row of a list permits a call |
//! | `refusals` | the stored rows that a refusal stops |
//! | `calling_hours`, `number_zones` | calling hours and calendar days; the time zones of a number |
//! | `planner`, `pacing` | which rows to dial next; how many lines |
//! | `promises` | the calling hours of callbacks that agents promise |
//! | `report` | a campaign's progress and activity |
//! | `do_not_call` | the format and the lookup of do-not-call assets |

mod calling_hours;
pub mod consent;
pub mod do_not_call;
pub mod list;
mod number_zones;
mod pacing;
mod planner;
pub mod promises;
pub mod refusals;
mod report;

pub use calling_hours::parse_zone;
pub use number_zones::zones_of_number;
pub use planner::{Planner, Situation};
pub use report::report;
