//! Final checks after all clients have left: the cluster knows every contact it acknowledged, and
//! all nodes have the same state.

use std::collections::BTreeMap;
use std::time::Duration;

use client::{Client, ClientError};
use futures::{StreamExt, stream};
use proto::api::v1 as api;
use tokio::time::{Instant, sleep};

use super::cluster_view::Readers;

/// The maximum number of concurrent contact lookups in the demo's final verification.
const QUERIES_IN_FLIGHT: usize = 8;
/// The interval at which the nodes' state hashes are compared.
const COMPARE_INTERVAL: Duration = Duration::from_millis(50);
/// The number of log indices for which the nodes' state hashes are kept for comparison.
const INDEXES_KEPT: usize = 1_024;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct VerificationResult {
    /// Contacts that were acknowledged but are unknown to the cluster.
    pub lost: Vec<String>,
    /// Contacts that two agents held at once.
    pub double_offered: Vec<String>,
    /// The state hash common to all nodes, if any.
    pub hash: Option<String>,
    /// The log index at which the nodes shared a state hash, or else the last index seen.
    pub last_applied: u64,
}

/// Returns the `contacts` that the cluster knows neither as live nor as closed.
pub(crate) async fn lost_contacts(
    client: &Client,
    contacts: Vec<String>,
) -> Result<Vec<String>, ClientError> {
    let found = look_up_contacts(client, contacts).await?.into_iter();
    Ok(found.filter_map(|(contact, answer)| answer.is_none().then_some(contact)).collect())
}

/// Looks up each contact, yielding `None` for unknown ones.
pub(crate) async fn look_up_contacts(
    client: &Client,
    contacts: Vec<String>,
) -> Result<Vec<(String, Option<api::GetContactResponse>)>, ClientError> {
    let lookups = contacts.into_iter().map(|contact| look_up_contact(client.clone(), contact));
    let mut answers = stream::iter(lookups).buffered(QUERIES_IN_FLIGHT);
    let mut found = Vec::new();
    while let Some(answer) = answers.next().await {
        found.push(answer?);
    }
    Ok(found)
}

async fn look_up_contact(
    client: Client,
    contact: String,
) -> Result<(String, Option<api::GetContactResponse>), ClientError> {
    let request = api::GetContactRequest { linearizable: true, contact: contact.clone() };
    match client.ask(request).await {
        Ok(answer) => {
            let api::GetContactResponse { live, records, closed, .. } = &answer;
            let is_known = live.is_some() || closed.is_some() || !records.is_empty();
            Ok((contact, is_known.then_some(answer)))
        }
        Err(ClientError::NotFound { .. }) => Ok((contact, None)),
        Err(error) => Err(error),
    }
}

/// Returns the state hash that all `nodes` had at one log index, not necessarily at the same time,
/// and that index.
///
/// The hash is `None` if the nodes differ or no common index is seen within the timeout.
pub(crate) async fn common_hash(
    readers: &Readers,
    nodes: &[u64],
    timeout: Duration,
) -> (Option<String>, u64) {
    let until = Instant::now() + timeout;
    let mut seen = ObservedHashes::default();
    loop {
        let cluster_view = readers.poll().await;
        for (node, response) in &cluster_view.nodes {
            if let Some((index, hash)) = response.state() {
                seen.record(*node, index, hash);
            }
        }
        if let Some((index, hash)) = seen.compare(nodes) {
            return (hash, index);
        }
        if Instant::now() >= until {
            return (None, seen.last());
        }
        sleep(COMPARE_INTERVAL).await;
    }
}

/// Each node's state hash, by log index.
#[derive(Default)]
struct ObservedHashes(BTreeMap<u64, BTreeMap<u64, String>>);

impl ObservedHashes {
    fn record(&mut self, node: u64, index: u64, hash: &str) {
        self.0.entry(index).or_default().insert(node, hash.to_owned());
        if self.0.len() > INDEXES_KEPT {
            self.0.pop_first();
        }
    }

    fn last(&self) -> u64 {
        self.0.last_key_value().map_or(0, |(index, _)| *index)
    }

    /// Returns the last index observed on all nodes, with their hash if they agree.
    fn compare(&self, nodes: &[u64]) -> Option<(u64, Option<String>)> {
        let all = |hashes: &BTreeMap<u64, String>| nodes.iter().all(|n| hashes.contains_key(n));
        let (index, hashes) = self.0.iter().rev().find(|(_, hashes)| all(hashes))?;
        let mut of_these = nodes.iter().filter_map(|node| hashes.get(node));
        let first = of_these.next()?;
        Some((*index, of_these.all(|other| other == first).then(|| first.clone())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_are_compared_at_common_index() {
        let mut seen = ObservedHashes::default();
        seen.record(1, 10, "a");
        seen.record(2, 11, "b");
        assert_eq!(seen.compare(&[1, 2]), None);
        seen.record(2, 10, "a");
        assert_eq!(seen.compare(&[1, 2]), Some((10, Some("a".into()))));
        seen.record(1, 11, "c");
        assert_eq!(seen.compare(&[1, 2]), Some((11, None)), "the values differ");
        assert_eq!(
            seen.compare(&[2]),
            Some((11, Some("b".into()))),
            "the other node is not running"
        );
        assert_eq!(seen.compare(&[]), None);
    }
}
