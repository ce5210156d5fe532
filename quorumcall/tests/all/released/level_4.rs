//! The data of release 092e8bd4 (feature level 4).
//!
//! The cluster adds a numbering plan, queue and agent options, a wallboard key, an audit chain, an
//! acknowledged alarm and a merged island to the data of level 3.

use super::cli_output::{assert_compatible, compare_lines};
use super::cluster::ReleasedCluster;
use super::environment::{AFTER_LEVEL_4, run_at};

#[test]
fn data_opens_with_same_state_and_output() {
    run_at(AFTER_LEVEL_4, || {
        let cluster = ReleasedCluster::unpack("092e8bd4").check_and_start();
        assert_compatible(&compare_lines(&cluster, 4, "lines-092e8bd4"));
    });
}
