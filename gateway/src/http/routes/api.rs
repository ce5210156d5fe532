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

const READER_ROLES: &str =
    "Requires one of these roles: viewer, supervisor, operator, admin, gateway.";
const COUNTERS: &str =
    "Requires one of these roles: viewer, supervisor, operator, admin, gateway, wallboard.";
const REPORT_DESCRIPTION: &str = "Requires one of these roles: viewer, supervisor, operator, admin, gateway. Limited to 400 \
     days and 100,000 rows, in whole 15-minute intervals.";
const INGRESS_ROLES: &str = "Requires the ingress or gateway role.";
const SUPERVISOR_ROLES: &str =
    "Requires the supervisor role and a user session, not an API key. Recorded in the audit log.";
const CLOSE_ROLES: &str = "Requires the supervisor or operator role and a user session, not an API key. Recorded in \
     the audit log.";
const WEBHOOK_READER_ROLES: &str = "Requires one of these roles: operator, admin, gateway.";

/// Response statuses, with their descriptions.
type Statuses = &'static [(u16, &'static str)];

const LIVE_STATUSES: Statuses = &[(200, "The current state, as of the time in `as_of`.")];
const REPORT_STATUSES: Statuses = &[(200, "Statistics up to the time in `as_of`.")];

const FROM: Parameter = text(
    "from",
    "Start of the period: a date in the centre's calendar, such as `2026-12-21`, or an RFC 3339 \
     timestamp. Defaults to the start of today.",
);
const TO: Parameter = text(
    "to",
    "End of the period, in the same format as `from`; a date means the start of that day. \
     Defaults to now.",
);
const BY: Parameter = text(
    "by",
    "Interval per row: `15m`, `30m`, `1h` …, `day` or `week`. It must be a multiple of 15 \
     minutes that divides 24 hours evenly, or a week, which starts on Monday. Defaults to one \
     row for the whole period.",
);
const NEXT: Parameter = text("after", "The `next` cursor of the previous page.");
const SKIP: Parameter = Parameter {
    name: "skip",
    about: "Number of items to skip.",
    schema: || json!({ "type": "integer", "minimum": 0 }),
};
const LIMIT: Parameter = Parameter {
    name: "limit",
    about: "Maximum number of items per page.",
    schema: || json!({ "type": "integer", "minimum": 1, "maximum": CONTACTS_MAX, "default": 100 }),
};
const CHANNEL: Parameter = Parameter {
    name: "channel",
    about: "Only contacts of this kind at the time they closed.",
    schema: || one_of(all::<stored::Channel>().map(channel)),
};
const COMPARE_DAYS: Parameter = Parameter {
    name: "compare_days",
    about: "Offset in days of a comparison period, returned as `earlier` in each row: 7 for the \
            previous week.",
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
    api_route("POST", path, calls, Asks::Supervises(what)).answers::<Done>(&[(200, "Success.")])
}

const fn report_route(path: &'static str, subject: ReportSubject) -> Route {
    api_route("GET", path, "Reads/GetReport", Asks::GetReport(subject))
        .with(&[FROM, TO, BY, CHANNEL, COMPARE_DAYS])
        .answers::<Report>(REPORT_STATUSES)
}

