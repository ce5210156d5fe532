//! Call flows in virtual time, and fuzzing with mutated messages.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use tokio::sync::mpsc::Receiver;

use super::requests::LEGS_PER_OWNER_MAX;
use super::*;
use crate::sdp::tests::{CLIENT, SDP};
use crate::sip::StartLine;
use crate::{DEFAULT_LISTEN, Invite, PageEvent};

const ASTERISK: SocketAddr = SocketAddr::new(DEFAULT_LISTEN.ip(), 5060);
const SESSION: &str = "session";

/// A user agent with one page. Each input returns a summary of the messages that it caused.
struct Harness {
    agent: UserAgent,
    now: Instant,
    page: PageId,
    events: Receiver<PageEvent>,
    last_sent: Option<Message>,
}

fn request(method: &str, leg: &str, sequence: u32, tag: &str, body: &str) -> String {
    format!(
        "{method} sip:anna@127.0.0.1:5070 SIP/2.0\r\nVia: SIP/2.0/UDP {ASTERISK};branch=z9hG4bK1\r\n\
         From: <sip:100@pbx>;tag=pbx\r\nTo: <sip:anna@127.0.0.1>{tag}\r\nCall-ID: {leg}\r\n\
         CSeq: {sequence} {method}\r\nContact: <sip:asterisk@{ASTERISK}>\r\nX-QC-Contact: c-1\r\n\
         X-QC-Token: 12\r\nCall-Info: <sip:pbx>;answer-after=0\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    )
}

fn invite(leg: &str) -> String {
    request("INVITE", leg, 1, "", SDP)
}

fn action(name: &str, leg: &str) -> PageAction {
    let leg = leg.to_owned();
    match name {
        "answer" => PageAction::Answer { leg, sdp: SDP.to_owned() },
        "connected" => PageAction::Connected { leg },
        "reject" => PageAction::Reject { leg },
        _ => PageAction::HangUp { leg },
    }
}

impl Harness {
    fn new() -> Self {
        let mut agent = UserAgent::new(DEFAULT_LISTEN, None, |user| Some(user.to_owned()));
        let (page, events) = agent.pages.register("anna", SESSION);
        Self { agent, now: Instant::now(), page, events, last_sent: None }
    }

    /// Starts with the established leg `a`.
    fn in_call() -> Self {
        let mut harness = Self::new();
        harness.connect("a", &invite("a"));
        harness.in_dialog("ACK", "a", 1, "");
        harness.events.try_recv().expect("an invite");
        harness
    }

    fn connect(&mut self, leg: &str, invite: &str) {
        let sent = [self.receive(invite), self.act("answer", leg), self.act("connected", leg)];
        assert_eq!(sent, ["180", "183", "200"]);
    }

    fn sent(&mut self) -> String {
        let mut summary = Vec::new();
        for (text, _) in self.agent.take_datagrams() {
            let message = Message::parse(text.as_bytes()).expect("well-formed output");
            summary.push(match message.start {
                StartLine::Request { .. } => message.method.clone(),
                StartLine::Response { code } => code.to_string(),
            });
            self.last_sent = Some(message);
        }
        summary.join(" ")
    }

    fn last(&self) -> &Message {
        self.last_sent.as_ref().expect("a sent message")
    }

    fn receive(&mut self, datagram: impl AsRef<[u8]>) -> String {
        self.agent.on_datagram(datagram.as_ref(), ASTERISK, self.now);
        self.sent()
    }

    fn tag(&self, leg: &str) -> String {
        format!(";tag={}", self.agent.legs.get(leg).map_or("unknown", |leg| &leg.tag))
    }

    fn in_dialog(&mut self, method: &str, leg: &str, sequence: u32, body: &str) -> String {
        self.receive(request(method, leg, sequence, &self.tag(leg), body))
    }

    fn respond(&mut self, status: Status) {
        self.receive(self.last().response(status, "pbx", ASTERISK, ""));
    }

    fn act(&mut self, name: &str, leg: &str) -> String {
        self.agent.on_action(SESSION, CLIENT, &action(name, leg), self.now).expect(name);
        self.sent()
    }

    fn wait(&mut self, seconds: u64) -> String {
        for _ in 0..2 * seconds {
            self.now += Duration::from_millis(500);
            self.agent.on_tick(self.now);
        }
        self.sent()
    }

    fn assert_ended(&mut self) {
        let last = std::iter::from_fn(|| self.events.try_recv().ok()).last();
        assert_eq!((last, self.agent.leg_count()), (Some(PageEvent::Ended("a".to_owned())), 0));
    }
}

#[test]
fn call_is_answered_only_when_page_is_connected() {
    let mut sip = Harness::new();
    assert_eq!(sip.receive(invite("a")), "180");
    let (leg, sdp, contact) = ("a".to_owned(), SDP.to_owned(), Some("c-1".to_owned()));
    let expected = Invite { leg, sdp, contact, token: Some(12), auto_answer: true };
    assert_eq!(sip.events.try_recv(), Ok(PageEvent::Invite(expected)));
    let early = sip.agent.on_action(SESSION, CLIENT, &action("connected", "a"), sip.now);
    assert_eq!(early, Err(ActionError::NoAnswer));
    assert_eq!([sip.act("answer", "a"), sip.wait(60)], ["183", ""]);
    assert_eq!(sip.act("connected", "a"), "200");
    assert_eq!(sip.last().body, SDP);
    assert_eq!(["answer", "connected", "reject"].map(|name| sip.act(name, "a")), ["", "", ""]);
    assert_eq!(sip.receive(request("BYE", "a", 2, ";tag=other", "")), "481");
    assert_eq!(sip.in_dialog("BYE", "a", 3, ""), "200");
    sip.assert_ended();
}

#[test]
fn duplicate_requests_get_same_response() {
    let mut sip = Harness::new();
    assert_eq!([sip.receive(invite("a")), sip.receive(invite("a"))], ["180", "180"]);
    assert_eq!(sip.events.len(), 1);
    let cancel = request("CANCEL", "a", 1, "", "");
    assert_eq!([sip.receive(&cancel), sip.receive(&cancel)], ["487 200", "200"]);
    assert_eq!(sip.receive(invite("a")), "487");
    sip.assert_ended();
}

#[test]
fn late_cancel_keeps_established_leg() {
    let mut sip = Harness::in_call();
    assert_eq!(sip.receive(request("CANCEL", "a", 1, "", "")), "200");
    assert_eq!(sip.agent.leg_count(), 1);
}

#[test]
fn bye_waits_for_ack_and_both_are_retransmitted() {
    let mut sip = Harness::new();
    sip.connect("a", &invite("a"));
    assert_eq!([sip.act("hang-up", "a"), sip.wait(4)], ["", "200 200 200"]);
    assert_eq!([sip.in_dialog("ACK", "a", 1, ""), sip.wait(2)], ["BYE", "BYE BYE"]);
    assert_eq!((sip.last().user(), sip.last().dialog_tag()), (Some("asterisk"), Some("pbx")));
    sip.respond(Status::OK);
    assert_eq!(sip.wait(60), "");
    sip.assert_ended();
}

#[test]
fn reinvite_is_accepted_unless_session_changes() {
    let mut sip = Harness::in_call();
    assert_eq!(sip.in_dialog("INVITE", "a", 2, &SDP.replace("- 1 2", "- 1 3")), "200");
    assert_eq!(sip.last().body, SDP);
    assert_eq!(sip.in_dialog("INVITE", "a", 3, &SDP.replace("abcd", "restart")), "488");
    assert_eq!(sip.in_dialog("UPDATE", "a", 4, ""), "200");
    assert_eq!(sip.in_dialog("REFER", "a", 5, ""), "405");
    assert_eq!(sip.in_dialog("INVITE", "before-restart", 2, SDP), "488");
    assert!(sip.events.is_empty());
}

#[test]
fn keep_alive_ends_leg_that_asterisk_lost() {
    let mut sip = Harness::in_call();
    for status in [Status::OK, Status::NOT_FOUND, Status::NO_DIALOG] {
        assert_eq!(sip.wait(30), "UPDATE");
        sip.respond(status);
    }
    sip.assert_ended();
}

#[test]
fn unavailable_pages_and_limits_reject_calls() {
    let mut sip = Harness::new();
    assert_eq!(sip.receive(request("INVITE", "no-offer", 1, "", "")), "488");
    assert_eq!(sip.receive(invite("prack").replace("X-QC-Token: 12", "Require: 100rel")), "420");
    for leg in 0..LEGS_PER_OWNER_MAX {
        assert_eq!(sip.receive(invite(&leg.to_string())), "180");
    }
    assert_eq!(sip.receive(invite("surplus")), "486");
    assert_eq!([sip.act("reject", "0"), sip.act("hang-up", "1")], ["480", "603"]);
    sip.wait(ANSWER_TIMEOUT.as_secs());
    assert_eq!(sip.agent.leg_count(), 0);
}

#[test]
fn closed_page_loses_only_ringing_legs() {
    let mut sip = Harness::in_call();
    sip.receive(invite("b"));
    sip.agent.on_page_closed("anna", sip.page, sip.now);
    assert_eq!([sip.wait(4), sip.wait(1)], ["", "480"]);
    assert_eq!(sip.agent.find_legs(|_| true), ["a"]);
}

#[test]
fn only_latest_page_is_rung_and_may_answer() {
    let mut sip = Harness::new();
    let (page, mut events) = sip.agent.pages.register("anna", "second");
    sip.receive(invite("a"));
    assert_eq!((sip.events.try_recv(), sip.events.len()), (Ok(PageEvent::Replaced), 0));
    assert!(matches!(events.try_recv(), Ok(PageEvent::Invite(_))));
    let foreign = sip.agent.on_action(SESSION, CLIENT, &action("answer", "a"), sip.now);
    assert_eq!(foreign, Err(ActionError::UnknownLeg));
    sip.agent.on_page_closed("anna", page, sip.now);
    assert_eq!([sip.receive(invite("b")), sip.wait(2)], ["180", "480"]);
}

#[test]
fn call_waits_for_reloading_page() {
    let mut sip = Harness::new();
    sip.agent.on_page_closed("anna", sip.page, sip.now);
    assert_eq!([sip.receive(invite("a")), sip.wait(1)], ["180", ""]);
    let (_, mut events) = sip.agent.on_page_opened("anna", SESSION, sip.now);
    assert!(matches!(events.try_recv(), Ok(PageEvent::Invite(_))));
    assert_eq!([sip.wait(5), sip.act("answer", "a")], ["", "183"]);
}

#[test]
fn ended_session_keeps_only_conversations() {
    let mut sip = Harness::in_call();
    sip.connect("monitor", &invite("monitor").replace("X-QC-Token: 12\r\n", ""));
    sip.in_dialog("ACK", "monitor", 1, "");
    sip.receive(invite("ringing"));
    sip.agent.on_session_ended(SESSION, sip.now);
    assert!(["BYE 480", "480 BYE"].contains(&sip.sent().as_str()));
    assert_eq!(sip.agent.find_legs(|_| true), ["a"]);
}

#[test]
fn only_asterisk_may_call() {
    let (mut sip, remote) = (Harness::new(), SocketAddr::new(CLIENT, 5060));
    let options = request("OPTIONS", "probe", 1, "", "");
    for datagram in [&invite("a"), &options] {
        sip.agent.on_datagram(datagram.as_bytes(), remote, sip.now);
    }
    assert_eq!(sip.sent(), "");
    sip.agent.asterisk = Some(remote.ip());
    assert_eq!([sip.receive(invite("a")), sip.receive(options)], ["", "200"]);
    sip.agent.on_datagram(invite("a").as_bytes(), remote, sip.now);
    assert_eq!(sip.sent(), "180");
}

/// A position, the number of bytes to delete there, and the bytes to insert.
type Mutation = (Index, usize, Vec<u8>);

fn mutations() -> impl Strategy<Value = Vec<Mutation>> {
    let syntax = ["\r\n", "\r\n\r\n", "\n", " ", "\t", ":", ";tag=", "<", ">", "é", "99999999999"];
    let syntax = select(syntax.map(|text| text.as_bytes().to_vec()).to_vec());
    vec((any::<Index>(), 0..12usize, prop_oneof![syntax, vec(any::<u8>(), 0..4)]), 0..3)
}

fn mutate(text: &str, mutations: Vec<Mutation>) -> Vec<u8> {
    let mut bytes = text.as_bytes().to_vec();
    for (position, deleted, inserted) in mutations {
        let start = position.index(bytes.len());
        bytes.splice(start..bytes.len().min(start + deleted), inserted);
    }
    bytes
}

const STEPS: [&str; 12] = [
    "call",
    "INVITE",
    "ACK",
    "CANCEL",
    "BYE",
    "UPDATE",
    "respond",
    "answer",
    "connected",
    "reject",
    "hang-up",
    "wait",
];

proptest! {
    #![proptest_config(crate::seeded())]

    /// Whatever arrives, the output is well-formed, no call is originated, and all state expires.
    #[test]
    fn mutated_traffic_is_handled_safely(
        steps in vec((select(&STEPS[..]), select(&["a", "b"][..]), 1..4u32, mutations()), 0..80),
    ) {
        let mut sip = Harness::in_call();
        for (step, leg, sequence, mutations) in steps {
            let sent = match step {
                "wait" => sip.wait(u64::from(sequence.pow(3))),
                "call" => sip.receive(mutate(&request("INVITE", leg, sequence, "", SDP), mutations)),
                "respond" => {
                    let response = sip.last().response(Status::NO_DIALOG, "pbx", ASTERISK, "");
                    sip.receive(mutate(&response, mutations))
                }
                "answer" | "connected" | "reject" | "hang-up" => {
                    let mut action = action(step, leg);
                    if let PageAction::Answer { sdp, .. } = &mut action {
                        *sdp = String::from_utf8_lossy(&mutate(SDP, mutations)).into_owned();
                    }
                    let result = sip.agent.on_action(SESSION, CLIENT, &action, sip.now);
                    let sent = sip.sent();
                    prop_assert!(result.is_ok() || sent.is_empty());
                    sent
                }
                method => {
                    let request = request(method, leg, sequence, &sip.tag(leg), SDP);
                    sip.receive(mutate(&request, mutations))
                }
            };
            let is_allowed = |it: &str| matches!(it, "BYE" | "UPDATE") || it.parse::<u16>().is_ok();
            prop_assert!(sent.split_whitespace().all(is_allowed), "{sent}");
        }
        sip.wait(RING_TIMEOUT.as_secs() + 100);
        prop_assert_eq!((sip.agent.leg_count(), sip.wait(60)), (0, String::new()));
    }
}
