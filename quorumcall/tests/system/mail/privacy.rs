//! What replies quote and forwards contain, as their recipients receive them.

use std::fs;

use phone_lab::network::run_isolated;

use super::replies::answer;
use super::team::{configure, send};
use super::{MailCentre, wait_until};
use crate::browser::axe::assert_accessible;
use crate::browser::page::Page;

const NESTED: &str = "Begin forwarded message:\n\n> From: Bank\n> Payment 4711 failed";

/// Returns the text of the mail to `user` that begins with `start`.
fn received_text(centre: &MailCentre, user: &str, start: &str) -> String {
    centre.servers.wait_for_mail(user, start).body_text(0).expect("a text").replace('\r', "")
}

fn wait_for_deliveries(agent: &Page<'_>) {
    agent.wait_for_script(
        "!document.querySelector('.message--own:is([data-status=pending], [data-status=stored])')",
    );
}

#[test]
fn recipients_are_quoted_only_what_they_already_have() {
    run_isolated(async || {
        let centre = MailCentre::start("mail-quoting");
        let gateway = centre.start_reader(&configure(&centre));
        let marta = centre.fixture.start_agent("marta", &gateway);
        centre.write("olena", "Refund", "\nWhere is my refund?");
        answer(&marta, "Where is my refund?");

        // Postfix does not relay to the Cc, so nothing is sent.
        marta.fill("textbox", "Cc", "boss@elsewhere.test");
        send(&marta, "We refund 5000.");
        marta.wait_for_all(&["Not delivered"]);
        marta.click("button", "Internal note");
        send(&marta, "First note.");
        send(&marta, "Second note.");
        marta.click("button", "Reply");
        marta.wait_for_value("boss@elsewhere.test");

        marta.click("button", "Forward");
        marta.fill("textbox", "To", "maria@customer.test");
        send(&marta, "Is this fraud?");
        let forward = centre.servers.wait_for_mail("maria", "Is this fraud?");
        let text = forward.body_text(0).unwrap();
        assert!(text.contains("my refund?") && !text.contains("5000") && !text.contains("note"));
        let parent = forward.message_id().unwrap();
        centre.write("maria", "Re: Fwd: Refund", format!("In-Reply-To: <{parent}>\n\nNo fraud."));
        marta.wait_for_all(&["No fraud."]);

        marta.click("button", "Reply");
        send(&marta, "We refund 500.");
        let text = received_text(&centre, "olena", "We refund 500.");
        assert!(text.contains("> Where is my refund?"), "{text}");
        assert!(!["5000", "note", "fraud"].iter().any(|secret| text.contains(secret)), "{text}");

        marta.fill("textbox", "To", "maria@customer.test");
        marta.fill("textbox", "Cc", "taras@customer.test");
        send(&marta, "Taras takes over.");
        let text = received_text(&centre, "taras", "Taras takes over.");
        assert!(!text.contains("fraud") && !text.contains("refund"), "{text}");
        assert_eq!(centre.servers.files("olena").len(), 1);
    });
}

#[test]
fn bounced_reply_is_not_quoted() {
    run_isolated(async || {
        let centre = MailCentre::start("mail-bounced-quote");
        let gateway = centre.start_reader(&configure(&centre));
        let marta = centre.fixture.start_agent("marta", &gateway);
        centre.write("gone", "Refund", "\nWhere is my refund?");
        answer(&marta, "Where is my refund?");
        send(&marta, "We refund 5000.");
        marta.wait_for_all(&["could not"]);
        send(&marta, "We refund less.");
        let folder = centre.servers.path("home/support/Maildir/.Sent/cur");
        let copy = wait_until("the copy in Sent", || {
            let files = folder.read_dir().ok()?.flatten();
            let mut copies = files.filter_map(|file| fs::read_to_string(file.path()).ok());
            copies.find(|copy| copy.contains("We refund less."))
        });
        assert!(copy.contains("Where is my refund?") && !copy.contains("refund 5000"), "{copy}");
    });
}

#[test]
fn forward_is_whole_or_fails_with_the_cause() {
    run_isolated(async || {
        let centre = MailCentre::start("mail-forward");
        let gateway = centre.start_reader(&configure(&centre));
        let marta = centre.fixture.start_agent("marta", &gateway);
        marta.resize(1440, 900, 1);
        // The cluster stores only the first 16 KB.
        let body =
            format!("See below.\n\n{NESTED}\n{}> The end.", "> A statement.\n".repeat(1_500));
        let mail = format!(
            "Content-Type: multipart/mixed; boundary=b\n\n--b\n\n{body}\n\
             --b\nContent-Disposition: attachment; filename=receipt.txt\n\n4711\n--b--"
        );
        centre.write("olena", "Payment", mail);
        answer(&marta, "See below.");
        marta.click("button", "Forward");
        marta.fill("textbox", "To", "maria@customer.test");
        marta.evaluate("document.querySelector('.composer__forward summary').click()");
        marta.wait_for_all(&["Payment 4711 failed", "The forward has the whole text."]);
        assert_accessible(&marta);
        marta.screenshot("mail-forward");

        centre.write("olena", "Re: Payment", "In-Reply-To: <Payment@olena>\n\nMy password is 1.");
        marta.wait_for_all(&["My password is 1."]);
        send(&marta, "Please check.");
        let text = received_text(&centre, "maria", "Please check.");
        assert!(text.trim_end().ends_with(&body) && !text.contains("password"), "{text}");
        let forward = centre.servers.wait_for_mail("maria", "Please check.");
        let file = forward.attachments().next().unwrap();
        assert_eq!((file.attachment_name(), &*file.decoded()), (Some("receipt.txt"), &b"4711"[..]));
        wait_for_deliveries(&marta);

        centre.servers.doveadm("expunge -u support@shop.test mailbox INBOX all");
        marta.fill("textbox", "To", "taras@customer.test");
        send(&marta, "You too.");
        marta.wait_for_all(&["Not delivered", "the original no longer exists"]);
        assert!(centre.servers.files("taras").is_empty());
    });
}
