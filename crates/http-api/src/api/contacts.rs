//! Contacts created by API clients: e-mails, messages and chats. Their content stays with the
//! client.

use std::collections::BTreeMap;
use std::ops::Not;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use acd::ids::{ContactId, Seq};
use acd::record::RejectReason;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::time::LogTime;
use axum::extract::{FromRequestParts, State};
use client::ClientError;
use hyper::header::{HeaderValue, LOCATION};
use hyper::http::request::Parts;
use hyper::{Response, StatusCode};
use prost::Message;
use proto::CONTACT_OVER;
use proto::api::v1 as api;
use proto::api::v1::contacts_client::ContactsClient;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::HangUp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tonic::metadata::MetadataMap;
use upstream::contact::CALLBACK_ATTRIBUTE;
use upstream::crm::{EnrichedContact, fingerprint};
use upstream::discovery::CALL_TIMEOUT;
use upstream::numbers::NumberPlan;

use super::late_retries::find_record;
use crate::cluster::request_context::RequestContext;
use crate::protocol::parse::idempotency_key;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, json_with_status, no_content, ok};
use crate::routing::docs::{LIVE_STATUSES, READER_ROLES};
use crate::routing::{Access, AppState, Header, Json, ResourceId, Route};
use crate::views::{self, AsOf, Attributes, Contact, Records, Time};

/// The skill level required when a new contact lists a skill without a level.
const DEFAULT_SKILL_LEVEL: u32 = 1;
/// The contact attributes that hold a customer's phone number and are normalised. The `customer`
/// attribute is excluded, since it may hold a customer id.
pub(super) const NUMBER_ATTRIBUTES: [&str; 2] = ["from", CALLBACK_ATTRIBUTE];
/// The period after an enqueue in which an identical `PUT` of the contact counts as a retry. A
/// later `PUT` counts as a new message from the customer. The period exceeds the cluster RPC
/// timeout, so a slow first attempt is never mistaken for a new message.
const RETRY_WINDOW: Duration = Duration::from_secs(60);
const _: () = assert!(CALL_TIMEOUT.as_secs() < RETRY_WINDOW.as_secs());

pub(super) const INGRESS_ROLES: &str = "Requires the ingress or gateway role.";

/// The `Idempotency-Key` header, without which a retried `POST` would create a second contact.
pub(super) struct RequiredKey(pub String);

impl RequiredKey {
    pub const HEADER: Header = Header {
        name: "Idempotency-Key",
        description: "A unique string chosen by the client. A retry with the same key does not \
                      enqueue the contact again.",
        required: true,
    };
}

impl<S: Send + Sync> FromRequestParts<S> for RequiredKey {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        let key = idempotency_key(&parts.headers)?.ok_or_else(Problem::no_idempotency_key)?;
        Ok(Self(key.to_owned()))
    }
}

/// A new contact submitted by a client.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewContact {
    /// Queue to place the contact in.
    queue: String,
    channel: Kind,
    #[serde(default)]
    #[schemars(range(max = 9))]
    priority: u32,
    /// Site of the contact. Defaults to the site of the API key's principal.
    site: Option<String>,
    #[serde(default)]
    skills: Skills,
    /// Agent for whom the contact waits first.
    preferred_agent: Option<String>,
    #[serde(default)]
    attributes: Attributes,
}

/// Channel of the contact. Voice calls arrive through the PBX instead.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(inline)]
enum Kind {
    Chat,
    Email,
    Message,
}

/// Required agent skills: names, or names with levels from 1 to 10.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(untagged)]
#[schemars(inline)]
enum Skills {
    Named(Vec<String>),
    Levels(BTreeMap<String, u32>),
}

impl Default for Skills {
    fn default() -> Self {
        Self::Named(Vec::new())
    }
}

