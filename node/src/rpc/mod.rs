//! gRPC over any byte stream and runtime. This replaces tonic's transport, which requires TCP and
//! tokio, so that the same code runs in production and in simulation.

mod caller;
mod channel;
mod counted;
mod http2;
mod idle_timeout;
mod island_router;
mod revocable;
mod routes;
mod server;
mod silence;
pub(crate) mod ssh_preamble;
mod stats;
mod unauthenticated;

pub use caller::{Caller, CallerCredential, Gate, not_started};
pub use channel::{Channel, ClientTls, DialConfig, RpcError};
pub use http2::{Executor, Timer};
pub use island_router::{GatedRoutes, IslandRouter};
pub use routes::Routes;
pub use server::Server;
pub(crate) use silence::{CONNECTOR_DETECTION_MAX, SilenceVerdict};
pub use stats::{CallGuard, ConnectionRejection, MethodStats, OTHER, RpcStats, STATUSES};
pub use unauthenticated::{UNAUTHENTICATED_MAX, UnauthenticatedCallers};
