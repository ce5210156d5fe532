//! Test fixture: a three-site contact centre with helper methods.
//!
//! All invariants are checked after every command, or after every eighth command in long scenarios.

use acd::Centre;
use acd::agent::Presence;
use acd::channel::{Channel, Channels};
use acd::command::{
    AgentCommand, ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue, HeldContact,
    SiteCommand, Submission, TransferTarget, WorkCommand,
};
use acd::config::{
    AgentConfig, Assignment, CodeConfig, CodeList, Grade, GroupRoles, Phone, PhoneName, Provider,
    QueueConfig, Requirement, Requirements, SiteConfig, SkillLevel, Step, WebUrl,
};
use acd::contact::Contact;
use acd::drill::{DrillPlan, Scenario, StopRule};
use acd::event::{AgentEvent, ContactEvent, Event, OfferEnd, OfferReason};
use acd::ids::{
    AgentId, ChoiceId, ContactId, NodeId, OfferToken, QueueId, SessionEpoch, SiteId, SkillId,
    TeamId, WebhookId,
};
use acd::record::{self, AuditRecord, ContactRecord, Record};
use acd::rejection::Rejection;
use acd::reply::{Reply, Verdict};
use acd::roles::{Role, Roles};
use acd::text::Notes;
use acd::time::{LogTime, Millis};
use acd::webhook::{WebhookConfig, WebhookSecret};
pub use test_support::{MORNING_MS, label, principal};

pub fn agent(id: &str) -> AgentId {
    AgentId::new(id).unwrap()
}
pub fn queue(id: &str) -> QueueId {
    QueueId::new(id).unwrap()
}
pub fn site(id: &str) -> SiteId {
    SiteId::new(id).unwrap()
}
pub fn team(id: &str) -> TeamId {
    TeamId::new(id).unwrap()
}
pub fn skill(id: &str) -> SkillId {
    SkillId::new(id).unwrap()
}
pub fn contact(id: &str) -> ContactId {
    ContactId::new(id).unwrap()
}
pub fn phone(name: &str, site_name: &str) -> Phone {
    Phone { name: PhoneName::new(name).unwrap(), site: site(site_name) }
}
/// Returns a not-ready reason code whose time does not count as working time.
pub fn break_reason(id: &str) -> CodeConfig {
    CodeConfig {
        list: CodeList::Breaks,
        id: ChoiceId::new(id).unwrap(),
        name: label(id),
        names: Vec::new(),
        key: None,
        is_work: false,
        queues: Vec::new(),
    }
}
/// Returns a webhook subscribed to all events.
pub fn webhook(id: &str) -> WebhookConfig {
    WebhookConfig {
        id: WebhookId::new(id).unwrap(),
        url: WebUrl::new("https://crm.example/events").unwrap(),
        events: Vec::new(),
        queues: Vec::new(),
        addresses: Vec::new(),
    }
}
/// Returns the signing secret of the test webhook.
pub fn webhook_secret() -> WebhookSecret {
    WebhookSecret::new("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw").unwrap()
}
/// Returns a test OpenID provider configuration that maps one group to the supervisor role.
pub fn provider() -> Provider {
    let roles = Roles::of(&[Role::Supervisor]);
    Provider {
        name: label("Example ID"),
        issuer: label("https://id.example"),
        client: label("quorumcall"),
        scopes: vec![label("profile")],
        person: label("preferred_username"),
        domain: None,
        groups: label("groups"),
        roles: vec![GroupRoles { group: label("leads"), roles, scope: None }],
    }
}
pub fn notes(text: &str) -> Notes {
    Notes::new(text).unwrap()
}
pub fn seconds(n: u64) -> Millis {
    Millis::seconds(n)
}
pub fn grade(n: u32) -> Grade {
    Grade::new(n).unwrap()
}
pub fn requires(list: &[(&str, u32)]) -> Requirements {
    let each = |(id, level): &(&str, u32)| Requirement {
        skill: skill(id),
        level: SkillLevel::new(*level).unwrap(),
    };
    list.iter().map(each).collect::<Vec<_>>().into()
}

