//! Call scenarios: each feeds in events and checks the resulting requests to Asterisk and the
//! cluster.

mod away;
mod callbacks;
mod causes;
mod colleagues;
mod conference;
mod forgotten;
mod hold;
mod outgoing;
mod outsiders;
mod recording;
mod restart;
mod transfers;

use acd::ids::{Seq, SiteId};
use acd::reply::{Reply, Verdict};
use acd::time::LogTime;
use client::{ClientError, Committed};
use proto::stored::v1::contact_event::{self as event, OfferEnded, Offered, Ring, Transferred};

use super::*;
use crate::ari::{Caller, Channel, Login};
use crate::config::{Phones, Recordings, Waiting};
use crate::numbers::NumberPlan;

const CALLER: &str = "pbx1-1.0";

fn shared() -> Arc<Shared> {
    let login = Login {
        address: "127.0.0.1:8088".into(),
        path: "/ari".into(),
        user: "quorumcall".into(),
        password: String::new(),
        application: "quorumcall".into(),
    };
    let config = Config {
        site: SiteId::new("lviv").expect("a valid ID"),
        asterisk: login,
        has_transfer_fix: false,
        numbers: NumberPlan::default(),
        phones: Phones {
            sites: BTreeMap::new(),
            outside: Some("PJSIP/{number}@trunk".into()),
            caller_id: None,
            ring_for: Duration::from_secs(20),
            ring_customers_for: Duration::from_secs(30),
            tell_when_overheard: false,
        },
        waiting: Waiting {
            music: String::new(),
            announce_every: Some(Duration::from_secs(30)),
            callback_key: Some("1".into()),
            callback_sound: None,
            patience: Duration::from_secs(15),
        },
        recordings: Recordings {
            record_key: "*2".into(),
            pause_key: "*3".into(),
            ..Recordings::default()
        },
        queues: BTreeMap::new(),
        breaks: BTreeMap::new(),
        lookup_secret: None,
    };
    Arc::new(Shared { config, begun: 1_000 })
}

fn caller() -> Channel {
    let caller = Caller { name: "Ann".into(), number: "+380441234567".into() };
    Channel { id: CALLER.into(), state: "Ring".into(), caller, ..Channel::default() }
}

/// A call under test, with helpers for inspecting its pending actions.
struct Story {
    call: Call,
}

impl Story {
    /// Creates a call with a queued caller.
    fn waiting() -> Self {
        let shared = shared();
        let args = ["call".to_owned(), "support".to_owned()];
        let arrival = Arrival::new(&shared, &args, &caller()).expect("a queue");
        let mut story = Self { call: Call::arrives(shared, CALLER, &caller(), arrival) };
        assert_eq!(story.wants()[1..2], ["tell enqueue"]);
        story.enqueued(Ok(in_queue()));
        assert_eq!(story.wants(), ["POST answer", "POST moh", "wake announce"]);
        story
    }

    /// Creates a call in which Anna, a phone-only agent, is talking to the customer.
    fn talking() -> Self {
        let mut story = Self::waiting();
        story.ring(7, "anna", true);
        story.call.started("qc-7");
        story.call.changed("qc-7", true);
        story.accepts(7);
        story.call.answered(Asked::Joined(7), 204);
        story.wants();
        story
    }

    fn enqueued(&mut self, result: Result<Committed, ClientError>) {
        self.call.on_command_result(Command::Enqueue(stored::Enqueue::default()), result);
    }

    fn ring(&mut self, token: u64, agent: &str, answers: bool) {
        let phone = Some(stored::Phone { name: agent.into(), site: "lviv".into() });
        let agent = agent.to_owned();
        self.happens(Happened::Ring(Ring { token, agent, phone, answers }));
    }

    fn accepts(&mut self, token: u64) {
        let accept = work::Accept { contact: CALLER.into(), token };
        self.call.worked(WorkCommand::Accept(accept), Ok(done()));
    }

    fn happens(&mut self, what: Happened) {
        self.call.happened(CALLER, what);
    }

    /// Sends DTMF digits from the agent.
    fn press(&mut self, keys: &str) {
        keys.chars().for_each(|key| self.call.key("qc-7", &key.to_string(), Duration::ZERO));
    }

    /// Returns the new part for which the call requests a recording decision, if any.
    fn part(&mut self) -> Option<Part> {
        self.call.acts().into_iter().find_map(|act| match act {
            Act::Record(part) => Some(part),
            _ => None,
        })
    }

    /// Returns whether the last `POST` adds channels to a bridge, with no audio started afterwards.
    fn connects(&mut self) -> bool {
        let wants = self.wants();
        wants.iter().rfind(|want| want.starts_with("POST")).is_some_and(|w| w == "POST addChannel")
    }

