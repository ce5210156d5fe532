//! A mock with the restrictions of hosted services: it requires a signed `Content-MD5`, has neither
//! `x-amz-checksum-*` nor `DeleteObjects`, and forbids replacing or deleting a locked object.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufReader, Read, Write};
use std::net::TcpListener;
use std::sync::{Arc, Mutex};

use data_encoding::BASE64;
use md5::{Digest, Md5};

use crate::{Archive, Bucket, BucketKey, S3Settings, Storage};

const NO_SUCH_KEY: &str = "NoSuchKey";

#[derive(Default)]
pub(super) struct MockBucket {
    /// The size of each object.
    pub objects: BTreeMap<String, usize>,
    /// The content of each object that was uploaded in one request.
    pub contents: BTreeMap<String, Vec<u8>>,
    /// The objects whose retention has ended.
    pub unlocked: BTreeSet<String>,
    /// The objects that are listed but cannot be read, as in Glacier.
    pub archived: BTreeSet<String>,
    pub is_deletion_denied: bool,
    uploaded_bytes: usize,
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
            "GET" if self.archived.contains(key) => return Err("InvalidObjectState"),
            "GET" if !key.is_empty() => {
                let content = self.contents.get(key).filter(|_| self.objects.contains_key(key));
                return content.cloned().ok_or(NO_SUCH_KEY);
            }
            "GET" => {
                let mut list = String::new();
                let prefix = query.split('&').find_map(|pair| pair.strip_prefix("prefix="));
                let prefix = prefix.unwrap_or_default().replace("%2F", "/");
                let is_listed =
                    |key: &str| key.strip_prefix(&prefix).is_some_and(|it| !it.contains('/'));
                for (key, size) in self.objects.iter().filter(|(key, _)| is_listed(key)) {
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

/// Starts a mock, and returns its endpoint.
fn serve() -> (String, Arc<Mutex<MockBucket>>) {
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
            let mut range = String::new();
            let (status, content) = match served.lock().unwrap().respond(&line, &headers, &body) {
                Ok(content) if headers.get("range").is_some_and(|range| range == "bytes=0-0") => {
                    range = format!("Content-Range: bytes 0-0/{}\r\n", content.len());
                    (206, content[..1].to_vec())
                }
                Ok(content) => (200, content),
                Err(NO_SUCH_KEY) => (404, Vec::new()),
                Err(code) => (403, format!("<Error><Code>{code}</Code></Error>").into_bytes()),
            };
            let head = format!(
                "HTTP/1.1 {status} -\r\nETag: 1\r\n{range}Content-Length: {}\r\nConnection: close\r\n\r\n",
                content.len()
            );
            stream.get_mut().write_all(&[head.into_bytes(), content].concat()).unwrap();
        }
    });
    (endpoint, mock)
}

pub(super) fn settings(endpoint: String) -> S3Settings {
    let access_key = Some(("test".into(), "test".into()));
    S3Settings { url: "s3://retention".into(), endpoint: Some(endpoint), region: None, access_key }
}

/// Starts a mock, and opens it as a node does.
pub(super) fn start_with_settings() -> (Archive, Arc<Mutex<MockBucket>>) {
    let (endpoint, mock) = serve();
    (Archive::s3(&settings(endpoint)).unwrap(), mock)
}

/// Starts a mock, and opens it as the command line does.
pub(super) fn start() -> (Archive, Arc<Mutex<MockBucket>>) {
    let (endpoint, mock) = serve();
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
    (Archive::new(Storage::s3(bucket, BucketKey::default())), mock)
}
