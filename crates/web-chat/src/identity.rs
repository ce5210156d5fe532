//! Verifies the JSON Web Token with which a site vouches for a signed-in visitor.
//!
//! The algorithm is always EdDSA (RFC 8037), so the centre stores no secret.

use std::time::UNIX_EPOCH;

use acd::limits::CUSTOMER_BYTES_MAX;
use data_encoding::{BASE64, BASE64URL_NOPAD};
use ring::signature::{ED25519, ED25519_PUBLIC_KEY_LEN, UnparsedPublicKey};
use serde::Deserialize;

#[derive(Deserialize)]
pub(crate) struct Claims {
    /// The customer's id, such as an e-mail address.
    pub sub: String,
    pub name: Option<String>,
    /// The expiry, in Unix seconds.
    exp: f64,
}

/// Returns the claims of `token`, or `invalid` or `expired`. `key` is the widget's `identity_key`.
pub(crate) fn verify(key: Option<&str>, token: &str) -> Result<Claims, &'static str> {
    let claims = key.and_then(|key| signed_claims(key, token)).ok_or("invalid")?;
    let now = UNIX_EPOCH.elapsed().unwrap_or_default().as_secs_f64();
    if now < claims.exp { Ok(claims) } else { Err("expired") }
}

fn signed_claims(key: &str, token: &str) -> Option<Claims> {
    let decode = |part: &str| BASE64URL_NOPAD.decode(part.as_bytes()).ok();
    let (key, (signed, signature)) = (BASE64.decode(key.as_bytes()).ok()?, token.rsplit_once('.')?);
    let key = UnparsedPublicKey::new(&ED25519, key.last_chunk::<ED25519_PUBLIC_KEY_LEN>()?);
    key.verify(signed.as_bytes(), &decode(signature)?).ok()?;
    let claims: Claims = serde_json::from_slice(&decode(signed.split_once('.')?.1)?).ok()?;
    let is_id = (1..=CUSTOMER_BYTES_MAX).contains(&claims.sub.len())
        && !claims.sub.contains(char::is_control);
    is_id.then_some(claims)
}

#[cfg(test)]
mod tests {
    use ring::signature::{Ed25519KeyPair, KeyPair};

    use super::*;

    #[test]
    fn only_a_current_token_of_the_site_names_a_customer() {
        let pair = |seed| Ed25519KeyPair::from_seed_unchecked(&[seed; 32]).unwrap();
        let key = format!("MCowBQYDK2VwAyEA{}", BASE64.encode(pair(1).public_key().as_ref()));
        acd::features::channels::validate_identity_key(&key).unwrap();
        let token = |seed, claims: &str| {
            let signed = [r#"{"alg":"EdDSA"}"#, claims]
                .map(|it| BASE64URL_NOPAD.encode(it.as_bytes()))
                .join(".");
            format!(
                "{signed}.{}",
                BASE64URL_NOPAD.encode(pair(seed).sign(signed.as_bytes()).as_ref())
            )
        };
        let customer = |token: &str| verify(Some(&key), token).map(|claims| claims.sub);
        let current = r#"{"sub":"crm-7","exp":9999999999}"#;
        let valid = token(1, current);
        assert_eq!(customer(&valid).as_deref(), Ok("crm-7"));
        assert_eq!(customer(&token(1, r#"{"sub":"crm-7","exp":1}"#)), Err("expired"));
        assert_eq!(customer(&token(1, r#"{"sub":"crm-7"}"#)), Err("invalid"));
        assert_eq!(customer(&token(2, current)), Err("invalid"));
        assert!(verify(None, &valid).is_err());
        for at in 0..valid.len() {
            assert!(customer(&valid[..at]).is_err());
            assert!(customer(&[&valid[..at], &valid[at + 1..]].concat()).is_err());
        }
    }
}
