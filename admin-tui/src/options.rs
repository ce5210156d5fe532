//! Connection and output options shared by all commands.

use std::ffi::OsStr;
use std::path::PathBuf;
use std::time::Duration;

use clap::builder::{EnumValueParser, PossibleValue, TypedValueParser};
use clap::{Arg, Args, Command, ValueEnum};
use client::ssh_login::Visit;
use hours::{InvalidZone, Zone};
use language::{Language, parse_language, received, tr};

use crate::cli::Watched;
use crate::output::choose_zone;
use crate::values::parse_context;

/// Whom to ask, and how to answer. They may stand before the noun or after the verb.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Common options")]
pub struct Options {
    /// Your identity: the file with your certificate and key. Default: the file that
    /// QUORUMCALL_IDENTITY names, the one of the context, or operator.identity in the current directory.
    // No clap default: commands that bootstrap their own cluster must be able to see that none was
    // given.
    #[arg(long, global = true, value_name = "FILE")]
    pub identity: Option<PathBuf>,
    /// The cluster, by a name that `quorumcall context add` gave. Default: the one that
    /// QUORUMCALL_CONTEXT names, or the one in use. `--identity` has precedence.
    #[arg(long, global = true, value_name = "NAME", value_parser = parse_context)]
    pub context: Option<String>,
    /// Address of a node; repeatable. Default: the nodes that the context or the identity names.
    #[arg(long = "endpoint", global = true, value_name = "HOST:PORT", value_parser = parse_endpoint)]
    pub endpoints: Vec<String>,
    /// How long to wait for an answer: 100ms to 1h.
    #[arg(
        long,
        global = true,
        value_name = "DURATION",
        default_value = "10s",
        value_parser = parse_timeout
    )]
    pub timeout: Duration,
    /// How to print the answer.
    #[arg(short, long, global = true, value_enum, default_value_t = Output::Table)]
    pub output: Output,
    /// Repeats a read until Ctrl-C, every 250ms to 1h; without a duration every 2s. Put it at the
    /// end of the line, or write `--watch=5s`.
    #[arg(
        long,
        global = true,
        value_name = "DURATION",
        num_args = 0..=1,
        default_missing_value = "2s",
        value_parser = parse_pause
    )]
    pub watch: Option<Duration>,
    /// The language for people: en, uk or ru. Default: that of the locale at a terminal, and English in files and
    /// pipes.
    #[arg(long = "lang", global = true, value_name = "CODE", value_parser = parse_language)]
    pub language: Option<Language>,
    /// The time zone in which you read and write times, such as Europe/Kyiv. Default: the one that TZ names, or that of
    /// the centre. JSON has UTC, and reports have the days of the centre.
    #[arg(long, global = true, value_name = "ZONE", value_parser = parse_zone)]
    pub time_zone: Option<Zone>,
    /// The elevation under which it is asked; set by the console. Whoever is at a command line needs none.
    #[arg(skip)]
    pub elevation: Option<u64>,
    /// Somebody who came in by SSH, on the machine of a node: who asks, and whom, is settled.
    #[arg(skip)]
    pub visit: Option<Visit>,
    /// What the console has seen of a drill, for its report.
    #[arg(skip)]
    pub watched: Option<Watched>,
    /// Whether the nodes of the cluster are learned in another way than by each command; set by the console.
    #[arg(skip)]
    pub knows_nodes: bool,
    /// The island to address instead of the cluster; set by the console, or found before the command runs.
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
    pub fn of(identity: PathBuf) -> Self {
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
    pub fn choose_language(&self) {
        let of_document = (self.output == Output::Markdown).then_some(Language::English);
        language::choose(self.language.or(of_document), self.output == Output::Json);
    }

    /// Sets the process's time zone for human-readable times.
    pub fn choose_time_zone(&self) {
        choose_zone(self.time_zone.as_ref());
    }
}

/// How a read is done.
#[derive(Clone, Copy, Debug, Args)]
pub struct ReadArgs {
    /// Waits until the node has applied everything that is committed by now: a round trip to the
    /// leader.
    #[arg(long)]
    pub linearizable: bool,
}

/// How to print a result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Output {
    /// For people.
    Table,
    /// For programs; fields are stable.
    Json,
    /// For documents: reports of drills only.
    Markdown,
}

impl Output {
    /// Returns the `--output` parser for commands without Markdown output.
    pub fn without_markdown() -> impl TypedValueParser<Value = Self> {
        WithoutMarkdown
    }
}

/// Hides Markdown from the help only. Error messages still list all values.
#[derive(Clone)]
struct WithoutMarkdown;

impl TypedValueParser for WithoutMarkdown {
    type Value = Output;

    fn parse_ref(
        &self,
        command: &Command,
        arg: Option<&Arg>,
        value: &OsStr,
    ) -> Result<Output, clap::Error> {
        EnumValueParser::new().parse_ref(command, arg, value)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        let values = Output::value_variants().iter().filter_map(|output| {
            let value = output.to_possible_value()?;
            Some(value.hide(*output == Output::Markdown))
        });
        Some(Box::new(values))
    }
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
    text.parse().map_err(|error: InvalidZone| received(&error.to_string()).into_owned())
}

fn parse_timeout(text: &str) -> Result<Duration, String> {
    let duration: crate::centre_file::Duration =
        text.parse().map_err(|error| format!("{error}"))?;
    let duration = Duration::from_millis(duration.0.0);
    if (Duration::from_millis(100)..=Duration::from_secs(3_600)).contains(&duration) {
        Ok(duration)
    } else {
        Err(tr!("value-timeout-range").into())
    }
}

fn parse_pause(text: &str) -> Result<Duration, String> {
    let span: Option<crate::centre_file::Duration> = text.parse().ok();
    span.map(|span| Duration::from_millis(span.0.0))
        .filter(|pause| (Duration::from_millis(250)..=Duration::from_secs(3_600)).contains(pause))
        .ok_or_else(|| tr!("value-watch-range").into())
}

#[cfg(test)]
mod tests {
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
