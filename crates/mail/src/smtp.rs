//! Mail submission. Each mail has its own connection, so none is sent into a dead one.

use std::error::Error as _;
use std::net::SocketAddr;
use std::time::Duration;

use i18n::error_text;
use lettre::Message;
use lettre::address::Envelope;
use lettre::transport::smtp::Error as SmtpError;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS, Mechanism};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, TlsParameters};
use lettre::transport::smtp::commands::{Data, Mail, Rcpt};
use lettre::transport::smtp::extension::{ClientId, Extension, MailBodyParameter, MailParameter};
use lettre::transport::smtp::response::Response;
use upstream::outbound::io_error_text;

use crate::account::{Account, LoginSecret};
use crate::config::MailboxConfig;
use crate::error::{MailError, within};
use crate::responses::{SmtpStage, classify_smtp};

const LOGIN_TIMEOUT: Duration = Duration::from_secs(30);
const ENVELOPE_TIMEOUT: Duration = Duration::from_secs(30);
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
        Err(
            MailError::Undeliverable(_) | MailError::SenderRejected(_) | MailError::Credentials(_),
        ) => send(account, mail).await,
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
    let raw = mail.formatted();
    within(ENVELOPE_TIMEOUT, send_envelope(&mut connection, envelope, raw.is_ascii())).await?;
    within(SEND_TIMEOUT, async {
        check_reply(SmtpStage::Content, 2, connection.message(&raw).await)
    })
    .await?;
    quit(connection).await;
    Ok(())
}

/// Sends the commands that precede the mail. `lettre`'s own transaction hides which of them failed.
async fn send_envelope(
    connection: &mut AsyncSmtpConnection,
    envelope: &Envelope,
    is_ascii: bool,
) -> Result<(), MailError> {
    let mut addresses = envelope.to().iter().chain(envelope.from());
    let is_international = addresses.any(|address| !address.to_string().is_ascii());
    let mut parameters = Vec::new();
    for (is_needed, extension, parameter) in [
        (is_international, Extension::SmtpUtfEight, MailParameter::SmtpUtfEight),
        (!is_ascii, Extension::EightBitMime, MailParameter::Body(MailBodyParameter::EightBitMime)),
    ] {
        if is_needed && !connection.server_info().supports_feature(extension) {
            return Err(MailError::Undeliverable(format!("the SMTP server lacks {extension}")));
        }
        parameters.extend(is_needed.then_some(parameter));
    }
    let sender = Mail::new(envelope.from().cloned(), parameters);
    check_reply(SmtpStage::Sender, 2, connection.command(sender).await)?;
    for address in envelope.to() {
        let recipient = Rcpt::new(address.clone(), Vec::new());
        check_reply(SmtpStage::Recipient, 2, connection.command(recipient).await)?;
    }
    check_reply(SmtpStage::Content, 3, connection.command(Data).await)
}

/// Checks that the code of `reply` begins with the digit `class`.
fn check_reply(
    stage: SmtpStage,
    class: u16,
    reply: Result<Response, SmtpError>,
) -> Result<(), MailError> {
    match reply {
        Ok(reply) if u16::from(reply.code()) / 100 == class => Ok(()),
        Ok(reply) => Err(MailError::Smtp(format!("unexpected reply {}", reply.code()))),
        // A parse error may quote the reply, and so name the recipient.
        Err(error) if error.is_response() => {
            Err(MailError::Smtp("incomplete or invalid reply".to_owned()))
        }
        Err(error) => {
            Err(rejection(stage, &error).unwrap_or_else(|| MailError::Smtp(error.to_string())))
        }
    }
}

/// Classifies `error` if it is a reply of the server.
fn rejection(stage: SmtpStage, error: &SmtpError) -> Option<MailError> {
    let text = error.source().map(ToString::to_string).unwrap_or_default();
    Some(classify_smtp(stage, error.status()?.into(), &text))
}

async fn quit(mut connection: AsyncSmtpConnection) {
    // The server has already accepted the mail, so the result does not matter.
    let _ = tokio::time::timeout(QUIT_TIMEOUT, connection.quit()).await;
}

async fn log_in(account: &Account) -> Result<AsyncSmtpConnection, MailError> {
    let config = &account.config;
    let unreachable = |why| MailError::Connect { server: config.smtp.to_string(), why };
    let addresses =
        config.resolve(&config.smtp).await.map_err(|error| unreachable(io_error_text(&error)))?;
    let mut connection = connect(config, &addresses).await.map_err(|error| {
        rejection(SmtpStage::Greeting, &error)
            .unwrap_or_else(|| unreachable(error_text!("channel-external-error", error)))
    })?;
    let Some((user, method)) = &config.smtp_login else { return Ok(connection) };
    let (mechanisms, secret) = match account.secret(method).await? {
        LoginSecret::Password(password) => (DEFAULT_MECHANISMS, password),
        LoginSecret::AccessToken(token) => (&[Mechanism::Xoauth2][..], token),
    };
    let Err(error) = connection.auth(mechanisms, &Credentials::new(user.clone(), secret)).await
    else {
        return Ok(connection);
    };
    let reason = match rejection(SmtpStage::Login, &error) {
        Some(MailError::Credentials(reason)) => reason,
        Some(other) => return Err(other),
        // The server offers no suitable mechanism, or rejects a token with a challenge.
        None if error.is_client() => error.to_string(),
        None => return Err(MailError::Smtp(error.to_string())),
    };
    Err(account.on_login_rejected(&config.smtp, reason).await)
}

async fn connect(
    config: &MailboxConfig,
    addresses: &[SocketAddr],
) -> Result<AsyncSmtpConnection, SmtpError> {
    let server = &config.smtp;
    let mut tls = TlsParameters::builder(server.host.clone());
    for authority in config.authorities.iter().cloned().chain(upstream::outbound::extra_roots()) {
        tls = tls.add_root_certificate(Certificate::from_der(authority.to_vec())?);
    }
    let tls = tls.build_rustls()?;
    let hello = ClientId::Domain(config.smtp_helo.clone());
    let implicit_tls = (!server.uses_starttls).then(|| tls.clone());
    let mut connection =
        AsyncSmtpConnection::connect_tokio1(addresses, None, &hello, implicit_tls, None).await?;
    if server.uses_starttls {
        connection.starttls(tls, &hello).await?;
    }
    Ok(connection)
}
