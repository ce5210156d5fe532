//! Tests of site operations against an in-process node.

use std::io;

use acd::channel::{Channel, Channels};
use acd::codec::command_to_stored;
use acd::command::{
    AgentCommand, Command, ConfigCommand, ContactCommand, Enqueue, SiteCommand, Submission,
    WorkCommand,
};
use acd::config::{AgentConfig, Assignment, Capacity, Grade, Priority, QueueConfig, Requirements};
use acd::ids::{AgentId, ContactId, NodeId, QueueId, Revision};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::{Attributes, Label};
use clap::Parser;
use i18n::Language;
use proto::api::v1 as api;
use proto::api::v1::preview_response::Fate;
use proto::api::v1::preview_response::fate::State;
use proto::stored::v1 as stored;
use test_node::{ADMIN, Fault, TestNode, TestNodeState, preview_with, principal};

use super::*;
use crate::commands::tests::assert_documented;
use crate::testing::{CliRun, RunCli};

/// A mock terminal with scripted answers, which may be interactive or unattended.
struct ScriptedTerminal<F> {
    attended: bool,
    /// The operator's remaining answers, in order.
    answers: Vec<&'static str>,
    /// Everything shown to the operator.
    shown: String,
    /// Runs while the operator reads the prompt.
    on_prompt: F,
}

impl<F: FnMut()> ScriptedTerminal<F> {
    fn with_answers(answers: &[&'static str], on_prompt: F) -> Self {
        let answers = answers.iter().rev().copied().collect();
        Self { attended: true, answers, shown: String::new(), on_prompt }
    }
}

impl<F: FnMut()> Terminal for ScriptedTerminal<F> {
    fn is_attended(&self) -> bool {
        self.attended
    }

    fn prompt(&mut self, text: &str, prompt: &str) -> io::Result<String> {
        self.shown += &format!("{text}\n{prompt}\n");
        (self.on_prompt)();
        Ok(self.answers.pop().unwrap_or_default().to_owned())
    }

    fn say(&mut self, line: &str) {
        self.shown += &format!("{line}\n");
        (self.on_prompt)();
    }

    fn progress(&mut self, _: usize, _: usize) {}
}

/// Runs a command on `terminal`, and returns its standard output and result.
fn run_on_terminal(
    node: &TestNode,
    args: &[&str],
    terminal: &mut impl Terminal,
) -> (String, Result<CommandOutput, Failure>) {
    let identity = node.identity(ADMIN, &[node.address]);
    let identity = identity.to_str().expect("UTF-8");
    let args =
        ["quorumcall", "--identity", identity, "site"].into_iter().chain(args.iter().copied());
    let cli = crate::commands::Cli::try_parse_from(args).expect("proper");
    let crate::commands::Command::Site(verb) = cli.command else { panic!("{:?}", cli.command) };
    let mut out = Vec::new();
    let answer = verb.run(&cli.options, terminal, &mut out);
    (String::from_utf8(out).expect("UTF-8"), answer)
}

fn run_drain(node: &TestNode, more: &[&str]) -> CliRun {
    node.run(&[&["site", "drain", "kyiv", "--reason", "works", "--yes"], more].concat())
}

fn state(node: &TestNode) -> &'static str {
    kyiv(&node.state(), |site| site.state.word())
}

fn kyiv<T>(inside: &TestNodeState, inspect: impl FnOnce(&acd::site::Site) -> T) -> T {
    inspect(inside.centre.site(&SiteId::new("kyiv").expect("a slug")).expect("there"))
}

/// Marks Kyiv as suspect.
fn mark_suspect(node: &TestNode) {
    let site = SiteId::new("kyiv").expect("a slug");
    let suspect = Submission::new(principal("node-1"), SiteCommand::Suspect { site }.into());
    node.state().apply(suspect).expect("a node");
}

fn sent(node: &TestNode) -> Vec<Command> {
    node.state().commands.iter().map(|(command, _)| command.clone()).collect()
}

const CURRENT_REVISION: Option<Revision> = Some(Revision(1));

