//! Rebalancing recommendations, and the assessment of a given action.

use acd::board::Board;
use acd::codec::command_to_stored;
use acd::ids::{AgentId, QueueId, SiteId};
use acd::rejection::Rejection;
use acd::time::{LogTime, Millis};
use i18n::error_text;
use proto::api::v1 as api;
use proto::api::v1::rebalancing_action::Kind;
use proto::api::v1::rebalancing_option::Verdict as WireVerdict;
use tonic::Status;
use workforce::rebalance::{
    AGENTS_MAX, Action, Assessment, LOOKBACK, Predictor, Situation, Verdict,
};

use super::inputs::Inputs;
use crate::api::reads::service::{malformed, not_found_status};
use crate::errors;

const DEFAULT_DURATION: Millis = Millis::hours(1);

pub(super) fn respond(
    inputs: &Inputs,
    request: api::GetRebalancingRequest,
) -> Result<api::GetRebalancingResponse, Status> {
    let action = request.action.map(parse_action).transpose()?;
    let since = LogTime(inputs.board.now().0.saturating_sub(LOOKBACK.0));
    let situation =
        Situation::new(&inputs.board, inputs.visits_closed_in(since..LogTime(u64::MAX))?);
    // A query that outlived its request would hold the permit, and make the retry time out too.
    let is_cancelled = || inputs.cancellation.check().is_err();
    let predictor = Predictor::cancellable(&situation, &is_cancelled).map_err(malformed)?;
    let rules = inputs.rules.as_ref();
    let position = |id: &String| {
        let found = QueueId::new(id).ok().and_then(|queue| situation.model.position(&queue));
        found.ok_or_else(|| not_found_status("queue", id))
    };
    let (queue, options) = match action {
        Some(action) => {
            let queue = action.queue().map(ToString::to_string);
            (queue, vec![predictor.assess(action, rules).map_err(rejected)?])
        }
        None => {
            let needy = request.queue.as_ref().map(position).transpose()?;
            let needy = needy.or_else(|| predictor.worst_queue(|_| true));
            let options = needy.map(|needy| predictor.recommend(needy, rules));
            (needy.map(|at| situation.model.queues[at].id.to_string()), options.unwrap_or_default())
        }
    };
    let duration =
        Some(Millis(request.duration_ms)).filter(|it| it.0 > 0).unwrap_or(DEFAULT_DURATION);
    let options =
        options.iter().map(|option| option_to_wire(&situation, &predictor, option, duration));
    Ok(api::GetRebalancingResponse {
        horizon_ms: situation.horizon.0,
        queues: balances(&inputs.board, &situation, &predictor),
        queue,
        options: options.collect::<Result<_, _>>().map_err(rejected)?,
        automatic: rules.is_some_and(|rules| rules.automatic),
        moves: inputs.moves.clone(),
        ..Default::default()
    })
}

fn rejected(why: Rejection) -> Status {
    match why {
        Rejection::Unknown { kind, id } => not_found_status(kind, &id),
        why => malformed(why),
    }
}

fn parse_action(action: api::RebalancingAction) -> Result<Action, Status> {
    if action.agents.len() > AGENTS_MAX {
        return Err(errors::invalid_argument(error_text!(
            "workforce-too-many-agents",
            max = AGENTS_MAX
        )));
    }
    let agents = action.agents.iter().map(|agent| AgentId::new(agent));
    let mut agents = agents.collect::<Result<Vec<_>, _>>().map_err(malformed)?;
    agents.sort();
    agents.dedup();
    let queue = QueueId::new(&action.queue).map_err(malformed);
    Ok(match action.kind() {
        Kind::Move => Action::Move { queue: queue?, agents },
        Kind::Return => Action::Return { queue: queue?, agents },
        Kind::Widen => Action::Widen { queue: queue? },
        Kind::Overflow => Action::Overflow {
            queue: queue?,
            helper: QueueId::new(&action.helper).map_err(malformed)?,
        },
        Kind::WithoutSite => Action::WithoutSite(SiteId::new(&action.site).map_err(malformed)?),
        Kind::Unspecified => {
            return Err(errors::invalid_argument(error_text!("workforce-action-no-kind")));
        }
    })
}

