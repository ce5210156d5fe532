//! Finds the channels and integrations that a failure stops, from the gateways' reports.

use std::collections::BTreeSet;

use acd::features::service_health::{GatewayHealth, ServiceKind};
use proto::api::v1::weakness::Kind;

use super::topology::Failure;

/// What a gateway provides, as the weakness that its absence is, and that weakness's subject.
pub(super) type Capability<'a> = (Kind, &'a str);

/// Returns what a gateway provides now. A service that has not been used yet counts.
fn capabilities(gateway: &GatewayHealth) -> impl Iterator<Item = Capability<'_>> {
    let working = gateway.services.iter().filter(|service| !service.state.is_failing());
    let services = working.filter_map(|service| match service.kind {
        ServiceKind::Pbx => Some((Kind::InboundCalls, "")),
        ServiceKind::Trunk if has_pbx(gateway) => Some((Kind::OutboundCalls, "")),
        ServiceKind::InboxReceive => Some((Kind::Inbox, service.name.as_str())),
        ServiceKind::Crm | ServiceKind::Webhook | ServiceKind::Transcription => {
            Some((Kind::Integration, service.name.as_str()))
        }
        _ => None,
    });
    services.chain(gateway.web_app.iter().map(|_| (Kind::WebApp, "")))
}

/// Returns whether a gateway controls a working PBX.
pub(super) fn has_pbx(gateway: &GatewayHealth) -> bool {
    gateway.services.iter().any(|it| it.kind == ServiceKind::Pbx && !it.state.is_failing())
}

/// Returns what `gateways` provide now, but not after `failure`.
pub(super) fn stopped<'a>(
    gateways: &[&'a GatewayHealth],
    failure: &Failure,
) -> BTreeSet<Capability<'a>> {
    let (mut stopped, mut remaining) = (BTreeSet::new(), BTreeSet::new());
    for gateway in gateways {
        for capability in capabilities(gateway) {
            let is_stopped = failure.sites().contains(&gateway.site)
                && match failure {
                    Failure::Node(..) | Failure::Link(_) => false,
                    Failure::Pbx(_) => {
                        matches!(capability.0, Kind::InboundCalls | Kind::OutboundCalls)
                    }
                    _ => true,
                };
            if is_stopped { &mut stopped } else { &mut remaining }.insert(capability);
        }
    }
    &stopped - &remaining
}
