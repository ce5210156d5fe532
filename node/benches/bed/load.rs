//! A contact centre under load. Half of the agents are in conversation, with contacts waiting for
//! them, and half are available.
//!
//! The shape matches the state machine's own benchmarks (`acd/benches/load`): ten queues per half,
//! seven skills per agent, 500 agent classes and 256 bytes of attributes per contact.

use std::collections::{BTreeMap, HashMap};
use std::pin::pin;
use std::time::{Duration, Instant};

use acd::channel::{Channel, Channels};
use acd::codec::encode_submission;
use acd::command::{
    AgentCommand, Command, ConfigCommand, ContactCommand, Enqueue, Submission, WorkCommand,
};
use acd::config::{
    AgentConfig, Assignment, Capacity, Grade, QueueConfig, Requirement, Requirements, SkillLevel,
};
use acd::contact::Contact;
use acd::ids::{AgentId, ContactId, NodeId, PrincipalId, QueueId, SiteId, SkillId};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::Attributes;
use acd::time::Millis;
use bytes::Bytes;
use node::submit::{Answer, ReplyTo, Submitted};
use prost::Message;
use proto::stored::v1 as stored;
use test_support::{label, principal};
use tokio::sync::mpsc;

use super::{ADMIN, RunningNode, SITES};

const QUEUES: usize = 10;
const LANGUAGES: usize = 5;
const CLASSES: usize = 500;
/// Maximum commands in flight while populating a centre.
const WINDOW: usize = 8_192;
/// Delay before the load generator retries commands that were temporarily unavailable.
/// `RETRY_TIMEOUT` limits the total retry time.
const RETRY_DELAY: Duration = Duration::from_millis(200);
const RETRY_TIMEOUT: Duration = Duration::from_secs(60);
/// The interval at which a steady load sends commands.
const SEND_INTERVAL: Duration = Duration::from_millis(1);
/// The principal that sends the commands, acting as both ingress and gateway.
pub const CLIENT: &str = "load";

/// The end time and duration of each measured event.
pub type Timings = Vec<(Instant, Duration)>;

#[derive(Clone, Copy, Debug)]
pub struct CentreSize {
    pub agents: usize,
    pub waiting: usize,
}

/// The numbers of agents and waiting contacts that the product is designed for.
pub const DESIGN_CAPACITY: CentreSize = CentreSize { agents: 10_000, waiting: 100_000 };

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Half {
    Busy,
    Available,
}

fn queue_id(half: Half, number: usize) -> QueueId {
    let half = if half == Half::Busy { "busy" } else { "free" };
    QueueId::new(&format!("{half}{}", number % QUEUES)).expect("a valid ID")
}

fn skill(kind: &str, number: usize) -> SkillId {
    SkillId::new(&format!("{kind}{number}")).expect("a valid ID")
}

fn agent_id(number: usize) -> AgentId {
    AgentId::new(&format!("agent{number}")).expect("a valid ID")
}

/// Builds the client's commands.
pub struct CommandFactory {
    client: PrincipalId,
    attributes: Attributes,
    calls: u64,
}

impl Default for CommandFactory {
    fn default() -> Self {
        Self { client: principal(CLIENT), attributes: attributes(), calls: 0 }
    }
}

/// Returns the attributes used for every contact.
pub fn attributes() -> Attributes {
    let pair = stored::Attribute { name: "note".into(), value: "x".repeat(244) };
    let attributes = stored::Attributes { items: vec![pair] }.encode_to_vec();
    Attributes::new(&attributes).expect("256 bytes")
}

impl CommandFactory {
    /// Builds the command that enqueues a new contact. `half` selects whether it is routed to the
    /// benchmark's busy agents or to its available agents.
    pub fn enqueue(&mut self, half: Half) -> (ContactId, Submission) {
        self.calls += 1;
        let n = self.calls as usize;
        let level = SkillLevel::new(2 + 2 * (n / QUEUES / LANGUAGES % 5) as u32);
        let requirement = Requirement {
            skill: skill("language", n / QUEUES % LANGUAGES),
            level: level.expect("a valid level"),
        };
        let contact = format!("0193b2f0-1c3e-7a44-9c1d-{n:012}");
        let contact = ContactId::new(&contact).expect("a valid ID");
        let enqueue = Enqueue {
            requirements: Requirements::from([requirement]),
            attributes: self.attributes.clone(),
            ..Enqueue::new(contact.clone(), queue_id(half, n), Channel::Message)
        };
        (contact, self.of(ContactCommand::Enqueue(enqueue)))
    }

    /// Builds the command for a customer hang-up.
    pub fn hang_up(&self, contact: ContactId) -> Submission {
        self.of(ContactCommand::HangUp { contact })
    }

