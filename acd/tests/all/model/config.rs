//! The roster, skills, calendars, principals, settings.

use std::collections::BTreeSet;

use acd::command::{ConfigCommand, Put, SiteCommand};
use acd::config::{
    AgentConfig, Assignment, Object, Provider, RecordingRules, WholeAgent, WholeCalendar,
    WholeChoice, WholePrincipal, WholeQueue, WholeSettings, WholeSite, WholeSkill,
    normalise_customer_attributes, normalise_teams,
};
use acd::event::{AgentEvent, Event, ObjectKind};
use acd::ids::{AgentId, PrincipalId, QueueId, Revision, SiteId};
use acd::limits;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::scope::Scope;
use acd::time::Millis;

use super::entities::{Agent, CalendarEntry, Presence, Principal, TemporaryMove};
use super::{Model, Outcome, unknown_object};

/// Checks that the configuration object `id`, such as a queue, is at the `expected` revision, if
/// one is given. A missing object has revision 0.
pub fn check_revision(
    id: &str,
    expected: Option<Revision>,
    actual_revision: Option<u64>,
) -> Result<(), Rejection> {
    let actual = Revision(actual_revision.unwrap_or(0));
    match expected {
        Some(expected) if expected != actual => {
            Err(Rejection::StaleRevision { id: id.into(), expected, actual })
        }
        _ => Ok(()),
    }
}

pub fn check_unused(id: &str, used: bool) -> Result<(), Rejection> {
    if used { Err(Rejection::InUse { id: id.into(), by: String::new() }) } else { Ok(()) }
}

/// Checks that `duration` is between `min` ms and the longest duration that can be configured.
pub fn within(duration: Millis, min: u64) -> Result<(), Rejection> {
    let max = limits::DURATION_MAX.0;
    if (min..=max).contains(&duration.0) {
        return Ok(());
    }
    Err(Rejection::OutOfRange { what: "duration", value: duration.0, min, max })
}

/// Returns an agent's queue assignments with the queue `from` replaced by `to`, keeping the better
/// grade if both are present.
pub fn merge_assignments(queues: &[Assignment], from: &QueueId, to: &QueueId) -> Vec<Assignment> {
    let mut merged: Vec<Assignment> = Vec::new();
    for assignment in queues {
        let queue = if assignment.queue == *from { to.clone() } else { assignment.queue.clone() };
        match merged.iter_mut().find(|a| a.queue == queue) {
            Some(same) => same.grade = same.grade.min(assignment.grade),
            None => merged.push(Assignment { queue, grade: assignment.grade }),
        }
    }
    merged.sort();
    merged
}

impl Model {
    pub fn emit_revised(&mut self, kind: ObjectKind, id: &str, revision: u64) -> Outcome {
        let revision = Revision(revision);
        self.events.push(Event::Config { kind, id: id.into(), revision: Some(revision) });
        Ok(Reply::Revised { revision })
    }

    pub fn emit_deleted(&mut self, kind: ObjectKind, id: &str) -> Outcome {
        self.events.push(Event::Config { kind, id: id.into(), revision: None });
        Ok(Reply::Done)
    }

