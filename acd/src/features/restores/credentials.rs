//! Exports the safeguards, and applies their revocations to the state of an older backup.
//!
//! The state keeps no trace of a revoked key or password, so the safeguards list the valid ones.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use proto::stored::v1::{self, Safeguards};

use crate::apply::access::certificates::invalidates_certificate;
use crate::codec::stored::Stored;
use crate::command::{Command, IdentityCommand};
use crate::features::sign_in::SignIn;
use crate::features::ssh_keys::KeyRegistry;
use crate::features::{Feature, Sender, dispatch};
use crate::identity::{CertificateSubject, Unlisted};
use crate::ids::PrincipalId;
use crate::level::SAFE_RESTORES;
use crate::limits::CERTIFICATES_PER_HOLDER_MAX;
use crate::rejection::Rejection;
use crate::roles::{Role, Roles};
use crate::state::centre::Centre;
use crate::time::LogTime;

/// The admin that a restore creates if none of the backup's admins remains.
const FALLBACK_ADMIN: &str = "restore-admin";

impl Centre {
    pub(super) fn on_credentials_changed(&mut self) {
        if self.supports_level(SAFE_RESTORES) {
            self.features.restores.state.credentials_changed_ms = self.now().0;
        }
    }

    /// Returns the time of the latest change to a credential or a role since feature level 6.
    pub fn credentials_changed_ms(&self) -> u64 {
        self.features.restores.state.credentials_changed_ms
    }

    /// Returns the safeguards, without the cluster's id, its members, the assets' contents and the
    /// [erasure times](Self::erasure_times_from). From feature level 6, the result does not depend on
    /// the time of the call.
    pub fn safeguards(&self) -> Safeguards {
        let mut subjects: Vec<v1::Holder> = self.subjects().map(|it| it.to_stored()).collect();
        subjects.sort_by(|one, other| one.id.cmp(&other.id));
        let passwords = self.passwords().map(|password| v1::Password {
            principal: password.principal.as_str().into(),
            hash: String::new(),
            chosen_ms: password.chosen.0,
        });
        let mut passwords: Vec<_> = passwords.collect();
        passwords.sort_by(|one, other| one.principal.cmp(&other.principal));
        let mut sso_bindings: Vec<v1::SsoBinding> = self.sso_bindings().map(Into::into).collect();
        sso_bindings.sort_by(|one, other| one.principal.cmp(&other.principal));
        Safeguards {
            credentials_at_ms: match self.supports_level(SAFE_RESTORES) {
                true => self.features.restores.state.credentials_changed_ms,
                false => self.now().0,
            },
            subjects,
            grants: Some(self.grants()),
            keys: self.ssh_keys().iter().map(|key| key.to_stored()).collect(),
            passwords,
            phone_pins: self.phone_pin_safeguards(),
            sso_bindings,
            do_not_call: self.do_not_call().map(|state| state.to_stored()),
            recent: self.recent_do_not_call().values().map(Into::into).collect(),
            ..Safeguards::default()
        }
    }

