//! Reports the state of the gateway's external services to the cluster's nodes.

use std::hash::{BuildHasher, RandomState};
use std::slice;
use std::sync::Arc;
use std::time::Duration;

use acd::features::service_health::limits::{REPORT_INTERVAL, SERVICES_MAX};
use client::islands::Side;
use client::{Client, ClientError, Identity};
use proto::api::v1 as api;
use tokio::sync::watch;
use tokio::time::{Instant, MissedTickBehavior, interval_at};
use upstream::channels::ChannelDirectory;
use upstream::service_health::{ServiceKind, ServiceRegistry};

/// The delay of the first heartbeat, so that a gateway in a restart loop does not appear to run.
const FIRST_REPORT_DELAY: Duration = Duration::from_secs(2);
const REPORT_TIMEOUT: Duration = Duration::from_secs(4);
/// The longest time by which an unreachable node delays the gateway's exit.
const LAST_REPORT_TIMEOUT: Duration = Duration::from_millis(500);

pub(crate) struct Heartbeat {
    identity: Arc<Identity>,
    /// Provides the site, and the public origins of this process.
    directory: ChannelDirectory,
    /// Distinguishes this process from others with the same identity.
    process: u64,
    services: ServiceRegistry,
    resources: crate::Resources,
    cluster: Client,
    /// The epoch and client of the island that the site last used.
    island: Option<(u64, Client)>,
    /// Whether the leader did not acknowledge the previous heartbeat.
    needs_relay: bool,
}

impl Heartbeat {
    pub fn new(
        identity: Arc<Identity>,
        directory: ChannelDirectory,
        services: ServiceRegistry,
        resources: crate::Resources,
    ) -> Result<Self, ClientError> {
        Ok(Self {
            cluster: Client::new(&identity, &[], REPORT_TIMEOUT)?,
            identity,
            process: RandomState::new().hash_one(directory.own().site),
            directory,
            services,
            resources,
            island: None,
            needs_relay: true,
        })
    }

    /// Sends heartbeats to the cluster, and in island mode to the island too. Never returns.
    pub async fn run(&mut self, side: watch::Receiver<Side>) {
        let mut ticks = interval_at(Instant::now() + FIRST_REPORT_DELAY, REPORT_INTERVAL);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut was_rejected = false;
        loop {
            ticks.tick().await;
            let side = side.borrow().clone();
            if let Err(error) = self.update_clients(side) {
                tracing::debug!(%error, "heartbeats keep using the known nodes");
            }
            let report = self.report();
            let to_island = async {
                if let Some((_, island)) = &self.island {
                    // The next heartbeat repeats the report.
                    _ = island.report_services(&report, REPORT_TIMEOUT).await;
                }
            };
            let (sent, ()) =
                tokio::join!(self.cluster.report_services(&report, REPORT_TIMEOUT), to_island);
            if let (Err(error), false) = (&sent, was_rejected) {
                tracing::warn!(%error, "heartbeat rejected; this gateway's services are not monitored");
            }
            (self.needs_relay, was_rejected) = (!matches!(sent, Ok(true)), sent.is_err());
        }
    }

    /// Sends the last heartbeat. `stopping` tells a requested shutdown from a failure.
    pub async fn finish(self, stopping: bool) {
        let report = api::ReportServicesRequest { stopping, ..self.report() };
        // If the report is lost, the gateway's silence raises an alarm.
        _ = self.cluster.report_services(&report, LAST_REPORT_TIMEOUT).await;
    }

    fn update_clients(&mut self, side: Side) -> Result<(), ClientError> {
        match side {
            Side::Cluster => self.island = None,
            Side::Island { epoch, .. } if matches!(self.island, Some((it, _)) if it == epoch) => {}
            Side::Island { epoch, address, .. } => {
                let identity = self.identity.on_island(epoch);
                let client = Client::only_at(&identity, slice::from_ref(&address), REPORT_TIMEOUT)?;
                self.island = Some((epoch, client));
            }
        }
        self.cluster = self.cluster.with_known(&self.identity)?;
        Ok(())
    }

    fn report(&self) -> api::ReportServicesRequest {
        let mut services = self.services.snapshot();
        // CRM lookups are the only kind that can exceed the limit, and they share one alarm.
        services.sort_by_key(|it| (it.kind == ServiceKind::Crm, !it.state.is_failing()));
        let services = services.into_iter().take(SERVICES_MAX).map(|service| api::ServiceReport {
            kind: service.kind.to_wire(),
            name: service.name,
            state: service.state.to_wire(),
            age_ms: service.age.as_millis() as u64,
            last_error: service.last_error,
            backlog: service.backlog,
        });
        let api::GatewayAddresses { site, web_app, chat, centre_web_app, centre_chat } =
            self.directory.own();
        api::ReportServicesRequest {
            site,
            web_app,
            chat,
            centre_web_app,
            centre_chat,
            process: self.process,
            services: services.collect(),
            resources: self.resources.list(),
            stopping: false,
            feature_level: acd::level::LATEST,
            relay: self.needs_relay,
        }
    }
}
