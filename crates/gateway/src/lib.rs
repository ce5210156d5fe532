//! The gateway process of a site. It runs any of these services: the Asterisk connector
//! ([`telephony`]), the HTTP API and web app ([`http_api`]), the chat server ([`web_chat`]),
//! mailboxes and bots ([`messaging`]), and [`transcription`].
//!
//! | module | purpose |
//! |---|---|
//! | `config`, `references` | `gateway.toml`, and the check of its ids against the cluster |
//! | `serve` | the main loop, which restarts a failed service |
//! | `certificates` | renewal, reloading and expiry reports of the gateway's certificates |
//! | `acme`, `https_certificate` | automatic HTTPS certificates, and the names and dates of any |
//! | `addresses` | the public origins, under the site's name and the centre's |
//! | `channels` | the cluster's channels, and the mailboxes and bots among them |
//! | `health`, `metrics` | readiness and Prometheus metrics |
//! | `heartbeat` | reports of the external services' states to the cluster |
//! | `resources` | the names, files and settings that other sites may lack |
//! | `island` | partition detection and island mode, decided once for all services |

mod acme;
mod addresses;
mod certificates;
mod channels;
mod config;
mod error;
mod health;
mod heartbeat;
mod https_certificate;
mod island;
mod metrics;
mod references;
mod resources;
mod serve;

pub use addresses::site_name;
pub use config::{
    AcmeConfig, ChannelsConfig, ConfigError, DEFAULT_CONFIG_FILE, ServicesConfig, is_domain_name,
};
pub use error::GatewayError;
pub use references::{References, RouteStatus};
pub use resources::Resources;
pub use serve::{load_identity, serve};
pub use transcription::check_service as check_transcription_service;
