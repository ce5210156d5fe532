//! Decides from a contact's history whether a disruption affected it, and with what outcome.

use std::ops::{Range, RangeInclusive};

use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::moment::What;
use proto::stored::v1::{Channel, OfferEnd, Outcome, OverflowCause, Plain};

use super::affected::{AffectedContact, ContinuityOutcome, IslandPeriod};
use super::recovery::{CallerWait, OutageFailure};

/// The parts of a live or closed contact that determine its outcome.
#[derive(Debug)]
pub(super) struct ContactTrace {
    pub id: String,
    pub arrived_ms: u64,
    queue: String,
    /// The site at which the contact arrived.
    site: String,
    /// The channel on which the contact arrived.
    pub first_channel: Channel,
    channel: Channel,
    has_number: bool,
    /// The history's events with their times.
    events: Vec<(u64, What)>,
    /// When and how the contact closed. `None` while it is live.
    closed: Option<(u64, Outcome)>,
}

impl From<stored::ContactRecord> for ContactTrace {
    fn from(record: stored::ContactRecord) -> Self {
        let first_channel = record.origin.as_ref().map_or(record.channel(), |it| it.channel());
        Self {
            first_channel,
            channel: record.channel(),
            closed: Some((record.closed_ms, record.outcome())),
            has_number: has_number(&record.attributes, first_channel),
            events: timed_events(record.arrived_ms, record.way),
            id: record.contact,
            arrived_ms: record.arrived_ms,
            queue: record.queue,
            site: record.origin.map_or(record.site, |origin| origin.site),
        }
    }
}

impl From<api::ContactStatus> for ContactTrace {
    fn from(live: api::ContactStatus) -> Self {
        let first_channel = live.origin.as_ref().map_or(live.channel(), |it| it.channel());
        Self {
            first_channel,
            channel: live.channel(),
            closed: None,
            has_number: has_number(&live.attributes, first_channel),
            events: timed_events(live.arrived_ms, live.way),
            id: live.id,
            arrived_ms: live.arrived_ms,
            queue: live.queue,
            site: live.origin.map_or(live.site, |origin| origin.site),
        }
    }
}

fn timed_events(arrived_ms: u64, history: Vec<stored::Moment>) -> Vec<(u64, What)> {
    let timed =
        |event: stored::Moment| Some((arrived_ms.saturating_add(event.after_ms), event.what?));
    history.into_iter().filter_map(timed).collect()
}

/// Returns whether encoded attributes have a number, as opposed to a placeholder such as
/// `anonymous` or `0000`. The dialled number, `to`, is the customer's only in an outbound call.
fn has_number(attributes: &[u8], channel: Channel) -> bool {
    let attributes = stored::Attributes::decode(attributes).unwrap_or_default();
    attributes.items.iter().any(|item| {
        (matches!(item.name.as_str(), "from" | "callback")
            || item.name == "to" && channel == Channel::Outgoing)
            && item.value.contains(|c| matches!(c, '1'..='9'))
    })
}

fn is_plain(event: &What, plain: Plain) -> bool {
    *event == What::Plain(plain.into())
}

fn is_rescue(event: &What) -> bool {
    *event == What::BecameCallback(OverflowCause::SiteLost.into())
}

fn is_agent_loss(event: &What) -> bool {
    *event == What::OfferEnded(OfferEnd::AgentLost.into())
}

fn is_rejection(event: &What) -> bool {
    is_plain(event, Plain::TurnedAway) || is_plain(event, Plain::RefusedToCarrier)
}

fn is_interruption(event: &What) -> bool {
    is_plain(event, Plain::Stranded)
        || is_plain(event, Plain::Orphaned)
        || is_rescue(event)
        || is_rejection(event)
}

impl ContactTrace {
    /// Returns how the contact closed, or `None` while it is live.
    pub fn ending(&self) -> Option<Outcome> {
        self.closed.map(|(_, ending)| ending)
    }

