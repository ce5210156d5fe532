//! Tests of island decisions, from single polls and from sequences of polls.

use proto::stored::v1 as stored;

use super::*;
use crate::islands::PollHistory;

/// The delay before a partitioned site enters island mode, in ms, as set by `island = "10s"`.
const ISLAND_DELAY_MS: u64 = 10_000;

/// The states of an island that is not yet merged.
const STATES: [State; 2] = [State::Serves, State::Ended];
/// The ingress name of the gateway under test.
const OWN_GATEWAY: &str = "pbx-1";

/// Returns a node that has been responding for an hour.
fn observed_node(node_id: u64, site: &str, quorum_age_ms: u64) -> ObservedNode {
    let status = api::GetIslandResponse {
        node: node_id,
        site: site.to_owned(),
        heard_ms: Some(quorum_age_ms),
        in_service: true,
        after_ms: Some(ISLAND_DELAY_MS),
        ..Default::default()
    };
    ObservedNode {
        address: format!("node-{node_id}"),
        says: status,
        answers_for_ms: 3_600_000,
        ..ObservedNode::default()
    }
}

/// Returns a Kyiv island with one connector. Islands with higher epochs start later.
fn island(epoch: u64, ingress: &str) -> Option<stored::Island> {
    let (site, ingresses) = ("kyiv".to_owned(), vec![ingress.to_owned()]);
    Some(stored::Island {
        epoch,
        site,
        began_ms: epoch,
        front_ends: ingresses,
        ..Default::default()
    })
}

fn hosting(node: ObservedNode, island: Option<stored::Island>, state: State) -> ObservedNode {
    let island = api::IslandStatus { island, state: state.into(), ..Default::default() };
    ObservedNode { says: api::GetIslandResponse { island: Some(island), ..node.says }, ..node }
}

fn with_island(node: ObservedNode, epoch: u64, state: State) -> ObservedNode {
    hosting(node, island(epoch, OWN_GATEWAY), state)
}

/// Makes `node` report `island` as fully merged.
fn with_merged(mut node: ObservedNode, island: Option<stored::Island>) -> ObservedNode {
    let back = stored::GivenBack { island, whole: true, index: 1, ..Default::default() };
    node.says.given_back.push(back);
    node
}

fn unresponsive(node: ObservedNode, silent_ms: u64) -> ObservedNode {
    ObservedNode { silent_ms, ..node }
}

/// Returns the view of the gateway at Kyiv's Asterisk.
fn view(nodes: Vec<ObservedNode>) -> ObservedCluster {
    let (ingress, site) = (OWN_GATEWAY.to_owned(), "kyiv".to_owned());
    ObservedCluster {
        front_end: ingress,
        site,
        has_callers: true,
        nodes,
        ..ObservedCluster::default()
    }
}

fn on(epoch: u64) -> Side {
    Side::Island { epoch, site: "kyiv".to_owned(), address: "node-1".to_owned() }
}

fn begin(number: u64) -> Decision {
    Decision::Begin(format!("node-{number}"))
}

fn go(epoch: u64) -> Decision {
    Decision::Go(epoch, "node-1".to_owned())
}

fn end(epoch: u64) -> Decision {
    Decision::End(epoch, "node-1".to_owned())
}