/// Offers an e-mail to an agent in Kyiv.
fn offer_email(node: &TestNode) {
    let mut inside = node.state();
    let mut must = |who: &str, command: Command| {
        let done = inside.apply(Submission::new(principal(who), command));
        done.expect("the command is applied")
    };
    let queue = QueueId::new("post").expect("a slug");
    let agent = AgentId::new("anna").expect("a slug");
    let label = |text| Label::new(text).expect("a label");
    let site = SiteId::new("kyiv").expect("a slug");
    let mut config = QueueConfig::new(queue.clone(), label("Post"));
    config.channels = Channels::of(&[Channel::Email]);
    must(ADMIN, ConfigCommand::PutQueue { config, expected: None }.into());
    let grade = Grade::new(1).expect("a grade");
    let config = AgentConfig {
        id: agent.clone(),
        name: label("Anna"),
        home_site: site.clone(),
        skills: Vec::new(),
        queues: vec![Assignment { queue: queue.clone(), grade }],
        capacity: Capacity::default(),
    };
    must(ADMIN, ConfigCommand::PutAgent { config, expected: None }.into());
    let roles = Roles::of(&[Role::Ingress]);
    let put = ConfigCommand::PutPrincipal {
        principal: principal("edge"),
        roles,
        site: Some(site),
        expected: None,
    };
    must(ADMIN, put.into());
    let log_in = AgentCommand::LogIn { agent: agent.clone(), node: NodeId(1) };
    let Reply::LoggedIn { epoch, .. } = must("anna", log_in.into()) else { panic!() };
    must("anna", AgentCommand::Ready { agent, epoch }.into());
    let enqueue = Enqueue {
        contact: ContactId::new("mail").expect("a valid ID"),
        queue,
        channel: Channel::Email,
        priority: Priority::new(0).expect("a priority"),
        site: None,
        requirements: Requirements::from([]),
        preferred: None,
        preferred_wait: None,
        not_before: None,
        attributes: Attributes::default(),
        asked_for: None,
        can_ring_all: false,
    };
    must("edge", ContactCommand::Enqueue(enqueue).into());
}

#[test]
fn plans_warn_when_resulting_load_exceeds_capacity() {
    let node = TestNode::start();
    for (now, then, queue, warning) in [
        (1_222, 2_037, 900, Some("load 203.7 %\n")),
        (1_222, 1_222, 1_500, Some("load 122.2 %, billing 150.0 %\n")),
        (500, 800, 1_500, Some("billing 150.0 %\n")),
        (500, 1_000, 1_000, None),
    ] {
        {
            let impact = &mut node.state().canned.impact;
            (impact.load_now_per_mille, impact.load_then_per_mille) = (Some(now), Some(then));
            impact.queues = vec![api::site_impact::QueueImpact {
                queue: "billing".into(),
                load_then_per_mille: Some(queue),
                ..Default::default()
            }];
        }
        for verb in ["drain", "failover"] {
            let plan = node.run(&["site", verb, "kyiv", "--dry-run"]).assert_ok().out;
            let found = plan.split_once("OVERLOAD at the other sites: ").map(|(_, rest)| rest);
            assert_eq!(found.is_some(), warning.is_some(), "{plan}");
            assert!(found.unwrap_or_default().starts_with(warning.unwrap_or_default()), "{plan}");
        }
    }
}

