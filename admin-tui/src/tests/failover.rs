//! Tests of the failover view, for drills and real failovers.

use cli::options::DrillObservation;
use i18n::Language;
use proto::api::v1 as api;
use proto::stored::v1 as stored;

use super::{Session, sample, terminals};
use crate::components::theme::{Appearance, Theme};
use crate::data::failover::{FailoverProgress, LAST_DRILL, Loss};
use crate::data::views::View;
use crate::state::message::{Effect, Message};

/// Returns a drill, started a minute ago, that simulates the loss of Lviv, the leader's site.
pub(super) fn drill() -> stored::Drill {
    use stored::drill_plan::Scenario;
    let plan = stored::DrillPlan {
        scenario: Some(Scenario::SiteLoss(stored::SiteLoss { site: "lviv".into() })),
        duration_ms: 120_000,
        objective: Some("nobody waits longer than a minute".into()),
        stop: Some(stored::StopRule { longest_wait_ms: Some(120_000), service_level: None }),
        overload: false,
        test_call: None,
    };
    let began_ms = sample::NOW_MS - 64_000;
    let counters = stored::QueueCounters {
        offered: 40,
        answered: 38,
        answered_in_target: 33,
        ..stored::QueueCounters::default()
    };
    stored::Drill {
        id: 3,
        plan: Some(plan),
        by: "petro".into(),
        reason: Some("twice a year".into()),
        started_ms: began_ms,
        until_ms: began_ms + 120_000,
        nodes: vec![3, 4],
        suspect_ms: Some(began_ms + 520),
        lost_ms: Some(began_ms + 3_480),
        leader: Some(stored::drill::NewLeader {
            node: 1,
            site: "kyiv".into(),
            at_ms: began_ms + 470,
            gap_ms: 460,
        }),
        offer_ms: Some(began_ms + 560),
        taken_back: 2,
        during: Some(counters),
        ..stored::Drill::default()
    }
}

fn with_drill(drill: stored::Drill) -> api::FollowResponse {
    let mut answer = sample::snapshot();
    answer.cluster.as_mut().expect("a cluster").drill = Some(drill);
    answer
}

/// Returns a snapshot from `after_ms` into the drill, in which the longest wait is `wait_ms`.
fn snapshot_after(after_ms: u64, wait_ms: u64) -> api::FollowResponse {
    let mut answer = with_drill(drill());
    answer.freshness.as_mut().expect("freshness").now_ms = drill().started_ms + after_ms;
    for queue in &mut answer.queues {
        queue.stranded = 0;
        queue.oldest_wait_ms = (queue.waiting > 0).then_some(wait_ms);
    }
    answer
}

impl Session {
    /// Returns the last request for a failover's phases.
    fn last_failover_request(&self) -> (u64, Loss) {
        let request = self.effects.iter().rev().find_map(|effect| match effect {
            Effect::ReadFailoverTimeline { number, loss, .. } => Some((*number, loss.clone())),
            _ => None,
        });
        request.expect("a query about a site loss")
    }

    fn respond_with_progress(&mut self, progress: FailoverProgress) {
        let (number, _) = self.last_failover_request();
        self.deliver(Message::Failover { number, progress: Ok(Box::new(progress)) });
    }
}

#[test]
fn drill_renders_at_every_size() {
    for (terminal, language, appearance, size) in terminals() {
        let text = language.scope(|| {
            let mut session = Session::new(appearance, size);
            // The initial backlog is cleared after 23 seconds.
            for (after_ms, wait_ms) in [(2_000, 90_000), (23_000, 12_000), (64_000, 40_000)] {
                session.deliver_snapshot(snapshot_after(after_ms, wait_ms));
            }
            session.press("f");
            session.respond_with_series();
            session.text()
        });
        assert!(appearance.unicode || text.is_ascii(), "{text}");
        insta::assert_snapshot!(format!("failover-{terminal}"), text);
    }
}

#[test]
fn phases_fit_on_smallest_screen() {
    let appearance = Appearance::new(Theme::Mono, true);
    for language in Language::ALL {
        language.scope(|| {
            for answer in [with_drill(drill()), sample::draining_snapshot()] {
                let mut session = Session::new(appearance, (40, 10));
                session.deliver_snapshot(answer);
                session.press("f");
                let text = session.text();
                // Skip the header, the warning or breadcrumbs, and the state.
                let list: Vec<_> = text.lines().skip(4).take(5).collect();
                assert!(list.len() == 5 && !list.concat().contains('…'), "{text}");
            }
        });
    }
}

