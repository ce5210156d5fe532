//! I12: membership changes one step at a time, follows the intent in the log, and converges to it.
//!
//! The intended membership is derived from events alone; the actual membership is the Raft
//! configuration that replicas applied. The number and placement of voters are recomputed here
//! independently.

use std::collections::{BTreeMap, BTreeSet};

use acd::event::Event;
use acd::ids::SiteId;

use super::{Findings, Verdict};
use crate::history::{
    AgreedLog, AppliedEntry, History, Membership, MembershipHistory, ReplicaAction,
};

const VOTERS_MAX: usize = 5;
/// Minimum number of voters that can survive the loss of any one site.
const VOTERS_MIN: usize = 3;
/// Maximum lag, in log entries, of a learner when it is promoted. The leader decides at a lag of
/// 64, but appends a few more batches before the promotion is logged.
const PROMOTION_LAG_MAX: u64 = 64 + 64;

/// A node's intended membership, as declared in the log.
struct NodeIntent {
    site: SiteId,
    votes: bool,
    leaving: bool,
}

/// A model of the cluster membership, built by replaying the log up to some index.
#[derive(Default)]
struct MembershipModel {
    intents: BTreeMap<u64, NodeIntent>,
    /// Highest node ID assigned so far.
    highest_id: u64,
    removed: BTreeSet<u64>,
    incarnations: BTreeMap<u64, u128>,
    membership: Membership,
    /// The lowest intended voter count since the voters last changed. The leader may have decided
    /// on the next change at any point in that period.
    min_intended_voters: Option<usize>,
}

/// Checks that membership changes one step at a time and converges to the intent in the log
/// (invariant I12). Returns `None` if the run has no planned membership changes.
pub(super) fn check_membership(history: &History, log: &AgreedLog) -> Option<Verdict> {
    let members = history.members.as_ref()?;
    let (account, mut findings) = check_changes(members, log);
    account.check_final(history, members, &mut findings);
    let nothing = account.removed.is_empty() || members.applied.len() < 2;
    Some(match findings.verdict() {
        Verdict::True if nothing => {
            Verdict::Unknown { why: "the membership did not change".into() }
        }
        verdict => verdict,
    })
}

/// Checks the membership changes of an unfinished run (invariant I12), without checking the final
/// membership.
pub(super) fn check_membership_so_far(history: &History, log: &AgreedLog) -> Option<Verdict> {
    let (_, findings) = check_changes(history.members.as_ref()?, log);
    Some(findings.verdict())
}

/// Checks each membership change in the log, and returns the resulting model with any violation.
fn check_changes(members: &MembershipHistory, log: &AgreedLog) -> (MembershipModel, Findings) {
    let mut findings = Findings::default();
    for index in &members.conflicts {
        findings.report_at_index(*index, || "replicas applied two memberships".into());
    }
    let mut account = MembershipModel::default();
    let mut changes = members.applied.iter().peekable();
    for entry in log.entries.values() {
        while let Some((index, membership)) = changes.next_if(|(index, _)| **index < entry.index) {
            account.apply_membership(*index, membership, &mut findings);
        }
        account.apply_entry(entry, &mut findings);
    }
    for (index, membership) in changes {
        account.apply_membership(*index, membership, &mut findings);
    }
    (account, findings)
}

