//! User claims from an ID token (OpenID Connect Core 1.0, section 3.1.3.7) or the UserInfo
//! endpoint.
//!
//! The token's signature is not verified, because the token comes directly from the token endpoint
//! over a TLS connection that terminates at this node.

use acd::config::Provider;
use acd::features::sign_in::binding::{SsoIdentity, SsoSubject};
use acd::ids::PrincipalId;
use acd::roles::Roles;
use acd::scope::RoleLimit;
use data_encoding::BASE64URL_NOPAD;
use hyper::StatusCode;
use i18n::error_text;
use proto::error_text::ErrorText;
use serde_json::{Map, Value};

use super::GOOGLE_ISSUER;

/// Tolerated clock skew when validating an ID token's timestamps, in seconds.
const CLOCK_SKEW_S: f64 = 60.0;

/// The roles that a user's groups grant, and the scopes that restrict some of them.
pub(super) type GroupGrant = (Roles, Vec<RoleLimit>);

/// What the OpenID provider asserts about a user.
#[derive(Debug, PartialEq)]
pub(super) struct Claims {
    pub identity: SsoIdentity,
    /// All claims that are not null, by name.
    values: Map<String, Value>,
}

impl Claims {
    /// Parses and validates an ID token. The error is a human-readable message.
    ///
    /// `nonce` is the browser's nonce, or `None` when renewing an existing session.
    pub fn parse_id_token(
        id_token: &str,
        provider: &Provider,
        nonce: Option<&str>,
        now_ms: u64,
    ) -> Result<Self, ErrorText> {
        let claims = decode(id_token).ok_or_else(|| error_text!("sso-token-malformed"))?;
        let text = |name: &str| claims.get(name).and_then(Value::as_str);
        if text("iss") != Some(provider.issuer.as_str()) {
            return Err(error_text!(
                "sso-token-issuer",
                issuer = format!("{:?}", text("iss").unwrap_or_default())
            ));
        }
        let client = provider.client.as_str();
        let audience = claim_strings(claims.get("aud"));
        // Additional audiences are acceptable if this client is the authorised party.
        let is_ours = match text("azp") {
            Some(party) => party == client,
            None => audience.len() == 1,
        };
        if !is_ours || !audience.contains(&client) {
            return Err(error_text!("sso-token-audience", audience = audience.join(", ")));
        }
        let ends = claims.get("exp").and_then(Value::as_f64);
        if ends.is_none_or(|ends| ends + CLOCK_SKEW_S < now_ms as f64 / 1_000.0) {
            return Err(error_text!("sso-token-expired"));
        }
        if nonce.is_some_and(|nonce| text("nonce") != Some(nonce)) {
            return Err(error_text!("sso-token-nonce"));
        }
        // An unmanaged Google account may use an address that its holder no longer owns. Google
        // sets `hd` for accounts managed by an organisation.
        let is_managed = text("hd").is_some() || text("email").is_some_and(is_gmail);
        let is_by_address =
            text("iss") == Some(GOOGLE_ISSUER) && provider.person.as_str() == "email";
        if nonce.is_some() && is_by_address && !is_managed {
            return Err(error_text!("sso-google-account-unmanaged"));
        }
        if nonce.is_some() && has_group_overage(&claims, provider.groups.as_str()) {
            tracing::warn!(
                subject = text("sub"),
                "the ID token omits the user's groups because there are too many, so no roles are granted by \
                 group; have the provider send only the groups assigned to the application"
            );
        }
        Self::new(claims, provider)
    }

    /// Parses a UserInfo response (section 5.3.2), which is JSON or a signed JWT.
    pub fn parse_user_info(
        status: StatusCode,
        body: &[u8],
        provider: &Provider,
    ) -> Result<Self, ErrorText> {
        if status != StatusCode::OK {
            return Err(error_text!("sso-user-info-status", status));
        }
        let claims = serde_json::from_slice(body).or_else(|error| {
            let signed = str::from_utf8(body).ok().and_then(|token| decode(token.trim()));
            signed.ok_or_else(|| error_text!("sso-user-info-malformed", error))
        })?;
        Self::new(claims, provider)
    }

