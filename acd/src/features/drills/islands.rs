//! Adds the service on a drilled site's island to the drill's report. Since feature level 5.
//!
//! The island does not know when the drill ends. So the cluster counts the island's contacts from
//! their histories as it merges them, each wait in the phase of the drill in which it ended.

use crate::apply::contacts::history::service_target;
use crate::channel::Channel;
use crate::contact::{Contact, Stage};
use crate::drill::Drill;
use crate::event::{OfferEnd, OverflowCause};
use crate::event_history::{HistoryEntry, HistoryEvent, SimpleEvent};
use crate::ids::QueueId;
use crate::island::Island;
use crate::level;
use crate::metrics::QueueCounters;
use crate::queue::Queue;
use crate::record::ContactRecord;
use crate::state::centre::Centre;
use crate::table::Table;
use crate::time::LogTime;

/// The history of an open or closed contact that is being merged from an island into the cluster.
struct MergedHistory<'a> {
    arrived: LogTime,
    channel: Channel,
    /// The contact's last queue. Waits are attributed to it until `events` names a queue, since the
    /// enqueue event may be in an earlier history chunk.
    queue: &'a QueueId,
    events: &'a [HistoryEntry],
    /// The time at which the contact was last answered according to the cluster's own copy. The
    /// cluster has already counted answers up to that time.
    last_counted_answer: Option<LogTime>,
}

impl Centre {
    /// Adds a contact that was closed on an island to the report of the running drill, if the
    /// island began during that drill. `copy` is the cluster's outdated version of the contact.
    pub(super) fn count_merged_record(
        &mut self,
        island: &Island,
        record: &ContactRecord,
        copy: Option<&Contact>,
    ) {
        let is_counted =
            self.supports_level(level::ISLAND_DRILL_REPORTS) && record.consult_of.is_none();
        let Some(drill) = drill_of(&mut self.features.drills.recent, island).filter(|_| is_counted)
        else {
            return;
        };
        let ContactRecord { arrived, channel, ref queue, ref way, .. } = *record;
        let last_counted_answer = copy.and_then(|copy| copy.answered);
        MergedHistory { arrived, channel, queue, events: way, last_counted_answer }.count(
            drill,
            &self.queues,
            self.feature_level,
        );
        let is_inbound = channel != Channel::Outgoing || record.transfers > 0;
        if is_inbound && record.agent.is_none() {
            let waited = record.closed.since(record.entered_queue);
            let target = service_target(&self.queues, queue, channel, self.feature_level);
            count_in_phase(drill, record.closed, |counters| {
                counters.count_unanswered_close(record.outcome, waited, target);
                counters.count_if_queue_closed(record.outcome);
            });
        }
    }

    /// Adds the completed waits of a contact that is still open when its island is merged to the
    /// report of the running drill. `copy` is the cluster's outdated version of the contact.
    pub(super) fn count_merged_contact(
        &mut self,
        island: &Island,
        contact: &Contact,
        copy: Option<&Contact>,
    ) {
        let is_counted =
            self.supports_level(level::ISLAND_DRILL_REPORTS) && contact.consult_of().is_none();
        let Some(drill) = drill_of(&mut self.features.drills.recent, island).filter(|_| is_counted)
        else {
            return;
        };
        let history = MergedHistory {
            arrived: contact.arrived,
            channel: contact.channel,
            queue: self.queues.get(contact.queue).id(),
            events: contact.way.entries(),
            last_counted_answer: copy.and_then(|copy| copy.answered),
        };
        history.count(drill, &self.queues, self.feature_level);
        // It will count as resumed when its connector claims it.
        let is_stranded = |contact: &Contact| matches!(contact.stage, Stage::Stranded { .. });
        if is_stranded(contact) && !copy.is_some_and(is_stranded) {
            drill.facts.stranded = drill.facts.stranded.saturating_add(1);
        }
    }
}

impl MergedHistory<'_> {
    /// Adds the contact's waits that ended with an answer or an overflow to the drill's counters.
    fn count(&self, drill: &mut Drill, queues: &Table<Queue>, feature_level: u32) {
        let (mut queue, mut entered) = (self.queue, self.arrived);
        // An outgoing call waits only after a transfer.
        let mut is_inbound = self.channel != Channel::Outgoing;
        let mut is_talking = false;
        for event in self.events {
            let at = self.arrived.plus(event.after);
            let waited = at.since(entered);
            match &event.what {
                HistoryEvent::Offered { .. } => is_talking = false,
                HistoryEvent::Plain(SimpleEvent::Connected) => is_talking = true,
                _ => {}
            }
            match &event.what {
                HistoryEvent::OfferEnded(OfferEnd::IngressLost) if is_talking => entered = at,
                HistoryEvent::Enqueued(to) => (queue, entered) = (to, at),
                HistoryEvent::Transferred(to) => (queue, entered, is_inbound) = (to, at, true),
                HistoryEvent::Overflowed { to, cause } => {
                    let was_closed = *cause == OverflowCause::Closed;
                    count_in_phase(drill, at, |counters| {
                        counters.count_overflowed(waited, was_closed)
                    });
                    (queue, entered) = (to, at);
                }
                HistoryEvent::Plain(SimpleEvent::Due) => entered = at,
                HistoryEvent::Plain(SimpleEvent::Connected)
                    if is_inbound && Some(at) > self.last_counted_answer =>
                {
                    let target = service_target(queues, queue, self.channel, feature_level).within;
                    count_in_phase(drill, at, |counters| counters.count_answered(waited, target));
                }
                _ => {}
            }
        }
    }
}

/// Returns the running drill during which `island` started, if any.
fn drill_of<'a>(drills: &'a mut [Drill], island: &Island) -> Option<&'a mut Drill> {
    drills.last_mut().filter(|drill| drill.ended.is_none() && drill.has_island(island))
}

/// Applies `count` to the counters of the drill phase that contains `at`, the time at which a
/// contact's wait ended.
fn count_in_phase(drill: &mut Drill, at: LogTime, count: impl FnOnce(&mut QueueCounters)) {
    if at >= drill.failed_until() {
        count(&mut drill.after);
    } else if at >= drill.started {
        count(&mut drill.during);
    }
}
