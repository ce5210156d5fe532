//! Decides whether this site accepts new calls from a carrier.
//!
//! Before answering a call, the dial plan context `[quorumcall-admit]` passes it through the Stasis
//! application as an admission check. If the connector rejects the call or does not respond, the
//! dial plan sends SIP 503, and the carrier tries the next site. Asterisk stores no verdict between
//! calls, so a dead connector leaves no stale state behind.
//!
//! The check is a `call` without a queue. Connectors that do not support it return such a call to
//! the dial plan unchanged, which admits it.

use std::time::Duration;

use client::is_current;
use proto::api::v1 as api;
use proto::stored::v1::site_state::State;
use tokio::time::Instant;

use super::background_requests::BackgroundResult;
use super::{Connector, Scheduled};
use crate::ari::{Channel, Request};

/// The interval at which the connector reads its site's state and the running drill.
const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// How long calls are admitted after a quorum was last confirmed. Covers a leader election and one
/// poll interval.
const QUORUM_GRACE: Duration = Duration::from_secs(6);
/// The channel variable that returns the verdict to the dial plan. Empty admits the call.
const VERDICT_VARIABLE: &str = "QC_ADMIT";

/// Returns whether a channel with the Stasis arguments `args` is an admission check.
pub(super) fn is_admission_check(args: &[String]) -> bool {
    args == ["call", "", "admit"]
}

/// Whether the site accepts new calls from a carrier, and if not, why.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Verdict {
    /// The connector has just started and has not read its site's state yet.
    #[default]
    Pending,
    Admit,
    Drained,
    /// A drill simulates the loss of this site's PBX.
    Drill,
    NoQuorum,
}

/// A node's response to the connector's periodic request for the cluster's status.
pub(super) struct StatusPoll {
    requested_at: Instant,
    /// Whether the request went to the site's island.
    is_island: bool,
    response: api::GetClusterResponse,
}

/// The latest cluster status that affects admission.
#[derive(Debug)]
pub(super) struct Admission {
    /// The verdict by the latest status, which applies while there is a quorum.
    with_quorum: Verdict,
    /// When the latest status was requested. Polls overlap while a node is unresponsive.
    requested_at: Instant,
    /// When a quorum or an island last responded, or else when the connector started.
    confirmed_at: Instant,
    logged: Verdict,
}

impl Admission {
    pub fn new(now: Instant) -> Self {
        let (with_quorum, logged) = Default::default();
        Self { with_quorum, requested_at: now, confirmed_at: now, logged }
    }

    /// Records that a quorum or an island has responded.
    pub fn confirm(&mut self, now: Instant) {
        self.confirmed_at = now;
    }

    /// Returns the verdict for a new call. `is_switching` is whether island mode is about to begin
    /// or end, in which case the caller waits a few seconds and is then served.
    fn verdict(&self, now: Instant, is_switching: bool) -> Verdict {
        let has_quorum = now < self.confirmed_at + QUORUM_GRACE;
        match self.with_quorum {
            Verdict::Drained => Verdict::Drained,
            _ if !has_quorum && !is_switching => Verdict::NoQuorum,
            verdict => verdict,
        }
    }
}

/// Returns whether `site` is being drained or is still cordoned after a drain.
fn is_drained(cluster: &api::ClusterStatus, site: &str) -> bool {
    cluster.sites.iter().filter(|status| status.id == site).any(|status| {
        let state = status.state.as_ref().and_then(|state| state.state.as_ref());
        status.drain.is_some() || matches!(state, Some(State::Draining(_) | State::Drained(_)))
    })
}

impl Connector {
    /// Requests the cluster's status, and schedules the next poll.
    pub(super) fn poll_cluster_status(&mut self) {
        let requested_at = Instant::now();
        self.timeline.schedule(requested_at + POLL_INTERVAL, Scheduled::PollClusterStatus);
        self.log_admission_change();
        let (client, is_island) = (self.cluster.client.clone(), self.cluster.is_island());
        self.spawn_request(async move {
            let response = client.ask(api::GetClusterRequest::default()).await.ok()?;
            Some(BackgroundResult::ClusterStatus(Box::new(StatusPoll {
                requested_at,
                is_island,
                response,
            })))
        });
    }