    fn new(mut values: Map<String, Value>, provider: &Provider) -> Result<Self, ErrorText> {
        values.retain(|_, value| !value.is_null());
        let subject = values.get("sub").and_then(Value::as_str);
        let subject = subject.and_then(|subject| SsoSubject::new(subject).ok());
        let subject = subject.ok_or_else(|| missing_claim("sub"))?;
        Ok(Self { identity: SsoIdentity { issuer: provider.issuer.clone(), subject }, values })
    }

    /// Returns whether the user name is present, and also the groups if they can grant roles.
    pub fn is_complete(&self, provider: &Provider) -> bool {
        self.values.contains_key(provider.person.as_str())
            && (provider.roles.is_empty() || self.values.contains_key(provider.groups.as_str()))
    }

    /// Adds the claims that only `user_info` has. Fails if it describes another user.
    pub fn merge(&mut self, user_info: Self) -> Result<(), ErrorText> {
        if user_info.identity != self.identity {
            return Err(error_text!("sso-user-info-subject"));
        }
        if !self.values.contains_key("email") {
            // The flag must describe the address that is used.
            self.values.remove("email_verified");
        }
        for (name, value) in user_info.values {
            self.values.entry(name).or_insert(value);
        }
        Ok(())
    }

    /// Returns the principal that matches the user name.
    pub fn principal(&self, provider: &Provider) -> Result<PrincipalId, ErrorText> {
        let person = provider.person.as_str();
        let name = self.values.get(person).and_then(Value::as_str);
        let name = name.ok_or_else(|| missing_claim(person))?;
        // Amazon Cognito's UserInfo has the flag as a string.
        let is_false =
            |flag: &Value| flag.as_bool() == Some(false) || flag.as_str() == Some("false");
        if person == "email" && self.values.get("email_verified").is_some_and(is_false) {
            return Err(error_text!("sso-address-unverified", address = name));
        }
        principal(name, provider)
    }

    /// Returns what the user's groups grant, or `None` if the claim is absent.
    pub fn grant(&self, provider: &Provider) -> Option<GroupGrant> {
        let groups = claim_strings(Some(self.values.get(provider.groups.as_str())?));
        Some((provider.roles_of(groups.iter().copied()), provider.limits_of(&groups)))
    }
}

fn missing_claim(name: &str) -> ErrorText {
    error_text!("sso-claim-missing", claim = format!("{name:?}"))
}

/// Returns whether an ID token refers to the user's groups instead of listing them, as Entra ID
/// does for more than 200 groups.
fn has_group_overage(claims: &Map<String, Value>, groups_claim: &str) -> bool {
    let is_referenced =
        claims.get("_claim_names").is_some_and(|names| names.get(groups_claim).is_some());
    is_referenced || claims.get("hasgroups") == Some(&Value::Bool(true))
}

fn is_gmail(address: &str) -> bool {
    address.to_lowercase().ends_with("@gmail.com")
}

fn decode(id_token: &str) -> Option<Map<String, Value>> {
    let mut parts = id_token.split('.');
    let (_, claims, _) = (parts.next()?, parts.next()?, parts.next()?);
    if parts.next().is_some() {
        return None;
    }
    serde_json::from_slice(&BASE64URL_NOPAD.decode(claims.as_bytes()).ok()?).ok()
}

/// Returns the values of a claim that is a string or an array of strings.
fn claim_strings(claim: Option<&Value>) -> Vec<&str> {
    match claim {
        Some(Value::String(one)) => vec![one],
        Some(Value::Array(many)) => many.iter().filter_map(Value::as_str).collect(),
        _ => Vec::new(),
    }
}

/// Maps the OpenID provider's name for a user to a principal.
fn principal(name: &str, provider: &Provider) -> Result<PrincipalId, ErrorText> {
    let lower = name.trim().to_lowercase();
    let domain =
        provider.domain.as_ref().map(|domain| format!("@{}", domain.as_str().to_lowercase()));
    let short = domain.as_deref().and_then(|domain| lower.strip_suffix(domain));
    let short = short.unwrap_or(&lower);
    PrincipalId::new(short).map_err(|_| match short.contains('@') {
        true => error_text!("sso-name-has-domain", name = format!("{name:?}")),
        false => error_text!("sso-name-invalid", name = format!("{name:?}")),
    })
}

