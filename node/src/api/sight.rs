//! Filters records and events by the caller's scope.
//!
//! A contact belongs to every queue it was in, every agent who answered it and every site that
//! counts it. Team membership comes from the current state. Callers must not hold a view of the
//! state, because taking a second view can deadlock.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use acd::Centre;
use acd::contact::Contact;
use acd::event::{ContactEvent, Event, ObjectKind};
use acd::ids::{AgentId, ContactId, PrincipalId, QueueId};
use acd::record::{ContactRecord, Record};
use acd::roles::Role;
use acd::scope::Scope;
use acd::text::Attributes;

use super::permissions::{AUDITOR_ROLES, scope_of};
use crate::replica::State;
use crate::storage::records::RecordStore;

/// Maximum number of cached scope decisions for contacts.
const CACHED_DECISIONS_MAX: usize = 10_000;

/// Returns whether the queue with this id is in scope.
pub(super) fn has_queue(scope: &Scope, id: &str) -> bool {
    QueueId::new(id).is_ok_and(|id| scope.has_queue(&id))
}

/// The part of the centre that a principal may see.
pub(super) struct VisibleScope {
    scope: Scope,
    /// Whether the principal may see the audit log.
    audits: bool,
    state: State,
}

impl VisibleScope {
    pub fn new(scope: &Scope, state: &State) -> Self {
        Self { scope: scope.clone(), audits: scope.is_everything(), state: state.clone() }
    }

    /// Returns what a principal may see through any of the `needed` roles, or the reason for
    /// denial.
    pub fn of(
        principal: &PrincipalId,
        needed: &'static [Role],
        state: &State,
    ) -> Result<Self, String> {
        let view = state.view();
        let scope = scope_of(view.centre(), principal, needed)?;
        let auditor = scope_of(view.centre(), principal, AUDITOR_ROLES);
        let audits = match view.centre().version() {
            // Keep the behaviour of the releases at these feature levels.
            ..4 => scope.is_everything(),
            _ => auditor.is_ok_and(|scope| scope.is_everything()),
        };
        Ok(Self { scope, audits, state: state.clone() })
    }

    /// Returns whether all of `events` may be sent unfiltered.
    pub fn has_all(&self, events: &[Event]) -> bool {
        let is_act = |event: &Event| matches!(event, Event::Audit(_));
        self.scope.is_everything() && (self.audits || !events.iter().any(is_act))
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
    pub fn told(&self, record: &ContactRecord) -> ContactRecord {
        let mut told = record.clone();
        if !self.scope.is_everything() {
            told.about = Attributes::default();
        }
        told
    }

    /// Returns whether an agent and all of the agent's work are in scope. Deleted agents are
    /// outside any limited scope.
    pub fn leads(&self, agent: &AgentId) -> bool {
        self.scope.is_everything()
            || supervises_any(&self.scope, self.state.view().centre(), [agent].into_iter())
    }

    /// Returns whether an agent is in scope. Deleted agents are outside any limited scope.
    pub fn has_agent(&self, agent: &AgentId) -> bool {
        self.scope.is_everything()
            || self.state.view().centre().agent(agent).is_some_and(|it| self.scope.has_agent(it))
    }

    /// Returns whether a live contact is or was in scope, or `None` if the contact is not live.
    pub fn has_live(&self, contact: &ContactId) -> Option<bool> {
        let view = self.state.view();
        let centre = view.centre();
        Some(has_live(&self.scope, centre, centre.contact(contact)?))
    }
}

/// Returns whether a live contact is or was in `scope`.
pub(super) fn has_live(scope: &Scope, centre: &Centre, contact: &Contact) -> bool {
    let way = &contact.way;
    centre.covers(scope, contact)
        || way.queues().any(|queue| scope.has_queue(queue))
        || scope.has_site(centre.tables().site(contact.site).id())
        || way.sites().any(|site| scope.has_site(site))
        || supervises_any(scope, centre, way.agents())
}

fn supervises_any<'a>(
    scope: &Scope,
    centre: &Centre,
    mut agents: impl Iterator<Item = &'a AgentId>,
) -> bool {
    agents.any(|agent| centre.agent(agent).is_some_and(|agent| scope.leads(agent)))
}

