//! The snapshot items, hash and invariants of inboxes and conversations.

use alloc::{format, string::String, sync::Arc, vec::Vec};

use prost::Message;
use proto::stored::v1::{self, snapshot_item::Item};

use super::customer_table::{CustomerEntry, CustomerFork};
use super::inbox::InboxState;
use super::screenshots::Screenshot;
use super::{BlockedSender, CustomerLink, InactiveThread, LinksFork};
use super::{Conversation, Conversations, Inbox, OutboxEntry, limits};
use crate::apply::unknown_object;
use crate::codec::stored::{Stored, malformed};
use crate::collections::digest::Digest;
use crate::config::limit;
use crate::contact::Stage;
use crate::features::dispatch::misrouted;
use crate::features::{ItemKey, ItemKind};
use crate::ids::{ContactId, InboxId};
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::table::{Fork, HashMode};

/// An immutable copy of the inboxes and conversations.
#[non_exhaustive]
pub struct ConversationsFork {
    pub(super) inboxes: Vec<InboxState>,
    pub(super) live: Fork<Conversation>,
    pub(super) pending: CustomerFork<InactiveThread>,
    pub(super) closed: CustomerFork<InactiveThread>,
    pub(super) blocked: CustomerFork<BlockedSender>,
    pub(super) links: LinksFork,
    pub(super) screenshots: [CustomerFork<Screenshot>; 2],
}

impl ConversationsFork {
    /// Iterates over the live conversations, in no particular order.
    pub fn live(&self) -> impl Iterator<Item = &Conversation> {
        self.live.iter()
    }

    /// Iterates over the pending threads, in no particular order.
    pub fn pending(&self) -> impl Iterator<Item = &InactiveThread> {
        self.pending.iter()
    }

    /// Iterates over the recently closed threads, in no particular order.
    pub fn closed(&self) -> impl Iterator<Item = &InactiveThread> {
        self.closed.iter()
    }

    /// Iterates over the blocked senders, in no particular order.
    pub fn blocked(&self) -> impl Iterator<Item = &BlockedSender> {
        self.blocked.iter()
    }
}

fn write_sorted<'a, T: CustomerEntry + Stored<M> + 'a, M>(
    entries: impl Iterator<Item = &'a T>,
    item: fn(M) -> Item,
    out: &mut impl FnMut(Item),
) {
    let mut entries = Vec::from_iter(entries);
    entries.sort_unstable_by_key(|entry| entry.key());
    entries.into_iter().for_each(|entry| out(item(entry.to_stored())));
}

pub(super) fn hash(state: &Conversations, mode: HashMode, digest: &mut Digest) -> u128 {
    let mut sum = mode.of(&state.live, (), digest);
    for InboxState { inbox, outbox, receipts } in state.inboxes.values() {
        let receipts = receipts.hash(mode, digest);
        let inbox: v1::Inbox = inbox.to_stored();
        digest.start(ItemKind::Inbox as u8);
        digest.bytes(&inbox.encode_to_vec()).u128(receipts);
        for entry in outbox.iter() {
            digest.bytes(&v1::OutboxEntry::from(entry).encode_to_vec());
        }
        sum = sum.wrapping_add(digest.finish());
    }
    sum
}

pub(super) fn write(fork: &ConversationsFork, kind: ItemKind, out: &mut impl FnMut(Item)) {
    let inboxes = fork.inboxes.iter();
    match kind {
        ItemKind::Inbox => inboxes.for_each(|state| out(Item::Inbox(state.inbox.to_stored()))),
        ItemKind::Conversation => {
            let mut live: Vec<_> = fork.live.iter().collect();
            live.sort_by_key(|conversation| &conversation.contact);
            live.into_iter().for_each(|conversation| out(Item::Conversation(conversation.into())));
        }
        ItemKind::InactiveThread => {
            write_sorted(fork.pending().chain(fork.closed()), Item::InactiveThread, out)
        }
        ItemKind::BlockedSender => write_sorted(fork.blocked(), Item::BlockedSender, out),
        ItemKind::CustomerLink => write_sorted(fork.links.iter(), Item::CustomerLink, out),
        ItemKind::Screenshot => write_sorted(
            fork.screenshots.iter().flat_map(CustomerFork::iter),
            Item::Screenshot,
            out,
        ),
        ItemKind::OutboxEntry => {
            let entries = inboxes.flat_map(|state| state.outbox.iter());
            entries.for_each(|entry| out(Item::OutboxEntry(entry.into())));
        }
        ItemKind::MessageReceipt => {
            for state in inboxes {
                for (key, contact, seq) in state.receipts.iter() {
                    out(Item::MessageReceipt(v1::MessageReceipt {
                        inbox: state.inbox.id.to_stored(),
                        key: key.to_stored(),
                        contact: contact.to_stored(),
                        seq,
                    }));
                }
            }
        }
        _ => misrouted(),
    }
}

