//! Tests of configuration, authorisation, auditing and undo.

mod canned_replies;
pub mod code_lists;
mod configuration;
mod data_access;
mod identities;
mod operators;
mod requests;
mod roles;
mod scopes;
mod undo;
mod whole;
