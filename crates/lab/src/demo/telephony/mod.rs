//! Telephony for the demo: a private Asterisk instance and its connector.
//!
//! ```text
//!  any SIP phone ── sip:600@… ──▶ Asterisk ◀── ARI ──▶ quorumcall gateway run ◀── streams ──▶ cluster
//!                                    ├─ the agents' phones: an extension that talks
//!                                    └─ the user's softphone, through the web app's gateway
//! ```
//!
//! The installed Asterisk is started as the current user with its own files. Any instance already
//! running, and its ports, are left alone. Both processes are [guarded](crate::local::guard), so they exit
//! with the demo.

mod echo_caller;
mod files;
mod installed;
mod tune;

use std::ffi::OsStr;
use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::time::Duration;

use cli::{ErrorCode, Failure};
use client::Client;
use i18n::tr;
use tokio::net::UdpSocket;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};

use self::files::AsteriskAccess;
use super::tracking::shared_state::Phase;
use crate::local::guard::GuardedChild;
use crate::local::{Port, bind_any};

/// The connector's principal, as in centre.toml.
pub(super) const PRINCIPAL: &str = "pbx";
/// The subdirectory of the demo's directory that holds the Asterisk and connector files. Their logs
/// are stored next to it.
pub(super) const DIR: &str = "asterisk";
/// The extension that the user dials to reach the demo, as defined in `extensions.conf`.
const NUMBER: &str = "600";
/// The extension of the IVR flow.
const FLOW_NUMBER: &str = "601";
/// Preferred SIP port, so that redialling works across runs.
const SIP_PORT: u16 = 15_060;
/// Asterisk startup timeout, generous for busy machines.
const BOOT_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Whether telephony is available.
pub(super) enum Telephony {
    /// The user did not request telephony.
    Disabled,
    /// Asterisk is unavailable on this machine, for the given reason.
    Missing(String),
    /// Asterisk is running and ready for calls.
    Ready(Pbx),
}

/// A running Asterisk, stopped on drop.
pub(super) struct Pbx {
    /// The demo's directory.
    home: PathBuf,
    access: AsteriskAccess,
    asterisk: GuardedChild,
}

impl Telephony {
    /// Starts Asterisk on `host`, if it is installed.
    pub async fn prepare(dir: &Path, host: Option<IpAddr>) -> Result<Self, Failure> {
        let program = match installed::find() {
            Ok(program) => program,
            Err(why) => return Ok(Self::Missing(why)),
        };
        let host = host.unwrap_or(Ipv4Addr::LOCALHOST.into());
        let started = Pbx::start(&program, dir, host).await;
        started.map(Self::Ready).map_err(|error| failure(&error, dir))
    }

    /// Returns instructions for callers, or `None` if telephony was not requested.
    pub fn instructions(&self) -> Option<String> {
        match self {
            Self::Disabled => None,
            Self::Missing(why) => {
                let remedy = installed::remedy();
                Some(tr!("demo-telephony-unavailable", why, remedy))
            }
            Self::Ready(telephone) => {
                let address = telephone.uri();
                let hint = tr!("demo-call-hint", address);
                Some(tr!("demo-ivr-hint", hint, menu = FLOW_NUMBER))
            }
        }
    }

    pub fn pbx(&self) -> Option<&Pbx> {
        match self {
            Self::Ready(telephone) => Some(telephone),
            Self::Disabled | Self::Missing(_) => None,
        }
    }
}

impl Pbx {
    async fn start(program: &Path, dir: &Path, host: IpAddr) -> io::Result<Self> {
        let home = std::path::absolute(dir)?;
        let access = allocate_access(host, media_address(host))?;
        files::write(&home.join(DIR), &access)?;
        let config = home.join(DIR).join("etc/asterisk.conf");
        let args = [OsStr::new("-f"), OsStr::new("-C"), config.as_os_str()];
        let asterisk = GuardedChild::start(program, args, &home.join("asterisk.log"))?;
        let mut telephone = Self { home, access, asterisk };
        let until = Instant::now() + BOOT_TIMEOUT;
        while !sip_responds(telephone.access.sip).await {
            if telephone.asterisk.has_exited() {
                return Err(io::Error::other(tr!("demo-asterisk-exited")));
            }
            if Instant::now() >= until {
                return Err(io::Error::other(tr!("demo-asterisk-no-sip")));
            }
            sleep(POLL_INTERVAL).await;
        }
        Ok(telephone)
    }

