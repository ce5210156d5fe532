//! Command application.
//!
//! ```text
//! entry:    begin(stamp) → command → command → … → end
//! command:  fire due deadlines (once per entry) → authorise → deduplicate → validate,
//!           then mutate → audit → settle (match) → update timers
//! end:      fire deadlines if no command did → hash the oldest changes if there are many
//! ```
//!
//! Handlers validate everything before mutating, so a rejected command leaves no trace. They change
//! contacts and agents through a few operations (`wait`, `offer`, `end_offer`, `close` …) and mark
//! candidates for matching. Matching, timers and hashing are deferred to the end of the command.
//!
//! A business outcome is not a `Rejection`: a call to a closed queue gets a normal reply, a record
//! and a count.
//!
//! | operation | cost |
//! |---|---|
//! | arrival that finds an agent | one lookup for the principal, two for the contact, one for its class; a scan of compatible classes with an available agent; two updates of a tree of available agents |
//! | arrival that waits | the same, plus one insertion into its class's tree |
//! | agent becomes available | a scan of compatible classes with a waiting contact; one tree removal |
//! | deadline | O(log n) in a heap |
//! | hash | one encoding of 150 to 400 bytes per entity, however often it recently changed |
//! | new class | one comparison with each class of the other side |
//! | queue reconfiguration | all of its waiting contacts are requeued |
//! | loss of an ingress or a site | one scan of all contacts or agents |

pub(crate) mod access;
mod agents;
pub(crate) mod calls;
mod cluster;
pub(crate) mod configuration;
pub(crate) mod contacts;
mod deadlines;
mod inverse;
mod islands;
mod relay;
pub(crate) mod settle;

use alloc::boxed::Box;
use alloc::string::ToString;
use alloc::vec::Vec;

use crate::agent::Agent;
use crate::codec::fast_decode;
use crate::codec::fast_decode::{FastCommand, QuickSubmission};
use crate::command::{
    ClusterCommand, Command, ContactCommand, OperationsCommand, Request, Submission,
};
use crate::config::Phone;
use crate::contact::Contact;
use crate::dedup::{DedupEntry, FirstAnswer};
use crate::event::{AgentEvent, ContactEvent, Event};
use crate::event_history::HistoryEvent;
use crate::features::{Sender, dispatch};
use crate::ids::{AgentId, ContactId, PrincipalId, QueueId, SessionEpoch, SiteId};
use crate::queue::Queue;
use crate::record::AuditRecord;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::{Principal, Role, Roles};
use crate::site::Site;
use crate::state::centre::{Centre, EntryProgress};
use crate::state::late_event::LateEvent;
use crate::state::request_quota::{RequestAccount, RequestCharge, is_fenced};
use crate::table::Slot;
use crate::text::Label;
use crate::time::{LogTime, Millis};
use crate::{audit_log, codec, level, roles};

/// The result of a command: a reply or a rejection.
pub(crate) type Outcome = Result<Reply, Rejection>;

impl Centre {
    /// Applies a log entry with a single command, appending the resulting events to `events`.
    pub fn apply(
        &mut self,
        index: u64,
        stamp: LogTime,
        submission: Submission,
        events: &mut Vec<Event>,
    ) -> Outcome {
        self.begin(index, stamp);
        let outcome = self.execute(submission, events);
        self.end(events);
        outcome
    }

    /// Begins a log entry with the leader's timestamp. Log time never goes backwards, and `stamp`
    /// is ignored in a replay cluster, whose clients control log time.
    pub fn begin(&mut self, index: u64, stamp: LogTime) {
        let previous = self.clocks.now;
        self.entry = EntryProgress { index, previous, ..EntryProgress::default() };
        self.completed_stats = None;
        self.history_chunks.clear();
        if !self.replay {
            self.clocks.now = self.clocks.now.max(stamp);
        }
        if self.is_ended_island() {
            return;
        }
        self.prune_expired();
        dispatch::on_entry(self);
    }

