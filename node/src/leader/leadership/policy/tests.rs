use acd::command::{ClusterCommand, Command, SiteCommand, Submission};
use acd::config::SiteConfig;
use acd::ids::PrincipalId;
use acd::time::{LogTime, Millis};

use super::*;
use crate::peers::{LinkState, NodeLinks};

const ADMIN: &str = "olena";
/// The current time in these tests, late enough for every leadership transfer backoff to have
/// expired.
const NOW: Duration = Duration::from_secs(36_000);

fn site(id: &str) -> SiteId {
    SiteId::new(id).unwrap()
}

fn node(number: NodeId) -> LeaderChoice {
    LeaderChoice::Node(acd::ids::NodeId(number))
}

/// A cluster as seen by its leader, node 1.
struct Fixture {
    centre: Centre,
    voters: BTreeMap<NodeId, VoterHealth>,
    links: Links,
    is_settled: bool,
    backoff: TransferBackoff,
    index: u64,
}

impl Fixture {
    /// Creates healthy nodes 1, 2, 3… with the given sites and priorities.
    fn with_nodes(nodes: &[(&str, u8)]) -> Self {
        let well = VoterHealth { is_responsive: true, is_clock_synced: true, lag: 0 };
        let voters = (2..).zip(&nodes[1..]).map(|(node, _)| (node, well)).collect();
        let mut backoff = TransferBackoff::default();
        backoff.record_leader(Duration::ZERO, Some(1));
        let mut scene = Self {
            centre: Centre::new(),
            voters,
            links: Links::default(),
            is_settled: true,
            backoff,
            index: 0,
        };
        let (cluster, admin) = (Label::new("test").unwrap(), PrincipalId::new(ADMIN).unwrap());
        scene.execute_authorised(ClusterCommand::Init {
            cluster,
            site: site(nodes[0].0),
            admin,
            replay: false,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        });
        for (id, priority) in nodes {
            scene.set_priority(id, *priority);
        }
        for (id, _) in &nodes[1..] {
            scene.execute_authorised(SiteCommand::AddNode { site: site(id) });
        }
        scene
    }

    /// Applies a command as a principal that is authorised for it.
    fn execute_authorised(&mut self, command: impl Into<Command>) {
        let command = command.into();
        self.index += 1;
        let by_people = [ADMIN, "node-1"].into_iter().find(|who| {
            let who = PrincipalId::new(who).unwrap();
            let is_init = matches!(command, Command::Cluster(ClusterCommand::Init { .. }));
            is_init || self.centre.roles_of(&who).any_of(acd::roles::needed(&command))
        });
        let who = PrincipalId::new(by_people.unwrap()).unwrap();
        let submission = Submission::new(who, command.clone());
        let done = self.centre.apply(self.index, LogTime(self.index), submission, &mut Vec::new());
        done.unwrap_or_else(|why| panic!("{command:?}: {why}"));
    }

    fn set_priority(&mut self, id: &str, leader_priority: u8) {
        let name = Label::new(id).unwrap();
        let config = SiteConfig { leader_priority, ..SiteConfig::new(site(id), name) };
        self.execute_authorised(SiteCommand::Put { config, expected: None });
    }

    fn drain(&mut self, id: &str) {
        let (deadline, expiry) = (Millis::minutes(10), Millis::hours(8));
        let (callback, force, expected, site) = (false, false, None, site(id));
        self.execute_authorised(SiteCommand::Drain {
            site,
            deadline,
            expiry,
            callback,
            force,
            expected,
        });
    }

    fn voter(&mut self, node: NodeId) -> &mut VoterHealth {
        self.voters.get_mut(&node).unwrap()
    }

    fn policy_input(&self) -> PolicyInput<'_> {
        let (centre, voters, is_settled) = (&self.centre, self.voters.clone(), self.is_settled);
        PolicyInput { own_id: 1, centre, voters, links: self.links.clone(), is_settled }
    }

    /// Marks the links between the given pairs of nodes as down, and all other links as working.
    fn cut_links(&mut self, pairs: &[[NodeId; 2]]) {
        let nodes = 1..=self.voters.len() as NodeId + 1;
        let links_of = |from: NodeId| -> NodeLinks {
            let link = |to| match pairs.contains(&[from, to]) || pairs.contains(&[to, from]) {
                true => (to, LinkState::Down),
                false => (to, LinkState::Up(Duration::ZERO)),
            };
            nodes.clone().filter(|to| *to != from).map(link).collect()
        };
        let reachable = self.voters.keys().filter(|node| !pairs.contains(&[1, **node]));
        let peers = reachable.map(|node| (*node, (links_of(*node), Duration::ZERO))).collect();
        self.links = Links { own: links_of(1), peers };
        for (node, voter) in &mut self.voters {
            voter.is_responsive = self.links.peers.contains_key(node);
        }
    }

    fn next(&self) -> Option<DueTransfer> {
        self.policy_input().due_transfer(&self.backoff, NOW)
    }

    fn transfer_target(&self) -> Option<NodeId> {
        self.next().map(|due| due.to)
    }

    fn blocker_for(&self, choice: LeaderChoice) -> String {
        self.policy_input().choose(&choice).unwrap_err().to_string()
    }
}

