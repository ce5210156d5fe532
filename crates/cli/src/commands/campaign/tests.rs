//! Tests of the settings' options and of a campaign's figures.

use acd::features::campaigns::default_settings;
use acd::time::LogTime;
use clap::Parser;
use proto::api::v1::CampaignReport;
use proto::stored::v1::{
    Campaign, CampaignDay, CampaignSettings, DialCause, DialSuspension, RejectionRun,
};

use super::settings::SettingsArgs;
use crate::text::campaign::setting_options;

/// 2027-02-01 00:00 in Kyiv.
const NOW: LogTime = LogTime(1_801_432_800_000);

#[derive(Parser)]
struct Line {
    #[command(flatten)]
    settings: SettingsArgs,
}

fn base() -> CampaignSettings {
    let [queue, caller_id, time_zone] = ["sales", "+380441234567", "Europe/Kyiv"].map(Into::into);
    CampaignSettings {
        queue,
        caller_id,
        time_zone,
        ends_ms: NOW.0 + 86_400_123,
        ..default_settings()
    }
}

fn apply(base: CampaignSettings, options: &str) -> Option<CampaignSettings> {
    let line = Line::try_parse_from(["set"].into_iter().chain(options.split(' ')));
    line.ok()?.settings.apply(base, NOW).ok()
}

#[test]
fn undo_options_restore_every_setting() {
    let options = "--queue loans --caller-id 044-7654321 --mode predictive --hours 8:30-24:00 \
        --days sun-tue,thu --ends 2d --attempts 9 --attempts-per-day 1 --retry-no-answer 90m \
        --retry-busy 1m --retry-machine 90d --machine-disposition machine --conversion sale,lead \
        --abandon-limit 2,5% --abandon-prompt sorry --inbound-reserve 2 --consent contract \
        --retry-disposition later,away";
    let changed = apply(base(), options).expect("valid");
    assert_eq!(changed.weekdays, [1, 2, 4, 7]);
    assert_eq!(
        (changed.from_minute, changed.to_minute, changed.abandon_limit_permille),
        (510, 1_440, 25)
    );
    for (from, to) in [(base(), changed.clone()), (changed, base())] {
        let options = setting_options(&to).map(|(name, value)| format!("--{name}={value}"));
        assert_eq!(apply(from, &options.join(" ")), Some(to));
    }
}

#[test]
fn invalid_settings_are_rejected() {
    let options = "--hours=22:00-06:00 --hours=9-18 --days= --days=mon-xyz --mode=unspecified \
        --mode=predictive --abandon-limit=5.1 --abandon-limit=0.03 --abandon-limit= --attempts=0 \
        --retry-busy=90s --retry-busy=91d --ends=2020-01-01 --ends=401d --caller-id=sales";
    for option in options.split(' ') {
        assert_eq!(apply(base(), option), None, "{option}");
    }
}

#[test]
fn details_compare_abandonment_with_the_limit() {
    let describe = |abandoned| {
        let day = CampaignDay {
            mistaken_permille: 0,
            start_ms: NOW.0,
            attempts: 400,
            answered: 100,
            abandoned,
            machines: 7,
            conversions: 20,
            handle_ms: 0,
        };
        let campaign =
            Some(Campaign { settings: Some(base()), days: vec![day], ..Default::default() });
        let report =
            CampaignReport { campaign, today: Some(day), total: Some(day), ..Default::default() };
        super::read::describe(&report.into()).split_whitespace().collect::<Vec<_>>().join(" ")
    };
    for (abandoned, expected) in [
        (3, "3 of 100 (3.0 %), within the limit of 3.0 %"),
        (4, "4 of 100 (4.0 %), ABOVE the limit of 3.0 %"),
        (4, "2027-02-01 400 100 25.0 % 7 20 ! 4.0 %"),
    ] {
        assert!(describe(abandoned).contains(expected), "{}", describe(abandoned));
    }
}

#[test]
fn details_name_suspensions_and_promised_callbacks() {
    let cause = Some(DialCause { sip_status: 403, q850_cause: 21, fault: 0 });
    let suspension = Some(DialSuspension { cause, ..Default::default() });
    let rejection_runs = vec![RejectionRun { site: "lviv".into(), suspension, rows: Vec::new() }];
    let campaign = Some(Campaign { settings: Some(base()), rejection_runs, ..Default::default() });
    let report = CampaignReport { campaign, callbacks: vec!["later".into()], ..Default::default() };
    let text = super::read::describe(&report.into());
    assert!(
        ["lviv", "SIP 403, Q.850 21", "1 (later)"].iter().all(|it| text.contains(it)),
        "{text}"
    );
}