    /// Applies one command of the current log entry.
    ///
    /// A command above the cluster's feature level leaves no trace, not even in the audit log,
    /// because older binaries cannot decode it.
    pub fn execute(&mut self, mut submission: Submission, events: &mut Vec<Event>) -> Outcome {
        self.require_feature_level(submission.command.since())?;
        if let Some(last) = self.ended_island_reply(&submission.command) {
            return last;
        }
        let numbers = core::mem::take(&mut submission.numbers);
        if self.supports_level(level::CANONICAL_CUSTOMERS) {
            self.entry.numbers = numbers;
        }
        self.entry.screening = submission.screening.take();
        self.entry.silence = submission.age;
        let outcome = self.run_and_settle(events, |centre| centre.apply_submission(submission));
        self.entry.numbers.clear();
        self.entry.screening = None;
        self.entry.silence = None;
        outcome
    }

    /// Decodes and applies one command of the current entry.
    ///
    /// Equivalent to [`codec::decode_submission`] followed by [`Centre::execute`], with less
    /// copying for the most common commands.
    pub fn execute_encoded(&mut self, submission: &[u8], events: &mut Vec<Event>) -> Outcome {
        let cached = self.last_sender.and_then(|sender| self.principals.try_get(sender));
        let mut subject = None;
        let live = |id: &[u8]| {
            subject = self.contacts.find_bytes(id);
            subject.map(|subject| self.contacts.get(subject).id.clone())
        };
        let quick = fast_decode::submission(submission, cached.map(|cached| &cached.id), live);
        self.last_contact = subject;
        match quick {
            Some(quick) if self.is_ended_island() => self.execute(quick.into(), events),
            Some(quick) => self.run_and_settle(events, |centre| centre.apply_fast_path(quick)),
            None => match codec::decode_submission_at_level(self.feature_level, submission) {
                Ok(submission) => self.execute(submission, events),
                Err(rejection) => {
                    // Report the feature level that a newer command requires.
                    let later = codec::decode_submission_general(submission);
                    self.require_feature_level(later.map_or(0, |later| later.command.since()))?;
                    Err(rejection)
                }
            },
        }
    }

    /// Runs a command handler, then matches waiting contacts with available agents, updates the
    /// timers and notifies the features. Appends the resulting events to `events`.
    fn run_and_settle(
        &mut self,
        events: &mut Vec<Event>,
        handler: impl FnOnce(&mut Self) -> Outcome,
    ) -> Outcome {
        core::mem::swap(&mut self.events, events);
        let before = self.events.len();
        let outcome = handler(self);
        self.settle();
        self.schedule_changed();
        dispatch::on_events(self, before);
        self.entry.commands = self.entry.commands.saturating_add(1);
        core::mem::swap(&mut self.events, events);
        outcome
    }

    /// Ends the current log entry. Deadlines fire even if the entry had no commands.
    pub fn end(&mut self, events: &mut Vec<Event>) {
        core::mem::swap(&mut self.events, events);
        let before = self.events.len();
        self.fire_due();
        dispatch::on_events(self, before);
        self.hash_changed();
        core::mem::swap(&mut self.events, events);
    }

    /// Removes expired entries from three tables: recently closed contacts, leases on customers'
    /// calls outside any queue, and requests remembered for deduplication. Called whenever log time
    /// advances; removes at most 110,000 entries at 0.1 µs per entry.
    pub(crate) fn prune_expired(&mut self) {
        self.closed.expire(self.clocks.now);
        self.call_leases.expire(self.clocks.attended());
        self.requests.expire(self.clocks.now, &mut self.digest);
    }

