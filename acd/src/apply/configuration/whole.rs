//! Updates of whole objects. All fields are validated before any is changed.

use alloc::boxed::Box;
use core::mem::take;

use crate::apply::Outcome;
use crate::command::{Command, ConfigCommand, Put};
use crate::config::{
    Object, RecordingRules, ScreenPopRules, WholeAgent, WholeCalendar, WholePrincipal, WholeQueue,
    WholeSettings, in_range, normalise_customer_attributes, normalise_teams,
};
use crate::event::ObjectKind;
use crate::features::object_kind::{self, feature_object};
use crate::ids::{PrincipalId, Revision};
use crate::limits;
use crate::rejection::Rejection;
use crate::roles::{Role, Roles};
use crate::state::centre::Centre;
use crate::timetable::rules_of;

impl Centre {
    pub(crate) fn put_whole(&mut self, Put { rules: level, object, expected }: Put) -> Outcome {
        match object {
            Object::Site(site) => self.put_site(level, *site, expected),
            Object::Skill(skill) => self.put_skill(level, *skill, expected),
            Object::Calendar(calendar) => self.put_whole_calendar(level, *calendar, expected),
            Object::Queue(queue) => self.put_whole_queue(level, *queue, expected),
            Object::Agent(agent) => self.put_whole_agent(level, *agent, expected),
            Object::Choice(choice) => self.put_code(level, *choice, expected),
            Object::Principal(principal) => self.put_whole_principal(level, *principal, expected),
            feature_object!() => object_kind::put(self, object, expected),
            Object::Settings(settings) => self.put_whole_settings(level, *settings, expected),
        }
    }

    /// Returns the current configuration of the object that has the same kind and id as `object`,
    /// if there is one.
    pub(crate) fn whole(&self, object: &Object) -> Option<Object> {
        match object.deletion(None) {
            Some(deletion) => self.deleted_by(&deletion),
            None => Some(self.full_settings().into()),
        }
    }

    /// Returns all settings of the centre.
    pub(crate) fn full_settings(&self) -> WholeSettings {
        WholeSettings {
            config: self.settings.clone(),
            days: rules_of(&self.timetables, None),
            keep: self.retention,
            provider: self.provider.clone(),
            customer_attributes: self.customer_attributes.clone(),
            options: self.settings_options.clone(),
        }
    }

    /// Rejects a command that sets or changes a queue's CRM integration unless `principal` is an
    /// admin, because the integration sends customer data outside the contact centre.
    pub(crate) fn check_crm(
        &mut self,
        principal: &PrincipalId,
        command: &Command,
    ) -> Result<(), Rejection> {
        let Command::Config(ConfigCommand::Put(Put { object: Object::Queue(queue), .. })) = command
        else {
            return Ok(());
        };
        let existing = self.queues.by_key(queue.config.id.as_str()).map(|queue| &queue.card);
        match queue.card == ScreenPopRules::default() || existing == Some(&queue.card) {
            true => Ok(()),
            false => self.require_any_role(principal, Roles::of(&[Role::Admin])),
        }
    }

    fn put_whole_calendar(
        &mut self,
        level: u32,
        calendar: WholeCalendar,
        expected: Option<Revision>,
    ) -> Outcome {
        let WholeCalendar { config, rules: timetable, options } = calendar;
        let (id, options) = (config.id.clone(), options.normalise()?);
        let slot = self.configure_calendar(config, expected)?;
        let calendar = self.calendars.get_mut(slot);
        calendar.options = options.with_newer_fields(take(&mut calendar.options), level);
        let revision = calendar.revision;
        self.put_timetable(Some(id.clone()), timetable)?;
        self.emit_revised(ObjectKind::Calendar, id.as_str(), revision)
    }

