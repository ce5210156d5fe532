//! `--join`: creates the site's node with `quorumcall node join`.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::ToSocketAddrs;
use std::path::Path;
use std::process::Stdio;
use std::thread;
use std::time::Duration;

use acd::features::sign_in::gateway_principal;
use acd::limits::TOKEN_TTL_MAX;
use cli::Failure;
use cli::process::Daemon;
use client::{Client, ClientError};
use i18n::{Language, error_text, format_rejection, localise_or_quote, tr};
use node::bootstrap::{CONFIG_FILE, IDENTITY_FILE};
use node::dir::SITE_NODE;
use node::environment::{SystemClock, WallClock};
use node::identity::Identity;
use node::joining::{PENDING_FILE, Token};
use node::program::{read_token_text, say};
use proto::api::v1::GetClusterRequest;
use proto::stored::v1::NodeRole;
use serde::Deserialize;

use super::addresses::{THIS_MACHINE, source_address};
use super::directory::{SiteDirectory, has_files, initial_settings, read_settings};
use super::node_process::{system_failure, wait_for_exit};
use super::settings::{SetupStage, SiteRole, SiteSettings};
use super::{ServeArgs, failure, inherit, rejoin, revocation};

/// How long the token's cluster may take to report that it has removed the directory's node.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);

/// A join that the directory needs.
pub struct JoinRequest {
    text: String,
    token: Token,
    role: SiteRole,
    /// Whether the directory holds a node, which the new one replaces.
    has_old_node: bool,
}

impl JoinRequest {
    /// Returns the join that `args` request, unless the site in `dir` keeps its node. A service
    /// passes the option at every start, long after the token is spent or its file is deleted.
    pub async fn if_needed(dir: &Path, args: &ServeArgs) -> Result<Option<Self>, Failure> {
        let Some(argument) = &args.join else { return Ok(None) };
        let settings = read_settings(dir)?.map_or_else(|| initial_settings(dir, true), Ok)?;
        let (node_dir, is_new) = (dir.join(SITE_NODE), settings.stage == SetupStage::New);
        let has_old_node = has_files(&node_dir)
            && !node_dir.join(PENDING_FILE).exists()
            && (!is_new || settings.role == SiteRole::First);
        let request = match Self::parse(argument, args.witness, has_old_node) {
            Err(_) if has_old_node => {
                say(tr!("serve-join-ignored"));
                return Ok(None);
            }
            parsed => parsed?,
        };
        let identity = Identity::load(&node_dir.join(IDENTITY_FILE)).ok().filter(|_| has_old_node);
        let is_foreign = settings.site != request.token.site.as_str()
            || identity.as_ref().is_some_and(|node| node.cluster() != request.token.cluster);
        if is_foreign && (has_old_node || !is_new) {
            let why = tr!("serve-join-occupied", site = settings.site);
            return Err(failure(why, tr!("serve-data-remedy")));
        }
        let is_needed = !has_old_node || request.supersedes(identity, &node_dir).await;
        Ok(is_needed.then_some(request))
    }

    fn parse(argument: &str, is_witness: bool, has_old_node: bool) -> Result<Self, Failure> {
        let invalid = |why: String| failure(why, tr!("serve-token-remedy"));
        let parsed = read_token_text(argument).and_then(|text| Ok((Token::parse(&text)?, text)));
        let (token, text) =
            parsed.map_err(|error| invalid(localise_or_quote(&error.to_string()).to_string()))?;
        gateway_principal(&token.site).map_err(|why| invalid(format_rejection(&why)))?;
        let role = match (token.role, is_witness) {
            (NodeRole::Witness, true) => SiteRole::Witness,
            (NodeRole::Voter, false) => SiteRole::Joined,
            _ => return Err(invalid(tr!("serve-token-role").to_owned())),
        };
        Ok(Self { text, token, role, has_old_node })
    }

