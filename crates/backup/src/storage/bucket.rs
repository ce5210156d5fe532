//! Blocking access to a bucket in S3-compatible storage.

use std::fs::File;
use std::io::{Read, Seek, Write};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use data_encoding::BASE64;
use futures::future::join_all;
use futures::{StreamExt, TryStreamExt, stream};
use i18n::tr;
use md5::{Digest, Md5};
use object_store::aws::{AmazonS3, AmazonS3ConfigKey as Setting};
use object_store::multipart::MultipartStore;
use object_store::path::Path as Key;
use object_store::{HeaderMap, HeaderValue, ObjectStore, ObjectStoreExt, RetryConfig};
use tokio::runtime::{Builder, Runtime};

use super::s3_client::{S3Client, S3Settings, SharedConnector, aws_variables};
use super::{FILE_BYTES_MAX, StoredFile, WriteOutcome};
use crate::{Error, ErrorKind};

/// The size of one upload or download request. S3 requires parts of at least 5 MiB.
const PART_BYTES: u64 = 8 << 20;
/// S3's limit on the parts of one object.
const PARTS_MAX: u64 = 10_000;
/// The number of one-byte reads in flight.
const PROBES_MAX: usize = 16;
/// The timeout of each request in a connection test.
const TEST_TIMEOUT: Duration = Duration::from_secs(15);
/// How services describe an object that cannot be replaced or deleted yet. They share no error code.
const LOCK_PHRASES: [&str; 7] =
    ["objectlock", "object lock", " locked", "retention", "worm protected", " hold", "immutable"];

/// A runtime that can be dropped on any thread, including another runtime's.
struct OwnedRuntime(Option<Runtime>);

impl Drop for OwnedRuntime {
    fn drop(&mut self) {
        if let Some(runtime) = self.0.take() {
            runtime.shutdown_background();
        }
    }
}

/// A client for one bucket.
#[derive(Clone)]
pub struct Bucket {
    name: String,
    store: AmazonS3,
    /// The configuration of `store`, from which the client of each upload is derived.
    client: Arc<S3Client>,
    runtime: Arc<OwnedRuntime>,
    /// The remedy in errors, which names the source of the configuration.
    remedy: fn() -> &'static str,
    /// A limit on each operation, including its retries.
    timeout: Option<Duration>,
}

impl Bucket {
    /// Configures a client from the `AWS_*` environment variables, without sending a request.
    pub fn open(name: &str) -> Result<Self, Error> {
        Self::with_variables(name, aws_variables())
    }

    pub(crate) fn with_variables(
        name: &str,
        variables: Vec<(String, String)>,
    ) -> Result<Self, Error> {
        Self::new(name, S3Client::from_variables(name, variables), || tr!("s3-remedy"))
    }

    pub(crate) fn with_settings(name: &str, settings: &S3Settings) -> Result<Self, Error> {
        let client = S3Client::from_settings(name, settings, aws_variables());
        Self::new(name, client, || tr!("s3-settings-remedy"))
    }

    fn new(
        name: &str,
        client: Result<S3Client, String>,
        remedy: fn() -> &'static str,
    ) -> Result<Self, Error> {
        let failed = |why: String| {
            Error::new(ErrorKind::S3, tr!("s3-failed", url = format!("s3://{name}")), why, remedy())
        };
        let client = Arc::new(client.map_err(failed)?);
        let store = client.builder.clone().build().map_err(|error| failed(describe(&error)))?;
        let runtime = Builder::new_current_thread().enable_all().build();
        let runtime = OwnedRuntime(Some(runtime.map_err(|error| failed(error.to_string()))?));
        Ok(Self {
            name: name.into(),
            store,
            client,
            runtime: runtime.into(),
            remedy,
            timeout: None,
        })
    }

    pub(super) fn without_retries(&self) -> Result<Self, Error> {
        let S3Client { builder, options, http } = &*self.client;
        let builder =
            builder.clone().with_retry(RetryConfig { max_retries: 0, ..Default::default() });
        let store =
            builder.clone().build().map_err(|error| self.failed(&Key::default(), &error))?;
        let client = Arc::new(S3Client { builder, options: options.clone(), http: http.clone() });
        Ok(Self { store, client, timeout: Some(TEST_TIMEOUT), ..self.clone() })
    }

    pub fn url(&self, key: &Key) -> String {
        format!("s3://{}/{key}", self.name)
    }

    /// Lists the objects at any depth below `prefix`.
    pub fn list_all(&self, prefix: &Key) -> Result<Vec<Key>, Error> {
        self.request(prefix, async {
            self.store.list(Some(prefix)).map_ok(|object| object.location).try_collect().await
        })
    }

