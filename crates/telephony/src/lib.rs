//! The Asterisk connector: the ingress for voice calls.
//!
//! ```text
//!  callers, agents' phones ⇄ Asterisk ⇄ [ari] websockets ⇄ [connector] ⇄ the cluster
//!                                                     │
//!                                                   [call] per-call state machine
//! ```
//!
//! One connector runs beside each Asterisk. It makes no routing decisions: the cluster picks the
//! agent, and the connector rings that agent's phone and bridges the call. It keeps no calls on
//! disk: Asterisk's channels carry the contact and offer ids, and the connector reads them back
//! after a restart. Calls therefore survive a connector restart, and the connector survives the
//! loss of any other node or site.
//!
//! | module | purpose |
//! |---|---|
//! | `call`, `connector` | the sans-I/O state machine of a call; the driver that executes its actions |
//! | `ari` | Asterisk requests and events |
//! | `cluster` | streams to the cluster, retries and cached lookups |
//! | `flow_state` | the state of an IVR session in its channel; `connector::ivr` runs the sessions |
//! | `phone_agents`, `busy_phones` | phone-only agents; phones busy with non-ACD calls |
//! | `softphone` | dial strings and channel variables for browser softphones |
//! | `site_trunks` | the automatic trunks to other sites' PBXs |
//! | `prompts` | the local copy of the cluster's prompts, served to Asterisk |
//! | `recordings`, `requester` | recording files; pending requests for monitoring and playback |
//! | `recording_upload` | upload of finished recordings to the nodes' store |
//! | `queue_log` | queue events in the format of Asterisk's `app_queue` |
//! | `voicemail` | delivery of recorded messages from Asterisk to the cluster |

mod ari;
mod busy_phones;
mod call;
mod cluster;
mod config;
mod connector;
mod durable_file;
mod error;
mod flow_state;
mod outbox;
mod phone_agents;
mod prompts;
mod queue_log;
mod recording_retention;
mod recording_upload;
mod recordings;
mod redaction;
mod requester;
mod site_trunks;
mod softphone;
mod status;
mod trunk;
mod voicemail;

pub use ari::{AriLogin, ari_get, is_unsupported};
pub use config::{ConnectorConfig, PhoneRoutes, RecordingsConfig, TransferKeys, WaitingConfig};
pub use connector::Connector;
pub use error::ConnectorError;
pub use prompts::PromptLibrary;
pub use site_trunks::PbxEndpoints;
pub use status::ConnectorStatus;
pub use trunk::{NumberFormat, TrunkConfig};
