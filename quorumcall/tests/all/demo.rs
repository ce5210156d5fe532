//! Tests of `demo` with real processes: simulated customers and agents, site loss and return.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, BufReader, Read};
use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Instant, SystemTime, UNIX_EPOCH};

use client::{Client, Identity};
use proto::api::v1 as api;
use proto::api::v1::watch_request::Kind;
use proto::stored::v1::contact_event::Event as OfContact;
use proto::stored::v1::event::Event;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use test_support::ClusterPermit;

use crate::console::pane::Pane;
use crate::http::send;
use crate::released::check_keys;
use crate::sites::Operator;
use crate::web_app;
use crate::world::TEST_TIMEOUT;

/// Options that minimise the demo's load. With the `wan` timing profile, a busy machine does not
/// trigger elections.
const LIGHT_LOAD: [&str; 6] = ["--profile", "wan", "--agents", "20", "--history", "0"];

fn demo(args: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorumcall"));
    command.arg("demo").args(args).output().expect("the binary starts")
}

fn text(bytes: &[u8]) -> &str {
    str::from_utf8(bytes).expect("UTF-8")
}

/// Counts the node processes whose data is under `dir`.
fn node_count(dir: &Path) -> usize {
    node_processes(dir).len()
}

fn node_processes(dir: &Path) -> Vec<Pid> {
    let dir = dir.to_str().expect("UTF-8");
    let processes = std::fs::read_dir("/proc").expect("a system with /proc");
    let lines = processes.filter_map(|entry| {
        // Processes that exit in the meantime are unreadable.
        let entry = entry.ok()?;
        let pid = Pid::from_raw(entry.file_name().to_str()?.parse().ok()?)?;
        Some((pid, std::fs::read_to_string(entry.path().join("cmdline")).ok()?))
    });
    let nodes = lines.filter(|(_, line)| line.contains("\0node\0run\0") && line.contains(dir));
    nodes.map(|(pid, _)| pid).collect()
}

fn dir(name: &str) -> PathBuf {
    test_support::folder(env!("CARGO_TARGET_TMPDIR"), name)
}

/// Returns the web app's URL in the demo's output, without `http://`.
fn web_app_address(output: &str) -> &str {
    let (_, rest) = output.split_once("Take calls in a browser: http://").expect("a link");
    rest.split_whitespace().next().expect("an address")
}

/// Answers a call through the demo's web app, as a browser would. `address` is the URL that the
/// demo prints, without `http://`.
fn take_a_call(address: &str) {
    let (host, ticket) = address.split_once('/').expect("a path");
    let sent_on = send(host, &format!("GET /{ticket}"), "", "");
    assert_eq!((sent_on.status, sent_on.headers["location"].as_str()), (303, "/"));
    let (session, _) = sent_on.headers["set-cookie"].split_once(';').expect("a session");
    let headers =
        format!("Cookie: {session}\r\nOrigin: http://{host}\r\nContent-Type: application/json\r\n");
    let wall = send(host, &format!("GET /{ticket}/wall"), &headers, "");
    assert_eq!((wall.status, wall.headers["location"].as_str()), (303, "/wall"));
    assert!(!wall.headers.contains_key("set-cookie"), "both pages have the same session");
    assert_eq!(send(host, "GET /wall/v1/queues", &headers, "").status, 200);

    // Ignore rejections: the action was too late, and the next state reflects that.
    let send_action = |send_action: Value| {
        drop(send(host, "POST /seat/acts", &headers, &send_action.to_string()))
    };
    let mut page = send(host, "GET /seat/events", &headers, "");
    let start = Instant::now();
    loop {
        let mut line = String::new();
        assert_ne!(page.body.read_line(&mut line).expect("events"), 0, "the stream ended");
        assert!(start.elapsed() < TEST_TIMEOUT, "no call arrived");
        let Some(data) = line.strip_prefix("data: ") else { continue };
        let state: Value = serde_json::from_str(data).expect("JSON");
        let offer = &state["contacts"][0];
        match (state["presence"]["state"].as_str(), offer["state"].as_str()) {
            (_, Some("connected")) => return,
            (_, Some("offered")) => {
                assert!(offer["attributes"]["from"].is_string(), "{offer}");
                let (contact, token) = (&offer["contact"], &offer["token"]);
                send_action(json!({ "do": "accept", "contact": contact, "token": token }));
            }
            (Some("not-ready"), None) => send_action(json!({ "do": "ready" })),
            _ => {}
        }
    }
}

