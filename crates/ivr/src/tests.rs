use std::sync::Arc;

use acd::config::{Language, Priority};
use acd::features::ivr::*;
use acd::ids::{CalendarId, ContactId, PromptId, QueueId};
use acd::text::Label;
use acd::time::Millis;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

use crate::speech::resolve;
use crate::*;

fn id(step: &str) -> StepId {
    StepId::new(step).unwrap()
}

fn name(attribute: &str) -> AttributeName {
    AttributeName::new(attribute).unwrap()
}

fn prompt(prompt: &str) -> PromptId {
    PromptId::new(prompt).unwrap()
}

fn support() -> QueueId {
    QueueId::new("support").unwrap()
}

fn cases(cases: &[(&str, &str)]) -> Vec<FlowCase> {
    let case = |(value, next): &(&str, &str)| FlowCase {
        value: Label::new(value).unwrap(),
        next: id(next),
    };
    cases.iter().map(case).collect()
}

/// Returns a step that plays the prompt of its own name.
fn spoken(step: &str, action: Action) -> FlowStep {
    FlowStep { play: vec![Speech::Prompt { prompt: prompt(step) }], ..silent(step, action) }
}

fn silent(step: &str, action: Action) -> FlowStep {
    FlowStep { id: id(step), play: Vec::new(), is_self_service: false, action }
}

fn flow_of(steps: Vec<FlowStep>) -> Flow {
    let (id, name) = (FlowId::new("main").unwrap(), Label::new("Main").unwrap());
    Flow { id, name, language: Language::new("uk").ok(), steps }
}

fn bank() -> Arc<Flow> {
    let invalid = vec![Speech::Prompt { prompt: prompt("invalid") }];
    let retry = || InputRetry { attempts: 2, invalid: invalid.clone(), ..InputRetry::default() };
    let input = |attribute, (digits_min, digits_max), is_sensitive, next| Action::Input {
        attribute: name(attribute),
        digits_min,
        digits_max,
        is_sensitive,
        retry: retry(),
        next: id(next),
        otherwise: id("agent"),
    };
    let calendar = CalendarId::new("office").unwrap();
    let keys = cases(&[("1", "account"), ("2", "callback"), ("9", "english")]);
    let balance = Speech::Number { attribute: name("balance") };
    let flow = flow_of(vec![
        silent("hours", Action::Hours { calendar, open: id("menu"), closed: id("closed") }),
        spoken("closed", Action::HangUp {}),
        spoken("menu", Action::Menu { keys, retry: retry(), otherwise: id("agent") }),
        silent(
            "english",
            Action::SetLanguage { language: Language::new("en").unwrap(), next: id("menu") },
        ),
        spoken("account", input("account", (2, 4), false, "pin")),
        spoken("pin", input("pin", (2, 2), true, "crm")),
        silent(
            "crm",
            Action::Lookup {
                queue: support(),
                next: id("tier"),
                otherwise: id("account"),
                on_error: id("agent"),
            },
        ),
        silent(
            "tier",
            Action::Branch {
                attribute: name("tier"),
                cases: cases(&[("gold", "agent")]),
                otherwise: id("balance"),
            },
        ),
        FlowStep {
            play: vec![balance],
            is_self_service: true,
            ..silent("balance", Action::Goto { next: id("menu") })
        },
        silent(
            "callback",
            Action::Callback { queue: support(), next: id("closed"), otherwise: id("agent") },
        ),
        silent("agent", Action::Enqueue { queue: support(), priority: Priority::default() }),
    ]);
    flow.validate().unwrap();
    Arc::new(flow)
}

struct Caller {
    session: Session,
    instruction: Instruction,
}

impl Caller {
    fn resume(progress: Progress, is_open: bool) -> Self {
        let from = Attributes::from([("from".into(), "+380441234567".into())]);
        let (session, instruction) = Session::start(bank(), progress, from, &|_| is_open);
        Self { session, instruction }
    }

    fn new() -> Self {
        Self::resume(Progress::default(), true)
    }

    fn send(&mut self, input: Input) -> &mut Self {
        if let Some(instruction) = self.session.handle(input, &|_| true) {
            self.instruction = instruction;
        }
        self
    }

    fn press(&mut self, keys: &str) -> &mut Self {
        keys.chars().fold(self, |caller, key| caller.send(Input::Key(key)))
    }

    fn stay_silent(&mut self) -> &mut Self {
        self.send(Input::Played).send(Input::Timeout)
    }

