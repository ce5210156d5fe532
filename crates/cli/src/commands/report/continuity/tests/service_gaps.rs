//! Recovery times, outcomes and unknown intervals of outages that stop a site's service. Times are
//! in seconds after the fault.

use super::super::affected::CallVisits;
use super::super::unknown::UnknownCause;
use super::*;

fn at(seconds: i64) -> u64 {
    FAULT.saturating_add_signed(seconds * 1_000)
}

/// Returns a loss of Kyiv together with its connector.
fn connector_loss(until: Option<i64>, observed_from: Option<i64>) -> stored::Incident {
    let connector = stored::IngressOutage {
        site: "kyiv".into(),
        from_ms: at(1),
        until_ms: until.map(at),
        observed_from_ms: observed_from.map(at),
        ..Default::default()
    };
    stored::Incident { ingress_outages: vec![connector], ..site_loss(3_000) }
}

fn caller(
    arrived: i64,
    events: &[(i64, Plain)],
    closed: i64,
    outcome: Outcome,
) -> stored::ContactRecord {
    let moment = |&(second, event): &(i64, Plain)| stored::Moment {
        after_ms: at(second) - at(arrived),
        what: Some(plain(event)),
    };
    stored::ContactRecord {
        site: "kyiv".into(),
        channel: stored::Channel::Voice.into(),
        arrived_ms: at(arrived),
        closed_ms: at(closed),
        outcome: outcome.into(),
        way: events.iter().map(moment).collect(),
        ..Default::default()
    }
}

fn answered(arrived: i64, answer: i64) -> stored::ContactRecord {
    caller(arrived, &[(answer, Plain::Connected)], answer + 1, Outcome::Handled)
}

/// Returns an outage's recovery time and the outcomes of its contacts.
fn assess(
    incident: &stored::Incident,
    evidence: &Evidence,
    records: Vec<stored::ContactRecord>,
) -> ((Option<u64>, Basis, Verdict), Vec<ContinuityOutcome>) {
    let mut outage = Disruption::of_outage(incident, evidence);
    let traces: Vec<_> = records.into_iter().map(ContactTrace::from).collect();
    let waits: Vec<_> = traces.iter().flat_map(ContactTrace::waits).collect();
    let affected = traces
        .iter()
        .filter_map(|it| it.assess(&outage.period(), &outage.islands, &outage.failures));
    let affected = AffectedContacts::new(affected.collect());
    outage.set_contacts(affected, &waits, NOW);
    (measured(outage.recovery_time), outage.affected.contacts.iter().map(|it| it.outcome).collect())
}

#[test]
fn partition_lasts_until_a_waiting_caller_is_answered() {
    use ContinuityOutcome::{Abandoned, KeptPlace, TurnedAway};
    let callers = vec![
        answered(-9, -5),
        caller(2, &[], 12, Outcome::Abandoned),
        caller(3, &[(18, Plain::TurnedAway)], 18, Outcome::LostIngress),
        stored::ContactRecord { site: "lviv".into(), ..answered(5, 41) },
        caller(6, &[(6, Plain::InIvr), (6, Plain::Stranded)], 40, Outcome::Discarded),
        answered(35, 43),
        answered(42, 50),
    ];
    let (recovery, outcomes) = assess(&connector_loss(Some(40), Some(1)), &evidence(), callers);
    assert_eq!(recovery, (Some(43_000), Basis::FirstAnswer, Verdict::Missed));
    assert_eq!(outcomes, [Abandoned, TurnedAway, KeptPlace]);
}

#[test]
fn neither_idle_time_nor_a_dead_call_prolongs_a_recovery() {
    let dead = caller(-5, &[(3, Plain::Stranded)], 300, Outcome::LostIngress);
    let (recovery, _) =
        assess(&connector_loss(Some(4), None), &evidence(), vec![dead, answered(60, 61)]);
    assert_eq!(recovery, (Some(4_000), Basis::RoutingResumed, Verdict::Met));
}

