//! Checks that API output matches release 5d74c742, which customers' integrations were written
//! against. Fields and event types may only be added.

use std::time::Duration;

use client::ClientError;
use client::watch::WatchEntry;
use client::webhook::EVENT_TYPES;
use http_body_util::BodyExt;
use proto::api::v1 as api;
use proto::api::v1::answer::Refused;
use proto::stored::v1 as stored;
use proto::stored::v1::agent_event::{Event as AgentSummary, LoggedIn, Nothing as Nil};
use proto::stored::v1::contact_event::{
    Accepted, BecameCallback, Connected, DispositionSet, Enqueued, Event as OfContact, Nothing,
    OfferEnded, Offered, Overflowed, PriorityChanged, Transferred,
};
use serde_json::{Value, json};
use tonic::Code;

use crate::api::events::{cloud_events, format_entry};
use crate::protocol::problem::Problem;

const STAMP_MS: u64 = 1_797_877_800_123;
const STAMP: &str = "2026-12-21T18:30:00.123Z";

fn closed() -> stored::ContactRecord {
    let text = |text: &str| Some(text.to_owned());
    stored::ContactRecord {
        contact: "c-1".to_owned(),
        queue: "support".to_owned(),
        channel: stored::Channel::Callback.into(),
        priority: 2,
        site: "kyiv".to_owned(),
        ingress: "pbx".to_owned(),
        agent: text("anna"),
        outcome: stored::Outcome::Handled.into(),
        arrived_ms: STAMP_MS,
        entered_queue_ms: STAMP_MS,
        answered_ms: Some(STAMP_MS),
        closed_ms: STAMP_MS,
        talk_ms: 3,
        hold_ms: 4,
        wrap_up_ms: 5,
        transfers: 6,
        disposition: text("solved"),
        recording: text("kyiv:c-1"),
        notes: text("never in events"),
        ..stored::ContactRecord::default()
    }
}

