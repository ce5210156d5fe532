//! I12: membership changes one step at a time, follows the intent in the log, and converges to it.
//!
//! The intended membership is derived from events alone; the actual membership is the Raft
//! configuration that replicas applied. The number and placement of voters are recomputed here
//! independently.

use std::collections::{BTreeMap, BTreeSet};

use acd::event::Event;
use acd::ids::SiteId;

use super::{Findings, Verdict};
use crate::history::{AppliedEntry, History, Log, Members, Membership, ReplicaAct};

const VOTERS_MAX: usize = 5;
/// Minimum number of voters that can survive the loss of any one site.
const VOTERS_MIN: usize = 3;
/// Maximum lag, in entries, of a learner at promotion. The leader promotes at a lag of 64, but has
/// advanced by a few batches by then.
const LACKS_MAX: u64 = 64 + 64;

/// The intended state of a node.
struct Wish {
    site: SiteId,
    votes: bool,
    leaving: bool,
}

/// Membership state up to a log position.
#[derive(Default)]
struct Account {
    wishes: BTreeMap<u64, Wish>,
    /// Highest node ID assigned so far.
    given: u64,
    removed: BTreeSet<u64>,
    incarnations: BTreeMap<u64, u128>,
    membership: Membership,
    /// Minimum intended number of voters since the last voter change. The leader may have decided
    /// at any point in that period.
    fewest_meant: Option<usize>,
}

/// Checks I12. Returns `None` if the run has no planned membership changes.
pub(super) fn come_and_go(history: &History, log: &Log) -> Option<Verdict> {
    let members = history.members.as_ref()?;
    let (account, mut findings) = follow_changes(members, log);
    account.end(history, members, &mut findings);
    let nothing = account.removed.is_empty() || members.applied.len() < 2;
    Some(match findings.verdict() {
        Verdict::True if nothing => Verdict::Unknown { why: "nobody came and went".into() },
        verdict => verdict,
    })
}

/// Checks I12 for an unfinished run: the changes so far, but not the final membership.
pub(super) fn come_and_go_so_far(history: &History, log: &Log) -> Option<Verdict> {
    let (_, findings) = follow_changes(history.members.as_ref()?, log);
    Some(findings.verdict())
}

/// Checks each membership change.
fn follow_changes(members: &Members, log: &Log) -> (Account, Findings) {
    let mut findings = Findings::default();
    for index in &members.conflicts {
        findings.at_index(*index, || "replicas applied two memberships".into());
    }
    let mut account = Account::default();
    let mut changes = members.applied.iter().peekable();
    for entry in log.entries.values() {
        while let Some((index, membership)) = changes.next_if(|(index, _)| **index < entry.index) {
            account.change(*index, membership, &mut findings);
        }
        account.follow(entry, &mut findings);
    }
    for (index, membership) in changes {
        account.change(*index, membership, &mut findings);
    }
    (account, findings)
}

impl Account {
    fn follow(&mut self, entry: &AppliedEntry, findings: &mut Findings) {
        let index = entry.index;
        for (submission, answer) in entry.submissions.iter().zip(&entry.answers) {
            let number = submission.principal.as_str().strip_prefix("node-");
            let number = number.and_then(|number| number.parse().ok());
            if let Some(node) = number.filter(|node| self.removed.contains(node))
                && answer.is_ok()
            {
                let command = &submission.command;
                let why = || format!("node {node} was removed, and is heard: {command:?}");
                findings.at_index(index, why);
            }
        }
        for event in &entry.events {
            match event {
                Event::NodeAdded { node, site, role } => {
                    if node.0 <= self.given {
                        let why = || format!("number {} is given twice", node.0);
                        findings.at_index(index, why);
                    }
                    self.given = self.given.max(node.0);
                    let wish = Wish { site: site.clone(), votes: role.votes(), leaving: false };
                    self.wishes.insert(node.0, wish);
                }
                Event::NodeRoleChanged { node, role } => {
                    if let Some(wish) = self.wishes.get_mut(&node.0) {
                        wish.votes = role.votes();
                    }
                }
                Event::NodeLeaving { node } => {
                    if let Some(wish) = self.wishes.get_mut(&node.0) {
                        wish.leaving = true;
                    }
                }
                Event::NodeRemoved { node } => {
                    self.wishes.remove(&node.0);
                    self.removed.insert(node.0);
                    if self.membership.incarnations.contains_key(&node.0) {
                        let why = || format!("node {} is removed while Raft has it", node.0);
                        findings.at_index(index, why);
                    }
                }
                Event::TermStarted { leader, .. } if self.removed.contains(&leader.0) => {
                    findings.at_index(index, || format!("node {} leads, removed", leader.0));
                }
                _ => continue,
            }
            let meant = self.meant();
            self.fewest_meant = self.fewest_meant.into_iter().chain(meant).min();
        }
    }