    /// Returns the SIP URI to call.
    pub fn uri(&self) -> String {
        format!("sip:{NUMBER}@{}", self.access.sip)
    }

    /// Returns the `[softphone]` table for the web app's gateway.
    pub fn softphone_config(&self) -> String {
        let AsteriskAccess { media, softphone, .. } = self.access;
        format!("[softphone]\nmedia_address = \"{media}\"\nlisten = \"{softphone}\"\n")
    }

    /// Starts calling the user whenever they are available, until the demo closes.
    pub fn start_echo_caller(&self, client: Client, phase: watch::Receiver<Phase>) {
        tokio::spawn(echo_caller::run(self.home.join(DIR).join("lib"), client, phase));
    }

    /// Starts this binary as the connector with `identity`, after which agents answer calls.
    pub fn start_connector(&self, identity: &Path) -> Result<GuardedChild, Failure> {
        let start = || {
            let config = self.home.join(DIR).join("gateway.toml");
            let identity = std::path::absolute(identity)?;
            let text = files::connector_config(&identity, &self.access);
            GuardedChild::start_gateway(&config, &text, &self.home.join("gateway.log"))
        };
        start().map_err(|error| failure(&error, &self.home))
    }
}

/// Returns the address for the softphone's audio. ICE avoids loopback, so a loopback `host` is
/// replaced by the source address of the default route, if there is one.
fn media_address(host: IpAddr) -> IpAddr {
    let default_source = || {
        let socket = std::net::UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).ok()?;
        // This selects a route and sends nothing. The address is reserved for documentation.
        socket.connect((Ipv4Addr::new(203, 0, 113, 1), 9)).ok()?;
        Some(socket.local_addr().ok()?.ip())
    };
    if host.is_loopback() { default_source().unwrap_or(host) } else { host }
}

/// Picks free ports on `host` and a new connector password for the demo's Asterisk.
fn allocate_access(host: IpAddr, media: IpAddr) -> io::Result<AsteriskAccess> {
    let free = |port| {
        let udp = std::net::UdpSocket::bind((host, port))?;
        let address = udp.local_addr()?;
        TcpListener::bind(address).map(|_| address)
    };
    // A port that is free for UDP may be taken for TCP.
    let sip = free(SIP_PORT).or_else(|_| bind_any(free))?;
    let ari = Port::reserve()?.address;
    let softphone = std::net::UdpSocket::bind((host, 0))?.local_addr()?;
    let password = format!("{:032x}", rand::random::<u128>());
    Ok(AsteriskAccess { sip, ari, softphone, media, password })
}

/// Returns whether a SIP server responds at this address.
async fn sip_responds(sip: SocketAddr) -> bool {
    let probe = async {
        let socket = UdpSocket::bind((sip.ip(), 0)).await?;
        socket.connect(sip).await?;
        let own = socket.local_addr()?;
        let request = format!(
            "OPTIONS sip:{sip} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{number}\r\n\
             Max-Forwards: 1\r\nFrom: <sip:demo@{own}>;tag={number}\r\nTo: <sip:{sip}>\r\n\
             Call-ID: {number}\r\nCSeq: 1 OPTIONS\r\nContent-Length: 0\r\n\r\n",
            number = rand::random::<u64>()
        );
        socket.send(request.as_bytes()).await?;
        // Any response will do.
        socket.recv(&mut [0; 16]).await
    };
    matches!(timeout(POLL_INTERVAL, probe).await, Ok(Ok(_)))
}

fn failure(error: &io::Error, dir: &Path) -> Failure {
    Failure::new(
        ErrorCode::LocalCluster,
        tr!("demo-pbx-failed"),
        error.to_string(),
        tr!("demo-pbx-failed-remedy", folder = dir.display()),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn sip_probe_detects_server_on_allocated_port() {
        let host = IpAddr::from(Ipv4Addr::LOCALHOST);
        let first = allocate_access(host, host).expect("free ports");
        assert!(!sip_responds(first.sip).await);
        let phone = UdpSocket::bind(first.sip).await.expect("the port is free");
        let other = allocate_access(host, host).expect("free ports");
        assert_ne!((first.sip, first.password), (other.sip, other.password));
        tokio::spawn(async move {
            loop {
                let (_, from) = phone.recv_from(&mut [0; 1_500]).await.expect("a question");
                phone.send_to(b"SIP/2.0 404 Not Found\r\n\r\n", from).await.expect("sent");
            }
        });
        // On a busy machine, a response may arrive too late.
        while !sip_responds(first.sip).await {}
    }
}
