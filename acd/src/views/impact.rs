//! Impact analysis: the effect on the workload if a site were drained or lost.
//!
//! ```text
//! contacts ─┬─ with agents there: offers are requeued, conversations finish (drained) or are orphaned (lost)
//!           ├─ media there: keep waiting, unless their ingress has streams to that site only
//!           └─ by queue ─▶ load = waiting and handled contacts ÷ capacity of the agents elsewhere
//! agents ────── with sessions there: no new work (drained), unreachable (lost)
//! ```
//!
//! Load is computed per medium, because an agent who can take three chats cannot take three calls.
//! Each medium's waiting and handled contacts are divided by the agents' concurrent capacity, and
//! the results are summed because most media exclude each other. 1,000 ‰ is full capacity.
//!
//! An agent who serves several queues counts fully in each, and once in the load of the whole
//! centre. Agents of extra queues, who may help in later steps, do not count.
//!
//! The state machine rejects drills based on these figures, and user interfaces follow them. They
//! are computed from a dashboard snapshot with one scan of all agents and contacts. For the other
//! effects of a drain or loss, use a [preview](crate::preview).

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec;
use alloc::vec::Vec;

use crate::agent::{Agent, Presence};
use crate::board::{AgentStateCounts, Board};
use crate::channel::Medium;
use crate::contact::Stage;
use crate::ids::{NodeId, PrincipalId, SiteId};
use crate::metrics::Ratio;
use crate::queue::Queue;
use crate::site::Site;
use crate::state::centre::Centre;

/// The effect on the workload if a site were drained or lost.
#[derive(Clone, Debug)]
pub struct SiteImpact<'a> {
    /// The state of the site that would be drained or lost.
    pub site: &'a Site,
    /// The site's nodes, sorted by id.
    pub nodes: Vec<NodeId>,
    /// The number of agents, by state, who have sessions at the site. They would get no new work
    /// after a drain, or become unreachable after a loss.
    pub agents: AgentStateCounts,
    /// Contacts being offered or in the process of connecting to the site's agents, which would be
    /// requeued.
    pub offered: u32,
    /// Conversations of the site's agents, including those on hold.
    pub talking: u32,
    /// Contacts in wrap-up at the site.
    pub wrapping_up: u32,
    /// Waiting or stranded contacts whose media is at the site.
    pub waiting: u32,
    /// The number of contacts whose ingress is connected only to this site's nodes, and which would
    /// therefore lose their ingress with the site.
    pub cut_off: u32,
    /// The current load of the whole contact centre: waiting and handled contacts divided by agent
    /// capacity.
    pub load_now: Load,
    /// The load of the whole centre if the site's agents were unavailable.
    pub load_then: Load,
    /// The load (contacts divided by agent capacity) of the whole contact centre if this site's
    /// agents took offers, as they would after the site's return to service.
    pub load_back: Load,
    /// The affected queues, sorted by id: those that the site's agents serve or have contacts from.
    pub queues: Vec<QueueImpact<'a>>,
}

/// The effect on one queue if a site were drained or lost.
#[derive(Clone, Debug)]
pub struct QueueImpact<'a> {
    /// The queue that the site's drain or loss would affect.
    pub queue: &'a Queue,
    /// Number of contacts waiting in the queue.
    pub waiting: u32,
    /// The number of the queue's contacts that are assigned to agents at any site, including those
    /// being offered or in wrap-up.
    pub handled: u32,
    /// The number of the queue's contacts that are assigned to agents at the site that would be
    /// drained or lost.
    pub handled_there: u32,
    /// The queue's agents with sessions at the site that would be drained or lost.
    pub agents_there: AgentStateCounts,
    /// The number of the queue's agents, by state, who would remain after the drain or loss,
    /// because their sessions are at other sites in service.
    pub agents_elsewhere: AgentStateCounts,
    /// The queue's current load: waiting and handled contacts divided by agent capacity.
    pub load_now: Load,
    /// The queue's load without the agents of the site that would be drained or lost.
    pub load_then: Load,
    /// The queue's load (contacts divided by agent capacity) if the analysed site's agents took
    /// offers, as they would after the site's return to service.
    pub load_back: Load,
}