    fn put_whole_queue(
        &mut self,
        level: u32,
        queue: WholeQueue,
        expected: Option<Revision>,
    ) -> Outcome {
        let WholeQueue { config, callbacks, recording, card: screen_pop, options, treatment } =
            queue;
        let (callbacks, options) = (callbacks.normalise()?, options.normalise()?);
        let treatment = treatment.normalise()?;
        let recording = recording.map(RecordingRules::normalise).transpose()?;
        let screen_pop = screen_pop.normalise()?;
        for prompt in treatment.prompts.iter().flat_map(|prompts| prompts.ids()) {
            self.find_prompt(prompt)?;
        }
        for prompt in treatment.exits.iter().flat_map(|exits| exits.prompts()) {
            self.find_prompt(&prompt)?;
        }
        if level >= crate::level::RING_ALL {
            in_range("ring_all", options.ring_all.into(), 0, limits::RING_ALL_MAX.into())?;
        }
        if level >= crate::level::EMPTY_QUEUES {
            self.check_empty_rule(&config.id, treatment.empty.as_ref())?;
        }
        let slot = self.configure_queue(config, expected)?;
        let queue = self.queues.get_mut(slot);
        let had_empty_rule = queue.treatment.empty.is_some();
        (queue.callbacks, queue.recording, queue.card) = (callbacks, recording, screen_pop);
        queue.options = options.with_newer_fields(take(&mut queue.options), level);
        queue.treatment = treatment.with_newer_fields(take(&mut queue.treatment), level);
        let (id, revision) = (queue.id().clone(), queue.revision);
        if !had_empty_rule && queue.treatment.empty.is_some() {
            self.schedule_empty_checks(slot);
        }
        self.emit_revised(ObjectKind::Queue, id.as_str(), revision)
    }

    fn put_whole_agent(
        &mut self,
        level: u32,
        agent: WholeAgent,
        expected: Option<Revision>,
    ) -> Outcome {
        let WholeAgent { config, phone, teams, options } = agent;
        let (teams, options) = (normalise_teams(teams)?, options.normalise()?);
        let phone =
            phone.map(|phone| self.find_phone_for(config.id.as_str(), phone)).transpose()?;
        let slot = self.configure_agent(config, expected)?;
        self.change_phone(slot, |agent| agent.phone = phone.map(Box::new));
        let agent = self.agents.get_mut(slot);
        agent.teams = teams;
        agent.options = options.with_newer_fields(take(&mut agent.options), level);
        let (id, revision) = (agent.id().clone(), agent.revision);
        self.emit_revised(ObjectKind::Agent, id.as_str(), revision)
    }

    fn put_whole_principal(
        &mut self,
        level: u32,
        principal: WholePrincipal,
        expected: Option<Revision>,
    ) -> Outcome {
        let WholePrincipal { id, roles, site, scope, options } = principal;
        let (scope, options) = (self.checked_scope(roles, scope)?, options.normalise()?);
        let slot = self.configure_principal(&id, roles, site, expected)?;
        let principal = self.principals.get_mut(slot);
        principal.scope = scope;
        principal.options = options.with_newer_fields(take(&mut principal.options), level);
        let revision = principal.revision;
        self.emit_revised(ObjectKind::Principal, id.as_str(), revision)
    }

    fn put_whole_settings(
        &mut self,
        level: u32,
        settings: WholeSettings,
        expected: Option<Revision>,
    ) -> Outcome {
        let WholeSettings { config, days, keep, provider, customer_attributes, options } = settings;
        let (config, keep, options) =
            (config.normalise()?, keep.normalise()?, options.normalise()?);
        let attributes = normalise_customer_attributes(customer_attributes)?;
        let provider = self.checked_provider(provider)?;
        self.change_settings(expected, |centre| {
            centre.put_timetable(None, days)?;
            (centre.settings, centre.retention, centre.provider) = (config, keep, provider);
            centre.customer_attributes = attributes;
            let existing = take(&mut centre.settings_options);
            centre.settings_options = options.with_newer_fields(existing, level);
            Ok(())
        })
    }
}
