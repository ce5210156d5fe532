//! Elevations and alarms.

use alloc::format;

use super::{Outcome, unknown_object};
use crate::alarm::Alarm;
use crate::centre::Centre;
use crate::command::{Command, OperationsCommand, Request};
use crate::config::limit;
use crate::elevation::{ELEVATION_LEVEL, Elevation};
use crate::event::{self, Event};
use crate::ids::{AlarmId, PrincipalId, Seq};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::{Role, Roles};
use crate::text::Label;
use crate::time::Millis;
use crate::{level, limits};

impl Centre {
    pub(super) fn operations_command(
        &mut self,
        principal: &PrincipalId,
        reason: Option<&Label>,
        command: OperationsCommand,
    ) -> Outcome {
        match command {
            OperationsCommand::Elevate { duration } => self.elevate(principal, duration),
            OperationsCommand::StepDown { elevation } => self.drop_elevation(principal, elevation),
            OperationsCommand::RaiseAlarm { alarm, text, critical } => {
                self.raise_alarm(alarm, text, critical)
            }
            OperationsCommand::ClearAlarm { alarm } => {
                // A previous leader may already have cleared it.
                if self.alarms.remove(&alarm).is_some() {
                    self.events.push(Event::Alarm(event::Alarm::Cleared { alarm }));
                }
                Ok(Reply::Done)
            }
            OperationsCommand::AcknowledgeAlarm { alarm } => {
                self.acknowledge_alarm(&alarm, principal, reason)
            }
            OperationsCommand::ShelveAlarm { alarm, duration } => {
                self.shelve_alarm(&alarm, duration)
            }
            OperationsCommand::SignIn { way, session } => self.sign_in(principal, way, session),
            OperationsCommand::SignOut { session } => self.sign_out(principal, &session),
            OperationsCommand::SetPassword { invitation, password } => {
                self.set_password(principal, &invitation, password)
            }
            // Only recorded in the audit log.
            OperationsCommand::Read { .. } => Ok(Reply::Done),
            OperationsCommand::Access { key, .. } => {
                if key.is_some() && self.erasures.key().is_none() {
                    alloc::sync::Arc::make_mut(&mut self.erasures).key = key;
                }
                Ok(Reply::Done)
            }
        }
    }

    /// Checks that the elevation (time-limited write access) named in `request`, if any, is valid.
    ///
    /// # Errors
    ///
    /// Returns [`Rejection::NotElevated`] if the elevation has expired or does not belong to the
    /// principal.
    pub fn check_elevation(
        &self,
        principal: &PrincipalId,
        request: &Request,
        command: &Command,
    ) -> Result<(), Rejection> {
        let takes_one =
            || self.supports_level(ELEVATION_LEVEL) && command.metadata().takes_elevation;
        let Some(number) = request.elevation.filter(|_| takes_one()) else { return Ok(()) };
        let why = match self.elevations.get(&number) {
            _ if number == Seq(0) => "this console only looks",
            Some(existing) if existing.principal != *principal => {
                "its elevation is somebody else's"
            }
            Some(existing) if existing.is_good(self.clocks.now) => return Ok(()),
            _ => "its elevation is over",
        };
        Err(Rejection::NotElevated { why })
    }

    /// Removes the elevation (time-limited write access) from a request if the cluster's feature
    /// level predates elevations, so that older binaries, which lack the field, reach the same
    /// state.
    pub(crate) fn strip_unsupported_elevation(&self, request: Request) -> Request {
        let elevation = request.elevation.filter(|_| self.supports_level(ELEVATION_LEVEL));
        Request { elevation, ..request }
    }