/// Result of enqueuing a contact.
#[derive(Debug, Default, Serialize, JsonSchema)]
struct PutIn {
    contact: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(required)]
    state: Option<Became>,
    #[serde(skip_serializing_if = "Option::is_none")]
    arrived_at: Option<Time>,
    /// Why the queue rejected the contact: closed or full.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(required)]
    queue_is: Option<&'static str>,
    /// Whether the request repeats one whose contact has since closed, so that nothing was
    /// enqueued.
    #[serde(skip_serializing_if = "Not::not")]
    over: bool,
}

#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
enum Became {
    Queued,
    TurnedAway,
    Closed,
}

impl PutIn {
    /// Builds the HTTP response body for the new contact `id` from the cluster's reply to the
    /// enqueue.
    fn of(id: &str, enqueued: &EnqueueReply) -> Self {
        let over = enqueued.replay_age.is_some();
        let put_in = Self { contact: id.to_owned(), over, ..Self::default() };
        match &enqueued.reply {
            Reply::TurnedAway { why } => {
                let why = match why {
                    RejectReason::Closed => "closed",
                    RejectReason::Full => "full",
                };
                Self { state: Some(Became::TurnedAway), queue_is: Some(why), ..put_in }
            }
            Reply::Enqueued { arrived, .. } => {
                let arrived_at = views::format_time(arrived.0);
                let state = if over { Became::Closed } else { Became::Queued };
                Self { state: Some(state), arrived_at, ..put_in }
            }
            _ => put_in,
        }
    }
}

/// The cluster's reply to a command that enqueues a contact.
struct EnqueueReply {
    reply: Reply,
    /// The time since the contact was first enqueued. Set only if this request was a duplicate and
    /// the contact has already closed.
    replay_age: Option<Duration>,
}

impl EnqueueReply {
    /// Reconstructs the reply to the enqueue of a closed contact.
    fn of_record(record: &stored::ContactRecord) -> Self {
        let reply = match record.outcome() {
            stored::Outcome::TurnedAwayClosed => Reply::TurnedAway { why: RejectReason::Closed },
            stored::Outcome::TurnedAwayFull => Reply::TurnedAway { why: RejectReason::Full },
            _ => Reply::Enqueued { seq: Seq(record.seq), arrived: LogTime(record.arrived_ms) },
        };
        let age = Duration::from_millis(views::now_ms().saturating_sub(record.arrived_ms));
        Self { reply, replay_age: Some(age) }
    }
}

impl NewContact {
    fn enqueue_command(self, contact: &str) -> stored::Enqueue {
        let Self { queue, channel, priority, site, skills, preferred_agent, attributes } = self;
        let channel = match channel {
            Kind::Chat => stored::Channel::Chat,
            Kind::Email => stored::Channel::Email,
            Kind::Message => stored::Channel::Message,
        };
        let levels: Vec<_> = match skills {
            Skills::Named(names) => {
                names.into_iter().map(|name| (name, DEFAULT_SKILL_LEVEL)).collect()
            }
            Skills::Levels(levels) => levels.into_iter().collect(),
        };
        let requirements =
            levels.into_iter().map(|(skill, level)| stored::Requirement { skill, level });
        // Sorted by name, so that a retry is byte-identical.
        let items = attributes.0.into_iter().map(|(name, value)| stored::Attribute { name, value });
        stored::Enqueue {
            contact: contact.to_owned(),
            queue,
            channel: channel.into(),
            priority,
            site,
            requirements: requirements.collect(),
            preferred: preferred_agent,
            preferred_wait_ms: None,
            not_before_ms: None,
            attributes: stored::Attributes { items: items.collect() }.encode_to_vec().into(),
            asked_for: None,
            can_ring_all: false,
        }
    }
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::post("/v1/contacts", Access::Key, add_contact)
            .calls("Contacts/Enqueue")
            .with_header(RequiredKey::HEADER)
            .with_docs("addContact", "Enqueue a contact with a generated ID", INGRESS_ROLES)
            .with_body::<NewContact>()
            .with_response::<PutIn>(&[(
                201,
                "The contact is enqueued and persisted on a quorum of nodes. `Location` contains \
                 its URL.",
            )]),
        Route::put("/v1/contacts/{contact}", Access::Key, put_contact)
            .calls("Contacts/Enqueue")
            .with_docs(
                "putContact",
                "Enqueue a contact with the given ID (idempotent)",
                INGRESS_ROLES,
            )
            .with_body::<NewContact>()
            .with_response::<PutIn>(&[(
                200,
                "The contact is enqueued and persisted on a quorum of nodes.",
            )]),
        Route::get("/v1/contacts/{contact}", Access::KeyOrSession, get_contact)
            .calls("Reads/GetContact")
            .with_docs("getContact", "A live or closed contact", READER_ROLES)
            .with_response::<AsOf<Contact>>(LIVE_STATUSES),
        Route::delete("/v1/contacts/{contact}", Access::Key, withdraw_contact)
            .calls("Contacts/HangUp")
            .with_docs(
                "withdrawContact",
                "Withdraw a contact or end its conversation",
                INGRESS_ROLES,
            )
            .with_statuses(&[(204, "The contact is withdrawn, or already was.")]),
        Route::get("/v1/contacts/{contact}/records", Access::KeyOrSession, list_records)
            .calls("Reads/GetContact")
            .historical()
            .with_docs(
                "listRecords",
                "List the records of a closed contact, newest first",
                READER_ROLES,
            )
            .with_response::<AsOf<Records>>(LIVE_STATUSES),
    ]
}

