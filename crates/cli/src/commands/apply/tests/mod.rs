mod concurrent;
mod consequences;
mod legacy;
mod reason_codes;
mod unlisted;
mod whole;

use acd::Centre;
use acd::command::{ClusterCommand, Command, ConfigCommand, SiteCommand};
use acd::config::Overflow;
use acd::ids::{QueueId, SiteId};
use acd::text::Label;
use acd::time::Millis;
use centre_file::reconcile::Object;
use test_node::{ADMIN, Fault, TestNode, principal};

use super::*;
use crate::testing::{CliRun, RunCli, run_as};

const REFERENCE: &str = include_str!("../../../../../../docs/centre-file.md");

/// Returns the example from the reference documentation.
fn example() -> String {
    let toml = REFERENCE.split("```toml\n").nth(1).and_then(|rest| rest.split("```").next());
    toml.expect("an example").to_owned()
}

/// A minimal file with two queues that reference each other.
const TWO_QUEUES: &str = r#"
[[site]]
id = "kyiv"
name = "Київ"

[[queue]]
id = "a"
name = "A"
overflow = { queue = "b" }

[[queue]]
id = "b"
name = "B"

[[queue.step]]
after = "0s"
extra_queues = ["a"]

[[agent]]
id = "anna"
name = "Anna"
home_site = "kyiv"
queues = { a = 1 }
"#;

/// Replaces the node's centre with a new one at `feature_level`.
fn reset_centre(node: &TestNode, feature_level: u32) {
    node.state().centre = Centre::new();
    let cluster = Label::new("Old").expect("a label");
    let (site, admin) = (SiteId::new("kyiv").expect("a slug"), principal(ADMIN));
    let init =
        ClusterCommand::Init { cluster, site, admin, replay: false, rules: Some(feature_level) };
    node.state().configure(init).expect("founded");
}

fn apply_file(node: &TestNode, content: &str, args: &[&str]) -> CliRun {
    let path = node.write_file("centre.toml", content);
    let path = path.to_str().expect("UTF-8");
    node.run(&[&["apply", "-f", path, "--yes"], args].concat())
}

fn diff_file(node: &TestNode, content: &str, args: &[&str]) -> CliRun {
    let path = node.write_file("centre.toml", content);
    node.run(&[&["diff", "-f", path.to_str().expect("UTF-8")], args].concat())
}

/// Applies a file with `--prune`, confirming any number of removals.
fn prune(node: &TestNode, content: &str, args: &[&str]) -> CliRun {
    let plan = diff_file(node, content, &["--prune", "-o", "json"]).assert_ok().json();
    let removes = plan["summary"]["removed"].to_string();
    apply_file(node, content, &[&["--prune", "--removes", &removes], args].concat())
}

fn overflow_of(node: &TestNode, queue: &str) -> Overflow {
    let inside = node.state();
    let queue = inside.centre.queue(&QueueId::new(queue).expect("a slug"));
    queue.expect("there").config.overflow.clone()
}

#[test]
fn apply_is_idempotent() {
    let node = TestNode::start();
    let plan = diff_file(&node, &example(), &[]).assert_ok();
    assert!(plan.out.contains("+ queue billing\n"), "{}", plan.out);
    assert!(
        plan.out.contains("\n    wrap_up: \"0s\"\n"),
        "non-default values are shown: {}",
        plan.out
    );
    assert!(
        plan.out.contains(
            "~ site kyiv (revision 1)\n    island: \"10s\"\n    leader_priority: 50 → 90\n"
        ),
        "{}",
        plan.out
    );
    assert!(node.state().commands.is_empty(), "a diff changes nothing");

    let applied = apply_file(&node, &example(), &["--reason", "spring"]).assert_ok();
    assert!(applied.out.contains("changes applied"), "{}", applied.out);
    assert_eq!(node.state().centre.counts(), (0, 1, 3, 3));
    let reasons: Vec<_> = node.state().commands.iter().map(|(_, reason)| reason.clone()).collect();
    assert!(reasons.iter().all(|r| r.as_ref().is_some_and(|r| r.as_str() == "spring")));
    let sent = reasons.len();

    let again = apply_file(&node, &example(), &[]).assert_ok();
    assert!(again.out.starts_with("no changes: "), "{}", again.out);
    let plan = diff_file(&node, &example(), &["--check"]).assert_ok();
    assert!(plan.out.starts_with("no changes: "), "{}", plan.out);
    assert_eq!(node.state().commands.len(), sent);
}

