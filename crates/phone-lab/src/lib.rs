//! A real Asterisk and simulated phones that identify the voices they hear, for tests and load
//! runs.
//!
//! ```no_run
//! use phone_lab::{Asterisk, Config, with_asterisk};
//!
//! #[test]
//! fn caller_hears_music_on_hold() {
//!     with_asterisk(async || {
//!         let config = Config::new("kyiv", 1).phone("anna", "101").phone("borys", "102");
//!         let kyiv = Asterisk::start(config);
//!         let (anna, borys) = (kyiv.phone("anna"), kyiv.phone("borys"));
//!
//!         anna.call("102");
//!         let call = borys.next_incoming_call().await;
//!         call.answer();
//!         anna.until_hears("borys").await;
//!         borys.until_hears("anna").await;
//!
//!         call.hold().await;
//!         anna.until_hears("music").await;
//!
//!         call.hang_up();
//!         anna.until_ended().await;
//!     });
//! }
//! ```
//!
//! Every wait is event-driven and has a generous timeout. A failing test prints the recent messages
//! of the waiting phone and the log of each Asterisk.
//!
//! Load runs launch themselves with [`network::command`]. One phone can carry hundreds of
//! concurrent calls: [`Dial::voice`] distinguishes them, and [`Call::started_at`] gives each call's
//! start time regardless of process load.
//!
//! - [`asterisk`]: an Asterisk with phones, queues and trunks to other sites, which can be killed
//!   and restarted.
//! - [`phone`]: a phone, its calls, and the voices heard on them.
//! - [`network`]: the isolated network in which everything runs.
//! - [`host`]: another computer in that network, such as an agent's laptop.

pub mod asterisk;
mod audio;
mod carrier;
mod device;
mod dialog;
pub mod host;
pub mod network;
pub mod phone;
mod signalling;
mod sip;

pub use asterisk::{Asterisk, Config};
pub use audio::{recorded_voices, voice_samples, voices_in};
pub use carrier::CarrierLimits;
pub use host::Host;
pub use phone::{AutoResponse, BusyLamp, Call, CallEnd, Dial, Phone};

/// Runs the calling test, which starts Asterisk, in its own network namespace
/// ([`network::run_isolated`]).
///
/// # Panics
///
/// Panics if the test fails, or if Asterisk is not installed.
pub fn with_asterisk<F: AsyncFnOnce()>(test: F) {
    test_support::require_cached("asterisk");
    network::run_isolated(test);
}
