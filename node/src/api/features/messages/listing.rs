//! The lists of an agent's or supervisor's inbox.
//!
//! A list is a scan of a fork of the state. Only the subjects of one page come from the records.

use std::collections::{BTreeMap, BTreeSet};

use acd::agent::Agent;
use acd::board::Board;
use acd::channel::Channel;
use acd::contact::{Contact, Stage};
use acd::features::conversations::{
    BlockedSender, Conversation, ConversationsFork, InactiveThread, MessageAuthor,
};
use acd::ids::{AgentId, ContactId, InboxId, QueueId, ThreadKey};
use acd::record::customer;
use acd::scope::Scope;
use openraft_rt::AsyncRuntime;
use proto::api::v1::{self as api, ConversationState};
use proto::stored::v1 as stored;
use storage::StorageError;
use tonic::Status;

use super::access::agent_of;
use super::records::MessageReader;
use super::{MessagesService, check_current, page_size};
use crate::api::reads::audit_customer_read;
use crate::api::reads::service::{ScanPool, Viewer, not_found_status};
use crate::rpc::Caller;

const DEFAULT_ROWS: u32 = 50;
const SUBJECT_CHARS_MAX: usize = 120;

impl<RT: AsyncRuntime> MessagesService<RT> {
    pub(super) async fn conversation_page(
        &self,
        caller: &Caller,
        mut request: api::ListConversationsRequest,
    ) -> Result<api::ListConversationsResponse, Status> {
        let (principal, limit, as_agent) =
            (&caller.principal, page_size(request.limit, DEFAULT_ROWS)?, request.as_agent);
        if request.state() == ConversationState::Unspecified {
            request.owner = Some(principal.to_string());
        }
        let scan = self.reads.scan_in(
            ScanPool::Inboxes,
            if as_agent { Viewer::Unscoped } else { Viewer::Caller(principal) },
            // A list must reflect the action that its reader has just taken through another node.
            true,
            |centre, _| {
                let agent = || {
                    agent_of(centre, principal)
                        .cloned()
                        .ok_or_else(|| not_found_status("agent", principal.as_str()))
                };
                let mailboxes = centre
                    .inboxes()
                    .filter(|it| centre.is_mailbox(&it.id))
                    .map(|it| it.id.to_string());
                Ok((
                    as_agent.then(agent).transpose()?,
                    centre.fork_conversations(),
                    mailboxes.collect(),
                ))
            },
            move |board, scope, (agent, fork, mailboxes)| {
                let mut entries =
                    select(board, &fork, &request, &Visibility::new(board, scope, agent.as_ref()));
                let (total, skip) = (entries.len(), request.skip as usize);
                if skip + limit < total {
                    entries.select_nth_unstable_by_key(skip + limit, ListEntry::order);
                }
                entries.truncate(skip + limit);
                entries.sort_unstable_by_key(ListEntry::order);
                (
                    Vec::from_iter(entries.iter().skip(skip).map(ListEntry::to_row)),
                    total as u32,
                    mailboxes,
                )
            },
        );
        let (freshness, (rows, total, mailboxes)) = scan.await?;
        let read = self.read_records(&self.read_permits, move |reader| {
            rows.into_iter()
                .map(|(row, thread)| {
                    let subject =
                        thread.map(|thread| subject_of(reader, &thread)).transpose()?.flatten();
                    Ok(api::ListedConversation { subject, ..row })
                })
                .collect()
        });
        let conversations: Vec<_> = read.await?;
        if !conversations.is_empty() {
            audit_customer_read(&self.node, caller, None, None).await?;
        }
        Ok(api::ListConversationsResponse {
            freshness: Some(freshness),
            conversations,
            total,
            mailboxes,
        })
    }

