//! The test node's API server.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::codec::{command_from_stored, reply_to_stored};
use acd::command::{Request as RequestKey, Submission};
use acd::ids::{PrincipalId, RequestId, Revision, Seq};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::text::Label;
use acd::time::LogTime;
use api::administration_server::AdministrationServer;
use api::automatic_backups_server::AutomaticBackupsServer;
use api::boards_server::BoardsServer;
use api::channels_server::ChannelsServer;
use api::identities_server::IdentitiesServer;
use api::islands_server::IslandsServer;
use api::ivr_server::IvrServer;
use api::quality_server::QualityServer;
use api::reads_server::ReadsServer;
use api::scripts_server::ScriptsServer;
use node::identity::principal_of;
use proto::api::v1 as api;
use proto::grpc::health::v1::health_server::HealthServer;
use proto::stored::v1 as stored;
use rustls_pki_types::CertificateDer;
use tokio::runtime::Runtime;
use tonic::transport::server::TcpIncoming;
use tonic::transport::{Certificate, Identity, Server, ServerTlsConfig};
use tonic::{Request, Response, Status};

use crate::{CLUSTER, Fault, TestNodeState};

/// Starts serving the API and returns its address.
pub(super) fn serve(
    runtime: &Runtime,
    state: Arc<Mutex<TestNodeState>>,
    identity: &Path,
) -> SocketAddr {
    let text = std::fs::read_to_string(identity).expect("the file was just written");
    let parts = pem::parse_many(text).expect("PEM");
    let [certificate, ca, key] = &parts[..] else { panic!("not an identity") };
    let tls = ServerTlsConfig::new()
        .identity(Identity::from_pem(certificate.to_string(), key.to_string()))
        .client_ca_root(Certificate::from_pem(ca.to_string()));
    let _inside = runtime.enter();
    let incoming = TcpIncoming::bind((std::net::Ipv4Addr::LOCALHOST, 0).into()).expect("a port");
    let address = incoming.local_addr().expect("bound");
    let service = TestService(state);
    let server = Server::builder()
        .tls_config(tls)
        .expect("an identity")
        .add_service(ReadsServer::new(service.clone()))
        .add_service(AutomaticBackupsServer::new(service.clone()))
        .add_service(BoardsServer::new(service.clone()))
        .add_service(HealthServer::new(service.clone()))
        .add_service(IdentitiesServer::new(service.clone()))
        .add_service(IslandsServer::new(service.clone()))
        .add_service(ChannelsServer::new(service.clone()))
        .add_service(ScriptsServer::new(service.clone()))
        .add_service(IvrServer::new(service.clone()))
        .add_service(QualityServer::new(service.clone()))
        .add_service(AdministrationServer::new(service))
        .serve_with_incoming(incoming);
    runtime.spawn(server);
    address
}

#[derive(Clone)]
pub(super) struct TestService(Arc<Mutex<TestNodeState>>);

impl TestService {
    pub(super) fn state(&self) -> MutexGuard<'_, TestNodeState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the internal state for a read, applying any injected fault.
    pub(super) async fn read(
        &self,
        linearizable: bool,
    ) -> Result<MutexGuard<'_, TestNodeState>, Status> {
        let fault = self.state().fault;
        match fault {
            Fault::Hangs => std::future::pending().await,
            Fault::Unavailable => Err(Status::unavailable("no leader is known")),
            _ => {
                let mut inside = self.state();
                inside.linearizable_reads += u64::from(linearizable);
                inside.freshness.now_ms = inside.now().0;
                Ok(inside)
            }
        }
    }

    pub(super) async fn execute<T>(
        &self,
        call: &Request<T>,
        request: Option<stored::Request>,
        reason: Option<String>,
        command: stored::any_command::Command,
    ) -> Result<Response<api::Answer>, Status> {
        let fault = self.state().fault;
        let answer = match fault {
            Fault::Hangs => std::future::pending().await,
            Fault::Unavailable => {
                let message = "no leader is known".into();
                api::answer::Answer::Unavailable(api::answer::Unavailable { message, leader: None })
            }
            Fault::UnknownOutcome => {
                let message = "the leader was lost".into();
                api::answer::Answer::Unknown(api::answer::Unknown { message })
            }
            Fault::AppliedButUnknown => {
                // Apply the command without reporting its outcome.
                let _ = self.apply(call, request, reason, command)?;
                let message = "the leader was lost".into();
                api::answer::Answer::Unknown(api::answer::Unknown { message })
            }
            Fault::None
            | Fault::LosesFirstReplies
            | Fault::NoP256
            | Fault::SignsOnly
            | Fault::NoPreviews
            | Fault::BumpsRevisions => self.apply(call, request, reason, command)?,
        };
        Ok(Response::new(api::Answer { answer: Some(answer) }))
    }

    fn apply<T>(
        &self,
        call: &Request<T>,
        request: Option<stored::Request>,
        reason: Option<String>,
        command: stored::any_command::Command,
    ) -> Result<api::answer::Answer, Status> {
        let principal = caller(call)?;
        let request = request.ok_or_else(|| malformed("no request"))?;
        let id = <[u8; 16]>::try_from(&*request.id).map_err(|_| malformed("no request id"))?;
        let request = RequestKey {
            id: RequestId(u128::from_be_bytes(id)),
            issued_at: LogTime(request.issued_at_ms),
            elevation: request.elevation.map(Seq),
        };
        let command = command_from_stored(stored::AnyCommand { command: Some(command) })
            .map_err(|why| Status::invalid_argument(why.to_string()))?;
        let reason = reason.map(|reason| Label::new(&reason)).transpose();
        let reason = reason.map_err(|why| Status::invalid_argument(why.to_string()))?;
        let submission = Submission {
            request: Some(request),
            reason: reason.clone(),
            ..Submission::new(principal, command.clone())
        };
        let mut inside = self.state();
        let outcome = match inside.fault {
            Fault::BumpsRevisions => {
                let (id, expected, actual) = ("kyiv".into(), Revision(1), Revision(2));
                Err(Rejection::StaleRevision { id, expected, actual })
            }
            _ => inside.apply(submission),
        };
        inside.commands.push((command, reason));
        if inside.fault == Fault::LosesFirstReplies && !inside.lost_replies.contains(&request) {
            inside.lost_replies.push(request);
            return Err(Status::unavailable("the connection broke"));
        }
        let index = inside.index;
        Ok(answer(index, outcome))
    }
}

fn malformed(what: &str) -> Status {
    Status::invalid_argument(what.to_owned())
}

pub(super) fn caller<T>(call: &Request<T>) -> Result<PrincipalId, Status> {
    let certificates = call.peer_certs().ok_or_else(|| malformed("no certificate"))?;
    let certificate = certificates.first().ok_or_else(|| malformed("no certificate"))?;
    let certificate = CertificateDer::from(certificate.as_ref());
    principal_of(&certificate, CLUSTER).map_err(|_| malformed("nobody"))
}

pub(super) fn answer(index: u64, outcome: Result<Reply, Rejection>) -> api::answer::Answer {
    match outcome {
        Ok(reply) => api::answer::Answer::Committed(api::answer::Committed {
            index,
            reply: Some(reply_to_stored(&reply)),
            over: false,
        }),
        Err(why) => api::answer::Answer::Refused(api::answer::Refused {
            index,
            code: why.code().into(),
            message: why.to_string(),
            ..Default::default()
        }),
    }
}
