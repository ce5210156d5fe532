//! Log-ins by SSH on the machine of this node.
//!
//! ```text
//! sshd ── is this key good? ──▶ key UID KIND KEY    ─▶ ticket …    for root and this node's own account
//!      ── is this a name?   ──▶ name UID NAME UNTIL FROM
//!                                                  ─▶ ticket …    what a certificate of OpenSSH says
//! forced command ───────────▶ enter TICKET CONNECTION FROM
//!                                                  ─▶ session …   in the replicated state, and the audit trail;
//!                                                                 over when this connection is
//!                ───────────▶ session SECRET       ─▶ ok, then gRPC as the person, as often as it is needed
//!                                                     over …      log in again
//!                ───────────▶ leave SECRET         ─▶ left
//! ```
//!
//! Each request and answer is one line. A visitor has the person's roles and no others, and
//! revoking the key ends the session. Without a majority, people can still log in to look: this node
//! alone keeps their session, and writes it into the log as soon as there is a majority. Until then
//! they change nothing. A session that is in the log is good at every node, which takes the line `session` by TLS.

mod socket;
mod visitors;

use std::io;
use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::command::{DutyCommand, NewSession, Submission};
use acd::ids::PrincipalId;
use acd::limits::SESSION_MAX;
use acd::ssh_key::PublicKey;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use data_encoding::BASE64;
use openraft_rt::{AsyncRuntime, Instant as _, Select2};
use rand::RngExt;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tonic::Status;

pub use self::socket::{SOCKET, Socket, Threshold};
use self::visitors::{Visitor, Visitors};
use crate::api::is_admitted;
use crate::identity::{Credentials, node_of};
use crate::node::Node;
use crate::rpc::visit::{answer_session, read_line};
use crate::rpc::{Caller, Proof, Server};
use crate::seams::{BoxByteStream, WallClock};
use crate::sessions::{Sessions, key_of, new_visit_secret};
use crate::shutdown::Shutdown;
use crate::submit::Answer;

/// The time for a connection to send its request.
const LINE_WITHIN: Duration = Duration::from_secs(5);
/// Simultaneous connections that have not sent their request.
const WAITING_MAX: usize = 256;
/// The time for a majority to answer, since it was last heard. So a log-in without one waits this long
/// at most, however often `sshd` asks, and later ones do not.
const MAJORITY_WITHIN: Duration = Duration::from_secs(2);
/// The least time for it to record a log-in, as it may have just come back.
const RECORDED_WITHIN: Duration = Duration::from_millis(500);
/// The pause before the next attempt to write down who came in without a majority.
const RECORD_EVERY: Duration = Duration::from_millis(500);
/// The pause after the system refused to take a connection.
const BACK_OFF: Duration = Duration::from_millis(100);
/// The longest stay: a shift.
const STAY_MAX: Duration = Duration::from_millis(SESSION_MAX.0);
const UNKNOWN_WORD: &str = "the SSH log-in does not know this word";

