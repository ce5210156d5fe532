//! Tests of ingress and desktop streams against fake nodes.

mod fake_node;

use std::time::Duration;

use acd::reply::Verdict;
use client::islands::{NodeAdvice, Placement};
use client::{Desktop, DesktopUpdate, Endpoint, Ingress, IngressUpdate};
use fake_node::FakeNode;
use fake_node::frozen::FreezingNode;
use proto::api::v1::desktop_event::Why;
use proto::api::v1::desktop_request::{Ready, Request};
use proto::stored::v1::contact_command::{Bridged, Command, HangUp};
use proto::stored::v1::contact_event::{Enqueued, Event};
use proto::stored::v1::{ContactEvent, Enqueue};
use tokio::sync::watch;
use tokio::time::Instant;

/// Timeout for one test step; longer than any step takes on a busy machine.
const STEP_TIMEOUT: Duration = Duration::from_secs(30);

fn endpoint(node: &FakeNode, site: &str) -> Endpoint {
    let address = node.endpoint();
    let channel = tonic::transport::Endpoint::from_shared(format!("http://{address}"))
        .expect("a valid address");
    Endpoint { site: site.to_owned(), address, channel: channel.connect_lazy() }
}

fn enqueue(contact: &str) -> Command {
    let queue = "sales".to_owned();
    Command::Enqueue(Enqueue { contact: contact.to_owned(), queue, ..Enqueue::default() })
}

fn hang_up(contact: &str) -> Command {
    Command::HangUp(HangUp { contact: contact.to_owned() })
}

/// Waits for the first event that `pick` accepts.
async fn next_ingress_event<T>(
    ingress: &mut Ingress,
    pick: impl Fn(IngressUpdate) -> Option<T>,
) -> T {
    let found = async {
        loop {
            if let Some(found) = pick(ingress.next().await) {
                return found;
            }
        }
    };
    tokio::time::timeout(STEP_TIMEOUT, found).await.expect("an update arrives before the timeout")
}

async fn next_desktop_event<T>(
    desktop: &mut Desktop,
    pick: impl Fn(DesktopUpdate) -> Option<T>,
) -> T {
    let found = async {
        loop {
            if let Some(found) = pick(desktop.next().await) {
                return found;
            }
        }
    };
    tokio::time::timeout(STEP_TIMEOUT, found).await.expect("an update arrives before the timeout")
}

/// Waits until the ingress has `wanted` streams.
async fn wait_for_streams(ingress: &mut Ingress, wanted: usize) {
    next_ingress_event(ingress, |news| match news {
        IngressUpdate::Attached { streams, .. } | IngressUpdate::Detached { streams, .. } => {
            (streams == wanted).then_some(())
        }
        _ => None,
    })
    .await;
}

fn as_completed(news: IngressUpdate) -> Option<(u64, bool)> {
    match news {
        IngressUpdate::Answered { tag, result, .. } => Some((tag, result.is_ok())),
        _ => None,
    }
}

fn as_contact_event(news: IngressUpdate) -> Option<u64> {
    match news {
        IngressUpdate::Happened { index, .. } => Some(index),
        _ => None,
    }
}

/// Revives the second node and asserts that its verdict is ignored, so that the next event comes
/// from the first node.
async fn assert_verdict_ignored(nodes: &[FakeNode; 2], ingress: &mut Ingress) {
    nodes[1].restart();
    wait_for_streams(ingress, 2).await;
    nodes[0].emit(21, ContactEvent { contact: "a".to_owned(), event: None });
    let next = next_ingress_event(ingress, |news| match news {
        IngressUpdate::Verdict { .. } => Some(None),
        news => as_contact_event(news).map(Some),
    });
    assert_eq!(next.await, Some(21));
}

fn as_opened(news: DesktopUpdate) -> Option<usize> {
    match news {
        DesktopUpdate::Opened { endpoint, .. } => Some(endpoint),
        _ => None,
    }
}

