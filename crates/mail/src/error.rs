//! Failures of the mail servers and of the OAuth provider.

use std::time::Duration;

use messaging::InboxError;

/// A failed mailbox operation. Contains no secrets and no text of a mail.
#[derive(Debug, thiserror::Error)]
pub(crate) enum MailError {
    #[error("failed to connect to {server}: {reason}")]
    Connect { server: String, reason: String },
    #[error("{server} rejected the login, so check the user and credentials: {reason}")]
    Login { server: String, reason: String },
    #[error("failed to obtain credentials: {0}")]
    Credentials(String),
    #[error("IMAP command failed: {0}")]
    Imap(String),
    #[error("SMTP command failed: {0}")]
    Smtp(String),
    /// The mail cannot be sent, and a retry would not help.
    #[error("{0}")]
    Undeliverable(String),
    #[error("the mail server did not respond within {} s", .0.as_secs())]
    TimedOut(Duration),
}

impl From<MailError> for InboxError {
    fn from(error: MailError) -> Self {
        match error {
            MailError::Undeliverable(reason) => Self::Undeliverable(reason),
            error => Self::Temporary(error.to_string()),
        }
    }
}

/// Runs `operation` with a time limit.
pub(crate) async fn within<T>(
    limit: Duration,
    operation: impl Future<Output = Result<T, MailError>>,
) -> Result<T, MailError> {
    tokio::time::timeout(limit, operation).await.unwrap_or(Err(MailError::TimedOut(limit)))
}
