//! In-memory roster entries.
//!
//! Agents with the same queues, skills and capacity share one profile, so 100,000 agents take
//! little more memory than their names.

use alloc::{boxed::Box, collections::BTreeSet, sync::Arc, vec::Vec};
use core::fmt;
use core::ops::Deref;

use once_cell::race::OnceBox;

use crate::config::{AgentConfig, Assignment, Capacity, SkillLevel};
use crate::ids::{AgentId, SiteId, SkillId};
use crate::text::Label;

/// The skills, queues and capacity shared by identically configured agents.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Profile {
    pub(crate) skills: Vec<(SkillId, SkillLevel)>,
    pub(crate) queues: Vec<Assignment>,
    pub(crate) capacity: Capacity,
}

/// An interning pool of agent profiles (skills, queues and capacity), through which identically
/// configured agents share memory. Local to each replica; may contain unused profiles.
#[derive(Clone, Default)]
pub(crate) struct Profiles {
    known: BTreeSet<Arc<Profile>>,
    /// Number of interned profiles at which the unused ones are pruned.
    prune_at: usize,
}

impl Profiles {
    /// Minimum size of the pool of interned agent profiles at which unused ones are pruned.
    const PRUNE_SIZE_MIN: usize = 64;

    fn intern(&mut self, profile: Profile) -> Arc<Profile> {
        if let Some(existing) = self.known.get(&profile) {
            return existing.clone();
        }
        if self.known.len() >= self.prune_at {
            self.known.retain(|profile| Arc::strong_count(profile) > 1);
            self.prune_at = (2 * self.known.len()).max(Self::PRUNE_SIZE_MIN);
        }
        let profile = Arc::new(profile);
        self.known.insert(profile.clone());
        profile
    }
}

/// An agent's configuration in compact form, with skills, queues and capacity shared between
/// identically configured agents.
///
/// Dereferences to the full [`AgentConfig`], which is built on first use and then cached. Code that
/// reads many agents should call [`queues`](crate::agent::Agent::queues),
/// [`skills`](crate::agent::Agent::skills) and similar accessors instead.
pub struct RosterEntry {
    pub(crate) id: AgentId,
    pub(crate) name: Label,
    pub(crate) home_site: SiteId,
    pub(crate) profile: Arc<Profile>,
    config: OnceBox<AgentConfig>,
}

impl RosterEntry {
    pub(crate) fn new(config: AgentConfig, profiles: &mut Profiles) -> Self {
        let AgentConfig { id, name, home_site, skills, queues, capacity } = config;
        let profile = profiles.intern(Profile { skills, queues, capacity });
        Self { id, name, home_site, profile, config: OnceBox::new() }
    }

    /// Builds the agent's full configuration from this compact entry.
    pub fn to_config(&self) -> AgentConfig {
        let Profile { skills, queues, capacity } = &*self.profile;
        AgentConfig {
            id: self.id.clone(),
            name: self.name.clone(),
            home_site: self.home_site.clone(),
            skills: skills.clone(),
            queues: queues.clone(),
            capacity: *capacity,
        }
    }
}

impl Deref for RosterEntry {
    type Target = AgentConfig;

    fn deref(&self) -> &AgentConfig {
        self.config.get_or_init(|| Box::new(self.to_config()))
    }
}

impl AsRef<AgentConfig> for RosterEntry {
    fn as_ref(&self) -> &AgentConfig {
        self
    }
}

impl Clone for RosterEntry {
    fn clone(&self) -> Self {
        Self {
            id: self.id.clone(),
            name: self.name.clone(),
            home_site: self.home_site.clone(),
            profile: self.profile.clone(),
            config: OnceBox::new(),
        }
    }
}

impl fmt::Debug for RosterEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_config().fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;
    use crate::config::Grade;
    use crate::ids::QueueId;

    fn entry(profiles: &mut Profiles, number: u32, grade: u32) -> RosterEntry {
        let queue = QueueId::new("billing").unwrap();
        let queues = alloc::vec![Assignment { queue, grade: Grade::new(grade).unwrap() }];
        let id = AgentId::new(&format!("agent-{number}")).unwrap();
        let (name, home) = (Label::new("Anna").unwrap(), SiteId::new("kyiv").unwrap());
        RosterEntry::new(AgentConfig { queues, ..AgentConfig::new(id, name, home) }, profiles)
    }

    #[test]
    fn equal_agents_share_profile_and_keep_their_config() {
        let mut profiles = Profiles::default();
        let (one, two, other) =
            (entry(&mut profiles, 1, 5), entry(&mut profiles, 2, 5), entry(&mut profiles, 3, 6));
        assert!(Arc::ptr_eq(&one.profile, &two.profile));
        assert!(!Arc::ptr_eq(&one.profile, &other.profile));
        let config: &AgentConfig = &two;
        assert_eq!((config.id.as_str(), config.queues[0].grade.get()), ("agent-2", 5));
        assert_eq!(*config, two.to_config());
    }

    #[test]
    fn unused_profiles_are_dropped() {
        let mut profiles = Profiles::default();
        let retained = entry(&mut profiles, 0, 10);
        for number in 0..10_000 {
            // Vary the capacity so that every profile is distinct.
            let mut config = retained.to_config();
            config.capacity.max = [number as u8, (number >> 8) as u8, 0, 1];
            drop(RosterEntry::new(config, &mut profiles));
        }
        assert!(profiles.known.len() <= 2 * Profiles::PRUNE_SIZE_MIN, "{}", profiles.known.len());
        assert!(Arc::ptr_eq(&entry(&mut profiles, 1, 10).profile, &retained.profile));
    }
}