#[test]
fn island_ends_the_gap_for_calls_but_serves_no_chats() {
    use ContinuityOutcome::{Abandoned, Island, KeptPlace};
    let mut incident = connector_loss(Some(90), Some(1));
    let island = [(10_000, Event::IslandStarted), (90_000, Event::IslandMerged)];
    incident.timeline.extend(outage(IncidentKind::Island, &island).timeline);
    let chat = stored::ContactRecord { channel: stored::Channel::Chat.into(), ..answered(-5, 95) };
    let contacts = vec![chat, caller(1, &[], 8, Outcome::Abandoned), answered(2, 12)];
    let (recovery, outcomes) = assess(&incident, &evidence(), contacts);
    assert_eq!(recovery, (Some(12_000), Basis::FirstAnswer, Verdict::Missed));
    assert_eq!(outcomes, [KeptPlace, Abandoned, Island]);
}

/// Returns an interrupted call that was rescued after 30 s.
fn rescued_caller() -> stored::ContactRecord {
    let mut rescued =
        caller(-5, &[(3, Plain::Stranded), (30, Plain::Connected)], 40, Outcome::Handled);
    let what = Some(What::BecameCallback(OverflowCause::SiteLost.into()));
    rescued.way.insert(1, stored::Moment { after_ms: 30_000, what });
    rescued.origin = Some(stored::Origin { channel: rescued.channel, site: "kyiv".into() });
    rescued.set_channel(stored::Channel::Callback);
    rescued
}

#[test]
fn reboot_does_not_end_a_recovery_before_any_caller_is_served() {
    let recovery = |callers| assess(&connector_loss(Some(4), None), &evidence(), callers).0;
    assert_eq!(
        recovery(vec![rescued_caller()]),
        (Some(30_000), Basis::CalledBack, Verdict::Missed)
    );
    let with_new_call = recovery(vec![rescued_caller(), answered(20, 21)]);
    assert_eq!(with_new_call, (Some(21_000), Basis::FirstAnswer, Verdict::Missed));
}

#[test]
fn conversation_is_affected_from_the_fault() {
    let outage = Disruption::of_outage(&connector_loss(Some(40), None), &evidence());
    let call = caller(-9, &[(-5, Plain::Connected), (3, Plain::Orphaned)], 600, Outcome::Orphaned);
    let contact = ContactTrace::from(call).assess(&outage.period(), &[], &outage.failures).unwrap();
    assert_eq!((contact.affected_ms, contact.in_conversation), (at(0), true));
}

#[test]
fn destroyed_site_recovers_only_if_all_callers_are_served_elsewhere() {
    let rescued = rescued_caller();
    let lost = caller(-4, &[(3, Plain::Stranded)], 300, Outcome::LostIngress);
    let recovery = |callers| assess(&connector_loss(None, None), &evidence(), callers).0;
    assert_eq!(recovery(vec![rescued.clone()]), (Some(30_000), Basis::CalledBack, Verdict::Missed));
    let mut survived = rescued.clone();
    survived
        .way
        .push(stored::Moment { after_ms: 40_000, what: Some(plain(Plain::CalledDespiteIsland)) });
    for callers in [vec![rescued, lost], vec![survived], Vec::new()] {
        assert_eq!(recovery(callers), (None, Basis::NotRecovered, Verdict::Missed));
    }
}

#[test]
fn caller_in_a_restored_backup_has_an_unknown_outcome() {
    let incident = outage(IncidentKind::QuorumLoss, &[(600_000, Event::QuorumRestored)]);
    let mut evidence = Evidence { outages: vec![incident.clone()], ..evidence() };
    evidence.history.recoveries_ms.push(FAULT);
    let waiting = caller(-5, &[(0, Plain::Stranded)], 900, Outcome::LostIngress);
    assert_eq!(assess(&incident, &evidence, vec![waiting]).1, [ContinuityOutcome::Unknown]);
    let (recovery, _) = assess(&incident, &evidence, vec![answered(601, 609)]);
    assert_eq!(recovery, (Some(609_000), Basis::Restore, Verdict::Unknown));
    let report = ContinuityReport::new(&evidence, "auditor");
    assert_eq!(report.unknown_intervals[0].cause, UnknownCause::Restore);
    assert!(
        layout::document(&report)
            .to_markdown()
            .contains("Incident 1 (restore or disaster recovery)")
    );
}

