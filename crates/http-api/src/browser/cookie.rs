//! `HttpOnly` cookies: the session secret, the OpenID provider's tokens, and a wallboard's API key.
//!
//! User sessions end when the browser closes, so that the next person at the desk cannot continue
//! them. A wallboard's key is persistent, but is read only on the wallboard's own paths, so it
//! neither replaces a user's session nor opens other pages.
//!
//! All cookies are host-only. Over HTTPS, their `__Host-` prefix (RFC 6265bis, 4.1.3) also stops
//! other servers in the domain from setting them. Legacy cookies, those of release 0.1.6, are
//! described in [`super::cookie_upgrade`].

use std::borrow::Cow;

use client::{ApiKey, Bearer, SessionSecret};
use hyper::header::{COOKIE, HeaderMap, HeaderValue, SET_COOKIE};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

use super::cookie_revision::{CookieChange, CookieRevision};
use super::cookie_upgrade::CookiePhase;
use super::origin::WebAppConfig;
use crate::views::now_ms;

/// The maximum cookie lifetime that browsers allow: 400 days.
const LIFETIME_S_MAX: u64 = 400 * 24 * 3_600;

struct CookieSpec {
    /// The cookie's name, without a prefix such as `__Host-`.
    name: &'static str,
    /// The path of the legacy cookie, and over HTTP. `__Host-` requires the path `/`.
    path: &'static str,
    same_site: &'static str,
    /// Whether the legacy cookie is set for the gateways' parent domain.
    is_shared: bool,
    /// The cookie's lifetime in seconds, or `None` if it expires when the browser closes.
    max_age_s: Option<u64>,
}

const SESSION: CookieSpec = CookieSpec {
    name: "qc_session",
    path: "/",
    same_site: "Strict",
    is_shared: true,
    max_age_s: None,
};
const WALLBOARD_KEY: CookieSpec = CookieSpec {
    name: "qc_screen",
    path: "/wall",
    same_site: "Strict",
    is_shared: true,
    max_age_s: Some(LIFETIME_S_MAX),
};
/// The cookie that holds the OpenID provider's refresh token.
const REFRESH_TOKEN: CookieSpec = CookieSpec {
    name: "qc_renewal",
    path: "/seat",
    same_site: "Strict",
    is_shared: true,
    max_age_s: None,
};
/// The cookies that hold an OpenID refresh token. A token that is too long for one cookie is split
/// across several.
const REFRESH_TOKEN_PARTS: [CookieSpec; 3] = [
    REFRESH_TOKEN,
    CookieSpec { name: "qc_renewal_2", ..REFRESH_TOKEN },
    CookieSpec { name: "qc_renewal_3", ..REFRESH_TOKEN },
];
/// The suffix that marks a refresh token cookie as continued in the next cookie. It is unambiguous,
/// because any `~` in the token is percent-encoded.
const CONTINUATION_MARK: &str = "~";
/// The cookie that holds the state of an OpenID sign-in. It is `SameSite=Lax`, because the browser
/// returns from the provider's site.
const OIDC_STATE: CookieSpec = CookieSpec {
    name: "qc_oidc",
    path: "/seat/oidc",
    same_site: "Lax",
    is_shared: false,
    // Time allowed for signing in at the provider.
    max_age_s: Some(15 * 60),
};

/// Marks a browser whose user signed out here, but not at the OpenID provider.
const PROVIDER_SESSION_LEFT: CookieSpec = CookieSpec {
    name: "qc_oidc_left",
    is_shared: true,
    max_age_s: Some(LIFETIME_S_MAX),
    ..OIDC_STATE
};

/// The device cookie. It lists the users who have previously signed in to this gateway from the
/// same browser.
const KNOWN_USERS: CookieSpec = CookieSpec {
    name: "qc_people",
    path: "/seat",
    same_site: "Strict",
    is_shared: false,
    max_age_s: Some(LIFETIME_S_MAX),
};

