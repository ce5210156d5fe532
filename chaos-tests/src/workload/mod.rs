//! The workload for a cluster under test: ingresses that enqueue contacts, desktops that handle
//! them, an administrator, a supervisor, an archivist and a gateway.
//!
//! Clients reach the cluster through a [`Transport`] and run on any runtime. The seed determines
//! all their random choices. Every call and every watch message is recorded.
//!
//! ```text
//! Workload::open → set_up → run_busy_phase (clients come and go, misbehave and retry)
//!                → faults heal → finish (clients work until no contact is waiting)
//! ```

mod administrator;
mod archivist;
mod client;
mod coverage;
mod desktop;
mod gateway;
mod ingress;
mod resuming_watch;
mod rng;
mod setup;
mod supervisor;
mod timeline;

use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};
use std::time::Duration;

use acd::command::Submission;
use acd::event::Event;
use acd::ids::{NodeId, PrincipalId, SiteId};
use openraft_rt::AsyncRuntime;
use proto::api::v1::ReportServicesRequest;

use crate::history::{Contacts, Outcome, Recorder, ResumeToken};
use client::Client;
use resuming_watch::ResumingWatch;

pub use administrator::Administrator;
pub use coverage::Coverage;
pub(crate) use rng::SplitMix64;

/// A message from a watch.
#[derive(Clone, Debug)]
pub enum WatchUpdate {
    /// A full listing of the live contacts as of `token`. A watch opened without a resume token
    /// starts with this message.
    Listed {
        /// The log position from which the watch can resume after this listing.
        token: ResumeToken,
        contacts: Contacts,
    },
    /// All events of one log entry.
    Entry {
        /// The log position from which the watch can resume after these events.
        token: ResumeToken,
        events: Arc<Vec<Event>>,
    },
    /// The node has compacted its log past the requested position, so the client must fetch a full
    /// listing again.
    Compacted,
    /// The watch lost its connection.
    Ended,
}

/// An open subscription to a node's events, closed on drop.
pub trait Watch: Send + 'static {
    /// Receives the next message. This method is cancel safe.
    fn next(&mut self) -> impl Future<Output = WatchUpdate> + Send;
}

/// Connects clients to a cluster under test.
pub trait Transport: Send + Sync + 'static {
    type Watch: Watch;

    /// Sends a submission to a node and waits for the outcome. The caller gives up after
    /// [`Plan::timeout`] and treats the outcome as unknown.
    fn submit(&self, node: u64, submission: Submission) -> impl Future<Output = Outcome> + Send;

    /// Sends a gateway's heartbeat to a node. Needed only for [`Plan::reports_services`].
    fn report_services(
        &self,
        _node: u64,
        _gateway: &PrincipalId,
        _report: ReportServicesRequest,
    ) -> impl Future<Output = ()> + Send {
        async {}
    }

    /// Opens a watch on a node. Returns `None` if the node is unreachable.
    fn watch(
        &self,
        node: u64,
        from: Option<ResumeToken>,
    ) -> impl Future<Output = Option<Self::Watch>> + Send;
}

#[derive(Clone, Debug)]
pub struct Plan {
    /// Seed for all random choices in the workload.
    pub seed: u64,
    /// The nodes that clients may call, with their sites. These must already exist in the cluster.
    pub nodes: Vec<(NodeId, SiteId)>,
    /// A principal with the roles admin, operator and supervisor.
    pub admin: PrincipalId,
    /// Duration of the phase in which new contacts arrive.
    pub busy_phase: Duration,
    /// Mean interval between arrivals at an ingress, in milliseconds. Each interval is between 0.5
    /// and 1.5 times this.
    pub arrival_interval_ms: u64,
    /// Timeout for each request that a simulated client sends.
    pub timeout: Duration,
    /// Whether ingresses also update and discard contacts, which requires feature level 5.
    pub updates_contacts: bool,
    /// Whether a gateway reports the health of its services, which requires feature level 6.
    pub reports_services: bool,
}