/// Waits until the campaign of the demo in `directory` has finished two more conversations.
fn wait_for_campaign_conversations(directory: &Path) {
    let runtime = tokio::runtime::Runtime::new().expect("threads");
    let _context = runtime.enter();
    let identity =
        Identity::load(&directory.join("cluster/operator.identity")).expect("an identity");
    let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("nodes");
    let conversations = || {
        let request = api::ListCampaignsRequest { linearizable: true, campaign: None };
        let listed = runtime.block_on(client.ask(request)).expect("a list");
        listed.campaigns[0].total.map_or(0, |total| total.answered - total.abandoned)
    };
    let (before, start) = (conversations(), Instant::now());
    while conversations() < before + 2 {
        assert!(start.elapsed() < TEST_TIMEOUT, "the campaign has stalled");
        test_support::back_off(start);
    }
}

#[test]
fn printed_command_opens_console_inside_island() {
    let _turn = ClusterPermit::acquire_loaded();
    let directory = dir("demo-island-console");
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorumcall"));
    command.args(["demo", "-o", "json", "--cut-off", "kyiv@1s", "--duration", "90s"]);
    command.args(LIGHT_LOAD).arg("--data").arg(&directory);
    let demo = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn();
    let mut demo = demo.expect("the binary starts");
    let mut lines = BufReader::new(demo.stderr.take().expect("a pipe")).lines();
    let hint = lines.find_map(|line| {
        let line = line.expect("UTF-8");
        Some(line.split_once("in another terminal: quorumcall ")?.1.to_owned())
    });
    let hint = hint.expect("the demo prints a command");
    let options: Vec<_> = hint.split(' ').collect();
    let run = |args: &[&str]| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_quorumcall"));
        command.args(&options).args(args).args(["-o", "json"]).output().expect("the binary starts")
    };
    let parse = |output: Output| -> Value {
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
    };

    let pane = Pane::run(&options.iter().map(Path::new).collect::<Vec<_>>());
    pane.wait_for_text(&["kyiv ONLY", "billing"]);
    let queues = parse(run(&["queue", "list"]));
    assert_eq!(queues["freshness"]["island"], true, "{queues}");
    let status = parse(run(&["cluster", "status"]));
    assert_eq!(status["islands"][0]["site"], "kyiv", "{status}");
    // The drill still rejects everything else.
    let audit = run(&["audit", "list", "--timeout", "1s"]);
    assert!(text(&audit.stderr).contains("deliberately offline"), "{audit:?}");
    drop(pane);

    kill_process(Pid::from_child(&demo), Signal::INT).expect("the process is running");
    let printed: Vec<_> = lines.collect();
    assert!(demo.wait().expect("the process exits").success(), "{printed:?}");
}

