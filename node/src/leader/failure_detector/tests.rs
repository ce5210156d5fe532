use std::collections::BTreeSet;

use acd::command::{AgentCommand, ClusterCommand, Command, ConfigCommand, Submission};
use acd::config::{AgentConfig, Capacity, ReturnMode, SiteConfig};
use acd::ids::{AgentId, PrincipalId};
use acd::text::Label;
use acd::time::{LogTime, Millis};

use super::*;
use crate::config::Profile;

const ADMIN: &str = "olena";
/// The heartbeat interval of the `city` profile, in milliseconds.
const HEARTBEAT_MS: u64 = 40;
const HOLD: u64 = 30_000;

/// The leader's view of a cluster, together with the replicated state.
struct Fixture {
    leader: LeaderId,
    detector: FailureDetector,
    centre: Centre,
    now: u64,
    nodes: BTreeMap<NodeId, Option<Duration>>,
    /// Nodes that the leader cannot reach.
    unreachable: BTreeSet<NodeId>,
    lags: BTreeMap<NodeId, u64>,
    /// Whether the failure detector's verdicts reach the log.
    is_written: bool,
    index: u64,
}

fn site(id: &str) -> SiteId {
    SiteId::new(id).unwrap()
}

impl Fixture {
    /// Creates a cluster with nodes 1, 2, 3… at the given sites, which node 1 has led for a second.
    fn established(sites: &[&str]) -> Self {
        let mut scene = Self::elected(sites, 1);
        assert_eq!(scene.advance(1_000), []);
        scene
    }

    /// Creates a cluster with nodes 1, 2, 3… at the given sites, in which `leader_id` has just been
    /// elected.
    fn elected(sites: &[&str], leader_id: NodeId) -> Self {
        let delays = Profile::City.timing().site_delays();
        let mut scene = Self {
            leader: LeaderId { term: 7, node_id: leader_id },
            detector: FailureDetector::new(leader_id, delays),
            centre: Centre::new(),
            now: 5_000,
            nodes: (1..).zip(sites).map(|(node, _)| (node, None)).collect(),
            unreachable: BTreeSet::new(),
            lags: BTreeMap::new(),
            is_written: true,
            index: 0,
        };
        let (cluster, admin) = (Label::new("test").unwrap(), PrincipalId::new(ADMIN).unwrap());
        let init = ClusterCommand::Init {
            cluster,
            site: site(sites[0]),
            admin,
            replay: false,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        };
        scene.execute_ok(ADMIN, init);
        for id in &sites[1..] {
            if scene.centre.site(&site(id)).is_none() {
                let config = SiteConfig::new(site(id), Label::new(id).unwrap());
                assert_eq!(config.return_mode, ReturnMode::After(Millis(HOLD)));
                scene.execute_ok(ADMIN, SiteCommand::Put { config, expected: None });
            }
            scene.execute_ok(ADMIN, SiteCommand::AddNode { site: site(id) });
        }
        scene
    }

    fn execute_ok(&mut self, who: &str, command: impl Into<Command>) {
        let submission = Submission::new(PrincipalId::new(who).unwrap(), command.into());
        self.index += 1;
        let stamp = LogTime(self.now);
        let outcome = self.centre.apply(self.index, stamp, submission, &mut Vec::new());
        assert!(outcome.is_ok(), "{outcome:?}");
    }

    /// Makes node `leader_id` the leader in a new term.
    fn elect(&mut self, leader_id: NodeId) {
        self.leader = LeaderId { term: self.leader.term + 1, node_id: leader_id };
        self.detector = FailureDetector::new(leader_id, self.detector.delays);
        self.nodes.values_mut().for_each(|last| *last = None);
    }

    fn log_in(&mut self, agent: &str, node: NodeId) {
        let id = AgentId::new(agent).unwrap();
        if self.centre.agent(&id).is_none() {
            let config = AgentConfig {
                id: id.clone(),
                name: Label::new(agent).unwrap(),
                home_site: site("kyiv"),
                skills: Vec::new(),
                queues: Vec::new(),
                capacity: Capacity::default(),
            };
            self.execute_ok(ADMIN, ConfigCommand::PutAgent { config, expected: None });
        }
        self.execute_ok(agent, AgentCommand::LogIn { agent: id, node: acd::ids::NodeId(node) });
    }

