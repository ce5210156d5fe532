//! Unserved customers: waiting contacts that no agent on duty can take now or soon. Alarms, lists,
//! the web app and metrics all use this count.
//!
//! An agent is on duty if ready, or due to be ready after a call. A queue whose agents are all
//! talking is therefore busy, while one whose agents have all missed a call is unserved. An agent
//! does not serve a customer that they have declined. "Soon" is [`LOOKAHEAD`]: each customer is
//! evaluated with the demand it will have by then.
//!
//! Only real-time contacts count: calls, chats and due callbacks, even in a queue that has since
//! closed. E-mails and messages wait for the next shift, and stranded callers for their ingress.
//!
//! The computation scans all contacts and agents, and compares each class of agents with each
//! distinct demand once.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use super::{AgentActivity, Board};
use crate::agent::Agent;
use crate::channel::{Channel, Media, Medium};
use crate::config::{Overflow, SitePolicy};
use crate::contact::{Contact, PastOffer, Stage};
use crate::event::OfferEnd;
use crate::ids::{AgentId, QueueId};
use crate::limits::PAST_OFFERS_MAX;
use crate::queue::Queue;
use crate::state::matching::fit::{Demand, DemandKey, SiteScope, SupplyKey};
use crate::table::{Find, Index, Slot};
use crate::time::{LogTime, Millis};

/// How far ahead to look when deciding whether any agent on duty can take a waiting contact.
/// Routing steps, overflows and the ends of agents' exclusions after failed offers that are due
/// within this time are treated as having happened.
const LOOKAHEAD: Millis = Millis::minutes(1);
/// The number of candidate agents to find for each set of routing requirements: one more than a
/// contact can exclude because of its past offers.
const CANDIDATES_MAX: usize = PAST_OFFERS_MAX + 1;

/// A group of on-duty agents who are interchangeable for routing: their shared routing properties,
/// and each agent with the media that they take.
type AgentClass = (SupplyKey, Vec<(Slot<Agent>, Media)>);

/// The calls that agents missed in queues with `ring_again`, where missing a call leaves the agent
/// ready. Each entry is the agent and the time at which the missed offer ended.
type MissedCalls<'a> = BTreeSet<(&'a AgentId, LogTime)>;

/// The agents on duty, with a cache of the candidate agents for each set of routing requirements.
struct OnDutyAgents<'a> {
    board: &'a Board,
    queues: Index<'a, Queue>,
    classes: Vec<AgentClass>,
    found: BTreeMap<DemandKey, Vec<Slot<Agent>>>,
}

impl Board {
    /// Counts the waiting customers whom no agent on duty can take now or within a minute. The
    /// result is indexed by queue slot. The agent `assume_ready`, if any, is treated as ready.
    pub(super) fn unserved(&self, assume_ready: Option<&AgentId>) -> Vec<u32> {
        let mut unserved = vec![0; self.queues.slots_max()];
        let in_vain = self.missed_calls();
        let mut on_duty = None;
        for contact in self.customers().filter(|contact| self.needs_agent(contact, &in_vain)) {
            let on_duty =
                on_duty.get_or_insert_with(|| OnDutyAgents::of(self, assume_ready, &in_vain));
            unserved[contact.queue.index()] += u32::from(!on_duty.can_serve(contact));
        }
        unserved
    }

    /// Returns the queues with waiting customers whom no agent on duty can take, but whom this
    /// agent could take if ready. Empty if the agent is already on duty or is disconnected.
    #[doc(alias = "unserved_queues")]
    pub fn missed_by(&self, agent: &Agent) -> Vec<&QueueId> {
        if agent.live_session().is_none() || agent.media_on_duty() == agent.media_when_ready() {
            return Vec::new();
        }
        let now = self.unserved(None);
        if now.iter().all(|count| *count == 0) {
            return Vec::new();
        }
        let then = self.unserved(Some(agent.id()));
        let missed = self.queues.slots().filter(|slot| then[slot.index()] < now[slot.index()]);
        missed.map(|slot| self.queue(slot).id()).collect()
    }

