//! The codec of the gRPC services is that of tonic. Programs also know it by these names.

use bytes::Bytes;
use prost::{DecodeError, Message};
pub use tonic_prost::{ProstCodec as MessageCodec, ProstDecoder as MessageDecoder};

/// Any message. The same as [`Message::decode`].
pub trait FromBytes: Message + Default {
    /// Decodes the message. Its fields with bytes share the memory of `bytes`.
    ///
    /// # Errors
    ///
    /// As [`Message::decode`].
    fn from_bytes(bytes: Bytes) -> Result<Self, DecodeError>;
}

impl<M: Message + Default> FromBytes for M {
    fn from_bytes(bytes: Bytes) -> Result<Self, DecodeError> {
        Self::decode(bytes)
    }
}
