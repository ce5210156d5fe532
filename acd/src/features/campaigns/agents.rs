//! The agents of a campaign, and their reservation for ringing lines.

use alloc::vec::Vec;

use super::Campaign;
use crate::agent::{Agent, Presence};
use crate::channel::{Channel, Media, Medium};
use crate::config::Requirements;
use crate::event::NotReadyReason;
use crate::ids::{AgentId, CampaignId};
use crate::queue::Queue;
use crate::state::centre::Centre;
use crate::state::matching::Matcher;
use crate::state::matching::fit::{DemandKey, SupplyKey};
use crate::table::Slot;

/// The agents and lines from which a campaign's pace is derived.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Staffing {
    /// Idle agents beyond the inbound reserve.
    pub available: usize,
    /// Reserved agents, except those who have asked for a break or are unreachable.
    pub reserved: usize,
    /// Agents in the campaign's conversations or their wrap-up, who will then be available.
    pub busy: usize,
    /// Predictive lines that are ringing.
    pub ringing: usize,
    /// Whether an inbound call is waiting for the campaign's agents, or the inbound reserve is short.
    pub must_yield_to_inbound: bool,
}

impl Staffing {
    /// Returns whether an agent is available whom no ringing line needs.
    pub fn has_spare_agent(&self) -> bool {
        self.available > self.ringing.saturating_sub(self.reserved)
    }

    /// The abandonment guard. Returns whether the limit would hold if one more line rang and every
    /// line were answered, given the campaign's [`abandon_budget`](Campaign::abandon_budget).
    pub fn allows_line(&self, budget: usize) -> bool {
        budget > 0
            && !self.must_yield_to_inbound
            && self.ringing < self.reserved + self.available + budget
    }
}

impl Centre {
    /// Iterates over the groups of logged-in agents who match the first routing step of `queue`.
    fn campaign_agents(
        &self,
        queue: Slot<Queue>,
    ) -> impl Iterator<Item = (&SupplyKey, &[Slot<Agent>])> {
        let key = DemandKey {
            queue,
            channel: Channel::Voice,
            step: 0,
            requirements: Requirements::default(),
            scope: None,
            unreachable_sites: Default::default(),
            returning: None,
        };
        let demand = Matcher::compile_demand(&key, self.match_view());
        let classes = self.matcher.supply_classes();
        classes.filter(move |(class, _)| demand.fit(class).is_some())
    }

    /// Returns the agents of `queue` who are available for a call and have no other work, longest
    /// idle first.
    pub(super) fn idle_agents(&self, queue: Slot<Queue>) -> Vec<Slot<Agent>> {
        let is_idle = |agent: &Slot<Agent>| {
            !self.agents.get(*agent).is_busy() && self.is_available_for(*agent, Medium::Voice)
        };
        let mut agents: Vec<_> = self
            .campaign_agents(queue)
            .flat_map(|(_, agents)| agents)
            .copied()
            .filter(is_idle)
            .collect();
        agents.sort_unstable_by_key(|it| (self.agents.get(*it).idle, self.agents.get(*it).seq));
        agents
    }

    /// Returns a tenth, rounded, of the agents of `queue` who serve a voice queue with inbound
    /// contacts in the current or the previous statistics interval.
    fn automatic_reserve(&self, queue: Slot<Queue>) -> usize {
        let has_inbound = |slot: Slot<Queue>| {
            let queue = self.queues.get(slot);
            let counters = queue.metrics.at(self.now(), &self.settings);
            queue.config.channels.contains(Channel::Voice)
                && (counters.interval.offered > 0 || counters.previous.offered > 0)
        };
        let blended = self
            .campaign_agents(queue)
            .filter(|(class, _)| class.queues.iter().any(|(slot, _)| has_inbound(*slot)));
        (blended.map(|(_, agents)| agents.len()).sum::<usize>() + 5) / 10
    }

