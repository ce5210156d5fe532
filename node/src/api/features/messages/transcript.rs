//! A contact's messages, and who may read them.

use acd::Centre;
use acd::agent::Agent;
use acd::contact::Contact;
use acd::features::conversations::MessageBody;
use acd::ids::{AgentId, ContactId, PrincipalId};
use acd::record::{ContactRecord, customer};
use acd::roles::Role;
use acd::time::LogTime;
use i18n::numbers::customer_id_variants;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::recorded_message::Delivery;
use storage::StorageError;
use tonic::Status;

use super::records::{MessageReader, message_to_wire};
use super::{MessagesService, PAGE_MESSAGES_MAX, page_size};
use crate::api::auth::permissions::{READER_ROLES, scope_of};
use crate::api::auth::visibility::{VisibleScope, is_live_contact_in_scope};
use crate::api::common::missing_records::not_found;
use crate::api::reads::audit_customer_read;
use crate::api::reads::service::{Viewer, malformed, not_found_status};
use crate::errors;
use crate::replica::ReplicaState;
use crate::rpc::Caller;

impl<RT: AsyncRuntime> MessagesService<RT> {
    pub(super) async fn transcript(
        &self,
        caller: &Caller,
        request: api::ListMessagesRequest,
    ) -> Result<api::ListMessagesResponse, Status> {
        let api::ListMessagesRequest { contact, after_seq, limit, linearizable } = request;
        let id = ContactId::new(&contact).map_err(malformed)?;
        let limit = page_size(limit, PAGE_MESSAGES_MAX)?;
        let principal = caller.principal.clone();
        let unknown = || not_found_status("contact", &contact);
        let live = self.reads.read_state(Viewer::Unscoped, linearizable, |centre, _| {
            let is_own =
                is_assigned(centre, &principal, &id) || has_returned_to(centre, &principal, &id);
            let Some(live) = centre.contact(&id) else { return Ok((None, None, is_own)) };
            let is_allowed = is_own
                || scope_of(centre, &principal, READER_ROLES)
                    .is_ok_and(|scope| is_live_contact_in_scope(&scope, centre, live));
            let conversation = centre.conversation(&id).map(Into::into);
            is_allowed.then_some((Some(live.arrived), conversation, is_own)).ok_or_else(unknown)
        });
        let (freshness, (mut arrived, conversation, is_own)) = live.await?;
        let read = self.read_records(&self.read_permits, move |reader| {
            if arrived.is_none() {
                let is_allowed =
                    |it: &ContactRecord| is_own || can_read_closed(&reader.state, &principal, it);
                arrived = reader.closed_contact(&id)?.filter(is_allowed).map(|it| it.arrived);
            }
            let page = arrived
                .map(|since| read_messages(reader, &id, since, after_seq, limit))
                .transpose()?;
            Ok((page, reader.is_incomplete_since(arrived.unwrap_or(LogTime(0)))))
        });
        let (page, incomplete) = read.await?;
        let (messages, more) =
            page.ok_or_else(|| not_found(&self.node, errors::text_of(&unknown()), incomplete))?;
        if !is_own && !messages.is_empty() {
            audit_customer_read(&self.node, caller, Some(&contact), None).await?;
        }
        let freshness = Some(freshness);
        Ok(api::ListMessagesResponse { freshness, messages, more, incomplete, conversation })
    }
}

fn agent_of<'a>(centre: &'a Centre, principal: &PrincipalId) -> Option<&'a Agent> {
    let agent = centre.agent(&AgentId::new(principal.as_str()).ok()?)?;
    centre.roles_of(principal).contains(Role::Agent).then_some(agent)
}

/// Returns the ids of the contacts that `agent` is offered, handles or is consulted about.
fn current_contacts<'a>(
    centre: &'a Centre,
    agent: &'a Agent,
) -> impl Iterator<Item = &'a ContactId> {
    centre.tables().work_of(agent).map(|contact| contact.consult_of().unwrap_or(&contact.id))
}

/// Returns whether contact `id` is in the workspace of the agent `principal`.
pub(super) fn is_assigned(centre: &Centre, principal: &PrincipalId, id: &ContactId) -> bool {
    agent_of(centre, principal).is_some_and(|agent| {
        let transferred = agent.passed_on.iter().map(|wrap_up| &wrap_up.contact);
        current_contacts(centre, agent).chain(transferred).any(|own| own == id)
    })
}

/// Returns whether an undelivered reply of contact `id` has returned to the agent `principal`.
fn has_returned_to(centre: &Centre, principal: &PrincipalId, id: &ContactId) -> bool {
    agent_of(centre, principal).is_some_and(|agent| {
        let mut own = current_contacts(centre, agent).filter_map(|own| centre.conversation(own));
        own.any(|conversation| conversation.returned_from.as_ref() == Some(id))
    })
}

/// Returns whether a closed contact is in `principal`'s scope, or in the history that the agent
/// workspace shows: the agent's own contacts, and those of the agent's current customers.
fn can_read_closed(state: &ReplicaState, principal: &PrincipalId, record: &ContactRecord) -> bool {
    let scope = VisibleScope::for_principal(principal, READER_ROLES, state);
    if scope.is_ok_and(|scope| scope.is_record_visible(record)) {
        return true;
    }
    let (board, agent, current) = {
        let view = state.view();
        let centre = view.centre();
        let Some(agent) = agent_of(centre, principal) else { return false };
        let current = current_contacts(centre, agent).filter_map(|id| centre.contact_slot(id));
        (centre.board(), agent.clone(), current.collect::<Vec<_>>())
    };
    let is_visible =
        |current: Option<&Contact>| board.past_seen(&agent, current).has(&record.queue);
    let is_same_customer = |current: &Contact| {
        let both = customer(current.channel, &current.attributes).zip(record.customer());
        both.is_some_and(|(current, past)| customer_id_variants(&board, &current).contains(&past))
    };
    let mut current = current.into_iter().map(|slot| board.contact(slot));
    record.agents().contains(&agent.id()) && is_visible(None)
        || current.any(|contact| is_same_customer(contact) && is_visible(Some(contact)))
}

/// Returns up to `limit` messages after `after_seq` with their delivery status, and whether more
/// follow. Ignores messages before `since`, because an ingress may reuse a conversation's id.
pub(super) fn read_messages(
    reader: &MessageReader,
    contact: &ContactId,
    since: LogTime,
    after_seq: u32,
    limit: usize,
) -> Result<(Vec<api::RecordedMessage>, bool), StorageError> {
    let (mut page, mut more) = (Vec::<api::RecordedMessage>::new(), false);
    reader.visit_transcript(contact, |logged, message| match &message.body {
        _ if message.seq <= after_seq || logged.timestamp < since => {}
        MessageBody::Posted(_) if page.len() == limit => more = true,
        MessageBody::Posted(posted) => {
            let status =
                if posted.needs_delivery { Delivery::Pending } else { Delivery::Unspecified };
            let delivery = status.into();
            page.extend(message_to_wire(logged).map(|it| api::RecordedMessage { delivery, ..it }));
        }
        MessageBody::Delivery(result) => {
            if let Some(reply) = page.iter_mut().rfind(|reply| reply.seq == message.seq) {
                // Of the incoming messages, only a released one has a result.
                if reply.delivery() == Delivery::Unspecified {
                    reply.released = true;
                    return;
                }
                let failure = result.failure.as_ref();
                reply.set_delivery(failure.map_or(Delivery::Sent, |_| Delivery::Failed));
                reply.failure = failure.map(ToString::to_string).unwrap_or_default();
            }
        }
    })?;
    Ok((page, more))
}
