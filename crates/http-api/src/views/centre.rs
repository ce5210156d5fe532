//! Views of queues, agents and sites.

use std::collections::BTreeMap;

use client::counters::{AgentCounts, QueueCounters, Target, share};
use client::labels::not_ready;
use client::live;
use client::record::Channel;
use i18n::{Advice, Language, localise_received};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stored::overflow::Outcome as Overflow;
use stored::presence::Presence;

use super::{Time, format_time};

/// All queues.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline, description = "")]
pub(crate) struct Queues {
    pub queues: Vec<Queue>,
}

/// A page of agents.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline, description = "")]
pub(crate) struct Agents {
    pub agents: Vec<Agent>,
    /// Total count across all pages.
    pub total: u64,
}

/// All sites.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline, description = "")]
pub(crate) struct Sites {
    pub sites: Vec<Site>,
    /// Active alarms, excluding shelved ones.
    pub alarms: Vec<Alarm>,
    /// The centre's time zone, such as Europe/Kyiv; empty for UTC.
    pub time_zone: String,
}

/// An alarm.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub(crate) struct Alarm {
    /// Translations, keyed by language code.
    texts: BTreeMap<String, String>,
    /// What the alarm means, and when it clears.
    meaning: String,
    /// Translations, keyed by language code.
    meanings: BTreeMap<String, String>,
    /// Suggested first command, without the `quorumcall` prefix. An ellipsis marks a part to fill
    /// in.
    command: String,
    /// Suggested command if none of the queue's agents is on a break; null for other kinds of
    /// alarm.
    command_without_breaks: Option<String>,
    #[serde(flatten)]
    now: live::Alarm,
}

/// Current state of a queue.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Queue {
    pub queue: String,
    channels: Vec<Channel>,
    /// End of a closure by a supervisor or operator; null if there is none.
    closed_until: Option<Time>,
    /// Handling of contacts that arrive while the queue is closed: rejection, callback or overflow
    /// to another queue.
    when_closed: WhenClosed,
    with_agents: u32,
    longest_wait_ms: Option<u64>,
    expected_wait_ms: Option<u64>,
    /// Service-level target: the share of contacts to answer within a threshold. The threshold is
    /// that of the queue's first channel among voice, callback, chat, message and e-mail.
    target: Option<Target>,
    /// Answered within target / offered, over the last 15 minutes; null if no wait ended in them.
    service_level: Option<f64>,
    #[serde(flatten)]
    now: live::Queue,
}

/// A queue's `closed` rule, as written in `centre.toml`.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(inline)]
pub(crate) enum WhenClosed {
    Reject,
    Callback,
    Queue(String),
}

impl From<Option<stored::Overflow>> for WhenClosed {
    fn from(overflow: Option<stored::Overflow>) -> Self {
        match overflow.and_then(|overflow| overflow.outcome) {
            Some(Overflow::Queue(other)) => Self::Queue(other),
            Some(Overflow::Callback(_)) => Self::Callback,
            Some(Overflow::Reject(_)) | None => Self::Reject,
        }
    }
}

/// An agent and the agent's current activity.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Agent {
    pub agent: String,
    /// The agent's usual queues, ignoring any temporary move.
    queues: Vec<String>,
    /// Temporary move to other queues; null if there is none.
    moved: Option<Moved>,
    /// Agent state: talking, writing, connecting, ringing, on-hold, wrap-up, ready, not-ready,
    /// unreachable or offline.
    state: String,
    since: Option<Time>,
    /// Not-ready reason given by the agent or a supervisor.
    reason: Option<String>,
    /// Source of the not-ready reason (rona: the agent missed a call); null if the agent is ready
    /// or absent.
    reason_kind: Option<ReasonKind>,
    /// Principal who set the agent to ready or not ready; null if set by the agent or
    /// automatically.
    set_by: Option<String>,
    contacts: Vec<Work>,
    #[serde(flatten)]
    details: Option<Details>,
    #[serde(flatten)]
    now: live::Agent,
}

