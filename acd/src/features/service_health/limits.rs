//! Limits of service health.

use core::time::Duration;

/// Maximum number of monitored gateways.
pub const GATEWAYS_MAX: usize = 256;
/// Maximum number of services per gateway, which keeps a gateway's log entry below 22 KB.
pub const SERVICES_MAX: usize = 256;
/// Maximum length of a service's name.
pub const NAME_BYTES_MAX: usize = 63;
/// The interval between a gateway's heartbeats.
pub const REPORT_INTERVAL: Duration = Duration::from_secs(5);
/// The time without a heartbeat after which a gateway is silent. A restart takes less.
pub const SILENCE_TIMEOUT: Duration = Duration::from_secs(30);
