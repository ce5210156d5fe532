//! End-to-end console tests: operator workflows in a real terminal against a three-site cluster.

pub mod pane;
mod tasks;

use std::path::Path;
use std::time::Duration;

use acd::channel::Channel;
use acd::codec::encode_submission;
use acd::command::{AgentCommand, Command, ContactCommand, Enqueue, Submission};
use acd::config::{Priority, Requirements};
use acd::ids::{AgentId, ContactId, NodeId, QueueId, SiteId};
use acd::text::Attributes;
use client::Client;
use lab::local::LocalCluster;
use pane::Pane;
use test_support::Turn;
use test_support::principal;

use crate::cities::{CITIES, Operator, found, found_in, text};
use crate::released::has_columns;

const CENTRE: &str = r#"
[[site]]
id = "kyiv"
name = "Київ"
[[site]]
id = "lviv"
name = "Львів"
return_after = "1s"
[[site]]
id = "dnipro"
name = "Дніпро"
return_after = "1s"
[[queue]]
id = "post"
name = "Post"
channels = ["email"]
[[queue]]
id = "billing"
name = "Рахунки"
channels = ["email"]
[[principal]]
id = "desk"
roles = ["gateway"]
[[principal]]
id = "vera"
roles = ["viewer"]
"#;
const AGENTS: usize = 6;
/// Column headers of the per-queue impact table in a drain plan.
const COLUMNS: &str =
    "QUEUE  WAITING  HANDLED  THERE  AGENTS THERE  LEFT  LEFT FREE  LOAD NOW  LOAD THEN";

/// Executes `commands` as principal `who`, once node 1 knows that principal.
fn carry_out(cluster: &LocalCluster, who: &str, commands: Vec<Command>) {
    let runtime = tokio::runtime::Runtime::new().expect("threads");
    runtime.block_on(async {
        let identity = cluster.identity(&principal(who)).expect("an identity");
        let endpoint = cluster.endpoint(1).expect("node 1").to_owned();
        let client = Client::new(&identity, &[endpoint], Duration::from_secs(60)).expect("a way");
        for command in commands {
            let encoded = encode_submission(&Submission::new(principal(who), command));
            client.submit(encoded.into()).await.expect("the command is applied");
        }
    });
}

/// Sets up six agents, logged in but not ready, and waiting e-mails.
fn open_the_centre(cluster: &LocalCluster, operator: &Operator) {
    let mut centre = CENTRE.to_owned();
    for number in 0..AGENTS {
        centre += &format!(
            "[[agent]]\nid = \"agent-{number}\"\nname = \"Agent {number}\"\nhome_site = \"kyiv\"\n\
             queues = {{ post = 1 }}\n"
        );
    }
    let file = cluster.folder().join("centre.toml");
    std::fs::write(&file, centre).expect("a file");
    let file = file.to_str().expect("UTF-8");
    operator.must(&["apply", "-f", file, "--yes", "--reason", "a new centre"]);
    let agents = (0..AGENTS).map(|number| {
        let agent = AgentId::new(&format!("agent-{number}")).expect("a slug");
        AgentCommand::LogIn { agent, node: NodeId(1) }.into()
    });
    carry_out(cluster, "desk", agents.collect());
    carry_out(cluster, "desk", (0..3).map(mail).collect());
}

/// Returns a command that enqueues an e-mail in the queue `post`.
fn mail(number: usize) -> Command {
    let enqueue = Enqueue {
        contact: ContactId::new(&format!("mail-{number}")).expect("a valid ID"),
        queue: QueueId::new("post").expect("a slug"),
        channel: Channel::Email,
        priority: Priority::default(),
        site: Some(SiteId::new("kyiv").expect("a slug")),
        requirements: Requirements::default(),
        preferred: None,
        preferred_wait: None,
        not_before: None,
        attributes: Attributes::default(),
        asked_for: None,
    };
    ContactCommand::Enqueue(enqueue).into()
}

