//! The audit log and contact histories.

use acd::command::{
    AgentCommand, ConfigCommand, NewSession, OperationsCommand, TransferTarget, WorkCommand,
};
use acd::config::QueueConfig;
use acd::ids::{AgentId, ContactId, OfferToken, QueueId};
use acd::text::Attributes;
use acd::time::{LogTime, Millis};
use node::environment::{SystemClock, WallClock};
use node::sessions::hash_secret;
use proto::api::v1 as api;
use proto::api::v1::history_client::HistoryClient;
use proto::api::v1::reads_client::ReadsClient;
use proto::api::v1::watch_request::{Filter, Kind};
use proto::stored::v1 as stored;
use stored::Plain;
use stored::moment::What;
use tonic::Request;

use super::centre::*;
use super::reads::SMALL_LOG;
use crate::common::*;

/// Number of times that the test call is put on hold: enough for its history to exceed the
/// per-contact limit of the replicated state.
const HOLDS: usize = 32;

/// Runs a call that Anna transfers to Iryna, who holds it repeatedly. Anna is still in wrap-up when
/// the call closes.
async fn run_long_call(centre: &TestCentre) {
    let billing = QueueConfig::new(QueueId::new("billing").unwrap(), label("billing"));
    let config = QueueConfig { wrap_up: Millis::hours(1), ..billing };
    centre.configure(ConfigCommand::PutQueue { config, expected: None }).await;
    centre.log_in(1, "anna").await;
    centre.log_in(3, "iryna").await;
    centre.enqueue("long", "billing").await;
    centre.accept_and_connect("anna", "long").await;
    let id = || ContactId::new("long").unwrap();
    let complete = |token| {
        let (contact, disposition, resolved) = (id(), None, None);
        WorkCommand::Complete { contact, token, disposition, resolved }
    };
    let (first, to) =
        (OfferToken(centre.wait_offer_token("long").await), QueueId::new("loans").unwrap());
    let to = TransferTarget::Queue(to);
    let transfer = WorkCommand::Transfer { contact: id(), token: first, to };
    centre.submit(1, "anna", transfer).await;
    centre.accept_and_connect("iryna", "long").await;
    let token = OfferToken(centre.wait_offer_token("long").await);
    for _ in 0..HOLDS {
        centre.submit(1, "iryna", WorkCommand::Hold { contact: id(), token }).await;
        centre.submit(1, "iryna", WorkCommand::Retrieve { contact: id(), token }).await;
    }
    centre.submit(1, "iryna", complete(token)).await;
    centre.submit(1, "anna", complete(first)).await;
    let log_out = AgentCommand::ForceLogOut { agent: AgentId::new("anna").unwrap() };
    centre.submit(1, ADMIN, log_out).await;
}

