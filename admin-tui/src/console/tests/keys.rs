//! Keys run commands only in an elevated session, only on visible rows, and only after a plan.

use std::time::Duration;

use acd::ids::RequestId;
use language::Language;
use proto::api::v1::follow_request::Rows;
use proto::api::v1::{self as api, AgentOrder};
use proto::stored::v1 as stored;

use super::screens::LOOK;
use super::{Session, sample};
use crate::console::actions::{Does, On, keys_of};
use crate::console::bindings::ACTIONS;
use crate::console::model::{Answer, Entry, Question};
use crate::console::text_input::TextInput;
use crate::console::update::{Effect, Message, Trace};
use crate::console::views::View;
use crate::failure::{ErrorCode, Failure};

/// The page about the console, which has its keys in backticks.
const MANUAL: &str = include_str!("../../../../docs/console.md");

impl Session {
    pub(super) fn elevate(&mut self) {
        let until_ms = sample::NOW_MS + 900_000;
        let elevation = stored::Elevation { number: 77, principal: "olena".into(), until_ms };
        self.happens(Message::Elevated(Ok(elevation)));
        self.effects.clear();
    }

    /// The commands that keys ran.
    fn ran(&self) -> Vec<String> {
        let ran = self.effects.iter().filter_map(|effect| match effect {
            Effect::Run { line, elevation, .. } => Some(format!("{elevation}: {}", line.join(" "))),
            _ => None,
        });
        ran.collect()
    }
}

#[test]
fn the_manual_has_the_keys_of_the_console_and_no_others() {
    let rows = MANUAL.lines().filter_map(|line| line.strip_prefix("| ")?.split_once(" | "));
    let named = rows.flat_map(|(keys, _)| keys.split('`').skip(1).step_by(2));
    for name in named.filter(|name| name.trim_start_matches('^').chars().count() == 1) {
        let is_key = ACTIONS.iter().flat_map(|action| action.keys).any(|key| key.name() == name);
        assert!(is_key, "{name}");
    }
    // Those of single views are in the help.
    let general = ACTIONS.iter().filter(|action| {
        let is_general = matches!(action.on, On::Anywhere | On::Lists | On::Sorted);
        is_general && !matches!(action.does, Does::Go(_))
    });
    for name in general.map(|action| action.keys[0].name()) {
        // Keys without a sign, such as Enter, stand there without backticks.
        let wanted = if name.len() > 2 { name } else { format!("`{name}`") };
        assert!(MANUAL.contains(&wanted), "{wanted}");
    }
}

#[test]
fn a_session_is_read_only_until_the_cluster_lets_it_change_something() {
    let mut session = Session::begun();
    session.press("7s");
    assert!(session.shows("this session is read-only"), "{}", session.text());
    session.press("E");
    assert!(session.shows("elevate 15m REASON: the right to change"), "{}", session.text());
    session.press("storm in the west<enter>");
    assert!(matches!(session.effects.last(), Some(Effect::Elevate(..))), "{:?}", session.effects);
    assert!(session.shows("read-only"), "nobody said yes yet");
    session.elevate();
    assert!(session.shows("MAY CHANGE 15m"), "{}", session.text());
    session.press("2d");
    assert_eq!(session.ran(), ["77: site drain dnipro"]);
}

#[test]
fn a_plan_is_read_without_the_right_to_carry_it_out_and_e_asks_for_that() {
    for keys in ["2d", ":site drain dnipro<enter>"] {
        let mut session = Session::begun();
        session.press(keys);
        let read = session.effects.iter().find_map(|effect| match effect {
            Effect::Read { number, lines, .. } => Some((*number, lines.concat().join(" "))),
            _ => None,
        });
        let (number, line) = read.expect("a question");
        assert_eq!(line, "site drain dnipro --dry-run");
        assert!(session.shows("read-only: E asks for the right to carry out this plan"));
        session.happens(Message::Read { number, text: "plan: drain dnipro".into() });
        assert!(session.shows("plan: drain dnipro"), "{}", session.text());
        session.press("j");
        assert!(session.shows("E carry out"), "{}", session.text());
        session.press("Estorm<enter>");
        assert!(session.ran().is_empty(), "{:?}", session.effects);
        // The plan comes once more, as it is then, with its question.
        let until_ms = sample::NOW_MS + 900_000;
        let elevation = stored::Elevation { number: 77, principal: "olena".into(), until_ms };
        session.happens(Message::Elevated(Ok(elevation)));
        assert_eq!(session.ran(), ["77: site drain dnipro"]);
        assert_eq!(session.model.crumbs().len(), 1, "{:?}", session.model.crumbs());
    }
}

