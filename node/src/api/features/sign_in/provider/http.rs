//! Sends a request to the provider using HTTP/1.1 over TLS, on a new connection each time.

use std::error::Error;
use std::io;
use std::sync::Arc;

use bytes::Bytes;
use futures::{Stream, future};
use http_body_util::{BodyExt, Limited};
use hyper::client::conn::http1;
use hyper::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, HOST, USER_AGENT};
use hyper::http::uri::PathAndQuery;
use hyper::{Method, Request, StatusCode, Uri};
use hyper_util::rt::TokioIo;
use proto::api::v1::WithProviderRequest;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use tokio_rustls::TlsConnector;
use tonic::Status;

use super::tunnel::Tunnel;

/// Maximum size of a response from the OpenID provider, in bytes. Typical responses are a few KB.
const RESPONSE_BYTES_MAX: usize = 1 << 20;
const HTTPS_PORT: u16 = 443;

/// An HTTP request to the OpenID provider.
pub(super) struct ProviderRequest<'a> {
    /// The HTTPS URL to which the request is sent.
    pub to: &'a str,
    /// The form to POST, or `None` for a GET request.
    pub form: Option<String>,
    /// The value of the `Authorization` header.
    pub authorization: Option<String>,
}

/// Sends a request through `tunnel` and returns the response, whatever its status.
pub(super) async fn send_request<S>(
    tunnel: &mut Tunnel<S>,
    tls: Arc<ClientConfig>,
    question: ProviderRequest<'_>,
) -> io::Result<(StatusCode, Bytes)>
where
    S: Stream<Item = Result<WithProviderRequest, Status>> + Send + Unpin,
{
    let ProviderRequest { to, form, authorization } = question;
    let uri: Uri = to.parse().map_err(io::Error::other)?;
    let (Some("https"), Some(host)) = (uri.scheme_str(), uri.host()) else {
        return Err(io::Error::other(format!("{to:?} is not an HTTPS URL")));
    };
    let named = match uri.port_u16() {
        Some(port) => format!("{host}:{port}"),
        None => host.to_owned(),
    };
    let mut request = Request::builder()
        .method(if form.is_some() { Method::POST } else { Method::GET })
        .uri(uri.path_and_query().map_or("/", PathAndQuery::as_str))
        .header(HOST, named)
        // Web application firewalls reject requests without one.
        .header(USER_AGENT, concat!("quorumcall/", env!("CARGO_PKG_VERSION")))
        .header(ACCEPT, "application/json");
    if form.is_some() {
        request = request.header(CONTENT_TYPE, "application/x-www-form-urlencoded");
    }
    if let Some(authorization) = authorization {
        request = request.header(AUTHORIZATION, authorization);
    }
    let request = request.body(form.unwrap_or_default()).map_err(io::Error::other)?;

    // Strip the brackets that enclose an IPv6 address in a URI.
    let host = host.trim_start_matches('[').trim_end_matches(']');
    let name = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
    tunnel.connect(host, uri.port_u16().unwrap_or(HTTPS_PORT)).await?;
    let stream = TlsConnector::from(tls).connect(name, tunnel).await?;
    let (mut sender, connection) =
        http1::handshake::<_, String>(TokioIo::new(stream)).await.map_err(io::Error::other)?;
    let exchange = async move {
        let response = sender.send_request(request).await?;
        let status = response.status();
        let body = Limited::new(response.into_body(), RESPONSE_BYTES_MAX).collect().await?;
        Ok::<_, Box<dyn Error + Send + Sync>>((status, body.to_bytes()))
    };
    // The connection ends once the sender is dropped. Its errors also surface through the exchange.
    let (answer, _) = future::join(exchange, connection).await;
    answer.map_err(io::Error::other)
}

