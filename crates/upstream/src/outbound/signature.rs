//! Request signing according to Standard Webhooks (standardwebhooks.com), which lets the receiver
//! authenticate the sender and detect replays.

use std::fmt;
use std::time::{SystemTime, UNIX_EPOCH};

use data_encoding::BASE64;
use hyper::header::{HeaderMap, HeaderName, HeaderValue};
use ring::hmac::{Context, HMAC_SHA256, Key};

/// A shared secret for signing requests (Standard Webhooks): `whsec_` followed by 24 to 64 bytes in
/// base64.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret(Vec<u8>);

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("whsec_…")
    }
}

impl Secret {
    /// Parses a secret. Returns `None` if it is malformed.
    pub fn new(text: &str) -> Option<Self> {
        let bytes = BASE64.decode(text.strip_prefix("whsec_")?.as_bytes()).ok()?;
        (24..=64).contains(&bytes.len()).then_some(Self(bytes))
    }

    /// Returns the Standard Webhooks headers (`webhook-id`, `webhook-timestamp` and
    /// `webhook-signature`) for a request with this `body`. The message `id` must be ASCII, and the
    /// same for retries.
    pub fn sign(&self, id: &str, timestamp: SystemTime, body: &[u8]) -> HeaderMap {
        let seconds =
            timestamp.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs().to_string();
        let mut signed = Context::with_key(&Key::new(HMAC_SHA256, &self.0));
        for part in [id.as_bytes(), b".", seconds.as_bytes(), b".", body] {
            signed.update(part);
        }
        let signature = format!("v1,{}", BASE64.encode(signed.sign().as_ref()));
        let headers = [("webhook-id", id), ("webhook-timestamp", &seconds)];
        let headers = headers.into_iter().chain([("webhook-signature", signature.as_str())]);
        let headers = headers.filter_map(|(name, value)| {
            Some((HeaderName::from_static(name), HeaderValue::try_from(value).ok()?))
        });
        headers.collect()
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    const SECRET: &str = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

    #[test]
    fn signature_matches_standard_webhooks() {
        let secret = Secret::new(SECRET).expect("a secret");
        let at = UNIX_EPOCH + Duration::from_secs(1_614_265_330);
        let body = br#"{"test": 2432232314}"#;
        let headers = secret.sign("msg_p5jXN8AQM9LWM0D4loKWxJek", at, body);
        let expected = "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=";
        assert_eq!(headers["webhook-signature"], expected);
        assert_eq!(headers["webhook-timestamp"], "1614265330");
    }

    #[test]
    fn secret_is_validated_and_redacted() {
        for invalid in ["", "whsec_", "whsec_AAAA", "whsec_!", &SECRET[6..], &SECRET[..37]] {
            assert!(Secret::new(invalid).is_none(), "{invalid}");
        }
        assert_eq!(format!("{:?}", Secret::new(SECRET)), "Some(whsec_…)");
    }
}
