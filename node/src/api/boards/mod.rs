//! Live dashboard snapshots for the console, streamed after each change.
//!
//! ```text
//!  new request ───────────┐                       ┌─▶ freshness, roles and a table fork, from one view
//!  entry applied, or      ├─▶ update is due and ──┤            │
//!  leader changed         │   the stream is ready │            ▼
//!  one second elapsed ────┘                       └─ count, sort and paginate on a separate thread
//! ```
//!
//! Responses are computed on demand, so a slow reader costs one buffered message and gets the state
//! as of the time it reads. Scans share their concurrency limit with reads. Clients that redraw
//! only every few seconds set `patient`, which avoids most scans.
//!
//! Each response contains the whole window rather than a delta. Windows are small, whereas deltas
//! would have to be stored, numbered and resynchronised after each lost message.
//!
//! Only the matcher knows why contacts are waiting, and it is not part of a fork. Querying it locks
//! the state, so it is queried once a second, once per distinct demand, and for only a few demands.

#[cfg(test)]
mod cost;
mod version;
mod window;

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::board::Board;
use acd::codec::{elevation_to_stored, roles_to_stored};
use acd::contact::Contact;
use acd::explain::Exclusions;
use acd::ids::{ContactId, PrincipalId};
use acd::scope::Scope;
use futures::stream::{self, BoxStream};
use i18n::error_text;
use openraft_rt::{AsyncRuntime, Instant as _, Select3};
use proto::api::v1 as api;
use proto::api::v1::boards_server::Boards;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tonic::{Request, Response, Status, Streaming};

use self::version::DashboardVersion;
use self::window::{Page, RowWindow};
use super::auth::core_methods::check_access;
use super::reads::live::{agents, cluster, contacts, queues, wait_explanation};
use super::reads::service::{ReadsService, Viewer};
use crate::errors;
use crate::streams::{caller, first_message};

/// The gRPC path of `Boards.Follow`, as listed in the access table.
const FOLLOW_PATH: &str = "/quorumcall.api.v1.Boards/Follow";
/// Maximum number of concurrent dashboard streams.
const STREAMS_MAX: usize = 64;
/// Minimum interval between dashboard updates triggered by state changes.
const UPDATE_INTERVAL_MIN: Duration = Duration::from_millis(250);
/// Minimum interval between dashboard updates triggered by new client requests.
const RESPONSE_INTERVAL_MIN: Duration = Duration::from_millis(100);
/// Maximum interval between dashboard updates, since ages and rolling windows change even when the
/// state does not.
const UPDATE_INTERVAL_MAX: Duration = Duration::from_secs(1);
/// Maximum number of queued client requests read before each dashboard response. Only the latest
/// takes effect.
const REQUESTS_MAX: usize = 64;
/// How long a dashboard stream caches its explanation of why contacts are waiting.
const EXPLANATION_TTL: Duration = Duration::from_secs(1);
/// Maximum number of distinct sets of routing requirements for which a dashboard explains why
/// contacts are waiting. Applies to each page of rows, and to each acquisition of the state lock.
const DEMANDS_MAX: usize = 8;
/// Maximum number of distinct sets of routing requirements in a queue whose reasons for waiting a
/// dashboard's text filter can search. Explaining each set locks the state for 0.1 ms with 10,000
/// agents.
const FILTERED_DEMANDS_MAX: usize = 64;

pub(super) struct BoardsService<RT: AsyncRuntime> {
    reads: ReadsService<RT>,
    permits: Arc<Semaphore>,
}

