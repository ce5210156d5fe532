//! The routes of the public API, with their OpenAPI descriptions.

use client::labels::{all, counted_as};
use proto::api::v1::{CountedAs, ReportSubject};
use proto::stored::v1 as stored;
use serde_json::{Map, Value, json};

use super::{ApiOperation, Handler, Parameter, Route, SupervisorAction, route, text};
use crate::http::centre::NewState;
use crate::http::contacts::{NewContact, PutIn};
use crate::http::reports::parameters::{
    COMPARE_DAYS_MAX, CONTACTS_MAX, REPEAT_DAYS, REPEAT_DAYS_MAX,
};
use crate::http::reports::{ClosedContacts, Report, States};
use crate::http::responses::Done;
use crate::http::supervision::{Ear, EarlyEnd, Move};
use crate::http::time_series::{Curves, HOURS_DEFAULT, HOURS_MAX};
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

/// A route's HTTP success status codes, each with its OpenAPI description.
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
    description: "Number of items to skip.",
    schema: || json!({ "type": "integer", "minimum": 0 }),
};
const LIMIT: Parameter = Parameter {
    name: "limit",
    description: "Maximum number of items per page.",
    schema: || json!({ "type": "integer", "minimum": 1, "maximum": CONTACTS_MAX, "default": 100 }),
};
const CHANNEL: Parameter = Parameter {
    name: "channel",
    description: "Only contacts of this kind at the time they closed.",
    schema: || one_of(all::<stored::Channel>().map(channel)),
};
const COMPARE_DAYS: Parameter = Parameter {
    name: "compare_days",
    description: "Offset in days of a comparison period, returned as `earlier` in each row: 7 for the \
            previous week.",
    schema: || json!({ "type": "integer", "minimum": 1, "maximum": COMPARE_DAYS_MAX }),
};

fn one_of(labels: impl Iterator<Item = impl Into<Value>>) -> Value {
    json!({ "type": "string", "enum": labels.map(Into::into).collect::<Vec<Value>>() })
}

const fn api_route(
    method: &'static str,
    path: &'static str,
    calls: &'static str,
    what: ApiOperation,
) -> Route {
    route(method, path, Some(calls), Handler::Api(what))
}

const fn supervisor_route(
    path: &'static str,
    calls: &'static str,
    what: SupervisorAction,
) -> Route {
    api_route("POST", path, calls, ApiOperation::Supervisor(what))
        .with_response::<Done>(&[(200, "Success.")])
}

const fn report_route(path: &'static str, subject: ReportSubject) -> Route {
    api_route("GET", path, "Reads/GetReport", ApiOperation::GetReport(subject))
        .with_parameters(&[FROM, TO, BY, CHANNEL, COMPARE_DAYS])
        .with_response::<Report>(REPORT_STATUSES)
}

