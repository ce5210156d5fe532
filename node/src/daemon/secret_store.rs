//! Stores a node's secrets as files in its directory.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use backup::RecoveryKey;

use crate::bootstrap::{CA_FILE, IDENTITY_FILE, P256_FILE, RECOVERY_KEY_FILE};
use crate::identity::{
    CertificateAuthority, Credentials, Identity, IdentityError, KeyKind, SecretStore, read_private,
    write_private,
};

/// Stores secrets in `node.identity`, `node-p256.identity`, `authority.pem` and `recovery.key`,
/// readable only by their owner.
#[derive(Clone, Debug)]
pub struct FileSecretStore {
    dir: PathBuf,
}

impl FileSecretStore {
    pub fn new(dir: &Path) -> Self {
        Self { dir: dir.to_owned() }
    }

    fn ca_key_path(&self) -> PathBuf {
        self.dir.join(CA_FILE)
    }

    pub(crate) fn store_generated_key(&self, key: &RecoveryKey) -> Result<(), IdentityError> {
        write_private(&self.dir.join(RECOVERY_KEY_FILE), format!("{key}\n").as_bytes())
    }

    pub(crate) fn delete_generated_key(&self) -> Result<(), IdentityError> {
        remove_if_present(self.dir.join(RECOVERY_KEY_FILE))
    }

    /// Reloads the node's identity files and presents their certificates on new connections.
    ///
    /// # Errors
    ///
    /// Fails if a file is unreadable, is not valid at `now_ms`, or belongs to another node or CA.
    /// The previous certificate for that file stays in use.
    pub fn reload(&self, credentials: &Credentials, now_ms: u64) -> Result<(), IdentityError> {
        let (path, current) = (self.dir.join(IDENTITY_FILE), &credentials.current().identity);
        let loaded = Identity::load(&path)?;
        if loaded.principal() != current.principal() || loaded.authority() != current.authority() {
            let what = "the file belongs to another principal or cluster";
            return Err(IdentityError::Malformed { path, what });
        }
        for identity in [loaded].into_iter().chain(self.load_p256(current)) {
            identity.check(now_ms)?;
            credentials.replace(identity)?;
        }
        Ok(())
    }

    /// Loads the node's identity for clients that lack Ed25519 support.
    ///
    /// An invalid file is treated as missing: the node works without it and gets a new identity
    /// once the CA key is available.
    pub fn load_p256(&self, own: &Identity) -> Option<Identity> {
        let path = self.dir.join(P256_FILE);
        let error = match Identity::load(&path) {
            Ok(stored)
                if stored.key_kind() == KeyKind::P256
                    && stored.principal() == own.principal()
                    && stored.authority() == own.authority() =>
            {
                return Some(stored);
            }
            Ok(_) => {
                "the file belongs to another node or cluster, or its key is not P-256".to_owned()
            }
            Err(IdentityError::File { error, .. }) if error.kind() == ErrorKind::NotFound => {
                return None;
            }
            Err(error) => error.to_string(),
        };
        tracing::error!(path = %path.display(), error, "ignoring an invalid identity file");
        None
    }
}

fn remove_if_present(path: PathBuf) -> Result<(), IdentityError> {
    match fs::remove_file(&path) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            Err(IdentityError::File { path, tried: "removed", error })
        }
        _ => Ok(()),
    }
}

