//! Sign-in without a client certificate: sessions, passwords, invitations and SSO.

mod apply;
pub mod assertion;
pub mod binding;
mod codec;
mod credential;
mod expiring;
pub mod limits;
pub mod password;
mod queries;
#[cfg(test)]
mod samples;
pub mod session;

pub use self::credential::{CredentialCommand, gateway_principal};

use alloc::string::String;
use alloc::vec::Vec;

use proto::stored::v1::island_item::Item as IslandItem;
use proto::stored::v1::snapshot_item::Item;

use self::binding::{BindingTable, SsoBinding};
use self::expiring::{Expiring, ExpiringTable};
use crate::apply::Outcome;
use crate::apply::access::certificates::check_not_node;
use crate::assertion::IdpAssertion;
use crate::codec::stored::{Stored, malformed};
use crate::collections::digest::Digest;
use crate::command::metadata::{
    centre_wide_metadata, min_level_for_roles, node_only_metadata, own_account_metadata,
};
use crate::command::{Command, CommandMetadata, IdentityCommand, OperationsCommand};
use crate::config::limit;
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::identity::CertificateSubject;
use crate::ids::{ContactId, NodeId, PrincipalId};
use crate::island::Island;
use crate::level;
use crate::password::{Invitation, Password};
use crate::record::AuditRecord;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::sign_in::SignInSession;
use crate::snapshot::{insert_restored, sorted_by_id};
use crate::state::centre::Centre;
use crate::table::{Entity, Fork, HashMode, Table};

/// The credentials and sessions of users who sign in without a client certificate. Sessions,
/// invitations and assertions may have expired.
#[derive(Clone, Default)]
pub(crate) struct SignIn {
    sessions: ExpiringTable<SignInSession>,
    passwords: Table<Password>,
    invitations: ExpiringTable<Invitation>,
    /// The OpenID provider's latest confirmation, for each user, that their account is still valid.
    assertions: ExpiringTable<IdpAssertion>,
    bindings: BindingTable,
}

/// An immutable copy of [`SignIn`].
pub(crate) struct SignInFork {
    sessions: Fork<SignInSession>,
    passwords: Fork<Password>,
    invitations: Fork<Invitation>,
    assertions: Fork<IdpAssertion>,
    bindings: Fork<SsoBinding>,
}

