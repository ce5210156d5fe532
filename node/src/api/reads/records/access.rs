//! Audit entries for searches, opened records and exports of customer data, from feature level 5.
//!
//! The audit chain cannot be erased, so search terms appear only as keyed hashes. They share the
//! erasure key. If the cluster has no such key yet, the first search proposes one.

use std::time::Duration;

use acd::command::{AccessKind, OperationsCommand, Submission};
use acd::ids::{ChoiceId, ContactId};
use acd::level;
use acd::roles::OF_MACHINES;
use acd::text::Label;
use acd::time::LogTime;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1 as api;
use proto::erased::hashed;
use rand::RngExt;
use storage::recordings::PartKey;
use tonic::{Request, Status};

use super::read_audit::{audit_customer_read, audit_write_error};
use crate::errors;
use crate::node::Node;
use crate::rpc::Caller;
use crate::submit::describe_auth_origin;

/// The window within which repeated reads of the same contact produce one audit entry, in ms.
/// Needed because clients poll the contact that they display.
const POLLING_WINDOW_MS: u64 = 60_000;
/// The window within which the ranged reads of one recording part produce one audit entry, in ms.
const PLAYBACK_WINDOW_MS: u64 = 600_000;
/// How long the first audited search waits for the cluster to commit the key with which search
/// terms are hashed. Clients try another node after 2 s.
const KEY_COMMIT_TIMEOUT: Duration = Duration::from_secs(1);
const KEY_POLL_INTERVAL: Duration = Duration::from_millis(10);