#[test]
fn island_begins_after_quorum_is_lost_long_enough() {
    let partitioned =
        |ago| vec![observed_node(1, "kyiv", ago), unresponsive(observed_node(2, "lviv", 0), ago)];
    assert_eq!(decide(&view(partitioned(ISLAND_DELAY_MS - 1)), &Side::Cluster), Decision::Stay);
    assert_eq!(decide(&view(partitioned(ISLAND_DELAY_MS)), &Side::Cluster), begin(1));
    assert!(view(partitioned(ISLAND_DELAY_MS - 1)).awaits_island(), "callers wait for island mode");
    assert!(!view(partitioned(2_000)).awaits_island());
    assert!(
        !view(partitioned(ISLAND_DELAY_MS + 16_000)).awaits_island(),
        "no node starts island mode"
    );

    // The gateway reaches the quorum by another path than its local node.
    let mut by_lviv = partitioned(60_000);
    by_lviv.push(observed_node(3, "dnipro", 100));
    assert_eq!(decide(&view(by_lviv), &Side::Cluster), Decision::Stay);
    let carried_out =
        ObservedCluster { carried_out_ms: Some(2_900), ..view(partitioned(ISLAND_DELAY_MS)) };
    assert_eq!(decide(&carried_out, &Side::Cluster), Decision::Stay);

    let only_pages = ObservedCluster { has_callers: false, ..view(partitioned(ISLAND_DELAY_MS)) };
    assert_eq!(decide(&only_pages, &Side::Cluster), Decision::Stay);
    assert_eq!(decide(&view(Vec::new()), &Side::Cluster), Decision::Stay, "no node responds");
    let other_site =
        ObservedCluster { site: "odesa".to_owned(), ..view(partitioned(ISLAND_DELAY_MS)) };
    assert_eq!(decide(&other_site, &Side::Cluster), Decision::Stay, "the site has no node");
}

#[test]
fn first_willing_local_node_begins_island() {
    let decide_with = |change: fn(&mut api::GetIslandResponse)| {
        let mut nodes = vec![observed_node(4, "kyiv", 20_000), observed_node(1, "kyiv", 20_000)];
        change(&mut nodes[1].says);
        decide(&view(nodes), &Side::Cluster)
    };
    assert_eq!(decide_with(|_| {}), begin(1));
    assert_eq!(decide_with(|status| status.refuses = "it is a witness".to_owned()), begin(4));
    assert_eq!(decide_with(|status| status.after_ms = None), begin(4));
    assert_eq!(decide_with(|status| status.after_ms = Some(60_000)), begin(4));
}

#[test]
fn node_that_missed_last_merge_is_chosen_last() {
    let knows = with_merged(observed_node(4, "kyiv", ISLAND_DELAY_MS), island(8, OWN_GATEWAY));
    let missed = observed_node(1, "kyiv", ISLAND_DELAY_MS);
    let has_an_older_one = with_island(missed.clone(), 7, State::Serves);
    let knows_and_has_one = with_merged(has_an_older_one.clone(), island(8, OWN_GATEWAY));
    for other in [missed, has_an_older_one, knows_and_has_one] {
        assert_eq!(decide(&view(vec![other, knows.clone()]), &Side::Cluster), begin(4));
    }
    let is_back = with_island(observed_node(1, "kyiv", 0), 7, State::Serves);
    let now = view(vec![is_back, knows]);
    assert_eq!(decide(&now, &Side::Cluster), end(7));
    assert_eq!(decide(&ObservedCluster { is_new: true, ..now }, &Side::Cluster), end(7));
}

#[test]
fn gateway_keeps_to_island_with_its_own_calls() {
    let restarted =
        |nodes| decide(&ObservedCluster { is_new: true, ..view(nodes) }, &Side::Cluster);
    let (first, other) = (
        || observed_node(1, "kyiv", ISLAND_DELAY_MS),
        || observed_node(4, "kyiv", ISLAND_DELAY_MS),
    );
    for (epoch, state) in [6, 8].into_iter().flat_map(|it| STATES.map(|state| (it, state))) {
        let foreign_island = || island(epoch, "pbx-2");
        let own = with_island(first(), 7, state);
        let both = STATES.map(|state| hosting(other(), foreign_island(), state));
        // The other connector has just started this island and has not attached yet.
        let new =
            foreign_island().map(|island| stored::Island { front_ends: Vec::new(), ..island });
        let new = hosting(other(), new, State::Serves);
        for other in both.into_iter().chain([new, with_merged(other(), foreign_island())]) {
            let nodes = vec![other, own.clone()];
            assert_eq!(restarted(nodes.clone()), go(7), "{nodes:?}");
            let next = if state == State::Ended { begin(1) } else { Decision::Stay };
            assert_eq!(decide(&view(nodes), &on(7)), next);
        }

        // The link fails again when only the gateway's own island has been merged.
        let nodes = vec![
            hosting(first(), foreign_island(), state),
            with_merged(other(), island(7, OWN_GATEWAY)),
        ];
        assert_eq!(decide(&view(nodes.clone()), &Side::Cluster), begin(4));
        assert_eq!(restarted(nodes), begin(4));
    }
}