    /// Returns the time of the last response from a quorum, counting the leader itself.
    fn last_quorum_response(&self) -> Option<Duration> {
        let own = self.leader.node_id;
        let now = Duration::from_millis(self.now);
        let answers =
            self.nodes.iter().map(|(node, at)| if *node == own { Some(now) } else { *at });
        let mut answers: Vec<_> = answers.collect();
        answers.sort_unstable();
        answers[(answers.len() - 1) / 2]
    }

    /// Records a response from every reachable node and runs the detector.
    fn step(&mut self) -> Vec<Finding> {
        for (node, last) in &mut self.nodes {
            if !self.unreachable.contains(node) {
                *last = Some(Duration::from_millis(self.now));
            }
        }
        self.run_detector()
    }

    fn run_detector(&mut self) -> Vec<Finding> {
        let mut found = Vec::new();
        if let Some(quorum) = self.last_quorum_response() {
            self.detector.record_responses(self.leader, quorum, self.nodes.clone());
        }
        let now = Duration::from_millis(self.now);
        let lag = self.lags.clone();
        let lag = |node| Some(lag.get(&node).copied().unwrap_or(0));
        while let Some(due) = self.detector.next_finding(now, &self.centre, lag) {
            assert!(found.len() < 10, "endless loop: {found:?}");
            if self.is_written {
                let writer = format!("node-{}", self.leader.node_id);
                self.execute_ok(&writer, due.finding.command());
            }
            found.push(due.finding);
        }
        found
    }

    /// Advances time, with a heartbeat every 40 ms, and returns the failure detector's verdicts.
    fn advance(&mut self, ms: u64) -> Vec<Finding> {
        let mut found = Vec::new();
        let until = self.now + ms;
        while self.now < until {
            self.now += HEARTBEAT_MS;
            found.extend(self.step());
        }
        found
    }

    fn state(&self, id: &str) -> &'static str {
        self.centre.site(&site(id)).unwrap().state.word()
    }
}

fn suspect(id: &str) -> Finding {
    Finding::Suspect(site(id))
}
fn lost(id: &str) -> Finding {
    Finding::Lost(site(id))
}
fn responsive(id: &str) -> Finding {
    Finding::Responsive(site(id))
}
fn caught_up(id: &str) -> Finding {
    Finding::CaughtUp(site(id))
}

const THREE_SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
const FIVE_NODES: [&str; 5] = ["kyiv", "kyiv", "lviv", "lviv", "dnipro"];

// -- Sites ----------------------------------------------------------------------------------------

#[test]
fn healthy_cluster_yields_no_findings() {
    for sites in [&THREE_SITES[..], &FIVE_NODES[..]] {
        assert_eq!(Fixture::established(sites).advance(60_000), []);
    }
}

#[test]
fn unreachable_site_becomes_suspect_then_lost() {
    let mut scene = Fixture::established(&THREE_SITES);
    scene.unreachable.insert(2);
    assert_eq!(scene.advance(480), []);
    assert_eq!(scene.advance(120), [suspect("lviv")]);
    assert_eq!(scene.advance(2_360), []);
    assert_eq!(scene.advance(120), [lost("lviv")]);
    assert_eq!(scene.advance(600_000), []);
}

#[test]
fn finding_reports_unreachable_duration() {
    let mut scene = Fixture::established(&THREE_SITES);
    scene.unreachable.insert(2);
    scene.is_written = false;
    scene.advance(480);
    scene.now += HEARTBEAT_MS;
    let quorum = Duration::from_millis(scene.now);
    let answers = [(1, None), (2, scene.nodes[&2]), (3, Some(quorum))];
    scene.detector.record_responses(scene.leader, quorum, answers);
    let due = scene.detector.next_finding(quorum, &scene.centre, |_| None).unwrap();
    assert_eq!(
        due,
        DueFinding { finding: suspect("lviv"), unreachable_for: Duration::from_millis(520) }
    );
}

#[test]
fn suspect_site_recovers_on_response() {
    let mut scene = Fixture::established(&THREE_SITES);
    scene.unreachable.insert(2);
    assert_eq!(scene.advance(2_000), [suspect("lviv")]);
    scene.unreachable.clear();
    assert_eq!(scene.advance(HEARTBEAT_MS), [responsive("lviv")]);
    assert_eq!((scene.state("lviv"), scene.advance(60_000)), ("active", vec![]));
}

