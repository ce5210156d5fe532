//! Client for the Asterisk REST Interface (ARI): requests, responses and events over websockets.
//!
//! Asterisk serves each websocket on its own thread and executes its requests sequentially
//! (`websocket_established_cb` in `res/ari/ari_websockets.c`). A call therefore pipelines related
//! requests, and waits for a response only where it matters.
//!
//! A request that blocks on a channel delays those behind it, and a channel does nothing else while
//! it plays audio or a tone. The connector therefore stops the audio first, since a tone never ends
//! on its own, and spreads unrelated calls over several websockets.

pub mod cause;
mod event;
mod files;
mod http;
pub mod key_log;
mod lanes;
mod link;
mod request;
mod sockets;
mod stall;
mod version;

#[cfg(test)]
pub use event::Caller;
pub use event::{
    Bridge, Channel, Endpoint, Event, MONITOR_TOKEN, Transfer, is_customer_channel,
    is_monitor_channel, phone_of,
};
pub use files::RecordingFiles;
pub use http::{BoxError, ari_get, ari_send};
pub use link::{AriLink, AriLogin, AriMessage};
pub use request::{
    Request, address_of_record, auto_answer_header, encode_segment, list_bridges, list_channels,
    list_device_states, list_endpoints, phone, system_info, system_status,
};
pub use version::{has_transfer_fix, is_unsupported};
