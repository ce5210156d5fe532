//! `[pages]` in `gateway.toml`: the web app's origins at all sites.
//!
//! Browsers attach a gateway's cookies to requests from any page in the origins' domain, so only
//! requests from the web app itself are accepted. Pages served by another site's gateway may also
//! read the responses (CORS).

use std::net::{Ipv4Addr, Ipv6Addr};
use std::path::{Path, PathBuf};
use std::{fmt, io};

use hyper::header::{
    ACCESS_CONTROL_ALLOW_CREDENTIALS, ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS,
    ACCESS_CONTROL_ALLOW_ORIGIN, ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE,
    CONTENT_TYPE, HeaderMap, HeaderValue, ORIGIN, VARY,
};
use hyper::{Method, Response, StatusCode};
use serde::Deserialize;
use upstream::channels::ChannelDirectory;

use super::cookie_upgrade::{CookiePhase, CookieUpgrade};
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, no_content};

/// Minimum number of DNS labels in the parent domain that all gateways share. Browsers treat
/// hosts that share only `example` as different websites, and withhold `SameSite` cookies.
const DOMAIN_LABELS_MIN: usize = 2;
/// Maximum length of the notice, which the web app shows on one line.
const NOTICE_CHARS_MAX: usize = 120;
/// How long a browser may cache a CORS preflight response, in seconds.
const PREFLIGHT_MAX_AGE_S: &str = "7200";

/// The web app's origins.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WebAppConfig {
    /// The origins of the gateways in `gateway.toml`, this one first.
    gateways: Vec<String>,
    /// Whether the gateways that announce an origin within the domain are added.
    discovers_peers: bool,
    /// The origin through which the current request came, if it is a gateway's or the centre's.
    requested: Option<String>,
    /// Provides the announced origins.
    pub directory: ChannelDirectory,
    is_https: bool,
    /// The gateways' parent domain, or `None` if they all have the same host name.
    domain: Option<String>,
    pub(crate) cookie_upgrade: CookieUpgrade,
    /// The file with the OpenID client secret, if there is one.
    client_secret: Option<PathBuf>,
    /// A text that labels every screen, for example as a test system.
    pub(crate) notice: Option<String>,
}

/// The unvalidated `[pages]` section of `gateway.toml`, which configures the web app.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RawPagesConfig {
    address: String,
    #[serde(default)]
    others: Vec<String>,
    domain: Option<String>,
    client_secret_file: Option<PathBuf>,
    notice: Option<String>,
}

/// A web origin: scheme, host and port, normalised as browsers do.
struct Origin {
    is_https: bool,
    host: String,
    /// The port, or `None` for the scheme's default port.
    port: Option<u16>,
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scheme = if self.is_https { "https" } else { "http" };
        write!(f, "{scheme}://{}", self.host)?;
        self.port.map_or(Ok(()), |port| write!(f, ":{port}"))
    }
}

impl Origin {
    fn parse(text: &str) -> Option<Self> {
        let (scheme, rest) = text.split_once("://")?;
        let (is_https, usual) = match scheme {
            "https" => (true, 443),
            "http" => (false, 80),
            _ => return None,
        };
        let rest = rest.strip_suffix('/').unwrap_or(rest);
        let (host, port) = match rest.rsplit_once(':') {
            // A colon before the closing bracket is part of an IPv6 address.
            Some((host, port)) if !port.ends_with(']') => (host, Some(port.parse::<u16>().ok()?)),
            _ => (rest, None),
        };
        let host = host.to_ascii_lowercase();
        let is_part = |part: &str| {
            !part.is_empty() && part.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-')
        };
        let is_host = ipv6(&host).is_some() || host.split('.').all(is_part);
        is_host.then_some(Self { is_https, host, port: port.filter(|port| *port != usual) })
    }

    fn is_ip(&self) -> bool {
        ipv6(&self.host).is_some() || self.host.parse::<Ipv4Addr>().is_ok()
    }

    /// Returns whether the origin's host is `localhost` or a loopback address.
    fn is_loopback(&self) -> bool {
        self.host == "localhost"
            || self.host.parse::<Ipv4Addr>().is_ok_and(|address| address.is_loopback())
            || ipv6(&self.host).is_some_and(|address| address.is_loopback())
    }
}

