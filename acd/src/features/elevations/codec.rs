//! Protobuf conversion of elevations.

use crate::codec::stored::stored_messages;
use crate::elevation::Elevation;
use crate::snapshot::decode_unbounded_time;

stored_messages! {
    Elevation { number, principal; until as until_ms => decode_unbounded_time }
}
