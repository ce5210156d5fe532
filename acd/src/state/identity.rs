//! Validity of user and machine certificates.
//!
//! The cluster's CA signs each certificate, which names a principal, and the state lists the valid
//! ones. A principal without a list may use any certificate, because the first operator's is issued
//! before any state exists. A principal whose certificates are all revoked is rejected from the
//! next command on.
//!
//! Names can be reused. A previous holder keeps their files, so the state records when they were
//! removed, and certificates signed before then are invalid for the next holder. Certificates use
//! wall time, which cannot be compared with client-controlled log time; in a replay cluster, only
//! listed certificates are valid for the next holder.
//!
//! Nodes have no entry. A node's certificate is valid while the node is a member, and removing the
//! node revokes it.

use alloc::vec::Vec;

use crate::collections::digest::Digest;
use crate::ids::{PrincipalId, Revision};
use crate::table::Entity;
use crate::time::LogTime;

released_names!(identity);

/// A user or machine certificate that is registered in the cluster's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Certificate {
    /// The certificate's serial number.
    pub serial: u128,
    /// The time at which the certificate was registered in the cluster's state.
    pub issued: LogTime,
    /// The certificate's expiry time.
    pub expires: LogTime,
}

/// The value of `CertificateSubject::since` that invalidates all certificates not registered in the
/// cluster's state, regardless of their signing time.
pub(crate) const ANY_SIGNING_TIME: LogTime = LogTime(u64::MAX);

/// The policy for a principal's certificates that were issued directly with the CA key and so are
/// not registered in the cluster's state. They are valid unless revoked.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unlisted {
    /// The serial numbers of the revoked certificates, in order of revocation.
    pub revoked: Vec<u128>,
    /// Whether the principal was removed while all its certificates were revoked. If so, the
    /// principal's name cannot be used again until it is manually assigned a role.
    pub barred: bool,
}

/// A user or machine that has registered or revoked client certificates in the cluster's state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CertificateSubject {
    /// The user or machine that the certificates name.
    pub id: PrincipalId,
    /// The certificates registered in the cluster's state, in order of issue.
    pub certificates: Vec<Certificate>,
    /// The policy for certificates issued directly with the CA key, which are not registered in the
    /// state. `None` if all of them are revoked.
    pub unlisted: Option<Unlisted>,
    /// The time at which a principal with this name was last removed or had all its certificates
    /// revoked, or 0 if never. Certificates signed earlier are invalid unless they are registered
    /// in the state.
    pub since: LogTime,
    /// Whether the principal may have passwords and keys although all its certificates are revoked.
    pub reactivated: bool,
    /// The revision of this principal's certificate entry, incremented on each change.
    pub revision: Revision,
}

impl CertificateSubject {
    /// Returns whether this principal's certificate with number `serial` is accepted when its
    /// signing time is unknown. The earliest possible signing time is assumed.
    #[doc(alias = "accepts")]
    pub fn admits(&self, serial: u128) -> bool {
        self.admits_signed(serial, LogTime(0))
    }

    /// Returns whether a certificate signed at `signed` is accepted. Expiry is left to the
    /// certificate's verifier.
    #[doc(alias = "accepts_signed")]
    pub fn admits_signed(&self, serial: u128, signed: LogTime) -> bool {
        let is_good =
            |unlisted: &Unlisted| !self.is_past(signed) && !unlisted.revoked.contains(&serial);
        self.certificates.iter().any(|certificate| certificate.serial == serial)
            || self.unlisted.as_ref().is_some_and(is_good)
    }

    /// Returns whether the signing time `signed` precedes the last time that this principal was
    /// removed or had all its certificates revoked. Certificate times have a resolution of one
    /// second.
    #[doc(alias = "predates_revocation")]
    pub fn is_past(&self, signed: LogTime) -> bool {
        signed.0 / 1_000 < self.since.0 / 1_000
    }

    /// Returns the signing time from which certificates that are not registered in the state are
    /// valid, where 0 means any time. Returns `None` if no such certificate is valid.
    #[doc(alias = "valid_since")]
    pub fn good_since(&self) -> Option<LogTime> {
        self.unlisted.as_ref().map(|_| self.since).filter(|since| *since < ANY_SIGNING_TIME)
    }

    /// Returns whether all of this principal's certificates are revoked, without a reactivation.
    pub fn is_revoked(&self) -> bool {
        self.certificates.is_empty() && self.unlisted.is_none() && !self.reactivated
    }

    /// Returns whether this principal was removed while revoked, so that its name cannot be used
    /// until it is manually assigned a role.
    pub(crate) fn is_barred(&self) -> bool {
        self.certificates.is_empty()
            && self.unlisted.as_ref().is_some_and(|unlisted| unlisted.barred)
    }

    /// Returns the time at which a principal with this name was removed, if this entry records
    /// nothing but that removal. Otherwise returns `None`.
    pub fn removed(&self) -> Option<LogTime> {
        let unlisted = self.unlisted.as_ref().filter(|_| self.certificates.is_empty())?;
        let is_all = unlisted.revoked.is_empty() && !unlisted.barred;
        (is_all && self.since > LogTime(0)).then_some(self.since)
    }

    /// Returns whether the subject may have a valid, unexpired certificate.
    pub(crate) fn can_act(&self, now: LogTime) -> bool {
        self.good_since().is_some() || self.certificates.iter().any(|c| now < c.expires)
    }
}

impl Entity for CertificateSubject {
    type Names<'a> = ();
    const KIND: u8 = 10;

    fn key(&self) -> &str {
        self.id.as_str()
    }

    fn digest(&self, (): (), out: &mut Digest) {
        let Self { id, certificates, unlisted, since, reactivated, revision } = self;
        out.str(id.as_str()).u64(revision.0);
        out.list(certificates.iter(), |out, certificate| {
            let Certificate { serial, issued, expires } = certificate;
            out.u128(*serial).u64(issued.0).u64(expires.0);
        });
        out.option(unlisted.as_ref(), |out, Unlisted { revoked, barred: _ }| {
            out.list(revoked.iter(), |out, serial| {
                out.u128(*serial);
            });
        });
        let barred = unlisted.as_ref().is_some_and(|but| but.barred);
        // Omitted when unset, for hash compatibility with older states.
        if *since > LogTime(0) || barred {
            out.u64(since.0).u8(u8::from(barred));
        }
        if *reactivated {
            out.u8(1);
        }
    }
}
