//! The leader's task that samples contacts for review.
//!
//! When a queue's period ends, each agent's contacts are ranked by a hash with a fresh random key,
//! and the lowest are taken (bottom-k sampling). Every contact of an agent is equally likely, and
//! nobody can predict the choice. Progress is replicated, so a new leader continues the same period.

use std::collections::BTreeMap;
use std::time::Duration;

use acd::channel::Medium;
use acd::command::{ClusterCommand, Command, Submission};
use acd::features::quality::limits::SAMPLE_TARGETS_MAX;
use acd::features::quality::{QualityCommand, ReviewTarget};
use acd::ids::QueueId;
use acd::time::{LogTime, Millis};
use openraft_rt::AsyncRuntime;
use proto::erased::hashed;
use rand::RngExt;
use tonic::Status;

use super::flags::CsatScan;
use super::reader::read_reviews;
use super::targets::{confirm_absence, targets_of};
use crate::errors;
use crate::node::{NORMAL_LAG_MAX, Node, Role};
use crate::submit::Answer;

const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// The longest delay before a queue's failed sample is retried. Each attempt reads a whole period.
const RETRY_DELAY_MAX: Millis = Millis::minutes(10);

/// Runs until the future is dropped.
pub(super) async fn run<RT: AsyncRuntime>(node: Node<RT>) {
    let mut csat = CsatScan::default();
    // The times of the first failure and of the next attempt, for each queue whose sample failed.
    let mut retries = BTreeMap::<QueueId, (LogTime, LogTime)>::new();
    loop {
        RT::sleep(CHECK_INTERVAL).await;
        let Some((now, due)) = due_queues(&node) else { continue };
        retries.retain(|queue, _| due.contains(queue));
        for queue in due {
            let (first_failure, next_attempt) = retries.get(&queue).copied().unwrap_or((now, now));
            if next_attempt > now {
                continue;
            }
            retries.remove(&queue);
            if let Err(error) = sample(&node, &queue).await {
                tracing::warn!(%queue, error = error.message(), "sampling for review failed");
                let delay = now.since(first_failure).min(RETRY_DELAY_MAX);
                retries.insert(queue, (first_failure, now.plus(delay)));
            }
        }
        if let Err(error) = csat.flag_low_scores(&node, now).await {
            tracing::warn!(error = error.message(), "opening reviews for low CSAT scores failed");
        }
    }
}

/// Returns the time and the queues whose period has ended, if this node leads the cluster.
fn due_queues<RT: AsyncRuntime>(node: &Node<RT>) -> Option<(LogTime, Vec<QueueId>)> {
    let freshness = node.freshness();
    if freshness.role != Role::Leader || freshness.lag > NORMAL_LAG_MAX || !node.is_serving() {
        return None;
    }
    let view = node.state().view();
    let centre = view.centre();
    let now = node.current_as_of(freshness, centre);
    let due = centre.quality_policies().filter_map(|policy| {
        centre.sampling_period(&policy.queue).filter(|(period, _)| period.end <= now)?;
        QueueId::new(&policy.queue).ok()
    });
    centre.island().is_none().then(|| (now, due.collect()))
}

/// Commits a command of the leader.
pub(super) async fn commit<RT: AsyncRuntime>(
    node: &Node<RT>,
    command: Command,
) -> Result<(), Status> {
    match node.router().call_local(&Submission::new(node.principal().clone(), command)).await {
        Answer::Committed { .. } => Ok(()),
        Answer::Rejected { message, .. }
        | Answer::Unavailable { message, .. }
        | Answer::Unknown { message } => Err(errors::unavailable(errors::relayed(message))),
    }
}

