//! Call scenarios: each feeds in events and checks the resulting requests to Asterisk and the
//! cluster.

mod away;
mod callbacks;
mod campaigns;
mod causes;
mod colleagues;
mod conference;
mod controls;
mod external;
mod hold;
mod orphaned;
mod outbound;
mod privacy;
mod prompts;
mod recording;
mod restart;
mod ring_all;
mod softphones;
mod stereo;
mod transfers;

use std::collections::VecDeque;

use acd::ids::{Seq, SiteId};
use acd::reply::{Reply, Verdict};
use acd::time::LogTime;
use client::{ClientError, Committed};
use proto::stored::v1::contact_event::{self as event, OfferEnded, Offered, Ring, Transferred};
use upstream::numbers::NumberPlan;

use super::*;
use crate::ari::{AriLogin, Caller, Channel};
use crate::config::{PhoneRoutes, RecordingsConfig, WaitingConfig};

const CALLER: &str = "pbx1-1.0";

fn shared() -> Arc<CallContext> {
    let login = AriLogin {
        address: "127.0.0.1:8088".into(),
        path: "/ari".into(),
        user: "quorumcall".into(),
        password: String::new(),
        application: "quorumcall".into(),
    };
    let config = ConnectorConfig {
        site: SiteId::new("lviv").expect("a valid ID"),
        asterisk: login,
        has_transfer_fix: false,
        prompts_listen: None,
        services: Default::default(),
        channels: Default::default(),
        numbers: NumberPlan::default(),
        flows: Default::default(),
        phones: PhoneRoutes {
            endpoints: Default::default(),
            trunk: Default::default(),
            sites: BTreeMap::new(),
            outside: Some("PJSIP/{number}@trunk".into()),
            caller_id: None,
            agent_ring_timeout: Duration::from_secs(20),
            customer_ring_timeout: Duration::from_secs(30),
            beep_on_monitor: false,
        },
        waiting: WaitingConfig {
            music: String::new(),
            announce_interval: Some(Duration::from_secs(30)),
            callback_key: Some("1".into()),
            callback_prompt: None,
            cluster_timeout: Duration::from_secs(15),
        },
        recordings: RecordingsConfig {
            record_key: "*2".into(),
            pause_key: "*3".into(),
            ..RecordingsConfig::default()
        },
        queues: BTreeMap::new(),
        breaks: BTreeMap::new(),
        transfer_keys: crate::TransferKeys { blind: "##".into(), attended: "*7".into() },
        queue_log: None,
        queue_log_numbers: false,
        lookup_secret: None,
    };
    Arc::new(CallContext { config, started_at: 1_000, prompts: Default::default() })
}

fn caller() -> Channel {
    let caller = Caller { name: "Ann".into(), number: "+380441234567".into() };
    Channel { id: CALLER.into(), state: "Ring".into(), caller, ..Channel::default() }
}

/// A call under test, with helpers for inspecting its pending actions.
struct Scenario {
    call: Call,
}

impl Scenario {
    /// Creates a call with a queued caller.
    fn waiting() -> Self {
        let shared = shared();
        let args = ["call".to_owned(), "support".to_owned()];
        let arrival = Arrival::new(&shared, &args, &caller()).expect("a queue");
        let mut scenario = Self { call: Call::inbound(shared, CALLER, &caller(), arrival) };
        assert_eq!(scenario.take_actions()[1..2], ["tell enqueue"]);
        scenario.on_enqueued(Ok(in_queue()));
        assert_eq!(scenario.take_actions(), ["POST answer", "POST moh", "wake announce"]);
        scenario
    }

    /// Creates a call in which Anna, a phone-only agent, is talking to the customer.
    fn talking() -> Self {
        let mut scenario = Self::waiting();
        scenario.ring(7, "anna", true);
        scenario.call.on_channel_started("qc-7");
        scenario.call.on_channel_state("qc-7", true);
        scenario.accept(7);
        scenario.call.on_response(RequestPurpose::Bridging(7), 204);
        scenario.take_actions();
        scenario
    }

