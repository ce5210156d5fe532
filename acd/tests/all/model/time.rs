//! Deadlines, found by scanning all entities, and the commands that advance time.

use acd::channel::Channel;
use acd::command::{
    CheckpointVote, ClusterCommand, Command, ConfigCommand, ContactCommand, DrillCommand,
    LeaderChoice,
};
use acd::config::{Object, SiteConfig};
use acd::event::{AgentEvent, Alarm, ContactEvent, Event, ObjectKind, OfferEnd, SiteState};
use acd::event_history::{HistoryEvent, SimpleEvent};
use acd::ids::{AgentId, CalendarId, ContactId, QueueId, Revision, SiteId};
use acd::limits;
use acd::record::Outcome as Ending;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::site::{NodeHome, NodeRole};
use acd::text::Label;
use acd::time::{LogTime, Millis};

use super::entities::{Presence, Principal, Stage};
use super::{Model, Outcome, unknown_object};

/// The entity to which a deadline belongs. Simultaneous deadlines fire in the order of the
/// variants.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum DeadlineOwner {
    Site(u64, SiteId),
    Queue(u64, QueueId),
    Calendar(u64, CalendarId),
    Agent(u64, AgentId),
    Contact(u64, ContactId),
}

/// A pending timer in the reference model. Timers fire in order of due time, then clock, then
/// owning entity.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Deadline {
    due: LogTime,
    /// Whether the deadline is in log time rather than attended time, which excludes periods
    /// without a quorum. On a tie, attended-time deadlines fire first, because `false` sorts first.
    on_log_clock: bool,
    owner: DeadlineOwner,
}

impl Model {
    /// Calls `visit` for every pending deadline. Its arguments are the due time in log time,
    /// whether the deadline runs on the log clock rather than the attended clock, and a function
    /// that returns the owning entity.
    fn for_each_deadline(&self, mut visit: impl FnMut(LogTime, bool, &dyn Fn() -> DeadlineOwner)) {
        for site in self.sites.values() {
            let owner = || DeadlineOwner::Site(site.seq, site.config.id.clone());
            if let SiteState::Returning { until: Some(until) } = site.state {
                visit(until, true, &owner);
            }
            if let Some(drain) = site.drain {
                // A drain's deadline does not fire while the site is lost.
                if !drain.expired && !drain.deadline_passed && site.state != SiteState::Lost {
                    visit(drain.deadline, true, &owner);
                }
                if !drain.expired {
                    visit(drain.expiry, true, &owner);
                }
            }
            for link in &site.failed_links {
                visit(link.until, true, &owner);
            }
            if let Some(at) = site.calls_over {
                visit(at, true, &owner);
            }
        }
        for queue in self.queues.values() {
            if let Some(until) = queue.closed_until {
                visit(until, true, &|| DeadlineOwner::Queue(queue.seq, queue.config.id.clone()));
            }
        }
        for calendar in self.calendars.values() {
            if let Some(alarm) = calendar.alarm {
                visit(alarm, true, &|| {
                    DeadlineOwner::Calendar(calendar.seq, calendar.config.id.clone())
                });
            }
        }
        for agent in self.agents.values() {
            let owner = || DeadlineOwner::Agent(agent.seq, agent.config.id.clone());
            if let Presence::Unreachable { deadline, .. } = agent.presence {
                visit(LogTime(deadline.0).plus(self.gaps), false, &owner);
            }
            for transferred in &agent.transferred {
                visit(LogTime(transferred.deadline.0).plus(self.gaps), false, &owner);
            }
            if let Some(moved) = &agent.moved {
                visit(moved.until, true, &owner);
            }
        }
        for contact in self.contacts.values() {
            let owner = || DeadlineOwner::Contact(contact.seq, contact.id.clone());
            let deadline = match contact.stage {
                Stage::Queued => Some(contact.wait_deadline),
                _ => contact.deadline,
            };
            if let Some(deadline) = deadline {
                visit(LogTime(deadline.0).plus(self.gaps), false, &owner);
            }
            if let Some(review) = contact.review {
                visit(review, true, &owner);
            }
        }
    }

