//! Rebalancing recommendations, and the assessment of a given action.

use std::sync::{Arc, Mutex, PoisonError};

use acd::board::Board;
use acd::codec::command_to_stored;
use acd::ids::{AgentId, QueueId, SiteId};
use acd::level;
use acd::rejection::Rejection;
use acd::time::{LogTime, Millis};
use i18n::error_text;
use proto::api::v1 as api;
use proto::api::v1::rebalancing_action::Kind;
use proto::api::v1::rebalancing_option::Verdict as WireVerdict;
use tonic::Status;
use workforce::rebalance::{
    AGENTS_MAX, Action, Advice, AdviceRequest, Advisor, Assessment, LOOKBACK, NoActionReason,
    Predictor, Situation, Verdict,
};

use super::inputs::Inputs;
use crate::api::reads::service::{malformed, not_found_status};
use crate::errors;

const DEFAULT_DURATION: Millis = Millis::hours(1);

/// Returns the query, which uses and updates `advisor`. The caller runs one query at a time.
pub(super) fn query(
    advisor: Arc<Mutex<Advisor>>,
) -> impl FnOnce(&Inputs, api::GetRebalancingRequest) -> Result<api::GetRebalancingResponse, Status>
+ Send
+ 'static {
    move |inputs: &Inputs, request: api::GetRebalancingRequest| {
        let lock = || advisor.lock().unwrap_or_else(PoisonError::into_inner);
        let mut updated = lock().clone();
        let response = respond(inputs, request, &mut updated)?;
        // The predictions of a cancelled query are incomplete.
        inputs.cancellation.check()?;
        *lock() = updated;
        Ok(response)
    }
}

fn respond(
    inputs: &Inputs,
    request: api::GetRebalancingRequest,
    advisor: &mut Advisor,
) -> Result<api::GetRebalancingResponse, Status> {
    let action = request.action.map(parse_action).transpose()?;
    let since = LogTime(inputs.board.now().0.saturating_sub(LOOKBACK.0));
    let mut situation = Situation::new(&inputs.board, inputs.work_closed_since(since)?);
    situation.reserve_for_campaigns(&inputs.campaign_queues);
    // Missing records would look like prediction errors.
    if !inputs.is_incomplete() {
        advisor.correct(&mut situation);
    }
    // A query that outlived its request would hold the permit, and make the retry time out too.
    let is_cancelled = || inputs.cancellation.check().is_err();
    let predictor = Predictor::cancellable(&situation, &is_cancelled).map_err(malformed)?;
    let rules = inputs.rules.as_ref();
    let position = |id: &String| {
        let found = QueueId::new(id).ok().and_then(|queue| situation.model.position(&queue));
        found.ok_or_else(|| not_found_status("queue", id))
    };
    let (queue, options, reason) = match action {
        Some(action) => {
            let queue = action.queue().map(ToString::to_string);
            (queue, vec![predictor.assess(action, rules).map_err(rejected)?], None)
        }
        None => {
            let queue = request.queue.as_ref().map(position).transpose()?;
            let excludes_rerouting =
                request.temporary && inputs.feature_level < level::TEMPORARY_ROUTING;
            match advisor.advise(&predictor, AdviceRequest { queue, rules, excludes_rerouting }) {
                Some(Advice { queue, options, reason, .. }) => {
                    (Some(situation.model.queues[queue].id.to_string()), options, reason)
                }
                None => (None, Vec::new(), None),
            }
        }
    };
    let duration =
        Some(Millis(request.duration_ms)).filter(|it| it.0 > 0).unwrap_or(DEFAULT_DURATION);
    let terms = (duration, request.temporary);
    let options =
        options.iter().map(|option| option_to_wire(&situation, &predictor, option, terms));
    Ok(api::GetRebalancingResponse {
        horizon_ms: situation.horizon.0,
        queues: balances(&inputs.board, &situation, &predictor),
        queue,
        options: options.collect::<Result<_, _>>().map_err(rejected)?,
        automatic: rules.is_some_and(|rules| rules.automatic),
        moves: inputs.moves.clone(),
        reason: reason_to_wire(reason).into(),
        temporary_routings: inputs.temporary_routings.clone(),
        ..Default::default()
    })
}

fn reason_to_wire(reason: Option<NoActionReason>) -> api::NoActionReason {
    match reason {
        None => api::NoActionReason::Unspecified,
        Some(NoActionReason::Recovers) => api::NoActionReason::Recovers,
        Some(NoActionReason::NoEligibleAgents) => api::NoActionReason::NoEligibleAgents,
        Some(NoActionReason::HarmsDonors) => api::NoActionReason::HarmsDonors,
        Some(NoActionReason::GainTooSmall) => api::NoActionReason::GainTooSmall,
    }
}

fn range_to_wire((low, high): (f64, f64)) -> api::LevelRange {
    api::LevelRange { low, high }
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
    (duration, is_temporary): (Millis, bool),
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
        after_range: prediction.range(effect.queue).map(range_to_wire),
        outbound_loss: effect.outbound_loss,
        waiting: situation.queues[effect.queue].queued as u32,
    });
    let commands = match is_temporary {
        true => situation.temporary_commands(action, duration)?,
        false => situation.commands(action, duration)?,
    };
    let expires = matches!(action, Action::Move { .. }) || is_temporary && action.is_rerouting();
    Ok(api::RebalancingOption {
        action: Some(action_to_wire(action)),
        verdict: verdict.into(),
        effects: effects.collect(),
        course: course.map(level).collect(),
        overall: Some(level((predictor.baseline.overall(), prediction.overall()))),
        commands: commands.iter().map(command_to_stored).collect(),
        duration_ms: expires.then_some(duration.0),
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
        predicted_range: predictor.baseline.range(at).map(range_to_wire),
        backlog: state.has_backlog,
        outbound: state.outbound,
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