    pub fn config_command(&mut self, command: ConfigCommand) -> Outcome {
        use ConfigCommand as C;
        match command {
            C::Put(put) => self.put_object(put),
            C::PutQueue { config, expected } => self.put_queue(config, expected),
            C::DeleteQueue { queue, successor, expected } => {
                self.delete_queue(&queue, successor.as_ref(), expected)
            }
            C::CloseQueue { queue, until, flush, expected } => {
                self.close_queue(&queue, until, flush, expected)
            }
            C::ReopenQueue { queue, expected } => {
                let revision = self.find_queue(&queue)?.revision;
                check_revision(queue.as_str(), expected, Some(revision))?;
                self.reopen(&queue);
                Ok(Reply::Revised { revision: Revision(self.queues[&queue].revision) })
            }
            C::PutCalendar { config, expected } => {
                let config = config.normalise()?;
                let id = config.id.clone();
                let old = self.calendars.get(&id).map(|c| (c.seq, c.revision));
                check_revision(id.as_str(), expected, old.map(|(_, revision)| revision))?;
                let seq = old.map_or_else(|| self.next_seq(), |(seq, _)| seq);
                let revision = old.map_or(0, |(_, revision)| revision) + 1;
                let alarm = self.alarm_of(config.covers_until);
                let entry = CalendarEntry { config, seq, revision, alarm };
                let same = |old: &CalendarEntry| self.has_same_hours(&old.config, &entry.config);
                if !self.calendars.get(&id).is_none_or(same) {
                    self.mark_outdated(Some(id.clone()));
                }
                self.calendars.insert(id.clone(), entry);
                self.review_calendar(&id);
                self.emit_revised(ObjectKind::Calendar, id.as_str(), revision)
            }
            C::DeleteCalendar { calendar, expected } => {
                let Some(entry) = self.calendars.get(&calendar) else {
                    return Err(unknown_object("calendar", calendar.as_str()));
                };
                check_revision(calendar.as_str(), expected, Some(entry.revision))?;
                let mut queues = self.queues.values();
                let used = queues.any(|q| q.config.calendar.as_ref() == Some(&calendar));
                check_unused(calendar.as_str(), used)?;
                self.calendars.remove(&calendar);
                self.timetables.remove(&Some(calendar.clone()));
                self.emit_deleted(ObjectKind::Calendar, calendar.as_str())
            }
            C::PutSkill { skill, name, expected } => {
                let old = self.skills.get(&skill).map(|(_, revision)| *revision);
                check_revision(skill.as_str(), expected, old)?;
                let revision = old.unwrap_or(0) + 1;
                self.skills.insert(skill.clone(), (name, revision));
                self.emit_revised(ObjectKind::Skill, skill.as_str(), revision)
            }
            C::DeleteSkill { skill, expected } => {
                let Some((_, revision)) = self.skills.get(&skill) else {
                    return Err(unknown_object("skill", skill.as_str()));
                };
                check_revision(skill.as_str(), expected, Some(*revision))?;
                let used = self.agents.values().any(|a| a.level(&skill).is_some())
                    || self.queues.values().any(|q| {
                        q.config.steps.iter().any(|s| s.skills.iter().any(|r| r.skill == skill))
                    })
                    || self
                        .contacts
                        .values()
                        .any(|c| c.requirements.iter().any(|r| r.skill == skill));
                check_unused(skill.as_str(), used)?;
                self.skills.remove(&skill);
                self.emit_deleted(ObjectKind::Skill, skill.as_str())
            }
            C::PutAgent { config, expected } => self.put_agent(config, expected),
            C::DeleteAgent { agent, expected } => {
                let found = self.find_agent(&agent)?;
                check_revision(agent.as_str(), expected, Some(found.revision))?;
                if found.presence != Presence::Offline || self.is_busy(&agent) {
                    return Err(Rejection::AgentBusy { agent: agent.as_str().into() });
                }
                self.agents.remove(&agent);
                if let Ok(principal) = PrincipalId::new(agent.as_str()) {
                    self.prune_if_roleless(&principal);
                }
                self.emit_deleted(ObjectKind::Agent, agent.as_str())
            }
            C::MoveAgent { agent, queues, home_site, duration, expected } => {
                self.move_agent(&agent, queues, home_site, duration, expected)
            }
            C::EndMove { agent, expected } => {
                let found = self.find_agent(&agent)?;
                check_revision(agent.as_str(), expected, Some(found.revision))?;
                if found.moved.is_none() {
                    return Err(Rejection::InvalidConfig { what: "not moved for a while" });
                }
                self.end_move(&agent);
                Ok(Reply::Revised { revision: Revision(self.agents[&agent].revision) })
            }
            C::PutPrincipal { principal, roles, site, expected } => {
                self.put_principal(principal, roles, site, expected)
            }
            C::PutScope { principal, scope, expected } => {
                let Some(found) = self.principals.get(&principal) else {
                    return Err(unknown_object("principal", principal.as_str()));
                };
                check_revision(principal.as_str(), expected, Some(found.revision))?;
                let scope = self.limit(found.roles, scope)?;
                let revision = self.principals[&principal].revision + 1;
                let found = self.principals.get_mut(&principal).expect("the entry exists");
                (found.scope, found.revision) = (scope, revision);
                self.emit_revised(ObjectKind::Principal, principal.as_str(), revision)
            }
            C::DeletePrincipal { principal, expected } => {
                let Some(found) = self.principals.get(&principal) else {
                    return Err(unknown_object("principal", principal.as_str()));
                };
                check_revision(principal.as_str(), expected, Some(found.revision))?;
                self.check_admin_remains(&principal, Roles::NONE)?;
                let used = self
                    .contacts
                    .values()
                    .any(|c| c.ingress == principal && !self.can_leave_connector(c));
                check_unused(principal.as_str(), used)?;
                self.vacate_connector(&principal);
                self.principals.remove(&principal);
                if self.is_ingress_lost(&principal) {
                    self.ingresses.remove(&principal);
                }
                self.revoke_tokens_of(&principal);
                self.prune_if_roleless(&principal);
                self.emit_deleted(ObjectKind::Principal, principal.as_str())
            }
            C::PutTimetable { of, rules } => {
                if let Some(id) = of.as_ref().filter(|id| !self.calendars.contains_key(id)) {
                    return Err(unknown_object("calendar", id.as_str()));
                }
                self.timetables.remove(&of);
                self.timetables.extend(rules.map(|rules| (of, (rules, true))));
                Ok(Reply::Done)
            }
            C::DeleteScript { .. } => unreachable!("the model has no scripts"),
            C::DeleteFlow { .. } => unreachable!("the model has no IVR"),
            C::ReplayWebhook { .. } => unreachable!("the model has no rejected events"),
            C::PutChoice { config, expected } => self.put_code(config, expected),
            C::DeleteChoice { list, choice, expected } => self.delete_code(list, choice, expected),
            C::PutCallbacks { queue, rules, expected } => {
                self.put_callbacks(&queue, rules, expected)
            }
            C::PutRecording { queue, rules, expected } => {
                self.put_recording(&queue, rules, expected)
            }
            C::PutCard { queue, rules, expected } => self.put_screen_pop(&queue, rules, expected),
            C::PutPhone { agent, phone, expected } => self.put_phone(&agent, phone, expected),
            C::PutTeams { agent, teams, expected } => {
                check_revision(agent.as_str(), expected, Some(self.find_agent(&agent)?.revision))?;
                let once: BTreeSet<_> = teams.iter().cloned().collect();
                if teams.len() > limits::TEAMS_PER_AGENT_MAX {
                    let max = limits::TEAMS_PER_AGENT_MAX as u64;
                    return Err(Rejection::LimitReached { what: "teams of an agent", max });
                }
                if once.len() < teams.len() {
                    return Err(Rejection::NamedTwice { what: "team", id: String::new() });
                }
                let found = self.am(&agent);
                found.teams = once.into_iter().collect();
                found.revision += 1;
                let revision = found.revision;
                self.emit_revised(ObjectKind::Agent, agent.as_str(), revision)
            }
            C::PutWebhook { config, secret, expected } => {
                self.put_webhook(config, secret, expected)
            }
            C::DeleteWebhook { webhook, expected } => self.delete_webhook(&webhook, expected),
            C::ReportWebhook { webhook, sender, progress } => {
                self.report_webhook(&webhook, sender, progress)
            }
            C::PutRetention { keep, expected } => {
                check_revision("settings", expected, Some(self.settings_revision))?;
                keep.normalise()?;
                self.settings_revision += 1;
                self.emit_revised(ObjectKind::Settings, "settings", self.settings_revision)
            }
            C::PutProvider { provider, expected } => {
                check_revision("settings", expected, Some(self.settings_revision))?;
                self.provider = self.checked_provider(provider)?;
                self.settings_revision += 1;
                self.emit_revised(ObjectKind::Settings, "settings", self.settings_revision)
            }
            C::PutCustomerAttributes { attributes, expected } => {
                check_revision("settings", expected, Some(self.settings_revision))?;
                self.customer_attributes = normalise_customer_attributes(attributes)?;
                self.settings_revision += 1;
                self.emit_revised(ObjectKind::Settings, "settings", self.settings_revision)
            }
            C::PutSettings { settings, expected } => {
                check_revision("settings", expected, Some(self.settings_revision))?;
                let settings = settings.normalise()?;
                if !self.has_same_days(&settings) {
                    self.mark_outdated(None);
                }
                self.carry_over_day(&settings);
                self.settings = settings;
                self.settings_revision += 1;
                self.emit_revised(ObjectKind::Settings, "settings", self.settings_revision)
            }
        }
    }

