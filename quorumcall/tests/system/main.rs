//! System tests: the binary together with other software, such as Asterisk, Chromium and OpenSSH.
//!
//! `.ci/system` installs that software and runs these tests. Each top-level module is an area that
//! it can select. A test fails if its tool is missing.

mod browser;
#[path = "../common/mod.rs"]
mod common;
mod deployment;
mod interop;
mod mail;
mod phones;
mod ssh;

use common::{
    backups, demo_run, http, load_generator, orchestrated, pane, past_days, probing, receiver,
    sites, web_user, world,
};
