//! Load test across two Asterisks and three sites, during which a site, a connector and an Asterisk
//! are killed.
//!
//! ```text
//! cargo test --workspace --test system phones::load::    # 150 calls, 10 a second
//! chaos-tests/soak phones-calls                          # QUORUMCALL_PHONE_CALLS=10000
//! chaos-tests/before-release benchmark-call-to-ring
//! ```
//!
//! Setting the variable raises the rate to 25 calls per second. The last command injects no faults
//! and measures 1,000 calls, or the number in the variable; [`tracker`] defines which calls are
//! measured.
//!
//! Simulated users ([`agent`], [`caller`]) behave like people and report what they hear to the
//! [`tracker`].

mod agent;
mod caller;
mod tracker;

use std::env;
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use phone_lab::{Asterisk, Config, Phone, with_asterisk};
use tokio::task::JoinSet;
use tokio::time::{interval, sleep};

use crate::phones::fixture::{Connector, PhoneFixture};
use crate::sites::Operator;
use agent::Agent;
use tracker::LoadTracker;

/// Environment variable that sets the number of calls in the phone load test.
const CALLS_VAR: &str = "QUORUMCALL_PHONE_CALLS";
/// The sites that have an Asterisk in the load test. The third site has only a node.
const SITES: [&str; 2] = ["kyiv", "lviv"];
/// Number of simulated PSTN phones per site, each carrying many concurrent calls.
const CALLER_PHONES_PER_SITE: usize = 4;
/// Interval between checks of the load test's progress.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Interval at which the supervisor checks for agents that are not ready.
const SUPERVISE_INTERVAL: Duration = Duration::from_secs(1);
/// Time within which all Asterisk channels must be gone after the last call.
const CLEAN_UP_TIMEOUT: Duration = Duration::from_secs(60);

/// Connector setting that keeps new callers waiting until a leader is elected, even on a busy
/// machine. By default they return to the dial plan after 15 s, and this test's dial plan has no
/// fallback queue.
const WAITING_SETTINGS: &str = "patience = \"2m\"";

/// Queue configuration with a short offer timeout.
const QUEUE: &str = r#"
[[queue]]
id = "support"
name = "Support"
offer_timeout = "3s"
cool_down = "5s"
wrap_up = "0s"
"#;

/// Call volume and staffing of a phone load test.
#[derive(Clone, Copy)]
struct RunSize {
    calls: usize,
    calls_per_second: u32,
    /// Agents per site, at most 97.
    agents: usize,
}

const SHORT: RunSize = RunSize { calls: 150, calls_per_second: 10, agents: 20 };
/// At 25 calls per second, the Asterisks saturate two cores, and CPU contention dominates latency.
const LATENCY: RunSize = RunSize { calls: 1_000, calls_per_second: 10, agents: 60 };

impl RunSize {
    /// Returns `self`, or a long run if the environment variable sets the number of calls.
    fn or_env_override(self) -> Self {
        let calls = env::var(CALLS_VAR).ok();
        let calls = calls.map(|calls| calls.parse().expect("a number of calls"));
        calls.map_or(self, |calls| Self { calls, calls_per_second: 25, agents: 60 })
    }
}

#[test]
fn no_call_is_lost_or_answered_twice_under_failures() {
    with_asterisk(async || {
        let size = SHORT.or_env_override();
        let mut run = LoadRun::start("load", size);
        run.kill_leader_site(size.calls / 6).await;
        run.kill_connector(size.calls * 2 / 5).await;
        run.kill_asterisk(size.calls * 3 / 5).await;
        run.finish().await;
    });
}

#[test]
#[ignore = "benchmark: `chaos-tests/before-release` runs it"]
fn measure_call_to_ring_latency() {
    const LATENCY_P99_MAX: Duration = Duration::from_millis(150);
    with_asterisk(async || {
        let size = LATENCY.or_env_override();
        let mut run = LoadRun::start("rings", size);
        let cpu_time =
            |run: &LoadRun| run.asterisks.iter().map(Asterisk::cpu_time).sum::<Duration>();
        let (tracker, before) = (run.tracker.clone(), cpu_time(&run));
        run.wait_for_callers().await;
        test_support::print_cost(
            "Asterisk's CPU per call",
            (cpu_time(&run) - before) / size.calls as u32,
        );
        run.finish().await;
        let latencies = tracker.ring_latencies();
        assert!(!latencies.is_empty(), "no call found an available agent");
        let [p50, p99] = [50, 99].map(|rank| latencies[(latencies.len() * rank).div_ceil(100) - 1]);
        test_support::print_cost("call to ring, median", p50);
        assert!(p99 <= LATENCY_P99_MAX, "{p99:?}");
    });
}

