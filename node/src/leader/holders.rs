//! The leader's management of the recording store: it lists the holders in the state, chooses
//! default holders, and keeps a node that may have the last copy of recordings in the cluster.

mod plan;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use acd::features::holders::{HolderAssignment, HolderCommand};
use acd::site::NodeRole;
use acd::{Centre, ids, level};
use openraft_rt::AsyncRuntime;

use self::plan::{MemberFacts, assign};
use super::tasks::LeaderTasks;
use crate::peers::{PeerProbes, Vitals};
use crate::raft::NodeId;
use crate::submit::Answer;

/// The age of a probe response from which a node counts as unreachable.
const REPORT_AGE_MAX: Duration = Duration::from_secs(5);
/// The checks, one a second, for which a new leader waits for all members' reports before it adds a
/// default holder. An unreachable member may have a `recordings_dir`.
const DISCOVERY_CHECKS: u64 = 10;
/// The consecutive checks at which a holder may be unreachable or lack parts before it is behind.
const LAG_CHECKS_MAX: u64 = 60;

/// Each node's latest vitals, and whether the node is reachable.
pub(crate) struct HolderReports(BTreeMap<NodeId, (Vitals, bool)>);

impl HolderReports {
    pub fn new(probes: &PeerProbes, own: NodeId, own_vitals: Vitals) -> Self {
        let peers = probes.aged_readings().into_iter();
        let peers = peers.map(|(node, (it, age))| (node, (it.vitals, age < REPORT_AGE_MAX)));
        Self(peers.chain([(own, (own_vitals, true))]).collect())
    }

    /// Returns the vitals of a reachable node.
    pub fn get(&self, node: NodeId) -> Option<&Vitals> {
        self.0.get(&node).filter(|(_, is_reachable)| *is_reachable).map(|(vitals, _)| vitals)
    }

    /// Returns whether a leaving or unreachable `node` may have recordings that no remaining holder
    /// has. A reachable node verifies that itself.
    pub fn may_have_last_copy(&self, centre: &Centre, node: NodeId) -> bool {
        if let Some(Vitals { holder, .. }) = self.get(node) {
            return holder.is_holder && !holder.is_handed_over;
        }
        let is_copy = |other: &HolderAssignment| {
            let vitals = self.get(other.node.0).filter(|_| !other.is_behind);
            vitals.is_some_and(|it| it.holder.is_holder && !it.lacks_recordings)
        };
        let is_holder = centre.recording_holder(ids::NodeId(node)).is_some()
            || self.0.get(&node).is_some_and(|(vitals, _)| vitals.holder.is_holder);
        is_holder && !centre.remaining_holders().any(is_copy)
    }

    /// Returns the leaving nodes whose removal waits for their recordings.
    pub fn awaited_nodes(&self, centre: &Centre) -> BTreeSet<NodeId> {
        let leaving = centre.members().map(|(node, _)| node).filter(|node| node.leaving);
        let awaited = leaving.filter(|node| {
            centre.version() >= level::DEFAULT_HOLDERS
                && !centre.are_recordings_abandoned(node.id)
                && self.may_have_last_copy(centre, node.id.0)
        });
        awaited.map(|node| node.id.0).collect()
    }
}

/// What this leader has observed of the holders since it last gained a quorum.
#[derive(Default)]
pub(super) struct HolderMonitor {
    checks: u64,
    /// For each member that is unreachable or lacks parts, the check at which the leader noticed.
    lagging_since: BTreeMap<NodeId, u64>,
}

impl HolderMonitor {
    /// Returns the holders that the state should list, if it lists others.
    fn check(&mut self, centre: &Centre, reports: &HolderReports) -> Option<Vec<HolderAssignment>> {
        if centre.version() < level::DEFAULT_HOLDERS || centre.island().is_some() {
            return None;
        }
        self.checks += 1;
        let earlier = std::mem::take(&mut self.lagging_since);
        let mut members = Vec::new();
        for (node, site) in centre.members() {
            let vitals = reports.get(node.id.0).copied();
            let since = earlier.get(&node.id.0).copied().unwrap_or(self.checks);
            let since = vitals.is_none_or(|it| it.lacks_recordings).then_some(since);
            self.lagging_since.extend(since.map(|since| (node.id.0, since)));
            members.push(MemberFacts {
                node: node.id,
                site: site.clone(),
                is_leaving: node.leaving,
                is_witness: node.role == NodeRole::Witness,
                is_lagging: since.is_some_and(|since| self.checks - since >= LAG_CHECKS_MAX),
                assignment: centre.recording_holder(node.id).copied(),
                vitals,
            });
        }
        let has_parts = reports.0.values().any(|(it, _)| it.recording_parts > Some(0));
        let is_known =
            self.checks > DISCOVERY_CHECKS || members.iter().all(|it| it.vitals.is_some());
        let holders = assign(&members, is_known && (has_parts || centre.records_calls()));
        (!holders.iter().eq(centre.recording_holders())).then_some(holders)
    }
}

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    pub(super) fn holder_reports(&self) -> HolderReports {
        HolderReports::new(&self.peer_probes, self.node, self.vitals.read::<RT>())
    }

    /// Brings the state's list of holders up to date. Called once a second.
    pub(super) async fn assign_holders(&self, monitor: &mut HolderMonitor) {
        let reports = self.holder_reports();
        let changed = monitor.check(self.state.view().centre(), &reports);
        let Some(holders) = changed else { return };
        match self.submit_as_leader(HolderCommand::Assign { holders: holders.clone() }).await {
            Answer::Committed { .. } => tracing::info!(?holders, "assigned the recording holders"),
            answer => tracing::warn!(?answer, "failed to assign the recording holders; will retry"),
        }
    }
}