/// Creates a fixture in which node 1 in Lviv leads although Kyiv has the highest priority.
fn misplaced_leader() -> Fixture {
    Fixture::with_nodes(&[("lviv", 50), ("kyiv", 90), ("dnipro", 60)])
}

#[test]
fn leadership_moves_to_highest_priority_site() {
    assert_eq!(
        misplaced_leader().next(),
        Some(DueTransfer { to: 2, why: TransferReason::Priority })
    );
}

#[test]
fn leadership_stays_among_equal_priorities() {
    assert_eq!(Fixture::with_nodes(&[("lviv", 50), ("kyiv", 50), ("dnipro", 50)]).next(), None);
    assert_eq!(Fixture::with_nodes(&[("kyiv", 90), ("kyiv", 90), ("dnipro", 0)]).next(), None);
    assert_eq!(Fixture::with_nodes(&[("kyiv", 90)]).next(), None);
}

#[test]
fn next_best_site_leads_if_best_is_ineligible() {
    type Fault = fn(&mut Fixture);
    let table: [(&str, Fault); 9] = [
        ("silent", |scene| scene.voter(2).is_responsive = false),
        ("wrong clock", |scene| scene.voter(2).is_clock_synced = false),
        ("behind", |scene| scene.voter(2).lag = CAUGHT_UP_LAG_MAX + 1),
        ("no vote", |scene| scene.voters.retain(|node, _| *node != 2)),
        ("lost", |scene| scene.execute_authorised(SiteCommand::Lost { site: site("kyiv") })),
        ("returning", |scene| {
            scene.execute_authorised(SiteCommand::Lost { site: site("kyiv") });
            scene.execute_authorised(SiteCommand::CaughtUp { site: site("kyiv") });
        }),
        ("draining", |scene| scene.drain("kyiv")),
        ("in second place", |scene| scene.set_priority("kyiv", 59)),
        ("just lost the lead", |scene| {
            scene.backoff.record_leader(NOW - Duration::from_secs(90), Some(2));
            scene.backoff.record_leader(NOW - Duration::from_secs(70), Some(1));
        }),
    ];
    for (ill, make) in table {
        let mut scene = misplaced_leader();
        make(&mut scene);
        assert_eq!(scene.transfer_target(), Some(3), "{ill}");
    }
}

#[test]
fn voter_within_one_batch_is_eligible() {
    let mut scene = misplaced_leader();
    scene.voter(2).lag = CAUGHT_UP_LAG_MAX;
    assert_eq!(scene.transfer_target(), Some(2));
}

#[test]
fn most_up_to_date_node_of_site_is_chosen() {
    let mut scene = Fixture::with_nodes(&[("lviv", 50), ("kyiv", 90), ("kyiv", 90), ("kyiv", 90)]);
    assert_eq!(scene.transfer_target(), Some(2), "the first of equal candidates is chosen");
    scene.voter(2).lag = 2;
    scene.voter(3).lag = 1;
    scene.voter(4).lag = 3;
    assert_eq!(scene.transfer_target(), Some(3));
}

#[test]
fn no_transfer_during_site_suspicion_or_membership_change() {
    let mut scene = misplaced_leader();
    scene.execute_authorised(SiteCommand::Suspect { site: site("dnipro") });
    assert_eq!(scene.next(), None);
    scene.execute_authorised(SiteCommand::Heard { site: site("dnipro") });
    assert_eq!(scene.transfer_target(), Some(2));
    scene.is_settled = false;
    assert_eq!(scene.next(), None);
    scene.is_settled = true;
    // A draining site does not become suspect, but still counts as unreachable.
    scene.drain("dnipro");
    scene.execute_authorised(SiteCommand::Suspect { site: site("dnipro") });
    assert_eq!(scene.next(), None);
}

