//! Configuration of sites, skills, calendars, principals and settings.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem::take;

use crate::apply::{Outcome, unknown_object};
use crate::catalogue::{CalendarEntry, Skill};
use crate::command::ConfigCommand;
use crate::command::feature_config_command;
use crate::config::{
    Calendar, CalendarOptions, PrincipalOptions, Provider, RecordingRules, Requirement, SitePolicy,
    SkillOptions, WholeSite, WholeSkill, normalise_customer_attributes,
};
use crate::event::{Event, ObjectKind};
use crate::features::dispatch;
use crate::features::object_kind;
use crate::ids::{CalendarId, PrincipalId, Revision, SiteId, SkillId};
use crate::limits;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::{Principal, Role, Roles, UNSCOPED_ROLES};
use crate::scope::Scope;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::table::{Entity, Slot, Table};
use crate::time::LogTime;

/// Rejects a configuration change if `expected` is given and differs from `actual`, the current
/// revision of object `id`. A missing object has revision 0.
pub(crate) fn check_revision(
    id: &str,
    expected: Option<Revision>,
    actual: Option<Revision>,
) -> Result<(), Rejection> {
    let actual = actual.unwrap_or_default();
    match expected {
        Some(expected) if expected != actual => {
            Err(Rejection::StaleRevision { id: id.into(), expected, actual })
        }
        _ => Ok(()),
    }
}

/// Rejects the deletion of an object that is in use, naming the first object that refers to it.
pub(crate) fn check_unused(id: &str, users: impl Iterator<Item = String>) -> Result<(), Rejection> {
    match users.min() {
        Some(by) => Err(Rejection::InUse { id: id.into(), by }),
        None => Ok(()),
    }
}

/// Rejects an insertion into a full table.
pub(crate) fn check_table_capacity<T: Entity>(
    table: &Table<T>,
    what: &'static str,
    max: usize,
) -> Result<(), Rejection> {
    if table.len() >= max {
        return Err(Rejection::LimitReached { what, max: max as u64 });
    }
    Ok(())
}

impl Centre {
    pub(crate) fn config_command(&mut self, command: ConfigCommand) -> Outcome {
        match command {
            ConfigCommand::Put(put) => self.put_whole(put),
            ConfigCommand::PutQueue { config, expected } => self.put_queue(config, expected),
            ConfigCommand::DeleteQueue { queue, successor, expected } => {
                self.delete_queue(&queue, successor.as_ref(), expected)
            }
            ConfigCommand::CloseQueue { queue, until, flush, expected } => {
                self.close_queue(&queue, until, flush, expected)
            }
            ConfigCommand::ReopenQueue { queue, expected } => self.reopen_queue(&queue, expected),
            ConfigCommand::PutCalendar { config, expected } => self.put_calendar(config, expected),
            ConfigCommand::DeleteCalendar { calendar, expected } => {
                self.delete_calendar(&calendar, expected)
            }
            ConfigCommand::PutSkill { skill: id, name, expected } => {
                let options = SkillOptions::default();
                self.put_skill(0, WholeSkill { id, name, options }, expected)
            }
            ConfigCommand::DeleteSkill { skill, expected } => self.delete_skill(&skill, expected),
            ConfigCommand::PutAgent { config, expected } => self.put_agent(config, expected),
            ConfigCommand::DeleteAgent { agent, expected } => self.delete_agent(&agent, expected),
            ConfigCommand::MoveAgent { agent, queues, home_site, duration, expected } => {
                self.move_agent(&agent, queues, home_site, duration, expected)
            }
            ConfigCommand::EndMove { agent, expected } => self.end_move_now(&agent, expected),
            ConfigCommand::PutPrincipal { principal, roles, site, expected } => {
                self.put_principal(principal, roles, site, expected)
            }
            ConfigCommand::PutScope { principal, scope, expected } => {
                self.put_scope(&principal, scope, expected)
            }
            ConfigCommand::DeletePrincipal { principal, expected } => {
                self.delete_principal(&principal, expected)
            }
            ConfigCommand::PutSettings { settings, expected } => {
                self.change_settings(expected, |centre| {
                    let settings = settings.normalise()?;
                    if !settings.has_days_of(&centre.settings, centre.clocks.now) {
                        centre.mark_timetable_outdated(None);
                    }
                    centre.settings = settings;
                    Ok(())
                })
            }
            ConfigCommand::PutCallbacks { queue, rules, expected } => {
                let rules = rules.normalise()?;
                self.amend_queue(&queue, expected, |queue| queue.callbacks = rules)
            }
            ConfigCommand::PutChoice { config, expected } => {
                self.put_code(0, config.into(), expected)
            }
            ConfigCommand::DeleteChoice { list, choice, expected } => {
                self.delete_code(list, choice, expected)
            }
            ConfigCommand::PutTimetable { of, rules } => self.put_timetable(of, rules),
            ConfigCommand::PutRetention { keep, expected } => {
                self.change_settings(expected, |centre| {
                    centre.retention = keep.normalise()?;
                    Ok(())
                })
            }
            ConfigCommand::PutProvider { provider, expected } => {
                self.change_settings(expected, |centre| {
                    centre.provider = centre.checked_provider(provider)?;
                    Ok(())
                })
            }
            ConfigCommand::PutCustomerAttributes { attributes, expected } => {
                self.change_settings(expected, |centre| {
                    // Existing contacts keep their current names.
                    centre.customer_attributes = normalise_customer_attributes(attributes)?;
                    Ok(())
                })
            }
            ConfigCommand::PutPhone { agent, phone, expected } => {
                self.put_phone(&agent, phone, expected)
            }
            ConfigCommand::PutTeams { agent, teams, expected } => {
                self.put_teams(&agent, teams, expected)
            }
            ConfigCommand::PutRecording { queue, rules, expected } => {
                let rules = rules.map(RecordingRules::normalise).transpose()?;
                self.amend_queue(&queue, expected, |queue| queue.recording = rules)
            }
            ConfigCommand::PutCard { queue, rules, expected } => {
                let rules = rules.normalise()?;
                self.amend_queue(&queue, expected, |queue| queue.card = rules)
            }
            feature_config_command!() => dispatch::misrouted(),
        }
    }