    fn limit(&self, roles: Roles, scope: Scope) -> Result<Option<Scope>, Rejection> {
        let scope = scope.normalise()?;
        if scope == Scope::default() {
            return Ok(None);
        }
        if roles.contains(Role::Admin) || roles.contains(Role::Gateway) {
            return Err(Rejection::InvalidConfig { what: "no limits" });
        }
        self.check_scope_names(&scope)?;
        Ok(Some(scope))
    }

    fn check_scope_names(&self, scope: &Scope) -> Result<(), Rejection> {
        scope.queues.iter().try_for_each(|queue| self.find_queue(queue).map(drop))?;
        scope.sites.iter().try_for_each(|site| self.find_site(site).map(drop))
    }

    fn checked_provider(&self, provider: Option<Provider>) -> Result<Option<Provider>, Rejection> {
        let provider = provider.map(Provider::normalise).transpose()?;
        let groups = provider.iter().flat_map(|provider| &provider.roles);
        groups.filter_map(|of| of.scope.as_ref()).try_for_each(|of| self.check_scope_names(of))?;
        Ok(provider)
    }

    /// Applies a `Put` command, which atomically sets all fields of a configuration object, such as
    /// a queue or agent. The effect is that of the separate commands for those fields.
    fn put_object(&mut self, Put { rules: _, object, expected }: Put) -> Outcome {
        use ConfigCommand as C;
        match object {
            Object::Script(_) => unreachable!("the model has no scripts"),
            Object::ChannelConfig(_) | Object::ScoreCard(_) | Object::QualityPolicy(_) => {
                unreachable!("the model has no reviews")
            }
            Object::Flow(_) => unreachable!("the model has no IVR"),
            Object::BackupSettings(_) => unreachable!("the model has no backups"),
            Object::Queue(queue) => {
                let WholeQueue { config, callbacks, recording, card: screen_pop, options, .. } =
                    *queue;
                callbacks.normalise()?;
                recording.map(RecordingRules::normalise).transpose()?;
                let screen_pop = screen_pop.normalise()?;
                let id = config.id.clone();
                let reply = self.put_queue(config, expected)?;
                let queue = self.qm(&id);
                (queue.callbacks, queue.recording, queue.options) = (callbacks, recording, options);
                queue.screen_pop = screen_pop;
                Ok(reply)
            }
            Object::Agent(agent) => {
                let WholeAgent { config, phone, teams, options } = *agent;
                let teams = normalise_teams(teams)?;
                if let Some(phone) = &phone {
                    self.find_site(&phone.site)?;
                }
                let id = config.id.clone();
                let reply = self.put_agent(config, expected)?;
                self.change_phone(&id, |agent| agent.phone = phone);
                let agent = self.am(&id);
                (agent.teams, agent.options) = (teams, options);
                Ok(reply)
            }
            Object::Site(site) => {
                let WholeSite { config, options: _ } = *site;
                self.site_command(SiteCommand::Put { config, expected })
            }
            Object::Skill(skill) => {
                let WholeSkill { id: skill, name, options: _ } = *skill;
                self.config_command(C::PutSkill { skill, name, expected })
            }
            Object::Choice(choice) => {
                let WholeChoice { config, options: _ } = *choice;
                self.put_code(config, expected)
            }
            Object::Calendar(calendar) => {
                let WholeCalendar { config, rules, options: _ } = *calendar;
                let of = Some(config.id.clone());
                let reply = self.config_command(C::PutCalendar { config, expected })?;
                self.config_command(C::PutTimetable { of, rules })?;
                Ok(reply)
            }
            Object::Principal(who) => {
                let WholePrincipal { id, roles, site, scope, options: _ } = *who;
                let scope = self.limit(roles, scope)?;
                let reply = self.put_principal(id.clone(), roles, site, expected)?;
                self.principals.get_mut(&id).expect("the entry exists").scope = scope;
                Ok(reply)
            }
            Object::Settings(settings) => {
                let WholeSettings { config, days, keep, provider, customer_attributes, options: _ } =
                    *settings;
                let config = config.normalise()?;
                keep.normalise()?;
                let customer_attributes = normalise_customer_attributes(customer_attributes)?;
                let provider = self.checked_provider(provider)?;
                let reply = self.config_command(C::PutSettings { settings: config, expected })?;
                self.config_command(C::PutTimetable { of: None, rules: days })?;
                (self.provider, self.customer_attributes) = (provider, customer_attributes);
                Ok(reply)
            }
        }
    }

