//! The actions that rebalancing can take, and their commands.

use acd::command::{Command, ConfigCommand};
use acd::config::{Assignment, Grade, QueueConfig};
use acd::features::workforce::{WorkforceCommand, rerouted};
use acd::ids::{AgentId, QueueId, SiteId};
use acd::rejection::Rejection;
use acd::time::Millis;

use super::situation::Situation;

/// A way to give a queue more capacity.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Temporarily moves agents, so that they serve only `queue`.
    Move {
        /// The queue that needs the agents.
        queue: QueueId,
        /// The agents.
        agents: Vec<AgentId>,
    },
    /// Ends the temporary moves of agents.
    Return {
        /// The queue that gains most.
        queue: QueueId,
        /// The agents.
        agents: Vec<AgentId>,
    },
    /// Offers the queue's contacts to all sites immediately.
    Widen {
        /// The queue.
        queue: QueueId,
    },
    /// Offers contacts that have waited for a quarter of the threshold to another queue's agents too.
    Overflow {
        /// The queue whose contacts overflow.
        queue: QueueId,
        /// The queue whose agents help.
        helper: QueueId,
    },
    /// Takes a site's agents out of service. Never recommended; it predicts drains and drills.
    WithoutSite(SiteId),
}

impl Action {
    /// Returns the queue that the action is meant to help.
    pub fn queue(&self) -> Option<&QueueId> {
        match self {
            Self::Move { queue, .. }
            | Self::Return { queue, .. }
            | Self::Widen { queue }
            | Self::Overflow { queue, .. } => Some(queue),
            Self::WithoutSite(_) => None,
        }
    }

    /// Returns whether the action changes its queue's routing.
    pub fn is_rerouting(&self) -> bool {
        matches!(self, Self::Widen { .. } | Self::Overflow { .. })
    }

    /// Returns the queue whose agents take an overflow.
    pub fn helper(&self) -> Option<&QueueId> {
        match self {
            Self::Overflow { helper, .. } => Some(helper),
            _ => None,
        }
    }

    /// Returns the agents whom the action moves.
    pub fn agents(&self) -> &[AgentId] {
        match self {
            Self::Move { agents, .. } | Self::Return { agents, .. } => agents,
            _ => &[],
        }
    }
}

impl Situation<'_> {
    /// Returns the position of an agent in the model, or an error if the agent is not on duty.
    pub(super) fn on_duty(&self, agent: &AgentId) -> Result<usize, Rejection> {
        let found = self.model.agents.binary_search_by(|config| config.id.cmp(agent));
        found.map_err(|_| Rejection::Unknown { kind: "agent on duty", id: agent.as_str().into() })
    }

    fn find_queue(&self, queue: &QueueId) -> Result<usize, Rejection> {
        let unknown = || Rejection::Unknown { kind: "queue", id: queue.as_str().into() };
        self.model.position(queue).ok_or_else(unknown)
    }

    /// Returns the queues that the agent at position `agent` serves after `action`.
    pub(super) fn queues_after(
        &self,
        action: &Action,
        agent: usize,
    ) -> Result<Vec<Assignment>, Rejection> {
        Ok(match action {
            Action::Move { queue, .. } => {
                vec![Assignment { queue: queue.clone(), grade: Grade::new(1)? }]
            }
            _ => self.agents[agent].config.to_config().queues,
        })
    }

    /// Returns the queue's configuration after `action`, or `None` if the action changes no queue.
    pub(super) fn rerouted(&self, action: &Action) -> Result<Option<QueueConfig>, Rejection> {
        let Some(queue) = action.queue() else { return Ok(None) };
        let config = &self.model.queues[self.find_queue(queue)?];
        if let Some(helper) = action.helper() {
            self.find_queue(helper)?;
        }
        action.is_rerouting().then(|| rerouted(config.clone(), action.helper())).transpose()
    }

    /// Returns whether `action` would change nothing for its queue or for one of its agents.
    pub(super) fn is_applied(&self, action: &Action) -> bool {
        let is_applied_to = |agent: &AgentId| {
            let Ok(at) = self.on_duty(agent) else { return false };
            self.queues_after(action, at).is_ok_and(|queues| queues == self.model.agents[at].queues)
        };
        action.agents().iter().any(is_applied_to)
            || matches!(self.rerouted(action), Ok(Some(config)) if self.model.queues.contains(&config))
    }

    /// Like [`Self::commands`], but a change of routing also expires after `duration`. That needs
    /// the feature level [`TEMPORARY_ROUTING`](acd::level::TEMPORARY_ROUTING).
    ///
    /// # Errors
    ///
    /// Fails like [`Self::commands`].
    pub fn temporary_commands(
        &self,
        action: &Action,
        duration: Millis,
    ) -> Result<Vec<Command>, Rejection> {
        let Some(QueueConfig { id: queue, .. }) = self.rerouted(action)? else {
            return self.commands(action, duration);
        };
        let expected = Some(self.queues[self.find_queue(&queue)?].revision);
        let helper = action.helper().cloned();
        Ok(vec![WorkforceCommand::Reroute { queue, helper, duration, expected }.into()])
    }

    /// Returns the commands that apply `action` to the cluster. A move lasts for `duration`, and a
    /// change of routing is permanent. The commands are rejected if their agent or queue has changed
    /// since this situation.
    ///
    /// # Errors
    ///
    /// Fails if a queue does not exist, an agent is not on duty, or the result would be invalid.
    pub fn commands(&self, action: &Action, duration: Millis) -> Result<Vec<Command>, Rejection> {
        let mut commands = Vec::new();
        if let Some(config) = self.rerouted(action)? {
            let expected = Some(self.queues[self.find_queue(&config.id)?].revision);
            commands.push(ConfigCommand::PutQueue { config, expected }.into());
        }
        for agent in action.agents() {
            let at = self.on_duty(agent)?;
            let (agent, expected) = (agent.clone(), Some(self.agents[at].revision));
            commands.push(Command::Config(match action {
                Action::Move { .. } => {
                    let (queues, duration) = (self.queues_after(action, at)?, Some(duration));
                    ConfigCommand::MoveAgent { agent, queues, home_site: None, duration, expected }
                }
                _ => ConfigCommand::EndMove { agent, expected },
            }));
        }
        Ok(commands)
    }
}