    fn elevate(&mut self, principal: &PrincipalId, duration: Millis) -> Outcome {
        let (min, max) = (limits::ELEVATION_MIN, limits::ELEVATION_MAX);
        check_range("ms of an elevation", duration, min, max)?;
        let now = self.clocks.now;
        let active = self.elevations.values().filter(|existing| existing.is_good(now)).count();
        limit("elevations at one time", active + 1, limits::ELEVATIONS_MAX)?;
        if self.supports_level(level::PRINCIPAL_QUOTAS) {
            let own = self.elevations.values().filter(|existing| existing.principal == *principal);
            let own = own.filter(|existing| existing.is_good(now)).count();
            limit("elevations of one principal", own + 1, limits::ELEVATIONS_PER_PRINCIPAL_MAX)?;
        }
        self.elevations.retain(|_, existing| existing.is_good(now));
        // `Centre::inverse` has already predicted this number.
        let number = self.next_seq();
        let until = now.plus(duration);
        let elevation = Elevation { number, principal: principal.clone(), until };
        self.elevations.insert(number, elevation.clone());
        Ok(Reply::Elevated(elevation))
    }

    fn drop_elevation(&mut self, principal: &PrincipalId, number: Seq) -> Outcome {
        let now = self.clocks.now;
        let existing = self.elevations.get(&number).filter(|existing| existing.is_good(now));
        let existing =
            existing.ok_or_else(|| unknown_object("elevation", &format!("{}", number.0)))?;
        if existing.principal != *principal
            && !self.has_any_role(principal, Roles::of(&[Role::Admin]))
        {
            let (principal, owner) =
                (principal.as_str().into(), existing.principal.as_str().into());
            return Err(Rejection::NotYours { principal, owner });
        }
        self.elevations.remove(&number);
        Ok(Reply::Done)
    }

    fn raise_alarm(&mut self, id: AlarmId, text: Label, critical: bool) -> Outcome {
        match self.alarms.get_mut(&id) {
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
                self.alarms.insert(id.clone(), alarm);
            }
        }
        self.events.push(Event::Alarm(event::Alarm::Raised { alarm: id, text, critical }));
        Ok(Reply::Done)
    }

    /// Makes room for a new alarm if the limit on active alarms is reached. A critical alarm evicts
    /// the newest non-critical one; otherwise the new alarm is rejected.
    fn make_room_for_alarm(&mut self, critical: bool) -> Result<(), Rejection> {
        if self.alarms.len() < limits::ALARMS_MAX {
            return Ok(());
        }
        let others = self.alarms.values().filter(|alarm| critical && !alarm.critical);
        let last =
            others.max_by_key(|alarm| (alarm.since, &alarm.id)).map(|alarm| alarm.id.clone());
        let Some(last) = last else {
            let max = limits::ALARMS_MAX as u64;
            return Err(Rejection::LimitReached { what: "alarms at one time", max });
        };
        self.alarms.remove(&last);
        self.events.push(Event::Alarm(event::Alarm::Cleared { alarm: last }));
        Ok(())
    }

    /// Acknowledges an alarm, which makes `principal` its owner. A `note` replaces the alarm's
    /// handover note; `None` keeps the existing one.
    fn acknowledge_alarm(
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

    fn shelve_alarm(&mut self, id: &AlarmId, duration: Millis) -> Outcome {
        if duration != Millis::ZERO {
            let (min, max) = (limits::SHELVED_MIN, limits::SHELVED_MAX);
            check_range("ms for which an alarm is shelved", duration, min, max)?;
        }
        let until = self.clocks.now.plus(duration);
        self.find_alarm(id)?.shelved_until = (duration != Millis::ZERO).then_some(until);
        Ok(Reply::Done)
    }

    fn find_alarm(&mut self, id: &AlarmId) -> Result<&mut Alarm, Rejection> {
        self.alarms.get_mut(id).ok_or_else(|| unknown_object("alarm", id.as_str()))
    }
}

fn check_range(what: &'static str, is: Millis, min: Millis, max: Millis) -> Result<(), Rejection> {
    if (min..=max).contains(&is) {
        return Ok(());
    }
    Err(Rejection::OutOfRange { what, value: is.0, min: min.0, max: max.0 })
}
