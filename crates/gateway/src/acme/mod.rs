//! Obtains and renews the HTTPS certificate through ACME (RFC 8555), with HTTP-01 challenges.
//!
//! The listeners reload the certificate's file themselves. If renewals keep failing, the alarm for
//! an expiring HTTPS certificate is raised.

mod order;

use std::collections::BTreeMap;
use std::future::pending;
use std::path::Path;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use axum::Router;
use axum::extract::{self, State};
use axum::http::StatusCode;
use axum::response::Redirect;
use axum::routing::get;
use http_api::TrustedProxies;
use http_api::public::Listener;
use monitoring::Readiness;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use crate::{AcmeConfig, GatewayError};

/// Doubles after each failure, which stays within Let's Encrypt's five failed validations per hour.
const RETRY_DELAY_MIN: Duration = Duration::from_secs(120);
/// Also bounds the effect of a suspended machine or a changed clock.
const WAIT_MAX: Duration = Duration::from_secs(3_600);
const ORDER_TIMEOUT: Duration = Duration::from_secs(300);
/// Renewal starts at least this long before expiry, and so five days before the alarm.
const RENEWAL_MARGIN_S: i64 = 30 * 86_400;

/// The responses to the pending challenges, by token.
type Challenges = watch::Sender<BTreeMap<String, String>>;

/// Answers challenges and keeps the certificate current. `/` redirects to `web_app`.
pub(crate) async fn run(config: AcmeConfig, web_app: Option<&str>) -> Result<(), GatewayError> {
    let listener = Listener::bind(config.listen, None, TrustedProxies::default()).await?;
    let challenges = Challenges::default();
    let mut router = Router::new().route("/.well-known/acme-challenge/{token}", get(respond));
    if let Some(url) = web_app {
        router = router.route("/", get(Redirect::temporary(url)));
    }
    let server =
        listener.serve(router.with_state(challenges.clone()), || Readiness::Ready, pending());
    tokio::join!(server, keep_current(&config, &challenges));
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

async fn respond(
    State(challenges): State<Challenges>,
    extract::Path(token): extract::Path<String>,
) -> Result<String, StatusCode> {
    challenges.borrow().get(&token).cloned().ok_or(StatusCode::NOT_FOUND)
}

async fn keep_current(config: &AcmeConfig, challenges: &Challenges) {
    let (mut retry_in, domains) = (RETRY_DELAY_MIN, config.domains.join(", "));
    loop {
        while let Some(wait) = time_until_renewal(&config.certificate_file) {
            sleep(wait.min(WAIT_MAX)).await;
        }
        let ordered = timeout(ORDER_TIMEOUT, order::obtain_certificate(config, challenges)).await;
        challenges.send_modify(BTreeMap::clear);
        let error = match ordered.unwrap_or_else(|_| Err("the CA did not respond in time".into())) {
            Ok(()) if time_until_renewal(&config.certificate_file).is_some() => {
                tracing::info!(domains, "HTTPS certificate obtained");
                retry_in = RETRY_DELAY_MIN;
                continue;
            }
            Ok(()) => "the new certificate is already due for renewal; check the clock".to_owned(),
            Err(error) => {
                let first: &dyn std::error::Error = &*error;
                let causes = std::iter::successors(Some(first), |error| error.source());
                causes.map(ToString::to_string).collect::<Vec<_>>().join(": ")
            }
        };
        tracing::error!(
            domains,
            error,
            ?retry_in,
            "failed to obtain an HTTPS certificate; check DNS, and that the CA can reach port 80"
        );
        sleep(retry_in).await;
        retry_in = (2 * retry_in).min(WAIT_MAX);
    }
}

/// Returns `None` if the certificate is due, missing or unreadable.
fn time_until_renewal(file: &Path) -> Option<Duration> {
    let (_, pem) = x509_parser::pem::parse_x509_pem(&std::fs::read(file).ok()?).ok()?;
    let validity = pem.parse_x509().ok()?.validity().clone();
    let expires_s = validity.not_after.timestamp();
    let due_s = expires_s - renewal_margin_s(expires_s - validity.not_before.timestamp());
    (UNIX_EPOCH + Duration::from_secs(due_s.try_into().ok()?))
        .duration_since(SystemTime::now())
        .ok()
}

/// Returns how long before its expiry a certificate is renewed.
fn renewal_margin_s(lifetime_s: i64) -> i64 {
    RENEWAL_MARGIN_S.min(lifetime_s * 2 / 3).max(lifetime_s / 3)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renewal_precedes_the_expiry_alarm() {
        for days in [45, 64, 90, 398] {
            let margin_ms = renewal_margin_s(days * 86_400) as u64 * 1_000;
            assert!(margin_ms > acd::alarm::CERTIFICATE_LEFT_MIN.0, "{days}");
        }
    }
}