fn action_to_wire(action: &Action) -> api::RebalancingAction {
    let (kind, helper, site) = match action {
        Action::Move { .. } => (Kind::Move, "", ""),
        Action::Return { .. } => (Kind::Return, "", ""),
        Action::Widen { .. } => (Kind::Widen, "", ""),
        Action::Overflow { helper, .. } => (Kind::Overflow, helper.as_str(), ""),
        Action::WithoutSite(site) => (Kind::WithoutSite, "", site.as_str()),
    };
    api::RebalancingAction {
        kind: kind.into(),
        queue: action.queue().map(ToString::to_string).unwrap_or_default(),
        agents: action.agents().iter().map(ToString::to_string).collect(),
        helper: helper.into(),
        site: site.into(),
    }
}

fn option_to_wire(
    situation: &Situation<'_>,
    predictor: &Predictor<'_>,
    Assessment { action, verdict, effects, prediction }: &Assessment,
    duration: Millis,
) -> Result<api::RebalancingOption, Rejection> {
    let level = |(before, after)| api::PredictedLevel { before, after };
    let course = effects.first().into_iter().flat_map(|own| {
        predictor.baseline.course(own.queue).into_iter().zip(prediction.course(own.queue))
    });
    let verdict = match verdict {
        Verdict::HarmsDonor => WireVerdict::HarmsDonor,
        Verdict::Ineffective => WireVerdict::Ineffective,
        Verdict::Helps => WireVerdict::Helps,
        Verdict::MeetsTarget => WireVerdict::MeetsTarget,
    };
    let effects = effects.iter().map(|effect| api::QueueEffect {
        queue: situation.model.queues[effect.queue].id.to_string(),
        level: Some(level(effect.levels.unzip())),
        agents_before: effect.agents.0,
        agents_after: effect.agents.1,
    });
    Ok(api::RebalancingOption {
        action: Some(action_to_wire(action)),
        verdict: verdict.into(),
        effects: effects.collect(),
        course: course.map(level).collect(),
        overall: Some(level((predictor.baseline.overall(), prediction.overall()))),
        commands: situation.commands(action, duration)?.iter().map(command_to_stored).collect(),
    })
}

fn balances(
    board: &Board,
    situation: &Situation<'_>,
    predictor: &Predictor<'_>,
) -> Vec<api::QueueBalance> {
    let model = &situation.model;
    let site = |site: &SiteId| api::SiteBalance { site: site.to_string(), ..Default::default() };
    let queues = model.queues.iter().zip(&situation.queues).enumerate();
    let queues = queues.map(|(at, (config, state))| api::QueueBalance {
        queue: config.id.to_string(),
        target: state.load.target,
        measured: state.measured.map(|(level, _)| level),
        predicted: predictor.baseline.service_level(at),
        arrivals_per_minute: state.load.traffic.rate * 60.0,
        aht_ms: (state.load.traffic.handle_s * 1_000.0) as u64,
        required: state.required,
        allocated: state.allocated,
        sites: model.sites.iter().map(site).collect(),
    });
    let mut queues: Vec<_> = queues.collect();
    for (config, agent) in model.agents.iter().zip(&situation.agents) {
        let Ok(site) = model.sites.binary_search(&config.home_site) else { continue };
        for queue in model.queues_of(config) {
            let cell = &mut queues[queue].sites[site];
            (cell.agents, cell.available) =
                (cell.agents + 1, cell.available + u32::from(!agent.is_busy()));
        }
    }
    for contact in board.customers().filter(|it| it.stage.is_waiting() && it.stage.is_in_line()) {
        let site = model.sites.binary_search(board.site(contact.site).id());
        if let (Some(queue), Ok(site)) = (model.position(board.queue(contact.queue).id()), site) {
            queues[queue].sites[site].waiting += 1;
        }
    }
    queues
}
