//! Failures of the mail servers and of the OAuth provider.

use std::time::Duration;

use messaging::InboxError;

/// A failed mailbox operation. Contains no secrets and no text of a mail.
#[derive(Debug, thiserror::Error)]
pub(crate) enum MailError {
    #[error("failed to connect to {server}: {why}", why = .reason)]
    Connect { server: String, reason: String },
    #[error("{server} rejected the login, so check the user and credentials: {why}", why = .reason)]
    Login { server: String, reason: String },
    #[error("authentication failed: {0}")]
    Credentials(String),
    #[error("rate limit or quota exceeded: {reason}")]
    Throttled { reason: String, retry_after: Option<Duration> },
    #[error("the server is unavailable: {0}")]
    Unavailable(String),
    /// The IMAP server reports a defect of its storage.
    #[error("the server cannot read its data: {0}")]
    Damaged(String),
    #[error("IMAP command failed: {0}")]
    Imap(String),
    #[error("SMTP command failed: {0}")]
    Smtp(String),
    /// The SMTP server accepts no mail from this host or address until an administrator intervenes.
    #[error("the server rejects the sender: {0}")]
    SenderRejected(String),
    /// The SMTP server cannot accept mail for one recipient at present.
    #[error("delivery deferred: {0}")]
    Deferred(String),
    /// The mail cannot be sent, and a retry would not help.
    #[error("{0}")]
    Undeliverable(String),
    #[error("the mail provider did not respond within {} s", .0.as_secs())]
    TimedOut(Duration),
}

impl From<MailError> for InboxError {
    fn from(error: MailError) -> Self {
        let reason = error.to_string();
        match error {
            MailError::Undeliverable(_) => Self::Undeliverable(reason),
            MailError::Deferred(_) => Self::Deferred(reason),
            MailError::Login { .. } | MailError::Credentials(_) => Self::Credentials(reason),
            MailError::Throttled { retry_after, .. } => Self::Throttled { reason, retry_after },
            MailError::TimedOut(_) => Self::TimedOut(reason),
            MailError::Connect { .. } | MailError::Smtp(_) | MailError::Unavailable(_) => {
                Self::Temporary(reason)
            }
            MailError::Damaged(_) | MailError::Imap(_) | MailError::SenderRejected(_) => {
                Self::Rejected(reason)
            }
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
