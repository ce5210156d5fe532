//! The nodes reachable by a site's clients: normally all, but during a partition only the site's
//! own, and then its island.

use std::future::pending;

use client::Endpoint;
use tokio::sync::watch;

/// A partitioned site.
#[derive(Clone, Debug)]
pub struct Partition {
    pub site: String,
    /// The island's endpoints. `None` until island mode begins.
    pub island: Option<Vec<Endpoint>>,
}

/// Tracks which nodes a client can reach.
pub struct Reachability {
    /// The client's site.
    site: String,
    /// All nodes in order of preference.
    nodes: Vec<Endpoint>,
    updates: watch::Receiver<Option<Partition>>,
    /// The partition that the client has switched to, if any.
    current: Option<Partition>,
}

impl Reachability {
    /// Creates a tracker for a client at `site`, which reaches all `nodes` until that site is
    /// partitioned.
    pub fn new(
        site: &str,
        nodes: Vec<Endpoint>,
        updates: watch::Receiver<Option<Partition>>,
    ) -> Self {
        Self { site: site.to_owned(), nodes, updates, current: None }
    }

    /// Returns the reachable nodes.
    pub fn nodes(&self) -> Vec<Endpoint> {
        match &self.current {
            None => self.nodes.clone(),
            Some(Partition { island: Some(island), .. }) => island.clone(),
            Some(Partition { site, island: None }) => {
                self.nodes.iter().filter(|node| node.site == *site).cloned().collect()
            }
        }
    }

    /// Waits until the client should switch nodes. Cancel safe.
    pub async fn changed(&mut self) {
        loop {
            if self.updates.changed().await.is_err() {
                return pending().await;
            }
            if self.current.is_some() || self.latest().is_some() {
                return;
            }
        }
    }

    /// Switches to the currently reachable nodes and returns them.
    pub fn switch_nodes(&mut self) -> Vec<Endpoint> {
        self.current = self.latest();
        self.nodes()
    }

    fn latest(&self) -> Option<Partition> {
        self.updates.borrow().clone().filter(|partition| partition.site == self.site)
    }

    /// Returns whether the client can reach only its own site.
    pub fn is_partitioned(&self) -> bool {
        self.current.is_some()
    }

    /// Returns whether the client has switched to an island.
    pub fn is_island(&self) -> bool {
        self.current.as_ref().is_some_and(|partition| partition.island.is_some())
    }

    /// Returns the log index `index` unchanged, or 0 if it belongs to an island's log, which the
    /// demo's checks ignore.
    pub fn cluster_index(&self, index: u64) -> u64 {
        if self.is_island() { 0 } else { index }
    }

    /// Returns whether this site and `other` are on the same side of any partition, and so share
    /// agents.
    pub fn is_same_side(&self, other: &str) -> bool {
        let partition = self.updates.borrow();
        let is_out =
            |site: &str| partition.as_ref().is_some_and(|partition| partition.site == site);
        is_out(&self.site) == is_out(other)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::time::timeout;
    use tonic::transport;

    use super::*;

    fn node(site: &str, address: &str) -> Endpoint {
        // The channel is lazy and never used.
        let channel = transport::Endpoint::from_static("http://localhost").connect_lazy();
        Endpoint { site: site.to_owned(), address: address.to_owned(), channel }
    }

    fn addresses(nodes: Vec<Endpoint>) -> Vec<String> {
        nodes.into_iter().map(|node| node.address).collect()
    }

    #[tokio::test(start_paused = true)]
    async fn partitioned_clients_reach_local_nodes_then_island_then_all() {
        let (line, news) = watch::channel(None);
        let all = vec![node("lviv", "3"), node("lviv", "4"), node("kyiv", "1")];
        let mut lviv = Reachability::new("lviv", all.clone(), news.clone());
        let mut kyiv = Reachability::new("kyiv", all, news);
        assert!(kyiv.is_same_side("lviv") && !lviv.is_island());

        let partition = |island| Some(Partition { site: "lviv".to_owned(), island });
        let island = vec![node("lviv", "alone")];
        for (now, reached, index) in [
            (partition(None), &["3", "4"][..], 7),
            (partition(Some(island)), &["alone"], 0),
            (None, &["3", "4", "1"], 7),
        ] {
            let is_cut_off = now.is_some();
            line.send_replace(now);
            lviv.changed().await;
            assert_eq!(addresses(lviv.switch_nodes()), reached);
            assert_eq!(lviv.cluster_index(7), index);
            assert_eq!(kyiv.is_same_side("lviv"), !is_cut_off);
            assert!(kyiv.is_same_side("dnipro"));
            let is_calm = timeout(Duration::from_secs(1), kyiv.changed()).await.is_err();
            assert!(is_calm, "the other sites are unaffected");
        }
    }
}
