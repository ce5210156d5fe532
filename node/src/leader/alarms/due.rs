//! Turns wanted alarms into commands, debounced over two consecutive checks.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use acd::alarm::{self, Alarm};
use acd::command::DutyCommand;
use acd::ids::AlarmId;
use acd::limits::ALARMS_MAX;
use acd::text::Label;

use super::rules::Wanted;

/// Returns whether the alarm's condition has ended and it is listed only because it is shelved.
pub(super) fn has_ended(alarm: &Alarm) -> bool {
    [alarm::over(), alarm::critical_over()].iter().any(|text| text == alarm.text.as_str())
}

/// Returns whether the alarm is critical, or was when its condition ended.
fn was_critical(alarm: &Alarm) -> bool {
    alarm.critical || alarm.text.as_str() == alarm::critical_over()
}

/// Returns the commands that bring the active alarms in line with conditions that were stable over
/// the last two checks.
pub(super) fn due(
    before: &BTreeMap<AlarmId, Wanted>,
    now: &BTreeMap<AlarmId, Wanted>,
    standing: &[Alarm],
) -> Vec<DutyCommand> {
    let is_gone = |alarm: &Alarm| !before.contains_key(&alarm.id) && !now.contains_key(&alarm.id);
    // Keep a shelved alarm, marked as ended, until its shelving expires. Otherwise it would return
    // unshelved the next time the condition flaps.
    let is_over = |alarm: &&Alarm| is_gone(alarm) && alarm.shelved_until.is_none();
    let (over, stay): (Vec<_>, Vec<_>) = standing.iter().partition(is_over);
    let told = stay.iter().filter(|alarm| is_gone(alarm)).filter_map(|alarm| {
        let words = if was_critical(alarm) { alarm::critical_over() } else { alarm::over() };
        let text = Label::new(&words).ok().filter(|text| *text != alarm.text)?;
        Some(DutyCommand::RaiseAlarm { alarm: alarm.id.clone(), text, critical: false })
    });
    let known: BTreeMap<_, _> = stay.iter().map(|alarm| (&alarm.id, *alarm)).collect();
    let mut raised: Vec<_> =
        now.iter().filter(|(id, wanted)| before.get(id) == Some(wanted)).collect();
    raised.sort_by_key(|(_, wanted)| Reverse(wanted.critical));
    // Skip alarms that would be rejected or immediately displaced, to avoid retrying forever.
    let mut room = ALARMS_MAX.saturating_sub(stay.len());
    let mut may_go = stay.iter().filter(|alarm| !alarm.critical).count();
    raised.retain(|(id, Wanted { text, critical })| match known.get(id) {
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
    let clear = over.into_iter().map(|alarm| DutyCommand::ClearAlarm { alarm: alarm.id.clone() });
    let raise = raised.into_iter().flat_map(|(id, Wanted { text, critical })| {
        // A warning that becomes critical is a new alarm: its acknowledgement, note and shelving end.
        let escalates = *critical && known.get(id).is_some_and(|alarm| !was_critical(alarm));
        let clear = escalates.then(|| DutyCommand::ClearAlarm { alarm: id.clone() });
        let (alarm, text, critical) = (id.clone(), text.clone(), *critical);
        clear.into_iter().chain([DutyCommand::RaiseAlarm { alarm, text, critical }])
    });
    clear.chain(told).chain(raise).collect()
}

#[cfg(test)]
pub(super) mod tests {
    use acd::time::LogTime;

    use super::*;

    pub(crate) fn some(ids: impl IntoIterator<Item = (String, bool)>) -> BTreeMap<AlarmId, Wanted> {
        let text = Label::new("it is so").unwrap();
        let wanted = |(id, critical): (String, bool)| {
            (AlarmId::new(&id).unwrap(), Wanted { text: text.clone(), critical })
        };
        ids.into_iter().map(wanted).collect()
    }

    pub(crate) fn standing(wanted: &BTreeMap<AlarmId, Wanted>) -> Vec<Alarm> {
        let alarm = |(id, Wanted { text, critical }): (&AlarmId, &Wanted)| Alarm {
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
        let (none, one) = (some([]), some([("a".to_owned(), true)]));
        assert_eq!(due(&none, &one, &[]), []);
        assert_eq!(due(&one, &none, &[]), []);
        let [DutyCommand::RaiseAlarm { critical: true, .. }] = due(&one, &one, &[])[..] else {
            panic!("the alarm is raised")
        };
        assert_eq!(due(&one, &one, &standing(&one)), [], "the value is supported");
        assert_eq!(due(&one, &none, &standing(&one)), []);
        assert_eq!(due(&none, &one, &standing(&one)), []);
        let [DutyCommand::ClearAlarm { .. }] = due(&none, &none, &standing(&one))[..] else {
            panic!("the alarm is cleared")
        };
    }

    #[test]
    fn escalation_replaces_the_alarm_and_de_escalation_updates_it() {
        use DutyCommand::{ClearAlarm, RaiseAlarm};
        let [warning, critical] = [false, true].map(|critical| some([("a".to_owned(), critical)]));
        let mut active = standing(&warning);
        active[0].shelved_until = Some(LogTime(9));
        // The second time, the warning has ended and is listed only because it is shelved.
        for text in [active[0].text.clone(), Label::new(&alarm::over()).unwrap()] {
            active[0].text = text;
            let commands = due(&critical, &critical, &active);
            assert!(matches!(commands[..], [ClearAlarm { .. }, RaiseAlarm { critical: true, .. }]));
        }
        let commands = due(&warning, &warning, &standing(&critical));
        assert!(matches!(commands[..], [RaiseAlarm { critical: false, .. }]));
    }

    #[test]
    fn shelved_alarm_is_marked_ended_until_shelving_expires() {
        let (none, one) = (some([]), some([("a".to_owned(), true)]));
        let mut shelved = standing(&one);
        shelved[0].shelved_until = Some(LogTime(9));
        assert_eq!(due(&one, &none, &shelved), []);
        let told = due(&none, &none, &shelved);
        let [DutyCommand::RaiseAlarm { text, critical: false, .. }] = &told[..] else {
            panic!("{told:?}")
        };
        assert_eq!(text.as_str(), alarm::critical_over());
        (shelved[0].text, shelved[0].critical) = (text.clone(), false);
        assert_eq!(due(&none, &none, &shelved), [], "the event is delivered");
        assert_eq!(due(&one, &one, &shelved).len(), 1, "the alarm has recurred");
    }

    #[test]
    fn alarms_beyond_capacity_are_not_retried() {
        let full = some((0..ALARMS_MAX).map(|n| (format!("a{n}"), n > 0)));
        let mut more = full.clone();
        more.extend(some([
            ("b1".to_owned(), false),
            ("b2".to_owned(), true),
            ("b3".to_owned(), true),
        ]));
        let due = due(&more, &more, &standing(&full));
        let [DutyCommand::RaiseAlarm { critical: true, .. }] = due[..] else { panic!("{due:?}") };
    }
}
