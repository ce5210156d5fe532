//! Building blocks for a separate listener that serves anonymous clients, such as the chat widget's.

use std::net::IpAddr;
use std::sync::Arc;

use hyper::http::Extensions;

pub use crate::browser::assets::Asset;
pub use crate::browser::origin::normalise_origin;
pub use crate::browser::source_text::strip_script_comments;
pub use crate::browser::static_files::{development_dir, encode as asset_response};
pub use crate::protocol::limits::{BODY_TIMEOUT, TokenBucket};
pub use crate::protocol::permits::{LimitReached, Permit, Permits};
use crate::routing::{RemotePeer, connection_limit_key};
pub use crate::server::{Listener, validate_listener};

/// Returns the key for a request's per-client limits: its IPv4 address or IPv6 /64 prefix, behind
/// any trusted proxies. `None` if the request did not come from a [`Listener`].
pub fn client_key(extensions: &Extensions) -> Option<IpAddr> {
    extensions.get::<Arc<RemotePeer>>().map(|peer| connection_limit_key(peer.address))
}
