//! Site-loss drill on a cluster of real processes.

use std::cell::RefCell;
use std::fs;
use std::process::Stdio;
use std::thread;
use std::time::{Duration, Instant};

use acd::ids::PrincipalId;
use acd::reply::Verdict;
use client::{Client, Endpoint, Identity, Ingress, IngressUpdate};
use proto::api::v1::island_status::State;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, HangUp};
use serde_json::Value;
use test_support::ClusterPermit;
use tokio::runtime::Runtime;
use tokio::time::{sleep, timeout};

use crate::sites::{SITES, TEST_TIMEOUT, bootstrap_sites, text};

const RUN: [&str; 3] = ["drill", "run", "site-loss"];
/// Command-line options for starting the site-loss drill. Its duration is well beyond the delay
/// before island mode starts.
const DRILL_OPTIONS: [&str; 6] =
    ["--island", "--duration", "20s", "--reason", "twice a year", "--yes"];

/// The nodes' timing profile in drill tests. A drill aborts if another site is briefly
/// unresponsive, and `wan` tolerates the longest delays.
const PROFILE: &str = "wan";

/// Configuration that enables island mode for a site.
const ISLAND_CONFIG: &str = r#"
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
/// Delay between retries of a request to the partitioned site's node.
const RETRY_DELAY: Duration = Duration::from_millis(100);