/// The [`CookieRevision`] of this host's cookies. It is `SameSite=Lax`, because the return from the
/// OpenID provider advances it.
const REVISION: CookieSpec = CookieSpec {
    name: "qc_revision",
    path: "/",
    same_site: "Lax",
    is_shared: false,
    max_age_s: Some(LIFETIME_S_MAX),
};

/// The name and scope under which a browser stores a cookie.
#[derive(PartialEq, Eq)]
struct CookieKey<'a> {
    name: String,
    path: &'static str,
    domain: Option<&'a str>,
}

impl CookieSpec {
    /// Returns the key under which the cookie is written.
    fn key<'a>(&self, web_app: &'a WebAppConfig) -> CookieKey<'a> {
        if !web_app.is_https() || web_app.cookie_upgrade.phase() == CookiePhase::Legacy {
            return self.legacy_key(web_app);
        }
        CookieKey { name: format!("__Host-{}", self.name), path: "/", domain: None }
    }

    fn legacy_key<'a>(&self, web_app: &'a WebAppConfig) -> CookieKey<'a> {
        let domain = web_app.domain().filter(|_| self.is_shared);
        let prefix = match web_app.is_https() {
            false => "",
            true if self.path == "/" && domain.is_none() => "__Host-",
            true => "__Secure-",
        };
        CookieKey { name: format!("{prefix}{}", self.name), path: self.path, domain }
    }

    /// Returns the legacy key, if the cookie is no longer written under it.
    fn obsolete_key<'a>(&self, web_app: &'a WebAppConfig) -> Option<CookieKey<'a>> {
        Some(self.legacy_key(web_app)).filter(|legacy| *legacy != self.key(web_app))
    }
}

/// Maximum size of a cookie's value. Browsers silently drop cookies over 4,096 bytes.
const VALUE_BYTES_MAX: usize = 4_000;
/// Characters that are percent-encoded in a cookie.
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_');

/// Returns the user's session secret from a request's cookies.
pub(crate) fn session(web_app: &WebAppConfig, headers: &HeaderMap) -> Option<SessionSecret> {
    SessionSecret::parse(value(web_app, headers, &SESSION)?)
}

/// Returns a wallboard's API key from a request's cookies.
///
/// A wallboard may be switched off throughout the upgrade, so its legacy key also counts in a
/// browser that has no host-only credentials yet.
pub(crate) fn wallboard_key(web_app: &WebAppConfig, headers: &HeaderMap) -> Option<ApiKey> {
    let legacy = || {
        let is_unused = revision(web_app, headers).is_none() && session(web_app, headers).is_none();
        value_named(headers, &WALLBOARD_KEY.legacy_key(web_app).name).filter(|_| is_unused)
    };
    ApiKey::parse(value(web_app, headers, &WALLBOARD_KEY).or_else(legacy)?)
}

/// Returns a wallboard's credentials from a request's cookies: its API key, or else a user session.
pub(crate) fn wallboard_credentials(web_app: &WebAppConfig, headers: &HeaderMap) -> Option<Bearer> {
    let session = || session(web_app, headers).map(Bearer::Person);
    wallboard_key(web_app, headers).map(Bearer::Program).or_else(session)
}

/// Sets the session cookie.
pub(crate) fn set_session(web_app: &WebAppConfig, secret: &SessionSecret, headers: &mut HeaderMap) {
    set_cookie(web_app, &SESSION, Some(secret.reveal()), headers);
}

/// Expires the session cookie.
pub(crate) fn clear_session(web_app: &WebAppConfig, headers: &mut HeaderMap) {
    set_cookie(web_app, &SESSION, None, headers);
}

/// Sets the wallboard's API key cookie.
pub(crate) fn set_wallboard_key(web_app: &WebAppConfig, key: &ApiKey, headers: &mut HeaderMap) {
    set_cookie(web_app, &WALLBOARD_KEY, Some(key.reveal()), headers);
}

/// Expires the wallboard's API key cookie.
pub(crate) fn clear_wallboard_key(web_app: &WebAppConfig, headers: &mut HeaderMap) {
    set_cookie(web_app, &WALLBOARD_KEY, None, headers);
}

