//! Plans a recovery and determines its potential data loss.

use super::RecoveryError;
use super::inspect::DirInspection;
use super::report::{DirReport, EntryRange, Finding, LogPosition, MemberReport};
use i18n::tr;

/// A surviving node other than the one being recovered from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Survivor {
    pub node: u64,
    pub last: Option<LogPosition>,
}

#[derive(Clone, Debug)]
pub struct RecoveryPlan {
    /// The node from which the cluster is recovered.
    pub node: u64,
    pub site: String,
    pub last: LogPosition,
    /// The last entry known to be committed.
    pub committed: Option<LogPosition>,
    /// Number of entries after the last one known to be committed, which may or may not have been
    /// acknowledged. Recovery commits them.
    pub uncommitted: u64,
    /// Log time at the end of the log.
    pub log_time_ms: u64,
    /// The other surviving nodes whose logs were compared with this node's.
    pub other_survivors: Vec<Survivor>,
    /// The members to be dropped, with their sites.
    pub dropped: Vec<MemberReport>,
    /// The number of voters in the membership.
    pub voters: usize,
    /// Number of voters whose state is unknown. They may have acknowledged later entries.
    pub unknown_voters: usize,
    /// Whether this node holds the CA key, without which no node can join.
    pub has_ca_key: bool,
    /// The Raft term in which the recovered cluster starts, greater than all known terms.
    pub term: u64,
    /// Problems found in the data directory that do not affect the recovered state.
    pub remarks: Vec<String>,
}

impl RecoveryPlan {
    /// Creates a plan by comparing this node's data with the other survivors' reports.
    ///
    /// # Errors
    ///
    /// Returns [`RecoveryError::UnreliableData`], [`RecoveryError::MissingData`],
    /// [`RecoveryError::Behind`], [`RecoveryError::HasQuorum`] or [`RecoveryError::Inconsistent`].
    pub fn build(
        inspection: &DirInspection,
        survivor_reports: &[DirReport],
    ) -> Result<Self, RecoveryError> {
        let own = &inspection.report;
        if let Some(doubt) = own.blocking_finding() {
            let (dir, finding) = (own.folder.clone(), Box::new(doubt.clone()));
            return Err(RecoveryError::UnreliableData { folder: dir, finding });
        }
        let nothing = |what: &str| RecoveryError::MissingData { what: what.to_owned() };
        let node = own.node.ok_or_else(|| nothing("the data directory has no marker file"))?;
        let site = own.site.clone().unwrap_or_default();
        let last = own.last().ok_or_else(|| nothing("the node's log is empty"))?;
        if own.name.is_none() {
            return Err(nothing("the cluster was never initialised"));
        }
        if !own.members.iter().any(|member| member.node == node) {
            let what = tr!("recover-node-removed", node);
            return Err(RecoveryError::Inconsistent { what });
        }
        let mut terms = vec![last.term];
        terms.extend(own.vote.map(|vote| vote.term));
        let mut survivors = vec![node];
        let mut committed = own.committed();
        let mut standings = Vec::new();
        for other in survivor_reports {
            let survivor = check_survivor(own, node, other)?;
            if let Some(other_last) = survivor.last.filter(|other_last| *other_last > last) {
                let (own, node) = (Some(last), survivor.node);
                return Err(RecoveryError::Behind { own, node, other: other_last });
            }
            if survivors.contains(&survivor.node) {
                let what = format!("node {} is specified twice", survivor.node);
                return Err(RecoveryError::Inconsistent { what });
            }
            terms.extend(other.vote.map(|vote| vote.term));
            terms.extend(survivor.last.map(|last| last.term));
            // An entry that any survivor knows to be committed is also in the longest log.
            committed = committed.max(other.committed());
            survivors.push(survivor.node);
            standings.push(survivor);
        }
        let voters: Vec<u64> = own.voters().map(|member| member.node).collect();
        let alive: Vec<u64> =
            survivors.iter().copied().filter(|node| voters.contains(node)).collect();
        if alive.len() * 2 > voters.len() {
            return Err(RecoveryError::HasQuorum { nodes: alive, voters: voters.len() });
        }
        let committed_len = committed.map_or(0, |committed| committed.index + 1);
        // No peer remains that could supply the missing records.
        let missing = own.records.iter().flat_map(|records| &records.missing);
        let lost = missing.map(|EntryRange { from, to }| tr!("recover-records-lost", from, to));
        let is_reported = |finding: &&Finding| {
            !["E-CHECK-RECORDS", "E-SEGMENT-MISSING"].contains(&finding.code.as_str())
        };
        let remarks = own.findings.iter().filter(is_reported).map(|finding| {
            format!("{} ({}): {}; {}", finding.part, finding.code, finding.why, finding.remedy)
        });
        Ok(Self {
            node,
            site,
            last,
            committed,
            uncommitted: (last.index + 1).saturating_sub(committed_len),
            log_time_ms: own.log_time_ms.unwrap_or_default(),
            other_survivors: standings,
            dropped: own.members.iter().filter(|member| member.node != node).cloned().collect(),
            voters: voters.len(),
            unknown_voters: voters.len() - alive.len(),
            has_ca_key: own.authority,
            term: terms.into_iter().max().unwrap_or_default().saturating_add(1),
            remarks: lost.chain(remarks).collect(),
        })
    }
}

/// Checks that the surviving node described by `other` belongs to the same cluster and epoch as
/// this node, described by `own`.
fn check_survivor(
    own: &DirReport,
    node: u64,
    other: &DirReport,
) -> Result<Survivor, RecoveryError> {
    let unsuitable = |what: String| RecoveryError::Inconsistent { what };
    let file = &other.folder;
    let Some(number) = other.node.filter(|_| other.cluster == own.cluster) else {
        return Err(unsuitable(tr!("recover-survivor-other-cluster", file)));
    };
    if number == node {
        return Err(unsuitable(tr!("recover-survivor-same-node", file, node)));
    }
    if other.epoch.is_some() && other.epoch != own.epoch {
        return Err(unsuitable(tr!("recover-survivor-other-epoch", file)));
    }
    Ok(Survivor { node: number, last: other.last() })
}
