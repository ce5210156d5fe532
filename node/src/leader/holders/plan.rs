//! Decides which nodes hold recordings.
//!
//! Every node with a `recordings_dir` is a holder. Default holders bring the number of sites with a
//! holder up to two. An unreachable holder keeps its place until it is removed, so an outage copies
//! nothing.

use std::collections::BTreeSet;

use acd::features::holders::HolderAssignment;
use acd::ids::{NodeId, SiteId};

use crate::holder_status::space_above_reserve;
use crate::peers::Vitals;

const HOLDER_SITES: usize = 2;

pub(super) struct MemberFacts {
    pub node: NodeId,
    pub site: SiteId,
    pub is_leaving: bool,
    pub is_witness: bool,
    /// Whether the node has been unreachable, or has lacked parts, for a minute.
    pub is_lagging: bool,
    pub assignment: Option<HolderAssignment>,
    /// `None` if the node is unreachable.
    pub vitals: Option<Vitals>,
}

impl MemberFacts {
    /// Returns the node's assignment after its latest report.
    fn reported_assignment(&self) -> Option<HolderAssignment> {
        let Some(Vitals { holder, .. }) = self.vitals else { return self.assignment };
        if !holder.is_holder {
            // A node that was just chosen has yet to start its holder.
            return self.assignment.filter(|it| !it.is_configured && !it.is_surplus);
        }
        let assignment = self.assignment.unwrap_or(self.new_assignment());
        Some(HolderAssignment { is_configured: holder.is_configured, ..assignment })
    }

    fn new_assignment(&self) -> HolderAssignment {
        let node = self.node;
        HolderAssignment { node, is_configured: false, is_surplus: false, is_behind: true }
    }

    /// Returns the node's rank as a default holder, lowest first, or `None` if it cannot be one. A
    /// witness is never added, and is replaced if possible.
    fn rank(&self, may_add: bool) -> Option<(bool, u8, bool)> {
        let is_eligible = self.vitals.map(|it| it.holder.is_eligible);
        let tenure = match self.reported_assignment() {
            _ if self.is_leaving || is_eligible == Some(false) => return None,
            Some(it) if it.is_configured => return None,
            Some(it) => u8::from(it.is_surplus) + u8::from(self.assignment != Some(it)),
            None if may_add && is_eligible.is_some() && !self.is_witness => 3,
            None => return None,
        };
        let disk = self.vitals.and_then(|it| it.disk).filter(|_| tenure > 0);
        Some((self.is_witness, tenure, disk.is_some_and(|it| space_above_reserve(it, true) == 0)))
    }
}

/// Returns the holders in the order of `members`. New default holders are chosen only if `may_add`.
pub(super) fn assign(members: &[MemberFacts], may_add: bool) -> Vec<HolderAssignment> {
    let is_configured = |it: &&MemberFacts| {
        !it.is_leaving && it.reported_assignment().is_some_and(|it| it.is_configured)
    };
    let mut sites: BTreeSet<_> = members.iter().filter(is_configured).map(|it| &it.site).collect();
    let mut ranked: Vec<_> =
        members.iter().filter_map(|it| Some((it.rank(may_add)?, it))).collect();
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked.retain(|(_, member)| sites.len() < HOLDER_SITES && sites.insert(&member.site));
    let assignments = members.iter().filter_map(|member| {
        let is_chosen = ranked.iter().any(|(_, chosen)| chosen.node == member.node);
        let new = is_chosen.then(|| member.new_assignment());
        let holder = member.reported_assignment().or(new)?;
        let is_surplus = !is_chosen && !holder.is_configured && !member.is_leaving;
        let is_current =
            member.vitals.is_some_and(|it| it.holder.is_compared && !it.lacks_recordings);
        let is_behind = is_surplus
            || member.is_leaving
            || member.is_lagging
            || (holder.is_behind && !is_current);
        Some(HolderAssignment { is_surplus, is_behind, ..holder })
    });
    assignments.collect()
}

#[cfg(test)]
mod tests {
    use proto::peer::v1::HolderReport;

    use super::*;
    use crate::environment::DiskSpace;

    struct Cluster(Vec<MemberFacts>);

    impl Cluster {
        fn at(sites: &[&str]) -> Self {
            let holder = HolderReport { is_eligible: true, ..HolderReport::default() };
            let members = sites.iter().zip(1..).map(|(site, node)| MemberFacts {
                node: NodeId(node),
                site: SiteId::new(site).unwrap(),
                is_leaving: false,
                is_witness: false,
                is_lagging: false,
                assignment: None,
                vitals: Some(Vitals { holder, ..Vitals::default() }),
            });
            Self(members.collect())
        }

