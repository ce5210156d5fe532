//! Campaign attempts and predictive lines.

use proto::api::v1::PromptCatalogue;
use proto::stored::v1::BridgeFailure;

use super::*;
use crate::prompts::tests::{asset, entry};

const CONTACT: &str = "campaign-5-0";
const LINE: &str = "qc-campaign-5-0-customer";
const NUMBER: &str = "+380440000001";

fn context(has_trunk: bool) -> Arc<CallContext> {
    let mut context = Arc::into_inner(shared()).expect("one owner");
    context.config.phones.outside.take_if(|_| !has_trunk);
    let prompts = vec![entry("sorry", &[(None, 1)])];
    context.prompts.set_address(([127, 0, 0, 1], 7480).into());
    context.prompts.set_catalogue(PromptCatalogue { prompts, ..PromptCatalogue::default() });
    context.prompts.add_audio(asset(1).id, Default::default());
    Arc::new(context)
}

fn dialling() -> CampaignDialling {
    let abandon_prompt = acd::PromptId::new("sorry").ok();
    CampaignDialling {
        opt_out_key: None,
        detects_machines: false,
        caller_id: "+380440009999".into(),
        abandon_prompt,
        is_attempt: true,
    }
}

fn assign_agent(call: &mut Call) {
    call.happened(CONTACT, Happened::Accepted(event::Accepted { token: 7, agent: "anna".into() }));
    call.on_channel_started("qc-7");
}

fn close(call: &mut Call) {
    call.happened(CONTACT, Happened::Closed(Default::default()));
}

fn confirmed_line(context: Arc<CallContext>) -> Scenario {
    let mut scenario = Scenario { call: Call::desktop_outbound(context, CONTACT) };
    (0..2).for_each(|_| scenario.call.happened(CONTACT, Happened::ScheduledUntilMs(9)));
    assert_eq!(scenario.take_actions(), ["confirmline(9)"]);
    scenario.call.on_line_decision(Ok((NUMBER.into(), dialling())));
    scenario
}

fn ringing_line() -> Scenario {
    let mut scenario = confirmed_line(context(true));
    assert_eq!(scenario.take_actions(), ["POST create"]);
    scenario.call.on_channel_started(LINE);
    let dial = CallAction::SendRequest(Request::dial(LINE, RING_TIME), RequestPurpose::Ignored);
    assert_eq!(scenario.call.take_actions(), [dial]);
    scenario
}

fn answered_line() -> Scenario {
    let mut scenario = ringing_line();
    scenario.call.on_channel_state(LINE, true);
    scenario.call.on_dtmf(LINE, "1", Duration::ZERO);
    assert_eq!(scenario.take_actions(), ["reportline(none)", "wake line"], "no music, no callback");
    scenario
}

#[test]
fn attempt_is_dialled_once_and_never_after_a_restart() {
    let dials = |scenario: &mut Scenario| {
        assign_agent(&mut scenario.call);
        scenario.take_actions();
        scenario.call.on_channel_state("qc-7", true);
        scenario.call.set_campaign(Some(dialling()));
        scenario.call.on_callback_number(7, Some(NUMBER.into()));
        scenario.take_actions().contains(&"POST create".to_owned())
    };
    let mut scenario = Scenario { call: Call::desktop_outbound(context(true), CONTACT) };
    assert!(dials(&mut scenario));
    scenario.call.on_channel_gone("qc-7-customer", 17);
    assert!(!dials(&mut scenario), "the event was delivered twice");
    assert!(!dials(&mut Scenario { call: Call::restore_callback(context(true), CONTACT) }));
}

#[test]
fn missing_trunk_or_message_is_reported_as_not_dialled() {
    for context in [context(false), shared()] {
        assert_eq!(
            confirmed_line(context).take_actions(),
            ["reportline(some(agentsiteunreachable))"]
        );
    }
    let mut scenario = Scenario { call: Call::desktop_outbound(context(false), CONTACT) };
    assign_agent(&mut scenario.call);
    assert_eq!(scenario.take_actions()[1..], ["tell BRIDGE_FAILURE_AGENT_SITE_UNREACHABLE"]);
}

#[test]
fn failed_line_is_reported_until_the_cluster_responds() {
    let mut scenario = ringing_line();
    scenario.call.on_channel_gone(LINE, 17);
    for result in [Err(unavailable()), Ok(committed())] {
        assert_eq!(scenario.take_actions(), ["reportline(some(customerbusy))"]);
        scenario.call.on_line_report_result(Some(BridgeFailure::CustomerBusy), result);
    }
    assert_eq!(scenario.take_actions(), ["dropcall"]);
}

