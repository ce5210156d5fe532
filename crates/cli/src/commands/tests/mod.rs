//! Tests of the command line against in-process nodes: requests, output and exit codes.

mod announcements;
mod effects;
mod exports;
mod fixtures;
mod islands;
mod nodes;
mod parser;
mod plans;
mod reports;

use std::io;
use std::sync::LazyLock;

use clap::Parser;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde_json::Value;
use test_node::{ADMIN, TestNode};

use self::fixtures::node;
use super::Cli;
use crate::runner::dispatch::dispatch;
use crate::terminal::Terminal;
use crate::testing::RunCli;

/// The command reference: its introduction, and then the page of each group.
pub(super) static REFERENCE: LazyLock<String> = LazyLock::new(|| {
    let dir = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/reference/commands");
    let pages = std::fs::read_dir(dir)
        .unwrap()
        .map(|file| std::fs::read_to_string(file.unwrap().path()).unwrap());
    pages.fold(include_str!("../../../../../docs/cli.md").into(), |all, page| all + &page)
});

/// Asserts that the reference documents every field of `json`, except for user-defined keys.
pub(super) fn assert_documented(json: &Value) {
    /// The JSON output fields whose keys are user-defined, and so are not documented.
    const USER_KEYED_FIELDS: [&str; 8] = [
        "queues",
        "skills",
        "capacity",
        "interruptible_by",
        "head_starts_ms",
        "shares",
        "serves_now",
        "serves_then",
    ];
    match json {
        Value::Object(fields) => {
            for (name, value) in fields {
                assert!(REFERENCE.contains(&format!("`{name}`")), "`{name}` is not documented");
                if !USER_KEYED_FIELDS.contains(&&**name) || value.is_array() {
                    assert_documented(value);
                }
            }
        }
        Value::Array(list) => list.iter().for_each(assert_documented),
        _ => {}
    }
}

/// An unattended terminal.
struct UnattendedTerminal<F> {
    /// The messages printed so far.
    messages: Vec<String>,
    /// Runs after each message.
    on_message: F,
}

impl<F: FnMut()> Terminal for UnattendedTerminal<F> {
    fn is_attended(&self) -> bool {
        false
    }

    fn prompt(&mut self, _: &str, _: &str) -> io::Result<String> {
        Err(io::Error::other("nobody is there"))
    }

    fn say(&mut self, line: &str) {
        self.messages.push(line.to_owned());
        (self.on_message)();
    }

    fn progress(&mut self, _: usize, _: usize) {}
}

/// Runs a command on an unattended terminal and asserts success. Returns its output and messages.
fn run_unattended(node: &TestNode, line: &str, on_message: impl FnMut()) -> (String, Vec<String>) {
    let identity = node.identity(ADMIN, &[node.address]);
    let program = ["quorumcall", "--identity", identity.to_str().expect("UTF-8")];
    let cli = Cli::try_parse_from(program.into_iter().chain(line.split(' ')));
    let mut terminal = UnattendedTerminal { messages: Vec::new(), on_message };
    let answer = dispatch(&cli.expect("a command"), &mut terminal, &mut io::sink()).expect(line);
    (answer.text, terminal.messages)
}

#[test]
fn audit_list_reads_all_pages() {
    let run_result = node().run(&["audit", "list", "--since", "1d"]).assert_ok();
    assert!(run_result.out.contains("site return lviv"), "{}", run_result.out);
    assert!(run_result.out.contains("REJECTED stale-revision"), "{}", run_result.out);
    assert!(!run_result.out.contains('\u{202e}'), "{}", run_result.out);
    let json = node().run(&["audit", "list", "-o", "json"]).assert_ok().json();
    assert_eq!(json["acts"].as_array().map(Vec::len), Some(2));
    assert_eq!(json["acts"][0]["inverse"]["command"], "site cancel-drain");
    let undo = "quorumcall site cancel-drain lviv";
    assert_eq!(json["acts"][0]["undo"], undo);
    assert!(run_result.out.contains(undo), "{}", run_result.out);
    let last = node().run(&["audit", "list", "--last", "1", "-o", "json"]).assert_ok().json();
    assert_eq!(last["acts"][0]["refused"]["code"], "stale-revision");
    assert_documented(&json);
}

/// All read-only commands.
const READ_COMMANDS: [&[&str]; 14] = [
    &["cluster", "status"],
    &["site", "list"],
    &["site", "show", "kyiv"],
    &["node", "list"],
    &["node", "show", "2"],
    &["queue", "list"],
    &["queue", "show", "billing"],
    &["agent", "list"],
    &["agent", "show", "agent-1"],
    &["agent", "history", "agent-1"],
    &["alarm", "list"],
    &["contact", "list"],
    &["contact", "show", "c-1"],
    &["contact", "explain", "c-1"],
];

