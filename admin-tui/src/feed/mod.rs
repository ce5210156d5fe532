//! Streams dashboard snapshots from one node, and fails over when that node fails or has no quorum.
//!
//! ```text
//! wanted rows ─▶ ┌ follow node 1 ──▶ snapshot, at most four times a second ─▶ session
//!                │   new nodes in the snapshot? remember them
//!                │   no quorum for a while? probe another node, and follow it if it has one
//!                │   no quorum anywhere? follow the site's island, if any, until quorum returns
//!                │   unresponsive while another node responds? follow that node, with a notice
//!                └ stream broken? try the next node at once; all failed? report the outage
//! ```

pub(crate) mod nodes;

use std::time::Duration;

use client::ssh_login::THIS_MACHINE;
use client::{Boards, ClientError, is_current, until_silent};
use i18n::{localise_received, tr};
use proto::api::v1 as api;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, timeout};
use tonic::transport::Channel;

use self::nodes::Nodes;
use crate::state::message::Message;

/// The timeout for receiving each dashboard snapshot from a node, including the first.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(3);
/// The maximum interval between a node's dashboard snapshots.
const SNAPSHOT_INTERVAL: Duration = Duration::from_secs(1);
/// How long after a dashboard snapshot to start probing the node's liveness. An idle cluster sends
/// only one snapshot per second, which would detect a failure too late. Not used on links whose
/// response time is this long.
const PROBE_DELAY: Duration = Duration::from_millis(500);
/// The minimum time by which a response may be late before the node is probed. Slow links get
/// longer.
const LATENESS_GRACE: Duration = Duration::from_millis(200);
/// How long to stay with a node that has no quorum before trying another.
const NO_QUORUM_TIMEOUT: Duration = Duration::from_secs(2);
/// The delay before the dashboard feed reconnects when no node responds.
const RETRY_DELAY: Duration = Duration::from_millis(250);
/// The retry delay when the nodes deny access, which takes an administrator to fix.
const DENIED_RETRY_DELAY: Duration = Duration::from_secs(5);

