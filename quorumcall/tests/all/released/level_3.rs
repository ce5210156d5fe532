//! The data of release 5d74c742 (feature level 3).
//!
//! The cluster has full contact histories, phones, teams, limits, breaks, dispositions, an IdP, API
//! keys, an invitation, a webhook, a completed drill and an erased customer. `lines-5d74c742`
//! excludes state that expires, such as an agent's move. [`super::http`] tests its gateway.

use super::cli_output::{assert_compatible, compare_lines};
use super::cluster::ReleasedCluster;
use super::environment::{AFTER_LEVEL_4, run_at};

#[test]
fn data_opens_with_same_state_and_output() {
    run_at(AFTER_LEVEL_4, || {
        let cluster = ReleasedCluster::unpack("5d74c742").check_and_start();
        assert_compatible(&compare_lines(&cluster, 3, "lines-5d74c742"));
    });
}
