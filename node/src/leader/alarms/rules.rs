//! Alarm rules: derives the wanted alarms from the facts of one check.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::time::Duration;

use acd::alarm::{self, Alarm, CERTIFICATE_LEFT_MIN, DISK_FREE_PERCENT_MIN, JUDGED_MIN};
use acd::board::UrgentWait;
use acd::config::ServiceTarget;
use acd::event::SiteState;
use acd::ids::{AlarmId, CalendarId, PrincipalId, QueueId, SiteId, WebhookId};
use acd::limits::LABEL_BYTES_MAX;
use acd::members::survival;
use acd::metrics::QueueCounters;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use acd::webhook::Webhook;

use super::credentials::CRITICAL_THRESHOLD;
use crate::environment::DiskSpace;
use crate::peers::{CLOCK_ERROR_MAX_MS, Vitals};
use crate::raft::NodeId;

/// Time after which a node counts as unreachable: three missed polls.
const NODE_UNREACHABLE_TIMEOUT: Duration = Duration::from_secs(3);
/// How long a PBX connector must be without any stream before an alarm is raised. A restart takes
/// only seconds.
const CONNECTOR_DOWN_TIMEOUT: Duration = Duration::from_secs(60);
/// Alarm kind for a disconnected connector.
const CONNECTOR_ALARM: &str = "connector-gone";
/// Alarm kind for a queue that misses its service level target.
pub(super) const SERVICE_LEVEL_ALARM: &str = "queue-behind";
/// How long before its expiry a calendar or the list of reporting days raises an alarm.
pub(super) const CALENDAR_EXPIRY_WARNING: Millis = Millis::days(14);
/// Multiple of the queue's target answer time at which a wait raises an alarm, subject to
/// [`ALARM_WAIT_MIN`].
const WAIT_TARGET_MULTIPLE: u64 = 10;
/// The longest that a contact can exceed its threshold without an alarm, for thresholds of hours.
const ALARM_OVERDUE_MAX: Millis = Millis::hours(1);
/// Minimum time that a contact must wait before an alarm is raised, however short the queue's
/// target answer time.
const ALARM_WAIT_MIN: Millis = Millis::minutes(2);
/// The period over which an early recovery of a queue's service level is measured.
pub(super) const RECOVERY_WINDOW: Millis = Millis::minutes(5);
/// Percentage points by which the rolling service level must exceed its target to clear the alarm.
const RECOVERY_MARGIN: u64 = 2;
/// Minimum number of recent contacts needed to conclude that a queue's service level has recovered.
const RECOVERY_CONTACTS_MIN: u32 = 10;
/// Age of a webhook's backlog that raises an alarm, allowing for receiver restarts and upgrades.
const WEBHOOK_BACKLOG_AGE_MAX: Millis = Millis::hours(1);

#[derive(Clone, Debug)]
pub(super) struct SiteFacts {
    pub(super) id: SiteId,
    pub(super) state: SiteState,
    /// Whether all of the site's nodes are unreachable.
    pub(super) is_unreachable: bool,
    /// Whether the site's drain expired while the site was unhealthy.
    pub(super) drain_expired: bool,
    /// Whether the site was drained and then shut down.
    pub(super) off_as_planned: bool,
    /// Whether the site is lost and may be in island mode.
    pub(super) may_be_island: bool,
}

/// The inputs to the alarm rules for one Raft member.
#[derive(Clone, Debug)]
pub(super) struct NodeFacts {
    pub(super) node: NodeId,
    pub(super) site: SiteId,
    pub(super) is_voter: bool,
    /// The time since the node last responded.
    pub(super) unreachable_for: Duration,
    pub(super) has_clock_skew: bool,
    pub(super) vitals: Vitals,
}

