//! `quorumcall ssh set-up`: lets users log in to this machine's node. Idempotent, and never restarts
//! the node.

use std::fs;
use std::os::unix::fs::{MetadataExt, chown};
use std::path::{Path, PathBuf};
use std::{env, io};

use clap::Args;
use cli::connection::{SERVICE_NODE_DIRS, is_node_dir, registered_node_dir};
use cli::{CommandOutput, Failure};
use i18n::{localise_received, tr};
use node::dir::SITE_NODE;
use node::ssh_login::{SET_UP_FILE, SshSetUp, USER_SOCKET};

use super::machine::{Account, create_dir, failure, file_failure, install, run};
use super::self_test::{self, TestFailure};
use super::{TRUSTED_CA_FILE, is_plain, sshd};

const DEFAULT_ACCOUNT: &str = "noc";
/// The account that runs the services.
const SERVICE_ACCOUNT: &str = "quorumcall";
/// The units that run a node in each of the [`SERVICE_NODE_DIRS`].
const SERVICE_UNITS: [&str; 2] = ["quorumcall-serve", "quorumcall-node"];
const UNIT_DROP_IN: &str = include_str!("../../../deploy/ssh/node.conf");
/// Where the binary is copied if `sshd` would refuse to run it. Staff may write to `/usr/local`.
const PROGRAM_COPY: &str = "/usr/libexec/quorumcall/quorumcall";

/// Arguments of `quorumcall ssh set-up`.
#[derive(Debug, Args)]
pub struct SetUpArgs {
    /// Directory of the site or node. Default: that of the service, or of the user who runs sudo
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Unix account that all users share; created if necessary. Default: the current one, or noc
    #[arg(long, value_name = "NAME", value_parser = parse_account)]
    account: Option<String>,
    /// Succeed even if no log-in can be attempted, such as before the first start
    #[arg(long)]
    allow_untested: bool,
}

/// The node that accepts this machine's logins.
pub struct LocalNode {
    pub dir: PathBuf,
    /// The installed systemd unit that runs the node, if any.
    pub unit: Option<&'static str>,
}

fn parse_account(text: &str) -> Result<String, String> {
    let is_valid = text.len() <= 32
        && text.starts_with(|first: char| first.is_ascii_lowercase())
        && text.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'));
    is_valid.then(|| text.to_owned()).ok_or_else(|| tr!("ssh-account-invalid").to_owned())
}

impl SetUpArgs {
    pub fn run(&self) -> Result<CommandOutput, Failure> {
        if !rustix::process::geteuid().is_root() {
            let command = sudo_command();
            return Err(failure(tr!("ssh-set-up-not-root"), tr!("ssh-set-up-run", command)));
        }
        sshd::check_installed()?;
        let node = self.find_node()?;
        let uid = fs::metadata(&node.dir).map(|dir| dir.uid());
        let user = match &uid {
            Ok(uid) => Account::find(&uid.to_string()).map_or("root".into(), |owner| owner.name),
            // The service has not created its directory yet.
            Err(_) => SERVICE_ACCOUNT.to_owned(),
        };
        let account = self.account.clone().or_else(sshd::configured_account);
        let account = account.unwrap_or_else(|| DEFAULT_ACCOUNT.to_owned());
        create_account(&account, &user)?;
        let program = install_program()?;
        prepare_socket(&node, uid.ok(), &program)?;
        if !Path::new(TRUSTED_CA_FILE).exists() {
            install(TRUSTED_CA_FILE, 0o644, b"")?;
        }
        let settings = sshd::configure(&account, &program, &user)?;
        settings.reload()?;

        let mut lines = vec![tr!("ssh-set-up-configured", account, dir = node.dir.display())];
        if program == PROGRAM_COPY {
            lines.push(tr!("ssh-set-up-copied", file = PROGRAM_COPY));
        }
        let mut failure = None;
        match self_test::log_in(&node, &account, &settings) {
            Ok(address) => lines.push(tr!("ssh-set-up-tested", account, address)),
            Err(TestFailure::Untested(Failure { why, remedy, .. })) if self.allow_untested => {
                lines.push(tr!("ssh-set-up-untested", why, remedy));
            }
            Err(TestFailure::Untested(error)) => {
                failure = Some(Failure { what: tr!("ssh-test-impossible").into(), ..error });
            }
            Err(TestFailure::Denied(error)) => failure = Some(error),
        }
        if failure.is_none() {
            lines.push(tr!("ssh-set-up-next").to_owned());
        }
        Ok(CommandOutput { text: lines.join("\n") + "\n", failure })
    }

