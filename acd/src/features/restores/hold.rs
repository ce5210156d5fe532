//! The callbacks and replies of a backup, which wait until an operator resumes or discards them.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use proto::stored::v1::LastRestore;

use super::DISCARDED_AT_ONCE_MAX;
use crate::apply::unknown_object;
use crate::channel::Channel;
use crate::config::limit;
use crate::contact::{Contact, Stage};
use crate::event::OfferEnd;
use crate::features::conversations::OutboxEntry;
use crate::ids::{ContactId, OfferToken};
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::{LogTime, Millis};

/// The time after a restore in which an operator can repeat later extensions of `recording.keep`.
const RETENTION_SUSPENSION: Millis = Millis::days(7);

impl Centre {
    fn is_holding_restored_work(&self) -> bool {
        self.last_restore().is_some_and(|restore| restore.is_holding)
    }

    /// Returns whether no recording may expire at `now`. A restore can revert a retention period,
    /// and no backup has the recordings.
    pub fn is_recording_retention_suspended(&self, now: LogTime) -> bool {
        self.recording_retention_resumes().is_some_and(|end| now < end)
    }

    /// Returns when the latest restore's suspension of recording retention ends, or ended.
    pub fn recording_retention_resumes(&self) -> Option<LogTime> {
        self.last_restore().map(|restore| LogTime(restore.restored_ms).plus(RETENTION_SUSPENSION))
    }

    /// Returns whether a contact was restored from a backup, so that it may have been served since.
    pub(crate) fn is_from_backup(&self, contact: &Contact) -> bool {
        self.last_restore().is_some_and(|restore| contact.seq.0 <= restore.last_seq)
    }

    /// Returns whether `token` is of an offer that the old cluster made after the backup.
    pub(crate) fn is_offer_after_backup(&self, contact: &Contact, token: OfferToken) -> bool {
        self.is_from_backup(contact)
            && self.last_restore().is_some_and(|restore| token.0 > restore.last_seq)
            && contact.stage.engagement().is_none_or(|with| with.token != token)
            && contact.past_offers.iter().all(|past| past.token != token)
    }

    /// Returns whether a contact is a callback that waits for an operator after a restore.
    pub(crate) fn is_held_by_restore(&self, contact: &Contact) -> bool {
        self.is_holding_restored_work()
            && self.is_from_backup(contact)
            && contact.waits_as() == Channel::Callback
    }

    /// Returns whether a reply waits for an operator after a restore.
    pub fn is_held_reply(&self, reply: &OutboxEntry) -> bool {
        self.last_restore().is_some_and(|it| it.is_holding && reply.index < it.index)
    }

    /// Iterates over the callbacks that a restore holds, in an order that differs between replicas.
    pub fn held_callbacks(&self) -> impl Iterator<Item = &Contact> {
        let contacts = self.is_holding_restored_work().then(|| self.contacts.iter());
        contacts
            .into_iter()
            .flatten()
            .filter(|it| self.is_held_by_restore(it) && !it.stage.is_live())
    }

    /// Iterates over the replies that a restore holds.
    pub fn held_replies(&self) -> impl Iterator<Item = &OutboxEntry> {
        self.inboxes().flat_map(|it| self.outbox(&it.id).take_while(|it| self.is_held_reply(it)))
    }

    fn held_callback_slots(&self) -> Vec<Slot<Contact>> {
        let slots = self.held_callbacks().filter_map(|it| self.contacts.find(it.id.as_str()));
        let mut slots: Vec<_> = slots.collect();
        slots.sort_unstable_by_key(|slot| self.contacts.get(*slot).seq);
        slots
    }

    pub(super) fn hold_restored_work(&mut self, taken: LogTime, restored: LogTime) {
        self.start_rescues_from_backup();
        self.features.restores.state.last = Some(LastRestore {
            epoch: self.epoch(),
            taken_ms: taken.0,
            restored_ms: restored.0,
            last_seq: self.last_seq.0,
            index: self.entry.index,
            is_holding: true,
        });
        for slot in self.held_callback_slots() {
            match self.contacts.get(slot).stage {
                Stage::Queued => self.stop_waiting(slot),
                Stage::Offered { with, .. } | Stage::Accepted { with, .. } => {
                    self.end_offer(slot, with, OfferEnd::Withdrawn);
                }
                Stage::Stranded { .. } => {}
                // A scheduled callback keeps its time, and is held when it becomes due.
                _ => continue,
            }
            self.hold_if_closed(slot);
        }
        // Agents' and campaigns' calls that were ringing have long ended.
        let ringing = self.pending_calls().into_iter().filter(|(it, _)| it.is_outgoing());
        let ringing: Vec<_> = ringing.map(|(contact, _)| contact.id.clone()).collect();
        ringing.iter().for_each(|contact| self.withdraw_pending_call(contact));
        self.on_conversations_restored();
    }

    pub(super) fn resume_held_work(&mut self) {
        let callbacks = self.held_callback_slots();
        if let Some(restore) = self.features.restores.state.last.as_mut() {
            restore.is_holding = false;
            callbacks.into_iter().for_each(|slot| self.review_held_callback(slot));
            self.restart_reply_expiry();
        }
    }

    /// Drops the held work of `contacts`, or all held work if there are none.
    pub(super) fn discard_held_work(&mut self, contacts: Vec<ContactId>) -> Result<(), Rejection> {
        limit("contacts", contacts.len(), DISCARDED_AT_ONCE_MAX)?;
        let callbacks = self.held_callbacks().map(|contact| &contact.id);
        let replies = self.held_replies().map(|reply| &reply.contact);
        let held: BTreeSet<_> = callbacks.chain(replies).cloned().collect();
        if let Some(other) = contacts.iter().find(|id| !held.contains(*id)) {
            return Err(unknown_object("held contact", other.as_str()));
        }
        let contacts = if contacts.is_empty() { held } else { BTreeSet::from_iter(contacts) };
        self.discard_held_replies(&contacts)?;
        contacts.iter().for_each(|contact| self.withdraw_pending_call(contact));
        Ok(())
    }
}