#[test]
fn drain_is_planned_executed_and_reported() {
    let node = TestNode::start();
    let output = run_drain(&node, &["--deadline", "5m"]).assert_ok();
    let plan = output.out.find("plan: drain kyiv").expect("the plan comes first");
    assert!(
        plan < output.out.find("drain kyiv: done, revision 2").expect("told"),
        "{}",
        output.out
    );
    for part in [
        "ok  the site is active",
        "the leader is at this site: leadership moves to another site first",
        "in 5m, pending offers return to their queue positions (1 now)",
        "conversations are not disconnected",
        "OVERLOAD at the other sites: load 118.2 %",
        "holds without this site: 2 of 3 voters reachable, 2 required",
        "billing        4        9        3",
    ] {
        assert!(output.out.contains(part), "{part}: {}", output.out);
    }
    let site = SiteId::new("kyiv").expect("a slug");
    let (deadline, expiry) = (Millis::minutes(5), Millis::hours(8));
    let (callback, force) = (false, false);
    let command =
        SiteCommand::Drain { site, deadline, expiry, callback, force, expected: CURRENT_REVISION };
    assert_eq!(sent(&node), [command.into()]);
    let reason = node.state().commands[0].1.clone();
    assert_eq!(reason.as_ref().map(Label::as_str), Some("works"));
    // The site has no work, so the drain ends at once.
    assert!(output.out.contains("the site is drained"), "{}", output.out);

    let cancelled =
        node.run(&["site", "cancel-drain", "kyiv", "--yes", "-o", "json"]).assert_ok().json();
    assert_eq!(
        (&cancelled["outcome"]["outcome"], &cancelled["state"]),
        (&"done".into(), &"active".into())
    );
    assert_documented(&cancelled);
    let again = node.run(&["site", "cancel-drain", "kyiv", "--yes"]);
    assert_eq!(again.error(), "E-PRECONDITION");
    assert!(again.out.contains("NO  the site has no active drain"), "{}", again.out);
}

#[test]
fn drain_plan_states_what_happens_to_agents() {
    let plan = |off_duty, has_other_host| {
        let queues_without_phones = vec!["billing".to_owned()];
        let servers = api::site_impact::ServerUse {
            sessions: 7,
            desk_phones: 2,
            has_other_host,
            queues_without_phones,
            ..Default::default()
        };
        let (servers, quorum) = (Some(servers), Some(api::QuorumLeft::default()));
        let impact = Some(api::SiteImpact { servers, quorum, ..Default::default() });
        let response = api::GetSiteImpactResponse { freshness: Some(Default::default()), impact };
        let (freshness, impact) = ImpactReport::of(response).expect("a complete response");
        let action = SiteAction::Failover { deadline: Millis(1), expiry: Millis(2), off_duty };
        let site = SiteId::new("kyiv").expect("a slug");
        let command = action.supported_by(&impact).command(site.clone(), 1);
        assert_eq!(matches!(command, Command::Site(SiteCommand::DrainOffDuty { .. })), off_duty);
        plan::SitePlan::new(&site, action, freshness, impact, false, None).consequences.join("\n")
    };
    let maintenance = plan(false, true);
    for part in ["keep working", "(7 now)", "(2 now)", "NO AGENTS REMAIN for calls in billing"] {
        assert!(maintenance.contains(part), "{part}: {maintenance}");
    }
    assert!(!maintenance.contains("OVERLOAD"), "{maintenance}");
    for (text, part) in [(plan(true, true), "wherever"), (plan(false, false), "NO OTHER SITE")] {
        assert!(text.contains(part) && !text.contains("keep working"), "{text}");
    }
}

#[test]
fn dry_run_changes_nothing() {
    let node = TestNode::start();
    mark_suspect(&node);
    for args in [
        &["drain", "kyiv"][..],
        &["drain", "kyiv", "--callback", "--force"],
        &["failover", "kyiv"],
        &["failover", "kyiv", "--unplanned"],
    ] {
        let output = node.run(&[&["site"], args, &["--dry-run"]].concat()).assert_ok();
        assert!(output.out.starts_with("plan: "), "{}", output.out);
        let dry = [&["site"], args, &["--dry-run", "-o", "json"]].concat();
        let json = node.run(&dry).assert_ok().json();
        assert_eq!(json["outcome"]["outcome"], "planned");
        assert_eq!(
            (&json["plan"]["revision"], &json["plan"]["impact"]["offered"]),
            (&1.into(), &1.into())
        );
        assert_documented(&json);
    }
    assert_eq!(sent(&node), []);
    // Each plan reads the state and a preview. Declaring a site lost also reads the feature level.
    assert_eq!(node.state().linearizable_reads, 18, "a plan uses linearizable reads");
}

