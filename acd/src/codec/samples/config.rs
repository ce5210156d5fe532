//! Sample configuration commands and objects.

use alloc::vec;
use alloc::vec::Vec;

use super::values::{
    EXPECTED_REVISION, TIMESTAMP, agent, calendar, label, phone, principal, queue, requirements,
    scope, site, skill,
};
use crate::channel::{Channel, Channels, Media, Medium};
use crate::command::{ConfigCommand, Put};
use crate::config::{
    AgentConfig, Assignment, Calendar, CalendarOptions, CallbackRules, Capacity, CardPage, CardUrl,
    ChoiceKey, CodeConfig, CodeList, Grade, GroupRoles, HeadStart, Interval, Language, LookUp,
    Object, Overflow, PrincipalOptions, Priority, Provider, QueueConfig, RecordingRules, Retention,
    ScreenPopRules, ServiceTarget, Settings, SettingsOptions, SiteConfig, SitePolicy, SkillLevel,
    SkillOptions, Step, Strategy, Translation, WebUrl, WholeAgent, WholeCalendar, WholeChoice,
    WholePrincipal, WholeQueue, WholeSettings, WholeSite, WholeSkill,
};
use crate::ids::{ChoiceId, Revision, SiteId, TeamId};
use crate::roles::{Role, Roles};
use crate::scope::Scope;
use crate::text::Label;
use crate::time::{LogTime, Millis};
use crate::timetable::Rules;

pub(super) fn config() -> Vec<ConfigCommand> {
    use ConfigCommand as C;
    let mut samples = Vec::new();
    for config in queue_configs() {
        samples.push(C::PutQueue { config, expected: EXPECTED_REVISION });
    }
    let agent_config = agent_config();
    let unskilled = AgentConfig {
        skills: vec![],
        queues: vec![],
        capacity: Capacity::default(),
        ..agent_config.clone()
    };
    samples.push(C::PutAgent { config: unskilled, expected: None });
    for set in [true, false] {
        let expected = set.then_some(Revision(0));
        samples
            .extend(sample_objects(set).map(|object| C::Put(Put { expected, ..Put::new(object) })));
        samples.extend([
            C::PutQueue { config: QueueConfig::new(queue(), label()), expected },
            C::DeleteQueue { queue: queue(), successor: set.then(queue), expected },
            C::CloseQueue { queue: queue(), until: TIMESTAMP, flush: set, expected },
            C::ReopenQueue { queue: queue(), expected },
            C::PutCalendar { config: opening_hours(set), expected },
            C::DeleteCalendar { calendar: calendar(), expected },
            C::PutSkill { skill: skill(), name: label(), expected },
            C::DeleteSkill { skill: skill(), expected },
            C::PutAgent { config: agent_config.clone(), expected },
            C::DeleteAgent { agent: agent(), expected },
            C::MoveAgent {
                agent: agent(),
                queues: agent_config.queues.clone(),
                home_site: set.then(site),
                duration: set.then_some(Millis::hours(2)),
                expected,
            },
            C::EndMove { agent: agent(), expected },
            C::PutPrincipal {
                principal: principal(),
                roles: if set { Roles::of(&Role::ALL) } else { Roles::NONE },
                site: set.then(site),
                expected,
            },
            C::DeletePrincipal { principal: principal(), expected },
            C::PutScope {
                principal: principal(),
                scope: if set { scope() } else { Scope::default() },
                expected,
            },
            C::PutSettings { settings: settings(set), expected },
            C::PutTimetable {
                of: set.then(calendar),
                rules: set.then(|| Rules::new("09:00-18:00, Київ").unwrap()),
            },
            C::PutRetention {
                keep: Retention {
                    contacts: set.then_some(Millis::days(400)),
                    audit: Some(Millis::days(1_830)),
                    counters: (!set).then_some(Millis::days(3_660)),
                },
                expected,
            },
            C::PutProvider { provider: set.then(provider), expected },
            C::PutCustomerAttributes {
                attributes: if set { vec![label()] } else { vec![] },
                expected,
            },
            C::PutPhone { agent: agent(), phone: set.then(phone), expected },
            C::PutTeams {
                agent: agent(),
                teams: if set { vec![TeamId::new("night").unwrap()] } else { vec![] },
                expected,
            },
            C::PutChoice { config: code(set), expected },
            C::DeleteChoice { list: code(set).list, choice: code(set).id, expected },
            C::PutRecording {
                queue: queue(),
                rules: set.then_some(RecordingRules { share: 20, keep: Millis::days(3_660) }),
                expected,
            },
            C::PutCallbacks {
                queue: queue(),
                rules: CallbackRules { attempts: 2, pause: Millis(7) },
                expected,
            },
            C::PutCard { queue: queue(), rules: screen_pop(set), expected },
        ]);
    }
    samples
}

