//! Checks that the web app and the nodes agree on what supervisors may change. `scope.js` duplicates
//! the rules of [`acd::scope`] so that the app never offers a plan that would be rejected.

use std::collections::BTreeMap;
use std::io::Write;
use std::process::{Command, Stdio};

use acd::Centre;
use acd::agent::Agent;
use acd::command::{self, ClusterCommand, ConfigCommand, SiteCommand, Submission};
use acd::config::{AgentConfig, Assignment, Grade, QueueConfig, SiteConfig};
use acd::ids::{AgentId, QueueId, Revision, SiteId, TeamId};
use acd::limits::CLUSTER_VERSION_MAX;
use acd::roles::{Role, Roles};
use acd::scope::Scope;
use acd::time::{LogTime, Millis};
use serde_json::{Value, json};
use test_support::{MORNING_MS, label, principal};

const QUEUES: [&str; 3] = ["billing", "loans", "sales"];
const SITES: [&str; 2] = ["kyiv", "lviv"];
const TEAMS: [&str; 2] = ["evening", "night"];
const AGENTS: [&str; 2] = ["anna", "borys"];

fn queue(id: &str) -> QueueId {
    QueueId::new(id).expect("a valid ID")
}

fn site(id: &str) -> SiteId {
    SiteId::new(id).expect("a valid ID")
}

fn team(id: &str) -> TeamId {
    TeamId::new(id).expect("a valid ID")
}

fn agent(id: &str) -> AgentId {
    AgentId::new(id).expect("a valid ID")
}

fn assignments(id: &str) -> Vec<Assignment> {
    vec![Assignment { queue: queue(id), grade: Grade::new(1).expect("a grade") }]
}

/// Builds a contact centre for supervisor scope tests. Agent Anna is in the evening team and
/// normally serves billing in Kyiv. She is temporarily reassigned to sales in Lviv. Agent Borys
/// serves loans in Lviv. Vera is a supervisor.
fn centre() -> Centre {
    let init = ClusterCommand::Init {
        cluster: label("test"),
        site: site("kyiv"),
        admin: principal("olena"),
        replay: false,
        rules: Some(CLUSTER_VERSION_MAX),
    };
    let lviv = SiteConfig::new(site("lviv"), label("Lviv"));
    let lviv = SiteCommand::Put { config: lviv, expected: None };
    let mut commands: Vec<command::Command> = vec![init.into(), lviv.into()];
    for id in QUEUES {
        let config = QueueConfig::new(queue(id), label(id));
        commands.push(ConfigCommand::PutQueue { config, expected: None }.into());
    }
    for (id, home, queue) in [("anna", "kyiv", "billing"), ("borys", "lviv", "loans")] {
        let config = AgentConfig::new(agent(id), label(id), site(home));
        let config = AgentConfig { queues: assignments(queue), ..config };
        commands.push(ConfigCommand::PutAgent { config, expected: None }.into());
    }
    let (anna, teams) = (agent("anna"), vec![team("evening")]);
    commands.push(ConfigCommand::PutTeams { agent: anna.clone(), teams, expected: None }.into());
    let lent = ConfigCommand::MoveAgent {
        agent: anna,
        queues: assignments("sales"),
        home_site: Some(site("lviv")),
        duration: Some(Millis::hours(1)),
        expected: None,
    };
    commands.push(lent.into());
    let (vera, roles) = (principal("vera"), Roles::of(&[Role::Supervisor]));
    let vera = ConfigCommand::PutPrincipal { principal: vera, roles, site: None, expected: None };
    commands.push(vera.into());
    let (mut centre, mut events) = (Centre::new(), Vec::new());
    centre.begin(1, LogTime(MORNING_MS));
    for command in commands {
        let done = centre.execute(Submission::new(principal("olena"), command), &mut events);
        done.expect("a valid command");
    }
    centre.end(&mut events);
    centre
}

/// Returns an agent in the JSON form that the web app receives.
fn agent_json(agent: &Agent) -> Value {
    let config = agent.config.to_config();
    let queues: Vec<&str> = config.queues.iter().map(|served| served.queue.as_str()).collect();
    let grades = config.queues.iter().map(|served| (served.queue.as_str(), served.grade.get()));
    let usual_queues: BTreeMap<&str, u8> = grades.collect();
    let teams: Vec<&str> = agent.teams.iter().map(TeamId::as_str).collect();
    let moved = agent.moved.as_ref().map(|moved| {
        let queues = moved.queues.iter().map(|served| (served.queue.as_str(), served.grade.get()));
        let queues: BTreeMap<&str, u8> = queues.collect();
        json!({ "queues": queues, "home_site": moved.home_site.as_str() })
    });
    json!({
        "agent": config.id.as_str(),
        "home_site": config.home_site.as_str(),
        "queues": queues,
        "usual_queues": usual_queues,
        "teams": teams,
        "moved": moved,
    })
}