    /// Returns whether a contact is waiting for an agent in real time, and so counts as unserved if
    /// no agent on duty can take it. E-mails and messages never count.
    ///
    /// A contact with a preferred agent does not count, because it waits only while that agent is
    /// on duty. A call that is on offer still counts if its agent missed their last call or has
    /// declined this call before.
    fn needs_agent(&self, contact: &Contact, missed_calls: &MissedCalls<'_>) -> bool {
        let is_urgent = !matches!(contact.channel, Channel::Email | Channel::Message);
        let waits = match contact.stage {
            Stage::Queued => contact.preferred.is_none(),
            Stage::Offered { with, .. } | Stage::Accepted { with, .. } => {
                let agent = self.agent(with.agent);
                self.has_missed_last_call(agent, missed_calls)
                    || matches!(contact.stage, Stage::Offered { .. })
                        && has_declined(agent, contact)
            }
            _ => false,
        };
        is_urgent && waits
    }

    fn missed_calls(&self) -> MissedCalls<'_> {
        let rings_again = |contact: &&Contact| {
            contact.channel.medium() == Medium::Voice
                && self.queue(contact.queue).options.ring_again
        };
        let calls = self.contacts().filter(rings_again);
        let past = calls.flat_map(|contact| {
            let is_called = contact.waits_as() == Channel::Callback;
            let is_in_vain = move |past: &&PastOffer| match past.end {
                OfferEnd::Rona => true,
                // The agent accepted on the desktop. For a callback, the customer may be the one
                // who did not answer.
                OfferEnd::BridgeFailed => !is_called,
                _ => false,
            };
            contact.past_offers.iter().filter(is_in_vain)
        });
        past.map(|past| (&past.agent, past.ended)).collect()
    }

    /// Returns whether an agent missed the last call offered to them but stayed ready, because that
    /// call's queue sets `ring_again`.
    fn has_missed_last_call(&self, agent: &Agent, missed_calls: &MissedCalls<'_>) -> bool {
        missed_calls.contains(&(agent.id(), agent.idle_since))
            && matches!(
                self.activity(agent).0,
                AgentActivity::Connecting | AgentActivity::Ringing | AgentActivity::Ready
            )
    }
}

impl<'a> OnDutyAgents<'a> {
    fn of(board: &'a Board, with: Option<&AgentId>, in_vain: &MissedCalls<'_>) -> Self {
        let (queues, skills) = (Index::of(&board.queues), Index::of(&board.skills));
        let sites = Index::of(&board.sites);
        let mut classes: Vec<AgentClass> = Vec::new();
        // Most agents share a profile, so classify each profile once.
        let mut class_index = BTreeMap::new();
        for slot in board.agents.slots() {
            let agent = board.agent(slot);
            let session = agent.live_session();
            let Some(at) = session.filter(|at| at.is_staffed(|site| board.site(site), board.rules))
            else {
                continue;
            };
            let media = match with == Some(agent.id()) {
                true => agent.media_when_ready(),
                false if board.has_missed_last_call(agent, in_vain) => {
                    agent.media_on_duty().without(Medium::Voice)
                }
                false => agent.media_on_duty(),
            };
            if media.is_empty() {
                continue;
            }
            let mut add = || {
                let host = board.site(at.host);
                let supply = SupplyKey::of(agent, at, host, board.rules, &sites, &queues, &skills);
                classes.push((supply, Vec::new()));
                classes.len() - 1
            };
            let places = (at.site, at.host, agent.softphone_site(board.rules));
            let number = match agent.moved {
                Some(_) => add(),
                None => *class_index
                    .entry((Arc::as_ptr(&agent.config.profile), places))
                    .or_insert_with(add),
            };
            classes[number].1.push((slot, media));
        }
        Self { board, queues, classes, found: BTreeMap::new() }
    }

    /// Returns whether an agent on duty can take the contact now or within a minute, in its queue
    /// or its overflow queue.
    fn can_serve(&mut self, contact: &Contact) -> bool {
        let waited =
            Millis(self.board.now.since(contact.entered_queue).0.saturating_add(LOOKAHEAD.0));
        let demand = self.demand_after(contact, waited);
        let next = self.overflow_demand(contact, waited, &demand);
        self.has_candidate(contact, demand)
            || next.is_some_and(|demand| self.has_candidate(contact, demand))
    }

