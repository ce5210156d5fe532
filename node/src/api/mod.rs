//! The contract with front ends, desktops and operators (`proto/quorumcall/api/v1`), as services of
//! a node.
//!
//! ```text
//!                    ┌─ access: the method's roles, asked of this node's copy of the state ─┐
//!  client ─TLS─▶ rpc ┤                                                                      ▼
//!   who: certificate └─ refused: PERMISSION_DENIED                                       a service
//!   or program's key
//!
//!  Contacts, Work, Administration ─▶ intake ─▶ router ─▶ … the log … ─▶ Answer, when it is applied
//!  Identities.Issue ──────────────────▶ the same, and then it signs
//!  Commands                       ─▶ many in flight, the same way (crate::submit)
//!  Desktop.Session, Ingress.Attach ─▶ as long as their streams are open (crate::streams)
//!  SignIn                         ─▶ a password or an OpenID provider, and a session in the log
//!  Islands                        ─▶ a city that is cut off serves its own callers (crate::island)
//!  Reads, Seat                    ─▶ this node's state: a view, a fork, a page, how old it is
//!  Boards.Follow                  ─▶ the same, again whenever something has changed
//!  Watches                        ─▶ events from a token on: files, then the ring
//!  History                        ─▶ files: what boards showed, and what happened
//!  grpc.health, grpc.reflection   ─▶ whether it serves, and what
//! ```
//!
//! - The gRPC status covers the call itself: the caller's identity and the encoding of the message.
//!   The outcome of a command is an answer: committed, refused, unavailable or unknown.
//! - Only committed changes are reported. Besides the sender of a command, only watchers learn of
//!   it.
//! - A slow reader costs one message a call: streams are computed as they are read, without a queue
//!   between the state and the connection.

mod access;
mod administration;
mod backups;
mod boards;
mod caught_up;
mod contacts;
mod contract;
mod erasing;
mod gateway_certificates;
mod health;
mod history;
mod identities;
mod intake;
mod islands;
mod lacking;
mod listening;
mod permissions;
mod program_keys;
mod reads;
mod reflection;
mod screens;
mod seat;
mod sight;
mod sign_in;
mod watches;
mod ways;
mod work;

use std::sync::Arc;

use openraft_rt::AsyncRuntime;
use proto::api::v1::administration_server::AdministrationServer;
use proto::api::v1::boards_server::BoardsServer;
use proto::api::v1::contacts_server::ContactsServer;
use proto::api::v1::gateway_certificates_server::GatewayCertificatesServer;
use proto::api::v1::history_server::HistoryServer;
use proto::api::v1::identities_server::IdentitiesServer;
use proto::api::v1::islands_server::IslandsServer;
use proto::api::v1::reads_server::ReadsServer;
use proto::api::v1::seat_server::SeatServer;
use proto::api::v1::sign_in_server::SignInServer;
use proto::api::v1::watches_server::WatchesServer;
use proto::api::v1::work_server::WorkServer;
use proto::grpc::health::v1::health_server::HealthServer;
use proto::grpc::reflection::v1::server_reflection_server::ServerReflectionServer;

pub use access::Access;
pub(crate) use access::is_admitted;
pub use backups::BackupsService;
pub use contract::{Contract, contract};
pub use erasing::RECORDS_MISSING;
pub use permissions::{Rule, rule};
pub use program_keys::ProgramKeys;
pub use reads::{
    ReadsService, Viewer, hand_over_traces, objects_to_wire, preview_to_wire, rules_to_wire,
};
pub use screens::keep_screens;
pub use work::SESSION;

use self::administration::AdministrationService;
use self::boards::BoardsService;
use self::contacts::ContactsService;
use self::gateway_certificates::GatewayCertificatesService;
use self::health::HealthService;
use self::history::HistoryService;
use self::identities::IdentitiesService;
use self::intake::{Intake, MESSAGE_BYTES_MAX};
use self::islands::IslandsService;
use self::reflection::ReflectionService;
use self::seat::SeatService;
use self::sign_in::SignInService;
use self::watches::WatchesService;
use self::work::WorkService;
use crate::identity::Keeper;
use crate::island::{Beside, Islands};
use crate::node::Node;
use crate::rpc::Routes;
use crate::sessions::Sessions;
use crate::storage::records::RecordStore;
use crate::streams::Streams;

/// What the services work with.
pub struct Api<RT: AsyncRuntime> {
    pub node: Node<RT>,
    pub records: Arc<RecordStore>,
    pub streams: Streams<RT>,
    pub keeper: Arc<dyn Keeper>,
    pub sessions: Sessions<RT>,
    /// None: the node keeps no islands.
    pub islands: Option<Islands<RT>>,
    /// The node beside which that of an island runs. None: it is a member of a cluster.
    pub beside: Option<Beside>,
}

impl<RT: AsyncRuntime> Api<RT> {
    /// Adds the services to others. The [`Access`] in front of them decides who may call them.
    pub fn add_to(self, routes: Routes) -> Routes {
        let Self { node, records, streams, keeper, sessions, islands, beside } = self;
        let intake = Intake::new(node.router().clone());
        let contacts = ContactsService(intake.clone());
        let work = WorkService { intake: intake.clone() };
        let certificates =
            GatewayCertificatesService { node: node.clone(), keeper: keeper.clone() };
        let identities = IdentitiesService { node: node.clone(), intake: intake.clone(), keeper };
        let lead = node.lead().clone();
        let administration = AdministrationService {
            intake,
            node: node.clone(),
            lead,
            state: node.state().clone(),
            records: records.clone(),
        };
        let watches = WatchesService(node.clone(), records.clone());
        let history = HistoryService::new(node.clone(), records.clone());
        let reads = ReadsService::new(node.clone(), records.clone()).with_islands(islands.clone());
        let boards = BoardsService::new(reads.clone());
        let seat = SeatService::new(reads.clone(), records, beside);
        let sign_in = SignInService::new(node.clone(), sessions);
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
                AdministrationServer::new(administration).max_decoding_message_size(bytes_max),
            )
            .add_service(
                GatewayCertificatesServer::new(certificates).max_decoding_message_size(bytes_max),
            )
            .add_service(HistoryServer::new(history).max_decoding_message_size(bytes_max))
            .add_service(IdentitiesServer::new(identities).max_decoding_message_size(bytes_max))
            .add_service(BoardsServer::new(boards).max_decoding_message_size(bytes_max))
            .add_service(
                ReadsServer::new(reads).max_decoding_message_size(reads::REQUEST_BYTES_MAX),
            )
            .add_service(SeatServer::new(seat).max_decoding_message_size(bytes_max))
            .add_service(SignInServer::new(sign_in).max_decoding_message_size(bytes_max))
            .add_service(WatchesServer::new(watches).max_decoding_message_size(bytes_max))
            .add_service(
                HealthServer::new(HealthService(node)).max_decoding_message_size(bytes_max),
            )
            .add_service(
                ServerReflectionServer::new(ReflectionService).max_decoding_message_size(bytes_max),
            )
    }
}
