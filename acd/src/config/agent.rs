//! The roster entry of an agent.

use alloc::vec::Vec;

use crate::channel::{Media, Medium};
use crate::ids::{AgentId, QueueId, SiteId, SkillId, TeamId};
use crate::limits;
use crate::rejection::Rejection;
use crate::text::Label;

/// Proficiency in a skill, from 1 to 10 (best).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SkillLevel(u8);

impl SkillLevel {
    /// Creates a skill level. Returns [`Rejection::OutOfRange`] unless it is from 1 to 10.
    pub fn new(level: u32) -> Result<Self, Rejection> {
        in_range("skill level", level, 1, 10).map(Self)
    }

    /// Returns the skill level as a number from 1 to 10 (best).
    pub fn get(self) -> u8 {
        self.0
    }
}

/// An agent's routing priority for a queue, from 1 (first) to 10.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Grade(u8);

impl Grade {
    /// The grade that ranks before all others.
    pub(crate) const FIRST: Self = Self(1);

    /// The grade given to a contact's preferred agent who does not serve the contact's queue. It
    /// ranks after all configurable grades.
    #[doc(alias = "PREFERRED")]
    pub const NAMED: Self = Self(11);

    /// Creates a grade, an agent's routing priority for a queue. Returns [`Rejection::OutOfRange`]
    /// unless it is from 1 to 10.
    pub fn new(grade: u32) -> Result<Self, Rejection> {
        in_range("grade", grade, 1, 10).map(Self)
    }

    /// Returns the agent's routing priority as a number. Agents with lower numbers are offered
    /// contacts first.
    pub fn get(self) -> u8 {
        self.0
    }
}

/// Converts `value` to `u8`, rejecting it unless it is within `min..=max`.
pub(crate) fn in_range(
    what: &'static str,
    value: u32,
    min: u32,
    max: u32,
) -> Result<u8, Rejection> {
    match u8::try_from(value) {
        Ok(small) if (min..=max).contains(&value) => Ok(small),
        _ => Err(Rejection::OutOfRange {
            what,
            value: u64::from(value),
            min: u64::from(min),
            max: u64::from(max),
        }),
    }
}

/// An agent's assignment to a queue.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Assignment {
    /// The queue that the agent serves.
    pub queue: QueueId,
    /// The agent's routing priority for the queue, from 1 (first) to 10.
    pub grade: Grade,
}

/// An agent's limits on concurrent contacts, and which media may interrupt which.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Capacity {
    /// The maximum number of concurrent contacts per medium. 0 disables the medium.
    pub max: [u8; Medium::COUNT],
    /// For each medium, the other media that may be offered while a contact of that medium is being
    /// handled.
    pub interruptible_by: [Media; Medium::COUNT],
}

impl Default for Capacity {
    /// Returns limits of 1 call, 3 chats, 5 e-mails and 3 messages. Calls and chats may interrupt
    /// e-mails and messages.
    fn default() -> Self {
        let live = Media::of(&[Medium::Voice, Medium::Chat]);
        Self {
            max: [1, 3, 5, 3],
            interruptible_by: [
                Media::NONE,
                Media::NONE,
                live.with(Medium::Message),
                live.with(Medium::Email),
            ],
        }
    }
}

impl Capacity {
    /// Returns whether an agent may take another contact of `medium`. `load` is the number of
    /// contacts that the agent already has in each medium.
    pub fn allows(&self, medium: Medium, load: &[u8; Medium::COUNT]) -> bool {
        load[medium.index()] < self.max[medium.index()]
            && Medium::ALL.into_iter().all(|busy| {
                busy == medium
                    || load[busy.index()] == 0
                    || self.interruptible_by[busy.index()].contains(medium)
            })
    }
}

