//! Derives each mail's position from the mails before it, so that a later mail never changes it.

use std::collections::BTreeSet;
use std::iter::successors;

use acd::features::conversations::CUSTOMER_CHANGE_ID;
use proto::api::v1::recorded_message::Delivery;
use proto::api::v1::{MailPosition, RecordedMessage};
use proto::stored::v1::{MessageAuthor, MessageContent, PostedMessage};

use crate::ids::{address_key, cited_message_hash, message_hash, message_name};

/// The origin of a [`ThreadMail`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MailKind {
    /// A mail that the mailbox received, or a message from a web form.
    Received,
    /// An agent's reply or forward.
    Sent,
    /// The notice that an agent has changed the customer. The first reply to that customer answers it.
    CustomerChange,
}

/// A message of a thread that can be answered.
pub struct ThreadMail<'a> {
    /// The mail's origin.
    pub kind: MailKind,
    /// The mail's record.
    pub record: &'a RecordedMessage,
    /// The content of the record.
    pub content: &'a MessageContent,
    /// The mail's side of the thread, and the recipients of a reply.
    pub position: MailPosition,
    /// The index of the mail that this mail answers.
    parent: Option<usize>,
    /// The [`message_hash`] of a sent mail.
    hash: Option<String>,
    /// The [`address_key`]s of the sender and the recipients, without the mailbox.
    audience: BTreeSet<String>,
    /// Whether the whole audience is known to have the mail.
    is_delivered: bool,
}

/// A thread's mails, and its participants.
#[derive(Default)]
pub struct MailThread<'a> {
    mails: Vec<ThreadMail<'a>>,
    /// The [`address_key`] of the first correspondent, unless an agent has changed the customer.
    customer: Option<String>,
    /// The audiences of all mails but the unverified, so that a stranger cannot introduce others.
    participants: BTreeSet<String>,
    /// The mailbox's address and aliases that the mails have reached.
    own_addresses: BTreeSet<String>,
}

/// Returns whether a received message is a bounce, or a gateway's notice about a failed reply.
/// Triage removes the `From` of every delivery report.
fn is_bounce(posted: &PostedMessage, content: &MessageContent) -> bool {
    let is_report =
        content.from.is_empty() && (content.reply_to.is_empty() || !content.own_address.is_empty());
    is_report || posted.id.starts_with("undelivered ")
}

impl<'a> MailThread<'a> {
    /// Builds the thread of `history`, which is oldest first. Notes and other notices are skipped.
    pub fn new(history: impl IntoIterator<Item = &'a RecordedMessage>) -> Self {
        let mut thread = Self::default();
        for record in history {
            let Some(posted) = &record.message else { continue };
            let Some(content) = posted.content.as_ref().filter(|it| !it.is_note) else { continue };
            match posted.author() {
                MessageAuthor::Customer => {
                    thread.add_received(record, content, is_bounce(posted, content));
                }
                MessageAuthor::Agent => thread.add_sent(record, content),
                MessageAuthor::System if posted.id == CUSTOMER_CHANGE_ID => {
                    thread.add_customer_change(record, content);
                }
                MessageAuthor::System | MessageAuthor::Unspecified => {}
            }
        }
        thread
    }

    fn add_received(
        &mut self,
        record: &'a RecordedMessage,
        content: &'a MessageContent,
        is_bounce: bool,
    ) {
        if is_bounce {
            // A bounce does not reliably identify its mail or recipient.
            for mail in &mut self.mails {
                mail.is_delivered &= mail.kind == MailKind::Received;
            }
        }
        if !content.own_address.is_empty() {
            self.own_addresses.insert(address_key(&content.own_address));
        }
        let is_first = self.mails.is_empty();
        let is_new = |address: &str| {
            !address.is_empty()
                && !self.includes(address)
                && !self.own_addresses.contains(&address_key(address))
        };
        let is_unverified = !is_first && (is_new(&content.from) || is_new(&content.reply_to));
        if content.reply_to.is_empty() || (is_bounce && is_unverified) {
            return;
        }
        let cited = content.references.iter().rev().find_map(|id| self.find_cited(id));
        let parent = cited.or_else(|| self.latest_with(&content.reply_to));
        let mut mail = self.mail(MailKind::Received, record, content, &content.reply_to, parent);
        let is_trusted = !mail.position.is_side && !is_unverified;
        let sender = address_key(&content.reply_to);
        if is_trusted {
            let customer = self.customer.get_or_insert_with(|| sender.clone());
            mail.position.is_default_parent = *customer == sender && (is_first || !is_bounce);
            mail.position.is_customer_mail = !is_bounce && mail.audience.contains(&*customer);
        }
        if is_unverified {
            // Nothing proves that the named recipients have the mail, so it is not quoted to them.
            mail.audience = BTreeSet::from([sender]);
        }
        mail.position.is_unverified = is_unverified;
        mail.is_delivered = !is_bounce;
        self.push(mail);
    }