#[test]
fn drill_phases_update_live() {
    let mut session = Session::with_sample();
    let started = stored::Drill {
        suspect_ms: None,
        lost_ms: None,
        leader: None,
        offer_ms: None,
        taken_back: 0,
        ..drill()
    };
    session.deliver_snapshot(with_drill(started.clone()));
    // The operations list and the `f` key open the same view.
    session.press("6");
    session.deliver_snapshot(with_drill(started.clone()));
    session.press("<enter>");
    assert_eq!(session.model.view(), &View::Failover(Loss::Drill(3)));
    session.press("f");
    assert_eq!(session.model.breadcrumbs().len(), 2);
    assert!(session.line_containing("routing resumed").contains("not yet"));
    assert!(session.line_containing("new leader").contains("not yet"));
    session
        .deliver_snapshot(with_drill(stored::Drill { suspect_ms: drill().suspect_ms, ..started }));
    assert!(session.line_containing("lviv is unreachable").contains("520ms"));
    assert!(!session.shows("new leader"), "there was a leader throughout: {}", session.text());
    session.deliver_snapshot(with_drill(drill()));
    assert!(session.line_containing("routing resumed").contains("■·"));
    assert!(session.line_containing("kyiv-1 is leader").contains("no leader for 460ms"));
    assert!(session.line_containing("lviv marked as lost").contains("·    6s"));
    assert!(session.line_containing("failure ended").contains("in 56s"));
}

#[test]
fn backlog_clearance_is_shown_even_if_console_opened_later() {
    let appearance = Appearance::new(Theme::Mono, true);
    let mut session = Session::new(appearance, (120, 30));
    session.deliver_snapshot(snapshot_after(10_000, 15_000));
    session.press("f");
    assert!(session.line_containing("backlog cleared").contains("not yet"));
    session.deliver_snapshot(snapshot_after(20_000, 12_000));
    let line = session.line_containing("backlog cleared");
    assert!(line.contains(" 20s ") && line.contains("no earlier caller"), "{line}");

    let mut late = Session::new(appearance, (120, 30));
    late.deliver_snapshot(snapshot_after(60_000, 12_000));
    late.press("f");
    assert!(late.line_containing("backlog cleared").contains("before the console opened"));
    late.wait(std::time::Duration::from_secs(1));
    let request = late.effects.iter().find_map(|effect| match effect {
        Effect::ReadBacklogCleared { moment_ms, until_ms } => {
            Some((*moment_ms, until_ms - moment_ms))
        }
        _ => None,
    });
    let (moment_ms, span_ms) = request.expect("a query to the nodes");
    assert_eq!((moment_ms, span_ms), (drill().started_ms, 60_000));
    late.deliver(Message::BacklogCleared { moment_ms, cleared_ms: Some(moment_ms + 30_000) });
    let line = late.line_containing("backlog cleared");
    assert!(line.contains(" 30s ") && line.contains("no earlier caller"), "{line}");
}

#[test]
fn agents_phase_is_reached_when_most_have_reconnected() {
    let snapshot = |after_ms, moved: u32| {
        let mut answer = snapshot_after(after_ms, 90_000);
        let sites = &mut answer.cluster.as_mut().expect("a cluster").sites;
        let at = |site: &str, connected, unreachable| api::AgentsAtSite {
            site: site.into(),
            connected,
            unreachable,
        };
        sites[2].agents_at = vec![at("kyiv", moved, 0), at("lviv", 0, 20 - moved)];
        answer
    };
    let opened = |snapshots: &[(u64, u32)]| {
        let mut session = Session::new(Appearance::new(Theme::Mono, true), (120, 36));
        for (after_ms, moved) in snapshots {
            session.deliver_snapshot(snapshot(*after_ms, *moved));
        }
        session.press("f");
        session.line_containing("agents reconnected")
    };
    let line = opened(&[(4_000, 2), (7_000, 15), (9_000, 18)]);
    assert!(line.contains('✓') && line.contains(" 7s ") && line.contains("18 of 20"), "{line}");
    let overdue = opened(&[(4_000, 2), (30_000, 3)]);
    assert!(overdue.contains('▲') && overdue.contains("not yet"), "{overdue}");
    let unobserved = opened(&[(30_000, 18)]);
    assert!(unobserved.contains('✓') && !unobserved.contains("30s"), "{unobserved}");
}