    /// Returns the largest voter count at which no single site holds a quorum, or `None` if there
    /// is no such count.
    fn meant(&self) -> Option<usize> {
        let mut cities: BTreeMap<&SiteId, usize> = BTreeMap::new();
        for wish in self.wishes.values().filter(|wish| wish.votes && !wish.leaving) {
            *cities.entry(&wish.site).or_default() += 1;
        }
        let fits = |count: &usize| {
            let seats = cities.values().map(|here| (*here).min((count - 1) / 2));
            seats.sum::<usize>() >= *count
        };
        [VOTERS_MAX, VOTERS_MIN].into_iter().find(fits)
    }

    /// Returns the site that holds a quorum of `voters`, if any.
    fn majority_at(&self, voters: &BTreeSet<u64>) -> Option<&SiteId> {
        let mut cities: BTreeMap<&SiteId, usize> = BTreeMap::new();
        for site in voters.iter().filter_map(|node| self.wishes.get(node)).map(|wish| &wish.site) {
            *cities.entry(site).or_default() += 1;
        }
        cities.into_iter().find(|(_, here)| 2 * here > voters.len()).map(|(site, _)| site)
    }

    fn change(&mut self, index: u64, to: &Membership, findings: &mut Findings) {
        let before = std::mem::replace(&mut self.membership, to.clone());
        let is_first = before.configs.is_empty();
        if !is_first && !follows(&before.configs, &to.configs) {
            let (from, to) = (&before.configs, &to.configs);
            findings.at_index(index, || format!("{from:?} becomes {to:?} in one change"));
        }
        if !is_first && before.configs != to.configs && before.incarnations != to.incarnations {
            // A voter change may demote a voter to learner, but must not add or remove members.
            findings.at_index(index, || "members and voters change at once".into());
        }
        for (node, incarnation) in &to.incarnations {
            if self.removed.contains(node) {
                findings.at_index(index, || format!("node {node} was removed, and is a member"));
            }
            if *self.incarnations.entry(*node).or_insert(*incarnation) != *incarnation {
                findings.at_index(index, || format!("node {node} is a member with another disk"));
            }
        }
        match to.configs.as_slice() {
            [from, voters] => {
                for node in voters.difference(from) {
                    let reached = to.reached.get(node).copied().unwrap_or_default();
                    let lacks = index.saturating_sub(reached);
                    if lacks > LACKS_MAX {
                        let why = || format!("node {node} gets its vote and lacks {lacks} entries");
                        findings.at_index(index, why);
                    }
                }
            }
            [voters] if !is_first => self.vote(index, voters, &before.configs, findings),
            _ => {}
        }
    }

    /// Checks and records a new voter set.
    fn vote(
        &mut self,
        index: u64,
        voters: &BTreeSet<u64>,
        before: &[BTreeSet<u64>],
        findings: &mut Findings,
    ) {
        let from = before.first().unwrap_or(voters);
        let can_be_spread = self.meant().is_some();
        if can_be_spread
            && self.majority_at(from).is_none()
            && let Some(site) = self.majority_at(voters)
        {
            findings.at_index(index, || format!("{site} has a majority of {voters:?}"));
        }
        let keeps = |node: &u64| self.wishes.get(node).is_some_and(|w| w.votes && !w.leaving);
        if voters.len() < from.len() {
            let why = || format!("{from:?} becomes {voters:?}, and nobody said so");
            if from.iter().all(keeps) {
                findings.at_index(index, why);
            } else if self.fewest_meant.is_none_or(|meant| voters.len() < meant) {
                findings.at_index(index, || format!("too few are left: {voters:?} of {from:?}"));
            }
        }
        if before.len() > 1 {
            self.fewest_meant = self.meant();
        }
    }

    /// Checks the final membership.
    fn end(&self, history: &History, members: &Members, findings: &mut Findings) {
        let at_end = || "the end".to_owned();
        let meant: BTreeSet<_> = self.wishes.keys().collect();
        let are: BTreeSet<_> = self.membership.incarnations.keys().collect();
        if meant != are || self.wishes.values().any(|wish| wish.leaving) {
            findings.at(|| format!("{meant:?} are meant to be members, {are:?} are"), at_end);
        }
        let keeps = |node: &u64| self.wishes.get(node).is_some_and(|wish| wish.votes);
        match self.membership.configs.as_slice() {
            [voters] => {
                let is_as_meant = Some(voters.len()) == self.meant()
                    && voters.iter().all(keeps)
                    && self.majority_at(voters).is_none();
                if !is_as_meant {
                    let meant = self.meant();
                    findings.at(|| format!("{voters:?} vote, {meant:?} should"), at_end);
                }
            }
            configs => findings.at(|| format!("a change is not over: {configs:?}"), at_end),
        }
        if members.settled.is_none() {
            findings.at(|| "it took longer than it may".into(), at_end);
        }
        for (node, at) in &members.dismissed {
            if !self.removed.contains(node) {
                let why = || format!("node {node} ended as one that was removed, and was not");
                findings.at(why, || format!("{at} ms"));
            }
        }
        if let Some(node) = members.running.intersection(&self.removed).next() {
            findings.at(|| format!("node {node} was removed, and goes on"), at_end);
        }
        for (node, at) in &members.wiped {
            let later = history.runs.iter().filter(|run| run.node == *node && run.started >= *at);
            let acts = later.flat_map(|run| &run.acts);
            let knows = acts.filter(|act| !matches!(act, ReplicaAct::Restored { index: 0, .. }));
            if knows.count() > 0 {
                let why = || format!("node {node} lost its disk, and took part as if it had not");
                findings.at(why, || format!("{at} ms"));
            }
        }
    }
}

