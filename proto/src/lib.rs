//! The stored formats and the gRPC contract of Quorumcall, generated from `quorumcall/**/*.proto`.

pub mod backup;
pub mod codec;
pub mod encrypted;
pub mod erased;
pub mod files;
pub mod older;
pub mod passphrase;
mod secrets;
pub mod text_file;

use ring::hmac;

/// What is written to disk: log entries, snapshots, records.
pub mod stored {
    /// Version 1.
    #[allow(missing_docs, reason = "generated; the .proto files are the documentation")]
    #[allow(clippy::large_enum_variant, reason = "generated; decoded and taken apart at once")]
    pub mod v1 {
        include!("generated/quorumcall.stored.v1.rs");
    }
}

/// What nodes say to each other.
pub mod peer {
    /// Version 1.
    #[allow(missing_docs, reason = "generated; the .proto files are the documentation")]
    pub mod v1 {
        include!("generated/quorumcall.peer.v1.rs");
    }
}

/// What front ends, desktops and operators say to nodes.
pub mod api {
    /// Version 1.
    #[allow(missing_docs, reason = "generated; the .proto files are the documentation")]
    #[allow(clippy::large_enum_variant, reason = "generated; decoded and taken apart at once")]
    pub mod v1 {
        include!("generated/quorumcall.api.v1.rs");
    }
}

/// What every gRPC server tells, whatever it is a server of.
pub mod grpc {
    /// Whether it serves.
    pub mod health {
        /// Version 1.
        #[allow(missing_docs, reason = "generated; the .proto files are the documentation")]
        pub mod v1 {
            include!("generated/grpc.health.v1.rs");
        }
    }

    /// What its services look like.
    pub mod reflection {
        /// Version 1.
        #[allow(missing_docs, reason = "generated; the .proto files are the documentation")]
        pub mod v1 {
            include!("generated/grpc.reflection.v1.rs");
        }
    }
}

/// Metadata of a status: the node has not begun what it was asked for.
pub const NOT_DONE: &str = "not-done";

/// Metadata of a status or an answer: the seconds after which it makes sense to ask again.
pub const RETRY_AFTER: &str = "retry-after";

/// Metadata of the answer to whoever puts a contact in again that has ended: the milliseconds since it was put in first.
pub const CONTACT_OVER: &str = "quorumcall-contact-over";

/// Metadata of a `Work` call that a gateway sends late: the milliseconds since the reported event.
pub const EVENT_AGE: &str = "quorumcall-age-ms";

/// Metadata of `Reads.ListRecords` and `Reads.ListContacts`: the client saves the result, so the audit log records an export.
pub const EXPORT: &str = "quorumcall-export";

/// Metadata of a call that a gateway makes for a program: the address from which that asks the gateway.
pub const PROGRAM_ADDRESS: &str = "quorumcall-program-address";

/// The protocol that a log-in by SSH names in TLS (ALPN) at the node of another machine. It has no certificate, and sends the line
/// `session SECRET` instead. After the answer `ok`, gRPC follows.
pub const VISIT_PROTOCOL: &[u8] = b"quorumcall-visit";

/// The end of the HTTP/2 authority of calls to an island.
const ISLANDS: &str = ".quorumcall.internal";

/// The HTTP/2 authority of calls to an island: a city that serves its own callers while it is cut off. Its node answers all other
/// calls as a member of the cluster.
pub fn island_authority(epoch: u64) -> String {
    format!("island-{epoch:016x}{ISLANDS}")
}

/// The island that an HTTP/2 authority names. None: it is that of a call to the node itself.
pub fn island_of(authority: &str) -> Option<u64> {
    let epoch = authority.strip_prefix("island-")?.strip_suffix(ISLANDS)?;
    u64::from_str_radix(epoch, 16).ok()
}

/// The methods of all services: `quorumcall.api.v1.Commands/Submit`.
pub const METHODS: &[&str] = include!("generated/methods.rs");

/// All .proto files as an encoded `google.protobuf.FileDescriptorSet`, for gRPC reflection.
pub const DESCRIPTORS: &[u8] = include_bytes!("generated/descriptors.bin");

/// The first half of the HMAC-SHA256 of some bytes.
pub fn keyed_hash(key: u128, bytes: &[u8]) -> u128 {
    let key = hmac::Key::new(hmac::HMAC_SHA256, &key.to_be_bytes());
    let tag = hmac::sign(&key, bytes);
    tag.as_ref().iter().take(16).fold(0, |hash, byte| hash << 8 | u128::from(*byte))
}

/// A copy of [`DESCRIPTORS`].
pub fn descriptors() -> Vec<u8> {
    DESCRIPTORS.to_vec()
}