#[test]
fn every_view_names_the_way_back_and_escape_ends_at_the_first_screen() {
    let mut session = Session::new(LOOK, (80, 24));
    session.tell(sample::answer());
    for (keys, back) in [
        ("2", "Esc wallboard  ? help"),
        ("<enter>", "Esc cities  ? help"),
        ("3/bil<enter>", "Esc all rows  ? help"),
        ("<esc>", "Esc wallboard  ? help"),
        ("t", "Esc queues  ? help"),
        ("1", "q quit  ? help"),
    ] {
        session.press(keys);
        assert!(session.shows(back), "{keys}: {}", session.text());
    }
    session.press("2<esc>");
    assert_eq!(session.model.view(), &View::Wallboard);
    let keys = |session: &Session| session.text().lines().last().map(str::to_owned);
    let before = keys(&session);
    session.press("<esc>");
    assert_eq!(keys(&session), before, "nothing hides the keys");
}

#[test]
fn a_command_that_takes_minutes_leaves_the_keys_their_room() {
    let mut session = Session::new(LOOK, (80, 24));
    session.tell(sample::answer());
    session.elevate();
    session.press("2D");
    assert!(session.shows("under way: drill run site-loss"), "{}", session.text());
    session.wait(Duration::from_secs(6));
    assert!(session.shows("1 under way 6  d drain"), "{}", session.text());
    session.happens(Message::Said { task: 1, words: "drill 3: lviv is cut off".into() });
    assert!(session.shows("under way: drill run site-loss"), "{}", session.text());
}

#[test]
fn the_outcome_of_a_running_command_is_how_far_it_is_and_not_that_of_an_earlier_one() {
    let mut session = Session::begun();
    session.elevate();
    session.press("2D");
    let refused = Failure {
        code: ErrorCode::NotConfirmed,
        what: "nothing was changed".into(),
        why: "the plan was not confirmed".into(),
        remedy: String::new(),
        request: None,
    };
    session.happens(Message::Ended { task: 1, text: String::new(), failure: Some(refused) });
    session.now += Duration::from_secs(9);
    session.press("D");
    session.happens(Message::Said { task: 2, words: "drill 3: dnipro is cut off".into() });
    session.press("v");
    assert!(session.shows("drill 3: dnipro is cut off"), "{}", session.text());
    assert!(!session.shows("E-NOT-CONFIRMED"), "{}", session.text());
    // The same page has the report when it is there.
    session.happens(Message::Ended { task: 2, text: "# Drill 3\n\n- done".into(), failure: None });
    assert!(session.shows("# Drill 3"), "{}", session.text());
    session.press("v");
    assert!(session.shows("E-NOT-CONFIRMED"), "the one before: {}", session.text());
}

#[test]
fn help_begins_with_the_view_and_the_row_under_the_cursor() {
    let mut session = Session::begun();
    session.press("2j?");
    let text = session.text();
    let line = |at: usize| text.lines().nth(at).expect("a line");
    // Below the header, a line for warnings, and the path of views.
    assert_eq!(line(3), "cities › kyiv", "{text}");
    assert!(line(4).contains("drain") && line(4).contains("`site drain kyiv`"), "{text}");
    session.press("<esc>1?");
    assert_eq!(session.text().lines().nth(3), Some("wallboard › billing"), "{}", session.text());
    // Whoever types it comes back, too.
    session.press("4:help<enter>");
    assert_eq!(session.text().lines().nth(3), Some("agents"), "{}", session.text());
    session.press("<esc>");
    assert_eq!(session.model.view(), &View::Agents);
}

#[test]
fn tab_completes_queues_cities_nodes_alarms_and_agents() {
    let mut session = Session::begun();
    for (typed, line) in [
        (":queue close s", ":queue close support"),
        (":site drain d", ":site drain dnipro"),
        (":node promote 3", ":node promote 3"),
        (":alarm acknowledge site", ":alarm acknowledge site-lost:lviv"),
        (":contact move c-1 --to b", ":contact move c-1 --to billing"),
    ] {
        session.press(&format!("{typed}<tab>"));
        assert!(session.shows(line), "{typed}: {}", session.text());
        session.press("<esc>");
    }
    // The node has all agents, and the console those on the screen only.
    session.press(":agent move an");
    let asked = |session: &Session| {
        let texts = session.effects.iter().filter_map(|effect| match effect {
            Effect::ReadAgents(text) => Some(text.clone()),
            _ => None,
        });
        texts.collect::<Vec<_>>()
    };
    // One question at a time: for the space behind the verb, then for what was typed meanwhile.
    assert_eq!(asked(&session), [""]);
    session.happens(Message::Agents(Vec::new()));
    assert_eq!(asked(&session), ["", "an"]);
    let agents = [("andrii-h", "Андрій Гнатюк"), ("anna", "Анна Шевченко")];
    let agents = agents.map(|(id, name)| (id.to_owned(), name.to_owned()));
    session.happens(Message::Agents(agents.into()));
    assert!(session.shows("andrii-h") && session.shows("Анна Шевченко"), "{}", session.text());
    session.press("n<tab>");
    assert!(session.shows(":agent move anna"), "{}", session.text());
}

