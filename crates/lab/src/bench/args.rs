//! Arguments of `quorumcall bench`.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use acd::time::Millis;
use centre_file::Duration;
use clap::{Args, ValueEnum};
use cli::Output;
use i18n::tr;

use crate::testbed::{TestbedArgs, parse_profile};

/// Maximum contacts or commands in flight.
const IN_FLIGHT_MAX: i64 = 65_536;
/// The maximum number of simulated agents in a benchmark.
const AGENTS_MAX: i64 = 100_000;
/// Maximum backlog of waiting contacts.
const WAITING_MAX: i64 = 150_000;
/// Maximum contacts per run.
const CONTACTS_MAX: i64 = 100_000_000;
/// Maximum rate of a paced run, per second.
const RATE_MAX: u64 = 1_000_000;
pub(super) const DURATION_MAX: Millis = Millis::hours(1);

/// Workload to measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Mode {
    /// Complete contacts: each is enqueued, offered, accepted and completed.
    Routed,
    /// Individual commands: half enqueue a contact, which is then offered, and half hang up.
    Commands,
}

/// Transport for commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum SendPath {
    /// Command streams, as used by busy ingresses and desktop servers.
    Stream,
    /// One RPC per command.
    Unary,
    /// One stream per agent, and one for the ingress.
    Sessions,
}

/// Another system to measure in the same run, for comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ComparisonTarget {
    /// etcd at `host:port`, without TLS.
    Etcd(String),
    /// NATS with JetStream at `host:port`, without TLS.
    Nats(String),
}

impl FromStr for ComparisonTarget {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (system, endpoint) = text.split_once('=').unwrap_or_default();
        let is_valid = endpoint.rsplit_once(':').is_some_and(|(host, port)| {
            !host.is_empty() && !host.contains('/') && port.parse::<u16>().is_ok()
        });
        match system {
            "etcd" if is_valid => Ok(Self::Etcd(endpoint.to_owned())),
            "nats" if is_valid => Ok(Self::Nats(endpoint.to_owned())),
            _ => Err(tr!("bench-against-invalid").into()),
        }
    }
}

impl fmt::Display for ComparisonTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Etcd(endpoint) => write!(f, "etcd={endpoint}"),
            Self::Nats(endpoint) => write!(f, "nats={endpoint}"),
        }
    }
}

/// Arguments of `quorumcall bench`.
#[derive(Clone, Debug, Args)]
pub struct BenchArgs {
    /// Stop after this many contacts instead of after the duration.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=CONTACTS_MAX as u64))]
    pub contacts: Option<u64>,
    /// Number of contacts (or commands) in flight.
    #[arg(long, value_name = "K", default_value_t = 64, value_parser = clap::value_parser!(u64).range(1..=IN_FLIGHT_MAX as u64))]
    pub in_flight: u64,
    /// Start this many contacts (or commands) per second, however many are in flight, and exit with
    /// 1 unless the cluster sustains that rate.
    #[arg(long, value_name = "N", conflicts_with_all = ["half_load", "against"], value_parser = clap::value_parser!(u64).range(1..=RATE_MAX))]
    pub rate: Option<u64>,
    /// Number of agents. Contacts wait if there are fewer agents than contacts in flight.
    #[arg(long, value_name = "M", default_value_t = 1_000, value_parser = clap::value_parser!(u64).range(1..=AGENTS_MAX as u64))]
    pub agents: u64,
    /// Number of background contacts waiting in unstaffed queues.
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = clap::value_parser!(u64).range(0..=WAITING_MAX as u64))]
    pub waiting: u64,
    /// Number of nodes in the temporary cluster, one per site.
    #[arg(long, value_name = "N", default_value_t = 3, conflicts_with = "identity", value_parser = clap::value_parser!(u64).range(1..=5))]
    pub nodes: u64,
    /// Timing profile of the nodes: `city` fails over fastest, `wan` best tolerates a busy machine.
    #[arg(long, value_name = "city|metro|wan", value_parser = parse_profile, default_value = "city", conflicts_with = "identity")]
    pub profile: &'static str,
    /// Measurement duration [default: 10s, or until --contacts have completed].
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    pub duration: Option<Duration>,
    /// Warm-up time before the measurement.
    #[arg(long, value_name = "TIME", default_value = "1s", value_parser = parse_warm_up)]
    pub warm_up: Duration,
    /// Workload to measure.
    #[arg(long, value_enum, default_value_t = Mode::Routed)]
    pub mode: Mode,
    /// Transport for commands.
    #[arg(long, value_enum, default_value_t = SendPath::Stream)]
    pub path: SendPath,
    /// Run a second phase paced at half the measured throughput, with latencies measured from each
    /// scheduled start time.
    #[arg(long)]
    pub half_load: bool,
    /// With --path sessions: log all agents in to one node, kill it after the measurement, and
    /// report how long they take to reconnect to other nodes.
    #[arg(long, conflicts_with = "identity")]
    pub lose_node: bool,
    /// Cluster selection.
    #[command(flatten)]
    pub testbed: TestbedArgs,
    /// Output format.
    #[arg(short, long, value_parser = Output::without_markdown(), default_value = "json")]
    pub output: Output,
    /// Another system to benchmark with the same client: etcd=HOST:PORT or nats=HOST:PORT.
    #[arg(long, value_name = "SYSTEM", hide = true)]
    pub against: Option<ComparisonTarget>,
    /// `quorumcall` or `quorumcall-node` binary of another release to run the nodes with.
    #[arg(long, value_name = "PROGRAM", hide = true, conflicts_with = "identity")]
    pub program: Option<PathBuf>,
}

