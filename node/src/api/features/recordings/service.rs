//! The `Recordings` service: authorises and audits clients' requests, and passes them to holders.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acd::command::AccessKind;
use acd::ids::ContactId;
use acd::roles::Role::Listener;
use acd::scope::Scope;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::recordings_server::Recordings;
use proto::peer::v1::{GetPartRequest, HeldPart};
use proto::stored::v1::submission::Command as Group;
use proto::stored::v1::{RecordingPart, RecordingTranscript};
use storage::recordings::PartEntry;
use tonic::{Code, Request, Response, Status, Streaming};

use super::holders::{Holders, call_all, call_first};
use super::problems;
use super::rules::{PartRules, RulesSource};
use super::search::{ParsedSearch, scoped_search};
use super::upload::IncomingPart;
use super::validation::{check_transcript, parse_part, part_not_found};
use crate::api::auth::denial::Denial;
use crate::api::auth::permissions::scope_of;
use crate::api::common::intake::authenticated_caller;
use crate::api::common::missing_records::retry_later_error;
use crate::api::context::ServiceContext;
use crate::api::features::quality;
use crate::api::reads::records::access::{audit_recording_read, audit_transcript_search};
use crate::api::reads::service::malformed;
use crate::errors;
use crate::rpc::Caller;

pub(super) struct RecordingService<RT: AsyncRuntime> {
    pub context: ServiceContext<RT>,
    pub holders: Holders<RT>,
    pub rules: Arc<RulesSource<RT>>,
}

impl<RT: AsyncRuntime> RecordingService<RT> {
    /// Returns the current rules. Fails on an island, which cannot know the cluster's holders.
    async fn cluster_rules(&self) -> Result<PartRules, Status> {
        if self.context.node.state().view().centre().island().is_some() {
            return Err(retry_later_error(error_text!("recording-store-island")));
        }
        self.rules.current().await
    }

    /// Returns the rules for a read of `contact`. An erased contact is reported as not found even
    /// while a holder is unreachable.
    async fn rules_for(&self, contact: &str) -> Result<PartRules, Status> {
        let contact = ContactId::new(contact).map_err(malformed)?;
        let rules = self.cluster_rules().await?;
        if rules.is_contact_erased(&contact) { Err(part_not_found()) } else { Ok(rules) }
    }

    fn listener_scope(&self, caller: &Caller) -> Result<Scope, Denial> {
        scope_of(self.context.node.state().view().centre(), &caller.principal, &[Listener])
    }

    async fn can_listen(
        &self,
        caller: &Caller,
        rules: &PartRules,
        part: &PartEntry,
    ) -> Result<bool, Status> {
        if !rules.is_kept(part) {
            return Ok(false);
        }
        if self.listener_scope(caller).is_ok_and(|scope| rules.is_in_scope(&scope, part)) {
            return Ok(true);
        }
        let user = caller.principal.as_str();
        let is_own = part.agent.as_ref().is_some_and(|agent| agent.as_str() == user);
        Ok(is_own && quality::is_reviewed(&self.context, &part.key.contact, user).await?)
    }

    /// Authorises and audits a read of a part's content.
    async fn admit_read(
        &self,
        caller: &Caller,
        rules: &PartRules,
        kind: AccessKind,
        part: Option<&RecordingPart>,
    ) -> Result<(), Status> {
        let part = parse_part(part)?;
        match self.can_listen(caller, rules, &part).await? {
            true => audit_recording_read(&self.context.node, caller, kind, &part.key).await,
            false => Err(part_not_found()),
        }
    }

    async fn read_range(
        &self,
        range: &api::ReadRecordingRequest,
    ) -> Result<api::RecordingRange, Status> {
        call_first(self.holders.nearest_first(), |link| link.read_audio(range.clone())).await
    }

    /// Returns a part from the holder that grants its lease.
    async fn claimed_part(&self, contact: &str, started_ms: u64) -> Result<HeldPart, Status> {
        self.rules_for(contact).await?;
        let request = GetPartRequest { contact: contact.to_owned(), started_ms };
        call_first(self.holders.coordinator_first(), |link| link.get_part(request.clone())).await
    }
}

