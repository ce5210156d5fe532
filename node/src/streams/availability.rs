//! The session section `availability`: what keeps offers from the agent, and where the session
//! should move.

use std::hash::{DefaultHasher, Hash, Hasher};

use acd::Centre;
use acd::agent::{Agent, OfferBlock};
use acd::event::{AgentEvent, Event, ObjectKind};
use acd::ids::AgentId;
use acd::level;
use acd::site::NodeRole;
use prost::Message;
use proto::api::v1 as api;

use super::SessionSection;

/// The section's declaration. Selecting a phone emits no event, so the session itself then has its
/// sections recomputed.
pub(crate) const AVAILABILITY: SessionSection = SessionSection {
    name: "availability",
    encode,
    revision: hash_site_states,
    affected_agent,
    follows_work: false,
};

pub(crate) fn offer_block_to_wire(block: OfferBlock<'_>) -> api::OfferBlock {
    api::OfferBlock {
        cause: block.cause.word().to_owned(),
        site: block.site.map(ToString::to_string),
        total: block.is_total,
    }
}

fn encode(centre: &Centre, agent: &Agent) -> Vec<u8> {
    let Some(session) = agent.session else { return Vec::new() };
    let tables = centre.tables();
    let is_at_work_site = centre.node(session.node).is_some_and(|node| node.site == session.site);
    let must_move =
        centre.version() >= level::WORK_SITES && tables.site(session.host).drain.is_some();
    let section = api::Availability {
        block: centre.offer_block(agent).map(offer_block_to_wire),
        work_site: (!is_at_work_site).then(|| tables.site(session.site).id().to_string()),
        move_to: if must_move { hosting_sites(centre) } else { Vec::new() },
    };
    section.encode_to_vec()
}

/// Returns the sites in service that have a node that accepts sessions, sorted by id.
fn hosting_sites(centre: &Centre) -> Vec<String> {
    let hosts = centre.members().filter(|(node, _)| {
        node.role != NodeRole::Witness
            && !node.leaving
            && centre.tables().site(node.site).state.takes_offers()
    });
    let mut sites: Vec<_> = hosts.map(|(_, site)| site.to_string()).collect();
    sites.sort();
    sites.dedup();
    sites
}

/// Hashes everything apart from the agent on which the section depends.
fn hash_site_states(centre: &Centre) -> u64 {
    let mut hasher = DefaultHasher::new();
    (centre.version(), centre.members_revision().0).hash(&mut hasher);
    for site in centre.tables().sites() {
        let drain = site.drain.map(|drain| drain.off_duty);
        (std::mem::discriminant(&site.state), site.silent, drain).hash(&mut hasher);
    }
    hasher.finish()
}

fn affected_agent(event: &Event) -> Option<AgentId> {
    use AgentEvent::{MediumClosed, MediumOpened, MoveEnded, Moved};
    match event {
        Event::Config { kind: ObjectKind::Agent, id, .. } => AgentId::new(id).ok(),
        Event::Agent {
            agent,
            what: Moved { .. } | MoveEnded | MediumClosed { .. } | MediumOpened { .. },
        } => Some(agent.clone()),
        _ => None,
    }
}