    /// Authorises and applies a common ingress or agent command. Such commands are not
    /// administrative and exist at every feature level, so this skips the feature level check,
    /// request deduplication and auditing.
    fn apply_fast_path(
        &mut self,
        QuickSubmission { principal, session, command }: QuickSubmission,
    ) -> Outcome {
        self.fire_due();
        match command {
            FastCommand::Contact(command) => {
                let queue = match &command {
                    ContactCommand::Enqueue(enqueue) => Some(&enqueue.queue),
                    _ => None,
                };
                if let Some(queue) = queue {
                    self.fire_overdue_queue(queue);
                }
                self.require_any_role(&principal, roles::CUSTOMER_ACTION_ROLES)?;
                if let Some(queue) = queue {
                    self.check_ingress_scope(&principal, queue)?;
                }
                self.contact_command(&principal, None, command)
            }
            FastCommand::Work(command) => {
                self.require_any_role(&principal, roles::AGENT_ACTION_ROLES)?;
                self.work_command(&principal, session, command)
            }
        }
    }

    fn apply_submission(&mut self, submission: Submission) -> Outcome {
        // Commands that advance time fire deadlines themselves.
        if !submission.command.metadata().moves_time {
            self.fire_due();
        }
        self.fire_overdue_subject(&submission.command);
        if !roles::is_administration(&submission.command) {
            self.authorise(&submission.principal, &submission.command)?;
            let Submission { principal, session, age, command, .. } = submission;
            self.entry.late = self.late_event(&command, age);
            let outcome = self.dispatch_command(&principal, session, None, command);
            self.entry.late = LateEvent::default();
            return outcome;
        }
        self.apply_admin_command(submission)
    }

    /// Applies an administrative command at most once per request id, and adds it to the audit log
    /// whether it succeeds or is rejected.
    pub(crate) fn apply_admin_command(&mut self, mut submission: Submission) -> Outcome {
        submission.request =
            submission.request.map(|requested| self.strip_unsupported_elevation(requested));
        // A retry may have a different origin, so keep the origin out of the fingerprint.
        let origin = submission.way.take().filter(|_| self.supports_level(audit_log::SINCE));
        let fingerprint = self.request_fingerprint(&submission);
        let Submission { principal, session, request, reason, command, .. } = submission;
        let (inverse, retention) = (self.inverse(&command), self.retention.audit);
        let before = self.prior_state(&command);
        let mut outcome = self.authorise(&principal, &command);
        let has_quotas = self.supports_level(level::PRINCIPAL_QUOTAS);
        let account = has_quotas.then(|| RequestAccount::of(&principal, &command));
        if let (Ok(()), Some(request)) = (&outcome, &request) {
            let now = self.clocks.now;
            outcome = match self.requests.look_up(request, fingerprint, account.as_ref(), now) {
                // A retry gets the first reply, even if the elevation has since expired or the
                // command moved its target out of scope.
                Ok(Some(first_answer)) => return first_answer,
                Ok(None) => self.check_elevation(&principal, request, &command),
                Err(rejection) => Err(rejection),
            };
        }
        let outcome = outcome
            .and_then(|()| self.check_command_scope(&principal, &command))
            .and_then(|()| self.check_crm(&principal, &command));
        let permitted = outcome.is_ok();
        let outcome = match outcome {
            Ok(()) => self.dispatch_command(&principal, session, reason.as_ref(), command.clone()),
            Err(rejection) => Err(rejection),
        };
        if let (true, Some(request)) = (permitted, request) {
            let answer = outcome.clone().map_err(|rejection| Rejection::FirstAnswer {
                code: rejection.code().into(),
                message: rejection.to_string().into(),
            });
            let evictable = answer.is_ok() && is_fenced(&command);
            let charge = account.map(|account| RequestCharge { account, evictable });
            let first_answer = FirstAnswer { request, fingerprint, answer };
            self.requests.remember(DedupEntry { first_answer, charge }, &mut self.digest);
        }
        let mut record = AuditRecord {
            request,
            reason,
            refused: outcome.as_ref().err().cloned(),
            inverse: inverse.filter(|_| outcome.is_ok()).map(Box::new),
            before: before.filter(|_| outcome.is_ok()).map(Box::new),
            way: origin,
            ..AuditRecord::new(
                self.clocks.now,
                principal,
                redact_for_audit(command, self.feature_level),
            )
        };
        if self.supports_level(audit_log::SINCE) {
            self.audit_trail.append(&mut record, retention, self.retention.audit);
        }
        self.events.push(Event::Audit(Box::new(record)));
        outcome
    }

