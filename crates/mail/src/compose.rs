//! Composes a reply with its threading headers, signature, quoted history and attachments.

use jiff::Timestamp;
use lettre::message::header::{ContentTransferEncoding, ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Body, Mailbox as NamedAddress, MultiPart, SinglePart};
use lettre::{Address, Message};
use messaging::OutgoingReply;
use proto::api::v1::RecordedMessage;
use proto::stored::v1::{MessageAttachment, MessageAuthor, MessageContent};

use crate::config::MailboxConfig;
use crate::error::MailError;
use crate::text::single_line;
use crate::thread::{OwnMessageId, correspondence_tag};

const QUOTED_MESSAGES_MAX: usize = 10;

/// An earlier message of a reply's thread.
struct ThreadMessage<'a> {
    author: MessageAuthor,
    at: Timestamp,
    content: &'a MessageContent,
}

impl<'a> ThreadMessage<'a> {
    fn from_record(record: &'a RecordedMessage) -> Option<Self> {
        let message = record.message.as_ref()?;
        let at = Timestamp::from_millisecond(record.at_ms.cast_signed()).unwrap_or_default();
        Some(Self { author: message.author(), at, content: message.content.as_ref()? })
    }
}

pub(crate) fn compose(config: &MailboxConfig, reply: &OutgoingReply) -> Result<Message, MailError> {
    let history: Vec<_> = reply.history.iter().filter_map(ThreadMessage::from_record).collect();
    let no_address = || MailError::Undeliverable("the mail has no valid reply address".to_owned());
    let received = history.iter().filter(|message| message.author == MessageAuthor::Customer);
    let mut received = received.map(|message| message.content);
    // The first mail fixes the recipient, so that a forged answer cannot divert the history.
    let first = received.find(|mail| !mail.reply_to.is_empty()).ok_or_else(no_address)?;
    let recipient = first.reply_to.as_str();
    let parent =
        received.rfind(|mail| mail.reply_to.eq_ignore_ascii_case(recipient)).unwrap_or(first);
    let to = parse_recipient(recipient).ok_or_else(no_address)?;

    let subject = single_line(&parent.subject, usize::MAX);
    let has_prefix = subject.to_lowercase().starts_with("re:");
    let subject = if has_prefix { subject } else { format!("Re: {subject}") };
    let tag = &correspondence_tag(to.as_ref(), &subject);
    let id = OwnMessageId { thread: &reply.thread, is_automatic: reply.is_automatic, tag };
    let id = id.format(&reply.contact, reply.seq, config.address.email.domain());
    let mut mail = Message::builder()
        .from(config.address.clone())
        .to(NamedAddress::new(None, to))
        .subject(subject)
        // Sending services replace the Message-ID, but their bounces return this copy.
        .raw_header(HeaderValue::new(
            HeaderName::new_from_ascii_str("X-Quorumcall-Message-ID"),
            format!("<{id}>"),
        ))
        .message_id(Some(format!("<{id}>")));
    if !parent.message_id.is_empty() {
        let ancestors = parent.references.iter().chain([&parent.message_id]);
        let references: Vec<_> = ancestors.map(|id| format!("<{id}>")).collect();
        mail =
            mail.in_reply_to(format!("<{}>", parent.message_id)).references(references.join(" "));
    }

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
        text += &quote_history(config, &history, recipient);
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
fn quote_history(config: &MailboxConfig, history: &[ThreadMessage<'_>], recipient: &str) -> String {
    let quoted = history.iter().rev().filter_map(|message| match message.author {
        MessageAuthor::Agent => Some((message, config.address.email.as_ref())),
        MessageAuthor::Customer if message.content.reply_to.eq_ignore_ascii_case(recipient) => {
            Some((message, recipient))
        }
        _ => None,
    });
    let mut text = String::new();
    for (depth, (message, address)) in quoted.take(QUOTED_MESSAGES_MAX).enumerate() {
        let (marks, at) = ("> ".repeat(depth), message.at.strftime("%Y-%m-%d %H:%M UTC"));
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
    use proto::stored::v1::PostedMessage;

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
            RecordedMessage { message: Some(message), ..RecordedMessage::default() }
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
            "Today.\n\n1970-01-01 00:00 UTC, <olena@customer.test>:\n> When?\n>\n\
             > 1970-01-01 00:00 UTC, <support@shop.test>:\n> > In Lviv.\n> >\n\
             > > 1970-01-01 00:00 UTC, <olena@customer.test>:\n> > > Where?"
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
        assert!(headers.references.is_empty() && headers.to.is_ascii());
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