    fn on_enqueued(&mut self, result: Result<Committed, ClientError>) {
        self.call.on_command_result(Command::Enqueue(stored::Enqueue::default()), result);
    }

    fn ring(&mut self, token: u64, agent: &str, answers: bool) {
        let phone = Some(stored::Phone { name: agent.into(), site: "lviv".into() });
        let agent = agent.to_owned();
        self.apply_event(Happened::Ring(Ring { token, agent, phone, answers, parallel: false }));
    }

    fn accept(&mut self, token: u64) {
        let accept = work::Accept { contact: CALLER.into(), token };
        self.call.on_work_result(WorkCommand::Accept(accept), Ok(committed()));
    }

    fn apply_event(&mut self, what: Happened) {
        self.call.happened(CALLER, what);
    }

    /// Sends DTMF digits from the agent.
    fn press(&mut self, digits: &str) {
        digits.chars().for_each(|key| self.call.on_dtmf("qc-7", &key.to_string(), Duration::ZERO));
    }

    /// Takes the call's pending actions, and returns the conversation segment for which it requests
    /// a recording decision, if any.
    fn take_new_part(&mut self) -> Option<NewPart> {
        self.call.take_actions().into_iter().find_map(|action| match action {
            CallAction::LookUpRecording(part) => Some(part),
            _ => None,
        })
    }

    /// Takes the call's pending actions, and returns whether the last ARI `POST` request adds
    /// channels to a bridge. If so, no music or tone starts after the parties are bridged.
    fn ends_bridged(&mut self) -> bool {
        let wants = self.take_actions();
        wants.iter().rfind(|want| want.starts_with("POST")).is_some_and(|w| w == "POST addChannel")
    }

    /// Takes the call's pending actions and returns a short name for each. An ARI request is shown
    /// with its last path segment, and a cluster command by its name. ARI requests are listed
    /// first, since cluster commands are independent of them.
    fn take_actions(&mut self) -> Vec<String> {
        let mut actions = self.call.take_actions();
        actions.sort_by_key(|action| match action {
            CallAction::SendRequest(..) => 0,
            CallAction::SetTimer(_, CallTimer::Announce(_)) => 1,
            _ => 2,
        });
        actions
            .into_iter()
            .filter_map(|action| {
                Some(match action {
                    // Time limits are tested separately.
                    CallAction::SendRequest(request, _) if limit(&request).is_some() => {
                        return None;
                    }
                    // So are the caller IDs and the pause marker.
                    CallAction::SendRequest(request, _) if privacy::is_safeguard(&request) => {
                        return None;
                    }
                    // So is the repeated stopping of music.
                    CallAction::SetTimer(_, CallTimer::MusicStopped) => return None,
                    // And so are the reports of recording, mute and hold.
                    CallAction::SendRequest(_, RequestPurpose::ControlsProbe { .. }) => {
                        return None;
                    }
                    CallAction::SendRequest(request, _) => {
                        let text = request.describe();
                        let (method, path) = text.split_once(' ')?;
                        let last = match path.split('/').collect::<Vec<_>>()[..] {
                            ["channels", "create"] => "create",
                            ["recordings", "live", _, what] => what,
                            ["channels" | "bridges" | "playbacks", id] => id,
                            [_, _, what, ..] => what,
                            _ => path,
                        };
                        format!("{method} {last}")
                    }
                    CallAction::Submit(command) => format!("tell {}", command_name(&command)),
                    CallAction::SubmitWork(command) => {
                        format!("work {}", work_command_name(&command))
                    }
                    // Fire the beep timer immediately.
                    CallAction::SetTimer(_, alarm @ CallTimer::Beep(_)) => {
                        self.call.on_timer(alarm);
                        assert_eq!(self.take_actions(), ["POST play"]);
                        "beep".to_owned()
                    }
                    CallAction::SetTimer(_, alarm) => {
                        let alarm = format!("{alarm:?}").to_lowercase();
                        format!("wake {}", alarm.split('(').next()?)
                    }
                    CallAction::OwnChannel(_)
                    | CallAction::RouteContactEvents(_)
                    | CallAction::LookUpRecording(_)
                    | CallAction::ReadKeyLog(_)
                    | CallAction::Recording(..) => {
                        return None;
                    }
                    other => format!("{other:?}").to_lowercase(),
                })
            })
            .collect()
    }
}

