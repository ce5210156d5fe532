//! A message in JSON and in human-readable form.

use client::labels::word;
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::recorded_message::Delivery;
use proto::stored::v1::{MessageAuthor, SetAsideReason};
use serde::Serialize;

use crate::output::time;
use crate::text::sanitise;

/// A message of a chat, e-mail or messenger conversation.
#[derive(Debug, Serialize)]
pub(crate) struct MessageRow {
    contact: String,
    pub(super) seq: u32,
    inbox: String,
    at_ms: u64,
    /// When the message reached its mailbox or messenger, if known, or else `at_ms`.
    arrived_at_ms: u64,
    /// `customer`, `agent` or `system`.
    author: String,
    /// The author's id, if the author is an agent.
    agent: Option<String>,
    sender_name: Option<String>,
    reply_to: Option<String>,
    from: Option<String>,
    to: Vec<String>,
    cc: Vec<String>,
    /// Whether the message is an internal note, which was not sent.
    note: bool,
    subject: Option<String>,
    text: String,
    /// Whether the original's text is longer.
    truncated: bool,
    attachments: Vec<AttachmentRow>,
    /// `pending`, `sent` or `failed`. `None` if the message needs no delivery, and in searches.
    delivery: Option<String>,
    failure: Option<String>,
    /// Why the message was not routed to an agent.
    set_aside: Option<String>,
    released: bool,
    /// The contact of the undelivered reply that this notice reports.
    undelivered_contact: Option<String>,
    /// Whether this is the notice that the conversation may have been answered before a restore.
    possibly_answered: bool,
}

#[derive(Debug, Serialize)]
struct AttachmentRow {
    name: String,
    bytes: u64,
}

impl From<api::RecordedMessage> for MessageRow {
    fn from(recorded: api::RecordedMessage) -> Self {
        let delivery = Some(recorded.delivery()).filter(|it| *it != Delivery::Unspecified);
        let posted = recorded.message.unwrap_or_default();
        let author = posted.author();
        let content = posted.content.unwrap_or_default();
        let non_empty = |text: String| Some(text).filter(|text| !text.is_empty());
        let set_aside = Some(content.set_aside()).filter(|it| *it != SetAsideReason::Unspecified);
        let files = content.attachments.into_iter();
        Self {
            contact: recorded.contact,
            seq: recorded.seq,
            inbox: recorded.inbox,
            at_ms: recorded.at_ms,
            arrived_at_ms: content.arrived_at_ms.unwrap_or(recorded.at_ms),
            author: word(author.as_str_name(), "MESSAGE_AUTHOR"),
            agent: posted.agent.filter(|_| author == MessageAuthor::Agent),
            sender_name: non_empty(content.sender_name),
            reply_to: non_empty(content.reply_to),
            from: non_empty(content.from),
            to: content.to,
            cc: content.cc,
            note: content.is_note,
            subject: non_empty(content.subject),
            text: content.text,
            truncated: content.truncated,
            attachments: files.map(|it| AttachmentRow { name: it.name, bytes: it.bytes }).collect(),
            delivery: delivery.map(|it| word(it.as_str_name(), "DELIVERY")),
            failure: non_empty(recorded.failure),
            set_aside: set_aside.map(|it| word(it.as_str_name(), "SET_ASIDE_REASON")),
            released: recorded.released,
            undelivered_contact: non_empty(content.undelivered_contact),
            possibly_answered: author == MessageAuthor::System
                && posted.id == acd::features::conversations::POSSIBLY_ANSWERED_ID,
        }
    }
}

impl MessageRow {
    /// Formats a heading, the details and the text. The text is quoted, so that a customer cannot
    /// imitate the other lines.
    pub(super) fn format(&self) -> String {
        let author = match &self.agent {
            Some(agent) => tr!("transcript-author-agent", agent),
            None if self.note => tr!(
                "transcript-author-note",
                name = self.sender_name.as_deref().unwrap_or_default()
            ),
            None if self.author == "customer" => tr!("transcript-author-customer").to_owned(),
            None => tr!("transcript-author-system").to_owned(),
        };
        let mut lines =
            vec![format!("{} #{}  {}  {author}", self.contact, self.seq, time(self.arrived_at_ms))];
        lines.extend(self.set_aside.iter().map(|reason| tr!("transcript-set-aside", reason)));
        lines.extend(self.released.then(|| tr!("transcript-released").to_owned()));
        lines.extend(
            self.undelivered_contact.iter().map(|contact| tr!("transcript-returned", contact)),
        );
        let reply_to =
            self.reply_to.clone().filter(|_| self.from.is_some() && self.from != self.reply_to);
        for (header, addresses) in [
            ("From", self.from.as_slice()),
            ("Reply-To", reply_to.as_slice()),
            ("To", &self.to),
            ("Cc", &self.cc),
        ] {
            lines.extend(
                (!addresses.is_empty()).then(|| format!("{header}: {}", addresses.join(", "))),
            );
        }
        lines.extend(self.subject.iter().map(|subject| tr!("transcript-subject", subject)));
        let text = if self.possibly_answered {
            tr!("transcript-possibly-answered")
        } else {
            self.text.as_str()
        };
        lines.extend(text.lines().map(|line| format!("> {}", line.replace('\t', "    "))));
        lines.extend(self.truncated.then(|| tr!("transcript-truncated").to_owned()));
        for AttachmentRow { name, bytes } in &self.attachments {
            lines.push(tr!("transcript-attachment", name, bytes));
        }
        if self.delivery.as_deref() == Some("pending") {
            lines.push(tr!("transcript-delivery-pending").to_owned());
        }
        lines.extend(self.failure.iter().map(|why| tr!("transcript-delivery-failed", why)));
        lines.iter().map(|line| sanitise(line.trim_end()) + "\n").collect()
    }
}
