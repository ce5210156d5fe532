//! Each mail is ingested once, whatever its content and whichever gateway reads it.

use std::fs::{self, File, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::time::{Duration, SystemTime};

use encoding_rs::{KOI8_U, WINDOWS_1251};
use phone_lab::network::run_isolated;

use super::{MailCentre, PASSWORD, wait_until};

const UKRAINIAN: &str = "Ґанок і їжа є, дякую";

fn subjects(centre: &MailCentre) -> Vec<String> {
    centre.transcripts().concat().iter().map(subject).collect()
}

fn subject(message: &serde_json::Value) -> String {
    message["subject"].as_str().unwrap_or_default().to_owned()
}

fn write_old_mail(centre: &MailCentre) {
    let file = File::open(centre.write("olena", "Old", "\nAnswered long ago")).expect("a file");
    file.set_modified(SystemTime::now() - Duration::from_secs(10 * 86_400)).expect("writable");
}

#[test]
fn every_mail_arrives_once_and_broken_mail_blocks_nothing() {
    run_isolated(async || {
        let centre = MailCentre::start("mail-ingestion");
        write_old_mail(&centre);
        centre.write("olena", "Read", "\nAnswered today");
        centre.servers.doveadm("flags add -u support@shop.test \\Seen subject Read");
        centre.write("olena", "Unread", "\nStill waiting");
        let locked = centre.write("olena", "Locked", "\nThe server cannot read this file");
        fs::set_permissions(&locked, Permissions::from_mode(0o000)).expect("a file");
        let gateway = centre.start_reader(&(MailCentre::mailbox() + "import_days = 2"));

        for encoding in [WINDOWS_1251, KOI8_U] {
            let rest =
                format!("Content-Type: text/plain; charset={}\n\n{UKRAINIAN}", encoding.name());
            centre.write("olena", encoding.name(), encoding.encode(&rest).0);
        }
        centre.servers.deliver(
            "",
            "support",
            b"From: <<@\nContent-Type: multipart/;;=\n\n\0\xff--",
        );
        let long = format!("{UKRAINIAN}\n").repeat(1_000) + "The end";
        centre.write("olena", "Long", format!("\n{long}"));
        let video = ("A".repeat(996) + "\n").repeat(43_000);
        let parts = format!("--b\n\nSee the video\n--b\nContent-Type: video/mp4\n\n{video}--b--");
        centre.write(
            "olena",
            "Huge",
            format!("Content-Type: multipart/mixed; boundary=b\n\n{parts}"),
        );
        for body in ["\nDelivered twice", "\nDelivered twice", "\nAnother text with a reused id"] {
            centre.write("olena", "Twice", body);
        }
        centre.wait_for_message("reused");
        let expected =
            ["", "", "Huge", "KOI8-U", "Long", "Twice", "Twice", "Unread", "windows-1251"];
        let mut messages = wait_until("every mail", || {
            Some(centre.transcripts().concat()).filter(|all| all.len() >= expected.len())
        });
        // The gateway reads mails in the order of their UIDs, which the server assigns.
        messages.sort_by_key(subject);
        assert_eq!(messages.iter().map(subject).collect::<Vec<_>>(), expected);

        let [placeholder, _, huge, koi, shortened, .., windows] = &messages[..] else {
            unreachable!()
        };
        assert_eq!([&windows["text"], &koi["text"]], [UKRAINIAN; 2]);
        assert_eq!(shortened["truncated"], true);
        assert_eq!(centre.original(&gateway, shortened, "text").bytes(), long.as_bytes());
        assert_eq!(huge["text"], "See the video");
        assert_eq!(centre.original(&gateway, huge, "0").status, 422);
        fs::set_permissions(&locked, Permissions::from_mode(0o600)).expect("a file");
        assert!(centre.original(&gateway, placeholder, "0").bytes().ends_with(b"this file\r\n"));
        let log = centre.log(&gateway);
        assert!(["olena", "пароль", UKRAINIAN].iter().all(|secret| !log.contains(secret)), "{log}");
    });
}

#[test]
fn another_site_takes_over_and_survives_new_uids() {
    run_isolated(async || {
        let centre = MailCentre::start("mail-takeover");
        write_old_mail(&centre);
        let kyiv = centre.start_reader(&MailCentre::mailbox());
        let lviv = centre.start_gateway("lviv", &MailCentre::mailbox());
        centre.write("olena", "First", "\n1");
        let first = centre.wait_for_message("First");
        centre.write("taras", "Second", "\n2");
        let second = centre.wait_for_message("Second");
        assert!(!centre.log(&lviv).contains("mail folder opened"));
        drop(kyiv);

        // While the lease runs out, rebuild the folder so that the second mail gets the first's UID.
        centre.servers.doveadm("expunge -u support@shop.test mailbox INBOX subject First");
        centre.servers.doveadm("mailbox create -u support@shop.test Rebuilt");
        centre.servers.doveadm("copy -u support@shop.test Rebuilt mailbox INBOX");
        let path = |name: &str| centre.servers.path(&format!("home/support/{name}"));
        let (rebuilt, inbox) = (path("Rebuilt"), path("Maildir"));
        fs::rename(inbox.join(".Rebuilt"), &rebuilt).expect("a folder");
        fs::rename(&inbox, path("Replaced")).expect("a folder");
        fs::rename(&rebuilt, &inbox).expect("a folder");
        centre.write("olena", "Third", "\n3");
        centre.wait_for_message("Third");
        assert!(centre.log(&lviv).contains("UIDs changed"));
        assert_eq!(subjects(&centre), ["First", "Second", "Third"]);
        assert_eq!(centre.original(&lviv, &first, "text").status, 404);
        assert_eq!(centre.original(&lviv, &second, "text").bytes(), b"2");
    });
}

#[test]
fn mail_before_the_first_login_is_read_or_offered_despite_a_stale_rule() {
    run_isolated(async || {
        let centre = MailCentre::start("mail-first-login");
        write_old_mail(&centre);
        centre.write_file("support.password", "wrong");
        let rule = "[[mailbox.rule]]\nsubject = 'Meanwhile'\nqueue = 'deleted'\n";
        let gateway = centre.start_gateway("kyiv", &(MailCentre::mailbox() + rule));
        wait_until("a rejected login", || centre.log(&gateway).find("rejected the login"));
        centre.write("olena", "Meanwhile", "\nHello");
        centre.write_file("support.password", PASSWORD);
        centre.wait_for_message("Meanwhile");
        assert_eq!(subjects(&centre), ["Meanwhile"]);

        let run = |args: &[&str]| centre.fixture.world.must_run(args);
        wait_until("the offer", || run(&["inbox", "list"]).find("was added: 1."));
        run(&["inbox", "import", "support", "--yes"]);
        centre.wait_for_message("long ago");
        assert_eq!(subjects(&centre), ["Meanwhile", "Old"]);
        let alarms = || run(&["alarm", "list", "-o", "json"]);
        wait_until("the rule's alarm", || alarms().find("queue deleted of a rule"));
    });
}
