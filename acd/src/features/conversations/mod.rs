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
//! - A conversation waits until an agent takes it. A chat tracks its visitor's presence, and uses an
//!   outbox only for replies to a visitor who has left (`visitor_mail`).
//! - No timer closes unread messages (`unread`), a failed reply returns to an agent (`returns`), and
//!   a notice without a conversation is kept for supervisors (`set_aside`). A messenger's message
//!   outlasts its queue (`rerouting`).
//! - Between its contacts, a thread is pending or closed (`inactive`, `pending`). Agents can take
//!   such a thread, or a waiting one, without an offer (`picking`).

mod apply;
mod clock;
mod command;
mod conversation;
mod customer_change;
mod customer_table;
mod drafts;
mod extra_offers;
mod files;
mod import;
mod inactive;
mod inbox;
mod lifecycle;
pub mod limits;
mod links;
mod messages;
mod metadata;
mod notes;
mod opening;
mod outbox;
mod partitions;
mod pending;
mod picking;
mod presence;
mod receipts;
mod receive;
mod recipients;
mod record_kind;
pub(crate) mod rejections;
mod reopening;
mod rerouting;
mod restored;
mod returns;
#[cfg(test)]
mod samples;
mod screenshots;
mod set_aside;
mod snapshot;
mod supervision;
mod unread;
mod visitor_mail;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::{string::String, vec::Vec};

use proto::stored::v1::snapshot_item::Item;

use self::customer_table::{CustomerTable, ErasedIds};
use self::inbox::InboxState;
use self::screenshots::Screenshot;
use crate::apply::Outcome;
use crate::asset::Asset;
use crate::collections::digest::Digest;
use crate::command::{Command, CommandMetadata};
use crate::contact::{Contact, Stage};
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId};
use crate::island::Island;
use crate::rejection::Rejection;
use crate::scope::Scope;
use crate::state::centre::Centre;
use crate::table::{HashMode, Slot, Table};
use crate::time::{AttendedTime, LogTime};

pub use self::clock::ThreadClock;
pub use self::command::{ConversationCommand, ConversationRoute, InboxProgress};
pub use self::conversation::{Conversation, ConversationChange};
pub use self::customer_change::CUSTOMER_CHANGE_ID;
pub use self::inactive::InactiveThread;
pub use self::inbox::Inbox;
pub use self::links::CustomerLink;
pub(crate) use self::links::LinksFork;
pub use self::notes::WHISPER_ID;
pub use self::outbox::OutboxEntry;
pub use self::pending::{Parking, REMINDER_ID};
pub use self::recipients::is_email_address;
pub use self::reopening::{MessageOrigin, ReturnRoute};
pub use self::restored::POSSIBLY_ANSWERED_ID;
pub use self::returns::undelivered_notice_id;
pub use self::snapshot::ConversationsFork;
pub use self::supervision::BlockedSender;
pub use self::visitor_mail::{REPLACED_CHAT_ATTRIBUTE, REPLY_MAILBOX_ATTRIBUTE};
pub use crate::ids::{InboxId, ThreadKey};
pub use crate::output::message_record::ConversationTimes;
pub use crate::record::{
    ConversationSummary, MessageAuthor, MessageBody, MessageContent, MessageDelivery,
    MessageRecord, PostedMessage,
};

/// The contact attribute that names a conversation's inbox.
pub const INBOX_ATTRIBUTE: &str = "inbox";
/// The contact attribute with the address that a chat visitor has entered. Export and erasure find
/// the chat by this address, but it reveals no history.
pub const CLAIMED_EMAIL_ATTRIBUTE: &str = "claimed_email";

/// The inboxes, the conversations, and what the state knows of their customers.
#[derive(Clone, Default)]
pub(crate) struct Conversations {
    inboxes: BTreeMap<InboxId, InboxState>,
    live: Table<Conversation>,
    /// Index of `live`: each thread's latest contact. Contacts in wrap-up may be absent.
    threads: BTreeMap<(InboxId, ThreadKey), ContactId>,
    /// Index of `live`: the expiries of visitors' presence.
    presence: BTreeSet<(AttendedTime, ContactId)>,
    pending: CustomerTable<InactiveThread>,
    closed: CustomerTable<InactiveThread>,
    blocked: CustomerTable<BlockedSender>,
    links: CustomerTable<CustomerLink>,
    screenshots: CustomerTable<Screenshot>,
    /// The screenshots whose assets nodes are to delete.
    discarded: CustomerTable<Screenshot>,
    /// Output of the current log entry, which is neither hashed nor part of snapshots.
    records: Vec<MessageRecord>,
    /// Output of the current log entry, like `records`.
    changes: Vec<ConversationChange>,
    /// Output of the current log entry, like `records`: the files that none of its messages names.
    files: Vec<crate::record::ContactFile>,
}

