//! Asterisk's REST interface (ARI): requests, answers and events over websockets.
//!
//! Asterisk has a thread for each websocket, and carries out its requests one after the other, in
//! the order sent (`websocket_established_cb` in `res/ari/ari_websockets.c`). So a call sends
//! related requests at once, and waits for an answer only where it matters.
//!
//! A request that waits for a channel delays those behind it, and a channel does nothing else while
//! it plays a sound or a tone. So the connector stops the sound first, as a tone never ends by
//! itself, and spreads unrelated calls over several websockets.

pub mod cause;
mod event;
mod lanes;
mod link;
mod request;
mod sockets;
mod version;

pub use event::{
    Bridge, Caller, Channel, Endpoint, Event, LISTENER, Transfer, is_customers, is_listeners,
    phone_of,
};
pub use link::{Heard, Link, Login};
pub use request::{Request, addresses, bridges, channels, lamps, phone, phones, system};
pub use version::{has_transfer_fix, is_unsupported};
