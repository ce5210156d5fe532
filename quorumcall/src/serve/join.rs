//! `--join`: creates the site's node with `quorumcall node join`.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, ToSocketAddrs, UdpSocket};
use std::path::Path;
use std::process::Stdio;
use std::thread;
use std::time::Duration;

use acd::features::sign_in::gateway_principal;
use cli::Failure;
use cli::process::Daemon;
use client::{Client, ClientError};
use i18n::{Language, error_text, format_rejection, localise_or_quote, tr};
use node::bootstrap::{CONFIG_FILE, IDENTITY_FILE};
use node::config::NodeConfig;
use node::environment::{SystemClock, WallClock};
use node::identity::Identity;
use node::joining::{PENDING_FILE, Token};
use node::program::{read_token_text, say};
use proto::api::v1::GetClusterRequest;
use proto::stored::v1::NodeRole;
use serde::Deserialize;

use super::directory::{SiteDirectory, has_files};
use super::node_process::{system_failure, wait_for_exit};
use super::settings::{NODE_PORT, SetupStage, SiteRole, SiteSettings};
use super::{ServeArgs, failure};

/// How long the token's cluster may take to report that it has removed the directory's node.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);

/// Returns whether a site that has run before needs a new node, because the old node's directory
/// was emptied. The stage is never reset, since the node's disk may only be unmounted.
pub fn is_node_emptied(settings: &SiteSettings, node_dir: &Path) -> bool {
    settings.stage != SetupStage::New
        && (!has_files(node_dir) || node_dir.join(PENDING_FILE).exists())
}

pub struct JoinRequest {
    text: String,
    token: Token,
    role: SiteRole,
}

impl JoinRequest {
    /// Reads and checks the token, if there is one.
    pub fn from_args(args: &ServeArgs) -> Result<Option<Self>, Failure> {
        let Some(argument) = &args.join else { return Ok(None) };
        let invalid = |why: String| failure(why, tr!("serve-token-remedy"));
        let parsed = read_token_text(argument).and_then(|text| Ok((Token::parse(&text)?, text)));
        let (token, text) =
            parsed.map_err(|error| invalid(localise_or_quote(&error.to_string()).to_string()))?;
        gateway_principal(&token.site).map_err(|why| invalid(format_rejection(&why)))?;
        let role = match (token.role, args.witness) {
            (NodeRole::Witness, true) => SiteRole::Witness,
            (NodeRole::Voter, false) => SiteRole::Joined,
            _ => return Err(invalid(tr!("serve-token-role").to_owned())),
        };
        Ok(Some(Self { text, token, role }))
    }

    /// Takes the site from the token. A site that has run before keeps its options.
    pub fn update_settings(
        &self,
        settings: &mut SiteSettings,
        args: &ServeArgs,
        node_dir: &Path,
    ) -> Result<(), Failure> {
        if is_node_emptied(settings, node_dir) && settings.site == self.token.site.as_str() {
            // The first site keeps its role, which gives it the domain itself.
            if settings.role != SiteRole::First || self.role == SiteRole::Witness {
                settings.role = self.role;
            }
            return Ok(());
        }
        if settings.stage != SetupStage::New
            || settings.role == SiteRole::First && has_files(node_dir)
        {
            let is_member = Identity::load(&node_dir.join(IDENTITY_FILE))
                .is_ok_and(|node| node.cluster() == self.token.cluster);
            return match is_member && settings.site == self.token.site.as_str() {
                true => Ok(()),
                false => Err(failure(
                    tr!("serve-join-occupied", site = settings.site),
                    tr!("serve-data-remedy"),
                )),
            };
        }
        (settings.role, settings.site) = (self.role, self.token.site.to_string());
        if args.listen.is_none() && args.address.is_none() {
            let mut peers =
                self.token.addresses.iter().flat_map(|address| address.to_socket_addrs()).flatten();
            let unreachable = || {
                failure(
                    tr!("serve-join-no-route", addresses = self.token.addresses.join(", ")),
                    tr!("serve-join-remedy"),
                )
            };
            let own = peers.find_map(|peer| source_address(peer).ok()).ok_or_else(unreachable)?;
            settings.listen = SocketAddr::new(own, NODE_PORT).to_string();
        }
        Ok(())
    }

