//! Client errors, and classification of failures that can be retried on another node.

use std::time::Duration;

use tonic::metadata::MetadataMap;
use tonic::{Code, Status};

use super::ssh_login::SessionEnded;
use super::translation::translate;

/// An error from an RPC to a cluster.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// Neither the caller nor the identity specifies an endpoint.
    #[error("no node address was given by --endpoint or in the identity file")]
    NoEndpoint,
    /// An endpoint is not of the form `host:port`.
    #[error("{endpoint:?} is not a valid HOST:PORT address")]
    BadEndpoint {
        /// The endpoint as given.
        endpoint: String,
    },
    /// The identity cannot be used for TLS.
    #[error("cannot use the identity: {why}")]
    BadIdentity {
        /// Why the identity cannot be used.
        why: String,
    },
    /// No node answered in time.
    #[error("no node responded within {within:?}: {last}")]
    Unavailable {
        /// The timeout that expired.
        within: Duration,
        /// The last response from each node.
        last: String,
    },
    /// Every node asked the client to retry later.
    #[error("{last}")]
    NotYet {
        /// The last response from each node.
        last: String,
    },
    /// The outcome is unknown: the command may have been applied, or may still be.
    #[error("the outcome is unknown: {last}")]
    Unknown {
        /// The last responses or errors.
        last: String,
    },
    /// The cluster rejected the command.
    #[error("{message}")]
    Refused {
        /// The stable rejection code.
        code: String,
        /// Human-readable description of the rejection.
        message: String,
    },
    /// The API key is invalid, or the session has ended.
    #[error("{message}")]
    KeyNotGood {
        /// Human-readable description of the authentication failure.
        message: String,
    },
    /// The principal lacks permission.
    #[error("{message}")]
    NotPermitted {
        /// Human-readable description of the missing permission.
        message: String,
    },
    /// The requested object does not exist.
    #[error("{message}")]
    NotFound {
        /// Human-readable description of what was not found.
        message: String,
    },
    /// The node did not understand the RPC, or failed to execute it. The code is
    /// [`Code::DeadlineExceeded`] if a live node did not finish a report or a search in time.
    #[error("{code:?}: {message}")]
    Failed {
        /// The gRPC status code.
        code: Code,
        /// Human-readable description of the failure.
        message: String,
    },
}

/// Returns whether the failed RPC can be retried on another node.
pub(crate) fn can_retry_elsewhere(status: &Status) -> bool {
    let is_unavailable = matches!(
        status.code(),
        Code::Unavailable
            | Code::Unknown
            | Code::Cancelled
            | Code::DeadlineExceeded
            | Code::ResourceExhausted
    );
    is_unavailable && find_cause::<SessionEnded>(status).is_none()
}

/// Returns whether the response metadata asks the client to retry later.
pub(crate) fn is_retry_later(metadata: &MetadataMap) -> bool {
    metadata.contains_key(proto::RETRY_AFTER)
}

/// Returns whether the node may have started executing a failed RPC.
pub(crate) fn may_have_started(status: &Status) -> bool {
    !was_not_sent(status) && !status.metadata().contains_key(proto::NOT_DONE)
}

/// Returns whether the RPC failed to connect, as opposed to failing in transit.
pub(crate) fn was_not_sent(status: &Status) -> bool {
    find_cause::<tonic::ConnectError>(status).is_some()
}

/// Returns the first error of type `E` in the status's source chain.
fn find_cause<E: std::error::Error + 'static>(status: &Status) -> Option<&E> {
    let mut next = std::error::Error::source(status);
    while let Some(cause) = next {
        if let Some(found) = cause.downcast_ref() {
            return Some(found);
        }
        next = cause.source();
    }
    None
}

pub(crate) fn failed(status: &Status) -> ClientError {
    if let Some(over) = find_cause::<SessionEnded>(status) {
        return ClientError::KeyNotGood { message: over.to_string() };
    }
    let message = format_status(status);
    match status.code() {
        Code::PermissionDenied => ClientError::NotPermitted { message },
        Code::Unauthenticated => ClientError::KeyNotGood { message },
        Code::NotFound => ClientError::NotFound { message },
        code => ClientError::Failed { code, message },
    }
}

impl ClientError {
    /// Returns whether the requested data is lost or corrupt on every node.
    pub fn is_data_loss(&self) -> bool {
        matches!(self, Self::Failed { code: Code::DataLoss, .. })
    }
}

/// Formats a status with its source chain, because tonic's own message is often just "transport
/// error".
pub(crate) fn format_status(status: &Status) -> String {
    match std::error::Error::source(status) {
        Some(source) => format!("{}: {}", status.message(), format_chain(source)),
        None => translate(status).unwrap_or_else(|| status.message().to_owned()),
    }
}

/// Formats an error with its source chain.
pub(crate) fn format_chain(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut next = error.source();
    while let Some(cause) = next {
        let words = cause.to_string();
        if !text.contains(&words) {
            text = format!("{text}: {words}");
        }
        next = cause.source();
    }
    text
}
