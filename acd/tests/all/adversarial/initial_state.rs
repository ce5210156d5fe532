//! The initial state of each sequence: three sites with four nodes, four queues and eight agents,
//! most of them ready.

use acd::command::{
    AgentCommand, ClusterCommand, Command, ConfigCommand, ContactCommand, SiteCommand, Submission,
};
use acd::ids::NodeId;
use acd::roles::{Role, Roles};
use acd::time::LogTime;
pub use test_support::{MORNING_MS, principal};

use super::configs::{self, AGENTS, QUEUES, SITES, SKILLS};
use super::driver::Driver;
use super::rng::TestRng;

pub const OPERATOR: &str = "olena";
pub const GATEWAY: &str = "desk";
pub const LISTENER: &str = "ivan";

pub fn by(who: &str, command: impl Into<Command>) -> Submission {
    Submission::new(principal(who), command.into())
}

/// Returns the principal name of the test ingress at `site`, such as `edge-kyiv`.
pub fn ingress_name(site: &str) -> String {
    format!("edge-{site}")
}

pub fn grant(who: &str, roles: &[Role], site: Option<&str>) -> Submission {
    let command = ConfigCommand::PutPrincipal {
        principal: principal(who),
        roles: Roles::of(roles),
        site: site.map(configs::site),
        expected: None,
    };
    by(OPERATOR, command)
}

pub fn found(rng: &mut TestRng) -> Result<Driver, String> {
    let mut world = Driver::new(LogTime(MORNING_MS));
    world.pace = *rng.of(&[50, 300, 1_500]);
    let replay = rng.percent(12);
    let init = ClusterCommand::Init {
        cluster: configs::label("test"),
        site: configs::site("kyiv"),
        admin: principal(OPERATOR),
        replay,
        rules: *rng.of(&[None, Some(2), Some(3), Some(4), Some(5), Some(6), Some(7)]),
    };
    world.apply_entry(vec![by("node-1", ClusterCommand::Tick)])?;
    world.apply_entry(vec![by("anybody", init)])?;
    if replay {
        let to = LogTime(MORNING_MS);
        world.apply_entry(vec![by("node-1", ClusterCommand::AdvanceTo { to })])?;
    }
    let mut all = vec![grant(GATEWAY, &[Role::Gateway], None)];
    // Rejected before feature level 3.
    all.push(grant(LISTENER, &[Role::Listener], None));
    for site in SITES {
        let config = configs::site_config(rng, site);
        all.push(by(OPERATOR, SiteCommand::Put { config, expected: None }));
        all.push(by(OPERATOR, SiteCommand::AddNode { site: configs::site(site) }));
        // Some ingresses are connectors, which ring phones.
        let roles =
            if rng.percent(60) { vec![Role::Ingress, Role::Gateway] } else { vec![Role::Ingress] };
        all.push(grant(&ingress_name(site), &roles, Some(site)));
    }
    for skill in SKILLS {
        let (id, name) = (configs::skill(skill), configs::label(skill));
        all.push(by(OPERATOR, ConfigCommand::PutSkill { skill: id, name, expected: None }));
    }
    for (number, queue) in QUEUES.iter().enumerate() {
        let config = configs::queue_config(rng, queue, |q| QUEUES[..number].contains(&q));
        all.push(by(OPERATOR, ConfigCommand::PutQueue { config, expected: None }));
    }
    let settings = configs::settings(rng, LogTime(MORNING_MS));
    all.push(by(OPERATOR, ConfigCommand::PutSettings { settings, expected: None }));
    let alike = *rng.of(&[20, 50, 100]);
    for agent in AGENTS {
        let config = configs::agent_config(rng, agent, alike);
        all.push(by(OPERATOR, ConfigCommand::PutAgent { config, expected: None }));
    }
    for site in SITES {
        let node = NodeId(1 + rng.below(4));
        let ingress = principal(&ingress_name(site));
        all.push(by(&ingress_name(site), ContactCommand::Attach { ingress, node }));
    }
    for submission in all {
        world.timestamp.0 += rng.below(50);
        world.apply_entry(vec![submission])?;
    }
    let mut on_duty = Vec::new();
    for agent in AGENTS.iter().filter(|_| rng.percent(85)).copied().collect::<Vec<_>>() {
        let node = NodeId(1 + rng.below(4));
        on_duty.push(by(agent, AgentCommand::LogIn { agent: configs::agent(agent), node }));
        on_duty.push(by(OPERATOR, AgentCommand::SetReady { agent: configs::agent(agent) }));
    }
    world.apply_entry(on_duty)?;
    Ok(world)
}
