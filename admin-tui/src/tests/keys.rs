//! Tests of key handling. Keys run commands only with write access, only on visible rows, and only
//! after a plan.

use std::time::Duration;

use acd::ids::RequestId;
use cli::{ErrorCode, Failure};
use i18n::Language;
use proto::api::v1 as api;
use proto::api::v1::AgentOrder;
use proto::api::v1::follow_request::Rows;
use proto::stored::v1 as stored;

use super::screens::APPEARANCE;
use super::{Session, sample};
use crate::components::text_input::TextInput;
use crate::data::views::View;
use crate::keymap::actions::{BindingScope, KeyAction, bindings_for};
use crate::keymap::bindings::BINDINGS;
use crate::state::message::{Effect, Message, RequestRecord};
use crate::state::model::{CommandPrompt, InputLine, PromptAnswer};

/// The console manual, which lists keys in backticks.
const MANUAL: &str = include_str!("../../../docs/operate/console.md");

impl Session {
    pub(super) fn elevate(&mut self) {
        let until_ms = sample::NOW_MS + 900_000;
        let elevation = stored::Elevation { number: 77, principal: "olena".into(), until_ms };
        self.deliver(Message::Elevated(Ok(elevation)));
        self.effects.clear();
    }

    /// Returns the commands that keys have started.
    fn started_commands(&self) -> Vec<String> {
        let commands = self.effects.iter().filter_map(|effect| match effect {
            Effect::Run { line, elevation, .. } => Some(format!("{elevation}: {}", line.join(" "))),
            _ => None,
        });
        commands.collect()
    }
}

#[test]
fn manual_lists_exactly_the_console_keys() {
    let rows = MANUAL.lines().filter_map(|line| line.strip_prefix("| ")?.split_once(" | "));
    let named = rows.flat_map(|(keys, _)| keys.split('`').skip(1).step_by(2));
    for name in named.filter(|name| name.trim_start_matches('^').chars().count() == 1) {
        let is_key = BINDINGS.iter().flat_map(|action| action.keys).any(|key| key.name() == name);
        assert!(is_key, "{name}");
    }
    // View-specific keys are documented in the help.
    let general = BINDINGS.iter().filter(|action| {
        let is_general = matches!(
            action.on,
            BindingScope::Anywhere | BindingScope::Lists | BindingScope::SortableLists
        );
        is_general && !matches!(action.action, KeyAction::Go(_))
    });
    for name in general.map(|action| action.keys[0].name()) {
        // Named keys such as Enter appear without backticks.
        let wanted = if name.len() > 2 { name } else { format!("`{name}`") };
        assert!(MANUAL.contains(&wanted), "{wanted}");
    }
}

#[test]
fn session_is_read_only_until_elevated() {
    let mut session = Session::with_sample();
    session.press("7s");
    assert!(session.shows("read-only session"), "{}", session.text());
    session.press("E");
    assert!(
        session.shows("elevate 15m REASON: request temporary write access"),
        "{}",
        session.text()
    );
    session.press("storm in the west<enter>");
    assert!(matches!(session.effects.last(), Some(Effect::Elevate(..))), "{:?}", session.effects);
    assert!(session.shows("read-only"), "not confirmed yet");
    session.elevate();
    assert!(session.shows("READ-WRITE 15m"), "{}", session.text());
    session.press("2d");
    assert_eq!(session.started_commands(), ["77: site drain dnipro"]);
}

#[test]
fn read_only_session_shows_plan_and_e_elevates() {
    for keys in ["2d", ":site drain dnipro<enter>"] {
        let mut session = Session::with_sample();
        session.press(keys);
        let read = session.effects.iter().find_map(|effect| match effect {
            Effect::ReadPage { number, lines, .. } => Some((*number, lines.concat().join(" "))),
            _ => None,
        });
        let (number, line) = read.expect("a question");
        assert_eq!(line, "site drain dnipro --dry-run");
        assert!(session.shows("read-only session: press E for write access to execute this plan"));
        session.deliver(Message::PageText { number, text: "plan: drain dnipro".into() });
        assert!(session.shows("plan: drain dnipro"), "{}", session.text());
        session.press("j");
        assert!(session.shows("E execute"), "{}", session.text());
        session.press("Estorm<enter>");
        assert!(session.started_commands().is_empty(), "{:?}", session.effects);
        // After elevation, the command runs with a fresh plan and its prompt.
        let until_ms = sample::NOW_MS + 900_000;
        let elevation = stored::Elevation { number: 77, principal: "olena".into(), until_ms };
        session.deliver(Message::Elevated(Ok(elevation)));
        assert_eq!(session.started_commands(), ["77: site drain dnipro"]);
        assert_eq!(session.model.breadcrumbs().len(), 1, "{:?}", session.model.breadcrumbs());
    }
}

