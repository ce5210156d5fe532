//! Executes a plan.

use acd::command::Command;
use acd::config::Object;
use acd::ids::{RequestId, Revision};
use acd::level;
use acd::limits::REQUESTS_MAX;
use acd::reply::Reply;
use acd::text::Label;
use centre_file::reconcile::{ObjectChange, RunningConfig, Step, Wave};
use client::{Client, ClientError, Committed};
use futures::future::join_all;
use i18n::tr;

use crate::change::flow::SentCommand;
use crate::failure::{ErrorCode, Failure};

/// Maximum number of independent commands in flight. Sent serially over a WAN, 10,000 agents would
/// take 15 minutes.
const IN_FLIGHT_MAX: usize = 32;

/// Maximum retries of a command whose object's revision advanced between the read and the command.
pub(super) const RETRIES_MAX: usize = 3;

#[derive(Debug)]
pub(super) enum Outcome {
    /// The change was applied.
    Applied {
        /// The last request sent for the change.
        request: RequestId,
        /// The object's new revision. `None` if it was deleted.
        revision: Option<Revision>,
    },
    /// The change was partly applied: a new queue lacks its references, or an older cluster has
    /// received only some of the object's settings.
    Partial {
        /// The last request sent for the change.
        request: RequestId,
    },
    /// The change failed wholly or partly, or its outcome is unknown.
    Failed {
        /// The last request sent for the change.
        request: RequestId,
        error: ClientError,
        /// Whether part of the change was applied.
        partly_applied: bool,
    },
    /// The change was not attempted.
    Skipped,
}

/// Rejects a plan that a cluster below feature level 5 would stop half way. Such a cluster accepts
/// a limited number of requests from all clients together, so the attempt would also block all
/// administration for ten minutes.
pub(super) fn check_size(feature_level: u32, changes: usize) -> Result<(), Failure> {
    if feature_level >= level::PRINCIPAL_QUOTAS || changes < REQUESTS_MAX {
        return Ok(());
    }
    Err(Failure::new(
        ErrorCode::Precondition,
        tr!("error-nothing-changed"),
        tr!("apply-rate-limit-cause", changes, max = REQUESTS_MAX),
        tr!("apply-rate-limit-remedy"),
    ))
}

/// Sends a plan's batches of independent steps in sequence, stopping at the first failure.
///
/// Calls `progress` with the completed and total counts after each batch.
pub(super) async fn send(
    client: Client,
    changes: &[ObjectChange],
    feature_level: u32,
    waves: Vec<Wave>,
    reason: Option<&Label>,
    mut progress: impl FnMut(usize, usize),
) -> Vec<Outcome> {
    let all: usize = waves.iter().map(Vec::len).sum();
    let revisions = changes.iter().map(|change| change.revision).collect();
    let objects = changes.iter().map(|change| change.before.clone()).collect();
    let mut sender = PlanSender { client, changes, reason, feature_level, revisions, objects };
    let mut outcomes: Vec<Outcome> = changes.iter().map(|_| Outcome::Skipped).collect();
    let mut done = 0;
    for steps in waves.iter().flat_map(|wave| wave.chunks(IN_FLIGHT_MAX)) {
        // Older clusters need several commands per object. Send them one at a time, so that a later
        // reply cannot mask a rejection.
        loop {
            let steps: Vec<&Step> =
                steps.iter().filter(|step| sender.next_command(step).is_some()).collect();
            if steps.is_empty() {
                break;
            }
            let sent = sender.send(&steps).await;
            let mut failed = false;
            for (step, SentCommand { request, reply: answer }) in steps.into_iter().zip(sent) {
                let outcome = &mut outcomes[step.change];
                *outcome = match answer {
                    Ok(Committed { reply, .. }) => {
                        done += 1;
                        sender.record_applied(step, &reply, request)
                    }
                    Err(error) => {
                        failed = true;
                        let partly_applied = matches!(outcome, Outcome::Partial { .. });
                        Outcome::Failed { request, error, partly_applied }
                    }
                };
            }
            progress(done, all.max(done));
            if failed {
                return outcomes;
            }
        }
    }
    outcomes
}

/// Sends commands with the current revisions of their objects.
struct PlanSender<'a> {
    client: Client,
    changes: &'a [ObjectChange],
    reason: Option<&'a Label>,
    feature_level: u32,
    /// The last known revision of each change's object.
    revisions: Vec<Revision>,
    /// Each change's object after the commands applied so far.
    objects: Vec<Option<Object>>,
}

impl PlanSender<'_> {
    /// Returns a step's next command and the resulting object, or `None` if the step is complete.
    fn next_command(&self, step: &Step) -> Option<(Command, Option<Object>)> {
        let existing = self.objects[step.change].as_ref();
        step.next_command(self.feature_level, existing, Some(self.revisions[step.change]))
    }

    /// Records that a step's next command was applied.
    fn record_applied(&mut self, step: &Step, reply: &Reply, request: RequestId) -> Outcome {
        let change = step.change;
        if let Some((_, left)) = self.next_command(step) {
            self.objects[change] = left;
        }
        if let Reply::Revised { revision } = reply {
            self.revisions[change] = *revision;
        }
        let object = &self.objects[change];
        match *object == self.changes[change].after {
            true => {
                let revision = object.as_ref().map(|_| self.revisions[change]);
                Outcome::Applied { request, revision }
            }
            false => Outcome::Partial { request },
        }
    }

    /// Sends the next command of each of the independent `steps`. A command rejected as stale is
    /// retried if its object's configuration is unchanged.
    async fn send(&mut self, steps: &[&Step]) -> Vec<SentCommand> {
        let mut sent = self.send_once(steps.iter().copied()).await;
        let mut stale: Vec<usize> = (0..steps.len()).collect();
        for _ in 0..RETRIES_MAX {
            stale.retain(|at| is_stale(&sent[*at]));
            if stale.is_empty() {
                break;
            }
            // If the read fails, the rejections are reported unchanged.
            let Ok(running) = RunningConfig::read(self.client.clone()).await else { break };
            stale.retain(|at| {
                let change = steps[*at].change;
                let existing = running.objects.get(&self.changes[change].object);
                let same = existing
                    .filter(|existing| Some(&existing.whole) == self.objects[change].as_ref());
                if let Some(same) = same {
                    self.revisions[change] = same.revision;
                }
                same.is_some()
            });
            let again = self.send_once(stale.iter().map(|at| steps[*at])).await;
            for (at, again) in stale.iter().zip(again) {
                sent[*at] = again;
            }
        }
        sent
    }

    /// Sends each command with a new request id, since a different revision makes it a different
    /// command.
    async fn send_once<'s>(&self, steps: impl Iterator<Item = &'s Step>) -> Vec<SentCommand> {
        let commands: Vec<_> = steps.filter_map(|step| Some(self.next_command(step)?.0)).collect();
        let sent = commands
            .iter()
            .map(|command| SentCommand::send_concurrent(&self.client, command, self.reason));
        join_all(sent).await
    }
}

fn is_stale(sent: &SentCommand) -> bool {
    let error = sent.reply.as_ref().err();
    error.is_some_and(|error| Failure::from_error(error).code == ErrorCode::StalePlan)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn oversized_plan_is_rejected_only_below_level_5() {
        assert!(check_size(4, REQUESTS_MAX - 1).is_ok());
        assert_eq!(check_size(4, REQUESTS_MAX).unwrap_err().code, ErrorCode::Precondition);
        assert!(check_size(level::PRINCIPAL_QUOTAS, acd::limits::AGENTS_MAX).is_ok());
    }
}
