//! Pagination of searches that read the records' column files.

use std::ops::ControlFlow;

use bytes::Bytes;
use prost::Message;
use proto::api::v1 as api;
use storage::StorageError;
use storage::records::{ColumnFilter, LoggedRecord, RecordView, SearchRange, cursor_of};

use crate::api::reads::service::pagination::Page;

/// The length of a long export's pages. Each page costs an audit entry and a pass over the recent
/// records.
const EXPORT_PAGE_ROWS: usize = 10_000;
/// The encoded size at which such a page ends early.
const EXPORT_PAGE_BYTES: usize = 4 << 20;

/// Returns the records for which `pick` returns `Some`, until `is_full` accepts the page after an
/// addition. `filter` must pass all of them. The page may be short or empty although more follow.
pub(in crate::api) fn column_page<T>(
    view: &RecordView<'_>,
    filter: &ColumnFilter,
    range: &SearchRange,
    mut is_full: impl FnMut(&[T]) -> bool,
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
        page_end = is_full(&picked).then(|| cursor_of(logged));
        Ok(ControlFlow::Continue(()))
    })?;
    Ok((picked, if has_more { page_end } else { next }))
}

/// Returns a page of a long export. Contacts are encoded during the scan, for cache locality and to
/// keep that work off the routing thread.
pub(super) fn export_page(
    view: &RecordView<'_>,
    filter: &ColumnFilter,
    range: &SearchRange,
    mut pick: impl FnMut(&LoggedRecord) -> Result<Option<api::RecordedContact>, StorageError>,
) -> Result<Page<Bytes>, StorageError> {
    let mut bytes = 0;
    let is_full = |page: &[Bytes]| {
        bytes += page.last().map_or(0, Bytes::len);
        page.len() >= EXPORT_PAGE_ROWS || bytes > EXPORT_PAGE_BYTES
    };
    column_page(view, filter, range, is_full, |logged| {
        Ok(pick(logged)?.map(|contact| contact.encode_to_vec().into()))
    })
}
