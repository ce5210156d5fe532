//! Partitions a site so that it runs in island mode for a while, then merges it back.
//!
//! A cluster drill creates the partition: all processes keep running, but the site's nodes are
//! isolated and its clients reach only them. Entering and leaving island mode is decided with the
//! same logic as in a site's gateway.

use std::slice;
use std::time::Duration;

use acd::command::DrillCommand;
use acd::drill::{DrillPlan, Scenario, StopRule};
use acd::ids::{DrillId, SiteId};
use acd::reply::Reply;
use acd::text::Label;
use acd::time::Millis;
use admin_tui::console::Story;
use client::islands::{Decision, Looks, Side, decide};
use client::{Client, ClientError, Identity};
use language::{received, tr};
use proto::api::v1 as api;
use proto::api::v1::island_status::State;
use proto::stored::v1 as stored;
use tokio::time::{Instant, MissedTickBehavior, interval, timeout};

use super::args::Target;
use super::floor::{FloorError, RPC_TIMEOUT};
use super::kills::{Killer, LEADER_WITHIN, publish_narration};
use super::plan;
use super::reach::CutOff;
use super::shared_state::Phase;
use crate::decimal::decimal;

/// Duration of the partition.
const PARTITION_DURATION: Millis = Millis::seconds(40);
/// Polling interval and timeout for the site's nodes.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// A node that has reached a leader this recently is not partitioned.
const LEADER_CONTACT_MS_MAX: u64 = 3_000;
/// The reason recorded in the audit log.
const REASON: Option<&str> = Some("demonstration");

/// The report of a site partition.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Alone {
    pub site: String,
    /// Start of the partition, relative to the start of the run.
    pub cut_off_at: Duration,
    /// Time until island mode began. `None` if it never did.
    pub served_after: Option<Duration>,
    /// Contacts that had closed by the merge.
    pub closed: u32,
    /// Contacts still live at the merge.
    pub live: u32,
}

/// The state of an ongoing partition.
struct PartitionState<'a> {
    badge: &'a Identity,
    /// A client for the site's own nodes.
    client: Client,
    began: Instant,
    side: Side,
    alone: Alone,
    /// The number of the partition's narration.
    story: u64,
}

impl Killer {
    /// Partitions a site if the cluster allows it. Returns once the site is back and its island has
    /// been merged.
    pub async fn cut(&self, target: &Target) {
        let city = match target {
            Target::City(city) => Some(city.clone()),
            Target::Leader => timeout(LEADER_WITHIN, self.leader_site(true)).await.ok().flatten(),
        };
        let Some(city) = city else {
            return self.shared.tell(tr!("demo-partition-no-leader").into());
        };
        let number = self.next_narration_id();
        if let Err(error) = self.isolate(&city, number).await {
            let why = error.to_string();
            self.say(number, &city, tr!("demo-partition-failed", city, why), true);
        }
    }

    /// Reports the site's progress, both to the console and in headless output.
    fn say(&self, number: u64, city: &str, words: String, is_over: bool) {
        self.shared.tell(words.clone());
        publish_narration(&self.story, Story { number, site: city.to_owned(), words, is_over });
    }

    async fn isolate(&self, city: &str, number: u64) -> Result<(), FloorError> {
        self.set_island_mode(city, true).await?;
        // Publish this first, or the site's clients would fail over to another site when the drill
        // begins.
        self.cut_off.send_replace(Some(CutOff { city: city.to_owned(), island: None }));
        // From here on, shutdown waits for the partition to end.
        let is_late = *self.phase.borrow() >= Phase::Healing;
        let done = if is_late { Ok(()) } else { self.run_partition(city, number).await };
        self.cut_off.send_replace(None);
        self.set_island_mode(city, false).await?;
        done
    }

    /// Enables or disables island mode for a site.
    async fn set_island_mode(&self, city: &str, serves: bool) -> Result<(), FloorError> {
        let commands = plan::island_mode_commands(city, serves);
        for command in commands.map_err(|error| FloorError::Centre(error.to_string()))? {
            let done = self.client.administer(&command, REASON).await;
            let what = tr!("demo-configure-failed");
            done.map_err(|error| FloorError::Client { what, error })?;
        }
        Ok(())
    }

    async fn run_partition(&self, city: &str, number: u64) -> Result<(), FloorError> {
        let Some(badge) = self.badges.edge(city) else { return Ok(()) };
        let near = self.addresses.iter().filter(|node| node.site == city);
        let near: Vec<_> = near.map(|node| node.endpoint.clone()).collect();
        let not_reached =
            |error| FloorError::Client { what: tr!("demo-cluster-unreachable"), error };
        let client = Client::new(badge, &near, RPC_TIMEOUT).map_err(not_reached)?;
        let drill = self.begin_drill(city).await?;
        let began = Instant::now();
        let cut_off_at = self.shared.failovers.since_start(began);
        self.say(number, city, tr!("demo-site-partitioned", city), false);
        let alone = Alone { site: city.to_owned(), cut_off_at, ..Alone::default() };
        let mut absence =
            PartitionState { badge, client, began, side: Side::Cluster, alone, story: number };
        self.follow_partition(&mut absence, drill).await.map_err(not_reached)?;
        if let Side::Island { epoch, .. } = absence.side
            && let Some(back) = given_back(&absence.client, epoch).await
        {
            (absence.alone.closed, absence.alone.live) = (back.closed, back.live);
        }
        let Alone { served_after, closed, live, .. } = absence.alone;
        let words = match served_after {
            Some(_) => tr!("demo-site-merged", city, closed, live),
            None => tr!("event-site-in-service", site = city),
        };
        self.say(number, city, words, true);
        self.shared.was_alone(absence.alone);
        Ok(())
    }

