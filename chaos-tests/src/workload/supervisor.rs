//! Simulated supervisor who moves agents, closes queues, drains sites, reverts those changes, and
//! sometimes repeats a request.

use acd::command::{AgentCommand, Command, ConfigCommand, ContactCommand, SiteCommand};
use acd::config::Strategy;
use acd::ids::{ContactId, QueueId};
use acd::text::Label;
use acd::time::Millis;
use openraft_rt::AsyncRuntime;

use super::client::Client;
use super::{Phase, Transport, setup};

/// Simulates a supervisor who moves agents, closes queues and drains sites, for as long as new
/// contacts arrive.
pub(super) async fn run_supervisor<T: Transport, RT: AsyncRuntime>(mut client: Client<T>) {
    let admin = client.plan.admin.clone();
    while client.phase() == Phase::Busy {
        client.pause::<RT>(150, 800).await;
        for command in random_commands(&mut client) {
            let submission = client.admin_submission(&admin, command);
            let at = client.rng.below(64) as usize;
            let _ = client.submit_with_retry::<RT>(at, &submission).await;
            if client.rng.percent(40) {
                // A repeated request must get the same reply.
                let _ = client.submit_with_retry::<RT>(at + 1, &submission).await;
            }
            client.pause::<RT>(50, 900).await;
        }
    }
}

/// Returns a random supervisor command, optionally followed by the command that reverts it.
fn random_commands<T: Transport>(client: &mut Client<T>) -> Vec<Command> {
    let desks = setup::agents(&client.plan);
    let sites = setup::sites(&client.plan);
    let queues = setup::queues(&client.plan).unwrap_or_default();
    // A recent contact, assuming that arrivals have kept to the planned pace.
    let arrived = client.now() / client.plan.arrival_interval_ms.max(1);
    let contact = format!(
        "edge-{}:{}",
        client.rng.pick(&sites).map_or("", |(site, _)| site.as_str()),
        arrived.saturating_sub(client.rng.between(1, 12)).max(1)
    );
    let (Some(desk), Some((site, _)), Some(queue), Ok(contact)) = (
        client.rng.pick(&desks),
        client.rng.pick(&sites).cloned(),
        client.rng.pick(&queues).cloned(),
        ContactId::new(&contact),
    ) else {
        return Vec::new();
    };
    let agent = desk.config.id.clone();
    let expected = None;
    match client.rng.below(100) {
        0..20 => {
            let assigned = client.rng.pick(&desks).map(|d| d.config.queues.clone());
            let queues = assigned.unwrap_or_default();
            let duration = Some(Millis(client.rng.between(1_000, 8_000)));
            let moved = ConfigCommand::MoveAgent {
                agent: agent.clone(),
                queues,
                home_site: None,
                duration,
                expected,
            };
            let mut all = vec![moved.into()];
            if client.rng.percent(30) {
                all.push(ConfigCommand::EndMove { agent, expected }.into());
            }
            all
        }
        20..36 => {
            let until = client.recorder.log_time().plus(Millis(client.rng.between(500, 3_000)));
            let flush = client.rng.percent(15);
            let id = queue.id;
            let close = ConfigCommand::CloseQueue { queue: id.clone(), until, flush, expected };
            let mut all = vec![close.into()];
            if client.rng.percent(50) {
                all.push(ConfigCommand::ReopenQueue { queue: id, expected }.into());
            }
            all
        }
        36..48 => {
            let (deadline, expiry) = (Millis(1_200), Millis(client.rng.between(1_000, 4_000)));
            let (callback, force) = (client.rng.percent(40), client.rng.percent(15));
            let drain = match (site.clone(), expiry.0 % 3) {
                (site, 0) => {
                    SiteCommand::DrainOffDuty { site, deadline, expiry, callback, force, expected }
                }
                (site, _) => {
                    SiteCommand::Drain { site, deadline, expiry, callback, force, expected }
                }
            };
            let mut all = vec![drain.into()];
            if client.rng.percent(70) {
                all.push(SiteCommand::CancelDrain { site, expected }.into());
            }
            all
        }
        48..52 => {
            let phone = client.rng.percent(70).then(|| setup::desk_phone(&desk.config));
            vec![ConfigCommand::PutPhone { agent, phone, expected }.into()]
        }
        52..58 => {
            let mut config = queue;
            config.strategy = match client.rng.below(3) {
                0 => Strategy::LongestIdle,
                1 => Strategy::RoundRobin,
                _ => Strategy::MostSkilled,
            };
            vec![ConfigCommand::PutQueue { config, expected }.into()]
        }
        58..70 => match QueueId::new("service") {
            Ok(to) => vec![ContactCommand::Move { contact, to }.into()],
            Err(_) => Vec::new(),
        },
        70..76 => vec![ContactCommand::Remove { contact }.into()],
        76..90 => match Label::new("training") {
            Ok(reason) => vec![
                AgentCommand::SetNotReady { agent: agent.clone(), reason }.into(),
                AgentCommand::SetReady { agent }.into(),
            ],
            Err(_) => Vec::new(),
        },
        90..95 => vec![AgentCommand::ForceLogOut { agent }.into()],
        _ => vec![SiteCommand::Return { site, expected }.into()],
    }
}