/// Details needed to plan a move.
#[derive(Debug, Serialize, JsonSchema)]
struct Details {
    /// Revision, incremented on each change to the agent. Omitted from lists.
    revision: u64,
    /// The agent's usual queues with their grades, ignoring any temporary move. Omitted from lists.
    usual_queues: BTreeMap<String, Grade>,
}

/// An agent's priority for a queue: agents with grade 1 are chosen first.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub(crate) struct Grade(#[schemars(range(min = 1, max = 10))] pub u32);

#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline)]
struct Moved {
    queues: BTreeMap<String, Grade>,
    home_site: String,
    until: Option<Time>,
}

/// A contact assigned to an agent.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline)]
struct Work {
    contact: String,
    queue: String,
    state: String,
}

/// Source of an agent's not-ready reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline, extend(
    "enum" = ["logged-in", "rona", "said", "supervisor", "phone-off", "other-call", "other"]
))]
pub(crate) struct ReasonKind(&'static str);

/// Current state of a site.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Site {
    site: String,
    /// Time at which the site was lost; null if it is not lost.
    lost_since: Option<Time>,
    with_agents: u32,
    agents: AgentCounts,
    #[serde(flatten)]
    now: live::Site,
}

/// Returns a queue's service level from the counters of one 15-minute interval, or `None` if no
/// contact finished waiting in that interval.
pub(crate) fn service_level(counters: stored::QueueCounters) -> Option<f64> {
    share(QueueCounters::of(Some(counters)).sums().service_level().negative)
}

/// Returns a queue's combined service level over the current and previous 15-minute intervals, for
/// a node that reports no rolling window.
fn combined_service_level(metrics: &stored::QueueMetrics) -> Option<f64> {
    let [running, mut both] = [&metrics.interval, &metrics.previous]
        .map(|counters| *QueueCounters::of(counters.clone()).sums());
    both.merge(&running);
    share(both.service_level().negative)
}

pub(crate) fn queue(queue: &api::QueueStatus) -> Queue {
    let config = queue.config.clone().unwrap_or_default();
    let channels = config.channels().map(Into::into).collect();
    Queue {
        queue: config.id,
        channels,
        closed_until: queue.closed_until_ms.and_then(format_time),
        when_closed: config.closed.into(),
        with_agents: queue.connected,
        longest_wait_ms: queue.oldest_wait_ms,
        expected_wait_ms: queue.expected_head_of_line_ms,
        target: config.target.map(|target| Target {
            percent: target.percent,
            within_ms: queue.threshold_ms.unwrap_or(target.within_ms),
        }),
        service_level: match &queue.rolling {
            Some(rolling) => rolling.counters.clone().and_then(service_level),
            None => queue.metrics.as_ref().and_then(combined_service_level),
        },
        now: queue.into(),
    }
}

/// Splits an agent's not-ready reason into its kind and its optional text, as shown in the HTTP
/// API.
pub(crate) fn reason_kind_and_text(reason: &stored::NotReadyReason) -> (ReasonKind, Option<&str>) {
    let (kind, text) = not_ready(reason).unwrap_or(("other", None));
    (ReasonKind(kind), text)
}

/// Returns the JSON summary of an agent, as shown in agent lists.
pub(crate) fn agent(agent: &api::AgentStatus) -> Agent {
    let config = agent.config.clone().unwrap_or_default();
    let presence = agent.presence.as_ref().and_then(|presence| presence.presence.as_ref());
    let why = match presence {
        Some(Presence::NotReady(why)) => Some(reason_kind_and_text(why)),
        _ => None,
    };
    let (reason_kind, text) = why.unzip();
    let work = |work: &api::agent_status::AgentWork| Work {
        contact: work.contact.clone(),
        queue: work.queue.clone(),
        state: work.stage.clone(),
    };
    let moved = |moved: &stored::TemporaryMove| Moved {
        queues: queue_grades(&moved.queues),
        home_site: moved.home_site.clone(),
        until: format_time(moved.until_ms),
    };
    Agent {
        agent: config.id,
        queues: config.queues.into_iter().map(|served| served.queue).collect(),
        moved: agent.moved.as_ref().map(moved),
        state: agent.doing.clone(),
        since: format_time(agent.doing_since_ms),
        reason: text.flatten().map(str::to_owned),
        reason_kind,
        set_by: agent.set_by.clone(),
        contacts: agent.work.iter().map(work).collect(),
        details: None,
        now: agent.into(),
    }
}