#[test]
fn plan_is_localised() {
    let node = TestNode::start();
    let plan = || node.run(&["site", "drain", "kyiv", "--dry-run"]).assert_ok().out;
    let ukrainian = Language::Ukrainian.scope(plan);
    assert!(ukrainian.starts_with("план: вивести kyiv з роботи\n"), "{ukrainian}");
    assert!(ukrainian.contains("навантаження 118,2 %"), "{ukrainian}");
}

#[test]
fn change_requires_confirmation_and_reason() {
    let node = TestNode::start();
    let no_reason = node.run(&["site", "drain", "kyiv", "--yes"]);
    assert_eq!(no_reason.error(), "E-NEEDS-REASON");
    assert!(no_reason.out.starts_with("plan: drain kyiv"), "{}", no_reason.out);

    let drain = ["drain", "kyiv", "--reason", "works"];
    let mut unattended =
        ScriptedTerminal { attended: false, ..ScriptedTerminal::with_answers(&["kyiv"], || {}) };
    let (_, answer) = run_on_terminal(&node, &drain, &mut unattended);
    let answer = answer.expect("the plan is printed");
    assert!(answer.text.starts_with("plan: drain kyiv"), "{}", answer.text);
    assert_eq!(answer.failure.map(|failure| failure.code), Some(ErrorCode::NeedsYes));

    for answers in [&["y"][..], &["lviv"], &[]] {
        let mut person = ScriptedTerminal::with_answers(answers, || {});
        let (_, answer) = run_on_terminal(&node, &drain, &mut person);
        assert_eq!(answer.map_err(|failure| failure.code), Err(ErrorCode::NotConfirmed));
        assert!(person.shown.contains("Type kyiv to drain the site:"), "{}", person.shown);
    }
    let mut silent = ScriptedTerminal::with_answers(&["kyiv", ""], || {});
    let (_, answer) = run_on_terminal(&node, &["drain", "kyiv"], &mut silent);
    assert_eq!(answer.map_err(|failure| failure.code), Err(ErrorCode::NotConfirmed));
    assert_eq!(sent(&node), []);

    let mut person = ScriptedTerminal::with_answers(&["kyiv", "water in the cellar"], || {});
    let (_, answer) = run_on_terminal(&node, &["drain", "kyiv"], &mut person);
    assert_eq!(answer.expect("done").failure, None);
    let reason = node.state().commands[0].1.clone();
    assert_eq!(reason.as_ref().map(Label::as_str), Some("water in the cellar"));
}

#[test]
fn stale_plan_reports_what_changed() {
    let node = TestNode::start();
    let drain = SiteCommand::Drain {
        site: acd::ids::SiteId::new("kyiv").expect("a slug"),
        deadline: Millis::minutes(10),
        expiry: Millis::hours(8),
        callback: false,
        force: false,
        expected: None,
    };
    let audit_record = |principal: &str, refused| stored::AuditRecord {
        principal: principal.into(),
        reason: Some("new switches".into()),
        command: Some(command_to_stored(&Command::Site(drain.clone()))),
        refused,
        ..stored::AuditRecord::default()
    };
    // The last audit entry is this command's own rejection.
    let records =
        [audit_record("petro", None), audit_record("olena", Some(stored::Refusal::default()))];
    let entry = |record| api::AuditEntry { record: Some(record), ..api::AuditEntry::default() };
    node.state().canned.audit = records.map(entry).into();
    let mut overtaken = ScriptedTerminal::with_answers(&["kyiv"], || {
        run_drain(&node, &[]).assert_ok();
    });
    let (_, answer) =
        run_on_terminal(&node, &["drain", "kyiv", "--reason", "works"], &mut overtaken);
    let answer = answer.expect("told");
    assert!(answer.text.contains("REJECTED"), "{}", answer.text);
    let failure = answer.failure.expect("stale");
    assert_eq!((failure.code, failure.code.exit_code()), (ErrorCode::StalePlan, 1));
    assert!(
        failure.why.contains("revision 1 → 2; state changed from active to drained"),
        "{failure}"
    );
    assert!(failure.why.ends_with("; petro: site drain kyiv (new switches)"), "{failure}");
    assert!(failure.remedy.starts_with("check the current state with "), "{failure}");
    assert_eq!(sent(&node).len(), 2, "the command is not retried");

    // Pass the expected revision of an earlier plan.
    let late = node.run(&["site", "return", "kyiv", "--expected", "1", "--yes", "--reason", "x"]);
    assert_eq!(late.error(), "E-STALE-PLAN");
    assert!(late.err.contains("current revision is 2, not 1"), "{}", late.err);
    assert_eq!(sent(&node).len(), 2);
    node.run(&["site", "return", "kyiv", "--expected", "2", "--yes", "--reason", "x"]).assert_ok();
    assert_eq!(state(&node), "active");
}

