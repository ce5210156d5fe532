//! A contact centre fixture for tests over the network.

use std::collections::BTreeMap;
use std::future::Future;
use std::sync::Mutex;

use crate::common::*;
use acd::channel::Channel as Kind;
use acd::codec::{encode_submission, reply_from_stored};
use acd::command::{AgentCommand, Command, ConfigCommand, ContactCommand, Enqueue, WorkCommand};
use acd::config::{AgentConfig, Assignment, Capacity, Grade, QueueConfig};
use acd::ids::{AgentId, ContactId, NodeId, OfferToken, QueueId, SiteId};
use acd::reply::Reply;
use acd::roles::Role;
use node::api::SESSION_METADATA_KEY;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::administration_client::AdministrationClient;
use proto::api::v1::answer::Answer as Outcome;
use proto::api::v1::contacts_client::ContactsClient;
use proto::api::v1::reads_client::ReadsClient;
use proto::api::v1::watches_client::WatchesClient;
use proto::api::v1::work_client::WorkClient;
use proto::stored::v1 as stored;
use proto::stored::v1::{contact_command, submission};
use tonic::{Code, Request, Response, Status};

/// A test contact centre: three sites with two queues, three agents and one principal of each kind.
pub struct TestCentre {
    pub cluster: Cluster,
    /// Shared connections for unary gRPC calls, keyed by node and principal.
    channels: Mutex<BTreeMap<(u64, String), TestChannel>>,
}

impl TestCentre {
    pub async fn open(settings: &str) -> Self {
        Self::on(Cluster::bootstrap(settings).await).await
    }

    /// Configures the centre on a new cluster.
    pub async fn on(cluster: Cluster) -> Self {
        let centre = Self { cluster, channels: Mutex::default() };
        for command in [
            put_queue("billing"),
            put_queue("loans"),
            put_agent("anna", "Анна", "kyiv", &["billing"]),
            put_agent("bohdan", "Bohdan", "lviv", &["billing"]),
            put_agent("iryna", "Iryna", "dnipro", &["loans"]),
        ] {
            centre.cluster.reply(1, ADMIN, command).await;
        }
        for (who, role, site) in [
            ("edge", Role::Ingress, Some("kyiv")),
            ("desk", Role::Gateway, None),
            ("vera", Role::Viewer, None),
            ("sasha", Role::Supervisor, None),
        ] {
            centre.cluster.grant(who, &[role], site).await;
        }
        // Wait until all nodes know the roles.
        centre.cluster.assert_converged().await;
        centre
    }

    /// Returns the connection shared by all of a principal's calls to a node.
    pub fn shared_channel(&self, node_id: u64, principal_name: &str) -> TestChannel {
        let mut channels = self.channels.lock().unwrap();
        let entry = channels.entry((node_id, principal_name.to_owned()));
        entry.or_insert_with(|| self.channel(node_id, principal_name)).clone()
    }

    /// Opens a dedicated connection to a node as the given principal.
    pub fn channel(&self, node_id: u64, principal_name: &str) -> TestChannel {
        self.cluster.channel(node_id, &self.cluster.identity(principal_name))
    }

    pub fn contacts(&self, number: u64, who: &str) -> ContactsClient<TestChannel> {
        ContactsClient::with_origin(self.shared_channel(number, who), origin())
    }

    pub fn work(&self, number: u64, who: &str) -> WorkClient<TestChannel> {
        WorkClient::with_origin(self.shared_channel(number, who), origin())
    }

    pub fn administration(&self, number: u64, who: &str) -> AdministrationClient<TestChannel> {
        AdministrationClient::with_origin(self.shared_channel(number, who), origin())
    }

    pub fn reads(&self, number: u64, who: &str) -> ReadsClient<TestChannel> {
        ReadsClient::with_origin(self.shared_channel(number, who), origin())
    }

    pub fn watches(&self, number: u64, who: &str) -> WatchesClient<TestChannel> {
        WatchesClient::with_origin(self.channel(number, who), origin())
    }

    /// Configures the centre as the administrator, over the network.
    pub async fn configure(&self, command: ConfigCommand) {
        let request = Some(request());
        let reply = retry_until_committed(async || {
            let submission::Command::Config(command) = stored_command(command.clone()) else {
                panic!()
            };
            let request = api::ConfigureRequest {
                request: request.clone(),
                reason: None,
                command: Some(command),
            };
            self.administration(1, ADMIN).configure(request).await
        });
        assert!(matches!(reply.await, Reply::Revised { .. }));
        // Tests may read the result from any node.
        self.cluster.assert_converged().await;
    }

    /// Submits a command to a node over the command stream, for commands that have no unary gRPC
    /// method.
    pub async fn submit(&self, number: u64, who: &str, command: impl Into<Command>) -> Reply {
        self.cluster.reply(number, who, command).await
    }

    /// Logs an agent in at a node and makes them ready. Returns the session epoch.
    pub async fn log_in(&self, number: u64, who: &str) -> u64 {
        self.cluster.wait_serving(number).await;
        let agent = AgentId::new(who).unwrap();
        let log_in = AgentCommand::LogIn { agent: agent.clone(), node: NodeId(number) };
        let Reply::LoggedIn { epoch, .. } = self.submit(number, who, log_in).await else {
            panic!()
        };
        self.submit(number, who, AgentCommand::Ready { agent, epoch }).await;
        epoch.0
    }