#[test]
fn no_key_of_a_read_only_session_changes_anything() {
    for view in View::MAIN {
        for action in keys_of(&view).filter(|action| matches!(action.does, Does::Line(_))) {
            let mut session = Session::begun();
            session.happens(Message::Trail { number: 0, acts: Ok(vec![sample::act()]) });
            session.press(&format!(":{}<enter>", view.name()));
            session.tell(sample::answer());
            session.happens(Message::Key(action.keys[0]));
            // Acknowledging an alarm hides nothing.
            if action.name() == "acknowledge" {
                continue;
            }
            // Enter goes on to the next value that is missing.
            while let Some(Entry::Line(typing, _)) = &session.model.entry {
                let ends = |option| typing.before().trim_end().ends_with(option);
                let rest = if ends("--for") || ends("--until") { "1h" } else { "vip" };
                session.press(&format!("{rest}<enter>"));
            }
            assert!(session.ran().is_empty(), "{}: {}", view.name(), action.name());
            let text = session.text();
            assert!(
                text.contains("read-only: E asks"),
                "{}: {}: {text}",
                view.name(),
                action.name()
            );
        }
    }
}

#[test]
fn a_command_that_goes_on_is_not_cut_off_by_the_end_of_the_elevation_before() {
    let mut session = Session::begun();
    session.elevate();
    session.press("2d");
    session.wait(Duration::from_secs(301));
    let elevation = stored::Elevation { number: 78, until_ms: u64::MAX, ..Default::default() };
    session.happens(Message::Elevated(Ok(elevation)));
    let steps_down = |effect: &Effect| matches!(effect, Effect::StepDown(_));
    assert!(!session.effects.iter().any(steps_down), "{:?}", session.effects);
    // A question to an absent operator does not keep the elevation.
    session.happens(Message::Asked(sample::question(1, Answer::YesOrNo)));
    session.wait(Duration::from_secs(301));
    assert!(session.effects.iter().any(steps_down), "{:?}", session.effects);
}

#[test]
fn whoever_is_not_there_may_change_nothing() {
    let mut session = Session::begun();
    session.elevate();
    session.wait(Duration::from_secs(299));
    let stepped_down = |session: &Session| {
        session.effects.iter().any(|effect| matches!(effect, Effect::StepDown(77)))
    };
    assert!(!stepped_down(&session), "{:?}", session.effects);
    session.wait(Duration::from_secs(1));
    assert!(stepped_down(&session), "{:?}", session.effects);
    session.press("2d");
    assert!(session.ran().is_empty());
}

#[test]
fn marked_agents_are_moved_together() {
    let mut session = Session::begun();
    session.elevate();
    session.press("4");
    session.tell(sample::answer());
    session.press("  m");
    // The line is prepared. The operator adds the target.
    assert!(session.shows(":agent move anna ben --to"), "{}", session.text());
    session.press("<enter>");
    assert!(session.shows("a value is required for '--to <QUEUE>'"), "{}", session.text());
    session.press("support<enter>1h<enter>");
    assert_eq!(session.ran(), ["77: agent move anna ben --to support --for 1h"]);
    // After a refusal, the rows are still marked.
    let refused = Failure {
        code: ErrorCode::NotConfirmed,
        what: "nothing was changed".into(),
        why: "the plan was not confirmed".into(),
        remedy: String::new(),
        request: None,
    };
    session.happens(Message::Ended { task: 1, text: String::new(), failure: Some(refused) });
    assert!(session.shows("2 marked"), "{}", session.text());
    session.press("ms<tab>1h<enter>");
    session.happens(Message::Ended { task: 2, text: "done".into(), failure: None });
    // They stay for the next command, but nobody else is meant then.
    assert!(session.shows("2 marked before"), "{}", session.text());
    session.press("bjn");
    assert_eq!(session.ran()[2..], ["77: agent end-move anna ben", "77: agent not-ready oksana-b"]);
    session.press(" ");
    assert!(session.shows("1 marked"), "{}", session.text());
}

