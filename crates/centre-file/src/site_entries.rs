//! `[[site]]`, `[[skill]]` and `[settings]`.

use std::collections::BTreeSet;

use acd::config::{
    AllowedPrefixes, NumberPlan, Retention, ReturnMode, Settings, SettingsOptions, SiteConfig,
    SiteOptions, SkillOptions, WholeSettings, WholeSite, WholeSkill, normalise_customer_attributes,
};
use acd::ids::{SiteId, SkillId};
use acd::rejection::Rejection;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use acd::timetable::Rules;
use hours::{Zone, day_starts};
use i18n::tr;
use serde::de::{Deserializer, Error as _};
use serde::ser::Serializer;
use serde::{Deserialize, Serialize};

use crate::FrequencyLimitEntry;
use crate::drills::DrillsEntry;
use crate::duration::Duration;
use crate::sign_in::SignInEntry;
use crate::text::{Instant, Text};
use crate::workforce::{HourlyRate, RebalancingEntry};

/// A site. Omitted values default to those of [`SiteConfig::new`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SiteEntry {
    pub id: Text<SiteId>,
    /// The display name.
    pub name: Text<Label>,
    /// When the site returns to service after being lost: after a delay, or manually.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub return_after: Option<ReturnAfter>,
    /// The priority for hosting the leader, from 0 (last resort) to 100 (first choice).
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(default, deserialize_with = "i18n::ranged::optional::<_, _, 0, 100>")]
    pub leader_priority: Option<u8>,
    /// How long the site goes without quorum before entering island mode, or never.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub island: Option<IslandAfter>,
    /// The site's numbering plan, if it differs from the centre's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub numbers: Option<NumbersEntry>,
    /// The cost of an agent's hour, for the cost per contact.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hourly_rate: Option<HourlyRate>,
    /// How long interrupted callers wait until they are called back, or never. The default depends
    /// on the failure.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rescue_after: Option<RescueAfter>,
}

/// A numbering plan, such as `numbers = { country = "380" }`. Omitted values default to those of
/// [`NumberPlan::new`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NumbersEntry {
    /// The country code, without `+`.
    pub country: String,
    /// The area code to add to local numbers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub area: Option<String>,
    /// The length of a local number without its area code.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(default, deserialize_with = "i18n::ranged::optional::<_, _, 0, 15>")]
    pub local_digits: Option<u8>,
    /// The international dialling prefix.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub international: Option<String>,
    /// The national (trunk) prefix.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub national: Option<String>,
}

impl NumbersEntry {
    fn from_config(plan: &NumberPlan) -> Self {
        let NumberPlan { country, area, international, national, local_digits } = plan.clone();
        let defaults = NumberPlan::new(&country);
        Self {
            area: Some(area).filter(|area| *area != defaults.area),
            local_digits: Some(local_digits).filter(|digits| *digits != defaults.local_digits),
            international: Some(international).filter(|it| *it != defaults.international),
            national: Some(national).filter(|it| *it != defaults.national),
            country,
        }
    }

    fn to_config(&self) -> Result<NumberPlan, Rejection> {
        let Self { country, area, local_digits, international, national } = self.clone();
        let defaults = NumberPlan::new(&country);
        i18n::numbers::check_plan(NumberPlan {
            country,
            area: area.unwrap_or(defaults.area),
            international: international.unwrap_or(defaults.international),
            national: national.unwrap_or(defaults.national),
            local_digits: local_digits.unwrap_or(defaults.local_digits),
        })
    }
}

/// When a lost site returns to service: after a duration such as `"30s"`, or manually
/// (`"by-hand"`).
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ReturnAfter(pub ReturnMode);

/// The delay before island mode: a duration such as `"10s"`, or `"never"`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct IslandAfter(pub Option<Millis>);

/// The delay before rescue callbacks: a duration such as `"2m"`, or `"never"`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RescueAfter(pub Option<Millis>);

const BY_HAND: &str = "by-hand";
const NEVER: &str = "never";

/// Deserialises a duration, or `keyword` as `None`.
fn deserialise_duration_or<'de, D: Deserializer<'de>>(
    keyword: &str,
    deserializer: D,
) -> Result<Option<Millis>, D::Error> {
    let text = String::deserialize(deserializer)?;
    if text == keyword {
        return Ok(None);
    }
    match text.parse::<Duration>() {
        Ok(duration) => Ok(Some(duration.0)),
        Err(error) => {
            Err(D::Error::custom(tr!("config-expected-or-keyword", error, word = keyword)))
        }
    }
}

impl Serialize for ReturnAfter {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            ReturnMode::After(millis) => Duration(millis).serialize(serializer),
            ReturnMode::ByHand => serializer.serialize_str(BY_HAND),
        }
    }
}

impl<'de> Deserialize<'de> for ReturnAfter {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let after = deserialise_duration_or(BY_HAND, deserializer)?;
        Ok(Self(after.map_or(ReturnMode::ByHand, ReturnMode::After)))
    }
}

impl Serialize for IslandAfter {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Some(after) => Duration(after).serialize(serializer),
            None => serializer.serialize_str(NEVER),
        }
    }
}