/// The cluster, Asterisks, connectors, agents and callers of a phone load test.
struct LoadRun {
    tracker: Arc<LoadTracker>,
    agents: JoinSet<Agent>,
    callers: JoinSet<JoinSet<()>>,
    /// The callers' phones, kept alive so that they respond until the test ends.
    _phones: [[Arc<Phone>; CALLER_PHONES_PER_SITE]; 2],
    supervisor: JoinHandle<()>,
    connectors: [Connector; 2],
    centre: PhoneFixture,
    asterisks: [Asterisk; 2],
}

impl LoadRun {
    /// Starts the cluster, Asterisks and connectors, waits until all agents are ready, and starts
    /// generating calls.
    fn start(name: &str, size: RunSize) -> Self {
        let centre = PhoneFixture::with_three_nodes(name, &roster(size.agents));
        let asterisks = [0, 1].map(|site| Asterisk::start(pbx_config(site, size.agents)));
        asterisks[0].wait_until_reachable(SITES[1]);
        asterisks[1].wait_until_reachable(SITES[0]);
        let connectors = [0, 1].map(|site: usize| {
            centre.start_connector_with(SITES[site], &asterisks[site], WAITING_SETTINGS)
        });

        let tracker = Arc::new(LoadTracker::default());
        let mut agents = JoinSet::new();
        for site in [0, 1] {
            for number in 0..size.agents {
                let name = agent_name(site, number);
                tracker.request_ready(&name);
                let agent = Agent { phone: asterisks[site].phone(&name), name, site };
                agents.spawn(agent.take_calls(tracker.clone()));
            }
        }
        phone_lab::network::filter_stale_rtp();
        let supervisor = supervise(centre.operator(), tracker.clone());
        centre.wait_for_ready_count(2 * size.agents);

        let phones = [0, 1].map(|site: usize| {
            [(); CALLER_PHONES_PER_SITE].map(|()| Arc::new(asterisks[site].caller("callers")))
        });
        let mut callers = JoinSet::new();
        let (shared, lines) = (tracker.clone(), phones.clone());
        callers.spawn(async move {
            let mut calls = JoinSet::new();
            let mut next = interval(Duration::from_secs(1) / size.calls_per_second);
            for number in 0..size.calls {
                next.tick().await;
                let site = number % 2;
                let phone = lines[site][number / 2 % CALLER_PHONES_PER_SITE].clone();
                calls.spawn(caller::run_caller(shared.clone(), phone, site, number));
            }
            calls
        });
        Self {
            tracker,
            agents,
            callers,
            _phones: phones,
            supervisor,
            connectors,
            centre,
            asterisks,
        }
    }