/// Returns the sites of the holders that `failed`, or that called their own response `incomplete`.
fn merge_sites<'a>(
    failed: Vec<String>,
    incomplete: impl Iterator<Item = &'a Vec<String>>,
) -> Vec<String> {
    let sites: BTreeSet<_> = incomplete.flatten().cloned().chain(failed).collect();
    sites.into_iter().collect()
}

/// Merges the holders' lists of one contact's parts.
fn merge_lists(lists: Vec<api::ListRecordingsResponse>) -> Vec<api::ListedRecording> {
    let mut parts = BTreeMap::new();
    for copy in lists.into_iter().flat_map(|list| list.parts) {
        let started_ms = copy.part.as_ref().map(|part| part.started_ms);
        let merged = parts.entry(started_ms).or_insert_with(|| copy.clone());
        merged.transcript = merged.transcript.max(copy.transcript);
        if !copy.sites.is_empty() {
            // A quarantined copy may have only an outline.
            merged.part = copy.part;
        }
        merged.sites.extend(copy.sites);
        merged.sites.sort_unstable();
        merged.sites.dedup();
    }
    parts.into_values().collect()
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Recordings for RecordingService<RT> {
    async fn get_store(
        &self,
        _: Request<api::GetRecordingStoreRequest>,
    ) -> Result<Response<api::GetRecordingStoreResponse>, Status> {
        self.cluster_rules().await?;
        Ok(Response::new(api::GetRecordingStoreResponse { is_enabled: self.holders.is_enabled()? }))
    }

    async fn upload(
        &self,
        message: Request<Streaming<api::RecordingChunk>>,
    ) -> Result<Response<api::UploadRecordingResponse>, Status> {
        self.cluster_rules().await?;
        let part = IncomingPart::start::<RT>(message.into_inner(), self.context.node.now()).await?;
        part.store(&self.holders).await.map(Response::new)
    }

    async fn list(
        &self,
        message: Request<api::ListRecordingsRequest>,
    ) -> Result<Response<api::ListRecordingsResponse>, Status> {
        let (caller, request) = (authenticated_caller(&message)?, message.into_inner());
        ContactId::new(&request.contact).map_err(malformed)?;
        let rules = self.rules.current().await?;
        let (lists, failed) =
            call_all(self.holders.nearest_first(), |link| link.list(request.clone())).await;
        let unreachable_sites = merge_sites(failed, lists.iter().map(|it| &it.unreachable_sites));
        let mut parts = Vec::new();
        for listed in merge_lists(lists) {
            if self.can_listen(&caller, &rules, &parse_part(listed.part.as_ref())?).await? {
                parts.push(listed);
            }
        }
        Ok(Response::new(api::ListRecordingsResponse { parts, unreachable_sites }))
    }

    async fn read_audio(
        &self,
        message: Request<api::ReadRecordingRequest>,
    ) -> Result<Response<api::RecordingRange>, Status> {
        let (caller, request) = (authenticated_caller(&message)?, message.into_inner());
        let rules = self.rules_for(&request.contact).await?;
        let range = self.read_range(&request).await?;
        self.admit_read(&caller, &rules, AccessKind::Recording, range.part.as_ref()).await?;
        Ok(Response::new(range))
    }

    async fn get_transcript(
        &self,
        message: Request<api::GetRecordingTranscriptRequest>,
    ) -> Result<Response<RecordingTranscript>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::GetRecordingTranscriptRequest { contact, started_ms } = message.into_inner();
        let rules = self.rules_for(&contact).await?;
        let request = &GetPartRequest { contact, started_ms };
        let links = self.holders.nearest_first();
        let held = call_first(links, |link| link.get_part(request.clone())).await?;
        let held = match held.transcript {
            Some(_) => held,
            // Another holder may have a transcript that has not been copied yet.
            None => {
                let links = self.holders.nearest_first();
                let (copies, _) = call_all(links, |link| link.get_part(request.clone())).await;
                copies.into_iter().find(|copy| copy.transcript.is_some()).unwrap_or(held)
            }
        };
        let Some(transcript) = held.transcript else {
            return match self.can_listen(&caller, &rules, &parse_part(held.part.as_ref())?).await? {
                true => Err(errors::not_found(error_text!("recording-store-no-transcript"))),
                false => Err(part_not_found()),
            };
        };
        self.admit_read(&caller, &rules, AccessKind::Transcript, held.part.as_ref()).await?;
        Ok(Response::new(transcript))
    }

    async fn search_transcripts(
        &self,
        message: Request<api::SearchTranscriptsRequest>,
    ) -> Result<Response<api::SearchTranscriptsResponse>, Status> {
        let (caller, request) = (authenticated_caller(&message)?, message.into_inner());
        let rules = self.cluster_rules().await?;
        let scope = self.listener_scope(&caller);
        let scope =
            scope.map_err(|why| why.action_status(&error_text!("permission-action-listening")))?;
        let scoped = scoped_search(request.clone(), &scope);
        let search = ParsedSearch::new(&scoped)?;
        let (pages, failed) =
            call_all(self.holders.nearest_first(), |link| link.search(scoped.clone())).await;
        let unreachable_sites = merge_sites(failed, pages.iter().map(|it| &it.unreachable_sites));
        let page = search.merge(&rules, pages, unreachable_sites)?;
        audit_transcript_search(&self.context.node, &caller, request, page.hits.len()).await?;
        Ok(Response::new(page))
    }

    async fn find_by_customer(
        &self,
        message: Request<api::FindRecordingsRequest>,
    ) -> Result<Response<api::FindRecordingsResponse>, Status> {
        let (caller, request) = (authenticated_caller(&message)?, message.into_inner());
        self.find_parts(&caller, request.customer).await.map(Response::new)
    }

    async fn list_problems(
        &self,
        message: Request<api::ListRecordingProblemsRequest>,
    ) -> Result<Response<api::ListRecordingProblemsResponse>, Status> {
        self.cluster_rules().await?;
        problems::list_all(&self.holders, message.into_inner()).await.map(Response::new)
    }

    async fn erase(
        &self,
        message: Request<api::EraseRecordingsRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let (caller, request) = (authenticated_caller(&message)?, message.into_inner());
        self.erase_parts(caller, request).await
    }

    async fn submit(
        &self,
        message: Request<api::SubmitHolderRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SubmitHolderRequest { request, reason, command } = message.into_inner();
        let command = command.map(Group::Holder);
        self.context.administration.administer_checked(caller, request, reason, command, None).await
    }

    async fn claim_transcription(
        &self,
        message: Request<api::ClaimTranscriptionRequest>,
    ) -> Result<Response<api::ClaimTranscriptionResponse>, Status> {
        let request = message.into_inner();
        self.cluster_rules().await?;
        match call_first(self.holders.coordinator_first(), |link| link.claim(request)).await {
            // There are no holders.
            Err(status) if status.code() == Code::NotFound => Ok(Response::new(Default::default())),
            claimed => claimed.map(Response::new),
        }
    }

    async fn read_claimed_audio(
        &self,
        message: Request<api::ReadRecordingRequest>,
    ) -> Result<Response<api::RecordingRange>, Status> {
        let request = message.into_inner();
        if !self.claimed_part(&request.contact, request.started_ms).await?.is_pending {
            return Err(part_not_found());
        }
        self.read_range(&request).await.map(Response::new)
    }

    async fn put_transcript(
        &self,
        message: Request<api::PutTranscriptRequest>,
    ) -> Result<Response<api::PutTranscriptResponse>, Status> {
        let (request, done) = (message.into_inner(), api::PutTranscriptResponse {});
        let Some(transcript) = &request.transcript else {
            return Err(errors::invalid_argument(error_text!("transcript-missing-in-request")));
        };
        check_transcript(transcript)?;
        let held = match self.claimed_part(&request.contact, request.started_ms).await {
            Err(status) if status.code() == Code::NotFound => return Ok(Response::new(done)),
            held => held?,
        };
        let (Some(part), None) = (held.part, held.transcript) else {
            return Ok(Response::new(done));
        };
        // Phrases come first: once the transcript is stored, nothing would retry them.
        quality::on_transcript(&self.context, &part, transcript).await?;
        let links = self.holders.nearest_first();
        let (stored, failed) = call_all(links, |link| link.put_transcript(request.clone())).await;
        match stored.is_empty() && !failed.is_empty() {
            true => Err(errors::unavailable(error_text!("transcript-not-stored"))),
            false => Ok(Response::new(done)),
        }
    }
}
