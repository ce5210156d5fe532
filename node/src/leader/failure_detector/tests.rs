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
const HEARTBEAT: u64 = 40;
const HOLD: u64 = 30_000;

/// The leader's view of a cluster, together with the replicated state.
struct Scene {
    leader: LeaderId,
    detector: FailureDetector,
    centre: Centre,
    now: u64,
    nodes: BTreeMap<NodeId, Option<Duration>>,
    /// Nodes that the leader cannot reach.
    silent: BTreeSet<NodeId>,
    behind: BTreeMap<NodeId, u64>,
    /// Whether findings reach the log.
    is_written: bool,
    index: u64,
}

fn site(id: &str) -> SiteId {
    SiteId::new(id).unwrap()
}

impl Scene {
    /// Creates a cluster with nodes 1, 2, 3… at the given sites, which node 1 has led for a second.
    fn led(sites: &[&str]) -> Self {
        let mut scene = Self::elected(sites, 1);
        assert_eq!(scene.pass(1_000), []);
        scene
    }

    /// Like [`led`](Self::led), but with a newly elected leader.
    fn elected(sites: &[&str], own: NodeId) -> Self {
        let delays = Profile::City.timing().site_delays();
        let mut scene = Self {
            leader: LeaderId { term: 7, node_id: own },
            detector: FailureDetector::new(own, delays),
            centre: Centre::new(),
            now: 5_000,
            nodes: (1..).zip(sites).map(|(node, _)| (node, None)).collect(),
            silent: BTreeSet::new(),
            behind: BTreeMap::new(),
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
        scene.must(ADMIN, init);
        for id in &sites[1..] {
            if scene.centre.site(&site(id)).is_none() {
                let config = SiteConfig::new(site(id), Label::new(id).unwrap());
                assert_eq!(config.return_mode, ReturnMode::After(Millis(HOLD)));
                scene.must(ADMIN, SiteCommand::Put { config, expected: None });
            }
            scene.must(ADMIN, SiteCommand::AddNode { site: site(id) });
        }
        scene
    }

    fn must(&mut self, who: &str, command: impl Into<Command>) {
        let submission = Submission::new(PrincipalId::new(who).unwrap(), command.into());
        self.index += 1;
        let stamp = LogTime(self.now);
        let outcome = self.centre.apply(self.index, stamp, submission, &mut Vec::new());
        assert!(outcome.is_ok(), "{outcome:?}");
    }

    /// Makes node `own` the leader in a new term.
    fn elect(&mut self, own: NodeId) {
        self.leader = LeaderId { term: self.leader.term + 1, node_id: own };
        self.detector = FailureDetector::new(own, self.detector.delays);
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
            self.must(ADMIN, ConfigCommand::PutAgent { config, expected: None });
        }
        self.must(agent, AgentCommand::LogIn { agent: id, node: acd::ids::NodeId(node) });
    }

    /// Returns the time of the last response from a quorum, counting the leader itself.
    fn quorum(&self) -> Option<Duration> {
        let own = self.leader.node_id;
        let now = Duration::from_millis(self.now);
        let answers =
            self.nodes.iter().map(|(node, at)| if *node == own { Some(now) } else { *at });
        let mut answers: Vec<_> = answers.collect();
        answers.sort_unstable();
        answers[(answers.len() - 1) / 2]
    }

    /// Records a response from every reachable node and runs the detector.
    fn look(&mut self) -> Vec<Finding> {
        for (node, last) in &mut self.nodes {
            if !self.silent.contains(node) {
                *last = Some(Duration::from_millis(self.now));
            }
        }
        self.look_only()
    }

    fn look_only(&mut self) -> Vec<Finding> {
        let mut found = Vec::new();
        if let Some(quorum) = self.quorum() {
            self.detector.note(self.leader, quorum, self.nodes.clone());
        }
        let now = Duration::from_millis(self.now);
        let behind = self.behind.clone();
        let behind = |node| Some(behind.get(&node).copied().unwrap_or(0));
        while let Some(due) = self.detector.due(now, &self.centre, behind) {
            assert!(found.len() < 10, "endless loop: {found:?}");
            if self.is_written {
                let writer = format!("node-{}", self.leader.node_id);
                self.must(&writer, due.finding.command());
            }
            found.push(due.finding);
        }
        found
    }

