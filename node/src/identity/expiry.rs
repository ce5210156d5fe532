//! The expiry dates of the cluster's credentials, for alarms and metrics.
//!
//! Client certificates and keys come from the replicated state. Gateways report their HTTPS
//! certificates to every node. Certificates issued offline are not listed, but they are valid for
//! ten years and so outlast the CA certificate. Node certificates are part of each node's vitals.
//! Sessions, invitations and single-use join tokens are short-lived by design.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::Centre;
use acd::alarm::{CERTIFICATE_LEFT_MIN, scale_to_lifetime};
use acd::ids::PrincipalId;
use acd::roles::{Role, Roles};
use acd::time::{LogTime, Millis};
use time::OffsetDateTime;

use super::{Credentials, Validity};

/// How long after its expiry a credential is still reported in alarms and metrics. Does not apply
/// to credentials whose expiry interrupts calls.
const EXPIRED_REPORTED_FOR: Millis = Millis::days(30);
/// The age at which a gateway's report of its HTTPS certificate expiry is superseded by reports
/// from other gateways with the same principal. Gateways report once a minute.
const REPORT_STALE_AGE: Millis = Millis::minutes(5);
/// Maximum number of gateways per principal whose reports of HTTPS certificate expiry are kept.
const REPORTS_PER_PRINCIPAL_MAX: usize = 16;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CredentialKind {
    CaCertificate,
    Certificate,
    HttpsCertificate,
    ApiKey,
    SshKey,
    JoinToken,
}

impl CredentialKind {
    /// Returns this kind's name, which is used as the metric label and as the prefix of the alarm
    /// id.
    pub fn name(self) -> &'static str {
        match self {
            Self::CaCertificate => "ca-certificate",
            Self::Certificate => "certificate",
            Self::HttpsCertificate => "https-certificate",
            Self::ApiKey => "api-key",
            Self::SshKey => "ssh-key",
            Self::JoinToken => "join-token",
        }
    }
}

/// The earliest expiry among a principal's credentials of one kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expiry {
    pub kind: CredentialKind,
    /// The principal that owns the credential, the site of a join token, or `None` for the CA
    /// certificate.
    pub principal: Option<PrincipalId>,
    pub expires: LogTime,
    /// Whether the expiry would interrupt service, because the credential belongs to the CA, a
    /// gateway or an ingress.
    pub is_essential: bool,
    /// The length of the validity period of an HTTPS certificate, if its gateway reports it.
    pub lifetime: Option<Millis>,
}

impl Expiry {
    /// Returns whether less than `margin` is left at `now`. The margin shrinks with a lifetime
    /// below 90 days, so that no alarm precedes the renewal.
    pub fn is_within(&self, margin: Millis, now: LogTime) -> bool {
        self.expires < now.plus(self.lifetime.map_or(margin, |it| scale_to_lifetime(margin, it)))
    }
}

/// Returns the credentials that expire before `until`: first those whose expiry would interrupt
/// service, and otherwise the earliest first. `now` is wall time. Scans all certificates and keys
/// in the replicated state.
pub fn expiring_credentials(
    centre: &Centre,
    own: &Credentials,
    https: &HttpsReports,
    now: LogTime,
    until: LogTime,
) -> Vec<Expiry> {
    let mut all = Vec::new();
    let mut add = |kind, principal: &PrincipalId, expires: LogTime, lifetime| {
        let roles = centre.roles_of(principal);
        let is_essential = kind == CredentialKind::HttpsCertificate
            || roles.any_of(Roles::of(&[Role::Gateway, Role::Ingress]));
        let is_recent = now < expires.plus(EXPIRED_REPORTED_FOR);
        let is_in_use = match kind {
            // A gateway that serves only the HTTP API needs no more than the role viewer.
            CredentialKind::HttpsCertificate => {
                roles.any_of(Roles::of(&[Role::Viewer, Role::Gateway]))
            }
            CredentialKind::Certificate if is_essential => true,
            _ => !roles.is_empty() && is_recent,
        };
        if is_in_use && !centre.is_revoked(principal) {
            let principal = Some(principal.clone());
            all.push(Expiry { kind, principal, expires, is_essential, lifetime });
        }
    };
    for subject in centre.subjects() {
        for old in subject.certificates.iter().filter(|listed| listed.expires < until) {
            let mut others = subject.certificates.iter();
            if !others
                .any(|new| is_replacement((new.issued, new.expires), (old.issued, old.expires)))
            {
                add(CredentialKind::Certificate, &subject.id, old.expires, None);
            }
        }
    }
    for key in centre.ssh_keys().iter() {
        if let Some(expires) = key.expires.filter(|expires| *expires < until) {
            let kind =
                if key.key.is_api_key() { CredentialKind::ApiKey } else { CredentialKind::SshKey };
            add(kind, &key.principal, expires, None);
        }
    }
    for (principal, validity) in https.expiries().into_iter().filter(|(_, it)| it.expires < until) {
        add(CredentialKind::HttpsCertificate, &principal, validity.expires, validity.lifetime);
    }
    for token in centre.tokens().filter(|token| centre.is_site_token(token.id)) {
        let (kind, expires) = (CredentialKind::JoinToken, token.expires);
        if token.end.is_none() && expires < until && now < expires.plus(EXPIRED_REPORTED_FOR) {
            // Site ids and principal ids have the same syntax.
            let principal = PrincipalId::new(token.site.as_str()).ok();
            all.push(Expiry { kind, principal, expires, is_essential: false, lifetime: None });
        }
    }
    // The node has verified its CA certificate at its start.
    if let Ok(validity) = Validity::of(own.current().identity.authority())
        && validity.not_after_ms < until.0
    {
        let (kind, expires) = (CredentialKind::CaCertificate, LogTime(validity.not_after_ms));
        all.push(Expiry { kind, principal: None, expires, is_essential: true, lifetime: None });
    }
    all.sort_by(|a, b| (a.kind, &a.principal, a.expires).cmp(&(b.kind, &b.principal, b.expires)));
    all.dedup_by(|later, first| (later.kind, &later.principal) == (first.kind, &first.principal));
    all.sort_by_key(|expiry| (!expiry.is_essential, expiry.expires));
    all
}

