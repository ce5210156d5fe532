//! Elevations and alarms.

use acd::alarm::Alarm;
use acd::command::{Command, DutyCommand, NewSession, Request};
use acd::elevation::Elevation;
use acd::event::{self, Event};
use acd::ids::{AgentId, AlarmId, PrincipalId, Seq};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::Role;
use acd::sign_in::SignInSession;
use acd::text::Label;
use acd::time::{LogTime, Millis};

use super::{Model, Outcome, unknown};

impl Model {
    /// Returns the unexpired elevations, in creation order.
    pub fn good_elevations(&self) -> Vec<&Elevation> {
        self.elevations.iter().filter(|elevation| elevation.until > self.now).collect()
    }

    /// Checks whether a request that specifies an elevation may be applied.
    pub fn may_change(
        &self,
        principal: &PrincipalId,
        request: &Request,
        command: &Command,
    ) -> Result<(), Rejection> {
        let Some(named) = request.elevation else { return Ok(()) };
        let good = self.good_elevations();
        let is_it = |known: &&&Elevation| known.number == named && known.principal == *principal;
        let is_free = match command {
            Command::Duty(duty) => !matches!(duty, DutyCommand::ShelveAlarm { .. }),
            _ => false,
        };
        match is_free || good.iter().any(|known| is_it(&known)) {
            true => Ok(()),
            false => Err(Rejection::NotElevated { why: "it is over" }),
        }
    }

    pub fn duty_command(
        &mut self,
        principal: &PrincipalId,
        reason: Option<Label>,
        command: DutyCommand,
    ) -> Outcome {
        let (now, has_notes) = (self.now, self.version >= 4);
        match command {
            DutyCommand::SignIn { way, session } => {
                if let Some(session) = session {
                    self.open_session(principal, way, session)?;
                }
            }
            DutyCommand::Read { .. } => {}
            DutyCommand::Access { key, .. } => self.erased.0 = self.erased.0.or(key),
            DutyCommand::SignOut { session } => {
                let known = self.sign_ins.get(&session);
                if known.is_none_or(|known| known.principal != *principal) {
                    return Err(unknown("session", session.as_str()));
                }
                self.sign_ins.remove(&session);
                let principal = principal.clone();
                self.events.push(Event::Identity { principal, revoked: true });
            }
            DutyCommand::SetPassword { invitation, password } => {
                return self.set_password(principal, invitation, password);
            }
            DutyCommand::Elevate { duration } => {
                let (min, max) = (60_000, 8 * 3_600_000);
                if duration.0 < min || duration.0 > max {
                    let (what, value) = ("elevation", duration.0);
                    return Err(Rejection::OutOfRange { what, value, min, max });
                }
                if self.good_elevations().len() == 256 {
                    return Err(Rejection::LimitReached { what: "elevations", max: 256 });
                }
                let (number, until) = (Seq(self.next_seq()), now.plus(duration));
                let elevation = Elevation { number, principal: principal.clone(), until };
                self.elevations.push(elevation.clone());
                return Ok(Reply::Elevated(elevation));
            }
            DutyCommand::StepDown { elevation } => {
                let good = self.good_elevations();
                let known = good.into_iter().find(|known| known.number == elevation).cloned();
                let known = known.ok_or_else(|| unknown("elevation", &elevation.0.to_string()))?;
                let is_admin = self.roles_of(principal).contains(Role::Admin);
                if known.principal != *principal && !is_admin {
                    let owner = known.principal.to_string();
                    return Err(Rejection::NotYours { principal: principal.to_string(), owner });
                }
                self.elevations.retain(|other| *other != known);
            }
            DutyCommand::RaiseAlarm { alarm, text, critical } => {
                let known = self.alarms.iter().position(|known| known.id == alarm);
                if known.is_some_and(|at| {
                    (&self.alarms[at].text, self.alarms[at].critical) == (&text, critical)
                }) {
                    return Ok(Reply::Done);
                }
                if known.is_none() && self.alarms.len() == 256 {
                    self.drop_least_alarm(critical)?;
                }
                let event =
                    event::Alarm::Raised { alarm: alarm.clone(), text: text.clone(), critical };
                self.events.push(Event::Alarm(event));
                match known {
                    Some(at) => {
                        (self.alarms[at].text, self.alarms[at].critical) = (text, critical);
                    }
                    None => self.alarms.push(Alarm {
                        id: alarm,
                        text,
                        critical,
                        since: now,
                        acknowledged_by: None,
                        acknowledged_since: None,
                        note: None,
                        shelved_until: None,
                    }),
                }
            }
            DutyCommand::ClearAlarm { alarm } => {
                if self.alarms.iter().any(|known| known.id == alarm) {
                    self.clear(&alarm);
                }
            }
            DutyCommand::AcknowledgeAlarm { alarm } => {
                let alarm = self.alarm(&alarm)?;
                let before = alarm.acknowledged_by.replace(principal.clone());
                if has_notes {
                    let is_new = before.as_ref() != Some(principal);
                    if is_new || alarm.acknowledged_since.is_none() {
                        alarm.acknowledged_since = Some(now);
                    }
                    alarm.note = reason.or(alarm.note.take());
                }
            }
            DutyCommand::ShelveAlarm { alarm, duration } => {
                let (min, max) = (60_000, 7 * 86_400_000);
                if duration.0 != 0 && (duration.0 < min || duration.0 > max) {
                    let (what, value) = ("shelved", duration.0);
                    return Err(Rejection::OutOfRange { what, value, min, max });
                }
                let until = (duration > Millis::ZERO).then(|| now.plus(duration));
                self.alarm(&alarm)?.shelved_until = until;
            }
        }
        Ok(Reply::Done)
    }

