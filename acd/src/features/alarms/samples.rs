//! Sample commands for alarms.

pub(super) fn commands() -> Vec<OperationsCommand> {
    use alloc::vec;
    use alloc::vec::Vec;

    use ::OperationsCommand as D;

    use crate::codec::samples::values::{alarm, label};
    use crate::command::OperationsCommand;
    use crate::time::Millis;

    vec![
        D::RaiseAlarm { alarm: alarm(), text: label(), critical: true },
        D::RaiseAlarm { alarm: alarm(), text: label(), critical: false },
        D::ClearAlarm { alarm: alarm() },
        D::AcknowledgeAlarm { alarm: alarm() },
        D::ShelveAlarm { alarm: alarm(), duration: Millis::hours(2) },
        D::ShelveAlarm { alarm: alarm(), duration: Millis::ZERO },
    ]
}
