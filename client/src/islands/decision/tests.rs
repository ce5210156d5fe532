//! Tests of island decisions, from single polls and from sequences of polls.

use proto::stored::v1 as stored;

use super::*;
use crate::islands::Looks;

/// The setting `island = "10s"`.
const AFTER_MS: u64 = 10_000;

/// The states of an island that is not yet merged.
const STATES: [State; 2] = [State::Serves, State::Ended];
/// The gateway under test.
const OWN: &str = "pbx-1";

/// Returns a node that has been responding for an hour.
fn node(number: u64, site: &str, heard_ms: u64) -> SeenNode {
    let says = api::GetIslandResponse {
        node: number,
        site: site.to_owned(),
        heard_ms: Some(heard_ms),
        in_service: true,
        after_ms: Some(AFTER_MS),
        ..Default::default()
    };
    SeenNode {
        address: format!("node-{number}"),
        says,
        answers_for_ms: 3_600_000,
        ..SeenNode::default()
    }
}

/// Returns a Kyiv island with one connector. Islands with higher epochs start later.
fn island(epoch: u64, front_end: &str) -> Option<stored::Island> {
    let (site, front_ends) = ("kyiv".to_owned(), vec![front_end.to_owned()]);
    Some(stored::Island { epoch, site, began_ms: epoch, front_ends, ..Default::default() })
}

fn having(node: SeenNode, island: Option<stored::Island>, state: State) -> SeenNode {
    let island = api::IslandStatus { island, state: state.into(), ..Default::default() };
    SeenNode { says: api::GetIslandResponse { island: Some(island), ..node.says }, ..node }
}

fn with_island(node: SeenNode, epoch: u64, state: State) -> SeenNode {
    having(node, island(epoch, OWN), state)
}

/// Makes `node` report `island` as fully merged.
fn knowing(mut node: SeenNode, island: Option<stored::Island>) -> SeenNode {
    let back = stored::GivenBack { island, whole: true, index: 1, ..Default::default() };
    node.says.given_back.push(back);
    node
}

fn silent(node: SeenNode, silent_ms: u64) -> SeenNode {
    SeenNode { silent_ms, ..node }
}

/// Returns the view of the gateway at Kyiv's Asterisk.
fn seen(nodes: Vec<SeenNode>) -> Seen {
    let (front_end, site) = (OWN.to_owned(), "kyiv".to_owned());
    Seen { front_end, site, has_callers: true, nodes, ..Seen::default() }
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
    let cut_off = |ago| vec![node(1, "kyiv", ago), silent(node(2, "lviv", 0), ago)];
    assert_eq!(decide(&seen(cut_off(AFTER_MS - 1)), &Side::Cluster), Decision::Stay);
    assert_eq!(decide(&seen(cut_off(AFTER_MS)), &Side::Cluster), begin(1));
    assert!(seen(cut_off(AFTER_MS - 1)).awaits_island(), "callers wait for island mode");
    assert!(!seen(cut_off(2_000)).awaits_island());
    assert!(!seen(cut_off(AFTER_MS + 16_000)).awaits_island(), "no node starts island mode");

    // The gateway reaches the quorum by another path than its local node.
    let mut by_lviv = cut_off(60_000);
    by_lviv.push(node(3, "dnipro", 100));
    assert_eq!(decide(&seen(by_lviv), &Side::Cluster), Decision::Stay);
    let carried_out = Seen { carried_out_ms: Some(2_900), ..seen(cut_off(AFTER_MS)) };
    assert_eq!(decide(&carried_out, &Side::Cluster), Decision::Stay);

    let only_pages = Seen { has_callers: false, ..seen(cut_off(AFTER_MS)) };
    assert_eq!(decide(&only_pages, &Side::Cluster), Decision::Stay);
    assert_eq!(decide(&seen(Vec::new()), &Side::Cluster), Decision::Stay, "no node responds");
    let elsewhere = Seen { site: "odesa".to_owned(), ..seen(cut_off(AFTER_MS)) };
    assert_eq!(decide(&elsewhere, &Side::Cluster), Decision::Stay, "the site has no node");
}

#[test]
fn first_willing_local_node_begins_island() {
    let asked = |change: fn(&mut api::GetIslandResponse)| {
        let mut nodes = vec![node(4, "kyiv", 20_000), node(1, "kyiv", 20_000)];
        change(&mut nodes[1].says);
        decide(&seen(nodes), &Side::Cluster)
    };
    assert_eq!(asked(|_| {}), begin(1));
    assert_eq!(asked(|says| says.refuses = "it is a witness".to_owned()), begin(4));
    assert_eq!(asked(|says| says.after_ms = None), begin(4));
    assert_eq!(asked(|says| says.after_ms = Some(60_000)), begin(4));
}

