//! Lists webhooks, for admins and for the gateways that deliver them.

use acd::codec::webhook_to_stored;
use acd::roles::Role;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tonic::Status;

use crate::api::reads::service::{ReadsService, Viewer};
use crate::rpc::Caller;

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(crate) async fn webhooks(
        &self,
        caller: &Caller,
        request: api::ListWebhooksRequest,
    ) -> Result<api::ListWebhooksResponse, Status> {
        let taken = self.read_state(Viewer::Unscoped, request.linearizable, |centre, _| {
            // Only gateways themselves get the secrets, not API key clients calling through a
            // gateway.
            let signs = !caller.credential.is_api_key()
                && centre.roles_of(&caller.principal).contains(Role::Gateway);
            let webhooks = centre.webhooks().map(|webhook| match webhook_to_stored(webhook) {
                webhook if signs => webhook,
                webhook => stored::Webhook { secret: String::new(), ..webhook },
            });
            Ok(webhooks.collect::<Vec<_>>())
        });
        let (freshness, webhooks) = taken.await?;
        Ok(api::ListWebhooksResponse { freshness: Some(freshness), webhooks })
    }
}