/// Acts as a partitioned site's connector: one of two callers abandons, and the other waits until
/// the site returns. `local_node` is the address of the site's node.
async fn serve_on_island(connector: &Identity, local_node: &str) {
    let cluster = Client::new(connector, &[], TEST_TIMEOUT).expect("nodes");
    let start = Instant::now();
    let epoch = loop {
        match cluster.begin_island(local_node, None).await {
            Ok(status) => break status.island.expect("the field is set").epoch,
            Err(error) => {
                assert!(start.elapsed() < TEST_TIMEOUT, "the node still reaches its peers: {error}")
            }
        }
        sleep(RETRY_DELAY).await;
    };
    let island = Client::new(&connector.on_island(epoch), &[local_node.to_owned()], TEST_TIMEOUT);
    let island = island.expect("a node");
    let mut ingress = Ingress::new("pbx", endpoints(&island), 1, TEST_TIMEOUT);
    for contact in ["hangs-up", "waits"] {
        let call = stored::Enqueue {
            contact: contact.to_owned(),
            queue: "support".to_owned(),
            channel: stored::Channel::Voice.into(),
            ..stored::Enqueue::default()
        };
        send_ok(&mut ingress, Command::Enqueue(call)).await;
    }
    send_ok(&mut ingress, hang_up("hangs-up")).await;

    let is_merged = async || {
        let ended = cluster.end_island(local_node, epoch, None).await;
        ended.is_ok_and(|status| status.state() == State::GivenBack)
    };
    while !is_merged().await {
        assert!(start.elapsed() < TEST_TIMEOUT, "the island was not merged");
        sleep(RETRY_DELAY).await;
    }
    ingress.switch_endpoints(endpoints(&cluster));
    loop {
        if let IngressUpdate::Verdict { contact, verdict, .. } = next(&mut ingress).await
            && contact == "waits"
        {
            assert_eq!(verdict, Verdict::Waiting);
            break;
        }
    }
    send_ok(&mut ingress, hang_up("waits")).await;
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

async fn next(ingress: &mut Ingress) -> IngressUpdate {
    timeout(TEST_TIMEOUT, ingress.next()).await.expect("news")
}

/// Sends a command and asserts that it succeeds.
async fn send_ok(ingress: &mut Ingress, command: Command) {
    ingress.ask(command).expect("room");
    loop {
        if let IngressUpdate::Answered { result, .. } = next(ingress).await {
            result.expect("the operation succeeds");
            return;
        }
    }
}

#[test]
fn leader_site_drill_ends_after_terminal_is_killed() {
    let _turn = ClusterPermit::acquire_idle();
    let (cluster, operator) = bootstrap_sites(&SITES, "drill-orphan", PROFILE);
    let status = operator.watch_until(&["cluster", "status"], |json| json["leader"].is_u64());
    let leader = status["leader"].as_u64().expect("a leader");
    let site = SITES[leader as usize - 1];
    let file = cluster.dir().join("centre.toml");
    fs::write(&file, ISLAND_CONFIG.replace("CITY", site)).expect("writable");
    let file = file.display().to_string();
    operator.run_ok(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    let connector = cluster.identity(&PrincipalId::new("pbx").expect("a name"));
    let connector = connector.expect("an identity");
    let near = cluster.endpoint(leader).expect("a node").to_owned();

    let terminal = operator
        .command(&[&RUN[..], &["--site", site], &DRILL_OPTIONS].concat())
        .stdout(Stdio::null())
        .spawn()
        .expect("the binary starts");
    let terminal = RefCell::new(terminal);
    let running = operator.watch_until(&["cluster", "status"], |json| {
        let ended = terminal.borrow_mut().try_wait().expect("the process status is available");
        assert!(ended.is_none(), "the command was rejected: {ended:?}");
        json["drill"].is_object()
    });
    // Not earlier: a stall of the cluster would allow an island that is no part of the drill.
    let serves = thread::spawn(move || {
        Runtime::new().expect("threads").block_on(serve_on_island(&connector, &near));
    });
    let mut terminal = terminal.into_inner();
    assert_eq!(running["drill"]["site"], site);
    // A different node may respond, and may not have applied the drill yet.
    operator.retry_until(&["cluster", "status"], |told| {
        text(&told.stdout).contains("DRILL 1 IN PROGRESS")
    });
    terminal.kill().expect("the process is running");
    terminal.wait().expect("the process exits");

    let over =
        operator.watch_until(&["drill", "show", "1"], |json| json["drill"]["phase"] == "over");
    let drill = &over["drill"];
    assert_eq!(drill["aborted"], Value::Null);
    assert!(drill["times"]["full_return_ms"].is_u64(), "{drill}");
    assert_ne!(drill["times"]["leader"]["site"], site, "{drill}");
    assert_eq!(drill["acknowledged_operations_lost"], 0, "{}", drill["logs"]);
    assert_eq!(drill["recovery"]["seen_by_this_terminal_ms"], Value::Null);
    let log = fs::read_to_string(cluster.log_path(leader)).expect("the drilled node's log");
    assert!(log.contains("fence lifted") && !log.contains("no leader during the drill"), "{log}");
    operator.watch_until(&["resilience"], |matrix| {
        let mut rows = matrix["failures"].as_array().into_iter().flatten();
        let row = rows.find(|row| row["kind"] == "site" && row["sites"][0] == site);
        row.is_some_and(|row| row["drill"]["id"] == 1 && row["drill"]["recovery_ms"].is_u64())
    });

    serves.join().expect("both callers are served");
    // The report also lists a merge that completes after the drill has ended.
    let merged = operator.watch_until(&["drill", "show", "1"], |json| {
        json["drill"]["phase"] == "over"
            && json["drill"]["island"]["given_back"][0]["whole"] == true
    });
    let drill = &merged["drill"];
    let merge = &drill["island"]["given_back"][0];
    assert_eq!((&merge["closed"], &merge["live"]), (&1.into(), &1.into()), "{drill}");
    let lines = [
        "- Island mode started ",
        "- The site received 2 calls, answered or not; the merge finished ",
        "- Permanently disconnected from their agent or ingress: 0\n",
    ];
    // A different node may respond, and may be behind.
    operator.retry_until(&["drill", "show", "1"], |report| {
        lines.iter().all(|line| text(&report.stdout).contains(line))
    });
}

#[test]
fn link_drill_at_the_leader_loses_no_data() {
    let _turn = ClusterPermit::acquire_idle();
    let (cluster, operator) = bootstrap_sites(&SITES, "drill-link", PROFILE);
    let status = operator.watch_until(&["cluster", "status"], |json| json["leader"].is_u64());
    let leader = status["leader"].as_u64().expect("a leader") as usize;
    let link = ["--site", SITES[leader - 1], "--other", SITES[leader % SITES.len()]];
    let options = ["--duration", "15s", "--reason", "test", "--yes"];
    let file = cluster.dir().join("centre.toml");
    let site = |id| format!("[[site]]\nid = \"{id}\"\nname = \"{id}\"\nreturn_after = \"1s\"\n");
    fs::write(&file, SITES.map(site).concat()).expect("writable");
    operator.run_ok(&["apply", "-f", &file.display().to_string(), "--yes", "--reason", "test"]);
    operator.run_ok(&[&["drill", "run", "link-loss"][..], &link, &options].concat());

    let over =
        operator.watch_until(&["drill", "show", "1"], |json| json["drill"]["phase"] == "over");
    let drill = &over["drill"];
    assert_eq!(drill["aborted"], Value::Null);
    assert!(drill["times"]["suspect_ms"].is_u64(), "the link stayed up: {drill}");
    assert_eq!(drill["acknowledged_operations_lost"], 0, "{}", drill["logs"]);
}
