//! Complete configuration objects, as created and updated by [`Put`](crate::command::Put).

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::{
    AgentConfig, AgentOptions, Calendar, CalendarOptions, CallTreatment, CallbackRules,
    ChoiceOptions, CodeConfig, Phone, PrincipalOptions, Provider, QueueConfig, QueueOptions,
    RecordingRules, Retention, ScreenPopRules, Settings, SettingsOptions, SiteConfig, SiteOptions,
    SkillOptions,
};
use crate::features::object_kind::FeatureObject;
use crate::ids::{PrincipalId, SiteId, SkillId, TeamId};
use crate::level;
use crate::roles::Roles;
use crate::scope::Scope;
use crate::text::Label;
use crate::timetable::Rules;

macro_rules! objects {
    (
        core { $($(#[$about:meta])* $name:ident($type:ty),)+ }
        $($(#[$feature_about:meta])* $feature:ident($feature_type:ty),)+
    ) => {
        /// An object in the contact centre's configuration, such as a site, queue or agent, with
        /// all its fields.
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub enum Object {
            $($(#[$about])* $name(Box<$type>),)+
            $($(#[$feature_about])* $feature(Box<$feature_type>),)+
        }

        impl Object {
            /// Returns the feature level that the configuration object requires: the highest among
            /// its non-default options. Returns 0 if it uses only fields that exist at level 3.
            pub fn since(&self) -> u32 {
                let options = match self {
                    $(Self::$name(object) => object.options.since(),)+
                    $(Self::$feature(_) => <$feature_type>::KIND.since,)+
                };
                match self {
                    Self::Queue(queue) => options.max(queue.treatment.since()),
                    Self::Flow(flow) if flow.dials_extensions() => level::FLOW_DESTINATIONS,
                    Self::ChannelConfig(channel) if crate::features::channels::has_aliases(channel) => {
                        level::MAIL_DESCENT
                    }
                    Self::Agent(agent) if agent.has_softphone() => options.max(level::SOFTPHONE),
                    _ => options,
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

crate::features::with_object_kinds!(objects! { core {
    /// The complete configuration of a site.
    Site(WholeSite),
    /// The complete configuration of a skill.
    Skill(WholeSkill),
    /// A calendar of opening hours.
    Calendar(WholeCalendar),
    /// The complete configuration of a queue.
    Queue(WholeQueue),
    /// An agent on the roster.
    Agent(WholeAgent),
    /// A reason or disposition code.
    Choice(WholeChoice),
    /// A principal with manually assigned roles.
    Principal(WholePrincipal),
    /// The complete centre-wide settings.
    Settings(WholeSettings),
}});

/// The complete configuration of a site, as set by a `Put` command.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "SiteSpec")]
pub struct WholeSite {
    /// The site's basic configuration, without its options.
    pub config: SiteConfig,
    /// The site's optional settings, added in feature level 4 or later.
    pub options: SiteOptions,
}

/// The complete configuration of a skill, as set by a `Put` command.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "SkillSpec")]
pub struct WholeSkill {
    /// The skill's id, by which agents and queues refer to it.
    pub id: SkillId,
    /// The skill's display name.
    pub name: Label,
    /// The skill's optional settings, added in feature level 4 or later.
    pub options: SkillOptions,
}

/// The complete configuration of a reason or disposition code, as set by a `Put` command.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "CodeSpec")]
pub struct WholeChoice {
    /// The basic configuration of the reason or disposition code, without its options.
    pub config: CodeConfig,
    /// The optional settings of the reason or disposition code, added in feature level 4 or later.
    pub options: ChoiceOptions,
}

/// The complete configuration of an opening-hours calendar, as set by a `Put` command.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "CalendarSpec")]
pub struct WholeCalendar {
    /// The calendar's id, name and intervals of opening hours.
    pub config: Calendar,
    /// The recurrence rules from which the leader computes the calendar's future opening hours, if
    /// any.
    pub rules: Option<Rules>,
    /// The calendar's optional settings, added in feature level 4 or later.
    pub options: CalendarOptions,
}

/// The complete configuration of a queue, as set by a `Put` command.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "QueueSpec")]
pub struct WholeQueue {
    /// The queue's basic configuration, without its callback, recording and screen pop rules or its
    /// options.
    pub config: QueueConfig,
    /// The callback retry policy.
    pub callbacks: CallbackRules,
    /// The queue's call recording policy, or `None` to disable recording.
    pub recording: Option<RecordingRules>,
    /// The queue's screen pop and CRM lookup configuration. Only admins may point it at a different
    /// CRM.
    pub card: ScreenPopRules,
    /// The queue's optional settings, added in feature level 4 or later.
    pub options: QueueOptions,
    /// The queue's treatment of waiting callers.
    pub treatment: CallTreatment,
}

/// An agent's complete roster entry, as set by a `Put` command.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "AgentSpec")]
pub struct WholeAgent {
    /// The agent's basic roster configuration, without the phone, teams or options.
    pub config: AgentConfig,
    /// The agent's default phone, if any.
    pub phone: Option<Phone>,
    /// The agent's teams.
    pub teams: Vec<TeamId>,
    /// The agent's optional settings, added in feature level 4 or later.
    pub options: AgentOptions,
}

impl WholeAgent {
    /// Returns whether the roster assigns the agent a softphone.
    pub(crate) fn has_softphone(&self) -> bool {
        self.phone.as_ref().is_some_and(Phone::is_softphone)
    }
}

/// The complete configuration of a principal (a user or machine), including its manually assigned
/// roles and scope, as set by a `Put` command.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "PrincipalSpec")]
pub struct WholePrincipal {
    /// The id of the user or machine.
    pub id: PrincipalId,
    /// The roles assigned to the principal manually, as opposed to through the roster or an OpenID
    /// group.
    pub roles: Roles,
    /// If the principal is an ingress, the site that carries the media (such as call audio) of its
    /// contacts.
    pub site: Option<SiteId>,
    /// The teams, queues and sites that the principal may view and manage. An empty scope is
    /// unrestricted.
    pub scope: Scope,
    /// The principal's optional settings, added in feature level 4 or later.
    pub options: PrincipalOptions,
}

/// The complete centre-wide settings, as set by a `Put` command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[doc(alias = "SettingsSpec")]
pub struct WholeSettings {
    /// The contact centre's basic settings, such as its timeouts and reporting days.
    pub config: Settings,
    /// The recurrence rules from which the leader computes the start times of future reporting
    /// days, if any.
    pub days: Option<Rules>,
    /// How long contact records, audit entries and interval statistics are kept.
    pub keep: Retention,
    /// The OpenID provider for single sign-on, if any.
    pub provider: Option<Provider>,
    /// The names of the contact attributes that identify a customer, in addition to the built-in
    /// `customer` and `from`.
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
            treatment: CallTreatment::default(),
        }
    }
}

impl From<AgentConfig> for WholeAgent {
    /// Creates a complete roster entry with defaults for all fields outside `config`.
    fn from(config: AgentConfig) -> Self {
        Self { config, phone: None, teams: Vec::new(), options: AgentOptions::default() }
    }
}
