//! Administrative requests are deduplicated by request id and audited regardless of outcome.

use acd::audit_log::{AuditTrail, AuditVerifier, AuditViolation, ShortenedTrail};
use acd::codec::{decode_record, encode_record};
use acd::command::{
    ClusterCommand, Command, ConfigCommand, LeaderChoice, Request, SiteCommand, Submission,
};
use acd::config::Retention;
use acd::event::Event;
use acd::ids::{NodeId, RequestId, Revision};
use acd::limits;
use acd::record::{AuditRecord, Record};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::time::{LogTime, Millis};

use crate::scene::*;

fn put_skill(id: &str, name: &str) -> Command {
    ConfigCommand::PutSkill { skill: skill(id), name: label(name), expected: None }.into()
}

/// Submits a command as the operator Olena, with the given request id and issue time.
fn submit_request(
    s: &mut Scene,
    id: u128,
    issued_at: u64,
    command: Command,
) -> Result<Reply, Rejection> {
    let mut submission = Submission::new(principal("olena"), command);
    submission.request =
        Some(Request { id: RequestId(id), issued_at: LogTime(issued_at), elevation: None });
    s.submit(submission)
}

#[test]
fn repeated_request_runs_once_and_returns_first_reply() {
    let mut s = Scene::new();
    let now = s.now;
    let first = submit_request(&mut s, 1, now, put_skill("french", "French"));
    assert_eq!(first, Ok(Reply::Revised { revision: Revision(1) }));
    s.advance(Millis::minutes(9));
    assert_eq!(submit_request(&mut s, 1, now, put_skill("french", "French")), first);
    let again = submit_request(&mut s, 2, now, put_skill("french", "French"));
    assert_eq!(again, Ok(Reply::Revised { revision: Revision(2) }), "treated as a new request");
}

#[test]
fn request_is_deduplicated_despite_different_issue_times() {
    let mut s = Scene::new();
    let now = s.now;
    let first = submit_request(&mut s, 1, now, put_skill("french", "French"));
    s.events.clear();
    assert_eq!(submit_request(&mut s, 1, now + 1_000, put_skill("french", "French")), first);
    let is_audit = |event: &Event| matches!(event, Event::Audit(_));
    assert!(!s.events.iter().any(is_audit), "the action is already in the audit log");
}

#[test]
fn request_is_deduplicated_across_upgrade() {
    let mut s = Scene::at_level(2);
    let raise = || ClusterCommand::RaiseVersion { to: 3 }.into();
    let now = s.now;
    let first = submit_request(&mut s, 1, now, raise());
    assert_eq!(first, Ok(Reply::Done));
    assert_eq!(submit_request(&mut s, 1, now, raise()), first);
}

#[test]
fn retry_returns_original_rejection_even_if_now_valid() {
    let mut s = Scene::new();
    let now = s.now;
    let delete = ConfigCommand::DeleteSkill { skill: skill("french"), expected: None };
    let first = submit_request(&mut s, 1, now, delete.clone().into()).unwrap_err();
    s.put_skill("french");
    let again = submit_request(&mut s, 1, now, delete.into()).unwrap_err();
    assert!(matches!(again, Rejection::FirstAnswer { .. }));
    assert_eq!((again.code(), again.to_string()), (first.code(), first.to_string()));
}

#[test]
fn request_id_cannot_be_reused_for_another_command() {
    let mut s = Scene::new();
    let now = s.now;
    submit_request(&mut s, 1, now, put_skill("french", "French")).unwrap();
    let other = submit_request(&mut s, 1, now, put_skill("german", "German"));
    assert_eq!(other, Err(Rejection::RequestReused));
    let mut stolen = Submission::new(principal("olena"), put_skill("french", "French"));
    stolen.request = Some(Request { id: RequestId(1), issued_at: LogTime(now), elevation: None });
    s.grant("petro", &[acd::roles::Role::Supervisor], None);
    stolen.principal = principal("petro");
    assert_eq!(s.submit(stolen), Err(Rejection::RequestReused));
}

#[test]
fn request_older_than_window_is_rejected() {
    let mut s = Scene::new();
    let issued = s.now;
    submit_request(&mut s, 1, issued, put_skill("french", "French")).unwrap();
    s.advance(limits::REQUEST_WINDOW);
    assert!(submit_request(&mut s, 1, issued, put_skill("french", "French")).is_ok());
    s.advance(Millis(1));
    let old = submit_request(&mut s, 1, issued, put_skill("french", "French"));
    assert_eq!(old, Err(Rejection::RequestTooOld));
    let new = submit_request(&mut s, 2, issued, put_skill("french", "French"));
    assert_eq!(new, Err(Rejection::RequestTooOld), "the request is indistinguishable from a retry");
}

