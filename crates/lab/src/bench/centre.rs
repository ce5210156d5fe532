//! The contact centre used for the benchmark.
//!
//! It matches the node's own benchmarks: ten queues, five language skills, up to 500 agent classes
//! and 256 bytes of attributes per contact. Contacts are messages, so they need no bridge, and
//! there is no wrap-up.

use std::time::Duration;

use acd::channel::{Channel, Channels};
use acd::codec::{encode_submission, reply_from_stored};
use acd::command::{AgentCommand, Command, ConfigCommand, Submission};
use acd::config::{AgentConfig, Assignment, Capacity, Grade, QueueConfig, SkillLevel};
use acd::ids::{AgentId, NodeId, PrincipalId, QueueId, SiteId, SkillId};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::Millis;
use cli::Failure;
use client::commands::CommandStream;
use client::{Client, ClientError};
use i18n::{localise_received, tr};
use prost::Message;
use proto::api::v1::answer::Answer;
use proto::stored::v1 as stored;
use tokio::time::{Instant, sleep};

use super::failures::{call_failed, no_result, refused};
use crate::testbed::cluster_failure;

/// The principal that enqueues contacts.
pub(super) const INGRESS_PRINCIPAL: &str = "bench-edge";
/// The principal that acts for the agents.
pub(super) const DESKTOP_PRINCIPAL: &str = "bench-desk";
const QUEUES: u64 = 10;
const LANGUAGES: u64 = 5;
const CLASSES_MAX: u64 = 500;
/// The minimum number of agents in each class of identically configured agents.
const AGENTS_PER_CLASS: u64 = 20;
/// How long the benchmark setup waits for a new Raft leader.
const LEADER_TIMEOUT: Duration = Duration::from_secs(30);
const RETRY_DELAY: Duration = Duration::from_millis(200);
/// The maximum number of commands in flight while the benchmark configures the centre.
const SETUP_CONCURRENCY: usize = 1_024;

#[derive(Clone, Copy, Debug)]
pub(super) struct CentreSize {
    pub(super) agents: u64,
    pub(super) waiting: u64,
}

/// Submits commands to the cluster in bulk, on behalf of one principal.
pub(super) struct BulkSender {
    stream: CommandStream,
    principal: PrincipalId,
}

impl BulkSender {
    /// Connects to the node at index `node`.
    pub(super) async fn open(
        client: &Client,
        node: usize,
        principal: PrincipalId,
    ) -> Result<Self, Failure> {
        let channel = client.node(node).ok_or_else(|| cluster_failure(&ClientError::NoEndpoint))?;
        let stream = CommandStream::open(channel).await.map_err(|error| call_failed(&error))?;
        Ok(Self { stream, principal })
    }

    /// Runs commands and returns their replies in order. After a leader change, resends the
    /// uncommitted commands, including those rejected because an earlier one was lost.
    pub(super) async fn run(
        &mut self,
        commands: impl IntoIterator<Item = Command>,
    ) -> Result<Vec<Reply>, Failure> {
        let mut commands = commands.into_iter();
        let mut replies = Vec::new();
        loop {
            let some: Vec<_> = commands.by_ref().take(SETUP_CONCURRENCY).collect();
            if some.is_empty() {
                return Ok(replies);
            }
            let mut answers = self.send_all(&some.iter().collect::<Vec<_>>()).await?;
            let until = Instant::now() + LEADER_TIMEOUT;
            while answers.iter().any(is_unavailable) && Instant::now() < until {
                sleep(RETRY_DELAY).await;
                let is_open = |at: &usize| !matches!(answers[*at], Some(Answer::Committed(_)));
                let open: Vec<usize> = (0..some.len()).filter(is_open).collect();
                let again: Vec<_> = open.iter().map(|at| &some[*at]).collect();
                for (at, answer) in open.into_iter().zip(self.send_all(&again).await?) {
                    answers[at] = answer;
                }
            }
            for answer in answers {
                replies.push(expect_success(answer)?);
            }
        }
    }

    /// Sends `commands` and returns the cluster's response to each.
    async fn send_all(&mut self, commands: &[&Command]) -> Result<Vec<Option<Answer>>, Failure> {
        let encoded = commands.iter().enumerate().map(|(tag, command)| {
            let submission = Submission::new(self.principal.clone(), (*command).clone());
            (tag as u64, encode_submission(&submission).into())
        });
        let encoded: Vec<_> = encoded.collect();
        self.stream.send(encoded).await.map_err(|error| call_failed(&error))?;
        let mut answers = vec![None; commands.len()];
        let mut open = commands.len();
        while open > 0 {
            for (tag, answer) in self.stream.next().await.map_err(|error| call_failed(&error))? {
                let place = usize::try_from(tag).ok().and_then(|tag| answers.get_mut(tag));
                if let Some(place) = place {
                    *place = answer.answer;
                    open -= 1;
                }
            }
        }
        Ok(answers)
    }
}

