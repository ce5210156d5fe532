//! The commands that create or update an object. Below feature level 4, each part of an object
//! needs its own command.

use acd::command::{Command, ConfigCommand as C, Put, SiteCommand};
use acd::config::{
    Object, WholeAgent, WholeCalendar, WholePrincipal, WholeQueue, WholeSettings, WholeSkill,
};
use acd::ids::Revision;
use acd::level;
use acd::roles::Roles;

/// Removes from `object` what `feature_level` does not support: below level 3, the recurrence rules
/// that extend opening hours and reporting days.
pub(crate) fn limit_to_level(feature_level: u32, mut object: Object) -> Object {
    match &mut object {
        Object::Calendar(calendar) if feature_level < level::TIMETABLES => calendar.rules = None,
        Object::Settings(settings) if feature_level < level::TIMETABLES => settings.days = None,
        _ => {}
    }
    object
}

/// Downcasts the currently configured object to the given `Object` variant.
macro_rules! there {
    ($there:ident as $kind:ident) => {
        match $there {
            Some(Object::$kind(there)) => Some(&**there),
            _ => None,
        }
    };
}

/// Returns the next command that moves `current` towards `wanted`, and the resulting object.
/// Returns `None` if they are equal.
pub(crate) fn next_command(
    feature_level: u32,
    current: Option<&Object>,
    wanted: &Object,
    expected_revision: Option<Revision>,
) -> Option<(Command, Object)> {
    if current == Some(wanted) {
        return None;
    }
    // An object that needs a higher feature level is also sent whole, so that the cluster rejects
    // it with a reason.
    if feature_level >= Put::SINCE || wanted.since() > 0 {
        let put =
            Put { expected: expected_revision, ..Put::replacing_at(wanted.clone(), feature_level) };
        return Some((put.into(), wanted.clone()));
    }
    Some(next_partial_update(current, wanted, expected_revision))
}

/// Returns the command for the next group of fields in which `there` differs from `wanted`, and
/// the resulting object. Below feature level 4, each group needs its own command.
fn next_partial_update(
    there: Option<&Object>,
    wanted: &Object,
    expected_revision: Option<Revision>,
) -> (Command, Object) {
    let (command, left) = match wanted {
        Object::Site(site) => {
            let config = site.config.clone();
            return (
                SiteCommand::Put { config, expected: expected_revision }.into(),
                wanted.clone(),
            );
        }
        Object::Skill(skill) => {
            let WholeSkill { id: skill, name, options: _ } = (**skill).clone();
            (C::PutSkill { skill, name, expected: expected_revision }, wanted.clone())
        }
        Object::Choice(choice) => (
            C::PutChoice { config: choice.config.clone(), expected: expected_revision },
            wanted.clone(),
        ),
        Object::Calendar(wanted) => {
            next_calendar_step(there!(there as Calendar), wanted, expected_revision)
        }
        Object::Queue(wanted) => queue(there!(there as Queue), wanted, expected_revision),
        Object::Agent(wanted) => agent(there!(there as Agent), wanted, expected_revision),
        Object::Principal(wanted) => {
            next_principal_step(there!(there as Principal), wanted, expected_revision)
        }
        Object::Settings(wanted) => {
            next_settings_step(there!(there as Settings), wanted, expected_revision)
        }
        _ => unreachable!("a feature's object needs feature level 5, and is sent whole"),
    };
    (command.into(), left)
}

type NextCommand = (C, Object);

/// Returns the next command that moves a calendar from `current` towards `wanted`. Setting the
/// opening hours may clear their recurrence rules, so the rules are set last.
fn next_calendar_step(
    current: Option<&WholeCalendar>,
    wanted: &WholeCalendar,
    expected_revision: Option<Revision>,
) -> NextCommand {
    let WholeCalendar { config, rules: feature_level, options } = wanted.clone();
    let of = Some(config.id.clone());
    match current {
        Some(current) if current.rules.is_some() && feature_level.is_none() => {
            let config = current.config.clone();
            (
                C::PutTimetable { of, rules: None },
                WholeCalendar { config, rules: feature_level, options }.into(),
            )
        }
        Some(current) if current.config == config => {
            (C::PutTimetable { of, rules: feature_level }, wanted.clone().into())
        }
        _ => {
            let left = WholeCalendar { config: config.clone(), rules: None, options };
            (C::PutCalendar { config, expected: expected_revision }, left.into())
        }
    }
}

