//! A thread as its customer sees it: the messages of all its contacts, and its status.

use std::collections::BTreeMap;
use std::time::Duration;

use acd::Centre;
use acd::board::Board;
use acd::contact::{QueuePosition, Stage};
use acd::customer_id::canonical;
use acd::features::conversations::MessageBody;
use acd::ids::{ContactId, InboxId, PrincipalId, QueueId, ThreadKey};
use acd::record::MessageRecord;
use acd::time::{LogTime, Millis};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::recorded_message::Delivery;
use proto::api::v1::thread_status::Stage as ThreadStage;
use storage::StorageError;
use storage::records::{Expiry, SearchKey, cursor_of, cursor_time};
use tonic::Status;

use super::records::{MessageReader, message_to_wire};
use super::thread_customer::find_customer_message;
use super::{MessagesService, PAGE_MESSAGES_MAX, check_inbox_access, lagging_error, page_size};
use crate::api::reads::service::pagination::{PageRequest, read_page};
use crate::api::reads::service::{Viewer, malformed};

/// How long a read waits for its `min_index`. Clients fail over to another node after one second.
const APPLY_TIMEOUT: Duration = Duration::from_millis(800);
/// How far back a gap in the records makes a thread incomplete, unless its live contact is older.
/// Otherwise one damaged old segment would affect every new chat.
const COMPLETENESS_WINDOW: Millis = Millis::days(1);
/// Maximum number of addresses whose threads a response lists.
const CUSTOMERS_MAX: usize = 8;
const CUSTOMER_THREADS_MAX: usize = 20;

impl<RT: AsyncRuntime> MessagesService<RT> {
    pub(super) async fn thread(
        &self,
        caller: &PrincipalId,
        request: api::GetThreadRequest,
    ) -> Result<api::GetThreadResponse, Status> {
        let api::GetThreadRequest { inbox, thread, after, limit, min_index, customers } = request;
        let customers = customers.iter().take(CUSTOMERS_MAX).map(|id| canonical(id).into_owned());
        let customers = Vec::from_iter(customers);
        let inbox = InboxId::new(&inbox).map_err(malformed)?;
        let thread = ThreadKey::new(&thread).map_err(malformed)?;
        let limit = page_size(limit, PAGE_MESSAGES_MAX)?;
        let applied = RT::timeout(APPLY_TIMEOUT, self.node.state().wait_applied(min_index)).await;
        applied.ok().and_then(Result::ok).ok_or_else(lagging_error)?;
        let now = self.node.now();
        let (freshness, (statuses, arrived, from, customer_threads)) =
            self.reads.read_current_state(Viewer::Unscoped, |centre, _| {
                check_inbox_access(centre, caller, &inbox)?;
                let conversation = centre.thread_conversation(&inbox, &thread);
                let live = conversation.and_then(|it| centre.contact(&it.contact));
                let arrived = live.map_or(now, |contact| contact.arrived);
                let from = Expiry::at(centre.now(), centre.retention()).contacts.min(arrived);
                let related = match customers.is_empty() {
                    true => Vec::new(),
                    false => centre.customer_threads(&inbox, &customers),
                };
                let related = related.iter().take(CUSTOMER_THREADS_MAX);
                let related = Vec::from_iter(related.map(|key| key.as_str().to_owned()));
                Ok((ThreadStatuses::read(centre, now, &inbox, [&thread]), arrived, from, related))
            })?;
        self.read_records(&self.read_permits, move |reader| {
            let since = LogTime(now.0.saturating_sub(COMPLETENESS_WINDOW.0)).min(arrived);
            let since = since.max(after.as_deref().map(cursor_time).transpose()?.unwrap_or(since));
            let recent = reader.state.recent_of_thread(&thread);
            let (by, newest_first) =
                (SearchKey::Feature(MessageRecord::thread_key(&inbox, &thread)), after.is_none());
            let page = PageRequest { by, from, to: LogTime(u64::MAX), limit, after, newest_first };
            let (mut messages, next) = read_page(&reader.store, &recent, page, |logged| {
                let message =
                    reader.message(logged).filter(|it| it.inbox == inbox && it.thread == thread)?;
                message.posted().filter(|posted| !posted.content.is_note)?;
                message_to_wire(logged)
            })?;
            if newest_first {
                messages.reverse();
                if messages.len() == PAGE_MESSAGES_MAX as usize
                    && let Some(first) = find_customer_message(reader, &messages[1], from)?
                {
                    messages[0] = first;
                }
            }
            add_delivery_results(reader, &mut messages)?;
            Ok(api::GetThreadResponse {
                freshness: Some(freshness),
                more: !newest_first && next.is_some() && !messages.is_empty(),
                messages,
                incomplete: reader.is_incomplete_since(since),
                status: statuses.with_positions().pop(),
                customer_threads,
            })
        })
        .await
    }
}

