//! Blocking access to a bucket in S3-compatible storage.

use std::error::Error;
use std::fs::File;
use std::io::{self, Read, Seek, Write};
use std::path::Path;
use std::time::Duration;

use data_encoding::BASE64;
use futures::TryStreamExt;
use futures::future::try_join_all;
use i18n::tr;
use md5::{Digest, Md5};
use object_store::aws::{AmazonS3, AmazonS3Builder, AmazonS3ConfigKey as Setting};
use object_store::multipart::MultipartStore;
use object_store::path::Path as Key;
use object_store::{
    BackoffConfig, Certificate, ClientConfigKey, ClientOptions, HeaderMap, HeaderValue, ObjectMeta,
    ObjectStore, ObjectStoreExt, RetryConfig,
};
use tokio::runtime::{Builder, Runtime};

use crate::failure::{ErrorCode, Failure};
use crate::text::sanitise;

/// The size of one upload or download request. S3 requires parts of at least 5 MiB.
pub(crate) const PART_BYTES: u64 = 8 << 20;
/// S3's limit on the parts of one object.
const PARTS_MAX: u64 = 10_000;
/// The default timeout of a request, in which a part passes a link of 250 kbit/s.
const REQUEST_TIMEOUT: &str = "5m";
/// How services describe an object that cannot be replaced or deleted yet. They share no error code.
const LOCK_PHRASES: [&str; 7] =
    ["objectlock", "object lock", " locked", "retention", "worm protected", " hold", "immutable"];

/// The result of replacing or deleting an object.
#[must_use]
pub(crate) enum WriteOutcome {
    Done,
    /// A retention rule or a legal hold protects the object.
    Locked(Failure),
}

impl WriteOutcome {
    /// Treats a lock as a failure.
    pub fn into_result(self) -> Result<(), Failure> {
        match self {
            Self::Done => Ok(()),
            Self::Locked(failure) => Err(failure),
        }
    }
}

/// A client for one bucket.
pub(crate) struct Bucket {
    name: String,
    store: AmazonS3,
    /// The configuration of `store`, from which the client of each upload is derived.
    builder: AmazonS3Builder,
    options: ClientOptions,
    runtime: Runtime,
}

impl Bucket {
    /// Configures a client from the `AWS_*` environment variables, without sending a request.
    pub fn open(name: &str) -> Result<Self, Failure> {
        let variables = std::env::vars_os()
            .filter_map(|(name, value)| name.into_string().ok().zip(value.into_string().ok()));
        Self::with_variables(name, variables.filter(|(name, _)| name.starts_with("AWS_")).collect())
    }

