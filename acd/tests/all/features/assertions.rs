//! IdP assertions: users admitted by the OpenID provider.

use acd::command::{ConfigCommand, IdentityCommand, NewSession, OperationsCommand};
use acd::event::Event;
use acd::ids::PrincipalId;
use acd::limits;
use acd::rejection::Rejection;
use acd::roles::{Role, Roles};
use acd::scope::{RoleLimit, Scope};
use acd::ssh_key::PublicKey;
use acd::time::{LogTime, Millis};

use crate::scene::*;

/// Returns a command that records an identity provider's assertion that `who` has `roles`. Its
/// one-hour validity exceeds the maximum that the cluster accepts.
fn assertion(s: &Scene, who: &str, roles: &[Role]) -> IdentityCommand {
    let until = LogTime(s.now).plus(Millis::hours(1));
    let (roles, limits) = (Roles::of(roles), Vec::new());
    IdentityCommand::Vouch { principal: principal(who), roles, limits, until }
}

fn session() -> PublicKey {
    PublicKey::of_session([1; 32])
}

fn sign_in(s: &Scene) -> OperationsCommand {
    let expires = LogTime(s.now).plus(limits::SESSION_MAX);
    let session = NewSession { key: session(), expires, ssh_key: None, vouched: true };
    OperationsCommand::SignIn { way: label("Example ID from 10.0.0.5"), session: Some(session) }
}

/// Returns the principal to whom the test's sign-in session belongs, or `None` if the session is
/// not currently valid.
fn owner(s: &Scene) -> Option<&PrincipalId> {
    s.centre.owner_of(&session(), LogTime(s.now)).map(|(owner, _)| owner)
}

#[test]
fn sso_session_lasts_a_minute_after_each_assertion() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    assert_eq!(s.refused("petro", sign_in(&s)).code(), "unknown", "the user has no IdP assertion");
    s.apply_ok("node-1", assertion(&s, "petro", &[]));
    s.apply_ok("petro", sign_in(&s));
    s.advance(Millis::seconds(50));
    assert_eq!(owner(&s), Some(&principal("petro")));
    s.apply_ok("node-1", assertion(&s, "petro", &[]));
    s.advance(Millis::seconds(50));
    assert_eq!(owner(&s), Some(&principal("petro")));
    s.advance(Millis::seconds(20));
    assert_eq!(owner(&s), None, "the user may have been disabled since");
    // His computer wakes from sleep, and the provider still admits him.
    s.apply_ok("node-1", assertion(&s, "petro", &[]));
    assert_eq!(owner(&s), Some(&principal("petro")));
}

#[test]
fn group_roles_last_while_assertion_is_valid() {
    let mut s = Scene::new();
    let put = || ConfigCommand::PutSkill { skill: skill("x"), name: label("x"), expected: None };
    assert_eq!(s.refused("vira", put()).code(), "not-permitted");
    s.apply_ok("node-1", assertion(&s, "vira", &[Role::Supervisor, Role::Viewer]));
    s.apply_ok("vira", sign_in(&s));
    s.apply_ok("vira", put());
    // She has since left a group.
    s.apply_ok("node-1", assertion(&s, "vira", &[Role::Viewer]));
    assert!(s.events.contains(&Event::Identity { principal: principal("vira"), revoked: true }));
    assert_eq!(s.refused("vira", put()).code(), "not-permitted");
    assert_eq!(s.centre.roles_of(&principal("vira")), Roles::of(&[Role::Viewer]));
    let lasting = IdentityCommand::PutSshKey {
        principal: principal("vira"),
        key: PublicKey::of_program([1; 32]),
        name: label("script"),
        expires: None,
    };
    assert_eq!(
        s.refused("olena", lasting).code(),
        "unknown",
        "the asserted identity lasts only a minute"
    );
    s.advance(limits::VOUCHER_MAX);
    assert_eq!(s.centre.roles_of(&principal("vira")), Roles::NONE);
}

#[test]
fn assertions_are_accepted_only_for_eligible_users() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    let unknown = Rejection::Unknown { kind: "principal", id: "vira".into() };
    assert_eq!(s.refused("node-1", assertion(&s, "vira", &[])), unknown);
    assert_eq!(s.refused("node-1", assertion(&s, "desk", &[])).code(), "not-yours", "a gateway");
    assert_eq!(
        s.refused("node-1", assertion(&s, "node-1", &[Role::Viewer])).code(),
        "node-identity"
    );
    assert_eq!(s.refused("olena", assertion(&s, "petro", &[Role::Admin])).code(), "not-permitted");
    s.apply_ok("node-1", assertion(&s, "petro", &[]));
    s.apply_ok("petro", sign_in(&s));
    let revoke =
        IdentityCommand::Revoke { principal: principal("petro"), serial: None, expected: None };
    s.apply_ok("olena", revoke);
    assert_eq!(owner(&s), None);
    assert_eq!(s.refused("node-1", assertion(&s, "petro", &[])).code(), "identity-revoked");
}

#[test]
fn assertion_scope_size_is_bounded() {
    let mut s = Scene::new();
    let teams = (0..limits::SCOPE_NAMES_MAX).map(|n| team(&format!("team-{n}"))).collect();
    let roles = Roles::of(&[Role::Viewer]);
    let limit = RoleLimit { roles, scope: Scope { teams, ..Scope::default() } };
    let until = LogTime(s.now).plus(Millis::minutes(1));
    let vouch = |groups: usize| {
        let limits = vec![limit.clone(); groups];
        IdentityCommand::Vouch { principal: principal("vira"), roles, limits, until }
    };
    s.apply_ok("node-1", vouch(7));
    assert_eq!(s.refused("node-1", vouch(8)).code(), "limit-reached");
}
