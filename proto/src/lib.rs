//! The stored formats and the gRPC contract of Quorumcall, generated from `quorumcall/**/*.proto`.

pub mod address;
pub mod backup;
mod compat;
pub mod encrypted;
pub mod erased;
pub mod error_text;
pub mod files;
pub mod older;
pub mod passphrase;
mod quality;
pub mod record_gaps;
mod rpc;
pub mod safeguards;
mod secrets;
mod softphone;
pub mod text_file;
mod time_series;

use ring::hmac;

pub use self::compat::codec;
pub use self::softphone::{SOFTPHONE_PREFIX, softphone_owner};

/// On-disk formats: log entries, snapshots and records.
pub mod stored {
    /// Version 1 of the on-disk formats.
    #[allow(missing_docs, reason = "generated; the .proto files are the documentation")]
    #[allow(clippy::large_enum_variant, reason = "generated; decoded and taken apart at once")]
    pub mod v1 {
        include!("generated/quorumcall.stored.v1.rs");
    }
}

/// The protocol between nodes.
pub mod peer {
    /// Version 1 of the protocol between nodes.
    #[allow(missing_docs, reason = "generated; the .proto files are the documentation")]
    pub mod v1 {
        include!("generated/quorumcall.peer.v1.rs");
    }
}

/// The client API for ingresses, desktops and operators.
pub mod api {
    /// Version 1 of the client API.
    #[allow(missing_docs, reason = "generated; the .proto files are the documentation")]
    #[allow(clippy::large_enum_variant, reason = "generated; decoded and taken apart at once")]
    pub mod v1 {
        include!("generated/quorumcall.api.v1.rs");
    }
}

/// Standard gRPC services.
pub mod grpc {
    /// The standard gRPC health checking service.
    pub mod health {
        /// Version 1 of the gRPC health checking protocol.
        #[allow(missing_docs, reason = "generated; the .proto files are the documentation")]
        pub mod v1 {
            include!("generated/grpc.health.v1.rs");
        }
    }

    /// The standard gRPC server reflection service.
    pub mod reflection {
        /// Version 1 of the gRPC server reflection protocol.
        #[allow(missing_docs, reason = "generated; the .proto files are the documentation")]
        pub mod v1 {
            include!("generated/grpc.reflection.v1.rs");
        }
    }
}

/// Status metadata key: the node did not start executing the call.
#[doc(alias = "NOT_EXECUTED")]
pub const NOT_DONE: &str = "not-done";

/// Status or response metadata key: the number of seconds to wait before retrying.
pub const RETRY_AFTER: &str = "retry-after";

/// Response metadata key, set when a contact that has ended is enqueued again: the milliseconds
/// since it was first enqueued.
#[doc(alias = "CONTACT_ENDED")]
pub const CONTACT_OVER: &str = "quorumcall-contact-over";

/// Request metadata key on a delayed `Work` call from a gateway: the milliseconds since the
/// reported event.
pub const EVENT_AGE: &str = "quorumcall-age-ms";

/// Request metadata key on `Reads.ListRecords` and `Reads.ListContacts`: the client saves the
/// result, so the audit log records an export.
pub const EXPORT: &str = "quorumcall-export";

/// Request metadata key on `Reads.ListRecords`: the node may omit the contacts' histories, and
/// return more contacts than the largest page size, in `encoded_contacts`.
pub const WITHOUT_HISTORY: &str = "quorumcall-without-history";

// prost omits this derive for messages with repeated messages.
impl Eq for stored::v1::ChannelConfig {}

/// Request metadata key on a call that a gateway makes for an integration: the integration's source
/// address.
#[doc(alias = "INTEGRATION_ADDRESS")]
pub const PROGRAM_ADDRESS: &str = "quorumcall-program-address";

/// Maximum size of a file that an agent attaches to a reply.
pub const ATTACHMENT_BYTES_MAX: usize = 10 << 20;

/// The ALPN protocol id with which a user who logged in over SSH connects to a remote node.
///
/// Instead of presenting a certificate, the client sends the line `session SECRET`. gRPC starts
/// once the node has replied `ok`.
#[doc(alias = "SSH_LOGIN_ALPN")]
pub const VISIT_PROTOCOL: &[u8] = b"quorumcall-visit";

/// The prefix of an ALPN protocol id that the owner of a node's directory offers beside `h2`. The
/// rest is the owner's principal, for which the node's certificate then stands.
pub const OWNER_PROTOCOL_PREFIX: &[u8] = b"quorumcall-owner/";

/// The suffix of the HTTP/2 `:authority` in calls addressed to an island (a partitioned site that
/// serves its own callers).
const ISLAND_SUFFIX: &str = ".quorumcall.internal";

/// Returns the HTTP/2 `:authority` that addresses the island with `epoch`. The node that hosts the
/// island handles calls with any other authority as a cluster member.
pub fn island_authority(epoch: u64) -> String {
    format!("island-{epoch:016x}{ISLAND_SUFFIX}")
}

/// Returns the epoch of the island that an HTTP/2 authority addresses, or `None` for a call to the
/// node itself.
pub fn island_of(authority: &str) -> Option<u64> {
    let epoch = authority.strip_prefix("island-")?.strip_suffix(ISLAND_SUFFIX)?;
    u64::from_str_radix(epoch, 16).ok()
}

/// The full names of all gRPC methods, such as `quorumcall.api.v1.Commands/Submit`.
pub const METHODS: &[&str] = include!("generated/methods.rs");

/// All .proto files as an encoded `google.protobuf.FileDescriptorSet`, for gRPC reflection.
pub const DESCRIPTORS: &[u8] = include_bytes!("generated/descriptors.bin");

/// Returns the HMAC-SHA256 of `bytes`, truncated to 128 bits.
pub fn keyed_hash(key: u128, bytes: &[u8]) -> u128 {
    let key = hmac::Key::new(hmac::HMAC_SHA256, &key.to_be_bytes());
    let tag = hmac::sign(&key, bytes);
    tag.as_ref().iter().take(16).fold(0, |hash, byte| hash << 8 | u128::from(*byte))
}

/// Returns a copy of [`DESCRIPTORS`].
pub fn descriptors() -> Vec<u8> {
    DESCRIPTORS.to_vec()
}