#[test]
fn failover_is_blocked_if_quorum_would_be_lost() {
    let node = TestNode::start();
    let quorum = proto::api::v1::QuorumLeft {
        voters: 3,
        needed: 2,
        answer_elsewhere: 1,
        kept: false,
        voter_sites: vec!["kyiv".into(), "lviv".into()],
        ..proto::api::v1::QuorumLeft::default()
    };
    node.state().canned.impact.quorum = Some(quorum);
    let fail_over = ["site", "failover", "kyiv", "--reason", "fire", "--yes"];
    for args in [&fail_over[..], &[&fail_over[..], &["--unplanned"]].concat()] {
        let output = node.run(args);
        assert_eq!(output.error(), "E-PRECONDITION");
        assert!(
            output.err.contains("1 of 3 voters reachable elsewhere, 2 required"),
            "{}",
            output.err
        );
        let why = "automatic failover between kyiv and lviv is not possible";
        assert!(
            output.err.contains(why) && output.err.contains("--role witness"),
            "{}",
            output.err
        );
        assert!(output.out.contains("NO  quorum LOST without this site"), "{}", output.out);
    }
    assert_eq!(sent(&node), []);
    // A drain leaves the nodes running, so it is allowed.
    run_drain(&node, &[]).assert_ok();
}

#[test]
fn drain_plan_counts_callbacks() {
    let node = TestNode::start();
    node.state().canned.preview = Some(preview_with(Ok(Fate {
        queue: "billing".into(),
        callback: true,
        state: Some(State::Stage("queued".into())),
        contacts: 3,
        ..Fate::default()
    })));
    let output = node.run(&["site", "drain", "kyiv", "--callback", "--dry-run"]).assert_ok();
    assert!(output.out.contains("become callbacks (3 waiting now)"), "{}", output.out);
    node.state().canned.preview = Some(preview_with(Err("not-permitted")));
    let output = node.run(&["site", "drain", "kyiv", "--dry-run"]).assert_ok();
    assert!(output.out.contains("the command would currently be REJECTED"), "{}", output.out);
}

#[test]
fn return_plan_counts_immediate_offers() {
    let node = TestNode::start();
    run_drain(&node, &[]).assert_ok();
    node.state().canned.preview = Some(preview_with(Ok(Fate {
        queue: "billing".into(),
        state: Some(State::Stage("offered".into())),
        contacts: 3,
        ..Fate::default()
    })));
    let output = node.run(&["site", "return", "kyiv", "--dry-run"]).assert_ok();
    assert!(output.out.contains("3 contacts are offered to agents immediately"), "{}", output.out);
}

#[test]
fn return_plan_shows_added_capacity() {
    let node = TestNode::start();
    run_drain(&node, &[]).assert_ok();
    {
        let mut inside = node.state();
        let impact = &mut inside.canned.impact;
        let idle = |agents: &mut Option<proto::api::v1::AgentCounts>| {
            agents.get_or_insert_default().out_of_service = 25;
        };
        idle(&mut impact.agents);
        idle(&mut impact.queues[0].agents_there);
    }
    for verb in ["return", "cancel-drain"] {
        let output = node.run(&["site", verb, "kyiv", "--dry-run"]).assert_ok();
        assert!(
            output.out.contains("25 available agents at the site receive contacts again"),
            "{}",
            output.out
        );
        assert!(output.out.contains("92.9 % → 65.0 %"), "{}", output.out);
        assert!(!output.out.contains("118.2 %"), "{}", output.out);
        let row = output.out.lines().find(|line| line.starts_with("billing")).expect("a row");
        let row: Vec<_> = row.split_whitespace().collect();
        assert_eq!(row[..6], ["billing", "4", "9", "3", "28", "26"], "1 elsewhere, 25 there");
    }
}

