//! The forward proxy of `HTTPS_PROXY` and `NO_PROXY`, and its `CONNECT` tunnels.

use std::{env, io};

use http_body_util::Full;
use hyper::body::Bytes;
use hyper::client::conn::http1::Builder;
use hyper::header::{HOST, PROXY_AUTHORIZATION};
use hyper::{Request, Uri};
use hyper_util::client::proxy::matcher::Matcher;
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;

use super::connection::{ByteStream, HEAD_BYTES_MAX, RemoteServer};
use super::trust::TlsClient;

#[derive(Clone, Default)]
pub(super) struct ProxySettings {
    /// The proxy's URL, which may contain a password. Empty if there is no proxy.
    pub url: String,
    /// The value of `NO_PROXY`.
    pub exceptions: String,
    /// Whether a host name that does not resolve locally is left to the proxy.
    pub may_resolve: bool,
}

impl ProxySettings {
    pub fn from_env() -> Self {
        let read = |names: &[&str]| {
            let values = names.iter().filter_map(|name| env::var(name).ok());
            values.map(|value| value.trim().to_owned()).find(|value| !value.is_empty())
        };
        Self {
            url: read(&["HTTPS_PROXY", "https_proxy"]).unwrap_or_default(),
            exceptions: read(&["NO_PROXY", "no_proxy"]).unwrap_or_default(),
            may_resolve: matches!(read(&["QUORUMCALL_PROXY_DNS"]).as_deref(), Some("true" | "1")),
        }
    }

    /// Returns whether a proxy is set, and `server` uses HTTPS and is not in `NO_PROXY`.
    pub fn applies_to(&self, server: &RemoteServer) -> bool {
        if self.url.is_empty() || !server.is_https {
            return false;
        }
        // The matcher knows neither ports nor `*.`, and applies `*` only to names.
        let port = format!(":{}", server.port);
        let entries = self.exceptions.split([',', ' ']).map(|entry| match entry {
            "*" => "*,0.0.0.0/0,::/0",
            _ => entry.strip_suffix(&port).unwrap_or(entry).trim_matches(['*', '[', ']']),
        });
        // With a stand-in for the URL, an invalid proxy causes an error instead of being bypassed.
        let matcher = Matcher::builder().https("proxy").no(entries.collect::<Vec<_>>().join(","));
        let url = format!("https://{}", server.authority()).parse::<Uri>();
        url.is_ok_and(|url| matcher.build_lossy().intercept(&url).is_some())
    }

    /// Opens a tunnel to `server`. The request names the host, because proxies filter by domain.
    pub async fn open_tunnel(
        &self,
        server: &RemoteServer,
        tls: &TlsClient,
    ) -> io::Result<Box<dyn ByteStream>> {
        let invalid = || io::Error::other("the value must be an HTTP or HTTPS URL");
        let target = server.authority();
        let url: Uri = format!("https://{target}").parse().map_err(io::Error::other)?;
        let matcher = Matcher::builder().https(self.url.as_str()).build_strict();
        let parsed = matcher.ok().and_then(|it| it.intercept(&url)).ok_or_else(invalid)?;
        let proxy = RemoteServer::of(parsed.uri()).ok_or_else(invalid)?;
        let request = Request::connect(target.as_str()).header(HOST, target.as_str());
        let mut request = request.body(Full::new(Bytes::new())).map_err(io::Error::other)?;
        if let Some(credentials) = parsed.basic_auth() {
            request.headers_mut().insert(PROXY_AUTHORIZATION, credentials.clone());
        }

        let stream = TcpStream::connect((proxy.host.as_str(), proxy.port)).await?;
        stream.set_nodelay(true)?;
        let stream = TokioIo::new(proxy.secure(Box::new(stream), tls).await?);
        let mut builder = Builder::new();
        builder.title_case_headers(true).max_buf_size(HEAD_BYTES_MAX);
        let (mut sender, connection) = builder.handshake(stream).await.map_err(io::Error::other)?;
        // The request receives any error of this task.
        tokio::spawn(connection.with_upgrades());
        let response = sender.send_request(request).await.map_err(io::Error::other)?;
        let status = response.status();
        if !status.is_success() {
            return Err(io::Error::other(format!("the proxy responded with status {status}")));
        }
        let tunnel = hyper::upgrade::on(response).await.map_err(io::Error::other)?;
        Ok(Box::new(TokioIo::new(tunnel)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_proxy_matches_domains_ports_and_ranges() {
        for (exceptions, url, is_proxied) in [
            ("", "https://crm.example", true),
            ("", "http://crm.example", false),
            ("*", "https://crm.example", false),
            ("*", "https://192.0.2.1", false),
            ("a.test, CRM.example", "https://eu.crm.example", false),
            ("a.test .crm.example", "https://crm.example", false),
            ("*.crm.example", "https://eu.crm.example", false),
            ("crm.example", "https://othercrm.example", true),
            ("crm.example:443", "https://crm.example", false),
            ("crm.example:443", "https://crm.example:8443", true),
            ("192.0.2.0/24", "https://192.0.2.1", false),
            ("[2001:db8::1]:443", "https://[2001:db8::1]", false),
        ] {
            let server = RemoteServer::of(&url.parse().unwrap()).unwrap();
            let exceptions = exceptions.to_owned();
            let proxy = ProxySettings { url: "not a URL".into(), exceptions, may_resolve: false };
            assert_eq!(proxy.applies_to(&server), is_proxied, "{url} {}", proxy.exceptions);
            assert!(!ProxySettings::default().applies_to(&server));
        }
    }
}
