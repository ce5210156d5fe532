//! Decides whether records of a period can still arrive from the other side of a partition.
//!
//! Islands merge their records late, with the original timestamps. A client that polls by time
//! would skip those records, so every read of an affected period is flagged `incomplete`. The
//! replicated state identifies the sites that may be in island mode. Probe responses from their
//! nodes give each island's start time, and reveal islands that started while the cluster had no
//! quorum to record the loss of a site.

use acd::Centre;
use acd::event::SiteState;
use acd::level;
use acd::limits::EVENT_AGE_MAX;
use acd::site::{NodeRole, Site};
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;

use super::ReadsService;
use crate::island::earliest_record_time;
use crate::peers::{MergeStatus, UNREACHABLE_TIMEOUT};

/// A node's last reported progress in merging its island mode data into the cluster.
#[derive(Clone, Copy)]
struct NodeMerge {
    status: MergeStatus,
    is_reachable: bool,
    /// Whether this replica has applied everything that the reporting node had applied, including
    /// its island merges.
    is_applied_here: bool,
}

/// Whether a site may hold an unmerged island, according to the replicated state.
#[derive(Clone, Copy, PartialEq, Eq)]
enum IslandRisk {
    /// Island mode is off, or the site is drained.
    Disabled,
    /// The site is in service, and starts an island if it is partitioned.
    Enabled,
    /// The site is lost, and may be running an island.
    Lost,
    /// The site was lost recently, and may still have an island to merge.
    Returned,
    /// The site is lost and runs no island, or an operator has given up its calls.
    WrittenOff,
}

impl IslandRisk {
    fn of(site: &Site, centre: &Centre) -> Self {
        match site.state {
            // An island can outlast `island_until`.
            SiteState::Lost if site.island_until.is_some() => Self::Lost,
            SiteState::Lost => Self::WrittenOff,
            _ if site.may_be_island(centre.now()) => Self::Returned,
            _ if centre.island_delay(site).is_some() && site.drain.is_none() => Self::Enabled,
            _ => Self::Disabled,
        }
    }
}

/// Returns the time from which a site may hold island mode records that are not yet merged into the
/// cluster. `nodes` holds the merge status of each of its nodes, or `None` for a node that has
/// never responded.
fn unmerged_since(risk: IslandRisk, nodes: &[Option<NodeMerge>]) -> Option<LogTime> {
    // The leader may not have declared the site lost yet.
    let is_unreachable = nodes.iter().all(|node| node.is_some_and(|node| !node.is_reachable));
    let since = nodes.iter().filter_map(|node| {
        let status = node.map(|node| node.status).unwrap_or_default();
        let is_reachable = node.is_some_and(|node| node.is_reachable);
        let is_confirmed = is_reachable
            && status.merged_until.is_some()
            && node.is_some_and(|node| node.is_applied_here);
        let may_hold_records = match risk {
            IslandRisk::Disabled => status.has_island,
            IslandRisk::Enabled => status.has_island || is_unreachable,
            IslandRisk::Lost => true,
            IslandRisk::Returned => status.has_island || !is_confirmed,
            IslandRisk::WrittenOff => status.has_island && is_reachable,
        };
        may_hold_records.then(|| status.merged_until.unwrap_or(LogTime(0)))
    });
    since.min()
}

/// Returns the earliest time to which a disconnected ingress may still backdate the end of one of
/// its contacts. Scans the live contacts.
fn unreported_since(centre: &Centre) -> Option<LogTime> {
    if centre.version() < level::EVENT_AGE || centre.is_replay() {
        return None;
    }
    let disconnected = centre.tables().contacts().filter(|it| centre.awaits_ingress(it));
    let earliest = disconnected.map(|contact| contact.entered_queue).min()?;
    Some(earliest.max(LogTime(centre.now().0.saturating_sub(EVENT_AGE_MAX.0))))
}

impl<RT: AsyncRuntime> ReadsService<RT> {
    /// Returns whether a disconnected ingress may still report hang-ups from before `end`.
    pub(crate) fn awaits_hang_ups_before(&self, end: LogTime) -> bool {
        self.hang_ups_awaited_since().is_some_and(|since| since < end)
    }

    /// Returns whether a disconnected connector may still report calls from before `end`.
    pub(crate) fn awaits_calls_before(&self, end: LogTime) -> bool {
        self.calls_awaited_since().is_some_and(|since| since < end)
    }

