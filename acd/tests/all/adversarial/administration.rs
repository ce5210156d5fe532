//! Generates operator and supervisor commands for sites, nodes and configuration.

use acd::command::{Command, ConfigCommand, DrillCommand, Put, SiteCommand, Submission};
use acd::config::{
    Calendar, CalendarOptions, CallbackRules, LookUp, Object, PastFor, PrincipalOptions,
    RecordingRules, Retention, ScreenPopRules, SettingsOptions, WebUrl, WholeAgent, WholeCalendar,
    WholePrincipal, WholeQueue, WholeSettings,
};
use acd::drill::{DrillPlan, LogCheck, Phase, Scenario, StopRule};
use acd::event::SiteState;
use acd::ids::{DrillId, NodeId, Revision, Seq, SiteId, TeamId};
use acd::roles::Role;
use acd::scope::Scope;
use acd::site::NodeRole;
use acd::text::Address;
use acd::time::{LogTime, Millis};
use acd::timetable::Rules;

use super::arrivals::random_duration;
use super::commands::{leader_principal, random_node};
use super::configs::{self, AGENTS, QUEUES, SITES, SKILLS, label};
use super::driver::Driver;
use super::initial_state::{OPERATOR, by, grant, ingress_name, principal};
use super::rng::TestRng;
use crate::scene::provider;

/// Returns a random expected revision for a configuration command: usually `None`, otherwise the
/// `current` revision or an arbitrary one.
fn random_expected_revision(rng: &mut TestRng, current: Option<u64>) -> Option<Revision> {
    match rng.below(10) {
        0 => Some(Revision(rng.below(5))),
        1 | 2 => Some(Revision(current.unwrap_or(0))),
        _ => None,
    }
}

pub fn site(world: &Driver, rng: &mut TestRng) -> Submission {
    let name = match rng.below(40) {
        0 => "nowhere",
        1..6 => "odesa",
        _ => rng.name(&SITES),
    };
    let site = configs::site(name);
    let found = world.model.sites.get(&site);
    let expected = random_expected_revision(rng, found.map(|s| s.revision));
    let leader = leader_principal(world);
    let state = found.map(|s| s.state);
    // Usually pick a command that returns the site to service.
    match state {
        Some(SiteState::Suspect) if rng.percent(60) => {
            return by(&leader, SiteCommand::Heard { site });
        }
        Some(SiteState::Lost) if rng.percent(50) => {
            return by(&leader, SiteCommand::CaughtUp { site });
        }
        Some(SiteState::Returning { .. } | SiteState::Drained) if rng.percent(60) => {
            return by(OPERATOR, SiteCommand::Return { site, expected });
        }
        Some(SiteState::Draining) if rng.percent(50) => match rng.below(4) {
            0 => return by(OPERATOR, SiteCommand::Return { site, expected }),
            1 => return by(OPERATOR, SiteCommand::CancelDrain { site, expected }),
            _ => return by(&leader, SiteCommand::Lost { site }),
        },
        _ => {}
    }
    let command = match rng.below(25) {
        0 | 1 => return by(&leader, SiteCommand::Suspect { site }),
        2 => return by(&leader, SiteCommand::Heard { site }),
        3 | 4 => return by(&leader, SiteCommand::Lost { site }),
        5 => return by(&leader, SiteCommand::CaughtUp { site }),
        6 => return by(&leader, SiteCommand::NodeLost { node: random_node(world, rng) }),
        7 => {
            let leaving = world.model.nodes.iter().find(|(_, existing)| existing.leaving);
            let leaving = leaving.map(|(node, _)| *node).filter(|_| rng.percent(70));
            let node = leaving.unwrap_or(random_node(world, rng));
            return by(&leader, SiteCommand::RemoveNode { node });
        }
        20..25 => return members(world, rng, site),
        8 => SiteCommand::AddNode { site },
        9 => SiteCommand::DeclareLost { site, expected },
        10 | 11 => SiteCommand::DrainOffDuty {
            site,
            deadline: random_duration(rng),
            expiry: random_duration(rng),
            callback: rng.percent(60),
            force: rng.percent(60),
            expected,
        },
        12..15 => SiteCommand::Drain {
            site,
            deadline: random_duration(rng),
            expiry: random_duration(rng),
            callback: rng.percent(60),
            force: rng.percent(60),
            expected,
        },
        15 => SiteCommand::CancelDrain { site, expected },
        16 => SiteCommand::Return { site, expected },
        17 | 18 => {
            let name = if name == "nowhere" { "odesa" } else { name };
            SiteCommand::Put { config: configs::site_config(rng, name), expected }
        }
        _ => {
            let unused = configs::site("odesa");
            let site = if world.model.sites.contains_key(&unused) { unused } else { site };
            SiteCommand::Delete { site, expected }
        }
    };
    by(OPERATOR, command)
}

