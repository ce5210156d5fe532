//! Dialling softphones, and replacing their legs.

use serde_json::Value;

use super::restart::{bridge, line};
use super::*;

const TALK_BRIDGE: &str = "qc-talk-pbx1-1.0-2";

/// A call with softphones at the connector's site, Lviv, and the actions of its latest step.
struct SoftphoneCall {
    scenario: Scenario,
    actions: Vec<CallAction>,
}

fn ring_event(token: u64, agent: &str, parallel: bool) -> Happened {
    let phone = Some(stored::Phone::softphone(agent, "lviv"));
    Happened::Ring(Ring { token, agent: agent.into(), phone, answers: true, parallel })
}

fn accepted(token: u64, agent: &str) -> Happened {
    Happened::Accepted(event::Accepted { token, agent: agent.into() })
}

impl SoftphoneCall {
    fn waiting() -> Self {
        Self { scenario: Scenario::waiting(), actions: Vec::new() }
    }

    fn talking() -> Self {
        let mut call = Self::waiting();
        call.connect(CALLER, 7, "anna");
        call
    }

    fn consulting() -> Self {
        let mut call = Self::talking();
        call.event(Happened::ConsultStarted("question".into()));
        call.connect("question", 8, "borys");
        call
    }

    /// Restarts the connector while Anna has `legs`, each with its state. The first leg is bridged.
    fn restarted(legs: &[(&str, &str)], muted: &str) -> Self {
        let customer = line(CALLER, "Up", "quorumcall,call,support", CALLER);
        let channels = legs.iter().map(|(id, state)| {
            let (id, mut leg) =
                line(id, state, "quorumcall,agent,pbx1-1.0,7,anna,,support", CALLER);
            leg.name = "PJSIP/quorumcall-softphone-00000001".into();
            let variables =
                [("QC_TOKEN", "7"), ("QC_SOFTPHONE", "browser:anna"), ("QC_MUTED", muted)];
            leg.channelvars.extend(variables.map(|(name, value)| (name.into(), value.into())));
            (id, leg)
        });
        let inventory = Inventory {
            channels: channels.chain([customer.clone()]).collect(),
            bridges: vec![bridge(TALK_BRIDGE, &[CALLER, legs[0].0])],
        };
        let mut call = Call::restore(shared(), &customer.1, &inventory).expect("a customer");
        Self { actions: call.take_actions(), scenario: Scenario { call } }
    }

    fn step(&mut self, step: impl FnOnce(&mut Call)) -> &mut Self {
        step(&mut self.scenario.call);
        self.actions = self.scenario.call.take_actions();
        self.actions.retain(|action| {
            !matches!(action, CallAction::SendRequest(_, RequestPurpose::ControlsProbe { .. }))
        });
        self
    }

    fn event(&mut self, event: Happened) -> &mut Self {
        self.step(|call| call.happened(CALLER, event))
    }

    fn answer(&mut self, channel: &str) -> &mut Self {
        self.step(|call| call.on_channel_state(channel, true))
    }

    fn end(&mut self, channel: &str, cause: u32) -> &mut Self {
        self.step(|call| call.on_channel_gone(channel, cause))
    }

    fn connect(&mut self, contact: &str, token: u64, agent: &str) {
        let channel =
            self.step(|call| call.happened(contact, ring_event(token, agent, false))).channel();
        self.answer(&channel).step(|call| call.happened(contact, accepted(token, agent)));
    }

    fn ring_again(&mut self, contact: &str, token: u64, agent: &str, site: &str) -> &mut Self {
        let (phone, agent) = (Some(stored::Phone::softphone(agent, site)), agent.to_owned());
        let event = event::RingAgain { token, agent, phone, answers: false };
        self.step(|call| call.happened(contact, Happened::RingAgain(event)))
    }

    /// Reloads Anna's page, and returns the channel that rings it.
    fn reload(&mut self) -> String {
        self.ring_again(CALLER, 7, "anna", "lviv").channel()
    }

