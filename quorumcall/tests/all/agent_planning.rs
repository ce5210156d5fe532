//! Rebalancing, schedules and plans through the CLI, on a cluster that loses its leader.

use std::fmt::Write;
use std::fs;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use acd::channel::Channel;
use acd::command::{AgentCommand, Command, ContactCommand, Enqueue};
use acd::features::service_health::{ServiceKind, ServiceState};
use acd::ids::{AgentId, ContactId, NodeId, QueueId};
use acd::reply::Reply;
use client::{Client, Identity};
use lab::local::LocalCluster;
use proto::api::v1::{ReportServicesRequest, ServiceReport};
use serde_json::{Value, json};
use test_support::{ClusterPermit, principal, quorumcall_binary};
use tokio::runtime::Runtime;

use crate::drain::workload::execute_all;
use crate::http::Gateway;
use crate::sites::{Operator, SITES, TEST_TIMEOUT, bootstrap_sites, text, with_long_timeout};
use crate::world::{json as parsed, reserve_address};

/// The most that concurrent predictions may multiply the median routing latency by.
const LATENCY_RATIO_MAX: f64 = 2.0;

/// Returns a centre in which all agents serve `billing`, and none `sales`. The agents are spread
/// over `homes`.
fn centre(agents: usize, homes: &[&str]) -> String {
    let mut centre = r#"
        [[queue]]
        id = "sales"
        name = "Sales"
        offer_timeout = "10m"
        target = { percent = 80, within = "2s", short_abandon = "1s" }
        [[principal]]
        id = "desk"
        roles = ["gateway"]
        [[principal]]
        id = "planner"
        roles = ["viewer"]
        [[principal]]
        id = "edge"
        roles = ["ingress"]
        site = "lviv"
        [[queue]]
        id = "billing"
        name = "Billing"
    "#
    .to_owned();
    if homes.len() > 1 {
        // With a site policy, the failure matrix must also simulate agents who change their site.
        centre += "offer_timeout = '10m'\nsite_policy = { local-first = { spill_after = '1s' } }\n";
    }
    for site in homes {
        writeln!(centre, "[[site]]\nid = \"{site}\"\nname = \"{site}\"\nhourly_rate = 12.5")
            .unwrap();
    }
    for (number, site) in (0..agents).zip(homes.iter().cycle()) {
        let entry = format!("home_site = \"{site}\"\nqueues = {{ billing = 1 }}");
        writeln!(centre, "[[agent]]\nid = \"a{number}\"\nname = \"Agent {number}\"\n{entry}")
            .unwrap();
    }
    centre
}

/// A cluster with one node per site, in which all agents are ready.
struct Floor {
    cluster: LocalCluster,
    operator: Operator,
    agents: usize,
    /// The sites that have agents.
    homes: &'static [&'static str],
}

impl Floor {
    /// Starts three sites, with all agents at Lviv.
    fn open(name: &str, agents: usize) -> Self {
        Self::open_at(name, agents, &SITES, &["lviv"])
    }

