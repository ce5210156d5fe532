//! Client identities. An identity file holds a certificate, the CA certificate, a private key and
//! node addresses.
//!
//! A node's `owner.identity` holds only addresses and the principal of the directory's owner, who
//! uses the certificate in the adjacent `node.identity`.

use std::fs::File;
use std::io;
use std::net::IpAddr;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use acd::ids::PrincipalId;
use pem::{EncodeConfig, LineEnding, Pem};
use rustls_pki_types::CertificateDer;
use webpki::EndEntityCert;

use super::known_nodes;
use super::ssh_login::SshSession;
use super::tls::{Credential, SharedCredential};
use crate::secrets::api_key::derive_hex;

/// Maximum size in bytes of an identity file.
const FILE_BYTES_MAX: u64 = 64 * 1024;
/// The scheme of a certificate's identity URI,
/// `spiffe://CLUSTER.quorumcall.internal/principal/NAME`.
const SCHEME: &str = "spiffe://";
const DOMAIN: &str = ".quorumcall.internal";

/// This client's identity in a cluster. The private key is never printed.
pub struct Identity {
    /// The cluster id, as 32 hex digits.
    pub cluster: String,
    /// The principal that this identity authenticates.
    pub principal: PrincipalId,
    /// The certificate's serial number, or `None` if it is too long to have been issued by a
    /// cluster.
    pub serial: Option<u128>,
    /// Node addresses, as `host:port`.
    pub endpoints: Vec<String>,
    /// The certificate and key for new connections, or `None` for an SSH session.
    pub(crate) credential: Option<SharedCredential>,
    pub(crate) ca_der: Vec<u8>,
    /// The private key as first loaded, in PEM. Derived secrets stay stable when the identity is
    /// reloaded.
    pub(crate) key: String,
    /// Set if the identity is an SSH login at the local node, without a certificate.
    pub(crate) ssh_session: Option<SshSession>,
    /// Nodes discovered from the cluster, used when those in `endpoints` do not respond.
    pub(crate) cached_nodes: Arc<Mutex<Vec<String>>>,
    /// The identity file. Discovered nodes are cached next to it.
    pub(crate) path: Option<PathBuf>,
    /// The local address to connect from, or `None` to let the OS choose.
    pub(crate) source: Option<IpAddr>,
    /// The epoch of the island to address, or `None` to address the cluster.
    pub(crate) island_epoch: Option<u64>,
}

/// An error from loading an identity.
#[derive(Debug, thiserror::Error)]
pub enum IdentityError {
    /// The identity file cannot be read.
    #[error("{error}")]
    File {
        /// The underlying I/O error.
        error: io::Error,
    },
    /// The identity file is readable by other users.
    #[error("the file is readable by other users (mode {mode:o})")]
    Exposed {
        /// The file's permissions.
        mode: u32,
    },
    /// The file is not a valid identity file.
    #[error("{what}")]
    Malformed {
        /// Description of the error.
        what: &'static str,
    },
}

fn malformed(what: &'static str) -> IdentityError {
    IdentityError::Malformed { what }
}

impl Identity {
    /// Loads an identity file, as written by `quorumcall-node bootstrap` and `issue`, or a node's
    /// `owner.identity`.
    pub fn load(path: &Path) -> Result<Self, IdentityError> {
        let text = read_private(path)?;
        if let Some(owner) = header_values(&text, "owner: ").next() {
            return Self::load_owner(path, &text, owner);
        }
        let mut identity = Self::parse(&text)?;
        identity.cached_nodes = Arc::new(known_nodes::read(path, &identity.cluster).into());
        identity.path = Some(path.to_owned());
        Ok(identity)
    }

    /// Loads the identity of a node's local owner. It has no node cache, because the node keeps the
    /// addresses in `text` current.
    fn load_owner(path: &Path, text: &str, owner: &str) -> Result<Self, IdentityError> {
        let misplaced = || malformed("an owner's identity works only in its node's directory");
        let path = path.canonicalize().map_err(|error| IdentityError::File { error })?;
        let node_file = path.with_file_name("node.identity");
        if !node_file.exists() {
            return Err(misplaced());
        }
        let node = Self::parse(&read_private(&node_file)?)?;
        let principal = PrincipalId::new(owner).map_err(|_| misplaced())?;
        let credential = node.credential.as_ref().map(|it| it.get().for_owner(&principal));
        let credential = credential.map(SharedCredential::new);
        let local = header_values(text, "local: ").next();
        let others = header_values(text, "endpoint: ").filter(|other| Some(*other) != local);
        let endpoints = local.into_iter().chain(others).map(str::to_owned).collect();
        Ok(Self { principal, endpoints, credential, ..node })
    }

