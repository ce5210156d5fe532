//! The `Administration` service: commands from supervisors, operators and admins.

use std::sync::Arc;

use acd::codec::submission_from_stored;
use acd::command::{Command, OperationsCommand, SentBy, Submission};
use acd::contact::Contact;
use acd::ids::{ContactId, PrincipalId};
use acd::rejection::Rejection;
use acd::roles::Role;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::Answer;
use proto::api::v1::administration_server::Administration;
use proto::stored::v1 as stored;
use proto::stored::v1::submission::Command as Group;
use proto::stored::v1::{cluster_command, contact_command};
use storage::StorageError;
use storage::records::{ErasedCustomers, RecordStore};
use tonic::{Request, Response, Status};

use super::monitoring::PendingMonitorRequest;
use crate::api::auth::admission::check_admission;
use crate::api::auth::api_keys::is_allowed_for_api_key;
use crate::api::auth::visibility::VisibleScope;
use crate::api::common::audit_reason::{affected_contacts, check_reason, customer_identifiers};
use crate::api::common::intake::{
    Intake, admin_submission, authenticated_caller, caller, refused, rejection_response,
};
use crate::api::common::missing_records::{
    not_found_message, retry_later_response, still_replicating, unreadable_response,
};
use crate::api::reads::live::contacts::latest_records;
use crate::backup::{LAST_BACKUP, LAST_RESTORE_CHECK};
use crate::environment::Disk;
use crate::errors;
use crate::leader::Leadership;
use crate::node::Node;
use crate::replica::ReplicaState;
use crate::rpc::Caller;
use crate::submit::{Answer as SubmitAnswer, answer_to_wire};

/// Prefix of error messages which tell the client that this node did not start to execute its
/// request.
pub(crate) const NOT_EXECUTED_PREFIX: &str = "nothing was done: ";

/// Applies administrative changes to the contact centre and the cluster.
pub(crate) struct AdministrationService<RT: AsyncRuntime> {
    pub intake: Intake<RT>,
    pub node: Node<RT>,
    pub leadership: Leadership<RT>,
    pub state: ReplicaState,
    pub records: Arc<RecordStore>,
    pub disk: Arc<dyn Disk>,
}

impl<RT: AsyncRuntime> AdministrationService<RT> {
    fn build_submission(
        &self,
        caller: &Caller,
        request: Option<stored::Request>,
        reason: Option<String>,
        command: Option<Group>,
    ) -> Result<Submission, Rejection> {
        admin_submission(self.state.view().centre(), caller, request, reason, command)
    }

    /// Submits an administrative command. A request id is required to make retries idempotent.
    pub(crate) async fn administer(
        &self,
        caller: Caller,
        request: Option<stored::Request>,
        reason: Option<String>,
        command: Option<Group>,
    ) -> Result<Response<Answer>, Status> {
        if request.is_none() {
            return Ok(rejection_response(&NO_REQUEST));
        }
        if let Some(answer) = self.check_still_admitted(&caller).await? {
            return Ok(Response::new(answer_to_wire(answer)));
        }
        match self.build_submission(&caller, request, reason, command) {
            Ok(submission) => {
                let contacts = affected_contacts(self.state.view().centre(), &submission.command);
                let reason = submission.reason.as_ref().map(|reason| reason.as_str());
                if let Some(retry) = self.check_contacts_reason(reason, contacts).await? {
                    return Ok(retry);
                }
                if let Err(why) = self.prepare(&submission).await {
                    tracing::warn!(caller = %caller.principal, %why, "administrative request rejected");
                    return Ok(rejection_response(&why));
                }
                if let Command::Duty(OperationsCommand::BackupVerified {
                    taken, restored, ..
                }) = submission.command
                {
                    return Ok(self.submit_verification(&submission, taken.0, restored).await);
                }
                Ok(self.intake.submit_decoded(&submission).await)
            }
            Err(rejection) => Ok(rejection_response(&rejection)),
        }
    }

    /// Rejects a `reason` that identifies the customer of one of `contacts`.
    ///
    /// Returns `None` if the action may proceed, or an "unavailable" response if the node cannot
    /// read its records.
    pub(crate) async fn check_contacts_reason(
        &self,
        reason: Option<&str>,
        contacts: Vec<ContactId>,
    ) -> Result<Option<Response<Answer>>, Status> {
        if reason.is_none() || contacts.is_empty() {
            return Ok(None);
        }
        let (state, records) = (self.state.clone(), self.records.clone());
        let found = RT::spawn_blocking(move || customer_identifiers(&state, &records, &contacts));
        match found.await.map_err(errors::internal)? {
            Ok(identifiers) => check_reason(reason, &identifiers).map(|()| None),
            Err(error) => Ok(Some(unreadable_response(NOT_EXECUTED_PREFIX, &error))),
        }
    }

