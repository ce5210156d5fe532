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

use std::time::Duration;

use client::ssh_login::THIS_MACHINE;
use client::{Boards, ClientError, is_current, until_silent};
use language::{received, tr};
use proto::api::v1 as api;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, timeout};
use tonic::transport::Channel;

use super::nodes::Nodes;
use super::update::Message;

/// The timeout for each snapshot, including the first.
const ANSWER_WITHIN: Duration = Duration::from_secs(3);
/// The maximum interval between a node's snapshots.
const SNAPSHOT_INTERVAL: Duration = Duration::from_secs(1);
/// How long after a snapshot to start probing the node's liveness. An idle cluster sends only one
/// snapshot per second, which would detect a failure too late. Not used on links whose response
/// time is this long.
const PROBE_DELAY: Duration = Duration::from_millis(500);
/// The minimum time by which a response may be late before the node is probed. Slow links get
/// longer.
const LATENESS_GRACE: Duration = Duration::from_millis(200);
/// How long to stay with a node that has no quorum before trying another.
const PATIENCE: Duration = Duration::from_secs(2);
/// The retry delay when no node responds.
const RETRY_DELAY: Duration = Duration::from_millis(250);
/// The retry delay when the nodes deny access, which takes an administrator to fix.
const DENIED_RETRY_DELAY: Duration = Duration::from_secs(5);

/// Sends snapshots to the session until it closes. `begun` is the start of the session.
///
/// Returns an error if no node will ever respond again because the SSH session has ended.
pub(super) async fn follow(
    nodes: Nodes,
    begun: Instant,
    mut wanted: watch::Receiver<api::FollowRequest>,
    told: mpsc::Sender<Message>,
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
        let rivals: &[_] = if failed + 1 < all.len() { &others[..] } else { &[] };
        let source = FeedSource { node, others: &others, rivals };
        let left =
            follow_node(source, &mut further, &mut took, begun, &mut wanted, &told, &nodes).await;
        let (why, bars) = match left {
            SwitchReason::Closed => return None,
            SwitchReason::Broken {
                error: Some(error @ ClientError::KeyNotGood { .. }), ..
            } => {
                return Some(error);
            }
            SwitchReason::Alone(island) => {
                let source = FeedSource { node: &island, others: &[], rivals: &[] };
                let mut none = 0;
                let followed =
                    follow_node(source, &mut none, &mut took, begun, &mut wanted, &told, &nodes);
                let left = tokio::select! {
                    left = followed => Some(left),
                    () = wait_for_quorum(&nodes) => None,
                };
                nodes.leave_island();
                if let Some(SwitchReason::Closed) = left {
                    return None;
                }
                continue;
            }
            SwitchReason::QuorumAt(steps) => {
                at += steps;
                failed = 0;
                continue;
            }
            SwitchReason::NodesChanged => {
                let now = nodes.all();
                at = now.iter().position(|(other, _)| *other == node.0).unwrap_or_default();
                all = now;
                continue;
            }
            SwitchReason::Silent { told_anything, steps } => {
                failed = if told_anything { 1 } else { failed + 1 };
                at += steps;
                let (silent, asked) = (named(&node.0), named(&all[at % all.len()].0));
                let words = tr!("console-feed-switched", silent, asked);
                if told.send(Message::Noted(words)).await.is_err() {
                    return None;
                }
                continue;
            }
            SwitchReason::Broken { told_anything, error } => {
                failed = if told_anything { 1 } else { failed + 1 };
                let bars = matches!(error, Some(ClientError::NotPermitted { .. }));
                let why = error.map_or_else(
                    || tr!("console-feed-no-response").to_owned(),
                    |error| received(&error.to_string()).into_owned(),
                );
                let why = match nodes.is_by_ssh && !bars {
                    true => tr!("console-feed-log-in-elsewhere", why),
                    false => format!("{}: {why}", named(&node.0)),
                };
                (why, bars)
            }
        };
        at += 1;
        if failed >= all.len() {
            if told.send(Message::Silent { why, bars }).await.is_err() {
                return None;
            }
            sleep(if bars { DENIED_RETRY_DELAY } else { RETRY_DELAY }).await;
        }
    }
}

