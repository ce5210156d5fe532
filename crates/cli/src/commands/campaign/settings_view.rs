//! A campaign's settings as text and as JSON.

use acd::metrics::Ratio;
use i18n::tr;
use proto::stored::v1::CampaignSettings;
use serde::{Serialize, Serializer};
use serde_json::json;

use crate::output::{PropertyList, duration, percent, time};
use crate::text::campaign::{enum_code, format_days, format_hours, mode_name};

/// A campaign's settings for output.
#[derive(Clone, Debug)]
pub(super) struct SettingsView(pub CampaignSettings);

impl SettingsView {
    pub fn abandon_limit(&self) -> String {
        percent(Ratio { part: self.0.abandon_limit_permille.into(), of: 1_000 })
    }

    /// Returns each setting's localised name and value. An absent setting has an empty value.
    fn facts(&self) -> [(&'static str, String); 16] {
        let it = &self.0;
        let days = format_days(it, &tr!("campaign-weekdays").split(' ').collect::<Vec<_>>());
        let delays = [it.retry_no_answer_minutes, it.retry_busy_minutes, it.retry_machine_minutes];
        let [unanswered, busy, machine] =
            delays.map(|minutes| duration(u64::from(minutes) * 60_000));
        let (total, daily) = (it.attempts, it.attempts_per_day);
        [
            (tr!("campaign-fact-queue"), it.queue.clone()),
            (tr!("campaign-fact-caller-id"), it.caller_id.clone()),
            (tr!("campaign-fact-mode"), mode_name(it.mode()).into()),
            (tr!("campaign-fact-hours"), format!("{days} {}, {}", format_hours(it), it.time_zone)),
            (tr!("campaign-fact-ends"), time(it.ends_ms)),
            (tr!("campaign-fact-attempts"), tr!("campaign-attempt-limits", total, daily)),
            (tr!("campaign-fact-retries"), tr!("campaign-retry-delays", unanswered, busy, machine)),
            (tr!("campaign-fact-machine"), it.machine_disposition().into()),
            (tr!("campaign-fact-retry-codes"), it.retry_dispositions.join(", ")),
            (tr!("campaign-fact-conversion-codes"), it.conversion_dispositions.join(", ")),
            (tr!("campaign-fact-limit"), self.abandon_limit()),
            (tr!("campaign-fact-prompt"), it.abandon_prompt().into()),
            (tr!("campaign-fact-opt-out"), it.opt_out_key().into()),
            (
                tr!("campaign-fact-detection"),
                it.machine_error_permille.map_or_else(String::new, |error| {
                    tr!(
                        "campaign-detection-share",
                        share = percent(Ratio { part: error.into(), of: 1_000 })
                    )
                }),
            ),
            (
                tr!("campaign-fact-reserve"),
                it.inbound_reserve.map_or("auto".into(), |n| n.to_string()),
            ),
            (tr!("campaign-fact-consent"), it.consent().into()),
        ]
    }

    pub fn properties(&self) -> PropertyList {
        let mut list = PropertyList::default();
        for (name, value) in self.facts().into_iter().filter(|(_, value)| !value.is_empty()) {
            list.fact(name, value);
        }
        list
    }

    /// Describes the settings that differ from `before`.
    pub fn changes_since(&self, before: &Self) -> Vec<String> {
        let shown = |value: String| if value.is_empty() { "–".into() } else { value };
        let changed = before.facts().into_iter().zip(self.facts()).filter(|(old, new)| old != new);
        changed
            .map(|((name, old), (_, new))| format!("{name}: {} → {}", shown(old), shown(new)))
            .collect()
    }
}

impl Serialize for SettingsView {
    fn serialize<S: Serializer>(&self, out: S) -> Result<S::Ok, S::Error> {
        let it = &self.0;
        let fields = json!({
            "queue": it.queue,
            "caller_id": it.caller_id,
            "mode": enum_code(it.mode().as_str_name()),
            "time_zone": it.time_zone,
            "weekdays": it.weekdays,
            "hours": format_hours(it),
            "ends_ms": it.ends_ms,
            "attempts": it.attempts,
            "attempts_per_day": it.attempts_per_day,
            "retry_no_answer_minutes": it.retry_no_answer_minutes,
            "retry_busy_minutes": it.retry_busy_minutes,
            "retry_machine_minutes": it.retry_machine_minutes,
            "machine_disposition": it.machine_disposition,
            "retry_dispositions": it.retry_dispositions,
            "conversion_dispositions": it.conversion_dispositions,
            "abandon_limit_permille": it.abandon_limit_permille,
            "abandon_prompt": it.abandon_prompt,
            "inbound_reserve": it.inbound_reserve,
            "consent": it.consent,
            "opt_out_key": it.opt_out_key,
            "machine_error_permille": it.machine_error_permille,
        });
        fields.serialize(out)
    }
}
