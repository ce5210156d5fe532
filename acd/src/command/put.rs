//! The command that creates or updates a whole object.

use super::{Command, ConfigCommand, SiteCommand};
use crate::config::{CodeConfig, Object};
use crate::features::object_kind::{self, feature_object};
use crate::ids::Revision;
use crate::level;

/// A command that creates or updates a configuration object, setting all its fields.
///
/// During an upgrade, an older binary would skip fields that it does not know. The command
/// therefore states its feature level, and every node rejects it until the cluster reaches that
/// level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Put {
    /// The feature level up to which the command sets the object's fields. Fields introduced at
    /// later levels are left unchanged.
    pub rules: u32,
    /// The configuration object to create or update.
    pub object: Object,
    /// The object's expected revision, or `None` to skip the check.
    pub expected: Option<Revision>,
}

impl Put {
    /// The feature level that introduced the `Put` command.
    pub const SINCE: u32 = level::OBJECT_PUT;

    /// The latest feature level that added a field to a configuration object.
    const NEWEST_FIELDS_LEVEL: u32 = level::OUTBOUND_GATE;

    /// Creates a command without a revision check. It needs the lowest feature level that has all
    /// fields that the object sets, and leaves the fields of later levels unchanged.
    pub fn new(object: impl Into<Object>) -> Self {
        let object = object.into();
        Self { rules: object.since().max(Self::SINCE), object, expected: None }
    }

    /// Like [`Self::new`], but also resets the fields of later levels up to 5, so that it works before
    /// an upgrade from 0.1.5 is finalised. [`Self::replacing_at`] resets all fields.
    pub fn replacing(object: impl Into<Object>) -> Self {
        Self::replacing_at(object, 5)
    }

    /// Like [`Self::new`], but also resets the fields of later levels up to `level`, that of the
    /// target cluster.
    pub fn replacing_at(object: impl Into<Object>, level: u32) -> Self {
        Self { rules: Self::NEWEST_FIELDS_LEVEL, ..Self::new(object) }.for_rules(level)
    }

    /// Lowers the command's feature level to `level`, that of the target cluster, but not below the
    /// level of any field that the object sets. The cluster then rejects a newer field instead of
    /// silently dropping it.
    #[doc(alias = "for_feature_level")]
    pub fn for_rules(self, level: u32) -> Self {
        Self { rules: self.rules.min(level).max(self.object.since()), ..self }
    }
}

impl Object {
    /// Returns the command that deletes this configuration object, or `None` for the centre's
    /// settings, which cannot be deleted. Score cards and quality policies ignore `expected`.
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
                let CodeConfig { list, id, .. } = &choice.config;
                C::DeleteChoice { list: *list, choice: id.clone(), expected }
            }
            Self::Principal(principal) => {
                C::DeletePrincipal { principal: principal.id.clone(), expected }
            }
            feature_object!() => return object_kind::deletion(self, expected),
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
