//! Read accessors for principals, credentials and access rights.

use alloc::vec::Vec;

use super::Centre;
use crate::identity::CertificateSubject;
use crate::ids::PrincipalId;
use crate::roles::{Principal, Role};
use crate::time::LogTime;

impl Centre {
    /// Looks up a principal with manually assigned roles.
    pub fn principal(&self, id: &PrincipalId) -> Option<&Principal> {
        self.principals.by_key(id.as_str())
    }

    /// Iterates over the admins in id order.
    pub fn admins(&self) -> impl Iterator<Item = &PrincipalId> {
        let admins = self.principals.iter().filter(|p| p.roles.contains(Role::Admin));
        let mut admins: Vec<_> = admins.map(|principal| &principal.id).collect();
        admins.sort();
        admins.into_iter()
    }

    /// Iterates over the principals with manually assigned roles, in arbitrary order.
    pub fn principals(&self) -> impl Iterator<Item = &Principal> {
        self.principals.iter()
    }

    /// Returns a principal's client certificates, or `None` if none was ever registered or revoked.
    pub fn subject(&self, principal: &PrincipalId) -> Option<&CertificateSubject> {
        self.subjects.by_key(principal.as_str())
    }

    /// Iterates over the principals with registered or revoked client certificates, in arbitrary
    /// order.
    pub fn subjects(&self) -> impl Iterator<Item = &CertificateSubject> {
        self.subjects.iter()
    }

    /// Returns whether the client certificate with this principal and serial number may
    /// authenticate, when its signing time is unknown. The caller must have verified the signature.
    /// Does not apply to node certificates.
    #[doc(alias = "accepts_certificate")]
    pub fn admits(&self, principal: &PrincipalId, serial: u128) -> bool {
        self.admits_signed(principal, serial, LogTime(0))
    }

    /// Returns whether the client certificate with this principal and serial number, signed at
    /// `signed`, may authenticate. The caller must have verified the signature. Does not apply to
    /// node certificates.
    #[doc(alias = "accepts_signed_certificate")]
    pub fn admits_signed(&self, principal: &PrincipalId, serial: u128, signed: LogTime) -> bool {
        self.subject(principal).is_none_or(|subject| subject.admits_signed(serial, signed))
            && !self.is_revoked(principal)
    }

    /// Returns whether an OpenSSH certificate for `principal` may authenticate. Such certificates
    /// are not registered in the state, so one is rejected only if the principal is revoked or
    /// `valid_from` predates a revocation.
    #[doc(alias = "accepts_ssh_certificate")]
    pub fn admits_by_ssh(&self, principal: &PrincipalId, valid_from: LogTime) -> bool {
        self.subject(principal).is_none_or(|subject| !subject.is_past(valid_from))
            && !self.is_revoked(principal)
    }

    /// Returns whether all of a principal's certificates are revoked.
    pub fn is_revoked(&self, principal: &PrincipalId) -> bool {
        let is_revoked = |subject: &CertificateSubject| {
            subject.is_revoked()
                || subject.is_barred() && self.permanent_roles(principal).is_empty()
        };
        !self.subjects.is_empty() && self.subject(principal).is_some_and(is_revoked)
    }
}