/// Generates a random command that starts, aborts or ends a site-failure drill.
pub fn drill_command(world: &Driver, rng: &mut TestRng) -> Submission {
    let last = world.model.drills.last();
    let id = |rng: &mut TestRng| match last {
        Some(last) if rng.percent(90) => last.id,
        _ => DrillId(rng.below(40)),
    };
    let is_open = last.is_some_and(|drill| drill.ended.is_none());
    let is_failing = is_open && last.is_some_and(|d| d.phase(world.model.now) == Phase::Failing);
    let kind = match (is_failing, is_open) {
        (true, _) if rng.percent(60) => 0,
        (_, true) => rng.below(10),
        (_, false) => rng.below(50),
    };
    match kind {
        0..3 => {
            let who = if rng.percent(50) { OPERATOR.to_owned() } else { leader_principal(world) };
            by(&who, DrillCommand::Abort { drill: id(rng), why: label("enough") })
        }
        3..8 => {
            let log = |node| LogCheck {
                node: NodeId(node),
                index: rng.below(100),
                same: rng.percent(80).then_some(true),
            };
            let logs = [2, 5].map(log).to_vec();
            by(&leader_principal(world), DrillCommand::End { drill: id(rng), logs })
        }
        _ => {
            let site = configs::site(rng.name(&SITES));
            let expected =
                random_expected_revision(rng, world.model.sites.get(&site).map(|s| s.revision));
            let stop = StopRule {
                longest_wait: rng.percent(20).then(|| random_duration(rng)),
                service_level: rng.percent(20).then(|| rng.below(103) as u8),
            };
            let duration = match rng.below(10) {
                0 => random_duration(rng),
                1..6 => Millis(10_000 + rng.below(600_000)),
                _ => Millis(10_000 + rng.below(20_000)),
            };
            let plan = DrillPlan {
                scenario: Scenario::SiteLoss { site },
                duration,
                objective: rng.percent(50).then(|| label("nobody is lost")),
                stop,
                overload: rng.percent(60),
                test_call: None,
            };
            by(OPERATOR, DrillCommand::Start { plan, expected })
        }
    }
}

/// Generates a command for join tokens or node roles.
fn members(world: &Driver, rng: &mut TestRng, site: SiteId) -> Submission {
    let expected = random_expected_revision(rng, Some(world.model.members_revision));
    let role = NodeRole::ALL[rng.below(3) as usize];
    let few = |rng: &mut TestRng| u128::from(rng.below(4));
    let address =
        |rng: &mut TestRng| Address::new(&format!("n{}:1", rng.below(2))).expect("host:port");
    let command = match rng.below(12) {
        0..3 => {
            let ttl = random_duration(rng);
            let hash = u128::from(world.model.now.0 / 10_000) * u128::from(rng.below(3));
            match world.model.nodes.keys().last() {
                Some(&node) if world.model.feature_level >= 5 && role == NodeRole::Learner => {
                    SiteCommand::IssueReplacementToken { hash, node, ttl }
                }
                _ => SiteCommand::IssueToken { hash, site, role, ttl },
            }
        }
        3..6 => {
            let existing: Vec<u128> = world.model.tokens.iter().map(|token| token.hash).collect();
            // Prefer the latest token, which may still be open.
            let last = existing.last().copied().filter(|_| rng.percent(60));
            let hash = last.or_else(|| rng.maybe(&existing).copied()).unwrap_or(1);
            let (key, incarnation) = (few(rng), few(rng));
            let address = address(rng);
            let redeem = SiteCommand::RedeemToken { hash, key, incarnation, address };
            return by(&leader_principal(world), redeem);
        }
        6 => {
            let existing: Vec<Seq> = world.model.tokens.iter().map(|token| token.id).collect();
            SiteCommand::RevokeToken { token: rng.maybe(&existing).copied().unwrap_or(Seq(7)) }
        }
        7 | 8 => {
            let (node, fewer) = (random_node(world, rng), rng.percent(60));
            SiteCommand::SetNodeRole { node, role, fewer, expected }
        }
        9 => {
            let leaving = world.model.nodes.iter().find(|(_, existing)| existing.leaving);
            let leaving = leaving.map(|(node, _)| *node).filter(|_| rng.percent(70));
            SiteCommand::KeepNode { node: leaving.unwrap_or(random_node(world, rng)), expected }
        }
        10 => {
            let (node, address) = (random_node(world, rng), address(rng));
            SiteCommand::MoveNode { node, address, expected }
        }
        _ => {
            let (node, fewer) = (random_node(world, rng), rng.percent(60));
            SiteCommand::RetireNode { node, fewer, expected }
        }
    };
    by(OPERATOR, command)
}

