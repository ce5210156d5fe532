//! The live contacts on the list of unserved customers.

use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;

use crate::views::{Time, format_time};

/// A waiting or talking customer whose ingress or site is unreachable.
#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct StrandedContact {
    contact: String,
    queue: String,
    site: String,
    /// The customer's number, address or ID.
    customer: Option<String>,
    arrived_at: Option<Time>,
}

impl StrandedContact {
    /// Returns `None` for a contact that has not lost its connection.
    pub fn of(live: &api::ContactStatus) -> Option<Self> {
        let items = stored::Attributes::decode(&live.attributes[..]).unwrap_or_default().items;
        let value = |name: &str| Some(items.iter().find(|it| it.name == name)?.value.clone());
        let number = if live.channel() == stored::Channel::Outgoing { "to" } else { "from" };
        client::record::is_stranded(live).then(|| Self {
            contact: live.id.clone(),
            queue: live.queue.clone(),
            site: live.site.clone(),
            customer: ["callback", number, "customer"].into_iter().find_map(value),
            arrived_at: format_time(live.arrived_ms),
        })
    }
}
