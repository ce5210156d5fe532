//! `quorumcall queue`.

mod closure;
mod read;

use std::io::Write;

use acd::ids::QueueId;
use centre_file::{ObjectEntry, queue_file_form};
use clap::{Args, Subcommand};
use client::counters::Target;
use i18n::{Language, localise_static, tr};
use proto::api::v1 as api;
use proto::stored::v1::overflow::Outcome as Overflow;
use serde::Serialize;

use self::closure::{QueueCloseArgs, QueuePlanArgs};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::values::parse_queue;
use crate::options::{Options, ReadArgs};
use crate::output::{
    AgentCounts, Freshness, OutgoingMetrics, Printable, PropertyList, QueueMetrics, Table,
    duration, format_future, left, mean_duration, missing_field_failure, percent, print, right,
    time,
};
use crate::terminal::Terminal;

pub(super) use self::read::read_queue;

/// Queue subcommands.
#[derive(Debug, Subcommand)]
pub enum QueueVerb {
    /// List queues by id.
    List(ReadArgs),
    /// Show a queue and its configuration.
    Show(QueueShowArgs),
    /// Close a queue immediately for a set time; it then reopens automatically.
    ///
    /// New contacts are handled as the queue's configuration specifies. Waiting contacts are still
    /// served, unless --flush is given.
    Close(QueueCloseArgs),
    /// Reopen a closed queue early.
    Reopen(QueuePlanArgs),
}

/// Arguments of `quorumcall queue show`.
#[derive(Debug, Args)]
pub struct QueueShowArgs {
    /// Queue id.
    #[arg(value_name = "QUEUE", value_parser = parse_queue)]
    pub queue: QueueId,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

impl Noun for QueueVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::List(_) | Self::Show(_) => Effect::Read,
            Self::Close(args) => Effect::for_dry_run(args.plan.consent.dry_run),
            Self::Reopen(args) => Effect::for_dry_run(args.consent.dry_run),
        }
    }

    fn concerns_live_work(&self) -> bool {
        true
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        match self {
            Self::List(read) => list(options, *read).map(CommandOutput::from),
            Self::Show(args) => show(options, args).map(CommandOutput::from),
            Self::Close(QueueCloseArgs { plan, length, flush }) => {
                closure::close_or_reopen(options, plan, Some((*length, *flush)), terminal, out)
            }
            Self::Reopen(plan) => closure::close_or_reopen(options, plan, None, terminal, out),
        }
    }
}

fn list(options: &Options, read: ReadArgs) -> Result<String, Failure> {
    let request = api::ListQueuesRequest { linearizable: read.linearizable, queue: None };
    let answer = ClusterConnection::open(options)?.read(request)?;
    let freshness = Freshness::of(answer.freshness)?;
    let queues = answer.queues.into_iter().map(QueueRow::of).collect::<Result<_, _>>()?;
    print(&QueueList { freshness, queues }, options.output)
}

fn show(options: &Options, args: &QueueShowArgs) -> Result<String, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let (freshness, stored) = read_queue(&conversation, args.read.linearizable, &args.queue)?;
    let config = stored.config.clone().unwrap_or_default();
    let config = queue_file_form(config, stored.options, stored.treatment.clone())
        .map_err(|_| missing_field_failure(tr!("response-unknown-configuration")))?;
    let queue = QueueRow::of(stored)?;
    print(&QueueDetails { freshness, queue, config }, options.output)
}

#[derive(Debug, Serialize)]
pub struct QueueRow {
    pub id: String,
    /// The end of a manual closure.
    pub closed_until_ms: Option<u64>,
    /// The number of contacts with an agent.
    pub connected: u32,
    /// The longest current wait.
    pub oldest_wait_ms: Option<u64>,
    /// The estimated wait for a new contact, from both the head-of-line delay and the queue length.
    pub expected_wait: ExpectedWait,
    pub target: Target,
    pub metrics: QueueMetrics,
    /// Metrics of outbound calls, if there were any.
    pub outgoing: Option<OutgoingMetrics>,
    /// The treatment of contacts that arrive while the queue is closed. `queue show` prints it in
    /// the configuration.
    #[serde(skip)]
    closed: Option<Overflow>,
    /// When the queue reopens; see [`reopens_at`](Self::reopens_at).
    #[serde(skip)]
    opens_ms: Option<u64>,
    #[serde(flatten)]
    pub now: client::live::Queue,
}