    /// Emits an event with a configuration object's new revision. Every change to an object must do
    /// so, whatever its cause, so that clients can detect stale data.
    pub(crate) fn emit_revision(&mut self, kind: ObjectKind, id: &str, revision: Revision) {
        self.events.push(Event::Config { kind, id: id.into(), revision: Some(revision) });
    }

    /// Emits an event with a configuration object's new revision, and returns that revision as the
    /// command's reply.
    pub(crate) fn emit_revised(
        &mut self,
        kind: ObjectKind,
        id: &str,
        revision: Revision,
    ) -> Outcome {
        self.emit_revision(kind, id, revision);
        Ok(Reply::Revised { revision })
    }

    /// Emits the event that a configuration object was deleted, and notifies the features.
    pub(crate) fn emit_deleted(&mut self, kind: ObjectKind, id: &str) -> Outcome {
        self.events.push(Event::Config { kind, id: id.into(), revision: None });
        // Matching classes may refer to the freed slot, which will be reused.
        self.prune_classes = true;
        dispatch::on_deletion(self, kind, id);
        Ok(Reply::Done)
    }

    // -- Sites --------------------------------------------------------------------------------------

    /// Creates or updates a site. Site options introduced after `feature_level` keep their current
    /// values.
    pub(crate) fn put_site(
        &mut self,
        feature_level: u32,
        WholeSite { config, options }: WholeSite,
        expected: Option<Revision>,
    ) -> Outcome {
        let (config, options) = (config.normalise()?, options.normalise()?);
        let id = config.id.clone();
        let slot = match self.sites.find(id.as_str()) {
            Some(slot) => {
                check_revision(id.as_str(), expected, Some(self.sites.get(slot).revision))?;
                let site = self.sites.get_mut(slot);
                site.config = config;
                site.revision.0 += 1;
                slot
            }
            None => {
                check_revision(id.as_str(), expected, None)?;
                check_table_capacity(&self.sites, "sites", limits::SITES_MAX)?;
                let seq = self.next_seq();
                self.sites.insert(Site::new(config, seq))
            }
        };
        let site = self.sites.get_mut(slot);
        site.options = options.with_newer_fields(take(&mut site.options), feature_level);
        let revision = site.revision;
        self.emit_revised(ObjectKind::Site, id.as_str(), revision)
    }

