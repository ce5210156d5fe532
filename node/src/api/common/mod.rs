//! Helpers shared by the services: command submission, catch-up and access to records.

pub(crate) mod audit_reason;
pub(super) mod ca_key;
pub(crate) mod catch_up;
pub(crate) mod contact_history;
pub(crate) mod intake;
pub(crate) mod missing_records;
