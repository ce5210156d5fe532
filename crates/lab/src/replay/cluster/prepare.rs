//! Checks that a cluster is suitable for a replay, and configures the log's centre in it.

use std::collections::BTreeMap;

use acd::command::Submission;
use acd::ids::{NodeId, SiteId};
use acd::text::Label;
use cli::{ErrorCode, Failure};
use client::Client;
use i18n::{refusal, tr};
use proto::api::v1 as api;
use proto::api::v1::answer::Refused;

use super::connections::{CommandOutcome, Connections};
use crate::replay::playback::script::{Script, refused, rejection_failure};
use crate::testbed::{Testbed, cluster_failure};

/// The maximum number of commands in flight while the replay configures the centre.
const SETUP_CONCURRENCY: usize = 256;

/// Checks that a cluster is suitable for a replay, and returns each site's node and the cluster's
/// feature level.
pub(super) async fn check(
    script: &Script<'_>,
    testbed: &Testbed,
) -> Result<(BTreeMap<SiteId, NodeId>, u32), Failure> {
    let operator = testbed.operator()?;
    let leader = operator.leader().await.map_err(|error| cluster_failure(&error))?;
    let channel =
        operator.node(leader).ok_or_else(|| cluster_failure(&client::ClientError::NoEndpoint))?;
    let answer = Client::cluster_at(channel).await.map_err(|error| cluster_failure(&error))?;
    let now_ms = answer.freshness.map_or(0, |freshness| freshness.now_ms);
    let cluster = answer.cluster.unwrap_or_default();
    if let Some(why) = unsuitable_reason(&cluster, now_ms, script.start.0) {
        return Err(unsuitable_cluster(why));
    }
    let nodes: BTreeMap<_, _> = testbed.nodes.iter().cloned().collect();
    match script.sites.iter().find(|site| !nodes.contains_key(*site)) {
        Some(site) => Err(unsuitable_cluster(tr!("replay-cluster-missing-site", city = site))),
        None => Ok((nodes, cluster.version)),
    }
}

/// Returns why a cluster is unsuitable for a replay that starts at `start_ms`, if it is.
fn unsuitable_reason(cluster: &api::ClusterStatus, now_ms: u64, start_ms: u64) -> Option<String> {
    if !cluster.replay {
        return Some(tr!("replay-cluster-real-clock").into());
    }
    if cluster.agents > 0 || cluster.contacts > 0 {
        let api::ClusterStatus { agents, contacts, .. } = cluster;
        return Some(tr!("replay-cluster-not-empty", agents, contacts));
    }
    (now_ms > start_ms).then(|| tr!("replay-cluster-clock-ahead").into())
}

fn unsuitable_cluster(why: String) -> Failure {
    Failure::new(
        ErrorCode::NotForReplay,
        tr!("replay-cluster-unsuitable"),
        why,
        tr!("replay-cluster-unsuitable-remedy"),
    )
}

/// Configures the replayed centre in the cluster, after advancing log time to the start of the
/// replay.
pub(super) async fn configure(
    script: &Script<'_>,
    feature_level: u32,
    connections: &mut Connections,
) -> Result<(), Failure> {
    let advance = [connections.advance_by_operator(script.start)];
    require_committed(&connections.exchange(&advance).await?.outcomes)?;
    connections.now = script.start;
    let reason = Label::new("the centre of a call log").map_err(|why| rejection_failure(&why))?;
    let commands = script.centre.to_commands_for(script.start, feature_level);
    let commands = commands.map_err(|error| refused(&error))?.into_iter();
    let submissions = commands.map(|command| Submission {
        reason: Some(reason.clone()),
        ..connections.operator_submission(command)
    });
    let submissions: Vec<_> = submissions.collect();
    for some in submissions.chunks(SETUP_CONCURRENCY) {
        let exchanged = connections.exchange(some).await?;
        require_committed(&exchanged.outcomes)?;
        let last = exchanged.outcomes.iter().map(CommandOutcome::index).max().unwrap_or_default();
        connections.last_changed_index = last;
        // Skip the configuration events; the watch starts with the first call.
        connections.skip_to(last);
    }
    Ok(())
}

fn require_committed(outcomes: &[CommandOutcome]) -> Result<(), Failure> {
    let refused = outcomes.iter().find_map(|outcome| match outcome {
        CommandOutcome::Rejected(refused) => Some(refused),
        CommandOutcome::Committed { .. } => None,
    });
    let Some(Refused { code, message, values, .. }) = refused else { return Ok(()) };
    let code_of_failure = match code.as_str() {
        "not-permitted" => ErrorCode::NotPermitted,
        _ => ErrorCode::CentreRefused,
    };
    Err(Failure::new(
        code_of_failure,
        tr!("replay-configure-failed"),
        format!("{code}: {}", refusal(code, message, values)),
        tr!("replay-configure-failed-remedy"),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replay_requires_empty_cluster_with_controllable_time() {
        let fit = api::ClusterStatus { replay: true, ..Default::default() };
        assert_eq!(unsuitable_reason(&fit, 0, 1_000), None);
        assert_eq!(unsuitable_reason(&fit, 1_000, 1_000), None);
        let reason_for =
            |cluster, now_ms| unsuitable_reason(&cluster, now_ms, 1_000).expect("unfit");
        assert!(reason_for(api::ClusterStatus::default(), 0).contains("without `replay`"));
        assert!(reason_for(fit.clone(), 1_001).contains("past the start"));
        let used = api::ClusterStatus { agents: 2, ..fit };
        assert!(reason_for(used, 0).contains("2 agents"));
    }
}