#[test]
fn node_that_missed_last_merge_is_chosen_last() {
    let knows = knowing(node(4, "kyiv", AFTER_MS), island(8, OWN));
    let missed = node(1, "kyiv", AFTER_MS);
    let has_an_older_one = with_island(missed.clone(), 7, State::Serves);
    let knows_and_has_one = knowing(has_an_older_one.clone(), island(8, OWN));
    for other in [missed, has_an_older_one, knows_and_has_one] {
        assert_eq!(decide(&seen(vec![other, knows.clone()]), &Side::Cluster), begin(4));
    }
    let is_back = with_island(node(1, "kyiv", 0), 7, State::Serves);
    let now = seen(vec![is_back, knows]);
    assert_eq!(decide(&now, &Side::Cluster), end(7));
    assert_eq!(decide(&Seen { is_new: true, ..now }, &Side::Cluster), end(7));
}

#[test]
fn gateway_keeps_to_island_with_its_own_calls() {
    let restarted = |nodes| decide(&Seen { is_new: true, ..seen(nodes) }, &Side::Cluster);
    let (first, other) = (|| node(1, "kyiv", AFTER_MS), || node(4, "kyiv", AFTER_MS));
    for (epoch, state) in [6, 8].into_iter().flat_map(|it| STATES.map(|state| (it, state))) {
        let theirs = || island(epoch, "pbx-2");
        let own = with_island(first(), 7, state);
        let both = STATES.map(|state| having(other(), theirs(), state));
        // The other connector has just started this island and has not attached yet.
        let new = theirs().map(|island| stored::Island { front_ends: Vec::new(), ..island });
        let new = having(other(), new, State::Serves);
        for other in both.into_iter().chain([new, knowing(other(), theirs())]) {
            let nodes = vec![other, own.clone()];
            assert_eq!(restarted(nodes.clone()), go(7), "{nodes:?}");
            let next = if state == State::Ended { begin(1) } else { Decision::Stay };
            assert_eq!(decide(&seen(nodes), &on(7)), next);
        }

        // The link fails again when only the gateway's own island has been merged.
        let nodes = vec![having(first(), theirs(), state), knowing(other(), island(7, OWN))];
        assert_eq!(decide(&seen(nodes.clone()), &Side::Cluster), begin(4));
        assert_eq!(restarted(nodes), begin(4));
    }
}

#[test]
fn gateway_does_not_return_to_abandoned_island() {
    let left = || with_island(node(4, "kyiv", AFTER_MS), 6, State::Serves);
    let mut ended = with_island(node(1, "kyiv", AFTER_MS), 7, State::Ended);
    ended.says.refuses = "olena has ended it".to_owned();
    assert_eq!(decide(&seen(vec![left(), ended]), &on(7)), Decision::Stay);

    // The gateway has not learned that the next island has started.
    let next = island(8, OWN).map(|it| stored::Island { front_ends: Vec::new(), ..it });
    let next = having(node(1, "kyiv", AFTER_MS), next, State::Serves);
    assert_eq!(decide(&seen(vec![left(), next]), &on(7)), go(8));

    let own = with_island(node(1, "kyiv", AFTER_MS), 7, State::Serves);
    for nodes in [vec![left(), own.clone()], vec![own, left()]] {
        for name in [OWN, "only-pages"] {
            let restarted = Seen { front_end: name.into(), is_new: true, ..seen(nodes.clone()) };
            assert_eq!(decide(&restarted, &Side::Cluster), go(7), "{name}");
        }
    }
}

#[test]
fn cluster_startup_does_not_trigger_island() {
    // There is no leader yet.
    let mut looks = Looks::new(OWN, "kyiv", true);
    let says = api::GetIslandResponse { heard_ms: None, ..node(1, "kyiv", 0).says };
    let mut look = |now_ms, is_there| {
        let answers = if is_there { vec![("node-1".to_owned(), says.clone())] } else { Vec::new() };
        decide(&looks.take(now_ms, answers, None), &Side::Cluster)
    };
    for now_ms in [0, 5_000, 9_000] {
        assert_eq!(look(now_ms, true), Decision::Stay, "{now_ms}");
    }
    // The node restarts.
    assert_eq!(look(9_500, false), Decision::Stay);
    assert_eq!(look(10_000, true), Decision::Stay);
    assert_eq!(look(19_000, true), Decision::Stay);
    assert_eq!(look(20_000, true), begin(1), "the node has been isolated since it started");
}

