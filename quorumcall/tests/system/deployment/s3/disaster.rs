//! The loss of every site of a centre whose administrator never typed a backup command.

use std::fs;
use std::net::TcpStream;
use std::time::Instant;

use backup::{Archive, Content, S3Settings, SavedList};
use serde_json::{Value, json};
use test_support::ClusterPermit;

use super::storage::{ACCESS_KEY, ObjectStorage, SECRET_KEY};
use crate::common::served_site::{ServedSite, SiteAdmin, printed_link};
use crate::http::{HttpResponse, send};
use crate::web_user::next_event;
use crate::world::{TEST_TIMEOUT, json as parsed, wait_until};

const URL: &str = "s3://backups/centre";
const ERASED: &str = "erased@example.test";
const KEPT: &str = "kept@example.test";
const NUMBER: &str = "+380441234567";
const INTEGRATIONS: &str = r#"
[[principal]]
id = "crm"
roles = ["ingress", "viewer"]
site = "main"

[[principal]]
id = "wallboard"
roles = ["viewer"]
"#;

fn call_api(site: &ServedSite, key: &str, request: &str, body: &str) -> u16 {
    let headers = format!("Authorization: Bearer {key}\r\nContent-Type: application/json\r\n");
    send(&site.web, request, &headers, body).status
}

/// Sets the off-site destination in the web app, and waits for its first backup.
fn set_destination(admin: &SiteAdmin, endpoint: &str) {
    let status = || admin.request("GET /v1/admin/backups?linearizable=true", "").json();
    let entry = json!({ "destination": URL, "endpoint": endpoint, "access_key_id": ACCESS_KEY });
    let edit = json!({ "kind": "backup", "id": "off-site", "revision": 0, "entry": entry });
    admin.post("/v1/config/apply", json!({ "edits": [edit] }));
    let revision = status()["off_site"]["revision"].clone();
    let secret = json!({ "secret": SECRET_KEY, "revision": revision, "reason": "Set-up" });
    admin.post("/v1/admin/backups/secret", secret);
    let started = Instant::now();
    while !status()["off_site"]["backups"]["newest_ms"].is_u64() {
        // A node's first backup takes a minute to become due.
        assert!(started.elapsed() < 2 * TEST_TIMEOUT, "no off-site backup: {}", status());
        test_support::back_off(started);
    }
}

/// Returns the list that the bucket holds for its newest backup.
fn newest_list(archive: &Archive, key: &str) -> Option<SavedList> {
    let stored = archive.select(None, &mut ()).ok()?;
    let summary =
        archive.reader(&stored, &mut ()).ok()?.verify(Content::Outline, Some(key), &mut ());
    let found =
        archive.read_lists(&stored.id, stored.taken_ms, summary.ok()?.epoch, &[key], &mut ());
    Some(found.ok()?.lists.into_iter().next()?.list)
}

/// Follows the agent's session until its first contact has `state`, and returns that contact.
fn wait_for_contact(events: &mut HttpResponse, state: &str) -> Value {
    let mut sessions = std::iter::from_fn(|| next_event(events));
    let (_, session) = sessions.find(|(_, it)| it["contacts"][0]["state"] == state).expect(state);
    session["contacts"][0].clone()
}

/// Starts a chat in the site's widget, and answers it as the administrator.
fn answer_chat(site: &ServedSite, admin: &SiteAdmin) {
    let mut events = admin.request("GET /seat/events", "");
    std::iter::from_fn(|| next_event(&mut events))
        .find(|(name, _)| name == "state")
        .expect("a session");
    admin.post("/seat/acts", json!({ "do": "ready" }));
    let headers = format!("Origin: http://{}\r\nContent-Type: application/json\r\n", site.chat);
    let message = json!({ "token": "a".repeat(32), "id": "m1", "text": "Hello" }).to_string();
    // The gateway reads the channels after it has started to listen.
    wait_until("the widget", || {
        send(&site.chat, "POST /widgets/web/chat/messages", &headers, &message).status == 204
    });
    let offer = wait_for_contact(&mut events, "offered");
    let accept = json!({ "do": "accept", "contact": offer["contact"], "token": offer["token"] });
    admin.post("/seat/acts", accept);
    assert_eq!(wait_for_contact(&mut events, "connected")["channel"], "chat");
}

