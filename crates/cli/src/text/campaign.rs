//! Names of campaigns' states, and their settings as the command line writes them.

use acd::time::Millis;
use centre_file::Duration;
use i18n::tr;
use proto::api::v1::CampaignActivity as Activity;
use proto::stored::v1::{CampaignSettings, DialMode, RowResult};

/// The names of the weekdays in `--days`, from Monday.
pub(crate) const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

/// Converts the name of a protobuf enum value, such as `DIAL_MODE_PREVIEW`, to `preview`.
pub(crate) fn enum_code(name: &str) -> String {
    name.split('_').skip(2).collect::<Vec<_>>().join("-").to_ascii_lowercase()
}

/// Formats the calling hours, such as `09:00-20:00`.
pub(crate) fn format_hours(settings: &CampaignSettings) -> String {
    [settings.from_minute, settings.to_minute]
        .map(|it| format!("{:02}:{:02}", it / 60, it % 60))
        .join("-")
}

/// Formats the calling days with the given `names`, such as `mon-wed,sat`.
pub(crate) fn format_days(settings: &CampaignSettings, names: &[&str]) -> String {
    let name = |day: u32| *names.get(day.saturating_sub(1) as usize).unwrap_or(&"?");
    let runs = settings.weekdays.chunk_by(|day, next| day + 1 == *next).map(|run| match run {
        [first, .., last] => format!("{}-{}", name(*first), name(*last)),
        _ => name(run[0]).to_owned(),
    });
    runs.collect::<Vec<_>>().join(",")
}

/// Returns the options of `campaign set` that reproduce `settings`.
pub(crate) fn setting_options(settings: &CampaignSettings) -> [(&'static str, String); 20] {
    let delay = |minutes: u32| Duration(Millis::minutes(minutes.into())).to_string();
    let ends = jiff::Timestamp::from_millisecond(settings.ends_ms.cast_signed());
    [
        ("queue", settings.queue.clone()),
        ("caller-id", settings.caller_id.clone()),
        ("mode", enum_code(settings.mode().as_str_name())),
        ("hours", format_hours(settings)),
        ("days", format_days(settings, &WEEKDAYS)),
        ("ends", ends.unwrap_or_default().to_string()),
        ("attempts", settings.attempts.to_string()),
        ("attempts-per-day", settings.attempts_per_day.to_string()),
        ("retry-no-answer", delay(settings.retry_no_answer_minutes)),
        ("retry-busy", delay(settings.retry_busy_minutes)),
        ("retry-machine", delay(settings.retry_machine_minutes)),
        ("machine-disposition", settings.machine_disposition().to_owned()),
        ("retry-disposition", settings.retry_dispositions.join(",")),
        ("conversion", settings.conversion_dispositions.join(",")),
        ("abandon-limit", format!("{}%", f64::from(settings.abandon_limit_permille) / 10.0)),
        ("abandon-prompt", settings.abandon_prompt().to_owned()),
        ("inbound-reserve", settings.inbound_reserve.map_or("auto".into(), |n| n.to_string())),
        ("consent", settings.consent().to_owned()),
        ("opt-out-key", settings.opt_out_key().to_owned()),
        (
            "detect-machines",
            settings
                .machine_error_permille
                .map_or("off".into(), |it| format!("{}%", f64::from(it) / 10.0)),
        ),
    ]
}

/// Names what a campaign is doing, or why it is not dialling.
pub(crate) fn activity_name(activity: Activity) -> &'static str {
    match activity {
        Activity::Dialling => tr!("campaign-activity-dialling"),
        Activity::Paused => tr!("campaign-activity-paused"),
        Activity::Ended => tr!("campaign-activity-ended"),
        Activity::Completed => tr!("campaign-activity-completed"),
        Activity::OutsideHours => tr!("campaign-activity-outside-hours"),
        Activity::QueueClosed => tr!("campaign-activity-queue-closed"),
        Activity::NoTrunk => tr!("campaign-activity-no-trunk"),
        Activity::Suspended => tr!("campaign-activity-suspended"),
        Activity::NoAgents => tr!("campaign-activity-no-agents"),
        Activity::Waiting => tr!("campaign-activity-waiting"),
        Activity::Unspecified => i18n::localise_static(super::labels::UNKNOWN),
    }
}

/// Names a dialling mode.
pub(crate) fn mode_name(mode: DialMode) -> &'static str {
    match mode {
        DialMode::Preview => tr!("campaign-mode-preview"),
        DialMode::Progressive => tr!("campaign-mode-progressive"),
        DialMode::Predictive => tr!("campaign-mode-predictive"),
        DialMode::Unspecified => i18n::localise_static(super::labels::UNKNOWN),
    }
}

/// Names a row's result.
pub(crate) fn result_name(result: RowResult) -> &'static str {
    match result {
        RowResult::Pending => tr!("campaign-result-pending"),
        RowResult::InProgress => tr!("campaign-result-in-progress"),
        RowResult::Reached => tr!("campaign-result-reached"),
        RowResult::Converted => tr!("campaign-result-converted"),
        RowResult::CallAgain => tr!("campaign-result-call-again"),
        RowResult::NoAnswer => tr!("campaign-result-no-answer"),
        RowResult::Busy => tr!("campaign-result-busy"),
        RowResult::InvalidNumber => tr!("campaign-result-invalid-number"),
        RowResult::AnsweringMachine => tr!("campaign-result-answering-machine"),
        RowResult::Abandoned => tr!("campaign-result-abandoned"),
        RowResult::Failed => tr!("campaign-result-failed"),
        RowResult::Deferred => tr!("campaign-result-deferred"),
        RowResult::Skipped => tr!("campaign-result-skipped"),
        RowResult::DoNotCall => tr!("campaign-result-do-not-call"),
        RowResult::Erased => tr!("campaign-result-erased"),
        RowResult::Unspecified => i18n::localise_static(super::labels::UNKNOWN),
    }
}
