//! Loses cities and brings them back: on schedule, and by keys of the console. Here they are killed; `cuts` has them cut off.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::ids::SiteId;
use admin_tui::console::{Mishap, Story};
use client::Client;
use language::tr;
use proto::api::v1 as api;
use tokio::sync::{mpsc, watch};
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, sleep_until, timeout};

use super::args::Target;
use super::board::Board;
use super::failover::Deed;
use super::floor::{Badges, NodeAddress};
use super::plan::CITIES;
use super::reach::CutOff;
use super::shared_state::{Phase, SharedState, reached};
use super::story::{Callers, Facts};
use crate::local::{LocalCluster, LocalError};

/// Time limits for a kill on schedule: to find the leader, and to hear who waits. A key waits as long as the client does.
pub(super) const LEADER_WITHIN: Duration = Duration::from_secs(10);
const CALLERS_WITHIN: Duration = Duration::from_secs(10);
/// Interval at which the story of a loss goes on.
const TELL_EVERY: Duration = Duration::from_millis(500);
/// Time after which a city that was killed by a key is started again.
pub(super) const BACK_AFTER: Duration = Duration::from_secs(20);
/// More time for that, if no call was routed without the city yet.
const BACK_LATER: Duration = Duration::from_secs(60);
pub(super) const LOOK_EVERY: Duration = Duration::from_millis(50);

/// The cluster's processes, and which of them were killed on purpose.
#[derive(Clone)]
pub(super) struct Machines {
    cluster: Arc<Mutex<LocalCluster>>,
    down: Arc<Mutex<BTreeSet<u64>>>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    // Safe after a panic: a process is there or not.
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Machines {
    pub fn new(cluster: LocalCluster) -> Self {
        Self { cluster: Arc::new(Mutex::new(cluster)), down: Arc::default() }
    }

    /// The processes. Locked only for moments, except at the end.
    pub fn cluster(&self) -> MutexGuard<'_, LocalCluster> {
        lock(&self.cluster)
    }

    fn nodes_at(&self, city: &str) -> Vec<u64> {
        SiteId::new(city).map_or(Vec::new(), |site| self.cluster().nodes_at(&site))
    }

    pub fn running(&self) -> Vec<u64> {
        let mut cluster = self.cluster();
        cluster.nodes().filter(|node| cluster.is_running(*node)).collect()
    }

    fn all_run(&self) -> bool {
        self.running().len() == self.cluster().nodes().count()
    }

    /// The number of running nodes in each city.
    pub fn running_by_city(&self) -> [usize; 3] {
        let running = self.running();
        CITIES.map(|city| self.nodes_at(city).iter().filter(|node| running.contains(node)).count())
    }

    /// Fails if a node has ended although nobody killed it.
    pub fn intact(&self) -> Result<(), LocalError> {
        match self.fallen() {
            Some(node) => Err(self.cluster().stuck(node, tr!("has ended by itself"))),
            None => Ok(()),
        }
    }

    fn fallen(&self) -> Option<u64> {
        // Locked first, so that a node that is just being started does not count as lost.
        let down = lock(&self.down);
        let mut cluster = self.cluster();
        cluster.nodes().find(|node| {
            !cluster.is_running(*node)
                && !down.contains(node)
                && !cluster.was_stopped_externally(*node)
        })
    }

    /// Marks the nodes that were stopped from outside the demo since the last call as down, and returns them with their sites.
    pub fn take_manual_kills(&self) -> Vec<(u64, String)> {
        let mut down = lock(&self.down);
        let nodes = CITIES
            .into_iter()
            .flat_map(|site| self.nodes_at(site).into_iter().map(move |node| (node, site)));
        let stopped = nodes
            .filter(|(node, _)| self.cluster().was_stopped_externally(*node) && down.insert(*node));
        stopped.map(|(node, site)| (node, site.to_owned())).collect()
    }

    fn kill(&self, city: &str) {
        let nodes = self.nodes_at(city);
        // Marked first, so that the nodes do not count as crashed.
        lock(&self.down).extend(&nodes);
        for node in nodes {
            self.cluster().kill(node);
        }
    }

    fn start(&self, city: &str) -> Result<(), LocalError> {
        self.nodes_at(city).into_iter().try_for_each(|node| self.start_node(node))
    }

    pub fn start_node(&self, node: u64) -> Result<(), LocalError> {
        self.cluster().start(node)?;
        lock(&self.down).remove(&node);
        Ok(())
    }
}