/// Returns sample configuration objects that are fully populated if `populated`, and minimal
/// otherwise.
fn sample_objects(populated: bool) -> [Object; 8] {
    let billing = WholeQueue::from(QueueConfig::new(queue(), label()));
    let callbacks =
        if populated { CallbackRules { attempts: 2, pause: Millis(7) } } else { billing.callbacks };
    let recording = populated.then_some(RecordingRules { share: 20, keep: Millis::days(3_660) });
    let card = if populated { screen_pop(true) } else { ScreenPopRules::default() };
    let teams = if populated { vec![TeamId::new("night").unwrap()] } else { vec![] };
    let rules = populated.then(|| Rules::new("09:00-18:00, Київ").unwrap());
    [
        WholeSite::from(SiteConfig::new(site(), label())).into(),
        WholeSkill { id: skill(), name: label(), options: SkillOptions::default() }.into(),
        WholeCalendar {
            config: opening_hours(populated),
            rules: rules.clone(),
            options: CalendarOptions::default(),
        }
        .into(),
        WholeQueue { callbacks, recording, card, ..billing }.into(),
        WholeAgent { phone: populated.then(phone), teams, ..agent_config().into() }.into(),
        WholeChoice::from(code(populated)).into(),
        WholePrincipal {
            id: principal(),
            roles: if populated { Roles::of(&Role::ALL) } else { Roles::NONE },
            site: populated.then(site),
            scope: if populated { scope() } else { Scope::default() },
            options: PrincipalOptions::default(),
        }
        .into(),
        WholeSettings {
            config: settings(populated),
            days: rules,
            keep: Retention {
                contacts: populated.then_some(Millis::days(400)),
                ..Retention::default()
            },
            provider: populated.then(provider),
            customer_attributes: if populated { vec![label()] } else { vec![] },
            options: SettingsOptions::default(),
        }
        .into(),
    ]
}

/// Returns a sample screen pop configuration, with an embedded CRM page if `is_page` is set and
/// with a CRM lookup otherwise.
fn screen_pop(is_page: bool) -> ScreenPopRules {
    let url = CardUrl::new("https://crm.example/?phone={from}").unwrap();
    let page = is_page.then_some(CardPage { url, framed: true, by_hand: true });
    let url = WebUrl::new("http://127.0.0.1:8000/").unwrap();
    let addresses = vec!["10.3.0.7".parse().unwrap(), "fd00::7".parse().unwrap()];
    let look_up = (!is_page).then_some(LookUp { url, within: Millis(300), addresses });
    ScreenPopRules { page, look_up }
}

/// Returns a fully populated sample break reason code if `is_break` is set, and a sample
/// disposition code otherwise.
fn code(is_break: bool) -> CodeConfig {
    let names = ["en", "uk"]
        .map(|language| Translation { language: Language::new(language).unwrap(), name: label() });
    CodeConfig {
        list: if is_break { CodeList::Breaks } else { CodeList::Dispositions },
        id: ChoiceId::new("training").unwrap(),
        name: label(),
        names: if is_break { names.into() } else { vec![] },
        key: is_break.then(|| ChoiceKey::new("17").unwrap()),
        is_work: is_break,
        queues: if is_break { vec![] } else { vec![queue()] },
    }
}

