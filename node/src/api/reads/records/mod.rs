//! Queries of closed contacts and audit entries, and the auditing of those queries.

pub(crate) mod access;
pub(crate) mod audit;
pub(crate) mod column_page;
pub(crate) mod customers;
pub(crate) mod erasures;
pub(crate) mod list;
pub(crate) mod list_position;
pub(crate) mod read_audit;
pub(crate) mod repeats;
pub(crate) mod search;
pub(crate) mod service_status;
pub(crate) mod settled_periods;
pub(crate) mod text_search;
pub(crate) mod unreached;