#[tokio::test]
async fn ingress_attaches_at_two_sites_preferring_its_own() {
    let nodes = [FakeNode::start(1), FakeNode::start(2), FakeNode::start(3)];
    let endpoints =
        vec![endpoint(&nodes[0], "kyiv"), endpoint(&nodes[1], "kyiv"), endpoint(&nodes[2], "lviv")];
    let mut edge = Ingress::new("edge-kyiv", endpoints, 2, STEP_TIMEOUT);
    wait_for_streams(&mut edge, 2).await;
    assert_eq!(nodes.each_ref().map(FakeNode::attached), [1, 0, 1]);
    // Commands use the first stream.
    let tag = edge.ask(enqueue("a")).expect("room");
    assert_eq!(next_ingress_event(&mut edge, as_completed).await, (tag, true));
    assert_eq!(nodes.each_ref().map(|node| node.commands().len()), [1, 0, 0]);
}

#[tokio::test]
async fn unanswered_commands_are_resent_on_another_stream() {
    let nodes = [FakeNode::start(1), FakeNode::start(2)];
    let endpoints = vec![endpoint(&nodes[0], "kyiv"), endpoint(&nodes[1], "lviv")];
    let mut edge = Ingress::new("edge-kyiv", endpoints, 2, STEP_TIMEOUT);
    wait_for_streams(&mut edge, 2).await;
    nodes[0].set_unresponsive(true);
    let tags = [edge.ask(enqueue("a")), edge.ask(hang_up("a"))].map(|tag| tag.expect("room"));
    // The first node receives the commands and dies.
    let dies = async {
        while nodes[0].commands().len() < 2 {
            tokio::task::yield_now().await;
        }
        nodes[0].kill();
    };
    let answers = async {
        [
            next_ingress_event(&mut edge, as_completed).await,
            next_ingress_event(&mut edge, as_completed).await,
        ]
    };
    let ((), answers) = tokio::join!(dies, answers);
    assert_eq!(answers, tags.map(|tag| (tag, true)));
    let same = [enqueue("a"), hang_up("a")];
    assert_eq!(nodes[0].commands(), same);
    assert_eq!(nodes[1].commands(), same, "in the same order");
}

#[tokio::test]
async fn events_are_deduplicated_and_merged_across_streams() {
    let nodes = [FakeNode::start(1), FakeNode::start(2)];
    let endpoints = vec![endpoint(&nodes[0], "kyiv"), endpoint(&nodes[1], "lviv")];
    let mut edge = Ingress::new("edge-kyiv", endpoints, 2, STEP_TIMEOUT);
    wait_for_streams(&mut edge, 2).await;
    let about = |contact: &str| ContactEvent { contact: contact.to_owned(), event: None };
    nodes[0].emit(10, about("a"));
    nodes[0].emit(10, about("b"));
    assert_eq!(next_ingress_event(&mut edge, as_contact_event).await, 10);
    assert_eq!(next_ingress_event(&mut edge, as_contact_event).await, 10);
    // The second node lags: it repeats the same events, then sends new ones.
    nodes[1].emit(10, about("a"));
    nodes[1].emit(10, about("b"));
    nodes[1].emit(10, about("c"));
    nodes[1].emit(11, about("a"));
    assert_eq!(next_ingress_event(&mut edge, as_contact_event).await, 10);
    assert_eq!(next_ingress_event(&mut edge, as_contact_event).await, 11);
    nodes[0].emit(11, about("a"));
    nodes[0].emit(12, about("a"));
    assert_eq!(next_ingress_event(&mut edge, as_contact_event).await, 12);
}