/// Returns sample queue configurations that together cover every enum variant used in a queue's
/// configuration.
fn queue_configs() -> Vec<QueueConfig> {
    let policies = [
        SitePolicy::Any,
        SitePolicy::LocalFirst { spill_after: Millis::seconds(20) },
        SitePolicy::Shares(vec![(site(), 600), (SiteId::new("lviv").unwrap(), 400)]),
        SitePolicy::FreeCapacity { hysteresis: 2 },
    ];
    let strategies = [
        Strategy::LongestIdle,
        Strategy::LeastOccupied,
        Strategy::MostSkilled,
        Strategy::RoundRobin,
    ];
    let overflows = [Overflow::Reject, Overflow::Queue(queue()), Overflow::Callback];
    let later = Step {
        after: Millis::seconds(30),
        skills: requirements(),
        sites: vec![site()],
        extra_queues: vec![queue()],
        head_start: Millis::seconds(9),
    };
    let priority = |number| Priority::new(number).unwrap();
    let head_starts =
        vec![(priority(2), HeadStart::By(Millis::seconds(90))), (priority(9), HeadStart::Strict)];
    policies
        .into_iter()
        .zip(strategies)
        .zip(overflows.iter().cycle())
        .map(|((site_policy, strategy), overflow)| QueueConfig {
            id: queue(),
            name: label(),
            channels: Channels::of(&Channel::ALL),
            target: ServiceTarget {
                percent: 80,
                within: Millis(20_001),
                short_abandon: Millis(5_002),
            },
            steps: vec![Step::default(), later.clone()],
            head_starts: head_starts.clone(),
            strategy,
            site_policy,
            offer_timeout: Millis(1),
            connect_timeout: Millis(2),
            cool_down: Millis(3),
            wrap_up: Millis(4),
            handle_max: Millis(5),
            preferred_wait: Millis(6),
            length_max: 7,
            wait_max: Millis(8),
            overflow: overflow.clone(),
            closed: Overflow::Callback,
            calendar: Some(calendar()),
            auto_answer: true,
        })
        .collect()
}

fn agent_config() -> AgentConfig {
    AgentConfig {
        id: agent(),
        name: label(),
        home_site: site(),
        skills: vec![(skill(), SkillLevel::new(10).unwrap())],
        queues: vec![Assignment { queue: queue(), grade: Grade::new(2).unwrap() }],
        capacity: Capacity {
            max: [0, 1, 20, 3],
            interruptible_by: [
                Media::NONE,
                Media::of(&[Medium::Voice]),
                Media::of(&Medium::ALL),
                Media::of(&[Medium::Chat, Medium::Email]),
            ],
        },
    }
}

pub(super) fn opening_hours(any: bool) -> Calendar {
    let interval = |start, end| Interval { start: LogTime(start), end: LogTime(end) };
    let open = if any { vec![interval(0, 1_000), interval(1_000, 5_000)] } else { vec![] };
    Calendar { id: calendar(), name: label(), open, covers_until: TIMESTAMP }
}

fn settings(days: bool) -> Settings {
    Settings {
        unreachable_for: Millis(1),
        orphan_after: Millis(2),
        stranded_for: Millis(3),
        stranded_callback_for: Millis(4),
        calendar_alarm_before: Millis(5),
        day_starts: if days { vec![LogTime(0), TIMESTAMP] } else { vec![] },
    }
}

fn provider() -> Provider {
    let roles = Roles::of(&[Role::Supervisor]);
    let of = |scope| GroupRoles { group: label(), roles, scope };
    Provider {
        name: label(),
        issuer: Label::new("https://id.example/realms/desk").unwrap(),
        client: label(),
        scopes: vec![label()],
        person: label(),
        domain: Some(label()),
        groups: label(),
        roles: vec![of(Some(scope())), of(None)],
    }
}
