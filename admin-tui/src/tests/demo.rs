//! Tests of the demo console, in which one key fails a site and the rest is narrated.

use std::time::Duration;

use cli::{ErrorCode, Failure};
use proto::stored::v1 as stored;
use proto::stored::v1::site_state::{Active, State};

use super::screens::APPEARANCE;
use super::{Session, sample};
use crate::data::failover::{FailoverProgress, Loss};
use crate::data::views::View;
use crate::state::demo::{DemoFault, DemoState, Narration};
use crate::state::message::{Effect, Message};

const NARRATION: &str = "12 waiting: all positions kept. 6 conversations continue. 0 lost.";

/// Returns a demo session with all sites in service.
fn demo_session() -> Session {
    let mut session = Session::new(APPEARANCE, (80, 24));
    session.model.demo = Some(DemoState::default());
    let mut answer = sample::snapshot();
    for site in &mut answer.cluster.as_mut().expect("a cluster").sites {
        site.state = Some(stored::SiteState { state: Some(State::Active(Active {})) });
    }
    session.deliver_snapshot(answer);
    session
}

fn narration(number: u64, phrase: &str, is_over: bool) -> Message {
    Message::Narration(Narration { number, site: "lviv".into(), text: phrase.into(), is_over })
}

impl Session {
    fn fault_count(&self) -> usize {
        self.effects
            .iter()
            .filter(|effect| matches!(effect, Effect::InjectFault(DemoFault::Killed)))
            .count()
    }

    /// Responds to the last request for a failover's phases.
    fn respond_with_failover(&mut self, progress: Result<FailoverProgress, Failure>) {
        let number = self.effects.iter().rev().find_map(|effect| match effect {
            Effect::ReadFailoverTimeline { number, .. } => Some(*number),
            _ => None,
        });
        let number = number.expect("a query about a site loss");
        self.deliver(Message::Failover { number, progress: progress.map(Box::new) });
    }
}

#[test]
fn k_kills_site_in_demo_only() {
    let mut real = Session::new(APPEARANCE, (80, 24));
    real.deliver_snapshot(sample::snapshot());
    real.press("K");
    assert_eq!(real.fault_count(), 0);
    assert!(!real.shows("kill a site"), "{}", real.text());
    real.press("?");
    assert!(!real.shows("Kill the nodes"), "{}", real.text());

    let mut session = demo_session();
    assert!(session.shows("\n K kill a site"), "{}", session.text());
    session.press("K");
    assert_eq!(session.fault_count(), 1);
    session.deliver(narration(1, NARRATION, false));
    session.press("K");
    assert_eq!(session.fault_count(), 1, "one site at a time");
    assert!(session.shows("lviv is still down"), "{}", session.text());
    session.deliver(narration(1, NARRATION, true));
    session.press("K");
    assert_eq!(session.fault_count(), 2);
    session.press("1?");
    assert!(session.shows("Kill the nodes"), "{}", session.text());

    // A site is already lost for another reason.
    session.deliver_snapshot(sample::snapshot());
    session.press("K");
    assert_eq!(session.fault_count(), 2);
    assert!(session.shows("lviv is still down"), "{}", session.text());
}

#[test]
fn c_partitions_site_unless_one_is_out() {
    let mut session = demo_session();
    assert!(session.shows("C partition site"), "{}", session.text());
    let partitioned = |session: &Session| {
        session
            .effects
            .iter()
            .filter(|e| matches!(e, Effect::InjectFault(DemoFault::Partitioned)))
            .count()
    };
    session.press("C");
    assert_eq!((partitioned(&session), session.fault_count()), (1, 0));
    session.deliver(narration(1, "lviv serves its own callers", false));
    assert!(session.shows("lviv serves its own callers"), "{}", session.text());
    session.press("CK");
    assert_eq!((partitioned(&session), session.fault_count()), (1, 0), "one site at a time");
}

#[test]
fn failover_view_opens_automatically_below_narration() {
    let mut session = demo_session();
    session.press("3");
    session.deliver(narration(1, "12 wait, 6 talk: lviv is lost", false));
    assert_eq!(*session.model.view(), View::Failover(Loss::Site("lviv".into())));
    assert!(session.shows("12 wait, 6 talk"), "{}", session.text());
    // The nodes have no events for this loss yet, or only those of the previous loss.
    let why = || "no node has kept it".to_owned();
    let unknown = Failure {
        code: ErrorCode::NotFound,
        what: why(),
        why: why(),
        remedy: why(),
        request: None,
    };
    session.respond_with_failover(Err(unknown));
    assert!(!session.shows(&why()), "{}", session.text());
    let progress = |ago_ms: u64| {
        let began_ms = sample::NOW_MS - ago_ms;
        let suspect_ms = Some(began_ms + 400);
        FailoverProgress {
            site: "lviv".into(),
            began_ms,
            suspect_ms,
            ..FailoverProgress::default()
        }
    };
    session.wait(Duration::from_secs(2));
    session.respond_with_failover(Ok(progress(60_000)));
    assert!(!session.shows("lviv is unreachable"), "{}", session.text());
    session.wait(Duration::from_secs(2));
    session.respond_with_failover(Ok(progress(100)));
    session.deliver(narration(1, NARRATION, false));
    let text = session.text();
    let line = |phrase: &str| text.lines().position(|line| line.contains(phrase));
    assert!(
        line("all positions kept").is_some_and(|y| Some(y) < line("lviv is unreachable")),
        "{text}"
    );

    // The view opens only once, and never while the user is typing.
    session.press("1");
    session.deliver(narration(1, NARRATION, true));
    session.press(":quit");
    session.deliver(narration(2, NARRATION, false));
    assert_eq!(*session.model.view(), View::Overview);
}

#[test]
fn failure_is_suggested_once_when_idle() {
    const SUGGESTION: &str = "Press K to kill a site";
    let mut session = demo_session();
    session.wait(Duration::from_secs(19));
    assert!(!session.shows(SUGGESTION), "{}", session.text());
    session.wait(Duration::from_secs(1));
    assert!(session.shows(SUGGESTION) && session.shows("B for a surge"), "{}", session.text());
    session.press("j");
    session.wait(Duration::from_secs(60));
    assert!(!session.shows(SUGGESTION), "{}", session.text());
}
