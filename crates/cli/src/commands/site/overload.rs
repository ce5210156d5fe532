//! The overload verdict of drain, failover and drill plans, derived from the load figures that the
//! plans print.

use i18n::tr;

use super::impact::{ImpactReport, format_load};

/// Returns whether a load exceeds the agents' capacity. A load of `None` means work that no agent
/// can take.
pub(super) fn exceeds_capacity(load: Option<f64>) -> bool {
    load.is_none_or(|load| load > 1.0)
}

/// The work that the agents of the other sites could not handle.
pub(crate) struct Overload {
    /// The overloaded queues and, if overloaded, the centre as a whole, each with its load.
    pub summary: String,
    /// Whether the site's agents matter: they lower the total load, or serve an overloaded queue.
    pub involves_site: bool,
}

impl ImpactReport {
    /// Returns the overload that losing this site would cause, or `None` if neither the centre nor
    /// any affected queue would exceed 100 %.
    ///
    /// The total can exceed 100 % while no queue does, because an agent counts fully in each of
    /// their queues.
    pub(crate) fn overload(&self) -> Option<Overload> {
        let queues = self.queues.iter().filter(|queue| queue.is_understaffed()).map(|queue| {
            // An idle queue has no load, but falls short if it loses its last agent.
            let then = queue.load_then.filter(|then| exceeds_capacity(Some(*then)));
            format!("{} {}", queue.queue, format_load(then))
        });
        let queues: Vec<_> = queues.collect();
        let total = exceeds_capacity(self.load_then)
            .then(|| tr!("site-overload-load", load = format_load(self.load_then)));
        let involves_site = !queues.is_empty() || self.load_then != self.load_now;
        let parts: Vec<_> = total.into_iter().chain(queues).collect();
        (!parts.is_empty()).then(|| Overload { summary: parts.join(", "), involves_site })
    }
}