#[test]
fn second_drain_warns_that_first_site_must_stay_up() {
    let node = TestNode::start();
    if let Some(quorum) = &mut node.state().canned.impact.quorum {
        quorum.drained_needed = vec!["lviv".into()];
    }
    let output = node.run(&["site", "drain", "kyiv", "--dry-run"]).assert_ok();
    assert!(output.out.contains("keep the already drained sites (lviv) running"), "{}", output.out);
}

#[test]
fn planned_failover_of_lost_site_names_unplanned() {
    let node = TestNode::start();
    mark_suspect(&node);
    let failover = ["site", "failover", "kyiv", "--reason", "fire", "--yes"];
    node.run(&[&failover[..], &["--unplanned"]].concat()).assert_ok();
    let output = node.run(&failover);
    assert_eq!(output.error(), "E-PRECONDITION");
    assert!(output.err.contains("add --unplanned"), "{}", output.err);
}

#[test]
fn site_is_declared_lost_and_returns() {
    let node = TestNode::start();
    let give_up =
        ["site", "failover", "kyiv", "--unplanned", "--no-callback", "--reason", "fire", "--yes"];
    let output = node.run(&give_up);
    assert_eq!(output.error(), "E-PRECONDITION");
    assert!(
        output.err.contains("the site's nodes are reachable: omit --unplanned"),
        "{}",
        output.err
    );
    mark_suspect(&node);
    node.state().canned.preview = Some(preview_with(Ok(Fate {
        queue: "billing".into(),
        state: Some(State::Stage("stranded".into())),
        contacts: 5,
        ..Fate::default()
    })));
    let lost = node.run(&give_up).assert_ok();
    assert!(
        lost.out.contains("the site returns to service automatically 30s after"),
        "{}",
        lost.out
    );
    assert!(lost.out.contains("5 contacts lose their ingress"), "{}", lost.out);
    assert!(
        !lost.out.contains("ASTERISK"),
        "this feature level leaves no callbacks behind: {}",
        lost.out
    );
    assert_eq!(state(&node), "lost");
    // An operator has confirmed that the site's Asterisk is off.
    let again = |version| {
        let cluster = proto::api::v1::ClusterStatus { version, ..Default::default() };
        node.state().canned.cluster = Some(cluster);
        node.run(&give_up)
    };
    let refused = again(2);
    assert_eq!(refused.error(), "E-PRECONDITION", "not supported at this feature level");
    assert!(refused.err.contains("the site is already marked as lost"), "{}", refused.err);
    let gone = again(3).assert_ok();
    assert!(gone.out.contains("MAKE SURE THAT THIS SITE'S ASTERISK IS SHUT DOWN"), "{}", gone.out);
    let early = node.run(&["site", "return", "kyiv", "--reason", "back", "--yes"]);
    assert_eq!(early.error(), "E-PRECONDITION");
    assert!(early.err.contains("once its nodes are reachable and have caught up"), "{}", early.err);
    let site = SiteId::new("kyiv").expect("a slug");
    let caught_up = Submission::new(principal("node-1"), SiteCommand::CaughtUp { site }.into());
    node.state().apply(caught_up).expect("a node");
    assert_eq!(state(&node), "returning");
    node.run(&["site", "return", "kyiv", "--reason", "back", "--yes"]).assert_ok();
    assert_eq!(state(&node), "active");
    let twice = node.run(&["site", "return", "kyiv", "--reason", "back", "--yes"]);
    assert_eq!(twice.error(), "E-PRECONDITION");
}

