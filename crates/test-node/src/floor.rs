//! Populates the test node with a busy contact centre and matching dashboard data.

use acd::board::{AgentRow, QueueRow, Work};
use acd::channel::{Channel, Channels};
use acd::codec::{
    agent_config_to_stored, channel_to_stored, not_ready_reason_to_stored, phone_to_stored,
    presence_to_stored, queue_config_to_stored, session_to_stored, temporary_move_to_stored,
};
use acd::command::{AgentCommand, Command, ConfigCommand, ContactCommand, Enqueue, Submission};
use acd::config::{AgentConfig, Assignment, Capacity, Grade, Priority, QueueConfig, Requirements};
use acd::ids::{AgentId, ContactId, NodeId, QueueId, SiteId};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::{Attributes, Label};
use proto::api::v1 as api;
use proto::stored::v1 as stored;

use crate::{ADMIN, TestNode, TestNodeState, principal};

impl TestNode {
    /// Starts a node with live work.
    ///
    /// It has voice queues `billing` and `general` and mail queue `post`. anna and petro serve
    /// `billing` and are ready; olha is logged out. In `billing`, calls `c-1` and `c-2` are offered
    /// and `c-3` is waiting.
    pub fn with_live_work() -> Self {
        let node = Self::start();
        node.state().open();
        node.refresh_dashboard();
        node
    }

    /// Refreshes the dashboard data from the centre and clears the recorded commands.
    pub fn refresh_dashboard(&self) {
        let mut inside = self.state();
        let dashboard = inside.centre.board();
        let queues = dashboard.queue_rows(None).into_iter().map(queue).collect();
        let mut agents: Vec<_> =
            dashboard.agents().map(|a| agent(&dashboard, dashboard.agent_row(a))).collect();
        agents.sort_by_key(|agent| agent.config.as_ref().map(|config| config.id.clone()));
        let contacts = dashboard.contacts().map(|contact| api::ContactStatus {
            id: contact.id.as_str().to_owned(),
            channel: channel_to_stored(&contact.channel),
            queue: dashboard.queue(contact.queue).id().as_str().to_owned(),
            stage: contact.stage.word().to_owned(),
            with: dashboard.with(contact).as_ref().map(acd::codec::engagement_to_stored),
            ..api::ContactStatus::default()
        });
        let contacts = contacts.collect();
        inside.canned.queues = queues;
        inside.canned.agents = agents;
        inside.canned.contacts = contacts;
        inside.commands.clear();
    }

    pub fn sent_commands(&self) -> Vec<Command> {
        self.state().commands.iter().map(|(command, _)| command.clone()).collect()
    }
}

impl TestNodeState {
    /// Applies a command that must succeed.
    pub fn must_apply(&mut self, principal_name: &str, command: impl Into<Command>) -> Reply {
        self.apply(Submission::new(principal(principal_name), command.into()))
            .expect("the command is applied")
    }

    fn open(&mut self) {
        let queue = |id: &str| QueueId::new(id).expect("a slug");
        let label = |text: &str| Label::new(text).expect("a label");
        let site = SiteId::new("kyiv").expect("a slug");
        for id in ["billing", "general", "post"] {
            let mut config = QueueConfig::new(queue(id), label(id));
            if id == "post" {
                config.channels = Channels::of(&[Channel::Email]);
            }
            self.must_apply(ADMIN, ConfigCommand::PutQueue { config, expected: None });
        }
        for name in ["anna", "olha", "petro"] {
            let agent = AgentId::new(name).expect("a slug");
            let grade = Grade::new(1).expect("a grade");
            let config = AgentConfig {
                id: agent.clone(),
                name: label(name),
                home_site: site.clone(),
                skills: Vec::new(),
                queues: vec![Assignment { queue: queue("billing"), grade }],
                capacity: Capacity::default(),
            };
            self.must_apply(ADMIN, ConfigCommand::PutAgent { config, expected: None });
            if name != "olha" {
                let log_in = AgentCommand::LogIn { agent: agent.clone(), node: NodeId(1) };
                let Reply::LoggedIn { epoch, .. } = self.must_apply(name, log_in) else { panic!() };
                self.must_apply(name, AgentCommand::Ready { agent, epoch });
            }
        }
        let put = ConfigCommand::PutPrincipal {
            principal: principal("edge"),
            roles: Roles::of(&[Role::Ingress]),
            site: Some(site),
            expected: None,
        };
        self.must_apply(ADMIN, put);
        for id in ["c-1", "c-2", "c-3"] {
            let enqueue = Enqueue {
                contact: ContactId::new(id).expect("a valid ID"),
                queue: queue("billing"),
                channel: Channel::Voice,
                priority: Priority::new(0).expect("a priority"),
                site: None,
                requirements: Requirements::from([]),
                preferred: None,
                preferred_wait: None,
                not_before: None,
                attributes: Attributes::default(),
                asked_for: None,
                can_ring_all: false,
            };
            self.must_apply("edge", ContactCommand::Enqueue(enqueue));
        }
    }
}

fn queue(row: QueueRow<'_>) -> api::QueueStatus {
    api::QueueStatus {
        config: Some(queue_config_to_stored(&row.queue.config)),
        revision: row.queue.revision.0,
        open: row.is_open,
        closed_until_ms: row.queue.closure.map(|closure| closure.until.0),
        opens_ms: row.opens.map(|at| at.0),
        threshold_ms: Some(row.target.within.0),
        most_urgent: row.most_urgent.map(|it| api::queue_status::UrgentWait {
            wait_ms: it.wait.0,
            threshold_ms: it.threshold.0,
        }),
        waiting: row.waiting,
        offered: row.offered,
        connected: row.connected,
        unserved: row.unserved,
        oldest_wait_ms: row.oldest_wait.map(|wait| wait.0),
        ..api::QueueStatus::default()
    }
}

fn agent(dashboard: &acd::board::Board, row: AgentRow<'_>) -> api::AgentStatus {
    let AgentRow { agent, work, .. } = row;
    let work =
        work.into_iter().map(|Work { contact, stage, queue }| api::agent_status::AgentWork {
            contact: contact.as_str().to_owned(),
            stage: stage.to_owned(),
            queue: queue.as_str().to_owned(),
        });
    let session = agent.session.as_ref();
    api::AgentStatus {
        config: Some(agent_config_to_stored(&agent.config)),
        revision: agent.revision.0,
        presence: Some(presence_to_stored(&agent.presence)),
        pending: agent.pending.as_ref().map(not_ready_reason_to_stored),
        session: session
            .map(|session| session_to_stored(session, |site| dashboard.site(site).id())),
        moved: agent.moved.as_deref().map(temporary_move_to_stored),
        work: work.collect(),
        metrics: Some(stored::AgentMetrics::default()),
        phone: agent.effective_phone().map(phone_to_stored),
        alone: agent.has_phone_alone(),
        teams: agent.teams.iter().map(ToString::to_string).collect(),
        ..api::AgentStatus::default()
    }
}