    /// Rejects an existing node that the token's cluster has removed, as a restore does. Such nodes
    /// would otherwise resume the old cluster beside the restored one.
    pub async fn check_membership(&self, node_dir: &Path) -> Result<(), Failure> {
        // A service keeps the option long after the join, and must start without a delay.
        if self.token.expires_ms < SystemClock.now_ms() {
            return Ok(());
        }
        let config = NodeConfig::load(&node_dir.join(CONFIG_FILE));
        let identity = client::Identity::load(&node_dir.join(IDENTITY_FILE));
        // The node itself reports damaged files.
        let (Ok(NodeConfig { node, .. }), Ok(identity)) = (config, identity) else { return Ok(()) };
        let probe = async {
            let client = Client::new(&identity, &self.token.addresses, PROBE_TIMEOUT)?;
            client.ask(GetClusterRequest::default()).await
        };
        let removal = error_text!("access-node-removed", node).message;
        match probe.await {
            Err(ClientError::NotPermitted { message }) if message == removal => Err(failure(
                tr!("serve-join-removed", node),
                tr!("serve-join-removed-remedy", dir = node_dir.display()),
            )),
            _ => Ok(()),
        }
    }

    /// Joins the cluster, or fails with the cause that the child process reports.
    pub async fn run(&self, dir: &mut SiteDirectory) -> Result<(), Failure> {
        let settings = &dir.settings;
        say(&tr!(
            "join-requesting",
            addresses = self.token.addresses.join(", "),
            site = settings.site
        ));
        let spawn = || {
            let mut command = Daemon::for_current_exe()?.command("join");
            command
                .args(["--token", "-", "--no-run", "--listen", &settings.listen, "--data"])
                .arg(dir.node_dir());
            command.args(settings.address.iter().flat_map(|address| ["--address", address]));
            command.args(["--log", "warn", "--lang", Language::current().code()]);
            command.args(["--log-format", "json"]).stderr(Stdio::piped());
            let mut child = command.stdin(Stdio::piped()).stdout(Stdio::null()).spawn()?;
            child.stdin.take().map_or(Ok(()), |mut input| input.write_all(self.text.as_bytes()))?;
            let log = child.stderr.take();
            let reader = thread::Builder::new().spawn(move || log.and_then(read_fatal_error))?;
            Ok((child, reader))
        };
        let (child, reader) = spawn().map_err(system_failure)?;
        let status = wait_for_exit(child).await?;
        if let Ok(Some(error)) = reader.join() {
            return Err(error.into());
        }
        // An interrupted join also exits with 0.
        if !status.success() || dir.node_dir().join(PENDING_FILE).exists() {
            return Err(failure(tr!("serve-join-incomplete"), tr!("serve-join-remedy")));
        }
        dir.confirm_addresses();
        dir.set_stage(SetupStage::Complete)
    }
}

/// The fields of the JSON log event with which the child process ends.
#[derive(Deserialize)]
struct FatalError {
    code: String,
    message: String,
    why: String,
    remedy: String,
}

impl From<FatalError> for Failure {
    fn from(FatalError { code, message, why, remedy }: FatalError) -> Self {
        // In every language, the cause includes the rejection's code, such as `token-used`.
        let needs_token = code == "E-JOIN-REFUSED" && why.contains("token-");
        let remedy = if needs_token { tr!("serve-token-remedy").to_owned() } else { remedy };
        failure(format!("{message}: {why}"), remedy)
    }
}

/// Reads the child's log to its end and returns its fatal error. Other lines go to standard error.
fn read_fatal_error(log: impl Read) -> Option<FatalError> {
    #[derive(Deserialize)]
    struct LogEvent {
        fields: FatalError,
    }
    let mut fatal = None;
    for line in BufReader::new(log).lines().map_while(Result::ok) {
        match serde_json::from_str::<LogEvent>(&line) {
            Ok(event) => fatal = Some(event.fields),
            Err(_) => eprintln!("{line}"),
        }
    }
    fatal
}

/// Returns this machine's address on the route to `peer`. Sends nothing.
pub fn source_address(peer: SocketAddr) -> io::Result<IpAddr> {
    let any: IpAddr =
        if peer.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = UdpSocket::bind((any, 0))?;
    socket.connect(peer)?;
    Ok(socket.local_addr()?.ip())
}
