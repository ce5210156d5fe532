//! Agents' and supervisors' phones and desktops.

mod access;
mod busy_phones;
mod dead_phones;
pub mod desktop;
mod feature_codes;
mod hot_desking;
mod supervisor;
