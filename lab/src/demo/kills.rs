//! Kills and restarts sites, on a schedule or from console keys. Partitions are handled in `cuts`.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::ids::SiteId;
use admin_tui::console::{DemoFault, Story};
use client::Client;
use language::tr;
use proto::api::v1 as api;
use tokio::sync::{mpsc, watch};
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, sleep_until, timeout};

use super::args::Target;
use super::board::Board;
use super::failover::Deed;
use super::floor::{ClientIdentities, NodeAddress};
use super::plan::CITIES;
use super::reach::CutOff;
use super::shared_state::{Phase, SharedState, reached};
use super::story::{Callers, Facts};
use crate::local::{LocalCluster, LocalError};

/// Timeouts for finding the leader and listing callers before a scheduled kill. A key-triggered
/// kill uses the client's timeout.
pub(super) const LEADER_WITHIN: Duration = Duration::from_secs(10);
const LIST_CALLERS_TIMEOUT: Duration = Duration::from_secs(10);
/// Update interval of a loss narration.
const NARRATION_INTERVAL: Duration = Duration::from_millis(500);
/// Delay before restarting a site killed by a key press.
pub(super) const RESTART_DELAY: Duration = Duration::from_secs(20);
/// Maximum extra delay if no call has been routed without the site yet.
const EXTRA_RESTART_DELAY_MAX: Duration = Duration::from_secs(60);
pub(super) const LOOK_EVERY: Duration = Duration::from_millis(50);

