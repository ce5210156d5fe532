//! Forwards mails in full: with their quoted parts and attachments, or not at all.
//!
//! The agent's message names the mails, so a mail that arrives later is never included unseen.

use jiff::Timestamp;
use mail_thread::{MailThread, message_name};
use messaging::{InboxError, OutgoingReply};
use proto::api::v1::RecordedMessage;
use proto::api::v1::recorded_message::Delivery;
use proto::stored::v1::{MessageAuthor, MessageContent};
use upstream::originals::{OriginalError, OriginalPart};

use crate::config::MailboxConfig;
use crate::text::single_line;

const MAILS_MAX: usize = 10;
/// The maximum size of the forwarded texts and attachments.
const BYTES_MAX: usize = 25_000_000;

fn undeliverable(reason: &str) -> InboxError {
    InboxError::Undeliverable(reason.to_owned())
}

/// Returns the mails that `forward` names, oldest first. If it names none, returns the latest
/// received mails that the customer wrote or got, which excludes side conversations.
fn select(forward: &OutgoingReply) -> Result<Vec<RecordedMessage>, InboxError> {
    let names = &forward.content.references;
    if names.is_empty() {
        let thread = MailThread::new(&forward.history);
        let mails: Vec<_> =
            thread.mails().iter().filter(|it| it.position.is_customer_mail).collect();
        if mails.is_empty() {
            return Err(undeliverable("the conversation has no mail to forward"));
        }
        let latest = mails.iter().skip(mails.len().saturating_sub(MAILS_MAX));
        return Ok(latest.map(|mail| mail.record.clone()).collect());
    }
    if names.len() > MAILS_MAX {
        return Err(undeliverable(&format!("a forward can include at most {MAILS_MAX} mails")));
    }
    let is_mail = |record: &RecordedMessage| match record.message.as_ref().map(|it| it.author()) {
        Some(MessageAuthor::Customer) => true,
        Some(MessageAuthor::Agent) => record.delivery() == Delivery::Sent,
        _ => false,
    };
    let named =
        forward.history.iter().filter(|it| names.contains(&message_name(it)) && is_mail(it));
    let mails: Vec<_> = named.cloned().collect();
    if !names.iter().all(|name| mails.iter().any(|mail| message_name(mail) == *name)) {
        return Err(undeliverable(
            "a mail to forward was not delivered, or is not among the conversation's latest messages",
        ));
    }
    Ok(mails)
}

/// Completes a forward: its history becomes the forwarded mails with their full texts, and their
/// attachments follow the agent's own. `fetch` downloads a part of the mail at a locator.
///
/// # Errors
///
/// Fails permanently if any part is missing or the total is too large.
pub(crate) async fn load<F>(
    forward: &OutgoingReply,
    fetch: impl Fn(String, OriginalPart) -> F,
) -> Result<OutgoingReply, InboxError>
where
    F: Future<Output = Result<Vec<u8>, OriginalError>>,
{
    let failure = |name: &str, error: OriginalError| match error {
        OriginalError::Unavailable(why) => InboxError::Temporary(why),
        error => InboxError::Undeliverable(format!("cannot forward {name}: {error}")),
    };

    let (mut whole, mut mails, mut bytes) = (forward.clone(), select(forward)?, 0_usize);
    for mail in &mut mails {
        let Some(posted) = &mut mail.message else { continue };
        let is_received = posted.author() == MessageAuthor::Customer;
        let Some(content) = &mut posted.content else { continue };
        if content.truncated {
            let text = fetch(content.locator.clone(), OriginalPart::Text).await;
            let text = text.map_err(|error| failure("the full text", error))?;
            content.text = String::from_utf8_lossy(&text).into_owned();
        }
        let sizes = content.attachments.iter().map(|file| file.bytes as usize);
        bytes = sizes.fold(bytes + content.text.len(), usize::saturating_add);
        if bytes > BYTES_MAX {
            return Err(undeliverable("the mails to forward exceed 25 MB"));
        }
        for (index, file) in content.attachments.iter().enumerate() {
            whole.files.push(if is_received {
                let fetched = fetch(content.locator.clone(), OriginalPart::Attachment(index)).await;
                fetched.map_err(|error| failure(&file.name, error))?
            } else {
                let sent =
                    forward.forwarded_files.iter().find(|it| file.asset.as_ref() == Some(&it.0));
                let reason = format!("cannot forward {}: the file is no longer stored", file.name);
                sent.ok_or(InboxError::Undeliverable(reason))?.1.clone()
            });
            whole.content.attachments.push(file.clone());
        }
    }
    whole.history = mails;
    Ok(whole)
}

/// Formats a mail's date: its arrival at the mailbox, which can be long before its import.
pub(crate) fn format_date(record: &RecordedMessage, content: &MessageContent) -> String {
    let at_ms = content.arrived_at_ms.unwrap_or(record.at_ms);
    let at = Timestamp::from_millisecond(at_ms.cast_signed()).unwrap_or_default();
    at.strftime("%Y-%m-%d %H:%M UTC").to_string()
}

/// Renders `mails`, newest first, each with its headers and unchanged text.
pub(crate) fn render(config: &MailboxConfig, mails: &[RecordedMessage]) -> String {
    let mut text = String::new();
    for record in mails.iter().rev() {
        let Some(posted) = &record.message else { continue };
        let Some(content) = &posted.content else { continue };
        let from = match posted.author() {
            MessageAuthor::Customer if content.from.is_empty() => content.reply_to.clone(),
            MessageAuthor::Customer => content.from.clone(),
            _ => config.address.email.to_string(),
        };
        let is_redirected = !content.reply_to.eq_ignore_ascii_case(&from);
        text += "\n\n---------- Forwarded message ----------";
        for (name, value) in [
            ("From", from),
            ("Reply-To", if is_redirected { content.reply_to.clone() } else { String::new() }),
            ("Date", format_date(record, content)),
            ("Subject", content.subject.clone()),
            ("To", content.to.join(", ")),
            ("Cc", content.cc.join(", ")),
        ] {
            if !value.is_empty() {
                text += &format!("\n{name}: {}", single_line(&value, usize::MAX));
            }
        }
        text.extend(["\n\n", &content.text]);
    }
    text
}