/// Returns whether the certificate `new` replaces `old`: it was issued during the expiry warning
/// period of `old`, and expires later. A certificate issued earlier may belong to a second machine.
///
/// Each argument is a pair of issue time and expiry time.
fn is_replacement(new: (LogTime, LogTime), old: (LogTime, LogTime)) -> bool {
    new.0 > old.0 && new.0.plus(CERTIFICATE_LEFT_MIN) >= old.1 && new.1 > old.1
}

/// Formats the UTC date of `time`, such as `2027-03-01`.
pub fn utc_date(time: LogTime) -> String {
    let seconds = (time.0 / 1_000) as i64;
    let at = OffsetDateTime::from_unix_timestamp(seconds);
    at.map_or_else(|_| seconds.to_string(), |at| at.date().to_string())
}

/// The validity period of a gateway's HTTPS certificate.
#[derive(Clone, Copy)]
pub struct HttpsValidity {
    pub expires: LogTime,
    /// `None` from a gateway of release 0.1.6 or earlier.
    pub lifetime: Option<Millis>,
}

struct HttpsReport {
    /// The gateway's address, which distinguishes gateways that share a principal.
    from: Arc<str>,
    received: LogTime,
    /// `None` if the gateway does not serve HTTPS.
    validity: Option<HttpsValidity>,
}

/// The HTTPS certificate expiry that each gateway last reported to this node. Clones share the
/// reports.
#[derive(Clone, Default)]
pub struct HttpsReports(Arc<Mutex<BTreeMap<PrincipalId, Vec<HttpsReport>>>>);

impl HttpsReports {
    pub fn record(
        &self,
        principal: PrincipalId,
        from: Arc<str>,
        validity: Option<HttpsValidity>,
        now: LogTime,
    ) {
        let mut all = self.lock();
        let reports = all.entry(principal).or_default();
        reports.retain(|old| old.from != from && now.since(old.received) < REPORT_STALE_AGE);
        reports.insert(0, HttpsReport { from, received: now, validity });
        reports.truncate(REPORTS_PER_PRINCIPAL_MAX);
    }

    /// Returns whether a gateway with this principal has reported its HTTPS certificate expiry
    /// since the node started.
    pub fn has_report(&self, principal: &PrincipalId) -> bool {
        self.lock().contains_key(principal)
    }

    fn expiries(&self) -> Vec<(PrincipalId, HttpsValidity)> {
        let all = self.lock();
        let earliest = all.iter().filter_map(|(principal, reports)| {
            let reported = reports.iter().filter_map(|report| report.validity);
            Some((principal.clone(), reported.min_by_key(|validity| validity.expires)?))
        });
        earliest.collect()
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<PrincipalId, Vec<HttpsReport>>> {
        // An interrupted update loses at most one report, which is repeated.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(number: u64) -> LogTime {
        LogTime(0).plus(Millis::days(number))
    }

    #[test]
    fn only_a_certificate_issued_during_the_warning_is_a_replacement() {
        let old = (day(0), day(365));
        assert!(is_replacement((day(350), day(715)), old));
        assert!(is_replacement((day(400), day(765)), old));
        assert!(
            !is_replacement((day(100), day(465)), old),
            "the certificate may belong to a second machine"
        );
        assert!(!is_replacement((day(350), day(360)), old));
        assert!(!is_replacement(old, old));
    }

    #[test]
    fn gateways_that_share_a_principal_report_the_earliest_expiry() {
        let (reports, web) = (HttpsReports::default(), PrincipalId::new("web").unwrap());
        let report = |from: &str, expires: Option<LogTime>, now| {
            let validity = expires.map(|expires| HttpsValidity { expires, lifetime: None });
            reports.record(web.clone(), from.into(), validity, now);
            reports.expiries().pop().map(|(_, validity)| validity.expires)
        };
        assert_eq!(report("a", Some(day(5)), day(0)), Some(day(5)));
        assert_eq!(report("b", Some(day(90)), day(0)), Some(day(5)));
        assert_eq!(report("b", Some(day(90)), day(1)), Some(day(90)), "gateway a is gone");
        assert_eq!(report("b", None, day(1)), None);
        assert!(reports.has_report(&web));
    }
}
