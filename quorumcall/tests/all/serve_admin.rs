//! What the administrator of a served site does in the web app: sites, channels and their password.

use std::fs;
use std::io::ErrorKind;
use std::net::TcpListener;
use std::path::Path;

use acd::channel::Channel;
use acd::codec::encode_submission;
use acd::command::{ContactCommand, Enqueue, Submission};
use acd::ids::{ContactId, QueueId};
use acd::text::Attributes;
use client::{Client, Identity};
use proto::files::Output;
use serde_json::{Value, json};
use test_support::ClusterPermit;
use tokio::runtime::Runtime;

use crate::common::served_site::{ServedSite, printed_link};
use crate::http::{HttpResponse, send};
use crate::orchestrated::Process;
use crate::serve::assert_fails;
use crate::web_user::PASSWORD;
use crate::world::{TEST_TIMEOUT, json as parsed, reserve_address, wait_until};

const SECRET: &str = "only-gateways-know-this";

struct Admin {
    web: String,
    cookie: String,
}

impl Admin {
    fn start(site: &ServedSite) -> (Process, Self) {
        let process = site.start(&site.ports());
        let link = printed_link(&process).unwrap();
        let mut admin = Self { web: site.web.clone(), cookie: String::new() };
        let body =
            json!({ "invitation": link.split_once("#welcome=").unwrap().1, "password": PASSWORD });
        let response = admin.request("POST /seat/welcome", &body.to_string());
        let mut cookies = response.headers["set-cookie"].split(['\n', ';']);
        admin.cookie = cookies.find(|cookie| cookie.contains("qc_session=")).unwrap().to_owned();
        (process, admin)
    }

    fn headers(&self) -> String {
        let Self { web, cookie } = self;
        format!("Origin: http://{web}\r\nContent-Type: application/json\r\nCookie: {cookie}\r\n")
    }

    fn request(&self, request: &str, body: &str) -> HttpResponse {
        send(&self.web, request, &self.headers(), body)
    }

    fn get(&self, path: &str) -> Value {
        self.request(&format!("GET {path}"), "").json()
    }

    #[track_caller]
    fn post(&self, status: u16, path: &str, body: Value) -> Value {
        let response = self.request(&format!("POST {path}"), &body.to_string());
        let (actual, body) = (response.status, response.json());
        assert_eq!(actual, status, "{body}");
        body
    }

    fn join_flags(&self, site: &str, witness: bool) -> String {
        let created = self.post(
            201,
            "/v1/admin/join-tokens",
            json!({ "site": site, "witness": witness, "reason": "Growth" }),
        );
        created["command"].as_str().unwrap().strip_prefix("quorumcall serve ").unwrap().to_owned()
    }

    fn mailbox_revision(&self) -> Value {
        let config = self.get("/v1/config");
        let mut channels = config["channels"].as_array().unwrap().iter();
        channels
            .find(|it| it["entry"]["id"] == "mail")
            .map_or(json!(0), |it| it["revision"].clone())
    }

    fn put_mailbox(&self, server: &str) {
        let mailbox = json!({ "address": "a@shop.test", "imap": format!("imaps://{server}"), "smtp": format!("smtps://{server}") });
        let entry = json!({ "id": "mail", "name": "Mail", "queue": "support", "mailbox": mailbox });
        let edit = json!({ "kind": "channel", "id": "mail", "revision": self.mailbox_revision(), "entry": entry });
        self.post(200, "/v1/config/apply", json!({ "edits": [edit] }));
    }

    fn test_mailbox(&self) -> String {
        self.post(200, "/v1/admin/channels/mail/test", json!({}))["detail"].to_string()
    }
}

fn contains_secret(path: &Path) -> bool {
    match fs::read_dir(path) {
        Ok(mut entries) => entries.any(|entry| contains_secret(&entry.unwrap().path())),
        Err(_) => {
            // A running node may have deleted the file.
            path.is_file()
                && String::from_utf8_lossy(&fs::read(path).unwrap_or_default()).contains(SECRET)
        }
    }
}