/// Sends dashboard snapshots to the console session until it closes. `started` is the start of the
/// session.
///
/// Returns an error if no node will ever respond again because the SSH session has ended.
pub(super) async fn run_feed(
    nodes: Nodes,
    started: Instant,
    mut request: watch::Receiver<api::FollowRequest>,
    sender: mpsc::Sender<Message>,
) -> Option<ClientError> {
    let mut all = nodes.all();
    let mut at = 0;
    // The next node to probe for a quorum.
    let mut further = 0;
    let mut failed = 0;
    // The response time of the last request.
    let mut took = Duration::ZERO;
    loop {
        let node = &all[at % all.len()];
        let others: Vec<_> = (1..all.len()).map(|step| &all[(at + step) % all.len()]).collect();
        // On a link so slow that all nodes appear unresponsive, wait for the last one.
        let fallbacks: &[_] = if failed + 1 < all.len() { &others[..] } else { &[] };
        let source = FeedSource { node, others: &others, fallbacks };
        let followed =
            follow_node(source, &mut further, &mut took, started, &mut request, &sender, &nodes);
        let (left, is_selected) = tokio::select! {
            left = followed => (left, false),
            island = nodes.wait_for_selected_island(&sender) => (SwitchReason::Island(island), true),
        };
        let (reason, access_denied) = match left {
            SwitchReason::Closed => return None,
            SwitchReason::Failed {
                error: Some(error @ ClientError::KeyNotGood { .. }), ..
            } => {
                return Some(error);
            }
            SwitchReason::Island(island) => {
                let source = FeedSource { node: &island, others: &[], fallbacks: &[] };
                let mut none = 0;
                let followed = follow_node(
                    source,
                    &mut none,
                    &mut took,
                    started,
                    &mut request,
                    &sender,
                    &nodes,
                );
                let left = tokio::select! {
                    left = followed => Some(left),
                    () = wait_for_quorum(&nodes), if !is_selected => None,
                    () = nodes.island_toggle.notified(), if is_selected => None,
                };
                nodes.leave_island();
                if let Some(SwitchReason::Closed) = left {
                    return None;
                }
                continue;
            }
            SwitchReason::QuorumAt(offset) => {
                at += offset;
                failed = 0;
                continue;
            }
            SwitchReason::NodesChanged => {
                let now = nodes.all();
                at = now.iter().position(|(other, _)| *other == node.0).unwrap_or_default();
                all = now;
                continue;
            }
            SwitchReason::Unresponsive { received_any, offset } => {
                failed = if received_any { 1 } else { failed + 1 };
                at += offset;
                let (unresponsive, fallback) =
                    (display_name(&node.0), display_name(&all[at % all.len()].0));
                let notice = tr!("console-feed-switched", silent = unresponsive, asked = fallback);
                if sender.send(Message::Notice(notice)).await.is_err() {
                    return None;
                }
                continue;
            }
            SwitchReason::Failed { received_any, error } => {
                failed = if received_any { 1 } else { failed + 1 };
                let access_denied = matches!(error, Some(ClientError::NotPermitted { .. }));
                let reason = error.map_or_else(
                    || tr!("console-feed-no-response").to_owned(),
                    |error| localise_received(&error.to_string()).into_owned(),
                );
                let reason = match nodes.via_ssh && !access_denied {
                    true => tr!("console-feed-log-in-elsewhere", why = reason),
                    false => format!("{}: {reason}", display_name(&node.0)),
                };
                (reason, access_denied)
            }
        };
        at += 1;
        if failed >= all.len() {
            if sender.send(Message::FeedDown { reason, access_denied }).await.is_err() {
                return None;
            }
            sleep(if access_denied { DENIED_RETRY_DELAY } else { RETRY_DELAY }).await;
        }
    }
}

/// Returns an endpoint's display name.
fn display_name(endpoint: &str) -> &str {
    if endpoint == THIS_MACHINE { tr!("console-feed-local-node") } else { endpoint }
}

/// The node that supplies dashboard snapshots, and the nodes to fail over to.
#[derive(Clone, Copy)]
struct FeedSource<'a> {
    node: &'a (String, Channel),
    /// All other nodes, in failover order.
    others: &'a [&'a (String, Channel)],
    /// The nodes to switch to if `node` is unresponsive.
    fallbacks: &'a [&'a (String, Channel)],
}

impl FeedSource<'_> {
    /// Waits for `response`, probing the node's liveness once `probe_delay` has elapsed.
    async fn await_response<T>(
        self,
        probe_delay: Duration,
        response: impl Future<Output = Result<T, ClientError>>,
    ) -> Result<T, NoResponse> {
        tokio::select! {
            biased;
            response = response => response.map_err(|error| NoResponse::Failed(Some(error))),
            other = until_silent(self.node, self.fallbacks, probe_delay) => Err(NoResponse::Unresponsive(other + 1)),
            () = sleep(SNAPSHOT_TIMEOUT) => Err(NoResponse::Failed(None)),
        }
    }
}

/// Why no response arrived.
enum NoResponse {
    /// The request failed, or timed out if `None`.
    Failed(Option<ClientError>),
    /// The current node is unresponsive, but the node at this offset from it in the failover order
    /// responds.
    Unresponsive(usize),
}

impl NoResponse {
    fn left(self, received_any: bool) -> SwitchReason {
        match self {
            Self::Failed(error) => SwitchReason::Failed { received_any, error },
            Self::Unresponsive(offset) => SwitchReason::Unresponsive { received_any, offset },
        }
    }
}

