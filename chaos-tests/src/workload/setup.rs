//! The workload's centre configuration: queues with different rules, and agents at every site.

use acd::channel::{Channel, Channels};
use acd::command::{AgentCommand, Command, ConfigCommand, SiteCommand};
use acd::config::{
    AgentConfig, Assignment, CallbackRules, Capacity, Grade, HeadStart, Overflow, Phone, PhoneName,
    Priority, QueueConfig, Requirement, Requirements, ReturnMode, Settings, SiteConfig, SitePolicy,
    SkillLevel, Step, Strategy,
};
use acd::ids::{AgentId, ContactId, PrincipalId, QueueId, SiteId, SkillId};
use acd::rejection::Rejection;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::Millis;
use openraft_rt::AsyncRuntime;

use super::client::Client;
use super::rng::SplitMix64;
use super::{Plan, Transport};
use crate::history::Outcome;

const AGENTS_PER_SITE: usize = 3;
/// Number of distinct customers who call repeatedly during a run.
const REPEAT_CUSTOMERS: u64 = 8;
/// ID of the principal that plays back call recordings.
pub(super) const RECORDING_LISTENER: &str = "listener";

/// An agent's configuration, with the index of the node to which the agent first connects.
pub(super) struct AgentPlacement {
    pub(super) config: AgentConfig,
    pub(super) node: usize,
}

/// Returns the plan's distinct sites, each with the index of its first node.
pub(super) fn sites(plan: &Plan) -> Vec<(SiteId, usize)> {
    let mut sites: Vec<(SiteId, usize)> = Vec::new();
    for (at, (_, site)) in plan.nodes.iter().enumerate() {
        if sites.iter().all(|(listed, _)| listed != site) {
            sites.push((site.clone(), at));
        }
    }
    sites
}

pub(super) fn agents(plan: &Plan) -> Vec<AgentPlacement> {
    let mut desks = Vec::new();
    for (site, node) in sites(plan) {
        for number in 0..AGENTS_PER_SITE {
            // Cannot fail: the configuration consists of constants in this file.
            let config = agent(&site, number).expect("the roster is well formed");
            desks.push(AgentPlacement { config, node });
        }
    }
    desks
}

fn agent(site: &SiteId, number: usize) -> Result<AgentConfig, Rejection> {
    let assigned = |queue: &str, grade: u32| -> Result<Assignment, Rejection> {
        Ok(Assignment { queue: QueueId::new(queue)?, grade: Grade::new(grade)? })
    };
    let queues = match number {
        0 => vec![assigned("sales", 1)?, assigned("vip", 1)?, assigned("mail", 3)?],
        1 => vec![assigned("service", 1)?, assigned("sales", 2)?, assigned("mail", 3)?],
        _ => vec![assigned("service", 1)?, assigned("vip", 2)?, assigned("mail", 1)?],
    };
    let level = SkillLevel::new(3 + 3 * u32::try_from(number).unwrap_or(0))?;
    let skills = vec![(SkillId::new("ukrainian")?, level)];
    let id = format!("agent-{site}-{number}");
    Ok(AgentConfig {
        id: AgentId::new(&id)?,
        name: Label::new(&id)?,
        home_site: site.clone(),
        skills,
        queues,
        capacity: Capacity::default(),
    })
}

/// Returns an agent's desk phone.
pub(super) fn desk_phone(agent: &AgentConfig) -> Phone {
    // Cannot fail: every slug is a valid phone name.
    let name = PhoneName::new(agent.id.as_str()).expect("an agent's name is a slug");
    Phone { name, site: agent.home_site.clone() }
}

/// Returns the phone number of a random repeat customer.
pub(super) fn repeat_customer_number(rng: &mut SplitMix64) -> String {
    format!("+38044100000{}", rng.below(REPEAT_CUSTOMERS))
}

/// Returns a random customer's phone number. Most customers call only once, because a customer who
/// is always on a call is never called back.
pub(super) fn random_customer_number(rng: &mut SplitMix64) -> String {
    match rng.percent(35) {
        true => repeat_customer_number(rng),
        false => format!("+38050{:07}", rng.below(10_000_000)),
    }
}

/// Returns the reference to a contact's recording, which starts with the site that stores it.
pub(super) fn recording_reference(contact: &ContactId) -> Result<Label, Rejection> {
    Label::new(contact.as_str().trim_start_matches("edge-"))
}

/// Returns the skill requirements of contacts in the queue `vip`.
pub(super) fn vip_requirements(level: u32) -> Requirements {
    let requirement = |level| -> Result<Requirement, Rejection> {
        Ok(Requirement { skill: SkillId::new("ukrainian")?, level: SkillLevel::new(level)? })
    };
    requirement(level).into_iter().collect()
}

fn queue(id: &str, channels: &[Channel]) -> Result<QueueConfig, Rejection> {
    let mut config = QueueConfig::new(QueueId::new(id)?, Label::new(id)?);
    config.channels = Channels::of(channels);
    config.offer_timeout = Millis(2_500);
    config.connect_timeout = Millis(2_500);
    config.cool_down = Millis(3_000);
    config.wrap_up = Millis(900);
    config.handle_max = Millis::seconds(20);
    config.preferred_wait = Millis(2_000);
    Ok(config)
}

