//! The roster: creating, updating, deleting and moving agents.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::agent::{Agent, Presence, TemporaryMove};
use crate::apply::configuration::objects::{check_revision, check_table_capacity};
use crate::apply::{Outcome, unknown_object};
use crate::config::agent::{check_unique, limit, normalise_teams};
use crate::config::queue::check_timeout;
use crate::config::{AgentConfig, Assignment};
use crate::event::{AgentEvent, ObjectKind};
use crate::ids::{AgentId, PrincipalId, QueueId, Revision, SiteId, TeamId};
use crate::limits;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::Millis;

impl Centre {
    pub(crate) fn put_agent(&mut self, config: AgentConfig, expected: Option<Revision>) -> Outcome {
        let id = config.id.clone();
        let slot = self.configure_agent(config, expected)?;
        let revision = self.agents.get(slot).revision;
        self.emit_revised(ObjectKind::Agent, id.as_str(), revision)
    }

    /// Creates or updates an agent's roster entry. The calling function must emit the event for the
    /// new revision.
    pub(crate) fn configure_agent(
        &mut self,
        config: AgentConfig,
        expected: Option<Revision>,
    ) -> Result<Slot<Agent>, Rejection> {
        let mut config = config.normalise()?;
        // Intern the ids so that the whole roster shares the strings.
        config.home_site = self.sites.get(self.find_site(&config.home_site)?).id().clone();
        for (skill, _) in &mut config.skills {
            let existing = self.skills.by_key(skill.as_str());
            *skill = existing.ok_or_else(|| unknown_object("skill", skill.as_str()))?.id.clone();
        }
        self.check_assignments(&mut config.queues)?;
        let id = config.id.as_str();
        match self.agents.find(id) {
            Some(slot) => {
                check_revision(id, expected, Some(self.agents.get(slot).revision))?;
                self.agents.get_mut(slot).set_config(config, &mut self.profiles);
                self.update_work_site(slot);
                Ok(slot)
            }
            None => {
                check_revision(id, expected, None)?;
                check_table_capacity(&self.agents, "agents", limits::AGENTS_MAX)?;
                let seq = self.next_seq();
                let agent = Agent::new(config, &mut self.profiles, seq, self.clocks.now);
                Ok(self.agents.insert(agent))
            }
        }
    }

    pub(crate) fn put_teams(
        &mut self,
        id: &AgentId,
        teams: Vec<TeamId>,
        expected: Option<Revision>,
    ) -> Outcome {
        let slot = self.find_agent(id)?;
        check_revision(id.as_str(), expected, Some(self.agents.get(slot).revision))?;
        let teams = normalise_teams(teams)?;
        let agent = self.agents.get_mut(slot);
        agent.teams = teams;
        agent.revision.0 += 1;
        let revision = agent.revision;
        self.emit_revised(ObjectKind::Agent, id.as_str(), revision)
    }

    /// Checks that the queues in an agent's assignments exist, and replaces their ids with the
    /// shared (interned) copies.
    fn check_assignments(&self, queues: &mut [Assignment]) -> Result<(), Rejection> {
        for assignment in queues {
            let slot = self.find_queue(&assignment.queue)?;
            assignment.queue = self.queues.get(slot).id().clone();
        }
        Ok(())
    }

    pub(crate) fn delete_agent(&mut self, id: &AgentId, expected: Option<Revision>) -> Outcome {
        let slot = self.find_agent(id)?;
        let agent = self.agents.get(slot);
        check_revision(id.as_str(), expected, Some(agent.revision))?;
        if agent.presence != Presence::Offline || agent.is_busy() {
            return Err(Rejection::AgentBusy { agent: id.as_str().into() });
        }
        if let Some(phone) = self.agents.remove(slot).effective_phone() {
            self.phones.remove(phone, slot);
        }
        if let Ok(principal) = PrincipalId::new(id.as_str()) {
            self.invalidate_if_roleless(&principal);
        }
        self.emit_deleted(ObjectKind::Agent, id.as_str())
    }

