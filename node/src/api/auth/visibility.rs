//! Filters records and events by the caller's scope.
//!
//! A contact belongs to every queue it was in, every agent who answered it and every site that
//! counts it. Team membership comes from the current state. Callers must not hold a view of the
//! state, because taking a second view can deadlock.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use acd::contact::Contact;
use acd::event::{ContactEvent, Event, ObjectKind};
use acd::ids::{AgentId, ContactId, PrincipalId, QueueId};
use acd::record::{ContactRecord, Record};
use acd::roles::Role;
use acd::scope::Scope;
use acd::text::Attributes;
use acd::{Centre, level};
use storage::records::RecordStore;

use super::permissions::{AUDITOR_ROLES, scope_of};
use crate::api::auth::denial::Denial;
use crate::replica::ReplicaState;

/// Maximum number of contacts for which an event filter caches whether they are in the caller's
/// scope.
const CACHED_DECISIONS_MAX: usize = 10_000;

/// Returns whether the queue with this id is in scope.
pub(crate) fn has_queue(scope: &Scope, id: &str) -> bool {
    QueueId::new(id).is_ok_and(|id| scope.has_queue(&id))
}

/// The part of the centre that a principal may see.
pub(crate) struct VisibleScope {
    scope: Scope,
    /// Whether the principal may see the audit log.
    can_read_audit: bool,
    state: ReplicaState,
}

impl VisibleScope {
    pub fn new(scope: &Scope, state: &ReplicaState) -> Self {
        Self { scope: scope.clone(), can_read_audit: scope.is_everything(), state: state.clone() }
    }

    /// Returns what a principal may see through any of the `needed` roles, or the reason for
    /// denial.
    pub fn for_principal(
        principal: &PrincipalId,
        needed: &'static [Role],
        state: &ReplicaState,
    ) -> Result<Self, Denial> {
        let view = state.view();
        let scope = scope_of(view.centre(), principal, needed)?;
        let auditor = scope_of(view.centre(), principal, AUDITOR_ROLES);
        let can_read_audit = match view.centre().version() {
            // Keep the behaviour of the releases at these feature levels.
            ..level::AUDIT_CHAIN => scope.is_everything(),
            _ => auditor.is_ok_and(|scope| scope.is_everything()),
        };
        Ok(Self { scope, can_read_audit, state: state.clone() })
    }

    /// Returns whether all of `events` may be sent unfiltered.
    pub fn allows_all(&self, events: &[Event]) -> bool {
        let is_act = |event: &Event| matches!(event, Event::Audit(_));
        self.scope.is_everything() && (self.can_read_audit || !events.iter().any(is_act))
    }

    pub fn scope(&self) -> &Scope {
        &self.scope
    }

    /// Returns whether a contact record is in scope.
    pub fn is_record_visible(&self, record: &ContactRecord) -> bool {
        self.scope.is_everything()
            || record.queues().into_iter().any(|queue| self.scope.has_queue(queue))
            || record.sites().into_iter().any(|site| self.scope.has_site(site))
            || supervises_any(&self.scope, self.state.view().centre(), record.agents().into_iter())
    }

    /// Redacts an in-scope record for the caller. A consultation names the customer it is about,
    /// who may be out of scope.
    pub fn redact(&self, record: &ContactRecord) -> ContactRecord {
        let mut redacted = record.clone();
        if !self.scope.is_everything() {
            redacted.about = Attributes::default();
        }
        redacted
    }

    /// Returns whether an agent and all of the agent's work are in scope. Deleted agents are
    /// outside any limited scope.
    pub fn has_agent_fully(&self, agent: &AgentId) -> bool {
        self.scope.is_everything()
            || supervises_any(&self.scope, self.state.view().centre(), [agent].into_iter())
    }

    /// Returns whether an agent is in scope. Deleted agents are outside any limited scope.
    pub fn has_agent(&self, agent: &AgentId) -> bool {
        self.scope.is_everything()
            || self.state.view().centre().agent(agent).is_some_and(|it| self.scope.has_agent(it))
    }

    /// Returns whether a live contact is or was in scope, or `None` if the contact is not live.
    pub fn is_live_contact_visible(&self, contact: &ContactId) -> Option<bool> {
        let view = self.state.view();
        let centre = view.centre();
        Some(is_live_contact_in_scope(&self.scope, centre, centre.contact(contact)?))
    }
}

/// Returns whether a live contact is or was in `scope`.
pub(crate) fn is_live_contact_in_scope(scope: &Scope, centre: &Centre, contact: &Contact) -> bool {
    let history = &contact.way;
    centre.covers(scope, contact)
        || history.queues().any(|queue| scope.has_queue(queue))
        || scope.has_site(centre.tables().site(contact.site).id())
        || history.sites().any(|site| scope.has_site(site))
        || supervises_any(scope, centre, history.agents())
}

fn supervises_any<'a>(
    scope: &Scope,
    centre: &Centre,
    mut agents: impl Iterator<Item = &'a AgentId>,
) -> bool {
    agents.any(|agent| centre.agent(agent).is_some_and(|agent| scope.manages(agent)))
}

/// Filters events for a scoped caller. Reads records, so it must run on a blocking thread.
pub(crate) struct ScopedEventFilter {
    visible_scope: VisibleScope,
    records: Arc<RecordStore>,
    /// Caches whether each closed contact was in scope.
    in_scope_cache: BTreeMap<ContactId, bool>,
    lookup_count: usize,
}

