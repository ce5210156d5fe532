//! Tests against scripted servers, for the responses that Dovecot and Postfix do not produce.

use std::fs;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use data_encoding::BASE64;
use rustls::ServerConfig;
use rustls::pki_types::PrivatePkcs8KeyDer;
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;
use tokio::time::{self, Instant};
use tokio_rustls::TlsAcceptor;

use crate::account::Account;
use crate::cursor::MailCursor;
use crate::download::{MailDownload, MailDownloader};
use crate::error::MailError;
use crate::imap::{ImapConnection, MailSummary};
use crate::reader::MailReader;
use crate::{MailboxToml, smtp};

const MAIL: &str = "From: a@customer.test\r\n\r\n";

struct ScriptedServer {
    account: Account,
    received: Arc<Mutex<Vec<String>>>,
    _dir: TempDir,
}

impl ScriptedServer {
    /// Starts a server that answers each line with `respond(line)`, unless that is empty.
    async fn start(
        keys: &str,
        greeting: &'static str,
        respond: impl Fn(&str) -> String + Copy + Send + 'static,
    ) -> Self {
        let identity = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
        let key = PrivatePkcs8KeyDer::from(identity.signing_key.serialize_der());
        let tls = ServerConfig::builder_with_provider(upstream::outbound::crypto_provider())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(vec![identity.cert.der().clone()], key.into());
        let tls = TlsAcceptor::from(Arc::new(tls.unwrap()));
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let received = Arc::new(Mutex::new(Vec::<String>::new()));
        let log = received.clone();
        tokio::spawn(async move {
            loop {
                let (stream, log) = (listener.accept().await.unwrap().0, log.clone());
                stream.set_nodelay(true).unwrap();
                let mut lines = BufReader::new(tls.accept(stream).await.unwrap()).lines();
                tokio::spawn(async move {
                    let mut reply = greeting.to_owned();
                    loop {
                        if !reply.is_empty() {
                            reply += "\r\n";
                            lines.get_mut().write_all(reply.as_bytes()).await.unwrap();
                        }
                        let Ok(Some(line)) = lines.next_line().await else { return };
                        reply = respond(&line);
                        log.lock().unwrap().push(line);
                    }
                });
            }
        });
        let dir = tempfile::tempdir().unwrap();
        for (name, text) in [("ca", identity.cert.pem().as_str()), ("own", "1"), ("relay", "2")] {
            fs::write(dir.path().join(name), text).unwrap();
        }
        let table = format!(
            "name = 'support'\nqueue = 'mail'\naddress = 'support@shop.test'\nca_file = 'ca'\n\
             imap = 'imaps://{address}'\nsmtp = 'smtps://{address}'\npassword_file = 'own'\n{keys}"
        );
        let config = toml::from_str::<MailboxToml>(&table).unwrap().validate(dir.path()).unwrap();
        Self { account: Account::new(config), received, _dir: dir }
    }

    /// Serves two mails. Commands that contain `trigger` get `fault`, in which `TAG` is their tag.
    async fn imap(trigger: &'static str, fault: &'static str) -> Self {
        Self::start("", "* OK ready", move |line| {
            let Some((tag, command)) = line.split_once(' ') else { return String::new() };
            let data = match command.split(' ').collect::<Vec<_>>()[..] {
                _ if command.contains(trigger) => return fault.replace("TAG", tag),
                ["CAPABILITY"] => "CAPABILITY IMAP4rev1 IDLE".to_owned(),
                ["UID", "SEARCH", ..] => "SEARCH 1 2".to_owned(),
                ["UID", "FETCH", uid, _] => {
                    format!("{uid} FETCH (UID {uid} BODY[] {{{}}}\r\n{MAIL})", MAIL.len())
                }
                ["UID", "FETCH", uid, ..] => format!("{uid} FETCH (UID {uid} RFC822.SIZE 25)"),
                _ => "OK [UIDVALIDITY 1] ok".to_owned(),
            };
            format!("* {data}\r\n{tag} OK done")
        })
        .await
    }

    /// Accepts mail, but answers the lines that begin with `trigger` with `fault`.
    async fn smtp(keys: &str, trigger: &'static str, fault: &'static str) -> Self {
        Self::start(keys, "220 ready", move |line| {
            let reply = match line.split(' ').next() {
                _ if line.starts_with(trigger) => fault,
                Some("EHLO") => "250-test\r\n250 AUTH PLAIN",
                Some("DATA") => "354 continue",
                Some("AUTH" | "MAIL" | "RCPT" | "." | "QUIT") => "250 ok",
                _ => "",
            };
            reply.to_owned()
        })
        .await
    }

    /// Tries the first mail up to three times, `interval_secs` apart.
    async fn download(&self, interval_secs: u64) -> Result<MailDownload, MailError> {
        let cursor = MailCursor::initial(String::new(), 0, 0, 0);
        let (mut downloader, mut attempts) = (MailDownloader::default(), 0);
        loop {
            let mut connection = ImapConnection::open(&self.account).await?;
            let result = downloader.download(&self.account, &mut connection, &cursor, 1).await;
            attempts += 1;
            if result.is_ok() || attempts == 3 {
                return result;
            }
            time::pause();
            time::advance(Duration::from_secs(interval_secs)).await;
            time::resume();
        }
    }
}

#[tokio::test]
async fn server_failures_are_never_charged_to_a_mail() {
    for fault in ["TAG NO Failure", "TAG NO [SERVERBUG] Oops", "* BYE Busy", "TAG OK Nothing"] {
        ScriptedServer::imap("FETCH", fault).await.download(3_600).await.unwrap_err();
    }
}