impl SecretStore for FileSecretStore {
    /// Loads the CA. A CA that did not sign this node's certificate belongs to another cluster; it
    /// is treated as missing, so that the correct CA replaces it.
    fn authority(&self) -> Result<Option<CertificateAuthority>, IdentityError> {
        match CertificateAuthority::load(&self.ca_key_path()) {
            Ok(ca) => {
                let identity = Identity::load(&self.dir.join(IDENTITY_FILE))?;
                let is_ours = ca.certificate() == identity.authority();
                if !is_ours {
                    let path = self.ca_key_path();
                    tracing::error!(
                        path = %path.display(),
                        "ignoring the CA file: it belongs to another cluster"
                    );
                }
                Ok(is_ours.then_some(ca))
            }
            Err(IdentityError::File { error, .. }) if error.kind() == ErrorKind::NotFound => {
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }

    fn store_ca(&self, ca: &CertificateAuthority) -> Result<(), IdentityError> {
        ca.save(&self.ca_key_path())
    }

    fn delete_ca(&self) -> Result<(), IdentityError> {
        remove_if_present(self.ca_key_path())
    }

    /// A damaged key is treated as missing, so that a peer's copy replaces it.
    fn generated_key(&self) -> Result<Option<RecoveryKey>, IdentityError> {
        match read_private(&self.dir.join(RECOVERY_KEY_FILE)) {
            Err(IdentityError::File { error, .. }) if error.kind() == ErrorKind::NotFound => {
                Ok(None)
            }
            text => Ok(RecoveryKey::parse(&String::from_utf8_lossy(&text?)).ok()),
        }
    }

    fn store_identity(&self, identity: &Identity) -> Result<(), IdentityError> {
        let file = match identity.key_kind() {
            KeyKind::Ed25519 => IDENTITY_FILE,
            KeyKind::P256 => P256_FILE,
        };
        identity.save(&self.dir.join(file))
    }
}

#[cfg(test)]
mod tests {
    use acd::ids::NodeId;
    use rand::SeedableRng;
    use rand::rngs::StdRng;

    use super::*;
    use crate::identity::{ClusterId, Validity};

    #[test]
    fn ca_of_another_cluster_is_ignored() {
        let dir = tempfile::tempdir().unwrap();
        let secret_store = FileSecretStore::new(dir.path());
        let (mut chance, valid) =
            (StdRng::seed_from_u64(7), Validity::long_lived(1_700_000_000_000));
        let own = CertificateAuthority::create(ClusterId(7), valid, &mut chance).unwrap();
        let other = CertificateAuthority::create(ClusterId(8), valid, &mut chance).unwrap();
        assert!(secret_store.authority().unwrap().is_none());
        secret_store
            .store_identity(&own.issue_to_node(NodeId(1), valid, &mut chance).unwrap())
            .unwrap();
        secret_store.store_ca(&other).unwrap();
        assert!(secret_store.authority().unwrap().is_none());
        secret_store.store_ca(&own).unwrap();
        assert!(secret_store.authority().unwrap().is_some());
    }

    #[test]
    fn p256_identity_of_another_node_is_ignored() {
        let dir = tempfile::tempdir().unwrap();
        let secret_store = FileSecretStore::new(dir.path());
        let (mut chance, valid) =
            (StdRng::seed_from_u64(7), Validity::long_lived(1_700_000_000_000));
        let mut ca = || CertificateAuthority::create(ClusterId(7), valid, &mut chance).unwrap();
        let (own, other) = (ca(), ca());
        let one = own.issue_to_node(NodeId(1), valid, &mut chance).unwrap();
        secret_store.store_identity(&one).unwrap();
        assert!(secret_store.load_p256(&one).is_none());
        for (ca, node, is_ours) in [(&own, 2, false), (&other, 1, false), (&own, 1, true)] {
            let second = ca.issue_p256_to_node(NodeId(node), valid, &mut chance).unwrap();
            secret_store.store_identity(&second).unwrap();
            assert_eq!(secret_store.load_p256(&one).is_some(), is_ours);
        }
        one.save(&dir.path().join(P256_FILE)).unwrap();
        assert!(secret_store.load_p256(&one).is_none(), "the key is Ed25519");
        std::fs::write(dir.path().join(P256_FILE), "?").unwrap();
        assert!(secret_store.load_p256(&one).is_none());
        let first = Identity::load(&dir.path().join(IDENTITY_FILE)).unwrap();
        assert_eq!(first.certificate(), one.certificate());
    }
}
