//! The `ContactUpdates` service: changes that integrations make to contacts.

use std::sync::Arc;

use acd::codec::submission_from_stored;
use acd::command::{Command, ContactCommand};
use acd::ids::ContactId;
use acd::record::ContactRecord;
use acd::rejection::Rejection;
use acd::text::{Label, Notes};
use openraft_rt::AsyncRuntime;
use proto::api::v1::Answer;
use proto::api::v1::contact_updates_server::{ContactUpdates, ContactUpdatesServer};
use proto::stored::v1 as stored;
use proto::stored::v1::amendment::What;
use proto::stored::v1::contact_command as wire;
use storage::records::ErasedCustomers;
use tonic::{Request, Response, Status};

use super::StateGauge;
use crate::api::auth::permissions::ScopePolicy::Commands;
use crate::api::auth::permissions::{ApiKeyUse, INGRESSES, Method};
use crate::api::commands::administration::AdministrationService;
use crate::api::common::intake::{
    MESSAGE_BYTES_MAX, authenticated_caller, caller, rejection_response,
};
use crate::api::common::missing_records::{
    peer_may_have_more, retry_later_response, still_replicating, unreadable_response,
};
use crate::api::context::ServiceContext;
use crate::api::reads::live::contacts::{RECORDS_MAX, latest_records};
use crate::errors;
use crate::rpc::Routes;
use crate::streams::SessionSection;
use crate::submit::answer_to_wire;

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.ContactUpdates/Update", INGRESSES, Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.ContactUpdates/Annotate", INGRESSES, Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.ContactUpdates/Discard", INGRESSES, Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.ContactUpdates/RecordSurvey", INGRESSES, Commands)
        .api_keys(ApiKeyUse::WithQuorum),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let service = ContactUpdatesService { administration: context.administration.clone() };
    let server = ContactUpdatesServer::new(service);
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

