//! Islands: a node whose city is cut off from the majority serves the city's own callers, and gives everything back
//! ([`acd::island`] has the rules).
//!
//! ```text
//!                      ┌ a call ─────────────▶ the node, which waits for the majority ◀── follows ── cluster
//!  gateway ─▶ server ──┤                            │ its state, as it is                            ▲
//!                      └ a call that names it ─▶ the island's node, alone in a log of its own ─ parts ┘
//! ```
//!
//! - The island has a node of its own, with the same code, in the same process: one voter, and a folder like that of any node.
//!   A panic ends both, and so does an island that cannot go on: the next start serves on from the folder.
//! - Gateways decide when an island begins and ends, as they alone own calls and phones. The node only refuses what must not be,
//!   and ends an island that they have left to it.
//! - An island begins with the state of the cluster, or with the end of the last island that is not handed back, unless its city
//!   has done without that. Its folder counts from the moment at which it gets its name.
//! - The last entry of its log ends it. So a node that stops after that goes on to hand it back, and takes nothing more.
//! - What is over is handed back while the island still serves, as soon as there is a majority: little is left for the end.

mod hand_back;
mod land;
mod majority;
mod merge_status;
mod pace;
mod standing;

use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use acd::command::{ClusterCommand, Submission};
use acd::ids::{PrincipalId, SiteId};
use acd::island::Island;
use acd::time::Millis;
use futures::future;
use openraft_rt::{AsyncRuntime, Instant as _};
use tokio::sync::{Mutex as Turn, Notify, OnceCell};

use self::hand_back::Places;
pub use self::land::{Beside, Land, LandError, NewIsland};
use self::majority::Majority;
pub use self::merge_status::earliest_record;
pub use self::standing::is_back;
use self::standing::{Standing, is_forgotten, is_left};
use crate::identity::node_principal;
use crate::node::Node;
use crate::raft::NodeId;
use crate::replica::Halt;
use crate::rpc::Door;
use crate::submit::Answer;

/// The least time between the loss of a city and its island: the majority has taken its agents' offers back by then.
const AFTER_LOST: Duration = Duration::from_secs(5);
/// The time for the node of an island to lead. It takes some 0.2 s.
const LEADS_WITHIN: Duration = Duration::from_secs(10);
/// The time for the majority to answer before an island ends.
const MAJORITY_WITHIN: Duration = Duration::from_secs(2);
/// The time for the rest of an island, after which the gateway asks again.
const GIVEN_BACK_WITHIN: Duration = Duration::from_secs(30);

/// Why an island does not begin or end.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IslandError {
    /// It must not, in words.
    #[error("{0}")]
    Refused(String),
    /// It could not be done now. To ask again changes nothing.
    #[error("{0}")]
    Unavailable(String),
    /// There is no such island.
    #[error("this node knows no such island")]
    Unknown,
}

/// The islands of a node. Clones share them.
pub struct Islands<RT: AsyncRuntime> {
    shared: Arc<Shared<RT>>,
}

struct Shared<RT: AsyncRuntime> {
    land: Arc<dyn Land<RT>>,
    door: Door,
    /// The time of silence after which the cluster counts a city as lost.
    lost_after: Duration,
    /// Those that are not handed back yet, the oldest first. Only the last one may serve.
    kept: Mutex<Vec<Arc<Kept<RT>>>>,
    /// Whether those of the last start are known.
    has_begun: AtomicBool,
    /// Taken by whoever begins or ends an island.
    turn: Turn<()>,
    majority: Majority<RT>,
    /// The islands of the other nodes of this city, as far as this one hears them.
    neighbours: Mutex<Vec<(NodeId, Island)>>,
    /// Notified when something is to be handed back.
    due: Notify,
}

/// An island that is not handed back yet.
struct Kept<RT: AsyncRuntime> {
    epoch: u64,
    node: Node<RT>,
    /// When it was first seen to be over.
    over: OnceLock<RT::Instant>,
    /// Whether its node stops on purpose.
    is_stopping: AtomicBool,
    stopped: OnceCell<()>,
    /// Where the next parts begin that it hands back.
    places: Mutex<Places>,
}

