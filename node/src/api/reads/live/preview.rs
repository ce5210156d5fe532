//! Previews commands by applying them to a copy of the state.
//!
//! Copying blocks the apply loop and heartbeats, typically for 5 ms with 100,000 contacts and
//! rarely for 20 ms. Only one copy is therefore made at a time, followed by a pause. Copying and
//! applying run on a blocking thread.

use std::borrow::Cow;
use std::time::Duration;

use acd::codec::{
    channel_to_stored, command_from_stored, event_to_stored, outcome_to_stored, overflow_to_stored,
};
use acd::command::{Command, Submission};
use acd::ids::{ContactId, PrincipalId};
use acd::limits::COMMANDS_PER_ENTRY_MAX;
use acd::members::witness_sites;
use acd::preview::{
    AgentPrediction, ContactPrediction, Newcomers, PredictedState, Preview, Staffing,
};
use acd::rejection::Rejection;
use acd::roles;
use acd::site::NodeRole;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use i18n::error_text;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1 as api;
use proto::api::v1::preview_response as wire;
use proto::stored::v1 as stored;
use tokio::sync::oneshot;
use tonic::Status;
use workforce::resilience::plan_weaknesses;

use super::cluster::agent_counts;
use super::outcome::answer_to_wire;
use crate::api::auth::visibility::{ScopedEventFilter, VisibleScope, has_queue};
use crate::api::reads::service::{ReadsService, Viewer, malformed, parse_optional_id};
use crate::errors;
use crate::rpc::Caller;

/// Maximum size of a preview request in bytes: a full log entry of commands at 800 bytes each.
pub(in crate::api) const REQUEST_BYTES_MAX: usize = 8 << 20;
/// Maximum time simulated after the previewed commands, enough for effects that a command defers to
/// a deadline.
const SIMULATED_TIME_MAX: Millis = Millis::minutes(1);
/// Time budget for all commands of a preview. Most take under 0.1 ms, but changing a queue visits
/// all of its waiting contacts.
const PREVIEW_TIME_BUDGET: Duration = Duration::from_secs(5);
/// The pause after copying the state for a preview, as a multiple of the time that the copy took.
/// Previews therefore block the log at most a tenth of the time.
const PAUSE_FACTOR: u32 = 10;
/// Maximum number of events returned by a preview: about 1 MB if each carries the record of a
/// closed contact.
const EVENTS_MAX: usize = 1_000;
/// Maximum number of contact ids listed per predicted outcome.
const LISTED_CONTACTS_MAX: usize = 10;

/// The commands to preview and the time to simulate afterwards.
struct PreviewPlan {
    submissions: Vec<Submission>,
    after: Millis,
}

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(crate) async fn preview_of(
        &self,
        caller: Caller,
        request: api::PreviewRequest,
    ) -> Result<api::PreviewResponse, Status> {
        let Caller { principal, credential, .. } = caller;
        if credential.is_api_key() {
            return Err(errors::permission_denied(error_text!("preview-api-key")));
        }
        let linearizable = request.linearizable;
        let plan = PreviewPlan::of(&principal, request)?;
        self.read_barrier(linearizable).await?;
        let turn = Self::acquire_permit(&self.preview_permits).await?;
        let service = self.clone();
        let (sender, response) = oneshot::channel();
        // Use a separate task, so that a client cannot skip the pause by disconnecting.
        drop(RT::spawn(async move {
            let previewed = RT::spawn_blocking(move || {
                let mut held = Duration::ZERO;
                (service.preview_now(&principal, plan, &mut held), held)
            });
            let (answer, held) = previewed
                .await
                .unwrap_or_else(|error| (Err(errors::internal(error)), Duration::ZERO));
            // The caller may have disconnected.
            let _ = sender.send(answer);
            RT::sleep(held * PAUSE_FACTOR).await;
            drop(turn);
        }));
        response.await.map_err(errors::internal)?
    }

    fn preview_now(
        &self,
        principal: &PrincipalId,
        plan: PreviewPlan,
        held: &mut Duration,
    ) -> Result<api::PreviewResponse, Status> {
        let PreviewPlan { submissions, after } = plan;
        let needed = submissions.iter().map(|submission| roles::needed(&submission.command));
        let needed: Vec<_> = needed.collect();
        let configures = submissions.iter().any(|it| matches!(it.command, Command::Config(_)));
        let copied = self.read_current_state(Viewer::Caller(principal), |centre, scope| {
            // Skip the copy if the caller may run none of the commands.
            let roles = centre.roles_of(principal);
            if !needed.iter().any(|needed| roles.any_of(*needed)) {
                return Ok(None);
            }
            let started = RT::Instant::now();
            let copy = centre.clone();
            *held = started.elapsed();
            Ok(Some((copy, scope.clone())))
        });
        let (freshness, copied) = copied?;
        let Some((copy, scope)) = copied else {
            let refused = needed.into_iter().map(|needed| {
                let principal = principal.to_string();
                answer_to_wire(&Err(Rejection::NotPermitted { principal, needed }))
            });
            let (freshness, answers) = (Some(freshness), refused.collect());
            return Ok(api::PreviewResponse { freshness, answers, ..Default::default() });
        };
        let (started, commands) = (RT::Instant::now(), submissions.len());
        let in_time =
            submissions.into_iter().take_while(|_| started.elapsed() < PREVIEW_TIME_BUDGET);
        let preview = copy.preview(LogTime(freshness.now_ms), in_time);
        if preview.answers.len() < commands {
            return Err(errors::out_of_range(error_text!(
                "preview-time-limit",
                seconds = PREVIEW_TIME_BUDGET.as_secs()
            )));
        }
        let mut preview = preview.after(after);
        let mut choice = ScopedEventFilter::new(
            VisibleScope::new(&scope, self.node.state()),
            self.records.clone(),
        );
        preview.events.retain_mut(|event| {
            if !choice.check_visible(event) {
                return false;
            }
            if let Cow::Owned(response) = choice.redact(event) {
                *event = response;
            }
            true
        });
        let mut response = preview_to_wire(freshness, &preview);
        response.staffing.retain(|staffing| has_queue(&scope, &staffing.queue));
        response.newcomers.retain(|new_arrivals| has_queue(&scope, &new_arrivals.queue));
        if configures && scope.is_everything() {
            let nodes = preview.centre.members();
            let witnesses =
                witness_sites(nodes.map(|(node, at)| (at.clone(), node.role == NodeRole::Witness)));
            response.weaknesses =
                plan_weaknesses(&preview.before, &preview.centre.board(), &witnesses)
                    .map_err(malformed)?;
        }
        Ok(response)
    }
}

