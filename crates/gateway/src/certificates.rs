//! Keeps the gateway's certificates current: renews the client certificate, reloads it on SIGHUP,
//! and reports the expiry of the HTTPS certificate to the nodes.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use acd::alarm::CERTIFICATE_LEFT_MIN;
use client::{Client, Identity};
use http_api::TlsFiles;
use proto::api::v1::ReportHttpsRequest;
use tokio::signal::unix::Signal;
use tokio::time::{Instant, sleep};

use crate::https_certificate::HttpsCertificate;

/// The initial backoff delay for reporting certificate expiry and for retrying a renewal. The delay
/// doubles each time, and a certificate reload resets it.
const INITIAL_DELAY: Duration = Duration::from_secs(1);
/// The interval at which the gateway reports its HTTPS certificate's expiry time to the cluster's
/// nodes.
const REPORT_INTERVAL: Duration = Duration::from_secs(60);
/// The interval between requests to renew the client certificate. The cluster decides whether a
/// renewal is due.
const RENEWAL_INTERVAL: Duration = Duration::from_secs(3_600);

pub(crate) struct CertificateUpkeep {
    pub identity: Arc<Identity>,
    pub identity_file: PathBuf,
    /// The certificates of the HTTP API and the chat. The one whose alarm is due first is reported.
    pub https: Vec<TlsFiles>,
    pub client: Client,
}

impl CertificateUpkeep {
    /// Keeps the gateway's client certificate renewed, reloads it on `hangup` (SIGHUP), and reports
    /// the HTTPS certificate's expiry to the cluster. Runs until the future is dropped.
    pub async fn run(mut self, mut hangup: Signal) {
        let (mut pause, mut retry, mut renew_at) = (INITIAL_DELAY, INITIAL_DELAY, Instant::now());
        let mut https = None;
        loop {
            // Other tasks discover nodes. An invalid address among them leaves the client as it is.
            if let Ok(client) = self.client.with_known(&self.identity) {
                self.client = client;
            }
            if renew_at <= Instant::now() {
                let wait = if self.renew().await { RENEWAL_INTERVAL } else { retry };
                (renew_at, retry) = (Instant::now() + wait, (2 * wait).min(RENEWAL_INTERVAL));
            }
            // While the files are unusable, the server keeps its previous certificate.
            let usable = self.https.iter().filter_map(HttpsCertificate::read_usable);
            https = usable.min_by_key(|it| it.time_with_margin_s(CERTIFICATE_LEFT_MIN)).or(https);
            let report = ReportHttpsRequest {
                expires_ms: https.as_ref().map(|it| it.expires_s * 1_000),
                lifetime_ms: https.as_ref().map(|it| it.lifetime_s * 1_000),
            };
            self.client.report_https(report).await;
            tokio::select! {
                () = sleep(pause) => pause = (2 * pause).min(REPORT_INTERVAL),
                Some(()) = hangup.recv() => {
                    self.reload();
                    (pause, retry, renew_at) = (INITIAL_DELAY, INITIAL_DELAY, Instant::now());
                }
            }
        }
    }

    /// Requests renewal of the client certificate and logs the outcome. Returns `false` if the
    /// request failed.
    async fn renew(&self) -> bool {
        let result = self.client.renew_certificate(&self.identity).await;
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let expires = Duration::from_millis(self.identity.expires_ms().unwrap_or(u64::MAX));
        let left = expires.saturating_sub(now);
        let days_left = left.as_secs() / 86_400;
        match (&result, self.identity.check_expiry()) {
            (Ok(true), _) => tracing::info!(days_left, "certificate renewed"),
            (Ok(false), _) => tracing::debug!(days_left, "certificate renewal is not due"),
            (Err(_), Err(expired)) => {
                tracing::error!("{expired}; install a new identity and reload the gateway");
            }
            (Err(error), _) if left < Duration::from_millis(CERTIFICATE_LEFT_MIN.0) => {
                tracing::warn!(%error, days_left, "certificate expires soon and renewal failed");
            }
            (Err(error), _) => tracing::debug!(%error, days_left, "certificate renewal failed"),
        }
        result.is_ok()
    }

    /// Reloads the client identity and the outbound trust store. The HTTPS server needs no reload:
    /// it checks its files at each connection.
    fn reload(&self) {
        upstream::outbound::reload_trust_store();
        match self.identity.reload(&self.identity_file) {
            Ok(()) => tracing::info!("certificates reloaded"),
            Err(error) => tracing::error!(
                path = %self.identity_file.display(),
                %error,
                "certificate reload failed; keeping the current certificate"
            ),
        }
    }
}
