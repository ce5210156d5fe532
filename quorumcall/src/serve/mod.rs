//! `quorumcall serve`: creates or resumes a complete site.
//!
//! This process runs the gateway, and `quorumcall node start` as its child. The first start also
//! configures the centre through the node's API, so every step is authorised and audited. Later
//! starts need neither a quorum nor the administrator's identity.

mod args;
mod directory;
mod node_process;
mod setup;

use std::future::pending;
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::time::Duration;

use cli::{ErrorCode, Failure, Options};
use client::Identity;
use gateway::ServicesConfig;
use i18n::{localise_received, tr};
use node::program::{end_foreground, run_in_foreground, say};
use tokio::net::TcpStream;
use tokio::time::sleep;

pub use self::args::ServeArgs;
use self::directory::SiteDirectory;
use self::node_process::NodeProcess;
use crate::errors;
use crate::gateway::{gateway_failure, load_config, runtime_failure};

const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// How long the gateway waits for the local node, before it starts with the other sites' nodes.
const NODE_WAIT: Duration = Duration::from_secs(10);

/// Runs the site until a shutdown signal, or until the node or the gateway fails.
pub fn run(args: &ServeArgs, options: &Options) -> Result<(), Failure> {
    let ended = run_in_foreground(&args.run, |stop| async move {
        let mut dir = SiteDirectory::open(args)?;
        let Err(failure) = run_site(&mut dir, args, options, stop).await else { return Ok(()) };
        if let Err(Failure { why, .. }) = dir.revert_addresses() {
            say(&why);
        }
        Err(failure)
    });
    let ended = ended.map_err(|failure| runtime_failure(&failure)).flatten();
    end_foreground(ended.as_ref().err().map(|failure| failure.code.exit_code()));
    ended
}

async fn run_site(
    dir: &mut SiteDirectory,
    args: &ServeArgs,
    options: &Options,
    mut stop: impl Future<Output = ()> + Unpin,
) -> Result<(), Failure> {
    let config = load_config(&dir.gateway_config(), tr!("serve-failed"))?;
    let mut node = tokio::select! {
        node = start_node(dir, args, &config) => node?,
        () = &mut stop => return Ok(()),
    };
    let stop = Box::pin(async {
        tokio::select! {
            () = stop => {}
            () = node.supervise() => {}
        }
    });
    let served = run_gateway(dir, config, options, stop).await;
    node.stop().await.and(served)
}

fn failure(why: impl Into<String>, remedy: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Serve, tr!("serve-failed"), why.into(), remedy.into())
}

/// Checks all ports, and starts the node. The gateway itself would retry a busy port indefinitely.
async fn start_node(
    dir: &SiteDirectory,
    args: &ServeArgs,
    config: &ServicesConfig,
) -> Result<NodeProcess, Failure> {
    let lock = node_process::wait_for_previous(dir).await?;
    let mut listeners = vec![bind(&dir.settings.listen, "--listen")?];
    let flags = [("--web-listen", args.web_listen), ("--chat-listen", args.chat_listen)];
    for ((flag, requested), address) in flags.into_iter().zip(gateway_addresses(config)) {
        if requested.is_some() && requested != address {
            let remedy = tr!("serve-config-edited-remedy", file = dir.gateway_config().display());
            return Err(failure(tr!("serve-config-edited", flag), remedy));
        }
        listeners.extend(address.map(|address| bind(&address.to_string(), flag)).transpose()?);
    }
    drop(listeners);
    NodeProcess::start(dir, &args.run, lock)
}

/// Returns the listen addresses of the web app and of the chat.
fn gateway_addresses(config: &ServicesConfig) -> [Option<SocketAddr>; 2] {
    let chat = config.channels.chat.as_ref();
    [config.http.as_ref().map(|http| http.listen), chat.map(|chat| chat.listen)]
}

fn bind(address: &str, flag: &str) -> Result<TcpListener, Failure> {
    TcpListener::bind(address).map_err(|error| {
        let why = localise_received(&error.to_string()).into_owned();
        failure(tr!("serve-listen-failed", address, why), tr!("serve-listen-remedy", flag))
    })
}

async fn run_gateway(
    dir: &mut SiteDirectory,
    config: ServicesConfig,
    options: &Options,
    mut stop: impl Future<Output = ()> + Unpin,
) -> Result<(), Failure> {
    let prepare = async {
        let identity = setup::prepare(dir, &config, options.time_zone.as_ref()).await?;
        if let Err(failure) = setup::wait_for_node(dir, &identity, NODE_WAIT).await {
            say(&tr!("serve-waiting", why = failure.why));
        }
        Ok::<_, Failure>(identity)
    };
    let identity = tokio::select! {
        identity = prepare => identity?,
        () = &mut stop => return Ok(()),
    };
    dir.confirm_addresses();
    let announce = async {
        wait_until_ready(dir, &config, &identity).await;
        print_addresses(dir, &config).await;
        pending().await
    };
    let ended = tokio::select! {
        ended = gateway::serve(config.clone(), errors::text, stop) => ended,
        ended = announce => ended,
    };
    ended.map_err(|error| gateway_failure(error, &config))
}

async fn wait_until_ready(dir: &SiteDirectory, config: &ServicesConfig, identity: &Identity) {
    while setup::wait_for_node(dir, identity, NODE_WAIT).await.is_err() {
        sleep(POLL_INTERVAL).await;
    }
    for address in gateway_addresses(config).into_iter().flatten() {
        while TcpStream::connect(address).await.is_err() {
            sleep(POLL_INTERVAL).await;
        }
    }
}

async fn print_addresses(dir: &mut SiteDirectory, config: &ServicesConfig) {
    let web_app = config.http.as_ref().and_then(|http| Some(http.pages.as_ref()?.url_of("")));
    let sample_page = config.channels.chat.as_ref().and_then(|chat| chat.sample_page_url());
    let mut lines = vec![tr!("serve-data", dir = dir.path().display())];
    lines.extend(web_app.iter().map(|address| tr!("serve-web-app", address)));
    lines.extend(sample_page.map(|address| tr!("serve-chat", address)));
    if dir.admin_identity().exists() {
        lines.push(tr!("serve-console", command = console_command(&dir.admin_identity())));
    }
    if let Some(address) = &web_app {
        match setup::invite_admin(dir).await {
            Ok(Some(invitation)) => lines.extend([
                tr!("serve-invitation", admin = dir.settings.admin),
                format!("  {}", invitation.link(address)),
            ]),
            Ok(None) => {}
            Err(Failure { what, why, .. }) => lines.push(tr!("serve-invitation-failed", what, why)),
        }
    }
    lines.push(tr!("serve-ready", site = dir.settings.site));
    lines.iter().for_each(|line| say(line));
}

/// Returns the shortest command that opens this site's console.
fn console_command(identity: &Path) -> String {
    if cli::connection::register_local_site(identity) {
        return "quorumcall".to_owned();
    }
    let path = identity.to_string_lossy();
    format!("quorumcall --identity {}", shlex::try_quote(&path).unwrap_or_default())
}