#[test]
fn site_failover_neither_loses_nor_duplicates_offers() {
    let _turn = ClusterPermit::acquire_loaded();
    let directory = dir("demo-headless");
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorumcall"));
    command.args(["demo", "--headless", "--seed", "7", "-o", "json", "--data"]).arg(&directory);
    command.args(LIGHT_LOAD).args([
        "--kill",
        "leader@3s",
        "--restore",
        "leader@9s",
        "--duration",
        "5m",
    ]);
    let demo = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut demo = demo.expect("the binary starts");
    let mut stderr = BufReader::new(demo.stderr.take().expect("a pipe"));
    // Send Ctrl-C once failover and return are complete, rather than waiting out the duration.
    let mut printed = String::new();
    while !["routing resumed after", "is in service"]
        .iter()
        .all(|expected| printed.contains(expected))
    {
        let read = stderr.read_line(&mut printed).expect("UTF-8");
        assert!(read > 0, "the process exited unexpectedly: {printed}");
    }
    kill_process(Pid::from_child(&demo), Signal::INT).expect("the process is running");
    stderr.read_to_string(&mut printed).expect("UTF-8");
    let output = demo.wait_with_output().expect("the process exits");
    assert_eq!(output.status.code(), Some(0), "{printed}");
    let pages = ["\nTake calls in a browser", "\nWallboard"];
    let pages = pages.map(|page| format!("{page}: http://127.0.0.1:"));
    let logs = format!("{}; the logs are node-1.log", directory.display());
    for expected in pages.iter().chain([&logs]) {
        assert!(printed.contains(expected), "{expected}: {printed}");
    }
    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    check_keys("demo", &report);

    let contacts = &report["contacts"];
    assert_eq!((&contacts["lost"], &contacts["double_offered"]), (&0.into(), &0.into()));
    assert_eq!(report["state_hash_equal"], true);
    let count = |name: &str| contacts[name].as_u64().expect(name);
    assert!(count("offered") > 20 && count("answered") > 0, "{contacts}");
    let parts = ["answered", "abandoned", "waiting", "ended_otherwise"];
    assert_eq!(parts.into_iter().map(count).sum::<u64>(), count("offered"), "{contacts}");

    let failover = &report["failover"][0];
    assert!(failover["routed_again_ms"].as_u64().is_some(), "{report}");
    assert_eq!(failover["had_leader"], true);
    assert!(failover["killed_at_s"].as_f64().is_some_and(|at| at >= 3.0), "{failover}");
    assert!(report["raft"]["leader_changes"].as_u64() >= Some(1), "{report}");
    assert!(report["raft"]["last_applied"].as_u64() > Some(0));

    let sites: Vec<_> = report["sites"].as_array().expect("a list").iter().collect();
    let ids: Vec<_> = sites.iter().map(|site| site["id"].as_str().expect("a valid ID")).collect();
    assert_eq!(ids, ["kyiv", "lviv", "dnipro"]);
    let nodes: u64 = sites.iter().filter_map(|site| site["nodes"].as_u64()).sum();
    assert_eq!(nodes, 5, "all nodes are running again");
    let level = &report["service_level"];
    assert_eq!((&level["target_s"], &level["target_pct"]), (&5.0.into(), &80.into()));

    assert_eq!(node_count(&directory), 0, "all processes have stopped");
    assert!(directory.join("node-1.log").exists() && directory.join("cluster/node-1").exists());
    std::fs::remove_dir_all(directory).expect("ours");
}

#[test]
fn generated_history_is_labelled_reported_and_planned() {
    let _turn = ClusterPermit::acquire_loaded();
    let directory = dir("demo-history");
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorumcall"));
    command.args(["demo", "--profile", "wan"]);
    if !web_app::demo::screenshots_enabled() {
        command.args(["--agents", "20", "--history", "2"]);
    }
    command.args(["--headless", "--duration", "5m", "--data"]).arg(&directory);
    let demo = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn();
    let mut demo = demo.expect("the binary starts");
    let mut stderr = BufReader::new(demo.stderr.take().expect("a pipe"));
    let mut printed = String::new();
    while !printed.contains("is generated.") {
        assert!(stderr.read_line(&mut printed).expect("UTF-8") > 0, "the demo ended: {printed}");
    }
    let operator = Operator::at(directory.join("cluster/operator.identity"));
    let run = |args: &[&str]| operator.run_ok(args);
    let csv = run(&["report", "contacts", "--from", "yesterday", "--to", "today", "--file", "-"]);
    assert!(csv.contains("generated=demo history") && csv.contains("the doorbell is broken."));
    assert!(csv.contains(",nps\r\n") && csv.contains(",10\r\n"), "some customers are promoters");
    let plan = run(&["plan", "yesterday"]);
    assert!(plan.to_lowercase().contains("billing"), "{plan}");
    // Replaying half the day unchanged reproduces them, and agrees with the whole day's replay.
    let replay = |hours: &[&str]| {
        let json = run(&[&["plan", "yesterday", "--volume", "+0%", "-o", "json"], hours].concat());
        let json: Value = serde_json::from_str(&json).expect("JSON");
        json["rows"].as_array().expect("rows").clone()
    };
    let (part, day) = (replay(&["--hours", "6-18"]), replay(&[]));
    let level = |kind: &str| part[0][kind]["service_level"].as_f64().expect("a service level");
    assert!((level("before") - level("actual")).abs() < 0.1, "{}", part[0]);
    let hour = part.last().expect("the last hour");
    let same_hour = day.iter().find(|row| row["from_ms"] == hour["from_ms"]).expect("that hour");
    assert_eq!(hour["before"]["contacts"], same_hour["before"]["contacts"]);
    let (_, rest) = printed.split_once("Chat as a customer: ").expect("a link");
    let sample_page = rest.lines().next().expect("a URL");
    web_app::demo::browse_history(&directory, web_app_address(&printed), sample_page);
    // Sampling starts once the recordings are uploaded.
    operator.watch_until(&["review", "list"], |json| json["reviews"][0]["queue"] == "billing");

    kill_process(Pid::from_child(&demo), Signal::INT).expect("the process is running");
    stderr.read_to_string(&mut printed).expect("UTF-8");
    assert!(demo.wait().expect("the process exits").success(), "{printed}");
    std::fs::remove_dir_all(directory).expect("ours");
}

