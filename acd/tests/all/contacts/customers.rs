//! Tests of finding customers by the attributes with which ingresses identify them.

use acd::channel::Channel;
use acd::command::{CompletedNumber, ConfigCommand, Enqueue, Put, Submission};
use acd::config::{NumberPlan, PhoneNumber, SiteConfig, SiteOptions, WholeSettings, WholeSite};
use acd::customer_id::{canonical, lacks_country, plain};
use acd::record::{customer, customers};
use acd::text::Attributes;

use crate::scene::*;

const CALLER: &str = "+380441234567";

fn identify_by(names: &[&str]) -> ConfigCommand {
    let attributes = names.iter().map(|name| label(name)).collect();
    ConfigCommand::PutCustomerAttributes { attributes, expected: None }
}

/// Returns a request that enqueues a call in the `loans` queue, with the name-value pairs in `all`
/// as its attributes.
fn call_with(id: &str, all: &[(&str, &str)]) -> Enqueue {
    let add =
        |known: Attributes, (name, value): &(&str, &str)| known.with_appended(name, value).unwrap();
    let attributes = all.iter().fold(Attributes::default(), add);
    Enqueue { attributes, ..call(id, "loans") }
}

fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("loans"));
    s
}

#[test]
fn customer_is_found_by_each_configured_attribute() {
    let mut s = scene();
    let call = call_with("before", &[("account", "4711")]);
    s.enqueue(call.clone(), "kyiv");
    assert!(s.contact("before").customers().is_empty());

    s.apply_ok("olena", identify_by(&["member", "account"]));
    s.enqueue(call, "kyiv");
    assert!(s.contact("before").customers().is_empty(), "a retry refers to the same contact");
    let too_long = "7".repeat(129);
    for (id, attributes, names, customer) in [
        ("number", vec![("from", CALLER)], vec![CALLER], CALLER),
        ("account", vec![("from", CALLER), ("account", "4711")], vec![CALLER, "4711"], "4711"),
        ("both", vec![("account", "4711"), ("member", "m-7")], vec!["m-7", "4711"], "m-7"),
        ("own", vec![("account", "4711"), ("customer", "anna")], vec!["anna", "4711"], "anna"),
        ("same", vec![("from", CALLER), ("account", CALLER)], vec![CALLER], CALLER),
        ("odd", vec![("from", CALLER), ("account", too_long.as_str())], vec![CALLER], CALLER),
    ] {
        s.enqueue(call_with(id, &attributes), "kyiv");
        assert_eq!(s.contact(id).customers(), names, "{id}");
        s.hang_up(id, "kyiv");
        assert_eq!(s.record(id).customers(), names, "{id}");
        assert_eq!(s.record(id).customer().as_deref(), Some(customer), "{id}");
    }

    s.apply_ok("olena", identify_by(&[]));
    s.enqueue(call_with("after", &[("account", "4711")]), "kyiv");
    assert!(s.contact("after").customers().is_empty());
}

#[test]
fn customer_is_found_when_attributes_are_full() {
    let mut s = scene();
    s.apply_ok("olena", identify_by(&["account"]));
    s.add_ready_agent("anna", "kyiv", &[("loans", 1)]);
    let mut attributes = vec![("account", "4711")];
    attributes.resize(31, ("note", "lost card"));
    let call = call_with("full", &attributes);
    s.enqueue(call.clone(), "kyiv");
    assert_eq!(s.contact("full").customers(), ["4711"]);
    assert!(s.contact("full").attributes == call.attributes, "there is room for a callback");
    s.connect("full");
    s.consult("full", "ask", to_queue("loans"));
    assert_eq!(s.contact("ask").customers(), ["4711"]);
    s.hang_up("ask", "kyiv");
    s.complete("full");
    for id in ["full", "ask"] {
        assert_eq!(s.record(id).customers(), ["4711"], "{id}");
    }
}

