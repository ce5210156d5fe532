//! The record of an island's conversation with a customer whose contact the cluster also handled.
//!
//! The record leaves out the history that the cluster's version has, so that no answer and no talk
//! time counts twice.

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::apply::contacts::history::service_target;
use crate::contact::{Contact, Stage};
use crate::event::{ContactEvent, Event};
use crate::event_history::{HistoryEntry, HistoryEvent, SimpleEvent};
use crate::island::Island;
use crate::record::{ContactRecord, Outcome, queues_on};
use crate::state::centre::Centre;
use crate::time::Millis;

#[derive(Clone, Copy, PartialEq, Eq)]
enum CallPhase {
    Apart,
    Talking,
    Held,
}

impl CallPhase {
    fn after(self, entry: &HistoryEntry) -> Self {
        use SimpleEvent as E;
        match entry.what {
            HistoryEvent::Plain(E::Connected | E::Retrieved) => Self::Talking,
            HistoryEvent::Plain(E::Adopted) if self == Self::Apart => Self::Talking,
            HistoryEvent::Plain(E::Held) => Self::Held,
            HistoryEvent::Plain(E::HungUp | E::Ended | E::WrapUp)
            | HistoryEvent::Transferred(_)
            | HistoryEvent::OfferEnded(_) => Self::Apart,
            _ => self,
        }
    }
}

fn time_in(phase: CallPhase, record: &ContactRecord) -> Millis {
    let ends =
        record.way.iter().skip(1).map(|it| it.after).chain([record.closed.since(record.arrived)]);
    let (mut current, mut total) = (CallPhase::Apart, 0);
    for (entry, end) in record.way.iter().zip(ends) {
        current = current.after(entry);
        total += if current == phase { end.0.saturating_sub(entry.after.0) } else { 0 };
    }
    Millis(total)
}

fn is_offer(entry: &HistoryEntry) -> bool {
    matches!(entry.what, HistoryEvent::Offered { .. })
}

fn is_answer(entry: &HistoryEntry) -> bool {
    entry.what == HistoryEvent::Plain(SimpleEvent::Connected)
}

/// Returns the history of `record` from entry `start`, preceded by `opening` at the time `after`.
fn history_from(
    record: &ContactRecord,
    start: usize,
    after: Millis,
    opening: Vec<HistoryEvent>,
) -> Vec<HistoryEntry> {
    let queue = queues_on(&record.way[..start]).last().unwrap_or(&record.queue).clone();
    let head =
        [HistoryEvent::Enqueued(queue), HistoryEvent::Plain(SimpleEvent::IslandConversation)];
    let head = head.into_iter().chain(opening).map(|what| HistoryEntry { after, what });
    head.chain(record.way[start..].iter().cloned()).collect()
}

/// Returns the history of `record` from the time `cut`, if a conversation was in progress then.
fn continuation(record: &ContactRecord, cut: Millis) -> Option<Vec<HistoryEntry>> {
    let start = record.way.partition_point(|entry| entry.after <= cut);
    let phase = record.way[..start].iter().fold(CallPhase::Apart, CallPhase::after);
    let offer = record.way[..start].iter().rfind(|entry| is_offer(entry))?;
    let mut opening = Vec::from([offer.what.clone(), HistoryEvent::Plain(SimpleEvent::Adopted)]);
    opening.extend((phase == CallPhase::Held).then_some(HistoryEvent::Plain(SimpleEvent::Held)));
    let continues = phase != CallPhase::Apart && record.arrived.plus(cut) < record.closed;
    continues.then(|| history_from(record, start, cut, opening))
}

