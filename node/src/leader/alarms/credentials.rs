//! Alarms for credentials that expire soon or have expired.

use std::collections::BTreeMap;

use acd::alarm::{self, Alarm, CERTIFICATE_LEFT_MIN};
use acd::ids::{AlarmId, PrincipalId};
use acd::roles::Role;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use openraft_rt::AsyncRuntime;

use super::rules::WantedAlarm;
use crate::identity::{CredentialKind, Expiry, expiring_credentials, utc_date};
use crate::leader::tasks::LeaderTasks;

/// The remaining validity at which the expiry alarm becomes critical for a credential of the CA, a
/// gateway or an ingress.
pub(super) const CRITICAL_THRESHOLD: Millis = Millis::days(7);
/// How long before the CA certificate expires an alarm is raised. Replacing that certificate
/// affects every node and client.
const CA_WARNING: Millis = Millis::days(180);
/// Maximum number of expiry alarms for credentials whose expiry would not interrupt service, so
/// that many credentials issued on the same day cannot displace all other alarms.
const ALARMS_MAX: usize = 20;

/// How a replacement certificate is issued.
#[derive(Clone, Copy)]
enum Remedy {
    Online,
    Offline,
    /// The CA key must first be installed on a node: it is offline, and the principal may use only
    /// certificates that are recorded in the replicated state.
    InstallCaKey,
}

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Returns the credential alarms that should be active.
    pub(super) fn credential_alarms(&self, active: &[Alarm]) -> BTreeMap<AlarmId, WantedAlarm> {
        let has_ca_key = self.ca_key_presence.is_present()
            || self.peer_probes.aged_readings().values().any(|(reading, _)| reading.has_ca_key);
        let (now, https) = (LogTime(self.wall_clock.now_ms()), &self.vitals.https_reports);
        let view = self.state.view();
        let centre = view.centre();
        let mut due = expiring_credentials(
            centre,
            &self.vitals.credentials,
            https,
            now,
            now.plus(CA_WARNING),
        );
        due.retain(|expiry| {
            expiry.kind == CredentialKind::CaCertificate
                || expiry.is_within(CERTIFICATE_LEFT_MIN, now)
        });
        let remedy = |principal: &PrincipalId| match centre.subject(principal) {
            _ if has_ca_key => Remedy::Online,
            Some(subject) if subject.good_since().is_none() => Remedy::InstallCaKey,
            _ => Remedy::Offline,
        };
        let mut alarms = alarms_for_expiries(&due, now, active, remedy);
        // A restarted leader has no reports yet. That is no evidence of a renewal.
        let is_unreported = |alarm: &&Alarm| {
            let name = alarm.id.as_str().strip_prefix("https-certificate-expires:");
            name.and_then(|name| PrincipalId::new(name).ok()).is_some_and(|gateway| {
                !https.has_report(&gateway)
                    && centre.roles_of(&gateway).contains(Role::Gateway)
                    && !centre.is_revoked(&gateway)
            })
        };
        let retained =
            active.iter().filter(is_unreported).filter(|alarm| !super::debounce::has_ended(alarm));
        alarms.extend(retained.map(|alarm| (alarm.id.clone(), WantedAlarm::as_raised(alarm))));
        alarms
    }
}

/// Turns credential expiries into alarms. If there are more than the limit allows, alarms that are
/// already active take precedence.
fn alarms_for_expiries(
    due: &[Expiry],
    now: LogTime,
    active: &[Alarm],
    remedy: impl Fn(&PrincipalId) -> Remedy,
) -> BTreeMap<AlarmId, WantedAlarm> {
    let id = |expiry: &Expiry| {
        let subject = expiry.principal.as_ref().map_or("cluster", PrincipalId::as_str);
        AlarmId::new(&format!("{}-expires:{subject}", expiry.kind.name())).ok()
    };
    let named = due.iter().filter_map(|expiry| Some((id(expiry)?, expiry)));
    let (essential, mut others): (Vec<_>, Vec<_>) = named.partition(|(_, due)| due.is_essential);
    others.sort_by_cached_key(|(id, _)| !active.iter().any(|alarm| alarm.id == *id));
    let has_more = others.len() > ALARMS_MAX;
    others.truncate(ALARMS_MAX);
    let alarms = essential.into_iter().chain(others).filter_map(|(id, expiry)| {
        let critical = expiry.is_essential && expiry.is_within(CRITICAL_THRESHOLD, now);
        Some((id, WantedAlarm { text: describe(expiry, now, &remedy)?, critical }))
    });
    let mut alarms: BTreeMap<_, _> = alarms.collect();
    if has_more
        && let Ok(id) = AlarmId::new("credentials-expire:more")
        && let Ok(text) = Label::new(&alarm::more_credentials_expire())
    {
        alarms.insert(id, WantedAlarm { text, critical: false });
    }
    alarms
}

