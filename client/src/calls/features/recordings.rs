//! Upload, playback, transcription and search of call recordings.

use std::time::Duration;

use bytes::{Bytes, BytesMut};
use futures::stream;
use proto::api::v1 as api;
use proto::api::v1::recordings_client::RecordingsClient;
use proto::stored::v1 as stored;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::level_5::{explain_upgrade, unary_calls};
use crate::calls::older_node::{explain_unknown_query, explain_unknown_service};
use crate::calls::query::Question;
use crate::secrets::bearer::{Bearer, on_behalf_of};
use crate::{Client, ClientError, Committed};

const CHUNK_BYTES: usize = 64 << 10;
/// The largest range that a node returns.
const RANGE_BYTES: u64 = 1 << 20;
/// The nominal size of other calls. It extends their deadline, since a node may wait for holders.
const METADATA_BYTES: u64 = 256 << 10;

unary_calls! {
    RecordingsClient;
    read list(api::ListRecordingsRequest, METADATA_BYTES) -> api::ListRecordingsResponse;
    read read_audio(api::ReadRecordingRequest, RANGE_BYTES) -> api::RecordingRange;
    read get_transcript(api::GetRecordingTranscriptRequest, METADATA_BYTES) -> stored::RecordingTranscript;
    read search_transcripts(api::SearchTranscriptsRequest, METADATA_BYTES) -> api::SearchTranscriptsResponse;
    read put_transcript(api::PutTranscriptRequest, METADATA_BYTES) -> api::PutTranscriptResponse;
    read_attributions find_by_customer(api::FindRecordingsRequest, METADATA_BYTES) -> api::FindRecordingsResponse;
    read_attributions list_problems(api::ListRecordingProblemsRequest, METADATA_BYTES) -> api::ListRecordingProblemsResponse;
}

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::HolderCommand,
) -> Result<Response<api::Answer>, Status> {
    let message = api::SubmitHolderRequest { request, reason, command: Some(command) };
    let answer = RecordingsClient::new(channel).submit(on_behalf_of(owner, message)).await;
    explain_unknown_service(answer, acd::level::DEFAULT_HOLDERS)
}

/// Converts the error of a node that lacks a method of feature level 6 into `needs-upgrade`.
fn explain_missing_method(error: ClientError) -> ClientError {
    let ClientError::Failed { code: Code::Unimplemented, .. } = error else { return error };
    explain_unknown_query(error, 6)
}

