//! Storage of a node's secrets.

use backup::RecoveryKey;

use super::ca::CertificateAuthority;
use super::error::IdentityError;
use super::files::Identity;

/// Stores a node's identities and, on voters, the CA key. Each method blocks for one read or
/// durable write of a small file.
pub trait SecretStore: Send + Sync + 'static {
    /// Returns the CA, if this node has its key.
    ///
    /// # Errors
    ///
    /// Fails if the stored key is unreadable.
    fn authority(&self) -> Result<Option<CertificateAuthority>, IdentityError>;

    /// Durably stores the CA key, unreadable by other users.
    ///
    /// # Errors
    ///
    /// Fails if the write fails, in which case the key is not stored.
    fn store_ca(&self, ca: &CertificateAuthority) -> Result<(), IdentityError>;

    /// Deletes the CA key.
    ///
    /// # Errors
    ///
    /// Fails if the removal fails, in which case the key still exists.
    fn delete_ca(&self) -> Result<(), IdentityError>;

    /// Returns the recovery key, if it was generated rather than derived and this node has it.
    ///
    /// # Errors
    ///
    /// Fails if the stored key is unreadable.
    fn generated_key(&self) -> Result<Option<RecoveryKey>, IdentityError> {
        Ok(None)
    }

    /// Durably replaces the node's identity of the same key kind.
    ///
    /// # Errors
    ///
    /// Fails if the write fails, in which case the old identity remains.
    fn store_identity(&self, identity: &Identity) -> Result<(), IdentityError>;
}