    /// Returns when the contact closed, or `u64::MAX` while it is live.
    pub fn closed_ms(&self) -> u64 {
        self.closed.map_or(u64::MAX, |(at_ms, _)| at_ms)
    }

    pub fn is_callback(&self) -> bool {
        self.channel == Channel::Callback
    }

    fn has_event(&self, plain: Plain) -> bool {
        self.events.iter().any(|(_, event)| is_plain(event, plain))
    }

    /// Returns whether the caller left an IVR flow, and so never waited in a queue.
    fn has_left_flow(&self) -> bool {
        self.ending() == Some(Outcome::Discarded)
            && self.id.ends_with(acd::record::LEFT_FLOW_SUFFIX)
    }

    /// Returns whether the customer has another contact for the same call.
    fn is_duplicate(&self) -> bool {
        self.has_event(Plain::IslandConversation)
            || self.has_event(Plain::InIvr) && self.ending() == Some(Outcome::Discarded)
    }

    /// Returns the periods in which the customer of a call or chat waited for an agent. A wait that
    /// was stranded and never resumed ends there, because the call may have died with its PBX.
    pub fn waits(&self) -> Vec<CallerWait> {
        let mut waits = Vec::new();
        if !matches!(self.first_channel, Channel::Voice | Channel::Chat) || self.has_left_flow() {
            return waits;
        }
        let wait =
            |period, is_answered| CallerWait { site: self.site.clone(), period, is_answered };
        let (mut since_ms, mut stranded_ms, mut end_ms) =
            (Some(self.arrived_ms), None, self.closed_ms());
        for (at_ms, event) in &self.events {
            match event {
                What::BecameCallback(_) => {
                    end_ms = *at_ms;
                    break;
                }
                _ if matches!(event, What::Transferred(_)) || is_agent_loss(event) => {
                    since_ms = since_ms.or(Some(*at_ms))
                }
                _ if is_plain(event, Plain::Connected) => {
                    waits.extend(since_ms.take().map(|from_ms| wait(from_ms..*at_ms, true)));
                    stranded_ms = None;
                }
                _ if is_plain(event, Plain::Stranded) => stranded_ms = stranded_ms.or(Some(*at_ms)),
                _ if is_plain(event, Plain::Resumed) => stranded_ms = None,
                _ => {}
            }
        }
        waits.extend(since_ms.map(|from_ms| wait(from_ms..stranded_ms.unwrap_or(end_ms), false)));
        waits
    }

    /// Returns the service gaps of `failures` that apply to this contact.
    fn service_gaps(&self, failures: &[OutageFailure]) -> Vec<Range<u64>> {
        let own = failures.iter().filter(|it| it.affects(&self.site, self.first_channel));
        own.map(|failure| failure.service_gap.clone()).filter(|gap| !gap.is_empty()).collect()
    }

    /// Returns when the customer first waited within one of `gaps`.
    fn gap_entry_ms(&self, gaps: &[Range<u64>]) -> Option<u64> {
        self.waits().iter().find_map(|CallerWait { period, .. }| {
            let gap = gaps.iter().find(|gap| period.start < gap.end && gap.start <= period.end)?;
            Some(gap.start.max(period.start))
        })
    }

    /// Returns when an outbound call that closed without a result entered its connector's service
    /// gap. The history of such a call shows no interruption: the call stays with its agent until
    /// the connector returns without it, although the customer may have answered.
    fn lost_dial_ms(&self, failures: &[OutageFailure]) -> Option<u64> {
        if self.channel != Channel::Outgoing || self.ending() != Some(Outcome::Unreached) {
            return None;
        }
        failures.iter().filter(|it| it.affects(&self.site, Channel::Voice)).find_map(|failure| {
            let entry_ms = failure.service_gap.start.max(self.arrived_ms);
            (entry_ms < failure.service_gap.end && entry_ms <= self.closed_ms()).then_some(entry_ms)
        })
    }