    /// Waits until `count` calls have been placed.
    async fn wait_for_calls(&self, count: usize) {
        while self.tracker.calls() < count {
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Waits until `after_calls` calls have been placed, then kills the leader with SIGKILL and
    /// restarts it.
    async fn kill_leader_site(&mut self, after_calls: usize) {
        self.wait_for_calls(after_calls).await;
        self.tracker.record_failure_start();
        let node = self.centre.kill_leader();
        self.centre.restart_node(node);
        self.tracker.record_failure_end();
    }

    /// Waits until `after_calls` calls have been placed, then kills a connector with SIGKILL and
    /// restarts it, as systemd would.
    async fn kill_connector(&mut self, after_calls: usize) {
        self.wait_for_calls(after_calls).await;
        self.tracker.record_failure_start();
        self.connectors[0].kill();
        self.connectors[0].start();
        self.tracker.record_failure_end();
    }

    /// Waits until `after_calls` calls have been placed, then kills an Asterisk with SIGKILL,
    /// dropping all of its calls.
    async fn kill_asterisk(&mut self, after_calls: usize) {
        self.wait_for_calls(after_calls).await;
        self.tracker.record_failure_start();
        self.asterisks[1].kill();
        self.tracker.record_pbx_down(1);
        self.asterisks[1].boot();
        self.tracker.record_pbx_up(1);
        self.tracker.record_failure_end();
    }

    async fn wait_for_callers(&mut self) {
        while let Some(calls) = self.callers.join_next().await {
            let mut calls = calls.expect("callers arrive");
            while let Some(call) = calls.join_next().await {
                call.expect("a caller's phone works");
            }
        }
    }

    /// Waits until all callers have been served, then checks that no contacts or channels are left
    /// over.
    async fn finish(mut self) {
        self.wait_for_callers().await;
        self.tracker.signal_stop();
        // Keep the agents' phones responding until the end.
        let mut at_home = Vec::new();
        while let Some(agent) = self.agents.join_next().await {
            at_home.push(agent.expect("an agent's phone works"));
        }
        self.supervisor.join().expect("a supervisor");
        println!("{}\n{}", self.tracker.summary(), self.tracker.violations().join("\n"));
        for asterisk in &self.asterisks {
            wait_for_no_channels(asterisk).await;
        }
        // Calls that were lost with an Asterisk keep their places for a redial.
        self.centre.operator().watch_until(&["contact", "list"], |json| {
            let all = json["contacts"].as_array();
            all.is_some_and(|all| all.iter().all(|contact| contact["stage"] == "stranded"))
        });
        let faults = self.tracker.violations();
        assert!(faults.is_empty(), "{} faults:\n{}", faults.len(), faults.join("\n"));
    }
}

/// Starts a supervisor that prompts not-ready agents to dial the ready feature code, as a busy lamp
/// field (BLF) would.
fn supervise(operator: Operator, tracker: Arc<LoadTracker>) -> JoinHandle<()> {
    let args = ["agent", "list", "--presence", "not-ready", "--limit", "1000", "-o", "json"];
    thread::spawn(move || {
        while !tracker.is_closed() {
            // The query fails while there is no leader.
            let list = operator.run(&args).stdout;
            let list: serde_json::Value = serde_json::from_slice(&list).unwrap_or_default();
            for agent in list["agents"].as_array().into_iter().flatten() {
                // An agent on another call becomes ready automatically afterwards.
                if agent["reason"]["kind"] != "other-call" {
                    tracker.request_ready(agent["id"].as_str().unwrap_or_default());
                }
            }
            thread::sleep(SUPERVISE_INTERVAL);
        }
    })
}

async fn wait_for_no_channels(asterisk: &Asterisk) {
    let start = Instant::now();
    let is_free = |line: &str| line.starts_with("0 active channels");
    while !asterisk.run_cli("core show channels count").lines().any(is_free) {
        assert!(
            start.elapsed() < CLEAN_UP_TIMEOUT,
            "channels remain:\n{}",
            asterisk.run_cli("core show channels concise")
        );
        sleep(POLL_INTERVAL).await;
    }
}

/// Returns the name that identifies an agent, the agent's phone and the agent's test audio signal.
fn agent_name(site: usize, number: usize) -> String {
    format!("{}{number}", SITES[site])
}

/// Returns whether the test audio signal `voice` belongs to an agent, rather than to a caller or
/// hold music.
fn is_agent(voice: &str) -> bool {
    SITES.iter().any(|site| voice.starts_with(site))
}

fn roster(agents: usize) -> String {
    let mut file = QUEUE.to_owned();
    for (site_name, site) in SITES.iter().enumerate() {
        for number in 0..agents {
            let name = agent_name(site_name, number);
            file += &format!(
                "[[agent]]\nid = \"{name}\"\nname = \"{name}\"\nhome_site = \"{site}\"\n\
                 phone = \"{name}\"\nqueues = {{ support = 1 }}\n"
            );
        }
    }
    file
}

/// Returns a site's PBX configuration: its agents' phones and a trunk to the other site.
fn pbx_config(site: usize, agents: usize) -> Config {
    let networks = [1, 2];
    let other = 1 - site;
    let config = Config::new(SITES[site], networks[site]).queue("600", "support");
    let config = config.trunk_to_site(SITES[other], networks[other]);
    // Appended to `[options]`. Each call uses about ten file descriptors.
    let config = config.append("asterisk.conf", "maxfiles = 16384\n");
    (0..agents).fold(config, |config, number| {
        config.phone(&agent_name(site, number), &(1_000 * (site + 1) + number).to_string())
    })
}
