//! Evaluates a search's conditions on the columns of one segment.

use acd::record::Record;
use i18n::SearchTerm;
use memchr::memmem::Finder;
use parquet::errors::Result;

use super::amendments::IdFilter;
use super::file::{ColumnFile, NumberColumn, RowGroup, TextColumn};
use super::rows::Tag;
use crate::records::keys::KeyNumbers;

/// The records that a search returns, and the text in which its terms must occur.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchTarget {
    /// Contacts, by id, attributes and notes.
    Contacts,
    /// Contacts, by their [customer's attributes](super::CUSTOMER_ATTRIBUTES).
    Customers,
    /// Messages, by subject and text.
    Messages,
}

impl SearchTarget {
    pub(super) fn includes(self, record: &Record) -> bool {
        match self {
            Self::Contacts | Self::Customers => matches!(record, Record::Contact(_)),
            Self::Messages => matches!(record, Record::Message(it) if it.posted().is_some()),
        }
    }

    pub(super) fn row_group(self) -> RowGroup {
        match self {
            Self::Contacts | Self::Customers => RowGroup::Contacts,
            Self::Messages => RowGroup::Messages,
        }
    }

    fn text_columns(self) -> &'static [TextColumn] {
        match self {
            Self::Contacts => &[TextColumn::Customer, TextColumn::Text],
            Self::Customers => &[TextColumn::Customer],
            Self::Messages => &[TextColumn::Text],
        }
    }
}

/// Necessary conditions for a search's results. Records that fail them may be skipped.
pub struct ColumnFilter {
    pub(super) target: SearchTarget,
    /// The search keys that must all occur.
    terms: Vec<Finder<'static>>,
    /// The condition on the disposition, which loose amendments can also satisfy.
    dispositions: Option<TagCondition>,
    conditions: Vec<TagCondition>,
}

/// A column that must contain one of several tags.
struct TagCondition {
    column: TextColumn,
    tags: Vec<Finder<'static>>,
}

impl TagCondition {
    /// Removes the `rows` that have none of the tags.
    fn retain(&self, file: &ColumnFile, group: RowGroup, rows: &mut Vec<usize>) -> Result<()> {
        if !rows.is_empty() {
            let values = file.texts(group, self.column)?;
            rows.retain(|row| self.tags.iter().any(|tag| tag.find(values[*row].data()).is_some()));
        }
        Ok(())
    }
}

impl ColumnFilter {
    /// Creates a filter for the records whose text contains all `terms`.
    pub fn new(target: SearchTarget, terms: &[SearchTerm]) -> Self {
        let terms = terms.iter().map(|term| Finder::new(term.search_key()).into_owned()).collect();
        Self { target, terms, dispositions: None, conditions: Vec::new() }
    }

    /// Requires one of `tags`, which must be of the same variant. Does nothing if there are none.
    pub fn require_any<'a>(&mut self, tags: impl IntoIterator<Item = Tag<'a>>) {
        let encoded: Vec<_> = tags.into_iter().map(Tag::encode).collect();
        let Some(&(column, _)) = encoded.first() else { return };
        let tags = encoded.iter().map(|(_, line)| Finder::new(line).into_owned()).collect();
        match column {
            TextColumn::Dispositions => self.dispositions = Some(TagCondition { column, tags }),
            _ => self.conditions.push(TagCondition { column, tags }),
        }
    }

    /// Returns whether amendments can make a record match.
    pub(super) fn depends_on_amendments(&self) -> bool {
        self.target == SearchTarget::Contacts
            && (!self.terms.is_empty() || self.dispositions.is_some())
    }

    /// Returns the contact id hashes of the loose amendments that add a term or the disposition.
    pub(super) fn amended_ids(&self, file: &ColumnFile) -> Result<Vec<u64>> {
        let group = RowGroup::LooseAmendments;
        let mut rows = Vec::new();
        if let Some(condition) = &self.dispositions {
            rows.extend(0..file.row_count(group));
            condition.retain(file, group, &mut rows)?;
        }
        if !self.terms.is_empty() {
            let notes = file.texts(group, TextColumn::Text)?;
            let has_term =
                |row: &usize| self.terms.iter().any(|term| term.find(notes[*row].data()).is_some());
            rows.extend((0..notes.len()).filter(has_term));
        }
        let ids = file.numbers(group, NumberColumn::ContactHash)?;
        Ok(rows.into_iter().map(|row| ids[row]).collect())
    }

    /// Returns the time, log index, ordinal and offset of each record that may match, in log order.
    /// `amended` holds the [`amended_ids`](Self::amended_ids) of this segment and all later ones.
    pub(super) fn candidates(
        &self,
        file: &ColumnFile,
        amended: &IdFilter,
    ) -> Result<Vec<KeyNumbers>> {
        let group = self.target.row_group();
        let mut rows: Vec<_> = (0..file.row_count(group)).collect();
        if let Some(condition) = &self.dispositions {
            condition.retain(file, group, &mut rows)?;
        }
        if !self.terms.is_empty() && !rows.is_empty() {
            let columns =
                self.target.text_columns().iter().map(|column| file.texts(group, *column));
            let columns = columns.collect::<Result<Vec<_>>>()?;
            for term in &self.terms {
                rows.retain(|row| columns.iter().any(|it| term.find(it[*row].data()).is_some()));
            }
        }
        if !amended.is_empty() {
            let ids = file.numbers(group, NumberColumn::ContactHash)?;
            rows.extend((0..ids.len()).filter(|row| amended.may_contain(ids[*row])));
            rows.sort_unstable();
            rows.dedup();
        }
        for condition in &self.conditions {
            condition.retain(file, group, &mut rows)?;
        }
        if rows.is_empty() {
            return Ok(Vec::new());
        }
        let times = file.numbers(group, NumberColumn::Time)?;
        let indexes = file.numbers(group, NumberColumn::LogIndex)?;
        let ordinals = file.numbers(group, NumberColumn::Ordinal)?;
        let offsets = file.numbers(group, NumberColumn::Offset)?;
        Ok(rows.into_iter().map(|at| [times[at], indexes[at], ordinals[at], offsets[at]]).collect())
    }
}
