//! Contacts created by API clients: e-mails, messages and chats. Their content stays with the
//! client.

use std::collections::BTreeMap;
use std::ops::Not;
use std::sync::OnceLock;
use std::time::Duration;

use acd::ids::ContactId;
use acd::record::RejectReason;
use acd::rejection::Rejection;
use acd::reply::Reply;
use client::ClientError;
use hyper::header::{HeaderValue, LOCATION};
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

use super::problem::Problem;
use super::query::Query;
use super::request_context::RequestContext;
use super::responses::{Body, json_with_status, no_content, ok};
use super::views::{self, Attributes, Contacts, Offers, Records, Time};
use crate::contact::CALLBACK_ATTRIBUTE;
use crate::crm::{Crm, EnrichedContact, fingerprint};
use crate::nodes::CALL_TIMEOUT;
use crate::numbers::NumberPlan;

/// The skill level required when a new contact lists a skill without a level.
const DEFAULT_SKILL_LEVEL: u32 = 1;
/// The contact attributes that hold a customer's phone number and are normalised. The `customer`
/// attribute is excluded, since it may hold a customer id.
const NUMBER_ATTRIBUTES: [&str; 2] = ["from", CALLBACK_ATTRIBUTE];
/// The period after an enqueue in which an identical `PUT` of the contact counts as a retry. A
/// later `PUT` counts as a new message from the customer. The period exceeds the cluster RPC
/// timeout, so a slow first attempt is never mistaken for a new message.
const RETRY_WINDOW: Duration = Duration::from_secs(60);
const _: () = assert!(CALL_TIMEOUT.as_secs() < RETRY_WINDOW.as_secs());

/// A new contact submitted by a client.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewContact {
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
pub(super) struct PutIn {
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

impl NewContact {
    pub fn parse(body: &[u8]) -> Result<Self, Problem> {
        serde_json::from_slice(body).map_err(|error| Problem::bad_request(error.to_string()))
    }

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
        }
    }
}

impl RequestContext {
    /// Creates a contact with an id chosen by the API client. Retries are idempotent. A duplicate
    /// request is rejected if the contact has closed and `RETRY_WINDOW` has passed. Such a request
    /// is assumed to be a new customer message, which no agent would receive.
    pub async fn put_contact(
        &self,
        crm: &Crm,
        id: &str,
        new: NewContact,
    ) -> Result<Response<Body>, Problem> {
        let enqueued = self.enqueue(crm, id, new).await?;
        if enqueued.replay_age.is_some_and(|age| age > RETRY_WINDOW) {
            return Err(Rejection::ContactOver { contact: ContactId::new(id)? }.into());
        }
        Ok(json_with_status(StatusCode::OK, &PutIn::of(id, &enqueued)))
    }

    /// Creates a contact with an id derived from the `Idempotency-Key` header. A later request with
    /// the same key always counts as a retry.
    pub async fn add_contact(
        &self,
        crm: &Crm,
        idempotency_key: &str,
        new: NewContact,
    ) -> Result<Response<Body>, Problem> {
        let id = format!("http-{}", self.key.derive(idempotency_key));
        let enqueued = self.enqueue(crm, &id, new).await?;
        let mut response = json_with_status(StatusCode::CREATED, &PutIn::of(&id, &enqueued));
        if let Ok(location) = HeaderValue::try_from(format!("/v1/contacts/{id}")) {
            response.headers_mut().insert(LOCATION, location);
        }
        Ok(response)
    }

    async fn enqueue(&self, crm: &Crm, id: &str, new: NewContact) -> Result<EnqueueReply, Problem> {
        let written = new.enqueue_command(id);
        let new = normalise_numbers(written.clone(), &crm.numbers);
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

    /// Withdraws a waiting contact on behalf of an API client, or ends the conversation if an agent
    /// already has the contact.
    pub async fn withdraw_contact(&self, id: &str) -> Result<Response<Body>, Problem> {
        let sent = self.client.command(|channel| {
            let request = self.key.request(HangUp { contact: id.to_owned() });
            async move { ContactsClient::new(channel).hang_up(request).await }
        });
        sent.await.map_err(Problem::for_removal_error)?;
        Ok(no_content())
    }

    pub async fn list_contacts(&self, query: Query) -> Result<Response<Body>, Problem> {
        let request = api::ListContactsRequest {
            linearizable: false,
            queue: query.text("queue").map(str::to_owned),
            site: query.text("site").map(str::to_owned),
            stage: query.text("state").map(str::to_owned),
            text: query.text("text").unwrap_or_default().to_owned(),
            skip: query.number("skip")?,
            page_size: query.number("limit")?,
        };
        let page = match query.parse_bool("export")? {
            true => self.query(client::Export(request)).await?,
            false => self.live_contacts(request).await?,
        };
        let contacts = page.contacts.iter().map(views::contact).collect();
        let list = Contacts { contacts, total: page.total };
        Ok(ok(&views::as_of(list, page.freshness.as_ref())))
    }

    /// Lists the offers that agents have not yet accepted or declined.
    pub async fn list_offers(&self, query: Query) -> Result<Response<Body>, Problem> {
        let request = api::ListContactsRequest {
            queue: query.text("queue").map(str::to_owned),
            stage: Some("offered".to_owned()),
            skip: query.number("skip")?,
            page_size: query.number("limit")?,
            ..api::ListContactsRequest::default()
        };
        let page = self.live_contacts(request).await?;
        let offers = page.contacts.iter().filter_map(views::offer_view).collect();
        let list = Offers { offers, total: page.total };
        Ok(ok(&views::as_of(list, page.freshness.as_ref())))
    }

    async fn live_contacts(
        &self,
        request: api::ListContactsRequest,
    ) -> Result<api::ListContactsResponse, Problem> {
        Ok(self.query(request).await?)
    }

    pub async fn get_contact(&self, id: &str) -> Result<Response<Body>, Problem> {
        let found = self.look_up_contact(id).await?;
        let shown = match (&found.live, &found.closed, found.records.first()) {
            (Some(live), ..) => views::contact_detail(live),
            (None, _, Some(record)) => views::closed_contact(record),
            (None, Some(closed), None) => views::closed(closed),
            (None, None, None) => return Err(contact_not_found(id)),
        };
        Ok(ok(&views::as_of(shown, found.freshness.as_ref())))
    }

    /// Responds with the stored history records of the contact `id` and their later amendments.
    pub async fn list_records(&self, id: &str) -> Result<Response<Body>, Problem> {
        let found = self.look_up_contact(id).await?;
        if !is_found(&found) {
            return Err(contact_not_found(id));
        }
        let list = Records {
            records: found.records.iter().map(views::full_record).collect(),
            later: found.amendments.iter().map(views::amendment_view).collect(),
            incomplete: found.incomplete,
        };
        Ok(ok(&views::as_of(list, found.freshness.as_ref())))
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

    #[test]
    fn customer_numbers_are_normalised() {
        let put_in = |from: &str, site: Option<&str>| {
            let attributes = json!({ "from": from, "callback": from, "customer": from });
            let new = json!({ "queue": "support", "channel": "message", "site": site, "attributes": attributes });
            let new = NewContact::parse(new.to_string().as_bytes()).expect("a contact");
            let new = normalise_numbers(new.enqueue_command("t-1"), &NumberPlan::kyiv());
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
        let command = NewContact::parse(new).expect("a contact").enqueue_command("t-1");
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
            let refused = NewContact::parse(invalid.as_bytes()).expect_err("a slip");
            assert!(format!("{refused:?}").contains(named), "{refused:?}");
        }
    }
}