impl<RT: AsyncRuntime> Kept<RT> {
    /// When this process learned that it is over. None: it serves.
    fn over(&self) -> Option<RT::Instant> {
        let view = self.node.state().view();
        let is_over = view.centre().island().is_some_and(|own| own.over.is_some());
        is_over.then(|| *self.over.get_or_init(RT::Instant::now))
    }

    /// Whether it has calls that the cluster lacks, and with which the next island has to go on.
    fn is_needed(&self, node: &Node<RT>) -> bool {
        !is_whole(node, self.epoch) && !self.is_passed_over(node)
    }

    /// Whether its city has done without it, as far as the node beside it knows.
    fn is_passed_over(&self, node: &Node<RT>) -> bool {
        self.node.state().view().centre().is_passed_over(node.state().view().centre())
    }
}

/// Whether the cluster has all of an island, as far as a node knows.
fn is_whole<RT: AsyncRuntime>(node: &Node<RT>, epoch: u64) -> bool {
    node.state().view().centre().given_back_by(epoch).is_some_and(|given| given.whole)
}

impl<RT: AsyncRuntime> Clone for Islands<RT> {
    fn clone(&self) -> Self {
        Self { shared: self.shared.clone() }
    }
}

impl<RT: AsyncRuntime> Islands<RT> {
    /// `lost_after`: the time of silence after which the cluster counts a city as lost.
    pub fn new(land: Arc<dyn Land<RT>>, lost_after: Duration) -> Self {
        let shared = Shared {
            land,
            door: Door::default(),
            lost_after,
            kept: Mutex::default(),
            has_begun: AtomicBool::new(false),
            turn: Turn::default(),
            majority: Majority::default(),
            neighbours: Mutex::default(),
            due: Notify::new(),
        };
        Self { shared: Arc::new(shared) }
    }

    /// The way of calls to the island.
    pub fn door(&self) -> &Door {
        &self.shared.door
    }

    /// Goes on with the islands of the last start, and looks after all of them until the node ends.
    pub fn start(&self, node: &Node<RT>) {
        let (islands, node) = (self.clone(), node.clone());
        let held_up = node.shutdown().hold_up();
        drop(RT::spawn(async move {
            islands.go_on(&node).await;
            let work = future::join(islands.listen(&node), islands.hand_back(&node));
            RT::select2(pin!(node.shutdown().wait()), pin!(work)).await;
            let _turn = islands.shared.turn.lock().await;
            for kept in islands.all() {
                islands.stop(&kept).await;
            }
            drop(held_up);
        }));
    }

    fn kept(&self) -> MutexGuard<'_, Vec<Arc<Kept<RT>>>> {
        // Each change is one insertion or removal.
        self.shared.kept.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn all(&self) -> Vec<Arc<Kept<RT>>> {
        self.kept().clone()
    }

    fn find(&self, epoch: u64) -> Option<Arc<Kept<RT>>> {
        self.kept().iter().find(|kept| kept.epoch == epoch).cloned()
    }

    /// The node of an island that is not handed back yet.
    pub fn get(&self, epoch: u64) -> Option<Node<RT>> {
        Some(self.find(epoch)?.node.clone())
    }

    /// The node of the last island, unless all are handed back.
    pub fn last(&self) -> Option<Node<RT>> {
        Some(self.kept().last()?.node.clone())
    }

    /// Whether the islands of the last start are known.
    pub fn have_begun(&self) -> bool {
        self.shared.has_begun.load(Ordering::Acquire)
    }

    /// The time without a majority after which the city of a node serves its own callers. None: never.
    pub fn begin_after(&self, node: &Node<RT>) -> Option<Duration> {
        let Millis(set) = {
            let view = node.state().view();
            view.centre().site(&site_of(node)?)?.options.island?
        };
        Some(Duration::from_millis(set).max(self.shared.lost_after + AFTER_LOST))
    }

    /// The time since the node heard of a leader with a majority. None: not since its start.
    pub fn heard(&self, node: &Node<RT>) -> Option<Duration> {
        match self.may_be_somewhere(node) {
            true => self.shared.majority.heard(),
            // Nobody asks the leader then.
            false => node.freshness().age,
        }
    }

