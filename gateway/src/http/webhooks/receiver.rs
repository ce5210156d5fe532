//! The receiver of a webhook: one POST an event, signed.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use data_encoding::HEXLOWER;
use hyper::StatusCode;
use hyper::body::Bytes;
use hyper::header::{CONTENT_TYPE, HeaderValue};
use proto::stored::v1 as stored;
use ring::digest::{SHA256, digest};

use crate::outbound::{Outbound, Post, Secret};

/// The time for a receiver to take an event. Standard Webhooks suggests 15 to 30 s.
const TAKES_WITHIN: Duration = Duration::from_secs(15);

/// The reason why a receiver did not take an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Refusal {
    /// It wants nothing any more.
    Gone,
    /// In words.
    Failed(String),
}

pub(super) struct Receiver {
    outbound: Arc<Outbound>,
    url: String,
    secret: Secret,
    /// Addresses in private networks that may be called.
    private: Vec<IpAddr>,
}

impl Receiver {
    /// # Errors
    ///
    /// Nobody could be called by this configuration.
    pub fn new(webhook: &stored::Webhook, outbound: Arc<Outbound>) -> Result<Self, String> {
        let stored::WebhookConfig { url, addresses, .. } =
            webhook.config.as_ref().ok_or("it has no configuration")?;
        let private = addresses.iter().filter_map(|address| address.parse().ok());
        Ok(Self {
            outbound,
            url: url.clone(),
            secret: Secret::new(&webhook.secret).ok_or("its secret cannot be used")?,
            private: private.collect(),
        })
    }

    /// Gives the receiver an event. A repeat does no harm: it has the same id.
    pub async fn take(&self, id: &str, body: Bytes) -> Result<(), Refusal> {
        let mut headers = self.secret.sign(id, SystemTime::now(), &body);
        headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/cloudevents+json"));
        let answer = self.outbound.post(Post {
            url: &self.url,
            private: &self.private,
            headers: &headers,
            body: &body,
            within: TAKES_WITHIN,
            answer_bytes_max: None,
        });
        match answer.await.map_err(|error| Refusal::Failed(error.to_string()))?.status {
            status if status.is_success() => Ok(()),
            StatusCode::GONE => Err(Refusal::Gone),
            status => Err(Refusal::Failed(format!("the receiver answers {status}"))),
        }
    }
}

/// The header `webhook-id` of an event. It has no full stop, which separates it from the time in what is signed.
pub(super) fn message_id(event: &str) -> String {
    format!("msg_{}", HEXLOWER.encode(&digest(&SHA256, event.as_bytes()).as_ref()[..16]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_has_one_id_that_cannot_be_taken_for_more() {
        let id = message_id("1-42-contact.queued-c.1-0");
        assert_eq!(id, message_id("1-42-contact.queued-c.1-0"));
        assert!(id.len() == 36 && !id.contains('.'), "{id}");
    }
}
