//! The portable report produced by checking a node's data directory.

use std::fmt;

use acd::time::LogTime;
use i18n::tr;
use serde::{Deserialize, Serialize};

use crate::explain::Explanation;
use crate::raft::{LogId, Vote};

/// A report on a node's data directory. The epoch and 128-bit numbers are in hexadecimal.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DirReport {
    pub folder: String,
    /// The cluster id from the directory's `marker` file.
    pub cluster: Option<String>,
    /// The node id from the directory's `marker` file.
    pub node: Option<u64>,
    /// The site from the directory's `marker` file.
    pub site: Option<String>,
    /// The disk incarnation from the directory's `marker` file.
    pub incarnation: Option<String>,
    pub name: Option<String>,
    /// The cluster's epoch.
    pub epoch: Option<String>,
    pub vote: Option<VoteReport>,
    pub log: Option<LogReport>,
    /// The last entry of the latest snapshot.
    pub snapshot: Option<LogPosition>,
    /// The index of the last log entry that can be applied to the state.
    pub applied: Option<u64>,
    pub state_hash: Option<String>,
    /// Log time at the last entry that can be applied, in milliseconds since the Unix epoch.
    pub log_time_ms: Option<u64>,
    pub rules_version: Option<u32>,
    pub members: Vec<MemberReport>,
    pub records: Option<RecordReport>,
    /// Expiry of the node's certificate, in seconds since the Unix epoch.
    pub certificate_expires_s: Option<u64>,
    /// Whether the node holds the key of the cluster's certificate authority (CA).
    pub authority: bool,
    /// The epochs of the island-mode states stored in the directory. Their calls may not have been
    /// merged into the cluster yet.
    #[serde(default)]
    pub islands: Vec<String>,
    /// The problems found, most serious first.
    pub findings: Vec<Finding>,
}

/// A node's last vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VoteReport {
    pub term: u64,
    /// The node id of the candidate or leader.
    pub node: u64,
    /// Whether a quorum granted the vote.
    pub committed: bool,
}

/// A position in the log. Ordered as in Raft: by term, then node, then index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LogPosition {
    /// The term of the leader that wrote the entry.
    pub term: u64,
    /// The leader's node id.
    pub node: u64,
    pub index: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogReport {
    /// The index of the first entry, or `None` if the log is empty.
    pub first: Option<u64>,
    pub last: Option<LogPosition>,
    /// The last entry that this node knew to be committed.
    pub committed: Option<LogPosition>,
    /// Whether a crash left a torn record at the end, which is ignored.
    pub torn: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberReport {
    pub node: u64,
    pub site: String,
    pub address: String,
    pub voter: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordReport {
    /// The number of record files.
    pub segments: u64,
    /// The number of records in the readable files.
    pub records: u64,
    /// The range of log entries covered, or `None` if there are no records.
    pub covers: Option<EntryRange>,
    /// Log ranges without records, either within `covers` or between its end and the snapshot.
    pub missing: Vec<EntryRange>,
    /// Whether the record store has an index. The node rebuilds an index that is out of date.
    pub indexed: bool,
}

/// An inclusive range of log entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryRange {
    pub from: u64,
    pub to: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    /// The component of the data directory that has the problem: `marker`, `log`, `snapshots`,
    /// `state`, `records`, `identity`, `authority`, `config` or `recovery`.
    pub part: String,
    /// An error code listed in `docs/errors.md`.
    pub code: String,
    pub why: String,
    pub remedy: String,
    /// Whether this finding makes the state too unreliable to recover a cluster from.
    pub state_in_doubt: bool,
}

impl Finding {
    pub(super) fn new(part: &str, explanation: Explanation, state_in_doubt: bool) -> Self {
        let Explanation { code, problem: _, why, remedy } = explanation;
        Self { part: part.to_owned(), code: code.to_owned(), why, remedy, state_in_doubt }
    }
}

impl From<LogId> for LogPosition {
    fn from(id: LogId) -> Self {
        let leader = id.committed_leader_id();
        Self { term: leader.term, node: leader.node_id, index: id.index }
    }
}

impl From<Vote> for VoteReport {
    fn from(vote: Vote) -> Self {
        let Vote { leader_id, committed } = vote;
        Self { term: leader_id.term, node: leader_id.node_id, committed }
    }
}

/// Formats a log position in the user's language.
impl fmt::Display for LogPosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { index, term, node: _ } = self;
        f.write_str(&tr!("check-log-position", index, term))
    }
}

impl DirReport {
    pub fn is_healthy(&self) -> bool {
        self.findings.is_empty()
    }

    /// Returns the first finding that makes the state unreliable, if any.
    pub fn blocking_finding(&self) -> Option<&Finding> {
        self.findings.iter().find(|finding| finding.state_in_doubt)
    }

    pub fn last(&self) -> Option<LogPosition> {
        // An empty log ends where its snapshot does.
        self.log.and_then(|log| log.last).max(self.snapshot)
    }

    /// Returns the last entry known to be committed. Snapshots contain only committed entries.
    pub fn committed(&self) -> Option<LogPosition> {
        self.log.and_then(|log| log.committed).max(self.snapshot)
    }

    /// Returns the voters, ordered by node id.
    pub fn voters(&self) -> impl Iterator<Item = &MemberReport> {
        self.members.iter().filter(|member| member.voter)
    }

    pub fn log_time(&self) -> Option<LogTime> {
        self.log_time_ms.map(LogTime)
    }
}