    pub fn with_variables(name: &str, variables: Vec<(String, String)>) -> Result<Self, Failure> {
        let failed = |why: String| storage_failed(&format!("s3://{name}"), &why);
        let backoff = BackoffConfig {
            init_backoff: Duration::from_secs(1),
            max_backoff: Duration::from_secs(15),
            base: 3.0,
        };
        let retry =
            RetryConfig { backoff, retry_timeout: Duration::from_secs(600), ..Default::default() };
        // Several services lack `DeleteObjects`, which the library uses even for one object.
        let mut builder = AmazonS3Builder::new().with_retry(retry).with_disable_bulk_delete(true);
        let mut options =
            ClientOptions::new().with_config(ClientConfigKey::Timeout, REQUEST_TIMEOUT);
        for (variable, value) in variables {
            match variable.to_ascii_lowercase().parse::<Setting>() {
                Ok(Setting::Client(key)) => options = options.with_config(key, value),
                Ok(key) => builder = builder.with_config(key, value),
                // The variable is meant for another AWS tool.
                Err(_) => {}
            }
        }
        for authority in settings::extra_ca::read_certificates().map_err(failed)? {
            let root =
                Certificate::from_der(&authority).map_err(|error| failed(describe(&error)))?;
            options = options.with_root_certificate(root);
        }
        builder = builder.with_bucket_name(name).with_client_options(options.clone());
        check_settings(&builder).map_err(failed)?;
        // This fails only if a provider is already installed.
        #[expect(deprecated, reason = "ring lacks post-quantum key exchange; see deny.toml")]
        let _ = rustls::crypto::ring::default_provider().install_default();
        let mut store = builder.clone().build();
        // The library fails on a system without CA certificates, which plain HTTP does not need.
        if store.is_err() && endpoint(&builder).is_some_and(|url| url.starts_with("http://")) {
            options = options.with_no_system_certificates(true);
            builder = builder.with_client_options(options.clone());
            store = builder.clone().build();
        }
        let store = store.map_err(|error| failed(describe(&error)))?;
        let runtime = Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|error| failed(error.to_string()))?;
        Ok(Self { name: name.into(), store, builder, options, runtime })
    }

    pub fn url(&self, key: &Key) -> String {
        format!("s3://{}/{key}", self.name)
    }

    /// Lists the objects at any depth below `prefix`.
    pub fn list_all(&self, prefix: &Key) -> Result<Vec<ObjectMeta>, Failure> {
        self.request(prefix, async { self.store.list(Some(prefix)).try_collect::<Vec<_>>().await })
    }

    /// Lists the objects directly below `prefix`.
    pub fn list(&self, prefix: &Key) -> Result<Vec<ObjectMeta>, Failure> {
        Ok(self.request(prefix, self.store.list_with_delimiter(Some(prefix)))?.objects)
    }

    /// Reads an object into memory. Returns `None` if the object does not exist.
    pub fn get(&self, key: &Key) -> Result<Option<Vec<u8>>, Failure> {
        self.runtime.block_on(self.read(key))
    }

    /// Like [`Self::get`], for several objects at the same time.
    pub fn get_all(&self, keys: &[Key]) -> Result<Vec<Option<Vec<u8>>>, Failure> {
        self.runtime.block_on(try_join_all(keys.iter().map(|key| self.read(key))))
    }

    async fn read(&self, key: &Key) -> Result<Option<Vec<u8>>, Failure> {
        match async { self.store.get(key).await?.bytes().await }.await {
            Ok(content) => Ok(Some(content.into())),
            Err(object_store::Error::NotFound { .. }) => Ok(None),
            Err(error) => Err(storage_failed(&self.url(key), &describe(&error))),
        }
    }

    /// Creates or replaces a small object atomically.
    pub fn put(&self, key: &Key, content: Vec<u8>) -> Result<WriteOutcome, Failure> {
        self.write(key, async { self.uploader(&content)?.put(key, content.into()).await.map(drop) })
    }

    /// Returns a client that sends the checksum of `content`, which Object Lock requires.
    ///
    /// The library offers only `x-amz-checksum-*`, which several services reject. `Content-MD5` is
    /// portable, but must be signed, and the library signs only a client's default headers.
    fn uploader(&self, content: &[u8]) -> object_store::Result<AmazonS3> {
        let value = |setting| self.builder.get_config_value(&setting);
        // Directory buckets reject MD5.
        if value(Setting::Checksum).is_some()
            || value(Setting::S3Express).as_deref() == Some("true")
        {
            return Ok(self.store.clone());
        }
        let digest = HeaderValue::try_from(BASE64.encode(&Md5::digest(content)));
        let mut headers = HeaderMap::new();
        headers.insert("content-md5", digest.expect("base64 is ASCII"));
        let builder = self.builder.clone().with_credentials(self.store.credentials().clone());
        builder.with_client_options(self.options.clone().with_default_headers(headers)).build()
    }

    /// Uploads a file in parts. The object appears only when it is complete.
    pub fn upload(&self, key: &Key, file: &File) -> Result<(), Failure> {
        let bytes = file.metadata().map_err(temporary_failed)?.len();
        let part_bytes = PART_BYTES.max(bytes.div_ceil(PARTS_MAX));
        let id = self.request(key, self.store.create_multipart(key))?;
        let parts = (0..bytes.div_ceil(part_bytes) as usize).map(|index| {
            let mut part = Vec::new();
            file.take(part_bytes).read_to_end(&mut part).map_err(temporary_failed)?;
            self.request(key, async {
                self.uploader(&part)?.put_part(key, &id, index, part.into()).await
            })
        });
        let completed = parts
            .collect::<Result<Vec<_>, Failure>>()
            .and_then(|parts| self.request(key, self.store.complete_multipart(key, &id, parts)));
        if completed.is_err() {
            // If this fails too, the parts remain for the bucket's lifecycle rule.
            let _ = self.request(key, self.store.abort_multipart(key, &id));
        }
        completed.map(drop)
    }

    /// Downloads an object into an unnamed temporary file, positioned at its start.
    pub fn download(&self, key: &Key) -> Result<File, Failure> {
        let bytes = self.request(key, self.store.head(key))?.size;
        let mut file = tempfile::tempfile().map_err(temporary_failed)?;
        for start in (0..bytes).step_by(PART_BYTES as usize) {
            let range = start..bytes.min(start + PART_BYTES);
            let part = self.request(key, self.store.get_range(key, range))?;
            file.write_all(&part).map_err(temporary_failed)?;
        }
        file.rewind().map_err(temporary_failed)?;
        Ok(file)
    }

    pub fn delete(&self, key: &Key) -> Result<WriteOutcome, Failure> {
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
    ) -> Result<WriteOutcome, Failure> {
        let Err(error) = self.runtime.block_on(request) else { return Ok(WriteOutcome::Done) };
        let failure = storage_failed(&self.url(key), &describe(&error));
        // The message may quote the object's name, which could contain one of the phrases.
        let message = server_message(&error).unwrap_or_default();
        let message = message.replace(&format!("{}/{key}", self.name), "").to_lowercase();
        let is_locked = LOCK_PHRASES.iter().any(|phrase| message.contains(phrase));
        if is_locked { Ok(WriteOutcome::Locked(failure)) } else { Err(failure) }
    }

    fn request<T>(
        &self,
        key: &Key,
        request: impl Future<Output = object_store::Result<T>>,
    ) -> Result<T, Failure> {
        let result = self.runtime.block_on(request);
        result.map_err(|error| storage_failed(&self.url(key), &describe(&error)))
    }
}