impl Client {
    async fn read_attributions<T, F>(&self, call: impl Fn(Channel) -> F) -> Result<T, ClientError>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        self.read(call).await.map_err(explain_missing_method)
    }

    /// Erases every copy of up to 250 parts, by their ids from
    /// [`ListRecordingProblemsRequest`](api::ListRecordingProblemsRequest).
    pub async fn erase_recordings(
        &self,
        ids: &[String],
        request: stored::Request,
        reason: Option<&str>,
    ) -> Result<Committed, ClientError> {
        let id = request.id.clone();
        let message = api::EraseRecordingsRequest {
            request: Some(self.attach_elevation(request)),
            reason: reason.map(str::to_owned),
            ids: ids.to_vec(),
        };
        let sent = self.command(|channel| {
            let message = message.clone();
            async move { RecordingsClient::new(channel).erase(message).await }
        });
        self.look_up_outcome(id, sent.await).await.map_err(explain_missing_method)
    }

    /// Returns whether the cluster stores recordings: it is at feature level 5, and has a holder or
    /// is about to choose one.
    pub async fn is_recording_store_enabled(&self) -> Result<bool, ClientError> {
        let get = |channel| async move {
            RecordingsClient::new(channel).get_store(api::GetRecordingStoreRequest {}).await
        };
        match self.read(get).await {
            Err(ClientError::Failed { code: Code::Unimplemented, .. }) => Ok(false),
            store => Ok(store?.is_enabled),
        }
    }

    /// Uploads a part, and returns once one holder has stored it. Idempotent. The size is taken
    /// from `wav`, not from `part`.
    pub async fn upload_recording(
        &self,
        part: &stored::RecordingPart,
        wav: Bytes,
    ) -> Result<api::UploadOutcome, ClientError> {
        self.upload_customer_recording(part, &[], wav).await
    }

    /// Like [`Self::upload_recording`], with up to 8 of the customer's numbers and ids. Erasure
    /// then finds the part even if a restore has lost its contact.
    pub async fn upload_customer_recording(
        &self,
        part: &stored::RecordingPart,
        customer_ids: &[String],
        wav: Bytes,
    ) -> Result<api::UploadOutcome, ClientError> {
        let bytes = wav.len() as u64;
        let upload = |channel| {
            let mut part = Some(stored::RecordingPart { bytes, ..part.clone() });
            let mut customer_ids = customer_ids.to_vec();
            let chunks: Vec<_> = wav
                .chunks(CHUNK_BYTES)
                .map(|chunk| api::RecordingChunk {
                    part: part.take(),
                    data: wav.slice_ref(chunk),
                    customer_ids: std::mem::take(&mut customer_ids),
                })
                .collect();
            async move { RecordingsClient::new(channel).upload(stream::iter(chunks)).await }
        };
        // The audio may travel twice: to a node, and from that node to a holder.
        match self.for_transfer(2 * bytes).read(upload).await {
            Err(ClientError::Failed { code: Code::Unimplemented, .. }) => {
                Ok(api::UploadOutcome::NoHolders)
            }
            response => Ok(response?.outcome()),
        }
    }

    /// Downloads a part's WAV file, on behalf of `owner` if given.
    pub async fn download_recording(
        &self,
        owner: Option<&Bearer>,
        contact: &str,
        started_ms: u64,
    ) -> Result<Bytes, ClientError> {
        download(contact, started_ms, |range| range.put(self, owner)).await
    }

    /// Leases a part that awaits transcription, if there is one. The default lease is 10 minutes
    /// plus four times the part's length.
    pub async fn claim_transcription(
        &self,
        lease: Option<Duration>,
    ) -> Result<api::ClaimTranscriptionResponse, ClientError> {
        let lease_ms = lease.map_or(0, |lease| lease.as_millis().try_into().unwrap_or(u64::MAX));
        let claim = |channel| async move {
            let request = api::ClaimTranscriptionRequest { lease_ms };
            RecordingsClient::new(channel).claim_transcription(request).await
        };
        self.for_transfer(METADATA_BYTES).read(claim).await.map_err(explain_upgrade)
    }

    /// Downloads the WAV file of a claimed part.
    ///
    /// # Errors
    ///
    /// Returns [`ClientError::NotFound`] if the part no longer awaits transcription.
    pub async fn download_claimed_recording(
        &self,
        part: &stored::RecordingPart,
    ) -> Result<Bytes, ClientError> {
        download(&part.contact, part.started_ms, |range| self.read_claimed_recording(range)).await
    }

    /// Reads one range of a claimed part's WAV file.
    async fn read_claimed_recording(
        &self,
        range: api::ReadRecordingRequest,
    ) -> Result<api::RecordingRange, ClientError> {
        let read = |channel| {
            let range = range.clone();
            async move { RecordingsClient::new(channel).read_claimed_audio(range).await }
        };
        self.for_transfer(RANGE_BYTES).read(read).await.map_err(explain_upgrade)
    }

    /// Stores the transcript of a claimed part. Idempotent.
    pub async fn put_transcript(
        &self,
        part: &stored::RecordingPart,
        transcript: stored::RecordingTranscript,
    ) -> Result<(), ClientError> {
        let request = api::PutTranscriptRequest {
            contact: part.contact.clone(),
            started_ms: part.started_ms,
            transcript: Some(transcript),
        };
        request.put(self, None).await.map(drop)
    }
}

/// Joins the ranges of a part. Each range can fail over to another node.
async fn download<F: Future<Output = Result<api::RecordingRange, ClientError>>>(
    contact: &str,
    started_ms: u64,
    read: impl Fn(api::ReadRecordingRequest) -> F,
) -> Result<Bytes, ClientError> {
    let mut wav = BytesMut::new();
    loop {
        let (contact, offset, length) = (contact.to_owned(), wav.len() as u64, RANGE_BYTES);
        let range = read(api::ReadRecordingRequest { contact, started_ms, offset, length }).await?;
        wav.extend_from_slice(&range.data);
        if range.data.is_empty() || range.part.is_none_or(|part| wav.len() as u64 >= part.bytes) {
            return Ok(wav.freeze());
        }
    }
}
