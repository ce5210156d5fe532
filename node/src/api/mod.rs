//! The node's gRPC services for ingresses, desktops and operators (`proto/quorumcall/api/v1`).
//!
//! ```text
//!                    ┌─ access: check the method's roles against this node's replica ─┐
//!  client ─TLS─▶ rpc ┤                                                                ▼
//!   (certificate     └─ rejected: PERMISSION_DENIED                                service
//!    or API key)
//!
//!  Contacts, Work, Administration  ─▶ intake ─▶ router ─▶ log ─▶ Answer, once applied
//!  Identities.Issue                ─▶ the same path, then signs the certificate
//!  Commands                        ─▶ the same path, pipelined (crate::submit)
//!  Desktop.Session, Ingress.Attach ─▶ sessions tied to their streams (crate::streams)
//!  SignIn                          ─▶ password or OpenID login; session recorded in the log
//!  Islands                         ─▶ island mode for a partitioned site (crate::island)
//!  Reads, Seat                     ─▶ paginated local state, with its freshness
//!  Boards.Follow                   ─▶ the same, streamed on every change
//!  Watches                         ─▶ events from a cursor: files, then the ring buffer
//!  History, QueueHistory           ─▶ past dashboard snapshots and events, from files
//!  grpc.health, grpc.reflection    ─▶ health checks and API discovery
//! ```
//!
//! - The gRPC status describes the call itself, such as authentication and decoding errors. A
//!   command's outcome is returned as an answer: committed, rejected, unavailable or unknown.
//! - Only committed changes are reported, to the command's sender and to watchers.
//! - Streams are computed as they are read, with no queue between the state and the connection, so
//!   a slow reader costs one message per call.
//!
//! Each module depends only on those below it:
//!
//! ```text
//! access, methods                       the gate, and the access table of all methods
//! features, context                     one directory per feature with a service of its own
//! boards, certificates, commands,       the core services
//! events, seat
//! reads                                 queries: `live`, `records` and `report`, over `service`
//! auth, common, discovery               permissions, shared helpers, descriptors
//! ```

mod access;
mod auth;
mod boards;
mod certificates;
mod commands;
mod common;
mod context;
mod discovery;
mod events;
mod features;
mod methods;
mod reads;
mod seat;

use std::sync::Arc;

use openraft_rt::AsyncRuntime;
use proto::api::v1::administration_server::AdministrationServer;
use proto::api::v1::boards_server::BoardsServer;
use proto::api::v1::contacts_server::ContactsServer;
use proto::api::v1::gateway_certificates_server::GatewayCertificatesServer;
use proto::api::v1::history_server::HistoryServer;
use proto::api::v1::identities_server::IdentitiesServer;
use proto::api::v1::islands_server::IslandsServer;
use proto::api::v1::queue_history_server::QueueHistoryServer;
use proto::api::v1::reads_server::ReadsServer;
use proto::api::v1::seat_server::SeatServer;
use proto::api::v1::watches_server::WatchesServer;
use proto::api::v1::work_server::WorkServer;
use proto::grpc::health::v1::health_server::HealthServer;
use proto::grpc::reflection::v1::server_reflection_server::ServerReflectionServer;

pub use access::Access;
pub(crate) use auth::admission::check_admission;
pub use auth::api_keys::ApiKeys;
pub use commands::backups::BackupsService;
pub use commands::erasure::RECORDS_MISSING;
pub use commands::work::SESSION_METADATA_KEY;
pub(crate) use common::missing_records::has_recoverable_gap;
pub use discovery::descriptor::{ApiDescriptor, api_descriptor};
pub use events::dashboard_history::store_dashboard_snapshots;
pub(crate) use features::recordings::{BackupAccess, LocalHolder};
pub(crate) use features::{SinglePoints, session_sections};
pub use features::{StateGauge, state_gauges};
pub(crate) use reads::report::maintain_totals;
pub use reads::service::{ReadsService, Viewer};
pub use reads::{objects_to_wire, preview_to_wire, rules_to_wire, submit_read_audits};

use storage::records::RecordStore;

