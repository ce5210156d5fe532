//! Incidents across site losses, quorum losses, restarts and leader changes.

use acd::command::{ClusterCommand, SiteCommand};
use acd::config::{ReturnMode, SiteConfig};
use acd::features::incidents::IncidentCommand;
use acd::text::Notes;
use acd::time::Millis;
use node::config::Profile;
use proto::api::v1 as api;
use proto::api::v1::incidents_client::IncidentsClient;
use proto::stored::v1::{Incident, IncidentCause, IncidentEventKind as Kind, IncidentKind};

use crate::common::*;

fn client(cluster: &Cluster, node: u64) -> IncidentsClient<TestChannel> {
    IncidentsClient::with_origin(cluster.channel(node, &cluster.identity(ADMIN)), origin())
}

async fn listed(cluster: &Cluster, node: u64) -> Vec<Incident> {
    let list = async || client(cluster, node).list(api::ListIncidentsRequest::default()).await.ok();
    wait_for("the node lists incidents", list).await.into_inner().incidents
}

/// Waits until the latest incident at `node` satisfies `condition`.
async fn wait_for_incident(
    cluster: &Cluster,
    node: u64,
    what: &str,
    condition: impl Fn(&Incident) -> bool,
) -> api::GetIncidentResponse {
    let client = client(cluster, node);
    wait_for(what, async || {
        let response = client.clone().get(api::GetIncidentRequest::default()).await.ok()?;
        Some(response.into_inner()).filter(|it| it.incident.as_ref().is_some_and(&condition))
    })
    .await
}

/// Bootstraps three sites that return to service as soon as they have caught up.
async fn three_sites() -> Cluster {
    let options = ClusterOptions { profile: Profile::Metro, ..ClusterOptions::default() };
    let cluster = Cluster::bootstrap_with_options(options).await;
    for id in SITES {
        let mut config = SiteConfig::new(site(id), label(id));
        config.return_mode = ReturnMode::After(Millis::ZERO);
        cluster.reply(1, ADMIN, SiteCommand::Put { config, expected: None }).await;
    }
    cluster.assert_converged().await;
    cluster
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn site_loss_is_recorded_by_a_later_leader_and_survives_a_snapshot() {
    let mut cluster = three_sites().await;
    let lost = wait_for_leader(&cluster).await;
    let other = lost % 3 + 1;
    cluster.stop(lost).await;
    let open = wait_for_incident(&cluster, other, "the loss", |it| !it.sites.is_empty()).await;
    let Incident { id, sites, ended_ms, .. } = open.incident.unwrap();
    assert_eq!((sites[0].id.as_str(), ended_ms), (SITES[lost as usize - 1], None));
    let note = IncidentCommand::Note { incident: id, text: Notes::new("Power cut").unwrap() };
    cluster.reply(other, ADMIN, note).await;
    cluster.start(lost).await;
    wait_for_incident(&cluster, lost, "the return", |it| it.ended_ms.is_some()).await;

    let leader = wait_for_leader(&cluster).await;
    cluster.node(leader).transfer_leadership_to(leader % 3 + 1).await;
    let to = cluster.node(other).now().plus(Millis::minutes(6));
    cluster.reply(other, "node-1", ClusterCommand::SetTime { to }).await;
    wait_for_incident(&cluster, other, "the record", |it| it.recorded).await;

    // After a snapshot and a restart, the record and the note come from the record index.
    let applied = cluster.node(other).state().last_applied();
    cluster.node(other).raft().trigger().snapshot().await.unwrap();
    let records = cluster.node(other).records().clone();
    wait_until("the records are written", || records.covered_to() >= Some(applied)).await;
    drop(records);
    cluster.stop(other).await;
    cluster.start(other).await;
    let request = api::GetIncidentRequest { linearizable: true, incident: Some(id) };
    let get = async || client(&cluster, other).get(request).await.ok();
    let recorded = wait_for("the restarted node responds", get).await.into_inner();
    assert_eq!(recorded.notes.iter().map(|note| &*note.text).collect::<Vec<_>>(), ["Power cut"]);
    assert_ne!(recorded.analysis.unwrap().cause(), IncidentCause::Unspecified);
    assert!(recorded.changes.len() >= SITES.len(), "the sites were configured shortly before");
    assert_eq!(listed(&cluster, other).await.iter().filter(|it| it.id == id).count(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn quorum_loss_is_provisional_across_a_restart_and_then_one_incident() {
    let mut cluster = three_sites().await;
    cluster.stop(2).await;
    cluster.stop(3).await;
    let is_provisional = |it: &Incident| {
        it.id == 0 && it.timeline.iter().any(|event| event.unreachable_sites.len() == 2)
    };
    let before = wait_for_incident(&cluster, 1, "the provisional incident", is_provisional).await;
    cluster.stop(1).await;
    cluster.start(1).await;
    let after = wait_for_incident(&cluster, 1, "the stored observation", is_provisional).await;
    assert_eq!(after.incident.unwrap().started_ms, before.incident.unwrap().started_ms);

    cluster.start(2).await;
    let is_committed = |it: &Incident| it.id != 0 && it.kind() == IncidentKind::QuorumLoss;
    wait_for_incident(&cluster, 1, "the committed incident", is_committed).await;
    cluster.start(3).await;
    let has_all_reports = |it: &Incident| {
        let reports = it.timeline.iter().filter(|event| event.kind() == Kind::NodeDown);
        is_committed(it) && it.ended_ms.is_some() && reports.count() == 3
    };
    for node in 1..=3 {
        wait_for_incident(&cluster, node, "all nodes' reports", has_all_reports).await;
        assert_eq!(listed(&cluster, node).await.len(), 1);
    }
    cluster.assert_converged().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reads_fail_before_the_upgrade() {
    let options = ClusterOptions { sites: &SITES[..1], feature_level: 4, ..Default::default() };
    let cluster = Cluster::bootstrap_with_options(options).await;
    cluster.wait_serving(1).await;
    let status = client(&cluster, 1).list(api::ListIncidentsRequest::default()).await.unwrap_err();
    assert_eq!(status.code(), tonic::Code::FailedPrecondition, "{status:?}");
}