pub(super) fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
    let state = &mut centre.features.conversations;
    let key = match item {
        Item::Inbox(stored) => {
            let key = stored.id.clone();
            let inbox = Inbox::from_stored(stored, "Inbox")?;
            state.inboxes.insert(inbox.id.clone(), inbox.into());
            limit("inboxes", state.inboxes.len(), limits::INBOXES_MAX)?;
            key
        }
        Item::Conversation(stored) => {
            let key = stored.contact.clone();
            restore_conversation(centre, Conversation::from_stored(stored, "Conversation")?)?;
            key
        }
        Item::InactiveThread(stored) => {
            let key = stored.contact.clone();
            state.insert_inactive(InactiveThread::from_stored(stored, "InactiveThread")?);
            limit("pending conversations", state.pending.len(), limits::PENDING_MAX)?;
            key
        }
        Item::BlockedSender(stored) => {
            let key = stored.contact.clone();
            state.blocked.insert(BlockedSender::from_stored(stored, "BlockedSender")?);
            limit("blocked senders", state.blocked.len(), limits::BLOCKED_MAX)?;
            key
        }
        Item::CustomerLink(stored) => {
            let key = stored.contact.clone();
            state.links.insert(CustomerLink::from_stored(stored, "CustomerLink")?);
            limit("customer links", state.links.len(), limits::LINKS_MAX)?;
            key
        }
        Item::Screenshot(stored) => {
            let key = stored.id.clone();
            let screenshot = Screenshot::from_stored(stored, "Screenshot")?;
            let table =
                if screenshot.is_discarded { &mut state.discarded } else { &mut state.screenshots };
            table.insert(screenshot);
            limit("screenshots", table.len(), limits::SCREENSHOTS_MAX)?;
            key
        }
        Item::OutboxEntry(stored) => {
            let inbox = stored.inbox.clone();
            let outbox = Arc::make_mut(&mut find_inbox(state, &inbox)?.outbox);
            outbox.push(OutboxEntry::from_stored(stored, "OutboxEntry")?);
            limit("undelivered replies", outbox.len(), limits::OUTBOX_MAX)?;
            position_key(&inbox, outbox.len())
        }
        Item::MessageReceipt(v1::MessageReceipt { inbox, key, contact, seq }) => {
            let key = u128::from_stored(key, "MessageReceipt.key")?;
            let receipts = Arc::make_mut(&mut find_inbox(state, &inbox)?.receipts);
            if receipts.reply(key).is_some() || receipts.len() == limits::RECEIPTS_MAX {
                return Err(malformed(format!("inbox {inbox} has a surplus receipt")));
            }
            receipts.insert(key, ContactId::new(&contact)?, seq, &mut centre.digest);
            position_key(&inbox, receipts.len())
        }
        _ => misrouted(),
    };
    Ok(ItemKey::Text(key))
}

fn restore_conversation(centre: &mut Centre, conversation: Conversation) -> Result<(), Rejection> {
    let Conversation { contact: id, inbox, thread, present_until, .. } = conversation.clone();
    let contact = centre.contact(&id).filter(|contact| !contact.channel.needs_bridging());
    let contact = contact.ok_or_else(|| unknown_object("contact", id.as_str()))?;
    let is_open = !matches!(contact.stage, Stage::WrapUp { .. }) && !conversation.ended_unread;
    let state = &mut centre.features.conversations;
    let is_thread_taken = is_open && state.threads.insert((inbox, thread), id.clone()).is_some();
    if is_thread_taken || state.live.find(id.as_str()).is_some() {
        return Err(malformed(format!("conversation {id} is a duplicate")));
    }
    let slot = state.live.insert(conversation);
    state.set_presence(slot, present_until);
    Ok(())
}

fn find_inbox<'a>(state: &'a mut Conversations, id: &str) -> Result<&'a mut InboxState, Rejection> {
    state.inboxes.get_mut(&InboxId::new(id)?).ok_or_else(|| unknown_object("inbox", id))
}

/// Returns a key that sorts by inbox and then by position. A space precedes all bytes of an id.
fn position_key(inbox: &str, position: usize) -> String {
    format!("{inbox} {position:010}")
}

pub(super) fn check_invariants(centre: &Centre) -> Result<(), String> {
    let state = &centre.features.conversations;
    for conversation in state.live.iter() {
        let Conversation { contact: id, inbox, thread, present_until, .. } = conversation;
        let Some(contact) = centre.contact(id).filter(|it| !it.channel.needs_bridging()) else {
            return Err(format!("conversation {id} has no written contact"));
        };
        let is_open = !matches!(contact.stage, Stage::WrapUp { .. }) && !conversation.ended_unread;
        let is_indexed = centre.thread_conversation(inbox, thread) == Some(conversation);
        if is_open != is_indexed {
            return Err(format!("conversation {id} disagrees with its thread"));
        }
        if is_open && centre.inactive_thread(inbox, thread).is_some() {
            return Err(format!("the thread of conversation {id} is also pending or closed"));
        }
        if present_until.is_some_and(|until| !state.presence.contains(&(until, id.clone()))) {
            return Err(format!("conversation {id} has no presence timer"));
        }
    }
    if let Some(pending) = state
        .pending
        .iter()
        .find(|it| it.owner.as_ref().is_some_and(|id| centre.agent(id).is_none()))
    {
        return Err(format!("the owner of pending conversation {} was deleted", pending.contact));
    }
    let present = state.live.iter().filter(|it| it.present_until.is_some()).count();
    let has_stale_thread = state.threads.values().any(|id| centre.conversation(id).is_none());
    if present != state.presence.len() || has_stale_thread {
        return Err("a presence timer or thread has outlived its conversation".into());
    }
    Ok(())
}