#[test]
fn gateway_does_not_return_to_abandoned_island() {
    let left = || with_island(observed_node(4, "kyiv", ISLAND_DELAY_MS), 6, State::Serves);
    let mut ended = with_island(observed_node(1, "kyiv", ISLAND_DELAY_MS), 7, State::Ended);
    ended.says.refuses = "olena has ended it".to_owned();
    assert_eq!(decide(&view(vec![left(), ended]), &on(7)), Decision::Stay);

    // The gateway has not learned that the next island has started.
    let next = island(8, OWN_GATEWAY).map(|it| stored::Island { front_ends: Vec::new(), ..it });
    let next = hosting(observed_node(1, "kyiv", ISLAND_DELAY_MS), next, State::Serves);
    assert_eq!(decide(&view(vec![left(), next]), &on(7)), go(8));

    let own = with_island(observed_node(1, "kyiv", ISLAND_DELAY_MS), 7, State::Serves);
    for nodes in [vec![left(), own.clone()], vec![own, left()]] {
        for name in [OWN_GATEWAY, "only-pages"] {
            let restarted =
                ObservedCluster { front_end: name.into(), is_new: true, ..view(nodes.clone()) };
            assert_eq!(decide(&restarted, &Side::Cluster), go(7), "{name}");
        }
    }
}

#[test]
fn cluster_startup_does_not_trigger_island() {
    // There is no leader yet.
    let mut observations = PollHistory::new(OWN_GATEWAY, "kyiv", true);
    let status = api::GetIslandResponse { heard_ms: None, ..observed_node(1, "kyiv", 0).says };
    let mut poll = |now_ms, is_responding| {
        let answers =
            if is_responding { vec![("node-1".to_owned(), status.clone())] } else { Vec::new() };
        decide(&observations.take(now_ms, answers, None), &Side::Cluster)
    };
    for now_ms in [0, 5_000, 9_000] {
        assert_eq!(poll(now_ms, true), Decision::Stay, "{now_ms}");
    }
    // The node restarts.
    assert_eq!(poll(9_500, false), Decision::Stay);
    assert_eq!(poll(10_000, true), Decision::Stay);
    assert_eq!(poll(19_000, true), Decision::Stay);
    assert_eq!(poll(20_000, true), begin(1), "the node has been isolated since it started");
}

/// Returns the nodes' responses to one poll.
fn responses(nodes: Vec<ObservedNode>) -> Vec<(String, api::GetIslandResponse)> {
    nodes.into_iter().map(|node| (node.address, node.says)).collect()
}

#[test]
fn lost_responses_are_not_treated_as_partition() {
    let mut observations = PollHistory::new(OWN_GATEWAY, "kyiv", true);
    let mut poll = |now_ms, others: &[ObservedNode]| {
        let nodes = [&[observed_node(1, "kyiv", 60_000)][..], others].concat();
        decide(&observations.take(now_ms, responses(nodes), None), &Side::Cluster)
    };
    // Only the gateway reaches Lviv.
    assert_eq!(poll(0, &[observed_node(2, "lviv", 100)]), Decision::Stay);
    for now_ms in [1_000, 9_000] {
        assert_eq!(poll(now_ms, &[]), Decision::Stay, "{now_ms}");
    }
    assert_eq!(poll(10_000, &[]), begin(1));
}

