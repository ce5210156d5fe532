//! The resources of the public API. Each module declares its routes next to their handlers.

pub(crate) mod centre;
mod contacts;
mod errors;
pub(crate) mod events;
mod reports;
pub(crate) mod supervision;
mod time_series;
mod waiting;
mod webhooks;

pub(crate) use self::webhooks::run_webhooks;
use crate::routing::Route;

/// Returns the routes of all resources, including their variants for wallboards.
pub(crate) fn routes() -> impl Iterator<Item = Route> {
    [
        centre::routes(),
        contacts::routes(),
        errors::routes(),
        events::routes(),
        reports::routes(),
        supervision::routes(),
        time_series::routes(),
        waiting::routes(),
        webhooks::routes(),
    ]
    .into_iter()
    .flatten()
}