    pub(crate) fn move_agent(
        &mut self,
        id: &AgentId,
        mut queues: Vec<Assignment>,
        home_site: Option<SiteId>,
        duration: Option<Millis>,
        expected: Option<Revision>,
    ) -> Outcome {
        let slot = self.find_agent(id)?;
        check_revision(id.as_str(), expected, Some(self.agents.get(slot).revision))?;
        queues.sort();
        limit("queues of an agent", queues.len(), limits::QUEUES_PER_AGENT_MAX)?;
        check_unique("queue", queues.iter().map(|a| a.queue.as_str()))?;
        self.check_assignments(&mut queues)?;
        if let Some(site) = &home_site {
            self.find_site(site)?;
        }
        let until = match duration {
            Some(duration) => {
                check_timeout(duration)?;
                Some(self.clocks.now.plus(duration))
            }
            None => None,
        };
        let agent = self.agents.get_mut(slot);
        match until {
            Some(until) => {
                let home_site = home_site.unwrap_or_else(|| agent.home_site().clone());
                agent.moved = Some(Box::new(TemporaryMove { queues, home_site, until }));
                agent.revision.0 += 1;
            }
            None => {
                let mut config = agent.config.to_config();
                config.queues = queues;
                config.home_site = home_site.unwrap_or(config.home_site);
                agent.set_config(config, &mut self.profiles);
                agent.moved = None;
            }
        }
        let revision = agent.revision;
        self.emit_agent_event(slot, AgentEvent::Moved { until });
        self.update_work_site(slot);
        self.emit_revised(ObjectKind::Agent, id.as_str(), revision)
    }

    pub(crate) fn end_move_now(&mut self, id: &AgentId, expected: Option<Revision>) -> Outcome {
        let slot = self.find_agent(id)?;
        check_revision(id.as_str(), expected, Some(self.agents.get(slot).revision))?;
        if self.agents.get(slot).moved.is_none() {
            return Err(Rejection::InvalidConfig { what: "the agent is not moved for a while" });
        }
        self.end_move(slot);
        Ok(Reply::Revised { revision: self.agents.get(slot).revision })
    }

    /// Ends an agent's temporary move, returning the agent to the queues in their roster entry.
    pub(crate) fn end_move(&mut self, slot: Slot<Agent>) {
        let agent = self.agents.get_mut(slot);
        if agent.moved.take().is_none() {
            return;
        }
        agent.revision.0 += 1;
        let (id, revision) = (agent.id().clone(), agent.revision);
        self.emit_agent_event(slot, AgentEvent::MoveEnded);
        self.update_work_site(slot);
        self.emit_revision(ObjectKind::Agent, id.as_str(), revision);
    }

    /// Reassigns an agent from deleted queue `from` to its successor `to`. An agent who served both
    /// keeps the better of their two grades (priorities for the queue).
    pub(crate) fn replace_assignment(&mut self, slot: Slot<Agent>, from: &QueueId, to: &QueueId) {
        let agent = self.agents.get(slot);
        let serves = |queues: &[Assignment]| queues.iter().any(|a| a.queue == *from);
        let moved = agent.moved.as_ref().is_some_and(|m| serves(&m.queues));
        if !moved && !serves(&agent.config.profile.queues) {
            return;
        }
        let agent = self.agents.get_mut(slot);
        if let Some(moved) = &mut agent.moved {
            moved.queues = redirect(&moved.queues, from, to);
        }
        let mut config = agent.config.to_config();
        config.queues = redirect(&config.queues, from, to);
        agent.set_config(config, &mut self.profiles);
        let (id, revision) = (agent.id().clone(), agent.revision);
        self.reclassify(slot);
        self.emit_revision(ObjectKind::Agent, id.as_str(), revision);
    }
}

fn redirect(queues: &[Assignment], from: &QueueId, to: &QueueId) -> Vec<Assignment> {
    let renamed = queues.iter().map(|a| {
        let queue = if a.queue == *from { to } else { &a.queue };
        Assignment { queue: queue.clone(), grade: a.grade }
    });
    let mut renamed: Vec<Assignment> = renamed.collect();
    // Sorted by queue, then grade, so deduplication keeps the better grade.
    renamed.sort();
    renamed.dedup_by(|b, a| a.queue == b.queue);
    renamed
}
