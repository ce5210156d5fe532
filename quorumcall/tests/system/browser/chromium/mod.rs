//! The browser of the web app tests. The phone tests share its driver.

mod driver;

use std::path::Path;
use std::process::Command;

pub use self::driver::{Browser, SuspendGuard};
use super::hostnames::DOMAIN;
use crate::world::loopback_ip;

impl Browser {
    /// Starts a browser that resolves the test gateways' hostnames, with a fresh profile in `dir`.
    pub fn start(dir: &Path, time_zone: &str) -> Self {
        let mut shell = Command::new("sh");
        shell.env("TZ", time_zone);
        let names = format!("--host-resolver-rules=MAP *.{DOMAIN} {}", loopback_ip());
        Self::launch(shell, dir, &[&names])
    }
}
