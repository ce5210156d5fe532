//! `[http]` in `gateway.toml`: the address and certificate of the HTTP API and the web app.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use serde::Deserialize;
use softphone::SoftphoneConfig;
use upstream::numbers::NumberPlan;
use upstream::outbound::Secret;
use upstream::service_health::ServiceRegistry;

use super::proxies::TrustedProxies;
use crate::browser::origin::{RawPagesConfig, WebAppConfig};

/// The configuration of the HTTP API.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HttpConfig {
    /// The address and port to listen on.
    pub listen: SocketAddr,
    /// The certificate for HTTPS, or `None` for plain HTTP on loopback or behind a proxy.
    pub tls: Option<TlsFiles>,
    /// The reverse proxies that may terminate TLS and report client addresses.
    pub trusted_proxies: TrustedProxies,
    /// The web app's origins and cookie domain, or `None` if the web app for agents and supervisors
    /// is disabled.
    pub pages: Option<WebAppConfig>,
    /// The secret that signs CRM lookups, or `None` to use the cluster's.
    pub lookup_secret: Option<Secret>,
    /// The telephone numbering plan of this gateway's site, used to normalise customers' numbers.
    pub numbers: NumberPlan,
    /// The browser softphone's settings, or `None` if it is disabled.
    pub softphone: Option<SoftphoneConfig>,
    /// Receives the state of the webhook receivers and the CRMs.
    pub services: ServiceRegistry,
}

/// The PEM files of a TLS certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TlsFiles {
    /// The certificate, followed by its chain to the CA.
    pub certificate: PathBuf,
    /// The certificate's private key.
    pub key: PathBuf,
}

/// The unvalidated `[http]` section of `gateway.toml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HttpToml {
    listen: String,
    certificate: Option<PathBuf>,
    key: Option<PathBuf>,
    #[serde(default)]
    trusted_proxies: Vec<String>,
}

impl HttpToml {
    /// Uses the certificate and key in `file`, unless the section names its own.
    pub fn set_default_certificate(&mut self, file: &Path) {
        if self.certificate.is_none() && self.key.is_none() {
            (self.certificate, self.key) = (Some(file.into()), Some(file.into()));
        }
    }

    /// Validates the `[http]` and `[pages]` sections. Relative paths are resolved against `dir`.
    pub fn validate_http(
        self,
        pages: Option<RawPagesConfig>,
        dir: &Path,
    ) -> Result<HttpConfig, String> {
        let Self { listen, certificate, key, trusted_proxies } = self;
        let (listen, tls, trusted_proxies) =
            validate_listener("http", &listen, certificate, key, &trusted_proxies, dir)?;
        let has_proxy = !trusted_proxies.is_empty();
        let pages =
            pages.map(|pages| pages.validate_origins(tls.is_some(), has_proxy, dir)).transpose()?;
        Ok(HttpConfig {
            listen,
            tls,
            trusted_proxies,
            pages,
            lookup_secret: None,
            numbers: NumberPlan::default(),
            softphone: None,
            services: ServiceRegistry::default(),
        })
    }
}

/// Validates the listener's keys in the table `section` of `gateway.toml`. Relative paths are
/// resolved against `dir`.
///
/// # Errors
///
/// Fails if a value is malformed, or if other machines could connect without TLS.
pub fn validate_listener(
    section: &str,
    listen: &str,
    certificate: Option<PathBuf>,
    key: Option<PathBuf>,
    trusted_proxies: &[String],
    dir: &Path,
) -> Result<(SocketAddr, Option<TlsFiles>, TrustedProxies), String> {
    let listen: SocketAddr = listen.parse().map_err(|_| {
        format!(
            "`{section}.listen` must be an IP address and port, such as 127.0.0.1:8080, not \
             {listen:?}"
        )
    })?;
    let trusted_proxies = TrustedProxies::parse(trusted_proxies)
        .map_err(|why| format!("`{section}.trusted_proxies` {why}"))?;
    let tls = match (certificate, key) {
        (Some(certificate), Some(key)) => {
            Some(TlsFiles { certificate: dir.join(certificate), key: dir.join(key) })
        }
        (None, None) if listen.ip().is_loopback() || !trusted_proxies.is_empty() => None,
        (None, None) => {
            return Err(format!(
                "`{section}.listen` is reachable from other machines, so credentials would be \
                 sent unencrypted: set `certificate` and `key`, or listen on 127.0.0.1; behind a \
                 reverse proxy, set `trusted_proxies`"
            ));
        }
        _ => {
            return Err(format!(
                "`{section}.certificate` and `{section}.key` must be set together"
            ));
        }
    };
    Ok((listen, tls, trusted_proxies))
}
