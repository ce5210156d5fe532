//! Attempts, retries and the life cycle of a campaign.

use acd::command::{ClusterCommand, WorkCommand};
use acd::record::Outcome;

use super::*;
use crate::cluster::islands::{enable_island_mode, partition};
use crate::state_machine::snapshots::restored;

#[test]
fn row_is_dialled_once_and_its_record_is_the_evidence() {
    let mut s = scene(DialMode::Progressive);
    let call = dial(&mut s, 2_000, false);
    assert_eq!((s.state(&call), s.with(&call).as_deref()), ("accepted", Some("anna")));
    assert_eq!(dial_error(&mut s, 1, false), "dial-rejected", "no agent is left");
    s.add_ready_agent("petro", "lviv", &[("sales", 1)]);
    s.centre = restored(&s.centre);
    assert_eq!(dial_error(&mut s, 2_000, false), "dial-rejected");
    s.bridge(&call);
    s.work(&call, |contact, token| WorkCommand::Complete {
        contact,
        token,
        disposition: Some(label("sold")),
        resolved: None,
    });
    assert_eq!((row(&s, 2_000), campaign(&s).remaining()), ((RowResult::Converted, 1), 4_999));
    let evidence =
        ["campaign", "attempt", "consent"].map(|it| s.record(&call).attributes.value(it).unwrap());
    assert_eq!(evidence, ["renewals", "1", "contract"]);
    s.advance(Millis::days(2));
    assert_eq!(dial_error(&mut s, 2_000, false), "dial-rejected");
}

#[test]
fn row_keeps_the_basis_of_consent_of_its_latest_attempt() {
    let set_consent = |s: &mut Scene, consent: Option<&str>| {
        let consent = consent.map(String::from);
        let settings = CampaignSettings { consent, ..campaign(s).settings.clone() }.into();
        s.apply_ok(
            "olena",
            CampaignCommand::Configure { campaign: id(), settings, revision: None },
        );
    };
    let attempt = |s: &mut Scene, row| {
        let call = dial(s, row, false);
        fail(s, &call, BridgeFailure::CustomerBusy);
    };
    let mut s = scene(DialMode::Progressive);
    set_consent(&mut s, Some("web form"));
    attempt(&mut s, 0);
    attempt(&mut s, 1);
    set_consent(&mut s, None);
    attempt(&mut s, 2);
    set_consent(&mut s, Some("survey"));
    s.advance(Millis::minutes(20));
    attempt(&mut s, 1);
    s.centre = restored(&s.centre);
    assert_eq!(campaign(&s).former_consents, ["web form", ""]);
    let bases = [0, 1, 2, 3].map(|row| campaign(&s).former_consent(row));
    assert_eq!(bases, [Some(0), None, Some(1), None]);
    assert_eq!(campaign(&s).progress.cause(1), None);
}

#[test]
fn retries_keep_their_delay_and_the_daily_and_total_limits() {
    let mut s = scene(DialMode::Progressive);
    for (too_early, enough) in [(14, 2), (60, 24 * 60), (3 * 24 * 60, 0)] {
        let call = dial(&mut s, 0, false);
        fail(&mut s, &call, BridgeFailure::CustomerBusy);
        s.advance(Millis::minutes(too_early));
        assert_eq!(dial_error(&mut s, 0, false), "dial-rejected");
        s.advance(Millis::minutes(enough));
    }
    assert_eq!((row(&s, 0), campaign(&s).remaining()), ((RowResult::Busy, 3), 4_999));
}

#[test]
fn only_a_dialled_number_counts_as_an_attempt() {
    for (why, expected) in [
        (BridgeFailure::CustomerNoAnswer, (RowResult::NoAnswer, 1)),
        (BridgeFailure::CustomerWrongNumber, (RowResult::InvalidNumber, 1)),
        (BridgeFailure::AgentNoAnswer, (RowResult::Deferred, 0)),
    ] {
        let mut s = scene(DialMode::Progressive);
        let call = dial(&mut s, 0, false);
        fail(&mut s, &call, why);
        assert_eq!(row(&s, 0), expected);
    }
}

#[test]
fn site_without_a_free_trunk_is_avoided() {
    let mut s = scene(DialMode::Progressive);
    let call = dial(&mut s, 0, false);
    fail(&mut s, &call, BridgeFailure::NoLine);
    let call = dial(&mut s, 2, false);
    assert_eq!(s.contact(&call).ingress.as_str(), "edge-lviv");
}

#[test]
fn customer_in_another_call_is_deferred() {
    let mut s = scene(DialMode::Progressive);
    s.enqueue(caller("inbound", 0), "kyiv");
    s.add_ready_agent("petro", "lviv", &[("sales", 1)]);
    assert_eq!(dial(&mut s, 0, false), "inbound");
    assert_eq!(row(&s, 0), (RowResult::Deferred, 0));
}

