//! The sources of the metrics.

use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;

use monitoring::{Endpoint, MetricsWriter, write_process_metrics};
use prometheus_client::collector::Collector;
use prometheus_client::encoding::DescriptorEncoder;
use prometheus_client::registry::Registry;
use storage::FileLog;

use super::readiness::readiness;
use super::resilience::ResilienceGauge;
use super::{centre, disk, peers, raft, recordings, traffic};
use crate::identity::Credentials;
use crate::metric_types::Counter;
use crate::node::Node;
use crate::runtime::TokioRuntime;

/// Metric labels that are constant while a daemon runs.
#[derive(Clone, Debug)]
pub struct DaemonInfo {
    pub cluster: String,
    pub node: String,
    pub site: String,
    pub data: PathBuf,
    /// The node's TLS credentials, from which the certificate's expiry is read because it changes
    /// on renewal.
    pub credentials: Credentials,
    /// The daemon's start time, in milliseconds since the Unix epoch.
    pub started_ms: u64,
}

/// The daemon components from which metrics are read. Reading blocks for a few milliseconds.
pub struct MetricSources {
    pub node: Node<TokioRuntime>,
    pub log: FileLog<TokioRuntime>,
    /// Counts leader changes.
    pub leader_changes: Arc<Counter>,
    pub resilience: ResilienceGauge,
    pub info: DaemonInfo,
}

impl MetricSources {
    /// Publishes the node's metrics and readiness at `endpoint`.
    pub fn publish(self, endpoint: &Endpoint) {
        let (mut registry, node) = (Registry::default(), self.node.clone());
        registry.register_collector(Box::new(self));
        endpoint.publish(registry, move || readiness(&node));
    }
}

impl fmt::Debug for MetricSources {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Sources").field("about", &self.info).finish_non_exhaustive()
    }
}

impl Collector for MetricSources {
    fn encode(&self, encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let Self { node, log, leader_changes, resilience, info } = self;
        let mut page = MetricsWriter(encoder);
        let DaemonInfo { cluster, node: number, site, .. } = info;
        page.write_info(
            "quorumcall_node",
            "Identity of this node.",
            [("cluster", cluster), ("node", number), ("site", site)],
        )?;
        page.write_info(
            "quorumcall_build",
            "Build information, including the version.",
            [("version", env!("CARGO_PKG_VERSION"))],
        )?;
        // Without a quorum, the replica is frozen and the centre's current state is unknown.
        if node.has_quorum() {
            centre::write(&mut page, node)?;
            resilience.write(&mut page)?;
        }
        raft::write(&mut page, node, leader_changes)?;
        peers::write(&mut page, node)?;
        disk::write(&mut page, node, log, &info.data)?;
        recordings::write(&mut page, node.own_vitals().holder.status().as_deref())?;
        traffic::write(&mut page, node)?;
        page.write_gauge(
            "quorumcall_certificate_expiry_timestamp_seconds",
            "Earliest expiry time of the node's current certificates, in seconds since the Unix \
             epoch. 90-day certificates are renewed 30 days before expiry.",
            info.credentials.current().expires_s().ok(),
        )?;
        super::credentials::write(&mut page, node)?;
        write_process_metrics(&mut page, info.started_ms)
    }
}
