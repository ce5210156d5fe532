//! The `Work` service: unary calls for agents' actions on contacts.

use acd::rejection::Rejection;
use openraft_rt::AsyncRuntime;
use proto::EVENT_AGE;
use proto::api::v1::Answer;
use proto::api::v1::work_server::Work;
use proto::stored::v1 as stored;
use proto::stored::v1::submission::Command as Group;
use proto::stored::v1::work_command as wire;
use proto::stored::v1::work_command::Command;
use tonic::metadata::MetadataMap;
use tonic::{Request, Response, Status};

use crate::api::common::intake::{Intake, caller, commands, refused, rejection_response};

/// Metadata key for the agent's session epoch, in decimal.
pub const SESSION_METADATA_KEY: &str = "quorumcall-session";

pub(crate) struct WorkService<RT: AsyncRuntime> {
    pub(crate) intake: Intake<RT>,
}

impl<RT: AsyncRuntime> WorkService<RT> {
    async fn submit<M>(
        &self,
        request: Request<M>,
        choice: fn(M) -> Command,
    ) -> Result<Response<Answer>, Status> {
        let principal = caller(&request)?;
        let session = match session(request.metadata()) {
            Ok(session) => session,
            Err(message) => return Ok(refused("malformed", message)),
        };
        if session.is_none() && !self.intake.is_gateway(&principal) {
            let why = "agent commands must identify their session: the quorumcall-session \
                       metadata is missing";
            return Ok(rejection_response(&Rejection::SessionMissing { why }));
        }
        let age_ms = match event_age(request.metadata()) {
            // Only a gateway sees the phone, so an agent cannot shorten their own talk time.
            Ok(age) => age.filter(|_| self.intake.is_gateway(&principal)),
            Err(message) => return Ok(refused("malformed", message)),
        };
        let command = stored::WorkCommand { command: Some(choice(request.into_inner())) };
        let submission = stored::Submission {
            principal: principal.as_str().to_owned(),
            session,
            age_ms: age_ms.and_then(|age| self.intake.loggable_age(age)),
            command: Some(Group::Work(command)),
            ..Default::default()
        };
        Ok(self.intake.submit(submission).await)
    }
}

fn session(metadata: &MetadataMap) -> Result<Option<u64>, String> {
    let Some(value) = metadata.get(SESSION_METADATA_KEY) else { return Ok(None) };
    let epoch = value.to_str().ok().and_then(|digits| digits.parse().ok());
    epoch.map(Some).ok_or_else(|| {
        format!("malformed: {SESSION_METADATA_KEY} must be a session epoch as a decimal integer")
    })
}

fn event_age(metadata: &MetadataMap) -> Result<Option<u64>, String> {
    let Some(value) = metadata.get(EVENT_AGE) else { return Ok(None) };
    let age = value.to_str().ok().and_then(|digits| digits.parse().ok());
    age.map(Some).ok_or_else(|| {
        format!("malformed: {EVENT_AGE} must be a number of milliseconds as a decimal integer")
    })
}

commands! {
    WorkService is Work through submit {
        accept: wire::Accept => Command::Accept,
        decline: wire::Decline => Command::Decline,
        hold: wire::Hold => Command::Hold,
        retrieve: wire::Retrieve => Command::Retrieve,
        end: wire::End => Command::End,
        complete: wire::Complete => Command::Complete,
        set_disposition: wire::SetDisposition => Command::SetDisposition,
        transfer: wire::Transfer => Command::Transfer,
        consult: wire::Consult => Command::Consult,
        conference: wire::Conference => Command::Conference,
        mute: wire::Mute => Command::Mute,
        record: wire::Record => Command::Record,
        set_notes: wire::SetNotes => Command::SetNotes,
        call_back_at: wire::CallBackAt => Command::CallBackAt,
        end_consult: wire::EndConsult => Command::EndConsult,
        send_dtmf: wire::SendDtmf => Command::SendDtmf,
    }
}
