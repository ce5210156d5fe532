//! Boards: rows of queues, sites, agents and contacts.
//!
//! ```text
//! Centre::board → Board (forks; the centre goes on) → rows, sorted and counted at leisure
//! ```
//!
//! Rows need a look at every agent or contact: a few milliseconds for 100,000 contacts. The centre
//! is not held up for that long: a [`Board`] is a fork of its tables, which copies a pointer per 32
//! entities. While a board lives, each command copies the pages it changes, once; drop it when the
//! rows are told.

mod agents;
mod configuration;
mod doing;
mod identities;
mod long;
mod names;
mod past;
mod queues;
mod sites;
mod unserved;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use crate::agent::Agent;
use crate::catalogue::{CalendarEntry, Skill};
use crate::centre::Centre;
use crate::config::{NumberPlan, Settings, recorded_names};
use crate::contact::{Contact, Stage};
use crate::explain::With;
use crate::ids::{AgentId, ContactId, NodeId, SiteId};
use crate::queue::Queue;
use crate::scope::Scope;
use crate::site::{Node, Site};
use crate::table::{Fork, Slot};
use crate::time::LogTime;

pub use agents::{AgentRow, AgentTally, BusyTally, Work};
pub use configuration::{Configuration, Configured};
pub use doing::Doing;
pub use identities::Identities;
pub use long::Pace;
pub use past::PastSeen;
pub use queues::{QueueLately, QueueRow};
pub use sites::SiteRow;

/// The contact centre as it was at one moment, whatever became of it since. It can be sent to
/// another thread and read there.
pub struct Board {
    now: LogTime,
    /// Version of the rules.
    pub(crate) rules: u32,
    settings: Settings,
    numbers: Option<NumberPlan>,
    contacts: Fork<Contact>,
    agents: Fork<Agent>,
    pub(crate) queues: Fork<Queue>,
    pub(crate) sites: Fork<Site>,
    skills: Fork<Skill>,
    calendars: Fork<CalendarEntry>,
    nodes: BTreeMap<NodeId, Node>,
}

impl Centre {
    /// Takes a board of the state as it is now, between two entries.
    pub fn board(&self) -> Board {
        Board {
            now: self.clocks.now,
            rules: self.version,
            settings: self.settings.clone(),
            numbers: self.settings_options.numbers.clone(),
            contacts: self.contacts.fork(),
            agents: self.agents.fork(),
            queues: self.queues.fork(),
            sites: self.sites.fork(),
            skills: self.skills.fork(),
            calendars: self.calendars.fork(),
            nodes: self.nodes.clone(),
        }
    }

    /// The slot of an agent in a board that is taken now.
    pub fn agent_slot(&self, id: &AgentId) -> Option<Slot<Agent>> {
        self.agents.find(id.as_str())
    }

    /// The slot of a live contact in a board that is taken now.
    pub fn contact_slot(&self, id: &ContactId) -> Option<Slot<Contact>> {
        self.contacts.find(id.as_str())
    }
}

impl Board {
    /// The same at a later moment of log time, up to which nothing else happened: who waits has been waiting
    /// until then.
    #[must_use]
    pub fn at(self, now: LogTime) -> Self {
        Self { now: self.now.max(now), ..self }
    }

    /// Log time then.
    pub fn now(&self) -> LogTime {
        self.now
    }

    /// The names under which a customer may be recorded who is asked for by this one, each in its
    /// [canonical](crate::naming::canonical) form: a number also in full, and as lines show it.
    pub fn names_of(&self, customer: &str) -> Vec<String> {
        let (general, sites) = self.number_plans();
        recorded_names(customer, general, &sites)
    }

    /// The numbering plan of the settings, and those of the sites that have their own.
    pub fn number_plans(&self) -> (Option<&NumberPlan>, Vec<&NumberPlan>) {
        let sites = self.sites.iter().filter_map(|site| site.options.numbers.as_ref());
        (self.numbers.as_ref(), sites.collect())
    }

    /// Live contacts, in no order that means anything.
    pub fn contacts(&self) -> impl Iterator<Item = &Contact> {
        self.contacts.iter()
    }

    /// Those of them who are customers, and not questions to colleagues: only they are counted. Whose place alone is kept waits
    /// elsewhere.
    pub fn customers(&self) -> impl Iterator<Item = &Contact> {
        self.contacts().filter(|contact| contact.is_customer(self.rules) && !contact.is_kept())
    }

    /// Agents, in no order that means anything.
    pub fn agents(&self) -> impl Iterator<Item = &Agent> {
        self.agents.iter()
    }

    /// A contact that is there.
    pub fn contact(&self, slot: Slot<Contact>) -> &Contact {
        self.contacts.get(slot)
    }

    /// An agent who is there.
    pub fn agent(&self, slot: Slot<Agent>) -> &Agent {
        self.agents.get(slot)
    }

    /// The queue a contact is in.
    pub fn queue(&self, slot: Slot<Queue>) -> &Queue {
        self.queues.get(slot)
    }

    /// A site that an entity refers to.
    pub fn site(&self, slot: Slot<Site>) -> &Site {
        self.sites.get(slot)
    }

    /// The nodes of a site, by number.
    pub(crate) fn nodes_of(&self, site: Slot<Site>) -> Vec<NodeId> {
        self.nodes.values().filter(|node| node.site == site).map(|node| node.id).collect()
    }

    /// The site an agent works at; for agents without a session, the home site.
    pub fn works_at<'a>(&'a self, agent: &'a Agent) -> &'a SiteId {
        agent.session.map_or(agent.home_site(), |session| self.site(session.site).id())
    }

    /// Whether a contact is within a limit.
    pub fn covers(&self, scope: &Scope, contact: &Contact) -> bool {
        let with = contact.stage.engagement().map(|with| self.agent(with.agent));
        scope.has_contact(self.queue(contact.queue).id(), with)
    }

    /// The agent a contact is with.
    pub fn with(&self, contact: &Contact) -> Option<With> {
        let with = contact.stage.engagement()?;
        Some(With {
            agent: self.agent(with.agent).id().clone(),
            site: self.site(with.site).id().clone(),
            token: with.token,
            offered: with.offered,
            reason: with.reason,
        })
    }

    /// Number of customers of its queue in an earlier place; none: it does not wait. Costs one look at
    /// every contact.
    pub fn ahead(&self, contact: &Contact) -> Option<u32> {
        if contact.stage != Stage::Queued {
            return None;
        }
        let place = contact.place();
        let is_ahead = |other: &&Contact| {
            other.queue == contact.queue && other.stage == Stage::Queued && other.place() < place
        };
        Some(self.customers().filter(is_ahead).count() as u32)
    }
}
