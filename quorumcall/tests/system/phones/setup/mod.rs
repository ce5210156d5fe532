//! Connecting an Asterisk: the demo, FreePBX, softphones and credentials.

mod demo;
mod equal_sites;
mod freepbx;
mod migration;
mod password;
mod serve;
mod softphone;

use std::process::Command;

/// The address that [`add_network_interface`] assigns.
const INTERFACE_ADDRESS: &str = "10.9.0.1";

/// Gives the test's network namespace an interface with a default route, like an ordinary host. Both
/// ends of the link are in the namespace.
fn add_network_interface() {
    for command in [
        "link add lan type veth peer name unused",
        &format!("address add {INTERFACE_ADDRESS}/24 dev lan"),
        // A link-local IPv6 address would appear seconds later. Chromium aborts its requests
        // whenever an address changes.
        "link set lan addrgenmode none up",
        "link set unused addrgenmode none up",
        "route add default dev lan",
    ] {
        let status = Command::new("ip").args(command.split(' ')).status().expect("ip starts");
        assert!(status.success(), "ip {command}");
    }
    // Asterisk would wait seconds for each DNS response. A dropped query fails immediately.
    let rules = "add table inet dns; \
                 add chain inet dns out { type filter hook output priority 0; udp dport 53 drop; }";
    assert!(Command::new("nft").arg(rules).status().expect("nft starts").success());
}
