//! Decides whether a received mail needs an agent, or is a notice that may be set aside.

use messaging::{MessageHandling, SetAsideReason};
use proto::stored::v1::MessageContent;

use crate::imap::MailSummary;
use crate::message::{DeliveryReport, MailHeaders, MailOrigin, ParsedMail, fingerprint};
use crate::original::MailLocator;
use crate::own_addresses::{self, contains_address};
use crate::text::digest;
use crate::thread::{OwnMessageId, own_ancestors, related_customers, related_threads, thread_key};

/// A mail in the form in which the cluster receives it.
#[derive(Debug)]
pub(crate) struct TriagedMail {
    pub thread: String,
    /// The idempotency key. It covers the content, because some mailers reuse Message-IDs.
    pub id: String,
    pub content: MessageContent,
    pub handling: MessageHandling,
    /// The address of the customer whom the mail concerns. Empty if unknown, like the name.
    pub customer: String,
    pub customer_name: String,
    pub may_acknowledge: bool,
    pub sent_at: Option<i64>,
    /// The threads that the mail joins instead if its sender is a participant.
    pub related_threads: Vec<String>,
    /// The customers whose threads the mail may answer without citing them.
    pub related_customers: Vec<String>,
    /// The envelope's recipients, as far as they are known.
    pub delivered_to: Vec<String>,
}

impl TriagedMail {
    fn routed(headers: &MailHeaders, id: String, content: MessageContent) -> Self {
        Self {
            thread: thread_key(headers, &id),
            id,
            content,
            handling: MessageHandling::Route,
            customer: headers.reply_to.clone(),
            customer_name: headers.sender_name.clone(),
            may_acknowledge: false,
            sent_at: headers.sent_at,
            related_threads: Vec::new(),
            related_customers: Vec::new(),
            delivered_to: headers.delivered_to.clone(),
        }
    }

    /// Attributes the mail to `recipient` instead of its sender, in a thread of its own.
    fn attribute_to(&mut self, recipient: &str) {
        self.thread.clone_from(&self.id);
        self.customer = recipient.to_owned();
        self.customer_name.clear();
        self.content.is_echo = true;
        // The sender of a report is no participant, and a copy's recipients may have been erased.
        (self.content.from, self.content.to, self.content.cc) = Default::default();
        self.content.reply_to = recipient.to_owned();
    }

    /// Gives an unidentified bounce the thread, subject and parent of the `returned` reply, as far
    /// as they are known, so that the next reply answers the customer's mail instead of the bounce.
    fn continue_thread_of(&mut self, mut returned: MailHeaders, quoted_subject: &str) {
        if returned.subject.is_empty() && quoted_subject.to_lowercase().starts_with("re:") {
            quoted_subject.clone_into(&mut returned.subject);
        }
        returned.reply_to.clone_from(&self.customer);
        self.thread = thread_key(&returned, &self.id);
        let title = std::mem::replace(&mut self.content.subject, returned.subject);
        self.content.text = format!("{title}\n\n{}", self.content.text);
        self.content.message_id = returned.references.pop().unwrap_or_default();
        self.content.references = returned.references;
    }

    /// A bounced reply needs an agent even after the conversation has ended, because the customer
    /// is still waiting.
    fn apply_report(&mut self, report: DeliveryReport) {
        self.attribute_to(&report.recipient);
        // The returned mail stays in the mailbox, because its customer may have been erased.
        let subject = std::mem::take(&mut self.content.subject);
        let (title, quoted_subject) = subject.split_once(':').unwrap_or((&subject, ""));
        self.content.subject = if title.is_empty() { "Delivery report" } else { title }.to_owned();
        self.content.truncated |= report.diagnosis.len() < self.content.text.len();
        self.content.text = report.diagnosis;
        let may_concern_reply =
            match report.message_ids.iter().find_map(|id| OwnMessageId::parse(id)) {
                Some(sent) => {
                    self.thread = sent.thread.to_owned();
                    // The thread's own mail determines where replies go, so a forged report cannot divert them.
                    self.content.reply_to.clear();
                    !sent.is_automatic
                }
                None if report.is_failure && !report.quotes_other_mail => {
                    self.continue_thread_of(report.returned, quoted_subject.trim());
                    true
                }
                None => false,
            };
        if !(report.is_failure && may_concern_reply) {
            self.handling = MessageHandling::Notice(SetAsideReason::DeliveryReport);
        }
    }
}

