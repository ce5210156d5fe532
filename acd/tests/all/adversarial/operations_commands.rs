//! Generates commands for elevations, sign-ins and alarms.

use acd::command::{NewSession, OperationsCommand, Submission};
use acd::ids::{AlarmId, ContactId, Seq};
use acd::password::PasswordHash;
use acd::ssh_key::PublicKey;
use acd::time::Millis;

use super::commands::leader_principal;
use super::configs::{SITES, label};
use super::driver::Driver;
use super::initial_state::{OPERATOR, by, principal};
use super::rng::TestRng;

/// Returns the sequence number of a valid, expired or unknown elevation (a console's write access).
pub fn random_elevation(world: &Driver, rng: &mut TestRng) -> Seq {
    let active: Vec<Seq> =
        world.model.active_elevations().iter().map(|existing| existing.number).collect();
    let all: Vec<Seq> = world.model.elevations.iter().map(|existing| existing.number).collect();
    let some = if rng.percent(80) { rng.maybe(&active) } else { rng.maybe(&all) };
    some.copied().unwrap_or(Seq(rng.below(2) * rng.below(400)))
}

/// Generates a sign-in command, which usually opens a session that lasts for `duration`. Its other
/// fields are derived from the random `duration`, so that no further random numbers are drawn.
fn sign_in(world: &Driver, duration: Millis) -> OperationsCommand {
    let chance = duration.0;
    let session = NewSession {
        key: PublicKey::of_session([(chance % 5) as u8; 32]),
        expires: world.model.now.plus(duration),
        ssh_key: world.model.ssh_keys.keys().next().filter(|_| chance.is_multiple_of(2)).cloned(),
        vouched: world.model.assertion(&principal(OPERATOR)).is_some(),
    };
    let session = (!chance.is_multiple_of(7)).then_some(session);
    OperationsCommand::SignIn { way: label("ssh from 10.0.0.1"), session }
}

pub fn operations(world: &Driver, rng: &mut TestRng) -> Submission {
    let active: Vec<AlarmId> = world.model.alarms.iter().map(|alarm| alarm.id.clone()).collect();
    let any = AlarmId::new(&format!("site-lost:{}", rng.name(&SITES))).expect("a valid alarm ID");
    let alarm = match rng.maybe(&active) {
        Some(active) if rng.percent(85) => active.clone(),
        _ => any.clone(),
    };
    let duration = match rng.below(10) {
        0 => Millis(rng.below(60_000)),
        1 => Millis(rng.below(14) * 86_400_000),
        _ => Millis(60_000 + rng.below(600_000)),
    };
    // Sign out soon after signing in.
    let session = world.model.sign_ins.keys().next().filter(|_| duration.0.is_multiple_of(2));
    if let Some(session) = session.cloned() {
        return by(OPERATOR, OperationsCommand::SignOut { session });
    }
    let invited = world.model.invitations.values().find(|existing| !existing.used);
    if let Some(invited) = invited.filter(|_| duration.0.is_multiple_of(3)) {
        let hash = PasswordHash::new("$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA");
        let password = (!duration.0.is_multiple_of(7)).then(|| hash.expect("a hash"));
        let invitation = invited.key.clone();
        return by(
            invited.principal.as_str(),
            OperationsCommand::SetPassword { invitation, password },
        );
    }
    let command = match rng.below(12) {
        0..4 => OperationsCommand::Elevate { duration },
        4 => OperationsCommand::StepDown { elevation: random_elevation(world, rng) },
        5..8 => {
            let text = label(if rng.percent(80) { "it is lost" } else { "it is still lost" });
            let raise =
                OperationsCommand::RaiseAlarm { alarm: any, text, critical: rng.percent(70) };
            return by(&leader_principal(world), raise);
        }
        8 => return by(&leader_principal(world), OperationsCommand::ClearAlarm { alarm }),
        9 if rng.percent(30) => sign_in(world, duration),
        9 if duration.0.is_multiple_of(5) => {
            let contact = ContactId::new("call-1").expect("a contact");
            OperationsCommand::Read {
                contact: Some(contact),
                customer: duration.0.is_multiple_of(2),
                at: world.model.now,
            }
        }
        9 => OperationsCommand::AcknowledgeAlarm { alarm },
        _ => {
            let duration = if rng.percent(30) { Millis::ZERO } else { duration };
            OperationsCommand::ShelveAlarm { alarm, duration }
        }
    };
    by(OPERATOR, command)
}