#[test]
fn every_view_shows_escape_target_down_to_overview() {
    let mut session = Session::new(APPEARANCE, (80, 24));
    session.deliver_snapshot(sample::snapshot());
    for (keys, back) in [
        ("2", "Esc Overview  ? help"),
        ("<enter>", "Esc Sites  ? help"),
        ("3/bil<enter>", "Esc all rows  ? help"),
        ("<esc>", "Esc Overview  ? help"),
        ("t", "Esc Queues  ? help"),
        ("1", "? help  q quit"),
    ] {
        session.press(keys);
        assert!(session.shows(back), "{keys}: {}", session.text());
    }
    session.press("2<esc>");
    assert_eq!(session.model.view(), &View::Overview);
    let keys = |session: &Session| session.text().lines().last().map(str::to_owned);
    let before = keys(&session);
    session.press("<esc>");
    assert_eq!(keys(&session), before, "nothing hides the keys");
}

#[test]
fn long_running_command_leaves_room_for_hints() {
    let mut session = Session::new(APPEARANCE, (80, 24));
    session.deliver_snapshot(sample::snapshot());
    session.elevate();
    session.press("2D");
    assert!(session.shows("running: drill run site-loss"), "{}", session.text());
    session.wait(Duration::from_secs(6));
    assert!(session.shows("1 running 6  d drain"), "{}", session.text());
    session.deliver(Message::TaskProgress { task: 1, text: "drill 3: lviv is cut off".into() });
    assert!(session.shows("running: drill run site-loss"), "{}", session.text());
}

#[test]
fn outcome_view_shows_progress_of_running_command() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press("2D");
    let refused = Failure {
        code: ErrorCode::NotConfirmed,
        what: "no changes were made".into(),
        why: "the plan was not confirmed".into(),
        remedy: String::new(),
        request: None,
    };
    session.deliver(Message::TaskFinished { task: 1, text: String::new(), failure: Some(refused) });
    session.now += Duration::from_secs(9);
    session.press("D");
    session.deliver(Message::TaskProgress { task: 2, text: "drill 3: dnipro is cut off".into() });
    session.press("v");
    assert!(session.shows("drill 3: dnipro is cut off"), "{}", session.text());
    assert!(!session.shows("E-NOT-CONFIRMED"), "{}", session.text());
    // The same page shows the report once it arrives.
    session.deliver(Message::TaskFinished {
        task: 2,
        text: "# Drill 3\n\n- done".into(),
        failure: None,
    });
    assert!(session.shows("# Drill 3"), "{}", session.text());
    session.press("v");
    assert!(session.shows("E-NOT-CONFIRMED"), "the previous message is shown: {}", session.text());
}

#[test]
fn help_starts_with_current_view_and_row() {
    let mut session = Session::with_sample();
    session.press("2j?");
    // The help starts below the status line, the tabs, the alarm and the frame.
    assert_eq!(session.find("Sites › kyiv"), (2, 4));
    assert_eq!(session.find("`site drain kyiv`").1, 5);
    session.press("<esc>1?");
    assert_eq!(session.find("Overview › billing"), (2, 4));
    // Help opened with `:help` also returns to the previous view.
    session.press("4:help<enter>");
    assert_eq!(session.find("Agents   "), (2, 4));
    session.press("<esc>");
    assert_eq!(session.model.view(), &View::Agents);
}

#[test]
fn tab_completes_queues_sites_nodes_alarms_and_agents() {
    let mut session = Session::with_sample();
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
    // Agents are queried from the node, since the console has only those on screen.
    session.press(":agent move an");
    let requested = |session: &Session| {
        let texts = session.effects.iter().filter_map(|effect| match effect {
            Effect::ReadAgents(text) => Some(text.clone()),
            _ => None,
        });
        texts.collect::<Vec<_>>()
    };
    // One query at a time: first for the empty prefix, then for what was typed in the meantime.
    assert_eq!(requested(&session), [""]);
    session.deliver(Message::Agents(Vec::new()));
    assert_eq!(requested(&session), ["", "an"]);
    let agents = [("andrii-h", "Андрій Гнатюк"), ("anna", "Анна Шевченко")];
    let agents = agents.map(|(id, name)| (id.to_owned(), name.to_owned()));
    session.deliver(Message::Agents(agents.into()));
    assert!(session.shows("andrii-h") && session.shows("Анна Шевченко"), "{}", session.text());
    session.press("n<tab>");
    assert!(session.shows(":agent move anna"), "{}", session.text());
}