    /// Takes the pending actions in short form: a request's last path segment, or a command's name.
    /// Requests to Asterisk are sorted first, since commands to the cluster are independent of
    /// them.
    fn wants(&mut self) -> Vec<String> {
        let mut acts = self.call.acts();
        acts.sort_by_key(|act| match act {
            Act::Ask(..) => 0,
            Act::Wake(_, Alarm::Announce(_)) => 1,
            _ => 2,
        });
        acts.into_iter()
            .filter_map(|act| {
                Some(match act {
                    // Time limits are tested separately.
                    Act::Ask(request, _) if limit(&request).is_some() => return None,
                    // So is the repeated stopping of music.
                    Act::Wake(_, Alarm::Music) => return None,
                    Act::Ask(request, _) => {
                        let words = request.words();
                        let (method, path) = words.split_once(' ')?;
                        let last = match path.split('/').collect::<Vec<_>>()[..] {
                            ["channels", "create"] => "create",
                            ["recordings", "live", _, what] => what,
                            ["channels" | "bridges" | "playbacks", id] => id,
                            [_, _, what, ..] => what,
                            _ => path,
                        };
                        format!("{method} {last}")
                    }
                    Act::Submit(command) => format!("tell {}", told(&command)),
                    Act::Work(command) => format!("work {}", worked(&command)),
                    // Fire the beep timer immediately.
                    Act::Wake(_, alarm @ Alarm::Beep(_)) => {
                        self.call.on_timer(alarm);
                        assert_eq!(self.wants(), ["POST play"]);
                        "beep".to_owned()
                    }
                    Act::Wake(_, alarm) => {
                        let alarm = format!("{alarm:?}").to_lowercase();
                        format!("wake {}", alarm.split('(').next()?)
                    }
                    Act::Own(_)
                    | Act::RouteContactEvents(_)
                    | Act::Record(_)
                    | Act::Recorded(_) => {
                        return None;
                    }
                    other => format!("{other:?}").to_lowercase(),
                })
            })
            .collect()
    }
}

/// Returns the call's time limit in seconds, if this request sets it.
fn limit(request: &Request) -> Option<u64> {
    let message: serde_json::Value = serde_json::from_str(&request.encode(0)).ok()?;
    let query = &message["query_strings"];
    let is_limit = query[0]["value"] == "TIMEOUT(absolute)";
    query[1]["value"].as_str().filter(|_| is_limit)?.parse().ok()
}

fn told(command: &Command) -> &'static str {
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

fn worked(command: &WorkCommand) -> &'static str {
    match command {
        WorkCommand::Accept(_) => "accept",
        WorkCommand::Decline(_) => "decline",
        WorkCommand::End(_) => "end",
        WorkCommand::Hold(_) => "hold",
        _ => "something else",
    }
}

fn done() -> Committed {
    Committed { index: 9, reply: Reply::Done }
}

fn in_queue() -> Committed {
    Committed { index: 1, reply: Reply::Enqueued { seq: Seq(1), arrived: LogTime(1) } }
}

fn away() -> ClientError {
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
    let mut story = Story::waiting();
    story.ring(7, "anna", true);
    assert_eq!(story.wants(), ["POST create"]);
    story.call.started("qc-7");
    assert_eq!(story.wants(), ["POST dial", "wake silent"]);
    story.call.changed("qc-7", false);
    story.call.changed("qc-7", true);
    assert_eq!(story.wants(), ["work accept"]);
    story.accepts(7);
    let connects = ["DELETE moh", "POST qc-talk-pbx1-1.0-2", "POST addChannel"];
    assert_eq!(story.wants(), connects);
    story.call.answered(Asked::Joined(7), 204);
    assert_eq!(story.wants(), ["tell bridged"]);
    // The event arrives twice when the phone's endpoint is also subscribed to.
    story.call.changed("qc-7", true);
    assert!(story.wants().is_empty());
}

#[test]
fn desktop_agent_phone_rings_after_accept() {
    let mut story = Story::waiting();
    story.happens(Happened::Offered(Offered {
        token: 7,
        agent: "anna".into(),
        ..Offered::default()
    }));
    assert!(story.wants().is_empty());
    story.ring(7, "anna", false);
    story.happens(Happened::Accepted(event::Accepted { token: 7, agent: "anna".into() }));
    assert_eq!(story.wants(), ["POST create"]);
    story.call.started("qc-7");
    story.call.changed("qc-7", true);
    assert_eq!(story.wants()[1..4], ["DELETE moh", "POST qc-talk-pbx1-1.0-2", "POST addChannel"]);
}

