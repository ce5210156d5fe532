//! Builds the list of erasures, objections and revocations that a restore repeats.

use acd::Centre;
use acd::asset::Asset;
use acd::features::do_not_call::DoNotCallState;
use acd::ids::Revision;
use backup::SavedList;
use futures::future::BoxFuture;
use openraft_rt::AsyncRuntime;
use proto::erased::ErasedList;
use proto::stored::v1::{ErasureTime, Safeguards};
use tonic::{Code, Status};

use crate::errors;
use crate::node::Node;
use crate::raft::stored::member_to_stored;

/// The size of the bulk do-not-call lists in the safeguards: two million numbers. A restore names
/// the larger lists, which are registries that can be imported again.
const IMPORT_BYTES_MAX: u64 = 16_000_000;
/// Maximum number of erasure times in one read of the state. In a response, they take 540 KB.
const ERASURE_TIMES_PER_PAGE: usize = 20_000;

/// A summary that changes whenever the list does, and is cheap enough to poll.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ListVersion {
    erasure_index: u64,
    credentials_changed_ms: u64,
    do_not_call_assets: Option<Revision>,
    do_not_call_entries: Option<Revision>,
}

impl ListVersion {
    pub fn of(centre: &Centre) -> Self {
        let entries = centre.recent_do_not_call().values();
        Self {
            erasure_index: centre.erasures().latest_index(),
            credentials_changed_ms: centre.credentials_changed_ms(),
            do_not_call_assets: centre.do_not_call().map(|list| list.assets_revision),
            do_not_call_entries: entries.map(|entry| entry.change.revision).max(),
        }
    }
}

/// Returns the list that `quorumcall customer erased` exports, from this node's state.
pub(crate) fn build_list<RT: AsyncRuntime>(
    node: &Node<RT>,
) -> BoxFuture<'_, Result<SavedList, Status>> {
    // rustc can prove that a request to a peer is `Send` only while the runtime is generic.
    Box::pin(read_list(node))
}

async fn read_list<RT: AsyncRuntime>(node: &Node<RT>) -> Result<SavedList, Status> {
    let state = node.state().clone();
    let read = RT::spawn_blocking(move || {
        let (mut safeguards, assets, erasures, epoch) = {
            let view = state.view();
            let centre = view.centre();
            (centre.safeguards(), listed_assets(centre), centre.erasures().clone(), centre.epoch())
        };
        let mut from = Some(0);
        while let Some(first) = from {
            let (times, next) = erasure_times(state.view().centre(), first);
            safeguards.erasure_times.extend(times);
            from = next;
        }
        let recordings = erasures.with_lists().flat_map(|erasure| &erasure.recordings);
        let erased = ErasedList {
            key: erasures.key(),
            epoch: Some(epoch),
            customers: erasures.iter().map(|it| (it.customer, Some(it.index))).collect(),
            recordings: recordings.map(|reference| reference.as_str().to_owned()).collect(),
        };
        (erased, safeguards, assets)
    });
    let (erased, mut safeguards, assets) = read.await.map_err(errors::internal)?;
    add_members(node, &mut safeguards);
    for asset in assets {
        add_asset(node, asset, &mut safeguards).await?;
    }
    Ok(SavedList { erased, safeguards: Some(safeguards) })
}

/// Returns a page of the erasure times that starts at the customer hash `first`, and the start of
/// the next page.
pub(crate) fn erasure_times(centre: &Centre, first: u128) -> (Vec<ErasureTime>, Option<u128>) {
    let mut times = centre.erasure_times_from(first);
    let page = times.by_ref().take(ERASURE_TIMES_PER_PAGE).collect();
    let next = times.next().and_then(|time| time.customer[..].try_into().ok());
    (page, next.map(u128::from_be_bytes))
}

/// Adds the cluster's id and members.
pub(crate) fn add_members<RT: AsyncRuntime>(node: &Node<RT>, safeguards: &mut Safeguards) {
    let directory = node.directory();
    safeguards.cluster = directory.own_identity().cluster.to_be_bytes().to_vec().into();
    safeguards.members = directory.all().iter().map(|(id, it)| member_to_stored(*id, it)).collect();
}

/// Adds the content of one of the [listed assets](listed_assets).
pub(crate) async fn add_asset<RT: AsyncRuntime>(
    node: &Node<RT>,
    asset: Asset,
    safeguards: &mut Safeguards,
) -> Result<(), Status> {
    match node.assets().read(asset).await {
        Ok(content) => safeguards.assets.push(content),
        // A lost asset must not prevent all backups. The restore reports it.
        Err(status) if status.code() == Code::NotFound => {}
        Err(status) => return Err(status),
    }
    Ok(())
}

/// Returns the do-not-call list's archives of single entries, and the smallest bulk lists that fit
/// the limit.
pub(crate) fn listed_assets(centre: &Centre) -> Vec<Asset> {
    let Some(DoNotCallState { imports, archives, .. }) = centre.do_not_call() else {
        return Vec::new();
    };
    let size = |parts: &[Asset]| parts.iter().map(|part| part.bytes).sum::<u64>();
    let mut imports: Vec<_> = imports.iter().map(|import| &import.parts[..]).collect();
    imports.sort_by_key(|parts| size(parts));
    let mut total = 0;
    imports.retain(|parts| {
        total += size(parts);
        total <= IMPORT_BYTES_MAX
    });
    imports.push(archives);
    imports.concat()
}
