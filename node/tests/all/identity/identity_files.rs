//! Identity and CA files.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use acd::ids::{NodeId, PrincipalId};
use node::identity::{CertificateAuthority, ClusterId, Identity, IdentityError, Validity};
use rand::SeedableRng;
use rand::rngs::StdRng;

const CLUSTER: ClusterId = ClusterId(0xc0de);
const VALID: Validity = Validity { not_before_ms: 1_000_000, not_after_ms: 2_000_000 };

fn authority() -> CertificateAuthority {
    CertificateAuthority::create(CLUSTER, VALID, &mut StdRng::seed_from_u64(1)).unwrap()
}

fn node_7(ca: &CertificateAuthority) -> Identity {
    ca.issue_to_node(NodeId(7), VALID, &mut StdRng::seed_from_u64(2)).unwrap()
}

fn mode(path: &Path) -> u32 {
    fs::metadata(path).unwrap().permissions().mode() & 0o777
}

#[test]
fn identity_round_trips_through_file() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("node.identity");
    let written = node_7(&authority());
    written.save(&path).unwrap();
    assert_eq!(mode(&path), 0o600);
    let read = Identity::load(&path).unwrap();
    assert_eq!(read.cluster(), CLUSTER);
    assert_eq!(read.node(), Some(NodeId(7)));
    assert_eq!(read.certificate(), written.certificate());
    assert_eq!(read.authority(), written.authority());
    read.check(1_500_000).unwrap();
    // A second save leaves no other files.
    written.save(&path).unwrap();
    assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
}

#[test]
fn reloaded_ca_issues_identical_certificates() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("ca.pem");
    let before = authority();
    before.save(&path).unwrap();
    assert_eq!(mode(&path), 0o600);
    let after = CertificateAuthority::load(&path).unwrap();
    assert_eq!(after.cluster(), CLUSTER);
    assert_eq!(after.certificate(), before.certificate());
    node_7(&after).check(1_500_000).unwrap();
}

#[test]
fn world_readable_file_is_rejected() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("node.identity");
    node_7(&authority()).save(&path).unwrap();
    for open in [0o640, 0o604, 0o620] {
        fs::set_permissions(&path, fs::Permissions::from_mode(open)).unwrap();
        let error = Identity::load(&path).unwrap_err();
        assert!(matches!(error, IdentityError::Exposed { .. }), "{error}");
        assert!(error.to_string().contains("chmod 600"), "{error}");
    }
}

#[test]
fn corrupt_file_is_rejected_without_leaking_contents() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("node.identity");
    let (one, other) = (node_7(&authority()), node_7(&authority()));
    one.save(&path).unwrap();
    let original = fs::read_to_string(&path).unwrap();
    other.save(&path).unwrap();
    let foreign = fs::read_to_string(&path).unwrap();
    let key_at = original.find("-----BEGIN PRIVATE KEY").unwrap();
    let foreign_key_at = foreign.find("-----BEGIN PRIVATE KEY").unwrap();
    let secret = original[key_at..].lines().nth(1).unwrap();

    for (damage, why) in [
        (String::new(), "in that order"),
        ("rubbish".to_owned(), "in that order"),
        (original[..key_at].to_owned(), "in that order"),
        (original[..original.len() - 40].to_owned(), "in that order"),
        (original.replacen(secret, &secret.replace(&secret[3..6], "!!!"), 1), "not valid PEM"),
        (
            original.replace("PRIVATE KEY", "EC PRIVATE KEY"),
            "other than certificates and private keys",
        ),
        (format!("{}{}", &original[..key_at], &foreign[foreign_key_at..]), "does not match"),
        ("x".repeat(70_000), "exceeds the size limit"),
    ] {
        node::identity::write_private(&path, damage.as_bytes()).unwrap();
        let error = Identity::load(&path).unwrap_err();
        assert!(error.to_string().contains(why), "{error}");
        assert!(!error.to_string().contains(&secret[..8]), "{error}");
    }
}

#[test]
fn keys_are_never_printed() {
    let ca = authority();
    let identity = node_7(&ca);
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("a");
    identity.save(&path).unwrap();
    assert_eq!(
        format!("{identity:?}"),
        "Identity { cluster: 0000000000000000000000000000c0de, principal: node-7, .. }"
    );
    assert_eq!(format!("{ca:?}"), "Authority { cluster: 0000000000000000000000000000c0de, .. }");
}

#[test]
fn identity_checks_its_validity_period() {
    let ca = authority();
    let identity = node_7(&ca);
    identity.check(1_000_000).unwrap();
    let early = identity.check(999_000).unwrap_err();
    assert!(early.to_string().contains("not yet valid"), "{early}");
    assert!(early.to_string().contains("1970-01-01T00:16:40Z"), "{early}");
    let late = identity.check(2_001_000).unwrap_err();
    assert!(late.to_string().contains("has expired"), "{late}");
    assert_eq!(identity.expires_s().unwrap(), 2_000);
}

#[test]
fn invalid_validity_period_is_rejected() {
    for valid in [
        Validity { not_before_ms: 2_000, not_after_ms: 1_000 },
        Validity { not_before_ms: 0, not_after_ms: u64::MAX },
    ] {
        let error = authority()
            .issue_to(&PrincipalId::new("anna").unwrap(), valid, &mut StdRng::seed_from_u64(1))
            .unwrap_err();
        assert!(matches!(error, IdentityError::BadValidity), "{error}");
    }
}
