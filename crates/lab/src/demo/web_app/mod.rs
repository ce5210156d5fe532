//! Serves the web app to the demo's user, who acts as agent `you`, and the chat's sample page.
//!
//! ```text
//!  browser ── address shown in the console ──▶ [proxy] ── signs in as `you`
//!          ── everything else ───────────────▶ [proxy] ──▶ quorumcall gateway run ──▶ cluster
//! ```

mod sandbox;
mod sign_in_proxy;

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use acd::command::{Command, IdentityCommand};
use acd::ids::PrincipalId;
use acd::limits::INVITATION_FOR;
use acd::time::LogTime;
use client::{Client, Invitation};
use i18n::{localise_received, tr};
use tokio::net::TcpListener;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use self::sign_in_proxy::SignInProxy;
use super::scenario::plan::{SITES, USER_AGENT_ID, WIDGET_QUEUE};
use super::telephony::Pbx;
use crate::local::Port;
use crate::local::guard::GuardedChild;

/// Gateway startup timeout, generous for busy machines.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The web app, stopped on drop.
pub(super) struct WebApp {
    /// Status lines that give the web app's addresses, or why it is unavailable.
    pub status_lines: Vec<String>,
    /// Lines that give the API key and a first request. Too long for the console.
    pub sandbox_lines: Vec<String>,
    _serving: Option<WebAppHandles>,
    _standby: Option<StandbyGateway>,
}

/// A gateway at a second site, stopped on drop. Without it, the failure matrix would list the web app
/// and the chat as single points of failure.
struct StandbyGateway {
    _process: GuardedChild,
    _ports: [Port; 2],
}

impl StandbyGateway {
    fn start(dir: &Path, identity: &Path) -> io::Result<Self> {
        let (web, chat) = (Port::reserve()?, Port::reserve()?);
        let (address, notice) = (format!("http://{}", web.address), tr!("demo-pace-notice"));
        let text = config(&std::path::absolute(identity)?, SITES[1], web.address, &address, notice)
            + &chat_config(chat.address);
        let (file, log) = (identity.with_file_name("standby.toml"), dir.join("standby.log"));
        Ok(Self { _process: GuardedChild::start_gateway(&file, &text, &log)?, _ports: [web, chat] })
    }
}

struct WebAppHandles {
    _proxy: JoinSet<()>,
    _gateway: GuardedChild,
    _port: Port,
    chat: Port,
}

impl WebApp {
    /// Starts the web app on a gateway with `identity`. `client` must have the admin role.
    /// `notice` is shown on every screen, and is the last status line. Without one, the screens
    /// say only that the traffic is accelerated. With a `pbx`, the web app has a softphone.
    pub async fn open(
        dir: &Path,
        identity: &Path,
        client: &Client,
        now: LogTime,
        notice: Option<String>,
        pbx: Option<&Pbx>,
    ) -> Self {
        let shown = notice.as_deref().unwrap_or(tr!("demo-pace-notice"));
        let mut app = match serve(dir, identity, client, now, shown, pbx).await {
            Ok((address, sandbox_lines, serving)) => {
                let wall = format!("{address}/wall");
                let mut status_lines = vec![
                    tr!("demo-web-app-link", address),
                    tr!("demo-chat-link", address = format!("http://{}", serving.chat.address)),
                    tr!("demo-admin-link", address = format!("{address}/admin")),
                    tr!("demo-wallboard-link", address = wall),
                ];
                if pbx.is_some() {
                    status_lines.insert(1, tr!("demo-softphone-hint").to_owned());
                }
                Self { status_lines, sandbox_lines, _serving: Some(serving), _standby: None }
            }
            Err(why) => {
                let status_lines = vec![tr!("demo-web-app-unavailable", why)];
                Self { status_lines, sandbox_lines: Vec::new(), _serving: None, _standby: None }
            }
        };
        app.status_lines.extend(notice);
        app
    }