#[test]
fn caller_hang_up_cancels_ringing_phone() {
    let mut story = Story::waiting();
    story.ring(7, "anna", true);
    story.call.started("qc-7");
    story.wants();
    story.call.left(CALLER);
    assert_eq!(story.wants(), ["DELETE qc-7", "tell hang-up"]);
    // The cluster is unreachable, so the connector retries until it succeeds.
    let hang_up = || Command::HangUp(stored::contact_command::HangUp { contact: CALLER.into() });
    story.call.on_command_result(hang_up(), Err(away()));
    assert_eq!(story.wants(), ["tell hang-up"]);
    story.call.on_command_result(hang_up(), Ok(done()));
    assert_eq!(story.wants(), ["forget"]);
}

#[test]
fn agent_hang_up_returns_customer_to_dial_plan() {
    let mut story = Story::talking();
    story.call.gone("qc-7", 16);
    assert_eq!(story.wants(), ["work end", "wake parted"]);
    story.happens(Happened::WrapUpStarted("anna".into()));
    let goes_on = ["DELETE qc-talk-pbx1-1.0-2", "DELETE moh", "POST variable", "POST continue"];
    assert_eq!(story.wants(), goes_on);
}

#[test]
fn hang_up_is_reported_if_early_end_was_rejected() {
    let mut story = Story::talking();
    story.call.gone("qc-7", 16);
    story.wants();
    // `End` was rejected because the cluster did not know of the conversation yet.
    story.call.on_timer(Alarm::Parted);
    assert_eq!(story.wants().last().map(String::as_str), Some("tell hang-up"));
}

#[test]
fn customer_is_requeued_if_agent_hangs_up_before_bridge() {
    let mut story = Story::waiting();
    story.ring(7, "anna", true);
    story.call.started("qc-7");
    story.call.changed("qc-7", true);
    story.accepts(7);
    story.wants();
    // Asterisk adds neither channel if one is gone.
    story.call.answered(Asked::Joined(7), 400);
    let wants = story.wants();
    assert_eq!(wants[..3], ["DELETE qc-talk-pbx1-1.0-2", "DELETE qc-7", "POST moh"]);
    assert_eq!(wants[3..], ["wake announce", "tell bridge-failed"]);
}

#[test]
fn customer_is_requeued_when_agent_channel_is_lost() {
    let mut story = Story::talking();
    story.call.gone("qc-7", 44);
    let ends = "DELETE qc-talk-pbx1-1.0-2";
    assert_eq!(story.wants(), [ends, "POST moh", "wake announce", "work something else"]);
    story.happens(Happened::Transferred(Transferred::default()));
    assert!(story.wants().is_empty(), "the caller is already waiting");
    story.ring(8, "borys", true);
    assert_eq!(story.wants(), ["POST create"]);
}

#[test]
fn transferring_phone_is_left_to_hang_up() {
    let mut story = Story::talking();
    story.call.on_phone_transfer("qc-7");
    story.happens(Happened::Transferred(Transferred::default()));
    let wants = story.wants();
    assert_eq!(wants[..2], ["DELETE qc-talk-pbx1-1.0-2", "POST moh"]);
    assert!(wants.contains(&"notifytransferred(\"qc-7\")".to_owned()), "{wants:?}");
    assert!(!wants.contains(&"DELETE qc-7".to_owned()), "{wants:?}");
}

#[test]
fn conversation_survives_cluster_outage() {
    let mut story = Story::talking();
    let bridged = event_of_bridge();
    story.call.on_command_result(Command::Bridged(bridged), Err(away()));
    assert_eq!(story.wants(), ["tell bridged"]);
}

#[test]
fn current_phone_hold_state_is_retried_after_outage() {
    let mut story = Story::talking();
    let hold = || work::Hold { contact: CALLER.into(), token: 7 };
    story.call.on_phone_hold("qc-7", true);
    assert_eq!(story.wants(), ["work hold"]);
    story.call.worked(WorkCommand::Hold(hold()), Err(away()));
    assert_eq!(story.wants(), ["work hold"]);
    story.call.on_phone_hold("qc-7", false);
    story.wants();
    // The hold has ended by now.
    story.call.worked(WorkCommand::Hold(hold()), Err(away()));
    assert!(story.wants().is_empty());
    let retrieve = work::Retrieve { contact: CALLER.into(), token: 7 };
    story.call.worked(WorkCommand::Retrieve(retrieve), Err(away()));
    assert_eq!(story.wants().len(), 1);
}

