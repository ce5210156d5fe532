//! The resources of the public API. Each module declares its routes next to their handlers.

mod admin;
mod alarms;
mod announcements;
pub(crate) mod centre;
mod config;
mod contact_lists;
mod contact_updates;
mod contacts;
mod dashboard;
mod errors;
pub(crate) mod events;
mod incidents;
mod late_retries;
mod messages;
mod open_period;
mod outbound;
mod phone_pins;
mod planning;
mod prompts;
mod quality;
mod rebalancing;
mod recordings;
mod reports;
mod resilience;
mod services;
pub(crate) mod supervision;
mod time_series;
mod voicemail;
mod waiting;
mod webhooks;

use client::Sections;
use serde_json::Value;

pub(crate) use self::webhooks::run_webhooks;
pub use self::webhooks::{Backoff, deliver_webhooks};
use crate::routing::Route;

/// Renders a feature's section of an agent's session as the name and value of a JSON field.
type SectionView = fn(&Sections) -> (&'static str, Value);

/// The fields that features add to the `state` event of an agent's web session.
pub(crate) const SESSION_SECTIONS: &[SectionView] =
    &[announcements::session_section, messages::session_section];

/// Returns the routes of all resources, including their variants for wallboards.
pub(crate) fn routes() -> impl Iterator<Item = Route> {
    [
        admin::routes(),
        alarms::routes(),
        announcements::routes(),
        centre::routes(),
        config::routes(),
        contact_lists::routes(),
        contacts::routes(),
        contact_updates::routes(),
        dashboard::routes(),
        errors::routes(),
        events::routes(),
        incidents::routes(),
        messages::routes(),
        outbound::routes(),
        phone_pins::routes(),
        planning::routes(),
        prompts::routes(),
        quality::routes(),
        rebalancing::routes(),
        recordings::routes(),
        reports::routes(),
        resilience::routes(),
        services::routes(),
        supervision::routes(),
        time_series::routes(),
        voicemail::routes(),
        waiting::routes(),
        webhooks::routes(),
    ]
    .into_iter()
    .flatten()
}
