//! Why a gateway ends.

use client::{CertificateExpired, ClientError, IdentityError};

/// The reasons for which a gateway ends.
#[derive(Debug, thiserror::Error)]
pub enum GatewayError {
    /// The identity cannot be used.
    #[error("{error}")]
    Identity {
        /// The reason.
        error: IdentityError,
    },
    /// The certificate has expired.
    #[error("{error}")]
    Expired {
        /// Its subject and expiry date.
        error: CertificateExpired,
    },
    /// The SIGHUP handler cannot be installed.
    #[error("{error}")]
    Signal {
        /// The system's error.
        error: std::io::Error,
    },
    /// The cluster cannot be reached at all.
    #[error("{error}")]
    Cluster {
        /// The reason.
        error: ClientError,
    },
    /// Asterisk refuses the login.
    #[error("{why}")]
    Refused {
        /// The reason, in Asterisk's words.
        why: String,
    },
    /// The HTTP API cannot be served.
    #[error("{why}")]
    Http {
        /// The reason.
        why: String,
    },
    /// The cluster has no site with the id in `gateway.toml`.
    #[error("there is no site {site}")]
    UnknownSite {
        /// The configured id.
        site: String,
        /// The cluster's sites.
        known: Vec<String>,
    },
    /// Another connector serves this Asterisk now.
    #[error("another connector has taken over the application of this Asterisk")]
    Replaced,
}
