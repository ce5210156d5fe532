//! Protobuf conversion of webhooks.

use alloc::string::String;

use crate::codec::stored::{Stored, stored_messages};
use crate::rejection::Rejection;
use crate::snapshot::decode_unbounded_time;
use crate::webhook::{
    MissedEvents, RejectedEvents, Webhook, WebhookConfig, WebhookProgress, WebhookSecret,
};

stored_messages! {
    Webhook {
        config => WebhookConfig::normalise, secret, revision, progress, sender;
        reserved as reserved_ms => decode_unbounded_time,
    }
    WebhookConfig { id, url, events, queues, addresses }
    WebhookProgress {
        epoch, index, waiting, failure, gone, tested, test_failure, missed, rejected; upto as upto_ms
    }
    RejectedEvents { epoch, index, id, is_replaying; from as from_ms, to as to_ms }
    MissedEvents { ; from as from_ms, to as to_ms, told as told_ms }
}

impl Stored<String> for WebhookSecret {
    fn to_stored(&self) -> String {
        self.reveal().into()
    }

    fn from_stored(stored: String, _: &'static str) -> Result<Self, Rejection> {
        Self::new(&stored)
    }
}
