//! Finalises a rolling upgrade by raising the feature level.
//!
//! ```text
//! operator ─▶ any node ─▶ leader: does every member support the next level?
//!                           │ no:  reject, naming the members that do not
//!                           └ yes: write RaiseVersion to the log
//! ```
//!
//! Every member reports its supported level once a second. This is not replicated state, so the
//! leader checks it before writing. Rejections are not audited, because older releases would
//! mistake any such entry for the upgrade itself.
//!
//! A node that restarts with an older release at that moment is safe: rather than apply unsupported
//! entries, it stops and reports the release that it needs.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::Duration;

use acd::codec::encode_submission;
use acd::command::{ClusterCommand, Command, Submission};
use acd::rejection::Rejection;
use acd::rules::{SupportedLevel, Upgrade, upgrade};
use openraft_rt::AsyncRuntime;
use proto::peer::v1::RaiseVersionRequest;

use super::Leadership;
use crate::peers::SoftwareVersion;
use crate::raft::NodeId;
use crate::rpc::RpcError;
use crate::submit::{Answer, COMMAND_DEADLINE, response_from_wire};

/// Maximum age of a member's software version report. After three missed polls, the member could be
/// running any release.
const REPORT_AGE_MAX: Duration = Duration::from_secs(3);

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberRelease {
    pub site: String,
    /// The member's last reported software version and the report's age, or `None` if it has never
    /// responded.
    pub last_report: Option<(SoftwareVersion, Duration)>,
}

impl MemberRelease {
    fn max_feature_level(&self) -> Option<u32> {
        let (program, age) = self.last_report.as_ref()?;
        (*age <= REPORT_AGE_MAX).then_some(program.feature_level)
    }

    fn describe(&self, node: NodeId) -> String {
        let mut message = format!("node {node} ({})", self.site);
        // Writing to a string cannot fail.
        let _ = match &self.last_report {
            None => write!(message, " was not heard of yet"),
            Some((_, age)) if *age > REPORT_AGE_MAX => {
                write!(message, " was not heard of for {} s", age.as_secs())
            }
            Some((SoftwareVersion { feature_level, version }, _)) if version.is_empty() => {
                write!(message, " knows version {feature_level}")
            }
            Some((SoftwareVersion { feature_level, version }, _)) => {
                write!(message, " runs {version}, which knows version {feature_level}")
            }
        };
        message
    }
}

/// Returns why the feature level cannot be raised from `current` to `target`, or `None` if it can
/// or the state machine will reject the command itself.
fn upgrade_obstacle(
    current: u32,
    target: u32,
    members: &BTreeMap<NodeId, MemberRelease>,
) -> Option<Rejection> {
    let listed: Vec<_> = members
        .iter()
        .map(|(node, member)| SupportedLevel {
            node: acd::ids::NodeId(*node),
            rules: member.max_feature_level(),
        })
        .collect();
    let next = current.saturating_add(1);
    if target > next {
        // Reject this here: by the time the command is applied, `to` might be the next level even
        // though no member supports it.
        return Some(Rejection::WrongVersion { now: current, next, to: target });
    }
    if target < next {
        // A stale plan or a retry.
        return None;
    }
    let why = match upgrade(current, &listed) {
        Upgrade::Ready { .. } => return None,
        Upgrade::None => format!("no node supports feature level {target}"),
        Upgrade::Waits { waits_for, .. } => {
            let message = waits_for.iter().filter_map(|knows| {
                let node = knows.node.0;
                Some(members.get(&node)?.describe(node))
            });
            let message: Vec<_> = message.collect();
            format!("version {target} of the rules waits for: {}", message.join("; "))
        }
    };
    Some(Rejection::UpgradeWaits { why: why.into() })
}

impl<RT: AsyncRuntime> Leadership<RT> {
    /// Returns the software version of every member known to Raft or the state.
    pub fn member_releases(&self) -> BTreeMap<NodeId, MemberRelease> {
        let mut members: BTreeMap<NodeId, String> = {
            let view = self.state.view();
            let listed = view.centre().members();
            listed.map(|(node, site)| (node.id.0, site.to_string())).collect()
        };
        members.extend(self.directory.all().into_iter().map(|(node, member)| (node, member.site)));
        let mut reports = self.peer_probes.software_versions();
        reports
            .insert(self.node, (SoftwareVersion::current(self.max_feature_level), Duration::ZERO));
        let program =
            |(node, site)| (node, MemberRelease { site, last_report: reports.remove(&node) });
        members.into_iter().map(program).collect()
    }

