//! The configuration under simulation, and the private centre that is built from it.

use std::collections::{BTreeMap, BTreeSet};

use acd::Centre;
use acd::agent::{Agent, Presence};
use acd::board::Board;
use acd::channel::Channel;
use acd::command::{ClusterCommand, Command, ConfigCommand, SiteCommand, Submission};
use acd::config::{AgentConfig, Overflow, QueueConfig, SiteConfig};
use acd::ids::{NodeId, PrincipalId, QueueId, SiteId, SkillId};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::{LogTime, Millis};

/// The sites, queues and agents of a simulated centre.
#[derive(Clone, Debug, Default)]
pub struct Model {
    /// The sites, sorted by id.
    pub sites: Vec<SiteId>,
    /// The queues, sorted by id.
    pub queues: Vec<QueueConfig>,
    /// The agents, sorted by id.
    pub agents: Vec<AgentConfig>,
    /// Skills that contacts may require, besides those that agents and queues name.
    pub skills: BTreeSet<SkillId>,
    /// The service-level thresholds by queue and channel. The default is the queue's own target.
    pub thresholds: BTreeMap<QueueId, BTreeMap<Channel, Millis>>,
}

impl Model {
    /// Returns the centre's configuration, without temporary moves.
    pub fn of(board: &Board) -> Self {
        let rows = board.queue_rows(None);
        let thresholds = rows.iter().map(|row| {
            let thresholds = Channel::ALL.map(|it| (it, board.target(row.queue, it).within));
            (row.queue.id().clone(), BTreeMap::from(thresholds))
        });
        let mut model = Self {
            sites: board.site_rows().iter().map(|row| row.site.id().clone()).collect(),
            queues: rows.iter().map(|row| (*row.queue.config).clone()).collect(),
            thresholds: thresholds.collect(),
            agents: board.agents().map(|agent| agent.config.to_config()).collect(),
            skills: BTreeSet::new(),
        };
        model.sites.sort();
        model.queues.sort_by(|one, other| one.id.cmp(&other.id));
        model.agents.sort_by(|one, other| one.id.cmp(&other.id));
        let required = board.contacts().flat_map(|contact| contact.requirements.iter());
        model.skills.extend(required.map(|requirement| requirement.skill.clone()));
        model
    }

    /// Returns the service-level threshold of `queue` for contacts on `channel`.
    pub fn threshold(&self, queue: &QueueConfig, channel: Channel) -> Millis {
        let threshold = self.thresholds.get(&queue.id).and_then(|all| all.get(&channel));
        threshold.copied().unwrap_or(queue.target.within)
    }

    /// Returns the threshold of the primary channel of `queue`, for formulas with one threshold.
    pub fn primary_threshold(&self, queue: &QueueConfig) -> Millis {
        self.threshold(queue, queue.primary_channel())
    }

    /// Returns the model of the agents on duty, with their temporary moves, and those agents in the
    /// same order.
    pub(crate) fn on_duty(board: &Board) -> (Self, Vec<&Agent>) {
        let is_on_duty = |agent: &&Agent| {
            agent.live_session().is_some()
                && !is_out_of_service(board, agent)
                && agent.presence == Presence::Ready
                && agent.pending.is_none()
        };
        let mut agents: Vec<_> = board.agents().filter(is_on_duty).collect();
        agents.sort_unstable_by_key(|agent| agent.id());
        let configs = agents.iter().map(|agent| AgentConfig {
            queues: agent.queues().to_vec(),
            home_site: board.works_at(agent).clone(),
            ..agent.config.to_config()
        });
        (Self { agents: configs.collect(), ..Self::of(board) }, agents)
    }

    /// Returns the position of a queue in [`Self::queues`].
    pub fn position(&self, queue: &QueueId) -> Option<usize> {
        self.queues.binary_search_by(|config| config.id.cmp(queue)).ok()
    }

    /// Returns the positions of the queues that `agent` serves.
    pub fn queues_of(&self, agent: &AgentConfig) -> Vec<usize> {
        agent.queues.iter().filter_map(|served| self.position(&served.queue)).collect()
    }
}

