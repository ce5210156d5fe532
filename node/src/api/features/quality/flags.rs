//! Opens reviews for phrases in transcripts and for low CSAT scores.

use std::collections::BTreeMap;

use acd::command::Submission;
use acd::features::quality::{
    PhraseList, PhraseListId, PhraseSpeaker, QualityCommand, Review, ReviewKind, ReviewTarget,
};
use acd::ids::ContactId;
use acd::record::{Amended, Record};
use acd::time::{LogTime, Millis};
use openraft_rt::AsyncRuntime;
use proto::stored::v1::{Channel, RecordingPart, RecordingTranscript, Speaker};
use storage::StorageError;
use storage::recordings::Phrase;
use tonic::Status;

use super::reader::{ReviewReader, read_reviews};
use super::sampler::commit;
use super::targets::targets_of;
use crate::api::context::ServiceContext;
use crate::errors;
use crate::node::Node;
use crate::submit::Answer;

/// How far back a new leader looks for CSAT scores that its predecessor may have missed.
const CSAT_LOOKBACK: Millis = Millis::minutes(15);

/// Opens a review if a part's transcript matches one of its queue's phrase lists. Idempotent.
///
/// # Errors
///
/// Fails if the caller should retry later.
pub(in crate::api::features) async fn on_transcript<RT: AsyncRuntime>(
    context: &ServiceContext<RT>,
    part: &RecordingPart,
    transcript: &RecordingTranscript,
) -> Result<(), Status> {
    let node = &context.node;
    let policy = node.state().view().centre().quality_policy(&part.queue).cloned();
    let lists = policy.unwrap_or_default().phrase_lists;
    if lists.is_empty() || transcript.failed || part.agent.is_empty() {
        return Ok(());
    }
    let target = Box::new(ReviewTarget {
        contact: part.contact.clone(),
        agent: part.agent.clone(),
        queue: part.queue.clone(),
        channel: Channel::Voice.into(),
        at_ms: part.started_ms,
    });
    let transcript = transcript.clone();
    let flag = read_reviews(node, move |reader| {
        let list = lists.iter().find(|list| is_match(list, &transcript));
        let phrase_list = list.and_then(|list| PhraseListId::new(&list.id).ok());
        let is_needed = phrase_list.is_some() && !was_selected(reader, &target)?;
        Ok(is_needed.then_some(QualityCommand::Flag { target, phrase_list }))
    });
    let Some(flag) = flag.await? else { return Ok(()) };
    match node.router().call(&Submission::new(node.principal().clone(), flag.into())).await {
        Answer::Committed { .. } => Ok(()),
        // A retry would be rejected too, for example because the policy was deleted.
        Answer::Rejected { code, .. } => {
            tracing::warn!(code, queue = part.queue, "opening a review for a phrase was rejected");
            Ok(())
        }
        Answer::Unavailable { message, .. } | Answer::Unknown { message } => {
            Err(errors::unavailable(errors::relayed(message)))
        }
    }
}

fn is_match(list: &PhraseList, transcript: &RecordingTranscript) -> bool {
    let speaker = match list.speaker() {
        PhraseSpeaker::Unspecified => Speaker::Unspecified,
        PhraseSpeaker::Customer => Speaker::Customer,
        PhraseSpeaker::Agent => Speaker::Agent,
    };
    let mut phrases = list.phrases.iter().filter_map(|text| Phrase::new(text));
    phrases.any(|phrase| !phrase.find(transcript, speaker).is_empty()) != list.missing
}

/// Returns whether `target` has a review already. The state machine knows only the open ones.
fn was_selected(reader: &ReviewReader, target: &ReviewTarget) -> Result<bool, StorageError> {
    let is_same =
        |it: &Review| it.target().agent == target.agent && it.kind() != ReviewKind::Calibration;
    reader.has_review(&target.contact, is_same)
}

/// The leader's progress through the CSAT scores in the recent records.
#[derive(Default)]
pub(super) struct CsatScan {
    /// The log index of the last record scanned.
    index: u64,
    /// Scores that may be low, kept until their contacts have closed.
    waiting: BTreeMap<ContactId, u32>,
}

impl CsatScan {
    /// Opens a review of the last agent of each closed contact whose new score is low for its queue.
    pub async fn flag_low_scores<RT: AsyncRuntime>(
        &mut self,
        node: &Node<RT>,
        now: LogTime,
    ) -> Result<(), Status> {
        for (contact, score) in self.scan(node, now) {
            let id = contact.clone();
            let read = read_reviews(node, move |reader| {
                let last = reader.closed_contact(&id)?.and_then(|it| targets_of(&it).pop());
                let Some(target) = last else { return Ok(None) };
                let mut policies = reader.open.policies();
                let is_low = policies.any(|it| it.queue == target.queue && score < it.csat_below());
                Ok((is_low && !was_selected(reader, &target)?).then(|| Box::new(target)))
            });
            // An unreadable record must not block the other scores.
            let target = read.await.inspect_err(|_| self.waiting.retain(|id, _| *id != contact))?;
            if let Some(target) = target {
                commit(node, QualityCommand::Flag { target, phrase_list: None }.into()).await?;
            }
            self.waiting.remove(&contact);
        }
        Ok(())
    }

    /// Collects new scores, and returns the waiting ones whose contacts have closed.
    fn scan<RT: AsyncRuntime>(&mut self, node: &Node<RT>, now: LogTime) -> Vec<(ContactId, u32)> {
        let state = node.state();
        let highest = state.view().centre().quality_policies().filter_map(|it| it.csat_below).max();
        let Some(threshold) = highest else { return Vec::new() };
        let recent = state.recent_records();
        for logged in &recent[recent.partition_point(|logged| logged.index <= self.index)..] {
            self.index = logged.index;
            if let Record::Amendment(amendment) = &logged.record
                && let Amended::Csat(score) = amendment.what
                && u32::from(score) < threshold
                && now.since(logged.timestamp) <= CSAT_LOOKBACK
            {
                self.waiting.insert(amendment.contact.clone(), score.into());
            }
        }
        let view = state.view();
        let closed = self.waiting.iter().filter(|(id, _)| view.centre().contact(id).is_none());
        closed.map(|(id, score)| (id.clone(), *score)).collect()
    }
}