/// The inputs to the alarm rules for a connector that has lost all its streams.
#[derive(Clone, Debug)]
pub(super) struct ConnectorFacts {
    pub(super) id: PrincipalId,
    pub(super) site: SiteId,
    /// How long this leader has seen the connector disconnected.
    pub(super) disconnected_for: Duration,
    /// Whether the connector's disconnection alarm is already active, possibly raised by an earlier
    /// leader.
    pub(super) is_alarm_active: bool,
}

impl ConnectorFacts {
    pub(super) fn new(
        id: PrincipalId,
        site: SiteId,
        disconnected_for: Duration,
        active_alarms: &[Alarm],
    ) -> Self {
        let alarm = format!("{CONNECTOR_ALARM}:{id}");
        let is_alarm_active = active_alarms.iter().any(|existing| existing.id.as_str() == alarm);
        Self { id, site, disconnected_for, is_alarm_active }
    }
}

/// Counts of contacts whose wait has ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct ServiceCounts {
    pub(super) in_target: u32,
    pub(super) total: u32,
}

impl ServiceCounts {
    pub(super) fn of(counters: &QueueCounters) -> Self {
        Self { in_target: counters.answered_in_target, total: counters.served() }
    }

    fn reaches(self, percent: u64) -> bool {
        u64::from(self.in_target) * 100 >= percent * u64::from(self.total)
    }
}

#[derive(Clone, Debug)]
pub(super) struct QueueFacts {
    pub(super) id: QueueId,
    pub(super) target: ServiceTarget,
    /// Service-level counts over the rolling 15-minute window.
    pub(super) current: ServiceCounts,
    /// Service-level counts over the [`RECOVERY_WINDOW`].
    pub(super) recent: ServiceCounts,
    /// The longest wait of each channel with waiting contacts.
    pub(super) channel_waits: Vec<UrgentWait>,
    /// Whether there are waiting contacts that no on-duty agent can take now or soon.
    pub(super) is_unserved: bool,
    /// Whether the queue is unserved although it has ready agents, from whom something keeps offers.
    pub(super) has_blocked_agents: bool,
    /// Whether the queue's service level alarm is active.
    pub(super) is_alarm_active: bool,
}

impl QueueFacts {
    /// Returns the shortest wait limit that a contact exceeds. Each channel has its own limit.
    fn exceeded_wait_limit(&self) -> Option<Millis> {
        let exceeded = self.channel_waits.iter().filter_map(|UrgentWait { wait, threshold }| {
            let multiple = threshold.0.saturating_mul(WAIT_TARGET_MULTIPLE);
            let limit = multiple.min(threshold.0.saturating_add(ALARM_OVERDUE_MAX.0));
            Some(Millis(limit).max(ALARM_WAIT_MIN)).filter(|limit| wait > limit)
        });
        exceeded.min()
    }

    /// Returns whether the queue is below its service level target.
    ///
    /// The rule has hysteresis. An active alarm needs a margin above the target, or half the
    /// minimum sample, to clear. It also clears if the last few minutes were well above target,
    /// although the 15-minute figure lags, and returns only if they fall below target again.
    fn is_below_target(&self) -> bool {
        let target = u64::from(self.target.percent);
        let well_above = target.midpoint(100);
        let (sample_min, current_goal, recent_goal) = match self.is_alarm_active {
            true => (JUDGED_MIN / 2, well_above.min(target + RECOVERY_MARGIN), well_above),
            false => (JUDGED_MIN, target, target),
        };
        let has_recovered =
            self.recent.total >= RECOVERY_CONTACTS_MIN && self.recent.reaches(recent_goal);
        self.current.total >= sample_min && !self.current.reaches(current_goal) && !has_recovered
    }
}

#[derive(Clone, Debug)]
pub(super) struct WebhookFacts {
    pub(super) id: WebhookId,
    /// How long events have been waiting for delivery.
    pub(super) delivery_lag: Millis,
    /// Whether events were dropped recently.
    pub(super) has_dropped_events: bool,
}

