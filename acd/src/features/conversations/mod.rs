//! Written conversations: web chat, e-mail and messengers.
//!
//! ```text
//! inbox ── Receive ──▶ thread ──▶ conversation (a live contact) ◀── Send ── agent
//!   ▲                                  │                  │
//!   └── ReportDelivery ◀── outbox ◀────┘                  └──▶ message records
//! ```
//!
//! - An [`Inbox`] is a source of messages. Its configuration stays in the gateways; the state has
//!   its lease, read position, deduplication window and outbox, so that another site can take over.
//! - A thread is an opaque key within an inbox, and has at most one open [`Conversation`]. A message
//!   that arrives during wrap-up or later opens a new contact.
//! - The state numbers messages but keeps no text. Each message becomes a [`MessageRecord`], and
//!   never an event.
//! - A chat needs its visitor's presence and has no outbox. E-mail and messenger conversations wait
//!   until an agent takes them.
//! - No timer closes unread messages (`unread`), a failed reply returns to an agent (`returns`), and
//!   a notice without a conversation is kept for supervisors (`set_aside`).

mod apply;
mod command;
mod conversation;
mod extra_offers;
mod inbox;
mod lifecycle;
pub mod limits;
mod messages;
mod outbox;
mod partitions;
mod presence;
mod receipts;
mod receive;
mod record_kind;
pub(crate) mod rejections;
mod reopening;
mod restored;
mod returns;
#[cfg(test)]
mod samples;
mod set_aside;
mod snapshot;
mod unread;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::{string::String, vec::Vec};

use proto::stored::v1::snapshot_item::Item;

use self::inbox::InboxState;
use self::snapshot::ConversationsFork;
use crate::apply::Outcome;
use crate::asset::Asset;
use crate::collections::digest::Digest;
use crate::command::metadata::{centre_wide_metadata, scoped_admin_metadata, unaudited_metadata};
use crate::command::{Command, CommandMetadata, Subject};
use crate::contact::{Contact, Stage};
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId};
use crate::island::Island;
use crate::level;
use crate::rejection::Rejection;
use crate::roles::{AGENT_ACTION_ROLES, CUSTOMER_ACTION_ROLES, Role};
use crate::scope::Scope;
use crate::state::centre::Centre;
use crate::table::{HashMode, Slot, Table};
use crate::time::{AttendedTime, LogTime};

pub use self::command::{ConversationCommand, ConversationRoute, InboxProgress};
pub use self::conversation::{Conversation, ConversationChange};
pub use self::inbox::Inbox;
pub use self::outbox::OutboxEntry;
pub use self::reopening::{MessageOrigin, ReturnRoute};
pub use self::restored::POSSIBLY_ANSWERED_ID;
pub use self::returns::undelivered_notice_id;
pub use crate::ids::{InboxId, ThreadKey};
pub use crate::record::{
    ConversationSummary, MessageAuthor, MessageBody, MessageContent, MessageDelivery,
    MessageRecord, PostedMessage,
};

/// The contact attribute that names a conversation's inbox.
pub const INBOX_ATTRIBUTE: &str = "inbox";

/// The inboxes and live conversations.
#[derive(Clone, Default)]
pub(crate) struct Conversations {
    inboxes: BTreeMap<InboxId, InboxState>,
    live: Table<Conversation>,
    /// Index of `live`: each thread's latest contact. Contacts in wrap-up may be absent.
    threads: BTreeMap<(InboxId, ThreadKey), ContactId>,
    /// Index of `live`: the expiries of visitors' presence.
    presence: BTreeSet<(AttendedTime, ContactId)>,
    /// Output of the current log entry, which is neither hashed nor part of snapshots.
    records: Vec<MessageRecord>,
    /// Output of the current log entry, like `records`.
    changes: Vec<ConversationChange>,
}

/// The table slots of a conversation and of its contact.
#[derive(Clone, Copy)]
struct ConversationSlots {
    contact: Slot<Contact>,
    conversation: Slot<Conversation>,
}

impl Conversations {
    /// Returns a conversation for a modification of which its participants are notified.
    fn change(&mut self, slot: Slot<Conversation>) -> &mut Conversation {
        let conversation = self.live.get_mut(slot);
        if self.changes.last().is_none_or(|last| last.contact != conversation.contact) {
            self.changes.push(conversation.to_change());
        }
        conversation
    }
}

impl Centre {
    /// Returns the conversation of the live contact `id`, if the contact came from an inbox.
    pub fn conversation(&self, id: &ContactId) -> Option<&Conversation> {
        self.features.conversations.live.by_key(id.as_str())
    }

    /// Returns a thread's open conversation, which excludes one that has ended.
    pub fn thread_conversation(
        &self,
        inbox: &InboxId,
        thread: &ThreadKey,
    ) -> Option<&Conversation> {
        let id = self.features.conversations.threads.get(&(inbox.clone(), thread.clone()))?;
        let is_open = !matches!(self.contact(id)?.stage, Stage::WrapUp { .. });
        self.conversation(id).filter(|it| is_open && !it.ended_unread)
    }

    /// Iterates over the live conversations, in an order that differs between replicas.
    pub fn conversations(&self) -> impl Iterator<Item = &Conversation> {
        self.features.conversations.live.iter()
    }

    /// Returns the number of live conversations.
    pub fn conversation_count(&self) -> usize {
        self.features.conversations.live.len()
    }

    /// Returns the conversations that the last log entry changed, possibly with repetitions. These
    /// changes are not events, so that messages and typing stay out of watches and webhooks.
    pub fn conversation_changes(&self) -> &[ConversationChange] {
        &self.features.conversations.changes
    }

