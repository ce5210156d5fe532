//! Bindings between accounts and SSO identities.
//!
//! Providers let user names be changed and reused, so only the issuer and the subject identify a
//! user (OpenID Connect Core 1.0, section 5.7). An account has at most one identity, and an identity
//! at most one account. The user name matters only for the first sign-in, and only if
//! [`Centre::can_bind_by_name`] holds. Otherwise the user must present an invitation or the password.
//!
//! A binding survives deactivation, so that a new user name at the provider does not restore access.
//! It ends with the account's last role, because the account's name may then be reused.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use core::ops::Deref;

use super::limits::SSO_SUBJECT_BYTES_MAX;
use crate::codec::stored::malformed;
use crate::collections::digest::Digest;
use crate::features::ItemKind;
use crate::ids::PrincipalId;
use crate::rejection::Rejection;
use crate::roles::{OF_MACHINES, Role};
use crate::state::centre::Centre;
use crate::table::{Entity, Table};
use crate::text::Label;
use crate::time::LogTime;

/// An OpenID provider's permanent, case-sensitive id for a user: the `sub` claim.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SsoSubject(String);

impl SsoSubject {
    /// Parses a `sub` claim.
    ///
    /// # Errors
    ///
    /// Fails if `text` is empty, has control characters or exceeds [`SSO_SUBJECT_BYTES_MAX`].
    pub fn new(text: &str) -> Result<Self, Rejection> {
        let fits = (1..=SSO_SUBJECT_BYTES_MAX).contains(&text.len());
        match fits && !text.chars().any(char::is_control) {
            true => Ok(Self(text.into())),
            false => Err(malformed(format!("SsoIdentity.subject: {} B", text.len()))),
        }
    }

    /// Returns the claim's text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// A user at an OpenID provider.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SsoIdentity {
    /// The provider's issuer URL.
    pub issuer: Label,
    /// The user's id, which is unique for the issuer.
    pub subject: SsoSubject,
}

impl SsoIdentity {
    fn index_key(&self) -> (String, SsoSubject) {
        (self.issuer.as_str().into(), self.subject.clone())
    }
}

/// The only SSO identity that can sign in to an account.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SsoBinding {
    /// The account.
    pub principal: PrincipalId,
    /// The account's owner at the provider.
    pub identity: SsoIdentity,
    /// The time at which the account was bound.
    pub bound: LogTime,
}

impl Entity for SsoBinding {
    type Names<'a> = ();
    const KIND: u8 = ItemKind::SsoBinding as u8;

    fn key(&self) -> &str {
        self.principal.as_str()
    }

    fn digest(&self, (): (), out: &mut Digest) {
        let Self { principal, identity: SsoIdentity { issuer, subject }, bound } = self;
        out.str(principal.as_str()).str(issuer.as_str()).str(subject.as_str()).u64(bound.0);
    }
}

/// A [`Table`] of bindings by account, with a derived index by identity.
#[derive(Clone, Default)]
pub(super) struct BindingTable {
    table: Table<SsoBinding>,
    accounts: BTreeMap<(String, SsoSubject), PrincipalId>,
}

impl Deref for BindingTable {
    type Target = Table<SsoBinding>;

    fn deref(&self) -> &Table<SsoBinding> {
        &self.table
    }
}

impl BindingTable {
    pub(super) fn account_of(&self, identity: &SsoIdentity) -> Option<&PrincipalId> {
        self.accounts.get(&identity.index_key())
    }

    /// Adds a binding whose account and identity are both unbound.
    pub(super) fn insert(&mut self, binding: SsoBinding) {
        self.accounts.insert(binding.identity.index_key(), binding.principal.clone());
        self.table.insert(binding);
    }

    /// Removes an account's binding, and returns whether there was one.
    pub(super) fn remove(&mut self, principal: &PrincipalId) -> bool {
        let Some(slot) = self.table.find(principal.as_str()) else { return false };
        let binding = self.table.remove(slot);
        self.accounts.remove(&binding.identity.index_key());
        true
    }

    pub(super) fn update_cached_hash(&mut self, digest: &mut Digest) {
        self.table.update_cached_hash(digest);
    }

    /// Returns whether the index lists exactly the table's bindings.
    pub(super) fn is_consistent(&self) -> bool {
        self.accounts.len() == self.table.len()
            && self.table.iter().all(|it| self.account_of(&it.identity) == Some(&it.principal))
    }
}

impl Centre {
    /// Iterates over the SSO bindings in arbitrary order.
    pub fn sso_bindings(&self) -> impl Iterator<Item = &SsoBinding> {
        self.features.sign_in.bindings.iter()
    }

    /// Returns an account's SSO binding.
    pub fn sso_binding(&self, principal: &PrincipalId) -> Option<&SsoBinding> {
        self.features.sign_in.bindings.by_key(principal.as_str())
    }

    /// Returns the account that is bound to `identity`.
    pub fn sso_account(&self, identity: &SsoIdentity) -> Option<&PrincipalId> {
        self.features.sign_in.bindings.account_of(identity)
    }

    /// Returns whether a matching user name at the provider suffices to claim an account.
    ///
    /// It does not if the account is bound or has a password, or if it has manually assigned roles
    /// and a certificate, key or open invitation. It never does for machines and admins, whose
    /// certificates may have been issued offline, as the first operator's is.
    pub fn can_bind_by_name(&self, principal: &PrincipalId) -> bool {
        let sign_in = &self.features.sign_in;
        if self.sso_binding(principal).is_some() || self.password_of(principal).is_some() {
            return false;
        }
        let Some(roles) = self.principal(principal).map(|it| it.roles).filter(|it| !it.is_empty())
        else {
            return true;
        };
        let now = self.certificate_time();
        let is_invited = (sign_in.invitations.of_principal(principal).into_iter())
            .any(|slot| now < sign_in.invitations.get(slot).expires);
        let has_credential = is_invited
            || self.subject(principal).is_some_and(|subject| !subject.certificates.is_empty())
            || self.ssh_keys().iter().any(|key| key.principal == *principal);
        !(has_credential || roles.any_of(OF_MACHINES.with(Role::Admin)))
    }
}
