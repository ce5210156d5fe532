//! Tests of the validity of credentials of people and machines.

use acd::command::{
    AgentCommand, ClusterCommand, ConfigCommand, IdentityCommand, NewSession, OperationsCommand,
    Submission,
};
use acd::event::Event;
use acd::ids::{NodeId, Revision};
use acd::limits;
use acd::password::PasswordHash;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::ssh_key::PublicKey;
use acd::time::{LogTime, Millis};

use crate::scene::*;

const YEAR: Millis = Millis::days(365);

fn issue(who: &str, serial: u128) -> IdentityCommand {
    let (principal, expires) = (principal(who), LogTime(MORNING_MS).plus(YEAR));
    IdentityCommand::Issue { principal, serial, expires, instead: false, expected: None }
}

fn reissue(who: &str, serial: u128) -> IdentityCommand {
    let (principal, expires) = (principal(who), LogTime(MORNING_MS).plus(YEAR));
    IdentityCommand::Issue { principal, serial, expires, instead: true, expected: None }
}

fn revoke(who: &str, serial: Option<u128>) -> IdentityCommand {
    IdentityCommand::Revoke { principal: principal(who), serial, expected: None }
}

/// Returns which of the certificate serial numbers 1 to 4 are valid for `who`.
fn valid_serials(s: &Scene, who: &str) -> Vec<u128> {
    (1..5).filter(|serial| s.centre.admits(&principal(who), *serial)).collect()
}

#[test]
fn revoked_principal_is_admitted_only_by_new_certificate() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Supervisor], None);
    s.apply_ok("olena", issue("petro", 1));
    assert_eq!(
        valid_serials(&s, "petro"),
        [1, 2, 3, 4],
        "a certificate issued offline is valid too"
    );
    s.apply_ok("olena", revoke("petro", None));
    assert_eq!(valid_serials(&s, "petro"), []);
    let put = ConfigCommand::PutSkill { skill: skill("x"), name: label("x"), expected: None };
    let refused = s.refused("petro", put.clone());
    assert_eq!(refused, Rejection::IdentityRevoked { principal: "petro".into() });
    s.apply_ok("olena", issue("petro", 2));
    assert_eq!(valid_serials(&s, "petro"), [2]);
    s.apply_ok("petro", put);
}

#[test]
fn revocation_takes_effect_within_same_entry() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Supervisor], None);
    let put = ConfigCommand::PutSkill { skill: skill("x"), name: label("x"), expected: None };
    let answers = s.apply_entry(vec![
        Submission::new(principal("olena"), revoke("petro", None).into()),
        Submission::new(principal("petro"), put.into()),
    ]);
    assert_eq!(answers[1].as_ref().unwrap_err().code(), "identity-revoked");
}

#[test]
fn revoking_one_certificate_keeps_others() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Supervisor], None);
    for serial in [1, 2] {
        s.apply_ok("olena", issue("petro", serial));
    }
    s.apply_ok("olena", revoke("petro", Some(1)));
    assert_eq!(
        valid_serials(&s, "petro"),
        [2, 3, 4],
        "a revoked certificate is not accepted as unlisted"
    );
    s.apply_ok("olena", revoke("petro", Some(4)));
    assert_eq!(
        valid_serials(&s, "petro"),
        [2, 3],
        "a certificate issued offline can be revoked by serial number"
    );
    s.apply_ok("olena", issue("petro", 1));
    assert_eq!(valid_serials(&s, "petro"), [1, 2, 3]);
    s.apply_ok("olena", reissue("petro", 1));
    assert_eq!(valid_serials(&s, "petro"), [1]);
    let unknown = s.refused("olena", revoke("petro", Some(2)));
    assert!(matches!(unknown, Rejection::Unknown { kind: "certificate", .. }));
}

#[test]
fn reused_name_inherits_no_certificates() {
    // Covers both listed certificates and those signed offline with the CA key.
    for (level, listed) in [(3, true), (3, false), (4, true), (4, false)] {
        let mut s = Scene::at_level(level);
        s.grant("vera", &[Role::Supervisor], None);
        if listed {
            s.apply_ok("olena", issue("vera", 1));
        }
        let vera = principal("vera");
        let before = LogTime(s.now);
        s.advance(Millis(60_500));
        let second = LogTime(s.now - 500);
        s.apply_ok(
            "olena",
            ConfigCommand::DeletePrincipal { principal: vera.clone(), expected: None },
        );
        let cut = Event::Identity { principal: vera.clone(), revoked: true };
        assert_eq!(s.events.contains(&cut), level == 4, "open connections are closed");
        s.advance(Millis::minutes(1));
        s.grant("vera", &[Role::Supervisor], None);
        for serial in [1, 2] {
            let is_good = s.centre.admits_signed(&vera, serial, before);
            assert_eq!(is_good, level == 3, "{serial}, {listed}");
        }
        assert!(
            s.centre.admits_signed(&vera, 3, LogTime(s.now)),
            "a newly issued certificate is accepted"
        );
        assert!(
            s.centre.admits_signed(&vera, 3, second),
            "certificate times have one-second resolution"
        );
        assert!(!s.centre.is_revoked(&vera), "the user may still set a password");
    }
}