/// Returns every subset of `names` (the power set).
fn subsets(names: &[&'static str]) -> Vec<Vec<&'static str>> {
    let mut choices: Vec<Vec<&'static str>> = vec![Vec::new()];
    for name in names {
        let mut with = choices.clone();
        with.iter_mut().for_each(|choice| choice.push(*name));
        choices.append(&mut with);
    }
    choices
}

/// Returns, as JSON, everything that a supervisor with `scope` may manage: queues, sites, agents
/// and contacts. The result follows the cluster nodes' authorisation rules.
fn allowed_changes(scope: &Scope, agents: &[&Agent]) -> Value {
    let queues: Vec<&str> = QUEUES.into_iter().filter(|id| scope.has_queue(&queue(id))).collect();
    let sites: Vec<&str> = SITES.into_iter().filter(|id| scope.has_site(&site(id))).collect();
    let led = agents.iter().filter(|agent| scope.manages(agent));
    let within = agents.iter().filter(|agent| scope.has_agent(agent));
    // For each agent, the queues whose contacts are in scope while that agent handles them.
    let contacts = agents.iter().map(|&agent| {
        let is_in_scope = |id: &&str| scope.has_contact(&queue(id), Some(agent));
        QUEUES.into_iter().filter(is_in_scope).collect::<Vec<_>>()
    });
    json!({
        "queues": queues,
        "sites": sites,
        "led": led.map(|agent| agent.id().as_str()).collect::<Vec<_>>(),
        "agents": within.map(|agent| agent.id().as_str()).collect::<Vec<_>>(),
        "contacts": contacts.collect::<Vec<_>>(),
    })
}

/// Returns every reassignment of agent `id` that the test supervisor, Vera, is authorised to make.
/// Each is formatted as the new queues and home site, such as `billing,sales in lviv`.
fn permitted_moves(centre: &mut Centre, id: &str, duration: Option<Millis>) -> Vec<String> {
    let mut moves = Vec::new();
    for queues in subsets(&QUEUES) {
        for home in SITES {
            let to = ConfigCommand::MoveAgent {
                agent: agent(id),
                queues: queues.iter().flat_map(|queue| assignments(queue)).collect(),
                home_site: Some(site(home)),
                duration,
                // A nonexistent revision, so that the agent is never actually moved.
                expected: Some(Revision(0)),
            };
            let to = Submission::new(principal("vera"), to.into());
            let refused = centre.execute(to, &mut Vec::new()).expect_err("the command is rejected");
            match refused.code() {
                "out-of-scope" => {}
                "stale-revision" => moves.push(format!("{} in {home}", queues.join(","))),
                other => panic!("{other}"),
            }
        }
    }
    moves.sort();
    moves
}

/// Runs the web app's supervisor scope checks on `cases` under Node.js, and returns the results.
fn evaluate_script(cases: &Value) -> Vec<Value> {
    let mut script = Command::new("node")
        .arg(super::scripts_dir().join("supervisors.js"))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the entry exists");
    let mut input = script.stdin.take().expect("a pipe");
    input.write_all(cases.to_string().as_bytes()).expect("the script reads its input");
    drop(input);
    let stdout = script.wait_with_output().expect("the process exits").stdout;
    serde_json::from_slice(&stdout).expect("a list")
}

#[test]
fn web_app_and_nodes_agree_on_supervisor_scope() {
    super::require_node();
    let mut centre = centre();
    centre.begin(2, LogTime(MORNING_MS));
    let (mut parts, mut expected) = (Vec::new(), Vec::new());
    for teams in subsets(&TEAMS) {
        for queues in subsets(&QUEUES) {
            for sites in subsets(&SITES) {
                let scope = Scope {
                    teams: teams.iter().copied().map(team).collect(),
                    queues: queues.iter().copied().map(queue).collect(),
                    sites: sites.iter().copied().map(site).collect(),
                };
                let scope = scope.normalise().expect("a valid scope");
                let limit = ConfigCommand::PutScope {
                    principal: principal("vera"),
                    scope: scope.clone(),
                    expected: None,
                };
                let limit = Submission::new(principal("olena"), limit.into());
                centre.execute(limit, &mut Vec::new()).expect("a valid command");
                let moves = AGENTS.map(|id| {
                    [Some(Millis::hours(1)), None]
                        .map(|duration| permitted_moves(&mut centre, id, duration))
                });
                let agents =
                    AGENTS.map(|id| centre.agent(&agent(id)).expect("the agent is on the roster"));
                let mut permitted = allowed_changes(&scope, &agents);
                permitted["moves"] = json!(moves);
                expected.push(permitted);
                let part = json!({ "teams": teams, "queues": queues, "sites": sites });
                parts.push(if scope.is_everything() { Value::Null } else { part });
            }
        }
    }
    let agents =
        AGENTS.map(|id| agent_json(centre.agent(&agent(id)).expect("the agent is on the roster")));
    let answers = evaluate_script(
        &json!({ "parts": parts, "agents": agents, "queues": QUEUES, "sites": SITES }),
    );
    assert_eq!(answers.len(), expected.len());
    for ((part, answer), expected) in parts.iter().zip(&answers).zip(&expected) {
        assert_eq!(answer, expected, "{part}");
    }
}