#[derive(Debug, Serialize)]
pub struct ExpectedWait {
    /// The estimate from the head-of-line delay. `None` if no contact is waiting.
    pub head_of_line_ms: Option<u64>,
    /// The estimate from the queue length. `None` if no agent is ready or nothing was handled
    /// today.
    pub queue_length_ms: Option<u64>,
}

crate::status::flatten::flattened!(QueueRow, Queue);

impl QueueRow {
    /// Returns the wait that is longest relative to its threshold, and that threshold, in ms.
    pub fn most_urgent_wait(&self) -> (u64, u64) {
        let oldest = (self.oldest_wait_ms.unwrap_or(0), self.target.within_ms);
        self.now.most_urgent.map_or(oldest, |it| (it.wait_ms, it.threshold_ms))
    }

    pub fn of(stored: api::QueueStatus) -> Result<Self, Failure> {
        let now = (&stored).into();
        let api::QueueStatus {
            config,
            revision: _,
            open: _,
            closed_until_ms,
            waiting: _,
            offered: _,
            connected,
            stranded: _,
            oldest_wait_ms,
            agents: _,
            metrics,
            expected_head_of_line_ms,
            expected_queue_length_ms,
            outgoing,
            unserved: _,
            options: _,
            treatment: _,
            opens_ms,
            rolling,
            threshold_ms,
            most_urgent: _,
        } = stored;
        let config =
            config.ok_or_else(|| missing_field_failure(tr!("response-queue-without-name")))?;
        let target = config.target.unwrap_or_default();
        Ok(Self {
            id: config.id,
            closed_until_ms,
            connected,
            oldest_wait_ms,
            expected_wait: ExpectedWait {
                head_of_line_ms: expected_head_of_line_ms,
                queue_length_ms: expected_queue_length_ms,
            },
            target: Target {
                percent: target.percent,
                within_ms: threshold_ms.unwrap_or(target.within_ms),
            },
            metrics: QueueMetrics::of(metrics).with_rolling(rolling),
            outgoing: outgoing.map(OutgoingMetrics::of),
            closed: config.closed.and_then(|closed| closed.outcome),
            opens_ms,
            now,
        })
    }

    /// Returns the number of waiting contacts including stranded ones, which keep their position.
    /// Site totals count them too.
    pub fn total_waiting(&self) -> u32 {
        self.waiting.saturating_add(self.stranded)
    }

    pub fn open_text(&self) -> &'static str {
        match (self.open, self.closed_until_ms) {
            (true, _) => "open",
            (false, Some(_)) => "closed at once",
            (false, None) => "closed",
        }
    }
}

/// Formats a duration, or returns an empty string for `None`.
fn duration_or_empty(ms: Option<u64>) -> String {
    ms.map(duration).unwrap_or_default()
}

#[derive(Debug, Serialize)]
struct QueueList {
    freshness: Freshness,
    queues: Vec<QueueRow>,
}

impl Printable for QueueList {
    fn table(&self) -> String {
        let mut table = Table::new([
            left("QUEUE"),
            left("NAME"),
            left("OPEN").machine_only(),
            // Includes the end of a closure.
            left("OPEN").human_only(),
            right("WAITING"),
            right("MAX WAIT"),
            right("OFFERED"),
            right("CONNECTED"),
            right("STRANDED"),
            right("AVAIL"),
            right("BUSY"),
            right("SL 15M").human_only(),
            right("WITHIN SL"),
            right("ANSWERED"),
            right("ABANDONED"),
            left("CLOSED UNTIL").machine_only(),
        ]);
        for queue in &self.queues {
            let today = queue.metrics.today();
            table.row([
                queue.id.clone(),
                queue.name.clone(),
                localise_static(queue.open_text()).into(),
                match queue.reopens_at() {
                    Some(until) => tr!("queue-closed-until", time = time(until)),
                    None => localise_static(queue.open_text()).into(),
                },
                queue.waiting.to_string(),
                duration_or_empty(queue.oldest_wait_ms),
                queue.offered.to_string(),
                queue.connected.to_string(),
                queue.stranded.to_string(),
                queue.agents.free.to_string(),
                queue.agents.busy.to_string(),
                percent(queue.metrics.current().service_level().negative),
                percent(today.service_level().negative),
                today.answered.to_string(),
                today.abandoned.to_string(),
                queue.reopens_at().map(time).unwrap_or_default(),
            ]);
        }
        let mut text = table.text("no queues") + "\n";
        if !self.queues.is_empty() {
            text.extend([tr!("report-definition-service-level"), "\n"]);
            text.extend([tr!("report-period-today"), "\n"]);
        }
        text + &self.freshness.footer()
    }
}