    fn requests(&self) -> Vec<Request> {
        let request = |action: &CallAction| match action {
            CallAction::SendRequest(request, _) => Some(request.clone()),
            _ => None,
        };
        let requests = self.actions.iter().filter_map(request);
        requests.filter(|request| !super::privacy::is_safeguard(request)).collect()
    }

    #[track_caller]
    fn assert_sent(&self, request: Request) {
        assert!(self.requests().contains(&request), "{request:?} is not in {:?}", self.actions);
    }

    /// Returns the body of the request that created a channel.
    fn created(&self) -> Option<Value> {
        self.requests().iter().find_map(|request| {
            let message: Value = serde_json::from_str(&request.encode(0)).ok()?;
            serde_json::from_str(message["message_body"].as_str()?).ok()
        })
    }

    /// Returns the channel that the call took ownership of.
    fn channel(&self) -> String {
        let channel = self.actions.iter().find_map(|action| match action {
            CallAction::OwnChannel(channel) => Some(channel.clone()),
            _ => None,
        });
        channel.expect("a new channel")
    }

    fn header(&self, name: &str) -> Value {
        self.created().expect("a new channel")["variables"][format!("PJSIP_HEADER(add,{name})")]
            .clone()
    }

    fn timer(&self) -> Option<CallTimer> {
        self.actions.iter().find_map(|action| match action {
            CallAction::SetTimer(_, timer @ CallTimer::Replacement(_)) => Some(*timer),
            _ => None,
        })
    }

    fn is_requeued(&self) -> bool {
        self.actions.iter().any(|it| matches!(it, CallAction::SubmitWork(WorkCommand::Transfer(_))))
    }

    /// Starts monitoring from Olha's softphone at `site`, and returns its channel.
    fn monitor(&mut self, site: &str) -> String {
        let phone = Some(stored::Phone::softphone("olha", site));
        self.event(Happened::Overheard(event::Overheard { phone, ..Default::default() })).channel()
    }
}

#[test]
fn offer_rings_only_its_owners_softphone() {
    let mut call = SoftphoneCall::waiting();
    let created = call.event(ring_event(7, "anna", false)).created().expect("a channel");
    assert_eq!(created["endpoint"], "PJSIP/anna@quorumcall-softphone");
    assert_eq!(created["variables"]["QC_SOFTPHONE"], "browser:anna");
    assert_eq!([call.header("X-QC-Contact"), call.header("X-QC-Token")], [CALLER, "7"]);
    assert!(call.header("Call-Info").is_null());
    let call = &call.scenario.call;
    assert!(call.uses_phone("browser:anna") && !call.uses_phone("browser:borys"));
}

#[test]
fn supervisors_softphone_auto_answers() {
    let mut call = SoftphoneCall::talking();
    call.monitor("lviv");
    assert!(call.header("Call-Info").is_string() && call.header("X-QC-Token").is_null());
    call.monitor("kyiv");
    assert_eq!([call.header("X-QC-Softphone"), call.header("X-QC-Answer")], ["yes", "now"]);
}

#[test]
fn leg_is_replaced_only_when_answered() {
    let mut call = SoftphoneCall::talking();
    let new = call.reload();
    let retry = call.timer().expect("a retry");
    assert!(call.header("Call-Info").is_string());
    assert_eq!(call.step(|call| call.on_channel_started(&new)).requests().len(), 1);
    assert_eq!(call.step(|call| call.on_channel_state(&new, false)).actions, []);
    let swap = [Request::hang_up("qc-7", NORMAL), Request::join(TALK_BRIDGE, &[&new])];
    assert_eq!(call.answer(&new).requests(), swap);
    assert_eq!(call.answer(&new).actions, []);
    assert_eq!(call.end("qc-7", NORMAL).actions, []);
    assert_eq!(call.step(|call| call.on_timer(retry)).actions, []);
    assert!(call.end(&new, 44).is_requeued());
}

