//! The cluster's access for the outside world: a connector beside each Asterisk, an API for programs,
//! and the pages of agents and supervisors.
//!
//! ```text
//!  callers, agents' phones ⇄ Asterisk ⇄ [ari] websockets ⇄ [connector] ⇄ the cluster
//!                                                     │
//!                                                   [call] what is to be done, for each call
//! ```
//! One connector runs beside each Asterisk. It has no rules of its own: the cluster decides who
//! gets whom, and the connector rings that phone and connects the two. It keeps nothing on disk:
//! Asterisk's channels carry the ids of contacts and offers, and the connector reads them back
//! after a restart. So calls outlive the connector, and the connector outlives the loss of any
//! other node or city.
//!
//! | module | what it is |
//! |---|---|
//! | [`config`], `serve` | `gateway.toml`, and the main loop |
//! | `certificates` | renewal, reloading and expiry reports of the gateway's certificates |
//! | `island` | whether this city is cut off, and serves its own callers |
//! | [`call`], `connector` | one call, without socket or clock: events go in, actions come out; what carries them out |
//! | [`ari`] | requests to Asterisk, and its events |
//! | `directory`, `phone_agents`, `elsewhere` | who has which phone; agents without a desktop; phones in calls that the connector does not carry |
//! | `nodes` | the nodes of the cluster, as one of them lists them |
//! | `recordings`, `numbers`, `contact` | files of recordings; telephone numbers; a contact's attributes |
//! | `crm`, `outbound` | what a CRM says of customers; requests to other servers |
//! | [`http`] | the API, webhooks and the pages |

pub mod ari;
pub mod call;
mod certificates;
pub mod config;
mod connector;
mod contact;
mod crm;
mod directory;
mod elsewhere;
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

pub use config::{Config, ConfigError, Served};
pub use connector::Connector;
pub use error::GatewayError;
pub use references::References;
pub use serve::serve;