    fn find(&mut self, attributes: &[(&str, &str)]) -> &mut Self {
        let attributes =
            attributes.iter().map(|(name, value)| (name.to_string(), value.to_string()));
        self.send(Input::Lookup(LookupResult::Found(attributes.collect())))
    }

    #[track_caller]
    fn assert_hears(&mut self, prompts: &[&str]) -> &mut Self {
        let prompts = prompts.iter().map(|id| Utterance::Prompt(prompt(id)));
        assert_eq!(self.instruction, Instruction::Play(prompts.collect()));
        self
    }

    fn attribute(&self, name: &str) -> Option<String> {
        let attributes = self.session.progress().contact_attributes();
        attributes.into_iter().find(|(other, _)| other == name).map(|(_, value)| value)
    }

    fn end(&self) -> (String, IvrOutcome) {
        let summary = self.session.summary(ContactId::new("call-1").unwrap());
        (summary.step.to_string(), summary.outcome)
    }
}

#[test]
fn closed_hours_end_the_call_after_the_message() {
    let mut caller = Caller::resume(Progress::default(), false);
    caller.assert_hears(&["closed"]).press("1").assert_hears(&["closed"]).send(Input::Played);
    assert_eq!(caller.instruction, Instruction::Exit(Exit::HangUp));
    assert_eq!(caller.end(), ("closed".into(), IvrOutcome::Disconnected));
}

#[test]
fn menu_repeats_and_then_falls_through() {
    let mut silent = Caller::new();
    silent.stay_silent().assert_hears(&["menu"]).stay_silent();
    assert_eq!(silent.attribute("ivr").unwrap(), "hours=open; menu=timeout");
    assert_eq!(silent.end(), ("agent".into(), IvrOutcome::Queued));

    let mut wrong = Caller::new();
    wrong.press("5").assert_hears(&["invalid", "menu"]);
    assert_eq!(wrong.end(), ("menu".into(), IvrOutcome::Abandoned));
    assert_eq!(wrong.press("*").attribute("ivr").unwrap(), "hours=open; menu=invalid");
}

#[test]
fn language_choice_overrides_the_flows_language() {
    let mut caller = Caller::new();
    assert_eq!(caller.session.language().unwrap().as_str(), "uk");
    caller.press("9").assert_hears(&["menu"]);
    let resumed = Caller::resume(caller.session.progress().clone(), true);
    assert_eq!(resumed.session.language().unwrap().as_str(), "en");
}

#[test]
fn input_ends_by_length_hash_or_timeout() {
    for keys in ["14321", "14321#"] {
        let mut caller = Caller::new();
        assert_eq!(caller.press(keys).assert_hears(&["pin"]).attribute("account").unwrap(), "4321");
    }
    assert_eq!(Caller::new().press("143#").attribute("account").unwrap(), "43");
    assert_eq!(Caller::new().press("143").send(Input::Timeout).attribute("account").unwrap(), "43");
    for too_short in [Input::Key('#'), Input::Key('*'), Input::Timeout] {
        let mut caller = Caller::new();
        caller.press("14").send(too_short).assert_hears(&["invalid", "account"]);
        assert_eq!(caller.press("56#").attribute("account").unwrap(), "56");
    }
}

#[test]
fn sensitive_input_reaches_only_the_lookup() {
    let mut caller = Caller::new();
    caller.press("1432187");
    assert_eq!(caller.instruction, Instruction::Lookup(support()));
    let sent = caller.session.lookup_attributes();
    assert_eq!([&sent["account"], &sent["pin"], &sent["from"]], ["4321", "87", "+380441234567"]);
    assert_eq!(caller.attribute("pin"), None);
    assert!(!serde_json::to_string(caller.session.progress()).unwrap().contains("87"));
}

#[test]
fn card_number_is_sensitive_in_any_input() {
    let mut flow = Flow::clone(&bank());
    for step in &mut flow.steps {
        if let Action::Input { digits_max, is_sensitive: false, .. } = &mut step.action {
            *digits_max = 20;
        }
    }
    let flow = Arc::new(flow);
    let cards = ["5555555555554444", "378282246310005"];
    let (imei, mistyped) = ("356938035643809", "5555555555554445");
    for digits in cards.into_iter().chain([imei, mistyped]) {
        let (session, instruction) =
            Session::start(flow.clone(), Progress::default(), Attributes::new(), &|_| true);
        let mut caller = Caller { session, instruction };
        caller.press("1").press(digits).press("#");
        let is_stored = serde_json::to_string(caller.session.progress()).unwrap().contains(digits);
        assert_eq!(is_stored, !cards.contains(&digits), "{digits}");
        assert_eq!(caller.session.lookup_attributes()["account"], digits);
    }
}

