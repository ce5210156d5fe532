//! Collects a user's claims from the ID token and the UserInfo endpoint.

use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::error_text::ErrorText;
use tonic::Status;

use super::claims::Claims;
use super::http::ProviderRequest;
use super::tokens::{TokenError, Tokens};
use super::{CachedProvider, CallContext, RelyingParty, request_with_timeout};
use crate::errors;

/// A user whom the OpenID provider has authenticated.
pub(super) struct SsoUser {
    pub claims: Claims,
    /// Why the UserInfo endpoint could not supply the claims that the ID token lacks. The user may
    /// need none of them.
    pub user_info_error: Option<ErrorText>,
}

impl SsoUser {
    /// Returns the status for a user without access: retryable, if missing claims may be the cause.
    pub fn rejection(&self, why: ErrorText) -> Status {
        match self.user_info_error.clone() {
            Some(error) => TokenError::Inconclusive(error).into(),
            None => errors::failed_precondition(why),
        }
    }
}

impl<RT: AsyncRuntime> RelyingParty<RT> {
    /// Identifies the owner of `tokens`. `nonce` is `None` for a renewal.
    pub(super) async fn identify(
        &self,
        context: &mut CallContext,
        tokens: &Tokens,
        nonce: Option<&str>,
    ) -> Result<SsoUser, Status> {
        let invalid = |why| match nonce {
            Some(_) => errors::failed_precondition(why),
            None => errors::unavailable(why),
        };
        let access_token = tokens.access_token.as_deref();
        let Some(id_token) = &tokens.id_token else {
            if nonce.is_some() {
                return Err(invalid(error_text!("sso-no-id-token")));
            }
            // A refresh response need not include an ID token (OpenID Connect Core 1.0, section 12.2).
            let claims = self.user_info(context, access_token).await?;
            let claims = claims.ok_or_else(|| invalid(error_text!("sso-no-identity")))?;
            return Ok(SsoUser { claims, user_info_error: None });
        };
        let now_ms = self.recorder.sessions.wall().now_ms();
        let mut claims =
            Claims::parse_id_token(id_token, &context.provider, nonce, now_ms).map_err(invalid)?;
        if claims.is_complete(&context.provider) {
            return Ok(SsoUser { claims, user_info_error: None });
        }
        // In the code flow, a provider may return every claim but `sub` from UserInfo (section 5.4).
        let user_info_error = match self.user_info(context, access_token).await {
            Ok(Some(user_info)) => claims.merge(user_info).map(|()| None).map_err(invalid)?,
            Ok(None) => None,
            Err(TokenError::Inconclusive(error)) => {
                tracing::warn!(%error, "UserInfo request failed");
                Some(error)
            }
            Err(denied) => return Err(denied.into()),
        };
        Ok(SsoUser { claims, user_info_error })
    }

    /// Fetches a user's claims. Returns `None` if there is no endpoint or no access token.
    async fn user_info(
        &self,
        context: &mut CallContext,
        access_token: Option<&str>,
    ) -> Result<Option<Claims>, TokenError> {
        let CachedProvider { tls, endpoints, .. } = self.discover(context).await?;
        let (Some(to), Some(access_token)) = (&endpoints.userinfo_endpoint, access_token) else {
            return Ok(None);
        };
        let authorization = Some(format!("Bearer {access_token}"));
        let request = ProviderRequest { to, form: None, authorization };
        let (status, body) = request_with_timeout::<RT>(&mut context.tunnel, tls, request).await?;
        let claims = Claims::parse_user_info(status, &body, &context.provider);
        claims.map(Some).map_err(TokenError::Inconclusive)
    }
}
