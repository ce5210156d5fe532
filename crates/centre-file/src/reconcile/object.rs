//! Identifiers of configuration objects.

use std::fmt;

use acd::config::{self, CodeList};
use i18n::tr;
use serde::{Deserialize, Serialize};

/// The kinds of configuration object, in display order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ObjectKind {
    Settings,
    Site,
    Skill,
    Calendar,
    Queue,
    Flow,
    Script,
    Agent,
    Break,
    Disposition,
    #[serde(rename = "score_card")]
    ScoreCard,
    #[serde(rename = "quality_policy")]
    QualityPolicy,
    Principal,
}

impl ObjectKind {
    /// Returns the name of the kind's table in `centre.toml`.
    pub fn keyword(self) -> &'static str {
        match self {
            Self::Settings => "settings",
            Self::Site => "site",
            Self::Skill => "skill",
            Self::Calendar => "calendar",
            Self::Queue => "queue",
            Self::Flow => "flow",
            Self::Script => "script",
            Self::Agent => "agent",
            Self::Break => "break",
            Self::Disposition => "disposition",
            Self::ScoreCard => "score_card",
            Self::QualityPolicy => "quality_policy",
            Self::Principal => "principal",
        }
    }

    /// Returns the kind's localised name, in the plural.
    pub fn plural(self) -> &'static str {
        match self {
            Self::Settings => tr!("apply-object-settings"),
            Self::Site => tr!("config-kind-sites"),
            Self::Skill => tr!("config-kind-skills"),
            Self::Calendar => tr!("config-kind-calendars"),
            Self::Queue => tr!("config-kind-queues"),
            Self::Flow => tr!("config-kind-flows"),
            Self::Script => tr!("config-kind-scripts"),
            Self::Agent => tr!("config-kind-agents"),
            Self::Break => tr!("config-kind-breaks"),
            Self::Disposition => tr!("config-kind-dispositions"),
            Self::ScoreCard => tr!("config-kind-score-cards"),
            Self::QualityPolicy => tr!("config-kind-quality-policies"),
            Self::Principal => tr!("config-kind-principals"),
        }
    }
}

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
            O::Flow(flow) => (ObjectKind::Flow, flow.id.as_str()),
            O::Script(script) => (ObjectKind::Script, script.id.as_str()),
            O::Agent(agent) => (ObjectKind::Agent, agent.config.id.as_str()),
            O::Choice(choice) => {
                let kind = match choice.config.list {
                    CodeList::Breaks => ObjectKind::Break,
                    CodeList::Dispositions => ObjectKind::Disposition,
                };
                (kind, choice.config.id.as_str())
            }
            O::ScoreCard(card) => (ObjectKind::ScoreCard, card.id.as_str()),
            O::QualityPolicy(policy) => (ObjectKind::QualityPolicy, policy.queue.as_str()),
            O::Principal(principal) => (ObjectKind::Principal, principal.id.as_str()),
            O::Settings(_) => (ObjectKind::Settings, "settings"),
        };
        Self { kind, id: id.to_owned() }
    }
}

impl fmt::Display for Object {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let id = &self.id;
        f.write_str(&match self.kind {
            ObjectKind::Settings => tr!("apply-object-settings").to_owned(),
            ObjectKind::Site => tr!("apply-object-site", id),
            ObjectKind::Skill => tr!("apply-object-skill", id),
            ObjectKind::Calendar => tr!("apply-object-calendar", id),
            ObjectKind::Queue => tr!("apply-object-queue", id),
            ObjectKind::Flow => tr!("apply-object-flow", id),
            ObjectKind::Script => tr!("apply-object-script", id),
            ObjectKind::Agent => tr!("apply-object-agent", id),
            ObjectKind::Break => tr!("apply-object-break", id),
            ObjectKind::Disposition => tr!("apply-object-disposition", id),
            ObjectKind::ScoreCard => tr!("apply-object-score-card", id),
            ObjectKind::QualityPolicy => tr!("apply-object-quality-policy", id),
            ObjectKind::Principal => tr!("apply-object-principal", id),
        })
    }
}
