//! Load test across two Asterisks and three sites, during which a site, a connector and an Asterisk
//! are killed.
//!
//! ```text
//! cargo test -p quorumcall --test phones load::                       # 150 calls, 10 a second
//! QUORUMCALL_PHONE_CALLS=10000 cargo test --release -p quorumcall --test phones load:: -- --nocapture
//! cargo test --release -p quorumcall --test phones -- --ignored --nocapture how_soon_a_phone_rings
//! ```
//!
//! Setting the variable raises the rate to 25 calls per second. The last command injects no faults
//! and measures 2,500 calls, or the number in the variable; [`floor`] defines which calls are
//! measured.
//!
//! Simulated users ([`agent`], [`caller`]) behave like people and report what they hear to the
//! [`floor`].

mod agent;
mod caller;
mod floor;

use std::env;
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use phone_lab::{Asterisk, Config, Phone, with_asterisk};
use tokio::task::JoinSet;
use tokio::time::{interval, sleep};

use crate::centre::{Centre, Connector};
use crate::cities::Operator;
use agent::Agent;
use floor::Floor;

/// Environment variable that sets the number of calls.
const CALLS: &str = "QUORUMCALL_PHONE_CALLS";
/// Sites with an Asterisk. The third site has only a node.
const CITIES: [&str; 2] = ["kyiv", "lviv"];
/// PSTN phones per site, each carrying many concurrent calls.
const CALLERS: usize = 4;
/// Polling interval.
const LOOK_AGAIN: Duration = Duration::from_millis(50);
/// Interval at which the supervisor checks for agents that are not ready.
const SUPERVISE_EVERY: Duration = Duration::from_secs(1);
/// Time within which all channels must be gone after the last call.
const PATIENCE: Duration = Duration::from_secs(60);

/// Keeps new callers waiting for a leader, even on a busy machine. By default they return to the
/// dial plan after 15 s, which has no fallback queue here.
const WAITING: &str = "patience = \"2m\"";

/// Queue configuration with a short offer timeout.
const QUEUE: &str = r#"
[[queue]]
id = "support"
name = "Support"
offer_timeout = "3s"
cool_down = "5s"
wrap_up = "0s"
"#;

/// Call volume and staffing of a run.
#[derive(Clone, Copy)]
struct Size {
    calls: usize,
    a_second: u32,
    /// Agents per site, at most 97.
    agents: usize,
}

const SHORT: Size = Size { calls: 150, a_second: 10, agents: 20 };
const LONG: Size = Size { calls: 2_500, a_second: 25, agents: 60 };

impl Size {
    /// Returns `self`, or a long run if the environment variable sets the number of calls.
    fn unless_told(self) -> Self {
        let calls = env::var(CALLS).ok();
        let calls = calls.map(|calls| calls.parse().expect("a number of calls"));
        calls.map_or(self, |calls| Self { calls, ..LONG })
    }
}

#[test]
fn no_call_is_lost_or_answered_twice_under_failures() {
    with_asterisk(async || {
        let size = SHORT.unless_told();
        let mut run = Run::begin("load", size);
        run.lose_a_city(size.calls / 6).await;
        run.lose_a_connector(size.calls * 2 / 5).await;
        run.lose_an_asterisk(size.calls * 3 / 5).await;
        run.end().await;
    });
}

#[test]
#[ignore = "it prints numbers"]
fn how_soon_a_phone_rings() {
    with_asterisk(async || Run::begin("rings", LONG.unless_told()).end().await);
}

/// All participants of a run.
struct Run {
    floor: Arc<Floor>,
    agents: JoinSet<Agent>,
    callers: JoinSet<JoinSet<()>>,
    /// Kept alive so that the phones respond until the run ends.
    _phones: [[Arc<Phone>; CALLERS]; 2],
    supervisor: JoinHandle<()>,
    connectors: [Connector; 2],
    centre: Centre,
    asterisks: [Asterisk; 2],
}

impl Run {
    /// Starts everything, waits until all agents are ready, and starts generating calls.
    fn begin(name: &str, size: Size) -> Self {
        let centre = Centre::with_three_nodes(name, &roster(size.agents));
        let asterisks = [0, 1].map(|city| Asterisk::start(telephones(city, size.agents)));
        asterisks[0].until_reachable(CITIES[1]);
        asterisks[1].until_reachable(CITIES[0]);
        let connectors =
            [0, 1].map(|city: usize| centre.connect_with(CITIES[city], &asterisks[city], WAITING));

        let floor = Arc::new(Floor::default());
        let mut agents = JoinSet::new();
        for city in [0, 1] {
            for number in 0..size.agents {
                let name = agent_name(city, number);
                floor.wants_calls(&name);
                let agent = Agent { phone: asterisks[city].phone(&name), name, city };
                agents.spawn(agent.work(floor.clone()));
            }
        }
        let supervisor = supervise(centre.operator(), floor.clone());
        centre.until_all_ready(2 * size.agents);

        let phones = [0, 1]
            .map(|city: usize| [(); CALLERS].map(|()| Arc::new(asterisks[city].caller("callers"))));
        let mut callers = JoinSet::new();
        let (here, lines) = (floor.clone(), phones.clone());
        callers.spawn(async move {
            let mut calls = JoinSet::new();
            let mut next = interval(Duration::from_secs(1) / size.a_second);
            for number in 0..size.calls {
                next.tick().await;
                let city = number % 2;
                let phone = lines[city][number / 2 % CALLERS].clone();
                calls.spawn(caller::call(here.clone(), phone, city, number));
            }
            calls
        });
        Self { floor, agents, callers, _phones: phones, supervisor, connectors, centre, asterisks }
    }

