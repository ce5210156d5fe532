//! Dashboard snapshots, with rows for queues, sites, agents and contacts.
//!
//! ```text
//! Centre::board → Board (a fork; the centre keeps running) → rows, sorted and counted later
//! ```
//!
//! Computing rows scans every agent or contact, which takes a few milliseconds for 100,000
//! contacts. To avoid blocking the centre, a [`Board`] forks its tables at a cost of one pointer
//! per 32 entities. While a snapshot is alive, each page is copied on its first write, so drop the
//! snapshot once the rows have been sent.

mod activity;
mod agents;
mod configuration;
mod history_visibility;
mod identities;
mod names;
mod queues;
mod server_use;
mod sites;
mod thresholds;
mod unserved;
mod urgent_wait;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use crate::agent::{Agent, OfferBlock};
use crate::catalogue::{CalendarEntry, Skill};
use crate::config::{NumberPlan, Settings, recorded_ids};
use crate::contact::{Contact, Stage};
use crate::explain::AssignedAgent;
use crate::features::conversations::LinksFork;
use crate::ids::{AgentId, ContactId, NodeId, SiteId};
use crate::queue::Queue;
use crate::scope::Scope;
use crate::site::{Node, Site};
use crate::state::centre::Centre;
use crate::table::{Fork, Slot};
use crate::time::LogTime;

pub use agents::{AgentRow, AgentStateCounts, BusyAgentCounts, Work};

pub use activity::AgentActivity;
pub use configuration::{Configuration, Configured};
pub use identities::Identities;
pub use thresholds::ActivityBaseline;

pub use history_visibility::PastVisibility;
pub use queues::{QueueRow, RecentQueueStats};
pub use server_use::ServerUse;
pub use sites::SiteRow;
pub use urgent_wait::UrgentWait;

released_names!(board);

/// An immutable dashboard snapshot of the contact centre. It can be sent to and read on another
/// thread.
#[doc(alias = "DashboardSnapshot")]
pub struct Board {
    now: LogTime,
    /// The cluster's feature level.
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
    pub(crate) links: LinksFork,
}

impl Centre {
    /// Takes an immutable snapshot of the contact centre for dashboards. Call this between log
    /// entries, not while one is being applied.
    #[doc(alias = "dashboard_snapshot")]
    pub fn board(&self) -> Board {
        Board {
            now: self.clocks.now,
            rules: self.feature_level,
            settings: self.settings.clone(),
            numbers: self.settings_options.numbers.clone(),
            contacts: self.contacts.fork(),
            agents: self.agents.fork(),
            queues: self.queues.fork(),
            sites: self.sites.fork(),
            skills: self.skills.fork(),
            calendars: self.calendars.fork(),
            nodes: self.nodes.clone(),
            links: self.fork_links(),
        }
    }

    /// Returns what keeps offers from a connected agent, apart from their presence and workload.
    pub fn offer_block<'a>(&'a self, agent: &'a Agent) -> Option<OfferBlock<'a>> {
        let node = self.nodes.get(&agent.session?.node);
        agent.offer_block(|site| self.sites.get(site), node.map(|it| it.site), self.feature_level)
    }

    /// Returns the table slot of agent `id`, for looking the agent up in a `Board` snapshot taken
    /// before the state next changes.
    pub fn agent_slot(&self, id: &AgentId) -> Option<Slot<Agent>> {
        self.agents.find(id.as_str())
    }

    /// Returns the table slot of open contact `id`, for looking the contact up in a `Board`
    /// snapshot taken before the state next changes.
    pub fn contact_slot(&self, id: &ContactId) -> Option<Slot<Contact>> {
        self.contacts.find(id.as_str())
    }
}

impl Board {
    /// Advances the snapshot's log time to `now`, assuming that nothing else happened. Waiting
    /// times grow accordingly.
    #[must_use]
    pub fn at(self, now: LogTime) -> Self {
        Self { now: self.now.max(now), ..self }
    }

    /// Returns whether the cluster's feature level is at least `level`.
    pub fn supports_level(&self, level: u32) -> bool {
        self.rules >= level
    }