fn event_of_bridge() -> stored::contact_command::Bridged {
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
    let mut call = Call::arrives(shared(), CALLER, &caller, arrival);
    let enqueue = call.acts().into_iter().find_map(|act| match act {
        Act::Submit(Command::Enqueue(enqueue)) => Some(enqueue),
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
        assert_eq!(arrival.called, called);
    }
}

#[test]
fn time_limit_is_minutes_when_waiting_and_hours_when_talking() {
    const MINUTES: u64 = 600;
    const HOURS: u64 = 43_200;
    let limits = |story: &mut Story| -> Vec<u64> {
        let acts = story.call.acts().into_iter();
        let asks = acts.filter_map(|act| match act {
            Act::Ask(request, _) => Some(request),
            _ => None,
        });
        // The connector may exit at any time, so the limit must be extended before bridging.
        let before = asks.take_while(|request| !request.words().ends_with("/addChannel"));
        before.filter_map(|request| limit(&request)).collect()
    };
    let mut story = Story::waiting();
    story.call.renew_time_limit(true);
    assert_eq!(limits(&mut story), [MINUTES]);
    // The cluster does not respond. An announcement does not renew the limit.
    story.call.renew_time_limit(false);
    story.call.on_timer(Alarm::Announce(1));
    story.call.announce(Some(QueueEstimate { ahead: 0, wait: None }));
    story.call.said("qc-say-pbx1-1.0-2");
    assert_eq!(story.call.there.sound(CALLER), there::ChannelAudio::Music);
    assert!(limits(&mut story).is_empty());
    story.ring(7, "anna", true);
    story.call.started("qc-7");
    story.call.changed("qc-7", true);
    assert!(limits(&mut story).is_empty());
    story.accepts(7);
    assert_eq!(limits(&mut story), [HOURS]);
    story.call.renew_time_limit(false);
    assert_eq!(limits(&mut story), [HOURS]);
    story.happens(Happened::Held(nothing()));
    assert_eq!(limits(&mut story), [MINUTES]);
    story.happens(Happened::Retrieved(nothing()));
    assert_eq!(limits(&mut story), [HOURS]);
    // The dial plan may connect the customer to another party.
    let mut story = Story::waiting();
    story.call.transfer_external("+380441234567");
    assert_eq!(limits(&mut story), [HOURS]);
}

#[test]
fn late_enqueue_failure_does_not_end_conversation() {
    let mut story = Story::talking();
    story.enqueued(Err(away()));
    assert!(story.wants().is_empty());
}

#[test]
fn hang_up_that_overtakes_enqueue_is_resent() {
    let arrival = Arrival { queue: "support".into(), ..Arrival::default() };
    let mut story = Story { call: Call::arrives(shared(), CALLER, &caller(), arrival) };
    story.call.left(CALLER);
    story.wants();
    let gone = stored::contact_command::HangUp { contact: CALLER.into() };
    story.call.on_command_result(Command::HangUp(gone.clone()), Err(refused()));
    assert!(story.wants().is_empty());
    story.enqueued(Ok(in_queue()));
    assert_eq!(story.wants(), ["tell hang-up"]);
    // The customer is gone when the offer arrives, so no phone rings.
    story.ring(7, "anna", true);
    assert!(story.wants().is_empty());
    story.call.on_command_result(Command::HangUp(gone), Ok(done()));
    assert_eq!(story.wants(), ["forget"]);
}

#[test]
fn announcements_start_even_if_music_is_already_playing() {
    let arrival = Arrival { queue: "support".into(), ..Arrival::default() };
    let mut story = Story { call: Call::arrives(shared(), CALLER, &caller(), arrival) };
    story.call.on_timer(Alarm::Arriving);
    story.wants();
    story.enqueued(Ok(in_queue()));
    assert_eq!(story.wants(), ["wake announce"]);
    // The customer is transferred from hold to another queue. The last announcement fell due during
    // the conversation.
    let mut story = Story::talking();
    story.call.on_timer(Alarm::Announce(1));
    story.happens(Happened::Held(nothing()));
    story.wants();
    story.happens(Happened::Transferred(Transferred::default()));
    assert_eq!(story.wants().last().map(String::as_str), Some("wake announce"));
}

#[test]
fn enqueue_timeout_returns_caller_to_dial_plan() {
    let shared = shared();
    let arrival = Arrival { queue: "support".into(), ..Arrival::default() };
    let mut story = Story { call: Call::arrives(shared, CALLER, &caller(), arrival) };
    story.wants();
    story.call.on_timer(Alarm::Arriving);
    assert_eq!(story.wants(), ["POST answer", "POST moh"]);
    story.enqueued(Err(away()));
    let wants = story.wants();
    assert_eq!(wants, ["DELETE moh", "POST variable", "POST continue", "tell hang-up"]);
}

#[test]
fn ended_offer_returns_customer_to_music() {
    let mut story = Story::talking();
    story.happens(Happened::Held(nothing()));
    assert_eq!(story.wants(), ["POST removeChannel", "POST moh"]);
    story.happens(Happened::Retrieved(nothing()));
    assert_eq!(story.wants()[0], "DELETE moh");
    story.happens(Happened::OfferEnded(OfferEnded { token: 7, ..OfferEnded::default() }));
    let wants = story.wants();
    assert_eq!(wants[1..], ["DELETE qc-7", "POST moh", "wake announce"]);
}
