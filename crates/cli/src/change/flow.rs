//! The common flow of planned changes: plan, confirm, send and report.
//!
//! ```text
//! Proposal ─► confirmation ─► send (with a request id) ─► outcome ─► report
//!    │           │                                          │
//!    │           │                                          └─► Failure: rejected, stale, or
//!    │           │                                              unknown, with its request id
//!    └───────────┴─► plan only: --dry-run, a failed precondition, or no terminal
//! ```
//!
//! Each command supplies its plan, its confirmation prompt and the code that sends it.

use std::future::Future;
use std::io::Write;

use acd::command::Command;
use acd::ids::RequestId;
use acd::text::Label;
use client::{Client, ClientError, Committed};
use i18n::tr;
use proto::stored::v1 as stored;

use super::consent::{Confirmation, Consent};
use super::feature_level::missing_feature_level;
use super::outcome::Outcome;
use super::plan::{Plan, PlanReport};
use crate::audit_log::attribute_stale_plan;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::output::{Printable, print, print_plan};
use crate::terminal::Terminal;

/// A planned change awaiting confirmation.
pub(crate) struct Proposal<R> {
    /// The human-readable plan.
    pub text: String,
    /// The result to print after the change. If only the plan is shown, machine-readable output
    /// prints this without an outcome.
    pub report: R,
    /// The failed precondition, if any.
    pub failed_precondition: Option<Failure>,
    pub confirmation: Confirmation,
    /// Whether the audit log requires a reason.
    pub needs_reason: bool,
}

/// A planned change that consists of one command.
pub(crate) struct PlannedCommand {
    /// The failed precondition, if any.
    pub failed_precondition: Option<Failure>,
    pub confirmation: Confirmation,
    /// Whether the audit log requires a reason.
    pub needs_reason: bool,
    pub command: Command,
}

/// Drives a change from plan to outcome, interacting with the operator at `terminal`.
pub(crate) struct ChangeFlow<'a> {
    pub options: &'a Options,
    pub consent: &'a Consent,
    pub terminal: &'a mut dyn Terminal,
    /// Where a plan confirmed by `--yes` is printed. With [`sink`](std::io::sink), only the outcome
    /// is shown.
    pub out: &'a mut dyn Write,
}

impl ChangeFlow<'_> {
    /// Confirms a change, sends its one command, and reports the outcome.
    pub(crate) fn send(
        self,
        connection: &ClusterConnection,
        plan: impl Plan,
        change: PlannedCommand,
    ) -> Result<CommandOutput, Failure> {
        let PlannedCommand { failed_precondition, confirmation, needs_reason, command } = change;
        // A node of an earlier release cannot preview newer commands. All supported ones know level 5.
        let may_be_unknown = self.consent.dry_run && command.since() > 5;
        let failed_precondition = failed_precondition.or_else(|| {
            may_be_unknown.then(|| missing_feature_level(connection, command.since())).flatten()
        });
        let (text, report) = (plan.text(), PlanReport::planned(plan));
        let proposal = Proposal { text, report, failed_precondition, confirmation, needs_reason };
        self.execute(proposal, |report, reason, _| {
            let sent = SentCommand::command(connection, &command, reason.as_ref())?;
            report.outcome = sent.outcome();
            let mut failure = sent.failure(&report.plan);
            if let (Some(failure), Some(made_ms)) = (&mut failure, report.plan.planned_at_ms()) {
                attribute_stale_plan(failure, connection, &command, made_ms);
            }
            Ok(failure)
        })
    }

    /// Confirms a change, applies it with `apply`, and reports the outcome.
    ///
    /// `apply` records the outcome in the report, and returns a failure if the change was not
    /// applied as planned.
    pub(crate) fn execute<R: Printable>(
        self,
        proposal: Proposal<R>,
        apply: impl FnOnce(&mut R, Option<Label>, &mut dyn Terminal) -> Result<Option<Failure>, Failure>,
    ) -> Result<CommandOutput, Failure> {
        let Self { options, consent, terminal, out } = self;
        let Proposal { text, mut report, failed_precondition, confirmation, needs_reason } =
            proposal;
        if consent.dry_run || failed_precondition.is_some() {
            return print_plan(text, &report, options.output, failed_precondition);
        }
        let reason = match consent.obtain(&text, &confirmation, needs_reason, terminal) {
            Ok(reason) => reason,
            // The operator has already seen the plan.
            Err(failure) if failure.code == ErrorCode::NotConfirmed => return Err(failure),
            Err(failure) => return print_plan(text, &report, options.output, Some(failure)),
        };
        consent.print_preconfirmed(&text, options, out)?;
        let failure = apply(&mut report, reason, terminal)?;
        Ok(CommandOutput { text: print(&report, options.output)?, failure })
    }
}

