//! Inboxes: creation, ownership, leases and deletion.

use alloc::{sync::Arc, vec::Vec};

use super::receipts::Receipts;
use super::{OutboxEntry, limits};
use crate::apply::{Outcome, unknown_object};
use crate::codec::stored::stored_messages;
use crate::config::limit;
use crate::ids::{ContactId, InboxId, PrincipalId, QueueId};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::{Role, Roles};
use crate::state::centre::Centre;
use crate::text::Label;
use crate::time::LogTime;

/// A source of conversations, such as a chat widget, a mailbox or a bot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Inbox {
    /// The name under which gateways or an adapter run the inbox.
    pub id: InboxId,
    /// The adapter that runs the inbox, or `None` if gateways do.
    pub owner: Option<PrincipalId>,
    /// The last holder of the lease.
    pub holder: Option<Label>,
    /// The time from which another holder can take the lease.
    pub leased_until: LogTime,
    /// The read position.
    pub cursor: Option<Label>,
    /// The time of the last lease renewal or received message.
    pub used: LogTime,
    /// Whether a gateway has read an e-mail from the inbox, at feature level 6.
    pub is_mailbox: bool,
    /// The number of unread mails from before the mailbox was added that can be imported.
    pub importable: u32,
    /// Whether an administrator accepted their import, or `None` until the decision.
    pub import_accepted: Option<bool>,
    /// Whether replies from below feature level 7 may have files without a record.
    pub has_unrecorded_files: bool,
    /// The last queue that a messenger's message named and that took it.
    pub last_queue: Option<QueueId>,
    /// The last queue that a messenger's message named and that could not take it.
    pub rejected_queue: Option<QueueId>,
    /// The time of that message.
    pub rerouted: LogTime,
}

stored_messages! {
    Inbox {
        id, owner, holder, cursor, is_mailbox, importable, import_accepted, has_unrecorded_files,
        last_queue, rejected_queue;
        leased_until as leased_until_ms, used as used_ms, rerouted as rerouted_ms
    }
}

/// An inbox with its collections, which snapshots share until the next write.
#[derive(Clone)]
pub(super) struct InboxState {
    pub(super) inbox: Inbox,
    /// Oldest first.
    pub(super) outbox: Arc<Vec<OutboxEntry>>,
    pub(super) receipts: Arc<Receipts>,
}

impl From<Inbox> for InboxState {
    fn from(inbox: Inbox) -> Self {
        Self { inbox, outbox: Arc::default(), receipts: Arc::default() }
    }
}

impl Centre {
    /// Returns the inbox `id`, if it has been used.
    pub fn inbox(&self, id: &InboxId) -> Option<&Inbox> {
        self.features.conversations.inboxes.get(id).map(|state| &state.inbox)
    }

    /// Iterates over the inboxes in the order of their ids.
    pub fn inboxes(&self) -> impl Iterator<Item = &Inbox> {
        self.features.conversations.inboxes.values().map(|state| &state.inbox)
    }

    /// Checks that an ingress or gateway may use inbox `id`. Gateways may use every inbox.
    ///
    /// # Errors
    ///
    /// Returns [`Rejection::NotYours`] if the inbox belongs to the gateways or to another adapter.
    pub fn check_inbox_access(
        &self,
        principal: &PrincipalId,
        id: &InboxId,
    ) -> Result<(), Rejection> {
        let Some(inbox) = self.inbox(id) else { return Ok(()) };
        // The space keeps the gateways' description distinct from every principal's name.
        self.check_owner(principal, inbox.owner.as_ref().map_or("a gateway", PrincipalId::as_str))
    }

    /// Checks that inbox `id` exists or can be created.
    pub(super) fn check_inbox_limit(&self, id: &InboxId) -> Result<(), Rejection> {
        let count = self.features.conversations.inboxes.len();
        limit("inboxes", count + usize::from(self.inbox(id).is_none()), limits::INBOXES_MAX)
    }

