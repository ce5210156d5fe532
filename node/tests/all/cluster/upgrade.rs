//! Rolling upgrades. A new feature level waits for the last node, and a binary that does not
//! support it stops.

use std::fs;

use crate::common::*;
use acd::codec::encode_submission;
use acd::command::{ClusterCommand, Command, SiteCommand};
use acd::event::Event;
use acd::ids::NodeId;
use acd::record::AuditRecord;
use acd::roles::Role;
use node::daemon::DaemonError;
use node::explain::Explain;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::answer::Answer as Outcome;
use proto::api::v1::reads_client::ReadsClient;
use proto::stored::v1 as stored;
use storage::StorageError;
use storage::records::OLD_INDEX_DIR;
use tonic::Code;

const REASON: &str = "all nodes run the new program";

fn finalize(to: u32) -> api::FinalizeUpgradeRequest {
    let (request, reason) = (Some(request()), Some(REASON.to_owned()));
    api::FinalizeUpgradeRequest { request, reason, to }
}

impl Cluster {
    async fn finalize(&self, at: u64, upgrade_request: api::FinalizeUpgradeRequest) -> Outcome {
        let mut operator = self.administration(at, &self.bootstrapped.operator);
        operator.finalize_upgrade(upgrade_request).await.unwrap().into_inner().answer.unwrap()
    }

    /// Retries finalising an upgrade until the outcome is final, which a newly elected leader
    /// cannot give yet.
    async fn final_outcome(
        &self,
        node_id: u64,
        upgrade_request: api::FinalizeUpgradeRequest,
    ) -> Outcome {
        wait_for("an answer", async || {
            match self.finalize(node_id, upgrade_request.clone()).await {
                Outcome::Unavailable(_) | Outcome::Unknown(_) => None,
                answer => Some(answer),
            }
        })
        .await
    }

    /// Waits until the reason why the upgrade is blocked contains `substring`, and returns the
    /// reason. Nodes report their versions once a second.
    async fn wait_blocked(&self, node_id: u64, substring: &str) -> String {
        wait_for(substring, async || match self.final_outcome(node_id, finalize(2)).await {
            Outcome::Refused(refused) => {
                assert_eq!(refused.code, "upgrade-waits", "{}", refused.message);
                refused.message.contains(substring).then_some(refused.message)
            }
            other => panic!("{other:?}"),
        })
        .await
    }

    /// Cancels a node's retirement through the API.
    async fn cancel_retirement(&self, via_node: u64, node: u64) -> Outcome {
        let command = SiteCommand::KeepNode { node: NodeId(node), expected: None };
        let submission = submission(ADMIN, command);
        let stored = stored::Submission::decode(&*encode_submission(&submission)).unwrap();
        let Some(stored::submission::Command::Site(command)) = stored.command else { panic!() };
        let steer = api::SteerSiteRequest {
            request: Some(request()),
            reason: None,
            command: Some(command),
        };
        wait_for("an answer", async || {
            let mut operator = self.administration(via_node, &self.bootstrapped.operator);
            let answer = operator.steer_site(steer.clone()).await.unwrap().into_inner().answer;
            answer.filter(|answer| !matches!(answer, Outcome::Unavailable(_) | Outcome::Unknown(_)))
        })
        .await
    }

    /// Returns the feature level that each member supports, as known to node `node_id`.
    async fn supported_levels(&self, node_id: u64) -> Vec<Option<u32>> {
        let channel = self.channel(node_id, &self.bootstrapped.operator);
        let mut reads = ReadsClient::with_origin(channel, origin());
        let upgrade_request = api::GetClusterRequest { linearizable: false };
        let cluster =
            reads.get_cluster(upgrade_request).await.unwrap().into_inner().cluster.unwrap();
        cluster.nodes.iter().map(|node| node.rules_known).collect()
    }

    async fn wait_supported_levels(&self, at: u64, expected: [Option<u32>; 3]) {
        let what = format!("{expected:?}");
        wait_for(&what, async || (self.supported_levels(at).await == expected).then_some(())).await;
    }

    fn feature_level(&self, at: u64) -> u32 {
        self.node(at).state().view().centre().version()
    }
}

