//! Agent filters, shared by the commands that list and change agents.

use acd::ids::{QueueId, SiteId, SkillId};
use clap::{Args, ValueEnum};
use proto::api::v1 as api;

use crate::options::values::{parse_queue, parse_site, parse_skill};

/// Agent filter.
#[derive(Debug, Args)]
pub struct AgentFilter {
    /// Only agents currently serving this queue.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
    pub queue: Option<QueueId>,
    /// Only agents logged in at this site, and offline agents whose home site it is.
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub site: Option<SiteId>,
    /// Only agents in this state.
    #[arg(long, alias = "state", value_enum)]
    pub presence: Option<PresenceArg>,
    /// Only agents with this skill, at any level.
    #[arg(long, value_name = "SKILL", value_parser = parse_skill)]
    pub skill: Option<SkillId>,
}

impl AgentFilter {
    /// Returns a list request with these filters set.
    pub(crate) fn request(&self) -> api::ListAgentsRequest {
        api::ListAgentsRequest {
            queue: self.queue.as_ref().map(|id| id.as_str().to_owned()),
            site: self.site.as_ref().map(|id| id.as_str().to_owned()),
            presence: self.presence.map(|presence| presence.keyword().to_owned()),
            skill: self.skill.as_ref().map(|id| id.as_str().to_owned()),
            ..api::ListAgentsRequest::default()
        }
    }
}

/// Agent presence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum PresenceArg {
    /// Not logged in.
    Offline,
    /// Can be offered contacts.
    Ready,
    /// Cannot be offered contacts.
    NotReady,
    /// Session lost.
    Unreachable,
}

impl PresenceArg {
    pub(crate) fn keyword(self) -> &'static str {
        match self {
            Self::Offline => "offline",
            Self::Ready => "ready",
            Self::NotReady => "not-ready",
            Self::Unreachable => "unreachable",
        }
    }
}