/// Checks that the web app's action turns an interrupted call of the site `main` into a callback.
fn check_rescue(site: &ServedSite, admin: &Admin) {
    let identity = Identity::load(&site.path("gateway.identity")).unwrap();
    let runtime = Runtime::new().unwrap();
    let _inside = runtime.enter();
    let client = Client::new(&identity, std::slice::from_ref(&site.node), TEST_TIMEOUT).unwrap();
    let submit = |command: ContactCommand| {
        let submission = Submission::new(identity.principal.clone(), command.into());
        runtime.block_on(client.submit(encode_submission(&submission).into())).unwrap();
    };
    let contact = ContactId::new("cut").unwrap();
    let mut call = Enqueue::new(contact.clone(), QueueId::new("support").unwrap(), Channel::Voice);
    call.attributes = Attributes::default().with_prepended("from", "+380441234567").unwrap();
    submit(ContactCommand::Enqueue(call));
    submit(ContactCommand::Interrupted { contact: contact.clone() });
    admin.post(200, "/v1/admin/sites/main/rescue", json!({ "reason": "Crash" }));
    let list = parsed(&site.run("contact list --linearizable -o json"));
    assert_eq!(list["contacts"][0]["channel"], "callback", "{list}");
    submit(ContactCommand::WithdrawCallback { contact });
}

#[test]
fn site_and_witness_join_and_outlast_the_first_site() {
    let _turn = ClusterPermit::acquire_loaded();
    let [first, second, witness] = [(); 3].map(|()| ServedSite::new());
    let (process, mut admin) = Admin::start(&first);
    assert_eq!(admin.get("/v1/admin/nodes")["tolerance"], "one-site");

    let line = admin.join_flags("lviv", false);
    let join: Vec<_> = line.split(' ').collect();
    assert_fails(&second, &[&join[..], &["--witness"]].concat(), "a witness's token");
    let joined = second.start(&[&join[..], &second.ports()].concat());
    assert!(joined.log().contains("Add a third site"), "{}", joined.log());
    assert_eq!(admin.get("/v1/admin/nodes")["tolerance"], "two-sites");
    // The same command resumes the site, although its token is used up.
    drop(joined);
    let _joined = second.start(&join);
    let rejected = witness.spawn(&[&join[..], &witness.ports()].concat());
    rejected.wait_for_log("copy a new command");
    let log = rejected.log();
    assert!(log.contains("token-used") && log.matches("\"remedy\"").count() == 1, "{log}");
    rejected.expect_exit(3);
    assert_fails(&witness, &[], "has not joined");

    let line = first.run("cluster join-token --serve --site cloud --role witness");
    let join: Vec<_> = line.split_whitespace().skip(2).collect();
    let _witness = witness.spawn(&[&join[..], &["--listen", &witness.node]].concat());
    wait_until("three voters", || admin.get("/v1/admin/nodes")["tolerance"] == "any-site");
    assert_eq!(admin.get("/v1/config")["witness_sites"], json!(["cloud"]));
    wait_until("the second web app", || {
        admin.get("/seat/me")["gateways"][1] == format!("http://{}", second.web)
    });
    wait_until("the second chat server", || {
        let script = send(&first.chat, "GET /widgets/web/widget.js", "", "").bytes();
        String::from_utf8_lossy(&script).contains(&second.chat)
    });

    check_rescue(&first, &admin);

    process.stop();
    assert_fails(&first, &join, "already holds the site main");
    admin.web = second.web.clone();
    wait_until("the loss", || {
        admin.get("/v1/admin/nodes")["critical_sites"] == json!(["cloud", "lviv"])
    });
    // A site without a PBX cannot be an island.
    wait_until("complete reports", || admin.get("/v1/reports/contacts")["incomplete"] == false);
    admin.post(
        200,
        "/v1/config/centre",
        json!({ "name": "Shop", "time_zone": "Asia/Tokyo", "country": "+81" }),
    );
    let config = admin.get("/v1/config");
    assert_eq!(
        [&config["name"], &config["time_zone"], &config["country"]],
        ["Shop", "Asia/Tokyo", "81"]
    );
}

