//! Decides whether a received mail needs an agent, is only a notice, or is ignored.

use proto::stored::v1::MessageContent;

use crate::imap::MailSummary;
use crate::message::{MailOrigin, ParsedMail};
use crate::original::MailLocator;
use crate::text::digest;
use crate::thread::{OwnMessageId, correspondence_tag, own_ancestors, thread_key};

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum MailHandling {
    /// Joins the thread's open conversation or opens one. `customer` is empty if it is unknown.
    Route { customer: String, may_acknowledge: bool },
    /// Is shown only if the thread has an open conversation.
    Notice,
}

/// A mail in the form in which the cluster receives it.
#[derive(Debug)]
pub(crate) struct TriagedMail {
    pub thread: String,
    /// The idempotency key. It covers the content, because some mailers reuse Message-IDs.
    pub id: String,
    pub content: MessageContent,
    pub handling: MailHandling,
    pub sent_at: Option<i64>,
}

/// Parses and classifies a mail. Returns `None` for the mailbox's own mail, and for automatic
/// responses to mail that no gateway sent.
pub(crate) fn triage(raw: &[u8], summary: MailSummary, own_address: &str) -> Option<TriagedMail> {
    let mail = ParsedMail::parse(raw);
    let headers = &mail.headers;
    if OwnMessageId::parse(&headers.message_id).is_some()
        && headers.from.eq_ignore_ascii_case(own_address)
    {
        return None;
    }
    let mut content = mail.content(summary.bytes, summary.is_oversized());
    content.locator = MailLocator::new(summary, (!raw.is_empty()).then_some(headers)).to_string();
    let files: String = content.attachments.iter().map(|file| file.name.as_str()).collect();
    // Without a Message-ID, equal mails are distinct deliveries.
    let delivery =
        if headers.message_id.is_empty() { summary.fingerprint() } else { String::new() };
    let id = digest(16, &[&headers.fingerprint(), &content.text, &files, &delivery]);

    let (thread, handling) = match headers.origin {
        MailOrigin::Person | MailOrigin::Program => {
            let may_acknowledge = headers.origin == MailOrigin::Person
                && headers.references.is_empty()
                && !headers.reply_to.is_empty()
                && !headers.reply_to.eq_ignore_ascii_case(own_address);
            let customer = headers.reply_to.clone();
            (thread_key(headers, &id), MailHandling::Route { customer, may_acknowledge })
        }
        MailOrigin::AutoResponder => {
            (own_ancestors(headers).next()?.thread.to_owned(), MailHandling::Notice)
        }
        MailOrigin::MailServer => {
            content.reply_to.clear();
            triage_report(&mail)?
        }
    };
    Some(TriagedMail { thread, id, content, handling, sent_at: headers.sent_at })
}

/// Returns the thread and handling of a delivery report. A bounced reply needs an agent even after
/// the conversation has ended, because the customer is still waiting.
fn triage_report(report: &ParsedMail<'_>) -> Option<(String, MailHandling)> {
    let returned = report.returned_headers().unwrap_or_default();
    let sent = OwnMessageId::parse(&returned.message_id)
        .or_else(|| own_ancestors(&report.headers).next())?;
    let is_authentic = sent.tag == correspondence_tag(&returned.to, &returned.subject);
    let handling = if is_authentic && !sent.is_automatic && report.is_failure_report() {
        MailHandling::Route { customer: returned.to.clone(), may_acknowledge: false }
    } else {
        MailHandling::Notice
    };
    Some((sent.thread.to_owned(), handling))
}

#[cfg(test)]
mod tests {
    use super::*;

    const OLENA: &str = "From: olena@customer.test";
    const THREAD: &str = "0123456789abcdef0123456789abcdef";

    fn receive(raw: &str) -> Option<TriagedMail> {
        triage(raw.as_bytes(), MailSummary::default(), "support@shop.test")
    }

