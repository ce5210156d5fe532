//! Site-loss drill on a cluster of real processes.

use std::cell::RefCell;
use std::fs;
use std::process::Stdio;
use std::thread;
use std::time::{Duration, Instant};

use acd::ids::PrincipalId;
use acd::reply::Verdict;
use client::{Client, Endpoint, Identity, Ingress, IngressNews};
use proto::api::v1::island_status::State;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, HangUp};
use serde_json::Value;
use test_support::Turn;
use tokio::runtime::Runtime;
use tokio::time::{sleep, timeout};

use crate::cities::{CITIES, PATIENCE, found_in, text};

const RUN: [&str; 3] = ["drill", "run", "site-loss"];
/// Drill options. The duration is well beyond the delay before island mode.
const HOW: [&str; 6] = ["--island", "--duration", "20s", "--reason", "twice a year", "--yes"];

/// A drill aborts if another site is briefly unresponsive. The WAN profile tolerates the longest
/// delays.
const PROFILE: &str = "wan";

/// Configuration that enables island mode for a site.
const CENTRE: &str = r#"
[[site]]
id = "CITY"
name = "City"
island = "8s"
return_after = "1s"

[[queue]]
id = "support"
name = "Support"

[[principal]]
id = "pbx"
roles = ["ingress", "gateway"]
site = "CITY"
"#;
/// Delay between retries to the site's node.
const ASK_AGAIN: Duration = Duration::from_millis(100);

/// Acts as the site's connector during the partition: one of two callers abandons, and the other
/// waits until the site returns. `near` is the site's node.
async fn serve_alone(connector: &Identity, near: &str) {
    let cluster = Client::new(connector, &[], PATIENCE).expect("nodes");
    let begun = Instant::now();
    let epoch = loop {
        match cluster.begin_island(near, None).await {
            Ok(status) => break status.island.expect("the field is set").epoch,
            Err(error) => {
                assert!(begun.elapsed() < PATIENCE, "the node still reaches its peers: {error}")
            }
        }
        sleep(ASK_AGAIN).await;
    };
    let island = Client::new(&connector.on_island(epoch), &[near.to_owned()], PATIENCE);
    let island = island.expect("a node");
    let mut front_end = Ingress::new("pbx", endpoints(&island), 1, PATIENCE);
    for contact in ["hangs-up", "waits"] {
        let call = stored::Enqueue {
            contact: contact.to_owned(),
            queue: "support".to_owned(),
            channel: stored::Channel::Voice.into(),
            ..stored::Enqueue::default()
        };
        must(&mut front_end, Command::Enqueue(call)).await;
    }
    must(&mut front_end, hang_up("hangs-up")).await;

    let is_given_back = async || {
        let ended = cluster.end_island(near, epoch, None).await;
        ended.is_ok_and(|status| status.state() == State::GivenBack)
    };
    while !is_given_back().await {
        assert!(begun.elapsed() < PATIENCE, "the island was not merged");
        sleep(ASK_AGAIN).await;
    }
    front_end.go_over(endpoints(&cluster));
    loop {
        if let IngressNews::Verdict { contact, verdict, .. } = next(&mut front_end).await
            && contact == "waits"
        {
            assert_eq!(verdict, Verdict::Waiting);
            break;
        }
    }
    must(&mut front_end, hang_up("waits")).await;
}

fn endpoints(client: &Client) -> Vec<Endpoint> {
    let endpoints = client.nodes().map(|(address, channel)| Endpoint {
        site: address.to_owned(),
        address: address.to_owned(),
        channel: channel.clone(),
    });
    endpoints.collect()
}

fn hang_up(contact: &str) -> Command {
    Command::HangUp(HangUp { contact: contact.to_owned() })
}

async fn next(front_end: &mut Ingress) -> IngressNews {
    timeout(PATIENCE, front_end.next()).await.expect("news")
}

/// Sends a command and asserts that it succeeds.
async fn must(front_end: &mut Ingress, command: Command) {
    front_end.ask(command).expect("room");
    loop {
        if let IngressNews::Answered { result, .. } = next(front_end).await {
            result.expect("the operation succeeds");
            return;
        }
    }
}

#[test]
fn leader_site_drill_ends_after_terminal_is_killed() {
    let _turn = Turn::quiet();
    let (cluster, operator) = found_in(&CITIES, "drill-orphan", PROFILE);
    let status = operator.until(&["cluster", "status"], |json| json["leader"].is_u64());
    let leader = status["leader"].as_u64().expect("a leader");
    let city = CITIES[leader as usize - 1];
    let file = cluster.folder().join("centre.toml");
    fs::write(&file, CENTRE.replace("CITY", city)).expect("writable");
    let file = file.display().to_string();
    operator.must(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    let connector = cluster.identity(&PrincipalId::new("pbx").expect("a name"));
    let connector = connector.expect("an identity");
    let near = cluster.endpoint(leader).expect("a node").to_owned();

    let terminal = operator
        .command(&[&RUN[..], &["--site", city], &HOW].concat())
        .stdout(Stdio::null())
        .spawn()
        .expect("the binary starts");
    let terminal = RefCell::new(terminal);
    let running = operator.until(&["cluster", "status"], |json| {
        let ended = terminal.borrow_mut().try_wait().expect("the process status is available");
        assert!(ended.is_none(), "the command was rejected: {ended:?}");
        json["drill"].is_object()
    });
    // Not earlier: a stall of the cluster would allow an island that is no part of the drill.
    let serves = thread::spawn(move || {
        Runtime::new().expect("threads").block_on(serve_alone(&connector, &near));
    });
    let mut terminal = terminal.into_inner();
    assert_eq!(running["drill"]["site"], city);
    // A different node may respond, and may not have applied the drill yet.
    operator.until_answered(&["cluster", "status"], |told| {
        text(&told.stdout).contains("DRILL 1 IN PROGRESS")
    });
    terminal.kill().expect("the process is running");
    terminal.wait().expect("the stream ends");

    let over = operator.until(&["drill", "show", "1"], |json| json["drill"]["phase"] == "over");
    let drill = &over["drill"];
    assert_eq!(drill["aborted"], Value::Null);
    assert!(drill["times"]["full_return_ms"].is_u64(), "{drill}");
    assert_ne!(drill["times"]["leader"]["site"], city, "{drill}");
    assert_eq!(drill["acknowledged_operations_lost"], 0, "{}", drill["logs"]);
    assert_eq!(drill["recovery"]["seen_by_this_terminal_ms"], Value::Null);

    serves.join().expect("both callers are served");
    // The report also lists a merge that completes after the drill has ended.
    let merged = operator.until(&["drill", "show", "1"], |json| {
        json["drill"]["phase"] == "over"
            && json["drill"]["island"]["given_back"][0]["whole"] == true
    });
    let drill = &merged["drill"];
    let alone = &drill["island"]["given_back"][0];
    assert_eq!((&alone["closed"], &alone["live"]), (&1.into(), &1.into()), "{drill}");
    let lines = [
        "- Island mode started ",
        "- The site received 2 calls, answered or not; the merge finished ",
        "- Permanently disconnected from their agent or ingress: 0\n",
    ];
    // A different node may respond, and may be behind.
    operator.until_answered(&["drill", "show", "1"], |report| {
        lines.iter().all(|line| text(&report.stdout).contains(line))
    });
}