fn describe(
    expiry: &Expiry,
    now: LogTime,
    remedy: &impl Fn(&PrincipalId) -> Remedy,
) -> Option<Label> {
    use CredentialKind::{ApiKey, CaCertificate, Certificate, HttpsCertificate, JoinToken, SshKey};
    let (date, name) = (utc_date(expiry.expires), expiry.principal.as_ref());
    let who = name.map_or("", PrincipalId::as_str);
    let condition = match (expiry.kind, expiry.expires <= now) {
        (CaCertificate, false) => alarm::ca_certificate_expires(date),
        (CaCertificate, true) => alarm::ca_certificate_expired(date),
        (Certificate, false) => alarm::certificate_expires(who, date),
        (Certificate, true) => alarm::certificate_expired(who, date),
        (HttpsCertificate, false) => alarm::https_certificate_expires(who, date),
        (HttpsCertificate, true) => alarm::https_certificate_expired(who, date),
        (ApiKey, false) => alarm::api_key_expires(who, date),
        (ApiKey, true) => alarm::api_key_expired(who, date),
        (JoinToken, false) => alarm::join_token_expires(who, date),
        (JoinToken, true) => alarm::join_token_expired(who, date),
        (SshKey, false) => alarm::ssh_key_expires(who, date),
        (SshKey, true) => alarm::ssh_key_expired(who, date),
    };
    let Some(remedy) = name.filter(|_| expiry.kind == Certificate).map(remedy) else {
        return Label::new(&condition).ok();
    };
    let with_command = |who| {
        let command = match remedy {
            Remedy::Online => alarm::issue_online(who),
            Remedy::Offline => alarm::issue_offline(who),
            Remedy::InstallCaKey => alarm::install_ca_key(),
        };
        Label::new(&format!("{condition}; {command}")).ok()
    };
    // The longest names do not fit into a label twice.
    with_command(who).or_else(|| with_command("NAME"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::leader::alarms::debounce::tests::{active_alarms, wanted_alarms};

    /// The current time in these tests: 2024-10-04.
    const NOW: LogTime = LogTime(20_000 * 86_400_000);

    fn certificate(name: &str, day: u64, is_essential: bool) -> Expiry {
        Expiry {
            kind: CredentialKind::Certificate,
            principal: Some(PrincipalId::new(name).unwrap()),
            expires: LogTime(0).plus(Millis::days(day)),
            is_essential,
            lifetime: None,
        }
    }

    fn only_alarm(expiry: Expiry, remedy: Remedy) -> (String, bool) {
        let (_, alarm) = alarms_for_expiries(&[expiry], NOW, &[], |_| remedy)
            .pop_first()
            .expect("a valid alarm ID");
        (alarm.text.as_str().to_owned(), alarm.critical)
    }

    #[test]
    fn gateway_certificate_warns_then_becomes_critical_then_is_expired() {
        let at = |day| only_alarm(certificate("pbx", day, true), Remedy::Online);
        let command = "run `quorumcall identity issue pbx --out FILE`";
        let text = |state: &str| format!("the certificate of pbx {state}; {command}");
        assert_eq!(at(20_020), (text("expires on 2024-10-24"), false));
        assert_eq!(at(20_003), (text("expires on 2024-10-07"), true));
        assert_eq!(at(19_999), (text("expired on 2024-10-03"), true));
        assert!(!only_alarm(certificate("vera", 19_999, false), Remedy::Online).1);
    }

    #[test]
    fn margins_shrink_with_a_short_lifetime() {
        let levels = |lifetime_days, hours_left: u64| {
            let expiry = Expiry {
                kind: CredentialKind::HttpsCertificate,
                expires: NOW.plus(Millis::minutes(60 * hours_left)),
                lifetime: Some(Millis::days(lifetime_days)),
                ..certificate("web", 0, true)
            };
            (expiry.is_within(CERTIFICATE_LEFT_MIN, NOW), only_alarm(expiry, Remedy::Online).1)
        };
        assert_eq!(
            [8, 6, 1].map(|it| levels(1, it)),
            [(false, false), (true, false), (true, true)]
        );
        assert_eq!([26, 24].map(|days| levels(398, 24 * days)), [(false, false), (true, false)]);
    }

    #[test]
    fn offline_command_fits_for_every_name_length() {
        for length in 1..=acd::limits::SLUG_BYTES_MAX {
            let expiry = certificate(&"x".repeat(length), 20_020, true);
            let (text, _) = only_alarm(expiry, Remedy::Offline);
            assert!(
                text.contains("quorumcall node issue --authority ca.pem --principal"),
                "{text}"
            );
        }
    }

    #[test]
    fn mass_expiry_is_summarised_and_keeps_gateways_and_active_alarms() {
        let mut due: Vec<_> =
            (0..500).map(|n| certificate(&format!("a{n}"), 20_001, false)).collect();
        due.push(certificate("pbx", 20_020, true));
        let active =
            active_alarms(&wanted_alarms([("certificate-expires:a499".to_owned(), false)]));
        let alarms = alarms_for_expiries(&due, NOW, &active, |_| Remedy::Online);
        assert_eq!(alarms.len(), ALARMS_MAX + 2);
        for id in ["certificate-expires:pbx", "certificate-expires:a499", "credentials-expire:more"]
        {
            assert!(alarms.contains_key(&AlarmId::new(id).unwrap()), "{id}");
        }
    }
}
