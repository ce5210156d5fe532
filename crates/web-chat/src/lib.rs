//! The chat widget's public server.
//!
//! The server has its own listener, reads no cookies and keeps no durable state, so a visitor can
//! continue at any gateway. A visitor's only credential is a random token that the widget creates.
//! The token's hash is the visitor's thread, and nothing else that a visitor sends selects what
//! they can read.
//!
//! | module | purpose |
//! |---|---|
//! | `server`, `widget` | start-up; each widget's background tasks |
//! | `channels` | the widgets in the cluster's configuration |
//! | `routes`, `visitor`, `error` | the widget's protocol |
//! | `threads`, `events` | one feed from the cluster, fanned out to each visitor's event stream |
//! | `script` | the widget, assembled from `web/widget` |
//! | `config`, `limits` | `[chat]` in `gateway.toml`, and rate limits |

mod channels;
mod config;
mod error;
mod events;
mod identity;
mod limits;
mod routes;
mod screenshot;
mod script;
mod server;
mod state;
mod survey;
mod threads;
mod visitor;
mod widget;

pub use config::{ChatConfig, ChatToml, OfflineConfig, WidgetConfig};
pub use server::ChatServer;
