//! RBAC for the CLI, the console and SSH: each must enforce the roles that commands declare in
//! `acd/src/command/metadata.rs`. Node and gateway tests cover every RPC method and HTTP route.

use std::path::Path;
use std::process::ExitCode;

use acd::command::{
    ClusterCommand, Command, ConfigCommand, ContactCommand, IdentityCommand, LeaderChoice,
    OperationsCommand, SiteCommand,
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
use clap::Parser;
use cli::Cli;
use cli::Options;
use client::ssh_login::{SshSession, ticket_for_certificate};
use client::{Client, Committed, Identity};
use test_support::{ClusterPermit, label, principal};

use crate::world::{TEST_TIMEOUT, World, text};

/// The roles that can be granted to users and clients. The RBAC tests create one principal per
/// role.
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
/// Placeholder for the test directory in command lines that use files. SSH users cannot read or
/// write files.
const DIR_PLACEHOLDER: &str = "FOLDER/";
/// The roles that may read statistics.
const STATS_ROLES: &[Role] = &[Viewer, Supervisor, Operator, Admin, Gateway, Wallboard];
const READ_ROLES: &[Role] = &[Viewer, Supervisor, Operator, Admin, Gateway];
const READS: [(&str, &[Role]); 22] = [
    ("recording check", &[Operator, Admin]),
    ("recording search refund", &[Listener]),
    ("review list", READ_ROLES),
    ("inbox list", &[Operator, Admin, Gateway]),
    ("message search refund", READ_ROLES),
    ("incident list", READ_ROLES),
    ("rebalance", READ_ROLES),
    ("resilience", READ_ROLES),
    ("plan", READ_ROLES),
    ("schedule adherence", READ_ROLES),
    ("announcement list", READ_ROLES),
    ("service list", READ_ROLES),
    ("snapshot held", &[Operator, Admin]),
    ("prompt list", READ_ROLES),
    ("queue list", STATS_ROLES),
    ("agent list", STATS_ROLES),
    ("contact list", READ_ROLES),
    ("report queues", READ_ROLES),
    ("audit list", &[Viewer, Supervisor, Operator, Admin]),
    ("identity list", &[Operator, Admin]),
    ("webhook list", &[Operator, Admin, Gateway]),
    ("customer erased", &[Admin, Ingress, Gateway]),
];

/// CLI command lines, each with whether a team lead (a supervisor restricted to part of the contact
/// centre) may run it.
const TEAM_LEAD_COMMANDS: [(&str, bool); 6] = [
    ("announcement post Hello --queue post", true),
    ("announcement post Hello --queue billing", false),
    ("queue list", true),
    ("queue close post --for 1h --yes --reason test", true),
    ("queue close billing --for 1h --yes --reason test", false),
    ("audit list", false),
];

/// Returns the name of the test principal that has only `role`. The name is prefixed to avoid
/// clashing with `operator`, the admin who bootstrapped the cluster.
fn principal_with(role: Role) -> String {
    format!("the-{}", role.word())
}

/// Returns CLI command lines that change state, each with a sample of the cluster command that it
/// sends.
fn mutating_commands() -> [(&'static str, Command); 13] {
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
            OperationsCommand::ShelveAlarm { alarm, duration: hour }.into(),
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
        ("snapshot save FOLDER/backup --without-authority --clear-text --force", back_up.into()),
        (
            "cluster transfer-leader --yes",
            ClusterCommand::TransferLeader { to, stays: None }.into(),
        ),
        ("site drain kyiv --yes", drain.into()),
    ]
}

/// Requests time-limited write access (an elevation), as the console does. Returns the elevation's
/// ID, or 0 if the role cannot be elevated.
fn request_elevation(identity: &Path) -> u64 {
    let runtime = tokio::runtime::Runtime::new().expect("threads");
    let response = runtime.block_on(async {
        let identity = Identity::load(identity).expect("an identity");
        let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("a way");
        let command = Command::Duty(OperationsCommand::Elevate { duration: Millis::minutes(15) });
        client.administer(&command, Some("a test")).await
    });
    match response {
        Ok(Committed { reply: Reply::Elevated(elevation), .. }) => elevation.number.0,
        _ => 0,
    }
}

/// Opens an SSH session, as `sshd` does after verifying the user's certificate.
fn open_ssh_session(world: &World, principal: &str) -> Result<SshSession, String> {
    let (socket, uid) = (world.data_path("kyiv.run/ssh"), rustix::process::getuid().as_raw());
    let ticket = ticket_for_certificate(&socket, uid, principal, 0, u64::MAX)?;
    SshSession::begin(&socket, &ticket, principal, "ssh from 127.0.0.1")
}

/// Returns CLI options for each way in which `principal` can access the cluster: the command line,
/// the console and, if permitted, SSH.
fn access_paths(world: &World, principal: &str) -> Vec<(&'static str, Options)> {
    let identity = world.data_path(&format!("{principal}.identity"));
    world.must_run(&["identity", "issue", principal, "--out", &identity.display().to_string()]);
    let elevation = Some(request_elevation(&identity));
    let own = Options { knows_nodes: true, ..Options::with_identity(identity) };
    let console = Options { elevation, ..own.clone() };
    let session = open_ssh_session(world, principal);
    let is_screen = principal == principal_with(Wallboard);
    assert_eq!(session.is_err(), is_screen, "wallboards do not sign in: {session:?}");
    let by_ssh = session.ok().map(|session| Options { visit: Some(session), ..own.clone() });
    let doors = [("command line", own), ("console", console)].into_iter();
    doors.chain(by_ssh.map(|options| ("SSH", options))).collect()
}

/// Runs a CLI command in process and returns its exit code and stderr.
fn run(options: &Options, command_line: &str) -> (ExitCode, String) {
    let args = std::iter::once("quorumcall").chain(command_line.split(' '));
    let mut cli =
        Cli::try_parse_from(args).unwrap_or_else(|error| panic!("{command_line}: {error}"));
    cli.options = options.clone();
    let mut err = Vec::<u8>::new();
    let code = cli::run(cli, &mut std::io::sink(), &mut err);
    (code, text(&err).to_owned())
}

/// Returns whether `command_line` is rejected because the caller lacks the required role.
fn is_rejected(options: &Options, command_line: &str) -> bool {
    let (code, printed) = run(options, command_line);
    let is_refused = printed.starts_with("error E-NOT-PERMITTED: ");
    assert!(!is_refused || code == ExitCode::from(5), "{command_line}");
    is_refused
}

#[test]
fn every_access_path_enforces_declared_roles() {
    let _turn = ClusterPermit::acquire_idle();
    let world = World::bootstrap_single("roles");
    let principals = ROLES.into_iter().filter(|role| *role != Agent).map(|role| {
        let (who, role) = (principal_with(role), role.word());
        format!("[[principal]]\nid = \"{who}\"\nroles = [\"{role}\"]\n")
    });
    let centre = world.data_path("centre.toml");
    let all = std::iter::once(CENTRE.to_owned()).chain(principals).collect::<String>();
    std::fs::write(&centre, all).expect("writable");
    world.must_run(&["apply", "-f", &centre.display().to_string(), "--yes", "--reason", "roles"]);

    let skill = "[[skill]]\nid = \"english\"\nname = \"English\"\n";
    std::fs::write(world.data_path("skill.toml"), skill).expect("writable");

    let dir = world.data_path("").display().to_string();
    let holders = ROLES.map(|role| (role, access_paths(&world, &principal_with(role))));
    let compare = |line: &str, allowed: &dyn Fn(Role) -> bool| {
        let has_files = line.contains(DIR_PLACEHOLDER);
        let line = line.replace(DIR_PLACEHOLDER, &dir);
        // Run the denied roles first, since a successful command changes the state for the others.
        let (able, barred): (Vec<_>, Vec<_>) = holders.iter().partition(|(role, _)| allowed(*role));
        for (role, doors) in barred.into_iter().chain(able) {
            let doors = doors.iter().filter(|(_, by)| !has_files || by.visit.is_none());
            for (access_path, options) in doors {
                assert_eq!(
                    is_rejected(options, &line),
                    !allowed(*role),
                    "{line}: {role:?}, {access_path}"
                );
            }
        }
    };
    for (line, roles) in READS {
        compare(line, &|role| roles.contains(&role));
    }
    for (line, command) in mutating_commands() {
        let roles = command.metadata().roles;
        compare(&format!("{line} --reason test"), &|role| roles.contains(role));
    }
    // An empty result must not hide that the id is unknown, or that the role cannot check it.
    let mut warning_count = 0;
    for role in [Viewer, Listener, Agent] {
        let identity = world.data_path(&format!("{}.identity", principal_with(role)));
        let identity = identity.display().to_string();
        for line in ["recording list nope", "review list --agent nope"] {
            let args = ["--identity", &identity].into_iter().chain(line.split(' '));
            let output = world.run_as_operator(&args.collect::<Vec<_>>());
            let has_warning = text(&output.stderr).contains("does not permit checking");
            assert!(!output.status.success() || has_warning, "{line}: {role:?}: {output:?}");
            warning_count += usize::from(has_warning);
        }
    }
    assert!(warning_count > 0);
    let lead = access_paths(&world, "the-lead");
    for (line, allowed) in TEAM_LEAD_COMMANDS {
        for (access_path, options) in &lead {
            let (code, printed) = run(options, line);
            assert_eq!(code == ExitCode::SUCCESS, allowed, "{line}: {access_path}: {printed}");
        }
    }
}