/// One read of customer data, to be audited before the response is sent.
pub(crate) struct CustomerDataRead {
    kind: AccessKind,
    contact: Option<String>,
    /// The search criteria that do not identify a customer, as name and value pairs.
    criteria: Vec<(&'static str, String)>,
    /// The search terms in clear text, as name and value pairs. They are hashed before being
    /// audited.
    terms: Vec<(&'static str, String)>,
    count: usize,
    /// The window within which repetitions of this read produce one audit entry, in ms.
    window_ms: Option<u64>,
}

/// Returns whether the client has marked the request as an export.
pub(crate) fn is_export<T>(request: &Request<T>) -> bool {
    request.metadata().contains_key(proto::EXPORT)
}

/// Returns the name and value of each search criterion that has a value, dropping the rest.
fn present_criteria<const N: usize>(
    criteria: [(&'static str, Option<String>); N],
) -> Vec<(&'static str, String)> {
    criteria.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
}

/// Converts the name of a protobuf enum value to a lower-case label without its type's prefix:
/// `OUTCOME_TIMED_OUT` becomes `timed-out`.
fn enum_label(name: &str, prefix: &str) -> String {
    name.trim_start_matches(prefix).to_ascii_lowercase().replace('_', "-")
}

impl CustomerDataRead {
    fn new(kind: AccessKind, count: usize) -> Self {
        let (criteria, terms) = (Vec::new(), Vec::new());
        Self { kind, contact: None, criteria, terms, count, window_ms: None }
    }

    /// Returns the search criteria and the hashed search terms for the audit entry, each as
    /// `name=value`.
    fn audit_labels(&self, key: u128) -> Vec<Label> {
        let criteria = self.criteria.iter().map(|(name, value)| format!("{name}={value}"));
        let terms =
            self.terms.iter().map(|(name, term)| format!("{name}={:032x}", hashed(key, term)));
        // The read has validated each value, so all of them fit.
        criteria.chain(terms).filter_map(|item| Label::new(&item).ok()).collect()
    }

    /// Records this read durably for the audit log. Below feature level 5, does nothing and returns
    /// `false`.
    async fn record<RT: AsyncRuntime>(
        self,
        node: &Node<RT>,
        caller: &Caller,
    ) -> Result<bool, Status> {
        let (origin, known_key) = {
            let view = node.state().view();
            let centre = view.centre();
            if centre.version() < level::ACCESS_AUDIT {
                return Ok(false);
            }
            // Gateways and connectors read on behalf of others.
            let is_exempt = !caller.credential.is_api_key()
                && centre.roles_of(&caller.principal).any_of(OF_MACHINES);
            if is_exempt {
                return Ok(true);
            }
            (describe_auth_origin(centre, caller), centre.erasures().key())
        };
        let (traces, now_ms) = (node.read_audit().clone(), node.wall_ms());
        let key = known_key.unwrap_or_else(|| traces.proposed_key(|| RT::thread_rng().random()));
        let proposed = (known_key.is_none() && !self.terms.is_empty()).then_some(key);
        let filter = self.audit_labels(key);
        let repeat = self.window_ms.map(|window_ms| {
            let window = now_ms / window_ms;
            format!("{window} {:?} {:?} {filter:?}", self.kind, self.contact)
        });
        if repeat.as_ref().is_some_and(|read| traces.is_audited(&caller.principal, read, now_ms)) {
            return Ok(true);
        }
        let command = OperationsCommand::Access {
            kind: self.kind,
            contact: self.contact.and_then(|contact| ContactId::new(&contact).ok()),
            filter,
            count: self.count as u64,
            key: proposed,
            at: LogTime(now_ms),
        };
        let entry =
            Submission { way: origin, ..Submission::new(caller.principal.clone(), command.into()) };
        let stored = RT::spawn_blocking(move || match repeat {
            Some(read) => traces.add(&entry, read, now_ms),
            None => traces.add_without_dedup(&entry, now_ms),
        });
        stored.await.map_err(errors::internal)?.map_err(audit_write_error)?;
        if proposed.is_some() {
            wait_for_key(node).await;
        }
        Ok(true)
    }
}

/// Waits briefly until the cluster has a key for hashing customer ids. Otherwise an erasure that
/// immediately follows its own search would propose a conflicting key.
async fn wait_for_key<RT: AsyncRuntime>(node: &Node<RT>) {
    let deadline = RT::Instant::now() + KEY_COMMIT_TIMEOUT;
    let has_key = || node.state().view().centre().erasures().key().is_some();
    while !has_key() && RT::Instant::now() < deadline {
        RT::sleep(KEY_POLL_INTERVAL).await;
    }
}

/// Records a `GetContact` call in the audit log.
pub(crate) async fn audit_record<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    contact: &str,
    found: &api::GetContactResponse,
) -> Result<(), Status> {
    let count = usize::from(found.live.is_some()) + found.records.len();
    if count == 0 {
        return Ok(());
    }
    // Integrations poll the status of their live contacts all day; that stays one entry an hour.
    let is_status_poll = caller.credential.is_api_key() && found.records.is_empty();
    let access = CustomerDataRead {
        contact: Some(contact.to_owned()),
        window_ms: Some(POLLING_WINDOW_MS),
        ..CustomerDataRead::new(AccessKind::Record, count)
    };
    match !is_status_poll && access.record(node, caller).await? {
        true => Ok(()),
        false => audit_customer_read(node, caller, Some(contact), None).await,
    }
}

/// Records one page of `ListRecords` results in the audit log.
pub(crate) async fn audit_search<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    request: api::ListRecordsRequest,
    is_export: bool,
    found: &api::ListRecordsResponse,
) -> Result<(), Status> {
    let count = found.contacts.len() + found.encoded_contacts.len() + found.live.len();
    if count == 0 && request.after.is_some() {
        return Ok(());
    }
    let closed = found.contacts.first().and_then(|contact| contact.record.as_ref());
    let first = closed.map(|record| &record.contact).or_else(|| found.live.first().map(|c| &c.id));
    // The first contact of a list says nothing about the other customers in it.
    let contact = first.filter(|_| request.customer.is_some()).cloned();
    let kind = match (is_export, &request.customer) {
        (true, _) => AccessKind::Export,
        (false, Some(_)) => AccessKind::Customer,
        (false, None) => AccessKind::Search,
    };
    let free_text = request.disposition.clone().filter(|text| !is_disposition_code(text));
    let access = CustomerDataRead {
        contact: contact.clone(),
        criteria: criteria_of(&request),
        terms: present_criteria([
            ("customer", request.customer.as_deref().map(|name| primary_name(node, name))),
            ("text", request.text.as_deref().map(i18n::fold)),
            ("disposition", free_text),
        ]),
        ..CustomerDataRead::new(kind, count)
    };
    match access.record(node, caller).await? || count == 0 {
        true => Ok(()),
        false => audit_customer_read(node, caller, contact.as_deref(), request.customer).await,
    }
}

/// Records an agent's search for `text` in the audit log. If `text` identified a customer, `contact`
/// is that customer's latest contact.
pub(crate) async fn audit_agent_search<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    text: &str,
    contact: Option<String>,
    count: usize,
) -> Result<(), Status> {
    let (kind, term) = match contact {
        Some(_) => (AccessKind::Customer, ("customer", primary_name(node, text))),
        None => (AccessKind::Search, ("text", i18n::fold(text))),
    };
    let access = CustomerDataRead {
        contact: contact.clone(),
        terms: vec![term],
        ..CustomerDataRead::new(kind, count)
    };
    match access.record(node, caller).await? || count == 0 {
        true => Ok(()),
        false => audit_customer_read(node, caller, contact.as_deref(), Some(text.to_owned())).await,
    }
}

/// Records one page of a message search, with `count` matches, in the audit log.
pub(crate) async fn audit_message_search<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    request: api::SearchMessagesRequest,
    count: usize,
) -> Result<(), Status> {
    let messages = match request.only() {
        api::search_messages_request::Only::Unspecified => "true",
        api::search_messages_request::Only::SetAside => "set-aside",
        api::search_messages_request::Only::Missed => "missed",
    };
    let api::SearchMessagesRequest { text, from_ms, to_ms, queue, agent, after, .. } = request;
    if count == 0 && after.is_some() {
        return Ok(());
    }
    let access = CustomerDataRead {
        criteria: present_criteria([
            ("messages", Some(messages.to_owned())),
            ("from_ms", (from_ms > 0).then(|| from_ms.to_string())),
            ("to_ms", to_ms.map(|to_ms| to_ms.to_string())),
            ("queue", queue),
            ("agent", agent),
            ("continued", after.map(|_| "true".to_owned())),
        ]),
        terms: vec![("text", i18n::fold(&text))],
        ..CustomerDataRead::new(AccessKind::Search, count)
    };
    access.record(node, caller).await.map(drop)
}

