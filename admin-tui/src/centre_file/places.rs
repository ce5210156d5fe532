//! `[[site]]`, `[[skill]]` and `[settings]`.

use acd::config::{
    NumberPlan, Retention, ReturnMode, Settings, SettingsOptions, SiteConfig, SiteOptions,
    SkillOptions, WholeSettings, WholeSite, WholeSkill, normalise_customer_attributes,
};
use acd::ids::{SiteId, SkillId};
use acd::rejection::Rejection;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use acd::timetable::Rules;
use hours::{Zone, day_starts};
use language::tr;
use serde::de::{Deserializer, Error as _};
use serde::ser::Serializer;
use serde::{Deserialize, Serialize};

use super::duration::Duration;
use super::sign_in::SignInEntry;
use super::text::{Instant, Text};

/// A city. Omitted values are as in [`SiteConfig::new`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SiteEntry {
    pub id: Text<SiteId>,
    /// The display name.
    pub name: Text<Label>,
    /// Time after which it returns to service after a loss, or by hand.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub return_after: Option<ReturnAfter>,
    /// Priority for having the leader: 0 (never if it can be helped) to 100 (first).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leader_priority: Option<u8>,
    /// Time without a majority after which it serves its own callers, or never.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub island: Option<IslandAfter>,
    /// How telephone numbers are dialled there, if not as in the settings.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub numbers: Option<NumbersEntry>,
}

/// `numbers = { country = "380" }`. Omitted values are as in [`NumberPlan::new`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NumbersEntry {
    /// The country code, without `+`.
    pub country: String,
    /// The area code, for numbers that are dialled without one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub area: Option<String>,
    /// Digits of a number without its area code.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub local_digits: Option<u8>,
    /// The prefix of a number in another country.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub international: Option<String>,
    /// The prefix of a number in another area.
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
        language::numbers::check_plan(NumberPlan {
            country,
            area: area.unwrap_or(defaults.area),
            international: international.unwrap_or(defaults.international),
            national: national.unwrap_or(defaults.national),
            local_digits: local_digits.unwrap_or(defaults.local_digits),
        })
    }
}

/// `"30s"` or `"by-hand"`
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ReturnAfter(pub ReturnMode);

/// `"10s"` or `"never"`
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct IslandAfter(pub Option<Millis>);

const BY_HAND: &str = "by-hand";
const NEVER: &str = "never";

/// Reads a duration, or this word. None: it is the word.
fn duration_or<'de, D: Deserializer<'de>>(
    word: &str,
    deserializer: D,
) -> Result<Option<Millis>, D::Error> {
    let text = String::deserialize(deserializer)?;
    if text == word {
        return Ok(None);
    }
    match text.parse::<Duration>() {
        Ok(duration) => Ok(Some(duration.0)),
        Err(error) => Err(D::Error::custom(tr!("{error}, or \"{word}\"", error, word))),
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
        let after = duration_or(BY_HAND, deserializer)?;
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
        duration_or(NEVER, deserializer).map(Self)
    }
}

