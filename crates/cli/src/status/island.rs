//! The status of islands (partitioned sites that serve their own callers) and their merges.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use api::island_status::State;
use client::Client;
use i18n::{localise_received, tr};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::AlarmRow;
use crate::connection::island::QUERY_TIMEOUT;
use crate::output::time;

/// The id prefix of island alarms.
const ALARM_PREFIX: &str = "island:";

/// An island that is serving callers or being merged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct IslandRow {
    /// The island's random epoch, in hex.
    pub epoch: String,
    pub site: String,
    /// The node that runs the island.
    pub node: u64,
    /// The island's state: `serves`; `ended` if it accepts no more commands but is not fully
    /// merged; or `given-back` once it is fully merged.
    pub state: &'static str,
    /// When the island started.
    pub began_ms: u64,
    /// Live contacts on the island.
    pub contacts: u32,
    /// Agents logged in on the island.
    pub agents: u32,
    /// Contacts, live or closed, that have not been merged yet.
    pub to_give_back: u32,
    /// The operator who ended the island, if any.
    pub ended_by: Option<String>,
    /// The epoch as a number, for requests to the island.
    #[serde(skip)]
    pub number: u64,
}

/// The result of merging an island.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MergeRow {
    /// The island's random epoch, in hex.
    pub epoch: String,
    /// When the island started.
    pub began_ms: u64,
    /// When the most recent batch of the island's data was merged.
    pub at_ms: u64,
    /// Whether the merge is complete.
    pub whole: bool,
    /// Contacts that closed on the island.
    pub closed: u32,
    /// Contacts that continued in the cluster.
    pub live: u32,
    #[serde(skip)]
    pub site: String,
}

/// The islands known to the responding nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Islands {
    /// Islands that are serving or being merged, sorted by site.
    pub now: Vec<IslandRow>,
    /// Recent completed merges, newest first.
    pub past_merges: Vec<MergeRow>,
}

impl Islands {
    /// Queries all nodes concurrently for their islands.
    pub async fn read(client: &Client) -> Self {
        let answers = client.islands(QUERY_TIMEOUT).await;
        Self::of(answers.into_iter().map(|(_, answer)| answer))
    }

    pub fn of(answers: impl Iterator<Item = api::GetIslandResponse>) -> Self {
        let (mut now, mut past_merges) = (Vec::new(), BTreeMap::new());
        for answer in answers {
            let api::GetIslandResponse { node, island, given_back, .. } = answer;
            now.extend(island.and_then(|status| IslandRow::of(node, status)));
            let rows = given_back.into_iter().filter(|merge| merge.whole).map(MergeRow::of);
            past_merges.extend(rows.map(|row| (row.epoch.clone(), row)));
        }
        now.sort_by(|a, b| (&a.site, a.began_ms).cmp(&(&b.site, b.began_ms)));
        let mut past_merges: Vec<_> = past_merges.into_values().collect();
        past_merges.sort_by_key(|row| Reverse(row.at_ms));
        // The node that ran an island may not know yet that the merge has completed.
        now.retain(|island| !past_merges.iter().any(|row| row.epoch == island.epoch));
        Self { now, past_merges }
    }
}

impl IslandRow {
    /// Converts the island status reported by `node`. Returns `None` if the status does not
    /// identify the island.
    pub fn of(node: u64, status: api::IslandStatus) -> Option<Self> {
        let state = match status.state() {
            State::Serves => "serves",
            State::GivenBack => "given-back",
            State::Ended | State::Unspecified => "ended",
        };
        let api::IslandStatus { island, contacts, agents, to_give_back, ended_by, .. } = status;
        let stored::Island { epoch: number, site, began_ms, .. } = island?;
        let epoch = hex(number);
        Some(Self {
            epoch,
            site,
            node,
            state,
            began_ms,
            contacts,
            agents,
            to_give_back,
            ended_by,
            number,
        })
    }

    /// Summarises the island's activity: its calls and agents, and the contacts left to merge.
    pub fn progress(&self) -> String {
        let left = tr!("island-left-to-merge", count = self.to_give_back);
        if self.state != "serves" {
            return left;
        }
        let calls = tr!("island-call-count", count = self.contacts);
        let agents = tr!("agent-count", count = self.agents);
        format!("{calls}, {agents}; {left}")
    }

    pub fn describe(&self) -> String {
        let (site, progress) = (&self.site, self.progress());
        match self.state {
            "serves" => tr!("island-status-active", site, time = time(self.began_ms), progress),
            _ => tr!("island-status-ended", site, progress),
        }
    }
}

impl MergeRow {
    pub fn of(stored: stored::GivenBack) -> Self {
        let stored::GivenBack { island, whole, at_ms, closed, live, .. } = stored;
        let stored::Island { epoch, site, began_ms, .. } = island.unwrap_or_default();
        Self { epoch: hex(epoch), began_ms, at_ms, whole, closed, live, site }
    }
}

fn hex(epoch: u64) -> String {
    format!("{epoch:016x}")
}

/// Returns the texts of island alarms for sites that have no entry in `known_islands`.
pub(super) fn suspected_islands(alarms: &[AlarmRow], known_islands: &[IslandRow]) -> Vec<String> {
    let is_new = |alarm: &&AlarmRow| {
        let site = alarm.id.strip_prefix(ALARM_PREFIX);
        site.is_some_and(|site| !known_islands.iter().any(|island| island.site == site))
    };
    alarms.iter().filter(is_new).map(|alarm| localise_received(&alarm.text).into_owned()).collect()
}

/// Returns whether an alarm concerns a site that may be in island mode.
pub fn is_island_alarm(alarm: &str) -> bool {
    alarm.starts_with(ALARM_PREFIX)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn island_response(node: u64, epoch: u64, whole: bool) -> api::GetIslandResponse {
        let island =
            stored::Island { epoch, site: "kyiv".into(), began_ms: 1_000, ..Default::default() };
        let status = api::IslandStatus {
            island: Some(island.clone()),
            state: State::Serves.into(),
            contacts: 1,
            agents: 5,
            to_give_back: 31,
            ended_by: None,
        };
        let merge =
            stored::GivenBack { island: Some(island), whole, at_ms: 9_000, ..Default::default() };
        api::GetIslandResponse {
            node,
            site: "kyiv".into(),
            island: Some(status),
            given_back: vec![merge],
            ..Default::default()
        }
    }

    #[test]
    fn island_is_listed_until_fully_merged() {
        let islands = Islands::of([island_response(1, 0xfeed, false)].into_iter());
        let expected =
            "kyiv in ISLAND MODE since 1970-01-01 00:00:01Z: 1 call, 5 agents; 31 left to merge";
        assert_eq!(islands.now.iter().map(IslandRow::describe).collect::<Vec<_>>(), [expected]);
        assert_eq!((&*islands.now[0].epoch, islands.past_merges.len()), ("000000000000feed", 0));
        // Another node already knows that the merge is complete.
        let mut other = island_response(2, 0xfeed, true);
        other.island = None;
        let islands = Islands::of([island_response(1, 0xfeed, false), other].into_iter());
        assert!(islands.now.is_empty() && islands.past_merges.len() == 1, "{islands:?}");
    }
}