#[test]
fn read_only_session_keys_change_nothing() {
    for view in View::MAIN {
        for action in
            bindings_for(&view).filter(|action| matches!(action.action, KeyAction::Command(_)))
        {
            let mut session = Session::with_sample();
            session
                .deliver(Message::AuditLog { number: 0, entries: Ok(vec![sample::audit_entry()]) });
            session.press(&format!(":{}<enter>", view.name()));
            session.deliver_snapshot(sample::snapshot());
            if action.on == BindingScope::Campaign {
                super::operations::select_campaign(&mut session);
            }
            session.deliver(Message::Key(action.keys[0]));
            // These actions change no routing.
            let harmless =
                ["acknowledge", "safe to restart?", "staffing plan", "automatic moves", "unserved"];
            if harmless.contains(&action.name()) {
                continue;
            }
            // Enter advances to the next missing value.
            while let Some(InputLine::Command(typing, _)) = &session.model.input {
                let ends = |option| typing.before_cursor().trim_end().ends_with(option);
                let rest = if ends("--for") || ends("--until") { "1h" } else { "vip" };
                session.press(&format!("{rest}<enter>"));
            }
            assert!(session.started_commands().is_empty(), "{}: {}", view.name(), action.name());
            let text = session.text();
            assert!(
                text.contains("read-only session: press E"),
                "{}: {}: {text}",
                view.name(),
                action.name()
            );
        }
    }
}

#[test]
fn running_command_keeps_previous_elevation_alive() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press("2d");
    session.wait(Duration::from_secs(301));
    let elevation = stored::Elevation { number: 78, until_ms: u64::MAX, ..Default::default() };
    session.deliver(Message::Elevated(Ok(elevation)));
    let steps_down = |effect: &Effect| matches!(effect, Effect::DropElevation(_));
    assert!(!session.effects.iter().any(steps_down), "{:?}", session.effects);
    // An unanswered prompt does not keep the elevation alive.
    session.deliver(Message::Prompt(sample::drain_prompt(1, PromptAnswer::YesOrNo)));
    session.wait(Duration::from_secs(301));
    assert!(session.effects.iter().any(steps_down), "{:?}", session.effects);
}

#[test]
fn idle_session_drops_write_access() {
    let mut session = Session::with_sample();
    session.elevate();
    session.wait(Duration::from_secs(299));
    let stepped_down = |session: &Session| {
        session.effects.iter().any(|effect| matches!(effect, Effect::DropElevation(77)))
    };
    assert!(!stepped_down(&session), "{:?}", session.effects);
    session.wait(Duration::from_secs(1));
    assert!(stepped_down(&session), "{:?}", session.effects);
    session.press("2d");
    assert!(session.started_commands().is_empty());
}

#[test]
fn marked_agents_are_moved_together() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press("4");
    session.deliver_snapshot(sample::snapshot());
    session.press("  m");
    // The line is pre-filled; the operator adds the target.
    assert!(session.shows(":agent move anna ben --to"), "{}", session.text());
    session.press("<enter>");
    assert!(session.shows("a value is required for '--to <QUEUE>'"), "{}", session.text());
    session.press("support<enter>1h<enter>");
    assert_eq!(session.started_commands(), ["77: agent move anna ben --to support --for 1h"]);
    // After a failure, the rows are still marked.
    let refused = Failure {
        code: ErrorCode::NotConfirmed,
        what: "no changes were made".into(),
        why: "the plan was not confirmed".into(),
        remedy: String::new(),
        request: None,
    };
    session.deliver(Message::TaskFinished { task: 1, text: String::new(), failure: Some(refused) });
    assert!(session.shows("2 marked"), "{}", session.text());
    session.press("ms<tab>1h<enter>");
    session.deliver(Message::TaskFinished { task: 2, text: "done".into(), failure: None });
    // The marks stay for the next command, but do not apply once the cursor leaves them.
    assert!(session.shows("2 marked earlier"), "{}", session.text());
    session.press("bjn");
    assert_eq!(
        session.started_commands()[2..],
        ["77: agent end-move anna ben", "77: agent not-ready oksana-b"]
    );
    session.press(" ");
    assert!(session.shows("1 marked"), "{}", session.text());
}