    /// Waits until `count` calls have been placed.
    async fn until_called(&self, count: usize) {
        while self.floor.calls() < count {
            sleep(LOOK_AGAIN).await;
        }
    }

    /// Kills the leader with SIGKILL and restarts it.
    async fn lose_a_city(&mut self, after: usize) {
        self.until_called(after).await;
        self.floor.trouble_begins();
        let node = self.centre.kill_leader();
        self.centre.start_again(node);
        self.floor.trouble_ends();
    }

    /// Kills a connector with SIGKILL and restarts it, as systemd would.
    async fn lose_a_connector(&mut self, after: usize) {
        self.until_called(after).await;
        self.floor.trouble_begins();
        self.connectors[0].kill();
        self.connectors[0].start();
        self.floor.trouble_ends();
    }

    /// Kills an Asterisk with SIGKILL, dropping all of its calls.
    async fn lose_an_asterisk(&mut self, after: usize) {
        self.until_called(after).await;
        self.floor.trouble_begins();
        self.asterisks[1].kill();
        self.floor.died(1);
        self.asterisks[1].start_again();
        self.floor.is_back(1);
        self.floor.trouble_ends();
    }

    /// Waits until all callers have been served, then checks for leftovers.
    async fn end(mut self) {
        while let Some(calls) = self.callers.join_next().await {
            let mut calls = calls.expect("callers arrive");
            while let Some(call) = calls.join_next().await {
                call.expect("a caller's phone works");
            }
        }
        self.floor.close();
        // Keep the agents' phones responding until the end.
        let mut at_home = Vec::new();
        while let Some(agent) = self.agents.join_next().await {
            at_home.push(agent.expect("an agent's phone works"));
        }
        self.supervisor.join().expect("a supervisor");
        println!("{}\n{}", self.floor.summary(), self.floor.faults().join("\n"));
        for asterisk in &self.asterisks {
            until_no_channel(asterisk).await;
        }
        self.centre.until_no_contact();
        let faults = self.floor.faults();
        assert!(faults.is_empty(), "{} faults:\n{}", faults.len(), faults.join("\n"));
    }
}

/// Prompts agents that are not ready to dial the ready code, as a BLF lamp would.
fn supervise(operator: Operator, floor: Arc<Floor>) -> JoinHandle<()> {
    let ask = ["agent", "list", "--presence", "not-ready", "--limit", "1000", "-o", "json"];
    thread::spawn(move || {
        while !floor.is_closed() {
            // The query fails while there is no leader.
            let list = operator.run(&ask).stdout;
            let list: serde_json::Value = serde_json::from_slice(&list).unwrap_or_default();
            for agent in list["agents"].as_array().into_iter().flatten() {
                // An agent on another call becomes ready automatically afterwards.
                if agent["reason"]["kind"] != "other-call" {
                    floor.wants_calls(agent["id"].as_str().unwrap_or_default());
                }
            }
            thread::sleep(SUPERVISE_EVERY);
        }
    })
}

async fn until_no_channel(asterisk: &Asterisk) {
    let began = Instant::now();
    let is_free = |line: &str| line.starts_with("0 active channels");
    while !asterisk.cli("core show channels count").lines().any(is_free) {
        assert!(
            began.elapsed() < PATIENCE,
            "channels remain:\n{}",
            asterisk.cli("core show channels concise")
        );
        sleep(LOOK_AGAIN).await;
    }
}

/// Returns the name shared by an agent, their phone and their voice.
fn agent_name(city: usize, number: usize) -> String {
    format!("{}{number}", CITIES[city])
}

/// Returns whether `voice` is an agent's, rather than a caller's or music.
fn is_agent(voice: &str) -> bool {
    CITIES.iter().any(|city| voice.starts_with(city))
}

fn roster(agents: usize) -> String {
    let mut file = QUEUE.to_owned();
    for (city, site) in CITIES.iter().enumerate() {
        for number in 0..agents {
            let name = agent_name(city, number);
            file += &format!(
                "[[agent]]\nid = \"{name}\"\nname = \"{name}\"\nhome_site = \"{site}\"\n\
                 phone = \"{name}\"\nqueues = {{ support = 1 }}\n"
            );
        }
    }
    file
}

/// Returns a site's PBX configuration: its agents' phones and a trunk to the other site.
fn telephones(city: usize, agents: usize) -> Config {
    let networks = [1, 2];
    let other = 1 - city;
    let config = Config::new(CITIES[city], networks[city]).queue("600", "support");
    let config = config.city(CITIES[other], networks[other]);
    // Appended to `[options]`. Each call uses about ten file descriptors.
    let config = config.append("asterisk.conf", "maxfiles = 16384\n");
    (0..agents).fold(config, |config, number| {
        config.phone(&agent_name(city, number), &(1_000 * (city + 1) + number).to_string())
    })
}