pub struct SshLogin<RT: AsyncRuntime> {
    pub node: Node<RT>,
    pub server: Arc<Server<RT>>,
    pub credentials: Credentials,
    pub shutdown: Shutdown,
    sessions: Sessions<RT>,
    visitors: Mutex<Visitors<RT::Instant>>,
    places: Arc<Semaphore>,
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
            visitors: Mutex::default(),
            places: Arc::new(Semaphore::new(WAITING_MAX)),
        }
    }

    /// Serves until the shutdown.
    pub async fn run(self, mut threshold: Box<dyn Threshold>) {
        let login = Arc::new(self);
        loop {
            let next = {
                let shutdown = pin!(login.shutdown.wait());
                match RT::select2(shutdown, threshold.next()).await {
                    Select2::First(()) => return,
                    Select2::Second(next) => next,
                }
            };
            match next {
                Ok((stream, uid)) => {
                    // Every account on this machine may connect. Connections beyond the limit are
                    // closed, and may try again.
                    let Ok(waits) = login.places.clone().try_acquire_owned() else { continue };
                    let login = login.clone();
                    drop(RT::spawn(async move {
                        if let Err(error) = login.answer(stream, uid, waits).await {
                            tracing::debug!(uid, %error, "a caller has left");
                        }
                    }));
                }
                Err(error) => {
                    tracing::warn!(%error, "nobody can come in now");
                    RT::sleep(BACK_OFF).await;
                }
            }
        }
    }

    fn visitors(&self) -> MutexGuard<'_, Visitors<RT::Instant>> {
        // Each change is one insertion or removal.
        self.visitors.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// `waits` is the slot of this connection until it has sent its request.
    async fn answer(
        self: &Arc<Self>,
        mut stream: BoxByteStream,
        uid: u32,
        waits: OwnedSemaphorePermit,
    ) -> io::Result<()> {
        let late = |_| io::Error::from(io::ErrorKind::TimedOut);
        let line = RT::timeout(LINE_WITHIN, read_line(&mut stream)).await.map_err(late)??;
        let words: Vec<&str> = line.split(' ').collect();
        let answer = match words[..] {
            ["key", of, kind, key] => self.key(uid, of, &format!("{kind} {key}")).await,
            // The program of the release before does not say from when on.
            ["name", of, name, until] => self.name(uid, of, name, until, "0"),
            ["name", of, name, until, from] => self.name(uid, of, name, until, from),
            ["enter", ticket, connection, ref from @ ..] => {
                match self.enter(uid, ticket, connection, &from.join(" ")).await {
                    Ok(session) => {
                        drop(waits);
                        return self.accompany(stream, &session).await;
                    }
                    refused => refused,
                }
            }
            ["leave", secret] => self.leave(secret).await,
            ["session", secret] => {
                let found = self.session(uid, secret).await;
                let Some((caller, left)) = answer_session(&mut stream, found).await? else {
                    return Ok(());
                };
                drop(waits);
                let served = self.server.serve_ssh_login(stream, caller, "this machine");
                if RT::timeout(left, served).await.is_err() {
                    tracing::info!(uid, "a session by SSH has lasted as long as it may");
                }
                return Ok(());
            }
            _ => Err(UNKNOWN_WORD.to_owned()),
        };
        let answer = answer.unwrap_or_else(|why| format!("refused {why}"));
        stream.write_all(format!("{answer}\n").as_bytes()).await?;
        stream.shutdown().await
    }

    /// The time that a majority still has for an answer.
    fn patience(&self) -> Duration {
        let silence = self.node.freshness().age.unwrap_or(MAJORITY_WITHIN);
        MAJORITY_WITHIN.saturating_sub(silence)
    }

    /// OpenSSH asks whether a key is valid, twice for each log-in.
    async fn key(&self, asks: u32, uid: &str, key: &str) -> Result<String, String> {
        let uid = may_ask(asks, uid)?;
        let key = PublicKey::new(key).map_err(|why| why.to_string())?;
        if key.is_program() || key.is_session() {
            return Err("programs do not come in by SSH".to_owned());
        }
        let mut found = self.sessions.known(&key);
        if found.is_none() {
            // It may have been added a moment ago. One that was just revoked is refused when the log-in
            // is recorded.
            drop(RT::timeout(self.patience(), self.node.catch_up()).await);
            found = self.sessions.known(&key);
        }
        let (caller, left) = found.ok_or("nobody comes in by this key")?;
        Ok(self.expect(uid, caller, left))
    }

    /// OpenSSH has verified a certificate with this name, and this end and beginning, in seconds since 1970.
    fn name(
        &self,
        asks: u32,
        uid: &str,
        name: &str,
        until: &str,
        from: &str,
    ) -> Result<String, String> {
        let uid = may_ask(asks, uid)?;
        let seconds = |text: &str| text.parse::<u64>().map_err(|_| UNKNOWN_WORD.to_owned());
        let (until, from) = (seconds(until)?, LogTime(seconds(from)?.saturating_mul(1_000)));
        let principal = PrincipalId::new(name).map_err(|why| why.to_string())?;
        let (roles, now) = {
            let view = self.node.state().view();
            (view.centre().roles_of(&principal), self.sessions.now(view.centre()))
        };
        if roles.is_empty() || node_of(&principal).is_some() {
            return Err(format!("{name} is nobody here"));
        }
        let left = Duration::from_secs(until).saturating_sub(Duration::from_millis(now.0));
        Ok(self.expect(uid, Caller::new(principal, Proof::SshCertificate(from)), left))
    }

    fn expect(&self, uid: u32, caller: Caller, left: Duration) -> String {
        let (ticket, now): (u128, _) = (RT::thread_rng().random(), RT::Instant::now());
        let visitor = Visitor { uid, caller, until: now + left.min(STAY_MAX) };
        self.visitors().expect(ticket, visitor, now);
        format!("ticket {ticket:032x}")
    }

    /// Handles the forced command, which redeems its ticket for a session.
    async fn enter(
        self: &Arc<Self>,
        uid: u32,
        ticket: &str,
        connection: &str,
        from: &str,
    ) -> Result<String, String> {
        let now = RT::Instant::now();
        let found =
            number(ticket).and_then(|ticket| self.visitors().enter(ticket, uid, connection, now));
        let visitor = found.ok_or("this ticket is too old, or of another connection")?;
        let principal = visitor.caller.principal.clone();
        {
            let view = self.node.state().view();
            is_admitted(view.centre(), &visitor.caller, self.sessions.now(view.centre()))?;
        }
        let way = Label::new(from).map_err(|why| why.to_string())?;
        let secret = new_visit_secret::<RT>();
        let key = key_of(secret.as_bytes());
        let left = Millis(visitor.until.saturating_duration_since(now).as_millis() as u64);
        let expires = self.sessions.now(self.node.state().view().centre()).plus(left);
        let ssh_key = match &visitor.caller.proof {
            Proof::Key(key) => Some(key.clone()),
            Proof::Certificate(_) | Proof::SshCertificate(_) | Proof::Unrecorded { .. } => None,
        };
        let session = Some(NewSession { key: key.clone(), expires, ssh_key, vouched: false });
        let signs_in =
            Submission::new(principal.clone(), DutyCommand::SignIn { way, session }.into());
        let patience = self.patience().max(RECORDED_WITHIN);
        let recorded = RT::timeout(patience, self.node.router().call(&signs_in)).await;
        match recorded {
            Ok(Answer::Refused { message, .. }) => return Err(message),
            Ok(Answer::Committed { .. }) => {}
            // They only look for now.
            _ => {
                tracing::warn!(%principal, from, "somebody came in while there is no majority");
                self.visitors().admit(key.clone(), visitor, now);
                let login = self.clone();
                drop(RT::spawn(async move {
                    let shutdown = pin!(login.shutdown.wait());
                    let recorded = pin!(login.record(uid, &key, &signs_in));
                    RT::select2(shutdown, recorded).await;
                }));
            }
        }
        let held = self.credentials.held();
        let (cluster, authority) = (held.identity.cluster(), held.identity.authority());
        Ok(format!("session {secret} {principal} {cluster} {}", BASE64.encode(authority)))
    }

    /// Tells the forced command its session, and ends it when that program does, even if it was killed. A node that stops
    /// ends none: sessions outlive its restart.
    async fn accompany(&self, mut stream: BoxByteStream, session: &str) -> io::Result<()> {
        let told = stream.write_all(format!("{session}\n").as_bytes()).await;
        let shutdown = pin!(self.shutdown.wait());
        let gone = pin!(async {
            let mut byte = [0; 1];
            while matches!(stream.read(&mut byte).await, Ok(1)) {}
        });
        if let Select2::Second(()) = RT::select2(shutdown, gone).await {
            let secret = session.split(' ').nth(1).unwrap_or_default();
            // The program may have said so itself.
            drop(self.leave(secret).await);
        }
        told
    }

    /// Writes somebody who came in without a majority into the log as soon as there is one, unless they
    /// have left. An attempt without an answer may be carried out after that, and is undone.
    async fn record(&self, uid: u32, key: &PublicKey, signs_in: &Submission) {
        while self.kept_here(uid, key).is_some() {
            // An attempt without an answer may have succeeded.
            if self.sessions.known(key).is_none() {
                match self.node.router().call(signs_in).await {
                    Answer::Committed { .. } => {}
                    Answer::Refused { message: why, .. } => {
                        let principal = &signs_in.principal;
                        tracing::warn!(%principal, why, "log-in refused when there was a majority");
                    }
                    Answer::Unavailable { .. } | Answer::Unknown { .. } => {
                        RT::sleep(RECORD_EVERY).await;
                        continue;
                    }
                }
            }
            if self.visitors().leave(key) {
                return;
            }
        }
        while self.node.catch_up().await.is_err() {
            RT::sleep(RECORD_EVERY).await;
        }
        if self.sessions.known(key).is_some() {
            self.sign_out(signs_in.principal.clone(), key.clone()).await;
        }
    }

    /// The owner of a session, and its remaining time.
    async fn session(&self, uid: u32, secret: &str) -> Result<(Caller, Duration), Status> {
        let key = key_of(secret.as_bytes());
        match self.kept_here(uid, &key) {
            Some(found) if self.sessions.known(&key).is_none() => Ok(found),
            _ => self.sessions.find(&key).await,
        }
    }

    /// The same for a session that began without a majority.
    fn kept_here(&self, uid: u32, key: &PublicKey) -> Option<(Caller, Duration)> {
        let (visitors, now) = (self.visitors(), RT::Instant::now());
        let Visitor { caller, until, .. } = visitors.find(key, uid, now)?;
        let Caller { principal, proof, .. } = caller.clone();
        let proof = Proof::Unrecorded { verified: Box::new(proof), session: key.clone() };
        Some((Caller::new(principal, proof), until.saturating_duration_since(now)))
    }

    /// Ends a session whose person has left.
    async fn leave(&self, secret: &str) -> Result<String, String> {
        let key = key_of(secret.as_bytes());
        self.visitors().leave(&key);
        // They may have signed out at another node, while this one was silent.
        drop(RT::timeout(MAJORITY_WITHIN, self.node.catch_up()).await);
        let found = self.sessions.find(&key).await;
        let (caller, _) = found.map_err(|status| status.message().to_owned())?;
        self.sign_out(caller.principal, key).await;
        Ok("left".to_owned())
    }

    async fn sign_out(&self, principal: PrincipalId, session: PublicKey) {
        let signs_out = Submission::new(principal, DutyCommand::SignOut { session }.into());
        // Without an answer, the session ends by its time.
        self.node.router().call(&signs_out).await;
    }
}

/// Only `sshd` may name the account of a visitor: it asks as root, or as this node's own account.
fn may_ask(asks: u32, uid: &str) -> Result<u32, String> {
    if asks != 0 && asks != rustix::process::getuid().as_raw() {
        return Err("only sshd asks this".to_owned());
    }
    uid.parse().map_err(|_| "this is no account".to_owned())
}

/// The number of a ticket.
fn number(text: &str) -> Option<u128> {
    (text.len() == 32).then(|| u128::from_str_radix(text, 16).ok())?
}
