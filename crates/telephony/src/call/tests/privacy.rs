//! Pauses that outlast their agent, keypad tones in recordings, and agents' caller IDs.

use stored::RecordingState;

use super::hold::recorded;
use super::*;

const PART: &str = "2026-12-21/pbx1-1.0-2@support";

/// Returns whether `request` hides a caller ID or updates the customer's pause marker.
pub(super) fn is_safeguard(request: &Request) -> bool {
    [marker(",paused"), marker("")].contains(request)
        || request.encode(0).contains("CALLERID(num-valid)")
}

fn marker(value: &str) -> Request {
    Request::set_variable(CALLER, "QC_RECORDING", value)
}

fn requests(actions: Vec<CallAction>) -> Vec<Request> {
    let request = |action| match action {
        CallAction::SendRequest(request, _) => Some(request),
        _ => None,
    };
    actions.into_iter().filter_map(request).collect()
}

fn paused() -> Scenario {
    let mut scenario = recorded();
    scenario.press("*3");
    assert!(requests(scenario.call.take_actions()).contains(&marker(",paused")));
    scenario
}

fn marked_caller() -> Channel {
    let mut channel = Channel { state: "Up".into(), ..caller() };
    channel.dialplan.app_data = "quorumcall,call,support".into();
    let variables = [("QC_CONTACT", CALLER), ("QC_RECORDING", ",paused")];
    channel.channelvars.extend(variables.map(|(name, value)| (name.to_owned(), value.to_owned())));
    channel
}

/// Connects the next agent, and checks that nothing is recorded until that agent resumes.
fn assert_paused_until_resumed(mut scenario: Scenario) {
    scenario.ring(8, "borys", true);
    scenario.call.on_channel_started("qc-8");
    scenario.call.on_channel_state("qc-8", true);
    scenario.accept(8);
    assert_eq!(scenario.take_new_part(), None);
    scenario.call.on_response(RequestPurpose::Bridging(8), 204);
    assert_eq!(scenario.take_new_part(), None);
    assert_eq!(scenario.call.recording_state(), RecordingState::Paused);
    scenario.apply_event(Happened::RecordingAsked(true));
    let actions = scenario.call.take_actions();
    assert!(actions.iter().any(|action| matches!(action, CallAction::LookUpRecording(_))));
    assert!(requests(actions).contains(&marker("")));
}

#[test]
fn pause_outlasts_its_agent() {
    let departures: [fn(&mut Scenario); 4] = [
        |it| it.apply_event(Happened::Transferred(Transferred::default())),
        |it| it.apply_event(Happened::OfferEnded(OfferEnded { token: 7, ..Default::default() })),
        |it| it.call.on_channel_gone("qc-7", 44),
        |it| it.call.apply_verdict(Verdict::Waiting),
    ];
    for depart in departures {
        let mut scenario = paused();
        depart(&mut scenario);
        scenario.take_actions();
        assert_paused_until_resumed(scenario);
    }
}

#[test]
fn missed_pause_key_applies_after_a_transfer() {
    let mut scenario = recorded();
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    scenario.call.on_key_log("qc-7".into(), "*3");
    assert!(requests(scenario.call.take_actions()).contains(&marker(",paused")));
    assert_paused_until_resumed(scenario);
}

#[test]
fn pause_survives_a_restart_while_the_customer_waits() {
    let channel = marked_caller();
    let channels = BTreeMap::from([(CALLER.to_owned(), channel.clone())]);
    let inventory = Inventory { channels, bridges: Vec::new() };
    let call = Call::restore(shared(), &channel, &inventory).expect("a customer");
    let mut scenario = Scenario { call };
    scenario.call.apply_verdict(Verdict::Waiting);
    scenario.take_actions();
    assert_paused_until_resumed(scenario);
}

#[test]
fn pause_follows_the_customer_into_a_new_contact() {
    let args = ["call".to_owned(), "support".to_owned()];
    let from_dial_plan = Arrival::new(&shared(), &args, &marked_caller()).expect("a queue");
    let mut closed = paused();
    assert!(closed.call.re_enqueue());
    let re_enqueued = closed.call.take_actions().into_iter().find_map(|action| match action {
        CallAction::Reenqueue { arrival, .. } => Some(arrival),
        _ => None,
    });
    for arrival in [from_dial_plan, re_enqueued.expect("a new contact")] {
        let mut scenario = Scenario { call: Call::inbound(shared(), CALLER, &caller(), arrival) };
        scenario.on_enqueued(Ok(in_queue()));
        scenario.take_actions();
        assert_paused_until_resumed(scenario);
    }
}

#[test]
fn second_call_from_the_agents_phone_starts_paused() {
    for (first, phone, is_paused) in
        [(paused(), "anna", true), (paused(), "borys", false), (recorded(), "anna", false)]
    {
        let arrival = Arrival { endpoint: phone.into(), ..Arrival::default() };
        let mut second = Call::inbound(shared(), "pbx1-2.0", &caller(), arrival);
        second.inherit_pause([&first.call].into_iter());
        assert_eq!(second.recording_state() == RecordingState::Paused, is_paused, "{phone}");
    }
}

#[test]
fn recording_is_muted_until_the_keypads_last_tone() {
    let tones = |id| Happened::DtmfRequested(event::DtmfRequested { digits: "4111".into(), id });
    let timer = CallAction::SetTimer(Duration::from_millis(1_200), CallTimer::TonesPlayed);
    let mut scenario = recorded();
    scenario.apply_event(tones(1));
    scenario.apply_event(tones(2));
    let actions = scenario.call.take_actions();
    assert!(actions.contains(&timer));
    let expected = [Request::pause_recording(PART, true), Request::send_dtmf(CALLER, "4111")];
    assert_eq!(requests(actions)[..2], expected);
    assert_eq!(scenario.call.recording_state(), RecordingState::On);
    scenario.call.on_timer(CallTimer::TonesPlayed);
    assert_eq!(scenario.call.take_actions(), [timer]);
    scenario.call.on_timer(CallTimer::TonesPlayed);
    assert_eq!(scenario.take_actions(), ["DELETE mute"]);
    // The end of the tones does not end a pause that began during them.
    scenario.apply_event(tones(3));
    scenario.press("*3");
    scenario.take_actions();
    scenario.call.on_timer(CallTimer::TonesPlayed);
    assert!(scenario.take_actions().is_empty());
    assert_eq!(scenario.call.recording_state(), RecordingState::Paused);
}

#[test]
fn only_the_agents_caller_id_is_hidden_before_bridging() {
    let mut scenario = Scenario::waiting();
    scenario.ring(7, "anna", true);
    scenario.call.on_channel_started("qc-7");
    scenario.call.on_channel_state("qc-7", true);
    scenario.accept(7);
    let sent = requests(scenario.call.take_actions()).into_iter();
    let before = sent.take_while(|request| !request.describe().ends_with("/addChannel"));
    assert_eq!(before.filter(is_safeguard).collect::<Vec<_>>(), [Request::hide_caller_id("qc-7")]);
}

#[test]
fn card_number_from_the_dial_plan_is_masked() {
    let args = ["call", "support", "order=5555555555554445"].map(str::to_owned);
    let mut channel = caller();
    channel.channelvars.insert("QC_DIGITS".into(), "5555555555554444".into());
    let attributes = Arrival::new(&shared(), &args, &channel).expect("a queue").all_attributes();
    assert_eq!([&attributes["digits"], &attributes["order"]], ["****4444", "5555555555554445"]);
}