impl Feature for SignIn {
    type Fork = SignInFork;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        use IdentityCommand as I;
        use OperationsCommand as O;
        let by_admin = |name| centre_wide_metadata(name, level::SIGN_IN, &[Role::Admin]);
        let by_user = |name| own_account_metadata(name, level::SIGN_IN);
        match command {
            Command::Credential(command) => command.metadata(),
            Command::Duty(O::SignIn { session, .. }) => {
                let metadata =
                    by_user("sign in").nodes_only("only the SSH log-in of a node reports sign-ins");
                match session {
                    Some(_) => metadata,
                    // The use of a key. See `roles::needed_at` for earlier feature levels.
                    None => {
                        CommandMetadata { roles: metadata.roles.with(Role::Wallboard), ..metadata }
                    }
                }
            }
            Command::Duty(O::SignOut { .. }) => by_user("sign out"),
            Command::Duty(O::SetPassword { .. }) => by_user("choose a password")
                .nodes_only("passwords are chosen by SignIn.WithInvitation"),
            Command::Identity(I::Invite { principal, .. }) => {
                by_admin("identity invite").with_subject(principal)
            }
            Command::Identity(I::DeletePassword { principal }) => {
                by_admin("identity delete-password").with_subject(principal)
            }
            Command::Identity(I::UnbindSso { principal }) => {
                centre_wide_metadata("identity unbind", level::ACCOUNT_BINDING, &[Role::Admin])
                    .with_subject(principal)
            }
            // Not audited: there are several per user per minute, and the sign-in is audited. Only
            // nodes may report the provider's response, not gateways.
            Command::Identity(I::Vouch { roles, limits, .. }) => {
                let all = limits.iter().map(|limit| limit.roles).chain([*roles]);
                let why = "only nodes tell for whom the OpenID provider vouches";
                node_only_metadata(min_level_for_roles(all).max(level::SIGN_IN), why)
            }
            _ => misrouted(),
        }
    }

    fn apply(centre: &mut Centre, sender: Sender<'_>, command: Command) -> Outcome {
        use IdentityCommand as I;
        use OperationsCommand as O;
        match command {
            Command::Credential(command) => command.apply(centre, sender.principal),
            Command::Duty(O::SignIn { way, session }) => {
                centre.sign_in(sender.principal, way, session)
            }
            Command::Duty(O::SignOut { session }) => centre.sign_out(sender.principal, &session),
            Command::Duty(O::SetPassword { invitation, password }) => {
                centre.set_password(sender.principal, &invitation, password)
            }
            Command::Identity(I::Invite { principal, invitation, expires }) => {
                check_not_node(&principal)?;
                centre.invite(principal, invitation, expires)
            }
            Command::Identity(I::DeletePassword { principal }) => {
                check_not_node(&principal)?;
                centre.delete_password(&principal)
            }
            Command::Identity(I::UnbindSso { principal }) => centre.unbind_sso(principal),
            Command::Identity(I::Vouch { principal, roles, limits, until }) => {
                check_not_node(&principal)?;
                centre.put_idp_assertion(principal, roles, limits, until)
            }
            _ => misrouted(),
        }
    }

    fn undo(_: &Centre, _: &Command) -> Option<Command> {
        // A revocation is never undone; a new credential is issued instead.
        None
    }

    fn redact(command: &mut Command, _: u32) {
        if let Command::Duty(OperationsCommand::SetPassword { password, .. })
        | Command::Credential(CredentialCommand::ChangePassword { password, .. }) = command
        {
            *password = None;
        }
    }

    fn is_urgent(command: &Command) -> bool {
        matches!(
            command,
            Command::Duty(_)
                | Command::Identity(
                    IdentityCommand::DeletePassword { .. } | IdentityCommand::UnbindSso { .. }
                )
        )
    }

    #[cfg(test)]
    fn samples() -> Vec<Command> {
        samples::commands()
    }

    fn hash(&self, mode: HashMode, digest: &mut Digest) -> u128 {
        let Self { sessions, passwords, invitations, assertions, bindings } = self;
        let sums = [
            mode.of(sessions, (), digest),
            mode.of(passwords, (), digest),
            mode.of(invitations, (), digest),
            mode.of(assertions, (), digest),
            mode.of(bindings, (), digest),
        ];
        sums.into_iter().fold(0, u128::wrapping_add)
    }

    fn update_cached_hashes(&mut self, digest: &mut Digest) {
        self.sessions.update_cached_hash(digest);
        self.passwords.update_cached_hash(digest);
        self.invitations.update_cached_hash(digest);
        self.assertions.update_cached_hash(digest);
        self.bindings.update_cached_hash(digest);
    }

    fn fork(&self) -> SignInFork {
        SignInFork {
            sessions: self.sessions.fork(),
            passwords: self.passwords.fork(),
            invitations: self.invitations.fork(),
            assertions: self.assertions.fork(),
            bindings: self.bindings.fork(),
        }
    }

    fn write(fork: &SignInFork, kind: ItemKind, out: &mut impl FnMut(Item)) {
        match kind {
            ItemKind::SignInSession => write_table(&fork.sessions, Item::SignInSession, out),
            ItemKind::Password => write_table(&fork.passwords, Item::Password, out),
            ItemKind::Invitation => write_table(&fork.invitations, Item::Invitation, out),
            ItemKind::Voucher => write_table(&fork.assertions, Item::Voucher, out),
            ItemKind::SsoBinding => write_table(&fork.bindings, Item::SsoBinding, out),
            _ => misrouted(),
        }
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        let Self { sessions, passwords, invitations, assertions, bindings } =
            &mut centre.features.sign_in;
        match item {
            Item::SignInSession(stored) => {
                let session = SignInSession::from_stored(stored, "SignInSession")?;
                let max = limits::sessions_max(level::LATEST);
                restore_expiring(sessions, session, "sessions of people", max)
            }
            Item::Password(stored) => {
                let password = Password::from_stored(stored, "Password")?;
                let key = ItemKey::Text(password.key().into());
                insert_restored(passwords, password, "passwords of people", limits::PASSWORDS_MAX)?;
                Ok(key)
            }
            Item::Invitation(stored) => {
                let invitation = Invitation::from_stored(stored, "Invitation")?;
                let what = "invitations of people";
                restore_expiring(
                    invitations,
                    invitation,
                    what,
                    limits::invitations_max(level::LATEST),
                )
            }
            Item::Voucher(stored) => {
                let assertion = IdpAssertion::from_stored(stored, "Voucher")?;
                let what = "people who sign in by the provider";
                restore_expiring(assertions, assertion, what, limits::VOUCHERS_MAX)
            }
            Item::SsoBinding(stored) => {
                let binding = SsoBinding::from_stored(stored, "SsoBinding")?;
                let what = "people who sign in by the provider";
                limit(what, bindings.len() + 1, limits::SSO_BINDINGS_MAX)?;
                let key = binding.key();
                if bindings.find(key).is_some() || bindings.account_of(&binding.identity).is_some()
                {
                    return Err(malformed(alloc::format!("{key} is twice among the {what}")));
                }
                let key = ItemKey::Text(key.into());
                bindings.insert(binding);
                Ok(key)
            }
            _ => misrouted(),
        }
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        let Self { sessions, passwords, invitations, assertions, bindings } =
            &centre.features.sign_in;
        if !(sessions.is_consistent()
            && invitations.is_consistent()
            && assertions.is_consistent()
            && bindings.is_consistent())
        {
            return Err("an index of a sign-in table is outdated".into());
        }
        let is_bounded = sessions.len() <= limits::sessions_max(centre.feature_level)
            && passwords.len() <= limits::PASSWORDS_MAX
            && invitations.len() <= limits::invitations_max(centre.feature_level)
            && assertions.len() <= limits::VOUCHERS_MAX
            && bindings.len() <= limits::SSO_BINDINGS_MAX;
        if is_bounded { Ok(()) } else { Err("a sign-in table exceeds its limit".into()) }
    }

    fn is_allowed_on_island(command: &Command) -> bool {
        matches!(
            command,
            Command::Duty(OperationsCommand::SignIn { .. } | OperationsCommand::SignOut { .. })
                | Command::Identity(IdentityCommand::Vouch { .. })
                | Command::Credential(CredentialCommand::BindSso { proof: None, .. })
        )
    }

    fn on_island_start(centre: &mut Centre) {
        // An invitation is single-use, so only the cluster may redeem it.
        centre.features.sign_in.invitations.remove_where(|_| true);
    }

    fn on_island_merge(centre: &mut Centre, _: &Island, merged: Merged<'_>) {
        match merged {
            Merged::FeatureItem(IslandItem::SignInSession(stored)) => {
                // Skip an invalid session: its user signs in again.
                if let Ok(session) = SignInSession::from_stored(stored.clone(), "SignInSession") {
                    centre.merge_session(session);
                }
            }
            Merged::AuditEntry(AuditRecord {
                refused: None,
                command: Command::Duty(OperationsCommand::SignOut { session }),
                ..
            }) => {
                let sessions = &mut centre.features.sign_in.sessions;
                sessions.remove_all(sessions.find(session.as_str()));
            }
            Merged::AuditEntry(AuditRecord {
                refused: None,
                command: Command::Credential(CredentialCommand::BindSso { principal, identity, .. }),
                ..
            }) => {
                // If the account has meanwhile got another owner, the user's next renewal fails.
                drop(centre.bind_sso(principal.clone(), identity.clone(), None));
            }
            _ => {}
        }
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // Only staff sign in.
    }

    fn on_recovery(centre: &mut Centre, _: NodeId) {
        // The lost entries may have ended sessions and redeemed invitations.
        centre.features.sign_in.sessions.remove_where(|_| true);
        centre.features.sign_in.invitations.remove_where(|_| true);
    }

    fn on_deletion(_: &mut Centre, _: ObjectKind, _: &str) {
        // A deleted principal's credentials are removed in `on_revocation`.
    }

    fn on_revocation(centre: &mut Centre, principal: &PrincipalId) -> bool {
        let is_removed = centre.permanent_roles(principal).is_empty()
            && !centre.subject(principal).is_some_and(CertificateSubject::is_revoked);
        let Self { sessions, assertions, bindings, .. } = &mut centre.features.sign_in;
        if is_removed {
            bindings.remove(principal);
        }
        let had_sessions = sessions.remove_all(sessions.of_principal(principal));
        assertions.remove_all(assertions.of_principal(principal));
        centre.drop_password(principal) || had_sessions
    }

    fn on_entry(centre: &mut Centre) {
        centre.prune_ended_sessions();
    }

    fn export_from_island(&self, island: &Island, items: &mut Vec<IslandItem>) {
        let mut sessions: Vec<_> = self.sessions.iter().collect();
        sessions.retain(|session| session.began >= island.began);
        sessions.sort_by_key(|session| session.key());
        items.extend(
            sessions.into_iter().map(|session| IslandItem::SignInSession(session.to_stored())),
        );
    }
}

/// Writes one snapshot item for each entity of `table`, in key order.
fn write_table<T: Entity + Stored<M>, M>(
    table: &Fork<T>,
    item: fn(M) -> Item,
    out: &mut impl FnMut(Item),
) {
    sorted_by_id(table).into_iter().for_each(|entity| out(item(entity.to_stored())));
}

/// Inserts an entity from a snapshot into `table`, and returns its sort key.
fn restore_expiring<T: Expiring>(
    table: &mut ExpiringTable<T>,
    entity: T,
    what: &'static str,
    max: usize,
) -> Result<ItemKey, Rejection> {
    let key = ItemKey::Text(entity.key().into());
    table.restore(entity, what, max)?;
    Ok(key)
}
