//! Derives the rows of a column file from a segment's records.
//!
//! Text is stored as [search keys](search_key), and everything else as [tags](Tag), so that every
//! condition is a substring test. A contact's row includes its local amendments.

use std::collections::BTreeSet;

use acd::channel::Channel;
use acd::customer_id::without_fillers;
use acd::features::conversations::PostedMessage;
use acd::ids::{AgentId, ContactId, QueueId, SiteId};
use acd::record::{Amended, ContactRecord, Outcome, Record};
use i18n::{fold, search_key};

use super::amendments::{SegmentAmendments, amendment_in, hash_id, log_position};
use super::file::{Row, RowGroup, Rows, TextColumn};
use crate::records::LoggedRecord;
use crate::records::segments::PlacedRecord;
use crate::yielding::yield_cpu;

/// The attributes that name a contact's customer.
pub const CUSTOMER_ATTRIBUTES: [&str; 5] = ["name", "from", "to", "callback", "customer"];

/// Normalises a contact's text for searching: folds it, and removes a phone number's digit grouping.
pub fn searchable_text(text: &str) -> String {
    let folded = fold(text);
    let digits = without_fillers(&folded);
    if is_number(&digits) { digits } else { folded }
}

/// Returns whether `text` consists of digits, optionally preceded by `+`.
pub fn is_number(text: &str) -> bool {
    let digits = text.strip_prefix('+').unwrap_or(text);
    !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())
}

/// A property of a contact or message by which columns can be filtered.
#[derive(Clone, Copy, Debug)]
pub enum Tag<'a> {
    /// A queue that the contact visited, or the message's queue.
    Queue(&'a QueueId),
    /// One of the contact's [agents](ContactRecord::agents), or the message's agent.
    Agent(&'a AgentId),
    /// One of the contact's [sites](ContactRecord::sites).
    Site(&'a SiteId),
    /// A disposition that the contact has or had.
    Disposition(&'a str),
    Channel(Channel),
    Outcome(Outcome),
    /// The message was set aside.
    SetAside,
    /// The message is the first of its contact.
    FirstMessage,
}

impl Tag<'_> {
    /// Returns the tag's column, and the line that represents it there.
    pub(super) fn encode(self) -> (TextColumn, String) {
        match self {
            Self::Queue(id) => (TextColumn::Queues, format!("\n{id}\n")),
            Self::Agent(id) => (TextColumn::Agents, format!("\n{id}\n")),
            Self::Site(id) => (TextColumn::Sites, format!("\n{id}\n")),
            Self::Disposition(code) => (TextColumn::Dispositions, format!("\n{code}\n")),
            Self::Channel(it) => (TextColumn::Flags, format!("\nchannel {}\n", it as u8)),
            Self::Outcome(it) => (TextColumn::Flags, format!("\noutcome {}\n", it as u8)),
            Self::SetAside => (TextColumn::Flags, "\nset aside\n".into()),
            Self::FirstMessage => (TextColumn::Flags, "\nfirst\n".into()),
        }
    }
}

impl Row {
    fn new(placed: &PlacedRecord, contact: &ContactId) -> Self {
        let LoggedRecord { timestamp, index, ordinal, .. } = placed.record;
        let numbers = [timestamp.0, index, ordinal.into(), placed.offset, hash_id(contact)];
        Self { numbers, texts: Default::default() }
    }

    fn add_tag(&mut self, tag: Tag<'_>) {
        let (column, line) = tag.encode();
        self.texts[column as usize].push_str(&line);
    }

    fn add_text(&mut self, column: TextColumn, folded: &str) {
        let text = &mut self.texts[column as usize];
        text.push_str(&search_key(folded));
        text.push('\n');
    }

    fn add_contact(&mut self, record: &ContactRecord) {
        for (name, value) in record.attributes.items(|_| true) {
            let is_customer = CUSTOMER_ATTRIBUTES.contains(&name);
            let column = if is_customer { TextColumn::Customer } else { TextColumn::Text };
            self.add_text(column, &searchable_text(value));
        }
        self.add_text(TextColumn::Text, &searchable_text(record.contact.as_str()));
        if let Some(notes) = &record.notes {
            self.add_text(TextColumn::Text, &searchable_text(notes.as_str()));
        }
        let tags = [Tag::Channel(record.channel), Tag::Outcome(record.outcome)]
            .into_iter()
            .chain(record.queues().into_iter().map(Tag::Queue))
            .chain(record.agents().into_iter().map(Tag::Agent))
            .chain(record.sites().into_iter().map(Tag::Site))
            .chain(record.disposition.iter().map(|code| Tag::Disposition(code.as_str())));
        tags.for_each(|tag| self.add_tag(tag));
    }

    fn add_amendment(&mut self, logged: &LoggedRecord) {
        match amendment_in(logged).map(|amendment| &amendment.what) {
            Some(Amended::Notes(notes)) => {
                self.add_text(TextColumn::Text, &searchable_text(notes.as_str()));
            }
            Some(Amended::Disposition { disposition, .. }) => {
                self.add_tag(Tag::Disposition(disposition.as_str()));
            }
            _ => {}
        }
    }

    fn add_message(&mut self, seq: u32, message: &PostedMessage) {
        for text in [&message.content.subject, &message.content.text] {
            self.add_text(TextColumn::Text, &fold(text));
        }
        let tags = [Tag::Queue(&message.queue), Tag::Channel(message.channel)]
            .into_iter()
            .chain(message.agent.iter().map(Tag::Agent))
            .chain((message.content.set_aside != 0).then_some(Tag::SetAside))
            .chain((seq == 1).then_some(Tag::FirstMessage));
        tags.for_each(|tag| self.add_tag(tag));
    }
}

/// Returns the rows for all records of a segment.
pub(super) fn rows_of(records: &[PlacedRecord]) -> Rows {
    let amendments = SegmentAmendments::of(records.iter().map(|placed| &placed.record));
    let loose: BTreeSet<_> =
        amendments.loose.iter().map(|(_, logged)| log_position(logged)).collect();
    let mut rows = Rows::default();
    for (number, placed) in records.iter().enumerate() {
        if number.is_multiple_of(256) {
            yield_cpu();
        }
        let logged = &placed.record;
        let Some(contact) = logged.record.contact() else { continue };
        let mut row = Row::new(placed, contact);
        let group = match &logged.record {
            Record::Contact(record) => {
                row.add_contact(record);
                let local = amendments.local.get(&hash_id(contact)).into_iter().flatten();
                local.for_each(|amendment| row.add_amendment(amendment));
                RowGroup::Contacts
            }
            Record::Message(message) => {
                let Some(posted) = message.posted() else { continue };
                row.add_message(message.seq, posted);
                RowGroup::Messages
            }
            _ if loose.contains(&log_position(logged)) => {
                row.add_amendment(logged);
                RowGroup::LooseAmendments
            }
            _ if amendment_in(logged).is_some() => RowGroup::LocalAmendments,
            _ => continue,
        };
        rows[group as usize].push(row);
    }
    rows
}
