//! Loads the CA key for a call that needs it.

use std::sync::Arc;

use i18n::error_text;
use openraft_rt::AsyncRuntime;
use tonic::Status;

use crate::errors;
use crate::identity::{CertificateAuthority, SecretStore};
use crate::rpc::not_started;

/// Returns the CA. A node without its key fails with `UNAVAILABLE`, so the client tries another.
pub(crate) async fn load_ca<RT: AsyncRuntime>(
    store: &Arc<dyn SecretStore>,
) -> Result<CertificateAuthority, Status> {
    let store = store.clone();
    let loaded = RT::spawn_blocking(move || store.authority()).await.map_err(errors::internal)?;
    let ca = loaded.map_err(|error| errors::unavailable(errors::relayed(error)))?;
    ca.ok_or_else(|| not_started(error_text!("ca-key-not-held")))
}
