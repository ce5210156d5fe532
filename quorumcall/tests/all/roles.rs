//! RBAC for the CLI, the console and SSH: each must enforce the roles that commands declare in
//! `acd/src/command/terms.rs`. Node and gateway tests cover every RPC method and HTTP route.

use std::path::Path;
use std::process::ExitCode;

use acd::command::{
    ClusterCommand, Command, ConfigCommand, ContactCommand, DutyCommand, IdentityCommand,
    LeaderChoice, SiteCommand,
};
use acd::config::{Phone, PhoneName, WebUrl};
use acd::ids::{AgentId, AlarmId, ContactId, NodeId, QueueId, SiteId, SkillId, WebhookId};
use acd::reply::Reply;
use acd::roles::Role::{
    self, Admin, Agent, Gateway, Ingress, Listener, Operator, Supervisor, Viewer, Wallboard,
};
use acd::site::NodeRole;
use acd::ssh_key::PublicKey;
use acd::time::{LogTime, Millis};
use acd::webhook::WebhookConfig;
use admin_tui::Options;
use admin_tui::cli::Cli;
use clap::Parser;
use client::ssh_login::{Visit, ticket_for_certificate};
use client::{Client, Committed, Identity};
use test_support::{Turn, label, principal};

use crate::world::{PATIENCE, World, text};

/// Roles available to users and clients. Each gets a principal with only that role.
const ROLES: [Role; 9] =
    [Viewer, Supervisor, Operator, Admin, Listener, Wallboard, Ingress, Gateway, Agent];
const CENTRE: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"
[[queue]]
id = "billing"
name = "Billing"
[[queue]]
id = "post"
name = "Post"
[[agent]]
id = "the-agent"
name = "Anna"
home_site = "kyiv"
queues = { billing = 1 }
[[principal]]
id = "the-lead"
roles = ["supervisor"]
only = { queues = ["post"] }
"#;
/// Placeholder for the test directory. SSH users cannot read or write files.
const FOLDER: &str = "FOLDER/";
/// Roles that may read statistics. `READING` lists those that may read everything except the audit
/// log.
const COUNTING: &[Role] = &[Viewer, Supervisor, Operator, Admin, Gateway, Wallboard];
const READING: &[Role] = &[Viewer, Supervisor, Operator, Admin, Gateway];
const READS: [(&str, &[Role]); 8] = [
    ("queue list", COUNTING),
    ("agent list", COUNTING),
    ("contact list", READING),
    ("report queues", READING),
    ("audit list", &[Viewer, Supervisor, Operator, Admin]),
    ("identity list", &[Operator, Admin]),
    ("webhook list", &[Operator, Admin, Gateway]),
    ("customer erased", &[Admin, Ingress, Gateway]),
];

/// Command lines, and whether a supervisor restricted to part of the centre may run them.
const OF_A_LEAD: [(&str, bool); 4] = [
    ("queue list", true),
    ("queue close post --for 1h --yes --reason test", true),
    ("queue close billing --for 1h --yes --reason test", false),
    ("audit list", false),
];

/// Returns the principal that has only `role`. The prefix avoids `operator`, the admin who
/// bootstrapped the cluster.
fn holder(role: Role) -> String {
    format!("the-{}", role.word())
}