#[test]
fn keys_act_on_nothing_that_has_gone() {
    let mut session = Session::begun();
    session.elevate();
    session.press("2");
    let mut answer = sample::answer();
    answer.cluster.as_mut().expect("a cluster").sites.remove(0);
    session.tell(answer);
    session.press("d");
    assert!(session.ran().is_empty(), "{:?}", session.ran());
    assert!(session.shows("that row has left the list"), "{}", session.text());
    session.press("jd");
    assert_eq!(session.ran(), ["77: site drain lviv"]);
}

#[test]
fn shortcuts_work_on_a_cyrillic_layout_and_typed_text_is_left_alone() {
    let mut session = Session::begun();
    session.elevate();
    session.press("2");
    session.press("ов");
    assert_eq!(session.ran(), ["77: site drain kyiv"]);
    session.press("/Київ");
    assert!(session.shows("/Київ") && session.shows("Київ"), "{}", session.text());
}

#[test]
fn a_filter_is_kept_for_each_view() {
    let mut session = Session::begun();
    session.press("2/lviv<enter>3");
    assert!(session.shows("billing"));
    session.press("2");
    assert!(session.shows("1 of 1  /lviv"), "{}", session.text());
    session.press("<esc>");
    assert!(session.shows("of 3") && !session.shows("/lviv"), "{}", session.text());
    session.effects.clear();
    session.press("4/ann site:kyiv is:ready");
    let Some(Effect::LookAt(request)) = session.effects.last() else { panic!() };
    let Some(Rows::Agents(agents)) = &request.rows else { panic!("{request:?}") };
    assert_eq!((agents.text.as_str(), agents.site.as_deref()), ("ann", Some("kyiv")));
    assert_eq!(
        (agents.presence.as_deref(), agents.doing.as_deref()),
        (Some("ready"), Some("ready"))
    );
    session.press("<esc>/is:talking");
    let Some(Effect::LookAt(request)) = session.effects.last() else { panic!() };
    let Some(Rows::Agents(agents)) = &request.rows else { panic!("{request:?}") };
    assert_eq!((agents.presence.as_deref(), agents.doing.as_deref()), (None, Some("talking")));
}

#[test]
fn agents_are_filtered_by_what_their_columns_show() {
    let words = |filter: &str| {
        let mut session = Session::begun();
        session.press(&format!("4/{filter}"));
        let Some(Rows::Agents(agents)) = &session.model.looked_at.rows else { panic!() };
        let words = agents.words.iter().map(|word| (word.text.clone(), word.means.join(" ")));
        (words.collect::<Vec<_>>(), agents.doing.clone())
    };
    let word = |text: &str, means: &str| (text.to_owned(), means.to_owned());
    assert_eq!(words("lviv supp"), (vec![word("lviv", ""), word("supp", "")], None));
    assert_eq!(words("talking"), (vec![word("talking", "talking")], None));
    assert_eq!(words("break"), (vec![word("break", "said")], None));
    assert_eq!(words("long"), (vec![word("long", "long")], None));
    assert_eq!(words("not ready"), (vec![], Some("not-ready".into())));
    let talking = Language::Ukrainian.within(|| words("говор"));
    assert_eq!(talking, (vec![word("говор", "talking")], None));
}

#[test]
fn contacts_are_filtered_by_why_they_wait() {
    let means = |filter: &str| {
        let mut session = Session::begun();
        session.press(&format!("3<enter>/{filter}"));
        let Some(Rows::Contacts(contacts)) = &session.model.looked_at.rows else { panic!() };
        contacts.words.iter().map(|word| word.means.join(" ")).collect::<Vec<_>>()
    };
    assert_eq!(means("without english"), ["skill-missing", ""]);
    assert!(means("agents busy").iter().all(|means| means.contains("busy")));
    assert_eq!(means("busy"), ["busy"]);
    assert_eq!(means("lviv"), ["unreachable"], "its agents are");
    assert_eq!(means("gone nobody"), ["stranded", "nobody"]);
}

#[test]
fn a_question_is_answered_before_anything_else_is_heard() {
    let mut session = Session::begun();
    session.elevate();
    session.press("2d");
    let Some(Effect::Run { task, .. }) = session.effects.last() else { panic!() };
    let task = *task;
    session.happens(Message::Asked(sample::question(task, Answer::Text(TextInput::default()))));
    assert!(session.shows("quorumcall site drain dnipro") && session.shows("plan: drain dnipro"));
    session.effects.clear();
    session.press("dnipro<enter>");
    let Some(Effect::Answer { text, .. }) = session.effects.last() else { panic!() };
    assert_eq!(text.as_deref(), Some("dnipro"));
}

