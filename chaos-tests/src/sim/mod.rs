//! Deterministic simulation of a cluster in one thread and virtual time, with seed-driven faults.
//!
//! Every external dependency of a node is simulated: tasks, monotonic time and randomness
//! ([`NodeRuntime`]), wall time ([`SimWallClock`]), byte streams ([`Network`]), files ([`SimDisk`])
//! and the Raft log ([`SimLog`]). A [`World`] owns the hosts with their lives and clocks, and can
//! crash, pause and resume them. [`run`] creates a world from a seed and runs a test in it. The
//! same seed produces the same run, event for event.
//!
//! The following rules keep runs deterministic:
//!
//! - There is one thread. Tasks run in the order in which they became runnable, and timers fire in
//!   deadline order. Interleavings come from seeded delays of segments, fsyncs and blocking work.
//! - Code must not use real time, another runtime's timers or tasks, `select!` without `biased`, or
//!   `tokio::sync::watch` with several waiters.
//! - [`run`] uses a fresh thread whose entropy and clocks derive from the seed ([`system`]). Even
//!   `HashMap` iteration order, keys and signatures are therefore reproducible, and no library can
//!   observe real elapsed time.
//! - A panic in any task fails the run, as does a task that is polled 100,000 times at the same
//!   instant.
//!
//! ```
//! use chaos_tests::sim::{Host, Network, NodeRuntime, run};
//! use node::environment::{Connector, Listener};
//! use openraft_rt::AsyncRuntime;
//! use tokio::io::{AsyncReadExt, AsyncWriteExt};
//!
//! let received = run(7, |world| async move {
//!     let network = Network::new(&world);
//!     let (server, client) = (Host::Node(1), Host::Client(1));
//!     let mut listener = network.listen(server, 7101).unwrap();
//!     world.spawn_on(server, async move {
//!         let mut accepted = listener.accept().await.unwrap();
//!         accepted.stream.write_all(b"ready").await.unwrap();
//!         std::future::pending::<()>().await;
//!     });
//!     let mut stream = network.connector(client).connect("node-1:7101").await.unwrap();
//!     NodeRuntime::sleep(std::time::Duration::from_secs(1)).await;
//!     world.crash(server);
//!     // Data that has already arrived is delivered; then the connection is reset.
//!     let mut received = Vec::new();
//!     stream.read_to_end(&mut received).await.unwrap_err();
//!     received
//! });
//! assert_eq!(received, b"ready");
//! ```

pub mod clock;
pub mod disk;
pub mod faults;
pub mod islands;
pub mod keeper;
pub mod log;
pub mod network;
pub mod runtime;
pub mod system;

pub use clock::SimWallClock;
pub use disk::SimDisk;
pub use islands::SimIslands;
pub use keeper::SimKeeper;
pub use log::SimLog;
pub use network::{Link, Network, Rate};
pub use runtime::{Crash, Host, HostLifetime, NodeInstant, NodeRuntime, World, run};

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Locks a simulation mutex, ignoring poisoning. There is only one thread, so a panic under a lock
/// has already failed the run and only destructors remain.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Derives the seed of an independent random stream from `seed` and a stream number, using
/// SplitMix64.
pub(crate) fn derive_seed(seed: u64, stream: u64) -> u64 {
    let z = (seed ^ stream.wrapping_mul(0x2545_f491_4f6c_dd1d)).wrapping_add(0x9e37_79b9_7f4a_7c15);
    let z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}
