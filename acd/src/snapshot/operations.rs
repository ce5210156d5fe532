//! Snapshot encoding of timetables and call leases.

use crate::codec::stored::stored_messages;
use crate::state::call_leases::CallLease as OpenLine;
use crate::timetable::Timetable;

stored_messages! {
    Timetable { of, rules, outdated }
    OpenLine { customer, contact; until as until_ms }
}
