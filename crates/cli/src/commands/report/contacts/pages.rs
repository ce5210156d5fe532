//! Reads the contacts of an export, one page at a time.
//!
//! A cursor is a log position, which is the same on every node. Each page is a request of its own,
//! so an export continues on another node if one fails.

use client::Export;
use futures::future::join;
use proto::api::v1 as api;

use super::page_size;
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::output::Freshness;

/// What the nodes reported about the pages of an export.
pub(super) struct PagesRead {
    pub contacts: u64,
    /// The cluster's time at the first page.
    pub now_ms: u64,
    /// Whether a responding node may be missing contacts.
    pub incomplete: bool,
    /// Contacts in the range that closed before this time have been deleted. `None` if none have.
    pub deleted_before_ms: Option<u64>,
    /// Whether further matches may have been cut off by the limit.
    pub more: bool,
}

/// Passes the first `limit` contacts that match `request` and `is_wanted` to `on_page`. The node
/// prepares the next page in the meantime. The reads are audited as an export.
///
/// The contacts have no history, which no export contains.
pub(super) fn read_pages(
    connection: &ClusterConnection,
    mut request: api::ListRecordsRequest,
    limit: u64,
    is_wanted: &dyn Fn(&api::RecordedContact) -> bool,
    on_page: &mut dyn FnMut(Vec<api::RecordedContact>) -> Result<(), Failure>,
) -> Result<PagesRead, Failure> {
    request.page_size = page_size(limit);
    let mut page = connection.read(Export(request.clone()).without_history())?;
    let now_ms = Freshness::of(page.freshness.take())?.now_ms;
    let mut read =
        PagesRead { contacts: 0, now_ms, incomplete: false, deleted_before_ms: None, more: false };
    loop {
        let api::ListRecordsResponse { mut contacts, next, incomplete, deleted_before_ms, .. } =
            page;
        contacts.retain(is_wanted);
        let room = usize::try_from(limit - read.contacts).unwrap_or(usize::MAX);
        read.more = next.is_some() || contacts.len() > room;
        contacts.truncate(room);
        read.contacts += contacts.len() as u64;
        read.incomplete |= incomplete;
        read.deleted_before_ms = read.deleted_before_ms.max(deleted_before_ms);
        // Nodes up to release 0.1.5 send the histories.
        for record in contacts.iter_mut().filter_map(|contact| contact.record.as_mut()) {
            record.way = Vec::new();
        }
        if next.is_none() || read.contacts == limit {
            return on_page(contacts).map(|()| read);
        }
        let query = Export(api::ListRecordsRequest { after: next, ..request.clone() });
        // `join` sends the request before it polls the second future.
        let handle = async { on_page(contacts) };
        let (next_page, handled) = connection.request(|client| async move {
            Ok::<_, Failure>(join(client.ask(query.without_history()), handle).await)
        })?;
        handled?;
        page = next_page?;
    }
}
