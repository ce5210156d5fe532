//! Sends events to a webhook's receiver, one signed POST each.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use data_encoding::HEXLOWER;
use hyper::StatusCode;
use hyper::body::Bytes;
use hyper::header::{CONTENT_TYPE, HeaderValue};
use proto::stored::v1 as stored;
use ring::digest::{SHA256, digest};
use upstream::outbound::{OutboundClient, Post, Secret};
use upstream::service_health::{FailureKind, ServiceHandle};

use crate::metrics::count_webhook_delivery;

/// Timeout for a webhook receiver to respond to an event. The Standard Webhooks specification
/// suggests 15 to 30 s.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(15);

/// The reason why a webhook receiver did not accept an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum DeliveryError {
    /// The receiver responded with 410 Gone and wants no more events.
    Gone,
    /// The delivery failed for any reason other than HTTP 410 Gone. Holds a description of the
    /// failure.
    Failed(String),
}

pub(super) struct WebhookReceiver {
    outbound: Arc<OutboundClient>,
    url: String,
    secret: Secret,
    /// The private IP addresses to which this webhook may connect.
    private_allowlist: Vec<IpAddr>,
    pub health: ServiceHandle,
}

impl WebhookReceiver {
    /// Creates the client that posts signed events to a webhook's URL.
    ///
    /// # Errors
    ///
    /// Fails if the webhook has no configuration or an invalid secret.
    pub fn new(
        webhook: &stored::Webhook,
        outbound: Arc<OutboundClient>,
        health: ServiceHandle,
    ) -> Result<Self, String> {
        let stored::WebhookConfig { url, addresses, .. } =
            webhook.config.as_ref().ok_or("the webhook has no configuration")?;
        let private = addresses.iter().filter_map(|address| address.parse().ok());
        Ok(Self {
            outbound,
            url: url.clone(),
            secret: Secret::new(&webhook.secret).ok_or("the webhook's secret is invalid")?,
            private_allowlist: private.collect(),
            health,
        })
    }

    /// Posts an event to the webhook receiver. Retries carry the same `id`, so that the receiver
    /// can deduplicate them.
    pub async fn deliver(&self, id: &str, body: Bytes) -> Result<(), DeliveryError> {
        let mut headers = self.secret.sign(id, SystemTime::now(), &body);
        headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/cloudevents+json"));
        let answer = self.outbound.post(Post {
            url: &self.url,
            private_allowlist: &self.private_allowlist,
            headers: &headers,
            body: &body,
            timeout: RESPONSE_TIMEOUT,
            response_bytes_max: None,
        });
        let answer = answer.await;
        count_webhook_delivery(answer.as_ref().is_ok_and(|answer| answer.status.is_success()));
        let (kind, why) = match answer.map(|answer| answer.status) {
            Ok(status) if status.is_success() => {
                self.health.report_success();
                return Ok(());
            }
            Ok(StatusCode::GONE) => return Err(DeliveryError::Gone),
            Ok(status) => (
                FailureKind::from_http_status(status.as_u16()),
                format!("the receiver responded with status {status}"),
            ),
            Err(error) => (error.failure_kind(), error.to_string()),
        };
        self.health.report_failure(kind, &why);
        Err(DeliveryError::Failed(why))
    }
}

/// Derives the `webhook-id` header from the CloudEvent id `event`. The result never contains a full
/// stop, because Standard Webhooks signatures use that character as a field separator.
pub(super) fn message_id(event: &str) -> String {
    format!("msg_{}", HEXLOWER.encode(&digest(&SHA256, event.as_bytes()).as_ref()[..16]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn message_id_is_stable_and_has_no_full_stop() {
        let id = message_id("1-42-contact.queued-c.1-0");
        assert_eq!(id, message_id("1-42-contact.queued-c.1-0"));
        assert!(id.len() == 36 && !id.contains('.'), "{id}");
    }
}
