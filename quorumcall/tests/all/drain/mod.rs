//! Drains a busy site under continuous load while the operator's terminal dies. Uses real processes
//! at three sites and checks the outcome against the log.

mod ledger;
pub mod workload;

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use acd::command::LeaderChoice;
use acd::event::SiteState;
use cli::process::Daemon;
use client::commands::CommandStream;
use client::watch::Watch;
use client::{Client, reads};
use lab::local::{LocalCluster, LocalPlan, OPERATOR};
use lab::testbed::wait_for_nodes;
use ledger::{Ledger, RemainingWork};
use proto::api::v1 as api;
use serde_json::Value;
use test_support::{ClusterPermit, quorumcall_binary};
use tokio::sync::watch;
use tokio::time::sleep;
use workload::{
    AGENTS_PER_SITE, DESK, SITES, execute_all, log_in_agents, principal, setup_commands, site,
};

use crate::sites::{TEST_TIMEOUT, with_long_timeout};

const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The site to drain, which also hosts the leader.
const SITE: &str = SITES[0];

fn bootstrap() -> LocalCluster {
    let dir = test_support::folder(env!("CARGO_TARGET_TMPDIR"), "drain");
    let plan = LocalPlan {
        name: "Three cities".into(),
        nodes: SITES.map(site).to_vec(),
        // This profile avoids spurious elections on a loaded machine.
        profile: "wan",
        replay: false,
        settings: String::new(),
    };
    let daemon = Daemon::at(quorumcall_binary().into());
    let mut cluster = LocalCluster::bootstrap(daemon, &dir, &plan).expect("a folder");
    cluster.start_all().expect("nodes");
    cluster
}

/// Builds a CLI command that uses `identity`.
fn cli_command(identity: &Path, args: &[&str]) -> Command {
    let mut command = Command::new(quorumcall_binary());
    command.arg("--identity").arg(identity).args(args);
    command
}

async fn json(identity: PathBuf, args: &'static [&'static str]) -> Value {
    let output = tokio::task::spawn_blocking(move || {
        cli_command(&identity, &with_long_timeout(args)).output()
    });
    let output = output.await.expect("no panic").expect("the process starts");
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(0), "{args:?}: {stderr}");
    serde_json::from_slice(&output.stdout).expect("JSON")
}

fn client(cluster: &LocalCluster, who: &str) -> Client {
    let identity = match who {
        OPERATOR => cluster.operator(),
        _ => cluster.identity(&principal(who)),
    };
    let identity = identity.expect("an identity");
    let endpoints = cluster.nodes().map(|node| cluster.endpoint(node).expect("one").to_owned());
    Client::new(&identity, &endpoints.collect::<Vec<_>>(), TEST_TIMEOUT).expect("a way")
}

/// Polls until `condition` returns `true`. Panics with `description` on timeout.
async fn wait_until(description: &str, mut condition: impl AsyncFnMut() -> bool) {
    let start = Instant::now();
    while !condition().await {
        assert!(start.elapsed() < TEST_TIMEOUT, "timed out: {description}");
        sleep(POLL_INTERVAL).await;
    }
}

