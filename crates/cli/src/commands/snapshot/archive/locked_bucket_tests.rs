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

#[derive(Default)]
struct MockBucket {
    /// The size of each object.
    objects: BTreeMap<String, usize>,
    /// The objects whose retention has ended.
    unlocked: BTreeSet<String>,
    uploaded_bytes: usize,
    is_deletion_denied: bool,
}

impl MockBucket {
    fn respond(
        &mut self,
        line: &str,
        headers: &BTreeMap<String, String>,
        body: &[u8],
    ) -> Result<String, &'static str> {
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
            "GET" => {
                let mut list = String::new();
                for (key, size) in &self.objects {
                    list += &format!(
                        "<Contents><Key>{key}</Key><Size>{size}</Size>\
                         <LastModified>2027-01-01T00:00:00Z</LastModified></Contents>"
                    );
                }
                return Ok(list);
            }
            "PUT" if !has_md5 => return Err("MissingContentMD5"),
            "DELETE" if self.is_deletion_denied => return Err("AccessDenied"),
            _ if self.objects.contains_key(key) && !self.unlocked.contains(key) => {
                return Err("RetentionPolicyNotMet");
            }
            "DELETE" => _ = self.objects.remove(key),
            "PUT" if query.is_empty() => _ = self.objects.insert(key.into(), body.len()),
            "PUT" => self.uploaded_bytes += body.len(),
            _ if query.starts_with("uploads") => self.uploaded_bytes = 0,
            _ => _ = self.objects.insert(key.into(), self.uploaded_bytes),
        }
        Ok("<UploadId>1</UploadId><ETag>1</ETag>".into())
    }
}

fn start() -> (Archive, Arc<Mutex<MockBucket>>) {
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
            let (status, xml) = match served.lock().unwrap().respond(&line, &headers, &body) {
                Ok(xml) => (200, format!("<Result>{xml}</Result>")),
                Err(code) => (403, format!("<Error><Code>{code}</Code></Error>")),
            };
            let response =
                format!("HTTP/1.1 {status} -\r\nETag: 1\r\nConnection: close\r\n\r\n{xml}");
            stream.get_mut().write_all(response.as_bytes()).unwrap();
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
fn locked_erasure_list_is_superseded() {
    let (archive, mock) = start();
    mock.lock().unwrap().objects = [("0f.erased".into(), 0), ("0f.5.erased".into(), 0)].into();
    mock.lock().unwrap().unlocked.insert("0f.5.erased".into());
    archive.store_erasures("0f", &ErasedList::default(), "a long passphrase").unwrap();
    archive.expire("0f", 0, NonZeroUsize::MIN, &mut StandardTerminal).unwrap();
    let lists = archive.list_erasures("0f").unwrap();
    assert_eq!(lists.len(), 2);
    assert!(mock.lock().unwrap().objects[&lists[1].to_string()] > 0);
}
