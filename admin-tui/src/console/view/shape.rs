//! Lists that are loaded as a whole, so that the console filters and sorts them.

use acd::metrics::Ratio;
use language::{CollationKey, Language, Sought, fold};
use unicode_width::UnicodeWidthStr;

use crate::console::list::{Cell, Column, Listing, Place};
use crate::console::model::Model;
use crate::console::views::View;
use crate::output::{duration, in_steps, percent};

/// The columns of a list: those for English, and those for languages with longer words.
pub(super) type Columns = [&'static [Column]; 2];

/// The text of a list of which the filter leaves nothing.
pub(super) const NO_MATCH: &str = "nothing matches the filter";

/// Cells that a word or a duration needs more in those: `12m 23s` is `12мин 23с`.
pub(super) const MORE: u16 = 2;

/// Cells that it needs more in the present language.
pub(super) fn more() -> u16 {
    if Language::current() == Language::English { 0 } else { MORE }
}

/// The columns for the present language.
pub(super) fn fitting([english, others]: Columns) -> &'static [Column] {
    if more() == 0 { english } else { others }
}

/// A share for a column of 7 cells.
pub(super) fn share(ratio: Ratio) -> String {
    or_dash(ratio.per_mille(), &percent(ratio), 7).to_owned()
}

/// The text of a value. If there is none, a dash says so where the words for that do not fit.
pub(super) fn or_dash(value: Option<u64>, text: &str, width: usize) -> &str {
    if value.is_none() && text.width() > width { "—" } else { text }
}

/// A time that still grows. It changes in steps on screens that stay open for hours, also over slow lines.
pub(super) fn lasting(model: &Model, ms: u64) -> String {
    let stays_open = matches!(model.view(), View::Wallboard | View::Wall | View::Timeline);
    duration(if stays_open { in_steps(ms) } else { ms })
}

/// An order without a column: what is worst comes first.
pub(super) const WORST_FIRST: usize = usize::MAX;

/// The value that rows are sorted by.
#[derive(Clone, Debug)]
pub(super) enum Key {
    Number(u64),
    Text(String),
}

/// The definition of a list that is loaded as a whole.
pub(super) struct Shape<T: 'static> {
    pub columns: Columns,
    pub nothing: &'static str,
    pub id: fn(&T) -> String,
    /// What a filter searches beside the cells.
    pub words: fn(&T) -> String,
    /// Columns that rows can be sorted by.
    pub orders: &'static [usize],
    /// The value of a row in a column, for sorting.
    pub key: fn(&T, usize) -> Key,
}

impl<T> Shape<T> {
    /// The matching rows, sorted. `cells` is called for visible rows only.
    pub(super) fn list<'a>(
        &self,
        items: impl IntoIterator<Item = &'a T>,
        place: &Place,
        cells: impl Fn(&'a T) -> Vec<Cell<'a>> + 'a,
    ) -> Listing<'a> {
        let wanted: Vec<_> = place.filter.split_whitespace().map(Sought::new).collect();
        let is_wanted = |item: &'a T| {
            let mut text = (self.words)(item);
            cells(item).iter().for_each(|cell| text.extend(["\n", &*cell.text]));
            let text = fold(&text);
            wanted.iter().all(|word| word.is_in(&text))
        };
        let matches = |item: &&'a T| wanted.is_empty() || is_wanted(item);
        let mut rows: Vec<&T> = items.into_iter().filter(matches).collect();
        if place.order > 0 {
            rows.sort_by_cached_key(|item| match (self.key)(item, place.order) {
                Key::Number(number) => (None, number),
                Key::Text(text) => (Some(CollationKey::new(&text)), 0),
            });
        }
        if place.descending {
            rows.reverse();
        }
        Listing {
            columns: fitting(self.columns),
            ids: rows.iter().map(|item| (self.id)(item)).collect(),
            skipped: 0,
            total: rows.len(),
            row: Box::new(move |at| cells(rows[at])),
            nothing: if place.filter.is_empty() { self.nothing } else { NO_MATCH },
            order: (place.order, place.descending),
            orders: self.orders,
        }
    }
}
