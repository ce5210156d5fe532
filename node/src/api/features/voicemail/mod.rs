//! The `Voicemails` service: delivery by connectors, and playback for agents and listeners.

use std::sync::Arc;

use acd::Centre;
use acd::asset::Asset;
use acd::channel::Channel;
use acd::command::Submission;
use acd::features::prompts::wav;
use acd::features::voicemail::VoicemailCommand;
use acd::features::voicemail::limits::{DURATION_MAX, DURATION_MIN};
use acd::ids::{ContactId, QueueId};
use acd::level;
use acd::record::customers;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::Role::{Agent, Ingress, Listener};
use acd::text::Attributes;
use acd::time::LogTime;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::voicemails_server::{Voicemails, VoicemailsServer};
use storage::assets::asset_of;
use tokio::sync::Semaphore;
use tonic::{Request, Response, Status};

use super::StateGauge;
use super::messages::find_voicemail;
use crate::api::auth::permissions::AccessRule::AnyOf;
use crate::api::auth::permissions::ScopePolicy::{Commands, Filtered};
use crate::api::auth::permissions::{ApiKeyUse, Method};
use crate::api::common::catch_up::ensure_erasures_applied;
use crate::api::common::intake::{authenticated_caller, caller, rejection_response};
use crate::api::common::missing_records::retry_later_response;
use crate::api::context::ServiceContext;
use crate::api::reads::service::malformed;
use crate::api::reads::{ReadsService, audit_customer_read};
use crate::errors;
use crate::node::Node;
use crate::rpc::Routes;
use crate::streams::SessionSection;
use crate::submit::{Answer, answer_to_wire};

/// Maximum size of a request: the longest voicemail and its attributes.
const REQUEST_BYTES_MAX: usize = 3 << 20;
const CONCURRENT_LOOKUPS_MAX: usize = 4;

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.Voicemails/Deliver", AnyOf(&[Ingress]), Commands),
    Method::new("/quorumcall.api.v1.Voicemails/GetAudio", AnyOf(&[Agent, Listener]), Filtered)
        .api_keys(ApiKeyUse::WithQuorum),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[StateGauge {
    name: "quorumcall_voicemails",
    help: "Number of voicemails that are waiting or being handled. The limit is 10,000.",
    read: Centre::voicemail_count,
}];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let lookups = Arc::new(Semaphore::new(CONCURRENT_LOOKUPS_MAX));
    let server = VoicemailsServer::new(VoicemailService { node: context.node.clone(), lookups });
    routes.add_service(server.max_decoding_message_size(REQUEST_BYTES_MAX))
}

struct VoicemailService<RT: AsyncRuntime> {
    node: Node<RT>,
    lookups: Arc<Semaphore>,
}

/// Builds the command for `request`. Checks it first, so that the retries of a rejected voicemail do
/// not fill the nodes' disks.
fn checked_command(
    centre: &Centre,
    request: &api::DeliverVoicemailRequest,
    audio: Asset,
) -> Result<VoicemailCommand, Rejection> {
    if centre.version() < level::VOICEMAIL {
        return Err(Rejection::NeedsUpgrade { now: centre.version(), needs: level::VOICEMAIL });
    }
    let (contact, queue) = (ContactId::new(&request.contact)?, QueueId::new(&request.queue)?);
    if centre.voicemail(&contact).is_none() {
        centre.check_voicemail(&queue, audio)?;
    }
    let attributes = Attributes::new(&request.attributes)?;
    Ok(VoicemailCommand::Deliver { contact, queue, attributes, audio })
}

/// Returns whether the message's customer was erased after it was recorded.
fn predates_erasure(centre: &Centre, request: &api::DeliverVoicemailRequest) -> bool {
    let recorded = LogTime(centre.now().0.saturating_sub(request.age_ms));
    // `checked_command` rejects invalid attributes.
    Attributes::new(&request.attributes).is_ok_and(|attributes| {
        centre.erasure_time(&customers(Channel::Message, &attributes)) > Some(recorded)
    })
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Voicemails for VoicemailService<RT> {
    async fn deliver(
        &self,
        message: Request<api::DeliverVoicemailRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let (principal, request) = (caller(&message)?, message.into_inner());
        let duration = wav::duration(request.wav.len() as u64);
        if !wav::is_valid(&request.wav) || !(DURATION_MIN..=DURATION_MAX).contains(&duration) {
            return Err(errors::invalid_argument(error_text!("voicemail-upload-format")));
        }
        let audio = asset_of(&request.wav);
        let command = match self.node.catch_up().await {
            Ok(view) if view.centre().island().is_some() => {
                return Ok(retry_later_response("voicemails cannot be delivered in island mode"));
            }
            Ok(view) if predates_erasure(view.centre(), &request) => {
                // The connector deletes its file after any success.
                let index = view.applied().map_or(0, |id| id.index);
                let answer = Answer::Committed { index, reply: Reply::Done };
                return Ok(Response::new(answer_to_wire(answer)));
            }
            Ok(view) => checked_command(view.centre(), &request, audio),
            Err(error) => return Ok(retry_later_response(&error.to_string())),
        };
        let submission = match command {
            Ok(command) => Submission::new(principal, command.into()),
            Err(rejection) => return Ok(rejection_response(&rejection)),
        };
        if let Err(status) = self.node.assets().publish(request.wav).await {
            return Ok(retry_later_response(status.message()));
        }
        Ok(Response::new(answer_to_wire(self.node.router().call(&submission).await)))
    }

    async fn get_audio(
        &self,
        message: Request<api::GetVoicemailAudioRequest>,
    ) -> Result<Response<api::VoicemailAudio>, Status> {
        let caller = authenticated_caller(&message)?;
        let id = ContactId::new(&message.get_ref().contact).map_err(malformed)?;
        ensure_erasures_applied(&self.node).await?;
        let permit = ReadsService::<RT>::acquire_permit(&self.lookups).await?;
        let audio = find_voicemail(&self.node, permit, &caller.principal, &id).await?;
        let wav = self.node.assets().read_contact_file(audio, self.node.state()).await?;
        audit_customer_read(&self.node, &caller, Some(id.as_str()), None).await?;
        Ok(Response::new(api::VoicemailAudio { wav }))
    }
}
