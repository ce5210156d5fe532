//! The options that `campaign create` and `campaign set` share, and their validation.

use std::collections::BTreeSet;

use acd::config::PhoneNumber;
use acd::customer_id::without_fillers;
use acd::features::campaigns::limits::{
    ABANDON_LIMIT_PERMILLE_MAX, ATTEMPTS_MAX, ATTEMPTS_PER_DAY_MAX, MACHINE_ERROR_PERMILLE_MAX,
    RETRY_MINUTES_MAX,
};
use acd::features::campaigns::validate_settings;
use acd::ids::QueueId;
use acd::time::LogTime;
use clap::{Args, value_parser};
use hours::Opening;
use i18n::{format_rejection, tr};
use proto::api::v1 as api;
use proto::stored::v1::{CampaignSettings, ChoiceList, DialMode};

use crate::change::period::PeriodArg;
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::values::parse_queue;
use crate::text::campaign::WEEKDAYS;
use crate::text::sanitise;

/// A campaign's settings. An empty value removes an optional setting.
#[derive(Debug, Args)]
pub(super) struct SettingsArgs {
    /// Queue whose agents make the calls.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
    queue: Option<QueueId>,
    /// Telephone number that customers see.
    #[arg(long, value_name = "NUMBER", value_parser = parse_caller_id)]
    caller_id: Option<String>,
    /// Dialling mode: preview, progressive or predictive. Initially progressive.
    #[arg(long, value_name = "MODE", value_parser = parse_mode)]
    mode: Option<DialMode>,
    /// Calling hours in the customer's time zone. Initially 09:00-20:00.
    #[arg(long, value_name = "HOURS", value_parser = parse_hours)]
    hours: Option<Opening>,
    /// Calling days, such as mon-wed,sat. Initially mon-fri.
    #[arg(long, value_name = "DAYS", value_parser = parse_days)]
    days: Option<BTreeSet<u32>>,
    /// End of the campaign, as a duration or a date and time. Initially 30d.
    #[arg(long, value_name = "TIME")]
    ends: Option<PeriodArg>,
    /// Attempts per row, from 1 to 15. Initially 3.
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=i64::from(ATTEMPTS_MAX)))]
    attempts: Option<u32>,
    /// Attempts per row and day, from 1 to 7. Initially 2.
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=i64::from(ATTEMPTS_PER_DAY_MAX)))]
    attempts_per_day: Option<u32>,
    /// Delay after an unanswered, failed or abandoned call. Initially 4h.
    #[arg(long, value_name = "DURATION", value_parser = parse_minutes)]
    retry_no_answer: Option<u32>,
    /// Delay after a busy line. Initially 15m.
    #[arg(long, value_name = "DURATION", value_parser = parse_minutes)]
    retry_busy: Option<u32>,
    /// Delay after an answering machine. Initially 1d.
    #[arg(long, value_name = "DURATION", value_parser = parse_minutes)]
    retry_machine: Option<u32>,
    /// Disposition code with which agents mark an answering machine.
    #[arg(long, value_name = "CODE")]
    machine_disposition: Option<String>,
    /// Disposition code after which a row is retried, as after no answer; repeatable.
    #[arg(long, value_name = "CODE", value_delimiter = ',')]
    retry_disposition: Option<Vec<String>>,
    /// Disposition code that counts as a conversion; repeatable.
    #[arg(long, value_name = "CODE", value_delimiter = ',')]
    conversion: Option<Vec<String>>,
    /// Limit on the abandoned share of each day's answered calls, up to 5%. Initially 3%.
    #[arg(long, value_name = "PERCENT", value_parser = parse_permille)]
    abandon_limit: Option<u32>,
    /// Prompt that an abandoned call hears; required in predictive mode.
    #[arg(long, value_name = "PROMPT")]
    abandon_prompt: Option<String>,
    /// Key with which the customer of an abandoned call opts out of marketing calls, or `off`.
    /// Initially 9.
    #[arg(long, value_name = "KEY")]
    opt_out_key: Option<String>,
    /// Detect answering machines, and count this share of them as abandoned people, such as 10%,
    /// at most 50%. Initially `off`.
    #[arg(long, value_name = "PERCENT", value_parser = parse_detection)]
    detect_machines: Option<MachineError>,
    /// Number of the queue's agents to keep available for inbound contacts. Initially `auto`: a
    /// tenth of those who also take inbound calls.
    #[arg(long, value_name = "N", value_parser = parse_reserve)]
    inbound_reserve: Option<InboundReserve>,
    /// Basis of consent for rows without their own, up to 200 bytes.
    #[arg(long, value_name = "TEXT")]
    consent: Option<String>,
}