#[test]
fn commands_ask_one_after_the_other() {
    let mut session = Session::begun();
    session.elevate();
    session.press("2djd");
    let ask = |task| Message::Asked(sample::question(task, Answer::Text(TextInput::default())));
    session.happens(ask(1));
    session.happens(ask(2));
    session.press("dnipro<enter>");
    // The first command may ask more, such as the reason. Text typed now is not for the second.
    assert!(!session.shows("plan: drain"), "{}", session.text());
    session.happens(ask(1));
    session.effects.clear();
    session.press("storm<enter>");
    let Some(Effect::Answer { task, text }) = session.effects.last() else { panic!() };
    assert_eq!((*task, text.as_deref()), (1, Some("storm")));
    session.happens(Message::Ended { task: 1, text: "done".into(), failure: None });
    assert!(session.shows("plan: drain"), "now it is the turn of the second");
}

#[test]
fn a_reason_that_is_typed_too_early_is_no_key_of_the_list() {
    let mut session = Session::begun();
    session.elevate();
    session.press("3o");
    session.happens(Message::Asked(sample::question(1, Answer::YesOrNo)));
    session.now += Duration::from_secs(1);
    // `c` would close the queue, and `q` leave the console.
    session.press("ycalls are quick");
    assert_eq!(session.ran(), ["77: queue reopen billing"]);
    let answer = Answer::Text(TextInput::default());
    let why = Question { text: String::new(), ..sample::question(1, answer) };
    session.happens(Message::Asked(why));
    session.press("<enter>");
    let Some(Effect::Answer { text, .. }) = session.effects.last() else { panic!() };
    assert_eq!(text.as_deref(), Some("calls are quick"));
    // After that, keys are keys again.
    session.press("2");
    assert_eq!(session.model.view(), &View::Sites);

    let mut session = Session::begun();
    session.press("7aquickly");
    session.happens(Message::Asked(sample::question(1, Answer::Text(TextInput::default()))));
    session.press("<enter>");
    let Some(Effect::Answer { text, .. }) = session.effects.last() else { panic!() };
    assert_eq!(text.as_deref(), Some("quickly"));
}

#[test]
fn a_command_that_is_under_way_is_not_begun_again() {
    let mut session = Session::begun();
    session.elevate();
    session.press("2d");
    assert!(session.shows("under way: site drain dnipro"), "{}", session.text());
    session.press("d");
    assert!(session.shows("under way already"), "{}", session.text());
    assert_eq!(session.ran().len(), 1);
}

#[test]
fn a_filter_can_be_pasted() {
    let mut session = Session::begun();
    session.press("2/");
    session.happens(Message::Pasted("lviv".into()));
    session.press("<enter>");
    assert!(session.shows("1 of 1  /lviv"), "{}", session.text());
}

#[test]
fn yes_is_said_by_who_has_read_the_plan() {
    let mut session = Session::begun();
    let mut asked = |keys: &str, after: u64| {
        session.effects.clear();
        session.happens(Message::Asked(sample::question(1, Answer::YesOrNo)));
        session.now += Duration::from_millis(after);
        session.press(keys);
        let answer = session.effects.iter().find_map(|effect| match effect {
            Effect::Answer { text, .. } => Some(text.is_some()),
            _ => None,
        });
        session.press("n");
        answer
    };
    // Enter alone means no.
    for no in ["<enter>", "n", "<esc>"] {
        assert_eq!(asked(no, 1_000), Some(false), "{no}");
    }
    assert_eq!(asked("y", 1_000), Some(true));
    assert_eq!(asked("y", 100), None, "that was for something else");
}

#[test]
fn a_cyrillic_letter_answers_no_question() {
    let mut session = Session::begun();
    session.happens(Message::Asked(sample::question(1, Answer::YesOrNo)));
    session.now += Duration::from_secs(1);
    session.effects.clear();
    // On the keys of `y` and `n`.
    session.press("нт");
    assert!(session.effects.is_empty(), "{:?}", session.effects);
    assert!(session.shows("switch to Latin letters: y or n"), "{}", session.text());
    session.press("y");
    assert!(matches!(session.effects[..], [Effect::Answer { text: Some(_), .. }]));
}