    fn of(&self, command: impl Into<Command>) -> Submission {
        Submission::new(self.client.clone(), command.into())
    }
}

fn encoded(submission: &Submission) -> Bytes {
    encode_submission(submission).into()
}

/// Wraps a submission for an in-process node.
pub fn to_submitted(
    submission: &Submission,
    tag: u64,
    reply_to: &mpsc::UnboundedSender<(u64, Answer)>,
) -> Submitted {
    Submitted::new(encoded(submission), &submission.command, ReplyTo::new(tag, reply_to.clone()))
}

/// Returns a command's reply, panicking unless the command was committed.
pub fn expect_committed(answer: Answer) -> Reply {
    match answer {
        Answer::Committed { reply, .. } => reply,
        other => panic!("a command was not committed: {other:?}"),
    }
}

/// Runs commands on a node, thousands at a time, and returns their replies in order once the node
/// has applied them all.
///
/// Like a real client, it retries commands that were temporarily unavailable, and those rejected as
/// a consequence.
pub async fn run_commands(
    node: &RunningNode,
    commands: impl IntoIterator<Item = Submission>,
) -> Vec<Reply> {
    let commands: Vec<_> = commands.into_iter().collect();
    let (mut replies, mut last) = (Vec::with_capacity(commands.len()), 0);
    for some in commands.chunks(WINDOW) {
        let (mut done, begin) = (BTreeMap::new(), Instant::now());
        while done.len() < some.len() {
            let (to, mut answers) = mpsc::unbounded_channel();
            let open = (0..).zip(some).filter(|(tag, _)| !done.contains_key(tag));
            let open: Vec<_> = open.collect();
            for (tag, command) in &open {
                node.node.submit(to_submitted(command, *tag, &to));
            }
            let mut all = BTreeMap::new();
            while all.len() < open.len() {
                all.extend([answers.recv().await.expect("the node responds")]);
            }
            let mut is_to_repeat = false;
            for (tag, answer) in all {
                match answer {
                    Answer::Committed { index, reply } => {
                        last = last.max(index);
                        done.insert(tag, reply);
                    }
                    Answer::Rejected { .. } if is_to_repeat => {}
                    Answer::Unavailable { .. } | Answer::Unknown { .. }
                        if begin.elapsed() < RETRY_TIMEOUT =>
                    {
                        is_to_repeat = true;
                    }
                    other => panic!("a command was not committed: {other:?}"),
                }
            }
            if is_to_repeat {
                tokio::time::sleep(RETRY_DELAY).await;
            }
        }
        replies.extend(done.into_values());
    }
    node.node.state().wait_applied(last).await.expect("the node is running");
    replies
}

/// Populates the empty centre of a bootstrapped cluster.
pub async fn populate(
    at: &RunningNode,
    factory: &mut CommandFactory,
    size: CentreSize,
    nodes: usize,
) {
    run_commands(at, configuration().chain((0..size.agents).map(|n| put_agent(n, nodes)))).await;
    let log_in = |number| {
        let node = NodeId(1 + (number / 2 % CLASSES % nodes) as u64);
        Submission::new(
            principal(CLIENT),
            AgentCommand::LogIn { agent: agent_id(number), node }.into(),
        )
    };
    let sessions = run_commands(at, (0..size.agents).map(log_in)).await;
    let ready = sessions.into_iter().enumerate().map(|(number, reply)| {
        Submission::new(principal(CLIENT), ready_command(agent_id(number), reply).into())
    });
    run_commands(at, ready).await;
    // Give each agent of the busy half a conversation, then add the waiting contacts.
    let arrivals: Vec<_> = (0..size.agents / 2).map(|_| factory.enqueue(Half::Busy)).collect();
    let _ = run_commands(at, arrivals.into_iter().map(|(_, enqueue)| enqueue)).await;
    let offers: Vec<_> = {
        let view = at.node.state().view();
        let contacts = view.centre().tables().contacts();
        let offer =
            |contact: &Contact| Some((contact.id.clone(), contact.stage.engagement()?.token));
        contacts.filter_map(offer).collect()
    };
    let accept = |(contact, token)| {
        Submission::new(principal(CLIENT), WorkCommand::Accept { contact, token }.into())
    };
    run_commands(at, offers.into_iter().map(accept)).await;
    let waiting: Vec<_> = (0..size.waiting).map(|_| factory.enqueue(Half::Busy).1).collect();
    run_commands(at, waiting).await;
}

/// Builds the command that makes a logged-in agent ready.
pub fn ready_command(agent: AgentId, logged_in: Reply) -> AgentCommand {
    let Reply::LoggedIn { epoch, .. } = logged_in else { panic!("not logged in: {logged_in:?}") };
    AgentCommand::Ready { agent, epoch }
}

