//! Deprecated names of released items. Each is re-exported at its released path.

pub(crate) mod rejection_cache;

use std::time::Duration;

use tokio::time::Instant;

use crate::calls::watch::WatchEntry;
use crate::connection::Client;
use crate::connection::error::ClientError;
use crate::connection::ssh_login::SshSession;
use crate::secrets::api_key::ApiKey;
use crate::streams::desktop::Desktop;
use crate::streams::endpoint::Endpoint;
use crate::streams::ingress::Ingress;
use crate::streams::timeline::Timeline;

// Re-exports rather than type aliases, so that `use DesktopNews::*` compiles.
#[deprecated(since = "0.1.5", note = "renamed to `DesktopUpdate`")]
pub use crate::streams::desktop::DesktopUpdate as DesktopNews;
#[deprecated(since = "0.1.5", note = "renamed to `IngressUpdate`")]
pub use crate::streams::ingress::IngressUpdate as IngressNews;

/// Former name of [`ApiKey`].
#[deprecated(since = "0.1.5", note = "renamed to `ApiKey`")]
pub type ProgramKey = ApiKey;

/// Former name of [`WatchEntry`].
#[deprecated(since = "0.1.5", note = "renamed to `WatchEntry`")]
pub type Happened = WatchEntry;

/// Former name of [`SshSession`].
#[deprecated(since = "0.1.5", note = "renamed to `SshSession`")]
pub type Visit = SshSession;

impl Client {
    /// Former name of [`Self::with_elevation`].
    #[deprecated(since = "0.1.5", note = "renamed to `with_elevation`")]
    pub fn under(self, elevation: Option<u64>) -> Self {
        self.with_elevation(elevation)
    }

    /// Former name of [`Self::with_deadline`].
    #[deprecated(since = "0.1.5", note = "renamed to `with_deadline`")]
    pub fn within(self, deadline: Duration) -> Self {
        self.with_deadline(deadline)
    }

    /// Former name of [`Self::drop_elevation`].
    #[deprecated(since = "0.1.5", note = "renamed to `drop_elevation`")]
    pub async fn step_down(&self, elevation_id: u64) -> Result<(), ClientError> {
        self.drop_elevation(elevation_id).await
    }
}

impl Desktop {
    /// Former name of [`Self::switch_endpoints`].
    #[deprecated(since = "0.1.5", note = "renamed to `switch_endpoints`")]
    pub fn go_over(&mut self, endpoints: Vec<Endpoint>) {
        self.switch_endpoints(endpoints)
    }
}

impl Ingress {
    /// Former name of [`Self::switch_endpoints`].
    #[deprecated(since = "0.1.5", note = "renamed to `switch_endpoints`")]
    pub fn go_over(&mut self, endpoints: Vec<Endpoint>) {
        self.switch_endpoints(endpoints)
    }
}

impl<A> Timeline<A> {
    /// Former name of [`Self::schedule`].
    #[deprecated(since = "0.1.5", note = "renamed to `schedule`")]
    pub fn note(&mut self, at: Instant, action: A) {
        self.schedule(at, action)
    }
}
