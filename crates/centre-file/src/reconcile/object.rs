//! Identifiers of configuration objects.

use std::fmt;

use acd::config::{self, CodeList};
use serde::Serialize;

pub use crate::kinds::ObjectKind;

/// Identifies a configuration object. The singleton settings object has the id `settings`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Object {
    pub kind: ObjectKind,
    pub id: String,
}

impl Object {
    /// Returns the kind and id of a configuration object.
    pub fn of(object: &config::Object) -> Self {
        use config::Object as O;
        let (kind, id) = match object {
            O::Site(site) => (ObjectKind::Site, site.config.id.as_str()),
            O::Skill(skill) => (ObjectKind::Skill, skill.id.as_str()),
            O::Calendar(calendar) => (ObjectKind::Calendar, calendar.config.id.as_str()),
            O::Queue(queue) => (ObjectKind::Queue, queue.config.id.as_str()),
            O::Agent(agent) => (ObjectKind::Agent, agent.config.id.as_str()),
            O::Choice(choice) => {
                let kind = match choice.config.list {
                    CodeList::Breaks => ObjectKind::Break,
                    CodeList::Dispositions => ObjectKind::Disposition,
                };
                (kind, choice.config.id.as_str())
            }
            O::Principal(principal) => (ObjectKind::Principal, principal.id.as_str()),
            O::Settings(_) => (ObjectKind::Settings, "settings"),
            _ => {
                let it = object.feature_ref().expect("all other kinds belong to features");
                (ObjectKind::with_keyword(it.keyword), it.id)
            }
        };
        Self { kind, id: id.to_owned() }
    }
}

impl fmt::Display for Object {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.kind.describe(&self.id))
    }
}