    fn find_node(&self) -> Result<LocalNode, Failure> {
        let candidates: Vec<PathBuf> = match &self.data {
            Some(dir) => vec![dir.join(SITE_NODE), dir.clone()],
            None => {
                let caller = env::var("SUDO_USER").ok().and_then(|name| Account::find(&name));
                let homes = caller.map(|caller| caller.home).into_iter().chain(env::home_dir());
                let registered = homes.filter_map(|it| registered_node_dir(&it.join(".config")));
                let earlier = fs::read_to_string(SET_UP_FILE).ok();
                let earlier = earlier.and_then(|text| toml::from_str::<SshSetUp>(&text).ok());
                let services = SERVICE_NODE_DIRS.into_iter().map(PathBuf::from);
                services.chain(registered).chain(earlier.map(|earlier| earlier.node)).collect()
            }
        };
        let found = candidates.into_iter().find(|dir| is_node_dir(dir)).or_else(|| {
            // Both services share their account and socket.
            let is_packaged = self.data.is_none() && Account::find(SERVICE_ACCOUNT).is_some();
            (is_packaged && self.allow_untested).then(|| SERVICE_NODE_DIRS[1].into())
        });
        let dir = found
            .ok_or_else(|| failure(tr!("ssh-set-up-no-node"), tr!("ssh-set-up-no-node-remedy")))?;
        let dir = dir.canonicalize().unwrap_or(dir);
        let is_node = |service: &str| Path::new(service).canonicalize().is_ok_and(|it| it == dir);
        let service = SERVICE_NODE_DIRS.into_iter().zip(SERVICE_UNITS).find(|it| is_node(it.0));
        let unit = service.map(|it| it.1).filter(|unit| run("systemctl", &["cat", unit]).is_ok());
        Ok(LocalNode { dir, unit })
    }
}

/// Returns this command for `sudo`, whose path lacks the directory of `cargo install`.
fn sudo_command() -> String {
    let program = env::current_exe().unwrap_or_else(|_| "quorumcall".into()).into_os_string();
    let words = ["sudo".into(), program].into_iter().chain(env::args_os().skip(1));
    let words: Vec<_> = words.map(|word| word.to_string_lossy().into_owned()).collect();
    shlex::try_join(words.iter().map(String::as_str)).unwrap_or_default()
}

/// Creates the login account. It loses its shell, so it must not be one that is already in use.
fn create_account(account: &str, node_user: &str) -> Result<(), Failure> {
    let caller = env::var("SUDO_USER").unwrap_or_default();
    let existing = Account::find(account);
    let has_own_keys =
        existing.as_ref().is_some_and(|it| it.home.join(".ssh/authorized_keys").exists())
            && sshd::configured_account().as_deref() != Some(account);
    if has_own_keys || ["root", SERVICE_ACCOUNT, node_user, &caller].contains(&account) {
        return Err(failure(tr!("ssh-account-in-use", account), tr!("ssh-account-remedy")));
    }
    if existing.is_none() {
        // `*` disables passwords without locking the account, which sshd would reject.
        let options = ["--system", "--no-create-home", "--home-dir", "/", "--shell", "/bin/sh"];
        run("useradd", &[&options[..], &["--password", "*", account]].concat())
            .map_err(|why| failure(why, tr!("ssh-account-create-remedy", account)))?;
    }
    Ok(())
}

/// Returns the binary for `sshd`, which runs only programs that nobody but root can replace.
fn install_program() -> Result<String, Failure> {
    let unreadable = |error: io::Error| file_failure("/proc/self/exe", error);
    let program = env::current_exe().map_err(unreadable)?;
    let is_secure = |path: &Path| {
        fs::metadata(path).is_ok_and(|it| it.uid() == 0 && it.mode() & 0o023 == 0o001)
    };
    match program.to_str() {
        Some(path) if is_plain(path) && program.ancestors().all(is_secure) => Ok(path.to_owned()),
        _ => install(PROGRAM_COPY, 0o755, &fs::read("/proc/self/exe").map_err(unreadable)?)
            .map(|()| PROGRAM_COPY.to_owned()),
    }
}

/// Gives the node, which runs as `uid`, a directory for its socket, and has it bind the socket.
fn prepare_socket(node: &LocalNode, uid: Option<u32>, program: &str) -> Result<(), Failure> {
    match node.unit {
        Some(unit) => {
            let text = run("systemctl", &["cat", unit]).unwrap_or_default();
            if !text.lines().any(|line| line == "RuntimeDirectory=quorumcall") {
                let file = format!("/etc/systemd/system/{unit}.service.d/ssh.conf");
                install(file, 0o644, UNIT_DROP_IN.as_bytes())?;
                // Without a running systemd, there is nothing to reload.
                let _ = run("systemctl", &["daemon-reload"]);
            }
        }
        None => {
            let dir = Path::new(USER_SOCKET).with_file_name("");
            create_dir(&dir)?;
            chown(&dir, uid, None).map_err(|error| file_failure(&dir, error))?;
        }
    }
    let copied_release = (program == PROGRAM_COPY).then(|| env!("CARGO_PKG_VERSION").to_owned());
    let record = toml::to_string(&SshSetUp { node: node.dir.clone(), copied_release });
    let record =
        record.map_err(|it| file_failure(&node.dir, localise_received(&it.to_string())))?;
    create_dir(&Path::new(SET_UP_FILE).with_file_name(""))?;
    install(SET_UP_FILE, 0o644, record.as_bytes())
}