impl Centre {
    /// Records the conversations of an island's live contact that the cluster's version lacks. The
    /// record of a running conversation waits for the hang-up.
    pub(super) fn record_live_island_contact(&mut self, island: &Island, contact: Contact) {
        let (now, stage) = (self.clocks.now, contact.stage);
        let (outcome, wrap_up) = match stage {
            Stage::WrapUp { since, .. } => (Outcome::Handled, now.since(since)),
            // The connector enqueues a transferred caller again.
            _ => (Outcome::Discarded, Millis::ZERO),
        };
        let (record, _) = self.build_record(contact, outcome, now, wrap_up);
        let Some(mut second) = self.second_record(island, &record) else { return };
        if let Stage::Held { .. } = stage {
            // The connector ends the hold of a call that the cluster does not track.
            let after = now.since(second.arrived);
            let after = second.way.last().map_or(after, |last| last.after.max(after));
            second
                .way
                .push(HistoryEntry { after, what: HistoryEvent::Plain(SimpleEvent::Retrieved) });
        }
        match stage {
            Stage::Connected { .. } | Stage::Held { .. } => {
                self.keep_running_record(second, self.settings.orphan_after);
            }
            _ => self.emit_island_record(second),
        }
    }

    /// Records the conversations in an island's `record` that the cluster's version of the contact
    /// lacks. Returns whether there were any.
    pub(super) fn record_island_conversation(
        &mut self,
        island: &Island,
        record: &ContactRecord,
    ) -> bool {
        let Some(second) = self.second_record(island, record) else { return false };
        self.emit_island_record(second);
        true
    }

    fn second_record(
        &mut self,
        island: &Island,
        record: &ContactRecord,
    ) -> Option<Box<ContactRecord>> {
        if !self.tracks_continuity() || !island.has(record.ingress.as_str()) {
            return None;
        }
        let way = self.unrecorded_history(island, record)?;
        let contact = self.derive_contact_id(&record.contact, "island");
        let seq = self.last_seq;
        Some(Box::new(ContactRecord { contact, seq, way, passages: None, ..record.clone() }))
    }

    /// Completes a second record from its history, counts it and emits it.
    pub(crate) fn emit_island_record(&mut self, mut record: Box<ContactRecord>) {
        (record.talk, record.hold) =
            (time_in(CallPhase::Talking, &record), time_in(CallPhase::Held, &record));
        let (channel, level) = (record.channel, self.feature_level);
        let queues = record.queues().into_iter();
        record.targets =
            queues.map(|it| service_target(&self.queues, it, channel, level)).collect();
        Arc::make_mut(&mut self.stats).add_earlier_contact(&record, self.feature_level);
        let contact = record.contact.clone();
        self.events.push(Event::Contact { contact, what: ContactEvent::Closed(record) });
    }

    fn unrecorded_history(
        &self,
        island: &Island,
        record: &ContactRecord,
    ) -> Option<Vec<HistoryEntry>> {
        let (id, way) = (&record.contact, &record.way);
        let live = self.contact(id).and_then(|it| it.stage.engagement()).map(|with| with.token);
        let known = live.or_else(|| self.closed.find(id)?.token);
        if known.is_some() && known == record.token {
            return None;
        }
        let rescue = self.recovery_notes(id).filter(|notes| notes.was_rescued);
        let cut = rescue.and_then(|notes| notes.separated).map(|at| at.since(record.arrived));
        let began = island.began.since(record.arrived);
        let mut answer = way.iter().position(|entry| is_answer(entry) && entry.after >= began);
        if let Some(cut) = cut.filter(|cut| answer.is_none_or(|at| way[at].after > *cut))
            && let Some(history) = continuation(record, cut)
        {
            return Some(history);
        }
        if rescue.is_some() && cut.is_none() && record.agent.is_some() {
            // The call may have been bridged between the partition and the island's start.
            answer = answer.or_else(|| way.iter().rposition(is_answer));
        }
        let start = way[..answer?].iter().rposition(is_offer)?;
        let entered = record.entered_queue.since(record.arrived);
        let entered = if entered <= way[start].after { entered } else { Millis::ZERO };
        Some(history_from(record, start, entered, Vec::new()))
    }
}