#[test]
fn rescue_plan_warns_about_islands_and_sends_the_rescue() {
    let node = TestNode::start();
    mark_suspect(&node);
    let failover = ["site", "failover", "kyiv", "--unplanned", "--reason", "fire"];
    let plain = node.run(&[&failover[..], &["--no-callback", "--dry-run"]].concat()).assert_ok();
    assert!(plain.out.contains("omit --no-callback"), "{}", plain.out);
    let rescue = node.run(&[&failover[..], &["--yes"]].concat()).assert_ok();
    assert!(rescue.out.contains("if the site is only partitioned"), "{}", rescue.out);
    let site = SiteId::new("kyiv").expect("a slug");
    assert_eq!(sent(&node), [SiteCommand::Rescue { site, expected: CURRENT_REVISION }.into()]);
}

#[test]
fn drained_site_can_be_declared_lost() {
    let node = TestNode::start();
    let give_up = ["site", "failover", "kyiv", "--unplanned", "--reason", "fire", "--yes"];
    assert_eq!(node.run(&give_up).error(), "E-PRECONDITION", "the site's nodes are still in use");
    run_drain(&node, &[]).assert_ok();
    let lost = node.run(&give_up).assert_ok();
    assert!(
        !lost.out.contains("returns to service automatically"),
        "the site's drain remains in effect: {}",
        lost.out
    );
    assert_eq!(state(&node), "lost");
}

#[test]
fn unknown_outcome_is_looked_up_or_names_its_request() {
    let node = TestNode::start();
    node.state().fault = Fault::UnknownOutcome;
    let output = run_drain(&node, &["--timeout", "300ms", "-o", "json"]);
    assert_eq!(output.error(), "E-OUTCOME-UNKNOWN");
    let json = output.json();
    assert_eq!(json["outcome"]["outcome"], "unknown");
    let request = json["outcome"]["request"].as_str().expect("a request");
    assert!(request.len() == 32 && output.err.contains(request), "{}", output.err);
    assert_eq!(state(&node), "active");

    // The change is committed, but the responding node does not know that.
    node.state().fault = Fault::AppliedButUnknown;
    let resolved = run_drain(&node, &["--timeout", "300ms", "-o", "json"]).assert_ok().json();
    assert_eq!(resolved["outcome"]["outcome"], "done");
    assert_eq!(resolved["outcome"]["new_revision"], 2);
    assert_eq!(state(&node), "drained");
}

#[test]
fn wait_reports_drain_progress() {
    let node = TestNode::start();
    offer_email(&node);
    let wait = ["drain", "kyiv", "--reason", "works", "--yes", "--wait", "-o", "json"];
    let mut cancelled = ScriptedTerminal::with_answers(&[], || {
        let site = SiteId::new("kyiv").expect("a slug");
        let cancel = SiteCommand::CancelDrain { site, expected: None };
        node.state().configure(cancel).expect("the operator role suffices");
    });
    let answer = run_on_terminal(&node, &wait, &mut cancelled).1.expect("told");
    let failure = answer.failure.expect("the site is not drained");
    assert_eq!(failure.code, ErrorCode::NotDrained);
    assert!(failure.why.contains("the site is active"), "{failure}");
    assert!(
        cancelled.shown.starts_with("kyiv: 1 offered, 2 in conversation"),
        "{}",
        cancelled.shown
    );

    let shown = node.run(&["site", "show", "kyiv", "-o", "json"]);
    assert_eq!(shown.error(), "E-NOT-FOUND", "this node's dashboard snapshot has no sites");
    let mut done = ScriptedTerminal::with_answers(&[], || {
        let mut inside = node.state();
        let contact = ContactId::new("mail").expect("a valid ID");
        let with = inside.centre.contact(&contact).and_then(|c| c.stage.engagement());
        let token = with.expect("offered").token;
        let decline = WorkCommand::Decline { contact, token };
        inside.apply(Submission::new(principal("anna"), decline.into())).expect("anna's");
    });
    let answer = run_on_terminal(&node, &wait, &mut done).1.expect("told");
    assert_eq!(answer.failure, None);
    let json: serde_json::Value = serde_json::from_str(&answer.text).expect("JSON");
    assert_eq!(json["state"], "drained");
    assert_documented(&json);
}
