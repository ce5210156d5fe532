//! A node's long-lived streams: agent sessions and ingress streams.
//!
//! ```text
//!  Desktop.Session ─┐                        ┌─▶ router, with the session's fencing token
//!  Ingress.Attach  ─┴─ admission ─ exchange ─┤
//!                                            └◀─ connected ◀─ event ring, state
//! ```
//!
//! **A session lasts as long as its stream.** It waits for `admission`, logs the agent in and
//! registers with `connected`, after which it receives every change to its agent's state. The task
//! that sends the messages drives the stream, so an idle session costs this module only a few
//! hundred bytes.
//!
//! When a stream breaks, the `reaper` reports the session until the cluster acknowledges it. If the
//! node itself fails, either the leader detects that, or the node reports itself as lost at its
//! next startup, before admitting any stream.
//!
//! A session opened by a login on the [`commands`](crate::submit) stream has no stream of its own
//! and lasts as long as the node runs. The client that opened it must end it.
//!
//! Features add to a session's state by declaring a [`SessionSection`].
//!
//! Each stream has a bounded outbox. A client that lets it fill up is disconnected.

mod admission;
mod availability;
mod connected;
mod desktop;
mod desktop_view;
mod ingress;
mod outbox;
mod reaper;
mod sections;
mod stream_loop;

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::command::{SiteCommand, Submission};
use acd::ids::{NodeId, PrincipalId};
use futures::future::BoxFuture;
use i18n::{error_text, rejection_error};
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1::desktop_server::DesktopServer;
use proto::api::v1::ingress_server::IngressServer;
use tokio::sync::watch;
use tonic::{Code, Request, Status};

use self::admission::{ATTACH_RATE, Admission, LOGIN_RATE};
pub(crate) use self::availability::{AVAILABILITY, offer_block_to_wire};
use self::connected::Connections;
use self::desktop::DesktopService;
use self::ingress::IngressService;
use self::reaper::{PendingReports, Reaper};
pub use self::sections::SessionSection;
use crate::errors;
use crate::read_index::ReadIndex;
use crate::replica::ReplicaState;
use crate::rpc::Caller;
use crate::shutdown::Shutdown;
use crate::submit::{
    Answer, ArrivalChecks, COMMAND_DEADLINE, DtmfRelay, Submitted, submit_with_deadline,
};

type Submit = Arc<dyn Fn(Submitted) + Send + Sync>;

/// Maximum size in bytes of a message from an agent's desktop. The largest, a transfer request,
/// takes about 300 bytes.
const DESKTOP_MESSAGE_BYTES_MAX: usize = 16 << 10;
/// Maximum size in bytes of a message from an ingress. The largest is an attach request that lists
/// 1,000 contacts of 140 bytes each.
const INGRESS_MESSAGE_BYTES_MAX: usize = 512 << 10;
/// Timeout for a client's first message on a new desktop or ingress stream.
const FIRST_MESSAGE_TIMEOUT: Duration = Duration::from_secs(10);
/// Delay before retrying a stream-opening command (agent login or ingress attach) while there is no
/// leader.
const RETRY_DELAY: Duration = Duration::from_millis(100);
/// Retry delay for ending, at startup, the agent sessions left over from the node's previous run.
const CLEANUP_RETRY_DELAY: Duration = Duration::from_millis(200);
/// Grace period at shutdown for clients to read their final messages.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(1);
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// A handle to a node's agent sessions and ingress streams. Clones share state.
pub struct Streams<RT: AsyncRuntime> {
    shared: Arc<Shared<RT>>,
}

struct Shared<RT: AsyncRuntime> {
    node: NodeId,
    principal: PrincipalId,
    state: ReplicaState,
    submit: Submit,
    dtmf: Arc<DtmfRelay<RT>>,
    arrivals: ArrivalChecks,
    connections: Arc<Connections>,
    logins: Admission<RT>,
    attachments: Admission<RT>,
    /// Whether new streams are admitted, which they are once the sessions from the node's previous
    /// run have been ended.
    is_admitting: watch::Sender<bool>,
}

impl<RT: AsyncRuntime> Clone for Streams<RT> {
    fn clone(&self) -> Self {
        Self { shared: self.shared.clone() }
    }
}

