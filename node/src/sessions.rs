//! Sessions for users who sign in without a certificate.
//!
//! The replicated state stores a hash of each session secret, so a session is valid on every node
//! and survives restarts. The secret is sent with each call (`authorization: Bearer qs_…`) or, for
//! SSH, with each connection.

use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::limits::SESSION_MAX;
use acd::ssh_key::PublicKey;
use acd::time::LogTime;
use data_encoding::BASE32_NOPAD;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use rand::RngExt;
use tonic::Status;

use crate::environment::WallClock;
use crate::errors;
use crate::identity::sha256;
use crate::node::Node;
use crate::rpc::{Caller, CallerCredential, not_started};

/// The prefix of session secrets that are sent with each RPC, which makes them recognisable to
/// people and secret scanners.
const PREFIX: &str = "qs_";
/// The prefix of SSH login secrets. Only these can open a connection without a certificate, because
/// they never leave the nodes' machines, whereas web sessions live in browsers.
const SSH_LOGIN_PREFIX: &str = "qv_";
/// Number of random bytes in a session secret. 160 bits cannot be guessed.
const SECRET_BYTES: usize = 20;
/// Timeout for the quorum read that checks whether a session was just created on another node.
const QUORUM_READ_TIMEOUT: Duration = Duration::from_millis(800);

/// Generates the secret for a new session.
pub fn new_secret<RT: AsyncRuntime>() -> String {
    generate_secret::<RT>(PREFIX)
}

/// Generates the secret for a new SSH login.
pub fn new_ssh_login_secret<RT: AsyncRuntime>() -> String {
    generate_secret::<RT>(SSH_LOGIN_PREFIX)
}

fn generate_secret<RT: AsyncRuntime>(prefix: &str) -> String {
    let bytes: [u8; SECRET_BYTES] = RT::thread_rng().random();
    format!("{prefix}{}", BASE32_NOPAD.encode(&bytes).to_ascii_lowercase())
}

/// Returns whether `secret` belongs to an SSH login.
pub fn is_ssh_login_secret(secret: &str) -> bool {
    secret.starts_with(SSH_LOGIN_PREFIX)
}

/// Returns whether `secret` is a session secret rather than an API key.
pub fn is_session_secret(secret: &[u8]) -> bool {
    secret.starts_with(PREFIX.as_bytes())
}

/// Returns the hash of a secret, as stored in the state.
pub fn hash_secret(secret: &[u8]) -> PublicKey {
    PublicKey::of_session(sha256(&[secret]))
}

pub struct Sessions<RT: AsyncRuntime> {
    node: Node<RT>,
    wall: Arc<dyn WallClock>,
}

impl<RT: AsyncRuntime> Clone for Sessions<RT> {
    fn clone(&self) -> Self {
        Self { node: self.node.clone(), wall: self.wall.clone() }
    }
}

impl<RT: AsyncRuntime> Sessions<RT> {
    pub fn new(node: Node<RT>, wall: Arc<dyn WallClock>) -> Self {
        Self { node, wall }
    }

    pub fn wall(&self) -> &Arc<dyn WallClock> {
        &self.wall
    }

    /// Returns the time against which keys and sessions expire. The wall clock is included because
    /// log time does not advance in an idle cluster.
    pub fn now(&self, centre: &Centre) -> LogTime {
        centre.now().max(LogTime(self.wall.now_ms()))
    }

    /// Returns the owner and remaining lifetime of a session or other key, according to the local
    /// state.
    pub fn find_local(&self, key: &PublicKey) -> Option<(Caller, Duration)> {
        let view = self.node.state().view();
        let now = self.now(view.centre());
        let (principal, until) = view.centre().owner_of(key, now)?;
        let left = until.map_or(SESSION_MAX, |until| until.since(now));
        let caller = Caller::new(principal.clone(), CallerCredential::Key(key.clone()));
        Some((caller, Duration::from_millis(left.0)))
    }

    /// Returns a session's user and remaining lifetime.
    ///
    /// # Errors
    ///
    /// Returns `UNAUTHENTICATED` if the session has ended, or `UNAVAILABLE` if it is unknown
    /// locally and no quorum is available to confirm that.
    pub async fn find(&self, key: &PublicKey) -> Result<(Caller, Duration), Status> {
        if let Some(found) = self.find_local(key) {
            return Ok(found);
        }
        // The session may have just been created on another node, or this node may have just
        // started.
        let is_current = RT::timeout(QUORUM_READ_TIMEOUT, self.node.catch_up())
            .await
            .is_ok_and(|view| view.is_ok());
        self.find_local(key).ok_or_else(|| match is_current {
            true => errors::unauthenticated(error_text!("sign-in-session-ended")),
            false => unconfirmed_session_status(),
        })
    }
}

/// Returns the status for an RPC whose session cannot be validated because there is no quorum.
pub fn unconfirmed_session_status() -> Status {
    not_started(error_text!("session-check-no-quorum"))
}