#[test]
fn callers_of_a_destroyed_site_are_served_once() {
    let _turn = ClusterPermit::acquire_loaded();
    let directory = dir("demo-rescue");
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorumcall"));
    command.args(["demo", "--headless", "--seed", "7", "-o", "json", "--data"]).arg(&directory);
    command.args(LIGHT_LOAD).args(["--destroy", "kyiv@4s", "--duration", "5m"]);
    let demo = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut demo = demo.expect("the binary starts");
    let mut stderr = BufReader::new(demo.stderr.take().expect("a pipe"));
    let mut printed = String::new();
    while !printed.contains("is in service") {
        let read = stderr.read_line(&mut printed).expect("UTF-8");
        assert!(read > 0, "the process exited unexpectedly: {printed}");
    }
    wait_for_campaign_conversations(&directory);
    kill_process(Pid::from_child(&demo), Signal::INT).expect("the process is running");
    stderr.read_to_string(&mut printed).expect("UTF-8");
    let output = demo.wait_with_output().expect("the process exits");
    assert_eq!(output.status.code(), Some(0), "{printed}");
    assert!(printed.contains(" 0 waiting. None lost or served twice."), "{printed}");

    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let rescue = &report["rescue"][0];
    let count = |name: &str| rescue[name].as_u64().expect(name);
    assert!(count("redialled") > 0 && count("called_back") > 0, "{rescue}");
    let served = count("redialled") + count("called_back") + count("finished");
    assert_eq!(served, count("waiting") + count("talking"), "{rescue}");
    std::fs::remove_dir_all(directory).expect("ours");
}

#[test]
fn manually_killed_node_fails_over_and_the_demo_continues() {
    let _turn = ClusterPermit::acquire_loaded();
    let directory = dir("demo-manual-kill");
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorumcall"));
    command
        .args(["demo", "--headless", "--duration", "5m", "-o", "json", "--data"])
        .arg(&directory);
    let demo = command.args(LIGHT_LOAD).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut demo = demo.expect("the binary starts");
    let mut stderr = BufReader::new(demo.stderr.take().expect("a pipe"));
    let mut log = String::new();
    let mut wait_for = |expected: &str| {
        while !log.contains(expected) {
            assert!(stderr.read_line(&mut log).expect("UTF-8") > 0, "the demo ended: {log}");
        }
    };
    wait_for("Wallboard: http://");
    let operator = Operator::at(directory.join("cluster/operator.identity"));
    let status = operator.watch_until(&["cluster", "status"], |json| json["leader"].is_u64());
    let leader = node_processes(&directory.join(format!("cluster/node-{}", status["leader"])));
    kill_process(leader[0], Signal::KILL).expect("the process is running");
    wait_for("was stopped externally");
    wait_for("restarting node");
    kill_process(Pid::from_child(&demo), Signal::INT).expect("the process is running");
    stderr.read_to_string(&mut log).expect("UTF-8");
    let output = demo.wait_with_output().expect("the process exits");
    assert_eq!(output.status.code(), Some(0), "{log}");
    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert_eq!(report["contacts"]["lost"], 0);
    assert!(report["raft"]["leader_changes"].as_u64() >= Some(1), "{report}");
    assert_eq!(report["failover"].as_array().map(Vec::len), Some(1), "{report}");
    std::fs::remove_dir_all(directory).expect("ours");
}