    pub fn next_deadline(&self) -> Option<LogTime> {
        let mut next: Option<LogTime> = None;
        self.for_each_deadline(|due, _, _| next = Some(next.map_or(due, |next| next.min(due))));
        next
    }

    /// Returns the first due deadline whose owner satisfies `predicate`.
    fn first_due(&self, predicate: impl Fn(&DeadlineOwner) -> bool) -> Option<Deadline> {
        let mut first: Option<Deadline> = None;
        self.for_each_deadline(|due, on_log_clock, owner| {
            if due <= self.now {
                let found = Deadline { due, on_log_clock, owner: owner() };
                if predicate(&found.owner) && first.as_ref().is_none_or(|first| found < *first) {
                    first = Some(found);
                }
            }
        });
        first
    }

    pub fn fire_due(&mut self) {
        if self.fired {
            return;
        }
        self.fired = true;
        for _ in 0..limits::DEADLINES_PER_ENTRY_MAX {
            let Some(due) = self.first_due(|_| true) else { return };
            self.fire(due);
            self.settle();
        }
    }

    /// Fires the overdue deadlines of the entities that satisfy `predicate`. Deadlines stay overdue
    /// when more are due than one log entry may fire, and must fire before any command on their
    /// entity.
    fn fire_overdue(&mut self, predicate: impl Fn(&DeadlineOwner) -> bool) {
        while let Some(first) = self.first_due(&predicate) {
            self.fire(first);
            self.settle();
        }
    }

    pub fn fire_overdue_contact(&mut self, id: &ContactId) {
        self.fire_overdue(
            |owner| matches!(owner, DeadlineOwner::Contact(_, contact) if contact == id),
        );
    }

    pub fn fire_overdue_agent(&mut self, id: &AgentId) {
        self.fire_overdue(|owner| matches!(owner, DeadlineOwner::Agent(_, agent) if agent == id));
    }

    /// Fires the overdue deadlines of the agent, queue or site that `command` acts on, before the
    /// command is applied. A contact's overdue deadlines instead fire when the contact is looked
    /// up.
    pub fn fire_overdue_subject(&mut self, command: &Command) {
        use ConfigCommand as C;
        let agent = |id: &AgentId| Some(id.as_str().to_owned());
        let queue = |id: &QueueId| Some(id.as_str().to_owned());
        let (of_agent, of_queue, of_site) = match command {
            Command::Agent(command) => (agent(command.subject()), None, None),
            Command::Contact(ContactCommand::Enqueue(enqueue)) => {
                (None, queue(&enqueue.queue), None)
            }
            Command::Site(command) => {
                (None, None, command.subject().map(|site| site.as_str().to_owned()))
            }
            Command::Drill(DrillCommand::Start { plan, .. }) => {
                (None, None, Some(plan.site().as_str().to_owned()))
            }
            Command::Config(command) => match command {
                C::Put(put) => match &put.object {
                    Object::Queue(whole) => (None, queue(&whole.config.id), None),
                    Object::Agent(whole) => (agent(&whole.config.id), None, None),
                    Object::Site(site) => (None, None, Some(site.config.id.as_str().to_owned())),
                    _ => return,
                },
                C::PutAgent { config, .. } => (agent(&config.id), None, None),
                C::DeleteAgent { agent: id, .. }
                | C::MoveAgent { agent: id, .. }
                | C::EndMove { agent: id, .. }
                | C::PutPhone { agent: id, .. }
                | C::PutTeams { agent: id, .. } => (agent(id), None, None),
                C::PutQueue { config, .. } => (None, queue(&config.id), None),
                C::DeleteQueue { queue: id, .. }
                | C::CloseQueue { queue: id, .. }
                | C::ReopenQueue { queue: id, .. }
                | C::PutCallbacks { queue: id, .. }
                | C::PutRecording { queue: id, .. }
                | C::PutCard { queue: id, .. } => (None, queue(id), None),
                _ => return,
            },
            _ => return,
        };
        self.fire_overdue(|owner| match owner {
            DeadlineOwner::Agent(_, id) => of_agent.as_deref() == Some(id.as_str()),
            DeadlineOwner::Queue(_, id) => of_queue.as_deref() == Some(id.as_str()),
            DeadlineOwner::Site(_, id) => of_site.as_deref() == Some(id.as_str()),
            DeadlineOwner::Calendar(..) | DeadlineOwner::Contact(..) => false,
        });
    }