#[test]
fn new_leader_keeps_leadership_for_a_minute() {
    let mut scene = misplaced_leader();
    scene.backoff.record_leader(NOW - Duration::from_secs(30), Some(3));
    scene.backoff.record_leader(NOW - Duration::from_secs(20), Some(1));
    assert_eq!(scene.next(), None);
    assert_eq!(
        scene
            .policy_input()
            .due_transfer(&scene.backoff, NOW + Duration::from_secs(40))
            .unwrap()
            .to,
        2
    );
}

#[test]
fn leader_leaves_drained_site_immediately() {
    let mut scene =
        Fixture::with_nodes(&[("kyiv", 90), ("kyiv", 90), ("lviv", 50), ("dnipro", 60)]);
    assert_eq!(scene.policy_input().drain_blocker(), None);
    scene.backoff = TransferBackoff::default();
    scene.backoff.record_leader(NOW, Some(1));
    scene.drain("kyiv");
    let drained = DueTransfer { to: 4, why: TransferReason::Drained };
    assert_eq!(scene.next(), Some(drained.clone()));
    // Kyiv has no work, so its drain ends soon.
    scene.execute_authorised(ClusterCommand::Tick);
    assert_eq!(scene.next(), Some(drained));
    scene.voter(4).is_responsive = false;
    assert_eq!(scene.transfer_target(), Some(3));
    scene.voter(3).lag = 1_000;
    assert_eq!(scene.next(), None);
    let why = scene.policy_input().drain_blocker().unwrap().to_string();
    assert_eq!(why, "node 3 is 1000 log entries behind; node 4 is not responding");
}

#[test]
fn priority_0_site_leads_as_last_resort() {
    let mut scene = Fixture::with_nodes(&[("kyiv", 90), ("lviv", 50), ("vinnytsia", 0)]);
    scene.drain("kyiv");
    assert_eq!(scene.transfer_target(), Some(2));
    scene.drain("lviv");
    assert_eq!(scene.transfer_target(), Some(3));
    let scene = Fixture::with_nodes(&[("vinnytsia", 0), ("lviv", 1)]);
    assert_eq!(scene.transfer_target(), Some(2));
}

#[test]
fn leader_at_out_of_service_site_transfers_after_backoff() {
    let mut scene = misplaced_leader();
    scene.execute_authorised(SiteCommand::Lost { site: site("lviv") });
    scene.execute_authorised(SiteCommand::CaughtUp { site: site("lviv") });
    scene.set_priority("kyiv", 0);
    scene.set_priority("dnipro", 0);
    assert_eq!(scene.next(), Some(DueTransfer { to: 2, why: TransferReason::Priority }));
    scene.backoff = TransferBackoff::default();
    scene.backoff.record_leader(NOW, Some(1));
    assert_eq!(scene.next(), None);
}

#[test]
fn operator_can_choose_lower_priority_site() {
    let scene = Fixture::with_nodes(&[("kyiv", 90), ("lviv", 50), ("dnipro", 60), ("kyiv", 90)]);
    let choose = |choice| scene.policy_input().choose(&choice);
    assert_eq!(choose(node(2)), Ok(Some(2)));
    assert_eq!(choose(LeaderChoice::Site(site("lviv"))), Ok(Some(2)));
    assert_eq!(choose(LeaderChoice::NotNode(acd::ids::NodeId(1))), Ok(Some(4)));
    assert_eq!(choose(LeaderChoice::NotSite(site("kyiv"))), Ok(Some(3)));
}

#[test]
fn choice_matching_current_leader_is_a_no_op() {
    let mut scene = Fixture::with_nodes(&[("kyiv", 90), ("lviv", 50)]);
    scene.is_settled = false;
    let choices = [
        node(1),
        LeaderChoice::Site(site("kyiv")),
        LeaderChoice::NotNode(acd::ids::NodeId(2)),
        LeaderChoice::NotSite(site("lviv")),
    ];
    for choice in choices {
        assert_eq!(scene.policy_input().choose(&choice), Ok(None), "{choice}");
    }
}