#[test]
fn removal_before_upgrade_leaves_no_listed_certificate() {
    let mut s = Scene::at_level(3);
    for who in ["vera", "petro"] {
        s.grant(who, &[Role::Supervisor], None);
        s.apply_ok("olena", issue(who, 1));
    }
    let vera = principal("vera");
    s.apply_ok("olena", ConfigCommand::DeletePrincipal { principal: vera.clone(), expected: None });
    s.advance(Millis::minutes(1));
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: 4 });
    s.grant("vera", &[Role::Supervisor], None);
    assert_eq!(valid_serials(&s, "vera"), []);
    assert!(s.centre.admits_signed(&vera, 2, LogTime(s.now)));
    assert_eq!(valid_serials(&s, "petro"), [1, 2, 3, 4]);
}

#[test]
fn reused_name_needs_listed_certificate_in_replay_cluster() {
    let mut s = Scene::blank();
    let (cluster, site, admin) = (label("replayed"), site("kyiv"), principal("olena"));
    let level = Some(limits::CLUSTER_VERSION_MAX);
    s.apply_ok("olena", ClusterCommand::Init { cluster, site, admin, replay: true, rules: level });
    let vera = principal("vera");
    s.grant("vera", &[Role::Supervisor], None);
    // Wall-clock signing times are unrelated to replayed time.
    let signed = [LogTime(0), LogTime(s.now), LogTime(limits::STAMP_MAX)];
    let is_good = |s: &Scene, serial| signed.map(|at| s.centre.admits_signed(&vera, serial, at));
    assert_eq!(is_good(&s, 1), [true; 3]);
    s.apply_ok("olena", ConfigCommand::DeletePrincipal { principal: vera.clone(), expected: None });
    assert!(s.events.contains(&Event::Identity { principal: vera.clone(), revoked: true }));
    s.grant("vera", &[Role::Supervisor], None);
    assert_eq!(is_good(&s, 1), [false; 3], "the certificate belongs to the deleted principal");
    s.apply_ok("olena", invite("vera", 1));
    s.apply_ok("olena", issue("vera", 2));
    assert_eq!((is_good(&s, 1), is_good(&s, 2)), ([false; 3], [true; 3]));
    // A third principal of the same name inherits nothing either.
    s.apply_ok("olena", ConfigCommand::DeletePrincipal { principal: vera.clone(), expected: None });
    s.grant("vera", &[Role::Supervisor], None);
    assert_eq!((is_good(&s, 1), is_good(&s, 2)), ([false; 3], [false; 3]));
    // Without a valid certificate, she does not count as an admin.
    s.grant("vera", &[Role::Admin], None);
    assert_eq!(s.refused("olena", revoke("olena", None)), Rejection::LastAdmin);
    s.apply_ok("olena", issue("vera", 3));
    s.apply_ok("olena", revoke("olena", None));
}

#[test]
fn openssh_certificate_is_invalid_after_removal_or_revocation() {
    for (level, is_removed) in [(3, true), (3, false), (4, true), (4, false)] {
        let mut s = Scene::at_level(level);
        s.grant("vera", &[Role::Supervisor], None);
        let vera = principal("vera");
        let before = LogTime(s.now);
        assert!(s.centre.admits_by_ssh(&vera, LogTime(0)), "no principal was removed");
        s.advance(Millis::minutes(1));
        if is_removed {
            let delete = ConfigCommand::DeletePrincipal { principal: vera.clone(), expected: None };
            s.apply_ok("olena", delete);
            s.grant("vera", &[Role::Supervisor], None);
        } else {
            s.apply_ok("olena", revoke("vera", None));
            assert!(!s.centre.admits_by_ssh(&vera, LogTime(s.now)));
        }
        // A new cluster certificate does not revalidate old OpenSSH certificates.
        s.apply_ok("olena", reissue("vera", 1));
        assert_eq!(s.centre.admits_by_ssh(&vera, before), level == 3);
        assert!(s.centre.admits_by_ssh(&vera, LogTime(s.now)));
    }
}