#[test]
fn a_question_waits_until_a_line_is_written() {
    let mut session = Session::begun();
    session.press(":site show ky");
    session.happens(Message::Asked(sample::question(1, Answer::YesOrNo)));
    session.now += Duration::from_secs(5);
    session.press("y");
    assert!(session.shows(":site show kyy") && !session.shows("plan: drain"), "{}", session.text());
    session.press("<esc>");
    assert!(session.shows("plan: drain"));
}

#[test]
fn rows_of_another_list_are_not_taken_for_these() {
    let mut session = Session::begun();
    session.elevate();
    session.press("4");
    let of_before = proto::api::v1::FollowResponse { tag: 0, ..sample::answer() };
    session.happens(Message::Told { answer: Box::new(of_before), at: session.now });
    assert!(session.shows("reading") && !session.shows("anna"), "{}", session.text());
    session.press("r");
    assert!(session.ran().is_empty());
    assert!(session.shows("the list is not there yet"), "{}", session.text());
    session.tell(sample::answer());
    assert!(session.shows("anna"), "{}", session.text());
    // It stays behind a text, so that keys act on it at once.
    session.press("?<esc>r");
    assert_eq!(session.ran(), ["77: agent ready anna"]);
}

#[test]
fn whoever_leaves_while_a_command_is_under_way_says_so_twice() {
    let mut session = Session::begun();
    session.elevate();
    session.press("2dq");
    assert!(session.shows("q again leaves"), "{}", session.text());
    assert!(!session.effects.iter().any(|effect| matches!(effect, Effect::Quit)));
    session.press("q");
    assert!(session.effects.iter().any(|effect| matches!(effect, Effect::Quit)));
}

#[test]
fn an_unknown_outcome_is_told_as_unknown_and_not_tried_again() {
    let mut session = Session::begun();
    session.elevate();
    session.press("2d");
    let Some(Effect::Run { task, .. }) = session.effects.last() else { panic!() };
    let (task, text) = (*task, String::new());
    session.effects.clear();
    let failure = Failure {
        code: ErrorCode::OutcomeUnknown,
        what: "whether drain of dnipro was carried out, nobody knows yet".into(),
        why: "no answer in time".into(),
        remedy: "look before you repeat it".into(),
        request: None,
    };
    session.happens(Message::Ended { task, text, failure: Some(failure) });
    assert!(session.shows("nobody knows yet"), "{}", session.text());
    session.wait(Duration::from_secs(60));
    session.press("3j:step-down<enter>");
    assert!(session.shows("NOBODY KNOWS whether it was done"), "whatever is done meanwhile");
    assert!(session.ran().is_empty());
    session.press("v");
    assert!(session.shows("$ quorumcall site drain dnipro"), "{}", session.text());
    assert!(!session.shows("NOBODY KNOWS"), "somebody has looked");
}

#[test]
fn what_nobody_knew_is_looked_up_until_it_is_known() {
    let begun = || {
        let mut session = Session::begun();
        session.elevate();
        session.press("2d");
        let failure = Failure {
            code: ErrorCode::OutcomeUnknown,
            what: "whether drain of dnipro was carried out, nobody knows yet".into(),
            why: "no answer in time".into(),
            remedy: "look before you repeat it".into(),
            request: Some(RequestId(0x0a1b)),
        };
        let text = String::new();
        session.happens(Message::Ended { task: 1, text, failure: Some(failure) });
        session.effects.clear();
        session.wait(Duration::from_secs(1));
        let asked = matches!(
            &session.effects[..],
            [Effect::LookUp { task: 1, request: RequestId(0x0a1b) }]
        );
        assert!(asked, "{:?}", session.effects);
        session
    };
    let mut session = begun();
    session.happens(Message::LookedUp { task: 1, trace: Trace::None });
    session.press("v");
    assert!(session.shows("NOBODY KNOWS"), "that somebody has looked changes nothing");
    session.happens(Message::LookedUp { task: 1, trace: Trace::Done });
    assert!(
        !session.shows("NOBODY KNOWS") && session.shows("site drain dnipro: it was carried out")
    );

    // The cluster refuses a request that comes this late.
    let mut session = begun();
    session.wait(Duration::from_secs(601));
    session.happens(Message::LookedUp { task: 1, trace: Trace::Unheard });
    assert!(session.shows("NOBODY KNOWS"), "{}", session.text());
    session.happens(Message::LookedUp { task: 1, trace: Trace::None });
    assert!(session.shows("it was not carried out, and will not be"), "{}", session.text());
}