    fn fire(&mut self, due: Deadline) {
        match due.owner {
            DeadlineOwner::Site(_, site) => self.review_site(&site),
            DeadlineOwner::Queue(_, queue) => self.reopen(&queue),
            DeadlineOwner::Calendar(_, id) => {
                let entry = self.calendars.get_mut(&id).expect("a calendar");
                entry.alarm = None;
                let at = entry.config.covers_until;
                let calendar = id.as_str().into();
                self.events.push(Event::Alarm(Alarm::CalendarEnds { calendar, at }));
            }
            DeadlineOwner::Agent(_, agent) if due.on_log_clock => self.end_move(&agent),
            DeadlineOwner::Agent(_, agent) => {
                let attended = self.attended();
                let transferred = self.agents[&agent].transferred.iter();
                let due = transferred.filter(|p| p.deadline <= attended);
                match due.map(|p| (p.deadline, p.token)).min() {
                    Some((_, token)) => self.end_wrap_up(&agent, token),
                    None => self.go_offline(&agent, AgentEvent::Offline),
                }
            }
            DeadlineOwner::Contact(_, contact) if due.on_log_clock => self.review_contact(&contact),
            DeadlineOwner::Contact(_, contact) => self.on_stage_timeout(&contact),
        }
    }

    pub fn review_contact(&mut self, id: &ContactId) {
        match self.c(id).stage {
            Stage::Queued => self.start_waiting(id),
            Stage::Scheduled { .. } => {
                // Steps and waiting time start when the contact becomes due.
                let deadline = self.wait_deadline(&self.c(id).queue, self.c(id).channel);
                let now = self.now;
                let contact = self.cm(id);
                contact.review = None;
                if let Some(callback) = &mut contact.callback {
                    callback.held = false;
                }
                contact.entered_queue = now;
                contact.wait_deadline = deadline;
                (contact.step, contact.spilled) = (0, false);
                self.append_history(id, HistoryEvent::Plain(SimpleEvent::Due));
                self.return_to_queue(id);
            }
            other => panic!("nothing to review for a contact in state {other:?}"),
        }
    }

    fn on_stage_timeout(&mut self, id: &ContactId) {
        match self.c(id).stage {
            _ if self.awaits_result(id) => {
                self.cm(id).deadline = Some(self.attended_in(limits::KEPT_CALL_SEEN_AFTER));
            }
            _ if self.is_calling(id) => self.give_up_call(id),
            Stage::Queued => self.on_wait_timeout(id),
            Stage::Stranded if self.can_change_connector(id) => {
                if self.assign_next_connector(id) {
                    self.emit_contact_event(id, ContactEvent::Resumed);
                    self.return_to_queue(id);
                } else {
                    let contact = self.cm(id);
                    contact.deadline = Some(contact.wait_deadline);
                }
            }
            Stage::Stranded => self.close_unanswered(id, Ending::LostIngress),
            Stage::Offered => {
                let with = self.c(id).with.clone().expect("an offer");
                let (medium, queue) = (self.c(id).channel.medium(), self.c(id).queue.clone());
                self.end_offer(id, OfferEnd::Rona);
                self.on_missed_offer(&with.agent, medium, &queue);
                self.return_to_queue(id);
            }
            Stage::Accepted
                if self.feature_level >= 3
                    && self.lacks_ingress(id)
                    && (self.c(id).queueing_channel() != Channel::Callback
                        || !self.is_replaceable(&self.c(id).ingress)) =>
            {
                self.end_offer(id, OfferEnd::IngressLost);
                self.strand(id);
            }
            Stage::Accepted
                if self.feature_level >= 3
                    && self.c(id).queueing_channel() == Channel::Callback =>
            {
                self.end_offer(id, OfferEnd::BridgeTimeout);
                let acd::config::CallbackRules { attempts, pause } =
                    self.queues[&self.c(id).queue].callbacks;
                if let Some(callback) = self.cm(id).callback.as_mut().filter(|c| c.hung_up) {
                    callback.attempts += 1;
                    if callback.attempts >= attempts {
                        return self.close_unanswered(id, Ending::Unreached);
                    }
                }
                self.schedule(id, self.now.plus(pause));
            }
            Stage::Accepted => {
                self.end_offer(id, OfferEnd::BridgeTimeout);
                let mut last = self.c(id).past_offers.iter().rev().map(|past| past.end);
                let silent = last.by_ref().take(3).eq([OfferEnd::BridgeTimeout; 3]);
                if silent {
                    self.strand(id);
                } else {
                    self.return_to_queue(id);
                }
            }
            Stage::Connected | Stage::Held { .. } => {
                if !self.reassign(id) {
                    self.on_conversation_lost(id);
                    self.finish_talk(id);
                    self.close(id, Ending::Orphaned);
                }
            }
            Stage::WrapUp { .. } => self.close(id, Ending::Handled),
            Stage::Scheduled { .. } => panic!("a scheduled contact has no such deadline"),
        }
    }

