//! Refusals, withdrawn previews, returned calls and the default frequency limit.

use acd::command::{ConfigCommand, WorkCommand};
use acd::config::{Calendar, Interval};
use acd::ids::CalendarId;
use acd::level::CAMPAIGN_SAFEGUARDS;
use acd::text::Label;

use super::*;
use crate::state_machine::snapshots::restored;

fn refuse(s: &Scene, rows: &[u32]) -> CampaignCommand {
    let created_index = campaign(s).created_index;
    CampaignCommand::Refuse { campaign: id(), created_index, rows: rows.to_vec() }
}

fn is_open(s: &Scene, call: &str) -> bool {
    s.centre.contact(&contact(call)).is_some()
}

/// Dials `row` in vain.
fn miss(s: &mut Scene, row: u32) {
    let call = dial(s, row, false);
    if s.state(&call) == "offered" {
        s.accept(&call);
    }
    fail(s, &call, BridgeFailure::CustomerNoAnswer);
}

#[test]
fn every_stop_withdraws_the_open_preview() {
    let stops: [fn(&Scene) -> acd::command::Command; 4] = [
        |_| set_status(CampaignStatus::Paused).into(),
        |_| set_status(CampaignStatus::Ended).into(),
        |s| {
            let settings = CampaignSettings { to_minute: 541, ..campaign(s).settings.clone() };
            CampaignCommand::Configure { campaign: id(), settings: settings.into(), revision: None }
                .into()
        },
        |s| {
            let until = LogTime(s.now + 60_000);
            ConfigCommand::CloseQueue { queue: queue("sales"), until, flush: false, expected: None }
                .into()
        },
    ];
    for stop in stops {
        for level in [CAMPAIGN_SAFEGUARDS - 1, CAMPAIGN_SAFEGUARDS] {
            let mut s = with_campaign(Scene::at_level(level), DialMode::Preview);
            let preview = dial(&mut s, 0, false);
            s.apply_ok("olena", stop(&s));
            let expected = match level {
                CAMPAIGN_SAFEGUARDS => (false, (RowResult::Deferred, 0)),
                _ => (true, (RowResult::InProgress, 0)),
            };
            assert_eq!((is_open(&s, &preview), row(&s, 0)), expected);
        }
    }
}

#[test]
fn pause_leaves_an_accepted_preview_alone() {
    let mut s = scene(DialMode::Preview);
    let call = dial(&mut s, 0, false);
    s.accept(&call);
    s.apply_ok("olena", set_status(CampaignStatus::Paused));
    assert_eq!(s.state(&call), "accepted");
}

#[test]
fn refusal_closes_waiting_rows_and_withdraws_the_preview() {
    let mut s = scene(DialMode::Preview);
    miss(&mut s, 0);
    let preview = dial(&mut s, 1, false);
    s.apply_ok("olena", refuse(&s, &[0, 1, 2]));
    assert!(!is_open(&s, &preview));
    let results = [0, 1, 2, 3].map(|it| row(&s, it).0);
    assert_eq!(results[..3], [RowResult::DoNotCall; 3]);
    assert_eq!(results[3], RowResult::Pending);
    assert_eq!(s.audit().last().unwrap().command.metadata().name, Some("campaign refuse"));

    let stale = CampaignCommand::Refuse { campaign: id(), created_index: 0, rows: vec![3] };
    s.refused("olena", stale);
}

#[test]
fn refusal_during_a_conversation_prevents_its_retry() {
    let mut s = scene(DialMode::Progressive);
    let call = dial(&mut s, 0, false);
    s.bridge(&call);
    s.apply_ok("olena", refuse(&s, &[0]));
    s.centre = restored(&s.centre);
    s.end(&call);
    let disposition = Some(Label::new("later").unwrap());
    s.work(&call, |contact, token| WorkCommand::Complete {
        contact,
        token,
        disposition,
        resolved: None,
    });
    assert_eq!(row(&s, 0), (RowResult::DoNotCall, 1));
}

#[test]
fn customer_who_calls_back_and_is_served_is_not_dialled_again() {
    let mut s = scene(DialMode::Progressive);
    miss(&mut s, 0);
    miss(&mut s, 1);
    s.centre = restored(&s.centre);
    s.enqueue(caller("abandoned", 1), "kyiv");
    s.hang_up("abandoned", "kyiv");
    for (call, customer) in [("returned", 0), ("unprompted", 2)] {
        s.enqueue(caller(call, customer), "kyiv");
        s.connect(call);
        s.complete(call);
    }
    let results = [0, 1, 2].map(|it| row(&s, it));
    assert_eq!(
        results,
        [(RowResult::Reached, 1), (RowResult::NoAnswer, 1), (RowResult::Pending, 0)]
    );
}

#[test]
fn returned_call_withdraws_the_preview_of_its_retry() {
    let mut s = scene(DialMode::Preview);
    miss(&mut s, 0);
    s.advance(Millis::hours(5));
    let preview = dial(&mut s, 0, false);
    s.add_ready_agent("borys", "kyiv", &[("sales", 1)]);
    s.enqueue(caller("returned", 0), "kyiv");
    s.connect("returned");
    assert_eq!((is_open(&s, &preview), row(&s, 0)), (false, (RowResult::Reached, 1)));
}

#[test]
fn number_gets_three_calls_a_day_by_default() {
    let mut s = scene(DialMode::Progressive);
    let same_number = |s: &Scene, row| {
        let mut command = order(s, row, false);
        let CampaignCommand::Dial { order, .. } = &mut command else { unreachable!() };
        order.number = number(0);
        command
    };
    for row in 0..3 {
        s.apply_ok("node-1", same_number(&s, row));
        let call = newest_contact(&s);
        fail(&mut s, &call, BridgeFailure::CustomerNoAnswer);
    }
    s.advance(Millis::hours(23));
    s.refused("node-1", same_number(&s, 3));
    s.advance(Millis::minutes(62));
    s.apply_ok("node-1", same_number(&s, 3));
}

#[test]
fn campaign_stops_when_its_calendar_expires() {
    for level in [CAMPAIGN_SAFEGUARDS - 1, CAMPAIGN_SAFEGUARDS] {
        let mut s = with_campaign(Scene::at_level(level), DialMode::Progressive);
        let (id, covers_until) = (CalendarId::new("office").unwrap(), LogTime(s.now + 5_000));
        let open = vec![Interval { start: today(&s), end: covers_until }];
        let config = Calendar { id: id.clone(), name: label("Office"), open, covers_until };
        s.apply_ok("olena", ConfigCommand::PutCalendar { config, expected: None });
        s.put_queue(QueueConfig { calendar: Some(id), ..sales() });
        assert!(s.centre.open_campaign_queue(campaign(&s)).is_some());
        s.advance(seconds(5));
        let dialled = s.try_as("node-1", order(&s, 0, false));
        assert_eq!(dialled.is_ok(), level < CAMPAIGN_SAFEGUARDS, "{dialled:?}");
        s.call("inbound", "sales", "kyiv");
        assert!(is_open(&s, "inbound"), "the queue still admits callers");
    }
}