#[test]
fn lost_site_returns_once_caught_up() {
    let mut scene = Fixture::established(&THREE_SITES);
    scene.unreachable.insert(2);
    assert_eq!(scene.advance(4_000), [suspect("lviv"), lost("lviv")]);
    scene.unreachable.clear();
    scene.lags.insert(2, CAUGHT_UP_LAG_MAX + 1);
    assert_eq!(scene.advance(5_000), []);
    scene.lags.insert(2, CAUGHT_UP_LAG_MAX);
    assert_eq!(scene.advance(HEARTBEAT_MS), [caught_up("lviv")]);
    assert_eq!((scene.state("lviv"), scene.advance(HOLD)), ("returning", vec![]));
    scene.execute_ok("node-1", ClusterCommand::Tick);
    assert_eq!((scene.state("lviv"), scene.advance(60_000)), ("active", vec![]));
}

#[test]
fn site_starting_long_after_bootstrap_enters_service_automatically() {
    let mut scene = Fixture::elected(&FIVE_NODES, 1);
    scene.unreachable.insert(5);
    assert_eq!(scene.advance(10_000), [suspect("dnipro"), lost("dnipro")]);
    scene.unreachable.clear();
    assert_eq!(scene.advance(HOLD + 1_000), [caught_up("dnipro")]);
    scene.execute_ok("node-1", ClusterCommand::Tick);
    assert_eq!(scene.state("dnipro"), "active");
    // A site that merely starts slowly has no hold-down.
    let mut scene = Fixture::elected(&FIVE_NODES, 1);
    scene.unreachable.insert(5);
    assert_eq!(scene.advance(2_900), [suspect("dnipro")]);
    scene.unreachable.clear();
    assert_eq!(
        (scene.advance(1_000), scene.state("dnipro")),
        (vec![responsive("dnipro")], "active")
    );
}

#[test]
fn unreachable_returning_site_stays_out_of_service() {
    let mut scene = Fixture::established(&THREE_SITES);
    scene.unreachable.insert(2);
    scene.advance(4_000);
    scene.unreachable.clear();
    assert_eq!(scene.advance(HOLD - 1_000), [caught_up("lviv")]);
    scene.unreachable.insert(2);
    assert_eq!(scene.advance(1_200), [suspect("lviv")]);
    scene.execute_ok("node-1", ClusterCommand::Tick);
    assert_eq!(scene.state("lviv"), "suspect");
    scene.unreachable.clear();
    assert_eq!(scene.advance(HEARTBEAT_MS), [responsive("lviv")]);
    assert_eq!(scene.state("lviv"), "active");
    scene.unreachable.insert(2);
    assert_eq!(scene.advance(4_000), [suspect("lviv"), lost("lviv")]);
}

#[test]
fn draining_site_is_still_monitored() {
    let mut scene = Fixture::established(&THREE_SITES);
    let drain = SiteCommand::Drain {
        site: site("lviv"),
        deadline: Millis::minutes(1),
        expiry: Millis::hours(1),
        callback: false,
        force: false,
        expected: None,
    };
    scene.execute_ok(ADMIN, drain);
    assert_eq!(scene.state("lviv"), "drained");
    scene.unreachable.insert(2);
    assert_eq!(scene.advance(1_000), [suspect("lviv")]);
    scene.unreachable.clear();
    assert_eq!(scene.advance(1_000), [responsive("lviv")]);
    scene.unreachable.insert(2);
    assert_eq!(scene.advance(10_000), [suspect("lviv"), lost("lviv")]);
    scene.unreachable.clear();
    assert_eq!(scene.advance(10_000), [caught_up("lviv")]);
    assert_eq!(scene.state("lviv"), "drained", "the drain persists after the site loss");
}

#[test]
fn site_without_raft_members_is_ignored() {
    let mut scene = Fixture::established(&THREE_SITES);
    let config = SiteConfig::new(site("odesa"), Label::new("Odesa").unwrap());
    scene.execute_ok(ADMIN, SiteCommand::Put { config, expected: None });
    scene.execute_ok(ADMIN, SiteCommand::AddNode { site: site("odesa") });
    assert_eq!(scene.advance(60_000), []);
    // The node joins, and tracking begins.
    scene.nodes.insert(4, None);
    scene.unreachable.insert(4);
    assert_eq!(scene.advance(480), []);
    assert_eq!(scene.advance(120), [suspect("odesa")]);
}

