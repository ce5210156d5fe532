//! Certificates of people and machines that are no nodes: which are good.

use alloc::vec::Vec;

use crate::ids::{PrincipalId, Revision};
use crate::roles::Roles;
use crate::scope::RoleLimit;
use crate::ssh_key::PublicKey;
use crate::text::Label;
use crate::time::LogTime;

/// Certificates of people and machines that are no nodes. A node is who it is as long as it is a
/// member: of its name both are refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum IdentityCommand {
    /// Lists a certificate: it is good from now on. One that is listed already is not listed twice.
    Issue {
        /// The principal it names.
        principal: PrincipalId,
        /// Its serial number.
        serial: u128,
        /// Until when it is valid.
        expires: LogTime,
        /// It is the only one that is good: all others of the principal are revoked.
        instead: bool,
        /// Revision of the principal's certificates; 0: none was ever listed or revoked.
        expected: Option<Revision>,
    },
    /// By a node: extends a listed certificate. A renewal keeps the serial number, so revocation covers it.
    Renew {
        /// The certificate's subject.
        principal: PrincipalId,
        /// Its serial number.
        serial: u128,
        /// The new expiry. An earlier one than is listed changes nothing.
        expires: LogTime,
    },
    /// Revokes one certificate of a principal, or all.
    Revoke {
        /// The principal whose they are.
        principal: PrincipalId,
        /// The one that is revoked; none: all of them.
        serial: Option<u128>,
        /// Revision of the principal's certificates; 0: none was ever listed or revoked.
        expected: Option<Revision>,
    },
    /// Lets whoever has an SSH key in as a person, or whoever has a program's secret in as that program. A key that is there
    /// already gets this owner, name and end.
    PutSshKey {
        /// The principal who logs in with it.
        principal: PrincipalId,
        /// The key.
        key: PublicKey,
        /// Its name, chosen by its owner.
        name: Label,
        /// Until when it is good; none: until it is revoked.
        expires: Option<LogTime>,
    },
    /// Revokes a key: nobody can use it from then on.
    DeleteSshKey {
        /// The key.
        key: PublicKey,
    },
    /// Lets a person choose a password, once.
    Invite {
        /// The person.
        principal: PrincipalId,
        /// The hash of the invitation's secret: [`PublicKey::of_invitation`].
        invitation: PublicKey,
        /// From when on it is not good any more; after [`INVITATION_MAX`](crate::limits::INVITATION_MAX) at the latest.
        expires: LogTime,
    },
    /// Lets a person in by no password and no invitation any more.
    DeletePassword {
        /// The person.
        principal: PrincipalId,
    },
    /// By a node: the OpenID provider lets a person in.
    Vouch {
        /// The person.
        principal: PrincipalId,
        /// The roles of their groups.
        roles: Roles,
        /// Limits of some of these, at most one for each group.
        limits: Vec<RoleLimit>,
        /// From when on the provider has to be asked again; after [`VOUCHER_MAX`](crate::limits::VOUCHER_MAX) at the latest.
        until: LogTime,
    },
}
