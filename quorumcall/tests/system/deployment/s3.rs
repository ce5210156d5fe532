//! Backups in S3-compatible storage.

mod disaster;
mod incremental;
mod partitions;
pub(super) mod storage;

use std::fs;
use std::io::{self, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Command, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::thread;

use serde_json::Value;
use test_support::{ClusterPermit, quorumcall_binary};

use self::storage::{ACCESS_KEY, ObjectStorage, SECRET_KEY};
use crate::backups::{bootstrap, create_contacts};
use crate::world::{
    TEST_TIMEOUT, World, expect_success, json, reserve_address, text, with_long_timeout,
};

const URL: &str = "s3://backups/центр/daily";

struct Fixture {
    world: World,
    storage: ObjectStorage,
}

impl Fixture {
    fn start(name: &str) -> Self {
        let world = bootstrap(name);
        fs::write(world.data_path("passphrase"), "correct horse battery staple\n").unwrap();
        fs::create_dir(world.data_path("tmp")).unwrap();
        Self { storage: ObjectStorage::start(&world.data_path("s3")), world }
    }

    fn snapshot(&self, args: &[&str]) -> Command {
        let mut command = Command::new(quorumcall_binary());
        command
            .env_clear()
            .envs([("AWS_ACCESS_KEY_ID", ACCESS_KEY), ("AWS_SECRET_ACCESS_KEY", SECRET_KEY)])
            .env("AWS_ENDPOINT_URL", format!("http://{}", self.storage.address))
            .env("AWS_ALLOW_HTTP", "true")
            .env("QUORUMCALL_IDENTITY", &self.world.identity)
            .env("QUORUMCALL_PASSPHRASE_FILE", self.world.data_path("passphrase"))
            .env("TMPDIR", self.world.data_path("tmp"))
            .stdin(Stdio::null())
            .args(with_long_timeout(&[&["snapshot"], args, &["-o", "json"]].concat()));
        command
    }

    fn run(&self, args: &[&str]) -> Value {
        json(&expect_success(self.snapshot(args).output().unwrap()))
    }

    /// Takes a backup and returns its URL.
    fn save(&self, keep: &str) -> String {
        self.run(&["save", URL, "--keep", keep])["file"].as_str().unwrap().into()
    }

    fn urls(&self) -> Vec<String> {
        let list = self.run(&["list", URL]);
        let backups = list["backups"].as_array().unwrap();
        backups.iter().map(|backup| backup["url"].as_str().unwrap().into()).collect()
    }

    fn last_restore_check(&self) -> Value {
        let report = json(&self.world.must_run(&["report", "continuity", "-o", "json"]));
        report["backups"]["last_restore_check"].clone()
    }

    /// Sends a request directly to the storage.
    fn request(&self, method: &str, url: &str, body: &str) -> Vec<u8> {
        let key = url.replace(URL, "%D1%86%D0%B5%D0%BD%D1%82%D1%80/daily");
        self.storage.request(method, &key, body).expect(url)
    }
}

#[track_caller]
fn assert_fails(command: &mut Command, expected: &str) {
    let output = command.output().unwrap();
    let printed = [text(&output.stdout), text(&output.stderr)].concat();
    assert!(!output.status.success() && printed.contains(expected), "{printed}");
}

/// Starts a proxy that drops each request to complete an upload, and reports it.
fn start_interrupting_proxy(upstream: String) -> (String, Receiver<()>) {
    let address = reserve_address();
    let listener = TcpListener::bind(&address).unwrap();
    let (interrupted, receiver) = mpsc::channel();
    thread::spawn(move || {
        for mut client in listener.incoming().flatten() {
            let mut server = TcpStream::connect(&upstream).unwrap();
            let (mut from, mut to) = (server.try_clone().unwrap(), client.try_clone().unwrap());
            thread::spawn(move || io::copy(&mut from, &mut to));
            let interrupted = interrupted.clone();
            thread::spawn(move || {
                let mut buffer = vec![0; 1 << 16];
                while let Ok(read @ 1..) = client.read(&mut buffer) {
                    let request = String::from_utf8_lossy(&buffer[..read]);
                    if request.starts_with("POST") && request.contains("uploadId=") {
                        return interrupted.send(()).unwrap();
                    }
                    server.write_all(&buffer[..read]).unwrap();
                }
            });
        }
    });
    (address, receiver)
}

#[test]
fn cluster_is_restored_from_s3_alone() {
    const ERASED: &str = "+380441234567";
    const OTHER: &str = "+380447654321";
    let _permit = ClusterPermit::acquire_idle();
    let mut it = Fixture::start("s3-restore");
    create_contacts(&it.world, [ERASED, OTHER]);
    let first = it.save("2");
    it.world.must_run(&["customer", "erase", ERASED, "--yes"]);
    let second = it.save("2");
    // A failed save still stores the list.
    it.world.must_run(&["dnc", "add", OTHER, "--reason", "objected"]);
    assert_fails(
        it.snapshot(&["save", URL]).env("TMPDIR", it.world.data_path("missing")),
        "missing",
    );
    let stored = it.request("GET", &second, "");
    assert!(proto::encrypted::is_encrypted(&stored[..]).unwrap().0);

    assert_eq!(it.last_restore_check(), Value::Null);
    let checked = it.run(&["check", URL]);
    assert_eq!(checked["file"], second);
    assert_eq!(it.last_restore_check()["index"], checked["index"]);
    assert_eq!(fs::read_dir(it.world.data_path("tmp")).unwrap().count(), 0);

    it.world.kill("kyiv");
    fs::remove_file(&it.world.identity).unwrap();
    fs::remove_dir_all(it.world.data_path("kyiv")).unwrap();
    let (listen, data) = (reserve_address(), it.world.data_path("odesa"));
    let restore = ["restore", &first, "--site", "odesa", "--listen", &listen, "--profile", "wan"];
    expect_success(it.snapshot(&restore).arg("--data").arg(&data).output().unwrap());
    let mut issue = Command::new(quorumcall_binary());
    issue.args(["node", "issue", "--principal", "operator", "--endpoint", &listen]);
    issue.arg("--authority").arg(data.join("authority.pem")).arg("--out").arg(&it.world.identity);
    expect_success(issue.output().unwrap());
    it.world.start(&["run"], "odesa");
    it.world.wait_for_status("the restored node leads", |status| status["leader"].is_u64());
    let contacts = it.world.must_run(&["report", "contacts", "-o", "json"]);
    assert!(contacts.contains(OTHER) && !contacts.contains(ERASED), "{contacts}");
    let third = it.save("2");
    assert_eq!(
        it.urls(),
        [third, second, first],
        "the original cluster may still need its backups"
    );
    assert_fails(&mut it.snapshot(&["inspect", URL]), "history has diverged");
    assert_eq!(json(&it.world.must_run(&["dnc", "check", OTHER, "-o", "json"]))["listed"], true);
}

#[test]
fn only_verified_uploads_expire_backups() {
    let _permit = ClusterPermit::acquire_idle();
    let it = Fixture::start("s3-retention");
    assert_fails(&mut it.snapshot(&["check", URL]), "no backups were found");
    let good = it.save("1");

    let save = || it.snapshot(&["save", URL, "--keep", "1"]);
    let (proxy, interrupted) = start_interrupting_proxy(it.storage.address.clone());
    let next = it.world.data_path("next-passphrase");
    fs::write(&next, "the next passphrase\n").unwrap();
    let mut upload = save()
        .env("QUORUMCALL_PASSPHRASE_FILE", next)
        .env("AWS_ENDPOINT_URL", format!("http://{proxy}"))
        .spawn()
        .unwrap();
    let stalled = interrupted.recv_timeout(TEST_TIMEOUT);
    upload.kill().unwrap();
    upload.wait().unwrap();
    stalled.unwrap();
    assert_fails(save().env("AWS_SECRET_ACCESS_KEY", "wrong"), "SignatureDoesNotMatch:");
    assert_fails(save().env("AWS_ACCESS_KEY_ID", "key\n"), "AWS_ACCESS_KEY_ID has an invalid");
    assert_fails(save().env_remove("AWS_ACCESS_KEY_ID"), "no credentials");
    assert_fails(save().env_remove("AWS_ALLOW_HTTP"), "AWS_ALLOW_HTTP=true");
    assert_fails(save().arg("--clear-text"), "always encrypted");
    assert_fails(&mut it.snapshot(&["save", &good, "--force"]), "named automatically");
    assert_eq!(it.urls(), [good.as_str()]);
    assert_eq!(it.run(&["check", URL])["file"], good);
    let passed = it.last_restore_check();
    assert_eq!(fs::read_dir(it.world.data_path("tmp")).unwrap().count(), 0);

    let foreign = format!("{URL}/20200101T000000.000Z-{:032x}.qc", 7);
    it.request("PUT", &foreign, "another cluster's backup");
    let newest = it.save("1");
    assert_eq!(it.urls(), [newest.as_str(), &foreign]);
    assert_fails(&mut it.snapshot(&["inspect", URL]), "several clusters");

    it.request("PUT", &newest, "damaged in storage");
    assert_fails(&mut it.snapshot(&["check", URL]), "E-BACKUP-DAMAGED");
    assert_eq!(it.last_restore_check(), passed);
    assert!(it.world.must_run(&["audit", "list", "-o", "json"]).contains("E-BACKUP-DAMAGED"));
}
