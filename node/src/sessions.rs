//! Sessions of people who signed in without a certificate.
//!
//! The replicated state keeps the hash of a session's secret, so a session is good at every node and outlives their restarts.
//! The secret comes with each call (`authorization: Bearer qs_…`) or, by SSH, with each connection.

use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::limits::SESSION_MAX;
use acd::ssh_key::PublicKey;
use acd::time::LogTime;
use data_encoding::BASE32_NOPAD;
use openraft_rt::AsyncRuntime;
use rand::RngExt;
use tonic::Status;

use crate::identity::sha256;
use crate::node::Node;
use crate::rpc::{Caller, Proof, not_done};
use crate::seams::WallClock;

/// The prefix of the secrets that come with calls, so that people and secret scanners recognise one.
const PREFIX: &str = "qs_";
/// The prefix of the secrets of log-ins by SSH. Only they open a connection without a certificate: they never leave the machines
/// of nodes, while those of pages are in browsers.
const VISIT_PREFIX: &str = "qv_";
/// Random bytes of a secret: 160 bits cannot be guessed.
const SECRET_BYTES: usize = 20;
/// The time for a majority to say whether a session has just begun at another node.
const MAJORITY_WITHIN: Duration = Duration::from_millis(800);

/// Draws the secret of a new session.
pub fn new_secret<RT: AsyncRuntime>() -> String {
    draw::<RT>(PREFIX)
}

/// The same for a log-in by SSH.
pub fn new_visit_secret<RT: AsyncRuntime>() -> String {
    draw::<RT>(VISIT_PREFIX)
}

fn draw<RT: AsyncRuntime>(prefix: &str) -> String {
    let bytes: [u8; SECRET_BYTES] = RT::thread_rng().random();
    format!("{prefix}{}", BASE32_NOPAD.encode(&bytes).to_ascii_lowercase())
}

/// Whether a secret is that of a log-in by SSH.
pub fn is_visit_secret(secret: &str) -> bool {
    secret.starts_with(VISIT_PREFIX)
}

/// Whether a secret is that of a session. Otherwise it is a program's.
pub fn is_secret(secret: &[u8]) -> bool {
    secret.starts_with(PREFIX.as_bytes())
}

/// The part of a secret that the state keeps.
pub fn key_of(secret: &[u8]) -> PublicKey {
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

    /// The time by which keys and sessions end. Log time stands still while nothing happens.
    pub fn now(&self, centre: &Centre) -> LogTime {
        centre.now().max(LogTime(self.wall.now_ms()))
    }

    /// The owner of a session or another key, and the remaining time, as far as this node knows.
    pub fn known(&self, key: &PublicKey) -> Option<(Caller, Duration)> {
        let view = self.node.state().view();
        let now = self.now(view.centre());
        let (principal, until) = view.centre().owner_of(key, now)?;
        let left = until.map_or(SESSION_MAX, |until| until.since(now));
        let caller = Caller::new(principal.clone(), Proof::Key(key.clone()));
        Some((caller, Duration::from_millis(left.0)))
    }

    /// The person of a session, and its remaining time.
    ///
    /// # Errors
    ///
    /// `UNAUTHENTICATED` if the session is over. `UNAVAILABLE` if this node does not know it, and no
    /// majority says whether another one does.
    pub async fn find(&self, key: &PublicKey) -> Result<(Caller, Duration), Status> {
        if let Some(found) = self.known(key) {
            return Ok(found);
        }
        // It may have begun at another node a moment ago, or this node has just started.
        let is_current =
            RT::timeout(MAJORITY_WITHIN, self.node.catch_up()).await.is_ok_and(|view| view.is_ok());
        self.known(key).ok_or_else(|| match is_current {
            true => Status::unauthenticated("this session is over"),
            false => unconfirmed(),
        })
    }
}

/// The refusal of a call in a session that no majority has confirmed yet.
pub fn unconfirmed() -> Status {
    not_done("no majority says now whether this session is good; try again")
}