struct ContactUpdatesService<RT: AsyncRuntime> {
    administration: Arc<AdministrationService<RT>>,
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> ContactUpdates for ContactUpdatesService<RT> {
    async fn update(&self, request: Request<wire::Update>) -> Result<Response<Answer>, Status> {
        Ok(self.administration.intake.submit(submission(request, wire::Command::Update)?).await)
    }

    async fn discard(&self, request: Request<wire::Discard>) -> Result<Response<Answer>, Status> {
        Ok(self.administration.intake.submit(submission(request, wire::Command::Discard)?).await)
    }

    async fn annotate(&self, request: Request<wire::Annotate>) -> Result<Response<Answer>, Status> {
        self.amend(request, wire::Command::Annotate).await
    }

    async fn record_survey(
        &self,
        request: Request<wire::RecordSurvey>,
    ) -> Result<Response<Answer>, Status> {
        self.amend(request, wire::Command::RecordSurvey).await
    }
}

impl<RT: AsyncRuntime> ContactUpdatesService<RT> {
    /// Submits an annotation or a survey. The state forgets a contact soon after it closes and holds
    /// no survey answers, so this node checks the contact's existence, owner and earlier amendments
    /// in the records.
    async fn amend<M>(
        &self,
        request: Request<M>,
        wrap: fn(M) -> wire::Command,
    ) -> Result<Response<Answer>, Status> {
        let AdministrationService { intake, node, state, records, .. } = &*self.administration;
        let caller = authenticated_caller(&request)?;
        let mut submission = match submission_from_stored(submission(request, wrap)?) {
            Ok(submission) => submission,
            Err(why) => return Ok(rejection_response(&why)),
        };
        // Catch up first, because the contact may have just arrived, closed or been erased.
        if let Some(answer) = self.administration.check_still_admitted(&caller).await? {
            return Ok(Response::new(answer_to_wire(answer)));
        }
        let live_since = |id: &ContactId| state.view().centre().contact(id).map(|it| it.arrived);
        let (contact, live_since) = match &submission.command {
            Command::Contact(ContactCommand::RecordSurvey { contact, .. }) => {
                (contact.clone(), live_since(contact))
            }
            Command::Contact(ContactCommand::Annotate { contact, .. })
                if live_since(contact).is_none() =>
            {
                (contact.clone(), None)
            }
            _ => return Ok(intake.submit_decoded(&submission).await),
        };
        let erased = ErasedCustomers::by(state.view().centre());
        let is_gateway = intake.is_gateway(&caller.principal);
        let (records, state, id) = (records.clone(), state.clone(), contact.clone());
        let find = move || {
            let is_own = |record: &ContactRecord| is_gateway || record.ingress == caller.principal;
            latest_records(&records, &state.recent_of_contact(&id), &id, &erased, is_own)
        };
        let found = RT::spawn_blocking(find).await;
        let found = match found.map_err(errors::internal)? {
            Ok(found) => found,
            Err(error) => return Ok(unreadable_response("", &error)),
        };
        let latest = found.latest();
        let Some(arrived) = live_since.or(latest.as_ref().map(|(record, _)| record.arrived)) else {
            let why = Rejection::Unknown { kind: "contact", id: contact.as_str().to_owned() };
            let may_be_on_peer = found.is_incomplete(None) && peer_may_have_more(node);
            return Ok(match may_be_on_peer {
                true => retry_later_response(&still_replicating().message),
                false => rejection_response(&why),
            });
        };
        match (&mut submission.command, latest) {
            (Command::Contact(ContactCommand::RecordSurvey { csat, nps, .. }), _) => {
                let earlier = found.amendments_since(arrived);
                csat.take_if(|_| earlier.iter().any(|it| matches!(it, What::Csat(_))));
                nps.take_if(|_| earlier.iter().any(|it| matches!(it, What::Nps(_))));
            }
            (
                Command::Contact(ContactCommand::Annotate { notes, disposition, resolved, .. }),
                Some((record, earlier)),
            ) => {
                if let Err(why) = remove_recorded(record, &earlier, notes, disposition, resolved) {
                    return Ok(rejection_response(&why));
                }
            }
            _ => {}
        }
        Ok(intake.submit_decoded(&submission).await)
    }
}

/// Wraps a request's message in a contact command from its caller.
fn submission<M>(
    request: Request<M>,
    wrap: fn(M) -> wire::Command,
) -> Result<stored::Submission, Status> {
    let principal = caller(&request)?.as_str().to_owned();
    let command = stored::ContactCommand { command: Some(wrap(request.into_inner())) };
    let command = Some(stored::submission::Command::Contact(command));
    Ok(stored::Submission { principal, command, ..Default::default() })
}

/// Removes from an annotation what a closed contact's `record` and `amendments` (oldest first)
/// already contain, so that a retry adds nothing. Fails if the rest would exceed the length of
/// notes, or the number of amendments that reads return.
fn remove_recorded(
    record: &ContactRecord,
    amendments: &[&What],
    notes: &mut Notes,
    disposition: &mut Option<Label>,
    resolved: &mut Option<bool>,
) -> Result<(), Rejection> {
    let mut old_notes = record.notes.clone().unwrap_or_default();
    let mut old_disposition = record.disposition.as_ref().map(Label::as_str);
    let mut old_resolved = record.resolved;
    for amendment in amendments {
        match amendment {
            What::Notes(text) => old_notes = old_notes.with_lines_of(&Notes::new(text)?),
            What::Disposition(set) => {
                old_disposition = Some(set.disposition.as_str());
                old_resolved = set.resolved.or(old_resolved);
            }
            What::Resolved(set) => old_resolved = Some(*set),
            _ => {}
        }
    }
    *notes = notes.without_lines_of(&old_notes);
    disposition.take_if(|new| Some(new.as_str()) == old_disposition);
    resolved.take_if(|new| disposition.is_none() && Some(*new) == old_resolved);
    let has_notes = !notes.as_str().is_empty();
    if has_notes {
        Notes::new(old_notes.with_lines_of(notes).as_str())?;
    }
    let added = usize::from(has_notes) + usize::from(disposition.is_some() || resolved.is_some());
    if amendments.len() + added > RECORDS_MAX {
        let max = RECORDS_MAX as u64;
        return Err(Rejection::LimitReached { what: "amendments of a closed contact", max });
    }
    Ok(())
}
