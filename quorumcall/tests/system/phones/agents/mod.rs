//! Agents' and supervisors' phones and desktops.

mod busy_phones;
mod dead_phones;
pub mod desktop;
mod feature_codes;
mod hot_desking;
mod supervisor;
