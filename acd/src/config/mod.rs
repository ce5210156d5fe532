//! Configuration types, as written in `centre.toml` and changed by commands.
//!
//! Objects refer to each other by id. Each is validated as a whole before it changes the state.

pub(crate) mod agent;
mod allowed_prefixes;
mod calendar;
mod canned_replies;
mod channel_targets;
mod code_lists;
pub(crate) mod drill_plan;
mod drill_schedule;
mod numbers;
mod options;
mod ownership;
mod phone;
mod provider;
pub(crate) mod queue;
mod queue_prompts;
mod rebalancing;
mod retention;
pub mod scope;
mod screen_pop;
mod settings;
mod site;
pub mod timetable;
pub(crate) mod webhook;
mod whole;

pub use agent::{AgentConfig, Assignment, Capacity, Grade, SkillLevel, normalise_teams};
pub(crate) use agent::{check_unique, in_range, limit};
pub use allowed_prefixes::AllowedPrefixes;
pub use calendar::{Calendar, Interval};
pub use canned_replies::CannedReplies;
pub use screen_pop::{CardPage, CardUrl, LookUp, PastFor, ScreenPopRules, WebUrl};

pub use code_lists::{ChoiceKey, CodeConfig, CodeEntry, CodeList, Language, Translation};

pub use crate::features::object_kind::ObjectRef;
pub use drill_schedule::{DrillSchedule, DrillSettings};
pub(crate) use numbers::recorded_ids;
pub use numbers::{NumberPlan, NumberSource};
pub use options::{
    AgentOptions, CalendarOptions, CallTreatment, ChoiceOptions, PrincipalOptions, QueueOptions,
    SettingsOptions, SiteOptions, SkillOptions,
};
pub use ownership::EditableKind;
pub use phone::{Phone, PhoneName, PhoneNumber};
pub use provider::{GroupRoles, Provider};
pub use queue::{
    CallbackRules, HeadStart, Overflow, Priority, QueueConfig, RecordingRules, Requirement,
    Requirements, ServiceTarget, SitePolicy, Step, Strategy,
};
pub(crate) use queue::{check_duration, normalise_requirements};
pub use queue_prompts::{PeriodicAnnouncement, QueuePrompts};
pub use rebalancing::RebalancingRules;
pub use retention::Retention;
pub use settings::{Settings, normalise_customer_attributes};
pub use site::{ReturnMode, SiteConfig};
pub use whole::{
    Object, WholeAgent, WholeCalendar, WholeChoice, WholePrincipal, WholeQueue, WholeSettings,
    WholeSite, WholeSkill,
};

released_names!(config);