    /// Whether any city may serve its own callers. Its gateways ask all nodes for the majority that they reach.
    fn may_be_somewhere(&self, node: &Node<RT>) -> bool {
        let has_one = self.last().is_some();
        let view = node.state().view();
        let mut sites = view.centre().tables().sites();
        has_one || sites.any(|site| site.options.island.is_some())
    }

    // -- The beginning ------------------------------------------------------------------------------

    /// Opens the folders of the last start.
    async fn go_on(&self, node: &Node<RT>) {
        let _turn = self.shared.turn.lock().await;
        let epochs = self.shared.land.clone().epochs().await.unwrap_or_else(|error| {
            tracing::error!(%error, "it cannot be told which islands are here");
            Vec::new()
        });
        let mut found = Vec::new();
        for epoch in epochs {
            match self.open(node, epoch).await {
                Ok(kept) => found.push(kept),
                Err(error) => tracing::error!(
                    epoch = format!("{epoch:016x}"),
                    %error,
                    "this island does not go on, and is not handed back: keep a copy of its folder, and report it"
                ),
            }
        }
        let began = |kept: &Arc<Kept<RT>>| {
            let view = kept.node.state().view();
            (view.centre().island().map(|own| own.island.began), kept.epoch)
        };
        found.sort_by_key(began);
        let last = found.last().map(|kept| kept.epoch);
        for kept in &found {
            // It could not be opened when the next one began. That is handed back after it.
            let has_next = Some(kept.epoch) != last;
            let is_former_nodes = kept.node.number() != node.number();
            if kept.over().is_none()
                && (has_next || is_former_nodes)
                && let Some(end) = end_by(&kept.node)
            {
                let (epoch, answer) = (format!("{:016x}", kept.epoch), kept.node.call(&end).await);
                tracing::warn!(epoch, ?answer, "this island only hands back what it has");
            }
            if kept.over().is_some() {
                self.stop(kept).await;
            }
        }
        self.kept().extend(found);
        self.shared.has_begun.store(true, Ordering::Release);
    }

    /// Starts the node of an island, and waits until that leads.
    async fn open(&self, node: &Node<RT>, epoch: u64) -> Result<Arc<Kept<RT>>, LandError> {
        let beside = Beside {
            epoch,
            door: self.shared.door.clone(),
            state: node.state().clone(),
            records: node.records().clone(),
        };
        let island = self.shared.land.clone().open(beside).await?;
        let kept = Arc::new(Kept {
            epoch,
            node: island,
            over: OnceLock::new(),
            is_stopping: AtomicBool::new(false),
            stopped: OnceCell::new(),
            places: Mutex::default(),
        });
        let leads = RT::timeout(LEADS_WITHIN, kept.node.streams().begun()).await.is_ok();
        let (known, over) = {
            let view = kept.node.state().view();
            let own = view.centre().island();
            (own.map(|own| own.island.epoch), own.and_then(|own| own.over))
        };
        let why = if !leads || known != Some(epoch) {
            "its node does not lead, or its log is not that of an island"
        } else if over.is_some_and(|over| is_forgotten(over, node.wall_ms())) {
            "it ended more than a year ago: the cluster may have had all of it, and not know that any more"
        } else {
            self.watch_over(node, &kept);
            return Ok(kept);
        };
        self.stop(&kept).await;
        Err(why.into())
    }

    /// Ends the process if an island cannot go on. The next start serves on.
    fn watch_over(&self, node: &Node<RT>, kept: &Arc<Kept<RT>>) {
        let (state, kept) = (node.state().clone(), kept.clone());
        drop(RT::spawn(async move {
            let why = kept.node.failed().await;
            if !kept.is_stopping.load(Ordering::Acquire) {
                tracing::error!(why, "the island cannot go on");
                state.halt(Halt::TaskEnded { task: "the island of this city" });
            }
        }));
    }

