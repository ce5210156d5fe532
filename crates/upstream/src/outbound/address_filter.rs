//! The address filter for outbound requests: permits public addresses and allowlisted private ones.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use super::PostError;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum AddressScope {
    Public,
    /// Loopback and private network addresses, which outbound requests may reach only if they are
    /// allowlisted.
    Private,
    /// Addresses that outbound requests may never reach, such as multicast, documentation and
    /// link-local ranges. Link-local is blocked because cloud metadata services issue credentials
    /// there.
    Special,
}

/// Checks that an outbound request may connect to `address`. Private addresses and plain HTTP
/// require an entry in `private_allowlist`; special-purpose addresses are always rejected.
pub(super) fn check_address(
    address: IpAddr,
    private_allowlist: &[IpAddr],
    is_https: bool,
) -> Result<(), PostError> {
    let is_named =
        private_allowlist.iter().any(|named| named.to_canonical() == address.to_canonical());
    match classify(address) {
        AddressScope::Special => Err(PostError::SpecialAddress { address }),
        AddressScope::Private if !is_named => Err(PostError::PrivateAddress { address }),
        _ if !is_https && !is_named => Err(PostError::PlainHttp { address }),
        AddressScope::Public | AddressScope::Private => Ok(()),
    }
}

pub(super) fn is_public(address: IpAddr) -> bool {
    classify(address) == AddressScope::Public
}

/// Returns whether `host` can be a public DNS name. A proxy could read any other host as its own
/// machine, a neighbour, or an IP address such as `0x7f.1`.
pub(super) fn is_public_name(host: &str) -> bool {
    let host = host.trim_end_matches('.').to_ascii_lowercase();
    let Some((_, top_level)) = host.rsplit_once('.') else { return false };
    host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-_".contains(&byte))
        && top_level.starts_with(|first: char| first.is_ascii_alphabetic())
        && !["localhost", "localdomain", "local", "internal", "arpa"].contains(&top_level)
}

/// Classifies an address according to the IANA special-purpose registries.
fn classify(address: IpAddr) -> AddressScope {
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

    #[test]
    fn private_addresses_and_plain_http_require_allowlisting() {
        let address = |text: &str| text.parse::<IpAddr>().expect("a valid address");
        let named = [address("10.3.0.7")];
        let check_text =
            |text: &str, is_https| check_address(address(text), &named, is_https).is_ok();
        assert!(
            check_text("10.3.0.7", true)
                && check_text("10.3.0.7", false)
                && check_text("::ffff:10.3.0.7", true)
        );
        assert!(!check_text("10.3.0.8", true));
        assert!(check_text("11.0.0.1", true) && !check_text("11.0.0.1", false));
    }
}
