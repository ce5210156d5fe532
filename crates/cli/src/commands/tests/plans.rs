//! Checks that plans state the same facts here and in the supervisor web app, whose test reads the
//! same cases (`web/tests/app/plans.test.js`).

use proto::api::v1 as api;
use proto::api::v1::preview_response::fate::State;
use proto::api::v1::preview_response::{AgentFate, Fate, Newcomers};
use proto::stored::v1 as stored;
use serde_json::{Value, json};
use stored::overflow::{Callback, Outcome as Overflow, Reject};
use stored::presence::{Offline, Presence, Ready, Unreachable};
use test_node::{TestNode, preview_with};

use crate::output::time;
use crate::testing::RunCli;

const PLANS: &str = include_str!("../../../../test-support/plans.json");

fn cases(kind: &str) -> Vec<Value> {
    let plans: Value = serde_json::from_str(PLANS).expect("JSON");
    plans[kind].as_array().expect("a list").clone()
}

fn texts(list: &Value) -> Vec<String> {
    let texts = list.as_array().into_iter().flatten();
    texts.map(|text| text.as_str().expect("a text").to_owned()).collect()
}

/// Returns the messages that the CLI should print for a case. `says` has the web app's wording, and
/// `cli_wording` maps each message that the CLI words differently.
fn expected_messages(case: &Value) -> Vec<String> {
    let plans: Value = serde_json::from_str(PLANS).expect("JSON");
    let reword = |web: String| plans["cli_wording"][&web].as_str().map_or(web, str::to_owned);
    texts(&case["says"]).into_iter().map(reword).collect()
}

/// Returns the number in a field, or 0 if it is absent.
fn number(value: &Value) -> u32 {
    value.as_u64().unwrap_or_default() as u32
}

/// Returns a plan's failed preconditions or, if there are none, its consequences.
fn plan_messages(plan: &Value) -> Vec<String> {
    let preconditions = plan["preconditions"].as_array().expect("a list").iter();
    let missing = preconditions.filter(|it| it["holds"] == false).map(|it| it["text"].clone());
    let missing = texts(&Value::Array(missing.collect()));
    if missing.is_empty() { texts(&plan["consequences"]) } else { missing }
}

fn plan(node: &TestNode, args: &[&str]) -> Value {
    node.run(&[args, &["--dry-run", "-o", "json"]].concat()).json()
}

fn channel(word: &Value) -> i32 {
    let word = word.as_str().expect("a word").to_uppercase();
    stored::Channel::from_str_name(&format!("CHANNEL_{word}")).expect("a channel").into()
}

fn overflow(source: &Value) -> Option<stored::Overflow> {
    let outcome = match source["queue"].as_str() {
        Some(other) => Overflow::Queue(other.to_owned()),
        None if source == "callback" => Overflow::Callback(Callback {}),
        None => Overflow::Reject(Reject {}),
    };
    Some(stored::Overflow { outcome: Some(outcome) })
}

fn newcomers(source: &Value) -> Newcomers {
    Newcomers {
        queue: source["queue"].as_str().expect("a queue").to_owned(),
        channels: source["channels"].as_array().expect("a list").iter().map(channel).collect(),
        fate: overflow(&source["fate"]),
    }
}

/// Builds a queue status from the JSON that the gateway sends to the web app.
fn queue(id: &str, source: &Value) -> api::QueueStatus {
    let until = source["closed_until"].as_str();
    let until = until.map(|until| until.parse::<jiff::Timestamp>().expect("a time"));
    let channels = source["channels"].as_array().into_iter().flatten();
    let config = stored::QueueConfig {
        id: id.to_owned(),
        channels: channels.map(channel).collect(),
        closed: overflow(&source["when_closed"]),
        ..Default::default()
    };
    let free = number(&source["free"]);
    api::QueueStatus {
        config: Some(config),
        open: source["open"] != false,
        closed_until_ms: until.map(|until| until.as_millisecond() as u64),
        waiting: number(&source["waiting"]),
        agents: Some(api::AgentCounts { free, ..Default::default() }),
        ..Default::default()
    }
}

/// Builds a node's preview of a change to contact `c-1`.
fn preview(expected: &Value) -> api::PreviewResponse {
    if let Some(code) = expected["refused"].as_str() {
        return preview_with(Err(code));
    }
    preview_with(Ok(Fate {
        queue: expected["queue"].as_str().expect("a queue").to_owned(),
        callback: expected["callback"] == true,
        state: expected["stage"].as_str().map(|stage| State::Stage(stage.to_owned())),
        contacts: 1,
        first: vec!["c-1".to_owned()],
    }))
}