impl MembershipModel {
    fn apply_entry(&mut self, entry: &AppliedEntry, findings: &mut Findings) {
        let index = entry.index;
        for (submission, answer) in entry.submissions.iter().zip(&entry.results) {
            let number = submission.principal.as_str().strip_prefix("node-");
            let number = number.and_then(|number| number.parse().ok());
            if let Some(node) = number.filter(|node| self.removed.contains(node))
                && answer.is_ok()
            {
                let command = &submission.command;
                let why =
                    || format!("node {node} submitted a command after its removal: {command:?}");
                findings.report_at_index(index, why);
            }
        }
        for event in &entry.events {
            match event {
                Event::NodeAdded { node, site, role } => {
                    if node.0 <= self.highest_id {
                        let why = || format!("node ID {} was assigned twice", node.0);
                        findings.report_at_index(index, why);
                    }
                    self.highest_id = self.highest_id.max(node.0);
                    let intent =
                        NodeIntent { site: site.clone(), votes: role.votes(), leaving: false };
                    self.intents.insert(node.0, intent);
                }
                Event::NodeRoleChanged { node, role } => {
                    if let Some(intent) = self.intents.get_mut(&node.0) {
                        intent.votes = role.votes();
                    }
                }
                Event::NodeLeaving { node } => {
                    if let Some(intent) = self.intents.get_mut(&node.0) {
                        intent.leaving = true;
                    }
                }
                Event::NodeRemoved { node } => {
                    self.intents.remove(&node.0);
                    self.removed.insert(node.0);
                    if self.membership.incarnations.contains_key(&node.0) {
                        let why =
                            || format!("node {} was removed while still a Raft member", node.0);
                        findings.report_at_index(index, why);
                    }
                }
                Event::TermStarted { leader, .. } if self.removed.contains(&leader.0) => {
                    findings.report_at_index(index, || {
                        format!("node {} is the leader after its removal", leader.0)
                    });
                }
                _ => continue,
            }
            let intended = self.intended_voters();
            self.min_intended_voters = self.min_intended_voters.into_iter().chain(intended).min();
        }
    }

    /// Returns the largest voter count at which no single site holds a quorum, or `None` if there
    /// is no such count.
    fn intended_voters(&self) -> Option<usize> {
        let mut sites: BTreeMap<&SiteId, usize> = BTreeMap::new();
        for intent in self.intents.values().filter(|intent| intent.votes && !intent.leaving) {
            *sites.entry(&intent.site).or_default() += 1;
        }
        let fits = |count: &usize| {
            let usable_voters = sites.values().map(|at_site| (*at_site).min((count - 1) / 2));
            usable_voters.sum::<usize>() >= *count
        };
        [VOTERS_MAX, VOTERS_MIN].into_iter().find(fits)
    }

    /// Returns the site that holds a quorum of `voters`, if any.
    fn site_with_quorum(&self, voters: &BTreeSet<u64>) -> Option<&SiteId> {
        let mut sites: BTreeMap<&SiteId, usize> = BTreeMap::new();
        for site in
            voters.iter().filter_map(|node| self.intents.get(node)).map(|intent| &intent.site)
        {
            *sites.entry(site).or_default() += 1;
        }
        sites.into_iter().find(|(_, at_site)| 2 * at_site > voters.len()).map(|(site, _)| site)
    }

    fn apply_membership(&mut self, index: u64, to: &Membership, findings: &mut Findings) {
        let before = std::mem::replace(&mut self.membership, to.clone());
        let is_first = before.configs.is_empty();
        if !is_first && !is_valid_transition(&before.configs, &to.configs) {
            let (from, to) = (&before.configs, &to.configs);
            findings.report_at_index(index, || format!("{from:?} becomes {to:?} in one change"));
        }
        if !is_first && before.configs != to.configs && before.incarnations != to.incarnations {
            // A voter change may demote a voter to learner, but must not add or remove members.
            findings.report_at_index(index, || "members and voters change at once".into());
        }
        for (node, incarnation) in &to.incarnations {
            if self.removed.contains(node) {
                findings
                    .report_at_index(index, || format!("node {node} was removed, and is a member"));
            }
            if *self.incarnations.entry(*node).or_insert(*incarnation) != *incarnation {
                findings.report_at_index(index, || {
                    format!("node {node} is a member with another disk")
                });
            }
        }
        match to.configs.as_slice() {
            [from, voters] => {
                for node in voters.difference(from) {
                    let reached = to.last_indexes.get(node).copied().unwrap_or_default();
                    let lag = index.saturating_sub(reached);
                    if lag > PROMOTION_LAG_MAX {
                        let why = || format!("node {node} was promoted while {lag} entries behind");
                        findings.report_at_index(index, why);
                    }
                }
            }
            [voters] if !is_first => self.apply_voters(index, voters, &before.configs, findings),
            _ => {}
        }
    }