    /// Selects the contacts without a live conversation. The response has no customer data.
    pub(super) async fn closed_conversations(
        &self,
        api::ConversationIds { mut contacts }: api::ConversationIds,
    ) -> Result<api::ConversationIds, Status> {
        page_size(contacts.len() as u32, 0)?;
        // An island has no conversations, although they are still open.
        check_current(&self.node)?;
        self.reads.read_barrier(true).await?;
        let view = self.node.state().view();
        let is_live = |id| view.centre().conversation(&id).is_some();
        contacts.retain(|id| !ContactId::new(id).is_ok_and(is_live));
        Ok(api::ConversationIds { contacts })
    }
}

/// Returns a thread's latest subject, or else the start of the customer's last message.
fn subject_of(
    reader: &MessageReader,
    thread: &(InboxId, ThreadKey),
) -> Result<Option<String>, StorageError> {
    let latest = reader.latest_of_thread(thread, 1, |message| {
        message.posted().is_some_and(|it| match it.author {
            MessageAuthor::Customer => true,
            MessageAuthor::Agent => !it.content.subject.is_empty() && !it.content.is_forward,
            MessageAuthor::System => false,
        })
    })?;
    Ok(latest.first().and_then(|message| message.posted()).map(|posted| {
        let text = if posted.content.subject.is_empty() {
            &posted.content.text
        } else {
            &posted.content.subject
        };
        text.chars().take(SUBJECT_CHARS_MAX).collect()
    }))
}

#[derive(Clone, Copy)]
enum Source<'a> {
    Live(&'a Contact, &'a Conversation),
    Inactive(&'a InactiveThread),
    Blocked(&'a BlockedSender),
}

struct ListEntry<'a> {
    state: ConversationState,
    /// The position among the entries in the same state.
    rank: i64,
    contact: &'a ContactId,
    queue: &'a QueueId,
    owner: Option<&'a AgentId>,
    source: Source<'a>,
}

impl<'a> ListEntry<'a> {
    fn live(board: &'a Board, contact: &'a Contact, conversation: &'a Conversation) -> Self {
        let with = contact.stage.engagement().filter(|_| contact.stage.is_live());
        Self {
            state: with.map_or(ConversationState::Waiting, |_| ConversationState::Open),
            rank: contact.effective,
            contact: &contact.id,
            queue: board.queue(contact.queue).id(),
            owner: with.map(|with| board.agent(with.agent).id()).or(conversation.owner.as_ref()),
            source: Source::Live(contact, conversation),
        }
    }

    fn inactive(thread: &'a InactiveThread) -> Self {
        let (state, rank) = match thread.parking {
            Some(parking) => (ConversationState::Pending, parking.until.0.cast_signed()),
            None => (ConversationState::Closed, -thread.since.0.cast_signed()),
        };
        Self {
            state,
            rank,
            contact: &thread.contact,
            queue: &thread.route.queue,
            owner: thread.owner.as_ref(),
            source: Source::Inactive(thread),
        }
    }

    fn blocked(sender: &'a BlockedSender) -> Self {
        Self {
            state: ConversationState::Blocked,
            rank: -sender.since.0.cast_signed(),
            contact: &sender.contact,
            queue: &sender.queue,
            owner: None,
            source: Source::Blocked(sender),
        }
    }

    fn order(&self) -> (ConversationState, i64, &'a ContactId) {
        (self.state, self.rank, self.contact)
    }