#[test]
fn name_is_reusable_after_revocation_and_removal() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    s.apply_ok("olena", revoke("petro", None));
    let petro = principal("petro");
    s.apply_ok(
        "olena",
        ConfigCommand::DeletePrincipal { principal: petro.clone(), expected: None },
    );
    assert!(s.centre.is_revoked(&petro), "the user may still exist at the IdP");
    let until = LogTime(s.now).plus(Millis::hours(1));
    let (roles, limits) = (Roles::of(&[Role::Viewer]), Vec::new());
    let vouch = IdentityCommand::Vouch { principal: petro.clone(), roles, limits, until };
    assert_eq!(s.refused("node-1", vouch).code(), "identity-revoked");
    s.grant("petro", &[Role::Viewer], None);
    s.apply_ok("olena", invite("petro", 1));
    assert_eq!(valid_serials(&s, "petro"), []);
    s.apply_ok("olena", issue("petro", 2));
    assert_eq!(valid_serials(&s, "petro"), [2]);
}

#[test]
fn rotation_leaves_one_certificate() {
    let mut s = Scene::new();
    for serial in [1, 2] {
        s.apply_ok("olena", issue("desk", serial));
    }
    s.apply_ok("olena", issue("desk", 3));
    s.apply_ok("olena", reissue("desk", 3));
    assert_eq!(valid_serials(&s, "desk"), [3]);
    let subject = s.centre.subject(&principal("desk")).unwrap();
    assert_eq!((subject.certificates.len(), subject.revision), (1, Revision(4)));
}

#[test]
fn repeated_command_changes_nothing_and_emits_no_event() {
    let mut s = Scene::new();
    let first = s.apply_ok("olena", issue("desk", 1));
    let hash = s.state_hash();
    let count_events =
        |s: &Scene| s.events.iter().filter(|e| matches!(e, Event::Identity { .. })).count();
    let before = count_events(&s);
    assert_eq!(s.apply_ok("olena", issue("desk", 1)), first);
    assert_eq!((s.state_hash(), count_events(&s)), (hash, before));
    s.apply_ok("olena", revoke("desk", None));
    let revoked = s.apply_ok("olena", revoke("desk", None));
    assert_eq!(revoked, Reply::Revised { revision: Revision(2) });
    assert_eq!(count_events(&s), before + 1);
}

#[test]
fn last_admin_cannot_be_revoked() {
    let mut s = Scene::new();
    assert_eq!(s.refused("olena", revoke("olena", None)), Rejection::LastAdmin);
    s.grant("petro", &[Role::Admin], None);
    s.apply_ok("olena", revoke("olena", None));
    assert_eq!(s.refused("petro", revoke("petro", None)), Rejection::LastAdmin);
    s.apply_ok("petro", reissue("petro", 1));
    assert_eq!(s.refused("petro", revoke("petro", Some(1))), Rejection::LastAdmin);
    // A revoked admin does not count when the role is removed either.
    let viewer = ConfigCommand::PutPrincipal {
        principal: principal("petro"),
        roles: Roles::of(&[Role::Viewer]),
        site: None,
        expected: None,
    };
    assert_eq!(s.refused("petro", viewer.clone()).code(), "invalid-config");
    s.apply_ok("petro", issue("olena", 2));
    s.apply_ok("petro", viewer);
    assert_eq!(s.refused("olena", revoke("olena", None)), Rejection::LastAdmin);
}

#[test]
fn reactivated_admin_has_no_certificate_and_does_not_count() {
    let mut s = Scene::new();
    let petro = principal("petro");
    let at = |revision| IdentityCommand::Reactivate {
        principal: principal("petro"),
        expected: Some(Revision(revision)),
    };
    s.grant("petro", &[Role::Admin], None);
    s.apply_ok("olena", revoke("petro", None));
    assert_eq!(s.refused("olena", at(0)).code(), "stale-revision");
    s.apply_ok("olena", at(1));
    assert!(!s.centre.is_revoked(&petro));
    assert_eq!(valid_serials(&s, "petro"), []);
    assert_eq!(s.refused("olena", revoke("olena", None)), Rejection::LastAdmin);
    s.apply_ok("olena", revoke("petro", None));
    assert!(s.centre.is_revoked(&petro));
}