    /// Checks a change to the voter set at log index `index`, and applies it to the model.
    fn apply_voters(
        &mut self,
        index: u64,
        voters: &BTreeSet<u64>,
        before: &[BTreeSet<u64>],
        findings: &mut Findings,
    ) {
        let from = before.first().unwrap_or(voters);
        let can_be_spread = self.intended_voters().is_some();
        if can_be_spread
            && self.site_with_quorum(from).is_none()
            && let Some(site) = self.site_with_quorum(voters)
        {
            findings.report_at_index(index, || format!("{site} has a majority of {voters:?}"));
        }
        let keeps = |node: &u64| self.intents.get(node).is_some_and(|w| w.votes && !w.leaving);
        if voters.len() < from.len() {
            let why = || format!("{from:?} becomes {voters:?} without an operator's request");
            if from.iter().all(keeps) {
                findings.report_at_index(index, why);
            } else if self.min_intended_voters.is_none_or(|intended| voters.len() < intended) {
                findings.report_at_index(index, || {
                    format!("too few voters remain: {voters:?} of {from:?}")
                });
            }
        }
        if before.len() > 1 {
            self.min_intended_voters = self.intended_voters();
        }
    }

    /// Checks that the membership at the end of the run matches the intended membership.
    fn check_final(&self, history: &History, members: &MembershipHistory, findings: &mut Findings) {
        let at_end = || "the end".to_owned();
        let intended: BTreeSet<_> = self.intents.keys().collect();
        let are: BTreeSet<_> = self.membership.incarnations.keys().collect();
        if intended != are {
            findings.at(|| format!("the members are {are:?}, expected {intended:?}"), at_end);
        }
        if let Some((node, _)) = self.intents.iter().find(|(_, intent)| intent.leaving) {
            findings.at(|| format!("the retirement of node {node} is unfinished"), at_end);
        }
        let keeps = |node: &u64| self.intents.get(node).is_some_and(|intent| intent.votes);
        match self.membership.configs.as_slice() {
            [voters] => {
                let is_as_meant = Some(voters.len()) == self.intended_voters()
                    && voters.iter().all(keeps)
                    && self.site_with_quorum(voters).is_none();
                if !is_as_meant {
                    let intended = self.intended_voters();
                    findings
                        .at(|| format!("the voters are {voters:?}, expected {intended:?}"), at_end);
                }
            }
            configs => {
                findings.at(|| format!("a membership change is unfinished: {configs:?}"), at_end)
            }
        }
        if members.converged.is_none() {
            findings.at(|| "the time limit was exceeded".into(), at_end);
        }
        for (node, at) in &members.removed {
            if !self.removed.contains(node) {
                let why = || format!("node {node} exited as removed, but is a member");
                findings.at(why, || format!("{at} ms"));
            }
        }
        if let Some(node) = members.running.intersection(&self.removed).next() {
            findings.at(|| format!("node {node} is still running after its removal"), at_end);
        }
        for (node, at) in &members.wiped {
            let later = history.runs.iter().filter(|run| run.node == *node && run.started >= *at);
            let actions = later.flat_map(|run| &run.actions);
            let knows = actions
                .filter(|action| !matches!(action, ReplicaAction::Restored { index: 0, .. }));
            if knows.count() > 0 {
                let why = || format!("node {node} kept participating after losing its disk");
                findings.at(why, || format!("{at} ms"));
            }
        }
    }
}