#[test]
fn rejected_transfer_explains_why() {
    let mut scene = misplaced_leader();
    scene.voter(2).is_responsive = false;
    scene.voter(3).is_clock_synced = false;
    assert_eq!(scene.blocker_for(node(2)), "node 2 is not responding");
    assert_eq!(scene.blocker_for(node(3)), "the clock of node 3 is skewed or unverified");
    assert_eq!(scene.blocker_for(node(9)), "node 9 is not a voter");
    assert_eq!(
        scene.blocker_for(LeaderChoice::Site(site("odesa"))),
        "the target has no other voter"
    );
    let both = "node 2 is not responding; the clock of node 3 is skewed or unverified";
    assert_eq!(scene.blocker_for(LeaderChoice::NotNode(acd::ids::NodeId(1))), both);
    scene.voter(2).is_responsive = true;
    scene.voter(2).lag = 4_711;
    assert_eq!(scene.blocker_for(node(2)), "node 2 is 4711 log entries behind");
    scene.voter(2).lag = 0;
    scene.drain("kyiv");
    assert!(scene.blocker_for(node(2)).starts_with("node 2 is at site kyiv, which is drain"));
    scene.is_settled = false;
    assert_eq!(scene.blocker_for(node(2)), "a membership change is in progress");
}

#[test]
fn rejection_reason_fits_audit_label() {
    let obstacles = (1..100).map(|node| (node, LeadershipObstacle::Lagging(node)));
    let blocker = TransferBlocker::NoCandidate(obstacles.collect());
    assert!(blocker.to_string().len() > LABEL_BYTES_MAX);
    assert!(blocker.to_string().starts_with(blocker.label().as_str()));
    assert_eq!(
        TransferBlocker::NoCandidate(Vec::new()).label().as_str(),
        "the target has no other voter"
    );
}

#[test]
fn forced_step_down_picks_any_healthy_voter() {
    let mut scene = Fixture::with_nodes(&[("kyiv", 90), ("kyiv", 90), ("lviv", 50), ("dnipro", 0)]);
    assert_eq!(scene.policy_input().successor(), Some(2), "leadership stays at the site");
    scene.voter(2).lag = 10_000;
    assert_eq!(scene.policy_input().successor(), Some(3), "a slow transfer is not attempted");
    scene.voter(3).is_clock_synced = false;
    assert_eq!(scene.policy_input().successor(), Some(4));
    scene.voter(4).is_responsive = false;
    assert_eq!(scene.policy_input().successor(), Some(2));
    scene.voter(2).is_responsive = false;
    assert_eq!(scene.policy_input().successor(), None);
    // Before bootstrap, no node has a site.
    let centre = Centre::new();
    let input = PolicyInput { centre: &centre, ..misplaced_leader().policy_input() };
    assert_eq!(input.successor(), Some(2));
    assert_eq!(input.due_transfer(&misplaced_leader().backoff, NOW), None);
}

/// Creates a fixture in which node 1 in Lviv leads and has declared Kyiv lost because the link
/// between them is down.
fn partially_partitioned() -> Fixture {
    let mut scene = Fixture::with_nodes(&[("lviv", 90), ("kyiv", 50), ("dnipro", 0)]);
    scene.cut_links(&[[1, 2]]);
    scene.execute_authorised(SiteCommand::Lost { site: site("kyiv") });
    scene
}

#[test]
fn voter_that_reaches_a_lost_site_takes_over_whatever_its_priority_or_site_state() {
    let mut scene = partially_partitioned();
    assert_eq!(scene.policy_input().better_connected_voter(), Some(3));
    scene.drain("dnipro");
    assert_eq!(scene.policy_input().better_connected_voter(), Some(3));
    scene.voter(3).is_clock_synced = false;
    assert_eq!(scene.policy_input().better_connected_voter(), None);
}

#[test]
fn leader_stays_without_fresh_evidence_of_a_better_link() {
    let mut scene = partially_partitioned();
    scene.links.peers.get_mut(&3).unwrap().1 = Duration::from_secs(4);
    assert_eq!(scene.policy_input().better_connected_voter(), None);
    scene.cut_links(&[[1, 2], [2, 3]]);
    assert_eq!(scene.policy_input().better_connected_voter(), None, "no node reaches Kyiv");
}

#[test]
fn leader_does_not_trade_one_lost_site_for_another() {
    let mut scene =
        Fixture::with_nodes(&[("lviv", 50), ("kyiv", 50), ("dnipro", 50), ("odesa", 50)]);
    scene.cut_links(&[[1, 2], [3, 4]]);
    scene.execute_authorised(SiteCommand::Lost { site: site("kyiv") });
    assert_eq!(scene.policy_input().better_connected_voter(), None);
}

#[test]
fn priority_does_not_move_leadership_to_a_voter_that_would_lose_a_site() {
    let mut scene = misplaced_leader();
    scene.cut_links(&[[2, 3]]);
    assert_eq!(scene.transfer_target(), None);
    scene.cut_links(&[]);
    assert_eq!(scene.transfer_target(), Some(2));
}
