//! When a certificate is due: within the CA's suggested window (ARI, RFC 9773), or else after two
//! thirds of its lifetime.

use acd::time::Millis;
use instant_acme::CertificateIdentifier;
use xxhash_rust::xxh3::xxh3_64;

use super::authority::Authority;
use super::failure::OrderFailure;
use crate::AcmeConfig;
use crate::https_certificate::HttpsCertificate;

/// Even a later window does not postpone the renewal of a 90-day certificate beyond this margin, so
/// that it precedes the expiry alarm.
const MARGIN_MIN: Millis = Millis::days(27);
const QUERY_INTERVAL_MIN_S: u64 = 60;
const QUERY_INTERVAL_MAX_S: u64 = 12 * 3_600;
/// The interval after a failed query.
const QUERY_RETRY_S: u64 = 3_600;

/// The renewal of one certificate. Times are in seconds since the Unix epoch.
pub(super) struct Renewal {
    pub certificate: HttpsCertificate,
    pub due_s: u64,
    next_query_s: u64,
}

impl Renewal {
    pub fn new(certificate: HttpsCertificate) -> Self {
        let due_s = certificate.expires_s - certificate.lifetime_s / 3;
        Self { certificate, due_s, next_query_s: 0 }
    }

    /// Queries the CA's window, unless the last response is still fresh.
    pub async fn refresh(&mut self, config: &AcmeConfig, now_s: u64) {
        if now_s < self.next_query_s || now_s >= self.certificate.expires_s {
            return;
        }
        let Ok(authority) = Authority::new() else { return };
        let interval_s = self.query(config, &authority, now_s).await.unwrap_or_else(|failure| {
            tracing::warn!(error = failure.detail, "failed to query the CA's renewal information");
            QUERY_RETRY_S.max(authority.retry_after_s().saturating_sub(now_s))
        });
        self.next_query_s = now_s + interval_s.clamp(QUERY_INTERVAL_MIN_S, QUERY_INTERVAL_MAX_S);
    }

    /// Returns the interval until the next query.
    async fn query(
        &mut self,
        config: &AcmeConfig,
        authority: &Authority,
        now_s: u64,
    ) -> Result<u64, OrderFailure> {
        let Ok(id) = CertificateIdentifier::try_from(&self.certificate.der) else {
            return Ok(QUERY_INTERVAL_MAX_S);
        };
        let (info, interval) = match authority.load_account(config).await?.renewal_info(&id).await {
            Err(instant_acme::Error::Unsupported(_)) => return Ok(QUERY_INTERVAL_MAX_S),
            response => response?,
        };
        let was_due = self.due_s <= now_s;
        let window = [info.suggested_window.start, info.suggested_window.end];
        self.apply_window(window.map(|time| u64::try_from(time.unix_timestamp()).unwrap_or(0)));
        if self.due_s <= now_s && !was_due {
            tracing::info!(explanation = ?info.explanation_url, "the CA requests an early renewal");
        }
        Ok(interval.as_secs())
    }

    fn apply_window(&mut self, [start_s, end_s]: [u64; 2]) {
        // The hash spreads the load on the CA, and picks the same time at each query.
        if let Some(length_s) = end_s.checked_sub(start_s).filter(|length_s| *length_s > 0) {
            let chosen_s = start_s + xxh3_64(&self.certificate.der) % length_s;
            self.due_s = chosen_s.min(self.certificate.time_with_margin_s(MARGIN_MIN));
        }
    }
}

#[cfg(test)]
mod tests {
    use acd::alarm::CERTIFICATE_LEFT_MIN;

    use super::*;

    fn renewal(hours: u64) -> Renewal {
        Renewal::new(HttpsCertificate::sample(&["desk.example"], hours))
    }

    #[test]
    fn renewal_precedes_the_expiry_alarm() {
        for hours in [1, 24, 160, 45 * 24, 64 * 24, 90 * 24, 398 * 24] {
            let mut renewal = renewal(hours);
            let alarm_s = renewal.certificate.time_with_margin_s(CERTIFICATE_LEFT_MIN);
            assert!(renewal.due_s < alarm_s, "{hours} h");
            let expires_s = renewal.certificate.expires_s;
            renewal.apply_window([expires_s - 10, expires_s]);
            assert!(renewal.due_s < alarm_s, "{hours} h, with a late window");
        }
    }

    #[test]
    fn valid_window_moves_the_renewal() {
        let mut renewal = renewal(90 * 24);
        let default_s = renewal.due_s;
        renewal.apply_window([2_000, 1_000]);
        assert_eq!(renewal.due_s, default_s);
        for start_s in [1_000, default_s + 86_400] {
            renewal.apply_window([start_s, start_s + 3_600]);
            assert!((start_s..start_s + 3_600).contains(&renewal.due_s));
        }
    }
}