    /// Submits the verification of a backup, and stores its time for the metrics.
    async fn submit_verification(
        &self,
        submission: &Submission,
        taken_ms: u64,
        is_restore_check: bool,
    ) -> Response<Answer> {
        let answer = self.node.router().call(submission).await;
        if matches!(answer, SubmitAnswer::Committed { .. }) {
            let (disk, now_ms) = (self.disk.clone(), self.node.wall_ms());
            match is_restore_check {
                true => LAST_RESTORE_CHECK.store::<RT>(disk, now_ms).await,
                false => LAST_BACKUP.store::<RT>(disk, taken_ms.min(now_ms)).await,
            }
        }
        Response::new(answer_to_wire(answer))
    }

    /// Checks that a client-built administrative command belongs to the calling gRPC method, then
    /// submits it.
    ///
    /// `usage`, if set, replaces the rejection message and lists the commands that the method
    /// accepts. It is for command groups that clients also send through other methods.
    pub(crate) async fn administer_checked(
        &self,
        caller: Caller,
        request: Option<stored::Request>,
        reason: Option<String>,
        command: Option<Group>,
        usage: Option<&'static str>,
    ) -> Result<Response<Answer>, Status> {
        match wrong_method_reason(&caller.principal, &command) {
            Some(why) => {
                let why = usage.unwrap_or(why);
                Ok(rejection_response(&Rejection::WrongMethod { why }))
            }
            None => self.administer(caller, request, reason, command).await,
        }
    }

    /// Submits an administrative command and, if it is a supervisor's request to monitor a call by
    /// phone, waits for the outcome of that request.
    async fn administer_monitoring(
        &self,
        monitor_request: Option<PendingMonitorRequest>,
        caller: Caller,
        request: Option<stored::Request>,
        reason: Option<String>,
        command: Option<Group>,
    ) -> Result<Response<Answer>, Status> {
        let answer = self.administer(caller, request, reason, command).await?;
        Ok(match monitor_request {
            Some(monitor_request) => monitor_request.await_outcome::<RT>(answer).await,
            None => answer,
        })
    }

    /// Checks that the caller is still admitted, after catching up so that recent revocations are
    /// visible.
    ///
    /// Returns `None` if the caller may proceed, or an "unavailable" response if the node cannot
    /// catch up.
    pub(crate) async fn check_still_admitted(
        &self,
        caller: &Caller,
    ) -> Result<Option<SubmitAnswer>, Status> {
        match self.node.catch_up().await {
            Ok(view) => match check_admission(view.centre(), caller, view.centre().now()) {
                Ok(_) => Ok(None),
                Err(message) => {
                    tracing::warn!(caller = %caller.principal, why = %message, "administrative request rejected");
                    Err(errors::permission_denied(message))
                }
            },
            Err(why) => {
                let message = format!("{NOT_EXECUTED_PREFIX}{why}");
                Ok(Some(SubmitAnswer::unavailable(&message, self.leadership.leader())))
            }
        }
    }

    /// Looks up the recording reference of a live or closed contact, and whether this node's
    /// records may be incomplete.
    ///
    /// The reference is `None` if there is no recording or the caller may not see the contact. The
    /// inner error means that this node cannot read its records.
    async fn find_recording(
        &self,
        caller: &PrincipalId,
        id: ContactId,
    ) -> Result<Result<(Option<String>, bool), StorageError>, Status> {
        let of_live = |contact: &Contact| {
            let reference = contact.details.as_ref()?.recording.as_ref()?;
            Some(reference.as_str().to_owned())
        };
        let (records, state) = (self.records.clone(), self.state.clone());
        let live = state.view().centre().contact(&id).and_then(of_live);
        let visible_scope = VisibleScope::for_principal(caller, &[Role::Listener], &state);
        let visible_scope = visible_scope
            .map_err(|why| why.action_status(&error_text!("permission-action-listening")))?;
        let is_live = match (live, visible_scope.is_live_contact_visible(&id)) {
            // Respond exactly as for an unknown contact.
            (_, Some(false)) => return Ok(Ok((None, self.records.is_index_incomplete()))),
            (Some(found), Some(true)) => return Ok(Ok((Some(found), false))),
            (None, Some(true)) => true,
            // The contact is closed, possibly only just.
            (_, None) => false,
        };
        let forgotten = ErasedCustomers::by(state.view().centre());
        let find = move || {
            let recent = state.recent_of_contact(&id);
            latest_records(&records, &recent, &id, &forgotten, |record| {
                visible_scope.is_record_visible(record)
            })
            .map(|found| found.restrict_to(visible_scope.scope()).recording())
        };
        let found = RT::spawn_blocking(find).await;
        let found = found.map_err(errors::internal)?;
        // Every node knows the recording of a live contact.
        Ok(found.map(|(recording, incomplete)| (recording, incomplete && !is_live)))
    }