    /// Advances time, with a heartbeat every 40 ms, and returns the findings.
    fn pass(&mut self, ms: u64) -> Vec<Finding> {
        let mut found = Vec::new();
        let until = self.now + ms;
        while self.now < until {
            self.now += HEARTBEAT;
            found.extend(self.look());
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
fn heard(id: &str) -> Finding {
    Finding::Heard(site(id))
}
fn caught_up(id: &str) -> Finding {
    Finding::CaughtUp(site(id))
}

const THREE: [&str; 3] = ["kyiv", "lviv", "dnipro"];
const FIVE: [&str; 5] = ["kyiv", "kyiv", "lviv", "lviv", "dnipro"];

// -- Sites ----------------------------------------------------------------------------------------

#[test]
fn healthy_cluster_yields_no_findings() {
    for sites in [&THREE[..], &FIVE[..]] {
        assert_eq!(Scene::led(sites).pass(60_000), []);
    }
}

#[test]
fn unreachable_site_becomes_suspect_then_lost() {
    let mut scene = Scene::led(&THREE);
    scene.silent.insert(2);
    assert_eq!(scene.pass(480), []);
    assert_eq!(scene.pass(120), [suspect("lviv")]);
    assert_eq!(scene.pass(2_360), []);
    assert_eq!(scene.pass(120), [lost("lviv")]);
    assert_eq!(scene.pass(600_000), []);
}

#[test]
fn finding_reports_unreachable_duration() {
    let mut scene = Scene::led(&THREE);
    scene.silent.insert(2);
    scene.is_written = false;
    scene.pass(480);
    scene.now += HEARTBEAT;
    let quorum = Duration::from_millis(scene.now);
    let answers = [(1, None), (2, scene.nodes[&2]), (3, Some(quorum))];
    scene.detector.note(scene.leader, quorum, answers);
    let due = scene.detector.due(quorum, &scene.centre, |_| None).unwrap();
    assert_eq!(due, Due { finding: suspect("lviv"), silent: Duration::from_millis(520) });
}

#[test]
fn suspect_site_recovers_on_response() {
    let mut scene = Scene::led(&THREE);
    scene.silent.insert(2);
    assert_eq!(scene.pass(2_000), [suspect("lviv")]);
    scene.silent.clear();
    assert_eq!(scene.pass(HEARTBEAT), [heard("lviv")]);
    assert_eq!((scene.state("lviv"), scene.pass(60_000)), ("active", vec![]));
}

#[test]
fn lost_site_returns_once_caught_up() {
    let mut scene = Scene::led(&THREE);
    scene.silent.insert(2);
    assert_eq!(scene.pass(4_000), [suspect("lviv"), lost("lviv")]);
    scene.silent.clear();
    scene.behind.insert(2, CAUGHT_UP_WITHIN + 1);
    assert_eq!(scene.pass(5_000), []);
    scene.behind.insert(2, CAUGHT_UP_WITHIN);
    assert_eq!(scene.pass(HEARTBEAT), [caught_up("lviv")]);
    assert_eq!((scene.state("lviv"), scene.pass(HOLD)), ("returning", vec![]));
    scene.must("node-1", ClusterCommand::Tick);
    assert_eq!((scene.state("lviv"), scene.pass(60_000)), ("active", vec![]));
}

#[test]
fn site_starting_long_after_bootstrap_enters_service_automatically() {
    let mut scene = Scene::elected(&FIVE, 1);
    scene.silent.insert(5);
    assert_eq!(scene.pass(10_000), [suspect("dnipro"), lost("dnipro")]);
    scene.silent.clear();
    assert_eq!(scene.pass(HOLD + 1_000), [caught_up("dnipro")]);
    scene.must("node-1", ClusterCommand::Tick);
    assert_eq!(scene.state("dnipro"), "active");
    // A site that merely starts slowly has no hold-down.
    let mut scene = Scene::elected(&FIVE, 1);
    scene.silent.insert(5);
    assert_eq!(scene.pass(2_900), [suspect("dnipro")]);
    scene.silent.clear();
    assert_eq!((scene.pass(1_000), scene.state("dnipro")), (vec![heard("dnipro")], "active"));
}

#[test]
fn unreachable_returning_site_stays_out_of_service() {
    let mut scene = Scene::led(&THREE);
    scene.silent.insert(2);
    scene.pass(4_000);
    scene.silent.clear();
    assert_eq!(scene.pass(HOLD - 1_000), [caught_up("lviv")]);
    scene.silent.insert(2);
    assert_eq!(scene.pass(1_200), [suspect("lviv")]);
    scene.must("node-1", ClusterCommand::Tick);
    assert_eq!(scene.state("lviv"), "suspect");
    scene.silent.clear();
    assert_eq!(scene.pass(HEARTBEAT), [heard("lviv")]);
    assert_eq!(scene.state("lviv"), "active");
    scene.silent.insert(2);
    assert_eq!(scene.pass(4_000), [suspect("lviv"), lost("lviv")]);
}

#[test]
fn draining_site_is_still_monitored() {
    let mut scene = Scene::led(&THREE);
    let drain = SiteCommand::Drain {
        site: site("lviv"),
        deadline: Millis::minutes(1),
        expiry: Millis::hours(1),
        callback: false,
        force: false,
        expected: None,
    };
    scene.must(ADMIN, drain);
    assert_eq!(scene.state("lviv"), "drained");
    scene.silent.insert(2);
    assert_eq!(scene.pass(1_000), [suspect("lviv")]);
    scene.silent.clear();
    assert_eq!(scene.pass(1_000), [heard("lviv")]);
    scene.silent.insert(2);
    assert_eq!(scene.pass(10_000), [suspect("lviv"), lost("lviv")]);
    scene.silent.clear();
    assert_eq!(scene.pass(10_000), [caught_up("lviv")]);
    assert_eq!(scene.state("lviv"), "drained", "the drain persists after the site loss");
}

#[test]
fn site_without_raft_members_is_ignored() {
    let mut scene = Scene::led(&THREE);
    let config = SiteConfig::new(site("odesa"), Label::new("Odesa").unwrap());
    scene.must(ADMIN, SiteCommand::Put { config, expected: None });
    scene.must(ADMIN, SiteCommand::AddNode { site: site("odesa") });
    assert_eq!(scene.pass(60_000), []);
    // The node joins, and tracking begins.
    scene.nodes.insert(4, None);
    scene.silent.insert(4);
    assert_eq!(scene.pass(480), []);
    assert_eq!(scene.pass(120), [suspect("odesa")]);
}

// -- Nodes ----------------------------------------------------------------------------------------

#[test]
fn lost_node_with_sessions_is_reported_once() {
    let mut scene = Scene::led(&FIVE);
    scene.log_in("anna", 3);
    scene.log_in("boris", 4);
    scene.silent.insert(3);
    assert_eq!(scene.pass(2_960), []);
    assert_eq!(scene.pass(120), [Finding::NodeLost(3)]);
    let presence = |scene: &Scene, agent| {
        scene.centre.agent(&AgentId::new(agent).unwrap()).unwrap().presence.word()
    };
    assert_eq!((presence(&scene, "anna"), presence(&scene, "boris")), ("unreachable", "not-ready"));
    assert_eq!((scene.state("lviv"), scene.pass(600_000)), ("active", vec![]));
}

#[test]
fn lost_node_without_connections_is_not_reported() {
    let mut scene = Scene::led(&FIVE);
    scene.log_in("anna", 3);
    scene.silent.insert(4);
    assert_eq!(scene.pass(60_000), []);
}

#[test]
fn sessions_appearing_after_node_loss_are_lost_too() {
    let mut scene = Scene::led(&FIVE);
    scene.silent.insert(3);
    assert_eq!(scene.pass(10_000), []);
    scene.log_in("anna", 3);
    assert_eq!(scene.pass(3_000), [Finding::NodeLost(3)]);
    assert_eq!(scene.pass(60_000), []);
    // The same applies when the whole site is lost.
    scene.silent.insert(4);
    assert_eq!(scene.pass(10_000), [suspect("lviv"), lost("lviv")]);
    scene.log_in("anna", 4);
    assert_eq!(scene.pass(3_000), [Finding::NodeLost(4)]);
    assert_eq!(scene.pass(60_000), []);
}

#[test]
fn site_is_lost_with_its_last_node() {
    let mut scene = Scene::led(&FIVE);
    scene.log_in("anna", 3);
    scene.log_in("boris", 4);
    scene.silent.insert(3);
    assert_eq!(scene.pass(2_000), []);
    scene.silent.insert(4);
    let all = [Finding::NodeLost(3), suspect("lviv"), lost("lviv")];
    assert_eq!(BTreeSet::from_iter(scene.pass(60_000)), BTreeSet::from(all));
    // One node is enough for the site to return.
    scene.silent.remove(&3);
    assert_eq!(scene.pass(60_000), [caught_up("lviv")]);
}

#[test]
fn simultaneous_node_failures_report_site_lost_once() {
    let mut scene = Scene::led(&FIVE);
    scene.log_in("anna", 3);
    scene.log_in("boris", 4);
    scene.silent.extend([3, 4]);
    assert_eq!(scene.pass(60_000), [suspect("lviv"), lost("lviv")]);
}

// -- The leader -------------------------------------------------------------------------------------

#[test]
fn leaders_own_site_is_always_reachable() {
    let mut scene = Scene::led(&THREE);
    scene.silent.insert(2);
    assert_eq!(scene.pass(4_000), [suspect("lviv"), lost("lviv")]);
    scene.silent.clear();
    scene.silent.insert(1);
    scene.elect(2);
    assert_eq!(scene.look(), [caught_up("lviv")]);
    assert_eq!(scene.pass(4_000), [suspect("kyiv"), lost("kyiv")]);
}

#[test]
fn unreachable_time_restarts_with_each_term() {
    let mut scene = Scene::led(&THREE);
    scene.silent.insert(3);
    assert_eq!(scene.pass(480), []);
    // Node 2 is elected and node 1 keeps responding; node 3 is still unreachable.
    scene.elect(2);
    scene.silent.remove(&1);
    assert_eq!(scene.pass(480), []);
    assert_eq!(scene.pass(120), [suspect("dnipro")]);
    // The next leader inherits the findings but not the timers.
    scene.elect(1);
    assert_eq!(scene.pass(2_960), []);
    assert_eq!(scene.pass(120), [lost("dnipro")]);
    scene.elect(2);
    assert_eq!(scene.pass(60_000), []);
}

#[test]
fn new_leader_clears_suspicion_only_after_response() {
    let mut scene = Scene::led(&THREE);
    scene.silent.insert(3);
    assert_eq!(scene.pass(1_000), [suspect("dnipro")]);
    scene.elect(2);
    assert_eq!(scene.pass(1_000), []);
    scene.silent.clear();
    assert_eq!(scene.pass(HEARTBEAT), [heard("dnipro")]);
}

#[test]
fn partitioned_leader_reports_nothing_even_while_reconnecting() {
    let mut scene = Scene::led(&THREE);
    scene.silent.extend([2, 3]);
    assert_eq!(scene.pass(60_000), []);
    scene.silent.remove(&3);
    assert_eq!(scene.pass(200), []);
    scene.silent.remove(&2);
    assert_eq!(scene.pass(60_000), []);
}

#[test]
fn stalled_leader_gives_peers_time_to_respond() {
    for stood_still in [100, 400, 1_000, 60_000] {
        let mut scene = Scene::led(&THREE);
        scene.now += stood_still;
        assert_eq!(scene.look_only(), [], "{stood_still} ms");
        // Node 3 answers at once, node 2 a moment later.
        scene.silent.insert(2);
        assert_eq!(scene.pass(200), [], "{stood_still} ms");
        scene.silent.clear();
        assert_eq!(scene.pass(1_000), [], "{stood_still} ms");
    }
}

#[test]
fn stale_quorum_suppresses_findings() {
    let mut scene = Scene::led(&THREE);
    scene.silent.insert(2);
    scene.pass(480);
    scene.now += HEARTBEAT;
    let quorum = Duration::from_millis(scene.now);
    let answers = [(1, None), (2, scene.nodes[&2]), (3, Some(quorum))];
    scene.detector.note(scene.leader, quorum, answers);
    let mut after = |ms| {
        let now = quorum + Duration::from_millis(ms);
        scene.detector.due(now, &scene.centre, |_| None).map(|due| due.finding)
    };
    assert_eq!((after(60_000), after(251), after(250)), (None, None, Some(suspect("lviv"))));
}

#[test]
fn rejected_finding_is_retried_with_backoff() {
    let mut scene = Scene::led(&THREE);
    scene.silent.insert(2);
    scene.is_written = false;
    let found = scene.pass(10 * 60_000);
    let count = found.iter().filter(|finding| **finding == lost("lviv")).count();
    // Repeated after 1, 2, 4 … 32 s, and then every minute.
    assert!((13..=16).contains(&count), "{count}");
    scene.is_written = true;
    assert_eq!(scene.pass(61_000), [lost("lviv")]);
    assert_eq!(scene.pass(61_000), []);
}

#[test]
fn unlisted_leader_writes_no_findings() {
    let mut scene = Scene::elected(&THREE, 1);
    let node = acd::ids::NodeId(1);
    scene.must(ADMIN, SiteCommand::RetireNode { node, fewer: true, expected: None });
    scene.must("node-2", SiteCommand::RemoveNode { node });
    scene.silent.insert(2);
    assert_eq!(scene.pass(60_000), []);
}

#[test]
fn sole_voter_monitors_its_learners() {
    let mut scene = Scene::elected(&THREE, 1);
    scene.silent.insert(3);
    let mut found = Vec::new();
    for _ in 0..150 {
        scene.now += HEARTBEAT;
        let now = Duration::from_millis(scene.now);
        let answers = [(1, None), (2, Some(now)), (3, None)];
        scene.detector.note(scene.leader, now, answers);
        while let Some(due) = scene.detector.due(now, &scene.centre, |_| Some(0)) {
            scene.must("node-1", due.finding.command());
            found.push(due.finding);
        }
    }
    assert_eq!(found, [suspect("dnipro"), lost("dnipro")]);
}
