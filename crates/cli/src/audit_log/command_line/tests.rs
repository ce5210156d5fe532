use acd::command::{
    AgentCommand, ClusterCommand, ConfigCommand, ContactCommand, IdentityCommand, SiteCommand,
};
use acd::config::Grade;
use acd::ids::{AgentId, ContactId, DrillId, NodeId, QueueId, Seq, SiteId, WebhookId};
use acd::text::Address;
use clap::Parser;
use test_node::principal;
use test_support::label;

use super::*;
use crate::commands::Cli;

fn site() -> SiteId {
    SiteId::new("lviv").expect("a slug")
}

fn agent() -> AgentId {
    AgentId::new("anna").expect("a slug")
}

fn queue(id: &str) -> QueueId {
    QueueId::new(id).expect("a slug")
}

#[test]
fn island_end_names_its_site() {
    let end = ClusterCommand::EndIsland { site: site() };
    assert_eq!(name_of(&end.into()), ("node island end", "lviv".to_owned()));
}

/// Returns commands that have a CLI equivalent, each with its expected line.
fn commands() -> Vec<(Command, &'static str)> {
    let (expected, serial) = (None, Some(0xbeef));
    let (node, fewer) = (NodeId(2), true);
    let role = |role| SiteCommand::SetNodeRole { node, role, fewer, expected }.into();
    let contact = |id: &str| ContactId::new(id).expect("a valid ID");
    let grade = |grade| Grade::new(grade).expect("a grade");
    let served = [("billing", 1), ("general", 2)];
    let queues = served.map(|(id, n)| Assignment { queue: queue(id), grade: grade(n) });
    let transfer = |to| ClusterCommand::TransferLeader { to, stays: None }.into();
    vec![
        (transfer(LeaderChoice::Node(node)), "cluster transfer-leader --to=2"),
        (transfer(LeaderChoice::Site(site())), "cluster transfer-leader --to-site=lviv"),
        (ClusterCommand::RaiseVersion { to: 2 }.into(), "cluster finalize-upgrade"),
        (SiteCommand::RevokeToken { token: Seq(7) }.into(), "cluster revoke-token 7"),
        (
            SiteCommand::Drain {
                site: site(),
                deadline: Millis::minutes(10),
                expiry: Millis(1),
                callback: true,
                force: true,
                expected,
            }
            .into(),
            "site drain lviv --deadline=10m --expiry=1s --callback --force",
        ),
        (SiteCommand::CancelDrain { site: site(), expected }.into(), "site cancel-drain lviv"),
        (
            SiteCommand::DeclareLost { site: site(), expected }.into(),
            "site failover lviv --unplanned --no-callback",
        ),
        (SiteCommand::Return { site: site(), expected }.into(), "site return lviv"),
        (role(NodeRole::Voter), "node promote 2"),
        (role(NodeRole::Witness), "node witness 2"),
        (role(NodeRole::Learner), "node demote 2 --fewer"),
        (SiteCommand::RetireNode { node, fewer, expected }.into(), "node remove 2 --fewer"),
        (SiteCommand::KeepNode { node, expected }.into(), "node keep 2"),
        (
            SiteCommand::MoveNode {
                node,
                address: Address::new("lviv-2.example:7400").expect("a valid address"),
                expected,
            }
            .into(),
            "node address 2 lviv-2.example:7400",
        ),
        (
            ConfigCommand::CloseQueue {
                queue: queue("billing"),
                until: LogTime(1_801_476_000_250),
                flush: true,
                expected,
            }
            .into(),
            "queue close billing --until=2027-02-01T10:00:00.25Z --flush",
        ),
        (
            ConfigCommand::ReopenQueue { queue: queue("billing"), expected }.into(),
            "queue reopen billing",
        ),
        (
            ConfigCommand::MoveAgent {
                agent: agent(),
                queues: queues.to_vec(),
                home_site: Some(site()),
                duration: Some(Millis(90_001)),
                expected,
            }
            .into(),
            "agent move anna --serve=billing=1,general=2 --to-site=lviv --for=90001ms",
        ),
        (ConfigCommand::EndMove { agent: agent(), expected }.into(), "agent end-move anna"),
        (AgentCommand::SetReady { agent: agent() }.into(), "agent ready anna"),
        (
            AgentCommand::SetNotReady { agent: agent(), reason: label("-it's lunch") }.into(),
            r"agent not-ready anna '--for-reason=-it'\''s lunch'",
        ),
        (AgentCommand::ForceLogOut { agent: agent() }.into(), "agent log-out anna"),
        (
            ContactCommand::Move { contact: contact("c;1"), to: queue("general") }.into(),
            "contact move 'c;1' --to=general",
        ),
        (ContactCommand::Remove { contact: contact("-c") }.into(), "contact remove -- -c"),
        (
            IdentityCommand::Revoke { principal: principal("vera"), serial, expected }.into(),
            "identity revoke vera --serial=0000000000000000000000000000beef",
        ),
        (
            IdentityCommand::DeletePassword { principal: principal("vera") }.into(),
            "identity delete-password vera",
        ),
        (
            ConfigCommand::DeleteWebhook {
                webhook: WebhookId::new("crm").expect("a slug"),
                expected,
            }
            .into(),
            "webhook remove crm",
        ),
        (
            DrillCommand::Start {
                plan: DrillPlan {
                    scenario: Scenario::SiteLoss { site: site() },
                    duration: Millis::minutes(2),
                    objective: Some(label("nobody waits")),
                    stop: StopRule {
                        longest_wait: Some(Millis::seconds(60)),
                        service_level: Some(80),
                    },
                    overload: true,
                    test_call: None,
                },
                expected,
            }
            .into(),
            "drill run site-loss --site=lviv --duration=2m '--objective=nobody waits' \
             --abort-if=longest-wait=1m --abort-if=service-level=80% --accept-load",
        ),
        (
            DrillCommand::Isolate {
                plan: DrillPlan {
                    scenario: Scenario::SiteLoss { site: site() },
                    duration: Millis::minutes(2),
                    objective: None,
                    stop: StopRule::default(),
                    overload: false,
                    test_call: None,
                },
                expected,
            }
            .into(),
            "drill run site-loss --site=lviv --duration=2m --island",
        ),
        (DrillCommand::Abort { drill: DrillId(3), why: label("seen") }.into(), "drill abort 3"),
    ]
}

#[test]
fn generated_lines_parse_as_mutating_commands() {
    for (command, expected) in commands() {
        let line = line_of(&command).unwrap_or_else(|| panic!("no line for {command:?}"));
        assert_eq!(shell_line(&line), format!("quorumcall {expected}"));
        let args = ["quorumcall".to_owned()].into_iter().chain(line);
        let cli = Cli::try_parse_from(args).unwrap_or_else(|error| panic!("{expected}: {error}"));
        assert!(cli.command.is_mutating(), "{expected}");
    }
}

#[test]
fn commands_without_cli_equivalent_have_no_line() {
    for command in [
        SiteCommand::Delete { site: site(), expected: None }.into(),
        ConfigCommand::DeleteQueue { queue: queue("a"), successor: None, expected: None }.into(),
        ClusterCommand::Tick.into(),
    ] {
        assert_eq!(line_of(&command), None, "{command:?}");
    }
}
