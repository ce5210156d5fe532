//! `quorumcall node wait`: waits between two restarts of a rolling upgrade.
//!
//! Replication lag is rarely zero under load, so the command instead records the commit index when
//! it starts, and waits for a fresh report that the node has applied it. The same must hold for
//! enough voters that one more can stop.
//!
//! Catching up is not enough. The quorum is safe only once pending promotions and demotions are
//! done, and callers only once the restarted node's site is back in service.

use std::thread::sleep;
use std::time::{Duration, Instant};

use clap::parser::ValueSource;
use clap::{ArgMatches, Args, Command, FromArgMatches};
use i18n::{localise_static, tr};

use super::unknown_node;
use crate::failure::{ErrorCode, Failure};
use crate::options::{Options, ReadArgs};
use crate::status::{NodeRow, SiteRow, StatusReport, format_node};
use crate::terminal::Terminal;

/// The interval at which `node wait` polls the cluster's status. Nodes report once a second.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Whether the global `--timeout` was given. Its default limits a single request, and is too short
/// for a whole wait.
#[derive(Debug)]
pub(super) struct ExplicitTimeout(pub(super) bool);

impl FromArgMatches for ExplicitTimeout {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let is_defined = matches.try_contains_id("timeout").is_ok();
        Ok(Self(is_defined && matches.value_source("timeout") == Some(ValueSource::CommandLine)))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        *self = Self::from_arg_matches(matches)?;
        Ok(())
    }
}

impl Args for ExplicitTimeout {
    fn augment_args(command: Command) -> Command {
        command
    }

    fn augment_args_for_update(command: Command) -> Command {
        command
    }
}

/// Waits until it is safe to restart the next machine, printing what is still outstanding.
///
/// `node` is the restarted node, or `None` to wait for all nodes. Retries while no node responds.
///
/// # Errors
///
/// Fails if the node does not exist, a request fails with a non-transient error, or `limit`
/// elapses.
pub(super) fn wait_for_safe_restart(
    options: &Options,
    node: Option<u64>,
    limit: Option<Duration>,
    terminal: &mut dyn Terminal,
) -> Result<StatusReport, Failure> {
    let start = Instant::now();
    let (mut committed, mut last_message) = (None, String::new());
    let remaining = || limit.map(|limit| limit.saturating_sub(start.elapsed()));
    loop {
        let timeout = remaining().map_or(options.timeout, |left| left.max(POLL_INTERVAL));
        let options = &Options { timeout, ..options.clone() };
        // A stale read could show a site as active that has just been lost.
        let read = ReadArgs { linearizable: true };
        let missing = match StatusReport::read_with_islands(options, read) {
            Ok(status) if !status.freshness().has_recent_leader() => {
                tr!("cluster-has-no-leader").to_owned()
            }
            Ok(status) => {
                let index = *committed.get_or_insert(status.freshness().committed());
                let target = CatchUpTarget { index, elapsed: start.elapsed() };
                match target
                    .restart_blocker(&status.nodes, node)?
                    .or_else(|| pending_transition(&status, node))
                {
                    None => {
                        warn_of_remaining_risks(&status, terminal);
                        return Ok(status);
                    }
                    Some(missing) => missing,
                }
            }
            Err(Failure { code: ErrorCode::Unavailable, why, .. }) => {
                tr!("progress-no-response-retrying", why)
            }
            Err(failure) => return Err(failure),
        };
        if remaining() == Some(Duration::ZERO) {
            return Err(Failure::new(
                ErrorCode::Precondition,
                tr!("node-wait-timed-out"),
                missing,
                tr!("node-wait-timed-out-remedy"),
            ));
        }
        if missing != last_message {
            terminal.say(&missing);
            last_message = missing;
        }
        sleep(remaining().map_or(POLL_INTERVAL, |left| left.min(POLL_INTERVAL)));
    }
}

/// Returns what is still in transition after the nodes have caught up, if anything.
fn pending_transition(status: &StatusReport, node: Option<u64>) -> Option<String> {
    let nodes = &status.nodes;
    let site = || status.sites.iter().find_map(|site| site_out_of_service(site, nodes, node));
    let island = || {
        let is_connected = |node| nodes.iter().any(|row| row.id == node && is_responding(row));
        let island = status.islands.iter().find(|island| is_connected(island.node))?;
        Some(tr!("node-wait-island-unmerged", site = island.site))
    };
    pending_vote(nodes).or_else(site).or_else(island)
}