/// A named task that must run for the node's lifetime.
pub type VitalTask = (&'static str, BoxFuture<'static, ()>);

impl<RT: AsyncRuntime> Streams<RT> {
    /// Creates the streams and their tasks, which the caller must spawn. No stream is admitted
    /// until [`start`](Self::start) completes.
    pub fn new(
        node: NodeId,
        principal: PrincipalId,
        state: ReplicaState,
        submit: Arc<dyn Fn(Submitted) + Send + Sync>,
        dtmf: Arc<DtmfRelay<RT>>,
        sections: Vec<SessionSection>,
        shutdown: Shutdown,
    ) -> (Self, [VitalTask; 2]) {
        let reports = Arc::new(PendingReports::default());
        let (connections, watch) = Connections::new(node, state.clone(), reports.clone(), sections);
        let reaper = Reaper {
            reports,
            connections: connections.clone(),
            node,
            principal: principal.clone(),
            submit: submit.clone(),
            shutdown: shutdown.clone(),
        };
        let follow = connections.clone().run::<RT>(watch, shutdown);
        let tasks: [VitalTask; 2] = [
            ("the session event dispatcher", Box::pin(follow)),
            ("the session reaper", Box::pin(reaper.run::<RT>())),
        ];
        let shared = Shared {
            node,
            principal,
            arrivals: ArrivalChecks::new(state.clone()),
            state,
            submit,
            dtmf,
            connections,
            logins: Admission::new(LOGIN_RATE),
            attachments: Admission::new(ATTACH_RATE),
            is_admitting: watch::Sender::new(false),
        };
        (Self { shared: Arc::new(shared) }, tasks)
    }

    pub fn desktop(&self) -> DesktopServer<DesktopService<RT>> {
        DesktopServer::new(DesktopService { shared: self.shared.clone() })
            .max_decoding_message_size(DESKTOP_MESSAGE_BYTES_MAX)
    }

    pub fn ingress(&self) -> IngressServer<IngressService<RT>> {
        IngressServer::new(IngressService { shared: self.shared.clone() })
            .max_decoding_message_size(INGRESS_MESSAGE_BYTES_MAX)
    }

    /// Ends the sessions and streams that the cluster still has from this node's previous run, then
    /// starts admitting streams. Retries until it succeeds.
    ///
    /// This takes a single command, with which the node reports itself as lost.
    pub async fn start(&self, reads: &ReadIndex<RT>) {
        while !self.clean_up(reads).await {
            RT::sleep(CLEANUP_RETRY_DELAY).await;
        }
        self.shared.logins.open();
        self.shared.attachments.open();
        self.shared.is_admitting.send_replace(true);
    }

    pub fn is_admitting(&self) -> bool {
        *self.shared.is_admitting.borrow()
    }

    /// Waits until this node admits new desktop and ingress streams.
    pub async fn wait_admitting(&self) {
        // The sender lives in `shared`, so waiting cannot fail.
        let _ = self.shared.is_admitting.subscribe().wait_for(|is_admitting| *is_admitting).await;
    }

    async fn clean_up(&self, reads: &ReadIndex<RT>) -> bool {
        let is_used = match reads.catch_up().await {
            Ok(view) => has_connections(view.centre(), self.shared.node),
            Err(_) => return false,
        };
        if !is_used {
            return true;
        }
        match self.shared.report_as_lost().await {
            Answer::Committed { index, .. } => {
                tracing::info!(
                    "closed the sessions and streams left from this node's previous run"
                );
                self.shared.wait_applied(index).await.is_ok()
            }
            // The cluster does not know this node, so there are no old sessions.
            Answer::Rejected { message, .. } => {
                tracing::info!(
                    why = message,
                    "no sessions or streams to close from this node's previous run"
                );
                true
            }
            Answer::Unavailable { .. } | Answer::Unknown { .. } => false,
        }
    }

