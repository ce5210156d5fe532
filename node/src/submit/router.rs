//! Routes commands to the inbox if this node is the leader, and otherwise forwards them to the
//! leader, at most once.

use std::sync::Arc;
use std::time::Duration;

use acd::codec::encode_submission;
use acd::command::Submission;
use acd::ids::{PrincipalId, Seq};
use acd::rejection::Rejection;
use acd::roles::Role;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use openraft_rt::AsyncRuntime;
use tokio::sync::mpsc;

use super::answer::{Answer, COMMAND_DEADLINE, ReplyTo};
use super::arrivals::ArrivalChecks;
use super::auth_origin::describe_auth_origin;
use super::dtmf::DtmfRelay;
use super::forward::Forwarder;
use super::inbox::{Inbox, InboxFull, ShedClass, Submitted};
use super::stats::{Origin, SubmitStats};
use crate::peers::PeerProbes;
use crate::raft::NodeId;
use crate::replica::{Raft, ReplicaState};
use crate::rpc::Caller;

/// How long to wait for this node to apply an entry that the leader has already acknowledged.
const APPLY_TIMEOUT: Duration = Duration::from_secs(1);

/// Accepts commands and routes them to the leader. Clones share state.
pub struct CommandRouter<RT: AsyncRuntime> {
    raft: Raft<RT>,
    state: ReplicaState,
    inbox: Arc<Inbox>,
    forwarder: Forwarder,
    probes: PeerProbes,
    arrivals: ArrivalChecks,
    stats: Arc<SubmitStats>,
    dtmf: Arc<DtmfRelay<RT>>,
}

impl<RT: AsyncRuntime> Clone for CommandRouter<RT> {
    fn clone(&self) -> Self {
        Self {
            raft: self.raft.clone(),
            state: self.state.clone(),
            inbox: self.inbox.clone(),
            forwarder: self.forwarder.clone(),
            probes: self.probes.clone(),
            arrivals: self.arrivals.clone(),
            stats: self.stats.clone(),
            dtmf: self.dtmf.clone(),
        }
    }
}

/// The destination and arrival time shared by a batch of commands.
pub(super) struct Route {
    /// `Ok` if this node is the leader. Otherwise the current leader, if known.
    leadership: Result<(), Option<NodeId>>,
    /// The arrival time, on the clock shared by the inbox and the metrics.
    arrived_at: Duration,
}

impl<RT: AsyncRuntime> CommandRouter<RT> {
    pub fn new(
        raft: Raft<RT>,
        state: ReplicaState,
        inbox: Arc<Inbox>,
        forwarder: Forwarder,
        probes: PeerProbes,
        dtmf: Arc<DtmfRelay<RT>>,
    ) -> Self {
        // Share the inbox's clock, so that one reading serves both.
        let stats = Arc::new(SubmitStats::new(inbox.clock().clone()));
        let arrivals = ArrivalChecks::new(state.clone());
        Self { raft, state, inbox, forwarder, probes, arrivals, stats, dtmf }
    }

    /// Returns the relay that keeps keypad digits out of the log.
    pub fn dtmf(&self) -> &Arc<DtmfRelay<RT>> {
        &self.dtmf
    }

    /// Returns the metrics for commands received by this node.
    pub fn stats(&self) -> &Arc<SubmitStats> {
        &self.stats
    }

    /// Returns the route for commands arriving now.
    pub(super) fn route(&self) -> Route {
        let leadership = self.raft.as_leader().map(drop).map_err(|redirect| redirect.leader_id);
        Route { leadership, arrived_at: self.stats.now() }
    }

    /// Submits a client's command. A follower forwards it to the leader, at most once.
    pub fn submit(&self, submitted: Submitted) {
        self.submit_with_route(&self.route(), submitted);
    }

    /// Like `submit`, with a route computed once for a batch.
    pub(super) fn submit_with_route(&self, route: &Route, mut submitted: Submitted) {
        submitted.reply_to.track(&self.stats, Origin::Client, route.arrived_at);
        match route.leadership {
            Ok(()) => self.enqueue_in_inbox(submitted, route.arrived_at),
            Err(Some(leader)) if !self.is_halted() => self.forwarder.forward(leader, submitted),
            Err(leader) => submitted
                .reply_to
                .answer(Answer::unavailable("no leader is currently known", leader)),
        }
    }

    /// Submits a command forwarded by another node.
    pub(super) fn submit_forwarded(&self, route: &Route, submitted: Submitted) {
        self.submit_local(route, submitted, Origin::Peer);
    }

    /// Returns whether the local state has no role for `principal`. Other nodes may already know
    /// the principal if this node is lagging, for example just after joining.
    pub(super) fn is_unknown_principal(&self, principal: &PrincipalId) -> bool {
        self.state.view().centre().roles_of(principal).is_empty()
    }

    fn submit_internal(&self, submitted: Submitted) {
        self.submit_local(&self.route(), submitted, Origin::Node);
    }

    fn submit_local(&self, route: &Route, mut submitted: Submitted, origin: Origin) {
        submitted.reply_to.track(&self.stats, origin, route.arrived_at);
        match route.leadership {
            Ok(()) => self.enqueue_in_inbox(submitted, route.arrived_at),
            Err(leader) => {
                submitted
                    .reply_to
                    .answer(Answer::unavailable("this node is not the leader", leader));
            }
        }
    }

