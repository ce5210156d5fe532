//! Follows one node for the screen, and changes to another when that node fails or hears no leader.
//!
//! ```text
//! wanted rows ─▶ ┌ follow node 1 ──▶ board, at most four times a second ─▶ session
//!                │   it names other nodes? they are remembered
//!                │   hears no leader for a while? another node is asked; if it does, it is followed
//!                │   none of them does? the island is, if the city serves its own callers, until one does
//!                │   silent, and another one is not? that is followed, and the screen says so
//!                └ broken? the next node, at once; all of them? silence, with why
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

/// Time limit for a node's first answer and for each later one.
const ANSWER_WITHIN: Duration = Duration::from_secs(3);
/// A node sends an answer at least once a second.
const ANSWERS_EVERY: Duration = Duration::from_secs(1);
/// Time after an answer, before the node is asked whether it is there: on a quiet day answers come once a second, and would be
/// missed too late. The next answer is on its way by then only if it takes as long, over a slow line.
const QUIET_MAX: Duration = Duration::from_millis(500);
/// The time by which an answer may be late, before the node is asked whether it is there. Over a slow line it takes longer.
const LATE_MAX: Duration = Duration::from_millis(200);
/// Time without a leader after which another node is asked.
const PATIENCE: Duration = Duration::from_secs(2);
/// Pause when no node answers.
const PAUSE: Duration = Duration::from_millis(250);
/// Pause when the nodes refuse this person. Somebody has to change that first.
const BARRED_PAUSE: Duration = Duration::from_secs(5);

/// Sends boards to the session for as long as it listens. Returns the reason if no node will answer
/// again: the log-in by SSH is over. `begun`: the beginning of the session.
pub(super) async fn follow(
    nodes: Nodes,
    begun: Instant,
    mut wanted: watch::Receiver<api::FollowRequest>,
    told: mpsc::Sender<Message>,
) -> Option<ClientError> {
    let mut all = nodes.all();
    let mut at = 0;
    // The other node to ask next whether it hears a leader.
    let mut further = 0;
    let mut failed = 0;
    // The time that the last answer took which was asked for.
    let mut took = Duration::ZERO;
    loop {
        let node = &all[at % all.len()];
        let others: Vec<_> = (1..all.len()).map(|step| &all[(at + step) % all.len()]).collect();
        // Over a line that makes all of them seem silent, the last one is waited for.
        let rivals: &[_] = if failed + 1 < all.len() { &others[..] } else { &[] };
        let source = Source { node, others: &others, rivals };
        let left =
            follow_one(source, &mut further, &mut took, begun, &mut wanted, &told, &nodes).await;
        let (why, bars) = match left {
            Left::Closed => return None,
            Left::Broken { error: Some(error @ ClientError::KeyNotGood { .. }), .. } => {
                return Some(error);
            }
            Left::Alone(island) => {
                let source = Source { node: &island, others: &[], rivals: &[] };
                let mut none = 0;
                let followed =
                    follow_one(source, &mut none, &mut took, begun, &mut wanted, &told, &nodes);
                let left = tokio::select! {
                    left = followed => Some(left),
                    () = until_heard(&nodes) => None,
                };
                nodes.leave_island();
                if let Some(Left::Closed) = left {
                    return None;
                }
                continue;
            }
            Left::Better(steps) => {
                at += steps;
                failed = 0;
                continue;
            }
            Left::Learned => {
                let now = nodes.all();
                at = now.iter().position(|(other, _)| *other == node.0).unwrap_or_default();
                all = now;
                continue;
            }
            Left::Silent { told_anything, steps } => {
                failed = if told_anything { 1 } else { failed + 1 };
                at += steps;
                let (silent, asked) = (named(&node.0), named(&all[at % all.len()].0));
                let words = tr!("{silent} was silent, so {asked} was asked", silent, asked);
                if told.send(Message::Noted(words)).await.is_err() {
                    return None;
                }
                continue;
            }
            Left::Broken { told_anything, error } => {
                failed = if told_anything { 1 } else { failed + 1 };
                let bars = matches!(error, Some(ClientError::NotPermitted { .. }));
                let why = error.map_or_else(
                    || tr!("no answer").to_owned(),
                    |error| received(&error.to_string()).into_owned(),
                );
                let why = match nodes.is_by_ssh && !bars {
                    true => tr!("log in at another machine ({why})", why),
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
            sleep(if bars { BARRED_PAUSE } else { PAUSE }).await;
        }
    }
}

/// An endpoint, for people.
fn named(endpoint: &str) -> &str {
    if endpoint == THIS_MACHINE { tr!("the node of this machine") } else { endpoint }
}

/// The node that is followed, and those that could be instead.
#[derive(Clone, Copy)]
struct Source<'a> {
    node: &'a (String, Channel),
    /// All others, in the order in which they are next.
    others: &'a [&'a (String, Channel)],
    /// Those of them that are followed if the node is silent.
    rivals: &'a [&'a (String, Channel)],
}

