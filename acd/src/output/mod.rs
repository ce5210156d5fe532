//! What applying a command produces: a reply, events, and the records and statistics that outlive
//! the state.

pub mod audit_log;
pub(crate) mod contact_file;
pub mod event;
pub mod event_history;
pub(crate) mod message_record;
pub mod metrics;
pub(crate) mod record;
pub mod reply;
pub mod report;