/// Returns the configurations of the workload's queues, ordered so that each refers only to earlier
/// queues.
pub(super) fn queues(plan: &Plan) -> Result<Vec<QueueConfig>, Rejection> {
    use Channel::{Callback, Chat, Email, Message, Voice};
    let mut service = queue("service", &[Voice, Chat, Callback])?;
    service.site_policy = SitePolicy::LocalFirst { spill_after: Millis(1_500) };
    service.strategy = Strategy::RoundRobin;
    service.wrap_up = Millis::ZERO;

    let mut sales = queue("sales", &[Voice, Callback])?;
    let further = vec![QueueId::new("service")?];
    sales.steps.push(Step {
        after: Millis(3_000),
        extra_queues: further,
        head_start: Millis(2_000),
        ..Step::default()
    });
    sales.head_starts = vec![
        (Priority::new(5)?, HeadStart::By(Millis(6_000))),
        (Priority::new(9)?, HeadStart::Strict),
    ];
    sales.wait_max = Millis::seconds(8);
    sales.overflow = Overflow::Queue(QueueId::new("service")?);
    sales.closed = Overflow::Callback;

    let mut vip = queue("vip", &[Voice, Callback])?;
    let shares = sites(plan).into_iter().enumerate();
    vip.site_policy =
        SitePolicy::Shares(shares.map(|(at, (site, _))| (site, 1 + at as u32)).collect());
    vip.strategy = Strategy::MostSkilled;
    vip.steps[0].skills = vip_requirements(6);
    vip.steps.push(Step { after: Millis(2_500), ..Step::default() });
    vip.length_max = 2;
    vip.overflow = Overflow::Callback;
    vip.auto_answer = true;

    let mut mail = queue("mail", &[Email, Message])?;
    mail.site_policy = SitePolicy::FreeCapacity { hysteresis: 1 };
    mail.strategy = Strategy::LeastOccupied;
    mail.wrap_up = Millis(400);
    mail.wait_max = Millis(2_500);
    Ok(vec![service, sales, vip, mail])
}

/// Returns contact centre settings whose timeouts are short enough to expire within a minute.
fn settings() -> Settings {
    Settings {
        unreachable_for: Millis(5_000),
        orphan_after: Millis(1_500),
        stranded_for: Millis(6_000),
        stranded_callback_for: Millis(9_000),
        ..Settings::default()
    }
}

/// Returns the commands that configure the centre, in order.
fn setup_commands(plan: &Plan) -> Result<Vec<Command>, Rejection> {
    let mut all: Vec<Command> = Vec::new();
    all.push(ConfigCommand::PutSettings { settings: settings(), expected: None }.into());
    for (site, _) in sites(plan) {
        let mut config = SiteConfig::new(site.clone(), Label::new(site.as_str())?);
        config.return_mode = ReturnMode::After(Millis(1_500));
        all.push(SiteCommand::Put { config, expected: None }.into());
        all.push(grant(&format!("edge-{site}"), &[Role::Ingress, Role::Gateway], Some(site))?);
    }
    all.push(grant("desk", &[Role::Gateway], None)?);
    all.push(grant(RECORDING_LISTENER, &[Role::Listener], None)?);
    let (skill, name) = (SkillId::new("ukrainian")?, Label::new("Ukrainian")?);
    all.push(ConfigCommand::PutSkill { skill, name, expected: None }.into());
    let rules = CallbackRules { attempts: 3, pause: Millis(1_200) };
    for config in queues(plan)? {
        let queue = config.id.clone();
        all.push(ConfigCommand::PutQueue { config, expected: None }.into());
        all.push(ConfigCommand::PutCallbacks { queue, rules, expected: None }.into());
    }
    for (number, AgentPlacement { config, .. }) in agents(plan).into_iter().enumerate() {
        let (agent, phone) = (config.id.clone(), desk_phone(&config));
        all.push(ConfigCommand::PutAgent { config, expected: None }.into());
        // One agent per site has no configured phone and selects one per session.
        if number % AGENTS_PER_SITE != 1 {
            let phone = Some(phone);
            all.push(ConfigCommand::PutPhone { agent, phone, expected: None }.into());
        }
    }
    Ok(all)
}

fn grant(who: &str, roles: &[Role], site: Option<SiteId>) -> Result<Command, Rejection> {
    let principal = PrincipalId::new(who)?;
    let roles = Roles::of(roles);
    Ok(ConfigCommand::PutPrincipal { principal, roles, site, expected: None }.into())
}

/// Configures the centre, one command at a time.
pub(super) async fn configure<T: Transport, RT: AsyncRuntime>(
    client: &mut Client<T>,
) -> Result<(), String> {
    let commands = setup_commands(&client.plan).map_err(|rejection| rejection.to_string())?;
    let admin = client.plan.admin.clone();
    for command in commands {
        let submission = client.admin_submission(&admin, command);
        match client.submit_with_retry::<RT>(0, &submission).await {
            Some(Outcome::Committed { .. }) => {}
            other => return Err(format!("{:?}: {other:?}", submission.command)),
        }
    }
    Ok(())
}

/// Reverts everything that prevents contacts from being served: queue closures, drains, agent moves
/// and forced not-ready states.
pub(super) async fn reopen<T: Transport, RT: AsyncRuntime>(client: &mut Client<T>) {
    let mut all: Vec<Command> = Vec::new();
    for config in queues(&client.plan).into_iter().flatten() {
        all.push(ConfigCommand::ReopenQueue { queue: config.id, expected: None }.into());
    }
    for (site, _) in sites(&client.plan) {
        all.push(SiteCommand::CancelDrain { site: site.clone(), expected: None }.into());
        all.push(SiteCommand::Return { site, expected: None }.into());
    }
    for AgentPlacement { config, .. } in agents(&client.plan) {
        let agent = config.id;
        all.push(ConfigCommand::EndMove { agent: agent.clone(), expected: None }.into());
        all.push(AgentCommand::SetReady { agent }.into());
    }
    let admin = client.plan.admin.clone();
    for command in all {
        let submission = client.admin_submission(&admin, command);
        let at = client.rng.below(64) as usize;
        // Most of these commands are unnecessary and are rejected.
        let _ = client.submit_with_retry::<RT>(at, &submission).await;
    }
}
