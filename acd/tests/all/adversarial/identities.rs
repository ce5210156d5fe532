//! Generates admin commands for the credentials of people and machines.

use acd::command::{IdentityCommand, Submission};
use acd::ids::{PrincipalId, Revision};
use acd::roles::{Role, Roles};
use acd::scope::{RoleLimit, Scope};
use acd::ssh_key::PublicKey;
use acd::time::LogTime;

use super::commands::leader_principal;
use super::configs::{label, site};
use super::driver::Driver;
use super::initial_state::{GATEWAY, OPERATOR, by, ingress_name, principal};
use super::rng::TestRng;

/// Generates a command that invites a user to set a password, or deletes a password. The random
/// values `serial` and `expires` decide which, so that no further random numbers are drawn.
fn password_command(
    world: &Driver,
    who: PrincipalId,
    serial: u128,
    expires: u64,
) -> IdentityCommand {
    let existing = world.model.passwords.keys().next().filter(|_| serial.is_multiple_of(2));
    if let Some(principal) = existing.cloned() {
        return IdentityCommand::DeletePassword { principal };
    }
    let principal = if serial.is_multiple_of(3) { who } else { principal(OPERATOR) };
    if serial.is_multiple_of(10) {
        return IdentityCommand::DeletePassword { principal };
    }
    let invitation = PublicKey::of_invitation([(serial % 4) as u8; 32]);
    IdentityCommand::Invite { principal, invitation, expires: LogTime(expires) }
}

/// Generates a command that issues or revokes credentials. Most leave the principal with a valid
/// credential.
pub fn credential_command(world: &Driver, rng: &mut TestRng) -> Submission {
    let name = match rng.below(12) {
        0 => "node-1".to_owned(),
        1 => "nobody".to_owned(),
        2..5 => OPERATOR.to_owned(),
        5 => GATEWAY.to_owned(),
        6 => ingress_name("kyiv"),
        _ => "mallory".to_owned(),
    };
    let who = principal(&name);
    let existing = world.model.subjects.iter().find(|subject| subject.id == who);
    let listed: Vec<u128> =
        existing.into_iter().flat_map(|h| h.certificates.iter().map(|c| c.serial)).collect();
    let serial = match rng.maybe(&listed) {
        Some(listed) if rng.percent(50) => *listed,
        _ => u128::from(rng.below(40)),
    };
    let now = world.model.now.0;
    let expires = match rng.below(10) {
        0 => now.saturating_sub(rng.below(2)),
        1 => now + rng.below(60_000),
        _ => now + 86_400_000 + rng.below(86_400_000),
    };
    // Passwords are rarely set, so delete one soon after it is.
    let is_chosen = !world.model.passwords.is_empty() && expires.is_multiple_of(2);
    if expires.is_multiple_of(5) || is_chosen {
        return by(OPERATOR, password_command(world, who, serial, expires));
    }
    if expires.is_multiple_of(7) {
        let roles = if serial.is_multiple_of(2) { Roles::of(&[Role::Viewer]) } else { Roles::NONE };
        let scope = Scope { sites: vec![site("kyiv")], ..Scope::default() };
        let is_limited = serial.is_multiple_of(4);
        let limits = is_limited.then_some(RoleLimit { roles, scope }).into_iter().collect();
        let until = LogTime(expires);
        let vouch = IdentityCommand::Vouch { principal: who, roles, limits, until };
        return by(&leader_principal(world), vouch);
    }
    if expires.is_multiple_of(11) {
        let renew = IdentityCommand::Renew { principal: who, serial, expires: LogTime(expires) };
        return by(&leader_principal(world), renew);
    }
    if expires.is_multiple_of(7) && world.model.is_revoked(&who) {
        return by(OPERATOR, IdentityCommand::Reactivate { principal: who, expected: None });
    }
    let issue = IdentityCommand::Issue {
        principal: who.clone(),
        serial,
        expires: LogTime(expires),
        instead: rng.percent(15),
        expected: rng.percent(20).then(|| match rng.percent(80) {
            true => existing.map_or(Revision(0), |subject| subject.revision),
            false => Revision(rng.below(5)),
        }),
    };
    // Delete a key soon after it is added.
    let keys: Vec<_> = world.model.ssh_keys.keys().cloned().collect();
    if rng.percent(if keys.is_empty() { 25 } else { 60 }) {
        let digit = rng.below(2) as u8;
        let key = match rng.percent(30) {
            true => PublicKey::of_program([digit; 32]),
            false => {
                let digit = char::from(b'A' + digit);
                let key = format!("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAA{digit}");
                PublicKey::new(&key).expect("a key")
            }
        };
        if let Some(existing) = rng.maybe(&keys).filter(|_| rng.percent(70)) {
            return by(OPERATOR, IdentityCommand::DeleteSshKey { key: existing.clone() });
        }
        if rng.percent(20) {
            return by(OPERATOR, IdentityCommand::DeleteSshKey { key });
        }
        let principal = if rng.percent(60) { principal(OPERATOR) } else { who };
        let expires = rng.percent(50).then_some(LogTime(expires));
        let name = label("laptop");
        return by(OPERATOR, IdentityCommand::PutSshKey { principal, key, name, expires });
    }
    // Reissue a certificate to a revoked principal.
    let command = if world.model.is_revoked(&who) && rng.percent(80) || rng.percent(60) {
        issue
    } else {
        let expected = match rng.below(8) {
            0 => Some(Revision(rng.below(5))),
            1 => Some(existing.map_or(Revision(0), |subject| subject.revision)),
            _ => None,
        };
        let serial = rng.percent(60).then_some(serial);
        IdentityCommand::Revoke { principal: who, serial, expected }
    };
    by(OPERATOR, command)
}
