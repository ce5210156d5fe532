//! `quorumcall queue close` and `quorumcall queue reopen`: manual closures, independent of opening
//! hours.

use std::io::Write;

use acd::command::{Command, ConfigCommand};
use acd::ids::{QueueId, Revision};
use acd::time::LogTime;
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use super::QueueRow;
use super::read::read_queue;
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, PlannedCommand};
use crate::change::period::PeriodArg;
use crate::change::plan::{Plan, Precondition, format_outline, stale_plan};
use crate::change::preview::{Preview, describe_arrivals, describe_offered, preview_caveat};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::Options;
use crate::options::values::parse_queue;
use crate::output::{
    AgentCounts, Freshness, PropertyList, duration, format_future, missing_field_failure, time,
};
use crate::terminal::Terminal;

/// Arguments of `quorumcall queue reopen`.
#[derive(Debug, Args)]
pub struct QueuePlanArgs {
    /// Queue id.
    #[arg(value_name = "QUEUE", value_parser = parse_queue)]
    pub queue: QueueId,
    /// Revision of the plan that you reviewed. The command is rejected if the object has changed
    /// since.
    #[arg(long, value_name = "REVISION")]
    pub expected: Option<u64>,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// Arguments of `quorumcall queue close`.
#[derive(Debug, Args)]
pub struct QueueCloseArgs {
    /// Queue, confirmation and audit reason.
    #[command(flatten)]
    pub plan: QueuePlanArgs,
    /// Duration (1s to 400d) or end time (18:00, 'tomorrow 8:00', 2027-02-01T12:00), after which
    /// the queue reopens automatically.
    #[arg(long = "for", visible_alias = "until", value_name = "TIME", overrides_with = "length")]
    pub length: PeriodArg,
    /// Also reject waiting contacts. Callbacks are kept and still made.
    #[arg(long)]
    pub flush: bool,
}

#[derive(Clone, Copy)]
struct Closing {
    until: LogTime,
    flush: bool,
}

/// Closes or reopens a queue. `closing` holds the end of the closure and whether to flush waiting
/// contacts; `None` reopens the queue.
pub(super) fn close_or_reopen(
    options: &Options,
    args: &QueuePlanArgs,
    closing: Option<(PeriodArg, bool)>,
    terminal: &mut dyn Terminal,
    out: &mut dyn Write,
) -> Result<CommandOutput, Failure> {
    let QueuePlanArgs { queue, expected, consent } = args;
    let conversation = ClusterConnection::open(options)?;
    if let Some((length, _)) = closing {
        length.fetch_time_zone(&conversation)?;
    }
    let (freshness, row) = read_queue(&conversation, true, queue)?;
    let now = LogTime(freshness.now_ms);
    // An end in the past is reported as a failed precondition.
    let closing =
        closing.map(|(length, flush)| Closing { until: length.end(now).unwrap_or(now), flush });
    let (id, at) = (queue.clone(), Some(Revision(row.revision)));
    let command = match closing {
        Some(Closing { until, flush }) => {
            ConfigCommand::CloseQueue { queue: id, until, flush, expected: at }
        }
        None => ConfigCommand::ReopenQueue { queue: id, expected: at },
    };
    let command = Command::Config(command);
    let forecast = Preview::request(&conversation, [&command]);
    let plan = QueuePlan::new(freshness, row, closing, forecast.as_ref())?;
    let stale = stale_plan(&tr!("queue-named", queue), plan.revision, *expected);
    let failed_precondition = stale.or_else(|| plan.failed_precondition());
    let confirmation = match closing {
        Some(Closing { flush: true, .. }) => Confirmation::Name {
            name: queue.to_string(),
            action: tr!("queue-flush-confirm-action"),
        },
        _ => Confirmation::YesOrNo(plan.confirmation_prompt()),
    };
    let confirmation = confirmation.unless_rejected(forecast.as_ref());
    let needs_reason = closing.is_some();
    let planned = PlannedCommand { failed_precondition, confirmation, needs_reason, command };
    ChangeFlow { options, consent, terminal, out }.send(&conversation, plan, planned)
}

#[derive(Debug, Serialize)]
struct QueuePlan {
    freshness: Freshness,
    queue: String,
    /// The action's name: `close` or `reopen`.
    action: &'static str,
    /// The queue's revision when the plan was made.
    revision: u64,
    /// When the queue reopens automatically. `None` when reopening now.
    until_ms: Option<u64>,
    /// Whether waiting contacts are flushed.
    flush: bool,
    preconditions: Vec<Precondition>,
    consequences: Vec<String>,
    impact: ClosureImpact,
}

/// The current state of a queue that is about to be closed or reopened.
#[derive(Debug, Serialize)]
struct ClosureImpact {
    open: bool,
    closed_until_ms: Option<u64>,
    waiting: u32,
    oldest_wait_ms: Option<u64>,
    offered: u32,
    connected: u32,
    stranded: u32,
    agents: AgentCounts,
}

impl QueuePlan {
    fn new(
        freshness: Freshness,
        row: api::QueueStatus,
        closing: Option<Closing>,
        forecast: Option<&Preview>,
    ) -> Result<Self, Failure> {
        let config =
            row.config.ok_or_else(|| missing_field_failure(tr!("response-queue-without-name")))?;
        let impact = ClosureImpact {
            open: row.open,
            closed_until_ms: row.closed_until_ms,
            waiting: row.waiting,
            oldest_wait_ms: row.oldest_wait_ms,
            offered: row.offered,
            connected: row.connected,
            stranded: row.stranded,
            agents: AgentCounts::of(row.agents),
        };
        let closed = config.closed.and_then(|closed| closed.outcome);
        let (preconditions, consequences) = match closing {
            Some(closing) => {
                let ahead_of_now = closing.until.0 > freshness.now_ms;
                let until = format_future(closing.until.0, freshness.now_ms);
                let text = tr!("queue-plan-reopens", until);
                let later = Precondition { holds: ahead_of_now, text };
                let until = tr!("queue-closed-until", time = time(closing.until.0));
                let mut then = vec![until];
                // Without a preview, fall back to the queue's configured treatment.
                let preview = forecast.map(|preview| preview.describe_new_contacts(&config.id));
                let preview = preview.filter(|preview| !preview.is_empty());
                then.extend(preview.unwrap_or_else(|| vec![describe_arrivals(closed.as_ref())]));
                then.extend(
                    forecast
                        .into_iter()
                        .flat_map(|preview| preview.describe_other_arrivals(&config.id)),
                );
                then.extend(
                    forecast.into_iter().flat_map(|preview| describe_waiting(&config.id, preview)),
                );
                if let Some(until) = impact.closed_until_ms {
                    then.push(tr!("queue-plan-replaces-closure", time = time(until)));
                }
                if later.holds {
                    then.extend(preview_caveat(forecast));
                }
                (vec![later], then)
            }
            None => {
                let text = match impact.closed_until_ms {
                    Some(until) => tr!("queue-plan-closed-until", until = time(until)),
                    None => tr!("queue-plan-not-closed").into(),
                };
                let holds = impact.closed_until_ms.is_some();
                let mut then = vec![tr!("queue-plan-accepts-again").to_owned()];
                if holds {
                    if let Some(preview) = forecast {
                        then.extend(preview.describe_blocked_arrivals(&config.id));
                        then.extend(preview.describe_other_arrivals(&config.id));
                        // Callbacks that were waiting for the queue to open.
                        then.extend(describe_offered(preview.offered()));
                    }
                    then.extend(preview_caveat(forecast));
                }
                (vec![Precondition { holds, text }], then)
            }
        };
        Ok(Self {
            freshness,
            queue: config.id,
            action: if closing.is_some() { "close" } else { "reopen" },
            revision: row.revision,
            until_ms: closing.map(|closing| closing.until.0),
            flush: closing.is_some_and(|closing| closing.flush),
            preconditions,
            consequences,
            impact,
        })
    }