/// Returns the configuration of an agent with the home site `home`, who serves `queues`, given as
/// (queue id, grade) pairs.
pub fn roster_entry(id: &str, home: &str, queues: &[(&str, u32)]) -> AgentConfig {
    let assigned = |(q, g): &(&str, u32)| Assignment { queue: queue(q), grade: grade(*g) };
    let queues = queues.iter().map(assigned).collect();
    AgentConfig { queues, ..AgentConfig::new(agent(id), label(id), site(home)) }
}

/// Returns a default queue configuration whose name is its id.
pub fn queue_config(id: &str) -> QueueConfig {
    QueueConfig::new(queue(id), label(id))
}

/// Returns a default enqueue request for a voice call.
pub fn call(id: &str, queue_id: &str) -> Enqueue {
    Enqueue::new(contact(id), queue(queue_id), Channel::Voice)
}

/// Returns a default enqueue request for a contact on `channel`, such as e-mail or chat.
pub fn on_channel(channel: Channel, id: &str, queue_id: &str) -> Enqueue {
    Enqueue { channel, ..call(id, queue_id) }
}

/// Returns the set of all channels.
pub fn all_channels() -> Channels {
    Channels::of(&Channel::ALL)
}

/// Returns a default routing step that applies once a contact has waited `after` seconds.
pub fn step_at(after: u64) -> Step {
    Step { after: seconds(after), ..Step::default() }
}

/// Returns a command that drains a site with a 60 s deadline and a 600 s expiry, without callbacks
/// or disconnects.
pub fn drain(site_id: &str) -> SiteCommand {
    SiteCommand::Drain {
        site: site(site_id),
        deadline: seconds(60),
        expiry: seconds(600),
        callback: false,
        force: false,
        expected: None,
    }
}

/// Returns a command like [`drain`] that also takes the site's agents off duty.
pub fn drain_off_duty(site_id: &str) -> SiteCommand {
    SiteCommand::DrainOffDuty {
        site: site(site_id),
        deadline: seconds(60),
        expiry: seconds(600),
        callback: false,
        force: false,
        expected: None,
    }
}

/// Returns a drill plan that simulates the loss of a site for 20 s.
pub fn drill_of(site_id: &str) -> DrillPlan {
    DrillPlan {
        scenario: Scenario::SiteLoss { site: site(site_id) },
        duration: seconds(20),
        objective: None,
        stop: StopRule::default(),
        overload: false,
        test_call: None,
    }
}

/// Returns a transfer target for a queue.
pub fn to_queue(id: &str) -> TransferTarget {
    TransferTarget::Queue(queue(id))
}

/// Returns a transfer target for an agent.
pub fn to_agent(id: &str) -> TransferTarget {
    TransferTarget::Agent(agent(id))
}

/// Number of log entries at the start of a test after each of which all invariants are checked.
/// Later, only every eighth entry is checked, because the check is much slower than the commands.
const FULLY_CHECKED_ENTRIES: u64 = 100;

/// A test fixture: a contact centre and its simulated clock.
pub struct Scene {
    pub centre: Centre,
    pub now: u64,
    pub index: u64,
    /// All events that the test centre has emitted so far.
    pub events: Vec<Event>,
    /// All log entries applied so far, each as its timestamp and submitted commands, so that a test
    /// can replay them.
    pub log: Vec<(LogTime, Vec<Submission>)>,
    /// All records (of contacts, agent states, statistics and audit entries) that the test centre
    /// has produced so far.
    pub records: Vec<Record>,
}

impl Scene {
    /// Creates an uninitialised centre.
    pub fn blank() -> Self {
        let (events, log, records) = (Vec::new(), Vec::new(), Vec::new());
        Self { centre: Centre::new(), now: MORNING_MS, index: 0, events, log, records }
    }