pub fn config(world: &Driver, rng: &mut TestRng) -> Submission {
    let submission = match rng.below(3) {
        0 => queues(world, rng),
        1 => roster(world, rng),
        _ => other_config(world, rng),
    };
    debug_assert!(matches!(submission.command, Command::Config(_)));
    if rng.percent(25) { to_full_put(rng, submission) } else { submission }
}

/// Converts a command that creates or updates a configuration object, such as a queue, into the
/// generic `Put` command, which sets all of the object's fields. Any other command is returned
/// unchanged.
fn to_full_put(rng: &mut TestRng, submission: Submission) -> Submission {
    let put = |object: Object, expected| Put { expected, ..Put::new(object) }.into();
    let command = match submission.command {
        Command::Config(ConfigCommand::PutQueue { config, expected }) => {
            let (share, keep) = (*rng.of(&[0, 50, 100, 101]), rng.seconds(&[1, 20]));
            let callbacks = CallbackRules { attempts: 1, pause: rng.seconds(&[1, 20]) };
            let ring_again = rng.percent(50);
            let past_for = *rng.of(&[PastFor::Queue, PastFor::Everybody, PastFor::Nobody]);
            let recording = rng.percent(30).then_some(RecordingRules { share, keep });
            let mut whole = WholeQueue { callbacks, recording, ..config.into() };
            (whole.options.ring_again, whole.options.past_for) = (ring_again, past_for);
            put(whole.into(), expected)
        }
        Command::Config(ConfigCommand::PutAgent { config, expected }) => {
            let phone = rng.percent(50).then(|| configs::phone(rng));
            let team = TeamId::new("day").expect("a slug");
            let teams = (0..rng.below(3)).map(|_| team.clone()).collect();
            let mut whole = WholeAgent { phone, teams, ..config.into() };
            whole.options.wrap_up = rng.percent(50).then(|| rng.seconds(&[0, 1, 20]));
            put(whole.into(), expected)
        }
        Command::Config(ConfigCommand::PutCalendar { config, expected }) => {
            let (rules, options) = (timetable_rules(rng), CalendarOptions::default());
            put(WholeCalendar { config, rules, options }.into(), expected)
        }
        Command::Config(ConfigCommand::PutPrincipal { principal: id, roles, site, expected }) => {
            let (scope, options) = (Scope::default(), PrincipalOptions::default());
            put(WholePrincipal { id, roles, site, scope, options }.into(), expected)
        }
        Command::Config(ConfigCommand::PutSettings { settings: config, expected }) => {
            let whole = WholeSettings {
                config,
                days: timetable_rules(rng),
                keep: Retention::default(),
                provider: rng.percent(50).then(provider),
                customer_attributes: vec![label(configs::ACCOUNT)],
                options: SettingsOptions::default(),
            };
            put(whole.into(), expected)
        }
        command => command,
    };
    Submission { command, ..submission }
}

fn timetable_rules(rng: &mut TestRng) -> Option<Rules> {
    rng.percent(80).then(|| Rules::new("by the book").expect("a text"))
}

