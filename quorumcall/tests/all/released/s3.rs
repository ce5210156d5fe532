//! Restores the two incremental backups of release 57352271 (0.1.6) from S3.
//!
//! A read-only fake serves the bucket, because a real server would reject requests that are signed
//! at the fixture's date. The system tests cover the protocol with SeaweedFS.

use std::fs;
use std::io::{self, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;

use serde_json::Value;

use super::backup::{LEVEL_6_CONTACTS, assert_fully_restored, read_assets};
use super::cli_output::{assert_compatible, compare_json};
use super::cluster::{ReleasedCluster, current_binary, unpack_into};
use super::environment::{AFTER_LEVEL_6, run_at};
use super::facts::read_facts;
use super::level_6::{FIXTURE, LEVEL};
use crate::world::{expect_success, json, reserve_address};

/// The bucket `backups`, whose objects are files in `dir`.
struct FakeBucket {
    dir: PathBuf,
    keys: Vec<String>,
}

impl FakeBucket {
    /// Serves the bucket until the test's process exits, and returns its endpoint.
    fn start(self) -> String {
        let address = reserve_address();
        let listener = TcpListener::bind(&address).expect("a reserved address");
        thread::spawn(move || {
            listener.incoming().flatten().for_each(|stream| self.respond(&stream).unwrap());
        });
        format!("http://{address}")
    }

    /// Responds to one `ListObjectsV2`, `HeadObject` or `GetObject` request. Every object is smaller
    /// than one range request.
    fn respond(&self, mut stream: &TcpStream) -> io::Result<()> {
        let (request, headers) = test_support::read_http_head(&mut BufReader::new(stream))?;
        let [method @ ("GET" | "HEAD"), target, _] = request.split(' ').collect::<Vec<_>>()[..]
        else {
            panic!("a restore must not change the bucket: {request}")
        };
        let body = match target.split_once('?') {
            Some((_, query)) => Some(self.list(query).into_bytes()),
            None => fs::read(self.dir.join(target.trim_start_matches("/backups/"))).ok(),
        };
        let status = match &body {
            None => "404 Not Found".to_owned(),
            Some(body) if headers.contains_key("range") => {
                format!("206 Partial\r\nContent-Range: bytes 0-{}/{}", body.len() - 1, body.len())
            }
            Some(_) => "200 OK".to_owned(),
        };
        let body = body.unwrap_or_default();
        let length = body.len();
        write!(
            stream,
            "HTTP/1.1 {status}\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n"
        )?;
        if method == "GET" { stream.write_all(&body) } else { Ok(()) }
    }

    fn list(&self, query: &str) -> String {
        let prefix = query.split('&').find_map(|pair| pair.strip_prefix("prefix="));
        let prefix = prefix.unwrap_or_default().replace("%2F", "/");
        let is_listed = |rest: &str| !(query.contains("delimiter=") && rest.contains('/'));
        let mut xml = String::from("<ListBucketResult>");
        for key in self.keys.iter().filter(|key| key.strip_prefix(&prefix).is_some_and(is_listed)) {
            let size = self.dir.join(key).metadata().expect("an object").len();
            xml += &format!(
                "<Contents><Key>{key}</Key><Size>{size}</Size>\
                 <LastModified>{AFTER_LEVEL_6}</LastModified></Contents>"
            );
        }
        xml + "</ListBucketResult>"
    }
}

/// Runs `quorumcall snapshot LINE` in `dir`, and returns its stdout.
fn run_snapshot(dir: &Path, endpoint: &str, line: &str) -> String {
    let mut command = Command::new(current_binary());
    command.arg("snapshot").args(line.split(' ')).current_dir(dir);
    command.envs([
        ("AWS_ENDPOINT_URL", endpoint),
        ("AWS_ENDPOINT_URL_S3", endpoint),
        ("AWS_ALLOW_HTTP", "true"),
        ("AWS_ACCESS_KEY_ID", "backup"),
        ("AWS_SECRET_ACCESS_KEY", "secret-for-tests"),
        ("NO_PROXY", "*"),
        ("QUORUMCALL_PASSPHRASE_FILE", "passphrase"),
    ]);
    expect_success(command.output().expect("the binary starts"))
}

#[test]
fn incremental_backups_restore_completely() {
    run_at(AFTER_LEVEL_6, || {
        let original = ReleasedCluster::unpack(FIXTURE);
        let (dir, all_facts) = (&original.dir, read_facts(&original));
        let facts = &all_facts["s3"];
        let passphrase = all_facts["passphrase"].as_str().expect("a passphrase");
        fs::write(dir.join("passphrase"), passphrase).expect("writable");
        unpack_into("57352271-s3", dir);
        let keys = serde_json::from_value(facts["objects"].clone()).expect("keys");
        let endpoint = FakeBucket { dir: dir.join("backups"), keys }.start();
        let run = |line: &str| run_snapshot(dir, &endpoint, line);
        let compare = |line: &str, old: &Value| {
            let new = json(&run(&format!("{line} -o json")));
            assert_compatible(&compare_json(LEVEL, line, old.clone(), new));
        };

        let prefix = facts["url"].as_str().expect("a URL");
        compare(&format!("list {prefix}"), &facts["list"]);
        for (url, summary) in facts["backups"].as_object().expect("summaries") {
            compare(&format!("inspect {url}"), summary);
        }
        // The prefix selects the second backup. Only that one has the call `between-backups`.
        let first = facts["list"]["backups"][1]["url"].as_str().expect("a URL");
        for (data, url, contacts) in
            [("first", first, LEVEL_6_CONTACTS - 1), ("second", prefix, LEVEL_6_CONTACTS)]
        {
            // The address is unused, since the node is never started.
            run(&format!(
                "restore {url} --data {data} --site kyiv --listen 127.0.0.1:7800 --profile metro"
            ));
            assert_fully_restored(&dir.join(data), "backup-57352271", contacts);
            assert!(read_assets(&dir.join(data)) == read_assets(&original.data_dir(1)), "{url}");
        }
    });
}