/// Kills cities and starts them again, and has the story of each loss told.
#[derive(Clone)]
pub(super) struct Killer {
    pub machines: Machines,
    pub client: Client,
    pub board: watch::Receiver<Arc<Board>>,
    pub shared: Arc<SharedState>,
    pub phase: watch::Receiver<Phase>,
    /// The story, for the console.
    pub story: watch::Sender<Option<Story>>,
    pub badges: Arc<Badges>,
    pub addresses: Vec<NodeAddress>,
    /// The city that is cut off.
    pub cut_off: watch::Sender<Option<CutOff>>,
}

/// Has the console tell how a loss goes on. Of two losses, it tells the later one.
pub(super) fn tell_console(story: &watch::Sender<Option<Story>>, now: Story) {
    story.send_if_modified(|before| {
        let is_later = before.as_ref().is_some_and(|before| before.number > now.number);
        let now = Some(now);
        let is_new = !is_later && *before != now;
        if is_new {
            *before = now;
        }
        is_new
    });
}

impl Killer {
    /// Carries out the schedule until the demonstration closes.
    pub async fn kill_on_schedule(
        mut self,
        deeds: Vec<(Duration, Deed, Target)>,
    ) -> Result<(), LocalError> {
        let began = Instant::now();
        // The city of the last leader that was killed.
        let mut last_leader = None;
        let mut stories = JoinSet::new();
        for (at, deed, target) in deeds {
            let due = tokio::select! {
                () = sleep_until(began + at) => true,
                () = reached(&mut self.phase, Phase::Closing) => false,
            };
            if !due {
                break;
            }
            match deed {
                Deed::Kill => {
                    let Some(loss) = self.kill(&target, false).await else { continue };
                    if target == Target::Leader {
                        last_leader = Some(loss.city.clone());
                    }
                    stories.spawn(loss.tell(self.clone()));
                }
                Deed::CutOff => {
                    let killer = self.clone();
                    stories.spawn(async move { killer.cut(&target).await });
                }
                Deed::Restore => {
                    let city = match target {
                        Target::City(city) => Some(city),
                        Target::Leader => last_leader.take(),
                    };
                    match city {
                        Some(city) => self.restore(city).await?,
                        None => self.has_no_leader(),
                    }
                }
            }
        }
        // Each story ends when its city is back, or when the demonstration closes.
        while stories.join_next().await.is_some() {}
        Ok(())
    }

    /// Loses the leader's city each time that somebody presses a key for it, and brings it back.
    pub async fn lose_by_key(
        mut self,
        mut keys: mpsc::UnboundedReceiver<Mishap>,
    ) -> Result<(), LocalError> {
        loop {
            let pressed = tokio::select! {
                key = keys.recv() => key,
                () = reached(&mut self.phase, Phase::Closing) => None,
            };
            match pressed {
                None => return Ok(()),
                Some(Mishap::Killed) => self.kill_leader().await?,
                Some(Mishap::CutOff) => self.cut(&Target::Leader).await,
            }
            // Those that were pressed meanwhile.
            while keys.try_recv().is_ok() {}
        }
    }

    /// Kills the leader's city while all nodes run, and starts it again.
    async fn kill_leader(&self) -> Result<(), LocalError> {
        while *self.phase.borrow() < Phase::Closing && self.machines.all_run() {
            // A busy machine may have no leader for a while.
            let Some(loss) = self.kill(&Target::Leader, true).await else {
                sleep(LOOK_EVERY).await;
                continue;
            };
            let city = loss.city.clone();
            let ((), back) = tokio::join!(loss.tell(self.clone()), self.bring_back(city));
            return back;
        }
        Ok(())
    }

    /// Starts a city again after a while, once calls are routed without it.
    async fn bring_back(&self, city: String) -> Result<(), LocalError> {
        let mut phase = self.phase.clone();
        let due = async {
            sleep(BACK_AFTER).await;
            let until = Instant::now() + BACK_LATER;
            while self.shared.failovers.routed_again(&city).is_none() && Instant::now() < until {
                sleep(LOOK_EVERY).await;
            }
        };
        tokio::select! {
            () = due => self.restore(city).await,
            () = reached(&mut phase, Phase::Closing) => Ok(()),
        }
    }

