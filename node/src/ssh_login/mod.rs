//! SSH logins on this node's machine.
//!
//! ```text
//! sshd ── validate key ─────▶ key UID KIND KEY    ─▶ ticket …    only root and the node's own account
//!      ── validate name ────▶ name UID NAME UNTIL FROM
//!                                                 ─▶ ticket …    for an OpenSSH certificate
//! forced command ───────────▶ enter TICKET CONNECTION FROM
//!                                                 ─▶ session …   replicated and audited;
//!                                                                ends with this connection
//!                ───────────▶ session SECRET      ─▶ ok, then gRPC as the user; repeatable
//!                                                    over …      log in again
//!                ───────────▶ leave SECRET        ─▶ left
//! `ssh set-up` ─────────────▶ test KIND KEY       ─▶ node …      the key gets one ticket's lifetime,
//!                                                                and sessions without any access
//! ```
//!
//! Each request and response is one line. A session has exactly the user's roles, and revoking the
//! key ends it.
//!
//! Without a quorum, users can still log in read-only: this node holds the session locally and
//! commits it once the quorum returns. A committed session is valid on every node, which accepts
//! the `session` line over TLS.

mod socket;
mod tickets;

use std::io;
use std::pin::pin;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::command::{NewSession, OperationsCommand, Submission};
use acd::ids::PrincipalId;
use acd::limits::SESSION_MAX;
use acd::roles::owned_node;
use acd::ssh_key::PublicKey;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use data_encoding::BASE64;
use openraft_rt::{AsyncRuntime, Instant as _, Select2};
use rand::RngExt;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tonic::Status;

pub use self::socket::{
    LocalAcceptor, LoginSocket, SERVICE_SOCKET, SET_UP_FILE, SshSetUp, USER_SOCKET,
};
use self::tickets::{LocalLogins, SshUser};
use crate::api::check_admission;
use crate::environment::{BoxByteStream, WallClock};
use crate::identity::{Credentials, node_of};
use crate::node::Node;
use crate::rpc::ssh_preamble::{read_line, respond_to_session};
use crate::rpc::{Caller, CallerCredential, Server};
use crate::sessions::{Sessions, hash_secret, new_ssh_login_secret};
use crate::shutdown::Shutdown;
use crate::submit::Answer;

/// Timeout for a connection to the SSH login socket to send its request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum concurrent connections to the SSH login socket that have not yet sent a request.
const WAITING_MAX: usize = 256;
/// How long an SSH login waits for a quorum, measured from when one was last confirmed. A login
/// during an outage therefore waits at most this long in total, however often `sshd` queries, and
/// later logins do not wait.
const QUORUM_TIMEOUT: Duration = Duration::from_secs(2);
/// Minimum time allowed for committing an SSH login to the log, since the quorum may have just
/// returned.
const COMMIT_TIMEOUT_MIN: Duration = Duration::from_millis(500);
/// Retry interval for committing an SSH login that was accepted without a quorum.
const COMMIT_RETRY_INTERVAL: Duration = Duration::from_millis(500);
/// Delay before accepting connections on the SSH login socket again after `accept` fails.
const ACCEPT_BACK_OFF: Duration = Duration::from_millis(100);
/// Maximum duration of an SSH login session: one work shift.
const SESSION_DURATION_MAX: Duration = Duration::from_millis(SESSION_MAX.0);
const UNKNOWN_REQUEST: &str = "unrecognised SSH login request";

pub struct SshLogin<RT: AsyncRuntime> {
    pub node: Node<RT>,
    pub server: Arc<Server<RT>>,
    pub credentials: Credentials,
    pub shutdown: Shutdown,
    sessions: Sessions<RT>,
    logins: Mutex<LocalLogins<RT::Instant>>,
    slots: Arc<Semaphore>,
}

impl<RT: AsyncRuntime> SshLogin<RT> {
    pub fn new(
        node: Node<RT>,
        server: Arc<Server<RT>>,
        credentials: Credentials,
        wall: Arc<dyn WallClock>,
        shutdown: Shutdown,
    ) -> Self {
        Self {
            sessions: Sessions::new(node.clone(), wall),
            node,
            server,
            credentials,
            shutdown,
            logins: Mutex::default(),
            slots: Arc::new(Semaphore::new(WAITING_MAX)),
        }
    }