#[test]
fn centre_is_rebuilt_with_one_command_after_losing_all_sites() {
    let _permit = ClusterPermit::acquire_loaded();
    let [main, lviv, dnipro, mut fourth] = [(); 4].map(|()| ServedSite::new());
    let storage = ObjectStorage::start(&fourth.home.path().join("s3"));
    let endpoint = format!("http://{}", storage.address);

    let mut processes = vec![main.start(&main.ports())];
    let admin = SiteAdmin::accept_invitation(&main.web, &processes[0]);
    for (site, name) in [(&lviv, "lviv"), (&dnipro, "dnipro")] {
        let line = main.run(&format!("cluster join-token --serve --site {name}"));
        let join: Vec<_> = line.split_whitespace().skip(2).collect();
        processes.push(site.start(&[&join[..], &site.ports()].concat()));
    }
    main.run("config owner file --all --yes --reason test");
    let centre = main.run("config export") + INTEGRATIONS;
    fs::write(main.home.path().join("centre.toml"), centre).unwrap();
    main.run("apply -f centre.toml --yes --reason test");
    let [revoked, valid] = ["crm", "wallboard"]
        .map(|name| main.run(&format!("identity key add {name} --name test")).trim().to_owned());
    for (id, from) in [("c1", ERASED), ("c2", KEPT)] {
        let mail =
            json!({ "queue": "support", "channel": "email", "attributes": { "from": from } });
        let path = format!("/v1/contacts/{id}");
        wait_until(id, || {
            call_api(&main, &revoked, &format!("PUT {path}"), &mail.to_string()) == 200
        });
        assert_eq!(call_api(&main, &revoked, &format!("DELETE {path}"), ""), 204);
    }
    let key =
        admin.post("/v1/admin/recovery-key", json!({ "reason": "For the safe" }))["key"].clone();
    let key = key.as_str().unwrap();
    set_destination(&admin, &endpoint);

    let archive = Archive::s3(&S3Settings {
        url: URL.into(),
        endpoint: Some(endpoint.clone()),
        region: None,
        access_key: Some((ACCESS_KEY.into(), SECRET_KEY.into())),
    });
    let archive = archive.unwrap();
    let last_backup = archive.select(None, &mut ()).unwrap().url;
    main.run(&format!("customer erase {ERASED} --yes --reason request"));
    main.run(&format!("dnc add {NUMBER} --reason objected"));
    main.run("identity revoke crm --yes --reason leaked");
    wait_until("the list in the bucket", || {
        let Some(SavedList { erased, safeguards: Some(saved) }) = newest_list(&archive, key) else {
            return false;
        };
        !erased.customers.is_empty() && (saved.recent.len(), saved.keys.len()) == (1, 1)
    });
    drop(processes);
    for site in [&main, &lviv, &dnipro] {
        wait_until("the node's exit", || TcpStream::connect(&site.node).is_err());
        wait_until("the disk's loss", || fs::remove_dir_all(site.path("")).is_ok());
    }

    fs::write(fourth.home.path().join("key"), key).unwrap();
    let environment = [
        "/usr/bin/env".to_owned(),
        format!("AWS_ACCESS_KEY_ID={ACCESS_KEY}"),
        format!("AWS_SECRET_ACCESS_KEY={SECRET_KEY}"),
        format!("AWS_ENDPOINT_URL={endpoint}"),
        "AWS_ALLOW_HTTP=true".to_owned(),
    ];
    fourth.wrapper = environment.map(Into::into).into();
    let process = fourth.start(&["--restore", URL, "--passphrase-file", "key", "--site", "main"]);
    let log = process.log();
    for part in [last_backup.as_str(), "are held", "site replace lviv", "site replace dnipro"] {
        assert!(log.contains(part), "{part}: {log}");
    }

    // The site has the first site's addresses, and the administrator's password.
    assert_eq!(printed_link(&process), None);
    answer_chat(&main, &SiteAdmin::sign_in(&main.web));
    let statuses = [&revoked, &valid].map(|key| call_api(&main, key, "GET /v1/queues", ""));
    assert_eq!(statuses, [401, 200]);
    assert_eq!(parsed(&fourth.run(&format!("dnc check {NUMBER} -o json")))["listed"], true);
    let contacts = fourth.run("report contacts --from 1h -o json");
    assert!(contacts.contains(KEPT) && !contacts.contains(ERASED), "{contacts}");

    let line = fourth.run("site replace lviv");
    let join: Vec<_> = line.split_whitespace().skip(2).collect();
    lviv.start(&[&join[..], &lviv.ports()].concat()).stop();
    process.stop();
}
