//! Opening hours and reporting days that the leader derives from rules.

use std::collections::BTreeSet;

use acd::command::ClusterCommand;
use acd::config::{Calendar, Settings};
use acd::event::ObjectKind;
use acd::ids::{CalendarId, Revision};
use acd::reply::Reply;
use acd::time::LogTime;

use super::config::check_revision;
use super::entities::Queue;
use super::{Model, Outcome, unknown_object};

impl Model {
    pub fn alarm_of(&self, covers_until: LogTime) -> Option<LogTime> {
        let early = self.settings.calendar_alarm_before.0;
        Some(LogTime(covers_until.0.saturating_sub(early).max(self.now.0 + 1)))
    }

    /// Returns whether two calendars have the same opening hours from now until the end of the
    /// period that both cover.
    pub fn has_same_hours(&self, one: &Calendar, other: &Calendar) -> bool {
        let until = one.covers_until.min(other.covers_until);
        let changes = one.open.iter().chain(&other.open).flat_map(|open| [open.start, open.end]);
        let mut instants = changes.chain([self.now]).filter(|at| self.now <= *at && *at < until);
        let is_open = |of: &Calendar, at| of.open.iter().any(|i| i.start <= at && at < i.end);
        instants.all(|at| is_open(one, at) == is_open(other, at))
    }

    pub fn has_same_days(&self, settings: &Settings) -> bool {
        let lists = [&self.settings.day_starts, &settings.day_starts];
        if lists.iter().any(|list| list.is_empty()) {
            return lists.iter().all(|list| list.is_empty());
        }
        let until = lists.iter().filter_map(|list| list.last()).min().expect("an end time");
        let days = lists.map(|list| {
            let days = list.iter().filter(|day| **day > self.now && *day <= until);
            days.collect::<BTreeSet<_>>()
        });
        days[0] == days[1]
    }

    /// Marks the schedule of `calendar`, or of the reporting days if `None`, as outdated. The
    /// leader stops generating hours or days from it until an operator sets it again.
    pub fn mark_outdated(&mut self, calendar: Option<CalendarId>) {
        self.timetables.entry(calendar).and_modify(|(_, holds)| *holds = false);
    }

    fn is_extended(&self, of: Option<CalendarId>) -> bool {
        self.timetables.get(&of).is_some_and(|(_, holds)| *holds)
    }

    pub fn review_calendar(&mut self, id: &CalendarId) {
        let uses = |q: &&Queue| q.config.calendar.as_ref() == Some(id);
        let queues = self.queues.values().filter(uses).map(|q| (q.seq, q.config.id.clone()));
        let mut queues: Vec<_> = queues.collect();
        queues.sort();
        for (_, queue) in queues {
            self.review_callbacks(&queue);
        }
    }

    pub fn extend(&mut self, command: ClusterCommand) -> Outcome {
        match command {
            ClusterCommand::ExtendCalendar { calendar: id, revision, open, covers_until } => {
                if !self.is_extended(Some(id.clone())) {
                    return Err(unknown_object("timetable", id.as_str()));
                }
                let entry = &self.calendars[&id];
                check_revision(id.as_str(), Some(revision), Some(entry.revision))?;
                let mut config = entry.config.clone();
                (config.open, config.covers_until) = (open, covers_until);
                let config = config.normalise()?;
                let alarm = self.alarm_of(covers_until);
                let entry = self.calendars.get_mut(&id).expect("a calendar");
                (entry.config, entry.alarm) = (config, alarm);
                self.review_calendar(&id);
                self.emit_revised(ObjectKind::Calendar, id.as_str(), revision.0)?;
            }
            ClusterCommand::ExtendDays { revision: Revision(revision), day_starts } => {
                if !self.is_extended(None) {
                    return Err(unknown_object("timetable", "settings"));
                }
                check_revision("settings", Some(Revision(revision)), Some(self.settings_revision))?;
                let mut settings = self.settings.clone();
                settings.day_starts = day_starts;
                self.settings = settings.normalise()?;
                self.emit_revised(ObjectKind::Settings, "settings", revision)?;
            }
            other => panic!("{other:?} is not an extension"),
        }
        Ok(Reply::Done)
    }
}
