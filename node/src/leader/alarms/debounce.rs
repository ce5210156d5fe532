//! Turns wanted alarms into commands, debounced over two consecutive checks.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use acd::alarm::{self, Alarm};
use acd::command::OperationsCommand;
use acd::ids::AlarmId;
use acd::limits::ALARMS_MAX;
use acd::text::Label;

use super::rules::WantedAlarm;

/// Returns whether the alarm's condition has ended and it is listed only because it is shelved.
pub(super) fn has_ended(alarm: &Alarm) -> bool {
    [alarm::over(), alarm::critical_over()].iter().any(|text| text == alarm.text.as_str())
}

/// Returns whether the alarm is critical, or was when its condition ended.
fn was_critical(alarm: &Alarm) -> bool {
    alarm.critical || alarm.text.as_str() == alarm::critical_over()
}

/// Returns the commands that raise, update or clear alarms whose condition was the same in the
/// `previous` and `current` checks.
pub(super) fn due_commands(
    previous: &BTreeMap<AlarmId, WantedAlarm>,
    current: &BTreeMap<AlarmId, WantedAlarm>,
    active_alarms: &[Alarm],
) -> Vec<OperationsCommand> {
    let is_gone =
        |alarm: &Alarm| !previous.contains_key(&alarm.id) && !current.contains_key(&alarm.id);
    // Keep a shelved alarm, marked as ended, until its shelving expires. Otherwise it would return
    // unshelved the next time the condition flaps.
    let is_over = |alarm: &&Alarm| is_gone(alarm) && alarm.shelved_until.is_none();
    let (over, stay): (Vec<_>, Vec<_>) = active_alarms.iter().partition(is_over);
    let commands = stay.iter().filter(|alarm| is_gone(alarm)).filter_map(|alarm| {
        let words = if was_critical(alarm) { alarm::critical_over() } else { alarm::over() };
        let text = Label::new(&words).ok().filter(|text| *text != alarm.text)?;
        Some(OperationsCommand::RaiseAlarm { alarm: alarm.id.clone(), text, critical: false })
    });
    let by_id: BTreeMap<_, _> = stay.iter().map(|alarm| (&alarm.id, *alarm)).collect();
    let mut raised: Vec<_> =
        current.iter().filter(|(id, wanted)| previous.get(id) == Some(wanted)).collect();
    raised.sort_by_key(|(_, wanted)| Reverse(wanted.critical));
    // Skip alarms that would be rejected or immediately displaced, to avoid retrying forever.
    let mut room = ALARMS_MAX.saturating_sub(stay.len());
    let mut may_go = stay.iter().filter(|alarm| !alarm.critical).count();
    raised.retain(|(id, WantedAlarm { text, critical })| match by_id.get(id) {
        Some(alarm) => (&alarm.text, alarm.critical) != (text, *critical),
        None if room > 0 => {
            room -= 1;
            true
        }
        None if *critical && may_go > 0 => {
            may_go -= 1;
            true
        }
        None => false,
    });
    let clear =
        over.into_iter().map(|alarm| OperationsCommand::ClearAlarm { alarm: alarm.id.clone() });
    let raise = raised.into_iter().flat_map(|(id, WantedAlarm { text, critical })| {
        // A warning that becomes critical is a new alarm: its acknowledgement, note and shelving
        // end.
        let escalates = *critical && by_id.get(id).is_some_and(|alarm| !was_critical(alarm));
        let clear = escalates.then(|| OperationsCommand::ClearAlarm { alarm: id.clone() });
        let (alarm, text, critical) = (id.clone(), text.clone(), *critical);
        clear.into_iter().chain([OperationsCommand::RaiseAlarm { alarm, text, critical }])
    });
    clear.chain(commands).chain(raise).collect()
}

#[cfg(test)]
pub(super) mod tests {
    use acd::time::LogTime;

    use super::*;

    pub(crate) fn wanted_alarms(
        ids: impl IntoIterator<Item = (String, bool)>,
    ) -> BTreeMap<AlarmId, WantedAlarm> {
        let text = Label::new("it is so").unwrap();
        let wanted = |(id, critical): (String, bool)| {
            (AlarmId::new(&id).unwrap(), WantedAlarm { text: text.clone(), critical })
        };
        ids.into_iter().map(wanted).collect()
    }

