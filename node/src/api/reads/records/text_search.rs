//! Free-text search for contacts by number suffix, name, notes or disposition.

use std::collections::BTreeMap;
use std::sync::Arc;

use acd::contact::Contact;
use acd::customer_id::without_fillers;
use acd::ids::ContactId;
use acd::record::{Amended, ContactRecord, Record};
use acd::text::{Attributes, Notes};
use i18n::error_text;
use i18n::{SearchTerm, fold};
use proto::api::v1 as api;
use storage::StorageError;
use storage::records::{LoggedRecord, RecordStore};
use tonic::Status;

use crate::errors;

/// Maximum length of a search text, in bytes.
const TEXT_BYTES_MAX: usize = 200;
/// Minimum number of digits in a complete phone number. A search term with fewer may be the end of
/// a number, or not a phone number at all.
const FULL_NUMBER_DIGITS_MIN: usize = 7;

/// The search terms that a contact must match.
pub(crate) struct TextQuery {
    /// The words or word fragments that a contact must contain.
    terms: Vec<SearchTerm>,
    disposition: Option<String>,
}

impl TextQuery {
    /// Parses the search terms. Returns `None` if the request has none.
    pub fn parse(request: &api::ListRecordsRequest) -> Result<Option<Self>, Status> {
        let text = request.text.as_deref().unwrap_or_default();
        if text.len() > TEXT_BYTES_MAX {
            return Err(errors::invalid_argument(error_text!(
                "search-text-too-long",
                max = TEXT_BYTES_MAX
            )));
        }
        let mut terms: Vec<String> =
            text.split_whitespace().map(|word| normalise_for_search(&fold(word))).collect();
        terms.chunk_by_mut(|one, next| is_number(one) && is_number(next)).for_each(drop_prefix);
        let terms: Vec<_> = terms.iter().map(|word| SearchTerm::new(word)).collect();
        let disposition = request.disposition.clone();
        let is_asked = !terms.is_empty() || disposition.is_some();
        Ok(is_asked.then_some(Self { terms, disposition }))
    }

    /// Returns whether each term occurs in one of `texts`.
    pub fn occurs_in<'a>(&self, texts: impl Iterator<Item = &'a str>) -> bool {
        let texts: Vec<_> = texts.map(|text| normalise_for_search(&fold(text))).collect();
        self.terms.iter().all(|term| texts.iter().any(|text| term.occurs_in(text)))
    }
}

/// Normalises a text for comparison by removing digit grouping from phone numbers.
fn normalise_for_search(text: &str) -> String {
    let digits = without_fillers(text);
    if is_number(&digits) { digits } else { text.to_owned() }
}

/// Returns whether `text` consists of digits, optionally preceded by `+`.
fn is_number(text: &str) -> bool {
    let digits = text.strip_prefix('+').unwrap_or(text);
    !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit())
}

/// Strips the dialling prefix from a number's digit groups, since `030 12345678` is usually stored
/// as `+493012345678`.
fn drop_prefix(groups: &mut [String]) {
    let digits: usize = groups.iter().map(String::len).sum();
    let Some(first) = groups.first_mut().filter(|first| is_number(first)) else { return };
    let rest = first.trim_start_matches('0');
    if digits >= FULL_NUMBER_DIGITS_MIN && !rest.is_empty() {
        *first = rest.to_owned();
    }
}

/// Matches contacts against search terms, including notes and dispositions added after the contact
/// closed.
pub(crate) struct TextMatcher<'a> {
    query: TextQuery,
    records: &'a RecordStore,
    /// Records that may not be in a segment yet, by contact.
    recent: BTreeMap<&'a ContactId, Vec<&'a LoggedRecord>>,
}

impl<'a> TextMatcher<'a> {
    pub fn new(
        query: TextQuery,
        records: &'a RecordStore,
        recent: &'a [Arc<LoggedRecord>],
    ) -> Self {
        let mut by_contact: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for logged in recent {
            if let Some(contact) = logged.record.contact() {
                by_contact.entry(contact).or_default().push(&**logged);
            }
        }
        Self { query, records, recent: by_contact }
    }

    /// Returns whether a closed contact matches.
    pub fn matches(&self, record: &ContactRecord) -> Result<bool, StorageError> {
        let TextQuery { terms, disposition } = &self.query;
        let mut content = SearchableText::of(record);
        // Fast path: most matches need no amendments.
        if disposition.is_none() && terms.iter().all(|word| content.contains(word)) {
            return Ok(true);
        }
        let on_disk = self.records.contact(&record.contact)?;
        let recent = self.recent.get(&record.contact).into_iter().flatten().copied();
        for logged in on_disk.iter().chain(recent) {
            match &logged.record {
                // The id was reused; later records belong to the newer contact.
                Record::Contact(next) if next.seq > record.seq => break,
                Record::Amendment(amendment) if record.arrived <= logged.timestamp => {
                    content.add(&amendment.what);
                }
                _ => {}
            }
        }
        let is_result = disposition.is_none() || *disposition == content.disposition;
        Ok(is_result && terms.iter().all(|word| content.contains(word)))
    }

    /// Returns whether a live contact matches. Live contacts never match a disposition.
    pub fn matches_live(&self, contact: &Contact) -> bool {
        let TextQuery { terms, disposition } = &self.query;
        let content = SearchableText::new(&contact.id, &contact.attributes, Some(&contact.notes()));
        disposition.is_none() && terms.iter().all(|word| content.contains(word))
    }
}

