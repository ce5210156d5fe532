//! Builds the services and starts the server.

use std::sync::Arc;

use openraft_rt::AsyncRuntime;
use proto::api::v1::backups_server::BackupsServer;
use proto::api::v1::commands_server::CommandsServer;
use proto::api::v1::joining_server::JoiningServer;
use proto::peer::v1::peer_server::PeerServer;
use storage::observations::ObservationStore;
use storage::read_audit::ReadAuditOutbox;

use super::Assembly;
use super::stores::Storage;
use super::submissions::CommandPath;
use super::tasks::spawn_critical;
use crate::api::{
    Access, Api, ApiKeys, BackupsService, session_sections, store_dashboard_snapshots,
    submit_read_audits,
};
use crate::environment::Listener;
use crate::identity::{CaKeyPresence, ClusterId};
use crate::island::{HostResources, Islands};
use crate::joining::{self, JoiningService};
use crate::leader::Leadership;
use crate::node::{NORMAL_LAG_MAX, Node, NodeInner};
use crate::peer_api::{PeerService, SnapshotInbox};
use crate::read_index::ReadIndex;
use crate::rpc::{GatedRoutes, Routes, RpcStats, Server, UnauthenticatedCallers};
use crate::sessions::Sessions;
use crate::ssh_login::{LocalAcceptor, SshLogin};
use crate::streams::Streams;
use crate::submit::{self, CommandRouter, CommandsService};

/// Maximum size of a peer message, in bytes.
const PEER_MESSAGE_BYTES_MAX: usize = 32 << 20;

impl<RT: AsyncRuntime> Assembly<RT> {
    pub(super) fn open_streams(&self, router: &CommandRouter<RT>) -> Streams<RT> {
        let (router, dtmf) = (router.clone(), router.dtmf().clone());
        let submit = Arc::new(move |submitted| router.submit(submitted));
        let (node, principal) = (acd::ids::NodeId(self.node()), self.principal.clone());
        let (streams, tasks) = Streams::<RT>::new(
            node,
            principal,
            self.state.clone(),
            submit,
            dtmf,
            session_sections(),
            self.shutdown.clone(),
        );
        for (task, work) in tasks {
            spawn_critical::<RT>(task, &self.state, &self.shutdown, work);
        }
        streams
    }

    /// Builds the peer service.
    pub(super) fn peer_service(
        &self,
        router: &CommandRouter<RT>,
        leadership: &Leadership<RT>,
        ca_key_presence: &CaKeyPresence,
    ) -> Arc<PeerService<RT>> {
        Arc::new(PeerService {
            raft: self.raft.clone(),
            directory: self.directory.clone(),
            peers: self.peers.clone(),
            peer_probes: self.peer_probes.clone(),
            state: self.state.clone(),
            clock: self.clock.clone(),
            quorum: Arc::default(),
            dtmf: router.dtmf().clone(),
            islands: self.islands.clone(),
            snapshot_inbox: Arc::new(SnapshotInbox::new(self.storage.snapshots.clone())),
            records: self.storage.records.clone(),
            events: self.storage.events.clone(),
            dashboard_snapshots: self.storage.dashboard_snapshots.clone(),
            assets: self.assets(),
            backups_dir: self.config.backups_path(),
            leadership: leadership.clone(),
            fence: self.fence.clone(),
            secret_store: self.secret_store.clone(),
            ca_key_presence: ca_key_presence.clone(),
            vitals: self.vitals.clone(),
            rollback: self.rollback.clone(),
        })
    }