    /// Builds the response for a recording that was not found. `incomplete` means that this node
    /// may lack records.
    fn recording_not_found(&self, contact: String, incomplete: bool) -> Response<Answer> {
        let why = Rejection::Unknown { kind: "recording of", id: contact };
        let nothing = errors::rejection(&why);
        if !incomplete {
            return refused(why.code(), nothing.message);
        }
        match not_found_message(&self.node, &nothing) {
            Some(error) => refused(why.code(), error.message),
            None => retry_later_response(&still_replicating().message),
        }
    }
}

/// Rejection for an administrative command without a request id, whose retries could not be
/// deduplicated.
pub(crate) const NO_REQUEST: Rejection = Rejection::RequestMissing {
    why: "an administrative command must include a request id (random) and the time it was first \
          issued",
};

/// Returns why a management method must not accept `command`: it is reserved for nodes or is not
/// administrative.
///
/// Returns `None` if the command is acceptable or cannot be decoded; decoding errors are reported
/// later.
fn wrong_method_reason(principal: &PrincipalId, command: &Option<Group>) -> Option<&'static str> {
    let (principal, command) = (principal.as_str().to_owned(), command.clone());
    let submission = stored::Submission { principal, command, ..Default::default() };
    let command = submission_from_stored(submission).ok()?.command;
    let terms = command.metadata();
    match terms.sent_by {
        SentBy::Nodes(why) => Some(why),
        _ if terms.is_administration() => None,
        _ => Some("not an administrative command"),
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Administration for AdministrationService<RT> {
    async fn configure(
        &self,
        message: Request<api::ConfigureRequest>,
    ) -> Result<Response<Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::ConfigureRequest { request, reason, command } = message.into_inner();
        if caller.credential.is_api_key() && !command.as_ref().is_some_and(is_allowed_for_api_key) {
            return Err(errors::permission_denied(error_text!("api-key-webhooks-only")));
        }
        self.administer(caller, request, reason, command.map(Group::Config)).await
    }

    async fn steer_site(
        &self,
        message: Request<api::SteerSiteRequest>,
    ) -> Result<Response<Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SteerSiteRequest { request, reason, command } = message.into_inner();
        self.administer_checked(caller, request, reason, command.map(Group::Site), None).await
    }

    async fn steer_drill(
        &self,
        message: Request<api::SteerDrillRequest>,
    ) -> Result<Response<Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SteerDrillRequest { request, reason, command } = message.into_inner();
        self.administer_checked(caller, request, reason, command.map(Group::Drill), None).await
    }

    async fn steer_duty(
        &self,
        message: Request<api::SteerDutyRequest>,
    ) -> Result<Response<Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SteerDutyRequest { request, reason, command } = message.into_inner();
        self.administer_checked(caller, request, reason, command.map(Group::Duty), None).await
    }

    async fn steer_agent(
        &self,
        message: Request<api::SteerAgentRequest>,
    ) -> Result<Response<Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SteerAgentRequest { request, reason, command } = message.into_inner();
        let usage = Some("SteerAgent accepts only set_ready, set_not_ready and force_log_out");
        self.administer_checked(caller, request, reason, command.map(Group::Agent), usage).await
    }

    async fn steer_contact(
        &self,
        message: Request<api::SteerContactRequest>,
    ) -> Result<Response<Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SteerContactRequest { request, reason, command } = message.into_inner();
        match command.as_ref().and_then(|command| command.command.as_ref()) {
            Some(contact_command::Command::Overhear(overhear)) => {
                let phone = overhear.phone.as_ref();
                let listening = PendingMonitorRequest::new(&self.state, &overhear.contact, phone);
                let command = command.map(Group::Contact);
                self.administer_monitoring(listening, caller, request, reason, command).await
            }
            Some(contact_command::Command::Dismiss(dismissal)) => {
                // Catch up first, because a contact may have just closed.
                if let Some(answer) = self.check_still_admitted(&caller).await? {
                    return Ok(Response::new(crate::submit::answer_to_wire(answer)));
                }
                match self.check_dismissal(dismissal.clone()).await? {
                    Some(rejection) => Ok(rejection),
                    None => {
                        self.administer(caller, request, reason, command.map(Group::Contact)).await
                    }
                }
            }
            _ => {
                let usage = Some("SteerContact accepts only move, remove, dismiss and overhear");
                self.administer_checked(caller, request, reason, command.map(Group::Contact), usage)
                    .await
            }
        }
    }

    async fn play_recording(
        &self,
        message: Request<api::PlayRecordingRequest>,
    ) -> Result<Response<Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::PlayRecordingRequest { request, reason, contact, phone, site } =
            message.into_inner();
        let id = match ContactId::new(&contact) {
            Ok(id) => id,
            Err(why) => return Ok(rejection_response(&why)),
        };
        // Catch up first, because the contact may have just closed.
        if let Some(answer) = self.check_still_admitted(&caller).await? {
            return Ok(Response::new(answer_to_wire(answer)));
        }
        let recording = match self.find_recording(&caller.principal, id).await? {
            Ok((Some(recording), _)) => recording,
            Ok((None, incomplete)) => return Ok(self.recording_not_found(contact, incomplete)),
            Err(error) => return Ok(unreadable_response("", &error)),
        };
        let at_recording = || recording.split(':').next().unwrap_or_default().to_owned();
        let phone = stored::Phone { name: phone, site: site.unwrap_or_else(at_recording) };
        let listening = PendingMonitorRequest::new(&self.state, &contact, Some(&phone));
        let play = contact_command::PlayRecording { contact, recording, phone: Some(phone) };
        let command = Some(contact_command::Command::PlayRecording(play));
        let command = Some(Group::Contact(stored::ContactCommand { command }));
        self.administer_monitoring(listening, caller, request, reason, command).await
    }

    async fn erase_customer(
        &self,
        message: Request<api::EraseCustomerRequest>,
    ) -> Result<Response<Answer>, Status> {
        self.erase(message).await
    }

    async fn steer_identity(
        &self,
        message: Request<api::SteerIdentityRequest>,
    ) -> Result<Response<Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SteerIdentityRequest { request, reason, command } = message.into_inner();
        self.administer_checked(caller, request, reason, command.map(Group::Identity), None).await
    }

    async fn transfer_leader(
        &self,
        message: Request<api::TransferLeaderRequest>,
    ) -> Result<Response<api::TransferLeaderResponse>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::TransferLeaderRequest { request, reason, to } = message.into_inner();
        let refused = |rejection: Response<Answer>| {
            let answer = Some(rejection.into_inner());
            Ok(Response::new(api::TransferLeaderResponse { answer, leader: None }))
        };
        if request.is_none() {
            return refused(rejection_response(&NO_REQUEST));
        }
        if let Some(answer) = self.check_still_admitted(&caller).await? {
            return refused(Response::new(answer_to_wire(answer)));
        }
        let proposal = cluster_command::TransferLeader { to, stays: None };
        let command = Some(cluster_command::Command::TransferLeader(proposal));
        let command = Some(Group::Cluster(stored::ClusterCommand { command }));
        match self.build_submission(&caller, request, reason, command) {
            Ok(proposal) => Ok(Response::new(self.leadership.transfer(proposal).await.to_wire())),
            Err(why) => refused(rejection_response(&why)),
        }
    }

    async fn finalize_upgrade(
        &self,
        message: Request<api::FinalizeUpgradeRequest>,
    ) -> Result<Response<Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::FinalizeUpgradeRequest { request, reason, to } = message.into_inner();
        if request.is_none() {
            return Ok(rejection_response(&NO_REQUEST));
        }
        if let Some(answer) = self.check_still_admitted(&caller).await? {
            return Ok(Response::new(answer_to_wire(answer)));
        }
        let raise = cluster_command::Command::RaiseVersion(cluster_command::RaiseVersion { to });
        let command = Some(Group::Cluster(stored::ClusterCommand { command: Some(raise) }));
        Ok(match self.build_submission(&caller, request, reason, command) {
            Ok(proposal) => {
                Response::new(answer_to_wire(self.leadership.raise_feature_level(proposal).await))
            }
            Err(why) => rejection_response(&why),
        })
    }

    async fn advance_time(
        &self,
        message: Request<cluster_command::AdvanceTo>,
    ) -> Result<Response<Answer>, Status> {
        let principal = caller(&message)?.as_str().to_owned();
        let command = cluster_command::Command::AdvanceTo(message.into_inner());
        let command = Some(Group::Cluster(stored::ClusterCommand { command: Some(command) }));
        Ok(self
            .intake
            .submit(stored::Submission { principal, command, ..Default::default() })
            .await)
    }
}