#[test]
fn closing_cancels_a_ringing_line() {
    let mut scenario = ringing_line();
    close(&mut scenario.call);
    assert_eq!(scenario.take_actions(), [&format!("DELETE {LINE}"), "dropcall"]);
}

#[test]
fn bridged_line_is_an_ordinary_conversation() {
    let mut scenario = answered_line();
    assign_agent(&mut scenario.call);
    scenario.call.on_channel_state("qc-7", true);
    assert!(scenario.ends_bridged());
    scenario.call.on_response(RequestPurpose::Bridging(7), 204);
    scenario.call.on_timer(CallTimer::Line(LineTimer::Connect));
    assert_eq!(scenario.take_actions(), ["tell bridged"]);
    scenario.call.happened(CONTACT, Happened::Held(nothing()));
    assert_eq!(scenario.take_actions()[..2], ["POST removeChannel", "POST moh"]);
}

#[test]
fn machine_detection_sends_silence_until_the_bridge() {
    let mut scenario = Scenario { call: Call::desktop_outbound(context(true), CONTACT) };
    scenario.call.happened(CONTACT, Happened::ScheduledUntilMs(9));
    let dialling = CampaignDialling { detects_machines: true, ..dialling() };
    scenario.call.on_line_decision(Ok((NUMBER.into(), dialling)));
    scenario.call.on_channel_started(LINE);
    scenario.take_actions();
    scenario.call.on_channel_state(LINE, true);
    assert_eq!(scenario.take_actions()[..2], ["POST silence", "POST snoop"]);
    scenario.call.on_detection(false);
    assert_eq!(scenario.take_actions(), ["reportline(none)"]);
    assign_agent(&mut scenario.call);
    scenario.call.on_channel_state("qc-7", true);
    let actions = scenario.take_actions();
    let position = |name: &str| actions.iter().position(|it| it == name).expect(name);
    assert!(position("DELETE silence") < position("POST addChannel"), "{actions:?}");
}

#[test]
fn line_without_agent_hears_the_whole_message() {
    let causes: [fn(&mut Call); 5] = [
        close,
        |call| call.on_timer(CallTimer::Line(LineTimer::Connect)),
        |call| call.on_line_report_result(None, Err(unavailable())),
        |call| call.apply_verdict(Verdict::Unknown),
        |call| call.apply_verdict(Verdict::Closed),
    ];
    for cause in causes {
        let mut scenario = answered_line();
        cause(&mut scenario.call);
        assert_eq!(scenario.take_actions(), ["POST play", "wake line", "tell hang-up"]);
        close(&mut scenario.call);
        assert!(scenario.take_actions().is_empty() && scenario.call.owns_channel(LINE));
        scenario.call.on_playback_finished(&scenario.call.abandon_playback_id());
        assert_eq!(scenario.take_actions(), [&format!("DELETE {LINE}"), "dropcall"]);
    }
}

#[test]
fn agent_is_not_rung_for_a_customer_who_has_hung_up() {
    let mut scenario = answered_line();
    scenario.call.left(LINE);
    assert_eq!(scenario.take_actions(), ["tell hang-up"]);
    assign_agent(&mut scenario.call);
    assert_eq!(scenario.call.agent(), None);
}

#[test]
fn restart_continues_ringing_lines_and_abandons_answered_ones() {
    for (state, first_action) in [("Ringing", "reportline(none)"), ("Up", "POST play")] {
        let mut channel = Channel { id: LINE.into(), state: state.into(), ..Channel::default() };
        channel.dialplan.app_data = format!("quorumcall,customer,{CONTACT},,sorry");
        let call = Call::restore(context(true), &channel, &Inventory::default());
        let mut scenario = Scenario { call: call.expect("a line") };
        scenario.call.apply_verdict(Verdict::Waiting);
        scenario.call.on_channel_state(LINE, true);
        assert_eq!(scenario.take_actions()[0], first_action);
    }
}

#[test]
fn dial_report_is_retried_and_falls_back_below_level_6() {
    let mut scenario = ringing_line();
    scenario.call.on_dial_failed(BridgeFailure::NoLine, Default::default());
    let needs_upgrade =
        client::ClientError::Refused { code: "needs-upgrade".into(), message: String::new() };
    for error in [unavailable(), needs_upgrade] {
        let Some(CallAction::ReportDial(report)) = scenario.call.take_actions().pop() else {
            panic!("expected a report");
        };
        scenario.call.on_dial_report_result(report, Err(error));
    }
    assert_eq!(scenario.take_actions(), ["reportline(some(noline))"]);
}
