//! The output of `quorumcall bench`.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::time::Duration;

use cli::{ErrorCode, Failure, Printable};
use i18n::tr;
use serde::Serialize;

use super::args::{BenchArgs, Mode, SendPath};
use super::drive::{LoadRun, per_second};
use super::histogram::Percentiles;
use crate::decimal::localise_decimal;

/// Whether clients and peers use TLS. Nodes accept nothing else.
const TLS: bool = true;
/// The highest p99 latency, from the scheduled start, at which a rate counts as sustained. An
/// overloaded cluster exceeds it, because its backlog grows throughout the run.
const SUSTAINED_P99_MS_MAX: f64 = 1_000.0;

/// The result of a benchmark; its JSON fields are stable.
#[derive(Debug, Serialize)]
pub(super) struct BenchReport {
    pub(super) mode: &'static str,
    pub(super) path: &'static str,
    pub(super) nodes: u64,
    /// Contacts enqueued during the measurement.
    pub(super) contacts: u64,
    pub(super) agents: u64,
    /// Backlog of contacts in unstaffed queues.
    pub(super) waiting: u64,
    pub(super) in_flight: u64,
    /// Duration of the measurement.
    pub(super) seconds: f64,
    /// Commands committed per second.
    pub(super) commands_per_s: f64,
    /// Contacts enqueued, accepted and completed per second. Null if none are routed.
    pub(super) routed_per_s: Option<f64>,
    /// Latency of a command.
    pub(super) latency_ms: Option<Percentiles>,
    /// The end-to-end latency of a routed contact, from enqueue to confirmed completion.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) routed_latency_ms: Option<Percentiles>,
    pub(super) committed: u64,
    pub(super) refused: BTreeMap<String, u64>,
    pub(super) unavailable: u64,
    pub(super) unknown: u64,
    /// Whether every commit was synced to disk. Nodes always sync, but this has no effect on an
    /// in-memory file system. For an external cluster it is assumed.
    pub(super) fsync: bool,
    pub(super) tls: bool,
    /// Whether all nodes ended with the same state.
    pub(super) state_hash_equal: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) half_load: Option<HalfLoad>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) paced: Option<Paced>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) sessions: Option<SessionsReport>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) against: Option<ComparisonReport>,
    /// Host measurements. Absent for an external cluster.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) machine: Option<Machine>,
}

/// The results of an open-loop run at half the throughput that the main benchmark achieved.
#[derive(Debug, Serialize)]
pub(super) struct HalfLoad {
    /// Commands or contacts started per second.
    pub(super) begun_per_s: f64,
    pub(super) commands_per_s: f64,
    /// Command latency. An enqueue is timed from its scheduled start.
    pub(super) latency_ms: Option<Percentiles>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) routed_latency_ms: Option<Percentiles>,
}

/// The verdict on a run at a fixed rate.
#[derive(Debug, Serialize)]
pub(super) struct Paced {
    /// Contacts or commands to start per second.
    target_per_s: u64,
    /// Whether every command was committed, no session broke, and no backlog built up.
    sustained: bool,
}

/// Agent session timings.
#[derive(Debug, Serialize)]
pub(super) struct SessionsReport {
    /// Time from the first login until all agents were ready.
    pub(super) log_in_s: f64,
    /// Time from killing the agents' node until all were ready on other nodes. Null if no node was
    /// killed.
    pub(super) back_s: Option<f64>,
    pub(super) broken: u64,
}

/// The results for the system, such as etcd or NATS, with which Quorumcall is compared.
#[derive(Debug, Serialize)]
pub(super) struct ComparisonReport {
    #[serde(flatten)]
    pub(super) what: BTreeMap<&'static str, &'static str>,
    pub(super) in_flight: u64,
    pub(super) per_s: f64,
    pub(super) latency_ms: Option<Percentiles>,
    /// Quorumcall's commands per second, divided by the comparison system's writes per second.
    pub(super) commands_ratio: Option<f64>,
    /// Quorumcall's routed contacts per second, divided by the comparison system's writes per
    /// second.
    pub(super) routed_ratio: Option<f64>,
}

#[derive(Debug, Serialize)]
pub(super) struct Machine {
    /// Sync latency for 4 KiB appends in the data directory, measured before the run.
    pub(super) disk_sync_ms: Option<Percentiles>,
    /// Total CPU time of all nodes during the measurement. `client_cpu_s` is that of the load
    /// generator.
    pub(super) nodes_cpu_s: Option<f64>,
    pub(super) client_cpu_s: Option<f64>,
    /// Total CPU time of all nodes per command.
    pub(super) nodes_cpu_us_per_command: Option<f64>,
    /// Resident memory of the largest node, after the run.
    pub(super) node_resident_mib: Option<f64>,
}

