//! Handlers for new work: channels that enter the ARI application, the numbers and feature codes
//! that agents dial, and events from the cluster.

mod arrivals;
mod cluster_events;
mod dial;
mod feature_codes;
mod pin_entry;

pub(super) use arrivals::contact_id_of;
pub(super) use pin_entry::{LoginEvent, PinEntries};