#[test]
fn pbx_and_link_drills_have_their_own_phases() {
    use stored::drill_plan::Scenario;
    let pbx = Scenario::PbxLoss(stored::PbxLoss { site: "lviv".into() });
    let link = Scenario::LinkLoss(stored::LinkLoss { site: "lviv".into(), other: "kyiv".into() });
    for (scenario, start) in [(pbx, "PBX at lviv is down"), (link, "lviv~kyiv is down")] {
        let mut drill = stored::Drill { suspect_ms: None, lost_ms: None, leader: None, ..drill() };
        let plan = drill.plan.as_mut().expect("a plan");
        plan.scenario = Some(scenario);
        plan.test_call = Some(stored::TestCall { queue: "sales".into(), number: None });
        drill.test_call = Some(stored::drill::TestCallResult {
            answered_ms: Some(drill.started_ms + 9_000),
            agent: Some("anna".into()),
            ..Default::default()
        });
        let mut session = Session::new(Appearance::new(Theme::Mono, true), (120, 36));
        session.deliver_snapshot(with_drill(drill));
        session.press("f");
        assert!(session.shows(start) && !session.shows("marked as lost"), "{}", session.text());
        let call = session.line_containing("test call answered");
        assert!(call.contains(" 9s ") && call.contains("sales: anna"), "{call}");
    }
}

#[test]
fn finished_drill_report_can_be_copied() {
    let mut session = Session::with_sample();
    session.deliver_snapshot(with_drill(drill()));
    session.press("f");
    // The drill has disappeared from the snapshots.
    session.deliver_snapshot(sample::snapshot());
    session.wait(std::time::Duration::from_secs(2));
    assert_eq!(session.last_failover_request().1, Loss::Drill(3));
    let ended = stored::Drill { ended_ms: Some(sample::NOW_MS), ..drill() };
    session.respond_with_progress(FailoverProgress::for_drill(
        ended,
        vec!["lviv was not back".into()],
    ));
    assert!(session.shows("with 1 deviation: lviv was"), "{}", session.text());
    assert!(session.line_containing("return to service").contains("never"));
    session.effects.clear();
    session.wait(std::time::Duration::from_secs(4));
    assert!(session.effects.is_empty(), "no further effects: {:?}", session.effects);
    session.press("r");
    let page = View::Page(vec![["drill", "show", "3"].map(str::to_owned).to_vec()]);
    assert_eq!(session.model.view(), &page);
    let number = session.model.page.in_flight.expect("a question");
    session.deliver(Message::PageText {
        number,
        text: "# Drill 3\n\n- Run by: \u{1b}[31mpetro\n".into(),
    });
    session.press("y");
    let copied = session.effects.iter().find_map(|effect| match effect {
        Effect::Copy(text) => Some(text.as_str()),
        _ => None,
    });
    assert_eq!(copied, Some("# Drill 3\n\n- Run by: \u{fffd}[31mpetro\n"));
}

#[test]
fn finished_drill_can_be_reopened() {
    let ended = stored::Drill { ended_ms: Some(sample::NOW_MS - 720_000), ..drill() };
    let mut session = Session::with_sample();
    session.deliver_snapshot(sample::draining_snapshot());
    let mut calm = sample::draining_snapshot();
    // All sites are in service.
    let sites = &mut calm.cluster.as_mut().expect("a cluster").sites;
    (sites[2].state, sites[2].drain) = (sites[0].state, None);
    session.deliver_snapshot(calm.clone());
    session.press("f");
    assert_eq!(session.last_failover_request().1, Loss::Drill(LAST_DRILL));
    session.respond_with_progress(FailoverProgress::for_drill(ended.clone(), Vec::new()));
    assert_eq!(session.model.view(), &View::Failover(Loss::Drill(3)));
    assert!(session.shows("drill finished with no deviations"), "{}", session.text());

    session.press("6");
    let number = session.effects.iter().find_map(|effect| match effect {
        Effect::ReadDrills(number) => Some(*number),
        _ => None,
    });
    let report = api::DrillReport { drill: Some(ended), ..Default::default() };
    let drills = Ok(vec![report]);
    session.deliver(Message::Drills { number: number.expect("a question"), drills });
    session.deliver_snapshot(calm);
    assert!(
        session.line_containing("lviv: no deviations").contains("12m ago"),
        "{}",
        session.text()
    );
    // Running operations are listed above it.
    session.press("G<enter>");
    assert_eq!(session.model.view(), &View::Failover(Loss::Drill(3)));
}

