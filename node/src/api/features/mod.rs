//! The features' gRPC services, session sections and metrics, one directory each.
//!
//! To add a feature, declare its module here and name it in `features!`. The module provides:
//!
//! - `METHODS: &[Method]`, the access policy of each method;
//! - `fn add_to(Routes, &ServiceContext<RT>) -> Routes`, which adds its server and starts its tasks;
//! - `SECTIONS: &[SessionSection]`, what it adds to agents' sessions;
//! - `GAUGES: &[StateGauge]`, the metrics that it reads from the replicated state.
//!
//! Reflection, health checks and per-method metrics follow from the `.proto` file.

mod announcements;
mod automatic_backups;
mod campaigns;
mod channels;
mod contact_updates;
mod do_not_call;
mod exports;
mod inboxes;
mod incidents;
mod ivr;
mod messages;
mod outbound;
mod phone_pins;
mod prompts;
mod quality;
pub(super) mod recordings;
mod restores;
mod scripts;
mod services;
mod sign_in;
mod site_trunks;
mod voicemail;
mod workforce;

use acd::Centre;
use openraft_rt::AsyncRuntime;

pub(crate) use self::workforce::SinglePoints;
use super::auth::permissions::Method;
use super::context::ServiceContext;
use crate::rpc::Routes;
use crate::streams::SessionSection;

/// A Prometheus gauge whose value is read from the replicated state at each scrape.
pub struct StateGauge {
    pub name: &'static str,
    pub help: &'static str,
    /// Returns the value. Blocks the state machine, so it must be fast.
    pub read: fn(&Centre) -> usize,
}

macro_rules! features {
    ($($feature:ident),+ $(,)?) => {
        /// The access table of each feature.
        pub(super) const METHODS: &[&[Method]] = &[$($feature::METHODS),+];

        /// Returns the session sections of routing and of all features.
        pub(crate) fn session_sections() -> Vec<SessionSection> {
            [&[crate::streams::AVAILABILITY][..], $($feature::SECTIONS),+].concat()
        }

        /// Returns the gauges of all features.
        pub fn state_gauges() -> impl Iterator<Item = &'static StateGauge> {
            [$($feature::GAUGES),+].into_iter().flatten()
        }

        /// Adds the services of all features to `routes`.
        pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
            $(let routes = $feature::add_to(routes, context);)+
            routes
        }
    };
}

features!(
    announcements,
    automatic_backups,
    campaigns,
    channels,
    contact_updates,
    do_not_call,
    exports,
    inboxes,
    incidents,
    ivr,
    messages,
    phone_pins,
    prompts,
    quality,
    recordings,
    restores,
    scripts,
    services,
    sign_in,
    site_trunks,
    voicemail,
    workforce
);