/// Reassembles the refresh token from a request's cookies. Returns `None` if any of its cookies is
/// missing.
pub(crate) fn read_refresh_token(web_app: &WebAppConfig, headers: &HeaderMap) -> Option<String> {
    let mut token = String::new();
    for kind in &REFRESH_TOKEN_PARTS {
        let part = value(web_app, headers, kind)?;
        let continued = part.strip_suffix(CONTINUATION_MARK);
        token.push_str(continued.unwrap_or(part));
        if continued.is_none() {
            return decode(&token);
        }
    }
    None
}

/// Sets the cookies for a refresh token. Returns `false`, and sets none, if the token is too long.
pub(crate) fn set_refresh_token(
    web_app: &WebAppConfig,
    token: &str,
    headers: &mut HeaderMap,
) -> bool {
    let token = utf8_percent_encode(token, RESERVED).to_string();
    if token.len() > REFRESH_TOKEN_PARTS.len() * VALUE_BYTES_MAX {
        return false;
    }
    let mut rest = token.as_str();
    for kind in &REFRESH_TOKEN_PARTS {
        // The encoded token is ASCII, so every index is a character boundary.
        let (part, remainder) = rest.split_at(rest.len().min(VALUE_BYTES_MAX));
        if remainder.is_empty() {
            set_cookie(web_app, kind, Some(part), headers);
            break;
        }
        set_cookie(web_app, kind, Some(&format!("{part}{CONTINUATION_MARK}")), headers);
        rest = remainder;
    }
    true
}

/// Expires the OpenID refresh token cookie. If the token was split, also expires the additional
/// cookies found in `request`.
pub(crate) fn clear_refresh_token(
    web_app: &WebAppConfig,
    request: &HeaderMap,
    response: &mut HeaderMap,
) {
    let further =
        REFRESH_TOKEN_PARTS[1..].iter().filter(|kind| value(web_app, request, kind).is_some());
    for kind in [&REFRESH_TOKEN].into_iter().chain(further) {
        set_cookie(web_app, kind, None, response);
    }
}

/// Reads the OpenID sign-in state from a request's cookies. Used when the provider redirects the
/// browser back to the gateway.
pub(crate) fn oidc_state(web_app: &WebAppConfig, headers: &HeaderMap) -> Option<String> {
    text(web_app, headers, &OIDC_STATE)
}

/// Sets the OpenID sign-in state cookie before redirecting to the provider.
pub(crate) fn set_oidc_state(web_app: &WebAppConfig, state: &str, headers: &mut HeaderMap) {
    let state = utf8_percent_encode(state, RESERVED).to_string();
    set_cookie(web_app, &OIDC_STATE, Some(&state), headers);
}

/// Expires the OpenID sign-in state cookie.
pub(crate) fn clear_oidc_state(web_app: &WebAppConfig, headers: &mut HeaderMap) {
    set_cookie(web_app, &OIDC_STATE, None, headers);
}

/// Returns whether the browser may still have the previous user's session at the OpenID provider.
pub(crate) fn is_provider_session_left(web_app: &WebAppConfig, headers: &HeaderMap) -> bool {
    text(web_app, headers, &PROVIDER_SESSION_LEFT).is_some()
}

/// Sets or expires the cookie that [`is_provider_session_left`] reads.
pub(crate) fn set_provider_session_left(
    web_app: &WebAppConfig,
    is_left: bool,
    headers: &mut HeaderMap,
) {
    set_cookie(web_app, &PROVIDER_SESSION_LEFT, is_left.then_some("1"), headers);
}

/// Returns the value of a request's device cookie. This cookie lists the users who have previously
/// signed in from the browser.
pub(crate) fn known_users(web_app: &WebAppConfig, headers: &HeaderMap) -> Option<String> {
    text(web_app, headers, &KNOWN_USERS)
}

/// Sets the device cookie to `users`. This cookie lists the users who have previously signed in
/// from the browser.
pub(crate) fn set_known_users(web_app: &WebAppConfig, users: &str, headers: &mut HeaderMap) {
    let users = utf8_percent_encode(users, RESERVED).to_string();
    set_cookie(web_app, &KNOWN_USERS, Some(&users), headers);
}

