//! A command's connection to a cluster.

pub(crate) mod access;
pub(crate) mod contexts;
pub(crate) mod island;
pub(crate) mod local_site;
pub(crate) mod quorum;

use std::future::Future;
use std::pin::{Pin, pin};
use std::time::Duration;

use acd::ids::PrincipalId;
use acd::roles::owned_node;
use centre_file::reconcile::{Cluster, ReadError, RunningConfig};
use client::{Client, Identity, Question, is_current};
use i18n::tr;
use proto::api::v1 as api;
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinHandle;
use tokio::time::timeout;

use crate::failure::{ErrorCode, Failure};
use crate::options::{IslandConnection, Options};
use crate::output::missing_field_failure;
use crate::terminal::Terminal;

pub use self::access::{Access, addresses};
pub use self::island::QUERY_TIMEOUT;
pub use self::local_site::{
    SERVICE_NODE_DIRS, is_node_dir, local_identity, register_local_site, registered_node_dir,
};

/// How long the CLI waits for background node discovery after a command has finished.
const DISCOVERY_TIMEOUT: Duration = Duration::from_millis(300);

/// A blocking connection to the cluster named by the options, for one request at a time.
///
/// A background thread keeps the connections alive while waiting for user input.
pub struct ClusterConnection {
    runtime: Runtime,
    client: Client,
    identity: Identity,
    endpoints: Vec<String>,
    /// Whether the options specify endpoints explicitly.
    explicit_endpoints: bool,
    /// Background node discovery, so that a later command can fail over if its site is down. `None`
    /// if the nodes are already known or were given explicitly.
    discovery: Option<JoinHandle<Option<api::ClusterStatus>>>,
}

impl ClusterConnection {
    /// Prepares the connection without contacting any node.
    pub fn open(options: &Options) -> Result<Self, Failure> {
        let (identity, Access { endpoints, .. }) = options.load_identity()?;
        let (identity, endpoints) = match &options.island {
            Some(IslandConnection { endpoint, epoch }) => {
                (identity.on_island(*epoch), vec![endpoint.clone()])
            }
            None => (identity, endpoints),
        };
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build().map_err(
            |error| {
                Failure::new(
                    ErrorCode::System,
                    tr!("cli-start-failed"),
                    tr!("thread-spawn-failed-cause", error),
                    tr!("thread-spawn-failed-remedy"),
                )
            },
        )?;
        let client = {
            let _inside = runtime.enter();
            let open = if options.island.is_some() { Client::only_at } else { Client::new };
            open(&identity, &endpoints, options.timeout)?.with_elevation(options.elevation)
        };
        let explicit_endpoints = !endpoints.is_empty();
        let learns = !explicit_endpoints && options.visit.is_none() && !options.knows_nodes;
        let discovery = learns.then(|| runtime.spawn(discover_nodes(client.clone())));
        let endpoints = if explicit_endpoints { endpoints } else { identity.endpoints.clone() };
        Ok(Self { runtime, client, identity, endpoints, explicit_endpoints, discovery })
    }

    pub fn principal(&self) -> &PrincipalId {
        &self.identity.principal
    }

    pub fn identity(&self) -> &Identity {
        &self.identity
    }

    /// Returns the node addresses specified by the options.
    pub fn endpoints(&self) -> &[String] {
        &self.endpoints
    }

    /// Returns the node addresses to put in a newly issued identity: the explicit endpoints if
    /// given, otherwise the sites' DNS names and all nodes.
    ///
    /// The operator's own identity may list a single node, which would be a single point of failure
    /// for the new identity.
    pub(crate) fn identity_endpoints(&self) -> Vec<String> {
        if self.explicit_endpoints {
            return self.endpoints.clone();
        }
        let cluster = self.block_on(discover_nodes(self.client.clone())).unwrap_or_default();
        self.identity.remember(&addresses(&cluster));
        let api::ClusterStatus { mut endpoints, nodes, .. } = cluster;
        // A local owner's first endpoint works only on its machine.
        if owned_node(self.principal()).is_some() && !endpoints.is_empty() {
            return endpoints;
        }
        // Without names, the operator's endpoints come first: they are known to be reachable.
        if endpoints.iter().all(|endpoint| nodes.iter().any(|node| node.address == *endpoint)) {
            endpoints.clear();
        }
        let mut own = self.identity.nodes();
        own.retain(|endpoint| !endpoints.contains(endpoint));
        [endpoints, own].concat()
    }

    /// Runs a query and waits for the response.
    pub fn read<Q: Question>(&self, query: Q) -> Result<Q::Answer, Failure> {
        Ok(self.block_on(self.client.ask(query))?)
    }

    /// Fails unless the object that `query` names exists. Only warns if the caller's role does not
    /// permit the query.
    pub(crate) fn check_exists(
        &self,
        query: impl Question,
        terminal: &mut dyn Terminal,
    ) -> Result<(), Failure> {
        match self.read(query) {
            Err(failure) if failure.code == ErrorCode::NotPermitted => {
                terminal.say(tr!("client-id-not-checked"));
                Ok(())
            }
            result => result.map(drop),
        }
    }

    /// Reads the whole configuration.
    pub(crate) fn read_configuration(&self) -> Result<RunningConfig, Failure> {
        let cluster = Cluster::new(self.client.clone());
        self.block_on(RunningConfig::read(&cluster)).map_err(configuration_failure)
    }

    /// Sends a request and waits for the result.
    pub fn request<T, E, F>(&self, request: impl FnOnce(Client) -> F) -> Result<T, Failure>
    where
        F: Future<Output = Result<T, E>>,
        Failure: From<E>,
    {
        Ok(self.block_on(async { request(self.client.clone()).await })?)
    }

    /// Waits for a future. Its type is erased, so that tokio's scheduler is compiled once instead of
    /// for every request.
    fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        let mut output = None;
        self.runtime.block_on::<Pin<&mut dyn Future<Output = ()>>>(pin!(async {
            output = Some(future.await);
        }));
        output.expect("the future has completed")
    }
}

impl Drop for ClusterConnection {
    fn drop(&mut self) {
        let Some(learning) = self.discovery.take() else { return };
        let named = self.block_on(async { timeout(DISCOVERY_TIMEOUT, learning).await });
        if let Ok(Ok(Some(cluster))) = named {
            self.identity.remember(&addresses(&cluster));
        }
    }
}

pub(crate) fn configuration_failure(error: ReadError) -> Failure {
    match error {
        ReadError::Request(error) => Failure::from(error),
        ReadError::Malformed(what) => missing_field_failure(what),
    }
}

/// Fetches the cluster's nodes, or `None` if no node has a current view.
async fn discover_nodes(client: Client) -> Option<api::ClusterStatus> {
    let request = api::GetClusterRequest { linearizable: false };
    client.ask(request).await.ok().filter(is_current)?.cluster
}
