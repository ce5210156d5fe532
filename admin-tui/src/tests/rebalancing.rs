//! Tests for the rebalancing view.

use proto::api::v1 as api;
use proto::api::v1::rebalancing_action::Kind;
use proto::api::v1::rebalancing_option::Verdict;

use super::screens::APPEARANCE;
use super::{Session, sample, terminals};
use crate::components::theme::Appearance;
use crate::data::views::View;
use crate::state::message::{Effect, Message};

fn level(before: f64, after: f64) -> api::PredictedLevel {
    api::PredictedLevel { before: Some(before), after: Some(after) }
}

fn range(level: f64) -> api::LevelRange {
    api::LevelRange { low: level - 0.08, high: (level + 0.06).min(1.0) }
}

fn queue(id: &str, predicted: f64, spare: f64, sites: [(u32, u32); 3]) -> api::QueueBalance {
    let site = |(site, (waiting, available)): (&str, (u32, u32))| api::SiteBalance {
        site: site.into(),
        waiting,
        agents: 12,
        available,
    };
    api::QueueBalance {
        queue: id.into(),
        target: 0.8,
        measured: Some((predicted + 0.14).min(0.99)),
        predicted: Some(predicted),
        arrivals_per_minute: 7.4,
        aht_ms: 180_000,
        required: 20.0,
        allocated: 20.0 + spare,
        sites: ["dnipro", "kyiv", "lviv"].into_iter().zip(sites).map(site).collect(),
        predicted_range: Some(range(predicted)),
        ..Default::default()
    }
}

/// Returns a move of `count` agents to sales from billing, with both queues' predicted levels.
fn option(count: u32, verdict: Verdict, sales: f64, billing: f64) -> api::RebalancingOption {
    let effect = |queue: &str, level: api::PredictedLevel, agents_after| api::QueueEffect {
        queue: queue.into(),
        level: Some(level),
        agents_before: 20,
        agents_after,
        after_range: level.after.map(range),
        ..Default::default()
    };
    let agents = (0..count).map(|number| format!("agent-{number}")).collect();
    api::RebalancingOption {
        action: Some(api::RebalancingAction {
            kind: Kind::Move.into(),
            queue: "sales".into(),
            agents,
            ..Default::default()
        }),
        verdict: verdict.into(),
        effects: vec![
            effect("sales", level(0.31, sales), 20 + count),
            effect("billing", level(0.99, billing), 20 - count),
        ],
        course: [0.1, 0.05, 0.0, -0.05, -0.1].map(|it| level(0.31 + it, sales - it)).to_vec(),
        ..Default::default()
    }
}

fn opened(appearance: Appearance, size: (u16, u16)) -> Session {
    let mut session = Session::new(appearance, size);
    session.deliver_snapshot(sample::healthy_snapshot());
    session.respond_with_series();
    session.press("9");
    assert!(session.effects.iter().any(|effect| matches!(effect, Effect::ReadRebalancing)));
    session.deliver(Message::Rebalancing(Ok(Box::new(api::GetRebalancingResponse {
        horizon_ms: 900_000,
        queue: Some("sales".into()),
        options: vec![
            option(8, Verdict::MeetsTarget, 0.88, 0.91),
            option(2, Verdict::Helps, 0.49, 0.98),
        ],
        queues: vec![
            queue("billing", 0.99, 10.0, [(0, 1), (0, 2), (0, 11)]),
            queue("sales", 0.31, -7.0, [(3, 0), (8, 0), (6, 0)]),
            queue("support", 0.85, 0.0, [(1, 0), (1, 0), (0, 0)]),
        ],
        ..Default::default()
    }))));
    session.deliver_snapshot(sample::healthy_snapshot());
    session.respond_with_series();
    session
}

#[test]
fn rebalancing_renders_at_every_size() {
    for (terminal, language, appearance, size) in terminals() {
        let text = language.scope(|| opened(appearance, size).text());
        assert!(appearance.unicode || text.is_ascii(), "{text}");
        insta::assert_snapshot!(format!("rebalancing-{terminal}"), text);
    }
}

#[test]
fn undo_ends_the_latest_applied_move() {
    let mut session = opened(APPEARANCE, (120, 36));
    session.press("u");
    assert!(session.shows("has applied no move"));
    let words = |line: &str| line.split(' ').map(str::to_owned).collect::<Vec<_>>();
    let task = session.model.start_task(words("rebalance move sales anna petro --for 1h"));
    session.deliver(Message::TaskFinished { task, text: "done".into(), failure: None });
    session.press("u");
    assert_eq!(*session.model.view(), View::for_plan(words("agent end-move anna petro")));
}

