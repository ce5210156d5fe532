//! An example of each event type, for the catalogue.

use prost::Message;
use proto::api::v1::watch_response::OfferedContact;
use proto::stored::v1 as stored;

use super::{CloudEvent, Payload};
use crate::views::{format_time, record_view};

const CONTACT: &str = "ticket-4711";
const AGENT: &str = "vera";
const ARRIVED_MS: u64 = 1_797_877_800_120;
const CLOSED_MS: u64 = ARRIVED_MS + 200_120;

/// Returns one event of each type.
pub(super) fn examples() -> impl Iterator<Item = CloudEvent<'static>> {
    payloads().into_iter().map(|payload| {
        let origin = ("//example.quorumcall.internal", String::new());
        let mut event = CloudEvent::new(origin, CONTACT, Some(CLOSED_MS), &payload);
        match event.kind.split('.').next() {
            Some("agent") => event.subject = AGENT,
            Some("webhook") => event.subject = "crm",
            Some("stream") => (event.subject, event.time) = ("stream", None),
            _ => {}
        }
        event.id = format!("1-4242-{}-{}-0", event.kind, event.subject);
        event
    })
}

fn payloads() -> Vec<Payload<'static>> {
    let (agent, queue, site, channel) = (AGENT, "support", "kyiv", stored::Channel::Chat);
    let items = [("customer", "4711"), ("from", "anna@example.com")]
        .map(|(name, value)| stored::Attribute { name: name.to_owned(), value: value.to_owned() });
    let offered = OfferedContact {
        channel: channel.into(),
        arrived_ms: ARRIVED_MS,
        attributes: stored::Attributes { items: items.into() }.encode_to_vec().into(),
        ..OfferedContact::default()
    };
    let record = stored::ContactRecord {
        contact: CONTACT.to_owned(),
        queue: queue.to_owned(),
        channel: channel.into(),
        site: site.to_owned(),
        ingress: "crm".to_owned(),
        agent: Some(agent.to_owned()),
        agent_site: Some(site.to_owned()),
        outcome: stored::Outcome::Handled.into(),
        arrived_ms: ARRIVED_MS,
        entered_queue_ms: ARRIVED_MS,
        answered_ms: Some(ARRIVED_MS + 5_120),
        closed_ms: CLOSED_MS,
        talk_ms: 180_000,
        wrap_up_ms: 15_000,
        disposition: Some("refund".to_owned()),
        resolved: Some(true),
        attributes: offered.attributes.clone(),
        ..stored::ContactRecord::default()
    };
    let review = |score, item: Option<&str>| stored::ReviewNotice {
        review: 42,
        kind: stored::ReviewKind::Sampled.into(),
        agent: agent.to_owned(),
        queue: queue.to_owned(),
        card: "chats".to_owned(),
        score,
        item: item.map(str::to_owned),
        ..stored::ReviewNotice::default()
    };
    let missed = stored::MissedEvents { from_ms: ARRIVED_MS, to_ms: CLOSED_MS, told_ms: None };
    vec![
        Payload::Enqueued { queue, channel: channel.into(), priority: 0, site, put_in_by: "crm" },
        Payload::Queued { queue },
        Payload::Offered { agent, site, queue, screen_pop: Some((&offered).into()) },
        Payload::OfferEnded { agent, how: "declined".to_owned() },
        Payload::Accepted { agent },
        Payload::Connected { agent, waited_ms: 5_120 },
        Payload::Held {},
        Payload::Retrieved {},
        Payload::Transferred { agent, from: queue, to: "billing" },
        Payload::Overflowed { from: queue, to: "general" },
        Payload::PriorityChanged { from: 0, to: 5 },
        Payload::AttributesChanged {},
        Payload::Annotated {},
        Payload::BecameCallback {},
        Payload::WrapUpStarted { agent },
        Payload::DispositionSet { disposition: Some("refund"), resolved: Some(true) },
        Payload::RecordingSet { recording: "kyiv:ticket-4711" },
        Payload::CsatReceived { csat: 80 },
        Payload::NpsReceived { nps: 9 },
        Payload::Closed(Box::new(record_view(&record))),
        Payload::ReviewScored(review(75, None).into()),
        Payload::ReviewDisputed(review(75, Some("solved")).into()),
        Payload::ReviewResolved(review(100, Some("solved")).into()),
        Payload::LoggedIn { site },
        Payload::Ready {},
        Payload::NotReady {},
        Payload::Unreachable {},
        Payload::Offline {},
        Payload::LoggedOut {},
        Payload::Checkpoint {},
        Payload::StreamEventsMissed { to: format_time(CLOSED_MS) },
        Payload::WebhookTest {},
        Payload::WebhookEventsMissed(missed.into()),
    ]
}
