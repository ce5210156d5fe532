//! Cluster commands: log time, gaps and checkpoints.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::apply::Outcome;
use crate::command::{CheckpointVote, ClusterCommand, LeaderChoice};
use crate::config::{PrincipalOptions, SiteConfig};
use crate::contact::Contact;
use crate::event::{AgentEvent, Event, ObjectKind};
use crate::ids::{PrincipalId, Revision, SiteId};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::report::IntervalStats;
use crate::roles::{Principal, Role, Roles};
use crate::site::{NodeHome, NodeRole, Site};
use crate::state::centre::Centre;
use crate::text::Label;
use crate::time::{Clocks, LogTime, Millis};
use crate::{level, limits};

impl Centre {
    pub(crate) fn cluster_command(
        &mut self,
        principal: &PrincipalId,
        command: ClusterCommand,
    ) -> Outcome {
        match command {
            ClusterCommand::Init { cluster, site, admin, replay, rules: level } => {
                self.init(cluster, site, admin, replay, level.unwrap_or(level::BASE))
            }
            ClusterCommand::Tick => Ok(self.time_reply()),
            ClusterCommand::TermStarted { leader, gap } => {
                self.require_first_in_entry()?;
                self.find_node_site(leader)?;
                if !mutated!(self, DeadlineInGap) {
                    self.add_gap(gap);
                }
                self.exclude_island_gap(gap);
                self.fire_due();
                self.events.push(Event::TermStarted { leader, gap });
                Ok(self.time_reply())
            }
            ClusterCommand::SetTime { to } => {
                self.require_first_in_entry()?;
                let from = self.advance_log_time(to)?;
                // A clock correction does not count as attended time.
                self.add_gap(to.since(from));
                self.fire_due();
                self.events.push(Event::TimeSet { from, to });
                Ok(self.time_reply())
            }
            ClusterCommand::AdvanceTo { to } => {
                self.require_first_in_entry()?;
                if !self.replay {
                    return Err(Rejection::NotAReplay);
                }
                self.advance_log_time(to)?;
                self.fire_due();
                Ok(self.time_reply())
            }
            ClusterCommand::Checkpoint { about, votes } => self.take_checkpoint(about, &votes),
            ClusterCommand::RaiseVersion { to } => self.raise_feature_level(to),
            ClusterCommand::TransferLeader { to, stays: rejection_reason } => {
                self.transfer_leader(&to, rejection_reason)
            }
            ClusterCommand::Recovered {
                epoch,
                node,
                site,
                address,
                incarnation,
                new_authority,
            } => {
                let home = NodeHome { address, incarnation, joined: self.clocks.now };
                self.apply_recovery(epoch, node, site, home, new_authority)
            }
            ClusterCommand::ExtendCalendar { calendar, revision, open, covers_until } => {
                self.extend_calendar(&calendar, revision, open, covers_until)
            }
            ClusterCommand::ExtendDays { revision, day_starts } => {
                self.extend_days(revision, day_starts)
            }
            ClusterCommand::Erase { key, customers, recordings, contacts } => {
                self.erase(key, customers, &recordings, &contacts)
            }
            // Only recorded in the audit log.
            ClusterCommand::BackUp { node, .. } => {
                self.find_node_site(node)?;
                Ok(Reply::Done)
            }
            ClusterCommand::Isolated { epoch, node } => self.begin_island(epoch, node),
            ClusterCommand::EndIsland { site } => self.end_island(principal, &site),
            ClusterCommand::Adopt { island, drawn, part, last, items } => {
                self.merge_island_part(island, drawn, part, last, &items)
            }
        }
    }

