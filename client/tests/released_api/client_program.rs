//! An integration that configures a queue, enqueues and answers a call, and follows the events.

use std::error::Error;
use std::path::Path;
use std::time::Duration;

use acd::command::ConfigCommand;
use acd::config::QueueConfig;
use acd::ids::QueueId;
use acd::text::Label;
use client::watch::{Watch, WatchEntry, WatchError};
use client::{
    ApiKey, Bearer, Boards, Client, ClientError, Committed, Desktop, DesktopUpdate, Endpoint,
    Identity, Ingress, IngressUpdate, Question,
};
use proto::api::v1::contacts_client::ContactsClient;
use proto::api::v1::{self as api, desktop_event, desktop_request, watch_request};
use proto::stored::v1::{self as stored, contact_command, contact_event, work_command};
use tonic::transport::Channel;

type Failure = Box<dyn Error + Send + Sync>;

const TIMEOUT: Duration = Duration::from_secs(5);

pub async fn main(identity_file: &Path, key: &str) -> Result<(), Failure> {
    let identity = Identity::load(identity_file)?;
    let client = Client::new(&identity, &identity.endpoints, TIMEOUT)?;
    let owner = Bearer::from(&ApiKey::parse(key).ok_or("invalid API key")?);
    let leader = client.node(client.leader().await?).ok_or("no leader")?;
    tokio::spawn(follow_events(leader));
    tokio::spawn(run_desktop(endpoints(&client)));
    tokio::spawn(run_ingress(endpoints(&client)));
    tokio::spawn(administer(client.clone().with_deadline(2 * TIMEOUT)));
    tokio::spawn(async move { call_and_read(&client, &owner).await }).await?
}

fn endpoints(client: &Client) -> Vec<Endpoint> {
    let endpoint = |(address, channel): (&str, &Channel)| Endpoint {
        site: "kyiv".into(),
        address: address.into(),
        channel: channel.clone(),
    };
    client.nodes().map(endpoint).collect()
}

fn new_call(contact: &str) -> stored::Enqueue {
    stored::Enqueue {
        contact: contact.into(),
        queue: "billing".into(),
        channel: stored::Channel::Voice.into(),
        ..Default::default()
    }
}

async fn administer(client: Client) -> Result<(), Failure> {
    let config = QueueConfig::new(QueueId::new("billing")?, Label::new("Billing")?);
    let put = ConfigCommand::PutQueue { config, expected: None };
    match client.administer(&put.into(), Some("set-up")).await {
        Ok(Committed { index, reply, .. }) => println!("{index}: {reply:?}"),
        Err(ClientError::Refused { code, message, .. }) => println!("{code}: {message}"),
        Err(ClientError::Unknown { last, .. }) => println!("unknown outcome: {last}"),
        Err(other) => return Err(other.into()),
    }
    client.erase_customer("+380441234567", client.new_request().await, Some("request")).await?;
    let mut backup = client.backup(None, Some("nightly")).await?;
    while let Some(piece) = backup.piece().await? {
        println!("{} bytes from {}", piece.len(), backup.endpoint());
    }
    Ok(())
}

async fn query<Q: Question>(client: &Client, request: Q) -> Option<Q::Answer> {
    client.ask(request).await.ok()
}

async fn call_and_read(client: &Client, owner: &Bearer) -> Result<(), Failure> {
    let call = &new_call("call-1");
    let enqueue = |channel| async move {
        ContactsClient::new(channel).enqueue(owner.request(call.clone())).await
    };
    client.command(enqueue).await?;

    let request = &api::ListQueuesRequest { linearizable: true, ..Default::default() };
    let list = |channel| async move { client::reads(channel).list_queues(request.clone()).await };
    println!("{}", client.read(list).await?.queues.len());
    println!("{}", client::is_current(&client.read_fresh(list).await?));
    println!("{:?}", client.ask_for(owner, request.clone()).await?.freshness);
    println!("{:?}", query(client, api::ListPromptsRequest::default()).await);

    let wav = client.download_recording(Some(owner), "call-0", 0).await?;
    let part = stored::RecordingPart { bytes: wav.len() as u64, ..Default::default() };
    client.upload_recording(&part, wav).await?;
    client.put_transcript(&part, stored::RecordingTranscript::default()).await?;
    Ok(())
}

async fn run_ingress(endpoints: Vec<Endpoint>) -> Result<(), ClientError> {
    let mut ingress = Ingress::new("edge", endpoints, 2, TIMEOUT);
    ingress.ask(contact_command::Command::Enqueue(new_call("call-2")));
    loop {
        match ingress.next().await {
            IngressUpdate::Answered { tag, result, .. } => println!("{tag}: {}", result?.index),
            IngressUpdate::Happened { event, .. } => match event.event {
                Some(contact_event::Event::Offered(offer)) => println!("{}", offer.agent),
                Some(contact_event::Event::Closed(_)) => ingress.forget(&event.contact),
                _ => {}
            },
            _ => {}
        }
    }
}

async fn run_desktop(endpoints: Vec<Endpoint>) {
    let mut desktop = Desktop::new("anna", endpoints, TIMEOUT);
    loop {
        match desktop.next().await {
            DesktopUpdate::Opened { .. } => {
                println!("{:?}", desktop.sections().borrow().get::<api::AgentAnnouncements>());
                desktop.ask(desktop_request::Request::Ready(Default::default()));
            }
            DesktopUpdate::Changed { item, .. }
                if item.stage() == desktop_event::Stage::Offered =>
            {
                let desktop_event::Item { contact, token, .. } = item;
                let accept = work_command::Accept { contact, token, ..Default::default() };
                let command = Some(work_command::Command::Accept(accept));
                let command = stored::WorkCommand { command, ..Default::default() };
                desktop.ask(desktop_request::Request::Work(command));
            }
            DesktopUpdate::Over { .. } => return,
            _ => {}
        }
    }
}

async fn follow_events(channel: Channel) -> Result<api::Token, Failure> {
    let mut boards = Boards::open(channel.clone(), api::FollowRequest::default()).await?;
    println!("{:?}", boards.next().await?);
    let mut watch = Watch::open(channel, None, &[watch_request::Kind::Contact]).await?;
    loop {
        match watch.next().await {
            Ok(WatchEntry { index, events, .. }) => println!("{index}: {} events", events.len()),
            Err(WatchError::Compacted) => return Ok(watch.token()),
            Err(other) => return Err(other.into()),
        }
    }
}
