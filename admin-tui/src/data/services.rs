//! The gateways and their external services, which the nodes are polled for.

use std::time::Duration;

use acd::features::service_health::{ServiceHealth, ServiceState};
use cli::Failure;
use i18n::{localise_static, tr};
use proto::api::v1 as api;

use super::dashboard::Dashboard;
use super::data_copies::DataCopies;
use super::format::failure_text;
use super::poll::Poll;
use crate::components::theme::Tone;

const SERVICES_INTERVAL: Duration = Duration::from_secs(5);
/// The refresh interval of recordings and backups, for which a node reads its audit log.
const COPIES_INTERVAL: Duration = Duration::from_secs(60);
/// The age at which the list is marked as stale.
const AGE_MAX: Duration = Duration::from_secs(15);
const GATEWAY: &str = "gateway";

/// Returns whether an alarm concerns a gateway or an external service.
pub(crate) fn is_service_alarm(id: &str) -> bool {
    id.split_once(':')
        .is_some_and(|(kind, _)| kind.ends_with("-failing") || kind == "gateway-silent")
}

/// A gateway, an external service, or a copy of data.
#[derive(Clone, Debug, Default)]
pub(crate) struct ServiceRow {
    /// Empty if the row concerns the whole centre.
    pub site: String,
    /// The kind, as in `quorumcall service list`.
    pub kind: &'static str,
    pub name: String,
    /// The gateway that uses the service. Otherwise empty.
    pub gateway: String,
    pub tone: Tone,
    pub state: String,
    /// When the state began, in log time.
    pub since_ms: Option<u64>,
    pub backlog: Option<u64>,
    pub last_error: String,
}

impl ServiceRow {
    /// Creates a row whose state is unknown.
    pub(super) fn new(site: &str, kind: &'static str, name: &str) -> Self {
        let (site, name, state) = (site.into(), name.into(), localise_static("unknown").into());
        Self { site, kind, name, tone: Tone::Dim, state, ..Self::default() }
    }

    pub(super) fn with_state(self, tone: Tone, state: impl Into<String>) -> Self {
        Self { tone, state: state.into(), ..self }
    }

    /// Identifies the row across reads.
    pub(crate) fn id(&self) -> String {
        format!("{} {} {} {}", self.site, self.kind, self.name, self.gateway)
    }
}

#[derive(Debug, Default)]
pub(crate) struct Services {
    /// Problems first, and then by site. `None` until the services have been read.
    pub rows: Option<Vec<ServiceRow>>,
    /// Why the last read of the services failed, if it did.
    pub failure: Option<String>,
    service_rows: Vec<ServiceRow>,
    copies: Option<DataCopies>,
    received_at: Option<Duration>,
    services_poll: Poll,
    copies_poll: Poll,
}

impl Services {
    /// Returns whether a read of the services is due, and if so counts it as started.
    pub(crate) fn start_services_if_due(&mut self, now: Duration) -> bool {
        self.services_poll.start_if_due(now, SERVICES_INTERVAL)
    }

    /// Returns whether a read of the recordings and backups is due, and if so counts it as started.
    /// A cluster that cannot list its services may have no index of backups either.
    pub(crate) fn start_copies_if_due(&mut self, now: Duration) -> bool {
        self.rows.is_some() && self.copies_poll.start_if_due(now, COPIES_INTERVAL)
    }

    /// Makes both reads due, because something has changed.
    pub(crate) fn expire(&mut self) {
        (self.services_poll.due, self.copies_poll.due) = (Duration::ZERO, Duration::ZERO);
    }

    /// Stores the services. Each of `sites` that has no gateway gets a row that says so.
    pub(crate) fn store_services(
        &mut self,
        response: Result<api::ListServicesResponse, Failure>,
        sites: &[String],
        now: Duration,
    ) {
        self.services_poll.in_flight = false;
        match response {
            Ok(api::ListServicesResponse { gateways, .. }) => {
                let bare = sites.iter().filter(|site| gateways.iter().all(|it| it.site != **site));
                let bare = bare.map(|site| {
                    ServiceRow::new(site, GATEWAY, "")
                        .with_state(Tone::Dim, tr!("console-services-no-gateway"))
                });
                self.service_rows = gateways.iter().flat_map(gateway_rows).chain(bare).collect();
                (self.received_at, self.failure) = (Some(now), None);
                self.rebuild_rows();
            }
            Err(failure) => self.failure = Some(failure_text(&failure)),
        }
    }

    pub(crate) fn store_copies(&mut self, copies: DataCopies) {
        (self.copies, self.copies_poll.in_flight) = (Some(copies), false);
        self.rebuild_rows();
    }

    fn rebuild_rows(&mut self) {
        let mut rows = self.service_rows.clone();
        rows.extend(self.copies.as_ref().map_or_else(DataCopies::loading_rows, DataCopies::rows));
        rows.sort_by_cached_key(|row| {
            (row.tone.severity_rank(), row.site.is_empty(), row.site.clone())
        });
        self.rows = self.received_at.map(|_| rows);
    }

    pub(crate) fn row(&self, id: &str) -> Option<&ServiceRow> {
        self.rows.iter().flatten().find(|row| row.id() == id)
    }

    /// Returns the age of the list if it is old, or could not be refreshed.
    pub(crate) fn stale_age(&self, now: Duration) -> Option<Duration> {
        let age = now.saturating_sub(self.received_at?);
        (age >= AGE_MAX || self.failure.is_some()).then_some(age)
    }
}

/// Returns the rows of a gateway and its services.
fn gateway_rows(gateway: &api::GatewayStatus) -> Vec<ServiceRow> {
    let (tone, state) = match gateway.silent_since_ms {
        Some(_) => (Tone::Critical, tr!("service-gateway-silent")),
        None => (Tone::Good, tr!("service-gateway-reporting")),
    };
    let own = ServiceRow::new(&gateway.site, GATEWAY, &gateway.principal).with_state(tone, state);
    let services = gateway.services.iter().cloned().filter_map(|status| {
        // A later release may have further kinds of service. Their alarms are still listed.
        let ServiceHealth { kind, name, state, since, .. } =
            ServiceHealth::try_from(status.health?).ok()?;
        let row = ServiceRow {
            gateway: gateway.principal.clone(),
            since_ms: Some(since.0),
            backlog: status.backlog,
            last_error: status.last_error.unwrap_or_default(),
            ..ServiceRow::new(&gateway.site, kind.name(), name.as_str())
        };
        // Red is reserved for the failures that stop a channel, whose alarms are critical.
        let stops_channel = matches!(row.kind, "pbx" | "trunk" | "inbox-receive" | "inbox-send");
        let tone = if stops_channel { Tone::Critical } else { Tone::Warning };
        Some(match state.describe_failure() {
            Some(cause) => row.with_state(tone, localise_static(cause)),
            None if state == ServiceState::Healthy => {
                row.with_state(Tone::Good, tr!("service-state-healthy"))
            }
            None => row,
        })
    });
    std::iter::once(ServiceRow { since_ms: gateway.silent_since_ms, ..own })
        .chain(services)
        .collect()
}

/// Returns the tone of the alarm on a site's PBX, or `None` if the PBX is not known to be down.
pub(crate) fn pbx_failure(dashboard: &Dashboard, site: &str) -> Option<Tone> {
    let mut alarms = dashboard.alarms.iter();
    let alarm = alarms.find(|alarm| alarm.id.strip_prefix("pbx-failing:") == Some(site))?;
    Some(if alarm.critical { Tone::Critical } else { Tone::Warning })
}
