//! The nftables rules that keep crashed calls' audio out of new calls.

use std::path::{Path, PathBuf};

use cli::Failure;

use crate::console::Console;
use crate::layout::Layout;

const SAMPLE: &str = include_str!("../../../deploy/asterisk/stale-rtp.nft");
const SAMPLE_PORTS: &str = "10000-20000";

/// Returns the filter's path. Root loads the file, so it is not in Asterisk's directory.
pub(crate) fn path(layout: &Layout) -> PathBuf {
    layout.gateway_dir.join("stale-rtp.nft")
}

/// Returns whether `path` is the file that `quorumcall-stale-rtp.service` loads.
pub(crate) fn is_loaded_by_service(path: &Path) -> bool {
    path == Path::new("/etc/quorumcall/stale-rtp.nft")
}

/// Returns whether the program that `quorumcall-stale-rtp.service` runs is installed.
pub(crate) fn is_nft_installed() -> bool {
    Path::new("/usr/sbin/nft").exists()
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
    let ports = text.lines().find_map(|line| line.strip_prefix("define rtp_ports = "));
    ports.is_some_and(|ports| render(ports) == text)
}
