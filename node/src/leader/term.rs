//! The start of a term: the entries that a leader writes before it accepts commands.
//!
//! ```text
//! elected ─▶ TermStarted (length of the gap) ─▶ Suspect (unresponsive sites) ─▶ commands
//! ```
//!
//! The same sequence runs after a quorum outage within a term. After a restart of the whole cluster
//! or a restore, `SetTime` also precedes the commands.

use std::pin::pin;
use std::time::Duration;

use acd::codec::{encode_entry, encode_submission};
use acd::command::{ClusterCommand, Command, SiteCommand, Submission};
use acd::ids::PrincipalId;
use acd::time::LogTime;
use bytes::Bytes;
use openraft::raft::responder::OneshotResponder;
use openraft_rt::{AsyncRuntime, Instant as _, Select2};

use super::clock_check::can_set_time;
use super::quorum::last_quorum_response;
use super::sites::sites_without_response;
use crate::log_time::LogClock;
use crate::peers::{PeerProbes, RollbackTracker};
use crate::raft::{EntryBytes, LeaderId, NodeId};
use crate::replica::{Raft, ReplicaState};
use crate::shutdown::Shutdown;
use crate::submit::{BeginTerm, TermStart};

/// Interval between attempts to write a term's first entry, and between checks for the peers'
/// responses.
const BEGIN_RETRY_INTERVAL: Duration = Duration::from_millis(5);
/// Minimum time that a new leader waits for a site's first response, unless the heartbeat interval
/// is shorter. Leaves room for scheduling delays.
const FIRST_RESPONSE_WAIT_MIN: Duration = Duration::from_millis(60);
/// How long commands wait for a comparison of wall clocks after a restart. If the clocks disagree,
/// routing resumes with the old log time.
const CLOCK_AGREEMENT_TIMEOUT: Duration = Duration::from_secs(2);

/// Writes the first entries of each term that this node leads, on behalf of the batcher.
pub struct TermStarter<RT: AsyncRuntime> {
    pub raft: Raft<RT>,
    pub node: NodeId,
    pub principal: PrincipalId,
    pub state: ReplicaState,
    pub clock: LogClock<RT>,
    pub peer_probes: PeerProbes,
    /// Tracks whether this node's disk was rolled back to an earlier state.
    pub rollback: RollbackTracker,
    /// The leader's lease. Any longer period without a quorum is recorded in the log as an outage.
    pub lease: Duration,
    /// The heartbeat interval, within which every reachable node responds.
    pub heartbeat: Duration,
    pub progress: TermProgress<RT::Instant>,
    pub shutdown: Shutdown,
    /// Injected bug for mutation tests: reports every quorum outage as having zero length.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub hides_gaps: bool,
}

/// Progress in starting the current term.
pub struct TermProgress<I> {
    /// The term whose first entry is in the log.
    started: Option<LeaderId>,
    /// Since when attempts to start the term have been failing.
    failing_since: Option<I>,
    /// The last term that this node led, and when it observed its election.
    elected: Option<(LeaderId, I)>,
}

impl<I> Default for TermProgress<I> {
    fn default() -> Self {
        Self { started: None, failing_since: None, elected: None }
    }
}

enum WriteOutcome {
    /// The entry was written with this timestamp.
    Written(LogTime),
    RetryLater,
    Stopped,
}

impl<RT: AsyncRuntime> BeginTerm for TermStarter<RT> {
    async fn begin(&mut self, leader: LeaderId) -> TermStart {
        if let Some((leader, answered)) = last_quorum_response(&self.raft) {
            self.clock.on_quorum_response(leader, answered, self.lease);
        }
        let since = match self.progress.elected {
            Some((of, since)) if of == leader => since,
            _ => self.progress.elected.insert((leader, RT::Instant::now())).1,
        };
        if self.progress.started == Some(leader) && !self.clock.has_gap(self.lease) {
            if self.clock.is_resuming() {
                self.correct_resumed_time(leader).await;
                self.clock.finish_resuming();
                // Leadership or the quorum may have been lost meanwhile.
                return TermStart::NotReady;
            }
            return TermStart::Started;
        }
        self.progress.started = None;
        match self.write_term_started(leader).await {
            WriteOutcome::Written(timestamp) => {
                self.progress.started = Some(leader);
                self.progress.failing_since = None;
                TermStart::Starting {
                    timestamp,
                    first: self.suspect_unresponsive_sites(since).await,
                }
            }
            WriteOutcome::RetryLater => {
                let now = RT::Instant::now();
                let since = *self.progress.failing_since.get_or_insert(now);
                let may_stand = self.rollback.is_query_done() && self.rollback.can_campaign();
                if may_stand && now.saturating_duration_since(since) > 2 * self.lease {
                    // After a restart, a former leader's vote marks it as leader although it is
                    // not. Trigger an election, since no other node may be eligible to stand. A
                    // real leader that merely cannot write ignores this.
                    self.progress.failing_since = None;
                    if self.raft.trigger().elect(true).await.is_err() {
                        return TermStart::Stopped;
                    }
                }
                RT::sleep(BEGIN_RETRY_INTERVAL).await;
                TermStart::NotReady
            }
            WriteOutcome::Stopped => TermStart::Stopped,
        }
    }