/// All routes of the API.
pub const ROUTES: &[Route] = &[
    route("GET", "/v1/openapi.json", None, Does::OpenApi)
        .says("describe", "Get this OpenAPI document", "")
        .answers::<Map<String, Value>>(&[(200, "OpenAPI 3.1.")]),
    route("GET", "/v1/errors/{code}", None, Does::Explain)
        .says("explainError", "Explain an error code", "")
        .answers::<String>(&[(200, "A page.")]),
    api_route("GET", "/v1/contacts", "Reads/ListContacts", Asks::ListContacts)
        .says("listContacts", "List waiting and active contacts in queue order", READER_ROLES)
        .with(&[
            text("queue", "Filter by queue."),
            text("site", "Filter by site."),
            text("state", "Filter by state."),
            text("text", "Filter by a substring of the ID."),
            EXPORT,
            SKIP,
            LIMIT,
        ])
        .answers::<AsOf<Contacts>>(LIVE_STATUSES),
    api_route("POST", "/v1/contacts", "Contacts/Enqueue", Asks::AddContact)
        .says("addContact", "Enqueue a contact with a generated ID", INGRESS_ROLES)
        .body::<NewContact>()
        .answers::<PutIn>(&[(
            201,
            "The contact is enqueued and persisted on a quorum of nodes. `Location` contains its \
             URL.",
        )]),
    api_route("PUT", "/v1/contacts/{contact}", "Contacts/Enqueue", Asks::PutContact)
        .says("putContact", "Enqueue a contact with the given ID (idempotent)", INGRESS_ROLES)
        .body::<NewContact>()
        .answers::<PutIn>(&[(200, "The contact is enqueued and persisted on a quorum of nodes.")]),
    api_route("GET", "/v1/contacts/{contact}", "Reads/GetContact", Asks::GetContact)
        .says("getContact", "A live or closed contact", READER_ROLES)
        .answers::<AsOf<Contact>>(LIVE_STATUSES),
    api_route("DELETE", "/v1/contacts/{contact}", "Contacts/HangUp", Asks::WithdrawContact)
        .says("withdrawContact", "Withdraw a contact or end its conversation", INGRESS_ROLES)
        .ends(&[(204, "The contact is withdrawn, or already was.")]),
    api_route("GET", "/v1/contacts/{contact}/records", "Reads/GetContact", Asks::ListRecords)
        .says("listRecords", "List the records of a closed contact, newest first", READER_ROLES)
        .answers::<AsOf<Records>>(LIVE_STATUSES),
    supervisor_route(
        "/v1/contacts/{contact}/listen",
        "Administration/SteerContact",
        Supervises::Overhear,
    )
    .says("listen", "Monitor a conversation from a supervisor's phone", SUPERVISOR_ROLES)
    .body::<Ear>(),
    supervisor_route(
        "/v1/contacts/{contact}/move",
        "Administration/SteerContact",
        Supervises::MoveContact,
    )
    .says(
        "moveContact",
        "Move an unanswered contact to another queue",
        SUPERVISOR_ROLES,
    )
    .body::<NewQueue>(),
    supervisor_route(
        "/v1/contacts/{contact}/remove",
        "Administration/SteerContact",
        Supervises::RemoveContact,
    )
    .says("removeContact", "Reject an unanswered contact and remove it from its queue", SUPERVISOR_ROLES)
    .body::<Removal>(),
    api_route("GET", "/v1/offers", "Reads/ListContacts", Asks::ListOffers)
        .says("listOffers", "List current offers to agents", READER_ROLES)
        .with(&[text("queue", "Filter by queue."), SKIP, LIMIT])
        .answers::<AsOf<Offers>>(LIVE_STATUSES),
    api_route("GET", "/v1/queues", "Reads/ListQueues", Asks::ListQueues)
        .says("listQueues", "All queues", COUNTERS)
        .answers::<AsOf<Queues>>(LIVE_STATUSES),
    api_route("GET", "/v1/queues/{queue}", "Reads/ListQueues", Asks::GetQueue)
        .says("getQueue", "Get a queue", COUNTERS)
        .answers::<AsOf<Queue>>(LIVE_STATUSES),
    supervisor_route("/v1/queues/{queue}/close", "Administration/Configure", Supervises::CloseQueue)
        .says("closeQueue", "Close a queue until a given time, overriding its opening hours", CLOSE_ROLES)
        .body::<Closure>(),
    supervisor_route("/v1/queues/{queue}/reopen", "Administration/Configure", Supervises::ReopenQueue)
        .says("reopenQueue", "Reopen a closed queue early", CLOSE_ROLES)
        .body::<EarlyEnd>(),
    api_route("GET", "/v1/agents", "Reads/ListAgents", Asks::ListAgents)
        .says("listAgents", "List agents, sorted by ID", COUNTERS)
        .with(&[
            text("queue", "Only agents who currently serve this queue."),
            text("site", "Only agents working at this site, and offline agents whose home site it is."),
            text("skill", "Only agents with this skill."),
            text("text", "Filter by a substring of the ID or name."),
            text("after", "Only agents after this ID: the last ID of the previous page."),
            LIMIT,
        ])
        .answers::<AsOf<Agents>>(LIVE_STATUSES),
    api_route("GET", "/v1/agents/{agent}", "Reads/GetAgent", Asks::GetAgent)
        .says("getAgent", "Get an agent", READER_ROLES)
        .answers::<AsOf<Agent>>(LIVE_STATUSES),
    api_route("GET", "/v1/agents/{agent}/states", "Reads/ListAgentStates", Asks::ListAgentStates)
        .says("listAgentStates", "List an agent's state history with reasons, oldest first", READER_ROLES)
        .with(&[FROM, TO, NEXT, LIMIT])
        .answers::<AsOf<States>>(&[(
            200,
            "The states in the period. Time spent logged out has no entries.",
        )]),
    supervisor_route("/v1/agents/{agent}/state", "Administration/SteerAgent", Supervises::SteerAgent)
        .says("steerAgent", "Set an agent to ready or not ready, or log the agent out", SUPERVISOR_ROLES)
        .body::<NewState>(),
    supervisor_route("/v1/agents/{agent}/move", "Administration/Configure", Supervises::MoveAgent)
        .says("moveAgent", "Move an agent to other queues, temporarily or permanently", SUPERVISOR_ROLES)
        .body::<Move>(),
    supervisor_route(
        "/v1/agents/{agent}/move-back",
        "Administration/Configure",
        Supervises::EndAgentMove,
    )
    .says("moveAgentBack", "End an agent's temporary move early", SUPERVISOR_ROLES)
    .body::<EarlyEnd>(),
    api_route("GET", "/v1/sites", "Reads/GetCluster", Asks::ListSites)
        .says("listSites", "All sites", COUNTERS)
        .answers::<AsOf<Sites>>(LIVE_STATUSES),
    api_route("GET", "/v1/sites/{site}", "Reads/GetCluster", Asks::GetSite)
        .says("getSite", "Get a site", COUNTERS)
        .answers::<AsOf<Site>>(LIVE_STATUSES),
    report_route("/v1/reports/queues", ReportSubject::Queues)
        .says("reportQueues", "Report contact statistics by queue", REPORT_DESCRIPTION)
        .with(&[
            FROM,
            TO,
            BY,
            CHANNEL,
            COMPARE_DAYS,
            // Repeat contacts are counted for queues only.
            Parameter {
                name: "repeat_days",
                about: "Window in days after an answered contact for counting repeat contacts, \
                        returned as `repeats` in each row. Requires contact records from that \
                        many days before `from`.",
                schema: || json!({ "type": "integer", "minimum": 1, "maximum": REPEAT_DAYS_MAX }),
            },
        ]),
    report_route("/v1/reports/agents", ReportSubject::Agents).says(
        "reportAgents",
        "Report activity and state times by agent",
        REPORT_DESCRIPTION,
    ),
    report_route("/v1/reports/sites", ReportSubject::Sites).says(
        "reportSites",
        "Report statistics by site",
        REPORT_DESCRIPTION,
    ),
    api_route("GET", "/v1/reports/contacts", "Reads/ListRecords", Asks::ListClosedContacts)
        .says(
            "reportContacts",
            "Search closed contacts, or list those behind a report figure",
            READER_ROLES,
        )
        .with(&[
            FROM,
            TO,
            text("queue", "Only contacts that were in this queue."),
            text("agent", "Only contacts that this agent answered or was the last to handle."),
            text("site", "Only contacts whose media was at this site."),
            CHANNEL,
            Parameter {
                name: "outcome",
                about: "Filter by outcome.",
                schema: || one_of(all::<stored::Outcome>().map(outcome)),
            },
            Parameter {
                name: "counted_as",
                about: "Only contacts counted in this report figure. `queue`, `agent` and `site` \
                        then select the figure's row, and `from` and `to` its period; the \
                        contacts may have closed later.",
                schema: || one_of(all::<CountedAs>().map(counted_as)),
            },
            Parameter {
                name: "repeat_days",
                about: "Window in days after an answered contact, for `repeat`, `first-contact`, \
                        `resolved`, `too-early` and `unknown-customer`.",
                schema: || json!({ "type": "integer", "minimum": 1, "maximum": REPEAT_DAYS_MAX, "default": REPEAT_DAYS }),
            },
            Parameter {
                name: "call_back",
                about: "Only customers to call back: those who abandoned (or whose contact ended \
                        with `outcome`), have not been answered since, and have a known number \
                        or ID. Each customer appears once, with their latest such contact.",
                schema: || json!({ "type": "boolean", "default": false }),
            },
            text(
                "text",
                "Only contacts whose attributes or notes contain all these words or word \
                 fragments, such as `refund 4567`.",
            ),
            text("disposition", "Filter by the last disposition that an agent set."),
            EXPORT,
            Parameter {
                name: "newest_first",
                about: "Whether to sort newest first and page backwards in time. The default is \
                        oldest first.",
                schema: || json!({ "type": "boolean", "default": false }),
            },
            NEXT,
            LIMIT,
        ])
        .answers::<AsOf<ClosedContacts>>(&[(
            200,
            "Contacts closed in the period, or counted in the given figure.",
        )]),
    api_route("GET", "/v1/curves", "History/GetScreen", Asks::GetTimeSeries)
        .says("getCurves", "Recent time series of each queue", COUNTERS)
        .with(&[Parameter {
            name: "hours",
            about: "Number of hours to return.",
            schema: || json!({ "type": "integer", "minimum": 1, "maximum": HOURS_MAX, "default": HOURS }),
        }])
        .answers::<Curves>(&[(
            200,
            "One point at the end of each 15-minute interval. The last point is the current time.",
        )]),
    api_route("GET", "/v1/events", "Watches/Watch", Asks::Watch)
        .says(
            "watch",
            "Stream contact and agent events as server-sent events in CloudEvents 1.0 format",
            READER_ROLES,
        )
        .with(&[Parameter {
            name: "about",
            about: "Filter by event subject.",
            schema: || one_of(["contact", "agent"].into_iter()),
        }])
        .answers::<String>(&[(
            200,
            "The stream stays open until the client disconnects, for at most one hour. Reconnect \
             to any gateway with `Last-Event-ID`. Each `data` field is a `CloudEvent`.",
        )]),
    api_route("GET", "/v1/webhooks", "Reads/ListWebhooks", Asks::ListWebhooks)
        .says("listWebhooks", "List webhooks and their delivery progress", WEBHOOK_READER_ROLES)
        .answers::<AsOf<Webhooks>>(LIVE_STATUSES),
    api_route("GET", "/v1/webhooks/{webhook}", "Reads/ListWebhooks", Asks::GetWebhook)
        .says("getWebhook", "Get a webhook", WEBHOOK_READER_ROLES)
        .answers::<AsOf<Webhook>>(LIVE_STATUSES),
    api_route("PUT", "/v1/webhooks/{webhook}", "Administration/Configure", Asks::PutWebhook)
        .says(
            "putWebhook",
            "Create or update a webhook",
            "Requires the admin role. A test event is sent to the webhook. An existing webhook \
             resumes from its current position. Recorded in the audit log.",
        )
        .body::<NewWebhook>()
        .answers::<Registered>(&[(200, "The webhook was updated."), (201, "The webhook was created.")]),
    api_route("DELETE", "/v1/webhooks/{webhook}", "Administration/Configure", Asks::DeleteWebhook)
        .says(
            "deleteWebhook",
            "Remove a webhook",
            "Requires the admin role. Recorded in the audit log.",
        )
        .with(&[text("reason", "Reason for the audit log.")])
        .ends(&[(204, "Success.")]),
];

const EXPORT: Parameter = Parameter {
    name: "export",
    about: "Whether the result will be saved to a file or printed, so that the audit log records \
            an export.",
    schema: || json!({ "type": "boolean", "default": false }),
};
