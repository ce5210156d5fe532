//! A contact's assignment to an agent, with ids in place of table slots.

use crate::event::OfferReason;
use crate::ids::{AgentId, OfferToken, SiteId};
use crate::time::LogTime;

/// The agent who is offered or is handling a contact, and why routing selected that agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AssignedAgent {
    /// Id of the agent.
    pub agent: AgentId,
    /// The site the agent works at.
    pub site: SiteId,
    /// The fencing token of the offer that assigned the contact to the agent.
    pub token: OfferToken,
    /// The time at which the contact was offered to the agent.
    pub offered: LogTime,
    /// The routing criteria that selected the agent.
    pub reason: OfferReason,
}
