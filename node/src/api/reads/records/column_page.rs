//! Pagination of searches that read the records' column files.

use std::ops::ControlFlow;

use storage::StorageError;
use storage::records::{ColumnFilter, LoggedRecord, RecordView, SearchRange, cursor_of};

use crate::api::reads::service::pagination::Page;

/// Returns up to `limit` of the records for which `pick` returns `Some`. `filter` must pass all of
/// them. The page may be short or empty although more follow.
pub(in crate::api) fn column_page<T>(
    view: &RecordView<'_>,
    filter: &ColumnFilter,
    range: &SearchRange,
    limit: usize,
    mut pick: impl FnMut(&LoggedRecord) -> Result<Option<T>, StorageError>,
) -> Result<Page<T>, StorageError> {
    let (mut picked, mut page_end, mut has_more) = (Vec::new(), None, false);
    let next = view.search(filter, range, |logged| {
        let Some(found) = pick(logged)? else { return Ok(ControlFlow::Continue(())) };
        // Look for one more match, so that the last page has no cursor.
        if page_end.is_some() {
            has_more = true;
            return Ok(ControlFlow::Break(()));
        }
        picked.push(found);
        page_end = (picked.len() >= limit).then(|| cursor_of(logged));
        Ok(ControlFlow::Continue(()))
    })?;
    Ok((picked, if has_more { page_end } else { next }))
}
