//! Wall clocks that drift and jump.

use node::environment::WallClock;

use super::{Host, World};

/// Wall-clock time at the start of every run: 2026-01-05T08:00:00Z, a Monday.
pub const START_MS: u64 = 1_767_600_000_000;

/// A host's wall clock: the start time, plus the time elapsed on the host's drifting clock, plus
/// any jumps ([`World::jump_wall_ms`]).
#[derive(Clone, Debug)]
pub struct SimWallClock {
    world: World,
    host: Host,
}

impl SimWallClock {
    pub fn new(world: &World, host: Host) -> Self {
        Self { world: world.clone(), host }
    }
}

impl WallClock for SimWallClock {
    fn now_ms(&self) -> u64 {
        START_MS.saturating_add_signed(self.world.wall_elapsed_ms(self.host))
    }
}
