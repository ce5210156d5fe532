//! Fits a site's addresses to the machine on which it runs.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, ToSocketAddrs, UdpSocket};

use acd::text::is_loopback;
use node::program::listen_address_for;

use super::settings::SiteSettings;

/// The machine's addresses and its resolver. Tests replace both.
pub struct Machine {
    pub has_address: fn(IpAddr) -> bool,
    /// Returns the addresses of a host, or none if it cannot be resolved. Blocks.
    pub resolve: fn(&str) -> Vec<IpAddr>,
}

pub const THIS_MACHINE: Machine = Machine {
    has_address: |ip| UdpSocket::bind((ip, 0)).is_ok(),
    resolve: |host| {
        let found = (host.trim_matches(['[', ']']), 0).to_socket_addrs();
        found.into_iter().flatten().map(|address| address.ip()).collect()
    },
};

/// Splits `host:port`.
fn split(address: &str) -> (&str, u16) {
    let (host, port) = address.rsplit_once(':').unwrap_or((address, ""));
    (host, port.parse().unwrap_or_default())
}

fn at(ip: IpAddr, port: u16) -> String {
    SocketAddr::new(ip, port).to_string()
}

impl Machine {
    /// Returns the addresses of `host` that this machine has and other machines can reach.
    pub fn own_addresses(&self, host: &str) -> Vec<IpAddr> {
        let is_own = |ip: &IpAddr| !ip.is_loopback() && (self.has_address)(*ip);
        (self.resolve)(host).into_iter().filter(is_own).collect()
    }

    /// Adapts the settings of a joining site, which may be another machine's. `own` is this
    /// machine's address on the route to the cluster.
    pub fn adopt(&self, settings: &mut SiteSettings, own: IpAddr) {
        let (host, port) = split(&settings.listen);
        let bound = (self.resolve)(host).into_iter().find(|ip| (self.has_address)(*ip));
        let bound = bound.filter(|ip| ip.is_loopback() == own.is_loopback() || ip.is_unspecified());
        let listen = bound.unwrap_or(own);
        if bound.is_none() {
            settings.listen = at(own, port);
        }
        // A name that leads to another interface would move the nodes' traffic to another network.
        let leads_here = |host: &str| {
            self.own_addresses(host).iter().any(|ip| listen.is_unspecified() || *ip == listen)
        };
        let (name, domain) = (settings.site_name(), settings.domain().map(str::to_owned));
        let inherited = settings.address.take().filter(|address| {
            Some(split(address).0) != domain.as_deref() && leads_here(split(address).0)
        });
        let named = name.as_ref().filter(|name| leads_here(name));
        settings.address = inherited
            .or_else(|| named.map(|name| format!("{name}:{port}")))
            .or_else(|| listen.is_unspecified().then(|| at(own, port)));

        let public = name.and_then(|name| self.own_addresses(&name).first().copied());
        let acme = settings.https.as_mut().and_then(|https| https.acme_listen.as_mut());
        for listen in settings.web_listen.iter_mut().chain(&mut settings.chat_listen).chain(acme) {
            if !(self.has_address)(listen.ip()) {
                listen.set_ip(public.unwrap_or(own));
            }
        }
    }

    /// Moves a node that listens on one interface to where its advertised address leads, if that
    /// address `is_new` or the interface's address is gone.
    pub fn follow_address(&self, settings: &mut SiteSettings, is_new: bool) {
        let (Some(address), Ok(listen)) =
            (&settings.address, settings.listen.parse::<SocketAddr>())
        else {
            return;
        };
        let is_gone = !(self.has_address)(listen.ip());
        if listen.ip().is_unspecified() || listen.ip().is_loopback() || !(is_new || is_gone) {
            return;
        }
        let (host, port) = split(address);
        match &self.own_addresses(host)[..] {
            own if own.contains(&listen.ip()) => {}
            [ip, ..] => settings.listen = at(*ip, if is_new { port } else { listen.port() }),
            // The machine is behind NAT.
            [] if is_new && is_gone && !is_loopback(address) => {
                settings.listen = listen_address_for(address);
            }
            [] => {}
        }
    }

    /// Returns the address to advertise instead of the centre's name, which may lead to any site.
    /// Returns `None` if the node has another address, or if DNS reveals none.
    pub fn instead_of_centre_name(
        &self,
        settings: &SiteSettings,
        previous: &SiteSettings,
    ) -> Option<String> {
        let (domain, name) = (settings.domain()?, settings.site_name()?);
        let is_centre =
            |address: &str| split(address).0.trim_end_matches('.').eq_ignore_ascii_case(domain);
        let port = split(Some(settings.node_address()).filter(|it| is_centre(it))?).1;
        let (listed, own) = ((self.resolve)(domain), self.own_addresses(domain));
        // Behind NAT, a single record is this machine's, since peers have reached it there.
        let is_single = listed.iter().filter(|ip| ip.is_ipv4()).count() == 1;
        let behind_nat = listed.iter().copied().find(|ip| is_single && ip.is_ipv4());
        let ip = own.first().copied().or(behind_nat);
        if name != domain && ip.is_some_and(|ip| (self.resolve)(&name).contains(&ip)) {
            return Some(format!("{name}:{port}"));
        }
        // A service passes the centre's name at every start, whatever DNS says by then.
        let earlier = previous.address.clone().filter(|it| !is_centre(it) && split(it).1 == port);
        own.first().map(|ip| at(*ip, port)).or(earlier).or(ip.map(|ip| at(ip, port)))
    }
}

