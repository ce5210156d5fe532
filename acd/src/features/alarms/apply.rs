//! Raising, clearing, acknowledging and shelving alarms.

use crate::alarm::Alarm;
use crate::apply::{Outcome, check_range, unknown_object};
use crate::event::Event;
use crate::ids::{AlarmId, PrincipalId};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::Label;
use crate::time::Millis;
use crate::{event, level, limits};

impl Centre {
    pub(super) fn raise_alarm(&mut self, id: AlarmId, text: Label, critical: bool) -> Outcome {
        match self.features.alarms.active.get_mut(&id) {
            Some(existing) if existing.text == text && existing.critical == critical => {
                return Ok(Reply::Done);
            }
            Some(existing) => (existing.text, existing.critical) = (text.clone(), critical),
            None => {
                self.make_room_for_alarm(critical)?;
                let alarm = Alarm {
                    id: id.clone(),
                    text: text.clone(),
                    critical,
                    since: self.clocks.now,
                    acknowledged_by: None,
                    acknowledged_since: None,
                    note: None,
                    shelved_until: None,
                };
                self.features.alarms.active.insert(id.clone(), alarm);
            }
        }
        self.events.push(Event::Alarm(event::Alarm::Raised { alarm: id, text, critical }));
        Ok(Reply::Done)
    }

    pub(super) fn clear_alarm(&mut self, alarm: AlarmId) -> Outcome {
        // A previous leader may already have cleared it.
        if self.features.alarms.active.remove(&alarm).is_some() {
            self.events.push(Event::Alarm(event::Alarm::Cleared { alarm }));
        }
        Ok(Reply::Done)
    }

    /// Makes room for a new alarm if the limit on active alarms is reached. A critical alarm evicts
    /// the newest non-critical one; otherwise the new alarm is rejected.
    fn make_room_for_alarm(&mut self, critical: bool) -> Result<(), Rejection> {
        if self.features.alarms.active.len() < limits::ALARMS_MAX {
            return Ok(());
        }
        let others =
            self.features.alarms.active.values().filter(|alarm| critical && !alarm.critical);
        let last =
            others.max_by_key(|alarm| (alarm.since, &alarm.id)).map(|alarm| alarm.id.clone());
        let Some(last) = last else {
            let max = limits::ALARMS_MAX as u64;
            return Err(Rejection::LimitReached { what: "alarms at one time", max });
        };
        self.features.alarms.active.remove(&last);
        self.events.push(Event::Alarm(event::Alarm::Cleared { alarm: last }));
        Ok(())
    }

    /// Acknowledges an alarm, which makes `principal` its owner. A `note` replaces the alarm's
    /// handover note; `None` keeps the existing one.
    pub(super) fn acknowledge_alarm(
        &mut self,
        id: &AlarmId,
        principal: &PrincipalId,
        note: Option<&Label>,
    ) -> Outcome {
        let (now, has_notes) = (self.clocks.now, self.supports_level(level::ALARM_NOTES));
        let alarm = self.find_alarm(id)?;
        let before = alarm.acknowledged_by.replace(principal.clone());
        if has_notes {
            let had_it = before.as_ref() == Some(principal);
            alarm.acknowledged_since = alarm.acknowledged_since.filter(|_| had_it).or(Some(now));
            alarm.note = note.cloned().or_else(|| alarm.note.take());
        }
        Ok(Reply::Done)
    }

    pub(super) fn shelve_alarm(&mut self, id: &AlarmId, duration: Millis) -> Outcome {
        if duration != Millis::ZERO {
            let (min, max) = (limits::SHELVED_MIN, limits::SHELVED_MAX);
            check_range("ms for which an alarm is shelved", duration, min, max)?;
        }
        let until = self.clocks.now.plus(duration);
        self.find_alarm(id)?.shelved_until = (duration != Millis::ZERO).then_some(until);
        Ok(Reply::Done)
    }

    fn find_alarm(&mut self, id: &AlarmId) -> Result<&mut Alarm, Rejection> {
        self.features.alarms.active.get_mut(id).ok_or_else(|| unknown_object("alarm", id.as_str()))
    }
}