/// Returns the time limit in seconds that the ARI `request` sets on a call, or `None` if it sets
/// none.
fn limit(request: &Request) -> Option<u64> {
    let message: serde_json::Value = serde_json::from_str(&request.encode(0)).ok()?;
    let query = &message["query_strings"];
    let is_limit = query[0]["value"] == "TIMEOUT(absolute)";
    query[1]["value"].as_str().filter(|_| is_limit)?.parse().ok()
}

fn command_name(command: &Command) -> &'static str {
    match command {
        Command::Enqueue(_) => "enqueue",
        Command::HangUp(_) => "hang-up",
        Command::Bridged(_) => "bridged",
        Command::BridgeFailed(_) => "bridge-failed",
        Command::BridgeFailedBecause(failed) => failed.why().as_str_name(),
        Command::RequestCallback(_) => "request-callback",
        Command::SetRecording(_) => "set-recording",
        Command::WithdrawCallback(_) => "withdraw-callback",
        Command::ListenerCalled(called) => called.outcome().as_str_name(),
        _ => "something else",
    }
}

fn work_command_name(command: &WorkCommand) -> &'static str {
    match command {
        WorkCommand::Accept(_) => "accept",
        WorkCommand::Decline(_) => "decline",
        WorkCommand::End(_) => "end",
        WorkCommand::Hold(_) => "hold",
        _ => "something else",
    }
}

fn committed() -> Committed {
    Committed { index: 9, reply: Reply::Done }
}

fn in_queue() -> Committed {
    Committed { index: 1, reply: Reply::Enqueued { seq: Seq(1), arrived: LogTime(1) } }
}

fn unavailable() -> ClientError {
    ClientError::Unavailable { within: Duration::ZERO, last: String::new() }
}

fn refused() -> ClientError {
    ClientError::Refused { code: "stale-token".into(), message: String::new() }
}

fn nothing() -> event::Nothing {
    event::Nothing {}
}

#[test]
fn phone_only_agent_accepts_by_answering() {
    let mut scenario = Scenario::waiting();
    scenario.ring(7, "anna", true);
    assert_eq!(scenario.take_actions(), ["POST create"]);
    scenario.call.on_channel_started("qc-7");
    assert_eq!(scenario.take_actions(), ["POST dial", "wake noring"]);
    scenario.call.on_channel_state("qc-7", false);
    scenario.call.on_channel_state("qc-7", true);
    assert_eq!(scenario.take_actions(), ["work accept"]);
    scenario.accept(7);
    let connects = ["DELETE moh", "POST qc-talk-pbx1-1.0-2", "POST addChannel"];
    assert_eq!(scenario.take_actions(), connects);
    scenario.call.on_response(RequestPurpose::Bridging(7), 204);
    assert_eq!(scenario.take_actions(), ["tell bridged"]);
    // The event arrives twice when the phone's endpoint is also subscribed to.
    scenario.call.on_channel_state("qc-7", true);
    assert!(scenario.take_actions().is_empty());
}

#[test]
fn desktop_agent_phone_rings_after_accept() {
    let mut scenario = Scenario::waiting();
    scenario.apply_event(Happened::Offered(Offered {
        token: 7,
        agent: "anna".into(),
        ..Offered::default()
    }));
    assert!(scenario.take_actions().is_empty());
    scenario.ring(7, "anna", false);
    scenario.apply_event(Happened::Accepted(event::Accepted { token: 7, agent: "anna".into() }));
    assert_eq!(scenario.take_actions(), ["POST create"]);
    scenario.call.on_channel_started("qc-7");
    scenario.call.on_channel_state("qc-7", true);
    assert_eq!(
        scenario.take_actions()[1..4],
        ["DELETE moh", "POST qc-talk-pbx1-1.0-2", "POST addChannel"]
    );
}

