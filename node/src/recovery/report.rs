//! The report of a check of a node's folder, in a portable form.

use std::fmt;

use acd::time::LogTime;
use language::tr;
use serde::{Deserialize, Serialize};

use crate::explain::Explanation;
use crate::raft::{LogId, Vote};

/// The report on a node's folder. Numbers of 128 bits, and the epoch, are hexadecimal digits.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub folder: String,
    /// The cluster in the marker.
    pub cluster: Option<String>,
    /// The node in the marker.
    pub node: Option<u64>,
    /// The site in the marker.
    pub site: Option<String>,
    /// The disk's incarnation in the marker.
    pub incarnation: Option<String>,
    pub name: Option<String>,
    /// The cluster's epoch.
    pub epoch: Option<String>,
    pub vote: Option<VoteReport>,
    pub log: Option<LogReport>,
    /// The last entry of the latest snapshot.
    pub snapshot: Option<LogPosition>,
    /// The last entry that can be applied.
    pub applied: Option<u64>,
    pub state_hash: Option<String>,
    /// Log time at that entry, in milliseconds since 1970.
    pub log_time_ms: Option<u64>,
    pub rules_version: Option<u32>,
    pub members: Vec<MemberReport>,
    pub records: Option<RecordReport>,
    /// The end of the node's certificate, in seconds since 1970.
    pub certificate_expires_s: Option<u64>,
    /// Whether this node has the authority's key.
    pub authority: bool,
    /// The epochs of the islands in the folder. Their calls may not be merged into the cluster yet.
    #[serde(default)]
    pub islands: Vec<String>,
    /// The most serious first.
    pub findings: Vec<Finding>,
}

/// The last vote of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VoteReport {
    pub term: u64,
    /// The candidate's or leader's node.
    pub node: u64,
    /// Whether a quorum granted it.
    pub committed: bool,
}

/// A position in the log. Ordered as in Raft: by term, then node, then index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LogPosition {
    /// The term of the leader that wrote the entry.
    pub term: u64,
    /// The leader's node.
    pub node: u64,
    pub index: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogReport {
    /// The index of the first entry. None: the log has no entries.
    pub first: Option<u64>,
    pub last: Option<LogPosition>,
    /// The last entry that this node knew to be committed.
    pub committed: Option<LogPosition>,
    /// Whether a crash left an incomplete record at the end, which does not count.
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
    /// The first and the last log entry that they cover. None: there are no records.
    pub covers: Option<Range>,
    /// Entries without their records, between those two or from the last one to the snapshot.
    pub missing: Vec<Range>,
    /// Whether the records have an index. A node rebuilds an index that does not fit.
    pub indexed: bool,
}

/// A range of log entries, including both ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Range {
    pub from: u64,
    pub to: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    /// The part: marker, log, snapshots, state, records, identity, authority, config, recovery.
    pub part: String,
    /// A code with an entry in `docs/errors.md`.
    pub code: String,
    pub why: String,
    pub remedy: String,
    /// Whether the state in this folder is not reliable, so that no cluster is recovered from it.
    pub state_in_doubt: bool,
}

impl Finding {
    pub(super) fn new(part: &str, explanation: Explanation, state_in_doubt: bool) -> Self {
        let Explanation { code, what: _, why, remedy } = explanation;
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

/// For people, in their language.
impl fmt::Display for LogPosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { index, term, node: _ } = self;
        f.write_str(&tr!("entry {index}, of term {term}", index, term))
    }
}

impl Report {
    pub fn is_well(&self) -> bool {
        self.findings.is_empty()
    }

    /// The finding that makes the state unreliable.
    pub fn doubt(&self) -> Option<&Finding> {
        self.findings.iter().find(|finding| finding.state_in_doubt)
    }

    pub fn last(&self) -> Option<LogPosition> {
        // An empty log ends where its snapshot does.
        self.log.and_then(|log| log.last).max(self.snapshot)
    }

    /// The last entry that is certainly committed. Snapshots contain only committed entries.
    pub fn committed(&self) -> Option<LogPosition> {
        self.log.and_then(|log| log.committed).max(self.snapshot)
    }

    /// The voters, by number.
    pub fn voters(&self) -> impl Iterator<Item = &MemberReport> {
        self.members.iter().filter(|member| member.voter)
    }

    pub fn log_time(&self) -> Option<LogTime> {
        self.log_time_ms.map(LogTime)
    }
}
