//! Tests that OpenSSH certificates admit users whose keys are not registered.

use super::sshd::Sshd;
use crate::world::{World, text};

const STATUS: [&str; 2] = ["cluster", "status"];

/// Checks that `sshd` admits a user with a valid OpenSSH certificate, and rejects expired,
/// untrusted and impersonating certificates.
///
/// The user `petro` must have a role, and no key apart from the one named `other`.
pub fn check_certificate_logins(world: &World, sshd: &Sshd) {
    for (ca, names, validity, code) in [
        ("authority", ("petro", "petro"), "+1h", 0),
        ("authority", ("petro", "petro"), "-2h:-1h", 255),
        // The key id alone must not allow impersonation.
        ("authority", ("operator", "petro"), "+1h", 255),
        ("authority", ("nobody", "nobody"), "+1h", 255),
        // Signed by an untrusted key.
        ("vera", ("petro", "petro"), "+1h", 255),
    ] {
        sshd.certify("other", ca, names, validity);
        let output = sshd.ssh("other", &STATUS);
        let why = format!("{ca} {names:?} {validity}: {}", text(&output.stderr));
        assert_eq!(output.status.code(), Some(code), "{why}\n{}", sshd.log());
    }

    sshd.certify("other", "authority", ("petro", "petro"), "+1h");
    world.must_run(&["identity", "revoke", "petro", "--yes", "--reason", "he has left"]);
    let refused = sshd.ssh("other", &STATUS);
    assert_eq!(refused.status.code(), Some(3), "{}", text(&refused.stderr));
    assert!(text(&refused.stderr).contains("E-SSH"), "{}", text(&refused.stderr));
}
