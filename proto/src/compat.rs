//! Released names that nothing in this workspace needs. The crate root re-exports them at their
//! released paths.

/// Re-exports of tonic's gRPC codec under the names that existing clients use.
pub mod codec {
    use bytes::Bytes;
    use prost::{DecodeError, Message};
    pub use tonic_prost::{ProstCodec as MessageCodec, ProstDecoder as MessageDecoder};

    /// An extension trait that provides [`Message::decode`] under the name `from_bytes` for every
    /// protobuf message.
    pub trait FromBytes: Message + Default {
        /// Decodes a message. Its `bytes` fields share memory with the input.
        ///
        /// # Errors
        ///
        /// See [`Message::decode`].
        fn from_bytes(bytes: Bytes) -> Result<Self, DecodeError>;
    }

    impl<M: Message + Default> FromBytes for M {
        fn from_bytes(bytes: Bytes) -> Result<Self, DecodeError> {
            Self::decode(bytes)
        }
    }
}