fn parse_duration(text: &str) -> Result<Duration, String> {
    let duration: Duration = text.parse().map_err(|error| format!("{error}"))?;
    if (Millis(100)..=DURATION_MAX).contains(&duration.0) {
        Ok(duration)
    } else {
        Err(tr!("bench-duration-invalid", max = Duration(DURATION_MAX)))
    }
}

fn parse_warm_up(text: &str) -> Result<Duration, String> {
    if text == "0s" { Ok(Duration(Millis::ZERO)) } else { parse_duration(text) }
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Debug, Parser)]
    struct TestCli {
        #[command(flatten)]
        bench: BenchArgs,
    }

    fn parsed(args: &[&str]) -> Result<BenchArgs, String> {
        let line = TestCli::try_parse_from(["bench"].iter().chain(args));
        line.map(|line| line.bench).map_err(|error| error.to_string())
    }

    #[test]
    fn defaults_to_routed_contacts_over_streams() {
        let args = parsed(&[]).expect("no argument is required");
        assert_eq!((args.mode, args.path, args.nodes), (Mode::Routed, SendPath::Stream, 3));
        assert_eq!((args.in_flight, args.agents, args.waiting), (64, 1_000, 0));
        assert_eq!((args.contacts, args.duration, args.output), (None, None, Output::Json));
    }

    #[test]
    fn workload_options_are_parsed() {
        let args = parsed(&[
            "--contacts",
            "5000",
            "--in-flight",
            "256",
            "--agents",
            "2000",
            "--nodes",
            "1",
            "--duration",
            "1m30s",
            "--mode",
            "commands",
            "--path",
            "sessions",
            "--half-load",
            "--against",
            "etcd=127.0.0.1:2379",
            "-o",
            "table",
        ])
        .expect("proper");
        assert_eq!((args.contacts, args.in_flight, args.agents), (Some(5_000), 256, 2_000));
        assert_eq!(args.duration, Some(Duration(Millis::seconds(90))));
        assert_eq!(
            args.against.map(|against| against.to_string()).as_deref(),
            Some("etcd=127.0.0.1:2379")
        );
        let args = parsed(&["--against", "nats=127.0.0.1:4222"]).expect("proper");
        assert_eq!(args.against, Some(ComparisonTarget::Nats("127.0.0.1:4222".to_owned())));
    }

    #[test]
    fn out_of_range_arguments_are_rejected() {
        for (args, part) in [
            (&["--in-flight", "0"][..], "1..=65536"),
            (&["--agents", "0"], "1..=100000"),
            (&["--contacts", "0"], "1..="),
            (&["--rate", "0"], "1..=1000000"),
            (&["--rate", "400", "--half-load"], "cannot be used with"),
            (&["--nodes", "6"], "1..=5"),
            (&["--duration", "10"], "a whole number and a unit"),
            (&["--duration", "2h"], "100ms to 1h"),
            (&["--warm-up", "1ms"], "100ms to 1h"),
            (&["--mode", "fast"], "routed"),
            (&["--path", "pigeon"], "sessions"),
            (&["--against", "etcd"], "etcd=HOST:PORT"),
            (&["--against", "etcd=http://a:1"], "etcd=HOST:PORT"),
            (&["--against", "redis=a:1"], "nats=HOST:PORT"),
            (&["--endpoint", "a:1"], "--identity"),
            (&["--identity", "f", "--nodes", "1"], "cannot be used with"),
            (&["--identity", "f", "--folder", "g"], "cannot be used with"),
            (&["--identity", "f", "--program", "g"], "cannot be used with"),
        ] {
            let error = parsed(args).expect_err("refused");
            assert!(error.contains(part), "{args:?}: {error}");
        }
    }
}
