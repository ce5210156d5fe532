//! The `AutomaticBackups` service, the uploader's assignment and the backup alarms.

use std::fs;
use std::path::Path;

use acd::command::{Put, SiteCommand};
use acd::features::backups::limits::KEEP_DEFAULT;
use acd::features::backups::{BackupCommand, BackupSettings, gateway_toml_scope, secret_scope};
use acd::ids::NodeId;
use acd::reply::Reply;
use acd::roles::Role;
use backup::Archive;
use node::bootstrap::{CA_FILE, RECOVERY_KEY_FILE};
use node::identity::CertificateAuthority;
use proto::api::v1 as api;
use proto::api::v1::automatic_backups_client::AutomaticBackupsClient;
use proto::api::v1::reads_client::ReadsClient;
use proto::stored::v1::{self as stored, backup_command};
use tonic::Code;

use super::centre::{denied, refused, retry_until_committed, with_retry};
use crate::common::*;

const SECRET: &str = "wJalrXUtnFEMI";

fn service(cluster: &Cluster, node: u64, who: &str) -> AutomaticBackupsClient<TestChannel> {
    AutomaticBackupsClient::with_origin(cluster.channel(node, &cluster.identity(who)), origin())
}

async fn status(cluster: &Cluster) -> api::BackupStatus {
    let request = api::GetBackupStatusRequest { linearizable: true, with_history: true };
    with_retry(async || service(cluster, 1, ADMIN).get_status(request).await).await
}

fn destination(destination: &str) -> BackupSettings {
    let (destination, keep_ms) = (destination.to_owned(), KEEP_DEFAULT.0);
    BackupSettings { destination, keep_ms, ..Default::default() }
}

/// Requests a backup, and waits for the report of every location.
async fn back_up(cluster: &Cluster) -> api::BackupStatus {
    let Reply::Revised { revision } = cluster.reply(1, ADMIN, BackupCommand::Start).await else {
        panic!("a revision")
    };
    wait_for("every location has reported", async || {
        let status = status(cluster).await;
        let own = status.nodes.iter().map(|it| it.backups.as_ref()?.report.as_ref());
        let mut reports = own.chain(status.off_site.iter().map(|it| it.report.as_ref()));
        reports.all(|it| it.is_some_and(|it| it.request >= revision.0)).then(|| status.clone())
    })
    .await
}

fn has_problem(status: &api::BackupStatus, kind: &str) -> bool {
    status.problems.iter().any(|problem| problem.kind == kind)
}