    pub(crate) fn delete_site(&mut self, id: &SiteId, expected: Option<Revision>) -> Outcome {
        let slot = self.find_site(id)?;
        check_revision(id.as_str(), expected, Some(self.sites.get(slot).revision))?;
        let nodes = self.nodes.values().filter(|n| n.site == slot);
        let nodes = nodes.map(|n| alloc::format!("node {}", n.id.0));
        let agents = self.agents.iter().filter(|a| {
            a.config.home_site == *id
                || a.home_site() == id
                || a.phones().chain(a.left_phone.as_deref()).any(|phone| phone.site == *id)
                || a.session.is_some_and(|s| s.site == slot || s.host == slot)
        });
        let agents = agents.map(|a| alloc::format!("agent {}", a.id()));
        let principals = self.principals.iter().filter(|p| p.site.as_ref() == Some(id));
        let principals = principals.map(|p| alloc::format!("principal {}", p.id));
        let queues = self.queues.iter().filter(|q| {
            let steps = q.config.steps.iter().any(|s| s.sites.contains(id));
            let shares = match &q.config.site_policy {
                SitePolicy::Shares(shares) => shares.iter().any(|(site, _)| site == id),
                _ => false,
            };
            steps || shares
        });
        let queues = queues.map(|q| alloc::format!("queue {}", q.id()));
        let contacts = self.contacts.iter().filter(|c| {
            c.site == slot && !self.can_leave_site(c) || c.engagements().any(|it| it.site == slot)
        });
        let contacts = contacts.map(|c| alloc::format!("contact {}", c.id));
        let users = nodes.chain(agents).chain(principals).chain(queues).chain(contacts);
        check_unused(id.as_str(), users)?;
        self.vacate_site(slot);
        self.revoke_tokens_of_site(id);
        self.sites.remove(slot);
        self.emit_deleted(ObjectKind::Site, id.as_str())
    }

    // -- Skills -------------------------------------------------------------------------------------

    pub(crate) fn put_skill(
        &mut self,
        rules: u32,
        WholeSkill { id, name, options }: WholeSkill,
        expected: Option<Revision>,
    ) -> Outcome {
        let options = options.normalise()?;
        let slot = match self.skills.find(id.as_str()) {
            Some(slot) => {
                check_revision(id.as_str(), expected, Some(self.skills.get(slot).revision))?;
                let skill = self.skills.get_mut(slot);
                skill.name = name;
                skill.revision.0 += 1;
                slot
            }
            None => {
                check_revision(id.as_str(), expected, None)?;
                check_table_capacity(&self.skills, "skills", limits::SKILLS_MAX)?;
                let (id, revision, options) = (id.clone(), Revision(1), SkillOptions::default());
                self.skills.insert(Skill { id, name, revision, options })
            }
        };
        let skill = self.skills.get_mut(slot);
        skill.options = options.with_newer_fields(take(&mut skill.options), rules);
        let revision = skill.revision;
        self.emit_revised(ObjectKind::Skill, id.as_str(), revision)
    }

    fn delete_skill(&mut self, id: &SkillId, expected: Option<Revision>) -> Outcome {
        let Some(slot) = self.skills.find(id.as_str()) else {
            return Err(unknown_object("skill", id.as_str()));
        };
        check_revision(id.as_str(), expected, Some(self.skills.get(slot).revision))?;
        let needs = |list: &[Requirement]| list.iter().any(|r| r.skill == *id);
        let agents = self.agents.iter().filter(|a| a.skills().iter().any(|(s, _)| s == id));
        let agents = agents.map(|a| alloc::format!("agent {}", a.id()));
        let queues = self.queues.iter().filter(|q| q.config.steps.iter().any(|s| needs(&s.skills)));
        let queues = queues.map(|q| alloc::format!("queue {}", q.id()));
        let contacts = self.contacts.iter().filter(|c| needs(&c.requirements));
        let contacts = contacts.map(|c| alloc::format!("contact {}", c.id));
        let users = agents.chain(queues).chain(contacts).chain(self.describe_island_calls());
        check_unused(
            id.as_str(),
            users.chain(object_kind::describe_users(self, "skill", id.as_str())),
        )?;
        self.skills.remove(slot);
        self.emit_deleted(ObjectKind::Skill, id.as_str())
    }

    // -- Calendars ----------------------------------------------------------------------------------

    fn put_calendar(&mut self, config: Calendar, expected: Option<Revision>) -> Outcome {
        let id = config.id.clone();
        let slot = self.configure_calendar(config, expected)?;
        let revision = self.calendars.get(slot).revision;
        self.emit_revised(ObjectKind::Calendar, id.as_str(), revision)
    }