        fn node(&mut self, node: usize) -> &mut MemberFacts {
            &mut self.0[node - 1]
        }

        fn vitals(&mut self, node: usize) -> &mut Vitals {
            self.node(node).vitals.as_mut().unwrap()
        }

        fn configure(&mut self, node: usize, is_configured: bool) {
            let holder = &mut self.vitals(node).holder;
            (holder.is_holder, holder.is_configured) = (is_configured, is_configured);
        }

        /// Applies the plan, and returns the remaining holders and the surplus ones.
        fn settle(&mut self) -> (Vec<u64>, Vec<u64>) {
            let holders = assign(&self.0, true);
            for member in &mut self.0 {
                member.assignment = holders.iter().find(|it| it.node == member.node).copied();
                if let Some(vitals) = &mut member.vitals {
                    vitals.holder.is_holder |= member.assignment.is_some();
                }
            }
            assert_eq!(assign(&self.0, true), holders, "the plan is stable");
            let staying = self.0.iter().filter(|it| !it.is_leaving).filter_map(|it| it.assignment);
            let with = |is_surplus| {
                staying
                    .clone()
                    .filter(|it| it.is_surplus == is_surplus)
                    .map(|it| it.node.0)
                    .collect()
            };
            (with(false), with(true))
        }
    }

    #[test]
    fn two_sites_get_a_holder_once_calls_are_recorded() {
        let mut cluster = Cluster::at(&["kyiv", "kyiv", "lviv", "dnipro"]);
        assert!(assign(&cluster.0, false).is_empty());
        assert_eq!(cluster.settle().0, [1, 3]);
        assert_eq!(Cluster::at(&["kyiv", "kyiv"]).settle().0, [1]);
    }

    #[test]
    fn witnesses_and_unsuitable_nodes_are_passed_over() {
        let mut cluster = Cluster::at(&["a", "b", "c", "d", "e", "f"]);
        cluster.node(1).is_witness = true;
        cluster.node(2).vitals = None;
        cluster.vitals(3).holder.is_eligible = false;
        cluster.vitals(4).disk = Some(DiskSpace { free: 15, size: 100 });
        assert_eq!(cluster.settle().0, [5, 6]);
        cluster.node(5).is_witness = true;
        assert_eq!(cluster.settle(), (vec![4, 6], vec![5]));
    }

    #[test]
    fn holder_is_replaced_when_it_is_removed_and_not_before() {
        let mut cluster = Cluster::at(&["kyiv", "lviv", "dnipro"]);
        cluster.settle();
        cluster.node(1).vitals = None;
        cluster.vitals(2).disk = Some(DiskSpace { free: 0, size: 100 });
        assert_eq!(cluster.settle().0, [1, 2]);
        cluster.node(1).is_leaving = true;
        assert_eq!(cluster.settle(), (vec![2, 3], vec![]));
        assert!(cluster.node(1).assignment.is_some(), "the removal may have to wait");
    }

    #[test]
    fn configured_holders_count_and_displace_default_ones() {
        let mut cluster = Cluster::at(&["kyiv", "lviv", "dnipro"]);
        cluster.configure(3, true);
        assert_eq!(cluster.settle().0, [1, 3]);
        cluster.configure(2, true);
        assert_eq!(cluster.settle(), (vec![2, 3], vec![1]));
        cluster.vitals(1).holder.is_holder = false;
        assert_eq!(cluster.settle(), (vec![2, 3], vec![]));
        cluster.configure(3, false);
        assert_eq!(cluster.settle(), (vec![1, 2], vec![]));
    }

    #[test]
    fn node_that_brings_parts_hands_them_over() {
        let mut cluster = Cluster::at(&["kyiv", "lviv", "dnipro"]);
        cluster.node(1).vitals = None;
        assert_eq!(cluster.settle().0, [2, 3]);
        cluster.node(1).vitals = Some(*cluster.vitals(2));
        assert_eq!(cluster.settle(), (vec![2, 3], vec![1]));
    }

    #[test]
    fn holder_is_behind_until_it_has_compared_and_copied() {
        let mut cluster = Cluster::at(&["kyiv"]);
        let mut is_behind = |is_compared, lacks_parts, is_lagging| {
            cluster.vitals(1).holder.is_compared = is_compared;
            cluster.vitals(1).lacks_recordings = lacks_parts;
            cluster.node(1).is_lagging = is_lagging;
            cluster.settle();
            cluster.node(1).assignment.unwrap().is_behind
        };
        assert!(is_behind(false, false, false) && is_behind(true, true, false));
        assert!(!is_behind(true, false, false));
        assert!(!is_behind(false, true, false), "a restart or a part in transit changes nothing");
        assert!(is_behind(true, true, true) && is_behind(false, false, false));
    }
}