fn is_unavailable(answer: &Option<Answer>) -> bool {
    matches!(answer, Some(Answer::Unavailable(_)))
}

fn expect_success(answer: Option<Answer>) -> Result<Reply, Failure> {
    let why = match answer {
        Some(Answer::Committed(done)) => {
            return reply_from_stored(done.reply.unwrap_or_default())
                .map_err(|why| no_result(why.to_string()));
        }
        Some(Answer::Refused(refused)) => format!("{}: {}", refused.code, refused.message),
        Some(Answer::Unavailable(unavailable)) => unavailable.message,
        Some(Answer::Unknown(unknown)) => unknown.message,
        None => "unrecognised response".to_owned(),
    };
    Err(no_result(tr!("bench-setup-failed", why = localise_received(&why))))
}

/// Returns the commands that configure the centre: principals, skills, queues and agents.
pub(super) fn configuration(
    size: CentreSize,
    sites: &[(SiteId, NodeId)],
) -> Result<Vec<Command>, Rejection> {
    let mut commands: Vec<Command> = Vec::new();
    let Some((home, _)) = sites.first() else { return Err(Rejection::NoSite) };
    for (name, role, site) in [
        (INGRESS_PRINCIPAL, Role::Ingress, Some(home.clone())),
        (DESKTOP_PRINCIPAL, Role::Gateway, None),
    ] {
        let principal = PrincipalId::new(name)?;
        let roles = Roles::of(&[role]);
        commands
            .push(ConfigCommand::PutPrincipal { principal, roles, site, expected: None }.into());
    }
    for number in 0..LANGUAGES {
        let skill = language(number)?;
        let name = Label::new(skill.as_str())?;
        commands.push(ConfigCommand::PutSkill { skill, name, expected: None }.into());
    }
    for number in 0..QUEUES {
        for id in [queue_id(number), backlog_id(number)] {
            let id = QueueId::new(&id)?;
            let name = Label::new(id.as_str())?;
            let config = QueueConfig {
                channels: Channels::of(&[Channel::Message]),
                wrap_up: Millis::ZERO,
                offer_timeout: Millis::hours(24),
                ..QueueConfig::new(id, name)
            };
            commands.push(ConfigCommand::PutQueue { config, expected: None }.into());
        }
    }
    for number in 0..size.agents {
        let config = agent(number, size.agents, sites)?;
        commands.push(ConfigCommand::PutAgent { config, expected: None }.into());
    }
    Ok(commands)
}

fn class(number: u64, agents: u64) -> u64 {
    number % (agents / AGENTS_PER_CLASS).clamp(1, CLASSES_MAX)
}

/// Returns the index of the node at which an agent logs in.
pub(super) fn login_node_index(agent_index: u64, agents: u64, nodes: usize) -> usize {
    (class(agent_index, agents) as usize + agent_index as usize) % nodes.max(1)
}

fn agent(number: u64, agents: u64, sites: &[(SiteId, NodeId)]) -> Result<AgentConfig, Rejection> {
    let class = class(number, agents);
    // Class 0 is fluent in every language, so that no contact waits forever.
    let level = |language: u64| if class == 0 { 10 } else { 1 + (class * 7 + language * 3) % 10 };
    let skills = (0..LANGUAGES).map(|l| Ok((language(l)?, SkillLevel::new(level(l) as u32)?)));
    let queues = (0..QUEUES).map(|q| {
        let grade = Grade::new(1 + ((class + q) % 3) as u32)?;
        Ok(Assignment { queue: QueueId::new(&queue_id(q))?, grade })
    });
    let id = agent_id(number)?;
    Ok(AgentConfig {
        name: Label::new(id.as_str())?,
        home_site: sites[login_node_index(number, agents, sites.len())].0.clone(),
        skills: skills.collect::<Result<_, Rejection>>()?,
        queues: queues.collect::<Result<_, Rejection>>()?,
        // One message at a time, and no other medium.
        capacity: Capacity { max: [0, 0, 0, 1], ..Capacity::default() },
        id,
    })
}

pub(super) fn agent_id(number: u64) -> Result<AgentId, Rejection> {
    AgentId::new(&format!("bench-agent-{number}"))
}

