use acd::Centre;
use acd::channel::{Channel, Channels, Media, Medium};
use acd::command::{ClusterCommand, Submission};
use acd::config::{
    AgentConfig, HeadStart, NumberPlan, Object, Overflow, QueueConfig, ReturnMode, SitePolicy,
};
use acd::ids::{PrincipalId, SiteId};
use acd::text::Label;
use acd::time::{LogTime, Millis};

use super::*;

/// The current time in tests: 2027-02-01T10:00:00Z.
const NOW: LogTime = LogTime(1_801_476_000_000);

/// A file that uses every kind of value.
const FULL_EXAMPLE: &str = r#"
[settings]
unreachable_for = "3m"
orphan_after = "10m"
stranded_for = "5m"
stranded_callback_for = "1d"
calendar_alarm_before = "30d"
day_starts = ["2027-02-01T00:00:00+02:00", "2027-02-02T00:00:00+02:00"]
customer_attributes = ["member", "account"]
numbers = { country = "380" }

[settings.sign_in]
name = "Example ID"
issuer = "https://id.example"
client = "quorumcall"
scopes = ["email", "offline_access"]
person = "email"
domain = "example.com"
groups = "memberOf"
roles = { leads = ["supervisor", "listener"] }
only = { leads = { queues = ["billing"], sites = ["lviv"] } }

[[site]]
id = "kyiv"
name = "Київ"
return_after = "45s"
leader_priority = 90
island = "10s"
numbers = { country = "380", area = "44", local_digits = 7, international = "00", national = "" }

[[site]]
id = "lviv"
name = "Львів"
return_after = "by-hand"

[[skill]]
id = "english"
name = "English"

[[calendar]]
id = "office"
name = "Office hours"
covers_until = "2027-03-01T00:00:00Z"
open = [
  { from = "2027-02-01T07:00:00Z", to = "2027-02-01T15:00:00Z" },
  { from = "2027-02-02T07:00:00Z", to = "2027-02-02T15:00:00Z" },
]

[[calendar]]
id = "local"
name = "Local hours"
time_zone = "Europe/Kyiv"
holidays = ["2027-08-24"]

[calendar.weekly]
mon = ["09:00-13:00", "14:00-18:00"]
fri = ["22:00-02:00"]
sun = []

[calendar.special]
2027-12-31 = ["09:00-12:00"]

[[queue]]
id = "billing"
name = "Billing"
channels = ["voice", "callback", "chat", "email", "message"]
target = { percent = 90, within = "15s", short_abandon = "3s" }
head_starts = { 2 = "90s", 9 = "strict" }
strategy = "most-skilled"
site_policy = { local-first = { spill_after = "30s" } }
offer_timeout = "18s"
connect_timeout = "25s"
cool_down = "2m"
wrap_up = "0s"
handle_max = "4h"
preferred_wait = "1m30s"
length_max = 500
wait_max = "30m"
overflow = { queue = "general" }
closed = "callback"
calendar = "office"
auto_answer = true
card_url = "https://crm.example/search?phone={from}&id={contact}"
card = "frame"
lookup_url = "https://crm.example/look-up"
lookup_within = "500ms"
lookup_addresses = ["10.3.0.7"]

[[queue.step]]
after = "0s"
skills = { english = 7 }
sites = ["lviv"]

[[queue.step]]
after = "20s"
extra_queues = ["general"]
head_start = "10s"

[[queue]]
id = "general"
name = "General"
site_policy = { shares = { kyiv = 3, lviv = 1 } }
overflow = { queue = "billing" }

[[queue]]
id = "sales"
name = "Sales"
site_policy = { free-capacity = { hysteresis = 2 } }
closed = { queue = "general" }

[[queue]]
id = "spare"
name = "Spare"
site_policy = "any"
overflow = "reject"

[[agent]]
id = "anna"
name = "Anna"
home_site = "lviv"
skills = { english = 9 }
queues = { billing = 1, general = 2 }
capacity = { voice = 1, chat = 2 }
interruptible_by = { chat = ["voice"], email = [] }
phone = { name = "+380321234567", site = "kyiv" }
teams = ["evening"]