#[test]
fn admin_with_expired_certificates_does_not_count() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Admin], None);
    let soon = LogTime(MORNING_MS).plus(Millis::hours(1));
    let brief = IdentityCommand::Issue {
        principal: principal("petro"),
        serial: 1,
        expires: soon,
        instead: true,
        expected: None,
    };
    s.apply_ok("olena", brief.clone());
    s.advance(Millis::hours(2));
    assert_eq!(s.refused("olena", revoke("olena", None)), Rejection::LastAdmin);
    assert_eq!(s.refused("olena", brief).code(), "out-of-range");
    // The expired certificate is pruned when the next one is issued more than a day later.
    s.advance(Millis::days(2));
    s.apply_ok("olena", issue("petro", 2));
    assert_eq!(valid_serials(&s, "petro"), [2]);
}

#[test]
fn stale_revision_and_unknown_principal_are_rejected() {
    let mut s = Scene::new();
    let at = |revision| IdentityCommand::Revoke {
        principal: principal("desk"),
        serial: None,
        expected: Some(Revision(revision)),
    };
    assert_eq!(s.refused("olena", at(1)).code(), "stale-revision");
    s.apply_ok("olena", issue("desk", 1));
    assert_eq!(s.refused("olena", at(0)).code(), "stale-revision");
    s.apply_ok("olena", at(1));
    let unknown = s.refused("olena", revoke("olnea", None));
    assert_eq!(unknown, Rejection::Unknown { kind: "principal", id: "olnea".into() });
}

#[test]
fn nodes_cannot_be_revoked() {
    let mut s = Scene::new();
    for command in [issue("node-1", 1), revoke("node-1", None), revoke("node-x", Some(1))] {
        let refused = s.refused("olena", command);
        assert_eq!(refused.code(), "node-identity");
        assert!(refused.to_string().contains("node remove"), "{refused}");
    }
}

#[test]
fn listed_and_revoked_certificates_are_limited() {
    let mut s = Scene::new();
    let max = limits::CERTIFICATES_PER_HOLDER_MAX as u128;
    for serial in 0..max {
        s.apply_ok("olena", issue("desk", serial));
    }
    assert_eq!(s.refused("olena", issue("desk", max)).code(), "limit-reached");
    let max = limits::REVOKED_PER_HOLDER_MAX as u128;
    for serial in 0..max {
        s.apply_ok("olena", revoke("desk", Some(serial)));
    }
    assert_eq!(s.refused("olena", revoke("desk", Some(99))).code(), "limit-reached");
    s.apply_ok("olena", reissue("desk", 99));
    assert_eq!(s.centre.subject(&principal("desk")).unwrap().certificates.len(), 1);
}

#[test]
fn rotation_with_stale_revision_revokes_nothing() {
    let mut s = Scene::new();
    s.apply_ok("olena", issue("vera", 1));
    let seen = s.centre.subject(&principal("vera")).unwrap().revision;
    s.apply_ok("olena", issue("vera", 2));
    let IdentityCommand::Issue { principal, serial, expires, .. } = reissue("vera", 3) else {
        unreachable!()
    };
    let stale = |expected| IdentityCommand::Issue {
        principal: principal.clone(),
        serial,
        expires,
        instead: true,
        expected: Some(expected),
    };
    assert_eq!(s.refused("olena", stale(seen)).code(), "stale-revision");
    let now = s.centre.subject(&principal).unwrap().revision;
    s.apply_ok("olena", stale(now));
    assert_eq!(s.centre.subject(&principal).unwrap().certificates.len(), 1);
}

#[test]
fn ssh_key_is_valid_until_expiry_or_revocation() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    let key = PublicKey::new("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA").unwrap();
    let put = |who: &str, expires| {
        let (principal, key, name) = (principal(who), key.clone(), label("laptop"));
        IdentityCommand::PutSshKey { principal, key, name, expires }
    };
    let who = |s: &Scene, now: LogTime| {
        s.centre.admitted_by(&key, now).map(|found| found.principal.to_string())
    };
    let now = LogTime(MORNING_MS + 1_000);
    assert_eq!(s.refused("olena", put("nobody", None)).code(), "unknown");
    assert_eq!(s.refused("olena", put("petro", Some(LogTime(1)))).code(), "out-of-range");
    s.apply_ok("olena", put("petro", Some(now)));
    assert_eq!(who(&s, LogTime(MORNING_MS)).as_deref(), Some("petro"));
    assert_eq!(who(&s, now), None, "the credential has expired");
    s.apply_ok("olena", put("petro", None));
    s.apply_ok("olena", revoke("petro", None));
    assert_eq!(s.refused("olena", put("petro", None)).code(), "identity-revoked");
    s.apply_ok("olena", issue("petro", 2));
    assert_eq!(who(&s, now), None, "a stolen key does not become valid again");
    s.apply_ok("olena", put("petro", None));
    assert_eq!(who(&s, now).as_deref(), Some("petro"));
    s.apply_ok("olena", IdentityCommand::DeleteSshKey { key: key.clone() });
    assert_eq!(who(&s, now), None);
    assert!(s.events.contains(&Event::Identity { principal: principal("petro"), revoked: true }));
}