#[test]
fn surplus_keys_of_sensitive_input_are_discarded_until_hash_or_a_pause() {
    let endings: [fn(&mut Caller); 3] = [
        |caller| _ = caller.press("#"),
        |caller| _ = caller.send(Input::Timeout),
        |caller| caller.session.note_typing_pause(),
    ];
    for end_typing in endings {
        let mut caller = Caller::new();
        caller.press("1432187").send(Input::Lookup(LookupResult::NotFound));
        caller.press("66").assert_hears(&["account"]).send(Input::Played).press("66");
        end_typing(&mut caller);
        assert_eq!(caller.press("5555").attribute("account").unwrap(), "5555");
    }
}

#[test]
fn surplus_keys_of_sensitive_input_select_no_menu_option() {
    let mut caller = Caller::new();
    caller.press("14321876").find(&[("balance", "5")]).send(Input::Played);
    caller.press("2").assert_hears(&["menu"]);
}

#[test]
fn menu_after_a_card_number_takes_only_a_key_that_a_pause_follows() {
    let mut flow = Flow::clone(&bank());
    for step in &mut flow.steps {
        match &mut step.action {
            Action::Input { digits_max, is_sensitive: true, .. } => *digits_max = 16,
            Action::Lookup { next, .. } => *next = id("menu"),
            _ => {}
        }
    }
    let enter = |card: &str| {
        let flow = Arc::new(flow.clone());
        let (session, instruction) =
            Session::start(flow, Progress::default(), Attributes::new(), &|_| true);
        let mut caller = Caller { session, instruction };
        caller.press("14321").press(card).find(&[]);
        caller
    };
    let [valid, mistyped] = ["5555555555554444", "5555555555554445"];
    enter(valid).press("1").send(Input::Timeout).assert_hears(&["account"]);
    for (card, surplus) in [(valid, "1228"), (valid, "1#"), (mistyped, "1")] {
        let mut caller = enter(card);
        caller.press(surplus).assert_hears(&["menu"]).stay_silent();
        caller.press("1").assert_hears(&["account"]);
    }
}

#[test]
fn next_flow_neither_sends_nor_stores_earlier_sensitive_input() {
    let (mut first, mut next) = (Caller::new(), Caller::new());
    first.press("1432187");
    next.session.inherit_secrets(first.session.into_secrets().unwrap());
    assert!(!next.session.lookup_attributes().contains_key("pin"));
    next.press("1229").assert_hears(&["menu"]).session.note_typing_pause();
    assert_eq!(next.press("1432196").find(&[("previous", "87")]).attribute("previous"), None);
}

#[test]
fn rest_of_a_slowly_typed_secret_is_discarded() {
    let input = |step, is_sensitive, next| {
        let retry = InputRetry { attempts: 1, ..InputRetry::default() };
        let (attribute, next, otherwise) = (name(step), id(next), id(next));
        let (digits_min, digits_max) = (4, 4);
        let action = Action::Input {
            attribute,
            digits_min,
            digits_max,
            is_sensitive,
            retry,
            next,
            otherwise,
        };
        spoken(step, action)
    };
    let steps = vec![
        input("pin", true, "order"),
        input("order", false, "end"),
        silent("end", Action::HangUp {}),
    ];
    let (session, instruction) =
        Session::start(Arc::new(flow_of(steps)), Progress::default(), Attributes::new(), &|_| true);
    let mut caller = Caller { session, instruction };
    caller.press("12").send(Input::Timeout).session.note_typing_pause();
    caller.press("34").assert_hears(&["order"]).session.note_typing_pause();
    assert_eq!(caller.press("5678").attribute("order").unwrap(), "5678");
}

#[test]
fn crm_can_neither_store_nor_replace_sensitive_input() {
    let mut caller = Caller::new();
    caller.press("1432187").find(&[("pin", "**"), ("code", "8-7"), ("balance", "5")]);
    assert_eq!([caller.attribute("pin"), caller.attribute("code")], [None, None]);
    caller.send(Input::Played).press("1432196");
    assert_eq!(caller.session.lookup_attributes()["pin"], "96");
    assert_eq!(caller.find(&[("previous", "87")]).attribute("previous"), None);
}

#[test]
fn new_input_discards_the_previous_customers_data_even_after_a_restart() {
    let mut caller = Caller::new();
    caller.press("1432187").find(&[("balance", "5"), ("account", "A-4321")]).send(Input::Played);
    let saved = serde_json::to_string(caller.session.progress()).unwrap();
    let mut caller = Caller::resume(serde_json::from_str(&saved).unwrap(), true);
    caller.press("15555").stay_silent().stay_silent();
    assert_eq!(caller.end().1, IvrOutcome::Queued);
    let attributes = [caller.attribute("account"), caller.attribute("balance")];
    assert_eq!(attributes, [Some("5555".into()), None]);
}