    fn open_at(name: &str, agents: usize, sites: &[&str], homes: &'static [&'static str]) -> Self {
        let (cluster, operator) = bootstrap_sites(sites, name, "metro");
        let floor = Self { cluster, operator, agents, homes };
        floor.apply("");
        for (node, site) in (1..).zip(sites) {
            let Some(first) = homes.iter().position(|home| home == site) else { continue };
            let numbers = || (first..agents).step_by(homes.len());
            let ids = || numbers().map(|number| AgentId::new(&format!("a{number}")).unwrap());
            let log_ins =
                ids().map(|agent| AgentCommand::LogIn { agent, node: NodeId(node) }.into());
            let replies = floor.submit(node, "desk", log_ins.collect());
            let ready = ids().zip(replies).map(|(agent, reply)| {
                let Reply::LoggedIn { epoch, .. } = reply else { panic!("{reply:?}") };
                AgentCommand::Ready { agent, epoch }.into()
            });
            floor.submit(node, "desk", ready.collect());
        }
        floor
    }

    fn write(&self, name: &str, content: &str) -> String {
        let path = self.cluster.dir().join(name);
        fs::write(&path, content).expect("writable");
        path.display().to_string()
    }

    fn apply(&self, settings: &str) {
        let file =
            self.write("centre.toml", &format!("{settings}\n{}", centre(self.agents, self.homes)));
        self.operator.retry_until(&["apply", "-f", &file, "--yes", "--reason", "test"], |output| {
            output.status.success()
        });
    }

    fn read(&self, args: &[&str]) -> Value {
        parsed(&self.operator.run_ok(&[args, &["-o", "json"]].concat()))
    }

    /// Returns a client of `node`. Needs a Tokio runtime.
    fn client(&self, node: u64, who: &str) -> Client {
        self.cluster.identity(&principal(who)).expect("an identity");
        let identity =
            Identity::load(&self.cluster.identity_path(&principal(who))).expect("an identity");
        let addresses = [self.cluster.endpoint(node).expect("a node").to_owned()];
        Client::new(&identity, &addresses, TEST_TIMEOUT).expect("endpoints")
    }

    fn submit(&self, node: u64, who: &str, commands: Vec<Command>) -> Vec<Reply> {
        let submit = async { execute_all(&self.client(node, who), who, commands).await };
        Runtime::new().expect("threads").block_on(submit)
    }

    fn call(&self, queue: &str, count: usize) {
        let calls = (0..count).map(|number| enqueue(&format!("c{number}"), queue));
        self.submit(2, "edge", calls.collect());
    }

    /// Compares the time to enqueue and offer a contact with and without concurrent calls of
    /// `predict`, and returns the duration of each call.
    fn assert_routing_is_not_delayed(&self, predict: impl Fn() + Sync) -> Vec<Duration> {
        const SAMPLES: usize = 100;
        let runtime = Runtime::new().unwrap();
        // The operator's commands reach this node too.
        let client = runtime.block_on(async { self.client(1, "edge") });
        let measure = |prefix: &str| {
            let route = |number| {
                let call = enqueue(&format!("{prefix}{number}"), "billing");
                std::thread::sleep(Duration::from_millis(100));
                let start = Instant::now();
                runtime.block_on(execute_all(&client, "edge", vec![call]));
                start.elapsed()
            };
            let mut times: Vec<_> = (0..SAMPLES).map(route).collect();
            times.sort();
            (times[SAMPLES / 2], times[SAMPLES * 99 / 100 - 1])
        };
        let (alone, is_done) = (measure("alone"), AtomicBool::new(false));
        let (beside, durations) = std::thread::scope(|scope| {
            let predictions = scope.spawn(|| {
                let mut durations = Vec::new();
                while !is_done.load(Ordering::Relaxed) {
                    let start = Instant::now();
                    predict();
                    durations.push(start.elapsed());
                }
                durations
            });
            let beside = measure("beside");
            is_done.store(true, Ordering::Relaxed);
            (beside, predictions.join().unwrap())
        });
        println!("median and p99: {alone:.1?} alone, {beside:.1?} beside {durations:.1?}");
        let ratio = beside.0.div_duration_f64(alone.0);
        println!("ratio of the medians: {ratio:.2}");
        assert!(!durations.is_empty() && ratio <= LATENCY_RATIO_MAX);
        durations
    }
}

fn enqueue(contact: &str, queue: &str) -> Command {
    let (contact, queue) = (ContactId::new(contact).unwrap(), QueueId::new(queue).unwrap());
    ContactCommand::Enqueue(Enqueue::new(contact, queue, Channel::Voice)).into()
}

#[test]
fn temporary_move_warns_of_a_single_point_of_failure() {
    let _turn = ClusterPermit::acquire_idle();
    let floor = Floor::open_at("last-agent", 3, &SITES, &["kyiv", "lviv"]);
    floor.call("sales", 1);
    // Only `a1` serves billing at Lviv.
    for (agent, is_last) in [("a1", true), ("a0", false)] {
        let rebalance = ["rebalance", "move", "sales", agent, "--dry-run"];
        let explicit = ["agent", "move", agent, "--to", "sales", "--for", "10m", "--dry-run"];
        for args in [&rebalance[..], &explicit] {
            let plan = floor.read(args);
            let warnings = plan["warnings"].as_array().expect("a preview").iter();
            let mut warnings = warnings.filter_map(Value::as_str);
            let warning = warnings.find(|it| it.contains("without kyiv, the queue billing"));
            assert_eq!(warning.is_some(), is_last, "{plan}");
            assert_eq!(floor.operator.run_ok(args).contains("the queue billing"), is_last);
        }
    }
}