#[cfg(test)]
pub(super) mod tests {
    use acd::config::GroupRoles;
    use acd::ids::TeamId;
    use acd::roles::Role;
    use acd::scope::Scope;
    use serde_json::json;
    use test_support::label;

    use super::*;

    const NOW_MS: u64 = 1_800_000_000_000;

    pub(crate) fn provider() -> Provider {
        let of = |group, role, scope| GroupRoles {
            group: label(group),
            roles: Roles::of(&[role]),
            scope,
        };
        Provider {
            name: label("Example ID"),
            issuer: label("https://id.example"),
            client: label("desk"),
            scopes: Vec::new(),
            person: label("preferred_username"),
            domain: Some(label("example.com")),
            groups: label("groups"),
            roles: vec![
                of("leads", Role::Supervisor, None),
                of("night", Role::Supervisor, Some(night())),
                of("noc", Role::Operator, None),
            ],
        }
    }

    fn night() -> Scope {
        Scope { teams: vec![TeamId::new("night").unwrap()], ..Scope::default() }
    }

    /// Parses an ID token in which `overrides` replaces the default claims.
    fn parse_with(overrides: &Value) -> Result<Claims, ErrorText> {
        let mut claims = json!({
            "iss": "https://id.example", "aud": "desk", "exp": NOW_MS / 1_000 + 60, "nonce": "n",
            "sub": "7", "preferred_username": "Olena@Example.com", "groups": ["leads", "canteen"],
        });
        for (name, value) in overrides.as_object().expect("claims") {
            claims[name] = value.clone();
        }
        let token = format!("e30.{}.c2ln", BASE64URL_NOPAD.encode(claims.to_string().as_bytes()));
        Claims::parse_id_token(&token, &provider(), Some("n"), NOW_MS)
    }

    #[test]
    fn token_yields_principal_and_group_roles() {
        let grant = |overrides: Value| {
            let claims = parse_with(&overrides).expect("valid");
            assert_eq!(claims.principal(&provider()).expect("a name").as_str(), "olena");
            claims.grant(&provider())
        };
        let supervisor = Roles::of(&[Role::Supervisor]);
        let unlimited = Some((supervisor, Vec::new()));
        assert_eq!(grant(json!({})), unlimited);
        assert_eq!(grant(json!({ "groups": "leads" })), unlimited);
        assert_eq!(grant(json!({ "groups": [] })), Some((Roles::NONE, Vec::new())));
        assert_eq!(grant(json!({ "groups": null })), None);
        assert_eq!(grant(json!({ "aud": ["desk", "wiki"], "azp": "desk" })), unlimited);
        let limits = vec![RoleLimit { roles: supervisor, scope: night() }];
        assert_eq!(grant(json!({ "groups": ["night", "canteen"] })), Some((supervisor, limits)));
        assert_eq!(grant(json!({ "groups": ["night", "leads"] })), unlimited);
    }

    #[test]
    fn foreign_expired_and_malformed_tokens_are_rejected() {
        for (other, message) in [
            (json!({ "iss": "https://id.example.net" }), "unexpected issuer"),
            (json!({ "aud": "wiki" }), "unexpected audience: wiki"),
            (json!({ "aud": ["desk", "wiki"] }), "unexpected audience: desk, wiki"),
            (json!({ "azp": "wiki" }), "unexpected audience"),
            (json!({ "exp": NOW_MS / 1_000 - 61 }), "clocks"),
            (json!({ "exp": null }), "clocks"),
            (json!({ "nonce": "other" }), "another browser"),
            (json!({ "sub": null }), "did not return the claim"),
            (json!({ "sub": "" }), "did not return the claim"),
            (json!({ "preferred_username": null }), "did not return the claim"),
            (json!({ "preferred_username": "olena@example.net" }), "`domain`"),
            (json!({ "preferred_username": "Олена" }), "not a valid user name"),
        ] {
            let refused =
                parse_with(&other).and_then(|it| it.principal(&provider())).expect_err("refused");
            assert!(refused.message.contains(message), "{other}: {refused}");
        }
        for token in ["", "a.b", "a.b.c", "e30.e30.c2ln.x.y"] {
            let refused =
                Claims::parse_id_token(token, &provider(), None, NOW_MS).expect_err("refused");
            assert!(refused.message.contains("cannot be parsed"), "{refused}");
        }
    }