    /// Raises the cluster's feature level to `to`, which must be the next level.
    ///
    /// The outcome must be the same on all replicas, so it does not depend on whether this binary
    /// supports the level. A replica that does not support it emits `Event::VersionUnknown`.
    fn raise_feature_level(&mut self, to: u32) -> Outcome {
        let now = self.feature_level;
        let next = now.saturating_add(1);
        if to != next {
            return Err(Rejection::WrongVersion { now, next, to });
        }
        self.activate_feature_level(to);
        self.events.push(Event::VersionRaised { to });
        if to == level::CONTACT_FILES {
            self.migrate_contact_files();
        }
        if to == level::RELIABLE_INTAKE {
            self.narrow_blocks();
        }
        if to == level::DEFAULT_RESCUE {
            self.apply_continuity_defaults();
        }
        if to == level::WORK_SITES {
            self.update_work_sites();
        }
        if to == level::PHONE_ACCESS {
            self.log_out_revoked_agents();
        }
        match to {
            3 => self.migrate_callbacks(),
            4 => self.invalidate_removed_principals(),
            6 => self.refresh_sites_with_failed_links(),
            _ => {}
        }
        Ok(Reply::Done)
    }

    fn activate_feature_level(&mut self, to: u32) {
        self.feature_level = to;
        self.start_interval_stats();
        if to == 3 {
            self.exclude_queued_consultations();
        }
        // Changes to agent ordering take effect from here.
        let agents: Vec<_> = self.agents.slots().collect();
        for agent in agents {
            self.touch(agent);
            // Start the agent's state records.
            self.record_agent_state(agent, &AgentEvent::Ready);
        }
        self.reclassify_returning_sites();
        if to > limits::CLUSTER_VERSION_MAX {
            self.events.push(Event::VersionUnknown { to });
        }
    }

    /// Starts collecting 15-minute interval statistics, if the feature level supports them and
    /// collection has not begun. Contacts closed at the current log time are excluded.
    fn start_interval_stats(&mut self) {
        if self.supports_level(level::INTERVAL_STATISTICS) && self.stats.since == LogTime(0) {
            self.stats = Arc::new(IntervalStats::since(self.clocks.now.plus(Millis(1))));
        }
    }

    /// Subtracts waiting consultations from their queues' lengths on the upgrade to feature level
    /// 3, from which queue lengths exclude consultations.
    fn exclude_queued_consultations(&mut self) {
        let is_counted = |c: &&Contact| c.stage.is_in_line() && c.consult_of().is_some();
        let queues: Vec<_> = self.contacts.iter().filter(is_counted).map(|c| c.queue).collect();
        for queue in queues {
            self.queues.get_mut(queue).length -= 1;
        }
    }

    /// Validates the target of a Raft leadership transfer, and fails with `rejection_reason` if one
    /// is given. Changes no state: the command exists so that the audit log records the transfer
    /// and its outcome.
    fn transfer_leader(&self, to: &LeaderChoice, rejection_reason: Option<Label>) -> Outcome {
        match to {
            LeaderChoice::Node(node) | LeaderChoice::NotNode(node) => {
                self.find_node_site(*node)?;
            }
            LeaderChoice::Site(site) | LeaderChoice::NotSite(site) => {
                self.find_site(site)?;
            }
        }
        match rejection_reason {
            None => Ok(Reply::Done),
            Some(why) => Err(Rejection::LeaderStays { why: why.as_str().into() }),
        }
    }

    fn init(
        &mut self,
        cluster: Label,
        site: SiteId,
        admin: PrincipalId,
        replay: bool,
        level: u32,
    ) -> Outcome {
        if admin.as_str().starts_with("node-") {
            return Err(Rejection::ReservedName { name: admin.as_str().into() });
        }
        if level == 0 {
            let (what, max) = ("the version of the rules", u64::from(u32::MAX));
            return Err(Rejection::OutOfRange { what, value: 0, min: 1, max });
        }
        self.cluster = Some(cluster);
        self.activate_feature_level(level);
        self.replay = replay;
        if replay {
            // The replayed log may predate this entry's timestamp.
            self.clocks = Clocks::default();
            self.stats = Arc::default();
            self.start_interval_stats();
        }
        let name = Label::new(site.as_str())?;
        let seq = self.next_seq();
        let slot = self.sites.insert(Site::new(SiteConfig::new(site, name), seq));
        self.create_node(slot, NodeRole::Voter, None);
        let roles = Roles::of(&[Role::Viewer, Role::Supervisor, Role::Operator, Role::Admin]);
        let revision = Revision(1);
        self.events.push(Event::Config {
            kind: ObjectKind::Principal,
            id: admin.as_str().into(),
            revision: Some(revision),
        });
        let (site, scope, options) = (None, None, PrincipalOptions::default());
        self.principals.insert(Principal { id: admin, roles, site, revision, scope, options });
        Ok(Reply::Done)
    }

