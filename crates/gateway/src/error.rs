//! Fatal gateway errors.

use client::{CertificateExpired, ClientError, IdentityError};
use http_api::StartError;
use telephony::ConnectorError;

/// An error that stops the gateway.
#[derive(Debug, thiserror::Error)]
pub enum GatewayError {
    /// The gateway's identity file cannot be used.
    #[error("{error}")]
    Identity {
        /// The reason why the identity file could not be loaded.
        error: IdentityError,
    },
    /// The gateway's client certificate has expired.
    #[error("{error}")]
    CertificateExpired {
        /// The certificate's subject and expiry date.
        error: CertificateExpired,
    },
    /// The SIGHUP handler cannot be installed.
    #[error("{error}")]
    Signal {
        /// The I/O error from installing the SIGHUP handler.
        error: std::io::Error,
    },
    /// The cluster cannot be reached at all.
    #[error("{error}")]
    Cluster {
        /// The client error from connecting to the cluster.
        error: ClientError,
    },
    /// Asterisk rejected the connector's login credentials.
    #[error("{why}")]
    LoginRejected {
        /// The reason why Asterisk rejected the connector's login.
        why: String,
    },
    /// The HTTP API or the chat cannot be served.
    #[error("{why}")]
    Http {
        /// The reason why the server cannot start.
        why: String,
    },
    /// The address for metrics and probes cannot be bound.
    #[error("`metrics.listen` = {listen}: {error}")]
    Metrics {
        /// The configured address.
        listen: std::net::SocketAddr,
        /// The I/O error from binding the address.
        error: std::io::Error,
    },
    /// The cluster has no site with the id in `gateway.toml`.
    #[error("site {site} does not exist")]
    UnknownSite {
        /// The site id in `gateway.toml`.
        site: String,
        /// The ids of the sites that exist in the cluster.
        known: Vec<String>,
    },
    /// Another connector has taken over the ARI application on this gateway's Asterisk PBX.
    #[error("another connector has taken over this Asterisk's ARI application")]
    Replaced,
}

impl From<ClientError> for GatewayError {
    fn from(error: ClientError) -> Self {
        Self::Cluster { error }
    }
}

impl From<ConnectorError> for GatewayError {
    fn from(error: ConnectorError) -> Self {
        match error {
            ConnectorError::Cluster(error) => Self::Cluster { error },
            ConnectorError::LoginRejected { why } => Self::LoginRejected { why },
            ConnectorError::Replaced => Self::Replaced,
        }
    }
}

impl From<StartError> for GatewayError {
    fn from(error: StartError) -> Self {
        match error {
            StartError::Cluster(error) => Self::Cluster { error },
            error => Self::Http { why: error.to_string() },
        }
    }
}
