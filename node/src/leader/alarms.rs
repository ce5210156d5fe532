//! Alarms: the leader raises an alarm while a condition needs operator attention and clears it
//! afterwards.
//!
//! ```text
//! state, peers ─▶ AlarmFacts ─▶ wanted alarms ─┬─ same as in the previous check? ─▶ raise or clear
//!                                              └─ and different from the active alarms?
//! ```
//!
//! Commands derive only from the facts and the active alarms, so a new leader continues where the
//! old one stopped and nothing is written while nothing changes. Alarm texts contain no changing
//! numbers.
//!
//! Each second, the task inspects every site, node and queue, and scans all contacts and agents on
//! a blocking thread.

mod addresses;
mod backups;
mod campaigns;
mod continuity;
mod credentials;
mod debounce;
mod gateways;
mod intake;
mod links;
mod queues;
mod recordings;
mod rehearsals;
mod rescues;
mod restores;
mod rollback;
mod rules;
mod services;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use acd::alarm::Alarm;
use acd::elevation::ELEVATION_LEVEL;
use acd::event::SiteState;
use acd::ids::{PrincipalId, SiteId};
use openraft_rt::{AsyncRuntime, Instant as _};

use self::continuity::{Visibility, is_handled, keep_recovering, keep_unproven};
use self::debounce::due_commands;
use self::gateways::GatewayMonitor;
use self::rules::{
    AlarmFacts, CALENDAR_EXPIRY_WARNING, ConnectorFacts, NodeFacts, QueueFacts, RECOVERY_WINDOW,
    SERVICE_LEVEL_ALARM, ServiceCounts, SiteFacts, WebhookFacts, evaluate_rules,
};
use self::services::ServiceAlarms;
use super::holders::HolderMonitor;
use super::tasks::LeaderTasks;
use crate::peers::CLOCK_ERROR_MAX_MS;
use crate::raft::NodeId;
use crate::submit::Answer;

