//! Sites of `quorumcall serve --domain`, each on its own host, with certificates from Pebble.

use std::fs;
use std::net::{IpAddr, TcpStream};
use std::process::Command;

use phone_lab::{Host, network};
use serde_json::json;

use super::PASSWORD;
use super::servers::MailServers;
use crate::browser::agent::answer;
use crate::browser::chromium::Browser;
use crate::browser::messaging::chat::widget::{agent_transcript, reply};
use crate::browser::page::Page;
use crate::browser::serve::{accept_invitation, add_channel, open_test_chat, open_workspace};
use crate::common::served_site::{ServedSite, printed_link};
use crate::orchestrated::Process;
use crate::world::{expect_success, wait_until};

/// The address at which the hosts reach Pebble and the mail servers.
const SERVICES: &str = "10.0.0.1";
const ACME: [&str; 2] = ["--acme-directory", "https://10.0.0.1:14000/dir"];
const DOMAIN: [&str; 2] = ["--domain", "desk.example"];
/// The first site has no name of its own, and the CA reaches only that site under the centre's.
const HOSTS: &str = "127.0.0.1 localhost wrong.example\n10.0.1.2 desk.example\n10.0.2.2 lviv.desk.example\n10.0.3.2 odesa.desk.example\n";

struct Internet {
    mail: MailServers,
    pebble: Process,
}

