//! Parses `node.toml`.

use std::net::IpAddr;
use std::ops::Range;
use std::path::Path;

use acd::ids::{NodeId, SiteId};
use i18n::tr;
use proto::address::is_address;
use serde::Deserialize;
use settings::{Overlay, OverlayError};
use toml::Spanned;

use super::limits::{self, SettingRange};
use super::threads;
use super::{
    ConfigError, EventSettings, Limits, LogSettings, MetricsSettings, NodeConfig, Profile, Timing,
    TimingError,
};

/// Maximum size of a configuration file, in bytes.
const FILE_BYTES_MAX: u64 = 1 << 20;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawNodeConfig {
    node: Spanned<i64>,
    site: Spanned<String>,
    listen: Spanned<String>,
    address: Spanned<String>,
    source: Option<Spanned<String>>,
    data: Option<String>,
    recordings_dir: Option<String>,
    default_holder: Option<bool>,
    backups_dir: Option<String>,
    profile: Option<Spanned<Profile>>,
    timing: Option<Spanned<RawTiming>>,
    threads: Option<Spanned<i64>>,
    #[serde(default)]
    log: RawLog,
    #[serde(default)]
    events: RawEvents,
    #[serde(default)]
    limits: RawLimits,
    metrics: Option<RawMetrics>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawTiming {
    rtt_ms: Spanned<i64>,
    heartbeat_ms: Spanned<i64>,
    election_ms: Spanned<(i64, i64)>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct RawLog {
    snapshot_after_bytes: Option<Spanned<i64>>,
    kept_entries: Option<Spanned<i64>>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct RawEvents {
    keep_hours: Option<Spanned<i64>>,
    keep_bytes: Option<Spanned<i64>>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct RawLimits {
    inbound_commands: Option<Spanned<i64>>,
    inbound_bytes: Option<Spanned<i64>>,
    batch_commands: Option<Spanned<i64>>,
    batch_bytes: Option<Spanned<i64>>,
    batches_in_flight: Option<Spanned<i64>>,
    watch_events: Option<Spanned<i64>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawMetrics {
    listen: Spanned<String>,
}

/// The contents and path of a configuration file.
pub(crate) struct ConfigSource<'a> {
    pub(crate) text: &'a str,
    pub(crate) path: &'a Path,
}

pub(crate) fn read_file(path: &Path) -> Result<String, ConfigError> {
    proto::text_file::read(path, FILE_BYTES_MAX)
        .map_err(|error| ConfigError::File { path: path.to_owned(), error })
}

impl ConfigSource<'_> {
    /// Returns the 1-based line number of a byte offset.
    fn line_number(&self, offset: usize) -> usize {
        1 + self.text.bytes().take(offset).filter(|b| *b == b'\n').count()
    }

    pub(crate) fn deserialise<T: serde::de::DeserializeOwned>(&self) -> Result<T, ConfigError> {
        toml::from_str(self.text).map_err(|error| self.syntax_error(&error))
    }

    fn syntax_error(&self, error: &toml::de::Error) -> ConfigError {
        ConfigError::Syntax {
            path: self.path.to_owned(),
            line: error.span().map(|span| self.line_number(span.start)),
            what: i18n::reword_parser_error(error.message()),
        }
    }

    pub(crate) fn refuse(
        &self,
        span: Option<Range<usize>>,
        key: &'static str,
        what: impl Into<String>,
        remedy: impl Into<String>,
    ) -> ConfigError {
        ConfigError::Value {
            path: self.path.to_owned(),
            line: span.map(|span| self.line_number(span.start)),
            key,
            what: what.into(),
            remedy: remedy.into(),
        }
    }

    pub(crate) fn site(&self, site: &Spanned<String>) -> Result<SiteId, ConfigError> {
        SiteId::new(site.as_ref()).map_err(|error| {
            self.refuse(
                Some(site.span()),
                "site",
                error.to_string(),
                "use at most 63 characters from a-z, 0-9, `.`, `_` and `-`",
            )
        })
    }

    /// Validates a `host:port` address. `allow_port_zero` permits port 0, for listeners.
    pub(crate) fn address(
        &self,
        key: &'static str,
        address: &Spanned<String>,
        allow_port_zero: bool,
    ) -> Result<String, ConfigError> {
        if is_address(address.as_ref(), allow_port_zero) {
            return Ok(address.as_ref().clone());
        }
        Err(self.refuse(
            Some(address.span()),
            key,
            "the value is not a host:port address",
            "use the form kyiv-1.example:7400, 10.0.0.1:7400 or [fd00::1]:7400",
        ))
    }

    /// Validates an IP address without a port. Rejects the unspecified address, which cannot be a
    /// source address.
    fn validate_ip(&self, key: &'static str, ip: &Spanned<String>) -> Result<IpAddr, ConfigError> {
        match ip.as_ref().parse::<IpAddr>() {
            Ok(ip) if !ip.is_unspecified() => Ok(ip),
            _ => Err(self.refuse(
                Some(ip.span()),
                key,
                "the value is not the IP address of a single interface",
                "use a local address without a port, such as 10.0.0.1 or fd00::1, or omit the \
                 key to let the system choose",
            )),
        }
    }

    fn bounded(
        &self,
        value: Option<Spanned<i64>>,
        bound: &SettingRange,
    ) -> Result<u64, ConfigError> {
        let Some(value) = value else { return Ok(bound.default) };
        let SettingRange { key, min, max, default } = *bound;
        let number = *value.as_ref();
        if let Some(valid) = u64::try_from(number).ok().filter(|it| (min..=max).contains(it)) {
            return Ok(valid);
        }
        Err(self.refuse(
            Some(value.span()),
            key,
            tr!("node-config-range-cause", least = min, most = max, number),
            tr!("node-config-range-remedy", default),
        ))
    }
}

pub(super) fn parse(text: &str, path: &Path, overlay: Overlay) -> Result<NodeConfig, ConfigError> {
    let source = ConfigSource { text, path };
    let merged = overlay.with_alternatives("profile", "timing").deserialise(text);
    let (written, overrides) = merged.map_err(|error| match error {
        OverlayError::File(error) => source.syntax_error(&error),
        OverlayError::Variable { name, message } => {
            ConfigError::Variable { name, what: i18n::reword_parser_error(&message) }
        }
    })?;
    validate(&source, written).map_err(|mut error| {
        if let ConfigError::Value { path, line, key, .. } = &mut error {
            // Errors name the keys of these tables without the table.
            let keys = ["", "timing.", "log.", "events.", "limits."].map(|it| format!("{it}{key}"));
            if let Some(variables) = overrides.variables_for(&keys) {
                (*path, *line) = (variables.into(), None);
            }
        }
        error
    })
}

fn validate(source: &ConfigSource<'_>, written: RawNodeConfig) -> Result<NodeConfig, ConfigError> {
    if *written.node.as_ref() < 1 {
        return Err(source.refuse(
            Some(written.node.span()),
            "node",
            "node ids start at 1",
            "use the id that the cluster assigned to this node",
        ));
    }
    let dir = source.path.parent().unwrap_or(Path::new(""));
    Ok(NodeConfig {
        node: NodeId(written.node.as_ref().unsigned_abs()),
        site: source.site(&written.site)?,
        listen: source.address("listen", &written.listen, true)?,
        address: source.address("address", &written.address, false)?,
        source: written.source.map(|ip| source.validate_ip("source", &ip)).transpose()?,
        data: dir.join(written.data.as_deref().unwrap_or("")),
        recordings_dir: written.recordings_dir.filter(|it| !it.is_empty()).map(|it| dir.join(it)),
        default_holder: written.default_holder.unwrap_or(true),
        backups_dir: written.backups_dir.filter(|it| !it.is_empty()).map(|it| dir.join(it)),
        timing: read_timing(source, written.profile, written.timing)?,
        threads: match written.threads {
            None => None,
            configured => Some(source.bounded(configured, &threads::allowed_range())? as usize),
        },
        log: LogSettings {
            snapshot_after_bytes: source
                .bounded(written.log.snapshot_after_bytes, &limits::SNAPSHOT_AFTER_BYTES)?,
            kept_entries: source.bounded(written.log.kept_entries, &limits::KEPT_ENTRIES)?,
        },
        events: EventSettings {
            keep_hours: source.bounded(written.events.keep_hours, &limits::EVENT_HOURS)?,
            keep_bytes: source.bounded(written.events.keep_bytes, &limits::EVENT_BYTES)?,
        },
        limits: read_limits(source, written.limits)?,
        metrics: match written.metrics {
            None => None,
            Some(RawMetrics { listen }) => {
                let listen = source.address("metrics.listen", &listen, true)?;
                Some(MetricsSettings { listen })
            }
        },
    })
}

fn read_timing(
    source: &ConfigSource<'_>,
    profile: Option<Spanned<Profile>>,
    written: Option<Spanned<RawTiming>>,
) -> Result<Timing, ConfigError> {
    let written = match (profile, written) {
        (Some(profile), None) => return Ok(profile.into_inner().timing()),
        (None, Some(written)) => written.into_inner(),
        (Some(_), Some(written)) => {
            return Err(source.refuse(
                Some(written.span()),
                "timing",
                "a profile is also set, and the two are mutually exclusive",
                "remove either `profile` or `[timing]`",
            ));
        }
        (None, None) => {
            return Err(source.refuse(
                None,
                "profile",
                "neither a profile nor [timing] is set",
                "add profile = \"city\" for round-trip times of up to 5 ms between nodes, \
                 \"metro\" for up to 20 ms, or \"wan\" for up to 80 ms",
            ));
        }
    };
    // Zero is out of bounds too, so the check states the range for a negative value.
    let millis = |ms: i64| u64::try_from(ms).unwrap_or(0);
    let (shortest_ms, longest_ms) = *written.election_ms.as_ref();
    Timing {
        rtt_ms: millis(*written.rtt_ms.as_ref()),
        heartbeat_ms: millis(*written.heartbeat_ms.as_ref()),
        election_ms: (millis(shortest_ms), millis(longest_ms)),
    }
    .check()
    .map_err(|error| {
        let span = match error {
            TimingError::Heartbeat { .. } => written.heartbeat_ms.span(),
            TimingError::Election { .. } | TimingError::Range { .. } => written.election_ms.span(),
            TimingError::Bounds => written.rtt_ms.span(),
        };
        source.refuse(Some(span), error.key(), error.to_string(), error.remedy())
    })
}

fn read_limits(source: &ConfigSource<'_>, written: RawLimits) -> Result<Limits, ConfigError> {
    // All limits fit into a usize.
    let read = |value, bound| source.bounded(value, bound).map(|number| number as usize);
    Ok(Limits {
        inbound_commands: read(written.inbound_commands, &limits::INBOUND_COMMANDS)?,
        inbound_bytes: read(written.inbound_bytes, &limits::INBOUND_BYTES)?,
        batch_commands: read(written.batch_commands, &limits::BATCH_COMMANDS)?,
        batch_bytes: read(written.batch_bytes, &limits::BATCH_BYTES)?,
        batches_in_flight: read(written.batches_in_flight, &limits::BATCHES_IN_FLIGHT)?,
        watch_events: read(written.watch_events, &limits::WATCH_EVENTS)?,
    })
}