impl SettingsArgs {
    /// Returns `base` with the given options, validated as far as that needs no cluster.
    pub fn apply(&self, base: CampaignSettings, now: LogTime) -> Result<CampaignSettings, Failure> {
        let optional = |new: &Option<String>, old| new.clone().or(old).filter(|it| !it.is_empty());
        let codes = |new: &Option<Vec<String>>, old| -> Vec<String> {
            new.clone().unwrap_or(old).into_iter().filter(|code| !code.is_empty()).collect()
        };
        self.ends.map(|ends| ends.start(now)).transpose()?;
        let settings = CampaignSettings {
            queue: self.queue.as_ref().map_or(base.queue, QueueId::to_string),
            caller_id: self.caller_id.clone().unwrap_or(base.caller_id),
            mode: self.mode.map_or(base.mode, Into::into),
            time_zone: base.time_zone,
            weekdays: self.days.clone().map_or(base.weekdays, Vec::from_iter),
            from_minute: self.hours.map_or(base.from_minute, |hours| hours.from().into()),
            to_minute: self.hours.map_or(base.to_minute, |hours| hours.end_minute().into()),
            ends_ms: self.ends.and_then(|ends| ends.end(now)).map_or(base.ends_ms, |end| end.0),
            attempts: self.attempts.unwrap_or(base.attempts),
            attempts_per_day: self.attempts_per_day.unwrap_or(base.attempts_per_day),
            retry_no_answer_minutes: self.retry_no_answer.unwrap_or(base.retry_no_answer_minutes),
            retry_busy_minutes: self.retry_busy.unwrap_or(base.retry_busy_minutes),
            retry_machine_minutes: self.retry_machine.unwrap_or(base.retry_machine_minutes),
            machine_disposition: optional(&self.machine_disposition, base.machine_disposition),
            retry_dispositions: codes(&self.retry_disposition, base.retry_dispositions),
            conversion_dispositions: codes(&self.conversion, base.conversion_dispositions),
            abandon_limit_permille: self.abandon_limit.unwrap_or(base.abandon_limit_permille),
            abandon_prompt: optional(&self.abandon_prompt, base.abandon_prompt),
            inbound_reserve: self.inbound_reserve.unwrap_or(base.inbound_reserve),
            consent: optional(&self.consent, base.consent),
            opt_out_key: optional(&self.opt_out_key, base.opt_out_key),
            machine_error_permille: self.detect_machines.unwrap_or(base.machine_error_permille),
        };
        validate_settings(&settings).map_err(|why| invalid(&format_rejection(&why)))?;
        Ok(settings)
    }

    /// Fails if the options lead to a disposition that the queue's agents cannot choose.
    pub fn check_dispositions(
        &self,
        connection: &ClusterConnection,
        settings: &CampaignSettings,
    ) -> Result<(), Failure> {
        if self.queue.is_none()
            && self.conversion.is_none()
            && self.machine_disposition.is_none()
            && self.retry_disposition.is_none()
        {
            return Ok(());
        }
        let queue = &settings.queue;
        let codes =
            connection.read(api::GetRulesRequest {})?.choices.into_iter().flat_map(|it| it.config);
        let known: Vec<_> = codes
            .filter(|code| code.list() == ChoiceList::Dispositions)
            .filter(|code| code.queues.is_empty() || code.queues.contains(queue))
            .map(|code| code.id)
            .collect();
        let mut used = settings
            .conversion_dispositions
            .iter()
            .chain(&settings.retry_dispositions)
            .chain(&settings.machine_disposition);
        match used.find(|code| !known.contains(code)) {
            Some(code) => Err(Failure {
                remedy: match known.is_empty() {
                    true => tr!("campaign-disposition-none-remedy").into(),
                    false => tr!("campaign-disposition-remedy", codes = known.join(", ")),
                },
                ..invalid(&tr!("campaign-disposition-unknown", queue, code))
            }),
            None => Ok(()),
        }
    }
}