/// Returns the nodes' responses to one poll.
fn answers(nodes: Vec<SeenNode>) -> Vec<(String, api::GetIslandResponse)> {
    nodes.into_iter().map(|node| (node.address, node.says)).collect()
}

#[test]
fn lost_responses_are_not_treated_as_partition() {
    let mut looks = Looks::new(OWN, "kyiv", true);
    let mut look = |now_ms, others: &[SeenNode]| {
        let nodes = [&[node(1, "kyiv", 60_000)][..], others].concat();
        decide(&looks.take(now_ms, answers(nodes), None), &Side::Cluster)
    };
    // Only the gateway reaches Lviv.
    assert_eq!(look(0, &[node(2, "lviv", 100)]), Decision::Stay);
    for now_ms in [1_000, 9_000] {
        assert_eq!(look(now_ms, &[]), Decision::Stay, "{now_ms}");
    }
    assert_eq!(look(10_000, &[]), begin(1));
}

#[test]
fn gateway_restarted_with_its_node_finds_its_island() {
    let lviv = || node(2, "lviv", 0);
    let mut returning = with_island(node(1, "kyiv", 0), 7, State::Serves);
    returning.says.in_service = false;
    let mut looks = Looks::new(OWN, "kyiv", true);
    assert!(looks.are_complete(2), "a node of an earlier release is accepted");
    let seen = looks.take(0, answers(vec![lviv()]), None);
    assert_eq!(decide(&seen, &Side::Cluster), Decision::Stay);
    assert!(!looks.are_complete(2) && looks.are_complete(1));
    let seen = looks.take(1_000, answers(vec![lviv(), returning.clone()]), None);
    assert_eq!(decide(&seen, &Side::Cluster), go(7));
    assert!(looks.are_complete(3), "the other nodes do not matter");

    // Another local node responds first.
    let mut looks = Looks::new(OWN, "kyiv", true);
    looks.note_city(vec!["node-1".to_owned(), "node-4".to_owned()]);
    let both = || vec![lviv(), node(4, "kyiv", 0)];
    let seen = looks.take(0, answers(both()), None);
    assert_eq!(decide(&seen, &Side::Cluster), Decision::Stay);
    assert!(!looks.are_complete(4));
    let all = [both(), vec![returning.clone()]].concat();
    let seen = looks.take(1_000, answers(all), None);
    assert_eq!(decide(&seen, &Side::Cluster), go(7));
    assert!(looks.are_complete(4));

    // That node is willing to start an island, and does so once the wait for the other node
    // expires.
    for (at_ms, back, next) in [(2_000, vec![returning.clone()], go(7)), (3_000, vec![], begin(4))]
    {
        let mut looks = Looks::new(OWN, "kyiv", true);
        looks.note_city(vec!["node-1".to_owned(), "node-4".to_owned()]);
        let alone = || vec![node(4, "kyiv", 60_000)];
        assert_eq!(decide(&looks.take(0, answers(alone()), None), &Side::Cluster), Decision::Stay);
        assert!(!looks.are_complete(4));
        let seen = looks.take(at_ms, answers([alone(), back].concat()), None);
        assert_eq!(decide(&seen, &Side::Cluster), next);
        assert!(looks.are_complete(4));
    }

    // The gateway has been working with the cluster for a long time.
    let mut looks = Looks::new(OWN, "kyiv", true);
    looks.take(0, answers(vec![lviv()]), None);
    let seen = looks.take(60_000, answers(vec![lviv(), returning]), None);
    assert_eq!(decide(&seen, &Side::Cluster), Decision::Stay);
}

#[test]
fn gateway_joins_existing_island() {
    let serves = |heard_ms| vec![with_island(node(1, "kyiv", heard_ms), 7, State::Serves)];
    let pages = |heard_ms| Seen { has_callers: false, ..seen(serves(heard_ms)) };
    assert_eq!(decide(&pages(4_000), &Side::Cluster), go(7));
    let restarted = |nodes| Seen { is_new: true, ..seen(nodes) };
    let mut by_lviv = serves(60_000);
    by_lviv.push(node(2, "lviv", 0));
    assert_eq!(decide(&seen(by_lviv.clone()), &Side::Cluster), Decision::Stay);
    // The node restarted too and has not seen a quorum.
    let mut started = serves(0);
    (started[0].says.heard_ms, started[0].answers_for_ms) = (None, 0);
    assert_eq!(decide(&seen(started), &Side::Cluster), go(7));
    assert_eq!(
        decide(&restarted(by_lviv), &Side::Cluster),
        go(7),
        "the connector's calls may be on that island"
    );
    // The cluster does not know the island's conversations yet.
    let ended = vec![with_island(node(1, "kyiv", 0), 7, State::Ended)];
    assert_eq!(decide(&restarted(ended), &Side::Cluster), go(7));
    assert_eq!(decide(&restarted(vec![node(1, "kyiv", 0)]), &Side::Cluster), Decision::Stay);
    // The island's gateway is permanently gone.
    assert_eq!(decide(&seen(serves(0)), &Side::Cluster), end(7));
}

