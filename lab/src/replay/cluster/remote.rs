//! The `ReplayTarget` implementation for a cluster.

use std::collections::BTreeMap;

use acd::command::Submission;
use acd::event::Event;
use acd::ids::ContactId;
use acd::reply::Reply;
use acd::time::LogTime;
use admin_tui::{ErrorCode, Failure};
use client::{ClientError, answer_bytes_max};
use language::{refusal, tr};
use proto::api::v1 as api;
use proto::api::v1::answer::Refused;
use proto::api::v1::reads_client::ReadsClient;

use super::connections::{BatchOutcomes, Connections, Fate};
use crate::replay::play::{ReplayTarget, Turn};
use crate::testbed::cluster_failure;

impl ReplayTarget for Connections {
    type Error = Failure;

    /// Usually returns a cached value, since every command also queries the deadline.
    async fn next_deadline(&mut self) -> Result<Option<LogTime>, Failure> {
        if let Some((index, due)) = self.due
            && index > self.changed
        {
            return Ok(due);
        }
        let question = [self.advance(self.now)];
        let exchanged = self.exchange(&question).await?;
        self.record_next_deadline(&exchanged.fates)?;
        Ok(self.due.and_then(|(_, due)| due))
    }

    async fn let_pass(&mut self, now: LogTime) -> Result<Vec<Event>, Failure> {
        let time = [self.advance(now)];
        let BatchOutcomes { fates, .. } = self.exchange(&time).await?;
        self.record_next_deadline(&fates)?;
        self.now = now;
        let index = last_index(&fates);
        // The deadline may not have produced any events.
        self.learn(index, false).await
    }

    async fn ask(&mut self, now: LogTime, submission: Submission) -> Result<Turn, Failure> {
        let time_moves = now > self.now;
        let same_stream = submission.principal == self.desk;
        // Ordering holds only per principal, so time must have advanced before another principal
        // acts.
        let mut together = Vec::with_capacity(3);
        if time_moves {
            together.push(self.advance(now));
            if !same_stream {
                let moved = self.exchange(&together).await?;
                self.record_next_deadline(&moved.fates)?;
                together.clear();
            }
        }
        let at = together.len();
        together.push(submission);
        // Query the next deadline too. If this overtakes another principal's command, it is queried
        // again later.
        together.push(self.advance(now));
        let BatchOutcomes { mut fates, first_try } = self.exchange(&together).await?;
        self.now = now;
        let question = fates.split_off(at + 1);
        let Some(fate) = fates.pop() else { return Err(cluster_failure(&ClientError::NoEndpoint)) };
        self.record_next_deadline(&fates)?;
        self.changed = fate.index();
        self.record_next_deadline(&question)?;
        Ok(match fate {
            Fate::Committed { index, .. } => {
                Turn { refused: None, events: self.learn(index, first_try).await? }
            }
            Fate::Refused(Refused { index, code, .. }) => {
                Turn { refused: Some(code), events: self.learn(index, false).await? }
            }
        })
    }

    async fn why_it_waits(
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
    /// Records the next deadline from the replies to time advances.
    fn record_next_deadline(&mut self, fates: &[Fate]) -> Result<(), Failure> {
        for fate in fates {
            match fate {
                Fate::Committed { index, reply: Reply::Time { next_deadline, .. } } => {
                    self.due = Some((*index, *next_deadline));
                }
                Fate::Committed { .. } => {}
                Fate::Refused(Refused { code, message, values, .. }) => {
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

fn last_index(fates: &[Fate]) -> u64 {
    fates.iter().map(Fate::index).max().unwrap_or_default()
}
