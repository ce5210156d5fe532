//! Who calls, and the gate that decides whether they may.

use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use acd::ids::PrincipalId;
use acd::ssh_key::PublicKey;
use acd::time::LogTime;
use futures::future::BoxFuture;
use tonic::Status;
use tonic::metadata::MetadataValue;

use crate::identity::Signed;

/// The principal at the other end of a connection. All its requests have it as an extension.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    pub principal: PrincipalId,
    pub proof: Proof,
    /// From where the calls come, for the audit trail: `from 10.0.0.7`, `by web-kyiv from 10.0.0.8`, or `from 10.1.0.9 by
    /// web-kyiv from 10.0.0.8`. Empty: from this machine.
    pub from: Arc<str>,
}

impl Caller {
    /// A caller on this machine.
    pub fn new(principal: PrincipalId, proof: Proof) -> Self {
        Self { principal, proof, from: Arc::default() }
    }
}

/// The proof of a caller's identity.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Proof {
    Certificate(Signed),
    /// A key that OpenSSH has verified, or one whose secret came with the call.
    Key(PublicKey),
    /// A certificate of OpenSSH, with the time from which it is valid.
    SshCertificate(LogTime),
    /// A proof that OpenSSH verified while there was no majority, and its session. Until the session is in the log, the
    /// caller can only read.
    Unrecorded {
        verified: Box<Proof>,
        session: PublicKey,
    },
}

impl Proof {
    /// Whether it is the key of a program.
    pub fn is_program(&self) -> bool {
        matches!(self, Self::Key(key) if key.is_program())
    }
}

/// Decides who may connect, and which calls they may make, before any service sees a call.
pub trait Gate: Send + Sync + 'static {
    /// Whether a caller may have a connection, and for how long unless something changes. None: as
    /// long as it wants.
    ///
    /// # Errors
    ///
    /// The reason for the refusal.
    fn admits(&self, caller: &Caller) -> Result<Option<Duration>, String>;

    /// Whether a caller, or one without an identity, may call the method with this path.
    ///
    /// # Errors
    ///
    /// The status for the caller.
    fn allows(&self, caller: Option<&Caller>, path: &str) -> Result<(), Status>;

    /// The owner of a call with the secret of a program or a session. It is not the carrier, whose
    /// connection the call uses. [`Gate::allows`] decides on the owner's rights.
    fn owner(
        &self,
        carrier: Option<&Caller>,
        secret: &[u8],
        path: &str,
    ) -> BoxFuture<'static, Result<Caller, Status>>;

    /// The person whose log-in by SSH has this secret.
    fn visitor(&self, _secret: &str) -> BoxFuture<'static, Result<Caller, Status>> {
        Box::pin(ready(Err(not_done("log-ins by SSH are not known here"))))
    }

    /// Whether a carrier is a gateway, which is believed from where the programs come that call by it.
    fn is_gateway(&self, carrier: &Caller) -> bool;

    /// Completes when a caller may have lost its admission since this call.
    fn changed(&self) -> BoxFuture<'static, ()>;

    /// Completes when all open connections must be cut without a message, from this call on.
    fn cut(&self) -> BoxFuture<'static, ()>;
}

/// The status of a call that this node has not begun: the client may ask another one.
pub fn not_done(why: &str) -> Status {
    let mut status = Status::unavailable(why);
    status.metadata_mut().insert(proto::NOT_DONE, MetadataValue::from_static("1"));
    status
}