fn queue(
    current: Option<&WholeQueue>,
    wanted: &WholeQueue,
    expected: Option<Revision>,
) -> NextCommand {
    let WholeQueue { config, callbacks, recording, card, options: _, treatment: _ } =
        wanted.clone();
    let Some(current) = current.cloned() else {
        return (C::PutQueue { config: config.clone(), expected }, WholeQueue::from(config).into());
    };
    let queue = config.id.clone();
    if current.config != config {
        let command = C::PutQueue { config: config.clone(), expected };
        (command, WholeQueue { config, ..current }.into())
    } else if current.callbacks != callbacks {
        let command = C::PutCallbacks { queue, rules: callbacks, expected };
        (command, WholeQueue { callbacks, ..current }.into())
    } else if current.recording != recording {
        let command = C::PutRecording { queue, rules: recording, expected };
        (command, WholeQueue { recording, ..current }.into())
    } else {
        (C::PutCard { queue, rules: card, expected }, wanted.clone().into())
    }
}

fn agent(
    current: Option<&WholeAgent>,
    wanted: &WholeAgent,
    expected: Option<Revision>,
) -> NextCommand {
    let WholeAgent { config, phone, teams, options: _ } = wanted.clone();
    let Some(current) = current.cloned() else {
        return (C::PutAgent { config: config.clone(), expected }, WholeAgent::from(config).into());
    };
    let agent = config.id.clone();
    if current.config != config {
        let command = C::PutAgent { config: config.clone(), expected };
        (command, WholeAgent { config, ..current }.into())
    } else if current.phone != phone {
        let command = C::PutPhone { agent, phone: phone.clone(), expected };
        (command, WholeAgent { phone, ..current }.into())
    } else {
        (C::PutTeams { agent, teams, expected }, wanted.clone().into())
    }
}

/// Returns the next command that moves a principal from `current` towards `wanted`. The new scope
/// is set before new roles, so that a failed command never leaves a role unscoped.
fn next_principal_step(
    current: Option<&WholePrincipal>,
    wanted: &WholePrincipal,
    expected_revision: Option<Revision>,
) -> NextCommand {
    let WholePrincipal { id, roles, site, scope, options } = wanted.clone();
    let (held, limit) =
        current.map_or_else(Default::default, |current| (current.roles, current.scope.clone()));
    let roles = if limit == scope { roles } else { Roles(held.0 & roles.0) };
    if current.is_some_and(|current| current.roles == roles && current.site == site) {
        let command = C::PutScope {
            principal: id.clone(),
            scope: scope.clone(),
            expected: expected_revision,
        };
        return (command, WholePrincipal { id, roles, site, scope, options }.into());
    }
    let command = C::PutPrincipal {
        principal: id.clone(),
        roles,
        site: site.clone(),
        expected: expected_revision,
    };
    (command, WholePrincipal { id, roles, site, scope: limit, options }.into())
}

/// Returns the next command that moves the settings from `current` (the defaults in a new centre)
/// towards `wanted`. The recurrence rules for reporting days are set after the days themselves.
fn next_settings_step(
    current: Option<&WholeSettings>,
    wanted: &WholeSettings,
    expected_revision: Option<Revision>,
) -> NextCommand {
    let WholeSettings { config, days, keep, provider, customer_attributes, options: _ } =
        wanted.clone();
    let current = current.cloned().unwrap_or_default();
    if current.days.is_some() && days.is_none() {
        (C::PutTimetable { of: None, rules: None }, WholeSettings { days, ..current }.into())
    } else if current.config != config {
        let command = C::PutSettings { settings: config.clone(), expected: expected_revision };
        (command, WholeSettings { config, days: None, ..current }.into())
    } else if current.days != days {
        let command = C::PutTimetable { of: None, rules: days.clone() };
        (command, WholeSettings { days, ..current }.into())
    } else if current.keep != keep {
        (
            C::PutRetention { keep, expected: expected_revision },
            WholeSettings { keep, ..current }.into(),
        )
    } else if current.provider != provider {
        let command = C::PutProvider { provider: provider.clone(), expected: expected_revision };
        (command, WholeSettings { provider, ..current }.into())
    } else {
        let command = C::PutCustomerAttributes {
            attributes: customer_attributes,
            expected: expected_revision,
        };
        (command, wanted.clone().into())
    }
}