/// Splits an `s3://` URL into its bucket and its key. Returns `None` for a local path.
pub(crate) fn split_url(argument: &Path) -> Result<Option<(&str, &str)>, Failure> {
    let url = argument.to_str().and_then(|text| text.split_once("://"));
    let Some((_, location)) = url.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("s3")) else {
        return Ok(None);
    };
    let (bucket, key) = location.split_once('/').unwrap_or((location, ""));
    let is_valid = |byte: u8| byte.is_ascii_alphanumeric() || b".-_".contains(&byte);
    if bucket.is_empty() || !bucket.bytes().all(is_valid) || location.len() > 1024 {
        return Err(invalid_url(argument));
    }
    Ok(Some((bucket, key)))
}

/// The error for an argument that is not of the form `s3://BUCKET/PREFIX`.
pub(crate) fn invalid_url(argument: &Path) -> Failure {
    let what = tr!("s3-failed", url = argument.display());
    Failure::new(ErrorCode::InvalidArgument, what, tr!("s3-url-invalid"), tr!("s3-url-remedy"))
}

/// The error for a temporary file or directory that cannot be written.
pub(crate) fn temporary_failed(error: io::Error) -> Failure {
    Failure::write_failed(&std::env::temp_dir(), &error)
}

/// Rejects the settings for which the client would panic, or fail without naming the cause.
fn check_settings(builder: &AmazonS3Builder) -> Result<(), String> {
    let value = |setting| builder.get_config_value(&setting);
    let sources =
        [Setting::AccessKeyId, Setting::ContainerCredentialsRelativeUri, Setting::MetadataEndpoint];
    let pairs = [
        [Setting::WebIdentityTokenFile, Setting::RoleArn],
        [Setting::ContainerCredentialsFullUri, Setting::ContainerAuthorizationTokenFile],
    ];
    let is_set = |setting: &Setting| value(*setting).is_some();
    // The client would otherwise query EC2's metadata service, which times out everywhere else.
    if !sources.iter().any(is_set) && !pairs.iter().any(|pair| pair.iter().all(is_set)) {
        return Err(tr!("s3-credentials-missing").into());
    }
    for setting in [
        Setting::AccessKeyId,
        Setting::Token,
        Setting::Region,
        Setting::Endpoint,
        Setting::S3Endpoint,
    ] {
        if value(setting).is_some_and(|text| !text.bytes().all(|byte| byte.is_ascii_graphic())) {
            return Err(tr!("s3-invalid-setting", name = setting.as_ref().to_uppercase()));
        }
    }
    let Some(endpoint) = endpoint(builder) else { return Ok(()) };
    let allows_http = value(Setting::Client(ClientConfigKey::AllowHttp));
    match reqwest::Url::parse(&endpoint).as_ref().map(reqwest::Url::scheme) {
        Ok("http") if allows_http.as_deref() == Some("false") => Err(tr!("s3-plain-http").into()),
        Ok("http" | "https") => Ok(()),
        _ => Err(tr!("s3-invalid-setting", name = "AWS_ENDPOINT_URL")),
    }
}

/// Returns the configured endpoint's URL, or `None` for Amazon's default.
fn endpoint(builder: &AmazonS3Builder) -> Option<String> {
    let value = |setting| builder.get_config_value(&setting);
    value(Setting::S3Endpoint).or(value(Setting::Endpoint))
}

/// Formats the server's error code and message, or else the error with its root cause, such as a
/// refused connection or an untrusted certificate.
fn describe(error: &object_store::Error) -> String {
    let root = std::iter::successors(error.source(), |&cause| cause.source()).last();
    let text = error.to_string().replace('\n', " ");
    if let Some(message) = server_message(error) {
        return message;
    }
    match root.map(ToString::to_string).filter(|root| !text.contains(root)) {
        Some(root) => format!("{text}: {root}"),
        None => text,
    }
}

/// Returns the code and message of the server's XML error document.
fn server_message(error: &object_store::Error) -> Option<String> {
    let text = error.to_string().replace('\n', " ");
    let element = |tag: &str| text.split_once(tag)?.1.split('<').next();
    Some(format!("{}: {}", element("<Code>")?, element("<Message>").unwrap_or_default()))
}

fn storage_failed(url: &str, why: &str) -> Failure {
    Failure::new(ErrorCode::S3, tr!("s3-failed", url), sanitise(why).into_owned(), tr!("s3-remedy"))
}
