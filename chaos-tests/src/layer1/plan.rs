//! The plan of a seed: sites, timing profile and faults.

use std::collections::BTreeMap;
use std::time::Duration;

use node::config::Profile;

use super::Mode;
use crate::mutation::Mutation;
use crate::sim::faults::{AtAppend, Fault, Planned, counts, plan, plan_disk_back};

/// Sites of the nodes. Every fourth seed uses all five, the others the first three.
const SITES: [&str; 5] = ["kyiv", "lviv", "dnipro", "kyiv", "lviv"];
/// Duration of the fault phase.
pub(super) const FAULTS: Duration = Duration::from_secs(40);

/// Returns the metro profile for even seeds and the city profile for odd ones.
pub(super) fn profile(seed: u64) -> Profile {
    if seed.is_multiple_of(2) { Profile::Metro } else { Profile::City }
}

/// Returns the faults for a run.
pub(super) fn faults(
    seed: u64,
    mode: Mode,
    mutation: Option<Mutation>,
    busy: Duration,
    nodes: &[u64],
) -> Vec<Planned> {
    if mutation.is_some_and(Mutation::needs_a_cut_of_all) {
        return lost_disks(nodes);
    }
    let mut faults = plan(seed, busy, nodes);
    // A disk rollback excludes all other faults, and the injected bugs are detected without it.
    // With membership changes, more nodes are missing than the fault plan accounts for.
    if mutation.is_none() && mode == Mode::Founders {
        faults.extend(plan_disk_back(seed, busy, nodes));
    }
    faults
}

/// Plans a disk rollback on one node, which loses nothing because its peers have the data, followed
/// by cluster-wide power cuts, which lose everything not yet synced.
fn lost_disks(nodes: &[u64]) -> Vec<Planned> {
    let fault = Fault::DiskBack { node: nodes[0] };
    let back = Planned { at: Duration::ZERO, lasts: Duration::from_millis(500), fault };
    let cut = |at| {
        let at_append = Some(AtAppend { nth: 20, fsync: Duration::from_millis(300) });
        let fault = Fault::PowerCut { nodes: nodes.to_vec(), at_append };
        Planned { at: Duration::from_secs(at), lasts: Duration::from_secs(1), fault }
    };
    [back].into_iter().chain([8, 16, 24].map(cut)).collect()
}

/// Returns the number of planned faults by name, for a run without membership changes.
pub fn planned(seed: u64) -> BTreeMap<&'static str, usize> {
    let nodes: Vec<u64> = (1..).take(founders(seed).len()).collect();
    counts(&plan(seed, FAULTS, &nodes))
}

/// Returns the sites of a seed's initial nodes.
pub(super) fn founders(seed: u64) -> &'static [&'static str] {
    if seed % 4 == 3 { &SITES } else { &SITES[..3] }
}