impl<RT: AsyncRuntime> BoardsService<RT> {
    /// Creates the dashboard service, which shares the limit on concurrent scans with `reads`.
    pub(super) fn new(reads: ReadsService<RT>) -> Self {
        Self { reads, permits: Arc::new(Semaphore::new(STREAMS_MAX)) }
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Boards for BoardsService<RT> {
    type FollowStream = BoxStream<'static, Result<api::FollowResponse, Status>>;

    async fn follow(
        &self,
        request: Request<Streaming<api::FollowRequest>>,
    ) -> Result<Response<Self::FollowStream>, Status> {
        let principal = caller(&request)?;
        let place = self.permits.clone().try_acquire_owned().map_err(|_| {
            errors::unavailable(error_text!("api-too-many-dashboards", max = STREAMS_MAX))
        })?;
        let following = BoardSubscription {
            reads: self.reads.clone(),
            principal,
            requests: request.into_inner(),
            requests_closed: false,
            is_throttled: false,
            window: Arc::default(),
            tag: 0,
            last_sent: None,
            exclusions: None,
            _permit: place,
        };
        let answers = stream::unfold(Some(following), |following| async {
            let mut following = following?;
            let answer = following.next().await;
            // An error ends the stream.
            let rest = answer.is_ok().then_some(following);
            Some((answer, rest))
        });
        Ok(Response::new(Box::pin(answers)))
    }
}

struct BoardSubscription<RT: AsyncRuntime> {
    reads: ReadsService<RT>,
    principal: PrincipalId,
    requests: Streaming<api::FollowRequest>,
    /// The tag by which the client identifies its latest request.
    tag: u64,
    requests_closed: bool,
    /// Whether the client wants only one update per second, except for urgent changes.
    is_throttled: bool,
    window: Arc<RowWindow>,
    /// The time and data version of the last response.
    last_sent: Option<(RT::Instant, DashboardVersion)>,
    /// The cached explanation of why contacts are waiting, and when it was computed.
    exclusions: Option<(RT::Instant, Arc<Exclusions>)>,
    _permit: OwnedSemaphorePermit,
}

impl<RT: AsyncRuntime> BoardSubscription<RT> {
    async fn next(&mut self) -> Result<api::FollowResponse, Status> {
        match self.last_sent.take() {
            None => {
                let first = first_message::<RT, _>(&mut self.requests).await?;
                self.on_request(first)?;
            }
            Some((at, seen)) => self.until_due(at, &seen).await?,
        }
        self.build_response().await
    }

    fn on_request(&mut self, request: api::FollowRequest) -> Result<(), Status> {
        (self.tag, self.is_throttled) = (request.tag, request.patient);
        self.window = Arc::new(RowWindow::parse(request)?);
        Ok(())
    }

    /// Reads the client's requests until the next dashboard update is due.
    async fn until_due(
        &mut self,
        last_sent: RT::Instant,
        seen: &DashboardVersion,
    ) -> Result<(), Status> {
        let (mut queried, mut has_changed) = (0, false);
        loop {
            let pause = match (queried, has_changed) {
                (1.., _) => RESPONSE_INTERVAL_MIN,
                (0, true) => UPDATE_INTERVAL_MIN,
                (0, false) => UPDATE_INTERVAL_MAX,
            };
            let may_read = !self.requests_closed && queried < REQUESTS_MAX;
            let next = {
                let (requests, node) = (&mut self.requests, self.reads.node());
                // Poll requests first, since only the latest takes effect.
                let request = pin!(async {
                    match may_read {
                        true => requests.message().await,
                        false => std::future::pending().await,
                    }
                });
                let changed = pin!(async {
                    match has_changed {
                        true => std::future::pending().await,
                        false => seen.until_changed(node).await,
                    }
                });
                RT::select3(request, changed, pin!(RT::sleep_until(last_sent + pause))).await
            };
            match next {
                Select3::First(Ok(Some(request))) => {
                    self.on_request(request)?;
                    queried += 1;
                }
                Select3::First(Ok(None)) => self.requests_closed = true,
                Select3::First(Err(status)) => return Err(status),
                Select3::Second(()) if self.is_shutting_down() => return Ok(()),
                Select3::Second(()) => has_changed = true,
                Select3::Third(()) => return Ok(()),
            }
        }
    }

    /// Returns whether the node is shutting down. A halted node is not: it keeps reporting that it
    /// is halted.
    fn is_shutting_down(&self) -> bool {
        let state = self.reads.node().state();
        state.is_closed() && state.halt_reason().is_none()
    }

    async fn build_response(&mut self) -> Result<api::FollowResponse, Status> {
        if self.is_shutting_down() {
            return Err(errors::unavailable(error_text!("api-node-shutting-down-retry")));
        }
        let now = RT::Instant::now();
        let node = self.reads.node().clone();
        self.last_sent = Some((now, DashboardVersion::current(&node, self.is_throttled)));
        let cached = self.exclusions.clone().filter(|(at, _)| now < *at + EXPLANATION_TTL);
        let (window, state) = (self.window.clone(), node.state().clone());
        let scan = self.reads.scan(
            Viewer::Caller(&self.principal),
            false,
            |centre, _| Ok((viewer(centre, &self.principal)?, cluster::basic_status(centre))),
            move |board, scope, (viewer, in_state)| {
                let explain =
                    |contacts: &[_]| state.view().centre().exclusions(contacts, DEMANDS_MAX);
                let cached = cached.map(|(_, cached)| cached);
                let (rows, queried) = rows_response(board, scope, &window, cached, explain);
                let rolling = state.samples().window(board);
                let cluster = cluster::with_sites(board, scope, &rolling, in_state);
                let queues = queues::statuses(board, scope, &rolling, None);
                let (viewer, cluster) = (Some(viewer), Some(cluster));
                (api::FollowResponse { viewer, cluster, queues, ..rows }, queried)
            },
        );
        let (freshness, (mut answer, queried)) = scan.await?;
        if let Some(queried) = queried {
            self.exclusions = Some((now, queried));
        }
        node.peer_probes().watch_links();
        if let Some(cluster) = &mut answer.cluster {
            cluster::add_local_data(cluster, &node, &freshness);
        }
        Ok(api::FollowResponse { freshness: Some(freshness), tag: self.tag, ..answer })
    }
}

/// Builds a dashboard response that contains only the rows. If `cached` is `None`, also returns a
/// newly computed explanation of why contacts are waiting.
fn rows_response(
    board: &Board,
    scope: &Scope,
    window: &RowWindow,
    cached: Option<Arc<Exclusions>>,
    mut explain: impl FnMut(&[ContactId]) -> Exclusions,
) -> (api::FollowResponse, Option<Arc<Exclusions>>) {
    let is_due = cached.is_none();
    let mut exclusions = cached.unwrap_or_default();
    if let Some(waiting) = window.contacts_to_explain(board).filter(|_| is_due) {
        let examples = exclusions.lacking(board, waiting, FILTERED_DEMANDS_MAX);
        for some in examples.chunks(DEMANDS_MAX) {
            Arc::make_mut(&mut exclusions).extend(explain(some));
        }
    }
    let Page { agents, contacts, total, skipped } = window.page(board, scope, &exclusions);
    if is_due && !contacts.is_empty() {
        let shown = contacts.iter().map(|(_, contact)| *contact);
        let found = explain(&exclusions.lacking(board, shown, DEMANDS_MAX));
        Arc::make_mut(&mut exclusions).extend(found);
    }
    let queried = (is_due && !exclusions.is_empty()).then(|| exclusions.clone());
    let answer = api::FollowResponse {
        agents: agents.into_iter().map(|agent| agents::status(board, scope, agent)).collect(),
        contacts: contacts.into_iter().map(|row| waiting(board, row, &exclusions)).collect(),
        total: total as u64,
        skipped: skipped as u64,
        ..api::FollowResponse::default()
    };
    (answer, queried)
}

fn waiting(
    board: &Board,
    (place, contact): (u64, &Contact),
    exclusions: &Exclusions,
) -> api::WaitingContact {
    let excluded =
        exclusions.of(board, contact).map(wait_explanation::exclusions_to_wire).unwrap_or_default();
    api::WaitingContact { contact: Some(contacts::status(board, contact)), excluded, place }
}

/// Returns the current roles of the dashboard viewer `principal`, or an error if access has been
/// revoked.
fn viewer(centre: &Centre, principal: &PrincipalId) -> Result<api::Viewer, Status> {
    check_access(centre, principal, FOLLOW_PATH).map_err(|why| why.status(FOLLOW_PATH))?;
    Ok(api::Viewer {
        principal: principal.as_str().to_owned(),
        roles: roles_to_stored(&centre.roles_of(principal)),
        elevations: centre.elevations_of(principal).map(elevation_to_stored).collect(),
    })
}
