//! A customer's name, and the links between their ids.
//!
//! Links change no record. Nodes expand a customer id to its linked ids when they read or erase, so
//! removing a link undoes it completely. The audit log names a link by its contact.

use alloc::{string::String, vec, vec::Vec};

use proto::stored::v1;

use super::customer_table::{CustomerEntry, CustomerFork, stored_entity};
use super::limits;
use crate::apply::{Outcome, unknown_object};
use crate::board::Board;
use crate::channel::Channel;
use crate::codec::stored::{Stored, malformed, stored_messages};
use crate::config::limit;
use crate::contact::Contact;
use crate::customer_id::{canonical, is_withheld};
use crate::event::ContactEvent;
use crate::ids::{ContactId, PrincipalId, QueueId};
use crate::record::{ContactRecord, customer, is_valid_identifier};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::{Role, Roles};
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::{Attributes, Label};

/// Two canonical ids of one customer.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CustomerLink {
    /// The contact during which the link was made.
    pub contact: ContactId,
    /// That contact's customer id.
    pub alias: Label,
    /// The other id.
    pub customer: Label,
    queue: QueueId,
    agent: PrincipalId,
}

stored_messages! { CustomerLink { contact, alias, customer, queue, agent } }
stored_entity!(CustomerLink by contact);

impl From<&CustomerLink> for v1::CustomerLink {
    fn from(link: &CustomerLink) -> Self {
        link.to_stored()
    }
}

impl CustomerEntry for CustomerLink {
    fn ids(&self) -> Vec<String> {
        vec![self.alias.as_str().into(), self.customer.as_str().into()]
    }
}

/// An immutable copy of all links.
pub(crate) type LinksFork = CustomerFork<CustomerLink>;

impl LinksFork {
    fn reachable_from(&self, ids: &[String]) -> Vec<&CustomerLink> {
        let (mut unvisited, mut found) = (ids.to_vec(), Vec::new());
        while let Some(id) = unvisited.pop() {
            for link in self.with_id(&id) {
                if !found.contains(&link) {
                    found.push(link);
                    unvisited.extend(link.ids().into_iter().filter(|other| *other != id));
                }
            }
        }
        found.sort_by_key(|link| &link.contact);
        found
    }
}

impl Board {
    /// Returns the direct and indirect links of the canonical customer `ids`.
    pub fn customer_links(&self, ids: &[String]) -> Vec<&CustomerLink> {
        self.links.reachable_from(ids)
    }
}

impl Contact {
    /// Returns the customer whose history the contact may reveal. `None` if the customer is
    /// anonymous, or has only claimed an address.
    pub fn established_customer(&self) -> Option<String> {
        established_customer(self.channel, &self.attributes)
    }
}

impl ContactRecord {
    /// Returns the customer to whom other ids may be linked. `None` if the customer is anonymous, or
    /// has only claimed an address.
    pub fn established_customer(&self) -> Option<String> {
        established_customer(self.channel, &self.attributes)
    }
}

fn established_customer(channel: Channel, attributes: &Attributes) -> Option<String> {
    let is_claimed = !channel.needs_bridging() && attributes.value("unverified").is_some();
    customer(channel, attributes).filter(|_| !is_claimed)
}

pub(super) fn no_customer() -> Rejection {
    malformed("the contact has no verified number, address or customer id".into())
}

impl Centre {
    pub(crate) fn fork_links(&self) -> LinksFork {
        self.features.conversations.links.fork()
    }

    /// Looks up a contact that the agent `principal` has answered.
    pub(super) fn find_answered(
        &mut self,
        principal: &PrincipalId,
        id: &ContactId,
    ) -> Result<Slot<Contact>, Rejection> {
        let slot = self.find_contact(id).ok_or_else(|| self.closed_or_unknown(id))?;
        let contact = self.contacts.get(slot);
        let is_erased = contact.details.as_ref().is_some_and(|details| details.erased.is_some());
        let with = contact.stage.engagement().filter(|_| contact.stage.is_live() && !is_erased);
        self.check_agent_session(
            principal,
            None,
            with.ok_or_else(|| self.wrong_state(slot))?.agent,
        )?;
        Ok(slot)
    }

    pub(super) fn name_customer(
        &mut self,
        principal: &PrincipalId,
        id: &ContactId,
        name: &Label,
    ) -> Outcome {
        let slot = self.find_answered(principal, id)?;
        let patch = Attributes::default().with_appended("name", name.as_str())?;
        if let Some(attributes) = self.changed_attributes(self.contacts.get(slot), &patch)? {
            if let Some(mut ended) = self.inactive_contact(id).cloned() {
                ended.route.attributes = attributes.clone();
                self.features.conversations.insert_inactive(ended);
            }
            self.contacts.get_mut(slot).attributes = attributes;
            self.emit_contact_event(slot, ContactEvent::AttributesChanged);
        }
        Ok(Reply::Done)
    }

    pub(super) fn link_customer(
        &mut self,
        principal: &PrincipalId,
        id: ContactId,
        other: &Label,
    ) -> Outcome {
        let slot = self.find_answered(principal, &id)?;
        let contact = self.contacts.get(slot);
        let ids = [
            contact.established_customer().ok_or_else(no_customer)?,
            canonical(other.as_str()).into_owned(),
        ];
        let [alias, other] = &ids;
        if !is_valid_identifier(other) || is_withheld(other) || alias == other {
            return Err(malformed("a link needs another number, address or customer id".into()));
        }
        let count = self.fork_links().reachable_from(&ids).len();
        limit("links of a customer", count + 1, limits::CUSTOMER_LINKS_MAX)?;
        let links = &mut self.features.conversations.links;
        limit("customer links", links.len() + 1, limits::LINKS_MAX)?;
        if links.get(id.as_str()).is_some()
            || links.with_id(alias).any(|it| it.ids().contains(other))
        {
            return Err(malformed("the contact is already linked; remove that link first".into()));
        }
        links.insert(CustomerLink {
            contact: id,
            alias: Label::new(alias)?,
            customer: Label::new(other)?,
            queue: self.queues.get(contact.queue).id().clone(),
            agent: principal.clone(),
        });
        Ok(Reply::Done)
    }

    /// Removes a link for the agent who made it, a supervisor of its queue, or an admin.
    pub(super) fn unlink_customer(&mut self, principal: &PrincipalId, id: &ContactId) -> Outcome {
        let link = self.features.conversations.links.get(id.as_str());
        let link = link.ok_or_else(|| unknown_object("customer link", id.as_str()))?;
        let roles = Roles::of(&[Role::Supervisor, Role::Admin]);
        let supervises = self.has_any_role(principal, roles)
            && self.limit_of(principal, roles).is_none_or(|scope| scope.has_queue(&link.queue));
        if !supervises {
            self.check_owner(principal, link.agent.as_str())?;
        }
        self.features.conversations.links.remove(id.as_str());
        Ok(Reply::Done)
    }
}