#[test]
fn console_supports_night_shift_workflow() {
    let _turn = Turn::quiet();
    // A drill is rejected while a site is unresponsive. The WAN profile has the longest timeouts.
    let (mut cluster, operator) = found_in(&CITIES, "console", "wan");
    open_the_centre(&cluster, &operator);
    // Scripts parse the drain plan by the columns of release 32a586f.
    let plan = operator.run(&["site", "drain", "kyiv", "--dry-run"]);
    let plan = text(&plan.stdout);
    assert!(has_columns(plan, COLUMNS), "{plan}");
    // Search times are interpreted in the user's time zone if it overrides the centre's.
    let by_option = operator.command(&["--time-zone", "Asia/Tokyo", "find", "10:42"]);
    let mut by_variable = operator.command(&["find", "10:42"]);
    by_variable.env("TZ", "Asia/Tokyo");
    for mut find in [by_option, by_variable] {
        let found = find.output().expect("the binary starts");
        assert!(text(&found.stdout).contains("time zone: Asia/Tokyo"), "{found:?}");
    }
    let identity = cluster.operator_path();
    let mut pane = Pane::open(&identity);
    pane.until(&["Three cities", "read-only", "service level", "New here?"]);

    // The console explains error codes without needing a shell.
    pane.press(":explain E-NOT-FOUND\r");
    pane.until(&["explain E-NOT-FOUND", "What you asked"]);

    // Inspect the waiting contacts and why they are waiting.
    pane.press("3");
    pane.until(&["Рахунки", "post"]);
    pane.press("/post\r\r");
    pane.until(&["queues › post", "mail-0", "6 agents not ready"]);
    pane.press("\r");
    pane.until(&["contact explain mail-0", "not ready"]);

    // Changes require write access, then a plan and confirmation.
    pane.press("4");
    pane.until(&["agent-5", "just logged"]);
    pane.press(" r");
    pane.until(&["read-only session", "agent ready agent-0 --dry-run"]);
    // The same plan is shown again, now with a confirmation prompt.
    pane.press("Enight shift\r");
    pane.until(&["READ-WRITE 14m", "Set 1 agent to ready?"]);
    pane.press("n");
    // One agent is already selected.
    pane.press("    m");
    pane.until(&["agent move agent-0 agent-1 agent-2 agent-3 agent-4 --to"]);
    pane.press("billing\r1h\r");
    pane.consent();
    pane.answer("Reason for the audit log", "a flood of bills\r");
    pane.until(&["billing 1", "in 59m"]);

    // A drain is cluster state and outlives the terminal.
    pane.press("2/lviv\rd");
    pane.answer("Type lviv to drain the site", "lviv\r");
    pane.answer("Reason for the audit log", "works\r");
    pane.until(&["▲ drain"]);
    pane.hang_up();
    // Write access does not outlive the terminal.
    operator.until_answered(&["audit", "list"], |listed| {
        text(&listed.stdout).contains("step down write access grant")
    });
    let mut pane = Pane::open(&identity);
    pane.until(&["read-only", "service level"]);
    pane.press("6");
    pane.until(&["drain", "lviv", "move", "agent-0"]);
    pane.press("Eback to work\r");
    pane.until(&["READ-WRITE 14m"]);
    pane.press(":site return lviv\r");
    pane.answer("Type lviv to", "lviv\r");
    pane.answer("Reason for the audit log", "works are over\r");
    pane.press("2");
    pane.until(&["lviv", "● active"]);

    // Transfer leadership to a site, then kill that site.
    let kyiv = ["cluster", "transfer-leader", "--to", "1", "--yes", "--reason", "to begin with"];
    operator.until_answered(&kyiv, |output| output.status.success());
    pane.press("/dnipro\rL");
    pane.consent();
    pane.answer("Reason for the audit log", "rehearsal\r");
    pane.until(&["dnipro", "leader"]);
    cluster.kill(3);
    pane.until(&["✖ lost"]);
    // On a slow link, a key can arrive in the same read as Escape.
    pane.send("\u{1b}1");
    pane.until(&["contacts via dnipro: "]);
    // The phases of the site loss, derived from node events.
    pane.press("f");
    pane.until(&["loss of dnipro"]);
    pane.until_so("the phases of the loss", |text| {
        reached(text, "dnipro marked as lost") && reached(text, "no leader for")
    });
    pane.press("7");
    pane.until(&["site-lost:dnipro", "✖ critical"]);
    pane.press("/site-lost\ra");
    pane.answer("Note for the next shift", "their power is out\r");
    pane.until(&["site-lost:dnipro", "operator", ": their power is out"]);
    // A second loss costs the quorum. Dashboards remain visible and show their age.
    cluster.kill(2);
    pane.until(&["NO QUORUM"]);
    cluster.start(2).expect("a process");
    cluster.start(3).expect("a process");
    pane.press("2");
    let back = pane.until(&["dnipro", "1 of 3"]);
    assert!(!back.contains("NO RESPONSE"), "{back}");
    operator.until(&["cluster", "status", "--linearizable"], |json| {
        let well = |site: &serde_json::Value| site["state"] == "active" && site["silent"] == false;
        json["leader"].is_u64() && json["sites"].as_array().is_some_and(|all| all.iter().all(well))
    });

    // View the overview screen as it was at that time.
    pane.press("t");
    pane.until(&["timeline"]);
    pane.press("/dnipro is lost\r");
    pane.until_so("the event", |text| {
        text.lines().any(|line| line.contains("Z ") && line.contains("dnipro is lost"))
    });
    pane.press(" ");
    pane.until(&["HISTORY", "2 SITE", "kyiv"]);
    pane.press("n");
    pane.until_so("the present", |text| text.contains("New here?") && !text.contains("HISTORY"));

    // Run a drill and check its phases and report.
    pane.press(":drill run site-loss --site lviv --duration 10s\r");
    pane.answer("Objective of the drill", "nobody is lost\r");
    pane.answer("Type lviv to take the site down for the drill", "lviv\r");
    pane.answer("Reason for the audit log", "twice a year\r");
    pane.until(&["DRILL 1: lviv: simulated failure"]);
    pane.press("f");
    pane.until_so("the phases of the drill", |text| {
        reached(text, "lviv is partitioned") && reached(text, "lviv marked as lost")
    });
    pane.press("7");
    pane.until(&["DRILL 1: lviv"]);
    operator.until(&["drill", "show", "1"], |json| json["drill"]["phase"] == "over");
    pane.press("6");
    pane.until(&["operations  1 of ", "lviv", " ago"]);
    // A finished operation stays in the same list, and its report includes what this console
    // observed.
    pane.press("f");
    pane.until(&["drill finished"]);
    pane.press("r");
    pane.until(&[
        "Drill 1: loss of lviv",
        "Objective: nobody is lost",
        "Observed from this terminal (",
    ]);
    assert!(pane.quit());

    // `--wall` starts in the wallboard view.
    let words = ["--identity", identity.to_str().expect("UTF-8"), "console", "--wall"];
    let wall = Pane::run(&words.map(Path::new));
    wall.until(&["post", "Esc wallboard"]);
    assert!(wall.quit());

    a_viewer_changes_nothing(&cluster, &operator);
}

