//! Cluster bootstrap: the first leader writes the initial members into the state.

use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::codec::encode_submission;
use acd::command::{ClusterCommand, Command, Request, SiteCommand, Submission};
use acd::config::SiteConfig;
use acd::ids::{RequestId, Revision};
use acd::text::Label;
use openraft_rt::AsyncRuntime;

use super::tasks::LeaderTasks;
use crate::bootstrap::BootstrapConfig;
use crate::submit::Answer;

/// Interval between bootstrap steps.
const BOOTSTRAP_STEP_INTERVAL: Duration = Duration::from_millis(100);

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Writes the cluster's initial members into the replicated state. Each step derives from that
    /// state, so a new leader continues where the old one stopped.
    pub(super) async fn bootstrap_cluster(self: Arc<Self>, bootstrap: BootstrapConfig) {
        // Log each rejection once, not ten times a second.
        let mut refused: Option<String> = None;
        loop {
            RT::sleep(BOOTSTRAP_STEP_INTERVAL).await;
            if !self.is_leader() {
                // Another leader is bootstrapping the cluster or has finished.
                if self.bootstrap_step(&bootstrap).is_none() {
                    return;
                }
                continue;
            }
            if !self.start_log_time().await {
                continue;
            }
            let Some(step) = self.bootstrap_step(&bootstrap) else { return };
            let answer = self.router.call(&step).await;
            if let Answer::Rejected { code, message, .. } = answer
                && refused.replace(code.clone()) != Some(code.clone())
            {
                tracing::error!(code, message, "bootstrap command rejected; will retry");
            }
        }
    }

    /// Ensures that the log has an entry with a timestamp. Until then log time is 0, and a request
    /// dated by it would be rejected as too old and audited.
    ///
    /// Returns `false` only if the log accepts no commands yet, so this cannot stall the bootstrap.
    async fn start_log_time(&self) -> bool {
        let has_started = {
            let view = self.state.view();
            view.centre().now().0 > 0 || view.centre().cluster().is_some()
        };
        // A rejected tick advances log time too, and is not audited.
        has_started
            || matches!(
                self.submit_as_leader(ClusterCommand::Tick).await,
                Answer::Committed { .. } | Answer::Rejected { .. }
            )
    }

    /// Returns the next bootstrap step, or `None` once the bootstrap is complete.
    fn bootstrap_step(&self, bootstrap: &BootstrapConfig) -> Option<Submission> {
        next_step(bootstrap, self.leadership.max_feature_level, self.state.view().centre())
    }
}

/// Returns the next bootstrap step (the cluster, then its sites, then its nodes), or `None` once
/// the bootstrap is complete.
///
/// Progress is measured by the last assigned node id rather than the node count, so that a node
/// removed in the meantime, or its site, is not added again.
fn next_step(
    bootstrap: &BootstrapConfig,
    feature_level: u32,
    centre: &Centre,
) -> Option<Submission> {
    let given = centre.last_node();
    let next = bootstrap.members.get(usize::try_from(given).ok()?)?;
    let mut sites = bootstrap.members.iter().map(|member| &member.site);
    let command: Command = if centre.cluster().is_none() {
        bootstrap.init_command(feature_level)?
    } else if let Some(site) = sites.find(|id| centre.site(id).is_none()) {
        let name = Label::new(site.as_str()).ok()?;
        let config = SiteConfig::new(site.clone(), name);
        SiteCommand::Put { config, expected: Some(Revision(0)) }.into()
    } else {
        SiteCommand::AddNode { site: next.site.clone() }.into()
    };
    let mut step = Submission::new(bootstrap.admin.clone(), command);
    step.reason = Label::new("bootstrap").ok();
    // A deterministic request id makes retries idempotent.
    let id = xxhash_rust::xxh3::xxh3_128(&encode_submission(&step));
    let request = RequestId(id.wrapping_add(u128::from(given)));
    step.request = Some(Request { id: request, issued_at: centre.now(), elevation: None });
    Some(step)
}

#[cfg(test)]
mod tests {
    use acd::ids::{NodeId, PrincipalId, SiteId};
    use acd::time::LogTime;

    use super::*;
    use crate::bootstrap::InitialMember;
    use crate::identity::ClusterId;

    const FEATURE_LEVEL: u32 = acd::limits::CLUSTER_VERSION_MAX;

    fn bootstrap_config(sites: &[&str]) -> BootstrapConfig {
        let members = (1..).zip(sites).map(|(number, site)| InitialMember {
            node: NodeId(number),
            site: SiteId::new(site).unwrap(),
            address: format!("127.0.0.{number}:7400"),
            incarnation: u128::from(number),
        });
        BootstrapConfig {
            cluster: ClusterId(7),
            name: Label::new("test").unwrap(),
            admin: PrincipalId::new("olena").unwrap(),
            replay: false,
            members: members.collect(),
        }
    }

    fn apply(centre: &mut Centre, index: u64, submission: Submission) {
        centre.apply(index, LogTime(index), submission, &mut Vec::new()).unwrap();
    }

    #[test]
    fn initial_member_is_not_re_added_after_removal() {
        let bootstrap = bootstrap_config(&["kyiv", "lviv", "lviv"]);
        let mut centre = Centre::new();
        let mut steps = 0;
        while let Some(step) = next_step(&bootstrap, FEATURE_LEVEL, &centre) {
            steps += 1;
            apply(&mut centre, steps, step);
        }
        // The steps create the cluster with its first node, then one site and two nodes.
        assert_eq!((steps, centre.last_node(), centre.nodes().count()), (4, 3, 3));
        let node = NodeId(3);
        let retire = SiteCommand::RetireNode { node, fewer: true, expected: None };
        apply(&mut centre, 5, Submission::new(bootstrap.admin.clone(), retire.into()));
        let remove = SiteCommand::RemoveNode { node };
        let by = PrincipalId::new("node-1").unwrap();
        apply(&mut centre, 6, Submission::new(by, remove.into()));
        assert_eq!(centre.nodes().count(), 2);
        assert_eq!(next_step(&bootstrap, FEATURE_LEVEL, &centre), None);
    }
}