#[test]
fn repeated_lookup_discards_its_result_but_other_lookups_add_to_it() {
    let lookup = |step| {
        let [next, otherwise, on_error] = ["menu"; 3].map(id);
        silent(step, Action::Lookup { queue: support(), next, otherwise, on_error })
    };
    let (keys, retry) = (cases(&[("1", "who"), ("2", "order")]), InputRetry::default());
    let menu = spoken("menu", Action::Menu { keys, retry, otherwise: id("end") });
    let steps = vec![menu, lookup("who"), lookup("order"), silent("end", Action::HangUp {})];
    let flow = Arc::new(flow_of(steps));
    let empty = LookupResult::Found(Attributes::new());
    for result in [empty, LookupResult::NotFound, LookupResult::Failed] {
        let (progress, attributes) = Default::default();
        let (session, instruction) = Session::start(flow.clone(), progress, attributes, &|_| true);
        let mut caller = Caller { session, instruction };
        caller.press("1").find(&[("verified", "yes"), ("due", "7")]);
        caller.press("2").find(&[("status", "sent"), ("due", "")]);
        let names: Vec<_> = caller.session.lookup_attributes().into_keys().collect();
        assert_eq!(names, ["status", "verified"]);
        caller.press("1").send(Input::Lookup(result));
        assert_eq!(caller.session.lookup_attributes(), Attributes::new());
    }
}

#[test]
fn hash_after_a_menu_choice_does_not_answer_the_next_question() {
    Caller::new().press("1#").assert_hears(&["account"]);
    Caller::new().press("9#").assert_hears(&["menu"]);
    Caller::new().press("5#").assert_hears(&["invalid", "menu"]);
}

#[test]
fn lookup_result_selects_the_step() {
    let looking_up = || {
        let mut caller = Caller::new();
        caller.press("1432187");
        caller
    };
    looking_up().send(Input::Lookup(LookupResult::NotFound)).assert_hears(&["account"]);
    assert_eq!(looking_up().send(Input::Lookup(LookupResult::Failed)).end().0, "agent");
    let path = looking_up().find(&[("tier", "gold")]).attribute("ivr").unwrap();
    let choices: Vec<_> = parse_path(&path).skip(4).collect();
    assert_eq!(choices, [("crm", "found"), ("tier", "gold")]);
}

#[test]
fn self_service_is_contained_unless_the_caller_goes_on_to_an_agent() {
    let mut caller = Caller::new();
    caller.press("1432187").find(&[("balance", "250")]);
    assert_eq!(caller.instruction, Instruction::Play(vec![Utterance::Number(250)]));
    assert_eq!(caller.send(Input::Played).end(), ("menu".into(), IvrOutcome::Contained));
    assert_eq!(caller.stay_silent().stay_silent().end().1, IvrOutcome::Queued);
}

#[test]
fn unreadable_value_is_not_contained() {
    let mut caller = Caller::new();
    caller.press("1432187").find(&[("balance", "n/a")]);
    assert_ne!(caller.send(Input::Played).end().1, IvrOutcome::Contained);
}

#[test]
fn callback_is_confirmed_only_once_committed() {
    let mut caller = Caller::new();
    assert_eq!(caller.press("2").instruction, Instruction::RequestCallback(support()));
    caller.send(Input::Callback { is_committed: true }).assert_hears(&["closed"]);
    assert_eq!(caller.end().1, IvrOutcome::Callback);
    let rejected = Input::Callback { is_committed: false };
    assert_eq!(Caller::new().press("2").send(rejected).end().1, IvrOutcome::Queued);
}

#[test]
fn resumed_session_repeats_its_step_or_restarts_if_the_step_is_gone() {
    let mut caller = Caller::new();
    let saved = serde_json::to_string(caller.press("143#8").session.progress()).unwrap();
    let mut resumed = Caller::resume(serde_json::from_str(&saved).unwrap(), true);
    assert_eq!(resumed.assert_hears(&["pin"]).attribute("account").unwrap(), "43");
    let renamed = serde_json::from_str(&saved.replace("\"pin\"", "\"code\"")).unwrap();
    Caller::resume(renamed, true).assert_hears(&["menu"]);
}