#[test]
fn gateway_restarted_with_its_node_finds_its_island() {
    let lviv = || observed_node(2, "lviv", 0);
    let mut returning = with_island(observed_node(1, "kyiv", 0), 7, State::Serves);
    returning.says.in_service = false;
    let mut observations = PollHistory::new(OWN_GATEWAY, "kyiv", true);
    assert!(observations.are_complete(2), "a node of an earlier release is accepted");
    let seen = observations.take(0, responses(vec![lviv()]), None);
    assert_eq!(decide(&seen, &Side::Cluster), Decision::Stay);
    assert!(!observations.are_complete(2) && observations.are_complete(1));
    let seen = observations.take(1_000, responses(vec![lviv(), returning.clone()]), None);
    assert_eq!(decide(&seen, &Side::Cluster), go(7));
    assert!(observations.are_complete(3), "the other nodes do not matter");

    // Another local node responds first.
    let mut observations = PollHistory::new(OWN_GATEWAY, "kyiv", true);
    observations.note_city(vec!["node-1".to_owned(), "node-4".to_owned()]);
    let both = || vec![lviv(), observed_node(4, "kyiv", 0)];
    let seen = observations.take(0, responses(both()), None);
    assert_eq!(decide(&seen, &Side::Cluster), Decision::Stay);
    assert!(!observations.are_complete(4));
    let all = [both(), vec![returning.clone()]].concat();
    let seen = observations.take(1_000, responses(all), None);
    assert_eq!(decide(&seen, &Side::Cluster), go(7));
    assert!(observations.are_complete(4));

    // That node is willing to start an island, and does so once the wait for the other node
    // expires.
    for (at_ms, back, next) in [(2_000, vec![returning.clone()], go(7)), (3_000, vec![], begin(4))]
    {
        let mut observations = PollHistory::new(OWN_GATEWAY, "kyiv", true);
        observations.note_city(vec!["node-1".to_owned(), "node-4".to_owned()]);
        let lone_node = || vec![observed_node(4, "kyiv", 60_000)];
        assert_eq!(
            decide(&observations.take(0, responses(lone_node()), None), &Side::Cluster),
            Decision::Stay
        );
        assert!(!observations.are_complete(4));
        let seen = observations.take(at_ms, responses([lone_node(), back].concat()), None);
        assert_eq!(decide(&seen, &Side::Cluster), next);
        assert!(observations.are_complete(4));
    }

    // The gateway has been working with the cluster for a long time.
    let mut observations = PollHistory::new(OWN_GATEWAY, "kyiv", true);
    observations.take(0, responses(vec![lviv()]), None);
    let seen = observations.take(60_000, responses(vec![lviv(), returning]), None);
    assert_eq!(decide(&seen, &Side::Cluster), Decision::Stay);
}

#[test]
fn gateway_joins_existing_island() {
    let serves = |quorum_age_ms| {
        vec![with_island(observed_node(1, "kyiv", quorum_age_ms), 7, State::Serves)]
    };
    let pages =
        |quorum_age_ms| ObservedCluster { has_callers: false, ..view(serves(quorum_age_ms)) };
    assert_eq!(decide(&pages(4_000), &Side::Cluster), go(7));
    let restarted = |nodes| ObservedCluster { is_new: true, ..view(nodes) };
    let mut by_lviv = serves(60_000);
    by_lviv.push(observed_node(2, "lviv", 0));
    assert_eq!(decide(&view(by_lviv.clone()), &Side::Cluster), Decision::Stay);
    // The node restarted too and has not seen a quorum.
    let mut started = serves(0);
    (started[0].says.heard_ms, started[0].answers_for_ms) = (None, 0);
    assert_eq!(decide(&view(started), &Side::Cluster), go(7));
    assert_eq!(
        decide(&restarted(by_lviv), &Side::Cluster),
        go(7),
        "the connector's calls may be on that island"
    );
    // The cluster does not know the island's conversations yet.
    let ended = vec![with_island(observed_node(1, "kyiv", 0), 7, State::Ended)];
    assert_eq!(decide(&restarted(ended), &Side::Cluster), go(7));
    assert_eq!(
        decide(&restarted(vec![observed_node(1, "kyiv", 0)]), &Side::Cluster),
        Decision::Stay
    );
    // The island's gateway is permanently gone.
    assert_eq!(decide(&view(serves(0)), &Side::Cluster), end(7));
}

#[test]
fn gateway_stays_on_island_until_merge_completes() {
    let mut returning = with_island(observed_node(1, "kyiv", 0), 7, State::Serves);
    returning.says.in_service = false;
    assert_eq!(decide(&view(vec![returning]), &on(7)), Decision::Stay);
    for state in [State::Serves, State::Ended] {
        let is_back = with_island(observed_node(1, "kyiv", 0), 7, state);
        assert_eq!(decide(&view(vec![is_back]), &on(7)), end(7), "{state:?}");
    }
    let mut knows = observed_node(1, "kyiv", 0);
    let island = Some(stored::Island { epoch: 7, ..Default::default() });
    let mut back = stored::GivenBack { island, next: 3, ..Default::default() };
    knows.says.given_back = vec![back.clone()];
    let ending = with_island(knows.clone(), 7, State::Ended);
    assert_eq!(decide(&view(vec![ending]), &on(7)), end(7), "more chunks follow");
    back.whole = true;
    knows.says.given_back = vec![back];
    assert_eq!(decide(&view(vec![knows]), &on(7)), Decision::Leave);
}