/// Creates a contact with an id derived from the `Idempotency-Key` header. A later request with
/// the same key always counts as a retry.
async fn add_contact(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    RequiredKey(key): RequiredKey,
    Json(new): Json<NewContact>,
) -> Result<Response<Body>, Problem> {
    let id = format!("http-{}", context.key.derive(&key));
    let enqueued = context.enqueue(&state, &id, new).await?;
    let mut response = json_with_status(StatusCode::CREATED, &PutIn::of(&id, &enqueued));
    if let Ok(location) = HeaderValue::try_from(format!("/v1/contacts/{id}")) {
        response.headers_mut().insert(LOCATION, location);
    }
    Ok(response)
}

/// Creates a contact with an id chosen by the API client. Retries are idempotent. A duplicate
/// request is rejected if the contact has closed and `RETRY_WINDOW` has passed. Such a request
/// is assumed to be a new customer message, which no agent would receive.
async fn put_contact(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    ResourceId(id): ResourceId,
    Json(new): Json<NewContact>,
) -> Result<Response<Body>, Problem> {
    let enqueued = context.enqueue(&state, &id, new).await?;
    if enqueued.replay_age.is_some_and(|age| age > RETRY_WINDOW) {
        return Err(Rejection::ContactOver { contact: ContactId::new(&id)? }.into());
    }
    Ok(json_with_status(StatusCode::OK, &PutIn::of(&id, &enqueued)))
}

async fn get_contact(
    context: RequestContext,
    ResourceId(id): ResourceId,
) -> Result<Response<Body>, Problem> {
    let found = context.look_up_contact(&id).await?;
    let shown = match (&found.live, &found.closed, found.records.first()) {
        (Some(live), ..) => views::contact_detail(live),
        (None, _, Some(record)) => views::closed_contact(record, &found.amendments),
        (None, Some(closed), None) => views::closed(closed),
        (None, None, None) => return Err(contact_not_found(&id)),
    };
    Ok(ok(&views::as_of(shown, found.freshness.as_ref())))
}

/// Withdraws a waiting contact on behalf of an API client, or ends the conversation if an agent
/// already has the contact.
async fn withdraw_contact(
    context: RequestContext,
    ResourceId(id): ResourceId,
) -> Result<Response<Body>, Problem> {
    let sent = context.client.command(|channel| {
        let request = context.key.request(HangUp { contact: id.clone() });
        async move { ContactsClient::new(channel).hang_up(request).await }
    });
    sent.await.map_err(Problem::for_removal_error)?;
    Ok(no_content())
}