/// The cluster's processes, and which of them were killed deliberately.
#[derive(Clone)]
pub(super) struct NodeProcesses {
    cluster: Arc<Mutex<LocalCluster>>,
    down: Arc<Mutex<BTreeSet<u64>>>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    // Ignore poisoning: a process either exists or does not.
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl NodeProcesses {
    pub fn new(cluster: LocalCluster) -> Self {
        Self { cluster: Arc::new(Mutex::new(cluster)), down: Arc::default() }
    }

    /// Locks the cluster's processes. The lock is held only briefly, except at shutdown.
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

    fn are_all_running(&self) -> bool {
        self.running().len() == self.cluster().nodes().count()
    }

    /// Returns the number of running nodes per site.
    pub fn running_by_site(&self) -> [usize; 3] {
        let running = self.running();
        CITIES.map(|city| self.nodes_at(city).iter().filter(|node| running.contains(node)).count())
    }

    /// Fails if a node exited without being killed.
    pub fn check_no_crash(&self) -> Result<(), LocalError> {
        match self.crashed_node() {
            Some(node) => Err(self.cluster().stuck(node, tr!("demo-node-exited"))),
            None => Ok(()),
        }
    }

    fn crashed_node(&self) -> Option<u64> {
        // Lock first, so that a node that is just starting does not count as crashed.
        let down = lock(&self.down);
        let mut cluster = self.cluster();
        cluster.nodes().find(|node| {
            !cluster.is_running(*node)
                && !down.contains(node)
                && !cluster.was_stopped_externally(*node)
        })
    }

    /// Marks nodes stopped externally since the last call as down, and returns them with their
    /// sites.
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
        // Mark first, so that the nodes do not count as crashed.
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

/// Kills and restarts sites, narrating each loss.
#[derive(Clone)]
pub(super) struct Killer {
    pub machines: NodeProcesses,
    pub client: Client,
    pub board: watch::Receiver<Arc<Board>>,
    pub shared: Arc<SharedState>,
    pub phase: watch::Receiver<Phase>,
    /// The narration shown in the console.
    pub story: watch::Sender<Option<Story>>,
    pub badges: Arc<ClientIdentities>,
    pub addresses: Vec<NodeAddress>,
    /// The currently partitioned site.
    pub cut_off: watch::Sender<Option<CutOff>>,
}

/// Publishes a narration update to the console, unless a later loss is already being narrated.
pub(super) fn publish_narration(story: &watch::Sender<Option<Story>>, now: Story) {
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
    /// Runs the schedule until the demo closes.
    pub async fn kill_on_schedule(
        mut self,
        deeds: Vec<(Duration, Deed, Target)>,
    ) -> Result<(), LocalError> {
        let began = Instant::now();
        // The site of the most recently killed leader.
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
                        None => self.report_no_leader(),
                    }
                }
            }
        }
        // Each narration ends when its site is back or the demo closes.
        while stories.join_next().await.is_some() {}
        Ok(())
    }

    /// On each key press, kills or partitions the leader's site and then restores it.
    pub async fn inject_on_key(
        mut self,
        mut keys: mpsc::UnboundedReceiver<DemoFault>,
    ) -> Result<(), LocalError> {
        loop {
            let pressed = tokio::select! {
                key = keys.recv() => key,
                () = reached(&mut self.phase, Phase::Closing) => None,
            };
            match pressed {
                None => return Ok(()),
                Some(DemoFault::Killed) => self.kill_leader().await?,
                Some(DemoFault::CutOff) => self.cut(&Target::Leader).await,
            }
            // Discard keys pressed meanwhile.
            while keys.try_recv().is_ok() {}
        }
    }

    /// Kills and later restarts the leader's site, provided all nodes are running.
    async fn kill_leader(&self) -> Result<(), LocalError> {
        while *self.phase.borrow() < Phase::Closing && self.machines.are_all_running() {
            // A busy machine may be leaderless for a while.
            let Some(loss) = self.kill(&Target::Leader, true).await else {
                sleep(LOOK_EVERY).await;
                continue;
            };
            let city = loss.city.clone();
            let ((), back) = tokio::join!(loss.tell(self.clone()), self.restart_after_delay(city));
            return back;
        }
        Ok(())
    }

    /// Restarts a site after a delay, once calls have been routed without it.
    async fn restart_after_delay(&self, city: String) -> Result<(), LocalError> {
        let mut phase = self.phase.clone();
        let due = async {
            sleep(RESTART_DELAY).await;
            let until = Instant::now() + EXTRA_RESTART_DELAY_MAX;
            while self.shared.failovers.routed_again(&city).is_none() && Instant::now() < until {
                sleep(LOOK_EVERY).await;
            }
        };
        tokio::select! {
            () = due => self.restore(city).await,
            () = reached(&mut phase, Phase::Closing) => Ok(()),
        }
    }

    /// Kills all nodes of a site. With `by_key`, does so only if the loss can be narrated. Returns
    /// `None` if nothing was killed.
    async fn kill(&self, target: &Target, by_key: bool) -> Option<SiteLoss> {
        let (machines, shared) = (&self.machines, &self.shared);
        let leader = self.leader_site(*target == Target::Leader);
        let leader = match by_key {
            true => leader.await,
            false => timeout(LEADER_WITHIN, leader).await.ok().flatten(),
        };
        let city = match target {
            Target::City(city) => city.clone(),
            Target::Leader => match &leader {
                Some(city) => city.clone(),
                None => {
                    self.report_no_leader();
                    return None;
                }
            },
        };
        if machines.nodes_at(&city).iter().all(|node| !machines.running().contains(node)) {
            shared.tell(tr!("demo-site-already-down", city));
            return None;
        }
        let look = Callers::look(&self.client);
        let callers = match by_key {
            true => Some(look.await.ok()?),
            // Without a quorum the callers cannot be listed, so there is no narration.
            false => timeout(LIST_CALLERS_TIMEOUT, look).await.ok().and_then(Result::ok),
        };
        if *self.phase.borrow() >= Phase::Closing {
            return None;
        }
        let had_leader = leader.as_ref() == Some(&city);
        if let Some(callers) = &callers {
            let Facts { waited, talked, .. } = callers.facts();
            shared.tell(tr!("demo-contact-counts", waited, talked));
        }
        shared.tell(if had_leader {
            tr!("demo-leader-site-killed", city)
        } else {
            tr!("demo-site-killed", city)
        });
        shared.failovers.killed(&city, had_leader);
        let (machines, name) = (machines.clone(), city.clone());
        // After a panic the nodes keep running, which is detected later.
        let _ = spawn_blocking(move || machines.kill(&name)).await;
        Some(SiteLoss { city, callers })
    }

    async fn restore(&self, city: String) -> Result<(), LocalError> {
        self.shared.tell(tr!("demo-site-restarting", city));
        self.shared.failovers.restored(&city);
        let machines = self.machines.clone();
        // After a panic the nodes stay down, which is detected later.
        spawn_blocking(move || machines.start(&city)).await.unwrap_or(Ok(()))
    }

    fn report_no_leader(&self) {
        let none = tr!("demo-kill-no-leader");
        self.shared.tell(none.to_owned());
    }

    /// Returns the number of the next narration.
    pub(super) fn next_narration_id(&self) -> u64 {
        self.story.borrow().as_ref().map_or(1, |story| story.number + 1)
    }

    /// Returns the leader's site. If `needed`, allows a busy cluster time to respond or hold an
    /// election.
    pub(super) async fn leader_site(&self, needed: bool) -> Option<String> {
        if !needed {
            let board = self.board.borrow();
            return board.site(board.leader()?.0);
        }
        // Bounded by the client's timeout.
        let ask = api::GetClusterRequest { linearizable: true };
        let api::GetClusterResponse { freshness, cluster } = self.client.ask(ask).await.ok()?;
        let leader = freshness?.leader?;
        let nodes = cluster?.nodes.into_iter();
        nodes.filter(|node| node.node == leader).map(|node| node.site).next()
    }
}

