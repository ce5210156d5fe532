//! Identifiers of configuration objects.

use std::fmt;

use acd::config::{self, ChoiceList};
use language::tr;
use serde::Serialize;

/// The kinds of configuration object, in display order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Kind {
    Settings,
    Site,
    Skill,
    Calendar,
    Queue,
    Agent,
    Break,
    Disposition,
    Principal,
}

/// Identifies a configuration object. The singleton settings object has the id `settings`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(super) struct Object {
    pub kind: Kind,
    pub id: String,
}

impl Object {
    pub(super) fn of(object: &config::Object) -> Self {
        use config::Object as O;
        let (kind, id) = match object {
            O::Site(site) => (Kind::Site, site.config.id.as_str()),
            O::Skill(skill) => (Kind::Skill, skill.id.as_str()),
            O::Calendar(calendar) => (Kind::Calendar, calendar.config.id.as_str()),
            O::Queue(queue) => (Kind::Queue, queue.config.id.as_str()),
            O::Agent(agent) => (Kind::Agent, agent.config.id.as_str()),
            O::Choice(choice) => {
                let kind = match choice.config.list {
                    ChoiceList::Breaks => Kind::Break,
                    ChoiceList::Dispositions => Kind::Disposition,
                };
                (kind, choice.config.id.as_str())
            }
            O::Principal(principal) => (Kind::Principal, principal.id.as_str()),
            O::Settings(_) => (Kind::Settings, "settings"),
        };
        Self { kind, id: id.to_owned() }
    }
}

impl fmt::Display for Object {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let id = &self.id;
        f.write_str(&match self.kind {
            Kind::Settings => tr!("apply-object-settings").to_owned(),
            Kind::Site => tr!("apply-object-site", id),
            Kind::Skill => tr!("apply-object-skill", id),
            Kind::Calendar => tr!("apply-object-calendar", id),
            Kind::Queue => tr!("apply-object-queue", id),
            Kind::Agent => tr!("apply-object-agent", id),
            Kind::Break => tr!("apply-object-break", id),
            Kind::Disposition => tr!("apply-object-disposition", id),
            Kind::Principal => tr!("apply-object-principal", id),
        })
    }
}
