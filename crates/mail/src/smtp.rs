//! Mail submission. Each mail has its own connection, so none is sent into a dead one.

use std::time::Duration;

use lettre::Message;
use lettre::address::Envelope;
use lettre::transport::smtp::Error as SmtpError;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS, Mechanism};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, TlsParameters};
use lettre::transport::smtp::extension::ClientId;

use crate::account::{Account, LoginSecret};
use crate::config::MailboxConfig;
use crate::error::{MailError, within};

const LOGIN_TIMEOUT: Duration = Duration::from_secs(30);
/// Generous, because a retry after a timeout may deliver a second copy.
const SEND_TIMEOUT: Duration = Duration::from_secs(240);
const QUIT_TIMEOUT: Duration = Duration::from_secs(1);

/// Submits an agent's reply.
pub(crate) async fn send(account: &Account, mail: &Message) -> Result<(), MailError> {
    submit(account, mail.envelope(), mail).await
}

/// Submits an automatic reply with an empty return path (RFC 3834, section 3.3). If the server
/// rejects that, the return path is the mailbox's address.
pub(crate) async fn send_automatic(account: &Account, mail: &Message) -> Result<(), MailError> {
    let envelope = Envelope::new(None, mail.envelope().to().to_vec())
        .map_err(|error| MailError::Undeliverable(error.to_string()))?;
    match submit(account, &envelope, mail).await {
        Err(MailError::Undeliverable(_)) => send(account, mail).await,
        result => result,
    }
}

/// Verifies the connection and the credentials without sending mail.
pub(crate) async fn check(account: &Account) -> Result<(), MailError> {
    quit(within(LOGIN_TIMEOUT, log_in(account)).await?).await;
    Ok(())
}

async fn submit(account: &Account, envelope: &Envelope, mail: &Message) -> Result<(), MailError> {
    let mut connection = within(LOGIN_TIMEOUT, log_in(account)).await?;
    let classify = |error: SmtpError| {
        if error.is_permanent() || error.is_client() {
            return MailError::Undeliverable(error.to_string());
        }
        // Temporary failures are logged, and the server's text may name the recipient.
        let status = error.status().map(|code| format!("temporary rejection ({code})"));
        MailError::Smtp(status.unwrap_or_else(|| error.to_string()))
    };
    let raw = mail.formatted();
    within(SEND_TIMEOUT, async { connection.send(envelope, &raw).await.map_err(classify) }).await?;
    quit(connection).await;
    Ok(())
}

async fn quit(mut connection: AsyncSmtpConnection) {
    // The server has already accepted the mail, so the result does not matter.
    let _ = tokio::time::timeout(QUIT_TIMEOUT, connection.quit()).await;
}

async fn log_in(account: &Account) -> Result<AsyncSmtpConnection, MailError> {
    let config = &account.config;
    let (mechanisms, secret) = match account.secret().await? {
        LoginSecret::Password(password) => (DEFAULT_MECHANISMS, password),
        LoginSecret::AccessToken(token) => (&[Mechanism::Xoauth2][..], token),
    };
    let mut connection = connect(config).await.map_err(|error| MailError::Connect {
        server: config.smtp.to_string(),
        reason: error.to_string(),
    })?;
    match connection.auth(mechanisms, &Credentials::new(config.user.clone(), secret)).await {
        Ok(_) => Ok(connection),
        Err(error) => Err(account.on_login_rejected(&config.smtp, error.to_string()).await),
    }
}

async fn connect(config: &MailboxConfig) -> Result<AsyncSmtpConnection, SmtpError> {
    let server = &config.smtp;
    let mut tls = TlsParameters::builder(server.host.clone());
    for authority in &config.authorities {
        tls = tls.add_root_certificate(Certificate::from_der(authority.to_vec())?);
    }
    let tls = tls.build_rustls()?;
    let (address, hello) = ((server.host.as_str(), server.port), ClientId::default());
    let implicit_tls = (!server.uses_starttls).then(|| tls.clone());
    let mut connection =
        AsyncSmtpConnection::connect_tokio1(address, None, &hello, implicit_tls, None).await?;
    if server.uses_starttls {
        connection.starttls(tls, &hello).await?;
    }
    Ok(connection)
}
