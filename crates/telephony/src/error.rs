//! Errors that stop the connector.

use client::ClientError;

/// An error that stops the connector.
#[derive(Debug, thiserror::Error)]
pub enum ConnectorError {
    /// No client for the cluster can be created, or the cluster rejects the connector's identity.
    #[error(transparent)]
    Cluster(#[from] ClientError),
    /// Asterisk rejected the connector's credentials.
    #[error("{why}")]
    LoginRejected {
        /// Asterisk's reason.
        why: String,
    },
    /// Another connector has taken over the ARI application.
    #[error("another connector has taken over this Asterisk's ARI application")]
    Replaced,
}