    pub(crate) fn parse(text: &str) -> Result<Self, IdentityError> {
        // Discard the parser's error, which may quote the key.
        let parts = pem::parse_many(text).map_err(|_| malformed("the file is not valid PEM"))?;
        let [certificate, ca, key] = &parts[..] else {
            return Err(malformed("the file must contain two certificates and a private key"));
        };
        let tags = [certificate.tag(), ca.tag(), key.tag()];
        if tags != ["CERTIFICATE", "CERTIFICATE", "PRIVATE KEY"] {
            return Err(malformed(
                "the file must contain two certificates and a private key, in that order",
            ));
        }
        let credential = Credential::new(certificate.contents(), key.contents(), ca.contents());
        let ((cluster, principal, serial), credential) = parse_subject(certificate.contents())
            .zip(credential)
            .ok_or_else(|| malformed("the certificate is unreadable or has no subject name"))?;
        let encode = |part: &Pem| {
            pem::encode_config(part, EncodeConfig::new().set_line_ending(LineEnding::LF))
        };
        Ok(Self {
            cluster,
            principal,
            serial,
            endpoints: header_values(text, "endpoint: ").map(str::to_owned).collect(),
            credential: Some(SharedCredential::new(credential)),
            ca_der: ca.contents().to_vec(),
            key: encode(key),
            ssh_session: None,
            cached_nodes: Arc::default(),
            path: None,
            source: None,
            island_epoch: None,
        })
    }

    /// Creates the identity of a person who logged in over SSH.
    #[doc(alias = "from_ssh_session")]
    pub fn of_visit(ssh_session: SshSession) -> Self {
        Self {
            cluster: ssh_session.cluster.clone(),
            principal: ssh_session.principal.clone(),
            serial: None,
            endpoints: Vec::new(),
            credential: None,
            ca_der: ssh_session.authority.clone(),
            key: String::new(),
            cached_nodes: ssh_session.cached_nodes.clone(),
            ssh_session: Some(ssh_session),
            path: None,
            source: None,
            island_epoch: None,
        }
    }

    /// Sets the local address from which clients connect.
    pub fn from_address(self, source: IpAddr) -> Self {
        Self { source: Some(source), ..self }
    }

    /// Returns a copy of this identity that addresses the island with `epoch`.
    ///
    /// A node serves its island at the same address as the cluster. The copy does not cache
    /// discovered nodes.
    pub fn on_island(&self, epoch: u64) -> Self {
        Self {
            cluster: self.cluster.clone(),
            principal: self.principal.clone(),
            serial: self.serial,
            endpoints: self.endpoints.clone(),
            credential: self.credential.clone(),
            ca_der: self.ca_der.clone(),
            key: self.key.clone(),
            ssh_session: self.ssh_session.clone(),
            cached_nodes: Arc::default(),
            path: None,
            source: self.source,
            island_epoch: Some(epoch),
        }
    }

    /// Deterministically derives 32 hex digits from the private key and `text`. The result cannot
    /// be computed without the key.
    pub fn derive(&self, text: &str) -> String {
        derive_hex(&self.key, text)
    }

    /// Returns the CA certificate in DER form.
    #[doc(alias = "ca_der")]
    pub fn authority_der(&self) -> &[u8] {
        &self.ca_der
    }

    /// Returns the name that every node certificate in the cluster contains.
    pub(crate) fn shared_node_name(&self) -> String {
        format!("nodes.{}{DOMAIN}", self.cluster)
    }
}

/// Returns the values of the lines of an identity file that begin with `prefix`.
fn header_values<'a>(text: &'a str, prefix: &'a str) -> impl Iterator<Item = &'a str> {
    text.lines().filter_map(move |line| line.strip_prefix(prefix)).map(str::trim)
}

/// Reads a file, failing if other users can access it.
pub(crate) fn read_private(path: &Path) -> Result<String, IdentityError> {
    let file = File::open(path).map_err(|error| IdentityError::File { error })?;
    let metadata = file.metadata().map_err(|error| IdentityError::File { error })?;
    let mode = metadata.mode() & 0o777;
    if !proto::files::is_private(path, &metadata) {
        return Err(IdentityError::Exposed { mode });
    }
    proto::text_file::read_from(file, FILE_BYTES_MAX).map_err(|error| IdentityError::File { error })
}

/// Extracts the cluster, principal and serial number from a certificate.
pub(crate) fn parse_subject(certificate: &[u8]) -> Option<(String, PrincipalId, Option<u128>)> {
    let certificate = CertificateDer::from(certificate);
    let parsed = EndEntityCert::try_from(&certificate).ok()?;
    let mut names = parsed.valid_uri_names();
    let (Some(name), None) = (names.next(), names.next()) else { return None };
    let (cluster, path) = name.strip_prefix(SCHEME)?.split_once('/')?;
    let cluster = cluster.strip_suffix(DOMAIN)?;
    let principal = PrincipalId::new(path.strip_prefix("principal/")?).ok()?;
    let number = parsed.serial();
    let fits = number.len() <= 16;
    let serial = fits.then(|| number.iter().fold(0, |sum, byte| sum << 8 | u128::from(*byte)));
    Some((cluster.to_owned(), principal, serial))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_identity_is_rejected_without_quoting_it() {
        for text in
            ["", "secret", "-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----\n"]
        {
            let error = Identity::parse(text).err().map(|error| error.to_string());
            assert!(error.as_ref().is_some_and(|e| !e.contains("c2Vj") && !e.contains("secret")));
        }
    }

    #[test]
    fn file_readable_by_others_is_rejected() {
        use std::os::unix::fs::PermissionsExt;
        let path = std::env::temp_dir().join(format!("quorumcall-exposed-{}", std::process::id()));
        std::fs::write(&path, "").expect("a temporary file");
        std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o644)).expect("mine");
        let refused = Identity::load(&path);
        std::fs::remove_file(&path).expect("mine");
        assert!(matches!(refused, Err(IdentityError::Exposed { mode: 0o644 })));
    }
}