/// Sets the delivery status of the replies among `messages`. Mailboxes quote only sent replies.
fn add_delivery_results(
    reader: &MessageReader,
    messages: &mut [api::RecordedMessage],
) -> Result<(), StorageError> {
    let mut contacts = BTreeMap::<_, BTreeMap<_, _>>::new();
    for reply in messages {
        if reply.message.as_ref().is_some_and(|posted| posted.needs_delivery) {
            reply.set_delivery(Delivery::Pending);
            contacts.entry(reply.contact.clone()).or_default().insert(reply.seq, reply);
        }
    }
    for (contact, mut replies) in contacts {
        // Recorded ids are valid.
        let Ok(contact) = ContactId::new(&contact) else { continue };
        reader.visit_transcript(&contact, |logged, message| {
            if let MessageBody::Delivery(result) = &message.body
                && let Some(reply) = replies.get_mut(&message.seq)
                && cursor_of(logged) > reply.cursor
            {
                let failure = result.failure.as_ref();
                reply.set_delivery(failure.map_or(Delivery::Sent, |_| Delivery::Failed));
            }
        })?;
    }
    Ok(())
}

/// The statuses of some threads, whose queue positions are computed after the state is released.
pub(super) struct ThreadStatuses {
    /// Each status, with the queue and the sort key of a waiting contact.
    threads: Vec<(api::ThreadStatus, Option<(QueueId, QueuePosition)>)>,
    /// A fork of the tables, if any contact is waiting.
    board: Option<Board>,
}

impl ThreadStatuses {
    pub fn read<'a>(
        centre: &Centre,
        now: LogTime,
        inbox: &InboxId,
        threads: impl IntoIterator<Item = &'a ThreadKey>,
    ) -> Self {
        let read_one = |thread: &ThreadKey| {
            let mut status =
                api::ThreadStatus { thread: thread.as_str().to_owned(), ..Default::default() };
            let conversation = centre.thread_conversation(inbox, thread);
            let contact = conversation.and_then(|it| centre.contact(&it.contact));
            let Some((conversation, contact)) = conversation.zip(contact) else {
                return (status, None);
            };
            status.contact = contact.id.to_string();
            status.last_seq = conversation.last_seq;
            let Some(with) = contact.stage.engagement().filter(|_| contact.stage.is_live()) else {
                status.set_stage(ThreadStage::Waiting);
                let queue = centre.tables().queue(contact.queue).id().clone();
                return (status, Some((queue, contact.place())));
            };
            status.set_stage(ThreadStage::Connected);
            status.agent_name = centre.tables().agent(with.agent).config.name.to_string();
            status.agent_typing = conversation.agent_typing_until > now;
            (status, None)
        };
        let threads: Vec<_> = threads.into_iter().map(read_one).collect();
        let board = threads.iter().any(|(_, place)| place.is_some()).then(|| centre.board());
        Self { threads, board }
    }

    /// Returns whether [`with_positions`](Self::with_positions) scans all contacts.
    pub fn needs_scan(&self) -> bool {
        self.board.is_some()
    }

    /// Returns the complete statuses, in the order of their threads.
    pub fn with_positions(self) -> Vec<api::ThreadStatus> {
        let places = self.threads.iter().filter_map(|(_, place)| place.as_ref());
        let mut queues: BTreeMap<_, _> =
            places.map(|(queue, _)| (queue.clone(), Vec::new())).collect();
        if let Some(board) = &self.board {
            for contact in board.customers().filter(|contact| contact.stage == Stage::Queued) {
                if let Some(waiting) = queues.get_mut(board.queue(contact.queue).id()) {
                    waiting.push(contact.place());
                }
            }
        }
        queues.values_mut().for_each(|waiting| waiting.sort_unstable());
        let statuses = self.threads.into_iter().map(|(status, place)| {
            let ahead = place.map(|(queue, own)| queues[&queue].partition_point(|it| *it < own));
            api::ThreadStatus { position: ahead.map_or(0, |ahead| ahead as u32 + 1), ..status }
        });
        statuses.collect()
    }
}
