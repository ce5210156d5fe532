//! A client of the Bot API. URLs contain the token, so they never leave this module.

use std::time::Duration;

use hyper::body::Bytes;
use hyper::header::{CONTENT_TYPE, HeaderMap, HeaderValue};
use serde_json::{Value, json};
use upstream::originals::OriginalError;
use upstream::outbound::{OutboundClient, Post, PostError};

use super::{TelegramConfig, hex_digest};
use crate::InboxError;

/// How long Telegram holds a `getUpdates` request, in seconds.
pub(super) const LONG_POLL_SECS: u64 = 20;
const CALL_TIMEOUT: Duration = Duration::from_secs(LONG_POLL_SECS + 10);
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(90);
/// The Bot API's limit for downloads. Also ample for 100 updates.
const RESPONSE_BYTES_MAX: usize = 20 << 20;

pub(super) struct BotApi {
    pub config: TelegramConfig,
    http: OutboundClient,
}

impl BotApi {
    pub fn new(config: TelegramConfig) -> Self {
        Self { config, http: OutboundClient::new() }
    }

    /// Calls a method and returns its result.
    pub async fn call(&self, method: &str, parameters: Value) -> Result<Value, InboxError> {
        self.post(method, &HeaderMap::new(), &parameters.to_string().into(), CALL_TIMEOUT).await
    }

    /// Sends plain text: without a `parse_mode`, Telegram interprets no markup.
    pub async fn send_message(&self, chat: i64, text: &str) -> Result<(), InboxError> {
        self.call("sendMessage", json!({ "chat_id": chat, "text": text })).await.map(drop)
    }

    pub async fn send_document(
        &self,
        chat: i64,
        name: &str,
        file: &[u8],
    ) -> Result<(), InboxError> {
        // A file cannot contain its own hash.
        let boundary = hex_digest(file);
        let name = name.replace(|c: char| c.is_control() || matches!(c, '"' | '\\'), "_");
        let field = format!("--{boundary}\r\nContent-Disposition: form-data; name=");
        let head = format!(
            "{field}\"chat_id\"\r\n\r\n{chat}\r\n{field}\"document\"; filename=\"{name}\"\r\n\
             Content-Type: application/octet-stream\r\n\r\n"
        );
        let body = [head.as_bytes(), file, format!("\r\n--{boundary}--\r\n").as_bytes()].concat();
        let form = HeaderValue::try_from(format!("multipart/form-data; boundary={boundary}"));
        let headers = HeaderMap::from_iter([(CONTENT_TYPE, form.expect("the value is ASCII"))]);
        self.post("sendDocument", &headers, &body.into(), TRANSFER_TIMEOUT).await.map(drop)
    }

    /// Downloads a customer's file. Its path expires after an hour, so each download requests one.
    pub async fn download(&self, file_id: &str) -> Result<Vec<u8>, OriginalError> {
        let file = self.call("getFile", json!({ "file_id": file_id })).await;
        let file = file.map_err(|error| match error {
            InboxError::Undeliverable(why) if why.contains("too big") => OriginalError::TooLarge,
            InboxError::Undeliverable(_) => OriginalError::Gone,
            error => OriginalError::Unavailable(error.to_string()),
        })?;
        let path = file["file_path"].as_str().ok_or(OriginalError::Gone)?;
        let token = self.config.read_token().map_err(OriginalError::Unavailable)?;
        let url = format!("{}/file/bot{token}/{path}", self.config.api_url);
        let allowlist = self.config.api_address.as_slice();
        match self.http.get(&url, allowlist, TRANSFER_TIMEOUT, RESPONSE_BYTES_MAX).await {
            Ok(response) if response.status.is_success() => Ok(response.body.into()),
            Ok(response) => {
                Err(OriginalError::Unavailable(format!("Telegram: {}", response.status)))
            }
            Err(PostError::ResponseTooLarge { .. }) => Err(OriginalError::TooLarge),
            Err(error) => Err(OriginalError::Unavailable(format!("Telegram: {error}"))),
        }
    }

    async fn post(
        &self,
        method: &str,
        headers: &HeaderMap,
        body: &Bytes,
        timeout: Duration,
    ) -> Result<Value, InboxError> {
        let token = self.config.read_token().map_err(InboxError::Temporary)?;
        let post = Post {
            url: &format!("{}/bot{token}/{method}", self.config.api_url),
            private_allowlist: self.config.api_address.as_slice(),
            headers,
            body,
            timeout,
            response_bytes_max: Some(RESPONSE_BYTES_MAX),
        };
        match self.http.post(post).await {
            Ok(response) => parse_response(response.status.as_u16(), &response.body, &token),
            Err(error) => Err(InboxError::Temporary(format!("Telegram: {error}"))),
        }
    }
}

fn parse_response(status: u16, body: &[u8], token: &str) -> Result<Value, InboxError> {
    // A proxy's error page is not JSON, and may quote the URL.
    let mut response: Value = serde_json::from_slice(body).unwrap_or_default();
    if response["ok"] == true {
        return Ok(response["result"].take());
    }
    if let Some(seconds) = response["parameters"]["retry_after"].as_u64() {
        return Err(InboxError::RateLimited(Duration::from_secs(seconds)));
    }
    let Some(description) = response["description"].as_str() else {
        return Err(InboxError::Temporary(format!(
            "Telegram: unexpected response (HTTP {status})"
        )));
    };
    let secret = token.rsplit(':').next().unwrap_or(token);
    let reason = format!("Telegram: {}", description.replace(secret, "[redacted]"));
    Err(match status {
        400 | 403 | 413 => InboxError::Undeliverable(reason),
        401 | 404 => InboxError::Temporary(format!("{reason}; check the token in `token_file`")),
        _ => InboxError::Temporary(reason),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn proxy_errors_are_temporary_and_hide_the_token() {
        for (status, body) in [
            (403, "<h1>/bot1:s3cret/getMe is blocked</h1>"),
            (502, r#"{"description":"no route to /bot1%3As3cret/getMe"}"#),
            (200, "[]"),
        ] {
            let error = parse_response(status, body.as_bytes(), "1:s3cret").unwrap_err();
            assert!(
                matches!(&error, InboxError::Temporary(why) if !why.contains("s3cret")),
                "{error}"
            );
        }
    }
}