    /// Lists the objects directly below `prefix`.
    pub(super) fn list(&self, prefix: &Key) -> Result<Vec<StoredFile>, Error> {
        let objects = self.request(prefix, self.store.list_with_delimiter(Some(prefix)))?.objects;
        let files = objects.into_iter().filter_map(|object| {
            let modified_ms = object.last_modified.timestamp_millis().max(0) as u64;
            let name = object.location.filename()?.to_owned();
            Some(StoredFile { name, bytes: object.size, modified_ms })
        });
        Ok(files.collect())
    }

    /// Reads an object into memory. Returns `None` if the object does not exist.
    pub fn get(&self, key: &Key) -> Result<Option<Vec<u8>>, Error> {
        self.request(key, self.read(key))
    }

    /// Like [`Self::get`], for several objects at the same time.
    pub(super) fn get_all(&self, keys: &[Key]) -> Vec<Result<Option<Vec<u8>>, Error>> {
        let reads = keys.iter().map(|key| async move {
            self.read(key).await.map_err(|error| self.failed(key, &error))
        });
        self.block_on(join_all(reads))
    }

    async fn read(&self, key: &Key) -> object_store::Result<Option<Vec<u8>>> {
        match self.store.get(key).await {
            Ok(found) if found.meta.size > FILE_BYTES_MAX => {
                Err(other_error(std::io::Error::from(std::io::ErrorKind::FileTooLarge)))
            }
            Ok(found) => Ok(Some(found.bytes().await?.into())),
            Err(object_store::Error::NotFound { .. }) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Returns whether the first byte of each object can be read. Fails if the service cannot tell.
    pub(super) fn are_readable(&self, keys: &[Key]) -> Result<Vec<bool>, Error> {
        use object_store::Error::{NotFound, PermissionDenied};
        let probes = stream::iter(keys).map(|key| async move {
            match self.store.get_range(key, 0..1).await {
                Ok(_) => Ok(true),
                Err(NotFound { .. } | PermissionDenied { .. }) => Ok(false),
                Err(error) if is_archived(&error) => Ok(false),
                Err(error) => Err(self.failed(key, &error)),
            }
        });
        self.block_on(probes.buffered(PROBES_MAX).try_collect())
    }

    /// Creates or replaces an object atomically.
    pub fn put(&self, key: &Key, content: Bytes) -> Result<WriteOutcome, Error> {
        let bytes = content.len() as u64;
        if bytes > PART_BYTES {
            return self.upload_parts(key, &content[..], bytes).map(|()| WriteOutcome::Done);
        }
        self.write(key, async { self.uploader(&content)?.put(key, content.into()).await.map(drop) })
    }

    /// Returns a client that sends the checksum of `content`, which Object Lock requires.
    ///
    /// The library offers only `x-amz-checksum-*`, which several services reject. `Content-MD5` is
    /// portable, but must be signed, and the library signs only a client's default headers.
    fn uploader(&self, content: &[u8]) -> object_store::Result<AmazonS3> {
        let S3Client { builder, options, http } = &*self.client;
        let value = |setting| builder.get_config_value(&setting);
        // Directory buckets reject MD5.
        if value(Setting::Checksum).is_some()
            || value(Setting::S3Express).as_deref() == Some("true")
        {
            return Ok(self.store.clone());
        }
        let digest = HeaderValue::try_from(BASE64.encode(&Md5::digest(content)));
        let mut headers = HeaderMap::new();
        headers.insert("content-md5", digest.expect("base64 is ASCII"));
        builder
            .clone()
            .with_credentials(self.store.credentials().clone())
            .with_http_connector(SharedConnector(http.clone()))
            .with_client_options(options.clone().with_default_headers(headers))
            .build()
    }

    /// Uploads a file in parts. The object appears only when it is complete.
    pub fn upload(&self, key: &Key, file: &File) -> Result<(), Error> {
        self.upload_parts(key, file, file.metadata().map_err(Error::temporary_failed)?.len())
    }

    fn upload_parts(&self, key: &Key, mut content: impl Read, bytes: u64) -> Result<(), Error> {
        let part_bytes = PART_BYTES.max(bytes.div_ceil(PARTS_MAX));
        let id = self.request(key, self.store.create_multipart(key))?;
        let parts = (0..bytes.div_ceil(part_bytes) as usize).map(|index| {
            let mut part = Vec::new();
            let read = content.by_ref().take(part_bytes).read_to_end(&mut part);
            read.map_err(Error::temporary_failed)?;
            self.request(key, async {
                self.uploader(&part)?.put_part(key, &id, index, part.into()).await
            })
        });
        let completed = parts
            .collect::<Result<Vec<_>, Error>>()
            .and_then(|parts| self.request(key, self.store.complete_multipart(key, &id, parts)));
        if completed.is_err() {
            // If this fails too, the parts remain for the bucket's lifecycle rule.
            let _ = self.request(key, self.store.abort_multipart(key, &id));
        }
        completed.map(drop)
    }

    /// Downloads an object into an unnamed temporary file, positioned at its start.
    pub fn download(&self, key: &Key) -> Result<File, Error> {
        let bytes = self.request(key, self.store.head(key))?.size;
        let mut file = tempfile::tempfile().map_err(Error::temporary_failed)?;
        for start in (0..bytes).step_by(PART_BYTES as usize) {
            let range = start..bytes.min(start + PART_BYTES);
            let part = self.request(key, self.store.get_range(key, range))?;
            file.write_all(&part).map_err(Error::temporary_failed)?;
        }
        file.rewind().map_err(Error::temporary_failed)?;
        Ok(file)
    }

    pub(super) fn delete(&self, key: &Key) -> Result<WriteOutcome, Error> {
        self.write(key, async {
            match self.store.delete(key).await {
                // Unlike AWS, some services report that a retried deletion found nothing.
                Err(object_store::Error::NotFound { .. }) => Ok(()),
                result => result,
            }
        })
    }

    fn write(
        &self,
        key: &Key,
        request: impl Future<Output = object_store::Result<()>>,
    ) -> Result<WriteOutcome, Error> {
        let Err(error) = self.send(request) else { return Ok(WriteOutcome::Done) };
        // The message may quote the object's name, which could contain one of the phrases.
        let message = server_message(&error).unwrap_or_default();
        let message = message.replace(&format!("{}/{key}", self.name), "").to_lowercase();
        let is_locked = LOCK_PHRASES.iter().any(|phrase| message.contains(phrase));
        let error = self.failed(key, &error);
        if is_locked { Ok(WriteOutcome::Locked(error)) } else { Err(error) }
    }

    fn request<T>(
        &self,
        key: &Key,
        request: impl Future<Output = object_store::Result<T>>,
    ) -> Result<T, Error> {
        self.send(request).map_err(|error| self.failed(key, &error))
    }

    fn send<T>(
        &self,
        request: impl Future<Output = object_store::Result<T>>,
    ) -> object_store::Result<T> {
        self.block_on(async {
            match self.timeout {
                Some(limit) => tokio::time::timeout(limit, request).await.map_err(|_| {
                    other_error(std::io::Error::other(tr!("scheduler-list-stalled").to_owned()))
                })?,
                None => request.await,
            }
        })
    }

    fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        self.runtime.0.as_ref().expect("only the destructor takes the runtime").block_on(future)
    }

    fn failed(&self, key: &Key, error: &object_store::Error) -> Error {
        let why = describe(error);
        let (kind, remedy) = if is_archived(error) {
            (ErrorKind::Archived, tr!("s3-archived-remedy"))
        } else if why.starts_with("SignatureDoesNotMatch") {
            (ErrorKind::S3, tr!("s3-signature-remedy"))
        } else {
            (ErrorKind::S3, (self.remedy)())
        };
        Error::new(kind, tr!("s3-failed", url = self.url(key)), why, remedy)
    }
}

fn other_error(error: impl std::error::Error + Send + Sync + 'static) -> object_store::Error {
    object_store::Error::Generic { store: "S3", source: Box::new(error) }
}

/// Returns whether the object is in a storage class such as Glacier.
fn is_archived(error: &object_store::Error) -> bool {
    server_message(error).is_some_and(|message| message.starts_with("InvalidObjectState"))
}

/// Formats the server's error code and message, or else the server's address with the root cause,
/// such as a refused connection or an untrusted certificate.
pub(super) fn describe(error: &dyn std::error::Error) -> String {
    if let Some(message) = server_message(error) {
        return message;
    }
    let root = std::iter::successors(error.source(), |&cause| cause.source()).last();
    let text = error.to_string().replace('\n', " ");
    let Some(root) = root.map(|root| root.to_string().replace('\n', " ")) else { return text };
    let mut urls = text.split(' ').filter_map(|word| reqwest::Url::parse(word).ok());
    match urls.find(|url| url.origin().is_tuple()) {
        Some(url) => format!("{}: {root}", url.origin().ascii_serialization()),
        None if text.contains(&root) => text,
        None => format!("{text}: {root}"),
    }
}

/// Returns the code and message of the server's XML error document.
fn server_message(error: &dyn std::error::Error) -> Option<String> {
    let text = error.to_string().replace('\n', " ");
    let element = |tag: &str| text.split_once(tag)?.1.split('<').next();
    let message = element("<Message>").unwrap_or_default().trim_end_matches('.');
    Some(format!("{}: {message}", element("<Code>")?))
}
