//! Keeps acknowledged and shelved alarms active while the leader cannot observe their condition.
//!
//! Clearing an alarm ends its acknowledgement, note and shelving, so only a real recovery may clear
//! it. The rules also stop reporting a condition when its node is down or restarting, when a new
//! leader has no measurements yet, or when the loss of a whole site masks it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use acd::alarm::Alarm;
use acd::event::SiteState;
use acd::ids::{AlarmId, QueueId};

use super::debounce::has_ended;
use super::rules::{AlarmFacts, SERVICE_LEVEL_ALARM, WantedAlarm};
use crate::raft::NodeId;

/// How long a node must have been responding to this leader before its measurements count for
/// alarms. Peers report their links every 5 s.
const SETTLE_TIME: Duration = Duration::from_secs(10);
/// The number of consecutive checks, one per second, for which a queue's service level must have
/// recovered before its acknowledged alarm clears.
const RECOVERY_CHECKS: u32 = 60;

/// Which alarm conditions the leader can currently observe.
#[derive(Default)]
pub(super) struct Visibility {
    /// The responsive nodes, each with how long it has responded to this leader without
    /// interruption.
    pub(super) responsive_for: BTreeMap<NodeId, Duration>,
    /// The leader's own id, if too few peers respond for it to estimate its clock error.
    pub(super) unjudged_clock: Option<NodeId>,
    /// Queues with callers whose ingress is disconnected. Those callers do not count as waiting
    /// until it reconnects.
    pub(super) stranded: BTreeSet<QueueId>,
}

/// Whether an operator has acknowledged or shelved the alarm.
pub(super) fn is_handled(alarm: &Alarm) -> bool {
    alarm.acknowledged_by.is_some() || alarm.shelved_until.is_some()
}

/// Adds to `wanted` the acknowledged or shelved alarms whose recovery is not proven, and keeps
/// their severity from dropping.
pub(super) fn keep_unproven(
    wanted: &mut BTreeMap<AlarmId, WantedAlarm>,
    active: &[Alarm],
    facts: &AlarmFacts,
    visibility: &Visibility,
) {
    for alarm in active.iter().filter(|alarm| is_handled(alarm) && !has_ended(alarm)) {
        let Some((kind, subject)) = alarm.id.as_str().split_once(':') else { continue };
        let member = subject.parse::<NodeId>().ok();
        let member = member.filter(|id| facts.nodes.iter().any(|known| known.node == *id));
        let answering = member.and_then(|node| visibility.responsive_for.get(&node));
        let is_settling = answering.is_some_and(|time| *time < SETTLE_TIME);
        let is_down = member.is_some() && answering.is_none();
        let is_unobservable = match kind {
            "node-silent" => is_down,
            "clock-off" if member.is_some() && member == visibility.unjudged_clock => true,
            "address-differs" | "certificate-ends" | "clock-off" | "disk-full"
            | "disk-runs-twice" | "disk-went-back" | "node-unreachable" | "profile-too-fast"
            | "files-filling" | "files-lost" | "recordings-damaged" | "recordings-filling"
            | "ssh-unavailable" => is_down || is_settling,
            "connector-gone" => facts.connectors.iter().any(|gone| gone.id.as_str() == subject),
            // The site still needs an operator when it is back.
            "site-returning-by-hand" => facts
                .sites
                .iter()
                .any(|site| site.id.as_str() == subject && site.state == SiteState::Lost),
            "queue-unserved" | "queue-waiting" => {
                visibility.stranded.iter().any(|queue| queue.as_str() == subject)
            }
            _ => false,
        };
        let keeps = match wanted.get(&alarm.id) {
            None => true,
            // For some seconds after a restart, peers still report the node as unreachable.
            Some(_) if kind == "address-differs" && is_settling => true,
            Some(now) => alarm.critical && !now.critical,
        };
        if is_unobservable && keeps {
            wanted.insert(alarm.id.clone(), WantedAlarm::as_raised(alarm));
        }
    }
}