/// Returns the revision of the cookies in a request.
pub(crate) fn revision(web_app: &WebAppConfig, headers: &HeaderMap) -> Option<CookieRevision> {
    value(web_app, headers, &REVISION)?.parse().ok()
}

pub(crate) fn set_revision(
    web_app: &WebAppConfig,
    revision: CookieRevision,
    headers: &mut HeaderMap,
) {
    set_cookie(web_app, &REVISION, Some(&revision.to_string()), headers);
}

/// Advances the revision, so that the web app copies a `change` to the other gateways.
pub(crate) fn record_change(
    web_app: &WebAppConfig,
    change: CookieChange,
    request: &HeaderMap,
    response: &mut HeaderMap,
) {
    if web_app.uses_tickets() {
        let before = revision(web_app, request).unwrap_or_default();
        set_revision(web_app, before.after(change, now_ms()), response);
    }
}

/// Replaces a user's legacy cookies in `request` with host-only ones, or deletes them if they no
/// longer count.
pub(crate) fn migrate_legacy(
    web_app: &WebAppConfig,
    request: &HeaderMap,
    response: &mut HeaderMap,
) {
    // Another gateway may still be able to migrate a browser that has no host-only cookies.
    let is_superseded = revision(web_app, request).is_some() || !web_app.uses_tickets();
    for spec in [&SESSION, &KNOWN_USERS].into_iter().chain(&REFRESH_TOKEN_PARTS) {
        let Some(legacy) = obsolete_key_in(web_app, request, spec) else { continue };
        let has_replacement = value_named(request, &spec.key(web_app).name).is_some();
        match value(web_app, request, spec).filter(|_| !has_replacement) {
            Some(value) => set_cookie(web_app, spec, Some(value), response),
            None if is_superseded => append(web_app, spec, &legacy, None, response),
            None => {}
        }
    }
}

/// Expires the legacy cookie of a wallboard's key, if `request` has it.
pub(crate) fn clear_legacy_wallboard_key(
    web_app: &WebAppConfig,
    request: &HeaderMap,
    response: &mut HeaderMap,
) {
    if let Some(legacy) = obsolete_key_in(web_app, request, &WALLBOARD_KEY) {
        append(web_app, &WALLBOARD_KEY, &legacy, None, response);
    }
}

fn obsolete_key_in<'a>(
    web_app: &'a WebAppConfig,
    request: &HeaderMap,
    spec: &CookieSpec,
) -> Option<CookieKey<'a>> {
    spec.obsolete_key(web_app).filter(|key| value_named(request, &key.name).is_some())
}

fn value_named<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    let lines = headers.get_all(COOKIE).iter().filter_map(|line| line.to_str().ok());
    let cookies = lines.flat_map(|line| line.split(';')).filter_map(|pair| pair.split_once('='));
    cookies
        .filter(|(cookie_name, _)| cookie_name.trim() == name)
        .map(|(_, value)| value.trim())
        .rfind(|value| !value.is_empty())
}

fn value<'a>(pages: &WebAppConfig, headers: &'a HeaderMap, kind: &CookieSpec) -> Option<&'a str> {
    value_named(headers, &kind.key(pages).name).or_else(|| {
        let is_migrating = pages.cookie_upgrade.phase() == CookiePhase::Migrating;
        value_named(headers, &kind.legacy_key(pages).name).filter(|_| is_migrating)
    })
}

fn decode(value: &str) -> Option<String> {
    percent_decode_str(value).decode_utf8().ok().map(Cow::into_owned)
}

fn text(pages: &WebAppConfig, headers: &HeaderMap, kind: &CookieSpec) -> Option<String> {
    decode(value(pages, headers, kind)?)
}