/// Converts an agent's queue assignments into a map from queue id to grade (the agent's routing
/// priority in that queue).
fn queue_grades(queues: &[stored::Assignment]) -> BTreeMap<String, Grade> {
    queues.iter().map(|served| (served.queue.clone(), Grade(served.grade))).collect()
}

/// Returns the detailed JSON view of an agent. It adds the configuration revision and the usual
/// queues, which a supervisor needs in order to reassign the agent.
pub(crate) fn agent_detail(status: &api::AgentStatus) -> Agent {
    let usual = status.config.as_ref().map_or(&[][..], |config| &config.queues[..]);
    let details = Details { revision: status.revision, usual_queues: queue_grades(usual) };
    Agent { details: Some(details), ..agent(status) }
}

/// Returns the JSON views of the active alarms, omitting shelved (temporarily suppressed) ones.
/// During a failure drill, `drill` holds the isolated site and the drill's id, so that the alarms'
/// advice can take the drill into account.
pub(crate) fn alarm_views(alarms: &[stored::Alarm], drill: Option<(&str, u64)>) -> Vec<Alarm> {
    let open = alarms.iter().filter(|alarm| alarm.shelved_until_ms.is_none());
    let alarm = |alarm: &stored::Alarm| {
        let advice = || Advice::for_alarm_in_drill(drill, &alarm.id);
        let meaning = || advice().map_or("", |advice| advice.explanation).to_owned();
        let (line, otherwise) =
            advice().map(|advice| (advice.line, advice.fallback_command)).unzip();
        let shown = |line: String| line.replace(" _", " …");
        let translated = |words: &dyn Fn() -> String| -> BTreeMap<_, _> {
            let others = [Language::Ukrainian, Language::Russian];
            others.map(|language| (language.code().to_owned(), language.scope(words))).into()
        };
        let text = || localise_received(&alarm.text).into_owned();
        Alarm {
            texts: translated(&text),
            meaning: Language::English.scope(meaning),
            meanings: translated(&meaning),
            command: line.map(shown).unwrap_or_default(),
            command_without_breaks: otherwise.flatten().map(shown),
            now: stored::Alarm { text: Language::English.scope(text), ..alarm.clone() }.into(),
        }
    };
    open.map(alarm).collect()
}

/// Returns the JSON view of a site. If the site is down, the outage's start time is taken from its
/// `site-lost` alarm in `alarms`.
pub(crate) fn site(site: &api::SiteStatus, alarms: &[stored::Alarm]) -> Site {
    let lost = format!("site-lost:{}", site.id);
    let lost = alarms.iter().find(|alarm| alarm.id == lost);
    Site {
        site: site.id.clone(),
        lost_since: lost.and_then(|alarm| format_time(alarm.since_ms)),
        with_agents: site.engaged,
        agents: AgentCounts::of(site.agents),
        now: site.into(),
    }
}

