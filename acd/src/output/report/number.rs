//! Drill-down from a report figure to its contacts.
//!
//! Membership is determined by counting the contact, so a figure and its contacts cannot disagree.

use alloc::collections::BTreeMap;
use core::ops::Range;

use super::Sums;
use super::counts::{Attribution, StatsAccumulator};
use crate::config::ServiceTarget;
use crate::event_history::HistoryChunk;
use crate::ids::{AgentId, QueueId, SiteId};
use crate::metrics::{OutgoingCounters, QueueCounters};
use crate::record::ContactRecord;
use crate::time::LogTime;

/// A function that selects one counter from `Sums`.
pub type Counter = fn(&Sums) -> u32;

/// Identifies one figure in a report, such as a queue's abandoned calls on one day, for drilling
/// down to the contacts behind it.
pub struct ReportFigure {
    /// Selects the counter that the figure shows.
    pub counter: Counter,
    /// The queue whose contacts the figure counts, or `None` for all queues.
    pub queue: Option<QueueId>,
    /// The agent whose contacts the figure counts, or `None` for all contacts, including those
    /// without an agent.
    pub agent: Option<AgentId>,
    /// The site whose contacts the figure counts, or `None` for all sites.
    pub site: Option<SiteId>,
    /// The period that the figure covers.
    pub time: Range<LogTime>,
    /// Each queue's service level target, used for contact records that do not store one. Queues
    /// not listed have no target.
    pub targets: BTreeMap<QueueId, ServiceTarget>,
}

impl ReportFigure {
    /// Returns whether a closed contact's record contributes to this figure. Earlier events that
    /// were recorded as history chunks are not considered.
    pub fn counts(&self, record: &ContactRecord) -> bool {
        let mut counting = DrillDownCounter { number: self, is_counted: false };
        counting.count_contact(record);
        counting.is_counted
    }

    /// Returns whether any event in a chunk of a contact's history contributes to this figure.
    #[doc(alias = "counts_history_chunk")]
    pub fn counts_passage(&self, chunk: &HistoryChunk) -> bool {
        let mut counting = DrillDownCounter { number: self, is_counted: false };
        counting.count_passage(chunk);
        counting.is_counted
    }
}

struct DrillDownCounter<'a> {
    number: &'a ReportFigure,
    is_counted: bool,
}

impl DrillDownCounter<'_> {
    fn mark_if_matching(&mut self, attribution: Attribution<'_>, sums: &Sums) {
        let ReportFigure { counter, queue, agent, site, time, targets: _ } = self.number;
        let is_its = time.contains(&attribution.at)
            && queue.as_ref().is_none_or(|queue| queue == attribution.queue)
            && agent.as_ref().is_none_or(|agent| Some(agent) == attribution.agent)
            && site.as_ref().is_none_or(|site| Some(site) == attribution.site);
        self.is_counted |= is_its && counter(sums) > 0;
    }
}

impl StatsAccumulator for DrillDownCounter<'_> {
    fn target(&self, queue: &QueueId) -> ServiceTarget {
        self.number.targets.get(queue).copied().unwrap_or(ServiceTarget::NONE)
    }

    fn count(&mut self, attribution: Attribution<'_>, add: impl Fn(&mut QueueCounters)) {
        let mut sums = Sums::default();
        add(&mut sums.contacts);
        self.mark_if_matching(attribution, &sums);
    }

    fn count_outgoing(
        &mut self,
        attribution: Attribution<'_>,
        add: impl Fn(&mut OutgoingCounters),
    ) {
        let mut sums = Sums::default();
        add(&mut sums.outgoing);
        self.mark_if_matching(attribution, &sums);
    }
}