[[principal]]
id = "edge-kyiv"
roles = ["ingress"]
site = "kyiv"
only = { teams = ["evening"], sites = ["kyiv"] }

[[principal]]
id = "olena"
roles = ["admin", "operator", "supervisor", "viewer", "gateway"]
"#;

const REFERENCE: &str = include_str!("../../../docs/centre-file.md");

/// The shortest valid queue.
const MINIMAL_QUEUE: &str = "[[queue]]\nid = \"ps\"\nname = \"Regular\"\n";

fn parse(text: &str) -> CentreFile {
    CentreFile::parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

fn error(text: &str) -> CentreFileError {
    CentreFile::parse(text).expect_err("refused")
}

fn objects(file: &CentreFile) -> Vec<Object> {
    file.to_objects(NOW).expect("checked")
}

fn queues(file: &CentreFile) -> Vec<QueueConfig> {
    let config = |object| match object {
        Object::Queue(queue) => Some(queue.config),
        _ => None,
    };
    objects(file).into_iter().filter_map(config).collect()
}

fn agent(file: &CentreFile) -> AgentConfig {
    let config = |object| match object {
        Object::Agent(agent) => Some(agent.config),
        _ => None,
    };
    objects(file).into_iter().find_map(config).expect("an agent")
}

#[test]
fn full_file_round_trips() {
    let file = parse(FULL_EXAMPLE);
    let written = file.to_toml().expect("writable");
    assert_eq!(parse(&written), file, "{written}");
    assert_eq!(parse(&written).to_toml().expect("writable"), written);
    assert_eq!(parse(""), CentreFile::default());
    assert_eq!(CentreFile::default().to_toml().expect("writable"), "");
}

#[test]
fn every_field_reaches_the_configuration() {
    let file = parse(FULL_EXAMPLE);
    let billing = queues(&file).pop().expect("the completed queue comes last");
    assert_eq!(billing.id.as_str(), "billing");
    assert_eq!(billing.channels, Channels::of(&Channel::ALL));
    assert_eq!((billing.target.percent, billing.target.within), (90, Millis::seconds(15)));
    assert_eq!(billing.target.short_abandon, Millis::seconds(3));
    let head_starts: Vec<_> = billing.head_starts.iter().map(|(p, h)| (p.get(), *h)).collect();
    assert_eq!(head_starts, [(2, HeadStart::By(Millis::seconds(90))), (9, HeadStart::Strict)]);
    assert_eq!(billing.site_policy, SitePolicy::LocalFirst { spill_after: Millis::seconds(30) });
    assert_eq!(billing.preferred_wait, Millis::seconds(90));
    assert_eq!((billing.wrap_up, billing.length_max), (Millis::ZERO, 500));
    assert_eq!((billing.closed, billing.auto_answer), (Overflow::Callback, true));
    assert_eq!(billing.calendar.expect("the value is present").as_str(), "office");
    let [first, second] = billing.steps.as_slice() else { panic!("two steps") };
    assert_eq!((first.skills[0].level.get(), first.sites[0].as_str()), (7, "lviv"));
    assert_eq!((second.after, second.head_start), (Millis::seconds(20), Millis::seconds(10)));

    let anna = agent(&file);
    assert_eq!(anna.capacity.max, [1, 2, 5, 3], "e-mail and messages keep their defaults");
    let interruptible = anna.capacity.interruptible_by;
    assert_eq!(interruptible[Medium::Chat.index()], Media::of(&[Medium::Voice]));
    assert_eq!(interruptible[Medium::Email.index()], Media::NONE);
    assert_eq!(anna.queues[1].grade.get(), 2);

    let objects = objects(&file);
    let Object::Site(kyiv) = &objects[0] else { panic!("{:?}", objects[0]) };
    let numbers = kyiv.options.numbers.as_ref().expect("a plan");
    assert_eq!((&*numbers.area, numbers.local_digits, &*numbers.national), ("44", 7, ""));
    let Object::Site(site) = &objects[1] else { panic!("{:?}", objects[1]) };
    assert_eq!((site.config.return_mode, site.config.leader_priority), (ReturnMode::ByHand, 50));
    let Some(Object::Settings(settings)) = objects.last() else { panic!("settings come last") };
    assert_eq!(settings.config.unreachable_for, Millis::minutes(3));
    assert_eq!(settings.config.day_starts[0], LogTime(1_801_432_800_000));
    assert_eq!(settings.options.numbers, Some(NumberPlan::new("380")));
}

#[test]
fn omitted_values_use_state_machine_defaults() {
    let file = parse(MINIMAL_QUEUE);
    let entry = &file.queues[0];
    let expected = QueueConfig::new(entry.id.0.clone(), entry.name.0.clone());
    assert_eq!(queues(&file), [expected]);
    assert_eq!(file.to_toml().expect("writable"), MINIMAL_QUEUE);
}

#[test]
fn commands_are_in_dependency_order() {
    let file = parse(FULL_EXAMPLE);
    let created: Vec<_> = queues(&file)
        .into_iter()
        .map(|queue| {
            let to = match queue.overflow {
                Overflow::Queue(to) => to.as_str().to_owned(),
                other => format!("{other:?}"),
            };
            let extra = queue.steps.iter().map(|step| step.extra_queues.len()).sum::<usize>();
            format!("{} {to} {extra}", queue.id)
        })
        .collect();
    // Billing and general refer to each other, so billing is created in two steps.
    let expected = [
        "billing Reject 0",
        "general billing 0",
        "sales Reject 0",
        "spare Reject 0",
        "billing general 1",
    ];
    assert_eq!(created, expected);
    let kinds: Vec<_> = objects(&file)
        .iter()
        .map(|object| match object {
            Object::Site(_) => "site",
            Object::BackupSettings(_) => "backup",
            Object::ChannelConfig(_) => "channel",
            Object::Skill(_) => "skill",
            Object::Calendar(_) => "calendar",
            Object::Queue(_) => "queue",
            Object::Agent(_) => "agent",
            Object::Script(_) => "script",
            Object::Flow(_) => "flow",
            Object::ScoreCard(_) => "score_card",
            Object::QualityPolicy(_) => "quality_policy",
            Object::Choice(_) => "choice",
            Object::Principal(_) => "principal",
            Object::Settings(_) => "settings",
        })
        .collect();
    let mut order = kinds.clone();
    order.dedup();
    let expected = ["site", "skill", "calendar", "queue", "agent", "principal", "settings"];
    assert_eq!(order, expected);
}

#[test]
fn errors_report_line_and_expected_value() {
    let cases = [
        ("[[queue]]\nid = \"ps\"\nname = \"x\"\nwarp_up = \"5s\"\n", 4, "unknown field `warp_up`"),
        (
            "[[queue]]\nid = \"PS\"\nname = \"x\"\n",
            2,
            "\"PS\" is not a valid queue id: expected up to 63",
        ),
        ("[[queue]]\nid = \"ps\"\n\nname = \"\"\n", 4, "expected 1 to 200 bytes"),
        ("[[queue]]\nid = \"ps\"\nname = \"x\"\nwrap_up = \"5\"\n", 4, "such as \"20s\""),
        ("[[queue]]\nid = \"ps\"\nname = \"x\"\nwrap_up = 5\n", 4, "expected a quoted string"),
        ("[[queue]]\nid = \"ps\"\nname = \"x\"\nchannels = [\"fax\"]\n", 4, "one of voice, chat"),
        (
            "[[queue]]\nid = \"ps\"\nname = \"x\"\nhead_starts = { 10 = \"1s\" }",
            4,
            "expected 0 to 9",
        ),
        (
            "[[queue]]\nid = \"ps\"\nname = \"x\"\noverflow = \"drop\"\n",
            4,
            "unknown variant `drop`",
        ),
        ("[[queue]]\nname = \"x\"\n", 1, "missing field `id`"),
        ("[[site]]\nid = \"a\"\nname = \"x\"\nreturn_after = \"never\"\n", 4, "or \"by-hand\""),
        ("[[site]]\nid = \"a\"\nname = \"x\"\nisland = \"by-hand\"\n", 4, "or \"never\""),
        ("[[principal]]\nid = \"a\"\nroles = [\"node\"]\n", 3, "one of viewer, supervisor"),
        ("[settings]\nday_starts = [\"noon\"]\n", 2, "expected a date, time and offset"),
        ("[[site]]\nid = \"a\nname = \"x\"\n", 2, ""),
        ("[[city]]\nid = \"a\"\n", 1, "unknown field `city`"),
    ];
    for (text, line, part) in cases {
        let CentreFileError::Toml { line: at, message, .. } = error(text) else {
            panic!("unexpected error kind: {text}")
        };
        assert_eq!(at, line, "{text}: {message}");
        assert!(message.contains(part), "{text}: {message}");
    }
}

#[test]
fn errors_are_localised() {
    let text = format!("{MINIMAL_QUEUE}wrap_up = \"5\"\n");
    let (message, typed) = i18n::Language::Ukrainian.scope(|| {
        let typed = "5".parse::<Duration>().expect_err("a duration without a unit is rejected");
        (error(&text).to_string(), typed.to_string())
    });
    assert!(
        message.starts_with("рядок 4, ") && message.contains("некоректна тривалість \"5\""),
        "{message}"
    );
    assert!(typed.starts_with("некоректна тривалість \"5\""), "{typed}");
    let text = format!("{MINIMAL_QUEUE}wrapup = \"5s\"\n");
    let message = i18n::Language::Ukrainian.scope(|| error(&text).to_string());
    assert!(
        message.starts_with("рядок 4, ") && message.contains(": «unknown field `wrapup`"),
        "{message}"
    );
}

#[test]
fn bounded_integers_state_their_real_range() {
    let site = "[[site]]\nid = \"kyiv\"\nname = \"Kyiv\"\n";
    let queue = format!("{site}[[skill]]\nid = \"s\"\nname = \"S\"\n{MINIMAL_QUEUE}");
    let agent = format!("{queue}[[agent]]\nid = \"a\"\nname = \"A\"\nhome_site = \"kyiv\"\n");
    for (head, setting, min, max) in [
        (site, "leader_priority = @", 0, 100),
        ("[settings]\n", "numbers = { country = \"48\", local_digits = @ }", 0, 15),
        (queue.as_str(), "length_max = @", 1, 100_000),
        (queue.as_str(), "callbacks = { attempts = @, pause = \"1m\" }", 1, 20),
        (queue.as_str(), "recording = { share = @, keep = \"1d\" }", 0, 100),
        (queue.as_str(), "target = { percent = @, within = \"20s\" }", 1, 100),
        (queue.as_str(), "site_policy = { shares = { kyiv = @ } }", 1, 1_000),
        (queue.as_str(), "step = [{ after = \"0s\", skills = { s = @ } }]", 1, 10),
        (agent.as_str(), "queues = { ps = @ }", 1, 10),
        (agent.as_str(), "skills = { s = @ }", 1, 10),
        (agent.as_str(), "capacity = { chat = @ }", 0, 20),
    ] {
        let file = |value: &str| format!("{head}{}\n", setting.replace('@', value));
        for value in ["-1", "5000000000", "\"5\""] {
            let message = error(&file(value)).to_string();
            let expected = format!("expected an integer from {min} to {max}, found {value}");
            assert!(message.ends_with(&expected), "{setting}: {message}");
        }
        // The stated range is the one that validation enforces.
        for (value, is_valid) in [(min - 1, false), (min, true), (max, true), (max + 1, false)] {
            let parsed = CentreFile::parse(&file(&i64::to_string(&value)));
            assert_eq!(parsed.is_ok(), is_valid, "{setting}, {value}: {:?}", parsed.err());
        }
    }
}

#[test]
fn validation_errors_name_the_entry() {
    let text = format!("{MINIMAL_QUEUE}length_max = 0\n");
    assert_eq!(
        error(&text).to_string(),
        "queue ps: length_max is 0, but must be between 1 and 100000"
    );
    let text = format!("{MINIMAL_QUEUE}{MINIMAL_QUEUE}");
    assert_eq!(error(&text).to_string(), "queue ps is defined twice");
    let agent = "[[site]]\nid = \"kyiv\"\nname = \"Kyiv\"\n\
                 [[agent]]\nid = \"anna\"\nname = \"Anna\"\nhome_site = \"kyiv\"\n";
    let text = format!("{agent}skills = {{ english = 11 }}\n");
    assert_eq!(
        error(&text).to_string(),
        "agent anna: skill level is 11, but must be between 1 and 10"
    );
}

#[test]
fn customer_attributes_are_limited_and_unique() {
    let error = |names: &str| error(&format!("[settings]\ncustomer_attributes = {names}\n"));
    let many = format!("[{}]", (0..9).map(|n| format!("\"id-{n}\",")).collect::<String>());
    for (names, expected) in [
        (many.as_str(), "limit exceeded: at most 8 attributes that identify customers"),
        ("[\"account\", \"account\"]", "attribute account is listed more than once"),
    ] {
        assert_eq!(error(names).to_string(), format!("settings: {expected}"));
    }
}

#[test]
fn numbering_plan_is_validated() {
    for (numbers, expected) in [
        (
            "{ country = \"+380\" }",
            "a country code must have 1 to 3 digits and must not start with 0",
        ),
        ("{ country = \"380\", national = \"*\" }", "have at most 5 digits"),
        ("{ country = \"380\", area = \"044\" }", "44, not 044"),
        (
            "{ country = \"48\", local_digits = 16 }",
            "local_digits is 16, but must be between 0 and 15",
        ),
    ] {
        let message = error(&format!("[settings]\nnumbers = {numbers}\n")).to_string();
        assert!(message.starts_with("settings: ") && message.ends_with(expected), "{message}");
    }
}

#[test]
fn unsafe_crm_urls_are_rejected() {
    let error = |fields: &str| error(&format!("{MINIMAL_QUEUE}{fields}\n")).to_string();
    for (fields, expected) in [
        ("card_url = \"http://crm.example/{from}\"", "https://"),
        ("card_url = \"https://{from}/\"", "braces"),
        ("lookup_url = \"https://crm.example/a b\"", "must not contain spaces"),
        ("card = \"frame\"", "card requires card_url"),
        ("lookup_within = \"1s\"", "require lookup_url"),
        ("lookup_url = \"http://crm.example/\"", "plain HTTP"),
        ("lookup_url = \"https://crm.example/\"\nlookup_within = \"6s\"", "is 6000"),
    ] {
        assert!(error(fields).starts_with("queue ps: "), "{}", error(fields));
        assert!(error(fields).contains(expected), "{}", error(fields));
    }
}

#[test]
fn dangling_references_are_rejected() {
    for (line, kind, id) in [
        ("calendar = \"office\"", "calendar", "office"),
        ("overflow = { queue = \"general\" }", "queue", "general"),
        ("closed = { queue = \"general\" }", "queue", "general"),
        ("site_policy = { shares = { kyiv = 1 } }", "site", "kyiv"),
        ("step = [{ after = \"0s\", sites = [\"kyiv\"] }]", "site", "kyiv"),
        ("step = [{ after = \"0s\", extra_queues = [\"general\"] }]", "queue", "general"),
        ("step = [{ after = \"0s\", skills = { english = 1 } }]", "skill", "english"),
    ] {
        let error = error(&format!("{MINIMAL_QUEUE}{line}\n"));
        let entry = String::from("queue ps");
        let expected = CentreFileError::UnknownReference { entry, kind, id: id.into() };
        assert_eq!(error, expected, "{line}");
        assert!(error.remedy().contains(id), "{}", error.remedy());
    }
    let unknown_site = "[[agent]]\nid = \"anna\"\nname = \"Anna\"\nhome_site = \"kyiv\"\n";
    assert_eq!(
        error(unknown_site).to_string(),
        "agent anna refers to site kyiv, which is not defined in the file"
    );
    let phone = |phone: &str| {
        let site = "[[site]]\nid = \"kyiv\"\nname = \"Kyiv\"\n";
        format!("{site}{unknown_site}phone = {phone}\n")
    };
    assert_eq!(
        error(&phone("{ name = \"201\", site = \"odesa\" }")).to_string(),
        "agent anna refers to site odesa, which is not defined in the file"
    );
    assert!(error(&phone("\"201\"\nsoftphone = true")).to_string().contains("but not both"));
    assert!(error(&phone("\"browser:borys\"")).to_string().contains("borys"));
    assert!(error(&phone("201")).to_string().contains("{ name ="), "{}", error(&phone("201")));
    assert!(error(&phone("\"2 01\"")).to_string().contains("1 to 64 characters from A-Z"));
    let unknown_site = "[[principal]]\nid = \"edge\"\nroles = [\"ingress\"]\nsite = \"kyiv\"\n";
    assert_eq!(
        error(unknown_site).to_string(),
        "principal edge refers to site kyiv, which is not defined in the file"
    );
    let limited = |only: &str| {
        error(&format!("[[principal]]\nid = \"vera\"\nroles = []\nonly = {only}\n")).to_string()
    };
    assert_eq!(
        limited("{ queues = [\"loans\"] }"),
        "principal vera refers to queue loans, which is not defined in the file"
    );
    assert!(limited("{}").ends_with("the limit is empty"), "{}", limited("{}"));
    let of_group = "[settings.sign_in]\nname = \"ID\"\nissuer = \"https://id.example\"\n\
                    client = \"desk\"\nroles = { leads = [\"supervisor\"] }\n\
                    only = { leads = { sites = [\"odesa\"] } }\n";
    assert_eq!(
        error(of_group).to_string(),
        "group leads refers to site odesa, which is not defined in the file"
    );
}

#[test]
fn reference_example_creates_a_centre() {
    let example = REFERENCE.split("```toml\n").nth(1).and_then(|rest| rest.split("```").next());
    let file = parse(example.expect("an example"));
    let admin = PrincipalId::new("setup").expect("a slug");
    let init = ClusterCommand::Init {
        cluster: Label::new("example").expect("a label"),
        site: SiteId::new("kyiv").expect("a slug"),
        admin: admin.clone(),
        replay: false,
        rules: Some(acd::limits::CLUSTER_VERSION_MAX),
    };
    let commands = file.to_commands(NOW).expect("checked");
    let mut centre = Centre::new();
    for (index, command) in (1..).zip([init.into()].into_iter().chain(commands)) {
        let submission = Submission::new(admin.clone(), command);
        let outcome = centre.apply(index, NOW, submission.clone(), &mut Vec::new());
        assert!(outcome.is_ok(), "{outcome:?} {submission:?}");
    }
    assert_eq!(centre.counts(), (0, 1, 3, 3), "contacts, agents, queues, sites");
}

/// Returns the field names that a TOML table accepts, extracted from the parser's unknown-field
/// error.
fn fields_of(table: &str) -> Vec<String> {
    let CentreFileError::Toml { message, .. } = error(&format!("{table}\nnone = 1\n")) else {
        panic!("unexpected error kind: {table}")
    };
    assert!(message.starts_with("unknown field `none`, expected "), "{table}: {message}");
    message.split('`').skip(3).step_by(2).map(str::to_owned).collect()
}

#[test]
fn reference_documents_every_field() {
    let tables = [
        "[settings]",
        "[settings.sign_in]",
        "[[site]]",
        "[[skill]]",
        "[[calendar]]",
        "[[queue]]",
        "[[queue]]\n[[queue.step]]",
        "[[agent]]",
        "[[break]]",
        "[[disposition]]",
        "[[principal]]",
    ];
    for table in tables {
        for field in fields_of(table) {
            assert!(REFERENCE.contains(&format!("`{field}`")), "{table}: {field}");
        }
    }
}

#[test]
fn all_duration_fields_are_listed_for_json() {
    for table in ["[[queue]]", "[[agent]]"] {
        for field in fields_of(table) {
            let refused = error(&format!("{table}\n{field} = \"none\"\n")).to_string();
            if refused.contains("invalid duration") {
                assert!(object_entry::DURATION_FIELDS.contains(&&*field), "{table}: {field}");
            }
        }
    }
}