    /// Returns the message records of the last log entry.
    pub(crate) fn message_records(&self) -> &[MessageRecord] {
        &self.features.conversations.records
    }

    fn conversation_slots(&self, id: &ContactId) -> Option<ConversationSlots> {
        let conversation = self.features.conversations.live.find(id.as_str())?;
        Some(ConversationSlots { contact: self.contacts.find(id.as_str())?, conversation })
    }

    /// Looks up a thread's open conversation, first firing its contact's overdue deadlines.
    fn find_thread(&mut self, inbox: &InboxId, thread: &ThreadKey) -> Option<ConversationSlots> {
        let id = self.thread_conversation(inbox, thread)?.contact.clone();
        self.find_contact(&id)?;
        self.conversation_slots(&id)
    }
}

impl Feature for Conversations {
    type Fork = ConversationsFork;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        let Command::Conversation(command) = command else { misrouted() };
        let roles =
            if command.inbox().is_some() { CUSTOMER_ACTION_ROLES } else { AGENT_ACTION_ROLES };
        let metadata = unaudited_metadata(level::CONVERSATIONS, roles);
        match command {
            ConversationCommand::Receive { .. } => CommandMetadata { is_arrival: true, ..metadata },
            ConversationCommand::Send { content, .. } if !content.attachments.is_empty() => {
                metadata.via_dedicated_method(
                    "a reply with attachments must be sent to the Messages service",
                )
            }
            ConversationCommand::DeleteInbox { inbox } => {
                centre_wide_metadata("inbox delete", level::CONVERSATIONS, &[Role::Admin])
                    .with_subject(Subject::Other(inbox.as_str()))
            }
            ConversationCommand::Release { contact, .. } => scoped_admin_metadata(
                "message release",
                level::RELIABLE_MESSAGES,
                &[Role::Supervisor],
            )
            .with_subject(Subject::Contact(contact))
            .via_dedicated_method("this command must be sent to the Inboxes service"),
            ConversationCommand::ReportBounce { .. } => {
                unaudited_metadata(level::RELIABLE_MESSAGES, roles)
                    .nodes_only("report a failed reply with ReportDelivery")
            }
            _ => metadata,
        }
    }

    fn apply(centre: &mut Centre, sender: Sender<'_>, command: Command) -> Outcome {
        let Command::Conversation(command) = command else { misrouted() };
        centre.conversation_command(sender.principal, command)
    }

    fn undo(_: &Centre, _: &Command) -> Option<Command> {
        None
    }

    fn redact(command: &mut Command, _: u32) {
        if let Command::Conversation(ConversationCommand::Release { origin, content, .. }) = command
        {
            (*origin, *content) = (None, None);
        }
    }

    fn is_in_scope(_: &Centre, scope: &Scope, command: &Command) -> bool {
        let Command::Conversation(ConversationCommand::Release { origin, .. }) = command else {
            misrouted()
        };
        origin.as_ref().is_none_or(|origin| scope.has_queue(&origin.route.queue))
    }

    #[cfg(test)]
    fn samples() -> Vec<Command> {
        samples::commands()
    }

    fn hash(&self, mode: HashMode, digest: &mut Digest) -> u128 {
        snapshot::hash(self, mode, digest)
    }

    fn update_cached_hashes(&mut self, digest: &mut Digest) {
        self.live.update_cached_hash(digest);
    }

    fn fork(&self) -> ConversationsFork {
        ConversationsFork {
            inboxes: self.inboxes.values().cloned().collect(),
            live: self.live.fork(),
        }
    }

    fn write(fork: &ConversationsFork, kind: ItemKind, out: &mut impl FnMut(Item)) {
        snapshot::write(fork, kind, out);
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        snapshot::restore(centre, item)
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        snapshot::check_invariants(centre)
    }

    fn add_assets(&self, assets: &mut BTreeSet<Asset>) {
        let entries = self.inboxes.values().flat_map(|state| state.outbox.iter());
        assets.extend(entries.flat_map(|entry| &entry.assets));
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        // A confirmed message must be at a quorum.
        false
    }

    fn on_island_start(centre: &mut Centre) {
        centre.features.conversations = Self::default();
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // An island has no conversations.
    }

    fn on_erasure(centre: &mut Centre, customers: &[u128], contacts: &[ContactId]) {
        centre.erase_conversations(contacts);
        if let Some(key) = centre.erasures.key() {
            centre.discard_replies_to(|id| customers.contains(&proto::erased::hashed(key, id)));
        }
    }

    fn on_recovery(centre: &mut Centre, _: NodeId) {
        // A holder may have read beyond the recovered position, and must start again from there.
        for state in centre.features.conversations.inboxes.values_mut() {
            state.inbox.holder = None;
        }
    }

    fn on_deletion(_: &mut Centre, _: ObjectKind, _: &str) {
        // A deleted adapter's inbox stays reserved for its name, so no other adapter can read it.
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // Inboxes hold no credentials.
        false
    }

    fn next_deadline(&self) -> Option<LogTime> {
        self.next_expiring_reply()?.expires
    }

    fn next_attended_deadline(&self) -> Option<AttendedTime> {
        self.presence.first().map(|(until, _)| *until)
    }

    fn on_deadline(centre: &mut Centre) {
        centre.expire_replies();
        centre.expire_presence();
    }

    fn on_entry(centre: &mut Centre) {
        let state = &mut centre.features.conversations;
        state.records.clear();
        state.changes.clear();
    }

    fn on_events(centre: &mut Centre, first: usize) {
        if centre.conversation_count() > 0 {
            centre.on_conversation_events(first);
            centre.mark_extra_offers(first);
        }
    }
}