#[test]
fn mailbox_secret_is_write_only_and_survives_a_restore() {
    let _turn = ClusterPermit::acquire_idle();
    let site = ServedSite::new();
    let (process, admin) = Admin::start(&site);
    let server = reserve_address();
    let listener = TcpListener::bind(&server).unwrap();
    admin.put_mailbox(&server);
    assert!(admin.test_mailbox().contains("has no credentials"));
    admin.post(
        200,
        "/v1/admin/channels/mail/secret",
        json!({ "secret": SECRET, "revision": admin.mailbox_revision(), "reason": "New" }),
    );
    assert!(admin.test_mailbox().contains("not on the allow list"));
    let headers = format!("{}Accept-Language: uk\r\n", admin.headers());
    let tested = send(&admin.web, "POST /v1/admin/channels/mail/test", &headers, "{}").json();
    assert!(tested["detail"].to_string().contains("приватна адреса"), "{tested}");
    listener.set_nonblocking(true).unwrap();
    assert_eq!(listener.accept().unwrap_err().kind(), ErrorKind::WouldBlock);

    let (export, audit) = (site.run("config export"), site.run("audit list -o json"));
    assert!(
        export.contains(&server) && audit.contains("channel set-secret") && !audit.contains(SECRET)
    );
    fs::write(site.home.path().join("centre.toml"), export).unwrap();
    site.run("diff -f centre.toml");
    // A slow run may already have its first automatic backup.
    let has_backup = admin.get("/v1/admin/setup")["has_verified_backup"].clone();
    assert!(has_backup == false || admin.get("/v1/admin/backups")["newest_ms"].is_u64());
    Output::create_secret(&site.home.path().join("phrase"))
        .unwrap()
        .commit_with(PASSWORD.as_bytes())
        .unwrap();
    site.run("snapshot save all.qc --passphrase-file phrase");
    wait_until("the backup's entry", || {
        admin.get("/v1/admin/setup")["has_verified_backup"] == true
    });

    admin.put_mailbox(&reserve_address());
    assert!(admin.test_mailbox().contains("has no credentials"));
    wait_until("the alarm", || site.run("alarm list").contains("inbox-receive-failing:mail"));
    process.stop();
    assert!(!contains_secret(site.home.path()));

    site.run(&format!(
        "snapshot restore all.qc --data new/node --site main --listen {} --profile metro \
         --passphrase-file phrase --erased /dev/null",
        site.node
    ));
    // Only an inbox whose secret was decrypted reaches the address filter.
    site.start(&[&site.ports()[2..], &["--data", "new"]].concat())
        .wait_for_log("not on the allow list");
}

#[test]
fn backup_secret_is_write_only_and_recovery_key_is_audited() {
    let _turn = ClusterPermit::acquire_idle();
    let site = ServedSite::new();
    let (process, admin) = Admin::start(&site);
    let status = || admin.get("/v1/admin/backups?linearizable=true");
    let test = || admin.post(200, "/v1/admin/backups/test", json!({}))["error"].clone();
    assert!(test().is_string(), "there is no destination");

    // Nothing listens at the reserved address.
    let endpoint = format!("http://{}", reserve_address());
    let entry = json!({ "destination": "s3://a/b", "endpoint": endpoint, "access_key_id": "id" });
    let edit = json!({ "kind": "backup", "id": "off-site", "revision": 0, "entry": entry });
    admin.post(200, "/v1/config/apply", json!({ "edits": [edit] }));
    let revision = status()["off_site"]["revision"].clone();
    let secret = json!({ "secret": SECRET, "revision": revision, "reason": "New" });
    admin.post(200, "/v1/admin/backups/secret", secret.clone());
    admin.post(409, "/v1/admin/backups/secret", secret);
    assert_eq!(status()["off_site"]["has_secret"], true);
    let error = test();
    assert!(error.is_string() && !format!("{error}{}", status()).contains(SECRET), "{error}");

    let response = admin.request("POST /v1/admin/recovery-key", r#"{"reason":"For the safe"}"#);
    assert_eq!(response.headers["cache-control"], "no-store");
    let exported = response.json();
    let (key, audit) = (exported["key"].as_str().unwrap(), site.run("audit list -o json"));
    assert!(audit.contains("For the safe") && !audit.contains(key), "{audit}");
    assert!(site.run("snapshot key").contains(key));
    let confirm = |fingerprint: &Value| {
        let body = json!({ "fingerprint": fingerprint }).to_string();
        admin.request("POST /v1/admin/recovery-key/confirm", &body);
        status()["key"]["is_confirmed"].clone()
    };
    assert_eq!([confirm(&json!("another")), confirm(&exported["fingerprint"])], [false, true]);
    assert_eq!(status()["is_protected"], false);
    assert!(!process.log().contains(key));
    process.stop();
    assert!(!contains_secret(site.home.path()));
}

#[test]
fn password_change_needs_the_old_password_and_ends_its_sessions() {
    let _turn = ClusterPermit::acquire_idle();
    let site = ServedSite::new();
    let (_process, admin) = Admin::start(&site);
    let sign_in = |status, password: &str, new: Option<&str>| {
        admin.post(
            status,
            "/seat/sign-in",
            json!({ "name": "admin", "password": password, "new_password": new }),
        );
    };
    let new = "another four unrelated words";
    sign_in(401, "a guess", Some(new));
    sign_in(400, PASSWORD, Some("short"));
    assert_eq!(admin.get("/seat/me")["person"], "admin");
    sign_in(200, PASSWORD, Some(new));
    // A retry after a lost response.
    sign_in(200, PASSWORD, Some(new));
    assert_eq!(admin.request("GET /seat/me", "").status, 401);
    sign_in(401, PASSWORD, None);
    sign_in(200, new, None);
}
