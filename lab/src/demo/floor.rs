//! The floor: all of the demo's ingresses, desktops and watches.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use acd::command::{Command, ConfigCommand, LeaderChoice, Put};
use acd::config::Object;
use acd::ids::{PrincipalId, SiteId};
use acd::time::LogTime;
use admin_tui::centre_file::CentreFileError;
use client::{Client, ClientError, Endpoint, Identity};
use futures::{TryStreamExt, stream};
use language::{received, tr};
use proto::api::v1 as api;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use super::agent::{Agent, AgentPlan};
use super::board::{self, Board, Readers};
use super::cluster_events;
use super::dice::Dice;
use super::edge::{Edge, IngressPlan};
use super::plan::{self, CITIES, DESKTOPS, edge};
use super::reach::{CutOff, Reachability};
use super::shared_state::{Phase, SharedState};
use super::telephone;
use super::traffic::Arrivals;
use crate::local::{LocalCluster, LocalError};

/// RPC timeout.
pub(super) const RPC_TIMEOUT: Duration = Duration::from_secs(30);
/// Timeout for bootstrapping the cluster, and for connecting all clients.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Timeout for a partitioned site to return and be merged.
const MERGE_TIMEOUT: Duration = Duration::from_secs(60);
/// Timeout for agents to finish and log out, and for all clients to stop.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(15);
/// Number of desktop server connections to each node.
const GATEWAYS: usize = 2;
/// Number of agents configured concurrently.
const AT_ONCE: usize = 16;

/// An error setting up the floor.
#[derive(Debug, thiserror::Error)]
pub(super) enum FloorError {
    /// An identity could not be created.
    #[error(transparent)]
    Local(#[from] LocalError),
    /// A request to the cluster failed.
    #[error("{what}: {}", received(&.error.to_string()))]
    Client {
        /// The attempted step.
        what: &'static str,
        error: ClientError,
    },
    /// The centre file failed local validation.
    #[error("{}", tr!("demo-centre-invalid", why = .0))]
    Centre(String),
    /// A step timed out.
    #[error("{}", tr!(
        "demo-step-timeout",
        what,
        within = format!("{within:?}"),
        last
    ))]
    SetupTimeout {
        what: &'static str,
        /// The timeout.
        within: Duration,
        last: String,
    },
}

/// The identities of all clients, issued by the cluster's CA.
pub(super) struct ClientIdentities {
    pub operator: Identity,
    edges: Vec<Identity>,
    desktops: Identity,
    /// The desktop identity's file, for the gateway that serves the web app.
    pub pages: PathBuf,
    /// The Asterisk connector's identity file, if there is one.
    pub telephone: Option<PathBuf>,
}

impl ClientIdentities {
    /// Issues the identities. Blocks briefly.
    pub fn issue(cluster: &LocalCluster, has_telephone: bool) -> Result<Self, FloorError> {
        let principal =
            |name: &str| PrincipalId::new(name).map_err(|why| FloorError::Centre(why.to_string()));
        let issue = |name: &str| Ok::<_, FloorError>(cluster.identity(&principal(name)?)?);
        let telephone = match has_telephone {
            true => {
                issue(telephone::PRINCIPAL)?;
                Some(cluster.identity_path(&principal(telephone::PRINCIPAL)?))
            }
            false => None,
        };
        Ok(Self {
            operator: cluster.operator()?,
            edges: CITIES.iter().map(|city| issue(&edge(city))).collect::<Result<_, _>>()?,
            desktops: issue(DESKTOPS)?,
            pages: cluster.identity_path(&principal(DESKTOPS)?),
            telephone,
        })
    }

    /// Returns the identity of a site's ingress.
    pub fn edge(&self, city: &str) -> Option<&Identity> {
        self.edges.get(CITIES.iter().position(|other| *other == city)?)
    }
}

#[derive(Clone, Debug)]
pub(super) struct NodeAddress {
    pub site: String,
    pub endpoint: String,
}

/// All of the demo's clients.
pub(super) struct Floor {
    pub shared: Arc<SharedState>,
    pub board: watch::Receiver<Arc<Board>>,
    pub readers: Readers,
    pub client: Client,
    pub addresses: Vec<NodeAddress>,
    /// The currently partitioned site.
    pub cut_off: watch::Sender<Option<CutOff>>,
    phase: watch::Sender<Phase>,
    board_writer: watch::Sender<Arc<Board>>,
    edges: JoinSet<()>,
    desks: JoinSet<()>,
    watchers: JoinSet<()>,
}