/// The searchable text and disposition of a contact.
struct SearchableText {
    texts: Vec<String>,
    disposition: Option<String>,
}

impl SearchableText {
    fn new(id: &ContactId, attributes: &Attributes, notes: Option<&Notes>) -> Self {
        let attributes = attributes.items(|_| true).map(|(_, value)| value);
        let texts = attributes.chain(notes.map(Notes::as_str)).chain([id.as_str()]);
        let texts = texts.map(|text| normalise_for_search(&fold(text))).collect();
        Self { texts, disposition: None }
    }

    fn of(record: &ContactRecord) -> Self {
        let disposition = record.disposition.as_ref().map(ToString::to_string);
        let content = Self::new(&record.contact, &record.attributes, record.notes.as_ref());
        Self { disposition, ..content }
    }

    fn add(&mut self, later: &Amended) {
        match later {
            Amended::Notes(notes) => self.texts.push(fold(notes.as_str())),
            Amended::Disposition { disposition, .. } => {
                self.disposition = Some(disposition.to_string());
            }
            _ => {}
        }
    }

    fn contains(&self, word: &SearchTerm) -> bool {
        self.texts.iter().any(|text| word.occurs_in(text))
    }
}

#[cfg(test)]
mod tests {
    use acd::record::Amendment;
    use acd::text::{Attributes, Label, Notes};
    use acd::time::LogTime;
    use prost::Message;
    use proto::stored::v1 as stored;
    use storage::testing::contact;

    use super::*;
    use crate::api::reads::service::testing::store_of;

    /// Returns the sequence numbers of the contacts that match `text` and `disposition`.
    fn matching(all: &[LoggedRecord], text: &str, disposition: Option<&str>) -> Vec<u64> {
        let request = api::ListRecordsRequest {
            text: Some(text.to_owned()),
            disposition: disposition.map(str::to_owned),
            ..Default::default()
        };
        let mut answers = Vec::new();
        for on_disk in 0..=all.len() {
            let (_dir, store) = store_of(&all[..on_disk]);
            let recent: Vec<_> = all[on_disk..].iter().cloned().map(Arc::new).collect();
            let remembered = TextQuery::parse(&request).unwrap().unwrap();
            let memory = TextMatcher::new(remembered, &store, &recent);
            let matches = |logged: &LoggedRecord| match &logged.record {
                Record::Contact(record) if memory.matches(record).unwrap() => Some(record.seq.0),
                _ => None,
            };
            answers.push(all.iter().filter_map(matches).collect::<Vec<_>>());
        }
        answers.dedup();
        assert_eq!(answers.len(), 1, "the result must not depend on what is on disk: {answers:?}");
        answers.remove(0)
    }

    #[test]
    fn contact_is_found_by_digits_word_and_disposition() {
        let notes = |text: &str| Notes::new(text).unwrap();
        let closed = |seq: u64, from: &str, content: &str, result: &str| {
            let items = [("from", from), ("name", "Оксана Koval")]
                .map(|(name, value)| stored::Attribute { name: name.into(), value: value.into() });
            let attributes = stored::Attributes { items: items.into() }.encode_to_vec();
            Record::Contact(Box::new(ContactRecord {
                attributes: Attributes::new(&attributes).unwrap(),
                notes: notes(content).written(),
                disposition: Some(Label::new(result).unwrap()),
                ..contact(seq)
            }))
        };
        let amended = |seq: u64, what: Amended| {
            Record::Amendment(Box::new(Amendment { contact: contact(seq).contact, what }))
        };
        let sold =
            Amended::Disposition { disposition: Label::new("sale").unwrap(), resolved: None };
        let all = [
            closed(1, "+380441234567", "Wants a Refund", "complaint"),
            closed(2, "+380441234999", "wants a refund", "complaint"),
            closed(3, "+380501234567", "", "sale"),
            amended(3, Amended::Notes(notes("refund promised"))),
            amended(2, sold),
        ];
        let logged = (1..).zip(all).map(|(index, record)| LoggedRecord {
            index,
            ordinal: 0,
            timestamp: LogTime(1_000_000 + index),
            record,
        });
        let all: Vec<_> = logged.collect();
        assert_eq!(matching(&all, "4567 refund", None), [1, 3]);
        assert_eq!(matching(&all, "123-45-67", None), [1, 3]);
        assert_eq!(matching(&all, "+380 44 123 45 67", None), [1]);
        // National and international dialling forms.
        for dialled in ["050 1234567", "0501234567", "(050) 123-45-67", "00380501234567 refund"] {
            assert_eq!(matching(&all, dialled, None), [3], "{dialled}");
        }
        assert_eq!(matching(&all, "04567", None), [0; 0]);
        assert_eq!(matching(&all, "оксана KOVAL refund", None), [1, 2, 3]);
        assert_eq!(
            matching(&all, "Oksana коваль 4999", None),
            [2],
            "the search matches across scripts"
        );
        assert_eq!(matching(&all, "refund", Some("complaint")), [1]);
        assert_eq!(matching(&all, "", Some("sale")), [2, 3]);
        assert_eq!(matching(&all, "nothing of this", None), [0; 0]);
    }

    #[test]
    fn overlong_search_text_is_rejected() {
        let text = Some("a".repeat(TEXT_BYTES_MAX + 1));
        assert!(TextQuery::parse(&api::ListRecordsRequest { text, ..Default::default() }).is_err());
        let nothing = api::ListRecordsRequest { text: Some(" ".into()), ..Default::default() };
        assert!(TextQuery::parse(&nothing).unwrap().is_none());
    }
}