#[test]
fn latest_page_wins_at_another_site() {
    let mut call = SoftphoneCall::talking();
    let first = call.reload();
    let second = call.ring_again(CALLER, 7, "anna", "kyiv").channel();
    call.assert_sent(Request::cancel(&first, ANSWERED_ELSEWHERE));
    assert_eq!(call.created().expect("a channel")["endpoint"], "PJSIP/browser_anna@kyiv");
    assert_eq!([call.header("X-QC-Softphone"), call.header("X-QC-Answer")], ["yes", "now"]);
    assert_eq!(call.answer(&first).actions, []);
    assert!(call.answer(&second).scenario.call.is_remote_phone(&second));
}

#[test]
fn slow_attempt_can_win_after_a_retry() {
    let mut call = SoftphoneCall::talking();
    let (first, retry) = (call.reload(), call.timer().expect("a retry"));
    let second = call.step(|call| call.on_timer(retry)).channel();
    call.answer(&first).assert_sent(Request::join(TALK_BRIDGE, &[&first]));
    call.assert_sent(Request::cancel(&second, ANSWERED_ELSEWHERE));
    assert_eq!(call.answer(&second).actions, []);
}

#[test]
fn failed_replacement_keeps_the_old_leg() {
    let mut call = SoftphoneCall::talking();
    call.reload();
    let mut attempts = 1;
    for _ in 0..7 {
        let retry = call.timer().expect("a retry");
        attempts += call.step(|call| call.on_timer(retry)).created().iter().count();
    }
    assert_eq!((attempts, call.timer()), (5, None));
    assert_eq!(call.scenario.call.expected_channels(), ["qc-7", CALLER]);
}

#[test]
fn old_leg_may_end_before_its_replacement_is_up() {
    let mut call = SoftphoneCall::talking();
    let new = call.reload();
    let grace = call.end("qc-7", NORMAL).timer().expect("a grace period");
    assert_eq!(call.actions.len(), 1);
    call.answer(&new).assert_sent(Request::join("qc-talk-pbx1-1.0-3", &[CALLER, &new]));
    assert_eq!(call.step(|call| call.on_timer(grace)).actions, []);
}

#[test]
fn repeated_reloads_do_not_delay_requeueing() {
    let mut call = SoftphoneCall::talking();
    call.reload();
    let grace = call.end("qc-7", 44).timer().expect("a grace period");
    let new = call.reload();
    assert!(call.step(|call| call.on_timer(grace)).is_requeued());
    call.assert_sent(Request::cancel(&new, ANSWERED_ELSEWHERE));
    assert_eq!(call.ring_again(CALLER, 7, "anna", "lviv").actions, []);
}

#[test]
fn replacement_never_joins_the_next_agents_conversation() {
    let mut call = SoftphoneCall::talking();
    let new = call.reload();
    call.event(Happened::Transferred(Transferred::default()));
    call.assert_sent(Request::cancel(&new, ANSWERED_ELSEWHERE));
    call.connect(CALLER, 8, "borys");
    assert_eq!(call.answer(&new).actions, []);
    assert_eq!(call.ring_again(CALLER, 7, "anna", "lviv").actions, []);
}

#[test]
fn replacement_keeps_hold_and_mute() {
    let mut call = SoftphoneCall::talking();
    let new = call.event(Happened::Held(nothing())).reload();
    call.event(Happened::Muted(true));
    let swap = [
        Request::mute(&new, true),
        Request::set_variable(&new, "QC_MUTED", "yes"),
        Request::hang_up("qc-7", NORMAL),
        Request::join(TALK_BRIDGE, &[&new]),
    ];
    assert_eq!(call.answer(&new).requests(), swap);
    call.event(Happened::Retrieved(nothing()));
    assert!(call.scenario.call.pbx.is_bridged_with(CALLER, &new));
}

#[test]
fn replacement_keeps_a_paused_recording() {
    let mut call = SoftphoneCall::talking();
    call.scenario.apply_event(Happened::RecordingAsked(true));
    let part = call.scenario.take_new_part().expect("a conversation");
    call.step(|call| call.on_recording_decision(part, Some("day/call".into())));
    let new = call.event(Happened::RecordingAsked(false)).reload();
    let saved = Request::set_variable(&new, "QC_RECORDING", "day/call-2@support,wanted paused");
    assert_eq!(call.answer(&new).requests()[2..], [saved]);
    call.event(Happened::RecordingAsked(true));
    call.assert_sent(Request::pause_recording("day/call-2@support", false));
}

