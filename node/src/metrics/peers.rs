//! Peer and clock metrics, as seen by this node.

use std::collections::BTreeSet;
use std::fmt;

use acd::site::Site;
use openraft_rt::watch::WatchReceiver;

use super::page::Page;
use crate::peers::{Reading, RollbackState};
use crate::raft::NodeId;
use crate::{Node, TokioRuntime};

pub(super) fn write(page: &mut Page<'_>, node: &Node<TokioRuntime>) -> fmt::Result {
    let members: Vec<_> = {
        let metrics = node.raft().metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.membership().nodes().map(|(member, _)| *member).collect()
    };
    let readings = node.neighbours().readings();
    page.gauges(
        "quorumcall_peer_up",
        "1 if the member answered when it was asked last; members ask each other every \
         second.",
        |out| {
            for member in members.iter().filter(|member| **member != node.number()) {
                let is_up = u32::from(readings.contains_key(member));
                out.put([("peer", &member.to_string())], is_up)?;
            }
            Ok(())
        },
    )?;
    let off = drained_offline_members(node);
    page.gauges(
        "quorumcall_peer_off_as_planned",
        "1 if the member is at a site that was drained and then switched off.",
        |out| {
            for member in members.iter().filter(|member| **member != node.number()) {
                out.put([("peer", &member.to_string())], u32::from(off.contains(member)))?;
            }
            Ok(())
        },
    )?;
    let mut each = |name, help, value: fn(&Reading) -> f64| {
        page.gauges(name, help, |out| {
            for (peer, reading) in &readings {
                out.put([("peer", &peer.to_string())], value(reading))?;
            }
            Ok(())
        })
    };
    each(
        "quorumcall_peer_clock_offset_seconds",
        "Wall clock of the peer less that of this node, with half of the round trip \
         taken off.",
        |reading| reading.clock_offset_ms as f64 / 1_000.0,
    )?;
    each("quorumcall_peer_round_trip_seconds", "Round trip to the peer.", |reading| {
        reading.round_trip.as_secs_f64()
    })?;
    each(
        "quorumcall_peer_lacks_log",
        "1 if the disk of the peer went back, and the peer has not caught up yet with what it had \
         acknowledged. It counts as lost until then.",
        |reading| {
            f64::from(u8::from(reading.vitals.went_back == Some(RollbackState::MissingEntries)))
        },
    )?;
    page.gauges("quorumcall_peer_applied_index", "Last entry that the peer has applied.", |out| {
        for (peer, reading) in &readings {
            out.put([("peer", &peer.to_string())], reading.applied)?;
        }
        Ok(())
    })?;
    page.gauge(
        "quorumcall_clock_error_seconds",
        "Wall clock of this node less the median of all. Beyond 0.5 s, either way, the \
         node does not lead. No sample if fewer than two peers answer.",
        node.neighbours().clock_error_ms().map(|error| error as f64 / 1_000.0),
    )?;
    let replay = node.state().view().centre().is_replay();
    page.gauge(
        "quorumcall_log_time_offset_seconds",
        "Log time, as this node knows it, less its wall clock; no sample where clients \
         own log time.",
        (!replay).then(|| log_time_offset_s(node)),
    )
}

/// Returns the members at sites that were drained and then shut down.
fn drained_offline_members(node: &Node<TokioRuntime>) -> BTreeSet<NodeId> {
    let view = node.state().view();
    let centre = view.centre();
    let off =
        centre.members().filter(|(_, site)| centre.site(site).is_some_and(Site::is_off_as_planned));
    off.map(|(member, _)| member.id.0).collect()
}

fn log_time_offset_s(node: &Node<TokioRuntime>) -> f64 {
    let (log, wall) = (node.now().0, node.wall_ms());
    (i128::from(log) - i128::from(wall)) as f64 / 1_000.0
}
