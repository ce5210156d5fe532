//! A loaded contact centre for benchmarks. Half of the agents are busy and their queues are full;
//! the other half are available.
//!
//! Agents in a class have the same site, grades and skills. Contacts in a class require the same
//! level of the same language. A contact matches about half of the classes in its half of the
//! centre.

#![allow(dead_code, reason = "each benchmark uses a part of it")]
#![allow(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "a benchmark looks at the clock, the state machine does not"
)]

use acd::Centre;
use acd::channel::{Channel, Channels};
use acd::codec::encode_submission;
use acd::command::{
    AgentCommand, ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue, Request,
    SiteCommand, Submission, WorkCommand,
};
use acd::config::{
    AgentConfig, Assignment, Capacity, Grade, QueueConfig, Requirement, Requirements, SiteConfig,
    SkillLevel,
};
use acd::event::{ContactEvent, Event};
use acd::ids::{
    AgentId, ContactId, NodeId, OfferToken, PrincipalId, QueueId, RequestId, SiteId, SkillId,
};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::Attributes;
use acd::time::{LogTime, Millis};
use prost::Message;
use proto::stored::v1 as stored;
use test_support::label;

const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
const QUEUES: usize = 10;
const LANGUAGES: usize = 5;
/// Commands per log entry, as batched by a leader.
pub const COMMANDS_PER_ENTRY: usize = 64;

/// The size of the benchmarked contact centre.
#[derive(Clone, Copy, Debug)]
pub struct Size {
    pub agents: usize,
    /// Number of supply classes (groups of agents that are interchangeable for routing). If equal
    /// to `agents`, every agent is unique.
    pub classes: usize,
    pub waiting: usize,
}

/// The design target: 10,000 agents, 500 classes and 100,000 waiting contacts.
pub const DESIGN: Size = Size { agents: 10_000, classes: 500, waiting: 100_000 };
/// The design-target centre with ten times as many agents.
pub const TENFOLD: Size = Size { agents: 100_000, ..DESIGN };
/// The design-target centre with each agent in a supply class of their own.
pub const UNIQUE_AGENTS: Size = Size { classes: 10_000, ..DESIGN };

pub struct Load {
    pub centre: Centre,
    events: Vec<Event>,
    index: u64,
    now: u64,
    calls: u64,
    ingress: PrincipalId,
    desktop: PrincipalId,
    attributes: Attributes,
    /// The connected contacts of the benchmark's busy agents, with their offer tokens, in the order
    /// in which they are to be completed.
    busy: Vec<(ContactId, OfferToken)>,
    /// The number of commands that the benchmark batches into one log entry.
    pub commands_per_entry: usize,
    /// The time taken to decode and apply each log entry since this list was last cleared.
    pub entry_times: Vec<std::time::Duration>,
}

/// The half of the benchmarked centre whose agents are busy, or the half whose agents are idle.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Half {
    Busy,
    Idle,
}

fn queue_id(half: Half, number: usize) -> QueueId {
    let half = if half == Half::Busy { "busy" } else { "idle" };
    QueueId::new(&format!("{half}{}", number % QUEUES)).unwrap()
}

fn skill(kind: &str, number: usize) -> SkillId {
    SkillId::new(&format!("{kind}{number}")).unwrap()
}

impl Load {
    pub fn new(size: Size) -> Self {
        let pair = stored::Attribute { name: "note".into(), value: "x".repeat(244) };
        let attributes = stored::Attributes { items: vec![pair] }.encode_to_vec();
        assert_eq!(attributes.len(), 256);
        let mut load = Self {
            centre: Centre::new(),
            events: Vec::new(),
            index: 0,
            now: 1_795_420_800_000,
            calls: 0,
            ingress: PrincipalId::new("edge").unwrap(),
            desktop: PrincipalId::new("desk").unwrap(),
            attributes: Attributes::new(&attributes).unwrap(),
            busy: Vec::new(),
            commands_per_entry: COMMANDS_PER_ENTRY,
            entry_times: Vec::new(),
        };
        load.centre.reserve(size.waiting * 2 + size.agents, size.agents);
        load.configure();
        load.add_agents(size);
        if size.waiting > 0 {
            load.occupy_agents(size); // Without contacts, only the agents are measured.
        }
        load
    }

    fn apply_ok(&mut self, who: &str, command: impl Into<Command>) -> Reply {
        self.index += 1;
        let submission = Submission::new(PrincipalId::new(who).unwrap(), command.into());
        let stamp = LogTime(self.now);
        self.events.clear();
        self.centre.apply(self.index, stamp, submission, &mut self.events).unwrap()
    }

