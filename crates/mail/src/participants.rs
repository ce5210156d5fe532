//! Who has taken part in a thread, and in which of its mails.

use std::collections::BTreeSet;

use jiff::Timestamp;
use proto::api::v1::RecordedMessage;
use proto::api::v1::recorded_message::Delivery;
use proto::stored::v1::{MessageAuthor, MessageContent, PostedMessage};

use crate::thread::{address_key, is_same_topic};

/// A mail by a participant or an agent.
pub(crate) struct ThreadMail<'a> {
    pub is_received: bool,
    pub at: Timestamp,
    pub record: &'a RecordedMessage,
    pub content: &'a MessageContent,
    /// The [`address_key`]s of the sender and the recipients, without the mailbox.
    audience: BTreeSet<String>,
    /// Whether the whole audience is known to have the mail.
    is_delivered: bool,
}

/// Returns whether a received message is a bounce, or a gateway's notice about a failed reply.
/// Triage removes the `From` of every delivery report.
fn is_bounce(posted: &PostedMessage, content: &MessageContent) -> bool {
    let is_report =
        content.from.is_empty() && (content.reply_to.is_empty() || !content.own_address.is_empty());
    is_report || posted.id.starts_with("undelivered ")
}

/// A thread's mails, oldest first. A received mail counts only if it is the first, or if an earlier
/// mail names its sender, so that a forged answer cannot divert the thread.
pub(crate) struct MailThread<'a>(pub Vec<ThreadMail<'a>>);

impl<'a> MailThread<'a> {
    pub fn new(history: &'a [RecordedMessage]) -> Self {
        let mut thread = Self(Vec::new());
        for record in history {
            let Some(posted) = &record.message else { continue };
            let Some(content) = posted.content.as_ref().filter(|it| !it.is_note) else { continue };
            let author = posted.author();
            let is_received = author == MessageAuthor::Customer;
            let is_delivered = if !is_received {
                record.delivery() == Delivery::Sent
            } else if is_bounce(posted, content) {
                // A bounce does not reliably identify its mail or recipient.
                thread.0.iter_mut().for_each(|mail| mail.is_delivered &= mail.is_received);
                false
            } else {
                true
            };
            let correspondent = match author {
                MessageAuthor::Customer
                    if !content.reply_to.is_empty()
                        && (thread.0.is_empty() || thread.includes(&content.reply_to)) =>
                {
                    Some(&content.reply_to)
                }
                MessageAuthor::Agent => content.to.first().or(thread.last_writer()),
                _ => None,
            };
            let Some(correspondent) = correspondent else { continue };
            let all =
                [correspondent, &content.from].into_iter().chain(&content.to).chain(&content.cc);
            let mut audience: BTreeSet<_> =
                all.filter(|it| !it.is_empty()).map(|it| address_key(it)).collect();
            audience.remove(&address_key(&content.own_address));
            let at = Timestamp::from_millisecond(record.at_ms.cast_signed()).unwrap_or_default();
            thread.0.push(ThreadMail { is_received, at, record, content, audience, is_delivered });
        }
        thread
    }

    fn includes(&self, address: &str) -> bool {
        let key = address_key(address);
        self.0.iter().any(|mail| mail.audience.contains(&key))
    }

    /// Returns the reply address of the last received mail.
    pub fn last_writer(&self) -> Option<&'a String> {
        self.0.iter().rfind(|mail| mail.is_received).map(|mail| &mail.content.reply_to)
    }

    /// Returns whether `mail` is a participant's answer on one of the thread's subjects.
    pub fn is_answered_by(&self, mail: &MessageContent) -> bool {
        self.includes(&mail.reply_to)
            && self.0.iter().any(|it| is_same_topic(&it.content.subject, &mail.subject))
    }

    /// Returns the mails that every one of `recipients` already has. Only these may be quoted.
    pub fn delivered_to(&self, recipients: &[&String]) -> Vec<&ThreadMail<'a>> {
        let keys: BTreeSet<_> = recipients.iter().map(|it| address_key(it)).collect();
        self.0.iter().filter(|mail| mail.is_delivered && keys.is_subset(&mail.audience)).collect()
    }

    /// Returns the mails that a reply to `recipients` continues: those that name all participants
    /// among them. They determine the reply's default subject and threading headers.
    pub fn continued_by(&self, recipients: &[&String]) -> Vec<&ThreadMail<'a>> {
        let known: BTreeSet<_> =
            recipients.iter().filter(|it| self.includes(it)).map(|it| address_key(it)).collect();
        self.0.iter().filter(|mail| !known.is_empty() && known.is_subset(&mail.audience)).collect()
    }
}
