//! The drill fence as it applies to the connections to one peer.

use std::pin::pin;

use futures::future::{BoxFuture, select};

use super::fence::Fence;

/// Blocks the connections to a peer while a drill isolates this node, or severs the link to the
/// peer's site.
#[derive(Clone)]
pub struct PeerFence {
    fence: Fence,
    peer_site: String,
}

impl PeerFence {
    pub fn new(fence: Fence, peer_site: String) -> Self {
        Self { fence, peer_site }
    }

    /// Returns why the peer must not be contacted, or `None` if it may be.
    pub fn error(&self) -> Option<String> {
        let isolation = self.fence.active().map(|active| active.to_string());
        isolation.or_else(|| Some(self.fence.link_error(&self.peer_site)?.message))
    }

    /// Returns a future that completes when a drill starts to block the peer.
    pub fn raised(&self) -> BoxFuture<'static, ()> {
        let (isolated, Self { fence, peer_site }) = (self.fence.raised(), self.clone());
        let severed = async move {
            loop {
                let mut changed = pin!(fence.changed());
                changed.as_mut().enable();
                if fence.link_error(&peer_site).is_some() {
                    return;
                }
                changed.await;
            }
        };
        Box::pin(async move { drop(select(isolated, pin!(severed)).await) })
    }
}
