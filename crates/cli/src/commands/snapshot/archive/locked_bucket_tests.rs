//! A mock with the restrictions of hosted services: it requires a signed `Content-MD5`, has neither
//! `x-amz-checksum-*` nor `DeleteObjects`, and forbids replacing or deleting a locked object.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufReader, Read, Write};
use std::net::TcpListener;
use std::sync::{Arc, Mutex};

use data_encoding::BASE64;
use md5::{Digest, Md5};

use super::*;
use crate::terminal::StandardTerminal;

const NO_SUCH_KEY: &str = "NoSuchKey";

#[derive(Default)]
pub(super) struct MockBucket {
    /// The size of each object.
    pub objects: BTreeMap<String, usize>,
    /// The content of each object that was uploaded in one request.
    pub contents: BTreeMap<String, Vec<u8>>,
    /// The objects whose retention has ended.
    pub unlocked: BTreeSet<String>,
    uploaded_bytes: usize,
    is_deletion_denied: bool,
}

impl MockBucket {
    fn respond(
        &mut self,
        line: &str,
        headers: &BTreeMap<String, String>,
        body: &[u8],
    ) -> Result<Vec<u8>, &'static str> {
        let (method, target) =
            line.trim_end_matches(" HTTP/1.1").split_once(" /retention").unwrap();
        let (key, query) = target.split_once('?').unwrap_or((target, ""));
        let key = key.trim_start_matches('/');
        if query.starts_with("delete") || headers.keys().any(|name| name.contains("checksum")) {
            return Err("NotImplemented");
        }
        let has_md5 = headers.get("content-md5") == Some(&BASE64.encode(&Md5::digest(body)))
            && headers["authorization"].contains("content-md5");
        match method {
            "GET" if !key.is_empty() => {
                let content = self.contents.get(key).filter(|_| self.objects.contains_key(key));
                return content.cloned().ok_or(NO_SUCH_KEY);
            }
            "GET" => {
                let mut list = String::new();
                for (key, size) in &self.objects {
                    list += &format!(
                        "<Contents><Key>{key}</Key><Size>{size}</Size>\
                         <LastModified>2027-01-01T00:00:00Z</LastModified></Contents>"
                    );
                }
                return Ok(format!("<Result>{list}</Result>").into_bytes());
            }
            "PUT" if !has_md5 => return Err("MissingContentMD5"),
            "DELETE" if self.is_deletion_denied => return Err("AccessDenied"),
            _ if self.objects.contains_key(key) && !self.unlocked.contains(key) => {
                return Err("RetentionPolicyNotMet");
            }
            "DELETE" => _ = self.objects.remove(key),
            "PUT" if query.is_empty() => {
                self.objects.insert(key.into(), body.len());
                self.contents.insert(key.into(), body.to_vec());
            }
            "PUT" => self.uploaded_bytes += body.len(),
            _ if query.starts_with("uploads") => self.uploaded_bytes = 0,
            _ => _ = self.objects.insert(key.into(), self.uploaded_bytes),
        }
        Ok("<Result><UploadId>1</UploadId><ETag>1</ETag></Result>".into())
    }
}

pub(super) fn start() -> (Archive, Arc<Mutex<MockBucket>>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let endpoint = format!("http://{}", listener.local_addr().unwrap());
    let mock = Arc::<Mutex<MockBucket>>::default();
    let served = mock.clone();
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten().map(BufReader::new) {
            let (line, headers) = test_support::read_http_head(&mut stream).unwrap();
            let mut body =
                vec![0; headers.get("content-length").map_or(0, |it| it.parse().unwrap())];
            stream.read_exact(&mut body).unwrap();
            let (status, content) = match served.lock().unwrap().respond(&line, &headers, &body) {
                Ok(content) => (200, content),
                Err(NO_SUCH_KEY) => (404, Vec::new()),
                Err(code) => (403, format!("<Error><Code>{code}</Code></Error>").into_bytes()),
            };
            let head = format!(
                "HTTP/1.1 {status} -\r\nETag: 1\r\nContent-Length: {}\r\nConnection: close\r\n\r\n",
                content.len()
            );
            stream.get_mut().write_all(&[head.into_bytes(), content].concat()).unwrap();
        }
    });
    let variables = [
        ("AWS_ENDPOINT_URL", endpoint.as_str()),
        ("AWS_ALLOW_HTTP", "true"),
        ("AWS_ACCESS_KEY_ID", "test"),
        ("AWS_SECRET_ACCESS_KEY", "test"),
        // These two override any proxy in the test's environment.
        ("AWS_PROXY_URL", endpoint.as_str()),
        ("AWS_PROXY_EXCLUDES", "127.0.0.1"),
    ];
    let variables = variables.map(|(name, value)| (name.to_owned(), value.to_owned()));
    let bucket = Bucket::with_variables("retention", variables.into()).unwrap();
    (Archive { bucket, prefix: Key::default(), object: None }, mock)
}