/// Returns an origin as browsers write it in the `Origin` header, or `None` if it is malformed.
pub fn normalise_origin(text: &str) -> Option<String> {
    Origin::parse(text).map(|origin| origin.to_string())
}

/// Returns the host name of `url`, or `None` if it is malformed.
fn host_of(url: &str) -> Option<String> {
    let start = url.find("://").map_or(0, |at| at + 3);
    let end = url[start..].find(['/', '?', '#']).map_or(url.len(), |at| start + at);
    Origin::parse(&url[..end]).map(|origin| origin.host)
}

fn ipv6(host: &str) -> Option<Ipv6Addr> {
    host.strip_prefix('[')?.strip_suffix(']')?.parse().ok()
}

impl RawPagesConfig {
    /// Validates the `[pages]` section of `gateway.toml`. `has_certificate` is whether the gateway
    /// serves HTTPS, and `has_proxy` whether a reverse proxy may do so instead. Relative paths are
    /// resolved against `dir`.
    pub(crate) fn validate_origins(
        self,
        has_certificate: bool,
        has_proxy: bool,
        dir: &Path,
    ) -> Result<WebAppConfig, String> {
        let parse = |name: &str, text: &str| {
            Origin::parse(text).ok_or_else(|| {
                format!(
                    "`pages.{name}` must contain URLs such as https://kyiv.desk.example, not \
                         {text:?}"
                )
            })
        };
        let address = parse("address", &self.address)?;
        let is_https = address.is_https;
        if !is_https && !address.is_loopback() {
            return Err(
                "`pages.address` must begin with https://, or passwords would be sent unencrypted"
                    .to_owned(),
            );
        }
        if is_https != has_certificate && !(is_https && has_proxy) {
            return Err(
                "`pages.address` must begin with https:// if and only if `http.certificate` is set, \
                 unless TLS ends at a proxy in `http.trusted_proxies`"
                    .to_owned(),
            );
        }
        let mut all = vec![address];
        for other in &self.others {
            all.push(parse("others", other)?);
        }
        if all.iter().any(|other| other.is_https != is_https) {
            return Err("all addresses in `pages` must use the same scheme, https://".to_owned());
        }
        let domain = match &self.domain {
            Some(domain) => named_domain(&domain.to_ascii_lowercase(), &all)?,
            None => common_domain(&all)?,
        };
        let mut gateways: Vec<String> = Vec::new();
        for gateway in all.iter().map(Origin::to_string) {
            // Deduplicate, so that all sites can use the same list.
            if !gateways.contains(&gateway) {
                gateways.push(gateway);
            }
        }
        let client_secret = self.client_secret_file.map(|file| dir.join(file));
        let notice = self.notice;
        if notice.as_ref().is_some_and(|notice| notice.chars().count() > NOTICE_CHARS_MAX) {
            return Err(format!("`pages.notice` must have at most {NOTICE_CHARS_MAX} characters"));
        }
        Ok(WebAppConfig {
            gateways,
            discovers_peers: self.domain.is_some(),
            requested: None,
            directory: ChannelDirectory::default(),
            is_https,
            domain,
            cookie_upgrade: CookieUpgrade::default(),
            client_secret,
            notice,
        })
    }
}

/// Checks that `domain` contains all `origins`. Returns it, unless it is an IP address or a single
/// label, which have no subdomains.
fn named_domain(domain: &str, origins: &[Origin]) -> Result<Option<String>, String> {
    let has_subdomains = domain.contains('.') && !origins.iter().any(Origin::is_ip);
    let contains = |origin: &Origin| {
        origin.host == domain || has_subdomains && origin.host.ends_with(&format!(".{domain}"))
    };
    match origins.iter().all(contains) {
        true => Ok(has_subdomains.then(|| domain.to_owned())),
        false => {
            Err("`pages.domain` must be the host name in `pages.address`, or its parent domain"
                .to_owned())
        }
    }
}

/// Returns the longest parent domain that all `origins` share.
/// Returns `None` if they all have the same host name. Fails if they share no suitable domain.
fn common_domain(origins: &[Origin]) -> Result<Option<String>, String> {
    let Some((first, others)) = origins.split_first() else { return Ok(None) };
    if others.iter().all(|other| other.host == first.host) {
        return Ok(None);
    }
    let mut common: Vec<&str> = first.host.rsplit('.').collect();
    for other in others {
        let parts = other.host.rsplit('.').zip(&common);
        let same = parts.take_while(|(part, known)| part == *known).count();
        common.truncate(same);
    }
    if common.len() < DOMAIN_LABELS_MIN || origins.iter().any(Origin::is_ip) {
        return Err(
            "the host names in `pages` must share a parent domain of at least two labels, \
                    such as kyiv.desk.example and lviv.desk.example; otherwise a sign-in at one \
                    is not valid at the other"
                .to_owned(),
        );
    }
    common.reverse();
    Ok(Some(common.join(".")))
}