#[test]
fn gateway_stays_on_island_until_merge_completes() {
    let mut returning = with_island(node(1, "kyiv", 0), 7, State::Serves);
    returning.says.in_service = false;
    assert_eq!(decide(&seen(vec![returning]), &on(7)), Decision::Stay);
    for state in [State::Serves, State::Ended] {
        let is_back = with_island(node(1, "kyiv", 0), 7, state);
        assert_eq!(decide(&seen(vec![is_back]), &on(7)), end(7), "{state:?}");
    }
    let mut knows = node(1, "kyiv", 0);
    let island = Some(stored::Island { epoch: 7, ..Default::default() });
    let mut back = stored::GivenBack { island, next: 3, ..Default::default() };
    knows.says.given_back = vec![back.clone()];
    let ending = with_island(knows.clone(), 7, State::Ended);
    assert_eq!(decide(&seen(vec![ending]), &on(7)), end(7), "more chunks follow");
    back.whole = true;
    knows.says.given_back = vec![back];
    assert_eq!(decide(&seen(vec![knows]), &on(7)), Decision::Leave);
}

#[test]
fn island_with_large_backlog_serves_until_mostly_merged() {
    let mut looks = Looks::new(OWN, "kyiv", true);
    let mut look = |now_ms, over: u32| {
        let mut seen = with_island(node(1, "kyiv", 0), 7, State::Serves);
        if let Some(island) = &mut seen.says.island {
            (island.contacts, island.to_give_back) = (100, 100 + over);
        }
        decide(&looks.take(now_ms, answers(vec![seen]), None), &on(7))
    };
    assert_eq!(look(0, 50_000), Decision::Stay);
    assert_eq!(look(60_000, 2_001), Decision::Stay);
    assert_eq!(look(61_000, 2_000), end(7), "the remainder merges quickly");
    assert_eq!(look(120_000, 50_000), end(7), "the merge is making no progress");
}

#[test]
fn wait_for_merge_times_out() {
    let mut looks = Looks::new(OWN, "kyiv", true);
    let mut look = |now_ms, state| {
        let nodes = vec![with_island(node(1, "kyiv", 0), 7, state)];
        decide(&looks.take(now_ms, answers(nodes), None), &on(7))
    };
    assert_eq!(look(0, State::Serves), end(7));
    for now_ms in [100_000, 130_000, 160_000] {
        assert_eq!(look(now_ms, State::Ended), end(7), "{now_ms}");
    }
    assert_eq!(look(161_000, State::Ended), Decision::Leave);
}

#[test]
fn repeated_partition_begins_new_island_unless_operator_ended_it() {
    let mut ended = with_island(node(1, "kyiv", AFTER_MS), 7, State::Ended);
    assert_eq!(decide(&seen(vec![ended.clone()]), &on(7)), begin(1));
    ended.says.refuses = "olena has ended it".to_owned();
    assert_eq!(decide(&seen(vec![ended]), &on(7)), Decision::Stay);
    let next = with_island(node(1, "kyiv", AFTER_MS), 8, State::Serves);
    assert_eq!(decide(&seen(vec![next]), &on(7)), go(8));
}

#[test]
fn island_survives_node_restart_but_not_node_loss() {
    let lost = |silent_ms, other| seen(vec![silent(node(1, "kyiv", 0), silent_ms), other]);
    assert_eq!(decide(&lost(5_000, node(2, "lviv", 0)), &on(7)), Decision::Stay);
    assert_eq!(decide(&lost(21_000, node(2, "lviv", 0)), &on(7)), Decision::Leave);
    assert_eq!(decide(&lost(21_000, node(4, "kyiv", 60_000)), &on(7)), begin(4));
    // The node responds before it has opened the island.
    let young = SeenNode { answers_for_ms: 500, ..node(1, "kyiv", 60_000) };
    assert_eq!(decide(&seen(vec![young]), &on(7)), Decision::Stay);
    assert_eq!(decide(&seen(vec![node(1, "kyiv", 60_000)]), &on(7)), Decision::Leave);
}
