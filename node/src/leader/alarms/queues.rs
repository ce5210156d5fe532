//! Alarms for conversations that cannot return to a queue, and for callers who cannot leave one.

use std::collections::BTreeMap;

use acd::ids::AlarmId;
use acd::{Centre, alarm};

use super::rules::WantedAlarm;

pub(super) fn evaluate(centre: &Centre) -> BTreeMap<AlarmId, WantedAlarm> {
    let overdue = (centre.overdue_count() > 0)
        .then(|| ("conversations-overdue".to_owned(), alarm::conversations_overdue()));
    let exits = centre.queue_exits().filter_map(|(queue, exits)| {
        let missing =
            exits.routes.values().find(|to| centre.check_flow_destination(to).is_err())?;
        Some((format!("queue-exit-missing:{queue}"), alarm::queue_exit_missing(queue, missing)))
    });
    let alarms = overdue.into_iter().chain(exits);
    alarms
        .filter_map(|(id, text)| Some((AlarmId::new(&id).ok()?, WantedAlarm::new(text, false)?)))
        .collect()
}
