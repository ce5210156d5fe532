//! Simulated callers who walk the cluster's IVR flows, so that the IVR report has figures.
//!
//! The callers run the connector's engine on the current flows, so the report follows the user's
//! edits. They are a sample beside the queues' traffic, and create no contacts.

use std::sync::Arc;
use std::time::Duration;

use acd::features::ivr::{Action, Flow, FlowCase, FlowEntry, IvrSession};
use acd::ids::ContactId;
use client::{Client, ClientError};
use ivr::{Attributes, Input, Instruction, LookupResult, Progress, Session};
use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, ReportIvrSession};
use tokio::sync::watch;
use tokio::time::sleep;

use super::floor::{ClientIdentities, RPC_TIMEOUT};
use super::scenario::plan::SITES;
use super::scenario::rng::Rng;
use super::tracking::shared_state::{Phase, wait_for_phase};

/// The mean time between two callers of a flow, in seconds.
const ARRIVAL_INTERVAL_S: f64 = 0.5;
/// The random stream of the callers, distinct from those of the floor.
const RNG_STREAM: u64 = 500;
/// The probability of hanging up during any one prompt.
const HANG_UP_RATE: f64 = 0.04;
/// The probability of hanging up at a menu after self-service.
const SERVED_HANG_UP_RATE: f64 = 0.75;
/// The probability of pressing no key in time.
const TIMEOUT_RATE: f64 = 0.08;

/// Reports sessions as the first site's ingress until the demo closes.
pub(super) async fn run(
    identities: Arc<ClientIdentities>,
    seed: u64,
    mut phase: watch::Receiver<Phase>,
) {
    // The floor has already connected with both identities. An ingress may not list flows.
    let Some(identity) = identities.ingress(SITES[0]) else { return };
    let Ok(ingress) = Client::new(identity, &[], RPC_TIMEOUT) else { return };
    let Ok(operator) = Client::new(&identities.operator, &[], RPC_TIMEOUT) else { return };
    let mut rng = Rng::new(seed, RNG_STREAM);
    let calls = async {
        for round in 0..u64::MAX {
            // Requests fail during injected faults, which only makes the sample smaller.
            let _ =
                call_each_flow(&operator, &ingress, identity.principal.as_str(), round, &mut rng)
                    .await;
            sleep(Duration::from_secs_f64(rng.exponential(ARRIVAL_INTERVAL_S))).await;
        }
    };
    tokio::select! {
        () = calls => {}
        () = wait_for_phase(&mut phase, Phase::Closing) => {}
    }
}

async fn call_each_flow(
    operator: &Client,
    ingress: &Client,
    principal: &str,
    round: u64,
    rng: &mut Rng,
) -> Result<(), ClientError> {
    let flows = operator.ask(api::ListFlowsRequest::default()).await?.flows;
    for (at, entry) in flows.into_iter().flat_map(FlowEntry::try_from).enumerate() {
        let id = ContactId::new(&format!("ivr-{round}-{at}")).expect("a valid id");
        let report = ReportIvrSession { session: Some((&walk(entry.flow, id, rng)).into()) };
        let command = stored::ContactCommand { command: Some(Command::ReportIvrSession(report)) };
        let submission = stored::Submission {
            principal: principal.to_owned(),
            command: Some(stored::submission::Command::Contact(command)),
            ..Default::default()
        };
        ingress.submit(submission.encode_to_vec().into()).await?;
    }
    Ok(())
}

/// Walks one caller through `flow`, within opening hours and unknown to any CRM.
fn walk(flow: Arc<Flow>, id: ContactId, rng: &mut Rng) -> IvrSession {
    let (mut session, mut instruction) =
        Session::start(flow, Progress::default(), Attributes::new(), &|_| true);
    let mut is_served = false;
    loop {
        is_served |= session.step().is_self_service;
        let input = match instruction {
            Instruction::Play(_) if rng.chance(HANG_UP_RATE) => break,
            Instruction::Play(_) => Input::Played,
            Instruction::Wait(_) if is_served && rng.chance(SERVED_HANG_UP_RATE) => break,
            Instruction::Wait(_) if rng.chance(TIMEOUT_RATE) => Input::Timeout,
            Instruction::Wait(_) => choose_key(&session, rng).map_or(Input::Timeout, Input::Key),
            Instruction::Lookup(_) => Input::Lookup(LookupResult::NotFound),
            // The flow has ended, or would create a contact.
            _ => break,
        };
        let Some(next) = session.handle(input, &|_| true) else { break };
        instruction = next;
    }
    session.summary(id)
}

/// Picks a key for the current step. Avoids requests that the user would then look for in a queue.
fn choose_key(session: &Session, rng: &mut Rng) -> Option<char> {
    let Action::Menu { keys, .. } = &session.step().action else { return Some('7') };
    let leaves_request = |case: &FlowCase| {
        let next = session.flow().steps.iter().find(|step| step.id == case.next);
        next.is_some_and(|step| {
            matches!(step.action, Action::Callback { .. } | Action::Voicemail { .. })
        })
    };
    let keys: Vec<_> = keys.iter().filter(|case| !leaves_request(case)).collect();
    keys.get((rng.unit() * keys.len() as f64) as usize)?.value.as_str().chars().next()
}

#[cfg(test)]
mod tests {
    use acd::features::ivr::IvrOutcome::{Abandoned, Contained, Queued};

    use super::*;
    use crate::demo::scenario::flow::initial_flow;

    #[test]
    fn callers_are_queued_contained_or_abandon() {
        let (flow, mut rng) = (Arc::new(initial_flow(false)), Rng::new(7, RNG_STREAM));
        let id = ContactId::new("c").expect("a valid id");
        let sessions: Vec<_> =
            (0..1_000).map(|_| walk(flow.clone(), id.clone(), &mut rng)).collect();
        for (outcome, expected) in [(Queued, 550..700), (Contained, 200..350), (Abandoned, 50..150)]
        {
            let count = sessions.iter().filter(|session| session.outcome == outcome).count();
            assert!(expected.contains(&count), "{outcome:?}: {count}");
        }
    }
}