fn authority(cluster: &Cluster) -> CertificateAuthority {
    CertificateAuthority::load(&cluster.data(1).join(CA_FILE)).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn key_is_audited_and_secrets_are_encrypted() {
    let cluster = joining::bootstrap(&["kyiv"]).await;
    let mut admin = service(&cluster, 1, ADMIN);
    let export = api::ExportRecoveryKeyRequest { request: None, reason: None };
    let unaudited = admin.export_key(export.clone()).await.unwrap().into_inner();
    assert_eq!(unaudited.key, None, "a rejected request yields no key");
    let export = api::ExportRecoveryKeyRequest { request: Some(request()), ..export };
    let exported = admin.export_key(export).await.unwrap().into_inner();
    let key = exported.key.unwrap().value;
    assert_eq!(key, authority(&cluster).recovery_key().to_string());
    assert_eq!(status(&cluster).await.key.unwrap().fingerprint, exported.fingerprint);

    let forged = backup_command::ExportKey { fingerprint: "forged".into() };
    let command = Some(backup_command::Command::ExportKey(forged));
    let command = Some(stored::BackupCommand { command });
    let forged = api::SubmitBackupRequest { request: Some(request()), reason: None, command };
    assert_eq!(refused(admin.submit(forged)).await.1, "wrong-method");

    let storage = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let settings = BackupSettings {
        endpoint: Some(format!("http://{}", storage.local_addr().unwrap())),
        access_key_id: Some("AKIA1".into()),
        ..destination("s3://backups")
    };
    let Reply::Revised { revision } = cluster.reply(1, ADMIN, Put::new(settings.clone())).await
    else {
        panic!("a revision")
    };
    let secret = Some(api::BackupSecret { value: SECRET.into() });
    let (request, revision) = (Some(request()), revision.0);
    let message = api::SetBackupSecretRequest { request, reason: None, revision, secret };
    retry_until_committed(async || admin.set_secret(message.clone()).await).await;
    let status = status(&cluster).await;
    assert!(status.has_secret && status.off_site.unwrap().sealed_secret.is_none());
    let off_site = cluster.node(1).state().view().centre().off_site_backups().cloned();
    let (sealed, scope) = (off_site.unwrap().sealed_secret.unwrap(), secret_scope(&settings));
    let opened = authority(&cluster).sealing_key().open(&sealed, &scope.unwrap());
    assert_eq!(opened.as_deref(), Some(SECRET));

    let reads = ReadsClient::with_origin(cluster.channel(1, &cluster.identity(ADMIN)), origin());
    let query = api::ListAuditRequest { linearizable: true, ..Default::default() };
    let audit = with_retry(async || reads.clone().list_audit(query.clone()).await).await;
    let audit = format!("{audit:?}");
    assert_eq!(audit.matches("ExportKey {").count(), 1, "{audit}");
    assert!([&key, &sealed, SECRET].iter().all(|it| !audit.contains(it)), "{audit}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn site_options_come_only_from_the_site() {
    let cluster = joining::bootstrap(&["kyiv"]).await;
    for gateway in ["gateway-kyiv", "gateway-lviv"] {
        cluster.grant(gateway, &[Role::Gateway], Some("kyiv")).await;
    }
    let options = api::SetSiteOptionsRequest {
        site: "kyiv".into(),
        gateway_toml: Some(api::BackupSecret { value: SECRET.into() }),
        ..Default::default()
    };
    denied(service(&cluster, 1, "gateway-lviv").set_site_options(options.clone())).await;
    let mut gateway = service(&cluster, 1, "gateway-kyiv");
    for _ in 0..2 {
        retry_until_committed(async || gateway.set_site_options(options.clone()).await).await;
    }
    let stored =
        cluster.node(1).state().view().centre().site_launch_options(&site("kyiv")).cloned();
    let sealed = stored.unwrap().sealed_gateway_toml.unwrap();
    let opened = authority(&cluster).sealing_key().open(&sealed, &gateway_toml_scope("kyiv"));
    assert_eq!(opened.as_deref(), Some(SECRET));

    // Only the site's own voters may read the file.
    let query = api::GetSiteOptionsRequest { site: "kyiv".into() };
    denied(gateway.get_site_options(query.clone())).await;
    let for_admin = service(&cluster, 1, ADMIN).get_site_options(query).await.unwrap();
    assert_eq!(for_admin.into_inner().gateway_toml, None);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn uploader_tests_the_destination_and_its_failure_is_an_alarm() {
    // Only node 1 has the CA key at first, so it becomes and stays the uploader.
    let cluster = joining::bootstrap(&SITES).await;
    wait_for("an uploader", async || status(&cluster).await.uploader).await;
    let uploader = status(&cluster).await.uploader.unwrap();
    let test = async || {
        let mut other = service(&cluster, uploader % 3 + 1, ADMIN);
        let message = api::TestBackupDestinationRequest { request: Some(request()) };
        let attempt = async || match other.test_destination(message.clone()).await {
            Err(status) if status.code() == Code::Unavailable => None,
            result => Some(result.map(|it| it.into_inner().node).map_err(|it| it.code())),
        };
        wait_for("the test has run", attempt).await
    };
    assert_eq!(test().await, Err(Code::FailedPrecondition), "no destination is set");

    let directory = cluster.data(1).with_file_name("off-site");
    cluster.reply(1, ADMIN, Put::new(destination(directory.to_str().unwrap()))).await;
    assert_eq!(test().await, Err(Code::FailedPrecondition), "the directory does not exist");
    let has_alarm = || {
        let view = cluster.node(1).state().view();
        view.centre().alarms().iter().any(|alarm| alarm.id.as_str() == "backup-failed:off-site")
    };
    cluster.reply(1, ADMIN, BackupCommand::Start).await;
    wait_until("the alarm is raised", has_alarm).await;

    fs::create_dir(&directory).unwrap();
    assert_eq!(test().await, Ok(uploader));
    cluster.reply(1, ADMIN, BackupCommand::Start).await;
    wait_until("the alarm clears", || !has_alarm()).await;
    assert!(!status(&cluster).await.history.is_empty());

    let reads = ReadsClient::with_origin(cluster.channel(1, &cluster.identity(ADMIN)), origin());
    let query = api::ListAuditRequest { linearizable: true, ..Default::default() };
    let audit = with_retry(async || reads.clone().list_audit(query.clone()).await).await;
    assert_eq!(format!("{audit:?}").matches("TestDestination(").count(), 3, "{audit:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cluster_without_the_ca_key_generates_one_for_its_backups() {
    let options = ClusterOptions { sites: &["kyiv", "kyiv", "lviv"], ..ClusterOptions::default() };
    let mut cluster = Cluster::bootstrap_with_options(options).await;
    let all_have_key = async || {
        let nodes = status(&cluster).await.nodes;
        let holders = nodes.iter().flat_map(|it| &it.backups).filter(|it| it.has_key);
        (holders.count() == 3).then_some(())
    };
    wait_for("every voter has the key", all_have_key).await;
    let export = api::ExportRecoveryKeyRequest { request: Some(request()), reason: None };
    let exported =
        with_retry(async || service(&cluster, 3, ADMIN).export_key(export.clone()).await);
    let key = exported.await.key.unwrap().value;

    let saved = back_up(&cluster).await;
    assert!(
        saved.history[0].lacks_ca_key && has_problem(&saved, "backup-one-machine"),
        "{saved:?}"
    );
    let (dir, archive) = (cluster.data(2), Archive::directory(&cluster.data(2).join("backups")));
    let stored = archive.select(None, &mut ()).unwrap();
    let mut reader = archive.reader(&stored, &mut ()).unwrap();
    assert!(!reader.verify(backup::Content::All, Some(&key), &mut ()).unwrap().authority);

    // The site of node 2 stays up.
    cluster.stop(2).await;
    let is_inactive = async || status(&cluster).await.nodes[1].is_inactive.then_some(());
    wait_for("no backup is expected from the stopped node", is_inactive).await;
    cluster.start(2).await;

    let retire = SiteCommand::RetireNode { node: NodeId(2), fewer: true, expected: None };
    cluster.reply(1, ADMIN, retire).await;
    tokio::time::timeout(TEST_TIMEOUT, cluster.node(2).wait_for_failure()).await.unwrap();
    cluster.stop(2).await;
    assert!(archive.has_final_list(&stored.id).unwrap() && !dir.join(RECOVERY_KEY_FILE).exists());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn uploader_keeps_up_former_destinations_and_marks_copies() {
    let cluster = joining::bootstrap(&["kyiv"]).await;
    let [old, new, away] = ["old", "new", "away"].map(|name| cluster.dir.path().join(name));
    for directory in [&old, &new] {
        fs::create_dir(directory).unwrap();
        cluster.reply(1, ADMIN, Put::new(destination(directory.to_str().unwrap()))).await;
        back_up(&cluster).await;
    }
    let stored = Archive::directory(&old).list(None).unwrap();
    let (id, now_ms) = (&stored[0].id, cluster.node(1).state().view().centre().now().0);
    // A restored copy, whose epoch is 7, starts to write to the current destination.
    fs::write(new.join(format!("{id}.{}.7-1-{now_ms}.epoch", now_ms + 60_000)), "").unwrap();

    cluster.grant("web", &[Role::Viewer], None).await;
    let key = authority(&cluster).recovery_key().to_string();
    let has_grant = || {
        let epoch = backup::Epoch::of(cluster.node(1).state().view().centre(), now_ms);
        let found =
            Archive::directory(&old).read_lists(id, stored[0].taken_ms, epoch, &[&key], &mut ());
        let lists = found.into_iter().flat_map(|it| it.lists);
        let mut grants = lists.filter_map(|it| it.list.safeguards?.grants);
        grants.any(|grants| grants.principals.iter().any(|it| it.id == "web"))
    };
    wait_until("the former destination's list has the change", has_grant).await;

    fs::rename(&old, &away).unwrap();
    back_up(&cluster).await;
    let has_failed =
        async || has_problem(&status(&cluster).await, "backup-former-failed").then_some(());
    wait_for("the missing directory is a problem", has_failed).await;

    // The directory returns, with backups that have outlived their retention.
    for (second, backup) in stored.iter().enumerate() {
        let name = Path::new(&backup.url).file_name().unwrap();
        let expired = format!("20200101T00000{second}.000Z-{id}.qc.manifest");
        fs::rename(away.join(name), away.join(expired)).unwrap();
    }
    fs::rename(&away, &old).unwrap();
    back_up(&cluster).await;
    let is_finished = async || status(&cluster).await.former.is_empty().then_some(());
    wait_for("the former destination is finished", is_finished).await;
    let mut left = fs::read_dir(&old).unwrap().map(|entry| entry.unwrap().path());
    assert!(left.all(|path| path.read_dir().is_ok_and(|mut files| files.next().is_none())));

    wait_until("the copy is marked", || new.join(format!("{id}.7.copy")).exists()).await;

    cluster.reply(1, ADMIN, BackupCommand::DeleteDestination { expected: None }).await;
    let is_kept_up = async || {
        let former = status(&cluster).await.former.pop()?;
        (former.report?.list_ms? > former.since_ms).then_some(())
    };
    wait_for("the removed destination has a later list", is_kept_up).await;
    let settings = Box::new(destination(new.to_str().unwrap()));
    cluster.reply(1, ADMIN, BackupCommand::AbandonDestination { settings }).await;
    let archive = Archive::directory(&new);
    wait_until("its list is final", || archive.has_final_list(id).unwrap()).await;
    assert!(!archive.list(None).unwrap().is_empty());
}