impl WebhookFacts {
    /// Returns the alarm inputs for `webhook` at `now`.
    ///
    /// Events also count as waiting while no gateway is delivering them, but not if the receiver
    /// has unsubscribed.
    pub(super) fn of(webhook: &Webhook, now: LogTime) -> Self {
        let Webhook { config, progress, reserved, .. } = webhook;
        let oldest = if progress.waiting > 0 { progress.upto } else { now };
        let delivery_lag =
            if progress.gone { Millis::ZERO } else { now.since(oldest.min(*reserved)) };
        Self { id: config.id.clone(), delivery_lag, has_dropped_events: progress.lost().is_some() }
    }
}

/// The input to the alarm rules.
#[derive(Clone, Debug, Default)]
pub(super) struct AlarmFacts {
    pub(super) sites: Vec<SiteFacts>,
    /// The site that this node serves in island mode, or `None` if it is not an island's node.
    pub(super) island: Option<SiteId>,
    pub(super) nodes: Vec<NodeFacts>,
    /// Disconnected connectors.
    pub(super) connectors: Vec<ConnectorFacts>,
    pub(super) queues: Vec<QueueFacts>,
    /// Calendars that expire soon or have expired, each with whether it has expired.
    pub(super) expiring_calendars: Vec<(CalendarId, bool)>,
    /// Whether the list of reporting days ends soon, after which days would start at the wrong
    /// hour.
    pub(super) reporting_days_expiring: bool,
    /// Calendars that were replaced without their timetable and are no longer extended
    /// automatically. `None` denotes the reporting days.
    pub(super) outdated_calendars: Vec<Option<CalendarId>>,
    pub(super) webhooks: Vec<WebhookFacts>,
    /// Wall-clock time in milliseconds since the Unix epoch.
    pub(super) now_ms: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct WantedAlarm {
    pub(super) text: Label,
    pub(super) critical: bool,
}

impl WantedAlarm {
    /// Creates an alarm that should be active. A text that is too long for a label is truncated, so
    /// that long names cannot suppress the alarm. Returns `None` if `text` is otherwise invalid.
    pub(super) fn new(mut text: String, critical: bool) -> Option<Self> {
        while text.len() > LABEL_BYTES_MAX {
            text.pop();
        }
        Some(Self { text: Label::new(&text).ok()?, critical })
    }

