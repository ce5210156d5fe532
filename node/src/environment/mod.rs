//! Abstractions over a node's environment, so that the same code runs in production and in
//! simulation: wall time ([`WallClock`]), network streams ([`Connector`], [`Listener`]) and files
//! ([`Disk`]).
//!
//! Secrets are stored by [`SecretStore`](crate::identity::SecretStore). Tasks, monotonic time and
//! randomness come from the runtime ([`openraft_rt::AsyncRuntime`]), and the Raft log from
//! [`openraft::storage::RaftLogStorage`].

mod clock;
mod network;

pub use clock::{SystemClock, WallClock};
pub use network::{
    BoxByteStream, ByteStream, Connector, IncomingConnection, Listener, TcpAcceptor, TcpConnector,
    TcpConnectorFrom,
};
pub use storage::disk::{Disk, DiskFile, DiskSpace, RealDisk};
