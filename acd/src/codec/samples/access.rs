//! Sample commands for identities, sessions, elevations and alarms.

use alloc::{vec, vec::Vec};

use super::values::{TIMESTAMP, alarm, contact, label, principal, scope};
use crate::command::{IdentityCommand, NewSession, OperationsCommand};
use crate::ids::{Revision, Seq};
use crate::password::PasswordHash;
use crate::roles::{Role, Roles};
use crate::scope::RoleLimit;
use crate::ssh_key::PublicKey;
use crate::time::Millis;

pub(super) fn identities() -> Vec<IdentityCommand> {
    use IdentityCommand as I;
    let mut samples = Vec::new();
    for set in [true, false] {
        samples.extend([
            I::Issue {
                principal: principal(),
                serial: 7,
                expires: TIMESTAMP,
                instead: set,
                expected: None,
            },
            I::Issue {
                principal: principal(),
                serial: 7,
                expires: TIMESTAMP,
                instead: set,
                expected: Some(Revision(5)),
            },
            I::Revoke {
                principal: principal(),
                serial: set.then_some(u128::MAX),
                expected: set.then_some(Revision(0)),
            },
            I::PutSshKey {
                principal: principal(),
                key: ssh_key(),
                name: label(),
                expires: set.then_some(TIMESTAMP),
            },
            I::DeleteSshKey { key: ssh_key() },
            I::Invite { principal: principal(), invitation: invitation(), expires: TIMESTAMP },
            I::DeletePassword { principal: principal() },
            I::Renew { principal: principal(), serial: 7, expires: TIMESTAMP },
            I::Vouch {
                principal: principal(),
                roles: if set { Roles::of(&[Role::Viewer, Role::Admin]) } else { Roles::NONE },
                limits: if set {
                    vec![RoleLimit { roles: Roles::of(&[Role::Viewer]), scope: scope() }]
                } else {
                    vec![]
                },
                until: TIMESTAMP,
            },
        ]);
    }
    samples
}

pub(super) fn operations_commands() -> Vec<OperationsCommand> {
    use OperationsCommand as D;
    vec![
        D::Elevate { duration: Millis::minutes(15) },
        D::StepDown { elevation: Seq(5) },
        D::RaiseAlarm { alarm: alarm(), text: label(), critical: true },
        D::RaiseAlarm { alarm: alarm(), text: label(), critical: false },
        D::ClearAlarm { alarm: alarm() },
        D::AcknowledgeAlarm { alarm: alarm() },
        D::ShelveAlarm { alarm: alarm(), duration: Millis::hours(2) },
        D::ShelveAlarm { alarm: alarm(), duration: Millis::ZERO },
        D::SignIn { way: label(), session: None },
        D::SignIn { way: label(), session: Some(new_session(Some(ssh_key()))) },
        D::SignIn { way: label(), session: Some(new_session(None)) },
        D::SignOut { session: PublicKey::of_session([7; 32]) },
        D::Read { contact: Some(contact()), customer: true, at: TIMESTAMP },
        D::Read { contact: None, customer: false, at: TIMESTAMP },
        D::Access {
            kind: crate::command::AccessKind::Customer,
            contact: Some(contact()),
            filter: alloc::vec![label()],
            count: 7,
            key: Some(9),
            at: TIMESTAMP,
        },
        D::SetPassword { invitation: invitation(), password: None },
        D::SetPassword {
            invitation: invitation(),
            password: Some(PasswordHash::new("$argon2id$v=19$m=8,t=1,p=1$AAAA$BBBB").unwrap()),
        },
    ]
}

fn new_session(ssh_key: Option<PublicKey>) -> NewSession {
    let vouched = ssh_key.is_none();
    NewSession { key: PublicKey::of_session([7; 32]), expires: TIMESTAMP, ssh_key, vouched }
}

fn invitation() -> PublicKey {
    PublicKey::of_invitation([7; 32])
}

fn ssh_key() -> PublicKey {
    PublicKey::new("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA").unwrap()
}