/// Sets a cookie, or expires it if `value` is `None`.
fn set_cookie(
    web_app: &WebAppConfig,
    spec: &CookieSpec,
    value: Option<&str>,
    headers: &mut HeaderMap,
) {
    let key = spec.key(web_app);
    if key.domain.is_some() {
        // Expire any host-only cookie left from a single-gateway configuration.
        append(web_app, spec, &CookieKey { domain: None, ..spec.key(web_app) }, None, headers);
    }
    if web_app.cookie_upgrade.phase() == CookiePhase::Migrating
        && let Some(legacy) = spec.obsolete_key(web_app)
    {
        append(web_app, spec, &legacy, None, headers);
    }
    append(web_app, spec, &key, value, headers);
}

/// Appends the `Set-Cookie` header for one `key` of a cookie.
fn append(
    web_app: &WebAppConfig,
    spec: &CookieSpec,
    key: &CookieKey<'_>,
    value: Option<&str>,
    headers: &mut HeaderMap,
) {
    let (CookieKey { name, path, domain }, same_site) = (key, spec.same_site);
    let max_age_s = if value.is_some() { spec.max_age_s } else { Some(0) };
    let max_age = max_age_s.map_or(String::new(), |seconds| format!("; Max-Age={seconds}"));
    let domain = domain.map_or(String::new(), |domain| format!("; Domain={domain}"));
    let secure = if web_app.is_https() { "; Secure" } else { "" };
    let value = value.unwrap_or_default();
    let cookie = format!(
        "{name}={value}{max_age}{domain}; Path={path}; HttpOnly; SameSite={same_site}{secure}"
    );
    // Cannot fail: all parts are ASCII.
    if let Ok(cookie) = HeaderValue::try_from(cookie) {
        headers.append(SET_COOKIE, cookie);
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use test_support::arbitrary_text;

    use super::*;
    use crate::browser::cookie_upgrade::CookieUpgrade;

    const SECRET: &str = "qs_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";

    fn sites() -> WebAppConfig {
        WebAppConfig::of("https://kyiv.desk.example", &["https://lviv.desk.example"]).expect("good")
    }

    /// Returns the last cookie that `set_cookies` sets.
    fn last_cookie(set_cookies: impl FnOnce(&mut HeaderMap)) -> String {
        let mut headers = HeaderMap::new();
        set_cookies(&mut headers);
        let last = headers.get_all(SET_COOKIE).iter().next_back().expect("a cookie");
        last.to_str().expect("ASCII").to_owned()
    }

    /// Returns the request headers with which a browser would send `cookie` back.
    fn request_headers(cookie: &str) -> HeaderMap {
        let (pair, _) = cookie.split_once(';').unwrap_or((cookie, ""));
        let mut headers = HeaderMap::new();
        headers.insert(COOKIE, HeaderValue::try_from(pair).expect("a header"));
        headers
    }

    #[test]
    fn session_cookie_is_gateway_only_and_not_persistent() {
        let secret = SessionSecret::parse(SECRET).expect("a secret");
        let single_site = |address| WebAppConfig::of(address, &[]).expect("good");
        for (pages, name, more) in [
            (single_site("http://127.0.0.1:8080"), "qc_session", ""),
            (single_site("https://kyiv.desk.example"), "__Host-qc_session", "; Secure"),
            (sites(), "__Host-qc_session", "; Secure"),
        ] {
            let cookie = last_cookie(|headers| set_session(&pages, &secret, headers));
            let attributes = "; Path=/; HttpOnly; SameSite=Strict";
            assert_eq!(cookie, format!("{name}={SECRET}{attributes}{more}"));
            assert_eq!(session(&pages, &request_headers(&cookie)), Some(secret.clone()));
            let ended = last_cookie(|headers| clear_session(&pages, headers));
            assert!(ended.starts_with(&format!("{name}=; Max-Age=0; ")), "{ended}");
        }
    }

    #[test]
    fn session_is_found_among_other_cookies() {
        let pages = WebAppConfig::of("http://127.0.0.1:8080", &[]).expect("good");
        let newer = SECRET.replace('a', "b");
        let found = |cookies: &str| {
            let mut headers = HeaderMap::new();
            headers.insert(COOKIE, HeaderValue::try_from(cookies).expect("a header"));
            session(&pages, &headers)
        };
        assert_eq!(found(&format!("a=b; qc_session={SECRET}; c")), SessionSecret::parse(SECRET));
        let both = format!("qc_session={SECRET}; qc_session={newer}");
        assert_eq!(found(&both), SessionSecret::parse(&newer), "the last value wins");
        let key = SECRET.replace("qs_", "qc_");
        for none in [
            "",
            "qc_session=",
            "qc_session=<b>",
            &format!("x_qc_session={SECRET}"),
            &format!("qc_session={key}"),
        ] {
            assert_eq!(found(none), None, "{none}");
        }
    }

    #[test]
    fn wallboard_key_is_persistent_and_leaves_session_intact() {
        let pages = sites();
        let key = ApiKey::parse(&SECRET.replace("qs_", "qc_")).expect("a key");
        let cookie = last_cookie(|headers| set_wallboard_key(&pages, &key, headers));
        let attributes = "; Max-Age=34560000; Path=/; HttpOnly; ";
        assert!(cookie.contains(attributes), "{cookie}");
        let mut headers = request_headers(&cookie);
        let person = format!("__Host-qc_session={SECRET}");
        headers.append(COOKIE, HeaderValue::try_from(person).expect("a header"));
        let secret = SessionSecret::parse(SECRET).expect("a secret");
        assert_eq!(session(&pages, &headers), Some(secret.clone()));
        assert_eq!(wallboard_credentials(&pages, &headers), Some(Bearer::Program(key)));
        headers.remove(COOKIE);
        assert_eq!(wallboard_credentials(&pages, &headers), None);
        let signed_in =
            request_headers(&last_cookie(|headers| set_session(&pages, &secret, headers)));
        assert_eq!(wallboard_credentials(&pages, &signed_in), Some(Bearer::Person(secret)));
    }

    #[test]
    fn provider_values_round_trip_through_cookies() {
        let pages = sites();
        let token = "eyJ.a-b_c; \"d\"/e+f==";
        let renewal_given =
            last_cookie(|headers| assert!(set_refresh_token(&pages, token, headers)));
        assert!(renewal_given.starts_with("__Host-qc_renewal="));
        assert_eq!(
            read_refresh_token(&pages, &request_headers(&renewal_given)).as_deref(),
            Some(token)
        );
        let visit_given = last_cookie(|headers| set_oidc_state(&pages, "s.v./floor#now", headers));
        assert!(visit_given.ends_with("; Path=/; HttpOnly; SameSite=Lax; Secure"));
        assert_eq!(
            oidc_state(&pages, &request_headers(&visit_given)).as_deref(),
            Some("s.v./floor#now")
        );
        assert_eq!(oidc_state(&pages, &request_headers(&renewal_given)), None);
    }

    #[test]
    fn long_refresh_token_is_split_across_cookies() {
        let pages = sites();
        let store = |token: &str, jar: &mut HeaderMap| {
            let mut response = HeaderMap::new();
            assert!(set_refresh_token(&pages, token, &mut response));
            for cookie in response.get_all(SET_COOKIE) {
                let pair = cookie.to_str().unwrap().split(';').next().unwrap();
                assert!(pair.len() <= 4_096, "browsers would drop an oversized cookie");
                jar.append(COOKIE, HeaderValue::try_from(pair).unwrap());
            }
        };
        // Each token is shorter than the previous one, whose extra parts stay in the browser.
        let mut jar = HeaderMap::new();
        for token in ["a".repeat(12_000), "b~/".repeat(700), "c".repeat(4_001), "d".repeat(4_000)] {
            store(&token, &mut jar);
            assert_eq!(read_refresh_token(&pages, &jar), Some(token));
        }
        let mut response = HeaderMap::new();
        clear_refresh_token(&pages, &jar, &mut response);
        assert_eq!(response.get_all(SET_COOKIE).iter().count(), 3);
        assert_eq!(
            read_refresh_token(&pages, &request_headers("__Host-qc_renewal=abc~")),
            None,
            "a part is missing"
        );
        assert!(!set_refresh_token(&pages, &"a".repeat(12_001), &mut HeaderMap::new()));
    }

    fn sites_in(phase: CookiePhase) -> WebAppConfig {
        let mut pages = sites();
        pages.cookie_upgrade = CookieUpgrade::in_phase(phase);
        pages
    }

    #[test]
    fn cookies_are_those_of_0_1_6_until_finalisation() {
        let pages = sites_in(CookiePhase::Legacy);
        let secret = SessionSecret::parse(SECRET).unwrap();
        let cookie = last_cookie(|headers| {
            set_session(&pages, &secret, headers);
            record_change(&pages, CookieChange::Session, &HeaderMap::new(), headers);
            migrate_legacy(&pages, &request_headers("__Secure-qc_renewal=a"), headers);
        });
        let attributes = "Domain=desk.example; Path=/; HttpOnly; SameSite=Strict; Secure";
        assert_eq!(cookie, format!("__Secure-qc_session={SECRET}; {attributes}"));
        assert_eq!(session(&pages, &request_headers(&cookie)), Some(secret));
    }

    #[test]
    fn legacy_cookies_are_replaced_after_finalisation_and_later_ignored() {
        let mut request = request_headers(&format!("__Secure-qc_session={SECRET}"));
        request.append(COOKIE, HeaderValue::from_static("__Secure-qc_renewal=a"));
        let migrate = |phase, request: &HeaderMap| {
            let mut response = HeaderMap::new();
            migrate_legacy(&sites_in(phase), request, &mut response);
            let cookies = response.get_all(SET_COOKIE).iter().map(|it| it.to_str().unwrap());
            cookies.map(|it| it.split("; HttpOnly").next().unwrap().to_owned()).collect::<Vec<_>>()
        };
        let deleted = [
            "__Secure-qc_session=; Max-Age=0; Domain=desk.example; Path=/",
            "__Secure-qc_renewal=; Max-Age=0; Domain=desk.example; Path=/seat",
        ];
        let replaced = format!("__Host-qc_session={SECRET}; Path=/");
        assert_eq!(
            migrate(CookiePhase::Migrating, &request),
            [deleted[0], &replaced, deleted[1], "__Host-qc_renewal=a; Path=/"]
        );
        assert_eq!(session(&sites(), &request), None, "any server in the domain could have set it");
        assert!(migrate(CookiePhase::HostOnly, &request).is_empty(), "left to other gateways");
        request.append(COOKIE, HeaderValue::from_static("__Host-qc_revision=1.1.0"));
        assert_eq!(migrate(CookiePhase::HostOnly, &request), deleted);
    }

    #[test]
    fn legacy_wallboard_key_counts_only_in_a_browser_without_credentials() {
        let legacy = format!("__Secure-qc_screen={}", SECRET.replace("qs_", "qc_"));
        assert!(wallboard_key(&sites(), &request_headers(&legacy)).is_some());
        for own in ["__Host-qc_revision=1.1.0", &format!("__Host-qc_session={SECRET}")] {
            let mut request = request_headers(&legacy);
            request.append(COOKIE, HeaderValue::try_from(own).unwrap());
            assert_eq!(wallboard_key(&sites(), &request), None);
            let deleted = last_cookie(|it| clear_legacy_wallboard_key(&sites(), &request, it));
            assert!(deleted.contains("screen=; Max-Age=0; Domain=desk.example; Path=/wall;"));
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { failure_persistence: None, ..Default::default() })]

        #[test]
        fn cookie_value_cannot_inject_attributes(text in arbitrary_text()) {
            let pages = sites();
            let cookie = last_cookie(|headers| assert!(set_refresh_token(&pages, &text, headers)));
            let attributes = "; Path=/; HttpOnly; SameSite=Strict; Secure";
            prop_assert!(cookie.ends_with(attributes));
            prop_assert_eq!(cookie.matches(';').count(), attributes.matches(';').count());
            prop_assert_eq!(read_refresh_token(&pages, &request_headers(&cookie)).unwrap_or_default(), text);
        }
    }
}
