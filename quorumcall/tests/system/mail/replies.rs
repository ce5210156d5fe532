//! Mail in the agent's workspace: replies, threads, automatic mail and HTML.

use std::net::TcpListener;

use phone_lab::network::run_isolated;

use super::{ACKNOWLEDGEMENT, MailCentre, PASSWORD};
use crate::browser::agent::send_draft;
use crate::browser::page::Page;
use crate::world::text;

const ATTACH_FILE: &str = r"{
    const files = new DataTransfer()
    files.items.add(new File(['a;b\n'], 'рахунок.csv', {type: 'text/csv'}))
    const picker = document.querySelector('.composer input[type=file]')
    picker.files = files.files
    picker.dispatchEvent(new Event('change'))
}";

/// Accepts the mail with `text`.
pub(super) fn answer(agent: &Page<'_>, text: &str) {
    agent.find("button", "Answer");
    agent.press_shortcut("Alt+Enter");
    agent.wait_for_all(&[text]);
}

pub(super) fn reply(agent: &Page<'_>, text: &str) {
    agent.fill("textbox", "Reply", text);
    send_draft(agent);
}

#[test]
fn reply_quotes_the_history_and_the_answer_joins_its_thread() {
    run_isolated(async || {
        let centre = MailCentre::start("mail-replies");
        let gateway = centre.start_reader(&MailCentre::mailbox());
        let anna = centre.fixture.start_agent("anna", &gateway);
        centre.write("olena", "Order 7", "\nДе мій рахунок?");
        answer(&anna, "Де мій рахунок?");
        anna.evaluate(ATTACH_FILE);
        anna.wait_for_all(&["рахунок.csv", "1 kB"]);

        // The reply waits in the outbox while the server rejects the login.
        centre.write_file("support.password", "expired");
        reply(&anna, "Here it is.");
        anna.poll_until_some("a rejected login", || {
            centre.log(&gateway).find("rejected the login")
        });
        centre.write_file("support.password", PASSWORD);
        let sent = centre
            .servers
            .wait_for_mail("olena", "Here it is.\n\n-- \nAnna\nShop customer service");
        anna.wait_for_script("!!document.querySelector('.message[data-status=sent]')");
        assert_eq!(sent.subject(), Some("Re: Order 7"));
        assert_eq!(Vec::from_iter(sent.in_reply_to().expect("an id").iter()), ["Order7@olena"]);
        assert!(sent.body_text(0).expect("a text").contains("\n> Де мій рахунок?"));
        let file = sent.attachments().next().expect("an attachment");
        assert_eq!((file.attachment_name(), text(&file.decoded())), (Some("рахунок.csv"), "a;b\n"));

        let id = sent.message_id().expect("an id");
        centre.write("olena", "Warranty", format!("In-Reply-To: <{id}>\n\nA new matter"));
        centre.write("taras", "Re: Order 7", format!("In-Reply-To: <{id}>\n\nAnother person"));
        centre.write(
            "olena",
            "AW: Order 7",
            format!("In-Reply-To: <{id}>\n\nThank you!\n> Here it is."),
        );
        anna.wait_for_all(&["Thank you!"]);
        anna.wait_for_all(&["A new matter", "Another person", "Unverified sender"]);
        assert_eq!(centre.transcripts().iter().map(Vec::len).collect::<Vec<_>>(), [5]);
        reply(&anna, "Welcome.");
        let last = centre.servers.wait_for_mail("olena", "Welcome.");
        let references = [id, "AWOrder7@olena", last.message_id().expect("an id")];
        assert_eq!(Vec::from_iter(last.references().expect("ids").iter()), references);
        assert_eq!(last.body_text(0).expect("a text").matches("Here it is.").count(), 1);
        assert_eq!(centre.servers.files("olena").len(), 2);
        super::chat_replies::check_chat_reply_is_mailed(&centre);
    });
}