#[test]
fn one_answer_is_awaited_at_a_time_and_none_of_another_page_is_taken() {
    let mut session = Session::begun();
    session.press("2<enter>");
    let read = |effect: &Effect| match effect {
        Effect::Read { number, .. } => Some(*number),
        _ => None,
    };
    let asked = |session: &Session| session.effects.iter().filter_map(read).collect::<Vec<_>>();
    session.wait(Duration::from_secs(9));
    assert_eq!(asked(&session), [1]);
    session.press("<esc>j<enter>");
    assert_eq!(asked(&session), [1, 2]);
    session.happens(Message::Read { number: 1, text: "of the first".into() });
    assert!(session.shows("reading"), "{}", session.text());
    session.happens(Message::Read { number: 2, text: "of the second".into() });
    assert!(session.shows("of the second"), "{}", session.text());
}

#[test]
fn a_page_that_takes_a_node_long_is_read_again_later() {
    // The ms that an answer takes, and the seconds from its question to the next one.
    for (took, again) in [(100, 2), (600, 6), (9_000, 30)] {
        let mut session = Session::begun();
        session.press(":report queues --from 30d<enter>");
        let number = session.model.page.awaited.expect("a question");
        session.now += Duration::from_millis(took);
        session.happens(Message::Read { number, text: "all of it".into() });
        session.effects.clear();
        let reads = |session: &Session| {
            session.effects.iter().any(|effect| matches!(effect, Effect::Read { .. }))
        };
        session.wait(Duration::from_millis(again * 1_000 - took - 1));
        assert!(!reads(&session), "{took}: {:?}", session.effects);
        session.wait(Duration::from_millis(1));
        assert!(reads(&session), "{took}: {:?}", session.effects);
    }
}

#[test]
fn a_frozen_screen_stands_still_and_says_so() {
    let mut session = Session::begun();
    session.press("3z");
    let mut answer = sample::answer();
    answer.queues[1].waiting = 4_321;
    session.tell(answer);
    assert!(session.shows("FROZEN") && !session.shows("4321"), "{}", session.text());
    let mut answer = sample::answer();
    answer.freshness.as_mut().expect("freshness").leader = None;
    session.tell(answer);
    assert!(session.shows("NO QUORUM"), "what nobody may miss is told all the same");
    let mut answer = sample::answer();
    answer.queues[1].waiting = 4_321;
    session.tell(answer);
    session.press("z");
    assert!(session.shows("4321") && !session.shows("FROZEN"), "{}", session.text());
}

#[test]
fn a_frozen_screen_shows_the_rows_that_are_asked_for() {
    let mut session = Session::begun();
    session.press("4");
    session.tell(sample::answer());
    session.press("z/ann<enter>");
    assert!(session.shows("reading") && session.shows("FROZEN"), "{}", session.text());
    session.tell(sample::answer());
    assert!(session.shows("anna"), "{}", session.text());
    session.tell(proto::api::v1::FollowResponse { agents: Vec::new(), ..sample::answer() });
    assert!(session.shows("anna") && session.shows("FROZEN"), "{}", session.text());
}

#[test]
fn an_operation_is_taken_back_by_the_key_that_takes_an_act_back() {
    let mut session = Session::begun();
    session.elevate();
    session.press("6");
    session.tell(sample::draining());
    assert!(session.shows("u take back"), "{}", session.text());
    session.press("u");
    assert_eq!(session.ran(), ["77: site cancel-drain lviv"], "its plan comes first");
}

#[test]
fn agents_are_sorted_by_what_they_do_and_the_longest_comes_first() {
    let mut session = Session::begun();
    session.press("4");
    let Some(Rows::Agents(agents)) = &session.model.looked_at.rows else { panic!() };
    assert_eq!(agents.order(), AgentOrder::Presence);
    session.press(">>>");
    let Some(Rows::Agents(agents)) = &session.model.looked_at.rows else { panic!() };
    assert_eq!(agents.newer_order(), AgentOrder::LetRing);
    // After the last column, they are sorted by id.
    session.press(">>>");
    let Some(Rows::Agents(agents)) = &session.model.looked_at.rows else { panic!() };
    assert_eq!(agents.order(), AgentOrder::Unspecified);
}

#[test]
fn only_rows_near_the_screen_are_asked_for() {
    let mut session = Session::begun();
    session.press("4");
    let Some(Effect::LookAt(request)) = session.effects.last() else { panic!() };
    let Some(Rows::Agents(agents)) = &request.rows else { panic!("{request:?}") };
    assert!(agents.skip == 0 && agents.size < 200, "{agents:?}");
    let mut answer = sample::answer();
    answer.total = 10_000;
    session.tell(answer);
    session.press("G");
    let Some(Effect::LookAt(request)) = session.effects.last() else { panic!() };
    let Some(Rows::Agents(agents)) = &request.rows else { panic!("{request:?}") };
    assert!(agents.skip > 9_900 && agents.size < 200, "{agents:?}");
}

