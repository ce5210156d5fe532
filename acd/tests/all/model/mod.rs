//! A naive reference model of the contact centre.
//!
//! The model scans lists, uses ids instead of slots and caches nothing that can be computed. It
//! shares the types of `acd` (ids, configuration, commands, events and replies) but none of its
//! transitions.
//!
//! Commands are processed in the steps that `acd::apply` documents. Every observable order, such as
//! that of events and sequence numbers, is the documented one.

mod agents;
mod assertions;
mod bridging;
mod callbacks;
mod choices;
mod closing;
mod conferences;
mod config;
mod contacts;
mod double_calls;
mod drills;
pub mod entities;
mod erasure;
mod external_consultations;
mod history;
mod identities;
mod links;
mod matching;
mod members;
mod metrics;
mod offers;
mod operations;
mod outbound;
mod phones;
mod queues;
mod relocation;
mod revocation;
mod sites;
mod streams;
mod targets;
mod time;
mod timetables;
mod transfers;
mod unreported_calls;
mod updates;
mod waiting;
mod webhooks;
mod work;
mod work_sites;

use std::collections::{BTreeMap, BTreeSet};

use acd::alarm::Alarm;
use acd::assertion::IdpAssertion;
use acd::command::{
    AgentCommand, ClusterCommand, Command, ConfigCommand, OperationsCommand, Request, Submission,
};
use acd::config::{CodeConfig, CodeList, Provider, Settings};
use acd::drill::Drill;
use acd::elevation::Elevation;
use acd::event::{AgentEvent, ContactEvent, Event};
use acd::identity::CertificateSubject;
use acd::ids::{
    AgentId, CalendarId, ChoiceId, ContactId, NodeId, PrincipalId, QueueId, SessionEpoch, SiteId,
    SkillId, WebhookId,
};
use acd::limits;
use acd::members::JoinToken;
use acd::password::{Invitation, Password};
use acd::record::AuditRecord;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::{self, Role, Roles};
use acd::sign_in::SignInSession;
use acd::ssh_key::{PublicKey, SshKey};
use acd::text::Label;
use acd::time::{AttendedTime, LogTime, Millis};
use acd::timetable::Rules;
use acd::webhook::{Webhook, WebhookConfig};

use entities::{
    Agent, AnsweredRequest, CalendarEntry, ClosedEntry, Contact, Node, Principal, Queue, Site,
};

pub type Outcome = Result<Reply, Rejection>;

/// The customers whose data was erased, keyed by the hash of their id. Each value holds the
/// erasure's log index and the recordings and contacts to delete.
type Erased = BTreeMap<u128, (u64, Vec<Label>, Vec<ContactId>)>;

