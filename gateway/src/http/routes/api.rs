//! The routes of the public API, with their OpenAPI descriptions.

use client::labels::{all, counted_as};
use proto::api::v1::{CountedAs, ReportSubject};
use proto::stored::v1 as stored;
use serde_json::{Map, Value, json};

use super::{Asks, Does, Parameter, Route, Supervises, route, text};
use crate::http::answer::Done;
use crate::http::centre::NewState;
use crate::http::contacts::{NewContact, PutIn};
use crate::http::curves::{Curves, HOURS, HOURS_MAX};
use crate::http::reports::parameters::{
    COMPARE_DAYS_MAX, CONTACTS_MAX, REPEAT_DAYS, REPEAT_DAYS_MAX,
};
use crate::http::reports::{ClosedContacts, Report, States};
use crate::http::supervision::{Ear, EarlyEnd, Move};
use crate::http::views::{
    Agent, Agents, AsOf, Contact, Contacts, Offers, Queue, Queues, Records, Site, Sites, channel,
    outcome,
};
use crate::http::waiting::{Closure, NewQueue, Removal};
use crate::http::webhooks::{NewWebhook, Registered, Webhook, Webhooks};

const READER_ROLES: &str = "Needs one of the roles viewer, supervisor, operator, admin, gateway.";
const COUNTERS: &str =
    "Needs one of the roles viewer, supervisor, operator, admin, gateway, wallboard.";
const REPORT_DESCRIPTION: &str = "Needs one of the roles viewer, supervisor, operator, admin, gateway. At most 400 days and 100,000 rows, in whole quarters of an hour.";
const INGRESS_ROLES: &str = "Needs one of the roles ingress, gateway.";
const SUPERVISOR_ROLES: &str =
    "Needs the role supervisor, and a session instead of a key. It stands in the audit trail.";
const CLOSE_ROLES: &str = "Needs one of the roles supervisor, operator, and a session instead of a key. It stands in the audit trail.";
const WEBHOOK_READER_ROLES: &str = "Needs one of the roles operator, admin, gateway.";

/// Response statuses, with their descriptions.
type Statuses = &'static [(u16, &'static str)];

const LIVE_STATUSES: Statuses =
    &[(200, "As it is now; `as_of` is the moment up to which that holds.")];
const REPORT_STATUSES: Statuses = &[(200, "What was counted until `as_of`.")];

const FROM: Parameter = text(
    "from",
    "The beginning: a day of the centre's calendar, as `2026-12-21`, or a time of RFC 3339. Without it, the beginning of today.",
);
const TO: Parameter = text(
    "to",
    "The end, written like the beginning; of a day it is the first moment. Without it, now.",
);
const BY: Parameter = text(
    "by",
    "A row for each interval of this length: `15m`, `30m`, `1h` …, `day` or `week`. Whole quarters of an hour, of which a whole \
     number makes 24 hours, or weeks from Monday on. Without it, one row for all of the time.",
);
const NEXT: Parameter = text("after", "The `next` of the page before.");
const SKIP: Parameter = Parameter {
    name: "skip",
    about: "Leaves out as many.",
    schema: || json!({ "type": "integer", "minimum": 0 }),
};
const LIMIT: Parameter = Parameter {
    name: "limit",
    about: "Most on a page.",
    schema: || json!({ "type": "integer", "minimum": 1, "maximum": CONTACTS_MAX, "default": 100 }),
};
const CHANNEL: Parameter = Parameter {
    name: "channel",
    about: "Only contacts of this kind, as it was at their end.",
    schema: || one_of(all::<stored::Channel>().map(channel)),
};
const COMPARE_DAYS: Parameter = Parameter {
    name: "compare_days",
    about: "Also the same time so many days before, as `earlier` in each row: 7 for the week before.",
    schema: || json!({ "type": "integer", "minimum": 1, "maximum": COMPARE_DAYS_MAX }),
};

fn one_of(words: impl Iterator<Item = impl Into<Value>>) -> Value {
    json!({ "type": "string", "enum": words.map(Into::into).collect::<Vec<Value>>() })
}

const fn api_route(
    method: &'static str,
    path: &'static str,
    calls: &'static str,
    what: Asks,
) -> Route {
    route(method, path, Some(calls), Does::Asks(what))
}

const fn supervisor_route(path: &'static str, calls: &'static str, what: Supervises) -> Route {
    api_route("POST", path, calls, Asks::Supervises(what)).answers::<Done>(&[(200, "It is done.")])
}

