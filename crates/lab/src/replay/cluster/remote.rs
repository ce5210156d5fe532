//! The `ReplayTarget` implementation for a cluster.

use std::collections::BTreeMap;

use acd::command::Submission;
use acd::event::Event;
use acd::ids::ContactId;
use acd::reply::Reply;
use acd::time::LogTime;
use cli::{ErrorCode, Failure};
use client::{ClientError, answer_bytes_max};
use i18n::{refusal, tr};
use proto::api::v1 as api;
use proto::api::v1::answer::Refused;
use proto::api::v1::reads_client::ReadsClient;

use super::connections::{BatchOutcomes, CommandOutcome, Connections};
use crate::replay::playback::play::{CommandResponse, ReplayTarget};
use crate::testbed::cluster_failure;

impl ReplayTarget for Connections {
    type Error = Failure;

    /// Returns the time at which the centre's next timer fires, if any. The value is usually
    /// cached, since every command also queries it.
    async fn next_deadline(&mut self) -> Result<Option<LogTime>, Failure> {
        if let Some((index, due)) = self.due
            && index > self.last_changed_index
        {
            return Ok(due);
        }
        let query = [self.advance(self.now)];
        let exchanged = self.exchange(&query).await?;
        self.record_next_deadline(&exchanged.outcomes)?;
        Ok(self.due.and_then(|(_, due)| due))
    }

    async fn advance_to(&mut self, now: LogTime) -> Result<Vec<Event>, Failure> {
        let time = [self.advance(now)];
        let BatchOutcomes { outcomes, .. } = self.exchange(&time).await?;
        self.record_next_deadline(&outcomes)?;
        self.now = now;
        let index = last_index(&outcomes);
        // The deadline may not have produced any events.
        self.wait_for_events(index, false).await
    }

    async fn submit(
        &mut self,
        now: LogTime,
        submission: Submission,
    ) -> Result<CommandResponse, Failure> {
        let time_moves = now > self.now;
        let same_stream = submission.principal == self.desktops;
        // Ordering holds only per principal, so time must have advanced before another principal
        // acts.
        let mut together = Vec::with_capacity(3);
        if time_moves {
            together.push(self.advance(now));
            if !same_stream {
                let moved = self.exchange(&together).await?;
                self.record_next_deadline(&moved.outcomes)?;
                together.clear();
            }
        }
        let at = together.len();
        together.push(submission);
        // Query the next deadline too. If this overtakes another principal's command, it is queried
        // again later.
        together.push(self.advance(now));
        let BatchOutcomes { mut outcomes, first_try } = self.exchange(&together).await?;
        self.now = now;
        let query = outcomes.split_off(at + 1);
        let Some(outcome) = outcomes.pop() else {
            return Err(cluster_failure(&ClientError::NoEndpoint));
        };
        self.record_next_deadline(&outcomes)?;
        self.last_changed_index = outcome.index();
        self.record_next_deadline(&query)?;
        Ok(match outcome {
            CommandOutcome::Committed { index, .. } => CommandResponse {
                rejection: None,
                events: self.wait_for_events(index, first_try).await?,
            },
            CommandOutcome::Rejected(Refused { index, code, .. }) => CommandResponse {
                rejection: Some(code),
                events: self.wait_for_events(index, false).await?,
            },
        })
    }

    async fn wait_reasons(
        &mut self,
        contact: &ContactId,
    ) -> Result<BTreeMap<String, u32>, Failure> {
        let mut client = ReadsClient::new(self.operator_channel()?)
            .max_decoding_message_size(answer_bytes_max());
        let request =
            api::ExplainContactRequest { linearizable: true, contact: contact.as_str().to_owned() };
        let excluded = match client.explain_contact(request).await {
            Ok(answer) => answer.into_inner().excluded,
            // The contact was rejected immediately.
            Err(status) if status.code() == tonic::Code::NotFound => Vec::new(),
            Err(status) => {
                let last = status.message().to_owned();
                return Err(cluster_failure(&ClientError::Unknown { last }));
            }
        };
        let mut rules = BTreeMap::new();
        for exclusion in excluded {
            *rules.entry(exclusion.rule).or_default() += exclusion.agents;
        }
        Ok(rules)
    }
}

impl Connections {
    /// Caches the time of the centre's next timer, taken from the replies to commands that advance
    /// log time.
    fn record_next_deadline(&mut self, outcomes: &[CommandOutcome]) -> Result<(), Failure> {
        for outcome in outcomes {
            match outcome {
                CommandOutcome::Committed { index, reply: Reply::Time { next_deadline, .. } } => {
                    self.due = Some((*index, *next_deadline));
                }
                CommandOutcome::Committed { .. } => {}
                CommandOutcome::Rejected(Refused { code, message, values, .. }) => {
                    return Err(Failure::new(
                        ErrorCode::NotForReplay,
                        tr!("replay-clock-rejected"),
                        format!("{code}: {}", refusal(code, message, values)),
                        tr!("replay-clock-rejected-remedy"),
                    ));
                }
            }
        }
        Ok(())
    }
}

fn last_index(outcomes: &[CommandOutcome]) -> u64 {
    outcomes.iter().map(CommandOutcome::index).max().unwrap_or_default()
}