#[derive(Debug, Serialize)]
struct QueueDetails {
    freshness: Freshness,
    queue: QueueRow,
    /// The configuration in `centre.toml` form, with durations in milliseconds.
    config: ObjectEntry,
}

impl Printable for QueueDetails {
    fn table(&self) -> String {
        let queue = &self.queue;
        let today = queue.metrics.today();
        let level = today.service_level();
        let Target { percent: target, within_ms } = queue.target;
        let open = match queue.closed_until_ms {
            Some(until) => {
                let until = format_future(until, self.freshness.now_ms);
                tr!("queue-show-closed-manually", until)
            }
            None => match queue.reopens_at() {
                Some(until) => tr!("queue-closed-until", time = time(until)),
                None => localise_static(queue.open_text()).into(),
            },
        };
        let expected =
            match (queue.expected_wait.head_of_line_ms, queue.expected_wait.queue_length_ms) {
                (None, None) => tr!("value-not-known").into(),
                (head, length) => {
                    let text = |ms: Option<u64>| ms.map_or(tr!("value-not-known").into(), duration);
                    tr!("queue-show-expected-wait", head = text(head), length = text(length))
                }
            };
        let waiting = match queue.unserved {
            0 => queue.waiting.to_string(),
            count => {
                tr!("queue-show-waiting-unserved", waiting = queue.waiting, count)
            }
        };
        let mut facts = PropertyList::default();
        facts
            .fact("queue", &queue.id)
            .fact("name", &queue.name)
            .fact("open", open)
            .fact("waiting", waiting)
            .fact("longest wait", queue.oldest_wait_ms.map_or(tr!("queue-empty").into(), duration))
            .fact("expected wait", expected)
            .fact("being offered", queue.offered.to_string())
            .fact("with an agent", queue.connected.to_string())
            .fact("stranded", queue.stranded.to_string())
            .fact("agents", AgentCounts(queue.agents).describe())
            .fact("target", tr!("queue-show-sl-target", share = target, time = duration(within_ms)))
            .fact(
                "within SL, last 15 min",
                percent(queue.metrics.current().service_level().negative),
            )
            .fact(
                "within SL today",
                tr!(
                    "queue-show-service-levels",
                    offered = percent(level.negative),
                    answered = percent(level.answered)
                ),
            )
            .fact(
                "answered today",
                tr!(
                    "count-answered-of-offered",
                    answered = today.answered,
                    offered = today.offered
                ),
            )
            .fact(
                "abandoned today",
                tr!(
                    "queue-show-abandoned",
                    abandoned = today.abandoned,
                    short = today.short_abandons
                ),
            )
            .fact("speed of answer", format_average(today.asa_ms()))
            .fact("handling time", format_average(today.aht_ms()))
            .fact("longest wait", mean_duration(today.wait_max_ms));
        if let Some(outgoing) = &queue.outgoing {
            facts.fact("outbound today", outgoing.describe());
        }
        facts.fact("revision", queue.revision.to_string());
        let config = format_configuration(&self.config);
        format!("{}\n{config}\n{}", facts.text(), self.freshness.footer())
    }
}

/// Formats a daily average given in milliseconds.
fn format_average(ratio: acd::metrics::Ratio) -> String {
    match ratio.scaled(1) {
        Some(ms) => tr!("duration-on-average", time = mean_duration(ms)),
        None => tr!("value-no-data").into(),
    }
}

/// Formats a configuration under a heading. Field names are those of the file and are not
/// translated.
pub(super) fn format_configuration(config: &ObjectEntry) -> String {
    let fields = Language::English.scope(|| {
        let mut fields = PropertyList::default();
        for (field, value) in config.fields() {
            fields.fact(&field, value);
        }
        fields.text()
    });
    format!("{}\n{fields}", tr!("queue-show-configuration"))
}

#[cfg(test)]
mod tests {
    use acd::config::{QueueConfig, WholeQueue};
    use acd::text::Label;

    use super::*;

    #[test]
    fn configuration_field_names_are_not_translated() {
        let (id, name) = (QueueId::new("billing"), Label::new("Billing"));
        let config = QueueConfig::new(id.expect("a slug"), name.expect("a label"));
        let written =
            ObjectEntry::of(&WholeQueue::from(config).into()).expect("the value can be written");
        let fields = |language: Language| {
            let text = language.scope(|| format_configuration(&written));
            let (_, fields) = text.split_once('\n').expect("a heading");
            fields.to_owned()
        };
        assert!(fields(Language::English).contains("Billing"));
        assert_eq!(fields(Language::Ukrainian), fields(Language::English));
    }
}