impl BenchReport {
    /// Creates the report for a run. The caller fills in the optional parts.
    pub(super) fn new(args: &BenchArgs, nodes: u64, run: &LoadRun, state_hash_equal: bool) -> Self {
        let counts = &run.counts;
        let routed = counts.routed.count();
        Self {
            mode: match args.mode {
                Mode::Routed => "routed",
                Mode::Commands => "commands",
            },
            path: match args.path {
                SendPath::Stream => "stream",
                SendPath::Unary => "unary",
                SendPath::Sessions => "sessions",
            },
            nodes,
            contacts: counts.contacts,
            agents: args.agents,
            waiting: args.waiting,
            in_flight: args.in_flight,
            seconds: round(run.elapsed.as_secs_f64(), 3),
            commands_per_s: rate(counts.committed, run.elapsed),
            routed_per_s: (args.mode == Mode::Routed).then(|| rate(routed, run.elapsed)),
            latency_ms: counts.commands.percentiles(),
            routed_latency_ms: counts.routed.percentiles(),
            committed: counts.committed,
            refused: counts.rejected.clone(),
            unavailable: counts.unavailable,
            unknown: counts.unknown,
            fsync: true,
            tls: TLS,
            state_hash_equal,
            half_load: None,
            paced: None,
            sessions: None,
            against: None,
            machine: None,
        }
    }

    /// Decides whether this run sustained `target_per_s`.
    pub(super) fn judge_rate(&self, target_per_s: u64) -> Paced {
        let latency =
            if self.routed_per_s.is_some() { self.routed_latency_ms } else { self.latency_ms };
        let sustained = latency.is_some_and(|latency| latency.p99 <= SUSTAINED_P99_MS_MAX)
            && self.refused.is_empty()
            && self.unavailable + self.unknown == 0
            && self.sessions.as_ref().is_none_or(|sessions| sessions.broken == 0);
        Paced { target_per_s, sustained }
    }

    /// Returns the failure of a paced run that did not sustain its rate.
    pub(super) fn rate_failure(&self) -> Option<Failure> {
        let rate = self.paced.as_ref().filter(|paced| !paced.sustained)?.target_per_s;
        Some(Failure::new(
            ErrorCode::NotAsExpected,
            tr!("bench-rate-not-sustained", rate),
            tr!("bench-rate-not-sustained-cause"),
            tr!("bench-rate-not-sustained-remedy"),
        ))
    }

    fn write(&self, text: &mut String) -> std::fmt::Result {
        let Self { mode, path, nodes, agents, waiting, in_flight, seconds, .. } = self;
        let seconds = localise_decimal(seconds.to_string());
        writeln!(
            text,
            "{}",
            tr!("bench-report-heading", mode, path, nodes, agents, waiting, in_flight, seconds)
        )?;
        write_rate_row(text, tr!("bench-row-commands"), self.commands_per_s)?;
        if let Some(routed) = self.routed_per_s {
            write_rate_row(text, tr!("bench-row-routed-contacts"), routed)?;
        }
        write_latency_row(text, tr!("bench-row-command-latency"), self.latency_ms)?;
        write_latency_row(text, tr!("bench-row-contact-latency"), self.routed_latency_ms)?;
        if let Some(half) = &self.half_load {
            write_rate_row(text, tr!("bench-row-half-load-commands"), half.commands_per_s)?;
            write_latency_row(text, tr!("bench-row-half-load-command-latency"), half.latency_ms)?;
            write_latency_row(
                text,
                tr!("bench-row-half-load-contact-latency"),
                half.routed_latency_ms,
            )?;
        }
        if let Some(Paced { target_per_s: rate, sustained }) = self.paced {
            let verdict = match sustained {
                true => tr!("bench-rate-sustained", rate),
                false => tr!("bench-rate-not-sustained", rate),
            };
            writeln!(text, "{verdict}")?;
        }
        if let Some(sessions) = &self.sessions {
            let SessionsReport { log_in_s, back_s, broken } = sessions;
            let seconds = localise_decimal(log_in_s.to_string());
            let ready = tr!("bench-sessions-summary", seconds, broken);
            writeln!(text, "{ready}")?;
            if let Some(back_s) = back_s {
                let seconds = localise_decimal(back_s.to_string());
                let back = tr!("bench-failover-summary", seconds);
                writeln!(text, "{back}")?;
            }
        }
        if let Some(other) = &self.against {
            write_rate_row(text, other.what.get("system").unwrap_or(&"other"), other.per_s)?;
            write_latency_row(text, tr!("bench-row-comparison-latency"), other.latency_ms)?;
        }
        if let Some(machine) = &self.machine {
            write_latency_row(text, tr!("bench-row-disk-sync"), machine.disk_sync_ms)?;
        }
        let Self { unavailable, unknown, .. } = self;
        let refused: u64 = self.refused.values().sum();
        writeln!(text, "{}", tr!("bench-failure-counts", refused, unavailable, unknown))?;
        let [fsync, tls, equal] = [self.fsync, self.tls, self.state_hash_equal]
            .map(|flag| if flag { tr!("value-true") } else { tr!("value-false") });
        writeln!(text, "{}", tr!("bench-conditions-summary", fsync, tls, equal))
    }
}