#[test]
fn caller_hang_up_cancels_ringing_phone() {
    let mut scenario = Scenario::waiting();
    scenario.ring(7, "anna", true);
    scenario.call.on_channel_started("qc-7");
    scenario.take_actions();
    scenario.call.left(CALLER);
    assert_eq!(scenario.take_actions(), ["DELETE qc-7", "tell hang-up"]);
    // The cluster is unreachable, so the connector retries until it succeeds.
    let hang_up = || Command::HangUp(stored::contact_command::HangUp { contact: CALLER.into() });
    scenario.call.on_command_result(hang_up(), Err(unavailable()));
    assert_eq!(scenario.take_actions(), ["tell hang-up"]);
    scenario.call.on_command_result(hang_up(), Ok(committed()));
    assert_eq!(scenario.take_actions(), ["dropcall"]);
}

#[test]
fn agent_hang_up_returns_customer_to_dial_plan() {
    let mut scenario = Scenario::talking();
    scenario.call.on_channel_gone("qc-7", 16);
    assert_eq!(scenario.take_actions(), ["work end", "wake afterconversation"]);
    scenario.apply_event(Happened::WrapUpStarted("anna".into()));
    let continued = ["DELETE qc-talk-pbx1-1.0-2", "DELETE moh", "POST variable", "POST continue"];
    assert_eq!(scenario.take_actions(), continued);
}

#[test]
fn hang_up_is_reported_if_early_end_was_rejected() {
    let mut scenario = Scenario::talking();
    scenario.call.on_channel_gone("qc-7", 16);
    scenario.take_actions();
    // `End` was rejected because the cluster did not know of the conversation yet.
    scenario.call.on_timer(CallTimer::AfterConversation);
    assert_eq!(scenario.take_actions().last().map(String::as_str), Some("tell hang-up"));
}

#[test]
fn customer_is_requeued_if_agent_hangs_up_before_bridge() {
    let mut scenario = Scenario::waiting();
    scenario.ring(7, "anna", true);
    scenario.call.on_channel_started("qc-7");
    scenario.call.on_channel_state("qc-7", true);
    scenario.accept(7);
    scenario.take_actions();
    // Asterisk adds neither channel if one is gone.
    scenario.call.on_response(RequestPurpose::Bridging(7), 400);
    let wants = scenario.take_actions();
    assert_eq!(wants[..3], ["DELETE qc-talk-pbx1-1.0-2", "DELETE qc-7", "POST moh"]);
    assert_eq!(wants[3..], ["wake announce", "tell bridge-failed"]);
}

#[test]
fn customer_is_requeued_when_agent_channel_is_lost() {
    let mut scenario = Scenario::talking();
    scenario.call.on_channel_gone("qc-7", 44);
    let ends = "DELETE qc-talk-pbx1-1.0-2";
    assert_eq!(scenario.take_actions(), [ends, "POST moh", "wake announce", "work something else"]);
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    assert!(scenario.take_actions().is_empty(), "the caller is already waiting");
    scenario.ring(8, "borys", true);
    assert_eq!(scenario.take_actions(), ["POST create"]);
}

#[test]
fn transferring_phone_is_left_to_hang_up() {
    let mut scenario = Scenario::talking();
    scenario.call.on_phone_transfer("qc-7");
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    let wants = scenario.take_actions();
    assert_eq!(wants[..2], ["DELETE qc-talk-pbx1-1.0-2", "POST moh"]);
    assert!(wants.contains(&"notifytransferred(\"qc-7\")".to_owned()), "{wants:?}");
    assert!(!wants.contains(&"DELETE qc-7".to_owned()), "{wants:?}");
}

#[test]
fn conversation_survives_cluster_outage() {
    let mut scenario = Scenario::talking();
    let bridged = bridged_command();
    scenario.call.on_command_result(Command::Bridged(bridged), Err(unavailable()));
    assert_eq!(scenario.take_actions(), ["tell bridged"]);
}