    fn confirmation_prompt(&self) -> String {
        let queue = &self.queue;
        match self.until_ms {
            Some(until) => tr!("queue-close-confirm", queue, until = time(until)),
            None => tr!("queue-reopen-confirm", queue),
        }
    }
}

impl QueueRow {
    /// Returns when the queue reopens. `None` if it is open or the time is not reported.
    pub fn reopens_at(&self) -> Option<u64> {
        // Nodes of earlier releases report only the end of a manual closure.
        self.opens_ms.or(self.closed_until_ms).filter(|_| !self.open)
    }

    /// Returns when the queue reopens, or `None` unless it was closed manually.
    pub fn manually_closed_until(&self) -> Option<u64> {
        self.reopens_at().filter(|_| self.closed_until_ms.is_some())
    }

    /// Describes the treatment of contacts that arrive while the queue is closed.
    pub fn closed_treatment(&self) -> String {
        describe_arrivals(self.closed.as_ref())
    }
}

/// Describes the effect on contacts already in the queue. The supervisor web app states the same
/// facts.
fn describe_waiting(queue: &str, preview: &Preview) -> Vec<String> {
    let (gone, (stay, with_agents)) = (preview.flushed(), preview.remaining_contacts(queue));
    let mut all = Vec::new();
    if gone > 0 {
        all.push(tr!("queue-plan-contacts-rejected", count = gone));
    }
    if stay > 0 {
        all.push(tr!("queue-plan-contacts-kept", count = stay));
    }
    if with_agents > 0 {
        all.push(tr!("queue-plan-agents-keep-contacts").into());
    }
    all
}

impl Plan for QueuePlan {
    fn name(&self) -> String {
        let queue = &self.queue;
        match self.until_ms {
            Some(_) => tr!("queue-close-plan-name", queue),
            None => tr!("queue-reopen-plan-name", queue),
        }
    }

    fn preconditions(&self) -> &[Precondition] {
        &self.preconditions
    }

    fn text(&self) -> String {
        let ClosureImpact { open, waiting, oldest_wait_ms, agents, .. } = &self.impact;
        let waiting = match oldest_wait_ms {
            Some(ms) => {
                tr!("queue-plan-waiting-longest", waiting, time = duration(*ms))
            }
            None => waiting.to_string(),
        };
        let mut facts = PropertyList::default();
        facts
            .fact("open", if *open { tr!("word-yes") } else { tr!("word-no") })
            .fact("waiting", waiting)
            .fact("agents", agents.describe())
            .fact("revision", self.revision.to_string());
        let outline = format_outline(&self.preconditions, &self.consequences);
        let plan = tr!("plan-title", plan = self.name());
        format!("{plan}\n{outline}\n{}\n{}", facts.text(), self.freshness.footer())
    }

    fn inspect_command(&self) -> String {
        format!("quorumcall queue show {}", self.queue)
    }

    fn planned_at_ms(&self) -> Option<u64> {
        Some(self.freshness.now_ms)
    }
}

#[cfg(test)]
mod tests;