#[test]
fn api_key_is_valid_until_principal_is_revoked() {
    let mut s = Scene::new();
    s.grant("crm", &[Role::Ingress], None);
    let key = PublicKey::of_program([7; 32]);
    let put = IdentityCommand::PutSshKey {
        principal: principal("crm"),
        key: key.clone(),
        name: label("import"),
        expires: None,
    };
    s.apply_ok("olena", put);
    let now = LogTime(MORNING_MS);
    let found = s.centre.admitted_by(&key, now).expect("the credential is valid");
    assert_eq!((found.principal.as_str(), found.name.as_str()), ("crm", "import"));
    s.apply_ok("olena", revoke("crm", None));
    assert_eq!(s.centre.admitted_by(&key, now), None);
}

const SHIFT: Millis = limits::SESSION_MAX;

fn session(number: u8) -> PublicKey {
    PublicKey::of_session([number; 32])
}

fn sign_in(number: u8, expires: LogTime, ssh_key: Option<&PublicKey>) -> OperationsCommand {
    let (key, ssh_key) = (session(number), ssh_key.cloned());
    let session = NewSession { key, expires, ssh_key, vouched: false };
    OperationsCommand::SignIn { way: label("ssh from 10.0.0.1"), session: Some(session) }
}

/// Returns the owner and expiry of the test sign-in session with the given `number`, or `None` if
/// it is not valid at `elapsed` after the test's start.
fn find_session(s: &Scene, number: u8, elapsed: Millis) -> Option<(String, Option<LogTime>)> {
    let found = s.centre.owner_of(&session(number), LogTime(MORNING_MS).plus(elapsed));
    found.map(|(principal, until)| (principal.to_string(), until))
}

#[test]
fn session_is_valid_until_expiry_sign_out_or_revocation() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    let before = s.centre.state_hash();
    let noon = LogTime(MORNING_MS).plus(Millis::hours(3));
    for number in 1..4 {
        s.apply_ok("petro", sign_in(number, noon, None));
    }
    assert_ne!(s.centre.state_hash(), before);
    assert_eq!(find_session(&s, 1, Millis::ZERO), Some(("petro".into(), Some(noon))));
    assert_eq!(find_session(&s, 1, Millis::hours(3)), None);
    let sign_out = |number| OperationsCommand::SignOut { session: session(number) };
    assert_eq!(
        s.refused("olena", sign_out(1)).code(),
        "unknown",
        "the session belongs to another user"
    );
    s.apply_ok("petro", sign_out(1));
    assert_eq!(find_session(&s, 1, Millis::ZERO), None);
    assert!(s.events.contains(&Event::Identity { principal: principal("petro"), revoked: true }));
    assert!(find_session(&s, 2, Millis::ZERO).is_some());
    s.apply_ok("olena", revoke("petro", None));
    s.apply_ok("olena", issue("petro", 2));
    assert_eq!(
        find_session(&s, 2, Millis::ZERO),
        None,
        "a new certificate does not restore the session"
    );
    assert_eq!(s.centre.sign_ins().count(), 0);
}

#[test]
fn session_is_extended_while_agent_has_contact() {
    for (level, continues) in [(3, false), (4, true)] {
        let mut s = Scene::at_level(level);
        s.put_queue(queue_config("billing"));
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.apply_ok("anna", sign_in(1, LogTime(MORNING_MS).plus(SHIFT), None));
        s.advance(Millis(SHIFT.0 - 60_000));
        s.call("c-1", "billing", "kyiv");
        s.connect("c-1");
        s.advance(Millis::hours(1));
        // This sign-in prunes expired sessions.
        s.apply_ok("olena", sign_in(2, LogTime(s.now).plus(SHIFT), None));
        let is_in = |s: &Scene| find_session(s, 1, Millis(s.now - MORNING_MS)).is_some();
        assert_eq!(is_in(&s), continues, "feature level {level}");
        assert_eq!(
            find_session(&s, 1, Millis(2 * SHIFT.0)),
            None,
            "the session eventually expires"
        );
        s.end("c-1");
        assert_eq!(is_in(&s), continues, "the agent still has notes to write");
        s.complete("c-1");
        assert!(!is_in(&s));
    }
}