    #[test]
    fn google_account_must_be_managed() {
        let by_google =
            Provider { issuer: label(GOOGLE_ISSUER), person: label("email"), ..provider() };
        for (email, company, is_let_in) in
            [("olena@example.com", Some("example.com"), true), ("olena@example.com", None, false)]
        {
            let claims = json!({
                "iss": GOOGLE_ISSUER, "aud": "desk", "exp": NOW_MS / 1_000, "nonce": "n",
                "sub": "7", "email": email, "email_verified": true, "hd": company,
            });
            let claims = BASE64URL_NOPAD.encode(claims.to_string().as_bytes());
            let read =
                Claims::parse_id_token(&format!("e30.{claims}."), &by_google, Some("n"), NOW_MS);
            assert_eq!(read.is_ok(), is_let_in, "{read:?}");
        }
    }

    fn user_info(body: &Value) -> Result<Claims, ErrorText> {
        Claims::parse_user_info(StatusCode::OK, body.to_string().as_bytes(), &provider())
    }

    #[test]
    fn user_info_of_same_subject_completes_token() {
        let mut claims = parse_with(&json!({ "groups": null })).expect("valid");
        assert!(!claims.is_complete(&provider()));
        assert!(claims.is_complete(&Provider { roles: Vec::new(), ..provider() }));
        let of = |subject| json!({ "sub": subject, "preferred_username": "x", "groups": ["noc"] });
        assert!(claims.merge(user_info(&of("8")).expect("valid")).is_err());
        claims.merge(user_info(&of("7")).expect("valid")).expect("the same user");
        assert_eq!(claims.principal(&provider()).expect("a name").as_str(), "olena");
        assert_eq!(claims.grant(&provider()), Some((Roles::of(&[Role::Operator]), Vec::new())));
    }

    #[test]
    fn user_info_is_json_or_jwt_with_subject() {
        let olena = json!({ "sub": "7", "preferred_username": "olena" });
        let signed = format!("e30.{}.c2ln", BASE64URL_NOPAD.encode(olena.to_string().as_bytes()));
        let read = |status| Claims::parse_user_info(status, signed.as_bytes(), &provider());
        assert_eq!(read(StatusCode::OK), Ok(user_info(&olena).expect("valid")));
        assert!(read(StatusCode::UNAUTHORIZED).is_err());
        assert!(user_info(&json!({ "preferred_username": "olena" })).is_err());
    }

    #[test]
    fn unverified_email_is_rejected() {
        let by_mail = Provider { person: label("email"), ..provider() };
        for (verified, is_valid) in
            [(json!(false), false), (json!("false"), false), (json!(true), true)]
        {
            let address =
                json!({ "sub": "7", "email": "olena@example.com", "email_verified": verified });
            let in_token = parse_with(&address).expect("valid");
            let mut merged = parse_with(&json!({ "email_verified": true })).expect("valid");
            merged.merge(user_info(&address).expect("valid")).expect("the same user");
            for claims in [in_token, merged] {
                assert_eq!(claims.principal(&by_mail).is_ok(), is_valid, "{verified}");
            }
        }
    }

    #[test]
    fn group_overage_is_detected() {
        let overage =
            |claims: &str| has_group_overage(&serde_json::from_str(claims).unwrap(), "groups");
        assert!(overage(r#"{"_claim_names":{"groups":"src1"}}"#));
        assert!(overage(r#"{"hasgroups":true}"#));
        assert!(!overage(r#"{"groups":["leads"],"_claim_names":{"address":"src1"}}"#));
    }
}