fn queues(world: &Driver, rng: &mut TestRng) -> Submission {
    let name = if rng.percent(96) { rng.name(&QUEUES) } else { "nowhere" };
    let queue = configs::queue(name);
    let found = world.model.queues.get(&queue);
    let expected = random_expected_revision(rng, found.map(|q| q.revision));
    let now = world.model.now.0;
    let missing = QUEUES.iter().find(|q| !world.model.queues.contains_key(&configs::queue(q)));
    let exists = |q: &str| world.model.queues.contains_key(&configs::queue(q));
    let command = match rng.below(10) {
        // Recreate a deleted queue soon.
        0..5 if missing.is_some() => {
            let name = missing.copied().unwrap_or(name);
            let mut config = configs::queue_config(rng, name, exists);
            let calendar = configs::calendar_id();
            if rng.percent(30) && world.model.calendars.contains_key(&calendar) {
                config.calendar = Some(calendar);
            }
            ConfigCommand::PutQueue { config, expected }
        }
        0..5 => {
            // Use either a fresh configuration or a small change to the current one.
            let fresh = configs::queue_config(rng, name, exists);
            let mut config = found.map_or(fresh.clone(), |q| q.config.clone());
            let calendar = configs::calendar_id();
            match rng.below(8) {
                0 => config.steps = fresh.steps,
                1 => config.site_policy = fresh.site_policy,
                2 => config.strategy = fresh.strategy,
                3 => config.channels = fresh.channels,
                4 => config.calendar = Some(calendar),
                5 => config.overflow = acd::config::Overflow::Queue(queue),
                _ => config = fresh,
            }
            ConfigCommand::PutQueue { config, expected }
        }
        5 | 6 => {
            let successor = rng.percent(70).then(|| configs::queue(rng.name(&QUEUES)));
            ConfigCommand::DeleteQueue { queue, successor, expected }
        }
        7 | 8 => {
            let until = LogTime((now + rng.below(120_000)).saturating_sub(500));
            ConfigCommand::CloseQueue { queue, until, flush: rng.percent(50), expected }
        }
        _ if rng.percent(40) => ConfigCommand::ReopenQueue { queue, expected },
        _ if rng.percent(40) => {
            let (share, keep) = (*rng.of(&[0, 50, 100, 101]), rng.seconds(&[0, 1, 20, 20]));
            let rules = rng.percent(80).then_some(RecordingRules { share, keep });
            ConfigCommand::PutRecording { queue, rules, expected }
        }
        _ if rng.percent(40) => {
            let url = WebUrl::new("https://crm.example/").expect("a URL");
            let within = rng.seconds(&[0, 1, 1, 6]);
            let look_up = LookUp { url, within, addresses: Vec::new() };
            let rules = ScreenPopRules { page: None, look_up: rng.percent(80).then_some(look_up) };
            ConfigCommand::PutCard { queue, rules, expected }
        }
        _ => {
            let attempts = *rng.of(&[0, 1, 1, 2]);
            let rules = CallbackRules { attempts, pause: rng.seconds(&[1, 20]) };
            ConfigCommand::PutCallbacks { queue, rules, expected }
        }
    };
    by(OPERATOR, command)
}

fn roster(world: &Driver, rng: &mut TestRng) -> Submission {
    let name = rng.name(&AGENTS);
    let agent = configs::agent(name);
    let found = world.model.agents.get(&agent);
    let expected = random_expected_revision(rng, found.map(|a| a.revision));
    let existing = |queues: &mut Vec<acd::config::Assignment>, rng: &mut TestRng| {
        if rng.percent(97) {
            queues.retain(|a| world.model.queues.contains_key(&a.queue));
        }
    };
    let command = match rng.below(10) {
        0..3 => {
            let name = if rng.percent(97) { name } else { "node-7" };
            let mut config = configs::agent_config(rng, name, 40);
            existing(&mut config.queues, rng);
            config.skills.retain(|(skill, _)| world.model.skills.contains_key(skill));
            ConfigCommand::PutAgent { config, expected }
        }
        3 if rng.percent(50) => ConfigCommand::DeleteAgent { agent, expected },
        3 if rng.percent(40) => {
            let team = |rng: &mut TestRng| *rng.of(&["day", "day", "night", "night", "new"]);
            let teams = (0..rng.below(3)).map(|_| TeamId::new(team(rng)).expect("a slug"));
            ConfigCommand::PutTeams { agent, teams: teams.collect(), expected }
        }
        3 => {
            let phone = rng.percent(80).then(|| configs::phone(rng));
            ConfigCommand::PutPhone { agent, phone, expected }
        }
        4..8 => {
            let mut queues = configs::assignments(rng, 60);
            existing(&mut queues, rng);
            if rng.percent(3) {
                queues.extend(queues.clone());
            }
            let home_site = rng.percent(30).then(|| configs::site(rng.name(&SITES)));
            let duration = rng.percent(75).then(|| random_duration(rng));
            ConfigCommand::MoveAgent { agent, queues, home_site, duration, expected }
        }
        _ => {
            let moved = world.model.agents.values().find(|a| a.moved.is_some());
            let agent = moved.map_or(agent, |a| a.config.id.clone());
            ConfigCommand::EndMove { agent, expected: expected.filter(|_| moved.is_none()) }
        }
    };
    by(OPERATOR, command)
}

fn code_command(world: &Driver, rng: &mut TestRng) -> Submission {
    let config = configs::code(rng);
    let old = world.model.codes.get(&(config.list, config.id.clone()));
    let expected = random_expected_revision(rng, old.map(|(_, revision)| *revision));
    let command = match rng.below(4) {
        0 => ConfigCommand::DeleteChoice { list: config.list, choice: config.id, expected },
        _ => ConfigCommand::PutChoice { config, expected },
    };
    by(OPERATOR, command)
}

