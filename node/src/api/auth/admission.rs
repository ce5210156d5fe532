//! Admission: whether a caller's certificate, key or session is still valid.

use acd::Centre;
use acd::identity::CertificateSubject;
use acd::ssh_key::PublicKey;
use acd::time::LogTime;
use i18n::error_text;
use proto::error_text::ErrorText;

use crate::errors;
use crate::identity::{CertificateInfo, utc_date};
use crate::rpc::{Caller, CallerCredential};

/// Checks whether a non-node caller is admitted and returns when its admission expires, if ever.
///
/// # Errors
///
/// Returns a human-readable reason if the caller is rejected.
pub(crate) fn check_admission(
    centre: &Centre,
    caller: &Caller,
    now: LogTime,
) -> Result<Option<LogTime>, ErrorText> {
    let Caller { principal, credential, .. } = caller;
    match credential {
        CallerCredential::Certificate(CertificateInfo { serial, signed_at }) => {
            if centre.admits_signed(principal, *serial, *signed_at) {
                return Ok(None);
            }
            let removed = |subject: &CertificateSubject| {
                subject.unlisted.is_some() && subject.is_past(*signed_at)
            };
            Err(match centre.subject(principal).is_some_and(removed) {
                true => error_text!(
                    "access-certificate-principal-removed",
                    serial = format!("{serial:032x}"),
                    principal
                ),
                false => error_text!(
                    "access-certificate-revoked",
                    serial = format!("{serial:032x}"),
                    principal
                ),
            })
        }
        CallerCredential::Key(key) => match centre.owner_of(key, now) {
            Some((owner, until)) if owner == principal => Ok(until),
            _ => {
                if let Some(why) = expired_key_message(centre, key, now) {
                    return Err(why);
                }
                let kind = match (key.is_api_key(), key.is_session()) {
                    (true, _) => "key",
                    (_, true) => "session",
                    _ => "SSH key",
                };
                Err(error_text!("access-credential-invalid", kind, principal))
            }
        },
        CallerCredential::SshCertificate(from) if centre.admits_by_ssh(principal, *from) => {
            Ok(None)
        }
        CallerCredential::SshCertificate(_) if centre.is_revoked(principal) => {
            Err(error_text!("access-principal-revoked", principal))
        }
        CallerCredential::SshCertificate(_) => {
            Err(error_text!("access-ssh-certificate-stale", principal))
        }
        CallerCredential::Unrecorded { verified, session } => match centre.owner_of(session, now) {
            Some((owner, until)) if owner == principal => Ok(until),
            _ => check_admission(
                centre,
                &Caller::new(principal.clone(), CallerCredential::clone(verified)),
                now,
            ),
        },
    }
}

/// Returns the rejection message for an API key or SSH key that has expired.
pub(crate) fn expired_key_message(
    centre: &Centre,
    key: &PublicKey,
    now: LogTime,
) -> Option<ErrorText> {
    let listed = centre.ssh_keys().find(key).filter(|listed| !listed.is_good(now))?;
    let date = utc_date(listed.expires?);
    Some(match key.is_api_key() {
        true => errors::relayed(acd::alarm::api_key_expired(&listed.principal, date)),
        false => errors::relayed(acd::alarm::ssh_key_expired(&listed.principal, date)),
    })
}
