//! Constructors for gRPC statuses with an id and arguments, which clients translate or branch on.
//!
//! A new error is a message in `node-errors.ftl`, sent as
//! `errors::invalid_argument(error_text!("read-page-size", max))`.

use std::fmt::Display;

use acd::rejection::Rejection;
use i18n::{error_text, rejection_error};
use proto::error_text::ErrorText;
use tonic::{Code, Status};

macro_rules! constructors {
    ($($name:ident: $code:ident,)+) => {$(
        pub(crate) fn $name(error: ErrorText) -> Status {
            error.into_status(Code::$code)
        }
    )+};
}

constructors! {
    aborted: Aborted,
    cancelled: Cancelled,
    data_loss: DataLoss,
    deadline_exceeded: DeadlineExceeded,
    failed_precondition: FailedPrecondition,
    invalid_argument: InvalidArgument,
    not_found: NotFound,
    out_of_range: OutOfRange,
    permission_denied: PermissionDenied,
    resource_exhausted: ResourceExhausted,
    unauthenticated: Unauthenticated,
    unavailable: Unavailable,
    unimplemented: Unimplemented,
}

/// Reports an unexpected failure, such as a panicked task.
pub(crate) fn internal(error: impl Display) -> Status {
    relayed(error).into_status(Code::Internal)
}

pub(crate) fn rejection(rejection: &Rejection) -> ErrorText {
    let values = rejection.values().into_iter().map(|(name, value)| (name.to_owned(), value));
    rejection_error(rejection.code(), rejection.to_string(), values.collect())
}

/// Wraps text that has no id, because it comes from a library, the storage layer or a text field
/// of the API.
pub(crate) fn relayed(error: impl Display) -> ErrorText {
    error_text!("relayed-error", error)
}

/// Returns the error of a status, which may come from the transport or from an earlier release.
pub(crate) fn text_of(status: &Status) -> ErrorText {
    ErrorText::from_status(status).unwrap_or_else(|| relayed(status.message()))
}
