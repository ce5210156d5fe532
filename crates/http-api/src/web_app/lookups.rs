//! Supporting data for the agent workspace: the screen pop, today's statistics, queues, contact
//! search, code lists, names and the phone.

use std::collections::BTreeMap;
use std::sync::Arc;

use acd::features::scripts::ScriptRevision;
use axum::extract::State;
use centre_file::ObjectEntry;
use hyper::Response;
use proto::api::v1 as api;
use proto::api::v1::card::{Past, Why};
use proto::api::v1::day::Numbers;
use proto::stored::v1 as stored;
use serde_json::{Value, json};

use super::calls::{accepts_callbacks, home_and_queues_of, phone_of};
use crate::browser::origin::WebAppConfig;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, ok};
use crate::routing::{Access, AppState, Route, WebApp};
use crate::views::{channel, decode_attributes, format_time, outcome, word};

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/seat/card", Access::User, get_screen_pop)
            .calls("Seat/GetCard")
            .with_parameters(&[Parameter::internal("contact"), Parameter::internal("token")]),
        Route::get("/seat/returned", Access::User, get_returned)
            .calls("Seat/GetReturned")
            .with_parameters(&[Parameter::internal("contact")]),
        Route::get("/seat/day", Access::User, get_daily_stats).calls("Seat/GetDay"),
        Route::get("/seat/targets", Access::User, list_targets)
            .calls("Seat/ListTargets")
            .with_parameters(&[Parameter::internal("filter")]),
        Route::get("/seat/queues", Access::User, list_own_queues).calls("Seat/ListOwnQueues"),
        Route::get("/seat/contacts", Access::User, find_contacts)
            .calls("Seat/FindContacts")
            .with_parameters(&[Parameter::internal("customer")]),
        Route::get("/seat/canned-replies", Access::User, list_canned_replies)
            .calls("Seat/ListCannedReplies")
            .with_parameters(&[Parameter::internal("queue")]),
        Route::get("/seat/choices", Access::User, list_codes).calls("Reads/GetRules"),
        Route::get("/seat/names", Access::User, get_names).calls("Seat/GetNames").with_parameters(
            &[
                Parameter::internal("agents"),
                Parameter::internal("queues"),
                Parameter::internal("sites"),
            ],
        ),
        Route::get("/seat/phone", Access::User, get_phone).calls("SignIn/GetPerson"),
        Route::get("/seat/callbacks", Access::User, get_callbacks)
            .calls("SignIn/GetPerson")
            .with_parameters(&[Parameter::internal("queue")]),
    ]
}

async fn get_screen_pop(
    WebApp(web_app): WebApp,
    context: RequestContext,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let contact = query.text("contact").unwrap_or_default().to_owned();
    let token = query.number("token")?;
    Ok(ok(&screen_pop_json(
        &web_app,
        &context.query(api::GetCardRequest { contact, token }).await?,
    )))
}

async fn get_returned(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let contact = query.text("contact").unwrap_or_default().to_owned();
    Ok(ok(&returned_json(&context.query(api::GetReturnedRequest { contact }).await?)))
}

async fn get_daily_stats(context: RequestContext) -> Result<Response<Body>, Problem> {
    let api::Day { own, team, incomplete } = context.query(api::GetDayRequest {}).await?;
    let (own, team) = (stats_json(&own.unwrap_or_default()), team.as_ref().map(stats_json));
    Ok(ok(&json!({ "own": own, "team": team, "incomplete": incomplete })))
}

async fn list_targets(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let filter = query.text("filter").unwrap_or_default().to_owned();
    let api::Targets { queues, colleagues, flows } =
        context.query(api::ListTargetsRequest { filter }).await?;
    let queues = queues.iter().map(queue_json);
    let colleagues = colleagues.iter().map(|agent| {
            json!({ "id": agent.id, "name": agent.name, "ready": agent.ready, "site": agent.site })
        });
    let (queues, colleagues) = (queues.collect::<Vec<_>>(), colleagues.collect::<Vec<_>>());
    let mut targets = json!({ "queues": queues, "colleagues": colleagues });
    if !flows.is_empty() {
        targets["flows"] =
            flows.iter().map(|it| json!({ "id": it.destination, "name": it.name })).collect();
    }
    Ok(ok(&targets))
}

async fn list_own_queues(context: RequestContext) -> Result<Response<Body>, Problem> {
    let api::OwnQueues { queues } = context.query(api::ListOwnQueuesRequest {}).await?;
    let queues = queues.into_iter().map(|queue| {
        let mut shown = queue_json(&queue.status.unwrap_or_default());
        shown["target_ms"] = json!(queue.target_ms);
        shown["urgent_wait_ms"] = json!(queue.urgent_wait_ms);
        shown
    });
    Ok(ok(&json!({ "queues": queues.collect::<Vec<_>>() })))
}

