//! Benchmark failures.

use acd::rejection::Rejection;
use cli::{ErrorCode, Failure};
use client::ClientError;
use client::watch::WatchError;
use i18n::{localise_received, tr};

use crate::testbed::cluster_failure;

/// Converts a failed RPC to the cluster into a benchmark error.
pub(super) fn call_failed(error: &ClientError) -> Failure {
    match error {
        ClientError::Unknown { last } => no_result(localise_received(last).into_owned()),
        other => cluster_failure(other),
    }
}

/// Converts the end of an event watch into a benchmark error.
pub(super) fn watch_failure(error: &WatchError) -> Failure {
    no_result(match error {
        WatchError::Compacted => tr!("bench-offers-overrun").to_owned(),
        WatchError::Elsewhere(last) => localise_received(last).into_owned(),
    })
}

/// Converts an unexpected rejection by the cluster into a benchmark error.
pub(super) fn refused(rejection: Rejection) -> Failure {
    no_result(localise_received(&rejection.to_string()).into_owned())
}

/// Returns the error for a benchmark that produced no result, with `why` as its cause.
pub(super) fn no_result(why: String) -> Failure {
    Failure::new(ErrorCode::NoResult, tr!("bench-failed"), why, tr!("bench-failed-remedy"))
}

/// Returns the error for a comparison system, such as etcd or NATS, that could not be measured.
pub(super) fn comparison_failed(system: &str, why: String) -> Failure {
    Failure::new(
        ErrorCode::NoResult,
        tr!("bench-comparison-failed", system),
        why,
        tr!("bench-comparison-failed-remedy"),
    )
}
