//! The gateway's Prometheus metrics, documented in `docs/gateway-metrics.md`.

use std::fmt;
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use client::Identity;
use http_api::TlsFiles;
use messaging::Inboxes;
use monitoring::{Endpoint, MetricsWriter, Readiness, write_process_metrics};
use prometheus_client::collector::Collector;
use prometheus_client::encoding::DescriptorEncoder;
use prometheus_client::registry::Registry;
use transcription::TranscriptionMetrics;
use upstream::service_health::{ServiceRegistry, ServiceState};

use crate::health::Health;
use crate::https_certificate::HttpsCertificate;

/// The sources of the metrics that are read at scrape time.
pub(crate) struct GatewayMetrics {
    pub health: Arc<Health>,
    pub identity: Arc<Identity>,
    pub site: String,
    pub https: Option<TlsFiles>,
    pub chat_https: Option<TlsFiles>,
    pub inboxes: Arc<Inboxes>,
    pub transcripts: Arc<TranscriptionMetrics>,
    pub services: ServiceRegistry,
    pub started: SystemTime,
}

impl GatewayMetrics {
    /// Publishes the gateway's metrics and readiness at `endpoint`.
    pub fn publish(self, endpoint: &Endpoint) {
        let (mut registry, health) = (Registry::default(), self.health.clone());
        if health.has_http || health.has_chat {
            http_api::register_metrics(&mut registry);
        }
        if health.has_http {
            softphone::register_metrics(&mut registry);
        }
        registry.register_collector(Box::new(self));
        endpoint.publish(registry, move || health.readiness());
    }
}

impl fmt::Debug for GatewayMetrics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("GatewayMetrics").field("health", &self.health).finish_non_exhaustive()
    }
}

impl Collector for GatewayMetrics {
    fn encode(&self, encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let Self {
            health,
            identity,
            site,
            https,
            chat_https,
            inboxes,
            transcripts,
            services,
            started,
        } = self;
        let mut page = MetricsWriter(encoder);
        page.write_info(
            "quorumcall_gateway",
            "Identity and version of this gateway.",
            [
                ("cluster", identity.cluster.to_string().as_str()),
                ("principal", identity.principal.as_str()),
                ("site", site.as_str()),
                ("version", env!("CARGO_PKG_VERSION")),
            ],
        )?;
        page.write_gauge(
            "quorumcall_gateway_ready",
            "1 if /readyz succeeds.",
            Some(u32::from(!matches!(health.readiness(), Readiness::NotReady(_)))),
        )?;
        let cluster = health.cluster();
        page.write_gauge(
            "quorumcall_gateway_reachable_nodes",
            "Number of nodes that responded to the last poll.",
            Some(cluster.reachable_nodes),
        )?;
        page.write_gauge(
            "quorumcall_gateway_quorum",
            "1 if a reachable node confirmed a quorum in the last 5 s.",
            Some(u32::from(cluster.has_quorum())),
        )?;
        page.write_gauge(
            "quorumcall_gateway_island",
            "1 in island mode.",
            Some(u32::from(cluster.is_island)),
        )?;
        page.write_gauge(
            "quorumcall_gateway_asterisk_connected",
            "1 while the ARI connection is up.",
            health.has_connector.then(|| u32::from(health.connector.is_connected())),
        )?;
        page.write_gauge(
            "quorumcall_gateway_calls",
            "Number of calls that the connector controls.",
            health.has_connector.then(|| health.connector.calls()),
        )?;
        page.write_counter(
            "quorumcall_gateway_callers_rejected",
            "Number of callers that could not be enqueued.",
            health.has_connector.then(|| health.connector.rejected_callers()),
        )?;
        page.write_gauge(
            "quorumcall_gateway_callers_unreported",
            "Number of rejected callers that the cluster has not recorded yet.",
            health.has_connector.then(|| health.connector.unreported_callers()),
        )?;
        page.write_gauge(
            "quorumcall_gateway_recording_uploads_pending",
            "Number of finished recording parts that await upload.",
            health.has_connector.then(|| health.connector.pending_uploads()),
        )?;
        let certificates = [("https", https), ("chat", chat_https)]
            .map(|(kind, files)| Some((kind, HttpsCertificate::read_usable(files.as_ref()?)?)));
        page.gauges(
            "quorumcall_gateway_certificate_expiry_timestamp_seconds",
            "Expiry time of a certificate, in seconds since the Unix epoch.",
            |out| {
                if let Some(expires_ms) = identity.expires_ms() {
                    out.put([("kind", "client")], expires_ms / 1_000)?;
                }
                let mut served = certificates.iter().flatten();
                served.try_for_each(|(kind, it)| out.put([("kind", *kind)], it.expires_s))
            },
        )?;
        page.gauges(
            "quorumcall_gateway_certificate_lifetime_seconds",
            "Length of the validity period of an HTTPS certificate.",
            |out| {
                let mut served = certificates.iter().flatten();
                served.try_for_each(|(kind, it)| out.put([("kind", *kind)], it.lifetime_s))
            },
        )?;
        page.gauges(
            "quorumcall_gateway_service_up",
            "1 if an external service is healthy, 0 if it is failing. Absent until its first use.",
            |out| {
                for service in services.snapshot() {
                    if service.state != ServiceState::Unknown {
                        let labels =
                            [("kind", service.kind.name()), ("name", service.name.as_str())];
                        out.put(labels, u32::from(!service.state.is_failing()))?;
                    }
                }
                Ok(())
            },
        )?;
        inboxes.write_metrics(&mut page)?;
        transcripts.write(&mut page)?;
        let started = started.duration_since(UNIX_EPOCH).unwrap_or_default();
        write_process_metrics(&mut page, started.as_millis() as u64)
    }
}