/// Runs `work` while other threads saturate every CPU, as a build would.
fn under_cpu_load<T>(work: impl FnOnce() -> T) -> T {
    let is_built = AtomicBool::new(false);
    let builds = || {
        while !is_built.load(Ordering::Relaxed) {
            std::hint::spin_loop();
        }
    };
    thread::scope(|scope| {
        let threads = thread::available_parallelism().map_or(1, NonZero::get);
        (0..threads).for_each(|_| drop(scope.spawn(builds)));
        let done = work();
        is_built.store(true, Ordering::Relaxed);
        done
    })
}

#[test]
#[ignore = "saturates every core: `chaos-tests/before-release` runs it"]
fn failover_is_reported_under_cpu_load() {
    let _turn = ClusterPermit::acquire_loaded();
    let strikes = ["--headless", "--quiet", "--kill", "leader@10s", "--restore", "leader@20s"];
    let output = under_cpu_load(|| demo(&strikes));
    let printed = text(&output.stdout);
    assert_eq!(output.status.code(), Some(0), "{printed}{}", text(&output.stderr));
    assert!(printed.contains("waiting: all positions kept."), "{printed}");
    assert!(printed.contains("continue. 0 lost."), "{printed}");
}

/// Parses the number that immediately precedes `marker` in `text`.
fn number_before(text: &str, marker: &str) -> Option<usize> {
    text.split(marker).next()?.split_whitespace().next_back()?.parse().ok()
}

/// Fetches all contact and leadership events from the demo cluster, oldest first.
fn fetch_events(identity: &Path) -> Vec<api::PastEvent> {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("a clock").as_millis() as u64;
    let hour = 3_600_000;
    let mut request = api::ListEventsRequest {
        from_ms: now - hour,
        to_ms: now + hour,
        kinds: [Kind::Cluster, Kind::Contact].map(Into::into).to_vec(),
        size: 1_000,
        before: None,
    };
    let runtime = tokio::runtime::Runtime::new().expect("threads");
    let mut events = runtime.block_on(async {
        let identity = Identity::load(identity).expect("an identity");
        let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("a way");
        let mut events = Vec::new();
        loop {
            let page = client.events(&request).await.expect("nodes retain events");
            events.extend(page.events);
            request.before = page.next;
            if request.before.is_none() {
                break events;
            }
        }
    });
    events.reverse();
    events
}

/// Returns the numbers of waiting and of connected callers after each log entry in the 10 s before
/// a leader was lost.
fn callers_before_loss(events: &[api::PastEvent]) -> BTreeSet<(usize, usize)> {
    const WINDOW_MS: u64 = 10_000;
    let mut stages: BTreeMap<&str, &str> = BTreeMap::new();
    let (mut entries, mut found) = (Vec::new(), BTreeSet::new());
    for (at, past) in events.iter().enumerate() {
        match past.event.as_ref().and_then(|event| event.event.as_ref()) {
            Some(Event::TermStarted(term)) => {
                let from_ms = past.at_ms.saturating_sub(term.gap_ms + WINDOW_MS);
                found
                    .extend(entries.iter().filter(|(ms, _)| *ms >= from_ms).map(|(_, both)| *both));
            }
            Some(Event::Contact(of)) => {
                let stage = match of.event.as_ref().expect("an event") {
                    OfContact::Enqueued(_) | OfContact::Queued(_) => "line",
                    OfContact::Offered(_) | OfContact::ScheduledUntilMs(_) => "",
                    OfContact::Connected(_) => "talk",
                    OfContact::WrapUpStarted(_) | OfContact::Closed(_) => "",
                    _ => stages.get(&*of.contact).copied().unwrap_or_default(),
                };
                stages.insert(&of.contact, stage);
            }
            _ => {}
        }
        if events.get(at + 1).is_none_or(|next| next.index != past.index) {
            let count = |stage: &str| stages.values().filter(|other| **other == stage).count();
            entries.push((past.at_ms, (count("line"), count("talk"))));
        }
    }
    found
}