    /// Returns whether the directory's node must give way: the token replaces it, it is damaged, or
    /// the token's cluster has dropped it, as a recovery or a restore does.
    async fn supersedes(&self, old: Option<Identity>, node_dir: &Path) -> bool {
        if rejoin::staging_dir(node_dir).join(PENDING_FILE).exists() {
            return true;
        }
        // A reusable token would bring back a machine that was removed on purpose.
        let left_ms = self.token.expires_ms.checked_sub(SystemClock.now_ms());
        if left_ms.is_none_or(|left_ms| left_ms > TOKEN_TTL_MAX.0) {
            return false;
        }
        let Some((node, old)) = old.and_then(|old| Some((old.node()?, old))) else { return true };
        if self.token.replaces == Some(node.0) || !self.token.has_ca(old.authority()) {
            return true;
        }
        let Ok(identity) = client::Identity::load(&node_dir.join(IDENTITY_FILE)) else {
            return false;
        };
        let probe = async {
            let client = Client::new(&identity, &self.token.addresses, PROBE_TIMEOUT)?;
            client.ask(GetClusterRequest::default()).await
        };
        let removal = error_text!("access-node-removed", node).message;
        matches!(probe.await, Err(ClientError::NotPermitted { message }) if message == removal)
    }

    /// Gives a new machine the token's site and options. A site that has run here keeps its own.
    pub fn update_settings(
        &self,
        settings: &mut SiteSettings,
        args: &ServeArgs,
        node_dir: &Path,
    ) -> Result<(), Failure> {
        // The cluster may already have registered the address of an interrupted join.
        let has_joined = node_dir.join(CONFIG_FILE).exists();
        if settings.stage == SetupStage::New && !has_joined {
            let stored = toml::from_str(&self.token.serve_toml).ok();
            let inherited = inherit::options(self.token.site.as_str(), stored);
            *settings = SiteSettings { stage: SetupStage::New, ..inherited };
            self.adapt_addresses(settings, args)?;
        }
        settings.role = self.role;
        Ok(())
    }

    fn adapt_addresses(
        &self,
        settings: &mut SiteSettings,
        args: &ServeArgs,
    ) -> Result<(), Failure> {
        let addresses = &self.token.addresses;
        let mut peers = addresses.iter().flat_map(|address| address.to_socket_addrs()).flatten();
        let Some(own) = peers.find_map(|peer| source_address(peer).ok()) else {
            let why = tr!("serve-join-no-route", addresses = addresses.join(", "));
            return Err(failure(why, tr!("serve-join-remedy")));
        };
        // The site's name depends on `--domain`. The caller applies the options again, so they prevail.
        *settings = settings.clone().with_args(args);
        THIS_MACHINE.adopt(settings, own);
        Ok(())
    }

    /// Joins the cluster, or fails with the cause that the child process reports.
    pub async fn run(&self, dir: &mut SiteDirectory, args: &ServeArgs) -> Result<(), Failure> {
        let (settings, node_dir) = (&dir.settings, dir.node_dir());
        let data = if self.has_old_node { rejoin::staging_dir(&node_dir) } else { dir.node_dir() };
        say(&tr!(
            "join-requesting",
            addresses = self.token.addresses.join(", "),
            site = settings.site
        ));
        let spawn = || {
            let mut command = Daemon::for_current_exe()?.command("join");
            command
                .args(["--token", "-", "--no-run", "--listen", &settings.listen, "--data"])
                .arg(&data);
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
        if !status.success() || data.join(PENDING_FILE).exists() {
            return Err(failure(tr!("serve-join-incomplete"), tr!("serve-join-remedy")));
        }
        dir.confirm_addresses();
        rejoin::install(&node_dir)?;
        let has_predecessor = self.token.replaces.is_some() || self.has_own_options();
        if has_predecessor && self.role != SiteRole::Witness {
            revocation::schedule(dir)?;
        }
        let is_new_machine = dir.settings.stage == SetupStage::New;
        if is_new_machine && self.role != SiteRole::Witness && self.has_own_options() {
            inherit::gateway_config(dir, args).await?;
        }
        dir.set_stage(SetupStage::Complete)
    }

    /// Returns whether the token's site has run before, on another machine.
    fn has_own_options(&self) -> bool {
        let stored = toml::from_str::<SiteSettings>(&self.token.serve_toml);
        stored.is_ok_and(|stored| stored.site == self.token.site.as_str())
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
