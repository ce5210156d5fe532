//! Finds the names, files and settings that only the failed gateways have.

use std::collections::BTreeSet;

use acd::ids::SiteId;
use proto::api::v1::GatewayResource;
use proto::api::v1::gateway_resource::Kind as ResourceKind;
use proto::api::v1::weakness::Kind;

use super::services::Capability;
use super::topology::Failure;

/// Returns the `resources` that `failure` makes unavailable. Omits those that are useless anyway
/// without the `stopped` services.
pub(super) fn lost<'a>(
    resources: &'a [(SiteId, GatewayResource)],
    failure: &Failure,
    stopped: &BTreeSet<Capability<'_>>,
) -> BTreeSet<Capability<'a>> {
    let (mut lost, mut remaining) = (BTreeSet::new(), BTreeSet::new());
    for (site, resource) in resources {
        let kind = match resource.kind() {
            ResourceKind::Name if !stopped.contains(&(Kind::WebApp, "")) => Kind::Name,
            ResourceKind::Setting if !stopped.contains(&(Kind::InboundCalls, "")) => Kind::Setting,
            ResourceKind::File => Kind::File,
            ResourceKind::SshLogin => Kind::SshLogin,
            _ => continue,
        };
        let is_lost = failure.lost_sites().contains(site)
            || matches!(failure, Failure::Gateway(at) if at == site && kind != Kind::SshLogin);
        if is_lost { &mut lost } else { &mut remaining }.insert((kind, resource.name.as_str()));
    }
    &lost - &remaining
}