#[test]
fn reads_support_both_formats_and_report_freshness() {
    let node = node();
    for args in READ_COMMANDS {
        let run_result = node.run(args).assert_ok();
        assert!(
            run_result.out.contains("as of 0.2 s ago, lag 0, leader node 1 (kyiv)"),
            "{}",
            run_result.out
        );
        assert!(
            !run_result.out.contains('\u{202e}'),
            "the output contains a bidirectional override: {}",
            run_result.out
        );
        let json = node.run(&[args, &["-o", "json"]].concat()).assert_ok().json();
        assert_eq!(json["freshness"]["age_ms"], 200, "{args:?}");
        assert_eq!(json["freshness"]["halted"], Value::Null, "{args:?}");
        assert_documented(&json);
    }
    assert_eq!(node.state().linearizable_reads, 0);
    for args in READ_COMMANDS {
        node.run(&[args, &["--linearizable"]].concat()).assert_ok();
    }
    assert!(node.state().linearizable_reads >= READ_COMMANDS.len() as u64);
}

#[test]
fn status_json_has_stable_fields() {
    let json = node().run(&["cluster", "status", "-o", "json"]).assert_ok().json();
    assert_eq!((&json["leader"], &json["term"]), (&1.into(), &7.into()));
    assert_eq!(json["name"], "Three cities");
    assert_eq!(json["state_hash"], "0123456789abcdef0123456789abcdef");
    let node = &json["nodes"][1];
    assert_eq!((&node["id"], &node["site"]), (&2.into(), &"lviv".into()));
    assert_eq!((&node["role"], &node["state"]), (&"voter".into(), &"following".into()));
    assert_eq!((&node["applied"], &node["lag"]), (&90.into(), &10.into()));
    let site = &json["sites"][0];
    assert_eq!((&site["id"], &site["state"]), (&"kyiv".into(), &"active".into()));
    assert_eq!((&site["agents"], &site["leader_priority"]), (&6.into(), &90.into()));
    let line = &json["lines"][0];
    assert_eq!((&line["from"], &line["to"]), (&"kyiv".into(), &"lviv".into()));
    assert_eq!((&line["state"], &line["round_trip_us"]), (&"works".into(), &830.into()));
    assert_eq!(line["age_ms"], 900);
}

#[test]
fn status_shows_alarms_and_they_can_be_acknowledged() {
    let node = node();
    let status = node.run(&["cluster", "status"]).assert_ok().out;
    let line = "alarms         1 CRITICAL, 1 shelved; see `quorumcall alarm list`\n";
    assert!(status.contains(line), "{status}");
    let json = node.run(&["cluster", "status", "-o", "json"]).assert_ok().json();
    assert_eq!(json["alarms"][0]["id"], "site-lost:lviv");

    let alarm = acd::ids::AlarmId::new("site-lost:lviv").expect("a valid alarm ID");
    let text = acd::text::Label::new("it is lost").expect("a label");
    let raise = acd::command::OperationsCommand::RaiseAlarm { alarm, text, critical: true };
    let mut inside = node.state();
    inside
        .configure(acd::command::SiteCommand::AddNode {
            site: acd::ids::SiteId::new("kyiv").expect("a slug"),
        })
        .expect("a node");
    let leader = test_node::principal("node-1");
    inside.apply(acd::command::Submission::new(leader, raise.into())).expect("a valid alarm ID");
    let cluster_with_note = inside.canned.cluster.take();
    drop(inside);
    let steer = |args: &[&str]| node.run(&[&["alarm"], args].concat()).assert_ok().out;
    for option in ["--reason", "--note"] {
        let acknowledged = steer(&["acknowledge", "site-lost:lviv", option, "on it"]);
        assert_eq!(acknowledged, "alarm site-lost:lviv acknowledged\n");
        let note = node.state().centre.alarms()[0].note.clone();
        assert_eq!(note.as_ref().map(acd::text::Label::as_str), Some("on it"));
    }
    node.state().canned.cluster = cluster_with_note;
    let replaced = steer(&["ack", "site-lost:lviv", "--note", "mine"]);
    assert!(replaced.contains("\nreplaced the note \"the carrier"), "{replaced}");
    assert!(!replaced.contains('\u{202e}'), "{replaced}");
    steer(&["shelve", "site-lost:lviv", "--for", "2h"]);
    {
        let inside = node.state();
        let alarms = inside.centre.alarms();
        assert!(alarms[0].is_shelved(inside.centre.now()), "{alarms:?}");
    }
    assert_documented(
        &node.run(&["alarm", "unshelve", "site-lost:lviv", "-o", "json"]).assert_ok().json(),
    );
    let gone = node.run(&["alarm", "acknowledge", "site-lost:odesa"]);
    assert_eq!(gone.error(), "E-REFUSED");
}