/// All routes of the API.
pub const ROUTES: &[Route] = &[
    route("GET", "/v1/openapi.json", None, Handler::OpenApi)
        .with_docs("describe", "Get this OpenAPI document", "")
        .with_response::<Map<String, Value>>(&[(200, "OpenAPI 3.1.")]),
    route("GET", "/v1/errors/{code}", None, Handler::ErrorHelp)
        .with_docs("explainError", "Explain an error code", "")
        .with_response::<String>(&[(200, "A page.")]),
    api_route("GET", "/v1/contacts", "Reads/ListContacts", ApiOperation::ListContacts)
        .with_docs("listContacts", "List waiting and active contacts in queue order", READER_ROLES)
        .with_parameters(&[
            text("queue", "Filter by queue."),
            text("site", "Filter by site."),
            text("state", "Filter by state."),
            text("text", "Filter by a substring of the ID."),
            EXPORT,
            SKIP,
            LIMIT,
        ])
        .with_response::<AsOf<Contacts>>(LIVE_STATUSES),
    api_route("POST", "/v1/contacts", "Contacts/Enqueue", ApiOperation::AddContact)
        .with_docs("addContact", "Enqueue a contact with a generated ID", INGRESS_ROLES)
        .with_body::<NewContact>()
        .with_response::<PutIn>(&[(
            201,
            "The contact is enqueued and persisted on a quorum of nodes. `Location` contains its \
             URL.",
        )]),
    api_route("PUT", "/v1/contacts/{contact}", "Contacts/Enqueue", ApiOperation::PutContact)
        .with_docs("putContact", "Enqueue a contact with the given ID (idempotent)", INGRESS_ROLES)
        .with_body::<NewContact>()
        .with_response::<PutIn>(&[(200, "The contact is enqueued and persisted on a quorum of nodes.")]),
    api_route("GET", "/v1/contacts/{contact}", "Reads/GetContact", ApiOperation::GetContact)
        .with_docs("getContact", "A live or closed contact", READER_ROLES)
        .with_response::<AsOf<Contact>>(LIVE_STATUSES),
    api_route("DELETE", "/v1/contacts/{contact}", "Contacts/HangUp", ApiOperation::WithdrawContact)
        .with_docs("withdrawContact", "Withdraw a contact or end its conversation", INGRESS_ROLES)
        .with_statuses(&[(204, "The contact is withdrawn, or already was.")]),
    api_route("GET", "/v1/contacts/{contact}/records", "Reads/GetContact", ApiOperation::ListRecords)
        .with_docs("listRecords", "List the records of a closed contact, newest first", READER_ROLES)
        .with_response::<AsOf<Records>>(LIVE_STATUSES),
    supervisor_route(
        "/v1/contacts/{contact}/listen",
        "Administration/SteerContact",
        SupervisorAction::Monitor,
    )
    .with_docs("listen", "Monitor a conversation from a supervisor's phone", SUPERVISOR_ROLES)
    .with_body::<Ear>(),
    supervisor_route(
        "/v1/contacts/{contact}/move",
        "Administration/SteerContact",
        SupervisorAction::MoveContact,
    )
    .with_docs(
        "moveContact",
        "Move an unanswered contact to another queue",
        SUPERVISOR_ROLES,
    )
    .with_body::<NewQueue>(),
    supervisor_route(
        "/v1/contacts/{contact}/remove",
        "Administration/SteerContact",
        SupervisorAction::RemoveContact,
    )
    .with_docs("removeContact", "Reject an unanswered contact and remove it from its queue", SUPERVISOR_ROLES)
    .with_body::<Removal>(),
    api_route("GET", "/v1/offers", "Reads/ListContacts", ApiOperation::ListOffers)
        .with_docs("listOffers", "List current offers to agents", READER_ROLES)
        .with_parameters(&[text("queue", "Filter by queue."), SKIP, LIMIT])
        .with_response::<AsOf<Offers>>(LIVE_STATUSES),
    api_route("GET", "/v1/queues", "Reads/ListQueues", ApiOperation::ListQueues)
        .with_docs("listQueues", "All queues", COUNTERS)
        .with_response::<AsOf<Queues>>(LIVE_STATUSES),
    api_route("GET", "/v1/queues/{queue}", "Reads/ListQueues", ApiOperation::GetQueue)
        .with_docs("getQueue", "Get a queue", COUNTERS)
        .with_response::<AsOf<Queue>>(LIVE_STATUSES),
    supervisor_route("/v1/queues/{queue}/close", "Administration/Configure", SupervisorAction::CloseQueue)
        .with_docs("closeQueue", "Close a queue until a given time, overriding its opening hours", CLOSE_ROLES)
        .with_body::<Closure>(),
    supervisor_route("/v1/queues/{queue}/reopen", "Administration/Configure", SupervisorAction::ReopenQueue)
        .with_docs("reopenQueue", "Reopen a closed queue early", CLOSE_ROLES)
        .with_body::<EarlyEnd>(),
    api_route("GET", "/v1/agents", "Reads/ListAgents", ApiOperation::ListAgents)
        .with_docs("listAgents", "List agents, sorted by ID", COUNTERS)
        .with_parameters(&[
            text("queue", "Only agents who currently serve this queue."),
            text("site", "Only agents working at this site, and offline agents whose home site it is."),
            text("skill", "Only agents with this skill."),
            text("text", "Filter by a substring of the ID or name."),
            text("after", "Only agents after this ID: the last ID of the previous page."),
            LIMIT,
        ])
        .with_response::<AsOf<Agents>>(LIVE_STATUSES),
    api_route("GET", "/v1/agents/{agent}", "Reads/GetAgent", ApiOperation::GetAgent)
        .with_docs("getAgent", "Get an agent", READER_ROLES)
        .with_response::<AsOf<Agent>>(LIVE_STATUSES),
    api_route("GET", "/v1/agents/{agent}/states", "Reads/ListAgentStates", ApiOperation::ListAgentStates)
        .with_docs("listAgentStates", "List an agent's state history with reasons, oldest first", READER_ROLES)
        .with_parameters(&[FROM, TO, NEXT, LIMIT])
        .with_response::<AsOf<States>>(&[(
            200,
            "The states in the period. Time spent logged out has no entries.",
        )]),
    supervisor_route("/v1/agents/{agent}/state", "Administration/SteerAgent", SupervisorAction::SetAgentState)
        .with_docs("steerAgent", "Set an agent to ready or not ready, or log the agent out", SUPERVISOR_ROLES)
        .with_body::<NewState>(),
    supervisor_route("/v1/agents/{agent}/move", "Administration/Configure", SupervisorAction::MoveAgent)
        .with_docs("moveAgent", "Move an agent to other queues, temporarily or permanently", SUPERVISOR_ROLES)
        .with_body::<Move>(),
    supervisor_route(
        "/v1/agents/{agent}/move-back",
        "Administration/Configure",
        SupervisorAction::EndAgentMove,
    )
    .with_docs("moveAgentBack", "End an agent's temporary move early", SUPERVISOR_ROLES)
    .with_body::<EarlyEnd>(),
    api_route("GET", "/v1/sites", "Reads/GetCluster", ApiOperation::ListSites)
        .with_docs("listSites", "All sites", COUNTERS)
        .with_response::<AsOf<Sites>>(LIVE_STATUSES),
    api_route("GET", "/v1/sites/{site}", "Reads/GetCluster", ApiOperation::GetSite)
        .with_docs("getSite", "Get a site", COUNTERS)
        .with_response::<AsOf<Site>>(LIVE_STATUSES),
    report_route("/v1/reports/queues", ReportSubject::Queues)
        .with_docs("reportQueues", "Report contact statistics by queue", REPORT_DESCRIPTION)
        .with_parameters(&[
            FROM,
            TO,
            BY,
            CHANNEL,
            COMPARE_DAYS,
            // Repeat contacts are counted for queues only.
            Parameter {
                name: "repeat_days",
                description: "Window in days after an answered contact for counting repeat contacts, \
                        returned as `repeats` in each row. Requires contact records from that \
                        many days before `from`.",
                schema: || json!({ "type": "integer", "minimum": 1, "maximum": REPEAT_DAYS_MAX }),
            },
        ]),
    report_route("/v1/reports/agents", ReportSubject::Agents).with_docs(
        "reportAgents",
        "Report activity and state times by agent",
        REPORT_DESCRIPTION,
    ),
    report_route("/v1/reports/sites", ReportSubject::Sites).with_docs(
        "reportSites",
        "Report statistics by site",
        REPORT_DESCRIPTION,
    ),
    api_route("GET", "/v1/reports/contacts", "Reads/ListRecords", ApiOperation::ListClosedContacts)
        .with_docs(
            "reportContacts",
            "Search closed contacts, or list those behind a report figure",
            READER_ROLES,
        )
        .with_parameters(&[
            FROM,
            TO,
            text("queue", "Only contacts that were in this queue."),
            text("agent", "Only contacts that this agent answered or was the last to handle."),
            text("site", "Only contacts whose media was at this site."),
            CHANNEL,
            Parameter {
                name: "outcome",
                description: "Filter by outcome.",
                schema: || one_of(all::<stored::Outcome>().map(outcome)),
            },
            Parameter {
                name: "counted_as",
                description: "Only contacts counted in this report figure. `queue`, `agent` and `site` \
                        then select the figure's row, and `from` and `to` its period; the \
                        contacts may have closed later.",
                schema: || one_of(all::<CountedAs>().map(counted_as)),
            },
            Parameter {
                name: "repeat_days",
                description: "Window in days after an answered contact, for `repeat`, `first-contact`, \
                        `resolved`, `too-early` and `unknown-customer`.",
                schema: || json!({ "type": "integer", "minimum": 1, "maximum": REPEAT_DAYS_MAX, "default": REPEAT_DAYS }),
            },
            Parameter {
                name: "call_back",
                description: "Only customers to call back: those who abandoned (or whose contact ended \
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
                description: "Whether to sort newest first and page backwards in time. The default is \
                        oldest first.",
                schema: || json!({ "type": "boolean", "default": false }),
            },
            NEXT,
            LIMIT,
        ])
        .with_response::<AsOf<ClosedContacts>>(&[(
            200,
            "Contacts closed in the period, or counted in the given figure.",
        )]),
    api_route("GET", "/v1/curves", "History/GetScreen", ApiOperation::GetTimeSeries)
        .with_docs("getCurves", "Recent time series of each queue", COUNTERS)
        .with_parameters(&[Parameter {
            name: "hours",
            description: "Number of hours to return.",
            schema: || json!({ "type": "integer", "minimum": 1, "maximum": HOURS_MAX, "default": HOURS_DEFAULT }),
        }])
        .with_response::<Curves>(&[(
            200,
            "One point at the end of each 15-minute interval. The last point is the current time.",
        )]),
    api_route("GET", "/v1/events", "Watches/Watch", ApiOperation::Watch)
        .with_docs(
            "watch",
            "Stream contact and agent events as server-sent events in CloudEvents 1.0 format",
            READER_ROLES,
        )
        .with_parameters(&[Parameter {
            name: "about",
            description: "Filter by event subject.",
            schema: || one_of(["contact", "agent"].into_iter()),
        }])
        .with_response::<String>(&[(
            200,
            "The stream stays open until the client disconnects, for at most one hour. Reconnect \
             to any gateway with `Last-Event-ID`. Each `data` field is a `CloudEvent`.",
        )]),
    api_route("GET", "/v1/webhooks", "Reads/ListWebhooks", ApiOperation::ListWebhooks)
        .with_docs("listWebhooks", "List webhooks and their delivery progress", WEBHOOK_READER_ROLES)
        .with_response::<AsOf<Webhooks>>(LIVE_STATUSES),
    api_route("GET", "/v1/webhooks/{webhook}", "Reads/ListWebhooks", ApiOperation::GetWebhook)
        .with_docs("getWebhook", "Get a webhook", WEBHOOK_READER_ROLES)
        .with_response::<AsOf<Webhook>>(LIVE_STATUSES),
    api_route("PUT", "/v1/webhooks/{webhook}", "Administration/Configure", ApiOperation::PutWebhook)
        .with_docs(
            "putWebhook",
            "Create or update a webhook",
            "Requires the admin role. A test event is sent to the webhook. An existing webhook \
             resumes from its current position. Recorded in the audit log.",
        )
        .with_body::<NewWebhook>()
        .with_response::<Registered>(&[(200, "The webhook was updated."), (201, "The webhook was created.")]),
    api_route("DELETE", "/v1/webhooks/{webhook}", "Administration/Configure", ApiOperation::DeleteWebhook)
        .with_docs(
            "deleteWebhook",
            "Remove a webhook",
            "Requires the admin role. Recorded in the audit log.",
        )
        .with_parameters(&[text("reason", "Reason for the audit log.")])
        .with_statuses(&[(204, "Success.")]),
];

const EXPORT: Parameter = Parameter {
    name: "export",
    description: "Whether the result will be saved to a file or printed, so that the audit log records \
            an export.",
    schema: || json!({ "type": "boolean", "default": false }),
};