/// Returns whether a single entry may make this voter change: entering or leaving a joint
/// configuration.
fn follows(from: &[BTreeSet<u64>], to: &[BTreeSet<u64>]) -> bool {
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

    const CITIES: [&str; 4] = ["kyiv", "lviv", "dnipro", "odesa"];

    /// Returns four nodes at four sites, three of them voters.
    fn account() -> Account {
        let mut account = Account::default();
        let events = (1..).zip(CITIES).map(|(node, site)| Event::NodeAdded {
            node: acd::ids::NodeId(node),
            site: SiteId::new(site).unwrap(),
            role: NodeRole::Voter,
        });
        let findings = happens(&mut account, 1, events.collect());
        assert_eq!(findings, None);
        assert_eq!(changes(&mut account, 2, &[&[1, 2, 3]], &[1, 2, 3, 4]), None);
        account
    }

    fn happens(account: &mut Account, index: u64, events: Vec<Event>) -> Option<String> {
        let mut findings = Findings::default();
        let entry = AppliedEntry {
            index,
            stamp: acd::time::LogTime(index),
            submissions: Vec::new(),
            answers: Vec::new(),
            events,
            hash: None,
        };
        account.follow(&entry, &mut findings);
        findings.0.map(|(why, _)| why)
    }

    fn changes(account: &mut Account, at: u64, configs: &[&[u64]], of: &[u64]) -> Option<String> {
        let mut findings = Findings::default();
        let configs = configs.iter().map(|config| config.iter().copied().collect()).collect();
        let incarnations = of.iter().map(|node| (*node, u128::from(*node))).collect();
        let reached = of.iter().map(|node| (*node, at - 1)).collect();
        let membership = Membership { configs, incarnations, reached };
        account.change(at, &membership, &mut findings);
        findings.0.map(|(why, _)| why)
    }

    fn retire(account: &mut Account, node: u64) {
        let leaving = Event::NodeLeaving { node: acd::ids::NodeId(node) };
        assert_eq!(happens(account, 5, vec![leaving]), None);
    }

    #[test]
    fn replacing_retired_voter_is_accepted() {
        let mut account = account();
        retire(&mut account, 2);
        let all = [1, 2, 3, 4];
        assert_eq!(changes(&mut account, 6, &[&[1, 2, 3], &[1, 3, 4]], &all), None);
        assert_eq!(changes(&mut account, 7, &[&[1, 3, 4]], &all), None);
        assert_eq!(changes(&mut account, 8, &[&[1, 3, 4]], &[1, 3, 4]), None);
        let removed = || vec![Event::NodeRemoved { node: acd::ids::NodeId(2) }];
        assert_eq!(happens(&mut account, 9, removed()), None);
        let back = changes(&mut account, 10, &[&[1, 3, 4]], &all).unwrap();
        assert!(back.contains("node 2 was removed, and is a member"), "{back}");
    }

    #[test]
    fn detects_two_changes_at_once() {
        let all = [1, 2, 3, 4];
        let found = changes(&mut account(), 6, &[&[1, 3, 4]], &all).unwrap();
        assert!(found.contains("in one change"), "{found}");
    }

    #[test]
    fn detects_unrequested_loss_of_voters() {
        let mut account = account();
        let all = [1, 2, 3, 4];
        assert_eq!(changes(&mut account, 6, &[&[1, 2, 3], &[1]], &all), None);
        let found = changes(&mut account, 7, &[&[1]], &all).unwrap();
        assert!(found.contains("kyiv has a majority"), "{found}");
    }

    #[test]
    fn detects_promotion_of_lagging_learner() {
        let mut account = account();
        let mut findings = Findings::default();
        let all = [1, 2, 3, 4];
        let reached = all.iter().map(|node| (*node, if *node == 4 { 7 } else { 899 })).collect();
        let configs = [[1, 2, 3], [1, 2, 4]].map(BTreeSet::from).to_vec();
        let incarnations = all.iter().map(|node| (*node, u128::from(*node))).collect();
        account.change(900, &Membership { configs, incarnations, reached }, &mut findings);
        let (why, _) = findings.0.unwrap();
        assert!(why.contains("node 4 gets its vote and lacks 893"), "{why}");
    }

    #[test]
    fn detects_reused_node_id() {
        let again = Event::NodeAdded {
            node: acd::ids::NodeId(3),
            site: SiteId::new("kyiv").unwrap(),
            role: NodeRole::Voter,
        };
        let found = happens(&mut account(), 6, vec![again]).unwrap();
        assert!(found.contains("given twice"), "{found}");
    }
}
