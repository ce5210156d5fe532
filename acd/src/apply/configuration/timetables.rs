//! Recurrence rules for opening hours and reporting days, and their expansion by the leader.

use alloc::vec::Vec;

use crate::apply::configuration::objects::check_revision;
use crate::apply::{Outcome, unknown_object};
use crate::config::{Calendar, Interval, Settings};
use crate::event::ObjectKind;
use crate::ids::{CalendarId, Revision};
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::time::LogTime;
use crate::timetable::{Rules, Timetable};

impl Centre {
    pub(crate) fn put_timetable(
        &mut self,
        of: Option<CalendarId>,
        rules: Option<Rules>,
    ) -> Outcome {
        if let Some(id) = &of
            && self.calendars.find(id.as_str()).is_none()
        {
            return Err(unknown_object("calendar", id.as_str()));
        }
        match rules {
            Some(rules) => {
                let timetable = Timetable { of: of.clone(), rules, outdated: false };
                self.timetables.insert(of, timetable)
            }
            None => self.timetables.remove(&of),
        };
        Ok(Reply::Done)
    }

    /// Marks the recurrence rules of `calendar`, or those of the reporting days for `None`, as
    /// outdated, so that the leader stops extending them. Used when the opening hours or days were
    /// changed without updating their rules.
    pub(crate) fn mark_timetable_outdated(&mut self, calendar: Option<CalendarId>) {
        if let Some(timetable) = self.timetables.get_mut(&calendar) {
            timetable.outdated = true;
        }
    }

    /// Returns whether `calendar` has up-to-date recurrence rules from which the leader generates
    /// future opening hours. `None` selects the rules for reporting days instead.
    fn is_extended(&self, calendar: Option<CalendarId>) -> bool {
        self.timetables.get(&calendar).is_some_and(|timetable| !timetable.outdated)
    }

    pub(crate) fn extend_calendar(
        &mut self,
        id: &CalendarId,
        revision: Revision,
        open: Vec<Interval>,
        covers_until: LogTime,
    ) -> Outcome {
        let slot = self.calendars.find(id.as_str());
        let is_extended = self.is_extended(Some(id.clone()));
        let slot =
            slot.filter(|_| is_extended).ok_or_else(|| unknown_object("timetable", id.as_str()))?;
        let entry = self.calendars.get(slot);
        // A newer revision means a different timetable.
        check_revision(id.as_str(), Some(revision), Some(entry.revision))?;
        let config = Calendar { open, covers_until, ..entry.config.clone() }.normalise()?;
        let alarm = self.calendar_alarm_time(&config);
        self.advance_thread_clocks();
        let entry = self.calendars.get_mut(slot);
        (entry.config, entry.alarm) = (config, alarm);
        self.review_calendar(id);
        self.emit_revision(ObjectKind::Calendar, id.as_str(), revision);
        Ok(Reply::Done)
    }

    pub(crate) fn extend_days(&mut self, revision: Revision, day_starts: Vec<LogTime>) -> Outcome {
        if !self.is_extended(None) {
            return Err(unknown_object("timetable", "settings"));
        }
        check_revision("settings", Some(revision), Some(self.settings_revision))?;
        self.settings = Settings { day_starts, ..self.settings.clone() }.normalise()?;
        self.emit_revision(ObjectKind::Settings, "settings", revision);
        Ok(Reply::Done)
    }
}