    /// Returns the earliest time for which a disconnected connector may still report a call.
    pub(crate) fn calls_awaited_since(&self) -> Option<LogTime> {
        let now = self.node.now();
        self.node.state().view().centre().connector_outage_since(now)
    }

    /// Returns the earliest time for which a disconnected ingress may still report a hang-up.
    pub(crate) fn hang_ups_awaited_since(&self) -> Option<LogTime> {
        unreported_since(self.node.state().view().centre())
    }

    /// Returns the time from which this node may lack records because of a partition, or `None` if
    /// its records are complete.
    ///
    /// Call this before reading the records, so that a merge in between cannot make a partial
    /// result look complete.
    pub(in crate::api) fn incomplete_since(&self) -> Option<LogTime> {
        let (node, info) = (&self.node, self.node.freshness());
        let own =
            self.islands.as_ref().map(|all| all.merge_status(node.state(), info.confirmed_at));
        let own = own.unwrap_or(MergeStatus { merged_until: info.confirmed_at, has_island: false });
        let view = node.state().view();
        let (centre, applied) = (view.centre(), view.applied().map_or(0, |id| id.index));
        if let Some(own) = centre.island() {
            return Some(earliest_record_time(&own.island));
        }
        let merge_of = |member: u64| {
            if member == node.number() {
                return Some(NodeMerge { status: own, is_reachable: true, is_applied_here: true });
            }
            let (status, index, age) = node.peer_probes().merge_status(member)?;
            let (is_reachable, is_applied_here) = (age < UNREACHABLE_TIMEOUT, index <= applied);
            Some(NodeMerge { status, is_reachable, is_applied_here })
        };
        let islands = centre.tables().sites().filter_map(|site| {
            let members = centre.nodes().filter(|(member, at)| {
                *at == site.id()
                    && centre.node(*member).is_some_and(|info| info.role != NodeRole::Witness)
            });
            let nodes: Vec<_> = members.map(|(member, _)| merge_of(member.0)).collect();
            unmerged_since(IslandRisk::of(site, centre), &nodes)
        });
        // Without a quorum, this node misses whatever the other nodes commit.
        let frozen = (!node.is_quorum_recent(info.age)).then(|| node.current_as_of(info, centre));
        islands.chain(frozen).min()
    }

    /// Returns whether this node may lack records from before `end` because of a partition.
    pub(in crate::api) fn is_incomplete_before(&self, end: LogTime) -> bool {
        self.incomplete_since().is_some_and(|since| since < end)
    }
}

#[cfg(test)]
mod tests {
    use super::IslandRisk::*;
    use super::*;

    const AT: Option<LogTime> = Some(LogTime(5_000));

    fn node(has_island: bool, is_reachable: bool) -> Option<NodeMerge> {
        let status = MergeStatus { merged_until: AT, has_island };
        Some(NodeMerge { status, is_reachable, is_applied_here: true })
    }

    #[test]
    fn lost_site_is_incomplete_from_its_last_answer() {
        assert_eq!(unmerged_since(Lost, &[node(false, false)]), AT);
        assert_eq!(unmerged_since(Lost, &[None]), Some(LogTime(0)), "the node never responded");
        assert_eq!(unmerged_since(Lost, &[]), None, "a witness has no island mode");
    }

    #[test]
    fn returned_site_is_incomplete_until_every_node_confirms_the_merge() {
        let merged = node(false, true);
        assert_eq!(unmerged_since(Returned, &[merged, merged]), None);
        let ahead = merged.map(|node| NodeMerge { is_applied_here: false, ..node });
        for other in [node(true, true), node(false, false), ahead] {
            assert_eq!(unmerged_since(Returned, &[merged, other]), AT);
        }
    }

    #[test]
    fn island_counts_even_if_the_site_was_never_declared_lost() {
        assert_eq!(unmerged_since(Enabled, &[node(true, true)]), AT);
        assert_eq!(unmerged_since(Enabled, &[node(false, false)]), AT);
        assert_eq!(unmerged_since(Enabled, &[node(false, false), node(false, true)]), None);
        assert_eq!(unmerged_since(Disabled, &[node(false, false)]), None);
    }

    #[test]
    fn written_off_site_counts_only_if_its_island_reappears() {
        assert_eq!(unmerged_since(WrittenOff, &[node(true, false)]), None);
        assert_eq!(unmerged_since(WrittenOff, &[node(true, true)]), AT);
    }
}
