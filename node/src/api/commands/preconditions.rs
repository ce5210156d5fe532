//! The preconditions of administrative commands that depend on Raft's state, which the state
//! machine cannot see.

use std::time::Duration;

use acd::command::{ClusterCommand, Command, DrillCommand, LeaderChoice, SiteCommand, Submission};
use acd::event::SiteState;
use acd::rejection::Rejection;
use acd::roles;
use openraft_rt::AsyncRuntime;

use super::administration::AdministrationService;
use crate::api::reads::remaining_quorum;

/// Maximum time that a drain waits for leadership to leave the site.
const LEADER_TRANSFER_TIMEOUT: Duration = Duration::from_secs(5);

impl<RT: AsyncRuntime> AdministrationService<RT> {
    /// Checks or establishes a command's preconditions. The replica must have caught up.
    ///
    /// The retry of an executed request has none: it must get the original response, although the
    /// cluster has changed since.
    pub(super) async fn prepare(&self, submission: &Submission) -> Result<(), Rejection> {
        let request = submission.request.as_ref();
        if request.is_none_or(|it| self.state.view().centre().first_answer(it.id).is_none()) {
            self.check_membership(&submission.command)?;
            self.transfer_leader_before_drain(submission).await;
        }
        Ok(())
    }

    fn check_membership(&self, command: &Command) -> Result<(), Rejection> {
        match command {
            // A removed bootstrap node cannot be re-added, because the replicated state does not
            // record its disk incarnation.
            Command::Site(SiteCommand::KeepNode { node, .. }) => {
                let is_known = self.state.view().centre().node(*node).is_some();
                if is_known && self.leadership.directory.get(node.0).is_none() {
                    return Err(Rejection::NodeDropped { node: *node });
                }
            }
            Command::Drill(
                DrillCommand::Start { plan, .. } | DrillCommand::Isolate { plan, .. },
            ) => {
                for site in plan.scenario.fenced_sites() {
                    if !remaining_quorum(&self.node, self.leadership.leader(), site.as_str()).kept {
                        let why = "too few voters are reachable at other sites";
                        return Err(Rejection::DrillUnsafe { site: site.to_string(), why });
                    }
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Transfers leadership away from a site that is about to be drained, if another site can lead.
    ///
    /// The drain proceeds even if the transfer fails. In that case the audit log records why, and
    /// leadership moves once another node can take it.
    async fn transfer_leader_before_drain(&self, drain: &Submission) {
        let Some(to) = self.required_leader_transfer(drain) else { return };
        let command = ClusterCommand::TransferLeader { to, stays: None }.into();
        // The transfer is a separate action from the drain and is safe to repeat.
        let proposal = Submission { request: None, command, ..drain.clone() };
        match RT::timeout(LEADER_TRANSFER_TIMEOUT, self.leadership.transfer(proposal)).await {
            Ok(transferred) => {
                tracing::info!(?transferred, "leadership transfer before site drain finished")
            }
            Err(_) => {
                tracing::warn!("leadership transfer timed out; draining the leader's site anyway")
            }
        }
    }

    /// Returns the leadership transfer needed before draining the leader's site.
    ///
    /// Returns `None` if the command is not such a drain, or if this node can tell that it will be
    /// rejected.
    fn required_leader_transfer(&self, drain: &Submission) -> Option<LeaderChoice> {
        let Command::Site(
            SiteCommand::Drain { site: id, expected, .. }
            | SiteCommand::DrainOffDuty { site: id, expected, .. },
        ) = &drain.command
        else {
            return None;
        };
        let leader = self.leadership.leader()?;
        let view = self.state.view();
        let centre = view.centre();
        let is_at_site = |(node, site): (acd::ids::NodeId, _)| node.0 == leader && site == id;
        let site = centre.site(id)?;
        let is_elevated =
            |request| centre.check_elevation(&drain.principal, request, &drain.command).is_ok();
        let needed = roles::needed(&drain.command);
        let is_due = centre.nodes().any(is_at_site)
            && drain.request.as_ref().is_none_or(is_elevated)
            && centre.roles_of(&drain.principal).any_of(needed)
            && centre.limit_of(&drain.principal, needed).is_none()
            && expected.is_none_or(|expected| expected == site.revision)
            && !matches!(site.state, SiteState::Lost | SiteState::Draining | SiteState::Drained);
        is_due.then(|| LeaderChoice::NotSite(id.clone()))
    }
}