    /// Returns the snapshot's log time.
    pub fn now(&self) -> LogTime {
        self.now
    }

    /// Returns the [canonical](crate::customer_id::canonical) customer ids under which `customer`
    /// may be recorded. For a phone number, these include the E.164 form and the forms that trunks
    /// present.
    pub fn names_of(&self, customer: &str) -> Vec<String> {
        let (general, sites) = self.number_plans();
        recorded_ids(customer, general, &sites)
    }

    /// Returns the default numbering plan and the site-specific ones.
    pub fn number_plans(&self) -> (Option<&NumberPlan>, Vec<&NumberPlan>) {
        let sites = self.sites.iter().filter_map(|site| site.options.numbers.as_ref());
        (self.numbers.as_ref(), sites.collect())
    }

    /// Iterates over live contacts in arbitrary order.
    pub fn contacts(&self) -> impl Iterator<Item = &Contact> {
        self.contacts.iter()
    }

    /// Iterates over the open contacts that queue statistics count as customers. Excludes
    /// consultations, and calls that a partitioned site may be serving in island mode.
    pub fn customers(&self) -> impl Iterator<Item = &Contact> {
        self.contacts().filter(|contact| contact.is_customer(self.rules) && !contact.is_kept())
    }

    /// Iterates over agents in arbitrary order.
    pub fn agents(&self) -> impl Iterator<Item = &Agent> {
        self.agents.iter()
    }

    /// Returns the contact in `slot`, which must be occupied.
    pub fn contact(&self, slot: Slot<Contact>) -> &Contact {
        self.contacts.get(slot)
    }

    /// Returns the agent in `slot`, which must be occupied.
    pub fn agent(&self, slot: Slot<Agent>) -> &Agent {
        self.agents.get(slot)
    }

    /// Returns the queue in `slot`.
    pub fn queue(&self, slot: Slot<Queue>) -> &Queue {
        self.queues.get(slot)
    }

    /// Returns the site in `slot`.
    pub fn site(&self, slot: Slot<Site>) -> &Site {
        self.sites.get(slot)
    }

    /// Returns a site's nodes, sorted by id.
    pub(crate) fn nodes_of(&self, site: Slot<Site>) -> Vec<NodeId> {
        self.nodes.values().filter(|node| node.site == site).map(|node| node.id).collect()
    }

    /// Returns what keeps offers from a connected agent, apart from their presence and workload.
    /// Always `None` below feature level 7.
    pub fn offer_block<'a>(&'a self, agent: &'a Agent) -> Option<OfferBlock<'a>> {
        let session = agent.session.filter(|_| self.rules >= crate::level::WORK_SITES)?;
        let node = self.nodes.get(&session.node);
        agent.offer_block(|site| self.site(site), node.map(|it| it.site), self.rules)
    }

    /// Returns the site at which an agent works, which is the home site if there is no session.
    #[doc(alias = "current_site")]
    pub fn works_at<'a>(&'a self, agent: &'a Agent) -> &'a SiteId {
        agent.session.map_or(agent.home_site(), |session| self.site(session.site).id())
    }

    /// Returns whether a contact is within a principal's access `scope`, judged by the contact's
    /// queue and current agent.
    pub fn covers(&self, scope: &Scope, contact: &Contact) -> bool {
        let with = contact.stage.engagement().map(|with| self.agent(with.agent));
        scope.has_contact(self.queue(contact.queue).id(), with)
    }

    /// Returns the agent who is being offered the contact, is handling it or is wrapping it up, if
    /// any.
    pub fn with(&self, contact: &Contact) -> Option<AssignedAgent> {
        let with = contact.stage.engagement()?;
        Some(AssignedAgent {
            agent: self.agent(with.agent).id().clone(),
            site: self.site(with.site).id().clone(),
            token: with.token,
            offered: with.offered,
            reason: with.reason,
        })
    }

    /// Returns the number of customers ahead of `contact` in its queue, or `None` if it is not
    /// waiting. Scans all contacts.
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
