//! A simulated computer: a second network namespace, linked only to the test's own.

use std::io::Read;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU8, Ordering::Relaxed};

use crate::network::{HOST_LINK_PREFIX, assert_isolated, run};

static NEXT_SUBNET: AtomicU8 = AtomicU8::new(1);

/// A computer in the subnet `10.0.N.0/24`. It reaches the addresses that
/// [`add_address`](crate::network::add_address) has added, but not the test's loopback addresses.
pub struct Host {
    /// The process that keeps the namespace alive.
    holder: Child,
    subnet: u8,
}

impl Host {
    /// Creates a host whose address ends in 2.
    ///
    /// # Panics
    ///
    /// Panics outside a test network.
    pub fn start() -> Self {
        assert_isolated();
        let mut command = Command::new("unshare");
        command.args(["--net", "sh", "-c", "echo && exec sleep infinity"]).stdout(Stdio::piped());
        let subnet = NEXT_SUBNET.fetch_add(1, Relaxed);
        let mut host = Self { holder: command.spawn().expect("unshare"), subnet };
        let mut output = host.holder.stdout.take().expect("a pipe");
        output.read_exact(&mut [0]).expect("the namespace is created");

        let (link, id) = (format!("{HOST_LINK_PREFIX}{subnet}"), host.holder.id());
        run(Command::new("sh").arg("-ec").arg(format!(
            "ip link add {link} up type veth peer name uplink netns {id}
            ip address add 10.0.{subnet}.1/24 dev {link}"
        )));
        host.run_script("ip link set lo up; ip link set uplink addrgenmode none up");
        host.set_address(2);
        host
    }

    /// Returns a command that runs `program` on this host.
    pub fn command(&self, program: &str) -> Command {
        command_in(self.pid(), program)
    }

    /// Returns the N of the host's subnet, `10.0.N.0/24`.
    pub fn subnet(&self) -> u8 {
        self.subnet
    }

    pub(crate) fn pid(&self) -> u32 {
        self.holder.id()
    }

    /// Replaces the host's address, as a move from Wi-Fi to Ethernet does.
    pub fn set_address(&self, last_octet: u8) {
        let subnet = self.subnet;
        self.run_script(&format!(
            "ip address flush dev uplink
            ip address add 10.0.{subnet}.{last_octet}/24 dev uplink
            ip route replace default via 10.0.{subnet}.1"
        ));
    }

    /// Drops the host's packets of `protocols`, such as `tcp, udp`. They are dropped on arrival, so
    /// that senders get no error.
    pub fn block(&self, protocols: &str) {
        let link = format!("{HOST_LINK_PREFIX}{}", self.subnet);
        for (mut nft, device) in [(Command::new("nft"), &*link), (self.command("nft"), "uplink")] {
            run(nft.arg(format!(
                "add table inet {link}
                add chain inet {link} blocked {{ type filter hook input priority 0; }}
                add rule inet {link} blocked iifname {device} meta l4proto {{ {protocols} }} drop"
            )));
        }
    }

    /// Undoes [`Self::block`].
    pub fn unblock(&self) {
        for mut nft in [Command::new("nft"), self.command("nft")] {
            run(nft.arg(format!("delete table inet {HOST_LINK_PREFIX}{}", self.subnet)));
        }
    }

    /// Destroys the TCP sockets of exited processes, as a power cut does. The kernel would otherwise
    /// retransmit their unacknowledged data after [`Self::unblock`].
    ///
    /// # Panics
    ///
    /// Panics if a socket remains, as on a kernel without `CONFIG_INET_DIAG_DESTROY`.
    pub fn destroy_orphaned_sockets(&self) {
        let orphans = "--no-header --numeric --tcp state fin-wait-1 state closing state last-ack";
        self.run_script(&format!("ss --kill {orphans}; ! ss {orphans} | grep . >&2"));
    }

    /// Runs a shell script on this host, and panics if it fails.
    pub fn run_script(&self, script: &str) {
        run(self.command("sh").args(["-ec", script]));
    }
}

/// Returns a command that runs `program` in the network namespace of the process `pid`.
pub(crate) fn command_in(pid: u32, program: &str) -> Command {
    let mut command = Command::new("nsenter");
    command.args(["--net", "--target", &pid.to_string(), program]);
    command
}

impl Drop for Host {
    fn drop(&mut self) {
        // The process may already have exited.
        let _ = self.holder.kill();
        let _ = self.holder.wait();
    }
}