impl WebAppConfig {
    #[cfg(test)]
    pub(crate) fn of(address: &str, others: &[&str]) -> Result<Self, String> {
        let others = others.iter().map(|other| (*other).to_owned()).collect();
        let has_certificate = address.starts_with("https");
        let address = address.to_owned();
        let written = RawPagesConfig {
            address,
            others,
            domain: None,
            client_secret_file: None,
            notice: None,
        };
        written.validate_origins(has_certificate, false, Path::new(""))
    }

    /// Returns the origins of all gateways, this one first.
    pub(crate) fn gateways(&self) -> Vec<String> {
        let own = self.own_origin();
        let mut all = vec![own.clone()];
        all.extend(self.gateways.iter().skip(1).filter(|other| **other != own).cloned());
        let listing = self.directory.current().filter(|_| self.discovers_peers);
        let announced = listing
            .iter()
            .flat_map(|listing| &listing.gateways)
            .filter_map(|gateway| Origin::parse(gateway.web_app.as_ref()?));
        for origin in announced
            .filter(|origin| origin.is_https == self.is_https)
            .map(|origin| origin.to_string())
        {
            // An announcement must not send sessions outside the configured domain.
            if (self.is_in_domain(&origin) || self.has_configured_host(&origin))
                && !all.contains(&origin)
            {
                all.push(origin);
            }
        }
        all
    }

    /// Returns this gateway's origin, which is the centre's while its certificate lacks its own name.
    fn own_origin(&self) -> String {
        self.directory.own().web_app.or_else(|| self.gateways.first().cloned()).unwrap_or_default()
    }

    /// Returns the origins under the centre's name, which any site may serve, this gateway's first.
    pub(crate) fn centre_origins(&self) -> Vec<String> {
        let listing = self.directory.current().unwrap_or_default();
        let announced = listing.gateways.iter().filter_map(|it| it.centre_web_app.clone());
        let origins = self.directory.own().centre_web_app.into_iter().chain(announced);
        let is_centre = |origin: &Origin| {
            origin.is_https == self.is_https && self.discovery_domain() == Some(&origin.host)
        };
        let origins = origins.filter_map(|origin| Origin::parse(&origin)).filter(is_centre);
        origins.map(|origin| origin.to_string()).collect()
    }

    /// Returns the origins from which the web app is loaded, this gateway's first.
    pub(crate) fn page_origins(&self) -> Vec<String> {
        let mut all = self.gateways();
        for origin in self.centre_origins() {
            if !all.contains(&origin) {
                all.push(origin);
            }
        }
        all
    }

    /// Makes URLs stay on the request's `host`, which has its cookies, if that is the centre's name.
    pub(crate) fn for_host(self, host: Option<&str>) -> Self {
        let scheme = if self.is_https { "https" } else { "http" };
        let origin = host.and_then(|host| normalise_origin(&format!("{scheme}://{host}")));
        let is_centre = |origin: &String| {
            self.domain.is_some()
                && host_of(origin) == self.domain
                && self.page_origins().contains(origin)
        };
        Self { requested: origin.filter(is_centre), ..self }
    }

    /// Returns the other gateways as sources of a content security policy. They include sites that
    /// join after a page has been loaded.
    pub(crate) fn peer_sources(&self) -> Vec<String> {
        let own = self.gateways.first().and_then(|own| Origin::parse(own));
        let Some(own) = own.filter(|_| self.discovers_peers) else {
            return self.gateways[1..].to_vec();
        };
        let hosts = match &self.domain {
            Some(domain) => vec![domain.clone(), format!("*.{domain}")],
            None => vec![own.host],
        };
        hosts
            .into_iter()
            .map(|host| format!("{}:*", Origin { is_https: self.is_https, host, port: None }))
            .collect()
    }

    /// Returns the DNS domain below which further sites are discovered, if any.
    pub fn discovery_domain(&self) -> Option<&str> {
        self.domain().filter(|_| self.discovers_peers)
    }

