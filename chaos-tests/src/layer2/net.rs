//! Loopback addresses of all hosts, and the links between them.
//!
//! ```text
//! 127.a.b.N         node N: its listen and source address
//! 127.a.b.(50+N)    node N's proxy address, which all other hosts use
//! 127.a.b.(100+C)   source address of the clients at site C
//! ```
//!
//! `a.b` is derived from the process ID, so that concurrent runs do not collide.

use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use crate::proxy::{Proxy, Wire};

pub const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
/// Site index of each node, starting with node 1. With two, two and one nodes per site, no site
/// holds a quorum and any one site may be lost.
pub const NODES: [usize; 5] = [0, 1, 2, 0, 1];
/// TCP port on which the nodes and their proxies listen.
const PORT: u16 = 7400;

pub fn nodes() -> std::ops::RangeInclusive<u64> {
    1..=NODES.len() as u64
}

pub fn site_of(node: u64) -> usize {
    NODES[node as usize - 1]
}

pub fn nodes_of(site: usize) -> Vec<u64> {
    nodes().filter(|node| site_of(*node) == site).collect()
}

fn host(last: u64) -> IpAddr {
    let [_, _, high, low] = std::process::id().to_be_bytes();
    // Use 127.96 to 127.127. Other tests use lower addresses.
    IpAddr::V4(Ipv4Addr::new(127, 96 | high & 31, low, last as u8))
}

/// Returns a node's listen address.
pub fn listen_address(node: u64) -> SocketAddr {
    SocketAddr::new(host(node), PORT)
}

/// Returns the address of a node's fault-injecting proxy, through which all other hosts connect to
/// the node.
pub fn proxy_address(node: u64) -> SocketAddr {
    SocketAddr::new(host(50 + node), PORT)
}

/// Returns the source address of a site's clients.
pub fn client_address(site: usize) -> IpAddr {
    host(100 + site as u64)
}

fn hosts_of(site: usize) -> Vec<IpAddr> {
    let mut hosts: Vec<_> =
        nodes_of(site).into_iter().map(|node| listen_address(node).ip()).collect();
    hosts.push(client_address(site));
    hosts
}

/// The network links between the sites, emulated by a proxy that can delay or drop traffic.
pub struct Net {
    proxy: Proxy,
}

impl Net {
    /// Opens all links, with the given round-trip time between any two sites.
    ///
    /// # Errors
    ///
    /// Returns an error if an address is in use or the machine has only one loopback address.
    pub async fn open_links(round_trip: Duration) -> io::Result<Self> {
        let mut proxy = Proxy::new();
        for node in nodes() {
            proxy.forward(proxy_address(node), listen_address(node)).await?;
        }
        let net = Self { proxy };
        for site in 0..SITES.len() {
            net.for_each_link(site, |from, to| {
                net.proxy.set_delay(from, to, round_trip / 2);
                net.proxy.set_delay(to, from, round_trip / 2);
            });
        }
        Ok(net)
    }

    /// Calls `visit` for every pair of a host at `site` and a host at another site.
    fn for_each_link(&self, site: usize, mut visit: impl FnMut(IpAddr, IpAddr)) {
        for inside in hosts_of(site) {
            for other in (0..SITES.len()).filter(|other| *other != site) {
                for outside in hosts_of(other) {
                    visit(inside, outside);
                }
            }
        }
    }

    /// Drops a site's outbound traffic.
    pub fn drop_outbound(&self, site: usize) {
        self.for_each_link(site, |inside, outside| {
            self.proxy.set_wire(inside, outside, Wire::BlackHole);
        });
    }

    /// Drops a site's inbound traffic.
    pub fn drop_inbound(&self, site: usize) {
        self.for_each_link(site, |inside, outside| {
            self.proxy.set_wire(outside, inside, Wire::BlackHole);
        });
    }

    /// Partitions a site in both directions.
    pub fn partition(&self, site: usize) {
        self.drop_outbound(site);
        self.drop_inbound(site);
    }

    /// Restores all links.
    pub fn heal(&self) {
        self.proxy.heal();
    }
}
