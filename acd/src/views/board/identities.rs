//! Snapshots of user and machine identities.

use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::features::sign_in::SignInFork;
use crate::identity::CertificateSubject;
use crate::ids::PrincipalId;
use crate::roles::Principal;
use crate::ssh_key::SshKeys;
use crate::state::centre::Centre;
use crate::table::Fork;

/// A snapshot of the principals that have manually assigned roles, SSH keys, passwords,
/// invitations, sessions, or registered or revoked certificates.
///
/// Principals known only as having been removed are excluded.
pub struct Identities {
    subjects: Fork<CertificateSubject>,
    principals: Fork<Principal>,
    ssh_keys: Arc<SshKeys>,
    sign_in: SignInFork,
}

impl Centre {
    /// Takes an immutable snapshot of the principals and their credentials. Call this between log
    /// entries, not while one is being applied.
    pub fn identities(&self) -> Identities {
        Identities {
            subjects: self.subjects.fork(),
            principals: self.principals.fork(),
            ssh_keys: self.ssh_keys().clone(),
            sign_in: self.fork_sign_in(),
        }
    }
}

impl Identities {
    /// Returns the first `count` principal ids that sort after `after`, in ascending order. Scans
    /// all principals.
    pub fn after(&self, after: &str, count: usize) -> Vec<PrincipalId> {
        let holders = self.subjects.iter().filter(|subject| subject.removed().is_none());
        let names = holders.map(|subject| &subject.id);
        let names = names.chain(self.principals.iter().map(|principal| &principal.id));
        let names = names.chain(self.ssh_keys.iter().map(|key| &key.principal));
        let names = names.chain(self.sign_in.principals());
        let mut first: BTreeSet<&PrincipalId> = BTreeSet::new();
        for name in names.filter(|name| name.as_str() > after) {
            first.insert(name);
            if first.len() > count {
                first.pop_last();
            }
        }
        first.into_iter().cloned().collect()
    }
}
