//! Test controls for the network: links, cuts and resets.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::Duration;

use super::{Backlog, CloseReason, Link, Net, Network, SimConnector, SimListener, wake};
use crate::sim::{Host, World, lock};

impl Network {
    /// Creates a fully connected network.
    pub fn new(world: &World) -> Self {
        let net = Arc::new(Mutex::new(Net {
            rng: world.rng(),
            default_link: Link::default(),
            links: BTreeMap::new(),
            busy_until: BTreeMap::new(),
            cuts: BTreeMap::new(),
            listeners: BTreeMap::new(),
            connections: BTreeMap::new(),
            next_connection: 0,
            next_port: 40_000,
            late: Vec::new(),
        }));
        let network = Self { net, world: world.clone() };
        let weak: Weak<_> = Arc::downgrade(&network.net);
        let observer = world.clone();
        world.on_crash(move |host, _| {
            if let Some(net) = weak.upgrade() {
                Self::on_host_crash(&net, host, observer.now());
            }
        });
        network
    }

    /// Returns a connector that dials from `host`.
    pub fn connector(&self, host: Host) -> SimConnector {
        SimConnector { network: self.clone(), host }
    }

    /// Listens on a host's port until the listener is dropped or the host crashes.
    pub fn listen(&self, host: Host, port: u16) -> io::Result<SimListener> {
        let lifetime = self.world.lifetime_for(host);
        if !self.world.is_alive(lifetime) {
            return Err(io::ErrorKind::NotConnected.into());
        }
        let address = host.address(port);
        let mut net = self.net();
        if net.listeners.get(&address).is_some_and(|other| other.lifetime == lifetime) {
            return Err(io::ErrorKind::AddrInUse.into());
        }
        let backlog = Backlog { lifetime, queue: VecDeque::new(), waker: None };
        net.listeners.insert(address.clone(), backlog);
        drop(net);
        Ok(SimListener { network: self.clone(), address, lifetime, timer: None })
    }

    /// Sets the properties of links that are not configured individually.
    pub fn set_default_link(&self, link: Link) {
        self.net().default_link = link;
    }

    /// Configures one direction of a link, for segments sent from now on.
    pub fn set_link(&self, from: Host, to: Host, link: Link) {
        self.world.record_event(format_args!("link {from} to {to}: {link:?}"));
        self.net().links.insert((from, to), link);
    }

    /// Returns the last time at which any host read a delayed segment that `from` sent no later
    /// than `sent_by`. A host's segments may still arrive after it has crashed.
    pub fn last_late_read(&self, from: Host, sent_by: Duration) -> Option<Duration> {
        let net = self.net();
        let late = net.late.iter().filter(|late| late.from == from && late.sent_at <= sent_by);
        late.map(|late| late.read_at).max()
    }

    /// Resets one direction of a link to the default.
    pub fn reset_link(&self, from: Host, to: Host) {
        self.world.record_event(format_args!("link {from} to {to}: as by default"));
        self.net().links.remove(&(from, to));
    }

    /// Cuts one direction of a link. Cuts nest: each needs its own [`heal`](Self::heal).
    pub fn cut(&self, from: Host, to: Host) {
        self.world.record_event(format_args!("cut {from} to {to}"));
        let now = self.world.now();
        let mut net = self.net();
        let cuts = net.cuts.entry((from, to)).or_insert(0);
        *cuts += 1;
        if *cuts == 1 {
            net.hold_segments(from, to, now);
        }
    }

    /// Undoes one `cut` of the link from `from` to `to`.
    pub fn heal(&self, from: Host, to: Host) {
        self.world.record_event(format_args!("heal {from} to {to}"));
        let now = self.world.now();
        let mut net = self.net();
        let Some(cuts) = net.cuts.get_mut(&(from, to)) else { return };
        *cuts -= 1;
        if *cuts > 0 {
            return;
        }
        net.cuts.remove(&(from, to));
        let wakers = net.release_segments(from, to, now);
        drop(net);
        wake(wakers);
    }

    /// Cuts both directions between hosts of different groups.
    pub fn partition(&self, groups: &[&[Host]]) {
        for_each_across(groups, |from, to| self.cut(from, to));
    }

    /// Removes the cuts of a [`partition`](Self::partition) with the same groups.
    pub fn heal_partition(&self, groups: &[&[Host]]) {
        for_each_across(groups, |from, to| self.heal(from, to));
    }

    /// Heals all cut links.
    pub fn heal_all(&self) {
        loop {
            let cut = self.net().cuts.keys().next().copied();
            let Some((from, to)) = cut else { break };
            self.heal(from, to);
        }
    }

    pub fn is_cut(&self, from: Host, to: Host) -> bool {
        self.net().is_cut(from, to)
    }

    /// Resets all connections between two hosts, like a firewall that has lost its state.
    pub fn reset_connections(&self, first: Host, second: Host) {
        self.world.record_event(format_args!("reset between {first} and {second}"));
        let now = self.world.now();
        let mut wakers = Vec::new();
        for connection in self.net().connections.values_mut() {
            let hosts = [connection.ends[0].lifetime.host, connection.ends[1].lifetime.host];
            if hosts == [first, second] || hosts == [second, first] {
                for end in &mut connection.ends {
                    end.reset_at = Some(now);
                    wakers.extend(end.wakers());
                }
            }
        }
        wake(wakers);
    }

    /// Returns the number of connections with at least one open end.
    pub fn connection_count(&self) -> usize {
        self.net().connections.len()
    }

    pub(super) fn net(&self) -> MutexGuard<'_, Net> {
        lock(&self.net)
    }

    fn on_host_crash(net: &Mutex<Net>, host: Host, now: Duration) {
        let mut wakers = Vec::new();
        let mut net = lock(net);
        net.listeners.retain(|_, backlog| backlog.lifetime.host != host);
        let ids: Vec<_> = net.connections.keys().copied().collect();
        for id in ids {
            for end in 0..2 {
                let Some((local, there)) = net.direction(id, end) else { continue };
                if local != host {
                    continue;
                }
                let back = net.delay(local, there);
                let cut = net.is_cut(local, there);
                let Some(connection) = net.connections.get_mut(&id) else { continue };
                if connection.ends[end].close_reason == Some(CloseReason::Crashed) {
                    continue;
                }
                connection.ends[end].close_reason = Some(CloseReason::Crashed);
                // A crashed sender cannot retransmit the missing segments.
                let pipe = &mut connection.pipes[end];
                pipe.segments.retain(|s| s.arrives_at.is_some());
                let peer = &mut connection.ends[1 - end];
                if !cut && peer.close_reason.is_none() && peer.reset_at.is_none() {
                    peer.reset_at = Some(now + back);
                }
                wakers.extend(peer.wakers());
            }
            net.remove_if_closed(id);
        }
        drop(net);
        wake(wakers);
    }
}

fn for_each_across(groups: &[&[Host]], mut f: impl FnMut(Host, Host)) {
    for (i, group) in groups.iter().enumerate() {
        for other in groups.iter().enumerate().filter(|(j, _)| *j != i).map(|(_, other)| other) {
            for from in group.iter() {
                for to in other.iter() {
                    f(*from, *to);
                }
            }
        }
    }
}
