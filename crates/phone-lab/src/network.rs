//! A loopback-only network for one test, removed when its last process exits.
//!
//! Asterisk opens a port on all interfaces even when configured for loopback, so concurrent tests
//! would collide. The test binary therefore re-executes itself for a single test in new Linux
//! network and PID namespaces (`unshare`). Every process that the test starts ends with it.

use std::any::type_name;
use std::env;
use std::ffi::OsStr;
use std::fs;
use std::net::{IpAddr, SocketAddr};
use std::process::{Command, Stdio};

/// The environment variable that tells a test process that it is already inside its own network
/// namespace.
const IN_NAMESPACE_ENV: &str = "QUORUMCALL_PHONE_LAB";

/// Returns a command that runs `program` in a new loopback-only network namespace.
///
/// All processes that `program` starts are killed when it exits, or when the thread that spawned
/// the command exits.
pub fn command(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new("setpriv");
    command.args(["--pdeathsig", "KILL", "unshare", "--net", "--pid", "--fork", "--kill-child"]);
    // Keep the shell as PID 1, since the first process in a namespace must reap orphans.
    command.args(["--mount-proc", "sh", "-c", "ip link set lo up && \"$0\" \"$@\"; exit $?"]);
    command.arg(program).stdin(Stdio::null());
    command
}

/// Silently drops all packets between two addresses, in both directions.
///
/// # Panics
///
/// Panics outside a test network, so that no other firewall is modified.
pub fn cut_link(first: IpAddr, second: IpAddr) {
    let filter = |from, to| format!("ip saddr {from} ip daddr {to}");
    drop_packets(&[filter(first, second), filter(second, first)]);
}

/// Drops all traffic between `peers` and `server`, including the clients at the server's IP
/// address.
///
/// Each peer is a pair of its listen address and its source IP address. The listen address may
/// share the server's IP address, but the source address must be unique.
///
/// # Panics
///
/// Panics outside a test network, so that no other firewall is modified.
pub fn partition(server: SocketAddr, peers: &[(SocketAddr, IpAddr)]) {
    let (server_ip, port) = (server.ip(), server.port());
    let filters = peers.iter().flat_map(|(listens, comes_from)| {
        let peer_port = listens.port();
        [
            format!("ip saddr {server_ip} tcp dport {peer_port}"),
            format!("ip daddr {server_ip} tcp sport {peer_port}"),
            format!("ip saddr {comes_from} tcp dport {port}"),
            format!("ip daddr {comes_from} tcp sport {port}"),
        ]
    });
    drop_packets(&filters.collect::<Vec<_>>());
}

fn drop_packets(packets: &[String]) {
    let chain = "add table ip lab\nadd chain ip lab lost { type filter hook output priority 0; }\n";
    let rules = packets.iter().map(|which| format!("add rule ip lab lost {which} drop\n"));
    nft(&format!("{chain}{}", rules.collect::<String>()));
}

/// Restores all network links that the test has cut.
///
/// # Panics
///
/// Panics outside a test network, or if no link was cut.
pub fn heal() {
    nft("delete table ip lab\n");
}

fn nft(rules: &str) {
    let devices = fs::read_to_string("/proc/self/net/dev").expect("Linux");
    let devices: Vec<_> =
        devices.lines().filter_map(|line| Some(line.split_once(':')?.0.trim())).collect();
    assert_eq!(devices, ["lo"], "only a test network may be modified");
    let done = Command::new("nft").arg(rules).output().expect("nft (Debian's nftables)");
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
}

/// Returns the reason why this machine cannot give a test its own network namespace, or `None` if
/// it can.
fn unavailable_reason() -> Option<String> {
    match command("true").output() {
        Ok(output) if output.status.success() => None,
        Ok(output) => {
            let why = String::from_utf8_lossy(&output.stderr);
            Some(format!("no network of its own for a test: {}", why.trim()))
        }
        Err(error) => Some(format!("no setpriv: {error}")),
    }
}

/// Runs the calling test in its own network namespace, or reports a skip if that is impossible.
///
/// # Panics
///
/// Panics if the test fails, or if the closure is not defined in the test function itself.
pub fn run_isolated<F: AsyncFnOnce()>(test: F) {
    if env::var_os(IN_NAMESPACE_ENV).is_some() {
        let runtime =
            tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build();
        return runtime.expect("threads").block_on(test());
    }
    if let Some(obstacle) = unavailable_reason() {
        return test_support::skip(obstacle);
    }
    let _turn = test_support::ClusterPermit::acquire_idle();
    // The type name is `program::module::name::{{closure}}`, and the test name is `module::name`.
    let closure = type_name::<F>();
    let name = closure.split_once("::").map_or(closure, |(_, name)| name);
    let name = name.split("::{{").next().unwrap_or(name);
    let program = env::current_exe().expect("the current executable's path");
    let run = command(program)
        .args([name, "--exact", "--include-ignored", "--nocapture"])
        .env(IN_NAMESPACE_ENV, "1")
        .output()
        .expect("the binary started a moment ago");
    let (stdout, errors) =
        (String::from_utf8_lossy(&run.stdout), String::from_utf8_lossy(&run.stderr));
    print!("{stdout}");
    eprint!("{errors}");
    assert!(run.status.success(), "{name} failed in its network namespace: see above");
    assert!(stdout.contains(" 1 passed"), "{name} is not a test in this binary");
}