#[tokio::test]
async fn unparsable_response_does_not_block_the_folder() {
    let opened = "* FLAGS (\\Seen \"ярлик)\r\n* XNEW 1\r\n* OK [UIDVALIDITY 1] ok\r\nTAG OK Готово";
    let mail = ScriptedServer::imap("EXAMINE", opened).await.download(0).await.unwrap();
    assert!(matches!(mail, MailDownload::Complete { raw, .. } if raw == MAIL.as_bytes()));
}

#[tokio::test]
async fn mail_keeps_its_time_of_arrival_in_the_mailbox() {
    let summary = "* 1 FETCH (UID 1 RFC822.SIZE 25 INTERNALDATE \"21-Dec-2026 10:44:00 +0200\")\r\nTAG OK done";
    let server = ScriptedServer::imap("INTERNALDATE", summary).await;
    let mut connection = ImapConnection::open(&server.account).await.unwrap();
    let mut cursor = MailCursor::initial(String::new(), 0, 0, 0);
    let mail = MailReader::default().read(&server.account, &mut connection, &mut cursor, 1).await;
    assert_eq!(mail.unwrap().unwrap().message.arrived_at_ms, Some(1_797_842_640_000));
}

#[tokio::test]
async fn throttling_reports_its_delay() {
    for (trigger, fault, delay) in [
        (
            "FETCH 1",
            "TAG NO Request is throttled. Suggested Backoff Time: 9000 milliseconds",
            Some(9),
        ),
        (
            "LOGIN",
            "TAG BAD Request is throttled. Suggested Backoff Time: 5000 milliseconds",
            Some(5),
        ),
        ("FETCH 1", "TAG OK [THROTTLED] Success", None),
    ] {
        let result = ScriptedServer::imap(trigger, fault).await.download(3_600).await;
        let Err(MailError::Throttled { retry_after, .. }) = result else { panic!("{result:?}") };
        assert_eq!(retry_after, delay.map(Duration::from_secs));
    }
}

#[tokio::test]
async fn mail_that_alone_keeps_failing_is_reduced_to_its_headers() {
    let server = ScriptedServer::imap("1 (BODY.PEEK[]", "TAG NO [UNAVAILABLE] Later").await;
    server.download(60).await.unwrap_err();
    let mail = server.download(600).await.unwrap();
    assert!(matches!(mail, MailDownload::Unreadable { headers, .. } if headers == MAIL.as_bytes()));
}

#[tokio::test]
async fn silent_server_fails_within_half_a_minute() {
    for (trigger, fault) in [("IDLE", "+ idling"), ("BODY", "* 1 FETCH (UID 1 BODY[] {999}")] {
        let server = ScriptedServer::imap(trigger, fault).await;
        let mut connection = ImapConnection::open(&server.account).await.unwrap();
        let large = MailSummary { uid: 1, bytes: 30 << 20, ..MailSummary::default() };
        time::pause();
        let start = Instant::now();
        // Frequent timers keep the paused clock from overtaking the sockets.
        let ticker = tokio::spawn(async {
            loop {
                time::sleep(Duration::from_millis(10)).await;
            }
        });
        let result = match trigger {
            "IDLE" => connection.wait_for_mail().await,
            _ => connection.download(large).await.map(drop),
        };
        assert!(matches!(result, Err(MailError::TimedOut(_))), "{result:?}");
        assert!(start.elapsed() < Duration::from_secs(35));
        ticker.abort();
        time::resume();
    }
}

#[tokio::test]
async fn rejected_idle_falls_back_to_polling() {
    let server = ScriptedServer::imap("IDLE", "TAG BAD Unknown command").await;
    ImapConnection::open(&server.account).await.unwrap().wait_for_mail().await.unwrap();
}

fn reply() -> lettre::Message {
    let mail = lettre::Message::builder().from("support@shop.test".parse().unwrap());
    mail.to("a@customer.test".parse().unwrap()).body("Hello".to_owned()).unwrap()
}

#[tokio::test]
async fn smtp_uses_its_own_login_and_greeting() {
    let login = |text: &str| format!("AUTH PLAIN {}", BASE64.encode(text.as_bytes()));
    for (keys, second_command) in [
        ("", login("\0support@shop.test\x001")),
        ("smtp_user = 'key'\nsmtp_password_file = 'relay'", login("\0key\x002")),
        ("smtp_auth = false", "MAIL FROM:<support@shop.test>".to_owned()),
    ] {
        let keys = format!("smtp_helo = 'kyiv.shop.test'\n{keys}");
        let server = ScriptedServer::smtp(&keys, "QUIT", "421 closing").await;
        smtp::send(&server.account, &reply()).await.unwrap();
        assert_eq!(
            server.received.lock().unwrap()[..2],
            ["EHLO kyiv.shop.test", second_command.as_str()]
        );
    }
}

#[tokio::test]
async fn quota_is_retried_at_every_stage() {
    for trigger in ["EHLO", "AUTH", "MAIL", "RCPT", "DATA", "."] {
        let server = ScriptedServer::smtp("", trigger, "550-5.4.5 Not\r\n550 5.4.5 today").await;
        let result = smtp::send(&server.account, &reply()).await;
        assert!(matches!(result, Err(MailError::Throttled { .. })), "{trigger}: {result:?}");
    }
}

#[tokio::test]
async fn acknowledgement_survives_a_rejected_empty_return_path() {
    let server = ScriptedServer::smtp("", "MAIL FROM:<>", "501 5.1.7 Invalid address").await;
    smtp::send_automatic(&server.account, &reply()).await.unwrap();
}