/// A sent command's request id and the cluster's reply.
pub(crate) struct SentCommand {
    pub request: RequestId,
    pub reply: Result<Committed, ClientError>,
}

impl SentCommand {
    pub(crate) fn command(
        conversation: &ClusterConnection,
        command: &Command,
        reason: Option<&Label>,
    ) -> Result<Self, Failure> {
        conversation.request(|client| async move {
            Ok::<_, Failure>(Self::send_concurrent(&client, command, reason).await)
        })
    }

    /// Sends a command, possibly in parallel with others.
    pub(crate) async fn send_concurrent(
        client: &Client,
        command: &Command,
        reason: Option<&Label>,
    ) -> Self {
        let (id, reply) = client.administer_traced(command, reason.map(Label::as_str)).await;
        Self { request: request_id(&id), reply }
    }

    /// Sends a new request using a custom `send` function.
    pub(crate) fn send_with<F>(
        connection: &ClusterConnection,
        send: impl FnOnce(Client, stored::Request) -> F,
    ) -> Result<Self, Failure>
    where
        F: Future<Output = Result<Committed, ClientError>>,
    {
        connection.request(|client| async move {
            let task_client = client.clone();
            Ok::<_, Failure>(
                Self::with_new_request(&task_client, |request| send(client, request)).await,
            )
        })
    }

    /// Calls `send` with a new request, timestamped with `client`'s view of the cluster time.
    pub(crate) async fn with_new_request<F>(
        client: &Client,
        send: impl FnOnce(stored::Request) -> F,
    ) -> Self
    where
        F: Future<Output = Result<Committed, ClientError>>,
    {
        let request = client.new_request().await;
        Self { request: request_id(&request.id), reply: send(request).await }
    }

    pub(crate) fn outcome(&self) -> Outcome {
        Outcome::of(self.request, &self.reply)
    }

    /// Returns the failure or unknown outcome of `plan`, or `None` if it was committed.
    pub(crate) fn failure(&self, plan: &impl Plan) -> Option<Failure> {
        let failure = Failure::from_error(self.reply.as_ref().err()?);
        Some(match (failure.code, plan.conflict_message()) {
            (ErrorCode::StalePlan, Some(what)) => Failure {
                what: tr!("plan-stale", what),
                remedy: tr!("plan-stale-remedy", command = plan.inspect_command()),
                ..failure
            },
            (ErrorCode::OutcomeUnknown, _) => {
                let hint = format!("`{}`{}", plan.inspect_command(), plan.success_hint());
                failure.with_unknown_outcome(&plan.uncertainty(), &hint, self.request)
            }
            _ => failure,
        })
    }

    /// Returns the result of a change that has no [`Plan`].
    ///
    /// If the outcome is unknown, the failure states `uncertainty` (what may or may not have
    /// happened) and gives `hint` on how to check.
    pub(crate) fn committed(self, uncertainty: &str, hint: &str) -> Result<Committed, Failure> {
        self.reply.map_err(|error| match Failure::from_error(&error) {
            failure if failure.code == ErrorCode::OutcomeUnknown => {
                failure.with_unknown_outcome(uncertainty, &format!("`{hint}`"), self.request)
            }
            failure => failure,
        })
    }
}

pub(crate) fn request_id(bytes: &[u8]) -> RequestId {
    RequestId(bytes.iter().fold(0, |id, byte| id << 8 | u128::from(*byte)))
}

#[cfg(test)]
mod tests {
    use test_node::{Fault, TestNode};

    use crate::testing::RunCli;

    #[test]
    fn unknown_outcome_without_plan_names_its_request() {
        let node = TestNode::start();
        let token = proto::stored::v1::JoinToken { id: 1, ..Default::default() };
        let cluster = proto::api::v1::ClusterStatus { tokens: vec![token], ..Default::default() };
        node.state().canned.cluster = Some(cluster);
        node.state().fault = Fault::UnknownOutcome;
        let lines = [
            "alarm acknowledge site-lost:lviv",
            "alarm shelve site-lost:lviv --for 1h",
            "cluster join-token --site lviv",
            "cluster revoke-token 1",
        ];
        std::thread::scope(|threads| {
            for line in lines {
                let node = &node;
                threads.spawn(move || {
                    let args: Vec<_> = line.split(' ').chain(["--timeout", "2s"]).collect();
                    let output = node.run(&args);
                    assert_eq!(output.error(), "E-OUTCOME-UNKNOWN", "{line}");
                    let hint = "`quorumcall audit list --request ";
                    assert!(output.err.contains(hint), "{line}: {}", output.err);
                });
            }
        });
    }
}