#[test]
fn island_mode_defaults_on_only_for_new_centres() {
    let more = format!("{TWO_QUEUES}[[site]]\nid = \"lviv\"\nname = \"Lviv\"\n");
    for (feature_level, after) in [(4, Some(Millis::seconds(10))), (3, None)] {
        let node = TestNode::start();
        let island = |site: &str| {
            let inside = node.state();
            inside.centre.site(&SiteId::new(site).expect("a slug")).expect("there").options.island
        };
        reset_centre(&node, feature_level);
        apply_file(&node, TWO_QUEUES, &[]).assert_ok();
        if feature_level < 4 {
            node.state().configure(ClusterCommand::RaiseVersion { to: 4 }).expect("upgraded");
        }
        diff_file(&node, TWO_QUEUES, &["--check"]).assert_ok();
        apply_file(&node, &more, &[]).assert_ok();
        assert_eq!((island("kyiv"), island("lviv")), (after, after));
        apply_file(&node, &format!("{more}island = \"never\"\n"), &[]).assert_ok();
        assert_eq!((island("kyiv"), island("lviv")), (after, None));
    }
}

#[test]
fn changes_are_reported_field_by_field() {
    let node = TestNode::start();
    apply_file(&node, &example(), &[]).assert_ok();
    let changed = example()
        .replace("wait_max = \"30m\"", "wait_max = \"45m\"\nauto_answer = true")
        .replace("head_starts = { 2 = \"90s\", 9 = \"strict\" }", "head_starts = { 2 = \"90s\" }")
        .replace("skills = { english = 9 }", "skills = { english = 10 }")
        .replace("after = \"20s\"", "after = \"30s\"")
        .replace("\"14:00-18:00\"]", "\"14:00-17:00\"]");
    let plan = diff_file(&node, &changed, &["-o", "json"]).assert_ok().json();
    let fields = |kind: &str, id: &str| {
        let changes = plan["changes"].as_array().expect("changes");
        let change = changes.iter().find(|c| c["kind"] == kind && c["id"] == id);
        let fields = change.expect("changed")["fields"].as_array().expect("fields").clone();
        let triple = |field: &serde_json::Value| {
            let text = |name: &str| field[name].as_str().unwrap_or("-").to_owned();
            (text("field"), text("before"), text("after"))
        };
        fields.iter().map(triple).collect::<Vec<_>>()
    };
    let triple = |a: &str, b: &str, c: &str| (a.to_owned(), b.to_owned(), c.to_owned());
    assert_eq!(
        fields("queue", "billing"),
        [
            triple("auto_answer", "false", "true"),
            triple("head_starts.9", "\"strict\"", "-"),
            triple("step 2.after", "\"20s\"", "\"30s\""),
            triple("wait_max", "\"30m\"", "\"45m\""),
        ]
    );
    assert_eq!(fields("agent", "anna"), [triple("skills.english", "9", "10")]);
    let [(field, before, after)] = &fields("calendar", "office")[..] else { panic!("one field") };
    assert_eq!(field, "weekly.mon");
    assert_eq!(before, r#"["09:00-13:00", "14:00-18:00"]"#);
    assert_eq!(after, r#"["09:00-13:00", "14:00-17:00"]"#);
    assert_eq!(plan["summary"]["changed"], 3);
    assert_eq!((&plan["summary"]["added"], &plan["summary"]["removed"]), (&0.into(), &0.into()));
    assert_eq!(plan["changes"][0]["outcome"], "planned");

    let drift = diff_file(&node, &changed, &["--check"]);
    assert_eq!(drift.error(), "E-DRIFT");
    assert!(
        drift.out.contains("~ queue billing (revision 2)"),
        "the drift is shown too: {}",
        drift.out
    );
}

#[test]
fn unlisted_objects_remain_unless_pruned() {
    let node = TestNode::start();
    apply_file(&node, &example(), &[]).assert_ok();
    apply_file(&node, TWO_QUEUES, &[]).assert_ok();
    assert_eq!(node.state().centre.counts(), (0, 1, 5, 3), "nothing was deleted");

    let plan = diff_file(&node, TWO_QUEUES, &["--prune"]).assert_ok();
    assert!(plan.out.contains("- queue billing (revision 2)\n"), "{}", plan.out);
    assert!(
        plan.out.contains("kept principal olena: you cannot remove your own principal\n"),
        "{}",
        plan.out
    );
    let pruned = prune(&node, TWO_QUEUES, &["-o", "json"]).assert_ok().json();
    assert_eq!(pruned["summary"]["not_done"], 0);
    assert_eq!(node.state().centre.counts(), (0, 1, 2, 1));
    assert!(node.state().centre.principal(&principal(ADMIN)).is_some());
    assert!(node.state().centre.principal(&principal("edge-kyiv")).is_none());
    let again = apply_file(&node, TWO_QUEUES, &["--prune"]).assert_ok();
    assert!(again.out.starts_with("no changes"), "{}", again.out);
}

#[test]
fn mutually_referencing_queues_can_be_pruned() {
    let node = TestNode::start();
    apply_file(&node, TWO_QUEUES, &[]).assert_ok();
    let nothing = "[[site]]\nid = \"kyiv\"\nname = \"Київ\"\n";
    prune(&node, nothing, &[]).assert_ok();
    assert_eq!(node.state().centre.counts(), (0, 0, 0, 1));
}

/// Returns `TWO_QUEUES` with `count` additional agents.
fn with_agents(count: usize) -> String {
    let agent =
        |n| format!("[[agent]]\nid = \"agent-{n}\"\nname = \"{n}\"\nhome_site = \"kyiv\"\n");
    TWO_QUEUES.to_owned() + &(0..count).map(agent).collect::<String>()
}

#[test]
fn empty_file_is_rejected_before_connecting() {
    let node = TestNode::start();
    apply_file(&node, TWO_QUEUES, &[]).assert_ok();
    let settings = "[settings]\norphan_after = \"9m\"\n";
    for (content, args) in [
        ("", &[][..]),
        ("", &["--prune", "--reason", "weekly"]),
        ("# centre.toml\n", &["--prune"]),
        (settings, &["--prune"]),
    ] {
        let refused = apply_file(&node, content, args);
        assert_eq!(refused.error(), "E-CENTRE-REFUSED", "{content:?} {args:?}");
        assert!(refused.err.contains("the file defines no sites"), "{}", refused.err);
    }
    assert_eq!(diff_file(&node, "", &["--prune"]).error(), "E-CENTRE-REFUSED");
    assert_eq!(node.state().centre.counts(), (0, 1, 2, 1));
    apply_file(&node, settings, &[]).assert_ok();
}

#[test]
fn mass_removal_needs_more_than_yes() {
    let node = TestNode::start();
    apply_file(&node, &with_agents(7), &[]).assert_ok();
    // Simulates a file truncated by a full disk.
    let plan = diff_file(&node, TWO_QUEUES, &["--prune"]).assert_ok();
    assert!(plan.out.contains("\n7 removed: REMOVES 7 of 8 agents\n"), "{}", plan.out);
    let refused = apply_file(&node, TWO_QUEUES, &["--prune", "--reason", "weekly"]);
    assert_eq!(refused.error(), "E-REMOVALS");
    assert!(refused.err.contains("removes 7 of 8 agents"), "{}", refused.err);
    assert!(refused.err.contains("--removes 7"), "{}", refused.err);
    let another = apply_file(&node, TWO_QUEUES, &["--prune", "--removes", "6"]);
    assert_eq!(another.error(), "E-REMOVALS");
    assert!(another.err.contains("removals in the plan is 7, not 6"), "{}", another.err);
    assert_eq!(node.state().centre.counts(), (0, 8, 2, 1));

    // First a routine removal of less than half, then a mass removal with the right count.
    apply_file(&node, &with_agents(4), &["--prune"]).assert_ok();
    assert_eq!(node.state().centre.counts(), (0, 5, 2, 1));
    apply_file(&node, TWO_QUEUES, &["--prune", "--removes", "4"]).assert_ok();
    assert_eq!(node.state().centre.counts(), (0, 1, 2, 1));
}

#[test]
fn truncated_file_cannot_prune_small_centre() {
    let node = TestNode::start();
    apply_file(&node, &with_agents(2), &[]).assert_ok();
    assert_eq!(node.state().centre.counts(), (0, 3, 2, 1));
    // Removing one of three is normal.
    apply_file(&node, &with_agents(1), &["--prune"]).assert_ok();
    let (truncated, _) = TWO_QUEUES.split_once("[[queue]]").expect("a site comes first");
    let refused = apply_file(&node, truncated, &["--prune"]);
    assert_eq!(refused.error(), "E-REMOVALS");
    assert!(refused.err.contains("2 of 2 queues, 2 of 2 agents"), "{}", refused.err);
    assert_eq!(node.state().centre.counts(), (0, 2, 2, 1));
}

#[test]
fn removing_only_ingress_needs_more_than_yes() {
    let node = TestNode::start();
    let edge = "[[principal]]\nid = \"edge-kyiv\"\nroles = [\"ingress\"]\nsite = \"kyiv\"\n";
    apply_file(&node, &format!("{TWO_QUEUES}\n{edge}"), &[]).assert_ok();
    // The file lacks its last section. The applying principal is always kept.
    let refused = apply_file(&node, TWO_QUEUES, &["--prune"]);
    assert_eq!(refused.error(), "E-REMOVALS");
    assert!(refused.err.contains("1 of 1 principals"), "{}", refused.err);
}

#[test]
fn interactive_mass_removal_requires_typing_count() {
    struct ScriptedAnswer(&'static str, String);

    impl Terminal for ScriptedAnswer {
        fn is_attended(&self) -> bool {
            true
        }

        fn prompt(&mut self, _: &str, question: &str) -> io::Result<String> {
            self.1 = question.to_owned();
            Ok(self.0.into())
        }

        fn say(&mut self, _: &str) {}

        fn progress(&mut self, _: usize, _: usize) {}
    }

    let node = TestNode::start();
    apply_file(&node, &with_agents(7), &[]).assert_ok();
    let (options, args) = parse_apply_args(&node, TWO_QUEUES);
    let args = ApplyArgs { prune: true, ..args };
    let mut terminal = ScriptedAnswer("yes", String::new());
    let refused = apply(&options, &args, &mut terminal).expect_err("a plain yes is not sufficient");
    assert_eq!(refused.code, ErrorCode::NotConfirmed);
    let question = "Type `remove 7` to change Three cities (REMOVES 7 of 8 agents):";
    assert_eq!(terminal.1, question);
    assert_eq!(node.state().centre.counts(), (0, 8, 2, 1));
    let done =
        apply(&options, &args, &mut ScriptedAnswer("remove 7", String::new())).expect("agreed");
    assert_eq!(done.failure, None);
    assert_eq!(node.state().centre.counts(), (0, 1, 2, 1));
}

#[test]
fn object_in_use_is_not_pruned_and_user_is_named() {
    let node = TestNode::start();
    let add = SiteCommand::AddNode { site: SiteId::new("lviv").expect("a slug") };
    apply_file(&node, &example(), &[]).assert_ok();
    node.state().configure(add).expect("the operator role suffices");
    let refused = prune(&node, TWO_QUEUES, &[]);
    assert_eq!(refused.error(), "E-REFUSED");
    assert!(refused.err.contains("in-use: lviv is in use by node 2"), "{}", refused.err);
    assert!(
        refused.err.contains("changes were applied; the change to site lviv failed"),
        "{}",
        refused.err
    );
    assert!(refused.out.contains("REJECTED    - site lviv (revision 1)"), "{}", refused.out);
    assert!(refused.out.contains("done        - queue billing"), "{}", refused.out);
}

#[test]
fn overflow_chain_is_reordered_without_transient_cycle() {
    let node = TestNode::start();
    apply_file(&node, TWO_QUEUES, &[]).assert_ok();
    assert_eq!(overflow_of(&node, "a"), Overflow::Queue(QueueId::new("b").expect("a slug")));
    let turned = TWO_QUEUES
        .replace("overflow = { queue = \"b\" }\n", "")
        .replace("name = \"B\"\n", "name = \"B\"\noverflow = { queue = \"c\" }\n")
        + "[[queue]]\nid = \"c\"\nname = \"C\"\noverflow = { queue = \"a\" }\n";
    apply_file(&node, &turned, &[]).assert_ok();
    assert_eq!(overflow_of(&node, "a"), Overflow::Reject);
    assert_eq!(overflow_of(&node, "b"), Overflow::Queue(QueueId::new("c").expect("a slug")));
    assert_eq!(overflow_of(&node, "c"), Overflow::Queue(QueueId::new("a").expect("a slug")));

    let circle = turned.replace("name = \"A\"\n", "name = \"A\"\noverflow = { queue = \"b\" }\n");
    let refused = diff_file(&node, &circle, &[]);
    assert_eq!(refused.error(), "E-CENTRE-REFUSED");
    assert!(refused.err.contains("a → b → c → a"), "{}", refused.err);
}

/// Returns the parsed arguments of `quorumcall apply -f FILE`.
fn parse_apply_args(node: &TestNode, content: &str) -> (Options, ApplyArgs) {
    use clap::Parser;
    let path = node.write_file("centre.toml", content);
    let identity = node.identity(ADMIN, &[node.address]);
    let args = ["quorumcall".as_ref(), "apply".as_ref(), "-f".as_ref(), path.as_os_str()];
    let identity = ["--identity".as_ref(), identity.as_os_str()];
    let cli =
        crate::commands::Cli::try_parse_from(args.into_iter().chain(identity)).expect("proper");
    let crate::commands::Command::Apply(args) = cli.command else { panic!("{:?}", cli.command) };
    (cli.options, args)
}

#[test]
fn nothing_changes_without_confirmation() {
    struct ConfirmingTerminal {
        attended: bool,
        answer: bool,
    }

    impl Terminal for ConfirmingTerminal {
        fn is_attended(&self) -> bool {
            self.attended
        }

        fn prompt(&mut self, _: &str, _: &str) -> io::Result<String> {
            Ok(if self.answer { "yes".into() } else { String::new() })
        }

        fn say(&mut self, _: &str) {}

        fn progress(&mut self, _: usize, _: usize) {}
    }

    let node = TestNode::start();
    let (options, args) = parse_apply_args(&node, TWO_QUEUES);
    for (mut terminal, code) in [
        (ConfirmingTerminal { attended: true, answer: false }, ErrorCode::NotConfirmed),
        (ConfirmingTerminal { attended: false, answer: true }, ErrorCode::NeedsYes),
    ] {
        let failure = apply(&options, &args, &mut terminal).expect_err("refused");
        assert_eq!(failure.code, code, "{failure}");
    }
    assert!(node.state().commands.is_empty());
    let mut terminal = ConfirmingTerminal { attended: true, answer: true };
    let answer = apply(&options, &args, &mut terminal).expect("done");
    assert_eq!(answer.failure, None);
    assert_eq!(node.state().centre.counts(), (0, 1, 2, 1));
}

#[test]
fn apply_stops_at_first_unauthorised_change() {
    let node = TestNode::start();
    let supervisor = "[[principal]]\nid = \"petro\"\nroles = [\"supervisor\"]\n";
    apply_file(&node, supervisor, &[]).assert_ok();
    let identity = node.identity("petro", &[node.address]);
    let file = TWO_QUEUES.to_owned()
        + "[[principal]]\nid = \"petro\"\nroles = [\"admin\"]\n[settings]\norphan_after = \"9m\"\n";
    let path = node.write_file("mine.toml", &file);
    let refused = run_as(&identity, &["apply", "-f", path.to_str().expect("UTF-8"), "--yes"]);
    assert_eq!(refused.error(), "E-NOT-PERMITTED");
    assert!(refused.err.contains("one of these roles: operator, admin"), "{}", refused.err);
    assert!(refused.out.contains("skipped     + queue a"), "sites come first: {}", refused.out);
}

#[test]
fn applying_principal_changes_own_roles_last() {
    let node = TestNode::start();
    let file = TWO_QUEUES.to_owned()
        + "[[principal]]\nid = \"olena\"\nroles = [\"viewer\"]\n\
           [[principal]]\nid = \"zoya\"\nroles = [\"admin\"]\n[settings]\norphan_after = \"9m\"\n";
    apply_file(&node, &file, &[]).assert_ok();
    let inside = node.state();
    let last = &inside.commands.last().expect("commands").0;
    let Command::Config(ConfigCommand::Put(put)) = last else { panic!("{last:?}") };
    assert_eq!(Object::of(&put.object).to_string(), format!("principal {ADMIN}"));
}

#[test]
fn command_with_lost_reply_is_applied_once() {
    let node = TestNode::start();
    node.state().fault = Fault::LosesFirstReplies;
    let applied = apply_file(&node, TWO_QUEUES, &["-o", "json"]).assert_ok().json();
    assert_eq!(applied["summary"]["not_done"], 0);
    let inside = node.state();
    let a = inside.centre.queue(&QueueId::new("a").expect("a slug")).expect("there");
    assert_eq!(a.revision.0, 2, "the object is created, then updated");
    assert!(applied["changes"].as_array().expect("rows").iter().all(|row| {
        row["outcome"] == "done" && row["new_revision"].as_u64().is_some_and(|r| r > 0)
    }));
}

#[test]
fn unknown_outcome_is_reported() {
    let node = TestNode::start();
    node.state().fault = Fault::UnknownOutcome;
    let (options, args) = parse_apply_args(&node, TWO_QUEUES);
    let (timeout, output) =
        (std::time::Duration::from_secs(2), crate::output::format::Output::Json);
    let options = Options { timeout, output, ..options };
    let args = ApplyArgs { yes: true, ..args };
    let unsure = apply(&options, &args, &mut crate::terminal::StandardTerminal).expect("told");
    let failure = unsure.failure.expect("the outcome is unknown");
    assert_eq!(failure.code, ErrorCode::OutcomeUnknown);
    assert!(failure.what.contains("0 of 4 changes were applied"), "{failure}");
    assert!(
        failure.what.contains("the outcome of the change to site kyiv is unknown"),
        "{failure}"
    );
    let report: serde_json::Value = serde_json::from_str(&unsure.text).expect("JSON");
    let outcome =
        |row: usize| report["changes"][row]["outcome"].as_str().expect("a word").to_owned();
    assert_eq!((outcome(0), outcome(1)), ("unknown".into(), "not-tried".into()));
    let acd::ids::RequestId(request) =
        failure.request.expect("the command was sent with a request ID");
    assert_eq!(report["changes"][0]["request"], format!("{request:032x}"));
}

#[test]
fn invalid_file_is_rejected_before_connecting() {
    let node = TestNode::start();
    for (content, code, part) in [
        ("[[queue]]\nid = 7\n", "E-CENTRE-REFUSED", "line 2"),
        ("[[agent]]\nid = \"a\"\nname = \"A\"\nhome_site = \"x\"\n", "E-CENTRE-REFUSED", "site x"),
    ] {
        let refused = diff_file(&node, content, &["--endpoint", "127.0.0.1:1"]);
        assert_eq!(refused.error(), code);
        assert!(refused.err.contains(part), "{}", refused.err);
    }
    assert_eq!(node.run(&["diff", "-f", "/nowhere/centre.toml"]).error(), "E-FILE-MISSING");
    assert_eq!(node.run(&["diff", "-f", "/"]).error(), "E-FILE-IS-DIRECTORY");
    let path = node.write_file("latin.toml", "");
    std::fs::write(&path, b"name = \"\xcd\"").expect("writable");
    let refused = node.run(&["diff", "-f", path.to_str().expect("UTF-8")]);
    assert_eq!(refused.error(), "E-CENTRE-REFUSED");
}

#[test]
fn objects_of_one_kind_are_sent_concurrently() {
    let node = TestNode::start();
    apply_file(&node, &with_agents(150), &[]).assert_ok();
    assert_eq!(node.state().centre.counts(), (0, 151, 2, 1));
}