/// Returns an endpoint's display name.
fn named(endpoint: &str) -> &str {
    if endpoint == THIS_MACHINE { tr!("console-feed-local-node") } else { endpoint }
}

/// The node being followed, and its alternatives.
#[derive(Clone, Copy)]
struct FeedSource<'a> {
    node: &'a (String, Channel),
    /// All other nodes, in failover order.
    others: &'a [&'a (String, Channel)],
    /// The nodes to switch to if `node` is unresponsive.
    rivals: &'a [&'a (String, Channel)],
}

impl FeedSource<'_> {
    /// Waits for `answer`, probing the node's liveness once `patience` has elapsed.
    async fn answer<T>(
        self,
        patience: Duration,
        answer: impl Future<Output = Result<T, ClientError>>,
    ) -> Result<T, NoResponse> {
        tokio::select! {
            biased;
            answer = answer => answer.map_err(|error| NoResponse::Broken(Some(error))),
            other = until_silent(self.node, self.rivals, patience) => Err(NoResponse::Silent(other + 1)),
            () = sleep(ANSWER_WITHIN) => Err(NoResponse::Broken(None)),
        }
    }
}

/// Why no response arrived.
enum NoResponse {
    /// The request failed, or timed out if `None`.
    Broken(Option<ClientError>),
    /// The node is unresponsive, but the node at this offset responds.
    Silent(usize),
}

impl NoResponse {
    fn left(self, told_anything: bool) -> SwitchReason {
        match self {
            Self::Broken(error) => SwitchReason::Broken { told_anything, error },
            Self::Silent(steps) => SwitchReason::Silent { told_anything, steps },
        }
    }
}

/// Why the feed stopped following a node.
enum SwitchReason {
    /// The session has closed.
    Closed,
    /// This node has no quorum, but the node at this offset does. 0 means reconnecting to this node
    /// for a fresh snapshot.
    QuorumAt(usize),
    /// No node has a quorum, and this island is serving.
    Alone((String, Channel)),
    /// The set of nodes has changed.
    NodesChanged,
    /// This node is unresponsive, but the node at offset `steps` responds.
    Silent { told_anything: bool, steps: usize },
    Broken {
        told_anything: bool,
        /// `None` on a timeout.
        error: Option<ClientError>,
    },
}

async fn follow_node(
    mut source: FeedSource<'_>,
    further: &mut usize,
    took: &mut Duration,
    begun: Instant,
    wanted: &mut watch::Receiver<api::FollowRequest>,
    told: &mpsc::Sender<Message>,
    nodes: &Nodes,
) -> SwitchReason {
    let first = wanted.borrow_and_update().clone();
    // When the pending request was sent, if there is one.
    let mut asked_at = Some(Instant::now());
    let opened = Boards::open(source.node.1.clone(), first);
    let mut boards = match source.answer(LATENESS_GRACE.max(2 * *took), opened).await {
        Ok(boards) => boards,
        Err(gone) => return gone.left(false),
    };
    // When the last snapshot arrived.
    let mut heard: Option<Instant> = None;
    let mut old_since: Option<Instant> = None;
    loop {
        let usual = LATENESS_GRACE.max(2 * *took);
        let patience = match asked_at {
            Some(at) => usual.saturating_sub(at.elapsed()),
            None if *took < PROBE_DELAY => PROBE_DELAY,
            None => SNAPSHOT_INTERVAL + usual,
        };
        let answer = tokio::select! {
            biased;
            changed = wanted.changed() => {
                if changed.is_err() {
                    return SwitchReason::Closed;
                }
                boards.look_at(wanted.borrow_and_update().clone());
                asked_at = asked_at.or(Some(Instant::now()));
                continue;
            }
            answer = source.answer(patience, boards.next()) => answer,
        };
        let answer = match answer {
            Ok(answer) => answer,
            Err(gone) => return gone.left(heard.is_some()),
        };
        // This process was suspended or its terminal blocked, so more stale snapshots may be
        // buffered.
        if heard.is_some_and(|at| at.elapsed() > ANSWER_WITHIN) {
            return SwitchReason::QuorumAt(0);
        }
        heard = Some(Instant::now());
        // The link has proved to work, so a later lack of response is the node's fault.
        source.rivals = source.others;
        if let Some(at) = asked_at.take() {
            // Decay the estimate gradually: this snapshot may have been sent before the request
            // arrived.
            *took = at.elapsed().max(*took / 2);
        }
        old_since = if is_current(&answer) { None } else { old_since.or(Some(Instant::now())) };
        let has_learned = nodes.learn(&answer);
        let (answer, at) = (Box::new(answer), begun.elapsed());
        if told.send(Message::Told { answer, at }).await.is_err() {
            return SwitchReason::Closed;
        }
        if has_learned {
            return SwitchReason::NodesChanged;
        }
        if old_since.is_some_and(|since| since.elapsed() >= PATIENCE) {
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
                return SwitchReason::Alone(island);
            }
            old_since = Some(Instant::now());
        }
    }
}