impl SiteEntry {
    /// The file entry of a configured site, with all fields.
    pub(super) fn from_whole(site: &WholeSite) -> Self {
        let WholeSite { config, options: SiteOptions { island, numbers } } = site;
        let SiteConfig { id, name, return_mode, leader_priority } = config;
        Self {
            id: Text(id.clone()),
            name: Text(name.clone()),
            return_after: Some(ReturnAfter(*return_mode)),
            leader_priority: Some(*leader_priority),
            island: island.map(|after| IslandAfter(Some(after))),
            numbers: numbers.as_ref().map(NumbersEntry::from_config),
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
    /// The file entry of a skill, with all fields.
    pub(super) fn from_whole(skill: &WholeSkill) -> Self {
        let WholeSkill { id, name, options: SkillOptions {} } = skill.clone();
        Self { id: Text(id), name: Text(name) }
    }

    pub(super) fn to_whole(&self) -> WholeSkill {
        let Self { id: Text(id), name: Text(name) } = self.clone();
        WholeSkill { id, name, options: SkillOptions::default() }
    }
}

/// Settings of the whole centre. Omitted values are as in [`Settings::default`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SettingsEntry {
    /// Time that an agent with a lost session stays unreachable before going offline.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unreachable_for: Option<Duration>,
    /// Time that a conversation continues without its agent or ingress.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub orphan_after: Option<Duration>,
    /// Time that a stranded call or chat keeps its place.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stranded_for: Option<Duration>,
    /// Time that a stranded callback keeps its place.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stranded_callback_for: Option<Duration>,
    /// Time between the alarm and the end of a calendar.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calendar_alarm_before: Option<Duration>,
    /// The time zone whose midnights start the reporting days.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<Zone>,
    /// The retention of records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep: Option<KeepEntry>,
    /// Starts of reporting days, in order. They replace `time_zone`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub day_starts: Vec<Instant>,
    /// Attributes by which front ends name customers, besides `customer` and `from`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub customer_attributes: Vec<Text<Label>>,
    /// How telephone numbers are dialled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub numbers: Option<NumbersEntry>,
    /// The OpenID provider by which people sign in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sign_in: Option<SignInEntry>,
}

/// `keep = { contacts = "400d", audit = "1830d", counters = "3660d" }`. Omitted kinds are kept for
/// good.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct KeepEntry {
    /// Records of contacts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contacts: Option<Duration>,
    /// The audit trail.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub audit: Option<Duration>,
    /// The numbers of reports, and agents' states.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub counters: Option<Duration>,
}

impl KeepEntry {
    fn from_config(config: Retention) -> Option<Self> {
        let Retention { contacts, audit, counters } = config;
        let [contacts, audit, counters] =
            [contacts, audit, counters].map(|kept| kept.map(Duration));
        (config != Retention::default()).then_some(Self { contacts, audit, counters })
    }

    fn to_config(self) -> Result<Retention, Rejection> {
        let Self { contacts, audit, counters } = self;
        let [contacts, audit, counters] =
            [contacts, audit, counters].map(|kept| kept.map(|kept| kept.0));
        Retention { contacts, audit, counters }.normalise()
    }
}

impl SettingsEntry {
    /// The file entry of these settings, with all fields. Reporting days are instants here.
    pub(super) fn from_whole(settings: &WholeSettings) -> Self {
        // No `..`, so that new fields must be written, too.
        let WholeSettings {
            config,
            days: _,
            keep,
            provider,
            customer_attributes,
            options: SettingsOptions { numbers },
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
            unreachable_for: Some(Duration(*unreachable_for)),
            orphan_after: Some(Duration(*orphan_after)),
            stranded_for: Some(Duration(*stranded_for)),
            stranded_callback_for: Some(Duration(*stranded_callback_for)),
            calendar_alarm_before: Some(Duration(*calendar_alarm_before)),
            time_zone: None,
            day_starts: day_starts.iter().copied().map(Instant).collect(),
            keep: KeepEntry::from_config(*keep),
            customer_attributes: customer_attributes.iter().cloned().map(Text).collect(),
            numbers: numbers.as_ref().map(NumbersEntry::from_config),
            sign_in: provider.as_ref().map(SignInEntry::from_config),
        }
    }

    /// The settings of this entry, with the reporting days of a time zone compiled at `now`. Without a time, only the
    /// rest can be checked.
    pub(super) fn to_whole(&self, now: Option<LogTime>) -> Result<WholeSettings, Rejection> {
        let attributes = self.customer_attributes.iter().map(|name| name.0.clone());
        Ok(WholeSettings {
            config: self.to_config(now)?,
            days: self.time_zone.as_ref().map(|zone| Rules::new(&zone.to_string())).transpose()?,
            keep: self.keep.unwrap_or_default().to_config()?,
            provider: self.sign_in.as_ref().map(SignInEntry::to_config).transpose()?,
            customer_attributes: normalise_customer_attributes(attributes.collect())?,
            options: SettingsOptions {
                numbers: self.numbers.as_ref().map(NumbersEntry::to_config).transpose()?,
            },
        })
    }

    fn to_config(&self, now: Option<LogTime>) -> Result<Settings, Rejection> {
        if self.time_zone.is_some() && !self.day_starts.is_empty() {
            let what = tr!("reporting days come from time_zone or from day_starts, not from both");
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
