//! The credentials of a mailbox's IMAP and SMTP connections.

use tokio::sync::Mutex;
use tokio::time::Instant;

use crate::config::{Endpoint, LoginMethod, MailboxConfig, read_secret};
use crate::error::MailError;

pub(crate) enum LoginSecret {
    Password(String),
    AccessToken(String),
}

/// A mailbox's configuration and cached access token.
pub(crate) struct Account {
    pub config: MailboxConfig,
    /// The access token, and when to replace it.
    token: Mutex<Option<(String, Instant)>>,
}

impl Account {
    pub fn new(config: MailboxConfig) -> Self {
        Self { config, token: Mutex::default() }
    }

    /// Returns the secret for a login. Files are read again, so rotation needs no restart.
    pub async fn secret(&self, method: &LoginMethod) -> Result<LoginSecret, MailError> {
        let oauth = match method {
            LoginMethod::PasswordFile(file) => {
                return read_secret(file)
                    .map(LoginSecret::Password)
                    .map_err(MailError::Credentials);
            }
            LoginMethod::Password(secret) => {
                return Ok(LoginSecret::Password(secret.value.clone()));
            }
            LoginMethod::OAuth(oauth) => oauth,
        };
        let mut cached = self.token.lock().await;
        if let Some((token, renew_at)) = &*cached
            && Instant::now() < *renew_at
        {
            return Ok(LoginSecret::AccessToken(token.clone()));
        }
        let (token, lifetime) = oauth.request_token(&self.config.user).await?;
        *cached = Some((token.clone(), Instant::now() + lifetime / 2));
        Ok(LoginSecret::AccessToken(token))
    }

    /// Discards the access token, which may have been revoked, and returns the error to report.
    pub async fn on_login_rejected(&self, server: &Endpoint, reason: String) -> MailError {
        *self.token.lock().await = None;
        MailError::Login { server: server.to_string(), reason }
    }
}