    /// Returns the desired state that leaves the active `alarm` unchanged, with the same text and
    /// severity.
    pub(super) fn as_raised(alarm: &Alarm) -> Self {
        Self { text: alarm.text.clone(), critical: alarm.critical }
    }
}

pub(super) fn evaluate_rules(facts: &AlarmFacts) -> BTreeMap<AlarmId, WantedAlarm> {
    let mut all = BTreeMap::new();
    let mut want = |critical: bool, kind: &str, object: &dyn Display, text: String| {
        // The id and text consist of names and numbers, so they are always valid.
        let id = AlarmId::new(&format!("{kind}:{object}")).ok();
        all.extend(id.zip(WantedAlarm::new(text, critical)));
    };
    for site in &facts.sites {
        let SiteFacts { id, state, is_unreachable, drain_expired, off_as_planned, may_be_island } =
            site;
        let is_silent = *is_unreachable || *state == SiteState::Suspect;
        if *off_as_planned {
            want(false, "site-lost", id, alarm::site_off(id));
        } else if *state == SiteState::Lost {
            want(true, "site-lost", id, alarm::site_lost(id));
        } else if is_silent {
            want(false, "site-silent", id, alarm::site_silent(id));
        }
        if *state == (SiteState::Returning { until: None }) {
            want(false, "site-returning-by-hand", id, alarm::site_returning(id));
        }
        if *drain_expired {
            want(false, "drain-expired", id, alarm::drain_expired(id));
        }
        // If the site's connectors are attached elsewhere, their callers are served there and no
        // island exists.
        if *may_be_island
            && facts.connectors.iter().any(|disconnected_for| disconnected_for.site == *id)
        {
            want(false, "island", id, alarm::may_be_island(id));
        }
    }
    if let Some(site) = &facts.island {
        want(true, "island", site, alarm::island(site));
    }
    let is_reachable = |node: &&NodeFacts| node.unreachable_for < NODE_UNREACHABLE_TIMEOUT;
    let reachable: BTreeSet<_> =
        facts.nodes.iter().filter(is_reachable).map(|node| &node.site).collect();
    for existing in &facts.nodes {
        let NodeFacts { node, site, has_clock_skew, vitals, .. } = existing;
        if vitals
            .disk
            .is_some_and(|DiskSpace { free, size }| free < size / 100 * DISK_FREE_PERCENT_MIN)
        {
            let text = alarm::disk_full(node, site, 100 - DISK_FREE_PERCENT_MIN);
            want(true, "disk-full", node, text);
        }
        if vitals.has_filling_file_budget {
            want(false, "files-filling", node, alarm::files_filling(node, site));
        }
        if vitals.has_lost_files {
            want(false, "files-lost", node, alarm::files_lost(node, site));
        }
        if vitals.has_failed_ssh_socket {
            want(false, "ssh-unavailable", node, alarm::ssh_unavailable(node, site));
        }
        if vitals.has_filling_recordings_volume {
            want(false, "recordings-filling", node, alarm::recordings_filling(node, site));
        }
        if vitals.has_damaged_recordings {
            want(false, "recordings-damaged", node, alarm::recordings_damaged(node, site));
        }
        let left = vitals.certificate_expiry_ms.map(|at| Millis(at.saturating_sub(facts.now_ms)));
        if let Some(left) = left.filter(|left| *left < CERTIFICATE_LEFT_MIN) {
            let text = match left {
                Millis::ZERO => alarm::node_certificate_expired(node, site),
                _ => alarm::certificate_ends(node, site),
            };
            want(left < CRITICAL_THRESHOLD, "certificate-ends", node, text);
        }
        // A wholly unreachable site has its own alarm.
        if !is_reachable(&existing) && reachable.contains(site) {
            want(false, "node-silent", node, alarm::node_silent(node, site));
        }
        if *has_clock_skew {
            want(false, "clock-off", node, alarm::clock_off(node, site, CLOCK_ERROR_MAX_MS));
        }
    }
    for ConnectorFacts { id, site, disconnected_for, is_alarm_active } in &facts.connectors {
        // A lost site has its own alarm.
        let is_lost = facts
            .sites
            .iter()
            .any(|existing| existing.id == *site && existing.state == SiteState::Lost);
        if (*is_alarm_active || *disconnected_for >= CONNECTOR_DOWN_TIMEOUT) && !is_lost {
            want(true, CONNECTOR_ALARM, id, alarm::connector_gone(id, site));
        }
    }
    let sites: BTreeSet<_> = facts.nodes.iter().map(|node| &node.site).collect();
    if sites.len() > 1 {
        let voters = facts.nodes.iter().filter(|node| node.is_voter).map(|node| &node.site);
        for site in survival(voters).needed {
            want(false, "no-spare-city", &site, alarm::no_spare_city(&site));
        }
    }
    for (calendar, has_expired) in &facts.expiring_calendars {
        let text = match has_expired {
            true => alarm::calendar_expired(calendar),
            false => alarm::calendar_ends(calendar),
        };
        want(*has_expired, "calendar-ends", calendar, text);
    }
    if facts.reporting_days_expiring {
        want(false, "days-end", &"settings", alarm::days_end());
    }
    for outdated in &facts.outdated_calendars {
        match outdated {
            Some(calendar) => {
                want(false, "calendar-outdated", calendar, alarm::calendar_outdated(calendar));
            }
            None => want(false, "days-outdated", &"settings", alarm::days_outdated()),
        }
    }
    for WebhookFacts { id, delivery_lag, has_dropped_events } in &facts.webhooks {
        if *delivery_lag > WEBHOOK_BACKLOG_AGE_MAX {
            want(false, "webhook-behind", id, alarm::webhook_behind(id));
        }
        if *has_dropped_events {
            want(false, "webhook-missed", id, alarm::webhook_missed(id));
        }
    }
    for queue in &facts.queues {
        let QueueFacts { id, target, is_unserved, .. } = queue;
        if *is_unserved {
            let text = match queue.has_blocked_agents {
                true => alarm::queue_blocked(id),
                false => alarm::queue_unserved(id),
            };
            want(true, "queue-unserved", id, text);
        }
        let ServiceTarget { percent, within, .. } = target;
        if queue.is_below_target() {
            let seconds = within.0.div_ceil(1_000);
            want(false, SERVICE_LEVEL_ALARM, id, alarm::queue_behind(id, percent, seconds));
        }
        if let Some(limit) = queue.exceeded_wait_limit() {
            let seconds = limit.0.div_ceil(1_000);
            want(false, "queue-waiting", id, alarm::queue_waiting(id, seconds));
        }
    }
    all
}

/// Returns the alarm inputs of a healthy queue.
#[cfg(test)]
pub(super) fn queue_facts() -> QueueFacts {
    let within = Millis::seconds(20);
    QueueFacts {
        id: QueueId::new("billing").unwrap(),
        target: ServiceTarget { percent: 80, within, short_abandon: Millis::ZERO },
        current: ServiceCounts { in_target: 16, total: 20 },
        recent: ServiceCounts::default(),
        channel_waits: vec![UrgentWait { wait: Millis::seconds(200), threshold: within }],
        is_unserved: false,
        has_blocked_agents: false,
        is_alarm_active: false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::leader::alarms::debounce::tests::{active_alarms, wanted_alarms};

    fn site(id: &str) -> SiteId {
        SiteId::new(id).unwrap()
    }

    fn webhook(delivery_lag: Millis, has_dropped_events: bool) -> WebhookFacts {
        WebhookFacts { id: WebhookId::new("crm").unwrap(), delivery_lag, has_dropped_events }
    }

    fn connector(gone: Duration, active_alarms: &[Alarm]) -> ConnectorFacts {
        ConnectorFacts::new(
            PrincipalId::new("pbx-lviv").unwrap(),
            site("lviv"),
            gone,
            active_alarms,
        )
    }

    /// Returns a healthy cluster of three sites with one voter each, and one queue.
    fn healthy() -> AlarmFacts {
        let sites = ["kyiv", "lviv", "dnipro"];
        let site_facts = |id| SiteFacts {
            id: site(id),
            state: SiteState::Active,
            is_unreachable: false,
            drain_expired: false,
            off_as_planned: false,
            may_be_island: false,
        };
        let node_facts = |(node, id)| NodeFacts {
            node,
            site: site(id),
            is_voter: true,
            unreachable_for: Duration::from_millis(900),
            has_clock_skew: false,
            vitals: Vitals::default(),
        };
        AlarmFacts {
            sites: sites.map(site_facts).into(),
            island: None,
            nodes: (1..).zip(sites).map(node_facts).collect(),
            connectors: vec![connector(CONNECTOR_DOWN_TIMEOUT / 2, &[])],
            queues: vec![queue_facts()],
            expiring_calendars: Vec::new(),
            reporting_days_expiring: false,
            outdated_calendars: Vec::new(),
            webhooks: vec![webhook(WEBHOOK_BACKLOG_AGE_MAX, false)],
            now_ms: 0,
        }
    }

    /// Returns the ids of the alarms raised after applying `change` to a healthy cluster.
    fn alarms_after(change: impl FnOnce(&mut AlarmFacts)) -> Vec<String> {
        let mut facts = healthy();
        change(&mut facts);
        evaluate_rules(&facts).keys().map(AlarmId::to_string).collect()
    }

    #[test]
    fn healthy_cluster_has_no_alarms() {
        assert_eq!(alarms_after(|_| {}), [""; 0]);
        assert_eq!(evaluate_rules(&AlarmFacts::default()), BTreeMap::new());
    }

    #[test]
    fn lost_suspect_and_returning_sites_raise_alarms() {
        let state = |state| move |facts: &mut AlarmFacts| facts.sites[1].state = state;
        assert_eq!(alarms_after(state(SiteState::Lost)), ["site-lost:lviv"]);
        assert_eq!(alarms_after(state(SiteState::Suspect)), ["site-silent:lviv"]);
        let by_hand = SiteState::Returning { until: None };
        assert_eq!(alarms_after(state(by_hand)), ["site-returning-by-hand:lviv"]);
        let by_itself = SiteState::Returning { until: Some(LogTime(9)) };
        assert_eq!(alarms_after(state(by_itself)), [""; 0]);
        assert_eq!(
            alarms_after(|facts| facts.sites[1].is_unreachable = true),
            ["site-silent:lviv"]
        );
        assert_eq!(
            alarms_after(|facts| facts.sites[0].drain_expired = true),
            ["drain-expired:kyiv"]
        );
        let mut facts = healthy();
        (facts.sites[1].state, facts.sites[1].is_unreachable) = (SiteState::Lost, true);
        for off_as_planned in [false, true] {
            facts.sites[1].off_as_planned = off_as_planned;
            let all = evaluate_rules(&facts);
            assert!(all.len() == 1, "{all:?}");
            assert!(all.values().all(|alarm| alarm.critical != off_as_planned), "{all:?}");
        }
    }

    #[test]
    fn island_alarm_is_raised_on_both_sides() {
        let lost = |facts: &mut AlarmFacts| {
            (facts.sites[1].state, facts.sites[1].may_be_island) = (SiteState::Lost, true);
        };
        assert_eq!(alarms_after(lost), ["island:lviv", "site-lost:lviv"]);
        let lost_alone = |facts: &mut AlarmFacts| {
            lost(facts);
            facts.connectors.clear();
        };
        assert_eq!(
            alarms_after(lost_alone),
            ["site-lost:lviv"],
            "the site's connector is reachable elsewhere"
        );
        assert_eq!(alarms_after(|facts| facts.island = Some(site("lviv"))), ["island:lviv"]);
    }

    #[test]
    fn node_alarm_requires_rest_of_site_reachable() {
        let make_unreachable =
            |facts: &mut AlarmFacts| facts.nodes[1].unreachable_for = NODE_UNREACHABLE_TIMEOUT;
        assert_eq!(
            alarms_after(make_unreachable),
            [""; 0],
            "no node alarm when the whole site is unreachable"
        );
        let with_another = |facts: &mut AlarmFacts| {
            make_unreachable(facts);
            let other = NodeFacts {
                node: 4,
                is_voter: false,
                unreachable_for: Duration::ZERO,
                ..facts.nodes[1].clone()
            };
            facts.nodes.push(other);
        };
        assert_eq!(alarms_after(with_another), ["node-silent:2"]);
        assert_eq!(alarms_after(|facts| facts.nodes[2].has_clock_skew = true), ["clock-off:3"]);
    }

    #[test]
    fn disconnected_connector_raises_alarm_until_it_returns() {
        let gone = |facts: &mut AlarmFacts| {
            facts.connectors = vec![connector(CONNECTOR_DOWN_TIMEOUT, &[])]
        };
        assert_eq!(alarms_after(gone), ["connector-gone:pbx-lviv"]);
        // A new leader has only just noticed the disconnection.
        let standing =
            active_alarms(&wanted_alarms([("connector-gone:pbx-lviv".to_owned(), true)]));
        let existing = |facts: &mut AlarmFacts| {
            facts.connectors = vec![connector(Duration::ZERO, &standing)];
        };
        assert_eq!(alarms_after(existing), ["connector-gone:pbx-lviv"]);
        let lost = |facts: &mut AlarmFacts| {
            gone(facts);
            facts.sites[1].state = SiteState::Lost;
        };
        assert_eq!(alarms_after(lost), ["site-lost:lviv"]);
    }

    #[test]
    fn site_essential_for_quorum_raises_alarm() {
        assert_eq!(
            alarms_after(|facts| facts.nodes[2].site = site("kyiv")),
            ["no-spare-city:kyiv"]
        );
        let two_of_two = alarms_after(|facts| facts.nodes.truncate(2));
        assert_eq!(two_of_two, ["no-spare-city:kyiv", "no-spare-city:lviv"]);
        assert_eq!(
            alarms_after(|facts| facts.nodes.truncate(1)),
            [""; 0],
            "there is only one site"
        );
    }

    #[test]
    fn queue_below_service_target_raises_alarm() {
        let below_target = |total, in_target| {
            alarms_after(|facts| facts.queues[0].current = ServiceCounts { in_target, total })
        };
        assert_eq!(below_target(20, 15), ["queue-behind:billing"]);
        assert_eq!(below_target(19, 0), [""; 0], "the sample is too small");
        let lately = |is_alarm_active, total, in_target| {
            alarms_after(|facts| {
                let queue = &mut facts.queues[0];
                queue.current = ServiceCounts { in_target: 100, total: 200 };
                (queue.recent, queue.is_alarm_active) =
                    (ServiceCounts { in_target, total }, is_alarm_active);
            })
        };
        assert_eq!(
            lately(true, 30, 26),
            ["queue-behind:billing"],
            "a raised alarm stays raised within the hysteresis band"
        );
        assert_eq!(lately(true, 30, 27), [""; 0], "the service level has recovered");
        assert_eq!(lately(false, 30, 26), [""; 0], "a cleared alarm stays cleared");
        assert_eq!(
            lately(false, 30, 23),
            ["queue-behind:billing"],
            "the queue misses its target again"
        );
        assert_eq!(lately(true, 9, 9), ["queue-behind:billing"], "the sample is too small");
        let waiting = |target, longest| {
            alarms_after(|facts| {
                let (wait, threshold) = (Millis::seconds(longest), Millis::seconds(target));
                facts.queues[0].channel_waits.push(UrgentWait { wait, threshold });
            })
        };
        assert_eq!(waiting(86_400, 90_000), [""; 0], "an e-mail has its own threshold");
        assert_eq!(waiting(86_400, 90_001), ["queue-waiting:billing"]);
        assert_eq!(waiting(20, 201), ["queue-waiting:billing"]);
        assert_eq!(waiting(5, 119), [""; 0], "the threshold is at least two minutes");
        assert_eq!(
            alarms_after(|facts| facts.queues[0].is_unserved = true),
            ["queue-unserved:billing"]
        );
        let calendar = CalendarId::new("office").unwrap();
        for has_expired in [false, true] {
            let expiring_calendars = vec![(calendar.clone(), has_expired)];
            let alarms = evaluate_rules(&AlarmFacts { expiring_calendars, ..healthy() });
            let alarms: Vec<_> = alarms.iter().map(|(id, it)| (id.as_str(), it.critical)).collect();
            assert_eq!(alarms, [("calendar-ends:office", has_expired)]);
        }
    }

    #[test]
    fn service_level_alarm_has_hysteresis() {
        let is_below = |is_alarm_active, in_target, total| {
            let current = ServiceCounts { in_target, total };
            QueueFacts { current, is_alarm_active, ..queue_facts() }.is_below_target()
        };
        assert_eq!([79, 80].map(|in_target| is_below(false, in_target, 100)), [true, false]);
        assert_eq!([81, 82].map(|in_target| is_below(true, in_target, 100)), [true, false]);
        assert_eq!([20, 19].map(|total| is_below(false, 0, total)), [true, false]);
        assert_eq!([10, 9].map(|total| is_below(true, 0, total)), [true, false]);
    }

    #[test]
    fn expiring_or_outdated_timetables_raise_alarms() {
        assert_eq!(
            alarms_after(|facts| facts.reporting_days_expiring = true),
            ["days-end:settings"]
        );
        let office = Some(CalendarId::new("office").unwrap());
        let outdated = alarms_after(|facts| facts.outdated_calendars = vec![None, office]);
        assert_eq!(outdated, ["calendar-outdated:office", "days-outdated:settings"]);
    }

    #[test]
    fn stalled_webhook_raises_alarm() {
        let day = Millis::days(1);
        assert_eq!(
            alarms_after(|facts| facts.webhooks = vec![webhook(day, false)]),
            ["webhook-behind:crm"]
        );
        let missed = |facts: &mut AlarmFacts| facts.webhooks = vec![webhook(Millis::ZERO, true)];
        assert_eq!(alarms_after(missed), ["webhook-missed:crm"]);
    }

    #[test]
    fn filling_file_budget_raises_alarm() {
        let alarms = alarms_after(|it| it.nodes[1].vitals.has_filling_file_budget = true);
        assert_eq!(alarms, ["files-filling:2"]);
    }

    #[test]
    fn filling_recordings_volume_raises_alarm() {
        let alarms = alarms_after(|it| it.nodes[1].vitals.has_filling_recordings_volume = true);
        assert_eq!(alarms, ["recordings-filling:2"]);
    }

    #[test]
    fn certificate_alarm_escalates_as_expiry_nears() {
        let at = |day| {
            let mut facts = AlarmFacts { now_ms: Millis::days(day).0, ..healthy() };
            facts.nodes[0].vitals.certificate_expiry_ms = Some(Millis::days(90).0);
            let (_, alarm) = evaluate_rules(&facts).pop_first()?;
            Some((alarm.critical, alarm.text.as_str().ends_with("has expired")))
        };
        let expected = [None, Some((false, false)), Some((true, false)), Some((true, true))];
        assert_eq!([60, 70, 85, 91].map(at), expected);
    }

    #[test]
    fn maximum_length_names_fit_in_alarms() {
        let long = "x".repeat(acd::limits::SLUG_BYTES_MAX);
        let mut facts = healthy();
        for site in &mut facts.sites {
            (site.id, site.is_unreachable, site.drain_expired) =
                (SiteId::new(&long).unwrap(), true, true);
            site.state = SiteState::Returning { until: None };
        }
        for node in &mut facts.nodes[..2] {
            (node.site, node.has_clock_skew) = (SiteId::new(&long).unwrap(), true);
        }
        facts.nodes[0].unreachable_for = Duration::MAX;
        let queue = &mut facts.queues[0];
        queue.id = QueueId::new(&long).unwrap();
        queue.current.in_target = 0;
        queue.channel_waits = vec![UrgentWait { wait: Millis(u64::MAX), threshold: Millis::ZERO }];
        queue.is_unserved = true;
        facts.expiring_calendars.push((CalendarId::new(&long).unwrap(), true));
        facts.outdated_calendars.push(Some(CalendarId::new(&long).unwrap()));
        let id = WebhookId::new(&long).unwrap();
        facts.webhooks.push(WebhookFacts { id, ..webhook(Millis::days(1), true) });
        let (id, site) = (PrincipalId::new(&long).unwrap(), SiteId::new(&long).unwrap());
        facts.connectors.push(ConnectorFacts::new(id, site, CONNECTOR_DOWN_TIMEOUT, &[]));
        assert_eq!(evaluate_rules(&facts).len(), 15);
    }
}
