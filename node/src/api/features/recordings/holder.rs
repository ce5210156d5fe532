//! Operations on this node's own recordings, subject to retention and erasure.

use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use acd::ids::{ContactId, NodeId};
use acd::time::Millis;
use bytes::Bytes;
use futures::StreamExt;
use futures::stream::BoxStream;
use i18n::error_text;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1::{self as api, TranscriptState, UploadOutcome};
use proto::peer::v1 as peer;
use proto::stored::v1::{
    RecordingAttribution, RecordingMetadata, RecordingPart, RecordingTranscript,
};
use rand::RngExt;
use storage::recordings::{PartEntry, PartKey, RecordingStore};
use tokio::sync::Semaphore;
use tonic::Status;

use super::attribution;
use super::backlog::TranscriptionBacklog;
use super::rules::{PartRules, PartVerdict, RulesSource};
use super::search::{ParsedSearch, format_page};
use super::validation::{RANGE_BYTES_MAX, parse_key, parse_part, part_not_found, require};
use crate::api::reads::service::malformed;
use crate::errors;
use crate::holder_status::HolderStatus;
use crate::node::Node;

/// Bounds the blocking threads that a hung volume can take from the rest of the node.
const DISK_OPERATIONS_MAX: usize = 16;
const SEARCHES_MAX: usize = 2;
/// The time after which a search returns the page that it has so far.
const SEARCH_BUDGET: Duration = Duration::from_millis(1_500);
const LEASE_BASE: Millis = Millis::minutes(10);
const REQUESTED_LEASE_MAX: Millis = Millis::hours(1);

/// The bytes of a WAV file.
pub(super) type AudioStream = BoxStream<'static, Result<Bytes, Status>>;

pub(super) struct Holder<RT: AsyncRuntime> {
    pub node: Node<RT>,
    pub rules: Arc<RulesSource<RT>>,
    pub status: Arc<HolderStatus>,
    /// Opened in the background, so that a large or broken volume cannot delay the node's start.
    pub store: OnceLock<RecordingStore>,
    /// Whether every part that can be attributed has been.
    pub is_migrated: AtomicBool,
    /// Whether a part of an erased customer has arrived or been attributed since the last sweep.
    pub is_sweep_due: AtomicBool,
    /// Distinguishes this run's sequence numbers from those of earlier runs.
    pub feed: u64,
    backlog: Mutex<TranscriptionBacklog>,
    disk_permits: Arc<Semaphore>,
    search_permits: Semaphore,
}

pub(super) fn storage_status(error: io::Error) -> Status {
    match error.kind() {
        io::ErrorKind::NotFound if error.raw_os_error().is_none() => part_not_found(),
        io::ErrorKind::InvalidData => {
            errors::data_loss(error_text!("recording-part-damaged", error))
        }
        _ => errors::unavailable(error_text!("recording-store-inaccessible", why = error)),
    }
}

pub(super) fn not_a_holder() -> Status {
    errors::unimplemented(error_text!("recording-not-a-holder"))
}

fn kept_part(
    store: &RecordingStore,
    rules: &PartRules,
    key: &PartKey,
) -> Result<Arc<PartEntry>, Status> {
    store.get(key).filter(|entry| rules.is_kept(entry)).ok_or_else(part_not_found)
}

impl<RT: AsyncRuntime> Holder<RT> {
    pub fn new(node: Node<RT>, rules: Arc<RulesSource<RT>>, status: Arc<HolderStatus>) -> Self {
        Self {
            node,
            rules,
            status,
            store: OnceLock::new(),
            is_migrated: AtomicBool::new(false),
            is_sweep_due: AtomicBool::new(false),
            feed: RT::thread_rng().random(),
            backlog: Mutex::default(),
            disk_permits: Arc::new(Semaphore::new(DISK_OPERATIONS_MAX)),
            search_permits: Semaphore::new(SEARCHES_MAX),
        }
    }

