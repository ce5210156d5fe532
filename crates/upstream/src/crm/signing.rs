//! The secret that signs CRM lookups.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, SystemTime};

use client::Client;
use hyper::header::HeaderMap;
use proto::api::v1 as api;
use tokio::time::timeout;

use crate::outbound::Secret;

/// The client would otherwise retry a cluster without a quorum until its own deadline.
const READ_TIMEOUT: Duration = Duration::from_secs(2);

/// Signs lookups with the secret in `gateway.toml`, or else with the cluster's.
pub(super) struct LookupSigner {
    is_configured: bool,
    secret: Mutex<Option<Secret>>,
}

impl LookupSigner {
    pub(super) fn new(configured: Option<Secret>) -> Self {
        Self { is_configured: configured.is_some(), secret: Mutex::new(configured) }
    }

    /// Reads the cluster's secret. After a failure, the previous secret stays in use.
    pub(super) async fn refresh(&self, client: &Client) {
        if self.is_configured {
            return;
        }
        let read = timeout(READ_TIMEOUT, client.ask(api::GetLookupSecretRequest {})).await;
        let read = read.map_err(|_| "timeout".to_owned());
        let read = read.and_then(|result| result.map_err(|error| error.to_string()));
        let mut secret = self.secret.lock().unwrap_or_else(PoisonError::into_inner);
        match read {
            Ok(read) => *secret = Secret::new(&read.secret),
            Err(error) if secret.is_none() => {
                tracing::warn!(%error, "failed to read the lookup secret; CRM lookups are unsigned");
            }
            Err(_) => {}
        }
    }

    /// Returns the Standard Webhooks headers of a lookup, or none if the secret is not known yet.
    pub(super) fn sign(&self, id: &str, body: &[u8]) -> HeaderMap {
        let secret = self.secret.lock().unwrap_or_else(PoisonError::into_inner);
        secret.as_ref().map(|secret| secret.sign(id, SystemTime::now(), body)).unwrap_or_default()
    }
}