#[test]
fn monitoring_follows_the_replacement() {
    let mut call = SoftphoneCall::talking();
    let supervisor = call.monitor("lviv");
    let old_snoop = call.answer(&supervisor).channel();
    let new = call.step(|call| call.on_channel_started(&old_snoop)).reload();
    let snoop = call.answer(&new).channel();
    call.assert_sent(Request::snoop(&new, &snoop, "quorumcall", false));
    assert_eq!(call.end(&old_snoop, NORMAL).actions, []);
    call.step(|call| call.on_channel_started(&snoop));
    assert_eq!(call.requests(), [Request::join("qc-ear-pbx1-1.0-5", &[&snoop])]);
}

#[test]
fn consultation_stays_private_when_both_legs_are_replaced() {
    let mut call = SoftphoneCall::consulting();
    let (anna, borys) = (call.reload(), call.ring_again("question", 8, "borys", "lviv").channel());
    assert_eq!(call.header("X-QC-Contact"), "question");
    for new in [anna, borys] {
        assert_eq!(
            call.answer(&new).requests()[1..],
            [Request::join("qc-ask-pbx1-1.0-3", &[&new])]
        );
    }
    assert_eq!(call.end("qc-8", NORMAL).actions, []);
}

#[test]
fn colleague_takes_over_during_a_replacement() {
    let mut call = SoftphoneCall::consulting();
    let new = call.ring_again("question", 8, "borys", "lviv").channel();
    call.event(Happened::Transferred(Transferred::default()));
    call.event(ring_event(9, "borys", false)).event(accepted(9, "borys"));
    call.answer(&new).assert_sent(Request::set_variable(&new, "QC_TOKEN", "9"));
    assert!(call.scenario.call.pbx.is_bridged_with(CALLER, &new));
}

#[test]
fn reload_does_not_accept_a_ringing_offer() {
    for (parallel, old) in [(false, "qc-7"), (true, "qc-7-all")] {
        let mut call = SoftphoneCall::waiting();
        let new = call.event(ring_event(7, "anna", parallel)).reload();
        assert!(call.header("Call-Info").is_null());
        assert_eq!(new.ends_with("-all"), parallel);
        call.step(|call| call.on_channel_state(&new, false));
        assert_eq!(call.requests(), [Request::cancel(old, ANSWERED_ELSEWHERE)]);
        assert_eq!(call.end(old, 19).actions, []);
        let accept = WorkCommand::Accept(work::Accept { contact: CALLER.into(), token: 7 });
        assert_eq!(call.answer(&new).actions, [CallAction::SubmitWork(accept)]);
    }
}

#[test]
fn desk_phone_is_not_replaced() {
    let mut call = SoftphoneCall { scenario: Scenario::talking(), actions: Vec::new() };
    assert_eq!(call.ring_again(CALLER, 7, "anna", "lviv").actions, []);
}

#[test]
fn restart_during_a_replacement_keeps_the_bridged_leg() {
    for legs in [
        [("qc-7", "Up"), ("qc-again-7-900-1", "Ringing")],
        [("qc-7", "Up"), ("qc-again-7-900-1", "Up")],
        [("qc-again-7-900-1", "Up"), ("qc-7", "Up")],
    ] {
        let call = SoftphoneCall::restarted(&legs, "").scenario.call;
        assert_eq!(call.expected_channels(), [legs[0].0, CALLER]);
        assert_eq!(call.agent_phone(), Some("browser:anna"));
    }
}

#[test]
fn replacement_after_a_restart_keeps_the_mute_state() {
    for muted in ["", "yes"] {
        // The previous connector started within the same second.
        let old = "qc-again-7-1000-1";
        let mut call = SoftphoneCall::restarted(&[(old, "Up")], muted);
        let new = call.reload();
        assert_ne!(new, old);
        call.answer(&new).assert_sent(Request::join(TALK_BRIDGE, &[&new]));
        assert_eq!(call.requests().contains(&Request::mute(&new, true)), muted == "yes");
    }
}
