//! Selects the stored options that a site's new machine inherits.

use acd::Centre;
use acd::features::backups::SiteLaunchOptions;
use acd::ids::{PrincipalId, SiteId};
use acd::site::NodeRole;
use proto::api::v1 as api;

use crate::identity::node_of;

/// Returns the options of `site`, or else those of a site with a domain, or else of any site.
pub(super) fn options_for(centre: &Centre, site: &SiteId) -> api::GetSiteOptionsResponse {
    let stored =
        |site: &SiteId| centre.site_launch_options(site).filter(|it| !it.serve_toml.is_empty());
    let has_domain = |options: &&SiteLaunchOptions| {
        options.serve_toml.parse::<toml::Table>().is_ok_and(|table| table.contains_key("https"))
    };
    let own = stored(site);
    let others = || centre.tables().sites().filter_map(|site| stored(site.id()));
    let chosen = own.or_else(|| others().find(has_domain)).or_else(|| others().next());
    api::GetSiteOptionsResponse {
        serve_toml: chosen.map(|it| it.serve_toml.clone()).unwrap_or_default(),
        is_own: own.is_some(),
        is_witness: own.is_some_and(|it| it.sealed_gateway_toml.is_none()),
        gateway_toml: None,
    }
}

/// Returns the encrypted `gateway.toml` of `site`, if `principal` is one of its voters. The file may
/// hold passwords, which a voter can decrypt anyway once it has the CA key.
pub(super) fn sealed_gateway_toml(
    centre: &Centre,
    principal: &PrincipalId,
    site: &SiteId,
) -> Option<String> {
    let caller = node_of(principal)?;
    let (node, own) = centre.members().find(|(node, _)| node.id == caller)?;
    let is_entitled = own == site && node.role == NodeRole::Voter && !node.leaving;
    centre.site_launch_options(site).filter(|_| is_entitled)?.sealed_gateway_toml.clone()
}