impl Plan {
    /// Creates a workload plan in which contacts arrive for 40 s, producing about 2,000 commands.
    pub fn new(seed: u64, nodes: Vec<(NodeId, SiteId)>, admin: PrincipalId) -> Self {
        let (busy_phase, timeout) = (Duration::from_secs(40), Duration::from_secs(2));
        Self {
            seed,
            nodes,
            admin,
            busy_phase,
            arrival_interval_ms: 550,
            timeout,
            updates_contacts: false,
            reports_services: false,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Busy = 0,
    Finishing = 1,
    Over = 2,
}

/// The workload's current phase, shared by all simulated clients.
#[derive(Clone, Debug, Default)]
struct SharedPhase(Arc<AtomicU8>);

impl SharedPhase {
    fn current(&self) -> Phase {
        match self.0.load(Ordering::Relaxed) {
            0 => Phase::Busy,
            1 => Phase::Finishing,
            _ => Phase::Over,
        }
    }

    fn enter(&self, phase: Phase) {
        self.0.store(phase as u8, Ordering::Relaxed);
    }
}

/// A simulated contact centre workload.
pub struct Workload<T> {
    plan: Arc<Plan>,
    transport: Arc<T>,
    recorder: Recorder,
    phases: SharedPhase,
}

impl<T: Transport> Workload<T> {
    /// Creates the workload without starting its clients.
    pub fn open(plan: Plan, transport: Arc<T>, recorder: Recorder) -> Self {
        Self { plan: Arc::new(plan), transport, recorder, phases: SharedPhase::default() }
    }

    fn client(&self, name: &str) -> Client<T> {
        Client::new(name, self.plan.clone(), self.transport.clone(), &self.recorder, &self.phases)
    }

    /// Returns an administrator that can send commands during the run.
    pub fn administrator(&self) -> Administrator<T> {
        Administrator::new(self.client("membership"))
    }

    /// Configures the contact centre's sites, queues and agents.
    ///
    /// # Errors
    ///
    /// Returns a description of the command that was rejected or got no reply.
    pub async fn set_up<RT: AsyncRuntime>(&self) -> Result<(), String> {
        setup::configure::<T, RT>(&mut self.client("administrator")).await
    }

    /// Starts all clients and runs them for [`Plan::busy_phase`].
    pub async fn run_busy_phase<RT: AsyncRuntime>(&self) {
        for (at, (_, site)) in self.plan.nodes.iter().enumerate() {
            let name = format!("edge-{site}");
            // Each site has one ingress, at its first node.
            if self.plan.nodes[..at].iter().any(|(_, earlier)| earlier == site) {
                continue;
            }
            let _detached = RT::spawn(ingress::run_ingress::<T, RT>(self.client(&name), at));
        }
        for (number, agent) in setup::agents(&self.plan).into_iter().enumerate() {
            let client = self.client(agent.config.id.as_str());
            let _detached =
                RT::spawn(desktop::run_desktop::<T, RT>(client, agent, number % 2 == 0));
        }
        let _detached = RT::spawn(supervisor::run_supervisor::<T, RT>(self.client("supervisor")));
        let _detached = RT::spawn(archivist::run_archivist::<T, RT>(self.client("archivist")));
        if self.plan.reports_services {
            let _detached = RT::spawn(gateway::run_gateway::<T, RT>(self.client("gateway")));
        }
        RT::sleep(self.plan.busy_phase).await;
    }

    /// Stops arrivals and serves the remaining contacts. Returns whether they all closed within
    /// `timeout`.
    ///
    /// Afterwards, clients send no more commands, but their watches continue until the run ends.
    pub async fn finish<RT: AsyncRuntime>(&self, timeout: Duration) -> bool {
        self.phases.enter(Phase::Finishing);
        let mut client = self.client("closer");
        setup::reopen::<T, RT>(&mut client).await;
        let until = self.recorder.now() + u64::try_from(timeout.as_millis()).unwrap_or(u64::MAX);
        let mut emptied = false;
        while !emptied && self.recorder.now() < until {
            RT::sleep(Duration::from_millis(500)).await;
            let at = client.rng.below(64) as usize;
            let mut view = ResumingWatch::new(&client, "closer", at);
            if view.ensure_open::<RT>(self.plan.timeout).await {
                let seen = RT::timeout(self.plan.timeout, view.next()).await;
                emptied =
                    matches!(seen, Ok(WatchUpdate::Listed { contacts, .. }) if contacts.is_empty());
            }
            view.close();
        }
        self.phases.enter(Phase::Over);
        emptied
    }
}
