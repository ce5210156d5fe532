//! Composes a reply with its threading headers, signature, quoted history and attachments.

use lettre::message::header::{ContentTransferEncoding, ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Body, Mailbox as NamedAddress, MultiPart, SinglePart};
use lettre::{Address, Message};
use mail_thread::{MailKind, MailThread, ThreadMail};
use messaging::OutgoingReply;
use proto::stored::v1::MessageAttachment;

use crate::config::MailboxConfig;
use crate::error::MailError;
use crate::forward;
use crate::own_addresses::contains_address;
use crate::text::single_line;
use crate::thread::{OwnMessageId, correspondence_tag};

const QUOTED_MESSAGES_MAX: usize = 10;

/// Returns the Message-ID of an agent's or automatic mail.
fn own_message_id(
    config: &MailboxConfig,
    reply: &OutgoingReply,
    (contact, seq): (&str, u32),
    to: &str,
    subject: &str,
) -> String {
    let tag = &correspondence_tag(to, subject);
    let id = OwnMessageId { thread: &reply.thread, is_automatic: reply.is_automatic, tag };
    id.format(contact, seq, config.address.email.domain())
}

/// Returns the agent's subject, or else the nearest ancestor's with a prefix.
fn subject_of(reply: &OutgoingReply, ancestors: &[&ThreadMail<'_>]) -> String {
    if !reply.content.subject.is_empty() {
        return single_line(&reply.content.subject, usize::MAX);
    }
    let latest = ancestors.iter().map(|mail| &mail.content.subject).find(|it| !it.is_empty());
    let subject = single_line(latest.map_or("", |it| it), usize::MAX);
    let prefix = if reply.content.is_forward { "Fwd:" } else { "Re:" };
    let has_prefix = subject.to_lowercase().starts_with(&prefix.to_lowercase());
    if has_prefix { subject } else { format!("{prefix} {subject}") }
}

/// Returns the Message-IDs that precede a reply, the parent last. A relay may have replaced the ids
/// of sent mails, so a received ancestor is preferred.
fn references_of(
    config: &MailboxConfig,
    reply: &OutgoingReply,
    ancestors: &[&ThreadMail<'_>],
) -> Vec<String> {
    let received = ancestors.iter().find(|mail| mail.kind == MailKind::Received);
    let sent = ancestors.iter().rfind(|mail| mail.kind == MailKind::Sent);
    let ids = match (received, sent) {
        (Some(ThreadMail { content, .. }), _) if !content.message_id.is_empty() => {
            content.references.iter().chain([&content.message_id]).cloned().collect()
        }
        // An agent follows up on a mail that has had no answer.
        (None, Some(ThreadMail { content, record, position, .. })) => {
            let message = (record.contact.as_str(), record.seq);
            vec![own_message_id(config, reply, message, &position.reply_to, &content.subject)]
        }
        _ => Vec::new(),
    };
    ids.iter().map(|id| format!("<{id}>")).collect()
}

/// Returns the alias to which the nearest received ancestor was sent, or else the mailbox's address.
/// Only configured aliases are used, because servers reject other senders.
fn sender_of(config: &MailboxConfig, ancestors: &[&ThreadMail<'_>]) -> NamedAddress {
    let alias = ancestors
        .iter()
        .map(|mail| mail.content.own_address.as_str())
        .find(|address| !address.is_empty())
        .filter(|address| contains_address(&config.aliases, address))
        .and_then(parse_recipient);
    let email = alias.unwrap_or_else(|| config.address.email.clone());
    NamedAddress::new(config.address.name.clone(), email)
}

/// Composes a mail. A forward must have been completed by [`forward::load`].
pub(crate) fn compose(config: &MailboxConfig, reply: &OutgoingReply) -> Result<Message, MailError> {
    let (thread, content) = (MailThread::new(&reply.history), &reply.content);
    let no_address = || MailError::Undeliverable("the mail has no valid reply address".to_owned());
    let first = thread.first_recipient(content).ok_or_else(no_address)?;
    let others = content.to.iter().skip(1).chain(&content.cc).map(String::as_str);
    let recipients: Vec<_> = [first].into_iter().chain(others).collect();
    let ancestors = if content.is_forward {
        thread.mails().iter().rev().collect()
    } else {
        thread.ancestors_of(content)
    };
    let subject = subject_of(reply, &ancestors);
    let id = own_message_id(config, reply, (&reply.contact, reply.seq), first, &subject);
    let mut mail = Message::builder()
        .from(sender_of(config, &ancestors))
        .subject(subject)
        // Sending services replace the Message-ID, but their bounces return this copy.
        .raw_header(HeaderValue::new(
            HeaderName::new_from_ascii_str("X-Quorumcall-Message-ID"),
            format!("<{id}>"),
        ))
        .message_id(Some(format!("<{id}>")));
    for (at, address) in recipients.iter().enumerate() {
        let address = NamedAddress::new(None, parse_recipient(address).ok_or_else(no_address)?);
        mail = if at < content.to.len().max(1) { mail.to(address) } else { mail.cc(address) };
    }
    let mut references = references_of(config, reply, &ancestors);
    if let Some(parent) = references.last() {
        mail = mail.in_reply_to(parent.clone());
    }
    // Answers repeat `References`, so they cite our id even if a relay replaces the Message-ID.
    references.push(format!("<{id}>"));
    mail = mail.references(references.join(" "));
    let mut text = reply.content.text.trim_end().to_owned();
    if reply.is_automatic {
        // Nothing is quoted, so that a forged sender cannot relay spam through the mailbox.
        for (name, value) in
            [("Auto-Submitted", "auto-replied"), ("X-Auto-Response-Suppress", "All")]
        {
            mail = mail
                .raw_header(HeaderValue::new(HeaderName::new_from_ascii_str(name), value.into()));
        }
    } else {
        if let Some(signature) = &config.signature {
            text.extend(["\n\n-- \n", &signature.replace("{agent}", &reply.content.sender_name)]);
        }
        text += &if content.is_forward {
            forward::render(config, &reply.history)
        } else {
            quote_history(config, &thread.delivered_to(&recipients))
        };
    }
    let text = SinglePart::plain(text);
    let mail = if reply.files.is_empty() {
        mail.singlepart(text)
    } else {
        let files = reply
            .content
            .attachments
            .iter()
            .zip(&reply.files)
            .map(|(file, bytes)| attach(file, bytes));
        mail.multipart(files.fold(MultiPart::mixed().singlepart(text), MultiPart::singlepart))
    };
    mail.map_err(|error| MailError::Undeliverable(error.to_string()))
}

/// Parses an address, and converts its domain to Punycode, which needs no SMTP extension.
fn parse_recipient(address: &str) -> Option<Address> {
    let (user, domain) = address.rsplit_once('@')?;
    Address::new(user, idna::domain_to_ascii(domain).ok()?).ok()
}

fn attach(file: &MessageAttachment, bytes: &[u8]) -> SinglePart {
    // Composite types must not be base64-encoded (RFC 2045, section 6.4).
    let is_composite =
        ["message/", "multipart/"].iter().any(|kind| file.media_type.starts_with(kind));
    let media_type = ContentType::parse(&file.media_type).ok().filter(|_| !is_composite);
    let media_type = media_type.unwrap_or_else(|| {
        ContentType::parse("application/octet-stream").expect("a valid media type")
    });
    // Other encodings would change the line breaks of text files.
    let body = Body::new_with_encoding(bytes.to_vec(), ContentTransferEncoding::Base64)
        .unwrap_or_else(Body::new);
    Attachment::new(single_line(&file.name, usize::MAX)).body(body, media_type)
}

/// Quotes the latest messages, newest first and each one level deeper. The attribution lines have no
/// words, because the customer's language is unknown.
fn quote_history(config: &MailboxConfig, earlier: &[&ThreadMail<'_>]) -> String {
    let quoted = earlier.iter().rev().map(|mail| {
        (
            mail,
            if mail.kind == MailKind::Received {
                mail.content.reply_to.as_str()
            } else {
                config.address.email.as_ref()
            },
        )
    });
    let mut text = String::new();
    for (depth, (message, address)) in quoted.take(QUOTED_MESSAGES_MAX).enumerate() {
        let (marks, at) =
            ("> ".repeat(depth), forward::format_date(message.record, message.content));
        text += &format!("\n{}\n{marks}{at}, <{address}>:", marks.trim_end());
        for line in lines_before_quote(&message.content.text) {
            text += format!("\n{marks}> {line}").trim_end();
        }
    }
    text
}

/// Returns the lines of `text` without its own trailing quotation and that quotation's attribution.
fn lines_before_quote(text: &str) -> Vec<&str> {
    let mut lines: Vec<_> = text.trim_end().lines().collect();
    let count = lines.len();
    while lines.pop_if(|line| line.is_empty() || line.starts_with('>')).is_some() {}
    if (2..count).contains(&lines.len()) {
        lines.pop_if(|line| line.ends_with(':'));
        lines.pop_if(|line| line.is_empty());
    }
    lines
}

#[cfg(test)]
mod tests {
    use proto::api::v1::RecordedMessage;
    use proto::api::v1::recorded_message::Delivery;
    use proto::stored::v1::{MessageAuthor, MessageContent, PostedMessage};

    use super::*;
    use crate::config::tests::sample_config;
    use crate::message::ParsedMail;
    use crate::thread::thread_key;

    const THREAD: &str = "0123456789abcdef0123456789abcdef";

    /// Answers a thread of `(address, text)` pairs, in which an agent's messages have no address.
    fn answer(thread: &[(&str, &str)]) -> Result<Message, MailError> {
        let content = |&(reply_to, text): &(&str, &str)| MessageContent {
            reply_to: reply_to.into(),
            text: text.into(),
            subject: "Замовлення\r\nBcc: taras@customer.test".into(),
            arrived_at_ms: (!reply_to.is_empty()).then_some(60_000),
            ..MessageContent::default()
        };
        let history = thread.iter().map(|pair| {
            let author =
                if pair.0.is_empty() { MessageAuthor::Agent } else { MessageAuthor::Customer };
            let message = PostedMessage {
                author: author.into(),
                content: Some(content(pair)),
                ..PostedMessage::default()
            };
            let delivery = Delivery::Sent.into();
            RecordedMessage { message: Some(message), delivery, ..RecordedMessage::default() }
        });
        let file =
            MessageAttachment { name: "ціни.csv".into(), ..MessageAttachment::default() };
        let reply = OutgoingReply {
            thread: THREAD.into(),
            content: MessageContent { attachments: vec![file], ..content(&("", "Today.")) },
            files: vec![b"a\nb\n".into()],
            history: history.collect(),
            ..OutgoingReply::default()
        };
        compose(&sample_config(), &reply)
    }

    #[test]
    fn history_is_quoted_once_and_only_to_the_first_correspondent() {
        let mail = answer(&[
            ("olena@customer.test", "Where?"),
            ("", "In Lviv."),
            ("olena@customer.test", "When?\n\nShop wrote:\n> In Lviv."),
            ("taras@customer.test", "Send it to me."),
        ])
        .unwrap();
        assert_eq!(mail.envelope().to(), ["olena@customer.test".parse().unwrap()]);
        let raw = mail.formatted();
        let parsed = ParsedMail::parse(&raw);
        assert_eq!(
            parsed.text(),
            "Today.\n\n1970-01-01 00:01 UTC, <olena@customer.test>:\n> When?\n>\n\
             > 1970-01-01 00:00 UTC, <support@shop.test>:\n> > In Lviv.\n> >\n\
             > > 1970-01-01 00:01 UTC, <olena@customer.test>:\n> > > Where?"
        );
        assert_eq!(parsed.attachment(0).unwrap(), b"a\nb\n");
        assert_eq!(parsed.content(0, false).attachments[0].name, "ціни.csv");
    }

    #[test]
    fn thread_that_began_as_an_offline_message_continues_by_mail() {
        let send = || {
            ParsedMail::parse(&answer(&[("olena@пошта.test", "Hi")]).unwrap().formatted()).headers
        };
        let mut headers = send();
        assert!(headers.references == [headers.message_id.clone()] && headers.to.is_ascii());
        assert_eq!(headers.message_id, send().message_id);
        (headers.reply_to, headers.references) =
            (headers.to.clone(), vec![headers.message_id.clone()]);
        assert_eq!(thread_key(&headers, ""), THREAD);
    }

    #[test]
    fn reply_without_an_address_fails_permanently() {
        assert!(matches!(answer(&[("nobody", "Hi")]), Err(MailError::Undeliverable(_))));
    }
}
