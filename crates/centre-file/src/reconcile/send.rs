//! Executes a plan.

use acd::command::Command;
use acd::config::Object;
use acd::ids::{RequestId, Revision};
use acd::reply::Reply;
use acd::text::Label;
use client::{ClientError, Committed};
use futures::future::join_all;

use super::cluster::{Cluster, SentCommand};
use super::difference::ObjectChange;
use super::order::{Step, Wave};
use super::running::RunningConfig;

/// Maximum number of independent commands in flight. Sent serially over a WAN, 10,000 agents would
/// take 15 minutes.
const IN_FLIGHT_MAX: usize = 32;

/// Maximum retries of a command whose object's revision advanced between the read and the command.
pub const RETRIES_MAX: usize = 3;

/// The outcome of one change of a plan.
#[derive(Debug)]
pub enum Outcome {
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

/// Sends a plan's batches of independent steps in sequence, stopping at the first failure.
///
/// Calls `progress` with the completed and total counts after each batch.
pub async fn send(
    cluster: &Cluster,
    changes: &[ObjectChange],
    feature_level: u32,
    waves: Vec<Wave>,
    reason: Option<&Label>,
    mut progress: impl FnMut(usize, usize),
) -> Vec<Outcome> {
    let all: usize = waves.iter().map(Vec::len).sum();
    let revisions = changes.iter().map(|change| change.revision).collect();
    let objects = changes.iter().map(|change| change.before.clone()).collect();
    let mut sender = PlanSender { cluster, changes, reason, feature_level, revisions, objects };
    let mut outcomes: Vec<Outcome> = changes.iter().map(|_| Outcome::Skipped).collect();
    let mut done = 0;
    let batches: Vec<_> = waves.iter().flat_map(|wave| wave.chunks(IN_FLIGHT_MAX)).collect();
    for steps in batches {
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
    cluster: &'a Cluster,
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
        let mut sent = self.send_once(steps).await;
        let mut stale: Vec<usize> = (0..steps.len()).collect();
        for _ in 0..RETRIES_MAX {
            stale.retain(|at| sent[*at].reply.as_ref().is_err_and(is_stale));
            if stale.is_empty() {
                break;
            }
            // If the read fails, the rejections are reported unchanged.
            let Ok(running) = RunningConfig::read(self.cluster).await else { break };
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
            let retried: Vec<_> = stale.iter().map(|at| steps[*at]).collect();
            let again = self.send_once(&retried).await;
            for (at, again) in stale.iter().zip(again) {
                sent[*at] = again;
            }
        }
        sent
    }

    /// Sends each command with a new request id, since a different revision makes it a different
    /// command.
    async fn send_once(&self, steps: &[&Step]) -> Vec<SentCommand> {
        let commands = steps.iter().filter_map(|step| Some(self.next_command(step)?.0));
        let sent: Vec<_> =
            commands.map(|command| self.cluster.send(command, self.reason)).collect();
        join_all(sent).await
    }
}

/// Returns whether a command was rejected because its object's revision has advanced.
pub fn is_stale(error: &ClientError) -> bool {
    matches!(error, ClientError::Refused { code, .. } if code == "stale-revision")
}