    /// Creates or updates a calendar of opening hours. The calling function must emit the event for
    /// the new revision.
    pub(crate) fn configure_calendar(
        &mut self,
        config: Calendar,
        expected: Option<Revision>,
    ) -> Result<Slot<CalendarEntry>, Rejection> {
        let config = config.normalise()?;
        let id = config.id.clone();
        let alarm = self.calendar_alarm_time(&config);
        let slot = match self.calendars.find(id.as_str()) {
            Some(slot) => {
                let old = self.calendars.get(slot);
                check_revision(id.as_str(), expected, Some(old.revision))?;
                if !config.agrees_with(&old.config, self.clocks.now) {
                    self.mark_timetable_outdated(Some(id.clone()));
                }
                self.advance_thread_clocks();
                let entry = self.calendars.get_mut(slot);
                entry.config = config;
                entry.alarm = alarm;
                entry.revision.0 += 1;
                slot
            }
            None => {
                check_revision(id.as_str(), expected, None)?;
                check_table_capacity(&self.calendars, "calendars", limits::CALENDARS_MAX)?;
                let (seq, revision) = (self.next_seq(), Revision(1));
                let options = CalendarOptions::default();
                self.calendars.insert(CalendarEntry { config, seq, revision, alarm, options })
            }
        };
        self.review_calendar(&id);
        Ok(slot)
    }

    /// Returns when to raise the alarm that a calendar is running out. The alarm is raised
    /// immediately if that time has passed.
    pub(crate) fn calendar_alarm_time(&self, config: &Calendar) -> Option<LogTime> {
        let before = self.settings.calendar_alarm_before;
        let at = config.covers_until.0.saturating_sub(before.0);
        Some(LogTime(at.max(self.clocks.now.0 + 1)))
    }

    /// Recomputes when callbacks may be placed in every queue that uses calendar `id`, after that
    /// calendar has changed.
    pub(crate) fn review_calendar(&mut self, id: &CalendarId) {
        let mut queues: Vec<_> = self.queues.slots().collect();
        queues.retain(|queue| self.queues.get(*queue).config.calendar.as_ref() == Some(id));
        queues.sort_by_key(|queue| self.queues.get(*queue).seq);
        for queue in queues {
            self.review_callbacks(queue);
        }
    }

    fn delete_calendar(&mut self, id: &CalendarId, expected: Option<Revision>) -> Outcome {
        let Some(slot) = self.calendars.find(id.as_str()) else {
            return Err(unknown_object("calendar", id.as_str()));
        };
        check_revision(id.as_str(), expected, Some(self.calendars.get(slot).revision))?;
        let queues = self.queues.iter().filter(|q| q.config.calendar.as_ref() == Some(id));
        let queues = queues.map(|q| alloc::format!("queue {}", q.id()));
        let others = object_kind::describe_users(self, "calendar", id.as_str());
        check_unused(id.as_str(), queues.chain(others))?;
        self.calendars.remove(slot);
        self.timetables.remove(&Some(id.clone()));
        self.emit_deleted(ObjectKind::Calendar, id.as_str())
    }

    // -- Principals -----------------------------------------------------------------------------------

    fn put_principal(
        &mut self,
        id: PrincipalId,
        roles: Roles,
        site: Option<SiteId>,
        expected: Option<Revision>,
    ) -> Outcome {
        let slot = self.configure_principal(&id, roles, site, expected)?;
        let revision = self.principals.get(slot).revision;
        self.emit_revised(ObjectKind::Principal, id.as_str(), revision)
    }

    /// Creates a principal or sets its roles and site. The calling function must emit the event for
    /// the new revision.
    pub(crate) fn configure_principal(
        &mut self,
        id: &PrincipalId,
        roles: Roles,
        site: Option<SiteId>,
        expected: Option<Revision>,
    ) -> Result<Slot<Principal>, Rejection> {
        if id.as_str().starts_with("node-") {
            return Err(Rejection::ReservedName { name: id.as_str().into() });
        }
        if roles.any_of(Roles::of(&[Role::Node, Role::Agent])) {
            return Err(Rejection::InvalidConfig {
                what: "the roles node and agent come with membership and the roster",
            });
        }
        if let Some(site) = &site {
            self.find_site(site)?;
        }
        match self.principals.find(id.as_str()) {
            Some(slot) => {
                check_revision(id.as_str(), expected, Some(self.principals.get(slot).revision))?;
                self.check_admin_remains(id, roles)?;
                let principal = self.principals.get_mut(slot);
                let had_roles = !principal.roles.is_empty();
                let is_demoted =
                    principal.roles.contains(Role::Admin) && !roles.contains(Role::Admin);
                principal.roles = roles;
                principal.site = site;
                principal.revision.0 += 1;
                if is_demoted {
                    self.revoke_tokens_of_issuer(id);
                }
                if had_roles && self.supports_level(crate::level::ACCOUNT_BINDING) {
                    self.invalidate_if_roleless(id);
                }
                Ok(slot)
            }
            None => {
                check_revision(id.as_str(), expected, None)?;
                check_table_capacity(&self.principals, "principals", limits::PRINCIPALS_MAX)?;
                let (id, revision, scope) = (id.clone(), Revision(1), None);
                let options = PrincipalOptions::default();
                Ok(self.principals.insert(Principal { id, roles, site, revision, scope, options }))
            }
        }
    }