const fn report_route(path: &'static str, subject: ReportSubject) -> Route {
    api_route("GET", path, "Reads/GetReport", Asks::GetReport(subject))
        .with(&[FROM, TO, BY, CHANNEL, COMPARE_DAYS])
        .answers::<Report>(REPORT_STATUSES)
}

/// All routes of the API.
pub const ROUTES: &[Route] = &[
    route("GET", "/v1/openapi.json", None, Does::OpenApi)
        .says("describe", "This document", "")
        .answers::<Map<String, Value>>(&[(200, "OpenAPI 3.1.")]),
    route("GET", "/v1/errors/{code}", None, Does::Explain)
        .says("explainError", "What an error means, and what to do", "")
        .answers::<String>(&[(200, "A page.")]),
    api_route("GET", "/v1/contacts", "Reads/ListContacts", Asks::ListContacts)
        .says("listContacts", "Contacts that wait or are with agents, by place", READER_ROLES)
        .with(&[
            text("queue", "Only those of this queue."),
            text("site", "Only those of this city."),
            text("state", "Only those in this state."),
            text("text", "Only those whose id contains this."),
            EXPORT,
            SKIP,
            LIMIT,
        ])
        .answers::<AsOf<Contacts>>(LIVE_STATUSES),
    api_route("POST", "/v1/contacts", "Contacts/Enqueue", Asks::AddContact)
        .says("addContact", "Puts a contact in under an id that it is given", INGRESS_ROLES)
        .body::<NewContact>()
        .answers::<PutIn>(&[(
            201,
            "It is in, on disk in a majority of the nodes. `Location` has its address.",
        )]),
    api_route("PUT", "/v1/contacts/{contact}", "Contacts/Enqueue", Asks::PutContact)
        .says("putContact", "Puts a contact in; a repeat changes nothing", INGRESS_ROLES)
        .body::<NewContact>()
        .answers::<PutIn>(&[(200, "It is in, on disk in a majority of the nodes.")]),
    api_route("GET", "/v1/contacts/{contact}", "Reads/GetContact", Asks::GetContact)
        .says("getContact", "A contact, live or closed", READER_ROLES)
        .answers::<AsOf<Contact>>(LIVE_STATUSES),
    api_route("DELETE", "/v1/contacts/{contact}", "Contacts/HangUp", Asks::WithdrawContact)
        .says("withdrawContact", "Takes a contact back, or ends its conversation", INGRESS_ROLES)
        .ends(&[(204, "It is done, or was before.")]),
    api_route("GET", "/v1/contacts/{contact}/records", "Reads/GetContact", Asks::ListRecords)
        .says("listRecords", "What is left of a contact that is closed, the latest first", READER_ROLES)
        .answers::<AsOf<Records>>(LIVE_STATUSES),
    supervisor_route(
        "/v1/contacts/{contact}/listen",
        "Administration/SteerContact",
        Supervises::Overhear,
    )
    .says("listen", "Has a phone ring, from which a supervisor hears a conversation", SUPERVISOR_ROLES)
    .body::<Ear>(),
    supervisor_route(
        "/v1/contacts/{contact}/move",
        "Administration/SteerContact",
        Supervises::MoveContact,
    )
    .says(
        "moveContact",
        "Lets a contact that nobody has answered wait in another queue",
        SUPERVISOR_ROLES,
    )
    .body::<NewQueue>(),
    supervisor_route(
        "/v1/contacts/{contact}/remove",
        "Administration/SteerContact",
        Supervises::RemoveContact,
    )
    .says("removeContact", "Turns away a contact that nobody has answered", SUPERVISOR_ROLES)
    .body::<Removal>(),
    api_route("GET", "/v1/offers", "Reads/ListContacts", Asks::ListOffers)
        .says("listOffers", "Contacts that agents are offered at this moment", READER_ROLES)
        .with(&[text("queue", "Only those of this queue."), SKIP, LIMIT])
        .answers::<AsOf<Offers>>(LIVE_STATUSES),
    api_route("GET", "/v1/queues", "Reads/ListQueues", Asks::ListQueues)
        .says("listQueues", "All queues", COUNTERS)
        .answers::<AsOf<Queues>>(LIVE_STATUSES),
    api_route("GET", "/v1/queues/{queue}", "Reads/ListQueues", Asks::GetQueue)
        .says("getQueue", "One queue", COUNTERS)
        .answers::<AsOf<Queue>>(LIVE_STATUSES),
    supervisor_route("/v1/queues/{queue}/close", "Administration/Configure", Supervises::CloseQueue)
        .says("closeQueue", "Closes a queue until a time, whatever its opening hours say", CLOSE_ROLES)
        .body::<Closure>(),
    supervisor_route("/v1/queues/{queue}/reopen", "Administration/Configure", Supervises::ReopenQueue)
        .says("reopenQueue", "Ends the closure of a queue before its time", CLOSE_ROLES)
        .body::<EarlyEnd>(),
    api_route("GET", "/v1/agents", "Reads/ListAgents", Asks::ListAgents)
        .says("listAgents", "Agents by id", COUNTERS)
        .with(&[
            text("queue", "Only those who serve this queue now."),
            text("site", "Only those who work there, or, offline, belong there."),
            text("skill", "Only those who have this skill."),
            text("text", "Only those whose id or name contains this."),
            text("after", "Only those after this id: the last one of the page before."),
            LIMIT,
        ])
        .answers::<AsOf<Agents>>(LIVE_STATUSES),
    api_route("GET", "/v1/agents/{agent}", "Reads/GetAgent", Asks::GetAgent)
        .says("getAgent", "One agent", READER_ROLES)
        .answers::<AsOf<Agent>>(LIVE_STATUSES),
    api_route("GET", "/v1/agents/{agent}/states", "Reads/ListAgentStates", Asks::ListAgentStates)
        .says("listAgentStates", "When an agent was ready or not, and why, the oldest first", READER_ROLES)
        .with(&[FROM, TO, NEXT, LIMIT])
        .answers::<AsOf<States>>(&[(
            200,
            "States of that time. There are none while the agent was not logged in.",
        )]),
    supervisor_route("/v1/agents/{agent}/state", "Administration/SteerAgent", Supervises::SteerAgent)
        .says("steerAgent", "Make an agent ready, not ready, or log them out", SUPERVISOR_ROLES)
        .body::<NewState>(),
    supervisor_route("/v1/agents/{agent}/move", "Administration/Configure", Supervises::MoveAgent)
        .says("moveAgent", "Lets an agent serve other queues, for a while or for good", SUPERVISOR_ROLES)
        .body::<Move>(),
    supervisor_route(
        "/v1/agents/{agent}/move-back",
        "Administration/Configure",
        Supervises::EndAgentMove,
    )
    .says("moveAgentBack", "Ends the move of an agent before its time", SUPERVISOR_ROLES)
    .body::<EarlyEnd>(),
    api_route("GET", "/v1/sites", "Reads/GetCluster", Asks::ListSites)
        .says("listSites", "All cities", COUNTERS)
        .answers::<AsOf<Sites>>(LIVE_STATUSES),
    api_route("GET", "/v1/sites/{site}", "Reads/GetCluster", Asks::GetSite)
        .says("getSite", "One city", COUNTERS)
        .answers::<AsOf<Site>>(LIVE_STATUSES),
    report_route("/v1/reports/queues", ReportSubject::Queues)
        .says("reportQueues", "What happened to the contacts of each queue", REPORT_DESCRIPTION)
        .with(&[
            FROM,
            TO,
            BY,
            CHANNEL,
            COMPARE_DAYS,
            // Repeat contacts are counted for queues only.
            Parameter {
                name: "repeat_days",
                about: "Also which customers came again within this number of days after an answer, as `repeats` in each row. It \
                        needs the records of contacts from so many days before `from` on.",
                schema: || json!({ "type": "integer", "minimum": 1, "maximum": REPEAT_DAYS_MAX }),
            },
        ]),
    report_route("/v1/reports/agents", ReportSubject::Agents).says(
        "reportAgents",
        "What each agent did, and when they were ready or not",
        REPORT_DESCRIPTION,
    ),
    report_route("/v1/reports/sites", ReportSubject::Sites).says(
        "reportSites",
        "What happened in each city",
        REPORT_DESCRIPTION,
    ),
    api_route("GET", "/v1/reports/contacts", "Reads/ListRecords", Asks::ListClosedContacts)
        .says(
            "reportContacts",
            "The closed contacts behind the numbers of reports, and those that somebody looks for",
            READER_ROLES,
        )
        .with(&[
            FROM,
            TO,
            text("queue", "Only those that were in this queue."),
            text("agent", "Only those that this agent answered, or had last."),
            text("site", "Only those whose media was in this city."),
            CHANNEL,
            Parameter {
                name: "outcome",
                about: "Only those that ended so.",
                schema: || one_of(all::<stored::Outcome>().map(outcome)),
            },
            Parameter {
                name: "counted_as",
                about: "Only those that this number of a report counts. `queue`, `agent` and `site` then say whose number it is, \
                        and `from` and `to` its time: contacts may have been closed later.",
                schema: || one_of(all::<CountedAs>().map(counted_as)),
            },
            Parameter {
                name: "repeat_days",
                about: "For `repeat`, `first-contact`, `resolved`, `too-early` and `unknown-customer`: within this number of days \
                        after an answer.",
                schema: || json!({ "type": "integer", "minimum": 1, "maximum": REPEAT_DAYS_MAX, "default": REPEAT_DAYS }),
            },
            Parameter {
                name: "call_back",
                about: "Only customers to call back: those who gave up, or whose contact ended as `outcome` says, whom no agent has \
                        answered since, and whose number or id is known. Each is there once, with the last of these contacts.",
                schema: || json!({ "type": "boolean", "default": false }),
            },
            text(
                "text",
                "Only those with all these words, or parts of them, in an attribute or in the notes: `refund 4567`.",
            ),
            text("disposition", "Only those with this result, as an agent noted it last."),
            EXPORT,
            Parameter {
                name: "newest_first",
                about: "The latest first, and pages go back in time. Otherwise the oldest come first.",
                schema: || json!({ "type": "boolean", "default": false }),
            },
            NEXT,
            LIMIT,
        ])
        .answers::<AsOf<ClosedContacts>>(&[(
            200,
            "Contacts that were closed in that time, or that a number counts.",
        )]),
    api_route("GET", "/v1/curves", "History/GetScreen", Asks::GetTimeSeries)
        .says("getCurves", "The last hours of each queue", COUNTERS)
        .with(&[Parameter {
            name: "hours",
            about: "Of how many hours.",
            schema: || json!({ "type": "integer", "minimum": 1, "maximum": HOURS_MAX, "default": HOURS }),
        }])
        .answers::<Curves>(&[(
            200,
            "A point for each quarter of an hour, at its end. The last one is now.",
        )]),
    api_route("GET", "/v1/events", "Watches/Watch", Asks::Watch)
        .says(
            "watch",
            "What happens to contacts and agents, as server-sent events with CloudEvents 1.0 in them",
            READER_ROLES,
        )
        .with(&[Parameter {
            name: "about",
            about: "Only events of these.",
            schema: || one_of(["contact", "agent"].into_iter()),
        }])
        .answers::<String>(&[(
            200,
            "Goes on until you leave, an hour at most. Come back with `Last-Event-ID`, to any gateway. Each `data` is a `CloudEvent`.",
        )]),
    api_route("GET", "/v1/webhooks", "Reads/ListWebhooks", Asks::ListWebhooks)
        .says("listWebhooks", "Webhooks, and how far their events have come", WEBHOOK_READER_ROLES)
        .answers::<AsOf<Webhooks>>(LIVE_STATUSES),
    api_route("GET", "/v1/webhooks/{webhook}", "Reads/ListWebhooks", Asks::GetWebhook)
        .says("getWebhook", "One webhook", WEBHOOK_READER_ROLES)
        .answers::<AsOf<Webhook>>(LIVE_STATUSES),
    api_route("PUT", "/v1/webhooks/{webhook}", "Administration/Configure", Asks::PutWebhook)
        .says(
            "putWebhook",
            "Registers a webhook, or changes it",
            "Needs the role admin. It is sent a test event. One that was there goes on where it was. It stands in the audit trail.",
        )
        .body::<NewWebhook>()
        .answers::<Registered>(&[(200, "It is changed."), (201, "It is registered.")]),
    api_route("DELETE", "/v1/webhooks/{webhook}", "Administration/Configure", Asks::DeleteWebhook)
        .says(
            "deleteWebhook",
            "Sends no more events to a webhook",
            "Needs the role admin. It stands in the audit trail.",
        )
        .with(&[text("reason", "Why, for the audit trail.")])
        .ends(&[(204, "It is done.")]),
];

const EXPORT: Parameter = Parameter {
    name: "export",
    about: "Set it if the result is saved to a file or printed: the audit log then records an export.",
    schema: || json!({ "type": "boolean", "default": false }),
};
