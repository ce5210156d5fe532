//! Fixtures shared by the test targets `all` and `system`. They need only the binary and loopback.

#![allow(dead_code, reason = "each target uses a part of the fixtures")]

pub mod backups;
pub mod demo_run;
pub mod http;
pub mod load_generator;
pub mod orchestrated;
pub mod pane;
pub mod past_days;
pub mod probing;
pub mod receiver;
pub mod served_site;
pub mod sites;
pub mod web_user;
pub mod world;