#[tokio::test]
async fn ingress_reattaches_held_contacts_and_receives_verdicts() {
    let nodes = [FakeNode::start(1), FakeNode::start(2)];
    let endpoints = vec![endpoint(&nodes[0], "kyiv"), endpoint(&nodes[1], "lviv")];
    let mut edge = Ingress::new("edge-kyiv", endpoints, 1, STEP_TIMEOUT);
    wait_for_streams(&mut edge, 1).await;
    for contact in ["a", "b", "over"] {
        edge.ask(enqueue(contact)).expect("room");
        next_ingress_event(&mut edge, as_completed).await;
    }
    // The node dies before acknowledging the bridge.
    let bridged = Command::Bridged(Bridged { contact: "b".to_owned(), token: 7 });
    edge.ask(bridged).expect("room");
    nodes[1].set_verdict("over", Verdict::Closed);
    nodes[1].set_verdict("b", Verdict::WithAgent(acd::ids::OfferToken(7)));
    nodes[0].kill();
    let mut verdicts = Vec::new();
    for _ in 0..3 {
        let verdict = |news| match news {
            IngressUpdate::Verdict { contact, verdict, .. } => Some((contact, verdict)),
            _ => None,
        };
        verdicts.push(next_ingress_event(&mut edge, verdict).await);
    }
    let seven = Verdict::WithAgent(acd::ids::OfferToken(7));
    let expected = [("a", Verdict::Waiting), ("b", seven), ("over", Verdict::Closed)];
    assert_eq!(verdicts, expected.map(|(contact, verdict)| (contact.to_owned(), verdict)));
    assert_eq!(edge.held(), 2);
    assert_eq!((nodes[1].connected("a"), nodes[1].connected("b")), (None, Some(7)));
    // The preferred site's node is back, so the stream moves there.
    nodes[0].restart();
    next_ingress_event(&mut edge, |news| match news {
        IngressUpdate::Attached { endpoint, streams: 1 } => {
            (endpoint == nodes[0].endpoint()).then_some(())
        }
        _ => None,
    })
    .await;
}

#[tokio::test]
async fn verdict_from_second_stream_does_not_override_event() {
    let nodes = [FakeNode::start(1), FakeNode::start(19)];
    nodes[1].kill();
    let endpoints = vec![endpoint(&nodes[0], "kyiv"), endpoint(&nodes[1], "lviv")];
    let mut edge = Ingress::new("edge-kyiv", endpoints, 2, STEP_TIMEOUT);
    edge.hold("a", None);
    let verdict = |news| matches!(news, IngressUpdate::Verdict { index: 2, .. }).then_some(());
    next_ingress_event(&mut edge, verdict).await;
    // The contact is offered in the same log entry as the second stream's claim.
    nodes[0].emit(20, ContactEvent { contact: "a".to_owned(), event: None });
    assert_eq!(next_ingress_event(&mut edge, as_contact_event).await, 20);
    assert_verdict_ignored(&nodes, &mut edge).await;
}

#[tokio::test]
async fn verdict_does_not_override_event_of_newer_contact() {
    let nodes = [FakeNode::start(1), FakeNode::start(19)];
    nodes[1].kill();
    let endpoints = vec![endpoint(&nodes[0], "kyiv"), endpoint(&nodes[1], "lviv")];
    let mut edge = Ingress::new("edge-kyiv", endpoints, 2, STEP_TIMEOUT);
    wait_for_streams(&mut edge, 1).await;
    edge.ask(enqueue("a")).expect("room");
    next_ingress_event(&mut edge, as_completed).await;
    let about = |event| ContactEvent { contact: "a".to_owned(), event };
    nodes[0].emit(4, about(Some(Event::Enqueued(Enqueued::default()))));
    nodes[0].emit(20, about(None));
    assert_eq!(next_ingress_event(&mut edge, as_contact_event).await, 4);
    assert_eq!(next_ingress_event(&mut edge, as_contact_event).await, 20);
    assert_verdict_ignored(&nodes, &mut edge).await;
}

#[tokio::test]
async fn desktop_fails_over_and_resends_requests() {
    let nodes = [FakeNode::start(1), FakeNode::start(2)];
    let endpoints = vec![endpoint(&nodes[0], "kyiv"), endpoint(&nodes[1], "lviv")];
    let mut desktop = Desktop::new("anna", endpoints, STEP_TIMEOUT);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);
    nodes[0].set_unresponsive(true);
    let tag = desktop.ask(Request::Ready(Ready {})).expect("room");
    let dies = async {
        while nodes[0].requests() == 0 {
            tokio::task::yield_now().await;
        }
        nodes[0].kill();
    };
    let again = next_desktop_event(&mut desktop, as_opened);
    assert_eq!(tokio::join!(dies, again), ((), 1));
    let answer = next_desktop_event(&mut desktop, |news| match news {
        DesktopUpdate::Answered { tag, result, .. } => Some((tag, result.is_ok())),
        _ => None,
    });
    assert_eq!(answer.await, (tag, true));
    // Move back to the first node explicitly.
    nodes[0].set_unresponsive(false);
    nodes[0].restart();
    desktop.move_to(0);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);
    assert_eq!(desktop.endpoint(), Some(0));
}