    fn put_agent(&mut self, config: AgentConfig, expected: Option<Revision>) -> Outcome {
        let config = config.normalise()?;
        self.find_site(&config.home_site)?;
        if let Some((skill, _)) = config.skills.iter().find(|(s, _)| !self.skills.contains_key(s)) {
            return Err(unknown_object("skill", skill.as_str()));
        }
        for assignment in &config.queues {
            self.find_queue(&assignment.queue)?;
        }
        let id = config.id.clone();
        let old = self.agents.get(&id).map(|a| a.revision);
        check_revision(id.as_str(), expected, old)?;
        let revision = old.unwrap_or(0) + 1;
        if old.is_some() {
            let agent = self.am(&id);
            agent.config = config;
            agent.revision = revision;
            self.update_work_site(&id);
        } else {
            let seq = self.next_seq();
            self.agents.insert(id.clone(), Agent::new(config, seq, self.now));
        }
        self.emit_revised(ObjectKind::Agent, id.as_str(), revision)
    }

    fn move_agent(
        &mut self,
        id: &AgentId,
        mut queues: Vec<Assignment>,
        home_site: Option<SiteId>,
        duration: Option<Millis>,
        expected: Option<Revision>,
    ) -> Outcome {
        check_revision(id.as_str(), expected, Some(self.find_agent(id)?.revision))?;
        queues.sort();
        if queues.len() > limits::QUEUES_PER_AGENT_MAX {
            let max = limits::QUEUES_PER_AGENT_MAX as u64;
            return Err(Rejection::LimitReached { what: "queues of an agent", max });
        }
        if let Some(twice) = queues.windows(2).find(|w| w[0].queue == w[1].queue) {
            let id = twice[0].queue.as_str().into();
            return Err(Rejection::NamedTwice { what: "queue", id });
        }
        for assignment in &queues {
            self.find_queue(&assignment.queue)?;
        }
        if let Some(site) = &home_site {
            self.find_site(site)?;
        }
        if let Some(duration) = duration {
            within(duration, 1)?;
        }
        let until = duration.map(|d| self.now.plus(d));
        let agent = self.am(id);
        match until {
            Some(until) => {
                let home_site = home_site.unwrap_or(agent.home_site().clone());
                agent.moved = Some(TemporaryMove { queues, home_site, until });
            }
            None => {
                agent.config.queues = queues;
                agent.config.home_site = home_site.unwrap_or(agent.config.home_site.clone());
                agent.moved = None;
            }
        }
        agent.revision += 1;
        let revision = agent.revision;
        self.emit_agent_event(id, AgentEvent::Moved { until });
        self.update_work_site(id);
        self.emit_revised(ObjectKind::Agent, id.as_str(), revision)
    }