#[test]
fn long_session_keeps_a_bounded_path() {
    let mut caller = Caller::new();
    caller.press(&"9".repeat(500));
    let summary = caller.session.summary(ContactId::new("call-1").unwrap());
    assert_eq!(summary.choices.len(), limits::CHOICES_MAX);
    assert!(caller.attribute("ivr").unwrap().len() <= 1_000);
}

fn all_readings() -> [Speech; 4] {
    let attribute = || name("value");
    [
        Speech::Number { attribute: attribute() },
        Speech::Amount { attribute: attribute(), unit: prompt("euros"), subunit: prompt("cents") },
        Speech::Digits { attribute: attribute() },
        Speech::Date { attribute: attribute() },
    ]
}

#[test]
fn values_are_read_as_numbers_amounts_digits_and_dates() {
    use Utterance::{Digits, Minus, Month, Number, Prompt, Unreadable};
    let [number, amount, digits, date] = all_readings();
    let (euros, cents) = (|| Prompt(prompt("euros")), || Prompt(prompt("cents")));
    let unreadable = || vec![Unreadable(name("value"))];
    for (speech, value, expected) in [
        (&number, " 42 ", vec![Number(42)]),
        (&number, "-7.0", vec![Minus, Number(7)]),
        (&number, "1000000000", vec![Digits("1000000000".into())]),
        (&number, "1.5", unreadable()),
        (&amount, "1234.5", vec![Number(1234), euros(), Number(50), cents()]),
        (&amount, "-0.07", vec![Minus, Number(0), euros(), Number(7), cents()]),
        (&amount, "19.999", vec![Number(20), euros()]),
        (&amount, "-0.001", vec![Number(0), euros()]),
        (&amount, "1,234", unreadable()),
        (&amount, "", unreadable()),
        (&digits, "+380 (44) 12", vec![Digits("3804412".into())]),
        (&digits, "none", unreadable()),
        (&date, "2027-03-01T09:30:00Z", vec![Number(1), Month(3), Number(2027)]),
        (&date, "2027-02-30", unreadable()),
        (&date, "01/02/2027", unreadable()),
    ] {
        assert_eq!(resolve(speech, |_| Some(value)), expected, "{value:?}");
    }
    assert_eq!(resolve(&number, |_| None), unreadable());
}

/// Generates flows of six steps with random edges, many of which are invalid.
fn any_flow() -> impl Strategy<Value = Flow> {
    let step = (0..7_usize, 0..6_usize, 0..6_usize, any::<bool>());
    prop::collection::vec(step, 6).prop_map(|steps| {
        let steps = steps.into_iter().enumerate().map(|(at, (kind, a, b, is_spoken))| {
            let [own, a, b] = [at, a, b].map(|at| format!("s{at}"));
            let (next, otherwise, retry) = (id(&a), id(&b), InputRetry::default());
            let action = match kind {
                0 => Action::Goto { next },
                1 | 2 => Action::Menu { keys: cases(&[("1", &a)]), retry, otherwise },
                3 => Action::Branch { attribute: name("x"), cases: cases(&[("y", &a)]), otherwise },
                4 => Action::Callback { queue: support(), next, otherwise },
                _ => Action::HangUp {},
            };
            if is_spoken { spoken(&own, action) } else { silent(&own, action) }
        });
        flow_of(steps.collect())
    })
}

proptest! {
    #![proptest_config(Config { rng_seed: RngSeed::Fixed(1), cases: 1_000, ..Config::default() })]

    #[test]
    fn caller_who_stops_pressing_keys_leaves_every_valid_flow(
        flow in any_flow().prop_filter("valid", |flow| flow.validate().is_ok()),
        keys in "[12#]{0,8}",
    ) {
        let (progress, attributes) = Default::default();
        let (session, instruction) = Session::start(Arc::new(flow), progress, attributes, &|_| true);
        let mut caller = Caller { session, instruction };
        caller.press(&keys);
        // Each of the six steps is played and times out three times at most.
        for _ in 0..36 {
            match caller.instruction {
                Instruction::Play(_) => caller.send(Input::Played),
                Instruction::Wait(timeout) => {
                    prop_assert_eq!(timeout, Millis::seconds(5));
                    caller.send(Input::Timeout)
                }
                _ => caller.send(Input::Callback { is_committed: true }),
            };
        }
        prop_assert_eq!(caller.instruction, Instruction::Exit(Exit::HangUp));
    }

    #[test]
    fn any_value_is_read_in_bounded_speech(value in "[-0-9.T:]{0,40}|\\PC{0,20}") {
        for speech in all_readings() {
            prop_assert!((1..=5).contains(&resolve(&speech, |_| Some(&value)).len()));
        }
    }
}