#[tokio::test]
async fn taken_over_desktop_stays_closed_until_reopened() {
    let node = FakeNode::start(1);
    let mut desktop = Desktop::new("anna", vec![endpoint(&node, "kyiv")], STEP_TIMEOUT);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);
    node.end_sessions(Why::TakenOver);
    let over = next_desktop_event(&mut desktop, |news| match news {
        DesktopUpdate::Over { why, .. } => Some(why),
        _ => None,
    });
    assert_eq!(over.await, Why::TakenOver);
    let quiet = tokio::time::timeout(Duration::from_millis(300), desktop.next()).await;
    assert!(quiet.is_err(), "{quiet:?}");
    desktop.reopen();
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);
}

#[tokio::test]
async fn clients_leave_node_that_accepts_no_commands() {
    let nodes = [FakeNode::start(1), FakeNode::start(2)];
    let endpoints = || vec![endpoint(&nodes[0], "kyiv"), endpoint(&nodes[1], "lviv")];
    let mut edge = Ingress::new("edge-kyiv", endpoints(), 2, STEP_TIMEOUT);
    wait_for_streams(&mut edge, 2).await;
    let mut desktop = Desktop::new("anna", endpoints(), STEP_TIMEOUT);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);
    nodes[0].set_partitioned(true);
    let (submitted, ready) = (edge.ask(enqueue("a")), desktop.ask(Request::Ready(Ready {})));
    let (ingress_outcome, desktop_outcome) = tokio::join!(
        next_ingress_event(&mut edge, as_completed),
        next_desktop_event(&mut desktop, |news| match news {
            DesktopUpdate::Answered { tag, result, .. } => Some((tag, result.is_ok())),
            _ => None,
        }),
    );
    assert_eq!(
        (Some(ingress_outcome.0), Some(desktop_outcome.0), ingress_outcome.1, desktop_outcome.1),
        (submitted, ready, true, true)
    );
    assert_eq!(desktop.endpoint(), Some(1));
}

/// Starts one node for each entry of `sites`.
fn start_nodes<const N: usize>(sites: [&str; N]) -> ([FreezingNode; N], Vec<Endpoint>) {
    let nodes: [FreezingNode; N] = std::array::from_fn(|at| FreezingNode::start(at as u64 + 1));
    let endpoints = sites.iter().zip(&nodes).enumerate().map(|(at, (site, node))| Endpoint {
        site: (*site).to_owned(),
        address: format!("{site}-{at}"),
        channel: node.channel(),
    });
    let endpoints = endpoints.collect();
    (nodes, endpoints)
}

/// Starts two nodes in Kyiv and one in Lviv.
fn start_two_sites() -> ([FreezingNode; 3], Vec<Endpoint>) {
    start_nodes(["kyiv", "kyiv", "lviv"])
}

#[tokio::test(start_paused = true)]
async fn agent_leaves_unresponsive_site_within_5_s() {
    let (nodes, endpoints) = start_two_sites();
    let mut desktop = Desktop::new("anna", endpoints.clone(), STEP_TIMEOUT);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);
    let frozen_at = Instant::now();
    nodes[0].freeze(true);
    nodes[1].freeze(true);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 2);
    assert!(frozen_at.elapsed() < Duration::from_secs(5), "{:?}", frozen_at.elapsed());

    // An agent who logs in during the outage.
    let started = Instant::now();
    let mut newcomer = Desktop::new("ivan", endpoints, STEP_TIMEOUT);
    assert_eq!(next_desktop_event(&mut newcomer, as_opened).await, 2);
    assert!(started.elapsed() < Duration::from_secs(9), "{:?}", started.elapsed());
}