    /// Starts a second gateway with `identity`, at another site.
    pub fn with_standby(mut self, dir: &Path, identity: &Path) -> Self {
        match StandbyGateway::start(dir, identity) {
            Ok(standby) => Self { _standby: Some(standby), ..self },
            Err(why) => {
                self.status_lines.push(tr!("demo-web-app-unavailable", why));
                self
            }
        }
    }
}

/// Starts the gateway and the sign-in proxy. Also returns the URL that signs a browser in as the
/// demo agent `you`, and the instructions for the sandbox.
async fn serve(
    dir: &Path,
    identity: &Path,
    client: &Client,
    now: LogTime,
    notice: &str,
    pbx: Option<&Pbx>,
) -> io::Result<(String, Vec<String>, WebAppHandles)> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
    let (port, chat) = (Port::reserve()?, Port::reserve()?);
    let gateway = port.address;
    let proxy = SignInProxy::new(listener.local_addr()?, gateway, &invite(client, now).await?);
    let log = dir.join("pages.log");
    let mut text =
        config(&std::path::absolute(identity)?, SITES[0], gateway, proxy.address(), notice);
    text += &chat_config(chat.address);
    text.extend(pbx.map(Pbx::softphone_config));
    let mut process =
        GuardedChild::start_gateway(&identity.with_file_name("pages.toml"), &text, &log)?;
    let sandbox_lines = sandbox::open(client, gateway).await?;
    let started = async {
        while !proxy.is_gateway_up().await && !process.has_exited() {
            sleep(POLL_INTERVAL).await;
        }
    };
    let in_time = timeout(STARTUP_TIMEOUT, started).await.is_ok();
    if !in_time || process.has_exited() {
        let log = log.display();
        return Err(io::Error::other(tr!("demo-gateway-failed", log)));
    }
    let address = proxy.sign_in_url();
    let mut proxies = JoinSet::new();
    proxies.spawn(Arc::new(proxy).open(listener));
    Ok((
        address,
        sandbox_lines,
        WebAppHandles { _proxy: proxies, _gateway: process, _port: port, chat },
    ))
}

/// Invites the demo agent `you` to choose a password, as an administrator would.
async fn invite(client: &Client, now: LogTime) -> io::Result<Invitation> {
    let principal =
        PrincipalId::new(USER_AGENT_ID).map_err(|why| io::Error::other(why.to_string()))?;
    let invitation = Invitation::draw();
    let command = Command::Identity(IdentityCommand::Invite {
        principal,
        invitation: invitation.public(),
        expires: now.plus(INVITATION_FOR),
    });
    match client.administer(&command, Some("demonstration")).await {
        Ok(_) => Ok(invitation),
        Err(error) => Err(io::Error::other(localise_received(&error.to_string()).into_owned())),
    }
}

/// Returns the configuration of a gateway that browsers reach at `address`.
fn config(identity: &Path, site: &str, gateway: SocketAddr, address: &str, notice: &str) -> String {
    format!(
        "identity = {identity:?}\nsite = \"{site}\"\n[http]\nlisten = \"{gateway}\"\n\
         [pages]\naddress = \"{address}\"\nnotice = {notice:?}\n"
    )
}

fn chat_config(listen: SocketAddr) -> String {
    format!(
        "[chat]\nlisten = \"{listen}\"\naddress = \"http://{listen}\"\nqueue = \"{WIDGET_QUEUE}\"\n\
         origins = [\"http://{listen}\"]\nsample_page = true\nsurvey = [\"csat\", \"nps\"]\n"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gateway_parses_generated_config() {
        let dir = tempfile::tempdir().expect("a folder");
        let path = dir.path().join("pages.toml");
        let listen = "127.0.0.1:40123".parse().expect("a valid address");
        let identity = Path::new("/tmp/a \"b\"/desktops.identity");
        let text = config(identity, SITES[0], listen, "http://127.0.0.1:40124", "Демо: \"a\"");
        std::fs::write(&path, text).expect("writable");
        let served = gateway::ServicesConfig::load(&path).expect("a configuration");
        assert_eq!(served.identity, identity);
        let http = served.http.expect("the gateway serves HTTP");
        assert_eq!(http.listen, listen);
        assert!(http.pages.is_some());
    }
}