impl<'de> Deserialize<'de> for IslandAfter {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserialise_duration_or(NEVER, deserializer).map(Self)
    }
}

impl Serialize for RescueAfter {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        IslandAfter(self.0).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for RescueAfter {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserialise_duration_or(NEVER, deserializer).map(Self)
    }
}

impl SiteEntry {
    /// Converts a configured site to its file entry, with all fields set.
    pub(super) fn from_object(site: &WholeSite) -> Self {
        let WholeSite {
            config,
            options: SiteOptions { island, numbers, hourly_rate, rescue_after, never_rescues },
        } = site;
        let SiteConfig { id, name, return_mode, leader_priority } = config;
        Self {
            id: Text(id.clone()),
            name: Text(name.clone()),
            return_after: Some(ReturnAfter(*return_mode)),
            leader_priority: Some(*leader_priority),
            island: island.map(|after| IslandAfter(Some(after))),
            numbers: numbers.as_ref().map(NumbersEntry::from_config),
            hourly_rate: hourly_rate.map(HourlyRate),
            rescue_after: match never_rescues {
                true => Some(RescueAfter(None)),
                false => rescue_after.map(|delay| RescueAfter(Some(delay))),
            },
        }
    }

    pub(super) fn to_whole(&self) -> Result<WholeSite, Rejection> {
        let defaults = SiteConfig::new(self.id.0.clone(), self.name.0.clone());
        let config = SiteConfig {
            return_mode: self.return_after.map_or(defaults.return_mode, |entry| entry.0),
            leader_priority: self.leader_priority.unwrap_or(defaults.leader_priority),
            ..defaults
        };
        let options = SiteOptions {
            island: self.island.and_then(|after| after.0),
            numbers: self.numbers.as_ref().map(NumbersEntry::to_config).transpose()?,
            hourly_rate: self.hourly_rate.map(|rate| rate.0),
            rescue_after: self
                .rescue_after
                .and_then(|after| after.0)
                .map(|it| Duration(it).in_range("`rescue_after` in ms", Millis::ZERO))
                .transpose()?,
            never_rescues: self.rescue_after == Some(RescueAfter(None)),
        };
        Ok(WholeSite { config: config.normalise()?, options })
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SkillEntry {
    pub id: Text<SkillId>,
    /// The display name.
    pub name: Text<Label>,
}

impl SkillEntry {
    /// Converts a configured skill to its file entry.
    pub(super) fn from_object(skill: &WholeSkill) -> Self {
        let WholeSkill { id, name, options: SkillOptions {} } = skill.clone();
        Self { id: Text(id), name: Text(name) }
    }

    pub(super) fn to_whole(&self) -> WholeSkill {
        let Self { id: Text(id), name: Text(name) } = self.clone();
        WholeSkill { id, name, options: SkillOptions::default() }
    }
}

/// Centre-wide settings. Omitted values default to those of [`Settings::default`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SettingsEntry {
    /// The centre's display name. Default: the name given at the bootstrap.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<Text<Label>>,
    /// How long an agent whose session is lost stays unreachable before going offline.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unreachable_for: Option<Duration>,
    /// How long a conversation continues without its agent or ingress.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub orphan_after: Option<Duration>,
    /// How long a stranded call or chat keeps its queue position.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stranded_for: Option<Duration>,
    /// How long a stranded callback keeps its queue position.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stranded_callback_for: Option<Duration>,
    /// How long before the end of a calendar's compiled opening hours to raise an alarm.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calendar_alarm_before: Option<Duration>,
    /// The time zone in which reporting days start at midnight.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<Zone>,
    /// The retention periods of contact records, the audit log and statistics.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep: Option<RetentionEntry>,
    /// The sorted start times of reporting days, as an alternative to `time_zone`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub day_starts: Vec<Instant>,
    /// Contact attributes that identify a customer, in addition to `customer` and `from`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub customer_attributes: Vec<Text<Label>>,
    /// The default numbering plan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub numbers: Option<NumbersEntry>,
    /// Prefixes of premium-rate, impossible or incomplete numbers that may be dialled.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub allowed_prefixes: Vec<String>,
    /// The guard rails of rebalancing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rebalancing: Option<RebalancingEntry>,
    /// Scheduled drills.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub drills: Option<DrillsEntry>,
    /// The recovery time objective.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rto: Option<Duration>,
    /// The recovery point objective.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rpo: Option<Duration>,
    /// The limit on all campaigns' calls to one number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub frequency_limit: Option<FrequencyLimitEntry>,
    /// The OpenID provider for single sign-on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sign_in: Option<SignInEntry>,
}

/// Retention periods, such as `keep = { contacts = "400d", audit = "1830d", counters = "3660d" }`.
/// Omitted kinds are kept indefinitely.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RetentionEntry {
    /// The retention period of contact records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contacts: Option<Duration>,
    /// The retention period of the audit log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub audit: Option<Duration>,
    /// The retention period of report statistics and agent state history.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub counters: Option<Duration>,
}

