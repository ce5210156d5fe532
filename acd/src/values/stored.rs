//! The trait that converts a value to and from protobuf. [`codec`](crate::codec) implements it for
//! most types.

use crate::rejection::Rejection;

/// A value that converts to and from `M`, its stored form, which is a protobuf message or field
/// type.
pub(crate) trait Stored<M>: Sized {
    /// Converts the value to its protobuf representation.
    fn to_stored(&self) -> M;

    /// Validates a protobuf value and converts it to `Self`. `field_name` names the protobuf field
    /// in error messages.
    fn from_stored(stored: M, field_name: &'static str) -> Result<Self, Rejection>;
}