#[test]
fn keys_do_not_act_on_removed_rows() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press("2");
    let mut answer = sample::snapshot();
    answer.cluster.as_mut().expect("a cluster").sites.remove(0);
    session.deliver_snapshot(answer);
    session.press("d");
    assert!(session.started_commands().is_empty(), "{:?}", session.started_commands());
    assert!(session.shows("that row is no longer listed"), "{}", session.text());
    session.press("jd");
    assert_eq!(session.started_commands(), ["77: site drain lviv"]);
}

#[test]
fn cyrillic_layout_maps_shortcuts_but_not_text() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press("2");
    session.press("ов");
    assert_eq!(session.started_commands(), ["77: site drain kyiv"]);
    session.press("/Київ");
    assert!(session.shows("/Київ") && session.shows("Київ"), "{}", session.text());
}

#[test]
fn filter_is_kept_per_view() {
    let mut session = Session::with_sample();
    session.press("2/lviv<enter>3");
    assert!(session.shows("billing"));
    session.press("2");
    assert!(session.shows("1 of 1  /lviv"), "{}", session.text());
    session.press("<esc>");
    assert!(session.shows("of 3") && !session.shows("/lviv"), "{}", session.text());
    session.effects.clear();
    session.press("4/ann site:kyiv is:ready");
    let Some(Effect::Subscribe(request)) = session.effects.last() else { panic!() };
    let Some(Rows::Agents(agents)) = &request.rows else { panic!("{request:?}") };
    assert_eq!((agents.text.as_str(), agents.site.as_deref()), ("ann", Some("kyiv")));
    assert_eq!(
        (agents.presence.as_deref(), agents.doing.as_deref()),
        (Some("ready"), Some("ready"))
    );
    session.press("<esc>/is:talking");
    let Some(Effect::Subscribe(request)) = session.effects.last() else { panic!() };
    let Some(Rows::Agents(agents)) = &request.rows else { panic!("{request:?}") };
    assert_eq!((agents.presence.as_deref(), agents.doing.as_deref()), (None, Some("talking")));
}

#[test]
fn agent_filter_matches_displayed_columns() {
    let words = |filter: &str| {
        let mut session = Session::with_sample();
        session.press(&format!("4/{filter}"));
        let Some(Rows::Agents(agents)) = &session.model.last_subscription.rows else { panic!() };
        let words = agents.words.iter().map(|word| (word.text.clone(), word.means.join(" ")));
        (words.collect::<Vec<_>>(), agents.doing.clone())
    };
    let word = |text: &str, means: &str| (text.to_owned(), means.to_owned());
    assert_eq!(words("lviv supp"), (vec![word("lviv", ""), word("supp", "")], None));
    assert_eq!(words("talking"), (vec![word("talking", "talking")], None));
    assert_eq!(words("break"), (vec![word("break", "said")], None));
    assert_eq!(words("long"), (vec![word("long", "long")], None));
    assert_eq!(words("not ready"), (vec![], Some("not-ready".into())));
    let talking = Language::Ukrainian.scope(|| words("говор"));
    assert_eq!(talking, (vec![word("говор", "talking")], None));
}

#[test]
fn contact_filter_matches_wait_reason() {
    let means = |filter: &str| {
        let mut session = Session::with_sample();
        session.press(&format!("3<enter>/{filter}"));
        let Some(Rows::Contacts(contacts)) = &session.model.last_subscription.rows else {
            panic!()
        };
        contacts.words.iter().map(|word| word.means.join(" ")).collect::<Vec<_>>()
    };
    assert_eq!(means("lacking english"), ["skill-missing", ""]);
    assert!(means("agents busy").iter().all(|means| means.contains("busy")));
    assert_eq!(means("busy"), ["busy"]);
    assert_eq!(means("lviv"), ["unreachable"], "the site's agents are unreachable");
    assert_eq!(means("ingress serves"), ["stranded", "nobody"]);
}

#[test]
fn prompt_captures_all_keys() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press("2d");
    let Some(Effect::Run { task, .. }) = session.effects.last() else { panic!() };
    let task = *task;
    session.deliver(Message::Prompt(sample::drain_prompt(
        task,
        PromptAnswer::Text(TextInput::default()),
    )));
    assert!(session.shows("quorumcall site drain dnipro") && session.shows("plan: drain dnipro"));
    session.effects.clear();
    session.press("dnipro<enter>");
    let Some(Effect::Answer { text, .. }) = session.effects.last() else { panic!() };
    assert_eq!(text.as_deref(), Some("dnipro"));
}