#[test]
fn expired_session_is_not_revived_by_new_contact() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.apply_ok("anna", sign_in(1, LogTime(MORNING_MS).plus(SHIFT), None));
    s.advance(Millis(SHIFT.0 + 60_000));
    // She is working from another desktop.
    s.call("c-1", "billing", "kyiv");
    s.connect("c-1");
    assert_eq!(find_session(&s, 1, Millis(s.now - MORNING_MS)), None);
}

#[test]
fn session_ends_with_its_ssh_key() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    let key = PublicKey::new("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA").unwrap();
    let put = |who: &str, expires| {
        let (principal, key, name) = (principal(who), key.clone(), label("laptop"));
        IdentityCommand::PutSshKey { principal, key, name, expires }
    };
    let evening = LogTime(MORNING_MS).plus(SHIFT);
    assert_eq!(s.refused("petro", sign_in(1, evening, Some(&key))).code(), "unknown");
    s.apply_ok("olena", put("petro", None));
    assert_eq!(s.refused("olena", sign_in(1, evening, Some(&key))).code(), "unknown");
    s.apply_ok("petro", sign_in(1, evening, Some(&key)));
    let soon = LogTime(MORNING_MS).plus(Millis::hours(1));
    s.apply_ok("olena", put("petro", Some(soon)));
    assert_eq!(find_session(&s, 1, Millis::ZERO), Some(("petro".into(), Some(soon))));
    assert_eq!(find_session(&s, 1, Millis::hours(1)), None);
    // The session stays ended when the key changes owner, and when it changes back.
    s.apply_ok("olena", put("olena", None));
    s.apply_ok("olena", put("petro", None));
    assert_eq!(find_session(&s, 1, Millis::ZERO), None);
    s.apply_ok("petro", sign_in(2, evening, Some(&key)));
    s.apply_ok("olena", IdentityCommand::DeleteSshKey { key: key.clone() });
    s.apply_ok("olena", put("petro", None));
    assert_eq!(find_session(&s, 2, Millis::ZERO), None);
}

#[test]
fn sessions_are_limited_in_number_and_length() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    let at = |minutes| LogTime(MORNING_MS).plus(Millis::minutes(minutes));
    let max = limits::SESSIONS_PER_PERSON_MAX as u8;
    for number in 0..max {
        s.apply_ok("petro", sign_in(number, at(100 - u64::from(number)), None));
    }
    s.apply_ok("olena", sign_in(100, at(1), None));
    s.apply_ok("petro", sign_in(101, LogTime(MORNING_MS).plus(Millis::days(9)), None));
    assert_eq!(
        find_session(&s, max - 1, Millis::ZERO),
        None,
        "the session that expires first is evicted"
    );
    assert!(
        find_session(&s, 0, Millis::ZERO).is_some()
            && find_session(&s, 100, Millis::ZERO).is_some()
    );
    assert_eq!(s.centre.sign_ins().count(), usize::from(max) + 1);
    let (_, until) = find_session(&s, 101, Millis::ZERO).expect("the credential is valid");
    assert!(until.is_some_and(|until| until <= LogTime(s.now).plus(SHIFT)), "{until:?}");
    // Expired sessions are pruned at the next sign-in.
    s.advance(Millis::hours(2));
    assert_eq!(s.refused("petro", sign_in(102, at(1), None)).code(), "out-of-range");
    s.apply_ok("petro", sign_in(102, at(200), None));
    assert_eq!(s.centre.sign_ins().count(), 2);
}

#[test]
fn sessions_and_keys_are_not_interchangeable() {
    let mut s = Scene::new();
    let put = IdentityCommand::PutSshKey {
        principal: principal("olena"),
        key: session(1),
        name: label("laptop"),
        expires: None,
    };
    assert_eq!(s.refused("olena", put).code(), "malformed");
    let key = PublicKey::of_program([1; 32]);
    let expires = LogTime(MORNING_MS).plus(SHIFT);
    let new = NewSession { key, expires, ssh_key: None, vouched: false };
    let sign_in = OperationsCommand::SignIn { way: label("ssh"), session: Some(new) };
    assert_eq!(s.refused("olena", sign_in).code(), "malformed");
}

const HASH: &str = "$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA";

fn invitation(number: u8) -> PublicKey {
    PublicKey::of_invitation([number; 32])
}

fn invite(who: &str, number: u8) -> IdentityCommand {
    let expires = LogTime(MORNING_MS).plus(limits::INVITATION_FOR);
    IdentityCommand::Invite { principal: principal(who), invitation: invitation(number), expires }
}

