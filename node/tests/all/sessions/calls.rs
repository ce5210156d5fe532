//! Outbound calls, three-way conferences and playback of recordings.

use std::collections::BTreeSet;

use acd::config::{CodeConfig, CodeList, Phone, PhoneName};
use acd::ids::ChoiceId;
use acd::limits::ERASED_RECORDINGS_MAX;
use acd::text::Attributes;
use proto::api::v1 as api;
use proto::api::v1::administration_client::AdministrationClient;
use proto::api::v1::desktop_event::Item;
use proto::api::v1::desktop_request::Call;
use proto::api::v1::reads_client::ReadsClient;
use stored::{contact_command, work_command};

use super::*;

/// Sets up a test centre in which the ingress also rings phones and Lina may listen to recordings.
async fn centre_with_phones(agents: &[&str]) -> Cluster {
    let cluster = setup_centre(agents).await;
    cluster.grant(EDGE, &[Role::Ingress, Role::Gateway], Some("kyiv")).await;
    cluster.grant("lina", &[Role::Listener], None).await;
    cluster.assert_converged().await;
    cluster
}

fn call(contact: &str, number: &str) -> Ask {
    let (contact, queue, number) = (contact.to_owned(), QUEUE.to_owned(), number.to_owned());
    Ask::Call(Call { contact, queue, number, ..Default::default() })
}