/// Records a read of a recording part's audio or transcript in the audit log.
pub(crate) async fn audit_recording_read<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    kind: AccessKind,
    part: &PartKey,
) -> Result<(), Status> {
    let access = CustomerDataRead {
        contact: Some(part.contact.to_string()),
        criteria: vec![("part", part.started_ms.to_string())],
        window_ms: Some(PLAYBACK_WINDOW_MS),
        ..CustomerDataRead::new(kind, 1)
    };
    access.record(node, caller).await.map(drop)
}

/// Records a search for a customer's recordings, with `count` parts, in the audit log.
pub(crate) async fn audit_recording_search<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    customer: &str,
    count: usize,
) -> Result<(), Status> {
    let access = CustomerDataRead {
        criteria: vec![("recordings", "true".to_owned())],
        terms: vec![("customer", primary_name(node, customer))],
        ..CustomerDataRead::new(AccessKind::Customer, count)
    };
    access.record(node, caller).await.map(drop)
}

/// Records an export of `count` campaign rows and script answers of a customer in the audit log.
pub(crate) async fn audit_customer_data_export<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    customer: &str,
    count: usize,
) -> Result<(), Status> {
    let access = CustomerDataRead {
        criteria: vec![("rows_and_scripts", "true".to_owned())],
        terms: vec![("customer", primary_name(node, customer))],
        ..CustomerDataRead::new(AccessKind::Customer, count)
    };
    access.record(node, caller).await.map(drop)
}

/// Records a lookup that found `count` erased customers in the audit log.
pub(crate) async fn audit_erasure_lookup<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    count: usize,
) -> Result<(), Status> {
    let access = CustomerDataRead {
        criteria: vec![("erased", "true".to_owned())],
        ..CustomerDataRead::new(AccessKind::Search, count)
    };
    access.record(node, caller).await.map(drop)
}

