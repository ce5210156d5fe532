//! Bindings between accounts and SSO identities, and the replacement of invitations.

use acd::command::{ConfigCommand, IdentityCommand, NewSession, OperationsCommand};
use acd::features::sign_in::CredentialCommand;
use acd::features::sign_in::binding::{SsoIdentity, SsoSubject};
use acd::limits;
use acd::password::PasswordHash;
use acd::roles::{Role, Roles};
use acd::ssh_key::PublicKey;
use acd::time::Millis;

use crate::cluster::islands::{enable_island_mode, merge, partition};
use crate::scene::*;
use crate::state_machine::snapshots::restored;

fn identity(subject: &str) -> SsoIdentity {
    SsoIdentity { issuer: label("https://id.example"), subject: SsoSubject::new(subject).unwrap() }
}

pub fn bind(who: &str, subject: &str, proof: Option<PublicKey>) -> CredentialCommand {
    CredentialCommand::BindSso { principal: principal(who), identity: identity(subject), proof }
}

fn unbind(who: &str) -> IdentityCommand {
    IdentityCommand::UnbindSso { principal: principal(who) }
}

fn account<'a>(s: &'a Scene, subject: &str) -> Option<&'a str> {
    s.centre.sso_account(&identity(subject)).map(|principal| principal.as_str())
}

fn invite(s: &mut Scene, who: &str, secret: u8) -> PublicKey {
    s.advance(seconds(1));
    let (key, expires) =
        (PublicKey::of_invitation([secret; 32]), s.centre.now().plus(limits::INVITATION_FOR));
    let invitation = key.clone();
    s.apply_ok("olena", IdentityCommand::Invite { principal: principal(who), invitation, expires });
    key
}

fn set_password(invitation: PublicKey) -> OperationsCommand {
    let password = PasswordHash::new("$argon2id$v=19$m=19456,t=2,p=1$AAAA$BBBB").ok();
    OperationsCommand::SetPassword { invitation, password }
}

fn give_password(s: &mut Scene, who: &str) {
    let invitation = invite(s, who, 99);
    s.apply_ok(who, set_password(invitation));
}

fn sign_in(s: &mut Scene, who: &str, secret: u8, vouched: bool) -> PublicKey {
    let (key, expires) =
        (PublicKey::of_session([secret; 32]), s.centre.now().plus(Millis::hours(8)));
    if vouched {
        let (roles, limits) = (Roles::of(&[Role::Viewer]), Vec::new());
        let principal = principal(who);
        s.apply_ok("node-1", IdentityCommand::Vouch { principal, roles, limits, until: expires });
    }
    let session = Some(NewSession { key: key.clone(), expires, ssh_key: None, vouched });
    s.apply_ok(who, OperationsCommand::SignIn { way: label("test"), session });
    key
}

fn is_valid(s: &Scene, session: &PublicKey) -> bool {
    s.centre.owner_of(session, s.centre.now()).is_some()
}

#[test]
fn first_sign_in_binds_account_and_is_audited() {
    let mut s = Scene::new();
    s.put_agent(roster_entry("anna", "kyiv", &[]));
    s.grant("petro", &[Role::Supervisor], None);
    // Vira has only group roles.
    for who in ["anna", "petro", "vira"] {
        s.apply_ok("node-1", bind(who, who, None));
        assert_eq!(s.audit().last().unwrap().command, bind(who, who, None).into());
        s.apply_ok("node-1", bind(who, who, None));
        assert_eq!(s.refused("node-1", bind(who, "namesake", None)).code(), "not-yours");
        assert_eq!(account(&s, who), Some(who));
    }
    assert_eq!(s.refused("node-1", bind("renamed", "vira", None)).code(), "not-yours");
    let identity = SsoIdentity { issuer: label("https://other.example"), ..identity("anna") };
    let other_issuer =
        CredentialCommand::BindSso { principal: principal("anna"), identity, proof: None };
    assert_eq!(s.refused("node-1", other_issuer).code(), "not-yours");
    assert_eq!(restored(&s.centre).sso_bindings().count(), 3);
}

#[test]
fn user_name_does_not_claim_account_with_another_credential() {
    for level in [6, acd::level::LATEST] {
        let mut s = Scene::at_level(level);
        s.put_agent(roster_entry("has-password", "kyiv", &[]));
        give_password(&mut s, "has-password");
        for who in ["has-key", "has-certificate", "invited"] {
            s.grant(who, &[Role::Viewer], None);
            assert!(s.centre.can_bind_by_name(&principal(who)));
        }
        let (key, name) = (PublicKey::of_program([1; 32]), label("script"));
        let put = IdentityCommand::PutSshKey {
            principal: principal("has-key"),
            key,
            name,
            expires: None,
        };
        s.apply_ok("olena", put);
        let issue = IdentityCommand::Issue {
            principal: principal("has-certificate"),
            serial: 1,
            expires: s.centre.now().plus(Millis::days(1)),
            instead: false,
            expected: None,
        };
        s.apply_ok("olena", issue);
        invite(&mut s, "invited", 1);
        // Olena is the first operator, and `desk` a gateway. Neither has a listed credential.
        for who in ["has-password", "has-key", "has-certificate", "invited", "olena", "desk"] {
            assert!(!s.centre.can_bind_by_name(&principal(who)), "{who}");
            assert!(s.try_as("node-1", bind(who, "7", None)).is_err(), "{who}");
        }
    }
}

