//! Alarms: the leader raises an alarm while a condition needs operator attention and clears it
//! afterwards.
//!
//! ```text
//! state, peers ─▶ Facts ─▶ wanted alarms ─┬─ same as in the previous check? ─▶ raise or clear
//!                                         └─ and different from the active alarms?
//! ```
//!
//! Commands derive only from the facts and the active alarms, so a new leader continues where the
//! old one stopped and nothing is written while nothing changes. Alarm texts contain no changing
//! numbers.
//!
//! Each second, the task inspects every site, node and queue, and scans all contacts and agents on
//! a blocking thread.

mod addresses;
mod continuity;
mod credentials;
mod due;
mod recent;
mod rules;
mod went_back;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use acd::alarm::Alarm;
use acd::elevation::RULES_OF_DUTY;
use acd::event::SiteState;
use acd::ids::{PrincipalId, SiteId};
use openraft_rt::{AsyncRuntime, Instant as _};

use self::continuity::{Visibility, is_handled, keep_unproven};
use self::due::due;
use self::recent::{Recent, ServiceCounts};
use self::rules::{
    BEHIND_ALARM, CALENDAR_EXPIRY_WARNING, ConnectorFacts, Facts, NodeFacts, QueueFacts, SiteFacts,
    WebhookFacts, wanted,
};
use super::duties::LeaderTasks;
use crate::peers::CLOCK_ERROR_MAX_MS;
use crate::raft::NodeId;
use crate::submit::Answer;