#[test]
fn preview_is_dialled_only_if_the_agent_accepts() {
    let mut s = scene(DialMode::Preview);
    let skipped = dial(&mut s, 0, false);
    s.decline(&skipped);
    let accepted = dial(&mut s, 1, false);
    s.connect(&accepted);
    s.complete(&accepted);
    dial(&mut s, 2, false);
    s.advance(Millis::minutes(1));
    let expected = [(RowResult::Skipped, 0), (RowResult::Reached, 1), (RowResult::Deferred, 0)];
    assert_eq!([0, 1, 2].map(|it| row(&s, it)), expected);
    assert_eq!(s.record(&skipped).outcome, Outcome::Withdrawn);
}

#[test]
fn late_disposition_marks_an_answering_machine() {
    let mut s = scene(DialMode::Progressive);
    let call = dial(&mut s, 0, false);
    let (contact, token) = (contact(&call), s.token(&call));
    s.bridge(&call);
    s.end(&call);
    s.advance(seconds(40));
    s.apply_ok(
        "anna",
        WorkCommand::Complete {
            contact,
            token,
            disposition: Some(label("machine")),
            resolved: None,
        },
    );
    let day = campaign(&s).day(today(&s));
    assert_eq!((row(&s, 0).0, day.answered, day.machines), (RowResult::AnsweringMachine, 0, 1));
}

#[test]
fn retry_disposition_counts_as_answered_and_is_dialled_again() {
    let mut s = scene(DialMode::Progressive);
    let call = dial(&mut s, 0, false);
    let (contact, token, disposition) = (contact(&call), s.token(&call), Some(label("later")));
    s.bridge(&call);
    s.end(&call);
    s.apply_ok("anna", WorkCommand::Complete { contact, token, disposition, resolved: None });
    let day = campaign(&s).day(today(&s));
    assert_eq!((row(&s, 0).0, day.answered, day.machines), (RowResult::CallAgain, 1, 0));
    s.advance(Millis::days(1));
    dial(&mut s, 0, false);
    assert_eq!(row(&s, 0).0, RowResult::InProgress);
}

#[test]
fn script_ending_decides_the_row_result() {
    use acd::features::scripts::{Script, ScriptField};

    use crate::features::scripts::{answer, script};

    let mut s = scene(DialMode::Progressive);
    let script = Script { queues: vec![], campaigns: vec![id()], ..script(ScriptField::Text) };
    s.apply_ok("olena", acd::command::Put::new(script));
    for (row, path) in [(0, &["no"][..]), (1, &["yes", "two"])] {
        let call = dial(&mut s, row, false);
        s.bridge(&call);
        s.apply_ok("anna", answer(&s, &call, path));
        s.complete(&call);
    }
    assert_eq!((row(&s, 0).0, row(&s, 1).0), (RowResult::AnsweringMachine, RowResult::Converted));
    s.advance(Millis::days(2));
    dial(&mut s, 0, false);
}

#[test]
fn pause_fences_orders_and_an_ended_campaign_can_only_be_deleted() {
    let mut s = scene(DialMode::Progressive);
    let (outdated, delete) = (order(&s, 0, false), CampaignCommand::Delete { campaign: id() });
    assert_eq!(s.refused("olena", create(DialMode::Preview, s.now)).code(), "campaign-exists");
    s.apply_ok("olena", set_status(CampaignStatus::Paused));
    assert_eq!(dial_error(&mut s, 0, false), "dial-rejected");
    s.apply_ok("olena", set_status(CampaignStatus::Running));
    assert_eq!(s.refused("node-1", outdated).code(), "dial-rejected");
    let call = dial(&mut s, 0, false);
    s.apply_ok("olena", set_status(CampaignStatus::Ended));
    assert_eq!(s.refused("olena", set_status(CampaignStatus::Running)).code(), "campaign-ended");
    assert_eq!(s.refused("olena", delete.clone()).code(), "campaign-active");
    fail(&mut s, &call, BridgeFailure::CustomerBusy);
    s.apply_ok("olena", delete);
    assert!(restored(&s.centre).discarded_lists().eq([asset(9)]));
}

#[test]
fn erasure_stops_dialling_until_the_list_is_replaced() {
    let mut s = scene(DialMode::Progressive);
    let call = dial(&mut s, 0, false);
    let contacts = vec![contact(&call)];
    s.apply_ok(
        "olena",
        ClusterCommand::Erase { key: 7, customers: vec![1], recordings: vec![], contacts },
    );
    assert_eq!(s.record(&call).attributes, Attributes::default());
    assert_eq!(dial_error(&mut s, 1, false), "dial-rejected");
    let (erasure, list) =
        (campaign(&s).pending_erasure, vec![CallListPart { asset: asset(8), rows: 5_000 }]);
    s.apply_ok("node-1", CampaignCommand::ReplaceList { campaign: id(), erasure, list });
    assert!(!s.centre.assets().contains(&asset(9)));
    dial(&mut s, 1, false);
}

#[test]
fn campaigns_need_level_5_and_a_quorum() {
    let mut old = Scene::at_level(4);
    assert_eq!(old.refused("olena", create(DialMode::Preview, old.now)).code(), "needs-upgrade");
    let mut s = scene(DialMode::Progressive);
    enable_island_mode(&mut s);
    let mut island = partition(&mut s);
    assert_eq!(island.centre.campaigns().count(), 0);
    assert_eq!(dial_error(&mut island, 0, false), "cut-off");
}