    /// Returns the URL of `path` on this gateway.
    pub fn url_of(&self, path: &str) -> String {
        self.requested.clone().unwrap_or_else(|| self.own_origin()) + path
    }

    /// Returns the OpenID client secret, if any. The file is read each time, since the secret may
    /// have been rotated.
    pub(crate) fn client_secret(&self) -> io::Result<Option<String>> {
        const SECRET_FILE_BYTES_MAX: u64 = 64 << 10;
        let Some(file) = &self.client_secret else { return Ok(None) };
        let text = proto::text_file::read(file, SECRET_FILE_BYTES_MAX).inspect_err(|error| {
            tracing::error!(file = %file.display(), %error, "OpenID sign-in is unavailable");
        })?;
        Ok(text.lines().next().map(|secret| secret.trim().to_owned()))
    }

    pub(crate) fn is_https(&self) -> bool {
        self.is_https
    }

    /// Returns the gateways' parent domain, or `None` if they all have the same host name.
    pub(crate) fn domain(&self) -> Option<&str> {
        self.domain.as_deref()
    }

    /// Returns whether each gateway has its own cookies, which pages copy with tickets.
    pub(crate) fn uses_tickets(&self) -> bool {
        self.cookie_upgrade.phase() != CookiePhase::Legacy && self.domain.is_some()
    }

    /// Protects against cross-site request forgery (CSRF) by checking a request's origin. Fails
    /// with HTTP 403 unless the request comes from the web app of a configured gateway.
    pub(crate) fn check_csrf(&self, method: &Method, headers: &HeaderMap) -> Result<(), Problem> {
        let reads = method == Method::GET;
        let is_ours = match headers.get(ORIGIN) {
            Some(origin) => {
                self.page_origins().iter().any(|other| other.as_bytes() == origin.as_bytes())
            }
            // Same-origin reads have no `Origin` header. Neither do images on other pages, but
            // `Sec-Fetch-Site` identifies those.
            None => {
                let site = headers.get("sec-fetch-site").map(HeaderValue::as_bytes);
                reads && matches!(site, None | Some(b"same-origin" | b"none"))
            }
        };
        if !is_ours {
            let why =
                "this request is allowed only from the origins listed in `[pages]` in gateway.toml";
            return Err(Problem::new(StatusCode::FORBIDDEN, "foreign-origin", why));
        }
        // HTML forms cannot send these content types. The second is for file uploads.
        let is_allowed = |kind: &HeaderValue| {
            kind.as_bytes().starts_with(b"application/json") || kind == "application/octet-stream"
        };
        if !reads && !headers.get(CONTENT_TYPE).is_some_and(is_allowed) {
            let why = "the body must be JSON: `Content-Type: application/json`";
            return Err(Problem::new(StatusCode::UNSUPPORTED_MEDIA_TYPE, "bad-request", why));
        }
        Ok(())
    }

    /// Returns whether browsers may send the session cookie to `url`: if it has a gateway's or the
    /// centre's host name, on any port. During the upgrade, every host in the domain may receive it.
    pub(crate) fn is_in_cookie_scope(&self, url: &str) -> bool {
        let Some(host) = host_of(url) else { return true };
        self.domain() == Some(host.as_str())
            || self.gateways().iter().any(|gateway| host_of(gateway).as_ref() == Some(&host))
            || self.cookie_upgrade.phase() != CookiePhase::HostOnly && self.is_in_domain(url)
    }

    fn is_in_domain(&self, url: &str) -> bool {
        host_of(url).zip(self.domain()).is_some_and(|(host, domain)| {
            host.strip_suffix(domain).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
        })
    }

    fn has_configured_host(&self, url: &str) -> bool {
        let host = host_of(url);
        self.gateways.iter().any(|gateway| host_of(gateway) == host)
    }

    /// Returns whether a page at `origin` may reach this gateway through another origin. With the
    /// centre's name, that includes this gateway's own pages.
    fn is_peer_gateway(&self, origin: &HeaderValue) -> bool {
        let skipped = usize::from(self.centre_origins().is_empty());
        self.page_origins().iter().skip(skipped).any(|other| other.as_bytes() == origin.as_bytes())
    }

