//! Free-text search for contacts by number suffix, name, notes or disposition.

use acd::contact::Contact;
use acd::ids::ContactId;
use acd::record::{Amended, ContactRecord, Record};
use acd::text::{Attributes, Notes};
use i18n::{SearchTerm, error_text};
use proto::api::v1 as api;
use storage::StorageError;
use storage::records::{
    ColumnFilter, LoggedRecord, RecordView, SearchTarget, Tag, is_number, searchable_text,
};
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
        let mut terms: Vec<String> = text.split_whitespace().map(searchable_text).collect();
        terms.chunk_by_mut(|one, next| is_number(one) && is_number(next)).for_each(drop_prefix);
        let terms: Vec<_> = terms.iter().map(|word| SearchTerm::new(word)).collect();
        let disposition = request.disposition.clone();
        let is_asked = !terms.is_empty() || disposition.is_some();
        Ok(is_asked.then_some(Self { terms, disposition }))
    }

    /// Returns the conditions that the columns can check.
    pub fn column_filter(&self, target: SearchTarget) -> ColumnFilter {
        let mut filter = ColumnFilter::new(target, &self.terms);
        filter.require_any(self.disposition.as_deref().map(Tag::Disposition));
        filter
    }

    /// Returns whether each term occurs in one of `texts`.
    pub fn occurs_in<'a>(&self, texts: impl Iterator<Item = &'a str>) -> bool {
        if self.terms.is_empty() {
            return true;
        }
        let texts: Vec<_> = texts.map(searchable_text).collect();
        self.terms.iter().all(|term| texts.iter().any(|text| term.occurs_in(text)))
    }

    /// Returns whether the contact `record` in `logged` matches, including the notes and
    /// dispositions that were added after it closed.
    pub fn matches_closed(
        &self,
        view: &RecordView<'_>,
        logged: &LoggedRecord,
        record: &ContactRecord,
    ) -> Result<bool, StorageError> {
        let own = || texts_of(&record.contact, &record.attributes, record.notes.as_ref());
        let has_terms = self.occurs_in(own());
        if has_terms && self.disposition.is_none() {
            return Ok(true);
        }
        let amendments = view.amendments(logged)?;
        let (mut notes, mut latest) = (Vec::new(), record.disposition.as_ref());
        for later in amendments.iter().filter(|later| later.index >= logged.index) {
            let Record::Amendment(amendment) = &later.record else { continue };
            match &amendment.what {
                Amended::Notes(added) => notes.push(added.as_str()),
                Amended::Disposition { disposition, .. } => latest = Some(disposition),
                _ => {}
            }
        }
        let is_latest = |wanted: &String| latest.is_some_and(|code| code.as_str() == wanted);
        Ok(self.disposition.as_ref().is_none_or(is_latest)
            && (has_terms || !notes.is_empty() && self.occurs_in(own().chain(notes))))
    }

    /// Returns whether a live contact matches. Live contacts never match a disposition.
    pub fn matches_live(&self, contact: &Contact) -> bool {
        let notes = contact.notes();
        self.disposition.is_none()
            && self.occurs_in(texts_of(&contact.id, &contact.attributes, Some(&notes)))
    }
}

/// Returns a contact's searchable texts.
fn texts_of<'a>(
    id: &'a ContactId,
    attributes: &'a Attributes,
    notes: Option<&'a Notes>,
) -> impl Iterator<Item = &'a str> {
    let attributes = attributes.items(|_| true).map(|(_, value)| value);
    attributes.chain(notes.map(Notes::as_str)).chain([id.as_str()])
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

#[cfg(test)]
mod tests {
    use std::ops::ControlFlow;
    use std::sync::Arc;

    use acd::record::Amendment;
    use acd::text::{Attributes, Label, Notes};
    use acd::time::LogTime;
    use prost::Message;
    use proto::stored::v1 as stored;
    use storage::records::SearchRange;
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
            let query = TextQuery::parse(&request).unwrap().unwrap();
            let filter = query.column_filter(SearchTarget::Contacts);
            let time = LogTime(0)..LogTime(u64::MAX);
            let range = SearchRange { time, after: None, newest_first: false };
            for has_columns in [false, true] {
                while store.maintain_columns(has_columns).unwrap() {}
                let (view, mut found) = (store.view(&recent), Vec::new());
                let next = view.search(&filter, &range, |logged| {
                    if let Record::Contact(record) = &logged.record
                        && query.matches_closed(&view, logged, record)?
                    {
                        found.push(record.seq.0);
                    }
                    Ok(ControlFlow::Continue(()))
                });
                assert_eq!(next.unwrap(), None);
                answers.push(found);
            }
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
            timestamp: LogTime(200_000 * index),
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