impl Internet {
    fn start(certificate_lifetime_s: u32) -> Self {
        test_support::require_program("pebble", "pebble");
        let mail = MailServers::start();
        network::route_hosts(SERVICES.parse::<IpAddr>().unwrap());
        // The test has its own mount namespace.
        fs::write(mail.path("hosts"), HOSTS).unwrap();
        expect_success(
            Command::new("mount")
                .arg("--bind")
                .arg(mail.path("hosts"))
                .arg("/etc/hosts")
                .output()
                .unwrap(),
        );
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
    fn start_pebble(mail: &MailServers) -> Process {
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

    fn curl(&self, trusted: &str, args: &[&str]) -> String {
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
    fn serial(&self, url: &str) -> String {
        self.serial_with(&[url])
    }

    fn serial_with(&self, args: &[&str]) -> String {
        let chain = self.curl("root.pem", &[&["-o", "/dev/null", "-w", "%{certs}"], args].concat());
        chain.lines().find(|line| line.starts_with("Serial Number")).unwrap().to_owned()
    }

    fn add_site(&self) -> (Host, ServedSite) {
        let (host, mut site) = (Host::start(), ServedSite::new());
        let mut wrapper = host.command("env");
        wrapper.arg(format!("QUORUMCALL_EXTRA_CA_FILE={}", self.mail.path("ca.pem").display()));
        site.wrapper =
            [wrapper.get_program()].into_iter().chain(wrapper.get_args()).map(Into::into).collect();
        (host, site)
    }

    /// Sends a customer's mail, and waits for the mailbox's automatic reply.
    fn expect_acknowledgement(&self, customer: &str) {
        let from = format!("{customer}@customer.test");
        let mail = format!(
            "From: {from}\nTo: support@shop.test\nSubject: Order\nMessage-ID: <1@{customer}>\n\nWhere is it?"
        );
        self.mail.deliver(&from, "support", mail.as_bytes());
        self.mail.wait_for_mail(customer, "We have your mail.");
    }
}

#[test]
fn certificate_is_obtained_and_renewed() {
    network::run_isolated(async || {
        let internet = Internet::start(60);
        let (_host, site) = internet.add_site();
        let misdirected = site.spawn(&[["--domain", "wrong.example"], ACME].concat());
        misdirected.wait_for_log("connection refused");
        misdirected.stop();

        let process = site.start(&[DOMAIN, ACME].concat());
        for url in ["http://desk.example", "https://desk.example:8443/livez"] {
            let first = internet.serial(url);
            wait_until("the renewal", || internet.serial(url) != first);
        }
        process.stop();

        // The CA loses the account, and only the account's file remains.
        drop(internet.pebble);
        let _reinstalled = Internet::start_pebble(&internet.mail);
        for file in fs::read_dir(site.path("")).unwrap().map(|entry| entry.unwrap().path()) {
            if file.extension().is_some_and(|it| it == "pem" || it == "backoff") {
                fs::remove_file(file).unwrap();
            }
        }
        site.start(&[]).stop();
        assert!(site.start(&["--domain", "none"]).log().contains("http://127.0.0.1:8400"));
    });
}

#[test]
fn chat_and_mailbox_continue_when_the_first_site_loses_power() {
    network::run_isolated_alone(async || {
        let internet = Internet::start(90 * 86_400);
        let [(first_host, first), lviv, odesa] = [(); 3].map(|()| internet.add_site());
        first.start(&[]).stop();
        let process = first
            .start(&[DOMAIN, ACME, ["--address", "desk.example:7400"], ["--log", "info"]].concat());
        let browser = Browser::launch(
            Command::new("sh"),
            &first.home.path().join("browser"),
            &["--no-proxy-server"],
        );
        let guide = Page::open(&browser, &printed_link(&process).unwrap());
        accept_invitation(&guide);
        let (agent, visitor) = (open_workspace(&guide), open_test_chat(&guide));
        visitor.send("Are you open?");
        answer(&agent);

        add_channel(
            &guide,
            "Add mailbox",
            &[
                ("Name", "Mail"),
                ("E-mail address", "support@shop.test"),
                ("IMAP server", SERVICES),
                ("SMTP server", &format!("{SERVICES}:587")),
                ("Password", "mistyped"),
                ("Allowed private addresses", SERVICES),
                ("Automatic reply", "We have your mail."),
            ],
        );
        guide.wait_for_all(&["The connection test failed", "rejected the login"]);
        guide.screenshot("serve-mailbox-rejected");
        guide.click("button", "Edit: Mail");
        guide.fill("textbox", "Password", PASSWORD);
        guide.press("Enter");
        guide.wait_for_all(&["The connection test passed: support@shop.test"]);
        process.wait_for_log("mail folder opened");
        internet.expect_acknowledgement("olena");

        drop(process);
        let process = first.start(&[]);
        assert_eq!(internet.pebble.log().matches("Issued certificate").count(), 1);
        internet.expect_acknowledgement("maria");

        guide.click("link", "Sites");
        let _joined = [
            ("Lviv", &lviv.1, "Two sites: add a third"),
            ("Odesa", &odesa.1, "survives the loss of any one site"),
        ]
        .map(|(name, site, tolerance)| {
            guide.click("button", "Add site");
            guide.fill("textbox", "Site name", name);
            guide.press("Enter");
            guide.find("textbox", "Command");
            guide.screenshot("serve-join-command");
            let command = guide.evaluate("document.querySelector('.admin-secret').value");
            guide.click("button", "Done");
            let process = site.start(
                &command.as_str().unwrap().split(' ').skip(2).chain(ACME).collect::<Vec<_>>(),
            );
            guide.wait_for_all(&[tolerance]);
            process
        });
        let serials = ["10.0.1.2", "10.0.2.2", "10.0.3.2"].map(|ip| {
            let route = format!("::{ip}:");
            let widget = "https://desk.example:8443/widgets/web/widget.js";
            let serial = internet.serial_with(&["--connect-to", &route, widget]);
            let origin = "Origin: https://desk.example";
            let sign_in = ["--connect-to", &route, "-H", origin, "https://desk.example/seat/ways"];
            assert_eq!(internet.serial_with(&sign_in), serial);
            serial
        });
        assert!(serials[0] != serials[1] && serials[1] != serials[2], "{serials:?}");
        assert_eq!(internet.serial("https://lviv.desk.example/livez"), serials[1]);
        wait_until("the reminder of the first site's name", || {
            first.run("alarm list").contains("https-name-failing:main.desk.example@main")
        });
        // Both pages were opened before the other sites existed.
        for page in [&agent, &guide] {
            page.wait_for_script(
                "['lviv', 'odesa'].every(site => localStorage['quorumcall.usable'].includes(site))",
            );
        }
        reply(&agent, "Yes");
        assert_eq!(visitor.transcript(2)[1], "Yes");
        guide.screenshot("serve-three-sites");

        guide.click("link", "Resilience");
        guide.wait_for_all(&["Recovery time", "Remedy:", "drill run site-loss --site lviv"]);
        guide.wait_for_script(
            "(table => table.scrollWidth <= table.clientWidth)(document.querySelector('.table-wrap'))",
        );
        guide.screenshot("serve-resilience");
        guide.click("switch", "Include pairs of sites");
        guide.wait_for_all(&["Lost: 1 of 3"]);
        guide.click("link", "Nodes");

        first_host.block("tcp, udp");
        network::cut_routes([10, 0, 1, 2].into(), &[[10, 0, 2, 2].into(), [10, 0, 3, 2].into()]);
        drop(process);
        visitor.send("Still there?");
        assert_eq!(agent_transcript(&agent, 3), ["Are you open?", "Yes", "Still there?"]);
        reply(&agent, "Still here");
        assert_eq!(visitor.transcript(4)[3], "Still here");
        internet.expect_acknowledgement("taras");
        guide.wait_for_all(&["Unreachable", "would not survive"]);
        guide.screenshot("serve-site-lost");
    });
}
