//! The files of closed contacts: access, backfill, loss and erasure.

use std::fs;

use acd::channel::{Channel, Channels};
use acd::command::ConfigCommand;
use acd::config::QueueConfig;
use acd::features::prompts::wav;
use acd::ids::QueueId;
use acd::roles::Role;
use acd::site::NodeRole;
use acd::text::{Attributes, Label};
use bytes::Bytes;
use proto::api::v1 as api;
use proto::api::v1::backups_client::BackupsClient;
use proto::api::v1::voicemails_client::VoicemailsClient;
use proto::backup::{BadBackup, Reader};
use proto::stored::v1 as stored;
use proto::stored::v1::backup_item::Item;
use proto::stored::v1::contact_command;
use storage::assets::{ASSET_DIR, asset_of};
use tonic::{Code, Response, Status};

use super::centre::*;
use crate::common::joining::{Joiner, bootstrap, issue_join_token};
use crate::common::*;

const NUMBER: &str = "+380441234567";

/// Delivers a voicemail, closes its contact, and returns its audio.
async fn close_voicemail(centre: &TestCentre, id: &str, from: &str, sample: i16) -> Bytes {
    let attributes = Attributes::default().with_appended("from", from).unwrap();
    let voicemail = api::DeliverVoicemailRequest {
        contact: id.into(),
        queue: "mailbox".into(),
        attributes: attributes.as_bytes().to_vec().into(),
        wav: wav::encode(&vec![sample; 16_000]).into(),
        age_ms: 0,
    };
    let edge = VoicemailsClient::with_origin(centre.channel(1, "edge"), origin());
    retry_until_committed(async || edge.clone().deliver(voicemail.clone()).await).await;
    let remove = contact_command::Command::Remove(contact_command::Remove { contact: id.into() });
    let command = Some(stored::ContactCommand { command: Some(remove) });
    let reason = Some("duplicate".to_owned());
    let remove = api::SteerContactRequest { request: Some(request()), reason, command };
    let close = async || centre.administration(1, "sasha").steer_contact(remove.clone()).await;
    retry_until_committed(close).await;
    voicemail.wav
}

async fn play(
    centre: &TestCentre,
    node: u64,
    who: &str,
    id: &str,
) -> Result<Response<api::VoicemailAudio>, Status> {
    let mut client = VoicemailsClient::with_origin(centre.shared_channel(node, who), origin());
    client.get_audio(api::GetVoicemailAudioRequest { contact: id.into() }).await
}

async fn playback_error(centre: &TestCentre, who: &str, id: &str) -> Code {
    let attempt = async || Some(play(centre, 1, who, id).await.map(drop).unwrap_err().code());
    wait_for("a final error", async || attempt().await.filter(|it| *it != Code::Unavailable)).await
}

/// Takes a backup from node 1, and returns its numbers of included and of lost files.
async fn back_up(centre: &TestCentre) -> (u64, u64) {
    let client = BackupsClient::with_origin(centre.channel(1, ADMIN), origin());
    let message = || api::SaveBackupRequest { request: Some(request()), ..Default::default() };
    let mut stream = with_retry(async || client.clone().save(message()).await).await;
    let (mut reader, mut included, mut lost) = (Reader::new(), 0, 0);
    while let Some(chunk) = stream.message().await.unwrap() {
        let pushed = reader.push(&chunk.bytes, |item| {
            match item {
                Item::Head(head) => lost = head.lost_files,
                Item::Asset(_) => included += 1,
                _ => {}
            }
            Ok::<_, BadBackup>(())
        });
        pushed.unwrap();
    }
    (included, lost)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn closed_voicemail_is_backfilled_reported_if_lost_and_released_by_erasure() {
    let centre = TestCentre::on(bootstrap(&SITES).await).await;
    let cluster = &centre.cluster;
    cluster.grant("lina", &[Role::Listener], None).await;
    cluster.grant("iryna", &[Role::Supervisor], None).await;
    let mut queue =
        QueueConfig::new(QueueId::new("mailbox").unwrap(), Label::new("Mailbox").unwrap());
    queue.channels = Channels::of(&[Channel::Message]);
    centre.configure(ConfigCommand::PutQueue { config: queue, expected: None }).await;
    let audio = close_voicemail(&centre, "vm-1", NUMBER, 7).await;
    let lost = asset_of(&close_voicemail(&centre, "vm-2", "+380447654321", 8).await);
    let erased = asset_of(&audio);
    cluster.assert_converged().await;
    assert!(cluster.node(1).state().view().centre().assets().is_empty());

    for node in 1..=3 {
        let played = with_retry(async || play(&centre, node, "lina", "vm-1").await).await;
        assert_eq!(played.wav, audio, "node {node}");
    }
    for who in ["vera", "sasha", "iryna"] {
        assert_eq!(playback_error(&centre, who, "vm-1").await, Code::PermissionDenied, "{who}");
    }
    assert_eq!(playback_error(&centre, "anna", "vm-1").await, Code::NotFound);

    let token = issue_join_token(cluster, 1, "lviv", NodeRole::Learner).await;
    let late = Joiner::new(cluster, "late").await.join(&token).await;
    let files = [erased, lost].map(|asset| format!("{ASSET_DIR}/{}", asset.id));
    let is_backfilled = || files.iter().all(|file| late.dir.join(file).exists());
    wait_until("the new node has the files", is_backfilled).await;
    assert_eq!(back_up(&centre).await, (2, 0));

    for dir in (1..=3).map(|node| cluster.data(node)).chain([late.dir.clone()]) {
        fs::remove_file(dir.join(&files[1])).unwrap();
    }
    assert_eq!(playback_error(&centre, "lina", "vm-2").await, Code::DataLoss);
    wait_until("the alarm is raised", || {
        let view = cluster.node(1).state().view();
        let alarms = view.centre().alarms();
        alarms.iter().any(|alarm| alarm.id.as_str() == "files-lost:1")
    })
    .await;

    let customer = NUMBER.to_owned();
    let erase = api::EraseCustomerRequest { request: Some(request()), reason: None, customer };
    let erase = async || centre.administration(1, ADMIN).erase_customer(erase.clone()).await;
    retry_until_committed(erase).await;
    assert_eq!(playback_error(&centre, "lina", "vm-1").await, Code::NotFound);
    // A backup waits until the erasure has reached the disk.
    assert_eq!(back_up(&centre).await, (0, 1));
    assert!(cluster.node(1).records().released_files().contains(&erased.id));
    late.daemon.stop().await;
}