impl Source<'_> {
    /// Waits for an answer, which may take `patience` before the node is asked whether it is there.
    async fn answer<T>(
        self,
        patience: Duration,
        answer: impl Future<Output = Result<T, ClientError>>,
    ) -> Result<T, Gone> {
        tokio::select! {
            biased;
            answer = answer => answer.map_err(|error| Gone::Broken(Some(error))),
            other = until_silent(self.node, self.rivals, patience) => Err(Gone::Silent(other + 1)),
            () = sleep(ANSWER_WITHIN) => Err(Gone::Broken(None)),
        }
    }
}

/// Why there is no answer.
enum Gone {
    /// None: the node fell silent.
    Broken(Option<ClientError>),
    /// The node is silent, and the one this many places further is not.
    Silent(usize),
}

impl Gone {
    fn left(self, told_anything: bool) -> Left {
        match self {
            Self::Broken(error) => Left::Broken { told_anything, error },
            Self::Silent(steps) => Left::Silent { told_anything, steps },
        }
    }
}

/// The reason to stop following a node.
enum Left {
    /// The session no longer listens.
    Closed,
    /// This node hears no leader, but the one this many places further does. 0: this node has a newer board.
    Better(usize),
    /// No node hears a leader, and this island serves its own callers.
    Alone((String, Channel)),
    /// There are other nodes than before.
    Learned,
    /// This node is silent, and the one this many places further is not.
    Silent { told_anything: bool, steps: usize },
    Broken {
        told_anything: bool,
        /// None: the node fell silent.
        error: Option<ClientError>,
    },
}

