//! The test node's administration service.

use acd::ids::ContactId;
use api::administration_server::Administration;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tonic::{Request, Response, Status};

use crate::Fault;
use crate::server::TestService;

#[tonic::async_trait]
impl Administration for TestService {
    async fn configure(
        &self,
        call: Request<api::ConfigureRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let api::ConfigureRequest { request, reason, command } = call.get_ref().clone();
        let command = command.ok_or_else(|| Status::invalid_argument("no command"))?;
        let command = stored::any_command::Command::Config(command);
        self.execute(&call, request, reason, command).await
    }

    async fn steer_site(
        &self,
        call: Request<api::SteerSiteRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let api::SteerSiteRequest { request, reason, command } = call.get_ref().clone();
        let command = command.ok_or_else(|| Status::invalid_argument("no command"))?;
        let command = stored::any_command::Command::Site(command);
        self.execute(&call, request, reason, command).await
    }

    async fn steer_drill(
        &self,
        call: Request<api::SteerDrillRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let api::SteerDrillRequest { request, reason, command } = call.get_ref().clone();
        let command = command.ok_or_else(|| Status::invalid_argument("no command"))?;
        let command = stored::any_command::Command::Drill(command);
        self.execute(&call, request, reason, command).await
    }

    async fn steer_duty(
        &self,
        call: Request<api::SteerDutyRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let api::SteerDutyRequest { request, reason, command } = call.get_ref().clone();
        let command = command.ok_or_else(|| Status::invalid_argument("no command"))?;
        let command = stored::any_command::Command::Duty(command);
        self.execute(&call, request, reason, command).await
    }

    async fn steer_agent(
        &self,
        call: Request<api::SteerAgentRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let api::SteerAgentRequest { request, reason, command } = call.get_ref().clone();
        let command = command.ok_or_else(|| Status::invalid_argument("no command"))?;
        let command = stored::any_command::Command::Agent(command);
        self.execute(&call, request, reason, command).await
    }

    async fn steer_contact(
        &self,
        call: Request<api::SteerContactRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let api::SteerContactRequest { request, reason, command } = call.get_ref().clone();
        let command = command.ok_or_else(|| Status::invalid_argument("no command"))?;
        let command = stored::any_command::Command::Contact(command);
        self.execute(&call, request, reason, command).await
    }

    async fn play_recording(
        &self,
        call: Request<api::PlayRecordingRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let payload = call.get_ref().clone();
        let api::PlayRecordingRequest { request, reason, contact, phone, site } = payload;
        let recording = {
            let inside = self.state();
            let id = ContactId::new(&contact).map_err(|_| Status::invalid_argument("no id"))?;
            let details = inside.centre.contact(&id).and_then(|live| live.details.as_deref());
            details.and_then(|details| Some(details.recording.as_ref()?.as_str().to_owned()))
        };
        let Some(recording) = recording else {
            let message = format!("there is no recording of {contact}");
            let refused =
                api::answer::Refused { code: "unknown".into(), message, ..Default::default() };
            let answer = Some(api::answer::Answer::Refused(refused));
            return Ok(Response::new(api::Answer { answer }));
        };
        let site = site.unwrap_or_else(|| recording.split(':').next().unwrap_or_default().into());
        let phone = Some(stored::Phone { name: phone, site });
        let play = stored::contact_command::PlayRecording { contact, recording, phone };
        let command = Some(stored::contact_command::Command::PlayRecording(play));
        let command = stored::any_command::Command::Contact(stored::ContactCommand { command });
        self.execute(&call, request, reason, command).await
    }

    async fn erase_customer(
        &self,
        call: Request<api::EraseCustomerRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let api::EraseCustomerRequest { request, reason, customer } = call.get_ref().clone();
        let key = 7_u128;
        let hash = proto::erased::hashed(key, &customer);
        let erase = stored::cluster_command::Erase {
            key: key.to_be_bytes().to_vec().into(),
            customers: vec![hash.to_be_bytes().to_vec().into()],
            recordings: Vec::new(),
            contacts: Vec::new(),
        };
        let command = Some(stored::cluster_command::Command::Erase(erase));
        let command = stored::any_command::Command::Cluster(stored::ClusterCommand { command });
        self.execute(&call, request, reason, command).await
    }

    async fn steer_identity(
        &self,
        call: Request<api::SteerIdentityRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        if self.state().fault == Fault::SignsOnly {
            let message = "the leader was lost".into();
            let answer = Some(api::answer::Answer::Unknown(api::answer::Unknown { message }));
            return Ok(Response::new(api::Answer { answer }));
        }
        let api::SteerIdentityRequest { request, reason, command } = call.get_ref().clone();
        let command = command.ok_or_else(|| Status::invalid_argument("no command"))?;
        let command = stored::any_command::Command::Identity(command);
        self.execute(&call, request, reason, command).await
    }

    async fn transfer_leader(
        &self,
        call: Request<api::TransferLeaderRequest>,
    ) -> Result<Response<api::TransferLeaderResponse>, Status> {
        let api::TransferLeaderRequest { request, reason, to } = call.get_ref().clone();
        let (rejection, leader) = {
            let inside = self.state();
            (inside.transfer_rejection.clone(), inside.elected)
        };
        let transfer = stored::cluster_command::TransferLeader { to, stays: rejection };
        let command = Some(stored::cluster_command::Command::TransferLeader(transfer));
        let command = stored::any_command::Command::Cluster(stored::ClusterCommand { command });
        let answer = self.execute(&call, request, reason, command).await?.into_inner();
        Ok(Response::new(api::TransferLeaderResponse { answer: Some(answer), leader }))
    }

    async fn finalize_upgrade(
        &self,
        call: Request<api::FinalizeUpgradeRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let api::FinalizeUpgradeRequest { request, reason, to } = call.get_ref().clone();
        let waits = self.state().upgrade_rejection.clone();
        if let Some(message) = waits {
            let code = "upgrade-waits".into();
            let refused = api::answer::Refused { code, message, ..Default::default() };
            let answer = Some(api::answer::Answer::Refused(refused));
            return Ok(Response::new(api::Answer { answer }));
        }
        let raise = stored::cluster_command::RaiseVersion { to };
        let command = Some(stored::cluster_command::Command::RaiseVersion(raise));
        let command = stored::any_command::Command::Cluster(stored::ClusterCommand { command });
        self.execute(&call, request, reason, command).await
    }

    async fn advance_time(
        &self,
        _: Request<stored::cluster_command::AdvanceTo>,
    ) -> Result<Response<api::Answer>, Status> {
        Err(Status::unimplemented("no test moves time"))
    }
}