fn agent(state: &Value) -> api::AgentStatus {
    let presence = match state.as_str().expect("a word") {
        "offline" => Presence::Offline(Offline {}),
        "unreachable" => Presence::Unreachable(Unreachable::default()),
        "not-ready" => Presence::NotReady(stored::NotReadyReason::default()),
        _ => Presence::Ready(Ready {}),
    };
    let config = stored::AgentConfig { id: "anna".into(), ..Default::default() };
    api::AgentStatus {
        config: Some(config),
        presence: Some(stored::Presence { presence: Some(presence) }),
        ..Default::default()
    }
}

#[test]
fn queue_closure_plans_match_web_app() {
    let node = TestNode::start();
    for case in cases("queues") {
        let mut inside = node.state();
        inside.canned.queues = vec![queue("billing", &case["queue"])];
        let then = case["then"].as_object().into_iter().flatten();
        let fates = then.map(|(state, contacts)| Fate {
            queue: "billing".to_owned(),
            state: Some(match state.as_str() {
                "flushed" => State::Outcome(stored::Outcome::Flushed.into()),
                stage => State::Stage(stage.to_owned()),
            }),
            contacts: number(contacts).into(),
            ..Fate::default()
        });
        let source = preview_with(Ok(Fate::default()));
        let newcomers = case["newcomers"].as_array().into_iter().flatten().map(newcomers).collect();
        inside.canned.preview =
            Some(api::PreviewResponse { fates: fates.collect(), newcomers, ..source });
        drop(inside);
        let close = ["queue", "close", "billing", "--for", "2h", "--flush"];
        let plan = match case["to"].as_str() {
            Some("closed") => plan(&node, &close[..5]),
            Some("emptied") => plan(&node, &close),
            _ => plan(&node, &["queue", "reopen", "billing"]),
        };
        let plan = &plan["plan"];
        let at = |ms: &Value| ms.as_u64().map(time).unwrap_or_default();
        let (until, before) = (at(&plan["until_ms"]), at(&plan["impact"]["closed_until_ms"]));
        let expected = expected_messages(&case).into_iter();
        let expected =
            expected.map(|text| text.replace("{time}", &until).replace("{before}", &before));
        assert_eq!(plan_messages(plan), expected.collect::<Vec<_>>(), "{case}");
    }
}

#[test]
fn contact_plans_match_web_app() {
    let node = TestNode::start();
    for case in cases("contacts") {
        let source = &case["contact"];
        let waits_as = Some(&source["waits_as"]).filter(|kind| kind.is_string());
        let with = source["agent"].as_str();
        let with =
            with.map(|agent| stored::Engagement { agent: agent.to_owned(), ..Default::default() });
        let contact = api::ContactStatus {
            id: "c-1".into(),
            channel: channel(&source["channel"]),
            waits_as: waits_as.map(channel),
            queue: "billing".into(),
            stage: "queued".into(),
            with,
            ..Default::default()
        };
        let mut inside = node.state();
        inside.canned.preview = Some(preview(&case["then"]));
        inside.canned.contacts = vec![contact];
        inside.canned.queues = vec![queue("general", &case["to"])];
        drop(inside);
        let args = ["contact", "move", "c-1", "--to", "general"];
        let plan = match case["to"].is_null() {
            true => plan(&node, &["contact", "remove", "c-1"]),
            false => plan(&node, &args),
        };
        assert_eq!(plan_messages(&plan["plan"]), expected_messages(&case), "{case}");
    }
}

#[test]
fn agent_state_plans_match_web_app() {
    let node = TestNode::start();
    for case in cases("agents") {
        let then = &case["then"];
        let source = match then["refused"].as_str() {
            Some(code) => preview_with(Err(code)),
            None => preview_with(Ok(Fate::default())),
        };
        let fate = then["presence"].as_str().map(|presence| AgentFate {
            agent: "anna".into(),
            presence: presence.into(),
            once_free: then["once_free"] == true,
            left: number(&then["left"]),
        });
        let mut inside = node.state();
        inside.canned.agents = vec![agent(&case["state"])];
        let agents = fate.into_iter().collect();
        inside.canned.preview = Some(api::PreviewResponse { agents, ..source });
        drop(inside);
        let plan = plan(&node, &["agent", case["to"].as_str().expect("a word"), "anna"]);
        assert_eq!(json!([plan["agents"][0]["then"]]), json!(expected_messages(&case)), "{case}");
    }
}