/// Filters events for a scoped caller. Reads records, so it must run on a blocking thread.
pub(super) struct Choice {
    sight: VisibleScope,
    records: Arc<RecordStore>,
    /// Caches whether each closed contact was in scope.
    known: BTreeMap<ContactId, bool>,
    looked_up: usize,
}

impl Choice {
    pub fn new(sight: VisibleScope, records: Arc<RecordStore>) -> Self {
        Self { sight, records, known: BTreeMap::new(), looked_up: 0 }
    }

    /// Returns the number of contacts whose records had to be looked up.
    pub fn looked_up(&self) -> usize {
        self.looked_up
    }

    pub fn has(&mut self, event: &Event) -> bool {
        let scope = &self.sight.scope;
        match event {
            Event::Audit(_) => self.sight.audits,
            _ if scope.is_everything() => true,
            Event::Contact { contact, what } => self.check_contact_visible(contact, what),
            Event::Agent { agent, .. } => self.sight.has_agent(agent),
            Event::QueueClosed { queue, .. } | Event::QueueReopened { queue } => {
                scope.has_queue(queue)
            }
            Event::Config { kind: ObjectKind::Queue, id, .. } => has_queue(scope, id),
            Event::Config { kind: ObjectKind::Agent, id, .. } => {
                AgentId::new(id).is_ok_and(|agent| self.sight.has_agent(&agent))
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
    pub fn told<'a>(&self, event: &'a Event) -> Cow<'a, Event> {
        match event {
            Event::Contact { contact, what: ContactEvent::Closed(record) }
                if record.consult_of.is_some() =>
            {
                let what = ContactEvent::Closed(Box::new(self.sight.told(record)));
                Cow::Owned(Event::Contact { contact: contact.clone(), what })
            }
            event => Cow::Borrowed(event),
        }
    }

    fn check_contact_visible(&mut self, contact: &ContactId, what: &ContactEvent) -> bool {
        if let ContactEvent::Closed(record) = what {
            let is_within = self.sight.is_record_visible(record);
            self.cache_decision(contact, is_within);
            return is_within;
        }
        if let Some(is_within) = self.sight.has_live(contact) {
            return is_within;
        }
        if let Some(is_within) = self.known.get(contact) {
            return *is_within;
        }
        self.looked_up += 1;
        let recent = self.sight.state.recent_of_contact(contact);
        // Fail closed if the records cannot be read.
        let on_disk = self.records.contact(contact).unwrap_or_default();
        let is_within = recent.iter().chain(&on_disk).any(|logged| match &logged.record {
            Record::Contact(record) => self.sight.is_record_visible(record),
            _ => false,
        });
        self.cache_decision(contact, is_within);
        is_within
    }

    fn cache_decision(&mut self, contact: &ContactId, is_within: bool) {
        if self.known.len() >= CACHED_DECISIONS_MAX {
            self.known.clear();
        }
        self.known.insert(contact.clone(), is_within);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::seams::RealDisk;
    use crate::storage::records::MemoryIndex;
    use crate::storage::records::tests::contact;

    #[test]
    fn scoped_caller_does_not_see_customer_of_consultation() {
        let asked = ContactRecord {
            consult_of: Some(ContactId::new("call").unwrap()),
            about: Attributes::default().behind("customer", "+380441234567").unwrap(),
            ..contact(1)
        };
        let what = ContactEvent::Closed(Box::new(asked.clone()));
        let event = Event::Contact { contact: asked.contact.clone(), what };
        let folder = tempfile::tempdir().unwrap();
        let disk = Arc::new(RealDisk::new(folder.path()));
        let records = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
        let (records, state) = (Arc::new(records), State::alone(10));
        let limited = Scope { queues: vec![asked.queue.clone()], ..Scope::default() };
        for (scope, names) in [(Scope::default(), 1), (limited, 0)] {
            let mut choice = Choice::new(VisibleScope::new(&scope, &state), records.clone());
            assert!(choice.has(&event));
            match choice.told(&event).into_owned() {
                Event::Contact { what: ContactEvent::Closed(told), .. } => {
                    assert_eq!(told.customers().len(), names, "{scope:?}");
                }
                other => panic!("{other:?}"),
            }
        }
    }
}