#[cfg(test)]
mod tests {
    use acd::command::{ClusterCommand, Command, SiteCommand, Submission};
    use acd::ids::{PrincipalId, SiteId};
    use acd::text::Label;
    use acd::time::LogTime;
    use proto::peer::v1::HolderReport;

    use super::*;

    /// A centre whose nodes 1 and 2 have a `recordings_dir`.
    struct Fixture {
        centre: Centre,
        index: u64,
        reports: HolderReports,
        monitor: HolderMonitor,
    }

    impl Fixture {
        fn at_level(level: u32) -> Self {
            let (is_holder, is_configured, is_compared) = (true, true, true);
            let holder =
                HolderReport { is_holder, is_configured, is_compared, ..Default::default() };
            let report = (Vitals { holder, ..Vitals::default() }, true);
            let reports = HolderReports([(1, report), (2, report)].into());
            let mut fixture =
                Self { centre: Centre::new(), index: 0, reports, monitor: Default::default() };
            let (site, admin) = (SiteId::new("kyiv").unwrap(), PrincipalId::new("olena").unwrap());
            let (cluster, rules) = (Label::new("test").unwrap(), Some(level));
            let init =
                ClusterCommand::Init { cluster, site: site.clone(), admin, replay: false, rules };
            fixture.apply("olena", init);
            fixture.apply("olena", SiteCommand::AddNode { site });
            fixture.check(1);
            fixture
        }

        fn apply(&mut self, who: &str, command: impl Into<Command>) {
            let submission = Submission::new(PrincipalId::new(who).unwrap(), command.into());
            self.index += 1;
            self.centre.apply(self.index, LogTime(1), submission, &mut Vec::new()).unwrap();
        }

        fn check(&mut self, count: u64) {
            for _ in 0..count {
                if let Some(holders) = self.monitor.check(&self.centre, &self.reports) {
                    self.apply("node-1", HolderCommand::Assign { holders });
                }
            }
        }

        fn retire_second(&mut self) {
            let node = ids::NodeId(2);
            self.apply("olena", SiteCommand::RetireNode { node, fewer: true, expected: None });
        }

        fn vitals(&mut self, node: NodeId) -> &mut Vitals {
            &mut self.reports.0.get_mut(&node).unwrap().0
        }

        fn waits(&self) -> bool {
            self.reports.awaited_nodes(&self.centre).contains(&2)
        }
    }

    #[test]
    fn reachable_holder_stays_until_its_handover() {
        for level in [level::DEFAULT_HOLDERS - 1, level::DEFAULT_HOLDERS] {
            let mut fixture = Fixture::at_level(level);
            fixture.retire_second();
            assert_eq!(fixture.waits(), level == level::DEFAULT_HOLDERS);
            fixture.vitals(2).holder.is_handed_over = true;
            assert!(!fixture.waits());
        }
    }

    #[test]
    fn lost_holder_stays_unless_another_kept_up_with_it() {
        for (lag, waits) in [(LAG_CHECKS_MAX, false), (LAG_CHECKS_MAX + 1, true)] {
            let mut fixture = Fixture::at_level(level::DEFAULT_HOLDERS);
            fixture.vitals(1).lacks_recordings = true;
            fixture.check(lag);
            // After its restart, node 1 knows neither what it lacks nor what node 2 was.
            fixture.reports.0.remove(&2);
            (fixture.vitals(1).lacks_recordings, fixture.vitals(1).holder.is_compared) =
                (false, false);
            fixture.monitor = HolderMonitor::default();
            fixture.retire_second();
            fixture.check(1);
            assert_eq!(fixture.waits(), waits);
            fixture.apply("olena", HolderCommand::Abandon { node: ids::NodeId(2) });
            assert!(!fixture.waits());
        }
    }
}