#[test]
fn spellings_of_number_or_address_identify_same_customer() {
    for (written, name) in [
        ("+380441234567", CALLER),
        (" +380 (0)44 123-45-67", CALLER),
        ("00380 (44) 123.45.67", CALLER),
        ("tel:+380-44-123-45-67", CALLER),
        ("sip:+380441234567@provider.example", CALLER),
        ("(044) 123-45-67", "0441234567"),
        // Copied from an address book and from a web page.
        ("\u{202a}+380 44 123-45-67\u{202c}", CALLER),
        ("+380\u{a0}44\u{a0}123\u{2011}45\u{2011}67", CALLER),
        ("(044)\u{a0}123\u{2013}45\u{2013}67", "0441234567"),
        ("Anna Koval <Anna.Koval@Example.com>", "anna.koval@example.com"),
        ("mailto:anna.koval@example.com", "anna.koval@example.com"),
        // Removing the punctuation would turn these into different identifiers.
        ("10.11.1.25", "10.11.1.25"),
        ("10025-11", "10025-11"),
        ("01-12345", "01-12345"),
        ("C-17", "C-17"),
        ("201", "201"),
        ("0001234567", "0001234567"),
    ] {
        assert_eq!(plain(written), name, "{written}");
        assert_eq!(plain(name), name, "{written}");
        let from = Attributes::default().with_prepended("from", written).unwrap();
        assert_eq!(customers(Channel::Message, &from), [name], "{written}");
        assert_eq!(customer(Channel::Message, &from).as_deref(), Some(name), "{written}");
    }
}

/// Returns a command that sets the centre's default telephone numbering plan.
pub(crate) fn put_number_plan(numbers: Option<NumberPlan>) -> Put {
    let mut settings = WholeSettings::default();
    settings.options.numbers = numbers;
    Put::new(settings)
}

#[test]
fn ip_address_is_not_completed_as_number() {
    let plan = NumberPlan::new("1");
    assert_eq!(plan.in_full("120.255.50.100"), None);
    assert_eq!(plan.in_full("1 202 555 0100").as_deref(), Some("+12025550100"));
}

#[test]
fn customer_numbers_are_stored_in_full() {
    let mut s = scene();
    let early = call_with("early", &[("from", "0441234567")]);
    s.enqueue(early.clone(), "kyiv");
    s.apply_ok("olena", put_number_plan(Some(NumberPlan::new("380"))));
    s.enqueue(early, "kyiv");
    assert_eq!(
        s.contact("early").customers(),
        ["0441234567"],
        "a retry refers to the same contact"
    );
    let mut calls = Vec::new();
    for (at, (written, name)) in [
        ("0441234567", CALLER),
        ("044-123-45-67", CALLER),
        ("380441234567", CALLER),
        ("tel:(044) 123 45 67", CALLER),
        (CALLER, CALLER),
        ("1234567", "1234567"),
        // A messenger's user id.
        ("38044123456789012", "38044123456789012"),
        ("201", "201"),
        ("anna@example.com", "anna@example.com"),
    ]
    .into_iter()
    .enumerate()
    {
        let id = format!("call-{at}");
        let call = call_with(&id, &[("name", "Anna"), ("from", written), ("callback", written)]);
        s.enqueue(call.clone(), "kyiv");
        assert_eq!(s.contact(&id).customers(), [name], "{written}");
        let stored = s.contact(&id).attributes.value("from");
        assert_eq!(stored.as_deref() == Some(written), written == name, "{written}: {stored:?}");
        calls.push(call);
    }
    // Ids and withheld numbers are left unchanged.
    for (id, attribute, written) in
        [("id", "customer", "0441234567"), ("nobody", "from", "000000000")]
    {
        let call = call_with(id, &[(attribute, written)]);
        s.enqueue(call.clone(), "kyiv");
        assert!(s.contact(id).attributes == call.attributes, "{id}");
    }

    // At another site, the same digits are a different number.
    let config = SiteConfig::new(site("lviv"), label("Berlin"));
    let plan = NumberPlan { area: "30".into(), local_digits: 8, ..NumberPlan::new("49") };
    let options = SiteOptions { numbers: Some(plan), ..SiteOptions::default() };
    s.apply_ok("olena", Put::new(WholeSite { config, options }));
    for (id, written) in [("far", "(030) 12345678"), ("near", "12345678")] {
        s.enqueue(call_with(id, &[("from", written)]), "lviv");
        assert_eq!(s.contact(id).customers(), ["+493012345678"]);
    }

    s.apply_ok("olena", put_number_plan(None));
    for call in calls {
        s.enqueue(call, "kyiv");
    }
    s.enqueue(call_with("after", &[("from", "0441234567")]), "kyiv");
    assert_eq!(s.contact("after").customers(), ["0441234567"]);
}

