//! Certificate validity periods.

use std::time::Duration;

use acd::time::LogTime;
use rustls::pki_types::CertificateDer;
use time::OffsetDateTime;
use x509_parser::prelude::{FromDer, X509Certificate};

use super::IdentityError;

/// How far certificates are backdated to allow for clock skew.
pub const CLOCK_SKEW: Duration = Duration::from_secs(3_600);
/// How far node certificates are backdated. This keeps a wrong clock at the issuer from locking out
/// a node, which needs a valid certificate to obtain a new one.
const NODE_BACKDATE: Duration = Duration::from_secs(30 * 86_400);
/// Lifetime of a node certificate: 90 days. Renewal starts 30 days before expiry, giving the
/// operator time to fix failures.
const NODE_LIFETIME: Duration = Duration::from_secs(90 * 86_400);
/// Lifetime of every certificate other than a node's: ten years. It is long because every
/// certificate depends on the CA certificate, and because users and ingresses must renew theirs
/// manually.
const LONG_LIFETIME: Duration = Duration::from_secs(3_650 * 86_400);

/// A certificate's validity period, in milliseconds since the Unix epoch. Certificates truncate it
/// to whole seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Validity {
    pub not_before_ms: u64,
    /// The last valid instant, no later than the year 9999.
    pub not_after_ms: u64,
}

impl Validity {
    /// Returns the validity of an automatically renewed node certificate: from 30 days before
    /// `now_ms` to 90 days after.
    pub fn for_node(now_ms: u64) -> Self {
        Self::from(now_ms, NODE_BACKDATE, NODE_LIFETIME)
    }

    /// Returns the ten-year validity of certificates that are not renewed automatically.
    pub fn long_lived(now_ms: u64) -> Self {
        Self::from(now_ms, CLOCK_SKEW, LONG_LIFETIME)
    }

    fn from(now_ms: u64, before: Duration, lifetime: Duration) -> Self {
        Self {
            not_before_ms: now_ms.saturating_sub(before.as_millis() as u64),
            not_after_ms: now_ms.saturating_add(lifetime.as_millis() as u64),
        }
    }

    /// Reads the validity period of a certificate.
    pub(super) fn of(certificate: &CertificateDer<'_>) -> Result<Self, IdentityError> {
        let parsed = X509Certificate::from_der(certificate);
        let (_, parsed) = parsed.map_err(|_| IdentityError::BadCertificate)?;
        let ms = |seconds: i64| u64::try_from(seconds).unwrap_or(0).saturating_mul(1_000);
        let stated = parsed.validity();
        Ok(Self {
            not_before_ms: ms(stated.not_before.timestamp()),
            not_after_ms: ms(stated.not_after.timestamp()),
        })
    }

    /// Returns the signing time of a [long-lived](Self::long_lived) certificate.
    pub(super) fn signed_at(self) -> LogTime {
        LogTime(self.not_before_ms.saturating_add(CLOCK_SKEW.as_millis() as u64))
    }

    pub(super) fn bounds(self) -> Result<(OffsetDateTime, OffsetDateTime), IdentityError> {
        let at = |ms: u64| {
            i64::try_from(ms / 1_000)
                .ok()
                .and_then(|seconds| OffsetDateTime::from_unix_timestamp(seconds).ok())
                .ok_or(IdentityError::BadValidity)
        };
        let (from, until) = (at(self.not_before_ms)?, at(self.not_after_ms)?);
        if from < until { Ok((from, until)) } else { Err(IdentityError::BadValidity) }
    }
}