    /// Why this node begins no island for somebody now. None: it would.
    pub fn refuses(&self, node: &Node<RT>, asker: &PrincipalId, by_person: bool) -> Option<String> {
        let last = self.kept().last().cloned();
        let goes_on =
            last.as_ref().is_some_and(|last| last.over().is_some() && last.is_needed(node));
        let ended_by = last.and_then(|last| {
            let at = last.over()?;
            let by = last.node.state().view().centre().island()?.ended_by.clone()?;
            (!self.shared.majority.was_heard_since(at)).then(|| by.to_string())
        });
        let neighbours =
            self.shared.neighbours.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let view = node.state().view();
        let standing = Standing {
            centre: view.centre(),
            node: acd::ids::NodeId(node.number()),
            has_halted: node.state().halted().is_some(),
            heard: self.shared.majority.heard(),
            behind: self.shared.majority.behind(),
            wall_ms: node.wall_ms(),
            asker: asker.as_str(),
            by_person,
            ended_by,
            goes_on,
            neighbours,
        };
        standing.refusal()
    }

    /// Begins an island, unless one serves here. Returns its epoch. `isolated`: the command, for an island with this epoch.
    ///
    /// # Errors
    ///
    /// [`IslandError::Refused`], [`IslandError::Unavailable`].
    pub async fn begin(
        &self,
        node: &Node<RT>,
        asker: PrincipalId,
        epoch: u64,
        isolated: Submission,
    ) -> Result<u64, IslandError> {
        let (islands, node) = (self.clone(), node.clone());
        // Goes on if the caller leaves: half an island would be worse.
        let begun =
            RT::spawn(async move { islands.begin_now(&node, &asker, epoch, isolated).await });
        begun.await.unwrap_or_else(|_| Err(unavailable("this node is ending")))
    }

    async fn begin_now(
        &self,
        node: &Node<RT>,
        asker: &PrincipalId,
        epoch: u64,
        isolated: Submission,
    ) -> Result<u64, IslandError> {
        let _turn = self.shared.turn.lock().await;
        if node.shutdown().has_come() {
            return Err(unavailable("this node is ending"));
        }
        let last = self.kept().last().cloned();
        if let Some(serves) = last.as_ref().filter(|last| last.over().is_none()) {
            if serves.is_passed_over(node) {
                self.shared.due.notify_one();
                return Err(unavailable("an island that is out of date ends first"));
            }
            return Ok(serves.epoch);
        }
        // What is known may be a second old, or nobody has asked yet.
        if self.shared.majority.heard().is_none() {
            self.shared.majority.ask(node).await;
        }
        self.look_around(node).await;
        if let Some(why) = self.refuses(node, asker, isolated.request.is_some()) {
            return Err(IslandError::Refused(why));
        }
        let before = last.filter(|last| last.is_needed(node));
        let base = before.map_or_else(|| node.state().clone(), |last| last.node.state().clone());
        let stamp = node.time_alone();
        let prepared =
            RT::spawn_blocking(move || NewIsland::prepare(&base, epoch, stamp, isolated));
        let prepared = prepared.await.map_err(|error| unavailable(&error.to_string()))?;
        let new = prepared.map_err(IslandError::Refused)?;
        let began = RT::Instant::now();
        let opened = async {
            self.shared.land.clone().make(new).await?;
            let opened = self.open(node, epoch).await;
            if opened.is_err() {
                // Nobody has been there, and the next attempt makes another one.
                self.delete(epoch).await;
            }
            opened
        };
        let kept = opened.await.map_err(|error| {
            tracing::error!(%error, "no island could begin");
            unavailable(&format!("no island could begin: {error}"))
        })?;
        let took_ms = RT::Instant::now().saturating_duration_since(began).as_millis() as u64;
        tracing::warn!(
            epoch = format!("{epoch:016x}"),
            took_ms,
            "this city is cut off from the majority, and serves its own callers from now on"
        );
        self.kept().push(kept);
        Ok(epoch)
    }

    // -- The end ------------------------------------------------------------------------------------

    /// Ends an island. One that is over stays so. `end`: the command, by this node or by a person. Only a person ends an island
    /// without a majority.
    ///
    /// # Errors
    ///
    /// [`IslandError`].
    pub async fn end(
        &self,
        node: &Node<RT>,
        epoch: u64,
        end: Submission,
    ) -> Result<(), IslandError> {
        let (islands, node) = (self.clone(), node.clone());
        // Goes on if the caller leaves.
        let ended = RT::spawn(async move { islands.end_now(&node, epoch, end).await });
        ended.await.unwrap_or_else(|_| Err(unavailable("this node is ending")))
    }

