//! "Try it" in the flow editor: runs a draft in the connector's own interpreter, without a call.
//!
//! Each request replays all events so far, so the gateway keeps no session.

use centre_file::FlowEntry;
use hyper::Response;
use ivr::{Attributes, Exit, Input, Instruction, LookupResult, Progress, Session, Utterance};
use proto::api::v1::ListFlowsRequest;
use serde::{Deserialize, Serialize};

use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, ok};
use crate::routing::{Access, Json, Route};

const EVENTS_MAX: usize = 500;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Trial {
    flow: FlowEntry,
    is_open: bool,
    attributes: Attributes,
    events: Vec<TrialEvent>,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
enum TrialEvent {
    Key(char),
    Timeout,
    Found(Attributes),
    NotFound,
    Succeeded,
    Failed,
}

/// What the caller hears after the latest event, and what the flow then does.
#[derive(Debug, Serialize)]
struct TrialState {
    /// The step, kind and value of each utterance.
    heard: Vec<(String, &'static str, String)>,
    step: String,
    action: &'static str,
    target: String,
}

pub(super) fn route() -> Route {
    Route::post("/seat/ivr/trial", Access::User, try_flow).calls("Ivr/ListFlows")
}

async fn try_flow(
    context: RequestContext,
    Json(trial): Json<Trial>,
) -> Result<Response<Body>, Problem> {
    // The node decides who may read flows.
    context.query(ListFlowsRequest::default()).await?;
    if trial.events.len() > EVENTS_MAX {
        return Err(Problem::bad_request(format!("a trial has at most {EVENTS_MAX} events")));
    }
    Ok(ok(&replay(trial)?))
}

fn replay(Trial { flow, is_open, attributes, events }: Trial) -> Result<TrialState, Problem> {
    let flow = flow.to_object().map_err(|error| Problem::bad_request(error.to_string()))?;
    let (mut session, mut instruction) =
        Session::start(flow.into(), Progress::default(), attributes, &|_| is_open);
    let (mut heard, mut events) = (Vec::new(), events.into_iter());
    loop {
        let step = session.step().id.to_string();
        let input = if let Instruction::Play(utterances) = &instruction {
            heard.extend(
                utterances
                    .iter()
                    .map(describe_utterance)
                    .map(|(kind, value)| (step.clone(), kind, value)),
            );
            session.note_typing_pause();
            Input::Played
        } else if let Some(event) = events.next() {
            heard.clear();
            to_input(event, &instruction)
        } else {
            let (action, target) = describe_instruction(&instruction);
            return Ok(TrialState { heard, step, action, target: target.to_owned() });
        };
        instruction = session.handle(input, &|_| is_open).unwrap_or(instruction);
    }
}

fn to_input(event: TrialEvent, awaited: &Instruction) -> Input {
    let is_success = matches!(event, TrialEvent::Succeeded);
    match (event, awaited) {
        (TrialEvent::Key(key), _) => Input::Key(key),
        (TrialEvent::Timeout, _) => Input::Timeout,
        (TrialEvent::Found(attributes), _) => Input::Lookup(LookupResult::Found(attributes)),
        (TrialEvent::NotFound, _) => Input::Lookup(LookupResult::NotFound),
        (_, Instruction::RequestCallback(_)) => Input::Callback { is_committed: is_success },
        (_, Instruction::RecordVoicemail(_)) => Input::Voicemail { is_recorded: is_success },
        _ => Input::Lookup(LookupResult::Failed),
    }
}

fn describe_utterance(utterance: &Utterance) -> (&'static str, String) {
    match utterance {
        Utterance::Prompt(prompt) => ("prompt", prompt.to_string()),
        Utterance::Sound(sound) => ("sound", sound.to_string()),
        Utterance::Minus => ("number", "−".to_owned()),
        Utterance::Number(number) => ("number", number.to_string()),
        Utterance::Digits(digits) => ("digits", digits.clone()),
        Utterance::Month(month) => ("month", month.to_string()),
        Utterance::Unreadable(attribute) => ("unreadable", attribute.to_string()),
    }
}

fn describe_instruction(instruction: &Instruction) -> (&'static str, &str) {
    match instruction {
        Instruction::Play(_) | Instruction::Wait(_) => ("wait", ""),
        Instruction::Lookup(queue) => ("lookup", queue.as_str()),
        Instruction::RequestCallback(queue) => ("callback", queue.as_str()),
        Instruction::RecordVoicemail(queue) => ("voicemail", queue.as_str()),
        Instruction::Exit(Exit::Queue { queue, .. }) => ("queue", queue.as_str()),
        Instruction::Exit(Exit::Transfer(number)) => ("transfer", number.as_str()),
        Instruction::Exit(Exit::HangUp) => ("hang_up", ""),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_an_extension_in_the_range_is_dialled() {
        for (keys, expected) in [
            ("2", "wait "),
            ("200", "transfer 200"),
            ("299", "transfer 299"),
            ("300", "hang_up "),
            ("25#", "hang_up "),
        ] {
            let steps = json!([
                { "id": "ask", "input": "to_dial", "digits": 3, "min_digits": 2, "next": "dial", "otherwise": "end" },
                { "id": "dial", "dial": "to_dial", "range": "200-299", "otherwise": "end" },
                { "id": "end", "play": ["sorry"], "hang_up": true },
            ]);
            let flow =
                serde_json::from_value(json!({ "id": "main", "name": "Main", "step": steps }))
                    .unwrap();
            let events = keys.chars().map(TrialEvent::Key).collect();
            let state =
                replay(Trial { flow, is_open: true, attributes: Attributes::new(), events })
                    .unwrap();
            assert_eq!(format!("{} {}", state.action, state.target), expected);
            assert_eq!(state.heard.len(), usize::from(state.step == "end"));
        }
    }
}
