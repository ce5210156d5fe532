//! The nftables rules that keep crashed calls' audio out of new calls.

use std::net::{Ipv4Addr, UdpSocket};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;
use std::{fs, io};

use cli::Failure;

use crate::console::Console;
use crate::layout::Layout;

const SAMPLE: &str = include_str!("../../../deploy/asterisk/stale-rtp.nft");
const SAMPLE_PORTS: &str = "10000-20000";
const FILE: &str = "stale-rtp.nft";
const NFT: &str = "/usr/sbin/nft";
/// Exceeds the burst that the rules allow at a closed port.
const PROBE_PACKETS: usize = 20;
/// The first byte of an RTP packet, which the rules match, and one of another protocol.
const RTP: u8 = 0x80;
const NOT_RTP: u8 = 0;

/// The packet filter that `gateway setup` has written for a gateway.
#[derive(Clone, Debug)]
pub struct RtpFilter {
    /// The file with the nftables rules.
    pub path: PathBuf,
    ports: RangeInclusive<u16>,
}

impl RtpFilter {
    /// Reads the filter in `gateway_dir`. Returns `None` if it is missing or has been emptied.
    pub fn find(gateway_dir: &Path) -> Option<Self> {
        let path = gateway_dir.join(FILE);
        let text = fs::read_to_string(&path).ok()?;
        let (start, end) = ports_of(&text)?.trim().split_once('-')?;
        Some(Self { path, ports: start.parse().ok()?..=end.parse().ok()? })
    }

    /// Loads the rules, through `sudo` if `with_sudo` is set. [`Self::is_active`] shows the result.
    pub fn load(&self, with_sudo: bool) {
        let words = &["sudo", "--non-interactive", NFT, "--file"][if with_sudo { 0 } else { 2 }..];
        let mut command = Command::new(words[0]);
        command.args(&words[1..]).arg(&self.path).stdout(Stdio::null()).stderr(Stdio::null());
        // The caller checks the effect instead.
        let _ = command.status();
    }

    /// Tests whether the kernel drops a stale stream. Unlike listing the rules, this needs no privileges.
    ///
    /// # Errors
    ///
    /// Fails if no RTP port is free on the loopback interface.
    pub fn is_active(&self) -> io::Result<bool> {
        let bind = |port| UdpSocket::bind((Ipv4Addr::LOCALHOST, port));
        let receiver = self.ports.clone().rev().find_map(|port| bind(port).ok());
        let (receiver, sender) = (receiver.ok_or(io::ErrorKind::AddrInUse)?, bind(0)?);
        let target = receiver.local_addr()?;
        // While the socket is connected elsewhere, its port counts as closed, yet Asterisk cannot take it.
        receiver.connect(target)?;
        for _ in 0..PROBE_PACKETS {
            sender.send_to(&[RTP; 12], target)?;
        }
        receiver.connect(sender.local_addr()?)?;
        sender.send_to(&[RTP; 12], target)?;
        sender.send_to(&[NOT_RTP; 12], target)?;
        let mut first = [0];
        receiver.set_read_timeout(Some(Duration::from_secs(1)))?;
        receiver.recv(&mut first)?;
        Ok(first == [NOT_RTP])
    }
}

fn ports_of(text: &str) -> Option<&str> {
    text.lines().find_map(|line| line.strip_prefix("define rtp_ports = "))
}

/// Returns the filter's path. Root loads the file, so it is not in Asterisk's directory.
pub(crate) fn path(layout: &Layout) -> PathBuf {
    layout.gateway_dir.join(FILE)
}

/// Returns whether `path` is the file that `quorumcall-stale-rtp.service` loads.
pub(crate) fn is_loaded_by_service(path: &Path) -> bool {
    path == Path::new("/etc/quorumcall/stale-rtp.nft")
}

/// Returns whether the program that `quorumcall-stale-rtp.service` runs is installed.
pub(crate) fn is_nft_installed() -> bool {
    Path::new(NFT).exists()
}

/// Returns Asterisk's range of RTP ports, or the usual range if Asterisk reports none.
pub(crate) fn query_ports(console: &dyn Console) -> Result<String, Failure> {
    let output = console.query("rtp show settings")?;
    let port = |name: &str| {
        output.lines().find_map(|line| line.trim().strip_prefix(name)?.trim().parse::<u16>().ok())
    };
    let range = port("Port start:").zip(port("Port end:"));
    Ok(range.map_or_else(|| SAMPLE_PORTS.to_owned(), |(start, end)| format!("{start}-{end}")))
}

pub(crate) fn render(ports: &str) -> String {
    SAMPLE.replace(SAMPLE_PORTS, ports)
}

/// Returns whether `text` is the sample with any range of ports.
pub(crate) fn is_generated(text: &str) -> bool {
    ports_of(text).is_some_and(|ports| render(ports) == text)
}