/// Returns a promotion or demotion that the leader has yet to make.
fn pending_vote(nodes: &[NodeRow]) -> Option<String> {
    let is_meant_to_vote = |row: &NodeRow| !row.leaving && row.wished != "learner";
    if let Some(row) = nodes.iter().find(|row| row.is_voting() && !is_meant_to_vote(row)) {
        return Some(tr!("node-wait-vote-pending", node = row.id));
    }
    let is_due = |row: &&NodeRow| is_meant_to_vote(row) && !row.is_voting() && !row.is_spare;
    let due: Vec<_> = nodes.iter().filter(is_due).collect();
    // Growth from three voters to five cannot finish while a new voter is down, and a restart is
    // safe without it.
    let can_do_without = voters(nodes) >= 3 && !due.iter().all(|row| is_responding(row));
    let row = due.first().filter(|_| !can_do_without)?;
    Some(tr!("node-wait-promotion-pending", node = row.id))
}

/// Returns why a site with a running node does not take calls yet. Ignores a drained site, which
/// the operator must return to service.
fn site_out_of_service(row: &SiteRow, nodes: &[NodeRow], node: Option<u64>) -> Option<String> {
    let (site, state) = (&row.id, row.now.state);
    let is_host = |host: &&NodeRow| host.site == *site && host.wished != "witness" && !host.leaving;
    let hosts: Vec<_> = nodes.iter().filter(is_host).filter(|host| is_responding(host)).collect();
    let is_awaited = hosts.iter().any(|host| node.is_none_or(|node| host.id == node));
    match state {
        _ if hosts.is_empty() => None,
        "returning" if row.returns_ms.is_none() => {
            is_awaited.then(|| tr!("node-wait-site-manual-return", site))
        }
        "suspect" | "lost" | "returning" => {
            Some(tr!("node-wait-site-not-in-service", site, state = localise_static(state)))
        }
        _ => None,
    }
}

/// Reports risks of the next restart that waiting cannot remove.
fn warn_of_remaining_risks(status: &StatusReport, terminal: &mut dyn Terminal) {
    for row in status.sites.iter().filter(|row| matches!(row.now.state, "draining" | "drained")) {
        let site = &row.id;
        let warning = tr!("node-wait-site-manual-return", site);
        terminal.say(&warning);
    }
    if voters(&status.nodes) < 3 {
        terminal.say(tr!("node-wait-few-voters-warning"));
    }
}

fn voters(nodes: &[NodeRow]) -> usize {
    nodes.iter().filter(|row| row.is_voting()).count()
}

/// The log index that nodes must have applied, and the maximum age of their reports.
struct CatchUpTarget {
    index: u64,
    elapsed: Duration,
}

impl CatchUpTarget {
    /// Returns whether the node has reported since the command started.
    fn has_reported(&self, row: &NodeRow) -> bool {
        // The responding node has no heartbeat age for itself.
        row.heard_ms.is_none_or(|ago| Duration::from_millis(ago) < self.elapsed)
    }

    fn has_caught_up(&self, row: &NodeRow) -> bool {
        is_responding(row)
            && self.has_reported(row)
            && row.applied.is_some_and(|applied| applied >= self.index)
    }

    /// Returns why the node is not ready, or `None` if it is.
    fn not_ready_reason(&self, row: &NodeRow) -> Option<String> {
        let node = row.id;
        if !is_responding(row) {
            return Some(tr!("node-not-responding", node));
        }
        if !self.has_reported(row) {
            return Some(tr!("node-wait-no-fresh-status", node));
        }
        let (applied, wanted) = (row.applied.unwrap_or_default(), self.index);
        let message = || tr!("node-wait-catching-up", node, applied, wanted);
        (!self.has_caught_up(row)).then(message)
    }

