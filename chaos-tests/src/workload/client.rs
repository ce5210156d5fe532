//! A client that calls nodes with a timeout, fails over to other nodes, and records every
//! operation.

use std::sync::Arc;
use std::time::Duration;

use acd::command::{Command, Request, Submission};
use acd::ids::{PrincipalId, RequestId};
use acd::text::Label;
use openraft_rt::AsyncRuntime;

use super::rng::SplitMix64;
use super::{Phase, Plan, SharedPhase, Transport};
use crate::history::{Outcome, Recorder};

/// Number of attempts before a client gives up on a command.
const ATTEMPTS_MAX: u32 = 40;

pub(crate) struct Client<T> {
    pub(crate) name: String,
    pub(crate) plan: Arc<Plan>,
    pub(crate) transport: Arc<T>,
    pub(crate) recorder: Recorder,
    pub(crate) rng: SplitMix64,
    phases: SharedPhase,
}

impl<T: Transport> Client<T> {
    pub(crate) fn new(
        name: &str,
        plan: Arc<Plan>,
        transport: Arc<T>,
        recorder: &Recorder,
        phases: &SharedPhase,
    ) -> Self {
        let rng = SplitMix64::new(plan.seed, name);
        let (recorder, phases) = (recorder.clone(), phases.clone());
        Self { name: name.to_owned(), plan, transport, recorder, rng, phases }
    }

    /// Clones the client for another task, with an independent random stream.
    pub(crate) fn fork(&mut self) -> Self {
        Self {
            name: self.name.clone(),
            plan: self.plan.clone(),
            transport: self.transport.clone(),
            recorder: self.recorder.clone(),
            rng: SplitMix64::new(self.rng.next(), ""),
            phases: self.phases.clone(),
        }
    }

    pub(crate) fn phase(&self) -> Phase {
        self.phases.current()
    }

    pub(crate) fn now(&self) -> u64 {
        self.recorder.now()
    }

    /// Returns the ID of the node at `node_index` in the workload plan, wrapping around.
    pub(crate) fn node_id(&self, node_index: usize) -> u64 {
        self.plan.nodes[node_index % self.plan.nodes.len()].0.0
    }

    pub(crate) async fn pause<RT: AsyncRuntime>(&mut self, low: u64, high: u64) {
        let ms = self.rng.between(low, high);
        RT::sleep(Duration::from_millis(ms)).await;
    }

    /// Submits a command to one node, without retrying.
    pub(crate) async fn submit_once<RT: AsyncRuntime>(
        &self,
        node_index: usize,
        submission: Submission,
    ) -> Outcome {
        let node = self.node_id(node_index);
        let operation = self.recorder.record_invocation(&self.name, node, submission.clone());
        let answer = self.transport.submit(node, submission);
        let outcome = RT::timeout(self.plan.timeout, answer).await.unwrap_or(Outcome::Unknown);
        self.recorder.record_return(operation, outcome.clone());
        outcome
    }

    /// Submits a command to each node in turn, starting at `node_index`, until one replies. Returns
    /// `None` if the attempts run out or the run ends.
    pub(crate) async fn submit_with_retry<RT: AsyncRuntime>(
        &mut self,
        node_index: usize,
        submission: &Submission,
    ) -> Option<Outcome> {
        for turn in 0..ATTEMPTS_MAX {
            if self.phase() == Phase::Over {
                return None;
            }
            let outcome =
                self.submit_once::<RT>(node_index + turn as usize, submission.clone()).await;
            if outcome.index().is_some() {
                return Some(outcome);
            }
            self.pause::<RT>(40, 400).await;
        }
        None
    }

    /// Spawns a background task that submits a command with
    /// [`submit_with_retry`](Self::submit_with_retry).
    pub(crate) fn submit_in_background<RT: AsyncRuntime>(
        &mut self,
        node_index: usize,
        submission: Submission,
    ) {
        let mut client = self.fork();
        let _detached = RT::spawn(async move {
            // The outcome is observed through the watch.
            let _ = client.submit_with_retry::<RT>(node_index, &submission).await;
        });
    }

    /// Builds an administrative submission with a new request ID.
    pub(crate) fn admin_submission(
        &mut self,
        principal: &PrincipalId,
        command: impl Into<Command>,
    ) -> Submission {
        let id = RequestId(u128::from(self.rng.next()) << 64 | u128::from(self.rng.next()));
        let issued_at = self.recorder.log_time();
        let reason = Label::new("fault test").ok();
        Submission {
            request: Some(Request { id, issued_at, elevation: None }),
            reason,
            ..Submission::new(principal.clone(), command.into())
        }
    }
}
