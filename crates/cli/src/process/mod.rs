//! Process control: stop signals, and this binary running as a node.

mod daemon;
mod stop;

pub use self::daemon::Daemon;
pub use self::stop::StopSignals;
