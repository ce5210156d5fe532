//! The services that sites with a domain find outside: Pebble as their CA, and mail servers.

use std::fs;
use std::net::{IpAddr, TcpStream};
use std::path::Path;
use std::process::Command;

use phone_lab::{Host, network};
use serde_json::json;

use super::servers::MailServers;
use crate::common::served_site::ServedSite;
use crate::orchestrated::Process;
use crate::world::{expect_success, wait_until};

/// The address at which the hosts reach the services.
pub const SERVICES: &str = "10.0.0.1";
pub const ACME: [&str; 2] = ["--acme-directory", "https://10.0.0.1:14000/dir"];
pub const DOMAIN: [&str; 2] = ["--domain", "desk.example"];

/// Mounts `file` over `target`. An isolated test has its own mount namespace.
pub fn replace_system_file(target: &str, file: &Path) {
    expect_success(Command::new("mount").arg("--bind").arg(file).arg(target).output().unwrap());
}

pub struct Internet {
    /// Dropped first, because its log is in the mail servers' directory.
    pub pebble: Process,
    pub mail: MailServers,
}

impl Internet {
    /// `hosts` replaces `/etc/hosts`.
    pub fn start(hosts: &str, certificate_lifetime_s: u32) -> Self {
        test_support::require_program("pebble", "pebble");
        let mail = MailServers::start();
        network::route_hosts(SERVICES.parse::<IpAddr>().unwrap());
        fs::write(mail.path("hosts"), hosts).unwrap();
        replace_system_file("/etc/hosts", &mail.path("hosts"));
        let config = json!({ "pebble": {
            "listenAddress": "127.0.0.1:14000",
            "managementListenAddress": "127.0.0.1:15000",
            "certificate": mail.path("server.pem"),
            "privateKey": mail.path("server.key"),
            "httpPort": 80,
            "certificateValidityPeriod": certificate_lifetime_s,
        } });
        fs::write(mail.path("pebble.json"), config.to_string()).unwrap();
        let internet = Self { pebble: Self::start_pebble(&mail), mail };
        fs::write(
            internet.mail.path("root.pem"),
            internet.curl("ca.pem", &["https://127.0.0.1:15000/roots/0"]),
        )
        .unwrap();
        internet
    }

    /// Pebble starts without accounts.
    pub fn start_pebble(mail: &MailServers) -> Process {
        let mut pebble = Command::new("pebble");
        // By default, Pebble delays validations and rejects valid nonces at random.
        pebble.env_clear().envs([("PEBBLE_VA_NOSLEEP", "1"), ("PEBBLE_WFE_NONCEREJECT", "0")]);
        let pebble = Process::spawn(
            pebble.arg("-config").arg(mail.path("pebble.json")),
            mail.path("pebble.log"),
        );
        wait_until("Pebble", || {
            [14000, 15000].iter().all(|port| TcpStream::connect(("127.0.0.1", *port)).is_ok())
        });
        pebble
    }

    pub fn curl(&self, trusted: &str, args: &[&str]) -> String {
        expect_success(
            Command::new("curl")
                .env_clear()
                .args(["-fsSL", "--cacert"])
                .arg(self.mail.path(trusted))
                .args(args)
                .output()
                .unwrap(),
        )
    }

    /// Returns the serial number of the certificate that `url` presents, after verifying it.
    pub fn serial(&self, url: &str) -> String {
        self.serial_with(&[url])
    }

    pub fn serial_with(&self, args: &[&str]) -> String {
        let chain = self.curl("root.pem", &[&["-o", "/dev/null", "-w", "%{certs}"], args].concat());
        chain.lines().find(|line| line.starts_with("Serial Number")).unwrap().to_owned()
    }

    pub fn add_site(&self) -> (Host, ServedSite) {
        let (host, mut site) = (Host::start(), ServedSite::new());
        let mut wrapper = host.command("env");
        wrapper.arg(format!("QUORUMCALL_EXTRA_CA_FILE={}", self.mail.path("ca.pem").display()));
        site.wrapper =
            [wrapper.get_program()].into_iter().chain(wrapper.get_args()).map(Into::into).collect();
        (host, site)
    }
}