#[test]
fn idle_agents_are_recommended_and_a_schedule_is_planned() {
    let _turn = ClusterPermit::acquire_idle();
    let mut floor = Floor::open("workforce", 30);
    assert_eq!(floor.read(&["rebalance"])["options"], json!([]), "there is no demand yet");
    floor.call("sales", 6);

    let operator = &floor.operator;
    // An unoptimised prediction takes seconds of CPU time.
    let balance = operator
        .watch_until(&with_long_timeout(&["rebalance"]), |balance| balance["queue"] == "sales");
    let best = &balance["options"][0];
    assert_eq!(best["recommended"], true, "{balance}");
    assert!(best["effects"][0]["after"].as_f64() > best["effects"][0]["before"].as_f64(), "{best}");
    assert!(operator.run_ok(&["contact", "explain", "c0"]).contains("Recommended: "));

    let dir = floor.cluster.dir();
    fs::copy(floor.cluster.identity_path(&principal("desk")), dir.join("gateway.identity"))
        .expect("writable");
    let key = operator.run_ok(&["identity", "key", "add", "planner", "--name", "test"]);
    let binary = Path::new(quorumcall_binary());
    let gateway = Gateway::start_binary(binary, dir, "kyiv", &reserve_address(), "");
    let over_http = gateway.request(key.trim(), "GET /v1/rebalancing", "", "").json();
    assert_eq!(over_http["options"][0]["queue"], "sales", "{over_http}");

    operator.run_ok(&["rebalance", "move", "sales", "a0", "a1", "--yes", "--reason", "surge"]);
    let offered = floor.read(&["contact", "explain", "c0", "--linearizable"]);
    assert_eq!(offered["stage"], "offered", "{offered}");

    let what_if =
        floor.read(&["plan", "tomorrow", "--hours", "10-10:30", "--add", "20@lviv/sales"]);
    assert!(what_if["rows"][0]["change"].as_f64() > Some(0.0), "{what_if}");
    let huge = operator.run(&[&["plan", "tomorrow"][..], &["--volume=+900%"; 5]].concat());
    assert!(text(&huge.stderr).contains("select a shorter period"), "{huge:?}");

    // A bad row imports nothing, and an imported schedule outlives the leader.
    let day =
        (jiff::Timestamp::now() + jiff::SignedDuration::from_hours(48)).strftime("%F").to_string();
    let schedule = format!("Agent;Date;Start;End\nAGENT 5;{day};9:00;17:00\na6;{day};9:00;13:00\n");
    let bad = floor.write("bad.csv", &format!("{schedule}nobody;{day};9:00;17:00\n"));
    let refused = operator.run(&["schedule", "import", &bad, "--yes"]);
    assert!(text(&refused.stderr).contains("nobody") && !refused.status.success(), "{refused:?}");
    let unknown = floor.write("unknown.csv", &format!("agent,date,shift,type\na6,{day},9-17,K7\n"));
    let refused = operator.run(&["schedule", "import", &unknown, "--yes"]);
    assert!(
        text(&refused.stderr).contains("--activity") && !refused.status.success(),
        "{refused:?}"
    );
    operator.run_ok(&["schedule", "import", &unknown, "--activity", "k7=work", "--dry-run"]);
    let shifts = floor.write("shifts.csv", &schedule);
    // The importing machine's time zone does not move the shifts.
    let [east, west] = ["Asia/Tokyo", "America/Lima"].map(|zone| {
        let mut import =
            operator.command(&["schedule", "import", &shifts, "--dry-run", "-o", "json"]);
        let output = import.env("TZ", zone).output().expect("the binary starts");
        serde_json::from_slice::<Value>(&output.stdout).expect("JSON")["plan"]["from_ms"].take()
    });
    assert!(east.is_u64() && east == west, "{east} and {west}");
    operator.run_ok(&["schedule", "import", &shifts, "--yes"]);
    floor.cluster.kill(1);
    let most_scheduled = |plan: &Value| {
        let rows = plan["days"][0]["rows"].as_array().into_iter().flatten();
        rows.filter_map(|row| row["scheduled"].as_f64()).fold(0.0, f64::max)
    };
    floor.operator.watch_until(&["plan", &day], |plan| most_scheduled(plan) == 2.0);
}

