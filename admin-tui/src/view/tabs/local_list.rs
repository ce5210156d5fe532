//! Fully loaded lists, which the console filters and sorts locally.

use cli::output::{duration, round_for_display};
use i18n::{CollationKey, Language, SearchTerm, fold};

use crate::components::columns::Column;
use crate::components::list::{Cell, ListState, Listing};
use crate::data::views::View;
use crate::state::model::Model;

/// A list's columns, for English and for languages with longer words.
pub(crate) type Columns = [&'static [Column]; 2];

/// Placeholder shown when the filter matches nothing.
pub(crate) const NO_MATCH: &str = "nothing matches the filter";

/// Extra cells that words and durations need outside English: `12m 23s` becomes `12мин 23с`.
pub(crate) const EXTRA_WIDTH: u16 = 2;

/// Returns the columns for the current language.
pub(crate) fn localised_columns([english, others]: Columns) -> &'static [Column] {
    if Language::current() == Language::English { english } else { others }
}

/// Formats a running duration. Long-lived views update it in coarse steps, since they may run over
/// slow links.
pub(crate) fn elapsed_text(model: &Model, ms: u64) -> String {
    let stays_open = matches!(model.view(), View::Overview | View::WallDisplay | View::Timeline);
    duration(if stays_open { round_for_display(ms) } else { ms })
}

/// The value by which a list row is sorted for a given column.
#[derive(Clone, Debug)]
pub(in crate::view) enum SortKey {
    Number(u64),
    Text(String),
}

/// The definition of a fully loaded list.
pub(in crate::view) struct ListSpec<T: 'static> {
    pub columns: Columns,
    pub empty_text: &'static str,
    pub id: fn(&T) -> String,
    /// Text that the filter searches in addition to the cells.
    pub search_text: fn(&T) -> String,
    /// The indices of the columns that the list can be sorted by.
    pub sortable_columns: &'static [usize],
    /// Returns a row's sort key for a column.
    pub sort_key: fn(&T, usize) -> SortKey,
}

impl<T> ListSpec<T> {
    /// Returns the matching rows, sorted. Without a filter, `cells` is called only for visible
    /// rows.
    pub(in crate::view) fn build_listing<'a>(
        &self,
        items: impl IntoIterator<Item = &'a T>,
        list_state: &ListState,
        cells: impl Fn(&'a T) -> Vec<Cell<'a>> + 'a,
    ) -> Listing<'a> {
        let wanted: Vec<_> = list_state.filter.split_whitespace().map(SearchTerm::new).collect();
        let is_wanted = |item: &'a T| {
            let mut text = (self.search_text)(item);
            cells(item).iter().for_each(|cell| text.extend(["\n", &*cell.text]));
            let text = fold(&text);
            wanted.iter().all(|word| word.occurs_in(&text))
        };
        let matches = |item: &&'a T| wanted.is_empty() || is_wanted(item);
        let mut rows: Vec<&T> = items.into_iter().filter(matches).collect();
        if list_state.sort_column > 0 {
            rows.sort_by_cached_key(|item| match (self.sort_key)(item, list_state.sort_column) {
                SortKey::Number(number) => (None, number),
                SortKey::Text(text) => (Some(CollationKey::new(&text)), 0),
            });
        }
        if list_state.descending {
            rows.reverse();
        }
        Listing {
            columns: localised_columns(self.columns).to_vec(),
            variable_heading: None,
            ids: rows.iter().map(|item| (self.id)(item)).collect(),
            skipped: 0,
            total: rows.len(),
            row: Box::new(move |at| cells(rows[at])),
            empty_text: if list_state.filter.is_empty() { self.empty_text } else { NO_MATCH },
            order: (list_state.sort_column, list_state.descending),
            sortable_columns: self.sortable_columns,
        }
    }
}
