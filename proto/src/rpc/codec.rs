//! A gRPC codec whose protobuf code is compiled once, in this crate.

use std::marker::PhantomData;

use bytes::{Buf, BufMut, Bytes};
use prost::Message;
use tonic::Status;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};

/// A request or response. Unlike those of [`Message`], its methods are not generic.
pub(crate) trait WireMessage: Sized + Send + 'static {
    fn into_wire(self) -> Bytes;

    /// Decodes a message, whose `bytes` fields share memory with the input.
    fn from_wire(bytes: Bytes) -> Result<Self, Status>;
}

/// A message that is encoded and decoded outside the codec.
impl WireMessage for Bytes {
    fn into_wire(self) -> Bytes {
        self
    }

    fn from_wire(bytes: Bytes) -> Result<Self, Status> {
        Ok(bytes)
    }
}

macro_rules! wire_messages {
    ($($message:ty,)+) => {$(
        impl WireMessage for $message {
            fn into_wire(self) -> Bytes {
                self.encode_to_vec().into()
            }

            fn from_wire(bytes: Bytes) -> Result<Self, Status> {
                Self::decode(bytes).map_err(malformed)
            }
        }
    )+};
}
include!("../generated/wire_messages.rs");

/// gRPC prescribes the status `INTERNAL` for a message that cannot be parsed.
fn malformed(error: prost::DecodeError) -> Status {
    Status::internal(error.to_string())
}

/// Encodes messages of type `E`, and decodes messages of type `D`.
pub(crate) struct WireCodec<E, D>(PhantomData<fn(E) -> D>);

impl<E, D> Default for WireCodec<E, D> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<E: WireMessage, D: WireMessage> Codec for WireCodec<E, D> {
    type Encode = E;
    type Decode = D;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self::default()
    }

    fn decoder(&mut self) -> Self {
        Self::default()
    }
}

impl<E: WireMessage, D> Encoder for WireCodec<E, D> {
    type Item = E;
    type Error = Status;

    fn encode(&mut self, message: E, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put_slice(&message.into_wire());
        Ok(())
    }
}

impl<E, D: WireMessage> Decoder for WireCodec<E, D> {
    type Item = D;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<D>, Status> {
        D::from_wire(buffer.copy_to_bytes(buffer.remaining())).map(Some)
    }
}