#[test]
fn events_match_released_format() {
    let text = str::to_owned;
    let enqueued = Enqueued {
        queue: text("support"),
        channel: stored::Channel::Voice.into(),
        priority: 2,
        site: text("kyiv"),
        ingress: text("pbx"),
        ..Enqueued::default()
    };
    let offered = Offered {
        agent: text("anna"),
        site: text("lviv"),
        queue: text("support"),
        ..Offered::default()
    };
    let ended = OfferEnded { token: 7, agent: text("anna"), end: stored::OfferEnd::Rona.into() };
    let connected = Connected { token: 7, agent: text("anna"), waited_ms: 5_120 };
    let (from, to) = (text("support"), text("sales"));
    let moved = Overflowed { from: from.clone(), to: to.clone(), cause: 0 };
    let noted = DispositionSet { disposition: text("solved"), resolved: true };
    let review = |step: stored::ReviewStep, kind| {
        let notice = stored::ReviewNotice {
            review: 7,
            step: step.into(),
            kind: stored::ReviewKind::LowCsat.into(),
            agent: text("anna"),
            queue: text("support"),
            card: text("calls"),
            score: 75,
            critical_failure: false,
            item: None,
        };
        let data = json!({
            "review": 7, "kind": "low-csat", "agent": "anna", "queue": "support", "card": "calls",
            "score": 75, "critical_failure": false,
        });
        (OfContact::Reviewed(notice), kind, data)
    };
    let of_contacts = [
        (
            OfContact::Enqueued(enqueued),
            "enqueued",
            json!({
                "queue": "support", "channel": "voice", "priority": 2, "site": "kyiv", "put_in_by": "pbx",
            }),
        ),
        (OfContact::Queued(text("support")), "queued", json!({ "queue": "support" })),
        (
            OfContact::Offered(offered),
            "offered",
            json!({ "agent": "anna", "site": "lviv", "queue": "support", "screen_pop": null }),
        ),
        (OfContact::OfferEnded(ended), "offer-ended", json!({ "agent": "anna", "how": "rona" })),
        (
            OfContact::Accepted(Accepted { token: 7, agent: text("anna") }),
            "accepted",
            json!({ "agent": "anna" }),
        ),
        (
            OfContact::Connected(connected),
            "connected",
            json!({ "agent": "anna", "waited_ms": 5_120 }),
        ),
        (OfContact::Held(Nothing {}), "held", json!({})),
        (OfContact::Retrieved(Nothing {}), "retrieved", json!({})),
        (OfContact::WrapUpStarted(text("anna")), "wrap-up-started", json!({ "agent": "anna" })),
        (
            OfContact::Transferred(Transferred { agent: text("anna"), from, to }),
            "transferred",
            json!({ "agent": "anna", "from": "support", "to": "sales" }),
        ),
        (OfContact::Overflowed(moved), "overflowed", json!({ "from": "support", "to": "sales" })),
        (OfContact::BecameCallback(BecameCallback::default()), "became-callback", json!({})),
        (
            OfContact::DispositionSet(noted),
            "disposition-set",
            json!({ "disposition": "solved", "resolved": true }),
        ),
        (
            OfContact::SubjectSet(text("solved")),
            "disposition-set",
            json!({ "disposition": "solved" }),
        ),
        (OfContact::ResolvedSet(false), "disposition-set", json!({ "resolved": false })),
        (
            OfContact::RecordingSet(text("kyiv:c-1")),
            "recording-set",
            json!({ "recording": "kyiv:c-1" }),
        ),
        (
            OfContact::PriorityChanged(PriorityChanged { from: 1, to: 5, effective_ms: 0 }),
            "priority-changed",
            json!({ "from": 1, "to": 5 }),
        ),
        (OfContact::AttributesChanged(Nothing {}), "attributes-changed", json!({})),
        (OfContact::Annotated(Nothing {}), "annotated", json!({})),
        review(stored::ReviewStep::Scored, "review-scored"),
        review(stored::ReviewStep::Disputed, "review-disputed"),
        review(stored::ReviewStep::Resolved, "review-resolved"),
        (OfContact::CsatReceived(80), "csat-received", json!({ "csat": 80 })),
        (OfContact::NpsReceived(9), "nps-received", json!({ "nps": 9 })),
        (
            OfContact::Closed(closed()),
            "closed",
            json!({
                "contact": "c-1", "queue": "support", "channel": "callback", "priority": 2, "site": "kyiv",
                "put_in_by": "pbx", "agent": "anna", "outcome": "handled", "arrived_at": STAMP, "answered_at": STAMP,
                "closed_at": STAMP, "talk_ms": 3, "hold_ms": 4, "wrap_up_ms": 5, "transfers": 6,
                "disposition": "solved", "resolved": null, "recording": "kyiv:c-1", "attributes": {},
                "agent_site": null, "entered_queue_at": STAMP, "failed_offers": 0,
            }),
        ),
    ];
    let of_agents = [
        (
            AgentSummary::LoggedIn(LoggedIn { site: text("lviv"), ..LoggedIn::default() }),
            "logged-in",
            json!({ "site": "lviv" }),
        ),
        (AgentSummary::LoggedOut(Nil {}), "logged-out", json!({})),
        (AgentSummary::Unreachable(Nil {}), "unreachable", json!({})),
        (AgentSummary::Offline(Nil {}), "offline", json!({})),
        (AgentSummary::Ready(Nil {}), "ready", json!({})),
        (AgentSummary::NotReady(stored::NotReadyReason::default()), "not-ready", json!({})),
    ];
    let of_contacts = of_contacts.map(|(event, kind, data)| {
        let about = stored::ContactEvent { contact: text("c-1"), event: Some(event) };
        (stored::event::Event::Contact(about), format!("contact.{kind}"), "c-1", data)
    });
    let of_agents = of_agents.map(|(event, kind, data)| {
        let about = stored::AgentEvent { agent: text("anna"), event: Some(event) };
        (stored::event::Event::Agent(about), format!("agent.{kind}"), "anna", data)
    });
    let mut kinds = Vec::new();
    for (event, kind, subject, data) in of_contacts.into_iter().chain(of_agents) {
        let events = vec![stored::Event { event: Some(event) }];
        let happened = WatchEntry { index: 41, stamp_ms: STAMP_MS, events };
        let token = api::Token { epoch: 5, index: 41 };
        let output = format_entry(&cloud_events(&happened, &[], token, "//c"), token);
        let output = output.expect("the event is published to integrations");
        let output = output.strip_prefix("id: 5-41\ndata: ").expect("an ID followed by the event");
        let expected = json!({
            "specversion": "1.0",
            "id": format!("5-41-{kind}-{subject}-0"),
            "source": "//c",
            "type": format!("quorumcall.{kind}"),
            "subject": subject,
            "time": STAMP,
            "datacontenttype": "application/json",
            "data": data,
        });
        assert_eq!(serde_json::from_str::<Value>(output).expect("JSON"), expected);
        kinds.push(kind);
    }
    kinds.sort();
    kinds.dedup();
    let mut expected = EVENT_TYPES.to_vec();
    expected.sort_unstable();
    assert_eq!(kinds, expected);
}

