//! The `AutomaticBackups` service, the uploader's assignment and the backup alarms.

use acd::command::Put;
use acd::features::backups::limits::KEEP_DEFAULT;
use acd::features::backups::{BackupCommand, BackupSettings, gateway_toml_scope, secret_scope};
use acd::reply::Reply;
use acd::roles::Role;
use node::bootstrap::CA_FILE;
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
        let attempt =
            async || match other.test_destination(api::TestBackupDestinationRequest {}).await {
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

    std::fs::create_dir(&directory).unwrap();
    assert_eq!(test().await, Ok(uploader));
    cluster.reply(1, ADMIN, BackupCommand::Start).await;
    wait_until("the alarm clears", || !has_alarm()).await;
    assert!(!status(&cluster).await.history.is_empty());
}