    pub(super) fn on_cluster_status(&mut self, poll: &StatusPoll) {
        let StatusPoll { requested_at, is_island, response } = poll;
        let (Some(freshness), Some(cluster)) = (&response.freshness, &response.cluster) else {
            return;
        };
        // A gateway that starts without a quorum needs the feature level too.
        self.unqueued.is_supported |= cluster.version >= acd::level::CALLER_CONTINUITY;
        if !is_island && !is_current(response) {
            return;
        }
        self.admission.confirm(Instant::now());
        if *requested_at < self.admission.requested_at {
            return;
        }
        self.admission.requested_at = *requested_at;
        if !is_island {
            // After a restore, the connector knows one node until it learns of those that join.
            let nodes = cluster.nodes.iter().map(|node| (node.site.clone(), node.address.clone()));
            self.update_nodes(nodes.collect());
            self.update_drill(cluster, freshness.now_ms);
            self.unqueued.known_index = freshness.applied;
            self.unqueued.is_supported = cluster.version >= acd::level::CALLER_CONTINUITY;
            self.send_caller_reports();
            self.report_trunk();
        }
        self.place_test_call_if_due();
        self.admission.with_quorum = if is_drained(cluster, self.context.config.site.as_str()) {
            Verdict::Drained
        } else if !is_island && self.drill.simulates_pbx_loss() {
            Verdict::Drill
        } else {
            Verdict::Admit
        };
        self.log_admission_change();
    }

    /// Returns the verdict on the caller's `channel` to the dial plan.
    pub(super) fn on_admission_check(&mut self, channel: &Channel) {
        let verdict = self.admission_verdict();
        if verdict == Verdict::NoQuorum {
            self.note_refused_caller(channel);
        }
        let value = match verdict {
            Verdict::Admit => None,
            Verdict::Pending => Some("wait"),
            Verdict::Drained | Verdict::Drill | Verdict::NoQuorum => Some("no"),
        };
        if let Some(value) = value {
            self.request(Request::set_variable(&channel.id, VERDICT_VARIABLE, value));
        }
        self.request(Request::return_to_dialplan(&channel.id));
    }

    fn admission_verdict(&self) -> Verdict {
        self.admission.verdict(Instant::now(), self.sides.is_switching())
    }

    fn log_admission_change(&mut self) {
        let verdict = self.admission_verdict();
        if std::mem::replace(&mut self.admission.logged, verdict) == verdict {
            return;
        }
        let why = match verdict {
            Verdict::Pending => return,
            Verdict::Admit => return tracing::info!("admission check accepts new calls"),
            Verdict::Drained => "the site is drained",
            Verdict::Drill => "a drill simulates the loss of this PBX",
            Verdict::NoQuorum => "there is neither a quorum nor an island",
        };
        tracing::warn!(why, "admission check rejects new calls");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_are_admitted_during_an_election_but_not_without_quorum() {
        let start = Instant::now();
        let mut admission = Admission { with_quorum: Verdict::Admit, ..Admission::new(start) };
        assert_eq!(admission.verdict(start + Duration::from_secs(5), false), Verdict::Admit);

        let later = start + QUORUM_GRACE;
        assert_eq!(admission.verdict(later, false), Verdict::NoQuorum);
        assert_eq!(admission.verdict(later, true), Verdict::Admit, "an island is about to start");
        admission.confirm(later);
        assert_eq!(admission.verdict(later, false), Verdict::Admit);
    }

    #[test]
    fn new_connector_gives_no_verdict_until_it_knows_its_site() {
        let start = Instant::now();
        let admission = Admission::new(start);
        assert_eq!(admission.verdict(start, false), Verdict::Pending);
        assert_eq!(admission.verdict(start + QUORUM_GRACE, false), Verdict::NoQuorum);
    }
}
