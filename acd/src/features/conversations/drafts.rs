//! The files of unsent replies.
//!
//! After an erasure, nodes delete the unreferenced assets, because their customers are unknown.
//! A conversation therefore refers to its uploads: they survive another customer's erasure, and
//! become unreferenced when the conversation ends or its own customer is erased.

use alloc::vec::Vec;

use super::limits::DRAFT_FILES_MAX;
use crate::apply::{Outcome, unknown_object};
use crate::asset::Asset;
use crate::ids::ContactId;
use crate::reply::Reply;
use crate::state::centre::Centre;

impl Centre {
    pub(super) fn keep_draft_file(&mut self, contact: &ContactId, asset: Asset) -> Outcome {
        let slots = self.conversation_slots(contact);
        let slots = slots.ok_or_else(|| unknown_object("contact", contact.as_str()))?;
        let files = &mut self.features.conversations.live.get_mut(slots.conversation).draft_files;
        files.retain(|kept| *kept != asset);
        if files.len() >= DRAFT_FILES_MAX {
            files.remove(0);
        }
        files.push(asset);
        Ok(Reply::Done)
    }

    /// Releases the files of erased customers' conversations. A restore's erasure lists no contacts,
    /// so it ends no conversation.
    pub(super) fn release_draft_files(&mut self, is_erased: impl Fn(&str) -> bool) {
        let live = &mut self.features.conversations.live;
        let with_files = live.slots().filter(|slot| !live.get(*slot).draft_files.is_empty());
        for slot in Vec::from_iter(with_files) {
            let contact = self.contacts.by_key(live.get(slot).contact.as_str());
            if contact.is_some_and(|it| it.customers_as_written().iter().any(|id| is_erased(id))) {
                live.get_mut(slot).draft_files.clear();
            }
        }
    }
}
