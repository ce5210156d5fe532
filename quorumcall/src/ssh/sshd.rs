//! The machine's OpenSSH server: its settings for the login account, and reloading them.

use std::fs;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::Path;

use cli::Failure;
use i18n::tr;
use rustix::process::{Pid, Signal, kill_process};

use super::machine::{create_dir, failure, file_failure, install, run};

const CONFIG_FILE: &str = "/etc/ssh/sshd_config.d/60-quorumcall.conf";
const TEMPLATE: &str = include_str!("../../../deploy/ssh/sshd.conf");

/// The settings that `sshd` applies to a login of the account from this machine, as `sshd -T` prints
/// them.
pub struct SshdSettings(String);

/// Fails unless `sshd` is installed and accepts its current settings.
pub fn check_installed() -> Result<(), Failure> {
    // `sshd -t` needs this directory, which exists only while the service runs.
    create_dir(Path::new("/run/sshd"))?;
    run("sshd", &["-t"]).map(drop).map_err(|why| failure(why, tr!("ssh-set-up-sshd-remedy")))
}

/// Returns the login account of an earlier set-up.
pub fn configured_account() -> Option<String> {
    let text = fs::read_to_string(CONFIG_FILE).ok()?;
    text.lines().find_map(|line| line.strip_prefix("Match User ")).map(str::to_owned)
}

/// Makes `sshd` run `program` as `user` for the logins of `account`. Restores the previous settings if
/// `sshd` rejects the new ones.
pub fn configure(account: &str, program: &str, user: &str) -> Result<SshdSettings, Failure> {
    let previous = fs::read(CONFIG_FILE).ok();
    install(CONFIG_FILE, 0o644, config_text(account, program, user).as_bytes())?;
    let connection = format!("user={account},host=localhost,addr=127.0.0.1");
    let settings = match run("sshd", &["-T", "-C", &connection]) {
        Ok(text) => SshdSettings(text),
        Err(why) => {
            match previous {
                Some(text) => install(CONFIG_FILE, 0o644, &text)?,
                None => fs::remove_file(CONFIG_FILE).map_err(|it| file_failure(CONFIG_FILE, it))?,
            }
            return Err(failure(why, tr!("ssh-set-up-rejected-remedy")));
        }
    };
    if !settings.values("authorizedkeyscommand").any(|command| command.starts_with(program)) {
        let why = tr!("ssh-set-up-ignored", file = CONFIG_FILE, account);
        return Err(failure(why, tr!("ssh-set-up-ignored-remedy")));
    }
    Ok(settings)
}

fn config_text(account: &str, program: &str, user: &str) -> String {
    TEMPLATE
        .replace("Match User noc", &format!("Match User {account}"))
        .replace("Command /usr/bin/quorumcall", &format!("Command {program}"))
        .replace("CommandUser quorumcall", &format!("CommandUser {user}"))
}

impl SshdSettings {
    fn values<'a>(&'a self, keyword: &'a str) -> impl Iterator<Item = &'a str> {
        self.0.lines().filter_map(move |line| line.strip_prefix(keyword)?.strip_prefix(' '))
    }

    /// Makes a running `sshd` reread its settings. A socket-activated one reads them when it starts.
    pub fn reload(&self) -> Result<(), Failure> {
        let is_active = |unit: &&str| run("systemctl", &["--quiet", "is-active", unit]).is_ok();
        let reloaded = match ["ssh", "sshd"].into_iter().find(is_active) {
            Some(unit) => run("systemctl", &["reload", unit]).map(drop),
            None => self.pid().map_or(Ok(()), |pid| {
                kill_process(pid, Signal::HUP).map_err(|error| error.to_string())
            }),
        };
        reloaded.map_err(|why| failure(why, tr!("ssh-set-up-reload-remedy")))
    }

    fn pid(&self) -> Option<Pid> {
        let text = fs::read_to_string(self.values("pidfile").next()?).ok()?;
        let pid: i32 = text.trim().parse().ok()?;
        // The file may have outlived its process.
        let name = fs::read_to_string(format!("/proc/{pid}/comm")).ok()?;
        Pid::from_raw(pid).filter(|_| name.trim() == "sshd")
    }

    /// Returns the addresses at which this machine reaches `sshd`.
    pub fn addresses(&self) -> Vec<SocketAddr> {
        let listen = self.values("listenaddress").flat_map(|it| it.split(' ').next()?.parse().ok());
        let reachable = listen.map(|address: SocketAddr| match address.ip() {
            IpAddr::V4(Ipv4Addr::UNSPECIFIED) => (Ipv4Addr::LOCALHOST, address.port()).into(),
            IpAddr::V6(Ipv6Addr::UNSPECIFIED) => (Ipv6Addr::LOCALHOST, address.port()).into(),
            _ => address,
        });
        reachable.collect()
    }

    /// Returns whether an ordinary Ed25519 key suffices, so that a login can be tested.
    pub fn accepts_software_keys(&self) -> bool {
        let algorithms = self.values("pubkeyacceptedalgorithms");
        let mut algorithms = algorithms.chain(self.values("pubkeyacceptedkeytypes"));
        algorithms.any(|list| list.split(',').any(|algorithm| algorithm == "ssh-ed25519"))
    }

    /// Returns the settings that may keep an account out, such as `allowusers alice`.
    pub fn restrictions(&self) -> Vec<&str> {
        let prefixes =
            ["allowusers ", "allowgroups ", "denyusers ", "denygroups ", "pubkeyauthentication no"];
        let is_forced = |line: &str| line.starts_with("forcecommand ") && !line.ends_with(" none");
        let is_restriction =
            |line: &&str| is_forced(line) || prefixes.iter().any(|it| line.starts_with(it));
        self.0.lines().filter(is_restriction).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn config_names_the_account_program_and_user() {
        let text = config_text("ops", "/opt/quorumcall", "olena");
        for line in [
            "\nMatch User ops\n",
            "AuthorizedKeysCommand /opt/quorumcall ssh keys %U %t %k\n",
            "AuthorizedKeysCommandUser olena\n",
        ] {
            assert!(text.contains(line), "{line}");
        }
    }

    #[test]
    fn settings_show_addresses_and_restrictions() {
        let settings = SshdSettings(
            "listenaddress [::]:22\nlistenaddress 10.0.0.1:2222 rdomain x\nforcecommand none\n\
             pubkeyacceptedalgorithms sk-ssh-ed25519@openssh.com\nallowusers olena"
                .into(),
        );
        let addresses = ["[::1]:22", "10.0.0.1:2222"].map(|it| it.parse::<SocketAddr>().unwrap());
        assert_eq!(settings.addresses(), addresses);
        assert_eq!(settings.restrictions(), ["allowusers olena"]);
        assert!(!settings.accepts_software_keys());
    }
}