#[test]
fn commands_prompt_one_at_a_time() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press("2djd");
    let prompt = |task| {
        Message::Prompt(sample::drain_prompt(task, PromptAnswer::Text(TextInput::default())))
    };
    session.deliver(prompt(1));
    session.deliver(prompt(2));
    session.press("dnipro<enter>");
    // The first command may prompt again, for example for a reason, so text typed now must not go
    // to the second.
    assert!(!session.shows("plan: drain"), "{}", session.text());
    session.deliver(prompt(1));
    session.effects.clear();
    session.press("storm<enter>");
    let Some(Effect::Answer { task, text }) = session.effects.last() else { panic!() };
    assert_eq!((*task, text.as_deref()), (1, Some("storm")));
    session.deliver(Message::TaskFinished { task: 1, text: "done".into(), failure: None });
    assert!(session.shows("plan: drain"), "the second command runs next");
}

#[test]
fn typed_ahead_reason_does_not_trigger_shortcuts() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press("3o");
    session.deliver(Message::Prompt(sample::drain_prompt(1, PromptAnswer::YesOrNo)));
    session.now += Duration::from_secs(1);
    // `c` would close the queue, and `q` would quit.
    session.press("ycalls are quick");
    assert_eq!(session.started_commands(), ["77: queue reopen billing"]);
    let answer = PromptAnswer::Text(TextInput::default());
    let why = CommandPrompt { text: String::new(), ..sample::drain_prompt(1, answer) };
    session.deliver(Message::Prompt(why));
    session.press("<enter>");
    let Some(Effect::Answer { text, .. }) = session.effects.last() else { panic!() };
    assert_eq!(text.as_deref(), Some("calls are quick"));
    // Afterwards, keys act as shortcuts again.
    session.press("2");
    assert_eq!(session.model.view(), &View::Sites);

    let mut session = Session::with_sample();
    session.press("7aquickly");
    session.deliver(Message::Prompt(sample::drain_prompt(
        1,
        PromptAnswer::Text(TextInput::default()),
    )));
    session.press("<enter>");
    let Some(Effect::Answer { text, .. }) = session.effects.last() else { panic!() };
    assert_eq!(text.as_deref(), Some("quickly"));
}

#[test]
fn running_command_is_not_started_twice() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press("2d");
    assert!(session.shows("running: site drain dnipro"), "{}", session.text());
    session.press("d");
    assert!(session.shows("already in progress"), "{}", session.text());
    assert_eq!(session.started_commands().len(), 1);
}

#[test]
fn filter_can_be_pasted() {
    let mut session = Session::with_sample();
    session.press("2/");
    session.deliver(Message::Pasted("lviv".into()));
    session.press("<enter>");
    assert!(session.shows("1 of 1  /lviv"), "{}", session.text());
}

#[test]
fn confirmation_requires_time_to_read_plan() {
    let mut session = Session::with_sample();
    let mut requested = |keys: &str, after: u64| {
        session.effects.clear();
        session.deliver(Message::Prompt(sample::drain_prompt(1, PromptAnswer::YesOrNo)));
        session.now += Duration::from_millis(after);
        session.press(keys);
        let answer = session.effects.iter().find_map(|effect| match effect {
            Effect::Answer { text, .. } => Some(text.is_some()),
            _ => None,
        });
        session.press("n");
        answer
    };
    // Enter defaults to no.
    for no in ["<enter>", "n", "<esc>"] {
        assert_eq!(requested(no, 1_000), Some(false), "{no}");
    }
    assert_eq!(requested("y", 1_000), Some(true));
    assert_eq!(requested("y", 100), None, "the confirmation was for another action");
}

#[test]
fn cyrillic_letter_does_not_answer_prompt() {
    let mut session = Session::with_sample();
    session.deliver(Message::Prompt(sample::drain_prompt(1, PromptAnswer::YesOrNo)));
    session.now += Duration::from_secs(1);
    session.effects.clear();
    // These letters are on the `y` and `n` keys.
    session.press("нт");
    assert!(session.effects.is_empty(), "{:?}", session.effects);
    assert!(session.shows("use a Latin layout: y or n"), "{}", session.text());
    session.press("y");
    assert!(matches!(session.effects[..], [Effect::Answer { text: Some(_), .. }]));
}