const LOOK_EVERY: Duration = Duration::from_secs(1);

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Raises and clears alarms.
    pub(super) async fn run_alarms(self: Arc<Self>) {
        let mut before = None;
        // When this leader first saw each member, and each disconnected connector.
        let (mut known, mut gone) = (BTreeMap::new(), BTreeMap::new());
        let (mut recent, mut misplaced) = (Recent::default(), BTreeMap::new());
        let mut answering = BTreeMap::new();
        loop {
            RT::sleep(LOOK_EVERY).await;
            if !self.is_unfenced() || !self.is_established_leader() {
                (before, known, gone, recent, misplaced, answering) = Default::default();
                continue;
            }
            let looked = self.look_around(&mut known, &mut gone, &mut recent).await;
            let Some((facts, standing)) = looked else {
                before = None;
                continue;
            };
            let mut now = wanted(&facts);
            now.extend(went_back::wanted(&facts.nodes, &self.copies()));
            now.extend(self.misplaced(&mut misplaced, &standing));
            now.extend(self.credential_alarms(&standing));
            let visibility = self.visibility(&mut answering, &facts, &standing).await;
            keep_unproven(&mut now, &standing, &facts, &visibility);
            if let Some(before) = &before {
                for command in due(before, &now, &standing) {
                    let answer = self.write(command.clone()).await;
                    if !matches!(answer, Answer::Committed { .. }) {
                        // The next check retries the command.
                        tracing::warn!(?command, ?answer, "failed to commit an alarm update");
                        break;
                    }
                    tracing::info!(?command, "alarm updated");
                }
            }
            before = Some(now);
        }
    }

    /// Collects the facts and the active alarms. Returns `None` if alarms are disabled, as in a
    /// replay cluster, which has no on-call staff.
    async fn look_around(
        &self,
        known: &mut BTreeMap<NodeId, RT::Instant>,
        gone: &mut BTreeMap<PrincipalId, RT::Instant>,
        recent: &mut Recent,
    ) -> Option<(Facts, Vec<Alarm>)> {
        let (sites, island, connectors, standing, days_end, outdated, webhooks, board) = {
            let view = self.state.view();
            let centre = view.centre();
            if centre.version() < RULES_OF_DUTY || centre.is_replay() {
                return None;
            }
            let site = |site: &acd::site::Site| SiteFacts {
                id: site.id().clone(),
                state: site.state,
                silent: site.silent,
                drain_expired: site.drain.is_some_and(|drain| drain.expired),
                off_as_planned: site.is_off_as_planned(),
                may_be_island: site.state == SiteState::Lost && site.may_be_island(centre.now()),
            };
            // Use the current clock, since waits keep growing between entries.
            let now = self.clock.reading().max(centre.now());
            let standing = centre.alarms().into_iter().map(|alarm| Alarm {
                shelved_until: alarm.shelved_until.filter(|_| alarm.is_shelved(now)),
                ..alarm.clone()
            });
            let standing: Vec<_> = standing.collect();
            let connectors = centre.gone_connectors().map(|(id, site)| (id.clone(), site.clone()));
            let connectors = connectors.collect();
            let by = now.plus(CALENDAR_EXPIRY_WARNING);
            let days_end = centre.settings().days_end().is_some_and(|end| end <= by);
            let outdated = centre.timetables().filter(|timetable| timetable.outdated);
            let outdated = outdated.map(|timetable| timetable.of.clone()).collect();
            let webhooks =
                centre.webhooks().map(|webhook| WebhookFacts::of(webhook, now)).collect();
            let sites = centre.tables().sites().map(site).collect();
            let island = centre.island().map(|own| own.island.site.clone());
            let board = centre.board().at(now);
            (sites, island, connectors, standing, days_end, outdated, webhooks, board)
        };
        let now = board.now();
        let looked = RT::spawn_blocking(move || {
            let queues = board.queues_lately().into_iter().map(|lately| QueueFacts {
                id: lately.queue.id().clone(),
                target: lately.queue.config.target,
                now: ServiceCounts::of(&lately.now),
                today: ServiceCounts::of(&lately.today),
                recent: ServiceCounts::default(),
                longest_wait: lately.longest_wait,
                is_unserved: lately.unserved > 0,
                is_told: false,
            });
            let queues: Vec<_> = queues.collect();
            let calendars = board.calendars_that_end(CALENDAR_EXPIRY_WARNING);
            (queues, calendars.into_iter().cloned().collect())
        });
        // An error means that the node is shutting down.
        let (mut queues, calendars) = looked.await.ok()?;
        recent.tell(now, &mut queues);
        for queue in &mut queues {
            let alarm = format!("{BEHIND_ALARM}:{}", queue.id);
            queue.is_told = standing.iter().any(|known| known.id.as_str() == alarm);
        }
        let nodes = self.nodes(known);
        let facts = Facts {
            sites,
            island,
            nodes,
            connectors: Self::connectors(connectors, gone, &standing),
            queues,
            calendars,
            days_end,
            outdated,
            webhooks,
            now_ms: self.wall.now_ms(),
        };
        Some((facts, standing))
    }

    /// Determines what this leader can observe. `answering` tracks since when each node has answered it.
    async fn visibility(
        &self,
        answering: &mut BTreeMap<NodeId, RT::Instant>,
        facts: &Facts,
        active: &[Alarm],
    ) -> Visibility {
        let now = RT::Instant::now();
        let nodes: BTreeSet<_> =
            self.neighbours.readings().into_keys().chain([self.node]).collect();
        *answering =
            nodes.iter().map(|node| (*node, *answering.get(node).unwrap_or(&now))).collect();
        let is_unjudged =
            self.neighbours.clock_error_ms().is_none() && nodes.len() < facts.nodes.len();
        let mut stranded = BTreeSet::new();
        if active.iter().any(|alarm| is_handled(alarm) && alarm.id.as_str().starts_with("queue-")) {
            let board = self.state.view().centre().board();
            let scan = RT::spawn_blocking(move || {
                let rows = board.queue_rows(None).into_iter().filter(|row| row.stranded > 0);
                rows.map(|row| row.queue.id().clone()).collect()
            });
            // The scan fails only when the node is stopping.
            stranded = scan.await.unwrap_or_default();
        }
        let answering = answering.iter();
        Visibility {
            answering: answering
                .map(|(node, at)| (*node, now.saturating_duration_since(*at)))
                .collect(),
            unjudged_clock: is_unjudged.then_some(self.node),
            stranded,
        }
    }

    /// Returns the facts about disconnected connectors, recording in `gone` when this leader first
    /// noticed each.
    fn connectors(
        now_gone: Vec<(PrincipalId, SiteId)>,
        gone: &mut BTreeMap<PrincipalId, RT::Instant>,
        standing: &[Alarm],
    ) -> Vec<ConnectorFacts> {
        let now = RT::Instant::now();
        gone.retain(|known, _| now_gone.iter().any(|(id, _)| id == known));
        let facts = now_gone.into_iter().map(|(id, site)| {
            let since = *gone.entry(id.clone()).or_insert(now);
            ConnectorFacts::new(id, site, now.saturating_duration_since(since), standing)
        });
        facts.collect()
    }

    /// Returns both addresses of each cloned data directory. This node learns of its own clone only
    /// from its peers.
    fn copies(&self) -> BTreeMap<NodeId, [String; 2]> {
        let copies = self.directory.copies();
        let others = self.neighbours.readings().into_keys();
        let others = others.filter_map(|node| Some((node, copies.of(node)?)));
        others.chain(self.neighbours.clone_addresses().map(|at| (self.node, at))).collect()
    }

    fn nodes(&self, known: &mut BTreeMap<NodeId, RT::Instant>) -> Vec<NodeFacts> {
        let now = RT::Instant::now();
        let members = self.directory.all();
        known.retain(|node, _| members.iter().any(|(member, _)| member == node));
        let (voters, heard) = (self.voters(), self.neighbours.heard());
        let (readings, right) = (self.neighbours.readings(), self.neighbours.accurate_readings());
        let own_error_ms = self.neighbours.clock_error_ms().unwrap_or(0);
        let facts = members.into_iter().filter_map(|(node, member)| {
            let is_own = node == self.node;
            // A node that has never responded counts as unreachable from when this leader learned
            // of it.
            let since = *known.entry(node).or_insert(now);
            let age = heard.get(&node).map(|(_, age)| *age);
            let silent = age.unwrap_or_else(|| now.saturating_duration_since(since));
            Some(NodeFacts {
                node,
                // Site names are validated from bootstrap onwards.
                site: SiteId::new(&member.site).ok()?,
                votes: voters.contains(&node),
                silent: if is_own { Duration::ZERO } else { silent },
                clock_is_off: match is_own {
                    true => own_error_ms.abs() > CLOCK_ERROR_MAX_MS,
                    false => readings.contains_key(&node) && !right.contains_key(&node),
                },
                vitals: match is_own {
                    true => self.vitals.read::<RT>(),
                    false => {
                        heard.get(&node).map(|(reading, _)| reading.vitals).unwrap_or_default()
                    }
                },
            })
        });
        facts.collect()
    }
}
