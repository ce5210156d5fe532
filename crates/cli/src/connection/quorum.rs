//! Reads while the reachable nodes have no quorum.

use std::time::Duration;

use centre_file::reconcile::{Cluster, RunningConfig};
use i18n::{Installation, tr};
use proto::api::v1 as api;

use super::{ClusterConnection, configuration_failure};
use crate::failure::{ErrorCode, Failure};
use crate::options::Options;
use crate::output::Freshness;
use crate::terminal::Terminal;

/// The longest time that is spent on finding the cause of a failed read.
const DIAGNOSIS_TIMEOUT: Duration = Duration::from_secs(3);

impl ClusterConnection {
    /// Returns whether any reachable node has a quorum. Fails if no node responds.
    pub(crate) fn has_quorum(&self) -> Result<bool, Failure> {
        let response = self.read(api::GetClusterRequest { linearizable: false })?;
        Ok(Freshness::of(response.freshness)?.has_recent_leader())
    }

    /// Reads the latest configuration or, without a quorum, that of a node's own replica. The
    /// result must not be the basis of a change.
    pub(crate) fn read_available_configuration(&self) -> Result<RunningConfig, Failure> {
        if self.has_quorum()? {
            match self.read_configuration() {
                // Nodes take a few seconds to notice the loss of their quorum.
                Err(failure) if failure.code == ErrorCode::Unavailable && !self.has_quorum()? => {}
                result => return result,
            }
        }
        let cluster = Cluster::new(self.client.clone());
        self.block_on(RunningConfig::read_stale(&cluster)).map_err(configuration_failure)
    }

    /// Like [`Self::read_available_configuration`], and warns if the result may be stale.
    pub(crate) fn read_configuration_or_warn(
        &self,
        terminal: &mut dyn Terminal,
    ) -> Result<RunningConfig, Failure> {
        let running = self.read_available_configuration()?;
        let freshness = Freshness::of(Some(running.freshness.clone()))?;
        if !freshness.has_recent_leader() {
            terminal.say(freshness.footer().trim_end());
        }
        Ok(running)
    }
}

/// Names the missing quorum and its remedy in the `failure` of a read, if nodes respond but none has
/// a quorum. The failure alone does not show this, because a node that awaits its leader is silent.
pub(crate) fn diagnose(failure: Failure, options: &Options) -> Failure {
    let lacks_quorum = || {
        let options =
            Options { timeout: options.timeout.min(DIAGNOSIS_TIMEOUT), ..options.clone() };
        matches!(ClusterConnection::open(&options).and_then(|it| it.has_quorum()), Ok(false))
    };
    if failure.code != ErrorCode::Unavailable || !lacks_quorum() {
        return failure;
    }
    let remedy = match Installation::current() {
        Installation::Separate => tr!("client-needs-quorum-remedy").to_owned(),
        site => tr!("client-needs-quorum-remedy-serve", command = site.recover_command()),
    };
    Failure { what: tr!("client-needs-quorum").into(), remedy, ..failure }
}