#[test]
fn request_from_future_is_rejected() {
    let mut s = Scene::new();
    let future = s.now + limits::REQUEST_WINDOW.0 + 1;
    let answer = submit_request(&mut s, 1, future, put_skill("french", "French"));
    assert_eq!(answer, Err(Rejection::RequestFromFuture));
}

/// Submits `limits::REQUESTS_MAX` administrative requests as the operator Olena, enough to fill the
/// request deduplication table at feature level 4. `command` builds each one from its request id,
/// starting at 0.
fn flood(s: &mut Scene, command: impl Fn(u64) -> Command) -> Vec<Result<Reply, Rejection>> {
    let issued_at = LogTime(s.now);
    let many = (0..limits::REQUESTS_MAX as u64).map(|number| {
        let mut submission = Submission::new(principal("olena"), command(number));
        let id = RequestId(number.into());
        submission.request = Some(Request { id, issued_at, elevation: None });
        submission
    });
    s.apply_entry(many.collect())
}

/// Returns a command that renames a skill, expecting the skill to be at `revision`.
fn rename(revision: u64) -> Command {
    let (name, expected) = (label(&format!("French {revision}")), Some(Revision(revision)));
    ConfigCommand::PutSkill { skill: skill("french"), name, expected }.into()
}

#[test]
fn fenced_changes_are_unlimited_and_never_repeated() {
    let mut s = Scene::new();
    let (now, count) = (s.now, limits::REQUESTS_MAX as u64);
    let answers = flood(&mut s, rename);
    assert!(answers.iter().all(Result::is_ok));
    crate::contacts::histories::restore(&mut s);
    assert!(submit_request(&mut s, count.into(), now, rename(count)).is_ok());
    assert_eq!(submit_request(&mut s, 1, now, rename(1)), answers[1]);
    assert!(s.centre.first_answer(RequestId(0)).is_none(), "the oldest response was evicted");
    assert_eq!(submit_request(&mut s, 0, now, rename(0)).unwrap_err().code(), "stale-revision");
}

#[test]
fn bulk_work_does_not_block_emergency_actions() {
    let mut s = Scene::new();
    let now = s.now;
    let answers = flood(&mut s, |_| put_skill("french", "French"));
    let failover = SiteCommand::DeclareLost { site: site("lviv"), expected: None };
    assert!(submit_request(&mut s, u128::MAX, now, failover.into()).is_ok());
    assert!(submit_request(&mut s, u128::MAX - 1, now, put_skill("german", "German")).is_ok());
    assert_eq!(
        submit_request(&mut s, 0, now, put_skill("french", "French")),
        answers[0],
        "not evicted"
    );
}

#[test]
fn exhausted_quota_rejects_rather_than_forgets() {
    let mut s = Scene::new();
    let now = s.now;
    let issue =
        |hash| crate::cluster::joining::issue(hash, "lviv", acd::site::NodeRole::Voter).into();
    // All but the first are rejected, and those rejections are remembered too.
    let answers = flood(&mut s, |_| issue(1));
    assert_eq!(
        submit_request(&mut s, u128::MAX, now, issue(2)).unwrap_err().code(),
        "limit-reached"
    );
    assert_eq!(submit_request(&mut s, 0, now, issue(1)), answers[0]);
    s.advance(Millis(limits::REQUEST_WINDOW.0 + 1));
    let later = s.now;
    assert!(submit_request(&mut s, u128::MAX, later, issue(2)).is_ok());
}

#[test]
fn level_4_table_is_shared_and_rejects_when_full() {
    let mut s = Scene::at_level(4);
    let now = s.now;
    let answers = flood(&mut s, |_| put_skill("french", "French"));
    assert!(answers.iter().all(Result::is_ok));
    let full = submit_request(&mut s, u128::MAX, now, put_skill("french", "French"));
    assert_eq!(full.unwrap_err().code(), "limit-reached");
    assert_eq!(submit_request(&mut s, 0, now, put_skill("french", "French")), answers[0]);
    s.advance(Millis(limits::REQUEST_WINDOW.0 + 1));
    let later = s.now;
    // Each log entry expires a bounded number of requests.
    assert!(submit_request(&mut s, u128::MAX, later, put_skill("french", "French")).is_ok());
}

#[test]
fn unauthorised_request_does_not_consume_its_id() {
    let mut s = Scene::new();
    let request = Request { id: RequestId(7), issued_at: LogTime(s.now), elevation: None };
    let mut submission = Submission::new(principal("desk"), put_skill("french", "French"));
    submission.request = Some(request);
    assert_eq!(s.submit(submission).unwrap_err().code(), "not-permitted");
    let now = s.now;
    assert!(submit_request(&mut s, 7, now, put_skill("french", "French")).is_ok());
}