/// Parses and classifies a mail. `own` has the mailbox's address and then its aliases.
pub(crate) fn triage(raw: &[u8], summary: MailSummary, own: &[String]) -> TriagedMail {
    let mut parsed = ParsedMail::parse(raw);
    let own_address = own_addresses::resolve(&mut parsed.headers, own);
    let (headers, fingerprint) = (&parsed.headers, fingerprint(raw));
    let mut content = parsed.content(summary.bytes, summary.is_oversized());
    let files: String = content.attachments.iter().map(|file| file.name.as_str()).collect();
    // Without a Message-ID, mails that look equal are distinct deliveries.
    let delivery = match headers.message_id.as_str() {
        "" => digest(16, &[&summary.fingerprint(), &String::from_utf8_lossy(raw)]),
        _ => String::new(),
    };
    let id = digest(16, &[&fingerprint, &content.text, &files, &delivery]);
    content.locator = MailLocator::new(summary.uid, fingerprint, &headers.message_id).to_string();

    content.own_address.clone_from(&own_address);
    let mut mail = TriagedMail::routed(headers, id, content);
    if OwnMessageId::parse(&headers.message_id).is_some() && contains_address(own, &headers.from) {
        mail.attribute_to(&headers.to);
        mail.handling = MessageHandling::Notice(SetAsideReason::OwnMessage);
    } else if let Some(report) = DeliveryReport::parse(&parsed, &mail.content.text, &own_address) {
        mail.apply_report(report);
    } else if headers.origin == MailOrigin::AutoResponder {
        if let Some(sent) = own_ancestors(headers).next() {
            mail.thread = sent.thread.to_owned();
        }
        mail.content.is_echo = true;
        // The `Reply-To` of an absence notice names a deputy instead of the customer.
        if !headers.from.is_empty() && !contains_address(own, &headers.from) {
            mail.customer.clone_from(&headers.from);
        }
        mail.handling = MessageHandling::Notice(SetAsideReason::AutomaticReply);
    } else {
        mail.related_threads = related_threads(headers);
        mail.related_customers = related_customers(headers);
        mail.related_customers.retain(|address| !contains_address(own, address));
        mail.may_acknowledge = headers.origin == MailOrigin::Person
            && headers.references.is_empty()
            && !headers.reply_to.is_empty()
            && !contains_address(own, &headers.reply_to);
    }
    mail
}

/// Returns the placeholder of an unreadable mail. `epoch` identifies the folder's UID sequence.
pub(crate) fn placeholder(headers: MailHeaders, summary: MailSummary, epoch: &str) -> TriagedMail {
    let parsed = ParsedMail::without_body(headers);
    let locator = MailLocator::new(summary.uid, summary.fingerprint(), &parsed.headers.message_id);
    let content =
        MessageContent { locator: locator.to_string(), ..parsed.content(summary.bytes, true) };
    TriagedMail::routed(&parsed.headers, digest(16, &[epoch, &content.locator]), content)
}

#[cfg(test)]
mod tests {
    use super::MessageHandling::{Notice, Route};
    use super::*;
    use crate::thread::correspondence_tag;

    const OLENA: &str = "From: olena@customer.test";
    const THREAD: &str = "0123456789abcdef0123456789abcdef";

    fn receive(raw: &str) -> TriagedMail {
        triage(raw.as_bytes(), MailSummary::default(), &["support@shop.test".to_owned()])
    }

    fn own_id(is_automatic: bool) -> String {
        let tag = &correspondence_tag("olena@customer.test", "Order 7");
        OwnMessageId { thread: THREAD, is_automatic, tag }.format("c1", 2, "shop.test")
    }

    #[test]
    fn answers_join_their_thread_but_new_matters_do_not() {
        let thread = |from: &str, subject: &str, parent: &str| {
            receive(&format!("{from}\nSubject: {subject}\nIn-Reply-To: <{parent}>\n")).thread
        };
        let first = receive(&format!("{OLENA}\nSubject: Order 7\nMessage-ID: <1@c>\n"));
        for (parent, expected) in [("1@c", first.thread.as_str()), (&own_id(false), THREAD)] {
            for subject in ["Re: Order 7", "[EXTERNAL] AW: Re[2]: order  7", "Відповідь: Order 7"]
            {
                assert_eq!(thread("From: Olena@Customer.test", subject, parent), expected);
            }
            // Only a mail that cites one of ours joins regardless of its sender and subject.
            for (from, subject) in
                [(OLENA, "Re: Order 8"), ("From: taras@customer.test", "Re: Order 7")]
            {
                assert_eq!(thread(from, subject, parent) == expected, expected == THREAD);
            }
            assert_ne!(thread(OLENA, "Order 7", "2@c"), expected);
        }
    }