/// Responds with the stored history records of the contact `id` and their later amendments.
async fn list_records(
    context: RequestContext,
    ResourceId(id): ResourceId,
) -> Result<Response<Body>, Problem> {
    let found = context.look_up_contact(&id).await?;
    if !is_found(&found) {
        return Err(contact_not_found(&id));
    }
    let list = Records {
        records: found.records.iter().map(views::full_record).collect(),
        later: found.amendments.iter().map(views::amendment_view).collect(),
        incomplete: found.incomplete,
    };
    Ok(ok(&views::as_of(list, found.freshness.as_ref())))
}

impl RequestContext {
    async fn enqueue(
        &self,
        state: &AppState,
        id: &str,
        new: NewContact,
    ) -> Result<EnqueueReply, Problem> {
        let (crm, written) = (&state.crm, new.enqueue_command(id));
        let new = normalise_numbers(written.clone(), &crm.numbers);
        if let Some(record) = find_record(&state.nodes, &new).await {
            self.check_enqueue_permission().await?;
            return Ok(EnqueueReply::of_record(&record));
        }
        let mut enriched = match crm.may_need_lookup(&new.queue) {
            true => {
                self.check_enqueue_permission().await?;
                crm.enrich(new).await
            }
            false => EnrichedContact { contact: new, original: None },
        };
        let mut sent = self.send_enqueue(&enriched.contact).await;
        // The CRM may have named an unknown agent or skill.
        while let Err(ClientError::Refused { message, .. }) = &sent
            && enriched.original.is_some()
        {
            crm.warn_rate_limited(&enriched.contact.queue, message);
            enriched = enriched.fallback_after_rejection(message);
            sent = self.send_enqueue(&enriched.contact).await;
        }
        // Gateways of release 5d74c742 do not normalise numbers, and this may be a retry of such a
        // request.
        if let Err(ClientError::Refused { code, .. }) = &sent
            && code == "contact-id-reused"
            && enriched.contact != written
        {
            sent = self.send_enqueue(&written).await;
        }
        Ok(sent?)
    }

    async fn send_enqueue(&self, new: &stored::Enqueue) -> Result<EnqueueReply, ClientError> {
        let over_after = OnceLock::new();
        let sent = self.client.command(|channel| {
            let (request, over_after) = (self.key.request(new.clone()), &over_after);
            async move {
                let answer = ContactsClient::new(channel).enqueue(request).await;
                answer.inspect(|answer| {
                    if let Some(age) = age_if_closed(answer.metadata()) {
                        // Set at most once: no further node is tried after this reply.
                        let _ = over_after.set(age);
                    }
                })
            }
        });
        let reply = sent.await?.reply;
        Ok(EnqueueReply { reply, replay_age: over_after.into_inner() })
    }

    /// Checks that the API key's owner may create contacts, so that unauthorised clients cannot
    /// trigger CRM lookups.
    async fn check_enqueue_permission(&self) -> Result<(), Problem> {
        let sent = self.client.command(|channel| {
            // No contact has this id, so the node checks the key and then rejects the command.
            let request = self.key.request(HangUp { contact: String::new() });
            async move { ContactsClient::new(channel).hang_up(request).await }
        });
        match sent.await {
            Ok(_) | Err(ClientError::Refused { .. }) => Ok(()),
            Err(error) => Err(error.into()),
        }
    }

    /// Looks up a contact. A lagging node may not know a new one, so a miss is confirmed by a
    /// linearizable read.
    async fn look_up_contact(&self, id: &str) -> Result<api::GetContactResponse, Problem> {
        let found = self.query_contact(id, false).await?;
        if is_found(&found) { Ok(found) } else { self.query_contact(id, true).await }
    }

    async fn query_contact(
        &self,
        id: &str,
        linearizable: bool,
    ) -> Result<api::GetContactResponse, Problem> {
        let request = api::GetContactRequest { linearizable, contact: id.to_owned() };
        Ok(self.query(request).await?)
    }
}

