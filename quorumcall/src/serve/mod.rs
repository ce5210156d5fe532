//! `quorumcall serve`: creates, joins, restores, recovers or resumes a complete site.
//!
//! This process runs the gateway, and `quorumcall node start` as its child. The first start also
//! configures the centre through the node's API, so every step is authorised and audited. Later
//! starts need neither a quorum nor the administrator's identity.

mod addresses;
mod args;
mod asterisk;
mod directory;
mod inherit;
mod join;
mod launch_options;
mod node_process;
mod recover;
mod rejoin;
mod restore;
mod revocation;
mod rtp_filter;
mod set_aside;
mod settings;
mod setup;

use std::future::pending;
use std::net::{SocketAddr, TcpListener};
use std::time::Duration;
use std::{fs, io, thread};

use cli::{ErrorCode, Failure, Options};
use client::{Client, Identity};
use gateway::ServicesConfig;
use i18n::{Installation, localise_or_quote, localise_received, tr};
use node::dir::SITE_NODE;
use node::explain::Explanation;
use node::program::{end_foreground, run_in_foreground, say};
use tokio::net::TcpStream;
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

pub use self::args::ServeArgs;
use self::directory::{LockedDirectory, SiteDirectory};
use self::join::JoinRequest;
use self::node_process::{NodeProcess, system_failure};
use self::settings::SiteRole;
use crate::errors;
use crate::gateway::{gateway_failure, load_config, runtime_failure};

const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// How long the gateway waits for the local node, before it starts with the other sites' nodes.
const NODE_WAIT: Duration = Duration::from_secs(10);
/// How long a new node may take to write its owner's identity.
const IDENTITY_WAIT: Duration = Duration::from_secs(3);