/// Evaluates `body` for each [`CustomerTable`] of the state, and returns the results as an array.
macro_rules! for_customer_tables {
    ($state:expr, |$table:ident| $body:expr) => {
        for_customer_tables!($state, $table, $body; pending closed blocked links screenshots discarded)
    };
    ($state:expr, $table:ident, $body:expr; $($field:ident)+) => {{
        let Conversations { $($field,)+ .. } = $state;
        [$({
            let $table = $field;
            $body
        }),+]
    }};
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

    /// Returns an immutable copy of the conversations, which another thread can read.
    pub fn fork_conversations(&self) -> ConversationsFork {
        self.features.conversations.fork()
    }

    /// Keeps the indexes of customers under the key of erasures.
    fn update_customer_indexes(&mut self) {
        let key = self.erasures.key().unwrap_or_default();
        for_customer_tables!(&mut self.features.conversations, |table| table.set_hash_key(key));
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
        metadata::of(command)
    }

    fn apply(centre: &mut Centre, sender: Sender<'_>, command: Command) -> Outcome {
        let Command::Conversation(command) = command else { misrouted() };
        centre.conversation_command(sender.principal, command)
    }

    fn undo(_: &Centre, command: &Command) -> Option<Command> {
        let Command::Conversation(command) = command else { misrouted() };
        metadata::undo(command).map(Command::from)
    }

    fn redact(command: &mut Command, _: u32) {
        let Command::Conversation(command) = command else { misrouted() };
        metadata::redact(command);
    }

    fn is_in_scope(centre: &Centre, scope: &Scope, command: &Command) -> bool {
        let Command::Conversation(command) = command else { misrouted() };
        metadata::is_in_scope(centre, scope, command)
    }

    #[cfg(test)]
    fn samples() -> Vec<Command> {
        samples::commands()
    }

    fn hash(&self, mode: HashMode, digest: &mut Digest) -> u128 {
        let tables = for_customer_tables!(self, |table| table.hash(mode, digest));
        tables.into_iter().fold(snapshot::hash(self, mode, digest), u128::wrapping_add)
    }

    fn update_cached_hashes(&mut self, digest: &mut Digest) {
        self.live.update_cached_hash(digest);
        for_customer_tables!(self, |table| table.update_cached_hash(digest));
    }

    fn fork(&self) -> ConversationsFork {
        ConversationsFork {
            inboxes: self.inboxes.values().cloned().collect(),
            live: self.live.fork(),
            pending: self.pending.fork(),
            closed: self.closed.fork(),
            blocked: self.blocked.fork(),
            links: self.links.fork(),
            screenshots: [self.screenshots.fork(), self.discarded.fork()],
        }
    }

    fn write(fork: &ConversationsFork, kind: ItemKind, out: &mut impl FnMut(Item)) {
        snapshot::write(fork, kind, out);
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        centre.update_customer_indexes();
        snapshot::restore(centre, item)
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        snapshot::check_invariants(centre)
    }

    fn add_assets(&self, assets: &mut BTreeSet<Asset>) {
        let entries = self.inboxes.values().flat_map(|state| state.outbox.iter());
        assets.extend(entries.flat_map(|entry| &entry.assets));
        assets.extend(self.screenshots.iter().map(|screenshot| screenshot.asset));
        assets.extend(self.live.iter().flat_map(|conversation| &conversation.draft_files));
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        // A confirmed message must be at a quorum.
        false
    }

    fn on_island_start(centre: &mut Centre) {
        // The screen pops of calls follow the links.
        let links = core::mem::take(&mut centre.features.conversations.links);
        centre.features.conversations = Self { links, ..Self::default() };
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // An island has no conversations.
    }

    fn on_erasure(centre: &mut Centre, customers: &[u128], contacts: &[ContactId]) {
        centre.erase_conversations(contacts);
        centre.update_customer_indexes();
        centre.erase_thread_data(ErasedIds::Hashes(customers));
        if let Some(key) = centre.erasures.key() {
            let is_erased = |id: &str| customers.contains(&proto::erased::hashed(key, id));
            centre.discard_replies_to(is_erased);
            centre.release_draft_files(is_erased);
        }
    }

    fn on_recovery(centre: &mut Centre, _: NodeId) {
        // A holder may have read beyond the recovered position, and must start again from there.
        for state in centre.features.conversations.inboxes.values_mut() {
            state.inbox.holder = None;
        }
    }

    fn on_deletion(centre: &mut Centre, kind: ObjectKind, id: &str) {
        // A deleted adapter's inbox stays reserved for its name, so no other adapter can read it.
        if kind == ObjectKind::Agent {
            centre.features.conversations.remove_owner(id);
        }
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // Inboxes hold no credentials.
        false
    }

    fn next_deadline(&self) -> Option<LogTime> {
        let reply = self.next_expiring_reply().and_then(|reply| reply.expires);
        let tables = for_customer_tables!(self, |table| table.next_deadline());
        tables.into_iter().flatten().chain(reply).min()
    }

    fn next_attended_deadline(&self) -> Option<AttendedTime> {
        self.presence.first().map(|(until, _)| *until)
    }

    fn on_deadline(centre: &mut Centre) {
        centre.expire_replies();
        centre.on_thread_deadlines();
        centre.features.conversations.expire_screenshots(centre.clocks.now);
        centre.expire_presence();
    }

    fn on_entry(centre: &mut Centre) {
        centre.update_customer_indexes();
        let state = &mut centre.features.conversations;
        state.records.clear();
        state.changes.clear();
        state.files.clear();
    }

    fn on_contact_closed(centre: &mut Centre, contact: &ContactId) {
        centre.release_screenshots(contact);
    }

    fn on_events(centre: &mut Centre, first: usize) {
        if centre.conversation_count() > 0 {
            centre.on_conversation_events(first);
            centre.mark_extra_offers(first);
            centre.remember_wrapping_threads(first);
        }
    }
}