    /// Iterates over the contacts of the live and pending conversations of inbox `id`.
    pub(crate) fn unfinished_contacts(&self, id: &InboxId) -> impl Iterator<Item = &ContactId> {
        let live = self.conversations().map(|it| (&it.inbox, &it.contact));
        let pending = self.pending_threads().map(|it| (&it.inbox, &it.contact));
        live.chain(pending).filter(move |(inbox, _)| *inbox == id).map(|(_, contact)| contact)
    }

    pub(super) fn delete_inbox(&mut self, id: &InboxId) -> Outcome {
        let inbox = self.inbox(id).ok_or_else(|| unknown_object("inbox", id.as_str()))?;
        let holder = inbox.holder.as_ref().filter(|_| self.clocks.now < inbox.leased_until);
        let contact = self.unfinished_contacts(id).map(ContactId::as_str).min();
        if let Some(by) = holder.map(Label::as_str).or(contact) {
            return Err(Rejection::InUse { id: id.as_str().into(), by: by.into() });
        }
        let failure = Label::new("the inbox was deleted")?;
        self.check_outbox_can_return(id)?;
        // The returned conversations outlive the inbox, and accept no replies until it exists again.
        while let Some(OutboxEntry { inbox, contact, seq, .. }) = self.outbox(id).next().cloned() {
            self.report_delivery(&inbox, &contact, seq, Some(failure.clone()))?;
        }
        self.features.conversations.inboxes.remove(id);
        Ok(Reply::Done)
    }

    /// Marks inbox `id` as used by `principal`, and creates it if necessary. Access and the limit
    /// must have been checked.
    ///
    /// A gateway takes over an adapter's inbox, so that an adapter cannot read a mailbox's
    /// conversations by claiming its name first.
    pub(super) fn use_inbox(&mut self, principal: &PrincipalId, id: &InboxId) -> &mut Inbox {
        let is_gateway = self.has_any_role(principal, Roles::of(&[Role::Gateway]));
        let (used, leased_until) = (self.clocks.now, LogTime(0));
        let state = self.features.conversations.inboxes.entry(id.clone()).or_insert_with(|| {
            Inbox {
                id: id.clone(),
                owner: None,
                holder: None,
                leased_until,
                cursor: None,
                used,
                is_mailbox: false,
                importable: 0,
                import_accepted: None,
                has_unrecorded_files: false,
                last_queue: None,
                rejected_queue: None,
                rerouted: LogTime(0),
            }
            .into()
        });
        state.inbox.owner = (!is_gateway).then(|| principal.clone());
        state.inbox.used = used;
        &mut state.inbox
    }

    /// Checks that no other holder has taken the lease since `holder` did. Expiry alone does not
    /// outdate the holder's read position.
    pub(super) fn check_inbox_lease(&self, id: &InboxId, holder: &Label) -> Result<(), Rejection> {
        match self.inbox(id).and_then(|inbox| inbox.holder.as_ref()) == Some(holder) {
            true => Ok(()),
            false if mutated!(self, LeaseNotFenced) => Ok(()),
            false => Err(Rejection::LeaseLost),
        }
    }

    pub(super) fn lease_inbox(
        &mut self,
        principal: &PrincipalId,
        id: &InboxId,
        holder: Label,
        cursor: Option<Label>,
    ) -> Outcome {
        let now = self.clocks.now;
        self.check_inbox_limit(id)?;
        if cursor.is_some() {
            self.check_inbox_lease(id, &holder)?;
        }
        if let Some(Inbox { holder: Some(current), leased_until, .. }) = self.inbox(id)
            && *current != holder
            && now < *leased_until
        {
            return Err(Rejection::InUse { id: id.as_str().into(), by: current.as_str().into() });
        }
        if mutated!(self, OutboxDropped)
            && let Some(state) = self.features.conversations.inboxes.get_mut(id)
            && state.inbox.holder.as_ref() != Some(&holder)
        {
            state.outbox = Arc::default();
        }
        let inbox = self.use_inbox(principal, id);
        inbox.holder = Some(holder);
        inbox.leased_until = now.plus(limits::LEASE_DURATION);
        inbox.cursor = cursor.or(inbox.cursor.take());
        Ok(Reply::Leased { cursor: inbox.cursor.clone() })
    }
}
