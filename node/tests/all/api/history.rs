//! Tests of recent history: dashboard snapshots (screens) and events.

use std::sync::Arc;

use acd::time::LogTime;
use node::environment::RealDisk;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::history_client::HistoryClient;
use proto::api::v1::queue_history_client::QueueHistoryClient;
use proto::api::v1::watch_request::Kind;
use proto::api::v1::watch_response::News;
use proto::stored::v1::event;
use storage::dashboard_snapshots::{ScreenStore, StoredDashboardSnapshot};
use tonic::Code;

use super::centre::*;
use crate::common::*;

fn history(centre: &TestCentre, number: u64, who: &str) -> HistoryClient<TestChannel> {
    HistoryClient::with_origin(centre.channel(number, who), origin())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_node_serves_past_screens_and_events() {
    let centre = TestCentre::open("").await;
    centre.enqueue("c1", "loans").await;
    for id in ["one", "two", "three"] {
        centre.configure(put_skill(id)).await;
    }
    centre.cluster.assert_converged().await;
    for number in 1..=3 {
        let mut history = history(&centre, number, "vera");
        // The node stores a screen every 10 s.
        let screen = wait_for("a screen is kept", async || {
            let at_ms = u64::MAX;
            let response = history.clone().get_screen(api::GetScreenRequest { at_ms }).await;
            assert_eq!(
                response.unwrap().into_inner().screen,
                None,
                "the window does not extend into the future"
            );
            let at_ms = centre.cluster.node(number).now().0;
            let response = history.clone().get_screen(api::GetScreenRequest { at_ms }).await;
            // Skip screens stored before the contact was enqueued.
            let waits = |screen: &api::Screen| screen.queues.iter().any(|queue| queue.waiting > 0);
            response.unwrap().into_inner().screen.filter(waits)
        });
        let screen = screen.await;
        let freshness = screen.freshness.unwrap();
        assert_eq!((freshness.node, &*freshness.cluster), (number, "Test"));
        let cluster = screen.cluster.unwrap();
        assert_eq!((cluster.sites.len(), cluster.nodes.len(), screen.queues.len()), (3, 3, 2));
        assert!(cluster.sites.iter().all(|site| site.busy.is_some()), "agent activity is retained");
        let loans = screen.queues.iter().find(|queue| queue.config.as_ref().unwrap().id == "loans");
        assert_eq!(loans.unwrap().waiting, 1);
        assert!(loans.unwrap().rolling.is_some());
        let [reason] = &screen.wait_reasons[..] else { panic!("{:?}", screen.wait_reasons) };
        assert_eq!((&*reason.queue, &*reason.stage), ("loans", "queued"));
        assert_eq!((&*reason.excluded[0].rule, reason.excluded[0].agents), ("offline", 3));

        // A point is the first screen in its interval, so the last interval starts at this screen.
        let (from_ms, to_ms) = (freshness.now_ms - 59_000, freshness.now_ms + 1_000);
        let time_series = api::GetCurveRequest { from_ms, to_ms, points: 60 };
        let points = history.get_curve(time_series).await.unwrap().into_inner().points;
        let last = points.last().unwrap();
        assert_eq!((last.at_ms, last.waiting, last.sites), (freshness.now_ms, 1, 3));

        let mut queues = QueueHistoryClient::with_origin(centre.channel(number, "vera"), origin());
        for (queue, waiting) in [("loans", Some(1)), ("billing", Some(0)), ("unknown", None)] {
            let request =
                api::GetQueueCurveRequest { queue: queue.into(), range: Some(time_series) };
            let points = queues.get_queue_curve(request).await.unwrap().into_inner().points;
            assert_eq!(points.last().map(|point| point.waiting), waiting, "{queue}");
        }
        let no_range = api::GetQueueCurveRequest { queue: "loans".into(), range: None };
        invalid(queues.get_queue_curve(no_range)).await;

        // Page through the events, newest first.
        let (mut response, mut before) = (Vec::new(), None);
        loop {
            let kinds = vec![Kind::Config.into()];
            let wanted =
                api::ListEventsRequest { from_ms: 0, to_ms: u64::MAX, kinds, size: 2, before };
            let page = history.list_events(wanted).await.unwrap().into_inner();
            assert!(page.events.len() < 4 && page.since_ms.is_some());
            response.extend(page.events);
            before = page.next;
            if before.is_none() {
                break;
            }
        }
        assert!(response.windows(2).all(|pair| pair[0].index >= pair[1].index));
        let ids = response.iter().take(3).map(|past| match &past.event.as_ref().unwrap().event {
            Some(event::Event::Config(changed)) => &*changed.id,
            other => panic!("{other:?}"),
        });
        assert_eq!(ids.collect::<Vec<_>>(), ["three", "two", "one"]);
    }
    let request = api::GetScreenRequest { at_ms: 0 };
    let refused = history(&centre, 1, "edge").get_screen(request).await.unwrap_err();
    assert_eq!(refused.code(), Code::PermissionDenied);
    let backwards = api::GetCurveRequest { from_ms: 2, to_ms: 1, points: 1 };
    let refused = history(&centre, 1, "vera").get_curve(backwards).await.unwrap_err();
    assert_eq!(refused.code(), Code::InvalidArgument);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn returning_node_backfills_screens() {
    let mut centre = TestCentre::open("").await;
    let then = centre.cluster.node(1).now().0 - 7_200_000;
    centre.cluster.stop(3).await;
    centre.cluster.stop(1).await;
    // Give node 1 screens from two hours ago.
    let store = ScreenStore::open(Arc::new(RealDisk::new(centre.cluster.data(1))));
    for now_ms in (then..then + 1_800_000).step_by(10_000) {
        let freshness = Some(api::Freshness { now_ms, ..Default::default() });
        let encoded = api::Screen { freshness, ..Default::default() }.encode_to_vec().into();
        store.add_snapshot(StoredDashboardSnapshot { at: LogTime(now_ms), encoded }).unwrap();
    }
    drop(store);
    centre.cluster.start(1).await;
    centre.cluster.start(3).await;
    let at_ms = then + 600_000;
    let encoded = wait_for("the screens have come", async || {
        let response =
            history(&centre, 3, "vera").get_screen(api::GetScreenRequest { at_ms }).await;
        response.ok()?.into_inner().screen
    });
    assert_eq!(encoded.await.freshness.unwrap().now_ms, at_ms);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn gateways_receive_events_without_acting_principal() {
    let centre = TestCentre::open("").await;
    let queues =
        async || centre.reads(1, "vera").list_queues(api::ListQueuesRequest::default()).await;
    let after = with_retry(queues).await.freshness.unwrap().token;
    centre.configure(put_skill("one")).await;
    centre.cluster.assert_converged().await;
    for (who, is_visible) in [("vera", true), ("desk", false)] {
        let watch = api::WatchRequest { after, filter: None };
        let mut watch = centre.watches(1, who).watch(watch).await.unwrap().into_inner();
        let news = wait_for("the skill is told", async || {
            let news = watch.message().await.unwrap().unwrap().news;
            let events = match news.unwrap() {
                News::Entry(entry) => entry.events.into_iter().filter_map(|event| event.event),
                _ => return None,
            };
            let events: Vec<_> = events.collect();
            events.iter().any(|event| matches!(event, event::Event::Config(_))).then_some(events)
        });
        let is_act = |event: &event::Event| matches!(event, event::Event::Audit(_));
        assert_eq!(news.await.iter().any(is_act), is_visible, "{who}");

        let kinds = vec![Kind::Audit.into()];
        let audit =
            api::ListEventsRequest { to_ms: u64::MAX, kinds, size: 9, ..Default::default() };
        let audit = history(&centre, 1, who).list_events(audit).await.unwrap().into_inner();
        assert_eq!(!audit.events.is_empty(), is_visible, "{who}");
    }
}
