//! Generates the recovery key of a cluster whose CA key is offline, and keeps it on the voters.
//!
//! The leader stores a new key, and then replicates its fingerprint, which the state accepts only
//! while no node has a key. Voters fetch the key from their peers, like the CA key.

use std::sync::Arc;
use std::time::Duration;

use acd::features::backups::BackupCommand;
use acd::text::Label;
use backup::RecoveryKey;
use futures::future::BoxFuture;
use openraft_rt::AsyncRuntime;
use proto::peer::v1::FetchAuthorityRequest;
use tokio::time::{Instant, sleep};

use super::failure::JobFailure;
use super::reports::submit;
use super::{POLL_INTERVAL, Scheduler};
use crate::identity::SecretStore as _;
use crate::node::{Node, Role};
use crate::submit::Answer;

const FETCH_TIMEOUT: Duration = Duration::from_secs(2);
/// How long the leader waits for a member that has never responded, and may have the CA key.
const UNPROBED_WAIT: Duration = Duration::from_secs(30);
/// The pause after a failure to read or write the key's file.
const RETRY_DELAY: Duration = Duration::from_secs(30);

/// Runs until the future is dropped.
pub(super) async fn run(scheduler: &Arc<Scheduler>) {
    let started = Instant::now();
    loop {
        sleep(POLL_INTERVAL).await;
        if !reconcile(scheduler, started.elapsed()).await {
            sleep(RETRY_DELAY).await;
        }
    }
}

/// Loads, fetches, generates or deletes the key as needed. Returns `false` after a failure.
pub(super) async fn reconcile(scheduler: &Arc<Scheduler>, uptime: Duration) -> bool {
    let result = try_reconcile(scheduler, uptime).await;
    let log = |failure: &JobFailure| {
        tracing::error!(error = failure.detail, "failed to reconcile the recovery key");
    };
    result.inspect_err(log).is_ok()
}

async fn try_reconcile(scheduler: &Arc<Scheduler>, uptime: Duration) -> Result<(), JobFailure> {
    let (node, wanted) = (&scheduler.node, scheduler.generated_fingerprint());
    let mut stored = None;
    if wanted.is_some() {
        let load = |it: &Scheduler| it.secret_store.generated_key().map_err(JobFailure::other);
        stored = blocking(scheduler, load).await?.map(|key| key.fingerprint());
        scheduler.stored_fingerprint().clone_from(&stored);
    }
    let role = node.freshness().role;
    if !scheduler.is_current() || (role == Role::Learner && stored.is_none()) {
        return Ok(());
    }
    if role == Role::Learner {
        return blocking(scheduler, delete_unless_last).await;
    }
    let may_exist = match wanted {
        Some(wanted) if stored.as_ref() == Some(&wanted) => true,
        Some(wanted) => match fetch(node, wanted).await {
            Some(key) => store(scheduler, key).await.map(|()| true)?,
            None => false,
        },
        None => may_have_ca_key(scheduler, uptime),
    };
    if may_exist || role != Role::Leader || scheduler.read(|it| it.has_recovery_key_holder()) {
        return Ok(());
    }
    let key = RecoveryKey::generate()?;
    let fingerprint = Label::new(&key.fingerprint()).map_err(JobFailure::other)?;
    store(scheduler, key).await?;
    match submit(node, BackupCommand::AdoptKey { node: scheduler.id(), fingerprint }).await {
        Answer::Committed { .. } => tracing::info!("generated a recovery key"),
        // The next round starts again.
        answer => tracing::warn!(?answer, "failed to replicate a new recovery key"),
    }
    Ok(())
}

/// Returns whether any member has the CA key, or may yet turn out to have it.
fn may_have_ca_key(scheduler: &Scheduler, uptime: Duration) -> bool {
    let (node, probes) = (&scheduler.node, scheduler.node.peer_probes());
    let is_unprobed = || probes.aged_readings().len() < node.directory().other_members().len();
    node.has_ca_key() || probes.has_ca_key_holder() || (uptime < UNPROBED_WAIT && is_unprobed())
}

/// Deletes this node's generated key, if another member has a copy. Blocks.
pub(super) fn delete_unless_last(scheduler: &Scheduler) -> Result<(), JobFailure> {
    let has_copy = scheduler.read(|centre| {
        let mut others = centre.members().filter(|(node, _)| node.id != scheduler.id());
        others.any(|(node, _)| centre.node_backups(node.id).is_some_and(|it| it.has_key))
    });
    match has_copy {
        true => scheduler.secret_store.delete_generated_key().map_err(JobFailure::other),
        false => Ok(()),
    }
}

async fn store(scheduler: &Arc<Scheduler>, key: RecoveryKey) -> Result<(), JobFailure> {
    let write = move |scheduler: &Scheduler| {
        scheduler.secret_store.store_generated_key(&key).map_err(JobFailure::other)?;
        *scheduler.stored_fingerprint() = Some(key.fingerprint());
        Ok(())
    };
    blocking(scheduler, write).await
}

async fn blocking<T: Send + 'static>(
    scheduler: &Arc<Scheduler>,
    work: impl FnOnce(&Scheduler) -> Result<T, JobFailure> + Send + 'static,
) -> Result<T, JobFailure> {
    let scheduler = scheduler.clone();
    tokio::task::spawn_blocking(move || work(&scheduler)).await.map_err(JobFailure::other)?
}

/// Requests the key from each peer in turn. Generic and boxed, so that rustc can prove it `Send`.
fn fetch<RT: AsyncRuntime>(
    node: &Node<RT>,
    fingerprint: String,
) -> BoxFuture<'_, Option<RecoveryKey>> {
    Box::pin(async move {
        for (peer, member) in node.directory().other_members() {
            let mut client = node.peers().urgent_client(peer, &member);
            let call = client.fetch_authority(FetchAuthorityRequest {});
            let Ok(Ok(response)) = RT::timeout(FETCH_TIMEOUT, call).await else { continue };
            let text = response.into_inner().recovery_key.unwrap_or_default();
            let key = RecoveryKey::parse(&text).ok().filter(|key| key.fingerprint() == fingerprint);
            if key.is_some() {
                return key;
            }
        }
        None
    })
}
