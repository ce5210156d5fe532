//! Generates commands for elevations, sign-ins and alarms.

use acd::command::{DutyCommand, NewSession, Submission};
use acd::ids::{AlarmId, ContactId, Seq};
use acd::password::PasswordHash;
use acd::ssh_key::PublicKey;
use acd::time::Millis;

use super::commands::a_leader;
use super::configs::{SITES, label};
use super::dice::Dice;
use super::driver::Driver;
use super::world::{OPERATOR, by, principal};

/// Returns the number of a valid, expired or unknown elevation.
pub fn an_elevation(world: &Driver, dice: &mut Dice) -> Seq {
    let good: Vec<Seq> = world.model.good_elevations().iter().map(|known| known.number).collect();
    let all: Vec<Seq> = world.model.elevations.iter().map(|known| known.number).collect();
    let some = if dice.percent(80) { dice.maybe(&good) } else { dice.maybe(&all) };
    some.copied().unwrap_or(Seq(dice.below(2) * dice.below(400)))
}

/// Generates a sign-in with or without a session. The already drawn `duration` serves as the source
/// of randomness.
fn sign_in(world: &Driver, duration: Millis) -> DutyCommand {
    let chance = duration.0;
    let session = NewSession {
        key: PublicKey::of_session([(chance % 5) as u8; 32]),
        expires: world.model.now.plus(duration),
        ssh_key: world.model.ssh_keys.keys().next().filter(|_| chance.is_multiple_of(2)).cloned(),
        vouched: world.model.voucher(&principal(OPERATOR)).is_some(),
    };
    let session = (!chance.is_multiple_of(7)).then_some(session);
    DutyCommand::SignIn { way: label("ssh from 10.0.0.1"), session }
}

pub fn duty(world: &Driver, dice: &mut Dice) -> Submission {
    let standing: Vec<AlarmId> = world.model.alarms.iter().map(|alarm| alarm.id.clone()).collect();
    let any = AlarmId::new(&format!("site-lost:{}", dice.name(&SITES))).expect("a valid alarm ID");
    let alarm = match dice.maybe(&standing) {
        Some(standing) if dice.percent(85) => standing.clone(),
        _ => any.clone(),
    };
    let duration = match dice.below(10) {
        0 => Millis(dice.below(60_000)),
        1 => Millis(dice.below(14) * 86_400_000),
        _ => Millis(60_000 + dice.below(600_000)),
    };
    // Sign out soon after signing in.
    let session = world.model.sign_ins.keys().next().filter(|_| duration.0.is_multiple_of(2));
    if let Some(session) = session.cloned() {
        return by(OPERATOR, DutyCommand::SignOut { session });
    }
    let invited = world.model.invitations.values().find(|known| !known.used);
    if let Some(invited) = invited.filter(|_| duration.0.is_multiple_of(3)) {
        let hash = PasswordHash::new("$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA");
        let password = (!duration.0.is_multiple_of(7)).then(|| hash.expect("a hash"));
        let invitation = invited.key.clone();
        return by(invited.principal.as_str(), DutyCommand::SetPassword { invitation, password });
    }
    let command = match dice.below(12) {
        0..4 => DutyCommand::Elevate { duration },
        4 => DutyCommand::StepDown { elevation: an_elevation(world, dice) },
        5..8 => {
            let text = label(if dice.percent(80) { "it is lost" } else { "it is still lost" });
            let raise = DutyCommand::RaiseAlarm { alarm: any, text, critical: dice.percent(70) };
            return by(&a_leader(world), raise);
        }
        8 => return by(&a_leader(world), DutyCommand::ClearAlarm { alarm }),
        9 if dice.percent(30) => sign_in(world, duration),
        9 if duration.0.is_multiple_of(5) => {
            let contact = ContactId::new("call-1").expect("a contact");
            DutyCommand::Read {
                contact: Some(contact),
                customer: duration.0.is_multiple_of(2),
                at: world.model.now,
            }
        }
        9 => DutyCommand::AcknowledgeAlarm { alarm },
        _ => {
            let duration = if dice.percent(30) { Millis::ZERO } else { duration };
            DutyCommand::ShelveAlarm { alarm, duration }
        }
    };
    by(OPERATOR, command)
}