#[test]
fn customer_attribute_does_not_duplicate_same_number() {
    let mut s = scene();
    s.apply_ok("olena", put_number_plan(Some(NumberPlan::new("380"))));
    s.apply_ok("olena", identify_by(&["phone"]));
    s.enqueue(call_with("same", &[("from", CALLER), ("phone", "0441234567")]), "kyiv");
    assert_eq!(s.contact("same").customers(), [CALLER]);
    s.enqueue(call_with("other", &[("from", CALLER), ("phone", "0441234568")]), "kyiv");
    assert_eq!(s.contact("other").customers(), [CALLER, "0441234568"]);
}

#[test]
fn lookup_matches_full_number_and_earlier_spellings() {
    let mut s = scene();
    let names = |s: &Scene, query: &str| {
        let mut names = s.centre.board().names_of(query);
        names.sort();
        names
    };
    assert_eq!(names(&s, "(044) 123-45-67"), ["0441234567"]);
    let kyiv = ["380441234567", "0441234567", "(044) 123-45-67", "00380 44 123 45 67", CALLER];
    let as_recorded = [CALLER, "0441234567", "380441234567"];
    let dialled_at = |s: &mut Scene, at: &str, numbers: Option<NumberPlan>| {
        let config = SiteConfig::new(site(at), label(at));
        let options = SiteOptions { numbers, ..SiteOptions::default() };
        s.apply_ok("olena", Put::new(WholeSite { config, options }));
    };
    // The number plan comes from the sites or from the settings.
    let local =
        |area: &str| NumberPlan { area: area.into(), local_digits: 7, ..NumberPlan::new("380") };
    dialled_at(&mut s, "kyiv", Some(local("44")));
    dialled_at(&mut s, "lviv", Some(local("32")));
    assert!(kyiv.iter().all(|query| names(&s, query) == as_recorded));
    s.apply_ok("olena", put_number_plan(Some(NumberPlan::new("380"))));
    assert!(kyiv.iter().all(|query| names(&s, query) == as_recorded));
    assert!(names(&s, "044-123-45-67").contains(&CALLER.to_owned()));
    for other in ["+493012345678", "C-17", "4711", "441234567", "1234567", "anna@example.com"] {
        assert_eq!(names(&s, other), [other]);
    }

    // User input is read in the country from the settings, where 030 is a different area.
    dialled_at(&mut s, "lviv", Some(NumberPlan::new("49")));
    assert_eq!(names(&s, "+493012345678"), ["+493012345678", "493012345678"]);
    assert!(names(&s, "03012345678").contains(&"+3803012345678".to_owned()));
    // Some countries have no national prefix.
    let plan = NumberPlan { national: String::new(), local_digits: 10, ..NumberPlan::new("1") };
    s.apply_ok("olena", put_number_plan(Some(plan)));
    assert_eq!(names(&s, "(212) 555-0123"), ["+12125550123", "12125550123", "2125550123"]);
    assert_eq!(names(&s, "2125550123"), ["2125550123"], "the number may be another customer's ID");
}

#[test]
fn number_without_country_code_is_recognised() {
    for short in ["0441234567", "(044) 123-45-67", "380441234567", "1234567"] {
        assert!(lacks_country(short), "{short}");
    }
    for other in
        [CALLER, "00380 44 123 45 67", "201", "0000000000", "anna@example.com", "C-1234567"]
    {
        assert!(!lacks_country(other), "{other}");
    }
}