    /// Ends all streams at shutdown and notifies the cluster. Takes at most about two seconds. Must
    /// be called while commands are still being processed.
    pub async fn close(&self) {
        self.shared.is_admitting.send_replace(false);
        self.shared.logins.close();
        self.shared.attachments.close();
        let is_used = has_connections(self.shared.state.view().centre(), self.shared.node);
        self.shared.connections.close();
        if is_used {
            // If this times out, the leader detects the loss on its own.
            let _ = RT::timeout(SHUTDOWN_GRACE, self.shared.report_as_lost()).await;
        }
        let notify = async {
            while self.shared.connections.slots_used() > 0 {
                RT::sleep(POLL_INTERVAL).await;
            }
        };
        // A client that does not read in time just sees the connection close.
        let _ = RT::timeout(SHUTDOWN_GRACE, notify).await;
    }
}

/// Returns whether the state has any session or stream on `node`.
fn has_connections(centre: &Centre, node: NodeId) -> bool {
    let mut agents = centre.tables().agents();
    agents.any(|agent| agent.live_session().is_some_and(|session| session.node == node))
        || centre.ingresses().any(|(_, nodes)| nodes.contains(&node))
}

impl<RT: AsyncRuntime> Shared<RT> {
    async fn report_as_lost(&self) -> Answer {
        let lost = SiteCommand::NodeLost { node: self.node };
        let lost = Submission::new(self.principal.clone(), lost.into());
        submit_with_deadline::<RT>(|submitted| (self.submit)(submitted), &lost).await
    }

    /// Waits until this replica has applied entry `index`.
    async fn wait_applied(&self, index: u64) -> Result<(), Status> {
        match RT::timeout(COMMAND_DEADLINE, self.state.wait_applied(index)).await {
            Ok(Ok(())) => Ok(()),
            Ok(Err(_)) => Err(errors::unavailable(error_text!("stream-node-shutting-down"))),
            Err(_) => Err(errors::unavailable(error_text!("stream-node-lagging"))),
        }
    }

    /// Retries a stream-opening command until it is committed or rejected, for at most
    /// [`COMMAND_DEADLINE`] plus one attempt. `notify` is called with every response.
    async fn submit_with_retry(
        &self,
        submission: &Submission,
        mut notify: impl FnMut(&Answer) + Send,
    ) -> Answer {
        let until = RT::Instant::now() + COMMAND_DEADLINE;
        loop {
            let answer =
                submit_with_deadline::<RT>(|submitted| (self.submit)(submitted), submission).await;
            notify(&answer);
            let is_final = matches!(answer, Answer::Committed { .. } | Answer::Rejected { .. });
            if is_final || RT::Instant::now() >= until {
                return answer;
            }
            RT::sleep(RETRY_DELAY).await;
        }
    }
}

pub(crate) fn caller<T>(request: &Request<T>) -> Result<PrincipalId, Status> {
    let caller = request.extensions().get::<Caller>();
    Ok(caller
        .ok_or_else(|| errors::unauthenticated(error_text!("access-no-certificate")))?
        .principal
        .clone())
}

/// Waits for the first message of a stream.
pub(crate) async fn first_message<RT: AsyncRuntime, Q>(
    requests: &mut tonic::Streaming<Q>,
) -> Result<Q, Status>
where
    Q: Send + 'static,
{
    let first = pin!(requests.message());
    match RT::timeout(FIRST_MESSAGE_TIMEOUT, first).await {
        Ok(Ok(Some(first))) => Ok(first),
        Ok(Ok(None)) => Err(errors::invalid_argument(error_text!("stream-ended-early"))),
        Ok(Err(status)) => Err(status),
        Err(_) => Err(errors::deadline_exceeded(error_text!("stream-first-message-late"))),
    }
}

/// Converts the response to a failed stream-opening command into a status.
fn open_error(answer: Answer) -> Status {
    match answer {
        Answer::Rejected { code, message, values, .. } => {
            let status = match &*code {
                "not-permitted" | "not-yours" => Code::PermissionDenied,
                "unknown" => Code::NotFound,
                _ => Code::FailedPrecondition,
            };
            let why = rejection_error(&code, message, values);
            error_text!("command-rejected", code; why).into_status(status)
        }
        Answer::Unavailable { message, .. } => errors::unavailable(errors::relayed(message)),
        Answer::Unknown { message } => {
            errors::unavailable(error_text!("stream-outcome-unknown", why = message))
        }
        Answer::Committed { .. } => {
            error_text!("stream-reply-mismatch").into_status(Code::Internal)
        }
    }
}