    /// Returns what prevents restarting another machine, or `None` if nothing does.
    fn restart_blocker(
        &self,
        nodes: &[NodeRow],
        node: Option<u64>,
    ) -> Result<Option<String>, Failure> {
        // A retired node without a vote may never come back, and nothing depends on it.
        let is_awaited =
            |row: &&NodeRow| node.map_or(!row.leaving || row.is_voting(), |node| row.id == node);
        let mut waits_for = nodes.iter().filter(is_awaited).peekable();
        if let (Some(node), None) = (node, waits_for.peek()) {
            return Err(unknown_node(node));
        }
        if let Some(missing) = waits_for.find_map(|row| self.not_ready_reason(row)) {
            return Ok(Some(missing));
        }
        let voters = nodes.iter().filter(|row| row.role != "learner");
        let (ready, others): (Vec<_>, Vec<_>) = voters.partition(|row| self.has_caught_up(row));
        let quorum = (ready.len() + others.len()) / 2 + 1;
        if others.is_empty() || ready.len() > quorum {
            return Ok(None);
        }
        let names = others.iter().map(|row| format_node(row.id, Some(&row.site)));
        let names = names.collect::<Vec<_>>().join(", ");
        Ok(Some(tr!("node-wait-quorum-at-risk", names)))
    }
}

fn is_responding(row: &NodeRow) -> bool {
    matches!(row.state, "leading" | "following")
}

#[cfg(test)]
mod tests {
    use proto::api::v1 as api;

    use super::*;
    use crate::output::Freshness;

    fn nodes(all: &[(u64, u64)]) -> Vec<NodeRow> {
        let freshness = api::Freshness {
            node: 9,
            leader: Some(1),
            age_ms: Some(0),
            token: Some(api::Token::default()),
            ..api::Freshness::default()
        };
        let freshness = Freshness::of(Some(freshness)).expect("whole");
        let rows = all.iter().zip(1..).map(|((applied, heard_ms), node)| api::NodeStatus {
            node,
            site: format!("city-{node}"),
            voter: true,
            member: true,
            leads: node == 1,
            applied: Some(*applied),
            heard_ms: Some(*heard_ms),
            ..api::NodeStatus::default()
        });
        rows.map(|row| NodeRow::of(row, &freshness)).collect()
    }

    #[test]
    fn restart_waits_for_node_and_enough_voters() {
        let target = CatchUpTarget { index: 100, elapsed: Duration::from_secs(2) };
        let missing = |all: &[(u64, u64)]| {
            target.restart_blocker(&nodes(all), Some(3)).expect("the entry exists")
        };
        // Under load, no node has applied everything.
        assert_eq!(missing(&[(130, 10), (121, 900), (104, 700)]), None);
        let unreachable = missing(&[(130, 10), (121, 900), (104, 3_500)]);
        assert_eq!(unreachable.as_deref(), Some("node 3 is not responding"));
        let old = missing(&[(130, 10), (121, 900), (104, 2_500)]);
        assert_eq!(
            old.as_deref(),
            Some("node 3 has not reported a new status yet"),
            "the report predates the node's restart"
        );
        let behind = missing(&[(130, 10), (121, 900), (60, 700)]);
        assert_eq!(behind.as_deref(), Some("node 3 has applied 60 of 100 log entries"));
        let frozen = missing(&[(130, 10), (90, 900), (104, 700)]).expect("one voter is behind");
        assert!(frozen.ends_with("not caught up: node 2 (city-2)"), "{frozen}");
        // With five voters, one may lag.
        assert_eq!(missing(&[(130, 10), (90, 900), (104, 700), (101, 1), (101, 1)]), None);
        let unknown_node = target.restart_blocker(&nodes(&[]), Some(3)).expect_err("nobody");
        assert_eq!(unknown_node.code, ErrorCode::NotFound);
        // If no node is named, all must catch up.
        let of_all = |all: &[(u64, u64)]| {
            target.restart_blocker(&nodes(all), None).expect("no node is specified")
        };
        assert_eq!(of_all(&[(130, 10), (121, 900), (104, 700)]), None);
        let behind = of_all(&[(130, 10), (90, 900), (104, 700), (101, 1), (101, 1)]);
        assert_eq!(behind.as_deref(), Some("node 2 has applied 90 of 100 log entries"));
    }
}