#[tokio::test(start_paused = true)]
async fn session_survives_short_stall_and_slow_link() {
    let (nodes, endpoints) = start_two_sites();
    let mut desktop = Desktop::new("anna", endpoints, STEP_TIMEOUT);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);
    // A slow link at the agent's end delays all nodes. Each round has a different probe phase.
    for (stalled, stall_ms) in [(&nodes[..1], 2_900), (&nodes[..], 4_900)] {
        for pause_ms in [1_000, 1_400, 1_800, 2_200] {
            for (is_frozen, ms) in [(true, stall_ms), (false, pause_ms)] {
                stalled.iter().for_each(|node| node.freeze(is_frozen));
                let update = tokio::time::timeout(Duration::from_millis(ms), desktop.next()).await;
                assert!(update.is_err(), "{update:?}");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn agent_stays_at_site_when_one_node_hangs() {
    let (nodes, endpoints) = start_two_sites();
    let mut desktop = Desktop::new("anna", endpoints, STEP_TIMEOUT);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);
    nodes[0].freeze(true);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 1);
    // The first node resumes before the second hangs.
    nodes[0].freeze(false);
    nodes[1].freeze(true);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);
}

#[tokio::test(start_paused = true)]
async fn unresponsive_node_regains_priority_after_next_session() {
    let (nodes, endpoints) = start_two_sites();
    nodes[0].freeze(true);
    let mut desktop = Desktop::new("anna", endpoints, STEP_TIMEOUT);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 2);
    nodes[0].freeze(false);
    nodes[2].freeze(true);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);
}

#[tokio::test(start_paused = true)]
async fn cancelled_request_is_fenced_when_node_resumes() {
    let (nodes, endpoints) = start_two_sites();
    let mut desktop = Desktop::new("anna", endpoints, STEP_TIMEOUT);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);
    nodes[0].freeze(true);
    let (tag, asked_at) = (desktop.ask(Request::Ready(Ready {})).expect("room"), Instant::now());
    let timed_out = tokio::time::timeout(Duration::from_secs(3), desktop.next()).await;
    assert!(timed_out.is_err(), "{timed_out:?}");
    assert!(desktop.give_up(tag).is_some());
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 1);
    assert!(asked_at.elapsed() < Duration::from_secs(6), "{:?}", asked_at.elapsed());
}

#[tokio::test(start_paused = true)]
async fn unanswered_command_fails_over_to_another_site() {
    let (nodes, endpoints) = start_two_sites();
    let mut edge = Ingress::new("edge-kyiv", endpoints, 2, STEP_TIMEOUT);
    wait_for_streams(&mut edge, 2).await;
    nodes[0].freeze(true);
    nodes[1].freeze(true);
    let (tag, asked_at) = (edge.ask(enqueue("a")).expect("room"), Instant::now());
    assert_eq!(next_ingress_event(&mut edge, as_completed).await, (tag, true));
    assert!(asked_at.elapsed() < Duration::from_secs(6), "{:?}", asked_at.elapsed());
    assert_eq!((nodes[0].command_count(), nodes[2].command_count()), (0, 1));
}

#[tokio::test(start_paused = true)]
async fn ingress_fails_over_to_third_site_within_7_s() {
    let (nodes, endpoints) = start_nodes(["kyiv", "kyiv", "lviv", "lviv", "dnipro"]);
    let mut edge = Ingress::new("edge-kyiv", endpoints, 2, STEP_TIMEOUT);
    wait_for_streams(&mut edge, 2).await;
    nodes[..4].iter().for_each(|node| node.freeze(true));
    let (tag, asked_at) = (edge.ask(enqueue("a")).expect("room"), Instant::now());
    assert_eq!(next_ingress_event(&mut edge, as_completed).await, (tag, true));
    assert!(asked_at.elapsed() < Duration::from_secs(7), "{:?}", asked_at.elapsed());
    assert_eq!(nodes.each_ref().map(FreezingNode::command_count), [0, 0, 0, 0, 1]);
}

