//! Webhooks: delivery of events to external receivers over HTTP.
//!
//! Gateways deliver the events. One gateway at a time holds a webhook's lease and reports its
//! cursor; if that gateway fails, another resumes from there. Delivery is at least once, so a
//! receiver that was down gets every event, at worst twice.

use crate::collections::digest::Digest;
pub use crate::config::webhook::{
    MissedEvents, RejectedEvents, WebhookConfig, WebhookProgress, WebhookSecret,
};
use crate::ids::Revision;
use crate::text::Label;
use crate::time::LogTime;

/// A registered webhook: its configuration, signing secret and delivery progress.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Webhook {
    /// The webhook's configuration.
    pub config: WebhookConfig,
    /// The signing secret.
    pub secret: WebhookSecret,
    /// Revision, incremented on each change.
    pub revision: Revision,
    /// Delivery progress, as reported by the gateway.
    pub progress: WebhookProgress,
    /// The gateway that delivers the webhook's events, with a number that distinguishes its
    /// restarts. `None` if no gateway has started delivering.
    pub sender: Option<Label>,
    /// Time at which the delivering gateway's lease on the webhook expires, after which another
    /// gateway may take over delivery.
    pub reserved: LogTime,
}

impl Webhook {
    /// Returns the webhook's contribution to the state hash.
    pub(crate) fn hash(&self, out: &mut Digest) -> u128 {
        // No `..`, so that a new field cannot be left out of the hash.
        let Self { config, secret, revision, progress, sender, reserved } = self;
        let WebhookConfig { id, url, events, queues, addresses } = config;
        out.start(23);
        out.str(id.as_str()).str(url.as_str()).str(secret.reveal());
        out.list(events.iter(), |out, event| {
            out.str(event.as_str());
        });
        out.list(queues.iter(), |out, queue| {
            out.str(queue.as_str());
        });
        out.addresses(addresses);
        let WebhookProgress {
            epoch,
            index,
            upto,
            waiting,
            failure,
            gone,
            tested,
            test_failure,
            missed,
            rejected,
        } = progress;
        out.u64(*epoch).u64(*index).u64(upto.0).u32(*waiting).u8(u8::from(*gone)).u64(tested.0);
        for text in [failure, test_failure, sender] {
            out.option(text.as_ref(), |out, text| {
                out.str(text.as_str());
            });
        }
        out.option(*missed, |out, MissedEvents { from, to, told: delivered }| {
            out.u64(from.0).u64(to.0).option(delivered, |out, delivered| {
                out.u64(delivered.0);
            });
        });
        // Absence adds nothing, so that the hash equals that of feature level 6.
        for RejectedEvents { epoch, index, from, to, id, is_replaying } in rejected {
            out.u64(*epoch).u64(*index).u64(from.0).u64(to.0).u8(u8::from(*is_replaying));
            out.str(id.as_ref().map_or("", Label::as_str));
        }
        out.u64(revision.0).u64(reserved.0).finish()
    }
}
