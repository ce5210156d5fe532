//! An inbound surge that overloads its queue until the leader lends it agents.

use acd::Centre;
use acd::channel::Channel;
use acd::command::{ContactCommand, Enqueue};
use acd::contact::{Contact, Stage};
use acd::ids::{ContactId, QueueId};
use acd::text::Label;
use acd::time::Millis;

use super::actor::Environment;
use super::setup::{INBOUND_INGRESS, SURGE_QUEUE, valid};

const ARRIVAL_INTERVAL_MS: u64 = 1_000;
const PATIENCE: Millis = Millis::seconds(10);

/// Offers calls until agents are moved, and returns once every move is reverted.
pub(super) async fn run(environment: &Environment) {
    let mut actor = environment.actor("surge", INBOUND_INGRESS);
    let (mut next_arrival, queue) = (0, valid(QueueId::new(SURGE_QUEUE)));
    loop {
        let state = actor.read(|centre| {
            let moves = centre.automatic_moves();
            let is_reverted = moves.iter().all(|it| it.reverted_ms.is_some());
            (!moves.is_empty(), is_reverted, call_reports(centre))
        });
        let (has_moved, is_reverted, mut commands) = state.await;
        if has_moved && is_reverted {
            return;
        }
        let now = environment.now();
        if !has_moved && now >= next_arrival {
            next_arrival = now.max(next_arrival + ARRIVAL_INTERVAL_MS);
            let contact = valid(ContactId::new(&format!("call-{now}")));
            commands.push(ContactCommand::Enqueue(Enqueue::new(
                contact,
                queue.clone(),
                Channel::Voice,
            )));
        }
        for command in commands {
            if actor.submit(command).await.index().is_none() {
                break;
            }
        }
    }
}

/// Bridges the accepted calls. Callers who have lost patience hang up, or leave the queue by a key.
fn call_reports(centre: &Centre) -> Vec<ContactCommand> {
    let report = |call: &Contact| match call.stage {
        Stage::Accepted { with, .. } => {
            Some(ContactCommand::Bridged { contact: call.id.clone(), token: with.token })
        }
        Stage::Queued if centre.now().since(call.arrived) >= PATIENCE => {
            let contact = call.id.clone();
            Some(match call.seq.0 % 4 {
                0 => ContactCommand::LeaveQueue { contact, key: valid(Label::new("9")) },
                _ => ContactCommand::HangUp { contact },
            })
        }
        _ => None,
    };
    let calls = centre.tables().contacts().filter(|it| it.ingress.as_str() == INBOUND_INGRESS);
    calls.filter_map(report).collect()
}
