//! Limits of webhooks.

use crate::time::Millis;

/// The maximum number of webhooks, with room for test endpoints. Each webhook takes up to 10 KB of
/// state, and 4 MiB of in-flight events in a gateway.
pub const WEBHOOKS_MAX: usize = 16;
/// The maximum length of a webhook's list of rejected events, which every progress report repeats.
/// Gateways merge further entries into periods.
pub const WEBHOOK_REJECTIONS_MAX: usize = 50;
/// The duration of the lease that entitles one gateway to deliver a webhook's events. It outlasts a
/// leader election, yet is short enough that the webhook's receiver hardly notices the loss of the
/// gateway's site.
#[doc(alias = "WEBHOOK_LEASE")]
pub const WEBHOOK_RESERVED_FOR: Millis = Millis::seconds(20);