fn choose_password(number: u8) -> OperationsCommand {
    let password = Some(PasswordHash::new(HASH).unwrap());
    OperationsCommand::SetPassword { invitation: invitation(number), password }
}

fn has_password(s: &Scene, who: &str) -> bool {
    s.centre.password_of(&principal(who)).is_some()
}

#[test]
fn invitation_sets_password_once() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    assert_eq!(s.refused("petro", choose_password(1)).code(), "unknown");
    s.apply_ok("olena", invite("petro", 1));
    assert!(!has_password(&s, "petro"));
    assert_eq!(
        s.refused("olena", choose_password(1)).code(),
        "unknown",
        "the session belongs to another user"
    );
    s.apply_ok("petro", choose_password(1));
    let chosen = s.centre.password_of(&principal("petro")).expect("the password is set");
    assert_eq!(chosen.hash.as_str(), HASH);
    let used = s
        .centre
        .invitation(&invitation(1), LogTime(s.now))
        .expect("the used invitation is retained");
    assert!(used.used && used.principal == principal("petro"));
    assert_eq!(
        s.refused("petro", choose_password(1)).code(),
        "unknown",
        "the invitation is already used"
    );
    let audit_text = format!("{:?}", s.events);
    assert!(
        audit_text.contains("SetPassword") && audit_text.contains("password: None"),
        "{audit_text}"
    );
}

#[test]
fn new_password_ends_invitations_and_keyless_sessions() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    let key = PublicKey::new("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAA").unwrap();
    let put = IdentityCommand::PutSshKey {
        principal: principal("petro"),
        key: key.clone(),
        name: label("laptop"),
        expires: None,
    };
    s.apply_ok("olena", put);
    let evening = LogTime(MORNING_MS).plus(SHIFT);
    s.apply_ok("petro", sign_in(1, evening, None));
    s.apply_ok("petro", sign_in(2, evening, Some(&key)));
    s.apply_ok("olena", sign_in(3, evening, None));
    for number in [1, 2] {
        s.apply_ok("olena", invite("petro", number));
    }
    s.apply_ok("olena", invite("olena", 3));
    s.apply_ok("petro", choose_password(2));
    let now = LogTime(s.now);
    assert!(s.centre.invitation(&invitation(1), now).is_none());
    assert!(
        s.centre.invitation(&invitation(3), now).is_some(),
        "the session belongs to another user"
    );
    assert_eq!(find_session(&s, 1, Millis::ZERO), None);
    assert!(
        find_session(&s, 2, Millis::ZERO).is_some() && find_session(&s, 3, Millis::ZERO).is_some()
    );
}

#[test]
fn invitation_expires_and_has_maximum_lifetime() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    s.apply_ok("olena", invite("petro", 1));
    let long = IdentityCommand::Invite {
        principal: principal("petro"),
        invitation: invitation(2),
        expires: LogTime(MORNING_MS).plus(YEAR),
    };
    s.apply_ok("olena", long);
    s.advance(limits::INVITATION_FOR);
    assert_eq!(s.refused("petro", choose_password(1)).code(), "unknown");
    assert_eq!(s.refused("olena", invite("petro", 3)).code(), "out-of-range");
    s.advance(limits::INVITATION_MAX);
    assert_eq!(s.refused("petro", choose_password(2)).code(), "unknown");
}

#[test]
fn invitation_and_password_must_be_well_formed() {
    let mut s = Scene::new();
    let expires = LogTime(MORNING_MS).plus(limits::INVITATION_FOR);
    let invalid =
        IdentityCommand::Invite { principal: principal("olena"), invitation: session(1), expires };
    assert_eq!(s.refused("olena", invalid).code(), "malformed");
    assert_eq!(s.refused("olena", invite("nobody", 1)).code(), "unknown");
    s.apply_ok("olena", invite("olena", 1));
    let none = OperationsCommand::SetPassword { invitation: invitation(1), password: None };
    assert_eq!(s.refused("olena", none).code(), "malformed");
    s.apply_ok("olena", choose_password(1));
}

#[test]
fn deleting_password_ends_its_sessions() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    let delete = IdentityCommand::DeletePassword { principal: principal("petro") };
    let unknown = Rejection::Unknown { kind: "password of", id: "petro".into() };
    assert_eq!(s.refused("olena", delete.clone()), unknown);
    s.apply_ok("olena", invite("petro", 1));
    s.apply_ok("petro", choose_password(1));
    s.apply_ok("petro", sign_in(1, LogTime(MORNING_MS).plus(SHIFT), None));
    s.apply_ok("olena", delete.clone());
    assert!(!has_password(&s, "petro"));
    assert_eq!(find_session(&s, 1, Millis::ZERO), None);
    s.apply_ok("olena", invite("petro", 2));
    s.apply_ok("olena", delete);
    assert_eq!(
        s.refused("petro", choose_password(2)).code(),
        "unknown",
        "the invitation was revoked"
    );
}

