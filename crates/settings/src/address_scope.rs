//! Classifies the addresses of external servers, for the filters of nodes and gateways.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// Where an address is reachable from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AddressScope {
    Public,
    /// Loopback and private network addresses.
    Private,
    /// Addresses that outbound requests may never reach, such as multicast, documentation and
    /// link-local ranges. Link-local is blocked because cloud metadata services issue credentials
    /// there.
    Special,
}

/// Classifies an address according to the IANA special-purpose registries.
pub fn classify(address: IpAddr) -> AddressScope {
    match address.to_canonical() {
        IpAddr::V4(address) => scope_v4(address),
        IpAddr::V6(address) => scope_v6(address),
    }
}

fn scope_v4(address: Ipv4Addr) -> AddressScope {
    let [a, b, c, _] = address.octets();
    match (a, b, c) {
        _ if address.is_private() || address.is_loopback() => AddressScope::Private,
        // Carrier-grade NAT.
        (100, 64..=127, _) => AddressScope::Private,
        (0 | 224..=255, ..) | (192, 0, 0) | (198, 18 | 19, _) => AddressScope::Special,
        _ if address.is_link_local() || address.is_documentation() => AddressScope::Special,
        _ => AddressScope::Public,
    }
}

fn scope_v6(address: Ipv6Addr) -> AddressScope {
    match address.segments() {
        _ if address.is_loopback() => AddressScope::Private,
        [0xfc00..=0xfdff, ..] => AddressScope::Private,
        // NAT64.
        [0x64, 0xff9b, 0, 0, 0, 0, high, low] => {
            let address = Ipv4Addr::from_bits(u32::from(high) << 16 | u32::from(low));
            if scope_v4(address) == AddressScope::Public {
                AddressScope::Public
            } else {
                AddressScope::Special
            }
        }
        // Tunnels, which could lead anywhere, and documentation ranges.
        [0x2001, 0..=0x1ff | 0xdb8, ..] | [0x2002, ..] | [0x3fff, 0..=0xfff, ..] => {
            AddressScope::Special
        }
        [0x2000..=0x3fff, ..] => AddressScope::Public,
        _ => AddressScope::Special,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_classified_by_iana_range() {
        for (addresses, expected) in [
            (
                "11.0.0.1 100.63.0.1 172.15.0.1 192.1.0.1 2003::1 64:ff9b::b00:1",
                AddressScope::Public,
            ),
            ("10.3.0.7 172.16.0.1 192.168.1.1 127.0.0.1 100.64.0.1", AddressScope::Private),
            ("::1 fd00::7 ::ffff:10.3.0.7", AddressScope::Private),
            ("0.0.0.0 192.0.2.7 198.18.0.1 224.0.0.1 255.255.255.255", AddressScope::Special),
            (
                "169.254.169.254 ::10.3.0.7 2001::1 3fff::1 64:ff9b:1::1 fec0::1",
                AddressScope::Special,
            ),
            (":: fe80::1 ff02::1 2001:db8::1 2002:a00::1 64:ff9b::a00:1", AddressScope::Special),
        ] {
            for address in addresses.split(' ') {
                assert_eq!(
                    classify(address.parse().expect("a valid address")),
                    expected,
                    "{address}"
                );
            }
        }
    }
}