#[test]
fn island_with_large_backlog_serves_until_mostly_merged() {
    let mut observations = PollHistory::new(OWN_GATEWAY, "kyiv", true);
    let mut poll = |now_ms, over: u32| {
        let mut seen = with_island(observed_node(1, "kyiv", 0), 7, State::Serves);
        if let Some(island) = &mut seen.says.island {
            (island.contacts, island.to_give_back) = (100, 100 + over);
        }
        decide(&observations.take(now_ms, responses(vec![seen]), None), &on(7))
    };
    assert_eq!(poll(0, 50_000), Decision::Stay);
    assert_eq!(poll(60_000, 2_001), Decision::Stay);
    assert_eq!(poll(61_000, 2_000), end(7), "the remainder merges quickly");
    assert_eq!(poll(120_000, 50_000), end(7), "the merge is making no progress");
}

#[test]
fn wait_for_merge_times_out() {
    let mut observations = PollHistory::new(OWN_GATEWAY, "kyiv", true);
    let mut poll = |now_ms, state| {
        let nodes = vec![with_island(observed_node(1, "kyiv", 0), 7, state)];
        decide(&observations.take(now_ms, responses(nodes), None), &on(7))
    };
    assert_eq!(poll(0, State::Serves), end(7));
    for now_ms in [100_000, 130_000, 160_000] {
        assert_eq!(poll(now_ms, State::Ended), end(7), "{now_ms}");
    }
    assert_eq!(poll(161_000, State::Ended), Decision::Leave);
}

#[test]
fn repeated_partition_begins_new_island_unless_operator_ended_it() {
    let mut ended = with_island(observed_node(1, "kyiv", ISLAND_DELAY_MS), 7, State::Ended);
    assert_eq!(decide(&view(vec![ended.clone()]), &on(7)), begin(1));
    ended.says.refuses = "olena has ended it".to_owned();
    assert_eq!(decide(&view(vec![ended]), &on(7)), Decision::Stay);
    let next = with_island(observed_node(1, "kyiv", ISLAND_DELAY_MS), 8, State::Serves);
    assert_eq!(decide(&view(vec![next]), &on(7)), go(8));
}

#[test]
fn quorum_at_another_site_does_not_block_the_successor_of_an_unmerged_island() {
    let decision = |quorum_age_ms| {
        let ended = with_island(observed_node(1, "kyiv", quorum_age_ms), 7, State::Ended);
        decide(&view(vec![ended, observed_node(2, "lviv", 0)]), &on(7))
    };
    assert_eq!(decision(ISLAND_DELAY_MS - 1), Decision::Stay);
    assert_eq!(decision(ISLAND_DELAY_MS), begin(1));
}

#[test]
fn island_survives_node_restart_but_not_node_loss() {
    let lost =
        |silent_ms, other| view(vec![unresponsive(observed_node(1, "kyiv", 0), silent_ms), other]);
    assert_eq!(decide(&lost(5_000, observed_node(2, "lviv", 0)), &on(7)), Decision::Stay);
    assert_eq!(decide(&lost(21_000, observed_node(2, "lviv", 0)), &on(7)), Decision::Leave);
    assert_eq!(decide(&lost(21_000, observed_node(4, "kyiv", 60_000)), &on(7)), begin(4));
    // The node responds before it has opened the island.
    let young = ObservedNode { answers_for_ms: 500, ..observed_node(1, "kyiv", 60_000) };
    assert_eq!(decide(&view(vec![young]), &on(7)), Decision::Stay);
    assert_eq!(decide(&view(vec![observed_node(1, "kyiv", 60_000)]), &on(7)), Decision::Leave);
}