/// Asserts that a node has the full history of the long test call, and that searches find the call
/// by its early events.
async fn check_long_call(reads: &ReadsClient<TestChannel>, node: u64) {
    let get = api::GetContactRequest { linearizable: true, contact: "long".to_owned() };
    let response = with_retry(async || reads.clone().get_contact(get.clone()).await).await;
    let [record] = &*response.records else { panic!("{:?}", response.records) };
    let whats: Vec<_> = record.way.iter().filter_map(|moment| moment.what.clone()).collect();
    let plain = |plain: Plain| What::Plain(plain.into());
    let offered = |agent: &str, site: &str| {
        let (agent, site) = (agent.to_owned(), site.to_owned());
        What::Offered(stored::moment::Offered { agent, site })
    };
    let beginning = [
        What::Enqueued("billing".to_owned()),
        offered("anna", "kyiv"),
        plain(Plain::Connected),
        What::Transferred("loans".to_owned()),
        plain(Plain::WrapUp),
        offered("iryna", "dnipro"),
        plain(Plain::Connected),
    ];
    assert_eq!(whats[..beginning.len()], beginning, "node {node}");
    for held in [Plain::Held, Plain::Retrieved] {
        let times = whats.iter().filter(|what| **what == plain(held)).count();
        assert_eq!(times, HOLDS, "node {node}, {held:?}");
    }
    let end = [plain(Plain::Ended), What::WrappedUp("anna".to_owned())];
    assert!(whats.ends_with(&end), "node {node}: {whats:?}");
    assert_eq!((&record.passages, response.amendments.len()), (&None, 0), "node {node}");

    let transferred = api::ListRecordsRequest {
        linearizable: true,
        from_ms: record.arrived_ms,
        agent: Some("anna".to_owned()),
        counted_as: Some(api::CountedAs::Transferred.into()),
        ..api::ListRecordsRequest::default()
    };
    let matching = with_retry(async || reads.clone().list_records(transferred.clone()).await).await;
    let [listed] = &*matching.contacts else { panic!("node {node}: {:?}", matching.contacts) };
    assert_eq!(listed.record.as_ref(), Some(record), "node {node}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_nodes_serve_full_audit_log_and_contact_history() {
    let centre = TestCentre::open(SMALL_LOG).await;
    run_long_call(&centre).await;
    for n in 0..30 {
        centre.configure(put_skill(&format!("skill-{n}"))).await;
    }
    // Enough to trigger a snapshot, and therefore a segment.
    for n in 0..400 {
        centre.enqueue(&format!("call-{n}"), "billing").await;
    }
    centre.configure(put_skill("last")).await;
    let skill = |entry: &api::AuditEntry| {
        use stored::any_command::Command;
        use stored::config_command::Command as Config;
        let command = entry.record.as_ref()?.command.as_ref()?.command.as_ref()?;
        let Command::Config(stored::ConfigCommand { command: Some(Config::PutSkill(put)) }) =
            command
        else {
            return None;
        };
        Some(put.skill.clone())
    };
    let mut response = Vec::new();
    for node in 1..=3 {
        let reads = centre.reads(node, "vera");
        let mut skills = Vec::new();
        let mut after = None;
        loop {
            let request = api::ListAuditRequest {
                linearizable: true,
                page_size: 7,
                principal: Some(ADMIN.to_owned()),
                after: after.clone(),
                ..api::ListAuditRequest::default()
            };
            let page = with_retry(async || reads.clone().list_audit(request.clone()).await).await;
            skills.extend(page.entries.iter().filter_map(skill));
            match page.next {
                Some(next) => after = Some(next),
                None => break,
            }
        }
        assert_eq!(skills.last().map(String::as_str), Some("last"), "node {node}");
        let wanted = (0..30).map(|n| format!("skill-{n}")).chain(["last".to_owned()]);
        assert_eq!(skills, wanted.collect::<Vec<_>>(), "node {node}");
        response.push(skills);
        check_long_call(&reads, node).await;
    }
    // At each node, Vera has read the same call and one list, and changed nothing.
    let mut contacts = Vec::new();
    // Each node submits its entries in order, and the list was Vera's last read at each.
    let entries = wait_for("all three lists are audited", async || {
        let entries = audit_entries_of(&centre, "vera", 6).await;
        let lists =
            entries.iter().filter_map(decode_read).filter(|(contact, ..)| contact.is_none());
        (lists.count() >= 3).then_some(entries)
    })
    .await;
    for act in &entries {
        let (contact, customer, origin) = decode_read(act).unwrap_or_else(|| panic!("{act:?}"));
        assert!(
            !customer && origin.starts_with("certificate ") && origin.contains(" from 127."),
            "{origin}"
        );
        contacts.push((contact.map(str::to_owned), origin));
    }
    contacts.sort_unstable();
    // The setup also read the call, which yields a separate entry if the minute has changed since.
    contacts.dedup_by(|one, other| one.0.is_some() && one == other);
    let contacts: Vec<_> = contacts.into_iter().map(|(contact, _)| contact).collect();
    let call = || Some("long".to_owned());
    assert_eq!(contacts, [None, None, None, call(), call(), call()], "{entries:?}");
}

/// Waits until `who` has `count` audit entries and returns them.
pub(super) async fn audit_entries_of(
    centre: &TestCentre,
    who: &str,
    count: usize,
) -> Vec<stored::AuditRecord> {
    let request = api::ListAuditRequest {
        linearizable: true,
        principal: Some(who.to_owned()),
        ..api::ListAuditRequest::default()
    };
    let reads = centre.reads(1, "vera");
    wait_for("what they did", async || {
        let response = with_retry(async || reads.clone().list_audit(request.clone()).await).await;
        let entries: Vec<_> =
            response.entries.into_iter().filter_map(|entry| entry.record).collect();
        (entries.len() >= count).then_some(entries)
    })
    .await
}

/// Decodes the audit entry of a read, and returns the contact (`None` for a list), whether the read
/// was a customer search, and the authentication origin. Returns `None` if the entry is not for a
/// read.
pub(super) fn decode_read(entry: &stored::AuditRecord) -> Option<(Option<&str>, bool, &str)> {
    use stored::any_command::Command;
    use stored::duty_command::Command as Duty;
    let Command::Duty(duty) = entry.command.as_ref()?.command.as_ref()? else { return None };
    let (contact, customer) = match duty.command.as_ref()? {
        Duty::Read(read) => (&read.contact, read.customer),
        Duty::Access(access) => (&access.contact, access.kind() == stored::AccessKind::Customer),
        _ => return None,
    };
    Some((contact.as_deref(), customer, entry.way.as_deref()?))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_customer_search_is_audited_except_by_a_gateway() {
    let centre = TestCentre::open("").await;
    let customer = "+380441112233";
    let attributes = Attributes::default().with_prepended("from", customer).unwrap();
    let attributes = attributes.as_bytes().to_vec().into();
    let enqueue = stored::Enqueue { attributes, ..call("c1", "billing") };
    retry_until_committed(async || centre.contacts(2, "edge").enqueue(enqueue.clone()).await).await;
    let customer = Some(customer.to_owned());
    let request =
        api::ListRecordsRequest { linearizable: true, live: true, customer, ..Default::default() };
    for who in ["vera", "vera", "desk"] {
        let reads = centre.reads(2, who);
        let response = with_retry(async || reads.clone().list_records(request.clone()).await).await;
        assert_eq!(response.live.len(), 1, "{who}");
    }
    let entries = audit_entries_of(&centre, "vera", 2).await;
    assert_eq!(
        entries.iter().map(|entry| decode_read(entry).unwrap().0).collect::<Vec<_>>(),
        [Some("c1"); 2]
    );
    // A node logs the reads that it serves in order.
    let get = api::GetContactRequest { linearizable: true, contact: "c1".to_owned() };
    for who in ["desk", "vera"] {
        let reads = centre.reads(2, who);
        with_retry(async || reads.clone().get_contact(get.clone()).await).await;
    }
    let whole: Vec<_> = audit_entries_of(&centre, "vera", 3)
        .await
        .iter()
        .map(|entry| decode_read(entry).unwrap().1)
        .collect();
    assert_eq!(whole, [true, true, false]);
    assert!(audit_entries_of(&centre, "desk", 0).await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn read_without_quorum_is_audited_once_quorum_returns() {
    let mut centre = TestCentre::open("").await;
    centre.enqueue("c1", "loans").await;
    centre.cluster.assert_converged().await;
    for away in [1, 2] {
        centre.cluster.stop(away).await;
    }
    let get = api::GetContactRequest { linearizable: false, contact: "c1".to_owned() };
    let reads = centre.reads(3, "vera");
    with_retry(async || reads.clone().get_contact(get.clone()).await).await;
    let mut traces = std::fs::read_dir(centre.cluster.data(3).join("reads")).unwrap();
    let trace = traces.next().unwrap().unwrap().path();
    let saved = std::fs::read(&trace).unwrap();
    for away in [1, 2] {
        centre.cluster.start(away).await;
    }
    // The restarted nodes may not know Vera until they catch up.
    centre.cluster.assert_converged().await;
    let entries = audit_entries_of(&centre, "vera", 1).await;
    assert_eq!(decode_read(&entries[0]).unwrap().0, Some("c1"));

    // Simulate a stop before the node learned that the entry was committed. Pending entries are
    // submitted oldest first.
    centre.cluster.stop(3).await;
    std::fs::write(&trace, saved).unwrap();
    centre.cluster.start(3).await;
    let reads = ReadsClient::with_origin(centre.channel(3, "vera"), origin());
    let get = api::GetContactRequest { linearizable: true, ..get };
    with_retry(async || reads.clone().get_contact(get.clone()).await).await;
    let entries = audit_entries_of(&centre, "vera", 2).await;
    assert_eq!(entries.len(), 2);
    assert_ne!(entries[0].command, entries[1].command, "the actions have different times");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reading_contact_events_is_audited() {
    let centre = TestCentre::open("").await;
    for (who, kind) in [("sasha", Kind::Alarm), ("vera", Kind::Contact)] {
        let kinds = vec![kind.into()];
        let filter = Some(Filter { kinds: kinds.clone() });
        centre.watches(2, who).watch(api::WatchRequest { after: None, filter }).await.unwrap();
        let events = api::ListEventsRequest { to_ms: u64::MAX, kinds, ..Default::default() };
        let mut history = HistoryClient::with_origin(centre.channel(3, who), origin());
        history.list_events(events).await.unwrap();
    }
    let entries = audit_entries_of(&centre, "vera", 2).await;
    assert!(entries.iter().all(|entry| decode_read(entry).unwrap().0.is_none()), "{entries:?}");
    assert!(audit_entries_of(&centre, "sasha", 0).await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_gateways_may_forward_client_address() {
    let centre = TestCentre::open("").await;
    let secret = "qs_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
    let (key, ssh_key) = (hash_secret(secret.as_bytes()), None);
    let expires = LogTime(SystemClock.now_ms()).plus(Millis::hours(1));
    let session = Some(NewSession { key, expires, ssh_key, vouched: false });
    centre.submit(1, "vera", OperationsCommand::SignIn { way: label("a page"), session }).await;
    centre.cluster.assert_converged().await;
    for (carrier, contact) in [("desk", "c1"), ("sasha", "c2")] {
        centre.enqueue(contact, "loans").await;
        let reads = centre.reads(2, carrier);
        let get = || {
            let contact = contact.to_owned();
            let mut get = Request::new(api::GetContactRequest { linearizable: true, contact });
            let metadata = get.metadata_mut();
            metadata.insert("authorization", format!("Bearer {secret}").parse().unwrap());
            metadata.insert(proto::PROGRAM_ADDRESS, "10.1.0.9".parse().unwrap());
            get
        };
        with_retry(async || reads.clone().get_contact(get()).await).await;
    }
    // The first entry is the sign-in.
    let entries = audit_entries_of(&centre, "vera", 3).await;
    let origins: Vec<_> =
        entries.iter().filter_map(decode_read).map(|(_, _, origin)| origin).collect();
    let [by_gateway, by_another] = *origins else { panic!("{origins:?}") };
    assert!(by_gateway.starts_with("a page from 10.1.0.9 by desk from 127."), "{by_gateway}");
    assert!(by_another.starts_with("a page by sasha from 127."), "{by_another}");
}