/// Returns whether a single log entry may change the voter sets from `from` to `to`. Voters may
/// change only by entering or leaving a joint configuration.
fn is_valid_transition(from: &[BTreeSet<u64>], to: &[BTreeSet<u64>]) -> bool {
    match (from, to) {
        ([a], [b]) => a == b,
        ([a], [b, _]) => a == b,
        ([_, b], [c]) => b == c,
        ([a, b], [c, d]) => (a, b) == (c, d),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use acd::site::NodeRole;

    use super::*;

    const SITES: [&str; 4] = ["kyiv", "lviv", "dnipro", "odesa"];

    /// Returns a membership model with four nodes at four sites, three of them voters.
    fn four_site_model() -> MembershipModel {
        let mut account = MembershipModel::default();
        let events = (1..).zip(SITES).map(|(node, site)| Event::NodeAdded {
            node: acd::ids::NodeId(node),
            site: SiteId::new(site).unwrap(),
            role: NodeRole::Voter,
        });
        let findings = apply_events(&mut account, 1, events.collect());
        assert_eq!(findings, None);
        assert_eq!(change_membership(&mut account, 2, &[&[1, 2, 3]], &[1, 2, 3, 4]), None);
        account
    }

    fn apply_events(
        account: &mut MembershipModel,
        index: u64,
        events: Vec<Event>,
    ) -> Option<String> {
        let mut findings = Findings::default();
        let entry = AppliedEntry {
            index,
            stamp: acd::time::LogTime(index),
            submissions: Vec::new(),
            results: Vec::new(),
            events,
            hash: None,
        };
        account.apply_entry(&entry, &mut findings);
        findings.0.map(|(why, _)| why)
    }

    fn change_membership(
        account: &mut MembershipModel,
        at: u64,
        configs: &[&[u64]],
        of: &[u64],
    ) -> Option<String> {
        let mut findings = Findings::default();
        let configs = configs.iter().map(|config| config.iter().copied().collect()).collect();
        let incarnations = of.iter().map(|node| (*node, u128::from(*node))).collect();
        let last_indexes = of.iter().map(|node| (*node, at - 1)).collect();
        let membership = Membership { configs, incarnations, last_indexes };
        account.apply_membership(at, &membership, &mut findings);
        findings.0.map(|(why, _)| why)
    }

    fn retire(account: &mut MembershipModel, node: u64) {
        let leaving = Event::NodeLeaving { node: acd::ids::NodeId(node) };
        assert_eq!(apply_events(account, 5, vec![leaving]), None);
    }

    #[test]
    fn replacing_retired_voter_is_accepted() {
        let mut account = four_site_model();
        retire(&mut account, 2);
        let all = [1, 2, 3, 4];
        assert_eq!(change_membership(&mut account, 6, &[&[1, 2, 3], &[1, 3, 4]], &all), None);
        assert_eq!(change_membership(&mut account, 7, &[&[1, 3, 4]], &all), None);
        assert_eq!(change_membership(&mut account, 8, &[&[1, 3, 4]], &[1, 3, 4]), None);
        let removed = || vec![Event::NodeRemoved { node: acd::ids::NodeId(2) }];
        assert_eq!(apply_events(&mut account, 9, removed()), None);
        let back = change_membership(&mut account, 10, &[&[1, 3, 4]], &all).unwrap();
        assert!(back.contains("node 2 was removed, and is a member"), "{back}");
    }

    #[test]
    fn detects_two_changes_at_once() {
        let all = [1, 2, 3, 4];
        let found = change_membership(&mut four_site_model(), 6, &[&[1, 3, 4]], &all).unwrap();
        assert!(found.contains("in one change"), "{found}");
    }

    #[test]
    fn detects_unrequested_loss_of_voters() {
        let mut account = four_site_model();
        let all = [1, 2, 3, 4];
        assert_eq!(change_membership(&mut account, 6, &[&[1, 2, 3], &[1]], &all), None);
        let found = change_membership(&mut account, 7, &[&[1]], &all).unwrap();
        assert!(found.contains("kyiv has a majority"), "{found}");
    }

    #[test]
    fn detects_promotion_of_lagging_learner() {
        let mut account = four_site_model();
        let mut findings = Findings::default();
        let all = [1, 2, 3, 4];
        let last_indexes =
            all.iter().map(|node| (*node, if *node == 4 { 7 } else { 899 })).collect();
        let configs = [[1, 2, 3], [1, 2, 4]].map(BTreeSet::from).to_vec();
        let incarnations = all.iter().map(|node| (*node, u128::from(*node))).collect();
        account.apply_membership(
            900,
            &Membership { configs, incarnations, last_indexes },
            &mut findings,
        );
        let (why, _) = findings.0.unwrap();
        assert!(why.contains("node 4 was promoted while 893 entries behind"), "{why}");
    }

    #[test]
    fn detects_reused_node_id() {
        let again = Event::NodeAdded {
            node: acd::ids::NodeId(3),
            site: SiteId::new("kyiv").unwrap(),
            role: NodeRole::Voter,
        };
        let found = apply_events(&mut four_site_model(), 6, vec![again]).unwrap();
        assert!(found.contains("assigned twice"), "{found}");
    }
}
