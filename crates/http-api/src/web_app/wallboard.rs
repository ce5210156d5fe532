//! Turns an admin's current browser into a wallboard, with its own API key that can read only
//! statistics.

use std::net::IpAddr;

use acd::rejection::Rejection;
use client::ApiKey;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::config_command::{self, PutPrincipal};
use proto::stored::v1::identity_command::{self, PutSshKey};

use crate::http::administration::{Idempotency, wrap_config_command};
use crate::http::problem::Problem;
use crate::http::request_context::RequestContext;

/// The principal that owns all wallboard keys. It has only the wallboard role.
const WALLBOARD_PRINCIPAL: &str = "wallboards";

impl RequestContext {
    /// Creates an API key for a wallboard, valid until revoked. The browser's IP `address` is used
    /// only in the key's name.
    pub(super) async fn create_wallboard_key(&self, address: IpAddr) -> Result<ApiKey, Problem> {
        self.check_wallboard_principal().await?;
        // Each wallboard gets its own key, so no request is a retry.
        let once = Idempotency::default();
        let owner = PutPrincipal {
            principal: WALLBOARD_PRINCIPAL.to_owned(),
            roles: vec![stored::Role::Wallboard.into()],
            site: None,
            expected: None,
        };
        let owner = wrap_config_command(config_command::Command::PutPrincipal(owner));
        self.commit(&once, None, owner).await?;
        let key = ApiKey::draw();
        let put = PutSshKey {
            principal: WALLBOARD_PRINCIPAL.to_owned(),
            key: key.public().as_str().to_owned(),
            name: format!("screen at {address}"),
            expires_ms: None,
        };
        let command = Some(identity_command::Command::PutSshKey(put));
        let command = Group::Identity(stored::IdentityCommand { command });
        self.commit(&once, None, command).await?;
        Ok(key)
    }

    /// Checks that the `wallboards` principal has no role other than wallboard. This principal owns
    /// all wallboard API keys, and creating a key would overwrite any other role.
    async fn check_wallboard_principal(&self) -> Result<(), Problem> {
        let request = api::ListIdentitiesRequest {
            linearizable: true,
            principal: Some(WALLBOARD_PRINCIPAL.to_owned()),
            ..api::ListIdentitiesRequest::default()
        };
        let identities = self.query(request).await?.identities;
        let is_other = |role: &i32| *role != i32::from(stored::Role::Wallboard);
        if identities.iter().any(|row| row.roles.iter().any(is_other)) {
            let what = "the principal wallboards has other roles than wallboard";
            return Err(Rejection::InvalidConfig { what }.into());
        }
        Ok(())
    }
}
