//! Blocking access to a bucket in S3-compatible storage.

use std::error::Error;
use std::fs::File;
use std::io::{Read, Seek, Write};
use std::time::Duration;

use i18n::tr;
use object_store::aws::{AmazonS3, AmazonS3Builder, AmazonS3ConfigKey as Setting};
use object_store::path::Path as Key;
use object_store::{
    BackoffConfig, ClientConfigKey, ObjectMeta, ObjectStore, ObjectStoreExt, RetryConfig,
};
use tokio::runtime::{Builder, Runtime};

use super::file::temporary_failed;
use crate::failure::{ErrorCode, Failure};
use crate::text::sanitise;

/// The size of one upload or download request. S3 requires parts of at least 5 MiB.
const PART_BYTES: u64 = 8 << 20;
/// S3's limit on the parts of one object.
const PARTS_MAX: u64 = 10_000;
/// The default timeout of a request, in which a part passes a link of 250 kbit/s.
const REQUEST_TIMEOUT: &str = "5m";

/// A client for one bucket.
pub(super) struct Bucket {
    name: String,
    store: AmazonS3,
    runtime: Runtime,
}

impl Bucket {
    /// Configures a client from the `AWS_*` environment variables, without sending a request.
    pub fn open(name: &str) -> Result<Self, Failure> {
        let failed = |why: String| storage_failed(&format!("s3://{name}"), &why);
        let backoff = BackoffConfig {
            init_backoff: Duration::from_secs(1),
            max_backoff: Duration::from_secs(15),
            base: 3.0,
        };
        let retry =
            RetryConfig { backoff, retry_timeout: Duration::from_secs(600), ..Default::default() };
        let timeout = std::env::var("AWS_TIMEOUT").unwrap_or_else(|_| REQUEST_TIMEOUT.into());
        let builder = AmazonS3Builder::from_env()
            .with_bucket_name(name)
            .with_retry(retry)
            .with_config(Setting::Client(ClientConfigKey::Timeout), timeout);
        check_settings(&builder).map_err(failed)?;
        // This fails only if a provider is already installed.
        let _ = rustls::crypto::ring::default_provider().install_default();
        let store = builder.build().map_err(|error| failed(describe(&error)))?;
        let runtime = Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|error| failed(error.to_string()))?;
        Ok(Self { name: name.into(), store, runtime })
    }

    pub fn url(&self, key: &Key) -> String {
        format!("s3://{}/{key}", self.name)
    }

    /// Lists the objects directly below `prefix`.
    pub fn list(&self, prefix: &Key) -> Result<Vec<ObjectMeta>, Failure> {
        Ok(self.request(prefix, self.store.list_with_delimiter(Some(prefix)))?.objects)
    }

    /// Creates or replaces a small object atomically.
    pub fn put(&self, key: &Key, content: Vec<u8>) -> Result<(), Failure> {
        self.request(key, self.store.put(key, content.into())).map(drop)
    }

    /// Uploads a file in parts. The object appears only when it is complete.
    pub fn upload(&self, key: &Key, file: &File) -> Result<(), Failure> {
        let bytes = file.metadata().map_err(temporary_failed)?.len();
        let part_bytes = PART_BYTES.max(bytes.div_ceil(PARTS_MAX));
        let mut upload = self.request(key, self.store.put_multipart(key))?;
        let sent = (0..bytes.div_ceil(part_bytes)).try_for_each(|_| {
            let mut part = Vec::new();
            file.take(part_bytes).read_to_end(&mut part).map_err(temporary_failed)?;
            self.request(key, upload.put_part(part.into()))
        });
        let completed = sent.and_then(|()| self.request(key, upload.complete()));
        if completed.is_err() {
            // If this fails too, the parts remain for the bucket's lifecycle rule.
            let _ = self.request(key, upload.abort());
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

    pub fn delete(&self, key: &Key) -> Result<(), Failure> {
        self.request(key, self.store.delete(key))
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
    for setting in [Setting::AccessKeyId, Setting::Token, Setting::Region, Setting::Endpoint] {
        if value(setting).is_some_and(|text| !text.bytes().all(|byte| byte.is_ascii_graphic())) {
            return Err(tr!("s3-invalid-setting", name = setting.as_ref().to_uppercase()));
        }
    }
    let Some(endpoint) = value(Setting::Endpoint) else { return Ok(()) };
    let allows_http = value(Setting::Client(ClientConfigKey::AllowHttp));
    match reqwest::Url::parse(&endpoint).as_ref().map(reqwest::Url::scheme) {
        Ok("http") if allows_http.as_deref() == Some("false") => Err(tr!("s3-plain-http").into()),
        Ok("http" | "https") => Ok(()),
        _ => Err(tr!("s3-invalid-setting", name = "AWS_ENDPOINT_URL")),
    }
}

/// Formats the server's error code and message, or else the error with its root cause, such as a
/// refused connection or an untrusted certificate.
fn describe(error: &object_store::Error) -> String {
    let root = std::iter::successors(error.source(), |&cause| cause.source()).last();
    let text = error.to_string().replace('\n', " ");
    let element = |tag: &str| text.split_once(tag)?.1.split('<').next();
    if let (Some(code), Some(message)) = (element("<Code>"), element("<Message>")) {
        return format!("{code}: {message}");
    }
    match root.map(ToString::to_string).filter(|root| !text.contains(root)) {
        Some(root) => format!("{text}: {root}"),
        None => text,
    }
}

fn storage_failed(url: &str, why: &str) -> Failure {
    Failure::new(ErrorCode::S3, tr!("s3-failed", url), sanitise(why).into_owned(), tr!("s3-remedy"))
}