#[test]
fn whoever_filters_or_comes_back_has_a_row_under_the_cursor() {
    let mut session = Session::begun();
    session.press("4");
    session.tell(sample::answer());
    session.press("/ben<enter>");
    // The rows of the old list are still there, and the cursor is on none of them.
    assert_eq!(session.model.selected(), None);
    let mut found = sample::answer();
    found.agents.retain(|agent| agent.config.as_ref().is_some_and(|config| config.id == "ben"));
    assert_eq!(found.agents.len(), 1);
    session.tell(found.clone());
    session.press("<enter>");
    assert!(session.shows("agents › agent show ben"), "{}", session.text());
    // Meanwhile ben has gone. The cursor takes the row in that place.
    session.press("<esc>");
    session.tell(sample::answer());
    assert!(session.model.selected().is_some());
}

#[test]
fn what_was_being_typed_is_there_again_after_the_lines_of_before() {
    let mut session = Session::begun();
    session.press(":queues<enter>:agent move anna<up>");
    assert!(session.shows(":queues"), "{}", session.text());
    session.press("<down>");
    assert!(session.shows(":agent move anna"), "{}", session.text());
    session.press("<down>");
    assert!(session.shows(":agent move anna"), "{}", session.text());
}

#[test]
fn a_reason_that_is_too_long_is_made_shorter_and_not_lost() {
    let mut session = Session::begun();
    session.happens(Message::Asked(sample::question(1, Answer::Text(TextInput::default()))));
    session.press(&"ї".repeat(101));
    session.effects.clear();
    session.press("<enter>");
    assert!(
        session.effects.is_empty() && session.shows("too long by 2 bytes"),
        "{}",
        session.text()
    );
}

#[test]
fn a_command_that_is_under_way_is_not_begun_again_by_looking_at_it() {
    let mut session = Session::begun();
    session.elevate();
    session.press(":snapshot save /tmp/a<enter>6");
    session.tell(sample::answer());
    session.press("/snapshot<enter>");
    session.effects.clear();
    session.press("<enter>");
    assert!(session.effects.is_empty(), "{:?}", session.effects);
    assert!(session.shows("the row says all that is known"), "{}", session.text());
}

#[test]
fn the_alarm_of_a_webhook_leads_to_the_list_of_webhooks() {
    let mut session = Session::begun();
    let mut answer = sample::answer();
    answer.cluster.as_mut().expect("a cluster").alarms[0].id = "webhook-missed:crm".into();
    session.tell(answer);
    session.press("7/crm<enter><enter>");
    assert_eq!(session.model.view().title(), "webhook list");
}

#[test]
fn an_act_is_looked_up_by_its_request() {
    let mut session = Session::begun();
    session.press("8");
    session.happens(Message::Trail { number: 0, acts: Ok(vec![sample::act()]) });
    let request = sample::act().request.clone().expect("a request");
    session.press(&format!("/{request}<enter><enter>"));
    let title = format!("audit › audit list --request {request}");
    assert!(session.shows(&title), "{}", session.text());
}

#[test]
fn times_are_those_of_the_clock_of_the_centre() {
    let mut session = Session::begun();
    let mut answer = sample::answer();
    answer.freshness.as_mut().expect("it says how fresh it is").time_zone = "Europe/Kyiv".into();
    session.tell(answer);
    session.press("8");
    session.happens(Message::Trail { number: 0, acts: Ok(vec![sample::act()]) });
    assert!(session.shows("2027-02-01 11:50:00+02"), "{}", session.text());
}

#[test]
fn acts_are_shown_after_a_restore_although_their_places_in_the_log_are_lower() {
    let mut session = Session::begun();
    let board_of = |epoch| {
        let mut answer = sample::answer();
        let freshness = answer.freshness.as_mut().expect("it says how fresh it is");
        freshness.token = Some(api::Token { epoch, ..Default::default() });
        answer
    };
    let trail = |index| {
        let mut act = sample::act();
        act.index = index;
        Message::Trail { number: 0, acts: Ok(vec![act]) }
    };
    let shown = |session: &Session| session.model.trail.as_ref().map(|acts| acts[0].index);
    session.press("8");
    session.tell(board_of(1));
    session.happens(trail(1_000));
    session.tell(board_of(1));
    assert_eq!(shown(&session), Some(1_000));
    session.tell(board_of(77));
    session.happens(trail(12));
    assert_eq!(shown(&session), Some(12));
}