// -- Nodes ----------------------------------------------------------------------------------------

#[test]
fn lost_node_with_sessions_is_reported_once() {
    let mut scene = Fixture::established(&FIVE_NODES);
    scene.log_in("anna", 3);
    scene.log_in("boris", 4);
    scene.unreachable.insert(3);
    assert_eq!(scene.advance(2_960), []);
    assert_eq!(scene.advance(120), [Finding::NodeLost(3)]);
    let presence = |scene: &Fixture, agent| {
        scene.centre.agent(&AgentId::new(agent).unwrap()).unwrap().presence.word()
    };
    assert_eq!((presence(&scene, "anna"), presence(&scene, "boris")), ("unreachable", "not-ready"));
    assert_eq!((scene.state("lviv"), scene.advance(600_000)), ("active", vec![]));
}

#[test]
fn lost_node_without_connections_is_not_reported() {
    let mut scene = Fixture::established(&FIVE_NODES);
    scene.log_in("anna", 3);
    scene.unreachable.insert(4);
    assert_eq!(scene.advance(60_000), []);
}

#[test]
fn sessions_appearing_after_node_loss_are_lost_too() {
    let mut scene = Fixture::established(&FIVE_NODES);
    scene.unreachable.insert(3);
    assert_eq!(scene.advance(10_000), []);
    scene.log_in("anna", 3);
    assert_eq!(scene.advance(3_000), [Finding::NodeLost(3)]);
    assert_eq!(scene.advance(60_000), []);
    // The same applies when the whole site is lost.
    scene.unreachable.insert(4);
    assert_eq!(scene.advance(10_000), [suspect("lviv"), lost("lviv")]);
    scene.log_in("anna", 4);
    assert_eq!(scene.advance(3_000), [Finding::NodeLost(4)]);
    assert_eq!(scene.advance(60_000), []);
}

#[test]
fn site_is_lost_with_its_last_node() {
    let mut scene = Fixture::established(&FIVE_NODES);
    scene.log_in("anna", 3);
    scene.log_in("boris", 4);
    scene.unreachable.insert(3);
    assert_eq!(scene.advance(2_000), []);
    scene.unreachable.insert(4);
    let all = [Finding::NodeLost(3), suspect("lviv"), lost("lviv")];
    assert_eq!(BTreeSet::from_iter(scene.advance(60_000)), BTreeSet::from(all));
    // One node is enough for the site to return.
    scene.unreachable.remove(&3);
    assert_eq!(scene.advance(60_000), [caught_up("lviv")]);
}

#[test]
fn simultaneous_node_failures_report_site_lost_once() {
    let mut scene = Fixture::established(&FIVE_NODES);
    scene.log_in("anna", 3);
    scene.log_in("boris", 4);
    scene.unreachable.extend([3, 4]);
    assert_eq!(scene.advance(60_000), [suspect("lviv"), lost("lviv")]);
}

// -- The leader -------------------------------------------------------------------------------------

#[test]
fn leaders_own_site_is_always_reachable() {
    let mut scene = Fixture::established(&THREE_SITES);
    scene.unreachable.insert(2);
    assert_eq!(scene.advance(4_000), [suspect("lviv"), lost("lviv")]);
    scene.unreachable.clear();
    scene.unreachable.insert(1);
    scene.elect(2);
    assert_eq!(scene.step(), [caught_up("lviv")]);
    assert_eq!(scene.advance(4_000), [suspect("kyiv"), lost("kyiv")]);
}

#[test]
fn unreachable_time_restarts_with_each_term() {
    let mut scene = Fixture::established(&THREE_SITES);
    scene.unreachable.insert(3);
    assert_eq!(scene.advance(480), []);
    // Node 2 is elected and node 1 keeps responding; node 3 is still unreachable.
    scene.elect(2);
    scene.unreachable.remove(&1);
    assert_eq!(scene.advance(480), []);
    assert_eq!(scene.advance(120), [suspect("dnipro")]);
    // The next leader inherits the findings but not the timers.
    scene.elect(1);
    assert_eq!(scene.advance(2_960), []);
    assert_eq!(scene.advance(120), [lost("dnipro")]);
    scene.elect(2);
    assert_eq!(scene.advance(60_000), []);
}