/// Runs the site until a shutdown signal, or until the node or the gateway fails.
pub fn run(args: &ServeArgs, options: &Options) -> Result<(), Failure> {
    let ended = run_in_foreground(&args.run, |mut stop| async move {
        let locked = LockedDirectory::open(args)?;
        Installation::at(&locked.path).select();
        let prepare = async {
            rejoin::install(&locked.path.join(SITE_NODE))?;
            let restore = restore::prepare(&locked.path, args).await?;
            let has_recovered = recover::prepare(&locked.path, args).await?;
            let join = match has_recovered {
                true => None,
                false => JoinRequest::if_needed(&locked.path, args).await?,
            };
            Ok::<_, Failure>((restore, has_recovered, join))
        };
        let (restore, has_recovered, join) = tokio::select! {
            prepared = prepare => prepared?,
            () = &mut stop => return Ok(()),
        };
        if has_recovered && recover::is_outside_service() {
            return Ok(());
        }
        let mut dir = SiteDirectory::open(locked, args, join.as_ref(), restore)?;
        let Err(failure) = run_site(&mut dir, args, join, options, stop).await else {
            return Ok(());
        };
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
    join: Option<JoinRequest>,
    options: &Options,
    mut stop: impl Future<Output = ()> + Unpin,
) -> Result<(), Failure> {
    let (mut node, config) = tokio::select! {
        started = start_node(dir, args, join) => started?,
        () = &mut stop => return Ok(()),
    };
    let stop = Box::pin(async {
        tokio::select! {
            () = stop => {}
            () = node.supervise() => {}
        }
    });
    let served = match config {
        Some(config) => {
            rtp_filter::monitor(dir.path(), &config, args.asterisk.is_some());
            run_gateway(dir, config, options, stop).await
        }
        None => {
            run_witness(dir, stop).await;
            Ok(())
        }
    };
    node.stop().await.and(served)
}

fn failure(why: impl Into<String>, remedy: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Serve, tr!("serve-failed"), why.into(), remedy.into())
}

/// Converts an error of the node's crate, keeping its code in the heading.
fn explained(code: ErrorCode, explanation: Explanation) -> Failure {
    let Explanation { code: cause, problem, why, remedy } = explanation;
    let what = format!("{} ({cause})", localise_received(&problem));
    let (why, remedy) = (localise_or_quote(&why), localise_received(&remedy));
    Failure::new(code, what, why.into_owned(), remedy.into_owned())
}

fn restart_remedy() -> String {
    tr!("serve-node-exited-remedy", command = Installation::current().start_command())
}

/// Runs `work` on a thread of its own, because a shutdown must not wait for a download or a prompt.
async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Failure> {
    let (sender, receiver) = oneshot::channel();
    // The send fails only during a shutdown.
    thread::Builder::new().spawn(move || drop(sender.send(work()))).map_err(system_failure)?;
    receiver.await.map_err(|error| system_failure(io::Error::other(error)))
}

/// Prepares the site and starts its node. Also returns the gateway's configuration, which a witness lacks.
async fn start_node(
    dir: &mut SiteDirectory,
    args: &ServeArgs,
    join: Option<JoinRequest>,
) -> Result<(NodeProcess, Option<ServicesConfig>), Failure> {
    let lock = node_process::wait_for_previous(dir.path()).await?;
    let has_gateway = dir.settings.role != SiteRole::Witness;
    let check = |dir: &SiteDirectory| {
        let config = has_gateway.then(|| load_gateway_config(dir)).transpose()?;
        check_ports(dir, args, config.as_ref()).map(|()| config)
    };
    if let Some(join) = join {
        let old_identity = check(dir)?.map(|config| config.identity);
        // The site may inherit a `gateway.toml`, which the following steps need.
        join.run(dir, args).await?;
        // A restored cluster may not know the gateway's certificate, so it is issued again.
        if let Some(file) = old_identity.filter(|file| file.exists()) {
            fs::remove_file(&file).map_err(|error| directory::file_failure(&file, error))?;
        }
    }
    if let Some(media_address) = args.asterisk {
        asterisk::connect(dir, media_address).await?;
    }
    let config = check(dir)?;
    restore::check_advertised_address(dir, args)?;
    // Commands are needed most while the site waits for a quorum or a certificate.
    cli::connection::register_local_site(&dir.node_dir());
    Ok((NodeProcess::start(dir, &args.run, lock)?, config))
}

fn load_gateway_config(dir: &SiteDirectory) -> Result<ServicesConfig, Failure> {
    let loaded = load_config(&dir.gateway_config(), tr!("serve-failed"));
    let mut config = loaded.map_err(|failure| match dir.restore {
        Some(_) => Failure { remedy: tr!("serve-restore-config-remedy").into(), ..failure },
        None => failure,
    })?;
    if let Some(domain) = dir.settings.domain() {
        config.serve_both_names(domain);
    }
    Ok(config)
}

/// Checks all ports before a token is used up. The gateway itself would retry a busy port indefinitely.
fn check_ports(
    dir: &SiteDirectory,
    args: &ServeArgs,
    config: Option<&ServicesConfig>,
) -> Result<(), Failure> {
    let mut listeners = vec![bind(&dir.settings.listen, "--listen")?];
    let Some(config) = config else { return Ok(()) };
    let [web, chat] = gateway_addresses(config);
    for (flag, requested, address) in [
        ("--web-listen", args.web_listen, web),
        ("--chat-listen", args.chat_listen, chat),
        ("--acme-listen", args.acme_listen, config.acme.as_ref().map(|acme| acme.listen)),
    ] {
        if requested.is_some() && requested != address {
            return Err(dir.edited_failure(flag));
        }
        listeners.extend(address.map(|address| bind(&address.to_string(), flag)).transpose()?);
    }
    Ok(())
}

async fn run_witness(dir: &mut SiteDirectory, stop: impl Future<Output = ()>) {
    let announce = async {
        while TcpStream::connect(&dir.settings.listen).await.is_err() {
            sleep(POLL_INTERVAL).await;
        }
        dir.confirm_addresses();
        say(&tr!("serve-witness-running", site = dir.settings.site));
        launch_options::store(dir).await;
        pending().await
    };
    tokio::select! {
        () = stop => {}
        () = announce => {}
    }
}

/// Returns the listen addresses of the web app and of the chat.
fn gateway_addresses(config: &ServicesConfig) -> [Option<SocketAddr>; 2] {
    let chat = config.channels.chat.as_ref();
    [config.http.as_ref().map(|http| http.listen), chat.map(|chat| chat.listen)]
}

fn bind(address: &str, flag: &str) -> Result<TcpListener, Failure> {
    TcpListener::bind(address).map_err(|error| {
        let why = localise_received(&error.to_string()).into_owned();
        let remedy = match error.kind() {
            std::io::ErrorKind::PermissionDenied => tr!("serve-listen-privileged").to_owned(),
            std::io::ErrorKind::AddrNotAvailable => tr!("serve-listen-elsewhere", flag),
            _ => tr!("serve-listen-remedy", flag),
        };
        failure(tr!("serve-listen-failed", address, why), remedy)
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
    let store_options = launch_options::store(dir);
    let announce = async {
        let print = async {
            let client = wait_until_ready(dir, &config, &identity).await;
            print_addresses(dir, &config, &client).await;
            revocation::complete(dir, &identity).await;
        };
        tokio::join!(store_options, print);
        pending().await
    };
    let ended = tokio::select! {
        ended = gateway::serve(config.clone(), errors::text, stop) => ended,
        ended = announce => ended,
    };
    ended.map_err(|error| gateway_failure(error, &config))
}

async fn wait_until_ready(
    dir: &SiteDirectory,
    config: &ServicesConfig,
    identity: &Identity,
) -> Client {
    let client = loop {
        match setup::wait_for_node(dir, identity, NODE_WAIT).await {
            Ok(client) => break client,
            Err(_) => sleep(POLL_INTERVAL).await,
        }
    };
    if let Some(advice) = setup::tolerance_advice(&client).await {
        say(&tr!("serve-tolerance", advice));
    }
    if config.acme.as_ref().is_some_and(|acme| !acme.certificate_file.exists()) {
        say(tr!("serve-certificate-pending"));
    }
    for address in gateway_addresses(config).into_iter().flatten() {
        while TcpStream::connect(address).await.is_err() {
            sleep(POLL_INTERVAL).await;
        }
    }
    client
}

async fn print_addresses(dir: &mut SiteDirectory, config: &ServicesConfig, client: &Client) {
    let own = config.public_addresses();
    let web_app = own.centre_web_app.or(own.web_app.clone());
    let has_sample_page = config.channels.chat.as_ref().is_some_and(|chat| chat.has_sample_page);
    let sample_page = own.centre_chat.or(own.chat).filter(|_| has_sample_page);
    let mut lines = vec![tr!("serve-data", dir = dir.path().display())];
    let site_web_app = own.web_app.filter(|address| Some(address) != web_app.as_ref());
    lines.extend(web_app.iter().map(|address| tr!("serve-web-app", address)));
    lines.extend(site_web_app.map(|address| tr!("serve-site-web-app", address)));
    lines.extend(sample_page.map(|address| tr!("serve-chat", address)));
    let written = async {
        while !dir.admin_identity().exists() {
            sleep(POLL_INTERVAL).await;
        }
    };
    // Below feature level 7, only the node that bootstrapped the cluster has an identity.
    let console = timeout(IDENTITY_WAIT, written).await.ok().map(|()| console_command(dir));
    if let Some(command) = &console {
        lines.push(tr!("serve-console", command));
    } else {
        let file = dir.node_dir().join(node::bootstrap::OPERATOR_FILE);
        lines.push(tr!("serve-console-elsewhere", file = file.display()));
    }
    if let Some(address) = &web_app {
        match setup::invite_admin(dir).await {
            Ok(Some(invitation)) => lines.extend([
                tr!("serve-invitation", admin = dir.settings.admin),
                format!("  {}", invitation.link(address).replacen("/#", "/admin/setup#", 1)),
            ]),
            Ok(None) => {}
            Err(Failure { what, why, .. }) => lines.push(tr!("serve-invitation-failed", what, why)),
        }
    }
    let command = console.as_deref().unwrap_or("quorumcall");
    if setup::is_key_unconfirmed(client).await {
        lines.push(tr!("serve-key-unconfirmed", command));
    }
    match restore::next_steps(dir, command).await {
        Ok(steps) => lines.extend(steps),
        Err(Failure { why, .. }) => lines.push(tr!("serve-restore-steps-failed", why)),
    }
    lines.push(tr!("serve-ready", site = dir.settings.site));
    lines.iter().for_each(|line| say(line));
}

/// Returns the shortest command that opens this site's console.
fn console_command(dir: &SiteDirectory) -> String {
    if cli::connection::register_local_site(&dir.node_dir()) {
        return "quorumcall".to_owned();
    }
    let identity = dir.admin_identity();
    let path = identity.to_string_lossy();
    format!("quorumcall --identity {}", shlex::try_quote(&path).unwrap_or_default())
}
