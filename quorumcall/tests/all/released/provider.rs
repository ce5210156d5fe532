//! A minimal OpenID provider with one user, Maria, for the gateway's sign-in routes.
//!
//! The system tests check interoperability with a certified provider.

use std::io::{self, BufReader, Read, Write};
use std::net::TcpListener;
use std::path::Path;
use std::sync::Arc;

use data_encoding::BASE64URL_NOPAD;
use percent_encoding::percent_decode_str;
use rcgen::{CertifiedKey, generate_simple_self_signed};
use ring::digest::{SHA256, digest};
use rustls::pki_types::PrivateKeyDer;
use rustls::{ServerConfig, ServerConnection, StreamOwned};
use serde_json::{Value, json};

use crate::world::{EXTERNAL_CAS_FILE, reserve_address};

const CLIENT: &str = "desk";
const REFRESH_TOKEN: &str = "the-refresh-token-of-the-user-maria";

/// Starts the provider, writes its certificate to [`EXTERNAL_CAS_FILE`] in `dir`, and returns its
/// address.
pub fn start(dir: &Path) -> String {
    let address = reserve_address();
    let listener = TcpListener::bind(&address).expect("a free address");
    let (host, _) = address.rsplit_once(':').expect("a port");
    let CertifiedKey { cert, signing_key } =
        generate_simple_self_signed([host.to_owned()]).expect("a certificate");
    std::fs::write(dir.join(EXTERNAL_CAS_FILE), cert.pem()).expect("writable");
    let key = PrivateKeyDer::Pkcs8(signing_key.serialize_der().into());
    let tls = ServerConfig::builder_with_provider(upstream::outbound::crypto_provider())
        .with_safe_default_protocol_versions()
        .expect("supported versions")
        .with_no_client_auth()
        .with_single_cert(vec![cert.into()], key);
    let (tls, issuer) = (Arc::new(tls.expect("a matching key")), format!("https://{address}"));
    std::thread::spawn(move || {
        for socket in listener.incoming() {
            let connection = ServerConnection::new(tls.clone()).expect("a TLS session");
            let stream = StreamOwned::new(connection, socket.expect("a connection"));
            if let Err(error) = serve(stream, &issuer) {
                eprintln!("a request to the OpenID provider failed: {error}");
            }
        }
    });
    address
}

/// Approves the authentication request `url`, and returns the URL to which the browser returns. The
/// authorization code carries the PKCE challenge and the nonce, so the provider needs no state.
pub fn authorise(url: &str) -> String {
    let [back, state, challenge, nonce] =
        ["redirect_uri", "state", "code_challenge", "nonce"].map(|name| parameter(url, name));
    format!("{back}?code={challenge}.{nonce}&state={state}")
}

/// Returns a parameter of a URL or a form, or an empty string if it is absent.
fn parameter(query: &str, name: &str) -> String {
    let value = query.split(['?', '&']).find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='));
    percent_decode_str(value.unwrap_or_default()).decode_utf8_lossy().into_owned()
}

fn serve(stream: impl Read + Write, issuer: &str) -> io::Result<()> {
    let mut stream = BufReader::new(stream);
    let (request, headers) = test_support::read_http_head(&mut stream)?;
    let length = headers.get("content-length").map_or(0, |it| it.parse().expect("a number"));
    let form = io::read_to_string(stream.by_ref().take(length))?;
    let response = match request.split(' ').nth(1) {
        Some("/.well-known/openid-configuration") => Some(json!({
            "issuer": issuer,
            "authorization_endpoint": format!("{issuer}/auth"),
            "token_endpoint": format!("{issuer}/token"),
            "end_session_endpoint": format!("{issuer}/session/end"),
        })),
        Some("/token") => issue_tokens(&form, issuer),
        _ => None,
    };
    let status = if response.is_some() { "200 OK" } else { "400 Bad Request" };
    let body = response.unwrap_or_else(|| json!({ "error": "invalid_request" })).to_string();
    let head = format!("HTTP/1.1 {status}\r\nContent-Length: {}\r\nConnection: close", body.len());
    stream.get_mut().write_all(format!("{head}\r\n\r\n{body}").as_bytes())?;
    stream.get_mut().flush()
}

/// Returns the token response for the grant in `form`, if the grant is valid.
fn issue_tokens(form: &str, issuer: &str) -> Option<Value> {
    let code = parameter(form, "code");
    let (challenge, nonce) = code.split_once('.').unwrap_or_default();
    let verifier_hash = digest(&SHA256, parameter(form, "code_verifier").as_bytes());
    let is_valid = match parameter(form, "grant_type").as_str() {
        "authorization_code" => BASE64URL_NOPAD.encode(verifier_hash.as_ref()) == challenge,
        "refresh_token" => parameter(form, "refresh_token") == REFRESH_TOKEN,
        _ => false,
    };
    let claims = json!({
        "iss": issuer,
        "aud": CLIENT,
        "exp": jiff::Timestamp::now().as_second() + 3_600,
        "nonce": nonce,
        "sub": "f3a1",
        "preferred_username": "Maria@example.com",
        "groups": ["canteen", "leads"],
    });
    // Nodes receive the token over TLS, so they do not check a signature.
    let encode = |part: Value| BASE64URL_NOPAD.encode(part.to_string().as_bytes());
    let id_token = format!("{}.{}.", encode(json!({ "alg": "none" })), encode(claims));
    (is_valid && parameter(form, "client_id") == CLIENT)
        .then(|| json!({ "id_token": id_token, "refresh_token": REFRESH_TOKEN }))
}