    pub(crate) fn time_reply(&self) -> Reply {
        Reply::Time { now: self.clocks.now, next_deadline: self.next_deadline() }
    }

    /// Rejects the current command unless it is the first in its log entry. Used for commands that
    /// advance log time, which must do so before anything else happens so that no deadline fires in
    /// the entry that set it.
    pub(crate) fn require_first_in_entry(&self) -> Result<(), Rejection> {
        if self.entry.commands == 0 { Ok(()) } else { Err(Rejection::NotFirst) }
    }

    fn advance_log_time(&mut self, to: LogTime) -> Result<LogTime, Rejection> {
        let from = self.clocks.now;
        if to < from {
            return Err(Rejection::TimeGoesBack);
        }
        if to.0 > limits::STAMP_MAX {
            let max = limits::STAMP_MAX;
            return Err(Rejection::OutOfRange { what: "log time", value: to.0, min: 0, max });
        }
        self.clocks.now = to;
        self.prune_expired();
        Ok(from)
    }

    /// Excludes `gap`, such as a period without a quorum, from attended time, which postpones all
    /// deadlines on that clock. The gap is limited to the time since the previous log entry so that
    /// attended time never goes backwards.
    fn add_gap(&mut self, gap: Millis) {
        let since_last = self.clocks.now.since(self.entry.previous);
        self.clocks.gaps.0 = self.clocks.gaps.0.saturating_add(gap.0.min(since_last.0));
    }

    /// Records this replica's state hash as a new checkpoint for divergence detection.
    ///
    /// `votes` are the nodes' hashes for the previous checkpoint, at log index `about`. If a quorum
    /// agrees on a hash that differs from this replica's, emits `Event::Diverged`.
    fn take_checkpoint(&mut self, about: u64, votes: &[CheckpointVote]) -> Outcome {
        let max = limits::checkpoint_votes_max(self.version()) as u64;
        if votes.len() as u64 > max {
            return Err(Rejection::LimitReached { what: "votes of a checkpoint", max });
        }
        if let Some((index, own)) = self.checkpoint.filter(|(index, _)| *index == about) {
            let mut counts: BTreeMap<u128, usize> = BTreeMap::new();
            let members = first_votes(votes).filter(|v| self.nodes.contains_key(&v.node));
            for vote in members {
                *counts.entry(vote.hash).or_default() += 1;
            }
            // Only a quorum of members can declare divergence. Without one the correct hash is
            // unknown, and a later checkpoint may settle it. The verdict is in the log, so a wrong
            // one would stop replicas again after every restart.
            let quorum = self.nodes.len() / 2 + 1;
            let majority = counts.iter().find(|(_, n)| **n >= quorum).map(|(hash, _)| *hash);
            if let Some(majority) = majority.filter(|majority| *majority != own) {
                self.events.push(Event::Diverged { index, own, majority });
            }
        }
        // Include this entry's changes so far.
        self.settle();
        self.hash_changed();
        let hash = self.state_hash();
        let index = self.entry.index;
        self.checkpoint = Some((index, hash));
        self.events.push(Event::Checkpoint { index, hash });
        Ok(Reply::Checkpoint { hash })
    }
}

/// Returns the first checkpoint vote (state hash) from each node, skipping any further votes from
/// the same node.
fn first_votes(votes: &[CheckpointVote]) -> impl Iterator<Item = &CheckpointVote> {
    let mut seen = BTreeSet::new();
    votes.iter().filter(move |vote| seen.insert(vote.node))
}
