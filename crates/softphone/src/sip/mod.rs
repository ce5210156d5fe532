//! The subset of SIP over UDP (RFC 3261) that a directly connected Asterisk needs.

mod message;
mod transactions;

pub use message::{Message, StartLine};
pub(crate) use message::{OutgoingRequest, SERVER, Status, random_token};
pub(crate) use transactions::{TransactionId, Transactions};

/// The size of a receive buffer that never truncates a datagram.
pub const DATAGRAM_BYTES_MAX: usize = 1 << 16;
