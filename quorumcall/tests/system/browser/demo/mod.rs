//! The demo's console and web app together.

mod pages;

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, BufReader, Read};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Instant, SystemTime, UNIX_EPOCH};

use client::{Client, Identity};
use proto::api::v1 as api;
use proto::api::v1::watch_request::Kind;
use proto::stored::v1::contact_event::Event as OfContact;
use proto::stored::v1::event::Event;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use test_support::{ClusterPermit, quorumcall_binary};

use crate::demo_run::{LIGHT_LOAD, dir, node_count};
use crate::http::send;
use crate::pane::Pane;
use crate::sites::Operator;
use crate::world::TEST_TIMEOUT;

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

#[test]
fn generated_history_is_labelled_reported_and_planned() {
    let _turn = ClusterPermit::acquire_loaded();
    let directory = dir("demo-history");
    let mut command = Command::new(quorumcall_binary());
    command.args(["demo", "--profile", "wan"]);
    if !pages::screenshots_enabled() {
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
    assert!(csv.contains(",nps,period_from,period_to,time_zone\r\n"));
    let is_promoter = |row: &str| row.rsplit(',').nth(3) == Some("10");
    assert!(csv.lines().any(is_promoter), "some customers are promoters");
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
    pages::browse_history(&directory, web_app_address(&printed), sample_page);
    // Sampling starts once the recordings are uploaded.
    operator.watch_until(&["review", "list"], |json| json["reviews"][0]["queue"] == "billing");

    kill_process(Pid::from_child(&demo), Signal::INT).expect("the process is running");
    stderr.read_to_string(&mut printed).expect("UTF-8");
    assert!(demo.wait().expect("the process exits").success(), "{printed}");
    std::fs::remove_dir_all(directory).expect("ours");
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
    let address = web_app_address(&screen);
    pages::take_a_call(&directory, address);
    // An HTTP client does the same, or continues that call.
    take_a_call(address);
    // Without a surge, callers wait only by chance, so the site's loss might test no queue position.
    pane.press("B");
    pane.wait_until("a line of customers", |text| {
        // The chart's legend has the count on the line below its name.
        let mut legend = text.lines().skip_while(|line| !line.contains(" waiting  ││"));
        let reading =
            legend.nth(1).and_then(|line| line.split("││").next()?.split_whitespace().last());
        let count = reading.and_then(|count| count.parse::<usize>().ok());
        count >= Some(10)
    });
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