#[test]
fn current_phone_hold_state_is_retried_after_outage() {
    let mut scenario = Scenario::talking();
    let hold = || work::Hold { contact: CALLER.into(), token: 7 };
    scenario.call.on_phone_hold("qc-7", true);
    assert_eq!(scenario.take_actions(), ["work hold"]);
    scenario.call.on_work_result(WorkCommand::Hold(hold()), Err(unavailable()));
    assert_eq!(scenario.take_actions(), ["work hold"]);
    scenario.call.on_phone_hold("qc-7", false);
    scenario.take_actions();
    // The hold has ended by now.
    scenario.call.on_work_result(WorkCommand::Hold(hold()), Err(unavailable()));
    assert!(scenario.take_actions().is_empty());
    let retrieve = work::Retrieve { contact: CALLER.into(), token: 7 };
    scenario.call.on_work_result(WorkCommand::Retrieve(retrieve), Err(unavailable()));
    assert_eq!(scenario.take_actions().len(), 1);
}

fn bridged_command() -> stored::contact_command::Bridged {
    stored::contact_command::Bridged { contact: CALLER.into(), token: 7 }
}

#[test]
fn oversized_caller_data_is_trimmed_to_fit() {
    let mut caller = caller();
    caller.caller.name = "Їжак".repeat(100);
    caller.caller.number = "x".repeat(500);
    caller.dialplan.exten = "9".repeat(500);
    // An oversized attribute does not displace the ones after it.
    caller.channelvars.insert("QC_A".into(), "a".repeat(4_000));
    for number in 10..50 {
        caller.channelvars.insert(format!("QC_B{number}"), "b".repeat(110));
    }
    let args = ["call".to_owned(), "support".to_owned()];
    let arrival = Arrival::new(&shared(), &args, &caller).expect("a queue");
    assert!(arrival.attributes.len() > 20);
    let mut call = Call::inbound(shared(), CALLER, &caller, arrival);
    let enqueue = call.take_actions().into_iter().find_map(|action| match action {
        CallAction::Submit(Command::Enqueue(enqueue)) => Some(enqueue),
        _ => None,
    });
    let attributes = enqueue.expect("the call is enqueued").attributes;
    assert!(acd::text::Attributes::new(&attributes).is_ok(), "{} bytes", attributes.len());
}

#[test]
fn called_number_is_set_only_if_trunk_reports_it() {
    let args = ["call".to_owned(), "support".to_owned()];
    for (extension, called) in [("600", "600"), ("s", "")] {
        let mut caller = caller();
        caller.dialplan.exten = extension.into();
        let arrival = Arrival::new(&shared(), &args, &caller).expect("a queue");
        assert_eq!(arrival.dialled, called);
    }
}

#[test]
fn time_limit_is_minutes_when_waiting_and_hours_when_talking() {
    const MINUTES: u64 = 600;
    const HOURS: u64 = 43_200;
    let limits = |scenario: &mut Scenario| -> Vec<u64> {
        let actions = scenario.call.take_actions().into_iter();
        let requests = actions.filter_map(|action| match action {
            CallAction::SendRequest(request, _) => Some(request),
            _ => None,
        });
        // The connector may exit at any time, so the limit must be extended before bridging.
        let before = requests.take_while(|request| !request.describe().ends_with("/addChannel"));
        before.filter_map(|request| limit(&request)).collect()
    };
    let mut scenario = Scenario::waiting();
    scenario.call.renew_time_limit(true);
    assert_eq!(limits(&mut scenario), [MINUTES]);
    // The cluster does not respond. An announcement does not renew the limit.
    scenario.call.renew_time_limit(false);
    scenario.call.on_timer(CallTimer::Announce(1));
    scenario.call.announce(Some(QueueEstimate { ahead: 0, wait: None }));
    scenario.call.on_playback_finished("qc-say-pbx1-1.0-2");
    assert_eq!(scenario.call.pbx.audio(CALLER), pbx_state::ChannelAudio::Music);
    assert!(limits(&mut scenario).is_empty());
    scenario.ring(7, "anna", true);
    scenario.call.on_channel_started("qc-7");
    scenario.call.on_channel_state("qc-7", true);
    assert!(limits(&mut scenario).is_empty());
    scenario.accept(7);
    assert_eq!(limits(&mut scenario), [HOURS]);
    scenario.call.renew_time_limit(false);
    assert_eq!(limits(&mut scenario), [HOURS]);
    scenario.apply_event(Happened::Held(nothing()));
    assert_eq!(limits(&mut scenario), [MINUTES]);
    scenario.apply_event(Happened::Retrieved(nothing()));
    assert_eq!(limits(&mut scenario), [HOURS]);
    // The dial plan may connect the customer to another party.
    let mut scenario = Scenario::waiting();
    scenario.call.transfer_external("+380441234567");
    assert_eq!(limits(&mut scenario), [HOURS]);
}

