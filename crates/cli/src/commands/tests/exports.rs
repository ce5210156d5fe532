//! Exported reports. The system tests check their contents with third-party readers.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use proto::api::v1 as api;
use test_node::TestNode;

use crate::testing::RunCli;

#[test]
fn exported_file_is_not_world_readable() {
    let node = TestNode::start();
    let cluster = api::ClusterStatus { time_zone: "Europe/Kyiv".into(), ..Default::default() };
    node.state().canned.cluster = Some(cluster);
    let file = node.write_file("other.csv", "").with_file_name("contacts.csv");
    node.run(&["report", "contacts", "--file", &file.display().to_string()]).assert_ok();
    let mode = fs::metadata(&file).expect("the file was written").permissions().mode();
    assert_eq!(mode & 0o607, 0o600, "{mode:o}");
}
