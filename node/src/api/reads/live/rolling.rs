//! Encodes the counters of a rolling window.

use acd::codec::queue_counters_to_stored;
use acd::metrics::QueueCounters;
use acd::queue::Queue;
use acd::scope::Scope;
use acd::site::Site;
use proto::api::v1 as api;

use crate::replica::RollingWindow;

pub(super) fn of_queue(window: &RollingWindow, queue: &Queue) -> api::RollingCounters {
    to_wire(window, &window.queue_counters(queue))
}

/// Encodes a site's counters. They cannot be filtered, so they are zero outside `scope`.
pub(super) fn of_site(window: &RollingWindow, scope: &Scope, site: &Site) -> api::RollingCounters {
    if !scope.has_site(site.id()) {
        return to_wire(window, &QueueCounters::default());
    }
    let (handling, available) = window.agent_time(site.id());
    api::RollingCounters {
        handling_ms: handling.0,
        available_ms: available.0,
        ..to_wire(window, &window.site_counters(site))
    }
}

fn to_wire(window: &RollingWindow, counters: &QueueCounters) -> api::RollingCounters {
    api::RollingCounters {
        from_ms: window.start().0,
        window_ms: window.length().0,
        counters: Some(queue_counters_to_stored(counters)),
        handling_ms: 0,
        available_ms: 0,
    }
}
