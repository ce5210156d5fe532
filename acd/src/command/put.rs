//! The command that creates or changes an object as a whole.

use super::{Command, ConfigCommand, SiteCommand};
use crate::config::{Choice, Object};
use crate::ids::Revision;

/// Creates or changes an object with all its fields.
///
/// Programs of two releases apply it in one cluster. One that does not know a field skips it when it reads the command. So
/// the command says for which rules it is: while the cluster does not go by them, every program refuses it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Put {
    /// The version of the rules whose fields it sets. Fields that came later stay as they are.
    pub rules: u32,
    /// The object.
    pub object: Object,
    /// Revision it replaces.
    pub expected: Option<Revision>,
}

impl Put {
    /// The first version of the rules that has this command.
    pub const SINCE: u32 = 4;

    /// The latest feature level that added a field to an object. Naming a later one would make clusters at this level reject
    /// commands that they can apply.
    const NEWEST_FIELDS: u32 = 4;

    /// Sets all fields that this program knows, whatever revision is there.
    pub fn new(object: impl Into<Object>) -> Self {
        Self { rules: Self::NEWEST_FIELDS, object: object.into(), expected: None }
    }

    /// For a cluster that goes by a version of the rules. If it does not have a field that is set here, it refuses the
    /// command: nothing that somebody wants is left out in silence.
    pub fn for_rules(self, version: u32) -> Self {
        Self { rules: self.rules.min(version).max(self.object.since()), ..self }
    }
}

impl Object {
    /// The command that deletes it. None: settings stay.
    pub fn deletion(&self, expected: Option<Revision>) -> Option<Command> {
        use ConfigCommand as C;
        let command = match self {
            Self::Site(site) => {
                let site = site.config.id.clone();
                return Some(SiteCommand::Delete { site, expected }.into());
            }
            Self::Skill(skill) => C::DeleteSkill { skill: skill.id.clone(), expected },
            Self::Calendar(calendar) => {
                C::DeleteCalendar { calendar: calendar.config.id.clone(), expected }
            }
            Self::Queue(queue) => {
                C::DeleteQueue { queue: queue.config.id.clone(), successor: None, expected }
            }
            Self::Agent(agent) => C::DeleteAgent { agent: agent.config.id.clone(), expected },
            Self::Choice(choice) => {
                let Choice { list, id, .. } = &choice.config;
                C::DeleteChoice { list: *list, choice: id.clone(), expected }
            }
            Self::Principal(principal) => {
                C::DeletePrincipal { principal: principal.id.clone(), expected }
            }
            Self::Settings(_) => return None,
        };
        Some(command.into())
    }
}

impl From<Put> for Command {
    fn from(put: Put) -> Self {
        ConfigCommand::Put(put).into()
    }
}
