//! Route declarations, and the middleware and extractors that follow from them.

mod access;
pub(crate) mod docs;
mod extract;
mod route;
mod state;

pub(crate) use self::access::{Access, UserRequest};
pub(crate) use self::extract::{Change, Json, Peer, ResourceId, WebApp};
pub use self::route::Route;
pub(crate) use self::route::{Header, Statuses};
pub use self::state::HelpPageFn;
pub(crate) use self::state::{AppState, RemotePeer, connection_limit_key};
