//! Fault injection for drills: the nodes of the chosen city cut themselves off, and return.
//!
//! ```text
//! DrillStarted applied ─▶ the fence is up: connections are cut, calls refused, nobody is called
//!                            │ its time is over, by this node's own clock
//!                            ├ a member says that the drill is over (`EndDrill`)
//!                            └ the end of the drill is applied
//!                         ◀─ the fence is down: the node dials and answers as after a broken line
//! ```
//!
//! Raft on this node continues without being heard, as behind a broken link, and nothing needs a
//! restart. Each check of the fence compares its end with the clock, so the fence comes down even
//! if a task fails.

mod fence;
pub(crate) mod island_service;

pub use fence::{ActiveFence, Fence};

use acd::Centre;
use acd::drill::Phase;
use acd::event::Event;
use acd::ids::{DrillId, SiteId};
use acd::time::{LogTime, Millis};

use crate::raft::LogId;

/// News of a drill in the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DrillNews {
    /// From now on, a city counts as lost.
    Begun {
        drill: DrillId,
        site: SiteId,
        /// The longest duration.
        duration: Millis,
        until: LogTime,
    },
    /// The simulated failure has ended.
    Over { drill: DrillId, applied: Option<LogId> },
}

impl DrillNews {
    /// Reads an event. None: it is not about a drill.
    pub fn of(event: &Event, applied: LogId) -> Option<Self> {
        match event {
            Event::DrillStarted { drill, site, duration, until } => Some(Self::Begun {
                drill: *drill,
                site: site.clone(),
                duration: *duration,
                until: *until,
            }),
            Event::DrillAborted { drill } | Event::DrillEnded { drill } => {
                Some(Self::Over { drill: *drill, applied: Some(applied) })
            }
            _ => None,
        }
    }

    /// Reads a restored state.
    pub fn in_state(centre: &Centre, applied: Option<LogId>) -> Option<Self> {
        let drill = centre.drills().last()?;
        Some(match drill.phase(centre.now()) {
            Phase::Failing => Self::Begun {
                drill: drill.id,
                site: drill.site().clone(),
                duration: drill.plan.duration,
                until: drill.until,
            },
            Phase::Recovering | Phase::Over => Self::Over { drill: drill.id, applied },
        })
    }
}