    /// Computes the fingerprint that identifies a retry of an administrative request. Two gateways
    /// may timestamp the same request differently, so the timestamp of its first submission is
    /// used.
    fn request_fingerprint(&self, submission: &Submission) -> u64 {
        let Some(request) = submission.request else { return 0 };
        let first =
            self.requests.find(request.id).filter(|_| self.supports_level(level::RETRY_TIMESTAMPS));
        let requested = match first.map(|first| first.request.issued_at) {
            Some(issued_at) if issued_at != request.issued_at => {
                let request = Some(Request { issued_at, ..request });
                codec::encode_submission(&Submission { request, ..submission.clone() })
            }
            _ => codec::encode_submission(submission),
        };
        xxhash_rust::xxh3::xxh3_64(&requested)
    }

    fn dispatch_command(
        &mut self,
        principal: &PrincipalId,
        session: Option<SessionEpoch>,
        reason: Option<&Label>,
        command: Command,
    ) -> Outcome {
        self.check_outbound_command(principal, &command)?;
        let is_administration = roles::is_administration(&command);
        match command {
            Command::Cluster(command) => self.cluster_command(principal, command),
            Command::Contact(command) => self.contact_command(principal, reason, command),
            Command::Work(command) => self.work_command(principal, session, command),
            Command::Agent(command) => {
                let setter =
                    is_administration.then(|| (command.subject().clone(), principal.clone()));
                self.entry.state_setter = setter;
                let outcome = self.agent_command(principal, command);
                self.entry.state_setter = None;
                outcome
            }
            Command::Site(command) => self.site_command(principal, command),
            _ if dispatch::is_feature_command(&command) => {
                dispatch::apply(self, Sender { principal, reason }, command)
            }
            Command::Config(command) => self.config_command(command),
            Command::Identity(command) => self.identity_command(command),
            // Only recorded in the audit log.
            Command::Duty(OperationsCommand::BackupVerified { .. }) => Ok(Reply::Done),
            Command::Duty(command) => self.record_data_access(command),
            _ => dispatch::misrouted(),
        }
    }

    /// Rejects a command that needs a higher feature level than the cluster's.
    fn require_feature_level(&self, required: u32) -> Result<(), Rejection> {
        match self.feature_level {
            // An uninitialised cluster is at level 1.
            0 if required > level::BASE => Err(Rejection::NotInitialised),
            now if required > now.max(level::BASE) => {
                Err(Rejection::NeedsUpgrade { now, needs: required })
            }
            _ => Ok(()),
        }
    }

    // -- Authorisation ----------------------------------------------------------------------------

    /// Returns a principal's roles, including those of its groups while an [IdP
    /// assertion](crate::assertion) is valid.
    pub fn roles_of(&self, principal: &PrincipalId) -> Roles {
        let held = self.permanent_roles(principal);
        let assertion = self.assertion(principal, self.certificate_time());
        assertion.map_or(held, |assertion| assertion.roles.iter().fold(held, Roles::with))
    }

    /// Returns a principal's manually assigned roles, plus `agent` for an agent on the roster,
    /// `node` for a cluster member, and the implicit roles of a member's local owner.
    pub(crate) fn permanent_roles(&self, principal: &PrincipalId) -> Roles {
        if let Some(roles) = self.owner_roles(principal) {
            return roles;
        }
        let by_hand = self.principals.by_key(principal.as_str());
        let mut held = by_hand.map_or(Roles::NONE, |p| p.roles);
        if self.agents.find(principal.as_str()).is_some() {
            held = held.with(Role::Agent);
        }
        let number = principal.as_str().strip_prefix("node-");
        // Each node has exactly one name, so `node-01` is not valid.
        let number = number.filter(|n| !n.starts_with('0')).and_then(|n| n.parse().ok());
        if number.is_some_and(|n| self.nodes.contains_key(&crate::ids::NodeId(n))) {
            held = held.with(Role::Node);
        }
        held
    }