async fn list_canned_replies(
    context: RequestContext,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let queue = query.text("queue").unwrap_or_default().to_owned();
    let replies = context.query(api::ListCannedRepliesRequest { queue }).await?.replies;
    let replies = replies.iter().map(|reply| json!({ "id": reply.id, "text": reply.text }));
    Ok(ok(&json!({ "replies": replies.collect::<Vec<_>>() })))
}

/// Responds with the closed contacts that match the `customer` query parameter. Without that
/// parameter, responds with the agent's own.
async fn find_contacts(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let customer = query.text("customer").map(str::to_owned);
    let api::FoundContacts { contacts, more, incomplete } =
        context.query(api::FindContactsRequest { customer }).await?;
    let contacts = contacts.into_iter().map(|found| {
        let mut shown = past_contact_json(&found.summary.unwrap_or_default());
        shown["contact"] = json!(found.contact);
        shown["name"] = json!(found.name);
        shown["address"] = json!(found.address);
        shown["customer"] = json!(found.customer);
        shown["duration_ms"] = json!(found.duration_ms);
        shown
    });
    let contacts: Vec<_> = contacts.collect();
    Ok(ok(&json!({ "contacts": contacts, "more": more, "incomplete": incomplete })))
}

fn queue_json(queue: &api::targets::Queue) -> Value {
    json!({
        "id": queue.id,
        "name": queue.name,
        "waiting": queue.waiting,
        "longest_wait_ms": queue.longest_wait_ms,
        "open": queue.open,
        "needs_you": queue.needs_you,
        "channels": queue.channels().map(channel).collect::<Vec<_>>(),
    })
}

/// Responds with the options for the agent workspace's menus: break reasons, disposition codes and
/// sites. Also reports the agent's home site, and whether the agent serves a queue whose screen pop
/// opens in a separate window.
async fn list_codes(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
) -> Result<Response<Body>, Problem> {
    let window_queues = state.crm.windowed_pop_queues().await;
    let sites = state.nodes.sites();
    let mut lists = codes_json(&context.query(api::GetRulesRequest {}).await?.choices);
    lists["cities"] = json!(sites);
    let api::Person { principal, agent_name, .. } = context.current_user().await?;
    let (home, queues) = match agent_name {
        Some(_) => home_and_queues_of(&context.client, &principal).await?,
        None => Default::default(),
    };
    lists["home"] = json!(home);
    lists["has_window"] = json!(queues.iter().any(|queue| window_queues.contains(queue)));
    Ok(ok(&lists))
}

/// Responds with the display names of agents, queues and sites. The query parameters `agents`,
/// `queues` and `sites` are comma-separated lists of ids.
async fn get_names(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let ids = |kind: &str| {
        let ids = query.text(kind).unwrap_or_default().split(',');
        ids.filter(|id| !id.is_empty()).map(str::to_owned).collect()
    };
    let (agents, queues, sites) = (ids("agents"), ids("queues"), ids("sites"));
    let request = api::GetNamesRequest { agents, queues, sites };
    Ok(ok(&names_json(&request, context.query(request.clone()).await?)))
}

/// Responds with the signed-in agent's phone settings: the phone's name and site, and whether
/// the agent is phone-only. The JSON fields are the same as in a request to change the phone.
async fn get_phone(context: RequestContext) -> Result<Response<Body>, Problem> {
    let (phone, is_phone_only) = phone_of(&context.client, &context.agent().await?).await?;
    let (name, site) = phone.map(|phone| (phone.name, phone.site)).unzip();
    Ok(ok(&json!({ "phone": name, "site": site, "alone": is_phone_only })))
}

/// Responds with whether agents may schedule callbacks in a queue. The `queue` query parameter
/// names the queue.
async fn get_callbacks(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    context.agent().await?;
    let queue = query.text("queue").unwrap_or_default();
    Ok(ok(&json!({ "taken": accepts_callbacks(&context.client, queue).await? })))
}