#[test]
fn integration_cannot_have_password() {
    for (level, refused) in [(3, false), (4, true)] {
        let mut s = Scene::at_level(level);
        s.grant("crm", &[Role::Ingress, Role::Viewer], None);
        for program in ["desk", "crm"] {
            let answer = s.try_as("olena", invite(program, 1));
            assert_eq!(
                answer.is_err_and(|why| why.code() == "invalid-config"),
                refused,
                "{program}"
            );
        }
    }
}

#[test]
fn revoked_principal_cannot_use_password() {
    let mut s = Scene::new();
    s.grant("petro", &[Role::Viewer], None);
    s.apply_ok("olena", invite("petro", 1));
    s.apply_ok("petro", choose_password(1));
    s.apply_ok("olena", invite("petro", 2));
    s.apply_ok("olena", revoke("petro", None));
    assert!(!has_password(&s, "petro"));
    assert_eq!(s.refused("olena", invite("petro", 3)).code(), "identity-revoked");
    s.apply_ok("olena", issue("petro", 2));
    assert!(!has_password(&s, "petro"), "a new certificate does not restore the session");
    assert_eq!(s.refused("petro", choose_password(2)).code(), "unknown");
}

#[test]
fn removed_agent_without_other_roles_loses_credentials() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    for (who, number) in [("anna", 1), ("ihor", 2)] {
        s.add_ready_agent(who, "kyiv", &[("billing", 1)]);
        s.apply_ok("olena", invite(who, number));
        s.apply_ok(who, choose_password(number));
    }
    s.grant("ihor", &[Role::Supervisor], None);
    for who in ["anna", "ihor"] {
        s.log_out(who);
        s.apply_ok("olena", ConfigCommand::DeleteAgent { agent: agent(who), expected: None });
    }
    assert!(!has_password(&s, "anna") && has_password(&s, "ihor"));
    // A new agent with the same name.
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
    let log_in = AgentCommand::LogIn { agent: agent("anna"), node: NodeId(1) };
    s.apply_ok("anna", log_in);
    assert!(!has_password(&s, "anna"));
}

#[test]
fn renewal_extends_certificate_but_cannot_undo_revocation() {
    let (pbx, expires) = (principal("pbx"), LogTime(MORNING_MS).plus(Millis::days(600)));
    let renew = |expires| IdentityCommand::Renew { principal: pbx.clone(), serial: 1, expires };
    let mut s = Scene::new();
    s.grant("pbx", &[Role::Gateway], None);
    s.apply_ok("olena", issue("pbx", 1));
    for requested in [expires, LogTime(MORNING_MS)] {
        s.apply_ok("node-1", renew(requested));
        let listed = &s.centre.subject(&pbx).expect("listed").certificates;
        assert_eq!(
            listed.iter().map(|c| (c.serial, c.expires)).collect::<Vec<_>>(),
            [(1, expires)]
        );
    }
    s.apply_ok("olena", revoke("pbx", Some(1)));
    assert!(s.try_as("node-1", renew(expires.plus(YEAR))).is_err());
    assert_eq!(valid_serials(&s, "pbx"), [2, 3, 4]);
}

#[test]
fn removal_covers_certificates_issued_in_the_same_second() {
    let vera = principal("vera");
    for (level, is_admitted) in [(4, true), (5, false)] {
        let mut s = Scene::at_level(level);
        s.grant("vera", &[Role::Supervisor], None);
        s.advance(Millis(60_200));
        s.apply_ok("olena", issue("vera", 1));
        let signed = LogTime(s.now / 1_000 * 1_000);
        s.apply_ok(
            "olena",
            ConfigCommand::DeletePrincipal { principal: vera.clone(), expected: None },
        );
        s.grant("vera", &[Role::Admin], None);
        assert_eq!(s.centre.admits_signed(&vera, 1, signed), is_admitted, "level {level}");
        s.apply_ok("olena", issue("vera", 2));
        assert!(s.centre.admits_signed(&vera, 2, signed), "the successor's certificate is listed");
        assert!(s.centre.admits_signed(&vera, 3, signed.plus(Millis::seconds(1))));
    }
}
