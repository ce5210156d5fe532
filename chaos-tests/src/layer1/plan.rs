//! The plan of a seed: sites, timing profile and faults.

use std::collections::BTreeMap;
use std::time::Duration;

use node::config::Profile;

use super::Mode;
use crate::mutation::Mutation;
use crate::sim::faults::{
    CrashPoint, Fault, PlannedFault, count_by_name, plan, plan_disk_rollback,
};

/// The site of each simulated node. Every fourth seed uses all five nodes; other seeds use the
/// first three.
const SITES: [&str; 5] = ["kyiv", "lviv", "dnipro", "kyiv", "lviv"];
/// Duration of the phase of a run in which faults are injected.
pub(super) const FAULT_PHASE: Duration = Duration::from_secs(40);

/// Returns the nodes' timing profile: `Metro` for even seeds and `City` for odd ones.
pub(super) fn profile(seed: u64) -> Profile {
    if seed.is_multiple_of(2) { Profile::Metro } else { Profile::City }
}

/// Plans the faults to inject during a run.
pub(super) fn plan_faults(
    seed: u64,
    mode: Mode,
    mutation: Option<Mutation>,
    fault_phase: Duration,
    nodes: &[u64],
) -> Vec<PlannedFault> {
    if mutation.is_some_and(Mutation::needs_full_power_cut) {
        return plan_disk_loss(nodes);
    }
    let mut faults = plan(seed, fault_phase, nodes);
    // A disk rollback excludes all other faults, and the injected bugs are detected without it.
    // With membership changes, more nodes are missing than the fault plan accounts for.
    if mutation.is_none() && mode == Mode::StaticMembership {
        faults.extend(plan_disk_rollback(seed, fault_phase, nodes));
    }
    faults
}

/// Plans a disk rollback on one node, which loses nothing because its peers have the data, followed
/// by cluster-wide power cuts, which lose everything not yet synced.
fn plan_disk_loss(nodes: &[u64]) -> Vec<PlannedFault> {
    let fault = Fault::DiskRollback { node: nodes[0] };
    let back = PlannedFault { start: Duration::ZERO, duration: Duration::from_millis(500), fault };
    let cut = |at| {
        let at_append = Some(CrashPoint { nth: 20, fsync: Duration::from_millis(300) });
        let fault = Fault::PowerCut { nodes: nodes.to_vec(), at_append };
        PlannedFault { start: Duration::from_secs(at), duration: Duration::from_secs(1), fault }
    };
    [back].into_iter().chain([8, 16, 24].map(cut)).collect()
}

/// Returns the number of planned faults by name, for a run without membership changes.
pub fn planned_fault_counts(seed: u64) -> BTreeMap<&'static str, usize> {
    let nodes: Vec<u64> = (1..).take(initial_sites(seed).len()).collect();
    count_by_name(&plan(seed, FAULT_PHASE, &nodes))
}

/// Returns the sites of a seed's initial nodes.
pub(super) fn initial_sites(seed: u64) -> &'static [&'static str] {
    if seed % 4 == 3 { &SITES } else { &SITES[..3] }
}