/// Returns mutating command lines, each with a command of the kind that it sends.
fn acts() -> [(&'static str, Command); 13] {
    let (queue, site) = (QueueId::new("billing").unwrap(), SiteId::new("kyiv").unwrap());
    let (agent, alarm) =
        (AgentId::new("the-agent").unwrap(), AlarmId::new("site-lost:lviv").unwrap());
    let (until, hour, expected) = (LogTime(1), Millis::hours(1), None);
    let close = ConfigCommand::CloseQueue { queue: queue.clone(), until, flush: false, expected };
    let move_agent = ConfigCommand::MoveAgent {
        agent,
        queues: Vec::new(),
        home_site: None,
        duration: None,
        expected,
    };
    let issue_token =
        SiteCommand::IssueToken { hash: 1, site: site.clone(), role: NodeRole::Voter, ttl: hour };
    let add_key = IdentityCommand::PutSshKey {
        principal: principal("the-ingress"),
        key: PublicKey::of_program([7; 32]),
        name: label("import"),
        expires: None,
    };
    let (customers, recordings, contacts) = (Vec::new(), Vec::new(), Vec::new());
    let erase = ClusterCommand::Erase { key: 1, customers, recordings, contacts };
    let play = ContactCommand::PlayRecording {
        contact: ContactId::new("call-1").unwrap(),
        recording: label("kyiv:1"),
        phone: Phone { name: PhoneName::new("7001").unwrap(), site: site.clone() },
    };
    let (skill, name) = (SkillId::new("english").unwrap(), label("English"));
    let config = WebhookConfig {
        id: WebhookId::new("crm").unwrap(),
        url: WebUrl::new("https://crm.example/hook").unwrap(),
        events: Vec::new(),
        queues: Vec::new(),
        addresses: Vec::new(),
    };
    let back_up = ClusterCommand::BackUp { node: NodeId(1), with_authority: false };
    let to = LeaderChoice::NotNode(NodeId(1));
    let (deadline, expiry, callback, force) = (hour, hour, false, false);
    let drain = SiteCommand::Drain { site, deadline, expiry, callback, force, expected };
    [
        ("queue close billing --for 1h --yes", close.into()),
        ("queue reopen billing --yes", ConfigCommand::ReopenQueue { queue, expected }.into()),
        ("agent move the-agent --to post --for 1h", move_agent.into()),
        ("cluster join-token --site lviv", issue_token.into()),
        ("identity key add the-ingress --name import", add_key.into()),
        (
            "alarm shelve site-lost:lviv --for 1h",
            DutyCommand::ShelveAlarm { alarm, duration: hour }.into(),
        ),
        ("customer erase +380441234567 --yes", erase.into()),
        ("recording play call-1 --phone 7001", play.into()),
        (
            "apply -f FOLDER/skill.toml --yes",
            ConfigCommand::PutSkill { skill, name, expected }.into(),
        ),
        (
            "webhook add crm --url https://crm.example/hook --yes",
            ConfigCommand::PutWebhook { config, secret: None, expected }.into(),
        ),
        ("snapshot save FOLDER/backup --without-authority --force", back_up.into()),
        (
            "cluster transfer-leader --yes",
            ClusterCommand::TransferLeader { to, stays: None }.into(),
        ),
        ("site drain kyiv --yes", drain.into()),
    ]
}

/// Requests an elevation as the console does. Returns its ID, or 0 if the role cannot be elevated.
fn elevated(identity: &Path) -> u64 {
    let runtime = tokio::runtime::Runtime::new().expect("threads");
    let asked = runtime.block_on(async {
        let identity = Identity::load(identity).expect("an identity");
        let client = Client::new(&identity, &[], PATIENCE).expect("a way");
        let command = Command::Duty(DutyCommand::Elevate { duration: Millis::minutes(15) });
        client.administer(&command, Some("a test")).await
    });
    match asked {
        Ok(Committed { reply: Reply::Elevated(elevation), .. }) => elevation.number.0,
        _ => 0,
    }
}

/// Opens an SSH session, as `sshd` does after verifying the user's certificate.
fn visit(world: &World, who: &str) -> Result<Visit, String> {
    let (socket, uid) = (world.data("kyiv.run/ssh"), rustix::process::getuid().as_raw());
    let ticket = ticket_for_certificate(&socket, uid, who, 0, u64::MAX)?;
    Visit::begin(&socket, &ticket, who, "ssh from 127.0.0.1")
}

/// Returns the access paths available to `who`.
fn doors(world: &World, who: &str) -> Vec<(&'static str, Options)> {
    let identity = world.data(&format!("{who}.identity"));
    world.must(&["identity", "issue", who, "--out", &identity.display().to_string()]);
    let elevation = Some(elevated(&identity));
    let own = Options { knows_nodes: true, ..Options::of(identity) };
    let console = Options { elevation, ..own.clone() };
    let visit = visit(world, who);
    let is_screen = who == holder(Wallboard);
    assert_eq!(visit.is_err(), is_screen, "wallboards do not sign in: {visit:?}");
    let by_ssh = visit.ok().map(|visit| Options { visit: Some(visit), ..own.clone() });
    let doors = [("command line", own), ("console", console)].into_iter();
    doors.chain(by_ssh.map(|options| ("SSH", options))).collect()
}

/// Runs a CLI command in process and returns its exit code and stderr.
fn run(options: &Options, line: &str) -> (ExitCode, String) {
    let words = std::iter::once("quorumcall").chain(line.split(' '));
    let mut cli = Cli::try_parse_from(words).unwrap_or_else(|error| panic!("{line}: {error}"));
    cli.options = options.clone();
    let mut err = Vec::<u8>::new();
    let code = admin_tui::run(cli, &mut std::io::sink(), &mut err);
    (code, text(&err).to_owned())
}

/// Returns whether `line` is rejected for lack of a role.
fn is_refused(options: &Options, line: &str) -> bool {
    let (code, said) = run(options, line);
    let is_refused = said.starts_with("error E-NOT-PERMITTED: ");
    assert!(!is_refused || code == ExitCode::from(5), "{line}");
    is_refused
}

#[test]
fn every_access_path_enforces_declared_roles() {
    let _turn = Turn::quiet();
    let world = World::found("roles");
    let principals = ROLES.into_iter().filter(|role| *role != Agent).map(|role| {
        let (who, role) = (holder(role), role.word());
        format!("[[principal]]\nid = \"{who}\"\nroles = [\"{role}\"]\n")
    });
    let centre = world.data("centre.toml");
    let all = std::iter::once(CENTRE.to_owned()).chain(principals).collect::<String>();
    std::fs::write(&centre, all).expect("writable");
    world.must(&["apply", "-f", &centre.display().to_string(), "--yes", "--reason", "roles"]);

    let skill = "[[skill]]\nid = \"english\"\nname = \"English\"\n";
    std::fs::write(world.data("skill.toml"), skill).expect("writable");

    let folder = world.data("").display().to_string();
    let holders = ROLES.map(|role| (role, doors(&world, &holder(role))));
    let compare = |line: &str, may: &dyn Fn(Role) -> bool| {
        let has_files = line.contains(FOLDER);
        let line = line.replace(FOLDER, &folder);
        // Run the denied roles first, since a successful command changes the state for the others.
        let (able, barred): (Vec<_>, Vec<_>) = holders.iter().partition(|(role, _)| may(*role));
        for (role, doors) in barred.into_iter().chain(able) {
            let doors = doors.iter().filter(|(_, by)| !has_files || by.visit.is_none());
            for (door, options) in doors {
                assert_eq!(is_refused(options, &line), !may(*role), "{line}: {role:?}, {door}");
            }
        }
    };
    for (line, roles) in READS {
        compare(line, &|role| roles.contains(&role));
    }
    for (line, command) in acts() {
        let roles = command.terms().roles;
        compare(&format!("{line} --reason test"), &|role| roles.contains(role));
    }
    let lead = doors(&world, "the-lead");
    for (line, may) in OF_A_LEAD {
        for (door, options) in &lead {
            let (code, said) = run(options, line);
            assert_eq!(code == ExitCode::SUCCESS, may, "{line}: {door}: {said}");
        }
    }
}