/// Why the feed stopped following a node.
enum SwitchReason {
    /// The session has closed.
    Closed,
    /// The current node has no quorum, but the node at this offset from it in the failover order
    /// does. 0 means reconnecting to the current node for a fresh snapshot.
    QuorumAt(usize),
    /// This island is serving, and either no node has a quorum or the operator selected it.
    Island((String, Channel)),
    /// The set of nodes has changed.
    NodesChanged,
    /// The current node is unresponsive, but the node at `offset` from it in the failover order
    /// responds.
    Unresponsive { received_any: bool, offset: usize },
    Failed {
        received_any: bool,
        /// The request's error, or `None` if it timed out.
        error: Option<ClientError>,
    },
}

async fn follow_node(
    mut source: FeedSource<'_>,
    further: &mut usize,
    took: &mut Duration,
    started: Instant,
    wanted: &mut watch::Receiver<api::FollowRequest>,
    sender: &mpsc::Sender<Message>,
    nodes: &Nodes,
) -> SwitchReason {
    let first = wanted.borrow_and_update().clone();
    // When the pending request was sent, if there is one.
    let mut asked_at = Some(Instant::now());
    let opened = Boards::open(source.node.1.clone(), first);
    let mut boards = match source.await_response(LATENESS_GRACE.max(2 * *took), opened).await {
        Ok(boards) => boards,
        Err(gone) => return gone.left(false),
    };
    // When the last snapshot arrived.
    let mut last_seen: Option<Instant> = None;
    let mut old_since: Option<Instant> = None;
    loop {
        let usual = LATENESS_GRACE.max(2 * *took);
        let probe_delay = match asked_at {
            Some(received_at) => usual.saturating_sub(received_at.elapsed()),
            None if *took < PROBE_DELAY => PROBE_DELAY,
            None => SNAPSHOT_INTERVAL + usual,
        };
        let response = tokio::select! {
            biased;
            changed = wanted.changed() => {
                if changed.is_err() {
                    return SwitchReason::Closed;
                }
                boards.look_at(wanted.borrow_and_update().clone());
                asked_at = asked_at.or(Some(Instant::now()));
                continue;
            }
            response = source.await_response(probe_delay, boards.next()) => response,
        };
        let response = match response {
            Ok(response) => response,
            Err(gone) => return gone.left(last_seen.is_some()),
        };
        // This process was suspended or its terminal blocked, so more stale snapshots may be
        // buffered.
        if last_seen.is_some_and(|received_at| received_at.elapsed() > SNAPSHOT_TIMEOUT) {
            return SwitchReason::QuorumAt(0);
        }
        last_seen = Some(Instant::now());
        // The link has proved to work, so a later lack of response is the node's fault.
        source.fallbacks = source.others;
        if let Some(received_at) = asked_at.take() {
            // Decay the estimate gradually: this snapshot may have been sent before the request
            // arrived.
            *took = received_at.elapsed().max(*took / 2);
        }
        old_since = if is_current(&response) { None } else { old_since.or(Some(Instant::now())) };
        let has_learned = nodes.discover(&response);
        let (response, received_at) = (Box::new(response), started.elapsed());
        if sender.send(Message::Snapshot { response, received_at }).await.is_err() {
            return SwitchReason::Closed;
        }
        if has_learned {
            return SwitchReason::NodesChanged;
        }
        if old_since.is_some_and(|since| since.elapsed() >= NO_QUORUM_TIMEOUT) {
            // Other nodes at the same site may be partitioned too, so probe a different node each
            // time.
            if !source.others.is_empty() {
                let step = *further % source.others.len();
                *further = step + 1;
                if has_leader_contact(&source.others[step].1).await {
                    return SwitchReason::QuorumAt(step + 1);
                }
            }
            let are_all_asked = *further >= source.others.len();
            if are_all_asked && let Some(island) = nodes.find_island().await {
                return SwitchReason::Island(island);
            }
            old_since = Some(Instant::now());
        }
    }
}

