//! The floor: all of the demo's ingresses, desktops and watches.

mod agent;
mod enqueue;
mod ingress;
mod phones;
pub(super) mod reachability;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use acd::command::{Command, ConfigCommand, LeaderChoice, Put};
use acd::config::{EditableKind, Object};
use acd::ids::{PrincipalId, SiteId};
use acd::time::LogTime;
use centre_file::CentreFileError;
use client::{Client, ClientError, Endpoint, Identity};
use futures::{TryStreamExt, stream};
use i18n::{localise_received, tr};
use proto::api::v1 as api;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use self::agent::{AgentPlan, SimulatedAgent};
pub(super) use self::ingress::IngressControl;
use self::ingress::{IngressPlan, SimulatedIngress};
use self::reachability::{Partition, Reachability};
use super::quality::{self, RecordedCall};
use super::scenario::campaign;
use super::scenario::plan::{self, DESKTOPS, SITES, ingress_principal};
use super::scenario::rng::Rng;
use super::scenario::traffic::Arrivals;
use super::telephony;
use super::tracking::cluster_events;
use super::tracking::cluster_view::{self, ClusterView, Readers};
use super::tracking::shared_state::{Phase, SharedState};
use crate::local::{LocalCluster, LocalError};

/// The timeout of the demo clients' RPCs.
pub(super) const RPC_TIMEOUT: Duration = Duration::from_secs(30);
/// Timeout for bootstrapping the cluster, and for connecting all clients.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Timeout for a partitioned site to return and be merged.
const MERGE_TIMEOUT: Duration = Duration::from_secs(60);
/// Timeout for agents to finish and log out, and for all clients to stop.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(15);
/// The number of simulated gateway connections to each node, which the agents' desktops share.
const GATEWAYS: usize = 2;
/// Number of agents configured concurrently.
const SETUP_CONCURRENCY: usize = 16;

/// An error setting up the demo's simulated clients.
#[derive(Debug, thiserror::Error)]
pub(super) enum FloorError {
    /// An identity could not be created.
    #[error(transparent)]
    Local(#[from] LocalError),
    /// A request to the cluster failed.
    #[error("{what}: {}", localise_received(&.error.to_string()))]
    Client {
        /// A description of the step that failed.
        what: &'static str,
        error: ClientError,
    },
    /// The demo's `centre.toml` failed local validation.
    #[error("{}", tr!("demo-centre-invalid", why = .0))]
    Centre(String),
    /// A step of the demo's setup timed out.
    #[error("{}", tr!(
        "demo-step-timeout",
        what,
        within = format!("{within:?}"),
        last
    ))]
    SetupTimeout {
        what: &'static str,
        /// The time limit that was exceeded.
        within: Duration,
        last: String,
    },
}

/// The identities of all clients, issued by the cluster's CA.
pub(super) struct ClientIdentities {
    pub operator: Identity,
    ingresses: Vec<Identity>,
    desktops: Identity,
    /// The desktop identity's file, for the gateway that serves the web app.
    pub gateway_file: PathBuf,
    /// The Asterisk connector's identity file, if there is one.
    pub connector_file: Option<PathBuf>,
}

impl ClientIdentities {
    /// Issues the identities. Blocks briefly.
    pub fn issue(cluster: &LocalCluster, has_pbx: bool) -> Result<Self, FloorError> {
        let principal =
            |name: &str| PrincipalId::new(name).map_err(|why| FloorError::Centre(why.to_string()));
        let issue = |name: &str| Ok::<_, FloorError>(cluster.identity(&principal(name)?)?);
        let connector_file = match has_pbx {
            true => {
                issue(telephony::PRINCIPAL)?;
                Some(cluster.identity_path(&principal(telephony::PRINCIPAL)?))
            }
            false => None,
        };
        Ok(Self {
            operator: cluster.operator()?,
            ingresses: SITES
                .iter()
                .map(|site| issue(&ingress_principal(site)))
                .collect::<Result<_, _>>()?,
            desktops: issue(DESKTOPS)?,
            gateway_file: cluster.identity_path(&principal(DESKTOPS)?),
            connector_file,
        })
    }

    /// Returns the identity of a site's ingress.
    pub fn ingress(&self, site: &str) -> Option<&Identity> {
        self.ingresses.get(SITES.iter().position(|other| *other == site)?)
    }
}

#[derive(Clone, Debug)]
pub(super) struct NodeAddress {
    pub site: String,
    pub endpoint: String,
}

/// The demo's simulated contact-centre floor: all its ingresses, agent desktops and event watches.
pub(super) struct Floor {
    pub shared: Arc<SharedState>,
    pub cluster_view: watch::Receiver<Arc<ClusterView>>,
    pub readers: Readers,
    pub client: Client,
    pub addresses: Vec<NodeAddress>,
    /// The currently partitioned site.
    pub partition: watch::Sender<Option<Partition>>,
    /// The channels to the sites' ingresses, in the order of `SITES`.
    pub ingress_controls: Vec<mpsc::UnboundedSender<IngressControl>>,
    phase: watch::Sender<Phase>,
    view_sender: watch::Sender<Arc<ClusterView>>,
    ingresses: JoinSet<()>,
    desktops: JoinSet<()>,
    watchers: JoinSet<()>,
}