#[derive(Default)]
pub struct Model {
    pub cluster: Option<Label>,
    pub feature_level: u32,
    pub replay: bool,
    pub now: LogTime,
    pub gaps: Millis,
    pub last_seq: u64,
    pub last_node: u64,
    pub settings: Settings,
    pub settings_revision: u64,
    pub provider: Option<Provider>,
    pub customer_attributes: Vec<Label>,
    pub contacts: BTreeMap<ContactId, Contact>,
    pub agents: BTreeMap<AgentId, Agent>,
    pub queues: BTreeMap<QueueId, Queue>,
    pub sites: BTreeMap<SiteId, Site>,
    /// The name and revision of each skill.
    pub skills: BTreeMap<SkillId, (Label, u64)>,
    pub calendars: BTreeMap<CalendarId, CalendarEntry>,
    pub principals: BTreeMap<PrincipalId, Principal>,
    pub nodes: BTreeMap<NodeId, Node>,
    pub members_revision: u64,
    pub tokens: Vec<JoinToken>,
    /// For each join token that was issued to replace a node, the node that it replaces. Keyed by
    /// token id.
    pub replacements: BTreeMap<u64, NodeId>,
    /// The issuer of each join token since feature level 7. Keyed by token id.
    pub token_issuers: BTreeMap<u64, PrincipalId>,
    /// The cluster epoch that the last disaster recovery started, and the time of that recovery.
    pub recovery: Option<(u64, LogTime)>,
    /// The 32 most recent failure drills.
    pub drills: Vec<Drill>,
    /// Total number of drills so far.
    pub drill_count: u64,
    /// All elevations (grants of write access to consoles), including expired ones but not those
    /// that were dropped early.
    pub elevations: Vec<Elevation>,
    /// Alarms, in the order raised.
    pub alarms: Vec<Alarm>,
    /// The schedules that generate each calendar's opening hours or, under the key `None`, the
    /// reporting days. The flag is `false` once a schedule is outdated.
    pub timetables: BTreeMap<Option<CalendarId>, (Rules, bool)>,
    /// Break reason and disposition codes, each with its revision.
    pub codes: BTreeMap<(CodeList, ChoiceId), (CodeConfig, u64)>,
    /// The secret key with which customer ids are hashed, and the customers whose data has been
    /// erased.
    pub erased: (Option<u128>, Erased),
    pub ssh_keys: BTreeMap<PublicKey, SshKey>,
    /// Users' sign-in sessions, keyed by the hash of the session secret.
    pub sign_ins: BTreeMap<PublicKey, SignInSession>,
    pub passwords: BTreeMap<PrincipalId, Password>,
    pub invitations: BTreeMap<PublicKey, Invitation>,
    pub webhooks: BTreeMap<WebhookId, Webhook>,
    pub assertions: BTreeMap<PrincipalId, IdpAssertion>,
    /// The time until which each customer is assumed to be on a call, keyed by customer and
    /// contact.
    pub call_leases: BTreeMap<(String, ContactId), acd::time::AttendedTime>,
    /// The nodes to which each ingress has streams. Includes every ingress that has ever had a
    /// stream; an empty set means that it is disconnected.
    pub ingresses: BTreeMap<PrincipalId, BTreeSet<NodeId>>,
    pub closed: Vec<ClosedEntry>,
    pub requests: Vec<AnsweredRequest>,
    pub subjects: Vec<CertificateSubject>,
    /// Log index and state hash of the last checkpoint. The model computes no hash, so the test
    /// driver supplies it.
    pub checkpoint: Option<(u64, u128)>,

    index: u64,
    previous: LogTime,
    commands: u32,
    fired: bool,
    /// While a supervisor's command to change an agent's state is being applied, the agent and the
    /// supervisor.
    state_setter: Option<(AgentId, PrincipalId)>,
    pub events: Vec<Event>,
    /// Contacts for which an agent must be sought, because they started waiting or their routing
    /// requirements changed.
    to_match: Vec<ContactId>,
    /// Callbacks that the current command has added to a queue.
    new_callbacks: Vec<ContactId>,
}

pub fn unknown_object(kind: &'static str, id: &str) -> Rejection {
    Rejection::Unknown { kind, id: id.into() }
}

impl Model {
    // -- Entries ----------------------------------------------------------------------------------

    pub fn begin(&mut self, index: u64, stamp: LogTime) {
        (self.index, self.previous, self.commands, self.fired) = (index, self.now, 0, false);
        if !self.replay {
            self.now = self.now.max(stamp);
        }
        self.record_stall();
        self.prune_expired();
        if self.feature_level >= 4 && !self.replay && self.previous.0 / 60_000 < self.now.0 / 60_000
        {
            self.prune_sessions();
        }
    }

    pub fn execute(&mut self, submission: Submission) -> Outcome {
        let (now, needs) = (self.feature_level, submission.command.since());
        if needs > 1 && now == 0 {
            return Err(Rejection::NotInitialised);
        }
        if needs > 1 && needs > now {
            return Err(Rejection::NeedsUpgrade { now, needs });
        }
        let before = self.events.len();
        let moves_time = matches!(
            submission.command,
            Command::Cluster(
                ClusterCommand::TermStarted { .. }
                    | ClusterCommand::SetTime { .. }
                    | ClusterCommand::AdvanceTo { .. }
            )
        );
        if !moves_time {
            self.fire_due();
        }
        self.fire_overdue_subject(&submission.command);
        let outcome = if roles::is_administration(&submission.command) {
            self.administer(submission)
        } else {
            let Submission { principal, session, command, .. } = submission;
            self.authorise(&principal, &command)
                .and_then(|()| self.dispatch(&principal, session, None, command))
        };
        self.settle();
        self.measure_drill(before);
        self.commands += 1;
        outcome
    }

