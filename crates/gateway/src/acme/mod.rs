//! Obtains and renews the HTTPS certificate through ACME (RFC 8555), with HTTP-01 challenges.
//!
//! Each gateway has its own account, key and certificate. One certificate covers the site's name
//! and the centre's, because CAs limit the certificates with identical names. The listeners reload
//! the certificate's file themselves.
//!
//! | module | purpose |
//! |---|---|
//! | `upkeep` | the loop that orders certificates and reports each name's state |
//! | `renewal`, `backoff` | when a certificate is due, and when a failed order is repeated |
//! | `order` | one order, with a fallback to the names that the CA accepts |
//! | `authority` | the CA's HTTP API and the account |
//! | `challenges` | the responder, which also answers for other sites |
//! | `failure` | causes of failures, with advice |

mod authority;
mod backoff;
mod challenges;
mod failure;
mod order;
mod renewal;
mod upkeep;

use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use client::Identity;
use http_api::TrustedProxies;
use http_api::public::Listener;
use monitoring::Readiness;
use tokio::time::sleep;
use upstream::service_health::ServiceRegistry;

use self::challenges::Challenges;
use self::upkeep::Upkeep;
use crate::addresses::Announcer;
use crate::{AcmeConfig, GatewayError};

/// Answers challenges and keeps the certificate current.
pub(crate) async fn run(
    config: AcmeConfig,
    identity: &Arc<Identity>,
    announcer: &Announcer,
    services: &ServiceRegistry,
) -> Result<(), GatewayError> {
    let listener = Listener::bind(config.listen, None, TrustedProxies::default()).await?;
    let challenges = Arc::new(Challenges::new(config.centre_name.clone(), identity.clone())?);
    let router = challenges::router(challenges.clone(), announcer.directory.clone());
    let upkeep = Upkeep::new(&config, &challenges, announcer, services);
    tokio::join!(listener.serve(router, || Readiness::Ready, pending()), upkeep.run());
    Ok(())
}

/// Waits for the first certificate, if `tls` names the file that ACME provides.
pub(crate) async fn wait_for_certificate(
    config: Option<&AcmeConfig>,
    tls: Option<&http_api::TlsFiles>,
) {
    let Some((config, tls)) = config.zip(tls) else { return };
    while tls.certificate == config.certificate_file && !tls.certificate.exists() {
        sleep(Duration::from_millis(200)).await;
    }
}