fn other_config(world: &Driver, rng: &mut TestRng) -> Submission {
    let model = &world.model;
    let name = if rng.percent(40) { rng.name(&SKILLS) } else { "chess" };
    let skill = configs::skill(name);
    let command = match rng.below(15) {
        13 | 14 => return code_command(world, rng),
        0 | 1 => {
            let expected = random_expected_revision(
                rng,
                model.skills.get(&skill).map(|(_, revision)| *revision),
            );
            ConfigCommand::PutSkill { skill, name: label("a skill"), expected }
        }
        2 | 3 => {
            let expected = random_expected_revision(
                rng,
                model.skills.get(&skill).map(|(_, revision)| *revision),
            );
            ConfigCommand::DeleteSkill { skill, expected }
        }
        4 => {
            let old = model.calendars.get(&configs::calendar_id()).map(|c| c.revision);
            let mut config = configs::calendar(rng, model.now);
            if rng.percent(5) {
                config.open.reverse();
            }
            // Extend the same hours, as reapplying the file would.
            if let Some(old) = model.calendars.get(&config.id)
                && rng.percent(40)
            {
                let covers_until = LogTime(old.config.covers_until.0 + rng.below(600_000));
                config = Calendar { covers_until, ..old.config.clone() };
            }
            ConfigCommand::PutCalendar { config, expected: random_expected_revision(rng, old) }
        }
        12 => {
            let existing = model.calendars.contains_key(&configs::calendar_id());
            let of = (existing || rng.percent(10)).then(configs::calendar_id);
            ConfigCommand::PutTimetable { of, rules: timetable_rules(rng) }
        }
        6 if rng.percent(30) => {
            let days = |rng: &mut TestRng| *rng.of(&[None, Some(0), Some(1), Some(400)]);
            let [contacts, audit, counters] =
                [days(rng), days(rng), days(rng)].map(|days| days.map(Millis::days));
            let expected = random_expected_revision(rng, Some(model.settings_revision));
            // A retention of zero is invalid, so use this draw for a different command.
            if contacts == Some(Millis::ZERO) {
                let provider = audit.is_none().then(|| {
                    let mut provider = provider();
                    // The queue may have been deleted.
                    let scope = Scope { queues: vec![configs::queue("vip")], ..Scope::default() };
                    provider.roles[0].scope = counters.map(|_| scope);
                    provider
                });
                return by(OPERATOR, ConfigCommand::PutProvider { provider, expected });
            }
            if audit == Some(Millis::ZERO) {
                let attributes = counters.map(|_| label(configs::ACCOUNT)).into_iter().collect();
                let put = ConfigCommand::PutCustomerAttributes { attributes, expected };
                return by(OPERATOR, put);
            }
            ConfigCommand::PutRetention { keep: Retention { contacts, audit, counters }, expected }
        }
        5 => {
            let calendar = configs::calendar_id();
            ConfigCommand::DeleteCalendar {
                calendar,
                expected: random_expected_revision(rng, None),
            }
        }
        6 => {
            let settings = configs::settings(rng, model.now);
            let expected = random_expected_revision(rng, Some(model.settings_revision));
            ConfigCommand::PutSettings { settings, expected }
        }
        // Roles are granted and revoked at random; restore those of ingresses.
        7..10 => {
            let site = rng.name(&SITES);
            return grant(&ingress_name(site), &[Role::Ingress], Some(site));
        }
        10 => match rng.below(6) {
            0 => return grant("node-1", &[Role::Viewer], None),
            1 => return grant(AGENTS[0], &[Role::Ingress], None),
            2 => return grant("mallory", &[Role::Agent], None),
            3 => return grant("mallory", &[Role::Supervisor], Some("nowhere")),
            4 => return grant(OPERATOR, &[Role::Viewer], None),
            _ => return grant(&ingress_name(rng.name(&SITES)), &[Role::Viewer], None),
        },
        _ => {
            let who = match rng.below(6) {
                0 => principal(OPERATOR),
                1 | 2 => principal(&ingress_name(rng.name(&SITES))),
                _ => principal("mallory"),
            };
            let old = model.principals.get(&who).map(|p| p.revision);
            ConfigCommand::DeletePrincipal {
                principal: who,
                expected: random_expected_revision(rng, old),
            }
        }
    };
    by(OPERATOR, command)
}
