//! Alarms in the cluster status.

use i18n::tr;

pub(crate) use client::live::Alarm as AlarmRow;

/// Summarises the alarm counts in one line. Returns `None` if there are no alarms.
pub(super) fn summary(alarms: &[AlarmRow]) -> Option<String> {
    let shelved = alarms.iter().filter(|alarm| alarm.shelved_until_ms.is_some()).count();
    let is_urgent = |alarm: &&AlarmRow| alarm.shelved_until_ms.is_none() && alarm.critical;
    let critical = alarms.iter().filter(is_urgent).count();
    let others = alarms.len() - shelved - critical;
    let counts = [
        (critical, tr!("status-alarms-critical", count = critical)),
        (others, tr!("status-alarms-other", count = others)),
        (shelved, tr!("status-alarms-shelved", count = shelved)),
    ];
    let counts = counts.into_iter().filter(|(count, _)| *count > 0);
    let counts: Vec<_> = counts.map(|(_, text)| text).collect();
    let hint = tr!("status-alarms-hint");
    (!counts.is_empty()).then(|| format!("{}; {hint}", counts.join(", ")))
}