#[test]
fn auto_responders_and_bounces_cause_no_loop() {
    run_isolated(async || {
        let centre = MailCentre::start("mail-loops");
        // The agent of this queue handles two mails at once.
        let mailbox = MailCentre::acknowledging_mailbox().replace("billing", "enquiries");
        let gateway = centre.start_reader(&mailbox);
        let agent = centre.fixture.start_agent("bohdana", &gateway);
        // Dovecot's vacation script answers for one customer, and Postfix bounces mail to the other.
        for (customer, response) in [("away", "I am on holiday."), ("gone", "could not")] {
            centre.write(customer, "Question", format!("\nA question from {customer}"));
            answer(&agent, &format!("A question from {customer}"));
            reply(&agent, "An answer");
            agent.wait_for_all(&[response]);
        }
        let acknowledgement = centre.servers.wait_for_mail("away", ACKNOWLEDGEMENT);
        let header =
            |name: &str| acknowledgement.headers().get(name).map(|it| text(it.raw_value()).trim());
        assert_eq!(header("Auto-Submitted"), Some("auto-replied"));
        assert_eq!(header("Return-Path"), Some("<>"));

        // Another help desk responds without any marker or reference.
        centre.write("taras", "Ticket 1", "\nTicket opened");
        centre.servers.wait_for_mail("taras", ACKNOWLEDGEMENT);
        centre.write("taras", "Ticket 2", "\nTicket opened");
        centre.write("olena", "Absent", "Auto-Submitted: auto-replied\n\nBack on Monday");
        centre.write("olena", "Newsletter", "List-Id: <news.customer.test>\n\nNews");
        centre.wait_for_message("Newsletter");
        let authors = centre.transcripts().into_iter().map(|messages| {
            messages
                .iter()
                .filter_map(|message| message["author"].as_str())
                .collect::<Vec<_>>()
                .join(" ")
        });
        assert_eq!(
            authors.collect::<Vec<_>>(),
            [
                "customer system agent system",
                "customer system agent customer",
                "customer system",
                "customer",
                "customer"
            ]
        );
        assert_eq!(
            ["away", "taras", "olena"].map(|user| centre.servers.files(user).len()),
            [2, 1, 0]
        );
    });
}

#[test]
fn html_and_svg_cannot_act_as_the_agent_or_load_remote_content() {
    run_isolated(async || {
        let centre = MailCentre::start("mail-html");
        let gateway = centre.start_reader(&MailCentre::mailbox());
        let anna = centre.fixture.start_agent("anna", &gateway);
        let tracker = TcpListener::bind("127.0.0.1:0").expect("a port");
        let url = format!("http://{}", tracker.local_addr().expect("bound"));
        let svg = format!("<svg xmlns='http://www.w3.org/2000/svg' onload='fetch(`{url}`)'/>");
        let mail = format!(
            "Content-Type: multipart/mixed; boundary=b\n\n--b\nContent-Type: text/html\n\n\
             <h1 style='background: url({url})'>Our offer</h1><img src={url}>{svg}\
             <script>fetch('{url}')</script>\n\
             --b\nContent-Type: image/svg+xml; name=logo.svg\n\n{svg}\n--b--"
        );
        centre.write("olena", "Offer", mail);
        let message = centre.wait_for_message("Offer");
        let html = centre.original(&gateway, &message, "html");
        let policy = &html.headers["content-security-policy"];
        assert!(policy.starts_with("sandbox ") && policy.contains("default-src 'none'"));
        assert!(!policy.contains("allow-scripts") && !policy.contains("allow-same-origin"));
        assert!(html.bytes().ends_with(b"<h1>Our offer</h1>"));
        let file = centre.original(&gateway, &message, "0");
        assert!(file.headers["content-disposition"].starts_with("attachment"));
        assert_eq!(file.headers["content-type"], "application/octet-stream");
        assert_eq!(text(&file.bytes()), svg);

        answer(&anna, "Our offer");
        anna.find("button", "logo.svg");
        anna.click("button", "Open original");
        anna.wait_for_script(
            "performance.getEntriesByType('resource').some(({name}) => name.endsWith('part=html'))",
        );
        assert_eq!(
            anna.evaluate("document.querySelector('iframe.original').contentDocument === null"),
            true
        );
        anna.screenshot("mail-original");
        anna.click("button", "Plain text");
        anna.wait_for_script(
            "document.querySelector('.original--text')?.textContent === 'Our offer\\n[🖼]'",
        );
        assert_eq!(anna.errors().iter().find(|error| !error.contains("/seat/me\"")), None);
        tracker.set_nonblocking(true).expect("a socket");
        assert!(tracker.accept().is_err(), "the mail loaded remote content");
    });
}