/// Waits until any member has a quorum again.
async fn wait_for_quorum(nodes: &Nodes) {
    loop {
        sleep(NO_QUORUM_TIMEOUT).await;
        for (_, channel) in nodes.all() {
            if has_leader_contact(&channel).await {
                return;
            }
        }
    }
}

async fn has_leader_contact(channel: &Channel) -> bool {
    let look = async {
        let mut boards = Boards::open(channel.clone(), api::FollowRequest::default()).await?;
        boards.next().await
    };
    matches!(timeout(RETRY_DELAY, look).await, Ok(Ok(answer)) if is_current(&answer))
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Write};
    use std::os::unix::net::UnixListener;
    use std::path::PathBuf;
    use std::thread;

    use cli::Options;
    use client::ssh_login::SshSession;
    use client::{Client, Identity};
    use proto::stored::v1 as stored;
    use test_node::{ADMIN, Fault, TestNode};
    use tokio::runtime::Runtime;

    use super::*;

    #[test]
    fn partitioned_site_shows_island_until_quorum_returns() {
        let node = TestNode::start();
        let path = node.identity(ADMIN, &[node.address]);
        let identity = Identity::load(&path).expect("the file was just written");
        let island = stored::Island { epoch: 7, site: "kyiv".into(), ..Default::default() };
        let state = api::island_status::State::Serves.into();
        let status = api::IslandStatus { island: Some(island), state, ..Default::default() };
        {
            let mut inside = node.state();
            inside.freshness.leader = None;
            let sender = api::GetIslandResponse { island: Some(status), ..Default::default() };
            inside.canned.island = Some(sender);
        }
        Runtime::new().expect("threads").block_on(async {
            let client = Client::new(&identity, &[], Duration::from_secs(10)).expect("endpoints");
            let nodes = Nodes::new(client, identity, &Options::with_identity(path));
            let mut island = nodes.island();
            let (sender, mut messages) = mpsc::channel(64);
            let (_look_at, wanted) = watch::channel(api::FollowRequest::default());
            tokio::spawn(run_feed(nodes, Instant::now(), wanted, sender));
            tokio::spawn(async move { while messages.recv().await.is_some() {} });
            let within = Duration::from_secs(20);
            let epoch = {
                let shown = timeout(within, island.wait_for(Option::is_some)).await;
                let shown = shown.expect("no timeout").expect("the operation continues");
                shown.as_ref().map(|island| island.epoch)
            };
            assert_eq!(epoch, Some(7));
            node.state().freshness.leader = Some(1);
            let left = timeout(within, island.wait_for(Option::is_none)).await;
            assert!(left.expect("no timeout").is_ok(), "the cluster is shown again");
        });
    }

    #[test]
    fn feed_leaves_unresponsive_node_and_shows_notice() {
        let first = TestNode::start();
        let second = first.start_peer();
        let path = first.identity(ADMIN, &[first.address, second.address]);
        let identity = Identity::load(&path).expect("the file was just written");
        // The nodes have their own runtimes, which must not be dropped inside this one.
        Runtime::new().expect("threads").block_on(async {
            let client = Client::new(&identity, &[], Duration::from_secs(10)).expect("endpoints");
            let (sender, mut messages) = mpsc::channel(64);
            let (_look_at, wanted) = watch::channel(api::FollowRequest::default());
            let nodes = Nodes::new(client, identity, &Options::with_identity(path));
            tokio::spawn(run_feed(nodes, Instant::now(), wanted, sender));
            let mut notes = Vec::new();
            let mut snapshot_from = async || {
                loop {
                    let message = timeout(Duration::from_secs(20), messages.recv()).await;
                    match message.expect("no timeout").expect("the operation continues") {
                        Message::Notice(note) => notes.push(note),
                        Message::Snapshot { response, .. } => {
                            return response
                                .freshness
                                .expect("the response has freshness, as a node's does")
                                .node;
                        }
                        _ => {}
                    }
                }
            };
            let followed = snapshot_from().await;
            let nodes = if followed == 1 { [&first, &second] } else { [&second, &first] };
            for [unresponsive, other] in [nodes, [nodes[1], nodes[0]]] {
                other.state().fault = Fault::None;
                unresponsive.state().fault = Fault::Hangs;
                let number = unresponsive.state().freshness.node;
                while snapshot_from().await == number {}
            }
            for (unresponsive, other) in [(&first, &second), (&second, &first)] {
                let (unresponsive, other) = (unresponsive.address, other.address);
                let note = format!("{unresponsive} did not respond; tried {other}");
                assert!(notes.contains(&note), "{notes:?}");
            }
        });
    }

    #[test]
    fn feed_fails_over_to_discovered_node() {
        let first = TestNode::start();
        let second = first.start_peer();
        let named = |site: &str, node: &TestNode| api::NodeStatus {
            site: site.into(),
            address: node.address.to_string(),
            ..api::NodeStatus::default()
        };
        let nodes = vec![named("kyiv", &first), named("lviv", &second)];
        let cluster = api::ClusterStatus { nodes, ..api::ClusterStatus::default() };
        first.state().canned.cluster = Some(cluster);
        let path = first.identity(ADMIN, &[first.address]);
        let identity = Identity::load(&path).expect("the file was just written");
        Runtime::new().expect("threads").block_on(async {
            let client = Client::new(&identity, &[], Duration::from_secs(10)).expect("endpoints");
            let (sender, mut messages) = mpsc::channel(64);
            let (_look_at, wanted) = watch::channel(api::FollowRequest::default());
            let nodes = Nodes::new(client, identity, &Options::with_identity(path));
            tokio::spawn(run_feed(nodes, Instant::now(), wanted, sender));
            let mut snapshot_from = async |node: u64| {
                let mut teller = None;
                while teller != Some(node) {
                    let message = timeout(Duration::from_secs(20), messages.recv()).await;
                    let message = message.expect("no timeout").expect("the operation continues");
                    if let Message::Snapshot { response, .. } = message {
                        teller = response.freshness.as_ref().map(|freshness| freshness.node);
                    }
                }
            };
            snapshot_from(1).await;
            first.state().fault = Fault::Hangs;
            snapshot_from(2).await;
        });
    }

    #[test]
    fn ssh_user_is_advised_to_log_in_elsewhere() {
        let dir = tempfile::tempdir().expect("a folder");
        let socket = dir.path().join("ssh");
        let listener = UnixListener::bind(&socket).expect("a socket");
        // The node accepts one login and then goes away.
        let node = thread::spawn(move || {
            let (stream, _) = listener.accept().expect("somebody");
            let mut stream = BufReader::new(stream);
            stream.read_line(&mut String::new()).expect("a line");
            stream
                .get_mut()
                .write_all(b"ok qs_secret olena 01 AA==\n")
                .expect("the peer reads the data");
        });
        let visit =
            SshSession::begin(&socket, "ticket", "connection", "ssh").expect("access is granted");
        node.join().expect("no error occurred");
        let options =
            Options { visit: Some(visit.clone()), ..Options::with_identity(PathBuf::new()) };
        let identity = Identity::of_visit(visit);
        Runtime::new().expect("threads").block_on(async {
            let client = Client::new(&identity, &[], Duration::from_secs(10)).expect("a way");
            let (sender, mut messages) = mpsc::channel(64);
            let (_look_at, wanted) = watch::channel(api::FollowRequest::default());
            let nodes = Nodes::new(client, identity, &options);
            tokio::spawn(run_feed(nodes, Instant::now(), wanted, sender));
            let message = timeout(Duration::from_secs(20), messages.recv()).await;
            let Ok(Some(Message::FeedDown { reason, access_denied: false })) = message else {
                panic!("the node is gone")
            };
            assert!(reason.starts_with("log in on another machine ("), "{reason}");
        });
    }
}