    #[test]
    fn only_a_persons_first_mail_is_acknowledged() {
        for (header, expected) in [
            ("Auto-Submitted: no", (Route, true)),
            ("X-Autoreply: no", (Route, true)),
            ("X-Autorespond: False", (Route, true)),
            ("auto-submitted: Auto-Generated", (Route, false)),
            ("In-Reply-To: <1@c>", (Route, false)),
            ("List-Id: <support.shop.test>", (Route, false)),
            ("Precedence: bulk", (Route, false)),
            ("Return-Path: <>", (Route, false)),
            ("X-Auto-Response-Suppress: All", (Route, false)),
            (
                "Auto-Submitted: auto-replied (vacation)",
                (Notice(SetAsideReason::AutomaticReply), false),
            ),
            ("X-Autoreply: yes", (Notice(SetAsideReason::AutomaticReply), false)),
            (
                "Auto-Submitted: auto-generated\nReturn-Path: <>\nIn-Reply-To: <1@c>",
                (Notice(SetAsideReason::AutomaticReply), false),
            ),
        ] {
            let mail = receive(&format!("{OLENA}\n{header}\n\nHi"));
            assert_eq!((mail.handling, mail.may_acknowledge), expected, "{header}");
            assert_eq!(mail.customer, "olena@customer.test");
            assert_eq!(mail.content.is_echo, mail.handling != Route, "{header}");
        }
    }

    #[test]
    fn absence_notice_is_an_echo_from_its_sender() {
        for header in ["Subject: Away", "In-Reply-To: <1@relay>", "Reply-To: deputy@customer.test"]
        {
            let mail = receive(&format!("{OLENA}\nAuto-Submitted: auto-replied\n{header}\n\nAway"));
            assert!(mail.content.is_echo && mail.customer == "olena@customer.test", "{mail:?}");
        }
    }

    #[test]
    fn own_replies_are_set_aside_but_web_forms_are_routed() {
        let own = format!("To: olena@customer.test\nMessage-ID: <{}>", own_id(false));
        for (header, handling) in [
            (own.as_str(), Notice(SetAsideReason::OwnMessage)),
            ("Reply-To: olena@customer.test\nSubject: Undelivered parcel", Route),
        ] {
            let mail = receive(&format!("From: support@shop.test\n{header}\n\nHi"));
            assert_eq!((mail.handling, mail.customer.as_str()), (handling, "olena@customer.test"));
        }
    }

    #[test]
    fn only_the_bounce_of_an_agents_reply_is_routed() {
        let notice = Notice(SetAsideReason::DeliveryReport);
        for (action, id, handling) in [
            ("\tFailed", own_id(false), Route),
            ("delayed\n\nAction: failed", own_id(false), Route),
            ("delayed", own_id(false), notice),
            ("relayed", own_id(false), notice),
            ("failed", own_id(true), notice),
            ("failed", "other@shop.test".to_owned(), notice),
        ] {
            let mail = receive(&format!(
                "Content-Type: multipart/report; report-type=delivery-status; boundary=b\n\n\
                 --b\nContent-Type: message/delivery-status\n\nAction: {action}\n\
                 --b\nContent-Type: text/rfc822-headers\n\nMessage-ID: <{id}>\n\
                 To: olena@customer.test\nSubject: Changed by a filter\n--b--\n"
            ));
            assert_eq!((mail.handling, mail.customer.as_str()), (handling, "olena@customer.test"));
        }
    }