    /// Returns the current staffing of `campaign`. Takes time linear in its agents and in all
    /// campaigns' calls.
    pub fn campaign_staffing(&self, campaign: &Campaign) -> Staffing {
        let Some(queue) = self.queues.find(&campaign.settings.queue) else {
            return Staffing::default();
        };
        let stays = |agent: &Slot<Agent>| self.agents.get(*agent).pending.is_none();
        let contacts =
            self.live_campaign_calls(&campaign.id).filter_map(|it| self.contact(&it.contact));
        let engagements =
            contacts.filter(|it| it.stage.is_live()).filter_map(|it| it.stage.engagement());
        let voice = Media::of(&[Medium::Voice]);
        // One agent stands for a class. The order of its members differs between replicas.
        let has_caller = |agents: &[Slot<Agent>]| {
            agents.iter().min_by_key(|it| self.agents.get(**it).seq).is_some_and(|agent| {
                self.matcher.best_contact_in_media(*agent, voice, self.match_view()).is_some()
            })
        };
        let inbound_reserve = campaign
            .settings
            .inbound_reserve
            .map_or_else(|| self.automatic_reserve(queue), |agents| agents as usize);
        let idle = self.idle_agents(queue).len();
        Staffing {
            available: idle.saturating_sub(inbound_reserve),
            reserved: self.reserved_agents(campaign).into_iter().filter(stays).count(),
            busy: engagements.map(|with| with.agent).filter(stays).count(),
            ringing: self.ringing_lines(&campaign.id).count(),
            must_yield_to_inbound: idle < inbound_reserve
                || self.campaign_agents(queue).any(|(_, agents)| has_caller(agents)),
        }
    }

    /// Returns the reserved agents who could take a call now. Those who have asked for a break are
    /// last.
    pub(super) fn reserved_agents(&self, campaign: &Campaign) -> Vec<Slot<Agent>> {
        let can_take_call = |slot: &Slot<Agent>| {
            let agent = self.agents.get(*slot);
            agent.live_session().is_some_and(|session| self.session_takes_offers(session))
                && agent.presence == Presence::Ready
                && agent.is_phone_available()
                && agent.capacity().allows(Medium::Voice, &agent.load)
                && !matches!(
                    agent.pending,
                    Some(NotReadyReason::OtherCall | NotReadyReason::PhoneOff)
                )
        };
        let slots = campaign.reserved.iter().filter_map(|id| self.agents.find(id.as_str()));
        let mut agents: Vec<_> = slots.filter(can_take_call).collect();
        agents.sort_by_key(|slot| self.agents.get(*slot).pending.is_some());
        agents
    }

    /// Reserves an idle agent, who then gets no offers and whose break is deferred.
    pub(super) fn reserve_agent(&mut self, id: &CampaignId, slot: Slot<Agent>) {
        let Some(campaign) = self.features.campaigns.by_id.get_mut(id) else { return };
        let agent = self.agents.get_mut(slot);
        agent.is_reserved = true;
        campaign.reserved.push(agent.id().clone());
        self.touch(slot);
    }

    /// Releases the reserved agents that the ringing lines do not need. An agent who has asked for a
    /// break is needed only if the guard would not hold otherwise.
    pub(super) fn release_surplus_agents(&mut self, id: &CampaignId) {
        let Some(campaign) = self.campaign(id).filter(|it| !it.reserved.is_empty()) else { return };
        let ringing = self.ringing_lines(id).count();
        let budget = self.ringing_lines(id).next().map_or(0, |it| campaign.abandon_budget(it.day));
        let agents = self.reserved_agents(campaign).into_iter().map(|slot| self.agents.get(slot));
        let needed = agents.take(ringing).enumerate();
        let needed = needed.filter(|(at, agent)| agent.pending.is_none() || at + budget < ringing);
        let kept: Vec<_> = needed.map(|(_, agent)| agent.id().clone()).collect();
        let Ok(campaign) = self.campaign_mut(id) else { return };
        let before = core::mem::replace(&mut campaign.reserved, kept.clone());
        before.iter().filter(|agent| !kept.contains(agent)).for_each(|it| self.end_reservation(it));
    }

    /// Makes a formerly reserved agent available again, or starts their deferred break.
    pub(super) fn end_reservation(&mut self, agent: &AgentId) {
        let Some(slot) = self.agents.find(agent.as_str()) else { return };
        let agent = self.agents.get_mut(slot);
        agent.is_reserved = false;
        if let Some(reason) = agent.pending.clone().filter(|_| !agent.is_busy()) {
            self.set_not_ready(slot, reason);
        }
        self.touch(slot);
    }
}