#[test]
fn new_leader_clears_suspicion_only_after_response() {
    let mut scene = Fixture::established(&THREE_SITES);
    scene.unreachable.insert(3);
    assert_eq!(scene.advance(1_000), [suspect("dnipro")]);
    scene.elect(2);
    assert_eq!(scene.advance(1_000), []);
    scene.unreachable.clear();
    assert_eq!(scene.advance(HEARTBEAT_MS), [responsive("dnipro")]);
}

#[test]
fn partitioned_leader_reports_nothing_even_while_reconnecting() {
    let mut scene = Fixture::established(&THREE_SITES);
    scene.unreachable.extend([2, 3]);
    assert_eq!(scene.advance(60_000), []);
    scene.unreachable.remove(&3);
    assert_eq!(scene.advance(200), []);
    scene.unreachable.remove(&2);
    assert_eq!(scene.advance(60_000), []);
}

#[test]
fn stalled_leader_gives_peers_time_to_respond() {
    for stood_still in [100, 400, 1_000, 60_000] {
        let mut scene = Fixture::established(&THREE_SITES);
        scene.now += stood_still;
        assert_eq!(scene.run_detector(), [], "{stood_still} ms");
        // Node 3 answers at once, node 2 a moment later.
        scene.unreachable.insert(2);
        assert_eq!(scene.advance(200), [], "{stood_still} ms");
        scene.unreachable.clear();
        assert_eq!(scene.advance(1_000), [], "{stood_still} ms");
    }
}

#[test]
fn stale_quorum_suppresses_findings() {
    let mut scene = Fixture::established(&THREE_SITES);
    scene.unreachable.insert(2);
    scene.advance(480);
    scene.now += HEARTBEAT_MS;
    let quorum = Duration::from_millis(scene.now);
    let answers = [(1, None), (2, scene.nodes[&2]), (3, Some(quorum))];
    scene.detector.record_responses(scene.leader, quorum, answers);
    let mut after = |ms| {
        let now = quorum + Duration::from_millis(ms);
        scene.detector.next_finding(now, &scene.centre, |_| None).map(|due| due.finding)
    };
    assert_eq!((after(60_000), after(251), after(250)), (None, None, Some(suspect("lviv"))));
}

#[test]
fn rejected_finding_is_retried_with_backoff() {
    let mut scene = Fixture::established(&THREE_SITES);
    scene.unreachable.insert(2);
    scene.is_written = false;
    let found = scene.advance(10 * 60_000);
    let count = found.iter().filter(|finding| **finding == lost("lviv")).count();
    // Repeated after 1, 2, 4 … 32 s, and then every minute.
    assert!((13..=16).contains(&count), "{count}");
    scene.is_written = true;
    assert_eq!(scene.advance(61_000), [lost("lviv")]);
    assert_eq!(scene.advance(61_000), []);
}

#[test]
fn unlisted_leader_writes_no_findings() {
    let mut scene = Fixture::elected(&THREE_SITES, 1);
    let node = acd::ids::NodeId(1);
    scene.execute_ok(ADMIN, SiteCommand::RetireNode { node, fewer: true, expected: None });
    scene.execute_ok("node-2", SiteCommand::RemoveNode { node });
    scene.unreachable.insert(2);
    assert_eq!(scene.advance(60_000), []);
}

#[test]
fn sole_voter_monitors_its_learners() {
    let mut scene = Fixture::elected(&THREE_SITES, 1);
    scene.unreachable.insert(3);
    let mut found = Vec::new();
    for _ in 0..150 {
        scene.now += HEARTBEAT_MS;
        let now = Duration::from_millis(scene.now);
        let answers = [(1, None), (2, Some(now)), (3, None)];
        scene.detector.record_responses(scene.leader, now, answers);
        while let Some(due) = scene.detector.next_finding(now, &scene.centre, |_| Some(0)) {
            scene.execute_ok("node-1", due.finding.command());
            found.push(due.finding);
        }
    }
    assert_eq!(found, [suspect("dnipro"), lost("dnipro")]);
}