    pub fn end_move(&mut self, id: &AgentId) {
        let agent = self.am(id);
        agent.moved = None;
        agent.revision += 1;
        let revision = Some(Revision(agent.revision));
        self.emit_agent_event(id, AgentEvent::MoveEnded);
        self.update_work_site(id);
        let (kind, id) = (ObjectKind::Agent, id.as_str().into());
        self.events.push(Event::Config { kind, id, revision });
    }

    fn put_principal(
        &mut self,
        id: PrincipalId,
        roles: Roles,
        site: Option<SiteId>,
        expected: Option<Revision>,
    ) -> Outcome {
        if id.as_str().starts_with("node-") {
            return Err(Rejection::ReservedName { name: id.as_str().into() });
        }
        if roles.contains(Role::Node) || roles.contains(Role::Agent) {
            return Err(Rejection::InvalidConfig { what: "roles that are not given by hand" });
        }
        if let Some(site) = &site {
            self.find_site(site)?;
        }
        let old = self.principals.get(&id).map(|p| p.revision);
        check_revision(id.as_str(), expected, old)?;
        if old.is_some() {
            self.check_admin_remains(&id, roles)?;
        }
        let revision = old.unwrap_or(0) + 1;
        let scope = self.principals.get(&id).and_then(|existing| existing.scope.clone());
        let before = self.principals.insert(id.clone(), Principal { roles, site, revision, scope });
        let was_admin = before.as_ref().is_some_and(|before| before.roles.contains(Role::Admin));
        if was_admin && !roles.contains(Role::Admin) {
            self.revoke_tokens_of(&id);
        }
        if self.feature_level >= 7 && before.is_some_and(|before| !before.roles.is_empty()) {
            self.prune_if_roleless(&id);
        }
        self.emit_revised(ObjectKind::Principal, id.as_str(), revision)
    }

    fn check_admin_remains(&self, except: &PrincipalId, roles: Roles) -> Result<(), Rejection> {
        if roles.contains(Role::Admin) || self.other_admin_can_act(except) {
            return Ok(());
        }
        Err(Rejection::InvalidConfig { what: "the last admin stays admin" })
    }
}
