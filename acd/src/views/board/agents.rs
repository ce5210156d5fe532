//! Agent rows and counts for dashboard snapshots.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::{AgentActivity, Board};
use crate::agent::{Agent, Presence, TransferWrapUp};
use crate::ids::{ContactId, QueueId};
use crate::metrics::{AgentCounters, Block, OutgoingCounters};

/// Agent counts by state. Each agent is counted once.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AgentStateCounts {
    /// The number of available agents: ready and without contacts.
    pub free: u32,
    /// The number of logged-in agents with at least one contact or offer.
    pub busy: u32,
    /// The number of logged-in agents who are not ready and have no contacts.
    pub not_ready: u32,
    /// The number of agents whose session is lost, with or without contacts.
    pub unreachable: u32,
    /// The number of agents who are not logged in.
    pub offline: u32,
    /// The number of agents who are ready and without contacts, at a site that takes no offers.
    pub out_of_service: u32,
}

impl AgentStateCounts {
    /// Returns the number of agents with a connected session.
    pub(crate) fn sessions(&self) -> u32 {
        self.free + self.busy + self.not_ready + self.out_of_service
    }

    /// Returns the total number of agents.
    pub(crate) fn total(&self) -> u32 {
        self.sessions() + self.unreachable + self.offline
    }

    /// Adds an agent to the count for their current state. `in_service` is the result of
    /// [`Agent::is_in_service`].
    pub(crate) fn add(&mut self, agent: &Agent, in_service: bool) {
        let count = match (&agent.presence, agent.is_busy()) {
            (Presence::Offline, _) => &mut self.offline,
            (Presence::Unreachable { .. }, _) => &mut self.unreachable,
            (_, true) => &mut self.busy,
            (Presence::Ready, false) if in_service => &mut self.free,
            (Presence::Ready, false) => &mut self.out_of_service,
            (Presence::NotReady(_), false) => &mut self.not_ready,
        };
        *count += 1;
    }
}

/// Counts of busy agents by activity. Each agent is counted once.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BusyAgentCounts {
    /// The number of agents who are talking, handling a text contact, or have a customer on hold.
    pub talking: u32,
    /// The number of agents who are being offered a contact or being connected to one.
    pub ringing: u32,
    /// The number of agents in wrap-up.
    pub wrapping_up: u32,
}

impl BusyAgentCounts {
    /// Adds one agent to the count for `activity`. Does nothing if the activity is ready, not
    /// ready, unreachable or offline.
    pub(super) fn add(&mut self, activity: AgentActivity) {
        let count = match activity {
            AgentActivity::Talking | AgentActivity::Writing | AgentActivity::OnHold => {
                &mut self.talking
            }
            AgentActivity::Connecting | AgentActivity::Ringing => &mut self.ringing,
            AgentActivity::WrapUp => &mut self.wrapping_up,
            AgentActivity::Ready
            | AgentActivity::NotReady
            | AgentActivity::Unreachable
            | AgentActivity::Offline => return,
        };
        *count += 1;
    }
}

/// A contact that an agent is being offered, is handling or is wrapping up, as listed in the
/// agent's dashboard row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Work<'a> {
    /// Id of the contact.
    pub contact: &'a ContactId,
    /// The name of the contact's current stage, such as `offered` or `wrap-up`.
    pub stage: &'static str,
    /// The queue that the contact is in, or was answered from.
    pub queue: &'a QueueId,
}

/// An agent's row in a dashboard snapshot.
#[derive(Clone, Debug)]
pub struct AgentRow<'a> {
    /// The agent that the row describes.
    pub agent: &'a Agent,
    /// The contacts that the agent is being offered, is handling or is wrapping up, in the order in
    /// which they were offered.
    pub work: Vec<Work<'a>>,
    /// The agent's counters for the current interval, the previous interval and the day.
    pub metrics: Block<AgentCounters>,
    /// Current outbound call counters, or `None` if the agent has never made an outbound call.
    pub outgoing: Option<Block<OutgoingCounters>>,
}

impl Board {
    /// Returns, for each queue, the number of agents who serve it in each state. Scans all agents
    /// once.
    pub(crate) fn agents_by_queue(&self) -> BTreeMap<&QueueId, AgentStateCounts> {
        let queues = self.queues.iter().map(|queue| (queue.id(), AgentStateCounts::default()));
        let mut staff: BTreeMap<_, _> = queues.collect();
        for agent in self.agents() {
            let in_service = agent.is_in_service(&self.sites, self.rules);
            for assignment in agent.queues() {
                if let Some(counts) = staff.get_mut(&assignment.queue) {
                    counts.add(agent, in_service);
                }
            }
        }
        staff
    }

    /// Returns whether an [offer block](Self::offer_block) affects a ready agent of `queue`.
    pub fn has_blocked_agents(&self, queue: &QueueId) -> bool {
        self.agents().any(|agent| {
            agent.presence == Presence::Ready
                && self.offer_block(agent).is_some()
                && agent.queues().iter().any(|served| served.queue == *queue)
        })
    }

    /// Returns the number of offers that an agent missed today (RONA).
    pub fn missed_offers(&self, agent: &Agent) -> u32 {
        agent.metrics.today_at(self.now, &self.settings).rona
    }

    /// Returns the row of an agent in this snapshot.
    pub fn agent_row<'a>(&'a self, agent: &'a Agent) -> AgentRow<'a> {
        let work = agent.work.iter().map(|slot| {
            let contact = self.contact(*slot);
            let queue = self.queue(contact.queue).id();
            let token =
                contact.engagements().find(|with| self.agent(with.agent).id() == agent.id());
            let token = token.map(|with| with.token);
            (token, Work { contact: &contact.id, stage: contact.stage.word(), queue })
        });
        let transferred = agent.passed_on.iter().map(|transferred| {
            let TransferWrapUp { contact, token, queue, .. } = transferred;
            (Some(*token), Work { contact, stage: "wrap-up", queue })
        });
        let mut work: Vec<_> = work.chain(transferred).collect();
        // Tokens increase monotonically.
        work.sort_by_key(|(token, _)| *token);
        AgentRow {
            agent,
            work: work.into_iter().map(|(_, work)| work).collect(),
            metrics: agent.metrics.at(self.now, &self.settings),
            outgoing: agent.outgoing.as_ref().map(|block| block.at(self.now, &self.settings)),
        }
    }
}