#[tokio::test]
async fn ingress_receives_events_after_restore_shortens_log() {
    let node = FakeNode::start(1_000);
    node.simulate_recovery(1, 1_000);
    let mut edge = Ingress::new("edge-kyiv", vec![endpoint(&node, "kyiv")], 1, STEP_TIMEOUT);
    edge.hold("a", None);
    wait_for_streams(&mut edge, 1).await;
    let about = || ContactEvent { contact: "a".to_owned(), event: None };
    node.emit(2_000, about());
    assert_eq!(next_ingress_event(&mut edge, as_contact_event).await, 2_000);

    node.kill();
    wait_for_streams(&mut edge, 0).await;
    node.simulate_recovery(77, 10);
    node.restart();
    let judged = next_ingress_event(&mut edge, |news| match news {
        IngressUpdate::Verdict { index, .. } => Some(index),
        _ => None,
    });
    assert_eq!(judged.await, 11);
    assert_eq!(edge.epoch(), Some(77));
    node.emit(12, about());
    assert_eq!(next_ingress_event(&mut edge, as_contact_event).await, 12);
}

#[tokio::test]
async fn ingress_ignores_new_epoch_while_old_one_commits() {
    let nodes = [FakeNode::start(1), FakeNode::start(1)];
    nodes.iter().for_each(|node| node.simulate_recovery(1, 1));
    let endpoints = vec![endpoint(&nodes[0], "kyiv"), endpoint(&nodes[1], "lviv")];
    let mut edge = Ingress::new("edge-kyiv", endpoints, 2, STEP_TIMEOUT);
    edge.hold("a", None);
    wait_for_streams(&mut edge, 2).await;
    // An operator recovers one node although the quorum is still alive.
    nodes[0].kill();
    wait_for_streams(&mut edge, 1).await;
    nodes[0].simulate_recovery(77, 1);
    nodes[0].restart();
    let refused = next_ingress_event(&mut edge, |news| match news {
        IngressUpdate::Detached { why, streams, .. } => {
            why.contains("different cluster epoch").then_some(streams)
        }
        _ => None,
    });
    assert_eq!(refused.await, 1);
    assert!(
        next_ingress_event(&mut edge, as_completed).await.1,
        "the other nodes still have a quorum"
    );
    assert_eq!(edge.epoch(), Some(1));
    // The old quorum becomes permanently unreachable.
    nodes[1].set_partitioned(true);
    wait_for_streams(&mut edge, 0).await;
    wait_for_streams(&mut edge, 1).await;
    assert_eq!(edge.epoch(), Some(77));
}

#[tokio::test]
async fn ingress_carries_contacts_and_commands_to_island_and_back() {
    let [cluster, island] = [FakeNode::start(1_000), FakeNode::start(10)];
    cluster.simulate_recovery(1, 1_000);
    island.simulate_recovery(7, 10);
    let of = |node: &FakeNode| vec![endpoint(node, "kyiv")];
    let mut edge = Ingress::new("edge-kyiv", of(&cluster), 2, STEP_TIMEOUT);
    edge.hold("a", Some(7));
    wait_for_streams(&mut edge, 1).await;
    let about = || ContactEvent { contact: "a".to_owned(), event: None };
    cluster.emit(2_000, about());
    assert_eq!(next_ingress_event(&mut edge, as_contact_event).await, 2_000);

    cluster.set_unresponsive(true);
    let tag = edge.ask(enqueue("b")).expect("room");
    let submitted = async {
        while cluster.commands().is_empty() {
            tokio::task::yield_now().await;
        }
    };
    tokio::select! {
        () = submitted => {}
        news = edge.next() => panic!("{news:?}"),
    }
    cluster.kill();
    edge.switch_endpoints(of(&island));
    assert_eq!(next_ingress_event(&mut edge, as_completed).await, (tag, true));
    assert_eq!((edge.epoch(), island.connected("a")), (Some(7), Some(7)));
    island.emit(20, about());
    assert_eq!(
        next_ingress_event(&mut edge, as_contact_event).await,
        20,
        "the node's log is shorter"
    );

    cluster.restart();
    edge.switch_endpoints(of(&cluster));
    wait_for_streams(&mut edge, 1).await;
    assert_eq!((edge.epoch(), cluster.connected("a"), edge.held()), (Some(1), Some(7), 2));
    cluster.emit(2_001, about());
    assert_eq!(next_ingress_event(&mut edge, as_contact_event).await, 2_001);
}

