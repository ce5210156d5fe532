//! gRPC over any byte stream and runtime. This replaces tonic's transport, which requires TCP and
//! tokio, so that the same code runs in production and in simulation.

mod caller;
mod channel;
mod counted;
mod door;
mod http2;
mod routes;
mod server;
mod silence;
mod tally;
mod unauthenticated;
pub(crate) mod visit;
mod while_admitted;

pub use caller::{Caller, Gate, Proof, not_done};
pub use channel::{Channel, ClientTls, Dial, RpcError};
pub use door::{Door, Side};
pub use http2::{Executor, Timer};
pub use routes::Routes;
pub use server::Server;
pub use tally::{Call, MethodStats, OTHER, Refusal, RpcStats, STATUSES};
pub use unauthenticated::{UNAUTHENTICATED_MAX, UnauthenticatedCallers};
