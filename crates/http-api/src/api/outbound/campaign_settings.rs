//! A campaign's settings as JSON, and partial changes of them.

use std::borrow::Cow;

use acd::config::PhoneNumber;
use acd::features::campaigns::validate_settings;
use acd::ids::QueueId;
use acd::rejection::Rejection;
use proto::stored::v1::{self as stored, DialMode};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::protocol::parse::parse_time;
use crate::protocol::problem::{InputError, Problem};
use crate::views::{Time, format_time};

/// A campaign's settings.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct CampaignSettings {
    /// The queue whose agents make the calls. It needs the voice channel.
    queue: String,
    /// The number that customers see.
    caller_id: String,
    mode: Mode,
    /// The IANA time zone of the campaign's calendar day, and of rows without their own. It cannot
    /// change.
    time_zone: String,
    /// The calling days, from 1 (Monday) to 7.
    weekdays: Vec<u32>,
    /// The start of the calling hours in the customer's time zone, such as `09:00`.
    hours_from: String,
    /// The end of the calling hours, at most `24:00`.
    hours_to: String,
    /// No call starts from this time. At most 400 days after the campaign's creation.
    ends_at: Option<Time>,
    /// Attempts per row, from 1 to 15.
    attempts: u32,
    /// Attempts per row and day, from 1 to 7.
    attempts_per_day: u32,
    /// The delay after no answer, a failure, an abandoned call or a skipped preview.
    retry_no_answer_minutes: u32,
    retry_busy_minutes: u32,
    retry_machine_minutes: u32,
    /// The disposition code with which agents mark an answering machine.
    machine_disposition: Option<String>,
    /// The disposition codes after which a row is retried, as after no answer; at most 16.
    retry_dispositions: Vec<String>,
    /// The disposition codes that count as conversions; at most 16.
    conversion_dispositions: Vec<String>,
    /// The limit on abandoned calls per 1,000 answered calls and day, at most 50.
    abandon_limit_permille: u32,
    /// The prompt that an abandoned call hears. Required in predictive mode.
    abandon_prompt: Option<String>,
    /// The key with which the customer of an abandoned call opts out of marketing calls, or `off`. If null, 9.
    opt_out_key: Option<String>,
    /// Enables answering-machine detection: of 1,000 detected machines, 1 to 500 count as abandoned people.
    machine_error_permille: Option<u32>,
    /// The number of the queue's agents that stay available for inbound contacts. If null, a tenth
    /// of those who also take inbound calls.
    inbound_reserve: Option<u32>,
    /// The basis of consent for rows without a `consent` value; at most 200 bytes.
    consent: Option<String>,
}

/// How calls start.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(inline)]
enum Mode {
    Preview,
    Progressive,
    Predictive,
}

impl From<stored::CampaignSettings> for CampaignSettings {
    fn from(settings: stored::CampaignSettings) -> Self {
        let clock = |minute: u32| format!("{:02}:{:02}", minute / 60, minute % 60);
        Self {
            mode: match settings.mode() {
                DialMode::Preview => Mode::Preview,
                DialMode::Progressive | DialMode::Unspecified => Mode::Progressive,
                DialMode::Predictive => Mode::Predictive,
            },
            hours_from: clock(settings.from_minute),
            hours_to: clock(settings.to_minute),
            ends_at: format_time(settings.ends_ms).filter(|_| settings.ends_ms > 0),
            queue: settings.queue,
            caller_id: settings.caller_id,
            time_zone: settings.time_zone,
            weekdays: settings.weekdays,
            attempts: settings.attempts,
            attempts_per_day: settings.attempts_per_day,
            retry_no_answer_minutes: settings.retry_no_answer_minutes,
            retry_busy_minutes: settings.retry_busy_minutes,
            retry_machine_minutes: settings.retry_machine_minutes,
            machine_disposition: settings.machine_disposition,
            retry_dispositions: settings.retry_dispositions,
            conversion_dispositions: settings.conversion_dispositions,
            abandon_limit_permille: settings.abandon_limit_permille,
            abandon_prompt: settings.abandon_prompt,
            opt_out_key: settings.opt_out_key,
            machine_error_permille: settings.machine_error_permille,
            inbound_reserve: settings.inbound_reserve,
            consent: settings.consent,
        }
    }
}

impl TryFrom<CampaignSettings> for stored::CampaignSettings {
    type Error = Problem;