    fn own_id(is_automatic: bool) -> String {
        let tag = &correspondence_tag("olena@customer.test", "Order 7");
        OwnMessageId { thread: THREAD, is_automatic, tag }.format("c1", 2, "shop.test")
    }

    fn routed(may_acknowledge: bool) -> MailHandling {
        MailHandling::Route { customer: "olena@customer.test".into(), may_acknowledge }
    }

    #[test]
    fn answers_join_their_thread_but_new_matters_do_not() {
        let thread = |from: &str, subject: &str, parent: &str| {
            receive(&format!("{from}\nSubject: {subject}\nIn-Reply-To: <{parent}>\n"))
                .unwrap()
                .thread
        };
        let first = receive(&format!("{OLENA}\nSubject: Order 7\nMessage-ID: <1@c>\n")).unwrap();
        for (parent, expected) in [("1@c", first.thread.as_str()), (&own_id(false), THREAD)] {
            for subject in ["Re: Order 7", "[EXTERNAL] AW: Re[2]: order  7", "Відповідь: Order 7"]
            {
                assert_eq!(thread("From: Olena@Customer.test", subject, parent), expected);
            }
            assert_ne!(thread(OLENA, "Re: Order 8", parent), expected);
            assert_ne!(thread("From: taras@customer.test", "Re: Order 7", parent), expected);
            assert_ne!(thread(OLENA, "Order 7", "2@c"), expected);
        }
    }

    #[test]
    fn only_a_persons_first_mail_is_acknowledged() {
        for (header, expected) in [
            ("Auto-Submitted: no", Some(routed(true))),
            ("auto-submitted: Auto-Generated", Some(routed(false))),
            ("In-Reply-To: <1@c>", Some(routed(false))),
            ("List-Id: <support.shop.test>", Some(routed(false))),
            ("Precedence: bulk", Some(routed(false))),
            ("Return-Path: <>", Some(routed(false))),
            ("X-Auto-Response-Suppress: All", Some(routed(false))),
            ("Auto-Submitted: auto-replied (vacation)", None),
            ("X-Autoreply: yes", None),
            ("Auto-Submitted: auto-generated\nReturn-Path: <>\nIn-Reply-To: <1@c>", None),
        ] {
            let handling = receive(&format!("{OLENA}\n{header}\n\nHi")).map(|mail| mail.handling);
            assert_eq!(handling, expected, "{header}");
        }
    }

    #[test]
    fn own_replies_are_ignored_but_web_forms_are_routed() {
        let own = format!("From: support@shop.test\nMessage-ID: <{}>\n\nHi", own_id(false));
        assert!(receive(&own).is_none());
        let form = receive("From: support@shop.test\nReply-To: olena@customer.test\n\nHi");
        assert_eq!(form.unwrap().handling, routed(true));
    }

    #[test]
    fn only_the_bounce_of_an_agents_reply_is_routed() {
        let returned = |id: &str| {
            format!("Message-ID: <{id}>\nTo: olena@customer.test\nSubject: Re: Order 7\n")
        };
        let report = |action: &str, id: &str| {
            let raw = format!(
                "Content-Type: multipart/report; report-type=delivery-status; boundary=b\n\n\
                 --b\nContent-Type: message/delivery-status\n\nAction: {action}\n\
                 --b\nContent-Type: text/rfc822-headers\n\n{}--b--\n",
                returned(id)
            );
            receive(&raw).map(|mail| mail.handling)
        };
        assert_eq!(report("failed", &own_id(false)), Some(routed(false)));
        assert_eq!(report("delayed", &own_id(false)), Some(MailHandling::Notice));
        assert_eq!(report("failed", &own_id(true)), Some(MailHandling::Notice));
        assert_eq!(report("failed", "other@shop.test"), None);
        let plain = format!("From: MAILER-DAEMON@c.test\n\nSorry.\n\n{}", returned(&own_id(false)));
        assert_eq!(receive(&plain).unwrap().thread, THREAD);
    }
}