#[test]
fn automatic_move_is_reverted_by_the_next_leader() {
    let _turn = ClusterPermit::acquire_idle();
    // The burst below counts as up to 72 erlangs, which the move must be able to serve.
    let mut floor = Floor::open("automatic-moves", 100);
    floor.apply("[settings.rebalancing]\nautomatic = true\nagents_max = 90");
    floor.call("sales", 16);
    let history = ["rebalance", "history"];
    let moved = floor.operator.watch_until(&history, |history| history["moves"][0].is_object());
    assert_eq!(moved["moves"][0]["queue"], "sales", "{moved}");
    assert_eq!(floor.read(&["contact", "explain", "c0", "--linearizable"])["stage"], "offered");

    let leader = floor.read(&["cluster", "status"])["leader"].as_u64().expect("a leader");
    floor.cluster.kill(leader);
    floor.apply("[settings.rebalancing]\nautomatic = false");
    floor.operator.watch_until(&history, |history| history["moves"][0]["reverted_ms"].is_u64());
    let audit = floor.operator.run_ok(&["audit", "list", "--linearizable"]);
    assert!(audit.contains("rebalance start") && audit.contains("rebalance revert"), "{audit}");
    assert!(!audit.contains("request-too-old"), "{audit}");
}

#[test]
#[ignore = "benchmark: `chaos-tests/before-release` runs it"]
fn measure_routing_latency_during_predictions() {
    let _turn = ClusterPermit::acquire_idle();
    let floor = Floor::open("prediction-latency", 2_500);
    floor.call("sales", 200);
    let operator = &floor.operator;
    operator.watch_until(&["rebalance"], |balance| balance["queue"] == "sales");
    floor.assert_routing_is_not_delayed(|| {
        operator.run_ok(&["plan", "tomorrow", "--hours", "10-10:30", "--add", "20@lviv/sales"]);
        operator.run_ok(&["rebalance"]);
    });
}

#[test]
#[ignore = "benchmark: `chaos-tests/before-release` runs it"]
fn measure_routing_latency_during_failure_matrix() {
    const FIVE_SITES: &[&str] = &["kyiv", "lviv", "dnipro", "odesa", "sumy"];
    /// Each site with and without its agents, its node, its gateway and its PBX, and ten links.
    const ROWS: usize = 35;
    const DURATION_MAX: Duration = Duration::from_secs(5);
    let _turn = ClusterPermit::acquire_idle();
    let floor = Floor::open_at("matrix-latency", 2_500, FIVE_SITES, FIVE_SITES);
    let (runtime, operator) = (Runtime::new().unwrap(), &floor.operator);
    let gateway = runtime.block_on(async { floor.client(1, "desk") });
    let send_heartbeats = || {
        for site in FIVE_SITES.iter().map(ToString::to_string) {
            let (kind, state) = (ServiceKind::Pbx.to_wire(), ServiceState::Healthy.to_wire());
            let services =
                vec![ServiceReport { kind, name: site.clone(), state, ..Default::default() }];
            let report =
                ReportServicesRequest { site, services, relay: true, ..Default::default() };
            runtime.block_on(gateway.report_services(&report, TEST_TIMEOUT)).unwrap();
        }
    };
    send_heartbeats();
    operator.watch_until(&["resilience"], |matrix| matrix["failures"][ROWS - 1].is_object());
    // The node infers a busy centre's arrival rate from this burst.
    floor.call("billing", 250);
    let durations = floor.assert_routing_is_not_delayed(|| {
        send_heartbeats();
        let matrix = parsed(&operator.run_ok(&["resilience", "-o", "json"]));
        let rows = matrix["failures"].as_array().unwrap();
        assert_eq!(rows.iter().filter(|row| row["service_level"].is_number()).count(), ROWS);
    });
    assert!(durations.iter().all(|duration| *duration <= DURATION_MAX));
}
