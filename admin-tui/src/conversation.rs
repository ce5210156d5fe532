//! One command's connection to a cluster.

use std::future::Future;
use std::time::Duration;

use acd::ids::PrincipalId;
use client::{Client, Identity, Question, is_current};
use language::tr;
use proto::api::v1 as api;
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinHandle;
use tokio::time::timeout;

use crate::access::{Access, addresses};
use crate::failure::{ErrorCode, Failure};
use crate::options::{OnIsland, Options};

/// The time that the names of the nodes may take longer than the command.
const NAMED_WITHIN: Duration = Duration::from_millis(300);

/// A connection to the cluster that the options name, for programs with one request at a time.
///
/// A separate thread keeps the connections alive while a person thinks.
pub(crate) struct Conversation {
    runtime: Runtime,
    client: Client,
    identity: Identity,
    endpoints: Vec<String>,
    /// Whether the options name the nodes to ask.
    are_named: bool,
    /// Learns the nodes of the cluster beside the command, for a later one that finds its city lost. None: they are known,
    /// or the operator has named those to ask.
    learning: Option<JoinHandle<Option<api::ClusterStatus>>>,
}

impl Conversation {
    /// Prepares the connection. No node is asked yet.
    pub(crate) fn open(options: &Options) -> Result<Self, Failure> {
        let (identity, Access { endpoints, .. }) = options.who()?;
        let (identity, endpoints) = match &options.island {
            Some(OnIsland { endpoint, epoch }) => {
                (identity.on_island(*epoch), vec![endpoint.clone()])
            }
            None => (identity, endpoints),
        };
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build().map_err(
            |error| {
                Failure::new(
                    ErrorCode::System,
                    tr!("the program cannot start"),
                    tr!("the system gives it no thread: {error}", error),
                    tr!("check the limits of your user (`ulimit -a`)"),
                )
            },
        )?;
        let client = {
            let _inside = runtime.enter();
            let open = if options.island.is_some() { Client::only_at } else { Client::new };
            open(&identity, &endpoints, options.timeout)?.under(options.elevation)
        };
        let are_named = !endpoints.is_empty();
        let learns = !are_named && options.visit.is_none() && !options.knows_nodes;
        let learning = learns.then(|| runtime.spawn(name_nodes(client.clone())));
        let endpoints = if are_named { endpoints } else { identity.endpoints.clone() };
        Ok(Self { runtime, client, identity, endpoints, are_named, learning })
    }

    pub(crate) fn principal(&self) -> &PrincipalId {
        &self.identity.principal
    }

    pub(crate) fn identity(&self) -> &Identity {
        &self.identity
    }

    /// The addresses of nodes that the options name.
    pub(crate) fn endpoints(&self) -> &[String] {
        &self.endpoints
    }

    /// The addresses of nodes for an identity that is made here: those that the options name, or all of the cluster. The
    /// operator's own may name one node only, and whoever gets the new one would lose the cluster with that.
    pub(crate) fn nodes_for_others(&self) -> Vec<String> {
        if self.are_named {
            return self.endpoints.clone();
        }
        if let Some(cluster) = self.runtime.block_on(name_nodes(self.client.clone())) {
            self.identity.remember(&addresses(&cluster));
        }
        self.identity.nodes()
    }

    /// Asks a question, and waits for the answer.
    pub(crate) fn read<Q: Question>(&self, question: Q) -> Result<Q::Answer, Failure> {
        Ok(self.runtime.block_on(self.client.ask(question))?)
    }

    /// Sends a request, and waits for the result.
    pub(crate) fn ask<T, E, F>(&self, ask: impl FnOnce(Client) -> F) -> Result<T, Failure>
    where
        F: Future<Output = Result<T, E>>,
        Failure: From<E>,
    {
        Ok(self.runtime.block_on(async { ask(self.client.clone()).await })?)
    }
}

impl Drop for Conversation {
    fn drop(&mut self) {
        let Some(learning) = self.learning.take() else { return };
        let named = self.runtime.block_on(async { timeout(NAMED_WITHIN, learning).await });
        if let Ok(Ok(Some(cluster))) = named {
            self.identity.remember(&addresses(&cluster));
        }
    }
}

/// The nodes of the cluster. None: no node knows the present ones.
async fn name_nodes(client: Client) -> Option<api::ClusterStatus> {
    let ask = api::GetClusterRequest { linearizable: false };
    client.ask(ask).await.ok().filter(is_current)?.cluster
}