    pub fn end(&mut self) {
        let before = self.events.len();
        self.fire_due();
        self.measure_drill(before);
    }

    pub fn prune_expired(&mut self) {
        let now = self.now;
        let attended = self.attended();
        self.call_leases.retain(|_, until| attended < *until);
        self.closed.retain(|c| now.since(c.closed) <= limits::REMEMBERED_FOR);
        self.requests.retain(|a| {
            let issued_at = a.submission.request.expect("only requests are kept").issued_at;
            now.since(issued_at) <= limits::REQUEST_WINDOW
        });
    }

    fn administer(&mut self, mut submission: Submission) -> Outcome {
        if self.feature_level < 2 {
            let plain = |original: Request| Request { elevation: None, ..original };
            submission.request = submission.request.map(plain);
        }
        let origin = submission.way.take().filter(|_| self.feature_level >= 4);
        let Submission { principal, session, request, reason, command, .. } = submission.clone();
        let mut authorised = self.authorise(&principal, &command);
        if let (Ok(()), Some(request)) = (&authorised, request) {
            let first = self
                .requests
                .iter()
                .find(|a| a.submission.request.is_some_and(|r| r.id == request.id));
            if let Some(first) = first {
                let mut again = submission.clone();
                if self.feature_level >= 3
                    && let Some(Request { issued_at, .. }) = first.submission.request
                {
                    again.request = Some(Request { issued_at, ..request });
                }
                if first.submission == again {
                    return first.answer.clone();
                }
                authorised = Err(Rejection::RequestReused);
            } else if self.now.since(request.issued_at) > limits::REQUEST_WINDOW {
                authorised = Err(Rejection::RequestTooOld);
            } else if request.issued_at.since(self.now) > limits::REQUEST_WINDOW {
                authorised = Err(Rejection::RequestFromFuture);
            } else {
                authorised = self.check_elevation(&principal, &request, &command);
            }
        }
        let remembered = authorised.is_ok() && request.is_some();
        let outcome = authorised
            .and_then(|()| self.dispatch(&principal, session, reason.clone(), command.clone()));
        if remembered {
            let answer = outcome.clone().map_err(|r| Rejection::FirstAnswer {
                code: r.code().into(),
                message: r.to_string().into(),
            });
            self.requests.push(AnsweredRequest { submission, answer });
        }
        let refused = outcome.as_ref().err().cloned();
        let at = self.now;
        let command = match command {
            Command::Cluster(ClusterCommand::Erase { customers, recordings, .. }) => {
                ClusterCommand::Erase { key: 0, customers, recordings, contacts: Vec::new() }.into()
            }
            Command::Duty(OperationsCommand::Access {
                kind, contact, filter, count, at, ..
            }) => OperationsCommand::Access { kind, contact, filter, count, key: None, at }.into(),
            Command::Duty(OperationsCommand::SetPassword { invitation, .. }) => {
                OperationsCommand::SetPassword { invitation, password: None }.into()
            }
            Command::Config(ConfigCommand::PutWebhook { config, expected, .. }) => {
                let url =
                    if self.feature_level >= 4 { config.url.veiled() } else { config.url.server() };
                let config = WebhookConfig { url, ..config };
                ConfigCommand::PutWebhook { config, secret: None, expected }.into()
            }
            other => other,
        };
        let record = AuditRecord {
            request,
            reason,
            refused,
            way: origin,
            ..AuditRecord::new(at, principal, command)
        };
        self.events.push(Event::Audit(Box::new(record)));
        outcome
    }