#[test]
fn prompt_waits_until_typing_ends() {
    let mut session = Session::with_sample();
    session.press(":site show ky");
    session.deliver(Message::Prompt(sample::drain_prompt(1, PromptAnswer::YesOrNo)));
    session.now += Duration::from_secs(5);
    session.press("y");
    assert!(session.shows(":site show kyy") && !session.shows("plan: drain"), "{}", session.text());
    session.press("<esc>");
    assert!(session.shows("plan: drain"));
}

#[test]
fn rows_of_previous_list_are_ignored() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press("4");
    let of_before = proto::api::v1::FollowResponse { tag: 0, ..sample::snapshot() };
    session.deliver(Message::Snapshot { response: Box::new(of_before), received_at: session.now });
    assert!(session.shows("loading") && !session.shows("anna"), "{}", session.text());
    session.press("r");
    assert!(session.started_commands().is_empty());
    assert!(session.shows("the list is still loading"), "{}", session.text());
    session.deliver_snapshot(sample::snapshot());
    assert!(session.shows("anna"), "{}", session.text());
    // The list is kept behind a text view, so that keys work immediately on return.
    session.press("?<esc>r");
    assert_eq!(session.started_commands(), ["77: agent ready anna"]);
}

#[test]
fn quitting_during_command_needs_second_press() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press("2dq");
    assert!(session.shows("q again to quit"), "{}", session.text());
    assert!(!session.effects.iter().any(|effect| matches!(effect, Effect::Quit)));
    session.press("q");
    assert!(session.effects.iter().any(|effect| matches!(effect, Effect::Quit)));
}

#[test]
fn unknown_outcome_is_reported_and_not_retried() {
    let mut session = Session::with_sample();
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
    session.deliver(Message::TaskFinished { task, text, failure: Some(failure) });
    assert!(session.shows("nobody knows yet"), "{}", session.text());
    session.wait(Duration::from_secs(60));
    session.press("3j:step-down<enter>");
    assert!(
        session.shows("OUTCOME UNKNOWN: site drain dnipro"),
        "the warning persists across other actions"
    );
    assert!(session.started_commands().is_empty());
    session.press("v");
    assert!(session.shows("$ quorumcall site drain dnipro"), "{}", session.text());
    assert!(!session.shows("OUTCOME UNKNOWN"), "the warning was acknowledged");
}

#[test]
fn unknown_outcome_is_looked_up_until_resolved() {
    let start_session = || {
        let mut session = Session::with_sample();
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
        session.deliver(Message::TaskFinished { task: 1, text, failure: Some(failure) });
        session.effects.clear();
        session.wait(Duration::from_secs(1));
        let requested = matches!(
            &session.effects[..],
            [Effect::LookUp { task: 1, request: RequestId(0x0a1b) }]
        );
        assert!(requested, "{:?}", session.effects);
        session
    };
    let mut session = start_session();
    session.deliver(Message::LookupResult { task: 1, record: RequestRecord::None });
    session.press("v");
    assert!(session.shows("OUTCOME UNKNOWN"), "a lookup does not clear the warning");
    session.deliver(Message::LookupResult { task: 1, record: RequestRecord::Applied });
    assert!(
        !session.shows("OUTCOME UNKNOWN") && session.shows("site drain dnipro: it was applied")
    );

    // The cluster rejects a request that arrives this late.
    let mut session = start_session();
    session.wait(Duration::from_secs(601));
    session.deliver(Message::LookupResult { task: 1, record: RequestRecord::Unavailable });
    assert!(session.shows("OUTCOME UNKNOWN"), "{}", session.text());
    session.deliver(Message::LookupResult { task: 1, record: RequestRecord::None });
    assert!(session.shows("it was not applied, and will not be"), "{}", session.text());
}

#[test]
fn page_awaits_one_response_and_ignores_stale_ones() {
    let mut session = Session::with_sample();
    session.press("2<enter>");
    let read = |effect: &Effect| match effect {
        Effect::ReadPage { number, .. } => Some(*number),
        _ => None,
    };
    let requested = |session: &Session| session.effects.iter().filter_map(read).collect::<Vec<_>>();
    session.wait(Duration::from_secs(9));
    assert_eq!(requested(&session).len(), 1);
    let first = requested(&session)[0];
    session.press("<esc>j<enter>");
    assert_eq!(requested(&session).len(), 2);
    session.deliver(Message::PageText { number: first, text: "of the first".into() });
    assert!(session.shows("loading"), "{}", session.text());
    session.deliver(Message::PageText {
        number: requested(&session)[1],
        text: "of the second".into(),
    });
    assert!(session.shows("of the second"), "{}", session.text());
}

