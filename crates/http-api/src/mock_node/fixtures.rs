//! The identity and numbering plan of a gateway under test.

use std::fs::{self, Permissions};
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use client::Identity;
use rcgen::{CertificateParams, KeyPair, SanType};
use serde_json::json;
use upstream::numbers::NumberPlan;

/// The id of the fictitious cluster.
pub(super) const CLUSTER: &str = "00000000000000000000000000000007";

/// Creates a gateway identity, stored in `dir`, for a cluster whose only node is at `endpoint` and
/// never completes a handshake.
pub(crate) fn identity(dir: &Path, endpoint: SocketAddr) -> Identity {
    write_identity(dir, endpoint, None)
}

/// Creates a gateway identity that connects to `endpoint` and trusts the PEM certificate `ca`.
pub(super) fn trusting_identity(endpoint: SocketAddr, ca: &str) -> Identity {
    write_identity(tempfile::tempdir().expect("a directory").path(), endpoint, Some(ca))
}

fn write_identity(dir: &Path, endpoint: SocketAddr, ca: Option<&str>) -> Identity {
    let mut parameters = CertificateParams::default();
    let name = format!("spiffe://{CLUSTER}.quorumcall.internal/principal/gateway");
    parameters.subject_alt_names = vec![SanType::URI(name.try_into().expect("ASCII"))];
    let key = KeyPair::generate().expect("a key");
    let certificate = parameters.self_signed(&key).expect("a certificate").pem();
    let ca = ca.unwrap_or(&certificate);
    let text = format!("endpoint: {endpoint}\n{certificate}{ca}{}", key.serialize_pem());
    let path = dir.join("identity");
    fs::write(&path, text).expect("writable");
    fs::set_permissions(&path, Permissions::from_mode(0o600)).expect("ours");
    Identity::load(&path).expect("an identity")
}

/// Returns the numbering plan of Kyiv, with an entry for a second site in Berlin.
pub(crate) fn kyiv_numbers() -> NumberPlan {
    let berlin = json!({ "country": "49", "area": "30", "local_digits": 8 });
    let kyiv =
        json!({ "country": "380", "area": "44", "local_digits": 7, "sites": { "berlin": berlin } });
    serde_json::from_value(kyiv).expect("a valid plan")
}