/// Returns whether a site's state keeps a logged-in agent from working. A session on the servers of a
/// draining site is about to move, so maintenance alone causes no rebalancing.
pub(crate) fn is_out_of_service(board: &Board, agent: &Agent) -> bool {
    let Some(session) = agent.session else { return false };
    let host = board.site(session.host);
    match board.offer_block(agent).map(|block| block.cause) {
        Some(acd::agent::BlockCause::PhoneDrained) => true,
        Some(acd::agent::BlockCause::Maintenance) => host.drain.is_none_or(|it| it.deadline_passed),
        _ => host.state.is_out() || board.site(session.site).is_off_duty(),
    }
}

/// A private centre with a [`Model`]'s configuration. Each simulation runs on a copy.
#[derive(Clone)]
pub struct Sandbox {
    pub(super) centre: Centre,
    pub(super) index: u64,
    pub(super) nodes: BTreeMap<SiteId, NodeId>,
    pub(super) ingress: PrincipalId,
    pub(super) desktops: PrincipalId,
    operator: PrincipalId,
}

impl Sandbox {
    /// Builds the centre.
    ///
    /// # Errors
    ///
    /// Fails if the model has no site or is not a valid configuration.
    pub fn new(model: &Model) -> Result<Self, Rejection> {
        let (first, others) = model.sites.split_first().ok_or(Rejection::NoSite)?;
        let mut sandbox = Self {
            centre: Centre::new(),
            index: 0,
            nodes: BTreeMap::from([(first.clone(), NodeId(1))]),
            ingress: PrincipalId::new("simulation-ingress")?,
            desktops: PrincipalId::new("simulation-desktops")?,
            operator: PrincipalId::new("simulation-operator")?,
        };
        let (name, expected) = (Label::new("simulation")?, None);
        sandbox.configure(ClusterCommand::Init {
            cluster: name.clone(),
            site: first.clone(),
            admin: sandbox.operator.clone(),
            replay: false,
            rules: Some(acd::level::LATEST),
        })?;
        for site in others {
            let config = SiteConfig::new(site.clone(), name.clone());
            sandbox.configure(SiteCommand::Put { config, expected })?;
            if let Reply::NodeAdded { node } =
                sandbox.configure(SiteCommand::AddNode { site: site.clone() })?
            {
                sandbox.nodes.insert(site.clone(), node);
            }
        }
        for (principal, role, site) in [
            (sandbox.ingress.clone(), Role::Ingress, Some(first.clone())),
            (sandbox.desktops.clone(), Role::Gateway, None),
        ] {
            let roles = Roles::of(&[role]);
            sandbox.configure(ConfigCommand::PutPrincipal { principal, roles, site, expected })?;
        }
        let steps = model.queues.iter().flat_map(|queue| &queue.steps);
        let required = steps.flat_map(|step| step.skills.iter().map(|it| &it.skill));
        let held = model.agents.iter().flat_map(|agent| agent.skills.iter().map(|(id, _)| id));
        for skill in required.chain(held).chain(&model.skills).collect::<BTreeSet<_>>() {
            let (skill, name) = (skill.clone(), name.clone());
            sandbox.configure(ConfigCommand::PutSkill { skill, name, expected })?;
        }
        // Queues refer to each other, so all must exist first.
        for queue in &model.queues {
            let config = QueueConfig::new(queue.id.clone(), name.clone());
            sandbox.configure(ConfigCommand::PutQueue { config, expected })?;
        }
        for queue in &model.queues {
            sandbox.configure(ConfigCommand::PutQueue { config: queue.clone(), expected })?;
        }
        for agent in &model.agents {
            sandbox.configure(ConfigCommand::PutAgent { config: agent.clone(), expected })?;
        }
        Ok(sandbox)
    }

    /// Applies an administrative command.
    ///
    /// # Errors
    ///
    /// Fails if the centre rejects the command.
    pub fn configure(&mut self, command: impl Into<Command>) -> Result<Reply, Rejection> {
        let mut command = command.into();
        if let Command::Config(ConfigCommand::PutQueue { config, .. }) = &mut command {
            adapt(config);
        }
        self.index += 1;
        self.centre.begin(self.index, LogTime(1));
        self.centre.execute(Submission::new(self.operator.clone(), command), &mut Vec::new())
    }
}

/// Removes the settings whose effect a simulation takes from its inputs instead.
fn adapt(queue: &mut QueueConfig) {
    // Observed arrivals already reflect the opening hours, and handle times include wrap-up.
    (queue.calendar, queue.closed, queue.wrap_up) = (None, Overflow::Reject, Millis::ZERO);
    // Simulated agents miss no offer.
    (queue.offer_timeout, queue.handle_max) = (Millis::days(1), Millis::days(30));
}