/// Returns this machine's address on the route to `peer`. Sends nothing.
pub fn source_address(peer: SocketAddr) -> io::Result<IpAddr> {
    let any: IpAddr =
        if peer.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = UdpSocket::bind((any, 0))?;
    socket.connect(peer)?;
    Ok(socket.local_addr()?.ip())
}

/// Returns this machine's address on its default route.
pub fn default_address() -> Option<IpAddr> {
    // A documentation address (RFC 5737), to which only the default route leads.
    source_address(([203, 0, 113, 1], 9).into()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Has 10.0.0.2 on a private network, and the public 192.0.2.2.
    const MACHINE: Machine = Machine {
        has_address: |ip| {
            ip.is_loopback() || ["0.0.0.0", "10.0.0.2", "192.0.2.2"].contains(&&*ip.to_string())
        },
        resolve: |host| {
            let addresses = match host {
                "desk.example" => "192.0.2.1 192.0.2.2",
                "lviv.desk.example" => "192.0.2.2",
                "odesa.desk.example" => "10.0.0.2",
                "kyiv.desk.example" | "nat.example" | "lviv.nat.example" => "192.0.2.1",
                literal => literal,
            };
            addresses.split(' ').flat_map(str::parse).collect()
        },
    };

    /// Parses `SITE DOMAIN LISTEN [ADDRESS]`.
    fn settings(line: &str) -> SiteSettings {
        let words: Vec<_> = line.split(' ').collect();
        SiteSettings {
            site: words[0].to_owned(),
            https: Some(toml::from_str(&format!("domain = '{}'", words[1])).unwrap()),
            listen: words[2].to_owned(),
            address: words.get(3).map(|it| (*it).to_owned()),
            ..SiteSettings::default()
        }
    }

    fn addresses(settings: &SiteSettings) -> String {
        format!("{} {}", settings.listen, settings.node_address())
    }

    #[test]
    fn joining_site_keeps_only_the_addresses_that_lead_to_its_machine() {
        for (inherited, adapted) in [
            ("odesa desk.example 127.0.0.1:7400", "10.0.0.2:7400 odesa.desk.example:7400"),
            ("lviv desk.example 10.0.0.9:7500", "10.0.0.2:7500 10.0.0.2:7500"),
            ("lviv desk.example 192.0.2.2:7400", "192.0.2.2:7400 lviv.desk.example:7400"),
            (
                "lviv desk.example 0.0.0.0:7400 desk.example:7400",
                "0.0.0.0:7400 lviv.desk.example:7400",
            ),
            ("kyiv desk.example 0.0.0.0:7400 kyiv.desk.example:7400", "0.0.0.0:7400 10.0.0.2:7400"),
            ("kyiv desk.example 0.0.0.0:7400 192.0.2.2:7500", "0.0.0.0:7400 192.0.2.2:7500"),
        ] {
            let mut settings = settings(inherited);
            MACHINE.adopt(&mut settings, [10, 0, 0, 2].into());
            assert_eq!(addresses(&settings), adapted, "{inherited}");
        }
        let mut settings = settings("lviv desk.example 10.0.0.9:7400");
        [settings.web_listen, settings.chat_listen] =
            ["192.0.2.9:443", "0.0.0.0:9443"].map(|it| it.parse().ok());
        MACHINE.adopt(&mut settings, [10, 0, 0, 2].into());
        let listens = [settings.web_listen, settings.chat_listen].map(|it| it.unwrap().to_string());
        assert_eq!(listens, ["192.0.2.2:443", "0.0.0.0:9443"]);
    }

    #[test]
    fn node_listens_where_its_address_leads() {
        for (before, is_new, listen) in [
            ("10.0.0.9:7400 lviv.desk.example:7500", false, "192.0.2.2:7400"),
            ("10.0.0.2:7400 192.0.2.2:7500", true, "192.0.2.2:7500"),
            ("10.0.0.9:7400 nat.example:7400", true, "0.0.0.0:7400"),
            ("10.0.0.2:7400 nat.example:7400", true, "10.0.0.2:7400"),
            // An interface may come up late.
            ("10.0.0.9:7400 nat.example:7400", false, "10.0.0.9:7400"),
            ("10.0.0.9:7400", false, "10.0.0.9:7400"),
        ] {
            let mut settings = settings(&format!("lviv desk.example {before}"));
            MACHINE.follow_address(&mut settings, is_new);
            assert_eq!(settings.listen, listen, "{before}");
        }
    }

    #[test]
    fn node_never_advertises_the_name_of_the_centre() {
        let instead = |line: &str, previous: &str| {
            let previous = settings(&format!("a b.example 0.0.0.0:7400 {previous}:7400"));
            let (site, domain) = line.split_once(' ').unwrap();
            let current = settings(&format!("{site} {domain} 0.0.0.0:7400 {domain}:7400"));
            MACHINE.instead_of_centre_name(&current, &previous).unwrap_or_default()
        };
        assert_eq!(instead("lviv desk.example", "desk.example"), "lviv.desk.example:7400");
        assert_eq!(instead("kyiv desk.example", "desk.example"), "192.0.2.2:7400");
        assert_eq!(instead("lviv nat.example", "nat.example"), "lviv.nat.example:7400");
        assert_eq!(instead("kyiv nat.example", "nat.example"), "192.0.2.1:7400");
        assert_eq!(instead("kyiv unknown.example", "192.0.2.7"), "192.0.2.7:7400");
        let own = settings("lviv desk.example 0.0.0.0:7400 lviv.desk.example:7400");
        assert_eq!(MACHINE.instead_of_centre_name(&own, &own), None);
    }
}
