//! The output of `quorumcall rebalance` and `quorumcall rebalance history`.

use client::rebalancing::{QueueEffect, Rebalancing};
use i18n::tr;
use proto::stored::v1::AutomaticMove;
use serde::Serialize;

use super::wording::{donor_loss, level_with_range, no_action, staffing, title, verdict};
use crate::output::{
    Freshness, Printable, Table, decimal, duration, estimate, incomplete_warning, left, right,
    time, whole,
};

#[derive(Debug, Serialize)]
pub(super) struct RebalancingReport {
    pub freshness: Freshness,
    #[serde(flatten)]
    pub rebalancing: Rebalancing,
}

fn change(effect: &QueueEffect) -> String {
    let after = level_with_range(effect.after, effect.after_range);
    format!("{} {} → {after}", effect.queue, estimate(effect.before))
}

/// Describes the worst of `donors`, and every other one that loses outbound capacity.
fn losses(donors: &[QueueEffect]) -> String {
    let named = donors.iter().enumerate().filter(|(at, it)| *at == 0 || it.outbound_loss.is_some());
    named.map(|(_, donor)| donor_loss(donor)).collect::<Vec<_>>().join("; ")
}

impl Printable for RebalancingReport {
    fn table(&self) -> String {
        let Rebalancing { horizon_ms, queue, options, queues, automatic, incomplete, .. } =
            &self.rebalancing;
        let mut balance = Table::new([
            left("QUEUE"),
            right("PER MIN"),
            right("WAITING"),
            right("AVAILABLE"),
            right("MEASURED"),
            right("PREDICTED"),
            right("TARGET"),
            left("STAFFING"),
        ]);
        for queue in queues {
            balance.row([
                queue.queue.clone(),
                decimal(queue.arrivals_per_minute, 1),
                queue.sites.iter().map(|site| site.waiting).sum::<u32>().to_string(),
                queue.sites.iter().map(|site| site.available).sum::<u32>().to_string(),
                estimate(queue.measured),
                level_with_range(queue.predicted, queue.predicted_range),
                estimate(Some(queue.target)),
                staffing(queue),
            ]);
        }
        let mut table = Table::new([
            right("OPTION"),
            whole("ACTION").wrappable(),
            left("PREDICTED"),
            left("WORST DONOR"),
            left("RESULT"),
        ]);
        for (number, option) in (1..).zip(options) {
            table.row([
                format!("{number}"),
                title(option),
                option.effects.first().map(change).unwrap_or_default(),
                losses(option.effects.get(1..).unwrap_or_default()),
                verdict(option).into(),
            ]);
        }
        let (horizon, subject) = (duration(*horizon_ms), queue.as_deref().unwrap_or_default());
        let conclusion = no_action(&self.rebalancing)
            .unwrap_or_else(|| tr!("rebalance-how-to-apply", horizon, queue = subject));
        let mut lines = vec![conclusion];
        let backlogs = queues.iter().filter(|it| it.backlog && it.queue != subject);
        lines.extend(backlogs.map(|it| tr!("rebalance-other-backlog", queue = it.queue)));
        for routing in &self.rebalancing.temporary_routings {
            let until = time(routing.until_ms);
            lines.push(tr!("rebalance-temporary-routing", queue = routing.queue, until));
        }
        if queues.iter().any(|it| it.predicted_range.is_some()) {
            lines.push(tr!("rebalance-ranges").to_owned());
        }
        lines.extend(automatic.then(|| tr!("rebalance-automatic-on").to_owned()));
        lines.extend(incomplete_warning(*incomplete).map(str::to_owned));
        let options = if options.is_empty() { String::new() } else { table.text("") + "\n" };
        format!(
            "{}\n{options}{}\n\n{}",
            balance.text("no queues"),
            lines.join("\n"),
            self.freshness.footer()
        )
    }
}

#[derive(Debug, Serialize)]
pub(super) struct MoveHistory {
    pub freshness: Freshness,
    /// Oldest first.
    pub moves: Vec<MoveRow>,
}

/// An automatic move.
#[derive(Debug, Serialize)]
pub(super) struct MoveRow {
    id: u64,
    queue: String,
    agents: Vec<String>,
    started_ms: u64,
    /// `None` while the move is in effect.
    reverted_ms: Option<u64>,
    horizon_ms: u64,
    /// The receiving queue, followed by the donor queues.
    effects: Vec<MeasuredEffect>,
}

#[derive(Debug, Serialize)]
struct MeasuredEffect {
    queue: String,
    before: Option<f64>,
    after: Option<f64>,
    measured: Option<f64>,
}

impl From<AutomaticMove> for MoveRow {
    fn from(stored: AutomaticMove) -> Self {
        let AutomaticMove {
            id, queue, agents, started_ms, reverted_ms, horizon_ms, effects, ..
        } = stored;
        let share = |per_mille: Option<u32>| per_mille.map(|it| f64::from(it) / 1_000.0);
        let effects = effects.into_iter().map(|effect| MeasuredEffect {
            queue: effect.queue,
            before: share(effect.before_per_mille),
            after: share(effect.after_per_mille),
            measured: share(effect.measured_per_mille),
        });
        Self { id, queue, agents, started_ms, reverted_ms, horizon_ms, effects: effects.collect() }
    }
}

impl Printable for MoveHistory {
    fn table(&self) -> String {
        let mut table = Table::new([
            right("ID"),
            left("STARTED"),
            left("STATE"),
            right("AGENTS"),
            left("QUEUE"),
            right("PREDICTED"),
            right("MEASURED"),
        ]);
        for row in &self.moves {
            let state = match row.reverted_ms {
                Some(at_ms) => tr!(
                    "rebalance-move-reverted",
                    after = duration(at_ms.saturating_sub(row.started_ms))
                ),
                None => tr!("rebalance-move-active").to_owned(),
            };
            for effect in &row.effects {
                let sign = if effect.queue == row.queue { '+' } else { '-' };
                table.row([
                    row.id.to_string(),
                    time(row.started_ms),
                    state.clone(),
                    format!("{sign}{}", row.agents.len()),
                    effect.queue.clone(),
                    format!("{} → {}", estimate(effect.before), estimate(effect.after)),
                    estimate(effect.measured),
                ]);
            }
        }
        format!("{}\n{}", table.text("no automatic moves"), self.freshness.footer())
    }
}