#[cfg(test)]
mod tests {
    use futures::channel::mpsc::unbounded;
    use proto::api::v1::with_provider_request::{Connected, Message as Heard};
    use proto::api::v1::with_provider_response::Message as Said;
    use rcgen::{CertifiedKey, KeyPair, generate_simple_self_signed};
    use rustls::pki_types::PrivatePkcs8KeyDer;
    use rustls::version::{TLS12, TLS13};
    use rustls::{RootCertStore, ServerConfig, SupportedProtocolVersion};
    use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream, duplex, split};
    use tokio::sync::mpsc;
    use tokio_rustls::TlsAcceptor;

    use super::*;
    use crate::environment::SystemClock;
    use crate::identity;

    const TOKEN_URL: &str = "https://id.example:8443/tokens?tenant=1";

    fn certified() -> CertifiedKey<KeyPair> {
        generate_simple_self_signed(vec!["id.example".to_owned()]).expect("a certificate")
    }

    fn trusting(one: &CertifiedKey<KeyPair>) -> Arc<ClientConfig> {
        let mut roots = RootCertStore::empty();
        roots.add(one.cert.der().clone()).expect("a valid CA certificate");
        identity::config_with_roots(roots, Arc::new(SystemClock)).expect("TLS")
    }

    /// A mock provider that supports a single TLS version.
    struct MockProvider {
        certificate: CertifiedKey<KeyPair>,
        tls_version: &'static SupportedProtocolVersion,
    }

    /// Answers one request that ends with `end`. Returns the request, or an empty string if none
    /// arrived.
    async fn serve_one(
        stream: DuplexStream,
        MockProvider { certificate, tls_version }: &MockProvider,
        end: &str,
    ) -> String {
        #[expect(deprecated, reason = "ring lacks post-quantum key exchange; see deny.toml")]
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let config = ServerConfig::builder_with_provider(provider);
        let config =
            config.with_protocol_versions(&[*tls_version]).expect("the value is supported");
        let key = PrivatePkcs8KeyDer::from(certificate.signing_key.serialize_der());
        let config = config.with_no_client_auth();
        let config = config.with_single_cert(vec![certificate.cert.der().clone()], key.into());
        let acceptor = TlsAcceptor::from(Arc::new(config.expect("a certificate")));
        let Ok(mut stream) = acceptor.accept(stream).await else { return String::new() };
        let mut requested = String::new();
        while !requested.ends_with(end) {
            let mut part = [0; 1_024];
            match stream.read(&mut part).await {
                Ok(0) | Err(_) => return String::new(),
                Ok(read) => requested.push_str(str::from_utf8(&part[..read]).expect("ASCII")),
            }
        }
        let answer = b"HTTP/1.1 400 Bad Request\r\ncontent-length: 2\r\n\r\n{}";
        stream.write_all(answer).await.expect("the peer reads the data");
        stream.flush().await.expect("the peer reads the data");
        // Wait for the client to close the connection.
        while let Ok(1..) = stream.read(&mut [0; 1]).await {}
        requested
    }

    /// Sends a request to a mock provider through a mock gateway.
    async fn request_via_gateway(
        tls: Arc<ClientConfig>,
        requested: &MockProvider,
    ) -> (io::Result<(StatusCode, Bytes)>, String) {
        let (sender, mut outgoing) = mpsc::unbounded_channel();
        let (hear, incoming) = unbounded();
        let deliver = |message| {
            // The node drops the receiver once it has the response.
            let _ = hear.unbounded_send(Ok(WithProviderRequest { message: Some(message) }));
        };
        let (gateway, provider) = duplex(1 << 16);
        let (mut from_provider, mut to_provider) = split(gateway);
        let node = async move {
            let form = Some("code=1".to_owned());
            let request =
                ProviderRequest { to: TOKEN_URL, form, authorization: Some("Basic eA==".into()) };
            send_request(&mut Tunnel::new(incoming, sender), tls, request).await
        };
        let up = async {
            while let Some(outgoing) = outgoing.recv().await {
                match outgoing.expect("no status").message.expect("a message") {
                    Said::Connect(to) => {
                        assert_eq!((to.host.as_str(), to.port), ("id.example", 8443));
                        deliver(Heard::Connected(Connected {}));
                    }
                    Said::Data(data) => drop(to_provider.write_all(&data).await),
                    Said::GoTo(_) | Said::Admitted(_) => panic!("unexpected message"),
                }
            }
            drop(to_provider.shutdown().await);
        };
        let down = async {
            let mut part = [0; 1_024];
            while let Ok(read @ 1..) = from_provider.read(&mut part).await {
                deliver(Heard::Data(Bytes::copy_from_slice(&part[..read])));
            }
            deliver(Heard::Closed(String::new()));
        };
        let (answer, (), (), requested) =
            future::join4(node, up, down, serve_one(provider, requested, "code=1")).await;
        (answer, requested)
    }

    #[tokio::test]
    async fn gateway_relays_only_ciphertext() {
        for tls_version in [&TLS12, &TLS13] {
            let provider = MockProvider { certificate: certified(), tls_version };
            let (answer, requested) =
                request_via_gateway(trusting(&provider.certificate), &provider).await;
            let (status, body) = answer.expect("an answer");
            assert_eq!((status, &*body), (StatusCode::BAD_REQUEST, &b"{}"[..]));
            assert!(requested.starts_with("POST /tokens?tenant=1 HTTP/1.1\r\n"), "{requested}");
            for header in [
                "host: id.example:8443\r\n",
                "content-type: application/x-www-form-urlencoded\r\n",
                "user-agent: quorumcall/",
                "content-length: 6\r\n",
                "authorization: Basic eA==\r\n",
            ] {
                assert!(requested.contains(header), "{header} {requested}");
            }
        }
    }

    #[tokio::test]
    async fn gateway_cannot_impersonate_provider() {
        let gateway = MockProvider { certificate: certified(), tls_version: &TLS13 };
        let (answer, requested) = request_via_gateway(trusting(&certified()), &gateway).await;
        assert!(answer.is_err());
        assert_eq!(requested, "", "no request is received");
    }
}
