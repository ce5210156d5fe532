//! The expiry dates of credentials other than this node's own certificates.

use std::fmt;

use acd::time::LogTime;
use monitoring::MetricsWriter;

use crate::environment::{SystemClock, WallClock};
use crate::identity::expiring_credentials;
use crate::node::Node;
use crate::runtime::TokioRuntime;

/// Maximum number of credential expiry time series, which bounds the cardinality where every agent
/// has a certificate.
const SERIES_MAX: usize = 1_000;

pub(super) fn write(page: &mut MetricsWriter<'_>, node: &Node<TokioRuntime>) -> fmt::Result {
    let (own, now) = (node.own_vitals(), LogTime(SystemClock.now_ms()));
    let all = {
        let view = node.state().view();
        expiring_credentials(
            view.centre(),
            &own.credentials,
            &own.https_reports,
            now,
            LogTime(u64::MAX),
        )
    };
    page.gauges(
        "quorumcall_credential_expiry_timestamp_seconds",
        "Earliest expiry time of a principal's credentials, in seconds since the Unix epoch. \
         `kind` is `certificate`, `https-certificate`, `api-key`, `ssh-key`, `join-token` or \
         `ca-certificate`. Limited to 1,000 series; gateways take precedence.",
        |out| {
            all.iter().take(SERIES_MAX).try_for_each(|expiry| {
                let principal = expiry.principal.as_ref().map_or("", |name| name.as_str());
                let labels = [("kind", expiry.kind.name()), ("principal", principal)];
                out.put(labels, expiry.expires.0 / 1_000)
            })
        },
    )?;
    page.gauges(
        "quorumcall_credential_lifetime_seconds",
        "Length of the validity period of a gateway's HTTPS certificate.",
        |out| {
            all.iter().take(SERIES_MAX).try_for_each(|expiry| {
                let Some((principal, lifetime)) = expiry.principal.as_ref().zip(expiry.lifetime)
                else {
                    return Ok(());
                };
                let labels = [("kind", expiry.kind.name()), ("principal", principal.as_str())];
                out.put(labels, lifetime.0 / 1_000)
            })
        },
    )
}
