//! Who has taken part in a thread, and in which of its mails.

use std::collections::BTreeSet;

use jiff::Timestamp;
use proto::api::v1::RecordedMessage;
use proto::stored::v1::{MessageAuthor, MessageContent};

use crate::thread::{address_key, is_same_topic};

/// A mail by a participant or an agent.
pub(crate) struct ThreadMail<'a> {
    pub is_received: bool,
    pub at: Timestamp,
    pub record: &'a RecordedMessage,
    pub content: &'a MessageContent,
    /// The [`address_key`]s of the sender and the recipients, without the mailbox.
    audience: BTreeSet<String>,
}

/// A thread's mails, oldest first. A received mail counts only if it is the first, or if an earlier
/// mail names its sender, so that a forged answer cannot divert the thread.
pub(crate) struct MailThread<'a>(pub Vec<ThreadMail<'a>>);

impl<'a> MailThread<'a> {
    pub fn new(history: &'a [RecordedMessage]) -> Self {
        let mut thread = Self(Vec::new());
        for record in history {
            let Some((author, Some(content))) =
                record.message.as_ref().map(|it| (it.author(), &it.content))
            else {
                continue;
            };
            let is_received = author == MessageAuthor::Customer;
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
            thread.0.push(ThreadMail { is_received, at, record, content, audience });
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

    /// Returns the mails that all participants among `recipients` already have. A reply to the customer
    /// thus never quotes an exchange with a third party.
    pub fn shared_with(&self, recipients: &[&String]) -> Vec<&ThreadMail<'a>> {
        let known: BTreeSet<_> =
            recipients.iter().filter(|it| self.includes(it)).map(|it| address_key(it)).collect();
        self.0.iter().filter(|mail| !known.is_empty() && known.is_subset(&mail.audience)).collect()
    }
}