    // -- Leader commands --------------------------------------------------------------------------

    pub fn cluster_command(&mut self, command: ClusterCommand) -> Outcome {
        let first = if self.commands == 0 { Ok(()) } else { Err(Rejection::NotFirst) };
        match command {
            ClusterCommand::Init { cluster, site, admin, replay, rules } => {
                if admin.as_str().starts_with("node-") {
                    return Err(Rejection::ReservedName { name: admin.as_str().into() });
                }
                (self.cluster, self.replay) = (Some(cluster), replay);
                self.feature_level = rules.unwrap_or(1);
                if replay {
                    // Clients control time from here on, starting at zero.
                    (self.now, self.gaps) = (LogTime::default(), Millis::ZERO);
                }
                let name = Label::new(site.as_str())?;
                self.new_site(SiteConfig::new(site.clone(), name));
                self.new_node(&site, NodeRole::Voter, None);
                let roles =
                    Roles::of(&[Role::Viewer, Role::Supervisor, Role::Operator, Role::Admin]);
                let id = admin.as_str().into();
                let (kind, revision) = (ObjectKind::Principal, Some(Revision(1)));
                self.events.push(Event::Config { kind, id, revision });
                let founder = Principal { roles, site: None, revision: 1, scope: None };
                self.principals.insert(admin, founder);
                return Ok(Reply::Done);
            }
            ClusterCommand::Tick => {}
            ClusterCommand::TermStarted { leader, gap } => {
                first?;
                self.find_node(leader)?;
                self.add_gap(gap);
                self.fire_due();
                self.events.push(Event::TermStarted { leader, gap });
            }
            ClusterCommand::SetTime { to } => {
                first?;
                let from = self.now;
                self.move_time(to)?;
                self.add_gap(to.since(from));
                self.fire_due();
                self.events.push(Event::TimeSet { from, to });
            }
            ClusterCommand::AdvanceTo { to } => {
                first?;
                if !self.replay {
                    return Err(Rejection::NotAReplay);
                }
                self.move_time(to)?;
                self.fire_due();
            }
            ClusterCommand::RaiseVersion { to } => {
                let (now, next) = (self.feature_level, self.feature_level + 1);
                if to != next {
                    return Err(Rejection::WrongVersion { now, next, to });
                }
                self.feature_level = to;
                for agent in self.agents_by_seq() {
                    self.record_state(&agent, &AgentEvent::Ready);
                }
                self.events.push(Event::VersionRaised { to });
                if to > limits::CLUSTER_VERSION_MAX {
                    self.events.push(Event::VersionUnknown { to });
                }
                if to == acd::level::WORK_SITES {
                    for agent in self.agents_by_seq() {
                        self.update_work_site(&agent);
                    }
                }
                if to == acd::level::PHONE_ACCESS {
                    self.log_out_revoked_agents();
                }
                match to {
                    3 => self.migrate_callbacks(),
                    4 => self.prune_roleless(),
                    6 => self.requeue_behind_failed_links(),
                    _ => {}
                }
                return Ok(Reply::Done);
            }
            ClusterCommand::TransferLeader { to, stays } => {
                match to {
                    LeaderChoice::Node(node) | LeaderChoice::NotNode(node) => {
                        if !self.nodes.contains_key(&node) {
                            return Err(unknown_object("node", &node.0.to_string()));
                        }
                    }
                    LeaderChoice::Site(site) | LeaderChoice::NotSite(site) => {
                        if !self.sites.contains_key(&site) {
                            return Err(unknown_object("site", site.as_str()));
                        }
                    }
                }
                return match stays {
                    Some(why) => Err(Rejection::LeaderStays { why: why.as_str().into() }),
                    None => Ok(Reply::Done),
                };
            }
            ClusterCommand::Checkpoint { about, votes } => return self.checkpoint(about, &votes),
            ClusterCommand::Recovered {
                epoch,
                node,
                site,
                address,
                incarnation,
                new_authority,
            } => {
                first?;
                let home = NodeHome { address, incarnation, joined: self.now };
                return self.recover(epoch, node, site, home, new_authority);
            }
            extend
            @ (ClusterCommand::ExtendCalendar { .. } | ClusterCommand::ExtendDays { .. }) => {
                return self.extend(extend);
            }
            ClusterCommand::Erase { key, customers, recordings, contacts } => {
                return self.erase(key, customers, &recordings, &contacts);
            }
            ClusterCommand::Isolated { .. }
            | ClusterCommand::EndIsland { .. }
            | ClusterCommand::Adopt { .. } => unreachable!("islands are tested separately"),
            ClusterCommand::BackUp { node, .. } => {
                return match self.nodes.contains_key(&node) {
                    true => Ok(Reply::Done),
                    false => Err(unknown_object("node", &node.0.to_string())),
                };
            }
        }
        Ok(Reply::Time { now: self.now, next_deadline: self.next_deadline() })
    }

