//! Checks of the SIP listener, the media address, and the STUN and TURN servers, from this host.

use std::io;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::time::{Duration, SystemTime};

use i18n::{localise_received, tr};
use softphone::probe::{self, ProbeError};
use softphone::{IceUrl, SoftphoneConfig};
use tokio::time::timeout;
use upstream::outbound::system_roots;

use super::{Finding, Status};

const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

pub(super) async fn check(config: &SoftphoneConfig) -> Vec<Finding> {
    let mut findings = vec![
        Finding::new("sip", config.listen, check_sip(config.listen).await),
        Finding::new("media-address", config.media_address, check_address(config.media_address)),
    ];
    for url in &config.ice.stun {
        findings.push(Finding::new("stun", url, check_stun(url).await));
    }
    for url in &config.ice.turn {
        findings.push(Finding::new("turn", url, check_turn(url, config).await));
    }
    if config.ice.turn.is_empty() {
        let result = (Status::Warning, tr!("gateway-check-turn-absent"));
        findings.push(Finding::new("turn", "softphone.turn", result));
    }
    findings
}

/// Returns whether `address` belongs to one of this host's interfaces.
pub(super) fn is_local(address: IpAddr) -> bool {
    UdpSocket::bind((address, 0)).is_ok()
}

fn check_address(address: IpAddr) -> (Status, &'static str) {
    if address.is_loopback() {
        (Status::Warning, tr!("gateway-check-media-loopback"))
    } else if is_local(address) {
        (Status::Ok, tr!("gateway-check-media-local"))
    } else {
        (Status::Warning, tr!("gateway-check-media-remote"))
    }
}

async fn check_sip(listen: SocketAddr) -> (Status, &'static str) {
    match with_timeout(probe::sip_options(listen)).await {
        Ok(()) => (Status::Ok, tr!("gateway-check-sip-ok")),
        Err(ProbeError::Unexpected) => (Status::Failed, tr!("gateway-check-sip-foreign")),
        Err(_) => (Status::Failed, tr!("gateway-check-sip-down")),
    }
}

async fn check_stun(url: &IceUrl) -> (Status, String) {
    match with_timeout(probe::stun_binding(url)).await {
        Ok(mapped) => (Status::Ok, tr!("gateway-check-stun-ok", address = mapped.ip())),
        Err(error) => (Status::Failed, describe(error)),
    }
}

async fn check_turn(url: &IceUrl, config: &SoftphoneConfig) -> (Status, String) {
    let credentials = config.ice.credentials("gateway:check", SystemTime::now());
    let probe = probe::turn_allocation(url, &credentials, config.media_address, system_roots());
    match with_timeout(probe).await {
        Ok(address) => (Status::Ok, tr!("gateway-check-turn-ok", address)),
        Err(error) => (Status::Failed, describe(error)),
    }
}

async fn with_timeout<T>(
    probe: impl Future<Output = Result<T, ProbeError>>,
) -> Result<T, ProbeError> {
    timeout(PROBE_TIMEOUT, probe).await.map_err(io::Error::from)?
}

fn describe(error: ProbeError) -> String {
    match error {
        ProbeError::Io(error) => {
            let error = error.to_string();
            tr!("gateway-check-server-unreachable", error = localise_received(&error))
        }
        ProbeError::Unexpected => tr!("gateway-check-server-unexpected").into(),
        ProbeError::Rejected(code) => tr!("gateway-check-server-rejected", code),
        ProbeError::Credentials => tr!("gateway-check-turn-credentials").into(),
        ProbeError::OpenRelay => tr!("gateway-check-turn-open").into(),
        ProbeError::PeerForbidden => tr!("gateway-check-turn-forbidden").into(),
    }
}
