//! `[[agent]]` and `[[principal]]`: agents, and the roles of users and services.

use std::collections::BTreeMap;
use std::fmt;

use acd::channel::{Media, Medium};
use acd::config::{
    AgentConfig, AgentOptions, Assignment, Capacity, Grade, Phone, PhoneName, PrincipalOptions,
    SkillLevel, WholeAgent, WholePrincipal, normalise_teams,
};
use acd::ids::{AgentId, PrincipalId, QueueId, SiteId, SkillId, TeamId};
use acd::rejection::Rejection;
use acd::roles::{Role, Roles};
use acd::scope::Scope;
use acd::text::Label;
use i18n::tr;
use serde::de::value::MapAccessDeserializer;
use serde::de::{self, IntoDeserializer, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::duration::Duration;
use crate::text::{Named, Text};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AgentEntry {
    /// The agent's id, which is also the principal that the agent logs in as.
    pub id: Text<AgentId>,
    /// The display name.
    pub name: Text<Label>,
    /// The site under which the agent is reported.
    pub home_site: Text<SiteId>,
    /// The queues that the agent serves, each with a grade from 1 (first choice) to 10.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[serde(deserialize_with = "i18n::ranged::table::<_, _, _, 1, 10>")]
    pub queues: BTreeMap<Text<QueueId>, u32>,
    /// The agent's skills, each with a level from 1 to 10 (best).
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[serde(deserialize_with = "i18n::ranged::table::<_, _, _, 1, 10>")]
    pub skills: BTreeMap<Text<SkillId>, u32>,
    /// The maximum number of concurrent contacts per medium. Omitted values default to those of
    /// [`Capacity::default`].
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[serde(deserialize_with = "i18n::ranged::table::<_, _, _, 0, 20>")]
    pub capacity: BTreeMap<Named<Medium>, u8>,
    /// For each medium, the other media that may interrupt it. Omitted values default to those of
    /// [`Capacity::default`].
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub interruptible_by: BTreeMap<Named<Medium>, Vec<Named<Medium>>>,
    /// The maximum wrap-up time, overriding the queue's. `0s` disables wrap-up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wrap_up: Option<Duration>,
    /// The phone that the ingress rings.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phone: Option<PhoneEntry>,
    /// Whether the agent takes calls in the web app instead of on a `phone`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub softphone: bool,
    /// Teams that the agent belongs to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub teams: Vec<Text<TeamId>>,
}

/// An agent's phone: `"201"` at the home site, or `{ name = "201", site = "lviv" }`.
#[derive(Clone, Debug, PartialEq)]
pub struct PhoneEntry {
    /// The phone's name at the site's PBX, or an external number starting with `+` that is dialled
    /// from that PBX.
    pub name: Text<PhoneName>,
    /// The phone's site. `None` means the agent's home site.
    pub site: Option<Text<SiteId>>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct PhoneWithSite {
    name: Text<PhoneName>,
    site: Text<SiteId>,
}

impl Serialize for PhoneEntry {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let name = self.name.clone();
        match self.site.clone() {
            Some(site) => PhoneWithSite { name, site }.serialize(serializer),
            None => name.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for PhoneEntry {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct PhoneEntryVisitor;

        impl<'de> Visitor<'de> for PhoneEntryVisitor {
            type Value = PhoneEntry;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("\"201\" or { name = \"201\", site = \"lviv\" }")
            }

            fn visit_str<E: de::Error>(self, name: &str) -> Result<PhoneEntry, E> {
                let name = Text::deserialize(name.into_deserializer());
                name.map(|name| PhoneEntry { name, site: None })
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<PhoneEntry, A::Error> {
                let PhoneWithSite { name, site } =
                    PhoneWithSite::deserialize(MapAccessDeserializer::new(map))?;
                Ok(PhoneEntry { name, site: Some(site) })
            }
        }

        deserializer.deserialize_any(PhoneEntryVisitor)
    }
}

impl AgentEntry {
    /// Creates an entry with all optional fields omitted.
    pub fn new(id: Text<AgentId>, name: Text<Label>, home_site: Text<SiteId>) -> Self {
        Self {
            id,
            name,
            home_site,
            queues: BTreeMap::new(),
            skills: BTreeMap::new(),
            capacity: BTreeMap::new(),
            interruptible_by: BTreeMap::new(),
            wrap_up: None,
            phone: None,
            softphone: false,
            teams: Vec::new(),
        }
    }

    /// Converts a configured agent to its file entry, with all fields set.
    pub(super) fn from_object(agent: &WholeAgent) -> Self {
        // Destructure exhaustively so that a new field cannot be missed.
        let WholeAgent { config, phone, teams, options: AgentOptions { wrap_up } } = agent;
        let AgentConfig { id, name, home_site, skills, queues, capacity } = config;
        let media = |media: Media| media.iter().map(Named).collect();
        let softphone = phone.as_ref().is_some_and(|it| it.is_softphone() && it.site == *home_site);
        Self {
            id: Text(id.clone()),
            name: Text(name.clone()),
            home_site: Text(home_site.clone()),
            queues: queues
                .iter()
                .map(|Assignment { queue, grade }| (Text(queue.clone()), u32::from(grade.get())))
                .collect(),
            skills: skills
                .iter()
                .map(|(skill, level)| (Text(skill.clone()), u32::from(level.get())))
                .collect(),
            capacity: Medium::ALL
                .into_iter()
                .map(|medium| (Named(medium), capacity.max[medium.index()]))
                .collect(),
            interruptible_by: Medium::ALL
                .into_iter()
                .map(|medium| (Named(medium), media(capacity.interruptible_by[medium.index()])))
                .collect(),
            wrap_up: wrap_up.map(Duration),
            softphone,
            phone: phone.clone().filter(|_| !softphone).map(|Phone { name, site }| PhoneEntry {
                name: Text(name),
                site: Some(Text(site)),
            }),
            teams: teams.iter().cloned().map(Text).collect(),
        }
    }

    /// Validates the entry and builds the complete agent.
    pub(super) fn to_object(&self) -> Result<WholeAgent, Rejection> {
        let teams = normalise_teams(self.teams.iter().map(|team| team.0.clone()).collect())?;
        let options = AgentOptions { wrap_up: self.wrap_up.map(|time| time.0) };
        let (config, phone) = (self.to_config()?, self.phone()?);
        Ok(WholeAgent { config, phone, teams, options: options.normalise()? })
    }

    fn phone(&self) -> Result<Option<Phone>, Rejection> {
        let (id, home_site) = (self.id.0.as_str(), &self.home_site);
        match (&self.phone, self.softphone) {
            (None, false) => Ok(None),
            (None, true) => Ok(Some(Phone::softphone(&PrincipalId::new(id)?, home_site.0.clone()))),
            (Some(PhoneEntry { name, site }), false) => {
                let site = site.as_ref().unwrap_or(home_site);
                let phone = Phone { name: name.0.clone(), site: site.0.clone() };
                phone.check_user(id)?;
                Ok(Some(phone))
            }
            (Some(_), true) => Err(Rejection::InvalidConfig {
                what: "an agent can have `phone` or `softphone`, but not both",
            }),
        }
    }

    fn to_config(&self) -> Result<AgentConfig, Rejection> {
        let skill =
            |(id, level): (&Text<SkillId>, &u32)| Ok((id.0.clone(), SkillLevel::new(*level)?));
        let assignment = |(id, grade): (&Text<QueueId>, &u32)| {
            Ok(Assignment { queue: id.0.clone(), grade: Grade::new(*grade)? })
        };
        let mut capacity = Capacity::default();
        for (medium, max) in &self.capacity {
            capacity.max[medium.0.index()] = *max;
        }
        for (medium, by) in &self.interruptible_by {
            capacity.interruptible_by[medium.0.index()] =
                by.iter().fold(Media::NONE, |set, other| set.with(other.0));
        }
        AgentConfig {
            id: self.id.0.clone(),
            name: self.name.0.clone(),
            home_site: self.home_site.0.clone(),
            skills: self.skills.iter().map(skill).collect::<Result<_, Rejection>>()?,
            queues: self.queues.iter().map(assignment).collect::<Result<_, Rejection>>()?,
            capacity,
        }
        .normalise()
    }
}

/// A user or service, with its roles.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PrincipalEntry {
    pub id: Text<PrincipalId>,
    pub roles: Vec<Named<Role>>,
    /// For an ingress, the site where its media is handled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub site: Option<Text<SiteId>>,
    /// The scope that the principal may view and manage. `None` means the whole centre.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub only: Option<ScopeEntry>,
}

/// A scope, such as `{ teams = ["evening"], queues = ["billing"], sites = ["lviv"] }`. It covers
/// the union of its entries.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ScopeEntry {
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub teams: Vec<Text<TeamId>>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub queues: Vec<Text<QueueId>>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sites: Vec<Text<SiteId>>,
}

impl ScopeEntry {
    pub(super) fn from_config(scope: &Scope) -> Self {
        let Scope { teams, queues, sites } = scope;
        Self {
            teams: teams.iter().cloned().map(Text).collect(),
            queues: queues.iter().cloned().map(Text).collect(),
            sites: sites.iter().cloned().map(Text).collect(),
        }
    }

    pub(super) fn to_config(&self) -> Result<Scope, Rejection> {
        let Self { teams, queues, sites } = self;
        let scope = Scope {
            teams: teams.iter().map(|team| team.0.clone()).collect(),
            queues: queues.iter().map(|queue| queue.0.clone()).collect(),
            sites: sites.iter().map(|site| site.0.clone()).collect(),
        };
        // Removing the last entry must not silently grant access to everything.
        match scope.is_everything() {
            true => Err(Rejection::InvalidConfig { what: tr!("config-limit-empty") }),
            false => scope.normalise(),
        }
    }
}

impl PrincipalEntry {
    /// Converts a configured principal to its file entry, with all fields set.
    pub(super) fn from_object(principal: &WholePrincipal) -> Self {
        // Destructure exhaustively so that a new field cannot be missed.
        let WholePrincipal { id, roles, site, scope, options: PrincipalOptions {} } = principal;
        Self {
            id: Text(id.clone()),
            roles: roles.iter().map(Named).collect(),
            site: site.clone().map(Text),
            only: (!scope.is_everything()).then(|| ScopeEntry::from_config(scope)),
        }
    }

    /// Validates the entry and builds the complete principal.
    pub(super) fn to_object(&self) -> Result<WholePrincipal, Rejection> {
        Ok(WholePrincipal {
            id: self.id.0.clone(),
            roles: self.roles.iter().fold(Roles::NONE, |set, role| set.with(role.0)),
            site: self.site.as_ref().map(|site| site.0.clone()),
            scope: self
                .only
                .as_ref()
                .map_or_else(|| Ok(Scope::default()), ScopeEntry::to_config)?,
            options: PrincipalOptions::default(),
        })
    }
}