/// Returns the sites that have only witnesses, and so serve no agents. Sorted by id.
pub(crate) fn witness_sites(nodes: &[api::NodeStatus]) -> Vec<String> {
    let nodes = nodes.iter().map(|it| (it.site.clone(), it.role() == stored::NodeRole::Witness));
    acd::members::witness_sites(nodes)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};
    use stored::not_ready_reason::Reason;

    use super::*;

    const AT: u64 = 1_797_877_800_123;

    #[test]
    fn queue_and_site_views_have_expected_fields() {
        let counts = api::AgentCounts {
            free: 1,
            busy: 2,
            not_ready: 3,
            unreachable: 4,
            offline: 5,
            out_of_service: 6,
        };
        let agents = json!({
            "free": 1, "busy": 2, "not_ready": 3, "unreachable": 4, "offline": 5, "out_of_service": 6,
        });
        let target = stored::ServiceTarget { percent: 80, within_ms: 20_000, short_abandon_ms: 0 };
        let config = stored::QueueConfig {
            id: "support".to_owned(),
            name: "Support".to_owned(),
            channels: vec![stored::Channel::Voice.into(), stored::Channel::Callback.into()],
            target: Some(target),
            ..stored::QueueConfig::default()
        };
        let status = api::QueueStatus {
            config: Some(config),
            revision: 7,
            open: true,
            closed_until_ms: Some(AT),
            waiting: 6,
            offered: 1,
            connected: 2,
            stranded: 3,
            oldest_wait_ms: Some(48_000),
            agents: Some(counts),
            expected_head_of_line_ms: Some(9_000),
            unserved: 4,
            ..api::QueueStatus::default()
        };
        let expected = json!({
            "queue": "support", "name": "Support", "channels": ["voice", "callback"], "open": true,
            "closed_until": "2026-12-21T18:30:00.123Z", "when_closed": "reject", "waiting": 6,
            "stranded": 3, "unserved": 4, "offered": 1, "with_agents": 2, "longest_wait_ms": 48_000,
            "expected_wait_ms": 9_000, "target": { "percent": 80, "within_ms": 20_000 },
            "service_level": null, "judged_by": null, "agents": agents, "revision": 7,
        });
        assert_eq!(json!(queue(&status)), expected);

        let status = api::SiteStatus {
            id: "lviv".to_owned(),
            name: "Lviv".to_owned(),
            agents: Some(counts),
            engaged: 2,
            waiting: 6,
            ..api::SiteStatus::default()
        };
        let expected = json!({
            "site": "lviv", "name": "Lviv", "state": "unknown", "lost_since": null, "waiting": 6,
            "with_agents": 2, "agents": agents,
        });
        assert_eq!(json!(site(&status, &[])), expected);
    }

    #[test]
    fn alarm_view_has_owner_and_handover_note() {
        let lost = stored::Alarm {
            id: "site-lost:lviv".to_owned(),
            text: acd::alarm::site_lost("lviv"),
            critical: true,
            since_ms: AT,
            acknowledged_by: Some("petro".to_owned()),
            acknowledged_since_ms: Some(AT),
            note: Some("the carrier looks for the break".to_owned()),
            ..stored::Alarm::default()
        };
        let shelved = stored::Alarm { shelved_until_ms: Some(AT), ..lost.clone() };
        let behind = stored::Alarm { id: "queue-behind:billing".to_owned(), ..lost.clone() };
        let all = [lost, shelved, behind];
        assert_eq!(json!(alarm_views(&all, Some(("lviv", 3))))[0]["command"], "drill show 3");
        let shown = json!(alarm_views(&all, None));
        let alarm = &shown[0];
        assert_eq!(shown.as_array().map(Vec::len), Some(2));
        assert_eq!(alarm["command_without_breaks"], Value::Null);
        assert_eq!(shown[1]["command_without_breaks"], "agent move --to billing --for 1h …");
        assert_eq!((&alarm["id"], &alarm["critical"]), (&json!("site-lost:lviv"), &json!(true)));
        assert_eq!(alarm["acknowledged_since_ms"], AT);
        assert_eq!(alarm["note"], "the carrier looks for the break");
        for (words, begin) in [
            (&alarm["texts"]["uk"], "майданчик lviv недоступний"),
            (&alarm["meaning"], "All nodes at the site are unreachable."),
            (&alarm["meanings"]["uk"], "Усі вузли майданчика недоступні."),
            (&alarm["command"], "site show lviv"),
        ] {
            assert!(words.as_str().is_some_and(|words| words.starts_with(begin)), "{words}");
        }
    }

    #[test]
    fn agent_view_has_expected_fields() {
        let served = |queue: &str, grade| stored::Assignment { queue: queue.to_owned(), grade };
        let config = stored::AgentConfig {
            id: "anna".to_owned(),
            name: "Anna".to_owned(),
            home_site: "lviv".to_owned(),
            queues: vec![served("billing", 2)],
            ..stored::AgentConfig::default()
        };
        let moved = stored::TemporaryMove {
            queues: vec![served("sales", 1)],
            home_site: "kyiv".to_owned(),
            until_ms: AT,
        };
        let why = stored::NotReadyReason { reason: Some(Reason::Supervisor("training".into())) };
        let work = api::agent_status::AgentWork {
            contact: "c-1".to_owned(),
            stage: "wrap-up".to_owned(),
            queue: "billing".to_owned(),
        };
        let status = api::AgentStatus {
            config: Some(config),
            revision: 5,
            presence: Some(stored::Presence { presence: Some(Presence::NotReady(why)) }),
            session: Some(stored::Session { site: "kyiv".to_owned(), ..Default::default() }),
            moved: Some(moved),
            work: vec![work],
            doing: "wrap-up".to_owned(),
            doing_since_ms: AT,
            set_by: Some("olena".to_owned()),
            teams: vec!["north".to_owned()],
            ..api::AgentStatus::default()
        };
        let expected = json!({
            "agent": "anna", "name": "Anna", "home_site": "lviv", "site": "kyiv",
            "queues": ["billing"], "teams": ["north"], "state": "wrap-up",
            "moved": {
                "queues": { "sales": 1 }, "home_site": "kyiv", "until": "2026-12-21T18:30:00.123Z",
            },
            "since": "2026-12-21T18:30:00.123Z", "reason": "training", "reason_kind": "supervisor",
            "set_by": "olena", "revision": 5, "usual_queues": { "billing": 2 },
            "contacts": [{ "contact": "c-1", "queue": "billing", "state": "wrap-up" }],
        });
        assert_eq!(json!(agent_detail(&status)), expected);
    }

    #[test]
    fn queue_view_has_target_and_service_level() {
        let counters = |offered, answered_in_target| {
            Some(stored::QueueCounters { offered, answered_in_target, ..Default::default() })
        };
        let metrics = |offered, answered_in_target| stored::QueueMetrics {
            // 18:15 on that day.
            interval_start_ms: 1_797_876_900_000,
            interval: counters(offered, answered_in_target),
            previous: counters(3, 3),
            ..stored::QueueMetrics::default()
        };
        let mut status =
            api::QueueStatus { metrics: Some(metrics(1, 0)), ..api::QueueStatus::default() };
        let target = stored::ServiceTarget { percent: 80, within_ms: 20_000, short_abandon_ms: 0 };
        let config = stored::QueueConfig { target: Some(target), ..stored::QueueConfig::default() };
        status.config = Some(config);
        let shown = json!(queue(&status));
        let judged_by = json!({ "service_level": 0.75, "from_ms": 1_797_876_000_000_u64 });
        assert_eq!(shown["judged_by"], judged_by, "a single contact is too small a sample");
        assert_eq!(shown["target"], json!({ "percent": 80, "within_ms": 20_000 }));
        status.metrics = Some(metrics(20, 10));
        let shown = json!(queue(&status));
        let judged_by = json!({ "service_level": 0.5, "from_ms": 1_797_876_900_000_u64 });
        assert_eq!(shown["judged_by"], judged_by);
        assert_eq!(
            shown["service_level"], 0.5652,
            "the service level covers both 15-minute intervals, as released"
        );
        status.rolling = Some(api::RollingCounters {
            from_ms: 1_797_876_420_000,
            counters: counters(25, 10),
            ..api::RollingCounters::default()
        });
        let shown = json!(queue(&status));
        let judged_by = json!({ "service_level": 0.4, "from_ms": 1_797_876_420_000_u64 });
        assert_eq!((&shown["judged_by"], &shown["service_level"]), (&judged_by, &json!(0.4)));
        let unused = json!(queue(&api::QueueStatus::default()));
        assert_eq!(unused["service_level"], Value::Null);
    }

    #[test]
    fn queue_view_shows_closed_rule() {
        let shown = |outcome| {
            let closed = Some(stored::Overflow { outcome: Some(outcome) });
            let config = Some(stored::QueueConfig { closed, ..stored::QueueConfig::default() });
            let status = api::QueueStatus { config, ..api::QueueStatus::default() };
            json!(queue(&status).when_closed)
        };
        assert_eq!(shown(Overflow::Queue("general".to_owned())), json!({ "queue": "general" }));
        assert_eq!(shown(Overflow::Callback(stored::overflow::Callback {})), "callback");
        assert_eq!(shown(Overflow::Reject(stored::overflow::Reject {})), "reject");
    }

    #[test]
    fn not_ready_agent_has_reason_and_setter() {
        let why = stored::NotReadyReason { reason: Some(Reason::Supervisor("training".into())) };
        let presence = stored::Presence { presence: Some(Presence::NotReady(why)) };
        let set_by = Some("olena".to_owned());
        let status =
            api::AgentStatus { presence: Some(presence), set_by, ..api::AgentStatus::default() };
        let shown = json!(agent(&status));
        assert_eq!(
            (&shown["reason"], &shown["reason_kind"]),
            (&json!("training"), &json!("supervisor"))
        );
        assert_eq!(shown["set_by"], "olena");
        assert_eq!(agent(&api::AgentStatus::default()).reason_kind, None);
    }

    #[test]
    fn reason_kinds_keep_their_labels() {
        use stored::not_ready_reason::{LoggedIn, OtherCall, PhoneOff, Rona};
        let text = || "training".to_owned();
        for (reason, kind, expected) in [
            (Some(Reason::LoggedIn(LoggedIn {})), "logged-in", None),
            (Some(Reason::Rona(Rona {})), "rona", None),
            (Some(Reason::Said(text())), "said", Some("training")),
            (Some(Reason::Supervisor(text())), "supervisor", Some("training")),
            (Some(Reason::PhoneOff(PhoneOff {})), "phone-off", None),
            (Some(Reason::OtherCall(OtherCall {})), "other-call", None),
            (None, "other", None),
        ] {
            let why = stored::NotReadyReason { reason };
            assert_eq!(json!(super::reason_kind_and_text(&why)), json!([kind, expected]));
        }
    }

    #[test]
    fn moved_agent_has_temporary_and_usual_queues() {
        let assignment = |queue: &str, grade| {
            let queue = queue.to_owned();
            stored::Assignment { queue, grade }
        };
        let config = stored::AgentConfig {
            queues: vec![assignment("billing", 2)],
            ..stored::AgentConfig::default()
        };
        let moved = stored::TemporaryMove {
            queues: vec![assignment("sales", 1)],
            home_site: "lviv".to_owned(),
            until_ms: 1_797_877_800_123,
        };
        let mut status = api::AgentStatus {
            config: Some(config),
            moved: Some(moved),
            revision: 5,
            ..api::AgentStatus::default()
        };
        let shown = json!(agent_detail(&status));
        assert_eq!(shown["usual_queues"], json!({ "billing": 2 }));
        assert_eq!(shown["moved"]["queues"], json!({ "sales": 1 }));
        assert_eq!(shown["moved"]["until"], "2026-12-21T18:30:00.123Z");
        assert_eq!(shown["revision"], 5);
        status.moved = None;
        assert_eq!(json!(agent_detail(&status))["moved"], Value::Null);
    }

    #[test]
    fn site_with_another_node_is_not_a_witness_site() {
        let node = |site: &str, role: stored::NodeRole| api::NodeStatus {
            site: site.to_owned(),
            role: role.into(),
            ..Default::default()
        };
        let (voter, witness) = (stored::NodeRole::Voter, stored::NodeRole::Witness);
        let nodes = [node("kyiv", voter), node("kyiv", witness), node("cloud", witness)];
        assert_eq!(witness_sites(&nodes), ["cloud"]);
    }

    #[test]
    fn lost_site_has_lost_since() {
        let alarm = |id: &str| {
            let since_ms = 1_797_877_800_123;
            stored::Alarm { id: id.to_owned(), since_ms, ..stored::Alarm::default() }
        };
        let alarms = [alarm("site-silent:kyiv"), alarm("site-lost:lviv")];
        let since = |id: &str| {
            let status = api::SiteStatus { id: id.to_owned(), ..api::SiteStatus::default() };
            json!(site(&status, &alarms).lost_since)
        };
        assert_eq!(
            (since("kyiv"), since("lviv")),
            (Value::Null, json!("2026-12-21T18:30:00.123Z"))
        );
    }
}