    /// Returns the time of the restored state, if the contact was live in it.
    fn restored_ms(&self, failures: &[OutageFailure]) -> Option<u64> {
        let mut states = failures.iter().filter(|it| it.is_restore()).map(|it| it.started_ms);
        states.find(|at_ms| (self.arrived_ms..self.closed_ms()).contains(at_ms))
    }

    /// Returns when an agent first answered at or after `from_ms`.
    pub fn connected_since(&self, from_ms: u64) -> Option<u64> {
        let mut events = self.events.iter();
        let connected =
            events.find(|(at_ms, it)| *at_ms >= from_ms && is_plain(it, Plain::Connected));
        connected.map(|(at_ms, _)| *at_ms)
    }

    /// Returns whether the customer was with an agent just before `at_ms`.
    fn is_in_conversation_before(&self, at_ms: u64) -> bool {
        let earlier = self.events.iter().take_while(|(other_ms, _)| *other_ms < at_ms);
        earlier.fold(false, |is_talking, (_, event)| match event {
            What::Transferred(_) | What::OfferEnded(_) => false,
            event if is_plain(event, Plain::WrapUp) => false,
            event => {
                is_talking || is_plain(event, Plain::Connected) || is_plain(event, Plain::Adopted)
            }
        })
    }

    /// Returns when the contact entered one of `islands`.
    fn island_entry_ms(&self, islands: &[IslandPeriod]) -> Option<u64> {
        // Callbacks and written contacts stay with the cluster.
        let is_on_the_line = matches!(self.channel, Channel::Voice | Channel::Outgoing);
        let island = islands.iter().find(|island| {
            island.site == self.site
                && self.arrived_ms < island.merged_ms
                && self.closed.is_none_or(|(closed_ms, _)| closed_ms >= island.started_ms)
        });
        island.filter(|_| is_on_the_line).map(|island| island.started_ms.max(self.arrived_ms))
    }