    fn configure(&mut self) {
        let site = |name: &str| SiteId::new(name).unwrap();
        self.apply_ok(
            "root",
            ClusterCommand::Init {
                rules: Some(acd::limits::CLUSTER_VERSION_MAX),
                cluster: label("load"),
                site: site(SITES[0]),
                admin: PrincipalId::new("root").unwrap(),
                replay: false,
            },
        );
        for name in &SITES[1..] {
            let config = SiteConfig::new(site(name), label(name));
            self.apply_ok("root", SiteCommand::Put { config, expected: None });
            self.apply_ok("root", SiteCommand::AddNode { site: site(name) });
        }
        for (who, role) in [("edge", Role::Ingress), ("desk", Role::Gateway)] {
            let command = ConfigCommand::PutPrincipal {
                principal: PrincipalId::new(who).unwrap(),
                roles: Roles::of(&[role]),
                site: Some(site(SITES[0])),
                expected: None,
            };
            self.apply_ok("root", command);
        }
        for (kind, count) in [("language", LANGUAGES), ("p", 100), ("r", 100)] {
            for number in 0..count {
                let skill = skill(kind, number);
                let name = label(skill.as_str());
                self.apply_ok("root", ConfigCommand::PutSkill { skill, name, expected: None });
            }
        }
        for half in [Half::Busy, Half::Idle] {
            for number in 0..QUEUES {
                let id = queue_id(half, number);
                let name = label(id.as_str());
                let config = QueueConfig {
                    channels: Channels::of(&[Channel::Message]),
                    wrap_up: Millis::ZERO,
                    offer_timeout: Millis::hours(24),
                    ..QueueConfig::new(id, name)
                };
                self.apply_ok("root", ConfigCommand::PutQueue { config, expected: None });
            }
        }
    }

    /// Adds agents to the roster, logs them in and sets them ready.
    fn add_agents(&mut self, size: Size) {
        for number in 0..size.agents {
            let half = if number % 2 == 0 { Half::Busy } else { Half::Idle };
            let class = number / 2 % (size.classes / 2);
            let level = |n: usize| SkillLevel::new(n as u32).unwrap();
            let mut skills: Vec<_> = (0..LANGUAGES)
                .map(|l| (skill("language", l), level(1 + (class * 7 + l * 3) % 10)))
                .collect();
            skills.push((skill("p", class % 100), level(1)));
            skills.push((skill("r", class / 100), level(1)));
            let grade = |q: usize| Grade::new(1 + ((class + q) % 3) as u32).unwrap();
            let id = AgentId::new(&format!("agent{number}")).unwrap();
            let site = SITES[class % SITES.len()];
            let config = AgentConfig {
                name: label(id.as_str()),
                home_site: SiteId::new(site).unwrap(),
                skills,
                queues: (0..QUEUES)
                    .map(|q| Assignment { queue: queue_id(half, q), grade: grade(q) })
                    .collect(),
                capacity: Capacity { max: [0, 0, 0, 1], ..Capacity::default() },
                id: id.clone(),
            };
            self.apply_ok("root", ConfigCommand::PutAgent { config, expected: None });
            let node = NodeId(1 + (class % SITES.len()) as u64);
            let reply = self.apply_ok("desk", AgentCommand::LogIn { agent: id.clone(), node });
            let Reply::LoggedIn { epoch, .. } = reply else { unreachable!() };
            self.apply_ok("desk", AgentCommand::Ready { agent: id, epoch });
        }
    }

    /// Connects a contact to each agent in the busy half of the benchmarked centre, then fills that
    /// half's queues with waiting contacts.
    fn occupy_agents(&mut self, size: Size) {
        for _ in 0..size.agents.div_ceil(2) {
            let enqueue = self.enqueue(Half::Busy, false);
            self.run(vec![enqueue]);
            self.accept_offered();
        }
        for _ in 0..size.waiting / 1_000 {
            let batch = (0..1_000).map(|_| self.enqueue(Half::Busy, true)).collect();
            self.run(batch);
            assert!(self.offers().is_empty(), "the busy agents get no offers");
        }
    }

    fn enqueue(&mut self, half: Half, picky: bool) -> Vec<u8> {
        self.calls += 1;
        let n = self.calls as usize;
        let requirement = Requirement {
            skill: skill("language", n / QUEUES % LANGUAGES),
            level: SkillLevel::new(2 + 2 * (n / QUEUES / LANGUAGES % 5) as u32).unwrap(),
        };
        let requirements =
            if picky { Requirements::from([requirement]) } else { Requirements::default() };
        let enqueue = Enqueue {
            requirements,
            attributes: self.attributes.clone(),
            ..Enqueue::new(
                ContactId::new(&format!("0193b2f0-1c3e-7a44-9c1d-{n:012}")).unwrap(),
                queue_id(half, n),
                Channel::Message,
            )
        };
        self.encode(true, ContactCommand::Enqueue(enqueue))
    }

    fn encode(&self, by_ingress: bool, command: impl Into<Command>) -> Vec<u8> {
        let who = if by_ingress { &self.ingress } else { &self.desktop };
        encode_submission(&Submission::new(who.clone(), command.into()))
    }

