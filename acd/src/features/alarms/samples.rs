//! Sample commands for alarms.

use alloc::vec;
use alloc::vec::Vec;

use crate::codec::samples::values::{alarm, label};
use crate::command::OperationsCommand;
use crate::time::Millis;

pub(super) fn commands() -> Vec<OperationsCommand> {
    use OperationsCommand as D;

    vec![
        D::RaiseAlarm { alarm: alarm(), text: label(), critical: true },
        D::RaiseAlarm { alarm: alarm(), text: label(), critical: false },
        D::ClearAlarm { alarm: alarm() },
        D::AcknowledgeAlarm { alarm: alarm() },
        D::ShelveAlarm { alarm: alarm(), duration: Millis::hours(2) },
        D::ShelveAlarm { alarm: alarm(), duration: Millis::ZERO },
    ]
}