fn screen_pop_json(pages: &WebAppConfig, screen_pop: &api::Card) -> Value {
    let why = match screen_pop.why() {
        Why::Unspecified => "next".to_owned(),
        why => word(why.as_str_name(), "WHY"),
    };
    let page = screen_pop.url.as_ref().filter(|url| !pages.is_in_cookie_scope(url));
    if page.is_none() && screen_pop.url.is_some() {
        let queue = &screen_pop.queue_name;
        tracing::warn!(
            queue,
            "not showing the queue's `card_url`: its server would receive users' session cookies"
        );
    }
    let mut shown = json!({
        "queue_name": screen_pop.queue_name,
        "why": why,
        "waited_ms": screen_pop.waited_ms,
        "past": screen_pop.past.iter().map(past_contact_json).collect::<Vec<_>>(),
        "more": screen_pop.more,
        "incomplete": screen_pop.incomplete,
        "page": page.map(|url| json!({ "url": url, "framed": screen_pop.framed, "by_hand": screen_pop.by_hand })),
    });
    if !screen_pop.links.is_empty() {
        let links = screen_pop.links.iter();
        shown["links"] = links.map(|it| json!({ "contact": it.contact, "ids": [it.alias, it.customer], "agent": it.agent })).collect();
    }
    if let Some(script) = script_json(pages, screen_pop) {
        shown["script"] = script;
    }
    shown
}

/// Returns the contact's script in its `centre.toml` form, with the answers so far. Omits links to
/// servers that would receive the agent's session cookie.
fn script_json(pages: &WebAppConfig, screen_pop: &api::Card) -> Option<Value> {
    let ScriptRevision { script, revision, .. } = screen_pop.script.clone()?.try_into().ok()?;
    let mut script = Arc::unwrap_or_clone(script);
    for step in &mut script.steps {
        step.links.retain(|link| !pages.is_in_cookie_scope(link.url.as_str()));
    }
    let answers = screen_pop.script_progress.iter().flat_map(|progress| &progress.answers);
    let answers: BTreeMap<_, _> = answers.map(|answer| (&answer.step, &answer.value)).collect();
    let entry = ObjectEntry::of(&script.into())?;
    Some(json!({ "entry": entry, "revision": revision.0, "answers": answers }))
}

fn returned_json(returned: &api::Returned) -> Value {
    json!({
        "since": format_time(returned.since_ms),
        "queue_name": returned.queue_name,
        "channel": channel(returned.channel()),
        "attributes": decode_attributes(&returned.attributes),
        "colleague": returned.colleague,
    })
}

/// Serialises one entry of a customer's contact history. The agent sees this history when offered a
/// contact.
fn past_contact_json(past: &Past) -> Value {
    json!({
        "arrived_at": format_time(past.arrived_ms),
        "channel": channel(past.channel()),
        "queue": past.queue,
        "outcome": outcome(past.outcome()),
        "agent": past.agent,
        "disposition": past.disposition,
        "notes": past.notes,
        "waited_ms": past.waited_ms,
        "contact": past.contact,
        "messages": past.messages,
        "voicemail": past.is_voicemail,
    })
}

fn stats_json(numbers: &Numbers) -> Value {
    json!({
        "handled": numbers.handled,
        "average_ms": numbers.average_ms,
        "breaks_ms": numbers.breaks_ms,
        "csat": numbers.csat,
    })
}

fn names_json(request: &api::GetNamesRequest, names: api::Names) -> Value {
    let by_id = |ids: &[String], names: Vec<String>| {
        json!(ids.iter().cloned().zip(names).collect::<BTreeMap<_, _>>())
    };
    json!({
        "agents": by_id(&request.agents, names.agents),
        "queues": by_id(&request.queues, names.queues),
        "sites": by_id(&request.sites, names.sites),
    })
}