async fn sample<RT: AsyncRuntime>(node: &Node<RT>, queue: &QueueId) -> Result<(), Status> {
    // Once log time has passed the period's end, no more records can fall into it.
    commit(node, ClusterCommand::Tick.into()).await?;
    let (period, last_agent, per_agent) = {
        let view = node.state().view();
        let (centre, id) = (view.centre(), queue.as_str());
        let due = centre.sampling_period(id).filter(|(period, _)| period.end <= centre.now());
        let Some(((period, last_agent), policy)) = due.zip(centre.quality_policy(id)) else {
            return Ok(());
        };
        (period, last_agent.unwrap_or_default().to_owned(), policy.per_agent as usize)
    };
    let (from, to, id) = (period.start, period.end, queue.clone());
    let key = RT::thread_rng().random();
    let read = read_reviews(node, move |reader| {
        let mut sample = AgentSamples { key, per_agent, lowest: BTreeMap::new() };
        reader.visit_contacts(&id, &period, |record| {
            for target in targets_of(record) {
                if target.queue == id.as_str()
                    && target.agent > last_agent
                    && sample.would_keep(&target)
                    && (record.channel.medium() != Medium::Voice || reader.has_recording(record)?)
                {
                    sample.add(target);
                }
            }
            Ok(())
        })?;
        Ok((sample.into_batches(), reader.is_incomplete_since(from.0)))
    });
    let (batches, incomplete) = read.await?;
    confirm_absence(node, incomplete)?;
    let count = batches.len();
    for (number, targets) in (1..).zip(batches) {
        let (queue, is_last) = (queue.clone(), number == count);
        commit(node, QualityCommand::Sample { queue, from, to, targets, is_last }.into()).await?;
    }
    Ok(())
}

/// The lowest-ranked targets of each agent.
struct AgentSamples {
    key: u128,
    per_agent: usize,
    /// By agent and rank.
    lowest: BTreeMap<String, BTreeMap<u128, ReviewTarget>>,
}

impl AgentSamples {
    fn rank(&self, target: &ReviewTarget) -> u128 {
        hashed(self.key, &format!("{} {}", target.agent, target.contact))
    }

    fn would_keep(&self, target: &ReviewTarget) -> bool {
        let full = self.lowest.get(&target.agent).filter(|own| own.len() == self.per_agent);
        full.and_then(BTreeMap::last_key_value).is_none_or(|(last, _)| self.rank(target) < *last)
    }

    /// Adds a candidate. Adding it again has no effect.
    fn add(&mut self, target: ReviewTarget) {
        let rank = self.rank(&target);
        let own = self.lowest.entry(target.agent.clone()).or_default();
        own.insert(rank, target);
        if own.len() > self.per_agent {
            own.pop_last();
        }
    }

    /// Splits the sample into at least one batch, keeping each agent's targets together.
    fn into_batches(self) -> Vec<Vec<ReviewTarget>> {
        let (mut batches, mut batch) = (Vec::new(), Vec::new());
        for own in self.lowest.into_values() {
            if batch.len() + own.len() > SAMPLE_TARGETS_MAX {
                batches.push(std::mem::take(&mut batch));
            }
            batch.extend(own.into_values());
        }
        batches.push(batch);
        batches
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Samples 3 of 10 contacts for each agent. Contact 0 is a candidate twice.
    fn batches(key: u128, agents: usize) -> Vec<Vec<ReviewTarget>> {
        let mut sample = AgentSamples { key, per_agent: 3, lowest: BTreeMap::new() };
        for agent in 0..agents {
            for contact in (0..10).chain([0]) {
                let (agent, contact) = (agent.to_string(), contact.to_string());
                let target = ReviewTarget { agent, contact, ..Default::default() };
                if sample.would_keep(&target) {
                    sample.add(target);
                }
            }
        }
        sample.into_batches()
    }

    #[test]
    fn contacts_are_equally_likely() {
        let mut counts = BTreeMap::<_, u32>::new();
        for target in (0..1_000).flat_map(|key| batches(key, 1)).flatten() {
            *counts.entry(target.contact).or_default() += 1;
        }
        assert_eq!(counts.len(), 10);
        assert!(counts.values().all(|count| (225..375).contains(count)), "{counts:?}");
    }

    #[test]
    fn batches_never_split_an_agent() {
        let sizes = |agents| batches(7, agents).iter().map(Vec::len).collect::<Vec<_>>();
        assert_eq!(sizes(0), [0]);
        assert_eq!(sizes(70), [99, 99, 12]);
    }
}