    fn add_sent(&mut self, record: &'a RecordedMessage, content: &'a MessageContent) {
        let Some(first) = self.first_recipient(content).map(str::to_owned) else { return };
        let parent = if content.is_forward { None } else { self.parent_index(content, &first) };
        let is_side =
            content.is_forward || parent.is_some_and(|at| self.mails[at].position.is_side);
        if !is_side {
            self.customer.get_or_insert_with(|| address_key(&first));
        }
        let customer = [&first]
            .into_iter()
            .chain(&content.to)
            .find(|address| !is_side && self.customer.as_ref() == Some(&address_key(address)));
        let mut mail =
            self.mail(MailKind::Sent, record, content, customer.unwrap_or(&first), parent);
        mail.position.is_side = is_side;
        mail.position.is_default_parent =
            customer.is_some() && record.delivery() != Delivery::Failed;
        mail.hash = Some(message_hash(&record.contact, record.seq));
        // Gateways of release 0.1.6 send a reply without recipients to the last writer instead.
        let last_received = self.mails.iter().rfind(|it| it.kind == MailKind::Received);
        let is_audience_certain = !content.to.is_empty()
            || last_received
                .is_none_or(|it| address_key(&it.position.reply_to) == address_key(&first));
        mail.is_delivered = is_audience_certain && record.delivery() == Delivery::Sent;
        self.push(mail);
    }

    fn add_customer_change(&mut self, record: &'a RecordedMessage, content: &'a MessageContent) {
        self.customer = Some(address_key(&content.text));
        let mut mail = self.mail(MailKind::CustomerChange, record, content, &content.text, None);
        mail.position.is_default_parent = true;
        self.push(mail);
    }

    /// Creates an undelivered mail on its parent's side, whose replies go to `correspondent`.
    fn mail(
        &self,
        kind: MailKind,
        record: &'a RecordedMessage,
        content: &'a MessageContent,
        correspondent: &str,
        parent: Option<usize>,
    ) -> ThreadMail<'a> {
        let mut audience = BTreeSet::from([address_key(correspondent)]);
        let mut reply_all_cc = Vec::new();
        for address in [&content.from].into_iter().chain(&content.to).chain(&content.cc) {
            let key = address_key(address);
            if !address.is_empty() && !self.own_addresses.contains(&key) && audience.insert(key) {
                reply_all_cc.push(address.clone());
            }
        }
        let position = MailPosition {
            reply_to: correspondent.to_owned(),
            reply_all_cc,
            is_side: parent.is_some_and(|at| self.mails[at].position.is_side),
            ..MailPosition::default()
        };
        ThreadMail {
            kind,
            record,
            content,
            position,
            parent,
            hash: None,
            audience,
            is_delivered: false,
        }
    }

    fn push(&mut self, mail: ThreadMail<'a>) {
        if !mail.position.is_unverified {
            self.participants.extend(mail.audience.iter().cloned());
        }
        self.mails.push(mail);
    }

    /// Finds the mail with a Message-ID. A received mail cannot pose as a sent one.
    fn find_cited(&self, id: &str) -> Option<usize> {
        self.mails.iter().rposition(|mail| match cited_message_hash(id) {
            Some(hash) => mail.hash.as_deref() == Some(hash),
            None => mail.kind == MailKind::Received && mail.content.message_id == id,
        })
    }

    /// Finds the mail that an exchange with `address` continues if no parent is named.
    fn latest_with(&self, address: &str) -> Option<usize> {
        let key = address_key(address);
        let default = self.mails.iter().rposition(|mail| mail.position.is_default_parent);
        default
            .filter(|_| self.customer.as_ref() == Some(&key))
            .or_else(|| self.mails.iter().rposition(|mail| mail.audience.contains(&key)))
    }

    fn parent_index(&self, reply: &MessageContent, first_recipient: &str) -> Option<usize> {
        let named = reply.references.first().and_then(|name| {
            self.mails.iter().rposition(|mail| message_name(mail.record) == *name)
        });
        let key = address_key(first_recipient);
        named
            .filter(|at| self.mails[*at].audience.contains(&key))
            .or_else(|| self.latest_with(first_recipient))
            .or(named)
    }

    /// Returns the mails, oldest first.
    pub fn mails(&self) -> &[ThreadMail<'a>] {
        &self.mails
    }

    /// Returns whether `address` has written or received a mail that is not unverified.
    pub fn includes(&self, address: &str) -> bool {
        self.participants.contains(&address_key(address))
    }

    /// Returns the first recipient of an agent's mail. Without one, the mail goes to the customer.
    pub fn first_recipient<'b>(&'b self, reply: &'b MessageContent) -> Option<&'b str> {
        let default = self.mails.iter().rfind(|mail| mail.position.is_default_parent);
        reply.to.first().or(default.map(|mail| &mail.position.reply_to)).map(String::as_str)
    }

    /// Returns the mail that an agent's reply answers, and then that mail's ancestors. A reply that
    /// is readdressed to another participant leaves its named parent for that participant's last mail.
    pub fn ancestors_of(&self, reply: &MessageContent) -> Vec<&ThreadMail<'a>> {
        let parent = self.first_recipient(reply).and_then(|first| self.parent_index(reply, first));
        successors(parent, |at| self.mails[*at].parent).map(|at| &self.mails[at]).collect()
    }

    /// Returns the mails that every one of `recipients` already has. Only these may be quoted.
    pub fn delivered_to(&self, recipients: &[&str]) -> Vec<&ThreadMail<'a>> {
        let keys: BTreeSet<_> = recipients.iter().copied().map(address_key).collect();
        self.mails
            .iter()
            .filter(|mail| mail.is_delivered && keys.is_subset(&mail.audience))
            .collect()
    }
}