    /// Creates a centre without queues, with the sites kyiv (node 1), lviv (node 2) and dnipro
    /// (node 3), one ingress per site (`edge-kyiv` etc.), the operator `olena` with all human
    /// roles, and the gateway `desk`.
    pub fn new() -> Self {
        Self::at_level(acd::limits::CLUSTER_VERSION_MAX)
    }

    /// Creates a centre at the given feature level.
    pub fn at_level(level: u32) -> Self {
        let mut scene = Self::blank();
        scene.apply_ok(
            "olena",
            ClusterCommand::Init {
                cluster: label("test"),
                site: site("kyiv"),
                admin: principal("olena"),
                replay: false,
                rules: Some(level),
            },
        );
        for site_name in ["lviv", "dnipro"] {
            let config = SiteConfig::new(site(site_name), label(site_name));
            scene.apply_ok("olena", SiteCommand::Put { config, expected: None });
            scene.apply_ok("olena", SiteCommand::AddNode { site: site(site_name) });
        }
        for site_name in ["kyiv", "lviv", "dnipro"] {
            scene.grant(&format!("edge-{site_name}"), &[Role::Ingress], Some(site_name));
        }
        scene.grant("desk", &[Role::Gateway], None);
        scene
    }

    pub fn grant(&mut self, who: &str, roles: &[Role], at: Option<&str>) {
        let command = ConfigCommand::PutPrincipal {
            principal: principal(who),
            roles: Roles::of(roles),
            site: at.map(site),
            expected: None,
        };
        self.apply_ok("olena", command);
    }

    /// Applies a command in its own log entry at the current time and checks the invariants.
    pub fn try_as(&mut self, who: &str, command: impl Into<Command>) -> Result<Reply, Rejection> {
        self.submit(Submission::new(principal(who), command.into()))
    }

    pub fn submit(&mut self, submission: Submission) -> Result<Reply, Rejection> {
        self.apply_entry(vec![submission]).remove(0)
    }

    /// Applies several commands in one log entry and returns their results.
    pub fn apply_entry(&mut self, submissions: Vec<Submission>) -> Vec<Result<Reply, Rejection>> {
        self.index += 1;
        let stamp = LogTime(self.now);
        self.log.push((stamp, submissions.clone()));
        self.centre.begin(self.index, stamp);
        let before = self.events.len();
        let mut answers = Vec::new();
        for submission in submissions {
            answers.push(self.centre.execute(submission, &mut self.events));
        }
        self.centre.end(&mut self.events);
        if self.index <= FULLY_CHECKED_ENTRIES || self.index.is_multiple_of(8) {
            self.centre.check_invariants().unwrap();
        }
        self.records.extend(record::of_entry(&self.centre, &self.events[before..]));
        answers
    }

    /// Applies a command and panics if it is rejected.
    pub fn apply_ok(&mut self, who: &str, command: impl Into<Command>) -> Reply {
        let command = command.into();
        match self.try_as(who, command.clone()) {
            Ok(reply) => reply,
            Err(rejection) => panic!("{who}: {command:?}: {rejection}"),
        }
    }

    /// Returns the state hash excluding the audit log, which even rejected administrative actions
    /// extend.
    pub fn state_hash(&self) -> u128 {
        self.centre.state_hash().wrapping_sub(self.centre.audit_trail().hash())
    }

    /// Applies a command and asserts that it is rejected without changing the state.
    pub fn refused(&mut self, who: &str, command: impl Into<Command>) -> Rejection {
        self.apply_ok("node-1", ClusterCommand::Tick);
        let before = self.state_hash();
        let rejection = self.try_as(who, command).expect_err("the command must be rejected");
        assert_eq!(self.state_hash(), before, "a rejected command leaves the state unchanged");
        rejection
    }

    /// Advances time, ticking at each deadline as the leader would.
    pub fn advance(&mut self, time: Millis) {
        let end = self.now + time.0;
        while let Some(next) = self.centre.next_deadline().filter(|next| next.0 <= end) {
            self.now = self.now.max(next.0);
            self.apply_ok("node-1", ClusterCommand::Tick);
        }
        self.now = end;
        self.apply_ok("node-1", ClusterCommand::Tick);
    }

