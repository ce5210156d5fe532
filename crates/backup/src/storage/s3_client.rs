//! Configures an S3 client, from the environment or from the cluster's settings.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use i18n::tr;
use object_store::aws::{AmazonS3Builder, AmazonS3ConfigKey as Setting};
use object_store::client::{HttpClient, HttpConnector, ReqwestConnector};
use object_store::{BackoffConfig, Certificate, ClientConfigKey, ClientOptions, RetryConfig};
use reqwest::Url;
use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use settings::address_scope::{AddressScope, classify};

use super::bucket::describe;

/// The default timeout of a request, in which a part passes a link of 250 kbit/s.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(300);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// An S3 location that is configured in the cluster.
#[derive(Clone)]
pub struct S3Settings {
    /// `s3://BUCKET/PREFIX`.
    pub url: String,
    /// The URL of storage other than AWS.
    pub endpoint: Option<String>,
    pub region: Option<String>,
    /// The key's id and secret. `None` selects the credentials that the `AWS_*` variables name.
    pub access_key: Option<(String, String)>,
}

/// The parts of a client.
pub(super) struct S3Client {
    pub builder: AmazonS3Builder,
    pub options: ClientOptions,
    /// The connection pool of the uploads.
    pub http: HttpClient,
}

/// Supplies one connection pool to several clients.
#[derive(Debug)]
pub(super) struct SharedConnector(pub HttpClient);

impl HttpConnector for SharedConnector {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(self.0.clone())
    }
}

/// Returns the process's `AWS_*` variables.
pub(super) fn aws_variables() -> Vec<(String, String)> {
    let variables = std::env::vars_os()
        .filter_map(|(name, value)| name.into_string().ok().zip(value.into_string().ok()));
    variables.filter(|(name, _)| name.starts_with("AWS_")).collect()
}

/// Omits the variables that are meant for other AWS tools.
fn parse_variables(variables: Vec<(String, String)>) -> impl Iterator<Item = (Setting, String)> {
    let setting = |name: String| name.to_ascii_lowercase().parse::<Setting>().ok();
    variables.into_iter().filter_map(move |(name, value)| Some((setting(name)?, value)))
}

fn new_builder() -> AmazonS3Builder {
    // This fails only if a provider is already installed.
    #[expect(deprecated, reason = "ring lacks post-quantum key exchange; see deny.toml")]
    let _ = rustls::crypto::ring::default_provider().install_default();
    let backoff = BackoffConfig {
        init_backoff: Duration::from_secs(1),
        max_backoff: Duration::from_secs(15),
        base: 3.0,
    };
    let retry =
        RetryConfig { backoff, retry_timeout: Duration::from_secs(600), ..Default::default() };
    // Several services lack `DeleteObjects`, which the library uses even for one object.
    AmazonS3Builder::new().with_retry(retry).with_disable_bulk_delete(true)
}

impl S3Client {
    /// Configures a client from `AWS_*` variables, which the machine's operator controls.
    pub fn from_variables(bucket: &str, variables: Vec<(String, String)>) -> Result<Self, String> {
        let mut builder = new_builder();
        let mut options = ClientOptions::new().with_timeout(REQUEST_TIMEOUT);
        for (setting, value) in parse_variables(variables) {
            match setting {
                Setting::Client(key) => options = options.with_config(key, value),
                _ => builder = builder.with_config(setting, value),
            }
        }
        for authority in settings::extra_ca::read_certificates()? {
            let root = Certificate::from_der(&authority).map_err(|error| describe(&error))?;
            options = options.with_root_certificate(root);
        }
        let builder = builder.with_bucket_name(bucket).with_client_options(options.clone());
        check_settings(&builder)?;
        let mut http = ReqwestConnector::default().connect(&options);
        // The library fails on a system without CA certificates, which plain HTTP does not need.
        if http.is_err() && endpoint(&builder).is_some_and(|url| url.starts_with("http://")) {
            options = options.with_no_system_certificates(true);
            http = ReqwestConnector::default().connect(&options);
        }
        let http = http.map_err(|error| describe(&error))?;
        Ok(Self { builder: builder.with_client_options(options.clone()), options, http })
    }

    /// Configures a client from settings that arrive over the API. Its endpoint must pass
    /// [`check_address`], and redirects are not followed. `variables` supply only credentials and
    /// the default region.
    pub fn from_settings(
        bucket: &str,
        settings: &S3Settings,
        variables: Vec<(String, String)>,
    ) -> Result<Self, String> {
        let mut builder = new_builder();
        for (setting, value) in parse_variables(variables) {
            let is_region = matches!(setting, Setting::Region | Setting::DefaultRegion);
            if is_region || (is_credential(setting) && settings.access_key.is_none()) {
                builder = builder.with_config(setting, value);
            }
        }
        if let Some((id, secret)) = &settings.access_key {
            builder = builder.with_access_key_id(id).with_secret_access_key(secret);
        }
        if let Some(region) = &settings.region {
            // The region is a part of Amazon's host names.
            if !region.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte)) {
                return Err(tr!("s3-invalid-setting", name = "region"));
            }
            builder = builder.with_region(region);
        }
        let mut http = reqwest::Client::builder()
            .redirect(reqwest::redirect::Policy::none())
            .timeout(REQUEST_TIMEOUT)
            .connect_timeout(CONNECT_TIMEOUT)
            .http1_only();
        let mut needs_system_roots = true;
        if let Some(endpoint) = &settings.endpoint {
            let filter = EndpointFilter::new(endpoint)?;
            if !filter.is_https {
                http = http.no_proxy();
                needs_system_roots = settings.access_key.is_none();
            }
            http = http.dns_resolver(filter);
            builder = builder.with_endpoint(endpoint);
        }
        let roots = settings::extra_ca::read_certificates()?;
        let roots = roots.iter().map(|root| reqwest::Certificate::from_der(root));
        let roots = roots.collect::<Result<Vec<_>, _>>().map_err(|error| describe(&error))?;
        http = match needs_system_roots {
            true => http.tls_certs_merge(roots),
            false => http.tls_certs_only(roots),
        };
        let http = HttpClient::new(http.build().map_err(|error| describe(&error))?);
        let options = ClientOptions::new().with_allow_http(true);
        let builder = builder
            .with_bucket_name(bucket)
            .with_client_options(options.clone())
            .with_http_connector(SharedConnector(http.clone()));
        check_settings(&builder)?;
        Ok(Self { builder, options, http })
    }
}

