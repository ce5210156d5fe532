//! The cluster's external interfaces: the Asterisk connector, the HTTP API, and the web app for
//! agents and supervisors.
//!
//! ```text
//!  callers, agents' phones ⇄ Asterisk ⇄ [ari] websockets ⇄ [connector] ⇄ the cluster
//!                                                     │
//!                                                   [call] per-call state machine
//! ```
//!
//! One connector runs beside each Asterisk. It makes no routing decisions: the cluster picks the
//! agent, and the connector rings that agent's phone and bridges the call. It keeps nothing on
//! disk: Asterisk's channels carry the contact and offer ids, and the connector reads them back
//! after a restart. Calls therefore survive a connector restart, and the connector survives the
//! loss of any other node or site.
//!
//! | module | purpose |
//! |---|---|
//! | [`config`], `serve` | `gateway.toml` and the main loop |
//! | `certificates` | renewal, reloading and expiry reports of the gateway's certificates |
//! | `island` | partition detection and island mode |
//! | [`call`], `connector` | the sans-I/O state machine of a call; the driver that executes its actions |
//! | [`ari`] | Asterisk requests and events |
//! | `directory`, `phone_agents`, `elsewhere` | phone assignments; phone-only agents; phones busy with non-ACD calls |
//! | `nodes` | node discovery |
//! | `recordings`, `numbers`, `contact` | recording files; telephone numbers; contact attributes |
//! | `crm`, `outbound` | CRM lookups; outbound HTTP requests |
//! | [`http`] | the API, webhooks and the web app |

pub mod ari;
mod busy_phones;
pub mod call;
mod certificates;
pub mod config;
mod connector;
mod contact;
mod crm;
mod directory;
mod error;
pub mod http;
mod island;
mod nodes;
mod numbers;
mod outbound;
mod phone_agents;
mod recordings;
mod references;
mod serve;

pub use config::{ConfigError, ConnectorConfig, ServicesConfig};
pub use connector::Connector;
pub use error::GatewayError;
pub use references::References;
pub use serve::serve;
