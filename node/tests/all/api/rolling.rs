//! Tests of the rolling service level, and of the flows between sites.

use acd::command::ClusterCommand;
use acd::metrics::interval_start;
use acd::time::{LogTime, Millis};
use node::submit::Answer;
use proto::api::v1 as api;

use super::centre::*;
use crate::common::*;

const ALARM: &str = "queue-behind:loans";

/// Steps log time forward, as the leader does after an outage.
async fn set_time(centre: &TestCentre, to: LogTime) {
    wait_for("log time is set", async || {
        let leader = wait_for_leader(&centre.cluster).await;
        let step = submission(&format!("node-{leader}"), ClusterCommand::SetTime { to });
        let answer = centre.cluster.node(leader).call(&step).await;
        let is_set = centre.cluster.node(leader).state().view().centre().now() >= to;
        (is_set || matches!(answer, Answer::Committed { .. })).then_some(())
    })
    .await;
}

async fn abandon_calls(centre: &TestCentre, numbers: std::ops::Range<u32>) {
    for number in numbers {
        centre.enqueue(&format!("call-{number}"), "loans").await;
        centre.hang_up(&format!("call-{number}")).await;
    }
}

/// Asserts the number of contacts in the rolling window of the queue `loans` on each of `nodes`.
/// The reads also make the nodes sample their counters.
async fn assert_offered(centre: &TestCentre, nodes: &[u64], expected: u32) {
    for number in nodes {
        let request = api::ListQueuesRequest { linearizable: true, queue: Some("loans".into()) };
        let read = async || centre.reads(*number, "vera").list_queues(request.clone()).await;
        let mut response = with_retry(read).await;
        let rolling = response.queues.remove(0).rolling.unwrap();
        assert_eq!(rolling.counters.unwrap().offered, expected, "node {number}");
        assert_eq!(rolling.from_ms + rolling.window_ms, response.freshness.unwrap().now_ms);
    }
}

/// Returns when the alarm `id` was raised, if it is active on the node.
fn raised_at(centre: &TestCentre, number: u64, id: &str) -> Option<LogTime> {
    let view = centre.cluster.node(number).state().view();
    let alarms = view.centre().alarms();
    alarms.into_iter().find(|alarm| alarm.id.as_str() == id).map(|alarm| alarm.since)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn service_level_and_alarm_outlast_quarter_hour_and_leader_change() {
    let mut centre = TestCentre::open("").await;
    let quarter = interval_start(centre.cluster.node(1).now()).plus(Millis::minutes(30));
    let minute = |minutes| quarter.plus(Millis::minutes(minutes));
    let all = [1, 2, 3];

    set_time(&centre, minute(1)).await;
    abandon_calls(&centre, 0..5).await;
    set_time(&centre, minute(4)).await;
    assert_offered(&centre, &all, 5).await;
    set_time(&centre, minute(12)).await;
    abandon_calls(&centre, 5..25).await;
    let raised = wait_for("the alarm is raised", async || raised_at(&centre, 1, ALARM)).await;

    set_time(&centre, minute(15)).await;
    assert_offered(&centre, &all, 25).await;
    set_time(&centre, minute(22)).await;
    assert_offered(&centre, &all, 20).await;

    let leader = wait_for_leader(&centre.cluster).await;
    centre.cluster.stop(leader).await;
    let survivors: Vec<_> = all.into_iter().filter(|number| *number != leader).collect();
    // This alarm shows that the new leader has evaluated the rules.
    let site_lost = format!("site-lost:{}", SITES[leader as usize - 1]);
    wait_for("the site is lost", async || raised_at(&centre, survivors[0], &site_lost)).await;
    assert_offered(&centre, &survivors, 20).await;
    assert_eq!(raised_at(&centre, survivors[0], ALARM), Some(raised), "the alarm never cleared");

    set_time(&centre, minute(31)).await;
    assert_offered(&centre, &survivors, 0).await;
    wait_until("the alarm clears", || raised_at(&centre, survivors[0], ALARM).is_none()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sites_report_where_their_agents_and_contacts_are() {
    let centre = TestCentre::open("").await;
    // The call arrives in Kyiv. Bohdan works in Lviv, and node 3 in Dnipro carries his session.
    centre.log_in(3, "bohdan").await;
    centre.enqueue("call", "billing").await;
    centre.accept_and_connect("bohdan", "call").await;
    let request = api::GetClusterRequest { linearizable: true };
    let response = with_retry(async || centre.reads(3, "vera").get_cluster(request).await).await;
    let sites = response.cluster.unwrap().sites;
    let site = |id| sites.iter().find(|site| site.id == id).unwrap();
    let (kyiv, lviv) = (site("kyiv"), site("lviv"));

    let agents = api::AgentsAtSite { site: "dnipro".into(), connected: 1, unreachable: 0 };
    assert_eq!(lviv.agents_at, [agents]);
    assert_eq!(kyiv.agents_at, []);
    let carrier = api::Carrier { site: "lviv".into(), contacts: 1 };
    assert_eq!(kyiv.handled_at.as_ref().unwrap().sites, [carrier]);
    assert_eq!(lviv.rolling.as_ref().unwrap().counters.as_ref().unwrap().answered, 1);
}
