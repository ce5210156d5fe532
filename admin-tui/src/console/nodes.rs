//! The nodes that a console asks: those that its identity names, and the others as boards name them. In a city that is cut off
//! that is its island, which serves there meanwhile.

use std::slice;
use std::time::Duration;

use api::island_status::State;
use client::{Client, Identity, is_current};
use proto::api::v1 as api;
use tokio::sync::watch;
use tonic::transport::Channel;

use crate::access::addresses;
use crate::cli::ANSWER_WITHIN;
use crate::options::{OnIsland, Options};

/// Time limit for a small read from an island.
const READ_WITHIN: Duration = Duration::from_secs(10);

/// The nodes, and the clients that all of the session uses for small reads.
pub(super) struct Nodes {
    /// Asks the members of the cluster.
    members: watch::Sender<Client>,
    /// Asks those whose boards are on the screen.
    shown: watch::Sender<Client>,
    /// The island that is on the screen. None: the cluster is.
    island: watch::Sender<Option<OnIsland>>,
    identity: Identity,
    /// Whether the operator came in by SSH.
    pub(super) is_by_ssh: bool,
    /// Whether boards name further nodes. Otherwise only those are asked that the operator has named.
    learns: bool,
}

impl Nodes {
    /// `options`: those of the session.
    pub(super) fn new(client: Client, identity: Identity, options: &Options) -> Self {
        Self {
            members: watch::Sender::new(client.clone()),
            shown: watch::Sender::new(client),
            island: watch::Sender::new(None),
            identity,
            is_by_ssh: options.visit.is_some(),
            learns: options.endpoints.is_empty() || options.visit.is_some(),
        }
    }

    /// The client for what is on the screen. It changes when there are other nodes.
    pub(super) fn client(&self) -> watch::Receiver<Client> {
        self.shown.subscribe()
    }

    /// The client for the members of the cluster.
    pub(super) fn members(&self) -> watch::Receiver<Client> {
        self.members.subscribe()
    }

    /// The island that is on the screen. None: the cluster is.
    pub(super) fn island(&self) -> watch::Receiver<Option<OnIsland>> {
        self.island.subscribe()
    }

    /// All members by their endpoints, in the order in which they are asked.
    pub(super) fn all(&self) -> Vec<(String, Channel)> {
        let client = self.members.borrow();
        client.nodes().map(|(endpoint, channel)| (endpoint.to_owned(), channel.clone())).collect()
    }

    /// Takes the nodes from a board. Returns whether they are others than before. An island names only itself.
    pub(super) fn learn(&self, board: &api::FollowResponse) -> bool {
        let cluster = board.cluster.as_ref().filter(|_| is_current(board));
        let Some(cluster) = cluster.filter(|_| self.learns && self.island.borrow().is_none())
        else {
            return false;
        };
        if !self.identity.remember(&addresses(cluster)) {
            return false;
        }
        let client = self.members.borrow().with_known(&self.identity);
        // It cannot fail: the endpoints are well formed, and the identity was used before.
        if let Ok(client) = client {
            self.members.send_replace(client.clone());
            self.shown.send_replace(client);
        }
        true
    }

    /// Goes over to an island, if one serves. Returns its node.
    pub(super) async fn find_island(&self) -> Option<(String, Channel)> {
        let members = self.members.borrow().clone();
        let answers = members.islands(ANSWER_WITHIN).await;
        let island = answers.into_iter().find_map(|(endpoint, told)| {
            let status = told.island.filter(|status| status.state() == State::Serves)?;
            Some(OnIsland { endpoint, epoch: status.island?.epoch })
        })?;
        let identity = self.identity.on_island(island.epoch);
        let client =
            Client::only_at(&identity, slice::from_ref(&island.endpoint), READ_WITHIN).ok()?;
        let (endpoint, channel) = client.nodes().next()?;
        let node = (endpoint.to_owned(), channel.clone());
        self.shown.send_replace(client);
        self.island.send_replace(Some(island));
        Some(node)
    }

    /// Goes back to the cluster.
    pub(super) fn leave_island(&self) {
        let members = self.members.borrow().clone();
        self.shown.send_replace(members);
        self.island.send_replace(None);
    }
}
