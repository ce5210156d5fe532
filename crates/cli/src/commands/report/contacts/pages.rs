//! Reads the contacts of an export, one page at a time.
//!
//! A cursor is a log position, which is the same on every node. Each page is a request of its own,
//! so an export continues on another node if one fails.

use std::panic::resume_unwind;
use std::sync::mpsc::{self, SyncSender};
use std::thread;

use client::Export;
use i18n::{Language, tr};
use prost::Message;
use prost::bytes::Bytes;
use proto::api::v1 as api;

use super::{RecordRow, page_size};
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::output::{Freshness, missing_field_failure};

/// The most pages that wait for the writer, of up to 4 MiB each. They accumulate while it compresses
/// a row group.
const PAGES_AHEAD_MAX: usize = 4;

/// A condition that the node cannot check.
pub(super) type ContactFilter<'a> = &'a (dyn Fn(&api::RecordedContact) -> bool + Sync);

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

/// Passes the first `limit` contacts that match `request` and `filter` to `on_page`, while another
/// thread fetches the next pages. The reads are audited as an export.
///
/// The contacts are still [encoded](decode_row), because a decoded page would not fit the CPU's cache.
pub(super) fn read_pages(
    connection: &ClusterConnection,
    request: api::ListRecordsRequest,
    limit: u64,
    filter: Option<ContactFilter<'_>>,
    on_page: &mut dyn FnMut(Vec<Bytes>) -> Result<(), Failure>,
) -> Result<PagesRead, Failure> {
    let ((sender, pages), language) = (mpsc::sync_channel(PAGES_AHEAD_MAX), Language::current());
    let fetch = move || fetch_pages(connection, request, limit, filter, &sender);
    thread::scope(|scope| {
        let fetcher = scope.spawn(move || language.scope(fetch));
        pages.into_iter().try_for_each(on_page)?;
        fetcher.join().unwrap_or_else(|panic| resume_unwind(panic))
    })
}

/// Decodes a contact of a page. It has no history, which no export contains.
pub(super) fn decode_row(contact: Bytes) -> Result<RecordRow, Failure> {
    let malformed = |_| missing_field_failure(tr!("response-lacks-record"));
    RecordRow::of(api::RecordedContact::decode(contact).map_err(malformed)?)
}

/// Sends pages until the last one, or until their receiver has failed.
fn fetch_pages(
    connection: &ClusterConnection,
    mut request: api::ListRecordsRequest,
    limit: u64,
    filter: Option<ContactFilter<'_>>,
    pages: &SyncSender<Vec<Bytes>>,
) -> Result<PagesRead, Failure> {
    request.page_size = page_size(limit);
    let mut page = connection.read(Export(request.clone()).without_history())?;
    let now_ms = Freshness::of(page.freshness.take())?.now_ms;
    let mut read =
        PagesRead { contacts: 0, now_ms, incomplete: false, deleted_before_ms: None, more: false };
    loop {
        let mut contacts = page.encoded_contacts;
        contacts.extend(page.contacts.into_iter().map(encode_without_history));
        if let Some(is_wanted) = filter {
            // `decode_row` reports a malformed contact.
            contacts.retain(|it| Message::decode(it.clone()).ok().is_none_or(|it| is_wanted(&it)));
        }
        let room = usize::try_from(limit - read.contacts).unwrap_or(usize::MAX);
        read.more = page.next.is_some() || contacts.len() > room;
        contacts.truncate(room);
        read.contacts += contacts.len() as u64;
        read.incomplete |= page.incomplete;
        read.deleted_before_ms = read.deleted_before_ms.max(page.deleted_before_ms);
        if pages.send(contacts).is_err() || page.next.is_none() || read.contacts == limit {
            return Ok(read);
        }
        request.after = page.next;
        page = connection.read(Export(request.clone()).without_history())?;
    }
}

/// Nodes up to release 0.1.5 send the history even if it is not requested.
fn encode_without_history(mut contact: api::RecordedContact) -> Bytes {
    if let Some(record) = &mut contact.record {
        record.way = Vec::new();
    }
    contact.encode_to_vec().into()
}
