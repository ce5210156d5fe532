//! Generates admin commands for the credentials of people and machines.

use acd::command::{IdentityCommand, Submission};
use acd::ids::{PrincipalId, Revision};
use acd::roles::{Role, Roles};
use acd::scope::{RoleLimit, Scope};
use acd::ssh_key::PublicKey;
use acd::time::LogTime;

use super::commands::a_leader;
use super::configs::{label, site};
use super::dice::Dice;
use super::driver::Driver;
use super::world::{GATEWAY, OPERATOR, by, edge, principal};

/// Generates an invitation or a password deletion. The already drawn arguments serve as the source
/// of randomness.
fn password(world: &Driver, who: PrincipalId, serial: u128, expires: u64) -> IdentityCommand {
    let known = world.model.passwords.keys().next().filter(|_| serial.is_multiple_of(2));
    if let Some(principal) = known.cloned() {
        return IdentityCommand::DeletePassword { principal };
    }
    let principal = if serial.is_multiple_of(3) { who } else { principal(OPERATOR) };
    if serial.is_multiple_of(10) {
        return IdentityCommand::DeletePassword { principal };
    }
    let invitation = PublicKey::of_invitation([(serial % 4) as u8; 32]);
    IdentityCommand::Invite { principal, invitation, expires: LogTime(expires) }
}

/// Generates commands that issue and revoke credentials, mostly leaving principals able to work.
pub fn certificates(world: &Driver, dice: &mut Dice) -> Submission {
    let name = match dice.below(12) {
        0 => "node-1".to_owned(),
        1 => "nobody".to_owned(),
        2..5 => OPERATOR.to_owned(),
        5 => GATEWAY.to_owned(),
        6 => edge("kyiv"),
        _ => "mallory".to_owned(),
    };
    let who = principal(&name);
    let known = world.model.holders.iter().find(|holder| holder.id == who);
    let listed: Vec<u128> =
        known.into_iter().flat_map(|h| h.certificates.iter().map(|c| c.serial)).collect();
    let serial = match dice.maybe(&listed) {
        Some(listed) if dice.percent(50) => *listed,
        _ => u128::from(dice.below(40)),
    };
    let now = world.model.now.0;
    let expires = match dice.below(10) {
        0 => now.saturating_sub(dice.below(2)),
        1 => now + dice.below(60_000),
        _ => now + 86_400_000 + dice.below(86_400_000),
    };
    // Passwords are rarely set, so delete one soon after it is.
    let is_chosen = !world.model.passwords.is_empty() && expires.is_multiple_of(2);
    if expires.is_multiple_of(5) || is_chosen {
        return by(OPERATOR, password(world, who, serial, expires));
    }
    if expires.is_multiple_of(7) {
        let roles = if serial.is_multiple_of(2) { Roles::of(&[Role::Viewer]) } else { Roles::NONE };
        let scope = Scope { sites: vec![site("kyiv")], ..Scope::default() };
        let is_limited = serial.is_multiple_of(4);
        let limits = is_limited.then_some(RoleLimit { roles, scope }).into_iter().collect();
        let until = LogTime(expires);
        let vouch = IdentityCommand::Vouch { principal: who, roles, limits, until };
        return by(&a_leader(world), vouch);
    }
    if expires.is_multiple_of(11) {
        let renew = IdentityCommand::Renew { principal: who, serial, expires: LogTime(expires) };
        return by(&a_leader(world), renew);
    }
    let issue = IdentityCommand::Issue {
        principal: who.clone(),
        serial,
        expires: LogTime(expires),
        instead: dice.percent(15),
        expected: dice.percent(20).then(|| match dice.percent(80) {
            true => known.map_or(Revision(0), |holder| holder.revision),
            false => Revision(dice.below(5)),
        }),
    };
    // Delete a key soon after it is added.
    let keys: Vec<_> = world.model.ssh_keys.keys().cloned().collect();
    if dice.percent(if keys.is_empty() { 25 } else { 60 }) {
        let digit = dice.below(2) as u8;
        let key = match dice.percent(30) {
            true => PublicKey::of_program([digit; 32]),
            false => {
                let digit = char::from(b'A' + digit);
                let key = format!("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAA{digit}");
                PublicKey::new(&key).expect("a key")
            }
        };
        if let Some(known) = dice.maybe(&keys).filter(|_| dice.percent(70)) {
            return by(OPERATOR, IdentityCommand::DeleteSshKey { key: known.clone() });
        }
        if dice.percent(20) {
            return by(OPERATOR, IdentityCommand::DeleteSshKey { key });
        }
        let principal = if dice.percent(60) { principal(OPERATOR) } else { who };
        let expires = dice.percent(50).then_some(LogTime(expires));
        let name = label("laptop");
        return by(OPERATOR, IdentityCommand::PutSshKey { principal, key, name, expires });
    }
    // Reissue a certificate to a revoked principal.
    let command = if world.model.is_revoked(&who) && dice.percent(80) || dice.percent(60) {
        issue
    } else {
        let expected = match dice.below(8) {
            0 => Some(Revision(dice.below(5))),
            1 => Some(known.map_or(Revision(0), |holder| holder.revision)),
            _ => None,
        };
        let serial = dice.percent(60).then_some(serial);
        IdentityCommand::Revoke { principal: who, serial, expected }
    };
    by(OPERATOR, command)
}
