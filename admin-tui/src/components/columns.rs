//! Table columns, and how they share the available width.

use super::rich_text::cells;

/// The minimum gap between columns, in cells.
pub(super) const GAP: u16 = 2;
/// The maximum gap. Wider gaps make rows hard to follow.
const GAP_MAX: u16 = 7;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Column {
    pub name: &'static str,
    /// The minimum width, in cells.
    pub width: u16,
    /// The maximum width. If above the minimum, the column takes a share of the spare width.
    pub max_width: u16,
    /// Whether the column is right-aligned.
    pub right_aligned: bool,
    /// The drop order on a narrow terminal: the highest rank goes first, and 0 is never dropped.
    pub drop_rank: u8,
}

pub(crate) const fn text(name: &'static str, width: u16, drop_rank: u8) -> Column {
    Column { name, width, max_width: width, right_aligned: false, drop_rank }
}

/// Creates a text column that expands into spare width.
pub(crate) const fn wide(name: &'static str, width: u16, drop_rank: u8) -> Column {
    Column { name, width, max_width: u16::MAX, right_aligned: false, drop_rank }
}

pub(crate) const fn number(name: &'static str, width: u16, drop_rank: u8) -> Column {
    Column { name, width, max_width: width, right_aligned: true, drop_rank }
}

impl Column {
    /// Caps the column's width, since wide gaps make rows hard to follow.
    pub(crate) const fn with_max_width(self, max_width: u16) -> Self {
        Self { max_width, ..self }
    }

    /// Fixes the column's width to that of its widest text, up to `max_width`.
    pub(crate) fn fitted<T: AsRef<str>>(
        self,
        texts: impl Iterator<Item = T>,
        max_width: u16,
    ) -> Self {
        let width = texts.map(|text| cells(text.as_ref())).max().unwrap_or(0).min(max_width);
        Self { width, max_width: width, ..self }
    }
}

/// The position of a column that fits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct PlacedColumn {
    pub index: usize,
    pub x: u16,
    pub width: u16,
}

/// Places the columns that fit in `width`. The `sorted` column is always kept; 0 means none.
pub(super) fn place(columns: &[Column], width: u16, sorted: usize) -> Vec<PlacedColumn> {
    let unplaced =
        |(index, column): (usize, &Column)| PlacedColumn { index, x: 0, width: column.width };
    let mut kept: Vec<_> = columns.iter().enumerate().map(unplaced).collect();
    let needed = |kept: &[PlacedColumn]| -> u16 {
        kept.iter().map(|column| column.width + GAP).sum::<u16>().saturating_sub(GAP)
    };
    while needed(&kept) > width {
        let indices = kept.iter().map(|column| column.index);
        let droppable =
            indices.filter(|at| columns[*at].drop_rank > 0 && (*at != sorted || sorted == 0));
        let Some(dropped) = droppable.max_by_key(|at| columns[*at].drop_rank) else { break };
        kept.retain(|column| column.index != dropped);
    }
    // Hand out the spare width cell by cell, so that a capped column leaves its share to others.
    let mut spare = width.saturating_sub(needed(&kept));
    let can_grow = |column: &PlacedColumn| column.width < columns[column.index].max_width;
    while spare > 0 && kept.iter().any(can_grow) {
        for column in kept.iter_mut().filter(|column| can_grow(column)).take(spare.into()) {
            column.width += 1;
            spare -= 1;
        }
    }
    let gaps = kept.len().saturating_sub(1) as u16;
    let gap = (GAP + spare.checked_div(gaps).unwrap_or(0)).min(GAP_MAX);
    let mut x = 0;
    for column in &mut kept {
        column.x = x;
        x += column.width + gap;
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    const COLUMNS: &[Column] = &[text("ID", 4, 0), wide("NAME", 6, 2), number("N", 3, 1)];

    fn layout(columns: &[Column], width: u16, sorted: usize) -> Vec<(usize, u16, u16)> {
        place(columns, width, sorted).iter().map(|it| (it.index, it.x, it.width)).collect()
    }

    #[test]
    fn narrow_table_drops_columns_by_rank() {
        const DROPPABLE_FIRST: &[Column] = &[text("ID", 4, 1), wide("NAME", 6, 0)];
        assert_eq!(layout(COLUMNS, 20, 0), [(0, 0, 4), (1, 6, 9), (2, 17, 3)]);
        assert_eq!(layout(COLUMNS, 9, 0), [(0, 0, 4), (2, 6, 3)]);
        assert_eq!(layout(COLUMNS, 12, 1), [(0, 0, 4), (1, 6, 6)], "the list is sorted by name");
        assert_eq!(layout(COLUMNS, 0, 0), [(0, 0, 4)]);
        assert_eq!(layout(DROPPABLE_FIRST, 8, 0), [(1, 0, 8)], "the list is not sorted by ID");
    }

    #[test]
    fn capped_column_leaves_spare_width_to_others_and_then_to_gaps() {
        const CAPPED: Column = wide("NAME", 6, 0).with_max_width(9);
        assert_eq!(layout(&[CAPPED, wide("N", 3, 0)], 31, 0), [(0, 0, 9), (1, 11, 20)]);
        assert_eq!(layout(&[CAPPED, number("N", 3, 0)], 200, 0), [(0, 0, 9), (1, 16, 3)]);
    }
}
