//! Collects the parts of a backup from a running node, for clients and for automatic backups.

use std::collections::BTreeSet;
use std::time::Duration;

use acd::asset::Asset;
use futures::future::BoxFuture;
use i18n::error_text;
use openraft_rt::watch::WatchReceiver as _;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::error_text::ErrorText;
use proto::record_gaps::RecordGaps;
use proto::stored::v1::SealedAuthority;
use storage::Snapshot;
use storage::records::ErasedCustomers;
use tonic::{Code, Status};

use super::chunks::{BackupChunks, BackupInputs};
use super::{StoredObjects, pending_erasure};
use crate::errors;
use crate::identity::ClusterId;
use crate::node::Node;
use crate::replica::would_lose_events;

/// Timeout for building a snapshot. A snapshot of 200,000 contacts takes seconds.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(120);
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The choices that distinguish one backup from another.
pub(crate) struct BackupOptions {
    /// The node's gaps in the records, which the caller has accepted.
    pub missing: RecordGaps,
    pub sealed_ca: Option<SealedAuthority>,
    /// The objects that need not be sent, if the backup is incremental.
    pub stored: Option<StoredObjects>,
}

/// Fails if a backup's snapshot would lose events, which lasts until an operator fixes the disk.
pub(crate) async fn check_events<RT: AsyncRuntime>(node: &Node<RT>) -> Result<(), ErrorText> {
    match would_lose_events::<RT>(node.state(), node.events()).await {
        true => Err(error_text!("backup-events-unwritable")),
        false => Ok(()),
    }
}

/// Starts a backup that includes every write acknowledged before this call.
pub(crate) fn start_backup<RT: AsyncRuntime>(
    node: &Node<RT>,
    options: BackupOptions,
) -> BoxFuture<'_, Result<BackupChunks, Status>> {
    // rustc can prove that a request to a peer is `Send` only while the runtime is generic.
    Box::pin(collect_parts(node, options))
}

async fn collect_parts<RT: AsyncRuntime>(
    node: &Node<RT>,
    BackupOptions { missing, sealed_ca, stored }: BackupOptions,
) -> Result<BackupChunks, Status> {
    let records = node.records();
    let mut assets = node.state().view().centre().assets();
    let erasure_index = ErasedCustomers::by(node.state().view().centre()).latest_index();
    let snapshot = take_snapshot(node).await?;
    // The snapshot was taken between these two views of the state.
    assets.extend(node.state().view().centre().assets());
    let is_erased = pending_erasure::wait_for::<RT>(erasure_index, node.state(), records).await;
    let mut files = node.assets().contact_files(node.state()).await?;
    files.retain(|file| !assets.contains(file));
    let mut assets = gather_assets(node, assets, stored.as_ref()).await?;
    // Contacts' files are too many to verify before the response, so only absent ones are gathered.
    let absent = BTreeSet::from_iter(node.assets().store().missing(&files));
    assets.extend(files.difference(&absent));
    let absent_count = absent.len();
    let gathered = gather_assets(node, absent, stored.as_ref()).await?;
    let lost_files = (absent_count - gathered.len()) as u64;
    assets.extend(gathered);
    let to = snapshot.meta.last_log_id.map_or(0, |id| id.index);
    let mut segments = records.segment_files(to);
    // A corrupt file counts as a gap.
    segments.retain(|(it, _)| !missing.ranges.iter().any(|gap| gap.contains(&it.from)));
    let reach = segments.last().map(|(segment, _)| segment.to);
    if reach != Some(to) || records.unavailable() != missing.ranges {
        return Err(errors::unavailable(error_text!("records-still-replicating")));
    }
    let (name, is_replay) = {
        let view = node.state().view();
        let name = view.centre().cluster().map(|name| name.as_str().to_owned());
        (name.unwrap_or_default(), view.centre().is_replay())
    };
    // Unlike a node's wall clock, log time never goes back, so it orders a cluster's backups.
    let taken_ms = if is_replay { node.wall_ms() } else { node.now().0 };
    let incomplete_until = records.incomplete_until().filter(|_| !missing.is_empty());
    let inputs = BackupInputs {
        cluster: ClusterId(node.directory().own_identity().cluster),
        name,
        node: node.number(),
        taken_ms,
        snapshot,
        disk: node.disk().clone(),
        records: records.clone(),
        segments,
        incomplete_until_ms: incomplete_until.map(|time| time.0.min(taken_ms)),
        awaits_erasure: !is_erased,
        assets,
        lost_files,
        asset_store: node.assets().store().clone(),
        sealed_ca,
        stored,
    };
    let chunks = RT::spawn_blocking(move || BackupChunks::start(inputs)).await;
    chunks.map_err(errors::internal)?.map_err(errors::internal)
}

/// Returns a snapshot that includes every write acknowledged before this call.
async fn take_snapshot<RT: AsyncRuntime>(node: &Node<RT>) -> Result<Snapshot, Status> {
    let needed = {
        let view = node.catch_up().await?;
        view.applied().map(|id| id.index)
    };
    let metrics = node.raft().data_metrics();
    let until = RT::Instant::now() + SNAPSHOT_TIMEOUT;
    loop {
        if metrics.borrow_watched().snapshot.map(|id| id.index) >= needed {
            break;
        }
        // A snapshot already in progress may be too old, so keep triggering until one is recent
        // enough.
        let triggered = node.raft().trigger().snapshot().await;
        triggered.map_err(|_| errors::unavailable(error_text!("backup-node-shutting-down")))?;
        if RT::Instant::now() >= until {
            return Err(errors::unavailable(error_text!("backup-snapshot-timed-out")));
        }
        RT::sleep(POLL_INTERVAL).await;
    }
    let store = node.snapshots().clone();
    let latest = RT::spawn_blocking(move || store.latest()).await.map_err(errors::internal)?;
    latest
        .map_err(errors::internal)?
        .ok_or_else(|| errors::unavailable(error_text!("backup-no-data-yet")))
}

/// Verifies this node's copies of `assets` and fetches missing ones. Returns the assets to back up.
/// An asset that no node has is left out, so that its loss does not prevent all backups. The assets
/// in `stored` need no local copy.
async fn gather_assets<RT: AsyncRuntime>(
    node: &Node<RT>,
    assets: BTreeSet<Asset>,
    stored: Option<&StoredObjects>,
) -> Result<Vec<Asset>, Status> {
    let mut available = Vec::new();
    for asset in assets {
        if stored.is_some_and(|stored| stored.contains(stored.asset_name(asset))) {
            available.push(asset);
            continue;
        }
        match node.assets().ensure_local(asset, None).await {
            Ok(()) => available.push(asset),
            Err(status) if status.code() == Code::NotFound => {
                tracing::error!(asset = %asset.id, "no node has an asset; the backup omits it");
            }
            Err(status) => return Err(status),
        }
    }
    Ok(available)
}