    fn dispatch(
        &mut self,
        principal: &PrincipalId,
        session: Option<SessionEpoch>,
        reason: Option<Label>,
        command: Command,
    ) -> Outcome {
        match command {
            Command::Cluster(command) => self.cluster_command(command),
            Command::Contact(command) => self.contact_command(principal, reason.as_ref(), command),
            Command::Work(command) => self.work_command(principal, session, command),
            Command::Agent(command) => {
                self.state_setter = match &command {
                    AgentCommand::SetReady { agent }
                    | AgentCommand::SetNotReady { agent, .. }
                    | AgentCommand::ForceLogOut { agent } => {
                        Some((agent.clone(), principal.clone()))
                    }
                    _ => None,
                };
                let outcome = self.agent_command(principal, command);
                self.state_setter = None;
                outcome
            }
            Command::Site(command) => {
                let reply = self.site_command(command)?;
                if let (Reply::TokenIssued { token, .. }, 7..) = (&reply, self.feature_level) {
                    self.token_issuers.insert(token.0, principal.clone());
                }
                Ok(reply)
            }
            Command::Config(command) => self.config_command(command),
            Command::Identity(command) => self.identity_command(command),
            Command::Drill(command) => self.drill_command(principal, reason, command),
            Command::Duty(command) => self.operations_command(principal, reason, command),
            other => panic!("{other:?} belongs to a feature that the model does not cover"),
        }
    }

    // -- Authorisation ----------------------------------------------------------------------------

    pub fn roles_of(&self, principal: &PrincipalId) -> Roles {
        let of_groups = self.assertion(principal).map_or(Roles::NONE, |word| word.roles);
        of_groups.iter().fold(self.manual_roles_of(principal), Roles::with)
    }

    /// Returns a principal's roles, excluding those granted by an IdP assertion.
    fn manual_roles_of(&self, principal: &PrincipalId) -> Roles {
        let mut held = self.principals.get(principal).map_or(Roles::NONE, |p| p.roles);
        if self.agents.keys().any(|agent| agent.as_str() == principal.as_str()) {
            held = held.with(Role::Agent);
        }
        if self.nodes.keys().any(|node| format!("node-{}", node.0) == principal.as_str()) {
            held = held.with(Role::Node);
        }
        held
    }

    fn authorise(&self, principal: &PrincipalId, command: &Command) -> Result<(), Rejection> {
        let is_init = matches!(command, Command::Cluster(ClusterCommand::Init { .. }));
        match (self.cluster.is_some(), is_init) {
            (false, true) => return Ok(()),
            (false, false) => return Err(Rejection::NotInitialised),
            (true, true) => return Err(Rejection::AlreadyInitialised),
            (true, false) => {}
        }
        if self.is_revoked(principal) {
            return Err(Rejection::IdentityRevoked { principal: principal.as_str().into() });
        }
        let needed = roles::needed_at(command, self.feature_level);
        let held = self.roles_of(principal);
        if needed.iter().any(|role| held.contains(role)) {
            return Ok(());
        }
        // The new node of a restored cluster is not a member yet.
        if let Command::Cluster(ClusterCommand::Recovered { node, .. }) = command
            && node.0 == self.last_node + 1_001
            && principal.as_str() == format!("node-{}", node.0)
        {
            return Ok(());
        }
        Err(Rejection::NotPermitted { principal: principal.as_str().into(), needed })
    }

    fn check_owner(&self, principal: &PrincipalId, owner: &str) -> Result<(), Rejection> {
        if principal.as_str() == owner || self.roles_of(principal).contains(Role::Gateway) {
            return Ok(());
        }
        Err(Rejection::NotYours { principal: principal.as_str().into(), owner: owner.into() })
    }

    // -- Helpers ----------------------------------------------------------------------------------

    fn next_seq(&mut self) -> u64 {
        self.last_seq += 1;
        self.last_seq
    }

    pub fn attended(&self) -> AttendedTime {
        AttendedTime(self.now.0 - self.gaps.0)
    }

    fn attended_in(&self, duration: Millis) -> AttendedTime {
        self.attended().plus(duration)
    }

    fn c(&self, id: &ContactId) -> &Contact {
        &self.contacts[id]
    }

    fn cm(&mut self, id: &ContactId) -> &mut Contact {
        self.contacts.get_mut(id).expect("a live contact")
    }

    fn am(&mut self, id: &AgentId) -> &mut Agent {
        self.agents.get_mut(id).expect("an agent")
    }

    fn qm(&mut self, id: &QueueId) -> &mut Queue {
        self.queues.get_mut(id).expect("a queue")
    }