#[test]
fn invitation_binds_once_and_replaces_earlier_bindings() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    s.apply_ok("node-1", bind("petro", "namesake", None));
    s.apply_ok("node-1", bind("p-koval", "owner", None));
    let sessions = [sign_in(&mut s, "petro", 1, true), sign_in(&mut s, "p-koval", 2, true)];
    let proof = Some(invite(&mut s, "petro", 1));
    assert_eq!(s.refused("node-1", bind("olena", "owner", proof.clone())).code(), "not-yours");
    s.apply_ok("node-1", bind("petro", "owner", proof.clone()));
    assert_eq!([account(&s, "owner"), account(&s, "namesake")], [Some("petro"), None]);
    assert!(!sessions.iter().any(|session| is_valid(&s, session)));
    assert_eq!(s.refused("node-1", bind("petro", "other", proof)).code(), "not-yours");
}

#[test]
fn only_recent_password_session_binds_its_account() {
    let mut s = Scene::new();
    give_password(&mut s, "olena");
    let old = sign_in(&mut s, "olena", 1, false);
    s.advance(Millis::minutes(11));
    for proof in [old.clone(), sign_in(&mut s, "olena", 2, true)] {
        assert_eq!(s.refused("node-1", bind("olena", "7", Some(proof))).code(), "not-yours");
    }
    let new = sign_in(&mut s, "olena", 3, false);
    s.apply_ok("node-1", bind("olena", "7", Some(new.clone())));
    assert_eq!(account(&s, "7"), Some("olena"));
    assert_eq!([is_valid(&s, &old), is_valid(&s, &new)], [true, false]);
}

#[test]
fn reset_ends_sso_sessions_and_survives_restore() {
    let mut s = Scene::new();
    s.apply_ok("node-1", bind("vira", "7", None));
    s.apply_ok("node-1", bind("taras", "8", None));
    let session = sign_in(&mut s, "vira", 1, true);
    let mut backup = restored(&s.centre);
    s.advance(seconds(5));
    s.apply_ok("olena", unbind("vira"));
    assert!(!is_valid(&s, &session) && s.centre.roles_of(&principal("vira")).is_empty());
    assert_eq!(s.refused("olena", unbind("vira")).code(), "unknown");
    s.apply_ok("node-1", bind("vira", "9", None));

    backup.reapply_revocations(&s.centre.safeguards()).unwrap();
    assert_eq!(["7", "8"].map(|it| backup.sso_account(&identity(it)).is_some()), [false, true]);
}

#[test]
fn binding_survives_deactivation_but_not_removal() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    for (who, secret) in [("petro", 1), ("vira", 2)] {
        s.apply_ok("node-1", bind(who, who, None));
        sign_in(&mut s, who, secret, true);
        let principal = principal(who);
        s.apply_ok("olena", IdentityCommand::Revoke { principal, serial: None, expected: None });
        assert_eq!(account(&s, who), Some(who));
    }
    let principal = principal("petro");
    s.apply_ok("olena", ConfigCommand::DeletePrincipal { principal, expected: None });
    assert_eq!(account(&s, "petro"), None, "the name may be reused");
}

#[test]
fn island_enforces_bindings_and_its_own_yield_to_the_clusters() {
    let mut s = Scene::new();
    enable_island_mode(&mut s);
    s.apply_ok("node-1", bind("vira", "7", None));
    let proof = Some(invite(&mut s, "olena", 1));
    let mut island = partition(&mut s);
    assert_eq!(account(&island, "7"), Some("vira"));
    assert_eq!(island.refused("node-1", bind("vira", "namesake", None)).code(), "not-yours");
    assert!(island.try_as("node-1", bind("olena", "1", proof)).is_err());
    island.apply_ok("node-1", bind("taras", "8", None));
    island.apply_ok("node-1", bind("petro", "namesake", None));
    s.apply_ok("node-2", bind("petro", "9", None));
    merge(&mut s, &mut island);
    let accounts = ["7", "8", "9", "namesake", "1"].map(|subject| account(&s, subject));
    assert_eq!(accounts, [Some("vira"), Some("taras"), Some("petro"), None, None]);
}

#[test]
fn only_newest_invitation_works() {
    for level in [6, acd::level::LATEST] {
        let mut s = Scene::at_level(level);
        let [first, second] = [1, 2].map(|secret| invite(&mut s, "olena", secret));
        let is_open = |key| s.centre.newest_invitation(key, s.centre.now()).is_some();
        assert_eq!([&first, &second].map(is_open), [false, true]);
        assert_eq!(s.try_as("olena", set_password(first)).is_ok(), level == 6);
    }
}

#[test]
fn losing_last_role_ends_credentials() {
    for level in [6, acd::level::LATEST] {
        let mut s = Scene::at_level(level);
        s.grant("petro", &[Role::Viewer], None);
        give_password(&mut s, "petro");
        let session = sign_in(&mut s, "petro", 1, false);
        s.grant("petro", &[], None);
        assert_eq!(is_valid(&s, &session), level == 6);
        assert_eq!(s.centre.password_of(&principal("petro")).is_some(), level == 6);
    }
}
