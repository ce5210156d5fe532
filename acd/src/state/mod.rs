//! The replicated state of the routing core: [`Centre`](crate::Centre) and its entities.

pub mod agent;
mod agent_scope;
pub(crate) mod call_leases;
pub mod catalogue;
pub(crate) mod centre;
pub mod contact;
pub mod dedup;
pub mod erasure;
pub mod identity;
pub(crate) mod island;
pub(crate) mod late_event;
pub(crate) mod lines;
pub(crate) mod matching;
pub mod members;
pub(crate) mod offer_block;
pub(crate) mod principal;
pub mod queue;
pub(crate) mod records;
pub(crate) mod request_quota;
pub(crate) mod roster;
pub mod site;