    fn open_session(
        &mut self,
        principal: &PrincipalId,
        way: Label,
        NewSession { key, expires, ssh_key, vouched }: NewSession,
    ) -> Result<(), Rejection> {
        let now = if self.replay { LogTime(0) } else { self.now };
        if expires <= now {
            let (what, value) = ("end of a session", expires.0);
            return Err(Rejection::OutOfRange { what, value, min: now.0 + 1, max: u64::MAX });
        }
        if let Some(ssh_key) = &ssh_key {
            let known = self.ssh_keys.get(ssh_key).filter(|known| known.principal == *principal);
            if known.is_none_or(|known| known.expires.is_some_and(|expires| expires <= now)) {
                return Err(unknown("SSH key", ssh_key.as_str()));
            }
        }
        if vouched && self.voucher(principal).is_none() {
            return Err(unknown("word", principal.as_str()));
        }
        self.forget_ended_sessions();
        self.sign_ins.remove(&key);
        let theirs = self.sign_ins.values().filter(|known| known.principal == *principal);
        let mut theirs: Vec<_> = theirs.map(|known| (known.expires, known.key.clone())).collect();
        theirs.sort();
        if theirs.len() == 20 {
            self.sign_ins.remove(&theirs[0].1);
            self.events.push(Event::Identity { principal: principal.clone(), revoked: true });
        }
        let longest = if self.replay { expires } else { now.plus(Millis::hours(12)) };
        let session = SignInSession {
            key: key.clone(),
            principal: principal.clone(),
            way,
            began: self.now,
            expires: expires.min(longest),
            ssh_key,
            vouched,
        };
        self.sign_ins.insert(key, session);
        Ok(())
    }

    pub fn forget_ended_sessions(&mut self) {
        let now = if self.replay { LogTime(0) } else { self.now };
        let over = self.sign_ins.values().filter(|known| !self.is_signed_in(known, now));
        let over: Vec<_> = over.map(|known| known.key.clone()).collect();
        self.sign_ins.retain(|key, _| !over.contains(key));
    }

    /// Returns whether a session is valid. An agent's session is extended by up to 12 hours while
    /// the agent has a contact.
    fn is_signed_in(&self, session: &SignInSession, now: LogTime) -> bool {
        let agent = AgentId::new(session.principal.as_str()).ok();
        let agent = agent.filter(|agent| self.agents.contains_key(agent));
        let is_extended = self.version >= 4 && session.expires.plus(Millis::hours(12)) > now;
        session.expires > now || is_extended && agent.is_some_and(|agent| self.is_busy(&agent))
    }

    /// Makes room for a critical alarm by dropping the newest non-critical one.
    fn drop_least_alarm(&mut self, critical: bool) -> Result<(), Rejection> {
        let mut least: Vec<_> = self.alarms.iter().filter(|known| !known.critical).collect();
        least.sort_by_key(|known| (known.since, known.id.clone()));
        match least.last().filter(|_| critical).map(|known| known.id.clone()) {
            Some(last) => {
                self.clear(&last);
                Ok(())
            }
            None => Err(Rejection::LimitReached { what: "alarms", max: 256 }),
        }
    }

    fn clear(&mut self, alarm: &AlarmId) {
        self.alarms.retain(|known| known.id != *alarm);
        self.events.push(Event::Alarm(event::Alarm::Cleared { alarm: alarm.clone() }));
    }

    fn alarm(&mut self, id: &AlarmId) -> Result<&mut Alarm, Rejection> {
        let known = self.alarms.iter_mut().find(|known| known.id == *id);
        known.ok_or_else(|| unknown("alarm", id.as_str()))
    }
}