#[test]
fn withheld_number_identifies_no_customer() {
    for written in [
        "",
        " ",
        "anonymous",
        "Restricted",
        "UNAVAILABLE",
        "<unknown>",
        "anonymous@anonymous.invalid",
        "\"Anonymous\" <sip:anonymous@anonymous.invalid>",
        "sip:unavailable@unknown.invalid",
        "anonymous@192.0.2.7",
        "sip:anonymous@sip.provider.example",
        "sip:restricted@10.0.0.1",
        "anonymous@10.0.0.1:5060",
        "sip:anonymous@anonymous.invalid:5060",
        "<sip:anonymous@anonymous.invalid>;tag=1",
        "sip:unknown@[2001:db8::1]:5060;user=phone",
        // "Anonymous" and "restricted" spelled on a telephone keypad.
        "+266696687",
        "266696687",
        "+7378742833",
        "0000000000",
    ] {
        for attribute in ["from", "customer", "callback"] {
            let attributes = Attributes::default().with_prepended(attribute, written).unwrap();
            assert!(customers(Channel::Voice, &attributes).is_empty(), "{attribute}: {written}");
            assert_eq!(customer(Channel::Voice, &attributes), None, "{attribute}: {written}");
        }
    }
    for somebody in ["anonymous.anna@example.com", "anonymous@example.com"] {
        let from = Attributes::default().with_prepended("from", somebody).unwrap();
        assert_eq!(customers(Channel::Email, &from), [somebody]);
    }
}

#[test]
fn customer_attributes_are_limited_and_unique() {
    let mut s = scene();
    let many: Vec<_> = (0..9).map(|n| format!("id-{n}")).collect();
    let many: Vec<_> = many.iter().map(String::as_str).collect();
    s.apply_ok("olena", identify_by(&many[..8]));
    for (invalid, code) in [
        (&many[..], "limit-reached"),
        (&["account", "member", "account"], "named-twice"),
        (&["a".repeat(65).as_str()], "invalid-config"),
    ] {
        assert_eq!(s.refused("olena", identify_by(invalid)).code(), code);
    }
    assert_eq!(s.centre.customer_attributes().len(), 8);
}

#[test]
fn lookalike_names_share_canonical_form() {
    for (written, name) in [
        ("Анна <Анна@Приклад.УКР>", "анна@приклад.укр"),
        ("АНДРІИ\u{306}@киі\u{308}в.укр", "андрій@київ.укр"),
        ("O’Brien\u{200b}@example.com", "o'brien@example.com"),
        ("STRAẞE@example.de", "straße@example.de"),
        // Ids keep their letter case.
        ("Марʼяна-17", "Мар'яна-17"),
    ] {
        assert_eq!(canonical(written), name);
        let from = Attributes::default().with_appended("from", written).unwrap();
        assert_eq!(customers(Channel::Email, &from), [name]);
    }
    assert_eq!(plain("Анна@Example.com"), "Анна@example.com", "level 4 is frozen");
}

#[test]
fn node_completed_number_is_used_from_level_5() {
    for (level, expected) in [(4, "+493008921800"), (5, "+498921800")] {
        let mut s = Scene::at_level(level);
        s.put_queue(queue_config("loans"));
        let plan = NumberPlan { area: "30".into(), local_digits: 8, ..NumberPlan::new("49") };
        s.apply_ok("olena", put_number_plan(Some(plan)));
        let call = call_with("munich", &[("from", "08921800"), ("callback", "12345678")]);
        let bare = Submission::new(
            principal("edge-kyiv"),
            acd::command::ContactCommand::Enqueue(call).into(),
        );
        assert_eq!(s.centre.numbers_to_complete(&bare).is_some(), level == 5);
        let full = Some(PhoneNumber::new("+498921800").unwrap());
        let numbers = vec![CompletedNumber { written: label("08921800"), full }];
        let completed = Submission { numbers, ..bare.clone() };
        let bytes = acd::codec::encode_submission(&completed);
        assert_eq!(acd::codec::decode_submission(&bytes).as_ref(), Ok(&completed));
        let first = s.submit(completed);
        assert_eq!(s.contact("munich").customers(), [expected, "+493012345678"]);
        assert_eq!(s.submit(bare), first, "a retry through another node is the same request");
    }
}