    fn put_scope(&mut self, id: &PrincipalId, scope: Scope, expected: Option<Revision>) -> Outcome {
        let Some(slot) = self.principals.find(id.as_str()) else {
            return Err(unknown_object("principal", id.as_str()));
        };
        let existing = self.principals.get(slot);
        check_revision(id.as_str(), expected, Some(existing.revision))?;
        let scope = self.checked_scope(existing.roles, scope)?;
        let principal = self.principals.get_mut(slot);
        principal.scope = scope;
        principal.revision.0 += 1;
        let revision = principal.revision;
        self.emit_revised(ObjectKind::Principal, id.as_str(), revision)
    }

    /// Validates and normalises the access scope (queues, sites and teams) of a principal with
    /// `roles`. Returns `None` if the scope is unrestricted.
    pub(crate) fn checked_scope(
        &self,
        roles: Roles,
        scope: Scope,
    ) -> Result<Option<Box<Scope>>, Rejection> {
        let scope = scope.normalise()?;
        if !scope.is_everything() && roles.any_of(UNSCOPED_ROLES) {
            return Err(Rejection::InvalidConfig { what: "admins and gateways have no limits" });
        }
        self.check_scope_references(&scope)?;
        Ok(Some(scope).filter(|scope| !scope.is_everything()).map(Box::new))
    }

    /// Rejects an access scope that names an unknown queue or site. Teams are created implicitly,
    /// so they are not checked.
    fn check_scope_references(&self, scope: &Scope) -> Result<(), Rejection> {
        for queue in &scope.queues {
            self.find_queue(queue)?;
        }
        for site in &scope.sites {
            self.find_site(site)?;
        }
        Ok(())
    }

    fn delete_principal(&mut self, id: &PrincipalId, expected: Option<Revision>) -> Outcome {
        let Some(slot) = self.principals.find(id.as_str()) else {
            return Err(unknown_object("principal", id.as_str()));
        };
        check_revision(id.as_str(), expected, Some(self.principals.get(slot).revision))?;
        self.check_admin_remains(id, Roles::NONE)?;
        // No other principal could report that these customers have left.
        let contacts =
            self.contacts.iter().filter(|c| c.ingress == *id && !self.can_leave_connector(c));
        check_unused(id.as_str(), contacts.map(|c| alloc::format!("contact {}", c.id)))?;
        self.vacate_connector(id);
        self.principals.remove(slot);
        if self.is_ingress_detached(id) {
            self.ingresses.remove(id);
        }
        self.revoke_tokens_of_issuer(id);
        self.invalidate_if_roleless(id);
        self.emit_deleted(ObjectKind::Principal, id.as_str())
    }

    /// Rejects setting the roles of principal `except` to `roles` if that would leave the cluster
    /// without an admin.
    fn check_admin_remains(&self, except: &PrincipalId, roles: Roles) -> Result<(), Rejection> {
        let admin = Roles::of(&[Role::Admin]);
        if self.has_another_admin(except) || roles.any_of(admin) {
            return Ok(());
        }
        Err(Rejection::InvalidConfig { what: "the last admin stays admin" })
    }

    // -- Settings -------------------------------------------------------------------------------------

    /// Applies `change` to the contact centre's settings and increments their revision. Fails if
    /// `expected` is not the current revision.
    pub(crate) fn change_settings(
        &mut self,
        expected: Option<Revision>,
        change: impl FnOnce(&mut Self) -> Result<(), Rejection>,
    ) -> Outcome {
        check_revision("settings", expected, Some(self.settings_revision))?;
        let day_start = self.settings.day_start(self.clocks.now);
        change(self)?;
        self.carry_over_day(day_start);
        self.settings_revision.0 += 1;
        self.emit_revised(ObjectKind::Settings, "settings", self.settings_revision)
    }

    /// Validates an OpenID provider, including the scopes of its groups. Users signed in through
    /// the previous provider are rechecked against the new one within a minute.
    pub(crate) fn checked_provider(
        &self,
        provider: Option<Provider>,
    ) -> Result<Option<Provider>, Rejection> {
        let provider = provider.map(Provider::normalise).transpose()?;
        let groups = provider.iter().flat_map(|provider| &provider.roles);
        for scope in groups.filter_map(|of| of.scope.as_ref()) {
            self.check_scope_references(scope)?;
        }
        Ok(provider)
    }
}