/// Returns whether the screen shows `phase` as reached.
fn reached(text: &str, phase: &str) -> bool {
    text.lines().any(|line| line.contains(phase) && !line.contains("not yet"))
}

/// Checks that the cluster rejects a viewer's changes, whether made from the console or by a
/// hand-crafted request.
fn a_viewer_changes_nothing(cluster: &LocalCluster, operator: &Operator) {
    cluster.identity(&principal("vera")).expect("an identity");
    let path = cluster.folder().join("cluster/vera.identity");
    let revisions = |operator: &Operator| {
        let status = operator.until(&["cluster", "status", "--linearizable"], |_| true);
        status["sites"].as_array().expect("sites").iter().map(|s| s["revision"].clone()).collect()
    };
    let before: Vec<_> = revisions(operator);
    let mut pane = Pane::open(&path);
    pane.until(&["vera viewer", "read-only"]);
    pane.press("Elet me\r");
    pane.until(&["vera", "supervisor"]);
    pane.press("2d");
    pane.until(&["read-only session"]);
    assert!(pane.quit());
    let identity = path.to_str().expect("UTF-8");
    for line in ["site drain lviv", "agent log-out agent-0", "queue close post --for 1h"] {
        let mut args = vec!["--identity", identity];
        args.extend(line.split(' '));
        args.extend(["--yes", "--reason", "because"]);
        let refused =
            std::process::Command::new(env!("CARGO_BIN_EXE_quorumcall")).args(args).output();
        let refused = refused.expect("the process starts");
        assert_eq!(refused.status.code(), Some(5), "{line}: {}", text(&refused.stderr));
    }
    assert_eq!(revisions(operator), before);
}

/// `cargo test -p quorumcall --test all -- --ignored --nocapture how_soon`
#[test]
#[ignore = "it prints numbers"]
fn how_soon_there_is_something_to_see() {
    let _turn = Turn::loaded();
    let (cluster, _operator) = found("console-start");
    let mut took: Vec<_> = (0..20)
        .map(|_| {
            let begun = std::time::Instant::now();
            let pane = Pane::open(&cluster.operator_path());
            pane.until(&["service level"]);
            let took = begun.elapsed();
            assert!(pane.quit());
            took
        })
        .collect();
    took.sort();
    println!("first useful screen: median {:?}, worst {:?} of {}", took[10], took[19], took.len());
}