/// Adds to `wanted` the service level alarms that have an owner or a note and recovered less than a
/// minute ago, so that a brief recovery loses neither. `recovered_for` counts the checks since then.
pub(super) fn keep_recovering(
    wanted: &mut BTreeMap<AlarmId, WantedAlarm>,
    active: &[Alarm],
    facts: &AlarmFacts,
    recovered_for: &mut BTreeMap<AlarmId, u32>,
) {
    let previous = std::mem::take(recovered_for);
    for alarm in active {
        let Some((SERVICE_LEVEL_ALARM, queue)) = alarm.id.as_str().split_once(':') else {
            continue;
        };
        let is_annotated = alarm.acknowledged_by.is_some() || alarm.note.is_some();
        let is_recovering = is_annotated && !has_ended(alarm) && !wanted.contains_key(&alarm.id);
        if is_recovering && facts.queues.iter().any(|known| known.id.as_str() == queue) {
            let checks = previous.get(&alarm.id).map_or(1, |checks| checks + 1);
            recovered_for.insert(alarm.id.clone(), checks);
            if checks <= RECOVERY_CHECKS {
                wanted.insert(alarm.id.clone(), WantedAlarm::as_raised(alarm));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use acd::ids::{PrincipalId, SiteId};

    use super::*;
    use crate::leader::alarms::debounce::tests::{active_alarms, wanted_alarms};
    use crate::leader::alarms::rules::{ConnectorFacts, NodeFacts, SiteFacts, queue_facts};
    use crate::peers::Vitals;

    #[test]
    fn acknowledged_service_level_alarm_outlives_brief_recovery() {
        let below_target = wanted_alarms([("queue-behind:billing".to_owned(), false)]);
        let facts = AlarmFacts { queues: vec![queue_facts()], ..AlarmFacts::default() };
        let mut recovered_for = BTreeMap::new();
        let mut is_kept = |active: &[Alarm], is_below: bool| {
            let mut wanted = if is_below { below_target.clone() } else { BTreeMap::new() };
            keep_recovering(&mut wanted, active, &facts, &mut recovered_for);
            wanted == below_target
        };
        let mut active = active_alarms(&below_target);
        assert!(!is_kept(&active, false), "an unacknowledged alarm clears at once");
        active[0].acknowledged_by = Some(PrincipalId::new("olena").unwrap());
        assert!((0..RECOVERY_CHECKS).all(|_| is_kept(&active, false)));
        assert!(is_kept(&active, true), "a relapse restarts the count");
        assert!((0..RECOVERY_CHECKS).all(|_| is_kept(&active, false)));
        assert!(!is_kept(&active, false) && !is_kept(&active, false));
    }

    /// Returns whether an acknowledged alarm stays critical (`Some(true)`), stays a warning
    /// (`Some(false)`) or clears (`None`), given the severity that the alarm rules report.
    fn retained_severity(
        id: &str,
        was_critical: bool,
        reported_critical: Option<bool>,
        visibility: &Visibility,
    ) -> Option<bool> {
        let (site, name) = (SiteId::new("lviv").unwrap(), PrincipalId::new("pbx").unwrap());
        let node = NodeFacts {
            node: 2,
            site: site.clone(),
            is_voter: true,
            unreachable_for: Duration::ZERO,
            has_clock_skew: false,
            vitals: Vitals::default(),
        };
        let sites = vec![SiteFacts {
            id: site.clone(),
            state: SiteState::Lost,
            is_unreachable: true,
            drain_expired: false,
            off_as_planned: false,
            may_be_island: false,
        }];
        let connectors = vec![ConnectorFacts::new(name.clone(), site, Duration::ZERO, &[])];
        let facts = AlarmFacts { sites, nodes: vec![node], connectors, ..AlarmFacts::default() };
        let mut active = active_alarms(&wanted_alarms([(id.to_owned(), was_critical)]));
        active[0].acknowledged_by = Some(name);
        let mut wanted = wanted_alarms(reported_critical.map(|critical| (id.to_owned(), critical)));
        keep_unproven(&mut wanted, &active, &facts, visibility);
        wanted.pop_first().map(|(_, alarm)| alarm.critical)
    }

    fn answering_for(time: Duration) -> Visibility {
        Visibility { responsive_for: BTreeMap::from([(2, time)]), ..Visibility::default() }
    }

    #[test]
    fn node_alarm_survives_downtime_and_leader_change_until_recovery_is_observed() {
        for id in ["disk-full:2", "clock-off:2", "address-differs:2", "profile-too-fast:2"] {
            assert_eq!(
                retained_severity(id, true, None, &Visibility::default()),
                Some(true),
                "{id}"
            );
            assert_eq!(
                retained_severity(id, true, None, &answering_for(Duration::ZERO)),
                Some(true),
                "{id}"
            );
            assert_eq!(
                retained_severity(id, true, None, &answering_for(SETTLE_TIME)),
                None,
                "{id}"
            );
        }
        assert_eq!(
            retained_severity("disk-full:3", true, None, &Visibility::default()),
            None,
            "removed"
        );
    }

    #[test]
    fn unobservable_alarm_can_escalate_but_not_drop() {
        let (id, down) = ("address-differs:2", Visibility::default());
        assert_eq!(retained_severity(id, false, Some(true), &down), Some(true));
        assert_eq!(retained_severity(id, true, Some(false), &down), Some(true));
        assert_eq!(
            retained_severity(id, false, Some(true), &answering_for(Duration::ZERO)),
            Some(false)
        );
    }

    #[test]
    fn masked_alarm_survives() {
        let mut visibility = Visibility::default();
        assert_eq!(retained_severity("node-silent:2", false, None, &visibility), Some(false));
        assert_eq!(
            retained_severity("node-silent:2", false, None, &answering_for(Duration::ZERO)),
            None
        );
        assert_eq!(retained_severity("connector-gone:pbx", true, None, &visibility), Some(true));
        assert_eq!(
            retained_severity("site-returning-by-hand:lviv", false, None, &visibility),
            Some(false)
        );
        assert_eq!(
            retained_severity("site-returning-by-hand:kyiv", false, None, &visibility),
            None
        );
        assert_eq!(retained_severity("connector-gone:other", true, None, &visibility), None);
        assert_eq!(retained_severity("queue-unserved:sales", true, None, &visibility), None);
        visibility.stranded.insert(QueueId::new("sales").unwrap());
        assert_eq!(retained_severity("queue-unserved:sales", true, None, &visibility), Some(true));
    }
}
