//! The settings that the guided set-up edits: the centre's name, time zone and country.

use acd::config::NumberPlan;
use acd::ids::PrincipalId;
use acd::text::Label;
use i18n::{format_rejection, tr};

use super::difference::changed;
use super::{EditError, EntryError, Object, ObjectKind, Plan, RunningConfig};
use crate::{SettingsEntry, Zone};

/// A centre's basic settings, as entered.
pub struct CentreProfile {
    pub name: String,
    /// An IANA name.
    pub time_zone: String,
    /// The country calling code, with or without `+`.
    pub country: String,
}

impl Plan {
    /// Plans a change of the centre's basic settings, and keeps all others.
    ///
    /// # Errors
    ///
    /// Fails if a value is invalid.
    pub fn for_profile(
        profile: &CentreProfile,
        running: &RunningConfig,
        caller: &PrincipalId,
    ) -> Result<Self, EditError> {
        let object = Object { kind: ObjectKind::Settings, id: "settings".into() };
        let invalid = |field, message: String| {
            EditError::Invalid(vec![EntryError::new(&object, Some(field), message)])
        };
        let (Some(existing), Some(mut after)) =
            (running.objects.get(&object), running.settings().cloned())
        else {
            return Err(EditError::Conflict(vec![object]));
        };

        let name = Label::new(profile.name.trim())
            .map_err(|why| invalid("name", format_rejection(&why)))?;
        after.options.name = Some(name);

        let zone = profile
            .time_zone
            .parse::<Zone>()
            .map_err(|why| invalid("time_zone", why.to_string()))?;
        let zoned = SettingsEntry { time_zone: Some(zone), ..SettingsEntry::default() }
            .to_object(Some(running.now));
        let zoned = zoned.map_err(|why| invalid("time_zone", format_rejection(&why)))?;
        (after.days, after.config.day_starts) = (zoned.days, zoned.config.day_starts);

        let country = profile.country.trim().trim_start_matches('+');
        if after.options.numbers.as_ref().is_none_or(|plan| plan.country != country) {
            let plan = i18n::numbers::check_plan(NumberPlan::new(country)).ok();
            let plan = plan.filter(|_| i18n::numbers::is_country_code(country));
            after.options.numbers =
                Some(plan.ok_or_else(|| invalid("country", tr!("config-country-unknown").into()))?);
        }

        let change =
            changed(&object, existing.revision, &existing.whole, &after.into(), running.now);
        let plan = Self::of_changes(change.into_iter().collect(), running, caller);
        Ok(plan.expect("the running queues have no overflow cycle"))
    }
}
