//! Complete configuration objects, as created and updated by [`Put`](crate::command::Put).

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::{
    AgentConfig, AgentOptions, Calendar, CalendarOptions, CallbackRules, ChoiceOptions, CodeConfig,
    Phone, PrincipalOptions, Provider, QueueConfig, QueueOptions, RecordingRules, Retention,
    ScreenPopRules, Settings, SettingsOptions, SiteConfig, SiteOptions, SkillOptions,
};
use crate::ids::{PrincipalId, SiteId, SkillId, TeamId};
use crate::roles::Roles;
use crate::scope::Scope;
use crate::text::Label;
use crate::timetable::Rules;

macro_rules! objects {
    ($($(#[$about:meta])* $name:ident($type:ty),)+) => {
        /// An object in the contact centre's configuration, such as a site, queue or agent, with
        /// all its fields.
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub enum Object {$(
            $(#[$about])*
            $name(Box<$type>),
        )+}

        impl Object {
            /// Returns the highest feature level among the object's options that are set, or 0 if
            /// it uses only fields that exist at level 3.
            pub fn since(&self) -> u32 {
                match self {
                    $(Self::$name(object) => object.options.since(),)+
                }
            }
        }

        $(impl From<$type> for Object {
            fn from(object: $type) -> Self {
                Self::$name(Box::new(object))
            }
        })+
    };
}

objects! {
    /// A site.
    Site(WholeSite),
    /// A skill.
    Skill(WholeSkill),
    /// A calendar of opening hours.
    Calendar(WholeCalendar),
    /// A queue.
    Queue(WholeQueue),
    /// An agent on the roster.
    Agent(WholeAgent),
    /// A reason or disposition code.
    Choice(WholeChoice),
    /// A principal with manually assigned roles.
    Principal(WholePrincipal),
    /// The settings of the centre.
    Settings(WholeSettings),
}

/// A site with all its fields.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "SiteSpec")]
pub struct WholeSite {
    /// The site's basic configuration, without its options.
    pub config: SiteConfig,
    /// The site's optional settings, added in feature level 4 or later.
    pub options: SiteOptions,
}

/// A skill with all its fields.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "SkillSpec")]
pub struct WholeSkill {
    /// Id that agents and queues refer to.
    pub id: SkillId,
    /// The display name.
    pub name: Label,
    /// The skill's optional settings, added in feature level 4 or later.
    pub options: SkillOptions,
}

/// A reason or disposition code with all its fields.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "CodeSpec")]
pub struct WholeChoice {
    /// The basic configuration of the reason or disposition code, without its options.
    pub config: CodeConfig,
    /// The optional settings of the reason or disposition code, added in feature level 4 or later.
    pub options: ChoiceOptions,
}

/// A calendar with all its fields.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "CalendarSpec")]
pub struct WholeCalendar {
    /// The opening hours.
    pub config: Calendar,
    /// The recurrence rules from which the cluster extends the opening hours, if any.
    pub rules: Option<Rules>,
    /// The calendar's optional settings, added in feature level 4 or later.
    pub options: CalendarOptions,
}

/// A queue with all its fields.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "QueueSpec")]
pub struct WholeQueue {
    /// The queue's basic configuration, without its callback, recording and screen pop rules or its
    /// options.
    pub config: QueueConfig,
    /// The callback retry policy.
    pub callbacks: CallbackRules,
    /// The recording rules, or `None` to disable recording.
    pub recording: Option<RecordingRules>,
    /// The screen pop and CRM lookup. Only admins may set a different CRM.
    pub card: ScreenPopRules,
    /// The queue's optional settings, added in feature level 4 or later.
    pub options: QueueOptions,
}

/// A roster entry with all its fields.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "AgentSpec")]
pub struct WholeAgent {
    /// The agent's basic roster configuration, without the phone, teams or options.
    pub config: AgentConfig,
    /// The roster phone, if any.
    pub phone: Option<Phone>,
    /// The agent's teams.
    pub teams: Vec<TeamId>,
    /// The agent's optional settings, added in feature level 4 or later.
    pub options: AgentOptions,
}

/// A principal with all its manually assigned fields.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "PrincipalSpec")]
pub struct WholePrincipal {
    /// The user or machine.
    pub id: PrincipalId,
    /// The manually assigned roles.
    pub roles: Roles,
    /// For an ingress, the site of its media.
    pub site: Option<SiteId>,
    /// The scope that restricts the principal.
    pub scope: Scope,
    /// The principal's optional settings, added in feature level 4 or later.
    pub options: PrincipalOptions,
}

/// The settings of the centre with all their fields.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[doc(alias = "SettingsSpec")]
pub struct WholeSettings {
    /// The contact centre's basic settings, such as its timeouts and reporting days.
    pub config: Settings,
    /// The recurrence rules from which the cluster extends the reporting days, if any.
    pub days: Option<Rules>,
    /// Retention periods of records.
    pub keep: Retention,
    /// The OpenID provider for single sign-on, if any.
    pub provider: Option<Provider>,
    /// Attributes that identify a customer, in addition to `customer` and `from`.
    pub customer_attributes: Vec<Label>,
    /// Optional centre-wide settings, added in feature level 4 or later.
    pub options: SettingsOptions,
}

impl From<SiteConfig> for WholeSite {
    /// Creates a complete site configuration with defaults for all fields outside `config`.
    fn from(config: SiteConfig) -> Self {
        Self { config, options: SiteOptions::default() }
    }
}

impl From<CodeConfig> for WholeChoice {
    /// Creates a complete reason or disposition code with defaults for all fields outside `config`.
    fn from(config: CodeConfig) -> Self {
        Self { config, options: ChoiceOptions::default() }
    }
}

impl From<QueueConfig> for WholeQueue {
    /// Creates a complete queue configuration with defaults for all fields outside `config`.
    fn from(config: QueueConfig) -> Self {
        let (callbacks, screen_pop) = (CallbackRules::default(), ScreenPopRules::default());
        Self {
            config,
            callbacks,
            recording: None,
            card: screen_pop,
            options: QueueOptions::default(),
        }
    }
}

impl From<AgentConfig> for WholeAgent {
    /// Creates a complete roster entry with defaults for all fields outside `config`.
    fn from(config: AgentConfig) -> Self {
        Self { config, phone: None, teams: Vec::new(), options: AgentOptions::default() }
    }
}