    fn authorise(&mut self, principal: &PrincipalId, command: &Command) -> Result<(), Rejection> {
        if let Command::Cluster(ClusterCommand::Init { .. }) = command {
            return match self.cluster {
                None => Ok(()), // No principal exists yet.
                Some(_) => Err(Rejection::AlreadyInitialised),
            };
        }
        let outcome = match self
            .require_any_role(principal, roles::needed_at(command, self.feature_level))
        {
            Err(Rejection::NotPermitted { .. }) if self.is_recovery_node(principal, command) => {
                Ok(())
            }
            // The scope of administrative commands is checked after deduplication.
            Ok(()) if !roles::is_administration(command) => {
                self.check_command_scope(principal, command)
            }
            outcome => outcome,
        };
        outcome.and_then(|()| self.check_island_command(command))
    }

    /// Rejects a principal that is revoked or holds none of the `needed` roles.
    pub(crate) fn require_any_role(
        &mut self,
        principal: &PrincipalId,
        needed: Roles,
    ) -> Result<(), Rejection> {
        if self.cluster.is_none() {
            return Err(Rejection::NotInitialised);
        }
        // A lagging node may still admit a revoked principal.
        if self.is_revoked(principal) {
            return Err(Rejection::IdentityRevoked { principal: principal.as_str().into() });
        }
        let held = match self.cached_sender(principal) {
            Some(sender) => sender.roles,
            None => {
                self.last_sender = self.principals.find(principal.as_str());
                self.last_sender.map_or(Roles::NONE, |sender| self.principals.get(sender).roles)
            }
        };
        if held.any_of(needed) || self.has_any_role(principal, needed) {
            return Ok(());
        }
        Err(Rejection::NotPermitted { principal: principal.as_str().into(), needed })
    }

    fn cached_sender(&self, principal: &PrincipalId) -> Option<&Principal> {
        self.principals.try_get(self.last_sender?).filter(|sender| sender.id == *principal)
    }

    /// Looks up a principal that has manually assigned roles. As a shortcut, first checks the
    /// principal that sent the most recent command.
    pub(crate) fn manual_principal(&self, principal: &PrincipalId) -> Option<&Principal> {
        self.cached_sender(principal).or_else(|| self.principals.by_key(principal.as_str()))
    }

    /// Returns whether a principal holds any of the `needed` roles, whether assigned manually,
    /// implied by the roster or cluster membership, or granted by the identity provider.
    pub(crate) fn has_any_role(&self, principal: &PrincipalId, needed: Roles) -> bool {
        let by_hand = self.manual_principal(principal);
        if by_hand.is_some_and(|p| p.roles.any_of(needed)) {
            return true;
        }
        let follows = needed.any_of(Roles::of(&[Role::Agent, Role::Node]))
            && self.permanent_roles(principal).any_of(needed)
            || self.owner_roles(principal).is_some_and(|roles| roles.any_of(needed));
        let now = self.certificate_time();
        follows || self.assertion(principal, now).is_some_and(|word| word.roles.any_of(needed))
    }

    /// Checks that `principal` may act as `owner`, an agent or ingress. Only `owner` itself and
    /// gateways, which act on behalf of others, may.
    pub(crate) fn check_owner(
        &self,
        principal: &PrincipalId,
        owner: &str,
    ) -> Result<(), Rejection> {
        if principal.as_str() == owner || self.has_any_role(principal, Roles::of(&[Role::Gateway]))
        {
            return Ok(());
        }
        Err(Rejection::NotYours { principal: principal.as_str().into(), owner: owner.into() })
    }

    // -- Lookups ----------------------------------------------------------------------------------

    pub(crate) fn find_queue(&self, id: &QueueId) -> Result<Slot<Queue>, Rejection> {
        self.queues.find(id.as_str()).ok_or_else(|| unknown_object("queue", id.as_str()))
    }