/// A killed site and the callers present just before, if they could be listed.
struct SiteLoss {
    city: String,
    callers: Option<Callers>,
}

impl SiteLoss {
    /// Narrates what happens to the callers until the site is back or the demo closes.
    async fn tell(self, killer: Killer) {
        let number = killer.next_narration_id();
        let Killer { machines, client, board, shared, story, mut phase, .. } = killer;
        let Self { city, callers: Some(mut callers) } = self else { return };
        let tell = |words: String, is_over| {
            publish_narration(&story, Story { number, site: city.clone(), words, is_over });
        };
        let Facts { waited, talked, .. } = callers.facts();
        tell(tr!("demo-site-lost", waited, talked, city), false);
        let follow = async {
            let (mut was_out, mut was_lost, mut is_routed) = (false, false, false);
            let mut told = String::new();
            let mut ticks = interval(NARRATION_INTERVAL);
            ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
            loop {
                ticks.tick().await;
                if !is_routed && let Some(after) = shared.failovers.routed_again(&city) {
                    is_routed = true;
                    let ms = after.as_millis();
                    shared.tell(tr!("demo-routing-resumed", ms));
                }
                let board = board.borrow().clone();
                let state = board.state(&city);
                let is_back = was_out && state == Some("active");
                was_out |= state.is_some_and(|state| state != "active");
                // The cluster may not have noticed a brief loss.
                let answers = |node: &u64| board.nodes.contains_key(node);
                was_out |= shared.failovers.is_restored(&city)
                    && machines.nodes_at(&city).iter().all(answers);
                was_lost |= state == Some("lost");
                // No update is possible until a new leader is elected.
                let Ok(facts) = callers.recheck_contacts(&client, &shared.ledger).await else {
                    continue;
                };
                let words = facts.words();
                tell(words.clone(), is_back);
                // Until the site is declared lost, phones may still be ringing there.
                if (was_lost || is_back) && told != words {
                    shared.tell(words.clone());
                    told = words;
                }
                if is_back {
                    return shared.tell(tr!("event-site-in-service", site = city));
                }
            }
        };
        tokio::select! {
            () = follow => {}
            () = reached(&mut phase, Phase::Closing) => {}
        }
    }
}
