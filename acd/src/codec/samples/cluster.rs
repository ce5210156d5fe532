//! Sample cluster, site and drill commands.

use alloc::vec;
use alloc::vec::Vec;

use bytes::Bytes;

use super::config::opening_hours;
use super::values::{EXPECTED_REVISION, TIMESTAMP, calendar, contact, label, principal, site};
use crate::command::{CheckpointVote, ClusterCommand, LeaderChoice, SiteCommand};
use crate::config::{ReturnMode, SiteConfig};
use crate::ids::{NodeId, Revision, Seq};
use crate::island::Island;
use crate::site::NodeRole;
use crate::text::Address;
use crate::time::{LogTime, Millis};

pub(super) fn cluster() -> Vec<ClusterCommand> {
    use ClusterCommand as C;
    let vote = |node, hash| CheckpointVote { node: NodeId(node), hash };
    vec![
        C::Init {
            cluster: label(),
            site: site(),
            admin: principal(),
            replay: true,
            rules: Some(2),
        },
        C::Init { cluster: label(), site: site(), admin: principal(), replay: false, rules: None },
        C::Tick,
        // Two years without a leader.
        C::TermStarted { leader: NodeId(1), gap: Millis::days(730) },
        C::SetTime { to: TIMESTAMP },
        C::AdvanceTo { to: LogTime(0) },
        C::Checkpoint { about: 9, votes: vec![vote(1, u128::MAX - 1), vote(2, 0)] },
        C::Checkpoint { about: 0, votes: vec![] },
        C::RaiseVersion { to: 2 },
        C::TransferLeader { to: LeaderChoice::Node(NodeId(3)), stays: Some(label()) },
        C::TransferLeader { to: LeaderChoice::Site(site()), stays: None },
        C::TransferLeader { to: LeaderChoice::NotNode(NodeId(3)), stays: None },
        C::TransferLeader { to: LeaderChoice::NotSite(site()), stays: None },
        C::Recovered {
            epoch: u64::MAX - 7,
            node: NodeId(3),
            site: site(),
            address: Address::new("10.0.0.3:7400").unwrap(),
            incarnation: 7 << 100,
            new_authority: true,
        },
        C::BackUp { node: NodeId(3), with_authority: true },
        C::BackUp { node: NodeId(1), with_authority: false },
        C::ExtendCalendar {
            calendar: calendar(),
            revision: Revision(3),
            open: opening_hours(true).open,
            covers_until: TIMESTAMP,
        },
        C::ExtendDays { revision: Revision(3), day_starts: vec![LogTime(0), TIMESTAMP] },
        C::Erase {
            key: 9 << 99,
            customers: vec![1, u128::MAX],
            recordings: vec![label()],
            contacts: vec![contact()],
        },
        C::Isolated { epoch: u64::MAX - 7, node: NodeId(3) },
        C::EndIsland { site: site() },
        C::Adopt {
            island: Island {
                epoch: u64::MAX - 7,
                site: site(),
                began: TIMESTAMP,
                index: 9,
                after: Seq(1 << 40),
                front_ends: vec![principal()],
            },
            drawn: Seq(1 << 41),
            part: 3,
            last: true,
            items: vec![Bytes::from_static(b"item"), Bytes::new()],
        },
    ]
}

pub(super) fn sites() -> Vec<SiteCommand> {
    use SiteCommand as S;
    let (site, node) = (site(), NodeId(5));
    let defaults = SiteConfig::new(site.clone(), label());
    let by_hand =
        SiteConfig { return_mode: ReturnMode::ByHand, leader_priority: 0, ..defaults.clone() };
    let drain = |expected| S::Drain {
        site: self::site(),
        deadline: Millis::minutes(10),
        expiry: Millis::ZERO,
        callback: true,
        force: expected == EXPECTED_REVISION,
        expected,
    };
    let mut samples = vec![
        S::Put { config: defaults, expected: Some(Revision(0)) },
        S::Put { config: by_hand, expected: None },
        S::AddNode { site: site.clone() },
        S::IssueReplacementToken { hash: 4, node, ttl: Millis::hours(1) },
        S::RevokeToken { token: Seq(9) },
        S::RedeemSiteToken {
            hash: 1,
            key: 2,
            incarnation: 3,
            address: Address::new("lviv-1:7400").unwrap(),
            replaces: Some(node),
        },
        S::AnnounceAddress { node, address: Address::new("lviv-2:7400").unwrap() },
        S::RedeemToken {
            hash: 1,
            key: 1 << 127,
            incarnation: u128::MAX,
            address: Address::new("[fd00::1]:7400").unwrap(),
        },
        S::RemoveNode { node },
        S::NodeLost { node },
        S::Suspect { site: site.clone() },
        S::Heard { site: site.clone() },
        S::Lost { site: site.clone() },
        S::CaughtUp { site: site.clone() },
    ];
    for role in NodeRole::ALL {
        let ttl = Millis::hours(1);
        samples.push(S::IssueToken { hash: 3, site: self::site(), role, ttl });
        let ttl = crate::limits::SITE_TOKEN_TTL_MAX;
        samples.push(S::IssueSiteToken { hash: 3, site: self::site(), role, ttl });
    }
    for expected in [EXPECTED_REVISION, None] {
        let fewer = expected.is_some();
        samples.extend([
            S::SetNodeRole { node, role: NodeRole::Witness, fewer, expected },
            S::RetireNode { node, fewer, expected },
            S::KeepNode { node, expected },
            S::MoveNode { node, address: Address::new("lviv-2:7400").unwrap(), expected },
            S::Delete { site: site.clone(), expected },
            S::DeclareLost { site: site.clone(), expected },
            S::Rescue { site: site.clone(), expected },
            drain(expected),
            S::DrainOffDuty {
                site: site.clone(),
                deadline: Millis::minutes(1),
                expiry: Millis::hours(8),
                callback: !fewer,
                force: fewer,
                expected,
            },
            S::CancelDrain { site: site.clone(), expected },
            S::Return { site: site.clone(), expected },
        ]);
    }
    samples
}