#[test]
fn slow_page_is_refreshed_less_often() {
    // The response time in milliseconds, and the seconds between requests.
    for (took, again) in [(100, 2), (600, 6), (9_000, 30)] {
        let mut session = Session::with_sample();
        session.press(":report queues --from 30d<enter>");
        let number = session.model.page.in_flight.expect("a question");
        session.now += Duration::from_millis(took);
        session.deliver(Message::PageText { number, text: "all of it".into() });
        session.effects.clear();
        let reads = |session: &Session| {
            session.effects.iter().any(|effect| matches!(effect, Effect::ReadPage { .. }))
        };
        session.wait(Duration::from_millis(again * 1_000 - took - 1));
        assert!(!reads(&session), "{took}: {:?}", session.effects);
        session.wait(Duration::from_millis(1));
        assert!(reads(&session), "{took}: {:?}", session.effects);
    }
}

#[test]
fn frozen_screen_holds_data_and_shows_indicator() {
    let mut session = Session::with_sample();
    session.press("3z");
    let mut answer = sample::snapshot();
    answer.queues[1].waiting = 4_321;
    session.deliver_snapshot(answer);
    assert!(session.shows("FROZEN") && !session.shows("4321"), "{}", session.text());
    let mut answer = sample::snapshot();
    answer.freshness.as_mut().expect("freshness").age_ms = Some(4_000);
    session.deliver_snapshot(answer);
    assert!(session.shows("NO QUORUM"), "critical warnings are still shown");
    let mut answer = sample::snapshot();
    answer.queues[1].waiting = 4_321;
    session.deliver_snapshot(answer);
    session.press("z");
    assert!(session.shows("4321") && !session.shows("FROZEN"), "{}", session.text());
}

#[test]
fn frozen_screen_loads_requested_rows() {
    let mut session = Session::with_sample();
    session.press("4");
    session.deliver_snapshot(sample::snapshot());
    session.press("z/ann<enter>");
    assert!(session.shows("loading") && session.shows("FROZEN"), "{}", session.text());
    session.deliver_snapshot(sample::snapshot());
    assert!(session.shows("anna"), "{}", session.text());
    session.deliver_snapshot(proto::api::v1::FollowResponse {
        agents: Vec::new(),
        ..sample::snapshot()
    });
    assert!(session.shows("anna") && session.shows("FROZEN"), "{}", session.text());
}

#[test]
fn undo_key_cancels_operation() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press("6");
    session.deliver_snapshot(sample::draining_snapshot());
    assert!(session.shows("u undo"), "{}", session.text());
    session.press("u");
    assert_eq!(
        session.started_commands(),
        ["77: site cancel-drain lviv"],
        "the plan is shown first"
    );
}

#[test]
fn agents_sort_by_state_by_default() {
    let mut session = Session::with_sample();
    session.press("4");
    let Some(Rows::Agents(agents)) = &session.model.last_subscription.rows else { panic!() };
    assert_eq!(agents.order(), AgentOrder::Presence);
    session.press(">>>");
    let Some(Rows::Agents(agents)) = &session.model.last_subscription.rows else { panic!() };
    assert_eq!(agents.newer_order(), AgentOrder::LetRing);
    // After the last column, the order returns to id.
    session.press(">>>");
    let Some(Rows::Agents(agents)) = &session.model.last_subscription.rows else { panic!() };
    assert_eq!(agents.order(), AgentOrder::Unspecified);
}

#[test]
fn only_rows_near_viewport_are_requested() {
    let mut session = Session::with_sample();
    session.press("4");
    let Some(Effect::Subscribe(request)) = session.effects.last() else { panic!() };
    let Some(Rows::Agents(agents)) = &request.rows else { panic!("{request:?}") };
    assert!(agents.skip == 0 && agents.size < 200, "{agents:?}");
    let mut answer = sample::snapshot();
    answer.total = 10_000;
    session.deliver_snapshot(answer);
    session.press("G");
    let Some(Effect::Subscribe(request)) = session.effects.last() else { panic!() };
    let Some(Rows::Agents(agents)) = &request.rows else { panic!("{request:?}") };
    assert!(agents.skip > 9_900 && agents.size < 200, "{agents:?}");
}