impl Floor {
    /// Creates a floor with no clients.
    pub fn new(badges: &ClientIdentities, addresses: Vec<NodeAddress>) -> Result<Self, FloorError> {
        let client = client(&badges.operator)?;
        let readers = Readers::new(client.nodes().map(|(_, channel)| channel.clone()));
        let (board_writer, board) = watch::channel(Arc::default());
        Ok(Self {
            shared: Arc::default(),
            board,
            readers,
            client,
            addresses,
            cut_off: watch::Sender::new(None),
            phase: watch::Sender::new(Phase::Opening),
            board_writer,
            edges: JoinSet::new(),
            desks: JoinSet::new(),
            watchers: JoinSet::new(),
        })
    }

    pub fn phase(&self) -> watch::Receiver<Phase> {
        self.phase.subscribe()
    }

    /// Waits until the cluster is bootstrapped, with all nodes as members and a leader elected.
    pub async fn wait_for_cluster(&self) -> Result<(), FloorError> {
        let until = Instant::now() + STARTUP_TIMEOUT;
        loop {
            let board = self.readers.look().await;
            let is_founded = board.best().is_some_and(|said| {
                !said.freshness.cluster.is_empty()
                    && said.cluster.nodes.len() == self.addresses.len()
                    && said.freshness.leader.is_some()
            });
            if is_founded {
                return Ok(());
            }
            if Instant::now() >= until {
                let (count, all) = (board.nodes.len(), self.addresses.len());
                let last = tr!("demo-nodes-responded", count, all);
                return Err(timeout_error(tr!("demo-step-bootstrap"), last));
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Configures the contact centre with `count` agents.
    pub async fn configure(&self, count: u8, now: LogTime) -> Result<(), FloorError> {
        let refused = |error: CentreFileError| FloorError::Centre(error.to_string());
        let commands = plan::centre(count, now).and_then(|file| file.to_commands(now));
        let commands = commands.map_err(refused)?;
        let what = tr!("demo-configure-failed");
        let mut agents = Vec::new();
        for command in commands {
            if let Command::Config(ConfigCommand::Put(Put { object: Object::Agent(_), .. })) =
                &command
            {
                agents.push(command);
            } else {
                let done = self.client.administer(&command, Some("demonstration")).await;
                done.map_err(|error| FloorError::Client { what, error })?;
            }
        }
        stream::iter(agents.into_iter().map(Ok))
            .try_for_each_concurrent(AT_ONCE, |agent| async move {
                let done = self.client.administer(&agent, Some("demonstration")).await;
                done.map(drop).map_err(|error| FloorError::Client { what, error })
            })
            .await?;
        // Move leadership to the largest site, where agent `you` is, so that its loss is also
        // visible in the workspace. This may fail on a busy machine.
        let home = SiteId::new(CITIES[0]).map_err(|why| FloorError::Centre(why.to_string()))?;
        drop(self.client.transfer_leader(&LeaderChoice::Site(home), Some("demonstration")).await);
        Ok(())
    }

    /// Starts all clients, including `count` agents, and waits until they are connected.
    pub async fn connect(
        &mut self,
        badges: &ClientIdentities,
        count: u8,
        seed: u64,
    ) -> Result<(), FloorError> {
        let phase = || self.phase.subscribe();
        let (readers, writer) = (self.readers.clone(), self.board_writer.clone());
        self.watchers.spawn(board::watch_nodes(readers, writer, phase()));
        let channels = self.client.nodes().map(|(_, channel)| channel.clone()).collect();
        self.watchers.spawn(cluster_events::keep(channels, self.shared.clone(), phase()));

        let gateways =
            (0..GATEWAYS).map(|_| client(&badges.desktops)).collect::<Result<Vec<_>, _>>()?;
        for (at, agent) in plan::agents(count).into_iter().enumerate() {
            let reach = self.reach(&gateways[at % GATEWAYS], CITIES[agent.city], at);
            let dice = Dice::new(seed, 1_000 + at as u64);
            let desk = AgentPlan { agent: agent.id, reach, dice };
            let desk = Agent::new(desk, self.shared.clone(), self.board.clone());
            self.desks.spawn(desk.run(phase()));
        }
        for (at, (city, badge)) in CITIES.iter().zip(&badges.edges).enumerate() {
            let reach = self.reach(&client(badge)?, city, 0);
            let dice = Dice::new(seed, 100 + at as u64);
            let edge = IngressPlan { city: (*city).to_owned(), name: edge(city), reach, dice };
            let edge = Edge::new(edge, Arrivals::new(seed, at), self.shared.clone());
            self.edges.spawn(edge.run(phase()));
        }
        let all = self.desks.len() + self.edges.len();
        let until = Instant::now() + STARTUP_TIMEOUT;
        while self.shared.present() < all {
            if Instant::now() >= until {
                let there = self.shared.present();
                let mut last = tr!("demo-clients-connected", there, all);
                last += "; ";
                last +=
                    self.shared.last_transient_error().as_deref().unwrap_or(tr!("value-nothing"));
                return Err(timeout_error(tr!("demo-step-connect"), last));
            }
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    /// Returns the nodes available to a client at `city`, local ones first. `turn` rotates equally
    /// preferred nodes.
    fn reach(&self, client: &Client, city: &str, turn: usize) -> Reachability {
        let channels = client.nodes().map(|(_, channel)| channel.clone());
        let endpoint = |(node, channel): (&NodeAddress, _)| Endpoint {
            site: node.site.clone(),
            address: node.endpoint.clone(),
            channel,
        };
        let endpoints: Vec<Endpoint> = self.addresses.iter().zip(channels).map(endpoint).collect();
        let (mut own, mut others): (Vec<_>, Vec<_>) =
            endpoints.into_iter().partition(|endpoint| endpoint.site == city);
        for some in [&mut own, &mut others] {
            if !some.is_empty() {
                let by = turn % some.len();
                some.rotate_left(by);
            }
        }
        own.extend(others);
        Reachability::new(city, own, self.cut_off.subscribe())
    }

    /// Returns the total handling and available time of all agents so far, in milliseconds.
    pub async fn occupancy(&self) -> Result<(u64, u64), FloorError> {
        let what = tr!("demo-agent-list-failed");
        let ask = api::ListAgentsRequest { page_size: 1_000, ..Default::default() };
        let listed = self.client.ask(ask).await;
        let listed = listed.map_err(|error| FloorError::Client { what, error })?;
        let counters = listed.agents.into_iter().filter_map(|agent| agent.metrics?.today);
        Ok(counters.fold((0, 0), |(handling, available), counters| {
            (handling + counters.handling_ms, available + counters.available_ms)
        }))
    }

    /// Starts customer arrivals.
    pub fn open(&self) {
        self.shared.failovers.begin();
        self.phase.send_replace(Phase::Open);
    }

    /// Returns whether a site is partitioned.
    pub fn is_cut_off(&self) -> bool {
        self.cut_off.borrow().is_some()
    }

    /// Heals any partition. Returns `false` on timeout.
    pub async fn mend(&self) -> bool {
        self.phase.send_replace(Phase::Healing);
        let mut cut_off = self.cut_off.subscribe();
        timeout(MERGE_TIMEOUT, cut_off.wait_for(Option::is_none)).await.is_ok()
    }

    /// Stops arrivals and waits for agents to finish and log out. Returns `false` on timeout.
    pub async fn close(&mut self) -> bool {
        self.phase.send_replace(Phase::Closing);
        join_or_abort(&mut self.desks).await
    }

    /// Lets ingresses drain their commands and stops all clients. Returns `false` on timeout.
    pub async fn leave(&mut self) -> bool {
        self.phase.send_replace(Phase::Over);
        let edges = join_or_abort(&mut self.edges).await;
        join_or_abort(&mut self.watchers).await && edges
    }
}

/// Waits for all tasks, aborting those that time out.
async fn join_or_abort(tasks: &mut JoinSet<()>) -> bool {
    let joined = async { while tasks.join_next().await.is_some() {} };
    let in_time = timeout(SHUTDOWN_TIMEOUT, joined).await.is_ok();
    tasks.shutdown().await;
    in_time
}

fn client(identity: &Identity) -> Result<Client, FloorError> {
    let what = tr!("demo-cluster-unreachable");
    Client::new(identity, &[], RPC_TIMEOUT).map_err(|error| FloorError::Client { what, error })
}

fn timeout_error(what: &'static str, last: String) -> FloorError {
    FloorError::SetupTimeout { what, within: STARTUP_TIMEOUT, last }
}