// -- Audit ----------------------------------------------------------------------------------------

#[test]
fn audit_entry_has_principal_command_reason_and_outcome() {
    let mut s = Scene::new();
    let mut submission = Submission::new(principal("olena"), put_skill("french", "French"));
    submission.reason = Some(label("new market"));
    let request = Request { id: RequestId(7), issued_at: LogTime(s.now), elevation: None };
    submission.request = Some(request);
    s.submit(submission).unwrap();
    let record = s.audit().pop().unwrap().clone();
    assert_eq!((record.principal, record.at), (principal("olena"), LogTime(s.now)));
    assert_eq!((record.reason, record.request), (Some(label("new market")), Some(request)));
    assert_eq!((record.command, record.refused), (put_skill("french", "French"), None));
    let delete = ConfigCommand::DeleteSkill { skill: skill("french"), expected: None };
    assert_eq!(record.inverse.map(|c| *c), Some(delete.into()));
}

#[test]
fn rejected_actions_are_audited() {
    let mut s = Scene::new();
    let not_permitted = s.refused("desk", put_skill("french", "French"));
    let record = s.audit().pop().unwrap();
    assert_eq!((&record.principal, &record.refused), (&principal("desk"), &Some(not_permitted)));
    assert_eq!(record.inverse, None, "there is nothing to undo");
    let delete = ConfigCommand::DeleteSkill { skill: skill("french"), expected: None };
    let unknown = s.refused("olena", delete);
    assert_eq!(s.audit().pop().unwrap().refused, Some(unknown));
}

#[test]
fn retry_adds_no_audit_entry() {
    let mut s = Scene::new();
    let now = s.now;
    submit_request(&mut s, 1, now, put_skill("french", "French")).unwrap();
    let entries = s.audit().len();
    submit_request(&mut s, 1, now, put_skill("french", "French")).unwrap();
    assert_eq!(s.audit().len(), entries);
}

#[test]
fn customer_and_agent_commands_are_not_audited() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    let entries = s.audit().len();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.complete("c1");
    assert_eq!(s.audit().len(), entries);
    let agent = agent("anna");
    s.apply_ok("olena", acd::command::AgentCommand::ForceLogOut { agent });
    assert_eq!(s.audit().len(), entries + 1);
}

#[test]
fn leadership_transfer_is_audited_with_its_outcome() {
    let mut s = Scene::new();
    let transfer =
        |to, rejection_reason| ClusterCommand::TransferLeader { to, stays: rejection_reason };
    let node = |n| LeaderChoice::Node(NodeId(n));
    assert_eq!(s.apply_ok("olena", transfer(node(1), None)), Reply::Done);
    let why = "node 1 does not answer";
    let refused = s.refused("olena", transfer(node(1), Some(label(why))));
    assert_eq!(
        (refused.code(), refused.to_string()),
        ("leader-stays", format!("the leader stays: {why}"))
    );
    assert_eq!(s.refused("olena", transfer(node(9), Some(label(why)))).code(), "unknown");
    let unknown_site = LeaderChoice::NotSite(site("nowhere"));
    assert_eq!(s.refused("olena", transfer(unknown_site, None)).code(), "unknown");
    assert_eq!(s.refused("node-1", transfer(node(1), None)).code(), "not-permitted");
    let audited = s.events.iter().filter_map(|event| match event {
        Event::Audit(record) => match &record.command {
            Command::Cluster(ClusterCommand::TransferLeader { .. }) => {
                Some(record.refused.as_ref().map_or("done", |refused| refused.code()))
            }
            _ => None,
        },
        _ => None,
    });
    let audited: Vec<_> = audited.collect();
    assert_eq!(audited, ["done", "leader-stays", "unknown", "unknown", "not-permitted"]);
}

#[test]
fn leader_choice_matches_nodes_and_sites() {
    let (kyiv, lviv) = (site("kyiv"), site("lviv"));
    let at_kyiv = |choice: LeaderChoice| choice.is(NodeId(1), Some(&kyiv));
    assert!(at_kyiv(LeaderChoice::Node(NodeId(1))) && !at_kyiv(LeaderChoice::Node(NodeId(2))));
    assert!(
        at_kyiv(LeaderChoice::NotNode(NodeId(2))) && !at_kyiv(LeaderChoice::NotNode(NodeId(1)))
    );
    assert!(
        at_kyiv(LeaderChoice::Site(kyiv.clone())) && !at_kyiv(LeaderChoice::Site(lviv.clone()))
    );
    assert!(at_kyiv(LeaderChoice::NotSite(lviv)) && !at_kyiv(LeaderChoice::NotSite(kyiv.clone())));
}