const CHECK_INTERVAL: Duration = Duration::from_secs(1);

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Periodically evaluates the alarm conditions, raising and clearing alarms accordingly.
    pub(super) async fn run_alarms(self: Arc<Self>) {
        let mut before = None;
        let old_node = self.watch_for_old_nodes();
        // When this leader first saw each member, and each disconnected connector.
        let (mut tracked, mut gone) = (BTreeMap::new(), BTreeMap::new());
        let (mut recovering, mut misplaced) = (BTreeMap::new(), BTreeMap::new());
        let (mut answering, mut failed_links) = (BTreeMap::new(), Default::default());
        let (mut gateways, mut services) = (GatewayMonitor::default(), ServiceAlarms::default());
        let mut holders = HolderMonitor::default();
        loop {
            RT::sleep(CHECK_INTERVAL).await;
            if !self.is_unfenced() || !self.is_established_leader() {
                holders = HolderMonitor::default();
                (gateways, services) = Default::default();
                (before, tracked, gone, recovering, misplaced, answering, failed_links) =
                    Default::default();
                continue;
            }
            self.assign_holders(&mut holders).await;
            let collected = self.collect_facts(&mut tracked, &mut gone).await;
            let Some((facts, active_alarms)) = collected else {
                before = None;
                continue;
            };
            let mut now = evaluate_rules(&facts);
            now.extend(rollback::rollback_alarms(&facts.nodes, &self.cloned_disks()));
            now.extend(self.reachability_alarms(&mut misplaced, &active_alarms));
            now.extend(self.credential_alarms(&active_alarms));
            now.extend(self.rehearsal_alarms());
            now.extend(rescues::evaluate(self.state.view().centre()));
            now.extend(self.campaign_alarms());
            now.extend(intake::evaluate(self.state.view().centre()));
            now.extend(queues::evaluate(self.state.view().centre()));
            let reports = self.holder_reports();
            now.extend(recordings::evaluate(self.state.view().centre(), &reports));
            now.extend(self.restore_alarms(&old_node));
            now.extend(self.backup_alarms());
            self.assign_backup_uploader(&facts.nodes).await;
            now.extend(self.link_alarms(&mut failed_links, &active_alarms));
            self.record_gateway_health(&mut gateways).await;
            now.extend(services.evaluate(self.state.view().centre(), &active_alarms));
            let visibility = self.visibility(&mut answering, &facts, &active_alarms).await;
            keep_unproven(&mut now, &active_alarms, &facts, &visibility);
            keep_recovering(&mut now, &active_alarms, &facts, &mut recovering);
            if let Some(before) = &before {
                for command in due_commands(before, &now, &active_alarms) {
                    let answer = self.submit_as_leader(command.clone()).await;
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

    /// Collects the inputs to the alarm rules, and the active alarms. Returns `None` if alarms are
    /// disabled, as in a cluster that replays recorded traffic, which has no on-call staff.
    async fn collect_facts(
        &self,
        tracked: &mut BTreeMap<NodeId, RT::Instant>,
        disconnected_since: &mut BTreeMap<PrincipalId, RT::Instant>,
    ) -> Option<(AlarmFacts, Vec<Alarm>)> {
        let (
            sites,
            island,
            connectors,
            active_alarms,
            reporting_days_expiring,
            outdated_calendars,
            webhooks,
            board,
        ) = {
            let view = self.state.view();
            let centre = view.centre();
            if centre.version() < ELEVATION_LEVEL || centre.is_replay() {
                return None;
            }
            let site = |site: &acd::site::Site| SiteFacts {
                id: site.id().clone(),
                state: site.state,
                is_unreachable: site.silent,
                drain_expired: site.drain.is_some_and(|drain| drain.expired),
                off_as_planned: site.is_off_as_planned(),
                may_be_island: site.state == SiteState::Lost && site.may_be_island(centre.now()),
            };
            // Use the current clock, since waits keep growing between entries.
            let now = self.clock.estimate().max(centre.now());
            let active_alarms = centre.alarms().into_iter().map(|alarm| Alarm {
                shelved_until: alarm.shelved_until.filter(|_| alarm.is_shelved(now)),
                ..alarm.clone()
            });
            let active_alarms: Vec<_> = active_alarms.collect();
            let connectors = centre.gone_connectors().map(|(id, site)| (id.clone(), site.clone()));
            let connectors = connectors.collect();
            let by = now.plus(CALENDAR_EXPIRY_WARNING);
            let reporting_days_expiring = centre.settings().days_end().is_some_and(|end| end <= by);
            let outdated_calendars = centre.timetables().filter(|timetable| timetable.outdated);
            let outdated_calendars =
                outdated_calendars.map(|timetable| timetable.of.clone()).collect();
            let webhooks =
                centre.webhooks().map(|webhook| WebhookFacts::of(webhook, now)).collect();
            let sites = centre.tables().sites().map(site).collect();
            let island = centre.island().map(|own| own.island.site.clone());
            let board = centre.board().at(now);
            (
                sites,
                island,
                connectors,
                active_alarms,
                reporting_days_expiring,
                outdated_calendars,
                webhooks,
                board,
            )
        };
        let state = self.state.clone();
        let collected = RT::spawn_blocking(move || {
            let rolling = state.samples().window(&board);
            let recent = state.samples().window_of_length(board.now(), RECOVERY_WINDOW);
            let queues = board.queues_lately().into_iter().map(|lately| QueueFacts {
                id: lately.queue.id().clone(),
                target: board.target(lately.queue, lately.queue.config.primary_channel()),
                current: ServiceCounts::of(&rolling.queue_counters(lately.queue)),
                recent: ServiceCounts::of(&recent.queue_counters(lately.queue)),
                channel_waits: lately.channel_waits,
                is_unserved: lately.unserved > 0,
                has_blocked_agents: lately.unserved > 0
                    && board.has_blocked_agents(lately.queue.id()),
                is_alarm_active: false,
            });
            let queues: Vec<_> = queues.collect();
            let expired = board.calendars_that_end(acd::time::Millis::ZERO);
            let expiring = board.calendars_that_end(CALENDAR_EXPIRY_WARNING).into_iter();
            (queues, expiring.map(|id| (id.clone(), expired.contains(&id))).collect())
        });
        // An error means that the node is shutting down.
        let (mut queues, expiring_calendars) = collected.await.ok()?;
        for queue in &mut queues {
            let alarm = format!("{SERVICE_LEVEL_ALARM}:{}", queue.id);
            queue.is_alarm_active =
                active_alarms.iter().any(|tracked| tracked.id.as_str() == alarm);
        }
        let nodes = self.node_facts(tracked);
        let facts = AlarmFacts {
            sites,
            island,
            nodes,
            connectors: Self::connector_facts(connectors, disconnected_since, &active_alarms),
            queues,
            expiring_calendars,
            reporting_days_expiring,
            outdated_calendars,
            webhooks,
            now_ms: self.wall_clock.now_ms(),
        };
        Some((facts, active_alarms))
    }

    /// Determines which alarm conditions this leader can observe. `responsive_since` tracks since
    /// when each node has been responding to it.
    async fn visibility(
        &self,
        responsive_since: &mut BTreeMap<NodeId, RT::Instant>,
        facts: &AlarmFacts,
        active: &[Alarm],
    ) -> Visibility {
        let now = RT::Instant::now();
        let nodes: BTreeSet<_> =
            self.peer_probes.readings().into_keys().chain([self.node]).collect();
        *responsive_since =
            nodes.iter().map(|node| (*node, *responsive_since.get(node).unwrap_or(&now))).collect();
        let is_unjudged =
            self.peer_probes.clock_error_ms().is_none() && nodes.len() < facts.nodes.len();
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
        let responsive_since = responsive_since.iter();
        Visibility {
            responsive_for: responsive_since
                .map(|(node, at)| (*node, now.saturating_duration_since(*at)))
                .collect(),
            unjudged_clock: is_unjudged.then_some(self.node),
            stranded,
        }
    }

    /// Returns the alarm inputs for the `disconnected` connectors, recording in
    /// `disconnected_since` when this leader first noticed each.
    fn connector_facts(
        disconnected: Vec<(PrincipalId, SiteId)>,
        disconnected_since: &mut BTreeMap<PrincipalId, RT::Instant>,
        active_alarms: &[Alarm],
    ) -> Vec<ConnectorFacts> {
        let now = RT::Instant::now();
        disconnected_since.retain(|tracked, _| disconnected.iter().any(|(id, _)| id == tracked));
        let facts = disconnected.into_iter().map(|(id, site)| {
            let since = *disconnected_since.entry(id.clone()).or_insert(now);
            ConnectorFacts::new(id, site, now.saturating_duration_since(since), active_alarms)
        });
        facts.collect()
    }

    /// Returns, for each node whose data directory has been cloned, the addresses of both copies.
    /// This node learns of its own clone only from its peers.
    fn cloned_disks(&self) -> BTreeMap<NodeId, [String; 2]> {
        let copies = self.directory.clone_detector();
        let others = self.peer_probes.readings().into_keys();
        let others = others.filter_map(|node| Some((node, copies.clone_addresses(node)?)));
        others.chain(self.peer_probes.clone_addresses().map(|at| (self.node, at))).collect()
    }

    fn node_facts(&self, tracked: &mut BTreeMap<NodeId, RT::Instant>) -> Vec<NodeFacts> {
        let now = RT::Instant::now();
        let members = self.directory.all();
        tracked.retain(|node, _| members.iter().any(|(member, _)| member == node));
        let (voters, reports) = (self.voters(), self.peer_probes.aged_readings());
        let (readings, right) = (self.peer_probes.readings(), self.peer_probes.accurate_readings());
        let own_error_ms = self.peer_probes.clock_error_ms().unwrap_or(0);
        let facts = members.into_iter().filter_map(|(node, member)| {
            let is_own = node == self.node;
            // A node that has never responded counts as unreachable from when this leader learned
            // of it.
            let since = *tracked.entry(node).or_insert(now);
            let age = reports.get(&node).map(|(_, age)| *age);
            let unreachable_for = age.unwrap_or_else(|| now.saturating_duration_since(since));
            Some(NodeFacts {
                node,
                // Site names are validated from bootstrap onwards.
                site: SiteId::new(&member.site).ok()?,
                is_voter: voters.contains(&node),
                unreachable_for: if is_own { Duration::ZERO } else { unreachable_for },
                has_clock_skew: match is_own {
                    true => own_error_ms.abs() > CLOCK_ERROR_MAX_MS,
                    false => readings.contains_key(&node) && !right.contains_key(&node),
                },
                vitals: match is_own {
                    true => self.vitals.read::<RT>(),
                    false => {
                        reports.get(&node).map(|(reading, _)| reading.vitals).unwrap_or_default()
                    }
                },
            })
        });
        facts.collect()
    }
}
