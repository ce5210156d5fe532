//! The address filter for outbound requests: permits public addresses and allowlisted private ones.

use std::net::IpAddr;

use settings::address_scope::{AddressScope, classify};

use super::PostError;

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

#[cfg(test)]
mod tests {
    use super::*;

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
