//! Real nodes at three sites under load, in virtual time: distribution of contacts across sites,
//! and session reconnection after a node dies. No other faults are injected.

mod centre;
mod policies;
mod storm;