#[test]
fn drill_report_includes_console_observations() {
    let mut session = Session::with_sample();
    for (after_ms, seconds) in [(300, 1), (5_000, 4), (6_000, 1)] {
        session.now += std::time::Duration::from_secs(seconds);
        session.deliver_snapshot(snapshot_after(after_ms, 1_000));
    }
    session.press("fr");
    let observations = session.effects.iter().rev().find_map(|effect| match effect {
        Effect::ReadPage { observations, .. } => *observations,
        _ => None,
    });
    let began_ms = drill().started_ms;
    let seen = DrillObservation {
        drill: 3,
        from_ms: began_ms + 300,
        to_ms: began_ms + 6_000,
        longest_gap_ms: 4_000,
    };
    assert_eq!(observations, Some(seen));
}

#[test]
fn site_lost_alarm_opens_failover_view() {
    let mut session = Session::with_sample();
    session.press("7/lost<enter><enter>");
    let loss = Loss::Site("lviv".into());
    assert_eq!(
        (session.model.view(), session.last_failover_request().1),
        (&View::Failover(loss.clone()), loss)
    );
    session.respond_with_progress(sample::loss_progress());
    assert!(session.shows("lviv is lost: out of service for 1m"), "{}", session.text());
    assert!(session.line_containing("lviv marked as lost").contains("2.6s"));
    assert!(session.line_containing("routing resumed").contains("not interrupted"));
    assert!(session.line_containing("waiting for lviv").contains("not yet"));
    // Billing's contacts arrived after the loss, or no snapshot has shown the backlog cleared yet.
    assert!(session.line_containing("backlog cleared").contains("not yet"));
    assert!(!session.shows("r report") && !session.shows("abort drill"), "{}", session.text());
    session.press("Y");
    let Some(Effect::Copy(text)) = session.effects.last() else { panic!("{:?}", session.effects) };
    assert!(text.starts_with("# loss of lviv\n"), "{text}");
    assert!(text.contains("| lviv marked as lost | 2.6s | 2027-02-01 "), "{text}");
}

#[test]
fn copied_phases_omit_key_hints() {
    for (answer, remark, hint) in [
        (with_drill(drill()), "simulated by petro: twice a year", "c to end early"),
        (sample::draining_snapshot(), "manual", "r in sites (2)"),
    ] {
        let mut session = Session::with_sample();
        session.deliver_snapshot(answer);
        session.press("f");
        assert!(session.shows(remark) && session.shows(hint), "{}", session.text());
        session.press("Y");
        let Some(Effect::Copy(text)) = session.effects.last() else {
            panic!("{:?}", session.effects)
        };
        assert!(text.contains(&format!("| {remark} |")) && !text.contains(hint), "{text}");
    }
}

#[test]
fn copied_phases_use_centre_time_zone() {
    let mut answer = with_drill(drill());
    answer.freshness.as_mut().expect("freshness").time_zone = "Europe/Kyiv".into();
    let mut session = Session::with_sample();
    session.deliver_snapshot(answer);
    session.press("fY");
    let Some(Effect::Copy(text)) = session.effects.last() else { panic!("{:?}", session.effects) };
    assert!(text.contains("\n| PHASE | AFTER | TIME | REMARKS |\n"), "{text}");
    let lost = text.lines().find(|line| line.contains("marked as lost")).expect("a phase");
    assert!(lost.contains("+02 | "), "{text}");
}

#[test]
fn planned_failover_has_failover_view() {
    let mut session = Session::with_sample();
    session.deliver_snapshot(sample::draining_snapshot());
    session.press("f");
    let loss = Loss::Drain("lviv".into());
    assert_eq!(
        (session.model.view(), session.last_failover_request().1),
        (&View::Failover(loss.clone()), loss)
    );
    // Data from the snapshot appears immediately.
    assert!(session.shows("lviv is draining; 18 contacts and offers"));
    assert!(session.line_containing("no pending offers").contains("in 9m"));
    assert!(session.line_containing("lviv is drained").contains("not yet"));
    assert!(!session.line_containing("leader elsewhere").contains("not yet"));
    let began_ms = sample::NOW_MS - 60_000;
    let (site, drained_ms) = ("lviv".into(), Some(began_ms + 45_000));
    session.respond_with_progress(FailoverProgress {
        site,
        began_ms,
        drained_ms,
        ..FailoverProgress::default()
    });
    assert!(session.line_containing("lviv is drained").contains("45s"), "{}", session.text());
    session.effects.clear();
    session.wait(std::time::Duration::from_secs(60));
    let reads = |effect: &Effect| matches!(effect, Effect::ReadFailoverTimeline { .. });
    assert!(!session.effects.iter().any(reads), "no further effects");
    assert!(session.shows("c cancel drain") && !session.shows("r report"), "{}", session.text());
    session.press("c");
    assert!(session.shows("site cancel-drain lviv --dry-run"), "{}", session.text());
}