    pub(crate) fn find_agent(&self, id: &AgentId) -> Result<Slot<Agent>, Rejection> {
        self.agents.find(id.as_str()).ok_or_else(|| unknown_object("agent", id.as_str()))
    }

    pub(crate) fn find_site(&self, id: &SiteId) -> Result<Slot<Site>, Rejection> {
        self.sites.find(id.as_str()).ok_or_else(|| unknown_object("site", id.as_str()))
    }

    /// Checks that the phone's site exists, and returns the phone with its site id replaced by the
    /// shared (interned) copy.
    pub(crate) fn find_phone(&self, phone: Phone) -> Result<Phone, Rejection> {
        let site = self.sites.get(self.find_site(&phone.site)?).id().clone();
        Ok(Phone { site, ..phone })
    }

    /// Looks up an open contact, first firing its overdue deadlines. Returns `None` if the contact
    /// is unknown or closed, or one of those deadlines closes it.
    pub(crate) fn find_contact(&mut self, id: &ContactId) -> Option<Slot<Contact>> {
        // Usually already found while decoding the command.
        let subject = self.last_contact.filter(|subject| {
            self.contacts.try_get(*subject).is_some_and(|contact| contact.id == *id)
        });
        let slot = subject.or_else(|| self.contacts.find(id.as_str()))?;
        if self.fire_overdue(slot) { self.contacts.find(id.as_str()) } else { Some(slot) }
    }

    // -- Events -----------------------------------------------------------------------------------

    pub(crate) fn emit_contact_event(&mut self, contact: Slot<Contact>, what: ContactEvent) {
        if self.supports_level(level::CONTACT_HISTORY)
            && let Some(happened) = HistoryEvent::of(&what)
        {
            let first = match &what {
                ContactEvent::Overflowed { from, .. } | ContactEvent::Transferred { from, .. } => {
                    Some(from.clone())
                }
                _ => None,
            };
            self.append_history(contact, first, happened);
        }
        self.emit_unrecorded_event(contact, what);
    }

    /// Emits a contact event without adding it to the contact's history.
    pub(crate) fn emit_unrecorded_event(&mut self, contact: Slot<Contact>, what: ContactEvent) {
        let contact = self.contacts.get(contact).id.clone();
        self.events.push(Event::Contact { contact, what });
    }

    pub(crate) fn emit_agent_event(&mut self, agent: Slot<Agent>, what: AgentEvent) {
        let id = self.agents.get(agent).id().clone();
        self.events.push(Event::Agent { agent: id, what: what.clone() });
        self.record_agent_state(agent, &what);
    }

    /// Returns the deadline that is `duration` from now in attended time, which is log time
    /// excluding periods without a quorum.
    pub(crate) fn attended_time_after(&self, duration: Millis) -> crate::time::AttendedTime {
        self.clocks.attended().plus(duration)
    }
}

/// Returns the rejection for a reference to an object that does not exist.
pub(crate) fn unknown_object(kind: &'static str, id: &str) -> Rejection {
    Rejection::Unknown { kind, id: id.into() }
}

/// Removes secrets from a command before it is written to the audit log.
///
/// A customer erasure keeps its hashed customer ids, which can prove the erasure of a known
/// customer, but loses the hash key, which would allow guessing ids. Features redact their own
/// commands.
fn redact_for_audit(mut command: Command, level: u32) -> Command {
    match &mut command {
        Command::Cluster(ClusterCommand::Erase { key, contacts, .. }) => {
            *key = 0;
            contacts.clear();
        }
        Command::Duty(OperationsCommand::Access { key, .. }) => *key = None,
        other => dispatch::redact(other, level),
    }
    command
}

/// Rejects a duration outside `min..=max`. `what` names the duration in the rejection.
pub(crate) fn check_range(
    what: &'static str,
    is: Millis,
    min: Millis,
    max: Millis,
) -> Result<(), Rejection> {
    if (min..=max).contains(&is) {
        return Ok(());
    }
    Err(Rejection::OutOfRange { what, value: is.0, min: min.0, max: max.0 })
}