    /// Returns the row without its subject, and the thread that has the subject.
    fn to_row(&self) -> (api::ListedConversation, Option<(InboxId, ThreadKey)>) {
        let mut row = api::ListedConversation {
            contact: self.contact.to_string(),
            state: self.state.into(),
            queue: self.queue.to_string(),
            owner: self.owner.map(ToString::to_string),
            ..Default::default()
        };
        let (channel, attributes, since, inbox, thread) = match self.source {
            Source::Live(contact, it) => {
                (contact.channel, &contact.attributes, contact.arrived, &it.inbox, &it.thread)
            }
            Source::Inactive(it) => {
                row.due_ms = it.parking.map(|parking| parking.until.0);
                row.awaits_customer = it.parking.is_some_and(|parking| parking.awaits_customer);
                (it.route.channel, &it.route.attributes, it.since, &it.inbox, &it.thread)
            }
            Source::Blocked(sender) => {
                (row.customer, row.since_ms) = (Some(sender.customer.to_string()), sender.since.0);
                row.blocked_through = sender.sender.as_ref().map(ToString::to_string);
                return (row, None);
            }
        };
        row.set_channel(match channel {
            Channel::Chat => stored::Channel::Chat,
            Channel::Email => stored::Channel::Email,
            _ => stored::Channel::Message,
        });
        (row.customer, row.name, row.since_ms) =
            (customer(channel, attributes), attributes.value("name"), since.0);
        (row, Some((inbox.clone(), thread.clone())))
    }
}

/// Decides which entries a reader sees.
enum Visibility<'a> {
    /// The agent's own conversations, and those that they may pick.
    Agent {
        agent: &'a Agent,
        picking_queues: BTreeSet<&'a QueueId>,
    },
    Scope {
        scope: &'a Scope,
        agents: BTreeMap<&'a AgentId, &'a Agent>,
    },
}

impl<'a> Visibility<'a> {
    fn new(board: &'a Board, scope: &'a Scope, agent: Option<&'a Agent>) -> Self {
        match agent {
            Some(agent) => Self::Agent { agent, picking_queues: board.picking_queues().collect() },
            None => Self::Scope { scope, agents: board.agents().map(|it| (it.id(), it)).collect() },
        }
    }

    fn includes(&self, board: &Board, entry: &ListEntry<'_>) -> bool {
        match self {
            Self::Scope { scope, agents } => {
                scope.has_contact(entry.queue, entry.owner.and_then(|id| agents.get(id).copied()))
            }
            Self::Agent { agent, .. } if entry.owner == Some(agent.id()) => true,
            Self::Agent { agent, picking_queues } => match entry.source {
                Source::Live(contact, it) => {
                    it.is_open_to(agent, contact, board.queue(contact.queue))
                }
                Source::Inactive(it) => it.is_open_to(agent, picking_queues.contains(entry.queue)),
                Source::Blocked(_) => false,
            },
        }
    }
}

/// Returns all entries of the requested list, in no particular order.
fn select<'a>(
    board: &'a Board,
    fork: &'a ConversationsFork,
    request: &api::ListConversationsRequest,
    visibility: &Visibility<'_>,
) -> Vec<ListEntry<'a>> {
    let live = || {
        let by_id: BTreeMap<_, _> = fork.live().map(|it| (it.contact.as_str(), it)).collect();
        // A conversation in wrap-up is listed as closed.
        let contacts = board.contacts().filter(|it| !matches!(it.stage, Stage::WrapUp { .. }));
        contacts.filter_map(move |it| Some(ListEntry::live(board, it, by_id.get(it.id.as_str())?)))
    };
    let pending = fork.pending().map(ListEntry::inactive);
    let entries: Box<dyn Iterator<Item = ListEntry<'a>>> = match request.state() {
        ConversationState::Unspecified => Box::new(live().chain(pending)),
        state @ (ConversationState::Waiting | ConversationState::Open) => {
            Box::new(live().filter(move |it| it.state == state))
        }
        ConversationState::Pending => Box::new(pending),
        ConversationState::Closed => Box::new(fork.closed().map(ListEntry::inactive)),
        ConversationState::Blocked => Box::new(fork.blocked().map(ListEntry::blocked)),
    };
    let is_wanted = |it: &ListEntry<'_>| {
        request.queue.as_ref().is_none_or(|queue| queue == it.queue.as_str())
            && request
                .owner
                .as_deref()
                .is_none_or(|owner| Some(owner) == it.owner.map(AgentId::as_str))
            && visibility.includes(board, it)
    };
    entries.filter(is_wanted).collect()
}
