//! Who may read a contact's messages.

use acd::Centre;
use acd::agent::Agent;
use acd::channel::Channel;
use acd::contact::Contact;
use acd::ids::{AgentId, ContactId, InboxId, PrincipalId, ThreadKey};
use acd::record::ContactRecord;
use acd::roles::Role;
use acd::time::LogTime;
use i18n::numbers::customer_id_variants;
use storage::StorageError;

use super::records::MessageReader;
use crate::api::auth::permissions::{READER_ROLES, scope_of};
use crate::api::auth::visibility::{VisibleScope, is_live_contact_in_scope};
use crate::replica::ReplicaState;

/// The permission to read a contact's messages.
pub(super) struct ReadAccess {
    /// The contact's arrival. Earlier messages belong to another contact with the same id.
    pub arrived: LogTime,
    /// Whether the contact is the reader's current work, whose reads are not audited.
    pub is_own: bool,
}

/// Returns `None` if contact `id` is unknown, or hidden from `principal`.
pub(super) fn read_access(
    reader: &MessageReader,
    principal: &PrincipalId,
    id: &ContactId,
) -> Result<Option<ReadAccess>, StorageError> {
    let (is_own, live) = {
        let view = reader.state.view();
        let centre = view.centre();
        let is_in_scope = |live| {
            scope_of(centre, principal, READER_ROLES)
                .is_ok_and(|scope| is_live_contact_in_scope(&scope, centre, live))
        };
        (
            is_assigned(centre, principal, id) || has_returned_to(centre, principal, id),
            centre.contact(id).map(|live| (live.arrived, is_in_scope(live))),
        )
    };
    let found = match live {
        Some(live) => Some(live),
        None => reader
            .closed_contact(id)?
            .map(|it| (it.arrived, can_read_closed(&reader.state, principal, &it))),
    };
    let Some((arrived, is_visible)) = found else { return Ok(None) };
    let is_allowed = is_own
        || is_visible
        || reader
            .thread_of(id)?
            .is_some_and(|thread| has_thread(reader.state.view().centre(), principal, id, &thread));
    Ok(is_allowed.then_some(ReadAccess { arrived, is_own }))
}

/// Returns whether the agent `principal` handles or may pick the thread of contact `id`. A visitor's
/// chats are separate requests, so access to one extends only to the chat that it answers.
fn has_thread(
    centre: &Centre,
    principal: &PrincipalId,
    id: &ContactId,
    (inbox, thread): &(InboxId, ThreadKey),
) -> bool {
    let live = centre.thread_conversation(inbox, thread);
    let latest = live.and_then(|it| Some((&it.contact, centre.contact(&it.contact)?.channel)));
    let latest = latest.or_else(|| {
        centre.inactive_thread(inbox, thread).map(|it| (&it.contact, it.route.channel))
    });
    latest.zip(agent_of(centre, principal)).is_some_and(|((latest, channel), agent)| {
        (channel != Channel::Chat
            || latest == id
            || live.is_some_and(|it| it.continues.as_ref() == Some(id)))
            && (is_assigned(centre, principal, latest) || centre.can_pick(agent, latest))
    })
}

pub(super) fn agent_of<'a>(centre: &'a Centre, principal: &PrincipalId) -> Option<&'a Agent> {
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
    let own = {
        let view = state.view();
        let agent = agent_of(view.centre(), principal);
        let agent = agent.filter(|agent| record.agents().contains(&agent.id()));
        agent.map(|agent| (view.centre().board(), agent.clone()))
    };
    own.is_some_and(|(board, agent)| board.past_seen(&agent, None).has(&record.queue))
        || is_in_current_history(state, principal, record)
}

/// Returns whether a closed contact is in the history of a customer whom the agent `principal` is
/// serving.
pub(super) fn is_in_current_history(
    state: &ReplicaState,
    principal: &PrincipalId,
    record: &ContactRecord,
) -> bool {
    let (board, agent, current) = {
        let view = state.view();
        let centre = view.centre();
        let Some(agent) = agent_of(centre, principal) else { return false };
        let current = current_contacts(centre, agent).filter_map(|id| centre.contact_slot(id));
        (centre.board(), agent.clone(), current.collect::<Vec<_>>())
    };
    let is_visible = |current: &Contact| board.past_seen(&agent, Some(current)).has(&record.queue);
    let is_same_customer = |current: &Contact| {
        let both = current.established_customer().zip(record.customer());
        both.is_some_and(|(current, past)| customer_id_variants(&board, &current).contains(&past))
    };
    let mut current = current.into_iter().map(|slot| board.contact(slot));
    current.any(|contact| is_same_customer(contact) && is_visible(contact))
}
