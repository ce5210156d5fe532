//! The `Erase` commands that the recording store submits.

use std::collections::BTreeSet;

use acd::command::{ClusterCommand, Submission};
use acd::ids::{ContactId, RequestId};
use acd::level;
use acd::rejection::Rejection;
use acd::text::Label;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::erased::hashed;
use rand::RngExt;
use tonic::{Response, Status};

use super::problems;
use super::service::RecordingService;
use super::validation::require;
use crate::api::commands::erasure::erase;
use crate::api::common::intake::{refused, rejection_response};
use crate::api::common::missing_records::retry_later_response;
use crate::api::reads::original_response;
use crate::node::Node;
use crate::rpc::Caller;
use crate::submit::{Answer, answer_to_wire};

/// Returns the hash under which `recordings` are listed. It matches no customer.
fn placeholder_hash(key: u128, recordings: &[Label]) -> u128 {
    hashed(key, &recordings.iter().flat_map(|it| ["\0", it.as_str()]).collect::<String>())
}

async fn submit<RT: AsyncRuntime>(node: &Node<RT>, recordings: Vec<Label>, reason: &str) -> Answer {
    let key = node.state().view().centre().erasures().key();
    let key = key.unwrap_or_else(|| RT::thread_rng().random());
    let placeholder = (!recordings.is_empty()).then(|| placeholder_hash(key, &recordings));
    let customers = placeholder.into_iter().collect();
    let command = ClusterCommand::Erase { key, customers, recordings, contacts: Vec::new() };
    let submission = Submission::new(node.principal().clone(), command.into());
    node.router().call(&Submission { reason: Label::new(reason).ok(), ..submission }).await
}

/// Proposes the cluster's erasure key, in an erasure of nobody. If nodes race, the first key wins.
pub(super) async fn create_key<RT: AsyncRuntime>(node: &Node<RT>) {
    let answer = submit(node, Vec::new(), "create the erasure key; nothing is erased").await;
    tracing::debug!(?answer, "proposed an erasure key");
}

/// Adds erased customers' `recordings` to the erasures, so that connectors delete the originals.
/// Returns `false` if the caller should retry.
pub(super) async fn report<RT: AsyncRuntime>(node: &Node<RT>, recordings: BTreeSet<Label>) -> bool {
    let reason = "further recordings of erased customers";
    match submit(node, recordings.iter().cloned().collect(), reason).await {
        Answer::Committed { .. } => true,
        Answer::Rejected { message, .. } => {
            tracing::error!(
                why = message,
                ?recordings,
                "erasure rejected; delete these on the PBX"
            );
            true
        }
        _ => false,
    }
}

impl<RT: AsyncRuntime> RecordingService<RT> {
    /// Erases parts for an admin. Only parts with a problem can be erased, so a mistaken id cannot
    /// destroy an ordinary recording.
    pub(super) async fn erase_parts(
        &self,
        caller: Caller,
        api::EraseRecordingsRequest { request, reason, ids }: api::EraseRecordingsRequest,
    ) -> Result<Response<api::Answer>, Status> {
        require(!ids.is_empty(), error_text!("recording-store-invalid-ids"))?;
        let administration = &self.context.administration;
        if let Some(answer) = administration.check_still_admitted(&caller).await? {
            return Ok(Response::new(answer_to_wire(answer)));
        }
        let key = {
            let view = self.context.node.state().view();
            let (now, needs) = (view.centre().version(), level::RECORDING_ATTRIBUTION);
            if now < needs {
                return Ok(rejection_response(&Rejection::NeedsUpgrade { now, needs }));
            }
            // A retry would no longer find the parts.
            let id = request.as_ref().and_then(|request| <[u8; 16]>::try_from(&*request.id).ok());
            let id = id.map(|id| RequestId(u128::from_be_bytes(id)));
            if let Some(answer) = id.and_then(|id| original_response(view.centre(), id)) {
                return Ok(Response::new(answer));
            }
            view.centre().erasures().key().unwrap_or_else(|| RT::thread_rng().random())
        };
        let query = api::ListRecordingProblemsRequest { ids: ids.clone(), before: String::new() };
        let found = problems::list_all(&self.holders, query).await?;
        if !ids.iter().all(|id| found.problems.iter().any(|problem| problem.id == *id)) {
            return Ok(match found.unreachable_sites.is_empty() {
                true => {
                    refused("malformed", "only parts that `recording check` lists can be erased")
                }
                false => retry_later_response("an unreachable node may hold recordings"),
            });
        }
        let contacts = found.problems.iter().filter_map(|it| it.contact.as_deref());
        let contacts: Vec<_> = contacts.filter_map(|id| ContactId::new(id).ok()).collect();
        let checked = administration.check_contacts_reason(reason.as_deref(), contacts);
        if let Some(retry) = checked.await? {
            return Ok(retry);
        }
        let references = found.problems.iter().filter_map(|problem| problem.reference.as_ref());
        let listed: BTreeSet<_> = ids.iter().chain(references).collect();
        let listed: Vec<_> = listed.into_iter().filter_map(|it| Label::new(it).ok()).collect();
        let command = erase(key, &[placeholder_hash(key, &listed)], &listed, &[]);
        administration.administer(caller, request, reason, command).await
    }
}
