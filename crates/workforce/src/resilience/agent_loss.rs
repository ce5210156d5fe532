//! The effect of a failure on agents.

use acd::channel::Medium;
use acd::config::AgentConfig;
use acd::ids::SiteId;

/// What a failure does to agents. Failures with the same effect share their simulations.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AgentLoss {
    None,
    /// A site's agents log in at another site, where routing counts them below feature level 7.
    Sessions {
        from: SiteId,
        to: SiteId,
    },
    /// A site's agents take no calls.
    Phones(SiteId),
    /// The agents of these sites are gone.
    Agents(Vec<SiteId>),
}

impl AgentLoss {
    /// Returns an agent as routing sees it after the loss, or `None` if it takes no contacts.
    pub fn apply(&self, agent: &AgentConfig) -> Option<AgentConfig> {
        let mut agent = agent.clone();
        match self {
            Self::Sessions { from, to } if agent.home_site == *from => agent.home_site = to.clone(),
            Self::Phones(site) if agent.home_site == *site => {
                agent.capacity.max[Medium::Voice.index()] = 0;
            }
            Self::Agents(sites) if sites.contains(&agent.home_site) => return None,
            _ => {}
        }
        agent.capacity.max.iter().any(|count| *count > 0).then_some(agent)
    }
}