#[test]
fn alarm_list_shows_owners_notes_and_closed_queues() {
    let node = node();
    let listed = node.run(&["alarm", "list"]).assert_ok().out;
    let acknowledged = |line: &str| line.contains("  olena, ") && line.contains(" ago");
    assert!(listed.lines().any(acknowledged), "{listed}");
    let severities = listed.lines().skip(1).filter_map(|line| line.split_whitespace().nth(1));
    assert_eq!(severities.take(2).collect::<Vec<_>>(), ["CRITICAL", "warning"], "{listed}");
    assert!(listed.contains("handover notes\nsite-lost:lviv  the carrier"), "{listed}");
    {
        let mut inside = node.state();
        let boards = &mut inside.canned;
        boards.cluster.as_mut().expect("there").alarms.clear();
        let queue = &mut boards.queues[0];
        (queue.open, queue.closed_until_ms) = (false, Some(1_801_476_000_000));
    }
    let listed = node.run(&["alarm", "list"]).assert_ok().out;
    assert!(listed.starts_with("no alarms\nbilling is closed until 2027-02-"), "{listed}");
    let json = node.run(&["alarm", "list", "-o", "json"]).assert_ok().json();
    assert_eq!(json["closed_queues"][0]["queue"], "billing");
    assert_documented(&json);
    let queues = node.run(&["queue", "list"]).assert_ok().out;
    assert!(queues.contains("  closed until 2027-02-"), "{queues}");
}

#[test]
fn queue_list_names_period_and_definition() {
    let table = node().run(&["queue", "list"]).assert_ok().out;
    assert!(table.contains("current reporting day") && table.contains("service level:"), "{table}");
}

#[test]
fn queue_show_says_when_a_closed_queue_opens() {
    let node = node();
    {
        let queue = &mut node.state().canned.queues[0];
        (queue.open, queue.closed_until_ms) = (false, None);
        queue.opens_ms = Some(1_801_476_000_000);
    }
    let shown = node.run(&["queue", "show", "billing"]).assert_ok().out;
    assert!(shown.contains("closed until 2027-02-"), "{shown}");
}

#[test]
fn site_show_labels_node_ids() {
    let shown = node().run(&["site", "show", "kyiv"]).assert_ok().out;
    let is_labelled = |line: &str| line.starts_with("nodes") && line.ends_with("node 1");
    assert!(shown.lines().any(is_labelled), "{shown}");
}

#[test]
fn agent_list_shows_home_site() {
    let node = node();
    node.state().canned.agents[0].config.as_mut().expect("a configuration").home_site =
        "odesa".into();
    let listed = node.run(&["agent", "list"]).assert_ok().out;
    let lines: Vec<_> = listed.lines().collect();
    assert!(lines[0].contains("HOME SITE") && lines[1].contains("odesa"), "{listed}");
}

#[test]
fn agent_name_in_place_of_id_gets_a_suggestion() {
    let node = node();
    let error = |name| node.run(&["agent", "move", name, "--to", "billing"]).err;
    let latin = error("Olena");
    assert!(latin.contains("\"Olena\" is not a valid agent id: try `olena`"), "{latin}");
    let cyrillic = error("Олена");
    assert!(cyrillic.contains("agent list --text") && !cyrillic.contains("try `"), "{cyrillic}");
}

#[test]
fn long_lists_are_paginated() {
    let node = node();
    let page = node.run(&["agent", "list", "--limit", "2", "-o", "json"]).assert_ok().json();
    assert_eq!((&page["total"], &page["next"]), (&3.into(), &"agent-1".into()));
    let run_result = node.run(&["agent", "list", "--limit", "2"]).assert_ok();
    assert!(
        run_result.out.contains("showing 2 of 3 agents; next page: --after agent-1"),
        "{}",
        run_result.out
    );
    let last = node.run(&["agent", "list", "--after", "agent-1", "-o", "json"]).assert_ok().json();
    assert_eq!(last["agents"].as_array().map(Vec::len), Some(1));
    assert_eq!(last["next"], Value::Null);
    let page = node.run(&["contact", "list", "--limit", "1", "-o", "json"]).assert_ok().json();
    assert_eq!((&page["total"], &page["next_skip"]), (&2.into(), &1.into()));
    let page = node.run(&["contact", "list", "--skip", "1", "-o", "json"]).assert_ok().json();
    assert_eq!((&page["contacts"][0]["id"], &page["next_skip"]), (&"c-2".into(), &Value::Null));
    let stage =
        node.run(&["contact", "list", "--stage", "wrap-up", "-o", "json"]).assert_ok().json();
    assert_eq!((&stage["total"], &stage["contacts"][0]["id"]), (&1.into(), &"c-2".into()));
}

