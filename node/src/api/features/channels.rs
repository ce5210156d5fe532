//! The `Channels` service, which lists channels, and encrypts and decrypts their secrets.

use acd::features::channels::limits::SECRET_BYTES_MAX;
use acd::features::channels::{ConfiguredChannel, secret_scope};
use acd::rejection::Rejection;
use acd::roles::Role::{Admin, Gateway};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::channels_server::{Channels, ChannelsServer};
use proto::stored::v1::submission::Command as Group;
use proto::stored::v1::{ChannelCommand, channel_command};
use tonic::{Request, Response, Status};

use super::StateGauge;
use crate::api::auth::permissions::AccessRule::AnyOf;
use crate::api::auth::permissions::ScopePolicy::Denied;
use crate::api::auth::permissions::{ApiKeyUse, Method, READERS};
use crate::api::common::ca_key::load_ca;
use crate::api::common::intake::{MESSAGE_BYTES_MAX, authenticated_caller};
use crate::api::context::ServiceContext;
use crate::api::reads::service::Viewer;
use crate::errors;
use crate::rpc::{CallerCredential, Routes};
use crate::streams::SessionSection;

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.Channels/List", READERS, Denied)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Channels/Submit", AnyOf(&[Admin]), Denied).administrative(),
    Method::new("/quorumcall.api.v1.Channels/SetSecret", AnyOf(&[Admin]), Denied).administrative(),
    Method::new("/quorumcall.api.v1.Channels/GetSecret", AnyOf(&[Gateway]), Denied),
];

pub(super) const SECTIONS: &[SessionSection] = &[];

pub(super) const GAUGES: &[StateGauge] = &[StateGauge {
    name: "quorumcall_channels",
    help: "Number of channels in the configuration. The limit is 2,000.",
    read: |centre| centre.channels().count(),
}];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let server = ChannelsServer::new(ChannelsService(context.clone()));
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

struct ChannelsService<RT: AsyncRuntime>(ServiceContext<RT>);

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Channels for ChannelsService<RT> {
    async fn list(
        &self,
        message: Request<api::ListChannelsRequest>,
    ) -> Result<Response<api::ListChannelsResponse>, Status> {
        let api::ListChannelsRequest { linearizable, known_version } = message.into_inner();
        let read = self.0.reads.read_state(Viewer::Unscoped, linearizable, |centre, _| {
            let version = centre.channels_version();
            let changed = (known_version != Some(version)).then(|| centre.channels());
            let channels = changed.into_iter().flatten().map(|channel| api::ChannelStatus {
                config: Some(channel.config.clone()),
                revision: channel.revision.0,
                has_secret: channel.secret.is_some(),
            });
            let gateways = centre.gateways().map(|gateway| api::GatewayAddresses {
                site: gateway.site.to_string(),
                web_app: gateway.web_app.as_ref().map(ToString::to_string),
                chat: gateway.chat.as_ref().map(ToString::to_string),
                centre_web_app: gateway.centre_web_app.as_ref().map(ToString::to_string),
                centre_chat: gateway.centre_chat.as_ref().map(ToString::to_string),
            });
            Ok((version, channels.collect(), gateways.collect()))
        });
        let (freshness, (version, channels, gateways)) = read.await?;
        Ok(Response::new(api::ListChannelsResponse {
            freshness: Some(freshness),
            version,
            channels,
            gateways,
        }))
    }

    async fn submit(
        &self,
        message: Request<api::SubmitChannelRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SubmitChannelRequest { request, reason, command } = message.into_inner();
        self.0.administration.administer(caller, request, reason, command.map(Group::Channel)).await
    }

    async fn set_secret(
        &self,
        message: Request<api::SetChannelSecretRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SetChannelSecretRequest { request, reason, channel, revision, secret } =
            message.into_inner();
        let secret = secret.unwrap_or_default().value;
        if !(1..=SECRET_BYTES_MAX).contains(&secret.len()) || secret.contains(char::is_control) {
            return Err(errors::invalid_argument(error_text!(
                "channel-secret-invalid",
                max = SECRET_BYTES_MAX
            )));
        }
        let key = load_ca::<RT>(&self.0.secret_store).await?.sealing_key();
        let scope = self
            .0
            .node
            .catch_up()
            .await?
            .centre()
            .channel(&channel)
            .and_then(|it| secret_scope(&it.config));
        // Without a scope or a request id, the command is rejected.
        let sealed = scope
            .zip(request.as_ref())
            .map(|(scope, request)| key.seal(&secret, &scope, &request.id));
        let command = channel_command::SetSecret { channel, expected: revision, sealed };
        let command =
            ChannelCommand { command: Some(channel_command::Command::SetSecret(command)) };
        self.0
            .administration
            .administer(caller, request, reason, Some(Group::Channel(command)))
            .await
    }

    async fn get_secret(
        &self,
        message: Request<api::GetChannelSecretRequest>,
    ) -> Result<Response<api::ChannelSecret>, Status> {
        if !matches!(authenticated_caller(&message)?.credential, CallerCredential::Certificate(_)) {
            return Err(errors::permission_denied(error_text!("channel-secret-gateways-only")));
        }
        let api::GetChannelSecretRequest { channel: id, revision } = message.into_inner();
        let channel = self.0.node.state().view().centre().channel(&id).cloned();
        // The revision keeps a gateway from sending a new secret to the previous server.
        let Some(ConfiguredChannel { config, secret, .. }) =
            channel.filter(|it| it.revision.0 == revision)
        else {
            return Err(errors::unavailable(errors::rejection(&Rejection::Unknown {
                kind: "channel",
                id,
            })));
        };
        let missing = || errors::failed_precondition(error_text!("channel-secret-missing"));
        let (sealed, scope) = secret.zip(secret_scope(&config)).ok_or_else(missing)?;
        let key = load_ca::<RT>(&self.0.secret_store).await?.sealing_key();
        let value = key
            .open(sealed.as_str(), &scope)
            .ok_or_else(|| errors::failed_precondition(error_text!("channel-secret-unreadable")))?;
        Ok(Response::new(api::ChannelSecret { value }))
    }
}