#[test]
fn interval_is_unknown_unless_the_connector_observed_it() {
    let unknown = |incident| {
        let report =
            ContinuityReport::new(&Evidence { outages: vec![incident], ..evidence() }, "auditor");
        report.unknown_intervals.iter().map(|it| (it.from_ms, it.to_ms)).collect::<Vec<_>>()
    };
    assert_eq!(unknown(site_loss(3_000)), [], "only the nodes failed");
    assert_eq!(unknown(connector_loss(Some(40), Some(1))), [], "a partition");
    assert_eq!(unknown(connector_loss(Some(40), Some(30))), [(at(0), Some(at(30)))], "a reboot");
    assert_eq!(unknown(connector_loss(None, None)), [(at(0), None)]);
    let pbx_only = stored::Incident { timeline: Vec::new(), ..connector_loss(Some(9), Some(1)) };
    assert_eq!(unknown(pbx_only), [(at(1), Some(at(9)))]);
}

#[test]
fn rescue_of_a_surviving_call_is_a_double_call() {
    use ContinuityOutcome::{CalledBack, CalledWhileOnLine};
    let rescue = What::BecameCallback(OverflowCause::SiteLost.into());
    let trace = call("+380441234567", vec![rescue, plain(Plain::Connected)], Outcome::Handled);
    for (later, outcome) in [("call.v2", CalledWhileOnLine), ("other.v2", CalledBack)] {
        let (mut visits, mut affected) =
            (CallVisits::default(), vec![trace.assess(&(0..=NOW), &[], &[]).unwrap()]);
        visits.add(&trace.id, trace.arrived_ms);
        visits.add(later, at(90));
        visits.resolve_double_calls(&mut affected, &[]);
        assert_eq!(affected[0].outcome, outcome);
    }
}

#[test]
fn rescued_ivr_caller_counts_once_and_names_no_island() {
    let mut rescue = stored::ContactRecord { contact: "call.ivr-1".into(), ..rescued_caller() };
    rescue
        .way
        .push(stored::Moment { after_ms: 40_000, what: Some(plain(Plain::CalledDespiteIsland)) });
    let rejected = caller(20, &[(35, Plain::TurnedAway)], 35, Outcome::LostIngress);
    let records = [rescue, stored::ContactRecord { contact: "call".into(), ..rejected }];
    let mut affected =
        Vec::from(records.map(|it| ContactTrace::from(it).assess(&(0..=NOW), &[], &[]).unwrap()));
    CallVisits::default().resolve_double_calls(&mut affected, &[]);
    let outcomes: Vec<_> = affected.iter().map(|it| it.outcome).collect();
    assert_eq!(outcomes, [ContinuityOutcome::CalledWhileOnLine]);
}

#[test]
fn brief_restore_has_an_unknown_data_loss() {
    let mut evidence = evidence();
    evidence.history.recoveries_ms.push(FAULT);
    let outage = Disruption::of_outage(&site_loss(3_000), &evidence);
    assert_eq!(measured(outage.data_loss), (None, Basis::Restore, Verdict::Unknown));
}

#[test]
fn withdrawn_callback_is_not_lost() {
    let mut callback = caller(-5, &[(0, Plain::Stranded)], 0, Outcome::Withdrawn);
    callback.set_channel(stored::Channel::Callback);
    assert!(ContactTrace::from(callback).assess(&(0..=NOW), &[], &[]).is_none());
}

#[test]
fn outbound_call_without_a_result_is_lost_with_its_connector() {
    let site = connector_loss(Some(12), Some(11));
    let pbx_only = stored::Incident { timeline: Vec::new(), ..site.clone() };
    for incident in [site, pbx_only] {
        let outcomes = |dialled, closed, ending| {
            let mut call = caller(dialled, &[], closed, ending);
            call.set_channel(stored::Channel::Outgoing);
            assess(&incident, &evidence(), vec![call]).1
        };
        assert_eq!(outcomes(-1, 13, Outcome::Unreached), [ContinuityOutcome::LostWithoutNumber]);
        assert!(outcomes(-1, 13, Outcome::Busy).is_empty(), "the result was reported");
        assert!(outcomes(-9, -5, Outcome::Unreached).is_empty(), "before the gap");
        assert!(outcomes(12, 15, Outcome::Unreached).is_empty(), "after the gap");
    }
}