/// Checks that the demo's opening screen explains how to take a call, kill a site and partition a
/// site, and that the demo reports the effects accurately.
#[test]
fn interactive_demo_covers_call_site_loss_and_partition() {
    let _turn = ClusterPermit::acquire_loaded();
    let directory = dir("demo-terminal");
    let expected = [&["demo"][..], &LIGHT_LOAD, &["--data"]].concat();
    let expected: Vec<_> = expected.into_iter().map(Path::new).chain([&*directory]).collect();
    let mut pane = Pane::run(&expected);
    let hints = ["K kill a site", "Wallboard: http://"];
    let screen = pane.wait_for_text(&hints);
    pane.wait_for_text(&["read-only", "Service level"]);
    pane.wait_until("a line of customers", |text| {
        // The chart's legend has the count on the line below its name.
        let mut legend = text.lines().skip_while(|line| !line.contains(" waiting  ││"));
        let reading =
            legend.nth(1).and_then(|line| line.split("││").next()?.split_whitespace().last());
        let count = reading.and_then(|count| count.parse::<usize>().ok());
        count >= Some(10)
    });
    let address = web_app_address(&screen);
    web_app::demo::take_a_call(&directory, address);
    // An HTTP client does the same, or continues that call.
    take_a_call(address);
    pane.press("2");
    pane.wait_for_text(&["kyiv", "lviv", "dnipro", "leader"]);

    pane.press("K");
    let printed =
        pane.wait_for_text(&["loss of ", "waiting: all positions kept.", "continue. 0 lost."]);
    let waited = number_before(&printed, " waiting: all").expect("a number");
    let talked = number_before(&printed, " conversations continue").expect("a number");
    let identity = directory.join("cluster/operator.identity");
    let start = Instant::now();
    loop {
        // The responding node may not have all events yet.
        let counts = callers_before_loss(&fetch_events(&identity));
        if counts.contains(&(waited, talked)) {
            break;
        }
        assert!(start.elapsed() < TEST_TIMEOUT, "{waited} and {talked} are not among {counts:?}");
        test_support::back_off(start);
    }

    // The site returns automatically. Until then, no other site can be partitioned.
    let start = Instant::now();
    while !pane.text().contains(" entered island mode after ") {
        assert!(start.elapsed() < TEST_TIMEOUT, "{}", pane.text());
        pane.press("C");
        test_support::back_off(start);
    }
    let operator = Operator::at(identity);
    operator.watch_until(&["cluster", "status"], |json| {
        let island = &json["islands"][0];
        // Some calls have completed on the island.
        island["to_give_back"].as_u64() > island["contacts"].as_u64()
    });

    pane.press("\u{3}");
    let logs = format!("{}; the logs are node-1.log", directory.display());
    let printed = pane.wait_for_text(&["all nodes have the same state: ", &logs]);
    assert!(number_before(&printed, " ms, and later merged ") > Some(0), "{printed}");
    assert!(number_before(&printed, " finished and ") > Some(0), "{printed}");
    assert!(pane.wait_for_exit(), "something was lost or offered twice, or the nodes differ");
    assert_eq!(node_count(&directory), 0, "all processes have stopped");
    std::fs::remove_dir_all(directory).expect("ours");
}

#[test]
fn invalid_options_are_rejected_before_startup() {
    let taken = dir("demo-taken");
    std::fs::write(taken.join("something"), "").expect("writable");
    for (args, code, expected) in [
        (&["--kill", "odesa@1s"][..], 2, "E-BAD-SCHEDULE"),
        (&["--kill", "kyiv@1s", "--cut-off", "lviv@2s"], 2, "E-BAD-SCHEDULE"),
        (&["--headless", "--kill", "lviv@40s"], 2, "E-BAD-SCHEDULE"),
        (&["--duration", "0s"], 2, "E-BAD-SCHEDULE"),
        (&["--kill", "lviv"], 2, "such as lviv@10s"),
        (&["--data", taken.to_str().expect("UTF-8")], 3, "the directory is not empty"),
    ] {
        let output = demo(args);
        let printed = text(&output.stderr);
        assert_eq!(output.status.code(), Some(code), "{args:?}: {printed}");
        assert!(printed.contains(expected), "{args:?}: {printed}");
        assert!(output.stdout.is_empty());
    }
    std::fs::remove_dir_all(taken).expect("ours");
}
