//! The nodes that the console connects to: those in its identity, plus those discovered from
//! snapshots. At a partitioned site, the console uses the site's island instead.

use std::slice;
use std::sync::Arc;
use std::time::Duration;

use api::island_status::State;
use cli::Options;
use cli::connection::{QUERY_TIMEOUT, addresses};
use cli::options::IslandConnection;
use client::{Client, Identity, is_current};
use i18n::tr;
use proto::api::v1 as api;
use tokio::sync::{Notify, mpsc, watch};
use tonic::transport::Channel;

use crate::state::message::Message;

/// The timeout of a lightweight query to a site in island mode.
const READ_TIMEOUT: Duration = Duration::from_secs(10);

/// The known nodes, and the clients that the session shares for lightweight queries.
pub(crate) struct Nodes {
    /// The client for the cluster's members.
    members: watch::Sender<Client>,
    /// The client for the cluster or island on screen.
    shown: watch::Sender<Client>,
    /// The island on screen, or `None` for the cluster.
    island: watch::Sender<Option<IslandConnection>>,
    /// Notified when the operator switches between the cluster and an island.
    pub(crate) island_toggle: Arc<Notify>,
    identity: Identity,
    /// Whether the operator logged in over SSH.
    pub(super) via_ssh: bool,
    /// Whether to discover nodes from snapshots. Otherwise only the operator's endpoints are used.
    discovery_enabled: bool,
}

impl Nodes {
    /// Creates the node set from the session's `options`.
    pub(crate) fn new(client: Client, identity: Identity, options: &Options) -> Self {
        Self {
            members: watch::Sender::new(client.clone()),
            shown: watch::Sender::new(client),
            island: watch::Sender::new(None),
            island_toggle: Arc::default(),
            identity,
            via_ssh: options.visit.is_some(),
            discovery_enabled: options.endpoints.is_empty() || options.visit.is_some(),
        }
    }

    /// Subscribes to the client for the cluster or island on screen, which is replaced when the
    /// nodes change.
    pub(crate) fn client(&self) -> watch::Receiver<Client> {
        self.shown.subscribe()
    }

    /// Subscribes to the client for the cluster's members.
    pub(crate) fn members(&self) -> watch::Receiver<Client> {
        self.members.subscribe()
    }

    /// Subscribes to the island on screen, which is `None` for the cluster.
    pub(crate) fn island(&self) -> watch::Receiver<Option<IslandConnection>> {
        self.island.subscribe()
    }

    /// Returns the endpoint and channel of each member, in order of preference.
    pub(crate) fn all(&self) -> Vec<(String, Channel)> {
        let client = self.members.borrow();
        client.nodes().map(|(endpoint, channel)| (endpoint.to_owned(), channel.clone())).collect()
    }

    /// Updates the nodes from a snapshot and returns whether they changed. An island's snapshots
    /// are ignored, since they list only the island.
    pub(super) fn discover(&self, snapshot: &api::FollowResponse) -> bool {
        let cluster = snapshot.cluster.as_ref().filter(|_| is_current(snapshot));
        let Some(cluster) =
            cluster.filter(|_| self.discovery_enabled && self.island.borrow().is_none())
        else {
            return false;
        };
        if !self.identity.remember(&addresses(cluster)) {
            return false;
        }
        let client = self.members.borrow().with_known(&self.identity);
        // Cannot fail: the endpoints are well formed, and the identity has already been used.
        if let Ok(client) = client {
            self.members.send_replace(client.clone());
            self.shown.send_replace(client);
        }
        true
    }

    /// Switches to an island if one is serving, and returns its node.
    pub(super) async fn find_island(&self) -> Option<(String, Channel)> {
        let members = self.members.borrow().clone();
        let answers = members.islands(QUERY_TIMEOUT).await;
        let island = answers.into_iter().find_map(|(endpoint, told)| {
            let status = told.island.filter(|status| status.state() == State::Serves)?;
            Some(IslandConnection { endpoint, epoch: status.island?.epoch })
        })?;
        let identity = self.identity.on_island(island.epoch);
        let client =
            Client::only_at(&identity, slice::from_ref(&island.endpoint), READ_TIMEOUT).ok()?;
        let (endpoint, channel) = client.nodes().next()?;
        let node = (endpoint.to_owned(), channel.clone());
        self.shown.send_replace(client);
        self.island.send_replace(Some(island));
        Some(node)
    }

    /// Waits until the operator selects an island that is serving, switches to it and returns its
    /// node. Reports a failed attempt to the session.
    pub(super) async fn wait_for_selected_island(
        &self,
        session: &mpsc::Sender<Message>,
    ) -> (String, Channel) {
        loop {
            self.island_toggle.notified().await;
            if let Some(island) = self.find_island().await {
                return island;
            }
            // This fails only once the console has closed.
            _ = session.send(Message::Notice(tr!("console-island-unreachable").into())).await;
        }
    }

    /// Switches back to the cluster.
    pub(super) fn leave_island(&self) {
        let members = self.members.borrow().clone();
        self.shown.send_replace(members);
        self.island.send_replace(None);
    }
}