#[test]
fn undo_skips_what_is_already_undone() {
    let mut session = opened(APPEARANCE, (120, 36));
    let words = |line: &str| line.split(' ').map(str::to_owned).collect::<Vec<_>>();
    for line in ["move sales anna", "widen sales --for 1h", "restore sales"] {
        let task = session.model.start_task(words(&format!("rebalance {line}")));
        session.deliver(Message::TaskFinished { task, text: "done".into(), failure: None });
    }
    session.press("u");
    assert_eq!(*session.model.view(), View::for_plan(words("agent end-move anna")));
}

#[test]
fn undo_of_an_overflow_opens_the_audit_log() {
    let mut session = opened(APPEARANCE, (120, 36));
    let line = ["rebalance", "overflow", "sales", "billing"].map(str::to_owned);
    let task = session.model.start_task(line.to_vec());
    session.deliver(Message::TaskFinished { task, text: "done".into(), failure: None });
    session.press("u");
    assert_eq!(*session.model.view(), View::Audit);
}

#[test]
fn recommended_widening_expires_and_is_undone() {
    let mut session = opened(APPEARANCE, (120, 36));
    let (kind, queue) = (Kind::Widen.into(), "sales".into());
    let widen = api::RebalancingOption {
        action: Some(api::RebalancingAction { kind, queue, ..Default::default() }),
        duration_ms: Some(3_600_000),
        ..option(0, Verdict::MeetsTarget, 0.9, 0.9)
    };
    let line = cli::commands::rebalance::wording::command_line(&(&widen).into());
    assert_eq!(line, ["rebalance", "widen", "sales", "--for", "1h"]);
    let task = session.model.start_task(line);
    session.deliver(Message::TaskFinished { task, text: "done".into(), failure: None });
    session.press("u");
    let undo = ["rebalance", "restore", "sales"].map(str::to_owned);
    assert_eq!(*session.model.view(), View::for_plan(undo.to_vec()));
}

#[test]
fn temporary_routing_shows_its_expiry() {
    let mut session = opened(APPEARANCE, (80, 24));
    let routing = proto::stored::v1::TemporaryRouting {
        queue: "sales".into(),
        until_ms: session.model.now_ms() + 3_600_000,
        ..Default::default()
    };
    session.deliver(Message::Rebalancing(Ok(Box::new(api::GetRebalancingResponse {
        queues: vec![queue("sales", 0.85, 1.0, [(0, 1); 3])],
        temporary_routings: vec![routing],
        ..Default::default()
    }))));
    assert!(session.shows("sales: temporary routing until 11:00"), "{}", session.text());
}

#[test]
fn backlog_without_options_shows_the_reason() {
    let mut session = opened(APPEARANCE, (120, 36));
    let sales = api::QueueBalance { backlog: true, ..queue("sales", 0.85, 1.0, [(7, 0); 3]) };
    session.deliver(Message::Rebalancing(Ok(Box::new(api::GetRebalancingResponse {
        queue: Some("sales".into()),
        queues: vec![sales],
        reason: api::NoActionReason::NoEligibleAgents.into(),
        ..Default::default()
    }))));
    assert!(session.shows("No other agent on duty can serve sales") && session.shows("backlog"));
    assert!(!session.shows("balanced") && !session.shows("to spare"));
}

#[test]
fn outdated_prediction_shows_its_age_and_gives_no_all_clear() {
    let mut session = opened(APPEARANCE, (120, 36));
    session.deliver(Message::Rebalancing(Ok(Box::default())));
    assert!(session.shows("No action is needed") && !session.shows("read "));
    session.wait(std::time::Duration::from_secs(25));
    session.deliver_snapshot(sample::healthy_snapshot());
    assert!(session.shows("read 25s ago"), "{}", session.text());
    assert!(!session.shows("No action is needed"));
}

#[test]
fn cursor_follows_the_best_option() {
    let mut session = opened(APPEARANCE, (120, 36));
    let options = [9, 8].map(|agents| option(agents, Verdict::MeetsTarget, 0.9, 0.9)).to_vec();
    let response = api::GetRebalancingResponse { options, ..Default::default() };
    session.deliver(Message::Rebalancing(Ok(Box::new(response))));
    assert_eq!(session.model.selected().as_deref(), Some("move sales 9 billing"));
}

#[test]
fn staffing_plan_opens_without_write_access() {
    let mut session = opened(APPEARANCE, (120, 36));
    session.press("p");
    assert_eq!(*session.model.view(), View::Page(vec![vec!["plan".into(), "today".into()]]));
}

#[test]
fn one_key_plans_the_selected_option() {
    let mut session = opened(APPEARANCE, (120, 36));
    assert!(
        session.line_containing("Move 8 agents to sales from billing").contains("meets the target")
    );
    session.press("jd");
    let line = ["rebalance", "move", "sales", "agent-0", "agent-1"].map(str::to_owned);
    assert_eq!(
        *session.model.view(),
        View::for_plan(line.to_vec()),
        "a read-only console shows the plan"
    );
}