    /// Returns the caller's authentication method and origin, for the audit log.
    pub(super) fn auth_origin(&self, caller: &Caller) -> Option<Label> {
        describe_auth_origin(self.state.view().centre(), caller)
    }

    /// Returns whether `principal` is a gateway, which fences its agents' sessions itself.
    pub fn is_gateway(&self, principal: &PrincipalId) -> bool {
        self.state.view().centre().roles_of(principal).contains(Role::Gateway)
    }

    /// Returns the age of a delayed event in the form that may be written to the log.
    pub fn loggable_age(&self, age_ms: u64) -> Option<u64> {
        super::loggable_age(&self.state, age_ms)
    }

    /// Returns the sequence number of the contact being enqueued, if it [has already
    /// closed](ArrivalChecks::closed_seq).
    pub fn closed_seq(&self, submission: &Submission) -> Option<Seq> {
        self.arrivals.closed_seq(&submission.principal, &submission.command)
    }

    /// Returns a copy of `submission` annotated with the E.164 form of its telephone numbers, or
    /// `None` if it needs no change. See [`ArrivalChecks::complete_numbers`].
    pub(super) fn complete_numbers(&self, submission: &Submission) -> Option<Submission> {
        self.arrivals.complete_numbers(submission)
    }

    /// See [`ArrivalChecks::check_calling_hours`].
    pub(super) fn check_calling_hours(&self, submission: &Submission) -> Result<(), Rejection> {
        self.arrivals.check_calling_hours(&submission.command)
    }

    /// Returns the age of a contact as of entry `index`, waiting briefly for a follower to apply
    /// it.
    pub async fn age_at(&self, index: u64, arrived: LogTime) -> Millis {
        // On timeout, the age is merely underestimated.
        let _ = RT::timeout(APPLY_TIMEOUT, self.state.wait_applied(index)).await;
        self.state.view().centre().now().since(arrived)
    }

    /// Responds to a client's command without submitting it.
    pub(super) fn reject(&self, mut reply_to: ReplyTo, response: Answer) {
        reply_to.track(&self.stats, Origin::Client, self.stats.now());
        reply_to.answer(response);
    }

    fn enqueue_in_inbox(&self, mut submitted: Submitted, arrived_at: Duration) {
        self.dtmf.conceal(&mut submitted, || self.state.view().centre().version());
        if self.is_halted() {
            submitted.reply_to.answer(Answer::unavailable("this node has stopped", None));
        } else if let Err((refused, why)) = self.inbox.push(submitted, arrived_at) {
            let message = match (why, refused.class) {
                (InboxFull::Closed, _) => "this node is stopping",
                (InboxFull::ClassFull, ShedClass::Work) => {
                    "the command queue is full; try again shortly"
                }
                (InboxFull::ClassFull, ShedClass::Arrival) => {
                    "the command queue is congested, so new contacts are being throttled; try \
                     again shortly"
                }
            };
            refused.reply_to.answer(Answer::unavailable(message, None));
        }
    }

    fn is_halted(&self) -> bool {
        self.state.halt_reason().is_some()
    }

    /// Submits a command and waits up to [`COMMAND_DEADLINE`] for its response.
    pub async fn call(&self, submission: &Submission) -> Answer {
        if let Some(refused) = self.check_leader_level(submission) {
            return refused;
        }
        if let Err(why) = self.check_calling_hours(submission) {
            return Answer::refused(0, &why);
        }
        let completed = self.complete_numbers(submission);
        self.submit_and_wait(completed.as_ref().unwrap_or(submission), Self::submit).await
    }

    /// Rejects a command that needs a higher feature level than the leader supports, since the
    /// leader could only report a decoding error. The cluster cannot be at that level yet.
    fn check_leader_level(&self, submission: &Submission) -> Option<Answer> {
        let needs = submission.command.since();
        let now = self.state.view().centre().version();
        let leader = self.raft.as_leader().err().filter(|_| now > 0 && needs > now)?.leader_id?;
        let program =
            self.probes.software_version(leader).filter(|program| program.feature_level < needs);
        program.map(|_| Answer::refused(0, &Rejection::NeedsUpgrade { now, needs }))
    }

    /// Like [`call`](Self::call), but never forwards. For commands that this node may write only as
    /// the leader.
    pub async fn call_local(&self, submission: &Submission) -> Answer {
        self.submit_and_wait(submission, Self::submit_internal).await
    }

    async fn submit_and_wait(
        &self,
        submission: &Submission,
        submit: fn(&Self, Submitted),
    ) -> Answer {
        submit_with_deadline::<RT>(|submitted| submit(self, submitted), submission).await
    }
}

/// Passes a command to `submit` and waits up to [`COMMAND_DEADLINE`] for its response.
pub async fn submit_with_deadline<RT: AsyncRuntime>(
    submit: impl FnOnce(Submitted),
    submission: &Submission,
) -> Answer {
    let (to, mut answers) = mpsc::unbounded_channel();
    let encoded = encode_submission(submission).into();
    submit(Submitted::new(encoded, &submission.command, ReplyTo::new(0, to)));
    match RT::timeout(COMMAND_DEADLINE, answers.recv()).await {
        Ok(Some((_, answer))) => answer,
        // Should not happen: every command gets a response.
        Ok(None) => Answer::unknown("the node stopped before the outcome was known"),
        Err(_) => Answer::unknown("no response before the timeout"),
    }
}