    /// Serves SSH logins on the local socket until shutdown.
    pub async fn run(self, mut acceptor: Box<dyn LocalAcceptor>) {
        let login = Arc::new(self);
        loop {
            let next = {
                let shutdown = pin!(login.shutdown.wait());
                match RT::select2(shutdown, acceptor.accept()).await {
                    Select2::First(()) => return,
                    Select2::Second(next) => next,
                }
            };
            let has_failed = &login.node.own_vitals().has_failed_ssh_socket;
            let had_failed = has_failed.swap(next.is_err(), Ordering::Relaxed);
            match next {
                Ok(None) => {}
                Ok(Some((stream, uid))) => {
                    // Any local account may connect. Connections over the limit are closed and may
                    // retry.
                    let Ok(waits) = login.slots.clone().try_acquire_owned() else { continue };
                    let login = login.clone();
                    drop(RT::spawn(async move {
                        if let Err(error) = login.handle_connection(stream, uid, waits).await {
                            tracing::debug!(uid, %error, "SSH login client disconnected");
                        }
                    }));
                }
                Err(error) => {
                    if !had_failed {
                        tracing::error!(%error, "SSH login is unavailable");
                    }
                    RT::sleep(ACCEPT_BACK_OFF).await;
                }
            }
        }
    }

    fn logins(&self) -> MutexGuard<'_, LocalLogins<RT::Instant>> {
        // Poisoning is harmless: each change is a single insertion or removal.
        self.logins.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Handles one connection to the SSH login socket. `permit` is its slot, held until it has sent
    /// its request.
    async fn handle_connection(
        self: &Arc<Self>,
        mut stream: BoxByteStream,
        uid: u32,
        permit: OwnedSemaphorePermit,
    ) -> io::Result<()> {
        let late = |_| io::Error::from(io::ErrorKind::TimedOut);
        let line = RT::timeout(REQUEST_TIMEOUT, read_line(&mut stream)).await.map_err(late)??;
        let fields: Vec<&str> = line.split(' ').collect();
        let answer = match fields[..] {
            ["key", of, kind, key] => self.authorise_key(uid, of, &format!("{kind} {key}")).await,
            // The previous release does not send the start of validity.
            ["name", of, name, until] => self.name(uid, of, name, until, "0"),
            ["name", of, name, until, from] => self.name(uid, of, name, until, from),
            ["enter", ticket, connection, ref from @ ..] => {
                match self.redeem_ticket(uid, ticket, connection, &from.join(" ")).await {
                    Ok(session) => {
                        drop(permit);
                        return self.hold_session(stream, &session).await;
                    }
                    refused => refused,
                }
            }
            ["leave", secret] => self.end_session(secret).await,
            ["test", kind, key] => self.allow_test_key(uid, &format!("{kind} {key}")),
            ["session", secret] => {
                let found = self.session(uid, secret).await;
                let Some((caller, left)) = respond_to_session(&mut stream, found).await? else {
                    return Ok(());
                };
                drop(permit);
                let served = self.server.serve_ssh_login(stream, caller, "this machine");
                if RT::timeout(left, served).await.is_err() {
                    tracing::info!(uid, "SSH session reached its maximum duration");
                }
                return Ok(());
            }
            _ => Err(UNKNOWN_REQUEST.to_owned()),
        };
        let answer = answer.unwrap_or_else(|why| format!("refused {why}"));
        stream.write_all(format!("{answer}\n").as_bytes()).await?;
        stream.shutdown().await
    }

    /// Returns how much longer an SSH login may wait for a quorum.
    fn quorum_timeout(&self) -> Duration {
        let silence = self.node.freshness().age.unwrap_or(QUORUM_TIMEOUT);
        QUORUM_TIMEOUT.saturating_sub(silence)
    }

    /// Validates a public key for OpenSSH, which asks twice per login.
    async fn authorise_key(&self, peer_uid: u32, uid: &str, key: &str) -> Result<String, String> {
        let uid = parse_trusted_uid(peer_uid, uid)?;
        let key = PublicKey::new(key).map_err(|why| why.to_string())?;
        if key.is_api_key() || key.is_session() {
            return Err("API clients cannot log in over SSH".to_owned());
        }
        if self.logins().is_test_key(&key, RT::Instant::now()) {
            let caller = Caller::new(self.node.principal().clone(), CallerCredential::Key(key));
            return Ok(self.issue_ticket(uid, caller, SESSION_DURATION_MAX));
        }
        let mut found = self.sessions.find_local(&key);
        if found.is_none() {
            // The key may have just been added. A key that was just revoked is rejected when the
            // login is committed.
            drop(RT::timeout(self.quorum_timeout(), self.node.catch_up()).await);
            found = self.sessions.find_local(&key);
        }
        let (caller, left) = found.ok_or("this SSH key is not registered")?;
        Ok(self.issue_ticket(uid, caller, left))
    }

    /// Lets `key` pass `sshd` for a self-test. Responds with this node's principal and cluster.
    fn allow_test_key(&self, peer_uid: u32, key: &str) -> Result<String, String> {
        check_trusted(peer_uid)?;
        let key = PublicKey::new(key).map_err(|why| why.to_string())?;
        self.logins().allow_test_key(key, RT::Instant::now());
        let cluster = self.credentials.current().identity.cluster();
        Ok(format!("node {} {cluster}", self.node.principal()))
    }

