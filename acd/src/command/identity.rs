//! Commands that manage the credentials of users and machines other than nodes.

use alloc::vec::Vec;

use crate::ids::{PrincipalId, Revision};
use crate::roles::Roles;
use crate::scope::RoleLimit;
use crate::text::Label;
use crate::time::LogTime;
use crate::values::public_key::PublicKey;

/// A command that manages the credentials of a user or machine.
///
/// Node principals are rejected, because a node's identity follows from its membership.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum IdentityCommand {
    /// Registers a client certificate as valid. A certificate that is already registered is not
    /// duplicated.
    Issue {
        /// The certificate's subject.
        principal: PrincipalId,
        /// The certificate's serial number.
        serial: u128,
        /// The certificate's expiry time.
        expires: LogTime,
        /// Whether to revoke all of the principal's other certificates.
        instead: bool,
        /// The expected revision of the principal's certificates, which is 0 if none was ever
        /// registered or revoked.
        expected: Option<Revision>,
    },
    /// Extends the validity of a registered client certificate. Sent by a node. The serial number
    /// stays the same, so revoking it also revokes the renewed certificate.
    Renew {
        /// The certificate's subject.
        principal: PrincipalId,
        /// The certificate's serial number.
        serial: u128,
        /// The certificate's new expiry time. Ignored if it is earlier than the registered one.
        expires: LogTime,
    },
    /// Revokes one or all of a principal's certificates.
    Revoke {
        /// The certificates' subject.
        principal: PrincipalId,
        /// The serial number of the certificate to revoke, or `None` to revoke all of the
        /// principal's certificates.
        serial: Option<u128>,
        /// The expected revision of the principal's certificates, which is 0 if none was ever
        /// registered or revoked.
        expected: Option<Revision>,
    },
    /// Allows new credentials for a revoked principal. Earlier credentials stay revoked.
    Reactivate {
        /// The user or machine to reactivate.
        principal: PrincipalId,
        /// The expected revision of the principal's certificates.
        expected: Option<Revision>,
    },
    /// Registers a user's SSH key or an integration's API key. If the key is already registered,
    /// its owner, name and expiry are replaced.
    PutSshKey {
        /// The user or integration that owns the SSH or API key.
        principal: PrincipalId,
        /// The SSH or API key to register.
        key: PublicKey,
        /// A name for the key, chosen by its owner.
        name: Label,
        /// The expiry time, or `None` if the key is valid until revoked.
        expires: Option<LogTime>,
    },
    /// Revokes an SSH or API key.
    DeleteSshKey {
        /// The SSH or API key to revoke.
        key: PublicKey,
    },
    /// Creates a single-use invitation to choose a password or bind an SSO identity. From feature
    /// level 7, it replaces the user's earlier invitations.
    Invite {
        /// The user who is invited to set a password.
        principal: PrincipalId,
        /// The hash of the invitation's secret. See [`PublicKey::of_invitation`].
        invitation: PublicKey,
        /// The invitation's expiry time, clamped to
        /// [`INVITATION_MAX`](crate::limits::INVITATION_MAX) from now.
        expires: LogTime,
    },
    /// Removes a user's password and invitations.
    DeletePassword {
        /// The user whose password is removed.
        principal: PrincipalId,
    },
    /// Removes an account's [binding](crate::features::sign_in::binding) to an SSO identity, and
    /// ends its SSO sessions.
    UnbindSso {
        /// The account whose binding is removed.
        principal: PrincipalId,
    },
    /// Stores an IdP assertion, the OpenID provider's confirmation that a user's account is still
    /// valid. Sent by a node.
    Vouch {
        /// The user whose account the OpenID provider confirmed.
        principal: PrincipalId,
        /// The roles that the user gets from their groups at the OpenID provider.
        roles: Roles,
        /// The access scopes that restrict some of the user's roles, at most one for each of the
        /// user's groups at the OpenID provider.
        limits: Vec<RoleLimit>,
        /// The time by which the OpenID provider must confirm the user's account again, clamped to
        /// [`VOUCHER_MAX`](crate::limits::VOUCHER_MAX) from now.
        until: LogTime,
    },
}
