//! Failures of the mail servers and of the OAuth provider.

use std::time::Duration;

use i18n::error_text;
use messaging::InboxError;
use proto::error_text::ErrorText;

/// A failed mailbox operation. Contains no secrets and no text of a mail.
#[derive(Debug, thiserror::Error)]
#[error("{}", self.text())]
pub(crate) enum MailError {
    Connect {
        server: String,
        why: ErrorText,
    },
    Login {
        server: String,
        reason: String,
    },
    Credentials(String),
    Throttled {
        reason: String,
        retry_after: Option<Duration>,
    },
    Unavailable(String),
    /// The IMAP server reports a defect of its storage.
    Damaged(String),
    Imap(ErrorText),
    Smtp(String),
    /// The SMTP server accepts no mail from this host or address until an administrator intervenes.
    SenderRejected(String),
    /// The SMTP server cannot accept mail for one recipient at present.
    Deferred(String),
    /// The mail cannot be sent, and a retry would not help.
    Undeliverable(String),
    TimedOut(Duration),
}

impl MailError {
    /// Creates the error for a failed IMAP command, from the words of the server or the library.
    pub fn imap(reply: &str) -> Self {
        Self::Imap(error_text!("channel-server-reply", reply))
    }

    /// Returns the error as a message id with arguments. A server's words are never translated.
    pub fn text(&self) -> ErrorText {
        match self {
            Self::Connect { server, why } => error_text!("channel-connect-failed", server; why),
            Self::Login { server, reason } => {
                error_text!("channel-login-rejected", server, reply = reason)
            }
            Self::Credentials(reply) => error_text!("channel-authentication-failed", reply),
            Self::Throttled { reason, .. } => error_text!("channel-throttled", reply = reason),
            Self::Unavailable(reply) => error_text!("channel-server-unavailable", reply),
            Self::Damaged(reply) => error_text!("channel-server-damaged", reply),
            Self::Imap(why) => error_text!("channel-imap-failed"; why),
            Self::Smtp(reply) => error_text!("channel-smtp-failed", reply),
            Self::SenderRejected(reply) => error_text!("channel-sender-rejected", reply),
            Self::Deferred(reply) => error_text!("channel-delivery-deferred", reply),
            Self::Undeliverable(reply) => error_text!("channel-server-reply", reply),
            Self::TimedOut(limit) => error_text!("channel-mail-timeout", seconds = limit.as_secs()),
        }
    }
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

#[cfg(test)]
mod tests {
    use std::io;
    use std::net::Ipv4Addr;

    use i18n::{Language, localise_error};
    use upstream::outbound::{PostError, io_error_text};

    use super::*;

    fn translate(language: Language, error: &MailError) -> String {
        language.scope(|| localise_error(&error.text())).expect("a translation")
    }

    #[test]
    fn errors_are_translated_and_quote_the_server() {
        // The catalogue has this sentence, but here it is the server's.
        let reply = || "no response before the timeout".to_owned();
        for error in [
            MailError::Login { server: "mail".into(), reason: reply() },
            MailError::Credentials(reply()),
            MailError::Throttled { reason: reply(), retry_after: None },
            MailError::Unavailable(reply()),
            MailError::Damaged(reply()),
            MailError::imap(&reply()),
            MailError::Smtp(reply()),
            MailError::SenderRejected(reply()),
            MailError::Deferred(reply()),
        ] {
            assert!(error.to_string().ends_with(&format!(": {}", reply())), "{error}");
            for language in [Language::Ukrainian, Language::Russian] {
                let text = translate(language, &error);
                let own = text.strip_suffix(&format!(": «{}»", reply()));
                assert!(own.is_some_and(|own| !own.is_ascii()), "{text}");
            }
        }
    }

    #[test]
    fn cause_of_a_failed_connection_is_translated() {
        let blocked = PostError::PrivateAddress { address: Ipv4Addr::LOCALHOST.into() };
        let why = io_error_text(&io::Error::other(blocked));
        assert_eq!(
            translate(Language::Russian, &MailError::Connect { server: "mail".into(), why }),
            "не удалось соединиться с mail: 127.0.0.1 — частный адрес, которого нет в списке \
             разрешённых"
        );
    }
}
