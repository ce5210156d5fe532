//! Sites of `quorumcall serve --domain`, each on its own host, with certificates from Pebble.

use std::fs;
use std::process::Command;

use phone_lab::network;

use super::PASSWORD;
use super::internet::{ACME, DOMAIN, Internet, SERVICES};
use crate::browser::agent::answer;
use crate::browser::chromium::Browser;
use crate::browser::messaging::chat::widget::{agent_transcript, reply};
use crate::browser::page::Page;
use crate::browser::serve::{accept_invitation, add_channel, open_test_chat, open_workspace};
use crate::common::served_site::printed_link;
use crate::world::wait_until;

/// The first site has no name of its own, and the CA reaches only that site under the centre's.
const HOSTS: &str = "127.0.0.1 localhost wrong.example\n10.0.1.2 desk.example\n10.0.2.2 lviv.desk.example\n10.0.3.2 odesa.desk.example\n";

impl Internet {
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
        let internet = Internet::start(HOSTS, 60);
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
        let internet = Internet::start(HOSTS, 90 * 86_400);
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
            let process =
                site.start(&command.as_str().unwrap().split(' ').skip(2).collect::<Vec<_>>());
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