pub(super) fn invalid(why: &str) -> Failure {
    let (what, remedy) = (tr!("campaign-settings-invalid"), tr!("campaign-settings-remedy"));
    Failure::new(ErrorCode::InvalidArgument, what, sanitise(why), remedy)
}

/// A number of agents, or `None` for `auto`.
type InboundReserve = Option<u32>;

fn parse_reserve(text: &str) -> Result<InboundReserve, String> {
    match text.eq_ignore_ascii_case("auto") {
        true => Ok(None),
        false => text.parse().map(Some).map_err(|_| tr!("campaign-expected-reserve").into()),
    }
}

fn parse_caller_id(text: &str) -> Result<String, String> {
    let number = without_fillers(text);
    PhoneNumber::new(&number).map_err(|why| format_rejection(&why))?;
    Ok(number)
}

fn parse_mode(text: &str) -> Result<DialMode, String> {
    let mode = DialMode::from_str_name(&format!("DIAL_MODE_{}", text.to_ascii_uppercase()));
    mode.filter(|mode| *mode != DialMode::Unspecified)
        .ok_or_else(|| tr!("campaign-expected-mode").into())
}

fn parse_hours(text: &str) -> Result<Opening, String> {
    let times: Vec<_> = text.split(['-', '–']).map(|time| format!("{:0>5}", time.trim())).collect();
    let hours = times.join("-").parse::<Opening>().ok();
    hours
        .filter(|it| it.end_minute() <= 24 * 60)
        .ok_or_else(|| tr!("campaign-expected-hours").into())
}

fn parse_days(text: &str) -> Result<BTreeSet<u32>, String> {
    let index = |name: &str| {
        let found = WEEKDAYS.iter().position(|day| day.eq_ignore_ascii_case(name.trim()));
        found.map(|at| at as u32).ok_or(tr!("campaign-expected-days"))
    };
    let mut days = BTreeSet::new();
    for range in text.split(',') {
        let (first, last) = range.split_once('-').unwrap_or((range, range));
        let (first, last) = (index(first)?, index(last)?);
        // A range may wrap around, like `sun-thu`.
        days.extend((0..=(last + 7 - first) % 7).map(|step| (first + step) % 7 + 1));
    }
    Ok(days)
}

fn parse_minutes(text: &str) -> Result<u32, String> {
    let centre_file::Duration(delay) = text.parse().map_err(|error| format!("{error}"))?;
    match u32::try_from(delay.0 / 60_000) {
        Ok(minutes @ 1..=RETRY_MINUTES_MAX) if delay.0.is_multiple_of(60_000) => Ok(minutes),
        _ => Err(tr!("campaign-expected-delay").into()),
    }
}

fn to_permille(text: &str) -> Option<u32> {
    let number = text.trim_end_matches(['%', ' ']);
    let (whole, tenths) = number.split_once(['.', ',']).unwrap_or((number, "0"));
    format!("{whole}{tenths}").parse().ok().filter(|_| !whole.is_empty() && tenths.len() == 1)
}

fn parse_permille(text: &str) -> Result<u32, String> {
    to_permille(text)
        .filter(|it| *it <= ABANDON_LIMIT_PERMILLE_MAX)
        .ok_or_else(|| tr!("campaign-expected-limit").into())
}

/// The assumed number of people among 1,000 detected machines, or `None` for `off`.
type MachineError = Option<u32>;

fn parse_detection(text: &str) -> Result<MachineError, String> {
    match to_permille(text) {
        Some(error @ 1..=MACHINE_ERROR_PERMILLE_MAX) => Ok(Some(error)),
        _ if text.is_empty() || text.eq_ignore_ascii_case("off") => Ok(None),
        _ => Err(tr!("campaign-expected-detection").into()),
    }
}