impl Floor {
    /// Creates the demo's client set, with no clients connected yet.
    pub fn new(
        identities: &ClientIdentities,
        addresses: Vec<NodeAddress>,
    ) -> Result<Self, FloorError> {
        let client = client(&identities.operator)?;
        let readers = Readers::new(client.nodes().map(|(_, channel)| channel.clone()));
        let (view_sender, cluster_view) = watch::channel(Arc::default());
        Ok(Self {
            shared: Arc::default(),
            cluster_view,
            readers,
            client,
            addresses,
            partition: watch::Sender::new(None),
            ingress_controls: Vec::new(),
            phase: watch::Sender::new(Phase::Opening),
            view_sender,
            ingresses: JoinSet::new(),
            desktops: JoinSet::new(),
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
            let cluster_view = self.readers.poll().await;
            let is_bootstrapped = cluster_view.freshest().is_some_and(|response| {
                !response.freshness.cluster.is_empty()
                    && response.cluster.nodes.len() == self.addresses.len()
                    && response.freshness.leader.is_some()
            });
            if is_bootstrapped {
                return Ok(());
            }
            if Instant::now() >= until {
                let (count, all) = (cluster_view.nodes.len(), self.addresses.len());
                let last = tr!("demo-nodes-responded", count, all);
                return Err(timeout_error(tr!("demo-step-bootstrap"), last));
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Configures the contact centre with `agent_count` agents.
    pub async fn configure(
        &self,
        agent_count: u8,
        now: LogTime,
        has_history: bool,
    ) -> Result<(), FloorError> {
        let refused = |error: CentreFileError| FloorError::Centre(error.to_string());
        let commands =
            plan::centre(agent_count, now, has_history).and_then(|file| file.to_commands(now));
        let commands = commands.map_err(refused)?;
        let what = tr!("demo-configure-failed");
        let mut agents = Vec::new();
        for mut command in commands {
            // The demo has no `centre.toml`, so its administrator edits everything in the web app.
            if let Command::Config(ConfigCommand::Put(Put {
                object: Object::Settings(settings),
                ..
            })) = &mut command
            {
                settings.options.web_owned = EditableKind::ALL.into();
            }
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
            .try_for_each_concurrent(SETUP_CONCURRENCY, |agent| async move {
                let done = self.client.administer(&agent, Some("demonstration")).await;
                done.map(drop).map_err(|error| FloorError::Client { what, error })
            })
            .await?;
        // Move leadership to the largest site, where agent `you` is, so that its loss is also
        // visible in the workspace. This may fail on a busy machine.
        let home = SiteId::new(SITES[0]).map_err(|why| FloorError::Centre(why.to_string()))?;
        drop(self.client.transfer_leader(&LeaderChoice::Site(home), Some("demonstration")).await);
        Ok(())
    }

    /// Starts all clients, including `count` agents, and waits until they are connected.
    pub async fn connect(
        &mut self,
        identities: &ClientIdentities,
        count: u8,
        seed: u64,
    ) -> Result<(), FloorError> {
        let phase = || self.phase.subscribe();
        let (readers, writer) = (self.readers.clone(), self.view_sender.clone());
        self.watchers.spawn(cluster_view::watch_nodes(readers, writer, phase()));
        let channels = self.client.nodes().map(|(_, channel)| channel.clone()).collect();
        self.watchers.spawn(cluster_events::record_events(channels, self.shared.clone(), phase()));

        let gateways =
            (0..GATEWAYS).map(|_| client(&identities.desktops)).collect::<Result<Vec<_>, _>>()?;
        self.watchers.spawn(phones::run(gateways[0].clone(), phase()));
        let inbound = plan::agents(count).into_iter().map(|agent| (agent.id, SITES[agent.site]));
        let outbound =
            campaign::agents(count).map(|(name, site)| (name.to_ascii_lowercase(), site));
        for (at, (agent, site)) in inbound.chain(outbound).enumerate() {
            let reachability = self.reachability(&gateways[at % GATEWAYS], site, at);
            let rng = Rng::new(seed, 1_000 + at as u64);
            let desk = AgentPlan { agent, reachability, rng };
            let desk = SimulatedAgent::new(desk, self.shared.clone(), self.cluster_view.clone());
            self.desktops.spawn(desk.run(phase()));
        }
        for (at, (site, badge)) in SITES.iter().zip(&identities.ingresses).enumerate() {
            let client = client(badge)?;
            let reachability = self.reachability(&client, site, 0);
            let rng = Rng::new(seed, 100 + at as u64);
            let (control, controls) = mpsc::unbounded_channel();
            self.ingress_controls.push(control);
            let edge = IngressPlan {
                controls,
                client: Some(client),
                agents: count,
                site: (*site).to_owned(),
                name: ingress_principal(site),
                reachability,
                rng,
            };
            let edge = SimulatedIngress::new(edge, Arrivals::new(seed, at), self.shared.clone());
            self.ingresses.spawn(edge.run(phase()));
        }
        let all = self.desktops.len() + self.ingresses.len();
        let until = Instant::now() + STARTUP_TIMEOUT;
        while self.shared.connected() < all {
            if Instant::now() >= until {
                let connected = self.shared.connected();
                let mut last = tr!("demo-clients-connected", there = connected, all);
                last += "; ";
                last +=
                    self.shared.last_transient_error().as_deref().unwrap_or(tr!("value-nothing"));
                return Err(timeout_error(tr!("demo-step-connect"), last));
            }
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    /// Returns the nodes available to a client at `site`, local ones first. `rotation` rotates
    /// equally preferred nodes.
    fn reachability(&self, client: &Client, site: &str, rotation: usize) -> Reachability {
        let channels = client.nodes().map(|(_, channel)| channel.clone());
        let endpoint = |(node, channel): (&NodeAddress, _)| Endpoint {
            site: node.site.clone(),
            address: node.endpoint.clone(),
            channel,
        };
        let endpoints: Vec<Endpoint> = self.addresses.iter().zip(channels).map(endpoint).collect();
        let (mut own, mut others): (Vec<_>, Vec<_>) =
            endpoints.into_iter().partition(|endpoint| endpoint.site == site);
        for some in [&mut own, &mut others] {
            if !some.is_empty() {
                let by = rotation % some.len();
                some.rotate_left(by);
            }
        }
        own.extend(others);
        Reachability::new(site, own, self.partition.subscribe())
    }

    /// Returns the total handling and available time of all agents so far, in milliseconds.
    pub async fn occupancy(&self) -> Result<(u64, u64), FloorError> {
        let what = tr!("demo-agent-list-failed");
        let request = api::ListAgentsRequest { page_size: 1_000, ..Default::default() };
        let listed = self.client.ask(request).await;
        let listed = listed.map_err(|error| FloorError::Client { what, error })?;
        let counters = listed.agents.into_iter().filter_map(|agent| agent.metrics?.today);
        Ok(counters.fold((0, 0), |(handling, available), counters| {
            (handling + counters.handling_ms, available + counters.available_ms)
        }))
    }

    /// Starts customer arrivals.
    pub fn start_arrivals(&self) {
        self.shared.failovers.record_start();
        self.phase.send_replace(Phase::Open);
    }

    /// Adds the sample mail, recordings and reviews in the background, while customers arrive. A
    /// failure is only reported, because the rest of the demo works without them.
    pub fn install_quality(
        &mut self,
        identities: &ClientIdentities,
        calls: Vec<RecordedCall>,
    ) -> Result<(), FloorError> {
        let (operator, gateway) = (self.client.clone(), client(&identities.desktops)?);
        let (shared, mut phase) = (self.shared.clone(), self.phase());
        self.watchers.spawn(async move {
            let install = async {
                super::scenario::mail::install(&gateway).await?;
                quality::install(&operator, &gateway, &calls).await
            };
            let installed = tokio::select! {
                installed = install => installed,
                _ = phase.wait_for(|phase| *phase != Phase::Open) => Ok(()),
            };
            if let Err(error) = installed {
                let what = tr!("demo-configure-failed");
                shared.push_message(FloorError::Client { what, error }.to_string());
            }
        });
        Ok(())
    }

    /// Returns whether a site is partitioned.
    pub fn is_partitioned(&self) -> bool {
        self.partition.borrow().is_some()
    }

    /// Signals any ongoing partition to end, and waits until its site has rejoined the cluster.
    /// Returns `false` on timeout.
    pub async fn heal_partition(&self) -> bool {
        self.phase.send_replace(Phase::Healing);
        let mut partition = self.partition.subscribe();
        timeout(MERGE_TIMEOUT, partition.wait_for(Option::is_none)).await.is_ok()
    }

    /// Stops arrivals and waits for agents to finish and log out. Returns `false` on timeout.
    pub async fn close(&mut self) -> bool {
        self.phase.send_replace(Phase::Closing);
        join_or_abort(&mut self.desktops).await
    }

    /// Lets ingresses drain their commands and stops all clients. Returns `false` on timeout.
    pub async fn shut_down(&mut self) -> bool {
        self.phase.send_replace(Phase::Over);
        let edges = join_or_abort(&mut self.ingresses).await;
        join_or_abort(&mut self.watchers).await && edges
    }
}

/// Waits for all tasks, aborting those that time out. Returns `false` on timeout.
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
