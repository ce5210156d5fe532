//! Snapshot encoding of elevations, alarms, timetables and open lines.

use super::{any_time, any_time_or_none};
use crate::alarm::Alarm;
use crate::call_leases::CallLease as OpenLine;
use crate::codec::stored::stored_messages;
use crate::elevation::Elevation;
use crate::timetable::Timetable;

stored_messages! {
    Timetable { of, rules, outdated }
    OpenLine { customer, contact; until as until_ms }
    Elevation { number, principal; until as until_ms => any_time }
    Alarm {
        id, text, critical, acknowledged_by, note;
        since as since_ms => any_time,
        acknowledged_since as acknowledged_since_ms => any_time_or_none,
        shelved_until as shelved_until_ms => any_time_or_none,
    }
}