#[test]
fn every_part_has_a_signed_checksum() {
    let ((archive, mock), file) = (start(), tempfile::tempfile().unwrap());
    file.set_len(9 << 20).unwrap();
    archive.bucket.upload(&archive.key("large"), &file).unwrap();
    assert_eq!(mock.lock().unwrap().objects["large"], 9 << 20);
}

#[test]
fn expiry_skips_locked_backups_but_reports_missing_permissions() {
    let (archive, mock) = start();
    let names = [1, 2, 3, 4].map(|taken_ms| format_name(taken_ms, "0f"));
    mock.lock().unwrap().objects = names.iter().map(|name| (name.clone(), 1)).collect();
    mock.lock().unwrap().unlocked.insert(names[1].clone());
    let expire = || archive.expire("0f", 4, NonZeroUsize::MIN, &mut StandardTerminal);
    expire().unwrap();
    assert!(archive.list(None).unwrap().iter().map(|it| it.taken_ms).eq([4, 3, 1]));
    mock.lock().unwrap().is_deletion_denied = true;
    assert!(expire().unwrap_err().why.contains("AccessDenied"));
}

#[test]
fn lists_are_never_replaced_and_expire_after_their_backups() {
    const NOW_MS: u64 = 100_000_000;
    let (archive, mock) = start();
    let kept = ["0f.erased".to_owned(), format_name(NOW_MS, "0f")];
    let unused = ["0f.5.erased", "0f.6.erased", "0f.6.1-0-0.epoch"].map(str::to_owned);
    mock.lock().unwrap().objects = kept.iter().chain(&unused).map(|it| (it.clone(), 0)).collect();
    archive.store_list("0f", NOW_MS, Epoch::default(), "", "a long passphrase").unwrap();
    let own = ["0f.100000000.0-0-0.epoch", "0f.100000000.erased"].map(str::to_owned);
    mock.lock().unwrap().unlocked = unused.iter().chain(&own).cloned().collect();
    archive.expire("0f", NOW_MS, NonZeroUsize::MIN, &mut StandardTerminal).unwrap();
    assert!(mock.lock().unwrap().objects.keys().eq(own.iter().chain(&kept)));
}

#[test]
fn missing_shared_list_is_written_and_unreadable_one_is_reported() {
    let (archive, mock) = start();
    let names = [format_name(20, "0f"), format_name(30, "0f"), "0f.30.1-0-0.epoch".to_owned()];
    mock.lock().unwrap().objects = names.map(|name| (name, 0)).into();
    archive.update_shared_list("0f", 30, "", "a long passphrase").unwrap();
    assert!(mock.lock().unwrap().objects.contains_key("0f.erased"));
    // The mock rejects the download of a locked object.
    let failure = archive.update_shared_list("0f", 30, "", "a long passphrase").unwrap_err();
    assert_eq!(failure.code, ErrorCode::S3);
}

#[test]
fn shared_list_comes_only_from_the_main_line() {
    let (archive, mock) = start();
    let markers = ["0f.30.1-0-0.epoch", "0f.40.7-20-25.epoch"].map(str::to_owned);
    let names = markers.into_iter().chain([30, 40].map(|taken_ms| format_name(taken_ms, "0f")));
    mock.lock().unwrap().objects = names.map(|name| (name, 0)).collect();
    for (taken_ms, is_written) in [(40, false), (30, true)] {
        archive.update_shared_list("0f", taken_ms, "", "a long passphrase").unwrap();
        assert_eq!(mock.lock().unwrap().objects.contains_key("0f.erased"), is_written);
    }
}

#[test]
fn incomplete_backup_expires_no_backup_with_more_records() {
    let (archive, mock) = start();
    let names = [1, 2, 3, 4].map(|taken_ms| format_name(taken_ms, "0f"));
    mock.lock().unwrap().objects = names.iter().map(|name| (name.clone(), 1)).collect();
    mock.lock().unwrap().unlocked = names.into_iter().collect();
    for (taken_ms, gaps) in [(2, "0-9"), (3, "1-20"), (4, "0-20")] {
        let gaps = proto::record_gaps::RecordGaps::parse(gaps).unwrap();
        archive.mark_incomplete("0f", taken_ms, &gaps).unwrap();
    }
    archive.expire("0f", 4, NonZeroUsize::MIN, &mut StandardTerminal).unwrap();
    assert!(archive.list(None).unwrap().iter().map(|it| it.taken_ms).eq([4, 2, 1]));
}
