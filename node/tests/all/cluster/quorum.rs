//! Health after the loss of the quorum.

use proto::api::v1 as api;
use proto::api::v1::reads_client::ReadsClient;
use proto::grpc::health::v1::HealthCheckRequest;
use proto::grpc::health::v1::health_check_response::ServingStatus;
use proto::grpc::health::v1::health_client::HealthClient;

use crate::common::*;

async fn status(cluster: &Cluster, node: u64) -> (api::Freshness, Vec<String>) {
    let channel = cluster.channel(node, &cluster.identity(ADMIN));
    let reads = ReadsClient::with_origin(channel, origin());
    let request = async || reads.clone().get_cluster(api::GetClusterRequest::default()).await.ok();
    let answer = wait_for("the node reports its status", request).await.into_inner();
    let alarms = answer.cluster.unwrap().alarms.into_iter().map(|alarm| alarm.id);
    (answer.freshness.unwrap(), alarms.collect())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn follower_of_a_leader_without_quorum_is_unhealthy() {
    let sites = ["kyiv", "kyiv", "lviv", "lviv", "dnipro"];
    let mut cluster = Cluster::bootstrap_with_options(ClusterOptions {
        sites: &sites,
        ..ClusterOptions::default()
    })
    .await;
    for node in 1..=5 {
        cluster.wait_serving(node).await;
    }
    let leader = wait_for("a node leads", async || cluster.node(1).freshness().leader).await;
    let others: Vec<_> = (1..=5).filter(|node| *node != leader).collect();
    let (follower, stopped) = (others[0], &others[1..]);
    let channel = cluster.channel(follower, &cluster.identity(ADMIN));
    let mut health = HealthClient::with_origin(channel, origin());
    let mut watch = health.watch(HealthCheckRequest::default()).await.unwrap().into_inner();
    let mut reaches = async |wanted: ServingStatus| {
        let reached = async { while watch.message().await.unwrap().unwrap().status() != wanted {} };
        tokio::time::timeout(TEST_TIMEOUT, reached).await.expect("the health changes");
    };
    reaches(ServingStatus::Serving).await;

    for node in stopped {
        cluster.stop(*node).await;
    }
    reaches(ServingStatus::NotServing).await;
    for node in [leader, follower] {
        wait_until("the quorum is lost", || !cluster.node(node).has_quorum()).await;
        let (first, alarms) = status(&cluster, node).await;
        assert_eq!(alarms.first(), Some(&format!("no-quorum:{node}")));
        // Web pages take any advance of this time as a sign of life.
        for _ in 0..20 {
            assert_eq!(status(&cluster, node).await.0.now_ms, first.now_ms);
        }
        let channel = cluster.channel(node, &cluster.identity(ADMIN));
        let mut reads = ReadsClient::with_origin(channel, origin());
        let records = reads.list_records(api::ListRecordsRequest::default()).await.unwrap();
        assert!(records.into_inner().incomplete);
    }

    cluster.start(stopped[0]).await;
    reaches(ServingStatus::Serving).await;
    let is_cleared = async || {
        let (_, alarms) = status(&cluster, follower).await;
        alarms.iter().all(|alarm| !alarm.starts_with("no-quorum")).then_some(())
    };
    wait_for("the alarm clears", is_cleared).await;
}
