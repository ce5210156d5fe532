//! The configuration of the blended centre.

use std::collections::BTreeSet;

use acd::channel::{Channel, Channels};
use acd::command::{Command, ConfigCommand, Put, SiteCommand};
use acd::config::{
    AgentConfig, Assignment, Grade, QueueConfig, RebalancingRules, ReturnMode, SiteConfig,
    WholeQueue, WholeSettings,
};
use acd::ids::{AgentId, PrincipalId, QueueId, SiteId, TeamId};
use acd::rejection::Rejection;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::Millis;

use super::actor::Actor;
use crate::members::SITES;

pub(super) const OUTBOUND_QUEUE: &str = "outbound";
pub(super) const MAIL_QUEUE: &str = "mail";
pub(super) const SURGE_QUEUE: &str = "surge";
/// The queue without traffic, from which the surge borrows agents.
const DONOR_QUEUE: &str = "quiet";
/// The principal that acts for agents and runs the inbox.
pub(super) const GATEWAY: &str = "gateway";
/// The ingress of the surge. It has no stream, so its calls are never stranded.
pub(super) const INBOUND_INGRESS: &str = "inbound";
pub(super) const DIALLING_AGENTS: usize = 2;
/// Each queue, with its number of agents.
const STAFFING: [(&str, usize); 4] =
    [(OUTBOUND_QUEUE, DIALLING_AGENTS), (MAIL_QUEUE, 2), (SURGE_QUEUE, 1), (DONOR_QUEUE, 6)];

/// Unwraps a value that the workload has built from its own constants.
pub(super) fn valid<T>(value: Result<T, Rejection>) -> T {
    value.expect("the workload's values are valid")
}

pub(super) fn connector_name(site: &str) -> String {
    format!("pbx-{site}")
}

pub(super) fn roster() -> impl Iterator<Item = AgentConfig> {
    let seats = STAFFING.into_iter().flat_map(|(queue, count)| (0..count).map(move |n| (queue, n)));
    seats.zip(SITES.into_iter().cycle()).map(|((queue, number), site)| {
        let name = format!("{queue}-{number}");
        let (id, name) = (valid(AgentId::new(&name)), valid(Label::new(&name)));
        let served = Assignment { queue: valid(QueueId::new(queue)), grade: valid(Grade::new(1)) };
        AgentConfig { queues: vec![served], ..AgentConfig::new(id, name, valid(SiteId::new(site))) }
    })
}

/// Returns the members of the team that the leader may move: all donors but one.
pub(super) fn movable_agents() -> BTreeSet<AgentId> {
    let donors = roster().filter(|agent| agent.queues[0].queue.as_str() == DONOR_QUEUE);
    donors.skip(1).map(|agent| agent.id).collect()
}

pub(super) fn rebalancing_rules() -> RebalancingRules {
    let (teams, stay_min) = (vec![valid(TeamId::new("flexible"))], Millis::minutes(1));
    RebalancingRules { automatic: true, teams, agents_max: 4, stay_min, donor_floor: None }
}

fn commands() -> Result<Vec<Command>, Rejection> {
    let grant = |name: &str, roles: &[Role], site| -> Result<Command, Rejection> {
        let (principal, roles) = (PrincipalId::new(name)?, Roles::of(roles));
        Ok(ConfigCommand::PutPrincipal { principal, roles, site, expected: None }.into())
    };
    let mut settings = WholeSettings::default();
    settings.options.rebalancing = Some(rebalancing_rules());
    let mut all = vec![
        Put::replacing(settings).into(),
        grant(GATEWAY, &[Role::Gateway], None)?,
        grant(INBOUND_INGRESS, &[Role::Ingress], Some(SiteId::new(SITES[0])?))?,
    ];
    for name in SITES {
        let site = SiteId::new(name)?;
        let mut config = SiteConfig::new(site.clone(), Label::new(name)?);
        config.return_mode = ReturnMode::After(Millis(1_500));
        all.push(SiteCommand::Put { config, expected: None }.into());
        all.push(grant(&connector_name(name), &[Role::Ingress, Role::Gateway], Some(site))?);
    }
    for (queue, _) in STAFFING {
        let mut config = QueueConfig::new(QueueId::new(queue)?, Label::new(queue)?);
        (config.wrap_up, config.cool_down) = (Millis::ZERO, Millis::seconds(2));
        config.target.within = Millis::seconds(5);
        if queue == MAIL_QUEUE {
            config.channels = Channels::of(&[Channel::Email]);
            config.target.within = Millis::minutes(10);
        }
        let mut whole = WholeQueue::from(config);
        whole.options.pick = queue == MAIL_QUEUE;
        all.push(Put::replacing(whole).into());
    }
    all.extend(
        roster().map(|config| Command::from(ConfigCommand::PutAgent { config, expected: None })),
    );
    for agent in movable_agents() {
        let teams = rebalancing_rules().teams;
        all.push(ConfigCommand::PutTeams { agent, teams, expected: None }.into());
    }
    Ok(all)
}

pub(super) async fn configure(mut administrator: Actor<'_>) {
    administrator.read(|_| ()).await;
    for command in valid(commands()) {
        administrator.administer(command).await;
    }
}