impl Printable for BenchReport {
    fn table(&self) -> String {
        let mut text = String::new();
        // Writing to a String cannot fail.
        let _ = self.write(&mut text);
        text
    }
}

/// Writes a labelled rate. Labels have at most 24 characters in every language.
fn write_rate_row(text: &mut String, name: &str, per_s: f64) -> std::fmt::Result {
    writeln!(text, "{name:<24} {}", tr!("bench-rate-per-second", rate = format!("{per_s:>12.0}")))
}

/// Writes labelled latency percentiles.
fn write_latency_row(
    text: &mut String,
    name: &str,
    percentiles: Option<Percentiles>,
) -> std::fmt::Result {
    let Some(Percentiles { p50, p99, p99_9, max, .. }) = percentiles else { return Ok(()) };
    let [p50, p99, p99_9, max] =
        [p50, p99, p99_9, max].map(|ms| localise_decimal(format!("{ms:.3}")));
    let latencies = tr!("bench-latency-percentiles", p50, p99, p99_9, max);
    writeln!(text, "{name:<24} {latencies}")
}

/// Returns the rate per second, rounded to one decimal place.
pub(super) fn rate(count: u64, elapsed: Duration) -> f64 {
    round(per_second(count, elapsed), 1)
}

/// Rounds to `decimals` decimal places.
pub(super) fn round(value: f64, decimals: i32) -> f64 {
    let factor = 10_f64.powi(decimals);
    (value * factor).round() / factor
}

#[cfg(test)]
mod tests {
    use clap::Parser;
    use cli::{Output, print};
    use i18n::Language;

    use super::*;
    use crate::bench::drive::LoadStats;

    #[derive(Parser)]
    struct TestCli {
        #[command(flatten)]
        bench: BenchArgs,
    }

    fn report(args: &[&str]) -> BenchReport {
        let line = TestCli::try_parse_from(["bench"].iter().chain(args)).expect("proper");
        let mut counts = LoadStats::new();
        counts.contacts = 10;
        counts.committed = 30;
        for ms in 1..=30 {
            counts.commands.record(Duration::from_millis(ms));
        }
        for ms in 1..=10 {
            counts.routed.record(Duration::from_millis(3 * ms));
        }
        let run = LoadRun { elapsed: Duration::from_secs(2), units: 10, counts };
        BenchReport::new(&line.bench, 3, &run, true)
    }

    #[test]
    fn json_report_has_stable_fields() {
        let text = print(&report(&[]), Output::Json).expect("JSON");
        let json: serde_json::Value = serde_json::from_str(&text).expect("JSON");
        assert_eq!((&json["nodes"], &json["contacts"]), (&3.into(), &10.into()));
        assert_eq!((&json["agents"], &json["in_flight"]), (&1_000.into(), &64.into()));
        assert_eq!((&json["commands_per_s"], &json["routed_per_s"]), (&15.0.into(), &5.0.into()));
        for name in ["p50", "p99", "max"] {
            assert!(json["latency_ms"][name].as_f64().is_some_and(|ms| ms > 0.0), "{name}");
        }
        assert_eq!((&json["fsync"], &json["tls"]), (&true.into(), &true.into()));
        assert_eq!(json["state_hash_equal"], true);
    }

    #[test]
    fn command_mode_reports_no_routing_rate() {
        let text = print(&report(&["--mode", "commands"]), Output::Json).expect("JSON");
        let json: serde_json::Value = serde_json::from_str(&text).expect("JSON");
        assert!(json["routed_per_s"].is_null());
    }

    #[test]
    fn backlog_failed_command_or_broken_session_is_not_sustained() {
        assert!(report(&[]).judge_rate(5).sustained);
        let backlog = Some(Percentiles { p99: 1_001.0, ..Percentiles::default() });
        let broken = Some(SessionsReport { log_in_s: 1.0, back_s: None, broken: 1 });
        for mut report in [
            BenchReport { routed_latency_ms: backlog, ..report(&[]) },
            BenchReport { routed_latency_ms: None, ..report(&[]) },
            BenchReport { unknown: 1, ..report(&[]) },
            BenchReport { refused: [("limit-reached".to_owned(), 1)].into(), ..report(&[]) },
            BenchReport { sessions: broken, ..report(&[]) },
        ] {
            report.paced = Some(report.judge_rate(5));
            assert!(report.rate_failure().is_some(), "{report:?}");
            assert!(report.table().contains("did not sustain 5 per second"), "{report:?}");
        }
    }

    #[test]
    fn table_shows_report_fields() {
        let text = print(&report(&[]), Output::Table).expect("words");
        assert!(text.contains("routed over stream: 3 nodes"), "{text}");
        assert!(text.contains("states equal true"), "{text}");
    }

    #[test]
    fn table_is_localised() {
        let text = Language::Russian.scope(|| report(&[]).table());
        assert!(text.contains("\nзадержка команды         p50 15,"), "{text}");
        assert!(text.ends_with("состояние узлов одинаковое: да\n"), "{text}");
    }
}
