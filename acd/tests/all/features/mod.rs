//! Tests of the features in `acd::features`.

mod announcements;
mod assertions;
pub mod backups;
mod call_controls;
pub mod campaigns;
pub mod channels;
pub mod conversations;
pub mod credentials;
mod drill_schedules;
mod drills;
mod elevations_and_alarms;
mod holders;
mod incidents;
pub mod ivr;
pub mod phone_access;
pub mod prompts;
pub mod quality;
mod restored_access;
pub mod scripts;
pub mod service_health;
pub mod sso_bindings;
pub mod voicemail;
mod webhooks;
mod workforce;
