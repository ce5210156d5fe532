//! The limits that campaigns share: trunks, and the frequency of calls to one number.

use acd::command::{AgentCommand, Put};
use acd::config::{SettingsOptions, WholeSettings};
use proto::stored::v1::{DialCause, DialFault, FrequencyLimit, TrunkCapacity};

use super::*;
use crate::state_machine::snapshots::restored;

fn report_trunk(s: &mut Scene, connector: &str, channels: u32) {
    let capacity = TrunkCapacity {
        campaign_channels: Some(channels),
        interval_ms: 0,
        is_unavailable: channels == 0,
        is_full: channels == 0,
    };
    s.apply_ok(connector, CampaignCommand::ReportTrunk { capacity });
    s.centre = restored(&s.centre);
}

fn manual_call(caller: &str) -> AgentCommand {
    AgentCommand::Call {
        agent: agent(caller),
        epoch: None,
        contact: contact("manual"),
        queue: queue("sales"),
        number: number(9),
        attributes: Attributes::default(),
    }
}

#[test]
fn full_trunks_ring_no_agent() {
    let mut s = scene(DialMode::Progressive);
    s.grant("shop", &[Role::Ingress], None);
    report_trunk(&mut s, "edge-kyiv", 0);
    report_trunk(&mut s, "edge-lviv", 0);
    assert_eq!(s.refused("anna", manual_call("anna")).code(), "trunk-full");
    s.apply_ok("shop", super::callbacks::request("web", 0, None));
    s.advance(seconds(60));
    assert_eq!((s.state("web"), s.contact("web").past_offers.len()), ("scheduled", 0));
    report_trunk(&mut s, "edge-lviv", 1);
    s.advance(seconds(60));
    s.advance(seconds(1));
    assert_eq!((s.state("web"), s.contact("web").ingress.as_str()), ("offered", "edge-lviv"));
}

#[test]
fn calls_use_another_site_while_a_trunk_is_full() {
    let mut s = scene(DialMode::Progressive);
    s.add_ready_agent("borys", "kyiv", &[("sales", 1)]);
    report_trunk(&mut s, "edge-kyiv", 0);
    report_trunk(&mut s, "edge-lviv", 1);
    let attempt = dial(&mut s, 0, false);
    s.refused("node-1", order(&s, 1, false));
    assert_eq!(row(&s, 1), (RowResult::Pending, 0));
    s.apply_ok("borys", manual_call("borys"));
    for call in [&attempt, "manual"] {
        assert_eq!(s.centre.contact(&contact(call)).unwrap().ingress.as_str(), "edge-lviv");
    }
}

#[test]
fn frequency_limit_follows_the_number_and_ignores_carrier_faults() {
    let mut s = scene(DialMode::Progressive);
    let frequency_limit = Some(FrequencyLimit { calls: 1, period_ms: Millis::days(1).0 });
    let settings = WholeSettings {
        config: Default::default(),
        days: None,
        keep: Default::default(),
        provider: None,
        customer_attributes: Vec::new(),
        options: SettingsOptions { frequency_limit, ..Default::default() },
    };
    s.apply_ok("olena", Put::new(settings));
    let same_number = |s: &Scene, row| {
        let mut command = order(s, row, false);
        let CampaignCommand::Dial { order, .. } = &mut command else { unreachable!() };
        order.number = number(0);
        command
    };
    let cause = DialCause { sip_status: 503, q850_cause: 34, fault: DialFault::Trunk.into() };
    super::dial_results::reject_with(&mut s, 0, BridgeFailure::NoLine, cause);
    s.advance(Millis::hours(1));
    s.apply_ok("node-1", same_number(&s, 1));
    let call = newest_contact(&s);
    s.bridge(&call);
    s.complete(&call);
    s.centre = restored(&s.centre);
    s.advance(Millis::hours(23));
    s.refused("node-1", same_number(&s, 2));
    s.advance(Millis::minutes(62));
    s.apply_ok("node-1", same_number(&s, 2));
}
