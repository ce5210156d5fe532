//! Protobuf conversion of alarms.

use crate::alarm::Alarm;
use crate::codec::stored::stored_messages;
use crate::snapshot::{decode_optional_unbounded_time, decode_unbounded_time};

stored_messages! {
    Alarm {
        id, text, critical, acknowledged_by, note;
        since as since_ms => decode_unbounded_time,
        acknowledged_since as acknowledged_since_ms => decode_optional_unbounded_time,
        shelved_until as shelved_until_ms => decode_optional_unbounded_time,
    }
}