    fn sm(&mut self, id: &SiteId) -> &mut Site {
        self.sites.get_mut(id).expect("a site")
    }

    fn find_queue(&self, id: &QueueId) -> Result<&Queue, Rejection> {
        self.queues.get(id).ok_or_else(|| unknown_object("queue", id.as_str()))
    }

    fn find_agent(&self, id: &AgentId) -> Result<&Agent, Rejection> {
        self.agents.get(id).ok_or_else(|| unknown_object("agent", id.as_str()))
    }

    fn find_site(&self, id: &SiteId) -> Result<&Site, Rejection> {
        self.sites.get(id).ok_or_else(|| unknown_object("site", id.as_str()))
    }

    fn find_closed(&self, id: &ContactId) -> Option<&ClosedEntry> {
        self.closed.iter().find(|c| c.id == *id)
    }

    fn emit_contact_event(&mut self, contact: &ContactId, what: ContactEvent) {
        if self.contacts.contains_key(contact) {
            self.record_event(contact, &what);
        }
        self.events.push(Event::Contact { contact: contact.clone(), what });
    }

    fn emit_agent_event(&mut self, agent: &AgentId, what: AgentEvent) {
        self.events.push(Event::Agent { agent: agent.clone(), what: what.clone() });
        self.record_state(agent, &what);
    }

    /// Returns an agent's contacts, in the order received.
    pub fn work_of(&self, agent: &AgentId) -> Vec<ContactId> {
        let mut work: Vec<_> = self
            .contacts
            .values()
            .filter_map(|c| c.with.as_ref().map(|with| (with, c)))
            .filter(|(with, _)| with.agent == *agent)
            .map(|(with, c)| (with.token, c.id.clone()))
            .collect();
        work.sort();
        work.into_iter().map(|(_, id)| id).collect()
    }

    pub fn load_of(&self, agent: &AgentId) -> [u8; 4] {
        let mut load = [0; 4];
        for contact in self.contacts.values() {
            if contact.with.as_ref().is_some_and(|with| with.agent == *agent) {
                load[contact.channel.medium() as usize] += 1;
            }
        }
        for transferred in &self.agents[agent].transferred {
            load[transferred.medium as usize] += 1;
        }
        load
    }

    pub fn is_busy(&self, agent: &AgentId) -> bool {
        self.load_of(agent) != [0; 4]
    }

    /// Returns the number of a queue's unanswered contacts, excluding scheduled ones.
    pub fn length_of(&self, queue: &QueueId) -> u32 {
        let in_line = |c: &&entities::Contact| {
            let is_later = matches!(c.stage, entities::Stage::Scheduled { .. });
            c.queue == *queue && !c.is_live() && !is_later && self.is_customer(&c.id)
        };
        self.contacts.values().filter(in_line).count() as u32
    }

    /// Returns the number of contacts and offers held by agents at a site.
    pub fn engaged_at(&self, site: &SiteId) -> u32 {
        let with = self.contacts.values().filter_map(|c| c.with.as_ref());
        with.filter(|with| with.site == *site).count() as u32
    }

    /// Returns the ids of the contacts that satisfy `predicate`, sorted by `sort_key`.
    fn select_contacts<K: Ord>(
        &self,
        predicate: impl Fn(&Contact) -> bool,
        sort_key: impl Fn(&Contact) -> K,
    ) -> Vec<ContactId> {
        let mut found: Vec<&Contact> = self.contacts.values().filter(|c| predicate(c)).collect();
        found.sort_by_key(|c| sort_key(c));
        found.into_iter().map(|c| c.id.clone()).collect()
    }

    fn agents_by_seq(&self) -> Vec<AgentId> {
        let mut agents: Vec<_> =
            self.agents.values().map(|a| (a.seq, a.config.id.clone())).collect();
        agents.sort();
        agents.into_iter().map(|(_, id)| id).collect()
    }

    fn sites_by_seq(&self) -> Vec<SiteId> {
        let mut sites: Vec<_> = self.sites.values().map(|s| (s.seq, s.config.id.clone())).collect();
        sites.sort();
        sites.into_iter().map(|(_, id)| id).collect()
    }
}