#[tokio::test]
async fn problems_match_released_format() {
    let text = str::to_owned;
    let (message, last) = (text("so"), text("a node is gone"));
    let within = Duration::from_secs(1);
    let refused = |code: &str| ClientError::Refused { code: text(code), message: text("so") };
    let failed = |code| ClientError::Failed { code, message: text("so") };
    for (problem, status, code) in [
        (Problem::bad_request("so"), 400, "bad-request"),
        (Problem::no_idempotency_key(), 400, "idempotency-key-missing"),
        (Problem::not_found("so"), 404, "not-found"),
        (Problem::too_many_requests("so", within), 429, "too-many-requests"),
        (Problem::unavailable(), 503, "unavailable"),
        (Problem::method_not_allowed(text("GET")), 405, "method-not-allowed"),
        (Problem::not_signed_in(), 401, "not-signed-in"),
        (ClientError::KeyNotGood { message: message.clone() }.into(), 401, "key-not-good"),
        (ClientError::NotPermitted { message: message.clone() }.into(), 403, "not-permitted"),
        (ClientError::NotFound { message }.into(), 404, "not-found"),
        (ClientError::Unavailable { within, last: last.clone() }.into(), 503, "unavailable"),
        (ClientError::Unknown { last }.into(), 504, "outcome-unknown"),
        (refused("malformed").into(), 422, "malformed"),
        (refused("out-of-scope").into(), 403, "out-of-scope"),
        (refused("stale-revision").into(), 409, "stale-revision"),
        (failed(Code::InvalidArgument).into(), 400, "bad-request"),
        (failed(Code::Internal).into(), 502, "node-failed"),
        (failed(Code::DeadlineExceeded).into(), 503, "query-timeout"),
    ] {
        let output = body(problem).await;
        let detail = output["detail"].as_str().expect("a text");
        let page = format!("/v1/errors/{code}");
        let expected = json!({ "type": page, "status": status, "code": code, "detail": detail });
        assert_eq!(output, expected);
        assert!(!detail.contains("node is gone"), "{output}");
    }
    // `values` was added in a later release.
    let (code, message) =
        (text("channel-not-taken"), text("queue billing does not take this channel"));
    let values = [(text("queue"), text("billing"))].into();
    let output = body(Refused { index: 7, code, message, values }.into()).await;
    assert_eq!(output["values"], json!({ "queue": "billing" }));
}

async fn body(problem: Problem) -> Value {
    let response = problem.response();
    assert_eq!(response.headers()["content-type"], "application/problem+json");
    let body = response.into_body().collect().await.expect("a body");
    serde_json::from_slice(&body.to_bytes()).expect("JSON")
}