/// Waits until any member has a quorum again.
async fn wait_for_quorum(nodes: &Nodes) {
    loop {
        sleep(PATIENCE).await;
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

    use client::ssh_login::Visit;
    use client::{Client, Identity};
    use proto::stored::v1 as stored;
    use tokio::runtime::Runtime;

    use super::*;
    use crate::options::Options;
    use crate::testing::{ADMIN, Fault, Node};

    #[test]
    fn partitioned_site_shows_island_until_quorum_returns() {
        let node = Node::start();
        let path = node.identity(ADMIN, &[node.address]);
        let identity = Identity::load(&path).expect("the file was just written");
        let island = stored::Island { epoch: 7, site: "kyiv".into(), ..Default::default() };
        let state = api::island_status::State::Serves.into();
        let status = api::IslandStatus { island: Some(island), state, ..Default::default() };
        {
            let mut inside = node.inside();
            inside.freshness.leader = None;
            let told = api::GetIslandResponse { island: Some(status), ..Default::default() };
            inside.boards.island = Some(told);
        }
        Runtime::new().expect("threads").block_on(async {
            let client = Client::new(&identity, &[], Duration::from_secs(10)).expect("endpoints");
            let nodes = Nodes::new(client, identity, &Options::of(path));
            let mut island = nodes.island();
            let (told, mut messages) = mpsc::channel(64);
            let (_look_at, wanted) = watch::channel(api::FollowRequest::default());
            tokio::spawn(follow(nodes, Instant::now(), wanted, told));
            tokio::spawn(async move { while messages.recv().await.is_some() {} });
            let within = Duration::from_secs(20);
            let epoch = {
                let shown = timeout(within, island.wait_for(Option::is_some)).await;
                let shown = shown.expect("no timeout").expect("the operation continues");
                shown.as_ref().map(|island| island.epoch)
            };
            assert_eq!(epoch, Some(7));
            node.inside().freshness.leader = Some(1);
            let left = timeout(within, island.wait_for(Option::is_none)).await;
            assert!(left.expect("no timeout").is_ok(), "the cluster is shown again");
        });
    }

    #[test]
    fn feed_leaves_unresponsive_node_and_shows_notice() {
        let first = Node::start();
        let second = first.another();
        let path = first.identity(ADMIN, &[first.address, second.address]);
        let identity = Identity::load(&path).expect("the file was just written");
        // The nodes have their own runtimes, which must not be dropped inside this one.
        Runtime::new().expect("threads").block_on(async {
            let client = Client::new(&identity, &[], Duration::from_secs(10)).expect("endpoints");
            let (told, mut messages) = mpsc::channel(64);
            let (_look_at, wanted) = watch::channel(api::FollowRequest::default());
            let nodes = Nodes::new(client, identity, &Options::of(path));
            tokio::spawn(follow(nodes, Instant::now(), wanted, told));
            let mut notes = Vec::new();
            let mut told_by = async || {
                loop {
                    let message = timeout(Duration::from_secs(20), messages.recv()).await;
                    match message.expect("no timeout").expect("the operation continues") {
                        Message::Noted(note) => notes.push(note),
                        Message::Told { answer, .. } => {
                            return answer
                                .freshness
                                .expect("the response has freshness, as a node's does")
                                .node;
                        }
                        _ => {}
                    }
                }
            };
            let followed = told_by().await;
            let nodes = if followed == 1 { [&first, &second] } else { [&second, &first] };
            // Machine load can only add time, so take the shortest measurement for each node.
            let mut shortest = [Duration::MAX; 2];
            let are_left_in_time =
                |shortest: &[Duration]| shortest.iter().all(|time| *time < Duration::from_secs(1));
            for at in [0, 1].into_iter().cycle().take(10) {
                let (silent, other) = (nodes[at], nodes[1 - at]);
                other.inside().fault = Fault::None;
                silent.inside().fault = Fault::Hangs;
                let (begun, number) = (Instant::now(), silent.inside().freshness.node);
                while told_by().await == number {}
                shortest[at] = shortest[at].min(begun.elapsed());
                if are_left_in_time(&shortest) {
                    break;
                }
            }
            assert!(are_left_in_time(&shortest), "{shortest:?}");
            for (silent, other) in [(&first, &second), (&second, &first)] {
                let (silent, other) = (silent.address, other.address);
                let note = format!("{silent} did not respond; tried {other}");
                assert!(notes.contains(&note), "{notes:?}");
            }
        });
    }

    #[test]
    fn feed_fails_over_to_discovered_node() {
        let first = Node::start();
        let second = first.another();
        let named = |site: &str, node: &Node| api::NodeStatus {
            site: site.into(),
            address: node.address.to_string(),
            ..api::NodeStatus::default()
        };
        let nodes = vec![named("kyiv", &first), named("lviv", &second)];
        let cluster = api::ClusterStatus { nodes, ..api::ClusterStatus::default() };
        first.inside().boards.cluster = Some(cluster);
        let path = first.identity(ADMIN, &[first.address]);
        let identity = Identity::load(&path).expect("the file was just written");
        Runtime::new().expect("threads").block_on(async {
            let client = Client::new(&identity, &[], Duration::from_secs(10)).expect("endpoints");
            let (told, mut messages) = mpsc::channel(64);
            let (_look_at, wanted) = watch::channel(api::FollowRequest::default());
            let nodes = Nodes::new(client, identity, &Options::of(path));
            tokio::spawn(follow(nodes, Instant::now(), wanted, told));
            let mut told_by = async |node: u64| {
                let mut teller = None;
                while teller != Some(node) {
                    let message = timeout(Duration::from_secs(20), messages.recv()).await;
                    let message = message.expect("no timeout").expect("the operation continues");
                    if let Message::Told { answer, .. } = message {
                        teller = answer.freshness.as_ref().map(|freshness| freshness.node);
                    }
                }
            };
            told_by(1).await;
            first.inside().fault = Fault::Hangs;
            told_by(2).await;
        });
    }

    #[test]
    fn ssh_user_is_advised_to_log_in_elsewhere() {
        let folder = tempfile::tempdir().expect("a folder");
        let socket = folder.path().join("ssh");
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
            Visit::begin(&socket, "ticket", "connection", "ssh").expect("access is granted");
        node.join().expect("no error occurred");
        let options = Options { visit: Some(visit.clone()), ..Options::of(PathBuf::new()) };
        let identity = Identity::of_visit(visit);
        Runtime::new().expect("threads").block_on(async {
            let client = Client::new(&identity, &[], Duration::from_secs(10)).expect("a way");
            let (told, mut messages) = mpsc::channel(64);
            let (_look_at, wanted) = watch::channel(api::FollowRequest::default());
            let nodes = Nodes::new(client, identity, &options);
            tokio::spawn(follow(nodes, Instant::now(), wanted, told));
            let message = timeout(Duration::from_secs(20), messages.recv()).await;
            let Ok(Some(Message::Silent { why, bars: false })) = message else {
                panic!("the node is gone")
            };
            assert!(why.starts_with("log in on another machine ("), "{why}");
        });
    }
}