    pub fn opened_store(&self) -> Result<&RecordingStore, Status> {
        self.store.get().ok_or_else(|| errors::unavailable(error_text!("recording-store-not-open")))
    }

    pub fn backlog(&self) -> MutexGuard<'_, TranscriptionBacklog> {
        self.backlog.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs `operation` on a blocking thread, with the current rules.
    pub async fn with_store<T: Send + 'static>(
        self: &Arc<Self>,
        operation: impl FnOnce(&Self, &RecordingStore, &PartRules) -> Result<T, Status> + Send + 'static,
    ) -> Result<T, Status> {
        // The semaphore is never closed.
        let permit = self.disk_permits.clone().acquire_owned().await;
        let (holder, rules) = (self.clone(), self.rules.current().await?);
        let result = RT::spawn_blocking(move || {
            let _permit = permit;
            let store = holder.opened_store()?;
            store.allow_personal_data(rules.stores_attributions());
            operation(&holder, store, &rules)
        });
        result.await.map_err(storage_status)?
    }

    /// Returns this node's site if its index lacks parts. Called after a query, which may have
    /// found the index corrupt.
    pub fn incomplete_sites(&self, store: &RecordingStore) -> Vec<String> {
        let site = &self.node.directory().own_identity().site;
        Vec::from_iter((!store.is_complete()).then(|| site.clone()))
    }

    /// Brings a part's entry in the transcription backlog up to date. Blocks.
    pub fn update_backlog(&self, store: &RecordingStore, rules: &PartRules, key: &PartKey) {
        let mut backlog = self.backlog();
        backlog.set(key, store.get(key).and_then(|entry| rules.transcription_reason(&entry)));
        self.status.transcription_backlog.store(backlog.count(), Ordering::Relaxed);
    }

    /// Returns whether this holder accepts no more parts, because it is leaving or surplus.
    pub fn is_departing(&self) -> bool {
        self.node.state().view().centre().is_departing_holder(NodeId(self.node.number()))
    }

    /// Returns whether `bytes` fit above the reserve. Blocks.
    fn has_room(&self, store: &RecordingStore, bytes: u64) -> Result<bool, Status> {
        let space = store.space();
        let space = space.inspect_err(|_| self.status.available_bytes.store(0, Ordering::Relaxed));
        Ok(self.status.admit(space.map_err(storage_status)?, bytes))
    }

    /// Measures the free space above the reserve. Blocks.
    pub fn measure_space(&self, store: &RecordingStore) -> Result<u64, Status> {
        self.has_room(store, 0).map(|_| self.status.available_bytes.load(Ordering::Relaxed))
    }

    /// Returns the outcome of an upload, or an unspecified outcome if the audio is needed.
    pub async fn offer(
        self: &Arc<Self>,
        part: RecordingPart,
    ) -> Result<api::UploadRecordingResponse, Status> {
        let entry = parse_part(Some(&part))?;
        let outcome = self.with_store(move |holder, store, rules| {
            if !rules.is_kept(&entry) {
                Ok(UploadOutcome::Discarded)
            } else if store.get(&entry.key).is_some_and(|existing| !existing.is_damaged) {
                Ok(UploadOutcome::Stored)
            } else if holder.is_departing() {
                Err(not_a_holder())
            } else if !holder.has_room(store, entry.bytes)? {
                Err(errors::unavailable(error_text!("recording-volume-full")))
            } else {
                // Detects a read-only volume while the upload can still go to another holder.
                store.create_audio().map(|_| UploadOutcome::Unspecified).map_err(storage_status)
            }
        });
        Ok(api::UploadRecordingResponse { outcome: outcome.await?.into() })
    }

    /// Stores a part whose [offer](Self::offer) was accepted. The sender's `attribution` applies
    /// if the contact's record is gone.
    pub async fn receive(
        self: &Arc<Self>,
        part: RecordingPart,
        mut audio: AudioStream,
        transcript: Option<RecordingTranscript>,
        attribution: Option<RecordingAttribution>,
    ) -> Result<api::UploadRecordingResponse, Status> {
        let mut entry = parse_part(Some(&part))?;
        entry.attribution = attribution.unwrap_or_default();
        let (key, mut received) = (entry.key.clone(), 0);
        let created = self.with_store(|_, store, _| store.create_audio().map_err(storage_status));
        let mut writer = created.await?;
        while let Some(data) = audio.next().await.transpose()? {
            received += data.len() as u64;
            require(received <= part.bytes, error_text!("recording-upload-too-long"))?;
            let written = self.with_store(move |_, _, _| {
                writer.write(&data).map(|()| writer).map_err(storage_status)
            });
            writer = written.await?;
        }
        if received < part.bytes {
            // A forwarded upload also ends early if its client disconnects.
            return Err(errors::unavailable(error_text!("recording-upload-too-short")));
        }
        self.with_store(move |holder, store, rules| {
            if holder.is_departing() {
                // The handover may already be verified. The sender retries with another holder.
                return Err(errors::unavailable(error_text!("recording-not-a-holder")));
            }
            // If the records cannot be read, the inspection retries and reports the error.
            let resolve = || attribution::resolve(&holder.node, rules, &entry).ok();
            let resolved = rules.stores_attributions().then(resolve).flatten();
            let attribution = resolved.unwrap_or(entry.attribution);
            store.insert_attributed(part, writer, transcript, attribution).map_err(storage_status)
        })
        .await?;
        // The sweep for an erasure during the transfer has not seen this part.
        let outcome = self.with_store(move |holder, store, rules| {
            match store.get(&key).map(|entry| rules.verdict(&entry)) {
                Some(PartVerdict::Keep { .. }) => holder.update_backlog(store, rules, &key),
                // The part is withheld until the next sweep has reported it.
                Some(PartVerdict::ReportAndDelete) => {
                    holder.is_sweep_due.store(true, Ordering::Relaxed);
                    return Ok(UploadOutcome::Discarded);
                }
                Some(PartVerdict::Delete) | None => {
                    store.remove(&key).map_err(storage_status)?;
                    return Ok(UploadOutcome::Discarded);
                }
            }
            Ok(UploadOutcome::Stored)
        });
        Ok(api::UploadRecordingResponse { outcome: outcome.await?.into() })
    }

    pub async fn list(
        self: &Arc<Self>,
        request: api::ListRecordingsRequest,
    ) -> Result<api::ListRecordingsResponse, Status> {
        let contact = ContactId::new(&request.contact).map_err(malformed)?;
        self.with_store(move |holder, store, rules| {
            let mut response = api::ListRecordingsResponse::default();
            for entry in store.parts_of(&contact).iter().filter(|entry| rules.is_kept(entry)) {
                let RecordingMetadata { part, transcript, .. } = match store.metadata(&entry.key) {
                    Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                    // A quarantined part keeps its place in the list, without a site.
                    Err(_) => {
                        let part = Some(entry.outline());
                        response.parts.push(api::ListedRecording { part, ..Default::default() });
                        continue;
                    }
                    Ok(metadata) => metadata,
                };
                let state = match transcript {
                    Some(transcript) if transcript.failed => TranscriptState::Failed,
                    Some(_) => TranscriptState::Ready,
                    None if rules.transcription_reason(entry).is_some() => TranscriptState::Pending,
                    None => TranscriptState::Unspecified,
                };
                let site = &holder.node.directory().own_identity().site;
                let sites = (!entry.is_damaged).then(|| site.clone()).into_iter().collect();
                response.parts.push(api::ListedRecording { part, sites, transcript: state.into() });
            }
            response.unreachable_sites = holder.incomplete_sites(store);
            Ok(response)
        })
        .await
    }

    pub async fn get_part(
        self: &Arc<Self>,
        request: peer::GetPartRequest,
    ) -> Result<peer::HeldPart, Status> {
        let key = parse_key(&request.contact, request.started_ms)?;
        self.with_store(move |_, store, rules| {
            let is_pending = rules.transcription_reason(&*kept_part(store, rules, &key)?).is_some();
            let RecordingMetadata { part, transcript, attribution, .. } =
                store.metadata(&key).map_err(storage_status)?;
            Ok(peer::HeldPart { part, transcript, is_pending, attribution })
        })
        .await
    }

    pub async fn read_audio(
        self: &Arc<Self>,
        request: api::ReadRecordingRequest,
    ) -> Result<api::RecordingRange, Status> {
        let key = parse_key(&request.contact, request.started_ms)?;
        self.with_store(move |_, store, rules| {
            kept_part(store, rules, &key)?;
            let range = store.read_audio(&key, request.offset, request.length.min(RANGE_BYTES_MAX));
            let (part, data) = range.map_err(storage_status)?;
            Ok(api::RecordingRange { part: Some(part), data })
        })
        .await
    }

    pub async fn search(
        self: &Arc<Self>,
        request: peer::ScopedSearch,
    ) -> Result<api::SearchTranscriptsResponse, Status> {
        let search = ParsedSearch::new(&request)?;
        let deadline = RT::Instant::now() + SEARCH_BUDGET;
        let _permit = self.search_permits.acquire().await;
        self.with_store(move |holder, store, rules| {
            let is_overdue = || RT::Instant::now() >= deadline;
            let page = store.search(&search.query, |part| search.includes(rules, part), is_overdue);
            let page = page.map_err(storage_status)?;
            let next_page = page.next.as_ref().map(format_page).unwrap_or_default();
            let unreachable_sites = holder.incomplete_sites(store);
            Ok(api::SearchTranscriptsResponse { hits: page.hits, next_page, unreachable_sites })
        })
        .await
    }

    pub async fn claim(
        self: &Arc<Self>,
        request: api::ClaimTranscriptionRequest,
    ) -> Result<api::ClaimTranscriptionResponse, Status> {
        require(
            request.lease_ms <= REQUESTED_LEASE_MAX.0,
            error_text!("recording-lease-too-long"),
        )?;
        self.with_store(move |holder, store, rules| {
            let mut backlog = holder.backlog();
            while let Some(key) = backlog.most_urgent(rules.now) {
                let entry = kept_part(store, rules, &key).ok();
                let entry = entry.filter(|entry| rules.transcription_reason(entry).is_some());
                // A sweep restores an unreadable part once it is released from quarantine.
                let part = store.metadata(&key).ok().and_then(|metadata| metadata.part);
                let Some((entry, part)) = entry.zip(part) else {
                    backlog.set(&key, None);
                    continue;
                };
                let lease_ms = match request.lease_ms {
                    0 => LEASE_BASE.0.saturating_add(part.duration_ms.saturating_mul(4)),
                    requested => requested,
                };
                backlog.lease(&key, rules.now.plus(Millis(lease_ms)));
                return Ok(api::ClaimTranscriptionResponse {
                    part: Some(part),
                    language: rules.language(&entry.queue).unwrap_or_default(),
                    backlog: backlog.count(),
                });
            }
            Ok(api::ClaimTranscriptionResponse { backlog: backlog.count(), ..Default::default() })
        })
        .await
    }

    pub async fn put_transcript(
        self: &Arc<Self>,
        request: api::PutTranscriptRequest,
    ) -> Result<api::PutTranscriptResponse, Status> {
        let key = parse_key(&request.contact, request.started_ms)?;
        self.with_store(move |holder, store, rules| {
            kept_part(store, rules, &key)?;
            let transcript = request.transcript.unwrap_or_default();
            store.put_transcript(&key, transcript).map_err(storage_status)?;
            holder.update_backlog(store, rules, &key);
            Ok(api::PutTranscriptResponse {})
        })
        .await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn damaged_part_is_reported_with_its_remedy() {
        let status = storage_status(io::ErrorKind::InvalidData.into());
        assert!(status.message().contains("recording check"), "{status}");
    }
}
