//! `http.trusted_proxies`: the reverse proxies whose `X-Forwarded-For` header names the client.

use std::net::{IpAddr, SocketAddr};

use hyper::HeaderMap;
use ipnet::IpNet;

/// Maximum number of entries in `http.trusted_proxies`, which each request searches.
const RANGES_MAX: usize = 256;

/// The address ranges of the reverse proxies in front of this gateway.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TrustedProxies(Vec<IpNet>);

impl TrustedProxies {
    /// Parses IP addresses and CIDR ranges. An error lacks its subject, the configuration key.
    pub(crate) fn parse(entries: &[String]) -> Result<Self, String> {
        if entries.len() > RANGES_MAX {
            return Err(format!("must have at most {RANGES_MAX} entries"));
        }
        let parse = |entry: &String| {
            let single = entry.parse::<IpAddr>().map(|address| address.to_canonical().into());
            match single.or_else(|_| entry.parse::<IpNet>()) {
                Ok(range) if range.prefix_len() > 0 => Ok(range),
                Ok(_) => Err(format!(
                    "must list only proxies: {entry} would let every \
                     client forge its address"
                )),
                Err(_) => Err(format!(
                    "must contain IP addresses or ranges, such as \
                     10.0.0.0/24, not {entry:?}"
                )),
            }
        };
        entries.iter().map(parse).collect::<Result<_, _>>().map(Self)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn contains(&self, address: IpAddr) -> bool {
        self.0.iter().any(|range| range.contains(&address.to_canonical()))
    }

    /// Returns the client address of a request that arrived from `peer`.
    ///
    /// Each proxy appends its own peer to `X-Forwarded-For`, so the client is the rightmost address
    /// that is not a trusted proxy. The client controls everything to the left of that address. A
    /// malformed entry ends the search at the proxy that wrote it.
    pub(super) fn client_address(&self, peer: IpAddr, headers: &HeaderMap) -> IpAddr {
        let lines = headers.get_all("x-forwarded-for").iter().rev();
        let mut hops = lines.flat_map(|line| line.as_bytes().rsplit(|byte| *byte == b','));
        let mut client = peer;
        while self.contains(client)
            && let Some(hop) = hops.next().and_then(parse_hop)
        {
            client = hop;
        }
        client.to_canonical()
    }
}

/// Parses an entry of `X-Forwarded-For`. Some load balancers add the client's port.
fn parse_hop(entry: &[u8]) -> Option<IpAddr> {
    let entry = str::from_utf8(entry).ok()?.trim();
    entry.parse().or_else(|_| entry.parse::<SocketAddr>().map(|socket| socket.ip())).ok()
}

#[cfg(test)]
mod tests {
    use hyper::header::HeaderValue;

    use super::*;

    #[test]
    fn client_is_rightmost_untrusted_address() {
        let proxies = TrustedProxies::parse(&["10.0.0.0/24".into(), "fd00::1".into()]).unwrap();
        for (peer, lines, client) in [
            ("192.0.2.9", "192.0.2.1", "192.0.2.9"),
            ("10.0.0.1", "", "10.0.0.1"),
            ("::ffff:10.0.0.1", "::ffff:192.0.2.1", "192.0.2.1"),
            ("10.0.0.1", "192.0.2.66, 192.0.2.1, 10.0.0.2", "192.0.2.1"),
            ("10.0.0.1", "192.0.2.66\n192.0.2.1:4711", "192.0.2.1"),
            ("10.0.0.1", "київ, 192.0.2.1", "192.0.2.1"),
            ("10.0.0.1", "192.0.2.66, unknown", "10.0.0.1"),
            ("fd00::1", "[2001:db8::1]:4711", "2001:db8::1"),
        ] {
            let mut headers = HeaderMap::new();
            for line in lines.lines().map(str::as_bytes) {
                headers.append("x-forwarded-for", HeaderValue::from_bytes(line).unwrap());
            }
            let found = proxies.client_address(peer.parse().unwrap(), &headers);
            assert_eq!(found.to_string(), client, "{lines}");
        }
    }

    #[test]
    fn names_and_universal_ranges_are_rejected() {
        for entry in ["proxy.example", "10.0.0.0/33", "0.0.0.0/0", "::/0", ""] {
            assert!(TrustedProxies::parse(&[entry.into()]).is_err(), "{entry}");
        }
        assert!(TrustedProxies::parse(&vec!["10.0.0.1".into(); RANGES_MAX + 1]).is_err());
    }
}
