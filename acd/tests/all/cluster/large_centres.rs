//! The limits that feature level 6 raises for centres of 50,000 agents.

use acd::command::{
    ClusterCommand, Command, ContactCommand, Enqueue, NewSession, OperationsCommand, Submission,
};
use acd::config::PhoneNumber;
use acd::ssh_key::PublicKey;
use acd::time::LogTime;
use acd::{level, limits};

use crate::scene::*;
use crate::state_machine::snapshots::restored;

/// Submits the numbered commands of `submission`, and asserts that the one after the first `limit`
/// is rejected until the upgrade, and that the larger state can be restored.
fn assert_upgrade_raises_limit(
    s: &mut Scene,
    limit: usize,
    submission: impl Fn(usize) -> (String, Command),
) {
    let submissions = (0..limit).map(&submission);
    let submissions = submissions.map(|(who, command)| Submission::new(principal(&who), command));
    assert!(s.apply_entry(submissions.collect()).iter().all(Result::is_ok));
    let (who, command) = submission(limit);
    assert_eq!(s.try_as(&who, command.clone()).unwrap_err().code(), "limit-reached");
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: level::LARGE_CENTRES });
    s.apply_ok(&who, command);
    restored(&s.centre);
}

#[test]
#[ignore = "slow: `chaos-tests/before-release` runs it"]
fn upgrade_admits_more_than_50_000_sign_in_sessions() {
    let mut s = Scene::at_level(level::LARGE_CENTRES - 1);
    let user = |n: usize| format!("agent-{}", n / limits::SESSIONS_PER_PERSON_MAX);
    for n in (0..=limits::SESSIONS_MAX).step_by(limits::SESSIONS_PER_PERSON_MAX) {
        s.put_agent(roster_entry(&user(n), "kyiv", &[]));
    }
    let expires = LogTime(s.now).plus(limits::SESSION_MAX);
    assert_upgrade_raises_limit(&mut s, limits::SESSIONS_MAX, |n| {
        let mut hash = [0; 32];
        hash[..8].copy_from_slice(&(n as u64).to_be_bytes());
        let key = PublicKey::of_session(hash);
        let session = Some(NewSession { key, expires, ssh_key: None, vouched: false });
        (user(n), OperationsCommand::SignIn { way: label("password"), session }.into())
    });
}

#[test]
fn upgrade_admits_more_callers_in_ivr_menus() {
    let mut s = Scene::at_level(level::LARGE_CENTRES - 1);
    assert_upgrade_raises_limit(&mut s, limits::OPEN_LINES_MAX, |n| {
        let number = PhoneNumber::new(&format!("+38044{n:07}")).unwrap();
        let report = ContactCommand::OnTheLine { contact: contact("call"), number, stays: true };
        ("edge-kyiv".to_owned(), report.into())
    });
}

#[test]
fn upgrade_admits_more_distinct_routing_requirements() {
    let mut s = Scene::at_level(level::LARGE_CENTRES - 1);
    s.put_queue(queue_config("sales"));
    let skills = ["a", "b", "c", "d"];
    skills.into_iter().for_each(|skill| s.put_skill(skill));
    assert_upgrade_raises_limit(&mut s, limits::DEMAND_CLASSES_MAX, |n| {
        // Each decimal digit of `n` selects one skill's level.
        let levels = [1, 10, 100, 1_000].map(|unit| 1 + n as u32 / unit % 10);
        let requirements = requires(&skills.into_iter().zip(levels).collect::<Vec<_>>());
        let enqueue = Enqueue { requirements, ..call(&format!("call-{n}"), "sales") };
        ("edge-kyiv".to_owned(), ContactCommand::Enqueue(enqueue).into())
    });
}
