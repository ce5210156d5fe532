//! Opens an event watch on the first node that can serve it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use client::watch::{Watch, WatchError};
use client::{Bearer, Client, ClientError};
use proto::api::v1 as api;
use proto::api::v1::watch_request::Kind;
use tokio::time::{Instant, timeout};
use tonic::transport::Channel;

use super::nodes::Nodes;

/// Per-node timeout for opening a subscription to the cluster's events.
const NODE_TIMEOUT: Duration = Duration::from_secs(3);

/// The parameters for subscribing to the cluster's events: the nodes to try, the credentials and
/// the event kinds.
pub(crate) struct WatchSource {
    pub nodes: Arc<Nodes>,
    /// The API key or session used to subscribe to the cluster's events. If `None`, the gateway's
    /// own identity is used.
    pub owner: Option<Bearer>,
    pub kinds: Vec<Kind>,
}

/// The result of one attempt to subscribe to the cluster's events. An attempt tries each node once.
pub(crate) enum WatchAttempt {
    Established(Box<Watch>),
    /// The requested events have expired on every node. Holds the earliest log position from which
    /// a subscription can still resume, if a node reported one.
    Expired(Option<api::Token>),
    /// No node can accept the event subscription at the moment, for example during a leader
    /// election.
    Unavailable,
}

impl WatchSource {
    /// Subscribes to the cluster's events after the log position `after`, trying each node once.
    ///
    /// # Errors
    ///
    /// Fails if the caller is not authorised to read events.
    pub async fn try_watch(&self, after: Option<api::Token>) -> Result<WatchAttempt, ClientError> {
        let mut retained: Option<Vec<api::Token>> = None;
        let mut unresponsive = BTreeSet::new();
        let client = self.nodes.events();
        for (address, channel) in client.nodes_to_ask() {
            let requested_at = Instant::now();
            let started = timeout(NODE_TIMEOUT, self.request_watch(channel.clone(), after)).await;
            Client::note_call(address, requested_at.elapsed(), matches!(started, Ok(Ok(_))));
            match started {
                Ok(Ok(Ok(watch))) => return Ok(WatchAttempt::Established(Box::new(watch))),
                Ok(Ok(Err((WatchError::Compacted, first)))) => {
                    retained.get_or_insert_default().push(first);
                }
                Ok(Err(
                    error @ (ClientError::KeyNotGood { .. } | ClientError::NotPermitted { .. }),
                )) => return Err(error),
                Ok(Ok(Err((WatchError::Elsewhere(_), _))) | Err(_)) | Err(_) => {
                    unresponsive.insert(address.to_owned());
                }
            }
        }
        let Some(retained) = retained else { return Ok(WatchAttempt::Unavailable) };
        // An unresponsive node may still have the events, since a new node retains fewer than the
        // others.
        if !self.nodes.are_down(&unresponsive).await {
            return Ok(WatchAttempt::Unavailable);
        }
        // Older nodes only echo the token.
        let retained = retained.into_iter().filter(|first| Some(*first) != after);
        // A node may be left over from before a recovery or restore, and its log is irrelevant to
        // the current epoch.
        let is_old = |first: &api::Token| after.is_some_and(|after| after.epoch == first.epoch);
        Ok(WatchAttempt::Expired(retained.min_by_key(|first| (is_old(first), first.index))))
    }

    async fn request_watch(
        &self,
        channel: Channel,
        after: Option<api::Token>,
    ) -> Result<Result<Watch, (WatchError, api::Token)>, ClientError> {
        let opened = match &self.owner {
            Some(owner) => Watch::open_for(owner.clone(), channel, after, &self.kinds).await,
            None => Watch::open(channel, after, &self.kinds).await,
        };
        let mut watch = opened?;
        Ok(match watch.started().await {
            Ok(()) => Ok(watch),
            Err(why) => Err((why, watch.token())),
        })
    }
}
