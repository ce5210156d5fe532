//! Passwords, TLS and XOAUTH2. The token endpoint is simulated; Dovecot asks it to verify tokens.

use std::collections::BTreeMap;
use std::io::{self, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::Command;
use std::thread;

use data_encoding::BASE64URL_NOPAD;
use percent_encoding::percent_decode_str;
use phone_lab::network::run_isolated;
use ring::signature::{RSA_PKCS1_2048_8192_SHA256, RsaKeyPair, UnparsedPublicKey};
use rustls::pki_types::PrivatePkcs8KeyDer;
use rustls::pki_types::pem::PemObject;
use serde_json::{Value, json};

use super::{ACKNOWLEDGEMENT, MailCentre, guide_example};
use crate::world::{expect_success, json as parse, text};

/// The provider's address, as in Dovecot's `oauth2.conf`.
const PROVIDER: &str = "127.0.0.1:8080";
const CLIENT_SECRET: &str = "a~b&c=d+e";

struct OAuthProvider {
    service_account: RsaKeyPair,
    /// The user of each issued token. A token is its index, and the first one is revoked.
    tokens: Vec<String>,
}

impl OAuthProvider {
    fn start(service_account_key: &str) {
        let key = PrivatePkcs8KeyDer::from_pem_slice(service_account_key.as_bytes()).expect("PEM");
        let service_account = RsaKeyPair::from_pkcs8(key.secret_pkcs8_der()).expect("an RSA key");
        let mut provider = Self { service_account, tokens: Vec::new() };
        let listener = TcpListener::bind(PROVIDER).expect("a free port");
        thread::spawn(move || {
            for stream in listener.incoming() {
                // Dovecot may close a connection unused.
                let _ = provider.serve(BufReader::new(stream.expect("a connection")));
            }
        });
    }

    fn serve(&mut self, mut stream: BufReader<TcpStream>) -> io::Result<()> {
        let (_, headers) = test_support::read_http_head(&mut stream)?;
        assert_eq!(headers["content-type"], "application/x-www-form-urlencoded");
        let mut body = vec![0; headers["content-length"].parse().expect("a number")];
        stream.read_exact(&mut body)?;
        let fields = text(&body).split('&').filter_map(|field| field.split_once('='));
        let form = fields
            .map(|(name, value)| (name, percent_decode_str(value).decode_utf8_lossy().into()));
        let (status, body) = match self.respond(&form.collect()) {
            Some(body) => ("200 OK", body.to_string()),
            None => ("401 Unauthorized", json!({ "error": "invalid_client" }).to_string()),
        };
        let head =
            format!("HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: {}", body.len());
        write!(stream.get_mut(), "{head}\r\n\r\n{body}")
    }

    fn respond(&mut self, form: &BTreeMap<&str, String>) -> Option<Value> {
        if let Some(token) = form.get("token") {
            let index: usize = token.parse().ok()?;
            return Some(json!({ "active": index > 0, "email": self.tokens[index] }));
        }
        let user = match form["grant_type"].as_str() {
            "urn:ietf:params:oauth:grant-type:jwt-bearer" => self.verify(&form["assertion"]),
            _ if form["client_id"] != "CLIENT_ID" || form["client_secret"] != CLIENT_SECRET => {
                return None;
            }
            "client_credentials" if form["scope"] == "https://outlook.office365.com/.default" => {
                "microsoft@shop.test".to_owned()
            }
            "refresh_token" if form["refresh_token"] == "1//refresh" => {
                "sales@shop.test".to_owned()
            }
            _ => return None,
        };
        let token = self.tokens.len().to_string();
        self.tokens.push(user);
        Some(json!({ "access_token": token, "token_type": "Bearer", "expires_in": 3599 }))
    }

    /// Verifies a service account's assertion, and returns its subject.
    fn verify(&self, assertion: &str) -> String {
        let decode = |part: &str| BASE64URL_NOPAD.decode(part.as_bytes()).expect("base64url");
        let (signed, signature) = assertion.rsplit_once('.').expect("a JWT");
        let key =
            UnparsedPublicKey::new(&RSA_PKCS1_2048_8192_SHA256, self.service_account.public());
        key.verify(signed.as_bytes(), &decode(signature)).expect("a valid signature");
        let claims = parse(text(&decode(signed.split_once('.').expect("a JWT").1)));
        assert_eq!(claims["iss"], "gateway@project.test");
        assert_eq!(claims["scope"], "https://mail.google.com/");
        assert_eq!(claims["aud"], format!("http://{PROVIDER}/token"));
        claims["sub"].as_str().expect("a user").to_owned()
    }
}

/// Returns a mailbox that uses STARTTLS for IMAP and implicit TLS for SMTP, unlike the guide's.
fn oauth_mailbox(user: &str, oauth: &str) -> String {
    let table =
        MailCentre::acknowledging_mailbox().replace("support", user).replace("password_file", "#");
    let table = table.replace("imaps:", "imap:").replace("smtp:", "smtps:");
    format!("{table}{oauth}\ntoken_url = 'http://{PROVIDER}/token'\n")
}

/// Asserts whether `gateway check` accepts `mailbox`, and that it prints `expected`.
#[track_caller]
fn assert_check(centre: &MailCentre, mailbox: &str, is_accepted: bool, expected: &str) {
    let config = format!("identity = 'gateway.identity'\nsite = 'kyiv'\n{mailbox}");
    let config = centre.write_file("check.toml", config);
    let output = centre.fixture.world.run_as_operator(&["gateway", "check", "--config", &config]);
    let words =
        [text(&output.stdout), text(&output.stderr)].into_iter().flat_map(str::split_whitespace);
    let printed = words.collect::<Vec<_>>().join(" ");
    assert!(output.status.success() == is_accepted && printed.contains(expected), "{printed}");
}

#[test]
fn microsoft_and_google_grants_log_in_with_xoauth2() {
    run_isolated(async || {
        let centre = MailCentre::start("mail-oauth");
        let key = Command::new("openssl").args(["genpkey", "-quiet", "-algorithm", "RSA"]).output();
        let key = expect_success(key.expect("openssl starts"));
        OAuthProvider::start(&key);
        let account = json!({ "client_email": "gateway@project.test", "private_key": key });
        centre.write_file("google.json", account.to_string());
        centre.write_file("refresh.token", "1//refresh\n");
        let consent = "[mailbox.oauth]\nprovider = 'google'\nclient_id = 'CLIENT_ID'\n\
                       client_secret_file = 'microsoft.secret'\nrefresh_token_file = 'refresh.token'";
        let grants = [
            ("microsoft", guide_example("tenant")),
            ("google", guide_example("service_account_file")),
            ("sales", consent),
        ];
        let mailboxes = grants.map(|(user, oauth)| oauth_mailbox(user, oauth));
        centre.write_file("microsoft.secret", "expired");
        assert_check(&centre, &mailboxes[0], false, "invalid_client");

        centre.write_file("microsoft.secret", CLIENT_SECRET);
        let gateway = centre.start_reader(&mailboxes.concat());
        assert!(centre.log(&gateway).contains("rejected the login"), "the revoked token");
        for ((user, _), customer) in grants.into_iter().zip(["olena", "taras", "away"]) {
            let from = format!("{customer}@customer.test");
            centre.servers.deliver(&from, user, format!("From: {from}\n\nHello").as_bytes());
            let sent = centre.servers.wait_for_mail(customer, ACKNOWLEDGEMENT);
            assert!(sent.from().expect("a sender").contains(&format!("{user}@shop.test")));
        }
    });
}

#[test]
fn check_verifies_the_password_folder_and_encryption() {
    run_isolated(async || {
        let centre = MailCentre::start("mail-check");
        let mailbox = MailCentre::mailbox().replace("support", "sales");
        centre.write_file("sales.password", "wrong");
        assert_check(&centre, &mailbox, false, "rejected the login");
        centre.write_file("sales.password", "pa\"ss \\word");
        let in_folder = format!("{mailbox}folder = 'Замовлення'");
        assert_check(&centre, &in_folder, false, "Mailbox doesn't exist");
        centre.servers.doveadm("mailbox create -u sales@shop.test Замовлення");
        assert_check(&centre, &in_folder, true, "sales@shop.test");
        assert_check(&centre, &mailbox.replace("ca_file", "#"), false, "certificate");
        let unencrypted = mailbox.replace("smtp://127.0.0.1", "smtp://127.0.0.1:25");
        assert_check(&centre, &unencrypted, false, "STARTTLS");
    });
}