fn is_credential(setting: Setting) -> bool {
    matches!(
        setting,
        Setting::AccessKeyId
            | Setting::SecretAccessKey
            | Setting::Token
            | Setting::WebIdentityTokenFile
            | Setting::RoleArn
            | Setting::RoleSessionName
            | Setting::StsEndpoint
            | Setting::ContainerCredentialsRelativeUri
            | Setting::ContainerCredentialsFullUri
            | Setting::ContainerAuthorizationTokenFile
            | Setting::MetadataEndpoint
    )
}

/// Rejects special-purpose addresses, such as those of metadata services, and plain HTTP outside
/// private networks.
fn check_address(address: IpAddr, is_https: bool) -> Result<(), String> {
    match classify(address) {
        AddressScope::Special => Err(tr!("s3-special-address", address)),
        AddressScope::Public if !is_https => Err(tr!("s3-public-plain-http", address)),
        AddressScope::Public | AddressScope::Private => Ok(()),
    }
}

/// A resolver that applies [`check_address`] to the endpoint, on every connection.
struct EndpointFilter {
    host: String,
    is_https: bool,
}

impl EndpointFilter {
    /// Checks an endpoint's URL, and its address if the URL has one in place of a name.
    fn new(endpoint: &str) -> Result<Self, String> {
        let url = Url::parse(endpoint).ok().filter(|url| {
            matches!(url.scheme(), "http" | "https")
                && endpoint.bytes().all(|it| it.is_ascii_alphanumeric() || b":/.-_[]".contains(&it))
                && endpoint[url.scheme().len()..].starts_with("://")
        });
        let parts = url.as_ref().and_then(|url| Some((url.host_str()?, url.scheme() == "https")));
        let (host, is_https) = parts.ok_or_else(|| tr!("s3-invalid-setting", name = "endpoint"))?;
        if let Ok(address) = host.trim_matches(['[', ']']).parse() {
            check_address(address, is_https)?;
        }
        Ok(Self { host: host.into(), is_https })
    }
}

impl Resolve for EndpointFilter {
    fn resolve(&self, name: Name) -> Resolving {
        // Other names are those of the proxy and the credential service.
        let (is_endpoint, is_https) = (name.as_str() == self.host, self.is_https);
        Box::pin(async move {
            let addresses: Vec<SocketAddr> =
                tokio::net::lookup_host((name.as_str(), 0)).await?.collect();
            for address in addresses.iter().filter(|_| is_endpoint) {
                check_address(address.ip(), is_https)?;
            }
            Ok(Box::new(addresses.into_iter()) as Addrs)
        })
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
    match Url::parse(&endpoint).as_ref().map(Url::scheme) {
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

#[cfg(test)]
mod tests {
    use super::*;

    /// Only parses each URL.
    #[test]
    fn endpoint_must_be_a_plain_url_with_a_permitted_address() {
        for endpoint in ["https://s3.example", "http://127.0.0.1:8333/", "http://[fd00::7]"] {
            assert!(EndpointFilter::new(endpoint).is_ok(), "{endpoint}");
        }
        let addresses = "https://192.0.2.1 https://0xc0000201 https://[fe80::1] http://11.0.0.1";
        let forms = "ftp://s3.example https://a@s3.example https://s3.example/?a s3.example";
        for endpoint in addresses.split(' ').chain(forms.split(' ')) {
            assert!(EndpointFilter::new(endpoint).is_err(), "{endpoint}");
        }
    }

    #[test]
    fn environment_supplies_only_credentials() {
        let settings = S3Settings {
            url: String::new(),
            endpoint: Some("http://127.0.0.1:1".into()),
            region: None,
            access_key: Some(("configured".into(), "secret".into())),
        };
        let variables = [("AWS_SESSION_TOKEN", "token"), ("AWS_ENDPOINT_URL_S3", "http://other")];
        let variables = variables.map(|(name, value)| (name.to_owned(), value.to_owned()));
        let client = S3Client::from_settings("bucket", &settings, variables.into()).unwrap();
        assert_eq!(endpoint(&client.builder), settings.endpoint);
        assert_eq!(client.builder.get_config_value(&Setting::Token), None);
        let injected = S3Settings { region: Some("x.example/".into()), ..settings };
        assert!(S3Client::from_settings("bucket", &injected, Vec::new()).is_err());
    }
}
