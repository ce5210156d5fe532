//! The kinds of object in `centre.toml`.

use acd::config::{EditableKind, Object};
use futures::future::BoxFuture;
use i18n::tr;
use serde::{Deserialize, Serialize};

use crate::reconcile::{Cluster, ReadError, VersionedObject};
use crate::{CentreFileError, SettingsEntry};

/// The file form of a kind that a feature declares in `acd`. Validation, `diff`, `apply`, `export`
/// and the web app's edits follow from it.
pub(crate) struct FeatureKind {
    /// The feature level from which nodes list the kind.
    pub since: u32,
    /// Converts and validates the file's entries, except for their references.
    pub to_objects: fn(&CentreFile) -> Result<Vec<Object>, CentreFileError>,
    /// Returns an object's entry, or `None` if it is invalid, as a rejected command's may be.
    pub to_entry: fn(&Object) -> Option<toml::Table>,
    /// Checks whether an object can coexist with another of its kind.
    pub conflict: fn(&Object, &Object) -> Option<Conflict>,
    /// Reads the running objects, with a linearizable read if the flag is set.
    pub read: fn(&Cluster, bool) -> ObjectsFuture<'_>,
}

pub(crate) type ObjectsFuture<'a> = BoxFuture<'a, Result<Vec<VersionedObject>, ReadError>>;

/// Why an object cannot coexist with another.
pub(crate) struct Conflict {
    /// The entry's field at fault.
    pub field: &'static str,
    /// The localised description.
    pub message: String,
}

macro_rules! kinds {
    ($($kind:ident = $keyword:literal {
        $list:ident: $entry:ty,
        messages: $one:literal $plural:literal $removed:literal,
        $(editable: $editable:ident,)?
        $(feature: $feature:path,)?
        $(single: $single:literal,)?
    })+) => {
        /// The declarative configuration of a contact centre, as written in `centre.toml`.
        #[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
        #[serde(deny_unknown_fields)]
        pub struct CentreFile {
            /// Centre-wide settings.
            #[serde(skip_serializing_if = "Option::is_none")]
            pub settings: Option<SettingsEntry>,
            $(
                #[serde(default, rename = $keyword, skip_serializing_if = "Vec::is_empty")]
                $(#[serde(with = $single)])?
                pub $list: Vec<$entry>,
            )+
        }

        impl CentreFile {
            /// Returns whether the file defines no objects other than settings.
            pub fn has_no_objects(&self) -> bool {
                $(self.$list.is_empty())&&+
            }

            pub(crate) fn has_entries(&self, kind: ObjectKind) -> bool {
                match kind {
                    ObjectKind::Settings => self.settings.is_some(),
                    $(ObjectKind::$kind => !self.$list.is_empty(),)+
                }
            }

            pub(crate) fn remove_entries(&mut self, kind: ObjectKind) {
                match kind {
                    ObjectKind::Settings => self.settings = None,
                    $(ObjectKind::$kind => self.$list.clear(),)+
                }
            }
        }

        /// The kinds of configuration object, in display order.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub enum ObjectKind {
            #[serde(rename = "settings")]
            Settings,
            $(#[serde(rename = $keyword)] $kind,)+
        }

        impl ObjectKind {
            /// The kinds that have a list of entries, each with the list's name in the HTTP API.
            pub const LISTS: &[(Self, &str)] = &[$((Self::$kind, stringify!($list)),)+];

            /// The features' kinds, in the order in which they are created.
            pub(crate) const FEATURES: &[(Self, FeatureKind)] = &[$($((Self::$kind, $feature),)?)+];

            /// Returns the name of the kind's table in `centre.toml`.
            pub fn keyword(self) -> &'static str {
                match self {
                    Self::Settings => "settings",
                    $(Self::$kind => $keyword,)+
                }
            }

            /// Returns the kind's localised name, in the plural.
            pub fn plural(self) -> &'static str {
                match self {
                    Self::Settings => tr!("apply-object-settings"),
                    $(Self::$kind => tr!($plural),)+
                }
            }

            /// Returns the localised name of an object, such as `queue billing`.
            pub(crate) fn describe(self, id: &str) -> String {
                match self {
                    Self::Settings => self.plural().to_owned(),
                    $(Self::$kind => tr!($one, id),)+
                }
            }

            /// Returns a localised count of removed objects, such as `5 of 6 queues`.
            pub(crate) fn describe_removal(self, gone: usize, all: usize) -> String {
                match self {
                    Self::Settings => self.plural().to_owned(),
                    $(Self::$kind => tr!($removed, gone, all),)+
                }
            }
        }

        impl From<EditableKind> for ObjectKind {
            fn from(kind: EditableKind) -> Self {
                match kind {
                    $($(EditableKind::$editable => Self::$kind,)?)+
                }
            }
        }
    };
}