    fn move_time(&mut self, to: LogTime) -> Result<(), Rejection> {
        if to < self.now {
            return Err(Rejection::TimeGoesBack);
        }
        if to.0 > limits::STAMP_MAX {
            let max = limits::STAMP_MAX;
            return Err(Rejection::OutOfRange { what: "log time", value: to.0, min: 0, max });
        }
        self.now = to;
        self.prune_expired();
        Ok(())
    }

    /// Adds `gap` to the total time that the cluster has spent without a leader. `gap` is capped at
    /// the time since the previous log entry.
    fn add_gap(&mut self, gap: Millis) {
        self.gaps.0 += gap.0.min(self.now.0 - self.previous.0);
    }

    fn checkpoint(&mut self, about: u64, votes: &[CheckpointVote]) -> Outcome {
        let max = limits::checkpoint_votes_max(self.feature_level) as u64;
        if votes.len() as u64 > max {
            return Err(Rejection::LimitReached { what: "votes of a checkpoint", max });
        }
        if let Some((index, own)) = self.checkpoint
            && index == about
        {
            let mut first: Vec<CheckpointVote> = Vec::new();
            for vote in votes {
                let is_member = self.nodes.contains_key(&vote.node);
                if is_member && first.iter().all(|v| v.node != vote.node) {
                    first.push(*vote);
                }
            }
            let of = |hash: u128| first.iter().filter(|v| v.hash == hash).count();
            let is_most = |count: usize| count * 2 > self.nodes.len();
            let majority = first.iter().map(|v| v.hash).find(|hash| is_most(of(*hash)));
            if let Some(majority) = majority
                && majority != own
            {
                self.events.push(Event::Diverged { index, own, majority });
            }
        }
        // Forget the previous checkpoint. The driver supplies the new hash after the entry.
        self.checkpoint = None;
        self.events.push(Event::Checkpoint { index: self.index, hash: 0 });
        Ok(Reply::Checkpoint { hash: 0 })
    }
}
