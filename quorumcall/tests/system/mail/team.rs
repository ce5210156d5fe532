//! A support team's work in Chromium: recipients, parking, forwarding and writing first.

use phone_lab::network::run_isolated;
use rustix::process::Signal;

use super::servers::MailServers;
use super::{MailCentre, wait_until};
use crate::browser::agent::{answer, send_draft, sign_out};
use crate::browser::axe::assert_accessible;
use crate::browser::fixture::WebFixture;
use crate::browser::page::Page;

const TEAM: &str = r#"
site = [{ id = "kyiv", name = "Kyiv" }]
queue = [{ id = "desk", name = "Desk", channels = ["email"], offer_timeout = "10m", pick = true }]
agent = [{ id = "marta", name = "Marta", home_site = "kyiv", queues = { desk = 1 } }]
principal = [{ id = "lead", roles = ["supervisor"] }]
"#;
const WITH_RECEIPT: &str = "Cc: taras@customer.test\nContent-Type: multipart/mixed; boundary=b\n\n\
    --b\n\nWhere is my refund?\n--b\nContent-Disposition: attachment; filename=receipt.txt\n\n4711\n--b--";

/// Adds the team, and returns a mailbox whose rule sends the customers' mail to it.
pub(super) fn configure(centre: &MailCentre) -> String {
    let file = centre.write_file("team.toml", TEAM);
    centre.fixture.world.must_run(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    MailCentre::mailbox() + "[[mailbox.rule]]\nfrom = '@customer.test'\nqueue = 'desk'\n"
}

pub(super) fn send(page: &Page<'_>, text: &str) {
    let name =
        page.evaluate("document.querySelector('.panel--selected .composer textarea').ariaLabel");
    page.fill("textbox", name.as_str().expect("the box has a name"), text);
    send_draft(page);
    page.wait_for_all(&[text]);
}

fn park(page: &Page<'_>) {
    page.wait_for_script("!document.querySelector('[data-unread], [data-status=pending]')");
    page.click("button", "Park");
    page.find("dialog", "Park");
    page.screenshot("inbox-park");
    page.evaluate("document.querySelector('dialog form').requestSubmit()");
    page.find("heading", "Available");
}

#[test]
fn parked_mail_continues_with_its_agent_after_the_loss_of_their_site() {
    run_isolated(async || {
        let centre =
            MailCentre::start_with(MailServers::start(), WebFixture::with_three_sites("mail-park"));
        let mailbox = configure(&centre);
        let (kyiv, lviv) = (centre.start_reader(&mailbox), centre.start_gateway("lviv", &mailbox));
        let marta = centre.fixture.start_agent("marta", &kyiv);
        marta.resize(1440, 900, 1);
        centre.write("olena", "Refund", WITH_RECEIPT);
        let request = centre.wait_for_message("my refund");
        answer(&marta);
        marta.wait_for_all(&["taras@customer.test"]);
        marta.click("button", "Internal note");
        send(&marta, "Accounting is slow.");
        marta.click("button", "Reply to all");
        send(&marta, "I will write tomorrow.");
        centre.servers.wait_for_mail("olena", "I will write tomorrow.");
        let promise = centre.servers.wait_for_mail("taras", "I will write tomorrow.");
        let sent = centre.servers.path("home/support/Maildir/.Sent/cur");
        wait_until("the copy in Sent", || sent.read_dir().ok()?.next()?.ok());
        park(&marta);
        sign_out(&marta);
        marta.find("heading", "Sign in");

        centre.servers.doveadm("mailbox create -u support@shop.test Archive");
        centre.servers.doveadm("move -u support@shop.test Archive mailbox INBOX all");
        centre.fixture.world.signal("kyiv", Signal::KILL);
        drop(kyiv);
        let parent = promise.message_id().unwrap();
        centre.write(
            "taras",
            "Re: Refund [#5531]",
            format!("In-Reply-To: <{parent}>\n\nUse my account."),
        );

        marta.navigate(&lviv.web_app_url);
        centre.fixture.sign_in(&marta, "marta");
        marta.click("button", "Inbox");
        marta.wait_for_all(&["Refund [#5531]"]);
        assert_accessible(&marta);
        marta.screenshot("inbox-agent");
        marta.click("button", "Pick");
        marta.wait_for_all(&[
            "Where is my refund?",
            "Accounting is slow.",
            "I will write tomorrow.",
            "Use my account.",
        ]);
        assert_accessible(&marta);
        marta.screenshot("inbox-thread");
        assert_eq!(centre.original(&lviv, &request, "0").bytes(), b"4711");
        marta.wait_for_value("olena@customer.test");
        marta.evaluate(
            "document.querySelector('.message:last-child [aria-label^=\"Reply:\"]').click()",
        );
        marta.wait_for_all(&["The customer does not receive this mail."]);
        send(&marta, "It is paid.");
        let paid = centre.servers.wait_for_mail("taras", "It is paid.");
        let text = paid.body_text(0).unwrap();
        assert!(text.contains("Where is my refund?") && !text.contains("Accounting"), "{text}");
        assert_eq!(centre.servers.files("olena").len(), 1);
    });
}

#[test]
fn agent_forwards_and_writes_first_and_a_supervisor_clears_the_inbox() {
    run_isolated(async || {
        let centre = MailCentre::start("mail-team");
        let gateway = centre.start_reader(&configure(&centre));
        let marta = centre.fixture.start_agent("marta", &gateway);
        centre.write("olena", "Refund", WITH_RECEIPT);
        answer(&marta);
        marta.wait_for_all(&["Where is my refund?"]);
        marta.click("button", "Forward");
        marta.fill("textbox", "To", "Maria <maria@customer.test>");
        send(&marta, "Is this fraud?");
        let forwarded = centre.servers.wait_for_mail("maria", "Is this fraud?");
        let file = forwarded.attachments().next().unwrap();
        assert_eq!((file.attachment_name(), &*file.decoded()), (Some("receipt.txt"), &b"4711"[..]));
        centre.write(
            "maria",
            "Re: Fwd: Refund",
            format!("In-Reply-To: <{}>\n\nNo fraud.", forwarded.message_id().unwrap()),
        );
        marta.wait_for_all(&["No fraud.", "Side conversation"]);
        marta.click("button", "Reply");
        send(&marta, "It is approved.");
        let approval = centre.servers.wait_for_mail("olena", "It is approved.");
        assert!(!approval.body_text(0).unwrap().contains("fraud"));
        park(&marta);

        marta.click("button", "Inbox");
        marta.click("button", "New e-mail");
        marta.fill("textbox", "To", "taras@customer.test");
        marta.click("button", "Compose");
        marta.fill("textbox", "Subject", "Your parcel");
        send(&marta, "It has arrived.");
        let first = centre.servers.wait_for_mail("taras", "It has arrived.");
        assert_eq!(first.subject(), Some("Your parcel"));
        centre.write(
            "taras",
            "Re: Your parcel",
            format!("In-Reply-To: <{}>\n\nThank you.", first.message_id().unwrap()),
        );
        marta.wait_for_all(&["It has arrived.", "Thank you."]);
        park(&marta);

        let lead = centre.fixture.onboard("lead", &gateway);
        lead.resize(1366, 768, 1);
        lead.navigate(&format!("{}/messages?only=pending", gateway.web_app_url));
        lead.wait_for_all(&["Refund", "Your parcel"]);
        lead.click("checkbox", "Select all on this page");
        assert_accessible(&lead);
        lead.screenshot("inbox-supervisor");
        lead.click("button", "Close without reply");
        lead.wait_for_all(&["Selected conversations: 2"]);
        lead.evaluate("document.querySelector('dialog form').requestSubmit()");
        lead.wait_for_all(&["This list is empty"]);
    });
}