/// Roster entry of an agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgentConfig {
    /// The agent's id, which is also the principal that the agent logs in as.
    pub id: AgentId,
    /// The agent's display name.
    pub name: Label,
    /// The site to which the agent belongs in reports. For routing, the agent works at the site of
    /// the node that hosts their session.
    pub home_site: SiteId,
    /// The agent's skills with their levels, sorted by skill id and without duplicates.
    pub skills: Vec<(SkillId, SkillLevel)>,
    /// The queues that the agent serves, sorted by queue id and without duplicates.
    pub queues: Vec<Assignment>,
    /// How many contacts of each medium the agent may handle at once.
    pub capacity: Capacity,
}

impl AgentConfig {
    /// Creates a roster entry for an agent with no skills or queues and the default capacity.
    pub fn new(id: AgentId, name: Label, home_site: SiteId) -> Self {
        let (skills, queues, capacity) = (Vec::new(), Vec::new(), Capacity::default());
        Self { id, name, home_site, skills, queues, capacity }
    }

    /// Sorts the agent's skills and queues, and validates the id, list lengths and capacity.
    /// References to other configuration objects are not checked.
    pub fn normalise(mut self) -> Result<Self, Rejection> {
        if self.id.as_str().starts_with("node-") {
            return Err(Rejection::ReservedName { name: self.id.as_str().into() });
        }
        self.skills.sort();
        self.queues.sort();
        // Saves memory across up to 100,000 agents.
        self.skills.shrink_to_fit();
        self.queues.shrink_to_fit();
        limit("skills of an agent", self.skills.len(), limits::SKILLS_PER_AGENT_MAX)?;
        limit("queues of an agent", self.queues.len(), limits::QUEUES_PER_AGENT_MAX)?;
        check_unique("skill", self.skills.iter().map(|(id, _)| id.as_str()))?;
        check_unique("queue", self.queues.iter().map(|a| a.queue.as_str()))?;
        for max in self.capacity.max {
            let most = u32::from(limits::CAPACITY_PER_CHANNEL_MAX);
            in_range("capacity", u32::from(max), 0, most)?;
        }
        Ok(self)
    }
}

/// Sorts and validates an agent's teams.
///
/// # Errors
///
/// Fails if there are too many teams or a duplicate.
pub fn normalise_teams(mut teams: Vec<TeamId>) -> Result<Vec<TeamId>, Rejection> {
    limit("teams of an agent", teams.len(), limits::TEAMS_PER_AGENT_MAX)?;
    teams.sort();
    check_unique("team", teams.iter().map(TeamId::as_str))?;
    teams.shrink_to_fit();
    Ok(teams)
}

/// Returns `Rejection::LimitReached` if `count` exceeds `max`. `what` names the counted items in
/// the error message.
pub(crate) fn limit(what: &'static str, count: usize, max: usize) -> Result<(), Rejection> {
    if count > max { Err(Rejection::LimitReached { what, max: max as u64 }) } else { Ok(()) }
}

/// Returns an error if a sorted list of ids contains a duplicate. `what` names the kind of id in
/// the error message.
pub(crate) fn check_unique<'a>(
    what: &'static str,
    sorted: impl Iterator<Item = &'a str>,
) -> Result<(), Rejection> {
    let mut previous = None;
    for id in sorted {
        if previous == Some(id) {
            return Err(Rejection::NamedTwice { what, id: id.into() });
        }
        previous = Some(id);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn by_default_calls_interrupt_email_but_not_chat() {
        let c = Capacity::default();
        assert!(c.allows(Medium::Voice, &[0, 0, 5, 0]));
        assert!(!c.allows(Medium::Voice, &[0, 1, 0, 0]));
        assert!(!c.allows(Medium::Voice, &[1, 0, 0, 0]));
        assert!(!c.allows(Medium::Email, &[1, 0, 0, 0]));
        assert!(c.allows(Medium::Chat, &[0, 2, 0, 0]));
        assert!(!c.allows(Medium::Chat, &[0, 3, 0, 0]));
    }
}