    async fn end_now(
        &self,
        node: &Node<RT>,
        epoch: u64,
        end: Submission,
    ) -> Result<(), IslandError> {
        let _turn = self.shared.turn.lock().await;
        let Some(kept) = self.find(epoch) else { return Err(IslandError::Unknown) };
        if kept.over().is_none() {
            // The city was back since if it has done without this one, and the line may be cut again.
            if end.request.is_none() && !kept.is_passed_over(node) {
                self.check_return(node).await?;
            }
            match kept.node.call(&end).await {
                Answer::Committed { .. } => {}
                Answer::Refused { message, .. } => return Err(IslandError::Refused(message)),
                Answer::Unavailable { message, .. } | Answer::Unknown { message } => {
                    return Err(IslandError::Unavailable(message));
                }
            }
            let epoch = format!("{epoch:016x}");
            tracing::warn!(epoch, "this city serves nobody by itself any more");
        }
        // Also if the end has got no answer before.
        self.shared.due.notify_one();
        self.stop(&kept).await;
        Ok(())
    }

    /// Ends an island that no gateway ends, although it is time: there may be none any more, or none has ever come to it.
    async fn end_left(&self, node: &Node<RT>, kept: &Kept<RT>) {
        let is_left = {
            let (view, site) = (node.state().view(), site_of(node));
            let site = site.as_ref().and_then(|site| view.centre().site(site));
            site.is_some_and(|site| is_left(site, self.shared.majority.lasts()))
        };
        if (is_left || kept.is_passed_over(node))
            && kept.over().is_none()
            && let Some(end) = end_by(&kept.node)
            && let Err(error) = self.end(node, kept.epoch, end).await
        {
            tracing::warn!(%error, "this city should not serve itself any more, and still does");
        }
    }

    /// Checks that the city is in service again, as the majority sees it.
    async fn check_return(&self, node: &Node<RT>) -> Result<(), IslandError> {
        let refused = |why: &str| Err(IslandError::Refused(why.to_owned()));
        let Some(site) = site_of(node) else { return refused("this node is in no city yet") };
        let is_active = match RT::timeout(MAJORITY_WITHIN, node.catch_up()).await {
            Ok(Ok(view)) => view.centre().site(&site).is_some_and(is_back),
            _ => return refused("this node hears no majority: the island goes on"),
        };
        match is_active {
            true => Ok(()),
            false => refused("the city is not in service yet: the island goes on"),
        }
    }

    /// Waits until the cluster has all of an island, as far as this node knows.
    ///
    /// # Errors
    ///
    /// [`IslandError::Unavailable`]: not yet.
    pub async fn given_back(&self, node: &Node<RT>, epoch: u64) -> Result<(), IslandError> {
        let given_back = async {
            loop {
                let mut applied = pin!(node.state().next_applied());
                applied.as_mut().enable();
                if is_whole(node, epoch) {
                    return;
                }
                applied.await;
            }
        };
        let in_time = RT::timeout(GIVEN_BACK_WITHIN, given_back).await;
        in_time.map_err(|_| unavailable("the cluster does not have all of the island yet"))
    }

    /// Stops the node of an island. Its state and its records can still be read.
    async fn stop(&self, kept: &Kept<RT>) {
        let stopping = kept.stopped.get_or_init(|| async {
            kept.is_stopping.store(true, Ordering::Release);
            self.shared.door.close(kept.epoch);
            kept.node.stop().await;
        });
        stopping.await;
    }
}

fn unavailable(why: &str) -> IslandError {
    IslandError::Unavailable(why.to_owned())
}

/// The command by which a node ends its island. None: it is in no city.
fn end_by<RT: AsyncRuntime>(node: &Node<RT>) -> Option<Submission> {
    let end = ClusterCommand::EndIsland { site: site_of(node)? };
    Some(Submission::new(node_principal(acd::ids::NodeId(node.number())), end.into()))
}

/// The site of a node.
fn site_of<RT: AsyncRuntime>(node: &Node<RT>) -> Option<SiteId> {
    SiteId::new(&node.directory().own().site).ok()
}
