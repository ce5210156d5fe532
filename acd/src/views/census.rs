//! Counts for monitoring: contacts by stage, and agents by queue and site.
//!
//! Counting scans every contact and agent, which takes too long to block entries. It therefore runs
//! concurrently on a fork of the tables ([`Centre::roll`]), which takes tens of microseconds to
//! create.
//!
//! A count visits each contact once and does one lookup per queue of each agent: about 10 ms for
//! 100,000 contacts and 10,000 agents with five queues each. While the fork is alive, each page is
//! copied on its first write, as with a snapshot.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::agent::{Agent, Presence};
use crate::config::Settings;
use crate::contact::{Contact, Stage};
use crate::event::SiteState;
use crate::ids::{QueueId, SiteId};
use crate::metrics::QueueCounters;
use crate::queue::Queue;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::table::Fork;
use crate::time::LogTime;

released_names!(census);

/// An immutable snapshot of the tables needed to compute a `Census`. It can be sent to and counted
/// on another thread.
pub struct CensusSnapshot {
    now: LogTime,
    settings: Settings,
    /// The cluster's feature level.
    rules: u32,
    contacts: Fork<Contact>,
    agents: Fork<Agent>,
    queues: Fork<Queue>,
    sites: Fork<Site>,
}

/// Contact and agent counts of the whole centre at one moment, for monitoring.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Census {
    /// The number of open customer contacts in all queues, by stage.
    pub contacts: StageCounts,
    /// The contact and agent counts of each queue, sorted by queue id.
    pub queues: Vec<QueueCensus>,
    /// The contact and agent counts of each site, sorted by site id.
    pub sites: Vec<SiteCensus>,
}

/// Contact and agent counts of one queue, for monitoring.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueueCensus {
    /// Id of the queue.
    pub id: QueueId,
    /// The number of open contacts that are in the queue or were answered from it, by stage.
    pub contacts: StageCounts,
    /// Time at which the longest-waiting contact entered the queue, or `None` if no contact is
    /// waiting.
    pub waiting_since: Option<LogTime>,
    /// The number of agents who currently serve the queue, by state.
    pub agents: AgentCounts,
    /// The queue's counters for the current day.
    pub today: QueueCounters,
}

/// Contact and agent counts of one site, for monitoring.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SiteCensus {
    /// Id of the site.
    pub id: SiteId,
    /// The site's service state.
    pub state: SiteState,
    /// Whether the site was shut down [as planned](Site::is_off_as_planned).
    pub off_as_planned: bool,
    /// The number of queued contacts whose media is at the site.
    pub waiting: u32,
    /// The number of contacts that are offered to or handled by agents at the site.
    pub engaged: u32,
    /// The number of the site's agents, by state. Includes agents with a session at the site, and
    /// offline agents whose home site it is.
    pub agents: AgentCounts,
}

/// Contact counts by stage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StageCounts {
    /// The number of callbacks that are scheduled but not yet due.
    pub scheduled: u32,
    /// The number of contacts waiting in a queue.
    pub queued: u32,
    /// The number of waiting contacts whose ingress is disconnected.
    pub stranded: u32,
    /// The number of contacts offered to an agent.
    pub offered: u32,
    /// The number of contacts accepted by an agent but not yet connected.
    pub accepted: u32,
    /// The number of contacts in conversation with an agent.
    pub connected: u32,
    /// The number of contacts on hold during a conversation.
    pub held: u32,
    /// The number of contacts in wrap-up.
    pub wrap_up: u32,
}

impl StageCounts {
    fn count(&mut self, stage: &Stage) {
        let counter = match stage {
            Stage::Scheduled { .. } => &mut self.scheduled,
            Stage::Queued => &mut self.queued,
            Stage::Stranded { .. } => &mut self.stranded,
            Stage::Offered { .. } => &mut self.offered,
            Stage::Accepted { .. } => &mut self.accepted,
            Stage::Connected { .. } => &mut self.connected,
            Stage::Held { .. } => &mut self.held,
            Stage::WrapUp { .. } => &mut self.wrap_up,
        };
        *counter += 1;
    }

    /// Returns the name of each contact stage with the number of contacts in that stage.
    #[doc(alias = "by_name")]
    pub fn by_word(&self) -> [(&'static str, u32); 8] {
        // No `..`, so that a new stage cannot be omitted.
        let Self { scheduled, queued, stranded, offered, accepted, connected, held, wrap_up } =
            *self;
        [
            ("scheduled", scheduled),
            ("queued", queued),
            ("stranded", stranded),
            ("offered", offered),
            ("accepted", accepted),
            ("connected", connected),
            ("held", held),
            ("wrap-up", wrap_up),
        ]
    }

    /// Returns the number of contacts that are offered to an agent, or accepted but not yet
    /// connected.
    #[doc(alias = "offered_or_connecting")]
    pub fn before_agents(&self) -> u32 {
        self.offered + self.accepted
    }

    /// Returns the number of answered contacts that are connected, on hold or in wrap-up.
    pub fn with_agents(&self) -> u32 {
        self.connected + self.held + self.wrap_up
    }
}

/// Agent counts by state, for monitoring.
///
/// Each agent is counted once, in the first category that applies: unreachable, offline, busy, and
/// then ready, out of service or not ready.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AgentCounts {
    /// The number of available agents: ready and without contacts.
    pub ready: u32,
    /// The number of logged-in agents with at least one contact or offer.
    pub busy: u32,
    /// The number of logged-in agents who are not ready and have no contacts.
    pub not_ready: u32,
    /// The number of logged-in agents whose session is lost.
    pub unreachable: u32,
    /// The number of agents who are not logged in.
    pub offline: u32,
    /// The number of agents who are ready and without contacts, at a site that takes no offers.
    pub out_of_service: u32,
}