    pub(crate) fn active_alarms(wanted: &BTreeMap<AlarmId, WantedAlarm>) -> Vec<Alarm> {
        let alarm = |(id, WantedAlarm { text, critical }): (&AlarmId, &WantedAlarm)| Alarm {
            id: id.clone(),
            text: text.clone(),
            critical: *critical,
            since: LogTime(1),
            acknowledged_by: None,
            acknowledged_since: None,
            note: None,
            shelved_until: None,
        };
        wanted.iter().map(alarm).collect()
    }

    #[test]
    fn changes_are_debounced_over_two_checks() {
        let (none, one) = (wanted_alarms([]), wanted_alarms([("a".to_owned(), true)]));
        assert_eq!(due_commands(&none, &one, &[]), []);
        assert_eq!(due_commands(&one, &none, &[]), []);
        let [OperationsCommand::RaiseAlarm { critical: true, .. }] =
            due_commands(&one, &one, &[])[..]
        else {
            panic!("the alarm is raised")
        };
        assert_eq!(due_commands(&one, &one, &active_alarms(&one)), [], "the value is supported");
        assert_eq!(due_commands(&one, &none, &active_alarms(&one)), []);
        assert_eq!(due_commands(&none, &one, &active_alarms(&one)), []);
        let [OperationsCommand::ClearAlarm { .. }] =
            due_commands(&none, &none, &active_alarms(&one))[..]
        else {
            panic!("the alarm is cleared")
        };
    }

    #[test]
    fn escalation_replaces_the_alarm_and_de_escalation_updates_it() {
        use OperationsCommand::{ClearAlarm, RaiseAlarm};
        let [warning, critical] =
            [false, true].map(|critical| wanted_alarms([("a".to_owned(), critical)]));
        let mut active = active_alarms(&warning);
        active[0].shelved_until = Some(LogTime(9));
        // The second time, the warning has ended and is listed only because it is shelved.
        for text in [active[0].text.clone(), Label::new(&alarm::over()).unwrap()] {
            active[0].text = text;
            let commands = due_commands(&critical, &critical, &active);
            assert!(matches!(commands[..], [ClearAlarm { .. }, RaiseAlarm { critical: true, .. }]));
        }
        let commands = due_commands(&warning, &warning, &active_alarms(&critical));
        assert!(matches!(commands[..], [RaiseAlarm { critical: false, .. }]));
    }

    #[test]
    fn shelved_alarm_is_marked_ended_until_shelving_expires() {
        let (none, one) = (wanted_alarms([]), wanted_alarms([("a".to_owned(), true)]));
        let mut shelved = active_alarms(&one);
        shelved[0].shelved_until = Some(LogTime(9));
        assert_eq!(due_commands(&one, &none, &shelved), []);
        let commands = due_commands(&none, &none, &shelved);
        let [OperationsCommand::RaiseAlarm { text, critical: false, .. }] = &commands[..] else {
            panic!("{commands:?}")
        };
        assert_eq!(text.as_str(), alarm::critical_over());
        (shelved[0].text, shelved[0].critical) = (text.clone(), false);
        assert_eq!(due_commands(&none, &none, &shelved), [], "the event is delivered");
        assert_eq!(due_commands(&one, &one, &shelved).len(), 1, "the alarm has recurred");
    }

    #[test]
    fn alarms_beyond_capacity_are_not_retried() {
        let full = wanted_alarms((0..ALARMS_MAX).map(|n| (format!("a{n}"), n > 0)));
        let mut more = full.clone();
        more.extend(wanted_alarms([
            ("b1".to_owned(), false),
            ("b2".to_owned(), true),
            ("b3".to_owned(), true),
        ]));
        let due = due_commands(&more, &more, &active_alarms(&full));
        let [OperationsCommand::RaiseAlarm { critical: true, .. }] = due[..] else {
            panic!("{due:?}")
        };
    }
}