impl RetentionEntry {
    fn from_config(config: Retention) -> Option<Self> {
        let Retention { contacts, audit, counters } = config;
        let [contacts, audit, counters] =
            [contacts, audit, counters].map(|period| period.map(Duration));
        (config != Retention::default()).then_some(Self { contacts, audit, counters })
    }

    fn to_config(self) -> Result<Retention, Rejection> {
        let Self { contacts, audit, counters } = self;
        let [contacts, audit, counters] =
            [contacts, audit, counters].map(|period| period.map(|period| period.0));
        Retention { contacts, audit, counters }.normalise()
    }
}

impl SettingsEntry {
    /// Converts the settings to their file entry, with all fields set and reporting days as
    /// instants.
    pub(super) fn from_object(settings: &WholeSettings) -> Self {
        // Destructure exhaustively so that a new field cannot be missed.
        let WholeSettings {
            config,
            days: _,
            keep,
            provider,
            customer_attributes,
            options:
                SettingsOptions {
                    numbers,
                    rebalancing,
                    drills,
                    rto,
                    rpo,
                    web_owned: _,
                    name,
                    frequency_limit,
                    allowed_prefixes,
                },
        } = settings;
        let Settings {
            unreachable_for,
            orphan_after,
            stranded_for,
            stranded_callback_for,
            calendar_alarm_before,
            day_starts,
        } = config;
        Self {
            name: name.clone().map(Text),
            unreachable_for: Some(Duration(*unreachable_for)),
            orphan_after: Some(Duration(*orphan_after)),
            stranded_for: Some(Duration(*stranded_for)),
            stranded_callback_for: Some(Duration(*stranded_callback_for)),
            calendar_alarm_before: Some(Duration(*calendar_alarm_before)),
            time_zone: None,
            day_starts: day_starts.iter().copied().map(Instant).collect(),
            keep: RetentionEntry::from_config(*keep),
            customer_attributes: customer_attributes.iter().cloned().map(Text).collect(),
            numbers: numbers.as_ref().map(NumbersEntry::from_config),
            allowed_prefixes: allowed_prefixes.as_slice().to_vec(),
            rebalancing: rebalancing.as_ref().map(RebalancingEntry::from_config),
            rto: rto.map(Duration),
            frequency_limit: frequency_limit.map(FrequencyLimitEntry),
            rpo: rpo.map(Duration),
            drills: drills.as_deref().map(DrillsEntry::from_config),
            sign_in: provider.as_ref().map(SignInEntry::from_config),
        }
    }

    /// Builds the settings, compiling the time zone's reporting days at `now`. If `now` is `None`,
    /// only the other fields are validated.
    pub(super) fn to_object(&self, now: Option<LogTime>) -> Result<WholeSettings, Rejection> {
        let attributes = self.customer_attributes.iter().map(|name| name.0.clone());
        Ok(WholeSettings {
            config: self.to_config(now)?,
            days: self.time_zone.as_ref().map(|zone| Rules::new(&zone.to_string())).transpose()?,
            keep: self.keep.unwrap_or_default().to_config()?,
            provider: self.sign_in.as_ref().map(SignInEntry::to_config).transpose()?,
            customer_attributes: normalise_customer_attributes(attributes.collect())?,
            options: SettingsOptions {
                drills: self.drills.as_ref().map(DrillsEntry::to_config).transpose()?,
                numbers: self.numbers.as_ref().map(NumbersEntry::to_config).transpose()?,
                frequency_limit: self.frequency_limit.map(|it| it.0),
                allowed_prefixes: AllowedPrefixes::new(self.allowed_prefixes.clone())?,
                rto: self.rto.map(|it| it.in_range("`rto` in ms", Millis::ZERO)).transpose()?,
                rpo: self.rpo.map(|it| it.in_range("`rpo` in ms", Millis::ZERO)).transpose()?,
                name: self.name.clone().map(|name| name.0),
                // Ownership is not part of the file. A plan keeps the running centre's.
                web_owned: BTreeSet::new(),
                rebalancing: self
                    .rebalancing
                    .as_ref()
                    .map(RebalancingEntry::to_config)
                    .transpose()?,
            },
        })
    }

    fn to_config(&self, now: Option<LogTime>) -> Result<Settings, Rejection> {
        if self.time_zone.is_some() && !self.day_starts.is_empty() {
            let what = tr!("config-reporting-days-conflict");
            return Err(Rejection::InvalidConfig { what });
        }
        let day_starts = match (&self.time_zone, now) {
            (Some(zone), Some(now)) => day_starts(zone, now)?,
            _ => self.day_starts.iter().map(|at| at.0).collect(),
        };
        let defaults = Settings::default();
        let millis = |entry: Option<Duration>, default| entry.map_or(default, |d| d.0);
        Settings {
            unreachable_for: millis(self.unreachable_for, defaults.unreachable_for),
            orphan_after: millis(self.orphan_after, defaults.orphan_after),
            stranded_for: millis(self.stranded_for, defaults.stranded_for),
            stranded_callback_for: millis(
                self.stranded_callback_for,
                defaults.stranded_callback_for,
            ),
            calendar_alarm_before: millis(
                self.calendar_alarm_before,
                defaults.calendar_alarm_before,
            ),
            day_starts,
        }
        .normalise()
    }
}