// -- Hash chain -----------------------------------------------------------------------------------

/// Submits an administrative command with `origin` as the sender's authentication method and source
/// address.
fn submit_with_origin(
    s: &mut Scene,
    origin: &str,
    command: impl Into<Command>,
) -> Result<Reply, Rejection> {
    let request = Request { id: RequestId(1), issued_at: LogTime(s.now), elevation: None };
    s.submit(Submission {
        request: Some(request),
        way: Some(label(origin)),
        ..Submission::new(principal("olena"), command.into())
    })
}

#[test]
fn audit_records_origin_and_retry_may_use_another() {
    let mut s = Scene::new();
    let first =
        submit_with_origin(&mut s, "certificate 07 from 10.0.0.1", put_skill("french", "French"));
    assert_eq!(first, Ok(Reply::Revised { revision: Revision(1) }));
    let entries = s.audit().len();
    assert_eq!(s.audit()[entries - 1].way, Some(label("certificate 07 from 10.0.0.1")));
    assert_eq!(submit_with_origin(&mut s, "by SSH", put_skill("french", "French")), first);
    assert_eq!(s.audit().len(), entries, "a retry adds no audit entry");
}

#[test]
fn audit_entries_lack_origin_and_link_before_level_4() {
    let mut s = Scene::at_level(3);
    submit_with_origin(&mut s, "by SSH", put_skill("french", "French")).unwrap();
    let entry = s.audit().pop().unwrap().clone();
    assert_eq!((entry.way, entry.link), (None, None));
    assert_eq!(s.centre.audit_trail(), &AuditTrail::default());
}

/// Verifies that the audit log `entries` form an unbroken hash chain that ends at the latest hash
/// stored in the centre's state. Returns the violations found.
fn chain_breaks(s: &Scene, entries: &[AuditRecord]) -> Vec<AuditViolation> {
    let mut followed = AuditVerifier::default();
    let mut breaks: Vec<_> = entries.iter().filter_map(|entry| followed.take(entry)).collect();
    breaks.extend(followed.end(s.centre.audit_trail().last.unwrap()));
    breaks
}

#[test]
fn removed_or_modified_audit_entries_are_detected() {
    let mut s = Scene::new();
    for name in ["French", "Italian", "Polish"] {
        s.apply_ok("olena", put_skill("language", name));
    }
    s.refused("desk", put_skill("language", "Greek"));
    let entries: Vec<AuditRecord> = s.audit().into_iter().cloned().collect();
    let (end, last) = (entries.len(), s.centre.audit_trail().last.unwrap().number);
    assert_eq!(chain_breaks(&s, &entries), []);
    assert_eq!(chain_breaks(&s, &entries[3..]), [], "the oldest entries may be deleted");
    // Round-trip through the storage format.
    let stored = |entry: &AuditRecord| {
        let bytes = encode_record(&Record::Audit(Box::new(entry.clone())));
        let Record::Audit(entry) = decode_record(bytes.into()).unwrap() else { unreachable!() };
        *entry
    };
    assert_eq!(chain_breaks(&s, &entries.iter().map(stored).collect::<Vec<_>>()), []);

    let without = |at: usize| [&entries[..at], &entries[at + 1..]].concat();
    assert_eq!(chain_breaks(&s, &without(end - 3)), [AuditViolation::Missing(last - 2, last - 2)]);
    assert_eq!(chain_breaks(&s, &without(end - 1)), [AuditViolation::Missing(last, last)]);
    let changed = |change: fn(&mut AuditRecord)| {
        let mut entries = entries.clone();
        change(&mut entries[end - 2]);
        entries
    };
    let changes: [fn(&mut AuditRecord); 5] = [
        |entry| entry.principal = principal("vera"),
        |entry| entry.command = put_skill("language", "Czech"),
        |entry| entry.at = LogTime(entry.at.0 + 1),
        |entry| entry.reason = Some(label("they asked for it")),
        |entry| entry.refused = Some(Rejection::RequestReused),
    ];
    for change in changes {
        assert_eq!(chain_breaks(&s, &changed(change)), [AuditViolation::Changed(last - 1)]);
    }
}

#[test]
fn shortening_audit_retention_is_recorded_permanently() {
    let mut s = Scene::new();
    for days in [Some(400), None, Some(30), Some(60)] {
        let keep = Retention { audit: days.map(Millis::days), ..Retention::default() };
        s.apply_ok("olena", ConfigCommand::PutRetention { keep, expected: None });
    }
    let shortened = |retention| ShortenedTrail {
        at: LogTime(s.now),
        principal: principal("olena"),
        kept: Millis::days(retention),
        before: None,
    };
    assert_eq!(s.centre.audit_trail().shortened, [shortened(400), shortened(30)]);
}
