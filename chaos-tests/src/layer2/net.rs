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

pub const CITIES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
/// Site of each node, starting with node 1. With two, two and one nodes, no site holds a quorum and
/// any one site may be lost.
pub const NODES: [usize; 5] = [0, 1, 2, 0, 1];
/// Port of the nodes and their proxy addresses.
const PORT: u16 = 7400;

pub fn nodes() -> std::ops::RangeInclusive<u64> {
    1..=NODES.len() as u64
}

pub fn city_of(node: u64) -> usize {
    NODES[node as usize - 1]
}

pub fn nodes_of(city: usize) -> Vec<u64> {
    nodes().filter(|node| city_of(*node) == city).collect()
}

fn host(last: u64) -> IpAddr {
    let [_, _, high, low] = std::process::id().to_be_bytes();
    // Use 127.96 to 127.127. Other tests use lower addresses.
    IpAddr::V4(Ipv4Addr::new(127, 96 | high & 31, low, last as u8))
}

/// Returns a node's listen address.
pub fn node_at(node: u64) -> SocketAddr {
    SocketAddr::new(host(node), PORT)
}

/// Returns a node's proxy address, which all other hosts use.
pub fn front_of(node: u64) -> SocketAddr {
    SocketAddr::new(host(50 + node), PORT)
}

/// Returns the source address of a site's clients.
pub fn clients_of(city: usize) -> IpAddr {
    host(100 + city as u64)
}

fn hosts_of(city: usize) -> Vec<IpAddr> {
    let mut hosts: Vec<_> = nodes_of(city).into_iter().map(|node| node_at(node).ip()).collect();
    hosts.push(clients_of(city));
    hosts
}

/// The links between the sites.
pub struct Net {
    proxy: Proxy,
}

impl Net {
    /// Opens all links, with the given round-trip time between any two sites.
    ///
    /// # Errors
    ///
    /// Returns an error if an address is in use or the machine has only one loopback address.
    pub async fn lay(round_trip: Duration) -> io::Result<Self> {
        let mut proxy = Proxy::new();
        for node in nodes() {
            proxy.front(front_of(node), node_at(node)).await?;
        }
        let net = Self { proxy };
        for city in 0..CITIES.len() {
            net.each_wire(city, |from, to| {
                net.proxy.delay(from, to, round_trip / 2);
                net.proxy.delay(to, from, round_trip / 2);
            });
        }
        Ok(net)
    }

    /// Calls `each` for every pair of a host at `city` and a host at another site.
    fn each_wire(&self, city: usize, mut each: impl FnMut(IpAddr, IpAddr)) {
        for inside in hosts_of(city) {
            for other in (0..CITIES.len()).filter(|other| *other != city) {
                for outside in hosts_of(other) {
                    each(inside, outside);
                }
            }
        }
    }

    /// Drops a site's outbound traffic.
    pub fn mute(&self, city: usize) {
        self.each_wire(city, |inside, outside| {
            self.proxy.set(inside, outside, Wire::BlackHole);
        });
    }

    /// Drops a site's inbound traffic.
    pub fn deafen(&self, city: usize) {
        self.each_wire(city, |inside, outside| {
            self.proxy.set(outside, inside, Wire::BlackHole);
        });
    }

    /// Partitions a site in both directions.
    pub fn cut_off(&self, city: usize) {
        self.mute(city);
        self.deafen(city);
    }

    /// Restores all links.
    pub fn heal(&self) {
        self.proxy.heal();
    }
}