    /// Responds to a CORS preflight request. Returns `None` unless `origin` is another site's
    /// gateway.
    pub(crate) fn preflight(&self, origin: Option<&HeaderValue>) -> Option<Response<Body>> {
        origin.filter(|origin| self.is_peer_gateway(origin))?;
        let mut response = no_content();
        let headers = response.headers_mut();
        headers.insert(ACCESS_CONTROL_ALLOW_METHODS, HeaderValue::from_static("GET, POST"));
        let allowed = HeaderValue::from_static("content-type, idempotency-key");
        headers.insert(ACCESS_CONTROL_ALLOW_HEADERS, allowed);
        headers.insert(ACCESS_CONTROL_MAX_AGE, HeaderValue::from_static(PREFLIGHT_MAX_AGE_S));
        Some(response)
    }

    /// Adds the CORS headers that let another site's web app read a response.
    pub(crate) fn add_cors_headers(&self, origin: Option<&HeaderValue>, headers: &mut HeaderMap) {
        if self.discovers_peers || self.gateways.len() > 1 {
            headers.append(VARY, HeaderValue::from_static("origin"));
        }
        if let Some(origin) = origin.filter(|origin| self.is_peer_gateway(origin)) {
            headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin.clone());
            headers.insert(ACCESS_CONTROL_ALLOW_CREDENTIALS, HeaderValue::from_static("true"));
            headers.insert(ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static("retry-after"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn origins_are_normalised_like_browsers_do() {
        let both = ["https://Kyiv.desk.example:443/", "https://lviv.desk.example:8443"];
        let pages = WebAppConfig::of(both[0], &both).expect("good");
        assert_eq!(
            pages.gateways(),
            ["https://kyiv.desk.example", "https://lviv.desk.example:8443"]
        );
        for invalid in [
            "kyiv.desk.example",
            "ftp://a.b",
            "https://",
            "https://a/b",
            "https://a@b",
            "https://київ.example",
        ] {
            let refused = WebAppConfig::of(invalid, &[]).expect_err(invalid);
            assert!(refused.contains("pages.address"), "{refused}");
        }
    }

    #[test]
    fn domain_is_narrowest_common_domain() {
        let domain = |address, others: &[&str]| {
            WebAppConfig::of(address, others).map(|pages| pages.domain().map(str::to_owned))
        };
        let kyiv = "https://kyiv.desk.example";
        assert_eq!(domain(kyiv, &[]), Ok(None));
        assert_eq!(domain(kyiv, &["https://lviv.desk.example"]), Ok(Some("desk.example".into())));
        assert_eq!(domain(kyiv, &["https://desk.example"]), Ok(Some("desk.example".into())));
        assert_eq!(domain("http://127.0.0.1:8080", &["http://127.0.0.1:8081"]), Ok(None));
        for (address, others) in [
            ("https://kyiv.example", "https://lviv.example"),
            (kyiv, "https://kyiv.desk.test"),
            ("https://10.0.0.1", "https://10.1.0.1"),
            (kyiv, "http://lviv.desk.example"),
            ("http://127.0.0.1:8080", "http://localhost:8081"),
        ] {
            assert!(domain(address, &[others]).is_err(), "{address} {others}");
        }
        assert!(
            domain("http://kyiv.desk.example", &[]).is_err(),
            "plain HTTP would expose passwords"
        );
    }

    #[test]
    fn other_hosts_in_the_domain_receive_cookies_only_during_the_upgrade() {
        for phase in [CookiePhase::Legacy, CookiePhase::Migrating, CookiePhase::HostOnly] {
            let pages =
                WebAppConfig::of("https://kyiv.desk.example", &["https://lviv.desk.example"]);
            let pages =
                WebAppConfig { cookie_upgrade: CookieUpgrade::in_phase(phase), ..pages.unwrap() };
            for url in ["https://lviv.desk.example:9/a", "https://desk.example?a", "https://a@b/"] {
                assert!(pages.is_in_cookie_scope(url), "{url}");
            }
            assert!(!pages.is_in_cookie_scope("https://crmdesk.example/"));
            let is_exposed = pages.is_in_cookie_scope("https://crm.desk.example/a");
            assert_eq!(is_exposed, phase != CookiePhase::HostOnly);
        }
    }

    #[test]
    fn foreign_origin_cannot_use_session() {
        let pages = WebAppConfig::of("https://kyiv.desk.example", &["https://lviv.desk.example"]);
        let pages = pages.expect("good");
        let check = |method: Method, given: &[(&'static str, &'static str)]| {
            let mut headers = HeaderMap::new();
            for (name, value) in given {
                headers.insert(*name, HeaderValue::from_static(value));
            }
            pages.check_csrf(&method, &headers).map_err(|problem| problem.code().to_owned())
        };
        let json = ("content-type", "application/json");
        for own_origin in ["https://kyiv.desk.example", "https://lviv.desk.example"] {
            assert_eq!(check(Method::POST, &[json, ("origin", own_origin)]), Ok(()));
            assert_eq!(check(Method::GET, &[("origin", own_origin)]), Ok(()));
        }
        assert_eq!(check(Method::GET, &[]), Ok(()));
        assert_eq!(check(Method::GET, &[("sec-fetch-site", "same-origin")]), Ok(()));
        let foreign = Err("foreign-origin".to_owned());
        assert_eq!(check(Method::POST, &[json]), foreign);
        assert_eq!(check(Method::GET, &[("sec-fetch-site", "same-site")]), foreign);
        for other in ["https://desk.example", "https://kyiv.desk.example.test", "null", ""] {
            assert_eq!(check(Method::POST, &[json, ("origin", other)]), foreign, "{other}");
            assert_eq!(check(Method::GET, &[("origin", other)]), foreign, "{other}");
        }
        let form = ("content-type", "text/plain");
        let from = ("origin", "https://kyiv.desk.example");
        assert_eq!(check(Method::POST, &[form, from]), Err("bad-request".to_owned()));
    }

    #[test]
    fn centre_name_is_a_second_origin_of_the_gateway() {
        let (own, centre) = ("https://kyiv.desk.example", "https://desk.example");
        let pages = WebAppConfig::of(own, &[]).unwrap();
        let domain = Some("desk.example".to_owned());
        let pages = WebAppConfig { domain, discovers_peers: true, ..pages };
        let url_at = |host| pages.clone().for_host(Some(host)).url_of("/back");
        let accepts = |origin: &'static str| {
            let headers = HeaderMap::from_iter([(ORIGIN, HeaderValue::from_static(origin))]);
            let has_cors = pages.preflight(headers.get(ORIGIN)).is_some();
            (pages.check_csrf(&Method::GET, &headers).is_ok(), has_cors)
        };
        let announce = |web_app: &str| {
            pages.directory.publish_own(proto::api::v1::GatewayAddresses {
                web_app: Some(web_app.to_owned()),
                centre_web_app: Some(centre.to_owned()),
                ..Default::default()
            });
        };
        assert_eq!(accepts(centre), (false, false), "another server may have that name");
        assert_eq!(url_at("desk.example"), format!("{own}/back"));

        announce(own);
        assert_eq!([own, centre].map(accepts), [(true, true); 2]);
        assert_eq!(pages.gateways(), [own]);
        assert_eq!(url_at("Desk.example:443"), format!("{centre}/back"));
        for host in ["kyiv.desk.example", "desk.example:9", "other.example"] {
            assert_eq!(url_at(host), format!("{own}/back"));
        }

        announce(centre);
        assert_eq!(pages.gateways(), [centre], "the site's own name is not in DNS");
    }

    #[test]
    fn only_origins_within_the_named_domain_are_discovered() {
        let validate = |domain: Option<&str>| {
            let (address, domain) = ("https://desk.example".to_owned(), domain.map(str::to_owned));
            RawPagesConfig {
                address,
                others: Vec::new(),
                domain,
                client_secret_file: None,
                notice: None,
            }
            .validate_origins(true, false, Path::new(""))
        };
        let discovered = |domain| {
            let pages = validate(domain).unwrap();
            let gateways = [
                "https://desk.example",
                "https://lviv.desk.example",
                "http://odesa.desk.example",
                "https://otherdesk.example",
            ]
            .map(|origin| proto::api::v1::GatewayAddresses {
                web_app: Some(origin.into()),
                ..Default::default()
            });
            pages.directory.publish(upstream::channels::ChannelListing {
                gateways: gateways.into(),
                ..Default::default()
            });
            pages.gateways()
        };
        assert_eq!(
            discovered(Some("desk.example")),
            ["https://desk.example", "https://lviv.desk.example"]
        );
        assert_eq!(discovered(None), ["https://desk.example"]);
        assert!(validate(Some("example")).is_err() && validate(Some("k.example")).is_err());
    }
}