async fn follow_one(
    mut source: Source<'_>,
    further: &mut usize,
    took: &mut Duration,
    begun: Instant,
    wanted: &mut watch::Receiver<api::FollowRequest>,
    told: &mpsc::Sender<Message>,
    nodes: &Nodes,
) -> Left {
    let first = wanted.borrow_and_update().clone();
    // What was asked for, and is not answered yet.
    let mut asked_at = Some(Instant::now());
    let opened = Boards::open(source.node.1.clone(), first);
    let mut boards = match source.answer(LATE_MAX.max(2 * *took), opened).await {
        Ok(boards) => boards,
        Err(gone) => return gone.left(false),
    };
    // Time of the last answer.
    let mut heard: Option<Instant> = None;
    let mut old_since: Option<Instant> = None;
    loop {
        let usual = LATE_MAX.max(2 * *took);
        let patience = match asked_at {
            Some(at) => usual.saturating_sub(at.elapsed()),
            None if *took < QUIET_MAX => QUIET_MAX,
            None => ANSWERS_EVERY + usual,
        };
        let answer = tokio::select! {
            biased;
            changed = wanted.changed() => {
                if changed.is_err() {
                    return Left::Closed;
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
        // This program was stopped, or its terminal hung. More old answers may be on their way.
        if heard.is_some_and(|at| at.elapsed() > ANSWER_WITHIN) {
            return Left::Better(0);
        }
        heard = Some(Instant::now());
        // It has answered over this line, so its silence would be its own.
        source.rivals = source.others;
        if let Some(at) = asked_at.take() {
            // An earlier answer may have come first, so a slow line is not forgotten at once.
            *took = at.elapsed().max(*took / 2);
        }
        old_since = if is_current(&answer) { None } else { old_since.or(Some(Instant::now())) };
        let has_learned = nodes.learn(&answer);
        let (answer, at) = (Box::new(answer), begun.elapsed());
        if told.send(Message::Told { answer, at }).await.is_err() {
            return Left::Closed;
        }
        if has_learned {
            return Left::Learned;
        }
        if old_since.is_some_and(|since| since.elapsed() >= PATIENCE) {
            // Nodes of the same city may be cut off, too. Each attempt asks a different node.
            if !source.others.is_empty() {
                let step = *further % source.others.len();
                *further = step + 1;
                if hears_a_leader(&source.others[step].1).await {
                    return Left::Better(step + 1);
                }
            }
            let are_all_asked = *further >= source.others.len();
            if are_all_asked && let Some(island) = nodes.find_island().await {
                return Left::Alone(island);
            }
            old_since = Some(Instant::now());
        }
    }
}

/// Returns when a member hears a leader again.
async fn until_heard(nodes: &Nodes) {
    loop {
        sleep(PATIENCE).await;
        for (_, channel) in nodes.all() {
            if hears_a_leader(&channel).await {
                return;
            }
        }
    }
}

async fn hears_a_leader(channel: &Channel) -> bool {
    let look = async {
        let mut boards = Boards::open(channel.clone(), api::FollowRequest::default()).await?;
        boards.next().await
    };
    matches!(timeout(PAUSE, look).await, Ok(Ok(answer)) if is_current(&answer))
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
    fn in_a_city_that_is_cut_off_its_island_is_shown_until_the_others_are_heard() {
        let node = Node::start();
        let path = node.identity(ADMIN, &[node.address]);
        let identity = Identity::load(&path).expect("just written");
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
                let shown = shown.expect("in time").expect("it goes on");
                shown.as_ref().map(|island| island.epoch)
            };
            assert_eq!(epoch, Some(7));
            node.inside().freshness.leader = Some(1);
            let left = timeout(within, island.wait_for(Option::is_none)).await;
            assert!(left.expect("in time").is_ok(), "the cluster is shown again");
        });
    }

    #[test]
    fn a_silent_node_is_left_for_another_one_and_the_screen_says_which() {
        let first = Node::start();
        let second = first.another();
        let path = first.identity(ADMIN, &[first.address, second.address]);
        let identity = Identity::load(&path).expect("just written");
        // The nodes have runtimes of their own, which must not end within this one.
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
                    match message.expect("in time").expect("it goes on") {
                        Message::Noted(note) => notes.push(note),
                        Message::Told { answer, .. } => {
                            return answer.freshness.expect("as from a node").node;
                        }
                        _ => {}
                    }
                }
            };
            let followed = told_by().await;
            let nodes = if followed == 1 { [&first, &second] } else { [&second, &first] };
            // What else this machine does only adds to the time, so the shortest one counts for each of them.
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
                let note = format!("{silent} was silent, so {other} was asked");
                assert!(notes.contains(&note), "{notes:?}");
            }
        });
    }

    #[test]
    fn a_console_whose_identity_names_one_node_goes_on_with_another_one() {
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
        let identity = Identity::load(&path).expect("just written");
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
                    let message = message.expect("in time").expect("it goes on");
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
    fn whoever_came_in_by_ssh_is_told_to_log_in_at_another_machine() {
        let folder = tempfile::tempdir().expect("a folder");
        let socket = folder.path().join("ssh");
        let listener = UnixListener::bind(&socket).expect("a socket");
        // The node lets somebody in, and is gone.
        let node = thread::spawn(move || {
            let (stream, _) = listener.accept().expect("somebody");
            let mut stream = BufReader::new(stream);
            stream.read_line(&mut String::new()).expect("a line");
            stream.get_mut().write_all(b"ok qs_secret olena 01 AA==\n").expect("it is read");
        });
        let visit = Visit::begin(&socket, "ticket", "connection", "ssh").expect("let in");
        node.join().expect("nothing went wrong");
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
            assert!(why.starts_with("log in at another machine ("), "{why}");
        });
    }
}
