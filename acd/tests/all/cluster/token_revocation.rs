//! Tests that join tokens end with their issuer's access, or with their site.

use acd::command::{Command, ConfigCommand, IdentityCommand, SiteCommand};
use acd::config::SiteConfig;
use acd::ids::NodeId;
use acd::level;
use acd::rejection::Rejection;
use acd::roles::{Role, Roles};
use acd::site::NodeRole;
use acd::time::Millis;

use super::joining::{issue, redeem};
use crate::scene::*;

const TTL: Millis = Millis::hours(1);

fn site_token(hash: u128, at: &str) -> SiteCommand {
    SiteCommand::IssueSiteToken { hash, site: site(at), role: NodeRole::Voter, ttl: TTL }
}

fn open_hashes(s: &Scene) -> Vec<u128> {
    let open = s.centre.tokens().filter(|token| token.is_open(s.centre.now()));
    open.map(|token| token.hash).collect()
}

fn set_roles(who: &str, roles: &[Role]) -> Command {
    let (principal, roles) = (principal(who), Roles::of(roles));
    ConfigCommand::PutPrincipal { principal, roles, site: None, expected: None }.into()
}

/// Returns a centre in which the admin `ivo` has issued tokens 1 to 3, and `olena` token 4.
fn centre_with_tokens(level: u32) -> Scene {
    let mut s = Scene::at_level(level);
    s.grant("ivo", &[Role::Admin], None);
    s.apply_ok("ivo", issue(1, "lviv", NodeRole::Voter));
    s.apply_ok("ivo", SiteCommand::IssueReplacementToken { hash: 2, node: NodeId(2), ttl: TTL });
    s.apply_ok("ivo", site_token(3, "lviv"));
    s.apply_ok("olena", issue(4, "lviv", NodeRole::Voter));
    s
}

#[test]
fn single_use_tokens_end_with_their_issuer() {
    let endings: [Command; 3] = [
        IdentityCommand::Revoke { principal: principal("ivo"), serial: None, expected: None }
            .into(),
        ConfigCommand::DeletePrincipal { principal: principal("ivo"), expected: None }.into(),
        set_roles("ivo", &[Role::Viewer]),
    ];
    for ending in endings {
        let mut s = centre_with_tokens(level::ACCOUNT_BINDING);
        s.apply_ok("olena", set_roles("ivo", &[Role::Admin, Role::Viewer]));
        assert_eq!(open_hashes(&s), [1, 2, 3, 4]);
        s.apply_ok("olena", ending.clone());
        assert_eq!(open_hashes(&s), [3, 4], "{ending:?}");
        assert_eq!(s.refused("node-1", redeem(1, 5, "lviv-2:7400")), Rejection::TokenRevoked);

        let mut released = centre_with_tokens(level::ACCOUNT_BINDING - 1);
        released.apply_ok("olena", ending);
        assert_eq!(open_hashes(&released), [1, 2, 3, 4]);
    }
}

#[test]
fn tokens_end_with_their_site() {
    let cases = [(level::ACCOUNT_BINDING, &[3][..]), (level::ACCOUNT_BINDING - 1, &[1, 2, 3])];
    for (level, remaining) in cases {
        let mut s = Scene::at_level(level);
        let config = SiteConfig::new(site("odesa"), label("Odesa"));
        s.apply_ok("olena", SiteCommand::Put { config, expected: None });
        s.apply_ok("olena", issue(1, "odesa", NodeRole::Voter));
        s.apply_ok("olena", site_token(2, "odesa"));
        s.apply_ok("olena", site_token(3, "lviv"));
        s.apply_ok("olena", SiteCommand::Delete { site: site("odesa"), expected: None });
        assert_eq!(open_hashes(&s), remaining);
    }
}