    pub async fn enqueue(&self, id: &str, queue: &str) -> Reply {
        let enqueue = call(id, queue);
        retry_until_committed(async || self.contacts(2, "edge").enqueue(enqueue.clone()).await)
            .await
    }

    pub async fn hang_up(&self, id: &str) {
        let contact = id.to_owned();
        retry_until_committed(async || {
            let hang_up = contact_command::HangUp { contact: contact.clone() };
            self.contacts(2, "edge").hang_up(hang_up).await
        })
        .await;
    }

    /// Reads a contact's current state linearizably.
    pub async fn contact(&self, id: &str) -> api::GetContactResponse {
        let contact = id.to_owned();
        let request = api::GetContactRequest { linearizable: true, contact };
        with_retry(async || self.reads(1, "vera").get_contact(request.clone()).await).await
    }

    /// Waits until a contact is offered and returns the offer token. Offers may be delayed while a
    /// site is briefly suspect.
    pub async fn wait_offer_token(&self, id: &str) -> u64 {
        let offered = async || Some(self.contact(id).await.live.unwrap().with?.token);
        wait_for("it is offered", offered).await
    }

    /// Has an agent accept the offered call and be connected.
    pub async fn accept_and_connect(&self, who: &str, id: &str) {
        let token = self.wait_offer_token(id).await;
        let (contact, offer) = (ContactId::new(id).unwrap(), OfferToken(token));
        self.submit(1, who, WorkCommand::Accept { contact, token: offer }).await;
        let bridged = contact_command::Bridged { contact: id.to_owned(), token };
        retry_until_committed(async || self.contacts(1, "edge").bridged(bridged.clone()).await)
            .await;
    }
}

pub fn stored_command(command: impl Into<Command>) -> submission::Command {
    let encoded = encode_submission(&submission("any", command));
    stored::Submission::decode(&*encoded).unwrap().command.unwrap()
}

pub fn put_queue(id: &str) -> ConfigCommand {
    let config = QueueConfig::new(QueueId::new(id).unwrap(), label(id));
    ConfigCommand::PutQueue { config, expected: None }
}

pub fn put_agent(id: &str, name: &str, site: &str, queues: &[&str]) -> ConfigCommand {
    let queue =
        |id: &&str| Assignment { queue: QueueId::new(id).unwrap(), grade: Grade::new(1).unwrap() };
    let config = AgentConfig {
        id: AgentId::new(id).unwrap(),
        name: label(name),
        home_site: SiteId::new(site).unwrap(),
        skills: Vec::new(),
        queues: queues.iter().map(queue).collect(),
        capacity: Capacity::default(),
    };
    ConfigCommand::PutAgent { config, expected: None }
}

pub fn call(id: &str, queue: &str) -> stored::Enqueue {
    let enqueue = Enqueue::new(
        ContactId::new("placeholder").unwrap(),
        QueueId::new(queue).unwrap(),
        Kind::Voice,
    );
    let submission::Command::Contact(command) = stored_command(ContactCommand::Enqueue(enqueue))
    else {
        panic!()
    };
    let Some(contact_command::Command::Enqueue(enqueue)) = command.command else { panic!() };
    stored::Enqueue { contact: id.to_owned(), ..enqueue }
}

/// Retries a request while the node is unavailable.
pub async fn with_retry<T>(mut attempt: impl AsyncFnMut() -> Result<Response<T>, Status>) -> T {
    wait_for("the node can tell", async || match attempt().await {
        Ok(response) => Some(response.into_inner()),
        Err(status) if status.code() == Code::Unavailable => None,
        Err(status) => panic!("{status:?}"),
    })
    .await
}

/// Retries a command until it is committed. Its request id makes this idempotent.
pub async fn retry_until_committed(
    mut attempt: impl AsyncFnMut() -> Result<Response<api::Answer>, Status>,
) -> Reply {
    wait_for("carried out", async || match attempt().await.unwrap().into_inner().answer.unwrap() {
        Outcome::Committed(committed) => {
            assert!(committed.index > 0);
            Some(reply_from_stored(committed.reply.unwrap()).unwrap())
        }
        Outcome::Refused(refused) => panic!("{refused:?}"),
        // There is no leader yet.
        Outcome::Unavailable(_) | Outcome::Unknown(_) => None,
    })
    .await
}

/// Returns the index, code and message of a rejected command.
pub async fn refused(
    call: impl Future<Output = Result<Response<api::Answer>, Status>>,
) -> (u64, String, String) {
    match call.await.unwrap().into_inner().answer.unwrap() {
        Outcome::Refused(api::answer::Refused { index, code, message, .. }) => {
            (index, code, message)
        }
        answer => panic!("{answer:?}"),
    }
}

pub async fn denied<T: std::fmt::Debug>(
    call: impl Future<Output = Result<Response<T>, Status>>,
) -> String {
    let status = call.await.unwrap_err();
    assert_eq!(status.code(), Code::PermissionDenied, "{status:?}");
    status.message().to_owned()
}

pub async fn invalid<T: std::fmt::Debug>(
    call: impl Future<Output = Result<Response<T>, Status>>,
) -> String {
    let status = call.await.unwrap_err();
    assert_eq!(status.code(), Code::InvalidArgument, "{status:?}");
    status.message().to_owned()
}

/// Builds an agent's request with its session header.
pub fn in_session<M>(session: u64, message: M) -> Request<M> {
    let mut request = Request::new(message);
    request.metadata_mut().insert(SESSION_METADATA_KEY, session.to_string().parse().unwrap());
    request
}
