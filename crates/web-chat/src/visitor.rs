//! Parses a visitor's request: the secret token, and what the visitor claims about themselves.

use std::net::IpAddr;
use std::sync::Arc;

use acd::ids::ThreadKey;
use acd::text::Attributes;
use axum::body::to_bytes;
use axum::extract::{FromRequest, Request};
use axum::http::header::ORIGIN;
use data_encoding::HEXLOWER;
use http_api::public::{BODY_TIMEOUT, client_key};
use ring::digest::{SHA256, digest};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use tokio::time::timeout;

use crate::error::ChatError;
use crate::limits::BODY_BYTES_MAX;
use crate::state::ChatState;

/// The length of a visitor's token, and of a thread key, in hexadecimal digits.
const KEY_DIGITS: usize = 32;
const NAME_CHARS_MAX: usize = 100;
const PATH_CHARS_MAX: usize = 300;
const LANGUAGES: [&str; 3] = ["en", "uk", "ru"];

/// A request within the rate limit, from the holder of `thread`'s token.
pub(crate) struct VisitorRequest<T> {
    /// The key of the per-address limits.
    pub address: IpAddr,
    pub origin: String,
    pub thread: ThreadKey,
    pub body: T,
}

#[derive(Deserialize)]
struct WithToken<T> {
    token: String,
    #[serde(flatten)]
    body: T,
}

impl<T: DeserializeOwned> FromRequest<Arc<ChatState>> for VisitorRequest<T> {
    type Rejection = ChatError;

    async fn from_request(request: Request, state: &Arc<ChatState>) -> Result<Self, ChatError> {
        Self::parse(request, state, BODY_BYTES_MAX).await
    }
}

impl<T: DeserializeOwned> VisitorRequest<T> {
    pub async fn parse(
        request: Request,
        state: &ChatState,
        bytes_max: usize,
    ) -> Result<Self, ChatError> {
        let address = client_key(request.extensions()).expect("the listener identifies clients");
        state.limits.requests.charge(address)?;
        let origin = request.headers().get(ORIGIN).and_then(|origin| origin.to_str().ok());
        let origin = origin.unwrap_or_default().to_owned();
        let bytes = timeout(BODY_TIMEOUT, to_bytes(request.into_body(), bytes_max)).await;
        let bytes = bytes.map_err(|_| ChatError::Unavailable)?.map_err(|_| {
            ChatError::BadRequest(format!("the body must not exceed {bytes_max} bytes"))
        })?;
        let WithToken { token, body } = serde_json::from_slice(&bytes)
            .map_err(|error| ChatError::BadRequest(error.to_string()))?;
        if token.len() != KEY_DIGITS || !token.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Err(ChatError::BadRequest(format!(
                "`token` must be {KEY_DIGITS} random hexadecimal digits"
            )));
        }
        if !state.threads().is_connected() {
            return Err(ChatError::Unavailable);
        }
        Ok(Self { address, origin, thread: thread_key(&token), body })
    }
}

/// Derives a thread key, from which readers of the records cannot recover `secret`.
pub(crate) fn thread_key(secret: &str) -> ThreadKey {
    let hash = HEXLOWER.encode(digest(&SHA256, secret.as_bytes()).as_ref());
    ThreadKey::new(&hash[..KEY_DIGITS]).expect("hexadecimal digits are a valid thread key")
}

/// Unverified information for the agent. Overlong values are shortened.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct VisitorDetails {
    pub name: String,
    language: String,
    path: String,
}

impl VisitorDetails {
    pub fn name(&self) -> String {
        first_line(&self.name, NAME_CHARS_MAX)
    }

    /// Returns a new contact's attributes: `identity`, followed by the details.
    pub fn attributes(
        &self,
        origin: &str,
        identity: &[(&str, &str)],
    ) -> Result<Attributes, ChatError> {
        let path = first_line(self.path.trim_start_matches('/'), PATH_CHARS_MAX);
        let (name, page) = (self.name(), format!("{origin}/{path}"));
        let language = LANGUAGES.into_iter().find(|code| *code == self.language);
        let details = [("name", &*name), ("page", &*page), ("language", language.unwrap_or(""))];
        let mut items = identity.iter().chain(&details).filter(|(_, value)| !value.is_empty());
        Ok(items
            .try_fold(Attributes::default(), |all, (name, value)| all.with_appended(name, value))?)
    }
}

/// Returns at most `chars_max` characters of `text`, up to the first control character.
pub(crate) fn first_line(text: &str, chars_max: usize) -> String {
    text.trim().chars().take_while(|c| !c.is_control()).take(chars_max).collect()
}
