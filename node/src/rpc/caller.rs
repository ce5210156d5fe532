//! Caller identity and the authorisation gate.

use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use acd::ids::PrincipalId;
use acd::ssh_key::PublicKey;
use acd::time::LogTime;
use futures::future::BoxFuture;
use i18n::error_text;
use proto::error_text::ErrorText;
use tonic::Status;
use tonic::metadata::MetadataValue;

use crate::errors;
use crate::identity::CertificateInfo;

/// The principal at the other end of a connection, attached to each of its requests as an
/// extension.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    pub principal: PrincipalId,
    pub credential: CallerCredential,
    /// The origin of the caller's requests, for the audit log: a source address (`from 10.0.0.7`),
    /// a relaying principal and its address (`by web-kyiv from 10.0.0.8`), or both
    /// (`from 10.1.0.9 by web-kyiv from 10.0.0.8`). Empty for local callers.
    pub from: Arc<str>,
}

impl Caller {
    /// Creates a caller on this machine, which has no network origin.
    pub fn new(principal: PrincipalId, credential: CallerCredential) -> Self {
        Self { principal, credential, from: Arc::default() }
    }
}

/// The credential that authenticated a caller.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CallerCredential {
    Certificate(CertificateInfo),
    /// A key verified by OpenSSH, or one whose secret was sent with the call.
    Key(PublicKey),
    /// An OpenSSH certificate, with the start of its validity.
    SshCertificate(LogTime),
    /// A credential that OpenSSH verified while there was no quorum, with its session. The caller
    /// is read-only until the session is in the log.
    Unrecorded {
        verified: Box<CallerCredential>,
        session: PublicKey,
    },
}

impl CallerCredential {
    /// Returns whether the credential is an API key.
    pub fn is_api_key(&self) -> bool {
        matches!(self, Self::Key(key) if key.is_api_key())
    }
}

/// Authorises connections and RPCs before they reach any service.
pub trait Gate: Send + Sync + 'static {
    /// Checks whether a caller may be connected. Returns how long the permission lasts unless
    /// something changes, or `None` if it does not expire.
    ///
    /// # Errors
    ///
    /// Returns the reason if the caller is rejected.
    fn check_connection(&self, caller: &Caller) -> Result<Option<Duration>, ErrorText>;

    /// Checks whether a caller may invoke the method at `path`. `caller` is `None` if
    /// unauthenticated.
    ///
    /// # Errors
    ///
    /// Returns the status to send to the caller.
    fn check_call(&self, caller: Option<&Caller>, path: &str) -> Result<(), Status>;

    /// Resolves an API key or session secret to its owner, as distinct from `carrier`, the
    /// principal whose connection carries the RPC. The owner is then authorised with
    /// [`Gate::check_call`].
    fn resolve_secret(
        &self,
        carrier: Option<&Caller>,
        secret: &[u8],
        path: &str,
    ) -> BoxFuture<'static, Result<Caller, Status>>;

    /// Resolves the secret of an SSH login to its user.
    fn resolve_ssh_login(&self, _secret: &str) -> BoxFuture<'static, Result<Caller, Status>> {
        Box::pin(ready(Err(not_started(error_text!("access-ssh-unsupported")))))
    }

    /// Returns whether `carrier` is a gateway, which is trusted to report the addresses of the
    /// clients that it proxies.
    fn is_gateway(&self, carrier: &Caller) -> bool;

    /// Returns whether `caller` may be a PBX connector, whose loss must be detected within seconds.
    fn may_be_connector(&self, _caller: &Caller) -> bool {
        false
    }

    /// Returns a future that completes once any caller's access may have been revoked after this
    /// call.
    fn access_changed(&self) -> BoxFuture<'static, ()>;

    /// Returns a future that completes when all open connections must be dropped without notice.
    fn disconnect_signal(&self) -> BoxFuture<'static, ()>;
}

/// Returns the status for an RPC that this node has not started, which the client may safely retry
/// on another node.
pub fn not_started(reason: ErrorText) -> Status {
    let mut status = errors::unavailable(reason);
    status.metadata_mut().insert(proto::NOT_DONE, MetadataValue::from_static("1"));
    status
}