/// Generates an open-loop load of arrivals and hang-ups at `rate` commands per second while `task`
/// runs. Returns the command latencies and the output of `task`.
pub async fn with_steady_load<T>(
    node: &RunningNode,
    factory: &mut CommandFactory,
    rate: u64,
    task: impl Future<Output = T>,
) -> (Timings, T) {
    let (to, mut answers) = mpsc::unbounded_channel();
    let mut sent: HashMap<u64, Instant> = HashMap::new();
    let mut contacts_by_tag = HashMap::new();
    let mut present = Vec::new();
    let mut times = Vec::new();
    let mut tag = 0;
    let begin = Instant::now();
    let mut beat = tokio::time::interval(SEND_INTERVAL);
    let mut task = pin!(task);
    loop {
        tokio::select! {
            done = &mut task => return (times, done),
            _ = beat.tick() => {
                while tag < rate * begin.elapsed().as_micros() as u64 / 1_000_000 {
                    tag += 1;
                    let submission = match present.pop() {
                        Some(contact) => factory.hang_up(contact),
                        None => {
                            let (contact, enqueue) = factory.enqueue(Half::Available);
                            contacts_by_tag.insert(tag, contact);
                            enqueue
                        }
                    };
                    sent.insert(tag, Instant::now());
                    node.node.submit(to_submitted(&submission, tag, &to));
                }
            }
            Some((tag, answer)) = answers.recv() => {
                let now = Instant::now();
                expect_committed(answer);
                times.extend(sent.remove(&tag).map(|since| (now, now - since)));
                present.extend(contacts_by_tag.remove(&tag));
            }
        }
    }
}

/// Makes `contacts` contacts arrive, be offered and hang up, which grows the log but leaves the
/// state as it was.
pub async fn churn_contacts(node: &RunningNode, factory: &mut CommandFactory, contacts: usize) {
    let (ids, enqueues): (Vec<_>, Vec<_>) =
        (0..contacts).map(|_| factory.enqueue(Half::Available)).unzip();
    run_commands(node, enqueues).await;
    run_commands(node, ids.into_iter().map(|id| factory.hang_up(id)).collect::<Vec<_>>()).await;
}

fn configuration() -> impl Iterator<Item = Submission> {
    let mut commands = Vec::new();
    commands.push(ConfigCommand::PutPrincipal {
        principal: principal(CLIENT),
        roles: Roles::of(&[Role::Ingress, Role::Gateway]),
        site: Some(SiteId::new(SITES[0]).expect("a valid site ID")),
        expected: None,
    });
    for (kind, count) in [("language", LANGUAGES), ("p", 100), ("r", 100)] {
        commands.extend((0..count).map(|number| {
            let skill = skill(kind, number);
            ConfigCommand::PutSkill { name: label(skill.as_str()), skill, expected: None }
        }));
    }
    for half in [Half::Busy, Half::Available] {
        commands.extend((0..QUEUES).map(|number| {
            let id = queue_id(half, number);
            let name = label(id.as_str());
            let config = QueueConfig {
                channels: Channels::of(&[Channel::Message]),
                wrap_up: Millis::ZERO,
                offer_timeout: Millis::hours(24),
                ..QueueConfig::new(id, name)
            };
            ConfigCommand::PutQueue { config, expected: None }
        }));
    }
    commands.into_iter().map(|command| Submission::new(principal(ADMIN), command.into()))
}

fn put_agent(number: usize, nodes: usize) -> Submission {
    let half = if number.is_multiple_of(2) { Half::Busy } else { Half::Available };
    let class = number / 2 % CLASSES;
    let level = |n: usize| SkillLevel::new(n as u32).expect("a valid level");
    let mut skills: Vec<_> = (0..LANGUAGES)
        .map(|l| (skill("language", l), level(1 + (class * 7 + l * 3) % 10)))
        .collect();
    skills.push((skill("p", class % 100), level(1)));
    skills.push((skill("r", class / 100), level(1)));
    let grade = |q: usize| Grade::new(1 + ((class + q) % 3) as u32).expect("a valid grade");
    let id = agent_id(number);
    let config = AgentConfig {
        name: label(id.as_str()),
        home_site: SiteId::new(SITES[class % nodes]).expect("a valid site ID"),
        skills,
        queues: (0..QUEUES)
            .map(|q| Assignment { queue: queue_id(half, q), grade: grade(q) })
            .collect(),
        capacity: Capacity { max: [0, 0, 0, 1], ..Capacity::default() },
        id,
    };
    Submission::new(principal(ADMIN), ConfigCommand::PutAgent { config, expected: None }.into())
}
