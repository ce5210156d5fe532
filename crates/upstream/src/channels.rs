//! The cluster's channels and the gateways' public addresses, as a gateway last read them.

use std::sync::Arc;

use futures::future::BoxFuture;
use proto::api::v1::{ChannelStatus, GatewayAddresses};
use proto::error_text::ErrorText;
use proto::stored::v1::ChannelConfig;
use tokio::sync::watch;

/// What every site serves, and where.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ChannelListing {
    pub channels: Arc<[ChannelStatus]>,
    pub gateways: Vec<GatewayAddresses>,
}

impl ChannelListing {
    pub fn configs(&self) -> impl Iterator<Item = &ChannelConfig> {
        self.channels.iter().filter_map(|channel| channel.config.as_ref())
    }
}

/// The latest [`ChannelListing`] of one gateway process, and the process's own addresses. Clones
/// share them.
#[derive(Clone, Debug, Default)]
pub struct ChannelDirectory {
    listing: watch::Sender<Option<Arc<ChannelListing>>>,
    own: watch::Sender<GatewayAddresses>,
}

impl ChannelDirectory {
    /// Returns the listing, or `None` until a node has responded.
    pub fn current(&self) -> Option<Arc<ChannelListing>> {
        self.listing.borrow().clone()
    }

    /// Returns the origins that this process announces, which change with its certificate.
    pub fn own(&self) -> GatewayAddresses {
        self.own.borrow().clone()
    }

    /// Replaces this process's origins, and notifies the subscribers of a change.
    pub fn publish_own(&self, addresses: GatewayAddresses) {
        if self.own.send_replace(addresses.clone()) != addresses {
            self.listing.send_modify(|_| {});
        }
    }

    pub fn subscribe(&self) -> watch::Receiver<Option<Arc<ChannelListing>>> {
        self.listing.subscribe()
    }

    /// Replaces the listing, and notifies the subscribers.
    pub fn publish(&self, listing: ChannelListing) {
        self.listing.send_replace(Some(Arc::new(listing)));
    }
}

impl PartialEq for ChannelDirectory {
    fn eq(&self, other: &Self) -> bool {
        self.current() == other.current()
    }
}

impl Eq for ChannelDirectory {}

/// Tests the connection of a mailbox or bot. The caller is responsible for authorisation.
pub trait InboxTester: Send + Sync {
    /// Logs in with the stored secret. Returns the address to which customers write, or an error
    /// without secrets.
    fn test<'a>(&'a self, channel: &'a ChannelStatus) -> BoxFuture<'a, Result<String, ErrorText>>;
}