// The rows are in display order. A feature's kind must follow the kinds to which it refers.
//
// `messages`  The names of one object, of the kind, and of a count of removals.
// `editable`  Present if the web app can own the kind. A feature's other kinds are left alone by a
//             file that has no entry of theirs.
// `feature`   The kind's `FeatureKind`, unless it belongs to the routing core.
// `single`    For a kind with at most one object: the serde module that writes it as a table.
kinds! {
    Site = "site" {
        sites: crate::SiteEntry,
        messages: "apply-object-site" "config-kind-sites" "apply-removed-sites",
    }
    Skill = "skill" {
        skills: crate::SkillEntry,
        messages: "apply-object-skill" "config-kind-skills" "apply-removed-skills",
        editable: Skill,
    }
    Calendar = "calendar" {
        calendars: crate::CalendarEntry,
        messages: "apply-object-calendar" "config-kind-calendars" "apply-removed-calendars",
        editable: Calendar,
    }
    Queue = "queue" {
        queues: crate::QueueEntry,
        messages: "apply-object-queue" "config-kind-queues" "apply-removed-queues",
        editable: Queue,
    }
    Flow = "flow" {
        flows: crate::flow::FlowEntry,
        messages: "apply-object-flow" "config-kind-flows" "apply-removed-flows",
        editable: Flow,
        feature: crate::flow::KIND,
    }
    Script = "script" {
        scripts: crate::script::ScriptEntry,
        messages: "apply-object-script" "config-kind-scripts" "apply-removed-scripts",
        editable: Script,
        feature: crate::script::KIND,
    }
    Channel = "channel" {
        channels: crate::channel::ChannelEntry,
        messages: "apply-object-channel" "config-kind-channels" "apply-removed-channels",
        feature: crate::channel::KIND,
    }
    Agent = "agent" {
        agents: crate::AgentEntry,
        messages: "apply-object-agent" "config-kind-agents" "apply-removed-agents",
        editable: Agent,
    }
    Break = "break" {
        breaks: crate::BreakEntry,
        messages: "apply-object-break" "config-kind-breaks" "apply-removed-breaks",
        editable: Break,
    }
    Disposition = "disposition" {
        dispositions: crate::DispositionEntry,
        messages: "apply-object-disposition" "config-kind-dispositions" "apply-removed-dispositions",
        editable: Disposition,
    }
    ScoreCard = "score_card" {
        score_cards: crate::quality::ScoreCardEntry,
        messages: "apply-object-score-card" "config-kind-score-cards" "apply-removed-score-cards",
        feature: crate::quality::SCORE_CARD,
    }
    QualityPolicy = "quality_policy" {
        quality_policies: crate::quality::QualityPolicyEntry,
        messages: "apply-object-quality-policy" "config-kind-quality-policies" "apply-removed-quality-policies",
        feature: crate::quality::QUALITY_POLICY,
    }
    Principal = "principal" {
        principals: crate::PrincipalEntry,
        messages: "apply-object-principal" "config-kind-principals" "apply-removed-principals",
        editable: Principal,
    }
    Backup = "backup" {
        backups: crate::backup::BackupEntry,
        messages: "apply-object-backup" "config-kind-backups" "apply-removed-backups",
        feature: crate::backup::KIND,
        single: "crate::backup",
    }
}

impl ObjectKind {
    /// Returns the kind with a keyword that `acd` declares.
    pub(crate) fn with_keyword(keyword: &str) -> Self {
        let mut kinds = Self::LISTS.iter().map(|(kind, _)| *kind);
        kinds.find(|kind| kind.keyword() == keyword).expect("every kind of `acd` has a row")
    }

    /// Returns whether the file has one table of the kind, without an id, instead of a list.
    pub(crate) fn is_single(self) -> bool {
        matches!(self, Self::Settings | Self::Backup)
    }

    pub(crate) fn feature(self) -> Option<&'static FeatureKind> {
        Self::FEATURES.iter().find(|(kind, _)| *kind == self).map(|(_, feature)| feature)
    }
}