impl QueueImpact<'_> {
    /// Returns whether the queue would be overloaded or left without agents if the site were
    /// drained or lost.
    #[doc(alias = "is_understaffed")]
    pub fn falls_short(&self) -> bool {
        let is_too_much = match self.load_then {
            Load::PerMille(load) => load > 1_000,
            Load::Nobody => true,
        };
        is_too_much || (self.agents_there.sessions() > 0 && self.agents_elsewhere.sessions() == 0)
    }
}

/// The load on a queue or the whole centre: waiting and handled contacts divided by the concurrent
/// capacity of ready agents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Load {
    /// The ratio of contacts to agent capacity, in thousandths, rounded half up.
    PerMille(u64),
    /// The load is undefined, because there are contacts in a medium for which no ready agent has
    /// capacity.
    Nobody,
}

/// One count for each medium (such as voice or chat), of either contacts or agent capacity.
type ByMedium = [u64; Medium::COUNT];

fn load(work: &ByMedium, room: &ByMedium) -> Load {
    let mut sum = 0;
    for (work, room) in work.iter().zip(room).filter(|(work, _)| **work > 0) {
        match Ratio::new(*work, *room).per_mille() {
            Some(part) => sum += part,
            None => return Load::Nobody,
        }
    }
    Load::PerMille(sum)
}

/// Accumulates the workload and agent capacity of one queue, or of the whole centre, for a site
/// impact analysis.
#[derive(Clone, Copy, Default)]
struct ImpactAccumulator {
    waiting: u32,
    handled: u32,
    handled_at_site: u32,
    there: AgentStateCounts,
    elsewhere: AgentStateCounts,
    /// The number of waiting and handled contacts, per medium.
    work: ByMedium,
    /// Concurrent capacity of the agents at the site being analysed, per medium.
    capacity_at_site: ByMedium,
    capacity_elsewhere: ByMedium,
}

impl ImpactAccumulator {
    /// Adds a logged-in agent to the state counts and, if ready, to the capacity. `is_at_site`
    /// selects the totals of the site being analysed or those of the other sites.
    fn add(&mut self, agent: &Agent, is_at_site: bool, takes_offers: bool) {
        let (counts, room) = match is_at_site {
            true => (&mut self.there, &mut self.capacity_at_site),
            false => (&mut self.elsewhere, &mut self.capacity_elsewhere),
        };
        counts.add(agent, takes_offers);
        // An agent with a pending not-ready reason takes no more work.
        if agent.presence == Presence::Ready && agent.pending.is_none() {
            for (room, max) in room.iter_mut().zip(agent.capacity().max) {
                *room += u64::from(max);
            }
        }
    }

    /// Returns the load (contacts divided by agent capacity), first with and then without the
    /// agents of the site being analysed.
    fn loads(&self) -> (Load, Load) {
        let mut all = self.capacity_elsewhere;
        for (all, at_site) in all.iter_mut().zip(self.capacity_at_site) {
            *all += at_site;
        }
        (load(&self.work, &all), load(&self.work, &self.capacity_elsewhere))
    }
}

impl Centre {
    /// Returns the ingresses that are connected only to nodes of `site`, and so would be
    /// disconnected if the site were lost.
    pub fn attached_only_at(&self, site: &SiteId) -> BTreeSet<PrincipalId> {
        let Some(slot) = self.sites.find(site.as_str()) else {
            return BTreeSet::new();
        };
        let is_at_site = |node: &NodeId| self.nodes.get(node).is_some_and(|n| n.site == slot);
        let only = self
            .ingresses
            .iter()
            .filter(|(_, nodes)| !nodes.is_empty() && nodes.iter().all(is_at_site));
        only.map(|(ingress, _)| ingress.clone()).collect()
    }
}