    /// Returns the contact's outcome if it was interrupted within `window`, was on one of
    /// `islands`, or was delayed by one of `failures`. For a redial, the caller must
    /// fill in the new contact's ending.
    pub fn assess(
        &self,
        window: &RangeInclusive<u64>,
        islands: &[IslandPeriod],
        failures: &[OutageFailure],
    ) -> Option<AffectedContact> {
        if self.is_duplicate() || self.has_left_flow() {
            return None;
        }
        let first = self
            .events
            .iter()
            .position(|(at_ms, it)| window.contains(at_ms) && is_interruption(it));
        let since = &self.events[first.unwrap_or(self.events.len())..];
        let island_ms = self.island_entry_ms(islands);
        let (gaps, restored_ms) = (self.service_gaps(failures), self.restored_ms(failures));
        // An island knows the results of its calls.
        let lost_dial_ms = self.lost_dial_ms(failures).filter(|_| island_ms.is_none());
        let interrupted_ms = since.first().map(|(at_ms, _)| *at_ms).or(island_ms).or(lost_dial_ms);
        // The cluster notices the interruption of a conversation only after the fault.
        let gap = since.first().and_then(|(at_ms, _)| gaps.iter().find(|gap| gap.contains(at_ms)));
        let fault_ms =
            gap.map(|gap| gap.start).filter(|at_ms| self.is_in_conversation_before(*at_ms));
        let affected_ms = [interrupted_ms, fault_ms, self.gap_entry_ms(&gaps), restored_ms]
            .into_iter()
            .flatten()
            .min()?;
        let in_conversation = self.is_in_conversation_before(affected_ms);

        let has = |plain: Plain| since.iter().any(|(_, event)| is_plain(event, plain));
        let redial = since.iter().find_map(|(_, event)| match event {
            What::Redialled(contact) => Some(contact.clone()),
            _ => None,
        });
        let (ending, connected_ms) = (self.ending(), self.connected_since(affected_ms));
        // A stranded contact closes as orphaned if its ingress turns out to have connected it.
        let is_unreported_call = ending == Some(Outcome::Orphaned)
            && !(has(Plain::Orphaned) && self.is_in_conversation_before(u64::MAX));
        let is_requeued = since.iter().any(|(_, it)| is_agent_loss(it));
        let was_stranded = has(Plain::Stranded) && !has(Plain::Adopted);
        let has_continued = is_unreported_call || in_conversation && !is_requeued && !was_stranded;
        let has_resumed =
            has_continued || is_requeued || connected_ms.is_some() || has(Plain::Resumed);
        // A rescue is cancelled if the call turns out to be still on the line.
        let rescue =
            since.iter().find(|(_, it)| is_rescue(it) && self.channel == Channel::Callback);
        let (is_rescued, is_rejected) =
            (rescue.is_some(), since.iter().any(|(_, it)| is_rejection(it)));
        // A call that is still on the line after a restore cannot have ended in the lost history.
        let has_survived =
            self.channel == Channel::Voice && (has(Plain::Resumed) || has(Plain::Adopted));
        let has_closed_in_gap = gaps.iter().any(|gap| gap.contains(&self.closed_ms()));
        let lost = if self.has_number {
            ContinuityOutcome::Lost
        } else {
            ContinuityOutcome::LostWithoutNumber
        };
        let outcome = match ending {
            _ if has(Plain::CalledDespiteIsland) => ContinuityOutcome::CalledDespiteIsland,
            _ if redial.is_some() => ContinuityOutcome::Redialled,
            _ if restored_ms.is_some() && !has_survived && !is_rescued => {
                ContinuityOutcome::Unknown
            }
            None => ContinuityOutcome::Open,
            Some(Outcome::Withdrawn) if is_rescued => ContinuityOutcome::CallbackWithdrawn,
            // A requested callback that was cancelled has not been lost.
            Some(Outcome::Withdrawn) if self.is_callback() => return None,
            _ if is_rescued => ContinuityOutcome::CalledBack,
            Some(Outcome::Abandoned) if is_rejected || has_closed_in_gap => {
                ContinuityOutcome::Abandoned
            }
            _ if is_rejected => ContinuityOutcome::TurnedAway,
            Some(Outcome::LostIngress | Outcome::Orphaned | Outcome::Cut)
                if !is_unreported_call =>
            {
                lost
            }
            _ if lost_dial_ms.is_some() => lost,
            _ if island_ms.is_some() => ContinuityOutcome::Island,
            _ if has_resumed || since.is_empty() => ContinuityOutcome::KeptPlace,
            // The ingress returned without the call, and reported a hang-up.
            _ => lost,
        };
        let continued_ms = has_continued.then_some(affected_ms);
        let served_ms = match outcome {
            ContinuityOutcome::KeptPlace | ContinuityOutcome::Island => {
                continued_ms.or(connected_ms)
            }
            ContinuityOutcome::Lost
            | ContinuityOutcome::LostWithoutNumber
            | ContinuityOutcome::Abandoned
            | ContinuityOutcome::TurnedAway
            | ContinuityOutcome::CallbackWithdrawn
            | ContinuityOutcome::Redialled => None,
            ContinuityOutcome::CalledBack
            | ContinuityOutcome::CalledDespiteIsland
            | ContinuityOutcome::CalledWhileOnLine
            | ContinuityOutcome::Unknown
            | ContinuityOutcome::Open => {
                rescue.map_or(connected_ms, |(at_ms, _)| self.connected_since(*at_ms))
            }
        };
        let (contact, queue) = (self.id.clone(), self.queue.clone());
        Some(AffectedContact {
            contact,
            queue,
            site: self.site.clone(),
            channel: self.first_channel,
            arrived_ms: self.arrived_ms,
            affected_ms,
            in_conversation,
            outcome,
            redial,
            ending,
            served_ms,
            is_rescued,
        })
    }
}