    #[test]
    fn non_standard_bounces_return_to_their_thread() {
        for raw in [
            "MAILER-DAEMON\nSubject: Delivery unsuccessful\n\n<olena@customer.test>: sorry\n--- Copy\nMessage-Id:\n <OWN>\n\nWe will retry",
            "mailer-daemon@c.test\nX-Failed-Recipients: olena@customer.test\nReferences: <OWN>\n\nSorry",
            "postmaster@c.test\nAuto-Submitted: auto-replied\nIn-Reply-To: <OWN>\n\nolena@customer.test?",
            "no-reply@c.test\nSubject: Undeliverable: Delayed parcel\n\nTo: olena@customer.test\nOWN",
            "mailer-daemon@c.test\n\nMessage-ID: <1@r>\nX-Quorumcall-Message-ID: <OWN>\nTo: olena@customer.test",
            "mailer-daemon@c.test\nReferences: <OWN>\n\nThis is a permanent error.\nolena@customer.test: 451 will be retried",
            "mailer-daemon@c.test\nSubject: Undeliverable after delay\nReferences: <OWN>\n\nolena@customer.test",
            "no-reply@c.test\nAuto-Submitted: auto-replied\nSubject: Mensaje no entregado\nReferences: <OWN>\n\nolena@customer.test",
            "olena@customer.test\nX-Autoreply: yes\nIn-Reply-To: <OWN>\n\nYour mail was not\ndelivered.",
        ] {
            let mail = receive(&format!("From: {}", raw.replace("OWN", &own_id(false))));
            assert_eq!((mail.handling, mail.thread.as_str()), (Route, THREAD), "{raw}");
            assert_eq!(
                [mail.customer, mail.content.reply_to],
                ["olena@customer.test", ""],
                "{raw}"
            );
        }
    }

    #[test]
    fn unidentified_bounce_is_routed_unless_it_is_a_warning() {
        let report = |text: &str| {
            receive(&format!("From: mailer-daemon@c.test\n\nolena@customer.test: {text}"))
        };
        assert_eq!(report("no such user").handling, Route);
        assert_ne!(report("delivery attempts will continue").handling, Route);
    }

    #[test]
    fn bounce_without_an_own_message_id_is_routed_unless_it_quotes_other_mail() {
        let quoting = "mailer-daemon@c.test\n\nMessage-ID: <1@relay>\nFrom: <support@shop.test>";
        for (raw, is_routed) in [
            ("mailer-daemon@c.test\nIn-Reply-To: <1@relay>\n\nolena@customer.test: unknown", true),
            ("mailer-daemon@c.test\n\nYour mail could not be delivered", true),
            ("postmaster@c.test\nAuto-Submitted: auto-replied\n\nUser unknown", true),
            ("QUOTING\nSubject: Re: Order 7", true),
            ("QUOTING\nSubject: Re: Order 7\nAuto-Submitted: auto-replied", false),
            ("QUOTING\nSubject: Newsletter", false),
        ] {
            let mail = receive(&format!("From: {}", raw.replace("QUOTING", quoting)));
            assert_eq!(mail.handling == Route, is_routed, "{raw}");
        }
    }

    #[test]
    fn bounce_omits_the_returned_mail() {
        let copy = format!("Subject: Re: secret\nMessage-ID: <{}>\n\nsecret", own_id(false));
        for mail in bounces_returning(&copy) {
            assert!(mail.content.is_echo && !format!("{mail:?}").contains("secret"), "{mail:?}");
            assert_eq!((mail.content.text.as_str(), mail.content.truncated), ("No user", true));
        }
    }

    /// Returns bounces that have `copy` in their text, and as a part.
    fn bounces_returning(copy: &str) -> [TriagedMail; 2] {
        ["", "--b\nContent-Type: message/rfc822\n"].map(|part| {
            receive(&format!(
                "From: mailer-daemon@c.test\nSubject: Undeliverable: Re: secret\n\
                 Content-Type: multipart/mixed; boundary=b\n\n--b\n\nNo user\n{part}\n{copy}\n--b--"
            ))
        })
    }

    #[test]
    fn unidentified_bounce_continues_the_customers_thread() {
        let first = receive(&format!("{OLENA}\nSubject: Order 7\nMessage-ID: <1@c>\n"));
        let copy = "From: support@shop.test\nTo: olena@customer.test\nSubject: Re: Order 7\n\
                    Message-ID: <2@relay>\nReferences: <1@c>\n\nToday";
        for mail in bounces_returning(copy) {
            assert_eq!((mail.handling, &mail.thread), (Route, &first.thread));
            assert_eq!([mail.content.subject, mail.content.message_id], ["Re: Order 7", "1@c"]);
        }
        for (subject, expected) in [("Undeliverable: Re: 7", "Re: 7"), ("Failed: see below", "")] {
            let mail = receive(&format!("From: mailer-daemon@c.test\nSubject: {subject}\n\nSorry"));
            assert_eq!(mail.content.subject, expected);
        }
    }

    #[test]
    fn placeholders_of_equal_size_and_time_are_distinct() {
        let [first, second] = [1, 2].map(|uid| {
            placeholder(MailHeaders::default(), MailSummary { uid, ..MailSummary::default() }, "a")
        });
        assert!(first.id != second.id && first.thread != second.thread);
    }
}
