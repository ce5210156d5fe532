//! The addresses that clients store in identity files.
//!
//! A site's DNS name outlasts its machine, so names come before the nodes' addresses. A name that
//! does not lead to a node only costs time: TLS proves which cluster responds, and clients probe the
//! other endpoints after 400 ms.

use std::net::IpAddr;

use acd::Centre;
use acd::ids::NodeId;
use acd::text::{Label, is_loopback};

use super::MemberDirectory;

/// Returns the cluster's client endpoints, as `host:port`, in the order in which to try them.
pub(crate) fn client_endpoints(centre: &Centre, directory: &MemberDirectory) -> Vec<String> {
    let is_leaving = |node| centre.node(NodeId(node)).is_some_and(|node| node.leaving);
    let members = directory.all().into_iter().filter(|(node, _)| !is_leaving(*node));
    let nodes: Vec<_> = members.map(|(_, member)| (member.site, member.address)).collect();
    // Only under `serve` is a gateway known to share its machine with the site's node.
    let gateways = || centre.gateways().filter(|it| centre.site_launch_options(&it.site).is_some());
    let own = gateways().map(|gateway| (&gateway.site, &gateway.web_app));
    let shared = gateways().map(|gateway| (&gateway.site, &gateway.centre_web_app));
    let origins = own
        .chain(shared)
        .filter_map(|(site, origin)| Some((site.as_str(), origin.as_ref().map(Label::as_str)?)));
    order(origins, &nodes)
}

/// Combines the hosts of the sites' web `origins` with the ports of their `nodes`, and appends the
/// nodes' addresses. Both are paired with their sites.
fn order<'a>(
    origins: impl Iterator<Item = (&'a str, &'a str)>,
    nodes: &[(String, String)],
) -> Vec<String> {
    let names = origins.filter_map(|(site, origin)| {
        let host = origin.strip_prefix("https://")?.split([':', '/']).next()?;
        let (_, address) = nodes.iter().find(|(other, _)| other == site)?;
        let is_name = !host.starts_with('[') && host.parse::<IpAddr>().is_err();
        is_name.then_some(format!("{host}:{}", address.rsplit_once(':')?.1))
    });
    let mut endpoints = Vec::new();
    for endpoint in names.chain(nodes.iter().map(|(_, address)| address.clone())) {
        if !endpoints.contains(&endpoint) {
            endpoints.push(endpoint);
        }
    }
    // No name leads to a node that listens on loopback.
    endpoints.sort_by_key(|endpoint| !is_loopback(endpoint));
    endpoints
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ordered(origins: &[(&str, &str)], nodes: &[(&str, &str)]) -> Vec<String> {
        let nodes = nodes.iter().map(|(site, address)| (site.to_string(), address.to_string()));
        order(origins.iter().copied(), &nodes.collect::<Vec<_>>())
    }

    #[test]
    fn names_come_before_addresses() {
        let origins = [
            ("kyiv", "https://kyiv.desk.example"),
            ("lviv", "https://lviv.desk.example:8443"),
            ("odesa", "https://odesa.desk.example"),
            ("kyiv", "https://desk.example"),
            ("lviv", "https://desk.example"),
        ];
        let nodes = [("kyiv", "10.0.0.1:7400"), ("lviv", "lviv.desk.example:7410")];
        let expected = [
            "kyiv.desk.example:7400",
            "lviv.desk.example:7410",
            "desk.example:7400",
            "desk.example:7410",
            "10.0.0.1:7400",
        ];
        assert_eq!(ordered(&origins, &nodes), expected);
    }

    #[test]
    fn origin_without_a_name_adds_nothing() {
        for origin in ["http://localhost:8400", "https://10.0.0.9", "https://[fd00::9]:443"] {
            let endpoints = ordered(&[("kyiv", origin)], &[("kyiv", "10.0.0.1:7400")]);
            assert_eq!(endpoints, ["10.0.0.1:7400"], "{origin}");
        }
    }

    #[test]
    fn loopback_address_stays_first() {
        let endpoints = ordered(&[("kyiv", "https://desk.example")], &[("kyiv", "127.0.0.1:7400")]);
        assert_eq!(endpoints, ["127.0.0.1:7400", "desk.example:7400"]);
    }
}
