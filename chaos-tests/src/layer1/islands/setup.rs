//! Centre configuration for island runs: sites with island mode enabled, and two shared queues.

use acd::Centre;
use acd::command::{ClusterCommand, Command, ConfigCommand, Put, SiteCommand, Submission};
use acd::config::{
    AgentConfig, Assignment, Grade, QueueConfig, ReturnMode, SiteConfig, SiteOptions, WholeSite,
};
use acd::event::SiteState;
use acd::ids::{AgentId, PrincipalId, QueueId, SiteId};
use acd::roles::{Role, Roles};
use acd::site::NodeRole;
use acd::text::Label;
use acd::time::Millis;

use super::probe;
use super::scenario::Topology;

/// Time without a quorum after which a site enters island mode.
pub(super) const ISLAND_DELAY: Millis = Millis::seconds(10);

/// The queue at which customers arrive. Agents transfer them to `SERVICE`.
pub(super) const SALES: &str = "sales";
pub(super) const SERVICE: &str = "service";

pub(super) const ADMIN: &str = "olena";
const AGENTS: usize = 3;

// All IDs here are slugs, and every slug is a valid label.

pub(super) fn site(site: &str) -> SiteId {
    SiteId::new(site).expect("a slug")
}

pub(super) fn queue(id: &str) -> QueueId {
    QueueId::new(id).expect("a slug")
}

pub(super) fn principal(id: &str) -> PrincipalId {
    PrincipalId::new(id).expect("a slug")
}

fn label(text: &str) -> Label {
    Label::new(text).expect("a slug")
}

/// Returns the principal of a site's connector.
pub(super) fn connector_principal(site: &SiteId) -> PrincipalId {
    principal(&format!("edge-{site}"))
}

/// Returns a site's agents.
pub(super) fn agents(site: &SiteId) -> Vec<AgentId> {
    let id = |number| AgentId::new(&format!("agent-{site}-{number}")).expect("a slug");
    (1..=AGENTS).map(id).chain([probe::agent(site)]).collect()
}

/// Returns the cluster's initial commands, in order.
pub(super) fn initial_commands(topology: Topology, feature_level: u32) -> Vec<Submission> {
    let init = ClusterCommand::Init {
        cluster: label("test"),
        site: site(topology.nodes[0]),
        admin: principal(ADMIN),
        replay: false,
        rules: Some(feature_level),
    };
    let mut all: Vec<Command> = vec![init.into()];
    all.extend(configuration(topology));
    // `Init` has already added the first node.
    for site_name in &topology.nodes[1..] {
        all.push(SiteCommand::AddNode { site: site(site_name) }.into());
    }
    all.extend(witness_command(topology));
    all.into_iter().map(|command| Submission::new(principal(ADMIN), command)).collect()
}

/// Returns the command that makes a node the witness, if the topology has one.
pub(super) fn witness_command(topology: Topology) -> Option<Command> {
    let node = topology.nodes_at(topology.witness_site?).next()?;
    let role = NodeRole::Witness;
    Some(SiteCommand::SetNodeRole { node, role, fewer: false, expected: None }.into())
}

/// Returns the command that starts or lifts a site's drain, if `centre` does not match
/// `should_be_drained` yet. A lost site cannot be drained.
pub(super) fn drain_command(centre: &Centre, id: &str, should_be_drained: bool) -> Option<Command> {
    let (site, expected) = (site(id), None);
    let current = centre.site(&site)?;
    let command = match (current.drain.is_some(), should_be_drained) {
        (false, true) if current.state != SiteState::Lost => {
            let (deadline, expiry) = (Millis::seconds(5), Millis::minutes(60));
            SiteCommand::Drain { site, deadline, expiry, callback: false, force: false, expected }
        }
        (true, false) => SiteCommand::CancelDrain { site, expected },
        _ => return None,
    };
    Some(command.into())
}

/// Returns the commands with which the administrator configures the contact centre.
pub(super) fn configuration(topology: Topology) -> Vec<Command> {
    let mut all: Vec<Command> = Vec::new();
    for site_name in topology.sites {
        let mut config = SiteConfig::new(site(site_name), label(site_name));
        config.return_mode = ReturnMode::After(topology.return_hold);
        let options = SiteOptions { island: Some(ISLAND_DELAY), ..SiteOptions::default() };
        all.push(Put::new(WholeSite { config, options }).into());
    }
    for id in [SALES, SERVICE] {
        let config = QueueConfig {
            offer_timeout: Millis::seconds(6),
            connect_timeout: Millis::seconds(4),
            cool_down: Millis::seconds(5),
            wrap_up: Millis::seconds(3),
            ..QueueConfig::new(queue(id), label(id))
        };
        all.push(ConfigCommand::PutQueue { config, expected: None }.into());
    }
    for site_name in topology.sites.iter().copied().map(site) {
        let put = ConfigCommand::PutPrincipal {
            principal: connector_principal(&site_name),
            roles: Roles::of(&[Role::Ingress, Role::Gateway]),
            site: Some(site_name.clone()),
            expected: None,
        };
        all.push(put.into());
        let config = QueueConfig {
            offer_timeout: Millis::seconds(6),
            connect_timeout: Millis::seconds(4),
            cool_down: Millis::ZERO,
            wrap_up: Millis::ZERO,
            ..QueueConfig::new(probe::queue(&site_name), label("probe"))
        };
        all.push(ConfigCommand::PutQueue { config, expected: None }.into());
        for id in agents(&site_name) {
            let grade = Grade::new(1).expect("from 1 to 10");
            let queues = match probe::is_probe(id.as_str()) {
                true => vec![probe::queue(&site_name)],
                false => vec![queue(SALES), queue(SERVICE)],
            };
            let queues = queues.into_iter().map(|queue| Assignment { queue, grade }).collect();
            let name = label(id.as_str());
            let config = AgentConfig { queues, ..AgentConfig::new(id, name, site_name.clone()) };
            all.push(ConfigCommand::PutAgent { config, expected: None }.into());
        }
    }
    all
}