    /// Returns the routing requirements that a contact will have after waiting for `waited` in its
    /// queue.
    fn demand_after(&self, contact: &Contact, waited: Millis) -> DemandKey {
        let queue = self.board.queue(contact.queue);
        let site = self.board.site(contact.site);
        let mut demand = DemandKey::of(contact, queue, site, self.board.rules);
        let reached = queue.config.steps.iter().rposition(|step| step.after <= waited);
        demand.step = demand.step.max(reached.unwrap_or(0) as u8);
        if let (Some(scope), SitePolicy::LocalFirst { spill_after }) =
            (&mut demand.scope, &queue.config.site_policy)
        {
            scope.spilled |= waited >= *spill_after;
        }
        demand
    }

    /// Returns the routing requirements that a contact would have in its overflow queue. Returns
    /// `None` if a wait of `waited` would not move the contact to another queue.
    fn overflow_demand(
        &self,
        contact: &Contact,
        waited: Millis,
        current_demand: &DemandKey,
    ) -> Option<DemandKey> {
        let config = &self.board.queue(contact.queue).config;
        let Overflow::Queue(next) = &config.overflow else { return None };
        let channel = contact.waits_as();
        // Callbacks have no maximum wait.
        let is_over = config.wait_max != Millis::ZERO && waited >= config.wait_max;
        if !is_over || channel == Channel::Callback {
            return None;
        }
        let slot = self.queues.slot_of(next.as_str())?;
        let queue = self.board.queue(slot);
        let scope = SiteScope { own_site: contact.site, spilled: false }.in_queue(queue);
        let demand = DemandKey { queue: slot, step: 0, scope, ..current_demand.clone() };
        queue.config.channels.contains(channel).then_some(demand)
    }

    /// Returns whether any agent on duty meets the routing requirements in `demand` and could be
    /// offered `contact`. Agents who have declined the contact, or are still excluded after a
    /// failed offer of it, do not count.
    fn has_candidate(&mut self, contact: &Contact, demand: DemandKey) -> bool {
        let Self { board, queues, classes, found } = self;
        let medium = demand.channel.medium();
        let agents = found.entry(demand).or_insert_with_key(|key| {
            let config = &board.queue(key.queue).config;
            let (sites, skills) = (Index::of(&board.sites), Index::of(&board.skills));
            find_candidates(&Demand::compile(key, config, queues, &sites, &skills), medium, classes)
        });
        let soon = board.now.plus(LOOKAHEAD);
        let accepts =
            |agent: &Agent| !contact.excludes(agent.id(), soon) && !has_declined(agent, contact);
        agents.iter().any(|agent| accepts(board.agent(*agent)))
    }
}

/// Returns whether `agent` has declined `contact` since the contact was last accepted. The contact
/// keeps only its latest offers; if all of those were declined, earlier ones are assumed to have
/// been too.
fn has_declined(agent: &Agent, contact: &Contact) -> bool {
    use OfferEnd::{BridgeFailed, BridgeTimeout, Declined, Transferred};
    let is_unanswered =
        |past: &&PastOffer| !matches!(past.end, Transferred | BridgeFailed | BridgeTimeout);
    let declined = || {
        let latest = contact.past_offers.iter().rev().take_while(is_unanswered);
        latest.filter(|past| past.end == Declined)
    };
    declined().any(|past| past.agent == *agent.id()) || declined().count() == PAST_OFFERS_MAX
}

/// Returns up to `CANDIDATES_MAX` agents from `classes` who take `medium` and meet the routing
/// requirements in `demand`.
fn find_candidates(demand: &Demand, medium: Medium, classes: &[AgentClass]) -> Vec<Slot<Agent>> {
    let fit = classes.iter().filter(|(supply, _)| demand.fit(supply).is_some());
    let agents = fit.flat_map(|(_, agents)| agents);
    let agents = agents.filter(|(_, media)| media.contains(medium)).map(|(agent, _)| *agent);
    agents.take(CANDIDATES_MAX).collect()
}
