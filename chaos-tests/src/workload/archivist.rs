//! Simulated archivist who plays recordings, erases customers and sets retention periods.
//!
//! Nodes must complete some of these commands themselves, so in layer 2 they are rejected.

use acd::command::{ClusterCommand, Command, ConfigCommand, ContactCommand};
use acd::config::Retention;
use acd::ids::{ContactId, PrincipalId};
use acd::time::Millis;
use openraft_rt::AsyncRuntime;
use proto::erased::hashed;

use super::client::Client;
use super::{Phase, Transport, setup};

/// Key for the hashes that identify erased customers.
const KEY: u128 = 7;

/// Simulates an archivist who plays recordings, erases customers and sets retention periods, for as
/// long as new contacts arrive.
pub(super) async fn run_archivist<T: Transport, RT: AsyncRuntime>(mut client: Client<T>) {
    // Nodes erase only what their record files cover, so leave plenty of activity after the last
    // erasure.
    let half_ms = u64::try_from(client.plan.busy_phase.as_millis() / 2).unwrap_or(u64::MAX);
    let erases_until = client.now().saturating_add(half_ms);
    while client.phase() == Phase::Busy {
        client.pause::<RT>(800, 3_000).await;
        let may_erase = client.now() < erases_until;
        let Some((principal, command)) = random_command(&mut client, may_erase) else { continue };
        let submission = client.admin_submission(&principal, command);
        let at = client.rng.below(64) as usize;
        // No retry, since the next command follows soon.
        let _ = client.submit_once::<RT>(at, submission).await;
    }
}

/// Returns a random command and its principal.
fn random_command<T: Transport>(
    client: &mut Client<T>,
    may_erase: bool,
) -> Option<(PrincipalId, Command)> {
    let admin = client.plan.admin.clone();
    let roll = client.rng.below(100);
    if roll < 60 && may_erase {
        let customers = vec![hashed(KEY, &setup::repeat_customer_number(&mut client.rng))];
        let recordings = vec![setup::recording_reference(&random_contact_id(client)?).ok()?];
        let erase = ClusterCommand::Erase { key: KEY, customers, recordings, contacts: Vec::new() };
        return Some((admin, erase.into()));
    }
    if roll < 80 {
        let contact = random_contact_id(client)?;
        let recording = setup::recording_reference(&contact).ok()?;
        let desks = setup::agents(&client.plan);
        let phone = setup::desk_phone(&client.rng.pick(&desks)?.config);
        let play = ContactCommand::PlayRecording { contact, recording, phone };
        return Some((PrincipalId::new(setup::RECORDING_LISTENER).ok()?, play.into()));
    }
    // No run lasts a day, so this retention never deletes anything.
    let days = client.rng.between(1, 30);
    let contacts = Some(Millis::days(days));
    let keep = Retention { contacts, audit: None, counters: None };
    Some((admin, ConfigCommand::PutRetention { keep, expected: None }.into()))
}

/// Returns the ID of a random contact that should have arrived by now.
fn random_contact_id<T: Transport>(client: &mut Client<T>) -> Option<ContactId> {
    let sites = setup::sites(&client.plan);
    let (site, _) = client.rng.pick(&sites)?;
    let arrived = client.now() / client.plan.arrival_interval_ms.max(1);
    ContactId::new(&format!("edge-{site}:{}", client.rng.between(1, arrived.max(1)))).ok()
}
