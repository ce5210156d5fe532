//! An IMAP connection that reads one folder, with a time limit on every command.
//!
//! After the login, responses are read here instead of through `async_imap`'s helpers. Those report
//! a rejected or interrupted `FETCH` or `SEARCH` as an empty result, which would skip mail.

mod filter;
mod folders;

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use async_imap::error::Error as ImapError;
use async_imap::imap_proto::{
    AttributeValue, Capability, MailboxDatum, RequestId, Response, ResponseCode, Status,
};
use async_imap::{Authenticator, Client, Session};
use data_encoding::BASE64_NOPAD;
use i18n::error_text;
use jiff::Timestamp;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, timeout_at};
use tokio_io_timeout::TimeoutReader;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use upstream::outbound::io_error_text;

use self::filter::ResponseFilter;
use crate::account::{Account, LoginSecret};
use crate::config::MailboxConfig;
use crate::error::{MailError, within};
use crate::responses::classify_imap;

type ImapStream = ResponseFilter<Pin<Box<TimeoutReader<TlsStream<TcpStream>>>>>;

/// The time limit of a command, and of the server's silence during an `IDLE` or a download.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(30);
/// The slowest tolerated download, in bytes per second.
const DOWNLOAD_RATE_MIN: u32 = 100_000;
/// The duration of one `IDLE`, which bounds the delay after a lost notification or connection.
const IDLE_DURATION: Duration = Duration::from_secs(15);
/// The polling interval for servers without `IDLE`.
const POLL_INTERVAL: Duration = Duration::from_secs(10);
/// The size of the largest mail that is downloaded whole. It fits 25 MB of encoded attachments.
const MAIL_BYTES_MAX: u32 = 40 << 20;
/// How much of a larger mail is downloaded.
const PREVIEW_BYTES: u32 = 1 << 20;
const REMARKS_BYTES_MAX: usize = 1_000;

/// The server's metadata of a mail.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct MailSummary {
    pub uid: u32,
    pub bytes: u32,
    /// The `INTERNALDATE`, in Unix seconds.
    pub arrived_at: i64,
    pub is_seen: bool,
}

impl MailSummary {
    pub fn is_oversized(self) -> bool {
        self.bytes > MAIL_BYTES_MAX
    }

    /// Identifies a delivery independently of its UID and content.
    pub fn fingerprint(self) -> String {
        format!("{}+{}", self.arrived_at, self.bytes)
    }
}

/// An authenticated connection. It must be dropped after an error or a cancelled call.
pub(crate) struct ImapConnection {
    session: Session<ImapStream>,
    pub uid_validity: u32,
    /// The highest UID that the folder had assigned when it was opened.
    pub last_uid: u32,
    supports_idle: bool,
    /// Whether the server has announced mail since the last wait.
    has_new_mail: bool,
    /// The text of the current command's status responses, which may explain missing data.
    remarks: String,
}

