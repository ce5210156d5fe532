//! Keeps the identity files in the node's directory current.
//!
//! `owner.identity` lets the directory's owner run commands. It holds no key, so it never expires:
//! clients take the certificate from `node.identity`. `operator.identity` exists where the cluster
//! was created or restored. It lists all endpoints, so that a copy works without this node.

use std::fs;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

use acd::ids::PrincipalId;
use acd::level;
use acd::roles::owner_principal;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use crate::bootstrap::{OPERATOR_FILE, OWNER_FILE};
use crate::identity::{Identity, IdentityError, endpoint_lines, read_private, write_private};
use crate::node::Node;
use crate::peers::client_endpoints;
use crate::runtime::TokioRuntime;

const REFRESH_INTERVAL: Duration = Duration::from_secs(1);
/// The interval while a new node waits for its state, because the first command may follow at once.
const STARTUP_INTERVAL: Duration = Duration::from_millis(20);
const OWNER_HEADER: &str = "# Lets the owner of this directory run commands. The node maintains this \
    file, and a copy does not work.\n";

/// What the identity files must say.
#[derive(Clone)]
struct IdentityFiles {
    dir: PathBuf,
    /// `None` below the feature level of local owners.
    owner: Option<PrincipalId>,
    local: Option<SocketAddr>,
    endpoints: Vec<String>,
}

/// Updates the files in `dir` until the node stops. `listen` is the node's bound address.
pub(super) async fn maintain(node: Node<TokioRuntime>, dir: PathBuf, listen: Option<SocketAddr>) {
    let mut has_failed = false;
    loop {
        let Some(files) = IdentityFiles::of(&node, &dir, listen) else {
            sleep(STARTUP_INTERVAL).await;
            continue;
        };
        let Ok(updated) = spawn_blocking(move || files.update()).await else { return };
        if let (Err(error), false) = (&updated, has_failed) {
            tracing::warn!(%error, "failed to update the local identity files");
        }
        has_failed = updated.is_err();
        sleep(REFRESH_INTERVAL).await;
    }
}

impl IdentityFiles {
    /// Returns `None` unless the node's state lists the node as a member.
    fn of(node: &Node<TokioRuntime>, dir: &Path, listen: Option<SocketAddr>) -> Option<Self> {
        let view = node.state().view();
        let centre = view.centre();
        let (own, site) = centre.members().find(|(member, _)| member.id.0 == node.number())?;
        Some(Self {
            dir: dir.to_owned(),
            owner: (centre.version() >= level::LOCAL_OWNERS).then(|| owner_principal(own.id, site)),
            local: listen.map(reachable_address),
            endpoints: client_endpoints(centre, node.directory()),
        })
    }

    fn update(&self) -> Result<(), IdentityError> {
        if let Some(owner) = &self.owner {
            let local = self.local.map(|address| format!("local: {address}\n")).unwrap_or_default();
            let endpoints = endpoint_lines(&self.endpoints);
            let text = format!("{OWNER_HEADER}owner: {owner}\n{local}{endpoints}");
            replace_if_changed(&self.dir.join(OWNER_FILE), &text)?;
        }
        let file = self.dir.join(OPERATOR_FILE);
        // Replacing a link would bring back a key that was moved to a safer place.
        let is_file = fs::symlink_metadata(&file).is_ok_and(|found| found.is_file());
        if is_file && !self.endpoints.is_empty() {
            replace_if_changed(&file, &Identity::load(&file)?.to_text(&self.endpoints))?;
        }
        Ok(())
    }
}

fn replace_if_changed(file: &Path, text: &str) -> Result<(), IdentityError> {
    match read_private(file) {
        Ok(current) if current == text.as_bytes() => Ok(()),
        _ => write_private(file, text.as_bytes()),
    }
}

/// Returns an address at which this machine reaches a listener. The advertised one may be behind NAT.
fn reachable_address(listen: SocketAddr) -> SocketAddr {
    match listen.ip() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => (Ipv4Addr::LOCALHOST, listen.port()).into(),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => (Ipv6Addr::LOCALHOST, listen.port()).into(),
        _ => listen,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::identity::{CertificateAuthority, ClusterId, Validity, read_endpoints};

    #[test]
    fn files_follow_the_cluster_and_a_removed_key_stays_removed() {
        let dir = tempfile::tempdir().unwrap();
        let [operator, owner, moved] =
            [OPERATOR_FILE, OWNER_FILE, "safe"].map(|name| dir.path().join(name));
        let (validity, rng) = (Validity::long_lived(1_700_000_000_000), &mut rand::rng());
        let ca = CertificateAuthority::create(ClusterId(7), validity, rng).unwrap();
        let admin = ca.issue_to(&PrincipalId::new("admin").unwrap(), validity, rng).unwrap();
        admin.save_with_endpoints(&operator, &["10.0.0.1:7400".into()]).unwrap();
        let mut files = IdentityFiles {
            dir: dir.path().to_owned(),
            owner: None,
            local: Some(reachable_address("0.0.0.0:7400".parse().unwrap())),
            endpoints: vec!["desk.example:7400".into(), "10.0.0.2:7400".into()],
        };
        files.update().unwrap();
        assert_eq!(read_endpoints(&operator), files.endpoints);
        assert_eq!(Identity::load(&operator).unwrap().certificate(), admin.certificate());
        assert!(!owner.exists());

        fs::rename(&operator, &moved).unwrap();
        std::os::unix::fs::symlink(&moved, &operator).unwrap();
        files.owner = PrincipalId::new("node-1-owner.kyiv").ok();
        files.endpoints.pop();
        files.update().unwrap();
        assert!(operator.is_symlink());
        let lines =
            "owner: node-1-owner.kyiv\nlocal: 127.0.0.1:7400\nendpoint: desk.example:7400\n";
        assert_eq!(fs::read_to_string(owner).unwrap(), format!("{OWNER_HEADER}{lines}"));
    }
}