impl AgentCounts {
    /// Adds an agent to the count for their current state. `in_service` states whether the agent's
    /// site is in service.
    fn count(&mut self, agent: &Agent, in_service: bool) {
        let counter = match agent.presence {
            Presence::Unreachable { .. } => &mut self.unreachable,
            Presence::Offline => &mut self.offline,
            Presence::Ready | Presence::NotReady(_) if agent.is_busy() => &mut self.busy,
            Presence::Ready if in_service => &mut self.ready,
            Presence::Ready => &mut self.out_of_service,
            Presence::NotReady(_) => &mut self.not_ready,
        };
        *counter += 1;
    }

    /// Returns the name of each agent state with the number of agents in that state.
    #[doc(alias = "by_name")]
    pub fn by_word(&self) -> [(&'static str, u32); 6] {
        let Self { ready, busy, not_ready, unreachable, offline, out_of_service } = *self;
        [
            ("ready", ready),
            ("busy", busy),
            ("not-ready", not_ready),
            ("unreachable", unreachable),
            ("offline", offline),
            ("out-of-service", out_of_service),
        ]
    }
}

impl Centre {
    /// Takes a copy-on-write snapshot of the tables needed to count contacts and agents for
    /// monitoring. This is cheap: it copies one pointer for every 32 entries in those tables.
    #[doc(alias = "census_snapshot")]
    pub fn roll(&self) -> CensusSnapshot {
        CensusSnapshot {
            now: self.clocks.now,
            settings: self.settings.clone(),
            rules: self.feature_level,
            contacts: self.contacts.fork(),
            agents: self.agents.fork(),
            queues: self.queues.fork(),
            sites: self.sites.fork(),
        }
    }
}

impl CensusSnapshot {
    /// Returns the log time at which the snapshot was taken.
    pub fn now(&self) -> LogTime {
        self.now
    }

    /// Counts contacts by stage, and agents by queue and site.
    ///
    /// `now` is the current estimate of log time, which may be later than the last log entry. It
    /// determines whether daily counters have reset.
    pub fn count(&self, now: LogTime) -> Census {
        let now = now.max(self.now);
        let mut contacts = StageCounts::default();
        // Indexed by slot. Contacts refer to queues and sites by slot, agents by id.
        let mut queues = Vec::new();
        let mut queue_slots = BTreeMap::new();
        for (slot, queue) in self.queues.numbered() {
            queues.resize_with(slot, || None);
            queues.push(Some(QueueCensus {
                id: queue.id().clone(),
                contacts: StageCounts::default(),
                waiting_since: None,
                agents: AgentCounts::default(),
                today: queue.metrics.at(now, &self.settings).today,
            }));
            queue_slots.insert(queue.id(), slot);
        }
        let mut sites = Vec::new();
        let mut site_slots = BTreeMap::new();
        for (slot, site) in self.sites.numbered() {
            sites.resize_with(slot, || None);
            sites.push(Some(SiteCensus {
                id: site.id().clone(),
                state: site.state,
                off_as_planned: site.is_off_as_planned(),
                waiting: 0,
                engaged: site.engaged(),
                agents: AgentCounts::default(),
            }));
            site_slots.insert(site.id(), slot);
        }

        // Consultations are not counted.
        for contact in self.contacts.iter().filter(|contact| contact.is_customer(self.rules)) {
            contacts.count(&contact.stage);
            // A contact's queue and site always exist.
            if let Some(Some(queue)) = queues.get_mut(contact.queue.index()) {
                queue.contacts.count(&contact.stage);
                if contact.stage == Stage::Queued {
                    let since = contact.entered_queue;
                    queue.waiting_since =
                        Some(queue.waiting_since.map_or(since, |earlier| earlier.min(since)));
                }
            }
            if contact.stage == Stage::Queued
                && let Some(Some(site)) = sites.get_mut(contact.site.index())
            {
                site.waiting += 1;
            }
        }
        for agent in self.agents.iter() {
            let in_service = agent.is_in_service(&self.sites, self.rules);
            for assignment in agent.queues() {
                let slot = queue_slots.get(&assignment.queue);
                if let Some(Some(queue)) = slot.and_then(|slot| queues.get_mut(*slot)) {
                    queue.agents.count(agent, in_service);
                }
            }
            // The session is kept while the agent is unreachable.
            let works_at = agent.session.filter(|_| agent.presence != Presence::Offline);
            let site = match works_at {
                Some(session) => Some(session.site.index()),
                None => site_slots.get(agent.home_site()).copied(),
            };
            if let Some(Some(site)) = site.and_then(|slot| sites.get_mut(slot)) {
                site.agents.count(agent, in_service);
            }
        }

        let mut queues: Vec<_> = queues.into_iter().flatten().collect();
        queues.sort_by(|a, b| a.id.cmp(&b.id));
        let mut sites: Vec<_> = sites.into_iter().flatten().collect();
        sites.sort_by(|a, b| a.id.cmp(&b.id));
        Census { contacts, queues, sites }
    }
}
