//! Agents' sessions, states, phones and roster entries.

mod phones;
mod roster;
mod sessions;
mod softphones;
mod states;
mod work_sites;
