//! Attributes the events in a contact record to a time, queue, site and agent.

use super::demand::DemandCounters;
use super::quality::QualityCounters;
use super::replay::HistoryReplay;
use super::responses::ResponseCounters;
use crate::config::ServiceTarget;
use crate::event_history::{CarryOver, HistoryChunk};
use crate::features::campaigns::is_unanswered_attempt;
use crate::ids::{AgentId, QueueId, SiteId};
use crate::metrics::{OutgoingCounters, QueueCounters};
use crate::record::{ContactRecord, Outcome};
use crate::time::{LogTime, Millis};

/// The time, queue, site and agent under which statistics count a contact's event, such as an
/// answer or a transfer.
#[derive(Clone, Copy)]
pub(crate) struct Attribution<'a> {
    pub at: LogTime,
    pub queue: &'a QueueId,
    pub site: Option<&'a SiteId>,
    pub agent: Option<&'a AgentId>,
}

/// An agent and the site at which the agent was offered a contact, used to attribute statistics.
#[derive(Clone, Copy)]
pub(crate) struct AgentAtSite<'a> {
    pub agent: &'a AgentId,
    pub site: &'a SiteId,
}

/// An accumulator of statistics for closed contacts.
pub(crate) trait StatsAccumulator: Sized {
    /// Returns the service level target of `queue`, as a fallback for contact records that do not
    /// store one.
    fn target(&self, queue: &QueueId) -> ServiceTarget;

    /// Returns whether contacts that arrived at a closed queue are counted separately.
    fn knows_closed(&self) -> bool {
        true
    }

    /// Returns whether a campaign's unanswered calls count if they were dialled, rather than if
    /// they had an agent.
    fn counts_dialled_attempts(&self) -> bool {
        true
    }

    /// Returns the service level target that applies to a contact in `queue`.
    fn target_of(&self, record: &ContactRecord, queue: &QueueId) -> ServiceTarget {
        record.target(queue).unwrap_or_else(|| self.target(queue))
    }