    fn on_not_leader(&mut self) {
        self.progress.started = None;
        self.progress.failing_since = None;
    }
}

impl<RT: AsyncRuntime> TermStarter<RT> {
    /// Writes `TermStarted` with the length of the preceding leaderless period, at the start of a
    /// term or after a quorum outage. No other entry is written until it commits.
    async fn write_term_started(&self, leader: LeaderId) -> WriteOutcome {
        let agrees = || {
            let voters: Vec<_> = self.raft.voter_ids().collect();
            self.peer_probes.has_clock_quorum(self.node, &voters)
        };
        if self.clock.is_new() && !agrees() {
            // The cluster's first timestamp comes from the wall clock and can never be corrected.
            return WriteOutcome::RetryLater;
        }
        let (stamp, gap) = self.clock.begin_term(leader);
        #[cfg(any(debug_assertions, feature = "mutations"))]
        let gap = if self.hides_gaps { acd::time::Millis::ZERO } else { gap };
        let command = ClusterCommand::TermStarted { leader: acd::ids::NodeId(self.node), gap };
        let outcome = self.write_entry(leader, stamp, command).await;
        if let WriteOutcome::Written(_) = outcome {
            tracing::info!(
                term = leader.term,
                gap_ms = gap.0,
                "leader term started; attended time resumes"
            );
            self.clock.on_term_begun(leader);
        }
        outcome
    }

    /// Steps log time past an outage. Otherwise the contacts that ingresses have buffered would be
    /// dated before it. If this fails, the periodic clock check makes the correction.
    async fn correct_resumed_time(&self, leader: LeaderId) {
        if self.clock.correction(self.clock.wall_ms()).is_none()
            || !can_set_time(self.state.view().centre())
        {
            return;
        }
        let deadline = RT::Instant::now() + CLOCK_AGREEMENT_TIMEOUT;
        while self.clock.agreed_wall_ms().is_none() && RT::Instant::now() < deadline {
            RT::sleep(BEGIN_RETRY_INTERVAL).await;
        }
        let Some(wall_ms) = self.clock.agreed_wall_ms() else {
            return tracing::warn!(
                timeout_ms = CLOCK_AGREEMENT_TIMEOUT.as_millis() as u64,
                "no quorum confirmed this node's wall clock in time; commands use the log time \
                 from before the outage until it is corrected. Check time synchronisation"
            );
        };
        let Some(to) = self.clock.correction(wall_ms) else { return };
        let command = ClusterCommand::SetTime { to };
        match self.write_entry(leader, self.clock.next_timestamp(), command).await {
            WriteOutcome::Written(_) => {
                tracing::info!(to_ms = to.0, "advanced log time after an outage")
            }
            WriteOutcome::RetryLater | WriteOutcome::Stopped => tracing::warn!(
                to_ms = to.0,
                "the correction of log time after an outage was not confirmed; the leader's clock \
                 check repeats it if necessary"
            ),
        }
    }

    /// Writes `command` in an entry of its own, and waits until it is applied.
    async fn write_entry(
        &self,
        leader: LeaderId,
        stamp: LogTime,
        command: ClusterCommand,
    ) -> WriteOutcome {
        let submission = Submission::new(self.principal.clone(), command.into());
        let commands: [Bytes; 1] = [encode_submission(&submission).into()];
        let entry = EntryBytes(encode_entry(stamp, commands).into());
        let (responder, outcome) = OneshotResponder::new_pair();
        let written = self.raft.write(entry).with_leader(leader).responder(responder).await;
        if written.is_err() {
            return WriteOutcome::Stopped;
        }
        let outcome = {
            let shutdown = pin!(self.shutdown.wait());
            RT::select2(shutdown, outcome).await
        };
        match outcome {
            Select2::Second(Ok(Ok(_))) => WriteOutcome::Written(stamp),
            // A new leader cannot write until a quorum has responded.
            Select2::Second(Ok(Err(_))) => WriteOutcome::RetryLater,
            Select2::Second(Err(_)) | Select2::First(()) => WriteOutcome::Stopped,
        }
    }

    /// Returns commands that mark as suspect every site that has not responded within a heartbeat
    /// of the election.
    ///
    /// This runs before commands are accepted, so that agents at those sites get no offers that
    /// they cannot receive.
    async fn suspect_unresponsive_sites(&self, elected_at: RT::Instant) -> Vec<Bytes> {
        // A heartbeat request times out after three quarters of the interval.
        let limit = (self.heartbeat * 3 / 4).max(FIRST_RESPONSE_WAIT_MIN).min(self.heartbeat);
        let unheard = loop {
            let unheard = sites_without_response(&self.raft, self.node, self.state.view().centre());
            let waited = RT::Instant::now().saturating_duration_since(elected_at);
            if unheard.is_empty() || waited >= limit {
                break unheard;
            }
            RT::sleep(BEGIN_RETRY_INTERVAL).await;
        };
        let suspect = |site| {
            tracing::warn!(
                %site,
                "the new leader cannot reach any node at the site: suspending offers to its \
                 agents until a node responds"
            );
            let command = Command::from(SiteCommand::Suspect { site });
            encode_submission(&Submission::new(self.principal.clone(), command)).into()
        };
        unheard.into_iter().map(suspect).collect()
    }
}
