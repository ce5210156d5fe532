//! Tests of the demo console, in which one key fails a site and the rest is narrated.

use std::time::Duration;

use proto::stored::v1 as stored;
use proto::stored::v1::site_state::{Active, State};

use super::screens::LOOK;
use super::{Session, sample};
use crate::console::demonstration::{DemoFault, DemoState, Story};
use crate::console::failover::{Course, Loss};
use crate::console::update::{Effect, Message};
use crate::console::views::View;
use crate::failure::{ErrorCode, Failure};

const WORDS: &str = "12 waiting: all positions kept. 6 conversations continue. 0 lost.";

/// Returns a demo session with all sites in service.
fn demonstration() -> Session {
    let mut session = Session::new(LOOK, (80, 24));
    session.model.demonstration = Some(DemoState::default());
    let mut answer = sample::answer();
    for site in &mut answer.cluster.as_mut().expect("a cluster").sites {
        site.state = Some(stored::SiteState { state: Some(State::Active(Active {})) });
    }
    session.tell(answer);
    session
}

fn story(number: u64, words: &str, is_over: bool) -> Message {
    Message::Story(Story { number, site: "lviv".into(), words: words.into(), is_over })
}

impl Session {
    fn loses(&self) -> usize {
        self.effects
            .iter()
            .filter(|effect| matches!(effect, Effect::Lose(DemoFault::Killed)))
            .count()
    }

    /// Responds to the last request for a failover's phases.
    fn answer_loss(&mut self, course: Result<Course, Failure>) {
        let number = self.effects.iter().rev().find_map(|effect| match effect {
            Effect::ReadFailoverTimeline { number, .. } => Some(*number),
            _ => None,
        });
        let number = number.expect("a query about a site loss");
        self.happens(Message::Course { number, course: course.map(Box::new) });
    }
}

#[test]
fn k_kills_site_in_demo_only() {
    let mut real = Session::new(LOOK, (80, 24));
    real.tell(sample::answer());
    real.press("K");
    assert_eq!(real.loses(), 0);
    assert!(!real.shows("kill a site"), "{}", real.text());
    real.press("?");
    assert!(!real.shows("Kill the nodes"), "{}", real.text());

    let mut session = demonstration();
    let (first, last) = ("New here?  K: kill a site", "\nK kill a site");
    assert!(session.shows(first) && session.shows(last), "{}", session.text());
    session.press("K");
    assert_eq!(session.loses(), 1);
    session.happens(story(1, WORDS, false));
    session.press("K");
    assert_eq!(session.loses(), 1, "one site at a time");
    assert!(session.shows("lviv is still down"), "{}", session.text());
    session.happens(story(1, WORDS, true));
    session.press("K");
    assert_eq!(session.loses(), 2);
    session.press("?");
    assert!(session.shows("Kill the nodes"), "{}", session.text());

    // A site is already lost for another reason.
    session.tell(sample::answer());
    session.press("K");
    assert_eq!(session.loses(), 2);
    assert!(session.shows("lviv is still down"), "{}", session.text());
}

#[test]
fn c_partitions_site_unless_one_is_out() {
    let mut session = demonstration();
    assert!(session.shows("C partition site"), "{}", session.text());
    let cut_off = |session: &Session| {
        session.effects.iter().filter(|e| matches!(e, Effect::Lose(DemoFault::CutOff))).count()
    };
    session.press("C");
    assert_eq!((cut_off(&session), session.loses()), (1, 0));
    session.happens(story(1, "lviv serves its own callers", false));
    assert!(session.shows("lviv serves its own callers"), "{}", session.text());
    session.press("CK");
    assert_eq!((cut_off(&session), session.loses()), (1, 0), "one site at a time");
}

#[test]
fn failover_view_opens_automatically_below_narration() {
    let mut session = demonstration();
    session.press("3");
    session.happens(story(1, "12 wait, 6 talk: lviv is lost", false));
    assert_eq!(*session.model.view(), View::Failover(Loss::City("lviv".into())));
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
    session.answer_loss(Err(unknown));
    assert!(!session.shows(&why()), "{}", session.text());
    let course = |ago_ms: u64| {
        let began_ms = sample::NOW_MS - ago_ms;
        let suspect_ms = Some(began_ms + 400);
        Course { site: "lviv".into(), began_ms, suspect_ms, ..Course::default() }
    };
    session.wait(Duration::from_secs(2));
    session.answer_loss(Ok(course(60_000)));
    assert!(!session.shows("lviv is unreachable"), "{}", session.text());
    session.wait(Duration::from_secs(2));
    session.answer_loss(Ok(course(100)));
    session.happens(story(1, WORDS, false));
    let text = session.text();
    let line = |words: &str| text.lines().position(|line| line.contains(words));
    assert!(line(WORDS).is_some() && line(WORDS) < line("lviv is unreachable"), "{text}");

    // The view opens only once, and never while the user is typing.
    session.press("1");
    session.happens(story(1, WORDS, true));
    session.press(":quit");
    session.happens(story(2, WORDS, false));
    assert_eq!(*session.model.view(), View::Wallboard);
}

#[test]
fn failure_is_suggested_once_when_idle() {
    const OFFER: &str = "Press K to kill a site";
    let mut session = demonstration();
    session.wait(Duration::from_secs(19));
    assert!(!session.shows(OFFER), "{}", session.text());
    session.wait(Duration::from_secs(1));
    assert!(session.shows(OFFER), "{}", session.text());
    session.press("j");
    session.wait(Duration::from_secs(60));
    assert!(!session.shows(OFFER), "{}", session.text());
}