    /// Counts an event of an inbound contact by applying `add` to the counters that `attribution`
    /// selects.
    fn count(&mut self, attribution: Attribution<'_>, add: impl Fn(&mut QueueCounters));

    /// Counts an event of an outbound call by applying `add` to the counters that `attribution`
    /// selects.
    fn count_outgoing(&mut self, attribution: Attribution<'_>, add: impl Fn(&mut OutgoingCounters));

    /// Counts a finished wait in `queue`, which the contact entered at `at`.
    fn count_demand(&mut self, _queue: &QueueId, _at: LogTime, _demand: DemandCounters) {}

    /// Counts the audio quality of a softphone connection.
    fn count_quality(&mut self, _attribution: Attribution<'_>, _quality: QualityCounters) {}

    /// Counts the response times of a written conversation.
    fn count_responses(&mut self, _attribution: Attribution<'_>, _responses: ResponseCounters) {}

    fn count_with(
        &mut self,
        at: LogTime,
        queue: &QueueId,
        with: AgentAtSite<'_>,
        add: impl Fn(&mut QueueCounters),
    ) {
        self.count(Attribution { at, queue, site: Some(with.site), agent: Some(with.agent) }, add);
    }

    fn count_outgoing_with(
        &mut self,
        at: LogTime,
        queue: &QueueId,
        with: AgentAtSite<'_>,
        add: impl Fn(&mut OutgoingCounters),
    ) {
        let attribution = Attribution { at, queue, site: Some(with.site), agent: Some(with.agent) };
        self.count_outgoing(attribution, add);
    }

    /// Counts the events in a closed contact's record. Earlier events that were recorded as history
    /// chunks are not included, and consultations are skipped.
    fn count_contact(&mut self, record: &ContactRecord) {
        if record.consult_of.is_some() {
            return;
        }
        if self.counts_dialled_attempts() && is_unanswered_attempt(record) {
            if record.outcome != Outcome::Withdrawn {
                let (at, queue, agent) = (record.closed, &record.queue, record.agent.as_ref());
                let site = record.agent_site.as_ref().or(Some(&record.site));
                let attribution = Attribution { at, queue, site, agent };
                self.count_outgoing(attribution, OutgoingCounters::count_call);
            }
            return;
        }
        if let Some(responses) = ResponseCounters::of(record) {
            let (at, queue, agent) = (record.closed, &record.queue, record.agent.as_ref());
            let site = record.agent_site.as_ref().or(Some(&record.site));
            self.count_responses(Attribution { at, queue, site, agent }, responses);
        }
        let last = record.agent.as_ref().zip(record.agent_site.as_ref());
        let last = last.map(|(agent, site)| AgentAtSite { agent, site });
        let mut replay = HistoryReplay::of(record, last);
        for event in &record.way {
            replay.note(event, self);
        }
        let HistoryReplay { is_complete, is_inbound, queue, entered, with, conversation, .. } =
            replay;
        // An agent still wrapping up after a transfer is counted when the wrap-up ends.
        if !is_inbound && record.transfers == 0 {
            if let Some(with) = last {
                let add = |c: &mut OutgoingCounters| {
                    c.count_handled(record.talk, record.hold, record.wrap_up);
                };
                self.count_outgoing_with(record.closed, queue, with, add);
            }
            return;
        }
        if !is_complete {
            return self.count_brief(record, last);
        }
        let now = record.closed;
        match (with, conversation) {
            (Some(with), Some(conversation)) => {
                let (spoken, hold) = conversation.spent(now);
                let wrap_up = conversation.ended.map_or(Millis::ZERO, |over| now.since(over));
                self.count_with(now, queue, with, |c| c.count_handled(spoken, hold, wrap_up));
            }
            _ => self.count_unanswered(record, now.since(entered)),
        }
    }

    /// Counts the events in one chunk of a long contact history. Chunks of consultations are
    /// skipped.
    fn count_passage(&mut self, chunk: &HistoryChunk) {
        if !chunk.is_question {
            let mut replay = HistoryReplay::before(chunk);
            chunk.moments.iter().for_each(|event| replay.note(event, self));
        }
    }

    /// Counts a contact from its record's totals alone, without replaying its history, and
    /// attributes it to the last queue and agent.
    fn count_brief(&mut self, record: &ContactRecord, last_agent: Option<AgentAtSite<'_>>) {
        let (Some(answered), Some(with)) = (record.answered, last_agent) else {
            return self.count_unanswered(record, record.closed.since(record.entered_queue));
        };
        let queue = &record.queue;
        let waited = answered.since(record.entered_queue);
        let target = self.target_of(record, queue).within;
        self.count_with(answered, queue, with, |c| c.count_answered(waited, target));
        self.count_demand(queue, record.entered_queue, DemandCounters::ANSWERED);
        self.count_with(record.closed, queue, with, |c| {
            c.count_handled(record.talk, record.hold, record.wrap_up);
            (0..record.transfers).for_each(|_| c.count_transferred());
        });
    }

    fn count_unanswered(&mut self, record: &ContactRecord, waited: Millis) {
        if record.outcome == Outcome::Discarded {
            return;
        }
        let target = self.target_of(record, &record.queue);
        if !matches!(record.outcome, Outcome::TurnedAwayClosed | Outcome::Flushed) {
            let entered = LogTime(record.closed.0.saturating_sub(waited.0));
            self.count_demand(&record.queue, entered, DemandCounters::unanswered(waited));
        }
        let knows_closed = self.knows_closed();
        let add = |c: &mut QueueCounters| {
            c.count_unanswered_close(record.outcome, waited, target);
            if knows_closed {
                c.count_if_queue_closed(record.outcome);
            }
        };
        self.count(
            Attribution {
                at: record.closed,
                queue: &record.queue,
                site: Some(&record.site),
                agent: None,
            },
            add,
        );
    }
}

impl HistoryChunk {
    /// Returns the contact's queue, agent and open wrap-ups at the end of this chunk, which reports
    /// need in order to count the next chunk.
    pub(crate) fn carry_over(&self) -> CarryOver {
        let mut replay = HistoryReplay::before(self);
        self.moments.iter().for_each(|event| replay.note(event, &mut NullAccumulator));
        replay.carries_over()
    }
}

/// A statistics accumulator that discards all counts, for replaying a contact's history only to
/// obtain its final state.
struct NullAccumulator;

impl StatsAccumulator for NullAccumulator {
    fn target(&self, _: &QueueId) -> ServiceTarget {
        ServiceTarget::NONE
    }

    fn count(&mut self, _: Attribution<'_>, _: impl Fn(&mut QueueCounters)) {}

    fn count_outgoing(&mut self, _: Attribution<'_>, _: impl Fn(&mut OutgoingCounters)) {}
}