/// Collects audit entries of feature level raises from a watch, up to the first successful one.
async fn raise_audit_entries(watch: &mut node::replica::Watch) -> Vec<AuditRecord> {
    let mut seen = Vec::new();
    while seen.last().is_none_or(|record: &AuditRecord| record.refused.is_some()) {
        let entry = tokio::time::timeout(TEST_TIMEOUT, watch.next()).await.unwrap().unwrap();
        seen.extend(entry.events.iter().filter_map(|event| match event {
            Event::Audit(record) => match record.command {
                Command::Cluster(ClusterCommand::RaiseVersion { .. }) => Some((**record).clone()),
                _ => None,
            },
            _ => None,
        }));
    }
    seen
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn feature_level_rises_once_all_nodes_support_it() {
    let mut cluster = Cluster::bootstrap_with_options(ClusterOptions {
        feature_level: 1,
        ..ClusterOptions::default()
    })
    .await;
    assert_eq!(cluster.feature_level(1), 1);
    cluster.wait_supported_levels(1, [Some(1); 3]).await;
    let reason = cluster.wait_blocked(2, "no node supports feature level 2").await;
    assert!(!reason.contains("waits for"), "{reason}");

    // Two of three nodes run the new software.
    for number in [1, 2] {
        cluster.stop(number).await;
        cluster.start_at_level(number, 2).await.unwrap();
        cluster.reply(3, ADMIN, put_skill(&format!("after-{number}"))).await;
    }
    for at in 1..=3 {
        cluster.wait_supported_levels(at, [Some(2), Some(2), Some(1)]).await;
    }
    for at in 1..=3 {
        let reason = cluster.wait_blocked(at, "node 3 (dnipro) runs").await;
        assert!(reason.contains("which knows version 1"), "{reason}");
        assert!(!reason.contains("node 1") && !reason.contains("node 2"), "{reason}");
        let Outcome::Refused(refused) = cluster.cancel_retirement(at, 2).await else {
            panic!("kept")
        };
        assert_eq!(refused.code, "needs-upgrade", "{}", refused.message);
    }
    cluster.assert_converged().await;

    // The last node is down, so its version after a restart is unknown.
    cluster.stop(3).await;
    cluster.wait_blocked(1, "node 3 (dnipro) was not heard of").await;
    let ((), mut watch) = cluster.node(1).state().watch(|_| ());
    cluster.start_at_level(3, 2).await.unwrap();
    cluster.wait_supported_levels(1, [Some(2); 3]).await;
    let leads = wait_for_leader(&cluster).await;
    cluster.wait_supported_levels(leads, [Some(2); 3]).await;
    let too_high = cluster.final_outcome(leads % 3 + 1, finalize(3)).await;
    let Outcome::Refused(refused) = too_high else { panic!("{too_high:?}") };
    assert_eq!(refused.code, "wrong-version");
    let upgrade_request = finalize(2);
    for at in [leads % 3 + 1, leads] {
        // A retry gets the original response.
        let done = cluster.final_outcome(at, upgrade_request.clone()).await;
        assert!(matches!(done, Outcome::Committed(_)), "{done:?}");
    }
    let records = raise_audit_entries(&mut watch).await;
    let record = records.last().unwrap();
    assert_eq!((record.principal.as_str(), records.len()), (ADMIN, 1));
    assert_eq!(record.reason.as_ref().unwrap().as_str(), REASON);
    wait_until("all go by the new rules", || (1..=3).all(|at| cluster.feature_level(at) == 2))
        .await;
    let cancelled = cluster.cancel_retirement(leads, 2).await;
    assert!(matches!(cancelled, Outcome::Committed(_)), "{cancelled:?}");
    cluster.assert_converged().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_below_cluster_feature_level_stops_until_upgraded() {
    let mut cluster = Cluster::bootstrap_with_options(ClusterOptions {
        feature_level: 1,
        ..ClusterOptions::default()
    })
    .await;
    for number in 1..=3 {
        cluster.stop(number).await;
        cluster.start_at_level(number, 2).await.unwrap();
    }
    // One node is downgraded unnoticed, just before the feature level is raised.
    for at in 1..=3 {
        cluster.wait_supported_levels(at, [Some(2); 3]).await;
    }
    let upgrade_request = finalize(2);
    let done = cluster.final_outcome(1, upgrade_request).await;
    assert!(matches!(done, Outcome::Committed(_)), "{done:?}");
    let older = wait_for_leader(&cluster).await % 3 + 1;
    cluster.stop(older).await;
    let why = match cluster.start_at_level(older, 1).await {
        // The node applies entries known to be committed during start-up, and the rest shortly
        // afterwards.
        Err(refused) => refused.to_string(),
        Ok(()) => {
            let failed =
                tokio::time::timeout(TEST_TIMEOUT, cluster.node(older).wait_for_failure()).await;
            cluster.stop(older).await;
            failed.unwrap()
        }
    };
    for part in ["at feature level 2, but this binary supports level 1", "upgrade this node"] {
        assert!(why.contains(part), "{why}");
    }
    let others: Vec<u64> = (1..=3).filter(|number| *number != older).collect();
    cluster.reply(others[0], ADMIN, put_skill("without-it")).await;

    // The same applies to a snapshot, which the node must not report as corrupt.
    cluster.start_at_level(older, 2).await.unwrap();
    cluster.assert_converged().await;
    cluster.node(older).raft().trigger().snapshot().await.unwrap();
    let dir = cluster.data(older).join("snapshots");
    let is_taken = || std::fs::read_dir(&dir).is_ok_and(|mut files| files.next().is_some());
    wait_until("a snapshot is taken", is_taken).await;
    cluster.stop(older).await;
    let refused = cluster.start_at_level(older, 1).await.err().unwrap();
    let unknown = StorageError::UnknownFeatureLevel { version: 2, known: 1 };
    let DaemonError::Storage(StorageError::UnknownFeatureLevel { version: 2, known: 1 }) = &refused
    else {
        panic!("{refused:?}, not {unknown:?}")
    };
    assert_eq!(refused.explain().code, "E-RULES-UNKNOWN");
    cluster.start_at_level(older, 2).await.unwrap();
    cluster.reply(older, ADMIN, put_skill("with-it")).await;
    cluster.assert_converged().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn finalising_upgrade_requires_admin_and_request_id() {
    let cluster = Cluster::bootstrap_with_options(ClusterOptions {
        sites: &["kyiv"],
        ..ClusterOptions::default()
    })
    .await;
    cluster.grant("sasha", &[Role::Operator, Role::Supervisor, Role::Viewer], None).await;
    let identity = cluster.identity("sasha");
    let status = cluster.administration(1, &identity).finalize_upgrade(finalize(3)).await;
    assert_eq!(status.unwrap_err().code(), Code::PermissionDenied);
    let missing = api::FinalizeUpgradeRequest { request: None, ..finalize(3) };
    let Outcome::Refused(refused) = cluster.final_outcome(1, missing).await else { panic!() };
    assert_eq!(refused.code, "request-missing");
    // The cluster started at the latest feature level, so there is nothing to upgrade.
    assert_eq!(cluster.feature_level(1), acd::limits::CLUSTER_VERSION_MAX);
    let Outcome::Refused(refused) = cluster.final_outcome(1, finalize(2)).await else { panic!() };
    assert_eq!(refused.code, "wrong-version");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn old_index_is_kept_while_downgrade_is_possible() {
    let how = ClusterOptions { feature_level: 2, sites: &["kyiv"], ..ClusterOptions::default() };
    let mut cluster = Cluster::bootstrap_with_options(how).await;
    cluster.stop(1).await;
    let index = cluster.data(1).join(OLD_INDEX_DIR);
    fs::create_dir(&index).unwrap();
    fs::write(index.join("db"), "keys").unwrap();
    for name in ["new-program", "once-more"] {
        cluster.start_at_level(1, 3).await.unwrap();
        cluster.reply(1, ADMIN, put_skill(name)).await;
        cluster.stop(1).await;
        assert_eq!(fs::read(index.join("db")).unwrap(), b"keys");
    }
    cluster.start_at_level(1, 3).await.unwrap();
    wait_for("the new rules", async || match cluster.final_outcome(1, finalize(3)).await {
        Outcome::Committed(_) => Some(()),
        _ => None,
    })
    .await;
    wait_until("the old index is gone", || !index.exists()).await;
}