#[tokio::test]
async fn desktop_carries_pending_requests_to_island() {
    let [cluster, island] = [FakeNode::start(1), FakeNode::start(1)];
    let mut desktop = Desktop::new("anna", vec![endpoint(&cluster, "kyiv")], STEP_TIMEOUT);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);
    cluster.set_unresponsive(true);
    let tag = desktop.ask(Request::Ready(Ready {})).expect("room");
    let submitted = async {
        while cluster.requests() == 0 {
            tokio::task::yield_now().await;
        }
    };
    tokio::select! {
        () = submitted => {}
        news = desktop.next() => panic!("{news:?}"),
    }
    desktop.switch_endpoints(vec![endpoint(&island, "kyiv")]);
    let answer = next_desktop_event(&mut desktop, |news| match news {
        DesktopUpdate::Answered { tag, result, .. } => Some((tag, result.is_ok())),
        _ => None,
    });
    assert_eq!(answer.await, (tag, true));
    assert_eq!(island.requests(), 1);
}

/// Returns one endpoint per node, each at its own site.
fn three_site_endpoints(nodes: &[FakeNode; 3]) -> Vec<Endpoint> {
    nodes.iter().zip(["kyiv", "lviv", "dnipro"]).map(|(node, site)| endpoint(node, site)).collect()
}

fn placement(nodes: &[FakeNode; 3], advice: [NodeAdvice; 3]) -> Placement {
    nodes.iter().map(FakeNode::endpoint).zip(advice).collect()
}

#[tokio::test]
async fn idle_session_leaves_stalled_node_and_returns_seamlessly() {
    use NodeAdvice::{Neutral, Preferred, Stalled, Vacate};
    let nodes = [1, 2, 3].map(FakeNode::start);
    let (advice, feed) = watch::channel(Placement::default());
    let mut desktop =
        Desktop::new("anna", three_site_endpoints(&nodes), STEP_TIMEOUT).with_placement(feed);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);

    advice.send_replace(placement(&nodes, [Stalled, Neutral, Preferred]));
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 2);

    advice.send_replace(placement(&nodes, [Preferred, Vacate, Vacate]));
    assert_eq!(as_opened(next_desktop_event(&mut desktop, Some).await), Some(0));
}

#[tokio::test]
async fn session_leaves_drained_site_seamlessly() {
    let nodes = [1, 2, 3].map(FakeNode::start);
    let mut desktop = Desktop::new("anna", three_site_endpoints(&nodes), STEP_TIMEOUT);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);

    nodes[0].advise_move_to("dnipro");
    assert_eq!(as_opened(next_desktop_event(&mut desktop, Some).await), Some(2));
}

#[tokio::test]
async fn session_is_reopened_when_its_node_becomes_a_relay() {
    use NodeAdvice::{Relay, Stalled};
    let nodes = [1, 2, 3].map(FakeNode::start);
    let (advice, feed) = watch::channel(Placement::default());
    let mut desktop =
        Desktop::new("anna", three_site_endpoints(&nodes), STEP_TIMEOUT).with_placement(feed);
    assert_eq!(next_desktop_event(&mut desktop, as_opened).await, 0);

    advice.send_replace(placement(&nodes, [Relay, Stalled, Stalled]));
    assert_eq!(as_opened(next_desktop_event(&mut desktop, Some).await), Some(0));
}

#[tokio::test]
async fn idle_ingress_replaces_its_streams_to_stalled_nodes() {
    use NodeAdvice::{Preferred, Stalled};
    let nodes = [1, 2, 3].map(FakeNode::start);
    let (advice, feed) = watch::channel(Placement::default());
    let mut ingress =
        Ingress::new("edge", three_site_endpoints(&nodes), 2, STEP_TIMEOUT).with_placement(feed);
    let attached = |news| match news {
        IngressUpdate::Attached { endpoint, streams } => Some((endpoint, streams)),
        _ => None,
    };
    next_ingress_event(&mut ingress, |news| attached(news).filter(|(_, streams)| *streams == 2))
        .await;

    advice.send_replace(placement(&nodes, [Stalled, Stalled, Preferred]));
    assert_eq!(next_ingress_event(&mut ingress, attached).await, (nodes[2].endpoint(), 1));
}