    /// Issues a login ticket for a certificate that OpenSSH has verified. `valid_from` and
    /// `valid_until` are in seconds since the Unix epoch.
    fn name(
        &self,
        peer_uid: u32,
        uid: &str,
        name: &str,
        valid_until: &str,
        valid_from: &str,
    ) -> Result<String, String> {
        let uid = parse_trusted_uid(peer_uid, uid)?;
        let seconds = |text: &str| text.parse::<u64>().map_err(|_| UNKNOWN_REQUEST.to_owned());
        let (valid_until, valid_from) =
            (seconds(valid_until)?, LogTime(seconds(valid_from)?.saturating_mul(1_000)));
        let principal = PrincipalId::new(name).map_err(|why| why.to_string())?;
        let (roles, now) = {
            let view = self.node.state().view();
            (view.centre().roles_of(&principal), self.sessions.now(view.centre()))
        };
        if roles.is_empty() || node_of(&principal).or(owned_node(&principal)).is_some() {
            return Err(format!("{name} is not a known user"));
        }
        let left = Duration::from_secs(valid_until).saturating_sub(Duration::from_millis(now.0));
        Ok(self.issue_ticket(
            uid,
            Caller::new(principal, CallerCredential::SshCertificate(valid_from)),
            left,
        ))
    }

    fn issue_ticket(&self, uid: u32, caller: Caller, left: Duration) -> String {
        let (ticket, now): (u128, _) = (RT::thread_rng().random(), RT::Instant::now());
        let visitor = SshUser { uid, caller, expires_at: now + left.min(SESSION_DURATION_MAX) };
        self.logins().issue_ticket(ticket, visitor, now);
        format!("ticket {ticket:032x}")
    }

    /// Exchanges the login ticket that the OpenSSH forced command presents for a session.
    async fn redeem_ticket(
        self: &Arc<Self>,
        uid: u32,
        ticket: &str,
        connection: &str,
        from: &str,
    ) -> Result<String, String> {
        let now = RT::Instant::now();
        let found = number(ticket)
            .and_then(|ticket| self.logins().redeem_ticket(ticket, uid, connection, now));
        let visitor =
            found.ok_or("the login ticket has expired or belongs to another connection")?;
        let (principal, secret) = (visitor.caller.principal.clone(), new_ssh_login_secret::<RT>());
        if principal == *self.node.principal() {
            // A self-test. The secret is not stored, so it grants nothing.
            return Ok(self.session_line(&secret, &principal));
        }
        {
            let view = self.node.state().view();
            check_admission(view.centre(), &visitor.caller, self.sessions.now(view.centre()))
                .map_err(|why| why.message)?;
        }
        let origin = Label::new(from).map_err(|why| why.to_string())?;
        let key = hash_secret(secret.as_bytes());
        let left = Millis(visitor.expires_at.saturating_duration_since(now).as_millis() as u64);
        let expires = self.sessions.now(self.node.state().view().centre()).plus(left);
        let ssh_key = match &visitor.caller.credential {
            CallerCredential::Key(key) => Some(key.clone()),
            CallerCredential::Certificate(_)
            | CallerCredential::SshCertificate(_)
            | CallerCredential::Unrecorded { .. } => None,
        };
        let session = Some(NewSession { key: key.clone(), expires, ssh_key, vouched: false });
        let signs_in = Submission::new(
            principal.clone(),
            OperationsCommand::SignIn { way: origin, session }.into(),
        );
        let timeout = self.quorum_timeout().max(COMMIT_TIMEOUT_MIN);
        let recorded = RT::timeout(timeout, self.node.router().call(&signs_in)).await;
        match recorded {
            Ok(Answer::Rejected { message, .. }) => return Err(message),
            Ok(Answer::Committed { .. }) => {}
            // No quorum: the session is read-only until it is committed.
            _ => {
                tracing::warn!(%principal, from, "SSH login accepted without a quorum");
                self.logins().open_session(key.clone(), visitor, now);
                let login = self.clone();
                drop(RT::spawn(async move {
                    let shutdown = pin!(login.shutdown.wait());
                    let recorded = pin!(login.commit_login(uid, &key, &signs_in));
                    RT::select2(shutdown, recorded).await;
                }));
            }
        }
        Ok(self.session_line(&secret, &principal))
    }

    fn session_line(&self, secret: &str, principal: &PrincipalId) -> String {
        let held = self.credentials.current();
        let (cluster, ca) = (held.identity.cluster(), held.identity.authority());
        format!("session {secret} {principal} {cluster} {}", BASE64.encode(ca))
    }

