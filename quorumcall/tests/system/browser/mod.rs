//! Web app tests in a real browser: Debian's `chromium-headless-shell`.
//!
//! Tests locate headings, buttons, fields and text through the accessibility tree, as a screen
//! reader does. `QUORUMCALL_SCREENSHOTS` names a directory for screenshots. To regenerate those in
//! the manual:
//!
//! ```text
//! QUORUMCALL_SCREENSHOTS=$PWD/docs/pictures cargo test --workspace --test system generated_history
//! ```

pub mod admin_api;
mod administration;
pub mod agent;
mod audio_settings;
pub mod axe;
mod backups;
mod calls;
mod campaigns;
pub mod chromium;
mod config_api;
mod controls;
pub mod conversations;
mod crm;
mod customer_requests;
mod dashboards;
pub mod demo;
mod escaping;
mod failover;
pub mod fixture;
mod guides;
mod hostnames;
mod ivr;
mod layout;
pub mod messaging;
mod node_js;
mod outbound_api;
pub mod page;
pub mod pbx;
mod phone_pins;
mod quality;
mod races;
mod reports;
pub mod screens;
mod scripts;
pub mod serve;
mod shift;
mod slow_link;
pub mod sso;
mod team_leads;
mod translations;
mod voicemail;
mod wallboard;
mod workforce;