impl PreviewPlan {
    fn of(principal: &PrincipalId, request: api::PreviewRequest) -> Result<Self, Status> {
        let api::PreviewRequest { linearizable: _, commands, reason, after_ms } = request;
        if !(1..=COMMANDS_PER_ENTRY_MAX).contains(&commands.len()) {
            return Err(errors::invalid_argument(error_text!(
                "preview-command-count",
                max = COMMANDS_PER_ENTRY_MAX
            )));
        }
        let after = Millis(after_ms);
        if after > SIMULATED_TIME_MAX {
            return Err(errors::invalid_argument(error_text!(
                "preview-period-limit",
                max = SIMULATED_TIME_MAX.0
            )));
        }
        let reason = parse_optional_id(reason, Label::new)?;
        let submission = |command: stored::AnyCommand| {
            let command = command_from_stored(command).map_err(malformed)?;
            match command.metadata().preview_rejection() {
                Some(why) => Err(errors::invalid_argument(errors::relayed(why))),
                None => {
                    let submission = Submission::new(principal.clone(), command);
                    Ok(Submission { reason: reason.clone(), ..submission })
                }
            }
        };
        let submissions = commands.into_iter().map(submission).collect::<Result<_, _>>()?;
        Ok(Self { submissions, after })
    }
}

/// Encodes a preview whose events have already been filtered for the caller.
pub fn preview_to_wire(freshness: api::Freshness, preview: &Preview) -> api::PreviewResponse {
    let fate = |(fate, contacts): (ContactPrediction, Vec<&ContactId>)| wire::Fate {
        queue: fate.queue.to_string(),
        callback: fate.is_callback,
        state: Some(match fate.state {
            PredictedState::Live(stage) => wire::fate::State::Stage(stage.to_owned()),
            PredictedState::Over(outcome) => {
                wire::fate::State::Outcome(outcome_to_stored(&outcome))
            }
        }),
        contacts: contacts.len() as u64,
        first: contacts.into_iter().take(LISTED_CONTACTS_MAX).map(ToString::to_string).collect(),
    };
    let staffing = |Staffing { queue, before, after }| wire::Staffing {
        queue: queue.to_string(),
        before: Some(agent_counts(before)),
        after: Some(agent_counts(after)),
    };
    let agent_fate = |AgentPrediction { agent, presence, once_free, left }| wire::AgentFate {
        agent: agent.to_string(),
        presence: presence.to_owned(),
        once_free,
        left,
    };
    let new_arrivals = |Newcomers { queue, channels, fate }| wire::Newcomers {
        queue: queue.to_string(),
        channels: channels.iter().map(channel_to_stored).collect(),
        fate: Some(overflow_to_stored(&fate)),
    };
    api::PreviewResponse {
        freshness: Some(freshness),
        answers: preview.answers.iter().map(answer_to_wire).collect(),
        events: preview.events.iter().take(EVENTS_MAX).map(event_to_stored).collect(),
        more: preview.events.len().saturating_sub(EVENTS_MAX) as u64,
        fates: preview.fates().into_iter().map(fate).collect(),
        staffing: preview.staffing().into_iter().map(staffing).collect(),
        agents: preview.agents().into_iter().map(agent_fate).collect(),
        newcomers: preview.newcomers().into_iter().map(new_arrivals).collect(),
        weaknesses: Vec::new(),
    }
}