/// Serialises the break reasons and disposition codes.
fn codes_json(codes: &[stored::ChoiceEntry]) -> Value {
    let of = |list: stored::ChoiceList| {
        let all = codes.iter().filter_map(|entry| Some((entry.config.as_ref()?, entry.options)));
        all.filter(move |(choice, _)| choice.list() == list)
    };
    let names = |choice: &stored::Choice| {
        let names = choice.names.iter().map(|name| (name.language.clone(), name.name.clone()));
        names.collect::<BTreeMap<_, _>>()
    };
    let reasons = of(stored::ChoiceList::Breaks).map(|(choice, _)| {
        let (id, name, is_work) = (&choice.id, &choice.name, choice.is_work);
        let (names, key) = (names(choice), &choice.key);
        json!({ "id": id, "name": name, "names": names, "key": key, "is_work": is_work })
    });
    let dispositions = of(stored::ChoiceList::Dispositions).map(|(choice, options)| {
        let (id, name, queues) = (&choice.id, &choice.name, &choice.queues);
        let (names, key) = (names(choice), &choice.key);
        json!({
            "id": id, "name": name, "names": names, "key": key, "queues": queues,
            "resolves": options.unwrap_or_default().resolves,
        })
    });
    let (reasons, dispositions) = (reasons.collect::<Vec<_>>(), dispositions.collect::<Vec<_>>());
    json!({ "reasons": reasons, "dispositions": dispositions })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn screen_pop_shows_routing_reason_and_history() {
        let odd = "<img src=x onerror=alert(1)>\r\n\u{0}";
        let before = Past {
            outcome: stored::Outcome::Handled.into(),
            notes: odd.to_owned(),
            ..Past::default()
        };
        let known =
            api::Card { why: Why::PassedOn.into(), past: vec![before], ..api::Card::default() };
        let pages = WebAppConfig::of("https://kyiv.desk.example", &[]).expect("good");
        let shown = screen_pop_json(&pages, &known);
        assert_eq!(shown["why"], "passed-on");
        assert_eq!(shown["past"][0]["outcome"], "handled");
        assert_eq!(shown["past"][0]["notes"], odd);
        assert_eq!(screen_pop_json(&pages, &api::Card::default())["why"], "next");
    }

    /// Checks that responses stay compatible with the older web app of commit 5d74c742. A page
    /// served by an older gateway may fail over to this one.
    #[test]
    fn pages_of_5d74c742_find_all_that_they_know() {
        let pages = WebAppConfig::of("https://kyiv.desk.example", &[]).expect("good");
        let known = api::Card { past: vec![Past::default()], ..api::Card::default() };
        let long_ago = "1970-01-01T00:00:00.000Z";
        let past = json!({
            "arrived_at": long_ago, "channel": "unspecified", "queue": "", "outcome": "unspecified",
            "agent": null, "disposition": null, "notes": "", "waited_ms": 0, "contact": "",
            "voicemail": false,
            "messages": 0,
        });
        let expected = json!({
            "queue_name": "", "why": "next", "waited_ms": 0, "past": [past], "more": 0,
            "incomplete": false, "page": null,
        });
        assert_eq!(screen_pop_json(&pages, &known), expected);
        let expected = json!({
            "since": long_ago, "queue_name": "", "channel": "unspecified", "attributes": {},
            "colleague": null,
        });
        assert_eq!(returned_json(&api::Returned::default()), expected);
        let expected = json!({ "handled": 0, "average_ms": null, "breaks_ms": 0, "csat": null });
        assert_eq!(stats_json(&Numbers::default()), expected);
    }

    #[test]
    fn crm_page_is_hidden_if_it_would_receive_session_cookie() {
        let pages = WebAppConfig::of("https://kyiv.desk.example", &["https://lviv.desk.example"]);
        let pages = pages.expect("good");
        let shown = |url: &str| {
            let known =
                api::Card { url: Some(url.to_owned()), framed: true, ..api::Card::default() };
            screen_pop_json(&pages, &known)["page"].clone()
        };
        let url = "https://crm.example/?phone=%2B380441234567";
        assert_eq!(shown(url), json!({ "url": url, "framed": true, "by_hand": false }));
        assert_ne!(shown("https://crm.desk.example/"), Value::Null, "cookies are host-only");
        for near in ["https://desk.example/", "https://Kyiv.desk.example:8443?a", "javascript:a"] {
            assert_eq!(shown(near), Value::Null, "{near}");
        }
    }

    #[test]
    fn code_lists_include_translations() {
        let entry = |list: stored::ChoiceList, id: &str| {
            let name =
                stored::Translation { language: "uk".to_owned(), name: "Обід".to_owned() };
            let config = stored::Choice {
                list: list.into(),
                id: id.to_owned(),
                names: vec![name],
                ..stored::Choice::default()
            };
            stored::ChoiceEntry { config: Some(config), revision: 1, options: None }
        };
        let all = [
            entry(stored::ChoiceList::Breaks, "lunch"),
            entry(stored::ChoiceList::Dispositions, "solved"),
        ];
        let shown = codes_json(&all);
        assert_eq!(shown["reasons"][0]["names"], json!({ "uk": "Обід" }));
        assert_eq!(shown["reasons"].as_array().map(Vec::len), Some(1));
        assert_eq!(shown["dispositions"][0]["id"], "solved");
    }

    #[test]
    fn names_are_keyed_by_id() {
        let id = |id: &str| vec![id.to_owned()];
        let request =
            api::GetNamesRequest { agents: id("anna"), sites: id("kyiv"), ..Default::default() };
        let odd = "Київ <b>\r\n";
        let response = api::Names { agents: id("Anna"), sites: id(odd), ..Default::default() };
        let expected =
            json!({ "agents": { "anna": "Anna" }, "queues": {}, "sites": { "kyiv": odd } });
        assert_eq!(names_json(&request, response), expected);
    }
}