/// Normalises the customer's telephone numbers in a contact's attributes to E.164. This gives each
/// customer one identity on all channels. A number is left unchanged if its area code cannot be
/// determined, since an API client may act for any site.
fn normalise_numbers(enqueue: stored::Enqueue, numbers: &NumberPlan) -> stored::Enqueue {
    let site = enqueue.site.as_deref().unwrap_or_default();
    let mut all = stored::Attributes::decode(&*enqueue.attributes).unwrap_or_default();
    let mut is_as_written = true;
    for item in all.items.iter_mut().filter(|item| NUMBER_ATTRIBUTES.contains(&item.name.as_str()))
    {
        if let Some(number) = numbers.customer_number(&item.value, site) {
            is_as_written &= number == item.value;
            item.value = number;
        }
    }
    if is_as_written {
        return enqueue;
    }
    // Fingerprint the original, since a retry may reach a gateway in another country.
    let asked_for = Some(fingerprint(&enqueue));
    stored::Enqueue { asked_for, attributes: all.encode_to_vec().into(), ..enqueue }
}

/// Returns the time since a contact was first enqueued, from the gRPC metadata of an enqueue
/// response. Returns `None` unless the request was a duplicate and the contact has already closed.
fn age_if_closed(metadata: &MetadataMap) -> Option<Duration> {
    let age = metadata.get(CONTACT_OVER)?.to_str().ok()?;
    age.parse().ok().map(Duration::from_millis)
}

fn is_found(found: &api::GetContactResponse) -> bool {
    found.live.is_some() || found.closed.is_some() || !found.records.is_empty()
}

fn contact_not_found(id: &str) -> Problem {
    Problem::not_found(format!("contact {id:?} not found"))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::mock_node::kyiv_numbers;
    use crate::protocol::parse::parse_json;

    #[test]
    fn customer_numbers_are_normalised() {
        let put_in = |from: &str, site: Option<&str>| {
            let attributes = json!({ "from": from, "callback": from, "customer": from });
            let new = json!({ "queue": "support", "channel": "message", "site": site, "attributes": attributes });
            let new = parse_json::<NewContact>(new.to_string().as_bytes()).expect("a contact");
            let new = normalise_numbers(new.enqueue_command("t-1"), &kyiv_numbers());
            let got = views::decode_attributes(&new.attributes);
            assert_eq!((&got["callback"], got["customer"].as_str()), (&got["from"], from));
            (got["from"].clone(), new.asked_for)
        };
        let whole = "+380441234567".to_owned();
        assert_eq!(put_in(&whole, None), (whole.clone(), None));
        for written in ["0441234567", "380441234567", "(044) 123-45-67", "00380 44 123 45 67"] {
            let (number, asked_for) = put_in(written, None);
            assert_eq!((number, asked_for.is_some()), (whole.clone(), true), "{written}");
        }
        assert_eq!(put_in("030 12345678", Some("berlin")).0, "+493012345678");
        // No area code, withheld numbers, and values that are not numbers.
        for other in ["1234567", "000000000", "anonymous", "anna-maria@example.com", "201", ""] {
            assert_eq!(put_in(other, None), (other.to_owned(), None));
        }
    }

    #[test]
    fn contact_is_parsed_and_errors_are_named() {
        let new = br#"{"queue":"support","channel":"email","skills":{"english":3},"attributes":{"to":"b","from":"a"}}"#;
        let command = parse_json::<NewContact>(new).expect("a contact").enqueue_command("t-1");
        assert_eq!((command.contact.as_str(), command.queue.as_str()), ("t-1", "support"));
        assert_eq!(command.channel(), stored::Channel::Email);
        assert_eq!(command.requirements[0].level, 3);
        let names = views::decode_attributes(&command.attributes).into_keys().collect::<Vec<_>>();
        assert_eq!(names, ["from", "to"]);
        for (invalid, named) in [
            (r#"{"channel":"email"}"#, "queue"),
            (r#"{"queue":"support","channel":"voice"}"#, "voice"),
            (r#"{"queue":"support","channel":"email","color":1}"#, "color"),
            ("queue=support", "line 1"),
        ] {
            let refused = parse_json::<NewContact>(invalid.as_bytes()).expect_err("a slip");
            assert!(format!("{refused:?}").contains(named), "{refused:?}");
        }
    }
}
