//! Posts single events to a webhook's receiver, without the data of erased customers.
//!
//! A customer may be erased while an event with their data is waiting. Before such a delayed event
//! is sent, the cluster must confirm that it still has the contact's record. If not, the receiver
//! gets only a missed-events notice, since the contact has ended regardless. The notice takes the
//! event's place in its lane; it is not a delivery failure and raises no alarm.

use std::sync::Arc;

use client::ClientError;
use hyper::body::Bytes;
use proto::api::v1 as api;
use proto::stored::v1 as stored;

use super::lanes::{CustomerData, PendingEvent};
use super::receiver::{DeliveryError, WebhookReceiver, message_id};
use crate::api::events::{CloudEvent, Payload};
use crate::cluster::nodes::Nodes;
use crate::protocol::limits::RequestClass;
use crate::views::now_ms;

/// Maximum age of an event that is sent without an erasure check, in milliseconds.
const FRESH_AGE_MS_MAX: u64 = 1_000;

pub(super) struct EventPoster {
    pub nodes: Arc<Nodes>,
    pub receiver: WebhookReceiver,
    pub webhook: String,
}

impl EventPoster {
    /// Makes one attempt to deliver `event`.
    pub async fn post(&self, event: PendingEvent) -> Result<(), DeliveryError> {
        let PendingEvent { subject, id, stamp_ms, customer_data, body, .. } = event;
        let has_waited = now_ms().abs_diff(stamp_ms) > FRESH_AGE_MS_MAX;
        let (id, body) = match customer_data.filter(|_| has_waited) {
            Some(CustomerData::ScreenPop { seq, redacted }) => {
                (id, if is_live(&self.nodes, &subject, seq).await { body } else { redacted })
            }
            Some(CustomerData::Record { seq }) => {
                match is_recorded(&self.nodes, &subject, seq).await {
                    Ok(true) => (id, body),
                    Ok(false) => self.missed_notice(stamp_ms, stamp_ms),
                    Err(why) => return Err(DeliveryError::Failed(why)),
                }
            }
            None => (id, body),
        };
        self.receiver.deliver(&id, body).await
    }

    /// Returns the message id and the JSON body of a CloudEvent about the webhook itself, such as a
    /// test event or a notice of dropped events.
    pub fn meta_event(&self, id: &str, payload: &Payload<'_>) -> (String, Bytes) {
        let source = self.nodes.source();
        let event =
            CloudEvent::new((source, id.to_owned()), &self.webhook, Some(now_ms()), payload);
        (message_id(id), event.json().into())
    }

    pub fn missed_notice(&self, from_ms: u64, to_ms: u64) -> (String, Bytes) {
        let id = format!("missed-{}-{from_ms}-{to_ms}", self.webhook);
        let missed = stored::MissedEvents { from_ms, to_ms, told_ms: None };
        self.meta_event(&id, &Payload::WebhookEventsMissed(missed.into()))
    }
}

/// Returns whether the cluster still has the record of the closed contact with id `contact` and
/// sequence number `seq`. A record is deleted when its customer is erased or its retention period
/// expires.
async fn is_recorded(nodes: &Nodes, contact: &str, seq: u64) -> Result<bool, String> {
    let client = nodes.client(RequestClass::Reads);
    // A lagging node may not know of an erasure.
    let request = api::GetContactRequest { linearizable: true, contact: contact.to_owned() };
    match client.ask(request).await {
        Ok(found) if found.records.iter().any(|record| record.seq == seq) => Ok(true),
        Ok(found) if found.incomplete => {
            Err("cannot check whether the customer was erased: records are missing".to_owned())
        }
        Ok(_) | Err(ClientError::NotFound { .. }) => Ok(false),
        Err(error) => Err(format!("cannot check whether the customer was erased: {error}")),
    }
}

/// Returns whether the cluster confirms that the contact with sequence number `seq` is still live.
async fn is_live(nodes: &Nodes, contact: &str, seq: u64) -> bool {
    let request = api::GetContactRequest { linearizable: true, contact: contact.to_owned() };
    // After an error, the offer is delivered without its screen pop instead of being delayed.
    let found = nodes.client(RequestClass::Reads).ask(request).await;
    found.is_ok_and(|found| found.live.is_some_and(|live| live.seq == seq))
}
