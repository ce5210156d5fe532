//! The limits that a carrier enforces on its trunk.

use std::time::Duration;

use crate::device::DeviceState;
use crate::dialog::CallStage;

/// A trunk's limits. The carrier rejects a call beyond them with 503.
#[derive(Clone, Copy, Debug)]
pub struct CarrierLimits {
    /// Simultaneous calls in both directions.
    pub channels: usize,
    /// Calls from the PBX within any second.
    pub calls_per_second: usize,
}

impl DeviceState {
    pub(crate) fn active_calls(&self) -> usize {
        self.dialogs.values().filter(|call| !matches!(call.stage, CallStage::Ended(_))).count()
    }

    /// Returns whether the newest call exceeds a limit.
    pub(crate) fn exceeds_limits(&self) -> bool {
        self.limits.is_some_and(|limits| {
            let recent = self
                .dialogs
                .values()
                .filter(|call| call.incoming && call.started.elapsed() < Duration::from_secs(1));
            self.active_calls() > limits.channels || recent.count() > limits.calls_per_second
        })
    }
}