use self::boards::BoardsService;
use self::context::ServiceContext;
use self::seat::WorkspaceService;
use crate::config::Timing;
use crate::environment::Disk;
use crate::identity::SecretStore;
use crate::island::{HostResources, Islands};
use crate::node::Node;
use crate::rpc::Routes;
use crate::sessions::Sessions;
use crate::streams::Streams;
use certificates::gateway_certificates::GatewayCertificatesService;
use certificates::identities::IdentitiesService;
use commands::administration::AdministrationService;
use commands::contacts::ContactsService;
use commands::islands::IslandsService;
use commands::work::WorkService;
use common::intake::{Intake, MESSAGE_BYTES_MAX};
use discovery::health::HealthService;
use discovery::reflection::ReflectionService;
use events::history::HistoryService;
use events::watches::WatchesService;

/// Dependencies of the API services.
pub struct Api<RT: AsyncRuntime> {
    pub node: Node<RT>,
    pub timing: Timing,
    pub records: Arc<RecordStore>,
    pub disk: Arc<dyn Disk>,
    pub streams: Streams<RT>,
    pub secret_store: Arc<dyn SecretStore>,
    pub sessions: Sessions<RT>,
    /// The islands hosted by this node, or `None` if it does not support island mode.
    pub islands: Option<Islands<RT>>,
    /// If this node is an island, the resources of the node that hosts it; `None` for a cluster
    /// member.
    pub island_host: Option<HostResources>,
}

impl<RT: AsyncRuntime> Api<RT> {
    /// Adds the services to `routes`. Authorisation is left to the [`Access`] gate in front of
    /// them.
    pub fn add_to(self, routes: Routes) -> Routes {
        let Self {
            node,
            timing,
            records,
            disk,
            streams,
            secret_store,
            sessions,
            islands,
            island_host,
        } = self;
        let intake = Intake::new(node.router().clone());
        let contacts = ContactsService(intake.clone());
        let work = WorkService { intake: intake.clone() };
        let certificates = GatewayCertificatesService {
            node: node.clone(),
            secret_store: secret_store.clone(),
            challenges: Default::default(),
        };
        let identities = IdentitiesService {
            node: node.clone(),
            intake: intake.clone(),
            secret_store: secret_store.clone(),
        };
        let leadership = node.leadership().clone();
        let administration = AdministrationService {
            intake,
            node: node.clone(),
            leadership,
            state: node.state().clone(),
            records: records.clone(),
            disk,
        };
        let watches = WatchesService(node.clone(), records.clone());
        let history = Arc::new(HistoryService::new(node.clone(), records.clone()));
        let reads = ReadsService::new(node.clone(), records.clone()).with_islands(islands.clone());
        let boards = BoardsService::new(reads.clone());
        let workspace = WorkspaceService::new(reads.clone(), records, island_host);
        let administration = Arc::new(administration);
        let context =
            ServiceContext { node, timing, sessions, secret_store, reads, administration };
        let routes = features::add_to(routes, &context);
        let ServiceContext { node, reads, administration, .. } = context;
        let bytes_max = MESSAGE_BYTES_MAX;
        let islands = islands.map(|islands| IslandsService { node: node.clone(), islands });
        let routes = match islands {
            Some(islands) => {
                routes.add_service(IslandsServer::new(islands).max_decoding_message_size(bytes_max))
            }
            None => routes,
        };
        routes
            .add_service(streams.desktop())
            .add_service(streams.ingress())
            .add_service(ContactsServer::new(contacts).max_decoding_message_size(bytes_max))
            .add_service(WorkServer::new(work).max_decoding_message_size(bytes_max))
            .add_service(
                AdministrationServer::from_arc(administration).max_decoding_message_size(bytes_max),
            )
            .add_service(
                GatewayCertificatesServer::new(certificates).max_decoding_message_size(bytes_max),
            )
            .add_service(
                HistoryServer::from_arc(history.clone()).max_decoding_message_size(bytes_max),
            )
            .add_service(QueueHistoryServer::from_arc(history).max_decoding_message_size(bytes_max))
            .add_service(IdentitiesServer::new(identities).max_decoding_message_size(bytes_max))
            .add_service(BoardsServer::new(boards).max_decoding_message_size(bytes_max))
            .add_service(
                ReadsServer::new(reads).max_decoding_message_size(reads::REQUEST_BYTES_MAX),
            )
            .add_service(SeatServer::new(workspace).max_decoding_message_size(bytes_max))
            .add_service(WatchesServer::new(watches).max_decoding_message_size(bytes_max))
            .add_service(
                HealthServer::new(HealthService(node)).max_decoding_message_size(bytes_max),
            )
            .add_service(
                ServerReflectionServer::new(ReflectionService).max_decoding_message_size(bytes_max),
            )
    }
}
