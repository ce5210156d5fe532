//! Snapshot encoding of elevations, alarms, timetables and open lines.

use super::{decode_optional_unbounded_time, decode_unbounded_time};
use crate::alarm::Alarm;
use crate::call_leases::CallLease as OpenLine;
use crate::codec::stored::stored_messages;
use crate::elevation::Elevation;
use crate::timetable::Timetable;

stored_messages! {
    Timetable { of, rules, outdated }
    OpenLine { customer, contact; until as until_ms }
    Elevation { number, principal; until as until_ms => decode_unbounded_time }
    Alarm {
        id, text, critical, acknowledged_by, note;
        since as since_ms => decode_unbounded_time,
        acknowledged_since as acknowledged_since_ms => decode_optional_unbounded_time,
        shelved_until as shelved_until_ms => decode_optional_unbounded_time,
    }
}