/// Records one page of a transcript search, with `count` hits, in the audit log.
pub(crate) async fn audit_transcript_search<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    request: api::SearchTranscriptsRequest,
    count: usize,
) -> Result<(), Status> {
    let api::SearchTranscriptsRequest { text, from_ms, until_ms, queue, agent, page, .. } = request;
    if count == 0 && !page.is_empty() {
        return Ok(());
    }
    let access = CustomerDataRead {
        criteria: present_criteria([
            ("from_ms", from_ms.map(|from_ms| from_ms.to_string())),
            ("to_ms", until_ms.map(|until_ms| until_ms.to_string())),
            ("queue", queue),
            ("agent", agent),
            ("continued", (!page.is_empty()).then(|| "true".to_owned())),
        ]),
        terms: vec![("text", i18n::fold(&text))],
        ..CustomerDataRead::new(AccessKind::Transcript, count)
    };
    access.record(node, caller).await.map(drop)
}

/// Normalises a customer id before it is hashed, so that all searches for that customer produce the
/// same hash.
fn primary_name<RT: AsyncRuntime>(node: &Node<RT>, customer: &str) -> String {
    let board = node.state().view().centre().board();
    i18n::numbers::normalise_customer_id(&board, customer)
}

/// Returns whether a disposition is a code rather than free text, which might identify a customer.
fn is_disposition_code(disposition: &str) -> bool {
    ChoiceId::new(disposition).is_ok()
}

fn criteria_of(request: &api::ListRecordsRequest) -> Vec<(&'static str, String)> {
    let number = |number: Option<u64>| number.map(|number| number.to_string());
    let flag = |is_set: bool| is_set.then(|| "true".to_owned());
    let mut outcomes: Vec<_> =
        request.outcomes().map(|outcome| enum_label(outcome.as_str_name(), "OUTCOME_")).collect();
    outcomes.sort();
    outcomes.dedup();
    let channel = enum_label(request.channel().as_str_name(), "CHANNEL_");
    let counted_as = enum_label(request.counted_as().as_str_name(), "COUNTED_AS_");
    present_criteria([
        ("from_ms", number(Some(request.from_ms).filter(|from_ms| *from_ms > 0))),
        ("to_ms", number(request.to_ms)),
        ("arrived_before_ms", number(request.arrived_before_ms)),
        ("queue", request.queue.clone()),
        ("agent", request.agent.clone()),
        ("site", request.site.clone()),
        ("channel", request.channel.map(|_| channel)),
        ("outcome", Some(outcomes.join(",")).filter(|outcomes| !outcomes.is_empty())),
        ("disposition", request.disposition.clone().filter(|text| is_disposition_code(text))),
        ("counted_as", request.counted_as.map(|_| counted_as)),
        ("repeat_days", number(request.repeat_days.map(u64::from))),
        ("call_back", flag(request.unreached)),
        ("continued", flag(request.after.is_some())),
    ])
}

/// Audits one page of `ListContacts` if it is a search or an export, or has all attributes. Plain
/// lists of live contacts are not audited.
pub(crate) async fn audit_live_list<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    request: api::ListContactsRequest,
    is_export: bool,
    found: &api::ListContactsResponse,
) -> Result<(), Status> {
    let api::ListContactsRequest { queue, site, stage, text, skip, all_attributes, .. } = request;
    if all_attributes && !found.contacts.is_empty() {
        audit_customer_read(node, caller, None, None).await?;
    }
    if !is_export && text.is_empty() {
        return Ok(());
    }
    let kind = if is_export { AccessKind::Export } else { AccessKind::Search };
    let access = CustomerDataRead {
        criteria: present_criteria([
            ("live", Some("true".to_owned())),
            ("queue", queue),
            ("site", site),
            ("state", stage),
            ("skip", (skip > 0).then(|| skip.to_string())),
        ]),
        terms: present_criteria([(
            "text",
            Some(i18n::fold(&text)).filter(|text| !text.is_empty()),
        )]),
        window_ms: (!is_export).then_some(POLLING_WINDOW_MS),
        ..CustomerDataRead::new(kind, found.contacts.len())
    };
    access.record(node, caller).await.map(drop)
}
