//! The replicated list of the recordings' holders.

use acd::command::SiteCommand;
use acd::features::holders::{HolderAssignment, HolderCommand};
use acd::ids::NodeId;
use acd::level::DEFAULT_HOLDERS;

use crate::scene::*;
use crate::state_machine::snapshots::restored;

fn assign(nodes: &[u64]) -> HolderCommand {
    let (is_configured, is_surplus, is_behind) = (false, false, false);
    let holder =
        |node: &u64| HolderAssignment { node: NodeId(*node), is_configured, is_surplus, is_behind };
    HolderCommand::Assign { holders: nodes.iter().map(holder).collect() }
}

#[test]
fn holders_are_members_from_their_feature_level() {
    let mut old = Scene::at_level(DEFAULT_HOLDERS - 1);
    assert_eq!(old.refused("node-1", assign(&[1])).code(), "needs-upgrade");
    let mut s = Scene::new();
    assert!(s.try_as("node-1", assign(&[1, 9])).is_err());
    assert_eq!(s.centre.recording_holders().count(), 0);
}

#[test]
fn abandonment_lasts_only_as_long_as_the_removal() {
    let (mut s, node) = (Scene::new(), NodeId(3));
    s.apply_ok("node-1", assign(&[1, 3]));
    assert_eq!(s.refused("olena", HolderCommand::Abandon { node }).code(), "node-stays");
    s.retire(node);
    s.apply_ok("olena", HolderCommand::Abandon { node });
    assert!(s.centre.is_departing_holder(node) && s.centre.remaining_holders().count() == 1);
    assert!(restored(&s.centre).are_recordings_abandoned(node));

    s.apply_ok("olena", SiteCommand::KeepNode { node, expected: None });
    s.retire(node);
    assert!(!s.centre.are_recordings_abandoned(node));
    s.apply_ok("olena", HolderCommand::Abandon { node });
    s.apply_ok("node-1", SiteCommand::RemoveNode { node });
    assert!(s.centre.recording_holder(node).is_none() && !s.centre.are_recordings_abandoned(node));
}
