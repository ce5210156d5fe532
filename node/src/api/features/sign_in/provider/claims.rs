//! User claims from an ID token (OpenID Connect Core 1.0, section 3.1.3.7) or the UserInfo
//! endpoint.
//!
//! The token's signature is not verified, because the token comes directly from the token endpoint
//! over a TLS connection that terminates at this node.

use acd::config::Provider;
use acd::ids::PrincipalId;
use acd::roles::Roles;
use acd::scope::RoleLimit;
use data_encoding::BASE64URL_NOPAD;
use hyper::StatusCode;
use i18n::error_text;
use proto::error_text::ErrorText;
use serde_json::Value;

use super::GOOGLE_ISSUER;

/// Tolerated clock skew when validating an ID token's timestamps, in seconds.
const CLOCK_SKEW_S: f64 = 60.0;

/// The identity and roles of a user, as asserted by the OpenID provider.
#[derive(Debug, PartialEq)]
pub(super) struct Claims {
    pub principal: PrincipalId,
    /// The roles granted by the user's groups.
    pub roles: Roles,
    /// The scopes that restrict some of the user's roles.
    pub limits: Vec<RoleLimit>,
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
        let person = Self::of(&claims, provider)?;
        if nonce.is_some() && has_group_overage(&claims, provider.groups.as_str()) {
            tracing::warn!(
                principal = %person.principal,
                "the ID token omits the user's groups because there are too many, so no roles are granted by \
                 group; have the provider send only the groups assigned to the application"
            );
        }
        Ok(person)
    }

    /// Parses a UserInfo response (section 5.3). Also returns whether it includes groups, which
    /// some providers send only in ID tokens.
    pub fn parse_user_info(
        status: StatusCode,
        body: &[u8],
        provider: &Provider,
    ) -> Result<(Self, bool), ErrorText> {
        if status != StatusCode::OK {
            return Err(error_text!("sso-user-info-status", status));
        }
        let claims: Value = serde_json::from_slice(body)
            .map_err(|error| error_text!("sso-user-info-malformed", error))?;
        let has_groups = claims.get(provider.groups.as_str()).is_some();
        Ok((Self::of(&claims, provider)?, has_groups))
    }

    fn of(claims: &Value, provider: &Provider) -> Result<Self, ErrorText> {
        let person = provider.person.as_str();
        let name = claims.get(person).and_then(Value::as_str);
        let name =
            name.ok_or_else(|| error_text!("sso-claim-missing", claim = format!("{person:?}")))?;
        if person == "email" && claims.get("email_verified") == Some(&Value::Bool(false)) {
            return Err(error_text!("sso-address-unverified", address = name));
        }
        let groups = claim_strings(claims.get(provider.groups.as_str()));
        Ok(Self {
            principal: principal(name, provider)?,
            roles: provider.roles_of(groups.iter().copied()),
            limits: provider.limits_of(&groups),
        })
    }
}

/// Returns whether an ID token refers to the user's groups instead of listing them, as Entra ID
/// does for more than 200 groups.
fn has_group_overage(claims: &Value, groups_claim: &str) -> bool {
    let is_referenced =
        claims.get("_claim_names").is_some_and(|names| names.get(groups_claim).is_some());
    is_referenced || claims.get("hasgroups") == Some(&Value::Bool(true))
}

fn is_gmail(address: &str) -> bool {
    address.to_lowercase().ends_with("@gmail.com")
}

fn decode(id_token: &str) -> Option<Value> {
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
            "preferred_username": "Olena@Example.com", "groups": ["leads", "canteen"],
        });
        for (name, value) in overrides.as_object().expect("claims") {
            claims[name] = value.clone();
        }
        let token = format!("e30.{}.c2ln", BASE64URL_NOPAD.encode(claims.to_string().as_bytes()));
        Claims::parse_id_token(&token, &provider(), Some("n"), NOW_MS)
    }

    #[test]
    fn token_yields_principal_and_group_roles() {
        let olena = |roles| {
            let (principal, limits) = (PrincipalId::new("olena").unwrap(), Vec::new());
            Claims { principal, roles, limits }
        };
        let supervisor = Roles::of(&[Role::Supervisor]);
        assert_eq!(parse_with(&json!({})), Ok(olena(supervisor)));
        assert_eq!(parse_with(&json!({ "groups": "leads" })), Ok(olena(supervisor)));
        assert_eq!(parse_with(&json!({ "groups": null })), Ok(olena(Roles::NONE)));
        assert_eq!(
            parse_with(&json!({ "aud": ["desk", "wiki"], "azp": "desk" })),
            Ok(olena(supervisor))
        );
        let limits = vec![RoleLimit { roles: supervisor, scope: night() }];
        let limited = Claims { limits, ..olena(supervisor) };
        assert_eq!(parse_with(&json!({ "groups": ["night", "canteen"] })), Ok(limited));
        assert_eq!(parse_with(&json!({ "groups": ["night", "leads"] })), Ok(olena(supervisor)));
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
            (json!({ "preferred_username": null }), "did not return the claim"),
            (json!({ "preferred_username": "olena@example.net" }), "`domain`"),
            (json!({ "preferred_username": "Олена" }), "not a valid user name"),
        ] {
            let refused = parse_with(&other).expect_err("refused");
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
                "email": email, "email_verified": true, "hd": company,
            });
            let claims = BASE64URL_NOPAD.encode(claims.to_string().as_bytes());
            let read =
                Claims::parse_id_token(&format!("e30.{claims}."), &by_google, Some("n"), NOW_MS);
            assert_eq!(read.is_ok(), is_let_in, "{read:?}");
        }
    }

    #[test]
    fn user_info_yields_principal_and_optional_groups() {
        let read = |status, body: &Value| {
            let body = body.to_string();
            Claims::parse_user_info(status, body.as_bytes(), &provider())
        };
        let olena = json!({ "sub": "7", "preferred_username": "olena" });
        let (claims, has_groups) = read(StatusCode::OK, &olena).expect("good");
        assert_eq!(
            (claims.principal.as_str(), claims.roles, has_groups),
            ("olena", Roles::NONE, false)
        );
        let lead = json!({ "preferred_username": "olena", "groups": ["leads"] });
        let (claims, has_groups) = read(StatusCode::OK, &lead).expect("good");
        assert_eq!((claims.roles, has_groups), (Roles::of(&[Role::Supervisor]), true));
        assert!(read(StatusCode::UNAUTHORIZED, &olena).is_err());
        assert!(read(StatusCode::OK, &json!({ "sub": "7" })).is_err());
    }

    #[test]
    fn unverified_email_is_rejected() {
        let by_mail = Provider { person: label("email"), ..provider() };
        let read = |verified: Value| {
            let claims = json!({
                "iss": "https://id.example", "aud": "desk", "exp": NOW_MS / 1_000,
                "email": "olena@example.com", "email_verified": verified,
            });
            let claims = BASE64URL_NOPAD.encode(claims.to_string().as_bytes());
            Claims::parse_id_token(&format!("e30.{claims}."), &by_mail, None, NOW_MS)
        };
        assert!(read(json!(false)).is_err());
        assert!(read(json!(true)).is_ok());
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
