//! Credentials that are issued without an administrator.

use acd::command::{IdentityCommand, OperationsCommand, SiteCommand};
use acd::features::sign_in::password::PasswordHash;
use acd::features::sign_in::{CredentialCommand, gateway_principal};
use acd::ids::NodeId;
use acd::roles::{Role, Roles};
use acd::site::NodeRole;
use acd::ssh_key::PublicKey;
use acd::time::LogTime;

use crate::scene::*;

pub fn enrol(at: &str) -> CredentialCommand {
    CredentialCommand::EnrolGateway {
        principal: gateway_principal(&site(at)).unwrap(),
        serial: 7,
        expires: LogTime(4_000_000_000_000),
    }
}

fn hash(salt: &str) -> Option<PasswordHash> {
    PasswordHash::new(&format!("$argon2id$v=19$m=19456,t=2,p=1${salt}$BBBB")).ok()
}

pub fn change_password(replaces: LogTime) -> CredentialCommand {
    CredentialCommand::ChangePassword { replaces, password: hash("NEWS") }
}

#[test]
fn voter_enrols_only_its_own_gateway() {
    let mut s = Scene::new();
    let audit_entries = s.audit().len();
    s.apply_ok("node-1", enrol("kyiv"));
    assert_eq!(
        s.centre.roles_of(&principal("gateway-kyiv")),
        Roles::of(&[Role::Gateway, Role::Ingress])
    );
    assert_eq!(s.audit().len(), audit_entries + 1);
    assert_eq!(s.refused("node-1", enrol("lviv")).code(), "invalid-config");

    s.grant("gateway-lviv", &[Role::Admin], None);
    assert_eq!(s.refused("node-2", enrol("lviv")).code(), "invalid-config");
    s.apply_ok(
        "olena",
        SiteCommand::SetNodeRole {
            node: NodeId(3),
            role: NodeRole::Learner,
            fewer: true,
            expected: None,
        },
    );
    assert_eq!(s.refused("node-3", enrol("dnipro")).code(), "invalid-config");
}

#[test]
fn password_change_is_fenced_and_redacted() {
    let (mut s, olena) = (Scene::new(), principal("olena"));
    let (invitation, expires) =
        (PublicKey::of_invitation([1; 32]), s.centre.now().plus(seconds(600)));
    s.apply_ok(
        "olena",
        IdentityCommand::Invite {
            principal: olena.clone(),
            invitation: invitation.clone(),
            expires,
        },
    );
    s.apply_ok("olena", OperationsCommand::SetPassword { invitation, password: hash("AAAA") });
    let chosen = s.centre.password_of(&olena).unwrap().chosen;
    assert_eq!(s.refused("olena", change_password(LogTime(chosen.0 - 1))).code(), "unknown");

    s.apply_ok("olena", change_password(chosen));
    assert_eq!(Some(s.centre.password_of(&olena).unwrap().hash.clone()), hash("NEWS"));
    let redacted = CredentialCommand::ChangePassword { replaces: chosen, password: None };
    assert_eq!(s.audit().last().unwrap().command, redacted.into());
}
