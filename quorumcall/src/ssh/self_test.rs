//! Tests the set-up with a real login, with a temporary key that has no access to the cluster.
//!
//! The test therefore needs neither a quorum nor a user, and leaves nothing behind.

use std::fs;
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::thread::sleep;
use std::time::{Duration, Instant};

use cli::{Failure, unusable_identity};
use client::Identity;
use client::ssh_login::allow_test_key;
use i18n::{localise_received, tr};
use node::bootstrap::IDENTITY_FILE;

use super::machine::{failure, file_failure, run};
use super::node_socket;
use super::set_up::LocalNode;
use super::sshd::SshdSettings;

/// How long the node may take to bind its socket, and `sshd` to listen again.
const START_TIMEOUT: Duration = Duration::from_secs(5);
const RETRY_INTERVAL: Duration = Duration::from_millis(250);
const SSH_OPTIONS: [&str; 8] = [
    "-oBatchMode=yes",
    "-oConnectTimeout=30",
    "-oIdentitiesOnly=yes",
    "-oIdentityAgent=none",
    "-oLogLevel=ERROR",
    "-oServerAliveInterval=10",
    // The server is this machine, and the key is worthless.
    "-oStrictHostKeyChecking=no",
    "-oUserKnownHostsFile=/dev/null",
];

/// Why the test did not pass.
pub enum TestFailure {
    /// No login could be attempted.
    Untested(Failure),
    /// The login failed.
    Denied(Failure),
}

/// Logs in to `account` on this machine, and returns the address of `sshd`.
pub fn log_in(
    node: &LocalNode,
    account: &str,
    sshd: &SshdSettings,
) -> Result<SocketAddr, TestFailure> {
    let dir = tempfile::tempdir();
    let dir =
        dir.map_err(|error| TestFailure::Untested(file_failure(std::env::temp_dir(), error)))?;
    let key = dir.path().join("key");
    let address = prepare(node, sshd, &key).map_err(TestFailure::Untested)?;
    let (key, port) = (key.to_string_lossy(), address.port().to_string());
    let destination = format!("{account}@{}", address.ip());
    let target = ["-F", "none", "-i", &key, "-p", &port, &destination, "quorumcall --version"];
    let attempt = || match run("ssh", &[&SSH_OPTIONS[..], &target].concat())? {
        printed if printed.contains("quorumcall ") => Ok(address),
        printed => Err(printed),
    };
    // The first attempt may reach `sshd` before it has reloaded.
    attempt().or_else(|_| attempt()).map_err(|error: String| {
        let remedy = match sshd.restrictions().join("; ") {
            settings if settings.is_empty() => tr!("ssh-test-denied-remedy", account),
            settings => tr!("ssh-test-restricted-remedy", account, settings),
        };
        TestFailure::Denied(failure(tr!("ssh-test-denied", error), remedy))
    })
}

/// Creates the key in `key_file` and has the node accept it. Returns the address of `sshd`.
fn prepare(node: &LocalNode, sshd: &SshdSettings, key_file: &Path) -> Result<SocketAddr, Failure> {
    run(
        "ssh-keygen",
        &["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", &key_file.to_string_lossy()],
    )
    .map_err(|why| failure(why, tr!("ssh-test-client-remedy")))?;
    let public = key_file.with_extension("pub");
    let key = fs::read_to_string(&public).map_err(|error| file_failure(&public, error))?;

    let file = node.dir.join(IDENTITY_FILE);
    if !file.exists() {
        return Err(failure(tr!("ssh-set-up-no-node"), tr!("ssh-set-up-no-node-remedy")));
    }
    let Identity { principal, cluster, .. } =
        Identity::load(&file).map_err(|error| unusable_identity(&file, &error))?;
    let registered = retry(|| match allow_test_key(&node_socket(), key.trim()) {
        Ok(responder) if responder == format!("{principal} {cluster}") => Ok(()),
        Ok(_) => Err(tr!("ssh-test-other-node").to_owned()),
        Err(why) => Err(localise_received(&why).into_owned()),
    });
    registered.map_err(|why| match node.unit {
        Some(unit) => failure(why, tr!("ssh-test-service-remedy", unit)),
        None => failure(why, tr!("ssh-test-node-remedy", dir = node.dir.display())),
    })?;

    if !sshd.accepts_software_keys() {
        return Err(failure(tr!("ssh-test-hardware-keys"), tr!("ssh-test-hardware-keys-remedy")));
    }
    let addresses = sshd.addresses();
    let is_open =
        |address: &&SocketAddr| TcpStream::connect_timeout(address, START_TIMEOUT).is_ok();
    retry(|| addresses.iter().find(is_open).copied().ok_or(())).map_err(|()| {
        let addresses = addresses.iter().map(SocketAddr::to_string).collect::<Vec<_>>().join(", ");
        failure(tr!("ssh-test-sshd-down", addresses), tr!("ssh-test-sshd-down-remedy"))
    })
}

fn retry<T, E>(attempt: impl Fn() -> Result<T, E>) -> Result<T, E> {
    let deadline = Instant::now() + START_TIMEOUT;
    loop {
        match attempt() {
            Err(_) if Instant::now() < deadline => sleep(RETRY_INTERVAL),
            result => return result,
        }
    }
}