    /// Raises the feature level, forwarding to the leader if necessary. Takes at most
    /// [`COMMAND_DEADLINE`].
    ///
    /// Rejected with [`Rejection::UpgradeWaits`] unless every member supports the new level.
    pub async fn raise_feature_level(&self, submission: Submission) -> Answer {
        let raised = RT::timeout(COMMAND_DEADLINE, async {
            match self.raft.as_leader() {
                Ok(_) => self.raise_level_as_leader(submission).await,
                Err(redirect) => self.forward_level_raise(redirect.leader_id, &submission).await,
            }
        });
        raised.await.unwrap_or_else(|_| Answer::unknown("no response before the timeout"))
    }

    async fn forward_level_raise(&self, leader: Option<NodeId>, wish: &Submission) -> Answer {
        let member = leader.and_then(|leader| Some((leader, self.directory.get(leader)?)));
        let Some((leader, member)) = member else {
            return Answer::unavailable("no leader is currently known", leader);
        };
        let submission = encode_submission(wish).into();
        let mut peer = self.peers.urgent_client(leader, &member);
        match peer.raise_version(RaiseVersionRequest { submission }).await {
            Ok(response) => response_from_wire(Some(response.into_inner())),
            Err(status) => {
                let message =
                    format!("the connection to the leader was lost: {}", status.message());
                // If the connection failed, nothing was sent.
                match RpcError::of(&status) {
                    Some(RpcError::Connect { .. }) => Answer::unavailable(&message, Some(leader)),
                    _ => Answer::unknown(&message),
                }
            }
        }
    }

    pub async fn raise_level_as_leader(&self, submission: Submission) -> Answer {
        let Command::Cluster(ClusterCommand::RaiseVersion { to }) = submission.command else {
            return Answer::rejected_locally(
                "malformed",
                "not a command to raise the feature level",
            );
        };
        // Entries of earlier terms are known to be applied once an entry of this term is.
        let Some(now) = self.with_policy_input(|input| input.centre.version()) else {
            let leader = self.leader().filter(|leader| *leader != self.node);
            let message =
                "this node is not the leader, or was only just elected; try again shortly";
            return Answer::unavailable(message, leader);
        };
        if let Some(why) = upgrade_obstacle(now, to, &self.member_releases()) {
            tracing::warn!(now, to, ?why, by = %submission.principal, "upgrade finalisation rejected");
            return Answer::refused(0, &why);
        }
        let answer = self.router.call_local(&submission).await;
        if let Answer::Committed { index, .. } = &answer {
            tracing::info!(index, to, by = %submission.principal, "feature level raised");
        }
        answer
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(site: &str, feature_level: u32, version: &str, age: u64) -> MemberRelease {
        let program = SoftwareVersion { feature_level, version: version.into() };
        MemberRelease { site: site.into(), last_report: Some((program, Duration::from_secs(age))) }
    }

    #[test]
    fn upgrade_waits_for_members_that_may_be_outdated() {
        let mut members = BTreeMap::from([
            (1, member("kyiv", 2, "0.2.0", 0)),
            (2, member("lviv", 1, "", 1)),
            (3, member("dnipro", 2, "0.2.0", 12)),
            (4, MemberRelease { site: "odesa".into(), last_report: None }),
            (5, member("lviv", 1, "0.1.9", 1)),
        ]);
        let expected = "version 2 of the rules waits for: node 2 (lviv) knows version 1; node 3 \
                        (dnipro) was not heard of for 12 s; node 4 (odesa) was not heard of yet; \
                        node 5 (lviv) runs 0.1.9, which knows version 1";
        let waits = |why: &str| Some(Rejection::UpgradeWaits { why: why.into() });
        assert_eq!(upgrade_obstacle(1, 2, &members), waits(expected));
        members.retain(|node, _| *node == 1);
        assert_eq!(upgrade_obstacle(1, 2, &members), None);
        let none = "no node supports feature level 3";
        assert_eq!(upgrade_obstacle(2, 3, &members), waits(none));
        assert_eq!(
            upgrade_obstacle(2, 2, &members),
            None,
            "the state shows the upgrade as complete"
        );
        let too_high = Rejection::WrongVersion { now: 1, next: 2, to: 9 };
        assert_eq!(
            upgrade_obstacle(1, 9, &members),
            Some(too_high),
            "the command never reaches the log"
        );
    }
}
