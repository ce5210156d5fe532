//! A machine with its own network, system directories, Asterisk and sshd.

use std::ffi::OsString;
use std::net::IpAddr;
use std::process::Command;

use phone_lab::{Asterisk, Config, Host, Phone};
use test_support::quorumcall_binary;

use crate::common::served_site::ServedSite;
use crate::mail::internet::{Internet, SERVICES};
use crate::orchestrated::Process;
use crate::phones::setup::serve::install_console;
use crate::world::expect_success;

pub struct Machine {
    pub site: &'static str,
    /// The phone of the site's agent, which is named after the site.
    pub phone: Phone,
    pub caller: Phone,
    serve: Option<Process>,
    sshd: Option<Process>,
    asterisk: Asterisk,
    host: Host,
    /// Dropped last, because its directory holds the processes' logs.
    pub quorumcall: ServedSite,
}

/// Returns the configuration of an Asterisk that has a phone and a trunk, but nothing of Quorumcall's.
fn plain_asterisk(site: &str, host: &Host) -> Config {
    let subnet = host.subnet();
    let pjsip = format!(
        "[udp]\ntype = transport\nprotocol = udp\nbind = 0.0.0.0:5060\n\
         [phone](!)\ntype = endpoint\ncontext = from-internal\ndisallow = all\nallow = ulaw\ndirect_media = no\n\
         [trunk](phone)\ncontext = from-trunk\n\
         [trunk]\ntype = identify\nendpoint = trunk\nmatch = 10.0.{subnet}.128/25\n"
    );
    Config::on_host(&format!("{site}{subnet}"), host)
        .replace_file("pjsip.conf", pjsip)
        .phone(site, "201")
        .replace_file(
            "extensions.conf",
            "[from-internal]\n[from-trunk]\ninclude => quorumcall-callers\n",
        )
        .replace_file("ari.conf", "[general]\n")
        .replace_file("http.conf", "[general]\n")
}

impl Machine {
    pub fn boot(site: &'static str, internet: &Internet) -> Self {
        let (host, mut quorumcall) = (Host::start(), ServedSite::new());
        // Asterisk's chroot names an unreachable resolver. A dropped query fails immediately.
        host.run_script(&format!(
            "nft 'add table ip dns; add chain ip dns out {{ type filter hook output priority 0; \
             ip daddr != {SERVICES} udp dport 53 drop; }}'"
        ));
        let (asterisk, home) =
            (Asterisk::start(plain_asterisk(site, &host)), quorumcall.home.path());
        let mut boot = host.command("unshare");
        boot.args(["--mount", "sh", "-c", include_str!("boot.sh"), "boot.sh"]);
        let sshd = Process::spawn(boot.arg(quorumcall_binary()).arg(home), home.join("sshd.log"));
        sshd.wait_for_log("Server listening");

        let enter = format!("nsenter --net --mount --target {} --wd={}", sshd.id(), home.display());
        install_console(&mut quorumcall, &asterisk);
        quorumcall.wrapper.splice(..0, enter.split(' ').map(OsString::from));
        let trusted =
            format!("QUORUMCALL_EXTRA_CA_FILE={}", internet.mail.path("ca.pem").display());
        quorumcall.wrapper.push(trusted.into());
        let (phone, caller) = (asterisk.phone(site), asterisk.caller("ann"));
        Self { site, quorumcall, phone, caller, serve: None, sshd: Some(sshd), asterisk, host }
    }

    pub fn address(&self) -> IpAddr {
        self.asterisk.sip_address().ip()
    }

    /// Runs `quorumcall serve`, and then sets up SSH.
    pub fn serve(&mut self, options: &[&str]) {
        self.serve = Some(self.quorumcall.start(options));
        let wrapper = &self.quorumcall.wrapper;
        let mut set_up = Command::new(&wrapper[0]);
        set_up.args(&wrapper[1..]).args(["/run/quorumcall-binary", "ssh", "set-up"]);
        expect_success(
            set_up.env_clear().env("HOME", self.quorumcall.home.path()).output().unwrap(),
        );
    }

    /// Returns a command's standard output, even if the command fails.
    pub fn query(&self, line: &str) -> String {
        let output =
            self.quorumcall.command(&line.split(' ').collect::<Vec<_>>()).output().unwrap();
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    /// The link fails first, so that no peer sees a connection close.
    pub fn cut_power(&mut self) {
        self.host.run_script("ip link set uplink down");
        (self.serve, self.sshd) = (None, None);
        self.asterisk.kill();
    }
}