    async fn begin_drill(&self, city: &str) -> Result<Option<DrillId>, FloorError> {
        let site = SiteId::new(city).map_err(|why| FloorError::Centre(why.to_string()))?;
        let plan = DrillPlan {
            scenario: Scenario::SiteLoss { site },
            duration: PARTITION_DURATION,
            objective: None,
            stop: StopRule::default(),
            overload: true,
        };
        let command = DrillCommand::Isolate { plan, expected: None }.into();
        let begun = self.client.administer(&command, REASON).await;
        let what = tr!("demo-drill-failed");
        match begun.map_err(|error| FloorError::Client { what, error })?.reply {
            Reply::DrillStarted { drill, .. } => Ok(Some(drill)),
            _ => Ok(None),
        }
    }

    /// Aborts a drill. Errors are ignored, because the drill also ends by itself.
    async fn abort_drill(&self, drill: Option<DrillId>) {
        if let (Some(drill), Ok(why)) = (drill, Label::new("the demo is ending")) {
            let command = DrillCommand::Abort { drill, why }.into();
            drop(self.client.administer(&command, REASON).await);
        }
    }

    /// Moves the site's clients to its island and back.
    async fn follow_partition(
        &self,
        absence: &mut PartitionState<'_>,
        drill: Option<DrillId>,
    ) -> Result<(), ClientError> {
        let mut looks = Looks::new(absence.badge.principal.as_str(), &absence.alone.site, true);
        let mut until = absence.began + Duration::from_millis(PARTITION_DURATION.0);
        let mut ticks = interval(POLL_INTERVAL);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            ticks.tick().await;
            let phase = *self.phase.borrow();
            if phase >= Phase::Healing && Instant::now() < until {
                until = Instant::now();
                self.abort_drill(drill).await;
            }
            if phase >= Phase::Closing {
                return Ok(());
            }
            let answers = absence.client.islands(POLL_INTERVAL).await;
            let is_back =
                Instant::now() >= until && answers.iter().any(|(_, says)| has_rejoined(says));
            let now_ms = absence.began.elapsed().as_millis() as u64;
            let seen = looks.take(now_ms, answers, None);
            match decide(&seen, &absence.side) {
                Decision::Stay if absence.side == Side::Cluster && is_back => return Ok(()),
                Decision::Stay => {}
                Decision::Leave => return Ok(()),
                Decision::Go(epoch, address) => self.switch_to_island(absence, epoch, address)?,
                Decision::Begin(address) => {
                    match absence.client.begin_island(&address, None).await {
                        Ok(begun) => {
                            let epoch = begun.island.unwrap_or_default().epoch;
                            self.switch_to_island(absence, epoch, address)?;
                        }
                        Err(error) => self.record_transient_error(&error),
                    }
                }
                Decision::End(epoch, address) => {
                    match absence.client.end_island(&address, epoch, None).await {
                        Ok(ended) if ended.state() == State::GivenBack => return Ok(()),
                        Ok(_) => {}
                        Err(error) => self.record_transient_error(&error),
                    }
                }
            }
        }
    }

    fn record_transient_error(&self, error: &ClientError) {
        self.shared.trouble(received(&error.to_string()).into_owned());
    }

    /// Switches the site's clients to its island.
    fn switch_to_island(
        &self,
        absence: &mut PartitionState<'_>,
        epoch: u64,
        address: String,
    ) -> Result<(), ClientError> {
        let site = absence.alone.site.clone();
        let identity = absence.badge.on_island(epoch);
        let island = Client::new(&identity, slice::from_ref(&address), RPC_TIMEOUT)?;
        let island = island.nodes().map(|(address, channel)| client::Endpoint {
            site: site.clone(),
            address: address.to_owned(),
            channel: channel.clone(),
        });
        let island = Some(island.collect());
        self.cut_off.send_replace(Some(CutOff { city: site.clone(), island }));
        let after = *absence.alone.served_after.get_or_insert(absence.began.elapsed());
        let time = decimal(format!("{:.1}", after.as_secs_f64()));
        let words = tr!("demo-island-started", city = site, time);
        self.say(absence.story, &site, words, false);
        absence.side = Side::Island { epoch, site, address };
        Ok(())
    }
}

/// Returns whether a node has rejoined the cluster.
fn has_rejoined(says: &api::GetIslandResponse) -> bool {
    says.in_service && says.heard_ms.is_some_and(|ago| ago <= LEADER_CONTACT_MS_MAX)
}

/// Returns the record of a fully merged island, if any node reports one.
async fn given_back(client: &Client, epoch: u64) -> Option<stored::GivenBack> {
    let answers = client.islands(POLL_INTERVAL).await.into_iter();
    let mut all = answers.flat_map(|(_, says)| says.given_back);
    all.find(|back| back.whole && back.island.as_ref().is_some_and(|island| island.epoch == epoch))
}
