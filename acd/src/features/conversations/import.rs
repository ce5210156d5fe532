//! The import of the unread mail that a mailbox held before it was added.
//!
//! The mailbox's gateway reports the count, an administrator decides, and the gateway ends the
//! offer when it has carried out the decision.

use super::Inbox;
use crate::apply::{Outcome, unknown_object};
use crate::ids::InboxId;
use crate::reply::Reply;
use crate::state::centre::Centre;

impl Inbox {
    /// Returns whether unread mail awaits an administrator's decision.
    pub fn awaits_import_decision(&self) -> bool {
        self.importable > 0 && self.import_accepted.is_none()
    }
}

impl Centre {
    pub(super) fn offer_import(&mut self, id: &InboxId, unread: u32) -> Outcome {
        let state = self.features.conversations.inboxes.get_mut(id);
        let inbox = &mut state.ok_or_else(|| unknown_object("inbox", id.as_str()))?.inbox;
        inbox.importable = unread;
        if unread == 0 {
            inbox.import_accepted = None;
        }
        Ok(Reply::Done)
    }

    pub(super) fn decide_import(&mut self, id: &InboxId, accept: bool) -> Outcome {
        let state = self.features.conversations.inboxes.get_mut(id);
        let state = state.filter(|it| it.inbox.importable > 0);
        let state = state.ok_or_else(|| unknown_object("import offer", id.as_str()))?;
        state.inbox.import_accepted = Some(accept);
        Ok(Reply::Done)
    }
}