    /// Kills all nodes of a city. `by_key`: only if its story can be told. None: nothing was killed.
    async fn kill(&self, target: &Target, by_key: bool) -> Option<Loss> {
        let (machines, shared) = (&self.machines, &self.shared);
        let leader = self.leader_city(*target == Target::Leader);
        let leader = match by_key {
            true => leader.await,
            false => timeout(LEADER_WITHIN, leader).await.ok().flatten(),
        };
        let city = match target {
            Target::City(city) => city.clone(),
            Target::Leader => match &leader {
                Some(city) => city.clone(),
                None => {
                    self.has_no_leader();
                    return None;
                }
            },
        };
        if machines.nodes_at(&city).iter().all(|node| !machines.running().contains(node)) {
            shared.tell(tr!("{city} is down already", city));
            return None;
        }
        let look = Callers::look(&self.client);
        let callers = match by_key {
            true => Some(look.await.ok()?),
            // Without a majority nobody can say who waits, and there is no story.
            false => timeout(CALLERS_WITHIN, look).await.ok().and_then(Result::ok),
        };
        if *self.phase.borrow() >= Phase::Closing {
            return None;
        }
        let had_leader = leader.as_ref() == Some(&city);
        if let Some(callers) = &callers {
            let Facts { waited, talked, .. } = callers.facts();
            shared.tell(tr!("{waited} wait, {talked} talk", waited, talked));
        }
        shared.tell(if had_leader {
            tr!("{city}, the leader's city, is killed: kill -9 to all of its nodes", city)
        } else {
            tr!("{city} is killed: kill -9 to all of its nodes", city)
        });
        shared.failovers.killed(&city, had_leader);
        let (machines, name) = (machines.clone(), city.clone());
        // After a panic the nodes would still be running, which shows later.
        let _ = spawn_blocking(move || machines.kill(&name)).await;
        Some(Loss { city, callers })
    }

    async fn restore(&self, city: String) -> Result<(), LocalError> {
        self.shared.tell(tr!("the nodes of {city} are started again", city));
        self.shared.failovers.restored(&city);
        let machines = self.machines.clone();
        // After a panic the nodes would not run, which shows later.
        spawn_blocking(move || machines.start(&city)).await.unwrap_or(Ok(()))
    }

    fn has_no_leader(&self) {
        let none = tr!("there is no leader whose city could be killed or restored");
        self.shared.tell(none.to_owned());
    }

    /// The number of the next story.
    pub(super) fn next_story(&self) -> u64 {
        self.story.borrow().as_ref().map_or(1, |story| story.number + 1)
    }

    /// The leader's city. If it is `needed`, a busy machine has its time to answer, or to elect one.
    pub(super) async fn leader_city(&self, needed: bool) -> Option<String> {
        if !needed {
            let board = self.board.borrow();
            return board.site(board.leader()?.0);
        }
        // Within the time limit of the client.
        let ask = api::GetClusterRequest { linearizable: true };
        let api::GetClusterResponse { freshness, cluster } = self.client.ask(ask).await.ok()?;
        let leader = freshness?.leader?;
        let nodes = cluster?.nodes.into_iter();
        nodes.filter(|node| node.node == leader).map(|node| node.site).next()
    }
}

/// A city that was killed, and who waited and talked just before. None: nobody could say so.
struct Loss {
    city: String,
    callers: Option<Callers>,
}

impl Loss {
    /// Tells what becomes of the callers, until the city is back or the demonstration closes.
    async fn tell(self, killer: Killer) {
        let number = killer.next_story();
        let Killer { machines, client, board, shared, story, mut phase, .. } = killer;
        let Self { city, callers: Some(mut callers) } = self else { return };
        let tell = |words: String, is_over| {
            tell_console(&story, Story { number, site: city.clone(), words, is_over });
        };
        let Facts { waited, talked, .. } = callers.facts();
        tell(tr!("{waited} wait, {talked} talk: {city} is lost", waited, talked, city), false);
        let follow = async {
            let (mut was_out, mut was_lost, mut is_routed) = (false, false, false);
            let mut told = String::new();
            let mut ticks = interval(TELL_EVERY);
            ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
            loop {
                ticks.tick().await;
                if !is_routed && let Some(after) = shared.failovers.routed_again(&city) {
                    is_routed = true;
                    let ms = after.as_millis();
                    shared.tell(tr!("contacts were routed again after {ms} ms", ms));
                }
                let board = board.borrow().clone();
                let state = board.state(&city);
                let is_back = was_out && state == Some("active");
                was_out |= state.is_some_and(|state| state != "active");
                // After a short loss the cluster may not have noticed it.
                let answers = |node: &u64| board.nodes.contains_key(node);
                was_out |= shared.failovers.is_restored(&city)
                    && machines.nodes_at(&city).iter().all(answers);
                was_lost |= state == Some("lost");
                // Until a new leader is there, nobody can say more.
                let Ok(facts) = callers.look_again(&client, &shared.ledger).await else { continue };
                let words = facts.words();
                tell(words.clone(), is_back);
                // Before that, phones may still ring in the city.
                if (was_lost || is_back) && told != words {
                    shared.tell(words.clone());
                    told = words;
                }
                if is_back {
                    return shared.tell(tr!("{site} is in service", site = city));
                }
            }
        };
        tokio::select! {
            () = follow => {}
            () = reached(&mut phase, Phase::Closing) => {}
        }
    }
}
