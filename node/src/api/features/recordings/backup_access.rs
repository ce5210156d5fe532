//! What the off-site backup needs of the recording store, on any node.

use std::collections::BTreeMap;
use std::future::ready;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use futures::{FutureExt, StreamExt, stream};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1::{ReadRecordingRequest, UploadOutcome};
use proto::peer::v1::{GetPartRequest, HeldPart, ListDigestsRequest, PartCopy};
use proto::stored::v1::RecordingMetadata;
use storage::recordings::{HOUR_MS, HOURS_PER_DAY, PartEntry, PartKey};
use tonic::Status;

use super::holders::{CALL_TIMEOUT, HolderLink, HolderTransport, Holders, within};
use super::replication::fetch_range;
use super::rules::RulesSource;
use super::validation::{RANGE_BYTES_MAX, parse_part, part_not_found};
use crate::node::Node;
use crate::{assets, errors};

/// Access to the rules, and to one holder unless the cluster has none.
pub(crate) struct BackupAccess<RT: AsyncRuntime> {
    holder: Option<Arc<HolderLink<RT>>>,
    rules: Arc<RulesSource<RT>>,
}

impl<RT: AsyncRuntime> Clone for BackupAccess<RT> {
    fn clone(&self) -> Self {
        Self { holder: self.holder.clone(), rules: self.rules.clone() }
    }
}

impl<RT: AsyncRuntime> BackupAccess<RT> {
    /// Chooses the nearest remaining holder, preferably one that has all parts.
    pub fn new(node: &Node<RT>) -> Result<Self, Status> {
        let unreachable = || errors::unavailable(error_text!("recording-holder-unreachable"));
        let local = node.local_holder().get().and_then(Weak::upgrade).ok_or_else(unreachable)?;
        let rules = local.rules.clone();
        let holders = Holders { node: node.clone(), local: Some(local) };
        let (links, is_expected) = (holders.nearest_first(), holders.is_holder_expected());
        let view = node.state().view();
        let ranked = links.into_iter().filter(|link| !link.is_suspect).filter_map(|link| {
            let listed = view.centre().remaining_holders().find(|it| it.node.0 == link.node)?;
            Some((listed.is_behind, link))
        });
        match ranked.min_by_key(|(is_behind, _)| *is_behind) {
            None if is_expected => Err(unreachable()),
            best => Ok(Self { holder: best.map(|(_, link)| link), rules }),
        }
    }

    fn holder(&self) -> Result<Arc<HolderLink<RT>>, Status> {
        self.holder.clone().ok_or_else(part_not_found)
    }

    /// Returns the days that have parts, counted from 1970-01-01 (UTC).
    pub async fn days(self) -> Result<Vec<u64>, Status> {
        let Some(holder) = self.holder else { return Ok(Vec::new()) };
        let days = holder.list_digests(ListDigestsRequest { day: None });
        let days = within::<RT, _>(CALL_TIMEOUT, days).await?.periods;
        Ok(days.iter().map(|day| day.number).collect())
    }

    /// Returns a day's intact parts, each with whether it has a transcript.
    pub async fn parts(self, day: u64) -> Result<BTreeMap<PartKey, bool>, Status> {
        const DAY_MS: u64 = HOURS_PER_DAY * HOUR_MS;
        let Some(holder) = self.holder else { return Ok(BTreeMap::new()) };
        let start_ms = day.saturating_mul(DAY_MS);
        holder.list_period(start_ms..start_ms.saturating_add(DAY_MS)).await
    }

    /// Reads a part without its audio. Fails with `NotFound` if it was deleted.
    pub async fn metadata(self, key: PartKey) -> Result<RecordingMetadata, Status> {
        let (contact, started_ms) = (key.contact.to_string(), key.started_ms);
        let held = self.holder()?.get_part(GetPartRequest { contact, started_ms });
        let HeldPart { part, transcript, attribution, .. } =
            within::<RT, _>(CALL_TIMEOUT, held).await?;
        Ok(RecordingMetadata { part, transcript, attribution, ..RecordingMetadata::default() })
    }

    /// Reads `length` bytes of a part's audio. Fails with `NotFound` if it was deleted.
    pub async fn audio(self, key: PartKey, offset: u64, length: u64) -> Result<Vec<u8>, Status> {
        let (holder, mut audio) = (self.holder()?, Vec::new());
        for read in (0..length).step_by(RANGE_BYTES_MAX as usize) {
            let range = ReadRecordingRequest {
                contact: key.contact.to_string(),
                started_ms: key.started_ms,
                offset: offset + read,
                length: RANGE_BYTES_MAX.min(length - read),
            };
            audio.extend_from_slice(&match &holder.transport {
                HolderTransport::Local(local) => local.read_audio(range).await?.data,
                HolderTransport::Remote(client, _) => {
                    fetch_range((**client).clone(), range).await?
                }
            });
        }
        Ok(audio)
    }

    /// Returns what becomes of a backed-up part that the holder has not listed: `Discarded` if it has
    /// expired or was erased, and `Unspecified` if the holder wants it [restored](Self::restore).
    pub async fn offer(self, metadata: RecordingMetadata) -> Result<UploadOutcome, Status> {
        let attribution = metadata.attribution.unwrap_or_default();
        let entry = PartEntry { attribution, ..parse_part(metadata.part.as_ref())? };
        if !self.rules.current().await?.is_kept(&entry) {
            return Ok(UploadOutcome::Discarded);
        }
        let Some(holder) = self.holder else { return Ok(UploadOutcome::NoHolders) };
        let offered = holder.offer(metadata.part.unwrap_or_default());
        Ok(within::<RT, _>(CALL_TIMEOUT, offered).await?.outcome())
    }

    /// Stores a part whose [offer](Self::offer) was accepted.
    pub async fn restore(
        self,
        RecordingMetadata { part, transcript, attribution, .. }: RecordingMetadata,
        audio: Bytes,
    ) -> Result<UploadOutcome, Status> {
        let response = match &self.holder()?.transport {
            HolderTransport::Local(local) => {
                let audio = stream::once(ready(Ok(audio))).boxed();
                local.receive(part.unwrap_or_default(), audio, transcript, attribution).await?
            }
            HolderTransport::Remote(client, pacer) => {
                let held = Some(HeldPart { part, transcript, attribution, is_pending: false });
                let header = stream::once(ready(PartCopy { held, data: Bytes::new() }));
                let audio = assets::send(audio, Some(pacer.clone())).filter_map(|chunk| {
                    ready(chunk.ok().map(|chunk| PartCopy { held: None, data: chunk.data }))
                });
                let mut client = client.clone();
                // Without boxing, rustc cannot prove that the enclosing future is `Send`.
                let stored = client.store_copy(header.chain(audio).boxed()).boxed();
                stored.await?.into_inner()
            }
        };
        Ok(response.outcome())
    }
}
