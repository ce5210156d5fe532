//! The codec of the gRPC services.

use std::marker::PhantomData;

use bytes::{Buf, Bytes};
use prost::{DecodeError, Message};
use tonic::Status;
use tonic::codec::{Codec, DecodeBuf, Decoder};
use tonic_prost::ProstEncoder;

/// Any message. The same as [`Message::decode`], under the name by which programs know it.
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

/// The codec of all services: sends `T`, receives `U`. It differs from [`tonic_prost::ProstCodec`] in its
/// [decoder](MessageDecoder).
#[derive(Debug, Default)]
pub struct MessageCodec<T, U>(PhantomData<(T, U)>);

impl<T: Message + 'static, U: FromBytes + 'static> Codec for MessageCodec<T, U> {
    type Encode = T;
    type Decode = U;
    type Encoder = ProstEncoder<T>;
    type Decoder = MessageDecoder<U>;

    fn encoder(&mut self) -> Self::Encoder {
        ProstEncoder::default()
    }

    fn decoder(&mut self) -> Self::Decoder {
        MessageDecoder::default()
    }
}

/// Decodes the messages of a call. Their fields with bytes share the memory of the connection's buffer.
#[derive(Debug, Default)]
pub struct MessageDecoder<U>(PhantomData<U>);

impl<U: FromBytes> Decoder for MessageDecoder<U> {
    type Item = U;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<U>, Status> {
        // Taken at once, and without a copy: each step through the buffer of the connection costs more.
        let message = buffer.copy_to_bytes(buffer.remaining());
        U::from_bytes(message).map(Some).map_err(unreadable)
    }
}

/// What gRPC wants to be said of a message that cannot be decoded.
fn unreadable(error: DecodeError) -> Status {
    Status::internal(error.to_string())
}
