//! Searches messages by text, newest first.
//!
//! Each request scans the records' column files for about a second at most, and returns a cursor.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use acd::channel::Channel;
use acd::features::conversations::{MessageAuthor, PostedMessage};
use acd::ids::{AgentId, ContactId, QueueId};
use acd::record::{Outcome, Record};
use acd::time::LogTime;
use i18n::error_text;
use i18n::{SearchTerm, fold};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::search_messages_request::Only;
use storage::StorageError;
use storage::records::{ColumnFilter, SearchRange, SearchTarget, Tag};
use tonic::Status;

use super::records::{MessageReader, message_to_wire};
use super::{MessagesService, page_size};
use crate::api::auth::visibility::VisibleScope;
use crate::api::reads::records::access::audit_message_search;
use crate::api::reads::service::{Viewer, parse_optional_id, parse_search_text};
use crate::errors;
use crate::rpc::Caller;

const DEFAULT_MATCHES: u32 = 50;
/// Maximum number of contacts whose visibility one request looks up.
const CONTACTS_MAX: usize = 2_000;

impl<RT: AsyncRuntime> MessagesService<RT> {
    pub(super) async fn find_messages(
        &self,
        caller: &Caller,
        request: api::SearchMessagesRequest,
    ) -> Result<api::SearchMessagesResponse, Status> {
        let query = MessageQuery::parse(request.clone())?;
        let viewer = Viewer::Caller(&caller.principal);
        let (freshness, scope) =
            self.reads.read_current_state(viewer, |_, scope| Ok(scope.clone()))?;
        let search = self.read_records(&self.search_permits, move |reader| {
            let (messages, next) = query.scan(reader, &VisibleScope::new(&scope, &reader.state))?;
            let (freshness, incomplete) = (Some(freshness), reader.is_incomplete_since(query.from));
            Ok(api::SearchMessagesResponse { freshness, messages, next, incomplete })
        });
        let found = search.await?;
        audit_message_search(&self.node, caller, request, found.messages.len()).await?;
        Ok(found)
    }
}

struct MessageQuery {
    terms: Vec<SearchTerm>,
    only: Only,
    queue: Option<QueueId>,
    agent: Option<AgentId>,
    from: LogTime,
    to: LogTime,
    limit: usize,
    after: Option<String>,
}

impl MessageQuery {
    fn parse(request: api::SearchMessagesRequest) -> Result<Self, Status> {
        let text = parse_search_text(&request.text)?;
        let terms: Vec<_> = text.split_whitespace().map(SearchTerm::new).collect();
        let only = request.only();
        if terms.is_empty() && only == Only::Unspecified {
            return Err(errors::invalid_argument(error_text!("messages-search-text-required")));
        }
        Ok(Self {
            terms,
            only,
            queue: parse_optional_id(request.queue, QueueId::new)?,
            agent: parse_optional_id(request.agent, AgentId::new)?,
            from: LogTime(request.from_ms),
            to: LogTime(request.to_ms.unwrap_or(u64::MAX)),
            limit: page_size(request.limit, DEFAULT_MATCHES)?,
            after: request.after,
        })
    }

    fn matches(&self, seq: u32, message: &PostedMessage) -> bool {
        let is_candidate = match self.only {
            Only::Unspecified => true,
            Only::SetAside => message.content.set_aside != 0,
            Only::Missed => {
                message.channel == Channel::Chat
                    && message.author == MessageAuthor::Customer
                    && (seq == 1 || !self.terms.is_empty())
            }
        };
        let has_terms = || {
            let texts = [&message.content.subject, &message.content.text].map(|text| fold(text));
            self.terms.iter().all(|term| texts.iter().any(|text| term.occurs_in(text)))
        };
        is_candidate
            && self.queue.as_ref().is_none_or(|queue| *queue == message.queue)
            && (self.agent.is_none() || self.agent == message.agent)
            && has_terms()
    }

    /// Returns the conditions of [`matches`](Self::matches) that the columns can check.
    fn column_filter(&self) -> ColumnFilter {
        let mut filter = ColumnFilter::new(SearchTarget::Messages, &self.terms);
        filter.require_any(self.queue.as_ref().map(Tag::Queue));
        filter.require_any(self.agent.as_ref().map(Tag::Agent));
        match self.only {
            Only::Unspecified => {}
            Only::SetAside => filter.require_any([Tag::SetAside]),
            Only::Missed => {
                filter.require_any([Tag::Channel(Channel::Chat)]);
                filter.require_any(self.terms.is_empty().then_some(Tag::FirstMessage));
            }
        }
        filter
    }

    /// Returns a page of matches and the cursor from which the search continues.
    fn scan(
        &self,
        reader: &MessageReader,
        scope: &VisibleScope,
    ) -> Result<(Vec<api::RecordedMessage>, Option<String>), StorageError> {
        let recent = reader.state.recent_records();
        let (time, after) = (self.from..self.to, self.after.clone());
        let range = SearchRange { time, after, newest_first: true };
        let (mut matches, mut visibility) = (Vec::new(), BTreeMap::new());
        let next = reader.store.view(&recent).search(&self.column_filter(), &range, |logged| {
            let Record::Message(message) = &logged.record else {
                return Ok(ControlFlow::Continue(()));
            };
            let posted = message.posted().filter(|posted| self.matches(message.seq, posted));
            let Some(posted) = posted.filter(|_| reader.message(logged).is_some()) else {
                return Ok(ControlFlow::Continue(()));
            };
            let contact = &message.contact;
            let is_visible = match visibility.get(contact) {
                Some(is_visible) => *is_visible,
                None if self.only == Only::Missed => is_missed_in_scope(reader, scope, contact)?,
                None => is_in_scope(reader, scope, contact)?,
            };
            visibility.insert(contact.clone(), is_visible);
            let is_set_aside = posted.content.set_aside != 0;
            let released = is_visible && is_set_aside && is_released(reader, contact)?;
            if is_visible && !(released && self.only == Only::SetAside) {
                let found = message_to_wire(logged);
                matches.extend(found.map(|it| api::RecordedMessage { released, ..it }));
            }
            let is_full = matches.len() == self.limit || visibility.len() == CONTACTS_MAX;
            Ok(if is_full { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        Ok((matches, next))
    }
}

fn is_in_scope(
    reader: &MessageReader,
    scope: &VisibleScope,
    contact: &ContactId,
) -> Result<bool, StorageError> {
    Ok(match scope.is_live_contact_visible(contact) {
        Some(is_visible) => is_visible,
        None => reader.closed_contact(contact)?.is_some_and(|it| scope.is_record_visible(&it)),
    })
}

/// Returns whether a contact closed while it was waiting, and is within `scope`.
fn is_missed_in_scope(
    reader: &MessageReader,
    scope: &VisibleScope,
    contact: &ContactId,
) -> Result<bool, StorageError> {
    Ok(reader.closed_contact(contact)?.is_some_and(|record| {
        let is_missed = match record.outcome {
            Outcome::Abandoned | Outcome::WaitedTooLong | Outcome::Flushed => true,
            Outcome::Removed => record.answered.is_none(),
            _ => false,
        };
        is_missed && scope.is_record_visible(&record)
    }))
}

/// Returns whether the set-aside message of `contact` has been released.
fn is_released(reader: &MessageReader, contact: &ContactId) -> Result<bool, StorageError> {
    let mut has_result = false;
    reader.visit_transcript(contact, |_, message| has_result |= message.posted().is_none())?;
    Ok(has_result)
}