    /// Sends the session to the OpenSSH forced command, and ends the session when that process
    /// exits, even if it is killed. Node shutdown does not end sessions, as they survive a restart.
    async fn hold_session(&self, mut stream: BoxByteStream, session: &str) -> io::Result<()> {
        let written = stream.write_all(format!("{session}\n").as_bytes()).await;
        let shutdown = pin!(self.shutdown.wait());
        let gone = pin!(async {
            let mut byte = [0; 1];
            while matches!(stream.read(&mut byte).await, Ok(1)) {}
        });
        if let Select2::Second(()) = RT::select2(shutdown, gone).await {
            let secret = session.split(' ').nth(1).unwrap_or_default();
            // The command may already have sent `leave`.
            drop(self.end_session(secret).await);
        }
        written
    }

    /// Commits an SSH login that was accepted without a quorum once the quorum returns, unless the
    /// user has logged out. An attempt with an unknown outcome may take effect after the logout, in
    /// which case it is undone.
    async fn commit_login(&self, uid: u32, key: &PublicKey, sign_in: &Submission) {
        while self.local_session(uid, key).is_some() {
            // An earlier attempt with an unknown outcome may have succeeded.
            if self.sessions.find_local(key).is_none() {
                match self.node.router().call(sign_in).await {
                    Answer::Committed { .. } => {}
                    Answer::Rejected { message: why, .. } => {
                        let principal = &sign_in.principal;
                        tracing::warn!(%principal, why, "SSH login rejected after the quorum returned");
                    }
                    Answer::Unavailable { .. } | Answer::Unknown { .. } => {
                        RT::sleep(COMMIT_RETRY_INTERVAL).await;
                        continue;
                    }
                }
            }
            if self.logins().end_session(key) {
                return;
            }
        }
        while self.node.catch_up().await.is_err() {
            RT::sleep(COMMIT_RETRY_INTERVAL).await;
        }
        if self.sessions.find_local(key).is_some() {
            self.sign_out(sign_in.principal.clone(), key.clone()).await;
        }
    }

    /// Returns a session's owner and remaining lifetime.
    async fn session(&self, uid: u32, secret: &str) -> Result<(Caller, Duration), Status> {
        let key = hash_secret(secret.as_bytes());
        match self.local_session(uid, &key) {
            Some(found) if self.sessions.find_local(&key).is_none() => Ok(found),
            _ => self.sessions.find(&key).await,
        }
    }

    /// Returns the owner and remaining lifetime of a local session that was opened without a
    /// quorum.
    fn local_session(&self, uid: u32, key: &PublicKey) -> Option<(Caller, Duration)> {
        let (visitors, now) = (self.logins(), RT::Instant::now());
        let SshUser { caller, expires_at, .. } = visitors.find(key, uid, now)?;
        let Caller { principal, credential, .. } = caller.clone();
        let credential =
            CallerCredential::Unrecorded { verified: Box::new(credential), session: key.clone() };
        Some((Caller::new(principal, credential), expires_at.saturating_duration_since(now)))
    }

    /// Ends the SSH login session with this secret, after its user has logged out.
    async fn end_session(&self, secret: &str) -> Result<String, String> {
        let key = hash_secret(secret.as_bytes());
        self.logins().end_session(&key);
        // The user may have signed out on another node while this one was unreachable.
        drop(RT::timeout(QUORUM_TIMEOUT, self.node.catch_up()).await);
        let found = self.sessions.find(&key).await;
        let (caller, _) = found.map_err(|status| status.message().to_owned())?;
        self.sign_out(caller.principal, key).await;
        Ok("left".to_owned())
    }

    async fn sign_out(&self, principal: PrincipalId, session: PublicKey) {
        let signs_out = Submission::new(principal, OperationsCommand::SignOut { session }.into());
        // If this fails, the session simply expires.
        self.node.router().call(&signs_out).await;
    }
}

/// Rejects a caller other than root and this node's own account, as which `sshd` calls.
fn check_trusted(peer_uid: u32) -> Result<(), String> {
    let is_trusted = peer_uid == 0 || peer_uid == rustix::process::getuid().as_raw();
    if is_trusted { Ok(()) } else { Err("only sshd may make this request".to_owned()) }
}

/// Parses the user's UID, which only `sshd` may supply.
fn parse_trusted_uid(peer_uid: u32, uid: &str) -> Result<u32, String> {
    check_trusted(peer_uid)?;
    uid.parse().map_err(|_| "invalid account ID".to_owned())
}

/// Parses an SSH login ticket from 32 hexadecimal digits.
fn number(text: &str) -> Option<u128> {
    (text.len() == 32).then(|| u128::from_str_radix(text, 16).ok())?
}
