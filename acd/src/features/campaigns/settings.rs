//! Defaults and validation of a campaign's settings, which are held in their stored form.

use alloc::vec::Vec;

use proto::stored::v1::{CampaignSettings, DialMode};

use super::limits::MACHINE_ERROR_PERMILLE_MAX;
use super::limits::{
    ABANDON_LIMIT_PERMILLE_MAX, ATTEMPTS_MAX, ATTEMPTS_PER_DAY_MAX, CONVERSION_DISPOSITIONS_MAX,
    RETRY_DISPOSITIONS_MAX, RETRY_MINUTES_MAX,
};
use crate::codec::stored::missing;
use crate::config::{PhoneNumber, limit};
use crate::features::ivr::is_key;
use crate::ids::{PromptId, QueueId};
use crate::level;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::text::Label;

/// The opt-out key of a predictive campaign that sets none.
pub const DEFAULT_OPT_OUT_KEY: &str = "9";
/// The value of `opt_out_key` that disables the key.
pub const NO_OPT_OUT_KEY: &str = "off";

impl Centre {
    /// Returns `settings` with the defaults of the cluster's feature level, as connectors apply them.
    pub fn effective_campaign_settings(&self, settings: &CampaignSettings) -> CampaignSettings {
        let mut settings = settings.clone();
        if settings.mode() == DialMode::Predictive
            && self.supports_level(level::CAMPAIGN_SAFEGUARDS)
        {
            settings.opt_out_key.get_or_insert_with(|| DEFAULT_OPT_OUT_KEY.into());
        }
        settings
    }
}

/// Returns the settings with which clients prefill a new campaign. The queue, the caller id, the
/// time zone and the end remain to be set.
pub fn default_settings() -> CampaignSettings {
    CampaignSettings {
        mode: DialMode::Progressive.into(),
        weekdays: Vec::from([1, 2, 3, 4, 5]),
        from_minute: 9 * 60,
        to_minute: 20 * 60,
        attempts: 3,
        attempts_per_day: 2,
        retry_no_answer_minutes: 4 * 60,
        retry_busy_minutes: 15,
        retry_machine_minutes: 24 * 60,
        abandon_limit_permille: 30,
        ..CampaignSettings::default()
    }
}

/// Returns the feature level that `settings` need.
pub fn settings_level(settings: &CampaignSettings) -> u32 {
    if settings.opt_out_key() == NO_OPT_OUT_KEY {
        return level::CAMPAIGN_SAFEGUARDS;
    }
    match settings.opt_out_key.is_some() || settings.machine_error_permille.is_some() {
        true => level::OUTBOUND_LIMITS,
        false => level::CAMPAIGNS,
    }
}

/// Checks everything about `settings` that does not depend on the state or on time zone data.
///
/// # Errors
///
/// Returns the rejection for the first invalid field.
pub fn validate_settings(settings: &CampaignSettings) -> Result<(), Rejection> {
    QueueId::new(&settings.queue)?;
    PhoneNumber::new(&settings.caller_id)?;
    let ranges = [
        ("attempts", settings.attempts, 1, ATTEMPTS_MAX),
        ("attempts_per_day", settings.attempts_per_day, 1, ATTEMPTS_PER_DAY_MAX),
        ("retry_no_answer_minutes", settings.retry_no_answer_minutes, 1, RETRY_MINUTES_MAX),
        ("retry_busy_minutes", settings.retry_busy_minutes, 1, RETRY_MINUTES_MAX),
        ("retry_machine_minutes", settings.retry_machine_minutes, 1, RETRY_MINUTES_MAX),
        ("abandon_limit_permille", settings.abandon_limit_permille, 0, ABANDON_LIMIT_PERMILLE_MAX),
        (
            "machine_error_permille",
            settings.machine_error_permille.unwrap_or(1),
            1,
            MACHINE_ERROR_PERMILLE_MAX,
        ),
        ("to_minute", settings.to_minute, settings.from_minute.saturating_add(1), 24 * 60),
    ];
    let weekdays = settings.weekdays.iter().map(|day| ("weekdays", *day, 1, 7));
    for (what, value, min, max) in ranges.into_iter().chain(weekdays) {
        if !(min..=max).contains(&value) {
            let (value, min, max) = (value.into(), min.into(), max.into());
            return Err(Rejection::OutOfRange { what, value, min, max });
        }
    }
    if settings.weekdays.is_empty() || !settings.weekdays.is_sorted_by(|a, b| a < b) {
        return Err(Rejection::InvalidConfig { what: "a campaign needs calling days, in order" });
    }
    if !settings.opt_out_key.as_deref().is_none_or(|key| is_key(key) || key == NO_OPT_OUT_KEY) {
        return Err(Rejection::InvalidConfig { what: "a key must be 0 to 9, * or #" });
    }
    match (settings.mode(), &settings.abandon_prompt) {
        (DialMode::Unspecified, _) => return Err(missing("CampaignSettings.mode")),
        (DialMode::Predictive, None) => {
            let what = "a predictive campaign needs a prompt for abandoned calls";
            return Err(Rejection::InvalidConfig { what });
        }
        (_, prompt) => prompt.as_deref().map(PromptId::new).transpose()?,
    };
    let conversions = &settings.conversion_dispositions;
    limit("conversion dispositions", conversions.len(), CONVERSION_DISPOSITIONS_MAX)?;
    let retries = &settings.retry_dispositions;
    limit("retry dispositions", retries.len(), RETRY_DISPOSITIONS_MAX)?;
    let labels = conversions
        .iter()
        .chain(retries)
        .chain(&settings.machine_disposition)
        .chain(&settings.consent);
    labels.chain([&settings.time_zone]).try_for_each(|text| Label::new(text).map(drop))
}