impl ImapConnection {
    /// Connects, logs in and opens the configured folder.
    pub async fn open(account: &Account) -> Result<Self, MailError> {
        let secret = account.secret(&account.config.login).await?;
        let session = within(COMMAND_TIMEOUT, log_in(account, secret)).await?;
        let mut connection = Self {
            session,
            uid_validity: 0,
            last_uid: 0,
            supports_idle: false,
            has_new_mail: false,
            remarks: String::new(),
        };
        connection.run("CAPABILITY", |_| {}).await?;

        let (mut validity, mut next_uid) = (None, None);
        let examine = format!("EXAMINE {}", quote(&encode_folder(&account.config.folder)));
        let read_codes = |response: &Response<'_>| {
            if let Response::Data { outcome, .. } = response {
                match outcome.code {
                    Some(ResponseCode::UidValidity(value)) => validity = Some(value),
                    Some(ResponseCode::UidNext(value)) => next_uid = Some(value),
                    _ => {}
                }
            }
        };
        connection.run(&examine, read_codes).await?;
        connection.uid_validity =
            validity.ok_or_else(|| MailError::Imap(error_text!("channel-imap-no-uidvalidity")))?;
        connection.last_uid = match next_uid {
            Some(next) => next.saturating_sub(1),
            None => connection.search("UID *").await?.pop().unwrap_or(0),
        };
        Ok(connection)
    }

    /// Replaces a failed connection. Fails if the folder's UIDs have changed meanwhile.
    pub async fn reopen(&mut self, account: &Account) -> Result<(), MailError> {
        let reopened = Self::open(account).await?;
        if reopened.uid_validity != self.uid_validity {
            return Err(MailError::Imap(error_text!("channel-imap-uidvalidity-changed")));
        }
        *self = Self { has_new_mail: true, ..reopened };
        Ok(())
    }

    /// Returns the UIDs that match `criteria`, in ascending order.
    pub async fn search(&mut self, criteria: &str) -> Result<Vec<u32>, MailError> {
        let mut uids = Vec::new();
        self.run(&format!("UID SEARCH {criteria}"), |response| {
            if let Response::MailboxData(MailboxDatum::Search(found)) = response {
                uids.extend_from_slice(found);
            }
        })
        .await?;
        uids.sort_unstable();
        Ok(uids)
    }

    /// Returns a mail's metadata, or `None` if the mail has left the folder.
    pub async fn summary(&mut self, uid: u32) -> Result<Option<MailSummary>, MailError> {
        let now = Timestamp::now();
        let mut summary = None;
        self.run(&format!("UID FETCH {uid} (RFC822.SIZE INTERNALDATE FLAGS)"), |response| {
            for attribute in attributes_of(response, uid) {
                let summary = summary.get_or_insert(MailSummary {
                    uid,
                    arrived_at: now.as_second(),
                    ..MailSummary::default()
                });
                match attribute {
                    AttributeValue::Rfc822Size(bytes) => summary.bytes = *bytes,
                    AttributeValue::InternalDate(date) => {
                        let date = Timestamp::strptime("%d-%b-%Y %H:%M:%S %z", date.trim());
                        summary.arrived_at = date.unwrap_or(now).as_second();
                    }
                    AttributeValue::Flags(flags) => {
                        summary.is_seen =
                            flags.iter().any(|flag| flag.eq_ignore_ascii_case("\\Seen"));
                    }
                    _ => {}
                }
            }
        })
        .await?;
        if summary.is_none() {
            // An overloaded server may omit a mail that still exists.
            let error = self.missing_data_error();
            if !matches!(error, MailError::Imap(_))
                || self.search(&format!("UID {uid}")).await?.contains(&uid)
            {
                return Err(error);
            }
        }
        Ok(summary)
    }

    fn missing_data_error(&self) -> MailError {
        classify_imap(&format!("FETCH returned no data:{}", self.remarks))
    }

    /// Downloads a mail, or the beginning of an oversized one.
    pub async fn download(&mut self, mail: MailSummary) -> Result<Vec<u8>, MailError> {
        let bytes_max = if mail.is_oversized() { PREVIEW_BYTES } else { MAIL_BYTES_MAX };
        let transfer = Duration::from_secs((mail.bytes.min(bytes_max) / DOWNLOAD_RATE_MIN).into());
        let section = format!("[]<0.{bytes_max}>");
        let raw =
            within(COMMAND_TIMEOUT + transfer, self.fetch_section(mail.uid, &section)).await?;
        if raw.is_empty() && mail.bytes > 0 { Err(self.missing_data_error()) } else { Ok(raw) }
    }

    pub async fn download_headers(&mut self, uid: u32) -> Result<Vec<u8>, MailError> {
        within(COMMAND_TIMEOUT, self.fetch_section(uid, &format!("[HEADER]<0.{PREVIEW_BYTES}>")))
            .await
    }

    async fn fetch_section(&mut self, uid: u32, section: &str) -> Result<Vec<u8>, MailError> {
        let mut raw = None;
        self.execute(&format!("UID FETCH {uid} (BODY.PEEK{section})"), |response| {
            for attribute in attributes_of(response, uid) {
                if let AttributeValue::BodySection { data: Some(data), .. } = attribute {
                    raw = Some(data.to_vec());
                }
            }
        })
        .await?;
        raw.ok_or_else(|| self.missing_data_error())
    }

    /// Waits until the folder may have new mail, or for one polling period.
    pub async fn wait_for_mail(&mut self) -> Result<(), MailError> {
        if !self.has_new_mail {
            if self.supports_idle {
                within(IDLE_DURATION + COMMAND_TIMEOUT, self.idle()).await?;
            } else {
                sleep(POLL_INTERVAL).await;
            }
            self.run("NOOP", |_| {}).await?;
        }
        self.has_new_mail = false;
        Ok(())
    }

    async fn idle(&mut self) -> Result<(), MailError> {
        let tag = self.session.run_command("IDLE").await?;
        let mut is_idling = false;
        while !is_idling {
            let on_response =
                |response: &Response<'_>| is_idling = matches!(response, Response::Continue(_));
            match self.read(&tag, on_response).await {
                Ok(false) => {}
                // Some proxies advertise `IDLE` but reject it. A lost connection fails the next command.
                Ok(true) | Err(MailError::Imap(_)) => {
                    self.supports_idle = false;
                    return Ok(());
                }
                Err(error) => return Err(error),
            }
        }
        let deadline = Instant::now() + IDLE_DURATION;
        while !self.has_new_mail {
            let Ok(is_complete) = timeout_at(deadline, self.read(&tag, |_| {})).await else {
                break;
            };
            if is_complete? {
                return Ok(());
            }
        }
        self.session.run_command_untagged("DONE").await?;
        while !self.read(&tag, |_| {}).await? {}
        Ok(())
    }

    async fn run(
        &mut self,
        command: &str,
        on_response: impl FnMut(&Response<'_>),
    ) -> Result<(), MailError> {
        within(COMMAND_TIMEOUT, self.execute(command, on_response)).await
    }

    async fn execute(
        &mut self,
        command: &str,
        mut on_response: impl FnMut(&Response<'_>),
    ) -> Result<(), MailError> {
        self.remarks.clear();
        let tag = self.session.run_command(command).await?;
        while !self.read(&tag, &mut on_response).await? {}
        Ok(())
    }

    /// Reads one response, and returns whether it completes `command`. Cancel-safe.
    async fn read(
        &mut self,
        command: &RequestId,
        on_response: impl FnOnce(&Response<'_>),
    ) -> Result<bool, MailError> {
        let response = self.session.read_response().await.map_err(ImapError::Io)?;
        let response = response.ok_or(ImapError::ConnectionLost)?;
        if let Response::Done { outcome, .. } | Response::Data { outcome, .. } = response.parsed()
            && self.remarks.len() < REMARKS_BYTES_MAX
        {
            self.remarks.extend([" ", outcome.information.as_deref().unwrap_or_default()]);
        }
        match response.parsed() {
            Response::Done { tag, status: Status::Ok, .. } => return Ok(tag == command),
            Response::Done { outcome, .. } | Response::Data { status: Status::Bye, outcome } => {
                let reason = outcome.information.as_deref().unwrap_or("rejected");
                return Err(classify_imap(reason));
            }
            Response::MailboxData(MailboxDatum::Exists(_)) => self.has_new_mail = true,
            Response::Capabilities(list) => {
                self.supports_idle = list.contains(&Capability::Atom("IDLE".into()));
            }
            other => on_response(other),
        }
        Ok(false)
    }
}

fn attributes_of<'a>(response: &'a Response<'a>, uid: u32) -> &'a [AttributeValue<'a>] {
    match response {
        Response::Fetch(_, attributes) if attributes.contains(&AttributeValue::Uid(uid)) => {
            attributes
        }
        _ => &[],
    }
}

impl From<ImapError> for MailError {
    fn from(error: ImapError) -> Self {
        Self::Imap(match error {
            ImapError::Io(error) if error.kind() == io::ErrorKind::TimedOut => {
                return Self::TimedOut(COMMAND_TIMEOUT);
            }
            // Parse errors quote the receive buffer, which may hold a mail.
            ImapError::Io(error) if error.kind() == io::ErrorKind::Other => {
                error_text!("channel-invalid-response")
            }
            error => error_text!("channel-server-reply", reply = error),
        })
    }
}

async fn log_in(account: &Account, secret: LoginSecret) -> Result<Session<ImapStream>, MailError> {
    let MailboxConfig { imap: server, user, .. } = &account.config;
    let client =
        connect(&account.config).await.map_err(|error| match error.downcast::<MailError>() {
            Ok(rejection) => rejection,
            Err(error) if error.kind() == io::ErrorKind::TimedOut => {
                MailError::TimedOut(COMMAND_TIMEOUT)
            }
            Err(error) => {
                MailError::Connect { server: server.to_string(), why: io_error_text(&error) }
            }
        })?;
    let session = match secret {
        // Nearly all servers support LOGIN, but its quoted strings are limited to ASCII.
        LoginSecret::Password(password) if user.is_ascii() && password.is_ascii() => {
            client.login(user, password).await
        }
        LoginSecret::Password(password) => {
            client.authenticate("PLAIN", SaslResponse(format!("\0{user}\0{password}"))).await
        }
        LoginSecret::AccessToken(token) => {
            let response = format!("user={user}\x01auth=Bearer {token}\x01\x01");
            client.authenticate("XOAUTH2", SaslResponse(response)).await
        }
    };
    match session.map_err(|(error, _)| error) {
        Err(ImapError::No(reason) | ImapError::Bad(reason)) => {
            // Extract the server's words from `async_imap`'s debug formatting.
            let words = reason.split('"').nth(1).unwrap_or(&reason);
            Err(match classify_imap(words) {
                MailError::Credentials(reason) => account.on_login_rejected(server, reason).await,
                MailError::Imap(why) => account.on_login_rejected(server, why.message).await,
                other => other,
            })
        }
        session => Ok(session?),
    }
}

/// Opens a verified TLS connection, and consumes the server's greeting.
async fn connect(config: &MailboxConfig) -> io::Result<Client<ImapStream>> {
    let server = &config.imap;
    let mut stream = TcpStream::connect(config.resolve(server).await?.as_slice()).await?;
    stream.set_nodelay(true)?;
    if server.uses_starttls {
        let mut client = Client::new(stream);
        check_greeting(client.read_response().await?.as_ref().map(|data| data.parsed()))?;
        let upgrade = client.run_command_and_check_ok("STARTTLS", None).await;
        upgrade.map_err(|reply| {
            let why = error_text!("channel-starttls-failed", reply);
            io::Error::other(MailError::Connect { server: server.to_string(), why })
        })?;
        stream = client.into_inner();
    }
    let mut roots = upstream::outbound::system_roots();
    roots.add_parsable_certificates(config.authorities.iter().cloned());
    let tls = ClientConfig::builder_with_provider(upstream::outbound::crypto_provider())
        .with_safe_default_protocol_versions()
        .map_err(io::Error::other)?
        .with_root_certificates(roots)
        .with_no_client_auth();
    let name = ServerName::try_from(server.host.clone()).map_err(io::Error::other)?;
    let mut stream =
        TimeoutReader::new(TlsConnector::from(Arc::new(tls)).connect(name, stream).await?);
    stream.set_timeout(Some(COMMAND_TIMEOUT));
    let mut client = Client::new(ResponseFilter::new(Box::pin(stream)));
    if !server.uses_starttls {
        check_greeting(client.read_response().await?.as_ref().map(|data| data.parsed()))?;
    }
    Ok(client)
}

/// Fails with a wrapped [`MailError`] if the server declines the connection.
fn check_greeting(greeting: Option<&Response<'_>>) -> io::Result<()> {
    if let Some(Response::Data { status: Status::Bye, outcome }) = greeting {
        return Err(io::Error::other(classify_imap(
            outcome.information.as_deref().unwrap_or("rejected"),
        )));
    }
    Ok(())
}

/// A single SASL response. A further challenge describes an error and gets an empty response.
struct SaslResponse(String);

impl Authenticator for SaslResponse {
    type Response = String;

    fn process(&mut self, _challenge: &[u8]) -> String {
        std::mem::take(&mut self.0)
    }
}

/// Formats `text` as a quoted string, without any control characters.
pub(crate) fn quote(text: &str) -> String {
    format!("\"{}\"", text.replace(char::is_control, "").replace('\\', "\\\\").replace('"', "\\\""))
}

/// Encodes a folder's name in modified UTF-7 (RFC 3501, section 5.1.3).
pub(crate) fn encode_folder(name: &str) -> String {
    let is_printable = |unit: &u16| (0x20..0x7f).contains(unit);
    let units: Vec<u16> = name.encode_utf16().collect();
    let encode = |run: &[u16]| {
        if run.iter().all(is_printable) {
            return String::from_utf16_lossy(run).replace('&', "&-");
        }
        let bytes: Vec<u8> = run.iter().flat_map(|unit| unit.to_be_bytes()).collect();
        format!("&{}-", BASE64_NOPAD.encode(&bytes).replace('/', ","))
    };
    units.chunk_by(|a, b| is_printable(a) == is_printable(b)).map(encode).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folder_names_are_encoded_and_quoted() {
        assert_eq!(encode_folder("R&D/台北/日本語"), "R&-D/&U,BTFw-/&ZeVnLIqe-");
        assert_eq!(quote("a\"b\\\r\nc"), r#""a\"b\\c""#);
    }
}