    fn offers(&self) -> Vec<(ContactId, OfferToken)> {
        let offered = |event: &Event| match event {
            Event::Contact { contact, what: ContactEvent::Offered { token, .. } } => {
                Some((contact.clone(), *token))
            }
            _ => None,
        };
        self.events.iter().filter_map(offered).collect()
    }

    /// Accepts the offers made by the last batch of commands, which connects those contacts.
    fn accept_offered(&mut self) {
        let offers = self.offers();
        let accepts = offers.iter().map(|offer| self.accept(offer)).collect();
        self.run(accepts);
        self.busy.extend(offers);
    }

    fn accept(&self, (contact, token): &(ContactId, OfferToken)) -> Vec<u8> {
        self.encode(false, WorkCommand::Accept { contact: contact.clone(), token: *token })
    }

    fn complete(&self, (contact, token): &(ContactId, OfferToken)) -> Vec<u8> {
        let command = WorkCommand::Complete {
            contact: contact.clone(),
            token: *token,
            disposition: None,
            resolved: None,
        };
        self.encode(false, command)
    }

    /// Decodes and applies encoded commands, batched into log entries one millisecond apart.
    fn run(&mut self, commands: Vec<Vec<u8>>) {
        self.events.clear();
        for entry in commands.chunks(self.commands_per_entry) {
            let start = std::time::Instant::now();
            self.index += 1;
            self.now += 1;
            self.centre.begin(self.index, LogTime(self.now));
            for bytes in entry {
                self.centre.execute_encoded(bytes, &mut self.events).unwrap();
            }
            self.centre.end(&mut self.events);
            self.entry_times.push(start.elapsed());
        }
    }

    /// Submits `requests` configuration changes, each with its own request id.
    pub fn submit_requests(&mut self, requests: usize) {
        for n in 0..requests {
            self.index += 1;
            let command = ConfigCommand::PutSkill {
                skill: skill("language", 0),
                name: label("another name"),
                expected: None,
            };
            let issued_at = LogTime(self.now);
            let mut submission = Submission::new(PrincipalId::new("root").unwrap(), command.into());
            submission.request =
                Some(Request { id: RequestId(n as u128), issued_at, elevation: None });
            self.events.clear();
            self.centre.apply(self.index, issued_at, submission, &mut self.events).unwrap();
        }
    }

    /// Runs commands and returns the elapsed time.
    fn apply_timed(&mut self, commands: Vec<Vec<u8>>) -> std::time::Duration {
        let start = std::time::Instant::now();
        self.run(commands);
        start.elapsed()
    }

    /// Enqueues, accepts and completes `n` contacts in each half (busy and idle) of the benchmarked
    /// centre, which takes 6 × `n` commands. Returns the time spent decoding and applying the
    /// commands, excluding their construction.
    pub fn run_round(&mut self, n: usize) -> std::time::Duration {
        let mut time = std::time::Duration::ZERO;
        // Idle half: each arrival is matched immediately.
        let arrivals = (0..n).map(|_| self.enqueue(Half::Idle, true)).collect();
        time += self.apply_timed(arrivals);
        let offers = self.offers();
        assert_eq!(offers.len(), n, "every contact is offered to an idle agent");
        let accepts = offers.iter().map(|o| self.accept(o)).collect();
        time += self.apply_timed(accepts);
        let completes = offers.iter().map(|o| self.complete(o)).collect();
        time += self.apply_timed(completes);
        // Busy half: a new contact arrives, and each freed agent takes the longest-waiting contact.
        let arrivals = (0..n).map(|_| self.enqueue(Half::Busy, true)).collect();
        time += self.apply_timed(arrivals);
        let done: Vec<_> = self.busy.drain(..n).collect();
        let completes = done.iter().map(|o| self.complete(o)).collect();
        time += self.apply_timed(completes);
        let offers = self.offers();
        assert_eq!(offers.len(), n, "every freed agent is offered a waiting contact");
        let accepts = offers.iter().map(|o| self.accept(o)).collect();
        time += self.apply_timed(accepts);
        self.busy.extend(offers);
        time
    }

    /// Returns `n` newly offered, unanswered contacts for which agents are available, as inputs for
    /// benchmarking agent selection.
    pub fn probes_for_agents(&mut self, n: usize) -> Vec<ContactId> {
        let arrivals = (0..n).map(|_| self.enqueue(Half::Idle, true)).collect();
        self.run(arrivals);
        self.offers().into_iter().map(|(contact, _)| contact).collect()
    }

    /// Returns `n` agents from the busy half of the centre, as inputs for benchmarking contact
    /// selection.
    pub fn probes_for_contacts(&self, n: usize) -> Vec<AgentId> {
        (0..n).map(|i| AgentId::new(&format!("agent{}", i * 2)).unwrap()).collect()
    }
}