fn queue_id(number: u64) -> String {
    format!("bench-{}", number % QUEUES)
}

fn backlog_id(number: u64) -> String {
    format!("bench-backlog-{}", number % QUEUES)
}

fn language(number: u64) -> Result<SkillId, Rejection> {
    SkillId::new(&format!("bench-language-{number}"))
}

/// Logs the agents in through `desktop` and makes them ready.
pub(super) async fn log_in(
    desktop: &mut BulkSender,
    size: CentreSize,
    sites: &[(SiteId, NodeId)],
) -> Result<(), Failure> {
    let agents: Result<Vec<_>, _> = (0..size.agents).map(agent_id).collect();
    let agents = agents.map_err(refused)?;
    let log_ins = agents.iter().enumerate().map(|(number, agent)| {
        let node = sites[login_node_index(number as u64, size.agents, sites.len())].1;
        AgentCommand::LogIn { agent: agent.clone(), node }.into()
    });
    let log_ins: Vec<Command> = log_ins.collect();
    let sessions = desktop.run(log_ins).await?;
    let ready = agents.into_iter().zip(sessions).filter_map(|(agent, reply)| match reply {
        Reply::LoggedIn { epoch, .. } => Some(AgentCommand::Ready { agent, epoch }.into()),
        _ => None,
    });
    let ready: Vec<Command> = ready.collect();
    desktop.run(ready).await.map(drop)
}

/// A generator of the contacts that the benchmark enqueues.
pub(super) struct ContactGenerator {
    attributes: bytes::Bytes,
    /// Random run id, which keeps contact ids unique across runs on one cluster.
    run: u32,
    generated: u64,
}

impl ContactGenerator {
    pub(super) fn new() -> Self {
        let note = stored::Attribute { name: "note".into(), value: "x".repeat(244) };
        let attributes = stored::Attributes { items: vec![note] }.encode_to_vec().into();
        Self { attributes, run: rand::random(), generated: 0 }
    }

    pub(super) fn contact(&mut self) -> stored::Enqueue {
        let number = self.generated;
        let level = 2 + 2 * (number / QUEUES / LANGUAGES % 5);
        let skill = format!("bench-language-{}", number / QUEUES % LANGUAGES);
        let requirement = stored::Requirement { skill, level: level as u32 };
        self.enqueue(queue_id(number), vec![requirement])
    }

    /// Generates a contact for an unstaffed queue, where it adds to the waiting backlog.
    pub(super) fn backlog_contact(&mut self) -> stored::Enqueue {
        self.enqueue(backlog_id(self.generated), Vec::new())
    }

    fn enqueue(
        &mut self,
        queue: String,
        requirements: Vec<stored::Requirement>,
    ) -> stored::Enqueue {
        self.generated += 1;
        stored::Enqueue {
            contact: format!("bench-{:08x}-{:012}", self.run, self.generated),
            queue,
            channel: stored::Channel::Message.into(),
            requirements,
            attributes: self.attributes.clone(),
            ..Default::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sites() -> Vec<(SiteId, NodeId)> {
        let site = |(number, name): (usize, &&str)| {
            (SiteId::new(name).expect("a slug"), NodeId(number as u64 + 1))
        };
        ["kyiv", "lviv", "dnipro"].iter().enumerate().map(site).collect()
    }

    #[test]
    fn some_agent_matches_every_contact_at_any_size() {
        for agents in [1, 7, 1_000] {
            let can_all = (0..agents).any(|number| {
                let config = agent(number, agents, &sites()).expect("an agent");
                config.queues.len() == QUEUES as usize
                    && config.skills.iter().all(|(_, level)| level.get() == 10)
            });
            assert!(can_all, "{agents}");
        }
    }

    #[test]
    fn agents_are_spread_over_all_nodes() {
        for agents in [3, 100, 10_000] {
            let mut at = [0_u64; 3];
            for number in 0..agents {
                at[login_node_index(number, agents, 3)] += 1;
            }
            assert!(at.iter().all(|count| *count * 4 >= agents), "{agents}: {at:?}");
        }
    }

    #[test]
    fn contacts_have_unique_ids_and_256_attribute_bytes() {
        let mut maker = ContactGenerator::new();
        let (one, two) = (maker.contact(), maker.backlog_contact());
        assert_eq!(one.attributes.len(), 256);
        assert_ne!(one.contact, two.contact);
        assert!(two.queue.contains("backlog") && two.requirements.is_empty());
    }
}
