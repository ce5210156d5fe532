//! Connection and output options shared by all commands.

pub(crate) mod planning;
pub(crate) mod values;

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use client::ssh_login::SshSession;
use hours::{InvalidZone, Zone};
use i18n::{Language, localise_received, parse_language, tr};

use self::values::parse_context;
use crate::output::choose_zone;
use crate::output::format::Output;

/// Connection and output options, accepted before or after the subcommand.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Common options")]
pub struct Options {
    /// Identity file with your certificate and key. Default: QUORUMCALL_IDENTITY, the context's
    /// identity, operator.identity in the current directory, or that of the node on this machine.
    // No clap default: commands that bootstrap their own cluster must be able to see that none was
    // given.
    #[arg(long, global = true, value_name = "FILE")]
    pub identity: Option<PathBuf>,
    /// Cluster to use, by its name from `quorumcall context add`. Default: QUORUMCALL_CONTEXT, or
    /// the current context. `--identity` takes precedence.
    #[arg(long, global = true, value_name = "NAME", value_parser = parse_context)]
    pub context: Option<String>,
    /// Node address; repeatable. Default: the nodes listed in the context or identity.
    #[arg(long = "endpoint", global = true, value_name = "HOST:PORT", value_parser = parse_endpoint)]
    pub endpoints: Vec<String>,
    /// Request timeout: 100ms to 1h.
    #[arg(
        long,
        global = true,
        value_name = "DURATION",
        default_value = "10s",
        value_parser = parse_timeout
    )]
    pub timeout: Duration,
    /// Output format.
    #[arg(short, long, global = true, value_enum, default_value_t = Output::Table)]
    pub output: Output,
    /// Repeat a read-only command until Ctrl-C, at an interval of 250ms to 1h (default: 2s). Put it
    /// last, or use the form `--watch=5s`.
    #[arg(
        long,
        global = true,
        value_name = "DURATION",
        num_args = 0..=1,
        default_missing_value = "2s",
        value_parser = parse_interval
    )]
    pub watch: Option<Duration>,
    /// Language of human-readable output: en, uk or ru. Default: the locale's language on a
    /// terminal, English in files and pipes.
    #[arg(long = "lang", global = true, value_name = "CODE", value_parser = parse_language)]
    pub language: Option<Language>,
    /// Time zone for entering and displaying times, such as Europe/Kyiv. Default: TZ, or the
    /// centre's time zone. JSON always uses UTC, and reports use the centre's reporting days.
    #[arg(long, global = true, value_name = "ZONE", value_parser = parse_zone)]
    pub time_zone: Option<Zone>,
    /// Write-access grant to attach to requests; set by the console. The CLI does not need one.
    #[arg(skip)]
    pub elevation: Option<u64>,
    /// SSH session on a node's machine, which fixes the caller and the target node.
    #[arg(skip)]
    pub visit: Option<SshSession>,
    /// The console's observations of a drill, for the drill report.
    #[arg(skip)]
    pub watched: Option<DrillObservation>,
    /// Whether node discovery is handled outside individual commands; set by the console.
    #[arg(skip)]
    pub knows_nodes: bool,
    /// Island to connect to instead of the cluster; set by the console or detected before the
    /// command runs.
    #[arg(skip)]
    pub island: Option<IslandConnection>,
}

/// Connection details of a partitioned site in island mode.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IslandConnection {
    /// The address of the island's node.
    pub endpoint: String,
    /// The island's random epoch.
    pub epoch: u64,
}

impl Options {
    /// Returns the default options with the given identity.
    pub fn with_identity(identity: PathBuf) -> Self {
        Self {
            identity: Some(identity),
            context: None,
            endpoints: Vec::new(),
            timeout: Duration::from_secs(10),
            output: Output::Table,
            watch: None,
            language: None,
            time_zone: None,
            elevation: None,
            visit: None,
            watched: None,
            knows_nodes: false,
            island: None,
        }
    }

    /// Returns these options addressed to the cluster's members instead of an island.
    pub(crate) fn for_members(&self) -> Self {
        Self { island: None, ..self.clone() }
    }

    /// Sets the process's output language. JSON is always English; Markdown is meant for documents
    /// and is English unless `--lang` is given.
    pub fn set_process_language(&self) {
        let of_document = (self.output == Output::Markdown).then_some(Language::English);
        i18n::select_language(self.language.or(of_document), self.output == Output::Json);
    }

    /// Sets the process's time zone for human-readable times. Warns on `err` if `TZ` is invalid.
    pub fn set_process_time_zone(&self, err: &mut dyn std::io::Write) {
        if let Some(warning) = choose_zone(self.time_zone.as_ref()) {
            // There is no other place to report a failure of standard error.
            _ = writeln!(err, "{warning}");
        }
    }
}

/// Read consistency options.
#[derive(Clone, Copy, Debug, Args)]
pub struct ReadArgs {
    /// Read the latest committed state, at the cost of a round trip to the leader.
    #[arg(long)]
    pub linearizable: bool,
}

fn parse_endpoint(text: &str) -> Result<String, String> {
    let proper = text.rsplit_once(':').is_some_and(|(host, port)| {
        !host.is_empty()
            && !host.contains(['/', '@', ' '])
            && port.parse::<u16>().is_ok_and(|port| port > 0)
    });
    if proper { Ok(text.to_owned()) } else { Err(tr!("value-endpoint-invalid").into()) }
}

fn parse_zone(text: &str) -> Result<Zone, String> {
    text.parse().map_err(|error: InvalidZone| localise_received(&error.to_string()).into_owned())
}

fn parse_timeout(text: &str) -> Result<Duration, String> {
    let duration: centre_file::Duration = text.parse().map_err(|error| format!("{error}"))?;
    let duration = Duration::from_millis(duration.0.0);
    if (Duration::from_millis(100)..=Duration::from_secs(3_600)).contains(&duration) {
        Ok(duration)
    } else {
        Err(tr!("value-timeout-range").into())
    }
}

fn parse_interval(text: &str) -> Result<Duration, String> {
    let span: Option<centre_file::Duration> = text.parse().ok();
    span.map(|span| Duration::from_millis(span.0.0))
        .filter(|pause| (Duration::from_millis(250)..=Duration::from_secs(3_600)).contains(pause))
        .ok_or_else(|| tr!("value-watch-range").into())
}

/// What a console observed during a drill, based on the dashboard snapshots it received.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DrillObservation {
    /// The drill's id.
    pub drill: u64,
    /// The log time of the first dashboard snapshot received during the drill.
    pub from_ms: u64,
    /// The log time of the last dashboard snapshot received during the drill.
    pub to_ms: u64,
    /// The longest gap between dashboard snapshots, accurate to a second.
    pub longest_gap_ms: u64,
}

#[cfg(test)]
mod tests {
    use clap::builder::EnumValueParser;
    use clap::{Arg, Command};

    use super::*;

    #[test]
    fn invalid_output_error_is_same_for_all_commands() {
        let error = |output: Arg| {
            let command = Command::new("replay").arg(output.short('o').long("output"));
            command.try_get_matches_from(["replay", "-o", "xml"]).unwrap_err().to_string()
        };
        let output = || Arg::new("output");
        let without = error(output().value_parser(Output::without_markdown()));
        assert!(without.contains("[possible values: table, json, markdown]"), "{without}");
        assert_eq!(without, error(output().value_parser(EnumValueParser::<Output>::new())));
    }
}
