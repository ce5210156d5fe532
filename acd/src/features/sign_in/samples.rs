//! Sample commands for sign-in.

use alloc::vec;
use alloc::vec::Vec;

use super::CredentialCommand;
use super::binding::{SsoIdentity, SsoSubject};
use crate::codec::samples::values::{TIMESTAMP, label, principal, scope, ssh_key};
use crate::command::{Command, IdentityCommand, NewSession, OperationsCommand};
use crate::password::PasswordHash;
use crate::roles::{Role, Roles};
use crate::scope::RoleLimit;
use crate::ssh_key::PublicKey;

pub(super) fn commands() -> Vec<Command> {
    use IdentityCommand as I;
    use OperationsCommand as D;
    let vouch =
        |roles, limits| I::Vouch { principal: principal(), roles, limits, until: TIMESTAMP };
    let limit = RoleLimit { roles: Roles::of(&[Role::Viewer]), scope: scope() };
    let identity = [
        I::Invite { principal: principal(), invitation: invitation(), expires: TIMESTAMP },
        I::DeletePassword { principal: principal() },
        I::UnbindSso { principal: principal() },
        vouch(Roles::of(&[Role::Viewer, Role::Admin]), vec![limit]),
        vouch(Roles::NONE, vec![]),
    ];
    let operations = [
        D::SignIn { way: label(), session: None },
        D::SignIn { way: label(), session: Some(new_session(Some(ssh_key()))) },
        D::SignIn { way: label(), session: Some(new_session(None)) },
        D::SignOut { session: PublicKey::of_session([7; 32]) },
        D::SetPassword { invitation: invitation(), password: None },
        D::SetPassword {
            invitation: invitation(),
            password: Some(PasswordHash::new("$argon2id$v=19$m=8,t=1,p=1$AAAA$BBBB").unwrap()),
        },
    ];
    let change = |password| CredentialCommand::ChangePassword { replaces: TIMESTAMP, password };
    let bind = |proof| CredentialCommand::BindSso {
        principal: principal(),
        identity: SsoIdentity { issuer: label(), subject: SsoSubject::new("f3a1").unwrap() },
        proof,
    };
    let credentials = [
        bind(None),
        bind(Some(invitation())),
        CredentialCommand::EnrolGateway { principal: principal(), serial: 7, expires: TIMESTAMP },
        change(None),
        change(PasswordHash::new("$argon2id$v=19$m=8,t=1,p=1$AAAA$BBBB").ok()),
    ];
    let commands = identity.into_iter().map(Command::from).chain(operations.map(Command::from));
    commands.chain(credentials.map(Command::from)).collect()
}

fn new_session(ssh_key: Option<PublicKey>) -> NewSession {
    let vouched = ssh_key.is_none();
    NewSession { key: PublicKey::of_session([7; 32]), expires: TIMESTAMP, ssh_key, vouched }
}

fn invitation() -> PublicKey {
    PublicKey::of_invitation([7; 32])
}
