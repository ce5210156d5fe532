//! The commands that create or update an object. Below feature level 4, each part of an object
//! needs its own command.

use acd::command::{Command, ConfigCommand as C, Put, SiteCommand};
use acd::config::{
    Object, WholeAgent, WholeCalendar, WholePrincipal, WholeQueue, WholeSettings, WholeSkill,
};
use acd::ids::Revision;
use acd::level;
use acd::roles::Roles;

/// Strips what feature level `rules` does not support: below level 3, the rules that extend opening
/// hours and reporting days.
pub(crate) fn limit_to_level(feature_level: u32, mut object: Object) -> Object {
    match &mut object {
        Object::Calendar(calendar) if feature_level < level::TIMETABLES => calendar.rules = None,
        Object::Settings(settings) if feature_level < level::TIMETABLES => settings.days = None,
        _ => {}
    }
    object
}

/// Downcasts the existing object to the given kind.
macro_rules! there {
    ($there:ident as $kind:ident) => {
        match $there {
            Some(Object::$kind(there)) => Some(&**there),
            _ => None,
        }
    };
}

/// Returns the next command that moves `there` towards `wanted`, and the resulting object. Returns
/// `None` if they are equal.
pub(crate) fn next_command(
    feature_level: u32,
    current: Option<&Object>,
    wanted: &Object,
    expected: Option<Revision>,
) -> Option<(Command, Object)> {
    if current == Some(wanted) {
        return None;
    }
    // An object that needs a higher feature level is also sent whole, so that the cluster rejects
    // it with a reason.
    if feature_level >= Put::SINCE || wanted.since() > 0 {
        let put = Put { expected, ..Put::new(wanted.clone()).for_rules(feature_level) };
        return Some((put.into(), wanted.clone()));
    }
    Some(next_part(current, wanted, expected))
}

/// Returns the command for the next part that differs from `wanted`, and the resulting object.
fn next_part(
    there: Option<&Object>,
    wanted: &Object,
    expected: Option<Revision>,
) -> (Command, Object) {
    let (command, left) = match wanted {
        Object::Site(site) => {
            let config = site.config.clone();
            return (SiteCommand::Put { config, expected }.into(), wanted.clone());
        }
        Object::Skill(skill) => {
            let WholeSkill { id: skill, name, options: _ } = (**skill).clone();
            (C::PutSkill { skill, name, expected }, wanted.clone())
        }
        Object::Choice(choice) => {
            (C::PutChoice { config: choice.config.clone(), expected }, wanted.clone())
        }
        Object::Calendar(wanted) => next_calendar_step(there!(there as Calendar), wanted, expected),
        Object::Queue(wanted) => queue(there!(there as Queue), wanted, expected),
        Object::Agent(wanted) => agent(there!(there as Agent), wanted, expected),
        Object::Principal(wanted) => {
            next_principal_step(there!(there as Principal), wanted, expected)
        }
        Object::Settings(wanted) => next_settings_step(there!(there as Settings), wanted, expected),
    };
    (command.into(), left)
}

type NextCommand = (C, Object);

/// Returns the next step for a calendar. Putting hours may clear their rules, so the rules come
/// last.
fn next_calendar_step(
    current: Option<&WholeCalendar>,
    wanted: &WholeCalendar,
    expected: Option<Revision>,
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
            (C::PutCalendar { config, expected }, left.into())
        }
    }
}

fn queue(
    current: Option<&WholeQueue>,
    wanted: &WholeQueue,
    expected: Option<Revision>,
) -> NextCommand {
    let WholeQueue { config, callbacks, recording, card, options: _ } = wanted.clone();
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

/// Returns the next step for a principal. The new scope is set before new roles, so that a failed
/// command never leaves a role unscoped.
fn next_principal_step(
    current: Option<&WholePrincipal>,
    wanted: &WholePrincipal,
    expected: Option<Revision>,
) -> NextCommand {
    let WholePrincipal { id, roles, site, scope, options } = wanted.clone();
    let (held, limit) =
        current.map_or_else(Default::default, |current| (current.roles, current.scope.clone()));
    let roles = if limit == scope { roles } else { Roles(held.0 & roles.0) };
    if current.is_some_and(|current| current.roles == roles && current.site == site) {
        let command = C::PutScope { principal: id.clone(), scope: scope.clone(), expected };
        return (command, WholePrincipal { id, roles, site, scope, options }.into());
    }
    let command = C::PutPrincipal { principal: id.clone(), roles, site: site.clone(), expected };
    (command, WholePrincipal { id, roles, site, scope: limit, options }.into())
}

/// Returns the next step for the settings, starting from the defaults in a new centre. As with
/// calendars, the rules for reporting days follow the days themselves.
fn next_settings_step(
    current: Option<&WholeSettings>,
    wanted: &WholeSettings,
    expected: Option<Revision>,
) -> NextCommand {
    let WholeSettings { config, days, keep, provider, customer_attributes, options: _ } =
        wanted.clone();
    let current = current.cloned().unwrap_or_default();
    if current.days.is_some() && days.is_none() {
        (C::PutTimetable { of: None, rules: None }, WholeSettings { days, ..current }.into())
    } else if current.config != config {
        let command = C::PutSettings { settings: config.clone(), expected };
        (command, WholeSettings { config, days: None, ..current }.into())
    } else if current.days != days {
        let command = C::PutTimetable { of: None, rules: days.clone() };
        (command, WholeSettings { days, ..current }.into())
    } else if current.keep != keep {
        (C::PutRetention { keep, expected }, WholeSettings { keep, ..current }.into())
    } else if current.provider != provider {
        let command = C::PutProvider { provider: provider.clone(), expected };
        (command, WholeSettings { provider, ..current }.into())
    } else {
        let command = C::PutCustomerAttributes { attributes: customer_attributes, expected };
        (command, wanted.clone().into())
    }
}
