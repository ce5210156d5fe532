//! Failures of outbound connections, with message ids for translation.

use std::error::Error;
use std::io;
use std::net::IpAddr;

use i18n::error_text;
use proto::error_text::ErrorText;

use crate::service_health::FailureKind;

/// The reason why an outbound `POST` request produced no usable response.
#[derive(Debug, thiserror::Error)]
#[error("{}", self.text())]
pub enum PostError {
    TimedOut,
    InvalidUrl,
    Unresolved { error: io::Error },
    PrivateAddress { address: IpAddr },
    SpecialAddress { address: IpAddr },
    PlainHttp { address: IpAddr },
    Unreachable { error: io::Error },
    Proxy { reason: String },
    Broken { error: Box<dyn Error + Send + Sync> },
    ResponseTooLarge { max: usize },
}

impl PostError {
    /// Classifies the error for the service's health report.
    pub fn failure_kind(&self) -> FailureKind {
        match self {
            Self::TimedOut => FailureKind::Timeout,
            Self::ResponseTooLarge { .. } => FailureKind::Rejected,
            _ => FailureKind::Unreachable,
        }
    }

    /// Returns the error as a message id with arguments.
    pub fn text(&self) -> ErrorText {
        match self {
            Self::TimedOut => error_text!("client-no-response"),
            Self::InvalidUrl => error_text!("channel-url-invalid"),
            Self::Unresolved { error } => error_text!("channel-host-unresolved", error),
            Self::PrivateAddress { address } => error_text!("channel-address-not-allowed", address),
            Self::SpecialAddress { address } => error_text!("channel-address-special", address),
            Self::PlainHttp { address } => error_text!("channel-address-plain-http", address),
            Self::Unreachable { error } => error_text!("channel-unreachable", error),
            Self::Proxy { reason } => error_text!("channel-proxy-failed", text = reason),
            Self::Broken { error } => error_text!("channel-connection-lost", error),
            Self::ResponseTooLarge { max } => error_text!("channel-response-too-large", max),
        }
    }
}

/// Returns the text of an I/O error, which may wrap a [`PostError`] from
/// [`resolve_permitted`](super::resolve_permitted).
pub fn io_error_text(error: &io::Error) -> ErrorText {
    match error.get_ref().and_then(|inner| inner.downcast_ref::<PostError>()) {
        Some(inner) => inner.text(),
        None => error_text!("channel-external-error", error),
    }
}