    /// Retires a node, allowing the number of voters to shrink.
    pub fn retire(&mut self, node: NodeId) {
        self.apply_ok("olena", SiteCommand::RetireNode { node, fewer: true, expected: None });
    }

    // -- Configuration ------------------------------------------------------------------------------

    pub fn put_queue(&mut self, config: QueueConfig) {
        self.apply_ok("olena", ConfigCommand::PutQueue { config, expected: None });
    }

    pub fn put_agent(&mut self, config: AgentConfig) {
        self.apply_ok("olena", ConfigCommand::PutAgent { config, expected: None });
    }

    pub fn put_skill(&mut self, id: &str) {
        let command = ConfigCommand::PutSkill { skill: skill(id), name: label(id), expected: None };
        self.apply_ok("olena", command);
    }

    // -- Sites --------------------------------------------------------------------------------------

    pub fn site_state(&self, site_name: &str) -> &'static str {
        self.centre.site(&site(site_name)).unwrap().state.word()
    }

    pub fn suspect(&mut self, site_name: &str) {
        self.apply_ok("node-1", SiteCommand::Suspect { site: site(site_name) });
    }

    pub fn lose(&mut self, site_name: &str) {
        self.apply_ok("node-1", SiteCommand::Lost { site: site(site_name) });
    }

    pub fn caught_up(&mut self, site_name: &str) {
        self.apply_ok("node-1", SiteCommand::CaughtUp { site: site(site_name) });
    }

    /// Drains a site with a 60 s deadline and a 600 s expiry, without callbacks or disconnects.
    pub fn drain(&mut self, site: &str) {
        self.apply_ok("olena", drain(site));
    }

    pub fn attach(&mut self, ingress: &str, site: &str) {
        let (ingress, node) = (principal(ingress), Self::node_of(site));
        self.apply_ok("node-1", ContactCommand::Attach { ingress, node });
    }

    pub fn detach(&mut self, ingress: &str, site: &str) {
        let (ingress, node) = (principal(ingress), Self::node_of(site));
        self.apply_ok("node-1", ContactCommand::Detach { ingress, node });
    }

    /// Sends the ids of the `contacts` whose customers are still connected to `ingress`, as an
    /// ingress does after reconnecting. Returns the cluster's status for each.
    pub fn reattach(&mut self, ingress: &str, contacts: &[&str]) -> Vec<Verdict> {
        let held = |id: &&str| HeldContact { contact: contact(id), token: None };
        let contacts = contacts.iter().map(held).collect();
        match self.apply_ok(ingress, ContactCommand::Reattach { contacts }) {
            Reply::Verdicts(verdicts) => verdicts,
            other => panic!("{other:?}"),
        }
    }

    // -- Agents -------------------------------------------------------------------------------------

    /// Returns the id of the node at `site`, one of the three sites that [`Scene::new`] creates.
    pub fn node_of(site: &str) -> NodeId {
        NodeId(match site {
            "kyiv" => 1,
            "lviv" => 2,
            "dnipro" => 3,
            other => panic!("no node at {other}"),
        })
    }

    pub fn log_in(&mut self, id: &str, site: &str) -> SessionEpoch {
        let command = AgentCommand::LogIn { agent: agent(id), node: Self::node_of(site) };
        match self.apply_ok(id, command) {
            Reply::LoggedIn { epoch, .. } => epoch,
            other => panic!("{other:?}"),
        }
    }

    pub fn epoch(&self, id: &str) -> SessionEpoch {
        self.centre.agent(&agent(id)).unwrap().session.unwrap().epoch
    }

    pub fn set_ready(&mut self, id: &str) {
        let command = AgentCommand::Ready { agent: agent(id), epoch: self.epoch(id) };
        self.apply_ok(id, command);
    }

    pub fn not_ready(&mut self, id: &str, reason: &str) {
        let epoch = self.epoch(id);
        let reason = label(reason);
        self.apply_ok(id, AgentCommand::NotReady { agent: agent(id), epoch, reason });
    }

    pub fn log_out(&mut self, id: &str) {
        let command = AgentCommand::LogOut { agent: agent(id), epoch: self.epoch(id) };
        self.apply_ok(id, command);
    }

    /// Reports the agent's connection as lost, as the agent's node would.
    pub fn lose_session(&mut self, id: &str) {
        let command = AgentCommand::SessionLost { agent: agent(id), epoch: self.epoch(id) };
        self.apply_ok("node-1", command);
    }

    pub fn presence(&self, id: &str) -> &Presence {
        &self.centre.agent(&agent(id)).unwrap().presence
    }

    /// Adds an agent to the roster, logs the agent in and sets the agent ready.
    pub fn add_ready_agent(&mut self, id: &str, site: &str, queues: &[(&str, u32)]) {
        self.add_ready_agent_with(roster_entry(id, site, queues));
    }

    /// Adds an agent with the given configuration, logs them in at their home site and sets them
    /// ready.
    pub fn add_ready_agent_with(&mut self, config: AgentConfig) {
        let (id, site) = (config.id.to_string(), config.home_site.to_string());
        self.put_agent(config);
        self.log_in(&id, &site);
        self.set_ready(&id);
    }

    // -- Contacts -----------------------------------------------------------------------------------

    /// Enqueues a voice call through the ingress of `site`.
    pub fn call(&mut self, id: &str, queue_id: &str, site: &str) {
        self.enqueue(call(id, queue_id), site);
    }

    pub fn enqueue(&mut self, enqueue: Enqueue, site: &str) {
        self.apply_ok(&format!("edge-{site}"), ContactCommand::Enqueue(enqueue));
    }

    pub fn hang_up(&mut self, id: &str, site: &str) {
        self.apply_ok(&format!("edge-{site}"), ContactCommand::HangUp { contact: contact(id) });
    }

    pub fn contact(&self, id: &str) -> &Contact {
        self.centre.contact(&contact(id)).unwrap_or_else(|| panic!("{id} is not live"))
    }

    pub fn state(&self, id: &str) -> &'static str {
        self.centre.contact(&contact(id)).map_or("closed", |c| c.stage.word())
    }

    /// Returns the agent to whom a contact is offered or connected, if any.
    pub fn with(&self, id: &str) -> Option<String> {
        let with = self.centre.contact(&contact(id))?.stage.engagement()?;
        Some(self.centre.tables().agent(with.agent).id().to_string())
    }

    pub fn token(&self, id: &str) -> OfferToken {
        let stage = self.contact(id).stage;
        stage.engagement().unwrap_or_else(|| panic!("{id} is {}", stage.word())).token
    }

    pub fn work(&mut self, id: &str, command: impl FnOnce(ContactId, OfferToken) -> WorkCommand) {
        let agent = self.with(id).expect("the contact is with an agent");
        let command = command(contact(id), self.token(id));
        self.apply_ok(&agent, command);
    }

    pub fn accept(&mut self, id: &str) {
        self.work(id, |contact, token| WorkCommand::Accept { contact, token });
    }

    pub fn decline(&mut self, id: &str) {
        self.work(id, |contact, token| WorkCommand::Decline { contact, token });
    }

    pub fn bridge(&mut self, id: &str) {
        let command = ContactCommand::Bridged { contact: contact(id), token: self.token(id) };
        let ingress = self.contact(id).ingress.to_string();
        self.apply_ok(&ingress, command);
    }

    pub fn fail_bridge(&mut self, id: &str) {
        let command = ContactCommand::BridgeFailed { contact: contact(id), token: self.token(id) };
        let ingress = self.contact(id).ingress.to_string();
        self.apply_ok(&ingress, command);
    }

    pub fn hold(&mut self, id: &str) {
        self.work(id, |contact, token| WorkCommand::Hold { contact, token });
    }

    pub fn retrieve(&mut self, id: &str) {
        self.work(id, |contact, token| WorkCommand::Retrieve { contact, token });
    }

    pub fn transfer(&mut self, id: &str, to: TransferTarget) {
        self.work(id, |contact, token| WorkCommand::Transfer { contact, token, to });
    }

    pub fn consult(&mut self, id: &str, second: &str, to: TransferTarget) {
        let consult = contact(second);
        self.work(id, |contact, token| WorkCommand::Consult { contact, token, consult, to });
    }

    /// Accepts the offer of contact `id` as its agent, then reports as its ingress that the call is
    /// connected.
    pub fn connect(&mut self, id: &str) {
        self.accept(id);
        self.bridge(id);
    }

    /// Accepts the offer of a text contact, such as a chat, and asserts that it is connected
    /// immediately.
    pub fn connect_chat(&mut self, id: &str) {
        self.accept(id);
        assert_eq!(self.state(id), "connected");
    }

    pub fn end(&mut self, id: &str) {
        self.work(id, |contact, token| WorkCommand::End { contact, token });
    }

    pub fn complete(&mut self, id: &str) {
        self.work(id, |contact, token| WorkCommand::Complete {
            contact,
            token,
            disposition: None,
            resolved: None,
        });
    }

    /// Ends the wrap-up of a contact that the agent has transferred.
    pub fn complete_transferred(&mut self, who: &str, id: &str) {
        let transferred = &self.centre.agent(&agent(who)).unwrap().passed_on;
        let token = transferred
            .iter()
            .find(|p| p.contact.as_str() == id)
            .expect("the contact was transferred")
            .token;
        let (contact, disposition, resolved) = (contact(id), None, None);
        self.apply_ok(who, WorkCommand::Complete { contact, token, disposition, resolved });
    }

    // -- Event history ----------------------------------------------------------------------------

    /// Returns all events of a contact.
    pub fn history(&self, id: &str) -> Vec<&ContactEvent> {
        let mut history = Vec::new();
        for event in &self.events {
            match event {
                Event::Contact { contact, what } if contact.as_str() == id => history.push(what),
                _ => {}
            }
        }
        history
    }

    /// Returns how each ended offer of contact `id` ended, such as declined or missed, in order.
    pub fn offer_ends(&self, id: &str) -> Vec<OfferEnd> {
        let end = |what: &ContactEvent| match what {
            ContactEvent::OfferEnded { end, .. } => Some(*end),
            _ => None,
        };
        self.history(id).into_iter().filter_map(end).collect()
    }

    /// Returns the agents to whom a contact was offered, in order.
    pub fn offered_to(&self, id: &str) -> Vec<String> {
        let to = |what: &ContactEvent| match what {
            ContactEvent::Offered { agent, .. } => Some(agent.to_string()),
            _ => None,
        };
        self.history(id).into_iter().filter_map(to).collect()
    }

    /// Returns the reason why routing chose the agent for the last offer of contact `id`.
    pub fn reason(&self, id: &str) -> OfferReason {
        let reason = |what: &ContactEvent| match what {
            ContactEvent::Offered { reason, .. } => Some(*reason),
            _ => None,
        };
        self.history(id)
            .into_iter()
            .filter_map(reason)
            .next_back()
            .expect("the contact was offered")
    }

    /// Returns all audit entries.
    pub fn audit(&self) -> Vec<&AuditRecord> {
        let all = self.events.iter().filter_map(|event| match event {
            Event::Audit(record) => Some(&**record),
            _ => None,
        });
        all.collect()
    }

    /// Returns all events of an agent.
    pub fn agent_history(&self, id: &str) -> Vec<&AgentEvent> {
        let mut history = Vec::new();
        for event in &self.events {
            match event {
                Event::Agent { agent, what } if agent.as_str() == id => history.push(what),
                _ => {}
            }
        }
        history
    }

    /// Returns the record of a closed contact.
    pub fn record(&self, id: &str) -> &ContactRecord {
        let closed = self.history(id).into_iter().find_map(|what| match what {
            ContactEvent::Closed(record) => Some(&**record),
            _ => None,
        });
        closed.unwrap_or_else(|| panic!("{id} is not closed"))
    }
}
