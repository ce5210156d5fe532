//! Finds a voicemail's audio for a listener, its assigned agent, or an agent who serves its customer.

use acd::asset::Asset;
use acd::ids::{ContactId, PrincipalId};
use acd::record::{ContactFile, Record};
use acd::roles::Role::Listener;
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use storage::StorageError;
use storage::records::{ErasedCustomers, LoggedRecord, SearchKey};
use tokio::sync::OwnedSemaphorePermit;
use tonic::Status;

use super::access::{is_assigned, is_in_current_history};
use super::records::MessageReader;
use crate::api::auth::permissions::{READER_ROLES, scope_of};
use crate::api::auth::visibility::{VisibleScope, is_live_contact_in_scope};
use crate::api::common::missing_records::not_found;
use crate::api::reads::service::{not_found_status, pagination};
use crate::errors;
use crate::node::Node;

/// Returns the audio of the live or closed contact `id`.
///
/// # Errors
///
/// Fails with `NotFound` if there is no such voicemail, or if it is hidden from `principal`. A
/// reader who is no listener gets `PermissionDenied` instead, so that an export reports the gap.
pub(in crate::api::features) async fn find_voicemail<RT: AsyncRuntime>(
    node: &Node<RT>,
    permit: OwnedSemaphorePermit,
    principal: &PrincipalId,
    id: &ContactId,
) -> Result<Asset, Status> {
    let reader = MessageReader::new(node.records(), node.state());
    let denial = {
        let view = node.state().view();
        let is_reader = scope_of(view.centre(), principal, READER_ROLES).is_ok();
        let denial = scope_of(view.centre(), principal, &[Listener]).err().filter(|_| is_reader);
        denial.map(|denial| denial.status("/quorumcall.api.v1.Voicemails/GetAudio"))
    };
    let (principal, contact) = (principal.clone(), id.clone());
    let result = RT::spawn_blocking(move || {
        let _permit = permit;
        let audio = readable_audio(&reader, &principal, &contact);
        audio.map(|audio| (audio, reader.is_incomplete_since(LogTime(0))))
    });
    let result = result.await.map_err(|error| errors::unavailable(errors::relayed(error)))?;
    let (audio, incomplete) = result.map_err(pagination::refused)?;
    let unknown = || errors::text_of(&not_found_status("voicemail", id.as_str()));
    audio.ok_or_else(|| denial.unwrap_or_else(|| not_found(node, unknown(), incomplete)))
}

fn readable_audio(
    reader: &MessageReader,
    principal: &PrincipalId,
    id: &ContactId,
) -> Result<Option<Asset>, StorageError> {
    let live = {
        let view = reader.state.view();
        let centre = view.centre();
        centre.contact(id).map(|contact| {
            let scope = scope_of(centre, principal, &[Listener]);
            let may_listen = scope.is_ok_and(|it| is_live_contact_in_scope(&it, centre, contact));
            centre.voicemail(id).filter(|_| may_listen || is_assigned(centre, principal, id))
        })
    };
    if let Some(audio) = live {
        return Ok(audio);
    }
    let Some(record) = reader.closed_contact(id)? else { return Ok(None) };
    let scope = VisibleScope::for_principal(principal, &[Listener], &reader.state);
    let is_allowed = scope.is_ok_and(|it| it.is_record_visible(&record))
        || is_in_current_history(&reader.state, principal, &record);
    if is_allowed { recorded_audio(reader, id, record.arrived) } else { Ok(None) }
}

/// Ignores the records before `arrived`, which belong to another contact with the same id.
fn recorded_audio(
    reader: &MessageReader,
    id: &ContactId,
    arrived: LogTime,
) -> Result<Option<Asset>, StorageError> {
    let erased = ErasedCustomers::by(reader.state.view().centre());
    // Fetch these before reading the disk, so that no record is missed in between.
    let recent = reader.state.recent_of_contact(id);
    let mut audio = None;
    let mut visit = |logged: LoggedRecord| {
        if let Record::File(file) = &logged.record
            && file.is_voicemail
            && logged.timestamp >= arrived
            && !erased.must_erase_live(&logged)
        {
            audio = Some(file.asset);
        }
    };
    reader.store.find_each(SearchKey::Feature(ContactFile::voicemail_key(id)), &mut visit)?;
    recent.into_iter().for_each(visit);
    Ok(audio)
}
