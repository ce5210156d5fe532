//! Connects the state machine to the node's clock and drill fence.

use std::time::Duration;

use acd::time::LogTime;
use openraft_rt::AsyncRuntime;

use crate::drill::{DrillNews, Fence};
use crate::log_time::LogClock;
use crate::raft::NodeId;
use crate::replica::TimeNews;

/// Returns a callback that updates the log clock from applied entries.
pub(super) fn follow_time<RT: AsyncRuntime>(
    clock: LogClock<RT>,
    node: NodeId,
) -> impl Fn(TimeNews) + Send + Sync + 'static {
    move |news| match news {
        TimeNews::Set(to) => clock.set(to),
        // `leader::Terms` handles this node's own terms.
        TimeNews::Led(leader) if leader.node_id == node => {}
        TimeNews::Led(leader) => clock.term_known(leader),
    }
}

/// Returns a callback that isolates this node when a drill of its site is applied. `own_site` is
/// `None` for an island, which takes no part in drills.
pub(super) fn follow_drills<RT: AsyncRuntime>(
    fence: Fence,
    clock: LogClock<RT>,
    own_site: Option<String>,
) -> impl Fn(DrillNews) + Send + Sync + 'static {
    move |news| match news {
        DrillNews::Begun { drill, site, duration, until } => {
            if own_site.as_deref() == Some(site.as_str()) {
                // Log time lags behind if this node was paused.
                let now = clock.reading().max(LogTime(clock.wall_ms()));
                let left = duration.min(until.since(now));
                fence.raise(drill, Duration::from_millis(left.0));
            }
        }
        DrillNews::Over { drill, applied } => fence.lift(drill, applied),
    }
}