impl Board {
    /// Returns the effect of draining or losing a site, or `None` if the site does not exist.
    ///
    /// `partitioned` lists the ingresses connected only to that site, as returned by
    /// [`Centre::attached_only_at`] when this dashboard snapshot was taken.
    pub fn site_impact(
        &self,
        id: &SiteId,
        partitioned: &BTreeSet<PrincipalId>,
    ) -> Option<SiteImpact<'_>> {
        let at_site = self.sites.slots().find(|slot| self.site(*slot).id() == id)?;
        let mut counts = vec![ImpactAccumulator::default(); self.queues.slots_max()];
        let mut whole = ImpactAccumulator::default();
        let (mut offered, mut talking, mut wrapping_up) = (0, 0, 0);
        let (mut waiting, mut cut) = (0, 0);
        for contact in self.contacts() {
            // A consultation counts as work once an agent has it, but never as waiting.
            if contact.stage.is_waiting() && !contact.is_customer(self.rules) {
                continue;
            }
            let count = &mut counts[contact.queue.index()];
            let with = contact.stage.engagement();
            let is_at_site = u32::from(with.is_some_and(|with| with.site == at_site));
            match contact.stage {
                Stage::Scheduled { .. } => {}
                Stage::Stranded { .. } => waiting += u32::from(contact.site == at_site),
                Stage::Queued => {
                    count.waiting += 1;
                    waiting += u32::from(contact.site == at_site);
                }
                Stage::Offered { .. } | Stage::Accepted { .. } => offered += is_at_site,
                Stage::Connected { .. } | Stage::Held { .. } => talking += is_at_site,
                Stage::WrapUp { .. } => wrapping_up += is_at_site,
            }
            if with.is_some() {
                count.handled += 1;
                count.handled_at_site += is_at_site;
            }
            // Scheduled and stranded contacts cannot be offered now, whatever happens to the site.
            if with.is_some() || contact.stage == Stage::Queued {
                let medium = contact.channel.medium().index();
                count.work[medium] += 1;
                whole.work[medium] += 1;
                // Mirrors the handling of an ingress's last lost stream.
                let is_over = matches!(contact.stage, Stage::WrapUp { .. });
                let needs_it = contact.channel.needs_ingress() && !is_over;
                cut += u32::from(needs_it && partitioned.contains(&contact.ingress));
            }
        }
        let by_id: BTreeMap<_, _> =
            self.queues.slots().map(|slot| (self.queue(slot).id(), slot)).collect();
        let mut agents = AgentStateCounts::default();
        for agent in self.agents() {
            let Some(session) = agent.session.filter(|_| agent.presence != Presence::Offline)
            else {
                continue;
            };
            let is_at_site = session.site == at_site;
            let takes_offers = agent.is_in_service(&self.sites, self.rules);
            if is_at_site {
                agents.add(agent, takes_offers);
            }
            if !is_at_site && !takes_offers {
                continue;
            }
            let mut serves = false;
            for slot in agent.queues().iter().filter_map(|a| by_id.get(&a.queue)) {
                counts[slot.index()].add(agent, is_at_site, takes_offers);
                serves = true;
            }
            if serves {
                whole.add(agent, is_at_site, takes_offers);
            }
        }
        // While the site takes no offers, its agents do not reduce the current load.
        let serves = self.site(at_site).state.takes_offers();
        let load_now = |with, without| if serves { with } else { without };
        let notices = |count: &ImpactAccumulator| {
            count.there != AgentStateCounts::default() || count.handled_at_site > 0
        };
        let queues = by_id.into_values().filter_map(|slot| {
            let count = counts[slot.index()];
            let (load_back, load_then) = count.loads();
            notices(&count).then(|| QueueImpact {
                queue: self.queue(slot),
                waiting: count.waiting,
                handled: count.handled,
                handled_there: count.handled_at_site,
                agents_there: count.there,
                agents_elsewhere: count.elsewhere,
                load_now: load_now(load_back, load_then),
                load_then,
                load_back,
            })
        });
        let (load_back, load_then) = whole.loads();
        Some(SiteImpact {
            site: self.site(at_site),
            nodes: self.nodes_of(at_site),
            agents,
            offered,
            talking,
            wrapping_up,
            waiting,
            cut_off: cut,
            load_now: load_now(load_back, load_then),
            load_then,
            load_back,
            queues: queues.collect(),
        })
    }
}
