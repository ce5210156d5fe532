//! Chooses between a direct connection and the proxy, and applies the address filter to both.
//!
//! Only HTTPS to public addresses is proxied. The proxy resolves the name again, but a rebound name
//! leads to a server without a certificate for it, which receives no request.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use tokio::net::lookup_host;
use tokio::time::timeout;

use super::PostError;
use super::address_filter::{check_address, is_public, is_public_name};
use super::connection::RemoteServer;
use super::proxy::ProxySettings;

/// The wait for DNS if the proxy may resolve the name. A closed network may drop the queries.
const OPTIONAL_DNS_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Route {
    /// The permitted addresses; at least one.
    Direct(Vec<IpAddr>),
    Proxy,
}

impl Route {
    /// Resolves `server` and chooses its route. Without an allowlist, every address is permitted.
    pub async fn find(
        server: &RemoteServer,
        private_allowlist: Option<&[IpAddr]>,
        proxy: &ProxySettings,
    ) -> Result<Self, PostError> {
        let lookup = lookup_host((server.host.as_str(), server.port));
        let found = if proxy.may_resolve && proxy.applies_to(server) {
            timeout(OPTIONAL_DNS_TIMEOUT, lookup).await.unwrap_or_else(|late| Err(late.into()))
        } else {
            lookup.await
        };
        let found = found.map(|all| all.map(|address| address.ip()).collect());
        Self::choose(server, found, private_allowlist, proxy)
    }

    fn choose(
        server: &RemoteServer,
        resolved: io::Result<Vec<IpAddr>>,
        private_allowlist: Option<&[IpAddr]>,
        proxy: &ProxySettings,
    ) -> Result<Self, PostError> {
        let has_proxy = proxy.applies_to(server);
        let addresses = match resolved {
            Ok(addresses) => addresses,
            Err(error) if !has_proxy || !is_public_name(&server.host) => {
                return Err(PostError::Unresolved { error });
            }
            Err(_) if proxy.may_resolve => return Ok(Self::Proxy),
            Err(_) => {
                let why = "set QUORUMCALL_PROXY_DNS to true if only the proxy has DNS";
                return Err(PostError::Unresolved { error: io::Error::other(why) });
            }
        };
        // The proxy may pick any of the addresses, so all must be public.
        if has_proxy && !addresses.is_empty() && addresses.iter().copied().all(is_public) {
            return Ok(Self::Proxy);
        }
        let error = io::Error::other("the host name resolves to no address");
        let (mut permitted, mut rejection) = (Vec::new(), PostError::Unresolved { error });
        for address in addresses.into_iter().filter(|it| !(has_proxy && is_public(*it))) {
            match private_allowlist.map(|list| check_address(address, list, server.is_https)) {
                Some(Err(error)) => rejection = error,
                _ => permitted.push(address),
            }
        }
        if permitted.is_empty() { Err(rejection) } else { Ok(Self::Direct(permitted)) }
    }
}

/// Resolves a server that requires TLS but is not reached through the proxy, such as a mail server.
/// The caller must connect to the returned addresses, and not resolve the name again.
///
/// # Errors
///
/// Fails if no address passes the filter. Without an allowlist, every address is permitted.
pub async fn resolve_permitted(
    host: &str,
    port: u16,
    private_allowlist: Option<&[IpAddr]>,
) -> io::Result<Vec<SocketAddr>> {
    let (mut permitted, mut rejection) = (Vec::new(), None);
    let unresolved = |error| io::Error::other(PostError::Unresolved { error });
    for address in lookup_host((host, port)).await.map_err(unresolved)? {
        match private_allowlist.map(|list| check_address(address.ip(), list, true)) {
            Some(Err(error)) => rejection = Some(io::Error::other(error)),
            _ => permitted.push(address),
        }
    }
    rejection.filter(|_| permitted.is_empty()).map_or(Ok(permitted), Err)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Chooses a route without any I/O. No `addresses` means that DNS failed.
    fn choose(host: &str, addresses: &str, may_resolve: bool) -> Option<Route> {
        let server = RemoteServer { is_https: true, host: host.to_owned(), port: 443 };
        let proxy = ProxySettings { url: "proxy:3128".into(), may_resolve, ..Default::default() };
        let resolved =
            addresses.split(' ').map(|it| it.parse::<IpAddr>().map_err(io::Error::other)).collect();
        Route::choose(&server, resolved, Some(&[IpAddr::from([10, 0, 0, 7])]), &proxy).ok()
    }

    #[test]
    fn address_filter_applies_behind_a_proxy() {
        assert_eq!(choose("crm.example", "11.0.0.1 2003::1", false), Some(Route::Proxy));
        for addresses in ["10.0.0.7", "11.0.0.1 10.0.0.7"] {
            let direct = Route::Direct(vec![IpAddr::from([10, 0, 0, 7])]);
            assert_eq!(choose("crm.example", addresses, true), Some(direct));
        }
        for addresses in ["10.0.0.8", "127.0.0.1", "fe80::1", "192.0.2.1", "11.0.0.1 10.0.0.8"] {
            assert_eq!(choose("crm.example", addresses, true), None, "{addresses}");
        }
    }

    #[test]
    fn proxy_resolves_only_public_names_and_only_if_permitted() {
        assert_eq!(choose("crm.example", "", true), Some(Route::Proxy));
        assert_eq!(choose("crm.example", "", false), None);
        for host in ["crm", "a.LOCALHOST.", "crm.internal", "127.0.0.1.", "0x7f.0x1"] {
            assert_eq!(choose(host, "", true), None, "{host}");
        }
    }
}