impl ScopedEventFilter {
    pub fn new(visible_scope: VisibleScope, records: Arc<RecordStore>) -> Self {
        Self { visible_scope, records, in_scope_cache: BTreeMap::new(), lookup_count: 0 }
    }

    /// Returns the number of contacts whose records had to be looked up.
    pub fn lookup_count(&self) -> usize {
        self.lookup_count
    }

    pub fn check_visible(&mut self, event: &Event) -> bool {
        let scope = &self.visible_scope.scope;
        match event {
            Event::Audit(_) => self.visible_scope.can_read_audit,
            _ if scope.is_everything() => true,
            // A review concerns one agent's part, which may be out of scope although the contact
            // is in scope.
            Event::Contact { what: ContactEvent::Reviewed(notice), .. } => {
                let view = self.visible_scope.state.view();
                view.centre().covers_reviews(scope, &notice.queue, &notice.agent)
            }
            Event::Contact { contact, what } => self.check_contact_visible(contact, what),
            Event::Agent { agent, .. } => self.visible_scope.has_agent(agent),
            Event::QueueClosed { queue, .. } | Event::QueueReopened { queue } => {
                scope.has_queue(queue)
            }
            Event::Config { kind: ObjectKind::Queue, id, .. } => has_queue(scope, id),
            Event::Config { kind: ObjectKind::Agent, id, .. } => {
                AgentId::new(id).is_ok_and(|agent| self.visible_scope.has_agent(&agent))
            }
            // Node and site health is visible to every scope.
            Event::Site { .. }
            | Event::NodeAdded { .. }
            | Event::NodeRoleChanged { .. }
            | Event::NodeLeaving { .. }
            | Event::NodeRemoved { .. }
            | Event::NodeLost { .. }
            | Event::TermStarted { .. }
            | Event::TimeSet { .. }
            | Event::Checkpoint { .. }
            | Event::Diverged { .. }
            | Event::VersionRaised { .. }
            | Event::VersionUnknown { .. } => true,
            // Centre-wide events.
            Event::Config { .. }
            | Event::DrainDeadline { .. }
            | Event::DrillStarted { .. }
            | Event::DrillAborted { .. }
            | Event::DrillEnded { .. }
            | Event::TokenEnded { .. }
            | Event::IngressStreams { .. }
            | Event::Identity { .. }
            | Event::Alarm(_) => false,
        }
    }

    /// Redacts an in-scope event for the caller.
    pub fn redact<'a>(&self, event: &'a Event) -> Cow<'a, Event> {
        match event {
            Event::Contact { contact, what: ContactEvent::Closed(record) }
                if record.consult_of.is_some() =>
            {
                let what = ContactEvent::Closed(Box::new(self.visible_scope.redact(record)));
                Cow::Owned(Event::Contact { contact: contact.clone(), what })
            }
            event => Cow::Borrowed(event),
        }
    }

    fn check_contact_visible(&mut self, contact: &ContactId, what: &ContactEvent) -> bool {
        if let ContactEvent::Closed(record) = what {
            let is_within = self.visible_scope.is_record_visible(record);
            self.cache_decision(contact, is_within);
            return is_within;
        }
        if let Some(is_within) = self.visible_scope.is_live_contact_visible(contact) {
            return is_within;
        }
        if let Some(is_within) = self.in_scope_cache.get(contact) {
            return *is_within;
        }
        self.lookup_count += 1;
        let recent = self.visible_scope.state.recent_of_contact(contact);
        // Fail closed if the records cannot be read.
        let on_disk = self.records.contact(contact).unwrap_or_default();
        let is_within = recent.iter().chain(&on_disk).any(|logged| match &logged.record {
            Record::Contact(record) => self.visible_scope.is_record_visible(record),
            _ => false,
        });
        self.cache_decision(contact, is_within);
        is_within
    }

    fn cache_decision(&mut self, contact: &ContactId, is_within: bool) {
        if self.in_scope_cache.len() >= CACHED_DECISIONS_MAX {
            self.in_scope_cache.clear();
        }
        self.in_scope_cache.insert(contact.clone(), is_within);
    }
}

#[cfg(test)]
mod tests {
    use storage::records::MemoryIndex;
    use storage::testing::contact;

    use super::*;
    use crate::environment::RealDisk;

    #[test]
    fn scoped_caller_does_not_see_customer_of_consultation() {
        let consultation = ContactRecord {
            consult_of: Some(ContactId::new("call").unwrap()),
            about: Attributes::default().with_prepended("customer", "+380441234567").unwrap(),
            ..contact(1)
        };
        let what = ContactEvent::Closed(Box::new(consultation.clone()));
        let event = Event::Contact { contact: consultation.contact.clone(), what };
        let dir = tempfile::tempdir().unwrap();
        let disk = Arc::new(RealDisk::new(dir.path()));
        let records = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
        let (records, state) = (Arc::new(records), ReplicaState::standalone(10));
        let limited = Scope { queues: vec![consultation.queue.clone()], ..Scope::default() };
        for (scope, names) in [(Scope::default(), 1), (limited, 0)] {
            let mut choice =
                ScopedEventFilter::new(VisibleScope::new(&scope, &state), records.clone());
            assert!(choice.check_visible(&event));
            match choice.redact(&event).into_owned() {
                Event::Contact { what: ContactEvent::Closed(redacted), .. } => {
                    assert_eq!(redacted.customers().len(), names, "{scope:?}");
                }
                other => panic!("{other:?}"),
            }
        }
    }
}