    /// Starts serving requests.
    pub(super) fn serve(
        self,
        submissions: CommandPath<RT>,
        streams: Streams<RT>,
        leadership: Leadership<RT>,
        peer_service: Arc<PeerService<RT>>,
        ca_key_presence: CaKeyPresence,
        (listener, local_acceptor): (Box<dyn Listener>, Option<Box<dyn LocalAcceptor>>),
    ) -> Node<RT> {
        let own = self.directory.own_identity();
        let rpc = Arc::new(RpcStats::default());
        let reads = Arc::new(ReadIndex {
            raft: self.raft.clone(),
            state: self.state.clone(),
            directory: self.directory.clone(),
            peers: self.peers.clone(),
        });
        let (quorum, leader) = (peer_service.quorum.clone(), reads.clone());
        drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(async move {
            quorum.run::<RT, _>(|| async { leader.fetch_commit_index().await.is_ok() }).await;
        })));
        let node = Node::new(NodeInner {
            raft: self.raft.clone(),
            peers: self.peers.clone(),
            node: self.node(),
            principal: self.principal.clone(),
            state: self.state.clone(),
            read_index: reads.clone(),
            router: submissions.router,
            clock: self.clock.clone(),
            directory: self.directory.clone(),
            peer_probes: self.peer_probes.clone(),
            leadership,
            disk: self.storage.disk.clone(),
            snapshots: self.storage.snapshots.clone(),
            records: self.storage.records.clone(),
            events: self.storage.events.clone(),
            dashboard_snapshots: self.storage.dashboard_snapshots.clone(),
            assets: self.assets(),
            read_audit: Arc::new(ReadAuditOutbox::new(self.storage.disk.clone())),
            observations: Arc::new(ObservationStore::open(self.storage.disk.clone())),
            rpc: rpc.clone(),
            inbox: submissions.inbox,
            batch_permits: submissions.batch_permits,
            batch_permits_max: self.config.limits.batches_in_flight,
            streams: streams.clone(),
            fence: self.fence.clone(),
            vitals: self.vitals.clone(),
            local_holder: Default::default(),
            ca_key_presence: ca_key_presence.clone(),
            shutdown: self.shutdown.clone(),
        });
        let gate = Access {
            state: self.state.clone(),
            ca_key_presence,
            incarnation: own.incarnation,
            site: own.site.clone(),
            fence: self.fence.clone(),
            api_keys: Arc::new(ApiKeys::new(node.clone(), self.wall_clock.clone())),
            sessions: Arc::new(Sessions::new(node.clone(), self.wall_clock.clone())),
        };
        let side = GatedRoutes {
            gate: Arc::new(gate),
            routes: self.routes(&node, peer_service, streams.clone()),
        };
        if let Some(HostResources { epoch, router, .. }) = &self.island_host {
            router.open(*epoch, side.clone());
        }
        let GatedRoutes { gate, routes } = side;
        let server = Arc::new(Server {
            credentials: self.credentials.clone(),
            cluster: ClusterId(own.cluster),
            gate,
            routes,
            islands: self.islands.as_ref().map(Islands::router).cloned().unwrap_or_default(),
            timer: self.timer.clone(),
            stats: rpc,
            unauthenticated: UnauthenticatedCallers::default(),
            shutdown: self.shutdown.clone(),
        });
        if let Some(local_acceptor) = local_acceptor {
            let (credentials, wall) = (self.credentials.clone(), self.wall_clock.clone());
            let shutdown = self.shutdown.clone();
            let login = SshLogin::new(node.clone(), server.clone(), credentials, wall, shutdown);
            drop(RT::spawn(login.run(local_acceptor)));
        }
        spawn_critical::<RT>("the server", &self.state, &self.shutdown, server.run(listener));
        let screens = store_dashboard_snapshots(node.clone(), self.storage.records.clone());
        drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(screens)));
        drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(submit_read_audits(node.clone()))));
        if self.island_host.is_none() {
            let replica = node.clone();
            let is_current =
                move || replica.has_quorum() && replica.freshness().lag <= NORMAL_LAG_MAX;
            let (assets, replica) = (node.assets().clone(), node.clone());
            let has_record_gap = move || crate::api::has_recoverable_gap(&replica);
            let upkeep = assets.run_upkeep(self.state.clone(), is_current, has_record_gap);
            drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(upkeep)));
        }
        let clean_up = async move { streams.start(&reads).await };
        drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(clean_up)));
        node
    }

    fn routes(
        &self,
        node: &Node<RT>,
        peer_service: Arc<PeerService<RT>>,
        streams: Streams<RT>,
    ) -> Routes {
        let commands = CommandsService {
            router: node.router().clone(),
            directory: self.directory.clone(),
            shutdown: self.shutdown.clone(),
        };
        let routes = Routes::default()
            .add_service(
                PeerServer::from_arc(peer_service)
                    .max_decoding_message_size(PEER_MESSAGE_BYTES_MAX)
                    .max_encoding_message_size(PEER_MESSAGE_BYTES_MAX),
            )
            .add_service(
                CommandsServer::new(commands).max_decoding_message_size(submit::MESSAGE_BYTES_MAX),
            );
        let Storage { disk, records, .. } = &self.storage;
        let backups = BackupsService::new(node.clone(), self.secret_store.clone());
        let joining = JoiningService::new(
            node.clone(),
            self.peers.clone(),
            self.secret_store.clone(),
            self.principal.clone(),
            self.config.timing,
        );
        let sessions = Sessions::new(node.clone(), self.wall_clock.clone());
        let api = Api {
            disk: disk.clone(),
            node: node.clone(),
            timing: self.config.timing,
            records: records.clone(),
            streams,
            secret_store: self.secret_store.clone(),
            sessions,
            islands: self.islands.clone(),
            island_host: self.island_host.clone(),
        };
        api.add_to(routes)
            .add_service(
                BackupsServer::new(backups)
                    .max_decoding_message_size(BackupsService::<RT>::REQUEST_BYTES_MAX),
            )
            .add_service(
                JoiningServer::new(joining).max_decoding_message_size(joining::MESSAGE_BYTES_MAX),
            )
    }
}