    fn try_from(mut settings: CampaignSettings) -> Result<Self, Problem> {
        QueueId::new(&settings.queue).map_err(at_field("queue"))?;
        PhoneNumber::new(&settings.caller_id).map_err(at_field("caller_id"))?;
        settings.weekdays.sort_unstable();
        let mode = match settings.mode {
            Mode::Preview => DialMode::Preview,
            Mode::Progressive => DialMode::Progressive,
            Mode::Predictive => DialMode::Predictive,
        };
        let ends_at = settings.ends_at.as_ref().map_or("", Time::as_str);
        Ok(Self {
            mode: mode.into(),
            from_minute: parse_minute(&settings.hours_from).map_err(at_field("hours_from"))?,
            to_minute: parse_minute(&settings.hours_to).map_err(at_field("hours_to"))?,
            ends_ms: parse_time(ends_at).map_err(at_field("ends_at"))?,
            queue: settings.queue,
            caller_id: settings.caller_id,
            time_zone: settings.time_zone,
            weekdays: settings.weekdays,
            attempts: settings.attempts,
            attempts_per_day: settings.attempts_per_day,
            retry_no_answer_minutes: settings.retry_no_answer_minutes,
            retry_busy_minutes: settings.retry_busy_minutes,
            retry_machine_minutes: settings.retry_machine_minutes,
            machine_disposition: settings.machine_disposition,
            retry_dispositions: settings.retry_dispositions,
            conversion_dispositions: settings.conversion_dispositions,
            abandon_limit_permille: settings.abandon_limit_permille,
            abandon_prompt: settings.abandon_prompt,
            opt_out_key: settings.opt_out_key,
            machine_error_permille: settings.machine_error_permille,
            inbound_reserve: settings.inbound_reserve,
            consent: settings.consent,
        })
    }
}

/// Some of the fields of [`CampaignSettings`].
#[derive(Deserialize)]
pub(super) struct SettingsPatch(Map<String, Value>);

impl JsonSchema for SettingsPatch {
    fn schema_name() -> Cow<'static, str> {
        "CampaignSettingsPatch".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let mut schema = CampaignSettings::json_schema(generator);
        schema.remove("required");
        schema
    }
}

impl SettingsPatch {
    /// Returns `base` with the patch's fields. A problem names the invalid field where it is known.
    pub fn apply(
        self,
        base: stored::CampaignSettings,
    ) -> Result<stored::CampaignSettings, Problem> {
        let mut settings = CampaignSettings::from(base);
        // One field at a time, because serde's errors do not name their field.
        for (name, value) in self.0 {
            let mut fields = json!(settings);
            fields[&name] = value;
            settings = serde_json::from_value(fields).map_err(|error| {
                at_field(&name)(Problem::bad_request(format!("{name}: {error}")))
            })?;
        }
        let required = [
            ("queue", settings.queue.is_empty()),
            ("caller_id", settings.caller_id.is_empty()),
            ("time_zone", settings.time_zone.is_empty()),
            ("ends_at", settings.ends_at.is_none()),
        ];
        if let Some((name, _)) = required.into_iter().find(|(_, is_missing)| *is_missing) {
            return Err(at_field(name)(Problem::bad_request(format!("missing field `{name}`"))));
        }
        let settings = settings.try_into()?;
        validate_settings(&settings).map_err(|rejection| match rejection {
            Rejection::OutOfRange { what: "to_minute", .. } => {
                at_field("hours_to")(Problem::bad_request("`hours_to` must be after `hours_from`"))
            }
            Rejection::OutOfRange { what, .. } => at_field(what)(rejection),
            _ => rejection.into(),
        })?;
        Ok(settings)
    }
}

/// Returns a conversion of errors to problems that name `field`.
fn at_field<E: Into<Problem>>(field: &str) -> impl FnOnce(E) -> Problem {
    move |error| {
        let problem: Problem = error.into();
        let (field, message) = (Some(field.to_owned()), problem.detail().to_owned());
        problem.with_errors(vec![InputError { field, message, ..InputError::default() }])
    }
}

/// Parses `HH:MM`, up to `24:00`, as minutes after midnight.
fn parse_minute(text: &str) -> Result<u32, Problem> {
    match text.split_once(':').map(|(hour, minute)| (hour.parse(), minute.parse())) {
        Some((Ok(hour @ 0..24_u32), Ok(minute @ 0..60_u32))) => Ok(hour * 60 + minute),
        Some((Ok(24), Ok(0))) => Ok(24 * 60),
        _ => Err(Problem::bad_request(format!("{text:?} is not a time of day, such as 09:00"))),
    }
}
