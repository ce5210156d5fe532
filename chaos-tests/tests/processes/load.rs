//! Steady client load: contacts arrive, some hang up, and an operator writes skills.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use acd::channel::Channel;
use acd::command::{Command, ConfigCommand, ContactCommand, Enqueue, Submission};
use acd::config::{AgentConfig, Assignment, Capacity, Grade, QueueConfig};
use acd::ids::{AgentId, ContactId, QueueId, SiteId, SkillId};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::{Attributes, Label};
use node::submit::Answer;
use test_support::principal;

use crate::client::Clients;
use crate::cluster::ADMIN;

const QUEUE: &str = "service";
const INGRESS: &str = "edge";
/// Number of concurrent load workers, each with one command in flight.
const WORKERS: u64 = 32;
/// Number of contacts that the load enqueues for each skill that the operator writes.
const CONTACTS_PER_SKILL_WRITE: u64 = 20;

/// The operations that the cluster acknowledged.
#[derive(Default)]
pub struct Acknowledged {
    /// The sequence number of each contact whose enqueue was acknowledged.
    pub contacts: BTreeMap<ContactId, u64>,
    /// Contacts whose hang-up was acknowledged.
    pub ended: BTreeSet<ContactId>,
    /// Highest log index of any acknowledged operation.
    pub last_index: u64,
}

/// A running load generator, which enqueues contacts, hangs some up and writes skills.
pub struct Load {
    shared: Arc<Shared>,
    workers: Vec<tokio::task::JoinHandle<()>>,
}

struct Shared {
    clients: Arc<Clients>,
    nodes: u64,
    /// Attributes attached to every contact.
    attributes: Attributes,
    arrivals: AtomicU64,
    is_over: AtomicBool,
    acknowledged: Mutex<Acknowledged>,
}

pub fn by_admin(command: impl Into<Command>) -> Submission {
    Submission::new(principal(ADMIN), command.into())
}

pub fn put_skill(name: &str) -> Submission {
    let skill = SkillId::new(name).expect("a valid name");
    let label = Label::new(name).expect("a valid name");
    by_admin(ConfigCommand::PutSkill { skill, name: label, expected: None })
}

/// Configures a queue, an ingress and an agent who never logs in.
pub async fn configure(clients: &Clients) {
    let site = SiteId::new("kyiv").expect("a valid name");
    let queue = QueueId::new(QUEUE).expect("a valid name");
    let config = QueueConfig::new(queue.clone(), Label::new(QUEUE).expect("a valid name"));
    clients.must_commit(1, &by_admin(ConfigCommand::PutQueue { config, expected: None })).await;
    let roles = Roles::of(&[Role::Ingress]);
    let (who, at) = (principal(INGRESS), Some(site.clone()));
    let put = ConfigCommand::PutPrincipal { principal: who, roles, site: at, expected: None };
    clients.must_commit(1, &by_admin(put)).await;
    let config = AgentConfig {
        id: AgentId::new("anna").expect("a valid name"),
        name: Label::new("Anna").expect("a valid name"),
        home_site: site,
        skills: Vec::new(),
        queues: vec![Assignment { queue, grade: Grade::new(1).expect("a grade") }],
        capacity: Capacity::default(),
    };
    clients.must_commit(1, &by_admin(ConfigCommand::PutAgent { config, expected: None })).await;
}

fn enqueue(contact: ContactId, attributes: Attributes) -> Submission {
    let queue = QueueId::new(QUEUE).expect("a valid name");
    let enqueue = Enqueue { attributes, ..Enqueue::new(contact, queue, Channel::Voice) };
    Submission::new(principal(INGRESS), ContactCommand::Enqueue(enqueue).into())
}

impl Load {
    /// Starts the load generator on a contact centre that `configure` has set up.
    pub fn start_load(clients: &Arc<Clients>, nodes: u64) -> Self {
        Self::start_with(clients, nodes, Attributes::default())
    }

    /// Starts the load generator with large contacts, which fill logs and disks sooner.
    pub fn start_with_large_contacts(clients: &Arc<Clients>, nodes: u64) -> Self {
        let attributes = Attributes::default().with_prepended("notes", &"x".repeat(1_000));
        Self::start_with(clients, nodes, attributes.expect("the value is within the length limit"))
    }

    fn start_with(clients: &Arc<Clients>, nodes: u64, attributes: Attributes) -> Self {
        let shared = Arc::new(Shared {
            clients: clients.clone(),
            nodes,
            attributes,
            arrivals: AtomicU64::new(0),
            is_over: AtomicBool::new(false),
            acknowledged: Mutex::default(),
        });
        let work = |worker| tokio::spawn(shared.clone().run_worker(worker));
        let workers = (0..WORKERS).map(work).collect();
        Self { shared, workers }
    }

    /// Returns the number of contacts acknowledged so far.
    pub fn contact_count(&self) -> usize {
        self.shared.acknowledged.lock().expect("the lock is not poisoned").contacts.len()
    }

    /// Stops the load, waits for the commands in flight, and returns the acknowledged operations.
    pub async fn stop_load(self) -> Acknowledged {
        self.shared.is_over.store(true, Ordering::Relaxed);
        for worker in self.workers {
            worker.await.expect("a worker");
        }
        std::mem::take(&mut *self.shared.acknowledged.lock().expect("the lock is not poisoned"))
    }
}

impl Shared {
    async fn run_worker(self: Arc<Self>, worker: u64) {
        while !self.is_over.load(Ordering::Relaxed) {
            let number = self.arrivals.fetch_add(1, Ordering::Relaxed);
            let node = 1 + (worker + number) % self.nodes;
            let contact = ContactId::new(&format!("call-{number}")).expect("a valid ID");
            let enqueue = enqueue(contact.clone(), self.attributes.clone());
            match self.clients.submit_with_retry(node, &enqueue).await {
                Answer::Committed { index, reply: Reply::Enqueued { seq, .. } } => {
                    self.record(index, |all| all.contacts.insert(contact.clone(), seq.0));
                }
                other => panic!("{contact}: {other:?}"),
            }
            if number.is_multiple_of(2) {
                let hang_up = ContactCommand::HangUp { contact: contact.clone() };
                let hang_up = Submission::new(principal(INGRESS), hang_up.into());
                match self.clients.submit_with_retry(node, &hang_up).await {
                    Answer::Committed { index, .. } => {
                        self.record(index, |all| all.ended.insert(contact));
                    }
                    other => panic!("{contact}: {other:?}"),
                }
            }
            if number.is_multiple_of(CONTACTS_PER_SKILL_WRITE) {
                let name = format!("skill-{}", number / CONTACTS_PER_SKILL_WRITE % 500);
                let index = self.clients.must_commit(node, &put_skill(&name)).await;
                self.record(index, |_| ());
            }
        }
    }

    fn record<T>(&self, index: u64, note: impl FnOnce(&mut Acknowledged) -> T) {
        let mut acknowledged = self.acknowledged.lock().expect("the lock is not poisoned");
        acknowledged.last_index = acknowledged.last_index.max(index);
        note(&mut acknowledged);
    }
}