#[test]
fn missing_object_exits_with_code_1() {
    let node = node();
    node.state().canned.contact = None;
    node.state().canned.explanation = None;
    for args in [
        &["site", "show", "odesa"][..],
        &["node", "show", "9"],
        &["queue", "show", "nothing"],
        &["agent", "show", "nobody"],
        &["contact", "show", "c-9"],
        &["contact", "explain", "c-9"],
    ] {
        assert_eq!(node.run(args).error(), "E-NOT-FOUND", "{args:?}");
    }
    // A closed contact is shown as closed.
    node.state().canned.contact = Some(api::GetContactResponse {
        closed: Some(stored::ClosedContact {
            outcome: stored::Outcome::Abandoned.into(),
            ..stored::ClosedContact::default()
        }),
        ..api::GetContactResponse::default()
    });
    let run_result = node.run(&["contact", "explain", "c-9"]).assert_ok();
    assert!(
        run_result.out.starts_with("contact c-9: closed (abandoned while waiting)"),
        "{}",
        run_result.out
    );
    assert_documented(&node.run(&["contact", "explain", "c-9", "-o", "json"]).assert_ok().json());
}

#[test]
fn dry_run_shows_but_creates_nothing() {
    let node = node();
    let token = stored::JoinToken {
        id: 7,
        site: "lviv".into(),
        expires_ms: u64::MAX,
        ..stored::JoinToken::default()
    };
    node.state().canned.cluster.as_mut().expect("there").tokens = vec![token];
    let centre =
        node.write_file("centre.toml", "[[skill]]\nid = \"english\"\nname = \"English\"\n");
    let centre = centre.to_str().expect("UTF-8");
    for (args, part) in [
        (
            &["cluster", "join-token", "--site", "lviv"][..],
            "a token that lets one voter join at lviv",
        ),
        (&["cluster", "revoke-token", "7"], "open"),
        (&["identity", "issue", "vera", "--out", "/nowhere/vera"], "none yet (no permissions)"),
        (&["apply", "-f", centre], "+ skill english"),
    ] {
        let dry = [args, &["--dry-run"]].concat();
        let run_result = node.run(&dry).assert_ok();
        assert!(run_result.out.contains(part), "{part}: {}", run_result.out);
        assert_documented(&node.run(&[&dry[..], &["-o", "json"]].concat()).assert_ok().json());
    }
    assert_eq!(node.sent_commands(), []);
    let nothing = node.run(&["cluster", "revoke-token", "8", "--dry-run"]);
    assert_eq!(nothing.error(), "E-NOT-FOUND");
}

#[test]
fn contact_with_only_amendments_is_shown() {
    use stored::amendment::What;
    let node = node();
    let amendment = |what| stored::Amendment { contact: "c-9".into(), what: Some(what) };
    node.state().canned.contact = Some(api::GetContactResponse {
        amendments: vec![amendment(What::Csat(90)), amendment(What::Resolved(true))],
        ..api::GetContactResponse::default()
    });
    let run_result = node.run(&["contact", "show", "c-9"]).assert_ok();
    assert!(
        run_result.out.contains("90 out of 100") && run_result.out.contains("resolved"),
        "{}",
        run_result.out
    );
    let json = node.run(&["contact", "show", "c-9", "-o", "json"]).assert_ok().json();
    assert_eq!(json["amendments"][1]["resolved"], true);
    assert_documented(&json);
}

#[test]
fn duplicate_amendments_are_shown_once() {
    use stored::amendment::{Disposition, What};
    let node = node();
    let said = |words: &str| stored::Amendment {
        contact: "c-9".into(),
        what: Some(What::Disposition(Disposition {
            disposition: words.into(),
            resolved: Some(true),
        })),
    };
    let record = stored::ContactRecord {
        contact: "c-9".into(),
        disposition: Some("lost card".into()),
        resolved: Some(true),
        ..stored::ContactRecord::default()
    };
    node.state().canned.contact = Some(api::GetContactResponse {
        records: vec![record],
        // Newest first.
        amendments: ["lost card", "new card", "new card", "lost card"].map(said).into(),
        ..api::GetContactResponse::default()
    });
    let json = node.run(&["contact", "show", "c-9", "-o", "json"]).assert_ok().json();
    let shown = json["amendments"].as_array().expect("a list");
    let shown: Vec<_> = shown.iter().map(|said| &said["disposition"]).collect();
    assert_eq!(shown, ["lost card", "new card"]);
}