/// Queries a node at another site for the impact of taking the drained site out of service.
async fn query_site_impact(client: &Client) -> api::GetSiteImpactResponse {
    let (_, channel) = client.nodes().nth(1).expect("three nodes");
    let request = api::GetSiteImpactRequest { linearizable: false, site: SITE.to_owned() };
    reads(channel.clone()).get_site_impact(request).await.expect("the node is up").into_inner()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[allow(clippy::await_holding_lock, reason = "no other task of this test takes a turn")]
async fn busy_site_drains_after_requesting_terminal_dies() {
    let _turn = ClusterPermit::acquire_loaded();
    let cluster = bootstrap();
    let operator_path = cluster.operator_path();
    let operator = client(&cluster, OPERATOR);
    wait_until("all three cities are there", async || {
        let request = api::GetClusterRequest { linearizable: true };
        let reports =
            operator.read(|channel| async move { reads(channel).get_cluster(request).await });
        let sites =
            reports.await.ok().and_then(|reports| reports.cluster).map(|cluster| cluster.sites);
        sites.is_some_and(|sites| {
            sites.len() == 3 && sites.iter().all(|site| !site.nodes.is_empty())
        })
    })
    .await;
    execute_all(&operator, OPERATOR, setup_commands()).await;
    let desk = client(&cluster, DESK);
    let (_, first) = desk.nodes().next().expect("three nodes");
    let lets_in = async || CommandStream::open(first.clone()).await.is_ok();
    wait_until("the first node has heard of the desk", lets_in).await;
    wait_for_nodes(&operator, true).await.expect("the nodes are serving");
    log_in_agents(&desk).await;

    // Wait until all agents are busy and the site hosts the leader.
    let (_, other_node) = operator.nodes().nth(1).expect("three nodes");
    let mut seen = Watch::open(other_node.clone(), None, &[]).await.expect("a watch");
    seen.started().await.expect("the command is accepted");
    let ledger = Arc::new(Mutex::new(Ledger::new(SITE)));
    let account = || ledger.lock().expect("no thread panicked");
    let (doors, open) = watch::channel(true);
    let (lights, lit) = watch::channel(true);
    let desk = tokio::spawn(workload::run_desktop_server(desk, seen, ledger.clone(), lit));
    let ingresses = SITES.map(|site_name| {
        let client = client(&cluster, &workload::ingress_name(site_name));
        tokio::spawn(workload::run_ingress(site_name, client, open.clone()))
    });
    let all = AGENTS_PER_SITE[0] as u64;
    wait_until("all of its agents talk", async || account().left().talking * 10 >= all * 9).await;
    let choice = LeaderChoice::Site(site(SITE));
    let (_, leader) =
        operator.transfer_leader(&choice, None).await.expect("the node can become leader");
    assert_eq!(leader, Some(1));

    // Request the drain, and kill the requesting process as soon as the drain is visible.
    let args = ["site", "drain", SITE, "--reason", "works", "--yes", "--wait"];
    let mut terminal = cli_command(&operator_path, &args);
    let mut terminal =
        terminal.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("the process starts");
    wait_until("the cordon", async || account().state() != SiteState::Active).await;
    assert!(
        terminal.try_wait().expect("the test owns the resource").is_none(),
        "the command waits for completion"
    );
    terminal.kill().expect("the process is running");
    terminal.wait().expect("the run ended");
    let busy = account().left();
    assert!(busy.talking > 0, "the kill happens while work remains");

    // Reported progress must match the log throughout.
    let mut reports = Vec::new();
    wait_until("the city is drained", async || {
        let answer = query_site_impact(&operator).await;
        let (freshness, impact) = (answer.freshness.expect("the field is present"), answer.impact);
        let impact = impact.expect("the site");
        let reported =
            RemainingWork { offered: impact.offered.into(), talking: impact.talking.into() };
        reports.push((freshness.applied, reported, impact.wrapping_up));
        account().state() == SiteState::Drained
    })
    .await;
    wait_until("the watch has come as far", async || {
        account().last_index >= reports.last().map_or(0, |(applied, ..)| *applied)
    })
    .await;
    for (applied, reported, wrapping_up) in &reports {
        assert_eq!(account().remaining_at(*applied), Some(*reported), "at {applied}");
        assert_eq!(*wrapping_up, 0);
    }
    let last = query_site_impact(&operator).await.impact.expect("the site");
    assert_eq!((last.offered, last.talking, last.wrapping_up), (0, 0, 0));
    let shown = json(operator_path.clone(), &["site", "show", SITE, "-o", "json"]).await;
    assert_eq!(shown["site"]["state"], "drained");
    assert_eq!(
        (&shown["progress"]["offered"], &shown["progress"]["talking"]),
        (&0.into(), &0.into())
    );
    assert_ne!(shown["progress"]["leader_site"], SITE);
    {
        let account = account();
        let cordon = account.first_index_in(SiteState::Draining).expect("the drain started");
        let drained = account.first_index_in(SiteState::Drained).expect("the site is drained");
        let led = |at: u64| account.leaders.iter().rfind(|(from, _)| *from <= at).map(|(_, n)| *n);
        // If a slow machine caused an election in between, leadership need not move.
        if led(cordon) == Some(1) {
            let left = account.leaders.iter().find(|(from, node)| *from > cordon && *node != 1);
            let (left, _) = left.expect("leadership left the site");
            assert!(*left < drained, "leadership moved before the drain completed");
        }
        assert_ne!(led(drained), Some(1));
        assert_eq!(account.wrong_offers, [], "no offers are made after the cordon");
        assert!(
            account.live.len() > AGENTS_PER_SITE[1] + AGENTS_PER_SITE[2],
            "other contacts keep waiting"
        );
    }

    // Return the site to service and check that it gets work again.
    let back = ["site", "return", SITE, "--reason", "works are over", "--yes", "-o", "json"];
    let back: &'static [&'static str] = Box::leak(Box::new(back));
    assert_eq!(json(operator_path, back).await["state"], "active");
    wait_until("its agents get contacts again", async || {
        account().state() == SiteState::Active && account().offers >= all
    })
    .await;
    doors.send(false).expect("the ingresses are running");
    let mut acknowledged = 0;
    for ingress in ingresses {
        for contact in ingress.await.expect("no panic") {
            acknowledged += 1;
            wait_until("what was acknowledged is over", async || {
                account().closed.contains(&contact)
            })
            .await;
        }
    }
    assert!(2 * acknowledged > 3 * AGENTS_PER_SITE.iter().sum::<usize>(), "{acknowledged}");
    assert!(account().live.is_empty(), "{:?}", account().live);
    lights.send(false).expect("the desktop is running");
    desk.await.expect("no panic");
    println!("{acknowledged} contacts, {} looks at the drain, from {busy:?}", reports.len());
}