#[test]
fn row_is_selected_after_filtering_or_returning() {
    let mut session = Session::with_sample();
    session.press("4");
    session.deliver_snapshot(sample::snapshot());
    session.press("/ben<enter>");
    // The old list's rows are still loaded, but none is selected.
    assert_eq!(session.model.selected(), None);
    let mut found = sample::snapshot();
    found.agents.retain(|agent| agent.config.as_ref().is_some_and(|config| config.id == "ben"));
    assert_eq!(found.agents.len(), 1);
    session.deliver_snapshot(found.clone());
    session.press("<enter>");
    assert!(session.shows("Agents › agent show ben"), "{}", session.text());
    // Ben has disappeared in the meantime, so the cursor takes the row in his place.
    session.press("<esc>");
    session.deliver_snapshot(sample::snapshot());
    assert!(session.model.selected().is_some());
}

#[test]
fn draft_is_restored_after_browsing_history() {
    let mut session = Session::with_sample();
    session.press(":queues<enter>:agent move anna<up>");
    assert!(session.shows(":queues"), "{}", session.text());
    session.press("<down>");
    assert!(session.shows(":agent move anna"), "{}", session.text());
    session.press("<down>");
    assert!(session.shows(":agent move anna"), "{}", session.text());
}

#[test]
fn overlong_reason_is_kept_for_editing() {
    let mut session = Session::with_sample();
    session.deliver(Message::Prompt(sample::drain_prompt(
        1,
        PromptAnswer::Text(TextInput::default()),
    )));
    session.press(&"ї".repeat(101));
    session.effects.clear();
    session.press("<enter>");
    assert!(session.effects.is_empty() && session.shows("2 bytes too long"), "{}", session.text());
}

#[test]
fn opening_running_command_does_not_restart_it() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press(":snapshot save /tmp/a<enter>6");
    session.deliver_snapshot(sample::snapshot());
    session.press("/snapshot<enter>");
    session.effects.clear();
    session.press("<enter>");
    assert!(session.effects.is_empty(), "{:?}", session.effects);
    assert!(session.shows("no further details for this row"), "{}", session.text());
}

#[test]
fn webhook_alarm_opens_webhook_list() {
    let mut session = Session::with_sample();
    let mut answer = sample::snapshot();
    answer.cluster.as_mut().expect("a cluster").alarms[0].id = "webhook-missed:crm".into();
    session.deliver_snapshot(answer);
    session.press("7/crm<enter><enter>");
    assert_eq!(session.model.view().title(), "webhook list");
}

#[test]
fn audit_entry_is_found_by_request_id() {
    let mut session = Session::with_sample();
    session.press("8");
    session.deliver(Message::AuditLog { number: 0, entries: Ok(vec![sample::audit_entry()]) });
    let request = sample::audit_entry().request.clone().expect("a request");
    session.press(&format!("/{request}<enter><enter>"));
    let title = format!("Audit › audit list --request {request}");
    assert!(session.shows(&title), "{}", session.text());
}

#[test]
fn times_use_centre_time_zone() {
    let mut session = Session::with_sample();
    let mut answer = sample::snapshot();
    answer.freshness.as_mut().expect("the response includes its freshness").time_zone =
        "Europe/Kyiv".into();
    session.deliver_snapshot(answer);
    session.press("8");
    session.deliver(Message::AuditLog { number: 0, entries: Ok(vec![sample::audit_entry()]) });
    assert!(session.shows("2027-02-01 11:50:00+02"), "{}", session.text());
}

#[test]
fn audit_entries_appear_after_restore_despite_lower_indices() {
    let mut session = Session::with_sample();
    let board_of = |epoch| {
        let mut answer = sample::snapshot();
        let freshness = answer.freshness.as_mut().expect("the response includes its freshness");
        freshness.token = Some(api::Token { epoch, ..Default::default() });
        answer
    };
    let audit_log = |index| {
        let mut entry = sample::audit_entry();
        entry.index = index;
        Message::AuditLog { number: 0, entries: Ok(vec![entry]) }
    };
    let shown =
        |session: &Session| session.model.audit_log.as_ref().map(|entries| entries[0].index);
    session.press("8");
    session.deliver_snapshot(board_of(1));
    session.deliver(audit_log(1_000));
    session.deliver_snapshot(board_of(1));
    assert_eq!(shown(&session), Some(1_000));
    session.deliver_snapshot(board_of(77));
    session.deliver(audit_log(12));
    assert_eq!(shown(&session), Some(12));
}