#[test]
fn late_enqueue_failure_does_not_end_conversation() {
    let mut scenario = Scenario::talking();
    scenario.on_enqueued(Err(unavailable()));
    assert!(scenario.take_actions().is_empty());
}

#[test]
fn hang_up_that_overtakes_enqueue_is_resent() {
    let arrival = Arrival { queue: "support".into(), ..Arrival::default() };
    let mut scenario = Scenario { call: Call::inbound(shared(), CALLER, &caller(), arrival) };
    scenario.call.left(CALLER);
    scenario.take_actions();
    let gone = stored::contact_command::HangUp { contact: CALLER.into() };
    scenario.call.on_command_result(Command::HangUp(gone.clone()), Err(refused()));
    assert!(scenario.take_actions().is_empty());
    scenario.on_enqueued(Ok(in_queue()));
    assert_eq!(scenario.take_actions(), ["tell hang-up"]);
    // The customer is gone when the offer arrives, so no phone rings.
    scenario.ring(7, "anna", true);
    assert!(scenario.take_actions().is_empty());
    scenario.call.on_command_result(Command::HangUp(gone), Ok(committed()));
    assert_eq!(scenario.take_actions(), ["dropcall"]);
}

#[test]
fn announcements_start_even_if_music_is_already_playing() {
    let arrival = Arrival { queue: "support".into(), ..Arrival::default() };
    let mut scenario = Scenario { call: Call::inbound(shared(), CALLER, &caller(), arrival) };
    scenario.call.on_timer(CallTimer::EnqueuePending);
    scenario.take_actions();
    scenario.on_enqueued(Ok(in_queue()));
    assert_eq!(scenario.take_actions(), ["wake announce"]);
    // The customer is transferred from hold to another queue. The last announcement fell due during
    // the conversation.
    let mut scenario = Scenario::talking();
    scenario.call.on_timer(CallTimer::Announce(1));
    scenario.apply_event(Happened::Held(nothing()));
    scenario.take_actions();
    scenario.apply_event(Happened::Transferred(Transferred::default()));
    assert_eq!(scenario.take_actions().last().map(String::as_str), Some("wake announce"));
}

#[test]
fn enqueue_timeout_returns_caller_to_dial_plan() {
    let shared = shared();
    let arrival = Arrival { queue: "support".into(), ..Arrival::default() };
    let mut scenario = Scenario { call: Call::inbound(shared, CALLER, &caller(), arrival) };
    scenario.take_actions();
    scenario.call.on_timer(CallTimer::EnqueuePending);
    assert_eq!(scenario.take_actions(), ["POST answer", "POST moh"]);
    scenario.on_enqueued(Err(unavailable()));
    let wants = scenario.take_actions();
    assert_eq!(wants, ["DELETE moh", "POST variable", "POST continue", "tell hang-up"]);
}

#[test]
fn ended_offer_returns_customer_to_music() {
    let mut scenario = Scenario::talking();
    scenario.apply_event(Happened::Held(nothing()));
    assert_eq!(scenario.take_actions(), ["POST removeChannel", "POST moh"]);
    scenario.apply_event(Happened::Retrieved(nothing()));
    assert_eq!(scenario.take_actions()[0], "DELETE moh");
    scenario.apply_event(Happened::OfferEnded(OfferEnded { token: 7, ..OfferEnded::default() }));
    let wants = scenario.take_actions();
    assert_eq!(wants[1..], ["DELETE qc-7", "POST moh", "wake announce"]);
}
