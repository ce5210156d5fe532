//! Queries to the running Asterisk, through its console (`asterisk -rx`).

use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::process::{Command, Stdio};

use cli::{ErrorCode, Failure};
use i18n::tr;

use crate::rejected;

/// Candidate paths of the Asterisk binary, since `PATH` may omit the `sbin` directories.
pub(crate) const BINARY_PATHS: [&str; 3] =
    ["asterisk", "/usr/sbin/asterisk", "/usr/local/sbin/asterisk"];

/// Modules without which no call reaches an agent. The manual lists the others.
const ESSENTIAL_MODULES: [&str; 9] = [
    "app_stack.so",
    "app_stasis.so",
    "chan_pjsip.so",
    "res_ari.so",
    "res_ari_bridges.so",
    "res_ari_channels.so",
    "res_http_websocket.so",
    "res_musiconhold.so",
    "res_stasis.so",
];

/// An Asterisk console.
pub(crate) trait Console {
    /// Runs a console command and returns its output.
    fn query(&self, command: &str) -> Result<String, Failure>;
}

/// The console of the Asterisk on this host.
pub(crate) struct LocalConsole;

impl Console for LocalConsole {
    fn query(&self, command: &str) -> Result<String, Failure> {
        let unreachable = |error: &str| {
            let why =
                tr!("setup-asterisk-unreachable", error = error.lines().next().unwrap_or_default());
            rejected(why, tr!("setup-asterisk-unreachable-remedy"))
        };
        for program in BINARY_PATHS {
            match Command::new(program).args(["-rx", command]).stdin(Stdio::null()).output() {
                Ok(run) if run.status.success() => {
                    return Ok(String::from_utf8_lossy(&run.stdout).into_owned());
                }
                Ok(run) => {
                    let output = [run.stderr, run.stdout].concat();
                    return Err(unreachable(&String::from_utf8_lossy(&output)));
                }
                Err(error) if error.kind() == ErrorKind::NotFound => {}
                Err(error) => return Err(unreachable(&error.to_string())),
            }
        }
        Err(rejected(tr!("setup-asterisk-missing"), tr!("setup-asterisk-unreachable-remedy")))
    }
}

/// The settings of a running Asterisk. A field is `None` if Asterisk does not report it.
#[derive(Default)]
pub(crate) struct CoreSettings {
    pub version: Option<String>,
    pub config_dir: Option<PathBuf>,
    pub spool_dir: Option<PathBuf>,
    pub pid_file: Option<PathBuf>,
}

impl CoreSettings {
    pub fn query(console: &dyn Console) -> Result<Self, Failure> {
        let output = console.query("core show settings")?;
        let field = |name: &str| {
            let value = output.lines().find_map(|line| line.trim_start().strip_prefix(name));
            value.map(str::trim).filter(|value| !value.is_empty())
        };
        Ok(Self {
            version: field("Version:").map(str::to_owned),
            config_dir: field("Configuration directory:").map(PathBuf::from),
            spool_dir: field("Spool directory:").map(PathBuf::from),
            pid_file: field("PID file:").map(PathBuf::from),
        })
    }

    /// Fails if this Asterisk is known to be too old for the connector.
    pub fn check_version(&self) -> Result<(), Failure> {
        match self.version.as_deref().filter(|version| is_too_old(version)) {
            Some(version) => Err(Failure::new(
                ErrorCode::AsteriskVersion,
                tr!("error-nothing-changed"),
                tr!("setup-version-unsupported", version = cli::text::sanitise(version)),
                tr!("setup-version-unsupported-remedy"),
            )),
            None => Ok(()),
        }
    }
}

/// Returns whether `version` is unsupported. Certified releases have their own minor numbers, so
/// only their branch is checked.
fn is_too_old(version: &str) -> bool {
    let branch = version.split(|c: char| !c.is_ascii_digit()).find_map(|part| part.parse().ok());
    telephony::is_unsupported(version)
        || version.contains("cert") && branch.is_some_and(|branch: u32| branch < 20)
}

/// Returns whether `module` is running. A module that declined to load is listed as "Not Running".
pub(crate) fn is_module_running(console: &dyn Console, module: &str) -> Result<bool, Failure> {
    let output = console.query("module show")?;
    Ok(output.lines().any(|line| line.starts_with(module) && !line.contains("Not Running")))
}

/// Returns the addresses to which PJSIP's UDP transports are bound.
pub(crate) fn udp_transports(console: &dyn Console) -> Result<Vec<IpAddr>, Failure> {
    let output = console.query("pjsip show transports")?;
    let parse = |line: &str| match line.split_whitespace().collect::<Vec<_>>()[..] {
        ["Transport:", .., "udp", _cos, _tos, bound] => bound.parse::<SocketAddr>().ok(),
        _ => None,
    };
    Ok(output.lines().filter_map(parse).map(|bound| bound.ip()).collect())
}

/// Returns the essential modules that Asterisk has not loaded.
pub(crate) fn missing_modules(console: &dyn Console) -> Result<Vec<&'static str>, Failure> {
    let output = console.query("module show")?;
    let loaded: Vec<_> = output.lines().filter_map(|line| line.split(' ').next()).collect();
    Ok(ESSENTIAL_MODULES.into_iter().filter(|module| !loaded.contains(module)).collect())
}
