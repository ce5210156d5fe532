//! `--asterisk`: runs `quorumcall gateway setup` as root for the site's gateway.

use std::env;
use std::io::{BufRead, BufReader};
use std::net::IpAddr;
use std::process::{Child, Command, ExitStatus, Stdio};

use cli::Failure;
use i18n::{Language, tr};
use node::program::say;
use rustix::process::geteuid;
use tokio::task::spawn_blocking;

use super::addresses::default_address;
use super::directory::SiteDirectory;
use super::failure;
use super::node_process::{system_failure, wait_for_exit};

pub async fn connect(dir: &SiteDirectory, media_address: Option<IpAddr>) -> Result<(), Failure> {
    if !asterisk_setup::is_asterisk_installed() {
        return Err(failure(tr!("setup-asterisk-missing"), tr!("serve-asterisk-install")));
    }
    let address = media_address.or_else(default_address);
    let address = address.ok_or_else(|| {
        failure(tr!("serve-asterisk-no-route"), tr!("serve-asterisk-no-route-remedy"))
    })?;
    let program = env::current_exe().map_err(system_failure)?;
    let words = [
        "sudo",
        &program.to_string_lossy(),
        "gateway",
        "setup",
        "--yes",
        "--site",
        &dir.settings.site,
        "--softphone",
        &address.to_string(),
        "--gateway-dir",
        &dir.path().to_string_lossy(),
        "--gateway-user",
        &geteuid().as_raw().to_string(),
        "--lang",
        Language::current().code(),
    ]
    .map(str::to_owned);
    let words = &words[usize::from(geteuid().is_root())..];
    let command = shlex::try_join(words.iter().map(String::as_str)).unwrap_or_default();
    say(&tr!("serve-asterisk-running", command));
    let why = match Command::new(&words[0]).args(&words[1..]).stdout(Stdio::piped()).spawn() {
        Ok(child) => match relay_output(child).await? {
            status if status.success() => return Ok(()),
            status => status.to_string(),
        },
        Err(error) => format!("{}: {}", words[0], system_failure(error).why),
    };
    Err(failure(tr!("serve-asterisk-failed", why), tr!("serve-asterisk-failed-remedy")))
}

/// Prints the child's output in the format of this process's log, until the child exits.
async fn relay_output(mut child: Child) -> Result<ExitStatus, Failure> {
    let lines = child.stdout.take().into_iter().flat_map(|output| BufReader::new(output).lines());
    let relay = spawn_blocking(move || lines.map_while(Result::ok).for_each(|line| say(&line)));
    relay.await.map_err(|error| system_failure(error.into()))?;
    wait_for_exit(child).await
}
