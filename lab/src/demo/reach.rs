//! The nodes reachable by a site's clients: normally all, but during a partition only the site's
//! own, and then its island.

use std::future::pending;

use client::Endpoint;
use tokio::sync::watch;

/// A partitioned site.
#[derive(Clone, Debug)]
pub struct CutOff {
    pub city: String,
    /// The island's endpoints. `None` until island mode begins.
    pub island: Option<Vec<Endpoint>>,
}

/// Tracks which nodes a client can reach.
pub struct Reachability {
    /// The client's site.
    city: String,
    /// All nodes in order of preference.
    nodes: Vec<Endpoint>,
    news: watch::Receiver<Option<CutOff>>,
    /// The partition that the client has switched to, if any.
    now: Option<CutOff>,
}

impl Reachability {
    /// Creates a tracker that reaches all `nodes` until `city` is partitioned.
    pub fn new(city: &str, nodes: Vec<Endpoint>, news: watch::Receiver<Option<CutOff>>) -> Self {
        Self { city: city.to_owned(), nodes, news, now: None }
    }

    /// Returns the reachable nodes.
    pub fn nodes(&self) -> Vec<Endpoint> {
        match &self.now {
            None => self.nodes.clone(),
            Some(CutOff { island: Some(island), .. }) => island.clone(),
            Some(CutOff { city, island: None }) => {
                self.nodes.iter().filter(|node| node.site == *city).cloned().collect()
            }
        }
    }

    /// Waits until the client should switch nodes. Cancel safe.
    pub async fn changed(&mut self) {
        loop {
            if self.news.changed().await.is_err() {
                return pending().await;
            }
            if self.now.is_some() || self.latest().is_some() {
                return;
            }
        }
    }

    /// Switches to the currently reachable nodes and returns them.
    pub fn go_over(&mut self) -> Vec<Endpoint> {
        self.now = self.latest();
        self.nodes()
    }

    fn latest(&self) -> Option<CutOff> {
        self.news.borrow().clone().filter(|cut_off| cut_off.city == self.city)
    }

    /// Returns whether the client can reach only its own site.
    pub fn is_cut_off(&self) -> bool {
        self.now.is_some()
    }

    /// Returns whether the client has switched to an island.
    pub fn is_island(&self) -> bool {
        self.now.as_ref().is_some_and(|cut_off| cut_off.island.is_some())
    }

    /// Returns `index` for use in the demo's checks, or 0 if it belongs to an island's log.
    pub fn index(&self, index: u64) -> u64 {
        if self.is_island() { 0 } else { index }
    }

    /// Returns whether this site and `other` are on the same side of any partition, and so share
    /// agents.
    pub fn is_with(&self, other: &str) -> bool {
        let cut_off = self.news.borrow();
        let is_out = |city: &str| cut_off.as_ref().is_some_and(|cut_off| cut_off.city == city);
        is_out(&self.city) == is_out(other)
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
        assert!(kyiv.is_with("lviv") && !lviv.is_island());

        let cut_off = |island| Some(CutOff { city: "lviv".to_owned(), island });
        let island = vec![node("lviv", "alone")];
        for (now, reached, index) in [
            (cut_off(None), &["3", "4"][..], 7),
            (cut_off(Some(island)), &["alone"], 0),
            (None, &["3", "4", "1"], 7),
        ] {
            let is_cut_off = now.is_some();
            line.send_replace(now);
            lviv.changed().await;
            assert_eq!(addresses(lviv.go_over()), reached);
            assert_eq!(lviv.index(7), index);
            assert_eq!(kyiv.is_with("lviv"), !is_cut_off);
            assert!(kyiv.is_with("dnipro"));
            let is_calm = timeout(Duration::from_secs(1), kyiv.changed()).await.is_err();
            assert!(is_calm, "the other sites are unaffected");
        }
    }
}
