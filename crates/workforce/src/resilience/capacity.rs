//! The service level after a failure: simulated for the next minutes, and calculated for the peak.

use acd::config::{AgentConfig, SitePolicy};
use acd::rejection::Rejection;
use acd::time::LogTime;
use proto::api::v1 as api;
use proto::api::v1::remedy::Kind as RemedyKind;
use proto::api::v1::weakness::Kind as WeaknessKind;

use super::agent_loss::AgentLoss;
use super::{remedy, weakness};
use crate::rebalance::{Predictor, Situation};
use crate::simulation::Model;
use crate::staffing::{Pools, QueueLoad, allocate};

/// The fall in service level, and the distance from the target, from which a queue is degraded.
const SHORTFALL_MIN: f64 = 0.05;

/// The busiest half-hour of the forecast.
#[derive(Clone, Debug)]
pub struct Peak {
    /// The start of the half-hour.
    pub from: LogTime,
    /// The load of each queue of the roster.
    pub loads: Vec<QueueLoad>,
    /// The expected agents, each with the share of the half-hour in which it is ready.
    pub agents: Vec<(AgentConfig, f64)>,
}

/// The service level of all queues, and the queues that a failure pushes below their targets.
#[derive(Clone, Default)]
pub(super) struct Outlook {
    pub service_level: Option<f64>,
    pub weaknesses: Vec<api::Weakness>,
}

/// Simulates the next minutes after `loss`.
pub(super) fn predict(
    situation: &Situation<'_>,
    predictor: &Predictor<'_>,
    loss: &AgentLoss,
) -> Result<Outlook, Rejection> {
    let Situation { model, queues, .. } = situation;
    let ignores_sites = model.queues.iter().all(|queue| {
        queue.site_policy == SitePolicy::Any && queue.steps.iter().all(|it| it.sites.is_empty())
    });
    if *loss == AgentLoss::None || ignores_sites && matches!(loss, AgentLoss::Sessions { .. }) {
        return Ok(Outlook { service_level: predictor.baseline.overall(), weaknesses: Vec::new() });
    }
    let after = predictor.predict_staffing(&|agent| loss.apply(agent))?;
    let required: Vec<_> = queues.iter().map(|queue| queue.required).collect();
    let allocated = allocate_after(model, model.agents.iter().map(|it| (it, 1.0)), &required, loss);
    let weaknesses = queues.iter().enumerate().filter_map(|(at, queue)| {
        let levels = predictor.baseline.service_level(at).zip(after.service_level(at))?;
        let missing = required[at] - allocated[at];
        is_degraded(levels, &queue.load)
            .then(|| shortfall(WeaknessKind::BelowTarget, model, at, missing))
    });
    Ok(Outlook { service_level: after.overall(), weaknesses: weaknesses.collect() })
}

impl Peak {
    /// Calculates the peak after `loss` as the staffing plan does, with Erlang A.
    pub(super) fn calculate(&self, roster: &Model, loss: &AgentLoss) -> Outlook {
        let required: Vec<_> = self.loads.iter().map(QueueLoad::agents_required).collect();
        let [before, after] = [&AgentLoss::None, loss].map(|loss| {
            allocate_after(
                roster,
                self.agents.iter().map(|(it, share)| (it, *share)),
                &required,
                loss,
            )
        });
        let (mut met, mut all, mut weaknesses) = (0.0, 0.0, Vec::new());
        for (at, load) in self.loads.iter().enumerate().filter(|(_, it)| it.traffic.rate > 0.0) {
            let levels = (load.service_level(before[at]), load.service_level(after[at]));
            (met, all) = (met + load.traffic.rate * levels.1, all + load.traffic.rate);
            if is_degraded(levels, load) {
                let missing = required[at] - after[at];
                weaknesses.push(shortfall(WeaknessKind::BelowTargetAtPeak, roster, at, missing));
            }
        }
        Outlook { service_level: (all > 0.0).then(|| met / all), weaknesses }
    }
}

fn is_degraded((before, after): (f64, f64), load: &QueueLoad) -> bool {
    after <= before.min(load.target) - SHORTFALL_MIN
}

fn shortfall(kind: WeaknessKind, model: &Model, queue: usize, missing: f64) -> api::Weakness {
    let queue = &model.queues[queue].id;
    weakness(kind, queue, remedy(RemedyKind::Staff, "", queue, missing.ceil().max(1.0) as u32))
}

/// Returns each queue's share of the agents who remain after `loss`.
fn allocate_after<'a>(
    model: &Model,
    agents: impl Iterator<Item = (&'a AgentConfig, f64)>,
    required: &[f64],
    loss: &AgentLoss,
) -> Vec<f64> {
    let mut pools = Pools::new();
    for (agent, share) in agents.filter_map(|(agent, share)| Some((loss.apply(agent)?, share))) {
        let mut queues = model.queues_of(&agent);
        queues.retain(|at| {
            let first = model.queues[*at].channels.iter().next();
            first.is_some_and(|channel| agent.capacity.max[channel.medium().index()] > 0)
        });
        *pools.entry(queues).or_default() += share;
    }
    allocate(&pools, required)
}