    /// While restoring a backup, repeats the later revocations in `safeguards`. Returns the
    /// principals that lose a certificate, key, password or SSO binding.
    ///
    /// # Errors
    ///
    /// Fails if the safeguards are malformed. The state must then be discarded.
    pub fn reapply_revocations(
        &mut self,
        safeguards: &Safeguards,
    ) -> Result<BTreeSet<PrincipalId>, Rejection> {
        let at = LogTime(safeguards.credentials_at_ms);
        let events = core::mem::take(&mut self.events);
        let mut affected = BTreeSet::new();

        let valid: BTreeMap<_, _> =
            safeguards.keys.iter().map(|it| (it.key.as_str(), it)).collect();
        let keys = self.ssh_keys().clone();
        for key in keys.iter().filter(|key| key.added <= at) {
            // A key that has another owner or an earlier expiry is revoked in its old form.
            let is_valid = valid.get(key.key.as_str()).is_some_and(|it| {
                it.principal == key.principal.as_str()
                    && it.expires_ms.is_none_or(|end| !key.is_good(LogTime(end)))
            });
            if !is_valid {
                let command = Command::from(IdentityCommand::DeleteSshKey { key: key.key.clone() });
                KeyRegistry::apply(
                    self,
                    Sender { principal: &key.principal, reason: None },
                    command,
                )?;
                affected.insert(key.principal.clone());
            }
        }

        let valid = safeguards.passwords.iter().map(|it| (it.principal.as_str(), it.chosen_ms));
        let valid: BTreeSet<_> = valid.collect();
        let replaced = self
            .passwords()
            .filter(|it| it.chosen <= at && !valid.contains(&(it.principal.as_str(), it.chosen.0)));
        for principal in Vec::from_iter(replaced.map(|it| it.principal.clone())) {
            SignIn::on_revocation(self, &principal);
            affected.insert(principal);
        }

        let valid = safeguards.sso_bindings.iter().map(|it| (it.principal.as_str(), it.bound_ms));
        let valid: BTreeSet<_> = valid.collect();
        let reset = self
            .sso_bindings()
            .filter(|it| it.bound <= at && !valid.contains(&(it.principal.as_str(), it.bound.0)));
        for principal in Vec::from_iter(reset.map(|it| it.principal.clone())) {
            self.drop_binding(&principal);
            affected.insert(principal);
        }

        affected.extend(self.remove_replaced_phone_pins(safeguards));
        for stored in &safeguards.subjects {
            let subject = CertificateSubject::from_stored(stored.clone(), "Holder")?;
            affected.extend(self.adopt_subject(subject, at)?);
        }
        self.events = events;
        if self.supports_level(SAFE_RESTORES) {
            // The next safeguards must cover these revocations too.
            let changed = &mut self.features.restores.state.credentials_changed_ms;
            *changed = at.0.max(*changed);
        }
        Ok(affected)
    }

    /// Replaces a principal's certificates with those valid `at` a later revision, so that a rotated
    /// certificate keeps working. Returns the principal if a certificate becomes invalid.
    fn adopt_subject(
        &mut self,
        mut later: CertificateSubject,
        at: LogTime,
    ) -> Result<Option<PrincipalId>, Rejection> {
        let own = self.subject_or_new(&later.id);
        if later.revision <= own.revision {
            return Ok(None);
        }
        // On a diverged copy of the cluster, the higher revision may be the older one.
        let room = CERTIFICATES_PER_HOLDER_MAX - later.certificates.len();
        later.certificates.extend(own.certificates.iter().filter(|it| it.issued > at).take(room));
        let is_revocation = invalidates_certificate(&own, &later);
        // Storing increments the revision.
        later.revision.0 -= 1;
        self.store_subject(later)?;
        Ok(is_revocation.then_some(own.id))
    }

    /// While restoring a backup whose admins have all been revoked or demoted since, creates an admin
    /// for certificates that the CA key signs from `now` on. Returns that admin.
    ///
    /// # Errors
    ///
    /// Fails if the centre has no room for another principal.
    pub fn ensure_admin(&mut self, now: LogTime) -> Result<Option<PrincipalId>, Rejection> {
        if self.admins().any(|admin| self.subject(admin).is_none_or(|it| it.can_act(now))) {
            return Ok(None);
        }
        self.add_fallback_admin(now).map(Some)
    }

    /// While restoring a backup, creates an admin for certificates that the CA key signs from `now`
    /// on. Returns that admin.
    ///
    /// # Errors
    ///
    /// Fails if the centre has no room for another principal.
    pub fn add_fallback_admin(&mut self, now: LogTime) -> Result<PrincipalId, Rejection> {
        let admin = PrincipalId::new(FALLBACK_ADMIN)?;
        let roles = Roles::of(&[Role::Viewer, Role::Supervisor, Role::Operator, Role::Admin]);
        self.configure_principal(&admin, roles, None, None)?;
        // The credentials from an earlier restore must not return.
        dispatch::on_revocation(self, &admin);
        self.drop_binding(&admin);
        self.store_subject(CertificateSubject {
            certificates: Vec::new(),
            unlisted: Some(Unlisted::default()),
            since: now,
            reactivated: false,
            ..self.subject_or_new(&admin)
        })?;
        Ok(admin)
    }
}