impl Desktop {
    /// Waits until the desktop's item for `contact` satisfies `condition`, and returns the item.
    async fn wait_item_matching(
        &mut self,
        contact: &str,
        condition: impl Fn(&Item) -> bool,
    ) -> Item {
        self.find(&format!("{contact} in another way"), |message| match &message.event {
            Some(Told::Changed(item)) if item.contact == contact && condition(item) => {
                Some(item.clone())
            }
            _ => None,
        })
        .await
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn agent_hands_outbound_call_to_colleague() {
    let cluster = centre_with_phones(&["anna", "bohdan"]).await;
    let mut edge = attach(cluster.channel(1, &cluster.identity(EDGE)), EDGE, &[]).await;
    edge.wait_attached().await;
    // Anna works at the site of the ingress.
    let mut anna = log_in(cluster.channel(1, &cluster.identity("anna")), "anna").await;
    anna.opened().await;
    let bad = anna.request(call("out-1", "*21*0441234567#")).await;
    assert!(matches!(&bad, Answer::Rejected { code, .. } if code == "invalid-id"), "{bad:?}");
    anna.request_ok(call("out-1", "+380441234567")).await;
    let token = anna.wait_item("out-1", Stage::Accepted).await;
    edge.bridge("out-1").await;
    anna.wait_item("out-1", Stage::Connected).await;

    let contact = || "out-1".to_owned();
    let mute = |muted| OfWork::Mute(work_command::Mute { contact: contact(), token, muted });
    anna.request_ok(work(mute(true))).await;
    anna.wait_item_matching("out-1", |item| item.muted).await;
    edge.wait_event("out-1", |event| matches!(event, Happened::Muted(true)).then_some(())).await;
    anna.request_ok(work(mute(false))).await;
    anna.wait_item_matching("out-1", |item| !item.muted).await;

    let mut bohdan = log_in(cluster.channel(3, &cluster.identity("bohdan")), "bohdan").await;
    bohdan.opened().await;
    bohdan.request_ok(Ask::Ready(Ready {})).await;
    let to = stored::transfer_target::Target::Agent("bohdan".into());
    let consult = work_command::Consult {
        contact: contact(),
        token,
        consult: "ask-1".into(),
        to: Some(stored::TransferTarget { target: Some(to) }),
    };
    anna.request_ok(work(OfWork::Consult(consult))).await;
    let consult_token = bohdan.wait_item("ask-1", Stage::Offered).await;
    bohdan.request_ok(accept("ask-1", consult_token)).await;
    edge.bridge("ask-1").await;
    let is_answered = |item: &Item| {
        item.consults.iter().any(|c| c.contact == "ask-1" && c.stage() == Stage::Connected)
    };
    anna.wait_item_matching("out-1", is_answered).await;
    let consult = "ask-1".to_owned();
    let join = work_command::Conference { contact: contact(), token, consult };
    anna.request_ok(work(OfWork::Conference(join))).await;
    let joined = |event: &Happened| match event {
        Happened::ConferenceStarted(consult) => Some(consult.clone()),
        _ => None,
    };
    assert_eq!(edge.wait_event("out-1", joined).await, "ask-1");
    bohdan.wait_item_matching("ask-1", |item| item.in_conference).await;
    let notes = "a regular customer".to_owned();
    let note = work_command::SetNotes { contact: "ask-1".into(), token: consult_token, notes };
    bohdan.request_ok(work(OfWork::SetNotes(note))).await;

    anna.request_ok(work(OfWork::End(work_command::End { contact: contact(), token }))).await;
    anna.wait_item("out-1", Stage::WrapUp).await;
    bohdan.wait_item("out-1", Stage::Accepted).await;
    cluster.assert_converged().await;

    let channel = cluster.channel(2, &cluster.identity(ADMIN));
    let mut reads = ReadsClient::with_origin(channel, origin());
    for (consultations, written) in [(false, vec![]), (true, vec!["a regular customer"])] {
        let request = api::ListRecordsRequest {
            linearizable: true,
            customer: Some("+380441234567".into()),
            consultations,
            live: true,
            ..Default::default()
        };
        let response = reads.list_records(request).await.unwrap().into_inner();
        let notes = response.contacts.into_iter().map(|one| one.record.unwrap().notes.unwrap());
        assert_eq!(notes.collect::<Vec<_>>(), written);
        let [live] = &response.live[..] else {
            panic!("the agent's call continues: {:?}", response.live)
        };
        assert_eq!(live.id, "out-1");
        assert!(!live.way.is_empty() && !live.attributes.is_empty(), "{live:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn listener_can_play_recording_of_closed_contact() {
    let cluster = centre_with_phones(&["anna"]).await;
    let mut edge = attach(cluster.channel(1, &cluster.identity(EDGE)), EDGE, &[]).await;
    edge.wait_attached().await;
    for contact in ["c-1", "c-2"] {
        edge.call(contact).await;
    }
    let (contact, reference) = ("c-1".to_owned(), "kyiv:2026-12-21/pbx1-7-*".to_owned());
    let set = contact_command::SetRecording { contact, reference: reference.clone() };
    edge.submit_ok(OfContact::SetRecording(set)).await;

    let played = async |who: &str, contact: &str, reason: Option<&str>| {
        let ask = api::PlayRecordingRequest {
            request: Some(request()),
            reason: reason.map(str::to_owned),
            contact: contact.to_owned(),
            phone: "202".to_owned(),
            site: None,
        };
        let channel = cluster.channel(2, &cluster.identity(who));
        let mut client = AdministrationClient::with_origin(channel, origin());
        let answer = client.play_recording(ask).await?.into_inner();
        Ok::<_, Status>(response_from_wire(Some(answer)))
    };
    let code = |answer: Result<Answer, Status>| match answer {
        Ok(Answer::Rejected { code, .. }) => code,
        other => panic!("{other:?}"),
    };
    let response = |event: &Happened| match event {
        Happened::RecordingPlayed(played) => Some(played.clone()),
        _ => None,
    };
    let denied = played(ADMIN, "c-1", Some("complaint 7")).await.unwrap_err();
    assert_eq!(denied.code(), Code::PermissionDenied, "{denied}");
    assert_eq!(code(played("lina", "c-1", None).await), "reason-missing");
    assert_eq!(code(played("lina", "c-2", Some("complaint 7")).await), "unknown");
    for over in [false, true] {
        if over {
            let contact = "c-1".to_owned();
            edge.submit_ok(OfContact::HangUp(contact_command::HangUp { contact })).await;
        }
        wait_for("played", async || {
            committed_or_retry(&played("lina", "c-1", Some("complaint 7")).await.unwrap())
        })
        .await;
        let played = edge.wait_event("c-1", response).await;
        assert_eq!((&*played.recording, &*played.principal), (&*reference, "lina"));
        let phone = played.phone.unwrap();
        assert_eq!(
            (&*phone.name, &*phone.site),
            ("202", "kyiv"),
            "the phone identifies the recording's site"
        );
    }
    drop(edge);
    let gone = || read(&cluster, 1, |centre| centre.streams_of(&principal(EDGE)).is_empty());
    wait_until("the front end is gone", gone).await;
    assert_eq!(code(played("lina", "c-1", Some("complaint 7")).await), "no-connector");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn erased_customer_is_hidden_on_all_nodes() {
    let cluster = centre_with_phones(&["anna"]).await;
    let mut edge = attach(cluster.channel(1, &cluster.identity(EDGE)), EDGE, &[]).await;
    edge.wait_attached().await;
    let called = |contact: &str, from: &str| {
        let attributes = Attributes::default().with_prepended("from", from).unwrap();
        let OfContact::Enqueue(call) = enqueue(contact) else { unreachable!() };
        let attributes = attributes.as_bytes().to_vec().into();
        OfContact::Enqueue(stored::Enqueue { attributes, ..call })
    };
    for (contact, from) in [("c-1", "+380441234567"), ("c-2", "+380447654321")] {
        edge.submit_ok(called(contact, from)).await;
        let contact = contact.to_owned();
        if contact == "c-1" {
            let (contact, reference) = (contact.clone(), "kyiv:2026-12-21/pbx1-7-*".to_owned());
            let set = contact_command::SetRecording { contact, reference };
            edge.submit_ok(OfContact::SetRecording(set)).await;
        }
        edge.submit_ok(OfContact::HangUp(contact_command::HangUp { contact })).await;
    }
    let OfContact::Enqueue(call) = called("c-3", "+380441234567") else { unreachable!() };
    let tomorrow = read(&cluster, 1, |centre| centre.now().plus(Millis::days(1)));
    let (channel, not_before_ms) = (stored::Channel::Callback.into(), Some(tomorrow.0));
    edge.submit_ok(OfContact::Enqueue(stored::Enqueue { channel, not_before_ms, ..call })).await;
    let reads = |node: u64, who: &str| {
        ReadsClient::with_origin(cluster.channel(node, &cluster.identity(who)), origin())
    };
    let listed = async |node| {
        let all = api::ListRecordsRequest { linearizable: true, ..Default::default() };
        let response = reads(node, ADMIN).list_records(all).await.unwrap().into_inner();
        let ids = response.contacts.into_iter().map(|one| one.record.unwrap().contact);
        ids.collect::<Vec<_>>()
    };
    assert_eq!(listed(2).await, ["c-1", "c-2"]);
    let (erase, channel) = (request(), cluster.channel(2, &cluster.identity(ADMIN)));
    for _repeat in 0..2 {
        wait_for("erased", async || {
            let mut client = AdministrationClient::with_origin(channel.clone(), origin());
            let (request, customer) = (Some(erase.clone()), "+380441234567".to_owned());
            let ask = api::EraseCustomerRequest { request, reason: None, customer };
            let answer = client.erase_customer(ask).await.unwrap().into_inner();
            committed_or_retry(&response_from_wire(Some(answer)))
        })
        .await;
    }
    for node in 1..=3 {
        assert_eq!(listed(node).await, ["c-2", "c-3"]);
        let lookup = async |contact: &str| {
            let ask = api::GetContactRequest { linearizable: true, contact: contact.to_owned() };
            reads(node, ADMIN).get_contact(ask).await.unwrap().into_inner().records
        };
        let records = lookup("c-1").await;
        assert_eq!(records, [], "only the contact's existence is retained, for a few minutes");
        let records = lookup("c-3").await;
        let [callback] = &records[..] else { panic!("{records:?}") };
        assert_eq!(callback.outcome(), stored::Outcome::Withdrawn);
        assert!(callback.attributes.is_empty(), "the callback has no number: {callback:?}");
    }
    // The connector learns which recording to delete, but not whose it was.
    let ask = api::ListErasuresRequest { linearizable: true, after: None };
    for who in [EDGE, ADMIN] {
        let response = reads(3, who).list_erasures(ask).await.unwrap().into_inner();
        assert_eq!(response.customers.len(), 4, "one for each form of the number: {response:?}");
        for erased in &response.customers {
            assert_eq!(erased.recordings, ["kyiv:2026-12-21/pbx1-7-*"]);
            assert_eq!(
                (response.key.is_some(), erased.customer.len()),
                if who == ADMIN { (true, 16) } else { (false, 0) }
            );
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_recordings_of_erased_customer_are_listed_for_connectors() {
    const CALLS: usize = ERASED_RECORDINGS_MAX + 1;

    let cluster = centre_with_phones(&["anna"]).await;
    let mut edge = attach(cluster.channel(1, &cluster.identity(EDGE)), EDGE, &[]).await;
    edge.wait_attached().await;
    let customer = "+380441234567";
    let attributes = Attributes::default().with_prepended("from", customer).unwrap();
    let calls = || (0..CALLS).map(|n| (n, format!("c-{n}")));
    let tags = calls().map(|(_, contact)| {
        let OfContact::Enqueue(call) = enqueue(&contact) else { unreachable!() };
        let attributes = attributes.as_bytes().to_vec().into();
        OfContact::Enqueue(stored::Enqueue { attributes, ..call })
    });
    edge.submit_all_ok(tags).await;
    let recorded = calls().map(|(n, contact)| {
        let reference = format!("kyiv:2026-12-21/pbx1-{n}-*");
        OfContact::SetRecording(contact_command::SetRecording { contact, reference })
    });
    edge.submit_all_ok(recorded).await;
    let ended = calls().map(|(_, contact)| OfContact::HangUp(contact_command::HangUp { contact }));
    edge.submit_all_ok(ended).await;
    let (erase, channel) = (request(), cluster.channel(1, &cluster.identity(ADMIN)));
    wait_for("erased", async || {
        let mut client = AdministrationClient::with_origin(channel.clone(), origin());
        let (request, customer) = (Some(erase.clone()), customer.to_owned());
        let ask = api::EraseCustomerRequest { request, reason: None, customer };
        let answer = client.erase_customer(ask).await.unwrap().into_inner();
        committed_or_retry(&response_from_wire(Some(answer)))
    })
    .await;
    let mut reads = ReadsClient::with_origin(cluster.channel(1, &cluster.identity(EDGE)), origin());
    let ask = api::ListErasuresRequest { linearizable: true, after: None };
    let response = reads.list_erasures(ask).await.unwrap().into_inner();
    let named: BTreeSet<_> =
        response.customers.into_iter().flat_map(|one| one.recordings).collect();
    assert_eq!(named.len(), CALLS);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn agents_can_read_only_their_code_lists() {
    let cluster = setup_centre(&["anna"]).await;
    let lunch = CodeConfig {
        list: CodeList::Breaks,
        id: ChoiceId::new("lunch").unwrap(),
        name: label("Lunch"),
        names: Vec::new(),
        key: None,
        is_work: false,
        queues: Vec::new(),
    };
    cluster.reply(1, ADMIN, ConfigCommand::PutChoice { config: lunch, expected: None }).await;
    let agent = AgentId::new("anna").unwrap();
    let phone = Phone { name: PhoneName::new("201").unwrap(), site: site("kyiv") };
    let put = ConfigCommand::PutPhone { agent, phone: Some(phone), expected: None };
    cluster.reply(1, ADMIN, put).await;
    let attributes = vec![label("account")];
    let put = ConfigCommand::PutCustomerAttributes { attributes, expected: None };
    cluster.reply(1, ADMIN, put).await;
    for (who, others) in [("anna", 0), (ADMIN, 1)] {
        let mut reads =
            ReadsClient::with_origin(cluster.channel(2, &cluster.identity(who)), origin());
        let rules = reads.get_rules(api::GetRulesRequest {}).await.unwrap().into_inner();
        let ids = rules.choices.iter().map(|entry| &*entry.config.as_ref().unwrap().id);
        assert_eq!(ids.collect::<Vec<_>>(), ["lunch"], "{who}");
        let response = (rules.phones.len(), rules.customer_attributes.len());
        assert_eq!(response, (others, others), "{who}");
    }
}
