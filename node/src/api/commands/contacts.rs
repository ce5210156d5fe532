//! The `Contacts` service: unary calls through which ingresses report on their contacts.

use openraft_rt::AsyncRuntime;
use proto::api::v1::Answer;
use proto::api::v1::contacts_server::Contacts;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command as wire;
use proto::stored::v1::contact_command::Command;
use proto::stored::v1::submission::Command as Group;
use tonic::{Request, Response, Status};

use crate::api::common::intake::{Intake, caller, commands};

pub(crate) struct ContactsService<RT: AsyncRuntime>(pub(crate) Intake<RT>);

impl<RT: AsyncRuntime> ContactsService<RT> {
    async fn submit<M>(
        &self,
        request: Request<M>,
        choice: fn(M) -> Command,
    ) -> Result<Response<Answer>, Status> {
        let principal = caller(&request)?.as_str().to_owned();
        let command = stored::ContactCommand { command: Some(choice(request.into_inner())) };
        let command = Some(Group::Contact(command));
        Ok(self.0.submit(stored::Submission { principal, command, ..Default::default() }).await)
    }
}

commands! {
    ContactsService is Contacts through submit {
        enqueue: stored::Enqueue => Command::Enqueue,
        hang_up: wire::HangUp => Command::HangUp,
        bridged: wire::Bridged => Command::Bridged,
        bridge_failed: wire::BridgeFailed => Command::BridgeFailed,
        bridge_failed_because: wire::BridgeFailedBecause => Command::BridgeFailedBecause,
        request_callback: wire::RequestCallback => Command::RequestCallback,
        withdraw_callback: wire::WithdrawCallback => Command::WithdrawCallback,
        set_recording: wire::SetRecording => Command::SetRecording,
        record_csat: wire::RecordCsat => Command::RecordCsat,
    }
}
